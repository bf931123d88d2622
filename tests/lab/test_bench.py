"""`raftlab etcd bench`. No test looks at how fast the real etcd was."""

from __future__ import annotations

import json
from collections.abc import Iterator
from pathlib import Path

import pytest
from click.testing import CliRunner, Result
from msgspec.structs import replace

from raftlab.cli.etcd import command
from raftlab.lab.bench import text
from raftlab.lab.bench.generator import LoadGenerator
from raftlab.lab.bench.prediction import Hardware, Times, fit, predict
from raftlab.lab.bench.rows import ARTICLE, LINEARIZABLE, PUT, SERIALIZABLE, Load, Row, Speed
from raftlab.lab.cluster import EtcdCluster
from raftlab.lab.endpoint import Endpoint, EtcdError, encode


@pytest.fixture(scope="module")
def node(etcd: Path) -> Iterator[Endpoint]:
    pytest.importorskip("grpc")
    with EtcdCluster(1, etcd=etcd, flags=["--max-request-bytes=10000"]) as cluster:
        cluster.wait_until_ready()
        yield cluster.nodes["n1"].endpoint


def bench(words: str, typed: str = "") -> Result:
    return CliRunner().invoke(command, ["bench", *words.split()], input=typed)


def store(node: Endpoint) -> tuple[int, list[dict[str, str]]]:
    found = node.call("/v3/kv/range", {"key": encode("\0"), "range_end": encode("\0")})
    return int(found["header"]["revision"]), found.get("kvs", [])


def test_littles_law_finds_the_two_rows_that_the_articles_clients_limited() -> None:
    assert [round(row.waiting) for row in ARTICLE if row.limited_by_generator] == [779, 409]
    assert [line.split()[6] for line in text.tables(ARTICLE) if line.endswith("*")] == ["141,578", "185,758"]


def test_the_fit_ignores_the_rows_with_many_clients() -> None:
    assert fit(ARTICLE) == fit([row for row in ARTICLE if row.load.clients == 1]) == Times(344, 197, 976)


@pytest.mark.parametrize(
    ("load", "shared", "per_second"),
    [
        (Load(SERIALIZABLE), True, 1000),
        (Load(LINEARIZABLE), True, 500),
        (Load(PUT), True, 250),
        (Load(PUT, conns=3, clients=90), True, 2000),
        (Load(PUT, conns=3, clients=90), False, 6000),
        (Load(PUT, conns=3, clients=90, target_leader=True), False, 2000),
    ],
)
def test_one_client_waits_for_raft_and_many_wait_for_cpus(load: Load, shared: bool, per_second: int) -> None:
    speed = predict(load, Times(1000, 500, 2000), Hardware(3, 2, shared))

    assert speed.per_second == pytest.approx(per_second, rel=0.05)


def test_a_plot_does_not_show_unknown_fsyncs_as_zero() -> None:
    points = [(4, Row(Load(PUT, batch=4), Speed(100, 2), requests_per_fsync=it)) for it in (None, 1.5)]

    assert [line.split()[-1] for line in text.plot("batch", points)[2:]] == ["?", "6.0"]


def test_a_plot_counts_every_put_of_a_batch() -> None:
    points = [(size, Row(Load(PUT, batch=size), Speed(100, 2))) for size in (1, 4)]

    assert [line.split()[1:3] for line in text.plot("batch", points)[2:]] == [["100", "█" * 3], ["400", "█" * 12]]


@pytest.mark.parametrize("words", ["--clients 5", "put foo", "plot --endpoints x", "--yes", "--nodes 5 --endpoints x"])
def test_an_option_without_effect_is_refused(words: str) -> None:
    assert bench(words).exit_code == 2


def test_the_generator_writes_exactly_what_the_load_says(node: Endpoint) -> None:
    load = Load(PUT, total=5, conns=2, clients=3, val_size=300, batch=2)

    row = LoadGenerator([node]).measure(load, 600)

    assert row.load == load
    assert row.rss_mb
    assert [node.get(f"{number:08}") for number in range(11)] == ["v" * 300] * 10 + [None]
    with pytest.raises(EtcdError, match="too large"):
        LoadGenerator([node]).measure(replace(load, val_size=20_000), 600)


@pytest.mark.parametrize(("words", "typed", "rows"), [("put", "n\n", 0), ("put", "", 0), ("range x", "y\n", 2)])
def test_reads_and_a_refused_benchmark_write_nothing(node: Endpoint, words: str, typed: str, rows: int) -> None:
    before = store(node)

    result = bench(f"--endpoints {node.url} --total 3 {words}", typed)

    assert store(node) == before
    assert result.stdout.count("%)") == rows


def test_the_benchmark_writes_what_it_says_and_deletes_only_that(node: Endpoint) -> None:
    node.put("raftlab-bench-of-somebody-else/1", "stays")
    revision, keys = store(node)

    result = bench(f"--endpoints {node.url} --yes --clients 4 put --total 10 --format json")

    assert "up to 22 keys" in result.stderr
    assert store(node) == (revision + 22 + 1, keys)
    assert [row["load"]["clients"] for row in json.loads(result.stdout)["rows"] if row["predicted"]] == [1, 1, 1, 4]
