"""Runs in which the engine or a preset was wrong once. Each scenario in tests/data/engine says what is right."""

from __future__ import annotations

from functools import cache
from pathlib import Path

import pytest
from click.testing import CliRunner

from raftlab.cli.run import command
from raftlab.core import events as e
from raftlab.core.messages import ReadIndex
from raftlab.session import open_scenario
from raftlab.view.describe import describe
from tests.scenarios.run import Run, shipped
from tests.scene.shows import show

FOLDER = Path(__file__).parents[1] / "data" / "engine"


@cache
def run(name: str) -> Run:
    return Run(open_scenario(str(FOLDER / f"{name}.yaml")))


@pytest.mark.sample
@pytest.mark.parametrize("name", sorted(path.stem for path in FOLDER.glob("*.yaml")))
def test_no_invariant_is_broken(name: str) -> None:
    assert run(name).all(e.InvariantBroken) == []


def test_a_node_keeps_its_promise_to_a_leader_though_it_sees_a_higher_term() -> None:
    played = run("lease-forgotten-promise")

    assert played.cluster.nodes["n2"].current_term > 1
    assert played.all(e.VoteRefused, 0.9, node="n2", candidate="n3", reason="lease")
    assert played.leaders() == ["n1"]
    assert [read.value for read in played.all(e.ReadAnswered)] == ["1"]


def test_a_removed_node_replaces_no_leader_with_the_papers_parameters() -> None:
    played = run("paper-section-6")

    assert played.all(e.BecameCandidate, 3, node="n4")
    assert played.leaders() == ["n1"]
    assert not played.all(e.BecameFollower, 2)


def test_a_voter_that_became_a_learner_and_took_a_snapshot_blocks_no_election_for_ever() -> None:
    played = run("learner-with-snapshot")

    assert played.all(e.SnapshotTaken, node="n1")
    assert played.leaders()[-1] == "n2"


@pytest.mark.parametrize("revoked", [False, True])
def test_a_lease_ends_though_no_client_writes_to_the_new_leader(revoked: bool, tmp_path: Path) -> None:
    text = (FOLDER / "lease-after-election.yaml").read_text(encoding="utf-8")
    # The first leader adds the entry that ends the lease at 820 ms.
    (tmp_path / "run.yaml").write_text(text.replace("525ms", "835ms") if revoked else text, encoding="utf-8")

    played = Run(open_scenario(str(tmp_path / "run.yaml")))

    assert [read.value for read in played.all(e.ReadAnswered)] == [None]
    assert max(it.at_us for it in played.all(e.CommitAdvanced)) < 2_000_000, "the lease ends before the read"


def test_a_new_voter_of_etcd_counts_at_once_so_a_silent_second_node_stops_all_writes() -> None:
    played = run("etcd-member-add")

    assert played.cluster.nodes["n1"].config.voters == ("n1", "n2")
    assert played.committed(0, 4) == 1
    assert played.committed(4, 20) == 0


def test_a_new_leader_starts_joint_consensus_before_it_has_committed_anything() -> None:
    played = run("members-before-write")

    assert not played.all(e.ConfigRefused)
    assert played.cluster.nodes["n1"].config.voters == ("n1", "n2")


def test_a_new_leader_finishes_the_membership_change_that_it_finds_in_its_log() -> None:
    played = run("joint-inherited")

    assert not played.all(e.ConfigRefused)
    assert played.cluster.nodes["n2"].config.voters == ("n2", "n3")
    assert played.cluster.nodes["n2"].config.outgoing == ()


def test_a_timer_cant_be_moved_into_the_time_that_a_lease_rests_on() -> None:
    played = run("lease-and-early-timer")

    assert not played.all(e.BecameCandidate, 0.561, 0.6, node="n2")
    assert played.leaders() == ["n1"]


def test_a_follower_that_fell_behind_refuses_once_where_messages_are_sent_ahead() -> None:
    played = run("same-leader-etcd")

    assert [it.node for it in played.all(e.AppendRefused)] == ["n5"]
    assert played.cluster.nodes["n5"].last_applied == played.cluster.nodes["n2"].last_applied


def test_serializable_reads_at_two_nodes_can_go_back_in_time() -> None:
    assert [read.value for read in run("serializable-back").all(e.ReadAnswered)] == ["2", "1"]


def test_a_follower_asks_again_when_its_question_to_the_leader_is_lost() -> None:
    played = run("follower-read-lost")

    assert len(played.sent(ReadIndex)) == 2
    (read,) = played.all(e.ReadAnswered)
    assert (read.node, read.value) == ("n2", "1")
    assert read.at_us < 1_300_000, "one election timeout, one heartbeat and one round trip later"


@pytest.mark.parametrize("name", ["leader-removed", "leader-becomes-learner"])
def test_a_leader_that_is_no_voter_sends_its_commit_index_and_starts_no_election(name: str) -> None:
    played = run(name)

    assert {it.node for it in played.all(e.ConfigChanged, 1, 1.1)} == {"n1", "n2", "n3"}
    assert not played.all(e.BecamePreCandidate, 1, node="n1")
    assert played.leaders(1) in (["n2"], ["n3"])


