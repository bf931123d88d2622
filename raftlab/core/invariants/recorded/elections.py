"""Check the rules of terms, votes and leaders in a recording."""

from __future__ import annotations

from collections import defaultdict
from typing import TYPE_CHECKING, Final

from raftlab.core.invariants.mirror import listed_in_english
from raftlab.core.invariants.recorded.state import Claim, Findings, Proof, State, in_order, in_term
from raftlab.core.log import UNKNOWN
from raftlab.core.model import CANDIDATE, FOLLOWER, LEADER
from raftlab.language import stored

if TYPE_CHECKING:
    from collections.abc import Sequence

_LATE_US: Final = 100_000
"""Some implementations store the leader's name as their vote.

A vote is probably such a name if it appears more than this many microseconds after the election.
"""


class Elections:
    """Remembers votes and leaders. The key of each table is a term, or a term and a node."""

    def __init__(self, found: Findings, states: Sequence[State]) -> None:
        self._nodes = {it.node for it in states}
        self.size = len(self._nodes)
        self.leaders: dict[int, State] = {}
        self.votes: dict[tuple[int, str], State] = {}
        # The loop below fills `voters` from all lines. So a check also sees the votes of later lines.
        self.voters: defaultdict[tuple[int, str], dict[str, State]] = defaultdict(dict)
        self._found = found
        self._candidates = {(it.term, it.node) for it in states if it.role is CANDIDATE or it.vote == it.node}
        for state in states:  # A process can still answer while the test is killing it, so include its votes.
            if state.vote is not None and state.has_new_vote:
                self.voters[state.term, state.vote].setdefault(state.node, state)

    def winner(self, term: int) -> str | None:
        """Return the node that gets the votes of a majority in a term, or None. Later lines count, too."""
        return next((it for it in sorted(self._nodes) if 2 * len(self.voters.get((term, it), ())) > self.size), None)

    def changed(self, state: State) -> None:
        """Check a state in which the node's term, vote or role has changed."""
        old, node, term = state.previous, state.node, state.term
        if term < old.term and not state.restarted:
            self._found.add(
                "Monotonic Term",
                stored("{node} goes back from term {term} to term {lower}.", node=node, term=old.term, lower=term),
                in_term(old),
                in_term(state),
            )
        if state.has_new_vote:
            self._voted(state)
        if state.role is LEADER:
            self._leads(state)

    def _voted(self, state: State) -> None:
        old, node, term, vote = state.previous, state.node, state.term, str(state.vote)
        skips_term = vote == node and term > old.term + 1 and old.line
        if state.keeps_vote and Claim.NUMBERED in self._found.claims:
            skips_term = False  # The node has probably not reset its vote.
        if skips_term or ((term, vote) not in self._candidates and vote != old.vote):
            self._found.claims.discard(Claim.EVERY_CHANGE)  # The recording lacks a line from the candidate.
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
            self._found.add(
                "Vote Once",
                stored("{node} votes twice in term {term}.", node=node, term=term),
                _vote(first),
                *_reset(state),
                Proof(
                    state,
                    "vote",
                    stored("{node} also votes for itself in the same term {term}.", node=node, term=term)
                    if vote == node
                    else stored(
                        "{node} also votes for {vote} in the same term {term}.", node=node, vote=vote, term=term
                    ),
                ),
                needs=needs,
            )
        if vote != node:
            self._compare_logs(state, vote, needs)
        elif state.role is CANDIDATE and first is state and not state.added and (state.log.last_term or 0) >= term:
            index = state.log.last_index
            self._found.add(
                "Candidate Term",
                stored("{node} starts an election in term {term}, but this term is not new.", node=node, term=term),
                in_term(old),
                Proof(
                    state,
                    "term",
                    stored(
                        "{node} is a candidate, but it already has entry {index} from term {last_term}.",
                        node=node,
                        index=index,
                        last_term=state.log.last_term,
                    ),
                ),
                needs=(Claim.EVERY_CHANGE,),
                index=index,
            )

    def _compare_logs(self, state: State, vote: str, needs: tuple[Claim, ...]) -> None:
        candidate = self.votes.get((state.term, vote)) or self.voters[state.term, vote].get(vote)
        if candidate is None or candidate.dead or candidate.vote != vote or candidate.role is not CANDIDATE:
            return
        leader = self.leaders.get(state.term)
        if leader is not None and leader.node == vote and not self._needs_vote(leader, state.node):
            return  # The node may only store the name of its leader. That is safe, even if the leader's log is behind.
        mine, theirs = state.log, candidate.log
        if mine is not state.previous.log or UNKNOWN in (mine.last_term, theirs.last_term):
            return  # The logs at the moment of the vote are unknown.
        if mine.last_term < state.term and (mine.last_term, mine.last_index) > (theirs.last_term, theirs.last_index):
            text = stored(
                "{vote} is a candidate. Its log ends with entry {last_index} from term {last_term}.",
                vote=vote,
                last_index=theirs.last_index,
                last_term=theirs.last_term,
            )
            self._found.add(
                "Vote Up To Date",
                stored("{node} votes for {vote}, but the log of {vote} is behind.", node=state.node, vote=vote),
                Proof(
                    candidate,
                    "role",
                    text if theirs.last_index else stored("{vote} is a candidate. Its log is empty.", vote=vote),
                ),
                Proof(
                    state,
                    "vote",
                    stored(
                        "{node} votes for {vote}. But its own log ends with entry {last_index} from term {last_term}. "
                        "Term {last_term} is higher than term {their_term}, so the log of {vote} is behind.",
                        their_term=theirs.last_term,
                        vote=vote,
                        node=state.node,
                        last_index=mine.last_index,
                        last_term=mine.last_term,
                    )
                    if mine.last_term > theirs.last_term
                    else stored(
                        "{node} votes for {vote}. But its own log ends with entry {last_index} from term {last_term}. "
                        "If the last terms are equal, the shorter log is behind.",
                        vote=vote,
                        node=state.node,
                        last_index=mine.last_index,
                        last_term=mine.last_term,
                    ),
                ),
                needs=needs,
                index=mine.last_index,
            )

    def _needs_vote(self, leader: State, node: str) -> bool:
        """Return whether this leader has its majority only with the vote of `node`."""
        voters = self._found.nodes_until(leader, self.voters[leader.term, leader.node])
        return node in voters and 2 * (len(voters) - 1) <= self.size

    def _against(self, leader: State) -> set[str]:
        """Return the nodes that certainly didn't vote for this leader in its term."""
        term = leader.term
        others = {node for rival in self._nodes - {leader.node} for node in self.voters.get((term, rival), ())}
        later = self._found.next_states(leader)
        return others | {it.node for it in later if it.term < term or (it.term == term and it.vote is None)}

    def _old_votes(self, leader: State) -> list[Proof]:
        """Return the last votes for this leader in older terms, but only as many as it lacks for a majority.

        Perhaps these old votes arrived late, and the leader counted them by mistake.
        """
        node, proofs = leader.node, []
        voters = self._found.nodes_until(leader, self.voters[leader.term, node]) | {node}
        for (term, other), state in reversed(self.votes.items()):
            if state.vote == node and term < leader.term and other not in voters and 2 * len(voters) <= self.size:
                text = stored(
                    "{node} votes for {vote}, but this vote is for the older term {term}. Perhaps {vote} counts it.",
                    node=other,
                    vote=node,
                    term=term,
                )
                proofs.append(Proof(state, "vote", text))
                voters.add(other)
        return proofs

    def _leads(self, state: State) -> None:
        node, term, old = state.node, state.term, state.previous
        voters = self._found.nodes_until(state, self.voters[term, node])
        lacks_votes = Claim.VOTES in self._found.claims and 2 * len(voters | {node}) <= self.size
        has_minority = lacks_votes and self._found.proves_minority(self._against(state))
        needs = (Claim.EVERY_CHANGE, Claim.VOTERS, Claim.VOTES)
        if has_minority and old.role is LEADER and term > old.term and not state.restarted:
            self._found.add(
                "Step Down",
                stored("{node} moves to term {term}, but doesn't step down.", node=node, term=term),
                Proof(old, "role", stored("{node} leads term {term}.", node=node, term=old.term)),
                Proof(state, "role", stored("{node} leads term {term}, too.", node=node, term=term)),
                needs=needs,
            )
        elif has_minority and not self._found.has("Election Quorum", needs):
            start = in_term(old)
            if (old.term, old.vote) == (term, node):
                start = _vote(old.since_vote())
            self._found.add(
                "Election Quorum",
                stored(
                    "{node} leads term {term}, but has only {votes} of {size} votes.",
                    node=node,
                    term=term,
                    votes=len(voters),
                    size=self.size,
                ),
                *in_order([*self._old_votes(state), start]),
                Proof(
                    state,
                    "role",
                    stored(
                        "{node} acts as the leader with only its own vote. But it needs {needed} votes in term {term}.",
                        node=node,
                        needed=self.size // 2 + 1,
                        term=term,
                    )
                    if voters == {node}
                    else stored(
                        "{node} acts as the leader with votes from {voters}. But it "
                        "needs {needed} votes in term {term}.",
                        node=node,
                        voters=listed_in_english(voters),
                        needed=self.size // 2 + 1,
                        term=term,
                    ),
                ),
                needs=needs,
            )
        first = self.leaders.setdefault(term, state)
        if first.node != node:
            self._found.add(
                "Election Safety",
                stored(
                    "{node} and {second} have both been the leader of term {term}.",
                    node=first.node,
                    second=node,
                    term=term,
                ),
                Proof(first, "role", stored("{node} leads term {term}.", node=first.node, term=term)),
                Proof(state, "role", stored("{node} leads term {term}, too.", node=node, term=term)),
            )


def _reset(second: State) -> list[Proof]:
    """Return the line in which the node resets its vote before this second vote in a term. Or return []."""
    state = second
    while state.previous.vote is None and state.previous.term == second.term:
        state = state.previous
    text = stored("{node} resets its vote, although it is still in term {term}.", node=state.node, term=state.term)
    return [] if state is second or state.restarted else [Proof(state, "vote", text)]


def _vote(state: State) -> Proof:
    node = state.node
    if state.vote != node:
        text = stored("{node} votes for {vote}.", node=node, vote=state.vote)
    elif state.role is FOLLOWER:
        text = stored("{node} has voted for itself in term {term}.", node=node, term=state.term)
    else:
        text = stored("{node} starts an election and votes for itself.", node=node)
    return Proof(state, "vote", text)
