"""Decide the order of the rows in a picture, and where the partition lines run between them."""

from __future__ import annotations

from itertools import groupby, pairwise, permutations
from typing import TYPE_CHECKING, Final

from raftlab.core.commands import Partition
from raftlab.core.events import CommandGiven
from raftlab.scene.reach import runs, sides

if TYPE_CHECKING:
    from collections.abc import Sequence

    from raftlab.core.model import Cluster
    from raftlab.trace import Timeline

Sides = list[list[str]]
"""The nodes on each side of one partition."""
_MOST_SORTED: Final = 7
"""`side_by_side` tries every order. More nodes than this have too many orders."""


def partitions_in(timeline: Timeline, *, forgets_repaired: bool) -> dict[int, Sides]:
    """Return the position and the sides of each partition that a command makes.

    With `forgets_repaired`, a partition of a whole network replaces all earlier partitions.
    """
    found: dict[int, Sides] = {}
    for position in timeline.postings("CommandGiven"):
        event = timeline.event(position)
        if isinstance(event, CommandGiven) and isinstance(event.command, Partition):
            if forgets_repaired and found and len(sides(timeline.state(position - 1))) == 1:
                found.clear()
            found[position] = sides(timeline.state(timeline.index_at(event.at_us)))
    return found


def side_by_side(names: list[str], partitions: Sequence[Sides]) -> list[str]:
    """Sort the nodes so that the nodes on the same side of a partition are neighbours.

    If no order suits all partitions, prefer the newest partition. With more than 7 nodes, don't sort at all.
    """
    if not partitions or len(names) > _MOST_SORTED:
        return names

    def cost(order: Sequence[str]) -> tuple[int, int, list[int]]:
        """Count the lines of the newest partition, then of all partitions. Of equal orders, prefer the given one."""
        lines = [
            sum(any((one in side) != (other in side) for side in partition) for one, other in pairwise(order))
            for partition in partitions
        ]
        return lines[-1], sum(lines), [names.index(name) for name in order]

    return list(min(permutations(names), key=cost))


def order_in(cluster: Cluster, usual: Sequence[str]) -> list[str]:
    """Return the present nodes in the `usual` order. Sort them by side if a line would separate connected nodes."""
    side_of = _side_numbers(cluster)
    present = [name for name in usual if name in side_of]
    blocks = [side for side, _ in groupby(side_of[name] for name in present if runs(cluster, name))]
    if len(blocks) == len(set(blocks)):
        return present
    side_of_row = [side_of[name] for name in present]
    return sorted(present, key=lambda name: side_of_row.index(side_of[name]))


def partition_lines(cluster: Cluster, usual: Sequence[str]) -> tuple[int, ...]:
    """Return the numbers of the rows that get a partition line above them.

    A single crashed node between other rows gets no lines, because they would separate connected nodes.
    """
    side_of, names = _side_numbers(cluster), order_in(cluster, usual)
    side = [side_of[name] for name in names]
    large_or_outer = {it for it in side if side.count(it) > 1 or it in (side[0], side[-1])}
    down_sides = large_or_outer - {side_of[name] for name in names if runs(cluster, name)}
    counted = (row for row, name in enumerate(names) if runs(cluster, name) or side[row] in down_sides)
    return tuple(side.index(side[below], above) for above, below in pairwise(counted) if side[above] != side[below])


def _side_numbers(cluster: Cluster) -> dict[str, int]:
    return {name: number for number, side in enumerate(sides(cluster)) for name in side}
