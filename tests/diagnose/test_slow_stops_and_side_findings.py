"""A node works in Raft during a slow shutdown. Side findings and advice must fit the main finding."""

from pathlib import Path

import pytest

from raftlab.diagnose import as_text
from tests.diagnose.test_outages import OUTAGES, diagnosed
from tests.diagnose.test_short_outages import write_logs

LEAVES = "warns failed to read a on stream Message (context canceled)"
LATE = "; ".join(f"{at} bc asks {at}; {at}.5 b hears-late c {at}" for at in (23, 25, 27, 29))
REFUSALS = "; ".join(f"{at}.1 a asks {at}; {at}.2 a hears-no b {at}" for at in (20, 23, 25, 27, 29))
CLOCKS = "warns the clock difference against peer c is too high [1.2s > 1s]"
NO_USAGE = 'warns rejected connection from "10.0.0.3:1" (error "x509: certificate specifies an incompatible key usage")'


def answer(tmp_path: Path, outage: str) -> str:
    write_logs(outage, tmp_path / "logs")
    return as_text(diagnosed(tmp_path / "logs"), 900)


@pytest.mark.parametrize("proof", [f"b {LEAVES}", "a reads-eof b"])
def test_the_majority_is_lost_at_the_end_of_a_slow_shutdown(proof: str, tmp_path: Path) -> None:
    back = "28 a gives-up 2; 30 b starts 2; 31 a leads 3; 31 b follows a 3"

    text = answer(tmp_path, f"healthy; 10 c stops; 20 b stops; 27 {proof}; {back}")

    assert "From about 02:00:27 on, nobody could write for at least 3 s." in text
    assert "02:00:27  b stops, because it got a signal at 02:00:20. The cluster has no majority without b and c" in text
    assert "from 02:00:20" not in text


def test_two_slow_shutdowns_that_only_seem_to_overlap_cost_no_majority(tmp_path: Path) -> None:
    first = f"20 b stops; 27 b {LEAVES}; 28 b starts 2; 28.1 b follows a 2"
    second = f"24 c stops; 31 c {LEAVES}; 32 c starts 2; 32.1 c follows a 2"

    text = answer(tmp_path, f"healthy; {first}; {second}")

    assert "lost its majority" not in text
    assert "b got the signal at 02:00:20, and restarted 8 s later." in text
    assert "02:00:20  b gets a signal" in text


def test_a_broken_connection_of_the_next_process_does_not_delay_a_stop(tmp_path: Path) -> None:
    text = answer(tmp_path, "healthy; 10 c stops; 20 b stops; 30 b starts 2; 30.1 b follows a 2; 50 a reads-eof b")

    assert "From about 02:00:20 on, nobody could write" in text


def test_the_step_for_a_new_ca_names_its_risk_and_does_not_wait_for_ever(tmp_path: Path) -> None:
    write_logs("healthy; 20 ac gets-error b x509: certificate signed by unknown authority", tmp_path / "logs")

    (step,) = (it for it in diagnosed(tmp_path / "logs").findings[0].do_first if "into the CA file" in it.text)

    assert "still unhealthy after 30 s, go on" in step.text
    assert "can stop all writes" in step.risk


@pytest.mark.parametrize(
    ("more", "kinds"),
    [
        (REFUSALS, ["late-answers"]),
        (f"40 a {CLOCKS}; 41 a {CLOCKS}", ["late-answers"]),
        (f"400 a {CLOCKS}; 401 a {CLOCKS}", ["late-answers", "clock-difference"]),
    ],
)
def test_the_symptoms_of_a_slow_network_get_no_finding(more: str, kinds: list[str], tmp_path: Path) -> None:
    write_logs(f"healthy; {LATE}; {more}", tmp_path / "logs")

    assert [it.kind for it in diagnosed(tmp_path / "logs").findings] == kinds


def test_raftlab_itself_finds_the_database_library_in_the_lines_after_a_fault() -> None:
    text = as_text(diagnosed(OUTAGES / "shortdb-35"), 900)

    assert text.startswith("n4 crashed while it read its database file.")
    assert "Look for `bolt`" not in text


def test_the_database_library_in_another_goroutine_proves_nothing(tmp_path: Path) -> None:
    write_logs("healthy", tmp_path / "logs")
    with (tmp_path / "logs" / "b.log").open("a") as file:
        file.write("fatal error: fault\n" + "main.work()\n" * 30 + "go.etcd.io/bbolt.(*Tx).Commit(0x1)\n")

    assert "Look for `bolt`" in as_text(diagnosed(tmp_path / "logs"), 900)


def test_a_new_connection_after_the_last_refusal_can_be_a_repair(tmp_path: Path) -> None:
    refusals = f"20 a {NO_USAGE}; 20 c gets-error a remote error: tls: bad certificate; 30 a {NO_USAGE}"

    text = answer(tmp_path, f"healthy; {refusals}; 30.1 c connects a")

    assert "At 02:00:30, connections to c work again. Perhaps this trouble has ended" in text
    assert "Do this first: Check whether all nodes are healthy" in text


def test_a_new_connection_before_the_last_refusal_is_no_repair(tmp_path: Path) -> None:
    refusals = f"20 a {NO_USAGE}; 20 c gets-error a remote error: tls: bad certificate; 30 a {NO_USAGE}"

    assert "Do this first: Replace" in answer(tmp_path, f"healthy; {refusals}; 25 c connects a")


@pytest.mark.parametrize(("more", "first"), [("", "Test the connection"), ("; 60 b connects c", "Look for changes")])
def test_a_link_that_works_again_needs_no_test(more: str, first: str, tmp_path: Path) -> None:
    text = answer(tmp_path, f"healthy; 20 b times-out c; 20 c times-out b{more}; 70 a connects b")

    assert diagnosed(tmp_path / "logs").findings[0].do_first[0].text.startswith(first), text


@pytest.mark.parametrize(
    ("folder", "right", "wrong"),
    [
        ("short-databases", "04:26:47  n2 tries to start.", "or later  n2 stops."),
        ("short-databases", "first: Copy the data directory of n2", "memory"),
        ("short-databases-repaired", "04:26:36  n2 is still running.", "memory"),
        ("short-databases-repaired", "04:26:47  n2 tries to start.", "memory"),
    ],
)
def test_a_start_that_crashes_shows_that_the_old_process_has_ended_earlier(folder: str, right: str, wrong: str) -> None:
    text = as_text(diagnosed(OUTAGES.parent / "during-repairs" / folder), 900)

    assert right in text
    assert wrong not in text.partition("Find out why")[0]


def test_a_restart_does_not_limit_an_outage_that_goes_on(tmp_path: Path) -> None:
    searches = "; ".join(f"{at} ab asks {at}" for at in range(24, 50, 2))

    text = answer(tmp_path, f"healthy; 10 c stops; 20 b stops; 22 b starts 2; 22 a gives-up 2; {searches}")

    assert "From about 02:00:20 on, nobody could write. The files show no new leader after that." in text
