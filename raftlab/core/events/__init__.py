"""The events of a cluster. Each kind of event has a small class that says how the event changes the state.

An event records the result of a decision. For example, a TimerSet event contains the timeout that was chosen at random.
So an event's `evolve` method makes no random choice, and sends no message. It only updates the state. To get the
state at a moment, apply all events up to that moment. Importers create the same events from the log files of real
systems. UNKNOWN marks a value that a log file doesn't give.

Every event has four fields:
- `at_us` is the time. An event is never earlier than the event before it.
- `node` is the name of the event's node, or None for an event of the whole cluster.
- `cause` is the position of the event that led to this event, or None.
- `rule` names the rule in the rulebook that the node followed. It is None for events from commands, the network or log
  files.
"""

# CONTRIBUTING.md says how to add an event.
# Each module exports all its classes, so you don't have to list the new class here.
# ruff: noqa: F403
from __future__ import annotations

from raftlab.core.events.base import ALARM, DETAIL, MAJOR, NOISE, NORMAL, Event
from raftlab.core.events.clients import *
from raftlab.core.events.cluster import *
from raftlab.core.events.disk import *
from raftlab.core.events.election import *
from raftlab.core.events.membership import *
from raftlab.core.events.observed import *
from raftlab.core.events.replication import *
from raftlab.core.events.snapshots import *
from raftlab.core.events.transport import *

KINDS: tuple[type[Event], ...] = tuple(Event.__subclasses__())
"""The classes of all events."""

__all__ = ["ALARM", "DETAIL", "KINDS", "NOISE", "NORMAL", "MAJOR", "Event", *(kind.__name__ for kind in KINDS)]
