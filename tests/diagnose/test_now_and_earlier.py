"""The answer begins with the trouble that goes on, and gives each repair only once."""

from pathlib import Path

import pytest

from raftlab.diagnose import Diagnosis, as_text
from tests.diagnose.test_outages import diagnosed
from tests.diagnose.test_short_outages import write_logs

GAP = "healthy; 10 b stops; 11 c stops; 12 a gives-up 2; 15 bc starts 2; 19 a leads 3; 19 bc follows a 3"
REJECTS = 'warns rejected connection from "x:1" (error "{}")'.format
UNKNOWN_CA = REJECTS("x509: certificate signed by unknown authority")


def found(folder: Path, *steps: str) -> Diagnosis:
    in_order = sorted("; ".join(steps).split("; ")[1:], key=lambda it: float(it.split()[0]))
    write_logs("; ".join(["healthy", *in_order]), folder / "logs")
    return diagnosed(folder / "logs")


@pytest.mark.parametrize(
    ("line", "start", "kind"),
    [(UNKNOWN_CA, 30, "connection-rejected"), (UNKNOWN_CA, 3, "majority-lost"), ("rejects x", 30, "majority-lost")],
)
def test_only_new_refusals_of_clients_come_before_a_short_gap(line: str, start: int, kind: str, tmp_path: Path) -> None:
    assert found(tmp_path, GAP, *(f"{it} a {line}" for it in range(start, 70, 5))).findings[0].kind == kind


def test_a_change_that_reaches_the_last_node_late_is_named(tmp_path: Path) -> None:
    errors = (f"{it} {'ab' if it < 40 else 'abc'} {UNKNOWN_CA}" for it in range(30, 70, 5))
    answer = found(tmp_path, "healthy; 2 abc beats 100ms; 25 a beats 90ms; 27 b beats 90ms; 38 c beats 90ms", *errors)

    assert "a and c got the same change." in as_text(answer, 900)


def test_a_finding_for_several_nodes_has_the_time_of_the_last_refusal(tmp_path: Path) -> None:
    line = REJECTS("transport: certificate serial 12 revoked")

    assert "02:00:40" in found(tmp_path, f"healthy; 20 ab {line}; 40 b {line}").findings[0].effect


def test_two_memory_faults_get_one_repair(tmp_path: Path) -> None:
    text = as_text(found(tmp_path, "healthy; 10 bc stops; 15 bc starts 2; 15.1 bc fails fatal error: fault"), 900)

    assert text.count("snapshot restore") == 1
    assert text.index("b tries to start") < text.index("original is complete") < text.index("snapshot restore")


def test_one_removed_voter_is_replaced_only_once(tmp_path: Path) -> None:
    removal = (
        "healthy; 10 c stops; 20 ab voters 10 12; 20 ab removes b; 20.1 b is-removed; 21 a gives-up 2; 30 a asks 3"
    )
    answer = found(tmp_path, removal, "50 c starts 2; 52 a leads 3; 52 c follows a 3; 52 c voters 10 12")

    assert [it.text.split(".")[0] for it in answer.findings[0].do_first] == ["Add a new node as the third voter"]


def each_second(times: range, step: str) -> str:
    return "; ".join(f"{it} {step.format(it)}" for it in times)


def test_a_lost_majority_comes_before_an_earlier_pause_of_the_last_node(tmp_path: Path) -> None:
    pause = "healthy; 15 ab times-out c; 27 c times-out a; 27 c times-out b"
    answer = found(tmp_path, pause, each_second(range(29, 50), "c asks {}"), "34 c is-refused a; 34 c is-refused b")

    assert [it.kind for it in answer.findings] == ["no-majority", "paused-follower"]
    assert answer.findings[0].place_of("prepare-rebuild") is not None


def test_a_lost_majority_comes_before_an_earlier_fault_of_a_link(tmp_path: Path) -> None:
    link = each_second(range(10, 20), "c pre-asks 2"), each_second(range(10, 20), "b ignores c")
    answer = found(tmp_path, "healthy", *link, each_second(range(21, 50), "b asks {}"))

    assert [it.kind for it in answer.findings] == ["no-majority", "one-way-network"]


def test_refused_certificates_that_block_a_restored_cluster_come_first(tmp_path: Path) -> None:
    line = REJECTS("x509: certificate is valid for y, not x")
    errors, elections = each_second(range(21, 50), f"abc {line}"), each_second(range(22, 50), "abc asks {}")
    main, restore = found(tmp_path, "healthy; 20 abc restores", errors, elections).findings

    assert (main.kind, restore.kind) == ("connections-rejected", "restored")
    assert main.do_first[0].text.startswith("Add x to the peer certificate")


@pytest.mark.parametrize(("address", "is_own"), [("127.0.0.1", True), ("127.0.0.11", False)])
def test_only_a_connection_from_localhost_can_be_the_nodes_own(address: str, is_own: bool, tmp_path: Path) -> None:
    line = REJECTS("x509: certificate has expired: now is after 2026-03-09").replace("x:1", f"{address}:1")
    answer = found(tmp_path, f"healthy; 20 a {line}; 21 a hears-bad-certificate")

    assert ("own `--cert-file`" in answer.headline) == is_own


