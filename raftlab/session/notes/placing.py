"""Find the event of a note by its time and kind. Positions can change, for example if the user opens more log files."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from raftlab.session.notes.note import Note, plain_text

if TYPE_CHECKING:
    from raftlab.core.events import Event
    from raftlab.trace import Timeline

_NEAR: Final = 256
"""To find a note's event again, raftlab checks this many events before and after the note's time."""


def what_of(event: Event) -> str:
    """Return a text such as "BecameLeader n3". This text helps to choose between events with the same time."""
    return f"{type(event).__name__} {event.node or ''}".strip()


def note_for(timeline: Timeline, position: int) -> Note:
    """Return a note without text for the event at a position."""
    origin, event = timeline.origin(position), timeline.event(position)
    return Note(position, event.at_us, "", what_of(event), plain_text(origin.stamp) if origin else "")


def fits(note: Note, timeline: Timeline, position: int) -> bool:
    """Return whether a note can belong to the event at this position."""
    if not note.what:
        return True
    if note.what != what_of(timeline.event(position)):
        return False
    if note.stamp:
        return note.stamp == note_for(timeline, position).stamp
    # Only a simulation has fixed times. A clock correction can move the times of real logs.
    return not timeline.header.is_simulation or note.at_us == timeline.time_of(position)


def place_of(note: Note, timeline: Timeline) -> int:
    """Return the position of a note's event. If raftlab can't find the event, return the note's own position.

    But for real logs, and for a note without `what`, prefer the last event up to the note's time.
    """
    if note.position >= len(timeline):
        if not timeline.complete:
            return note.position  # The note's event is not loaded yet.
    elif timeline.time_of(note.position) == note.at_us and fits(note, timeline, note.position):
        return note.position
    if timeline.header.unit == "us" and note.at_us > timeline.end_us:
        # The note's time is after this simulation's end, so it is from another run. This test is only for
        # simulations, because a clock correction can move the times of real logs.
        return note.position
    place = timeline.index_at(note.at_us)
    if note.what:
        near = range(max(0, place - _NEAR), min(len(timeline), place + _NEAR))
        if same := [at for at in near if fits(note, timeline, at)]:
            return min(same, key=lambda at: (abs(timeline.time_of(at) - note.at_us), abs(at - note.position)))
        if timeline.header.is_simulation:
            return note.position  # The note is from another run.
    return place if place >= 0 else note.position
