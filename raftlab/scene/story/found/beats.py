"""Make the beats for a run that a search has found. Such a run is short, so each step and lost message matters."""

from __future__ import annotations

from itertools import pairwise
from typing import TYPE_CHECKING, Final

from msgspec import Struct
from msgspec.structs import replace

from raftlab.core import events as e
from raftlab.core import messages as m
from raftlab.core.origin import FOUND_RUN
from raftlab.core.rulebook.rule import GUARANTEES
from raftlab.core.widths import cells
from raftlab.language import sentences, shown, tr, tr_as
from raftlab.scene.story.beat import Beat
from raftlab.scene.story.found.actions import action_words, missing_messages, old_leader
from raftlab.scene.story.found.broken import broken_beat
from raftlab.scene.story.found.messages import (
    REQUESTS,
    arrival_sentence,
    deleted_entries,
    details_of,
    effects_of,
    noticed_conflict,
    pipelining_notes,
    sent_again,
    unnoticed_conflict,
)
from raftlab.scene.story.found.names import committed_before, entry_names
from raftlab.scene.story.found.results import LONGEST_REASON, result_beats
from raftlab.scene.story.mistakes import add_mistakes
from raftlab.scene.story.node_step import NodeStep
from raftlab.scene.words import entry_name, list_or_count, tight
from raftlab.view.message_words import is_heartbeat

if TYPE_CHECKING:
    from collections.abc import Iterator

    from raftlab.trace import Timeline

_LATE_US: Final = 15_000
"""In a run from a search, a normal message needs about 10 ms."""


class _Style(Struct, frozen=True):
    """A style says how much a story tells. The defaults are for a run that breaks a guarantee."""

    has_timers: bool = True
    shows_applying: bool = True
    shows_pipelining: bool = True
    shows_every_request: bool = True  # If false, a request that changes nothing gets no beat.
    shows_missed_leader: bool = True  # If true, a lost message to a leader gets its note even in a full line.
    stresses_step_down: bool = False  # If true, an old leader that hears from a new leader gets a beat of its own.
    has_details: bool = False  # If true, the story tells the small changes, and all lost or slow messages.


_REACH: Final = _Style(has_details=True)
"""The condition of `--reach` can ask about any part of a node."""
_GAME: Final = _Style(
    has_timers=False,
    shows_applying=False,  # Otherwise players think that only followers apply entries.
    shows_pipelining=False,
    shows_every_request=False,
    shows_missed_leader=False,  # The picture shows why a message is lost.
    stresses_step_down=True,
)


def is_found(timeline: Timeline, stop: int) -> bool:
    """Return whether a search found all events before `stop`. Later events exist if the user continued the run."""
    if timeline.header.scenario != FOUND_RUN or not stop:
        return False
    first = timeline.event(0)
    return isinstance(first, e.ClusterCreated) and timeline.time_of(stop - 1) <= (first.end_us or 0)


def found_beats(timeline: Timeline, stop: int) -> list[Beat]:
    """Return the beats of the events before `stop`."""
    steps = _steps(timeline, 1, stop)
    is_reach = timeline.header.found not in ("", *GUARANTEES)
    beats = _beats_of(steps, _REACH if is_reach else _Style())
    findings = [broken for step in steps for broken in step.all(e.InvariantBroken)]
    if findings or is_reach:
        add_mistakes(steps, beats)
    # One step can break several invariants. The story ends with the invariant that the search has reported.
    for broken in ([it for it in findings if it.invariant == timeline.header.found] or findings)[-1:]:
        last = broken_beat(timeline, stop - 1, broken)
        others = {it.invariant for it in findings} - {broken.invariant}
        notes = [tr("The run also breaks “{name}”.", name=shown(it)) for it in GUARANTEES if it in others]
        last.printed_notes = [] if is_reach else notes
        beats.append(replace(last, reason=sentences(last.reason, *notes)) if is_reach else last)
    return sorted(beats, key=lambda beat: beat.position)


