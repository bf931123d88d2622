"""Check the events of a trace file, because somebody can have edited the file. All later code trusts the events."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from raftlab.core import events as e
from raftlab.core.errors import TraceError
from raftlab.language import tr

if TYPE_CHECKING:
    from collections.abc import Sequence

    from raftlab.core.model import Cluster

MISFITS: Final = (ArithmeticError, AssertionError, AttributeError, LookupError, TypeError, ValueError)
"""Code raises these errors when it meets an impossible event or state."""

_NEED_NO_NODE: Final = frozenset({
    e.ClusterCreated, e.CommandGiven, e.CommandLeftOut, e.ParameterSet, e.LinkChanged, e.SourceNoted, e.InvariantBroken,
    e.ClientAsked, e.ClientAnswered, e.RetryScheduled, e.RetryDue, e.TurnSkipped,
})  # fmt: skip


def checked_fold(before: Cluster, events: Sequence[e.Event], file: str) -> Cluster:
    """Return the state after some events of a file. Raise TraceError if one of them can't happen."""
    for place, event in enumerate(events, before.position):
        if not event.node and type(event) not in _NEED_NO_NODE:
            raise TraceError(tr("event {place} has no node. Use the original trace", place=place), file=file)
    state = before.copy()
    try:
        state.fold(events)
    except MISFITS as error:
        text = tr("event {place} is impossible in this cluster. Use the original trace", place=state.position)
        raise TraceError(text, file=file) from error
    return state
