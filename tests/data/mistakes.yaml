# Small mistakes that a tired programmer could make, for `python -m tests.mistakes`.
- file: raftlab/core/invariants/checker.py
  old: self._logs.cut(mirror, event.last_index + 1)
  new: self._logs.cut(mirror, event.last_index)
  why: A node with a slow disk crashes and loses the end of its log. The checker also forgets the last entry that survived. If the node wins the next election, a
    false Leader Completeness alarm follows; later its log counts as unknown and real violations are missed.
- file: raftlab/core/times.py
  old: 'if span_us < 1_000_000:'
  new: 'if span_us <= 1_000_000:'
  why: A span of exactly one second is shown as '1000 ms', not as '1.0 s'.
- file: raftlab/core/linearizability/check.py
  old: return operation.kind == WRITE and operation.complete is None and operation.value not in wanted
  new: return operation.kind == WRITE and operation.value not in wanted
  why: 'Confirmed writes whose value nobody read are left out, too. x=1 ok, x=2 ok, then a read returns 1: the stale read is reported as linearizable.'
- file: raftlab/core/invariants/commits.py
  old: self._nodes[event.node].match.pop(event.peer, None)
  new: self._nodes[event.peer].match.pop(event.peer, None)
  why: 'A leader removes n4 and adds it again in the same term: its match index starts at 0 again, and the checker gives a false Monotonic Match alarm.'
- file: raftlab/core/execution.py
  old: return Result("ok", total, (Change(add.key, total, found.lease if found is not None else None),))
  new: return Result("ok", total, (Change(add.key, total),))
  why: '`x=1 @L1`, then `add x 1`: the key loses its lease, so it survives when L1 ends.'
- file: raftlab/core/node_parts.py
  old: return Disk(self.term, self.vote, min(self.index, from_index - 1), pending)
  new: return Disk(self.term, self.vote, min(self.index, from_index), pending)
  why: 'A follower with a slow disk replaces a conflicting entry: the new entry counts as durable before any fsync, and the follower confirms it at once.'
- file: raftlab/core/invariants/elections.py
  old: 'if last_entry.term >= term:'
  new: 'if last_entry.term > term:'
  why: 'A node starts an election in a term from which it already has an entry (variant stand-without-raising-term): this break of Candidate Term isn''t reported.'
- file: raftlab/core/events/cluster.py
  old: node.clock_us, node.clock_set_us = node.clock(self.at_us), self.at_us
  new: "node.clock_rate_ppm = self.rate_ppm\n        node.clock_us, node.clock_set_us = node.clock(self.at_us), self.at_us"
  why: 'SetClock at 10 s from 1.0 to 0.8: the new rate counts for the past, too, so the node''s clock jumps back by 2 s. Leases, reads and CheckQuorum go wrong.'
- file: raftlab/core/model.py
  old: "twin.machine = self.machine.copy()\n        twin.waiting = self.waiting.copy()"
  new: twin.machine = self.machine.copy()
  why: Saved states share the table of waiting requests with the running cluster. After a fork in the past, a leader has forgotten a request that was answered later,
    and its client gets no answer.
- file: raftlab/core/operations.py
  old: 'if number is None or wanted is None:'
  new: 'if number is None and wanted is None:'
  why: '`if x<5 then y=1` while x is `abc`: None is compared with 5, so applying the entry raises a TypeError instead of comparing the texts.'
- file: raftlab/engine/rules.py
  old: 'messages.RequestVote: self.grant_vote,'
  new: 'messages.RequestVote: election.grant_vote,'
  why: 'The table of handlers ignores a replaced rule: the variant learner-refuses-vote has no effect.'
- file: raftlab/engine/durability.py
  old: return disk.index >= node.log.last_index and disk.term == node.current_term and disk.vote == node.voted_for
  new: return disk.index >= node.log.last_index and disk.term == node.current_term
  why: 'A voter refuses a candidate (its term is on disk then), and votes for another one in the same term: the vote is sent without an fsync. After a crash the node
    votes a second time.'
