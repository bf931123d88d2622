"""Find the lines of a recording that show a possible bug, but break no rule."""

from __future__ import annotations

from itertools import takewhile
from typing import TYPE_CHECKING, Final

from raftlab.core.events import NodeObserved
from raftlab.core.invariants.recorded import Assumption
from raftlab.core.model import CANDIDATE, FOLLOWER, LEADER
from raftlab.core.origin import PossibleBug
from raftlab.importers.own_raft.timers import timer_not_reset
from raftlab.language import stored

if TYPE_CHECKING:
    from collections.abc import Iterable, Iterator

    from raftlab.core.invariants.recorded import State, Violation
    from raftlab.importers.imported import Imported
    from raftlab.importers.own_raft.recording import Recording

ZERO_AS_NO_VOTE: Final = stored(
    'Does your code use 0 for "no vote"? The value 0 means a vote for S0. Use -1 or an empty value.'
)
_MANY_ELECTIONS: Final = 3


def find_hints(recording: Recording, trace: Imported) -> tuple[PossibleBug, ...]:
    """Return the possible bugs, the most important one first."""
    in_elections = _no_own_vote, _kept_vote, _late_vote, _unsaved_term, _reset_vote, _candidate_stores, _stays_candidate
    found = [find(recording, trace) for find in in_elections] if can_show_elections(recording) else []
    snapshot = termless_snapshot(recording, trace) if recording.sets_before else None
    timer = _leader_times_out(recording, trace) or timer_not_reset(recording, trace)
    return tuple(it for it in (_entry_without_term(recording, trace), *found, snapshot, timer) if it)


def can_show_elections(recording: Recording) -> bool:
    """Return whether the recording has one cluster of several nodes, and more than starts and crashes."""
    return recording.clusters == 1 and len(recording.nodes) > 1 and not recording.has_only_starts()


def _bug(kind: str, recording: Recording, trace: Imported, state: State, *texts: str, **values: object) -> PossibleBug:
    """Return a bug in this state. `texts` are the headline and then the rest. `State.fill_in` completes them."""
    fact, *advice = (state.fill_in(it, **values) for it in texts)
    file, line = state.file, state.line  # If this line has no event, take one from an earlier line.
    lines = {at: it.line for at, it in enumerate(trace.origins) if it and it.file == file and it.line <= line}
    event = max(lines, key=lambda at: (lines[at], type(trace.events[at]) is NodeObserved, at), default=0)
    return PossibleBug(fact, tuple(advice), recording.place(state), event, kind)


def _entry_without_term(recording: Recording, trace: Imported) -> PossibleBug | None:
    found = ((state, entry) for state in recording.states for entry in state.added if entry.term < 1)
    if recording.verdict.violations or not (first := next(found, None)):
        return None
    state, entry = first
    text = stored("{node} stores entry {index} with term {term}, but the first election is in term 1.")
    advice = stored(
        "Is this entry the placeholder `log[0]`? Then don't send it, and don't record it. The entries in a request "
        "must begin at `prevLogIndex + 1`. If it is a real entry, check that its term is set and arrives."
    )
    return _bug("entry-without-term", recording, trace, state, text, advice, index=entry.index, term=entry.term)


def _no_own_vote(recording: Recording, trace: Imported) -> PossibleBug | None:
    states = recording.states
    # Only a node that gets a vote has certainly started an election in this term.
    voted_for = {(it.term, it.vote) for it in states} - {(it.term, it.vote) for it in states if it.vote == it.node}
    found = [it for it in states if it.role is CANDIDATE and (it.term, it.node) in voted_for]
    if not found:
        return None
    in_broken_term = (it for first in recording.verdict.violations[:1] for it in found if it.term == first.state.term)
    state = next(in_broken_term, found[0])
    text = stored("{node} is a candidate in term {term}, but the recording doesn't show its vote for itself.")
    advice = stored("Check that a node votes for itself when it starts an election.")
    reason = stored("Otherwise it can also vote for another candidate.")
    return _bug("no-own-vote", recording, trace, state, text, advice, reason)


