"""An answer from some of the files must agree with the answer from all files."""

from __future__ import annotations

import gzip
import re
from pathlib import Path

import pytest

from raftlab.diagnose import as_text
from raftlab.diagnose.answer import history_of
from raftlab.diagnose.periods import periods
from raftlab.session import open_traces
from tests.diagnose.test_outages import OUTAGES, diagnosed
from tests.diagnose.test_short_outages import BOTH_LOCKED, write_logs


def files(pattern: str) -> list[Path]:
    return sorted(OUTAGES.glob(pattern))


def downs(*paths: Path) -> list[tuple[str, str]]:
    timeline = open_traces([str(it) for it in paths]).timeline
    found = periods(history_of(timeline), (), timeline.end_us)
    return [(it.kind, it.node) for it in found if it.kind in ("stopped", "down", "crashed")]


@pytest.mark.parametrize(
    ("pattern", "nodes"),
    [
        ("clone-35/n[13].*", {"n3"}),
        ("clone-35/n3.*", {"n3"}),
        ("copy-34/e[12].*", {"e2"}),
        ("twoleaders-35/n1.*", {"n1"}),
    ],
)
def test_a_node_without_a_file_is_not_shown_as_down(pattern: str, nodes: set[str]) -> None:
    assert {node for _, node in downs(*files(pattern))} == nodes


@pytest.mark.parametrize(
    ("pattern", "words"),
    [
        ("clone-35/n[13].*", "n3 is down."),
        ("clone-35/n[13].*", "raftlab found no log lines from n2."),
        ("clone-35/n[13].*", "etcdctl member remove 1f336b319d8a33ba"),
        ("copy-34/e1.*", "e1 finds a process with another ID at e2's address."),
    ],
)
def test_the_answer_about_a_copied_data_directory_names_the_right_node(pattern: str, words: str) -> None:
    assert words in as_text(diagnosed(*files(pattern)), 500)


def test_the_advice_offers_the_address_that_a_node_had_before_an_update() -> None:
    assert "--peer-urls=http://127.0.0.1:23421" in as_text(diagnosed(*files("update-34/*")), 500)


def test_a_connection_to_a_process_with_another_id_is_no_end_of_the_trouble() -> None:
    assert "connected to e2 again" not in as_text(diagnosed(*files("copy-34/e1.*")), 500)


def test_the_advice_does_not_stop_a_copy_that_is_down() -> None:
    assert "stop e2" not in as_text(diagnosed(*files("copy-34/*")), 500)


@pytest.mark.parametrize(
    ("pattern", "words"),
    [
        ("forcegrown-35/n[23].*", "paused"),
        ("forcegrown-35/n2.*", "paused"),
        ("token-35/n[13].*", "cut off"),
        ("configfile-35/*", "n3 was not in the same cluster"),
    ],
)
def test_a_missing_file_gives_no_wrong_cause(pattern: str, words: str) -> None:
    assert words not in as_text(diagnosed(*files(pattern)), 500)


def test_a_node_does_not_stop_when_it_applies_the_removal_of_its_old_id() -> None:
    assert downs(*files("unpromoted-35/n3.*")) == [("stopped", "n3")]


@pytest.mark.parametrize("nodes", ["123", "23", "13", "3"])
def test_after_a_swap_the_crash_is_at_the_address_of_the_process(nodes: str) -> None:
    assert [node for kind, node in downs(*files(f"swap-34/n[{nodes}].*")) if kind == "crashed"] == ["n3"]


@pytest.mark.parametrize("nodes", ["123", "321", "13", "23", "3"])
def test_a_file_with_only_the_run_of_a_copy_belongs_to_the_node_at_its_address(nodes: str, tmp_path: Path) -> None:
    lines = gzip.decompress((OUTAGES / "clone-35" / "n3.log.gz").read_bytes()).splitlines(keepends=True)
    (tmp_path / "n3.log").write_bytes(b"".join(lines[105:]))
    paths = [tmp_path / "n3.log" if it == "3" else OUTAGES / "clone-35" / f"n{it}.log.gz" for it in nodes]

    assert {node for _, node in downs(*paths)} == {"n3"}
    assert diagnosed(*paths).headline.startswith("The process at n3's address had the ID of ")


