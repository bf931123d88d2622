"""Split a recording in which several clusters run one after another.

A new cluster looks the same as an old cluster whose nodes have all lost their disks. So raftlab doesn't report a broken
rule for such a new start.
"""

from __future__ import annotations

from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from raftlab.importers.own_raft.recording import Line

Lines = list[tuple["Line", str, int]]
"""A list of (line, file name, line number)."""


def split(lines: Lines) -> list[Lines]:
    """Return the lines of each cluster. A new cluster begins when all processes have ended, and nodes start empty."""
    starts: dict[tuple[str | int, float], tuple[Line, int]] = {}
    ends: dict[tuple[str | int, float], int] = {}
    for line, _, number in lines:
        process = line.node, line.boot
        if process not in starts:
            starts[process] = line, number
        if line.term and not line.down:
            ends[process] = number
    firsts = [line for line, _ in starts.values()]
    parts: list[Lines] = [[]]
    part_of, nodes, end = {}, set[object](), 0
    for at, (process, (line, number)) in enumerate(starts.items()):
        count = min(3, len(nodes))  # Look at 3 nodes at most: the next cluster can be smaller than this one.
        empty = {it.node for it in firsts[at : at + count] if not it.term and not it.last}
        if 0 < end < number and len(empty) == count > 1 and empty & nodes:
            parts.append([])
            nodes, end = set(), 0
        if line.term and line.node not in nodes:
            return [lines]  # This node has kept its state, so there is only one cluster.
        nodes.add(line.node)
        part_of[process], end = parts[-1], max(end, ends.get(process, 0))
    if len(parts) == 1:
        return [lines]
    for it in lines:
        part_of[it[0].node, it[0].boot].append(it)
    return parts


def is_numbered(lines: Lines) -> bool:
    """Return whether the field `n` numbers these lines 1, 2, 3 and so on, without a gap."""
    return sorted(it[0].n for it in lines) == list(range(1, len(lines) + 1))