def _kept_vote(recording: Recording, trace: Imported) -> PossibleBug | None:
    # A candidate that doesn't vote for itself can keep its old vote. Then this advice would point to correct code.
    if not (state := next(recording.kept_votes(), None)) or _no_own_vote(recording, trace):
        return None
    text = stored("{node} moves to term {term} as a follower, but its vote is still for {vote}, as in term {old_term}.")
    if state.vote == state.node:
        text = stored(
            "{node} moves to term {term} as a follower, but its vote is still for itself, as in term {old_term}."
        )
    cause = stored("{node} probably doesn't reset its vote in term {term}.")
    why = stored("The vote is probably old, because {vote} has not yet started an election in term {term}.")
    advice = stored("Check that a node resets its vote when it sees a higher term.")
    texts = cause, text, why, advice, *_about_zero(recording)
    return _bug("kept-vote", recording, trace, state, *texts, old_term=state.previous.term)


def _late_vote(recording: Recording, trace: Imported) -> PossibleBug | None:
    if not (state := next(iter(recording.verdict.late_votes), None)):
        return None
    text = stored(
        "{node} votes for {vote} in term {term}, but the recording doesn't show {vote} as a candidate in this term."
    )
    advice = stored("Perhaps an old RequestVote has arrived late. Check that a node refuses requests from lower terms.")
    earlier, next_term = takewhile(lambda it: it is not state, recording.states), state.term + 1
    if any((it.node, it.term, it.role) == (state.vote, next_term, CANDIDATE) for it in earlier):
        advice = stored(
            "{vote} has already become a candidate in term {next_term}. Check that RequestVote carries the new term, "
            "and that the voter first moves to this term. If both are correct, perhaps an old RequestVote has "
            "arrived late. A node must refuse requests from lower terms."
        )
    zero = [] if _kept_vote(recording, trace) else _about_zero(recording)  # We ask this question only once.
    return _bug("late-vote", recording, trace, state, text, advice, *zero, next_term=next_term)


def _about_zero(recording: Recording) -> list[str]:
    votes = {it.vote for it in (*recording.kept_votes(), *recording.verdict.late_votes)}
    is_asked = zero_breaks_rule(recording)  # The note about the broken rule already has the question.
    return [ZERO_AS_NO_VOTE] if votes == {"S0"} and not (is_asked or _has_empty_vote(recording)) else []


def zero_breaks_rule(recording: Recording) -> bool:
    """Return whether the value 0 for "no vote" can explain the first broken rule.

    The first lines alone prove nothing: correct Go code can start with 0, and write -1 in each new term.
    """
    about_votes = (it for it in recording.verdict.violations[:1] if it.invariant in ("Vote Once", "Vote Up To Date"))
    has_vote_for_zero = any(proof.state.vote == "S0" for it in about_votes for proof in it.proofs)
    return has_vote_for_zero and recording.starts_with_zero and not _has_empty_vote(recording)


def _has_empty_vote(recording: Recording) -> bool:
    return any(it.term and it.vote is None and not it.dead for it in recording.states)


def _unsaved_term(recording: Recording, trace: Imported) -> PossibleBug | None:
    unsaved = (it for it in recording.states if it.unsaved and not it.previous.unsaved and it.has_only_new_term)
    if not (state := _first_running(unsaved)):
        return None
    text = stored("{node} moves to term {term}, but doesn't save this term at once.")
    advice = stored("This is a bug if {node} tells others about the change before it saves.")
    return _bug("unsaved-term", recording, trace, state, text, advice)


def _reset_vote(recording: Recording, trace: Imported) -> PossibleBug | None:
    resets = (it for it in recording.states if it.vote is None and it.previous.vote and it.term == it.previous.term)
    if not (state := _first_running(resets)) or any(it.invariant == "Vote Once" for it in recording.verdict.violations):
        return None
    text = stored("{node} resets its vote, although it is still in term {term}.")
    advice = stored("So the node can vote twice in this term. Reset the vote only when a new term begins.")
    return _bug("reset-vote", recording, trace, state, text, advice)


