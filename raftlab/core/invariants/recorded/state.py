"""The recorded states of nodes, and the violations that the rules find in these states."""

from __future__ import annotations

from bisect import bisect_right
from collections.abc import Iterable, Sequence
from enum import Enum, auto
from operator import attrgetter

from msgspec import Struct

from raftlab.core.log import Entry, Log
from raftlab.core.model import FOLLOWER, Role
from raftlab.language import stored


class Claim(Enum):
    """An assumption about a recording. Some rules are valid only if the assumption is true."""

    EVERY_CHANGE = auto()  # Each new term, vote and entry has a line.
    NUMBERED = auto()  # The numbers in the lines prove that no line is missing.
    MAJORITIES = auto()  # The lines show whether each leader and each commit has a majority.
    ORDER = auto()  # The lines of different nodes are in their true order.
    VOTERS = auto()  # The nodes of the recording are the voters, from the start to the end.
    VOTES = auto()  # The lines show each node's vote.
    ONLY_VOTES = auto()  # `vote` is always a real vote, and never just the name of the known leader.
    ENTRIES = auto()  # The lines list all entries.
    SAVES = auto()  # The code tells the recorder when it saves its state.


class State(Struct, gc=False):
    """The state of a node after one recorded line.

    `previous` is the node's state before this line. A node's first state follows an empty state on line 0. `added` has
    the new entries, and `deleted` is the first entry that is gone. If `dead` is set, the test has killed the process.
    If `steps_down` is set, the line still says "leader", but the node counts as a follower.
    The check sets `is_forgiven` if a restart loses a change, and this is allowed only because the crash came so soon.
    """

    node: str
    log: Log
    previous: State
    file: str = ""
    line: int = 0
    at_us: int = 0
    term: int = 0
    role: Role = FOLLOWER
    vote: str | None = None
    commit: int = 0
    unsaved: bool = False
    restarted: bool = False
    dead: bool = False
    added: tuple[Entry, ...] = ()
    deleted: Entry | None = None
    steps_down: bool = False
    is_forgiven: bool = False

    @property
    def has_new_vote(self) -> bool:
        """Whether the node has voted since its previous state."""
        return self.vote is not None and (self.vote != self.previous.vote or self.term != self.previous.term)

    @property
    def keeps_vote(self) -> bool:
        """Whether the node is a follower in a higher term, with the same vote as before."""
        old = self.previous
        return self.role is FOLLOWER and self.term > old.term and self.vote is not None and self.vote == old.vote

    @property
    def has_new_snapshot(self) -> bool:
        """Whether the node's snapshot index has changed since its previous state."""
        return self.log.snapshot_index != self.previous.log.snapshot_index

    def since_vote(self) -> State:
        """Return the state in which the node gave its vote."""
        state = self
        while state.vote is not None and not state.has_new_vote:
            state = state.previous
        return state

    def since(self, entry: Entry) -> State:
        """Return the state in which the node stored this entry of its log."""
        state = self
        while state.previous.log.entry(entry.index) == entry:
            state = state.previous
        return state


class Proof(Struct, frozen=True):
    """One piece of evidence for a violation: a state, the important field of its line, and a sentence about it."""

    state: State
    field: str
    text: str


def in_term(state: State) -> Proof:
    """Return the proof that shows a node's term."""
    return Proof(state, "term", stored("{node} is in term {term}.", node=state.node, term=state.term))


def in_order(proofs: Iterable[Proof]) -> list[Proof]:
    """Sort proofs by their lines. The proofs of several files are sorted by their times."""
    found = list(proofs)
    is_one_file = len({it.state.file for it in found if it.state.line}) == 1
    return sorted(found, key=attrgetter("state.line" if is_one_file else "state.at_us"))


class Violation(Struct, frozen=True):
    """A broken rule with its evidence. `index` is the log index that the violation is about, or 0."""

    invariant: str
    text: str
    proofs: tuple[Proof, ...]
    index: int = 0

    @property
    def state(self) -> State:
        """The state in which the rule breaks."""
        return self.proofs[-1].state


class Findings:
    """Collects possible violations.

    A later line can show that a Claim is false. Then `proven` leaves out the violations that need this Claim.
    """

    def __init__(self, claims: set[Claim], states: Sequence[State]) -> None:
        self.claims = claims
        self.latest: dict[str, State] = {}  # the last state of each node that the rules have seen
        self._by_node: dict[str, list[State]] = {it.node: [] for it in states}
        for state in states:
            if not state.dead:
                self._by_node[state.node].append(state)
        self._found: dict[tuple[str, tuple[Claim, ...]], Violation] = {}

    def add(self, invariant: str, text: str, *proofs: Proof, needs: tuple[Claim, ...] = (), index: int = 0) -> None:
        """Record a violation. `proven` returns it only if the claims in `needs` are true.

        A violation with an `index` also needs Claim.ENTRIES.
        """
        violation = Violation(invariant, text, tuple(it for it in proofs if it.state.line), index)
        self._found.setdefault((invariant, (*needs, Claim.ENTRIES) if index else needs), violation)

    def has(self, invariant: str, needs: tuple[Claim, ...] = (Claim.ENTRIES,)) -> bool:
        """Return whether `invariant` has a violation that needs exactly these claims.

        If so, the caller can skip its check.
        """
        return (invariant, needs) in self._found

    def nodes_until(self, now: State, states: dict[str, State]) -> set[str]:
        """Return the nodes that may have reached their state in `states` before the state `now`.

        The times don't matter. With a simulated clock, a whole election can fit into one real millisecond.
        """
        return {node for node, it in states.items() if it.line <= now.line or Claim.ORDER not in self.claims}

    def next_states(self, now: State) -> list[State]:
        """For each node, return the first state that is certainly later than `now`. Skip nodes without such a state."""
        key = attrgetter("line" if Claim.ORDER in self.claims else "term")
        return [it[at] for it in self._by_node.values() if (at := bisect_right(it, key(now), key=key)) < len(it)]

    def proves_minority(self, against: set[str]) -> bool:
        """Return whether there was certainly no majority, even if the recording lacks some lines.

        `against` has the nodes that certainly didn't vote for the leader, or didn't store the entry.
        """
        if Claim.NUMBERED in self.claims:
            return True
        # If a node's first line has a term above 0, the recording began late.
        # Such a recording may lack some nodes, so the size of a majority is unknown.
        nodes = self._by_node.values()
        if 2 * len(against) > len(nodes) and not any(it[0].term for it in nodes if it):
            return True
        self.claims.discard(Claim.MAJORITIES)
        return False

    def proven(self) -> list[Violation]:
        """Return the first violation of each rule. Ignore violations that need a false assumption."""
        first: dict[str, Violation] = {}
        for (invariant, needs), violation in self._found.items():
            if self.claims.issuperset(needs):
                first.setdefault(invariant, violation)
        return list(first.values())
