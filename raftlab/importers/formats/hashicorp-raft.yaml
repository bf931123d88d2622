# Consul, Nomad, Vault and other users of hashicorp/raft, from 2014 on.
# Until v1.1 the values are in the text. Later they are fields after the text, or JSON.
detect:
  - 'raft: (?:Node at \S+ \[\w+\] entering|entering \w+ state|[Hh]eartbeat timeout|[Ee]lection (?:won|timeout)|[Ii]nitial configuration)'
  - 'raft: (?:[Rr]ejecting (?:pre-)?vote|[Ff]ailed to (?:contact|make|heartbeat|[Aa]ppendEntries)|no known peers)'
  - '\[(?:WARN|ERR|ERROR)\] +(?:[\w.-]+\.)?raft: '
  - '"@module": ?"(?:[\w.-]+\.)?raft"'
  - '==> (?:Starting (?:Consul|Nomad) agent|Vault server)'
  - 'github\.com/hashicorp/raft\.NewRaft\('
words: [raft, WARN, ERR, '"warn', '"error', panic, EventMemberJoin, Adding LAN]
json: true
line: 'raft: (?<text>(?:[^N\n]*+.*?Node at (?<node>\S+) \[)?.*)'
trouble:
  - '\[(?:WARN|ERR|ERROR)\](?!.*timeout.* reached, (?:re)?starting election)'
  - 'panic: '
  - 'raft: (?:[Ff]ailed|[Rr]ejecting|no known peers|not part of|installing snapshot|new leader elected)'
  - 'configuration(?=.*Address:(?:127\.|localhost:)).*Address:(?!127\.|localhost:)'
owner: 'voting for self.* id=(?<node>\S+)'
aliases:
  - 'Adding LAN server:? (?:server=")?(?<name>\S+) \(Addr: tcp/(?<alias>[^\s)]+)'
  - 'EventMemberJoin: (?<name>[^\s.]+) (?!127\.0\.0\.1$)(?<alias>\S+)$'
  # An address is easier to read than a UUID. Any other id is easier to read than an address.
  - '%{SERVER}(?<alias>(?<id>%{UUID})) (?:Address:)?(?<name>[^\s}]+)\}'
  - '%{SERVER}(?!ID:|%{UUID})(?<name>(?<id>\S+)) (?:Address:)?(?<alias>[^\s}]+)\}'
knows: [roles, config]
parts:
  SERVER: '\{(?:Suffrage:\w+ ID:|Voter |Nonvoter |Staging )'
  UUID: '[0-9a-fA-F-]{36}'
  TERM: '(?=.* term[= ](?<own_term>\d+)|)'
  VOTER: '(?=.* from[= ](?<voter>\S*[^\s.]))'
  CANDIDATE: '(?=.* (?:from|candidate)[= ]"?(?<candidate>[^\s"]+))'
