"""Check that the term, the vote and the log survive a crash (Saved Before Seen, Persistent State; Figure 2)."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from raftlab.core.invariants.recorded.findings import Assumption, Findings
from raftlab.core.invariants.recorded.logs import commands_differ
from raftlab.core.invariants.recorded.proofs import Proof, in_term, proof
from raftlab.core.model import CANDIDATE, LEADER
from raftlab.language import stored

if TYPE_CHECKING:
    from raftlab.core.invariants.recorded.commits import Commits
    from raftlab.core.invariants.recorded.elections import Elections
    from raftlab.core.invariants.recorded.logs import Logs
    from raftlab.core.invariants.recorded.state import State
    from raftlab.core.log import Entry

KILL_US: Final = 5_000
"""A test first disconnects a node's network and disk. The test kills the node at most this many microseconds later."""
_ALL_COPIES: Final = (Assumption.NUMBERED, Assumption.EVERY_CHANGE, Assumption.VOTERS)


class Disks:
    """Checks what the nodes save."""

    def __init__(self, found: Findings, elections: Elections, logs: Logs, commits: Commits) -> None:
        self._found, self._elections, self._logs, self._commits = found, elections, logs, commits
        self._killed_us: dict[str, int] = {}  # the time of the crash, for each node that is down
        self._unsaved_terms: dict[str, State] = {}  # for each node, the last state in which only its term is unsaved
        self.forgiven: list[State] = []  # These restarts lose a change. Only the short time before the crash allows it.

    def note_crash(self, state: State) -> None:
        """Remember when the test has killed a node."""
        self._killed_us.setdefault(state.node, state.at_us)

    def check_unsaved(self, state: State) -> None:
        """Report a node that has changed its term, vote or log without saving the change."""
        old, node = state.previous, state.node
        if old.unsaved and self._unsaved_terms.get(node) is not old:
            return  # `unsaved` can still be true from an earlier change.
        # If a node only resets its vote, the reset is the bug. Saving it would make things worse.
        only_resets_vote = old.vote and state.vote is None and state.term == old.term and state.log is old.log
        if state.has_only_new_term or only_resets_vote or (old.unsaved and _saved(state) == _saved(old)):
            self._unsaved_terms[node] = state  # It is safe to save a new term just before the next message.
            return
        if state.changes_snapshot or state.restarted or not state.term:
            return  # Many implementations save snapshots in code that doesn't call the recorder.
        if state.role is LEADER and state.added and state.term == old.term:
            return  # A leader is allowed to send unsaved entries (dissertation 10.2.1). See `check_commit`.
        self._found.add("Saved Before Seen", _unsaved_change(state), _not_saved(state))

    def check_commit(self, state: State) -> None:
        """Check that a leader doesn't count its own unsaved copy of an entry as part of a majority."""
        if not state.unsaved or state.role is not LEADER or not (entry := state.log.entry(state.commit)):
            return
        if entry.index != state.log.last_index:
            return  # While newer entries wait for the disk, `unsaved` says nothing about the committed entry.
        storing = state.since(entry)
        is_unsaved = storing.unsaved and storing.log.snapshot_index == state.log.snapshot_index
        if is_unsaved and not self._found.is_majority(self._logs.copies(entry, state) - 1):
            text = stored("Leader {node} commits entry {index} before it has saved this entry.")
            text = state.fill_in(text, index=entry.index)
            words = stored("{node} commits this entry, although no majority has saved it to disk.")
            proofs = Proof(storing, "unsaved", _unsaved_log(storing)), proof(state, "commit", words)
            self._found.add("Saved Before Seen", text, *proofs, needs=_ALL_COPIES, index=entry.index)

    def check_restart(self, restart: State) -> None:
        """Check that a node still has its term, its vote and its log. It can lose changes that nobody relied on."""
        killed_us = self._killed_us.pop(restart.node, None)  # This is None if the recording doesn't show the crash.
        lost = _lost_states(restart)
        if lost is None or any(self._must_survive(it, restart) for it in lost):
            self._report_loss(restart)
            return
        # The node should have saved these changes. But if its crash came at once, its disk was perhaps already gone.
        overdue = [it for it in lost if not self._can_be_unsaved(it, shows_crash=killed_us is not None)]
        end_us = restart.at_us if killed_us is None else killed_us
        if not all(0 < end_us - it.at_us < KILL_US for it in overdue):
            self._report_loss(restart)
            return
        if overdue:
            self.forgiven.append(restart)
        for state in lost:
            if state.has_new_vote:
                self._elections.votes.pop((state.term, state.node), None)  # The node can vote again in this term.

    def _must_survive(self, state: State, restart: State) -> bool:
        """Return whether the change in `state` must survive a crash, even if the crash comes at once."""
        committed = [it for it in state.added if it.index <= self._commits.highest]
        if any(self._needs_copy(state, it, restart) for it in committed):
            return True
        leader = self._elections.leaders.get(state.term)
        if state.has_new_vote and leader is not None and leader.node == state.vote:
            return True
        # A node that forgets term 1 restarts with an empty disk. Such a node probably never saves anything.
        return state.term <= 1 and self._is_unanswered_election(state)

    def _needs_copy(self, state: State, entry: Entry, restart: State) -> bool:
        """Return whether a commit relies on the copy of an entry that a node stores in `state`."""
        found, copies = self._found, self._logs.copies(entry, restart)
        # A majority of followers is enough, without the leader's disk (dissertation 10.2.1).
        followers_can_be_enough = found.is_majority(copies - 1) or not found.assumptions.issuperset(_ALL_COPIES)
        return found.is_majority(copies) and not (state.role is LEADER and followers_can_be_enough)

    def _can_be_unsaved(self, state: State, *, shows_crash: bool) -> bool:
        """Return whether correct code can have the change in `state` only in its memory, even for a long time."""
        if self._is_unanswered_election(state) or _saved(state) == _saved(state.previous):
            return True
        if state.unsaved and state.has_only_new_term:
            return True  # See `check_unsaved`.
        if not shows_crash and state.vote is None and state.log is state.previous.log:
            return True  # A killed process can still get a late answer with a higher term. Its disk is gone by then.
        return state.role is LEADER  # A leader can send entries before they are on its disk (dissertation 10.2.1).

    def _is_unanswered_election(self, state: State) -> bool:
        """Return whether the node starts an election in this state, and only one node ever votes for it."""
        starts_election = state.has_new_vote and state.role is CANDIDATE
        return starts_election and len(self._elections.voters[state.term, state.node]) == 1

    def _report_loss(self, restart: State) -> None:
        """Report the term, the vote or the entry that a node has lost. Report nothing if a leader can explain it."""
        old, entry = restart.previous, restart.deleted
        is_same_term, leader = restart.term == old.term, self._elections.leaders.get(restart.term)
        if restart.term < old.term:
            text = old.fill_in(stored("{node} forgets term {term} when it restarts."))
            self._found.add("Persistent State", text, in_term(old), in_term(restart))
        elif is_same_term and old.vote not in (None, restart.vote):
            text = old.fill_in(stored("{node} forgets its vote when it restarts."))
            words = stored("{node} restarts without this vote. So it can vote twice in term {term}.")
            if restart.vote:
                words = stored("{node} restarts with a vote for {vote}, although it is still in term {term}.")
            # In some implementations, a node changes its vote when it hears from the leader.
            # So in a term with a leader, a missing line could explain the lost vote.
            needs = (Assumption.EVERY_CHANGE,) if leader and restart.vote in (None, leader.node) else ()
            self._found.add("Persistent State", text, _has_voted(old), proof(restart, "vote", words), needs=needs)
        elif restart.log.last_index < old.log.snapshot_index:
            self._report_lost_entry(restart, restart.log.last_index + 1)
        elif restart.contradicts_old_snapshot:
            self._report_lost_entry(restart, old.log.snapshot_index)
        elif entry is not None and restart.log.snapshot_index <= old.log.snapshot_index:
            # The node may record its first line long after the restart. By then, a leader may have replaced the entry.
            if entry.index <= old.commit or (is_same_term and self._logs.leader_has(restart.term, entry)):
                self._report_lost_entry(restart, entry.index)
            elif is_same_term and not restart.added and not leader:
                self._report_lost_entry(restart, entry.index, (Assumption.EVERY_CHANGE,))

    def _report_lost_entry(self, state: State, index: int, needs: tuple[Assumption, ...] = ()) -> None:
        text = state.fill_in(stored("{node} loses entry {index} when it restarts."), index=index)
        before = proof(state.previous, "last", stored("{node} has entry {index}."), index=index)
        now = proof(state, "last", stored("{node} restarts without this entry."))
        old, other = state.previous, state.log.entry(index)
        if other and (entry := old.log.entry(index)) and entry.term == other.term:
            before = proof(old, "last", stored("{node} has `{text}` as entry {index}."), index=index, text=entry.text)
            words = stored("{node} restarts with `{text}` as entry {index}.")
            now = proof(state, "log", words, index=index, text=other.text)
        elif other:
            words = stored("{node} has entry {index} from term {term}.")
            before = proof(old, "last", words, index=index, term=old.log.term_at(index))
            words = stored("{node} restarts with another entry {index}, from term {other}.")
            now = proof(state, "last", words, index=index, other=other.term)
        self._found.add("Persistent State", text, before, now, needs=needs, index=index)


