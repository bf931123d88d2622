"""Check how the nodes of a recording store and delete entries."""

from __future__ import annotations

import re
from collections import Counter, defaultdict
from typing import TYPE_CHECKING, Final

from msgspec import Struct
from msgspec.structs import replace

from raftlab.core.invariants.recorded.findings import Assumption, Findings
from raftlab.core.invariants.recorded.proofs import Proof, in_order, in_term, proof, stores
from raftlab.core.model import CANDIDATE, LEADER
from raftlab.language import stored

if TYPE_CHECKING:
    from collections.abc import Sequence

    from raftlab.core.invariants.recorded.elections import Elections
    from raftlab.core.invariants.recorded.state import State
    from raftlab.core.log import Entry

LONGEST_COMMAND: Final = 60
"""Recorders shorten each command to this number of characters."""
_ALL_VOTES: Final = (
    Assumption.NUMBERED,
    Assumption.ORDER,
    Assumption.EVERY_CHANGE,
    Assumption.VOTERS,
    Assumption.VOTES,
)
"""With these assumptions, a term has no leader if no node gets the votes of a majority."""


class _FirstCopy(Struct, gc=False):
    """An entry, and the first state in which a node has it. `term_before` is the term of the entry before it."""

    entry: Entry
    term_before: int | None
    state: State