def step_beats(timeline: Timeline, start: int, stop: int) -> list[Beat]:
    """Return beats for the game. They only say what the nodes do, and name no broken rule."""
    steps = _steps(timeline, start, stop)
    refusals = [it for it in steps if it.all(e.AppendRefused)]
    # With pipelining, a heartbeat can follow a refused message. The node refuses it, too, but that is no news.
    repeated = [it for earlier, it in pairwise(refusals) if it.name == earlier.name and _gets_heartbeat(it)]
    return _beats_of([it for it in steps if it not in repeated], _GAME)


def _gets_heartbeat(step: NodeStep) -> bool:
    return any(it.message and is_heartbeat(it.message) for it in step.all(e.MessageReceived))


def _steps(timeline: Timeline, first: int, stop: int) -> list[NodeStep]:
    starts = [position for position in range(first, stop) if timeline.event(position).starts_step]
    steps = [
        NodeStep(timeline, *it) for it in pairwise([*starts, stop]) if any(one.node for one in timeline.events(*it))
    ]
    return [step for step in steps if not isinstance(step.events[0], e.MessageDropped)]


def _beats_of(steps: list[NodeStep], style: _Style) -> list[Beat]:
    beats: list[Beat] = []
    for step in steps:
        _add_step(step, beats, style)
    for beat in beats:
        missing = beat.lost_message_notes
        # Without one of these notes, the story can be false. So keep them all, but say each note only once.
        notes = list(dict.fromkeys(beat.notes))
        if style.shows_missed_leader and beat.misses_leader:
            notes.append(missing[0])  # Otherwise the reader wonders why the old leader doesn't step down.
        votes = _votes_on_their_way(beat, steps)
        for note in [it for it in (*missing, *votes) if it not in notes]:
            if style.has_details or not notes or cells(tight(sentences(*notes, note))) <= LONGEST_REASON:
                notes.append(note)
        beat.printed_notes = [it for it in missing if it not in notes]  # A printed story has room for these.
        # Lost messages come last. Otherwise "The votes haven't arrived yet" seems to be about a lost message.
        beat.reason = tight(sentences(*sorted(notes, key=lambda note: note in missing)))
    return beats


def _votes_on_their_way(beat: Beat, steps: list[NodeStep]) -> Iterator[str]:
    """Yield a sentence if all votes of a beat are still in the network. It explains why the bar lacks them."""
    voters = [it for it in steps if it.start in beat.arrival_positions and it.all(e.VoteGranted)]
    votes = [it for step in voters for it in step.all(e.MessageSent) if isinstance(it.message, m.RequestVoteReply)]
    if voters and sum(it.fate == "deliver" and (it.due_us or 0) > beat.at_us for it in votes) == len(voters):
        one = tr("{name}'s vote hasn't arrived yet.", name=voters[0].name)
        yield one if len(voters) == 1 else tr("The votes haven't arrived yet.")


