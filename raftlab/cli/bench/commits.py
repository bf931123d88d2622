"""Measure how many entries raftlab and PySyncObj commit and apply per second. raftlab uses batches of 64.

Both libraries run all nodes in one process. In raftlab, every node stores, commits and applies each entry, and every
change is an event. PySyncObj sends its messages over localhost and has no events. Up to 10,000 of its requests can wait
at the same time. PySyncObj is measured only if it is installed (with the extra `bench`).
"""

# not translated: the strings in this file are test data or names of measurements.
from __future__ import annotations

import time
from functools import partial

from raftlab.cli.bench.figure import Figure, best_rate, nobody
from raftlab.core.model import LinkModel, Parameters
from raftlab.core.scenario import Scenario
from raftlab.sim import Simulation

BATCH = 64
_ENTRIES = 64 * 1_500
_WARM_UP_US = 2_000_000
_EVERY_US = 1_000
_BATCHES = [
    [f"k{number & 1023}={number}" for number in range(first, first + BATCH)] for first in range(0, _ENTRIES, BATCH)
]


def measure() -> list[Figure]:
    """Return the commits per second of raftlab with 3, 5 and 7 nodes, and of PySyncObj with 3 nodes."""
    figures: list[Figure] = []
    for nodes in (3, 5, 7):
        rate = best_rate(partial(committed, nodes))
        params = {"nodes": nodes, "entries": _ENTRIES, "batch": BATCH, "window": 512, "trace": "none"}
        figures.append(("engine.commits_per_s.batch64", rate, "entries/s", params))
    if (other := _pysyncobj_rate()) is not None:
        params = {"nodes": 3, "window": _PYSYNCOBJ_WINDOW, "same machine": "one process, loopback"}
        figures.append(("engine.commits_per_s.pysyncobj", other, "entries/s", params))
    return figures


def committed(nodes: int) -> int:
    """Let a simulated cluster commit all batches, and return the number of entries."""
    names = tuple(f"n{number}" for number in range(1, nodes + 1))
    parameters = Parameters(max_inflight=512, max_entries_per_message=BATCH, noop_on_election=True, back_off="by_term")
    scenario = Scenario("commits", nodes=names, parameters=parameters, link=LinkModel(latency_us=500, jitter_us=0))
    simulation = Simulation.begin(scenario, nobody)
    simulation.run(_WARM_UP_US)
    leader = simulation.cluster.leader()
    assert leader is not None
    step, now_us = simulation.step, _WARM_UP_US
    before = leader.commit_index
    for batch in _BATCHES:
        now_us += _EVERY_US
        simulation.run(now_us)
        step.enter(leader, now_us, None)
        step.rules.accept_batch(step, batch)
    simulation.run(now_us + 100_000)
    assert leader.commit_index == before + _ENTRIES, "not all were committed"
    return _ENTRIES


_PYSYNCOBJ_SECONDS = 4.0
_PYSYNCOBJ_WINDOW = 10_000


def _pysyncobj_rate() -> float | None:
    try:
        from pysyncobj import SyncObj, SyncObjConf, replicated
    except ImportError:
        return None
    import socket

    class Counter(SyncObj):  # type: ignore[misc]
        def __init__(self, address: str, others: list[str]) -> None:
            super().__init__(address, others, SyncObjConf(autoTick=False, commandsWaitLeader=True))
            self.count = 0

        @replicated  # type: ignore[untyped-decorator]
        def add(self) -> int:
            self.count += 1
            return self.count

    ports = []
    for _ in range(3):
        with socket.socket() as probe:
            probe.bind(("127.0.0.1", 0))
            ports.append(probe.getsockname()[1])
    addresses = [f"127.0.0.1:{port}" for port in ports]
    nodes = [Counter(address, [it for it in addresses if it != address]) for address in addresses]
    done = asked = 0

    def answered(result: object, error: object) -> None:
        nonlocal done
        done += 1

    try:
        deadline = time.monotonic() + 20
        while nodes[0]._getLeader() is None and time.monotonic() < deadline:
            for node in nodes:
                node.doTick(0.001)
        leader = next((node for node in nodes if node._isLeader()), nodes[0])
        begin = time.perf_counter()
        while time.perf_counter() - begin < _PYSYNCOBJ_SECONDS:
            while asked - done < _PYSYNCOBJ_WINDOW:
                leader.add(callback=answered)
                asked += 1
            for node in nodes:
                node.doTick(0.0)
        return done / (time.perf_counter() - begin)
    finally:
        for node in nodes:
            node.destroy()
            node.doTick(0.0)
