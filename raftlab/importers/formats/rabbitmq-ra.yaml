# ra, the Raft library of RabbitMQ, from 2019 on. Each quorum queue is a Raft group, and so is the metadata store.
# Most changes of role are printed only at the level debug. ra stores a pre-vote in the place of its vote.
detect:
  - ' -> [a-z_]+ in term: \d+'
  - 'election called for in term \d+'
  - 'vote(?:_rpc)? (?:for|to) \{[^{}\n]{1,300}@'
  - 'detected a new leader \{'
  - 'starting Ra system: '
  - '> (?:queue ''[^\n]{1,300}'' in vhost ''[^''\n]*'': |Quorum queue recovery)'
words: ["queue '", metadata store, '}', term, 'node  ', Ra system, '[warn', '[error', '[crit', UID change]
line:
  - '%{LEVEL}(?<group>queue ''.*?'' in vhost ''.*?''|RabbitMQ metadata store):? (?<text>.*)'
  - '%{LEVEL}\{''?(?<group>[^'',{}]+)''?, ?''?(?<node>[\w.-]+@[\w.-]+)''?\}:? (?<text>.*)'
  - '%{LEVEL}(?<group>[^:]{1,200}): (?<text>.*(?: (?:in|for) term:? \d|vote(?:_rpc)? for \{).*)'
trouble: ' \[(?:warning|error|critical)\]| declining | abdicates | UID change'
other_groups: '^granting vote|^detected a new leader|-> leader in term'
owner: '(?:node  +: |starting Ra system: \w+ in directory: \S*/)(?<node>[\w.-]+@[\w.-]+)\s*$'
knows: [roles]
knows_if: '-> (?:pre_vote|candidate) in term'
parts:
  LEVEL: '\[[a-z]+\]\s+(?:<[\d.]+>\s)?'
  OF: '\{[^{}]*, ?''?'
  CANDIDATE: '\{[^{}]*, ?''?(?<candidate>[^''{}]+)''?\}'
  TERM: 'term:? (?<own_term>\d+)'
events:
  - match: '-> follower in %{TERM}'
    event: BecameFollower
    unknown: leader
  - match: '^pre_vote election called for in %{TERM}'
    event: BecamePreCandidate
    unknown: vote
  - match: '-> pre_vote in %{TERM}'
    unless_log_has: '^pre_vote election called'
    event: BecamePreCandidate
    unknown: vote
  - match: '-> pre_vote in %{TERM}'
    skip: repeats what other lines say
  - match: '^(?:\w+ -> candidate|election called for) in %{TERM}'
    event: BecameCandidate
  - match: '-> leader in %{TERM}'
    event: BecameLeader
  - match: '-> recover in %{TERM}'
    event: NodeRestarted
    then: {event: SourceNoted}
  # A leader that waits for a condition can lead again afterwards.
  - match: '^leader -> \w+ in %{TERM}'
    event: SourceNoted
    unknown: [role, leader]
  - match: '^granting vote for %{CANDIDATE}.*?for %{TERM}'
    event: VoteGranted
  - match: '^granting (?<pre>pre-)vote for %{CANDIDATE}.*?for %{TERM}'
    event: VoteGranted
    unknown: vote
  - match: '^declining (?<pre>pre-)?vote for %{CANDIDATE} for %{TERM}'
    event: VoteRefused
    with: {reason: log, term: '{own_term}'}
  - match: '^declining (?<pre>pre-)?vote to %{CANDIDATE} for term (?<term>\d+), current %{TERM}'
    event: VoteRefused
    with: {reason: term}
  - match: '^declining (?<pre>pre-)vote for %{CANDIDATE}'
    event: VoteRefused
    with: {reason: unknown}
  - match: '^follower request_vote_rpc for %{CANDIDATE} already voted for .* in (?<own_term>\d+)'
    event: VoteRefused
    with: {reason: voted, term: '{own_term}'}
  - match: '^detected a new leader %{OF}(?<leader>[^''{}]+)''?\} in %{TERM}'
    event: LeaderLearned
  - match: '^leader saw \w+ (?:from %{OF}(?<peer>[^''{}]+)''?\} )?for term \d+ abdicates'
    event: SourceNoted
    steps_down: '{peer} has a higher term'
  - match: '^\w+ -> \w+ in %{TERM}|.'
    event: SourceNoted
samples:
  - line: "2024-03-01 10:00:00.123 [notice] <0.9.0> queue 'q' in vhost '/': candidate -> leader in term: 7"
    gives: {event: BecameLeader, term: 7}
  - line: "10:00:00.000 [info] {kv,b@host}: detected a new leader {kv,'a@host'} in term 3"
    gives: {event: LeaderLearned, node: b@host, leader: a@host, term: 3}
  - line:
      - "2024-03-01 10:00:00.123 [notice] <0.9.0> queue 'a' in vhost '/': candidate -> leader in term: 7"
      - "2024-03-01 10:00:00.124 [notice] <0.8.0> queue 'b' in vhost '/': candidate -> leader in term: 2"
    gives: {event: SourceNoted, text: "in another group (queue 'a' in vhost '/'; raftlab shows queue 'b' in vhost '/'): candidate -> leader in term: 7"}
