"""What the state of a cluster says about itself."""

from __future__ import annotations

import pytest

from raftlab.core.commands import Crash, Heal
from raftlab.core.log import UNKNOWN
from raftlab.core.model import (
    CRASHED,
    LEADER,
    PAUSED,
    REMOVED,
    UP,
    Cluster,
    Config,
    Disk,
    DiskModel,
    Entry,
    Link,
    LinkModel,
    Log,
    Node,
    Parameters,
    Scheduled,
)
from raftlab.core.scenario import Scenario
from tests.core.full_cluster import full


def test_of_several_leaders_the_one_of_the_highest_term_comes_first() -> None:
    cluster = Cluster()
    for name, term in (("n1", 2), ("n2", UNKNOWN), ("n3", 5)):
        node = cluster.nodes[name] = Node.blank(name, Config())
        node.role, node.current_term = LEADER, term

    assert [node.name for node in cluster.leaders()] == ["n3", "n1", "n2"]
    assert cluster.leader() is cluster.nodes["n3"]


def test_a_cluster_gets_its_script_in_the_order_of_the_times() -> None:
    scenario = Scenario(script=(Scheduled(2_000, Heal()), Scheduled(1_000, Crash("n1"))))

    assert [it.at_us for it in scenario.created().script] == [1_000, 2_000]


def test_only_nodes_that_run_lead() -> None:
    cluster = Cluster()
    for name, status in (("n1", CRASHED), ("n2", PAUSED), ("n3", REMOVED), ("n4", UP)):
        node = cluster.nodes[name] = Node.blank(name, Config())
        node.role, node.status = LEADER, status

    cluster.nodes["n5"] = Node.blank("n5", Config())  # it follows

    assert [node.name for node in cluster.leaders()] == ["n2", "n4"]
    assert Cluster().leader() is None


def test_a_link_that_nobody_described_is_like_the_others() -> None:
    cluster = Cluster()
    cluster.link_model, cluster.links = LinkModel(7), {"n1": {"n2": Link(LinkModel(9), True)}}

    assert [cluster.link(*ends).model.latency_us for ends in (("n1", "n2"), ("n2", "n1"), ("n1", "n3"))] == [9, 7, 7]
    assert [cluster.is_cut(*ends) for ends in (("n1", "n2"), ("n2", "n1"))] == [True, False]


@pytest.mark.parametrize(
    ("parameters", "own", "model"),
    [
        (Parameters(), None, None),
        (Parameters(disk_write_us=1), None, DiskModel(1, 0, 0)),
        (Parameters(disk_fsync_us=2), None, DiskModel(0, 2, 0)),
        (Parameters(disk_fsync_jitter_us=3), None, DiskModel(0, 0, 3)),
        (Parameters(disk_fsync_us=2), DiskModel(9), DiskModel(9)),
        (Parameters(), DiskModel(), DiskModel()),
    ],
)
def test_a_disk_is_like_the_others_unless_it_has_its_own_speed(
    parameters: Parameters, own: DiskModel | None, model: DiskModel | None
) -> None:
    cluster, node = Cluster(), Node.blank("n1", Config())
    cluster.parameters, node.disk_model = parameters, own
    node.current_term, node.voted_for, node.log = 3, "n2", Log([Entry(1, 3), Entry(2, 3)])

    cluster.add_disk_if_slow(node)

    assert cluster.disk_model(node) == model
    assert node.disk == (None if model is None else Disk(3, "n2", 2))
    assert node.durable_index == 2


def test_a_node_that_only_has_a_name_is_unknown_in_everything_else() -> None:
    node = Cluster().nodes["n7"]

    known = {"name": "n7", "votes": {}, "progress": {}, "timers": {}, "waiting": {}, "crashes": 0, "snapshot": None}
    assert {name: getattr(node, name) for name in known} == known
    told = (node.status, node.role, node.current_term, node.voted_for, node.leader, node.config, node.first_config)
    assert {*told, node.commit_index, node.last_applied, node.log.last_index, node.log.last_term} == {UNKNOWN}


def test_clusters_that_differ_in_one_thing_are_not_equal() -> None:
    for name in ("seed", "now_us", "position", "script_done"):
        other = full()
        setattr(other, name, 99)
        assert other != full(), name
    other = full()
    other.nodes["n2"].voted_for = "n1"
    assert other != full()
    assert full() == full()


def test_a_node_with_a_disk_counts_only_what_is_on_it() -> None:
    assert (full().nodes["n1"].durable_index, full().nodes["n1"].log.last_index) == (4, 5)


def test_a_clock_counts_from_the_moment_when_its_speed_changed() -> None:
    node = Node.blank("n1", Config())
    node.clock_us, node.clock_set_us, node.clock_rate_ppm = 500, 1_000, 1_500_000

    assert [node.clock(now_us) for now_us in (1_000, 1_001, 3_000)] == [500, 501, 3_500]


def test_before_the_first_event_there_is_nothing() -> None:
    assert {name: getattr(Cluster.empty(), name) for name in Cluster.__slots__} == {
        "now_us": 0, "position": 0, "seed": 0, "off": (), "parameters": Parameters(), "script": (), "script_done": 0,
        "nodes": {}, "links": {}, "link_model": LinkModel(), "flights": {}, "clients": {},
    }  # fmt: skip
