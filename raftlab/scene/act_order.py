"""Keep the pictures of a simulated run in the order of time.

The `Director` draws each beat alone, and guesses what its messages will do. But a user can give a command after any
beat. So each beat must end with a state that the run really has. The next beat must not begin before this state.
"""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from msgspec import Struct
from msgspec.structs import replace

from raftlab.core import events as e
from raftlab.core.messages import RequestVote
from raftlab.core.quorum import configuration
from raftlab.scene.acts.choosing import act_for
from raftlab.scene.acts.director import Act, landed, with_old_logs
from raftlab.scene.acts.messages import ROUND_TRIP_MS
from raftlab.scene.kinds import KINDS
from raftlab.scene.picture import ASK, PRE_ASK
from raftlab.scene.reach import messages_on_their_way, runs
from raftlab.scene.story.beat_families import Commit, WaitingEntries

if TYPE_CHECKING:
    from collections.abc import Sequence

    from raftlab.core.model import Cluster
    from raftlab.scene.acts.director import Director, Flight
    from raftlab.scene.picture import Picture, Row
    from raftlab.scene.story.beat import Beat
    from raftlab.scene.story.beat_families import EntryBeat


ARRIVED_US: Final = 300_000
"""A beat waits at most this long for its messages."""


class Stop(Struct, frozen=True):
    """The animation of a beat, and the place in the run at which the beat stops.

    Attributes:
        last: The beat stops after the event at this position. If the user gives a command, it comes after this event.
        shown: The last picture shows the cluster at this position.
            `shown` is lower than `last` only if a later beat shows the rest of a node's step.
    """

    act: Act
    last: int
    shown: int