def _lost_states(restart: State) -> list[State] | None:
    """Return the states that a restart undoes. Return None if the old process never had the state after the restart."""
    lost, state = [], restart.previous
    while _saved(state) != _saved(restart):
        if not state.line or state.restarted:
            return None
        lost.append(state)
        state = state.previous
    return None if _has_moved_entry(restart, state) else lost


def _has_moved_entry(restart: State, earlier: State) -> bool:
    """Return whether a node restarts with one of its old entries at an index where `earlier` has another entry.

    A new text alone proves nothing, because a command can have another form after it comes from the disk.
    """
    if not restart.added or not (old := earlier.log.entry((new := restart.added[0]).index)):
        return False
    differs = old.term != new.term or commands_differ(old.text, new.text)
    return differs and any((it.term, it.text) == (new.term, new.text) for it in restart.previous.log)


def _saved(state: State) -> tuple[object, ...]:
    """Return the part of a state that a node must save."""
    return state.term, state.vote, state.log.last_index, state.log.last_term


def _has_voted(state: State) -> Proof:
    text = stored("{node} has voted for {vote} in term {term}.")
    if state.vote == state.node:
        text = stored("{node} has voted for itself in term {term}.")
    return proof(state.since_vote(), "vote", text)


def _not_saved(state: State) -> Proof:
    """Return the proof of an unsaved change. If only the vote or only the log has changed, name this change."""
    old = state.previous
    text = stored("Here, {node} has an unsaved change. It must save each change before it tells other nodes about it.")
    if state.has_new_vote and state.log is old.log:
        text = stored("Here, {node} has not saved its vote in term {term}. It must save before it sends a message.")
    elif state.log is not old.log and not state.has_new_vote and state.term == old.term:
        text = stored("Here, {node} has not saved its changed log. It must save before it answers.")
    return proof(state, "unsaved", text)


