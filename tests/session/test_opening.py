"""Opening what a person names: a trace of ours, log files of a real cluster, standard input, a scenario."""

from __future__ import annotations

import gzip
import io
import re
import sys
import zipfile
from pathlib import Path
from unittest.mock import Mock

import pytest

from raftlab.core.errors import RaftlabError, ScenarioError, TraceError
from raftlab.core.events import InvariantBroken, NodeCrashed
from raftlab.session import open_scenario, open_traces, standard_input
from raftlab.session.opening import is_ours, scenario_names
from raftlab.session.parts import lecture_parts, recorded, scenario_part, trace_part
from raftlab.session.time_of_day import parse_position, parse_time
from raftlab.trace import Timeline, TraceHeader
from raftlab.trace.codec import VERSION
from raftlab.trace.writer import TraceWriter
from tests.cli.test_contract import raftlab
from tests.session.test_session import DATA

LOGS = [str(path) for path in sorted(DATA.glob("n?.log"))]


@pytest.fixture(scope="module")
def ours(tmp_path_factory: pytest.TempPathFactory) -> str:
    """A trace of ours with one broken invariant, at event 30."""
    path = tmp_path_factory.mktemp("traces") / "ours.trace"
    timeline = recorded(open_scenario("healthy-cluster")).timeline
    with TraceWriter(path, timeline.header) as writer:
        for event in timeline.events(0, 30):
            writer.append(event)
        writer.append(InvariantBroken(timeline.time_of(29), "n1", None, None, "Vote Once", "n1 voted twice"))
    return str(path)


def test_a_trace_of_ours_says_itself_what_is_broken(ours: str) -> None:
    opened = open_traces([ours])

    assert (len(opened.timeline), opened.files, opened.broken) == (31, [], [])
    assert opened.broken_until(29) == []
    (broken,) = opened.broken_until(30)
    assert (broken.invariant, broken.position, broken.text) == ("Vote Once", 30, "n1 voted twice")


def test_notes_among_the_named_files_are_left_out(ours: str, tmp_path: Path) -> None:
    for named in (ours, LOGS[0]):
        notes = tmp_path / f"{Path(named).name}.notes.yaml"
        notes.write_text("notes: []\n", "utf-8")

        assert len(open_traces([named, str(notes)]).timeline) == len(open_traces([named]).timeline)


def test_a_trace_of_ours_is_known_by_its_beginning(ours: str, tmp_path: Path) -> None:
    packed, damaged, other = tmp_path / "packed.trace", tmp_path / "damaged.gz", tmp_path / "other.gz"
    packed.write_bytes(gzip.compress(Path(ours).read_bytes()))
    damaged.write_bytes(b"\x1f\x8b")
    other.write_bytes(gzip.compress(b"something else"))

    files = [ours, str(packed), str(damaged), str(other), LOGS[0], str(tmp_path / "missing")]
    assert [is_ours(file) for file in files] == [True, True, False, False, False, False]


@pytest.mark.parametrize(("place", "name"), [(12, "a log"), (2000, "a trace")])
def test_a_damaged_packed_file_says_so(place: int, name: str, tmp_path: Path) -> None:
    """The damage can come before or after the place where the beginning of a trace is recognized."""
    path = tmp_path / "packed.gz"
    with TraceWriter(path, TraceHeader(VERSION)) as writer:
        for event in recorded(open_scenario("healthy-cluster")).timeline.events():
            writer.append(event)
    data = bytearray(path.read_bytes() if name == "a trace" else gzip.compress(Path(LOGS[0]).read_bytes()))
    data[place : place + 10] = b"\xff" * 10
    path.write_bytes(data)

    with pytest.raises(TraceError, match=r"is damaged.*Copy it again"):
        open_traces([str(path)])


def test_a_trace_of_ours_is_opened_alone(ours: str) -> None:
    with pytest.raises(TraceError, match="Open the trace alone"):
        open_traces([ours, *LOGS])


def test_the_logs_of_a_cluster_are_one_timeline() -> None:
    told: list[float] = []
    opened = open_traces(LOGS, progress=told.append)
    header = opened.timeline.header

    assert (header.source, header.nodes, header.unit) == ("etcd-log", ("n1", "n2", "n3"), "clock")
    assert len(opened.files) == 3
    assert header.skipped == {
        reason: sum(report.skipped.get(reason, 0) for report in opened.files)
        for reason in {reason for report in opened.files for reason in report.skipped}
    }
    assert opened.timeline.origin(len(opened.timeline) - 1) is not None
    assert told == sorted(told)
    assert 0 <= told[0] <= told[-1] <= 1


