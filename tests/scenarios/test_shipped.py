"""The scenarios that ship, each with what it teaches: it really happens, and no invariant is broken."""

from __future__ import annotations

import re
from collections.abc import Callable
from itertools import pairwise
from statistics import mean

import pytest

from raftlab.content import data_path
from raftlab.core import events as e
from raftlab.core.messages import AppendEntries, AppendEntriesReply, InstallSnapshot, PreVote, ReadIndex, TimeoutNow
from raftlab.core.rulebook import RULES
from raftlab.core.scenario import TOPICS
from raftlab.documents.writing import write_scenario
from raftlab.session import open_scenario
from raftlab.session.opening import scenario_names, shipped_scenarios
from tests.engine.variants import played
from tests.scenarios.run import Run, changed, shipped

ALL = scenario_names()


@pytest.mark.parametrize("name", ALL)
def test_what_ships_says_what_it_teaches_and_how_long_it_lasts(name: str) -> None:
    scenario = open_scenario(name)

    assert scenario.title != name
    assert scenario.end_us
    assert scenario.topic in TOPICS
    assert write_scenario(scenario)


@pytest.mark.parametrize("name", ALL)
def test_the_words_of_a_scenario_fit_a_list_and_are_clear_alone(name: str) -> None:
    scenario = open_scenario(name)
    sentences = re.split(r"(?<=\.) ", scenario.teaches)

    assert len(scenario.title) <= 44
    assert len(sentences) == 2
    assert len(sentences[0]) <= 57
    assert len(sentences[1]) <= 85
    assert all(it.endswith(".") for it in sentences)
    assert not re.match(r"(It|Its|Who|Whoever|What)\b", scenario.title)
    assert not re.match(r"(It|Its|Who|Whoever|What)\b", scenario.teaches)
    if scenario.topic == "broken rules":
        assert sentences[1].startswith("Otherwise ")
    assert "server" not in data_path("lessons", "scenarios", f"{name}.yaml").read_text("utf-8")


def transfer_ms(run: Run, node: str) -> int:
    """How long after the command at 2 s a node becomes the leader."""
    (leader,) = run.all(e.BecameLeader, 2, node=node)
    return round((leader.at_us - 2_000_000) / 1000)


def commit_ms(run: Run, after: float, before: float) -> int:
    """How long a request takes on average, to the nearest 5 ms."""
    asked = {it.sequence: it.at_us for it in run.all(e.ClientAsked)}
    took = [it.at_us - asked[it.sequence] for it in run.all(e.ClientAnswered, after, before, outcome="ok")]
    return 5 * round(mean(took) / 5000)


MEASURED: dict[str, Callable[[Run], str]] = {
    "batching": lambda run: f"{round(len(run.entries(2.1, 3)) / len(run.entries(1.1, 2)))} times as many",
    "leadership-transfer": lambda run: f"after only {transfer_ms(run, 'n3')} ms",
    "pipelining": lambda run: f"{round(run.committed(1.2, 2) / run.committed(2.2, 3))} times as many",
    "snapshot-in-chunks": lambda run: f"in {len({it.offset for it in run.sent(InstallSnapshot)})} pieces",
    "wan-regions": lambda run: (
        f"about {commit_ms(run, 1, 3)} ms with the leader in Europe, and about {commit_ms(run, 4, 6)} ms in Asia"
    ),
}


@pytest.mark.parametrize("name", MEASURED)
def test_the_numbers_in_the_words_are_those_of_the_run(name: str) -> None:
    run = shipped(name)

    assert MEASURED[name](run) in run.scenario.teaches


def keeps_all(run: Run) -> bool:
    """Whether all nodes still have at the end what was committed when the first node crashed."""
    (crash,) = run.all(e.NodeCrashed)
    last = max(it.index for it in run.all(e.CommitAdvanced, 0, crash.at_us / 1e6))
    logs = [node.log for node in run.cluster.nodes.values()]
    stored = {it.entry.index: it.entry.term for it in run.all(e.EntryAppended, 0, crash.at_us / 1e6, node=crash.node)}
    return all(log.term_at(index) == stored[index] for log in logs for index in range(1, last + 1))


