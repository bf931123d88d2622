"""Use messages, polls and log files to find the time when a node reached a term, an entry or a commit index."""

from bisect import bisect_left
from collections.abc import Sequence
from itertools import accumulate

from raftlab.importers.etcd.messages import FROM_LEADER, HEARTBEAT_US, PRE_VOTES, WITHOUT_TERM
from raftlab.importers.fact import Fact

_SHORTEST_ELECTION_TIMEOUT_US = 5 * HEARTBEAT_US
"""etcd refuses an election timeout of less than five heartbeats."""


class Rising:
    """Samples (value, time) of a number that never falls."""

    def __init__(self, samples: list[tuple[int, int]]) -> None:
        self.samples = sorted(samples)
        self._after_us = [0, *accumulate((at_us + 1 for _, at_us in self.samples), max)]

    def earliest_us(self, value: int) -> int:
        """Return the time just after the last sample with a lower value, or 0."""
        return self._after_us[bisect_left(self.samples, (value, 0))]


class Evidence:
    """Shows when one node's state changed. It needs facts that are sorted by time.

    `commits` has samples of the node's commit index. `ends` has samples of its last index, for each term in which it is
    the leader. `elected_us` says when a log file first names the leader of each term.
    """

    def __init__(self, facts: Sequence[Fact], node: str) -> None:
        self.elected_us: dict[int, int] = {}
        self._begun_us: dict[int, int] = {}  # when any node first logs each term
        self._first_us: dict[int, int] = {}  # when a message or a poll first shows this node in each term
        terms, commits = [], []
        ends: dict[int, list[tuple[int, int]]] = {}
        for fact in facts:
            if term := _term_shown(fact, node):
                terms.append((term, fact.at_us))
                self._first_us.setdefault(term, fact.at_us)
            if fact.form in ("became_candidate", "became_follower"):
                self._begun_us.setdefault(int(fact.new_term), fact.at_us)
            elif fact.form in ("became_leader", "leader_learned"):
                self.elected_us.setdefault(int(fact.args[-1]), fact.at_us)
            elif fact.form == "poll" and fact.node == node:
                raft = fact.payload.raft
                if (commit := raft.commit if raft else fact.payload.index) is not None:
                    commits.append((commit, fact.at_us))
                if raft and node in (raft.progress or ()):
                    ends.setdefault(raft.term, []).append((raft.progress[node].match, fact.at_us))
        self._terms, self.commits = Rising(terms), Rising(commits)
        self.ends = {term: Rising(samples) for term, samples in ends.items()}

    def reached_us(self, term: int) -> int:
        """Estimate when the node reached a term, or return 0. If no message or poll helps, use the other log files."""
        if term in self._first_us:
            return self._first_us[term]
        earliest_us = self._terms.earliest_us(term)
        if not earliest_us:
            return self._begun_us.get(term, 0)
        # The node was last seen in a lower term. So assume that its election timer ran out as early as possible.
        last_sample_us = earliest_us - 1
        timeout_us = last_sample_us + _SHORTEST_ELECTION_TIMEOUT_US
        return min([timeout_us, *(at_us for higher, at_us in self._first_us.items() if higher > term)])


def _term_shown(fact: Fact, node: str) -> int:
    """Return the node's term according to a captured message or a poll, or 0 if the fact doesn't show it."""
    seen = fact.payload
    if fact.form == "wire" and seen.type not in PRE_VOTES and seen.type not in WITHOUT_TERM:
        return int(seen.term) if fact.node == node or (fact.receiver == node and seen.type in FROM_LEADER) else 0
    return int(seen.raft.term) if fact.form == "poll" and fact.node == node and seen.raft else 0
