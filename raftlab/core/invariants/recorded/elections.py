"""Monotonic Term, Vote Once, Vote Up To Date, Candidate Term, Election Quorum and Election Safety."""

from __future__ import annotations

from collections import defaultdict
from typing import TYPE_CHECKING, Final

from raftlab.core.invariants.recorded.state import Claim, Findings, Proof, State
from raftlab.core.log import UNKNOWN
from raftlab.core.model import CANDIDATE, FOLLOWER, LEADER

if TYPE_CHECKING:
    from collections.abc import Sequence

_LATE_US: Final = 100_000
"""A vote that comes so long after the end of an election probably answers a heartbeat."""


class Elections:
    """Remembers votes and leaders. The keys are a term, or a term and a node."""

    def __init__(self, found: Findings, states: Sequence[State]) -> None:
        self._nodes = {it.node for it in states}
        self.size = len(self._nodes)
        self.leaders: dict[int, State] = {}
        self.votes: dict[tuple[int, str], State] = {}
        self.voters: defaultdict[tuple[int, str], dict[str, State]] = defaultdict(dict)  # also those that come later
        self._found = found
        for state in states:  # A killed process can still answer, so its votes count, too.
            if state.vote is not None and (state.vote != state.previous.vote or state.term != state.previous.term):
                self.voters[state.term, state.vote].setdefault(state.node, state)

    def changed(self, state: State) -> None:
        """Check a new term, vote or role."""
        old, node, term = state.previous, state.node, state.term
        if term < old.term and not state.restarted:
            self._found.add(
                "Monotonic Term",
                f"{node} goes back from term {old.term} to term {term}.",
                Proof(old, "term", f"{node} is in term {old.term}."),
                Proof(state, "term", f"{node} is in term {term}."),
            )
        if state.has_new_vote:
            self._voted(state)
        if state.role is LEADER:
            self._leads(state)

    def _voted(self, state: State) -> None:
        old, node, term, vote = state.previous, state.node, state.term, str(state.vote)
        skips_term = vote == node and term > old.term + 1 and old.line
        if skips_term or (vote not in self.voters[term, vote] and vote != old.vote):
            self._found.claims.discard(Claim.EVERY_CHANGE)  # A line of the candidate is missing.
        leader = self.leaders.get(term)
        needs: tuple[Claim, ...] = ()
        if vote != node and state.added:
            self._found.claims.discard(Claim.ONLY_VOTES)
            needs = (Claim.ONLY_VOTES,)
        elif leader is not None and leader.node == vote:
            needs = (Claim.ONLY_VOTES,)
            if state.at_us - leader.at_us > _LATE_US and term > old.term:
                self._found.claims.discard(Claim.ONLY_VOTES)
        first = self.votes.setdefault((term, node), state)
        if first.vote != vote:
            own = first.vote == node and first.role is not FOLLOWER
            text = f"{node} starts an election and votes for itself." if own else f"{node} votes for {first.vote}."
            self._found.add(
                "Vote Once",
                f"{node} votes twice in term {term}.",
                Proof(first, "vote", text),
                Proof(state, "vote", f"{node} votes for {vote}, too. The term is still {term}."),
                needs=needs,
            )
        if vote != node:
            self._compare_logs(state, vote, needs)
        elif state.role is CANDIDATE and first is state and not state.added and (state.log.last_term or 0) >= term:
            index = state.log.last_index
            self._found.add(
                "Candidate Term",
                f"{node} starts an election in term {term}, but this term is not new.",
                Proof(old, "term", f"{node} is in term {old.term}."),
                Proof(
                    state, "term", f"{node} is a candidate, but its entry {index} is from term {state.log.last_term}."
                ),
                needs=(Claim.EVERY_CHANGE,),
                index=index,
            )

    def _compare_logs(self, state: State, vote: str, needs: tuple[Claim, ...]) -> None:
        candidate = self.votes.get((state.term, vote)) or self.voters[state.term, vote].get(vote)
        if candidate is None or candidate.dead or candidate.vote != vote or candidate.role is not CANDIDATE:
            return
        mine, theirs = state.log, candidate.log
        if mine is not state.previous.log or UNKNOWN in (mine.last_term, theirs.last_term):
            return  # The logs at the moment of the vote are unknown.
        if mine.last_term < state.term and (mine.last_term, mine.last_index) > (theirs.last_term, theirs.last_index):
            text = f"{vote} asks for votes. Its log ends with entry {theirs.last_index} from term {theirs.last_term}."
            self._found.add(
                "Vote Up To Date",
                f"{state.node} votes for {vote}, but the log of {vote} is behind.",
                Proof(candidate, "last", text if theirs.last_index else f"{vote} asks for votes. Its log is empty."),
                Proof(
                    state,
                    "vote",
                    f"{state.node} has entry {mine.last_index} from term {mine.last_term}, but votes for {vote}.",
                ),
                needs=needs,
                index=mine.last_index,
            )

    def _against(self, leader: State) -> set[str]:
        """Return the nodes whose lines show that they have not elected this leader."""
        term = leader.term
        others = {node for rival in self._nodes - {leader.node} for node in self.voters.get((term, rival), ())}
        later = self._found.next_states(leader)
        return others | {it.node for it in later if it.term < term or (it.term == term and it.vote is None)}

    def _leads(self, state: State) -> None:
        node, term, old = state.node, state.term, state.previous
        votes = len(self._found.nodes_until(state, self.voters[term, node]) | {node})
        if 2 * votes <= self.size and self._found.proves_minority(self._against(state)):
            self._found.add(
                "Election Quorum",
                f"{node} leads term {term} with only {votes} of {self.size} votes.",
                Proof(old, "term", f"{node} is in term {old.term}."),
                Proof(state, "role", f"{node} is the leader, but it needs {self.size // 2 + 1} votes in term {term}."),
                needs=(Claim.EVERY_CHANGE, Claim.VOTERS, Claim.VOTES),
            )
        first = self.leaders.setdefault(term, state)
        if first.node != node:
            self._found.add(
                "Election Safety",
                f"{first.node} and {node} both lead term {term}.",
                Proof(first, "role", f"{first.node} leads term {term}."),
                Proof(state, "role", f"{node} leads term {term}, too."),
            )
