# raft-rs in TiKV, in TiKV before 3.0, and in programs with env_logger or slog. Each region of TiKV is a Raft group.
# The fields come after the text in any order, as `[term=8]` or as `, term: 8`.
detect:
  - '\] \[raft\.rs:\d+\] \['
  - '\] \[(?:WARN|ERROR|FATAL)\] \[\w+\.rs:\d+\] \['
  - ' \[region \d+\] \d+ (?:became|is starting|received|\[)'
  - ' raft_id: \d+'
words: [raft_id, '[region ', WARN, ERRO, FATAL, CRIT, panicked, unreachable]
line:
  - '\] \[\w+\] \[[^\]]*\] (?=.*\[(?:raft|peer)_id=(?<node>\d+))(?=.*\[region_id=(?<group>\d+)|)(?<text>.*)'
  - ' \[region (?<group>\d+)\] (?<node>\d+) (?<text>.*)'
  - '(?: raft(?:::\w+)*\]|\.\d{3} [A-Z]{4}) (?=.*, raft_id: (?<node>\d+))(?<text>.*)'
trouble: 'WARN|ERRO|FATAL|CRIT|panicked|lease is not expired|\] rejected (?:vote|MsgRequest)|no leader|broadcasting unreachable'
other_groups: 'became leader at'
knows: [roles, terms, votes, config]
parts:
  IS: '"?(?:=|: )"?'
  TERM: '(?=.*(?:\[term=|, term: |\[term:? |at term )(?<own_term>\d+))'
  PRE: '(?=.*MsgRequest(?<pre>Pre)Vote|)'
  OWN_LOG: '\[log_?term: (?<own_last_term>\d+), index: (?<own_last_index>\d+)'
  ASKER: '(?<candidate>(?<sender>\d+)) \[log_?term: (?<last_log_term>\d+), index: (?<last_log_index>\d+)\]'
  COMPARED: '(?=\d+ \[log_?term: (?<candidate_last_term>\d+), index: (?<candidate_last_index>\d+))'
  # The kind of a message comes before or after these words.
  OTHER_TERM: '^(?=.*er term from (?<sender>\d+).*(?:(?:message_|msg )term"?[=:] ?|\[term: )(?<term>\d+)).*'
  PROGRESS: '(?:progress of|replication messages to|send message to) (?<peer>\d+)(?=.*\bmatch(?:ed: | = |=)(?<match_index>\d+))(?=.*\bnext(?:_idx: | = |=)(?<next_index>\d+)).*[sS]tate(?:: | = )?'
