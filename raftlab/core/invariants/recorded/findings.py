"""Collect the violations that the rules find, and decide which of them the recording proves."""

from __future__ import annotations

from bisect import bisect_right
from enum import Enum, auto
from operator import attrgetter
from typing import TYPE_CHECKING

from msgspec import Struct

from raftlab.core.invariants.recorded.proofs import Proof, with_restart

if TYPE_CHECKING:
    from collections.abc import Sequence

    from raftlab.core.invariants.recorded.state import State


class Assumption(Enum):
    """An assumption about a recording. Some rules are valid only if the assumption is true."""

    EVERY_CHANGE = auto()  # Each new term, vote and entry has a line.
    NUMBERED = auto()  # The numbers in the lines prove that no line is missing.
    MAJORITIES = auto()  # The lines show whether each leader and each commit has a majority.
    ORDER = auto()  # The lines of different nodes are in their true order.
    VOTERS = auto()  # The nodes of the recording are the voters, from the start to the end.
    NO_LEARNERS = auto()  # No violation depends on counting a node that never votes.
    VOTES = auto()  # The lines show each node's vote.
    ONLY_VOTES = auto()  # `vote` is always a real vote, and never just the name of the known leader.
    ENTRIES = auto()  # The lines list all entries.
    SAVES = auto()  # The code tells the recorder when it saves its state.


class Violation(Struct, frozen=True):
    """A broken rule with its evidence. `index` is the log index that the violation is about, or 0."""

    invariant: str
    text: str
    proofs: tuple[Proof, ...]
    index: int = 0
    is_harmless: bool = False  # The recording proves that this violation can do no damage.
    different_command: str | None = None  # The node stores this command, but an earlier copy has another one.

    @property
    def state(self) -> State:
        """The state in which the rule breaks."""
        return self.proofs[-1].state


class Findings:
    """Collects possible violations.

    A later line can show that an assumption is false. Then `proven` leaves out the violations that need it.
    """

    def __init__(self, assumptions: set[Assumption], states: Sequence[State]) -> None:
        self.assumptions = assumptions
        self.latest: dict[str, State] = {}  # the last state of each node that the rules have seen
        self._by_node: dict[str, list[State]] = {it.node: [] for it in states}
        for state in states:
            if not state.dead:
                self._by_node[state.node].append(state)
        self.size = len(self._by_node)  # the number of nodes
        self.doubts: dict[Assumption, tuple[str, State]] = {}
        self._found: dict[tuple[str, tuple[Assumption, ...]], Violation] = {}

    def add(
        self,
        invariant: str,
        text: str,
        *proofs: Proof,
        needs: tuple[Assumption, ...] = (),
        index: int = 0,
        is_harmless: bool = False,
        different_command: str | None = None,
    ) -> None:
        """Record a violation. `proven` returns it only if the assumptions in `needs` are true.

        A violation with an `index` also needs Assumption.ENTRIES. A harmful violation replaces a harmless one.
        """
        with_line = tuple(it for it in with_restart(proofs) if it.state.line)
        violation = Violation(invariant, text, with_line, index, is_harmless, different_command)
        key = invariant, (*needs, Assumption.ENTRIES) if index else needs
        if key in self._found and self._found[key].is_harmless and not is_harmless:
            del self._found[key]  # The violations must stay in the order of their lines.
        self._found.setdefault(key, violation)

    def doubt(self, assumption: Assumption, invariant: str, state: State) -> None:
        """Give up an assumption, and remember that `state` perhaps breaks a rule."""
        self.assumptions.discard(assumption)
        self.doubts.setdefault(assumption, (invariant, state))

    def is_new(self, invariant: str, *needs: Assumption) -> bool:
        """Return whether `add` has no violation of this rule with these needs yet. One bug can repeat very often."""
        return (invariant, needs) not in self._found and (invariant, (*needs, Assumption.ENTRIES)) not in self._found

    def nodes_until(self, now: State, states: dict[str, State]) -> set[str]:
        """Return the nodes that may have reached their state in `states` before the state `now`.

        The times don't matter. With a simulated clock, a whole election can fit into one real millisecond.
        """
        return {node for node, it in states.items() if it.line <= now.line or Assumption.ORDER not in self.assumptions}

    def next_states(self, now: State) -> list[State]:
        """For each node, return the first state that is certainly later than `now`. Skip nodes without such a state.

        If the order of the lines is unknown, only a higher term counts as later.
        """
        key = attrgetter("line" if Assumption.ORDER in self.assumptions else "term")
        found = []
        for states in self._by_node.values():
            first_later = bisect_right(states, key(now), key=key)
            found += states[first_later : first_later + 1]
        return found

    def proves_minority(self, against: set[str]) -> bool:
        """Return whether there was certainly no majority, even if the recording lacks some lines.

        `against` has the nodes that certainly didn't vote for the leader, or didn't store the entry.
        """
        if Assumption.NUMBERED in self.assumptions:
            return True
        # A recording that begins late may lack some nodes. Then the size of a majority is unknown.
        begins_late = any(states[0].term > 0 for states in self._by_node.values() if states)
        return self.is_majority(len(against)) and not begins_late

    def is_majority(self, count: int) -> bool:
        """Return whether `count` is more than half of the recording's nodes."""
        return 2 * count > self.size

    def allow_learners(self, learners: set[str], of_voters: Sequence[Violation]) -> None:
        """Drop the missing majorities that learners can explain. A check without `learners` has found `of_voters`."""
        confirmed = {it.invariant for it in of_voters}
        for (invariant, needs), violation in list(self._found.items()):
            counts_voters = Assumption.VOTERS in needs and self.assumptions.issuperset(needs)
            if counts_voters and invariant not in confirmed and violation.state.node not in learners:
                del self._found[invariant, needs]
                self.doubt(Assumption.NO_LEARNERS, invariant, violation.state)

    def proven(self) -> list[Violation]:
        """Return the first violation of each rule. Ignore violations that need a false assumption."""
        first: dict[str, Violation] = {}
        for (invariant, needs), violation in self._found.items():
            if invariant == "Current Leader" and "Same Index" in first:
                continue  # At a wrong index, an entry from the current leader looks like an old leader's entry.
            if self.assumptions.issuperset(needs):
                first.setdefault(invariant, violation)
        return list(first.values())
