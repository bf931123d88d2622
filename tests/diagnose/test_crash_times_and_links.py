"""A diagnosis finds the time of a crash, the end of a swap, and long waits behind small delays."""

from pathlib import Path

import pytest

from raftlab.diagnose import as_text
from raftlab.session import open_traces
from raftlab.session.debug.view import words_of_event
from tests.diagnose.test_outages import diagnosed
from tests.diagnose.test_short_outages import write_logs
from tests.diagnose.test_undone_changes import RESTART, answer


@pytest.mark.parametrize(
    ("later", "when"),
    [
        ("40 a reads-eof c", "02:00:40"),
        ("40 a times-out c", "02:00:01 or later"),
        ("30 a connects c; 40 a reads-eof c", "02:00:01 or later"),
    ],
)
def test_a_crash_without_a_time_gets_the_time_of_the_broken_connection(later: str, when: str, tmp_path: Path) -> None:
    write_logs(f"healthy; {later}", tmp_path / "logs")
    with (tmp_path / "logs/c.log").open("a", encoding="utf-8") as file:
        file.write("fatal error: out of memory\n" * 2)

    found = diagnosed(tmp_path / "logs")

    assert found.findings[0].steps[0].when == when
    assert when in found.findings[0].effect
    assert "start it with its old data" in as_text(found, 500)


@pytest.mark.parametrize(
    ("later", "is_over"),
    [("50 a connects b", True), ("31 a connects b", False), ("50 a disconnects b", False), ("50 b fails boom", False)],
)
def test_a_swap_can_end_without_a_restart(later: str, is_over: bool, tmp_path: Path) -> None:
    text = answer(f"29 b is-taken-for c; 29 c is-taken-for b; 30 b connects c; 30 c connects b; {later}", tmp_path)

    assert ("each with its own ID" in text) == is_over
    assert "Stop b and c" not in text


def test_a_start_that_undoes_a_change_is_reported_once(tmp_path: Path) -> None:
    change = "2 bc warns data dir = x; 9 bc stops; 10 bc warns data dir = y; 10 bc starts 2"
    repair = RESTART.format("x").replace(" c ", " bc ")

    text = answer(f"{change}; 12 bc fails wal: crc mismatch; {repair}", tmp_path)

    assert "with its earlier value" in text
    assert "started again" not in text


@pytest.mark.parametrize(("delay", "headline"), [("200ms", "b answered slowly"), ("3s", "a was probably paused")])
def test_small_delays_do_not_explain_long_waits(delay: str, headline: str, tmp_path: Path) -> None:
    steps = (
        f"{at} a is-late {delay}; {at} b warns apply entries took too long [3s for 1 entries]" for at in range(9, 15)
    )

    assert answer("; ".join(steps), tmp_path).startswith(headline)


def test_the_debugger_names_a_message_that_has_no_arrival(tmp_path: Path) -> None:
    write_logs("healthy; 9 b pre-asks 2; 9 b sends-pre-vote c 2; 20 a connects b", tmp_path / "logs")
    timeline = open_traces(sorted(map(str, tmp_path.glob("logs/*")))).timeline

    assert "PreVote" in words_of_event(timeline, timeline.postings("MessageDropped")[0], ())


@pytest.mark.parametrize(("later", "when"), [("40 a connects b", "02:00:01 or later"), ("40 c fails boom", "02:00:40")])
def test_a_panic_has_a_time_only_if_etcd_logs_it_too(later: str, when: str, tmp_path: Path) -> None:
    write_logs(f"healthy; {later}", tmp_path / "logs")
    with (tmp_path / "logs/c.log").open("a", encoding="utf-8") as file:
        file.write("panic: boom\n")

    assert {it.when for it in diagnosed(tmp_path / "logs").findings[0].steps} == {when}