events:
  - match: 'became follower at term (?<term>\d+)'
    event: BecameFollower
    unknown: leader
  - match: 'became pre-candidate at term (?<term>\d+)'
    event: BecamePreCandidate
  - match: 'became candidate at term (?<term>\d+)'
    event: BecameCandidate
  - match: 'became leader at term (?<term>\d+)'
    event: BecameLeader
    unknown: &growing [commit, applied, last_index, last_term]
  - match: 'starting a new election'
    event: TimerFired
    with: {timer: election}
  - match: 'newRaft%{TERM}(?=.*last.?index%{IS}(?<last_index>\d+))(?=.*last.?term%{IS}(?<last_term>\d+))(?=.*commit%{IS}(?<commit>\d+))(?=.*applied%{IS}(?<applied>\d+))'
    event: NodeRestarted
    then: {event: NodeObserved, unknown: leader}
  - match: 'broadcasting vote request%{PRE}%{TERM}(?=.*\bto%{IS}\[(?<to>[\d, ]*))(?=.*log_term%{IS}(?<own_last_term>\d+))(?=.*log_index%{IS}(?<own_last_index>\d+))'
    event: MessageSent
    message: RequestVote
    with: &request {term: '{own_term}', last_log_term: '{own_last_term}', last_log_index: '{own_last_index}', id: 'ask{pre}'}
  - match: '%{OWN_LOG}\] sent%{PRE}%{TERM} (?:\w+ )?request to (?<to>\d+)'
    event: MessageSent
    message: RequestVote
    with: *request
  - match: '%{OWN_LOG}, vote: \d+\] cast%{PRE}%{TERM} \w+ for %{ASKER}'
    event: MessageReceived
    message: RequestVote
    with: &asked {term: '{own_term}', id: 'ask{pre}'}
    then:
      - {event: VoteGranted}
      - {event: MessageSent, message: RequestVoteReply, with: {to: '{sender}', term: '{own_term}', granted: 'true', id: 'true{pre}'}}
  # If the candidate's log is behind, raftlab gives that as the reason.
  - match: '%{OWN_LOG}, vote: [1-9]\d*\] rejected(?!.*PreVote)%{PRE}%{TERM} \w+ from %{COMPARED}%{ASKER}'
    event: MessageReceived
    message: RequestVote
    with: *asked
    then:
      - {event: VoteRefused, with: {reason: voted, term: '{own_term}'}}
      - &refusal {event: MessageSent, message: RequestVoteReply, with: {to: '{sender}', term: '{own_term}', id: 'false{pre}'}}
  - match: '%{OWN_LOG}, vote: \d+\] rejected%{PRE}%{TERM} \w+ from %{COMPARED}%{ASKER}'
    event: MessageReceived
    message: RequestVote
    with: *asked
    then: [{event: VoteRefused, with: {reason: unknown, term: '{own_term}'}}, *refusal]
  - match: '%{OWN_LOG}, vote: \d+\] ignored%{PRE}(?:%{TERM}|) .*?from (?<candidate>(?<sender>\d+)) .*lease is not expired'
    event: MessageReceived
    with: {id: 'ask{pre}'}
    then: {event: VoteRefused, with: {reason: lease}}
  - match: 'received votes response%{PRE}%{TERM}(?=.*\bvote%{IS}(?<granted>\w+))(?=.*\bfrom%{IS}(?<voter>(?<sender>\d+)))'
    event: MessageReceived
    message: RequestVoteReply
    with: {term: '{own_term}', id: '{granted}{pre}'}
    then: {event: VoteCounted}
  - match: 'received%{PRE}%{TERM} \w+VoteResponse from (?<voter>(?<sender>\d+))'
    event: MessageReceived
    message: RequestVoteReply
    with: {term: '{own_term}', granted: 'true', id: 'true{pre}'}
    then: {event: VoteCounted, with: {granted: 'true'}}
  - match: 'received%{PRE}%{TERM} \w+VoteResponse rejection from (?<voter>(?<sender>\d+))'
    event: MessageReceived
    message: RequestVoteReply
    with: {term: '{own_term}', id: 'false{pre}'}
    then: {event: VoteCounted, with: {granted: 'false'}}
  - {match: '%{OTHER_TERM}MsgAppend\b', event: MessageReceived, message: AppendEntries, go_on: true}
  - {match: '%{OTHER_TERM}MsgHeartbeat\b', event: MessageReceived, message: Heartbeat, go_on: true}
  - {match: '%{OTHER_TERM}MsgHeartbeatResponse\b', event: MessageReceived, message: HeartbeatReply, go_on: true}
  - {match: '%{OTHER_TERM}MsgSnapshot\b', event: MessageReceived, message: InstallSnapshot, go_on: true}
  # An answer with a higher term is a refusal. For an answer with a lower term, the line doesn't show that.
  - {match: '^(?=.*higher term)%{OTHER_TERM}MsgAppendResponse', event: MessageReceived, message: AppendEntriesReply, go_on: true}
  - match: '^(?=.*higher term)%{OTHER_TERM}MsgRequest(?<pre>Pre)?VoteResponse'
    event: MessageReceived
    message: RequestVoteReply
    with: {id: 'false{pre}'}
    go_on: true
  - match: '^(?=.*lower term)%{OTHER_TERM}(?<name>Msg(?!Heartbeat)\w+Response|MsgTimeoutNow|MsgReadIndex\w*)'
    event: MessageReceived
    message: OtherMessage
  # Only a leader sends these messages.
  - match: '^(?=.*higher term from (?<next_leader>\d+)).*Msg(?:Append|Heartbeat|Snapshot)\b'
    event: SourceNoted
    steps_down: '{next_leader} has a higher term'
    unknown: *growing
  - match: 'higher term from (?<peer>\d+)(?:.*(?:\[term=|, term: )(?<own_term>\d+))?'
    event: SourceNoted
    steps_down: '{peer} has a higher term'
  - match: '%{OTHER_TERM}MsgRequest(?<pre>Pre)?Vote\b'
    event: MessageReceived
    message: RequestVote
    with: {id: 'ask{pre}'}
    then: {event: VoteRefused, with: {candidate: '{sender}', reason: term}}
  - match: 'quorum is not active'
    event: SourceNoted
    steps_down: no majority (quorum) answered it in time
  - match: 'switched to configuration.*?incoming: [^\d}]*(?<voters>\d[\d, ]*).*?outgoing: [^\d}]*(?<outgoing>[\d, ]*).*?learners: \{(?<learners>[\d, ]*)'
    event: ConfigChanged
  - match: 'restored snapshot(?=.*(?:snapshot_| \[)index%{IS}(?<index>\d+))(?=.*snapshot_term%{IS}(?<term>\d+))'
    event: MessageReceived
    with: {sender: '?', id: snapshot}
    then: {event: SnapshotInstalled, unknown: *growing}
  - match: '^\[commit[^\]]*lastterm: \d+\] restored snapshot \[index: (?<index>\d+), term: (?<term>\d+)'
    event: MessageReceived
    with: {sender: '?', id: snapshot}
    then: {event: SnapshotInstalled, unknown: *growing}
  - match: 'starts to transfer leadership to (?<target>\d+)'
    event: TransferStarted
  - match: 'abort previous transferring'
    event: TransferStarted
    with: {target: nobody}
  - match: 'sen(?:ds|t) MsgTimeoutNow to (?<to>\d+)'
    event: MessageSent
    message: TimeoutNow
    with: {term: '0'}
  - match: 'received MsgTimeoutNow from (?<sender>\d+)'
    event: MessageReceived
    message: TimeoutNow
    with: {term: '0'}
  - match: 'found conflict at index (?<from_index>\d+)'
    event: LogTruncated
    unknown: *growing
  # These lines have the level debug.
  - match: 'rejected [mM]sgApp \[logterm: (?<prev_log_term>\d+), index: (?<prev_log_index>\d+)\] from (?<leader>(?<sender>\d+))'
    event: MessageReceived
    message: AppendEntries
    with: {term: '0'}
    then:
      - {event: AppendRefused}
      - {event: MessageSent, message: AppendEntriesReply, with: {to: '{sender}', term: '0', rejected_index: '{prev_log_index}'}}
  - match: 'received msgApp(?:end)? rejection(?=.*\bfrom[=:]? ?(?<sender>\d+))(?=.*(?:\[index=|, index: |for index )(?<rejected_index>\d+))'
    event: MessageReceived
    message: AppendEntriesReply
    with: {term: '0'}
  - match: 'sent snapshot\[index: (?<last_index>\d+), term: (?<last_term>\d+)\] to (?<to>\d+)'
    event: MessageSent
    message: InstallSnapshot
    with: {term: '0', id: snapshot}
  - {match: '%{PROGRESS}Probe', event: ProgressChanged, with: {state: probe}}
  - {match: '%{PROGRESS}Replicate', event: ProgressChanged, with: {state: replicate}}
  - {match: '%{PROGRESS}Snapshot', event: ProgressChanged, with: {state: snapshot}}
  - match: 'MsgTimeoutNow|lower term from|dropping |cannot campaign|ignor\w+ (?:snapshot|conf)|sent snapshot|found conflict'
    event: SourceNoted
