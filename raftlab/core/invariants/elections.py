"""Check Election Safety (5.2), Vote Once, Election Quorum, Candidate Term and Monotonic Term."""

from __future__ import annotations

from typing import TYPE_CHECKING

from raftlab.core.invariants.mirror import is_majority, listed_in_english
from raftlab.core.log import UNKNOWN
from raftlab.language import stored

if TYPE_CHECKING:
    from raftlab.core.events import (
        BecameCandidate,
        BecameLeader,
        ConfigChanged,
        NodeCrashed,
        TermAdvanced,
        VoteCounted,
        VoteGranted,
    )
    from raftlab.core.invariants.branches import Forest
    from raftlab.core.invariants.broken import Report
    from raftlab.core.invariants.mirror import Mirror, Mirrors


class Elections:
    """Remembers terms, votes and leaders. Some checks run only if the trace `is_complete`."""

    def __init__(self, nodes: Mirrors, forest: Forest, report: Report) -> None:
        self.is_complete = False
        self._nodes = nodes
        self._forest = forest
        self._report = report
        self._leaders: dict[int, list[str]] = {}  # For each term, this table has the first leader of each cluster.
        self._known_voters: dict[str | None, set[str]] = {}
        self._double_votes: set[tuple[str, int, str]] = set()  # Each has a voter, a term and a candidate.
        self._shows_counted_votes = False

    def config_changed(self, event: ConfigChanged) -> None:
        """Remember a node's voters. Two leaders with no voter in common may belong to different clusters."""
        self._known_voters.setdefault(event.node, set()).update(event.config.voters, event.config.outgoing)

    def _can_share_a_cluster(self, first: str, second: str) -> bool:
        """Return False only if the trace shows each node as a voter, and the two never had a voter in common."""
        ours, theirs = self._known_voters.get(first, set()), self._known_voters.get(second, set())
        return first not in ours or second not in theirs or not ours.isdisjoint(theirs)

    def term_advanced(self, event: TermAdvanced) -> None:
        """Check that a node's term doesn't fall. A node that returns to an older term could vote twice in that term."""
        mirror = self._nodes[event.node]
        if event.term < mirror.term and self.is_complete:
            text = stored("{node} goes back from term {term} to term {lower}")
            self._report("Monotonic Term", text.format(node=event.node, term=mirror.term, lower=event.term))
        mirror.term = event.term

    def became_candidate(self, event: BecameCandidate) -> None:
        """Start to count votes for a candidate. Check that its log has no entry from the election's term.

        Other logs can have such an entry, because another node may already have won this term.
        """
        mirror = self._nodes[event.node]
        term = mirror.term if event.term is UNKNOWN else event.term
        mirror.leads = False
        mirror.granted = set()
        if self.is_complete and mirror.last > mirror.branch.base:
            last_entry = mirror.branch.entries[mirror.last - mirror.branch.base]
            if last_entry.term >= term:
                self._report(
                    "Candidate Term",
                    stored(
                        "{node} starts an election in term {term}, but its log already has entry {index} of term "
                        "{entry_term}",
                        node=event.node,
                        term=term,
                        index=last_entry.index,
                        entry_term=last_entry.term,
                    ),
                )

    def became_leader(self, event: BecameLeader) -> bool:
        """Check a new leader. Return False if the term is unknown, or if the cluster has two leaders in this term."""
        mirror = self._nodes[event.node]
        if event.term is UNKNOWN and not self.is_complete:
            return False  # The trace doesn't give the term.
        term = mirror.term if event.term is UNKNOWN else event.term
        mirror.leads = True
        mirror.term = term
        mirror.match = {}
        leaders = self._leaders.setdefault(term, [])
        first = next((it for it in leaders if self._can_share_a_cluster(it, mirror.name)), None)
        if first == mirror.name:
            return True  # This node's election in this term is already checked.
        if first is not None:
            text = stored("{first} and {name} have both been the leader of term {term}")
            self._report("Election Safety", text.format(first=first, name=mirror.name, term=term))
            return False
        leaders.append(mirror.name)
        if self.is_complete:
            if self._forest.has_term(term):
                self._report(
                    "Candidate Term",
                    stored(
                        "{name} wins the election in term {term}, but a node has already stored an entry of this term",
                        name=mirror.name,
                        term=term,
                    ),
                )
            if self._shows_counted_votes and mirror.voter_groups is not None:
                self._check_majority(mirror, term, mirror.voter_groups)
        return True

    def _check_majority(self, mirror: Mirror, term: int, voter_groups: tuple[tuple[str, ...], ...]) -> None:
        """Check that a majority has really voted for the leader. A joint configuration needs two majorities."""
        name = mirror.name
        backed = [voter for voter in mirror.granted if self._has_voted(voter, term, name)]
        if backed:
            text = stored(
                "{name} leads term {term}, but it has votes only from {backed}. It needs votes from a majority of "
                "{voters}"
            )
        else:
            text = stored("{name} leads term {term}, but it has no votes. It needs votes from a majority of {voters}")
        for group in voter_groups:
            if not is_majority(backed, group):
                self._report(
                    "Election Quorum" if len(voter_groups) == 1 else "Joint Quorum",
                    text.format(
                        name=name, term=term, backed=listed_in_english(backed), voters=listed_in_english(group)
                    ),
                )
                return

    def _has_voted(self, voter: str, term: int, candidate: str) -> bool:
        """Return whether `voter` has voted for `candidate`. A second vote counts, too: Vote Once reports it."""
        mirror = self._nodes[voter]
        vote = mirror.votes.get(term) or mirror.lost.get(term)
        return vote == candidate or (voter, term, candidate) in self._double_votes

    # -- Vote Once -------------------------------------------------------------------------------------------

    def vote_granted(self, event: VoteGranted) -> None:
        """Check that a node votes only once in a term."""
        if event.pre or (event.term is UNKNOWN and not self.is_complete):
            return
        mirror = self._nodes[event.node]
        term = mirror.term if event.term is UNKNOWN else event.term
        first = mirror.votes.setdefault(term, event.candidate)
        if first != event.candidate:
            self._report_double_vote(mirror.name, first, event.candidate, term)

    def vote_counted(self, event: VoteCounted) -> None:
        """Record a vote that a candidate has counted. The vote stays valid, even if the voter's disk has lost it."""
        if event.pre or not event.granted or (event.term is UNKNOWN and not self.is_complete):
            return
        self._shows_counted_votes = True
        mirror = self._nodes[event.node]
        term = mirror.term if event.term is UNKNOWN else event.term
        if term == mirror.term:
            mirror.granted.add(event.voter)
        if event.voter != mirror.name:
            voter = self._nodes[event.voter]
            voter.counted_by[term] = mirror.name
            # Perhaps the voter has lost this vote in a crash, and has voted again. Now both votes count.
            new_vote = voter.votes.get(term)
            if new_vote is not None and new_vote != mirror.name and voter.lost.get(term) == mirror.name:
                self._report_double_vote(voter.name, mirror.name, new_vote, term)

    def crashed(self, event: NodeCrashed) -> None:
        """Record which term and which votes a node still has after a crash.

        A crash can lose a vote that was not on disk. Normally no candidate has seen such a vote, so the node can vote
        again. `_survives` decides which votes the checker keeps.
        """
        mirror = self._nodes[event.node]
        if self.is_complete and (event.term is UNKNOWN or mirror.durable is None):
            lost = []  # This crash loses no unsaved data, so all votes must survive it.
        else:
            lost = [(term, vote) for term, vote in mirror.votes.items() if not self._survives(mirror, term, vote)]
        for term, vote in lost:
            mirror.lost[term] = vote
            del mirror.votes[term]
        if event.term is not UNKNOWN:
            mirror.term = event.term

    def _survives(self, mirror: Mirror, term: int, vote: str) -> bool:
        """Return whether a vote is still valid after a crash.

        A vote stays valid if it is on disk, or if a candidate has counted it. The winner's own vote stays valid, too.
        """
        saved_term, saved_vote = mirror.saved
        saved = term < saved_term or (term == saved_term and vote == saved_vote)
        return saved or mirror.counted_by.get(term) == vote or mirror.name in self._leaders.get(term, ())

    def _report_double_vote(self, voter: str, first: str, second: str, term: int) -> None:
        self._double_votes |= {(voter, term, first), (voter, term, second)}
        text = stored("{voter} votes twice in term {term}: for {first} and for {second}")
        self._report("Vote Once", text.format(voter=voter, term=term, first=first, second=second))
