"""Find the lines of a recording that show a possible bug, but break no rule."""

from __future__ import annotations

from pathlib import Path
from typing import TYPE_CHECKING, Final

from raftlab.core.events import NodeObserved
from raftlab.core.model import CANDIDATE, LEADER
from raftlab.core.origin import Hint
from raftlab.language import stored

if TYPE_CHECKING:
    from collections.abc import Iterable, Iterator, Sequence

    from raftlab.core.invariants.recorded import State
    from raftlab.importers.imported import Imported
    from raftlab.importers.own_raft.recording import Recording

_ZERO_AS_NO_VOTE: Final = stored(
    'Does your code use 0 for "no vote"? The value 0 means a vote for S0. Use -1 or an empty value.'
)


def find_hints(recording: Recording, trace: Imported) -> Iterator[Hint]:
    """Yield the hints, the most important one first."""
    if recording.clusters == 1 and len(recording.nodes) > 1 and not recording.has_only_starts():
        for state, texts in _election_hints(recording):
            yield _hint(trace, state.file, state.line, *texts)
    if recording.sets_before:
        yield from snapshot_hints(recording, trace)


def snapshot_hints(recording: Recording, trace: Imported) -> Iterator[Hint]:
    """Yield a hint for the first snapshot that has no term."""
    if snapshot := recording.termless_snapshot:
        text = stored("A node has a snapshot, but `before` is {term}.", term=snapshot.line.before)
        advice = stored(
            "`before` must be the term of the snapshot's last entry, so at least 1. Check that you record this term. "
            "Also check that your code keeps it after InstallSnapshot and after a restart."
        )
        yield _hint(trace, snapshot.file, snapshot.number, text, advice)


def file_and_line(file: str, line: int, among: Iterable[str] = ()) -> str:
    """Return a place such as "run.jsonl:7". Keep the folder if another file in `among` has the same name."""
    name = Path(file).name
    return f"{file if any(it != file and Path(it).name == name for it in among) else name}:{line}"


def _hint(trace: Imported, file: str, line: int, text: str, *advice: str) -> Hint:
    """Return a hint with the event that best shows a line. If the line has no event, take one from an earlier line."""
    lines = {at: it.line for at, it in enumerate(trace.origins) if it and it.file == file and it.line <= line}
    event = max(lines, key=lambda at: (lines[at], type(trace.events[at]) is NodeObserved, at), default=0)
    return Hint(text, advice, file_and_line(file, line, (it.file for it in trace.files)), event)


def _election_hints(recording: Recording) -> Iterator[tuple[State, list[str]]]:
    """Yield each state that shows a problem. Its first text says what happens, and the other texts are advice."""
    states, kept, late = recording.states, list(recording.kept_votes()), recording.verdict.late_votes
    zero = [_ZERO_AS_NO_VOTE] if all(it.vote == "S0" for it in kept + late) else []
    in_broken_term = [it for first in recording.verdict.violations[:1] for it in states if it.term == first.state.term]
    if state := _candidate_without_own_vote(in_broken_term) or _candidate_without_own_vote(states):
        text = stored("{node} is a candidate in term {term}, but the recording doesn't show its vote for itself.")
        advice = stored("Check that a node votes for itself when it starts an election.")
        reason = stored("Otherwise it can also vote for another candidate.")
        yield state, [text.format(node=state.node, term=state.term), advice, reason]
    elif kept:
        yield kept[0], _kept_vote(kept[0]) + zero
        zero = []
    for state in late[:1]:
        text = stored(
            "{node} votes for {vote} in term {term}, but the recording doesn't show {vote} as a candidate in this term."
        )
        advice = stored(
            "Perhaps an old RequestVote has arrived late. Check that a node refuses requests from lower terms."
        )
        yield state, [text.format(node=state.node, term=state.term, vote=state.vote), advice, *zero]
    unsaved = (it for it in states if it.unsaved and not (it.previous.unsaved or it.dead or it.restarted))
    if state := next((it for it in unsaved if it.has_only_new_term), None):
        text = stored("{node} moves to term {term}, but doesn't save this term at once.")
        advice = stored("This is a bug if {node} tells others about the change before it saves.", node=state.node)
        yield state, [text.format(node=state.node, term=state.term), advice]
    broken = {it.invariant for it in recording.verdict.violations}
    if "Vote Once" not in broken and (state := _first_reset_of_vote(states)):
        text = stored("{node} resets its vote, although it is still in term {term}.", node=state.node, term=state.term)
        advice = stored("So the node can vote twice in this term. Reset the vote only when a new term begins.")
        yield state, [text, advice]
    if "Leader Creates Entries" in broken:
        return  # The candidate may have created its entry itself.
    leaders = {it.term: it.node for it in states if it.role is LEADER}
    if state := _candidate_that_stores(states, leaders):
        text = stored("In term {term}, {node} is still a candidate when it stores an entry from leader {leader}.")
        why = stored("This alone loses no data. But Figure 2 says that {node} must become a follower.", node=state.node)
        advice = stored("Check that your code changes the role there, and records the new role.")
        yield state, [text.format(node=state.node, term=state.term, leader=leaders[state.term]), why, advice]


def _kept_vote(state: State) -> list[str]:
    text = stored("{node} votes for {vote} in term {old_term}, and keeps this vote in term {term}.")
    if state.vote == state.node:
        text = stored("{node} votes for itself in term {old_term}, and keeps this vote in term {term}.")
    why = stored("But the recording doesn't show {vote} as a candidate in term {term}.")
    return [
        text.format(node=state.node, vote=state.vote, old_term=state.previous.term, term=state.term),
        why.format(vote=state.vote, term=state.term),
        stored("Check that a node resets its vote when it sees a higher term."),
    ]


def _candidate_without_own_vote(states: Sequence[State]) -> State | None:
    """Return a candidate that gets a vote in its term, but never votes for itself."""
    # Only a node that gets a vote has certainly started an election in this term.
    voted_for = {(it.term, it.vote) for it in states} - {(it.term, it.vote) for it in states if it.vote == it.node}
    return next((it for it in states if it.role is CANDIDATE and (it.term, it.node) in voted_for), None)


def _first_reset_of_vote(states: Sequence[State]) -> State | None:
    """Return the first state in which a running node deletes its vote, although its term stays the same."""
    resets = (it for it in states if it.vote is None and it.previous.vote and it.term == it.previous.term)
    return next((it for it in resets if not (it.restarted or it.dead)), None)


def _candidate_that_stores(states: Sequence[State], leaders: dict[int, str]) -> State | None:
    """Return a running candidate that stores an entry from its term, although another node leads this term."""
    storing = (it for it in states if it.role is CANDIDATE and it.added and it.added[-1].term == it.term)
    losers = (it for it in storing if it.term in leaders and leaders[it.term] != it.node)
    return next((it for it in losers if not (it.restarted or it.dead)), None)
