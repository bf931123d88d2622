# Many students log in this format with Go's log package: "{Node 1} starts election with ...".
# A request looks like `&{1 1 0 0}`, or like `{Term:1,CandidateId:1,LastLogIndex:0,LastLogTerm:0}`.
detect: '\{Node \d+\}(?:''s state| starts| receives| finds| applies)'
line: '\{Node (?<node>\d+)\} ?(?<text>.*)'
node_prefix: 'n'
trouble: '^panic: |^fatal error: |^--- FAIL|DATA RACE'
new_run: '^(?:Test[ :]|=== RUN)'
parts:
  OPEN: '&?\{(?:Term:)?'
  STATE: ', ?term (?<term>\d+), ?commitIndex (?<commit>\d+), ?lastApplied (?<applied>\d+)'
events:
  - match: '^starts election(?: with \w+ %{OPEN}(?<term>\d+))?'
    event: BecameCandidate
  - match: '^receives majority votes in term (?<term>\d+)'
    event: BecameLeader
  - match: '^receives RequestVoteRe\w+ %{OPEN}\d+[ ,]+(?:VoteGranted:)?(?<granted>true|false)\} from \{Node (?<voter>\d+)\} .*in term (?<term>\d+)'
    event: VoteCounted
  - match: '^finds a new leader \{Node \d+\} with term (?<term>\d+)'
    event: BecameFollower
    with: {reason: another node has a higher term}
    unknown: leader
  # The line prints the state from before the request, so the vote comes second.
  - match: '^''s state is \{state (?:0|\w*Follower)%{STATE}'
    event: NodeObserved
    with: {role: follower}
    go_on: true
  - match: '^''s state is \{state (?:1|\w*Candidate)%{STATE}'
    event: NodeObserved
    with: {role: candidate}
    go_on: true
  - match: '^''s state is \{state (?:2|\w*Leader)%{STATE}'
    event: NodeObserved
    with: {role: leader}
    go_on: true
  - match: 'processing [rR]equestVote\w* %{OPEN}(?<term>\d+)[ ,]+(?:CandidateId:)?(?<candidate>\d+).* reply \w+ %{OPEN}\d+[ ,]+(?:VoteGranted:)?true'
    event: VoteGranted
  # The lines don't show how followers store or delete entries. So a new entry is only a note.
  - match: '^receives a new command'
    event: SourceNoted
  - match: '^applies entries \d+-(?<index>\d+) in term'
    event: CommitAdvanced
samples:
  - line: '2021/05/01 10:00:00 {Node 1} starts election with RequestVoteRequest &{4 1 0 0}'
    gives: {event: BecameCandidate, node: n1, term: 4}
  - line: '{Node 1} receives majority votes in term 3'
    gives: {event: BecameLeader, node: n1, term: 3}
  - line: '{Node 1} receives RequestVoteResponse &{1 true} from {Node 2} after sending RequestVoteRequest &{1 1 0 0} in term 1'
    gives: {event: VoteCounted, voter: n2, granted: 'true', term: 1}
  - line: &vote "{Node 2}'s state is {state 0,term 1,commitIndex 4,lastApplied 3} before processing requestVoteRequest &{2 1 0 0} and reply requestVoteResponse &{2 true}"
    gives: {event: NodeObserved, node: n2, term: 1, commit: 4}
  - line: *vote
    gives: {event: VoteGranted, node: n2, candidate: n1, term: 2}