class ActOrder:
    """Finds the `Stop` of each beat.

    A teacher's action can interrupt the animation of a commit. With `is_lecture`, the rest of this animation leaves
    out the messages that arrived before the action.
    """

    def __init__(self, director: Director, beats: Sequence[Beat], start: int, *, is_lecture: bool) -> None:
        self._director, self._beats, self._start, self._is_lecture = director, beats, start, is_lecture
        self._stage, self._timeline = director.stage, director.stage.timeline
        self._stops: list[Stop] = []

    def stop(self, number: int) -> Stop:
        """Return the stop of a beat. The first beat has the number 0."""
        while len(self._stops) <= number:
            self._stops.append(self._find(len(self._stops)))
        return self._stops[number]

    def forget_after(self, number: int) -> None:
        """Forget the stops of all later beats. Call this when their numbers change."""
        del self._stops[number + 1 :]

    def _find(self, number: int) -> Stop:
        """Return the stop of a beat. The stops of all earlier beats must exist."""
        director, beat = self._director, _origin(self._beats[number])
        following = next((it for it in map(_origin, self._beats[number + 1 :]) if it is not beat), None)
        planned = act_for(director, self._beats[number])
        earlier = self._stops[-1] if self._stops else Stop(planned, self._start - 1, self._start - 1)
        act = Act(self._not_before(planned.start, earlier.shown), planned.end, planned.flights)
        if self._is_interrupted_commit(beat, number):
            act = _without_arrived(act)
        act = _without_crashed_ends(act)
        last = max(earlier.last, director.after(beat.last_position))
        if following and (stop := self._stop_inside_step(act, beat, following, earlier.shown, last)):
            return stop
        if KINDS[beat.kind].sends:
            last = max(last, self._arrival(beat, following))
        elif beat.is_about("elect.no", "down.term") and following is not None and following.position > last:
            # Other voters get the same request at the same time. They must not keep their old term in the picture.
            answered = max(self._timeline.index_at(beat.at_us), self._last_vote(act.end, last, following.position))
            limit = director.before(following.first_position)
            if beat.is_about("down.term") and following.is_about("elect.no", "stays"):  # It shows no new term.
                limit = director.after(following.position)
            last = max(last, min(answered, limit))
        end = self._moved(act.end, last)
        is_still = planned.start == planned.end and not act.flights
        act = Act(end if is_still else act.start, end, act.flights)
        if isinstance(beat, WaitingEntries) and not self._have_entry(beat, end):
            act = self._without_confirmations(act, beat)
        act = replace(act, flights=tuple(_marked_if_late(it, act.start, act.end) for it in act.flights))
        return Stop(_with_slow_requests(act, self._timeline.state(last), following), last, last)

    def _last_vote(self, picture: Picture, start: int, stop: int) -> int:
        """Return the position in this range at which the last vote of the picture's bars has arrived, or `start`."""
        votes = {(bar.node, name, bar.term) for bar in picture.bars for name in bar.counted}
        events = enumerate(self._timeline.events(start, stop), start)
        counts = (at for at, it in events if isinstance(it, e.VoteCounted) and (it.node, it.voter, it.term) in votes)
        return max(map(self._director.after, counts), default=start)

    def _is_interrupted_commit(self, beat: Beat, number: int) -> bool:
        """Return whether the beat shows a commit whose first messages can have arrived before this beat."""
        has_waited = isinstance(beat, Commit) and beat.resume_position is not None
        follows_sending = number == 0 or self._beats[number - 1].is_about("entry.send")
        return (follows_sending and beat.is_about("entry.commit")) or (self._is_lecture and has_waited)

    def _stop_inside_step(self, act: Act, beat: Beat, following: Beat, shown: int, last: int) -> Stop | None:
        """If the following beat shows the rest of a node's step, return a stop that doesn't show this rest yet.

        The step ends at `last`. The previous beat has shown the position `shown`.
        """
        before_step = self._director.before(beat.position)
        if beat.is_about("down.term") and following.is_about("log.drop") and following.action_start <= last:
            # One message makes the leader step down and delete entries. The next beat shows the deletion.
            rows = with_old_logs(self._moved(act.end, last).rows, act.start)
            return Stop(replace(act, end=replace(act.end, rows=rows)), last, max(shown, before_step))
        if following.position > last or KINDS[beat.kind].sends:
            return None
        if self._is_lecture and beat.is_about("client.ask") and KINDS[following.kind].sends:
            return None  # The leader stores the entry in this beat. So a teacher can act before any follower has it.
        # Two beats share the step, such as the last vote and the win. This matters only if the rest changes a node.
        shown = max(shown, min(act.end.position, before_step))
        end = self._not_before(act.end, shown)
        return Stop(replace(act, end=end), last, shown) if self._moved(end, last).rows != end.rows else None

    def _without_confirmations(self, act: Act, beat: WaitingEntries) -> Act:
        """Return the act with a bar for the nodes that the leader reaches, and without their confirmations.

        A later beat shows how the entry arrives, such as after a deletion. So nobody can confirm it here.
        """
        bars = self._director.reach_bars(self._timeline.state(beat.position), beat.node, (beat.node, *beat.nodes))
        entries = tuple(it for it in act.flights if it.kind == "entry")
        return replace(act, flights=entries).changed(lambda it: replace(it, bars=bars))

    def _have_entry(self, beat: EntryBeat, picture: Picture) -> bool:
        """Return whether all nodes that the picture's bars count really have the beat's entry."""
        nodes, index = self._timeline.state(picture.position).nodes, beat.index
        term = self._timeline.state(beat.position).nodes[beat.node].log.term_at(index)
        return all(nodes[name].log.term_at(index) == term for bar in picture.bars for name in bar.counted)

    def _arrival(self, beat: Beat, following: Beat | None) -> int:
        """Return the position at which a beat's messages have arrived. Stop before the `following` beat begins."""
        director, timeline = self._director, self._timeline
        limit = timeline.index_at(beat.at_us + ARRIVED_US)
        if following is not None:
            # A refused or lost request changes no picture. So all requests of that moment can arrive first.
            is_in_vain = following.is_about("elect.no", "elect.lost")
            until_us = timeline.time_of(following.action_end) if following.action_end > 0 else 0
            end = (
                timeline.index_at(max(following.at_us, until_us))
                if is_in_vain
                else director.before(following.first_position)
            )
            limit = min(limit, end)
        flights = [it for it in act_for(director, beat).flights if not it.is_late]
        # We follow the real message for each flight, as a pair of sender and receiver. Answers must wait for a request.
        answers = {(it.source, it.target) for it in flights if it.after_ms}
        unsent = {(it.source, it.target) for it in flights if not it.after_ms}
        flying, last = set[int | None](), beat.position
        first = director.before(beat.position) + 1
        for position, event in enumerate(timeline.events(first, max(first, limit + 1)), first):
            if isinstance(event, e.MessageSent) and (way := (str(event.node), event.to)) in unsent:
                unsent.remove(way)
                flying.add(position)
            elif isinstance(event, e.MessageReceived) and event.cause in flying:
                unsent |= answers & {(str(event.node), event.sender)}
                last = position
            elif isinstance(event, e.MessageDropped) and event.cause in flying and event.reason == "down":
                last = position  # Otherwise a restart after this beat would let the node get the message.
        return director.after(last)

    def _not_before(self, picture: Picture, position: int) -> Picture:
        """Return the picture. If it shows an earlier state than `position`, move it there."""
        return self._moved(picture, position) if picture.position < position else picture

    def _moved(self, picture: Picture, position: int) -> Picture:
        """Return the picture with the nodes as they are at `position`. Keep its bars and its highlights."""
        stage, cluster = self._stage, self._timeline.state(position)
        rows, drawn = (stage.rows_at(it, picture.columns) for it in (position, picture.position))
        roles = {row.name: row.role for row in drawn}
        rows = tuple(_drawn_like(row, picture.row(row.name), roles.get(row.name)) for row in rows)
        return replace(picture, rows=rows, cuts=stage.cuts(cluster), config=configuration(cluster), position=position)