def _unsaved_change(state: State) -> str:
    """Return a sentence that says what has changed."""
    if state.log is not state.previous.log and (state.has_new_vote or state.term != state.previous.term):
        return state.fill_in(stored("{node} makes several changes, but doesn't save all of them."))
    if state.has_new_vote and state.vote == state.node:
        return state.fill_in(stored("{node} votes for itself, but doesn't save its vote."))
    if state.has_new_vote:
        return state.fill_in(stored("{node} votes for {vote}, but doesn't save its vote."))
    if state.term != state.previous.term:
        return state.fill_in(stored("{node} moves to term {term}, but doesn't save this term."))
    if state.log is not state.previous.log:
        return _unsaved_log(state)
    return state.fill_in(stored("{node} changes its state, but doesn't save the change."))


def _unsaved_log(state: State) -> str:
    """Return a sentence that says how the log has changed."""
    added = state.added
    if state.deleted is not None:
        text = stored("{node} deletes entry {index} and all later entries, but doesn't save its log.")
        return state.fill_in(text, index=state.deleted.index)
    if len(added) > 1:
        text = stored("{node} stores entries {first} to {last}, but doesn't save them to disk.")
        return state.fill_in(text, first=added[0].index, last=added[-1].index)
    if added:
        return state.fill_in(stored("{node} stores entry {index}, but doesn't save it to disk."), index=added[0].index)
    return state.fill_in(stored("{node} changes its log, but doesn't save the change."))
