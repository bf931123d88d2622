"""Add the details that only a lecture's pictures have: election timers, waiting people, and the term of each sale."""

from __future__ import annotations

from typing import TYPE_CHECKING

from msgspec.structs import replace

from raftlab.core.events import TimerFired
from raftlab.language import tr_as
from raftlab.scene.picture import Client
from raftlab.scene.reach import reached, runs
from raftlab.scene.story.words import is_person

if TYPE_CHECKING:
    from collections.abc import Collection

    from raftlab.core.model import Cluster
    from raftlab.scene.picture import Picture, Row
    from raftlab.trace import Timeline


def with_details(picture: Picture, cluster: Cluster, timed: Collection[str], first: Collection[str]) -> Picture:
    """Return the picture with the details. The nodes in `timed` show their timers, and those in `first` are bright."""
    rows = tuple(
        replace(row, timer=_time_left(cluster, row.name), runs_out_next=row.name in first) if row.name in timed else row
        for row in map(_with_all_terms, picture.rows)
    )
    if not any(row.log or row.last for row in rows):  # The room for the logs is free, so the times can go there.
        rows = tuple(replace(it, time_left=_in_ms(cluster, it.name)) if it.timer else it for it in rows)
    return replace(picture, rows=rows, waiting=_waiting(picture, cluster))


def next_to_time_out(timeline: Timeline, position: int) -> set[str]:
    """Return the nodes whose election timers run out next. Leave out a node whose timer restarts before that."""
    events = (timeline.event(it) for it in timeline.postings("TimerFired") if it > position)
    due_us = next((it.at_us for it in events if isinstance(it, TimerFired) and it.timer == "election"), None)
    timers = {name: node.timers.get("election") for name, node in timeline.state(position).nodes.items()}
    return {name for name, timer in timers.items() if timer and timer.due_us == due_us}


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


def _in_ms(cluster: Cluster, name: str) -> str:
    """Return the time on a node's running election timer, such as "40 ms"."""
    return f"{round((cluster.nodes[name].timers['election'].due_us - cluster.now_us) / 1000)} ms"


def _with_all_terms(row: Row) -> Row:
    """Return the row with a term number on each client's entry, even if the entry before it has the same term."""
    return replace(row, log=tuple(replace(it, starts_term=True) if it.command else it for it in row.log))


def _waiting(picture: Picture, cluster: Cluster) -> tuple[Client, ...]:
    """Return, for each leader, the first person who waits for a commit. The beat's own client comes first."""
    own, found = picture.client, list[Client]()
    for row in picture.rows:
        if row.role in ("leader", "old") and not (own and own.node == row.name):
            people = [name for name, _ in cluster.nodes[row.name].waiting.values() if is_person(name)]
            found += [Client(name, tr_as("client", "waits"), row.name) for name in people[:1]]
    return tuple(found)
