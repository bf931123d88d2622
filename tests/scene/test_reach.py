"""A node reaches another node only if messages get through in both directions."""

from __future__ import annotations

import pytest

from raftlab.core.model import LEADER, Cluster, Config, Link, Node
from raftlab.core.settings import LinkModel
from raftlab.scene.reach import is_voter, reached, sides

THREE = ("n1", "n2", "n3")
CUT = Link(LinkModel(), cut=True)
ALL_LOST = Link(LinkModel(loss_ppm=1_000_000))


def three_nodes(links: dict[str, dict[str, Link]]) -> Cluster:
    cluster = Cluster()
    cluster.nodes.update({name: Node.blank(name, Config(voters=THREE)) for name in THREE})
    cluster.links = links
    return cluster


@pytest.mark.parametrize(
    ("links", "expected"),
    [
        ({"n1": {"n2": CUT}}, ["n1", "n3"]),
        ({"n1": {"n2": ALL_LOST}}, ["n1", "n3"]),
        ({"n2": {"n1": ALL_LOST}}, ["n1", "n3"]),
        ({"n1": {"n2": Link(LinkModel(loss_ppm=999_999))}}, ["n1", "n2", "n3"]),
    ],
)
def test_a_link_that_loses_all_messages_is_broken(links: dict[str, dict[str, Link]], expected: list[str]) -> None:
    assert reached(three_nodes(links), "n1") == expected


def test_lost_messages_make_no_partition() -> None:
    cluster = three_nodes({})
    cluster.link_model = ALL_LOST.model

    assert reached(cluster, "n1") == ["n1"]
    assert sides(cluster) == [list(THREE)]


@pytest.mark.parametrize(
    ("newer", "links", "expected"),
    [
        ("n1", {}, False),
        ("n1", {"n1": {"n3": CUT}}, True),
        ("n3", {}, False),
    ],
)
def test_a_node_keeps_its_own_list_if_it_is_newer_or_if_the_node_is_cut_off(
    newer: str, links: dict[str, dict[str, Link]], expected: bool
) -> None:
    cluster = three_nodes(links)
    cluster.nodes["n1"].role = LEADER
    cluster.nodes[newer].config, cluster.nodes[newer].config_index = Config(voters=("n1", "n2")), 5

    assert is_voter(cluster, cluster.nodes["n3"]) is expected
