# The patterns for test_short_patterns.py.
line: '^(?:(?<time>\d+)|\?) (?:(?<node>\w+)|\?) (?:group=(?<group>\w+) )?(?:term=(?<own_term>\d+) )?(?:id=(?<id>\d+) )?(?<text>.*)'
time: milliseconds
trouble: [boom, panic]
other_groups: leads
new_run: new-run
owner: 'I-am (?<node>\w+)'
aliases: 'alias (?<alias>\w+)(?: (?<name>\w+))?(?: (?<id>\w+))?'
parts: {TERM: '(?: (?<term>\d+))?'}
events:
  - {match: '^starts', event: NodeRestarted}
  - {match: '^follows(?: (?<leader>[a-e]))?%{TERM}', event: BecameFollower}
  - {match: '^gives-up(?: (?<leader>[a-e]))?', event: BecameFollower, unknown: [leader, vote]}
  - {match: '^pre-candidate%{TERM}', event: BecamePreCandidate}
  - {match: '^candidate%{TERM}', event: BecameCandidate}
  - {match: '^leads%{TERM}', event: BecameLeader}
  - {match: '^learns (?<leader>\w+)%{TERM}', event: LeaderLearned}
  - {match: '^(?<pre>pre-)?grants (?<candidate>\w+)%{TERM}', event: VoteGranted}
  - {match: '^(?<pre>pre-)?counts (?<voter>\S+) (?<granted>\w+)%{TERM}', event: VoteCounted}
  - {match: '^term%{TERM}', event: TermAdvanced}
  - {match: '^times-out', event: TimerFired, with: {timer: election}}
  - {match: '^voters (?<voters>.+)', event: ConfigChanged}
  - {match: 'commits (?<index>\d+)', event: CommitAdvanced, go_on: true}
  - {match: '^has (?<last_index>\d+) (?<commit>\d+)%{TERM}', event: NodeObserved}
  - {match: '^forgets (?<unknown>\w+)', event: NodeObserved}
  - {match: '^installs (?<index>\d+)%{TERM}', event: SnapshotInstalled}
  - {match: 'notes', event: SourceNoted, unless_log_has: quiet}
  - {match: '^quiet', skip: not needed}
  - {match: '^hands-over (?<to>\w+)%{TERM}', event: MessageSent, message: TimeoutNow}
  - {match: '^takes-over (?<sender>\S+)%{TERM}', event: MessageReceived, message: TimeoutNow}
  - {match: '^(?<pre>pre-)?answers (?<to>\S+) (?<granted>\w+)%{TERM}', event: MessageSent, message: RequestVoteReply}
  - match: '^(?<pre>pre-)?hears (?<sender>\S+) (?<granted>\w+)%{TERM}'
    event: MessageReceived
    message: RequestVoteReply
    then: {event: VoteCounted, with: {voter: '{sender}'}}
  - {match: '^gets (?<sender>\S+)', event: MessageReceived}
  - {match: '^obeys (?<sender>\w+)(?: (?<next_leader>\w+))?', event: MessageReceived, steps_down: '{sender} says so'}
  - match: '^refuses (?<candidate>\w+) (?<candidate_last_term>\d) (?<candidate_last_index>\d) (?<own_last_term>\d) (?<own_last_index>\d)'
    event: VoteRefused
    with: {reason: voted}
  - {match: '^expects (?<peer>\w+) (?<next_index>\d+)', event: ProgressChanged, with: {match_index: '0'}}
  - {match: '^lists', event: ConfigChanged, find_all: {voters: '\+(\w)', learners: 'n\d'}}
  - {match: '^agrees (?<to>\w+) (?<pre>\w+)', event: MessageSent, message: RequestVoteReply, with: {term: '2', granted: 'true'}}