events:
  # A follower prints neither its term nor its vote.
  - match: 'entering [Ff]ollower state(?:.*?(?:Leader: | leader(?:-address|-id)?=)"?(?<leader>[^\s")]+))?'
    event: BecameFollower
    unknown: [term, vote, leader]
  # With pre-votes (v1.7), this line starts only the pre-vote. The node doesn't have the printed term yet.
  - match: 'entering [Cc]andidate state%{TERM}'
    unless_log_has: 'pre-vot'
    event: BecameCandidate
  - match: 'entering [Cc]andidate state'
    event: BecamePreCandidate
  - match: '^pre-vote successful%{TERM}'
    event: BecameCandidate
  - match: 'entering [Ll]eader state'
    event: BecameLeader
  - match: '^(?:[Hh]eartbeat|Election) timeout.* reached'
    event: TimerFired
    with: {timer: election}
  - match: '^[Vv]ote granted%{VOTER}%{TERM}'
    event: VoteCounted
    with: {granted: 'true'}
  - match: '^pre-vote granted%{VOTER}'
    event: VoteCounted
    with: {granted: 'true', pre: 'true'}
  - match: '^pre-vote denied%{VOTER}'
    event: VoteCounted
    with: {granted: 'false', pre: 'true'}
  - match: '^pre-vote campaign failed'
    event: SourceNoted
  - match: '^election won%{TERM}'
    event: NodeObserved
    with: {role: candidate}
  - match: '^[Rr]ejecting (?<pre>pre-)?vote%{CANDIDATE}.* since we have a leader'
    event: VoteRefused
    with: {reason: lease}
  - match: '^[Rr]ejecting (?<pre>pre-)?vote%{CANDIDATE}.* since our last'
    event: VoteRefused
    with: {reason: log}
  - match: '^[Rr]ejecting (?<pre>pre-)?vote%{CANDIDATE}'
    event: VoteRefused
    with: {reason: unknown}
  # Only a leader writes these two lines. Other errors of replication can still come after it has stepped down.
  - match: '^[Ff]ailed to contact quorum'
    event: NodeObserved
    with: {role: leader}
    then: {event: SourceNoted, steps_down: no majority (quorum) answered it in time}
  - match: '^[Ff]ailed to contact'
    event: NodeObserved
    with: {role: leader}
    then: {event: SourceNoted}
  - match: '^(?:(?=.*has newer term).*peer[ =]"?(?:\{\w+ )?(?!has )(?<peer>[^\s"{]+)|.*ewer term)'
    event: SourceNoted
    steps_down: '{peer} has a higher term'
  - match: '^[Ii]nitial configuration.*Suffrage:'
    event: NodeRestarted
    then:
      - event: ConfigChanged
        find_all: {voters: ':(?:Voter|Staging) ID:(\S+)', learners: ':Nonvoter ID:(\S+)'}
  - match: '^[Ii]nitial configuration'
    event: NodeRestarted
  - match: '^[Uu]pdating configuration.*Suffrage:'
    event: ConfigChanged
    find_all: {voters: ':(?:Voter|Staging) ID:(\S+)', learners: ':Nonvoter ID:(\S+)'}
  - match: '^[Cc]learing log suffix:? from[= ](?<from_index>\d+) to[= ](?<last_index>\d+)'
    event: LogTruncated
  - match: '^(?:Snapshot to |snapshot complete up to: index=)(?<index>\d+)'
    event: SnapshotTaken
  - match: '^starting leadership transfer.* (?:id|address)=(?<target>\S+)'
    event: TransferStarted
  - match: '^[Rr]emoved ourself'
    event: NodeRemoved
samples:
  - line: '2024-04-24T23:22:24.000Z [INFO]  nomad.raft: entering follower state: follower="Node at b:4647 [Follower]" leader-address=a:4647'
    gives: {event: BecameFollower, node: 'b:4647', leader: 'a:4647'}
  - line: 'Apr 24 23:22:24 prod-27 consul[17203]: raft: Node at a:8300 [Candidate] entering Candidate state in term 7'
    gives: {event: BecameCandidate, node: 'a:8300', term: 7}
  - line: '{"@level":"info","@message":"entering leader state","@module":"storage.raft","leader":"Node at v1:8201 [Leader]"}'
    gives: {event: BecameLeader, node: 'v1:8201'}
  - line: 'web-2 2018/04/24 23:22:31 [WARN] raft: Rejecting vote request from c:8300 since our last index is greater (90, 55)'
    gives: {event: VoteRefused, node: web-2, candidate: 'c:8300', reason: log, pre: 'false'}
  - line: '[WARN]  raft: rejecting pre-vote request since we have a leader: from=c:8300 leader=a:8300'
    gives: {event: VoteRefused, reason: lease, pre: 'true'}
  - line:
      - '[ERROR] raft: peer has newer term, stopping replication: peer="{Voter 00000000-0000-0000-0000-000000000002 b:8300}"'
      - '[INFO]  raft: entering follower state: follower="Node at a:8300 [Follower]" leader='
    gives: {event: BecameFollower, reason: 'b:8300 has a higher term'}
  - line: '[ERR] raft: Failed to take snapshot: disk full'
    gives: {event: SourceNoted, text: 'Failed to take snapshot: disk full'}
