"""The base class of all events."""

from __future__ import annotations

from typing import ClassVar, Final

from msgspec import Struct

from raftlab.core.model import Cluster

NOISE: Final = 0
DETAIL: Final = 1
NORMAL: Final = 2
MAJOR: Final = 3
ALARM: Final = 4
"""These five levels say how important an event is for a reader.

Timers and heartbeats are NOISE. A message or a counted vote is a DETAIL. A stored entry or a vote is NORMAL. An
election, a commit or a fault is MAJOR. A broken invariant is an ALARM.
"""


class Event(Struct, frozen=True, gc=False, tag_field="kind", tag=True, omit_defaults=True):
    """The base of all events.

    Each subclass can set four class variables. `weight` is the importance, from NOISE to ALARM. `section` is the
    section in the paper. `default_rule` names the rule that explains this kind of event. If `node` can be None,
    set `needs_node` to False. Otherwise raftlab refuses a trace file with such an event.
    """

    weight: ClassVar[int] = DETAIL
    section: ClassVar[str] = ""
    default_rule: ClassVar[str] = ""
    needs_node: ClassVar[bool] = True

    at_us: int
    node: str | None
    cause: int | None
    rule: str | None

    def evolve(self, cluster: Cluster) -> None:
        """Change the cluster's state. By default, an event changes nothing."""

    @property
    def starts_step(self) -> bool:
        """Whether this event begins a step. A step is one event together with its immediate effects.

        If each event of a subclass begins a step, that subclass sets `starts_step = True`.
        """
        return False

    def importance(self) -> int:
        """Return the importance of this event, from NOISE to ALARM. By default, this is the `weight` of its class."""
        return self.weight

    def rule_id(self) -> str:
        """Return the name of the rule that caused this event, or "" if no rule is known."""
        return self.rule or self.default_rule


def name_of(event: Event) -> str:
    """Return the name of the event's node. The event must have a node."""
    name = event.node
    assert name is not None, f"{type(event).__name__} needs a node"
    return name
