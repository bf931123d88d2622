# hashicorp/raft, in Consul, Nomad and Vault. The top of etcd.yaml explains the signs.
signs:
  lost-majority: ['failed to contact quorum']
  higher-term:
    - 'peer (\{\w+ \S+ )?(?P<peer>[^\s}]+)\}? has newer term'
    - 'has newer term…peer="?(\{\w+ \S+ )?(?P<peer>[^\s}"]+)'
  snapshot-fails:
    - 'failed to send snapshot to (\{\w+ \S+ )?(?P<peer>[^\s}]+)\}?: {error…}'
    - 'failed to send snapshot to: peer="?(\{\w+ \S+ )?(?P<peer>[^\s}"]+)…error={error…}'
    - 'failed to (receive whole|copy) snapshot'
  unreachable:
    - 'failed to (make \w+ RPC|heartbeat|appendEntries) to (\{\w+ \S+ )?(?P<peer>[^\s}]+)\}?: {error…}'
    - 'failed to (make \w+ RPC|heartbeat to|appendEntries to): \w+="?(\{\w+ \S+ )?(?P<peer>[^\s}"]+)…error="?(?P<error>[^"]+)'
    - 'failed to contact(: server-id=| ){peer}'
  not-a-member: ['node is not in configuration: from={peer}']
  never-joined: ['no known peers|not part of stable configuration']
  local-address:
    - '^(?=.*Address:(?!127\.|localhost:|0\.0\.0\.0|\[::)(?P<remote>[^\s}]+)).*:Voter \S+ Address:(?P<address>(127\.|localhost:)[^\s}]+)'
  damaged-files: ['^panic: log not found|failed to load any existing snapshots']
  disk-error: ['failed to (commit logs|persist vote|append to logs)|no space left']
  note: ['failed to get (previous )?log|pre-vote campaign failed']

programs: {nomad: '\bnomad\b|:4647\b', vault: '\bvault\b|storage\.raft|:8201\b', consul: ':8300\b'}

advice:
  leader-unknown:
    - text: Check whether the cluster has a leader now.
      commands: &lists {consul: consul operator raft list-peers -stale=true, nomad: nomad operator raft list-peers -stale=true, vault: vault operator raft list-peers}
      reason: If the node that answers knows a leader, this leader's row has `leader` in the column `State`.
      hint: If your system is Consul, Nomad or Vault, its command `operator raft list-peers` lists the nodes. If the node that answers knows a leader, this leader's row has `leader` in the column `State`.
  one-way-network:
    - text: "Check that {node} belongs to the cluster. If it doesn't, stop its process."
      commands: *lists
      hint: If your system is Consul, Nomad or Vault, its command `operator raft list-peers` lists the nodes of the cluster.
    - text: "If {node} belongs to the cluster, test the connection from the leader to {node}. Also read {node}'s log file."
  no-majority:
    - {text: "List the nodes, and check on each machine that the node is running. If a node has stopped, start it with its old data.", commands: *lists, reason: "This command shows the ID and the address of each node. It doesn't show whether the node is running.", hint: "If your system is Consul, Nomad or Vault, its command `operator raft list-peers` shows the ID and the address of each node. It doesn't show whether the node is running."}
    - text: "If all nodes are running, check {node}'s network, CPU and disk at {time} and shortly before."
    - text: Do this only if a majority is lost for ever. Stop all nodes. List the remaining nodes in a file `raft/peers.json`, and copy this file to each of them. For the file's format, search your system's manual for `peers.json`.
      risk: "Risk: you can lose committed entries. Copy the data directories first."
  never-joined:
    - text: "Let {node} join the cluster."
      commands: {consul: consul join ADDRESS, nomad: nomad server join ADDRESS, vault: vault operator raft join ADDRESS}
      reason: ADDRESS is the address of a node in the cluster.
      hint: "Use the command of your system. Consul has `join ADDRESS`, Nomad has `server join ADDRESS`, and Vault has `operator raft join ADDRESS`. ADDRESS is the address of a node in the cluster."
      risk: "Risk: if the new node has `bootstrap_expect`, it can start a second cluster instead."
  snapshot-fails:
    - text: "Read the log file of {node}. Look for an error about the snapshot, the disk or the network."
    - text: "{?lacks_file}The error `no such file` can mean that the leader's snapshot is missing. Make another node the leader."
      reason: "Search your system's manual for a leadership transfer. Consul has `operator raft transfer-leader`, Nomad has `operator raft transfer-leadership`, and Vault has `operator step-down`. Old versions can lack the command."
  returning-node:
    - why-higher-term
    - &pre-vote
      text: Use a version of your system that has PreVote.
      reason: With PreVote, a node raises its term only if a majority would vote for it. Since version 1.7 (June 2024), the library hashicorp/raft uses PreVote by default. Search your system's release notes for `prevote` and `pre-vote`.
      risk: "Risk: a restart can stop the cluster if another node is down. So begin only when all nodes are running. Restart one node at a time, and wait until it is healthy. Restart the leader last: this causes one short election."
  log-behind:
    - reach-newer-logs
    - {<<: *pre-vote, text: "{?raised_nodes}Use a version of your system that has PreVote."}
    - why-behind
  many-elections: &timeouts
    - text: Check that the election timeout is much longer than a round trip between the nodes.
      command: ping ADDRESS
      reason: ADDRESS is the address of another node. To make the timeout longer, raise `raft_multiplier` in Consul and Nomad, or `performance_multiplier` in Vault.
  late-answers: *timeouts
