"""Check the events of a trace file, because somebody may have edited the file. All other code trusts the events."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Final

from raftlab.core import events as e
from raftlab.core.errors import TraceError
from raftlab.core.model import Cluster
from raftlab.language import tr

MISFITS: Final = (ArithmeticError, AssertionError, AttributeError, LookupError, TypeError, ValueError)
"""An impossible event or state in a trace file can make our code raise any of these errors."""
_CLOCK_TIMES_US: Final = range(-62_135_596_800_000_000, 253_402_300_800_000_000)
"""These are the years 1 to 9999. Python can't show other dates."""


def check_order(events: Sequence[e.Event], first: int, last_us: int, unit: str, file: str) -> None:
    """Raise TraceError if the time goes backward or is too large, or if an event's cause isn't an earlier event.

    `first` is the position of the first event, and `last_us` is the time of the event before it.
    """
    possible = _CLOCK_TIMES_US if unit == "clock" else range(-1 << 63, 1 << 63)
    for place, event in enumerate(events, first):
        at_us, cause = event.at_us, event.cause
        if at_us < last_us:
            text = tr("event {place} is earlier than the event before it. Use an unchanged copy of the trace")
            raise TraceError(text.format(place=place), file=file)
        if cause is not None and not 0 <= cause < place:
            text = tr("event {position} has an impossible cause: event {cause}. Use an unchanged copy of the trace")
            raise TraceError(text.format(position=place, cause=cause), file=file)
        last_us = at_us
    if events and not (events[0].at_us in possible and last_us in possible):
        place = next(at for at, event in enumerate(events, first) if event.at_us not in possible)
        text = tr("event {place} has an impossible time. Use an unchanged copy of the trace", place=place)
        raise TraceError(text, file=file)


def checked_fold(before: Cluster, events: Sequence[e.Event], file: str, *, names_its_nodes: bool) -> Cluster:
    """Apply events from a file to a copy of `before`, and return this copy.

    Raise TraceError for an impossible event. With `names_its_nodes`, an event of an unknown node is impossible.
    """
    names = {event.node for event in events}
    if not all(names):  # For speed, look at single events only if one of them has no node.
        for place, event in enumerate(events, before.position):
            if not event.node and event.needs_node:
                text = tr("event {place} has no node. Use an unchanged copy of the trace", place=place)
                raise TraceError(text, file=file)
    state = before.copy()
    try:
        state.fold(events)
        new_names = {*state.nodes, *names} - {None, *before.nodes}
        if names_its_nodes and new_names:
            _refuse_unknown_nodes(before.copy(), events, file)
    except MISFITS as error:
        text = tr(
            "event {place} is impossible in this cluster. Use an unchanged copy of the trace", place=state.position
        )
        raise TraceError(text, file=file) from error
    return state


def _refuse_unknown_nodes(state: Cluster, events: Sequence[e.Event], file: str) -> None:
    """Raise TraceError if an event names an unknown node. Only ClusterCreated and NodeJoined can add nodes."""
    for place, event in enumerate(events, state.position):
        known = set(state.nodes)
        state.fold([event])
        if isinstance(event, e.ClusterCreated | e.NodeJoined):
            continue
        if state.nodes.keys() != known or (event.node not in known and event.needs_node):
            text = tr("event {place} is impossible in this cluster. Use an unchanged copy of the trace", place=place)
            raise TraceError(text, file=file)
