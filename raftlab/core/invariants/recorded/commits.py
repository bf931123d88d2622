"""Check what the nodes of a recording commit, and that leaders and snapshots keep the committed entries."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from msgspec import Struct

from raftlab.core.invariants.mirror import listed_in_english
from raftlab.core.invariants.recorded.findings import Assumption, Findings
from raftlab.core.invariants.recorded.proofs import Proof, commits, in_order, proof, stores
from raftlab.core.model import FOLLOWER, LEADER
from raftlab.language import stored

if TYPE_CHECKING:
    from raftlab.core.invariants.recorded.elections import Elections
    from raftlab.core.invariants.recorded.logs import Logs
    from raftlab.core.invariants.recorded.state import State
    from raftlab.core.log import Entry

_MOST_FOLLOWERS: Final = 4
"""A proof shows the logs of at most this many nodes that lack an entry, and this many followers that have it."""
_MOST_COMPARED: Final = 1000
"""One comparison of two logs looks at this many entries at most, so that long logs stay fast."""


class _FirstCommit(Struct, gc=False):
    """An entry, and the first state in which a node commits it."""

    entry: Entry
    state: State


class Commits:
    """Remembers the committed entries. `highest` is the highest index that a node has committed so far."""

    def __init__(self, found: Findings, elections: Elections, logs: Logs) -> None:
        self.highest = 0
        self._found, self._elections, self._logs = found, elections, logs
        self._rises: list[State] = []  # each state that raised `highest`
        self._by_index: dict[int, _FirstCommit] = {}

    def check_commit_index(self, state: State) -> None:
        """Check a commit index that has changed."""
        if state.commit < state.previous.commit:
            self._check_decrease(state)
            return
        log = state.log_at_commit()
        if state.commit > log.last_index:
            self._report_beyond_log(state, log.last_index)
        commit = min(state.commit, log.last_index)
        if state.role is LEADER and (entry := log.entry(commit)) and _commits_as_leader(state, entry):
            self._check_own_term(state, entry)
            self._check_majority(state, entry)
        self._check_same_entries(state, min(commit, self.highest))
        if commit > self.highest:
            if state.role is FOLLOWER and (entry := log.entry(commit)):
                self._check_early_follower(state, entry)
            for entry in log.between(self.highest + 1, commit):
                self._by_index[entry.index] = _FirstCommit(entry, state)
            self.highest = commit
            self._rises.append(state)

    def _check_decrease(self, state: State) -> None:
        # In Figure 2, a follower sets `commit` to min(leaderCommit, index of last new entry).
        # This can lower `commit`, but only if the leader's commit index is higher than the follower's.
        old = state.previous
        can_follow_figure_2 = not state.stays_leader and self.highest > old.commit
        if state.restarted or can_follow_figure_2:
            return
        text = old.fill_in(stored("{node} lowers its commit index from {commit} to {lower}."), lower=state.commit)
        needs = () if state.stays_leader else (Assumption.EVERY_CHANGE, Assumption.ORDER)
        self._found.add("Monotonic Commit", text, _commit_index(old), _commit_index(state), needs=needs)

    def _report_beyond_log(self, state: State, last_index: int) -> None:
        old = state.previous
        words = stored("The commit index of {node} is {commit}, but {node} has no such entry.")
        if last_index < old.log.last_index:
            words = stored(
                "The commit index of {node} is {commit}. In the same change, the end of its log moves back from "
                "index {old} to {new}."
            )
        text = stored("{node} commits entry {commit}, but its log ends at index {last_index}.")
        now = proof(state, "commit", words, old=old.log.last_index, new=last_index)
        self._found.add("Commit Within Log", state.fill_in(text, last_index=last_index), _commit_index(old), now)

    def _check_own_term(self, leader: State, entry: Entry) -> None:
        """Check that the last entry that a leader commits is from its own term."""
        index, size = entry.index, self._found.size
        if entry.term >= leader.term or size == 1:  # The only voter can safely commit any entry.
            return
        is_everywhere = sum(it.log.term_at(index) == entry.term for it in self._found.latest.values()) == size
        first = self._by_index.get(index)
        # A follower's commit doesn't count, because another bug can make it too early.
        is_by_leader = first and first.state.role is LEADER and first.entry.term == entry.term
        first_term = first.state.term if first and is_by_leader else leader.term
        was_committed = first_term < leader.term
        if was_committed:
            words = stored(
                "{node} commits entry {index} before it commits an entry from its own term {term}. This time, the "
                "leader of term {first_term} had already committed the entry. But that can be just luck."
            )
        elif is_everywhere:
            words = stored(
                "{node} commits entry {index} before it commits an entry from its own term {term}. This time the "
                "commit is safe, because all nodes have the entry. But that can be just luck."
            )
        elif index > leader.previous.commit + 1:
            words = stored(
                "{node} commits entry {index} and all earlier entries. But it has not yet committed an entry from its "
                "own term {term}."
            )
        else:
            words = stored(
                "{node} commits entry {index}. But it has not yet committed an entry from its own term {term}."
            )
        text = stored("Leader {node} commits entry {index}, but the entry is from an older term.")
        text = leader.fill_in(text, index=index)
        proofs = stores(leader, entry), proof(leader, "commit", words, index=index, first_term=first_term)
        is_harmless = was_committed or is_everywhere
        self._found.add("Own Term", text, *proofs, needs=(Assumption.VOTERS,), index=index, is_harmless=is_harmless)

    def _check_majority(self, state: State, entry: Entry) -> None:
        """Check that a majority has the entry that a node commits."""
        found, copies = self._found, self._logs.copies(entry, state)
        was_committed = entry.index <= self.highest and not self._differs(state, entry.index)
        if was_committed or found.is_majority(copies):
            return
        if not found.proves_minority({it.node for it in found.next_states(state) if it.lacks(entry)}):
            if state.role is LEADER:
                found.doubt(Assumption.MAJORITIES, "Quorum Commit", state)
            return
        text = stored("{node} commits entry {index}, but the entry is on only {copies} of {size} nodes.")
        text = state.fill_in(text, index=entry.index, copies=copies, size=found.size)
        stores_and_commits = state.since(entry) is state  # Don't quote the same line twice.
        start = _commit_index(state.previous) if stores_and_commits else stores(state, entry)
        # `lacks` treats term 0 as unknown. But a copy with this term doesn't count, so the proof must show it.
        latest = found.latest.values()
        lacking = [it for it in latest if it.lacks(entry) or (it.log.entry(entry.index) or entry).term != entry.term]
        *others, commit = _commit_without(state, lacking, entry)
        rest = (it for it in found.latest.values() if it.node != state.node)
        storing = [stores(it, entry) for it in rest if it.log.entry(entry.index) == entry]
        kept = _kept_conflicts(lacking, entry)
        proofs = *in_order([start, *storing[:_MOST_FOLLOWERS], *others[:_MOST_FOLLOWERS], *kept[:1]]), commit
        found.add("Quorum Commit", text, *proofs, needs=(Assumption.EVERY_CHANGE, Assumption.VOTERS), index=entry.index)

    def _check_early_follower(self, state: State, entry: Entry) -> None:
        """Check a follower that commits an entry before all other nodes. This is safe if a majority has the entry."""
        leader = self._elections.leaders.get(state.term)
        # If the leader's line with the entry is late, the number of copies is too low.
        if leader and not state.restarted and not self._found.latest[leader.node].lacks(entry):
            self._check_majority(state, entry)

    def _check_same_entries(self, state: State, index: int) -> None:
        """Check that a node commits the same entries up to `index` as the nodes that committed them first."""
        if not self._found.is_new("State Machine Safety"):
            return  # The search for the first difference can be long, so do it only once.
        first_new = state.previous.commit + 1
        if index := next((it for it in self._to_compare(first_new, index) if self._differs(state, it)), 0):
            while index > first_new and self._differs(state, index - 1):
                index -= 1
            self._report_different_commits(state, state.log_at_commit().between(index, index)[0])

    def _to_compare(self, first: int, last: int) -> range:
        """Return the indexes at which to compare two logs. Until Log Matching breaks, the last index is enough."""
        indexes = range(first, last + 1)
        return indexes[-1:] if self._found.is_new("Log Matching") else indexes[-_MOST_COMPARED:]

    def _report_different_commits(self, state: State, entry: Entry) -> None:
        """Report a second committed entry at one index. Also show the node's leader, if it has the first entry."""
        first = self._by_index[entry.index]
        proofs, mine = [commits(first.state, first.entry)], commits(state, entry)
        leader = self._elections.leaders.get(state.term)
        if leader and (leader.node == state.node or state.restarted):
            leader = None  # The node's commit index doesn't come from this leader.
        if leader and (has := self._logs.proof_that_leader_has(leader, first.entry)):
            text = stored(
                "{node} raises its commit index from {old} to {commit}. But its entry {index} is from term {term}, so "
                "its log differs from the leader's."
            )
            mine = proof(state, "commit", text, old=state.previous.commit, index=entry.index, term=entry.term)
            proofs = in_order([*proofs, has])
            if entry.term == state.term and entry.text and entry.text == first.entry.text:
                changed = _changes_term(state, entry, first.entry)
                if changed.state is state:
                    mine = changed
                else:
                    proofs = in_order([*proofs, changed])
        text = stored("Two different entries are committed at index {shared}.", shared=entry.index)
        self._found.add("State Machine Safety", text, *proofs, mine, index=entry.index)

    def _differs(self, state: State, index: int) -> bool:
        """Return whether this node's entry at `index` has another term than the entry that was committed first."""
        entry, first = state.log_at_commit().entry(index), self._by_index.get(index)
        return entry is not None and first is not None and entry.term != first.entry.term

    def check_snapshot(self, state: State) -> None:
        """Check that a new snapshot has the term of the committed entry at its index."""
        index, term = state.log.snapshot_index, state.log.snapshot_term
        first = self._by_index.get(index)
        if not term or first is None or first.entry.term == term:
            return
        if state.previous.commit < index <= state.commit and self._differs(state, index):
            return  # The same line also commits a wrong entry. So the mistake is the commit, not the snapshot.
        text = state.fill_in(stored("The snapshot of {node} has the wrong term for entry {index}."), index=index)
        says = stored("{node} says that entry {index} is from term {term}.")
        proofs = commits(first.state, first.entry), proof(state, "before", says, index=index, term=term)
        self._found.add("Snapshot Term", text, *proofs, index=index)

    def check_after_snapshot(self, state: State) -> None:
        """Check that a follower keeps the committed entries after a new snapshot, if the majority needs its copies."""
        found, old = self._found, state.previous
        first = self._by_index.get(min(self.highest, old.log.last_index))
        if first is None or state.restarted or state.role is LEADER:
            return
        entry, index = first.entry, first.entry.index
        if index <= state.log.last_index or old.log.term_at(index) != entry.term:
            return
        remaining = sum(not it.lacks(entry) for it in found.latest.values())
        if found.is_majority(max(remaining, self._logs.copies(entry, state) - 1)):
            return  # Perhaps the node has never confirmed the entry.
        text = state.fill_in(stored("{node} deletes the committed entry {index}."), index=index)
        words = stored("{node} has a new snapshot that ends before this entry. The entry is gone.")
        proofs = *in_order([stores(old, entry), commits(first.state, entry)]), proof(state, "last", words)
        needs = Assumption.NUMBERED, Assumption.ORDER, Assumption.EVERY_CHANGE, Assumption.VOTERS
        found.add("Needless Truncation", text, *proofs, needs=needs, index=index)

    def check_new_leader(self, leader: State) -> None:
        """Check that a new leader has the entries that were first committed in a lower term."""
        committer = next((it for it in reversed(self._rises) if it.term < leader.term), None)
        if committer is None:
            return
        log = committer.log_at_commit()
        entries = map(log.entry, self._to_compare(leader.log.snapshot_index + 1, committer.commit))
        entry = next((it for it in entries if it and leader.lacks(it)), None)
        if entry is None:
            return
        while (earlier := log.entry(entry.index - 1)) and leader.lacks(earlier):
            entry = earlier  # The user looks for the first difference.
        index = entry.index
        if index > leader.log.last_index:
            text = stored("{node} leads term {term}, but doesn't have the committed entry {index}.")
        else:
            text = stored("{node} leads term {term}, but its entry {index} is not the committed one.")
        before = [commits(committer, entry)]
        if deletion := self._logs.last_deletion(leader.node, entry):
            before.append(proof(deletion, "last", stored("{node} loses its copy of entry {index}."), index=index))
        leads = proof(leader, "role", stored("{node} is the leader, but it doesn't have this entry."))
        self._found.add("Leader Completeness", leader.fill_in(text, index=index), *in_order(before), leads, index=index)


