"""A cluster in which every field has a value, for tests of what reads or changes a state."""

from __future__ import annotations

from typing import Any

from raftlab.core import commands as c
from raftlab.core import events as e
from raftlab.core import messages as m
from raftlab.core.log import Entry, Log
from raftlab.core.machine import Machine
from raftlab.core.model import (
    LEADER,
    CatchUp,
    Client,
    Cluster,
    Config,
    Disk,
    DiskModel,
    Fsync,
    Held,
    Link,
    LinkModel,
    Node,
    Parameters,
    PendingRead,
    Progress,
    Receiving,
    Request,
    Scheduled,
    Snapshot,
    Timer,
    Watch,
    Workload,
)
from raftlab.core.node_parts import Traffic

NOW_US, POSITION = 5_000, 70
OLD, NEW = Config(("n1", "n2")), Config(("n1", "n2", "n3"))
REPLY = m.RequestVoteReply(3, True)
ASKED = Request(4, "x=4", None, 900, "n1")
ONCE = Request(5, "x=5", None, None, "n2")
LOAD = Workload(100, client="c1")
SENT = e.MessageSent(1_000, "n2", None, None, "n1", REPLY, 6_000)
LIMPS = LinkModel(700)


def full() -> Cluster:
    """A cluster in which n1 has a value in each field that can have one."""
    cluster = Cluster()
    cluster.now_us, cluster.position = 4_000, POSITION
    cluster.script, cluster.script_done = (Scheduled(9_000, c.Heal()),), 0
    cluster.parameters = Parameters(snapshot_count=9)
    cluster.links = {"n1": {"n2": Link(LIMPS)}, "n2": {"n1": Link(LinkModel(800), True)}}
    cluster.flights = {7: SENT}
    cluster.clients = {"c1": Client(5, (ASKED, ONCE), 8_000, LOAD, 9_000)}
    machine = Machine()
    machine.record(machine.plan([Entry(1, 1, text="a=1")]))
    saved = machine.copy()
    machine.record(machine.plan([Entry(2, 1, text="b=2")]))
    n1, n2 = Node.blank("n1", NEW), Node.blank("n2", NEW)
    n1.role, n1.current_term, n1.voted_for, n1.leader = LEADER, 3, "n1", "n1"
    n1.log = Log([Entry(2, 1), Entry(3, 2), Entry(4, 3), Entry(5, 3)], 1, 1)
    n1.commit_index, n1.last_applied, n1.machine, n1.config_index = 4, 3, machine, 3
    n1.snapshot = Snapshot(2, 1, OLD, saved)
    n1.votes, n1.progress, n1.acked = {"n2": True}, {"n2": Progress(2, 3), "n3": Progress(1, 2)}, {"n2": 40, "n3": 50}
    n1.transfer_to, n1.lease_broken, n1.catch_up = "n2", True, CatchUp(NEW, {"n3": (1, 5, 60)})
    n1.reads, n1.watches = {"r": PendingRead("x", "c1", 6, 3, 80, "n2", 90)}, {"w": Watch("x", "c1")}
    n1.receiving, n1.waiting, n1.leases = Receiving(8, 3, "ab"), {5: ("c1", 4)}, {"L": 70}
    n1.timers, n1.timeouts_drawn = {"quorum": Timer(6_000, 60, 4_000)}, 3
    n1.clock_rate_ppm, n1.clock_set_us, n1.clock_us = 2_000_000, 1_000, 500
    n1.disk, n1.disk_model, n1.stalled_us = Disk(3, "n1", 4, Fsync(5_500, 65, 5, 3, "n1")), DiskModel(1, 2, 3), 100
    n1.fsyncs, n1.crashes, n1.started_us, n1.heard_us = 2, 1, 10, 20
    n1.held, n1.sent = (
        (Held("n2", REPLY, "grant_vote", False), Held("n3", REPLY, "vote", True)),
        {"n2": Traffic(4, 5_000, 30)},
    )
    cluster.nodes["n1"], cluster.nodes["n2"] = n1, n2
    return cluster


def parts(cluster: Cluster) -> dict[str, Any]:
    """All that a cluster says, with logs and machines in words."""
    found = {name: getattr(cluster, name) for name in Cluster.__slots__ if name not in ("nodes", "now_us", "position")}
    for node in cluster.nodes.values():
        found |= {f"{node.name}.{field}": getattr(node, field) for field in Node.__struct_fields__}
        log, machine = node.log, node.machine
        entries = " ".join(f"{entry.index}:{entry.term}" for entry in log)
        found[f"{node.name}.log"] = (
            f"{log.snapshot_index}:{log.snapshot_term} | {entries} | {log.last_index}:{log.last_term}"
        )
        found[f"{node.name}.machine"] = " ".join(f"{key}={value}" for key, value in machine.items())
    return found
