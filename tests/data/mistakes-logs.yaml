# Small mistakes in the readers of log files and in the diagnosis, for `python -m tests.mistakes THIS_FILE`.
- file: raftlab/importers/clocks.py
  old: a, b, -back[0], most
  new: a, b, back[0], most
- file: raftlab/importers/etcd/cluster.py
  old: (member.end != (term, index) or not member.tail_known)
  new: member.end != (term, index)
- file: raftlab/importers/etcd/log/envelopes.py
  old: Wrapping(key, stamp or wrapping.stamp, depth + 1)
  new: Wrapping(key, stamp, depth + 1)
- file: raftlab/importers/etcd/log/file_facts.py
  old: (not runs or runs[-1] != fact.node)
  new: fact.node not in runs
- file: raftlab/importers/etcd/log/shapes.py
  old: or QUOTED_ZAP_MATTERS.search(line, begin)
  new: or ZAP_MATTERS.search(line, begin)
- file: raftlab/importers/etcd/log/zap.py
  old: in ("fatal", "panic") or text
  new: == "fatal" or text
- file: raftlab/importers/etcd/ndjson/events.py
  old: 'if len(log) >= last:'
  new: 'if len(log) > last:'
- file: raftlab/importers/etcd/ndjson/reader.py
  old: max(before.at_us, after.at_us)
  new: min(before.at_us, after.at_us)
- file: raftlab/importers/etcd/raft_lines.py
  old: ("unknown", "", ()) if len(words) > 1 and _HEX
  new: ("unknown", "", ()) if len(words) > 1 or _HEX
- file: raftlab/importers/etcd/replication.py
  old: member.handed_over = True
  new: member.handed_over = False
- file: raftlab/importers/etcd/rotation.py
  old: 'if len(by_node[stream.node]) > 1:'
  new: 'if len(by_node[stream.node]) > 2:'
- file: raftlab/importers/etcd/status/events.py
  old: 'if state.role is not LEADER or state.current_term != status.term:'
  new: 'if state.role is not LEADER:'
- file: raftlab/importers/etcd/trace.py
  old: while first and ordered[first - 1].form == "config"
  new: if first and ordered[first - 1].form == "config"
- file: raftlab/importers/etcd/wal/events.py
  old: payload.state.term >= (member.term or 0)
  new: payload.state.term > (member.term or 0)
- file: raftlab/importers/etcd/wal/frames.py
  old: 'if len(frame) < length + padding:'
  new: 'if len(frame) < length:'
- file: raftlab/importers/etcd/wal/placing.py
  old: 'SnapshotMark) or payload.installed:'
  new: 'SnapshotMark) or not payload.installed:'
- file: raftlab/importers/etcd/wal/records.py
  old: self.facts[-1].payload.notes +=
  new: self.facts[0].payload.notes +=
- file: raftlab/importers/etcd/wal/requests.py
  old: Member(parts[3], name)
  new: Member(parts[2], name)
- file: raftlab/importers/etcd/wire/events.py
  old: "if seen.type in WITHOUT_TERM or not seen.term:\n            return None"
  new: "if seen.type in WITHOUT_TERM and not seen.term:\n            return None"
- file: raftlab/importers/etcd/wire/joining.py
  old: min(first, key=
  new: max(first, key=
- file: raftlab/importers/etcd/wire/replication.py
  old: 'if state.current_term == wire.term and state.commit_index is not UNKNOWN:'
  new: 'if state.commit_index is not UNKNOWN:'
- file: raftlab/importers/etcd/wire/roles.py
  old: '"voted" if not pre and vote'
  new: '"voted" if vote'
- file: raftlab/importers/imported.py
  old: max(0, len(self.events) - 1)
  new: len(self.events)
- file: raftlab/importers/pasted.py
  old: head.startswith(b"\0") or b
  new: b
- file: raftlab/importers/patterns/events.py
  old: if field != "leader" or not names_leader
  new: if field != "leader"
- file: raftlab/importers/patterns/format_file.py
  old: not any(map(self.unless
  new: not all(map(self.unless
- file: raftlab/importers/patterns/lines.py
  old: trouble = trouble or pattern
  new: trouble = pattern
- file: raftlab/importers/regexes.py
  old: main_thread() or not hasattr
  new: main_thread() and not hasattr
- file: raftlab/importers/registry.py
  old: b"PK\x03\x04"
  new: b"PK\x04\x03"
- file: raftlab/importers/source.py
  old: tuple(segments) or (self.path,)
  new: tuple(segments[:1]) or (self.path,)
- file: raftlab/importers/stamps.py
  old: int(seconds + fraction.ljust(6, "0"))
  new: int(seconds + fraction.rjust(6, "0"))
- file: raftlab/diagnose/answer.py
  old: (case.kind, *case.nodes, case.values
  new: (case.kind, case.values
- file: raftlab/diagnose/answer.py
  old: for it in findings for step in it.steps)
  new: for it in findings for step in it.steps[:1])
- file: raftlab/diagnose/chains.py
  old: return fits and all(it.node != case.node for it in row)
  new: return fits and before.node != case.node
- file: raftlab/diagnose/conditions.py
  old: return own[1] != tried[1] and
  new: return own[0] != tried[1] and
- file: raftlab/diagnose/conditions.py
  old: 'if asks and not case.history.period("down", case.node, asks.at_us):'
  new: 'if asks:'
- file: raftlab/diagnose/conditions.py
  old: plain[0].at_us, plain[-1].at_us
  new: plain[0].at_us, plain[0].at_us
- file: raftlab/diagnose/history.py
  old: else term <= before.values
  new: else term < before.values
- file: raftlab/diagnose/own_raft.py
  old: if timeline.header.unit == "clock" and (unrest
  new: if (unrest
- file: raftlab/diagnose/rendering.py
  old: '{_escaped(it.text)} (`'
  new: '{it.text} (`'
