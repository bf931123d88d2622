"""The answer names the time without a leader once, and names the restarts of nodes that share a finding."""

from __future__ import annotations

from pathlib import Path

import pytest

from raftlab.diagnose import Diagnosis, as_text, diagnose
from raftlab.session import open_traces
from tests.diagnose.test_short_outages import write_logs


def diagnosed(outage: str, folder: Path) -> Diagnosis:
    write_logs(outage, folder / "logs")
    return diagnose(open_traces([str(folder / "logs")]).timeline)


@pytest.mark.parametrize("down_s", [12, 2])
def test_the_time_that_a_node_is_down_does_not_hide_the_time_without_a_leader(down_s: int, tmp_path: Path) -> None:
    election = "11.9 b asks 3; 12 b leads 3; 12 c follows b 3"

    found = diagnosed(f"healthy; 10 a stops; {election}; {10 + down_s} a starts 2; 23 a follows b 3", tmp_path)

    assert f"restarted {down_s} s later" in found.findings[0].effect
    assert "no leader for about 2 s" in found.remarks


BOTH_STOP = "healthy; 10 bc stops"
BOTH_FOLLOW = "50 a leads 3; 50 bc follows a 3"


@pytest.mark.parametrize("error", ["something new", "walpb: crc mismatch"])
@pytest.mark.parametrize("end", [BOTH_FOLLOW, "50 a asks 3"])
def test_a_shared_finding_names_the_later_starts(error: str, end: str, tmp_path: Path) -> None:
    found = diagnosed(f"{BOTH_STOP}; 20 bc fails {error}; 40 b starts 2; 45 c starts 2; {end}", tmp_path)

    assert found.findings[0].nodes == ("b", "c")
    assert "By 02:00:45, b and c have started again." in found.findings[0].effect


@pytest.mark.parametrize(("starts", "named"), [("bc", "b and c"), ("c", "c")])
def test_a_shared_finding_names_the_restarts_before_the_trouble(starts: str, named: str, tmp_path: Path) -> None:
    restart = f"healthy; 10 {starts} stops; 12 {starts} starts 2"
    errors = "14 b is-foreign-to c; 14 c is-foreign-to b"

    found = diagnosed(f"{restart}; {errors}", tmp_path)

    assert found.findings[0].nodes == ("b", "c")
    assert f". This trouble appears soon after a restart of {named}." in found.findings[0].effect


def test_a_shared_finding_names_no_restart_if_the_files_show_none(tmp_path: Path) -> None:
    found = diagnosed("healthy; 20 bc fails something new", tmp_path)

    assert found.findings[0].nodes == ("b", "c")
    assert "start" not in found.findings[0].effect


NEW_LEADER = "31 b asks 3; 32 b leads 3; 32 c follows b 3; 40 a starts 2; 41 a follows b 3"


@pytest.mark.parametrize(
    ("outage", "said"),
    [
        (f"healthy; 30 a stops; {NEW_LEADER}", "no leader for about 2 s, until 02:00:32"),
        (
            "healthy; 30 bc starts 2; 31 b asks 3; 32 b leads 3; 32 c follows b 3; 40 a starts 2; 41 a follows b 3",
            "no leader for at least 2 s, from 02:00:30 to 02:00:32. Perhaps",
        ),
        (
            "0 bc voters 10 11 12; 1 bc follows a 2; 30 bc loses a 2; 31 b asks 3; 32 b leads 3; 33 c follows b 3",
            "no leader for at least 2 s, from 02:00:30 to 02:00:32. Perhaps",
        ),
        (
            "0 a voters 10 11 12; 1 a asks 3; 3 a asks 4; 5 a asks 5; 7 a asks 6; 9 a follows b 7",
            "no leader for at least 8 s, until 02:00:09",
        ),
    ],
)
def test_a_time_without_a_leader_is_exact_only_if_its_start_is_known(outage: str, said: str, tmp_path: Path) -> None:
    assert said in as_text(diagnosed(outage, tmp_path), 1000)


@pytest.mark.parametrize(("last_line", "is_step"), [(5, False), (25, True)])
def test_a_membership_change_after_the_last_line_of_a_killed_node_is_no_step(
    last_line: int, is_step: bool, tmp_path: Path
) -> None:
    change = "20 a voters 10 11; 21 a voters 10 11 12"

    found = diagnosed(f"healthy; {change}; {last_line} c connects a; 30 c starts 2; 31 c follows a 2", tmp_path)

    assert found.findings[0].kind == "killed"
    assert any("Somebody" in it.text for it in found.findings[0].steps) is is_step


@pytest.mark.parametrize("is_repaired", [False, True])
def test_a_wrong_address_explains_the_failed_snapshots_and_the_first_request(is_repaired: bool, tmp_path: Path) -> None:
    refused = "a gets-error c dial tcp x:1: connection refused"
    snapshot = "a warns database snapshot [index: 9, to: c] failed to be sent out (connection refused)"
    restart = f"18 c stops; 20 c starts 2; 20 c follows a 2; 21 {snapshot}; 27 c warns publish error: request timed out"
    end = "35 a updates c c" if is_repaired else "35 a connects b"
    outage = f"healthy; 10 a updates c x; 11 {refused}; {restart}; 30 {refused}; 34 {snapshot}; {end}"

    found = diagnosed(outage, tmp_path)

    assert {it.kind for it in found.findings} - {"stopped"} == {"updated-address"}
    assert ("c still can't serve clients" in found.ending) != is_repaired


