"""Sort events by "happened before" (Lamport, 1978): possible causes, possible effects, and concurrent events.

Event A happened before event B if both are on the same node and A is earlier. The same is true if A is the cause of B,
or if A sends the message that B receives. A chain of such steps also counts. Two events are concurrent if neither
happened before the other. Their times don't matter.

The graph has only the visible events. So two events count as concurrent if no chain of visible events connects them.
"""

from __future__ import annotations

from enum import Enum
from typing import TYPE_CHECKING

from raftlab.core.events import InvariantBroken, TimerFired

if TYPE_CHECKING:
    from collections.abc import Sequence

    import networkx

    from raftlab.view.space_time.moments import Moment


class Relation(Enum):
    """A relation says how a moment is connected to the current event.

    CAUSE and CONSEQUENCE follow the `cause` fields in the trace. BEFORE and AFTER only mean that one event could have
    influenced the other.
    """

    HERE = "here"
    CAUSE = "cause"
    BEFORE = "before"
    AFTER = "after"
    CONSEQUENCE = "consequence"
    CONCURRENT = "concurrent"


def relations(moments: Sequence[Moment], position: int) -> dict[int, Relation]:
    """Return how each moment is related to the event at `position`. The keys are the moments' first positions.

    A moment that is missing in the result is concurrent (see `relation_of`). If no moment has the event,
    the result is empty.
    """
    import networkx

    here = next((moment for moment in moments if position in moment), None)
    if here is None:
        return {}
    graph = graph_of(moments)
    firsts = {moment.first for moment in moments}
    found = dict.fromkeys(networkx.ancestors(graph, position) & firsts, Relation.BEFORE)
    found.update(dict.fromkeys(networkx.descendants(graph, position) & firsts, Relation.AFTER))
    _mark_causes(moments, position, found)
    found[here.first] = Relation.HERE
    return found


def graph_of(moments: Sequence[Moment]) -> networkx.DiGraph[int]:
    """Return a graph of the events' positions. A path from A to B means that A happened before B."""
    import networkx

    graph: networkx.DiGraph[int] = networkx.DiGraph()
    latest: dict[str | None, int] = {}
    for moment in moments:
        before = latest.get(moment.lane)
        for position, event in enumerate(moment.events, moment.first):
            graph.add_node(position)
            proofs = dict(event.proofs) if isinstance(event, InvariantBroken) else ()
            graph.add_edges_from(
                (it, position) for it in (before, event.cause, *proofs) if it is not None and it in graph
            )
            before = position
        if moment.lane is not None:
            latest[moment.lane] = moment.last
    return graph


def _mark_causes(moments: Sequence[Moment], position: int, found: dict[int, Relation]) -> None:
    """Follow the `cause` fields back and forward from `position`. Set CAUSE or CONSEQUENCE in `found`."""
    events = [event for moment in moments for event in moment.events]
    start = moments[0].first
    place = {at: moment.first for moment in moments for at in range(moment.first, moment.last + 1)}
    at = position
    while (cause := events[at - start].cause) is not None and start <= cause < at:
        found[place[cause]] = Relation.CAUSE
        at = cause
    led_to = {position}
    for later in range(position + 1, start + len(events)):
        event = events[later - start]
        if event.cause in led_to:
            found[place[later]] = Relation.CONSEQUENCE
            # The chain ends at a timer. Otherwise every later heartbeat would be a consequence of the election.
            if not isinstance(event, TimerFired):
                led_to.add(later)


def relation_of(found: dict[int, Relation], moment: Moment) -> Relation:
    """Look up a moment in the result of `relations`. A moment that is missing there is concurrent."""
    return found.get(moment.first, Relation.CONCURRENT)
