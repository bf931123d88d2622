"""Demonstrate how the number of clients, batches and distance change etcd's speed."""

from __future__ import annotations

from collections.abc import Generator

from raftlab.lab.bench.runs import PLOTS, measure_point
from raftlab.lab.bench.text import plot
from raftlab.lab.cluster import EtcdCluster
from raftlab.language import tr


def cost(cluster: EtcdCluster) -> Generator[str]:
    cluster.wait_until_ready()
    yield tr(
        "Three etcd nodes now run on your machine. Can 100 clients write 100 times as many keys per second "
        "as one client?"
    )
    for name, after in {
        "clients": tr("The last column shows how many puts share one fsync. Next, each request contains several puts."),
        "batch": tr("Next, the nodes are far from each other. If a message takes 20 ms, how long does a put take?"),
        "distance": tr("A put needs at least one round trip: **twice the delay**. See also `raftlab etcd bench`."),
    }.items():
        title, *lines = plot(name, [(value, measure_point(cluster, name, value, 0.5)) for value in PLOTS[name][:3]])
        yield "\n".join([title, "```", *lines, "```", after])
