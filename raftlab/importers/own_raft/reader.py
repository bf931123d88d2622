"""Turn a recording into events, for the other commands. If a line gives several events, we guess their order."""

from __future__ import annotations

from collections.abc import Iterator
from typing import TYPE_CHECKING, Any, Final

from raftlab.core import events as e
from raftlab.core.events.replication import appended_by
from raftlab.core.invariants.recorded import Claim, State
from raftlab.core.log import UNKNOWN
from raftlab.core.model import CANDIDATE, FOLLOWER, LEADER, PRE_CANDIDATE, UP, Config
from raftlab.core.origin import OWN_RAFT, Origin
from raftlab.importers.imported import Imported
from raftlab.importers.own_raft import porcupine
from raftlab.importers.own_raft.recording import Recording, read_recording
from raftlab.language import stored

if TYPE_CHECKING:
    from collections.abc import Sequence

    from raftlab.importers.source import Progress, Source

KIND: Final = OWN_RAFT
KNOWS: Final = ("roles", "terms", "votes", "entries", "commits")
_BECAME: Final = {FOLLOWER: e.BecameFollower, PRE_CANDIDATE: e.BecamePreCandidate, CANDIDATE: e.BecameCandidate}


def recognises(head: bytes) -> bool:
    """Return whether a file that begins with these bytes is a recording, or an HTML page of Porcupine."""
    if porcupine.recognises(head):
        return True
    if b'"role"' not in head or b'"raftlab_trace"' in head:
        return False
    return any(
        b'"node"' in line and b'"role"' in line and b'"term"' in line and (b'"commit"' in line or b'"last"' in line)
        for line in head.split(b"\n", 100)[:100]
    )


def read(sources: Sequence[Source], progress: Progress | None = None) -> Imported:
    """Return the trace of one cluster."""
    pages = [it for it in sources if porcupine.recognises(it.head)]
    recordings = [it for it in sources if it not in pages]
    trace = trace_of(read_recording(recordings, progress)) if recordings else porcupine.with_history(None, pages.pop())
    for page in pages:
        trace = porcupine.with_history(trace, page)
    trace.files.sort(key=lambda report: [it.name for it in sources].index(report.file))
    return trace


def trace_of(recording: Recording) -> Imported:
    """Return the events of a recording. Each broken rule is an event, too."""
    trace = _Trace(recording)
    events, reports = trace.events, {it.file: it for it in recording.files}
    origins: list[Origin | None] = [None]
    proving = {id(proof.state) for it in recording.violations for proof in it.proofs}
    positions: dict[int, int] = {}  # Maps each state in a proof to the position of its last event.
    stores: dict[int, int] = {}  # For a proof about a log, we prefer the event that adds entries.
    for state in recording.states:
        trace.add(state)
        if id(state) in proving:
            if len(events) == len(origins):
                trace.emit(e.NodeObserved, None, term=state.term)
            cause = positions[id(state)] = len(events) - 1
            for it in recording.violations:
                if it.state is state:
                    places = ((stores if proof.field in ("log", "last") else positions, proof) for proof in it.proofs)
                    proofs = tuple((known.get(id(proof.state), cause), proof.text) for known, proof in places)
                    text = it.text.removesuffix(".")
                    term = state.log.snapshot_term if it.invariant == "Snapshot Term" else 0
                    trace.emit(e.InvariantBroken, cause, it.invariant, text, proofs, it.index, term)
            stores[id(state)] = next((at for at in range(len(origins), cause) if appended_by(events[at])), cause)
        report, count = reports[state.file], len(events) - len(origins)
        if count:
            origins += [Origin(state.file, state.line)] * count
            report.told += 1
            report.events += count
        else:
            report.skip(stored("from a killed process") if state.dead else stored("nothing new"))
    unit = "clock" if recording.has_clock else "step"
    knows = tuple(it for it in KNOWS if it != "votes" or Claim.VOTES in recording.claims)
    return Imported(
        events, origins, knows, recording.nodes, unit, recording.files, cut_short=recording.cut_short, checked=True
    )


def kept_votes(recording: Recording) -> Iterator[State]:
    """Yield each state in which a node keeps its old vote in a new term. The candidate hasn't asked in this term."""
    states = recording.states if Claim.NUMBERED in recording.claims else ()
    asks = {(it.term, it.node): it.line for it in reversed(states) if it.role is not FOLLOWER or it.dead}
    for state in (it for it in states if it.keeps_vote and not it.restarted):
        line = asks.get((state.term, str(state.vote)))
        if line is None or (len(recording.files) == 1 and Claim.EVERY_CHANGE in recording.claims and line > state.line):
            yield state


