# Small mistakes in the readers of log files and in the diagnosis, for `python -m tests.mistakes THIS_FILE`.
- file: raftlab/importers/clocks.py
  old: return self.most if self.most < 0 else self.least
  new: return self.most if self.most > 0 else self.least
- file: raftlab/importers/clocks.py
  old: -_near(edge, -offsets[edge.b])
  new: -_near(edge, offsets[edge.b])
- file: raftlab/importers/known_node.py
  old: self._counted_itself, self._last_yes = False, None
  new: self._last_yes = None
- file: raftlab/importers/known_node.py
  old: 'if index > self.known.get("commit", 0):'
  new: 'if index >= self.known.get("commit", 0):'
- file: raftlab/importers/known_node.py
  old: for field in ("term", "vote") if
  new: for field in ("term",) if
- file: raftlab/importers/pasted.py
  old: falls >= 2 and falls > 2 * rises
  new: falls >= 2
- file: raftlab/importers/pasted.py
  old: stamps[-1].span() if stamps
  new: stamps[0].span() if stamps
- file: raftlab/importers/stamps.py
  old: MONTHS.index(stamp[:3]) + 1:02
  new: MONTHS.index(stamp[:3]):02
- file: raftlab/importers/text_log.py
  old: 'line.shows: line for line in reversed(lines)'
  new: 'line.shows: line for line in lines'
- file: raftlab/importers/text_log.py
  old: return max((need.position
  new: return min((need.position
- file: raftlab/importers/weave.py
  old: number = min(circle
  new: number = max(circle
- file: raftlab/importers/patterns/pairing.py
  old: ' + slack_us and not alone:'
  new: ' + slack_us:'
- file: raftlab/importers/patterns/fields.py
  old: 'if ends[:2] < ends[2:]:'
  new: 'if ends[:2] <= ends[2:]:'
- file: raftlab/importers/patterns/fields.py
  old: 'if text.lower() not in _NOBODY:'
  new: 'if text not in _NOBODY:'
- file: raftlab/files/walking.py
  old: (it for it in entries if not it.name.startswith("."))
  new: entries
- file: raftlab/importers/folders.py
  old: sorted(segments.pop(path.parent, ()))
  new: segments.pop(path.parent, ())
- file: raftlab/importers/etcd/pairing.py
  old: fits and in_time and int(request.term)
  new: fits and int(request.term)
- file: raftlab/importers/etcd/pairing.py
  old: refusal.leader, refusal.prev_log_index)
  new: refusal.leader, refusal.prev_log_term)
- file: raftlab/importers/etcd/replication.py
  old: member.last_index = index - 1
  new: member.last_index = index
- file: raftlab/importers/etcd/replication.py
  old: int(old[2]), int(old[1])
  new: int(old[1]), int(old[2])
- file: raftlab/importers/etcd/replication.py
  old: 'if index <= member.snapshot:'
  new: 'if index < member.snapshot:'
- file: raftlab/importers/etcd/rotation.py
  old: before.facts[-1].at_us - slack_us
  new: before.facts[-1].at_us + slack_us
- file: raftlab/importers/etcd/votes.py
  old: ', transfer=member.got_timeout_now)'
  new: )
- file: raftlab/importers/etcd/votes.py
  old: 'if line.own_vote in ("0", line.candidate) else'
  new: 'if line.own_vote == line.candidate else'
- file: raftlab/importers/etcd/names.py
  old: if cluster and cluster != "0" and
  new: if cluster and
- file: raftlab/importers/etcd/names.py
  old: learners_next, config.auto_leave)
  new: learners_next)
- file: raftlab/importers/etcd/clocks.py
  old: if key.detail and len(sent)
  new: if len(sent)
- file: raftlab/importers/etcd/clocks.py
  old: raft.term >= term)
  new: raft.term > term)
- file: raftlab/diagnose/changes.py
  old: set(new.voters) - old.members
  new: set(new.voters) - set(old.voters)
- file: raftlab/diagnose/changes.py
  old: 'key=lambda it: -it.sign.at_us'
  new: 'key=lambda it: it.sign.at_us'
- file: raftlab/diagnose/ending/state.py
  old: voters.difference(down, searching)
  new: voters.difference(down)
- file: raftlab/diagnose/ending/state.py
  old: for it in history.files} - history.gone())
  new: for it in history.files})
- file: raftlab/diagnose/periods/elections.py
  old: 'if sign.peer != sign.node and not won_pre_vote:'
  new: 'if sign.peer != sign.node:'
- file: raftlab/diagnose/periods/cuts.py
  old: '{(node, it), (it, node)}'
  new: '{(node, it)}'
- file: raftlab/diagnose/signs.py
  old: 'None if it.pre else Sign("voted"'
  new: 'Sign("voted"'
- file: raftlab/diagnose/signs.py
  old: event.term <= 1 and event.applied > 0
  new: event.applied > 0
- file: raftlab/diagnose/inference/elections.py
  old: search.tries += 0 if won_pre_vote else 1
  new: search.tries += 1
- file: raftlab/diagnose/history.py
  old: if it and not self.first("down", it.node, it.at_us)]
  new: if it]
- file: raftlab/diagnose/conditions/separate_clusters.py
  old: case.lost_data.restored = all(
  new: case.lost_data.restored = any(
- file: raftlab/diagnose/conditions/lost_data.py
  old: 'new.node in case.nodes and len(case.nodes) >= case.majority and'
  new: 'new.node in case.nodes and'