- file: raftlab/engine/proposals.py
  old: "if \"batch\" not in node.timers:\n            step.set_timer(\"batch\", parameters.batch_delay_us, \"send_out\")"
  new: step.set_timer("batch", parameters.batch_delay_us, "send_out")
  why: Each command starts the batch timer again. If commands come faster than batch-delay, the leader sends no batch; the entries wait for the next heartbeat.
- file: raftlab/engine/applying.py
  old: "if node.reads:\n        if node.role is LEADER:"
  new: "if node.reads and node.role is LEADER:\n        if node.role is LEADER:"
  why: A client reads at a follower that still has to apply entries up to the read index. After it has applied them, it doesn't answer.
- file: raftlab/engine/progress.py
  old: "if match_index < old.match_index:"
  new: "if match_index < 0:"
  why: 'After a refusal (state probe) a late confirmation of an older message arrives: the leader lowers matchIndex (Monotonic Match).'
- file: raftlab/engine/variants/elections.py
  old: return request.last_log_index >= step.node.commit_index
  new: return request.last_log_index > step.node.commit_index
  why: 'Variant vote-by-commit-index: in a new cluster, or when everything is committed, no candidate gets a vote, so the cluster has no leader.'
- file: raftlab/engine/leadership.py
  old: 'if reply.granted and step.rules.is_quorum(step, [name for name, yes in node.votes.items() if yes]):'
  new: 'if reply.granted and step.rules.is_quorum(step, node.votes):'
  why: 'Refused pre-votes count as well: with 5 nodes, one yes and one no are enough, and the node starts an election and raises the term.'
- file: raftlab/engine/membership.py
  old: append_config(step, Config(config.voters, (), (*config.learners, *config.learners_next)))
  new: append_config(step, Config(config.voters, (), config.learners))
  why: 'A joint change turns a voter into a learner: at the end of the joint configuration the node is no member any more.'
- file: raftlab/engine/snapshots.py
  old: config, _ = config_at(node, index)
  new: config = node.config
  why: A snapshot during an uncommitted membership change contains the new configuration. If that entry is deleted later, the node keeps a configuration that never
    existed.
- file: raftlab/engine/replication.py
  old: 'if node.config_index >= index:'
  new: 'if node.config_index > index:'
  why: 'The first deleted entry is itself the membership change of a replaced leader: the follower keeps using it.'
- file: raftlab/engine/election.py
  old: return [voter for voter in dict.fromkeys(config.voters + config.outgoing) if voter != name]
  new: return [voter for voter in config.voters if voter != name]
  why: In the joint configuration from n1,n2,n3 to n1,n4,n5 a candidate doesn't ask n2 and n3, so it never gets the old majority, and nobody leads.
- file: raftlab/sim/liveness.py
  old: return len(self._asked & self._done)
  new: return len(self._done)
  why: 'Writes from the first two thirds of the run count as well: a cluster that does nothing in the end counts as alive.'
- file: raftlab/sim/commands.py
  old: was_paused = node.status is PAUSED
  new: was_paused = False
  why: 'A paused node crashes: the messages that waited for it are never dropped. They stay on their way, and can reach the node long after its restart.'
- file: raftlab/sim/failing.py
  old: if it.at_us <= calm.from_us)
  new: if it.at_us < calm.from_us)
  why: The commands that heal the cluster are given exactly when the calm begins. Without them no majority is whole, so the shrinker says that a dead campaign doesn't
    fail.
- file: raftlab/sim/clients.py
  old: if asked is not None and name > asked]
  new: if asked is not None and name >= asked]
  why: A client with a session repeats its request at the same node for ever, also if this node is up but cut off from the leader.
- file: raftlab/sim/shrink.py
  old: '    while size:'
  new: '    while size > 1:'
  why: 'The last round, with single commands, is missing: superfluous commands stay in the shortest scenario.'
- file: raftlab/sim/network.py
  old: free_us = max(now_us, free_us) + size_of(message) * _MILLION // model.bandwidth
  new: free_us += size_of(message) * _MILLION // model.bandwidth
  why: 'A link with a bandwidth and without jitter, after a quiet time: the message is due in the past and arrives at once, without latency.'
- file: raftlab/sim/simulation.py
  old: after_us * _MILLION // node.clock_rate_ppm
  new: after_us * node.clock_rate_ppm // _MILLION
  why: A node with a fast clock gets longer timers instead of shorter ones (and the other way round).
