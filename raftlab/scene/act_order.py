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
from raftlab.scene.acts.choosing import act_for
from raftlab.scene.acts.director import Act, landed
from raftlab.scene.acts.elections import ROUND_TRIP_MS
from raftlab.scene.picture import ASK
from raftlab.scene.reach import runs
from raftlab.view.quorum import configuration

if TYPE_CHECKING:
    from collections.abc import Sequence

    from raftlab.core.model import Cluster
    from raftlab.scene.acts.director import Director, Flight
    from raftlab.scene.picture import Picture, Row
    from raftlab.scene.story.beat import Beat

ARRIVED_US: Final = 300_000
"""A beat waits at most this long for its messages."""
_SENDING: Final = (
    "elect.start", "elect.again", "elect.two", "pre.ask", "pre.again", "transfer", "entry.send", "entry.wait",
    "read.log", "read.noop", "read.index", "read.proof", "snap.send", "conf.learn", "conf.joint",
)  # fmt: skip
"""These kinds of beats are about the moment at which a node sends messages. The messages arrive later."""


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

    def __init__(self, director: Director, beats: Sequence[Beat], start: int, *, is_lecture: bool = False) -> None:
        self._is_lecture = is_lecture
        self._director, self._beats = director, beats
        self._stage, self._timeline = director.stage, director.stage.timeline
        self._start = start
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
        director, beat = self._director, _origin(self._beats[number])
        act = act_for(director, self._beats[number])
        earlier = self._stops[-1] if self._stops else Stop(act, self._start - 1, self._start - 1)
        following = next((it for it in map(_origin, self._beats[number + 1 :]) if it is not beat), None)
        start = self._moved(act.start, earlier.shown) if act.start.position < earlier.shown else act.start
        if (number == 0 and beat.is_about("entry.commit")) or (self._is_lecture and beat.resume_position is not None):
            act = _without_arrived(act, start)
        down = {row.name for row in start.rows if row.status == "crashed"}
        # A node has answered before it crashed. The answer must not fly out of the crashed node.
        answered = [it for it in act.flights if it.kind == "vote" and it.source in down]
        for flight in answered:
            start = landed(start, flight)
        still_down = down & {row.name for row in act.end.rows if row.status == "crashed"}
        arriving = (it for it in act.flights if it not in answered and (it.text == ASK or it.target not in still_down))
        act = replace(act, flights=tuple(arriving))
        last = max(earlier.last, director.after(max(beat.position, beat.action_end)))
        if (
            beat.is_about("down.term")
            and following
            and following.is_about("log.drop")
            and following.action_start <= last
        ):
            # One message makes the leader step down and delete entries. The next beat shows the deletion.
            pairs = ((start.row(row.name) or row, row) for row in self._moved(act.end, last).rows)
            rows = tuple(new.with_log_of(old) for old, new in pairs)
            shown = max(earlier.shown, director.before(beat.position))
            return Stop(Act(start, replace(act.end, rows=rows), act.flights), last, shown)
        if beat.is_about(*_SENDING):
            last = max(last, self._arrival(beat, following))
        elif beat.is_about("elect.no") and following is not None and following.position > last:
            # Other voters get the same request at the same time. They must not keep their old term in the picture.
            last = max(last, min(self._timeline.index_at(beat.at_us), director.before(following.first_position)))
        elif following is not None and following.position <= last:
            # Here one step of a node is split into two beats, such as the last vote and the win.
            shown = max(earlier.shown, min(act.end.position, director.before(beat.position)))
            end = self._moved(act.end, shown) if act.end.position < shown else act.end
            if self._moved(end, last).rows != end.rows:
                return Stop(Act(start, end, act.flights), last, shown)
        end = self._moved(act.end, last)
        if act.start == act.end and not act.flights:
            start = end
        if beat.is_about("entry.wait") and not self._have_entry(beat, end):
            # A later beat shows how the entry arrives, such as after a deletion. So nobody can confirm it here.
            node = beat.node
            bars = director.reach_bars(self._timeline.state(beat.position), node, (node, *beat.nodes))
            start, end = replace(start, bars=bars), replace(end, bars=bars)
            act = replace(act, flights=tuple(it for it in act.flights if it.kind == "entry"))
        act = Act(start, end, tuple(_checked(it, start, end) for it in act.flights))
        return Stop(_with_slow_requests(act, self._timeline.state(last)), last, last)

    def _have_entry(self, beat: Beat, picture: Picture) -> bool:
        """Return whether all nodes that the picture's bars count really have the beat's entry."""
        nodes, index = self._timeline.state(picture.position).nodes, beat.index
        term = self._timeline.state(beat.position).nodes[beat.node].log.term_at(index)
        return all(nodes[name].log.term_at(index) == term for bar in picture.bars for name in bar.counted)

    def _arrival(self, beat: Beat, following: Beat | None) -> int:
        """Return the position at which a beat's messages have arrived. Stop before the `following` beat begins."""
        director, timeline = self._director, self._timeline
        limit = timeline.index_at(beat.at_us + ARRIVED_US)
        if following is not None:
            # A refused request changes no picture. So all requests of that moment can arrive before the refusal's beat.
            is_refusal = following.is_about("elect.no")
            limit = min(
                limit, timeline.index_at(following.at_us) if is_refusal else director.before(following.first_position)
            )
        flights = [it for it in act_for(director, beat).flights if not it.is_late]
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

    def _moved(self, picture: Picture, position: int) -> Picture:
        """Return the picture with the nodes as they are at `position`. Keep its bars and its highlights."""
        stage, cluster = self._stage, self._timeline.state(position)
        rows, drawn = (stage.rows_at(it, picture.columns) for it in (position, picture.position))
        roles = {row.name: row.role for row in drawn}
        rows = tuple(_styled(row, picture.row(row.name), roles.get(row.name)) for row in rows)
        return replace(picture, rows=rows, cuts=stage.cuts(cluster), config=configuration(cluster), position=position)


