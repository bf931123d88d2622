"""Check how the nodes of a recording store, delete and commit entries."""

from __future__ import annotations

import re
from collections import defaultdict
from typing import TYPE_CHECKING, Final

from raftlab.core.invariants.recorded.state import Claim, Findings, Proof, State, in_order, in_term
from raftlab.core.model import FOLLOWER, LEADER
from raftlab.language import stored

if TYPE_CHECKING:
    from collections.abc import Sequence

    from raftlab.core.invariants.recorded.elections import Elections
    from raftlab.core.log import Entry, Log

_CUT_AT: Final = 60
"""Recorders shorten each command to this number of characters."""
_MOST_FOLLOWERS: Final = 4
"""A proof shows the logs of at most this many nodes that lack an entry."""


class Logs:
    """Remembers all entries, by index and term. `commits` has each state that raised `highest_commit`."""

    def __init__(self, found: Findings, elections: Elections, states: Sequence[State]) -> None:
        self._copies: defaultdict[tuple[int, int], dict[str, State]] = defaultdict(dict)
        self.commits: list[State] = []
        self.highest_commit = 0
        self._found, self._elections = found, elections
        # Each value has three parts: an entry, the term of the previous entry, and the first state with the entry.
        self._stored: dict[tuple[int, int], tuple[Entry, int | None, State]] = {}
        self._commands: set[tuple[int, str]] = set()  # the term and the command of each entry
        self._committed: dict[int, tuple[Entry, State]] = {}
        self._deletions: dict[tuple[str, int, int], State] = {}  # The key is a node, an index and a term.
        for state in states:  # A process can still answer while the test is killing it, so include its copies.
            for entry in state.added:
                self._copies[entry.index, entry.term].setdefault(state.node, state)

    def copies(self, entry: Entry, now: State) -> int:
        """Return how many nodes may have stored an entry before the state `now`."""
        return len(self._found.nodes_until(now, self._copies[entry.index, entry.term]))

    def leader_has(self, term: int, entry: Entry) -> bool:
        """Return whether the recording proves that the leader of a term has an entry."""
        leader = self._elections.leaders.get(term)
        return entry.term == term or (leader is not None and leader.log.term_at(entry.index) == entry.term)

    def changed(self, state: State) -> None:
        """Check a log that has changed."""
        if state.deleted is not None:
            for gone in state.previous.log.between(state.deleted.index, state.previous.log.last_index):
                self._deletions[state.node, gone.index, gone.term] = state
        if state.deleted is not None and not state.restarted:
            self._deleted(state, state.deleted)
        if state.has_new_snapshot:
            self._snapshot(state)
        before = state.log.term_at(state.added[0].index - 1) if state.added else None
        for entry in state.added:
            other, other_before, first = self._stored.setdefault((entry.index, entry.term), (entry, before, state))
            if first is state and state.role is not LEADER and (entry.term, entry.text) not in self._commands:
                self._created(state, entry)
            self._commands.add((entry.term, entry.text))
            if before != other_before and before and other_before:
                self._different_starts(first, other_before, state, entry)
            elif entry.text != other.text and commands_differ(entry.text, other.text):
                self._found.add(
                    "Log Matching",
                    stored(
                        "Entry {index} from term {term} has two different commands.", index=entry.index, term=entry.term
                    ),
                    _stores_command(first, other),
                    _stores_command(state, entry),
                    index=entry.index,
                )
            before = entry.term

    def _different_starts(self, first: State, first_before: int, state: State, entry: Entry) -> None:
        """Report an entry that follows one entry in the state `first`, and a different entry in `state`."""
        old, node, index = state.previous, state.node, entry.index - 1
        replaced, before = old.log.entry(index), state.log.term_at(index)
        if replaced and replaced.term != before and old.log.term_at(entry.index) == entry.term:
            headline = stored(
                "{node} replaces entry {index}, but doesn't delete its old entry {kept}.",
                node=node,
                index=index,
                kept=entry.index,
            )
            text = stored(
                "{node} replaces this entry with an entry from term {term}, but keeps entry {kept}.",
                node=node,
                term=before,
                kept=entry.index,
            )
            proofs = _stores(old, replaced), Proof(state, "log", text)
        else:
            headline = (
                stored(
                    "{node} stores entry {index} from term {term} again, but now after a different entry.",
                    node=node,
                    index=entry.index,
                    term=entry.term,
                )
                if first.node == node
                else stored(
                    "{first} and {node} both have term {term} at index {index}, but their earlier entries differ.",
                    first=first.node,
                    node=node,
                    index=entry.index,
                    term=entry.term,
                )
            )
            proofs = _stores_after(first, entry, first_before), _stores_after(state, entry, before)
        self._found.add("Log Matching", headline, *proofs, index=index)

    def _created(self, state: State, entry: Entry) -> None:
        """Check a new command that appears first on a node that is not the leader."""
        old, node, index, term = state.previous, state.node, entry.index, entry.term
        winner = self._elections.winner(term)
        # The leader may have sent the entry just before it wrote its line. But then its next line has the entry.
        later = next((it for it in self._found.next_states(state) if it.node == winner), None)
        if term != state.term or winner == node or later is None or later.term > term or later.restarted:
            return
        copy = later.log.entry(index)
        if _lacks(later.log, entry) or (copy is not None and commands_differ(copy.text, entry.text)):
            text = stored(
                "{node} stores entry {index} from term {term}. {winner} wins this term, but the next line of {winner} "
                "doesn't have this entry.",
                winner=winner,
                node=node,
                index=index,
                term=term,
            )
            self._found.add(
                "Leader Creates Entries",
                stored("{node} creates entry {index}, but it is not the leader.", node=node, index=index),
                in_term(old),
                Proof(state, "log", text),
                needs=(Claim.EVERY_CHANGE, Claim.VOTERS),
                index=index,
            )

    def _deleted(self, state: State, entry: Entry) -> None:
        """Check a deletion that begins at `entry`. A leader's own entries and committed entries must stay."""
        old, node, index = state.previous, state.node, entry.index
        deletes = Proof(state, "log" if state.added else "last", stored("{node} no longer has this entry.", node=node))
        if (new := state.log.entry(index)) and new.term != entry.term:
            text = stored("{node} replaces this entry with an entry from term {term}.", node=node, term=new.term)
            deletes = Proof(state, "log", text)
        stores = old.since(entry)
        has = Proof(
            stores,
            "log" if entry in stores.added else "last",
            stored("{node} has entry {index} from term {term}.", node=node, index=index, term=entry.term),
        )
        if state.role is old.role is LEADER and state.term == old.term:
            self._found.add(
                "Leader Append-Only",
                stored("Leader {node} deletes its entry {index}.", node=node, index=index),
                has,
                deletes,
                index=index,
            )
        elif (
            self.leader_has(state.term, entry) and not state.has_new_snapshot and state.log.term_at(index) != entry.term
        ):
            leader = self._elections.leaders.get(state.term)
            text = stored(
                "{node} deletes entry {index}, although this entry comes from the leader of the current term.",
                node=node,
                index=index,
            )
            proofs = [has]
            if leader is not None and leader.node == node:
                text = stored(
                    "{node} deletes entry {index} in term {term}, but {node} itself was the leader of this term.",
                    node=node,
                    index=index,
                    term=state.term,
                )
            elif leader is not None and (leader_has := self._leader_proof(leader, entry)):
                text = stored(
                    "{node} deletes entry {index}, although this entry matches the log of leader {leader}.",
                    node=node,
                    index=index,
                    leader=leader.node,
                )
                proofs = sorted((has, leader_has), key=lambda it: (it.state.at_us, it.state.line))
            # If the term has changed, the recording may lack a line in which another leader deleted the entry.
            needs = () if state.term == old.term else (Claim.EVERY_CHANGE,)
            rule = "Needless Truncation"
            if new and (index, new.term) in self._stored:  # The new entry isn't invented, so the conflict was real.
                rule = "Current Leader"
                text = stored(
                    "In term {term}, {node} replaces entry {index} with an entry that the leader of this term "
                    "doesn't have.",
                    node=node,
                    index=index,
                    term=state.term,
                )
            self._found.add(rule, text, *proofs, deletes, needs=needs, index=index)
        if index <= old.commit:
            while old.previous.line and old.previous.commit >= index:
                old = old.previous  # The proof shows the line of the commit.
            has = Proof(old, "commit", stored("{node} has committed entry {index}.", node=node, index=index))
            self._found.add(
                "Commit Is Final",
                stored("{node} deletes the committed entry {index}.", node=node, index=index),
                has,
                deletes,
                index=index,
            )

    def _leader_proof(self, leader: State, entry: Entry) -> Proof | None:
        """Return a line so far in which this leader has the entry in its log, or None."""
        states = [leader]
        if first := self._stored.get((entry.index, entry.term)):
            states.append(first[2])
        for it in states:
            if (it.node, it.term) == (leader.node, leader.term) and it.log.term_at(entry.index) == entry.term:
                values = {"node": it.node, "term": it.term, "index": entry.index, "entry_term": entry.term}
                if (earlier := it.since(entry)) is it:
                    return Proof(
                        it,
                        "log",
                        stored("{node} leads term {term}, and has entry {index} from term {entry_term}.", **values),
                    )
                text = stored(
                    "{node} leads term {term}. It has entry {index} from term {entry_term} (see line {line}).",
                    line=earlier.line,
                    **values,
                )
                return Proof(it, "role", text)
        return None

    def _snapshot(self, state: State) -> None:
        """Check that a new snapshot has the term of the committed entry at its index."""
        index, term = state.log.snapshot_index, state.log.snapshot_term
        if term and index in self._committed:
            entry, first = self._committed[index]
            # The same line can also commit a wrong entry. Then the mistake is the commit, not the snapshot.
            if entry.term != term and not (
                state.previous.commit < index <= state.commit and self._differs(state, index)
            ):
                self._found.add(
                    "Snapshot Term",
                    stored(
                        "The snapshot of {node} has the wrong term for entry {index}.", node=state.node, index=index
                    ),
                    _commits(first, entry),
                    Proof(
                        state,
                        "before",
                        stored(
                            "{node} says that entry {index} is from term {term}.",
                            node=state.node,
                            index=index,
                            term=term,
                        ),
                    ),
                    index=index,
                )

    def leads(self, state: State) -> None:
        """Check that a new leader has the last entry that a node committed in a lower term."""
        first = next((it for it in reversed(self.commits) if it.term < state.term), None)
        entry = _committed_log(first).entry(first.commit) if first else None
        if first is None or entry is None or entry.index <= state.log.snapshot_index:
            return
        if _lacks(state.log, entry):
            while (earlier := _committed_log(first).entry(entry.index - 1)) and _lacks(state.log, earlier):
                entry = earlier  # The reader looks for the first difference.
            values = {"node": state.node, "term": state.term, "index": entry.index}
            if entry.index > state.log.last_index:
                text = stored("{node} leads term {term}, but doesn't have the committed entry {index}.", **values)
            else:
                text = stored(
                    "{node} leads term {term}, but has a different entry {index} than the committed one.", **values
                )
            proofs = [_commits(first, entry)]
            if deletion := self._deletions.get((state.node, entry.index, entry.term)):
                proofs.append(
                    Proof(
                        deletion,
                        "last",
                        stored("{node} loses its copy of entry {index}.", node=state.node, index=entry.index),
                    )
                )
            self._found.add(
                "Leader Completeness",
                text,
                *sorted(proofs, key=lambda it: (it.state.at_us, it.state.line)),
                Proof(state, "role", stored("{node} is the leader, but it doesn't have this entry.", node=state.node)),
                index=entry.index,
            )

    def committed(self, state: State) -> None:
        """Check a new commit index."""
        old, node, commit, log = state.previous, state.node, state.commit, _committed_log(state)
        if commit < old.commit:
            # In Figure 2, a follower sets `commit` to min(leaderCommit, index of last new entry).
            # This can lower `commit`, but only if the leader's commit index is higher than the follower's.
            if not state.restarted and (state.role is old.role is LEADER or self.highest_commit <= old.commit):
                text = stored(
                    "{node} lowers its commit index from {commit} to {lower}.",
                    node=node,
                    commit=old.commit,
                    lower=commit,
                )
                needs = () if state.role is old.role is LEADER else (Claim.EVERY_CHANGE, Claim.ORDER)
                self._found.add("Monotonic Commit", text, _commit_index(old), _commit_index(state), needs=needs)
            return
        if commit > log.last_index:
            text = stored(
                "{node} commits entry {commit}, but its log ends at index {last_index}.",
                node=node,
                commit=commit,
                last_index=log.last_index,
            )
            now = _commit_index(state)
            if log.last_index < old.log.last_index:
                words = stored(
                    "The commit index of {node} is {commit}. In the same change, the end of its log moves back from "
                    "index {old} to {new}.",
                    node=node, commit=commit, old=old.log.last_index, new=log.last_index,
                )  # fmt: skip
                now = Proof(state, "commit", words)
            self._found.add("Commit Within Log", text, _commit_index(old), now)
            commit = log.last_index
        # A new leader may have learned this commit index as a follower. Check only what it commits as the leader.
        if (
            state.role is LEADER
            and (entry := log.entry(commit))
            and (entry.term == state.term or (old.term == state.term and old.role is not FOLLOWER))
        ):
            self._leader_commits(state, entry)
        # Compare only the last entry. If both logs have this entry, Log Matching checks the earlier entries.
        shared = min(commit, self.highest_commit)
        if shared > old.commit and self._differs(state, shared) and not self._found.has("State Machine Safety"):
            while shared - 1 > old.commit and self._differs(state, shared - 1):
                shared -= 1
            self._different_commits(state, log.between(shared, shared)[0])
        if commit > self.highest_commit:
            for entry in log.between(self.highest_commit + 1, commit):
                self._committed[entry.index] = (entry, state)
            self.highest_commit = commit
            self.commits.append(state)

    def _different_commits(self, state: State, entry: Entry) -> None:
        """Report a second committed entry at one index. Also show the node's leader, if it has the first entry."""
        other, first = self._committed[entry.index]
        proofs, mine = [_commits(first, other)], _commits(state, entry)
        leader = self._elections.leaders.get(state.term)
        if leader and leader.node != state.node and not state.restarted and (has := self._leader_proof(leader, other)):
            text = stored(
                "{node} raises its commit index from {old} to {commit}. But its entry {index} is from term {term}, so "
                "its log differs from the leader's.",
                node=state.node,
                old=state.previous.commit,
                commit=state.commit,
                index=entry.index,
                term=entry.term,
            )
            proofs, mine = in_order([*proofs, has]), Proof(state, "commit", text)
        text = stored("Two different entries are committed at index {shared}.", shared=entry.index)
        self._found.add("State Machine Safety", text, *proofs, mine, index=entry.index)

    def _differs(self, state: State, index: int) -> bool:
        """Return whether this node's entry at `index` has another term than the entry that was committed first."""
        entry, known = _committed_log(state).entry(index), self._committed.get(index)
        return entry is not None and known is not None and entry.term != known[0].term

    def _leader_commits(self, state: State, entry: Entry) -> None:
        """Check that a leader commits an entry of its own term, and that a majority has this entry."""
        node, index, size = state.node, entry.index, self._elections.size
        if entry.term < state.term and size > 1 and not self._found.has("Own Term"):
            is_everywhere = sum(it.log.term_at(index) == entry.term for it in self._found.latest.values()) == size
            self._found.add(
                "Own Term",
                stored(
                    "Leader {node} commits entry {index}, but the entry is from an older term.",
                    node=node,
                    index=index,
                ),
                _stores(state, entry),
                Proof(
                    state,
                    "commit",
                    stored(
                        "{node} commits this entry before it commits an entry from its own term {term}. This time the "
                        "commit is safe, because all nodes have the entry.",
                        node=node,
                        term=state.term,
                    )
                    if is_everywhere
                    else stored(
                        "{node} commits this entry before it commits an entry from its own term {term}.",
                        node=node,
                        term=state.term,
                    ),
                ),
                needs=(Claim.VOTERS,),  # In a cluster with one voter, the leader can safely commit any entry.
                index=index,
            )
        copies = self.copies(entry, state)
        if 2 * copies > size or (index <= self.highest_commit and not self._differs(state, index)):
            return
        if self._found.proves_minority({it.node for it in self._found.next_states(state) if _lacks(it.log, entry)}):
            start = _commit_index(state.previous) if state.since(entry) is state else _stores(state, entry)
            others = [_lacking(it, entry) for it in self._found.latest.values() if _lacks(it.log, entry)]
            self._found.add(
                "Quorum Commit",
                stored(
                    "{node} commits entry {index}, but the entry is on only {copies} of {size} nodes.",
                    node=node,
                    index=index,
                    copies=copies,
                    size=size,
                ),
                *in_order([start, *others[:_MOST_FOLLOWERS]]),
                _commits(state, entry),
                needs=(Claim.EVERY_CHANGE, Claim.VOTERS),
                index=index,
            )


