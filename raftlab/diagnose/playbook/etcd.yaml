# etcd 2.3 to 3.6. The advice follows etcd's documentation (op-guide, faq, tuning).
#
# A sign has regular expressions for the text of a note, as `raftlab events` shows it. The first one that matches wins.
# `…` is any text, {name} is one word, and {name…} is the rest of the line. `Logged` in logged.py lists these names.
#
# `Action` and `Advice` in __init__.py explain the keys of an action.
# `wipes: true` marks an action that deletes or replaces data. If the node with the trouble works again later, the
# diagnosis leaves out each such action, and also all actions before it, because they only prepare the repair.
# After a restore of all voters, the actions of `rebuilt` replace the repair.
# If the files can't tell, the action `perhaps-repaired` comes first. Each such kind needs `until` in kinds.yaml.
# A wait before an action that can lose data must last minutes: an election can take much longer than its timeout.
signs:
  slow-requests:  # This sign comes first, because a client's key can contain the words of any other sign.
    - '^apply request took too long \(took: {took}, key: (?P<key>.+), size: (?P<megabytes>\d+)\d{6}\)'
    - '^(request stats \(time spent|apply \w+ took too long \(took): {took}(?P<no_result>, response size: 0|, error: )?(…, (?P<operation>get|put|del|txn): (?P<is_range>range from |all keys)?("(?P<asked_key>.+)")?(, value_size: (?P<kilobytes>\d{1,7})\d{3})?\)$)?'
    - '^(warning: )?waiting for ReadIndex'
    - '^timed out waiting for read index'
  setting: ['^(--|(?=etcd-version|listen-peer-urls=))(?P<flag>[\w-]+)=(?P<value>.*)']
  default-directory: ['data-dir. was empty; using default|no data-dir provided']
  auth-enabled: ['^enabled authentication']
  password-changed: ['^changed a password of a user \(user-name: (?P<user>.+)\)']
  permission-revoked: ['^revoked a permission on range \(role-name: (?P<role>.+)\)']
  connected: ['^peer became active \(peer-id: {peer}']
  flags: ['^starting an etcd server \(data-dir: {directory}, initial-advertise-peer-urls: {url}(, initial-cluster-token: …)?\)']
  address-updated: ['^updated member \(updated-remote-peer-id: {peer}…(?P<url>https?://(?P<address>[\w.-]+:\d+))']
  signal: ['^received signal']
  lost-leader: ['^lost leader {peer}']
  short-timeout: ['^election = {setting}']
  rare-heartbeats: ['^heartbeat = {setting}']
  harmless:  # These lines show no trouble, but the patterns below would match them.
    - 'leadership transfer failed|failed to transfer leadership|skipped revision in compaction hash'
    - 'discovery token (is )?ignored|failed to get file descriptor (limit|usage)(?!.*too many)'
    - 'failed to apply request…compaction:<…has been compacted'  # At each start, etcd 3.4 repeats an old `compact`.
  slow-disk: ['^slow fdatasync \(took: {took}']
  heartbeat-late: ['^leader failed to send out heartbeat…exceeded-duration: {took}']
  slow-writes: ['^process raft request \(duration: {took}']
  clock-difference: ['^prober found high clock drift \(remote-peer-id: {peer}']
  defragmentation: ['^starting defragment']
  defragmented: ['^finished defragment']
  wal-repaired: ['^repaired WAL']
  database-opened: ['^kvstore restored \(current-rev: (?P<revision>\d{1,19})']
  forced-new-cluster: ['^forcing restart']
  other-cluster:
    - 'request sent was ignored…remote-peer-id: {peer}, remote-peer-cluster-id: {other_cluster}, local-member-cluster-id: {own_cluster}'
    - 'request sent was ignored \(cluster ID mismatch: peer\[{peer}\]={other_cluster}, local={own_cluster}'
    - 'request sent was ignored…cluster ID mismatch \(…remote-peer-id: {peer}'
    - 'request sent was ignored \(cluster ID mismatch: \w+\[{peer}\]'
  stranger: ['cluster ID mismatch(…local-member-cluster-id: {own_cluster})?']
  wrong-id:
    - 'ID mismatch…stream-handler: {owner}, remote-peer-id-header: {peer}'
    - 'streaming request ignored \(ID mismatch got {peer} want {owner}'
    - '^raftlab found that this process has the ID of {owner}, but the address of {peer}'
  entries-missing:
    - '(?P<from_leader>tocommit)\({had}\) is out of range \[lastIndex\({has}\)'
    - 'state.commit {had} is out of range \[\d+, {has}\]'
  already-bootstrapped: ['has already been bootstrapped']
  disk-error: ['(?P<full>(write|open|mkdir) \S+: no space left on device)', '(?P<write_fails>failed to save Raft hard state)…input/output error', '(?P<at_start>cannot access data directory)…(?P<read_only>read-only file system)', 'no space left on device|(?P<read_only>read-only file system)|input/output error|disk quota exceeded|(?P<size_limit>file too large)']
  file-limit: ['file descriptors are used|file descriptor limit|(?P<ran_out>too many open files)']
  no-memory: ['cannot allocate memory|out of memory']
  memory-fault: ['^fatal: (?P<error>fatal error: fault)(?P<in_bolt> … \S*bolt)?']
  aborted: ['^fatal: (?P<signal>SIG[A-Z]+): ']
  no-access: ['^fatal: error listing data dir: {directory…}', '^fatal: failed to list data directory \(dir: (?P<directory>.+?), error: ', '^fatal: …(error listing data dir|failed to list data dir|cannot (access|write to) \w+ directory|/member…(permission denied|operation not permitted|(is|not) a directory))']
  alarm-removed: ['alarm disarmed']
  no-space: ['exceeded backend quota(…quota-size: (?P<limit>[\d.]+ \w+))?', 'alarm…NOSPACE((, from:| raised by peer) (?P<owner>[^\s,)]+))?', 'database space exceeded|etcdserver: no space']
  corrupt-alarm:
    - '(?P<hashes>hashes must match)…follower-peer-id: (?!0\b){peer}'
    - '(?P<hashes>hashes must match|found different hash values|found hash mismatch|''s hash \d+ != )'
    - '(?P<refuses>corrupt cluster)'
    - 'alarm…CORRUPT|compaction hash (check|mismatch)|data inconsistency with peers|revision from follower must be less'
  certificate-files:
    - '^fatal: …(?P<error>(tls: (failed to (find(?P<no_pem> any PEM)?|parse)|private key|found a certificate)|x509: malformed|asn1: ).*)'
    - '^fatal: …(?P<error>(KeyFile and CertFile|TLS key/cert|could not get certs|failed to get…self-signed).*)'
  wrong-flags:
    - '^fatal: (?P<error>invalid value "\S+" for flag -(?P<in_bytes>\S+-bytes): parse error.*)'
    - '^fatal: (?P<error>invalid value "\S+" for flag -(?P<in_ms>heartbeat-interval|election-timeout): parse error.*)'
    - '^fatal: (?P<error>((?P<unknown_flag>flag provided but not defined)|flag needs an argument|invalid (boolean )?value ").*)'
    - '^fatal: (failed to verify flags \(error:|error verifying flags,) (?P<error>.+?)(\. See .etcd.*)?$'
    - '^fatal: …(?P<error>couldn.t find local name.*|conflicting environment variable…command-line flag)(…(?P<variable>ETCD_\w+))?'
    - '^fatal: …(?P<error>(open|listen|mkdir) \S+( \[?(?P<address>[^\s\[\]]+)\]?:\d+(?=: bind: cannot)| \S+)?: (permission denied|bind: cannot assign).*)'
    - '^fatal: …(?P<error>open (?P<tls_file>\S+(crt|key|pem)): no such file or directory)'
    - '^fatal: …(?P<error>(error (parsing Compaction|setting up(?!.*DNS))|unexpected TLS cipher|auth: invalid auth (options|signature)).*)'
    - '^fatal: …(?P<error>(initial cluster (unset|\S+ has duplicate url)|discovery URL should not|expected IP in URL).*)'
    - '^fatal: …(?P<error>(--initial-advertise-peer-urls has|cannot bind both|unknown (auto-compaction|logger)|unsupported compaction).*)'
  jwt-options: ['problem loading JWT options(:| \(error:) {error…}']
  nobody-to-join: ['^fatal: …(?P<error>cannot fetch cluster info)']
  proxy-directory: ['both member and proxy directories exist']
  spare-file-gone: ['^fatal: …rename \S*/[01]\.tmp \S+\.wal: no such file or directory']
  files-gone: ['^fatal: …(purge|save|release|rename)…(wal|snap)…no such file or directory']
  damaged-files:  # "failed to open" alone proves no damage.
    - '^fatal: …(?P<behind>(?P<error>failed to find database snapshot file|database snapshot file path error))'
    - '^fatal: …(?P<error>((?<!/)((?P<wal>wal|walpb)|snap): ((?P<bad_length>max entry size)|(?P<bad_sum>crc mismatch)|(?P<no_file>file not found))?|crc mismatch|database file…(missing|does not match)|cannot be repaired).*)'
    - '^fatal: …(?P<error>(failed to (recover (v3|from snap)|repair WAL)|recovering backend from|freepages|invalid (freelist )?page).*)'
    - '^fatal: (?=.*(?P<database>member/snap/db)\b(?!\.)|)…(?P<error>(invalid database|checksum error|file size too small|page \d+ already freed|page expected to be).*)'
    - '^fatal: …(?P<error>cannot use none as id)'
    - '^fatal: (?P<error>(?P<wal>proto): .*)'
  inconsistent-data:
    - '^fatal: …(?P<error>unexpected (smaller revision|empty keyIndex|committed entry index|leader snapshot)|on empty keyIndex)'
    - '^fatal: …(?P<error>range (failed to|cannot) find rev\w*|failed to find a bucket|bucket \S+ does not exist)'
    - '^fatal: …(?P<error>(failed to|cannot) unmarshal[\w. ]*|unmarshal[\w ]* should never fail)'
    - '^fatal: …(?P<error>failed to update; member unknown|attributes of unknown member|conflict with committed entry)'
  not-added: ['^fatal: (?!.*Name: )…error validating peerURLs…Name:…RemovedMemberIDs(…(?P<error>member count is unequal|no match found for existing member|unmatched member))?']  # An added node has no name yet.
  peer-url-mismatch:
    - '^fatal: …(?P<error>no match found for existing member) \(\w+, \[(?P<stored_url>\S+)\]\)(?!.*(failed to resolve|len\())'
    - '^fatal: …(?P<error>(?P<unequal>member count is unequal)|(?P<unmatched>no match found for existing member|unmatched member)(?!.*failed to resolve))'
    - '^fatal: …(?P<error>--initial-cluster has \S+ but missing from \S+|error validating peerURLs)'
  already-running: ['listen tcp {address}: bind: address already in use', 'holds the file lock|db file is flocked|file already locked']
  http-proxy: ['^(?!fatal: )…(?P<error>proxyconnect tcp: [^()"]*[^()" ])']
  dns: ['lookup (?=_etcd-server(-ssl)?(?P<srv>[\w.-]+)|){host}( on \S+)?: (dial (udp|tcp) (?P<dns_server>\S+:53): connect: (network is unreachable|no route))?', '(failed resolving|could not resolve) host {host}', 'failed to resolve']
  discovery: ['discovery (server|service|token)(…error: {error…})?']
  version-too-old: ['current version: {version} is lower than determined cluster version: {needed_version}', 'current-server-version: {version}, determined-cluster-version: {needed_version}']
  version-skew: ['invalid downgrade|cannot be downgraded|is not compatible; too|version incompatib|disallowed custom content|illegal v2store|incompatible with current running']
  unknown-peer-removal: ['unexpected removal of unknown']
  fatal: ['^fatal: (discovery failed \(error: )?{error…}']
  damaged-snapshot: ['corrupted snapshot file|snap file is corrupt|failed to read (a snap|empty snapshot)|unmarshal \w+pb.Snapshot|renamed to a broken snap']
  certificate-reload:
    - '(rejected connection|to dial|unhealthy status|health check)…(?P<error>tls: (private key|found a certificate|failed to (find|parse private))[\w ]*)'
    - '(rejected connection|to dial|unhealthy status|health check)…(?P<error>open \S+: (no such file or directory|permission denied))'
  tls-internal: ['(-id:|for peer|of member|to dial) {peer}…remote error: (?P<error>tls: internal error)']
  certificate-revoked: ['certificate serial (?P<serial>\w+) revoked']
  name-not-allowed: ['client certificate authentication failed|CommonName authentication failed']
  certificate-expired: ['(-id:|for peer|of member|to dial) {peer}…(?P<error>certificate has expired)…(time (?P<today>[\d-]+)\S+ )?is after (?=(?P=today)T(?P<expiry>[\d:]+)Z|)(?P<date>[\d-]+)']
  certificate-early: ['(-id:|for peer|of member|to dial) {peer}…(?P<error>not yet valid)…is before (?P<date>[\d-]+)']
  tls-rejected: ['(-id:|for peer|of member|to dial) {peer}…x509: (?P<error>((?P<unknown_ca>certificate signed by unknown)|(?P<unlisted>certificate is valid for))?[^()]*[^() ])']
  own-certificate: ['(-id:|for peer|of member|to dial) {peer}…remote error: (?P<error>tls: [\w ]+)']
  plain-http: ['(-id:|for peer|of member|to dial) {peer}…(HTTP response to HTTPS|not look like a TLS)']
  key-usage: ['rejected connection…(addr: |from "){address}:\d+…incompatible key usage']
  client-expired: ['rejected connection…(addr: |from ")(?=(?P<local>127\.0\.0\.1:|\[::1\])?){address}:\d+…certificate has expired…is after (?P<date>[\d-]+)']
  connection-rejected: ['rejected connection…(addr: |from "){address}:\d+…(?P<refused>remote error: (?=tls: (bad|expired|unknown) cert))?(?P<error>(x509|tls): ((?P<plain_client>first record)|(?P<no_certificate>client didn)|(?P<unlisted>certificate is valid for))?[^"()\\]+)']
  removed-still-running: ['data-dir used by this member must be removed']
  member-change-refused: ['rejecting (member(?P<add> add)?|remove member)|unhealthy cluster|not enough started members']
  learner-not-ready: ['(member-id: {peer}…)?(?P<error>can only promote a learner.*)', 'learner is not ready|not supported for learner|too many learner']
  snapshot-slow: ['snapshotting (is )?taking']
  snapshot-fails:
    - 'failed to send database snapshot…remote-peer-id: {peer}…error: {error…}'
    - 'database snapshot \[index: \d+, to: {peer}\] failed to be sent out \({error…}'
    - 'failed to save incoming database snapshot'
  send-buffer-full: ['sending buffer is full…remote-peer-id: {peer}…active: true', 'dropped internal raft message to {peer}']
  request-too-large: ['(?P<error>request is too large|message larger than max)']
  too-many-requests: ['(?P<error>etcdserver: too many requests)']
  revision-back: ['(?P<error>required revision is a future revision)']
  token-signature: ['failed to parse (a JWT|jwt) token…(?P<error>signature is invalid|crypto/\w+: verification error)']
  access-denied:
    - '\(user: {user}, error: (?P<error>auth: authentication failed[\w ,]*)'
    - '(username: {denied_user}, error: )?(?P<error>auth: ((?P<no_permission>permission denied)|(?P<no_login>user name is empty)|authentication failed|revision in header is old))'
    - '(?P<error>invalid authentication)…\buser:? {user}'
    - '(?P<error>invalid (auth|JWT) token|invalid authentication|failed to parse a JWT token)'
  # `etcdctl auth enable` first gets the error about the root role. Then it adds this role, and tries again.
  request-failed: ['failed to apply request…(error:|err is) (?!auth: root user does not have root role){error…}']
  cleanup-fails: ['failed (auto \w+ )?compaction|compaction encountered error|failed to defragment']
  connection-broke: ['failed to read {peer} on stream…(unexpected EOF|connection reset)']
  unreachable:
    - '(prober detected unhealthy status|failed to reach the peer URL)…-id: {peer}(…error: (Get \S+ )?{error…})?'
    - 'health check for peer {peer} could not connect: (<nil>|{error…})'
    - 'failed to (reach|unmarshal the response body got from) the peerURL\S+ of member {peer} \((Get \S+ )?{error…}'
    - 'failed to (read|dial|write) {peer} on …\((?P<error>.*(timeout|no route|unreachable))'
    - 'failed to dial {peer} on …(?P<error>(?P<other_id>to field mismatch))'
  disconnected: ['^peer became inactive…peer-id: {peer}']
  note: ['failed to (read|dial|write) \S+ on |rejected connection|sending buffer|raft: stopped|transfer']
  error: ['^(warning|error): (?P<start>[a-z ]*)']

