"""Make the beats for a run that a search has found. Such a run is short, so each step and lost message matters."""

from __future__ import annotations

from itertools import pairwise
from typing import TYPE_CHECKING

from raftlab.core import events as e
from raftlab.core import messages as m
from raftlab.core.model import LEADER
from raftlab.core.origin import FOUND_RUN
from raftlab.core.rulebook.rule import GUARANTEES
from raftlab.core.widths import cells
from raftlab.language import sentences, shown, tr, tr_as
from raftlab.scene.story.beat import LONGEST_REASON
from raftlab.scene.story.mistakes import add_mistakes
from raftlab.scene.story.searched.actions import action_words, missing_messages
from raftlab.scene.story.searched.arrivals import Arrival
from raftlab.scene.story.searched.broken import broken_beat
from raftlab.scene.story.searched.node_step import NodeStep, StepDraft
from raftlab.scene.story.searched.results import result_drafts
from raftlab.scene.story.searched.style import GAME_STYLE, REACH_STYLE, Style
from raftlab.scene.words import tight
from raftlab.view.message_words import is_heartbeat

if TYPE_CHECKING:
    from collections.abc import Iterator

    from raftlab.scene.story.beat import Beat
    from raftlab.trace import Timeline


def is_from_search(timeline: Timeline, stop: int) -> bool:
    """Return whether a search found all events before `stop`. Later events exist if the user continued the run."""
    if timeline.header.scenario != FOUND_RUN or not stop:
        return False
    first = timeline.event(0)
    return isinstance(first, e.ClusterCreated) and timeline.time_of(stop - 1) <= (first.end_us or 0)


def searched_beats(timeline: Timeline, stop: int) -> list[Beat]:
    """Return the beats of the events before `stop`."""
    steps = _steps(timeline, 1, stop)
    is_reach = timeline.header.found not in ("", *GUARANTEES)  # The search has looked for a user's `--reach`.
    beats = _beats_of(steps, REACH_STYLE if is_reach else Style())
    findings = [broken for step in steps for broken in step.all(e.InvariantBroken)]
    if findings or is_reach:
        add_mistakes(steps, beats)
    # One step can break several invariants. The story ends with the invariant that the search has reported.
    if reported := [it for it in findings if it.invariant == timeline.header.found] or findings:
        last = broken_beat(timeline, stop - 1, reported[-1])
        others = {it.invariant for it in findings} - {reported[-1].invariant}
        notes = [tr("The run also breaks “{name}”.", name=shown(it)) for it in GUARANTEES if it in others]
        if is_reach:
            last.reason = sentences(last.reason, *notes)
        else:
            last.wording.printed_notes = notes
        beats.append(last)
    return sorted(beats, key=lambda beat: beat.position)


def step_beats(timeline: Timeline, start: int, stop: int) -> list[Beat]:
    """Return beats for the game. They only say what the nodes do, and name no broken rule."""
    steps = _steps(timeline, start, stop)
    refusals = [it for it in steps if it.all(e.AppendRefused)]
    # With pipelining, a heartbeat can follow a refused message. The node refuses it, too, but that is no news.
    repeated = [it for earlier, it in pairwise(refusals) if it.name == earlier.name and _gets_heartbeat(it)]
    return _beats_of([it for it in steps if it not in repeated], GAME_STYLE)


def _gets_heartbeat(step: NodeStep) -> bool:
    return any(it.message and is_heartbeat(it.message) for it in step.all(e.MessageReceived))


def _steps(timeline: Timeline, first: int, stop: int) -> list[NodeStep]:
    """Return the steps from `first` to just before `stop` in which a node does something."""
    starts = [position for position in range(first, stop) if timeline.event(position).starts_step]
    spans = pairwise([*starts, stop])
    steps = [NodeStep(timeline, *span) for span in spans if any(it.node for it in timeline.events(*span))]
    return [step for step in steps if not isinstance(step.events[0], e.MessageDropped)]


def _beats_of(steps: list[NodeStep], style: Style) -> list[Beat]:
    drafts: list[StepDraft] = []
    for step in steps:
        _add_step(step, drafts, style)
    return [_finished(it, steps, style) for it in drafts]