def catches_up_at_once(run: Run, node: str) -> bool:
    """Whether a node refuses nothing after its restart, and gets in one message all that the leader has then."""
    (back,) = run.all(e.NodeRestarted, node=node)
    after = back.at_us / 1e6
    known = max(it.entry.index for it in run.all(e.EntryAppended, 0, after))
    return run.all(e.EntriesAppended, after, node=node)[0].entries[-1].index >= known and not run.all(e.AppendRefused)


def stop_s(run: Run, after: float) -> int:
    """How long no client gets an answer, from the last one before a time on."""
    times = [it.at_us / 1e6 for it in run.all(e.ClientAnswered, outcome="ok")]
    return round(min(it for it in times if it > after) - max(it for it in times if it <= after))


SHOWN: dict[str, tuple[str, Callable[[Run], object]]] = {
    "leader-crash": ("No committed entry is lost.", keeps_all),
    "lagging-follower": ("gets all these entries in one message.", lambda run: catches_up_at_once(run, "n5")),
    "etcd-defaults": (
        "etcd needs 1 to 2 s to notice a crashed leader.",
        lambda run: 1 <= silence_s(run, "n3") <= 2,
    ),
    "snapshot-in-chunks": (
        "The leader repeats only the lost piece of a snapshot.",
        lambda run: len(run.sent(InstallSnapshot, 4.5)) == len({it.offset for it in run.sent(InstallSnapshot)}) + 1,
    ),
    "log-read": (
        "The leader applies this new entry and then answers",
        lambda run: (
            [it.at_us for it in run.all(e.ClientAnswered, 2)]
            == [it.at_us for it in run.all(e.EntryApplied, 2, node="n1")]
        ),
    ),
    "redirects": (
        "After the leader's crash, the client must ask again",
        lambda run: {it.leader for it in run.all(e.ClientAnswered, 2, 2.2, node="n3")} == {"n1"},
    ),
    "disk-stall": ("commits stop for 1 s,", lambda run: stop_s(run, 3.1) == 1),
    "wide-area": (
        "If all timeouts are shorter, no vote arrives in time, and nobody can win.",
        lambda run: run.leaders() and not played("timeout-below-round-trip", True).leaders(),
    ),
    "acknowledge-before-fsync": (
        "Otherwise a power cut can erase a committed entry.",
        lambda run: "Leader Completeness" in played("acknowledge-before-fsync", True).broken(),
    ),
}
"""Sentences that a run once didn't show, each with what must happen in the run."""


@pytest.mark.parametrize("name", SHOWN)
def test_what_a_scenario_teaches_happens_in_its_run(name: str) -> None:
    run, (sentence, happens) = shipped(name), SHOWN[name]

    assert sentence in run.scenario.teaches
    assert happens(run)


def silence_s(run: Run, node: str) -> float:
    """How long a node has heard nothing when it first asks the others after a crash."""
    (crash,) = run.all(e.NodeCrashed)
    asked = run.all(e.BecamePreCandidate, crash.at_us / 1e6, node=node)[0].at_us
    return (asked - run.all(e.MessageReceived, 0, asked / 1e6, node=node)[-1].at_us) / 1e6


def deleted(run: Run, before: float) -> int:
    """How many entries n1 has deleted from its log."""
    return int(run.all(e.SnapshotTaken, 0, before, node="n1")[-1].compacted_index)


def election_ms(run: Run, node: str, after: float) -> int:
    """How long a node needs from the start of its election to the majority."""
    start, end = (run.all(kind, after, node=node)[0].at_us for kind in (e.BecameCandidate, e.BecameLeader))
    return round((end - start) / 1000)