@pytest.mark.parametrize("name", ["check-quorum-slow-answers", "check-quorum-new-voter"])
def test_check_quorum_keeps_a_healthy_leader(name: str) -> None:
    assert not run(name).all(e.BecameFollower, rule="check_quorum")


def test_a_leader_gives_up_the_catch_up_of_a_crashed_node() -> None:
    played = run("catch-up-crashed")

    assert played.all(e.CatchUpEnded, 2.5, 2.6, outcome="silent", new_node="n4")
    assert not played.all(e.ConfigRefused)


@pytest.mark.parametrize("name", ["catch-up-by-snapshot", "catch-up-no-rounds"])
def test_a_new_snapshot_or_setting_does_not_cancel_a_catch_up(name: str) -> None:
    assert "n4" in run(name).cluster.nodes["n1"].config.voters


def test_nothing_renews_a_lease_after_its_end() -> None:
    played = run("keep-alive-too-late")

    assert not played.all(e.LeaseRenewed, 1)
    assert len(played.all(e.LeaseExpired)) == 1
    assert "L1" in played.all(e.CommandGiven)[-1].refused
    assert played.values("x") == {None}


@pytest.mark.parametrize("name", ["lease-and-longer-timeout", "lease-and-shorter-timeout"])
def test_a_new_election_timeout_gives_an_old_leader_no_read_lease(name: str) -> None:
    assert not run(name).all(e.ReadAnswered)


def test_a_run_says_why_a_command_of_the_script_does_nothing() -> None:
    result = CliRunner().invoke(command, [str(FOLDER / "members-with-stopped-node.yaml")])

    assert "a removed node can't return: n4" in result.output


@pytest.mark.parametrize("name", ["lease-granted-again", "lease-granted-again-late"])
def test_a_lease_does_not_end_with_an_older_lease_of_the_same_name(name: str) -> None:
    assert [read.value for read in run(name).all(e.ReadAnswered)] == ["1"]


def test_an_applied_removal_commits_what_the_smaller_majority_has() -> None:
    assert run("commit-after-removal").all(e.ClientAnswered, outcome="ok")


@pytest.mark.parametrize("name", ["transfer-to-removed", "transfer-to-learner", "transfer-back"])
def test_a_leader_ends_a_useless_transfer_at_once(name: str) -> None:
    assert run(name).all(e.ClientAnswered, outcome="ok")
    assert len(run(name).all(e.TransferStarted, target=None)) == 1


def test_a_crashed_learner_with_all_entries_gets_no_vote() -> None:
    assert run("catch-up-crashed-idle").all(e.CatchUpEnded, outcome="silent", new_node="n2")


def test_a_removed_candidate_does_not_count_its_own_vote() -> None:
    played = run("candidate-without-vote")

    assert played.all(e.BecameCandidate, node="n2")
    assert not played.all(e.VoteCounted, node="n2", voter="n2")


def test_a_transfer_succeeds_when_a_snapshot_has_all_missing_entries() -> None:
    played = run("transfer-after-snapshot")

    assert played.all(e.SnapshotInstalled, node="n3")
    assert played.leaders() == ["n1", "n3"]


def test_a_leader_measures_a_round_on_its_own_clock() -> None:
    assert run("catch-up-slow-clocks").all(e.CatchUpEnded, outcome="done")


@pytest.mark.parametrize("name", ["two-requests", "hint-loop", "retry-names"])
def test_a_repeated_request_takes_effect(name: str) -> None:
    assert run(name).cluster.nodes["n1"].machine.value("x") == "1"


@pytest.mark.parametrize("name", ["transfer-read", "transfer-joint"])
def test_a_leader_appends_nothing_until_its_transfer_ends(name: str) -> None:
    assert run(name).leaders() == ["n1", "n2"]
    for leader in (run(name).cluster.nodes["n2"], run(f"{name}-fails").cluster.nodes["n1"]):
        assert not leader.reads
        assert not leader.config.outgoing


@pytest.mark.parametrize("name", ["endless-catch-up", "catch-up-hanging-disk"])
def test_a_leader_gives_up_an_endless_round(name: str) -> None:
    assert run(name).all(e.CatchUpEnded, outcome="slow")


def test_a_new_node_takes_no_snapshot_without_voters() -> None:
    played = run("snapshot-without-voters")

    assert not played.all(e.SnapshotTaken)
    assert played.all(e.BecameLeader, 3.5)


def test_a_node_that_hears_its_leader_gives_no_vote_in_the_same_term() -> None:
    assert not run("same-term-vote").all(e.VoteGranted, node="n5")


def test_a_follower_of_etcd_applies_its_own_removal_and_starts_no_election() -> None:
    played = run("etcd-removed-follower")

    assert played.cluster.nodes["n3"].config.voters == ("n1", "n2")
    assert not played.all(e.BecamePreCandidate, node="n3")


