"""The overview has the leaders, the faults and the key events of a whole run.

`extend` adds events in small batches. It reads each event once and needs no `Cluster`. So a million events take only
seconds, and the screen can react to keys between the batches.

If several nodes lead at the same time, the overview shows the leader of the highest term.
"""

from __future__ import annotations

from array import array
from collections.abc import Callable, Iterable
from typing import Any, Final

from msgspec import Struct

from raftlab.core import commands as c
from raftlab.core import events as e
from raftlab.core.events import MAJOR
from raftlab.core.log import UNKNOWN
from raftlab.core.model import CRASHED, LEADER, REMOVED
from raftlab.view.space_time.lanes import scripted_members


class Span(Struct, frozen=True, gc=False):
    """A span is a period in which `leader` led `term`. Without a leader, `term` is None."""

    from_us: int
    to_us: int
    term: int | None
    leader: str | None = None


class Mark(Struct, frozen=True, gc=False):
    """A mark shows a fault or its end. `kind` is crash, restart, pause, resume, partition, heal, cut or broken."""

    at_us: int
    kind: str
    position: int


class Overview:
    """An overview sums up the events so far. `turns` has the positions of the most important events."""

    def __init__(self) -> None:
        self.length = 0
        self.start_us = 0
        self.end_us = 0
        self.marks: list[Mark] = []
        self.turns: array[int] = array("q")
        self.nodes: dict[str, None] = {}  # The keys are all nodes, in their order on the screen.
        self._closed: list[Span] = []
        self._since_us = 0
        self._led: tuple[int | None, str | None] = (None, None)  # the term and the leader of the open span
        self._terms: dict[str, int] = {}
        self._leading: dict[str, int] = {}  # This dict has the term of each node that leads.

    def extend(self, events: Iterable[e.Event]) -> None:
        """Add the next events of the trace to the overview."""
        for event in events:
            if self.length == 0:
                self.start_us = self._since_us = event.at_us
            self.end_us = event.at_us
            if type(event) not in _ROUTINE:
                was_leading = event.node in self._leading
                self._mark(event)
                for handle in _HANDLERS.get(type(event), ()):
                    handle(self, event)
                if _is_important(event, self._leading) or (was_leading and event.node not in self._leading):
                    self.turns.append(self.length)
            self.length += 1

    @property
    def spans(self) -> list[Span]:
        """Return the periods with and without a leader, up to the last event."""
        return [*self._closed, Span(self._since_us, self.end_us, *self._led)] if self.length else []

    # -- what each kind of event means for the overview -----------------------------------------------

    def _create(self, event: e.ClusterCreated) -> None:
        self._terms.update({name: history.term for name, history in event.histories.items()})
        self.nodes.update(dict.fromkeys([*event.nodes, *scripted_members(event.script)]))

    def _join(self, event: e.NodeJoined) -> None:
        self.nodes[str(event.node)] = None

    def _learn_term(self, event: e.TermAdvanced | e.BecameFollower | e.BecameCandidate | e.BecameLeader) -> None:
        if event.term is not UNKNOWN:
            self._terms[str(event.node)] = event.term

    def _lead(self, event: e.Event) -> None:
        name = str(event.node)
        self._leading[name] = self._terms.get(name, 0)
        self._update_span(event)

    def _stop_leading(self, event: e.Event) -> None:
        if self._leading.pop(str(event.node), None) is not None:
            self._update_span(event)

    def _update_span(self, event: e.Event) -> None:
        """Begin a new span if the leader or its term has changed, or if there is no leader now."""
        led = max(((term, name) for name, term in self._leading.items()), default=(None, None))
        if led != self._led:
            if event.at_us > self._since_us:
                self._closed.append(Span(self._since_us, self.end_us, *self._led))
            self._led, self._since_us = led, event.at_us

    def _observe(self, event: e.NodeObserved) -> None:
        if event.term is not UNKNOWN:
            self._terms[str(event.node)] = event.term
        if event.status in (CRASHED, REMOVED) or event.role not in (UNKNOWN, LEADER):
            self._stop_leading(event)
        elif event.role is LEADER or (event.term is not UNKNOWN and event.node in self._leading):
            self._lead(event)

    def _mark(self, event: e.Event) -> None:
        cause = event.command if isinstance(event, e.CommandGiven) else event
        if (kind := _MARKS.get(type(cause))) and (not isinstance(event, e.LinkChanged) or self._is_new_cut(event)):
            self.marks.append(Mark(event.at_us, kind, self.length))

    def _is_new_cut(self, event: e.LinkChanged) -> bool:
        """Return whether this event cuts a link and needs a mark. All cuts at the same time share one mark."""
        last = self.marks[-1] if self.marks else None
        is_known = last is not None and last.at_us == event.at_us and last.kind in ("partition", "heal", "cut")
        return event.cut and not is_known


def _is_important(event: e.Event, leading: dict[str, int]) -> bool:
    """Return whether an event is important. A commit or a new configuration is important only on a leader."""
    if type(event) is e.CommitAdvanced or type(event) is e.ConfigChanged:
        return event.node in leading
    return type(event) is e.ClusterCreated or event.importance() >= MAJOR


_ROUTINE: Final = frozenset({e.MessageSent, e.MessageReceived, e.MessageDuplicated, e.TimerSet, e.ProgressChanged})
"""Most events are of these kinds. An overview never shows them."""
_MARKS: Final[dict[type[Any], str]] = {
    e.NodeCrashed: "crash",
    e.NodeRemoved: "crash",
    e.NodeRestarted: "restart",
    e.NodePaused: "pause",
    e.NodeResumed: "resume",
    c.Partition: "partition",
    c.Heal: "heal",
    e.LinkChanged: "cut",
    e.InvariantBroken: "broken",
}
_HANDLERS: Final[dict[type[e.Event], tuple[Callable[[Overview, Any], None], ...]]] = {
    e.ClusterCreated: (Overview._create,),
    e.NodeJoined: (Overview._join,),
    e.TermAdvanced: (Overview._learn_term, Overview._stop_leading),  # A node can't lead its new term yet.
    e.BecameFollower: (Overview._learn_term, Overview._stop_leading),
    e.BecameCandidate: (Overview._learn_term, Overview._stop_leading),
    e.BecameLeader: (Overview._learn_term, Overview._lead),
    e.NodeCrashed: (Overview._stop_leading,),
    e.NodeRestarted: (Overview._stop_leading,),
    e.NodeRemoved: (Overview._stop_leading,),
    e.NodeObserved: (Overview._observe,),
}