TOLD: dict[str, Callable[[Run], str]] = {
    "back-off-by-term": lambda run: f"needed {len(run.all(e.AppendRefused, node='n3')) + 1} tries",
    "batching": lambda run: f"n3 gets all {run.entries(1, 1.1)[0]} entries",
    "etcd-defaults": lambda run: f"for {silence_s(run, 'n3'):.1f} s",
    "snapshot-in-chunks": lambda run: f"deleted entries 1 to {deleted(run, 4.5)}",
    "snapshot-install": lambda run: f"deleted entries 1 to {deleted(run, 4.5)}",
    "transfer-aborted": lambda run: f"refused {len(run.all(e.ClientAnswered, outcome='transferring'))} commands",
    "wan-regions": lambda run: f"after {round(run.all(e.ClientAnswered)[0].at_us / 1000) - 1000} ms",
    "wide-area": lambda run: f"needed {election_ms(run, 'n5', 2)} ms",
}


@pytest.mark.parametrize("name", TOLD)
def test_the_numbers_in_a_story_are_those_of_the_run(name: str) -> None:
    run = shipped(name)

    assert TOLD[name](run) in " ".join(f"{line.say} {line.why}" for line in run.scenario.beats)


def test_they_are_listed_in_the_order_of_teaching() -> None:
    found = shipped_scenarios()

    assert sorted(it.name for it in found) == list(ALL)
    assert [it.name for it in found[:5]] == [
        "healthy-cluster", "leader-crash", "split-vote", "symmetric-partition", "lagging-follower",
    ]  # fmt: skip
    assert list(dict.fromkeys(it.topic for it in found)) == list(TOPICS)
    assert all(
        one.title.casefold() < other.title.casefold() for one, other in pairwise(found[5:]) if one.topic == other.topic
    )
    assert [TOPICS.index(it.topic) for it in found] == sorted(TOPICS.index(it.topic) for it in found)


def test_what_stands_under_the_rules_shows_a_broken_variant() -> None:
    shown = {variant.scenario for rule in RULES for variant in rule.variants}

    assert {it.name for it in shipped_scenarios() if it.topic == "broken rules"} <= shown


@pytest.mark.parametrize("name", [name for name in ALL if not open_scenario(name).off])
def test_no_invariant_is_broken(name: str) -> None:
    assert shipped(name).all(e.InvariantBroken) == []


# -- Elections ---------------------------------------------------------------------------------------------------


def test_pre_vote() -> None:
    run = shipped("pre-vote")

    assert run.sent(PreVote, 2, 5, node="n5")
    assert run.leaders() == ["n1"]
    assert run.cluster.nodes["n5"].current_term == 1
    assert run.cluster.nodes["n5"].last_applied == run.cluster.nodes["n1"].last_applied > 30


def test_disruptive_server() -> None:
    run = shipped("disruptive-server")

    assert run.leaders(before=5) == ["n1"]
    assert run.all(e.BecameFollower, 5, rule="adopt_term", node="n1")
    assert run.leaders(after=5)
    assert run.cluster.nodes["n1"].current_term > 10


def test_check_quorum() -> None:
    run = shipped("check-quorum")

    (down,) = run.all(e.BecameFollower, rule="check_quorum")
    assert down.node == "n1"
    assert run.leaders() == ["n1", "n2"]
    assert [(it.node, it.outcome) for it in run.all(e.ClientAnswered)] == [("n1", "refused"), ("n2", "ok")]
    # Without the rule, the old leader accepts the command, and never answers.
    alone = changed("check-quorum", check_quorum=False)
    assert not alone.all(e.BecameFollower, 1, node="n1")
    assert [(it.node, it.outcome) for it in alone.all(e.ClientAnswered)] == [("n2", "ok")]


def test_leadership_transfer() -> None:
    run = shipped("leadership-transfer")

    assert run.sent(TimeoutNow)
    (leader,) = run.all(e.BecameLeader, 2)
    assert leader.node == "n3"
    assert leader.at_us < 2_100_000
    assert {it.commit_index for it in run.cluster.nodes.values()} == {12}