- file: raftlab/sim/campaign.py
  old: 'if all(cluster.nodes[name].commit_index <= commit_before for name in leaders):'
  new: 'if all(cluster.nodes[name].commit_index < commit_before for name in leaders):'
  why: A cluster with a leader that commits nothing new in the calm counts as alive.
- file: raftlab/sim/random_campaign.py
  old: "# A node whose disk has lost saved entries refuses to start, so it can't be in the majority.\n        away = max(away, len(self.torn))\n        rest = list(everybody)"
  new: rest = list(everybody)
  why: 'A campaign about disks in which a disk has lost data and all nodes shall be up in the calm: no node is left to choose, so drawing this seed raises an IndexError.'
- file: raftlab/sim/disk.py
  old: return max(now_us, node.stalled_us) + took_us
  new: return now_us + took_us
  why: An fsync that starts while the disk hangs ends at the very end of the stall; the time that it takes is left out.
- file: raftlab/trace/query.py
  old: not names & {"seconds", "at"}
  new: not names & {"at"}
  why: A search for `seconds >= 3` isn't asked again at messages and timers, so it finds a later event than the first one.
- file: raftlab/trace/sentences.py
  old: 'if len(lines) == BLOCK and self._bytes < _MOST_BYTES:'
  new: 'if self._bytes < _MOST_BYTES:'
  why: The sentences of the last, incomplete block are kept. After the run has gone on, a search for a text doesn't find the new events of this block.
- file: raftlab/trace/reasons.py
  old: if vote.granted and not vote.pre and position != event.cause
  new: if not vote.pre and position != event.cause
  why: '`why` for a new leader also lists a refusal as ''one of the votes for n1''.'
