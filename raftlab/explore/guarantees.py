"""The guarantees that a search checks, and the facts that it must remember for them.

Most guarantees are about the past: two leaders of one term break Election Safety, even if the first one has crashed.
So each state has a set of facts, and each new fact is compared with the older ones. `core.invariants.Checker` shares no
code with this module, and checks each run that a search finds.
"""

from __future__ import annotations

from typing import TYPE_CHECKING, ClassVar, Final

from msgspec import Struct

from raftlab.core import events
from raftlab.core.model import LEADER, Entry
from raftlab.language import tr

if TYPE_CHECKING:
    from collections.abc import Iterator

    from raftlab.core.model import Node

GUARANTEES: Final = {
    "Election Safety": tr("A term has at most one leader."),
    "Leader Append-Only": tr("A leader never deletes an entry of its own log."),
    "Log Matching": tr("If two logs have an entry with the same index and term, they are equal up to there."),
    "Leader Completeness": tr("A leader has every entry that was committed in an older term."),
    "State Machine Safety": tr("All nodes apply the same entry at each index."),
    "Linearizable Read": tr("A read never returns older data than a client already knew."),
    "At Most Once": tr("A request takes effect only once, even if the client repeats it."),
}
"""The five guarantees of the paper's Figure 3, and two for clients."""


class Fact(Struct, frozen=True, gc=False):
    """Something that has happened. A search remembers it only if it checks the fact's `guarantee` (None: always)."""

    guarantee: ClassVar[str | None] = None

    def after(self, past: frozenset[Fact]) -> Fact:
        """Return the fact to remember, if this one happens after those."""
        return self

    def contradicts(self, other: Fact) -> bool:
        """Return whether both facts together break the guarantee. One of the two must say so."""
        return False


class Used(Fact, frozen=True):
    """The run has used a limit, such as "restarts", for the `number`th time."""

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
    """A node has stored an entry after an entry from `term_before`."""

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


class TookEffect(Fact, frozen=True):
    """The request that a client can repeat has changed the store, as the entry at this index."""

    guarantee = "At Most Once"
    index: int

    def contradicts(self, other: Fact) -> bool:
        return type(other) is TookEffect and other != self


class Known(Fact, frozen=True):
    """A client knows this revision of the store."""

    guarantee = "Linearizable Read"
    revision: int


class ReadBegan(Fact, frozen=True):
    """A read has begun when clients knew the revision `known`."""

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
"""The kinds of events that `facts_of` needs."""


def facts_of(event: events.Event, node: Node) -> Iterator[Fact]:
    """Return the facts of an event. `node` is the node just before the event."""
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
            if entry.client is not None and result.changes:
                yield TookEffect(entry.index)
            if entry.index in node.waiting:
                yield Known(result.revision)
    elif type(event) is events.ReadStarted:
        yield ReadBegan(event.sequence)
    elif type(event) is events.ReadAnswered:
        yield ReadEnded(event.sequence, event.revision)
        yield Known(event.revision)


Past = frozenset[Fact] | str
"""The facts of a run, or the name of the guarantee that the run has broken."""


def remember(past: Past, facts: tuple[Fact, ...]) -> Past:
    """Return the past with new facts."""
    if isinstance(past, str):
        return past
    for happened in facts:
        fact = happened.after(past)
        if fact not in past:
            past, name = past | {fact}, fact.guarantee
            if name and any(fact.contradicts(it) or it.contradicts(fact) for it in past if it.guarantee == name):
                return name
    return past
