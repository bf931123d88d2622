"""Check that the term, the vote and the log survive a crash (Saved Before Seen, Persistent State; Figure 2)."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from raftlab.core.invariants.recorded.state import Claim, Findings, Proof, State, in_term
from raftlab.core.model import CANDIDATE, LEADER
from raftlab.language import stored

if TYPE_CHECKING:
    from raftlab.core.invariants.recorded.elections import Elections
    from raftlab.core.invariants.recorded.logs import Logs

KILL_US: Final = 5_000
"""A test first disconnects a node's network and disk. The test kills the node at most this many microseconds later."""


class Disks:
    """Checks what the nodes save. For each node that is down, `killed_us` has the time of the crash."""

    def __init__(self, found: Findings, elections: Elections, logs: Logs) -> None:
        self.killed_us: dict[str, int] = {}
        self._found, self._elections, self._logs = found, elections, logs

    def unsaved(self, state: State) -> None:
        """Report a node that has changed its term, vote or log without saving the change."""
        old, node = state.previous, state.node
        if state.has_new_snapshot or state.restarted or not state.term:
            return  # Many implementations save snapshots in code that doesn't call the recorder.
        if state.role is LEADER and state.added and state.term == old.term:
            return  # A leader is allowed to send unsaved entries (dissertation 10.2.1). `committed` checks leaders.
        if state.has_new_vote and state.vote == node:
            text = stored("{node} votes for itself, but doesn't save its vote.", node=node)
        elif state.has_new_vote:
            text = stored("{node} votes for {vote}, but doesn't save its vote.", node=node, vote=state.vote)
        elif state.term != old.term:
            text = stored("{node} moves to term {term}, but doesn't save this term.", node=node, term=state.term)
        elif state.log is not old.log:
            text = _unsaved_log(state)
        else:
            text = stored("{node} changes its state, but doesn't save the change.", node=node)
        evidence = stored(
            "The recording marks this state of {node} as not saved. raftlab can't know whether {node} sends a message "
            "before it saves.",
            node=node,
        )
        self._found.add("Saved Before Seen", text, Proof(state, "unsaved", evidence))

    def committed(self, state: State) -> None:
        """Check that a leader doesn't count its own unsaved copy of an entry as part of a majority."""
        if not state.unsaved or state.role is not LEADER or not (entry := state.log.entry(state.commit)):
            return
        storing = state.since(entry)
        is_unsaved = storing.unsaved and storing.log.snapshot_index == state.log.snapshot_index
        # While newer entries wait for the disk, `unsaved` says nothing about the committed entry.
        if (
            is_unsaved
            and entry.index == state.log.last_index
            and 2 * (self._logs.copies(entry, state) - 1) <= self._elections.size
        ):
            self._found.add(
                "Saved Before Seen",
                stored(
                    "Leader {node} commits entry {index} before it has saved this entry.",
                    node=state.node,
                    index=entry.index,
                ),
                Proof(storing, "unsaved", _unsaved_log(storing)),
                Proof(
                    state,
                    "commit",
                    stored(
                        "{node} commits this entry. Without its unsaved copy, no majority has the entry.",
                        node=state.node,
                    ),
                ),
                needs=(Claim.NUMBERED, Claim.EVERY_CHANGE, Claim.VOTERS),
                index=entry.index,
            )

    def restarted(self, state: State) -> None:
        """Check that a node still has its term, its vote and its log after a restart."""
        old, node, entry = state.previous, state.node, state.deleted
        if self._lost_nothing_important(state, self.killed_us.pop(node, None)):
            return
        if state.term < old.term:
            self._found.add(
                "Persistent State",
                stored("{node} forgets term {term} when it restarts.", node=node, term=old.term),
                in_term(old),
                Proof(state, "term", stored("{node} restarts in term {term}.", node=node, term=state.term)),
            )
        elif state.term == old.term and old.vote not in (None, state.vote):
            self._found.add(
                "Persistent State",
                stored("{node} forgets its vote when it restarts.", node=node),
                Proof(
                    old.since_vote(),
                    "vote",
                    stored("{node} has voted for itself in term {term}.", node=node, term=old.term)
                    if old.vote == node
                    else stored("{node} has voted for {vote} in term {term}.", node=node, vote=old.vote, term=old.term),
                ),
                Proof(state, "vote", stored("{node} restarts without this vote.", node=node)),
                # In some implementations, a node changes its vote when it hears from the leader.
                # So in a term with a leader, a missing line could explain the lost vote.
                needs=(Claim.EVERY_CHANGE,) if state.term in self._elections.leaders else (),
            )
        elif state.log.last_index < old.log.snapshot_index:
            self._lost_entry(state, state.log.last_index + 1)
        elif entry is not None and not state.log.snapshot_index > old.log.snapshot_index:
            # The node may record its first line long after the restart. By then, a leader may have replaced the entry.
            if entry.index <= old.commit or (state.term == old.term and self._logs.leader_has(state.term, entry)):
                self._lost_entry(state, entry.index)
            elif state.term == old.term and not state.added and state.term not in self._elections.leaders:
                self._lost_entry(state, entry.index, (Claim.EVERY_CHANGE,))

    def _lost_entry(self, state: State, index: int, needs: tuple[Claim, ...] = ()) -> None:
        self._found.add(
            "Persistent State",
            stored("{node} loses entry {index} when it restarts.", node=state.node, index=index),
            Proof(state.previous, "last", stored("{node} has entry {index}.", node=state.node, index=index)),
            Proof(state, "last", stored("{node} restarts without this entry.", node=state.node)),
            needs=needs,
            index=index,
        )

    def _lost_nothing_important(self, state: State, killed_us: int | None) -> bool:
        """Return whether a restarted node has lost only recent changes that no other node relied on.

        `killed_us` is None if the recording doesn't show the crash.
        """
        old, lost, is_forgiven = state.previous, [], False
        end_us = state.at_us if killed_us is None else killed_us
        while _saved(old) != _saved(state):
            while_killed = 0 < end_us - old.at_us < KILL_US
            if not old.line or old.restarted or not self._can_be_lost(old, state, killed_us, while_killed):
                return False
            is_forgiven |= not self._can_be_lost(old, state, killed_us, while_killed=False)
            if old.has_new_vote:
                lost.append(old.term)
            old = old.previous
        for term in lost:
            self._elections.votes.pop((term, state.node), None)
        state.is_forgiven = is_forgiven
        return True

    def _can_be_lost(self, state: State, restart: State, killed_us: int | None, while_killed: bool) -> bool:
        for entry in state.added[:1]:
            if (
                entry.index <= self._logs.highest_commit
                and 2 * self._logs.copies(entry, restart) > self._elections.size
            ):
                return False
        if state.has_new_vote:
            leader = self._elections.leaders.get(state.term)
            if leader is not None and leader.node == state.vote:
                return False
            if state.role is CANDIDATE and len(self._elections.voters[state.term, state.node]) == 1:
                # A node that forgets term 1 restarts with an empty disk. Such a node probably never saves anything.
                return state.term > 1
        if killed_us is None and state.vote is None and state.log is state.previous.log:
            return True  # A killed process can still get a late answer with a higher term. Its disk is gone by then.
        # A leader is allowed to send entries before they are on its own disk (dissertation 10.2.1).
        return while_killed or state.role is LEADER or _saved(state) == _saved(state.previous)


def _unsaved_log(state: State) -> str:
    """Return a sentence that says how the log has changed."""
    node, added = state.node, state.added
    if state.deleted is not None:
        return stored(
            "{node} deletes entry {index} and all later entries, but doesn't save its log.",
            node=node,
            index=state.deleted.index,
        )
    if len(added) > 1:
        return stored(
            "{node} stores entries {first} to {last}, but doesn't save them to disk.",
            node=node,
            first=added[0].index,
            last=added[-1].index,
        )
    if added:
        return stored("{node} stores entry {index}, but doesn't save it to disk.", node=node, index=added[0].index)
    return stored("{node} changes its log, but doesn't save the change.", node=node)


def _saved(state: State) -> tuple[object, ...]:
    return state.term, state.vote, state.log.last_index, state.log.last_term
