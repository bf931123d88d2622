"""Check the rules of terms, votes and leaders in a recording."""

from __future__ import annotations

from collections import defaultdict
from typing import TYPE_CHECKING, Final

from raftlab.core.invariants.mirror import listed_in_english
from raftlab.core.invariants.recorded.findings import Assumption, Findings
from raftlab.core.invariants.recorded.proofs import Proof, in_order, in_term, proof
from raftlab.core.log import UNKNOWN
from raftlab.core.model import CANDIDATE, FOLLOWER, LEADER
from raftlab.language import stored

if TYPE_CHECKING:
    from collections.abc import Sequence

    from raftlab.core.invariants.recorded.state import State

_LATE_US: Final = 100_000
"""Some implementations store the leader's name as their vote.

A vote is probably such a name if it appears more than this many microseconds after the election.
"""


class Elections:
    """Remembers votes and leaders."""

    def __init__(self, found: Findings, states: Sequence[State]) -> None:
        self._nodes = {it.node for it in states}
        self.leaders: dict[int, State] = {}  # the first state of each term's first leader
        self.terms_with_two_leaders: set[int] = set()
        self.votes: dict[tuple[int, str], State] = {}  # the first vote for each (term, voter)
        # The votes for each (term, candidate), by voter. They come from all lines, so a check also sees later votes.
        self.voters: defaultdict[tuple[int, str], dict[str, State]] = defaultdict(dict)
        self.late_votes: list[State] = []  # These votes seem to answer a request from an older term.
        self._found = found
        self._candidates = {(it.term, it.node) for it in states if it.role is CANDIDATE or it.vote == it.node}
        self._followers = {(it.term, it.node) for it in states if it.role is FOLLOWER}
        for state in states:  # A process can still answer while the test is killing it, so include its votes.
            if state.vote is not None and state.has_new_vote:
                self.voters[state.term, state.vote].setdefault(state.node, state)

    def winner(self, term: int) -> str | None:
        """Return the node that gets the votes of a majority in a term, or None. Later lines count, too."""
        winners = (it for it in self._nodes if self._found.is_majority(len(self.voters.get((term, it), ()))))
        return min(winners, default=None)

    def check(self, state: State) -> None:
        """Check a state in which the node's term, vote or role has changed."""
        old = state.previous
        if state.term < old.term and not state.restarted:
            text = old.fill_in(stored("{node} goes back from term {term} to term {lower}."), lower=state.term)
            self._found.add("Monotonic Term", text, in_term(old), in_term(state))
        if state.has_new_vote:
            self._check_vote(state)
        if state.role is LEADER:
            self._check_majority(state)
            self._check_only_leader(state)

    def _check_vote(self, state: State) -> None:
        node, term, vote = state.node, state.term, str(state.vote)
        leader = self.leaders.get(term)
        if self._answers_old_request(state, vote):
            self.late_votes.append(state)
        elif self._lacks_line_of_candidate(state, vote):
            self._found.assumptions.discard(Assumption.EVERY_CHANGE)
        if _stores_leader_as_vote(state, leader):
            self._found.assumptions.discard(Assumption.ONLY_VOTES)
        can_be_leader_name = _votes_and_stores(state) or (leader is not None and leader.node == vote)
        needs = (Assumption.ONLY_VOTES,) if can_be_leader_name else ()
        first = self.votes.setdefault((term, node), state)
        loses_vote = state.restarted and state.previous.vote  # `Disks` reports this. A restart gives no second vote.
        if first.vote != vote and not loses_vote:
            text = state.fill_in(stored("{node} votes twice in term {term}."))
            self._found.add("Vote Once", text, _vote(first), *_reset(state), _second_vote(state), needs=needs)
        if vote != node:
            self._check_up_to_date(state, vote, needs)
        elif state.role is CANDIDATE and first is state and not state.added:
            self._check_new_term(state)

    def _answers_old_request(self, state: State, vote: str) -> bool:
        """Return whether a node votes for another term's candidate that certainly hasn't started this election.

        The numbers of the lines are not enough. The recorder also numbers its lines if the code calls it too rarely.
        """
        found, term = self._found, state.term
        if vote == state.previous.vote or (term, vote) in self._candidates or state.restarted:
            return False
        if not found.assumptions >= {Assumption.NUMBERED, Assumption.ORDER, Assumption.EVERY_CHANGE}:
            return False
        later = (it for it in found.next_states(state) if it.node == vote and not it.restarted)
        is_no_candidate = (term, vote) in self._followers or any(it.term < term for it in later)
        # No election comes before term 0. But a request in term 1 can carry the candidate's old term.
        elections = (other for other, node in self._candidates if node == vote)
        return is_no_candidate and any(other < term or (term, other) == (0, 1) for other in elections)

    def _lacks_line_of_candidate(self, state: State, vote: str) -> bool:
        """Return whether a new vote shows that the start of an election has no line."""
        old = state.previous
        if vote != old.vote and (state.term, vote) not in self._candidates:
            return True
        if state.keeps_vote and Assumption.NUMBERED in self._found.assumptions:
            return False  # The node has probably not reset its vote.
        return vote == state.node and not state.is_first and state.term > old.term + 1  # An election adds only 1.

    def _check_new_term(self, candidate: State) -> None:
        """Check that a new candidate has no entry from its term yet. Such an entry shows that the term had a leader."""
        log = candidate.log
        if not log.last_term or log.last_term < candidate.term:
            return
        text = candidate.fill_in(stored("{node} starts an election in term {term}, but this term is not new."))
        has_entry = stored("{node} is a candidate, but it already has entry {index} from term {last_term}.")
        now = proof(candidate, "term", has_entry, index=log.last_index, last_term=log.last_term)
        proofs = in_term(candidate.previous), now
        self._found.add("Candidate Term", text, *proofs, needs=(Assumption.EVERY_CHANGE,), index=log.last_index)

    def _check_up_to_date(self, state: State, vote: str, needs: tuple[Assumption, ...]) -> None:
        """Check that the candidate's log is not behind the voter's log (Raft paper, 5.4.1)."""
        candidate = self.votes.get((state.term, vote)) or self.voters[state.term, vote].get(vote)
        if candidate is None or candidate.dead or candidate.vote != vote or candidate.role is not CANDIDATE:
            return  # No line shows the candidate's log at the start of its election.
        leader = self.leaders.get(state.term)
        if leader is not None and leader.node == vote and not self._needs_vote(leader, state.node):
            return  # The node may only store the name of its leader. That is safe, even if the leader's log is behind.
        mine, theirs = state.log, candidate.log
        if mine is not state.previous.log or UNKNOWN in (mine.last_term, theirs.last_term):
            return  # The logs at the moment of the vote are unknown.
        if mine.last_term < state.term and (mine.last_term, mine.last_index) > (theirs.last_term, theirs.last_index):
            text = state.fill_in(stored("{node} votes for {vote}, but the log of {vote} is behind."))
            proofs = _log_of_candidate(candidate), _log_of_voter(state, candidate)
            self._found.add("Vote Up To Date", text, *proofs, needs=needs, index=mine.last_index)

    def _needs_vote(self, leader: State, node: str) -> bool:
        """Return whether this leader has its majority only with the vote of `node`."""
        voters = self._found.nodes_until(leader, self.voters[leader.term, leader.node])
        return node in voters and not self._found.is_majority(len(voters) - 1)

    def _against(self, leader: State) -> set[str]:
        """Return the nodes that certainly didn't vote for this leader in its term."""
        term = leader.term
        for_rivals = {node for rival in self._nodes - {leader.node} for node in self.voters.get((term, rival), ())}
        later = self._found.next_states(leader)
        without_vote = {it.node for it in later if it.term < term or (it.term == term and it.vote is None)}
        return for_rivals | without_vote

    def _old_votes(self, leader: State) -> list[Proof]:
        """Return the last votes for this leader in older terms, but only as many as it lacks for a majority.

        Perhaps these old votes arrived late, and the leader counted them by mistake.
        """
        node, proofs = leader.node, []
        voters = self._found.nodes_until(leader, self.voters[leader.term, node]) | {node}
        has_vote_from_another_node = len(voters) > 1
        # With such a vote in this term, the votes for the leader's earlier wins are an unlikely cause.
        wins = [term for term, it in self.leaders.items() if it.node == node] if has_vote_from_another_node else []
        last_win = max(wins, default=-1)
        for (term, other), state in reversed(self.votes.items()):
            if self._found.is_majority(len(voters)):
                break
            if state.vote == node and last_win < term < leader.term and other not in voters:
                text = stored(
                    "{node} votes for {vote}, but this vote is for the older term {term}. Perhaps {vote} counts it."
                )
                if has_vote_from_another_node:  # The leader can also have counted that vote twice, so don't guess.
                    text = stored(
                        "{node} votes for {vote}, but this vote is for the older term {term}. "
                        "So {vote} must not count it in term {new_term}."
                    )
                proofs.append(proof(state, "vote", text, new_term=leader.term))
                voters.add(other)
        return proofs

    def _check_majority(self, leader: State) -> None:
        """Check that a majority has voted for a leader in its term."""
        found, node, term, old = self._found, leader.node, leader.term, leader.previous
        voters = found.nodes_until(leader, self.voters[term, node])
        # Some code never records a candidate's own vote. That vote counts, unless the candidate has given it away.
        vote = old.since_vote()
        is_given_away = vote.term == term and vote.vote not in (None, node) and vote.vote != vote.previous.vote
        counted = voters if is_given_away else voters | {node}
        wins_term_0 = term == 0 and not (leader.is_first or leader.restarted)  # Even a majority can't allow this.
        if Assumption.VOTES not in found.assumptions or (found.is_majority(len(counted)) and not wins_term_0):
            return
        needs = (Assumption.EVERY_CHANGE, Assumption.VOTERS, Assumption.VOTES)
        if wins_term_0:
            text = stored("{node} becomes the leader in term 0, but the first election must be in term 1.")
            is_candidate = stored("{node} is a candidate in term {term}.")
            start = proof(old, "term", is_candidate) if old.role is CANDIDATE else in_term(old)
            found.add("Candidate Term", leader.fill_in(text), start, _leads(leader))
        elif not found.proves_minority(self._against(leader)):
            found.doubt(Assumption.MAJORITIES, "Election Quorum", leader)
        elif leader.stays_leader and term > old.term and not leader.restarted:
            text = leader.fill_in(stored("{node} moves to term {term}, but doesn't step down."))
            still = stored("{node} is in term {term} now, but still acts as the leader.")
            found.add("Step Down", text, _leads(old), proof(leader, "role", still), needs=needs)
        elif found.is_new("Election Quorum", *needs):  # The search for old votes can be long, so do it only once.
            text = stored("{node} leads term {term} with {votes} of {total} votes, but needs {needed} votes.")
            text = leader.fill_in(text, votes=len(voters), total=found.size, needed=found.size // 2 + 1)
            start = _vote(vote) if is_given_away or (old.term, old.vote) == (term, node) else in_term(old)
            others = (self.votes.get((term, it)) for it in sorted(voters - {node}))
            before = in_order(
                [*self._old_votes(leader), start, *(_vote(it) for it in others if it and it.vote == node)]
            )
            found.add("Election Quorum", text, *before, _too_few_votes(leader, voters, found.size), needs=needs)

    def _check_only_leader(self, leader: State) -> None:
        first = self.leaders.setdefault(leader.term, leader)
        if first.node != leader.node:
            self.terms_with_two_leaders.add(leader.term)
            text = first.fill_in(
                stored("{node} and {second} have both been the leader of term {term}."), second=leader.node
            )
            second = proof(leader, "role", stored("{node} leads term {term}, too."))
            self._found.add("Election Safety", text, _leads(first), second)


def _votes_and_stores(state: State) -> bool:
    """Return whether a node gets new entries in the line of its vote for another node. Only a leader sends entries."""
    return state.vote != state.node and bool(state.added)


def _stores_leader_as_vote(state: State, leader: State | None) -> bool:
    """Return whether a new vote is probably only the name of the term's leader, and answers no RequestVote."""
    if _votes_and_stores(state):
        return True
    if leader is None or leader.node != state.vote:
        return False
    return state.term > state.previous.term and state.at_us - leader.at_us > _LATE_US


def _reset(second: State) -> list[Proof]:
    """Return the line in which the node resets its vote before this second vote in a term. Or return []."""
    state = second
    while state.previous.vote is None and state.previous.term == second.term:
        state = state.previous
    text = stored("{node} resets its vote, although it is still in term {term}.")
    return [] if state is second or state.restarted else [proof(state, "vote", text)]


def _vote(state: State) -> Proof:
    if state.vote != state.node:
        text = stored("{node} votes for {vote}.")
    elif state.role is FOLLOWER:
        text = stored("{node} has voted for itself in term {term}.")
    else:
        text = stored("{node} starts an election and votes for itself.")
    return proof(state, "vote", text)


def _second_vote(state: State) -> Proof:
    if state.vote == state.node:
        text = stored("{node} also votes for itself in the same term {term}.")
    else:
        text = stored("{node} also votes for {vote} in the same term {term}.")
    return proof(state, "vote", text)


def _log_of_candidate(candidate: State) -> Proof:
    log = candidate.log
    text = stored("{vote} is a candidate. Its log ends with entry {last_index} from term {last_term}.")
    if not log.last_index:
        text = stored("{vote} is a candidate. Its log is empty.")
    return proof(candidate, "role", text, last_index=log.last_index, last_term=log.last_term)


def _log_of_voter(voter: State, candidate: State) -> Proof:
    log, their_term = voter.log, candidate.log.last_term
    if not candidate.log.last_index:
        text = stored(
            "{node} votes for {vote}. But its own log ends with entry {last_index} from term {last_term}. "
            "An empty log is behind every other log."
        )
    elif log.last_term > their_term:
        text = stored(
            "{node} votes for {vote}. But its own log ends with entry {last_index} from term {last_term}. "
            "Term {last_term} is higher than term {their_term}, so the log of {vote} is behind."
        )
    else:
        text = stored(
            "{node} votes for {vote}. But its own log ends with entry {last_index} from term {last_term}. "
            "The log of {vote} ends in the same term, but it is shorter. So it is behind."
        )
    return proof(voter, "vote", text, last_index=log.last_index, last_term=log.last_term, their_term=their_term)


def _leads(state: State) -> Proof:
    return proof(state, "role", stored("{node} leads term {term}."))


def _too_few_votes(leader: State, voters: set[str], size: int) -> Proof:
    if voters == {leader.node}:
        text = stored("{node} acts as the leader with only its own vote. But it needs {needed} votes in term {term}.")
    else:
        text = stored("{node} acts as the leader with votes from {voters}. But it needs {needed} votes in term {term}.")
    return proof(leader, "role", text, voters=listed_in_english(voters), needed=size // 2 + 1)