def test_standard_input_is_a_file_like_any_other(monkeypatch: pytest.MonkeyPatch) -> None:
    def pipe(data: bytes) -> None:
        monkeypatch.setattr(sys, "stdin", io.TextIOWrapper(io.BytesIO(data)))

    pipe(Path(LOGS[0]).read_bytes())
    assert open_traces(["-"]).timeline.events() == open_traces(LOGS[:1]).timeline.events()

    pipe(Path(LOGS[0]).read_bytes())
    assert open_traces(["-"], skip=0.5).timeline.cut_short == "raftlab has read only the end of each file"

    monkeypatch.setattr(standard_input, "MOST_INPUT_BYTES", 1_000)
    pipe(b"x" * 1_001)
    with pytest.raises(TraceError, match="standard input has more than"):
        open_traces(["-"])


@pytest.mark.parametrize(
    ("piece", "kind", "says"),
    [
        (b"y\n", None, "stdin:1: raftlab doesn't know the format"),
        (b"\0\0", None, "standard input has more than"),
        (b"y\n", "etcd-log", "Free some space"),
    ],
)
def test_endless_input_does_not_fill_the_disk(piece: bytes, kind: str | None, says: str, monkeypatch) -> None:
    monkeypatch.setattr(standard_input, "MOST_INPUT_BYTES", 20 << 20)
    monkeypatch.setattr("shutil.disk_usage", lambda folder: Mock(free=10 << 20))
    monkeypatch.setattr(sys, "stdin", Mock(buffer=Mock(read=lambda size: piece * (size // 2))))

    with pytest.raises(TraceError, match=says):
        open_traces(["-"], kind)


def test_the_copy_of_standard_input_leaves_a_tenth_of_the_free_space(tmp_path: Path, monkeypatch) -> None:
    monkeypatch.setattr("shutil.disk_usage", lambda folder: Mock(free=100))
    monkeypatch.setattr(sys, "stdin", Mock(buffer=Mock(read=lambda size: b"y")))

    with pytest.raises(OSError, match="No space left"):
        standard_input._copy_input(tmp_path / "copy", "etcd-log")

    assert (tmp_path / "copy").stat().st_size == 90


def test_unreadable_standard_input_is_not_blamed_on_the_disk(monkeypatch) -> None:
    monkeypatch.setattr(sys, "stdin", Mock(buffer=Mock(read=Mock(side_effect=OSError(9, "Bad file descriptor")))))

    with pytest.raises(TraceError, match="can't read standard input: Bad file descriptor"):
        open_traces(["-"])


def test_a_long_trace_on_standard_input_is_read_to_its_end(tmp_path: Path, monkeypatch) -> None:
    file = tmp_path / "long.trace"
    raftlab("run", "healthy-cluster", "--until", "100s", "-o", str(file))
    monkeypatch.setattr(standard_input, "_PIECE", file.stat().st_size // 4)
    monkeypatch.setattr(sys, "stdin", io.TextIOWrapper(io.BytesIO(file.read_bytes())))

    assert len(open_traces(["-"]).timeline) == len(open_traces([str(file)]).timeline)


@pytest.mark.sample
@pytest.mark.parametrize("form", ["plain", "gzip", "zip"])
def test_a_long_standard_input_is_read_to_its_end(form: str, monkeypatch) -> None:
    log = gzip.decompress(data) if (data := Path(LOGS[0]).read_bytes()).startswith(b"\x1f") else data
    log += (b"x" * 999 + b"\n") * 3000 + b"the end\n"
    with zipfile.ZipFile(zipped := io.BytesIO(), "w") as archive:
        archive.writestr("n1.log", log)
    data = {"plain": bytes((2 << 20) - 9) + log, "gzip": gzip.compress(log, 0), "zip": zipped.getvalue()}[form]
    monkeypatch.setattr(sys, "stdin", io.TextIOWrapper(io.BytesIO(data)))

    assert open_traces(["-"]).files[0].lines == log.count(b"\n")


@pytest.mark.parametrize(
    ("name", "says"),
    [
        ("leader-crsh", "mean 'leader-crash'?"),
        ("xyz", "`raftlab scenarios` lists"),
        ("missing.yaml", "there is no such file"),
        ("folder.yaml", "this is a folder"),
        ("bytes.yaml", "this file isn't text"),
    ],
)
def test_a_scenario_that_cant_be_opened(name: str, says: str, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)
    Path("folder.yaml").mkdir()
    Path("bytes.yaml").write_bytes(b"title: \xff")

    with pytest.raises(ScenarioError, match=re.escape(says)):
        open_scenario(name)


def test_a_scenario_of_ones_own_has_the_name_of_its_file(tmp_path: Path) -> None:
    (tmp_path / "mine.yaml").write_text("nodes: 3", "utf-8")

    assert open_scenario(str(tmp_path / "mine.yaml")).name == "mine"
    assert list(scenario_names()) == sorted(scenario_names())


# -- parts of a run -----------------------------------------------------------------------------------------------


def test_a_scenario_without_an_end_is_played_for_ten_seconds() -> None:
    endless = open_scenario("healthy-cluster")
    whole = recorded(type(endless)(nodes=("n1", "n2", "n3")))

    assert 9_900_000 < whole.timeline.end_us <= 10_000_000
    assert whole.live is None


@pytest.mark.parametrize(("first", "last"), [("2s", "3s"), ("100", "600"), (None, "200"), ("600", None)])
def test_a_part_of_a_run_has_the_beats_of_its_own_events(first: str | None, last: str | None) -> None:
    show = scenario_part("leader-crash", first, last).begin().show
    timeline = show.timeline
    start = 0 if first is None else parse_position(first, timeline)
    stop = len(timeline) if last is None else parse_position(last, timeline) + 1

    assert [beat.position for beat in show.beats if not start <= beat.position < stop] == []
    assert len(show.beats) > 0


def test_a_part_needs_an_event(ours: str) -> None:
    assert trace_part([ours], first="5", last="5").begin().show.beats
    with pytest.raises(RaftlabError, match="there is no event in this range"):
        trace_part([ours], first="5", last="4")
    with pytest.raises(RaftlabError, match=r"there is no event in this range\. The events have the numbers 0 to"):
        trace_part([ours], first="99999")


LECTURE = """
title: A talk
scenes:
  - {scenario: leader-crash, title: Crash., beats: [elect.win], rule: A rule., notes: Wait.}
  - {scenario: own, title: Mine., beats: [{at: 500ms, say: Here.}], only: long}
  - {scenario: vote-arrives-twice, title: Twice., beats: [{at: 500ms, say: Here.}], without: count-vote-twice}
"""


def test_a_lecture_has_scenes_and_a_short_one_fewer(tmp_path: Path) -> None:
    (tmp_path / "lecture.yaml").write_text(LECTURE, "utf-8")
    (tmp_path / "scenarios").mkdir()
    (tmp_path / "scenarios" / "own.yaml").write_text("{nodes: 1, until: 1s}", "utf-8")

    crash, own, twice = lecture_parts(tmp_path / "lecture.yaml")

    assert [it.title for it in lecture_parts(tmp_path / "lecture.yaml", short=True)] == ["Crash.", "Twice."]
    assert (crash.name, crash.rule, crash.notes, crash.without) == ("leader-crash", "A rule.", "Wait.", None)
    assert crash.begin().show.beats[-1].sentence == "A rule."
    assert list(own.begin().state().nodes) == ["n1"]
    assert twice.without is not None
    assert twice.without.begin().lane.timeline.header.modified == ("count-vote-twice",)


def test_a_scene_without_beats_is_a_mistake(tmp_path: Path) -> None:
    (tmp_path / "lecture.yaml").write_text(
        "{title: t, scenes: [{title: a, scenario: leader-crash, beats: [{skip: all}]}]}"
    )

    with pytest.raises(ScenarioError, match="at least one beat"):
        lecture_parts(tmp_path / "lecture.yaml")[0].begin()


# -- moments ------------------------------------------------------------------------------------------------------


def timeline(unit: str, *times_us: int) -> Timeline:
    found = Timeline(TraceHeader(VERSION, source="raftlab", nodes=("n1",), unit=unit))
    for at_us in times_us:
        found.append(NodeCrashed(at_us, "n1", None, None))
    return found


DAY_US = 86_400_000_000


@pytest.mark.parametrize(
    ("unit", "text", "time_us", "position"),
    [
        ("us", "1.5s", 1_500_000, 0),
        ("us", "3s", 3_000_000, 2),
        ("us", "250ms", 250_000, -1),
        ("clock", "2s", DAY_US + 3_000_000, 2),
        ("clock", "0:00:02", DAY_US + 2_000_000, 1),
        ("clock", "1970-01-02T00:00:01Z", DAY_US + 1_000_000, 0),
    ],
)
def test_a_moment_is_a_time_and_a_position(unit: str, text: str, time_us: int, position: int) -> None:
    begin_us = DAY_US if unit == "clock" else 0
    events = timeline(unit, *(begin_us + at_us for at_us in (1_000_000, 2_000_000, 3_000_000)))

    assert parse_time(text, events) == time_us
    assert parse_position(text, events) == position


@pytest.mark.parametrize(("unit", "says"), [("us", "such as 12.345s or 250ms"), ("clock", "19:50:36.070 (UTC)")])
def test_what_is_no_time_is_told_with_examples(unit: str, says: str) -> None:
    with pytest.raises(RaftlabError, match=re.escape(says)):
        parse_time("soon", timeline(unit, 0))


def test_a_bare_number_is_an_event_and_a_source_without_a_clock_has_nothing_else() -> None:
    steps = timeline("step", 0, 1, 2)

    assert [parse_position(text, steps) for text in ("2", "-1", "0")] == [2, -1, 0]
    with pytest.raises(RaftlabError, match="Use the number of an event"):
        parse_position("1s", steps)
