# Small mistakes in the readers of log files and in the diagnosis, for `python -m tests.mistakes THIS_FILE`.
- file: raftlab/diagnose/conditions.py
  old: "since.at_us if since else -EVER, sign.at_us)\n    roles = [it for it in lines if it.position < sign.position and it.name\
    \ in _ROLES]"
  new: "since.at_us if since else -EVER, sign.at_us)\n    roles = [it for it in lines if it.name in _ROLES]"
- file: raftlab/diagnose/conditions.py
  old: back = max((ends[link]
  new: back = min((ends[link]
- file: raftlab/diagnose/conditions.py
  old: 're.search("tls: |x509: ",'
  new: 're.match("tls: |x509: ",'
- file: raftlab/diagnose/answer.py
  old: first at {self._time(cases[0].start_us)}
  new: first at {self._time(case.start_us)}
- file: raftlab/diagnose/answer.py
  old: history.last("error", start_us=leader.at_us)
  new: history.last("error")
- file: raftlab/diagnose/chains.py
  old: current[key][-1].end_us + _MINUTE
  new: current[key][0].end_us + _MINUTE
- file: raftlab/diagnose/history.py
  old: 'elif sign.name in ("ended", "signal", "removed"):'
  new: 'elif sign.name in ("ended", "removed"):'
- file: raftlab/diagnose/signs.py
  old: '[name for name in it.nodes if name not in it.learners]'
  new: list(it.nodes)
- file: raftlab/diagnose/playbook/etcd.yaml
  old: ID mismatch got {peer} want {owner}
  new: ID mismatch got {owner} want {peer}
- file: raftlab/diagnose/case.py
  old: worst = max(signs
  new: worst = min(signs
- file: raftlab/importers/source.py
  old: files = sorted(segments[folder])
  new: files = segments[folder]
- file: raftlab/importers/source.py
  old: _hidden(found.relative_to(path))
  new: _hidden(found)
- file: raftlab/importers/pasted.py
  old: later[-1] if later else first[0]
  new: first[0]
- file: raftlab/importers/known_node.py
  old: for field in ("term", "vote") if field
  new: for field in ("term",) if field
- file: raftlab/importers/clocks.py
  old: -_near(edge, -offsets[edge.b])
  new: -_near(edge, offsets[edge.b])
- file: raftlab/importers/registry.py
  old: report.skipped.get(INCOMPLETE, 0)) > 1
  new: report.skipped.get(INCOMPLETE, 0)) > 0
- file: raftlab/importers/shiviz.py
  old: .replace("\r\n", "\n")
  new: ''
- file: raftlab/importers/formats/hashicorp-raft.yaml
  old: 'with: {granted: ''false'', pre: ''true''}'
  new: 'with: {granted: ''false''}'
- file: raftlab/importers/formats/hashicorp-raft.yaml
  old: (?:id|address)=(?<target>
  new: address=(?<target>
- file: raftlab/importers/patterns/events.py
  old: (e.VoteGranted, fields["voter"], line.node, term)
  new: (e.VoteGranted, line.node, fields["voter"], term)
- file: raftlab/importers/patterns/events.py
  old: arrives=event.partner is not None
  new: arrives=True
- file: raftlab/importers/patterns/lines.py
  old: for line in reversed(self.lines) if line.stamp
  new: for line in self.lines if line.stamp
- file: raftlab/importers/patterns/lines.py
  old: (moment if moment.tzinfo else moment.replace(tzinfo=UTC))
  new: moment.replace(tzinfo=UTC)
- file: raftlab/importers/etcd/cluster.py
  old: 'if kind is e.VoteGranted and not fields.get("pre"):'
  new: 'if kind is e.VoteGranted:'
- file: raftlab/importers/etcd/votes.py
  old: (int(its_log_term), int(its_index)) < (int(log_term), int(index))
  new: (its_log_term, its_index) < (log_term, index)
- file: raftlab/importers/etcd/rotation.py
  old: before.facts[-1].at_us - slack_us
  new: before.facts[-1].at_us + slack_us
- file: raftlab/importers/etcd/pairing.py
  old: return "MsgTimeoutNow", args[1], fact.node
  new: return "MsgTimeoutNow", args[0], fact.node
- file: raftlab/importers/etcd/log/envelopes.py
  old: Wrapping(key, stamp or wrapping.stamp, depth + 1)
  new: Wrapping(key, wrapping.stamp or stamp or b"", depth + 1)
- file: raftlab/importers/etcd/log/file_facts.py
  old: dict(self.fine) if whole
  new: self.fine if whole
- file: raftlab/importers/etcd/log/file_facts.py
  old: _give(gap[:started], before)
  new: _give(gap[:started], fact.node)
- file: raftlab/importers/etcd/log/dates.py
  old: (found[7] or "")[:6].ljust(6, "0")
  new: (found[7] or "")[:6].rjust(6, "0")
- file: raftlab/importers/etcd/status/events.py
  old: observer.silent.pop(member.id, None)
  new: observer.silent.get(member.id)
- file: raftlab/importers/etcd/ndjson/events.py
  old: 'if line.msg is not None and line.msg.reject:'
  new: 'if line.msg is None or line.msg.reject:'
- file: raftlab/importers/etcd/wal/placing.py
  old: step = 2 * payload.commit + 1
  new: step = 2 * payload.commit - 1
- file: raftlab/importers/etcd/wal/records.py
  old: "\n                self._changes.pop(old, None)"
  new: ''
- file: raftlab/importers/etcd/wal/records.py
  old: Config(voters, outgoing, learners, following,
  new: Config(voters, learners, outgoing, following,
- file: raftlab/importers/etcd/wal/requests.py
  old: ("==", ">", "<", "!=")
  new: ("==", "<", ">", "!=")
- file: raftlab/importers/etcd/wire/replication.py
  old: commit = min(wire.commit, wire.last)
  new: commit = wire.commit
- file: raftlab/importers/etcd/wire/joining.py
  old: (elected if wire.type in BY_LEADER else reached)
  new: reached
- file: raftlab/importers/etcd/wire/roles.py
  old: '"voted" if not pre and vote not in'
  new: '"voted" if vote not in'
