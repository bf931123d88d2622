"""The advice must be safe, and must say where to go on. All log files come from real etcd clusters."""

from __future__ import annotations

import re
from pathlib import Path

import pytest
from click.testing import CliRunner
from msgspec.structs import replace

from raftlab.cli.diagnose import command
from raftlab.core.events import SourceNoted
from raftlab.core.notes import PLACE
from raftlab.diagnose import as_text
from raftlab.diagnose.advice.jumps import with_jumps
from raftlab.diagnose.playbook import Action, system_of
from tests.diagnose.test_outages import OUTAGES, diagnosed, recorded
from tests.diagnose.test_short_outages import write_logs

REPAIRS = OUTAGES.parent / "during-repairs"


def answer(folder: str) -> str:
    return as_text(diagnosed(REPAIRS / folder), 900)


def test_a_node_that_can_have_entries_of_an_empty_cluster_never_starts_with_its_data() -> None:
    steps = (
        "Copy each old and each new data directory",
        "Keep n1 stopped, and move its data to a safe place",
        "start only n2 and n3",
        "remove n1",
    )

    assert re.search(".*".join(steps), answer("wrong-directory"), re.DOTALL)
    assert "start them with their old data" not in answer("wrong-directory")


def test_a_database_that_the_new_cluster_has_used_never_gets_its_old_wal_back() -> None:
    text = as_text(diagnosed(OUTAGES / "nowals-35"), 900)

    assert "start them with their old data" not in text
    assert "start only" not in text


@pytest.mark.parametrize(
    ("folder", "goal"),
    [
        ("wrong-directory", "Other files or old data"),
        ("no-databases", "After the repair, check that your newest keys"),
    ],
)
def test_a_repair_without_a_restore_names_the_next_step(folder: str, goal: str) -> None:
    (number,) = {*re.findall(r"If this step has repaired the cluster, go to step (\d+)\.", answer(folder))}

    assert f"  {number}. {goal}" in answer(folder)


def test_no_action_only_says_to_skip_the_restore() -> None:
    actions = [it for advice in system_of("etcd").advice.values() for it in advice]

    assert not [it.text for it in actions if "skip the restore" in it.text + it.reason]


@pytest.mark.parametrize(
    ("folder", "words"),
    [
        ("wrong-directory", "can mix the data of both clusters"),
        ("wrong-directory-stuck", "n1 has restarted and found a leader, but its first request still timed out at"),
        ("downgraded", "don't rebuild if all nodes are healthy and have your keys."),
        ("four-down", "The cluster has no majority without n1, n2, n3 and n4."),
        ("new-addresses", "Then n1, n2 and n3 restarted with new peer URLs."),
        ("new-addresses", "first: If the cluster has no leader, restart n1, n2 and n3 with the addresses that"),
        (
            "three-crash-together",
            "which has probably crashed. The cluster has no majority without n1, n2, n3 and n5.",
        ),
        ("old-leader-starts-too", "Perhaps these keys are still on n3."),
        ("three-snapshots", "n1, n2 and n3 were restored from at least 3 different snapshots"),
        ("two-empty-cannot-join", "If n2 works again now, skip the next steps."),
        ("no-databases", "raftlab etcd databases"),
        ("no-databases", "Do this step for n"),
        ("locked", "Replace only one node at a time. If the cluster works after this step, you don't need a rebuild."),
        ("databases-made-from-wals", "Also check the oldest keys that no client has changed."),
        ("damaged-wals-with-users", "export ETCDCTL_USER=root:PASSWORD"),
        ("open-files", "If you have raised the limit, restart n1."),
        ("new-addresses", "Before, the value was `http://127.0.0.1:2319"),
        ("new-databases-never-restored", "1b. If the cluster has a leader and a node's data is gone, remove"),
        ("no-databases", "Do this only once for each node"),
        ("two-damaged-wals", "Do this first: Rebuild the cluster"),
        ("two-damaged-wals", "n1 tries to start. So it was probably not running before. The cluster has no majority"),
        ("../outages/nowals-35", "Keep all nodes stopped."),
        ("wrong-directory", "stop the nodes that you have started"),
    ],
)
def test_the_answer_has_what_the_user_needs(folder: str, words: str) -> None:
    assert words in answer(folder)


