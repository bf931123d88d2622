"""Choose the loads for a benchmark, and measure the values for its four plots."""

from __future__ import annotations

from collections.abc import Iterator
from itertools import permutations
from pathlib import Path
from typing import Final

from msgspec.structs import replace

from raftlab.lab.bench.generator import LoadGenerator
from raftlab.lab.bench.rows import LINEARIZABLE, PUT, SERIALIZABLE, Load, Row
from raftlab.lab.cluster import EtcdCluster
from raftlab.lab.proxy import LinkSetting

PLOTS: Final = {
    "nodes": (1, 3, 5, 7),
    "clients": (1, 10, 100, 1000),
    "distance": (0, 5, 20, 50),
    "batch": (1, 4, 16, 64),
}
"""These are the values on the x axis of each plot. A distance is the delay of one message in milliseconds."""
_PLOTTED: Final = Load(PUT, 1_000_000, conns=10, clients=10, target_leader=True)


def generator_for(cluster: EtcdCluster) -> LoadGenerator:
    """Wait until a cluster answers, and return its load generator."""
    cluster.wait_until_ready()
    return LoadGenerator([node.endpoint for node in cluster.nodes.values()])


def with_single_clients(load: Load) -> list[Load]:
    """Return the one-client loads that the prediction needs, and then `load`. If `load` only reads, so do they."""
    kinds = [SERIALIZABLE, LINEARIZABLE, *([PUT] if load.kind == PUT else [])]
    single = replace(load, total=min(load.total, 1000), conns=1, clients=1)
    return [*(replace(single, kind=kind) for kind in kinds if (kind, 1) != (load.kind, load.clients)), load]


def measure_plot(name: str, seconds: float, etcd: Path | None) -> Iterator[tuple[int, Row]]:
    """Yield each value of a plot with its result. Each value gets a new cluster, so that no old keys remain."""
    for value in PLOTS[name]:
        with EtcdCluster(value if name == "nodes" else 3, etcd=etcd, proxy=name == "distance") as cluster:
            yield value, measure_point(cluster, name, value, seconds)


def measure_point(cluster: EtcdCluster, name: str, value: int, seconds: float) -> Row:
    """Measure one point of the plot `name`, such as "clients" with the value 100."""
    generator = generator_for(cluster)
    if name == "distance":
        assert cluster.proxy
        cluster.proxy.set_links([LinkSetting(a, b, delay_us=1000 * value) for a, b in permutations(cluster.nodes, 2)])
    load = replace(_PLOTTED, **{name: value}) if name in ("clients", "batch") else _PLOTTED
    return generator.measure(load, seconds)
