"""What each event changes in a cluster in which every field has a value, and what it says about itself."""

from __future__ import annotations

from typing import Any

import pytest

from raftlab.core import commands as c
from raftlab.core import events as e
from raftlab.core import messages as m
from raftlab.core.log import UNKNOWN, Entry
from raftlab.core.machine import Change, Machine, Result
from raftlab.core.model import (
    CANDIDATE,
    CRASHED,
    FOLLOWER,
    LEADER,
    PAUSED,
    PRE_CANDIDATE,
    REMOVED,
    UP,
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
from tests.core.full_cluster import ASKED, LIMPS, LOAD, NEW, NOW_US, OLD, ONCE, POSITION, REPLY, SENT, full, parts
from tests.view.samples import bare


def changes(event: e.Event) -> dict[str, Any]:
    """What an event changes, with the new values."""
    before, cluster = parts(full()), full()
    cluster.fold([event])
    assert (cluster.now_us, cluster.position) == (NOW_US, POSITION + 1)
    return {name: value for name, value in parts(cluster).items() if name not in before or before[name] != value}


def at_n1(kind: type[e.Event], *fields: Any, cause: int | None = None, rule: str | None = None) -> e.Event:
    return kind(NOW_US, "n1", cause, rule, *fields)


FOLLOWS = {
    "n1.role": FOLLOWER, "n1.votes": {}, "n1.progress": {}, "n1.acked": {}, "n1.waiting": {}, "n1.transfer_to": None,
    "n1.catch_up": None, "n1.leases": {},
}  # fmt: skip
FORGETS = {
    **FOLLOWS, "n1.leader": None, "n1.commit_index": 2, "n1.last_applied": 2, "n1.reads": {}, "n1.watches": {},
    "n1.receiving": None, "n1.timers": {}, "n1.machine": "a=1", "n1.held": (), "n1.disk": None, "n1.heard_us": None,
}  # fmt: skip
CLIENT = full().clients["c1"]


def client(*outstanding: Request, sequence: int = 5, retry_due_us: int | None = 8_000, next_due_us: int = 9_000) -> Any:
    return {"clients": {"c1": Client(sequence, outstanding, retry_due_us, LOAD, next_due_us)}}


ELECTIONS = [
    (at_n1(e.TermAdvanced, 4), {"n1.current_term": 4, "n1.voted_for": None, "n1.leader": None}),
    (at_n1(e.BecameFollower, 3, "n2"), {**FOLLOWS, "n1.leader": "n2"}),
    (at_n1(e.BecamePreCandidate, 3), {"n1.role": PRE_CANDIDATE, "n1.leader": None, "n1.votes": {}}),
    (at_n1(e.BecameCandidate, 3), {"n1.role": CANDIDATE, "n1.leader": None, "n1.votes": {}}),
    (
        e.BecameLeader(NOW_US, "n1", None, None, 3),
        {"n1.progress": {}, "n1.acked": {}, "n1.waiting": {}, "n1.lease_broken": False},
    ),
    (e.BecameLeader(NOW_US, "n2", None, None, 3), {"n2.role": LEADER, "n2.leader": "n2"}),
    (at_n1(e.LeaderLearned, "n2"), {"n1.leader": "n2"}),
    (at_n1(e.LeaderLearned, None), {"n1.leader": None}),
    (at_n1(e.VoteGranted, "n2", 3), {"n1.voted_for": "n2"}),
    (at_n1(e.VoteGranted, "n2", 3, True), {}),
    (at_n1(e.VoteRefused, "n2", "log", 3), {"n1.blocked_us": NOW_US}),
    (at_n1(e.VoteCounted, "n3", False, 3), {"n1.votes": {"n2": True, "n3": False}}),
    (e.TransferStarted(NOW_US, "n2", None, None, "n1"), {"n2.transfer_to": "n1", "n2.lease_broken": True}),
    (at_n1(e.TransferStarted, None), {"n1.transfer_to": None}),
]
LOGS = [
    (at_n1(e.EntryAppended, Entry(6, 3)), {"n1.log": "1:1 | 2:1 3:2 4:3 5:3 6:3 | 6:3"}),
    (at_n1(e.EntriesAppended, (Entry(6, 3), Entry(7, 4))), {"n1.log": "1:1 | 2:1 3:2 4:3 5:3 6:3 7:4 | 7:4"}),
    (
        at_n1(e.LogTruncated, 4, 5),
        {"n1.log": "1:1 | 2:1 3:2 | 3:2", "n1.disk": Disk(3, "n1", 3, Fsync(5_500, 65, 3, 3, "n1"))},
    ),
    (at_n1(e.AppendRefused, "n2", 4), {}),
    (at_n1(e.CommitAdvanced, 5), {"n1.commit_index": 5}),
    (at_n1(e.EntryApplied, 4), {"n1.last_applied": 4}),
    (
        at_n1(e.EntryApplied, 4, Result("ok", None, (Change("a", None),), 4)),
        {"n1.last_applied": 4, "n1.machine": "b=2"},
    ),
    (
        at_n1(e.EntriesApplied, 4, (Result("nothing"), Result("ok", None, (Change("c", "3"),), 4))),
        {"n1.last_applied": 5, "n1.machine": "a=1 b=2 c=3"},
    ),
    (
        at_n1(e.ProgressChanged, "n2", 3, 4, 5, "snapshot", (6,), 7),
        {"n1.progress": {"n2": Progress(3, 4, 5, "snapshot", (6,), 7), "n3": Progress(1, 2)}},
    ),
    (at_n1(e.PeerForgotten, "n3"), {"n1.progress": {"n2": Progress(2, 3)}, "n1.acked": {"n2": 40}}),
    (at_n1(e.PeerForgotten, "n9"), {}),
    (at_n1(e.LeadConfirmed, "n3", 55), {"n1.acked": {"n2": 40, "n3": 55}, "n1.active_us": {"n3": NOW_US}}),
]
SNAPSHOTS = [
    (at_n1(e.SnapshotTaken, 3, 2), {"n1.log": "3:2 | 4:3 5:3 | 5:3"}),
    (
        at_n1(e.SnapshotTaken, 4, 3, NEW, 2, 1),
        {"n1.log": "2:1 | 3:2 4:3 5:3 | 5:3", "n1.snapshot": Snapshot(4, 3, NEW, full().nodes["n1"].machine)},
    ),
    (
        at_n1(e.SnapshotTaken, 4, 3, NEW, 1, 1),  # the log has no entry up to 1 any more
        {"n1.snapshot": Snapshot(4, 3, NEW, full().nodes["n1"].machine)},
    ),
    (at_n1(e.SnapshotChunkStored, 8, 3, 2, "cd"), {"n1.receiving": Receiving(8, 3, "abcd")}),
    (at_n1(e.SnapshotChunkStored, 9, 4, 0, "cd"), {"n1.receiving": Receiving(9, 4, "cd")}),
    (e.SnapshotChunkStored(NOW_US, "n2", None, None, 9, 4, 2, "cd"), {"n2.receiving": Receiving(9, 4, "cd")}),
    (
        at_n1(e.SnapshotInstalled, 3, 9),  # the log doesn't match it, so all of it goes
        {
            "n1.log": "3:9 |  | 3:9", "n1.commit_index": 3, "n1.receiving": None,
            "n1.disk": Disk(3, "n1", 3, Fsync(5_500, 65, 3, 3, "n1")),
        },
    ),
    (
        at_n1(e.SnapshotInstalled, 8, 3, OLD, Machine().dump()),
        {
            "n1.log": "8:3 |  | 8:3", "n1.commit_index": 8, "n1.last_applied": 8, "n1.receiving": None,
            "n1.machine": "", "n1.config": OLD, "n1.config_index": 0, "n1.snapshot": Snapshot(8, 3, OLD, Machine()),
            "n1.disk": Disk(3, "n1", 8, Fsync(5_500, 65, 5, 3, "n1")),
        },
    ),
    (
        at_n1(e.SnapshotInstalled, 4, 3),  # a source that tells neither the machine nor the configuration
        {"n1.log": "4:3 | 5:3 | 5:3", "n1.last_applied": 4, "n1.receiving": None},
    ),
]  # fmt: skip
MEMBERS = [
    (at_n1(e.ConfigChanged, OLD, 5), {"n1.config": OLD, "n1.config_index": 5}),
    (at_n1(e.ConfigRefused, OLD, "pending"), {}),
    (
        at_n1(e.CatchUpStarted, OLD, ("n4", "n5"), 6),
        {"n1.catch_up": CatchUp(OLD, {"n4": (1, 6, NOW_US), "n5": (1, 6, NOW_US)})},
    ),
    (at_n1(e.CatchUpRound, "n3", 2, 7), {"n1.catch_up": CatchUp(NEW, {"n3": (2, 7, NOW_US)})}),
    (at_n1(e.CatchUpEnded, "done"), {"n1.catch_up": None}),
]
DISKS = [
    (
        at_n1(e.FsyncStarted, 5_600, 5, 4, "n3"),
        {"n1.disk": Disk(3, "n1", 4, Fsync(5_600, POSITION, 5, 4, "n3")), "n1.fsyncs": 3},
    ),
    (at_n1(e.FsyncDone, 5, 4, "n3"), {"n1.disk": Disk(4, "n3", 5)}),
    (at_n1(e.FsyncDone, 3, 4, "n3"), {"n1.disk": Disk(4, "n3", 4)}),  # it has installed a snapshot up to 4 since
    (at_n1(e.DiskFoundTorn), {}),
    (
        at_n1(e.MessageHeld, "n4", REPLY, True, rule="grant_vote"),
        {"n1.held": (*full().nodes["n1"].held, Held("n4", REPLY, "grant_vote", True))},
    ),
    (at_n1(e.HeldReleased), {"n1.held": (Held("n3", REPLY, "vote", False),)}),
    (at_n1(e.DiskChanged, None, 9_000), {"n1.stalled_us": 9_000}),
    (
        at_n1(e.DiskChanged, DiskModel(7)),  # the stall ends now, and the waiting fsync writes one entry
        {
            "n1.disk_model": DiskModel(7),
            "n1.stalled_us": 0,
            "n1.disk": Disk(3, "n1", 4, Fsync(NOW_US + 7, 65, 5, 3, "n1")),
        },
    ),
    (
        e.DiskChanged(NOW_US, "n2", None, None, DiskModel(7)),
        {"n2.disk_model": DiskModel(7), "n2.disk": Disk(0, None, 0)},
    ),
]
CLIENTS = [
    (
        at_n1(e.ClientAsked, "c1", 6, "x", 9_500, "linearizable", 300),
        client(ASKED, ONCE, Request(6, "x", "linearizable", 300, "n1"), sequence=6, next_due_us=9_500),
    ),
    (
        e.ClientAsked(NOW_US, "n2", None, None, "c1", 4, "x=4", None, None, 900),  # again, and at another node
        client(ONCE, Request(4, "x=4", None, 900, "n2")),
    ),
    (
        at_n1(e.ClientAsked, "c2", 1, "x=1"),
        {"clients": {"c1": CLIENT, "c2": Client(1, (Request(1, "x=1", None, None, "n1"),))}},
    ),
    (at_n1(e.RequestAccepted, 6, "c1", 5), {"n1.waiting": {5: ("c1", 4), 6: ("c1", 5)}}),
    (at_n1(e.ClientAnswered, "c1", 4, "ok", 5), {**client(ONCE, retry_due_us=None), "n1.waiting": {}}),
    (at_n1(e.ClientAnswered, "c1", 4, "too large"), client(ONCE, retry_due_us=None)),
    (at_n1(e.ClientAnswered, "c1", 4, "refused"), {}),  # it will ask again
    (at_n1(e.ClientAnswered, "c1", 5, "refused"), client(ASKED)),
    (at_n1(e.ClientAnswered, "c1", 5, "unknown"), client(ASKED)),
    (at_n1(e.ClientAnswered, "c9", 4, "ok"), {}),
    (e.RetryScheduled(NOW_US, None, None, None, "c1", 8_500), client(ASKED, ONCE, retry_due_us=8_500)),
    (e.RetryScheduled(NOW_US, None, None, None, "c2", 8_500), {"clients": {"c1": CLIENT, "c2": Client(0, (), 8_500)}}),
    (e.RetryDue(NOW_US, None, None, None, "c1"), client(ASKED, ONCE, retry_due_us=None)),
    (e.TurnSkipped(NOW_US, None, None, None, "c1", 9_900), client(ASKED, ONCE, next_due_us=9_900)),
    (
        e.ReadStarted(NOW_US, "n2", None, None, "s", "y", "c2", 7, 8, 9, "n1"),
        {"n2.reads": {"s": PendingRead("y", "c2", 7, 8, 9, "n1", NOW_US)}},
    ),
    (at_n1(e.ReadConfirmed, "r", 5), {"n1.reads": {"r": PendingRead("x", "c1", 6, 5, -1, "n2")}}),
    (at_n1(e.ReadConfirmed, "s", 5), {}),
    (at_n1(e.RequestIgnored, "n2", "leader"), {}),
    (at_n1(e.ReadForwarded, "r"), {"n1.reads": {}}),
    (at_n1(e.ReadAbandoned, "r"), {"n1.reads": {}}),
    (at_n1(e.ReadAbandoned, "s"), {}),
    (at_n1(e.ReadAnswered, "r", "x", "1", "c1", 4), {"n1.reads": {}, **client(ONCE, retry_due_us=None)}),
    (at_n1(e.WatchStarted, "v", "y", "c2"), {"n1.watches": {"w": Watch("x", "c1"), "v": Watch("y", "c2")}}),
    (at_n1(e.WatchNotified, "w", "c1", "x", "1", 2), {}),
    (at_n1(e.LeaseRenewed, "L", 95), {"n1.leases": {"L": 95}}),
    (at_n1(e.LeaseRenewed, "M", 95), {"n1.leases": {"L": 70, "M": 95}}),
    (at_n1(e.LeaseExpired, "L"), {"n1.leases": {}}),
    (at_n1(e.LeaseRenewed, "L", None), {"n1.leases": {}}),
]
TRANSPORT = [
    (
        event := at_n1(e.MessageSent, "n2", REPLY, 7_000, "deliver", 6_500),
        {"flights": {7: SENT, POSITION: event}, "n1.sent": {"n2": Traffic(5, 7_000, 6_500)}},
    ),
    (
        event := at_n1(e.MessageSent, "n3", REPLY, 7_000),
        {"flights": {7: SENT, POSITION: event}, "n1.sent": {"n2": Traffic(4, 5_000, 30), "n3": Traffic(1, 7_000, 0)}},
    ),
    (event := at_n1(e.MessageSent, "n2", REPLY), {"flights": {7: SENT, POSITION: event}}),
    (event := e.MessageSent(NOW_US, "n9", None, None, "n2", REPLY, 7_000), {"flights": {7: SENT, POSITION: event}}),
    (event := at_n1(e.MessageDuplicated, "n2", REPLY, 7), {"flights": {7: SENT, POSITION: event}}),
    (at_n1(e.MessageReceived, "n2", REPLY, cause=7), {"flights": {}}),
    (at_n1(e.MessageReceived, "n2", REPLY), {}),
    (at_n1(e.MessageDropped, "n2", "lose", cause=7), {"flights": {}}),
    (at_n1(e.MessageDropped, "n2", "unseen"), {}),
    (
        at_n1(e.TimerSet, "election", 6_500),
        {"n1.timers": {"quorum": Timer(6_000, 60, 4_000), "election": Timer(6_500, POSITION, NOW_US)}},
    ),
    (
        at_n1(e.TimerSet, "quorum", 6_500, True),
        {"n1.timers": {"quorum": Timer(6_500, POSITION, NOW_US)}, "n1.timeouts_drawn": 4, "n1.heard_us": NOW_US},
    ),
    (
        e.TimerSet(NOW_US, "n2", None, None, "election", 6_500, True),  # n2 knows no leader
        {"n2.timers": {"election": Timer(6_500, POSITION, NOW_US)}, "n2.timeouts_drawn": 1},
    ),
    (at_n1(e.TimerFired, "quorum"), {"n1.timers": {}}),
    (at_n1(e.TimerCancelled, "quorum"), {"n1.timers": {}}),
    (at_n1(e.TimerCancelled, "election"), {}),
]
FAULTS = [
    (e.CommandGiven(NOW_US, None, None, None, c.Heal()), {}),
    (e.CommandGiven(NOW_US, None, None, None, c.Heal(), True), {"script_done": 1}),
    (e.CommandLeftOut(NOW_US, None, None, None, c.Heal()), {"script_done": 1}),
    (
        e.ParameterSet(NOW_US, None, None, None, "snapshot_chunk", 4),
        {"parameters": Parameters(snapshot_count=9, snapshot_chunk=4)},
    ),
    (
        e.ParameterSet(NOW_US, None, None, None, "disk_fsync_us", 4),  # from now on, n2 has a disk that needs time
        {"parameters": Parameters(snapshot_count=9, disk_fsync_us=4), "n2.disk": Disk(0, None, 0)},
    ),
    (
        at_n1(e.NodeCrashed),
        {**FORGETS, "n1.status": CRASHED, "n1.crashes": 2, "n1.committed_at_crash": 4, "n1.highest_at_crash": 4},
    ),
    (
        at_n1(e.NodeCrashed, 4, 2, "n3", OLD, 1, True),
        {
            **FORGETS, "n1.status": CRASHED, "n1.crashes": 2, "n1.committed_at_crash": 4, "n1.torn": True,
            "n1.highest_at_crash": 4,
            "n1.log": "1:1 | 2:1 3:2 4:3 | 4:3", "n1.current_term": 2, "n1.voted_for": "n3", "n1.config": OLD,
            "n1.config_index": 1,
        },
    ),
    (at_n1(e.NodeRestarted), {**FORGETS, "n1.started_us": NOW_US, "n1.disk": Disk(3, "n1", 5)}),
    (at_n1(e.NodePaused), {"n1.status": PAUSED}),
    (at_n1(e.NodeRemoved), {**FORGETS, "n1.status": REMOVED}),
    (
        e.LinkChanged(NOW_US, None, None, None, "n1", "n2", True),
        {"links": {"n1": {"n2": Link(LIMPS, True)}, "n2": {"n1": Link(LinkModel(800), True)}}},
    ),
    (
        e.LinkChanged(NOW_US, None, None, None, "n2", "n1", False, LinkModel(9)),
        {"links": {"n1": {"n2": Link(LIMPS)}, "n2": {"n1": Link(LinkModel(9))}}},
    ),
    (
        at_n1(e.ClockChanged, 3_000_000),  # the clock showed 500 us at 1000 us, and ran twice as fast since then
        {
            "n1.clock_us": 8_500, "n1.clock_set_us": NOW_US, "n1.clock_rate_ppm": 3_000_000,
            "n1.timers": {"quorum": Timer(NOW_US + 1_000 * 2 // 3, 60, 4_000)},
        },
    ),
]  # fmt: skip
SOURCES = [
    (
        at_n1(e.NodeObserved, "7f", PAUSED, CANDIDATE, 5, "n2", None, 6, 5, 4, 3, OLD),
        {
            "n1.id": "7f", "n1.status": PAUSED, "n1.role": CANDIDATE, "n1.current_term": 5, "n1.voted_for": "n2",
            "n1.leader": None, "n1.commit_index": 6, "n1.last_applied": 5, "n1.log": "1:1 | 2:1 3:2 4:3 | 4:3",
            "n1.config": OLD,
        },
    ),
    (at_n1(e.NodeObserved), {}),
    (
        e.NodeObserved(NOW_US, "n1", None, None, unknown=("vote", "commit", "applied", "last_index")),
        {
            "n1.voted_for": UNKNOWN, "n1.commit_index": UNKNOWN, "n1.last_applied": UNKNOWN,
            "n1.log": "1:1 | 2:1 3:2 4:3 5:3 | UNSET:UNSET",
        },
    ),
    (at_n1(e.SourceNoted, "slow disk"), {}),
    (at_n1(e.InvariantBroken, "Vote Once", "n1 votes twice"), {}),
]  # fmt: skip
TABLE = [*ELECTIONS, *LOGS, *SNAPSHOTS, *MEMBERS, *DISKS, *CLIENTS, *TRANSPORT, *FAULTS, *SOURCES]


@pytest.mark.parametrize(("event", "expected"), TABLE, ids=[type(event).__name__ for event, _ in TABLE])
def test_an_event_changes_this_and_nothing_else(event: e.Event, expected: dict[str, Any]) -> None:
    assert changes(event) == expected


@pytest.mark.parametrize("event", [event for event, _ in TABLE], ids=[type(event).__name__ for event, _ in TABLE])
def test_a_copy_of_the_cluster_doesnt_change_with_it(event: e.Event) -> None:
    cluster = full()
    copy = cluster.copy()
    assert copy == cluster

    cluster.fold([event])

    assert parts(copy) == parts(full())
    assert (copy.now_us, copy.position) == (full().now_us, POSITION)


def test_the_table_has_every_event_that_happens_to_a_cluster_of_several_nodes() -> None:
    rest = set(e.KINDS) - {type(event) for event, _ in TABLE}

    assert rest == {e.ClusterCreated, e.NodeJoined, e.NodeResumed}


def test_a_resumed_node_is_up_and_has_forgotten_nothing() -> None:
    cluster = full()

    cluster.fold([at_n1(e.NodePaused), at_n1(e.NodeResumed)])

    assert cluster.nodes["n1"].status is UP
    assert parts(cluster) == parts(full())


def test_a_client_gives_up_its_oldest_requests() -> None:
    cluster = Cluster()

    cluster.fold([at_n1(e.ClientAsked, "c1", sequence, "x=1") for sequence in range(1, 71)])

    assert [request.sequence for request in cluster.clients["c1"].outstanding] == list(range(7, 71))


@pytest.mark.parametrize(
    ("config_on", "snapshot", "committed", "applied", "machine"),
    [
        ("append", True, 2, 2, "a=1"),
        ("append", False, 1, 1, ""),
        ("apply", True, 3, 2, "a=1"),
        ("apply", False, 3, 1, ""),
    ],
)
def test_a_crashed_node_starts_again_from_its_snapshot(
    config_on: str, snapshot: bool, committed: int, applied: int, machine: str
) -> None:
    """With `config_on: apply`, the commit index is on disk together with the last configuration."""
    cluster = full()
    cluster.parameters = Parameters(config_on=config_on)
    node = cluster.nodes["n1"]
    if not snapshot:
        node.snapshot = None

    cluster.fold([at_n1(e.NodeCrashed), at_n1(e.NodeRestarted)])

    assert (node.status, node.commit_index, node.last_applied) == (UP, committed, applied)
    assert parts(cluster)["n1.machine"] == machine


def test_a_source_that_told_no_commit_index_tells_none_after_a_crash() -> None:
    cluster = Cluster()

    cluster.fold([at_n1(e.NodeCrashed)])

    assert (cluster.nodes["n1"].commit_index, cluster.nodes["n1"].last_applied) == (UNKNOWN, UNKNOWN)


# --- the first event, and a new node ---------------------------------------------------------------------------------


def test_a_cluster_begins_with_what_its_first_event_says() -> None:
    script, loads = (Scheduled(9, c.Heal()),), (Workload(100, start_us=30, client="c1"),)
    log = (Entry(1, 1, "config", "voters n1,n2"), Entry(2, 2, text="x=1"))
    cluster = Cluster()
    cluster.fold(
        [
            e.ClusterCreated(
                50, None, None, None, ("n1", "n2", "n3"), 7, ("vote-twice",), Parameters(snapshot_count=9), LIMPS,
                {"n2": e.InitialState(4, "n1", log)}, script, loads, 800, ("n3",), {"n1": {"n3": LinkModel(9)}},
                {"n1": 1_000_001}, {"n2": DiskModel(5)},
            )
        ]
    )  # fmt: skip
    n1, n2, n3 = (cluster.nodes[name] for name in ("n1", "n2", "n3"))
    limps, config = Link(LIMPS), Config(("n1", "n2"), (), ("n3",))

    assert (cluster.seed, cluster.off, cluster.parameters) == (7, ("vote-twice",), Parameters(snapshot_count=9))
    assert (cluster.script, cluster.script_done, cluster.link_model) == (script, 0, LIMPS)
    assert cluster.links == {
        "n1": {"n2": limps, "n3": Link(LinkModel(9))},
        "n2": {"n1": limps, "n3": limps},
        "n3": {"n1": limps, "n2": limps},
    }
    assert cluster.clients == {"c1": Client(workload=loads[0], next_due_us=80)}
    assert (n1.clock_rate_ppm, n2.clock_rate_ppm, n2.disk_model, n1.disk_model) == (
        1_000_001,
        1_000_000,
        DiskModel(5),
        None,
    )
    assert (n2.current_term, n2.voted_for, list(n2.log), n2.disk) == (4, "n1", [*log], Disk(4, "n1", 2))
    assert (n2.config, n2.config_index, n2.first_config) == (Config(("n1", "n2")), 1, config)
    assert (n1.config, n1.config_index, n1.current_term, n1.disk, n3.config) == (config, 0, 0, None, config)
    assert n1.machine._store is n3.machine._store


def test_a_configuration_that_counts_when_it_is_applied_doesnt_count_in_a_first_log() -> None:
    histories = {"n1": e.InitialState(1, None, (Entry(1, 1, "config", "voters n1"),))}
    cluster = Cluster()
    parameters = Parameters(config_on="apply")
    cluster.fold([e.ClusterCreated(0, None, None, None, ("n1", "n2"), parameters=parameters, histories=histories)])

    assert (cluster.nodes["n1"].config, cluster.nodes["n1"].config_index) == (Config(("n1", "n2")), 0)


def test_a_new_node_is_blank_and_has_links_to_all() -> None:
    cluster = full()
    cluster.link_model, cluster.parameters = LinkModel(3), Parameters(disk_write_us=1)

    cluster.fold([e.NodeJoined(NOW_US, "n3", None, None, "7f", OLD)])

    joined, usual = cluster.nodes["n3"], Link(LinkModel(3))
    assert (joined.id, joined.config, joined.current_term, joined.disk) == ("7f", OLD, 0, Disk())
    assert joined.machine == Machine()
    assert joined.machine._store is cluster.nodes["n1"].machine._store  # all nodes apply the same entries
    assert cluster.links == {
        "n1": {"n2": Link(LIMPS), "n3": usual},
        "n2": {"n1": Link(LinkModel(800), True), "n3": usual},
        "n3": {"n1": usual, "n2": usual},
    }


# --- what events say about themselves --------------------------------------------------------------------------------

WEIGHTS = {
    e.NOISE: """FsyncDone FsyncStarted HeldReleased LeadConfirmed LinkChanged MessageHeld RetryScheduled TimerCancelled
        TimerFired TimerSet TurnSkipped""",
    e.DETAIL: """BecameFollower ClientAnswered EntriesApplied EntryApplied LeaderLearned LeaseExpired
        LeaseRenewed MessageDropped
        MessageDuplicated MessageReceived MessageSent NodeObserved ProgressChanged ReadConfirmed ReadForwarded
        RequestAccepted SnapshotChunkStored TermAdvanced VoteCounted WatchNotified""",
    e.NORMAL: """AppendRefused BecamePreCandidate CatchUpRound CatchUpStarted ClientAsked ClockChanged ClusterCreated
        ConfigChanged DiskChanged EntriesAppended EntryAppended NodeJoined ParameterSet PeerForgotten ReadAbandoned
        ReadAnswered ReadStarted RequestIgnored RetryDue SnapshotTaken SourceNoted VoteGranted VoteRefused
        WatchStarted""",
    e.MAJOR: """BecameCandidate BecameLeader CatchUpEnded CommandGiven CommandLeftOut CommitAdvanced ConfigRefused
        DiskFoundTorn LogTruncated NodeCrashed NodePaused NodeRemoved NodeRestarted NodeResumed SnapshotInstalled
        TransferStarted""",
    e.ALARM: "InvariantBroken",
}


def test_each_kind_of_event_has_its_weight() -> None:
    found = {kind.__name__: bare(kind).importance() for kind in e.KINDS}

    assert found == {name: weight for weight, names in WEIGHTS.items() for name in names.split()}


@pytest.mark.parametrize(
    ("event", "importance"),
    [
        (at_n1(e.BecameFollower, rule="check_quorum"), e.MAJOR),
        (at_n1(e.BecameFollower, rule="leave_cluster"), e.MAJOR),
        (at_n1(e.BecameFollower, rule="adopt_term"), e.DETAIL),
        (at_n1(e.CommitAdvanced, 3, rule="follow_commit"), e.NORMAL),
        (at_n1(e.CommitAdvanced, 3, rule="advance_commit"), e.MAJOR),
        (e.NodeObserved(0, "n1", None, None, role=LEADER), e.NORMAL),
        (e.NodeObserved(0, "n1", None, None, status=UP), e.NORMAL),
        (e.NodeObserved(0, "n1", None, None, term=3), e.DETAIL),
        (at_n1(e.MessageSent, "n2", m.Heartbeat(1)), e.NOISE),
        (at_n1(e.MessageSent, "n2", m.HeartbeatReply(1)), e.NOISE),
        (at_n1(e.MessageSent, "n2", m.AppendEntries(1)), e.NOISE),
        (at_n1(e.MessageSent, "n2", m.AppendEntries(1, entries=(Entry(1, 1),))), e.DETAIL),
        (at_n1(e.MessageDuplicated, "n2", m.AppendEntriesReply(1), 3), e.NOISE),
        (at_n1(e.MessageReceived, "n2", m.AppendEntriesReply(1)), e.NOISE),
        (at_n1(e.MessageReceived, "n2", m.RequestVote(1)), e.DETAIL),
    ],
)
def test_what_an_event_tells_can_make_it_matter_more_or_less(event: e.Event, importance: int) -> None:
    assert event.importance() == importance


def test_a_step_begins_with_what_comes_from_outside() -> None:
    """Time, the network, a disk, a client or a person."""
    found = {kind.__name__ for kind in e.KINDS if bare(kind).starts_step}

    assert found == {
        "ClientAsked", "ClusterCreated", "CommandGiven", "CommandLeftOut", "FsyncDone", "MessageDropped",
        "MessageReceived", "RetryDue", "TimerFired", "TurnSkipped",
    }  # fmt: skip
    assert e.CommandGiven(0, None, None, None, c.Heal(), True).starts_step
    assert not at_n1(e.ClientAsked, "c1", 1, "x", cause=3).starts_step
    assert not at_n1(e.MessageDropped, "n2", "command").starts_step


@pytest.mark.parametrize(
    ("event", "rule"),
    [
        (at_n1(e.VoteGranted, "n2"), "grant_vote"),
        (at_n1(e.VoteGranted, "n2", 3, True), "grant_pre_vote"),
        (at_n1(e.VoteCounted, "n2", True), "count_vote"),
        (at_n1(e.VoteCounted, "n2", True, 3, True), "count_pre_vote"),
        (at_n1(e.VoteRefused, "n2", "term"), "reject_stale_term"),
        (at_n1(e.VoteRefused, "n2", "log"), "compare_logs"),
        (at_n1(e.VoteRefused, "n2", "voted"), "vote_once"),
        (at_n1(e.VoteRefused, "n2", "lease"), "keep_to_leader"),
        (at_n1(e.VoteRefused, "n2", "learner"), ""),
        (at_n1(e.AppendRefused, "n2", 3, "term"), "reject_stale_term"),
        (at_n1(e.AppendRefused, "n2", 3, "log"), "check_consistency"),
        (at_n1(e.ConfigRefused, OLD, "pending", rule="change_members"), "one_change_pending"),
        (at_n1(e.ConfigRefused, OLD, "several"), "one_at_a_time"),
        (at_n1(e.ConfigRefused, OLD, "own term"), "commit_before_change"),
        (at_n1(e.ConfigRefused, OLD, "joint"), "leave_joint"),
        (at_n1(e.ConfigRefused, OLD, "same"), "change_members"),
        (at_n1(e.ConfigRefused, OLD, "same", rule="leave_joint"), "leave_joint"),
        (at_n1(e.LogTruncated, 3), "append_entries"),
        (at_n1(e.LogTruncated, 3, rule="install_snapshot"), "install_snapshot"),
        (at_n1(e.VoteGranted, "n2", rule="take_over"), "take_over"),
        (at_n1(e.VoteCounted, "n2", True, rule="take_over"), "take_over"),
        (at_n1(e.VoteRefused, "n2", "log", rule="take_over"), "take_over"),
        (at_n1(e.AppendRefused, "n2", rule="take_over"), "take_over"),
        (at_n1(e.TermAdvanced, 3), ""),
    ],
)
def test_an_event_names_the_rule_behind_it(event: e.Event, rule: str) -> None:
    assert event.rule_id() == rule
