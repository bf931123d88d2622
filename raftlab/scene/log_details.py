"""Add the details that some lessons need: the check in an AppendEntries, commit indices, and broken links."""

from __future__ import annotations

from itertools import combinations
from typing import TYPE_CHECKING

from msgspec.structs import replace

from raftlab.core import messages as m
from raftlab.core.events import MessageReceived
from raftlab.scene.acts import ROUND_TRIP_MS, Act, Flight
from raftlab.scene.picture import NO, Check

if TYPE_CHECKING:
    from raftlab.scene.picture import Picture
    from raftlab.scene.story import Beat
    from raftlab.trace import Timeline


def check_in(message: m.Message | None, node: str) -> Check | None:
    """Return the check that a message asks `node` to make, or None if the message has no check."""
    if isinstance(message, m.AppendEntries) and message.prev_log_index:
        return Check(node, message.prev_log_index, message.prev_log_term)
    return None


def with_check(act: Act, beat: Beat, timeline: Timeline) -> Act:
    """Return the animation with the check of the beat's AppendEntries. The result appears when the message arrives."""
    if beat.kind not in ("message", "log.drop", "log.catchup"):
        return act
    position = timeline.step_start(beat.facts["start"] if beat.kind == "log.drop" else beat.position)
    event = timeline.event(position)
    if not isinstance(event, MessageReceived) or not (asked := check_in(event.message, str(event.node))):
        return act
    log = timeline.state(position).nodes[asked.node].log
    done = replace(asked, matches=asked.index < log.snapshot_index or log.term_at(asked.index) == asked.term)
    lit = act.end.lit if beat.kind == "log.drop" else asked.index  # A deletion is about the conflicting entry.
    flights = tuple(replace(it, stays=False) for it in act.flights)  # The check shows what the message has said.
    return Act(replace(act.start, check=asked, lit=lit), replace(act.end, check=done, lit=lit), flights)


def with_refusal(act: Act) -> Act:
    """Return the animation in which a message answers a failed check. Both messages stay in the picture."""
    if act.end.check is None or act.end.check.matches:
        return act
    request = next(it for it in act.flights if it.target == act.end.check.node)
    answer = Flight("no", request.target, request.source, NO, back=True, after_ms=ROUND_TRIP_MS, stays=True)
    return Act(act.start, replace(act.end, check=act.start.check), (replace(request, stays=True), answer))


def with_commit_indices(act: Act, beat: Beat, timeline: Timeline) -> Act:
    """Return the animation with the commit index of each node."""

    def marked(picture: Picture) -> Picture:
        nodes = timeline.state(picture.position).nodes
        return replace(
            picture, rows=tuple(replace(it, commit_index=nodes[it.name].commit_index) for it in picture.rows)
        )

    return replace(act, start=marked(act.start), end=marked(act.end))


def with_broken_links(act: Act, beat: Beat, timeline: Timeline) -> Act:
    """Return the animation with the broken links inside each part of the network.

    A single leader or candidate already shows its own broken links. If it is in a middle row, other curves would
    cross these links and look like more of them. In an election, the messages need the room.
    """

    def marked(picture: Picture) -> Picture:
        forward = [it for it in picture.rows if it.role != "follower"]
        single = forward[0] if len(forward) == 1 else None
        if picture.arrows() or single in picture.rows[1:-1]:
            return picture
        names = [it.name for it in picture.rows if it is not single]
        is_cut, side = timeline.state(picture.position).is_cut, picture.sides()
        links = ((one, other) for one, other in combinations(names, 2) if side[one] == side[other])
        return replace(picture, broken=tuple(it for it in links if is_cut(*it) or is_cut(*reversed(it))))

    return replace(act, start=marked(act.start), end=marked(act.end))
