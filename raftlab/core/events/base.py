"""The base class of all events."""

from __future__ import annotations

from typing import ClassVar, Final

from msgspec import Struct

from raftlab.core.model import Cluster

NOISE: Final = 0
DETAIL: Final = 1
STEP: Final = 2
TURN: Final = 3
ALARM: Final = 4
"""How much an event matters to a reader.

Timers and heartbeats are NOISE. A message or a counted vote is a DETAIL. A stored entry or a vote is a STEP. An
election, a commit or a fault is a TURN. A broken invariant is an ALARM.
"""


class Event(Struct, frozen=True, gc=False, tag_field="kind", tag=True, omit_defaults=True):
    """The base of all events.

    Three class variables describe a kind of event. `weight` says how much the kind matters (NOISE to ALARM). `section`
    is its section in the paper. `follows` names its rule, if only one rule can cause this kind of event.
    """

    weight: ClassVar[int] = DETAIL
    section: ClassVar[str] = ""
    follows: ClassVar[str] = ""

    at_us: int
    node: str | None
    cause: int | None
    rule: str | None

    def evolve(self, cluster: Cluster) -> None:
        """Change the cluster's state. By default, an event changes nothing."""

    @property
    def starts_step(self) -> bool:
        """Whether this event begins a step. The other events of the step are its effects, at the same moment."""
        return False

    def importance(self) -> int:
        """Return how much this single event matters to a reader, from NOISE to ALARM."""
        return self.weight

    def rule_id(self) -> str:
        """Return the rule that this event follows, or "" if there is none. Foreign logs don't name their rules."""
        return self.rule or self.follows


def name_of(event: Event) -> str:
    """Return the node of an event that always has one."""
    name = event.node
    assert name is not None, f"{type(event).__name__} needs a node"
    return name