def _add_step(step: NodeStep, beats: list[Beat], style: _Style) -> None:
    """Add the beats of a step to `beats`. If the step receives a message from the last beat, extend that beat."""
    first = step.events[0]
    if not isinstance(first, e.MessageReceived):
        beats += _action_beats(step, style)
    else:
        effects, cause = effects_of(step, shows_applying=style.shows_applying), first.cause or 0
        notes = [*effects, *(details_of(step, first.sender) if style.has_details else ())]
        notes += pipelining_notes(step, first.sender) if style.shows_pipelining else ()
        is_copy = isinstance(step.timeline.event(cause), e.MessageDuplicated)
        is_late = step.at_us - step.timeline.event(cause).at_us > _LATE_US
        if conflict := noticed_conflict(step, first) or unnoticed_conflict(step, first.message):
            sentence, why = conflict
            beats.append(
                step.beat(sentence, *(it for it in notes if it != sentence), why, arrival_positions=[step.start])
            )
        elif not (is_copy or is_late) and (
            lost := [it for it in deleted_entries(step) if it in committed_before(step) - {*step.after.log}]
        ):
            text = tr("{sender}'s message makes {name} delete the committed {entries}.")
            if step.steps_down():  # A leader never deletes entries. Note 0 is the step-down.
                text, notes = tr("{name} steps down. Then it deletes the committed {entries}."), notes[1:]
            names = list_or_count([entry_name(it) for it in lost], 99)
            sentence = text.format(sender=first.sender, name=step.name, entries=names)
            deletes = tr("{name} deletes {entries}.", name=step.name, entries=entry_names(lost))
            beats.append(step.beat(sentence, *(it for it in notes if it != deletes), arrival_positions=[step.start]))
        elif style.stresses_step_down and step.steps_down() and isinstance(first.message, m.AppendEntries):
            sentence = tr("{sender}'s message makes {name} step down.", sender=first.sender, name=step.name)
            why = tr("{name} has a higher term.", name=first.sender)
            if len(list(step.new_entries())) > 1:
                why = sentences(why, tr("It sends several entries at once."))
            beats.append(
                step.beat(sentence, why, *notes[1:], arrival_positions=[step.start])
            )  # Note 0 is the step-down.
        elif style.stresses_step_down and step.leads_on() and isinstance(first.message, m.AppendEntries):
            beats += (step.beat(it.sentence, *it.notes, arrival_positions=[step.start]) for it in result_beats(step))
            return
        elif again := sent_again(step, first):
            text = tr("{sender} tries again, and now sends {entries} to {name}.")
            sentence = text.format(sender=first.sender, name=step.name, entries=entry_names(again))
            beats.append(step.beat(sentence, *notes, arrival_positions=[step.start]))
        elif beats and cause in beats[-1].send_positions and not is_copy and not step.leads_on():
            beats[-1].position, beats[-1].at_us = step.last, step.at_us
            beats[-1].arrival_positions.append(step.start)
            beats[-1].notes += notes
        elif notes or is_copy or (isinstance(first.message, REQUESTS) and style.shows_every_request):
            sentence = arrival_sentence(step, first, is_copy=is_copy, is_late=is_late)
            if is_late and isinstance(first.message, m.AppendEntries) and first.message.entries:
                notes.insert(0, tr("This message has only {entries}.", entries=entry_names(first.message.entries)))
            elif not (is_copy or is_late):  # The sentence already names the deleted entries.
                deletes = tr("{name} deletes {entries}.", name=step.name, entries=entry_names(deleted_entries(step)))
                notes = [it for it in notes if it != deletes]
            beats.append(step.beat(sentence, *notes, arrival_positions=[step.start]))
    beats += result_beats(step)
    sent = step.all(e.MessageSent) if beats and beats[-1].is_about("elect.win") and step.all(e.BecameLeader) else []
    if sent and all(is_heartbeat(it.message) and it.fate != "deliver" for it in sent):
        beats[-1].lost_message_notes = [tr("Its heartbeats are lost.")]


def _action_beats(step: NodeStep, style: _Style) -> list[Beat]:
    """Return the beat of a step that no message has caused, if there is something to say."""
    if not (words := action_words(step, has_timers=style.has_timers)):
        return []
    sends, leaders = range(step.start, step.last + 1), step.timeline.state(step.start).leaders()
    if step.all(e.ClientAsked):
        words = (words[0], *old_leader(step.before, leaders), *words[1:])
    misses_leader = any(it.name in step.loses_messages_to() for it in leaders)
    beat = step.beat(
        *words, lost_message_notes=list(missing_messages(step)), send_positions=sends, misses_leader=misses_leader
    )
    commits = [it for it in step.all(e.CommitAdvanced) if it.rule == "advance_commit"]
    if results := [*step.all(e.BecameLeader), *commits]:
        beat.position = step.start + step.events.index(results[0]) - 1  # The next beat shows the result.
    if any(it.reads for it in step.all(e.ClientAsked)):
        beat.client_words = tr_as("client", "asks")
    return [beat]