def test_a_node_with_one_broken_link_is_not_cut_off_from_the_majority(tmp_path: Path) -> None:
    elections = each_second(range(10, 40), "b asks {}"), each_second(range(10, 40), "c ignores b")
    answer = found(tmp_path, "healthy; 14 a times-out b; 15 b times-out a; 39 a times-out b", *elections)

    assert [it.kind for it in answer.findings] == ["broken-link"]


def test_a_search_from_before_the_stops_does_not_prove_a_lost_majority(tmp_path: Path) -> None:
    cut = "healthy; 10 a gives-up 2; 10 b leads 3; 10 c follows b 3; 25 c reads-eof b; 32 a is-refused c"
    answer = found(tmp_path, cut, each_second(range(11, 50), "a asks {}"), "60 bc starts 3")

    (loss,) = (it for it in answer.findings if it.kind == "majority-lost")
    assert "a finds no majority." not in [it.text for it in loss.steps]


def elections(node: str, voter: str = "") -> str:
    """Return the node's failed elections from second 30 on. Only `voter` answers."""
    steps = [f"{it} {node} asks {it}" for it in range(30, 50, 2)]
    if voter:
        steps += [f"{it}.1 {voter} is-asked {node} {it}" for it in range(30, 50, 2)]
        steps += [f"{it}.2 {node} hears-yes {voter} {it}" for it in range(30, 50, 2)]
    return "; ".join(steps)


def test_a_lasting_partition_names_its_groups(tmp_path: Path) -> None:
    start = "healthy; 2 abcde voters 10 11 12 13 14; 2 de follows a 2; 29 a gives-up 2"
    answer = found(tmp_path, start, elections("a", "b"), elections("c", "d"), elections("e"))

    assert "The groups were a+b, c+d and e." in answer.findings[0].headline


def test_a_lasting_outage_comes_before_trouble_that_is_over(tmp_path: Path) -> None:
    earlier = "healthy; 14 c pre-asks 2; 16 c pre-asks 2; 18 c pre-asks 2; 20 c follows a 2; 29 a gives-up 2"

    assert found(tmp_path, earlier, *map(elections, "abc")).findings[0].kind == "all-cut-off"


def test_an_earlier_timeout_does_not_hide_a_start_with_tls(tmp_path: Path) -> None:
    start = "healthy; 5 a times-out c; 20 c stops; 21 c starts 2"
    errors = (f"{it} a gets-error c EOF; {it} c rejects x; {it} c rejects x; {it} c rejects x" for it in (30, 35, 40))

    assert found(tmp_path, start, *errors).findings[0].kind == "expects-tls"


def test_missing_certificates_explain_why_nobody_answers(tmp_path: Path) -> None:
    errors = (f"{it} bc {REJECTS('tls: private key does not match public key')}" for it in range(28, 52, 4))
    answer = found(tmp_path, "healthy; 29 a gives-up 2", *errors, *map(elections, "abc"))

    assert [it.kind for it in answer.findings] == ["certificate-reload"]


@pytest.mark.parametrize(("second", "warns"), [(36, True), (25, False)])
def test_a_node_that_lost_a_working_leader_can_lack_writes(second: int, warns: bool, tmp_path: Path) -> None:
    answer = found(tmp_path, f"healthy; {second} a times-out b; {second + 2} ac stops", elections("b"))

    assert ("b can lack confirmed writes: keep the disks of a and c" in as_text(answer, 900)) == warns


def test_two_streams_that_break_together_count_as_one_break(tmp_path: Path) -> None:
    breaks = (f"{it} a reads-eof b; {it + 0.01} a connects b" for it in (20, 24, 24.02, 28, 32))

    assert "about every 4 s" in found(tmp_path, "healthy", *breaks).findings[0].effect


def test_a_connection_during_a_long_shutdown_is_no_restart(tmp_path: Path) -> None:
    main = found(tmp_path, "healthy; 10 c stops; 12 b stops; 14 a gives-up 2; 20 a connects b; 25 a asks 3").findings[0]

    assert main.effect.startswith("From about 02:00:12 on, nobody could write for at least 8 s.")
    assert main.steps[-1].text == "b seems to be running."


@pytest.mark.parametrize(("stop", "blames_the_network"), [(19, False), (40, True)])
def test_a_hanging_shutdown_is_no_network_problem(stop: int, blames_the_network: bool, tmp_path: Path) -> None:
    requests = (f"{it} c pre-asks 2; {it} b ignores c" for it in range(20, 30, 2))
    answer = found(tmp_path, f"healthy; {stop} b stops", *requests)

    assert any(it.kind == "one-way-network" for it in answer.findings) == blames_the_network


def test_the_advice_tests_the_connection_to_a_node_that_was_not_stopped(tmp_path: Path) -> None:
    answer = found(tmp_path, "healthy; 10 a stops", elections("b"))

    assert "test the connection from b to c" in as_text(answer, 900)


@pytest.mark.parametrize("stops", ["", "; 20 ac stops"])
def test_the_first_step_without_a_majority_says_to_keep_the_disks(stops: str, tmp_path: Path) -> None:
    first = found(tmp_path, f"healthy{stops}", elections("b")).findings[0].do_first[0]

    assert "writes that the running nodes lack" in first.risk
