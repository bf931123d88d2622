# dragonboat. The top of etcd.yaml explains the signs.
signs:
  entries-missing: ['invalid commitTo index {had}, lastIndex\(\) {has}', 'got out of range state']
  lost-majority: ['^has lost quorum']
  higher-term: ['^received (ReplicateResp|HeartbeatResp|NoOP) with higher term \S+ from {peer}']
  snapshot-fails: ['snapshot failed, {peer} is now', '^{peer} is not active, sending snapshot is skipped']
  leader-missing: ['^dropped proposal, no leader']

advice:
  returning-node: [{text: Set `PreVote` and `CheckQuorum` for the shard., reason: Restart one node after the other.}]
  empty-disk: &replace [{text: "Remove {node}, then add it with a new replica id.", reason: With its old id it could vote twice in a term.}]
  old-data: *replace
