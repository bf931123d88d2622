"""Generate load for a benchmark: many clients send requests to etcd over gRPC."""

from __future__ import annotations

import asyncio
import os
import re
import secrets
import time
from collections.abc import Sequence
from dataclasses import dataclass, field
from itertools import count
from pathlib import Path
from typing import Any
from urllib.parse import urlsplit

from msgspec.structs import replace

from raftlab.lab.bench.rows import PUT, SERIALIZABLE, Load, Row, Speed
from raftlab.lab.endpoint import Endpoint, EtcdError, encode
from raftlab.lab.wire import encode_field
from raftlab.language import tr
from raftlab.signals import repeat_if_suspended

TIMEOUT_S = 60
# The first option gives each channel its own connection. Otherwise all channels to one node would share one.
_OPTIONS = (("grpc.use_local_subchannel_pool", 1), ("grpc.enable_http_proxy", 0), ("grpc.enable_retries", 0))


def new_prefix() -> str:
    """Return a random key prefix, so that the benchmark touches no keys of other programs."""
    return f"raftlab-bench-{secrets.token_hex(6)}/"


@dataclass
class LoadGenerator:
    """Sends requests to a cluster, and measures its speed. Every key that it writes begins with `prefix`.

    The methods raise EtcdError if etcd fails. `tls_files` has the paths of the CA's certificate, the client's key, and
    the client's certificate.
    """

    endpoints: Sequence[Endpoint]
    prefix: str = ""
    tls_files: Sequence[str | None] = ()
    _numbers: count[int] = field(default_factory=count)

    def measure(self, load: Load, seconds: float) -> Row:
        """Send `load.total` requests, or stop after `seconds`. The result says how many requests were really sent."""
        return repeat_if_suspended(lambda: self._measure(load, seconds))

    def _measure(self, load: Load, seconds: float) -> Row:
        leaders = [it for it in self.endpoints if (it.status(10) or {}).get("raftState") == "StateLeader"]
        if load.target_leader and not leaders:
            raise EtcdError(
                tr(
                    "raftlab finds no leader at these endpoints. Check that the cluster has a leader, and that "
                    "--endpoints lists all nodes."
                )
            )
        # Put the leader first, so that a single client always talks to the leader.
        targets = leaders[:1] if load.target_leader else sorted(self.endpoints, key=lambda it: it not in leaders)
        if load.kind != PUT and not load.key:
            targets[0].put(self._key_to_read(load), "v" * load.val_size, TIMEOUT_S)
        before = _metric(targets[0], "etcd_disk_wal_fsync_duration_seconds_count")
        row = asyncio.run(self._run(replace(load, conns=min(load.conns, load.clients)), targets, seconds))
        fsyncs = _metric(targets[0], "etcd_disk_wal_fsync_duration_seconds_count") - before
        return replace(
            row,
            rss_mb=max(_metric(it, "process_resident_memory_bytes") for it in self.endpoints) / 1e6 or None,
            requests_per_fsync=row.load.total / fsyncs if fsyncs > 0 and load.kind == PUT else None,
        )

    def count_nodes(self) -> int:
        """Return the number of nodes in the cluster.

        Raise EtcdError if the endpoints belong to different clusters, because `delete_keys` cleans only one cluster.
        """
        lists = [it.call("/v3/cluster/member/list", {}) for it in self.endpoints]
        if len({it.get("header", {}).get("cluster_id") for it in lists}) != 1 or not lists[0].get("members"):
            raise EtcdError(tr("These endpoints are not the nodes of one etcd cluster. Check --endpoints."))
        return len(lists[0]["members"])

    def delete_keys(self) -> None:
        """Delete all keys that begin with the prefix."""
        assert self.prefix.endswith("/")
        keys = {"key": encode(self.prefix), "range_end": encode(self.prefix[:-1] + "0")}  # In ASCII, "0" follows "/".
        for endpoint in self.endpoints:
            try:
                while endpoint.call("/v3/kv/deleterange", keys, TIMEOUT_S).get("deleted"):
                    time.sleep(0.3)  # After Ctrl+C, late requests can still add keys. So wait, and delete again.
            except EtcdError:
                continue
            return
        raise EtcdError(
            tr(
                "raftlab can't delete the benchmark's keys. Run `etcdctl del --prefix {prefix}` with your "
                "cluster's endpoints.",
                prefix=self.prefix,
            )
        )

    async def _run(self, load: Load, targets: Sequence[Endpoint], seconds: float) -> Row:
        grpc = import_grpc()
        channels = [self._connect(grpc, targets[number % len(targets)]) for number in range(load.conns)]
        method = "Range" if load.kind != PUT else "Txn" if load.batch > 1 else "Put"
        calls = [channel.unary_unary(f"/etcdserverpb.KV/{method}") for channel in channels]
        unsent = iter(range(load.total))  # All clients share this iterator, so together they send `total` requests.
        waits_s: list[float] = []

        async def client(call: Any) -> None:
            for _ in unsent:
                request, sent = self._request(load), time.perf_counter()
                await call(request, timeout=TIMEOUT_S)
                waits_s.append(time.perf_counter() - sent)
                if time.perf_counter() - start > seconds:
                    break

        try:
            hello = self._request(Load(SERIALIZABLE, key="raftlab"))
            for channel in channels:  # Don't measure the time that it takes to connect.
                await channel.unary_unary("/etcdserverpb.KV/Range")(hello, timeout=TIMEOUT_S)
            start, start_cpu = time.perf_counter(), time.process_time()
            await asyncio.gather(*(client(calls[number % load.conns]) for number in range(load.clients)))
            took_s, cpu_s = time.perf_counter() - start, time.process_time() - start_cpu
        except grpc.RpcError as error:
            raise EtcdError(
                tr("The benchmark stopped because a request failed: {details}", details=error.details())
            ) from None
        finally:
            for channel in channels:
                await channel.close()
        speed = Speed(len(waits_s) / took_s, 1000 * sum(waits_s) / len(waits_s))
        return Row(replace(load, total=len(waits_s)), speed, generator_cpu=cpu_s / took_s)

    def _connect(self, grpc: Any, endpoint: Endpoint) -> Any:
        url = urlsplit(endpoint.url)
        if url.scheme != "https":
            return grpc.aio.insecure_channel(url.netloc, _OPTIONS)
        files = (Path(file).read_bytes() if file else None for file in self.tls_files)
        return grpc.aio.secure_channel(url.netloc, grpc.ssl_channel_credentials(*files), _OPTIONS)

    def _request(self, load: Load) -> bytes:
        """Return a RangeRequest, a PutRequest or a TxnRequest, with the field numbers of etcd's rpc.proto."""
        if load.kind != PUT:
            serializable = b"\x38\x01" if load.kind == SERIALIZABLE else b"\x38\x00"  # Field 7 is true or false.
            return encode_field(1, self._key_to_read(load).encode()) + serializable
        puts = [encode_field(1, self._key(load)) + encode_field(2, b"v" * load.val_size) for _ in range(load.batch)]
        return puts[0] if load.batch == 1 else b"".join(encode_field(2, encode_field(2, put)) for put in puts)

    def _key_to_read(self, load: Load) -> str:
        return load.key or self.prefix + "r" * load.key_size

    def _key(self, load: Load) -> bytes:
        digits = str(next(self._numbers)) if load.sequential_keys else secrets.token_hex(load.key_size)
        return (self.prefix + digits.zfill(load.key_size)[-load.key_size :]).encode()


def import_grpc() -> Any:
    """Return the module `grpc`, or raise EtcdError."""
    os.environ.setdefault("GRPC_VERBOSITY", "NONE")  # gRPC's log messages would mess up the screen.
    os.environ.setdefault("GRPC_ENABLE_FORK_SUPPORT", "0")
    try:
        import grpc
    except ImportError:
        raise EtcdError(tr("The benchmark needs gRPC. Install it with `pip install grpcio`.")) from None
    return grpc


def _metric(endpoint: Endpoint, name: str) -> float:
    """Return a number from a node's /metrics, or 0 if it isn't there."""
    found = re.search(rf"(?m)^{name} (\d+(\.\d+)?(e\+\d+)?)$", endpoint.fetch("/metrics")[1].decode(errors="replace"))
    return float(found[1]) if found else 0
