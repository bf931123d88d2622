"""What commands do to a cluster that runs."""

from __future__ import annotations

from typing import Any, get_args

import pytest

from raftlab.core import events as e
from raftlab.core.commands import (
    AnyCommand,
    ChangeMembers,
    Crash,
    DropMessage,
    DuplicateMessage,
    Partition,
    Pause,
    Propose,
    Read,
    Remove,
    Restart,
    Resume,
    SetClock,
    SetLink,
    SetParameters,
    SetTimer,
    TakeSnapshot,
    TransferLeadership,
)
from raftlab.core.errors import CommandError
from raftlab.core.model import Cluster
from raftlab.core.scenario import Scenario
from raftlab.documents.scenario import read_scenario
from raftlab.sim import Simulation
from raftlab.sim.command_checks import resolve, why_impossible
from raftlab.sim.commands import _HANDLERS
from raftlab.view.describe import describe
from tests.scenarios.run import Run


def play(text: str) -> Run:
    return Run(read_scenario(text, "test", "test.yaml"))


@pytest.mark.parametrize(("value", "steps_down"), [("true", ["n1"]), ("false", [])])
def test_check_quorum_reaches_the_leader_of_that_moment(value: str, steps_down: list[str]) -> None:
    played = play(f"""
nodes: 3
parameters: {{check-quorum: {"false" if value == "true" else "true"}}}
until: 3s
script:
  - {{at: 0s, timer: {{node: n1, after: 10ms}}}}
  - {{at: 1s, set: {{check-quorum: {value}}}}}
  - {{at: 2s, partition: [[n1], [n2, n3]]}}
""")

    assert [it.node for it in played.all(e.BecameFollower, rule="check_quorum")] == steps_down


@pytest.mark.parametrize(
    ("before", "latency", "at", "change"),
    [
        ("check-quorum: true, election-timeout: 1s, heartbeat-interval: 300ms", "2ms", "1900ms",
         "election-timeout: 150ms, heartbeat-interval: 50ms"),
        ("check-quorum: true, election-timeout: 2s, heartbeat-interval: 500ms", "30ms", "2300ms",
         "election-timeout: 150ms, heartbeat-interval: 100ms"),
        ("election-timeout: 300ms, heartbeat-interval: 200ms", "100ms", "1030ms", "check-quorum: true"),
        ("preset: etcd, election-timeout: 5s, heartbeat-interval: 1s", "2ms", "2100ms",
         "election-timeout: 150ms, heartbeat-interval: 50ms"),
    ],
)  # fmt: skip
def test_new_parameters_keep_a_healthy_leader(before: str, latency: str, at: str, change: str) -> None:
    played = play(f"""
nodes: 3
parameters: {{{before}}}
link: {{latency: {latency}, jitter: 0ms}}
until: 3s
script:
  - {{at: 0s, timer: {{node: n1, after: 20ms}}}}
  - {{at: {at}, set: {{{change}}}}}
  - {{at: 2200ms, propose: x=1}}
""")

    assert [it.node for it in played.all(e.BecameCandidate)] == ["n1"]
    assert not any("sent at 0" in describe(it) for it in played.all(e.LeadConfirmed) if not it.sent_us)


@pytest.mark.parametrize(
    ("timeout", "heartbeat", "expected"),
    [("2s-4s", "500ms", (2_000_000, 4_000_000, 500_000)), ("20ms-40ms", "5ms", (20_000, 40_000, 5_000))],
)
def test_set_changes_all_its_parameters_at_once(timeout: str, heartbeat: str, expected: tuple[int, int, int]) -> None:
    # One after the other, some of them would be refused: a timeout must stay longer than the heartbeat interval.
    setting = f"{{election-timeout: {timeout}, heartbeat-interval: {heartbeat}}}"

    found = play(f"nodes: 3\nuntil: 1s\nscript:\n  - {{at: 500ms, set: {setting}}}").cluster.parameters

    times = (found.election_timeout_min_us, found.election_timeout_max_us, found.heartbeat_interval_us)
    assert times == expected


def test_a_client_without_an_answer_asks_another_node() -> None:
    played = play("""
nodes: 3
until: 4s
script:
  - {at: 0s, timer: {node: n2, after: 10ms}}
  - {at: 1s, partition: [[n2], [n1, n3]]}
  - {at: 2s, propose: {text: "x=1", node: n2, retry: 500ms}}
""")

    assert [it.node for it in played.all(e.ClientAsked, 2)] == ["n2", "n3"]
    assert len(played.all(e.ClientAnswered, 2, outcome="ok")) == 1


