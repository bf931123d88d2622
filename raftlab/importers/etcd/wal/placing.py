"""A WAL has no times. Use the other files to find a time for each of its records.

Each record gets the earliest possible time, so the real time can be later. Commits are an exception. If no poll or line
shows the time of a commit, we put it at the end of its term.
"""

from collections.abc import Sequence
from itertools import chain, pairwise
from operator import attrgetter
from typing import Final

from raftlab.core.errors import TraceError
from raftlab.importers.etcd.line_values import OBSERVED
from raftlab.importers.etcd.wal.causes import link_causes
from raftlab.importers.etcd.wal.evidence import Evidence
from raftlab.importers.etcd.wal.landmarks import Landmarks
from raftlab.importers.etcd.wal.records import HardState, SnapshotMark, State, Stored
from raftlab.importers.fact import Fact, Stream
from raftlab.importers.imported import FileReport
from raftlab.language import tr

_PASSES: Final = 8
"""The maximum number of passes over the WALs. One is not enough, because a WAL's times depend on other WALs."""

_LOGGED: Final = frozenset({"new_raft", "became_follower", "became_candidate", "became_leader", "config"})
_NO_LANDMARKS: Final = OBSERVED | {"note", "removed", "no_state", "unknown"}
"""These facts show nothing about the Raft state of their node's process."""
_TERM_STEPS: Final = 1 << 42
"""In a sort key, one term is worth this many steps. No real log is so long."""


def wals_of(streams: Sequence[Stream], reports: Sequence[FileReport]) -> list[list[Fact]]:
    """Return the facts of each WAL. Raise TraceError if a node has two WALs."""
    found: dict[str, list[Fact]] = {}
    for stream in streams:
        if stream.clock is None and stream.facts:
            first = found.setdefault(stream.node, stream.facts)
            if first is not stream.facts:
                raise TraceError(
                    tr(
                        "this file and {file} are both WALs of {node}. Give only one of the two files. If they are "
                        "parts of one WAL, put them in one folder",
                        file=reports[first[0].source].file,
                        node=stream.node,
                    ),
                    file=reports[stream.facts[0].source].file,
                )
    return list(found.values())


def logged(streams: Sequence[Sequence[Fact]]) -> set[str]:
    """Return the ids of the nodes whose own log file we have."""
    return {fact.node for facts in streams for fact in facts if fact.form in _LOGGED}


def place(streams: list[list[Fact]], wals: list[list[Fact]]) -> set[str]:
    """Give the WAL records times, and add them to `streams`. Return the nodes whose commit times are known."""
    if not wals:
        return set()
    records, others = list(chain(*wals)), sorted(chain(*streams), key=attrgetter("at_us"))
    link_causes(records, others)
    if not others:
        streams.extend(map(_without_clocks, wals))
        return {fact.node for fact in records}
    placed = [_Wal(facts, others) for facts in wals]
    for _ in range(_PASSES):
        before = [fact.at_us for fact in records]
        for wal in placed:
            wal.set_times()
        if before == [fact.at_us for fact in records]:
            break
    for wal in placed:
        wal.add_to(streams)
    return {wal.node for wal in placed if wal.is_timed}


