"""Add the details that only a lecture's pictures have: election timers, waiting people, and repeated requests."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from msgspec.structs import replace

from raftlab.language import tr_as
from raftlab.scene.picture import Client
from raftlab.scene.reach import reached, runs
from raftlab.scene.story.words import is_person

if TYPE_CHECKING:
    from collections.abc import Collection

    from raftlab.core.model import Cluster, Node
    from raftlab.scene.picture import Picture, Row

AGAIN: Final = tr_as("entry", "again")
"""An entry has this label if its log already has the same request. Otherwise one ticket would look like two."""


def with_details(picture: Picture, cluster: Cluster, timed: Collection[str]) -> Picture:
    """Return the picture with the details. The nodes in `timed` show their election timers."""
    rows = tuple(_with_repeats(row, cluster.nodes[row.name]) for row in picture.rows)
    rows = tuple(replace(row, timer=_time_left(cluster, row.name)) if row.name in timed else row for row in rows)
    return replace(picture, rows=rows, waiting=_waiting(picture, cluster))


def without_leader(cluster: Cluster) -> set[str]:
    """Return the nodes that no running leader reaches."""
    leaders = (it.name for it in cluster.leaders() if runs(cluster, it.name))
    return set(cluster.nodes) - {name for leader in leaders for name in reached(cluster, leader)}


def _time_left(cluster: Cluster, name: str) -> float:
    """Return the time on a node's election timer, as a part of the longest timeout. Return 0 if no timer runs."""
    timer = cluster.nodes[name].timers.get("election")
    if timer is None or not runs(cluster, name):
        return 0
    return min(1, max(0, timer.due_us - cluster.now_us) / cluster.parameters.election_timeout_max_us)


def _with_repeats(row: Row, node: Node) -> Row:
    """Return the row with the label `AGAIN` on each entry that repeats a request of a visible entry."""
    seen, log = set(), []
    for cell in row.log:
        entry = node.log.entry(cell.index)
        request = (entry.client, entry.sequence) if entry and entry.client and entry.term == cell.term else None
        log.append(replace(cell, text=AGAIN) if request and request in seen else cell)
        seen.add(request)
    return replace(row, log=tuple(log))


def _waiting(picture: Picture, cluster: Cluster) -> tuple[Client, ...]:
    """Return, for each leader, the first person who waits for a commit. The beat's own client comes first."""
    own, found = picture.client, list[Client]()
    for row in picture.rows:
        if row.role in ("leader", "old") and not (own and own.node == row.name):
            people = [name for name, _ in cluster.nodes[row.name].waiting.values() if is_person(name)]
            found += [Client(name, tr_as("client", "waits"), row.name) for name in people[:1]]
    return tuple(found)