def test_a_request_that_a_client_sends_once_takes_effect_once() -> None:
    assert run("forwarded-once").cluster.nodes["n1"].machine.value("x") == "1"


def test_only_a_change_of_voters_waits_for_an_entry_of_the_leaders_term() -> None:
    played = run("learner-before-own-commit")

    assert not played.all(e.ConfigRefused)
    assert played.all(e.ConfigChanged, node="n4")


@pytest.mark.parametrize(
    ("name", "target"), [("transfer-self-removal", "n2"), ("transfer-self-removal-slow-answer", "n3")]
)
def test_a_leader_that_removes_itself_during_a_transfer_still_hands_over(name: str, target: str) -> None:
    assert run(name).leaders(0.5, 0.6) == [target]


def test_a_restarted_node_says_why_it_ignores_a_candidate() -> None:
    said = describe(run("lease-after-restart").all(e.VoteRefused, 1, node="n2")[0])

    assert said.endswith("has just restarted, so it can't know whether a leader still has a read lease.")


def test_a_read_through_the_log_says_that_a_key_is_missing() -> None:
    answers = run("log-read-missing").all(e.ClientAnswered, outcome="ok")

    assert [describe(it).partition(": ")[2] for it in answers] == ["`x` does not exist.", "done."]


def test_a_node_that_does_not_catch_up_stays_a_learner() -> None:
    (ended,) = run("catch-up-crashed-idle").all(e.CatchUpEnded)

    assert describe(ended).endswith(". n2 stays a learner.")


def test_a_read_says_whether_the_lease_holds_only_with_lease_reads() -> None:
    said = [describe(it) for it in shipped("lease-read").all(e.ReadStarted)]

    assert ["read lease is still valid" in it for it in said] == [True, True, False]
    assert "no valid read lease" in said[2]
    assert not any("lease" in describe(it) for it in shipped("read-index").all(e.ReadStarted))


def test_an_installed_snapshot_names_its_voters() -> None:
    (installed,) = shipped("snapshot-during-membership-change").all(e.SnapshotInstalled, node="n3")

    assert "new voters n1, n2, n4; old voters n1, n2, n3" in describe(installed)


@pytest.mark.parametrize(
    ("name", "sentence"),
    [
        (
            "snapshot-deletes-log",
            "n1 also deletes entries 3 to 5, because entry 2 has different terms in the log and in the snapshot.",
        ),
        ("transfer-forwarded", "n1 is transferring its leadership, so it ignores a command that n2 has forwarded."),
        ("removed-leader-asked", "n1 is not the leader, so it ignores a command that n2 has forwarded."),
        ("removed-leader-asked", "n1 is not the leader, so it ignores n2's request for the commit index."),
        ("forwarded-old-term", "n1 ignores a command that n2 has forwarded: the message has an old term."),
        ("forwarded-old-term", "n1 ignores n2's request for the commit index: the request has an old term."),
        ("forwarded-old-term", "`read-mode` is now `read-index`."),
        ("forwarded-old-term", "this command needs a running leader, but leader n3 is paused."),
        ("transfer-ends-lease", "n1 has started a leadership transfer in this term, so it uses no read lease."),
        ("transfer-to-old-voter", "n3 is an old voter, and isn't in the new list of voters"),
        ("old-copy-of-request", "no longer has the result"),
        ("single-before-write", "Send a command, wait until it is committed, and try again."),
    ],
)
def test_an_event_explains_a_surprise(name: str, sentence: str) -> None:
    assert any(sentence in describe(event) for event in run(name).events)


@pytest.mark.parametrize(
    ("name", "sentence"),
    [
        (
            "back-off-by-term",
            "n3 reports that its own entry at this index is from term 3. In n3's log, term 3 begins at entry 7.",
        ),
        ("back-off-by-term", "n2 reports that its first missing entry is entry 10."),
        ("back-off-by-term", "n1 plans to send entry 7 to n3 next."),
        ("back-off-by-term", "n1 now expects an answer from n3 about entries 7 to 10."),
        ("kv-watches", "n1 answers your request 4: the command has deleted 1 key."),
    ],
)
def test_a_shipped_scenario_says_this_once(name: str, sentence: str) -> None:
    assert sum(sentence in describe(event) for event in shipped(name).events) == 1


def test_an_answer_names_a_false_condition_and_an_error() -> None:
    false, failed = map(describe, run("failed-commands").all(e.ClientAnswered))
    beats = show(str(FOLDER / "failed-commands.yaml")).beats

    assert false == "n1 answers request 1 of client Ann: the condition is false."
    assert failed.startswith("n1 answers request 2 of client Ann with an error: ")
    assert [it.sentence for it in beats if it.kind == "client.told"] == [
        "n1 answers that the condition is false.",
        "n1 answers that the command has failed.",
    ]
