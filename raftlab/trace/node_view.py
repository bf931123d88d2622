"""The fields and methods that a query can use on a node."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass
from functools import total_ordering
from operator import attrgetter
from typing import Any, Final

from raftlab.core.errors import QueryError
from raftlab.core.log import UNKNOWN, Entry
from raftlab.core.machine import Machine
from raftlab.core.model import CRASHED, LEADER, REMOVED, UP, Cluster, Node
from raftlab.language import tr

METHODS = frozenset({"after", "value", "log_has", "log_term", "entry", "match_index", "next_index", "progress"})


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
        """Return the node's role, or None if the node is crashed or removed, or its role is unknown."""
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


_CALCULATED: dict[str, Callable[[Node], Any]] = {
    "status": lambda node: node.status.value,
    "config": lambda node: list(node.config.voters),
    "outgoing": lambda node: list(node.config.outgoing),
    "learners": lambda node: list(node.config.learners),
    "snapshot_index": lambda node: node.newest_snapshot_index,
    "disk_index": lambda node: node.durable_index,
    "keys": lambda node: len(node.machine),
    "revision": lambda node: node.machine.revision,
    "clock_rate": lambda node: node.clock_rate_ppm / 1_000_000,
    "reads": lambda node: len(node.reads),
    "catch_up": lambda node: [] if node.catch_up is None else list(node.catch_up.rounds),
}
"""A query can read these calculated fields of a node.

If the trace lacks a needed value, the function raises AttributeError or TypeError, and the condition is false. So these
fields can't be properties: after an AttributeError in a property, Python would call `__getattr__`.
"""

_NODE_FIELDS = {
    "name": "name",
    "id": "id",
    "term": "current_term",
    "vote": "voted_for",
    "leader": "leader",
    "commit": "commit_index",
    "commit_at_crash": "highest_at_crash",
    "applied": "last_applied",
    "last_index": "log.last_index",
    "last_term": "log.last_term",
    "config_index": "config_index",
    "transfer_to": "transfer_to",
}
for _name, _field in _NODE_FIELDS.items():  # A property is much faster than `__getattr__`.
    setattr(NodeView, _name, property(attrgetter(f"_node.{_field}")))
NODE_NAMES: Final = sorted({*_NODE_FIELDS, *_CALCULATED, "role", "up", "leads", "hears", "reaches", *METHODS})
_PAPER_NAMES: Final = {"commitindex": "commit", "currentterm": "term", "votedfor": "vote", "lastapplied": "applied"}


def field_hint(unknown: str) -> str:
    """Return a question that suggests a node's field instead of `unknown`, or "" if no field is similar."""
    from difflib import get_close_matches  # The site's home page starts without this module.

    # The paper's names come first, because `commit_index` looks more like `config_index` than like `commit`.
    meant = _PAPER_NAMES.get(unknown.lower().replace("_", ""), unknown)
    close = get_close_matches(meant, NODE_NAMES, 1)
    return tr("Did you mean `{name}`?", name=close[0]) if close else ""
