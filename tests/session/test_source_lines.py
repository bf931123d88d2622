"""The debugger shows the log line of an event. The trace names the file, and the file can be anything by now."""

from __future__ import annotations

import os
from pathlib import Path
from types import SimpleNamespace

import pytest

from raftlab.core.events import ClusterCreated, SourceNoted
from raftlab.core.origin import Origin
from raftlab.importers import read
from raftlab.importers.registry import detect
from raftlab.session import open_traces
from raftlab.session.debug.source_lines import line_of
from raftlab.trace import TraceHeader
from raftlab.trace.codec import VERSION
from raftlab.trace.writer import TraceWriter
from raftlab.tui.debug.details import DETAILS
from tests.importers.wrapping import journald_json, journald_json_bytes

LEADS = "a became leader at term 2"


@pytest.mark.parametrize(
    ("number", "stamp", "start"),
    [
        (1, "02:14", "02:14 starts"),
        (2, "02:14", "panic"),
        (1, "03:00", "raftlab can't find the event's time (03:00)"),
        (2, "02:15", "raftlab can't find the event's time (02:15)"),
        (4, "02:14", "The file has no line 4."),
    ],
)
def test_only_a_line_with_the_events_time_is_shown(number: int, stamp: str, start: str, tmp_path: Path) -> None:
    (tmp_path / "n1.log").write_text("02:14 starts\npanic\n02:15 starts\n")

    assert line_of(str(tmp_path / "n1.log"), number, stamp, is_trusted=True).startswith(start)


@pytest.mark.parametrize(
    "lines",
    [
        [journald_json(it, "a", 0) for it in (f"2026-03-09 02:14:00.000000 I | raft: {LEADS}", "panic: no space")],
        [journald_json_bytes(f"2026-03-09 02:14:00.000000 I | raft: {LEADS}", "a", 0)],
        [f"2026-03-09 02:14:00.000 UTC [orderer.consensus.etcdraft] Step -> INFO 01a {LEADS} channel=c node=10"],
        [f"2026-03-09 02:14:00.000000 I | raft: {LEADS}", *["other text"] * 2500, "panic: no space left on device"],
    ],
    ids=["journal", "journal-with-bytes", "added-time-zone", "late-panic"],
)
def test_the_last_line_of_an_unchanged_file_is_shown(lines: list[str], tmp_path: Path) -> None:
    (tmp_path / "a.log").write_text("\n".join(lines) + "\n")
    origin = read([tmp_path / "a.log"]).origins[-1]

    assert origin
    assert line_of(origin.file, origin.line, origin.stamp, is_trusted=True) == lines[-1]


def test_a_pipe_is_not_opened(tmp_path: Path) -> None:
    os.mkfifo(tmp_path / "pipe")

    assert "this is a pipe or a device" in line_of(str(tmp_path / "pipe"), 1)


def test_a_name_with_a_zero_byte_is_no_file() -> None:
    assert "there is no such file" in line_of("a\0b", 1)


@pytest.mark.parametrize(
    ("text", "is_shown"), [("password=secret", False), (f"2026-03-09 02:14:00.000000 I | raft: {LEADS}", True)]
)
def test_a_trace_can_show_only_lines_of_log_files(text: str, is_shown: bool, tmp_path: Path) -> None:
    (tmp_path / "file").write_text(f"{text}\n")
    with TraceWriter(tmp_path / "a.trace", TraceHeader(VERSION)) as writer:
        writer.append(ClusterCreated(0, None, None, None, nodes=("a",)))
        writer.append(SourceNoted(0, "a", None, None, "a note"), Origin(str(tmp_path / "file"), 1))
    timeline = open_traces([str(tmp_path / "a.trace")]).timeline
    view = SimpleNamespace(timeline=timeline, position=1, event=timeline.event(1))

    assert (text in str(DETAILS["line"](view))) is is_shown


@pytest.mark.parametrize("first", ["user=me", f"2026-03-09 02:14:00.000000 I | raft: {LEADS}"])
def test_by_default_only_a_log_line_is_shown(first: str, tmp_path: Path) -> None:
    (tmp_path / "file").write_text(f"{first}\npassword=secret\n")

    assert "secret" not in line_of(str(tmp_path / "file"), 2)


def test_a_log_file_with_your_own_patterns_shows_its_lines() -> None:
    corpus = Path(__file__).parents[1] / "data" / "corpus"
    timeline = open_traces([str(corpus / "patterns-1.log")], str(corpus / "patterns.yaml")).timeline
    last = len(timeline) - 1
    view = SimpleNamespace(timeline=timeline, position=last, event=timeline.event(last))

    assert detect(corpus / "patterns-1.log") is None
    assert DETAILS["line"](view)[-1][0].text in (corpus / "patterns-1.log").read_text("utf-8").splitlines()
