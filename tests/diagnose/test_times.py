"""The answer says when a leader stepped down, how long there was no leader, and what ends the outage first."""

import re
from pathlib import Path

import pytest

from raftlab.diagnose import as_text
from tests.diagnose.test_outages import ANSWERS, OUTAGES, diagnosed
from tests.diagnose.test_short_outages import write_logs


@pytest.mark.sample
@pytest.mark.parametrize("name", ANSWERS)
def test_a_finding_about_a_lost_role_has_the_time_of_the_loss(name: str) -> None:
    for path in (OUTAGES / name, *(OUTAGES / name).glob("n1.*")):
        for it in diagnosed(path).findings:
            if it.kind in ("leader-lost", "no-majority") and " lost its " in it.headline:
                main = next(step for step in it.steps if step.event == it.main)
                assert "steps down" in main.text or it.can_be_earlier, it.headline


def test_a_leader_that_logs_why_it_steps_down_is_no_mystery() -> None:
    text = as_text(diagnosed(OUTAGES / "slowvotes-35" / "n1.log.gz"), 500)

    assert "can't tell why" not in text
    assert text.startswith("The network or the nodes were probably slow")
    assert "07:45:46  n1 has just become the leader, but steps down: no majority answers in time." in text


def test_the_time_without_a_leader_is_named_whatever_the_cause_is() -> None:
    remarks = diagnosed(OUTAGES / "slowvotes-35").remarks

    assert re.search(r"3 periods without a leader\. .* began at 07:45:27\. The last", remarks)


def test_the_remarks_do_not_repeat_the_time_without_a_leader() -> None:
    found = diagnosed(OUTAGES / "addstop-35")

    assert "it still had no leader" in found.findings[0].effect
    assert "no leader" not in found.remarks


def test_the_file_of_one_node_does_not_show_that_the_cluster_has_no_leader(tmp_path: Path) -> None:
    write_logs("healthy; 10 a gives-up 2; 12 a asks 3; 14 a asks 4; 20 a follows b 5", tmp_path / "logs")

    assert "leader" not in diagnosed(tmp_path / "logs" / "a.log").remarks


def test_a_stopped_node_with_a_good_certificate_is_started_first() -> None:
    main, *others = diagnosed(OUTAGES / "expstop-35").findings

    assert main.headline == "n2's peer certificate or its CA expired on 2026-12-29 at 07:45:11 UTC."
    assert main.do_first[0].text == "Start n3 with its old data."
    assert "n3 gets a signal, and starts to shut down." in [it.text for it in main.steps]
    assert not any(it.is_fallback for it in main.do_first)
    assert [it.kind for it in others] == ["stopped"]


def test_a_restart_is_no_repair_if_the_same_error_comes_later() -> None:
    assert diagnosed(OUTAGES / "expstill-35").findings[0].effect.endswith("no sign that this trouble has ended.")


def test_a_leader_of_another_cluster_fills_the_time_without_a_leader(tmp_path: Path) -> None:
    write_logs("healthy; 10 b leads 3; 12 b gives-up 3; 20 b leads 4; 30 a hands-over c", tmp_path / "logs")

    assert "no leader" not in diagnosed(tmp_path / "logs").remarks


def test_a_new_empty_cluster_has_an_exact_time() -> None:
    found = diagnosed(OUTAGES / "emptymajority-35").findings[0]

    assert "formed a new, empty cluster" in found.headline
    assert not found.can_be_earlier


def test_a_lost_majority_has_the_time_of_a_node_that_stops_later(tmp_path: Path) -> None:
    write_logs("healthy; 10 c stops; 20 b stops; 30 a stops; 40 a starts 2; 41 b starts 2", tmp_path / "logs")

    finding = next(it for it in diagnosed(tmp_path / "logs").findings if it.kind == "majority-lost")

    assert finding.nodes == ("a", "b", "c")
    assert finding.last_when == "02:00:30"


def test_the_advice_names_the_leader_change_if_the_connection_problem_shows_later(tmp_path: Path) -> None:
    write_logs("healthy; 20 b follows c 3; 23 b times-out a; 24 b connects a", tmp_path / "logs")

    found = diagnosed(tmp_path / "logs" / "b.log").findings[0]

    assert "Read a's log file at 02:00:20 " in found.do_first[0].text