def _commits_as_leader(leader: State, entry: Entry) -> bool:
    """Return whether a leader has decided to commit this entry.

    If its previous line shows a follower or a lower term, the node may have learned the commit from an old leader.
    """
    old = leader.previous
    return entry.term == leader.term or (old.term == leader.term and old.role is not FOLLOWER)


def _commit_without(state: State, lacking: list[State], entry: Entry) -> list[Proof]:
    """Return the proofs that nodes lack an entry, and then the commit.

    If three or more logs are too short, only the commit's sentence names their nodes.
    """
    short = sorted(it.node for it in lacking if it.log.last_index < entry.index)
    if len(short) < 3:
        return [*(_lacking(it, entry) for it in lacking), commits(state, entry)]
    text = stored("{node} commits entry {index}, but {nodes} don't have it.")
    commit = proof(state, "commit", text, index=entry.index, nodes=listed_in_english(short))
    return [*(_lacking(it, entry) for it in lacking if it.node not in short), commit]


def _kept_conflicts(lacking: list[State], entry: Entry) -> list[Proof]:
    """Return the proofs that nodes have reached the term of `entry`, but keep an older entry at its index."""
    text = stored("{node} is now in term {term}, but still has its entry {index} from term {old}.")
    return [
        proof(it, "term", text, index=own.index, old=own.term)
        for it in lacking
        if (own := it.log.entry(entry.index)) and it.since(own).term < entry.term == it.term
    ]


