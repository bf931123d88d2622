"""Decide which details the pictures of a lecture's beat get. The module `lecture.details` adds each detail."""

from __future__ import annotations

from typing import TYPE_CHECKING

from msgspec.structs import replace

from raftlab.scene.acts.director import Act
from raftlab.scene.audience import authors_reasons
from raftlab.scene.details.checks import with_check, with_coming_check
from raftlab.scene.details.links import with_late_votes
from raftlab.scene.lecture.details import (
    next_to_time_out,
    racing_nodes,
    voter_lists,
    with_answer,
    with_buyers,
    with_buyers_of,
    with_crash_frame,
    with_named_nodes,
    with_terms_and_timers,
    with_timers,
    with_used_lists,
    without_covered_groups,
)
from raftlab.scene.lecture.tickets import sales_in, uncollected
from raftlab.scene.story.beat_families import Read

if TYPE_CHECKING:
    from collections.abc import Sequence

    from raftlab.scene.picture import Picture
    from raftlab.scene.story import Beat, Story


class LectureActs:
    """Adds buyers, tickets, timers and labels to the acts of a lecture.

    A new rule belongs in one of three methods:
    - `_fitted_to_beat`, if the rule needs only one picture and its beat. Example: hide a bar that would cover a buyer.
      Try this method first. `detailed` calls it for the first and the last picture of an act.
    - `detailed`, if the rule needs the whole act or the previous beat. Example: don't show a message twice.
      This method runs only for a simulated cluster. Its pictures still have their positions in the trace.
    - `finished`, if the rule must see the details that `beat_acts` adds after `detailed`, or must also hold for a real
      cluster. Example: a slow message stays on its way. Here, a picture no longer has its position in the trace.

    With `shows_groups`, the nodes of a membership change get labels such as "uses old list".
    """

    def __init__(self, story: Story, *, shows_groups: bool) -> None:
        self._timeline, self._beats, self._authors_reasons = story.timeline, story.beats, authors_reasons(story)
        self.follows_action = story.start > 0  # Only a teacher's action, such as a crash, starts a story later.
        self._sales = sales_in(story.timeline)
        last_step = range(story.timeline.step_start(story.start - 1), story.start) if self.follows_action else ()
        self._just_served = {it.client for it in self._sales if it.position in last_step}
        self._voter_lists = voter_lists(story.original_run or story.timeline) if shows_groups else None

    def detailed(self, act: Act, number: int) -> Act:
        """Return the act of a simulated beat with the details that its states provide."""
        beat, timeline = self._beats[number], self._timeline
        if beat.is_about("fault"):
            act = act.changed(_without_full_bars)
        start = self._fitted_to_beat(self._with_tickets(act.start, self._beats[number:]), beat)
        end = self._fitted_to_beat(self._with_tickets(act.end, self._beats[number + 1 :]), beat)
        if beat.is_about("fault"):
            # A frame must not show a crash before it happens. A buyer with a ticket must not appear only to vanish.
            crashed = {row.name for row in end.rows if row.status == "crashed"}
            served = [it for it in start.waiting if it.name in self._just_served and it.node in crashed]
            buyers = tuple(it for it in start.waiting if it.is_waiting or it in (*end.waiting, *served))
            start = replace(start, frames=(), waiting=buyers)
        if self._voter_lists:
            # When a leader steps down, the picture keeps its log for a later beat. So the leader keeps its list, too.
            stored = start if beat.is_about("down.term") else end
            start = with_used_lists(start, timeline.state(start.position), *self._voter_lists)
            end = with_used_lists(end, timeline.state(stored.position), *self._voter_lists)
        act = with_late_votes(Act(start, end, act.flights), beat, timeline)
        if beat.is_about("message"):
            return with_check(act, beat, timeline)
        if beat.look.coming_position:
            return with_coming_check(act, timeline.event(beat.look.coming_position))
        if number and self._beats[number - 1].look.coming_position:
            return replace(act, flights=())  # The previous beat has already shown the message.
        return act

    def finished(self, act: Act, beat: Beat) -> Act:
        """Return the act with the buyers who have lost their leader, and with its slow messages still on their way."""
        if beat.is_about("down.term"):
            act = with_buyers_of(act, [beat.node])
        elif beat.is_about("fault") and self.follows_action:
            act = with_buyers_of(act, [row.name for row in act.end.rows if row.status == "crashed"], keeps_tickets=True)
            act = with_crash_frame(act)
        elif beat.is_about("entry.send"):  # A slow message that vanishes would look like a lost message.
            act = replace(act, flights=tuple(replace(it, stays=it.is_late, is_slow=it.is_late) for it in act.flights))
        elif beat.question and (asked := beat.look.picture_of) and asked.look.coming_position:
            act = with_coming_check(act, self._timeline.event(asked.look.coming_position))
        act = act.changed(lambda it: replace(it, has_large_entries=True))
        return without_covered_groups(act) if self._voter_lists else act

    def _with_tickets(self, picture: Picture, coming: Sequence[Beat]) -> Picture:
        """Return the picture with its tickets and buyers. A buyer waits if one of the `coming` beats has the answer."""
        told_later = {it.position for it in coming if it.is_about("client.told")}
        sales = [it for it in self._sales if it.position <= picture.position]
        sold = [it for it in sales if it.position not in told_later]
        untold = [it for it in sales if it.position in told_later]
        unsold = uncollected(self._timeline, picture.position, self._sales)
        index_of = {it.command: it.index for it in sold} | unsold
        picture = with_buyers(picture, self._timeline.state(picture.position), sold, untold)
        tickets, order = dict.fromkeys(it.command for it in sold), sorted(index_of, key=index_of.__getitem__)
        return replace(picture, tickets=tuple(tickets), uncollected=tuple(unsold), ticket_order=tuple(order))

    def _fitted_to_beat(self, picture: Picture, beat: Beat) -> Picture:
        """Return the picture with the bars, clients, labels and timers that suit the beat."""
        if beat.is_about("stays") and any(it.is_waiting for it in picture.waiting):
            picture = replace(picture, bars=())  # A bar would hide the buyer.
        if beat.look.shows_reach and picture.waiting:  # A bar makes room only for `client`.
            picture = replace(picture, client=picture.waiting[0], waiting=picture.waiting[1:])
        if beat.is_about("client.told", "read.answer"):  # The answer depends on the other nodes.
            picture = picture.without_pale_nodes()
        if any(it.is_about("read.ask") for it in self._beats):
            # A node has room for only one client. So a buyer would seem to turn into the reader.
            picture = replace(picture, waiting=())
        if beat.reason in self._authors_reasons:
            picture = with_named_nodes(picture, beat)
        shown = beat.look.picture_of or beat
        if self._sales and isinstance(shown, Read):
            picture = with_answer(picture, shown)
        if beat.look.shows_only_nodes or beat.look.buyer:
            picture = replace(picture, bars=(), lit=0, client=beat.look.buyer, waiting=())
        if beat.look.diagram:
            picture = replace(picture.without_pale_nodes(), diagram=beat.look.diagram)
        picture = picture.with_frames(beat.look.frames)
        if beat.look.has_timers:  # A script can change timers, so only its author knows when to show them.
            return with_timers(picture, self._timeline)
        is_race = self.follows_action and shown.is_about("fault")  # In later beats, the clocks would come and go.
        racing = racing_nodes(picture, self._timeline) if is_race else []
        first = next_to_time_out(self._timeline, picture.position) if racing else ()
        return with_terms_and_timers(picture, self._timeline.state(picture.position), racing, first)


def _without_full_bars(picture: Picture) -> Picture:
    """Remove the bars if all of them are full. If the leader reaches every voter, there is nothing to count."""
    return replace(picture, bars=()) if all(len(it.counted) == len(it.voters) for it in picture.bars) else picture