@pytest.mark.parametrize(
    ("outage", "words"),
    [
        ("; ".join(f"{it} a warns auth: permission denied" for it in range(10, 20)), "export ETCDCTL_USER"),
        (
            "10 c fails cannot access data directory: permission denied; 20 c starts 2; 21 c follows a 2; "
            "30 c starts 2; 31 c follows a 2",
            "c crashed or was killed",
        ),
    ],
)
def test_the_answer_keeps_what_the_user_must_know(outage: str, words: str, tmp_path: Path) -> None:
    write_logs(f"healthy; {outage}", tmp_path / "logs")

    assert words in as_text(diagnosed(tmp_path / "logs"), 900)


def test_a_jump_over_the_last_step_names_no_step() -> None:
    actions = Action("Try this.", skips_through="new-cluster"), Action("Restore.", purpose="new-cluster")
    finding = with_jumps(replace(diagnosed(OUTAGES / "forcereadd-35").findings[0], do_first=actions))

    assert finding.do_first[0].text == "Try this. If this step has repaired the cluster, skip the remaining steps."


@pytest.mark.parametrize(
    ("folder", "words"),
    [
        ("wrong-directory", "still timed out"),
        ("wrong-directory-stuck", "Also found"),
        ("two-restored-one-running", "Ask your team"),
        ("two-restored-both-crash", "nobody could write for at least"),
        ("restored-after-lost-disks", "are still down, start them with their old data"),
        ("four-down", "ETCDCTL_USER"),
        ("new-addresses-undone", "new peer URL"),
    ],
)
def test_the_answer_leaves_out_what_does_not_help(folder: str, words: str) -> None:
    assert words not in answer(folder)


def test_the_help_explains_exit_code_0_after_lost_data_has_broken_a_rule() -> None:
    folder = REPAIRS / "wrong-directory"

    assert recorded(folder).broken
    assert not diagnosed(folder).is_broken
    assert "`raftlab debug` shows it" in " ".join(CliRunner().invoke(command, ["--help"]).output.split())


@pytest.mark.parametrize(
    "folder",
    ["outages/restore-35", "outages/emptyrepair-35", "outages/emptyrestored-35", "rebuilds/two-empty"],
)
def test_the_user_repeats_the_lost_writes_once_and_then_starts_the_clients(folder: str) -> None:
    text = as_text(diagnosed(OUTAGES.parent / folder), 900)

    assert re.findall("raftlab etcd writes OLD_DIR|Then start the clients", text) == [
        "raftlab etcd writes OLD_DIR",
        "Then start the clients",
    ]


def test_a_restored_node_with_the_old_keys_needs_no_second_restore() -> None:
    text = as_text(diagnosed(OUTAGES / "emptyrepair-35"), 900)
    (number,) = re.findall(r"If the old keys are there, go to step (\d+)\.", text)

    assert re.search(
        f"  {number}. Other files or old data.*add each node that this cluster lacks.*hashkv", text, re.DOTALL
    )


def test_the_advice_names_the_wal_that_can_mix_two_versions_of_the_data() -> None:
    assert "Be careful with the WAL of n2:" in as_text(diagnosed(OUTAGES / "emptyrepair-35"), 900)


def test_if_several_nodes_have_wrong_values_the_advice_restores_them_and_removes_the_alarm() -> None:
    text = as_text(diagnosed(OUTAGES / "corrupt-35"), 900)

    assert re.search("several nodes have wrong values.*etcdutl snapshot restore FILE.*alarm disarm", text, re.DOTALL)


def test_a_restored_node_that_follows_the_old_leader_gets_a_rebuild_although_it_has_not_crashed() -> None:
    main, crashed, *_ = diagnosed(REPAIRS / "two-restored-one-running").findings

    assert main.headline == "n1 and n2 started from a restored snapshot, but n3 kept running with its old data."
    assert crashed.repeats_advice(main)


def test_the_note_before_an_error_names_the_newest_data_directory() -> None:
    timeline = recorded(REPAIRS / "two-restored-one-running").timeline
    places = (PLACE.read(it.text) for it in timeline if isinstance(it, SourceNoted))

    assert [it["directory"] for it in places if it] == ["r1"]


def test_the_advice_checks_a_silent_process_only_once() -> None:
    assert answer("two-voters-silent-leader").count("ps -eo") == 1


