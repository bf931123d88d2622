"""Find the beats about membership changes: new nodes, joint configurations, and new lists of voters."""
