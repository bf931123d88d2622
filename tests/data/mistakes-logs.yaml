# Small mistakes in the readers of log files and in the diagnosis, for `python -m tests.mistakes THIS_FILE`.
- file: raftlab/diagnose/case.py
  old: return bool((asked and asked.peer == new.node) or (election and election.values.get("planned")))
  new: return bool(asked or (election and election.values.get("planned")))
- file: raftlab/diagnose/chains.py
  old: return [_as_one(row) if len(row) > 1 else row[0] for row in rows]
  new: return [_as_one(row) if len(row) > 2 else row[0] for row in rows]
- file: raftlab/diagnose/chains.py
  old: return is_same and (len(row) > 1 or case.node != before.node)
  new: return (len(row) > 1 or case.node != before.node)
- file: raftlab/diagnose/chains.py
  old: near = [it for it in near if it.end_us + _MINUTE > sign.start_us]
  new: near = [it for it in near if it.end_us > sign.start_us]
- file: raftlab/diagnose/chains.py
  old: is_about = node in cause.nodes or (sign.name == "unreachable" and sign.node in cause.nodes)
  new: is_about = node in cause.nodes
- file: raftlab/diagnose/conditions.py
  old: case.voters = history.voters(at_us=case.start_us - 1) or history.voters()
  new: case.voters = history.voters(at_us=case.start_us - 1)
- file: raftlab/diagnose/conditions.py
  old: return case.end_us - case.start_us > SECOND and not lines
  new: return case.end_us - case.start_us > SECOND
- file: raftlab/diagnose/conditions.py
  old: 'if not (downs and gave_up) or 2 * len(downs) != len(rest) or history.period("down", case.node, case.start_us):'
  new: 'if not (downs and gave_up) or 2 * len(downs) != len(rest):'
- file: raftlab/diagnose/conditions.py
  old: 'if (is_won or not sign.values.get("answer", True)) and not keeps_losing:'
  new: 'if (is_won or not sign.values.get("answer", True)):'
- file: raftlab/diagnose/conditions.py
  old: 'if back and back.peer == name and back.values.get("term") == (leader or last).values.get("term"):'
  new: 'if back and back.values.get("term") == (leader or last).values.get("term"):'
- file: raftlab/diagnose/conditions.py
  old: 'return start is history.first("line", case.node) and not start.values.get("term")  # a new node'
  new: 'return start is history.first("line", case.node)  # a new node'
- file: raftlab/diagnose/ending.py
  old: too_few = bool(voters) and 2 * len(voters.difference(down, searching)) <= len(voters)
  new: too_few = bool(voters) and 2 * len(voters.difference(down, searching)) < len(voters)
- file: raftlab/diagnose/history.py
  old: self.files = sorted({it.node for it in signs if it.node and it.name not in _NO_PROOF_OF_LIFE})
  new: self.files = sorted({it.node for it in signs if it.node})
- file: raftlab/diagnose/own_raft.py
  old: 'if timeline.header.unit == "clock" and (unrest := timers.find_unrest(timeline.events(0, len(timeline)))):'
  new: 'if timeline.header.unit == "clock" and (unrest := timers.find_unrest(timeline.events(0, len(timeline) // 2))):'
- file: raftlab/diagnose/signs.py
  old: return Sign(name, position, event.node or "", event.at_us, event.at_us - took_us, event.at_us, known)
  new: return Sign(name, position, event.node or "", event.at_us, event.at_us + took_us, event.at_us, known)
- file: raftlab/importers/etcd/log/dates.py
  old: micros = int((found[7] or "")[:6].ljust(6, "0"))
  new: micros = int((found[7] or "")[:6].rjust(6, "0"))
- file: raftlab/importers/etcd/log/dates.py
  old: return year - turns[-1] - (stamps[-1][1].in_year(year) > modified_us + 86_400_000_000)
  new: return year - (stamps[-1][1].in_year(year) > modified_us + 86_400_000_000)
