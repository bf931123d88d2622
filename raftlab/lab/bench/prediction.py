"""Predict etcd's speed with many clients. The prediction is a simulation, based on measurements with one client.

A serializable read needs only CPU time. A linearizable read also needs a round trip, and a put needs all that and an
fsync. So these three measurements give us the CPU time, the round-trip time and the fsync time. The simulation has no
CPUs, so this module lets each request wait for a free CPU first.
"""

from __future__ import annotations

from collections.abc import Sequence
from heapq import heappop, heappush, heapreplace

from msgspec import Struct
from msgspec.structs import replace

from raftlab.core.commands import Propose, Read, SetTimer
from raftlab.core.events import ClientAnswered, Event, ReadAnswered
from raftlab.core.scenario import Scenario
from raftlab.core.settings import ETCD, LinkModel
from raftlab.lab.bench.rows import LINEARIZABLE, PUT, SERIALIZABLE, Load, Row, Speed
from raftlab.sim import Simulation


class Hardware(Struct, frozen=True):
    """The number of nodes, and the number of CPUs per machine. With `shared`, all nodes run on one machine."""

    nodes: int
    cpus: int
    shared: bool


class Times(Struct, frozen=True):
    """The CPU time of one request, the delay of one message, and the duration of one fsync."""

    cpu_us: int
    one_way_us: int
    fsync_us: int


def fit(rows: Sequence[Row]) -> Times:
    """Estimate the `Times` from the results with one client. `rows` must include both kinds of reads."""
    took_us = {row.load.kind: round(1e6 / row.measured.per_second) for row in rows if row.load.clients == 1}
    cpu_us = min(took_us.values())
    round_trip_us = took_us[LINEARIZABLE] - took_us[SERIALIZABLE]
    return Times(cpu_us, max(1, round_trip_us // 2), max(1, took_us.get(PUT, 0) - took_us[LINEARIZABLE]))


def with_predictions(rows: Sequence[Row], hardware: Hardware) -> list[Row]:
    """Return copies of the rows in which `predicted` is set."""
    times = fit(rows)
    return [replace(row, predicted=predict(row.load, times, hardware)) for row in rows]


def predict(load: Load, times: Times, hardware: Hardware) -> Speed:
    """Simulate the clients, and return their speed."""
    answers: list[ClientAnswered | ReadAnswered] = []

    def hear(event: Event) -> None:
        if isinstance(event, ClientAnswered | ReadAnswered):
            answers.append(event)

    scenario = _scenario(times, hardware.nodes)
    simulation = Simulation.begin(scenario, hear)
    simulation.give(SetTimer("n1", 1), 0)
    targets = scenario.nodes[: 1 if load.target_leader else load.conns]
    start_us = 20 * (times.one_way_us + times.fsync_us)  # n1 is the leader by this time.
    free_us = {name: [start_us] * hardware.cpus for name in targets}  # Each heap says when a node's CPUs become free.
    ready: list[tuple[int, int, str]] = []  # This heap says when each request leaves its CPU: time, client, node.

    def wait_for_cpu(client: int, now_us: int) -> None:
        node = targets[client % len(targets)]
        cpus = free_us["n1" if hardware.shared else node]
        done_us = max(now_us, cpus[0]) + times.cpu_us
        heapreplace(cpus, done_us)
        heappush(ready, (done_us, client, node))

    for client in range(load.clients):
        wait_for_cpu(client, start_us)
    answered_us: list[int] = []
    counted = load.clients * max(1, 200 // load.clients)  # Count whole rounds: about 200 answers, at least one each.
    while len(answered_us) < load.clients + counted:  # Skip the first answers: all clients start at once.
        if ready and ready[0][0] <= (simulation.next_due_us() or 0):
            now_us, client, node = heappop(ready)
            request = Propose("x=1", node, str(client)) if load.kind == PUT else Read("x", node, load.kind, str(client))
            simulation.give(request, now_us)
        else:
            simulation.take_next()
        for answer in answers:
            answered_us.append(answer.at_us)
            wait_for_cpu(int(answer.client), answer.at_us)
        answers.clear()
    per_second = 1e6 * counted / (answered_us[-1] - answered_us[load.clients - 1])
    return Speed(per_second, 1000 * load.clients / per_second)


def _scenario(times: Times, nodes: int) -> Scenario:
    never_us = 10**12  # This timeout is so long that even very slow links cause no second election.
    parameters = replace(
        ETCD,
        election_timeout_min_us=never_us,
        election_timeout_max_us=never_us,
        check_quorum=False,
        disk_write_us=0,
        disk_fsync_us=times.fsync_us,
        disk_fsync_jitter_us=0,
    )
    return Scenario(parameters=parameters, link=LinkModel(times.one_way_us, 0)).with_nodes(nodes)
