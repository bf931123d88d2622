"""Turn the states of a recording into events. If a line gives several events, we guess their order."""

from __future__ import annotations

from itertools import groupby
from typing import TYPE_CHECKING, Any, Final

from raftlab.core import events as e
from raftlab.core.events.replication import appended_by
from raftlab.core.invariants.recorded import Assumption, State, Violation
from raftlab.core.log import UNKNOWN
from raftlab.core.model import CANDIDATE, FOLLOWER, LEADER, PRE_CANDIDATE, UP, Config
from raftlab.core.origin import Origin
from raftlab.importers.imported import Imported
from raftlab.importers.own_raft.hints import (
    commit_at_restart,
    early_recorder,
    find_hints,
    late_step_down,
    lost_snapshot,
    moved_entries,
)
from raftlab.language import stored

if TYPE_CHECKING:
    from raftlab.importers.own_raft.recording import Recording

_KNOWS: Final = ("roles", "terms", "votes", "entries", "commits")
_BECAME: Final = {FOLLOWER: e.BecameFollower, PRE_CANDIDATE: e.BecamePreCandidate, CANDIDATE: e.BecameCandidate}


def trace_of(recording: Recording) -> Imported:
    """Return the events of a recording. Each broken rule is an event, too."""
    trace = _Trace(recording)
    events, reports = trace.events, {it.file: it for it in recording.files}
    origins: list[Origin | None] = [None]
    in_proofs = {id(proof.state) for it in recording.verdict.violations for proof in it.proofs}
    for state in recording.states:
        start = len(events)
        trace.add(state)
        if id(state) in in_proofs:
            trace.add_proof(state, start, [it for it in recording.verdict.violations if it.state is state])
        report, count = reports[state.file], len(events) - start
        if count:
            origins += [Origin(state.file, state.line)] * count
            report.used += 1
            report.events += count
        else:
            report.skip(stored("from a killed process") if state.dead else stored("nothing new"))
    unit = "clock" if recording.has_clock else "step"
    knows = tuple(it for it in _KNOWS if it != "votes" or Assumption.VOTES in recording.verdict.assumptions)
    imported = Imported(
        events, origins, knows, recording.nodes, unit, recording.files, cut_short=recording.cut_short, checked=True
    )
    imported.hints, imported.doubt = find_hints(recording, imported), recording.doubt()
    return imported


