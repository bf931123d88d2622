"""Find the lines in a node's log file that match records in its WAL. These lines give the records their times."""

from __future__ import annotations

from bisect import bisect_left
from typing import TYPE_CHECKING

from raftlab.importers.etcd.line_values import (
    NEW_ROLES,
    NOBODY,
    VOTE_DECISIONS,
    KnownLeader,
    RaftStart,
    VoteDecision,
    VoteRequest,
)

if TYPE_CHECKING:
    from collections.abc import Sequence

    from raftlab.importers.fact import Fact

End = tuple[int, int]
"""The term and the index of the last entry in a log."""

_STARTS_AND_ENDS = frozenset({"process_started", "new_raft", "process_ended", "fatal", "removed_itself"})
_LOSES_LEADER = frozenset({"became_candidate", "became_pre_candidate", "leader_lost", "leader_forgotten", "new_raft"})


class Landmarks:
    """Lookup tables for one node's log file. A position is an index into `facts`.

    `terms`, `has_leader` and `process` (a number for each process) have the node's state at each position.
    `ends` gives the last line that shows each `End`. `boots` gives the last start with each (term, commit index, End).
    `votes` gives the line for each (term, candidate). The other tables give the lines for each log index.
    """

    def __init__(self, facts: Sequence[Fact]) -> None:
        self.facts = facts
        self.terms: list[int] = []
        self.has_leader: list[bool] = []
        self.process: list[int] = []
        self.ends: dict[End, int] = {}
        self.boots: dict[tuple[int, int, End], int] = {}
        self.votes: dict[tuple[int, str], int] = {}
        self.conflicts: dict[int, list[int]] = {}
        self.taken: dict[int, int] = {}
        self.restored: dict[int, int] = {}
        self.applied: dict[int, int] = {}
        term, has_leader, process = 0, False, 0
        for place, fact in enumerate(facts):
            before = term
            term = _term_after(fact, term)
            if fact.form == "became_leader" or (fact.form == "leader_learned" and fact.args[0] not in NOBODY):
                has_leader = True
            elif term != before or fact.form in _LOSES_LEADER:
                has_leader = False
            if fact.form in _STARTS_AND_ENDS:
                process += 1
            self.terms.append(term)
            self.has_leader.append(has_leader)
            self.process.append(process)
            self._mark(place, fact)

    def _mark(self, place: int, fact: Fact) -> None:
        args = fact.args
        match fact.form:
            case "new_raft":
                start = RaftStart(*args)
                end = int(start.last_term), int(start.last_index)
                self.ends[end] = place
                self.boots[int(start.term), int(start.commit), end] = place
            case "vote_sent":
                request = VoteRequest(*args)
                self.ends[int(request.last_term), int(request.last_index)] = place
            case form if form in VOTE_DECISIONS:
                decision = VoteDecision(*args)
                self.ends[int(decision.own_last_term), int(decision.own_last_index)] = place
                if form == "vote_cast" and not decision.is_pre:
                    self.votes.setdefault((int(decision.own_term), decision.candidate), place)
            case "became_candidate":
                self.votes.setdefault((int(fact.new_term), fact.node), place)
            case "conflict":
                self.conflicts.setdefault(int(args[0]), []).append(place)
            case "snapshot_taken":
                self.taken.setdefault(int(args[0]), place)
            case "snapshot_restored":
                self.restored.setdefault(int(args[0]), place)
            case "entry_applied":
                self.applied.setdefault(int(args[0]), place)

    def at_term(self, term: int, start: int) -> int:
        """Return the first position in `term`, from `start` on.

        If the file skips `term`, return the position before the next term. If it ends before `term`, return `start`.
        """
        for place in range(max(start, 0), len(self.terms)):
            if self.terms[place] >= term:
                return place if self.terms[place] == term else max(start, place - 1)
        return start

    def end_of_term(self, place: int) -> int:
        """Return the first position after `place` where the term or the process changes, or else `len(facts)`."""
        for after in range(place + 1, len(self.terms)):
            if (self.terms[after], self.process[after]) != (self.terms[place], self.process[place]):
                return after
        return len(self.terms)

    def under_leader(self, term: int, start: int) -> int:
        """Return the first position from `start` on where the node knows the leader of `term`, or else `start`."""
        if start < 0 or self.has_leader[start] or self.terms[start] != term:
            return start
        for place in range(start + 1, len(self.terms)):
            if self.terms[place] != term or self.process[place] != self.process[start]:
                return start
            if self.has_leader[place]:
                return place
        return start

    def before_time(self, at_us: int, start: int) -> int:
        """Return the position of the last line before the time `at_us`, but at least `start`."""
        return max(start, bisect_left(self.facts, at_us, key=lambda fact: fact.at_us) - 1)


def _term_after(fact: Fact, term: int) -> int:
    """Return the node's term after a line. `term` is its term before this line."""
    match fact.form:
        case form if form in NEW_ROLES:
            return int(fact.new_term)
        case "new_raft":
            return max(term, int(RaftStart(*fact.args).term))
        case "leader_learned":
            return max(term, int(KnownLeader(*fact.args).term))
        case "vote_sent" if (request := VoteRequest(*fact.args)).word == "MsgVote":
            return max(term, int(request.term))
        case "vote_cast" | "vote_rejected" if not (decision := VoteDecision(*fact.args)).is_pre:
            return max(term, int(decision.own_term))
    return term
