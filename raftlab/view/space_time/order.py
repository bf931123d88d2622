"""Sort events by "happened before" (Lamport, 1978): possible causes, possible effects, and concurrent events.

An event happened before another one in four cases: it is earlier on the same lane, the trace names it as the cause, it
sends the message that the other event receives, or a chain of these leads from one to the other. Two events are
concurrent if neither happened before the other, whatever their clocks say.

The graph (networkx, imported when first needed) has only the events of the window. So "concurrent" means that nothing
in this window puts the two events in an order.
"""

from __future__ import annotations

from enum import Enum
from typing import TYPE_CHECKING

from raftlab.core.events import TimerFired

if TYPE_CHECKING:
    from collections.abc import Sequence

    import networkx

    from raftlab.view.space_time.moments import Moment


class Relation(Enum):
    """Says how a moment relates to the current event. The trace names each CAUSE and CONSEQUENCE. BEFORE and AFTER
    only mean that one event could have influenced the other."""

    HERE = "here"
    CAUSE = "cause"
    BEFORE = "before"
    AFTER = "after"
    CONSEQUENCE = "consequence"
    CONCURRENT = "concurrent"


def relations(moments: Sequence[Moment], position: int) -> dict[int, Relation]:
    """Return the relation of each moment to the event at `position`, by the position of the moment's first event.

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
    _tell_causes(moments, position, found)
    found[here.first] = Relation.HERE
    return found


def graph_of(moments: Sequence[Moment]) -> networkx.DiGraph[int]:
    """Return the happened-before graph of the events in neighbouring moments. Its vertices are their positions."""
    import networkx

    graph: networkx.DiGraph[int] = networkx.DiGraph()
    latest: dict[str | None, int] = {}
    for moment in moments:
        before = latest.get(moment.lane)
        for position, event in enumerate(moment.events, moment.first):
            graph.add_node(position)
            graph.add_edges_from((it, position) for it in (before, event.cause) if it is not None and it in graph)
            before = position
        if moment.lane is not None:
            latest[moment.lane] = moment.last
    return graph


def _tell_causes(moments: Sequence[Moment], position: int, found: dict[int, Relation]) -> None:
    """Mark the moments that the trace itself names as causes or consequences."""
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
    """Return a moment's relation from the answer of `relations`."""
    return found.get(moment.first, Relation.CONCURRENT)
