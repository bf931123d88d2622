"""Define the load and the result of a benchmark. `ARTICLE` has the published results of etcd 3.2."""

from __future__ import annotations

from typing import Final

from msgspec import Struct

PUT, LINEARIZABLE, SERIALIZABLE = "put", "linearizable", "serializable"


class Load(Struct, frozen=True):
    """The requests that a benchmark sends. Each client waits for its answer before it sends the next request.

    Most fields are named after the flags of etcd's tool `benchmark`. If `batch` is above 1, each request is a
    transaction with that many puts. Reads ask for `key`. If `key` is empty, the benchmark first writes a key to read.
    """

    kind: str
    total: int = 10_000
    conns: int = 1
    clients: int = 1
    target_leader: bool = False
    key_size: int = 8
    val_size: int = 256
    sequential_keys: bool = True
    batch: int = 1
    key: str = ""


class Speed(Struct, frozen=True):
    """The number of requests per second, and the mean time from a request to its answer."""

    per_second: float
    latency_ms: float


class Row(Struct, frozen=True):
    """The result of one measurement.

    `rss_mb` is the highest memory use among the nodes. `generator_cpu` is 1 if the clients used one whole CPU.
    """

    load: Load
    measured: Speed
    rss_mb: float | None = None
    requests_per_fsync: float | None = None
    generator_cpu: float | None = None
    predicted: Speed | None = None

    @property
    def waiting(self) -> float:
        """Return how many requests were waiting for an answer, on average (Little's law)."""
        return self.measured.per_second * self.measured.latency_ms / 1000

    @property
    def limited_by_generator(self) -> bool:
        """Return whether the clients were too slow to keep etcd busy."""
        clients = self.load.clients
        # Near the end, clients have nothing to send. In a short run, this makes `waiting` too low, so ignore it.
        is_idle = self.waiting < 0.8 * clients and self.load.total >= 10 * clients
        return clients > 1 and (is_idle or self.is_generator_busy)

    @property
    def is_generator_busy(self) -> bool:
        return (self.generator_cpu or 0) > 0.8


ARTICLE: Final = (
    Row(Load(PUT, target_leader=True), Speed(583, 1.6), 48),
    Row(Load(PUT, 100_000, 100, 1000, target_leader=True), Speed(44_341, 22), 124),
    Row(Load(PUT, 100_000, 100, 1000), Speed(50_104, 20), 126),
    Row(Load(LINEARIZABLE), Speed(1_353, 0.7)),
    Row(Load(SERIALIZABLE), Speed(2_909, 0.3)),
    Row(Load(LINEARIZABLE, 100_000, 100, 1000), Speed(141_578, 5.5)),
    Row(Load(SERIALIZABLE, 100_000, 100, 1000), Speed(185_758, 2.2)),
)
ARTICLE_CPUS: Final = 8