def _origin(beat: Beat) -> Beat:
    """Return the beat that owns this beat's picture. An author's beat can reuse the picture of another beat."""
    while other := beat.picture_of:
        beat = other
    return beat


def _without_arrived(act: Act, start: Picture) -> Act:
    """Return a commit's animation. If the entry has already arrived in the picture `start`, keep only the answers."""
    have = {(row.name, it.term) for row in start.rows for it in row.log if it.index == start.lit}
    if not all((it.target, it.term) in have for it in act.flights if it.kind == "entry"):
        return act
    answers = (replace(it, after_ms=it.after_ms - ROUND_TRIP_MS) for it in act.flights if it.kind != "entry")
    return replace(act, flights=tuple(answers))


def _with_slow_requests(act: Act, cluster: Cluster) -> Act:
    """If only some vote requests have arrived, stop the others early. Their receivers would seem to ignore them."""
    sent = (it for it in cluster.flights.values() if isinstance(it, e.MessageSent))
    slow = {(it.node, it.to) for it in sent if isinstance(it.message, RequestVote) and runs(cluster, it.to)}
    asked = {(it.node, to) for it in act.end.bars for to in it.asked if runs(cluster, to)}
    if not asked - slow or not asked & slow:
        return act
    bars = (replace(it, asked=tuple(to for to in it.asked if (it.node, to) not in slow)) for it in act.end.bars)
    flights = (
        replace(it, is_late=True, stays=True, is_slow=True) if it.text == ASK and (it.source, it.target) in slow else it
        for it in act.flights
    )
    return Act(act.start, replace(act.end, bars=tuple(bars)), tuple(flights))


def _styled(row: Row, drawn: Row | None, old_role: str | None) -> Row:
    """Return `row`, dimmed and crossed out like `drawn`.

    Also copy the role of `drawn`, unless the real role changed.
    """
    if drawn is None:
        return row
    lost = {(it.index, it.term) for it in drawn.log if it.state == "lost"}
    log = tuple(it.crossed_out() if (it.index, it.term) in lost else it for it in row.log)
    if row.role == old_role != drawn.role:
        row = replace(row, role=drawn.role, is_pre_candidate=drawn.is_pre_candidate)
    return replace(row, is_dim=drawn.is_dim, log=log)


def _checked(flight: Flight, start: Picture, end: Picture) -> Flight:
    """Return the flight. Mark it as late if its receiver still lacks the sent entries when the beat ends."""
    source, target = start.row(flight.source), end.row(flight.target)
    if flight.kind != "entry" or flight.replaces or source is None or target is None:
        return flight
    sent = {(it.index, it.term) for it in source.log if it.index in end.columns}
    return replace(flight, is_late=not sent <= {(it.index, it.term) for it in target.log})
