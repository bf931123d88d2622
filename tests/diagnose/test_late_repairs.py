"""The answer is true at each moment of a repair, and its advice begins with this repair.

The log files come from etcd 3.5.16:
- two-new-ports: n2 and n3 restart with new peer ports. `member update` corrects n3 at 03:59:18, and n2 10 s later.
- renewed-certificates: All certificates expire. At 03:57:39, somebody replaces them, without a restart.
- second-voter-typo: Somebody adds n2 to a cluster with one voter, and mistypes its port.
- one-restored: Somebody restores only n3.
"""

from __future__ import annotations

import gzip
import re
from pathlib import Path

import pytest
from click.testing import CliRunner

from raftlab.cli.diagnose import command
from raftlab.diagnose.answer import history_of
from raftlab.session import open_traces
from tests.diagnose.test_outages import OUTAGES, diagnosed
from tests.diagnose.test_short_outages import write_logs

LATE = OUTAGES.parent / "late-repairs"
EXPIRED = "gets-error c x509: certificate has expired: current time 2026-03-09T02:00:20Z is after 2026-03-09T02:00:10Z"


def said(folder: Path, *options: str) -> str:
    return " ".join(CliRunner().invoke(command, [str(folder), *options]).stdout.split())


def cut(name: str, time: str, folder: Path) -> Path:
    """Write the lines from before this time into the folder, and return the folder."""
    for path in (LATE / name).iterdir():
        lines = gzip.decompress(path.read_bytes()).decode().splitlines(keepends=True)
        early = (it for it in lines if re.findall(r"T(\d\d:[\d:.]+)", it)[0] < time)
        (folder / path.stem).write_text("".join(early), "utf-8")
    return folder


def test_a_silent_node_with_a_new_port_is_not_down(tmp_path: Path) -> None:
    logs = cut("two-new-ports", "03:58:31", tmp_path)

    assert not history_of(open_traces([str(logs)]).timeline).final_stop("n2")
    assert said(logs).startswith("n2 and n3 started with addresses that the cluster didn't know.")


@pytest.mark.parametrize("time", ["03:58:17", "03:59:19", "03:59:22", "03:59:25", "03:59:28.8"])
def test_the_trouble_is_not_over_while_one_address_is_wrong(time: str, tmp_path: Path) -> None:
    found = diagnosed(cut("two-new-ports", time, tmp_path))

    assert not found.is_over
    assert "n2" in found.findings[0].nodes
    assert "no sign that this trouble has ended" in found.findings[0].effect


def test_two_corrected_addresses_need_no_repair() -> None:
    assert diagnosed(LATE / "two-new-ports").is_over
    assert not re.search("rebuild|member update", said(LATE / "two-new-ports", "--all-steps"))


def test_a_restart_with_the_same_wrong_addresses_is_no_repair(tmp_path: Path) -> None:
    logs = cut("two-new-ports", "03:58:50", tmp_path)
    for node, start in (("n2", "03:58:03"), ("n3", "03:58:10")):
        path = logs / f"{node}.log"
        lines = path.read_text("utf-8").splitlines(keepends=True)
        again = [it.replace(f"T{start}", "T03:58:31") for it in lines if f"T{start}" in it]
        path.write_text("".join([*(it for it in lines if not re.search("T03:58:[34]", it)), *again]), "utf-8")

    assert not re.search("work with other nodes again|seems to be over", said(logs))


def test_new_connections_and_then_silence_show_that_the_certificates_were_replaced() -> None:
    found = diagnosed(LATE / "renewed-certificates")

    assert found.is_over
    assert found.findings[0].effect.endswith("could write. At 03:57:39, n1, n2 and n3 work with other nodes again.")


def test_right_after_new_connections_the_user_checks_before_replacing_certificates(tmp_path: Path) -> None:
    text = said(cut("renewed-certificates", "03:57:43", tmp_path))

    assert "no sign that this trouble has ended" not in text
    assert "At 03:57:39, connections to n1, n2 and n3 work again." in text
    assert "Do this first: Check whether" in text


