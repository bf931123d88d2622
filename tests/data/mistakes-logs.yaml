# Small mistakes in the readers of log files and in the diagnosis, for `python -m tests.mistakes THIS_FILE`.
- file: raftlab/importers/formats/hashicorp-raft.yaml
  old: 'with: {granted: ''false'', pre: ''true''}'
  new: 'with: {granted: ''false''}'
  why: A refused pre-vote counts as a refused real vote.
- file: raftlab/importers/formats/hashicorp-raft.yaml
  old: (?<from_index>\d+) to[= ](?<last_index>\d+)
  new: (?<last_index>\d+) to[= ](?<from_index>\d+)
  why: The two ends of the removed entries are swapped.
- file: raftlab/importers/formats/kafka-kraft.yaml
  old: (?:WARN|ERROR|FATAL)
  new: (?:WARN|ERROR)
  why: A fatal error from outside Raft is lost.
- file: raftlab/importers/formats/rabbitmq-ra.yaml
  old: 'with: {reason: voted, term'
  new: 'with: {reason: log, term'
  why: A refusal has the wrong reason.
- file: raftlab/importers/formats/dragonboat.yaml
  old: (?:Replicate|InstallSnapshot|Heartbeat|
  new: (?:Replicate|InstallSnapshot|
  why: A heartbeat of a higher term doesn't show the new leader.
- file: raftlab/importers/formats/raft-rs.yaml
  old: Msg(?:Append|Heartbeat|Snapshot)\b
  new: Msg(?:Append|Heartbeat|Snapshot)
  why: The sender of an answer counts as the new leader.
- file: raftlab/importers/patterns/pairing.py
  old: alone = len(sent) == len(arrived) == 1
  new: alone = len(arrived) == 1
  why: An arrival is paired with a message that was sent later.
- file: raftlab/importers/patterns/events.py
  old: 'if term is None or fields.get("pre"):'
  new: 'if term is None:'
  why: A pre-vote waits for the real election.
- file: raftlab/importers/patterns/fields.py
  old: 'if ends[:2] < ends[2:]:'
  new: 'if ends[:2] <= ends[2:]:'
  why: An equal log counts as older.
- file: raftlab/importers/patterns/lines.py
  old: for line in reversed(self.lines) if line.stamp
  new: for line in self.lines if line.stamp
  why: A first line without a time gets the last time of its file.
- file: raftlab/importers/patterns/lines.py
  old: moment if moment.tzinfo else moment.replace(tzinfo=UTC)
  new: moment.replace(tzinfo=UTC)
  why: A format with %z ignores the zone.
- file: raftlab/importers/stamps.py
  old: (zone or "Z")
  new: (zone[:-2].rstrip(":") or "Z")
  why: Times from India are wrong by half an hour.
- file: raftlab/importers/source.py
  old: _hidden(found.relative_to(path))
  new: _hidden(found)
  why: The folder ../logs seems to have no files.
- file: raftlab/importers/source.py
  old: files = sorted(segments[folder])
  new: files = segments[folder]
  why: The files of a WAL are read in the order in which they were named.
- file: raftlab/importers/pasted.py
  old: falls >= 2 and falls > 2 * rises
  new: falls >= 2
  why: A log file with two small steps back in time is read backwards.
- file: raftlab/importers/etcd/log/dates.py
  old: return year - turns[place] - (
  new: return year - (
  why: A log file that passes New Year is a year late.
- file: raftlab/importers/etcd/clocks.py
  old: max(there
  new: min(there
  why: A log file in whole seconds seems to have a wrong clock.
- file: raftlab/importers/clocks.py
  old: -_near(edge, -offsets[edge.b])
  new: -_near(edge, offsets[edge.b])
  why: A clock that is known only through another wrong clock gets a wrong correction.
- file: raftlab/importers/etcd/rotation.py
  old: before.facts[-1].at_us - slack_us
  new: before.facts[-1].at_us + slack_us
  why: Rotated files without a pause between them are not joined.
- file: raftlab/importers/etcd/votes.py
  old: ', transfer=member.handed_over)'
  new: )
  why: A request after a handover looks like a normal one.
- file: raftlab/importers/etcd/votes.py
  old: if int(asked) < int(term)
  new: if int(asked) <= int(term)
  why: A refused pre-vote gets a reason that no line shows.
- file: raftlab/importers/etcd/log/zap.py
  old: in ("fatal", "panic")
  new: in ("fatal",)
  why: A panic is lost.
- file: raftlab/importers/etcd/log/server_texts.py
  old: '(remote-peer-id: {0}, clock-drift: {1})'
  new: '(remote-peer-id: {1}, clock-drift: {0})'
  why: Node and time are swapped.
- file: raftlab/importers/etcd/status/reader.py
  old: at_us - took_us // 2
  new: at_us - took_us
  why: A poll has the time of its question.
- file: raftlab/importers/etcd/wal/frames.py
  old: 'if looks_torn and not self.unread:'
  new: 'if looks_torn:'
  why: Damage in the middle of a WAL is called normal.
- file: raftlab/importers/etcd/wire/joining.py
  old: if getattr(it, end) is None and _fits(line, it)
  new: if _fits(line, it)
  why: Two lines take the same captured message.
- file: raftlab/importers/etcd/replication.py
  old: int(old[2]), int(old[1])
  new: int(old[1]), int(old[2])
  why: Match index and next index of old etcd are swapped.
- file: raftlab/importers/etcd/replication.py
  old: min(index, int(hint) + 1)
  new: min(index, int(hint))
  why: The hint of etcd 3.4 is too small by one.
- file: raftlab/diagnose/conditions.py
  old: (len(case.voters) + 1) // 2]
  new: len(case.voters) // 2]
  why: The majority is back one node too late.
- file: raftlab/diagnose/conditions.py
  old: ' or "dial tcp" in error:'
  new: ':'
  why: A machine that is cut off is called paused.
- file: raftlab/diagnose/conditions.py
  old: case.is_majority(len(answered) + 1)
  new: case.is_majority(len(answered))
  why: The candidate doesn't count itself.
- file: raftlab/diagnose/signs.py
  old: (h|ms|m|µs|s)
  new: (h|m|ms|µs|s)
  why: Milliseconds are read as minutes.
- file: raftlab/diagnose/answer.py
  old: self._time(cases[0].start_us)
  new: self._time(case.start_us)
  why: The longest case is called the first.
- file: raftlab/diagnose/answer.py
  old: sign.position + 2)
  new: sign.position + 1)
  why: A step names the wrong line of a trace.
- file: raftlab/diagnose/answer.py
  old: if re.fullmatch(r"[\w./:@-]+"
  new: if re.match(r"[\w./:@-]+"
  why: Shell code from a log file gets into a command.
- file: raftlab/diagnose/history.py
  old: += not won_pre_vote
  new: += 1
  why: A pre-vote and its election count as two tries.
- file: raftlab/diagnose/history.py
  old: together[-1] if together and all(
  new: together[0] if together and all(
  why: A shutdown begins with its last signal.
- file: raftlab/diagnose/case.py
  old: 2 * count > len
  new: 2 * count >= len
  why: Half of the voters are a majority.
- file: raftlab/diagnose/chains.py
  old: current[key][-1].end_us
  new: current[key][0].end_us
  why: Long trouble is cut into one case for each minute.
- file: raftlab/diagnose/rendering.py
  old: for file in {it.file for it in finding.steps}
  new: for file in [it.file for it in finding.steps]
  why: A file with two steps is shown with its whole path.