- file: raftlab/importers/etcd/ndjson/events.py
  old: 'if 0 < entry.index <= len(self.log) and not self.has_gap and self.log[entry.index - 1].term != entry.term:'
  new: 'if 0 < entry.index < len(self.log) and not self.has_gap and self.log[entry.index - 1].term != entry.term:'
- file: raftlab/importers/etcd/pairing.py
  old: latest = bisect_right(sendings, arrival.at_us + SLACK_US, key=attrgetter("at_us")) - 1
  new: latest = bisect_right(sendings, arrival.at_us, key=attrgetter("at_us")) - 1
- file: raftlab/importers/etcd/replication.py
  old: e.SnapshotInstalled, cause, index=index, term=term
  new: e.SnapshotInstalled, cause, index=term, term=index
- file: raftlab/importers/etcd/roles.py
  old: 'if member.term is not None and term > member.term and starts:'
  new: 'if member.term is not None and term > member.term:'
- file: raftlab/importers/etcd/roles.py
  old: 'if previous is not None and previous.form == "tally" and _is_lost(member, previous):'
  new: 'if previous is not None and previous.form == "tally":'
- file: raftlab/importers/etcd/status/events.py
  old: return now > status.term or (state.role is not UNKNOWN and _rank(role) < _rank(state.role))
  new: return now > status.term or (state.role is not UNKNOWN and _rank(role) <= _rank(state.role))
- file: raftlab/importers/etcd/status/events.py
  old: 'if said is not None and (known is UNKNOWN or said > known):'
  new: 'if said is not None and (known is UNKNOWN or said != known):'
- file: raftlab/importers/etcd/wal/events.py
  old: 'if builder.observer is not None and builder.observer.state(member).log.entry(entry.index) == entry:'
  new: 'if builder.observer is not None and builder.observer.state(member).log.entry(entry.index) is not None:'
- file: raftlab/importers/etcd/wal/placing.py
  old: now_us = max(now_us, self.lines[place].at_us)
  new: now_us = self.lines[place].at_us
- file: raftlab/importers/etcd/wal/placing.py
  old: step = 2 * payload.index + 1
  new: step = 2 * payload.index - 1
- file: raftlab/importers/etcd/wal/proto.py
  old: 'while at < len(value):'
  new: 'while at < len(value) - 1:'
- file: raftlab/importers/etcd/wal/records.py
  old: 'if index <= self._commit and self._terms.get(index, term) != term:'
  new: 'if index < self._commit and self._terms.get(index, term) != term:'
- file: raftlab/importers/etcd/wal/records.py
  old: 'if state.term < self._ahead.entry.term:'
  new: 'if state.term <= self._ahead.entry.term:'
- file: raftlab/importers/etcd/wal/records.py
  old: same = (state, commit) == (self._state, self._commit) and self._state_known
  new: same = (state, commit) == (self._state, self._commit)
- file: raftlab/importers/etcd/wire/joining.py
  old: 'if key[0] in _ONCE_A_TERM and len(passing) == 1:'
  new: 'if key[0] in _ONCE_A_TERM and len(passing) >= 1:'
- file: raftlab/importers/etcd/wire/replication.py
  old: 'if self.observer.state(member).commit_index is not UNKNOWN or (held_there and held_there.term == wire.term):'
  new: 'if self.observer.state(member).commit_index is not UNKNOWN or (held_there):'
- file: raftlab/importers/etcd/wire/replication.py
  old: 'elif index > known:'
  new: 'elif index >= known:'
- file: raftlab/importers/etcd/wire/roles.py
  old: reason = "voted" if not pre and vote not in (UNKNOWN, None, to.name) else "unknown"
  new: reason = "voted" if vote not in (UNKNOWN, None, to.name) else "unknown"
- file: raftlab/importers/patterns/events.py
  old: return self.format.knows if not proof or any(proof.search(line.text) for line in self.log.lines) else ()
  new: return self.format.knows if not proof or all(proof.search(line.text) for line in self.log.lines) else ()
