"""Short demonstrations on a real etcd, for `raftlab etcd demo` and the lessons.

A demonstration is a function that gets a cluster. It acts, and yields Markdown that says what etcd did. It says only
what it has seen: it waits for each result, or shows etcd's own answer.
"""

from __future__ import annotations

from collections.abc import Callable, Generator
from pathlib import Path
from typing import Final, NamedTuple

from raftlab.lab.cluster import EtcdCluster
from raftlab.lab.demos import faults, speed, starting, uses


class Demo(NamedTuple):
    """A demonstration, and the cluster that it needs."""

    title: str
    steps: Callable[[EtcdCluster], Generator[str]]
    nodes: int = 3
    proxy: bool = False
    flags: tuple[str, ...] = ()

    def cluster(self, etcd: Path | None = None) -> EtcdCluster:
        """Return the cluster, for a `with` block."""
        return EtcdCluster(self.nodes, etcd=etcd, flags=self.flags, proxy=self.proxy)


DEMOS: Final = {
    "one-node": Demo("Start one node with etcd.conf", starting.one_node, 0),
    "static": Demo("Start three nodes from a list", starting.static, 0),
    "discovery": Demo("Start three nodes with discovery", starting.discovery, 0),
    "configuration": Demo("Configuration: a watch misses nothing", uses.configuration),
    "services": Demo("Service discovery: a service crashes", uses.services),
    "election": Demo("Leader election: two kinds of leaders crash", uses.election),
    "scheduling": Demo("Scheduling: two schedulers want one pod", uses.scheduling),
    "queue": Demo("Queue: a worker crashes during its job", uses.queue),
    "lock": Demo("Lock: the owner pauses for too long", uses.lock),
    "majority": Demo("One node crashes, and then a second one", faults.majority),
    "outage": Demo("A node returns, without PreVote", faults.outage, proxy=True, flags=("--pre-vote=false",)),
    "pre-vote": Demo("A node returns, with PreVote", faults.outage, proxy=True, flags=("--pre-vote=true",)),
    "cost": Demo("Measure clients, batches and distance", speed.cost, proxy=True),
}
