"""Format the results of a benchmark as text tables and bar charts."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from typing import Final

from raftlab.core.widths import cells
from raftlab.lab.bench.rows import LINEARIZABLE, PUT, SERIALIZABLE, Row
from raftlab.language import tr, tr_as

_PLOTS: Final = {
    "nodes": (tr("Cluster size: 10 clients write. All nodes share this machine."), tr("nodes")),
    "clients": (tr("Clients: the cluster has 3 nodes. All clients write to the leader."), tr("clients")),
    "distance": (tr("Distance: 10 clients write. Each row has a different delay between the 3 nodes."), "ms"),
    "batch": (
        tr("Batches: 10 clients write to 3 nodes. Each row has a different number of puts per request."),
        tr("puts"),
    ),
}
_READS: Final = {LINEARIZABLE: tr_as("read", "linearizable"), SERIALIZABLE: tr_as("read", "serializable")}
_BAR: Final = 12


def columns(table: Sequence[Sequence[str]]) -> list[str]:
    """Return the lines of a table with right-aligned columns."""
    widths = [max(map(cells, column)) for column in zip(*table, strict=True)]
    return [
        "  ".join(" " * (width - cells(it)) + it for it, width in zip(row, widths, strict=True)).rstrip()
        for row in table
    ]


def tables(rows: Sequence[Row]) -> Iterator[str]:
    """Yield the lines of a table for puts and a table for reads. Each prediction is below its measurement."""
    sizes = (tr_as("etcd", "key"), tr("value"), tr("conns"), tr("clients"))
    if puts := [line for row in rows if row.load.kind == PUT for line in _cells(row)]:
        head = (tr_as("how many", "keys"), *sizes, tr("target"), tr("writes/s"), tr("latency"), "RSS", "")
        yield from (*columns([head, *puts]), "")
    if reads := [line for row in rows if row.load.kind != PUT for line in _cells(row)]:
        head = (tr("requests"), *sizes, tr("consistency"), tr("reads/s"), tr("latency"), "", "")
        yield from (*columns([head, *reads]), "")
    yield tr("Sizes are in bytes. The latency is an average. RSS is the memory that a node uses.")
    yield tr("The simulation bases its predictions only on the measurements with 1 client.")
    yield tr("A percentage says how much faster (+) or slower (-) the simulation is than etcd.")
    limited = [row for row in rows if row.limited_by_generator]
    if limited:
        yield tr("* In this row, the clients sent the requests too slowly. etcd itself can be faster.")
    for row in limited:
        rate, latency = row.measured.per_second, row.measured.latency_ms
        if row.is_generator_busy:
            text = tr("At {rate:,.0f} requests/s, raftlab's clients used {generator_cpu:.0%} of one CPU.")
            yield "  " + text.format(rate=rate, generator_cpu=row.generator_cpu)
        else:
            text = tr(
                "On average, only {waiting:,.0f} of {clients:,} clients waited for etcd: {rate:,.0f}/s × "
                "{latency:.1f} ms."
            )
            yield "  " + text.format(rate=rate, latency=latency, waiting=row.waiting, clients=row.load.clients)


def _cells(row: Row) -> Iterator[list[str]]:
    load, measured, predicted = row.load, row.measured, row.predicted
    key_size, value_size = (len(load.key.encode()), "?") if load.key else (load.key_size, load.val_size)
    yield [
        f"{load.total:,}",
        *map(str, (key_size, value_size, load.conns, load.clients)),
        _READS.get(load.kind) or (tr("leader") if load.target_leader or load.conns == 1 else tr("all nodes")),
        f"{measured.per_second:,.0f}",
        f"{measured.latency_ms:.1f} ms",
        f"{row.rss_mb:.0f} MB" if row.rss_mb and load.kind == PUT else "",
        "*" if row.limited_by_generator else "",
    ]
    if predicted:
        error = f"({predicted.per_second / measured.per_second - 1:+z.0%})"
        yield [*[""] * 5, tr("simulation"), f"{predicted.per_second:,.0f}", f"{predicted.latency_ms:.1f} ms", error, ""]


def plot(name: str, points: Sequence[tuple[int, Row]]) -> list[str]:
    """Return the lines of a bar chart. Each point has one bar for puts per second, and one for latency."""
    title, unit = _PLOTS[name]
    rates = [row.measured.per_second * row.load.batch for _, row in points]
    slowest_ms = max(row.measured.latency_ms for _, row in points)
    table = [[unit, tr("puts/s"), "", tr("latency"), "", tr("puts/fsync")]]
    for (value, row), rate in zip(points, rates, strict=True):
        latency = row.measured.latency_ms
        bars = [f"{rate:,.0f}", _bar(rate / max(rates)), f"{latency:.1f} ms", _bar(latency / slowest_ms)]
        per_fsync = "?" if row.requests_per_fsync is None else f"{row.requests_per_fsync * row.load.batch:.1f}"
        table.append([f"{value:,}", *bars, per_fsync])
    return [title, *columns(table)]


def _bar(part: float) -> str:
    return ("█" * max(1, round(part * _BAR))).ljust(_BAR)