- file: raftlab/trace/lines.py
  old: return 1 + sum(piece
  new: return sum(piece
  why: The message about a damaged line in a trace names the line before it.
- file: raftlab/trace/timeline.py
  old: "del recent[next(iter(recent))]\n            return cluster.copy()"
  new: "del recent[next(iter(recent))]\n            return cluster"
  why: A caller gets the timeline's own state. A simulation that continues from it (fork) changes it, and the next state of the old timeline is wrong.
- file: raftlab/trace/broken_reasons.py
  old: return any(entry.index == index for entry in appended_by(event))
  new: return any(entry.index == index for entry in appended_by(event)[:-1] or appended_by(event))
  why: '`why` for a broken invariant about the last entry of a message lacks the event that stored this entry.'
- file: raftlab/trace/search.py
  old: true_at = {*before, *found}
  new: true_at = {*found}
  why: 'The search for the next event at which `n1.role == "leader"` comes to hold, started while it holds: it stops at the very next event.'
- file: raftlab/trace/silence_reasons.py
  old: 'if down is None or (back is not None and down < heard):'
  new: 'if down is None or back is not None or down < heard:'
  why: 'A leader crashes and restarts before the others'' timers run out: `why` for the election no longer names the crash.'
- file: raftlab/trace/trace_file.py
  old: "more = ours.st_size > self.size\n        self.size = ours.st_size"
  new: "self.size = ours.st_size\n        more = ours.st_size > self.size"
  why: A trace that is followed while it is written never shows new events.
- file: raftlab/trace/expression.py
  old: return f"{value:.6f}".rstrip("0").rstrip(".")
  new: return f"{value:.6f}".rstrip("0.")
  why: A watch on `seconds` shows 1 at 10 s, and nothing at 0 s.
- file: raftlab/session/player.py
  old: del self._before[1:]
  new: del self._before[2:]
  why: After two actions of the teacher, the story goes back only to the moment before the second one.
- file: raftlab/session/debug/stepping.py
  old: return cause is not None and cause in group and _same_node_and_time(timeline, cause, position)
  new: return cause is not None and cause in group
  why: Step over in an imported trace also skips the arrival of a message that the step has sent, on another node and later.
- file: raftlab/session/lesson/show.py
  old: "self._from = [lane.position for lane in self.play.session.lanes]\n        self._since_us = self.play.session.now_us"
  new: self._from = [lane.position for lane in self.play.session.lanes]
  why: 'The times of a step''s own beats (`at: 45ms`) count from the start of the cluster, not of the step. In a later step the author''s sentences are missing.'
- file: raftlab/session/opening.py
  old: skipped[reason] = skipped.get(reason, 0) + count
  new: skipped[reason] = count
  why: With the logs of several nodes, the number of skipped lines is only that of the last file.
- file: raftlab/session/debug/criteria.py
  old: "found.append((*(f\"message:{name}\" for name in sorted(self.messages)),\
    \ \"MessageDropped\"))"
  new: found.append(tuple(f"message:{name}" for name in sorted(self.messages)))
  why: The filter or breakpoint `message AppendEntries` misses the events at which such a message is lost.
- file: raftlab/session/lesson/play.py
  old: "played.result_saved = True\n        self._recorder.is_on = was_on"
  new: self._recorder.is_on = was_on
  why: 'A learner goes back to a solved step (1 point), leaves, and opens the lesson again: raftlab solves the step by itself and records 3 points for it.'
- file: raftlab/session/lesson/played_step.py
  old: "self._seen[number] = position\n            self.clusters[self.names[number]] = self.lanes[number].timeline.state(position)"
  new: self._seen[number] = position
  why: 'A learner goes back and acts in the past: the judge adds the new events to the old future''s state, so goals are judged wrongly.'
- file: raftlab/session/debug/event_index.py
  old: event.importance() >= level
  new: event.importance() > level
  why: The list of events that is limited to an importance hides the events of exactly this importance.
- file: raftlab/session/time_of_day.py
  old: stop = len(timeline) if last is None else parse_position(last, timeline) + 1
  new: stop = len(timeline) if last is None else parse_position(last, timeline)
  why: '`--to 100` leaves out event 100, and `--from 5 --to 5` is refused.'
- file: raftlab/session/time_of_day.py
  old: int((found[4] or "0").ljust(6, "0"))
  new: int(found[4] or "0")
  why: 'Milliseconds are read as microseconds: 19:50:36.070 means 19:50:36.000070, so an earlier event is found.'
- file: raftlab/tutor/progress.py
  old: credit = max(record.credit, it.steps.get(step, record).credit)
  new: credit = it.steps.get(step, record).credit
  why: 'A learner does a step again and earns more: the first, lower credit stays.'
- file: raftlab/tutor/steps/questions.py
  old: 'if text.isdecimal() and 1 <= int(text) <= len(self.options):'
  new: 'if text.isdecimal() and 1 <= int(text) < len(self.options):'
  why: The number of the last option isn't accepted as an answer.
- file: raftlab/tutor/text_file.py
  old: fence = fence_after(line, fence)
  new: fence = fence_after(line, "")
  why: A comment such as `# start three nodes` in a code block of a lesson's text is taken for a heading, and the lesson is refused.
- file: raftlab/tutor/script.py
  old: self._wait_until_us = self._expected = None
  new: self._wait_until_us = None
  why: The second `until` of a script still looks at the first one's goal, which is met, so the script doesn't wait.
- file: raftlab/tutor/course.py
  old: 'if not record.steps or not self.steps:'
  new: 'if not self.steps:'
  why: A lesson that was only opened is shown as 'step 1 of 10' in the list.
- file: raftlab/tutor/goals.py
  old: and all(self._holding.values())
  new: and any(self._holding.values())
  why: A goal of two clusters is met as soon as it holds in one of them.
- file: raftlab/tutor/judge.py
  old: return max(1, FULL_CREDIT - self.tries - len(self.hints_shown)) if is_right else 1
  new: return max(0, FULL_CREDIT - self.tries - len(self.hints_shown)) if is_right else 1
  why: A step that is solved after three or more hints and wrong tries earns nothing (or the 1 point that should always remain is lost).
- file: raftlab/tutor/step_fields.py
  old: queries[name] = self._query(value, name)
  new: queries[name] = self._query(value, focus)
  why: 'A goal of two clusters: the nodes in each query are checked against the cluster in focus, so a goal about n5 of the larger cluster is refused.'
- file: raftlab/tutor/library.py
  old: "    name = _name_of(folder)\n"
  new: ""
  why: A lesson that is opened by its folder gets the path as its name, so its progress is not that of the lesson, and differs for `x` and `./x`.
