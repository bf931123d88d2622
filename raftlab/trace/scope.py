"""Give values to the names in a query: the functions, the event, and the cluster after the event.

The module `query` describes and parses the language. `node_view` has the fields of a node.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable
from operator import attrgetter
from typing import Any, Final

from raftlab.core import events as e
from raftlab.core.log import UNKNOWN, Log
from raftlab.core.model import CRASHED, LEADER, REMOVED, UP, Cluster
from raftlab.core.quorum import configuration, majority
from raftlab.trace.node_view import NodeView
from raftlab.trace.terms import event_terms, message_type

Describe = Callable[[e.Event], str]
_SECOND_US: Final = 1_000_000


def _whole_number(value: Any) -> int | None:
    """Return the value as a whole number, or None if it isn't one. A key can have any text, so this is no error."""
    try:
        return int(value)
    except TypeError, ValueError:
        return None


FUNCTIONS: dict[str, Any] = {
    "any": any,
    "all": all,
    "len": len,
    "max": lambda first, *more: max(first, *more) if more else max(first, default=0),
    "min": lambda first, *more: min(first, *more) if more else min(first, default=0),
    "sum": lambda values: sum(values),  # Without `start`, so that `sum(a, b)` gets an error.
    "sorted": sorted,
    "abs": abs,
    "int": _whole_number,
    "count": lambda answers: sum(1 for answer in answers if answer),
}
AS_NODE: Final = "_as_node"
"""A compiled query calls `Scope.as_node` by this name. A user can't type a name that begins with `_`."""
EITHER: Final = "_either"
"""A compiled query calls `either` by this name."""

UNASKED_KINDS: Final = frozenset(
    {
        e.MessageSent, e.MessageDuplicated, e.MessageReceived, e.MessageDropped, e.TimerSet, e.TimerFired,
        e.TimerCancelled,
    }
)  # fmt: skip
"""These events change only timers and messages, which a query can't read.

So such an event can change a query's answer only by adding a new node to the cluster.
"""


def either(*parts: Callable[[], Any]) -> Any:
    """Work like Python's `or`. If a part needs a missing value, raise its error only if no other part is true."""
    value = missing = None
    for part in parts:
        try:
            if value := part():
                return value
        except (TypeError, AttributeError, NameError) as error:
            missing = error
    if missing:
        raise missing
    return value


class Scope(dict[str, Any]):
    """This dict has the global names of a query, and calculates each value at its first use.

    The names must be globals, because a generator inside `eval` can't see locals.
    """

    def __init__(self, describe: Describe | None) -> None:
        super().__init__(__builtins__={})
        self.event: e.Event | None = None
        self.cluster: Cluster | None = None
        self._describe = describe

    def __missing__(self, name: str) -> Any:
        found = self[name] = self._find(name)
        return found

    def as_node(self, value: Any) -> Any:
        """Return the node if `value` is the name of a node. Otherwise return `value`."""
        cluster = self.cluster
        if isinstance(value, str) and cluster is not None and value in cluster.nodes:
            return NodeView(cluster.nodes[value], cluster)
        return value

    def _find(self, name: str) -> Any:
        event, cluster = self.event, self.cluster
        if name in FUNCTIONS:
            return FUNCTIONS[name]
        if name == EITHER:
            return either
        if name == AS_NODE:
            return self.as_node
        if name in EVENT_NAMES:
            if event is None:
                return () if name == "event_terms" else None
            if name == "text":
                return self._describe(event) if self._describe else ""
            return _OF_EVENT[name](event)
        if cluster is not None and name in _OF_CLUSTER:
            return _OF_CLUSTER[name](cluster)
        if cluster is not None and name in cluster.nodes:
            return NodeView(cluster.nodes[name], cluster)
        if event is not None and name == "at":  # A search for a time needs no state.
            return event.at_us / _SECOND_US
        raise KeyError(name)


def _highest(values: Iterable[int]) -> int:
    """Return the highest known value, or 0 if there is none."""
    return max((value for value in values if value is not UNKNOWN), default=0)


def _leaders(cluster: Cluster) -> list[str]:
    """Return the names of all leaders. A leader counts unless the trace shows that it has crashed or is removed."""
    return [it.name for it in cluster.nodes.values() if it.role is LEADER and it.status not in (CRASHED, REMOVED)]


def _logs_equal(cluster: Cluster) -> bool:
    logs = [node.log for node in cluster.nodes.values() if node.status is not REMOVED]
    return all(_same_log(log, logs[0]) for log in logs)


def _same_log(one: Log, other: Log) -> bool:
    """Return whether two logs end at the same entry and have equal entries. Don't compare compacted entries."""
    start = max(one.snapshot_index, other.snapshot_index) + 1
    same_end = (one.last_index, one.last_term) == (other.last_index, other.last_term)
    if one.snapshot_index == other.snapshot_index or not same_end or one.last_index is UNKNOWN:
        return one == other
    return one.between(start, one.last_index) == other.between(start, one.last_index)


_OF_EVENT: Final[dict[str, Callable[[e.Event], object]]] = {
    "event": lambda event: event,
    "kind": lambda event: type(event).__name__,
    "node": attrgetter("node"),
    "rule": attrgetter("rule"),
    "message": message_type,
    "event_terms": event_terms,
}
_OF_CLUSTER: Final[dict[str, Callable[[Cluster], object]]] = {
    "nodes": lambda cluster: [NodeView(node, cluster) for node in cluster.nodes.values()],
    "up": lambda cluster: [NodeView(node, cluster) for node in cluster.nodes.values() if node.status is UP],
    "leader": lambda cluster: None if (leader := cluster.leader()) is None else leader.name,
    "leaders": _leaders,
    "term": lambda cluster: _highest(node.current_term for node in cluster.nodes.values()),
    "commit": lambda cluster: _highest(node.commit_index for node in cluster.nodes.values()),
    "quorum": lambda cluster: majority(len(configuration(cluster).voters)),
    "seconds": lambda cluster: cluster.now_us / _SECOND_US,
    "at": lambda cluster: cluster.now_us / _SECOND_US,
    "cut": lambda cluster: any(link.cut for ways in cluster.links.values() for link in ways.values()),
    "logs_equal": _logs_equal,
    "shortest_timeout": lambda cluster: cluster.parameters.election_timeout_min_us / _SECOND_US,
}
EVENT_NAMES: Final = frozenset({*_OF_EVENT, "text"})
CLUSTER_NAMES: Final = frozenset(_OF_CLUSTER)
