# dragonboat. The top of etcd.yaml explains the signs.
signs:
  entries-missing: ['invalid commitTo index {had}, lastIndex\(\) {has}', 'got out of range state']
  lost-majority: ['^has lost quorum']
  higher-term: ['^received (ReplicateResp|HeartbeatResp|NoOP) with higher term \S+ from {peer}']
  snapshot-fails: ['snapshot failed, {peer} is now', '^{peer} is not active, sending snapshot is skipped']
  leader-missing: ['^dropped proposal, no leader']

advice:
  returning-node:
    - text: Turn on `PreVote` and `CheckQuorum` for this shard on every node. When all nodes are running, restart them one by one. Wait until each node is healthy before you restart the next node.
      reason: With PreVote, a node that is cut off doesn't raise its term.
  empty-disk: &replace
    - text: Remove {node} from the shard. Then add it again with a new replica ID.
      reason: With its old ID, this node could vote twice in one term.
  old-data: *replace