@pytest.mark.parametrize(
    ("rest", "words"),
    [
        ("27 ab connects c; 30 ab EXPIRED", "Perhaps this trouble has ended"),
        ("27 ab connects c; 30 ab EXPIRED; 50 a warns hello", "At 02:00:27, c works with other nodes again."),
        ("27 ab connects c; 30 ab EXPIRED; 40 b stops; 50 a warns hello", "no sign that this trouble has ended"),
        ("27 a connects c; 30 ab EXPIRED", "no sign that this trouble has ended"),
        ("27 ab connects c; 30 ab EXPIRED; 35 ab EXPIRED", "no sign that this trouble has ended"),
    ],
)
def test_only_a_new_connection_and_then_silence_end_a_certificate_error(rest: str, words: str, tmp_path: Path) -> None:
    write_logs(f"healthy; 20 ab EXPIRED; 25 ab EXPIRED; {rest}".replace("EXPIRED", EXPIRED), tmp_path / "logs")

    assert words in said(tmp_path / "logs")


def test_several_certificates_get_the_time_of_their_expiry() -> None:
    assert "The first one expired at 03:56:46 UTC." in diagnosed(LATE / "renewed-certificates").headline


def test_the_headline_names_the_earlier_of_two_expiries(tmp_path: Path) -> None:
    earlier = EXPIRED.replace(" c ", " b ").replace("02:00:10", "02:00:05")
    write_logs(f"healthy; 20 a {earlier}; 20 a {EXPIRED}; 25 a {earlier}; 25 a {EXPIRED}", tmp_path / "logs")

    assert "The first one expired at 02:00:05 UTC." in diagnosed(tmp_path / "logs").headline


@pytest.mark.parametrize("is_removed", [True, False])
def test_a_full_database_is_a_new_case_only_after_its_alarm_is_removed(is_removed: bool, tmp_path: Path) -> None:
    alarm, between = "a warns alarm NOSPACE raised by peer a", "alarm disarmed" if is_removed else "hello"
    write_logs(f"healthy; 20 {alarm}; 30 a warns {between}; 200 {alarm}", tmp_path / "logs")

    assert f"etcd refuses writes from {'02:03:20' if is_removed else '02:00:20'} on." in said(tmp_path / "logs")


def test_nobody_can_correct_the_address_of_the_second_voter() -> None:
    text = said(LATE / "second-voter-typo").partition("Also found")[0]

    assert "rebuild the cluster without n2" in text
    assert "You can't correct the address with `etcdctl member update`" in text
    assert "etcdutl snapshot restore" in text
    assert "start each other voter" not in text


@pytest.mark.parametrize(("name", "time"), [("one-restored", "04"), ("two-new-ports", "03:58:31")])
def test_a_cluster_with_a_leader_gets_only_one_step_for_the_rebuild(name: str, time: str, tmp_path: Path) -> None:
    logs = cut(name, time, tmp_path)

    assert "snapshot restore" not in said(logs)
    assert said(logs).count("`--all-steps`") == 1
    assert "snapshot restore" in said(logs, "--all-steps")


@pytest.mark.parametrize(("port", "is_down"), [(1, True), (2, False)])
def test_a_refusal_shows_a_stop_only_at_the_port_where_the_node_listens(
    port: int, is_down: bool, tmp_path: Path
) -> None:
    restart = f"10 b stops; 11 b listens 10.0.0.2:{port}; 11 b starts 2; 11.5 b follows a 2"
    refusal = "20 c stops; 21 c starts 2; 26 c is-refused-at b 10.0.0.2:1"
    write_logs(f"0 b listens 10.0.0.2:1; healthy; {restart}; {refusal}", tmp_path / "logs")

    assert bool(history_of(open_traces([str(tmp_path / "logs")]).timeline).final_stop("b")) == is_down


@pytest.mark.parametrize(("host", "is_down"), [("127.0.0.1", True), ("10.0.0.2", False)])
def test_a_node_that_listens_at_localhost_answers_only_there(host: str, is_down: bool, tmp_path: Path) -> None:
    restart = "10 b stops; 11 b boots; 11 b listens localhost:1; 11 b starts 2; 11.5 b follows a 2"
    refusal = f"20 c stops; 21 c starts 2; 26 c is-refused-at b {host}:1"
    write_logs(f"0 b listens {host}:1; healthy; {restart}; {refusal}", tmp_path / "logs")

    assert bool(history_of(open_traces([str(tmp_path / "logs")]).timeline).final_stop("b")) == is_down
