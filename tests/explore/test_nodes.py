"""The search tells the states of a node apart by each field that matters."""

from __future__ import annotations

from typing import cast

from raftlab.core.model import CANDIDATE, Node
from raftlab.engine import Rules
from raftlab.explore.limits import Limits
from raftlab.explore.nodes import NodeStates

IGNORED = {
    "These fields never change in a search.": "id first_config disk_model clock_rate_ppm clock_set_us stalled_us",
    "A search has no time, and a timer can run out at any moment.": "timers active_us started_us heard_us blocked_us",
    "A search has no transfers and no catch-up rounds.": "transfer_to catch_up",
    "A search has no read leases, etcd leases or watches.": "lease_broken lease_after_us leases watches",
    "Only random draws, pictures and queries use these numbers.": (
        "timeouts_drawn fsyncs crashes committed_at_crash highest_at_crash"
    ),
    "Only the simulated network uses this field.": "sent",
    "A crash sets this field, and only the restart in the same action reads it.": "torn",
}


class WatchedNode:
    """Passes on the fields of a node, and records their names."""

    def __init__(self, node: Node) -> None:
        self._node = node
        self.read_fields: set[str] = set()

    def __getattr__(self, name: str) -> object:
        self.read_fields.add(name)
        return getattr(self._node, name)


def test_each_field_of_a_node_is_in_the_key_or_is_ignored_on_purpose() -> None:
    states = NodeStates(Limits().scenario(()), Rules(()), (), with_leader=True, with_flow=True, longest_log=9)
    node = states.nodes[0].copy()
    node.role, node.last_applied = CANDIDATE, 1  # Otherwise the key skips `votes` and `machine`.
    watched = WatchedNode(node)

    states.key(cast("Node", watched))

    ignored = {name for names in IGNORED.values() for name in names.split()}
    assert set(Node.__struct_fields__) - watched.read_fields == ignored