def test_the_way_to_repeat_the_writes_has_its_own_line() -> None:
    assert re.search(r"and repeat the step.*\n.*\n.*\n +To run the script", answer("no-databases"))


@pytest.mark.parametrize("words", ["has been compacted", "PreVote", "lost its role", "log was behind"])
def test_a_restart_of_all_nodes_causes_no_other_finding(words: str) -> None:
    assert words not in answer("healthy-restarts-34")


@pytest.mark.parametrize("folder", ["outages/addlater-34", "outages/tlsflags-34", "restarts/open-files"])
def test_the_first_elections_of_a_new_cluster_cause_no_finding(folder: str) -> None:
    assert not re.search("PreVote|lost its role", answer(f"../{folder}"))


def test_a_restore_that_has_worked_does_not_explain_different_cluster_ids() -> None:
    main, *_ = diagnosed(REPAIRS / "directories-before-restore").findings

    assert main.kind == "cluster-id-mismatch"


def test_the_user_lists_the_keys_before_trusting_a_restored_majority() -> None:
    _, step, *_ = system_of("etcd").advice["restored-differently"]

    assert "--keys-only" in step.command


@pytest.mark.parametrize(
    ("folder", "words", "count"),
    [
        ("damaged-and-short", "cp -a", 1),
        ("two-damaged-wals", "still need", 0),
        ("kept-database-replaced", "CLIENT_URL is an address", 1),
        ("kept-database-replaced", "also copy its WAL", 2),
    ],
)
def test_the_advice_has_no_needless_step(folder: str, words: str, count: int) -> None:
    assert answer(folder).partition("Also found")[0].count(words) == count


def test_one_step_checks_the_disks_of_all_nodes_that_work_again() -> None:
    text = answer("databases-made-from-wals")

    assert "on the machines of n1, n2 and n3" in text
    assert "The steps above" not in text


@pytest.mark.parametrize("three_are_lost", ["40 cde stops; 42 a asks 3", "40 a asks 3; 42 a asks 4; 44 a asks 5"])
def test_a_lost_majority_comes_before_a_node_with_old_data(three_are_lost: str, tmp_path: Path) -> None:
    nodes = "cde" if "cde" in three_are_lost else ""
    start = f"0 ab{nodes} voters 10 11 12 13 14; 1 ab follows c 2; 20 b starts 2; 20.1 b lacks-entries 2"
    write_logs(f"{start}; {three_are_lost}", tmp_path / "logs")

    main, *others = diagnosed(tmp_path / "logs").findings

    assert "majority" in main.headline
    assert main.do_first[0].mentions == {"c", "d", "e"}
    assert [it.place_of("prepare-rebuild") is not None for it in (main, *others)] == [True, False]


@pytest.mark.parametrize(("seconds", "arrives"), [((22, 24, 26, 28), True), ((28, 28, 28, 28), False)])
def test_refused_pre_votes_show_that_an_old_leader_can_still_send(
    seconds: tuple[int, ...], arrives: bool, tmp_path: Path
) -> None:
    asks = "; ".join(f"{it} a pre-asks 2" for it in (22, 24, 26, 28, 30))
    refusals = "; ".join(f"{it}.1 bc refuses-pre-vote a 3" for it in seconds)
    write_logs(f"healthy; 20 a gives-up 2; 21 b leads 3; 21 c follows b 3; {asks}; {refusals}", tmp_path / "logs")

    headline = diagnosed(tmp_path / "logs").headline

    assert headline.startswith("Leader a got too few answers, although its own" if arrives else "a was probably cut")


@pytest.mark.parametrize(
    ("errors", "is_moved"),
    [
        (["failed to find database snapshot file"], True),
        (["failed to find database snapshot file", "wal: file not found"], False),
    ],
)
def test_a_node_without_a_database_file_gets_a_new_one_only_if_it_has_its_wal(
    errors: list[str], is_moved: bool, tmp_path: Path
) -> None:
    fails = "; ".join(f"{20 + at} bc fails {it}" for at, it in enumerate(errors))
    write_logs(f"healthy; {fails}; 25 a gives-up 2; 30 a asks 3", tmp_path / "logs")

    assert ("`member/snap` of b and c" in as_text(diagnosed(tmp_path / "logs"), 900)) == is_moved
