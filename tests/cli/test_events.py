"""`raftlab events`: what is asked for and isn't there is told, not passed over in silence."""

from __future__ import annotations

from pathlib import Path

import pytest

from raftlab.cli.output import iso
from raftlab.cli.state import node_document
from raftlab.cli.summary import Summary
from raftlab.core.events import CommitAdvanced
from raftlab.core.log import Log
from raftlab.core.model import FOLLOWER, REMOVED, Node
from tests.cli.test_contract import LOGS, document, raftlab

RECORDING = Path(__file__).parents[2] / "assets" / "recorders" / "double-vote.jsonl"


def test_a_node_that_nobody_named_is_a_mistake() -> None:
    result = raftlab("events", *LOGS, "--node", "n9", code=2)
    assert "there is no node 'n9' in this trace. The nodes are n1, n2, n3" in result.stderr


@pytest.mark.parametrize("more", [["--term", "77"], ["--grep", "zzz"]])
def test_nothing_that_matches_is_told_beside_the_output(more: list[str]) -> None:
    result = raftlab("events", *LOGS, *more)
    assert result.stdout == ""
    assert "no event matches" in result.stderr
    assert ("Only some log lines" in result.stderr) == ("--grep" in more)


@pytest.mark.parametrize("bounds", [("50", "40"), ("999999", "9999999"), ("10", "-1")])
def test_a_range_that_holds_nothing_is_a_mistake(bounds: tuple[str, str]) -> None:
    result = raftlab("events", *LOGS, "--from", bounds[0], "--to", bounds[1], code=2)
    assert "there is no event in this range" in result.stderr
    assert "The events have the numbers 0 to" in result.stderr


def test_a_time_of_day_as_shown_is_accepted() -> None:
    found = [it.split() for it in raftlab("events", *LOGS).stdout.splitlines()]
    place, stamp = found[60][:2]
    clock = stamp.split("T")[1].rstrip("Z")

    listed = raftlab("events", *LOGS, "--from", clock, "--to", clock).stdout.splitlines()
    state = document("state", *LOGS, "--time", clock)

    assert place in [it.split()[0] for it in listed]
    assert {it.split()[1] for it in listed} == {stamp}
    assert state["time"] == stamp


def test_an_unknown_kind_suggests_the_closest() -> None:
    result = raftlab("events", *LOGS, "--kind", "zzz", code=2)
    assert "raftlab events --help" in result.stderr
    assert len(result.stderr) < 200
    assert "Did you mean BecameLeader" in raftlab("events", *LOGS, "--kind", "BecomeLeader", code=2).stderr


def test_help_lists_every_kind() -> None:
    from raftlab.core.events import Event

    said = raftlab("events", "--help").stdout
    assert [kind.__name__ for kind in Event.__subclasses__() if kind.__name__ not in said] == []


def test_the_last_event_has_the_highest_number() -> None:
    last = len(raftlab("events", *LOGS).stdout.splitlines()) - 1

    assert document("state", *LOGS, "--event", str(last))["event"] == last
    assert document("state", *LOGS, "--event", "-1")["event"] == -1
    for number in (-2, last + 1):
        assert "there is no event" in raftlab("state", *LOGS, "--event", str(number), code=2).stderr
    assert "there is no event in this range" in raftlab("events", *LOGS, "--from", str(last + 1), code=2).stderr


def test_a_range_from_the_first_time_on_has_the_first_event(tmp_path: Path) -> None:
    trace = str(tmp_path / "run.trace")
    raftlab("run", "healthy-cluster", "--until", "100ms", "-o", trace)

    assert raftlab("events", trace, "--from", "0s").stdout == raftlab("events", trace).stdout


def test_an_import_lasts_from_its_first_to_its_last_event(tmp_path: Path) -> None:
    found = document("import", *LOGS, "-o", str(tmp_path / "cluster.trace"))

    assert found["duration_us"] == 19_828_000  # 50:52.431 - 50:32.603


def test_a_summary_keeps_the_highest_commit() -> None:
    summary = Summary()
    for position, index in enumerate((3, 7, 5)):
        summary.observe(CommitAdvanced(position, "n1", None, None, index=index))

    assert summary.commits == 7


def test_a_node_that_was_removed_has_no_role() -> None:
    node = Node("n1", status=REMOVED, role=FOLLOWER, current_term=2, log=Log())

    shown = node_document(node, None, ("roles",))

    assert shown["status"] == "removed"
    assert "role" not in shown


def test_a_time_has_microseconds_only_if_the_source_has_them() -> None:
    assert iso(1_500_000) == "1970-01-01T00:00:01.500Z"
    assert iso(1_500_001) == "1970-01-01T00:00:01.500001Z"


def test_grep_reads_the_log_lines_but_no_file_that_only_a_trace_names(tmp_path: Path) -> None:
    trace, leaders = str(tmp_path / "a.trace"), ("--kind", "BecameLeader")
    raftlab("import", *LOGS, "-o", trace)

    found = raftlab("events", *LOGS, *leaders, "--grep", "BECAME leader at")

    assert found.stdout == raftlab("events", *LOGS, *leaders).stdout != ""
    assert "only the event sentences" in raftlab("events", trace, "--grep", "became leader at").stderr


@pytest.mark.parametrize("text", ["became leader at", "becomes the leader"])
def test_grep_finds_the_line_and_the_sentence_in_a_utf_16_file(text: str, tmp_path: Path) -> None:
    (log := tmp_path / "all.log").write_text("".join(Path(it).read_text() for it in LOGS), "utf-16")

    assert raftlab("events", str(log), "--kind", "BecameLeader", "--grep", text).stdout


def test_grep_admits_that_it_cannot_read_standard_input_again() -> None:
    found = raftlab("events", "-", "--grep", "became follower at", stdin=Path(LOGS[0]).read_text())

    assert "raftlab can't read standard input again" in found.stderr


def test_grep_ignores_the_field_names_of_a_recording() -> None:
    assert not raftlab("events", str(RECORDING), "--grep", '"commit"').stdout
