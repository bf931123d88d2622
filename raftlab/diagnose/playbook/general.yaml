# For all systems. The file of a system can replace each sign, and the advice for each kind.
signs:
  disk-error: ['no space left on device']
  fatal:
    - '^(fatal error|fatal|panic):? {error…}'
    - '^\[FATAL\] \S+ \["(?P<error>.+?)("\]|$)'
    - '(Encountered fatal fault:|thread \S+ panicked) {error…}'
  many-groups: ['^in another group \((?P<group>.+?)(?:; raftlab shows (?P<chosen>.+?))?\): (?!.*term:? 1\b)(?=(?:granting vote for \{[^{}]*, ?''?(?P<voted_for>[^''{}]+))?)(?P<news>.*(vote|leader).*)']
  error: ['(?P<start>error|fail|DATA RACE)']

groups:  # The advice of any system can use such a group of actions by its name.
  node-has-returned:
    - text: "{?back}{?has_returned}Somebody has added {node} again. Check that all nodes are healthy."
    - text: "{?back}{?!has_returned}If {node} has joined the cluster again, keep its new data. If {node} hasn't joined and you need it, first make sure that somebody has added it again. Only then start it with an empty data directory."
  reach-newer-logs:
    - text: "Check that {unreached} <unreached:is|are> running, and that {callers} can reach <unreached:it|them>. If a node is down, start it with its old data."
      reason: &keep-data "Don't delete any data. Perhaps some entries are on only one node."
    - {text: "{?all_reached}If there is no leader, check that all nodes are running. If a node is down, start it.", reason: *keep-data}
  why-behind:
    - text: "Find out why {node}'s log was behind."
      reason: A node misses entries while it is down or cut off. So check the node's log file and its network.
  why-higher-term:
    - text: "{?failed}Test the connection from {first} to {node}."
      command: &connect "nc -vz {raft_host} {raft_port}"
      reason: "Run this command on the machine of {first}. Also check the routes and the firewall."
    - text: "Read {node}'s log file, and find out why {node} raised its term."
  were-restarts-planned:
    - text: Check whether your team planned these restarts.
      reason: "If nobody planned them, find out who sent the signals: a person, an automatic update, or a liveness probe."

