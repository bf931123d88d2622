"""Apply the patterns of a format to the lines of a log, and make the events."""

from __future__ import annotations

import re
from typing import TYPE_CHECKING, Any, Final

import msgspec

from raftlab.core import events as e
from raftlab.core.errors import TraceError
from raftlab.core.log import UNKNOWN
from raftlab.core.messages import TimeoutNow
from raftlab.core.model import CANDIDATE, UP
from raftlab.core.times import has_date
from raftlab.importers.clock_jumps import Corrections
from raftlab.importers.imported import FileReport, Imported, TraceBuilder
from raftlab.importers.known_node import KnownNode
from raftlab.importers.pasted import clean_lines
from raftlab.importers.patterns.fields import own_state, split_names
from raftlab.importers.patterns.format_file import UNITS_US
from raftlab.importers.patterns.lines import Log, LogLine, groups_of
from raftlab.importers.patterns.pairing import ANY_SENDER, Planned, pair_by_time, pair_votes
from raftlab.importers.regexes import patience
from raftlab.importers.text_log import NOTHING_NEW, correct_clocks, in_order
from raftlab.language import listed, stored, tr

if TYPE_CHECKING:
    from collections.abc import Callable, Sequence

    from raftlab.importers.patterns.format_file import EventTemplate, Format, LinePattern
    from raftlab.importers.source import Progress, Source


_GROUP: Final = re.compile(r"\{(\w+)\}")
_clock: Final = msgspec.json.Decoder(dict[str, int]).decode
_HEARD_BY: Final[dict[type[e.Event], Callable[..., None]]] = {
    e.BecameFollower: KnownNode.follow,
    e.BecamePreCandidate: KnownNode.start_pre_vote,
    e.BecameCandidate: KnownNode.start_election,
    e.BecameLeader: KnownNode.lead,
    e.VoteGranted: KnownNode.vote,
    e.LeaderLearned: KnownNode.learn_leader,
}
"""For these events, `KnownNode` also emits what the line implies, such as a new term."""
_KNOWS: Final = {
    "roles": (e.BecameFollower, e.BecameCandidate, e.BecamePreCandidate, e.BecameLeader),
    "terms": (e.TermAdvanced,),
    "votes": (e.VoteGranted,),
    "leaders": (e.LeaderLearned, e.BecameLeader),
    "entries": (e.EntryAppended, e.EntriesAppended),
    "commits": (e.CommitAdvanced,),
    "messages": (e.MessageSent, e.MessageReceived),
    "timers": (e.TimerSet,),
    "config": (e.ConfigChanged,),
    "progress": (e.ProgressChanged,),
}
"""If a format has no key `knows`, the trace shows each topic for which it has one of these events."""


def read_with(format_: Format, sources: Sequence[Source], progress: Progress | None = None) -> Imported:
    """Return the trace of one cluster. Raise TraceError if no line gives an event."""
    reports = [FileReport(source.name, format_.name) for source in sources]
    log = Log(format_, reports)
    for number, (source, report) in enumerate(zip(sources, reports, strict=True)):
        with patience(lambda report=report: report.lines, report.file):  # type: ignore[misc]
            log.add(number, clean_lines(source, report, progress))
    maker = _EventMaker(log)
    trace = maker.run()
    lacks = tr(
        "these patterns find no event. Compare them with a log line. raftlab skipped {reasons}",
        reasons=reports[0].reasons(),
    )
    if format_.samples:
        lacks = tr(
            "this file has no lines about Raft. {name} has lines such as `{sample}`",
            name=format_.name,
            sample=format_.samples[0].text,
        )
    counts_from_start = trace.now_us >= 0 and not has_date(trace.now_us) and format_.time in UNITS_US
    unit = "step" if not log.has_times else "us" if counts_from_start else "clock"
    knows, log.lines = maker.knows(), []  # Free the lines now, so the garbage collector has less to check.
    return msgspec.structs.replace(
        trace.imported(reports, knows, lacks, unit),
        clocks=maker.clocks.offsets,
        clock_jumps=maker.clocks.jumps,
        unclear_gaps=maker.clocks.unclear_gaps,
        times_contradict=maker.clocks.times_contradict,
        group=log.group,
    )