class _Wal:
    """One node's WAL and log file. `places` gives the index of the log line before each record, or -1."""

    def __init__(self, records: list[Fact], others: Sequence[Fact]) -> None:
        self.records, self.node = records, records[0].node
        own = [fact for fact in others if fact.node == self.node and fact.form not in _NO_LANDMARKS]
        self.lines = own if logged([own]) else []
        self.marks, self.evidence = Landmarks(self.lines), Evidence(others, self.node)
        self.is_timed = bool(self.evidence.commits.samples or self.marks.applied)
        self.start_us, self.end_us = (self.lines or others)[0].at_us, (self.lines or others)[-1].at_us
        self.places: dict[Fact, int] = {}

    def set_times(self) -> None:
        """Give each record the earliest possible time, and find the line of the log file that it follows."""
        marks, place, now_us = self.marks, -1, self.start_us
        state, commit, end = State(0, "0"), 0, (0, 0)
        for fact in self.records:
            payload = fact.payload
            if not isinstance(payload, SnapshotMark) or payload.installed:
                # A process that starts with the state so far has not saved this change yet.
                place = max(place, marks.boots.get((state.term, commit, end), -1))
            if payload.state not in (None, state):
                state = payload.state
                place = max(marks.at_term(state.term, place), marks.votes.get((state.term, state.vote or ""), -1))
            match payload:
                case Stored(entry, overwrites):
                    place = max(place, marks.ends.get(end, -1))  # This line still shows the old end of the log.
                    if overwrites:
                        place = next((each for each in marks.conflicts.get(entry.index, ()) if each >= place), place)
                    place, end = marks.under_leader(state.term, place), (entry.term, entry.index)
                case HardState() if payload.commit > commit:
                    if (applied := marks.applied.get(commit + 1)) is not None:
                        place, now_us = max(place, applied - 1), max(now_us, self.lines[applied].at_us)
                    commit = payload.commit
                case SnapshotMark(index, term, installed=True):
                    place, end = max(place, marks.restored.get(index, -1)), (term, index)
                case SnapshotMark(index):
                    place = max(place, marks.taken.get(index, 0) - 1)
            now_us = max(now_us, self._earliest_us(fact, state.term))
            if place >= 0:
                now_us = max(now_us, self.lines[place].at_us)
                place = marks.before_time(now_us, place)
            fact.at_us, self.places[fact] = now_us, place

    def _earliest_us(self, fact: Fact, term: int) -> int:
        """Return the earliest possible time of a record, according to polls, messages and other nodes."""
        evidence = self.evidence
        times = [0 if self.lines or fact.payload.state is None else evidence.reached_us(term)]
        match fact.payload:
            case HardState(commit=commit):
                times.append(evidence.commits.earliest_us(commit))
            case Stored(entry):
                times.extend(cause.at_us for cause in fact.needs)
                if entry.term in evidence.ends:
                    times.append(evidence.ends[entry.term].earliest_us(entry.index))
                if not self.lines:
                    times.append(evidence.elected_us.get(term, 0))
        return max(times)

    def add_to(self, streams: list[list[Fact]]) -> None:
        """Insert the records between the lines of the node's log file. Without that file, add a new stream."""
        if not self.is_timed:
            self._delay_commits()
        if not self.lines:
            streams.append(self.records)
            return
        for before, fact in pairwise(self.records):
            fact.needs += (before,)
        groups = {line: [line] for line in self.lines}
        for fact in self.records:
            if self.places[fact] < 0:
                groups[self.lines[0]].insert(-1, fact)
            else:
                groups[self.lines[self.places[fact]]].append(fact)
        streams[:] = [[each for fact in facts for each in groups.get(fact, (fact,))] for facts in streams]

    def _delay_commits(self) -> None:
        """If a record only raises the commit index, move it to the end of its term, or to the next restart."""
        begun_us = {it.payload.state.term: it.at_us for it in reversed(self.records) if it.payload.state}
        ended_us = {term: begun_us[higher] for term, higher in pairwise(sorted(begun_us))}
        order: dict[Fact, tuple[int, bool]] = {}  # A moved record comes last at its line, or last in its term.
        state = State(0, None)
        for fact in self.records:
            payload = fact.payload
            only_commits = isinstance(payload, HardState) and payload.state == state and not payload.notes
            is_before_log_file = bool(self.lines) and self.places[fact] < 0
            moves = only_commits and not is_before_log_file
            state = payload.state or state
            if moves and self.lines:
                end = self.marks.end_of_term(self.places[fact])
                self.places[fact] = end - 1
                fact.at_us = self.lines[end].at_us if end < len(self.lines) else self.end_us
            elif moves:
                fact.at_us = ended_us.get(state.term, self.end_us)
            order[fact] = self.places[fact] if self.lines else state.term, moves
        self.records.sort(key=order.__getitem__)


def _without_clocks(records: list[Fact]) -> list[Fact]:
    """Set `at_us` to a sort key: first the term, then the index. An entry comes before its commit."""
    latest = term = 0
    for fact in records:
        payload, step = fact.payload, 0
        match payload:
            case Stored():
                step = 2 * payload.entry.index
            case HardState() if payload.state.term == term:
                step = 2 * payload.commit + 1
            case SnapshotMark():
                step = 2 * payload.index + 1
        term = max(term, payload.state.term) if payload.state else term
        fact.at_us = latest = max(latest, term * _TERM_STEPS + step)
    return records