def test_another_id_matters_more_than_an_earlier_refused_connection(tmp_path: Path) -> None:
    mismatch = "12 a warns failed to dial b on stream Message (to field mismatch)"

    text = as_text(diagnosed(f"0 a voters 10 11 12; 1 a leads 2; 10 a is-refused b; {mismatch}", tmp_path), 500)

    assert text.startswith("a found a process with another ID at b's address.")
    assert "Do this first: Don't delete any data." in text
    assert "harmless" not in text


def test_a_quotation_leaves_out_the_path_with_the_id_of_its_own_node(tmp_path: Path) -> None:
    start = '{"level":"warn","ts":"2026-03-09T02:00:00.000Z","caller":"etcdserver/server.go:1","msg":'
    failure = '"failed to publish local member","request-path":"/0/members/a/attributes","error":"timed out"'
    (tmp_path / "n1.log").write_text(f'{start}"a became leader at term 2"}}\n{start}{failure}}}\n', "utf-8")

    text = as_text(diagnose(open_traces([str(tmp_path)]).timeline), 500)

    assert "`failed to publish local member` (error: `timed out`)" in text


@pytest.mark.parametrize(("last_s", "is_stuck"), [(28, False), (98, True)])
def test_a_node_counts_as_stuck_only_while_its_requests_fail(last_s: int, is_stuck: bool, tmp_path: Path) -> None:
    errors = "; ".join(f"{it} c warns publish error: request timed out" for it in range(28, last_s + 1, 7))
    outage = f"healthy; 20 c stops; 21 c starts 2; 21.1 c follows a 2; {errors}; 100 a connects b"

    assert ("c still can't serve clients" in diagnosed(outage, tmp_path).ending) == is_stuck


@pytest.mark.parametrize(("stop", "has_time"), [("stops", True), ("fails panic: boom", False)])
def test_the_summary_dates_a_total_outage_that_is_not_the_main_finding(stop, has_time, tmp_path: Path) -> None:
    blocked = "11 c boots; 11 c fails listen tcp c:1: bind: address already in use"
    back = "30 bc starts 2; 30.5 a leads 3; 30.5 bc follows a 3"

    found = diagnosed(f"healthy; 9 c stops; 10 b {stop}; {blocked}; {back}", tmp_path)

    assert found.findings[0].kind == "already-running"
    assert ("From about 02:00:10 on, nobody could write for at least 20 s" in found.remarks) == has_time


def every_two_seconds(steps: str, start_s: int, end_s: int) -> str:
    return "; ".join(f"{at} {it.format(term=at)}" for at in range(start_s, end_s, 2) for it in steps.split("; "))


USAGE = 'a warns rejected connection from "x:1" (error "x509: certificate specifies an incompatible key usage")'
CIPHER = 'a warns rejected connection from "x:1" (error "tls: no cipher suite supported by both client and server")'
BAD, FAILED = "remote error: tls: bad certificate", "remote error: tls: handshake failure"


@pytest.mark.parametrize(
    ("errors", "end_s", "kinds"),
    [
        pytest.param(f"{USAGE}; bc gets-error a {BAD}", 60, ["key-usage"], id="all nodes are refused"),
        pytest.param(USAGE, 60, ["key-usage", "all-cut-off"], id="only a client is refused"),
        pytest.param(f"{USAGE}; b gets-error a {BAD}", 60, ["key-usage", "all-cut-off"], id="c reaches nobody"),
        pytest.param(f"{USAGE}; bc gets-error a {BAD}", 44, ["key-usage", "all-cut-off"], id="silence lasts longer"),
        pytest.param(f"{CIPHER}; bc gets-error a {FAILED}", 60, ["no-shared-cipher"], id="ciphers"),
    ],
)
def test_silence_is_an_effect_only_if_the_nodes_reach_each_other(errors, end_s, kinds, tmp_path: Path) -> None:
    steps = f"{every_two_seconds('abc asks {term}', 10, 60)}; {every_two_seconds(errors, 14, end_s)}".split("; ")
    steps.sort(key=lambda it: int(it.split()[0]))

    found = diagnosed("; ".join(["0 abc voters 10 11 12", *steps]), tmp_path)

    assert [it.kind for it in found.findings] == kinds


def test_one_file_is_enough_to_find_that_no_cipher_suite_fits(tmp_path: Path) -> None:
    errors = every_two_seconds(f"{CIPHER}; a gets-error b {FAILED}", 10, 30)

    assert [it.kind for it in diagnosed(f"0 a voters 10 11 12; {errors}", tmp_path).findings] == ["no-shared-cipher"]
