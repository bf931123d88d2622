"""This package has short demonstrations on a real etcd, for `raftlab etcd demo` and the lessons.

A demonstration is a generator function that gets a cluster. After each step, it yields Markdown that says what etcd
did. The text must be true, so each step first checks its result.
"""

from __future__ import annotations

from collections.abc import Callable, Generator
from pathlib import Path
from typing import Final, NamedTuple

from raftlab.lab.cluster import EtcdCluster
from raftlab.lab.demos import faults, speed, starting, uses
from raftlab.language import tr


class Demo(NamedTuple):
    """A demonstration, and the cluster that it needs."""

    title: str
    steps: Callable[[EtcdCluster], Generator[str]]
    nodes: int = 3
    proxy: bool = False
    flags: tuple[str, ...] = ()

    def cluster(self, etcd: Path | None = None) -> EtcdCluster:
        """Return a new cluster for this demonstration. A `with` block starts the cluster."""
        return EtcdCluster(self.nodes, etcd=etcd, flags=self.flags, proxy=self.proxy)

    @property
    def shows_commit_index(self) -> bool:
        """Return False if readers would mistake the commit index for their number of writes, revisions or tokens."""
        return self.steps.__module__ not in (starting.__name__, uses.__name__)


DEMOS: Final = {
    "one-node": Demo(tr("Start one node with etcd.conf"), starting.one_node, 0),
    "static": Demo(tr("Start three nodes from a list"), starting.static, 0),
    "discovery": Demo(tr("Start three nodes with discovery"), starting.discovery, 0),
    "configuration": Demo(tr("Configuration: a watch misses no change"), uses.configuration),
    "services": Demo(tr("Service discovery: a service crashes"), uses.services),
    "election": Demo(tr("Leader election: programs choose a boss"), uses.election),
    "scheduling": Demo(tr("Scheduling: two schedulers want one pod"), uses.scheduling),
    "queue": Demo(tr("Queue: a worker crashes during its job"), uses.queue),
    "lock": Demo(tr("Lock: the owner pauses for too long"), uses.lock),
    "majority": Demo(tr("One node crashes, and then a second one"), faults.majority),
    "outage": Demo(tr("A node returns, without PreVote"), faults.outage, proxy=True, flags=("--pre-vote=false",)),
    "pre-vote": Demo(tr("A node returns, with PreVote"), faults.outage, proxy=True, flags=("--pre-vote=true",)),
    "cost": Demo(tr("Measure clients, batches and distance"), speed.cost, proxy=True),
}
