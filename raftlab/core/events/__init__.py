"""The events of a cluster. Each kind of event has a small class that says how the event changes the state.

An event records a decision and its result. For example, the event that sets a timer contains the timeout that was
drawn. So `evolve` never decides, draws or counts votes. It only writes down what happened. The cluster's state is the
result of all events up to a moment, in our own runs and in traces of real systems. Importers use the same classes, and
UNKNOWN marks a value that a log file doesn't give.

Every event has four fields. `at_us` is its time, which never goes back along a trace. `node` is the node that it
belongs to, or None for the whole cluster. `cause` is the position of the event that led to it, if known. `rule` is the
rulebook's name of the rule that the node followed, or None if no rule decided (a person's command, the network, a
foreign log).
"""

# A new event needs a class in one of these modules and a sentence in raftlab/view/describe, nothing else: each module
# exports all its classes, so there is no list to update.
# ruff: noqa: F403
from __future__ import annotations

from raftlab.core.events.base import ALARM, DETAIL, NOISE, STEP, TURN, Event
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

__all__ = ["ALARM", "DETAIL", "KINDS", "NOISE", "STEP", "TURN", "Event", *(kind.__name__ for kind in KINDS)]
