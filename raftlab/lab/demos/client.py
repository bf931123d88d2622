"""The demonstrations use this small etcd client. It supports watches, leases and transactions."""

from __future__ import annotations

import json
import threading
from base64 import b64decode
from collections.abc import Iterator
from contextlib import closing, contextmanager, suppress
from http.client import HTTPConnection, HTTPException
from typing import Any, Final, NamedTuple
from urllib.parse import urlsplit

from raftlab.lab.cluster import EtcdCluster, wait_for
from raftlab.lab.endpoint import Endpoint, EtcdError, encode
from raftlab.language import tr

LEASE_S: Final = 3


class Version(NamedTuple):
    """A value of a key, and the revision that wrote it."""

    value: str
    revision: int


def _version(found: dict[str, str]) -> Version:
    return Version(b64decode(found["value"]).decode(), int(found["mod_revision"]))


def expect(is_true: object) -> None:
    """Raise EtcdError if `is_true` is false. This stops a demonstration before it says something wrong."""
    if not is_true:
        raise EtcdError(tr("etcd gave an unexpected answer. This can happen on a very busy machine. Try again."))


class Client:
    """Sends each request to the leader, and repeats it until an answer comes."""

    def __init__(self, cluster: EtcdCluster) -> None:
        self._cluster = cluster
        cluster.wait_until_ready()

    def _call(self, path: str, **body: Any) -> dict[str, Any]:
        return wait_for(lambda: self._cluster.wait_for_leader().endpoint.call(f"/v3/{path}", body))

    def put(self, key: str, value: str, lease: str = "0") -> int:
        """Write a key, and return the new revision."""
        return int(self._call("kv/put", key=encode(key), value=encode(value), lease=lease)["header"]["revision"])

    def values(self, prefix: str) -> list[str]:
        """Return the values of all keys with this prefix, in the order of the keys."""
        found = self._call("kv/range", key=encode(prefix), range_end=encode(prefix + "~"))
        return [_version(it).value for it in found.get("kvs", ())]

    def delete(self, key: str) -> None:
        self._call("kv/deleterange", key=encode(key))

    def put_if(self, guard: str, revision: int, key: str, value: str, lease: str = "0") -> Version:
        """Write `key` only if the key `guard` was last changed at `revision`. Return the version of `key` afterwards.

        With `revision` 0, `guard` must not exist.
        """
        read = {"request_range": {"key": encode(key)}}
        answer = self._call(
            "kv/txn",
            compare=[{"key": encode(guard), "target": "MOD", "mod_revision": revision}],
            success=[{"request_put": {"key": encode(key), "value": encode(value), "lease": lease}}, read],
            failure=[read],
        )
        found = answer["responses"][-1]["response_range"].get("kvs")
        return _version(found[0]) if found else Version("", 0)

    def take(self, key: str, owner: str, lease: str) -> int:
        """If `key` doesn't exist, create it with the value `owner`. Return its revision, or 0 if the owner differs."""
        found = self.put_if(key, 0, key, owner, lease)
        return found.revision if found.value == owner else 0

    @contextmanager
    def lease(self) -> Iterator[str]:
        """Yield a new lease's id, and renew the lease until the block ends. Leaving the block imitates a crash."""
        lease, stopped = self._call("lease/grant", TTL=LEASE_S)["ID"], threading.Event()

        def renew() -> None:
            while not stopped.wait(0.3):
                with suppress(EtcdError):  # The next try finds the new leader.
                    if leader := self._cluster.leader():
                        leader.endpoint.call("/v3/lease/keepalive", {"ID": lease})

        threading.Thread(target=renew, daemon=True).start()
        try:
            yield lease
        finally:
            stopped.set()


def watch(endpoint: Endpoint, key: str, first_revision: int) -> Iterator[Version]:
    """Yield each version of a key, starting at `first_revision`. Raise EtcdError when the node stops answering."""
    request = {"create_request": {"key": encode(key), "start_revision": first_revision}}
    with closing(HTTPConnection(urlsplit(endpoint.url).netloc, timeout=60)) as it, suppress(OSError, HTTPException):
        it.request("POST", "/v3/watch", json.dumps(request))
        for line in it.getresponse():
            yield from (_version(event["kv"]) for event in json.loads(line).get("result", {}).get("events", ()))
    raise EtcdError(tr("The watch on {url} has ended.", url=endpoint.url))


def crash_leader(cluster: EtcdCluster) -> str:
    """Crash the leader, and wait for a new one. Return a text that tells the user what happened."""
    old = cluster.wait_for_leader().name
    cluster.kill(old)
    return tr(
        "etcd's leader {old} crashes. The other nodes elect {leader}.", old=old, leader=cluster.wait_for_leader().name
    )
