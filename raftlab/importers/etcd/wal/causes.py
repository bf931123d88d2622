"""Find the facts that must come before each record of a WAL, and add them to the record's `needs`."""

from bisect import bisect_left
from collections import Counter
from collections.abc import Sequence

from raftlab.importers.etcd.line_values import NOBODY, KnownLeader
from raftlab.importers.etcd.wal.records import HardState, Stored
from raftlab.importers.fact import Fact


def link_causes(records: Sequence[Fact], others: Sequence[Fact]) -> None:
    """Add the causes of each WAL record to its `needs`. `others` are the facts of all other files, sorted by time."""
    leaders = _leaders(records, others)
    _link_entries(records, others, leaders)
    states: dict[tuple[str, int], list[Fact]] = {}
    for fact in records:
        if isinstance(fact.payload, HardState):
            states.setdefault((fact.node, fact.payload.state.term), []).append(fact)
    for (node, term), facts in states.items():
        candidate, leader = facts[0].payload.state.vote, leaders.get(term, node)
        if candidate != node:  # The candidate votes for itself before it gets other votes.
            facts[0].needs += tuple(states.get((candidate, term), [])[:1])
        if leader != node and not others:  # The leader commits first. We need this rule only if no file has times.
            commits = states.get((leader, term), [])
            for fact in facts:
                at = bisect_left(commits, fact.payload.commit, key=lambda it: it.payload.commit)
                fact.needs += tuple(commits[at : at + 1])


def _leaders(records: Sequence[Fact], others: Sequence[Fact]) -> dict[int, str]:
    """Return each term's leader. If no log file names the leader, choose the node with the most votes in the WALs."""
    votes = {(state.term, state.vote, it.node) for it in records if (state := it.payload.state) and state.vote}
    leaders: dict[int, str] = {}
    for (term, vote), _ in Counter((term, vote) for term, vote, _ in sorted(votes) if vote != "0").most_common():
        leaders.setdefault(term, vote)
    for fact in others:
        if fact.form == "became_leader":
            leaders[int(fact.new_term)] = fact.node
        elif fact.form == "leader_learned" and (known := KnownLeader(*fact.args)).leader not in NOBODY:
            leaders[int(known.term)] = known.leader
    return leaders


def _link_entries(records: Sequence[Fact], others: Sequence[Fact], leaders: dict[int, str]) -> None:
    """Put each entry after the same entry in the leader's WAL, and after the first captured message that has it."""
    entries = [(fact, fact.payload.entry) for fact in records if isinstance(fact.payload, Stored)]
    created = {(entry.term, entry.index): fact for fact, entry in entries if leaders.get(entry.term) == fact.node}
    carried: dict[tuple[str, int, int], Fact] = {}
    for fact in others:
        if fact.form == "wire" and fact.payload.type == "MsgApp":
            for _, term, index, _ in fact.payload.entries:
                if leaders.get(term) == fact.node and fact.payload.term == term:
                    carried.setdefault((fact.node, term, index), fact)
                if leaders.get(term) != fact.receiver:
                    carried.setdefault((fact.receiver, term, index), fact)
    for fact, entry in entries:
        causes = created.get((entry.term, entry.index)), carried.get((fact.node, entry.term, entry.index))
        fact.needs += tuple(cause for cause in causes if cause is not None and cause is not fact)