def commands_differ(one: str, other: str) -> bool:
    """Return whether two texts are certainly different commands.

    Two nodes may print the same command in different ways. So the comparison ignores memory addresses, brackets and the
    order of words.
    """
    if not one or not other or max(len(one), len(other)) == _CUT_AT:
        return False
    words = [sorted(re.findall(r"-?\w+", re.sub(r"(0x|@)[0-9a-fA-F]{5,}", "", it))) for it in (one, other)]
    return words[0] != words[1]


def _lacks(log: Log, entry: Entry) -> bool:
    """Return whether a log certainly lacks an entry. If the term at this index is unknown, return False."""
    return entry.index > log.last_index or (log.term_at(entry.index) or entry.term) != entry.term


def _committed_log(state: State) -> Log:
    """Return the log that has the newly committed entries: the log of this state or of the previous state.

    One recorded line can both commit entries and move them into a snapshot.
    """
    old, new = state.previous.log, state.log
    if new.snapshot_index > old.snapshot_index and (term := new.term_at(state.commit)):
        return old if old.term_at(state.commit) == term else new
    return new


def _stores(state: State, entry: Entry) -> Proof:
    text = stored("{node} stores entry {index} from term {term}.", node=state.node, index=entry.index, term=entry.term)
    return Proof(state.since(entry), "log", text)