@pytest.mark.parametrize(
    ("groups", "asked"),
    [
        ("[n1, n2], [n3, n4, n5]", ["n1", "n2", "n3", "n4"]),
        ("[n1, n2], [n3, n4], [n5]", ["n1", "n2", "n3", "n4", "n5"]),
    ],
)
def test_a_refused_client_asks_each_node_at_most_once_in_one_moment(groups: str, asked: list[str]) -> None:
    played = play(f"""
nodes: 5
parameters: {{check-quorum: true}}
until: 2500ms
script:
  - {{at: 0s, timer: {{node: n1, after: 20ms}}}}
  - {{at: 1s, partition: [{groups}]}}
  - {{at: 1010ms, timer: {{node: n5, after: 160ms}}}}
  - {{at: 2s, propose: {{text: "x=1", node: n1, retry: 1s}}}}
""")

    assert [it.node for it in played.all(e.ClientAsked)] == asked


def test_the_requests_of_a_client_count_from_1() -> None:
    played = play('nodes: 3\nuntil: 1s\nworkload: {every: 300ms, text: "x={n}"}')

    assert [it.text for it in played.all(e.ClientAsked)][:3] == ["x=1", "x=2", "x=3"]


def test_a_cut_link_with_another_latency_is_still_cut() -> None:
    cluster = play("""
nodes: 3
until: 1s
script:
  - {at: 500ms, partition: [[n1], [n2, n3]]}
  - {at: 600ms, link: {from: n1, to: n2, latency: 50ms}}
""").cluster

    assert cluster.link("n1", "n2").model.latency_us == 50_000
    assert cluster.is_cut("n1", "n2")


def test_the_messages_of_a_paused_node_are_lost_in_its_crash() -> None:
    played = play("""
nodes: 3
until: 2s
script:
  - {at: 1s, pause: n2}
  - {at: 1500ms, crash: n2}
""")

    lost = played.all(e.MessageDropped, node="n2", reason="down")
    assert len([it for it in lost if it.at_us == 1_500_000]) > 3


def test_a_node_in_no_group_of_a_partition_is_alone() -> None:
    cluster = play("nodes: 4\nuntil: 1s\nscript:\n  - {at: 500ms, partition: [[n1, n2]]}").cluster

    reached = {(a, b) for a in cluster.nodes for b in cluster.nodes if a < b and not cluster.is_cut(a, b)}
    assert reached == {("n1", "n2")}


def test_an_fsync_that_runs_when_its_disk_stalls_ends_after_the_stall() -> None:
    played = play("""
nodes: 1
disk: {fsync: 10ms}
until: 3s
script:
  - {at: 1s, propose: "x=1"}
  - {at: 1005ms, stall: {node: n1, for: 500ms}}
""")

    (done,) = played.all(e.FsyncDone, 1)
    assert done.at_us == 1_505_000


def test_a_disk_that_gets_another_speed_during_a_stall_still_stalls() -> None:
    played = play("""
nodes: 1
disk: {fsync: 10ms}
until: 3s
script:
  - {at: 1s, stall: {node: n1, for: 500ms}}
  - {at: 1100ms, disk: {node: n1, fsync: 20ms}}
  - {at: 1200ms, propose: "x=1"}
""")

    (done,) = played.all(e.FsyncDone, 1)
    assert done.at_us == 1_520_000


def test_a_client_waits_its_whole_time_for_the_answer_to_each_request() -> None:
    played = play("""
nodes: 3
until: 2s
script:
  - {at: 0s, timer: {node: n1, after: 10ms}}
  - {at: 1s, propose: {text: "x=1", node: n1, retry: 500ms}}
  - {at: 1200ms, partition: [[n1], [n2, n3]]}
  - {at: 1300ms, propose: {text: "x=2", node: n1, retry: 500ms}}
""")

    assert [it.at_us for it in played.all(e.RetryDue)] == [1_800_000]


def test_a_client_that_follows_a_hint_keeps_the_time_of_its_next_request() -> None:
    played = play("""
nodes: 3
until: 1s
script:
  - {at: 0s, timer: {node: n1, after: 10ms}}
workload: {every: 300ms, text: "x={n}", node: n2, retry: 500ms}
""")

    asked = [(it.node, it.next_due_us) for it in played.all(e.ClientAsked, sequence=2)]
    assert asked == [("n2", 900_000), ("n1", None)]


def cluster() -> Cluster:
    """n1 leads, n2 and n5 follow, n3 is paused, n4 is crashed, and n6 was removed."""
    return play("""
nodes: 6
parameters: {check-quorum: false}
until: 1s
script:
  - {at: 0s, timer: {node: n1, after: 10ms}}
  - {at: 300ms, pause: n3}
  - {at: 300ms, crash: n4}
  - {at: 300ms, remove: n6}
""").cluster