class _Trace:
    """Collects the events, and remembers the positions of the events that can cause later events."""

    def __init__(self, recording: Recording) -> None:
        self._has_clock, self._recording = recording.has_clock, recording
        self._now_us = recording.states[0].at_us if recording.has_clock else 0
        self.events: list[e.Event] = [e.ClusterCreated(self._now_us, None, None, None)]
        self._config = Config(recording.nodes) if Assumption.VOTERS in recording.verdict.assumptions else UNKNOWN
        self._node = ""
        self._down: set[str] = set()
        self._late_leaders: dict[str, int] = {}  # the last event in which each node stays the leader in a higher term
        self._kept_votes = {id(it) for it in recording.kept_votes()}
        self._elections: dict[tuple[int, str | None], int] = {}  # the start of each election, by (term, candidate)
        self._votes: dict[tuple[int, str | None], dict[str, int]] = {}  # the votes in each election, by voter
        self._entries: dict[tuple[int, int], int] = {}  # the first event with each entry, by (index, term)
        # For each state in a proof, by its id: the last event, and the event that adds entries (or else the last one).
        self._last_events: dict[int, int] = {}
        self._log_events: dict[int, int] = {}

    def emit(self, kind: Any, cause: int | None, *values: Any, rule: str | None = None, **fields: Any) -> int:
        """Add an event of the current node, and return its position."""
        position = len(self.events)
        self.events.append(
            kind(self._now_us if self._has_clock else position, self._node, cause, rule, *values, **fields)
        )
        return position

    def add(self, state: State) -> None:
        """Add the events that lead from a node's previous state to this one."""
        old, node = state.previous, state.node
        self._node, self._now_us = node, max(self._now_us, state.at_us)
        if (state.dead or state.restarted) and not state.is_first and node not in self._down:
            self._down.add(node)
            self.emit(e.NodeCrashed, None, earlier=not state.dead)
        if state.dead:
            return
        if state.is_first:
            self.emit(
                e.NodeObserved,
                None,
                status=UP,
                role=FOLLOWER,
                term=0,
                vote=None,
                commit=0,
                last_index=0,
                last_term=0,
                config=self._config,
            )
        elif state.restarted:
            self._down.remove(node)
            self.emit(e.NodeRestarted, None)
        if state.steps_down:  # The checker counts this leader as a follower, but we show what its line says.
            self._late_leaders[node] = self.emit(e.TermAdvanced, None, state.term)
        elif (
            (state.term, state.role, state.vote) != (old.term, old.role, old.vote) or state.restarted or old.steps_down
        ):
            self._add_election(state)
        commit = old.log.snapshot_index if state.restarted else old.commit
        if state.log is not old.log:
            commit = self._add_log(state, commit)
        if state.commit > commit:
            self._add_commit(state, state.commit)
        elif state.commit < commit:
            falls = state.commit < old.commit and not state.restarted
            self.emit(e.NodeObserved, None, commit=state.commit, old_commit=old.commit if falls else UNKNOWN)

    def add_proof(self, state: State, start: int, violations: list[Violation]) -> None:
        """Let proofs point to a state, whose events begin at `start`. Add the rules that break in this state."""
        if len(self.events) == start:
            self.emit(e.NodeObserved, None, term=state.term)  # A proof needs an event.
        last = self._last_events[id(state)] = len(self.events) - 1
        for violation in violations:
            proofs = []
            for proof in violation.proofs:
                positions = self._log_events if proof.field in ("log", "last") else self._last_events
                proofs.append((positions.get(id(proof.state), last), proof.text))
            text = violation.text.removesuffix(".")
            is_about_snapshot_term = violation.proofs[-1].field == "before"
            term = state.log.snapshot_term if is_about_snapshot_term else 0
            lacks_vote = state.previous.role is CANDIDATE and state.vote not in (None, state.node)
            old = tuple(it.state.node for it in violation.proofs if it.field == "vote" and it.state.term < state.term)
            is_unsaved = violation.proofs[-1].field == "unsaved"
            self.emit(
                e.InvariantBroken, last, invariant=violation.invariant, text=text, proofs=tuple(proofs),
                index=violation.index, snapshot_term=term, lacks_own_vote=lacks_vote, voters_from_older_terms=old,
                original_index=violation.proofs[0].index if violation.proofs[0].index != violation.index else 0,
                has_new_snapshot=state.log.snapshot_index > state.previous.log.snapshot_index,
                late_step_down=late_step_down(state, self._recording), different_command=violation.different_command,
                commit_at_restart=commit_at_restart(violation, self._recording),
                early_recorder=early_recorder(violation, self._recording),
                lost_snapshot=lost_snapshot(violation, self._recording),
                moved_entries=moved_entries(violation, self._recording),
                may_be_unfinished=is_unsaved and not any(it.previous is state for it in self._recording.states),
            )  # fmt: skip
        self._log_events[id(state)] = next((at for at in range(start, last) if appended_by(self.events[at])), last)

    def _add_commit(self, state: State, index: int) -> None:
        self.emit(e.CommitAdvanced, None, index, rule=None if state.role is LEADER else "follow_commit")

    def _add_election(self, state: State) -> None:
        """Add the events for a new term, role or vote."""
        old, term, role = state.previous, state.term, state.role
        cause = self._elections.get((term, state.vote)) if state.has_new_vote else None
        if term > old.term:
            self.emit(e.TermAdvanced, cause, term)
        elif term < old.term or (state.vote is None and old.vote is not None):
            is_reset = term == old.term and not state.restarted
            self.emit(e.NodeObserved, None, term=term, vote=state.vote, old_vote=old.vote if is_reset else UNKNOWN)
        old_role = FOLLOWER if state.restarted else old.role
        new_role = role is not old_role or (term != old.term and role is not FOLLOWER)
        if old.steps_down and role is FOLLOWER and not state.restarted:
            self.emit(e.BecameFollower, self._late_leaders[state.node], term)
        elif new_role and role is old.role is CANDIDATE and state.vote not in (None, state.node):
            self.emit(e.NodeObserved, cause, role=role)  # The node stays a candidate, but votes for another node.
        elif new_role and role is not LEADER:
            position = self.emit(_BECAME[role], cause, term)
            if role is CANDIDATE:
                cause = self._elections[term, state.node] = position
        if id(state) in self._kept_votes:
            self.emit(e.NodeObserved, None, term=term, vote=state.vote, old_vote=old.vote)
        elif state.has_new_vote and term >= old.term:
            position = self.emit(e.VoteGranted, cause, state.vote, term)
            self._votes.setdefault((term, state.vote), {})[state.node] = position
        if new_role and role is LEADER:
            for voter, position in self._votes.get((term, state.node), {}).items():
                cause = self.emit(e.VoteCounted, position, voter, True, term, is_assumed=True)
            self.emit(e.BecameLeader, cause, term)

    def _add_log(self, state: State, commit: int) -> int:
        """Add the events for a changed log. Return the commit index that the node has after them.

        A snapshot usually comes after the deleted entries. But a wrong Raft can go back to an older snapshot:

            before: snapshot up to 2,      3:c, 4:d
            after:  snapshot up to 1, 2:b, 3:X, 4:d

        Here the snapshot comes first, because it makes room for entry 2.
        """
        old, log, last_kept = state.previous.log, state.log, _last_kept(state)
        is_snapshot_first = last_kept > 0 and log.snapshot_index < old.snapshot_index
        added = tuple(it for it in state.added if it.index > last_kept) if last_kept else state.added
        replaces_log = False
        if is_snapshot_first:
            commit = self._add_snapshot(state, commit, keeps_entries=True)
        if state.deleted is not None and not state.restarted:
            self._replace_in_place(state, last_kept)
            if last_kept < old.last_index:
                # With an older snapshot, `deleted` skips the entries that change only their command.
                changed = next((it.index for it in added if old.entry(it.index)), old.last_index)
                self.emit(e.LogTruncated, None, min(changed, max(state.deleted.index, last_kept + 1)), old.last_index)
        elif added and added[0].index - 1 == log.snapshot_index < old.snapshot_index:
            replaces_log = True  # A separate event would say that the log is empty, but the node never has this state.
        elif state.deleted is not None or log.snapshot_index < old.snapshot_index:
            last = added[0].index - 1 if added else log.last_index
            self.emit(e.NodeObserved, None, last_index=last, last_term=log.term_at(last) or (UNKNOWN if last else 0))
        if state.changes_snapshot and not is_snapshot_first:
            commit = self._add_snapshot(state, commit, keeps_entries=last_kept > 0, replaces_log=replaces_log)
        if added:
            last_added, position = added[-1], len(self.events)
            first = self._entries.setdefault((last_added.index, last_added.term), position)
            cause = None if first == position else first
            if len(added) == 1:
                self.emit(e.EntryAppended, cause, last_added)
            else:
                self.emit(e.EntriesAppended, cause, added)
        if log.last_term is UNKNOWN and log.last_index > log.snapshot_index:
            self.emit(e.NodeObserved, None, last_index=log.last_index)
        return commit

    def _replace_in_place(self, state: State, last_kept: int) -> None:
        """Add the events for the changed or missing entries before the index `last_kept`."""
        old = state.previous.log.entry
        for (is_kept, is_missing), group in groupby(state.added, lambda it: (it == old(it.index), not old(it.index))):
            if not is_kept and (new := tuple(group))[-1].index < last_kept:
                cause = self._entries.get((new[-1].index, new[-1].term))
                self.emit(e.EntriesAppended, cause, new, in_place=not is_missing, fills_gap=is_missing)

    def _add_snapshot(self, state: State, commit: int, *, keeps_entries: bool, replaces_log: bool = False) -> int:
        """Add the events for a new snapshot. Return the commit index that the node has after them."""
        old, log, index = state.previous.log, state.log, state.log.snapshot_index
        keeps_entries |= log.entry(index + 1) is not None and log.entry(index + 1) is old.entry(index + 1)
        term = (old.term_at(index) if keeps_entries else None) or log.snapshot_term
        commits_own_entry = index <= state.commit and old.term_at(index) == log.snapshot_term
        # Without a commit of its own, the node must have got a newer snapshot from the leader.
        if index > max(state.previous.commit, old.snapshot_index) and not commits_own_entry:
            self.emit(e.SnapshotInstalled, None, index, term)
            return index
        if commit < index <= state.commit:  # A snapshot has only committed entries, so the commit comes first.
            commit = min(state.commit, state.added[0].index - 1) if state.added else state.commit
            self._add_commit(state, commit)
        self.emit(e.SnapshotTaken, None, index, term, old_index=old.snapshot_index, replaces_log=replaces_log)
        return commit


def _last_kept(state: State) -> int:
    """Return the index of the last old entry that a line lists again when it replaces an entry. Or return 0.

    A wrong Raft can replace an entry, and keep later entries.
    """
    if state.deleted is None or state.restarted or not state.added or state.added[0].index > state.deleted.index:
        return 0
    return max((it.index for it in state.added if it == state.previous.log.entry(it.index)), default=0)
