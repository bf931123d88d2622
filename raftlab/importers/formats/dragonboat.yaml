# dragonboat v2 to v4, with its own logger or as JSON. Each shard is a Raft group.
# A line prints [first index, last index, last term, commit, applied] [shard:replica] and the term.
# A last term of 0 means that the entry is in a snapshot. We ignore "applied": these entries only wait to be applied.
detect: ['\[f:\d+,l:\d+,t:\d+,c:\d+,a:\d+\] \[\d{5}:\d{5}\] t\d+', 'invalid commitTo index \d+']
words: ['[f:', rate limit, ' W | ', ' E | ', ' C | ', '"warn', '"error', panic]
json: true
line:
  - '\[f:\d+,l:(?<own_last_index>\d+),t:(?:(?<!l:0,t:)0|(?<own_last_term>\d+)),c:(?<own_commit>\d+),a:\d+\] %{REPLICA} t(?<own_term>\d+),? (?<text>.*)'
  - '%{REPLICA} (?<text>raft log rate limit enabled: .*)'
# The library also prints each step of a normal election as a warning.
trouble: [' (?:W \|(?!.*\[f:)|\[WARN\](?!.*\[f:)|[EC] \| |\[(?:ERROR|PANIC)\]|rejected (?:v|preV)ote|dropped |has lost quorum)', 'panic: ']
other_groups: '^became leader'
node_prefix: 'n'
knows: [roles, terms, votes]
knows_if: '%{INFO}'
parts:
  REPLICA: '\[(?<group>\d{5}):(?<node>\d{5})\]'
  INFO: '^became (?:follower|leader|nonVoting|observer|witness)'
events:
  - match: '^raft log rate limit'
    event: NodeRestarted
  - match: '^became (?:follower|nonVoting|observer|witness)'
    event: BecameFollower
    with: {term: '{own_term}'}
    unknown: leader
  - match: '^became PreVote candidate'
    event: BecamePreCandidate
  - match: '^became candidate'
    event: BecameCandidate
  - match: '^became leader'
    event: BecameLeader
  - match: '^cast (?<pre>pre)?[vV]ote from (?<candidate>n\d+) index \d+ term (?<term>\d+)'
    event: VoteGranted
  - match: '^rejected (?<pre>pre)?[vV]ote (?<candidate>n\d+) index ?\d+ term ?(?<term>\d+).*utd ?false'
    event: VoteRefused
    with: {reason: log}
  - match: '^rejected vote (?<candidate>n\d+) index\d+ term(?<term>\d+)'
    event: VoteRefused
    with: {reason: voted}
  - match: '^rejected (?<pre>pre)Vote (?<candidate>n\d+) index \d+ term (?<term>\d+)'
    event: VoteRefused
    with: {reason: term}
  - match: '^dropped RequestVote at term (?<term>\d+) from (?<candidate>n\d+), leader available'
    event: VoteRefused
    with: {reason: lease}
  - match: '^received Request(?<pre>Pre)?VoteResp from (?<voter>n\d+)'
    event: VoteCounted
    with: {granted: 'true'}
  - match: '^received Request(?<pre>Pre)?VoteResp rejection from (?<voter>n\d+)'
    event: VoteCounted
    with: {granted: 'false'}
  # Only a leader sends these messages.
  - match: '^received (?:Replicate|InstallSnapshot|Heartbeat|TimeoutNow|ReadIndexResp) with higher term \S+ from (?<next_leader>n\d+)'
    event: SourceNoted
    steps_down: '{next_leader} has a higher term'
  - match: '^received \w+ with higher term \S+ from (?<peer>n\d+)'
    event: SourceNoted
    steps_down: '{peer} has a higher term'
  - match: '^has lost quorum'
    event: SourceNoted
    steps_down: no majority (quorum) answered it in time
  - match: '^rejected Replicate index (?<prev_log_index>\d+) term \d+ from (?<leader>n\d+)'
    event: LeaderLearned
    then: {event: AppendRefused}
  - match: '^starts to restore snapshot index (?<index>\d+) term (?<term>\d+)'
    event: SnapshotInstalled
    unknown: applied
  # A log of warnings has no "became leader" and no "became follower". There, these three lines show the role.
  - match: '^received (\d+) votes and \d+ rejections, quorum is \1\b'
    unless_log_has: '%{INFO}'
    event: BecameLeader
  - match: '^received \d+ votes and (\d+) rejections, quorum is \1\b'
    unless_log_has: '%{INFO}'
    event: BecameFollower
    unknown: leader
  - match: '^become follower(?:KE)? after receiving higher term'
    unless_log_has: '%{INFO}'
    event: BecameFollower
    unknown: [term, vote, leader]
  - match: '^(?:received \d+ votes|become follower|(?:set|restored) (?:remote|nonVoting|observer|witness) )'
    skip: repeats what other lines say
  - match: '.'
    event: SourceNoted
samples:
  - line: '2022-03-01 10:00:00.000001 I | raft: [f:1,l:7,t:2,c:6,a:6] [00040:00001] t3 became leader'
    gives: {event: BecameLeader, node: n00001, term: 3}
  - line: '{"ts":1700000000.5,"msg":"[f:1,l:7,t:2,c:6,a:6] [00040:00001] t3 has lost quorum"}'
    gives: {event: NodeObserved, at_us: 1700000000500000, last_index: 7, last_term: 2, commit: 6}
  - line: 'panic: invalid commitTo index 9, lastIndex() 0'
    gives: {event: SourceNoted}