class Logs:
    """Remembers all entries by their index and term."""

    def __init__(self, found: Findings, elections: Elections, states: Sequence[State]) -> None:
        self._found, self._elections = found, elections
        self._first_copies: dict[tuple[int, int], _FirstCopy] = {}
        self._commands: dict[tuple[int, str], _FirstCopy] = {}  # the first entry with each term and command
        self._deletions: dict[tuple[str, int, int], State] = {}  # The key is a node, an index and a term.
        self._copies: defaultdict[tuple[int, int], dict[str, State]] = defaultdict(dict)
        for state in states:  # A process can still answer while the test is killing it, so include its copies.
            for entry in state.added:
                self._copies[entry.index, entry.term].setdefault(state.node, state)

    def copies(self, entry: Entry, now: State) -> int:
        """Return how many nodes may have stored an entry before the state `now`."""
        return len(self._found.nodes_until(now, self._copies[entry.index, entry.term]))

    def leader_has(self, term: int, entry: Entry) -> bool:
        """Return whether the recording proves that the leader of a term has an entry."""
        leader = self._elections.leaders.get(term)
        if leader is None:
            return entry.term == term
        if entry.index < leader.log.snapshot_index:
            return entry.term == term == (leader.log.snapshot_term or term)
        return entry.term == (leader.log.term_at(entry.index) or term)

    def last_deletion(self, node: str, entry: Entry) -> State | None:
        """Return the last state so far in which a node loses this entry, or None."""
        return self._deletions.get((node, entry.index, entry.term))

    def proof_that_leader_has(self, leader: State, entry: Entry) -> Proof | None:
        """Return a line so far in which this leader has the entry in its log, or None."""
        first = self._first_copies.get((entry.index, entry.term))
        for state in (leader, first.state) if first else (leader,):
            is_this_leader = (state.node, state.term) == (leader.node, leader.term)
            if is_this_leader and state.log.term_at(entry.index) == entry.term:
                return _leads_and_has(state, entry)
        return None

    def check_deleted(self, state: State, entry: Entry) -> None:
        """Check a state in which `entry` and all later entries are gone. `Disks` checks a loss at a restart."""
        old, node, index = state.previous, state.node, entry.index
        for gone in old.log.between(index, old.log.last_index):
            self._deletions[node, gone.index, gone.term] = state
        if state.restarted:
            return
        is_really_gone = not state.changes_snapshot and state.log.term_at(index) != entry.term
        if state.stays_leader and state.term == old.term:
            text = stored("Leader {node} deletes its entry {index}.")
            if state.log.entry(index):
                text = stored("Leader {node} changes its entry {index}.")
            text = state.fill_in(text, index=index)
            self._found.add("Leader Append-Only", text, _has(old, entry), _deletes(state, entry), index=index)
        elif is_really_gone and self.leader_has(state.term, entry):
            self._report_deleted_leader_entry(state, entry)
        self._check_not_committed(index, _deletes(state, entry))

    def check_older_snapshot(self, state: State) -> None:
        """Check that a running node still has the committed entries of its previous snapshot."""
        index = state.log.last_index + 1
        if index <= state.previous.log.snapshot_index and not state.restarted:
            self._check_not_committed(index, _no_longer_has(state, "last", index))

    def check_kept_after_snapshot(self, state: State) -> None:
        """Check that a node deletes its log if the leader's snapshot conflicts with this log (Figure 13)."""
        old, index, term = state.previous, state.log.snapshot_index, state.log.snapshot_term
        replaced, kept = old.log.entry(index), old.log.entry(index + 1)
        if not replaced or not kept or replaced.term == term or state.log.entry(kept.index) != kept:
            return
        if index <= old.commit or (index, term) not in self._first_copies:
            return  # The snapshot's term is unknown, or this term itself is the mistake.
        headline = state.fill_in(stored("{node} keeps entry {kept} after a conflicting snapshot."), kept=kept.index)
        text = stored(
            "In the new snapshot of {node}, entry {index} is from term {term}. But {node} keeps its old entry {kept}."
        )
        keeps = proof(state, "before", text, index=index, term=term, kept=kept.index)
        self._found.add("Log Matching", headline, replace(stores(old, replaced), index=index), keeps, index=kept.index)

    def _check_not_committed(self, index: int, deletion: Proof) -> None:
        old = deletion.state.previous
        if index <= old.commit:
            text = old.fill_in(stored("{node} deletes the committed entry {index}."), index=index)
            committed = stored("{node} has committed entry {index}.")
            commit = proof(old.since_commit(index), "commit", committed, index=index)
            self._found.add("Commit Is Final", text, commit, deletion, index=index)

    def _report_deleted_leader_entry(self, state: State, entry: Entry) -> None:
        """Report a node that deletes an entry, although the leader of the node's term has this entry."""
        node, index, term = state.node, entry.index, state.term
        leader, new = self._elections.leaders.get(term), state.log.entry(index)
        leader_has = self.proof_that_leader_has(leader, entry) if leader and leader.node != node else None
        is_conflict = new is not None and (index, new.term) in self._first_copies  # The new entry isn't invented.
        if is_conflict and term in self._elections.terms_with_two_leaders:
            return  # The new entry can come from the other leader.
        rule = "Current Leader" if is_conflict else "Needless Truncation"
        if is_conflict and new and new.term < term and leader and leader.node == node:
            text = stored("{node} is in term {term}, but replaces entry {index} with an entry from an older leader.")
        elif leader and leader.node == node:
            text = stored("{node} deletes entry {index} in term {term}, but {node} itself was the leader of this term.")
        elif leader and is_conflict:
            text = stored(
                "In term {term}, {node} replaces entry {index} with an entry that leader {leader} doesn't have."
            )
        elif leader and leader_has:
            text = stored("{node} deletes entry {index}, although this entry matches the log of leader {leader}.")
        else:
            text = stored(
                "{node} deletes entry {index}, although this entry comes from the leader of the current term."
            )
        text = state.fill_in(text, index=index, leader=leader and leader.node)
        before = in_order(filter(None, (_has(state.previous, entry), leader_has)))
        # If the term has changed, the recording may lack a line in which another leader deleted the entry.
        needs = () if term == state.previous.term else (Assumption.EVERY_CHANGE,)
        self._found.add(rule, text, *before, _deletes(state, entry), needs=needs, index=index)

    def check_added(self, state: State) -> None:
        """Check that a leader has created each new entry, and that all copies of it are equal (Log Matching)."""
        term_before = state.log.term_at(state.added[0].index - 1)
        for entry in state.added:
            first = self._first_copies.setdefault((entry.index, entry.term), _FirstCopy(entry, term_before, state))
            original = self._commands.setdefault((entry.term, entry.text), first)
            if first.state is state and state.role is not LEADER:
                if entry.term == state.term:
                    self._check_creator(state, entry, original)
                if self._found.is_new("Same Index"):
                    self._check_index(state, entry, original)
            differs = term_before != first.term_before or entry.text != first.entry.text
            if differs and self._found.is_new("Log Matching"):
                self._compare_copies(first, state, entry, term_before)
            if entry.term < state.term == state.previous.term and not state.restarted:
                self._check_older_entry(state, entry, first.state)
            term_before = entry.term

    def _compare_copies(self, first: _FirstCopy, state: State, entry: Entry, term_before: int | None) -> None:
        if term_before and first.term_before and term_before != first.term_before:
            self._report_different_starts(first, state, entry)
        elif commands_differ(entry.text, first.entry.text):
            text = stored(
                "Entry {index} from term {term} has two different commands.", index=entry.index, term=entry.term
            )
            proofs = _stores_command(first.state, first.entry), _stores_command(state, entry)
            self._found.add("Log Matching", text, *proofs, index=entry.index, different_command=entry.text)

    def _check_older_entry(self, state: State, entry: Entry, creator: State) -> None:
        """Check a new entry from an older term. The leader of the node's term must have had it since its election."""
        node, index, term = state.node, entry.index, state.term
        leader = self._elections.leaders.get(term)
        only_appends = state.deleted is None and not state.changes_snapshot and state.previous.lacks(entry)
        if state.stays_leader and creator.term < term and only_appends:
            # The entry can come from an old leader, or this leader has created it with a wrong term.
            text = stored("{node} leads term {term}, but adds entry {index} from an older term to its log.")
            before, now = in_term(state.previous), stores(state, entry)
            self._found.add("Leader Creates Entries", state.fill_in(text, index=index), before, now, index=index)
        if leader is None or not leader.lacks(entry) or self._copies[index, entry.term][node] is not state:
            return
        needs = (Assumption.EVERY_CHANGE,)
        if creator is state and state.stays_leader and self._found.is_new("Leader Creates Entries", *needs):
            before, now = in_term(state.previous), stores(state, entry)
            text = stored("{node} leads term {term}, but gives its new entry {index} an older term.")
            text = state.fill_in(text, index=index)
            self._found.add("Leader Creates Entries", text, before, now, needs=needs, index=index)
        elif creator.term < term and leader.node != node and self._found.is_new("Current Leader"):
            if term in self._elections.terms_with_two_leaders:
                return
            if (copy := self._copies[index, entry.term].get(leader.node)) and (copy.term, copy.role) == (term, LEADER):
                return  # The leader has added this entry after its election.
            text = stored("In term {term}, {node} stores an entry that leader {leader} doesn't have.")
            lacks = stored("{node} leads term {term}, and doesn't have entry {index} from term {entry_term}.")
            leads = proof(leader, "role", lacks, index=index, entry_term=entry.term)
            proofs = *in_order([in_term(state.previous), leads]), stores(state, entry)
            self._found.add("Current Leader", state.fill_in(text, leader=leader.node), *proofs, index=index)

    def _report_different_starts(self, first: _FirstCopy, state: State, entry: Entry) -> None:
        """Report an entry that follows one entry in its first copy, and a different entry in `state`."""
        old, index = state.previous, entry.index - 1
        replaced, before = old.log.entry(index), state.log.term_at(index)
        if replaced and replaced.term != before and old.log.term_at(entry.index) == entry.term:
            headline = stored("{node} replaces entry {index}, but doesn't delete its old entry {kept}.")
            text = stored(
                "{node} replaces this entry with an entry from term {term}, but keeps entry {kept}. "
                "Entry {kept} came after the replaced entry, so {node} must delete entry {kept}, too."
            )
            headline = state.fill_in(headline, index=index, kept=entry.index)
            keeps = proof(state, "log", text, term=before, kept=entry.index)
            proofs, index = (replace(stores(old, replaced), index=index), keeps), entry.index
        else:
            if first.state.node == state.node:
                headline = stored(
                    "{node} stores entry {index} from term {term} again, but now after a different entry."
                )
            else:
                headline = stored(
                    "{first} and {node} both have entry {index} from term {term}, but their earlier entries differ."
                )
            headline = state.fill_in(headline, first=first.state.node, index=entry.index, term=entry.term)
            proofs = _stores_after(first.state, entry, first.term_before), _stores_after(state, entry, before)
        self._found.add("Log Matching", headline, *proofs, index=index)

    def _check_creator(self, state: State, entry: Entry, original: _FirstCopy) -> None:
        """Check an entry of the node's term that no leader has shown yet. `original` has the same command."""
        old, node, index, term = state.previous, state.node, entry.index, entry.term
        winner = self._elections.winner(term)
        if winner == node:
            return
        creates = state.fill_in(stored("{node} creates entry {index}, but it is not the leader."), index=index)
        if winner is None and term not in self._elections.leaders and state.role is old.role is CANDIDATE:
            self._found.add(
                "Leader Creates Entries", creates, in_term(old), stores(state, entry), needs=_ALL_VOTES, index=index
            )
        needs = Assumption.EVERY_CHANGE, Assumption.VOTERS
        if not self._found.is_new("Leader Creates Entries" if original.entry.index == index else "Same Index", *needs):
            return
        # The leader may have sent the entry just before it wrote its line. But then its next line has the entry.
        later = next((it for it in self._found.next_states(state) if it.node == winner), None)
        if later is None:
            return
        if later.term > term or later.restarted:
            # The leader may have lost the entry before its next line, unless this index was already in use.
            leader = self._elections.leaders.get(term)
            own = leader.log.entry(index) if leader and term not in self._elections.terms_with_two_leaders else None
            if leader and own and leader.node == winner and leader.lacks(entry) and original.entry.index == index:
                proofs = _leads_and_has(leader, own), stores(state, entry)
                self._found.add("Leader Creates Entries", creates, *proofs, needs=needs, index=index)
            return
        copy = later.log.entry(index)
        if not later.lacks(entry) and (copy is None or not commands_differ(copy.text, entry.text)):
            return
        text = stored(
            "{node} stores entry {index} from term {term}. Only {winner}, the winner of this term, can create such an "
            "entry. But in the next line from {winner} (line {line}), its log doesn't have this entry at index "
            "{index}."
        )
        if copy and copy.term != term:
            text = stored(
                "{node} stores entry {index} from term {term}. Only {winner}, the winner of this term, can create such "
                "an entry. But in the next line from {winner} (line {line}), its entry {index} is from term {other}."
            )
        if original.entry.index == index:
            now = proof(state, "log", text, winner=winner, index=index, other=later.log.term_at(index), line=later.line)
            self._found.add("Leader Creates Entries", creates, in_term(old), now, needs=needs, index=index)
        elif entry.text and original.state.node == winner:
            self._report_other_index(winner, original, state, entry, needs)

    def _check_index(self, state: State, entry: Entry, original: _FirstCopy) -> None:
        """Check whether a follower's unknown entry is the leader's entry `original`, but at another index."""
        leader, right = self._elections.leaders.get(state.term), original.entry
        if leader is None or leader.node == state.node or state.restarted or not entry.text:
            return
        creator = self._copies[entry.index, entry.term].get(original.state.node)
        copy = creator.log.entry(entry.index) if creator else None
        if (copy and not commands_differ(copy.text, entry.text)) or not self.leader_has(state.term, right):
            return  # A client can send the same command twice.
        # One leader creates all entries of a term. So a log with one of them must also have the earlier ones.
        has_gap = state.lacks(right) if right.index < entry.index else original.state.lacks(entry)
        if has_gap or (entry.term < state.term == state.previous.term and leader.lacks(entry)):
            self._report_other_index(leader.node, original, state, entry, ())

    def _report_other_index(
        self, leader: str, original: _FirstCopy, state: State, entry: Entry, needs: tuple[Assumption, ...]
    ) -> None:
        right, owner, leads = original.entry, original.state, list[Proof]()
        if state.previous.log.entry(right.index) == right == state.log.entry(right.index):
            owner = state.since(right)
            text = stored("{node} already has `{text}` at index {original}, and stores it again at index {index}.")
        else:
            if (elected := self._elections.leaders.get(state.term)) and elected.log.entry(right.index) == right:
                owner = elected.since(right)
                if owner is not elected:
                    leads.append(_leads_and_has(elected, right))
            text = stored("{node} stores `{text}` at index {index}, but leader {leader} has it at index {original}.")
        text = state.fill_in(text, index=entry.index, original=right.index, leader=leader, text=entry.text)
        proofs = _stores_command(owner, right), *leads, _stores_command(state, entry)
        self._found.add("Same Index", text, *proofs, needs=needs, index=entry.index)


