"""The results of a benchmark as tables and plots of text."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from typing import Final

from raftlab.lab.bench.rows import PUT, Row

_PLOTS: Final = {
    "nodes": ("Cluster size: 10 clients write. All nodes share this machine.", "nodes"),
    "clients": ("Clients: all write to the leader of 3 nodes.", "clients"),
    "distance": ("Distance: 10 clients write. Each message between the 3 nodes has this delay.", "ms"),
    "batch": ("Batches: 10 clients write to 3 nodes. Each request contains this many puts.", "puts"),
}
_BAR: Final = 12


def columns(table: Sequence[Sequence[str]]) -> list[str]:
    """Return the lines of a table whose cells end below each other."""
    widths = [max(map(len, column)) for column in zip(*table, strict=True)]
    return ["  ".join(map(str.rjust, row, widths)).rstrip() for row in table]


def tables(rows: Sequence[Row]) -> Iterator[str]:
    """Yield the tables for puts and reads, with the article's columns. Each prediction is below its row."""
    sizes = ("key", "value", "conns", "clients")
    for writes, head in (
        (True, ("keys", *sizes, "target", "writes/s", "latency", "RSS", "")),
        (False, ("requests", *sizes, "consistency", "reads/s", "latency", "", "")),
    ):
        if body := [cells for row in rows if (row.load.kind == PUT) == writes for cells in _cells(row)]:
            yield from (*columns([head, *body]), "")
    yield "Sizes are in bytes. The latency is a mean. RSS is the memory of a node."
    yield "The simulation gets its times only from the rows with 1 client."
    limited = [row for row in rows if row.limited_by_generator]
    if limited:
        yield "* The load generator limited this row. etcd itself can be faster."
    for row in limited:
        rate, latency = row.measured.per_second, row.measured.latency_ms
        if (row.generator_cpu or 0) > 0.8:
            yield f"  At {rate:,.0f}/s, the load generator used {row.generator_cpu:.0%} of one CPU."
        else:
            waiting, clients = row.waiting, row.load.clients
            yield f"  Little's law: {rate:,.0f}/s × {latency:.1f} ms = {waiting:,.0f} of {clients:,} clients waited."


def _cells(row: Row) -> Iterator[list[str]]:
    load, measured, predicted = row.load, row.measured, row.predicted
    key_size, value_size = (len(load.key.encode()), "?") if load.key else (load.key_size, load.val_size)
    yield [
        f"{load.total:,}",
        *map(str, (key_size, value_size, load.conns, load.clients)),
        load.kind if load.kind != PUT else "leader" if load.target_leader or load.conns == 1 else "all nodes",
        f"{measured.per_second:,.0f}",
        f"{measured.latency_ms:.1f} ms",
        f"{row.rss_mb:.0f} MB" if row.rss_mb and load.kind == PUT else "",
        "*" * row.limited_by_generator,
    ]
    if predicted:
        error = f"({predicted.per_second / measured.per_second - 1:+z.0%})"
        yield [*[""] * 5, "simulation", f"{predicted.per_second:,.0f}", f"{predicted.latency_ms:.1f} ms", error, ""]


def plot(name: str, points: Sequence[tuple[int, Row]]) -> list[str]:
    """Return a title, and two bars for each value: puts in a second, and latency."""
    title, unit = _PLOTS[name]
    rates = [row.measured.per_second * row.load.batch for _, row in points]
    slowest_ms = max(row.measured.latency_ms for _, row in points)
    table = [[unit, "puts/s", "", "latency", "", "puts/fsync"]]
    for (value, row), rate in zip(points, rates, strict=True):
        latency = row.measured.latency_ms
        bars = [f"{rate:,.0f}", _bar(rate / max(rates)), f"{latency:.1f} ms", _bar(latency / slowest_ms)]
        table.append([f"{value:,}", *bars, f"{(row.requests_per_fsync or 0) * row.load.batch:.1f}"])
    return [title, *columns(table)]


def _bar(part: float) -> str:
    return ("█" * max(1, round(part * _BAR))).ljust(_BAR)
