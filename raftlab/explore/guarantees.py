"""Define the guarantees that a search checks, and the facts that it must remember to check them.

Most guarantees depend on the past. For example, two leaders in one term break Election Safety, even if the first leader
has crashed. So each state has a set of facts, and the search compares each new fact with the older ones. When the
search finds a run, `core.invariants.Checker` checks it again with independent code.
"""

from __future__ import annotations

from collections.abc import Iterator
from typing import ClassVar, Final

from msgspec import Struct

from raftlab.core import events
from raftlab.core.model import LEADER, Entry, Node


class Fact(Struct, frozen=True, gc=False):
    """Something that has happened in a run.

    A search remembers a fact only if the search checks the fact's `guarantee`, or if `guarantee` is None.
    """

    guarantee: ClassVar[str | None] = None

    def after(self, past: frozenset[Fact]) -> Fact:
        """Return the fact to remember, given the earlier facts in `past`. By default, that is this fact itself."""
        return self

    def contradicts(self, other: Fact) -> bool:
        """Return whether this fact and `other` together break the guarantee. The caller tries both orders."""
        return False


class Used(Fact, frozen=True):
    """The run has done a limited action `number` times. For example, Used("restarts", 2) means two restarts."""

    limit: str
    number: int


class Won(Fact, frozen=True):
    """A node has become the leader of a term."""

    guarantee = "Election Safety"
    term: int
    node: str

    def contradicts(self, other: Fact) -> bool:
        return type(other) is Won and other.term == self.term and other.node != self.node


class LeaderDeleted(Fact, frozen=True):
    """A leader has deleted entries."""

    guarantee = "Leader Append-Only"

    def contradicts(self, other: Fact) -> bool:
        return True


class Stored(Fact, frozen=True):
    """A node has stored `entry`. `term_before` is the term of the previous entry in its log."""

    guarantee = "Log Matching"
    entry: Entry
    term_before: int | None

    def contradicts(self, other: Fact) -> bool:
        entry = self.entry
        same_place = type(other) is Stored and other.entry.index == entry.index and other.entry.term == entry.term
        return same_place and other != self


class Committed(Fact, frozen=True):
    """The leader of a term has committed an entry."""

    guarantee = "Leader Completeness"
    term: int
    entry: Entry

    def after(self, past: frozenset[Fact]) -> Fact:
        older = (Committed(term, self.entry) for term in range(self.term))
        return next((fact for fact in older if fact in past), self)


class LedWith(Fact, frozen=True):
    """The first leader of a term has started with this log."""

    guarantee = "Leader Completeness"
    term: int
    snapshot_index: int
    entries: tuple[Entry, ...]

    def after(self, past: frozenset[Fact]) -> Fact:
        return next((fact for fact in past if type(fact) is LedWith and fact.term == self.term), self)

    def contradicts(self, other: Fact) -> bool:
        if type(other) is not Committed or other.term >= self.term:
            return False
        return other.entry.index > self.snapshot_index and other.entry not in self.entries


class Applied(Fact, frozen=True):
    """A node has applied an entry."""

    guarantee = "State Machine Safety"
    entry: Entry

    def contradicts(self, other: Fact) -> bool:
        return type(other) is Applied and other.entry.index == self.entry.index and other != self


class AppliedOther(Fact, frozen=True):
    """At `index`, a node has applied an entry that isn't the request of the client that can retry."""

    guarantee = "At Most Once"
    index: int


class TookEffect(Fact, frozen=True):
    """The entry at `index` has changed the key-value store. We record this only for the client that can retry.

    With a broken rule, nodes can apply different entries. `others` has the lower indexes with an `AppliedOther`.
    """

    guarantee = "At Most Once"
    index: int
    others: tuple[int, ...] = ()

    def after(self, past: frozenset[Fact]) -> Fact:
        return TookEffect(self.index, tuple(it for it in range(self.index) if AppliedOther(it) in past))

    def contradicts(self, other: Fact) -> bool:
        return type(other) is TookEffect and other.index < self.index and other.index not in self.others


class Known(Fact, frozen=True):
    """A client has seen this revision of the key-value store."""

    guarantee = "Linearizable Read"
    revision: int


class ReadBegan(Fact, frozen=True):
    """A read has begun. `known` is the highest revision that any client had seen by then."""

    guarantee = "Linearizable Read"
    number: int
    known: int = 0

    def after(self, past: frozenset[Fact]) -> Fact:
        return ReadBegan(self.number, max((fact.revision for fact in past if type(fact) is Known), default=0))


class ReadEnded(Fact, frozen=True):
    """A read has returned this revision."""

    guarantee = "Linearizable Read"
    number: int
    revision: int

    def contradicts(self, other: Fact) -> bool:
        return type(other) is ReadBegan and other.number == self.number and self.revision < other.known


WITH_FACTS: Final = frozenset({
    events.BecameLeader, events.LogTruncated, events.EntryAppended, events.EntriesAppended, events.CommitAdvanced,
    events.EntryApplied, events.EntriesApplied, events.ReadStarted, events.ReadAnswered,
})  # fmt: skip
"""`facts_of` finds facts only in these kinds of events."""


def facts_of(event: events.Event, node: Node) -> Iterator[Fact]:
    """Yield the facts that an event adds. `node` is the state of the node just before the event."""
    log = node.log
    if type(event) is events.BecameLeader:
        yield Won(event.term, node.name)
        yield LedWith(event.term, log.snapshot_index, tuple(log))
    elif type(event) is events.LogTruncated and node.role is LEADER:
        yield LeaderDeleted()
    elif type(event) is events.EntryAppended:
        yield Stored(event.entry, log.last_term)
    elif type(event) is events.EntriesAppended:
        yield from map(Stored, event.entries, [log.last_term, *(entry.term for entry in event.entries)])
    elif type(event) is events.CommitAdvanced and node.role is LEADER:
        yield from (Committed(node.current_term, entry) for entry in log.between(1, event.index))
    elif type(event) is events.EntryApplied or type(event) is events.EntriesApplied:
        results = (event.result,) if isinstance(event, events.EntryApplied) else event.results
        for entry, result in zip(log.between(node.last_applied + 1, log.last_index), results, strict=False):
            yield Applied(entry)
            if entry.client is None:
                yield AppliedOther(entry.index)
            elif result.changes:
                yield TookEffect(entry.index)
            if entry.index in node.waiting:
                yield Known(result.revision)
    elif type(event) is events.ReadStarted:
        yield ReadBegan(event.sequence)
    elif type(event) is events.ReadAnswered:
        yield ReadEnded(event.sequence, event.revision)
        yield Known(event.revision)


class Broken(Struct, frozen=True):
    """The past of a run that has broken `guarantee`. The run's facts no longer matter."""

    guarantee: str


Past = frozenset[Fact] | Broken
Counts = tuple[tuple[str, int], ...]


def remember(past: Past, facts: tuple[Fact, ...]) -> Past:
    """Return `past` with the new facts added. If a fact breaks a guarantee, return `Broken` instead."""
    if isinstance(past, Broken):
        return past
    for happened in facts:
        fact = happened.after(past)
        if fact not in past:
            past, name = past | {fact}, fact.guarantee
            if name and any(fact.contradicts(it) or it.contradicts(fact) for it in past if it.guarantee == name):
                return Broken(name)
    return past


def limits_used(past: Past) -> Counts:
    """Return sorted pairs such as ("restarts", 2). The last pair for a limit says how often the run has used it."""
    facts = () if isinstance(past, Broken) else past
    return tuple(sorted((it.limit, it.number) for it in facts if type(it) is Used))