@pytest.mark.parametrize(
    ("command", "running", "paused", "crashed", "removed"),
    [
        (Crash, True, True, False, False),
        (Restart, False, False, True, False),
        (Pause, True, False, False, False),
        (Resume, False, True, False, False),
        (Remove, True, True, True, False),
        (TakeSnapshot, True, False, False, False),
    ],
)
def test_which_command_is_possible_in_which_status(
    command: type[Any], running: bool, paused: bool, crashed: bool, removed: bool
) -> None:
    it = cluster()

    assert [not why_impossible(it, command(name)) for name in ("n2", "n3", "n4", "n6")] == [
        running,
        paused,
        crashed,
        removed,
    ]
    assert why_impossible(it, command("n9"))


@pytest.mark.parametrize(
    ("possible", "impossible"),
    [
        (SetClock("n1", 1), SetClock("n1", 0)),
        (SetClock("n1", 100_000_000), SetClock("n1", 100_000_001)),
        (SetTimer("n2", 0), SetTimer("n2", 0, "heartbeat")),
        (SetTimer("n1", 0, "heartbeat"), SetTimer("n1", 0)),
        (ChangeMembers(("n1", "n7", "n8", "n9")), ChangeMembers(("n1", "n7", "n8", "n9", "n10"))),
        (ChangeMembers(("n1",), ("n2",)), ChangeMembers(("n1",), ("n1",))),
        (ChangeMembers(("n4",)), ChangeMembers((), ("n4",))),
        (ChangeMembers(("n1",)), ChangeMembers(("n1", "n6"))),
        (ChangeMembers(("n1",)), ChangeMembers(("n1", "crashed-2"))),
        (SetParameters({"heartbeat_interval_us": 149_999}), SetParameters({"heartbeat_interval_us": 150_000})),
        (Partition((("n1",), ("n2",))), Partition((("n1",), ("n9",)))),
        (SetLink("n1", "n2"), SetLink("n1", "n9")),
        (TransferLeadership("n4"), TransferLeadership("n9")),
        (Propose("x=1"), Propose("x=1", "n9")),
    ],
)
def test_how_far_a_command_can_go(possible: AnyCommand, impossible: AnyCommand) -> None:
    it = cluster()

    assert not why_impossible(it, possible)
    assert why_impossible(it, impossible)


def test_only_a_message_on_its_way_can_be_dropped_or_doubled() -> None:
    it = cluster()
    flight = next(iter(it.flights))

    assert [not why_impossible(it, DropMessage(flight)), not why_impossible(it, DuplicateMessage(flight))] == [
        True,
        True,
    ]
    assert [not why_impossible(it, DropMessage(0)), not why_impossible(it, DuplicateMessage(0))] == [False, False]


@pytest.mark.parametrize(
    ("command", "meant"),
    [
        (Crash("leader"), Crash("n1")),
        (Crash("follower-1"), Crash("n2")),
        (Crash("follower-2"), Crash("n5")),
        (Crash("follower-3"), Crash("follower-3")),
        (Restart("crashed-1"), Restart("n4")),
        (SetLink("leader", "follower-1"), SetLink("n1", "n2")),
        (TransferLeadership("follower-1"), TransferLeadership("n2")),
        (Propose("x=1"), Propose("x=1")),
        (Partition((("leader", "n2"), ("crashed-1",))), Partition((("n1", "n2"), ("n4",)))),
        (ChangeMembers(("leader", "n5"), ("follower-1",)), ChangeMembers(("n1", "n5"), ("n2",))),
    ],
)
def test_whom_a_role_means(command: AnyCommand, meant: AnyCommand) -> None:
    assert resolve(cluster(), command) == meant


def test_without_a_leader_every_running_node_is_a_follower() -> None:
    it = play("nodes: 3\nuntil: 1ms").cluster

    assert resolve(it, Crash("follower-3")) == Crash("n3")
    assert why_impossible(it, resolve(it, Crash("leader")))


def test_a_persons_command_comes_after_all_that_is_due_before_it() -> None:
    events: list[e.Event] = []
    simulation = Simulation.begin(Scenario(nodes=("n1", "n2", "n3")), events.append)
    simulation.give(Crash("n1"), 1_000_000)
    given = next(at for at, event in enumerate(events) if isinstance(event, e.CommandGiven))

    assert len([event for event in events if isinstance(event, e.BecameLeader)]) == 1
    assert (events[given].at_us, given) == (1_000_000, len(events) - 2)
    with pytest.raises(CommandError):
        simulation.give(Crash("n1"), 1_000_001)
    assert len(events) == given + 2


