"""Check the events of a trace file, because somebody may have edited the file. All other code trusts the events."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from raftlab.core import events as e
from raftlab.core.errors import TraceError
from raftlab.language import tr

if TYPE_CHECKING:
    from collections.abc import Sequence

    from raftlab.core.model import Cluster

MISFITS: Final = (ArithmeticError, AssertionError, AttributeError, LookupError, TypeError, ValueError)
"""An impossible event or state in a trace file can make our code raise any of these errors."""


def checked_fold(before: Cluster, events: Sequence[e.Event], file: str, *, names_its_nodes: bool) -> Cluster:
    """Apply events from a file to a copy of `before`, and return this copy.

    Raise TraceError for an impossible event.
    """
    names = {event.node for event in events}
    for place, event in enumerate(() if all(names) else events, before.position):
        if not event.node and event.needs_node:
            raise TraceError(
                tr("event {place} has no node. Use an unchanged copy of the trace", place=place), file=file
            )
    state = before.copy()
    try:
        state.fold(events)
        if names_its_nodes and not {*state.nodes, *names} <= {None, *before.nodes}:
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
