"""Work out in which cluster each node is at each time. Log files can show several clusters, as after a restore.

A node stays in its cluster as long as it keeps its data. So we divide each node's life into stays. A new stay begins
when the node starts without data, with restored data, with another ID, or with `--force-new-cluster`. If a node
follows another node or votes for it, their stays belong to one cluster.
"""

from __future__ import annotations

from bisect import bisect_right
from itertools import combinations
from operator import attrgetter
from typing import TYPE_CHECKING

from msgspec import Struct

from raftlab.diagnose.windows import EVER, MOMENT, SLACK

if TYPE_CHECKING:
    from raftlab.diagnose.history import ClusterHistory
    from raftlab.diagnose.signs import Sign


class _Stay(Struct, eq=False):
    """A node keeps the same data during a stay. If the files show where this data comes from, `start` is that line."""

    node: str
    start: Sign | None = None
    id: str = ""


class SeenCluster(Struct, eq=False):
    """One of the clusters in the files. `roles` has each line in which one of its nodes begins to lead or to follow."""

    stays: list[_Stay]
    roles: list[Sign] = []

    @property
    def first_start(self) -> Sign | None:
        """Return the start with which this cluster begins, or None if a node's data can be older than the files."""
        starts = [it.start for it in self.stays if it.start]
        return min(starts, key=attrgetter("at_us")) if len(starts) == len(self.stays) else None

    @property
    def first_role(self) -> Sign:
        """Return the first line that names a leader of this cluster."""
        return min(self.roles, key=attrgetter("position"))

    @property
    def start_us(self) -> int:
        """Return when this cluster begins. If the files don't show that, the time is before all events."""
        return start.at_us if (start := self.first_start) else -EVER


class Clusters:
    """Knows the cluster of each etcd node at each time. For other systems, this class knows no cluster.

    Attributes:
        all: The files show a leader for each of these clusters. They are sorted by age, and then by size.
    """

    def __init__(self, history: ClusterHistory) -> None:
        self._history = history
        self._stays: dict[str, list[tuple[int, _Stay]]] = {}
        self._clusters: dict[_Stay, SeenCluster] = {}
        roles = [it for it in history.all("leads") + history.all("follows") if it.peer and history.is_etcd]
        for sign in (*roles, *history.all("voted"), *history.all("yes")) if roles else ():
            self._join(self._at(sign.node, sign.at_us), self._at(sign.peer, sign.at_us))
        for role in roles:
            self._at(role.node, role.at_us).roles.append(role)
        # The files can lack the lines that link two parts of one cluster. So only a proof keeps them apart.
        unproven = [it for it in self._with_leaders() if not (self._is_new(it) or self.begins_alone(it))]
        for one, other in combinations(unproven, 2):
            one, other = self._clusters[one.stays[0]], self._clusters[other.stays[0]]  # They can be joined by now.
            if not self._refuse_each_other(one, other):
                self._join(one, other)
        for cluster in self._with_leaders():
            cluster.roles.sort(key=attrgetter("position"))
        self.all = sorted(self._with_leaders(), key=lambda it: (it.start_us, -len(it.stays), -it.roles[-1].position))

    def of(self, node: str, at_us: int = EVER) -> SeenCluster | None:
        """Return the node's cluster at this time. Return None if the node never has a leader with its current data."""
        cluster = self._at(node, at_us)
        return cluster if cluster.roles else None

    def differ(self, one: Sign, other: Sign) -> bool:
        """Return whether the files prove that these two events happen in different clusters."""
        own, others = self.of(one.node, one.at_us), self.of(other.node, other.at_us)
        return bool(own and others and own is not others)

    def nodes_in(self, cluster: SeenCluster, at_us: int = EVER) -> list[str]:
        """Return the nodes with log files that are in this cluster at this time. They can be down."""
        return [it for it in self._history.files if self.of(it, at_us) is cluster]

    def begins_alone(self, cluster: SeenCluster) -> bool:
        """Return whether the first known leader of this cluster is its only voter."""
        first = cluster.first_role
        return self._history.voters(first.node, first.at_us) == [first.peer]

    def _is_new(self, cluster: SeenCluster) -> bool:
        """Return whether the files show the beginning of this cluster, with enough nodes for its first election."""
        first = cluster.first_role
        voters = self._history.voters(first.node, first.at_us)
        return bool(cluster.first_start) and 2 * len({it.node for it in cluster.stays}) > len(voters) > 0

    def _with_leaders(self) -> list[SeenCluster]:
        return [it for it in dict.fromkeys(self._clusters.values()) if it.roles]

    def _at(self, node: str, at_us: int) -> SeenCluster:
        stays = self._stays.get(node) or self._stays.setdefault(node, _stays_of(self._history, node))
        _, stay = stays[bisect_right(stays, at_us, key=lambda it: it[0]) - 1]
        return self._clusters.get(stay) or self._clusters.setdefault(stay, SeenCluster([stay]))

    def _join(self, one: SeenCluster, other: SeenCluster) -> None:
        if one is not other:
            one.stays += other.stays
            one.roles += other.roles
            self._clusters |= dict.fromkeys(other.stays, one)

    def _refuse_each_other(self, one: SeenCluster, other: SeenCluster) -> bool:
        """Return whether a node of one cluster logs that a node of the other cluster has another cluster ID."""
        refusals = self._history.all("other-cluster")
        return any({self._at(it.node, it.at_us), self._at(it.peer, it.at_us)} == {one, other} for it in refusals)


def _stays_of(history: ClusterHistory, node: str) -> list[tuple[int, _Stay]]:
    """Return the node's stays, each with the time at which it begins."""
    stay = _Stay(node)
    stays = [(-EVER, stay)]
    for start in history.all("started", node) if node else ():
        if start.has_no_data or start.restored:
            stay = _Stay(node, start)
        elif stay.id not in ("", start.id) or _follows_after_being_alone(history, start):
            stay = _Stay(node)
        stays.append((start.at_us, stay))
        if win := _first_win_alone(history, start):
            stays.append((win.at_us, stay := _Stay(node, start)))
        stay.id = start.id
    return stays


def _follows_after_being_alone(history: ClusterHistory, start: Sign) -> bool:
    """Return whether a cluster's only node restarts as a follower. Then it has other data, even with its old ID."""
    node, role = start.node, history.last_with_leader(start.node, start.at_us)
    last_list = history.last("voters", node, end_us=start.at_us - MOMENT)
    follows = history.first("follows", node, start.at_us)
    if not (role and role.name == "leads" and last_list and last_list.members == {node} and follows):
        return False
    return not any(history.first(it, node, start.at_us + 1, follows.at_us) for it in ("leads", "started"))


def _first_win_alone(history: ClusterHistory, start: Sign) -> Sign | None:
    """Return the win with which a node begins its own cluster, although this start uses its old data.

    With `--force-new-cluster`, the new stay begins only at this win: the node can first follow the old leader.
    If the node's file begins with this start, the file doesn't show how the node has become the only voter.
    """
    node, following = start.node, history.first("started", start.node, start.at_us + 1)
    win = history.first("leads", node, start.at_us, following.at_us if following else EVER)
    if not win or start.has_no_data or start.restored:
        return None
    is_forced = history.first("forced-new-cluster", node, start.at_us - SLACK, start.at_us + SLACK)
    is_first_run = not history.last_with_leader(node, start.at_us)
    return win if is_forced or (is_first_run and history.voters(node, win.at_us) == [node]) else None
