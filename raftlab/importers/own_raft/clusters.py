"""Split a recording in which several clusters run one after another.

A new cluster looks the same as an old cluster whose nodes have all lost their disks. So raftlab doesn't report a broken
rule for such a new start.
"""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

if TYPE_CHECKING:
    from raftlab.importers.own_raft.lines import FileLine, Line

    Process = tuple[str | int, float]
    """The fields `node` and `boot` of a process."""

_ENOUGH_NODES: Final = 3
"""So many empty nodes show a new cluster, even after a larger cluster."""


def split(lines: list[FileLine]) -> list[list[FileLine]]:
    """Return the lines of each cluster. A new cluster begins when all processes have ended, and nodes start empty."""
    starts: dict[Process, FileLine] = {}
    last_active: dict[Process, int] = {}  # the last line in which each process runs, and has a term
    for it in lines:
        process = it.line.node, it.line.boot
        starts.setdefault(process, it)
        if it.line.term and not it.line.down:
            last_active[process] = it.number
    first_lines = [it.line for it in starts.values()]
    clusters: list[list[FileLine]] = [[]]
    cluster_of: dict[Process, list[FileLine]] = {}
    nodes: set[str | int] = set()  # the nodes of the current cluster
    end = 0  # the last active line of the current cluster
    for place, (process, start) in enumerate(starts.items()):
        if 0 < end < start.number and _start_empty(first_lines[place : place + _ENOUGH_NODES], nodes):
            clusters.append([])
            nodes, end = set(), 0
        if start.line.term and start.line.node not in nodes:
            return [lines]  # This node has kept its state, so there is only one cluster.
        nodes.add(start.line.node)
        cluster_of[process] = clusters[-1]
        end = max(end, last_active.get(process, 0))
    if len(clusters) == 1:
        return [lines]
    for it in lines:
        cluster_of[it.line.node, it.line.boot].append(it)
    return clusters


def _start_empty(first_lines: list[Line], old_nodes: set[str | int]) -> bool:
    """Return whether the next processes are different nodes without saved state, and reuse a name of `old_nodes`."""
    needed = min(_ENOUGH_NODES, len(old_nodes))
    empty = {it.node for it in first_lines[:needed] if not it.term and not it.last}
    return needed > 1 and len(empty) == needed and not empty.isdisjoint(old_nodes)
