# Kafka's brokers and controllers in KRaft mode. The epoch is the term.
# A node prints "Completed transition to STATE", from v3.5 on with " from STATE" after it.
# The high watermark is the first offset that is not committed. Offsets count from 0, so this is the commit index.
detect: ['\[RaftManager (?:nodeId|id)=\d+\] ', 'No `meta\.properties` found in', 'Invalid cluster\.id in']
words: [RaftManager, WARN, ERROR, FATAL, meta.properties, cluster.id, UnknownHost]
line: '\[RaftManager (?:nodeId|id)=(?<node>\d+)\] (?<text>.*(?= \([\w.$]+\)(?: \[[^\]]*\])?\s*$)|.*)'
trouble: [' (?:WARN|ERROR|FATAL) ', 'No `meta\.properties`', 'Invalid cluster\.id', 'UnknownHostException: ']
knows: [roles, terms, votes, leaders, config]
parts:
  TO: '^Completed transition to '
  # This part skips any text inside the description of the new state.
  IN: '(?:[^ ]*+ (?!from ))*?'
  TERM: '(?=.*?\bepoch=(?<term>\d+)[,)])'
  LEADER: '(?=(?:[^ ]*+ (?!from ))*?leader(?:Id)?=(?:OptionalInt\[|\S+ \(id: )?(?<leader>\d+)[\], )]|)'
  ANSWER: '[{ ](\d+)=(?:VoterState\([^)]*\), state=)?'
events:
  - match: '%{TO}.* from null'
    event: NodeRestarted
    go_on: true
  - match: '%{TO}.* from Candidate%{TERM}'
    event: VoteCounted
    with: {granted: 'true'}
    find_all: &granted {voter: '%{ANSWER}GRANTED(?!.* from )'}
    then: {event: VoteCounted, with: {granted: 'false'}, find_all: &rejected {voter: '%{ANSWER}REJECTED(?!.* from )'}}
    go_on: true
  - match: '%{TO}.* from Prospective%{TERM}'
    event: VoteCounted
    with: {granted: 'true', pre: 'true'}
    find_all: *granted
    then: {event: VoteCounted, with: {granted: 'false', pre: 'true'}, find_all: *rejected}
    go_on: true
  - match: '%{TO}Candidate%{TERM}'
    event: BecameCandidate
    then: {event: VoteCounted, with: {voter: '{node}', granted: 'true'}}
    go_on: true
  - match: '%{TO}Prospective%{TERM}%{LEADER}'
    event: BecamePreCandidate
    then: {event: NodeObserved}
    go_on: true
  - match: '%{TO}Leader%{TERM}'
    event: BecameLeader
    go_on: true
  - match: '%{TO}(?:Unattached|Follower|Resigned(?=.* from null))%{TERM}%{LEADER}'
    event: BecameFollower
    go_on: true
  - match: '%{TO}Resigned(?!.* from null)%{TERM}'
    event: BecameFollower
    with: {reason: it resigns}
    go_on: true
  - match: '%{TO}%{TERM}%{IN}voted(?:Id=|Key=(?:Optional\[)?ReplicaKey\(id=)(?<candidate>\d+)'
    event: VoteGranted
    go_on: true
  - match: '%{TO}Voted'
    event: NodeObserved
    with: {leader: nobody}
    go_on: true
  - match: '%{TO}Resigned'
    event: NodeObserved
    with: {vote: '{node}'}
    go_on: true
  - match: '%{TO}(?:Unattached(?!%{IN}voted)|%{IN}votedKey=Optional\.empty)'
    event: NodeObserved
    with: {vote: nobody}
    go_on: true
  - match: '%{TO}%{IN}voters=\[(?<voters>[\d, ]+)\]'
    event: ConfigChanged
    go_on: true
  - match: '%{TO}%{IN}voter?States=\{\d[^}]*\}'
    event: ConfigChanged
    find_all: {voters: '[{ ](\d+)=(?=[A-Z])'}
    go_on: true
  - match: '^(?:%{TO}%{IN}highWatermark=|High watermark set to )(?:Optional\[)?LogOffsetMetadata\(offset=(?<index>\d+)[,)]'
    event: CommitAdvanced
  - match: '%{TO}(?!.*epoch=\d)'
    skip: a state whose text is incomplete
  - match: '^(?:Completed|Attempting durable) transition'
    skip: repeats what other lines say
  - match: '.'
    event: SourceNoted
samples:
  - line: '[2024-02-03 11:00:00,100] INFO [RaftManager id=2] Completed transition to Voted(epoch=5, votedId=1, voters=[1, 2, 3])'
    gives: {event: VoteGranted, node: 2, candidate: 1, term: 5}
  - line: '[RaftManager id=2] Completed transition to FollowerState(epoch=5, leader=10.0.0.9:9093 (id: 3 rack: null))'
    gives: {event: BecameFollower, leader: 3}
  - line: '[2024-02-03 11:00:00,100] ERROR [RaftManager id=2] Unexpected error INCONSISTENT_CLUSTER_ID (org.apache.kafka.raft.X)'
    gives: {event: SourceNoted, node: 2, text: Unexpected error INCONSISTENT_CLUSTER_ID}