class _Trace:
    """Collects the events, and remembers the positions of the events that can cause later events."""

    def __init__(self, recording: Recording) -> None:
        self._has_clock = recording.has_clock
        self._now_us = recording.states[0].at_us if recording.has_clock else 0
        self.events: list[e.Event] = [e.ClusterCreated(self._now_us, None, None, None)]
        self._config = Config(recording.nodes) if Claim.VOTERS in recording.claims else UNKNOWN
        self._node = ""
        self._down: set[str] = set()
        self._kept = {id(it) for it in kept_votes(recording)}
        self._elections: dict[tuple[int, str | None], int] = {}  # the start of each election, by (term, candidate)
        self._votes: dict[tuple[int, str | None], dict[str, int]] = {}
        self._entries: dict[tuple[int, int], int] = {}  # the first event with each entry, by (index, term)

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
        if (state.dead or state.restarted) and old.line and node not in self._down:
            self._down.add(node)
            self.emit(e.NodeCrashed, None, earlier=not state.dead)
        if state.dead:
            return
        if not old.line:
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
        if state.term != old.term or state.role is not old.role or state.vote != old.vote or state.restarted:
            self._election(state)
        commit = old.log.snapshot_index if state.restarted else old.commit
        if state.log is not old.log:
            commit = self._log(state, commit)
        if state.commit > commit:
            self._commit(state, state.commit)
        elif state.commit < commit:
            falls = state.commit < old.commit and not state.restarted
            self.emit(e.NodeObserved, None, commit=state.commit, old_commit=old.commit if falls else UNKNOWN)

    def _commit(self, state: State, index: int) -> None:
        self.emit(e.CommitAdvanced, None, index, rule=None if state.role is LEADER else "follow_commit")

    def _election(self, state: State) -> None:
        old, term, role = state.previous, state.term, state.role
        cause = self._elections.get((term, state.vote)) if state.has_new_vote else None
        if term > old.term:
            self.emit(e.TermAdvanced, cause, term)
        elif term < old.term or (state.vote is None and old.vote is not None):
            is_reset = term == old.term and not state.restarted
            self.emit(e.NodeObserved, None, term=term, vote=state.vote, old_vote=old.vote if is_reset else UNKNOWN)
        new_role = role is not (FOLLOWER if state.restarted else old.role) or (
            term != old.term and role is not FOLLOWER
        )
        if new_role and role is old.role is CANDIDATE and state.vote not in (None, state.node):
            self.emit(e.NodeObserved, cause, role=role)  # The node stays a candidate, but votes for another node.
        elif new_role and role is not LEADER:
            position = self.emit(_BECAME[role], cause, term)
            if role is CANDIDATE:
                cause = self._elections[term, state.node] = position
        if id(state) in self._kept:
            self.emit(e.NodeObserved, None, vote=state.vote)
        elif state.has_new_vote and term >= old.term:
            self._votes.setdefault((term, state.vote), {})[state.node] = self.emit(
                e.VoteGranted, cause, state.vote, term
            )
        if new_role and role is LEADER:
            for voter, position in self._votes.get((term, state.node), {}).items():
                cause = self.emit(e.VoteCounted, position, voter, True, term, is_assumed=True)
            self.emit(e.BecameLeader, cause, term)

    def _log(self, state: State, commit: int) -> int:
        """Add the events for a changed log. Return the commit index that the node has after them."""
        old, log, added = state.previous.log, state.log, state.added
        if state.deleted is not None and not state.restarted:
            self.emit(e.LogTruncated, None, state.deleted.index, old.last_index)
        elif state.deleted is not None or log.snapshot_index < old.snapshot_index:
            last = added[0].index - 1 if added else log.last_index
            self.emit(e.NodeObserved, None, last_index=last, last_term=log.term_at(last) or (UNKNOWN if last else 0))
        if log.snapshot_index != old.snapshot_index:
            index = log.snapshot_index
            own = index <= state.previous.commit or (index <= state.commit and old.term_at(index) == log.snapshot_term)
            kept = log.entry(index + 1) is not None and log.entry(index + 1) is old.entry(index + 1)
            term = (old.term_at(index) if kept else None) or log.snapshot_term
            if own and commit < index <= state.commit:  # A snapshot has only committed entries.
                commit = min(state.commit, added[0].index - 1) if added else state.commit
                self._commit(state, commit)
            self.emit(e.SnapshotTaken if own else e.SnapshotInstalled, None, index, term)
            commit = commit if own else index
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