def _origin(beat: Beat) -> Beat:
    """Return the beat that owns this beat's picture. An author's beat can reuse the picture of another beat."""
    while other := beat.look.picture_of:
        beat = other
    return beat


def _without_crashed_ends(act: Act) -> Act:
    """Return the act without messages from or to crashed nodes. Only vote requests still fly to such nodes."""
    start, down = act.start, {row.name for row in act.start.rows if row.status == "crashed"}
    # A node has answered before it crashed. The answer counts, but must not fly out of the crashed node.
    answered = [it for it in act.flights if it.kind == "vote" and it.source in down]
    for flight in answered:
        start = landed(start, flight)
    still_down = down & {row.name for row in act.end.rows if row.status == "crashed"}
    flights = (
        it for it in act.flights if it not in answered and (it.text in (ASK, PRE_ASK) or it.target not in still_down)
    )
    return Act(start, act.end, tuple(flights))


def _without_arrived(act: Act) -> Act:
    """Return a commit's animation. If the entry has already arrived in its first picture, keep only the answers."""
    have = {(row.name, it.term) for row in act.start.rows for it in row.log if it.index == act.start.lit}
    if not all((it.target, it.term) in have for it in act.flights if it.kind == "entry"):
        return act
    answers = (replace(it, after_ms=it.after_ms - ROUND_TRIP_MS) for it in act.flights if it.kind != "entry")
    return replace(act, flights=tuple(answers))


def _with_slow_requests(act: Act, cluster: Cluster, following: Beat | None) -> Act:
    """If only some vote requests have arrived, stop the others early. Their receivers would seem to ignore them.

    If several candidates have many slow requests, their boxes would cover each other. So these requests don't stay.
    A slow request also doesn't stay if it would cover the label of a request that has arrived.
    A request to a rival doesn't stay either, because its curve would cross these labels.
    A request to a leader keeps its arrow if this leader steps down in the `following` beat.
    """
    sent = messages_on_their_way(cluster)
    slow = {(it.node, it.to) for it in sent if isinstance(it.message, RequestVote) and runs(cluster, it.to)}
    asked = {(it.node, to) for it in act.end.bars for to in it.asked if runs(cluster, to)}
    if not asked - slow or not asked & slow:
        return act
    steps_down = following.node if following and following.is_about("down.term") else ""
    hidden = {(node, to) for node, to in slow if to != steps_down}
    bars = (replace(it, asked=tuple(to for to in it.asked if (it.node, to) not in hidden)) for it in act.end.bars)
    has_room = len(asked & slow) <= 2 or len({node for node, _ in asked & slow}) == 1
    rivals = {it.name for it in act.end.rows if it.role == "candidate"}
    staying = {to for _, to in hidden if has_room and to not in rivals} - {to for _, to in asked - slow}
    flights = (
        replace(it, is_late=True, stays=it.target in staying, is_slow=it.target in staying)
        if it.text in (ASK, PRE_ASK) and (it.source, it.target) in slow
        else it
        for it in act.flights
    )
    return Act(act.start, replace(act.end, bars=tuple(bars)), tuple(flights))


def _drawn_like(row: Row, drawn: Row | None, old_role: str | None) -> Row:
    """Return `row`, dimmed and crossed out like `drawn`. If its role is still `old_role`, use the role of `drawn`."""
    if drawn is None:
        return row
    lost = {(it.index, it.term) for it in drawn.log if it.state == "lost"}
    log = tuple(it.crossed_out() if (it.index, it.term) in lost else it for it in row.log)
    if row.role == old_role != drawn.role:
        row = replace(
            row, role=drawn.role, is_pre_candidate=drawn.is_pre_candidate, is_passed_candidate=drawn.is_passed_candidate
        )
    return replace(row, is_dim=drawn.is_dim, log=log)


def _marked_if_late(flight: Flight, start: Picture, end: Picture) -> Flight:
    """Return the flight. Mark it as late if its receiver still lacks the sent entries when the beat ends."""
    source, target = start.row(flight.source), end.row(flight.target)
    if flight.kind != "entry" or flight.replaces or source is None or target is None:
        return flight
    sent = {(it.index, it.term) for it in source.log if it.index in end.columns}
    return replace(flight, is_late=not sent <= {(it.index, it.term) for it in target.log})