def _candidate_stores(recording: Recording, trace: Imported) -> PossibleBug | None:
    leaders = {it.term: it.node for it in recording.states if it.role is LEADER}
    storing = (it for it in recording.states if it.role is CANDIDATE and it.added and it.added[-1].term == it.term)
    state = _first_running(it for it in storing if it.term in leaders and leaders[it.term] != it.node)
    if not state or any(it.invariant == "Leader Creates Entries" for it in recording.verdict.violations):
        return None  # If this rule is broken, the candidate may have created its entry itself.
    text = stored("In term {term}, {node} is still a candidate when it stores an entry from leader {leader}.")
    why = stored("This alone loses no data. But Figure 2 of the Raft paper says that {node} must become a follower.")
    advice = stored("Check that your code changes the role there, and records the new role.")
    return _bug("candidate-stores", recording, trace, state, text, why, advice, leader=leaders[state.term])


def _stays_candidate(recording: Recording, trace: Imported) -> PossibleBug | None:
    if not {Assumption.NUMBERED, Assumption.EVERY_CHANGE} <= recording.verdict.assumptions:
        return None
    states = [it for it in recording.states if not it.dead]
    found = [it for it in states if it.role is CANDIDATE and it.vote != it.node]
    if any(it.previous.role is not CANDIDATE for it in found):
        return None  # This code can use the same role for PreVote.
    # A line can come from the middle of a handler. So the node must stay like this until it leaves the term.
    stays = {(it.node, it.previous.term) for it in states if it.term > it.previous.term and not it.restarted}
    stays -= {(it.node, it.term) for it in states if it.role is not CANDIDATE or it.vote == it.node}
    if not (state := _first_running(it for it in found if (it.node, it.term) in stays)):
        return None
    text = stored("{node} moves to term {term} without a vote for itself, but stays a candidate.")
    why = stored("A candidate that sees a higher term must become a follower.")
    advice = stored("Check that your code changes the role there, and records the new role.")
    return _bug("stays-candidate", recording, trace, state, text, why, advice)


def _first_running(states: Iterable[State]) -> State | None:
    return next((it for it in states if not (it.restarted or it.dead)), None)


def termless_snapshot(recording: Recording, trace: Imported) -> PossibleBug | None:
    """Return a possible bug for the first snapshot that has no term, or None."""
    if not recording.termless_snapshot:
        return None
    state, before = recording.termless_snapshot
    text = stored("{node} has a snapshot, but `before` is {term}.")
    advice = stored(
        "`before` must be the term of the snapshot's last entry, so at least 1. "
        "Check that your code keeps this term after InstallSnapshot and after a restart, and that you record it."
    )
    return _bug("termless-snapshot", recording, trace, state, text, advice, term=before)


def _leader_times_out(recording: Recording, trace: Imported) -> PossibleBug | None:
    verdict = recording.verdict
    if verdict.violations or not {Assumption.NUMBERED, Assumption.EVERY_CHANGE} <= verdict.assumptions:
        return None
    # A leader that first sees a higher term becomes a candidate at least two terms later.
    starts = (it for it in recording.states if it.role is CANDIDATE and it.term == it.previous.term + 1)
    found = [it for it in starts if it.previous.role is LEADER and it.vote == it.node and not (it.restarted or it.dead)]
    if len(found) < _MANY_ELECTIONS:
        return None
    text = stored("{node} starts an election, although its previous line shows it as the leader.")
    advice = stored("Check that a leader ignores its election timer.")
    return _bug("leader-times-out", recording, trace, found[0], text, advice)


def late_step_down(state: State, recording: Recording) -> str:
    """Return advice if `state` replaces an entry with one from a leader that has stepped down late. Or return ""."""
    entry = state.log.entry(state.deleted.index) if state.deleted else None
    if entry is None or state.restarted:
        return ""
    earlier = (it for it in takewhile(lambda it: it is not state, recording.states) if it.term == state.term)
    senders = [it for it in earlier if it.node != state.node and it.log.term_at(entry.index) == entry.term]
    if any(it.role is LEADER for it in senders):
        return ""  # The entry can come from the current leader.
    if leader := next((it for it in senders if it.steps_down), None):
        text = stored(
            "At {place}, {node} is still the leader, although it has moved to term {term}. "
            "If {node} sends entries before it steps down, it breaks the rule Step Down. "
            "Its request then has term {term}, so even a correct follower can accept these entries."
        )
        return leader.fill_in(text, place=recording.place(leader))
    return ""


