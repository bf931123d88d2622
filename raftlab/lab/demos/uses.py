"""Demonstrate six ways in which programs use etcd. In each demonstration, a node or a program crashes or pauses."""

from __future__ import annotations

from collections.abc import Generator

from raftlab.lab.cluster import EtcdCluster, wait_for
from raftlab.lab.demos.client import LEASE_S, Client, crash_leader, expect, watch
from raftlab.language import tr


def configuration(cluster: EtcdCluster) -> Generator[str]:
    client, node = Client(cluster), cluster.wait_for_leader()
    seen = next(watch(node.endpoint, "color", client.put("color", "red")))
    yield tr(
        "A program watches the key `color` on {node}. The program gets the value `{value}`, with revision {revision}. "
        "A **revision** is the number of a change.",
        node=node.name,
        value=seen.value,
        revision=seen.revision,
    )
    cluster.kill(node.name)
    client.put("color", "green")
    client.put("color", "blue")
    yield tr(
        "{node} crashes, so the watch ends. A client writes `green` and `blue`. Does the program miss `green`?",
        node=node.name,
    )
    node = cluster.wait_for_leader()
    changes = watch(node.endpoint, "color", seen.revision + 1)
    expect(next(changes).value == "green" and any(it.value == "blue" for it in changes))
    yield tr(
        "No. The program starts a new watch on {node}, from revision {revision}. It gets `green`, and then "
        "`blue`. **With a revision, a new watch continues where the old one stopped.**",
        node=node.name,
        revision=seen.revision + 1,
    )


def services(cluster: EtcdCluster) -> Generator[str]:
    client = Client(cluster)
    with client.lease() as first:
        with client.lease() as second:
            client.put("web/1", "web1", first)
            client.put("web/2", "web2", second)
            yield tr(
                "web1 and web2 each write a key under `web/`, with a lease of {lease_s} s. Both services renew their "
                "leases.",
                lease_s=LEASE_S,
            )
            yield crash_leader(cluster)
            expect(client.values("web/") == ["web1", "web2"])
            yield tr(
                "A client reads `web/`, and still finds both services. Next, web2 crashes. Who deletes web2's key?"
            )
        wait_for(lambda: client.values("web/") == ["web1"])
        yield tr("The lease of web2 expires, so etcd deletes web2's key. **The client now finds only web1.**")


def election(cluster: EtcdCluster) -> Generator[str]:
    client = Client(cluster)
    with client.lease() as bob:
        with client.lease() as alice:
            expect(client.take("boss", "alice", alice) and not client.take("boss", "bob", bob))
            yield tr("The programs alice and bob try to create the key `boss`, each with a lease. alice succeeds.")
            yield crash_leader(cluster)
            expect(not client.take("boss", "bob", bob))
            yield tr("bob tries again, and fails: etcd's new leader also has `boss=alice`. Next, alice crashes.")
        wait_for(lambda: client.take("boss", "bob", bob))
        yield tr(
            "The lease of alice expires, so etcd deletes the key. Now bob creates it. **The key never had two "
            "owners at the same time.**"
        )


def scheduling(cluster: EtcdCluster) -> Generator[str]:
    client = Client(cluster)
    revision = client.put("pod", "waiting")
    yield tr(
        "etcd has `pod=waiting`, with revision {revision}. A **revision** is the number of a change. "
        "Two schedulers each choose a machine for this pod.",
        revision=revision,
    )
    expect(client.put_if("pod", revision, "pod", "machine1").value == "machine1")
    yield tr(
        "One scheduler sends a transaction: if `pod` still has revision {revision}, write `machine1`. The "
        "transaction succeeds.",
        revision=revision,
    )
    yield crash_leader(cluster)
    found = client.put_if("pod", revision, "pod", "machine2")
    expect(found.value == "machine1")
    yield tr(
        "The second scheduler tries the same with `machine2`. But `pod` now has revision {revision}, so "
        "etcd changes nothing. **The pod gets only one machine.**",
        revision=found.revision,
    )


def queue(cluster: EtcdCluster) -> Generator[str]:
    client = Client(cluster)
    for job in ("job1", "job2"):
        client.put(f"queue/{job}", job)

    def take_job(worker: str, lease: str) -> str | None:
        return next((job for job in client.values("queue/") if client.take(f"taken/{job}", worker, lease)), None)

    with client.lease() as bob:
        with client.lease() as alice:
            expect((take_job("alice", alice), take_job("bob", bob)) == ("job1", "job2"))
            yield tr("The queue has two jobs. alice reserves job1: she creates a key with a lease. So bob takes job2.")
            yield crash_leader(cluster)
            client.delete("queue/job2")
            expect(not take_job("bob", bob))
            yield tr("bob finishes job2 and deletes it. He finds no free job. Next, alice crashes. Is job1 lost?")
        expect(wait_for(lambda: take_job("bob", bob)) == "job1")
        yield tr("No. The lease of alice expires, and bob takes job1. **No job gets lost, but a job can start twice.**")


def lock(cluster: EtcdCluster) -> Generator[str]:
    client = Client(cluster)
    with client.lease() as alice:
        old = client.take("lock", "alice", alice)
        yield tr(
            "alice creates the key `lock`, with a lease. etcd numbers all changes of keys. "
            "Her change has the number {old}, and this is her **fencing token**. Next, she pauses.",
            old=old,
        )
    with client.lease() as bob:
        new = wait_for(lambda: client.take("lock", "bob", bob))
        expect(client.put_if("lock", new, "file", "bob").value == "bob")
        yield tr(
            "The lease of alice expires, so etcd deletes `lock`. This is a change, too. "
            "bob gets the lock with token {new}, and writes `file=bob`.",
            new=new,
        )
        expect(client.put_if("lock", old, "file", "alice").value == "bob")
        yield tr(
            "alice continues, and sends `file=alice` with token {old}. The token is old, so etcd keeps `file=bob`.",
            old=old,
        )
        client.put("file", "alice")
        yield tr(
            "alice tries again without the token, and etcd writes `file=alice`. **A lock alone doesn't stop her.**"
        )
