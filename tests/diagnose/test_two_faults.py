"""With faults on two nodes, each finding keeps its own steps, and the advice says which repair comes first."""

from pathlib import Path

import pytest

from raftlab.diagnose import as_text
from tests.diagnose.test_outages import OUTAGES, diagnosed
from tests.diagnose.test_short_outages import write_logs

LISTENS = "b warns listening for peers on"
MOVED = (
    f"healthy; 2 {LISTENS} 10.0.0.2:1; 10 b stops; 11 {LISTENS} 10.0.0.2:9; 11 b starts 2; 11.5 b follows a 2; "
    "20 a gets-error b dial tcp 10.0.0.2:1: connection refused; 25 b connects a"
)
WIPED = "30 c warns failed to get a response from 10.0.0.2:1; 30.1 c starts 0; 30.2 c lacks-entries 0"
FIVE = "0 abcde voters 10 11 12 13 14; 1 a leads 2; 1 bcde follows a 2"
DOWNGRADE = "c fails cluster cannot be downgraded (current version: 3.3.1)"
CHECKSUM = "c fails walpb: crc mismatch"


def test_the_fault_that_needs_no_replacement_comes_first(tmp_path: Path) -> None:
    write_logs(f"{MOVED}; {WIPED}", tmp_path / "logs")

    found = diagnosed(tmp_path / "logs")

    main, other = found.findings
    assert {Path(it.file).stem for it in main.steps} == {"c"}
    assert not any("10.0.0.2" in it.text for it in main.steps)
    assert main.do_first[0].text.startswith("Check c's `--data-dir`")  # This check can make the replacement needless.
    assert main.do_first[1].text.startswith("Repair b before you add a node")
    assert not other.waits_for(main)
    assert "b has another problem" in found.ending


@pytest.mark.parametrize(
    ("outage", "words", "is_said"),
    [
        (f"{MOVED}; 26 b stops; 27 b starts 2; 28 b follows a 2; {WIPED}", "Repair b", False),
        (f"{FIVE}; 20 b fails open /d: read-only file system; 30 {CHECKSUM}", "Repair b before", True),
        (f"{FIVE}; 20 b starts 0; 20.1 b lacks-entries 0; 30 {CHECKSUM}", "Repair ", False),
        (f"{FIVE}; 20 b starts 0; 20.1 b lacks-entries 0; 30 {CHECKSUM}", "remove c before you add", True),
        (f"healthy; 30 {CHECKSUM}", "c could not start: its Raft log on disk (the WAL) had a wrong checksum.", True),
        (MOVED, "b listened at 10.0.0.2:9, but other nodes looked for it at 10.0.0.2:1.", True),
        (MOVED, "first: If you didn't want to change `--listen-peer-urls`, undo this change on b", True),
        (f"healthy; 20 c starts 2; 21 {DOWNGRADE}; 25 c starts 2; 26 {DOWNGRADE}", "02:00:25, c stops again", True),
        (f"healthy; 20 c starts 2; 21 {DOWNGRADE}; 21.1 {DOWNGRADE}", "stops again", False),
        ("healthy; 9 a connects b", "uses is from 02:00:09.", True),
    ],
)
def test_the_answer_says_what_the_files_show(outage: str, words: str, is_said: bool, tmp_path: Path) -> None:
    write_logs(outage, tmp_path / "logs")

    assert (words in as_text(diagnosed(tmp_path / "logs"), 500)) == is_said


@pytest.mark.parametrize(("outage", "flag"), [("portdown-35", "client"), ("flags-35", "peer")])
def test_the_advice_says_which_port_is_busy(outage: str, flag: str) -> None:
    (busy,) = (it for it in diagnosed(OUTAGES / outage).findings if it.kind == "already-running")

    assert any(f"`--listen-{flag}-urls`" in it.reason for it in busy.do_first)


def test_the_first_advice_names_each_node_with_a_slow_disk() -> None:
    first = diagnosed(*sorted((OUTAGES / "disk-35").glob("n*"))).findings[0].do_first[0]

    assert "n1 and n2" in first.text
    assert "twice" in first.reason, "etcd counts all writes since its start"


def test_the_main_advice_begins_with_the_error_that_stopped_the_node_earlier() -> None:
    main, earlier = diagnosed(OUTAGES / "diskthenport-34").findings

    assert main.do_first[0].text == earlier.do_first[0].text
    assert not earlier.waits_for(main)


def test_an_earlier_error_of_another_node_does_not_come_first(tmp_path: Path) -> None:
    write_logs(f"{FIVE}; 20 b fails write /d: no space left on device; 30 {CHECKSUM}", tmp_path / "logs")

    main, other = diagnosed(tmp_path / "logs").findings

    assert other.kind == "disk-error"
    assert other.headline not in main.do_first[0].text


def test_two_findings_replace_a_node_only_once() -> None:
    text = as_text(diagnosed(OUTAGES / "walgone-35"), 500)

    assert text.count("etcdctl member remove") == 1
    assert "Find out what removed e1's files" in text


def test_after_a_swap_the_answer_names_the_leader_and_first_protects_the_data() -> None:
    found = diagnosed(OUTAGES / "swapalone-35")

    assert "The last known leader is e1." in found.ending
    assert found.findings[0].do_first[0].text.startswith("Don't delete any data")


def test_the_repair_that_brings_back_the_majority_is_the_first_action() -> None:
    assert diagnosed(OUTAGES / "portandwal-34").findings[0].do_first[0].repair_first == ("n2",)


def test_a_planned_transfer_does_not_count_as_a_time_without_a_leader() -> None:
    assert "3 periods without a leader" in diagnosed(OUTAGES / "movethenkill-35").remarks


def test_after_a_swap_the_steps_begin_with_the_proof() -> None:
    steps = diagnosed(OUTAGES / "swapalone-35").findings[0].steps

    assert steps[0].text == "The process at e1's address has the ID of e3."