def _finished(draft: StepDraft, steps: list[NodeStep], style: Style) -> Beat:
    """Return the beat for a draft. Its reason has all notes, and as many notes about missing messages as fit."""
    missing = draft.missing_message_notes
    # Without one of these notes, the story can be false. So keep them all, but say each note only once.
    notes = list(dict.fromkeys(draft.notes))
    if style.shows_missed_leader and draft.misses_leader:
        notes.append(missing[0])  # Otherwise the reader wonders why the old leader doesn't step down.
    for note in [it for it in (*missing, *_votes_on_their_way(draft, steps)) if it not in notes]:
        if style.has_details or not notes or cells(tight(sentences(*notes, note))) <= LONGEST_REASON:
            notes.append(note)
    # Lost messages come last. Otherwise "The votes haven't arrived yet" seems to be about a lost message.
    beat = draft.beat(tight(sentences(*sorted(notes, key=lambda note: note in missing))))
    beat.wording.printed_notes = [it for it in missing if it not in notes]
    return beat


def _votes_on_their_way(draft: StepDraft, steps: list[NodeStep]) -> Iterator[str]:
    """Yield a sentence if all votes of a beat are still in the network. It explains why the bar lacks them."""
    voters = [it for it in steps if it.start in draft.arrival_positions and it.all(e.VoteGranted)]
    votes = [it for step in voters for it in step.all(e.MessageSent) if isinstance(it.message, m.RequestVoteReply)]
    now_us = draft.step.timeline.time_of(draft.position)
    if voters and sum(it.fate == "deliver" and (it.due_us or 0) > now_us for it in votes) == len(voters):
        one = tr("{name}'s vote hasn't arrived yet.", name=voters[0].name)
        yield one if len(voters) == 1 else tr("The votes haven't arrived yet.")


def _add_step(step: NodeStep, drafts: list[StepDraft], style: Style) -> None:
    """Add the drafts for a step to `drafts`: one for its cause, and one for each of its results."""
    first, results = step.events[0], list(result_drafts(step))
    if not isinstance(first, e.MessageReceived):
        drafts += _action_drafts(step, style)
    else:
        arrival = Arrival(step, first, style)
        if surprise := arrival.conflict() or arrival.lost_commits() or arrival.step_down():
            drafts.append(surprise)
        elif arrival.is_ignored_by_leader:  # The message flies in the beat that shows this result.
            drafts += (arrival.draft(it.sentence, it.notes) for it in results)
            return
        elif second_try := arrival.second_try():
            drafts.append(second_try)
        elif drafts and arrival.belongs_to(drafts[-1]):
            arrival.extend(drafts[-1])
        elif plain := arrival.plain():
            drafts.append(plain)
    drafts += results
    sent = step.all(e.MessageSent)
    has_lost_heartbeats = sent and all(is_heartbeat(it.message) and it.fate != "deliver" for it in sent)
    if results and results[-1].kind == "elect.win" and has_lost_heartbeats:
        results[-1].missing_message_notes = [tr("Its heartbeats are lost.")]


def _action_drafts(step: NodeStep, style: Style) -> Iterator[StepDraft]:
    """Yield the draft for a step that no message has caused, if there is something to say."""
    if not (words := action_words(step, has_timers=style.has_timers)):
        return
    sentence, *notes = words
    node, leaders = step.before, step.timeline.state(step.start).leaders()
    is_old_leader = node.role is LEADER and any(it.current_term > node.current_term for it in leaders)
    if is_old_leader and step.all(e.ClientAsked):  # The reader wonders why this node serves a client.
        notes.insert(0, tr("{name} still leads the older term {term}.", name=node.name, term=node.current_term))
    draft = StepDraft(step, sentence, notes, sends_messages=True, missing_message_notes=list(missing_messages(step)))
    draft.misses_leader = any(it.name in step.loses_messages_to() for it in leaders)
    commits = [it for it in step.all(e.CommitAdvanced) if it.rule == "advance_commit"]
    if results := [*step.all(e.BecameLeader), *commits]:
        draft.end = step.start + step.events.index(results[0]) - 1  # The next beat shows the result.
    if any(it.reads for it in step.all(e.ClientAsked)):
        draft.client_words = tr_as("client", "asks")
    yield draft