def commands_differ(one: str, other: str) -> bool:
    """Return whether two texts are certainly different commands.

    Two nodes may print the same command in different ways. So the comparison ignores brackets and the order of words.
    The Go recorder writes `_` for a pointer. Another node can print the value there, so `_` matches any words.
    """
    if not one or not other or max(len(one), len(other)) == LONGEST_COMMAND:
        return False  # A command is missing, or the recorder has cut it.
    first, second = command_words(one), command_words(other)
    return first != second and not (set(first - second) == {"_"} or set(second - first) == {"_"})


def command_words(command: str) -> Counter[str]:
    """Return the words of a command, without the details that can change on the way to another node."""
    command = re.sub(r"(0x|@)[0-9a-fA-F]{5,}| m=[-+]\d+\.\d{9}", "", command)  # addresses, and Go's monotonic clock
    command = re.sub(r"\b(bytearray|namespace|OrderedDict)\(", "(", command)  # Python's decoders can add these classes.
    # After JSON, each number can be a float. Then Go prints 1000000 as 1e+06, and a long number loses digits.
    command = re.sub(r"\b(\d(\.\d+)?e\+\d+|\d{16,})\b", lambda it: f"{float(it[0]):.0f}", command)
    return Counter(re.findall(r"-?\w+", command))


