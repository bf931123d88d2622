"""One row of a benchmark, and the rows that the article measured."""

from __future__ import annotations

from typing import Final

from msgspec import Struct

PUT, LINEARIZABLE, SERIALIZABLE = "put", "linearizable", "serializable"


class Load(Struct, frozen=True):
    """What the clients do. Each client waits for its answer before it sends the next request.

    The names are the flags of etcd's `benchmark`. With `batch`, a request is a transaction of so many puts.
    Reads ask for `key`. Without one, the benchmark first writes a key for them.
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
    """Requests in a second, and the mean time from a request to its answer."""

    per_second: float
    latency_ms: float


class Row(Struct, frozen=True):
    """A result. `rss_mb` is the memory of the largest node. `generator_cpu` is 1 if the clients used a whole CPU."""

    load: Load
    measured: Speed
    rss_mb: float | None = None
    requests_per_fsync: float | None = None
    generator_cpu: float | None = None
    predicted: Speed | None = None

    @property
    def waiting(self) -> float:
        """The mean number of requests without an answer (Little's law)."""
        return self.measured.per_second * self.measured.latency_ms / 1000

    @property
    def limited_by_generator(self) -> bool:
        """Whether the clients were too slow to keep etcd busy."""
        clients = self.load.clients
        # A short run has few requests at its end. That says nothing about the clients.
        idle = self.waiting < 0.8 * clients and self.load.total >= 10 * clients
        return clients > 1 and (idle or (self.generator_cpu or 0) > 0.8)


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