def test_transfer_aborted() -> None:
    run = shipped("transfer-aborted")

    assert [it.target for it in run.all(e.TransferStarted)] == ["n3", None]
    assert run.all(e.ClientAnswered, 2.1, 2.25, outcome="transferring")
    assert run.leaders() == ["n1"]
    assert run.committed(2.3, 5) > 40


def test_bridge_partition() -> None:
    run = shipped("bridge-partition")

    assert len(run.all(e.LinkChanged, 2, 3, cut=True)) == 2, "one link breaks, in both directions"
    assert run.leaders(2, 3.5) == ["n3", "n1"] * 3
    assert run.leaders(3.5) == []
    assert run.committed(3.5, 8) == 1


def test_constrained_election() -> None:
    run = shipped("constrained-election")

    assert run.cluster.nodes["n5"].log.last_index < run.cluster.nodes["n2"].commit_index
    assert run.all(e.VoteRefused, 3, reason="log", candidate="n5")
    assert run.leaders() == ["n1"]
    assert run.committed(2.2, 12) == 0


def test_clock_drift() -> None:
    run = shipped("clock-drift")

    assert len(run.all(e.BecameCandidate, 2, 3, node="n3")) > 10
    assert run.all(e.BecameFollower, 2, 3, node="n1")
    assert run.leaders()[-1] == "n3"
    assert run.leaders(3) == []
    beats = run.all(e.TimerFired, 3, 4, node="n3", timer="heartbeat")
    assert len(beats) >= 99, "one each 10 ms instead of one each 50 ms"


def test_etcd_defaults() -> None:
    run = shipped("etcd-defaults")

    (second,) = run.all(e.BecameLeader, 5, 9)
    assert 6 < second.at_us / 1e6 < 7.5
    assert run.all(e.BecamePreCandidate)
    assert run.all(e.FsyncDone)
    assert len(run.leaders(11)) == 1


def test_wan_regions() -> None:
    run = shipped("wan-regions")

    def latency_us(after: float, before: float) -> float:
        asked = {it.sequence: it.at_us for it in run.all(e.ClientAsked, after, before)}
        answered = run.all(e.ClientAnswered, after, before, outcome="ok")
        return mean(it.at_us - asked[it.sequence] for it in answered if it.sequence in asked)

    assert run.leaders() == ["eu1", "jp1"]
    assert 80_000 < latency_us(1, 3) < 95_000
    assert latency_us(4, 6) > 160_000


# -- Members -----------------------------------------------------------------------------------------------------


def test_joint_consensus() -> None:
    run = shipped("joint-consensus")

    joint = [it.config for it in run.all(e.ConfigChanged, node="n1") if it.config.outgoing]
    assert [(it.outgoing, it.voters) for it in joint] == [(("n1", "n2", "n3"), ("n4", "n5", "n6"))]
    assert run.all(e.BecameFollower, node="n1", rule="leave_cluster")
    assert set(run.leaders(2)) in ({"n4"}, {"n5"}, {"n6"})
    assert run.cluster.nodes["n4"].config.voters == ("n4", "n5", "n6")
    assert run.cluster.nodes["n4"].commit_index == 5


def test_single_server_change() -> None:
    run = shipped("single-server-change")

    voters = list(dict.fromkeys(it.config.voters for it in run.all(e.ConfigChanged, node="n1")))
    assert voters == [("n1", "n2", "n3"), ("n1", "n2", "n3", "n4"), ("n1", "n2", "n4")]
    assert not [it for it in run.all(e.ConfigChanged) if it.config.outgoing]
    assert run.cluster.nodes["n4"].config.voters == ("n1", "n2", "n4")
    assert run.leaders() == ["n1"]


