"""Find the beats about log entries: how nodes store, commit and delete them, and how snapshots replace them."""