def test_a_message_can_be_dropped_or_arrive_twice() -> None:
    for command, arrivals in ((None, 1), (DropMessage, 0), (DuplicateMessage, 2)):
        events: list[e.Event] = []
        simulation = Simulation.begin(Scenario(nodes=("n1", "n2", "n3")), events.append)
        while not simulation.cluster.flights:
            simulation.take_next()
        flight, sent = next(iter(simulation.cluster.flights.items()))
        if command is not None:
            simulation.give(command(flight), simulation.cluster.now_us)
        simulation.run(simulation.cluster.now_us + 30_000)

        arrived = [event for event in events if isinstance(event, e.MessageReceived) and event.message == sent.message]
        assert len([event for event in arrived if event.node == sent.to]) == arrivals
        assert [event.at_us for event in arrived if event.node == sent.to][:1] == [sent.due_us][:arrivals]


def test_a_run_stops_at_the_end_of_a_step() -> None:
    events: list[e.Event] = []
    simulation = Simulation.begin(Scenario(nodes=("n1", "n2", "n3")), events.append)
    begun = len(events)
    simulation.run_events(50)

    assert len(events) >= begun + 50
    simulation.take_next()
    assert events[begun + 50 :][0].at_us <= events[-1].at_us
    assert sum(event.starts_step for event in events[begun + 49 :]) <= 2


def test_a_disk_that_needs_no_time_can_stall_too() -> None:
    played = play("""
nodes: 1
until: 3s
script:
  - {at: 1s, stall: {node: n1, for: 500ms}}
  - {at: 1200ms, propose: "x=1"}
""")

    assert [it.at_us for it in played.all(e.CommitAdvanced, 1)] == [1_500_000]


@pytest.mark.parametrize(
    ("before", "command", "reason"),
    [
        ("crash: n1", "transfer: n2", "needs a leader"),
        ("crash: n1", "members: [n1, n2]", "needs a leader"),
        ("crash: n1", "leave-joint: ", "needs a leader"),
        ("crash: n1", "keep-alive: L1", "needs a leader"),
        ("crash: n1", "watch: x", "needs a leader"),
        ("pause: n2", "watch: {key: x, node: n2}", "n2 is paused"),
        ("heal: ", "transfer: n1", "already the leader"),
        ("heal: ", "transfer: n3", "n3 isn't in the leader's list"),
        ("transfer: n2", "transfer: n2", "already started"),
        ("heal: ", "snapshot: n2", "no new entries"),
    ],
)
def test_a_command_that_no_node_acts_on_says_why(before: str, command: str, reason: str) -> None:
    script = f"[{{at: 0s, timer: {{node: n1, after: 1ms}}}}, {{at: 90ms, {before}}}, {{at: 90ms, {command}}}]"
    run = play(f"{{nodes: 3, learners: [n3], until: 100ms, script: {script}}}")
    assert reason in [it for it in run.events if isinstance(it, e.CommandGiven)][-1].refused


def test_a_client_with_a_session_sends_one_request_at_a_time() -> None:
    played = play("""
until: 2s
script:
  - {at: 0s, crash: n3}
  - {at: 1s, propose: {text: a=1, node: n3, retry: 500ms}}
  - {at: 1100ms, propose: {text: b=1, retry: 500ms}}
  - {at: 1700ms, propose: {text: c=1, retry: 500ms}}
""")

    assert played.cluster.nodes["n1"].machine.items() == [("a", "1"), ("c", "1")]


def test_a_client_tries_other_nodes_whatever_their_names_are() -> None:
    played = play("""
nodes: [rome, paris, berlin]
until: 2s
script:
  - {at: 0s, partition: [[paris, berlin]]}
  - {at: 1s, propose: {text: x=1, node: rome, retry: 300ms}}
""")

    assert played.cluster.nodes["paris"].machine.value("x") == "1"


def test_the_limit_for_a_request_counts_bytes() -> None:
    played = play("""
parameters: {max-request-bytes: 4}
until: 2s
script: [{at: 1s, propose: x=é}, {at: 1s, propose: y=éé}]
""")

    assert played.cluster.nodes["n1"].machine.items() == [("x", "é")]


def test_running_timers_follow_a_new_clock_speed() -> None:
    played = play("""
nodes: 1
until: 2s
script: [{at: 0s, timer: {node: n1, after: 1s}}, {at: 500ms, clock: {node: n1, rate: 5}}]
""")

    assert [it.at_us for it in played.all(e.BecameLeader)] == [600_000]


