# Small mistakes in the readers of log files and in the diagnosis, for `python -m tests.mistakes THIS_FILE`.
- file: raftlab/importers/formats/hashicorp-raft.yaml
  old: 'with: {granted: ''false'', pre: ''true''}'
  new: 'with: {granted: ''false''}'
- file: raftlab/importers/formats/hashicorp-raft.yaml
  old: (?!127\.0\.0\.1$)(?<alias>
  new: (?<alias>
- file: raftlab/importers/formats/kafka-kraft.yaml
  old: REJECTED(?!.* from )
  new: REJECTED
- file: raftlab/importers/formats/kafka-kraft.yaml
  old: (?:WARN|ERROR|FATAL)
  new: (?:WARN|ERROR)
- file: raftlab/importers/formats/rabbitmq-ra.yaml
  old: 'unknown: [role, leader]'
  new: 'unknown: role'
- file: raftlab/importers/formats/dragonboat.yaml
  old: Replicate|InstallSnapshot|Heartbeat|
  new: Replicate|InstallSnapshot|
- file: raftlab/importers/formats/dragonboat.yaml
  old: (?<!l:0,t:)0|
  new: 0|
- file: raftlab/importers/patterns/events.py
  old: 'if term is None or fields.get("pre"):'
  new: 'if term is None:'
- file: raftlab/importers/patterns/events.py
  old: max(fields["term"], node.known.get("term", 0))
  new: fields["term"]
- file: raftlab/importers/patterns/events.py
  old: kind not in (e.SourceNoted, e.ConfigChanged)
  new: kind is not e.ConfigChanged
- file: raftlab/importers/patterns/lines.py
  old: for line in reversed(self.lines) if line.stamp
  new: for line in self.lines if line.stamp
- file: raftlab/importers/patterns/lines.py
  old: elif line.trouble or (notable
  new: elif (notable
- file: raftlab/importers/patterns/pairing.py
  old: '+ slack_us and not alone:'
  new: '+ slack_us:'
- file: raftlab/importers/clocks.py
  old: SLACK_US + resolution_us
  new: SLACK_US
- file: raftlab/importers/clocks.py
  old: -_near(edge, -offsets[edge.b])
  new: -_near(edge, offsets[edge.b])
- file: raftlab/importers/stamps.py
  old: '{stamp[4:6].strip():0>2}'
  new: '{stamp[4:6]}'
- file: raftlab/importers/source.py
  old: _hidden(found.relative_to(path))
  new: _hidden(found)
- file: raftlab/importers/source.py
  old: sorted(segments[folder])
  new: segments[folder]
- file: raftlab/importers/pasted.py
  old: falls >= 2 and
  new: falls >= 1 and
- file: raftlab/importers/known_node.py
  old: for field in ("term", "vote") if
  new: for field in ("term",) if
- file: raftlab/importers/known_node.py
  old: e.BecameLeader, self._last_yes or self.cause
  new: e.BecameLeader, self.cause
- file: raftlab/importers/etcd/log/dates.py
  old: (year - 1, year, year + 1)
  new: (year, year + 1)
- file: raftlab/importers/etcd/rotation.py
  old: 'if len(found) != 1:'
  new: 'if not found:'
- file: raftlab/importers/etcd/votes.py
  old: (int(its_log_term), int(its_index)) < (int(log_term), int(index))
  new: int(its_index) < int(index)
- file: raftlab/importers/etcd/votes.py
  old: ', transfer=member.handed_over)'
  new: )
- file: raftlab/importers/etcd/status/events.py
  old: (alone and status.commit < commit)
  new: status.commit < commit
- file: raftlab/importers/etcd/status/events.py
  old: 'if logged and not member.up:'
  new: 'if not logged and not member.up:'
- file: raftlab/importers/etcd/wal/frames.py
  old: 'if looks_torn and not self.unread:'
  new: 'if looks_torn:'
- file: raftlab/diagnose/conditions.py
  old: needed = min(downs,
  new: needed = max(downs,
- file: raftlab/diagnose/conditions.py
  old: 'not in error or "dial tcp" in error:'
  new: 'not in error:'
- file: raftlab/diagnose/conditions.py
  old: is_majority(len(answered) + 1)
  new: is_majority(len(answered))
- file: raftlab/diagnose/conditions.py
  old: bool(case.node) and not is_gone and
  new: bool(case.node) and
- file: raftlab/diagnose/chains.py
  old: current[key][-1].end_us
  new: current[key][0].end_us
- file: raftlab/diagnose/answer.py
  old: in ("broken-rule", "two-leaders")
  new: == "broken-rule"
- file: raftlab/diagnose/answer.py
  old: history.last("error", start_us=leader.at_us)
  new: history.last("error")
- file: raftlab/diagnose/answer.py
  old: self._time(cases[0].start_us)
  new: self._time(case.start_us)
- file: raftlab/diagnose/history.py
  old: += not won_pre_vote
  new: += 1
- file: raftlab/diagnose/history.py
  old: min(gone.get(sign.peer, EVER), gone.get(sign.node, EVER))
  new: gone.get(sign.peer, EVER)
- file: raftlab/diagnose/signs.py
  old: in it.nodes if name not in it.learners]
  new: in it.nodes]
- file: raftlab/diagnose/case.py
  old: 2 * count > len
  new: 2 * count >= len
