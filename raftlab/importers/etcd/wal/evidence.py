"""When a member reached a term, an entry or a commit index, for its WAL has no time: as messages and polls show it.

A leader's followers hear of commits in messages, which no log prints. Beside a log alone a WAL tells how far a member
had committed by the end of a term, or of its process, and in which order, but not when: so the records come there, and
until then the commit index isn't known. Polls, and the lines of a server that prints what it applies, tell when.
"""

from __future__ import annotations

from bisect import bisect_left
from operator import attrgetter
from typing import TYPE_CHECKING

from raftlab.importers.etcd.messages import FROM_LEADER
from raftlab.importers.etcd.status.reader import Poll
from raftlab.importers.etcd.wal.payload import HardState, Stored
from raftlab.importers.etcd.wire.reader import HEARTBEAT_US, PRE, WITHOUT_TERM

if TYPE_CHECKING:
    from collections.abc import Iterable, Sequence

    from raftlab.importers.etcd.wal.landmarks import Landmarks
    from raftlab.importers.etcd.wire.reader import Wire
    from raftlab.importers.fact import Fact


class Evidence:
    """What the files of observers show of one member's terms, which only rise."""

    def __init__(self, streams: Iterable[Sequence[Fact]], node: str) -> None:
        first: dict[int, int] = {}
        last: dict[int, int] = {}
        for facts in streams:
            for fact in facts:
                term = _shown(fact, node)
                if term:
                    first[term] = min(fact.at_us, first.get(term, fact.at_us))
                    last[term] = max(fact.at_us, last.get(term, fact.at_us))
        self._first = first
        self._terms = sorted(last)
        self._last = [last[term] for term in self._terms]

    def reached_us(self, term: int) -> int | None:
        """When the member came into this term, about: when it is first seen there, else after it was last seen in a
        lower one; None: nothing shows it."""
        if term in self._first:
            return self._first[term]
        place = bisect_left(self._terms, term)
        if not place:
            return None
        # Nobody stands for election within five heartbeats of hearing from a leader (etcd refuses such timeouts).
        after_us = max(self._last[:place]) + 5 * HEARTBEAT_US
        return min([after_us, *(self._first[higher] for higher in self._terms[place:])])


def _shown(fact: Fact, node: str) -> int:
    """The term in which a fact shows the member; 0: in none."""
    if fact.form == "wire":
        wire = fact.payload
        if wire.type in PRE or wire.type in WITHOUT_TERM:
            return 0
        shown = fact.node == node or (fact.args[0] == node and wire.type in FROM_LEADER)
        return int(wire.term) if shown else 0
    if fact.form == "poll" and fact.node == node and fact.payload.raft is not None:
        return int(fact.payload.raft.term)
    return 0


class Polled:
    """The polls of one member, as moments before which something can't have been written (0: they don't tell)."""

    def __init__(self, told: Iterable[Sequence[Fact]], node: str) -> None:
        self._commits: dict[int, int] = {}
        self._ends: dict[int, dict[int, int]] = {}
        for facts in told:
            for fact in facts:
                if fact.form == "poll" and fact.node == node:
                    self._take(fact, node)
        self._steps = sorted(self._commits)
        # The latest poll that shows a commit index, or a lower one.
        latest = 0
        for commit in self._steps:
            latest = self._commits[commit] = max(latest, self._commits[commit])

    def _take(self, fact: Fact, node: str) -> None:
        poll: Poll = fact.payload
        commit = poll.raft.commit if poll.raft is not None else poll.index
        if commit is not None:
            self._commits[commit] = max(fact.at_us, self._commits.get(commit, 0))
        if poll.raft is not None and poll.raft.progress and node in poll.raft.progress:
            ends = self._ends.setdefault(poll.raft.term, {})
            end = poll.raft.progress[node].match
            ends[end] = max(fact.at_us, ends.get(end, 0))

    def __bool__(self) -> bool:
        """Whether anything was asked."""
        return bool(self._commits)

    def commit_us(self, commit: int) -> int:
        """Just after the last poll at which less than this was committed."""
        place = bisect_left(self._steps, commit)
        return self._commits[self._steps[place - 1]] + 1 if place else 0

    def entry_us(self, term: int, index: int) -> int:
        """Just after the last poll at which this leader's log ended before its entry of that index."""
        return max((at_us + 1 for end, at_us in self._ends.get(term, {}).items() if end < index), default=0)


Carried = dict[tuple[str, int, int], "Fact"]
"""By (id, term, index)."""


def carried(told: Iterable[Sequence[Fact]], leaders: dict[int, str]) -> Carried:
    """The first message that carries each entry: from the leader of the entry's term, to all others.

    Entries are written after that, so a WAL's records need these facts.
    """
    first: Carried = {}
    messages = [fact for facts in told for fact in facts if fact.form == "wire" and fact.payload.type == "MsgApp"]
    for fact in sorted(messages, key=attrgetter("at_us")):
        wire: Wire = fact.payload
        for _, term, index, _ in wire.entries:
            # What a leader sends of an older term it held before it led.
            if leaders.get(term) == fact.node and wire.term == term:
                first.setdefault((fact.node, term, index), fact)
            if leaders.get(term) != fact.args[0]:
                first.setdefault((fact.args[0], term, index), fact)
    return first


def commits_last(facts: list[Fact], places: list[int], marks: Landmarks) -> tuple[list[Fact], list[int]]:
    """The records and their positions, commit indices at the end of the term and process in which they were written."""
    ordered: list[tuple[Fact, int]] = []
    held: list[Fact] = []
    end = 0
    for fact, place, only_commits in zip(facts, places, _only_commits(facts), strict=True):
        if held and place >= end:
            ordered.extend(_at(held, end, marks))
            held = []
        if only_commits and place >= 0:
            end = marks.end_of_term(place)
            held.append(fact)
        else:
            ordered.append((fact, place))
    ordered.extend(_at(held, end, marks))
    return [fact for fact, _ in ordered], [place for _, place in ordered]


def commits_before_terms(facts: list[Fact], until_us: int) -> list[Fact]:
    """The same where the member wrote no log that is here: before its next term, or at the end of all."""
    ordered: list[Fact] = []
    held: list[Fact] = []
    term = 0
    for fact, only_commits in zip(facts, _only_commits(facts), strict=True):
        if only_commits:
            held.append(fact)
            continue
        state = fact.payload.state if isinstance(fact.payload, Stored | HardState) else None
        if state is not None and state.term > term:
            term = state.term
            for each in held:
                each.at_us = fact.at_us
            ordered.extend(held)
            held = []
        ordered.append(fact)
    for each in held:
        each.at_us = until_us
    return ordered + held


def _only_commits(facts: Iterable[Fact]) -> Iterable[bool]:
    """For each record, whether it raises the commit index and changes neither term nor vote."""
    state = None
    for fact in facts:
        payload = fact.payload
        now = payload.state if isinstance(payload, Stored | HardState) else None
        yield isinstance(payload, HardState) and now == state and not payload.notes
        state = now or state


def _at(held: Iterable[Fact], end: int, marks: Landmarks) -> Iterable[tuple[Fact, int]]:
    last = len(marks.facts) - 1
    for fact in held:
        fact.at_us = marks.facts[min(end, last)].at_us
        yield fact, end - 1