- file: raftlab/importers/patterns/lines.py
  old: 'if found and format_.patterns_have_places:'
  new: 'if format_.patterns_have_places:'
- file: raftlab/importers/patterns/lines.py
  old: 'if not STAMP.match(str(time)) and (at_us := micros(time)):'
  new: 'if (at_us := micros(time)):'
- file: raftlab/importers/registry.py
  old: 'if (more := len(unread) - 5) > 0:'
  new: 'if (more := len(unread) - 5) >= 0:'
- file: raftlab/importers/source.py
  old: 'while len(head) < HEAD_BYTES and (piece := file.read1(HEAD_BYTES - len(head))):  # type: ignore[attr-defined]'
  new: 'if len(head) < HEAD_BYTES and (piece := file.read1(HEAD_BYTES - len(head))):  # type: ignore[attr-defined]'
- file: raftlab/diagnose/chains.py
  old: gap_us = case.start_us - before.end_us
  new: gap_us = case.start_us - before.start_us
- file: raftlab/diagnose/conditions.py
  old: case.values["quiet"] = sorted(it for it in present if not history.period("down", it, case.end_us))
  new: case.values["quiet"] = sorted(it for it in present if not history.period("down", it, case.start_us))
- file: raftlab/diagnose/conditions.py
  old: 'needed = min(downs, key=lambda it: it.end_us)'
  new: 'needed = max(downs, key=lambda it: it.end_us)'
- file: raftlab/diagnose/conditions.py
  old: search = history.period("search", case.node, sign.at_us, 3 * SECOND)
  new: search = history.period("search", case.node, sign.at_us)
- file: raftlab/diagnose/playbook/__init__.py
  old: own, general = (_system(file) for file in (name, "general"))
  new: own, general = (_system(file) for file in (name, name))
- file: raftlab/importers/etcd/clocks.py
  old: 'if fact.form == "poll" and fact.payload.raft is not None:'
  new: 'if fact.form == "poll":'
- file: raftlab/importers/etcd/log/envelopes.py
  old: 'if inner is None:'
  new: 'if inner is None and not self._keys:'
- file: raftlab/importers/etcd/log/envelopes.py
  old: "found = _docker(line)\n    except (msgspec.DecodeError, UnicodeDecodeError, RecursionError):\n        return None"
  new: "found = _docker(line)\n    except (msgspec.DecodeError, UnicodeDecodeError, RecursionError):\n        return line, wrapping"
- file: raftlab/importers/etcd/log/file_facts.py
  old: 'if "" in by_node and len(by_node) > 1:'
  new: 'if "" in by_node and len(by_node) > 2:'
- file: raftlab/importers/etcd/log/file_facts.py
  old: runs = _runs(facts)
  new: runs = _runs(facts)[:1]
- file: raftlab/importers/etcd/log/shapes.py
  old: return line[-2:] == b"}\n" and _TROUBLE.match(line, begin) is None
  new: return _TROUBLE.match(line, begin) is None
- file: raftlab/importers/etcd/log/text.py
  old: return _capnslog(facts, number, line, head, wrapping)
  new: return _capnslog(facts, number + 1, line, head, wrapping)
- file: raftlab/importers/etcd/log/text.py
  old: 'if wrapping.stamp:'
  new: 'if False:'
- file: raftlab/importers/etcd/log/text.py
  old: found = form_of(text)
  new: found = form_of(text[:120])
- file: raftlab/importers/etcd/log/zap.py
  old: return say(form, args, node)
  new: return say(form, args)
- file: raftlab/importers/etcd/log/zap.py
  old: return say("note", (_with_fields(text, say.fields),))
  new: return say("note", (text,))
- file: raftlab/importers/etcd/ndjson/events.py
  old: state = line.state
  new: state = type(line.state)(term=line.state.term, vote=line.state.vote, commit=0)