def test_learner_promotion() -> None:
    run = shipped("learner-promotion")

    assert [it.round for it in run.all(e.CatchUpRound, new_node="n4")] == [2, 0]
    (done,) = run.all(e.CatchUpEnded)
    assert done.outcome == "done"
    assert not [it for it in run.all(e.ConfigChanged, before=done.at_us / 1e6) if "n4" in it.config.voters]
    assert "n4" in run.cluster.nodes["n1"].config.voters


def test_removed_leader() -> None:
    run = shipped("removed-leader")

    (left,) = run.all(e.BecameFollower, node="n1", rule="leave_cluster")
    (appended,) = run.all(e.ConfigChanged, node="n1")
    assert appended.config.members() == ("n2", "n3", "n4")
    assert run.all(e.CommitAdvanced, appended.at_us / 1e6, left.at_us / 1e6 + 1e-6, node="n1")
    assert left.at_us > appended.at_us
    assert set(run.leaders(2)) in ({"n2"}, {"n3"}, {"n4"})


def test_removed_server_disrupts() -> None:
    run = shipped("removed-server-disrupts")

    assert len(run.all(e.BecameFollower, 2.2, 6, rule="adopt_term")) > 5
    assert run.all(e.BecameCandidate, 6.5, node="n4")
    assert run.all(e.VoteRefused, 6.5, reason="lease", candidate="n4")
    assert not run.all(e.BecameFollower, 6.5)
    assert run.leaders(6.5) == []


# -- Snapshots ---------------------------------------------------------------------------------------------------


def test_snapshot_install() -> None:
    run = shipped("snapshot-install")

    (installed,) = run.all(e.SnapshotInstalled, node="n3")
    assert 4.5 < installed.at_us / 1e6 < 4.6
    assert not run.all(e.EntryAppended, 4.5, installed.at_us / 1e6, node="n3")
    assert run.cluster.nodes["n3"].last_applied == run.cluster.nodes["n2"].last_applied
    assert run.values("x") == {"3"}


def test_snapshot_in_chunks() -> None:
    run = shipped("snapshot-in-chunks")

    offsets = [it.offset for it in run.all(e.SnapshotChunkStored, node="n3")]
    assert len(offsets) > 5
    assert offsets == sorted(set(offsets))
    sent = [it.offset for it in run.sent(InstallSnapshot, 4.53)]
    assert len(sent) > len(set(sent)), "a lost piece is sent again"
    assert run.all(e.SnapshotInstalled, node="n3")
    assert run.sent(AppendEntries, 4.5, 4.75, to="n3")


def test_snapshot_during_membership_change() -> None:
    run = shipped("snapshot-during-membership-change")

    assert [it for it in run.all(e.SnapshotTaken, 2, 6, node="n1") if it.config.outgoing]
    (installed,) = run.all(e.SnapshotInstalled, node="n3")
    assert installed.config.outgoing == ("n1", "n2", "n3")
    assert run.all(e.SnapshotInstalled, node="n4")
    assert run.cluster.nodes["n4"].config.voters == ("n1", "n2", "n4")
    assert not run.cluster.nodes["n4"].config.outgoing


# -- Reads -------------------------------------------------------------------------------------------------------


def test_log_read() -> None:
    run = shipped("log-read")

    assert [it.entry.text for it in run.all(e.EntryAppended, 2, node="n1")] == ["get x", "get x"]
    assert [it.answer for it in run.all(e.ClientAnswered, 2)] == ["1", "1"]
    assert not run.all(e.ReadAnswered)


def test_read_index() -> None:
    run = shipped("read-index")

    answers = [(it.value, it.node) for it in run.all(e.ReadAnswered)]
    assert answers == [(None, "n1"), ("1", "n1")]
    assert [it.entry.kind for it in run.all(e.EntryAppended, node="n1", before=1)] == ["noop"]
    (read,) = run.all(e.ReadStarted, 2, 3)
    (answered,) = run.all(e.ReadAnswered, 2, 3)
    assert answered.at_us - read.at_us > 20_000  # a round trip
    assert run.all(e.ReadAbandoned, 3, node="n1")