def _lacking(state: State, entry: Entry) -> Proof:
    """Return the proof that a node has another entry at this index, or that its log is too short."""
    index, last, term = entry.index, state.log.last_index, state.log.term_at(entry.index)
    if index <= last:
        text = stored(
            "At the time of the commit, {node} has a different entry {index} (term {term}, not {committed_term})."
        )
        if (own := state.log.entry(index)) and own in (storing := state.since(own)).added:
            text = stored(
                "{node} doesn't count for the majority: it stores entry {index} from term {term}, "
                "not from term {committed_term}."
            )
            return proof(storing, "log", text, index=index, term=term, committed_term=entry.term)
    elif last:
        text = stored(
            "The log of {node} ends at index {last}, so {node} doesn't have entry {index}. "
            "This is the last state of {node} before the commit."
        )
    else:
        text = stored("The log of {node} is empty. This is the last state of {node} before the commit.")
    return proof(state, "last", text, index=index, last=last, term=term, committed_term=entry.term)


def _commit_index(state: State) -> Proof:
    return proof(state, "commit", stored("The commit index of {node} is {commit}."))


def _changes_term(state: State, entry: Entry, original: Entry) -> Proof:
    """Return the proof that a node stores its leader's entry `original` with another term. `state` commits it."""
    storing = state.since(entry)
    text = stored("{node} stores entry {index} with term {term}, but its leader has this entry with term {other}.")
    if storing is state:
        text = stored(
            "{node} stores and commits entry {index} with term {term}, but its leader has this entry with term {other}."
        )
    return proof(storing, "log", text, index=entry.index, term=entry.term, other=original.term)
