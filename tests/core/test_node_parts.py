"""The parts of a node's state: configurations and disks."""

from __future__ import annotations

import pytest

from raftlab.core.node_parts import Config, Disk, Fsync


@pytest.mark.parametrize(
    "config",
    [
        Config(("n1",)),
        Config(("n1", "n2"), ("n1", "n3"), ("n4",), ("n3",), True),
        Config((), (), ("n1",)),
        Config(("auto",)),
        Config(("n1",), ("auto",), auto_leave=True),
    ],
)
def test_a_configuration_comes_back_from_its_entry(config: Config) -> None:
    assert Config.parse(config.text()) == config


def test_everybody_in_a_configuration_gets_entries_once_and_voters_come_first() -> None:
    assert Config(("n3", "n1"), ("n1", "n2"), ("n5",), ("n2", "n4")).members() == ("n3", "n1", "n2", "n5", "n4")


@pytest.mark.parametrize(
    ("from_index", "on_disk", "under_way"), [(9, 5, 8), (8, 5, 7), (6, 5, 5), (5, 4, 4), (1, 0, 0)]
)
def test_a_disk_holds_no_entry_that_the_log_has_dropped(from_index: int, on_disk: int, under_way: int) -> None:
    disk = Disk(3, "n1", 5, Fsync(100, 7, 8, 3, "n1"))

    assert disk.without(from_index) == Disk(3, "n1", on_disk, Fsync(100, 7, under_way, 3, "n1"))
    assert Disk(3, "n1", 5).without(from_index) == Disk(3, "n1", on_disk)