advice:
  other: [{text: Give raftlab the log files of all nodes. Each file must include the same 5 minutes.}]
  leader-unknown: [{text: Check whether the cluster has a leader now.}]
  broken-rule: &bug
    - text: Check that the files come from one run of one cluster.
    - text: Open the files with `raftlab debug`. Go to the event that breaks the rule, and follow its causes.
      reason: A node must save its vote before it answers. A candidate must ignore a late answer from an older term.
  two-leaders: *bug
  fatal:
    - text: "Read the lines before this error. Check what changed on {node}: settings, version, files or disk."
      reason: raftlab doesn't know this error, so it can't name the cause.
    - text: "Copy {node}'s data before you change anything. Don't restart the nodes that still work."
  disk-error:
    - text: "{?size_limit}{?back}{node} restarted at {back.time}. Check that its limit for file sizes is high enough now: `ulimit -f`, or `LimitFSIZE` in systemd."
    - text: "{?size_limit}{?!back}If {node}'s process has a limit for file sizes, raise this limit. Look at `ulimit -f`, or at `LimitFSIZE` in systemd."
    - {text: "{?read_only}Check whether {node}'s disk is mounted as read-only (`ro`).", command: findmnt -O ro, reason: Linux can make a file system read-only after a disk error.}
    - {text: "{?io_error}Look for disk errors on {node}'s machine. Don't delete files in the data directory.", command: dmesg | tail -n 50}
    - {text: "{?!io_error}Check that {node}'s disk has free space and reports no errors.", command: df -h; df -i; dmesg | tail, reason: "`df -i` shows whether the disk has room for more files (inodes). Don't delete files in the data directory."}
    - text: "{?needs_a_start}{?!back}When the disk works and has free space, start {node} with its old data."
      starts: [node]
      reason: If you replace the disk, copy the data directory to the new disk. If the data is lost, remove the node and add it again. This works only while the other nodes have a leader.
  damaged-files:
    - text: "Copy the data directory of {node} to a safe place, and check the disk."
      command: df -h; dmesg | tail
    - text: "{?is_needed}Start each other node that is still down. Don't remove {node} before that: too few voters would be running."
    - text: "{?!is_needed}If the other nodes have a leader, remove {node}. Then add it again with an empty directory."
      reason: "If there is no leader, delete nothing. Perhaps this node has the only copy of some entries."
  dns: &dns
    - text: "Look up the host name on {node}'s machine. If {node} runs in a container, do this in the container."
      command: "getent hosts {host}"
      reason: In Kubernetes, DNS often has no name for a pod that isn't ready. Check the pod and its headless Service.
  lookup-fails: *dns
  local-address:
    - text: If the voter still has this address, change it. The other nodes must be able to reach the new address.
      reason: "The list of voters contains each voter's address. To change an address, remove the voter and add it again."
      risk: "Risk: this works only if the other voters are a majority."
  # After a reboot, `journalctl -k` shows only the new boot. `-t kernel` also shows the older ones.
  all-ended: [&one-cause {text: "Look for one cause that affects all machines: a power failure, a shared host, or a script.", command: last -x reboot; journalctl -t kernel}]
  needed-voter-removed:
    - text: "{?!back}Start {down} with <down:its|their> old data."
      starts: [down]
      reason: "A restart of {node} doesn't help, because {node} is no longer a voter. If the data of {down} is lost for ever, stop all nodes, and copy their data to a safe place. Then rebuild the cluster from the voter with the newest data. This data can be newer than your backup."
    - text: "{?!back}If you still need {node}, wait until the cluster has a leader. Then add {node} again with an empty directory."
    - node-has-returned
  repeated-transfers:
    - text: Find the script or the person that asks for these transfers. Make sure that these requests end.
    - text: "Before the next transfer, check that {peer} is running and has the leader's newest entries."
  majority-lost:
    - text: "{?commanded}Open this run with `raftlab debug`, and press `f` to go to the next fault."
      reason: "A command in `raftlab etcd up` stopped {commanded}."
    - text: "{?back}{?!back.restored}If {still_down} <still_down:is|are> still down, start <still_down:it|them> with <still_down:its|their> old data."
      purpose: start-if-down
      starts: [still_down]
    - text: "{?back}If you didn't stop {signalled} yourself, find out who did: a person, an automatic update, or a liveness probe."
      reason: Stop a node only while all other nodes are healthy.
    - text: "{?back}{?!commanded}{?!signalled}{?!ended_without_reason}{?!ended_with_error}{?several_nodes}Check whether the errors of {nodes} have the same cause, such as a shared disk or setting."
    - &why-ended
      text: "{?back}Find out why {ended_without_reason} stopped."
      command: &killed journalctl -t kernel | grep -i -E 'oom|killed process'
      reason: Run this on each machine where a node stopped. The output shows whether the kernel ended a process to free memory.
    - text: "Read the error that stopped {ended_with_error}. Remove the cause that this error names."
      purpose: find-error
      reason: "{fatal} logs this message: `{fatal.text}`."
    - text: "Check whether {blocked} still <blocked:waits|wait> for a locked database file. When the lock is free, a waiting node continues without a restart."
      purpose: find-error
    - text: "Check whether {starting} <starting:hangs|hang> in the start, and whether <starting:its|their> data <starting:directory is|directories are> empty."
      reason: Without its data, a node can hang while the cluster has no leader. If `member/wal` is missing, stop the node and look for its old data. Check `--data-dir` and the mount. If a node has its data but its process has ended, start it.
    - text: "{?!back}Start {to_restart}, unless you know that <to_restart:its|their> data is damaged or missing."
      purpose: start
      starts: [to_restart]
      risk: &keep-disks "If a node can't start, keep its disk: it can have confirmed writes that the running nodes lack."
      reason: When a majority is running, the cluster works again without your help. If a node has lost its data, keep the data of all other nodes. It can be newer than your backup.
    - {<<: *why-ended, text: "{?!back}{?!all_ended}Find out why {ended_without_reason} stopped."}
    - {<<: *one-cause, text: "{?!back}{?all_ended}Look for one cause that affects all machines: a power failure, a shared host, or a script."}
    - text: "{?!back}{?!learners}When the cluster works again, add a new node in place of {removed}."
    - text: "If {still_learners} should vote, promote <still_learners:it|them> when the cluster has a leader again."
  leaders-lost:
    - text: "Check that {nodes} are running. Look for restarts in their log files."
    - text: If these nodes have restarted, find out what ended the processes. Otherwise test the network between the nodes.
      command: *killed
      reason: &leader-memory Perhaps the memory ran out. A leader often needs more memory than a follower. In Kubernetes, also read `kubectl logs --previous` and `kubectl describe pod`.
  leaders-killed:
    - text: "On the machines of {nodes}, find out what ended the processes."
      command: *killed
      reason: *leader-memory
    - text: "If the memory ran out, find the client that reads `{large_read.key}`. Make it ask for less data at a time."
  killed:
    - &start {text: "{?!back}{?belongs}If {node} is still down, start it with its old data. You don't need to restart other nodes for this.", purpose: start, starts: [node]}
    - {text: "On {node}'s machine, find out what ended the process.", command: *killed, reason: "If you have stopped the node yourself, skip this step. In Kubernetes, also read `kubectl logs --previous` and `kubectl describe pod`."}
    - text: "{?long_timeout}If your network doesn't need such a long election timeout, lower `--election-timeout` on each node."
      reason: etcd's default is 1000 ms. Restart one node at a time, and only while all other nodes are healthy.
  stopped:
    - *start
    - text: "{node} has the new peer URL `{changed_url}`. Check whether the cluster has stored this URL."
      command: etcdctl member list -w table
      reason: Other nodes use only the stored URL. If the list shows another URL, change it with `etcdctl member update`.
    - text: "If you didn't plan this stop, find out who stopped {node}: a person, systemd, or a liveness probe."
  rolling-restart: [were-restarts-planned]
  paused: &paused
    - &why-paused
      text: "Find out what {all_paused} share, such as a host or its storage. Look there for a pause at {time} or earlier."
      command: journalctl -t kernel
      reason: Common causes are memory swapping, a very low CPU limit, and the signal STOP. A migration or snapshot of the virtual machine also pauses each node on it.
    - {<<: *why-paused, text: "{?!all_paused}Check whether something paused {node}'s process or machine at {time} or earlier."}
  silent-leader: [&hangs {text: "Check that {node}'s machine and its process are running.", command: "ps -eo pid,stat,comm", reason: "The column `STAT` shows the state of each process. `T` means that the process is paused. To continue it, run `kill -CONT` with its process ID. `D` usually means that the process is waiting for a disk."}]
  paused-leader: *paused
  paused-follower: *paused
  paused-together:
    - {<<: *why-paused, text: "Find out what {nodes} share, such as a host. Look there for the cause of the pause at {time} or earlier."}
  paused-voter: *paused
  one-way-network:
    - text: "{?has_recovered}Look for changes of the firewall or the network at {time} or shortly before."
    - {text: "{?late}Check whether {node}'s network link goes up and down.", command: "journalctl -t kernel | grep -i link", reason: "Run this command on the machine of {node}. Also check its cable and its switch."}
    - &large-packets
      text: "{?asks_again}{?!late}Test whether large packets reach {node}."
      command: ping -M do -s 1472 {raft_host}
      reason: "Run this command on the machine of the leader. It tests an MTU (largest packet size) of 1500 bytes. For IPv6, write 1452 instead of 1472. With a wrong MTU, small messages arrive, but large ones don't."
    - {text: "Test the connection from {leader} to {node}.", command: *connect, reason: "Run this command on the machine of {leader}. Also check the routes and the firewall."}
    - {text: "{?!leader}Test the connection from the leader to {node}.", command: *connect, reason: "Run this command on the leader. Also check the leader's routes and firewall."}
    - {<<: *large-packets, text: "{?!asks_again}{?!late}If `nc` can connect, test whether large packets reach {node}."}
    - text: "Also give raftlab the log <missing_files:file|files> of {missing_files}. Perhaps <missing_files:it shows|they show> another cause."
  returning-node:
    - why-higher-term
    - text: "Turn on PreVote, if your system has it."
      reason: With PreVote, a node raises its term only if a majority would vote for it. So a node that is cut off doesn't raise its term. This change usually needs a restart of each node.
      risk: &restarts "Risk: a restart can stop the cluster if another node is down. So begin only when all nodes are running. Restart one node at a time, and wait until it is healthy. Restart the leader last: this causes one short election."
  cut-off:
    - text: "{?quiet_winner}Ask {leader} whether it is still the leader. If it doesn't answer, check that no node is down or paused."
      purpose: once
    - text: "{?has_recovered}Look for changes of the firewall or the network at {time} or shortly before."
    - &network {text: "Test the connections between {node} and the other nodes, in both directions.", command: *connect, reason: "This command tests the connection to {node}. Run it on the other nodes. Then run it on {node}, with the address of each other node."}
    - text: "{?!has_recovered}Look for changes of the firewall or the network at {time} or shortly before."
  all-cut-off:
    - &start-others
      text: "{?!added}If {also_down} <also_down:is|are> still down, start <also_down:it|them> with <also_down:its|their> old data."
      purpose: start-if-down
      starts: [also_down]
      risk: *keep-disks
    - text: "Check each switch, firewall or proxy that all nodes use. Look for changes at {time} or shortly before."
    - *network
  broken-link:
    - text: "{?has_recovered}{?!vote_request}Look for changes of the firewall or the network at {time} or shortly before."
    - text: "{?has_recovered}Look for changes of the firewall or the network at {vote_request.time} or shortly before."
    - &test-link
      text: "{?!has_recovered}Test the connection between {nodes}, in both directions."
      command: *connect
      risk: "{?!has_pre_vote}{?!has_recovered}This test is harmless. But when you repair the connection, {vote_request}'s higher term can cause one more election."
      reason: "This command tests the connection to {node}. Run it on {first}. Then run it on {node}, with the address of {first}."
    - {<<: *test-link, text: "{?has_recovered}If the trouble goes on or returns, test the connection between {nodes}, in both directions."}
  mute-leader: [*network]
  no-majority:
    - {<<: *hangs, text: "{?added}Check that {quiet}'s machine and its process are running."}
    - *start-others
    - text: "{?has_recovered}{?!added}Find out why {silent_up} didn't answer at {time}. Read <silent_up:its|their> log <silent_up:file|files>."
      reason: &leader-again "At {back.time}, the cluster had a leader again."
    - {text: "{?has_recovered}{?!added}{?!silent_up}Find out why {silent} <silent:was|were> down at {time}. Read <silent:its|their> log <silent:file|files>.", reason: *leader-again}
    - {text: "{?has_recovered}{?!added}{?!silent}Find out why {node} found no majority at {time}. Read the log files of the other nodes.", reason: *leader-again}
    - {<<: *hangs, text: "{?!has_recovered}{?!added}{?!their_leader}Check that {to_check} <to_check:is|are> running and not paused. If a node has stopped, start it with its old data.", purpose: check-running, risk: *keep-disks}
    - {text: "{?!has_recovered}{?!added}{?!silent}{?!their_leader}Check that the other nodes are running. If a node has stopped, start it with its old data.", reason: "{?others_can_lead}If the other nodes are a majority without {node}, they can still have a leader.", risk: *keep-disks}
    - {text: "Check that {silent_old_voters} <silent_old_voters:is|are> running. If a node has stopped, start it with its old data.", starts: [voters]}
    - text: "If {new_voter} has never run, start it with `--initial-cluster-state=existing`."
      reason: "Somebody added node {new_voter} at {added.time}. The files show no successful connection to this node. If its address is wrong, correct the address or remove {new_voter}. Both changes need a majority."
    - &test-silent
      text: "{?!back}{?!their_leader}{?!lost_leader}{silent_node} didn't answer. If it is running and not paused, test the connection from {node} to {silent_node}."
      command: *connect
      reason: "Run this command on the machine of {node}. Then test the other direction, and the connections to the other nodes."
    - {<<: *test-silent, text: "{?back}{?!leader_down}If {silent_node} was running and not paused at that time, test the connection from {node} to {silent_node}."}
    - {<<: *test-silent, text: "{?lost_leader}Test the connections from {others} to the other nodes. Begin with the one from {node} to {silent_node}."}
    - {<<: *test-silent, text: "{?their_leader}Test the connection from {node} to {silent_node}. Also look for changes of the firewall or the network at {time} or shortly before."}
    - {<<: *network, text: "{?!silent_node}Test the connections between {node} and the other nodes, in both directions."}
  unreachable: &unreachable
    - text: "{?tls}Compare the certificates and the TLS settings of both nodes."
    - text: "{?by_proxy}Look for `HTTP_PROXY` or `HTTPS_PROXY` in the environment of {others}."
      reason: If a node has such a variable, add the addresses of all nodes to its `NO_PROXY`, and restart it. Restart only one node at a time. If no node has one, look for a proxy or a load balancer between the nodes. Such a proxy can also answer with an error because {node} is down.
    - text: "{?has_recovered}Read {node}'s log file at {earliest} and shortly before. Look for a stop, a restart or a pause."
      reason: "At {back.time}, {back} was connected to {node} again."
    - text: "{?!has_recovered}Check that {node} is running, and read the end of its log file."
    - *network
    - text: "{?no_answer}If {node} is running but doesn't answer, count its open files. Compare this number with the limit for open files."
      command: ls /proc/PID/fd | wc -l; grep 'open files' /proc/PID/limits
  connection-broke: *unreachable
  removed-later: [{text: "Ask your team whether somebody removed {node} on purpose. If so, {node} needs no repair."}]
  connections-close: [&proxy {text: "Check the timeouts of each proxy, load balancer and firewall between these nodes."}]
  connections-hang:
    - text: Test whether these nodes can send large packets to each other.
      command: ping -M do -s 1472 ADDRESS
      reason: ADDRESS is the address of the other node. The command tests an MTU (largest packet size) of 1500 bytes. For IPv6, write 1452 instead of 1472. With a wrong MTU, heartbeats arrive but large entries don't.
    - *proxy
  log-behind:
    - reach-newer-logs
    - {text: "{?raised_nodes}Turn on PreVote, if your system has it.", reason: "With PreVote, a node raises the term only if a majority would vote for it.", risk: *restarts}
    - why-behind
  votes-refused: [{text: "Read the log files of {others} at {refusal.time}. These files can show why the candidate didn't get the votes.", reason: "A node refuses if it has already voted for another node in this term. It also refuses if the candidate's log is behind, or if the candidate's term is too low."}]
  many-elections: &check-timeouts [{text: Check that the election timeouts are random and much longer than a round trip.}]
  late-answers: *check-timeouts
  stuck-followers:
    - text: "Also give raftlab the log <missing_files:file|files> of {missing_files}."
      reason: "Then raftlab can tell whether a second process uses {node}'s ID."
    - {text: "Check whether a disk hangs on {stuck}.", command: iostat -x 1 5; dmesg | tail, reason: "raftlab doesn't know the cause. But while a node waits for its disk, it can stop answering, and its timers can stop."}
    - text: "{?!back}If a disk hangs, repair its storage first. Don't delete the data on this disk."
    - text: "{?!back}If the disks work, restart {stuck} with <stuck:its|their> old data."
      risk: "Risk: if this step leaves no majority running, nobody can write until you start enough nodes."
  leader-lost:
    - text: "{?log_is_missing}Also give raftlab the log file of {node}."
    - {text: "{?still_slow}Send the clients to the other nodes. Then check {node}'s disk, network and CPU. In your monitoring, also look at the time just before {time}.", command: iostat -x 1 5; dmesg | tail; sar -n DEV 1 5, reason: "raftlab doesn't know the cause. But a hanging disk or an overloaded network can delay both heartbeats and requests."}
    - text: "{?!still_slow}Check {node}'s network, CPU and disk at {time} and shortly before."
    - text: "{?lost_majority}Check the other nodes, too: {node} got too few answers from them."
  not-a-member: [{text: "If {node} was removed on purpose, stop its process."}]
  many-groups: [{text: "Find out which node led these groups before, and check that node."}]
  clock-difference: [{text: Check the clocks., command: chronyc tracking, reason: "A network delay can also cause this warning. If the clocks differ, let the time service chrony correct the clocks slowly. A big jump in the time can disturb other programs."}]
