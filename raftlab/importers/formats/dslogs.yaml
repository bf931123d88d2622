# Many students log in this format: fmt.Sprintf("%06d %v ", time, topic), then "S3" and free text.
detect: ' (?<=\d{6} )[A-Z0-9]{4} S\d+,? '
line: '^(?<time>\d{6,}) [A-Z0-9]{4} (?<node>S\d+),? (?<text>.*)'
time: 100us
node_prefix: S
trouble: '^\d+ (?:WARN|ERRO) |^panic: |^fatal error: |^--- FAIL|DATA RACE'
new_run: '^(?:Test[ :]|=== RUN)'
parts:
  TERM: '\bT:? ?(?<term>\d+)'
events:
  - match: '(?i)^(?=.*?%{TERM}|).*(?:achieved majority|converting to leader)'
    event: BecameLeader
  - match: '(?i)converting to follower(?:.*?%{TERM})?'
    event: BecameFollower
    unknown: leader
  - match: '(?i)converting to candidate(?:.*?%{TERM})?'
    event: BecameCandidate
  - match: '(?i)(?<!not )granting vote to (?<candidate>S\d+)(?:.*?%{TERM})?'
    event: VoteGranted
  - match: '(?i)^<- (?<voter>S\d+),? got vote'
    event: VoteCounted
    with: {granted: 'true'}
  - match: '(?i)saved state %{TERM}(?: VF: ?(?<vote>-?\d+))?'
    event: NodeObserved
  - match: '(?:received AppEnt T|Term is higher, updating \()(?<term>\d+)'
    event: TermAdvanced
samples:
  - line: '008256 VOTE S3 Granting Vote to S1 at T1'
    gives: {event: VoteGranted, node: S3, candidate: S1, term: 1, at_us: 825600}
  - line: '008260 LEAD S1 Achieved Majority for T1 (3), converting to Leader'
    gives: {event: BecameLeader, node: S1, term: 1}
  - line: ['008240 TIMR S1 Converting to Candidate, calling election T:4', '008258 VOTE S1 <- S0 Got vote']
    gives: {event: VoteCounted, voter: S0, granted: 'true', term: 4}
  - line: '008259 PERS S4 Saved State T:1 VF:1'
    gives: {event: NodeObserved, node: S4, term: 1, vote: S1}
  - line: ['008259 TERM S0 Converting to Follower T1', '008263 TIMR S0 Resetting ELT, received AppEnt T2']
    gives: {event: TermAdvanced, node: S0, term: 2}