def early_recorder(violation: Violation, recording: Recording) -> str:
    """Return advice if a restarting node has lost its state, or if the recorder starts too early. Or return ""."""
    state, old = violation.state, violation.state.previous
    if state.forgets_after_restart:
        loss = stored("In its next line, {node} has lost its log.")
        if state.term == 0 < old.term:
            loss = stored("In its next line, {node} has lost its term.")
            if state.log.last_index == 0 < old.log.last_index:
                loss = stored("In its next line, {node} has lost its term and its log.")
        text = stored(
            "At {place}, {node} restarts. {loss} Check that no code overwrites the saved state after the node has "
            "read it. Set all values, and then start the recorder."
        )
        return state.fill_in(text, place=recording.place(old), loss=state.fill_in(loss))
    if violation.invariant != "Persistent State" or state.term or state.log.last_index:
        return ""
    for after in (it for it in recording.states if it.previous is state and not it.restarted):
        has_vote = old.vote and (after.term, after.vote, after.role) == (old.term, old.vote, FOLLOWER)
        last = after.log.entry(old.log.last_index)
        has_log = last.term == old.log.last_term if last else 0 < old.log.last_index <= after.log.last_index
        if has_vote or has_log:
            text = stored(
                "In its next line ({place}), {node} has its log or its vote again. Perhaps {node} has really lost it, "
                "and has got it from another node. Or the recorder starts too early, before {node} reads its state."
            )
            return state.fill_in(text, place=recording.place(after))
    return ""


def commit_at_restart(violation: Violation, recording: Recording) -> str:
    """Return advice if a commit index in the proofs has risen at a restart, beyond the snapshot. Or return ""."""
    for state in (it.state.since_commit(it.state.commit) for it in violation.proofs if it.field == "commit"):
        if state.restarted and state.commit > state.log.snapshot_index:
            text = stored(
                "At {place}, {node} restarts with commit index {commit}. "
                "In its previous line, the commit index was {old}. "
                "A saved entry is not always committed. Start with commit index 0, or with the snapshot's last index."
            )
            return state.fill_in(text, place=recording.place(state), old=state.previous.commit)
    return ""


def lost_snapshot(violation: Violation, recording: Recording) -> str:
    """Return advice if a node has restarted without its snapshot, and so has lost entries. Or return ""."""
    for state in _snapshot_changes(violation, recording):
        old, log = state.previous.log, state.log
        is_shorter = log.snapshot_index < old.snapshot_index and log.last_index < old.last_index
        # In term 0, the node has lost everything.
        if state.restarted and state.term and (is_shorter or state.contradicts_old_snapshot):
            text = stored(
                "At {place}, {node} restarts without its snapshot up to entry {index}. Save the snapshot's last index "
                "and term together with the log, also after InstallSnapshot. A restarting node must read both values "
                "back."
            )
            return state.fill_in(text, place=recording.place(state), index=old.snapshot_index)
    return ""


def moved_entries(violation: Violation, recording: Recording) -> str:
    """Return advice if a node's last command has got another index together with a new snapshot. Or return ""."""
    for state in _snapshot_changes(violation, recording):
        old, log = state.previous.log, state.log
        was_last, last = old.entry(old.last_index), log.entry(log.last_index)
        if state.restarted or not (was_last and last) or log.snapshot_index < old.snapshot_index:
            continue
        copies = [it for it in old if (it.term, it.text) == (last.term, last.text)]  # A test can repeat one command.
        if last.text and copies == [was_last] and log.snapshot_index < was_last.index != last.index:
            text = stored(
                "At {place}, {node} records a new snapshot, and the last command in its log moves from index {old} to "
                "{new}. When the node shortens its log, each remaining entry must keep its index. "
                "Also check the recorded field `first`."
            )
            return state.fill_in(text, place=recording.place(state), old=was_last.index, new=last.index)
    return ""


def _snapshot_changes(violation: Violation, recording: Recording) -> Iterator[State]:
    """Yield the states with another snapshot, up to the state that breaks a rule about entries."""
    if violation.index:
        earlier = takewhile(lambda it: it is not violation.state, recording.states)
        yield from (it for it in (*earlier, violation.state) if not it.dead and it.changes_snapshot)