def test_lease_read() -> None:
    run = shipped("lease-read")

    reads, answers = run.all(e.ReadStarted, node="n1"), run.all(e.ReadAnswered, node="n1")
    assert [it.at_us for it in answers] == [2_000_000, 3_050_000]
    assert [it.at_us for it in reads] == [2_000_000, 3_050_000, 3_200_000]
    assert run.all(e.ReadAbandoned, 4, node="n1")


def test_follower_read() -> None:
    run = shipped("follower-read")

    assert [it.node for it in run.all(e.ReadAnswered)] == ["n3", "n2"]
    assert len(run.sent(ReadIndex)) == 2
    assert [it.origin for it in run.all(e.ReadStarted, node="n1")] == ["n3", "n2"]
    assert run.all(e.ReadAnswered)[-1].value == "2"


def test_serializable_read() -> None:
    run = shipped("serializable-read")

    stale, fresh, later = run.all(e.ReadAnswered)
    assert (stale.node, stale.consistency, stale.value) == ("n3", "serializable", "1")
    assert (fresh.consistency, fresh.value) == ("linearizable", "2")
    assert (later.node, later.value) == ("n3", "2")
    assert stale.at_us == 3_000_000, "at once"


# -- Clients -----------------------------------------------------------------------------------------------------


def test_exactly_once() -> None:
    run = shipped("exactly-once")

    assert len(run.all(e.ClientAsked, sequence=1, client="Alice")) >= 2
    adding = [entry for entry in run.cluster.nodes["n3"].log.between(1, 9) if entry.text == "add x 5"]
    assert [(entry.client, entry.sequence) for entry in adding] == [("Alice", 1)] * 2
    (answer,) = run.all(e.ClientAnswered, 2.1, outcome="ok")
    assert answer.answer == "5"
    assert run.values("x") == {"5"}


def test_redirects() -> None:
    run = shipped("redirects")

    first, second = run.all(e.ClientAsked, before=0.6)
    assert [first.node, second.node] == ["n3", "n1"]
    assert run.all(e.ClientAnswered, before=0.6)[0].leader == "n1"
    assert run.all(e.RetryDue, 2, 3)
    assert [(it.client, it.node) for it in run.all(e.ClientAnswered, outcome="ok")] == [("Alice", "n1"), ("Bob", "n3")]


def test_kv_transactions() -> None:
    run = shipped("kv-transactions")

    assert run.values("lock") == {"bob"}
    assert run.values("done") == {"yes"}
    assert [it.client for it in run.all(e.ClientAnswered, before=2)] == ["alice", "bob"]


def test_kv_leases() -> None:
    run = shipped("kv-leases")

    assert [it.value for it in run.all(e.ReadAnswered)] == ["alice", None]
    assert run.all(e.LeaseRenewed, 2.5, 2.6, node="n1", lease="L1")
    (new,) = run.all(e.BecameLeader, 3.5)
    (end,) = [it for it in run.all(e.EntriesAppended, 4, node=new.node) if it.entries[0].text == "lease revoke L1"]
    assert end.at_us - new.at_us == 2_000_000, "the new leader counts its time anew"
    assert run.values("lock") == {None}


def test_kv_watches() -> None:
    run = shipped("kv-watches")

    heard = [(it.node, it.client, it.key, it.value) for it in run.all(e.WatchNotified)]
    assert [it for it in heard if it[1] == "alice"] == [("n2", "alice", "x", "1"), ("n2", "alice", "x", "2")]
    assert [it[2:] for it in heard if it[1] == "bob"] == [("j1", "run"), ("j2", "run"), ("j1", None)]
    assert [it.at_us > 3_000_000 for it in run.all(e.WatchNotified, client="bob")] == [False, True, True]


# -- Flow --------------------------------------------------------------------------------------------------------