advice:  # A list inside a list is a group of actions that several kinds share. A bare name is a group of general.yaml.
  other:
    - text: Look at the state of all nodes.
      command: &status etcdctl --endpoints=EACH_NODE endpoint status -w table  # `--cluster` fails if there is no leader.
      reason: This command changes nothing. It shows the leader, the terms and the alarms.
    - &all-files
      text: "{?has_log_files}If you haven't done so yet, give raftlab the log files of all nodes. Each file must include the same 5 minutes."
  leader-unknown:
    - text: Check whether the cluster has a leader now.
      command: *status
      reason: If there is a leader, its row has `true` in the column `IS LEADER`.
  unused-voter:
    - text: "Somebody added voter {new_voter} with the URL `{url}`, but the files show no connection to it. Check this URL. If it is wrong, correct it when the cluster has a leader."
      command: "etcdctl member update {new_id} --peer-urls=PEER_URL"
      reason: "If you need {new_voter} and it isn't running, start it with `--initial-cluster-state=existing`."
    - text: "{?!url}Somebody added voter {new_voter}, but the files show no connection to it. Check that it is running."
    - text: "If you don't need {new_voter}, remove it when the cluster has a leader."
      command: "etcdctl member remove {new_id}"
      reason: The cluster counts this voter when it calculates the majority.
  already-removed:  # This action only replaces one that wipes the node. So it never appears if the node works again.
    - text: "The cluster no longer has {node}'s old ID. If {node} is down and you need it, look for its peer URL with the command below."
      wipes: true
      command: etcdctl member list -w table
      reason: "If the list lacks this URL, run `etcdctl member add`. In the new node's setting `--initial-cluster`, write each node's real name and peer URL. Then run `etcdctl member list` again. If it shows this URL as `unstarted`, start {node} with an empty data directory and `--initial-cluster-state=existing`. If it shows `started`, a node with this URL has already joined. Start that node with its own data."
  added-again:
    - text: "Somebody added a voter with {node}'s peer URL. If this voter has never run, start it with an empty data directory and `--initial-cluster-state=existing`."
      wipes: true
      reason: Set `--initial-cluster` to the value that `etcdctl member add` printed.
  left-out:
    - text: "The restored cluster doesn't contain {node}. Keep {node}'s old data, if it has any. If you need {node}, add it as a learner."
      wipes: true
      purpose: add-node
      command: etcdctl member add NAME --learner --peer-urls=PEER_URL
      reason: Start the node with a new, empty data directory, and with the settings that this command prints. When the node has caught up, make it a voter with `etcdctl member promote`.
  needed-voter-removed:
    - text: "{?!back}Start {down} with <down:its|their> old data."
      starts: [down]
      reason: "A restart of {node} doesn't help, because {node} is no longer a voter."
    - text: "{?!back}If you still need {node}, wait until the cluster has a leader. Then add {node} again with an empty directory."
      purpose: add-node
      command: etcdctl member add {name} --peer-urls={peer_url}
      reason: "Then move {node}'s old data directory to another place, and start {node} with the settings that this command prints. If the command fails with `unhealthy cluster`, repeat it after 10 s."
    - node-has-returned
  two-voters:
    - text: Add a new node as the third voter. Its data directory must be empty. Start it with `--initial-cluster-state=existing`.
      purpose: add-node
      command: etcdctl member add NAME --peer-urls=PEER_URL
      reason: Set `--initial-cluster` to the value that `etcdctl member add` printed.
  not-promoted:
    - text: "{learner} is a learner, so it can't vote. If this learner has never run, start it with an empty data directory and `--initial-cluster-state=existing`."
      wipes: true
      reason: Set `--initial-cluster` to the value that `etcdctl member add` printed.
    - text: "If {learner} should be the third voter, promote it."
      command: etcdctl member promote ID
      reason: etcd refuses this command until the learner has almost all entries.
  data-gone:
    - text: If the cluster has a leader and a node's data is gone, remove this node from the cluster. When you have removed all such nodes, add each one again.
      is_fallback: true
      wipes: true
      purpose: add-node
      command: &remove-and-add |-
        etcdctl member remove ID
        etcdctl member add NAME --peer-urls=PEER_URL
      reason: &add-one-by-one "If the list shows a node without a name, recognize it by its peer URL. If etcd answers `unhealthy cluster`, wait 10 s and repeat the command. Start the added node with an empty directory and `--initial-cluster-state=existing`. Set `--initial-cluster` to the value that `etcdctl member add` printed. Wait until the node runs before you add the next one."
  works-again:
    - text: "{?same_id}{?no_later_start}Remove `--force-new-cluster` from {node}'s flags."
      reason: &forces-again Also remove `ETCD_FORCE_NEW_CLUSTER` from the node's environment. With this setting, each restart removes all other nodes again. You don't need to restart the node now.
    - text: "If {still_stopped} is still down, start it with its old data."
      starts: [still_stopped]
      purpose: start-if-down
    - &health {text: Check that all nodes are healthy., command: etcdctl endpoint health --cluster}
    - text: "{?two_versions}Keep each old data directory. It can have keys that the repaired cluster lacks."
      purpose: keep-old-data
      reason: "`raftlab guide real-etcd` shows how you can find these keys, and copy them."
  undone:
    - text: Somebody has already undone the change of {undone_flags}. Check that all nodes are healthy. Do the next steps only if the trouble goes on or returns.
      command: etcdctl endpoint health --cluster
  reconnected:
    - text: Check whether all nodes are healthy, and whether their log files still get new lines with this error. If the nodes are healthy and the error has stopped, skip the next steps.
      command: etcdctl endpoint health --cluster
      reason: After a repair, etcd can repeat an old error for a few seconds.
  perhaps-repaired:
    - text: "{later_restore} started from a restored snapshot at {later_restore.time}. Check whether {later_restore} has the old keys before you restore again."
      command: etcdctl --endpoints=CLIENT_URL get OLD_KEY
      purpose: check-keys
      skips_through: new-cluster
      reason: OLD_KEY is one of the last keys that clients created before the trouble. If the old keys are there, let only the restored nodes run. Keep the data directories of the other nodes.
    - text: "{?!later_restore}Check whether somebody has already repaired the cluster. If all your nodes are in one healthy cluster with your oldest and your newest keys, skip the next steps: they can delete data."
      command: etcdctl endpoint health --cluster; etcdctl alarm list
      reason: Without a leader, these commands can fail with `context deadline exceeded`. A node can be healthy and still have wrong data. So also read a few important keys from each node.
  crashed: &on-purpose [{text: "Open this run with `raftlab debug`, and press `f` to go to the next fault.", reason: A command in `raftlab etcd up` caused this fault.}]
  pause: *on-purpose
  cut: *on-purpose
  swapped:
    - text: "Don't delete any data, and don't remove a node. Check the mounts and `--data-dir` of {nodes}. Also check whether somebody has moved their files."
      reason: &can-crash Writes can work for a while. But a node can crash when it gets a message that was meant for the other node. If you can, stop the clients until the repair is done.
    - &owners
      text: Find out which node owns each data directory.
      command: |-
        etcdctl --endpoints=EACH_NODE endpoint status -w table
        etcdctl --endpoints=EACH_NODE member list -w table
      reason: The first table shows the ID that each running process has read from its data directory. Find this ID in the second table. The column `PEER ADDRS` shows the owner's address. Ignore the names and client URLs there, because they can be swapped too.
    - &addresses
      text: If each node has its own data, correct the addresses. Check port forwards, proxies, DNS names and `--listen-peer-urls`.
    - text: "{?are_needed}Do this step only if the directories are swapped: stop {nodes}, and copy each data directory. Move the directories back, or correct `--data-dir`. Then start each node with its own data and its own address."
      risk: "Risk: without {nodes}, there is no majority, so nobody can write. Announce this downtime first."
    - text: "{?!are_needed}Do this step only if the directories are swapped: stop {nodes}, and copy each data directory. Move the directories back, or correct `--data-dir`. Then start each node with its own data and its own address."
      risk: &stops-writes "Risk: if this step leaves no majority running, nobody can write until you start enough nodes."
    - text: Print both tables again. For each ID, compare `ENDPOINT` in the first table with `PEER ADDRS` in the second table. Both addresses must belong to the same node.
      reason: For example, one node can use `HOST:2379` for clients (`ENDPOINT`), and `HOST:2380` for other nodes (`PEER ADDRS`).
  other-id:
    - text: Don't delete any data. Check that each node has started with its own data directory and its own address.
      reason: *can-crash
    - *owners
    - *addresses
    - *all-files
  second-process:
    - text: "{?error}The second process has stopped. Don't start it again with this data, and don't remove {node}."
      reason: "Perhaps this process is another node with a copy of {node}'s data. Then give that node its own data back. If its own data is gone, you must replace that node."
    - text: "{?!error}Run only one process for {node}. Keep the process whose address is in the output of this command. Don't remove {node}."
      command: etcdctl member list -w table
      reason: A copy of a data directory has the same node ID as the original.
  wrong-id:
    - text: "{?copy_can_run}Stop the clients until the repair is done. Save a snapshot of each running node, as a backup. Use a different file for each node."
      purpose: save-snapshot
      command: etcdctl --endpoints=CLIENT_URL snapshot save FILE
      reason: "If two processes use {owner}'s ID, each of them can lack confirmed writes."
    - text: "{?copy_can_run}Check the ID of the process at {node}'s address. Don't remove {owner}."
      command: |-
        etcdctl --endpoints=EACH_NODE endpoint status -w table
        etcdctl member list -w table
      reason: "The first table shows the ID that each process really has. The second table shows the ID and the address that each node should have. If {node} answers with {owner}'s ID, it has {owner}'s data or a copy of it. If an address in the second table is wrong, correct it with `etcdctl member update`."
    - text: "{?!own_id}{?!copy_can_run}List the nodes with the command below. Compare their addresses with the real addresses of your machines. Don't remove {owner}."
      command: etcdctl member list -w table
      reason: "Correct a wrong address with `etcdctl member update`. If all addresses are right, {node} probably has a copy of {owner}'s data."
    - text: "{?can_be_swapped}If {owner} has {node}'s data, the two data directories are swapped. Then stop both nodes, start each with its own data, and skip all later steps."
      reason: "Read the log file on {owner}'s machine. The last line with `newRaft` shows the ID in that machine's data."
      risk: *stops-writes
    - text: "{?copy_is_needed}If {node} has a copy of {owner}'s data, stop {node}."
      risk: "Risk: {owner} is down at the end of these files. So this step stops all writes until a majority runs again."
    - text: "{?copy_can_run}{?!copy_is_needed}If {node} has a copy of {owner}'s data, stop {node}."
      risk: "Risk: {owner} can then crash with `tocommit`, because the leader expects entries that only {node} has confirmed. If too few nodes are left, nobody can write. The next steps bring {owner} back."
    - text: "{?owner_can_be_down}Wait 10 s, and check that {owner} is running. If it is down, start it with its old data."
    - text: "{?owner_can_be_down}If {owner} crashes with `tocommit` at its start, restart the leader. Then start {owner} again."
      reason: "The leader has probably mixed up the two processes with this ID. So it expects entries that {owner} doesn't have. A restart makes the leader forget this. Writes pause during this restart."
    - text: "{?!own_id}If {node} has a copy of {owner}'s data, wait until the other nodes have a leader. Then remove {node} from the cluster. Add it again with an empty data directory."
      wipes: true
      purpose: add-node
      removes_node: true
      command: &add-again |-
        etcdctl member remove {id} &&
        etcdctl member add {name} --peer-urls={peer_url}
      risk: "Risk: if {owner} has lost its own data, {node} can have the last copy. So do this step only while {owner} runs with its own ID at its own address. Find the nodes by their IDs and peer URLs, not by their names."
      reason: "If etcd answers `unhealthy cluster`, wait 10 s and continue with the command that failed. Set `--initial-cluster` to the value that `etcdctl member add` printed. If this value has the same name twice, correct it: {owner}'s URL needs {owner}'s own name. Then start {node} with `--initial-cluster-state=existing`."
    - text: "{?!own_id}When all nodes are running and healthy, run `etcdctl member list`. If {owner}'s line has a wrong name or client URL, restart {owner} with its old data."
      reason: At each start, a node stores its name and its client URL in the cluster. If the cluster has only two voters, nobody can write during the restart.
  unexpected-commit:
    - text: "Check whether a process on another machine has {node}'s ID. Don't remove {node}, and don't delete its data."
      command: etcdctl --endpoints=EACH_NODE endpoint status -w table
      reason: "The column `ID` shows the ID of each process. The ID of {node} is `{id}`."
    - text: "If another process has this ID, stop that process. Then start {node} with its old data."
      reason: "If {node} then stops with the error `tocommit`, restart the leader, and start {node} again."
    - {text: "If no other process has this ID, give raftlab the log files of all nodes. Each file must include the same 5 minutes.", is_fallback: true}
  disks-lost:
    - &before-rebuild
      text: "If you can't get a majority of the voters running with their old data, rebuild the cluster. This is the last resort: don't rebuild if all nodes are healthy and have your keys. For a rebuild, first stop all nodes and clients, and copy each node's data directory."
      wipes: true
      purpose: prepare-rebuild
      command: cp -a DATA_DIR BACKUP_DIR
      reason: Also copy the data of damaged or removed nodes. They can have the newest keys.
  # After a crash, the database can be behind the WAL's commit index, or ahead of it. A short start repairs the first case.
  # In the second case, `--force-new-cluster` gives the added nodes different data. So we restore the database instead.
  rebuild:
    - text: "{with_bad_database} can't use <with_bad_database:its database|their databases>. If you rebuild the cluster, move the folder `member/snap` of {with_bad_database} to another place."
      purpose: once
      if_certain: "{with_bad_database} can't use <with_bad_database:its database|their databases>. So move the folder `member/snap` of {with_bad_database} to another place."
      wipes: true
      reason: "At the next start, etcd makes a new database if the WAL still has all entries. If somebody has ever restored this cluster from a snapshot, the new database lacks that snapshot's keys. So keep the moved folder."
    - text: "If you rebuild the cluster, bring each node's database up to date. For this, start one node at a time, and stop it after 10 s."
      if_certain: "Bring each node's database up to date. For this, start one node at a time, and stop it after 10 s."
      wipes: true
      reason: |-
        At its start, a node copies the committed changes from its WAL into its database. Use the node's old data and usual flags. Don't force a new cluster. If a damaged node stops at once, go on with the next node.
        If a node has no `.wal` files, don't start it: it can look healthy, but lack entries.
      risk: "Risk: don't start the nodes together. A node with too little data could become the leader, and overwrite the last copy of your old keys."
    - &choose-file  # Every rebuild chooses its file with this step. The nodes must be down, or their files can change.
      - &compare-files
        text: "{?!two_versions}For a rebuild, choose the file with the newest data. This command finds it."
        command: raftlab etcd databases DIR_OR_BACKUP...
        reason: "For DIR_OR_BACKUP, name each node's data directory, each copy of a data directory, and each backup. They must all be on one computer."
      - <<: *compare-files
        text: "{?two_versions}For a rebuild, choose the file with the data that you need most. This command shows what each file lacks. If you also need keys from other files, a later step adds them."
        risk: "Risk: if a node has followed the leader of another cluster, its database can mix the data of both clusters. Choose such a database only if no other file has your keys. Keep all files."
    - text: "If that command shows no keys for a node that has `.wal` files, move the node's `member/snap` to another place. Run this node alone for 10 s, so that it makes a new database. Then repeat that command."
      wipes: true
      reason: etcd makes the new database from the WAL. If the node can't start, put `member/snap` back, and go on with the next node. Do this only once for each node.
    - &restore-chosen
      - text: "If you have chosen a file, restore each node from it (DB in the command). For a node's `member/snap/db`, add `--skip-hash-check`. For a backup, never add this flag: it hides damage. Then start each restored node with `--data-dir NEW_DIR`."
        if_certain: "Restore each node from the file that you have chosen (DB in the command). For a node's `member/snap/db`, add `--skip-hash-check`. For a backup, never add this flag: it hides damage. Then start each restored node with `--data-dir NEW_DIR`."
        wipes: true
        purpose: new-cluster
        command: |-
          etcdutl snapshot restore DB --name NAME --data-dir NEW_DIR \
            --initial-cluster ALL --initial-cluster-token NEW \
            --initial-advertise-peer-urls PEER_URL
        risk: "Risk: you lose all changes that are not in DB, even confirmed ones. Keep the copies."
        reason: "A node's database can lack the last confirmed writes. Each restored node becomes a voter, even if it was a learner. The new cluster can have fewer nodes: leave the others out of ALL, and keep them stopped.\nFor Kubernetes, add `--bump-revision 1000000000 --mark-compacted`, if your `etcdutl` has these flags. If an earlier restore used `--bump-revision N`, add 1000000000 to N, and use the sum for this flag."
      - &put-keys
        text: "{?two_versions}Other files or old data directories can have keys that the repaired cluster lacks. Copy these keys, from one file at a time."
        wipes: true
        purpose: copy-keys
        command: |-
          etcdctl --endpoints=CLIENT_URL snapshot save now.db
          raftlab etcd keys OTHER_DATA --not-in now.db > keys.sh
        risk: "Risk: these commands make the script `keys.sh`, which can overwrite a client's new value. So keep the clients stopped until the script has finished. The script can also bring back keys that clients have deleted. So read it, and delete the lines that you don't want."
        reason: "Here, CLIENT_URL must belong to the repaired cluster. OTHER_DATA is a backup, a snapshot or an old data directory. To run the script, use `ETCDCTL_ENDPOINTS=CLIENT_URL bash -ex keys.sh`. With TLS, also set `ETCDCTL_CACERT`, `ETCDCTL_CERT` and `ETCDCTL_KEY`."
      - &repeat-writes  # These writes can be newer than the copied keys, so they come later.
        - &newer-writes
          text: "{?!two_versions}If you have restored the cluster and still have an old WAL, repeat the writes that the cluster lacks."
          wipes: true
          purpose: repeat-writes
          command: |-
            etcdctl --endpoints=CLIENT_URL snapshot save now.db
            raftlab etcd writes OLD_DIR --after DB --not-in now.db > writes.sh
          risk: &read-the-script "Risk: these commands make the script `writes.sh`, which can overwrite a client's new value. So keep the clients stopped until the script has finished. The script can also repeat a mistake that you wanted to undo, or a write that etcd never confirmed. So read it first."
          reason: |-
            Here, OLD_DIR is a list of old directories, one for each node: `dir1 dir2 dir3`. Include damaged directories, too. Does a node have several old directories? Then first put only its oldest one into the list. Later, replace this directory with the next newer one, and repeat the step.
            Here, DB is the file from which you have restored.
            Read the notes that raftlab prints: the script can skip confirmed writes. For Kubernetes, skip this step: raftlab can't repeat its transactions.
            To run the script, use `ETCDCTL_ENDPOINTS=CLIENT_URL bash -ex writes.sh`. With TLS, also set `ETCDCTL_CACERT`, `ETCDCTL_CERT` and `ETCDCTL_KEY`.
        - &last-writes
          <<: *newer-writes
          text: "{?two_versions}{?!joins}If you have restored or added nodes, repeat the writes that only the old WALs have."
          risk: "Risk: these commands make the script `writes.sh`, which can overwrite a client's new value. So keep the clients stopped until the script has finished. The script can also repeat a mistake that you wanted to undo, or a write that etcd never confirmed. So read it first. If you deleted an unwanted change from `keys.sh`, delete it from `writes.sh`, too. Did raftlab put a `#` before a change in `keys.sh`? Then leave its line in `writes.sh` as it is. It can be a confirmed write."
          command: |-
            etcdctl --endpoints=CLIENT_URL snapshot save now.db
            raftlab etcd writes OLD_DIR --not-in now.db > writes.sh
          reason: |-
            Before your repair, did a node run with `--force-new-cluster`, or with empty, older or restored data? If so, do this step once for each old directory, and begin with the original cluster's data. Otherwise do it only once, with the old directories of all nodes: `dir1 dir2 dir3`.
            Read the notes that raftlab prints: the script can skip confirmed writes. If two clusters have changed the same key, only your clients know which value is right. For Kubernetes, skip this step: raftlab can't repeat its transactions.
            To run the script, use `ETCDCTL_ENDPOINTS=CLIENT_URL bash -ex writes.sh`. With TLS, also set `ETCDCTL_CACERT`, `ETCDCTL_CERT` and `ETCDCTL_KEY`.
        - <<: *last-writes
          text: "If you have restored or added nodes, repeat the writes that only the old WALs have. Be careful with the WAL of {joins}: it can mix the writes of both clusters."
      - text: "If you have kept the restored cluster of {later_restore}, add each node that this cluster lacks."
        wipes: true
        purpose: add-node
        command: etcdctl member add NAME --peer-urls=PEER_URL
        risk: &only-one-node "Risk: if the cluster has only one node, nobody can write until the added node runs. So check the command for typing mistakes before you run it."
        reason: Start the added node with a new, empty directory, and with the settings that this command prints. Wait until the node runs before you add the next one.
      - &same-hashes
        text: If you have restored or added nodes, check that all nodes have the same hash. Also check the values of your oldest and your newest keys. Then start the clients.
        if_certain: Check that all nodes have the same hash. Also check the values of your oldest and your newest keys. Then start the clients.
        purpose: compare-hashes
        command: etcdctl endpoint hashkv --cluster
        reason: The output must have a line for each node. If the hashes stay different, keep all data. Stop the nodes, and find the best database with `raftlab etcd databases`. Then restore each node from that database (see `raftlab guide real-etcd`).
      - &watchers
        purpose: restart-watchers
        text: If the cluster now uses restored data, restart all programs that watch keys, such as kube-apiserver.
        if_certain: Restart all programs that watch keys, such as kube-apiserver.
        reason: After a restore, the revision can be lower than before. Then these programs can miss changes.
  empty-majority:
    - &keep-stopped
      text: "{?other_voters_are_down}Keep {other_voters} stopped. Copy <other_voters:its|their> data <other_voters:directory|directories> to a safe place."
      reason: &old-data-changes A leader without the old data can send entries to each running node. These entries can change the node's old data, even if no client uses this node.
    - &stop-and-copy
      text: "{?!other_voters_are_down}If {other_voters} still <other_voters:runs|run>, stop <other_voters:it|them> at once. Then copy <other_voters:its|their> data <other_voters:directory|directories> to a safe place."
      reason: *old-data-changes
    - text: "Stop the clients. If {new_leader} is still running, save a snapshot of {new_leader}. Perhaps clients have written new keys to this version of the data."
      purpose: save-snapshot
      command: etcdctl --endpoints=CLIENT_URL snapshot save FILE
      reason: &new-file Use a new file name, because this command overwrites an older snapshot without a warning.
    - text: "Stop all nodes, and look for the old data of {nodes}. Perhaps `--data-dir` or `--wal-dir` is wrong, or a disk isn't mounted. Copy each old and each new data directory."
      command: cp -a DATA_DIR BACKUP_DIR
    # Both clusters have the same IDs, and can have the same terms. So Raft can't tell their entries apart.
    # The empty nodes are a majority, so each committed entry is in at least one of their old directories.
    - text: "Keep {other_voters} stopped, and move <other_voters:its|their> data to a safe place. If you find no better copy, a later step can rescue old keys from this data."
      wipes: true
      risk: "Risk: this data can contain entries of the new cluster. If you start a node with it, these entries can overwrite or delete old keys on all nodes."
    - text: "{?!high_revision}If you have found the old data <nodes:directory|directories> of {nodes}, start only {nodes} with <nodes:this directory|these directories>. Don't use a directory that the new cluster has used."
      wipes: true
    - text: "{?!high_revision}If the cluster now has a leader and your old keys, remove {other_voters}. After that, add {other_voters} again."
      wipes: true
      purpose: add-node
      skips_through: new-cluster
      command: *remove-and-add
      reason: *add-one-by-one
    - text: "{?!high_revision}{?!other_voters}If the cluster now has a leader and your old keys, start the clients."
      skips_through: new-cluster
    - &keep-all-stopped
      text: "{?high_revision}Keep all nodes stopped. The next steps rebuild the cluster."
      wipes: true
      purpose: prepare-restore
    - <<: *keep-all-stopped
      text: "{?!high_revision}If you haven't got a working cluster with your old keys, stop the nodes that you have started. The next steps rebuild the cluster."
    - &restore [*choose-file, *restore-chosen]
    - text: Set `--initial-cluster-state=existing` on all nodes, so that this can't happen again.
  lost-commits: &lost-commits
    - *keep-stopped
    - *stop-and-copy
    - text: "Stop the clients, and save a snapshot of {first}. Perhaps clients have written new data since {time}."
      purpose: save-snapshot
      command: etcdctl --endpoints=CLIENT_URL snapshot save FILE
      reason: *new-file
    - <<: &stop-all
        text: "Raft can't merge the versions of the data, so rebuild the cluster. First stop all nodes and clients, and copy each node's data directory."
        wipes: true
        purpose: prepare-restore
        command: cp -a DATA_DIR BACKUP_DIR
      text: "Raft can't merge the versions of the data, so rebuild the cluster. First stop all nodes and clients, and copy each node's data directory. If a node's `--data-dir` or disk has changed, also copy its earlier directory. That directory can have the newest database."
      begins_certain_rebuild: true
    - *restore
  rolled-back: *lost-commits
  kept-database:
    - {text: "Stop the clients, and copy each node's data directory.", command: cp -a DATA_DIR BACKUP_DIR}
    - text: Write one test key, and compare the hashes of the nodes. If they are the same, and the cluster has your newest keys, start the clients and skip the next steps.
      wipes: true
      command: &test-hashes |-
        etcdctl put raftlab-test 1
        etcdctl endpoint hashkv --cluster
      reason: Compare the hashes even if the write times out. A node that skips new entries can have the right hash until the next write.
    - &one-version
      - &save-each {text: Save a snapshot of each running node. Use a different file for each node., purpose: save-snapshot, command: etcdctl --endpoints=CLIENT_URL snapshot save FILE}
      - text: List the keys of each node. Find out which keys your clients need most.
        wipes: true
        command: &list-keys etcdctl --endpoints=CLIENT_URL get "" --prefix --keys-only --consistency=s
        reason: To see the values too, leave out `--keys-only`. A higher revision doesn't prove that a node has all keys.
      - *stop-all
      - *restore
  empty-voter:
    - text: "Copy the old data of {nodes} to a safe place, if it still exists. Perhaps some confirmed writes are only there."
      reason: "{node} voted for {peer} with an empty log. So the cluster can lack keys, even if all nodes are healthy. The old data of any voter except {peer} can have these keys. Look for {node}'s old data under another `--data-dir`, or on a disk that isn't mounted. Don't restart {node} with this data: it can conflict with the leader's log."
    - text: When all nodes are running, stop the clients for a moment. Write one test key, and check that the nodes have the same hash.
      wipes: true
      command: *test-hashes
      reason: If a node has lost only its WAL, it keeps its database, and can skip new entries. If the hashes stay different, keep the clients stopped, and copy each data directory. Then find the best database with `raftlab etcd databases`, and restore each node from it.
    - &compare-keys
      <<: *put-keys
      text: Before you delete any old data, check whether it has keys that the cluster lacks.
  rebuilt:
    - text: Somebody has restored all voters from a snapshot. Check that the cluster has the old keys.
      command: etcdctl --endpoints=CLIENT_URL get OLD_KEY
      reason: OLD_KEY is one of the last keys that clients created before the trouble. If the old keys are there, don't stop the restored nodes, and don't restore again.
    - *compare-keys
    - *repeat-writes
  term-won-twice:
    - text: Stop the nodes that still have the old data, and copy their data directories. Don't delete any data.
      reason: A leader without the old data can send entries to each running node. These entries can change the node's old data, even if no client uses this node.
    - text: Also give raftlab the log files of the other nodes. These files show which nodes started without their old data.
  first-request-fails:
    - text: "{node} has the new peer URL `{changed_url}`. Check whether the cluster has stored this URL."
      command: etcdctl member list -w table
      reason: If the list shows the old URL, correct it with `etcdctl member update`. If requests succeed after that, skip the next steps.
    - text: Compare the revisions of all nodes. Don't delete any data.
      command: etcdctl --endpoints=EACH_NODE endpoint status -w json
      reason: If the leader's revision stays lower than another node's revision, a majority has probably lost its data.
    - text: Give raftlab the complete log files of all nodes.
  empty-disk: &lost-data
    - text: &undo-directory "If {node}'s data is still in the old place, undo the change of `--{directory_flag}`. Start {node}, and skip the next steps."
    - text: "{?start.restored}If you still have {node}'s data directory from just before the restore, and it isn't damaged, start {node} with it. If {node} then works, skip the next steps."
    - text: "{?!start.restored}{?!voted_empty}{?!directory_flag}Check {node}'s `--data-dir`, and whether its disk is mounted. If you find its newest data, start {node} with this data, and skip the next steps."
    - &repair
      - text: "{?cannot_commit}Data is missing on {misplaced}, too. Look for the old data directory, with its folder `member/wal`. If you find it, correct `--data-dir` or the mount, and start {misplaced}."
        starts: [misplaced]
        reason: "With this data, the cluster can have a majority again. This step deletes nothing."
        risk: &empty-vote "Risk: a node with a missing or replaced WAL can help to elect a leader that lacks confirmed writes. So don't start a node with such a WAL to get a majority."
      - text: "{?cannot_commit}Without {to_repair}, the cluster has no majority. So repair {to_repair} first. This report has separate advice for that."
        repair_first: [to_repair]
        risk: *empty-vote
      - text: &start-others "{?cannot_commit}The cluster needs a majority. If {to_start} <to_start:is|are> down and <to_start:has|have> good data, start <to_start:it|them>."
        starts: [to_start]
        purpose: start-if-down
        reason: &needs-majority "Without a majority, you can't remove or add a node. A node has good data if nobody has changed its data directory, and etcd reports no damaged file."
      - text: "{?cannot_commit}{?voters_unknown}The cluster needs a majority. Start each node that is down and has good data."
        starts: [voters]
        reason: *needs-majority
      - text: "{?cannot_commit}The cluster needs a majority, but {hanging} didn't answer. Check that its machine and its process are running."
        command: ps -eo pid,stat,comm
        reason: "`T` in the column `STAT` means that a process is paused. To continue it, run `kill -CONT` with its process ID."
      - &replace-later
        text: "{?cannot_commit}{?can_recover}{?!without_good_data}If the cluster has a majority again, remove {node}. Add it again with an empty directory. Replace only one node at a time."
        skips_through: restart-watchers
        wipes: true
        purpose: add-node
        removes_node: true
        command: *add-again
        reason: &start-again "If etcd answers `unhealthy cluster`, wait 10 s and continue with the command that failed.\nWhen both commands have worked, move {node}'s data directory to another place, if it exists. Start {node} with an empty directory and `--initial-cluster-state=existing`. Set `--initial-cluster` to the value that `etcdctl member add` printed."
      - <<: *replace-later
        text: "{?cannot_commit}{?can_recover}{?without_good_data}Do this step only if you have found intact data, and the cluster has a majority again. If {node}'s data is still damaged or missing, remove {node}. Add it again with an empty directory. Replace only one node at a time."
      - <<: *before-rebuild
        text: "{?can_need_rebuild}Rebuild the cluster: without {too_damaged}, too few voters can start. First stop all nodes and clients, and copy each node's data directory."
        begins_certain_rebuild: true
        reason: "Also copy the data of damaged or removed nodes. They can have the newest keys.\nRun `journalctl -t kernel` on the <too_damaged:machine|machines> of {too_damaged}. If it shows disk errors, use another disk for the copy and for the restore."
      - <<: *before-rebuild
        text: "{?can_need_rebuild}{?!too_damaged}The data of {without_good_data} seems to be damaged or missing. Without this data, there is no majority. So unless you find the data intact, rebuild the cluster. First stop all nodes and clients, and copy each node's data directory."
      - <<: *before-rebuild
        text: "{?can_need_rebuild}{?!without_good_data}If half or more of the voters can't start with their data, rebuild the cluster. First stop all nodes and clients, and copy each node's data directory."
      - text: "{?enough}{?!is_needed}If {also_down} <also_down:is|are> still down, start <also_down:it|them> with <also_down:its|their> old data."
        purpose: start-if-down
        starts: [also_down]
        reason: By default, etcd refuses to add a voter while another voter is down.
      - text: "{?is_needed}Start each other node that is still down. Don't remove {node} before that: too few voters would be running."
        wipes: true
      - text: "{?enough}{?several}Check that all other nodes are healthy, and save a snapshot."
        purpose: save-snapshot
        command: |-
          etcdctl endpoint health --cluster
          etcdctl snapshot save FILE
        reason: "It is normal if the first command reports an error about {node}."
      - text: "{?is_needed}When all other nodes are healthy, remove {node}. Add it again with an empty directory."
        wipes: true
        purpose: add-node-later
        reason: *start-again
      - &replace-node
        text: "{?enough}{?!is_needed}{?several}{?shows_majority}Remove {node} from the cluster, and add it again."
        wipes: true
        purpose: add-node
        removes_node: true
        command: *add-again
        risk: "Risk: until {node} runs again, another failure can stop the cluster."
      - <<: *replace-node
        text: "{?enough}{?!is_needed}{?several}{?!shows_majority}If the other nodes have a leader, remove {node} from the cluster, and add it again."
        reason: Without a leader, skip the next steps, and keep all data. Give raftlab the complete log files of all nodes.
      - &move-and-start
        text: "{?enough}{?!is_needed}{?several}Move {node}'s data directory `{data_dir}` to another place, if it exists. Start {node} with an empty directory and `--initial-cluster-state=existing`."
        wipes: true
        reason: Set `--initial-cluster` to the value that `etcdctl member add` printed.
      - <<: *move-and-start
        text: "{?!data_dir}{?enough}{?!is_needed}{?several}Move {node}'s data directory to another place, if it exists. Start {node} with an empty directory and `--initial-cluster-state=existing`."
    - text: "{?!start.restored}Find out why the data was missing. Common causes are a new machine, a wrong volume, or an old backup."
  old-data: *lost-data
  wiped:
    - text: "{?!voted_empty}Look for {node}'s old data. If you find none, or if {node} has followed a leader since its empty start, go on with the next step. Otherwise make a backup of the old data. Then correct `--data-dir` or the mount, restart {node}, and skip the next steps."
      reason: "If {node} has followed a leader, its log file has a line with `elected leader` after the empty start. Such a node could crash with the old data, but keep this data."
      stops: [node]
    - *repair
  damaged-files:
    - &copy {text: "{?!rebuild_is_certain}Copy the data directory of {node} to a safe place.", command: "cp -a {data_dir} BACKUP_DIR"}
    - text: "{?behind}If somebody only moved {node}'s file `member/snap/db`, put the file back while {node} isn't running. If all nodes run after this step, skip the next steps."
      stops: [node]
      reason: If etcd has made an empty `db` in its place, overwrite this empty file.
    - text: "{?!behind}{?!bad_sum}{?!bad_length}{?!database}Check whether somebody has moved or deleted files from {node}'s folders `member/snap` and `member/wal`. If you find these files, put them back and start {node}."
      reason: Don't replace a file with an older copy. If all nodes work again, skip the next steps.
    - *repair
    - &repair-alone
      - text: "{?is_damaged_alone}{?with_bad_database}Stop the clients. Move {node}'s folder `member/snap` away, and start {node}. Check your newest keys, and the oldest keys that no client has changed. If {node} has them, start the clients."
        skips_through: restart-watchers
        wipes: true
        reason: If the WAL still has all entries, etcd makes a new database from them. If the cluster was ever restored from a snapshot, the new database lacks that snapshot's keys.
      - text: "{?is_damaged_alone}{?with_bad_database}If {node} can't start or lacks keys, stop it. Restore it from your newest backup, and start it."
        wipes: true
        purpose: new-cluster
        command: |-
          etcdutl snapshot restore DB \
            --name {name} --data-dir NEW_DIR --initial-cluster-token NEW \
            --initial-cluster {name}={peer_url} \
            --initial-advertise-peer-urls {peer_url}
        risk: &keep-the-copy "Risk: you lose all changes that are not in the restored file, even confirmed ones. Keep the copy of the data directory."
        reason: An older copy of `member/snap/db` also works as a backup. Only for such a file, add `--skip-hash-check`.
      - text: "{?is_damaged_alone}{?!with_bad_database}Stop the clients, and restore {node} from its own database. Start {node}, and check that it has your keys."
        wipes: true
        purpose: new-cluster
        command: &restore-own |-
          etcdutl snapshot restore DATA_DIR/member/snap/db --skip-hash-check \
            --name {name} --data-dir NEW_DIR --initial-cluster-token NEW \
            --initial-cluster {name}={peer_url} \
            --initial-advertise-peer-urls {peer_url}
        risk: *keep-the-copy
        reason: If the database is damaged too, restore your newest backup instead, without `--skip-hash-check`.
      - <<: *newer-writes
        text: "{?is_damaged_alone}If you have restored {node}, repeat the writes that it lacks. Then start the clients."
      - <<: *watchers
        text: "{?is_damaged_alone}If the cluster now uses restored data, restart all programs that watch keys, such as kube-apiserver."
    - text: "{?!wal}After the repair, check that your newest keys exist. Also check the oldest keys that no client has changed."
      reason: A database that etcd has made from its WAL can lack the keys of an earlier restore. If keys are missing, `raftlab etcd keys` can copy them from a backup.
    - text: "{?!checks_disks_first}Run `journalctl -t kernel` on the <together:machine|machines> of {together}, and look for disk errors."
      reason: "{?behind}Find out whether a person or a cleanup job deleted or replaced `member/snap/db`. Otherwise this can happen again."
  spare-file-gone:
    - text: "{?!back}Check that {node} still has its `.wal` files. If they are there, start {node} with its old data."
      reason: These files are in the folder that the error names. The `.tmp` file is only a spare file, and etcd creates it again. Don't delete any data.
    - text: "{?!back}If the `.wal` files are missing too, check whether somebody moved or unmounted them. Put them back before you start the node."
      reason: If these files are lost, remove the node from the cluster and add it again. If too few nodes have good data, you need a backup.
    - &who-removed {outlasts_restart: true, text: "Find out what removed {node}'s files, for example a cleanup job. Otherwise this can happen again."}
  http-proxy:
    - text: "Remove `HTTP_PROXY` and `HTTPS_PROXY` from {node}'s environment, or add the hosts of all nodes to `NO_PROXY`. Then restart {node}, and wait until it runs again."
      stops: [node]
      reason: etcd also reads these variables if their names are in lower case. If your nodes need the proxy, repair the proxy instead.
  files-gone:
    - {text: "Look for {node}'s data. If somebody only moved or unmounted the data, put it back, start {node}, and skip the next steps.", command: "ls -lR {data_dir}; findmnt"}
    - *repair
    - *who-removed
  inconsistent-data:
    - *copy
    - text: If other nodes stop with the same error, skip the next steps. In that case, look for this error in etcd's changelog.
    - *repair
  damaged-snapshot:
    - {text: "Check that {node} is healthy.", command: etcdctl endpoint health --cluster, reason: "etcd skips the damaged snapshot. It tries to load an older snapshot, or the node's log."}
    - text: Find out what changed the files in `member/snap`, and check the disk.
  certificate-files:
    - text: "{?no_pem}Check that the certificate and the key are PEM files. A PEM file has a line with `-----BEGIN`. Convert or replace a file that has another format."
    - text: "Check that {node}'s flags name a certificate, the matching key and a CA file. Correct the flags, and start {node}."
      command: openssl x509 -noout -pubkey -in CERT; openssl pkey -pubout -in KEY
      reason: If the key matches the certificate, both commands print the same public key. Don't delete any data.
    - text: If `openssl` asks for a password, etcd can't read this key. Save a copy of the key without a password, and give etcd this copy.
  certificate-revoked:
    - text: Check the list of revoked certificates. If it contains a serial number by mistake, correct the list on each node.
      command: openssl crl -inform DER -noout -text -in CRL
      reason: CRL is the file in `--peer-crl-file` or `--client-crl-file`. For a PEM file, leave out `-inform DER`.
    - text: If the list is right, find each node or client that uses a revoked certificate. Give it a new certificate.
      command: openssl x509 -noout -serial -in CERT
  name-not-allowed:
    - text: "Compare the names in the refused certificates with the names that {same_trouble} <same_trouble:allows|allow>. Look at `--peer-cert-allowed-cn`, `--peer-cert-allowed-hostname` and `--client-cert-allowed-hostname`."
      reason: "{?!owners}Check {owner}'s certificate first."
      command: openssl x509 -noout -subject -ext subjectAltName -in PEER.crt
  nobody-to-join:
    - text: If the cluster exists, check that its nodes are running. They must answer at the addresses in `--initial-cluster`.
      reason: If a node had data before, check that `--data-dir` names the right directory. Also check that the disk is mounted.
      risk: *empty-vote
    - text: If the cluster has never run, start all nodes with `--initial-cluster-state=new`. Don't do this in any other case.
      is_fallback: true
  proxy-directory: [{text: "Move the directory `proxy` out of the data directory, and start {node}.", reason: Keep the directory `member`. It contains the node's data.}]
  aborted:
    - {text: "Find out where the signal came from: a person, a watchdog, or a bug in the program."}
    - text: "{?!back}Start {node} with its old data."
  short-timeout: &same-timers
    - text: Give all nodes the same `--heartbeat-interval` and `--election-timeout`. If in doubt, use the default values. When all nodes are running, restart the changed nodes one by one. Wait until each node is healthy before you restart the next node.
      reason: By default, the interval is 100 ms and the timeout is 1000 ms. The timeout should be at least 10 times as long as a round trip between two nodes.
  rare-heartbeats: *same-timers
  token-signature:
    - text: Compare the key files that `--auth-token` names on each node. All nodes need the same keys.
      reason: One node signs a client's token at the login. A node with a different key refuses this token.
    - text: If the keys differ, give all nodes the same keys. Restart the changed nodes one by one.
      stops: [others]
    - text: If a client still gets errors, let it log in again. Its token can be from an old key.
  access-denied:
    - text: "{?no_login}Give each client a user name and a password. If the cluster must work without them, turn authentication off."
      command: etcdctl auth disable
      risk: "Risk: without authentication, everybody who reaches etcd can read and change all keys."
    - {text: "Check the password and the roles of the user `{user}`. The client must use the current password.", command: "etcdctl user get {user} --detail"}
    - {text: "Check the roles of the user `{denied_user}`. etcd refused a request of this user.", command: "etcdctl user get {denied_user} --detail"}
    - {text: "{?!no_login}{?!user}{?!denied_user}Check the client's user name, password and roles.", command: etcdctl user get USER --detail}
    - text: "{?no_permission}If this user needs the permission, add it to one of the user's roles."
      command: etcdctl role grant-permission ROLE --prefix readwrite PREFIX
      risk: "Risk: each user with this role can then read and change all keys that begin with PREFIX."
      reason: ROLE is the name of the role. PREFIX is the start of the keys that it needs. If the role needs only one key, leave out `--prefix`. If it only reads, use `read` instead of `readwrite`.
  request-failed: [{text: "Read the failed request in the log file. Find the client that sends this request."}]
  cleanup-fails: [{text: "Check {node}'s free disk space, and the size of its database.", command: "df -h; etcdctl --endpoints={client_url} endpoint status -w table"}]
  memory-fault:
    - text: "{?!in_bolt}Look for `bolt` in the lines after the error. If you don't find this word, check the machine's memory and skip the next steps."
      reason: etcd's database library is called `bolt`. It can cause a memory fault if the database file is too short.
    - *copy
    - text: "If somebody has just moved or copied {node}'s data to its current place, check whether the original is complete. If so, start {node} with the original."
      risk: "Risk: with an older copy, a node forgets entries and votes. So don't use an older copy."
      reason: If the node has worked since the move or the copy, the original is too old. It is also too old if you have rebuilt the cluster. If all nodes work after this step, the repair is done.
    # The database can be good, and no other node has its keys.
    - text: "{?is_damaged_alone}If {node} is still down, start it once more. If it works now, skip the next steps."
    - *repair
    - *repair-alone
  unknown-peer-removal: [*copy, *repair]
  already-bootstrapped:
    - text: "{?old_wal}Look for {node}'s `.wal` files in its earlier `--wal-dir`."
      command: "ls -la {old_wal}"
    - text: *undo-directory
    - text: "{?!old_wal}Look for {node}'s data. If you find it, correct `--data-dir`, `--wal-dir` or the mount, start {node}, and skip the next steps."
      command: "ls -la {data_dir}/member/wal; findmnt -T {data_dir}"
      reason: "The node needs its `.wal` files. If they are gone, still keep `member/snap/db`: it can have the newest keys."
    - *repair
  corrupt-alarm:
    - *save-each
    - text: Find the node whose hash differs from the other hashes at the same revision.
      command: etcdctl endpoint hashkv --cluster --rev=REVISION -w json
      reason: REVISION is the lowest `revision` in the output of `etcdctl endpoint status --cluster -w json`. Without `--rev`, a healthy node that is behind can have a different hash, too. Compare only hashes that have the same `compact_revision`. The alarm doesn't prove which node is wrong. The node with bad data can give clients wrong values.
    - text: Read the keys of each node, and compare the values that differ. Decide which values are right.
      wipes: true
      command: etcdctl --endpoints=CLIENT_URL get "" --prefix --consistency=s
      reason: It is possible that most nodes have the wrong values. `raftlab etcd writes DIR --last 100000` shows which values the clients have written recently. DIR is a node's data directory.
    - text: If only one node has wrong values, and all other nodes are running, remove the bad node. Then add it again.
      wipes: true
      purpose: add-node
      command: |-
        etcdctl member remove ID &&
        etcdctl member add NAME --peer-urls=PEER_URL
      risk: "Risk: until this node runs again, another failure can stop the cluster."
    - text: If you have done the previous step, stop the bad node. Move its data directory to another place. Start the node with an empty directory and `--initial-cluster-state=existing`. Then remove the alarm.
      wipes: true
      skips_through: restart-watchers
      command: etcdctl alarm disarm
      reason: Set `--initial-cluster` to the value that `etcdctl member add` printed.
    - &restore-snapshot
      text: If several nodes have wrong values, or if you can't replace the bad node, stop the clients. Choose the node with the fewest wrong values.
      ends_with:
        - &save-and-restore Save one snapshot of this node with `etcdctl --endpoints=HOST:PORT snapshot save FILE`. Use a new file name. Then stop all nodes, and keep their data. Restore each node from this snapshot.
      wipes: true
      purpose: new-cluster
      command: |-
        etcdutl snapshot restore FILE --name NAME --data-dir NEW_DIR \
          --initial-cluster ALL --initial-cluster-token NEW \
          --initial-advertise-peer-urls PEER_URL
      risk: "Risk: nobody can read or write until a majority of the restored nodes runs."
    - {text: "If you have restored the nodes, remove the alarm. The snapshot contains it, too. Then correct each value that is still wrong, with `etcdctl put`.", command: etcdctl alarm disarm}
    - {<<: *watchers, wipes: true}  # If the alarm has ended, this step must disappear together with the restore.
    - {<<: *same-hashes, text: "After the repair, check that all nodes have the same hash. Stop the clients for this check.", wipes: true}
  no-space:
    - text: "{?!back}{?limit_is_still_low}Restart {low_limit} with the same `--quota-backend-bytes` as the other nodes. Then remove the alarm. If the alarm stays off, skip the next steps."
      purpose: equal-limits
      stops: [low_limit]
      command: etcdctl alarm disarm
    - text: "{?!back}{?defragmented}If each database is now below its limit, remove the alarm and skip the next steps."
      command: |-
        etcdctl endpoint status --cluster -w table
        etcdctl alarm disarm
    - {text: "{?!back}{?!defragmented}{?limit_can_be_higher}If you have already raised each node's limit far above the size of its database, only remove the alarm. Then skip the next steps.", command: etcdctl alarm disarm}
    - {text: "{?!back}Save a snapshot as a backup. The next steps free space in the database.", purpose: save-snapshot, command: etcdctl snapshot save FILE, reason: *new-file}
    - text: "{?!back}If you have keys that you don't need, delete them with `etcdctl del`. Then look up the current revision."
      command: etcdctl endpoint status -w json
      reason: The revision is the number in `Status.header.revision`. It grows with each change of the data.
    - text: "{?!back}Delete the history that is older than this revision."
      command: etcdctl compact --physical REVISION --command-timeout=30m
      reason: "REVISION is the number from the previous step. Each key keeps its current value. With `--physical`, the command waits until the history is gone. Before that, `defrag` can't free its space."
      risk: "Risk: after this command, you can't read older values."
    - text: "{?!back}Look up the client URL of each node, and find the leader."
      command: etcdctl endpoint status --cluster -w table
      reason: The column `ENDPOINT` shows the URLs. The leader has `true` in the column `IS LEADER`.
    - text: "{?!back}Shrink the database file on one node at a time. Do this on the leader last."
      stops: [voters]
      command: etcdctl defrag --endpoints=CLIENT_URL
      reason: By default, `etcdctl` waits only 5 s. For a large database, add `--command-timeout=5m`.
      risk: "Risk: a node doesn't answer during its `defrag`."
    - text: "{?!back}Compare each node's `DB SIZE` with its `--quota-backend-bytes` (2 GiB by default). If the size is near or above this limit, restart the node with a higher limit."
      stops: [voters]
      command: etcdctl endpoint status --cluster -w table
      reason: Otherwise the alarm returns. Restart only one node at a time.
    - {text: "{?!back}Remove the alarm.", command: etcdctl alarm disarm}
    - text: "{?back}Check that each node's `DB SIZE` is far below its `--quota-backend-bytes` (2 GiB by default). Otherwise the alarm returns."
      command: etcdctl endpoint status --cluster -w table
      reason: "If `DB SIZE` is near the limit, first delete old history with `etcdctl compact --physical REVISION`. REVISION is the current revision, from `etcdctl endpoint status -w json`. Then run `etcdctl defrag` with each node's client URL in `--endpoints`, one node at a time. A node doesn't answer during its `defrag`."
    - text: Turn on `--auto-compaction-retention`. Raise `--quota-backend-bytes` only if the database is still near its limit.
      reason: For example, `--auto-compaction-retention=1h` deletes history that is older than one hour. Give all nodes the same `--quota-backend-bytes`. If one node's database is full, the alarm affects the whole cluster.
  each-alone:
    - &keep-all
      text: "If these nodes should be one cluster, stop the clients and keep the data of all nodes. If a node has the flag `--force-new-cluster`, remove this flag."
      reason: "Each cluster can have keys that the other clusters don't have."
    - &before-restore
      text: "Keep all data directories from before the restore of {restored_nodes}. A restored node doesn't have the changes that were made after the snapshot."
      reason: "`raftlab etcd writes` lists the writes in such a directory. Before you start the clients again, repeat the missing writes that you need."
      outlasts_restart: true
    - *one-version
  restored-differently:
    - *before-restore
    - text: If a majority has a leader, list the keys of each node with the command below. If the majority has all keys that you need, don't stop its nodes. Remove each node that isn't in this majority, and keep a copy of its data. Then add it again with an empty directory.
      wipes: true
      command: *list-keys
      reason: Look for your oldest keys, and for the keys that clients have written since the restore. Another node can have keys that the majority lacks.
    - <<: *stop-all
      text: "If there is no such majority, rebuild the cluster. First stop all nodes and clients, and copy each node's data directory."
      is_fallback: true
    - *restore
  different-snapshots: &different-restores
    - <<: *stop-all
      reason: A restored node has the keys of its snapshot, and the changes since the restore. Only the old data directories have the changes between the snapshot and the restore. So a higher revision doesn't prove that a node has all keys.
    - *restore
  not-restored: *different-restores
  restored-too-few:
    - text: "If the whole cluster is lost, restore the same snapshot on {other_voters}, too. Then start all nodes."
      wipes: true
      purpose: new-cluster
      command: |-
        etcdutl snapshot restore FILE --name NAME --data-dir NEW_DIR \
          --initial-cluster ALL --initial-cluster-token TOKEN \
          --initial-advertise-peer-urls PEER_URL
      reason: "Use the same values for ALL and TOKEN as in the restore of {nodes}. Otherwise the nodes get different cluster IDs. If that restore had no `--initial-cluster-token`, leave out this flag."
      risk: "Risk: you lose all changes that are newer than the snapshot. Keep the old data directories."
    - text: "If you have already restored all nodes, check that they are running and can reach each other."
      is_fallback: true
      wipes: true  # If the nodes work again, this alternative must disappear together with the restore.
    - *repeat-writes
  learner-missing:
    - text: "Start {node} with the settings that `etcdctl member add` printed. Or remove {node} from the cluster."
  restore-mistake:
    - text: "If the other nodes are a healthy majority and have the data that you want, keep their cluster. Stop {node}, remove it from their cluster, and add it again."
      wipes: true
      purpose: add-node
      skips_through: new-cluster
      risk: "Risk: the cluster won't have the snapshot's data. If you want that data, rebuild the cluster instead. If clients have written to {node} since its restore, the other nodes lack these writes. Keep {node}'s data directory, so that you can repeat these writes. Until {node} runs again, another failure can stop the cluster."
      command: |-
        etcdctl member list -w table
        etcdctl member remove ID &&
        etcdctl member add {name} --peer-urls={peer_url}
      reason: *start-again
    - <<: *stop-all
      text: "If the whole cluster is lost, or if you want to go back to the snapshot's data, rebuild the cluster. First stop all nodes and clients, and copy each node's data directory."
      reason: If you want to go back to the snapshot, choose that file, even if another file is newer. Only in this case, skip the steps about `keys.sh` and `writes.sh`. Then you lose all writes after the snapshot.
      is_fallback: true
    - *restore
  own-cluster:
    - text: "Check whether the old cluster still has a leader. If you need the old cluster and it has no leader, start its stopped nodes. While the old cluster has no leader, don't stop the separate cluster: perhaps only that one serves clients."
      command: etcdctl endpoint status -w table
      reason: "Ask a node of the old cluster, not {node}. Without a leader, the column `ERRORS` shows `no leader`, or the command fails."
    - text: "{?step_down}If you want the separate cluster, start the voter that somebody has added there."
      reason: "Start it with `--initial-cluster-state=existing`. In {node}'s log file, the lines with `added member` show the URLs."
    - text: "{?error}{?!disarmed}If you want the separate cluster, restart {node} with a higher `--quota-backend-bytes`. Then remove the alarm on {node}."
      stops: [node]
      command: etcdctl alarm disarm --endpoints=CLIENT_URL
    - text: "If you don't want a second cluster, stop {apart}. Keep <apart:its|their> data <apart:directory|directories>."
      risk: "Risk: the clients of the separate cluster will get errors."
      reason: If you do want a second cluster, skip the next steps.
    - text: "List the writes that clients have sent to the separate cluster. Repeat those that you need in the old cluster."
      command: raftlab etcd writes DIR --last 100000
      reason: DIR is the data directory that {node} used in the separate cluster.
      outlasts_restart: true
    - text: "{?!removed}Look for {node}'s old data and settings. If you find them, start {node} with them, and skip the next steps."
    - text: "When the other nodes have a leader, list the nodes of their cluster. If the list has {node}'s peer URL, remove {node}."
      wipes: true
      command: |-
        etcdctl member list
        etcdctl member remove ID
    - text: "If you still need {node}, add it again when the other nodes have a leader. Start it with an empty directory and `--initial-cluster-state=existing`."
      wipes: true
      purpose: add-node
      command: "etcdctl member add {name} --peer-urls=PEER_URL"
      reason: Set `--initial-cluster` to the value that this command prints.
  new-instead-of-join:
    - &stop-and-move
      text: "Stop {node}, and move its data directory `{data_dir}` to another place. Start {node} with `--initial-cluster-state=existing`."
      stops: [node]
      wipes: true
      reason: "Set `--initial-cluster` to the value that `etcdctl member add` printed. Don't change {added}'s data."
    - <<: *stop-and-move
      text: "{?!data_dir}Stop {node}, and move its data directory to another place. Start {node} with `--initial-cluster-state=existing`."
  cluster-id-mismatch: &two-clusters
    - text: "{?is_new}{?!never_joined}Somebody added {node}, but it never joined. Check whether it started without `--initial-cluster-state=existing`. If so, stop it, and move its data directory to another place. Then start it with this flag."
      reason: "Keep the moved directory. If {node} now joins the cluster, and the cluster has all your keys, skip the next steps."
    - text: "{?never_joined}{?!weak_evidence}{?!no_leader_yet}Stop {node}, and move its data directory to another place. Start {node} with `--initial-cluster-token={other_token}`."
      stops: [node]
      reason: "Keep the moved directory. If {node} now joins the cluster, and the cluster has all your keys, skip the next steps."
    - &compare-clusters
      text: "{?token}Compare the data of the nodes before you delete anything."
      command: etcdctl --endpoints=EACH_NODE endpoint status -w json
      reason: Look at `cluster_id` and `revision`. Perhaps the data that you need is in the cluster with fewer nodes. If a node doesn't answer, copy its file `member/snap/db`. Run `etcdutl snapshot status -w table` on the copy to see its revision.
    - <<: *compare-clusters
      text: "{?!token}Compare the data of the nodes before you delete anything."
      reason: Look at `cluster_id` and `revision`. Perhaps the data that you need is in the cluster with fewer nodes. If a node doesn't answer, copy its file `member/snap/db`. Run `etcdutl snapshot status -w table` on the copy to see its revision. To find the cause, compare `--initial-cluster` and `--initial-cluster-token` on all nodes. A different token or different URLs give a different cluster ID.
    - text: "{?!token}{?!defaults}Check each node's `--data-dir` and mounts. If a node uses a wrong directory, stop the node, and start it with its own newest data. If all nodes then have the same `cluster_id` and your old keys, the cluster is repaired."
      skips_through: new-cluster
      reason: Don't delete the wrong directory, because clients can have written to it. But it can also belong to another cluster, such as a test cluster. Don't copy that cluster's keys.
    - text: "{?token}{?starts_alone}Check {node}'s `--initial-cluster`. If this flag lists only {node} and the node starts without data, it forms its own cluster. The right token doesn't prevent this."
    - text: "{?no_leader_yet}If the cluster is new and has no data, give all nodes the same `--initial-cluster` and `--initial-cluster-token`."
      wipes: true
      reason: Then start all nodes with empty data directories, and skip the next steps.
    - text: "{?defaults}If {node} has lost only its settings, stop the etcd process with the name `{defaults}`. Start {node} with its old settings and data, and skip the next steps."
      reason: One possible cause is `--config-file`. With this flag, etcd ignores all other flags and all `ETCD_` variables.
    - text: Choose the cluster whose data you need. Stop the clients. Stop each node outside this cluster, and keep a copy of its data.
      risk: &other-keys "Risk: you lose the keys that the chosen cluster doesn't have, even confirmed ones, unless you copy them."
      wipes: true
    - text: If the chosen cluster has a leader, remove all stopped nodes that are in its member list. Then add the stopped nodes one by one. If their old keys belong in this cluster, continue with the step about `keys.sh`. Then also do the step about `writes.sh`.
      wipes: true
      purpose: add-node
      command: *remove-and-add
      reason: *add-one-by-one
      risk: *only-one-node
    - <<: *stop-all
      text: "If the chosen cluster can't get a majority, rebuild the cluster. First stop all nodes and clients, and copy each node's data directory."
      is_fallback: true
    - *restore
  stranger: *two-clusters
  forced-new-cluster:
    - text: "{?!only_one}Stop the clients, and keep the data of all nodes. Remove `--force-new-cluster` from the flags of all nodes."
      reason: "Each cluster can have keys that the other clusters don't have."
    - text: "{?only_one}{?forced_out}Keep the data of {old_nodes}, even if etcd tells you to delete this data. Stop the clients until you have finished the repair."
      reason: "The data of {old_nodes} can contain changes that {node} doesn't have."
    - text: "{?only_one}{?all_gone}{?!empty}{?no_later_start}Remove `--force-new-cluster` from {node}'s flags."
      reason: *forces-again
    - text: "{?only_one}{?!forced_out}{?!old_side}{?!empty}Stop the clients until you have finished the repair. Keep the data of all nodes, even if etcd tells you to delete it."
      reason: If both clusters accept requests, their data becomes more and more different.
    - text: "{?only_one}{?!all_gone}{?!empty}Remove `--force-new-cluster` from {node}'s flags."
      reason: *forces-again
    - &choose-cluster
      text: "{?only_one}{?!old_side}{?!empty}{?!old_needs_node}{?!ahead}Choose which cluster you keep: the old cluster or {node}'s cluster. If the flag was a mistake, you usually keep the old cluster."
      wipes: true
      reason: "The old cluster doesn't have the changes that {node} has made since {time}. And perhaps {node} doesn't have the old cluster's newest changes."
      risk: "Risk: you give up one cluster. You lose the changes that only this cluster has, even confirmed ones, unless you copy them."
    - <<: *choose-cluster
      text: "{?only_one}{?!old_side}{?!empty}{?!old_needs_node}{?ahead}Choose which cluster you keep: the old cluster or {node}'s cluster. If the flag was a mistake, you usually keep the old cluster."
      reason: "The old cluster doesn't have the changes that {node} has made since {time}. And {node} lacks committed entries of the old cluster. When {ahead} started, its commit index was higher than {node}'s."
    - <<: *choose-cluster
      text: "{?only_one}{?!old_side}{?!empty}{?old_needs_node}Choose {node}'s cluster, and give up the old one. Without {node}, the old cluster can't get a majority."
    - &save-other-keys
      text: "{?only_one}{?!old_side}{?!empty}Save a snapshot of the cluster that you give up. If that cluster doesn't answer, don't start its nodes. Copy their data directories instead."
      wipes: true
      purpose: save-snapshot
      command: etcdctl --endpoints=CLIENT_URL snapshot save FILE
      reason: *new-file
    - &restore-forced
      <<: *restore-snapshot
      text: "{?only_one}{?!old_side}{?!empty}{?!old_needs_node}If you choose {node}'s cluster, make sure that {node} runs and still has your keys."
      ends_with: [*save-and-restore, "{?only_one}Don't leave {node} out. Don't use `--force-new-cluster` when you start {node}."]
      risk: "Risk: nobody can write until a majority of the restored nodes runs."
      reason: HOST:PORT is the client address of the chosen cluster. Copy FILE to each node before the restore. Don't use `etcdctl member add` instead of this restore. After `--force-new-cluster`, an added node can lack confirmed keys and still look healthy.
    - text: "{?only_one}{?!old_side}{?!empty}{?!old_needs_node}{?!earlier_force}Or, if you choose the old cluster, stop {node}, and keep a copy of its data. Start the other nodes with their old data. They can start, because only {node}'s data says that they were removed. When the old cluster has a leader, remove {node} from it. Then add {node} again. Send both commands to a node of the old cluster."
      risk: "Risk: nobody can write until the old cluster has a leader. If {node} starts again with its current data, the other nodes stop."
      is_fallback: true
      wipes: true
      purpose: add-node
      removes_node: true
      command: *add-again
      reason: &join-old-cluster "If etcd answers `unhealthy cluster`, wait 10 s and continue with the command that failed.\nWhen both commands have worked, start {node} with an empty directory and `--initial-cluster-state=existing`. Set `--initial-cluster` to the value that `etcdctl member add` printed."
    - &restore-old-cluster
      <<: *restore-forced
      text: "{?only_one}{?!old_side}{?!empty}{?!old_needs_node}{?earlier_force}Or, if you choose the old cluster, stop {node}, and keep a copy of its data. Start the other nodes with their old data. They can start, because only {node}'s data says that they were removed. Wait until a node of the old cluster is the leader."
      risk: "Risk: nobody can write until a majority of the restored nodes runs. If {node} starts again with its current data, the other nodes stop."
      is_fallback: true
      reason: |-
        HOST:PORT is the client address of the old cluster's leader. Copy FILE to each node before the restore.
        Don't use `etcdctl member add` instead of this restore. The old cluster comes from {node}'s start with `--force-new-cluster` at {earlier_force.time}. In such a cluster, an added node can lack confirmed keys and still look healthy. So the snapshot can lack keys, too. The next two steps look for these keys in the old data.
    - <<: *restore-forced
      text: "{?only_one}{?!old_side}{?!empty}{?old_needs_node}Make sure that {node} runs and still has your keys."
    - <<: *put-keys
      text: "{?only_one}{?!old_side}{?!empty}You have saved the data of the cluster that you gave up. From this data, copy the keys that the repaired cluster lacks. In the command, this data is OTHER_DATA."
      ends_with: [&which-copy "If you have copied several directories of one cluster, find the newest copy with `raftlab etcd databases dir1 dir2`, and use it. If no copy has all the data, repeat this step for each copy. Begin with the copy whose values you need most. If that command suggests a restore, ignore this suggestion."]
    - text: "{?only_one}{?!old_side}Don't rebuild the cluster from {node}: it started without data at {empty.time}. If {node} is running, stop it. If the other nodes are down, start them with their data."
      reason: "If {node}'s earlier data still exists, keep a copy of it. Perhaps it has changes that the other nodes don't have."
    - text: "{?only_one}{old_side} leads the old cluster again. Keep a copy of {node}'s data, but don't start {node} with this data."
      wipes: true
      reason: "If {node} starts with this data, the other nodes stop."
    - &rejoin-forced
      text: "{?only_one}{?!old_side}{?empty}{?!earlier_force}When the other nodes have a leader, remove {node} from their cluster. Then add {node} again. Don't use `--force-new-cluster` when you start {node}."
      risk: "Risk: you lose the changes that only {node} has, even if {node} confirmed them to a client."
      wipes: true
      purpose: add-node
      removes_node: true
      command: *add-again
      reason: *join-old-cluster
    - <<: *rejoin-forced
      text: "{?only_one}{?old_side}{?!earlier_force}Remove {node} from the old cluster. Then add {node} again. Don't use `--force-new-cluster` when you start {node}."
    - &restore-with-forced-node
      <<: *restore-old-cluster
      text: "{?only_one}{?old_side}{?earlier_force}Stop the clients. Find the leader of the old cluster."
      risk: "Risk: nobody can write until a majority of the restored nodes runs."
      is_fallback: false
    - <<: *restore-with-forced-node
      text: "{?only_one}{?!old_side}{?empty}{?earlier_force}Stop the clients. Wait until one of the other nodes is the leader."
    - <<: *put-keys
      text: "{?only_one}{?old_side}Your copy of {node}'s data can have keys that the repaired cluster lacks. Copy these keys. In the command, this data is OTHER_DATA."
    - <<: *put-keys
      text: "{?only_one}{?!old_side}{?empty}If you have kept data of {node}, it can have keys that the repaired cluster lacks. Copy these keys. In the command, this data is OTHER_DATA."
    - <<: *save-other-keys
      text: "{?!only_one}Choose the cluster whose data you want to keep. Save a snapshot of each other cluster. If a cluster doesn't answer, copy its data directories instead."
    - <<: *restore-forced
      text: "{?!only_one}Find a running node of the chosen cluster. If this cluster has a leader, take the leader."
      risk: *other-keys
    - <<: *put-keys
      text: "{?!only_one}Copy the missing keys from the other clusters to the repaired cluster. Do this for one cluster at a time. In the command, OTHER_DATA is the data that you have saved."
      ends_with: [*which-copy]
    - &forced-writes
      <<: *last-writes
      text: "{?!was_alone}`--force-new-cluster` can drop confirmed writes. The steps above don't always bring them back. So repeat the missing writes from the old WAL of every node."
      reason: |-
        Do this step once for each old directory, and begin with the old cluster's data.
        Read the notes that raftlab prints: the script can skip confirmed writes. If two clusters have changed the same key, only your clients know which value is right. For Kubernetes, skip this step: raftlab can't repeat its transactions.
        To run the script, use `ETCDCTL_ENDPOINTS=CLIENT_URL bash -ex writes.sh`. With TLS, also set `ETCDCTL_CACERT`, `ETCDCTL_CERT` and `ETCDCTL_KEY`.
    - <<: *forced-writes
      text: "{?works_again}{?!was_alone}Check whether clients have lost writes from around {first_forced_time} or later, and repeat those that you need. When {node} formed its own cluster, it had only its own data. `--force-new-cluster` can also drop confirmed writes. Stop the clients before you run the commands below. With Kubernetes, you only read the script, so kube-apiserver can keep running."
      wipes: false
      risk: *read-the-script
      reason: |-
        Do this step once for each old directory. Begin with the nodes that didn't use `--force-new-cluster`.
        Read the notes that raftlab prints: the script can skip confirmed writes. If two clusters have changed the same key, only your clients know which value is right.
        For Kubernetes, don't run the script: raftlab can't repeat its transactions. Read the keys in the script, and check these objects with `kubectl`.
        To run the script, use `ETCDCTL_ENDPOINTS=CLIENT_URL bash -ex writes.sh`. With TLS, also set `ETCDCTL_CACERT`, `ETCDCTL_CERT` and `ETCDCTL_KEY`.
    - {<<: *same-hashes, text: "{?!was_alone}After the repair, check that all nodes have the same hash. Stop the clients for this check."}
  certificate-expired:
    - text: Find each expired certificate with the command below, and replace it. Don't restart a running node until you have done this.
      purpose: before-restarts
      command: openssl x509 -noout -dates -in PEER.crt
      reason: A restart closes the connections that still work. With kubeadm, `kubeadm certs renew all` replaces the certificates. If no certificate has expired, check the dates of the CA file and the clock of every node.
    - text: "{?can_be_down}Start each node that is still down."
      starts: [voters]
    - text: If the errors continue, restart the nodes one by one. Begin with the nodes that aren't healthy. Wait until each node is healthy before you restart the next node.
      stops: [voters]
  old-ca:
    - text: "Check which CA has signed the certificate of each node."
      command: openssl x509 -noout -dates -issuer -in PEER.crt
    - text: "Give {nodes} the CA file that {others} use. Also give <nodes:it|each of them> a certificate from this CA, with its key. Then restart only {nodes}."
      stops: [nodes]
      reason: "The flags are `--peer-trusted-ca-file`, `--peer-cert-file` and `--peer-key-file`. Don't restart {others} now: the majority needs them."
  trusts-nobody: &certificates
    - text: Check the certificate, the CA file and the clock of every node.
      command: openssl x509 -noout -dates -issuer -ext subjectAltName,extendedKeyUsage -in PEER.crt
      reason: The other nodes must trust the certificate's `issuer`, or a CA that has signed this issuer. The certificate must list the node's address. It must also allow both server and client authentication.
    - text: "{?unknown_ca}If an intermediate CA signed the certificate, add that CA's certificate to the end of the certificate file."
    - &replace-certificate
      text: "{?unlisted}If a certificate is wrong or has expired, replace it and restart its node."
      stops: [voters]
      reason: With kubeadm, `kubeadm certs renew all` renews the certificates on this machine, even the valid ones. But this command can't correct a wrong address. For that, move `peer.crt` and `peer.key` away, and run `kubeadm init phase certs etcd-peer` with your corrected `--config`.
    - {<<: *replace-certificate, text: "{?!unlisted}If you aren't changing the CA, replace each wrong certificate and restart its node."}
    - text: "{?!unlisted}This step is only for a change of the CA. Does a cut-off node already use a certificate from the new CA? If its old certificate is still valid, give the node this certificate and its key again. Return to the new certificate after the next step."
    - text: "{?!unlisted}If you are changing the CA, put the old CA and the new CA into the CA file of every node. When all nodes are running, restart them one by one. Begin with the nodes that are cut off, and restart the leader last. After each restart, wait until this node is healthy. If it runs but is still unhealthy after 30 s, go on."
      stops: [voters]
      risk: "Risk: while a node is cut off, the restart of another node can stop all writes for a while."
      reason: etcd reads the CA file only at its start. So a node can stay cut off until you have restarted all other nodes.
  certificate-early:
    - text: "Check the dates of {node}'s certificate, and the clock of {first}. If this clock is right, give {node} a certificate that is valid now."
      command: date -u; openssl x509 -noout -dates -in PEER.crt
      reason: Also check the dates in the CA file. Then check the clock of the machine that made the certificate.
  certificate-reload: &key-pair
    - text: "Check that {node} can read its certificate and its key. Also check that the key matches the certificate."
      command: openssl x509 -noout -pubkey -in CERT; openssl pkey -pubout -in KEY
      reason: If the key matches the certificate, both commands print the same public key. Don't delete any data.
    - text: Correct these files before you restart any node.
      purpose: before-restarts
      reason: etcd reads these files again for each new connection. A restart closes the connections that still work.
  tls-internal: *key-pair
  tls-rejected: *certificates
  key-usage:
    - &key-usage
      text: "{?!refusals_have_stopped}{?!owners}Replace this certificate with one that allows client authentication."
      command: openssl x509 -noout -ext extendedKeyUsage -in CERT
      reason: A node accepts connections, and it also connects to other nodes. So its certificate needs both `serverAuth` and `clientAuth`. A certificate without a list of usages allows both. If the node's certificate already allows both, check the certificate of the CA that signed it.
    - {<<: *key-usage, text: "{?!refusals_have_stopped}Check the certificates of {owners}. Replace each one that doesn't allow the usage `clientAuth`.", reason: "The certificate is usually the file in `--peer-cert-file`. It needs both `serverAuth` and `clientAuth`. A certificate without a list of usages allows both. If the node's certificate already allows both, check the certificate of the CA that signed it. If the new file has the same path, etcd needs no restart."}
    - text: "{?refusals_have_stopped}Check whether the nodes still log this error. The files don't show it after {last.time}. If it returns, replace each certificate that doesn't allow the usage `clientAuth`."
  client-expired:
    - text: "{?refusal}On each node, check the dates of the certificate in `--cert-file`. If a certificate has expired, renew it and skip the next step."
      reason: etcd also connects to itself. For that connection, it uses this certificate as its client certificate.
    - text: "Check the certificate of the program at {address}. If it has expired, renew it."
      command: openssl x509 -noout -subject -dates -in CERT
      reason: "If the certificate is still valid, check the <others:clock|clocks> of {others}. Check the dates of the CA file, too. With kubeadm, `kubeadm certs check-expiration` shows all dates."
  no-shared-cipher:
    - text: "Compare `--cipher-suites` on {others}. Correct or remove this flag, and restart the changed nodes one by one."
      reason: The suites must also fit the certificates. For example, a suite with `ECDSA` in its name can't use an RSA key.
  no-shared-version:
    - text: "Compare `--tls-min-version` and `--tls-max-version` on {others}. Correct or remove these flags, and restart the changed nodes one by one."
      reason: The variables `ETCD_TLS_MIN_VERSION` and `ETCD_TLS_MAX_VERSION` have the same effect.
  own-certificate: *certificates
  connection-rejected: &find-client
    - text: "{?refused}A program connects to {first}, but refuses {first}'s certificate. Check the certificate's dates, addresses and CA."
    - text: "{?plain_client}The program that connects doesn't use TLS. If this program is your client, change its endpoints to `https://`."
    - text: "{?no_certificate}If your own client makes these connections, give it a certificate and a key. With `etcdctl`, use `--cert` and `--key`."
    - text: "{?unlisted}Add {address} to the peer certificate of each node that connects from this address. Or let each node connect from an address that its certificate lists."
      reason: etcd compares the source address of a connection with the sender's certificate. A proxy, NAT or a second network interface can change this address.
    - text: "Find the client or node at {address}. Check its certificate and its CA file. Also check that it uses `https`."
  connections-rejected: *find-client
  several-clusters:
    - *keep-all
    - text: "Compare `--initial-cluster` and `--initial-cluster-token` on all nodes."
      reason: "If `--initial-cluster` lists only the new node itself, this node starts its own cluster."
    - text: "To look for other problems, give raftlab only the files of one cluster."
  expects-tls:
    - text: "{?cannot_commit}If you have just changed {node}'s addresses to `https://`, start {node} with its `http://` addresses again. Then skip the next steps."
      reason: "The other nodes use the address that the cluster has stored. Without a majority, you can't change that address."
    - text: "Run this command, and check that {node}'s peer URL begins with `https`."
      command: etcdctl member list -w table
    - text: "If the URL begins with `http://`, start {node} with `http://` addresses again. Or give all nodes certificates, and then change the URL with the command below."
      stops: [node]
      command: "etcdctl member update {id} --peer-urls={url}"
      reason: This command works only if the cluster has a leader.
  plain-http:
    - text: "Start {node} with `https` addresses, and with the same peer TLS flags as the other nodes."
      stops: [node]
      reason: "These flags are usually `--peer-cert-file`, `--peer-key-file`, `--peer-trusted-ca-file` and `--peer-client-cert-auth`. Use {node}'s own certificate and key."
  old-id:
    - text: "{?!back}Stop {node}, and move its data directory to another place. Then start {node} with `--initial-cluster-state=existing`."
      stops: [node]
      wipes: true
      reason: The old ID stays in this directory, even after a failed start. You don't need to run `etcdctl member add` again.
    - text: "Check that {node} has the status `started`."
      command: etcdctl member list -w table
  updated-address: &correct-address
    - text: "{?cannot_commit}If {also_down} <also_down:is|are> still down, start <also_down:it|them> with <also_down:its|their> old data."
      purpose: start-if-down
      starts: [also_down]
    - {text: "{?corrected}Check that all nodes are healthy.", command: etcdctl endpoint health --cluster}
    - text: "{?!corrected}{node}'s log file shows that its own address is {own_url}. If {new_url} was a mistake, correct it with the command below."
      command: "etcdctl member update {id} --peer-urls={url}"
      reason: This command needs a majority. Don't delete any data.
    - text: "{?!corrected}If the change was a mistake, set {node}'s address back to {first_url}."
      command: "etcdctl member update {id} --peer-urls={url}"
      reason: This command needs a majority. Don't delete any data.
    - text: "{?no_other_url}Check that {new_url} is {node}'s address for other nodes, not its address for clients. If the address is wrong, correct it."
      command: "etcdctl member update {id} --peer-urls={url}"
      reason: "To find the right port, search {node}'s log file for `listening for peers` or `listen-peer-urls`. `etcdctl member update` needs a majority. Don't delete any data."
    - text: "{?!corrected}Check {node}'s address in the column `PEER ADDRS`."
      command: etcdctl member list -w table
      reason: "A test of writes can succeed even if this address is wrong."
    - text: "{?!cannot_commit}If {also_down} <also_down:is|are> still down, start <also_down:it|them> with <also_down:its|their> old data."
      purpose: start-if-down
      starts: [also_down]
  unused-address: *correct-address
  removed-still-running:
    - text: "{?weak_evidence}If nobody has removed {node}, look for `HTTP_PROXY` or `HTTPS_PROXY` in its environment."
      reason: &forbidden "If a proxy answers `403 Forbidden`, etcd believes that it was removed. In that case, add the addresses of all nodes to `NO_PROXY`. Then start each stopped node with its old data. Restart each running node that uses the proxy, one at a time. Skip the next steps."
    - text: "If somebody removed {node} on purpose, turn off the etcd service on its machine."
    - text: "If you still need {node}, keep a copy of its data. When the cluster has a leader, add {node} again. Start it with an empty directory and `--initial-cluster-state=existing`."
      wipes: true
      purpose: add-node
      command: "etcdctl member add {name} --peer-urls={peer_url}"
      reason: If etcd answers `unhealthy cluster`, wait 10 s and repeat the command. Set `--initial-cluster` to the value that this command prints. If `etcdctl member list` already shows this peer URL, skip `etcdctl member add`.
  majority-removed: &keep-data
    - text: "Keep the data of {nodes}, even if etcd tells you to delete this data. Stop the clients."
    - text: Look for `--force-new-cluster` in the flags of the other nodes. Also give raftlab their log files.
    - text: "If no node has this flag, look for `HTTP_PROXY` or `HTTPS_PROXY` in the environment of {nodes}."
      reason: *forbidden
  removal-unseen: *keep-data
  other-address:
    - text: "{?corrected}Check that all nodes are healthy. The cluster already has the address {address} for {node}."
      command: etcdctl endpoint health --cluster
    - text: "{?!corrected}{?cannot_commit}{?can_be_down}The cluster needs a majority. Start each node that is down."
      starts: [voters]
    - text: "{?!corrected}If {node} should have the address {address}, store this address in the cluster."
      command: "etcdctl member update {id} --peer-urls={url}"
      reason: This command needs a majority. Don't delete any data.
    - text: "{?!corrected}{?cannot_commit}If this command fails because there is no majority, restart {node} with the address {tried_address}. Repeat the command. Then restart {node} with the address {address}."
      is_fallback: true
    - text: "{?!corrected}If {address} is a mistake, restart {node} with the address {tried_address}."
      stops: [node]
      is_fallback: true
      reason: &address-flags A node gets its address from `--listen-peer-urls` and `--initial-advertise-peer-urls`.
    - text: "{?enough}If {also_down} <also_down:is|are> still down, start <also_down:it|them> with <also_down:its|their> old data."
      purpose: start-if-down
      starts: [also_down]
  all-ended:
    - text: "If the cluster has no leader, restart {moved} with the addresses that the cluster has stored. Don't delete any data."
      reason: *address-flags
    - text: "Look for one cause that affects all machines: a power failure, a shared host, or a script."
      command: last -x reboot; journalctl -t kernel
      reason: If you have stopped the nodes yourself, skip this step. If you stop etcd while it is still starting, it can end without a line in its log file. Then your stop looks like a crash.
  other-addresses:
    - text: "If {also_down} <also_down:is|are> still down, start <also_down:it|them> with <also_down:its|their> old data."
      purpose: start-if-down
      starts: [also_down]
    - text: "If the cluster has no leader, restart {nodes} with the addresses that the cluster has stored. Don't delete any data."
      reason: *address-flags
    - text: If the cluster has a leader and you want the new addresses, change one node at a time. This command tells the cluster the node's new address. Then restart the node with this address, and wait until it is healthy.
      stops: [nodes]
      command: etcdctl member update ID --peer-urls=PEER_URL
    - <<: *stop-all
      text: "If there is no leader after 5 minutes, rebuild the cluster. This also works if the stored addresses no longer exist. First stop all nodes and clients, and copy each node's data directory."
      is_fallback: true
      reason: In the restore, use the addresses that the nodes should have from now on.
    - *restore
  discovery: [{text: Check that the discovery service answers., command: curl -s DISCOVERY_URL, reason: A discovery token works for only one new cluster.}]
  dns:
    - text: "{?!srv}Look up the host name on {node}'s machine. If {node} runs in a container, do this in the container."
      command: "getent hosts {host}"
    - text: "{?!srv}If the host name is right, repair DNS. Until then, you can put the addresses of all nodes into `/etc/hosts` on each machine."
    - text: "{?!srv}{?enough}If the cluster has a leader, run `etcdctl member list`. If a peer URL has a wrong host name, correct it."
      command: etcdctl member update ID --peer-urls=PEER_URL
    - text: "{?srv}Look up the SRV records on {node}'s machine. If {node} runs in a container, do this in the container."
      command: "dig SRV _etcd-server{srv}\ndig SRV _etcd-server-ssl{srv}"
  wrong-flags:
    - {text: "{?back}Check whether {node} is healthy now. If it is, skip the next steps.", command: etcdctl endpoint health --cluster}
    - text: "The variable `{variable}` and a flag both give the same setting. Remove the variable or the flag."
    - text: "{?other_error}If this error returns, correct the setting that it describes."
    - text: "{?!other_error}Set `--{in_bytes}` to a number of bytes without a unit, and start {node}."
      reason: 1 MiB is `1048576`, and 1 GiB is `1073741824`. Don't delete any data.
    - text: "{?!other_error}Set `--{in_ms}` to a number of milliseconds without a unit, and start {node}."
    - text: "{?!other_error}Put the file `{tls_file}` back, or correct the TLS flag that names it. Then start {node}."
      reason: The TLS flags end with `cert-file`, `key-file` or `ca-file`. In a container, also check the mount. Don't delete any data.
    - text: "{?!other_error}Check whether the machine of {node} has the address `{address}`. If this address should be there, repair the network, and start {node}."
      command: ip -brief address
      starts: [node]
      reason: "If the address is wrong, correct `--listen-peer-urls`, `--listen-client-urls` or `--listen-metrics-urls`, and start {node}. If the machine has a new address, also correct the node's advertised URLs, and run `etcdctl member update`. If this command times out, try to get the old addresses back. Don't delete any data."
    - text: "{?!other_error}{?!in_bytes}{?!in_ms}{?!tls_file}{?!address}Correct the setting that the error describes, and start {node}."
      starts: [node]
      reason: The setting can also come from an environment variable that begins with `ETCD_`. Don't delete any data.
    - text: "{?unknown_flag}{?!other_error}Before you restart another node with this flag, check that its version of etcd knows the flag."
      command: etcd --version; etcd --help
  not-added:
    - text: "When the cluster has a leader, run `etcdctl member list`. If it still shows {node}, or a node that will never run again, remove that node. Add {node} to the cluster with the command below."
      wipes: true
      purpose: add-node
      command: "etcdctl member add {name} --peer-urls={peer_url}"
      reason: Start the node with the settings that this command prints, such as `--initial-cluster`. etcd can refuse the command while a voter is down or has just started.
  peer-url-mismatch:
    - text: "{?!is_new}If {node} has run before and nobody has removed it, its data is missing. Look for this data first. If you find it, correct `--data-dir` or the mount, and start {node}."
      risk: *empty-vote
      reason: "etcd logs this error only if it finds no WAL. If the data is lost, wait for a majority. Then remove {node}, and add it again."
    - text: "{?cannot_commit}{?is_second_voter}If {first_voter} is still down, start it with its old data."
      starts: [first_voter]
    - text: "{?cannot_commit}{?is_own_url}If {stored_url} is the right address for {node}, start {node} with this address."
      reason: "Put the address into `--initial-cluster` and `--initial-advertise-peer-urls`. `--listen-peer-urls` needs the same port, with an IP address of the machine."
    - text: "{?cannot_commit}{?!is_own_url}Check whether {node} or another node really uses {stored_url}. If so, write `NAME={stored_url}` in {node}'s `--initial-cluster`. NAME is the node with this address. Then start {node}."
      reason: "If this is {node}'s own address, also put it into `--initial-advertise-peer-urls`. `--listen-peer-urls` needs the same port, with an IP address of the machine."
    - text: "{?cannot_commit}{?!is_second_voter}If {stored_url} has a typing mistake, first start each other voter that is down. With a majority, `etcdctl member update` can correct the address. Rebuild the cluster only if you can't get a majority."
    - text: "{?cannot_commit}{?is_second_voter}If {node} still can't start, check that its `--initial-cluster` has the name and the peer URL of both nodes."
    - text: "{?cannot_commit}{?is_second_voter}If no node can ever use {stored_url}, for example because of a typing mistake, rebuild the cluster without {node}. Follow the advice under “Also found” for that."
      purpose: drop-new-voter
      reason: "You can't correct the address with `etcdctl member update`. This command needs a majority, and with 2 voters, a majority needs both."
    - text: "{?enough}If {stored_url} is a mistake, find its line in the list of the nodes, and correct the address. Then start {node}."
      command: |-
        etcdctl member list -w table
        etcdctl member update ID --peer-urls=PEER_URL
    - text: "{?enough}If {stored_url} is right, copy all names and peer URLs from `etcdctl member list` to {node}'s `--initial-cluster`. Put only {node}'s own URL into `--initial-advertise-peer-urls`. Then start {node}."
      is_fallback: true
      reason: "A line without a name shows a node that was added, but has never joined. If this is {node}, use {node}'s own name. Run `etcdctl member add` only if no line belongs to {node}."
    - &copy-urls
      text: "{?enough}{?!stored_url}List the nodes with the command below. Copy all names and peer URLs to {node}'s `--initial-cluster`. Put only {node}'s own URL into `--initial-advertise-peer-urls`."
      command: etcdctl member list -w table
      reason: "A line without a name shows a node that was added, but has never joined. Perhaps this node is {node}. Run `etcdctl member add` only if no line belongs to {node}. If {node}'s line has a wrong peer URL, correct it before you start {node}: run `etcdctl member update ID --peer-urls=RIGHT_URL`."
    - <<: *copy-urls
      text: "{?cannot_commit}{?!is_second_voter}If {node} still can't start, list the nodes with the command below. Copy all names and peer URLs to {node}'s `--initial-cluster`. Put only {node}'s own URL into `--initial-advertise-peer-urls`. Without a majority, the command can fail."
    - text: "{?unequal}Check that `--initial-cluster` lists no removed node, and that each node has a different name there."
      reason: etcd counts two URLs with the same name as one node.
  already-running:
    - {text: "{?back}Find out what blocked {node}'s start, so that this doesn't happen again."}
    - {text: "{?!back}{?other_error}If another process blocks {node}'s start again, find this process.", command: ss -ltnp; lslocks; pgrep -a etcd, reason: "Before you stop this process, check that it isn't an etcd node that the cluster needs."}
    - {text: "{?!back}{?!other_error}Find the other process that blocks {node} on its machine.", command: ss -ltnp; lslocks; pgrep -a etcd, reason: Don't stop this process yet. Perhaps it is an etcd node that the cluster needs.}
    - text: "{?!address}{?!back}{?!other_error}If that process is an older, healthy copy of {node}, keep it, and stop the new one."
    - text: "{?!address}{?!back}{?!other_error}If that process is an older copy of {node} that hangs or doesn't answer, end it with `kill -9`. If it is another program, such as a backup, end it normally."
      is_fallback: true
      reason: "If {node}'s new process still waits for the lock, it then continues by itself. Otherwise start {node} with its old data."
    - text: "{?address}{?!back}{?!other_error}If no process uses the port now, start {node}. Perhaps its old process was still shutting down."
      starts: [node]
    - text: "{?address}{?!back}{?!other_error}If the blocking process is {node} itself and it works, let it run. Stop the service or the script that starts {node} a second time."
      reason: "To test {node}, run `etcdctl endpoint status` with its client URL and your TLS flags. If {node} doesn't answer for 30 s, end it with `kill -9`. Then start {node} with its old data."
    - text: "{?address}{?is_other_port}{?!back}{?!other_error}If that process isn't an etcd node that you need, free the port or give {node} another port. Then start {node}."
      starts: [node]
      reason: "{address} is probably {node}'s address for clients, in `--listen-client-urls`. If you change that flag, also change `--advertise-client-urls` and the settings of your clients."
    - text: "{?is_raft_port}{?!back}{?!other_error}If that process isn't an etcd node that you need, free the port or give {node} another port. Then start {node}."
      starts: [node]
      reason: "Port {raft_port} is {node}'s port for other nodes, in `--listen-peer-urls`. If you change it, the cluster must store the new URL. That needs a leader. Look up the node's ID with `etcdctl member list`, and run `etcdctl member update ID --peer-urls=NEW_URL`."
    - text: "{?address}{?!is_raft_port}{?!is_other_port}{?!back}{?!other_error}If that process isn't an etcd node that you need, free the port or give {node} another port. Then start {node}."
      starts: [node]
      reason: If you change the port that other nodes connect to, the cluster must store the new URL. That needs a leader. Look up the node's ID with `etcdctl member list`, and run `etcdctl member update ID --peer-urls=NEW_URL`.
  shutdown-hangs:
    - text: "{?!back}If {node}'s process still runs, end it with `kill -9`. Then start {node} with its old data."
      starts: [node]
      command: pgrep -a etcd
      reason: "Run this command on {node}'s machine. If it lists several processes, end only the one with {node}'s settings. While the old process runs, a new one can't start. A killed node keeps all entries that it has confirmed."
    - text: "{?back}Let your service manager kill etcd if a shutdown takes too long. In systemd, this setting is `TimeoutStopSec`."
  version-too-old:
    - {text: "Start {together} with etcd {needed_version} and <together:its|their> old data.", reason: "An older minor version can't use this data. To go back, follow etcd's downgrade guide, or restore a backup from before the upgrade."}
    - *health
  version-skew: [{text: "Start {together} with the version that the cluster uses.", reason: "Upgrade only one minor version at a time. An older minor version can't use this data. To go back, follow etcd's downgrade guide, or restore a backup from before the upgrade."}, *health]
  no-access:
    - text: "Check {node}'s setting `--data-dir`. {node} used `{old_directory}` before, but the error names `{directory}`."
      reason: If this change was a mistake, undo it and start the node. If a command line has a flag twice, etcd uses the last value.
    - text: "{?wrong_type}Check each part of the path in the error. One part is a file instead of a directory, or a directory instead of a file."
      command: "namei -l {data_dir}"
      reason: Also check the mount. Don't delete any data.
    - text: "{?!wrong_type}Check that the directory and its files belong to the user who runs etcd."
      command: "namei -l {data_dir}; ls -lR {data_dir}"
      reason: Also check the mount. Don't delete any data.
    - &change-owner
      text: "{?!wrong_type}If etcd runs as the wrong user, correct its service. If the files have the wrong owner, check that the directory `{data_dir}` contains only {node}'s data. If so, run this command as root. Then start {node}."
      command: chown -R ETCD_USER DATA_DIR  # A wrong path from a log file, such as /usr, would ruin the machine.
      reason: ETCD_USER is the user who runs etcd.
    - <<: *change-owner
      text: "{?!data_dir}{?!wrong_type}If etcd runs as the wrong user, correct its service. If the files have the wrong owner, check that the data directory contains only {node}'s data. If so, run this command as root. Then start {node}."
  no-memory:
    - text: "Check {node}'s free memory and its memory limits."
      command: free -m; cat /sys/fs/cgroup/memory.max
      reason: The file `memory.max` shows the limit of a container. If this file is missing, look for a limit in the settings of etcd's service or container. Don't delete any data.
    - text: "{?exits}{?!back}If {node} is still down, start it with its old data."
      purpose: start
      starts: [node]
  new-voter-missing:
    - text: "{?back}Check that each voter is running. The command below lists them."
      command: etcdctl member list -w table
      reason: "The cluster got a leader again at {back.time}. Next time, use `--learner` when you add a node."
    - text: "{?!back}{?only_stopped}Start {also_silent} with <also_silent:its|their> old data."
      purpose: start
      starts: [also_silent]
    - text: "Start {to_restart}, unless you know that <to_restart:its|their> data is damaged or missing."
      starts: [to_restart]
    - text: "{?!back}Somebody also added {also_silent}, and the files show no answer from it. Start it at `{also_url}` with `--initial-cluster-state=existing`."
    - text: "{?!back}{?!only_stopped}{?!also_url}Check whether {also_silent} <also_silent:is|are> running. If a node is down, start it with its old data."
      purpose: start
      starts: [also_silent]
    - text: "{?!back}{?also_silent}If the cluster has a leader again, remove {new_voter}. If this works, skip all later steps."
      purpose: remove-new-voter
      command: "etcdctl member remove {new_id}"
      reason: You can add the new node again when it is ready to start.
    - text: "{?!back}If there is still no leader and {new_voter} isn't running, start it with `--initial-cluster-state=existing`. The cluster expects it at `{new_address}`."
      reason: &all-urls "`--initial-cluster` must list the name and the peer URL of each node, including {new_voter}. If this node has never run, you can choose its name. Without a majority, you can't remove it or change its address. After the repair, remove each voter that you can't start again."
    - text: "{?!back}{?!new_address}If there is still no leader and {new_voter} isn't running, start {new_voter} with `--initial-cluster-state=existing`. Use the address that you gave to `etcdctl member add`."
      reason: *all-urls
    - <<: *before-rebuild
      text: "{?!back}{?!was_only_voter}If the earlier steps have failed, and there is still no leader after 5 minutes, rebuild the cluster. First stop all nodes and clients, and copy each node's data directory."
      reason: Leave the added node out of the new cluster.
    # The node has run without a majority, so it has had time to store each confirmed write in its database.
    - text: "{?!back}{?was_only_voter}If {new_voter} can't join at that address, rebuild the cluster without {new_voter}. First stop {node} and the clients, and copy {node}'s data directory."
      wipes: true
      purpose: prepare-restore
      command: cp -a DATA_DIR BACKUP_DIR
    - text: "{?!back}{?was_only_voter}If you rebuild the cluster, restore {node} from its own database. Start {node}, and check that it has your newest keys. Then start the clients."
      wipes: true
      purpose: new-cluster
      command: *restore-own
      risk: "Risk: you lose all changes that are not in this database. Keep the copy: `raftlab etcd writes` lists the last writes in its WAL."
      reason: "Don't use `--force-new-cluster` instead of this restore. After a start with that flag, a node that you add later can lack confirmed keys."
  late-answers: &measure-delay
    - text: "{?back}In your monitoring system, look at the network delay from shortly before {time} until {end}."
      reason: "The elections have ended, so perhaps the network is fast again. A test shows only the current delay."
    - text: Measure the network delay between the nodes.
      command: ping -c 20 OTHER_NODE
      reason: "`--election-timeout` should be at least 10 times as long as a round trip between two nodes. Its default value is 1000 ms."
    - {text: "If the network is fast, look for a busy disk or CPU on each node.", command: iostat -x 1 5}
    - text: "{?!back}If you can't remove the delay, restart each node with a longer `--election-timeout`."
      reason: Use the same value on all nodes. The value is in milliseconds, and etcd allows at most 50000.
  many-elections: *measure-delay
  file-limit:
    - text: Check etcd's limit for open files. If it is below 65536, raise it to 65536.
      outlasts_restart: true
      command: grep 'open files' /proc/PID/limits
      reason: If the node is down, check a running node that has the same setup. With systemd, set `LimitNOFILE=65536` in etcd's service, and run `systemctl daemon-reload`. In a shell, run `ulimit -n 65536` before you start etcd. etcd gets the new limit only at its next start. If the error ends with `in system`, raise the machine's limit `fs.file-max` instead.
    - text: "{?exits}{?!back}If {node} is still down, start it with its old data."
      purpose: start
      starts: [node]
    - text: *start-others
    - &count-connections
      text: "{?!exits}Find the client with the most connections. Do this before you restart {node}, because a restart closes all connections."
      command: ss -tnp | grep etcd | tr -s ' ' | cut -d ' ' -f 5 | sed 's/:[0-9]*$//' | sort | uniq -c | sort -rn
      reason: Run this command as root on the node's machine. It counts etcd's connections for each address.
    - text: "{?!exits}If this client has far too many connections, stop it. If you have raised the limit, restart {node}."
      stops: [node]
    - <<: *count-connections
      text: "{?exits}On each running node, find the client that has the most connections. One client can use up the open files of several nodes."
      outlasts_restart: true
      reason: "Run this command as root on the node's machine. It counts etcd's connections for each address. If no client has many connections, repeat this step when {node} has run again for a few minutes."
  new-database:
    - text: Read a few old keys on each node. If each node has them, or if nobody has ever restored this cluster, skip the next steps. Otherwise stop the clients.
      command: etcdctl --endpoints=CLIENT_URL get OLD_KEY --consistency=s
      reason: OLD_KEY is a key that clients wrote before the last restore, and have never changed or deleted. Keep all backups.
    # A leader with a new database would give an added node only its log. So all such nodes must leave first.
    - text: "{?several}If a majority of the voters has the old keys, remove all nodes that lack them. Then stop these nodes, add each one again, and read the old keys on it."
      wipes: true
      purpose: add-node
      command: *remove-and-add
      risk: "Risk: until these nodes run again, another failure can stop the cluster."
      reason: *add-one-by-one
    - <<: *restore-snapshot
      text: "{?several}If some nodes have the old keys and others still lack them, choose a node that has them."
    - <<: *put-keys
      text: If no node has the old keys, copy them from a backup. Use your newest backup that has them, such as the backup of the last restore.
    - text: If you have added keys, list the writes since the restore. If the last write of an added key is a `del`, delete this key again. Also check the keys of each transaction.
      command: raftlab etcd writes DATA_DIR --last 100000
      reason: The new database lacked the old keys, and had other revisions. So perhaps a transaction's condition gave the wrong result. Ignore the writes of the previous step, at the end of the list.
    - text: After the repair, check that all nodes have the same hash and your old keys. Then start the clients, and restart all programs that watch keys.
      command: etcdctl endpoint hashkv --cluster
  restored:
    - text: "{?can_be_split}Check whether both clusters still run. If they do and you want only one, stop the clients. Choose the cluster whose data you need. Stop the nodes of the other cluster, and keep their data."
      purpose: choose-cluster
      reason: If you keep the old cluster, skip the next steps.
    - <<: *newer-writes
      text: Look for confirmed writes that the restored data lacks, and repeat them. If possible, do this before you start the clients.
      wipes: false
    - <<: *same-hashes
      text: "{?several}Check that all nodes have the same hash. Then start the clients."
      reason: Nodes that were restored from different files can look healthy, although their data differs. If the hashes stay different while no client writes, keep all data. Stop the nodes, and find the best database with `raftlab etcd databases`. Then restore each node from that database (see `raftlab guide real-etcd`).
    - *watchers
  revision-back: [*watchers]
  slow-disk:
    - &fsync
      text: "Measure the speed of the <same_trouble:disk|disks> on {same_trouble}."
      command: curl -s {client_url}/metrics | grep -E 'wal_fsync.*(0.008"|count)'
      reason: Run this command twice, one minute apart. It counts all fsyncs of etcd's log (`_count`), and those that took at most 8 ms (`le="0.008"`). For each counter, subtract the earlier value from the later value. If over 1% of the fsyncs in this minute took longer, the disk is probably too slow.
    - text: "{?!already_down}{node}'s disk was still slow at {disk_still_slow.time}. While it is slow, {node}'s clients can get timeouts. If the other nodes answer quickly, send the clients there."
    - {text: "Look for disk errors in the kernel's log, at about {time}.", command: journalctl -t kernel}
    - text: Move other programs to another disk, or give etcd its own SSD.
    - text: "{?already_down}Until {node}'s disk is fast again, don't stop any other node, for example for an update."
  slow-disks:
    - text: "Check what these nodes share: a disk, a storage system, or a job such as a backup."
      command: iostat -x 1 5
    - text: Check whether clients wrote much more than usual at this time.
  overloaded: &load
    - text: "{?only_small_delays}If clients get errors, send a test request to each node."
      command: etcdctl --endpoints=EACH_NODE endpoint status -w table
      reason: "A node doesn't log every pause or every failed request."
    - text: "Check whether {node} gets enough CPU time."
      command: vmstat 1 5; cat /sys/fs/cgroup/cpu.stat
      reason: If the column `id` is near 0, or `st` is above 0, programs must wait for the CPU. In a container, run the command twice. If `nr_throttled` grows, the container has reached its CPU limit.
    - &own-fsync {<<: *fsync, text: "Measure the speed of {node}'s disk."}
  heartbeat-late: *load
  too-many-requests: *load
  slow-requests:
    - text: "{?fails_alone}{?!large_read}Check whether {node} is behind the other nodes."
      command: *status
      reason: "If {node}'s `RAFT INDEX` stays lower, new entries don't reach its log in time. Then send your clients to the other nodes."
    - text: "{?costly.kilobytes}Measure the bandwidth between the nodes. Also test whether large packets arrive (MTU)."
      reason: The leader must send each large value to each follower. Small requests can wait behind these values.
    - {text: "{?reads_wait}Measure the network delay between the nodes.", command: "ping -c 20 {other_node}", reason: &ping "Run this command on {node}. In one data center, a round trip usually takes less than 2 ms."}
    - text: "Find the client that reads `{large_read.key}`. Make it ask for less data at a time."
    - text: "Find the client that sends the requests for `{costly.asked_key}`. If you can safely pause it, check whether other requests become faster."
      reason: The files don't prove that this client is the cause. If a `request stats` line has this key, its field `remote` shows the address of the client or of a proxy.
    - text: "{?costly}{?!costly.asked_key}Find the client that sends the requests for all keys. If you can safely pause it, check whether other requests become faster."
      reason: The files don't prove that this client is the cause.
    - text: "{?!large_read}{?!fails_alone}{?!costly}{?!worst.operation}Compare the keys of the slow requests in the log file. If the keys are always the same, perhaps one client asks for too much data."
    - *own-fsync
    - text: "{?!costly.kilobytes}If the disks are fast, measure the bandwidth between the nodes. Also test whether large packets arrive (MTU)."
  slow-writes:
    - {text: "Measure the network delay between the nodes.", command: "ping -c 20 {other_node}", reason: *ping}
    - {<<: *fsync, text: "Measure the speed of each node's disk."}
  defragmentation: &defragmentation [{text: "If the defragmentation is still running, let it finish. Defragment only one node at a time. Defragment the leader last."}]
  defragmentations: *defragmentation
  returning-node:
    - &pre-vote
      text: "{?!has_pre_vote}Turn on PreVote on all nodes. Each node needs a new flag in its settings, and then a restart."
      purpose: once
      command: --pre-vote=true
      reason: "PreVote seems to be off, because raftlab found no pre-vote request from {node} during this trouble. This flag exists in etcd 3.4 and newer. With PreVote, a node raises its term only if a majority would vote for it. So a slow or cut-off node can't disturb a working leader."
      risk: >-
        Risk: a restart can stop the cluster if another node is down. So begin only when all nodes are running.
        Restart one node at a time, and wait until it is healthy. Restart the leader last: this causes one short election.
    - text: "{?cause_unknown}{?!was_cut_off}Find out why {node} started elections. At {failed.time}, {failed} couldn't reach it."
      reason: &why-alone "Check the network between {node} and the other nodes. Also check whether {node}'s CPU or disk was too busy."
    - {text: "{?cause_unknown}{?!was_cut_off}{?!failed}Find out why {node} started elections.", reason: *why-alone}
    - {text: "{?cause_unknown}{?was_cut_off}Find out why {node} lost contact.", reason: *why-alone}
    - {text: "{?!cause_unknown}{?has_pre_vote}Find out why {node} started elections.", reason: *why-alone}
  log-behind:
    - reach-newer-logs
    - why-behind
    - <<: *pre-vote
      text: "{?raised_nodes}{?!has_pre_vote}Plan a time to turn on PreVote on all nodes. Each node needs a new flag in its settings, and then a restart."
      reason: This flag exists in etcd 3.4 and newer. With PreVote, a node raises its term only if a majority would vote for it. So a slow or cut-off node can't disturb a working leader.
  rolling-restart:
    - text: "If you want etcd {version}, install it on {unchanged}, too."
      reason: The cluster uses only the features of the oldest etcd version among its nodes.
    - text: "{?!version}If clients have had trouble since these restarts, undo the change of {flags_to_undo}."
    - were-restarts-planned
  not-listening:
    - {<<: *health, text: "{?corrected}Check that all nodes are healthy."}
    - text: "{?!corrected}{?other_port}The other nodes look for {node} at {old_address}. If this port is free on {node}'s machine, use this port in `--listen-peer-urls`. Then restart {node}."
      stops: [node]
    - text: "{?!corrected}{?new_address}{?!other_port}If you didn't want to change `--listen-peer-urls`, undo this change on {together}. Then restart <together:this node|these nodes one by one>."
      stops: [together]
    - text: "{?can_be_down}{?cannot_commit}{?new_address}The cluster needs a leader. Start the nodes that are down. Each node must listen at the peer URL that the cluster has stored for it."
      starts: [voters]
    - text: "{?!corrected}{?!can_be_down}{?cannot_commit}{?new_address}To keep the new addresses, first go back to the earlier ones, so that the cluster gets a leader. Then, for one node at a time, do the next step and restart that node with its new address."
    - &keep-address  # Without a majority, this is no alternative: it needs the steps above.
      text: "{?!corrected}{?cannot_commit}{?new_address}If {node} must keep listening at {new_address}, give the cluster {node}'s new peer URL."
      command: etcdctl member update {id} --peer-urls={url}
      reason: This command needs a majority. Also put the new peer URL into the changed node's `--initial-advertise-peer-urls`.
    - {<<: *keep-address, text: "{?!corrected}{?enough}{?new_address}If {node} must keep listening at {new_address}, give the cluster {node}'s new peer URL.", is_fallback: true}
    - text: "{?!new_address}Compare {node}'s `--listen-peer-urls` with {node}'s peer URL in the output of this command."
      command: etcdctl member list -w table
      reason: If the node has moved, run `etcdctl member update ID --peer-urls=NEW_URL`. If the addresses match, look for a firewall, a proxy, or another machine with the same IP address.
    - text: "{?still_searches}{?!new_address}If no node leads, `member update` fails. In that case, let each node listen at the peer URL that the cluster has stored."
  snapshot-fails:
    - text: "Check whether {node} answers now, and whether its `RAFT INDEX` is close to the leader's."
      command: etcdctl endpoint status --cluster -w table
      reason: "Until {node} gets a snapshot, it can't confirm new entries. Don't stop or defragment another node in this time."
    - text: "{?cannot_connect}Check that {node} is running, and that it listens at the address in the error."
      reason: If the node has moved, run `etcdctl member update ID --peer-urls=NEW_URL`. If the addresses match, look for a firewall, a proxy, or another machine with the same IP address.
    - text: "{?!cannot_connect}Look for a proxy or a firewall that ends large transfers to {node}. Also check the bandwidth, and {node}'s disk."
      reason: "The errors `connection reset` and `unexpected EOF` mean that the connection ended too early."
  snapshot-slow:
    - text: "Check the bandwidth between {node} and the receiver of the copy. If the transfer still runs, let it finish. While a node waits for the copy, its requests can time out."
      risk: "Risk: don't run `etcdctl defrag` on {node} during the transfer. {node} would answer no client until the transfer ends."
    - text: Later, when all nodes are healthy, you can make a large database smaller. Use `etcdctl compact --physical` and `etcdctl defrag`.
      risk: "Risk: after `compact`, you can't read older values. And a node doesn't answer during its `defrag`."
  learner-not-ready: [{text: "Don't change anything. {node} became a voter at {promoted.time}, so it needs no repair.", needs_nothing: true}, {text: "{?!promoted}Check that the learner is running. Promote it when its `RAFT INDEX` is almost the same as the leader's.", command: etcdctl endpoint status --cluster -w table}]
  member-change-refused:
    - {text: "Check whether a later try of this membership change has succeeded. If so, don't repeat the change.", command: etcdctl member list -w table}
    - {text: "If the change is still missing, wait 10 s and check all nodes. Then repeat the change.", command: etcdctl endpoint health --cluster, reason: Remove a broken node before you add a new one.}
  send-buffer-full: [{text: "Check that {peer} is running, and measure the network traffic.", command: sar -n DEV 1}]
  request-too-large: [{text: "Make the value in the request smaller, or split it into several values.", reason: A higher `--max-request-bytes` can make other requests slower.}]