- file: raftlab/importers/etcd/ndjson/reader.py
  old: trace.emit(NodeCrashed, line.node)
  new: pass
- file: raftlab/importers/etcd/roles.py
  old: member.progress.clear()
  new: pass
- file: raftlab/importers/etcd/rotation.py
  old: before.resolution_us = max(before.resolution_us, part.resolution_us)
  new: before.resolution_us = min(before.resolution_us, part.resolution_us)
- file: raftlab/importers/etcd/status/events.py
  old: "news[field] = said\n    if news:\n        member.emit(e.NodeObserved, **news)"
  new: "news[field] = said\n    if news:\n        member.emit(e.NodeObserved, **dict([news.popitem()]))"
- file: raftlab/importers/etcd/votes.py
  old: pre = kind_of_request(kind) == "MsgPreVote"
  new: pre = kind_of_request(kind) != "MsgPreVote"
- file: raftlab/importers/etcd/wal/frames.py
  old: before, self._name, self._offset = sequence, path.name, 0
  new: before, self._name, self._offset = sequence, path.name, self._offset
- file: raftlab/importers/etcd/wal/placing.py
  old: 'if not wals:'
  new: 'if len(wals) < 2:'
- file: raftlab/importers/etcd/wal/proto.py
  old: 'if not number:'
  new: 'if not key:'
- file: raftlab/importers/etcd/wal/requests.py
  old: text = value.decode("utf-8", "backslashreplace")
  new: text = value.decode("utf-8")
- file: raftlab/importers/etcd/wire/joining.py
  old: 'if line.form == "vote_sent":'
  new: 'if line.form == "vote_send":'
- file: raftlab/importers/etcd/wire/replication.py
  old: self.builder.lose_applied(member)
  new: pass
- file: raftlab/importers/etcd/wire/replication.py
  old: 'if (held is not None and held.term != term) or (log.last_index is not UNKNOWN and log.last_index < index):'
  new: 'if (held is not None and held.term != term) or (log.last_index is not UNKNOWN and log.last_index <= index):'
- file: raftlab/importers/etcd/wire/roles.py
  old: return member.emit(e.BecamePreCandidate, term=term)
  new: return member.emit(e.BecamePreCandidate, term=term + 1)
- file: raftlab/importers/etcd/wire/roles.py
  old: "if state.voted_for == to.name:\n        return None"
  new: "if state.voted_for == to.name:\n        pass"
- file: raftlab/importers/etcd/wire/roles.py
  old: 'if (member.id, term) not in observer.led:'
  new: 'if role is not LEADER:'
- file: raftlab/importers/imported.py
  old: self.events.append(ClusterCreated(self.now_us, None, None, None))
  new: self.events.append(ClusterCreated(self.now_us + 1, None, None, None))
- file: raftlab/importers/known_node.py
  old: 'elif self["role"] != FOLLOWER:'
  new: 'elif self["role"] == LEADER:'
- file: raftlab/importers/patterns/format_file.py
  old: 'if group not in pattern.groupindex:'
  new: 'if not pattern.groupindex:'
- file: raftlab/importers/patterns/lines.py
  old: 'if found["alias"] and found["alias"] not in aliases and found["name"]:'
  new: 'if found["alias"] and found["name"]:'
- file: raftlab/importers/printable.py
  old: return tuple(field.name for field in fields(kind) if field.type not in _NUMBERS)
  new: return tuple(field.name for field in fields(kind) if field.type is str)
- file: raftlab/importers/regexes.py
  old: 'if threading.current_thread() is not threading.main_thread() or not hasattr(signal, "setitimer"):'
  new: 'if not hasattr(signal, "setitimer"):'
- file: raftlab/importers/regexes.py
  old: return re.compile(re.sub(r"\(\?<(?=[A-Za-z_])", "(?P<", text), flags)
  new: return re.compile(re.sub(r"\(\?<", "(?P<", text), flags)
- file: raftlab/importers/source.py
  old: 'if not self._frame.eof:'
  new: 'if False:'
