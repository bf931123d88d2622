"""The evidence for a broken rule: lines of the recording, each with a sentence. Several rules share these sentences."""

from __future__ import annotations

from operator import attrgetter
from typing import TYPE_CHECKING

from msgspec import Struct

from raftlab.language import stored

if TYPE_CHECKING:
    from collections.abc import Iterable

    from raftlab.core.invariants.recorded.state import State
    from raftlab.core.log import Entry


class Proof(Struct, frozen=True):
    """One piece of evidence for a violation: a state, the important field of its line, and a sentence about it."""

    state: State
    field: str
    text: str
    index: int = 0  # If the sentence names a command or a replaced entry, this is its log index.


def proof(state: State, field: str, text: str, /, **values: object) -> Proof:
    """Return a proof whose text is filled in by `State.fill_in`."""
    return Proof(state, field, state.fill_in(text, **values))


def in_order(proofs: Iterable[Proof]) -> list[Proof]:
    """Sort proofs by their lines. The proofs of several files are sorted by their times."""
    found = list(proofs)
    is_one_file = len({it.state.file for it in found if it.state.line}) == 1
    return sorted(found, key=attrgetter("state.line" if is_one_file else "state.at_us"))


def in_term(state: State) -> Proof:
    """Return the proof that shows a node's term."""
    text = stored("{node} restarts in term {term}.") if state.restarted else stored("{node} is in term {term}.")
    return proof(state, "term", text)


def with_restart(proofs: tuple[Proof, ...]) -> tuple[Proof, ...]:
    """Return the proofs. If the last one shows a loss just after a restart, add the line of this restart before it."""
    last = proofs[-1].state
    if last.forgets_after_restart and all(it.state is not last.previous for it in proofs):
        return *proofs[:-1], in_term(last.previous), proofs[-1]
    return proofs


def stores(state: State, entry: Entry) -> Proof:
    """Return the proof that shows when the node of `state` stored an entry."""
    text = stored("{node} stores entry {index} from term {term}.")
    return proof(state.since(entry), "log", text, index=entry.index, term=entry.term)


def commits(state: State, entry: Entry) -> Proof:
    """Return the proof that a node commits an entry in this state."""
    text = stored("{node} commits entry {index} from term {term}.")
    if state.restarted:
        text = stored("{node} restarts with commit index {commit}. This includes entry {index} from term {term}.")
    elif state.commit > entry.index:
        text = stored("{node} commits up to entry {commit}. This includes entry {index} from term {term}.")
    return proof(state, "commit", text, index=entry.index, term=entry.term)