def check_samples(format_: Format) -> None:
    """Check that each sample line in the format file gives its expected event. Raise TraceError if not."""
    for sample in format_.samples:
        log = Log(format_, [FileReport("sample", format_.name)])
        with patience(lambda sample=sample: sample.line, format_.file):  # type: ignore[misc]
            log.add(0, enumerate(sample.text.encode(errors="replace").splitlines(), 1))
        found = [_as_texts(event) for event in _EventMaker(log).run().events[1:]]
        if not any(sample.gives.items() <= event.items() for event in found):
            texts = (", ".join(f"{key}: {it[key]}" for key in sample.gives if key in it) for it in found)
            message = tr("this sample doesn't give the expected event. Correct the pattern or the sample")
            if events := listed(f"{{{text}}}" for text in texts if text):
                message = tr(
                    "this sample gives {events}. The expected event is missing. Correct the pattern or the sample",
                    events=events,
                )
            raise TraceError(message, file=format_.file, line=sample.line)


def _as_texts(event: e.Event) -> dict[str, str]:
    fields = {"event": type(event).__name__, **msgspec.structs.asdict(event)}
    return {key: str(value).lower() if isinstance(value, bool) else str(value) for key, value in fields.items()}


class _EventMaker:
    """Plans the events of all lines, puts the lines in order, and then makes the events."""

    def __init__(self, log: Log) -> None:
        self.log, self.format, self.trace = log, log.format, TraceBuilder()
        self.nodes: dict[str, KnownNode] = {}
        self.has_run: set[str] = set()  # For these nodes, a line about a start means a restart.
        # A plan has the node's state that the line shows, the line's events, and the reason to report without events.
        self.plans: dict[LogLine, tuple[dict[str, Any], list[Planned], str]] = {}
        # Logs repeat their texts. So `seen` caches the pattern, the groups and the events for the texts of one node.
        self.seen: dict[str, tuple[LinePattern, dict[str, str], list[Planned]]] = {}
        self.line_number = 0
        self.clocks = Corrections()

    def _is_found(self, pattern: re.Pattern[str], texts: dict[str, int]) -> bool:
        """Return whether the pattern is in one of the texts. `texts` has the number of each text's line."""
        for text, number in texts.items():
            self.line_number = number  # `patience` must see that the search goes on.
            if pattern.search(text):
                return True
        return False

    def run(self) -> TraceBuilder:
        self.log.finish()
        by_node: dict[str, list[LogLine]] = {}
        for line in self.log.lines:
            by_node.setdefault(line.node, []).append(line)
        for lines in by_node.values():
            with patience(lambda: self.line_number, self.log.reports[lines[0].source].file):
                self.seen, texts = {}, {line.text: line.line for line in lines}
                patterns = [it for it in self.format.patterns if not (it.unless and self._is_found(it.unless, texts))]
                for line in lines:
                    self.line_number = line.line
                    self._plan(line, patterns if line.about_raft else [])
        lines = [line for line in self.log.lines if line in self.plans]
        messages = [it for _, events, _ in self.plans.values() for it in events if it.step.event in _KNOWS["messages"]]
        pair_votes(messages)
        if self.log.has_times:
            self.clocks = correct_clocks(lines)
        pair_by_time(messages)
        for step, line in enumerate(in_order(lines)):
            line.at_us = line.at_us if self.log.has_times else step
            self.trace.add_line(self.log.reports[line.source], line, self._make_events)
        return self.trace

    def knows(self) -> tuple[str, ...]:
        """Return the topics that the trace shows completely, such as "terms" and "votes"."""
        if self.format.knows is None:
            kinds = {type(event) for event in self.trace.events}
            return tuple(word for word, events in _KNOWS.items() if kinds.intersection(events))
        proof = self.format.knows_if
        return self.format.knows if not proof or any(proof.search(line.text) for line in self.log.lines) else ()

    def _plan(self, line: LogLine, patterns: list[LinePattern]) -> None:
        """Add a line to `plans`. If the line shows nothing, count it as skipped."""
        try:
            values, events, reason = self._match(line, patterns)
            state = own_state(values)
            for event in events:
                if event.step.event is not e.SourceNoted:
                    _note_order(line, event.step.event, event.fields, event.fields.get("term", state.get("term")))
            if "clock" in values:
                line.clock = _clock(values["clock"])
        except ValueError as error:
            state, events = {}, []
            reason = stored("a value that doesn't fit its field ({error})", error=str(error)[:163])
        if state or events or line.trouble:
            self.plans[line] = (state, events, reason)
        else:
            self.log.reports[line.source].skip(reason)

    def _match(self, line: LogLine, patterns: list[LinePattern]) -> tuple[dict[str, str], list[Planned], str]:
        """Return a line's groups, its planned events, and the reason to report if it gives no event."""
        # The cache is valid only if the events use no value from outside the text, such as the time.
        if patterns and (seen := self.seen.get(line.text)) and seen[0].used.isdisjoint(line.values):
            pattern, own, events = seen
            events = [Planned(line, it.step, it.fields.copy(), it.values) for it in events]
            return line.values | own, events, pattern.skip or NOTHING_NEW
        values, events, reason, text = line.values, [], "", line.text
        for pattern in patterns:
            if found := pattern.match.search(text):
                own = groups_of(found)
                groups = {"text": text, "node": line.node, **line.values, **own}
                for step in pattern.steps:
                    events += self._plan_step(line, step, groups)
                is_first_match = not reason
                if is_first_match and not pattern.go_on and pattern.used.isdisjoint(line.values):
                    self.seen[text] = (pattern, own, events)
                values = groups if is_first_match else values | groups
                reason = pattern.skip or NOTHING_NEW
                if not pattern.go_on:
                    break
        return values, events, reason or stored("matches no pattern")

    def _plan_step(self, line: LogLine, step: EventTemplate, groups: dict[str, str]) -> list[Planned]:
        values = groups.copy() if step.given or step.find_all else groups
        for key, text in step.given.items():
            values[key] = _GROUP.sub(lambda it: groups.get(it[1], ""), text) if "{" in text else text
        for key, pattern in step.find_all.items():
            values[key] = " ".join(dict.fromkeys(it[it.lastindex or 0] for it in pattern.finditer(line.text)))
        # One line can name several receivers or voters. Each of them gets its own event.
        key = "to" if step.event is e.MessageSent else "voter" if step.event is e.VoteCounted else ""
        if key not in values:
            return [Planned(line, step, step.fields.build(values, self.log.name), values)]
        for_each = [values | {key: name} for name in split_names(values[key])]
        return [Planned(line, step, step.fields.build(each, self.log.name), each) for each in for_each]

    def _make_events(self, line: LogLine) -> str:
        """Make the events of a line. Return a reason, which the report uses only if there was no event."""
        state, events, reason = self.plans.pop(line)
        if not line.node:
            self.trace.emit(e.SourceNoted, None, text=line.text)
            return reason
        if (node := self.nodes.get(line.node)) is None:
            node = self.nodes[line.node] = KnownNode(line.node, self.trace)
            node.observe(id=self.log.ids.get(line.node, line.node), status=UP)
        kinds = [event.step.event for event in events]
        if line.trouble and e.SourceNoted not in kinds:
            node.emit(e.SourceNoted, text=line.text)
        if e.NodeRestarted in kinds and node.name in self.has_run:
            node.restart()
        if line.clock:
            node.cause = line.cause()
        term = state.pop("term", UNKNOWN)
        if term is not UNKNOWN and term != node["term"] and e.BecameCandidate not in kinds:
            begins = any(event.step.event is e.BecameFollower and "term" in event.fields for event in events)
            node.hear_term(term, just_now=begins)
        if state:
            node.observe(**state)
        for event in events:
            self._make_event(node, event, term)
            event.position = line.position = len(self.trace.events) - 1
            if event.step.unknown:
                names_leader = event.step.event is e.BecameFollower and node["leader"] is not None
                node.forget(*(field for field in event.step.unknown if field != "leader" or not names_leader))
        # A message causes the node's next line only if it is a vote, makes the node step down, or is a TimeoutNow.
        if e.MessageReceived in kinds and e.VoteCounted not in kinds and not (node.reason or self._takes_over(node)):
            node.cause = None
        return reason

    def _make_event(self, node: KnownNode, event: Planned, own_term: int) -> None:
        """Emit one planned event. `own_term` is the node's term according to the line, or UNKNOWN."""
        kind, fields, values = event.step.event, event.fields, event.values
        is_first = node.name not in self.has_run and kind not in (e.SourceNoted, e.ConfigChanged)
        if is_first and (kind is not e.BecameFollower or node["role"] is not UNKNOWN):
            self.has_run.add(node.name)
        if kind in (e.BecameLeader, e.VoteCounted) and node["role"] == CANDIDATE:
            own_term = node["term"]
        if "message" in fields and not fields["message"].term:
            fields["message"] = msgspec.structs.replace(fields["message"], term=node.known.get("term", 0))
        if kind in _HEARD_BY:
            _HEARD_BY[kind](node, **{"term": own_term, **fields})
        elif kind is e.VoteCounted:
            node.count_vote(self._arrival(), **{"term": own_term, **fields})
        elif kind is e.TimerFired:
            if not self._takes_over(node):
                node.cause = node.emit(kind, **fields)
        elif kind is e.TermAdvanced:
            node.hear_term(max(fields["term"], node.known.get("term", 0)), just_now=True)
        elif kind is e.ConfigChanged:
            node.use_config(**fields)
        elif kind is e.CommitAdvanced:
            node.commit(fields["index"])
        elif kind is e.NodeObserved and "unknown" not in fields:
            node.hear_term(fields.get("term", UNKNOWN))
            node.observe(**fields)
        elif kind is e.MessageSent:
            self.trace.send(node.name, fields["to"], fields["message"], node.cause, arrives=event.partner is not None)
        elif kind is e.MessageReceived:
            sent_at = event.partner.position if event.partner else None
            if event.partner or fields["sender"] not in (node.name, ANY_SENDER):  # A node's own vote has no message.
                node.cause = self.trace.arrive(node.name, fields["sender"], fields.get("message"), sent_at)
        elif kind is not e.NodeRestarted:
            self.trace.add(kind, node.name, self._arrival(), fields)
            if kind is e.SnapshotInstalled:
                node.known.update(commit=fields["index"], applied=fields["index"])
            if kind in (e.SnapshotInstalled, e.LogTruncated):
                node.known.update(last_index=None, last_term=None)  # The old end of the log is no longer valid.
        if event.step.steps_down:
            node.cause = len(self.trace.events) - 1
            node.reason = _GROUP.sub(lambda it: self.log.name(values.get(it[1], "another node")), event.step.steps_down)
            node.next_leader = self.log.name(values["next_leader"]) if "next_leader" in values else None

    def _takes_over(self, node: KnownNode) -> bool:
        """Return whether the leader has just asked the node to start an election."""
        cause = None if node.cause is None else self.trace.events[node.cause]
        return isinstance(cause, e.MessageReceived) and isinstance(cause.message, TimeoutNow)

    def _arrival(self) -> int | None:
        """Return the position of the last event, if it is the arrival of a message in the current line."""
        trace = self.trace
        arrived = isinstance(trace.events[-1], e.MessageReceived) and trace.origins[-1] is trace.origin
        return len(trace.events) - 1 if arrived else None


def _note_order(line: LogLine, kind: type[e.Event], fields: dict[str, Any], term: int | None) -> None:
    """Record which lines must come before this line. An election has a fixed order: candidate, vote, count, leader."""
    if term is None or fields.get("pre"):
        return
    if kind in (e.BecameCandidate, e.BecameLeader):
        line.shows = (kind, line.node, term)
    elif kind is e.VoteGranted:
        line.shows = (kind, line.node, fields["candidate"], term)
        line.awaits += ((e.BecameCandidate, fields["candidate"], term),)
    elif kind is e.VoteCounted and fields["granted"]:
        line.awaits += ((e.VoteGranted, fields["voter"], line.node, term),)
    elif fields.get("leader"):
        line.awaits += ((e.BecameLeader, fields["leader"], term),)
