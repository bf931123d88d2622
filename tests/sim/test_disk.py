"""What a crash leaves on a disk."""

from __future__ import annotations

import pytest

from raftlab.core.chance import Chance
from raftlab.core.events import SnapshotTaken
from raftlab.core.model import Cluster, Config, Disk, Entry, Node, Parameters
from raftlab.sim.disk import crash, fsync_due_us


@pytest.mark.parametrize("seed", range(8))
def test_no_crash_takes_back_what_a_snapshot_holds(seed: int) -> None:
    """A follower may have applied, and put into a snapshot, what its own fsync hasn't reached yet."""
    cluster = Cluster()
    cluster.parameters = Parameters(disk_fsync_us=10)
    node = cluster.nodes["n1"] = Node.blank("n1", Config(("n1",)))
    node.current_term = 2
    node.log.extend(tuple(Entry(index, 2, "normal", "") for index in range(1, 12)))
    node.disk = Disk(1, None, 3)
    node.commit_index = node.last_applied = 10
    SnapshotTaken(1, "n1", None, None, 10, 2, node.config, 8, 2).evolve(cluster)

    crash(node, 2, 0, Chance(seed), 0).evolve(cluster)

    assert node.log.last_index >= 10
    assert node.current_term == 2


@pytest.mark.parametrize(("new_entries", "due_us"), [(1, 115), (4, 130)])
def test_an_fsync_takes_longer_with_more_entries(new_entries: int, due_us: int) -> None:
    cluster = Cluster()
    cluster.parameters = Parameters(disk_write_us=5, disk_fsync_us=10)
    node = Node.blank("n1", Config(("n1",)))
    node.disk = Disk()
    node.log.extend(tuple(Entry(index, 1) for index in range(1, new_entries + 1)))

    assert fsync_due_us(cluster, node, 100, Chance(1)) == due_us


@pytest.mark.parametrize("seed", range(8))
def test_a_crash_leaves_no_entry_from_a_term_that_is_not_on_disk(seed: int) -> None:
    cluster = Cluster()
    node = cluster.nodes["n1"] = Node.blank("n1", Config(("n1",)))
    node.current_term = 2
    node.log.extend(tuple(Entry(index, 1 if index < 4 else 2) for index in range(1, 9)))
    node.disk = Disk(1, None, 3)

    crash(node, 2, 0, Chance(seed), 0).evolve(cluster)

    assert (node.current_term, node.log.last_index) == (1, 3)


def test_a_crash_can_leave_entries_that_no_fsync_has_reached() -> None:
    left = set()
    for seed in range(40):
        cluster = Cluster()
        node = cluster.nodes["n1"] = Node.blank("n1", Config(("n1",)))
        node.current_term = 1
        node.log.extend(tuple(Entry(index, 1) for index in range(1, 6)))
        node.disk = Disk(1, None, 3)
        crash(node, 2, 0, Chance(seed), 0).evolve(cluster)
        left.add(node.log.last_index)

    assert left == {3, 4, 5}


@pytest.mark.parametrize(
    ("saved_term", "term", "left"),
    [(1, 2, (2, "n2")), (1, 3, (2, None)), (2, 2, (2, "n3")), (2, 3, (2, "n3")), (3, 4, (3, "n3"))],
)
def test_a_vote_is_left_only_in_the_term_that_the_snapshot_has_saved(
    saved_term: int, term: int, left: tuple[int, str | None]
) -> None:
    cluster = Cluster()
    node = cluster.nodes["n1"] = Node.blank("n1", Config(("n1",)))
    node.log.extend((Entry(1, 2),))
    node.commit_index = node.last_applied = 1
    SnapshotTaken(1, "n1", None, None, 1, 2, node.config, 1, 2).evolve(cluster)
    node.current_term, node.voted_for, node.disk = term, "n2", Disk(saved_term, "n3", 0)

    crash(node, 2, 0, Chance(1), 0).evolve(cluster)

    assert (node.current_term, node.voted_for) == left


@pytest.mark.parametrize(
    ("saved", "snapshot", "lose", "left"),
    [(6, 0, 1, 5), (4, 0, 1, 3), (4, 0, 3, 1), (4, 0, 5, 0), (7, 0, 1, 5), (2, 4, 1, 4), (5, 3, 1, 4), (5, 3, 3, 3)],
)
def test_a_torn_disk_loses_entries_from_the_last_saved_one(saved: int, snapshot: int, lose: int, left: int) -> None:
    cluster = Cluster()
    node = cluster.nodes["n1"] = Node.blank("n1", Config(("n1",)))
    node.log.extend(tuple(Entry(index, 1) for index in range(1, 7)))
    if snapshot:
        node.commit_index = node.last_applied = snapshot
        SnapshotTaken(1, "n1", None, None, snapshot, 1, node.config, snapshot, 1).evolve(cluster)
    node.current_term, node.disk = 1, Disk(1, None, saved)

    crash(node, 2, 0, Chance(1), lose).evolve(cluster)

    assert node.log.last_index == left


@pytest.mark.parametrize(("lose", "voters", "index"), [(1, ("n1", "n2"), 2), (2, ("n1",), 0), (3, ("n1",), 0)])
def test_a_node_forgets_a_configuration_only_with_its_entry(lose: int, voters: tuple[str, ...], index: int) -> None:
    cluster = Cluster()
    node = cluster.nodes["n1"] = Node.blank("n1", Config(("n1",)))
    node.log.extend((Entry(1, 1), Entry(2, 1, "config", "n1,n2"), Entry(3, 1)))
    node.current_term, node.config, node.config_index = 1, Config(("n1", "n2")), 2

    crash(node, 2, 0, Chance(1), lose).evolve(cluster)

    assert (node.config.voters, node.config_index) == (voters, index)
