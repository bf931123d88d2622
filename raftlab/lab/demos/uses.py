"""The six uses of etcd. In each one, something crashes or pauses."""

from __future__ import annotations

from collections.abc import Generator

from raftlab.lab.cluster import EtcdCluster, wait_for
from raftlab.lab.demos.client import LEASE_S, Client, crash_leader, expect, watch


def configuration(cluster: EtcdCluster) -> Generator[str]:
    client, node = Client(cluster), cluster.wait_for_leader()
    seen = next(watch(node.endpoint, "colour", client.put("colour", "red")))
    yield f"A program watches `colour` on {node.name}. It gets `{seen.value}`, with revision {seen.revision}."
    cluster.kill(node.name)
    client.put("colour", "green")
    client.put("colour", "blue")
    yield f"{node.name} crashes, so the watch ends. A client writes `green` and `blue`. Does the program miss `green`?"
    node = cluster.wait_for_leader()
    changes = watch(node.endpoint, "colour", seen.revision + 1)
    expect(next(changes).value == "green" and any(it.value == "blue" for it in changes))
    yield (
        f"No. The program watches again on {node.name}, from revision {seen.revision + 1}. "
        "It gets `green`, and then `blue`. **With the revision, a watch continues where it stopped.**"
    )


def services(cluster: EtcdCluster) -> Generator[str]:
    client = Client(cluster)
    with client.lease() as first:
        with client.lease() as second:
            client.put("web/1", "web1", first)
            client.put("web/2", "web2", second)
            yield f"web1 and web2 each write a key under `web/`, with a lease of {LEASE_S} s. Both renew their leases."
            yield crash_leader(cluster)
            expect(client.values("web/") == ["web1", "web2"])
            yield "A client reads `web/`, and still finds both services. Next, web2 crashes. Who deletes its key?"
        wait_for(lambda: client.values("web/") == ["web1"])
        yield "The lease of web2 runs out, so etcd deletes the key. **The client now finds only web1.**"


def election(cluster: EtcdCluster) -> Generator[str]:
    client = Client(cluster)
    with client.lease() as bob:
        with client.lease() as alice:
            expect(client.take("boss", "alice", alice) and not client.take("boss", "bob", bob))
            yield "The programs alice and bob try to create the key `boss`, each with a lease. alice is first."
            yield crash_leader(cluster)
            expect(not client.take("boss", "bob", bob))
            yield "bob tries again. But etcd's new leader also knows that `boss` is `alice`. Next, alice crashes."
        wait_for(lambda: client.take("boss", "bob", bob))
        yield "The lease of alice runs out, and bob creates the key. **The key never had two owners at once.**"


def scheduling(cluster: EtcdCluster) -> Generator[str]:
    client = Client(cluster)
    revision = client.put("pod", "waiting")
    yield f"The key `pod` is `waiting`, with revision {revision}. Two schedulers each choose a machine for this pod."
    expect(client.put_if("pod", revision, "pod", "machine1").value == "machine1")
    yield f"One of them sends a transaction: if `pod` still has revision {revision}, write `machine1`. etcd writes it."
    yield crash_leader(cluster)
    found = client.put_if("pod", revision, "pod", "machine2")
    expect(found.value == "machine1")
    yield (
        f"The second scheduler tries the same with `machine2`. But `pod` now has revision {found.revision}, "
        "so etcd changes nothing. **The pod gets only one machine.**"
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
            yield "The queue has two jobs. alice marks job1 with a key that has her lease. So bob takes job2."
            yield crash_leader(cluster)
            client.delete("queue/job2")
            expect(not take_job("bob", bob))
            yield "bob finishes job2 and deletes it. He finds no free job. Next, alice crashes. Is job1 lost?"
        expect(wait_for(lambda: take_job("bob", bob)) == "job1")
        yield "No. The lease of alice runs out, and bob takes job1. **No job gets lost, but a job can start twice.**"


def lock(cluster: EtcdCluster) -> Generator[str]:
    client = Client(cluster)
    with client.lease() as alice:
        old = client.take("lock", "alice", alice)
        yield f"alice creates `lock`, with a lease. Its revision {old} is her **fencing token**. Next, she pauses."
    with client.lease() as bob:
        new = wait_for(lambda: client.take("lock", "bob", bob))
        expect(client.put_if("lock", new, "file", "bob").value == "bob")
        yield f"The lease of alice runs out. bob gets the lock with token {new}, and writes `file=bob`."
        expect(client.put_if("lock", old, "file", "alice").value == "bob")
        yield f"alice continues, and sends `file=alice` with token {old}. The token is old, so `file` stays `bob`."
        client.put("file", "alice")
        yield "alice tries again without the token, and etcd writes `file=alice`. **A lock alone doesn't stop her.**"