def test_batching() -> None:
    run = shipped("batching")

    assert mean(run.entries(1.1, 2)) > 4
    assert mean(run.entries(2.1, 3)) < 2
    assert len(run.entries(1.1, 2)) < len(run.entries(2.1, 3)) / 3


def test_pipelining() -> None:
    run = shipped("pipelining")

    def widest(after: float, before: float) -> int:
        return max(len(it.inflight) for it in run.all(e.ProgressChanged, after, before))

    assert widest(1, 2) == 8
    assert widest(2.2, 3) == 1
    assert run.committed(1.2, 2) > 2 * run.committed(2.2, 3)


def test_flow_control() -> None:
    run = shipped("flow-control")

    states = [it.state for it in run.all(e.ProgressChanged, node="n1", peer="n3")]
    assert [a for a, b in pairwise([*states, ""]) if a != b] == ["probe", "replicate", "snapshot", "probe", "replicate"]
    assert run.all(e.SnapshotInstalled, 5, node="n3")
    assert run.cluster.nodes["n3"].last_applied >= run.cluster.nodes["n2"].last_applied - 1


def test_back_off_by_term() -> None:
    quick, slow = shipped("back-off-by-term"), changed("back-off-by-term", back_off="by_one")

    assert quick.leaders() == ["n1"]
    assert quick.all(e.LogTruncated, node="n3")
    assert quick.values("x") == {"8"}
    assert len(quick.all(e.AppendRefused, node="n3")) <= 3
    assert len(slow.all(e.AppendRefused, node="n3")) >= 7
    for run in (quick, slow):
        assert len({run.cluster.nodes[name].log.last_index for name in ("n1", "n2", "n3")}) == 1


# -- Disks -------------------------------------------------------------------------------------------------------


def test_slow_disk() -> None:
    run = shipped("slow-disk")

    syncs = {name: run.all(e.FsyncDone, 1, 3, node=name) for name in ("n1", "n2", "n3")}
    assert len(syncs["n3"]) * 5 < len(syncs["n2"])
    grown = [b.up_to - a.up_to for a, b in pairwise(syncs["n3"])]
    assert mean(grown) > 5, "many entries share an fsync"
    assert run.all(e.MessageHeld, 1, node="n2")
    assert run.committed(1, 3) > 350


def test_disk_stall() -> None:
    run = shipped("disk-stall")

    assert run.leaders() == ["n1"]
    assert run.committed(2, 3) > 15, "the others are a majority"
    assert run.committed(3.1, 4) == 0, "with one of them down they aren't"
    assert run.committed(4, 5) > 20
    assert not run.all(e.FsyncDone, 2, 4, node="n1")


def test_torn_tail() -> None:
    run = shipped("torn-tail")

    (first,) = run.all(e.NodeCrashed, node="n2")
    before = max(it.entry.index for it in run.all(e.EntryAppended, before=2, node="n2"))
    assert first.last_index < before
    assert not first.torn
    assert run.cluster.nodes["n2"].log.last_index > before
    (second,) = run.all(e.NodeCrashed, node="n3")
    assert second.torn
    assert second.last_index == max(it.match_index for it in run.sent(AppendEntriesReply, node="n3")) - 3
    assert run.all(e.DiskFoundTorn, node="n3")
    assert run.cluster.nodes["n3"].status.value == "crashed"


def test_a_run_can_be_told_from_another() -> None:
    # `changed` must change something, or the comparisons above say nothing.
    assert isinstance(changed("pre-vote", pre_vote=False), Run)
    assert changed("pre-vote", pre_vote=False).leaders(5)


def test_apply_and_restart() -> None:
    run = shipped("apply-and-restart")

    # n1 comes back with two changes in its log, of which it had applied the first: it must not forget that.
    assert run.all(e.NodeRestarted, node="n1")
    assert run.leaders(1.6)
    terms = [event.term for event in run.all(e.BecameLeader)]
    assert len(terms) == len(set(terms)), "two lead one term: the restart forgot the first change"