def _has(state: State, entry: Entry) -> Proof:
    storing = state.since(entry)
    text = stored("{node} has entry {index} from term {term}.")
    return proof(storing, "log" if entry in storing.added else "last", text, index=entry.index, term=entry.term)


def _deletes(state: State, entry: Entry) -> Proof:
    new = state.log.entry(entry.index)
    if new and new.term == entry.term and new.text and entry.text:
        text = stored("{node} changes the command of this entry from `{old}` to `{new}`.")
        return proof(state, "log", text, old=entry.text, new=new.text)
    if new:
        text = stored("{node} replaces this entry with an entry from term {term}.")
        return proof(state, "log", text, term=new.term)
    return _no_longer_has(state, "log" if state.added else "last", entry.index)


def _no_longer_has(state: State, field: str, index: int) -> Proof:
    if state.log.last_index < index < state.previous.log.last_index:
        return proof(state, field, stored("{node} no longer has this entry. The later entries are gone, too."))
    return proof(state, field, stored("{node} no longer has this entry."))


def _leads_and_has(leader: State, entry: Entry) -> Proof:
    storing = leader.since(entry)
    if storing is leader:
        text = stored("{node} leads term {term}, and has entry {index} from term {entry_term}.")
        return proof(leader, "log", text, index=entry.index, entry_term=entry.term)
    text = stored("{node} leads term {term}. It has entry {index} from term {entry_term} (see line {line}).")
    return proof(leader, "role", text, index=entry.index, entry_term=entry.term, line=storing.line)


def _stores_command(state: State, entry: Entry) -> Proof:
    text = state.fill_in(stored("{node} stores `{text}` as entry {index}."), text=entry.text, index=entry.index)
    return Proof(state, "log", text, entry.index)


def _stores_after(state: State, entry: Entry, before: int | None) -> Proof:
    text = stored("{node} stores entry {index}. Its entry {previous} is from term {before}.")
    return proof(state, "log", text, index=entry.index, previous=entry.index - 1, before=before)
