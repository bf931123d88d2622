"""Give values to the names in a query: the functions, the event, the cluster after the event, and each node.

The module `query` describes and parses the language.
"""

from __future__ import annotations

from collections.abc import Callable, Collection
from dataclasses import dataclass
from difflib import get_close_matches
from functools import total_ordering
from operator import attrgetter
from typing import Any, Final

from raftlab.core import events as e
from raftlab.core.errors import QueryError
from raftlab.core.log import UNKNOWN, Entry, Log
from raftlab.core.machine import Machine
from raftlab.core.model import CRASHED, LEADER, REMOVED, UP, Cluster, Node
from raftlab.language import tr
from raftlab.trace.terms import event_terms, message_type

Describe = Callable[[e.Event], str]


def _whole_number(value: Any) -> int | None:
    """Return the value as a whole number, or None if it isn't one. A key can have any text, so this is no error."""
    try:
        return int(value)
    except (TypeError, ValueError):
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
METHODS = frozenset({"after", "value", "log_has", "log_term", "entry", "match_index", "next_index", "progress"})
EVENT_NAMES = frozenset({"kind", "node", "rule", "text", "event", "message", "event_terms"})
CLUSTER_NAMES = frozenset(
    {"nodes", "up", "leader", "leaders", "term", "commit", "quorum", "seconds", "at", "cut", "logs_equal"}
)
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
        if name in FUNCTIONS:
            return FUNCTIONS[name]
        if name == EITHER:
            return either
        if name == AS_NODE:
            return self.as_node
        if name in EVENT_NAMES:
            return self._of_event(name)
        cluster = self.cluster
        if cluster is None:
            if name == "at" and self.event is not None:
                return self.event.at_us / 1e6
            raise KeyError(name)
        if name in CLUSTER_NAMES:
            return _of_cluster(name, cluster)
        if name in cluster.nodes:
            return NodeView(cluster.nodes[name], cluster)
        raise KeyError(name)

    def _of_event(self, name: str) -> Any:
        event = self.event
        if event is None:
            return () if name == "event_terms" else None
        if name == "kind":
            return type(event).__name__
        if name == "text":
            return self._describe(event) if self._describe else ""
        if name == "message":
            return message_type(event)
        if name == "event_terms":
            return event_terms(event)
        return event if name == "event" else getattr(event, name)


def _of_cluster(name: str, cluster: Cluster) -> Any:
    nodes = cluster.nodes.values()
    if name == "nodes":
        return [NodeView(node, cluster) for node in nodes]
    if name == "up":
        return [NodeView(node, cluster) for node in nodes if node.status is UP]
    if name == "leaders":
        return [node.name for node in nodes if node.role is LEADER and node.status not in (CRASHED, REMOVED)]
    if name == "leader":
        found = cluster.leader()
        return None if found is None else found.name
    if name == "term":
        return max((node.current_term for node in nodes if node.current_term is not UNKNOWN), default=0)
    if name == "commit":
        return max((node.commit_index for node in nodes if node.commit_index is not UNKNOWN), default=0)
    if name == "quorum":
        return len(_voters(cluster)) // 2 + 1
    if name == "cut":
        return any(link.cut for ways in cluster.links.values() for link in ways.values())
    if name == "logs_equal":
        logs = [node.log for node in nodes if node.status is not REMOVED]
        return all(_same_log(log, logs[0]) for log in logs)
    return cluster.now_us / 1e6  # The name is `seconds` or `at`.


def _voters(cluster: Cluster) -> Collection[str]:
    """Return the voters.

    Try the leader's configuration first, then those of the other nodes. If the trace shows no voters, return all nodes.
    """
    leader = cluster.leader()
    for node in ([] if leader is None else [leader]) + list(cluster.nodes.values()):
        if node.config is not UNKNOWN and node.config.voters:
            return node.config.voters
    return cluster.nodes


def _same_log(one: Log, other: Log) -> bool:
    """Return whether two logs end at the same entry and have equal entries. Don't compare compacted entries."""
    start = max(one.snapshot_index, other.snapshot_index) + 1
    same_end = (one.last_index, one.last_term) == (other.last_index, other.last_term)
    if one.snapshot_index == other.snapshot_index or not same_end or one.last_index is UNKNOWN:
        return one == other
    return one.between(start, one.last_index) == other.between(start, one.last_index)


@dataclass(frozen=True)
class StoreView:
    """A query sees a key-value store through this class. Two stores with the same keys and values are equal."""

    _values: dict[str, str]

    def value(self, key: str) -> str | None:
        """Return the value of a key, or None if it is missing."""
        return self._values.get(key)


