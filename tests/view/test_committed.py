"""Up to where a log is drawn as committed."""

from __future__ import annotations

import pytest

from raftlab.core import events as e
from raftlab.core.log import Entry
from raftlab.core.quorum import committed_index
from tests.runs import state_after
from tests.view.test_describe import cluster_of


def stored(node: str, *terms: int) -> e.Event:
    """A node stores entries of these terms, from index 1 on."""
    return e.EntriesAppended(1, node, None, None, tuple(Entry(at + 1, term) for at, term in enumerate(terms)))


def commits(node: str, index: int) -> e.Event:
    return e.CommitAdvanced(2, node, None, None, index)


def crashes(*nodes: str) -> list[e.Event]:
    return [e.NodeCrashed(3, node, None, None) for node in nodes]


@pytest.mark.parametrize(
    ("story", "index"),
    [
        ([stored("n1", 1, 1), commits("n1", 1)], 1),
        ([stored("n1", 1, 1), commits("n1", 1), *crashes("n1")], 1),
        ([stored("n1", 1, 1), stored("n2", 1, 1), commits("n2", 2), *crashes("n1")], 2),
        ([stored("n1", 1, 1), stored("n2", 1, 1), commits("n2", 2), *crashes("n1", "n2")], 2),
        ([stored("n1", 1, 1), stored("n2", 1, 2), commits("n2", 2), *crashes("n1")], 1),
        ([stored("n1", 1, 1), stored("n2", 1, 1), commits("n2", 2)], 0),
        ([stored("n1", 1), *crashes("n1")], 0),
    ],
    ids=[
        "a running node knows its commit index",
        "a crashed node's committed entries stay committed",
        "another node knows that the entries of a crashed one are committed",
        "entries stay committed when all nodes crash",
        "an entry of another term isn't the committed one",
        "a running node doesn't know yet what another one has committed",
        "no node has committed anything",
    ],
)
def test_an_entry_is_committed(story: list[e.Event], index: int) -> None:
    cluster = cluster_of(*story)
    assert committed_index(cluster, cluster.nodes["n1"]) == index


def test_a_node_that_a_log_never_mentioned_has_nothing_committed() -> None:
    cluster = state_after([*crashes("n1"), e.NodeObserved(4, "n2", None, None, commit=3)])
    assert committed_index(cluster, cluster.nodes["n1"]) == 0