@pytest.mark.parametrize(
    ("pattern", "words"),
    [
        ("cid-35/n3.*", r"n3 has the cluster ID 3a420f\. The node at n\d's address has 61bd3c"),
        ("cid-34/n2.*", r"n2 has the cluster ID 2c23f6\. The node at \w+'s address has aef1d9"),
        ("cid-35/*", "n3 was not in the same cluster as n1 and n2"),
        ("cid-35/*", "Different tokens give different cluster IDs"),
        ("cid-35/n3.*", "A different token or different URLs give a different cluster ID"),
    ],
)
def test_the_answer_names_both_clusters_and_a_cause(pattern: str, words: str) -> None:
    assert re.search(words, as_text(diagnosed(*files(pattern)), 1000))


def test_a_late_error_about_a_lost_leader_belongs_to_the_loss_of_this_leader(tmp_path: Path) -> None:
    outage = "0 bc voters 10 11 12; 1 bc follows a 2; 20 bc reads-eof a; 21 b leads 3; 21 c follows b 3; "
    write_logs(outage + "45 b is-refused a; 50 b is-refused a", tmp_path / "logs")

    (finding,) = diagnosed(tmp_path / "logs").findings

    assert "Then b became the leader" in finding.headline
    assert "02:00:20" in finding.effect


@pytest.mark.parametrize("second", [11, 20])
def test_a_crash_stays_if_the_node_learns_of_its_removal_just_after_its_restart(second: int, tmp_path: Path) -> None:
    restart = f"{second} a starts 2; {second}.1 a is-removed; {second}.1 a is-out"
    write_logs(f"healthy; 10 b reads-eof a; {restart}; 30 b leads 3; 30 c follows b 3", tmp_path / "x")

    timeline = open_traces([str(tmp_path / "x")]).timeline
    found = periods(history_of(timeline), (), timeline.end_us)

    assert [(it.from_us // 10**6 % 60, it.to_us // 10**6 % 60) for it in found if it.kind == "crashed"] == [
        (10, second)
    ]


@pytest.mark.parametrize(("later", "is_reported"), [("30 a connects b", True), ("30 a connects c", False)])
def test_a_voter_that_stays_disconnected_is_no_all_clear(later: str, is_reported: bool, tmp_path: Path) -> None:
    write_logs(f"0 a voters 10 11 12; 1 a leads 2; 2 a connects c; 9 a disconnects c; {later}", tmp_path / "logs")

    headline = diagnosed(tmp_path / "logs").headline

    assert headline.startswith("a lost its connection to c at 02:00:09") == is_reported
    assert ("no trouble" in headline) != is_reported


LEADS = "0 a voters 10 11 12; 1 a leads 2"
CRASHES = f"{LEADS}; 20 a is-refused b; 25 a starts 2"


@pytest.mark.parametrize(
    ("outage", "right", "wrong"),
    [
        (f"{CRASHES}; 26 a follows c 3", "c replaced it", "Later, c"),
        (f"{CRASHES}; 26 a follows c 4", "Later, c was the leader", "replaced"),
        (f"{LEADS}; 25 a is-slow 5s; 26 a follows c 4", "disk was slow", "replaced"),
        (f"{LEADS}; 25 a is-slow 5s; 26 a follows c 3; 28 a is-asked b 4", "c became the leader", "steps down"),
        (f"{LEADS}; 20 a is-refused b; 22 a follows c 3; 40 a is-refused c", "not reach b", "not reach b and c"),
    ],
)
def test_one_file_shows_only_a_part_of_a_leader_change(outage: str, right: str, wrong: str, tmp_path: Path) -> None:
    write_logs(outage, tmp_path / "logs")

    text = as_text(diagnosed(tmp_path / "logs"), 500)

    assert right in text
    assert wrong not in text


def test_a_crashed_leader_is_not_also_reported_as_cut_off() -> None:
    assert "mute-leader" not in {it.kind for it in diagnosed(*files("movethenkill-35/n2.*")).findings}


def test_the_answer_says_that_blocked_nodes_wait(tmp_path: Path) -> None:
    write_logs(BOTH_LOCKED, tmp_path / "logs")

    text = as_text(diagnosed(tmp_path / "logs"), 500)

    assert "b and c seem to wait for a file lock" in text
    assert "continues by itself" in text


def test_the_file_of_a_restarted_node_shows_its_new_peer_url() -> None:
    assert "n2 restarts with `--initial-advertise-peer-urls=" in as_text(diagnosed(*files("newip-34/n2.*")), 500)