def test_a_shorter_stall_ends_a_waiting_fsync_earlier() -> None:
    played = play("""
nodes: 1
disk: {fsync: 1ms}
until: 2s
script: [{at: 0s, stall: {node: n1, for: 1500ms}}, {at: 1s, stall: {node: n1, for: 0s}}]
""")

    assert played.all(e.FsyncDone)[0].at_us == 1_001_000


def test_a_read_lease_ends_while_nothing_happens() -> None:
    played = play("""
nodes: 3
parameters: {read-mode: lease, election-timeout: 150ms-3s}
until: 1300ms
script:
  - {at: 0s, timer: {node: n1, after: 151ms}}
  - {at: 1s, crash: n1}
  - {at: 1200ms, timer: {node: n2, after: 0s}}
""")

    assert [it.node for it in played.all(e.BecameLeader)] == ["n1", "n2"]


@pytest.mark.parametrize(
    ("command", "reason"),
    [
        ("crash: leader", "the cluster has no leader at this time"),
        ("partition: [[leader], [n2]]", "the cluster has no leader at this time"),
        ("crash: follower-4", "too few followers are running at this time, so there is no `follower-4`"),
        ("restart: crashed-1", "too few nodes are crashed at this time, so there is no `crashed-1`"),
    ],
)
def test_a_role_that_no_node_has_is_not_called_an_unknown_node(command: str, reason: str) -> None:
    played = play(f"nodes: 3\nuntil: 2ms\nscript: [{{at: 1ms, {command} }}]")

    assert [it.refused for it in played.events if isinstance(it, e.CommandGiven)] == [reason]


@pytest.mark.parametrize("key", ["my key", "x*", "x; x=5", ""])
def test_a_read_needs_a_key_that_a_command_can_write(key: str) -> None:
    cluster = Simulation.begin(Scenario("read", nodes=("n1",)), lambda event: None).cluster

    assert "is not a valid key" in why_impossible(cluster, Read(key))
    assert not why_impossible(cluster, Read("/shop/a-1"))


def test_an_alias_does_not_allow_a_link_from_a_node_to_itself() -> None:
    script = "[{at: 0s, timer: {node: n1, after: 10ms}}, {at: 1s, link: {from: leader, to: n1, cut: true}}]"

    played = play(f"{{nodes: 3, until: 2s, script: {script}}}")

    assert not played.all(e.LinkChanged)
    assert [it.rule for it in played.all(e.TimerSet) if it.due_us == 10_000] == [None]


def test_setting_the_same_value_again_does_not_delay_check_quorum() -> None:
    script = "{at: 0s, timer: {node: n1, after: 10ms}}, {at: 1s, partition: [[n1], [n2, n3]]}"
    again = "".join(f", {{at: {at}ms, set: {{check-quorum: true}}}}" for at in range(1000, 2000, 100))

    played = play(f"{{nodes: 3, until: 2s, parameters: {{check-quorum: true}}, script: [{script}{again}]}}")

    assert played.all(e.BecameFollower, 1, 1.31, rule="check_quorum")


def test_many_other_requests_do_not_end_a_retry() -> None:
    script = "{at: 0s, timer: {node: n1, after: 10ms}}, {at: 1s, partition: [[n1], [n2, n3]]}"
    script += ", {at: 1s, propose: {text: x=1, retry: 1s}}" + ", {at: 1001ms, propose: {text: y=1, node: n1}}" * 70

    played = play(f"{{nodes: 3, until: 3s, script: [{script}]}}")

    assert len(played.all(e.ClientAsked, text="x=1")) > 1


def test_a_forwarded_command_without_a_session_is_not_repeated() -> None:
    start = "{nodes: 3, until: 2s, parameters: {forward-proposals: true}, script: ["
    start += "{at: 0s, timer: {node: n1, after: 20ms}}, {at: 1s, propose: {text: add x 1, node: n2}}"
    events = play(start + "]}").events
    sent = next(at for at, it in enumerate(events) if type(getattr(it, "message", None)).__name__ == "Proposal")

    assert not play(start + f", {{at: 1001ms, duplicate: {sent}}}]}}").all(e.MessageDuplicated)


def test_the_simulation_has_an_effect_for_each_command() -> None:
    assert set(_HANDLERS) == set(get_args(AnyCommand))


def test_if_a_node_knows_no_leader_the_client_asks_the_next_node_at_once() -> None:
    played = play("{nodes: 3, until: 100ms, script: [{at: 10ms, propose: {text: x=1, node: n2, retry: 1s}}]}")

    assert [(it.at_us, it.node) for it in played.all(e.ClientAsked)] == [(10_000, it) for it in ("n2", "n3", "n1")]