def _stores_command(state: State, entry: Entry) -> Proof:
    text = stored("{node} stores `{text}` as entry {index}.", node=state.node, text=entry.text, index=entry.index)
    return Proof(state, "log", text)


def _lacking(state: State, entry: Entry) -> Proof:
    node, index, last = state.node, entry.index, state.log.last_index
    if index <= last:
        term = state.log.term_at(index)
        text = stored("{node} has a different entry {index}, from term {term}.", node=node, index=index, term=term)
        if (own := state.log.entry(index)) and own in (storing := state.since(own)).added:
            return Proof(storing, "log", text)
    elif last:
        text = stored(
            "The log of {node} ends at index {last}, so {node} doesn't have entry {index}.",
            node=node,
            last=last,
            index=index,
        )
    else:
        text = stored("The log of {node} is empty.", node=node)
    return Proof(state, "last", text)


def _stores_after(state: State, entry: Entry, before: int | None) -> Proof:
    text = stored(
        "{node} stores entry {index}. The entry before it is from term {before}.",
        node=state.node,
        index=entry.index,
        before=before,
    )
    return Proof(state, "log", text)


def _commits(state: State, entry: Entry) -> Proof:
    if state.commit > entry.index:
        text = stored(
            "{node} commits up to entry {commit}. This includes entry {index} from term {term}.",
            node=state.node,
            commit=state.commit,
            index=entry.index,
            term=entry.term,
        )
        return Proof(state, "commit", text)
    return Proof(
        state,
        "commit",
        stored("{node} commits entry {index} from term {term}.", node=state.node, index=entry.index, term=entry.term),
    )


def _commit_index(state: State) -> Proof:
    return Proof(
        state, "commit", stored("The commit index of {node} is {commit}.", node=state.node, commit=state.commit)
    )