samples:
  - line: '[2022/03/01 19:09:54.620 +08:00] [INFO] [raft.rs:1112] ["became candidate at term 8"] [raft_id=35] [region_id=32]'
    gives: {event: BecameCandidate, node: 35, term: 8, at_us: 1646132994620000}
  - line: '2019/03/07 14:02:39.778 INFO raft.rs:7: [region 4] 6 [logterm: 7, index: 9, vote: 5] rejected MsgRequestVote from 8 [logterm: 6, index: 20] at term 8'
    gives: {event: VoteRefused, candidate: 8, reason: log}
  - line: 'Aug 14 14:13:00.366 INFO [logterm: 7, index: 9, vote: 5] rejected vote from 8 [logterm: 7, index: 9] at term 8, raft_id: 6'
    gives: {event: VoteRefused, node: 6, reason: voted}
  - line: '[2022-10-06T14:01:09Z INFO  raft::raft] [logterm: 7, index: 9, vote: 0] cast vote for 1 [logterm: 7, index: 9] at term 8, raft_id: 2, msg type: MsgRequestPreVote'
    gives: {event: MessageSent, to: 1, message: 'PreVoteReply(term=8, granted=True)'}
  - line: '[2022/03/01 19:09:54.620 +08:00] [FATAL] [lib.rs:465] ["to_commit 9 is out of range [last_index 0]"]'
    gives: {event: SourceNoted}
