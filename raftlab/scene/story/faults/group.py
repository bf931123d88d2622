"""Define the group of all faults and repairs that happen at the same time."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from msgspec import Struct

from raftlab.core import events as e

if TYPE_CHECKING:
    from raftlab.core.model import Config


STOPS: Final = (e.NodeCrashed, e.NodePaused, e.NodeRemoved)
RETURNS: Final = (e.NodeRestarted, e.NodeResumed)


class FaultGroup(Struct):
    """The faults and repairs of one moment. `first` and `last` are the positions of its first and its last event."""

    first: int
    last: int
    config: Config  # the cluster's voters at the first event
    events: list[e.Event] = []
    on_leaders: list[e.Event] = []  # These events hit a node that was a leader just before.

    def all[E: e.Event](self, kind: type[E]) -> list[E]:
        """Return the events of one type."""
        return [event for event in self.events if isinstance(event, kind)]

    @property
    def returning(self) -> list[str]:
        """Return the nodes that restart, or go on after a pause."""
        return [str(event.node) for event in self.events if isinstance(event, RETURNS)]
