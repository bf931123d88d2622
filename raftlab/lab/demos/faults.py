"""Demonstrate two faults: a cluster loses its majority, and a node returns after a partition."""

from __future__ import annotations

from collections.abc import Generator
from contextlib import suppress

from raftlab.lab.cluster import EtcdCluster, EtcdNode, wait_for
from raftlab.lab.demos.client import Client, crash_leader, expect
from raftlab.lab.endpoint import EtcdError
from raftlab.language import tr


def majority(cluster: EtcdCluster) -> Generator[str]:
    client = Client(cluster)
    client.put("shop", "3")
    _wait_for_value(cluster, "3")
    yield tr(
        "Three etcd nodes now run on your machine. A client writes `shop=3`, and all three nodes get it. You can "
        "ignore the terms and indexes for now."
    )
    yield crash_leader(cluster)
    client.put("shop", "5")
    yield tr(
        "The client writes `shop=5`. This succeeds: 2 of 3 nodes are a majority. What happens after a second crash?"
    )
    leader, follower = _leader_and_follower(cluster)
    cluster.kill(follower.name)
    is_written = False
    with suppress(EtcdError):
        leader.endpoint.put("shop", "4", timeout_s=2)
        is_written = True
    expect(not is_written)
    yield tr(
        "{follower} crashes. The client sends `shop=4`, and stops waiting after 2 s. **Without a majority, etcd can't "
        "commit.** Unlike in the lesson, the lonely leader soon stops leading.",
        follower=follower.name,
    )
    for node in cluster.nodes.values():
        if not node.running:
            cluster.start(node.name)
    cluster.wait_until_ready()
    if client.values("shop") == ["4"]:
        yield tr(
            "The two crashed nodes restart. The client reads `shop=4`: the elected leader had this entry and "
            "committed it. **After a timeout, a request can still succeed.**"
        )
    else:
        yield tr(
            "The two crashed nodes restart. The client reads `shop=5`, so `shop=4` is lost this time. **After a "
            "timeout, a request can succeed or be lost.**"
        )
    client.put("shop", "6")
    _wait_for_value(cluster, "6")
    yield tr("The client writes `shop=6`, and all three nodes have the same value again.")


def outage(cluster: EtcdCluster) -> Generator[str]:
    client = Client(cluster)
    leader, follower = _leader_and_follower(cluster)
    yield tr(
        "{leader} leads term {term}. Next, raftlab cuts off {follower}. What happens to the term of {follower}?",
        leader=leader.name,
        term=_term(leader),
        follower=follower.name,
    )
    cluster.cut_off(follower.name)
    client.put("shop", "3")
    wait_for(lambda: "Candidate" in wait_for(follower.endpoint.status)["raftState"])
    yield tr(
        "{follower} hears from no leader, and tries to get votes. {follower} has already reached term {term}. Next, "
        "raftlab repairs the network. Does the leader step down?",
        follower=follower.name,
        term=_term(follower),
    )
    leader = cluster.wait_for_leader()
    term = _term(leader)
    is_ahead = _term(follower) > term
    cluster.cut_off(None)
    _wait_for_value(cluster, "3")
    new = cluster.wait_for_leader()
    expect(is_ahead == (_term(new) > term))
    if not is_ahead:
        yield tr(
            "No. {leader} still leads term {term}. **With PreVote, {follower} didn't raise its term.**",
            leader=leader.name,
            term=term,
            follower=follower.name,
        )
    else:
        yield tr(
            "Yes. **{leader} saw a higher term and stepped down.** Then {new} won an election.",
            leader=leader.name,
            new=new.name,
        )


def _leader_and_follower(cluster: EtcdCluster) -> tuple[EtcdNode, EtcdNode]:
    leader = cluster.wait_for_leader()
    return leader, next(node for node in cluster.nodes.values() if node.running and node is not leader)


def _term(node: EtcdNode) -> int:
    return int(wait_for(node.endpoint.status)["term"])


def _wait_for_value(cluster: EtcdCluster, value: str) -> None:
    wait_for(lambda: all(node.endpoint.get("shop", serializable=True) == value for node in cluster.nodes.values()))