@total_ordering
class NodeView:
    """A query sees a node through this class. A query can read the fields, but can't change them.

    A node is equal to its name. So `leader == n1` and `n1.match_index(n2)` work without quotes.
    """

    __slots__ = ("_cluster", "_node")

    def __init__(self, node: Node, cluster: Cluster) -> None:
        self._node, self._cluster = node, cluster

    def __eq__(self, other: object) -> bool:
        return self._node.name == other

    def __lt__(self, other: Any) -> bool:
        return bool(self._node.name < other)

    def __hash__(self) -> int:
        return hash(self._node.name)

    @property
    def hears(self) -> list[str]:
        """Return the other nodes that have an uncut link to this node."""
        return [it for it in self._cluster.nodes if it != self.name and not self._cluster.is_cut(it, self.name)]

    @property
    def reaches(self) -> list[str]:
        """Return the other nodes to which this node has an uncut link."""
        return [it for it in self._cluster.nodes if it != self.name and not self._cluster.is_cut(self.name, it)]

    @property
    def role(self) -> str | None:
        """Return the node's role, or None if it doesn't run or its role is unknown."""
        node = self._node
        return node.role.value if node.status not in (CRASHED, REMOVED) and node.role is not UNKNOWN else None

    @property
    def up(self) -> bool:
        """Return whether the node runs."""
        return self._node.status is UP

    @property
    def leads(self) -> bool:
        """Return whether the node runs and is a leader."""
        return self._node.role is LEADER and self._node.status is UP

    def __getattr__(self, name: str) -> Any:
        if name == "status":
            return self._node.status.value
        if name in _CALCULATED:
            return _CALCULATED[name](self._node)
        raise QueryError(
            tr("a node has no {name!r}. Its fields are {node_names}", name=name, node_names=", ".join(NODE_NAMES))
        )

    def value(self, key: str) -> str | None:
        """Return the value of a key in the node's state machine, or None."""
        found: str | None = self._node.machine.value(key)
        return found

    def after(self, index: int, *commands: str) -> StoreView | None:
        """Apply the log up to `index` to a new store, and then apply `commands`. Return this store.

        Return None if a snapshot has replaced the start of the log.
        """
        if self._node.log.snapshot_index != 0:
            return None
        entries = [entry for entry in self._node.log if entry.index <= index]
        machine = Machine()
        results = machine.plan(entries + [Entry(0, 0, text=str(command)) for command in commands])
        machine.record(results)
        return StoreView(dict(machine.items()))

    def log_has(self, text: str) -> bool:
        """Return whether an entry in the log has this text."""
        return any(entry.text == text for entry in self._node.log)

    def log_term(self, index: int) -> int | None:
        """Return the term of the entry at an index, or None."""
        return self._node.log.term_at(index)

    def entry(self, index: int) -> str | None:
        """Return the text of the entry at an index, or None."""
        found = self._node.log.entry(index)
        return None if found is None else found.text

    def match_index(self, peer: str) -> int | None:
        """Return this leader's matchIndex for `peer`, or None."""
        progress = self._node.progress.get(peer)
        return None if progress is None else progress.match_index

    def next_index(self, peer: str) -> int | None:
        """Return this leader's nextIndex for `peer`, or None."""
        progress = self._node.progress.get(peer)
        return None if progress is None else progress.next_index

    def progress(self, peer: str) -> str | None:
        """Return how this leader sends to `peer`: "probe", "replicate" or "snapshot".

        Return None if this node doesn't track the progress of `peer`, or the trace doesn't show it.
        """
        progress = self._node.progress.get(peer)
        return None if progress is None else progress.state


def _snapshot_index(node: Node) -> int:
    """Return the last index in the snapshot. The log may still contain some entries up to this index."""
    return node.log.snapshot_index if node.snapshot is None else node.snapshot.index


_CALCULATED: dict[str, Callable[[Node], Any]] = {
    "config": lambda node: list(node.config.voters),
    "outgoing": lambda node: list(node.config.outgoing),
    "learners": lambda node: list(node.config.learners),
    "snapshot_index": _snapshot_index,
    "disk_index": lambda node: node.durable_index,
    "keys": lambda node: len(node.machine),
    "revision": lambda node: node.machine.revision,
    "reads": lambda node: len(node.reads),
    "catch_up": lambda node: [] if node.catch_up is None else list(node.catch_up.rounds),
}
"""A query can read these calculated fields of a node. If the trace lacks a needed value, the condition is false."""

_NODE_FIELDS = {
    "name": "name",
    "id": "id",
    "term": "current_term",
    "vote": "voted_for",
    "leader": "leader",
    "commit": "commit_index",
    "commit_at_crash": "committed_at_crash",
    "applied": "last_applied",
    "last_index": "log.last_index",
    "last_term": "log.last_term",
    "config_index": "config_index",
    "transfer_to": "transfer_to",
}
for _name, _field in _NODE_FIELDS.items():  # A property is much faster than `__getattr__`.
    setattr(NodeView, _name, property(attrgetter(f"_node.{_field}")))
NODE_NAMES: Final = sorted({*_NODE_FIELDS, *_CALCULATED, "role", "status", "up", "leads", "hears", "reaches", *METHODS})
_PAPER_NAMES: Final = {"commitindex": "commit", "currentterm": "term", "votedfor": "vote", "lastapplied": "applied"}


def field_hint(unknown: str) -> str:
    """Return a question that suggests a node's field instead of `unknown`, or "" if no field is similar."""
    # The paper's names come first, because `commit_index` looks more like `config_index` than like `commit`.
    meant = _PAPER_NAMES.get(unknown.lower().replace("_", ""), unknown)
    close = get_close_matches(meant, NODE_NAMES, 1)
    return tr("Did you mean `{name}`?", name=close[0]) if close else ""
