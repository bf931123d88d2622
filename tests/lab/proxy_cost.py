"""Measures one client's write with and without the proxy: `python -m tests.lab.proxy_cost`. Use a quiet machine."""

from __future__ import annotations

import json
import sys
from http.client import HTTPConnection
from statistics import median
from time import perf_counter

from raftlab.lab.cluster import EtcdCluster, installed_etcds
from raftlab.lab.endpoint import encode


def writes_ms(cluster: EtcdCluster) -> list[float]:
    connection = HTTPConnection(cluster.wait_for_leader().endpoint.url.removeprefix("http://"))
    body, times = json.dumps({"key": encode("k" * 8), "value": encode("v" * 256)}), []
    for _ in range(60):
        start = perf_counter()
        connection.request("POST", "/v3/kv/put", body)
        assert b"revision" in connection.getresponse().read()
        times.append((perf_counter() - start) * 1000)
    connection.close()
    return times


if __name__ == "__main__":
    worst = 0.0
    for etcd in installed_etcds():
        with EtcdCluster(etcd=etcd) as direct, EtcdCluster(etcd=etcd, proxy=True) as proxied:
            rounds = [(writes_ms(direct), writes_ms(proxied)) for _ in range(5)]
        without, through = (median(ms for times in side for ms in times) for side in zip(*rounds, strict=True))
        print(f"{etcd}: {without:.2f} ms direct, {through:.2f} ms through the proxy ({through / without:.2f} times)")
        worst = max(worst, through / without)
    sys.exit(worst > 2)
