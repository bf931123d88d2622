"""Find the event that a moving picture shows now, so that the tables below it can show the same moment."""

from __future__ import annotations

from typing import TYPE_CHECKING

from raftlab.core.events import ClientAnswered, LogTruncated, ReadAnswered, TimerFired
from raftlab.scene.beat_acts import COMMIT_KINDS, is_applied_in_next_beat
from raftlab.scene.show import Show
from raftlab.session.player import Player

if TYPE_CHECKING:
    from raftlab.trace import Timeline


def position_on_screen(player: Player, first: int, *, has_timers: bool) -> int:
    """Return the position of the state that the player's picture shows now. The animation begins after `first`."""
    show, number = player.show, player.beat
    beat, act = show.beats[number], show.act(number)
    is_new_picture = player.at_ms >= show.transition_ms(number) / 2
    picture_changes = act.start != act.end
    shows_new_end = picture_changes and player.scene().nearer == act.end
    # An author's beat shows its result at once, and so does the picture of an answer to a read.
    has_result = beat.kind in ("custom", "read.answer") or shows_new_end
    if (is_new_picture and has_result) or player.shows_result:
        return result_position(show, number)
    before = result_position(show, number - 1) if number else first
    if has_timers and beat.is_about("elect.start", "elect.again", "elect.two"):
        # The sentence says that a timer has run out, so the tables must show this moment.
        return max(before, _first_timeout(show.timeline, beat.position))
    if beat.kind == "elect.win" and not has_timers:
        # In the first picture of a win, the winner is still a candidate. But the clock shows the time of the win.
        return max(before, beat.position - 1)
    if has_timers or not (is_new_picture and show.moves(number)):  # Timers jump only once in a beat.
        return before
    start = show.first_of(number)
    if act.start.client and beat.is_about("client.", "read.ask"):
        # While the request is on its way, the tables must show a client that waits, and not its answer.
        is_answer = isinstance(show.timeline.event(beat.position), ClientAnswered | ReadAnswered)
        start = beat.position - 1 if is_answer else beat.position
    return max(before, min(start, result_position(show, number)))


def result_position(show: Show, number: int) -> int:
    """Return the position of the state in a beat's last picture.

    One step of a node can make two beats, such as a confirmation and the commit. The second beat is not included.
    But a commit includes the applied entries, because its caption can name the new values.
    This doesn't hold if the next beat tells how the node applies them.
    """
    beat = show.beats[number]
    if is_applied_in_next_beat(show.beats, number):
        return beat.position
    if number + 1 == len(show.beats) or (beat.is_about(*COMMIT_KINDS) and not show.is_inside_step(number)):
        return show.last_of(number)
    last = min(show.last_of(number), max(beat.position, show.beats[number + 1].position - 1))
    if beat.is_about("down.term"):  # This picture keeps the old logs, even if the same message deletes entries.
        cuts = (at for at in range(beat.position, last) if isinstance(show.timeline.event(at + 1), LogTruncated))
        return next(cuts, last)
    return last


def _first_timeout(timeline: Timeline, position: int) -> int:
    """Return the position of the first timer that runs out at the time of the event at `position`, or -1."""
    first = timeline.index_at(timeline.time_of(position) - 1) + 1
    return next((at for at in range(first, position + 1) if isinstance(timeline.event(at), TimerFired)), -1)
