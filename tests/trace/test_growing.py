"""Trace files that are still being written: looked at again, half lines, and what must be told."""

from __future__ import annotations

import gzip
import io
from pathlib import Path
from typing import Any

import pytest
from hypothesis import HealthCheck, given, settings
from hypothesis import strategies as st

from raftlab.core.errors import TraceError
from raftlab.core.events import SourceNoted
from raftlab.trace import Timeline, TraceHeader, TraceLoader
from raftlab.trace.codec import encode_block, encode_header
from raftlab.trace.file_store import FileStore
from raftlab.trace.trace_file import TraceFile
from tests.runs import faulted, record

SCENARIO = faulted(10, 2_500_000)
EVENTS, SIMULATION = record(SCENARIO)
HEADER = encode_header(TraceHeader.of(SCENARIO))
BODY = encode_block(EVENTS)


def opened(path: Path) -> Timeline:
    return TraceLoader(path).load()


def add(path: Path, data: bytes) -> None:
    with path.open("ab") as file:
        file.write(data)


@pytest.fixture
def path(tmp_path: Path) -> Path:
    path = tmp_path / "growing.trace"
    path.write_bytes(HEADER + encode_block(EVENTS[:700]))
    return path


@settings(max_examples=12, suppress_health_check=[HealthCheck.function_scoped_fixture])
@given(st.lists(st.integers(0, len(BODY)), max_size=8))
def test_whatever_the_pieces_it_is_what_was_written(tmp_path: Path, cuts: list[int]) -> None:
    path = tmp_path / "growing.trace"
    path.write_bytes(HEADER)
    loader = TraceLoader(path)
    timeline = loader.load()
    ends = [*sorted(cuts), len(BODY)]
    for start, stop in zip([0, *ends], ends, strict=False):
        add(path, BODY[start:stop])
        before = len(timeline)
        assert loader.refresh() == len(timeline) - before
        # A line is there when its last brace is, whether its end of line is or not.
        whole = BODY[:stop].count(b"\n") + (BODY[:stop].endswith(b"}") and BODY[stop : stop + 1] == b"\n")
        assert len(timeline) == whole
        assert bool(timeline.cut_short) is (
            stop > 0 and BODY[stop - 1 : stop] != b"\n" and BODY[stop : stop + 1] != b"\n"
        )
    assert list(timeline) == EVENTS
    assert timeline.state(len(EVENTS) - 1) == SIMULATION.cluster
    at_once = opened(path)
    assert timeline.state(600) == at_once.state(600)
    assert [key for key in at_once.posted if timeline.postings(key) != at_once.postings(key)] == []
    assert timeline.index_at(EVENTS[-1].at_us) == len(EVENTS) - 1


def test_nothing_new_costs_nothing_and_changes_nothing(path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    loader = TraceLoader(path)
    timeline = loader.load()

    def never(*_: object) -> bytes:
        raise AssertionError("read although nothing is new")

    monkeypatch.setattr("raftlab.trace.trace_file.TraceFile.read", never)
    assert loader.refresh() == 0
    assert len(timeline) == 700


def test_what_grows_while_it_is_loaded_comes_afterwards(path: Path) -> None:
    loader = TraceLoader(path)
    timeline = loader.timeline
    add(path, encode_block(EVENTS[700:]))
    assert loader.refresh() == 0 or timeline.complete
    loader.load()
    loader.refresh()
    assert list(timeline) == EVENTS


def test_a_reader_that_was_late_leaves_no_old_end_of_a_block_behind(path: Path) -> None:
    loader = TraceLoader(path)
    timeline = loader.load()
    store = timeline.store
    assert isinstance(store, FileStore)
    before = store.block(1)
    add(path, encode_block(EVENTS[700:800]))
    loader.refresh()
    store._blocks[1] = before  # as a thread does that had begun to read it earlier
    assert timeline.event(750) == EVENTS[750]


def test_an_end_of_line_that_comes_late_begins_no_new_line(path: Path) -> None:
    add(path, encode_block(EVENTS[700:701])[:-1])
    loader = TraceLoader(path)
    timeline = loader.load()
    assert len(timeline) == 701
    add(path, b"\n")
    assert loader.refresh() == 0
    add(path, encode_block(EVENTS[701:800]))
    assert loader.refresh() == 99
    assert timeline.cut_short == ""
    assert list(timeline) == EVENTS[:800]


def test_a_line_that_is_no_event_is_told_and_what_stood_there_stays(path: Path) -> None:
    loader = TraceLoader(path)
    timeline = loader.load()
    add(path, encode_block(EVENTS[700:710]) + b'{"kind":"Nonsense"}\n')
    for _ in range(2):
        with pytest.raises(TraceError, match=r"growing\.trace:712: this line isn't an event"):
            loader.refresh()
        assert list(timeline) == EVENTS[:700]


def test_a_new_block_with_a_line_that_is_no_event_is_told_every_time(path: Path) -> None:
    path.write_bytes(HEADER + encode_block(EVENTS[:512]))
    loader = TraceLoader(path)
    timeline = loader.load()
    add(path, encode_block(EVENTS[512:520]) + b'{"kind":"Nonsense"}\n')
    for _ in range(2):
        with pytest.raises(TraceError, match=r"growing\.trace:522: this line isn't an event"):
            loader.refresh()
        assert list(timeline) == EVENTS[:520]


@pytest.mark.parametrize("count", [0, 3, 511, 512, 700])
def test_empty_lines_at_the_end_are_no_events(count: int, tmp_path: Path) -> None:
    path = tmp_path / "edited.trace"
    path.write_bytes(HEADER + encode_block(EVENTS[:count]) + b"\n\n\n")
    loader = TraceLoader(path)
    timeline = loader.load()
    assert list(timeline) == EVENTS[:count]
    assert timeline.cut_short == ""
    assert loader.refresh() == 0
    add(path, encode_block(EVENTS[count:720]))
    assert loader.refresh() == 720 - count
    assert list(timeline) == EVENTS[:720]


@pytest.mark.parametrize("before", [0, 3, 511, 512, 513])
def test_empty_lines_among_events_are_passed_over_and_counted_as_lines(before: int, tmp_path: Path) -> None:
    path = tmp_path / "edited.trace"
    path.write_bytes(HEADER + encode_block(EVENTS[:before]) + b"\n\n" + encode_block(EVENTS[before:1100]))
    loader = TraceLoader(path)
    timeline = loader.load()
    assert list(timeline) == EVENTS[:1100]
    assert timeline.origin(before) is None
    add(path, b'\n{"kind":"Nonsense"}\n')
    with pytest.raises(TraceError, match=r"edited\.trace:1105: this line isn't an event"):
        loader.refresh()


def test_origins_of_what_came_later(path: Path) -> None:
    loader = TraceLoader(path)
    timeline = loader.load()
    add(path, encode_block(EVENTS[700:701])[:-2] + b',"origin":{"file":"n1.log","line":7,"stamp":""}}\n')
    loader.refresh()
    origin = timeline.origin(700)
    assert origin is not None
    assert (origin.file, origin.line) == ("n1.log", 7)
    assert timeline.origin(699) is None


def cut(path: Path) -> None:
    with path.open("r+b") as file:
        file.truncate(len(HEADER) + 100)


def write_anew(path: Path) -> None:
    with path.open("r+b") as file:
        file.truncate(0)
        file.write(HEADER + encode_block(EVENTS[500:]))


def replace(path: Path) -> None:
    other = path.with_suffix(".new")
    other.write_bytes(path.read_bytes())
    other.replace(path)


@pytest.mark.parametrize(
    ("action", "message"),
    [
        (cut, "the file has changed"),
        (write_anew, "the file has changed"),
        (replace, "replaced"),
        (Path.unlink, "no longer exists"),
    ],
)
def test_a_file_that_is_no_longer_the_same_is_told(action: object, message: str, path: Path) -> None:
    loader = TraceLoader(path)
    timeline = loader.load()
    assert callable(action)
    action(path)
    with pytest.raises(TraceError, match=message):
        loader.refresh()
    assert len(timeline) == 700


def test_looking_at_a_file_that_was_cut_is_an_error_not_a_crash(path: Path) -> None:
    timeline = opened(path)
    cut(path)
    timeline.store._blocks.clear()  # type: ignore[attr-defined]
    with pytest.raises(TraceError, match="has changed"):
        timeline.event(600)


def test_a_packed_trace_is_not_followed(tmp_path: Path) -> None:
    path = tmp_path / "run.trace.gz"
    path.write_bytes(gzip.compress(HEADER + BODY))
    loader = TraceLoader(path)
    timeline = loader.load()
    assert list(timeline) == EVENTS
    with pytest.raises(TraceError, match="packed"):
        loader.refresh()


def test_a_packed_trace_is_unpacked_only_as_far_as_it_is_looked_at(tmp_path: Path) -> None:
    path = tmp_path / "run.trace.gz"
    notes = encode_block([SourceNoted(at, None, None, None, "x" * 500) for at in range(10_000)])
    path.write_bytes(gzip.compress(HEADER + notes, 1))
    loader = TraceLoader(path)
    timeline = loader.timeline
    store = timeline.store
    assert isinstance(store, FileStore)
    assert 0 < len(timeline) <= 1024
    assert store._file.size < len(notes) / 2
    assert 0 < timeline.progress < 1
    loader.load()
    assert store._file.size == len(HEADER + notes)
    assert len(timeline) == 10_000
    assert timeline.progress == 1


def test_a_disk_that_takes_only_a_part_at_a_time_loses_nothing(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    class NearlyFull(io.FileIO):
        def write(self, piece: Any) -> int:
            return super().write(bytes(piece)[: len(piece) // 2 + 1])

    monkeypatch.setattr("tempfile.TemporaryFile", lambda buffering: NearlyFull(tmp_path / "unpacked", "w+"))
    path = tmp_path / "run.trace.gz"
    path.write_bytes(gzip.compress(HEADER + BODY))
    file = TraceFile(path)
    while file.unpack_more():
        assert 0 <= file.part(0) <= 1

    assert file.read(0, file.size) == HEADER + BODY


def test_the_progress_of_a_packed_trace_can_be_asked_while_its_last_piece_is_read(tmp_path: Path) -> None:
    path = tmp_path / "run.trace.gz"
    path.write_bytes(gzip.compress(HEADER + BODY))
    file = TraceFile(path)
    file.unpack_more()
    file._raw.close()  # as the reader does when it has come to the end, in another thread

    assert 0 <= file.part(0) <= 1


def test_a_damaged_packed_trace_opens_as_far_as_it_goes_and_says_so(tmp_path: Path) -> None:
    packed = bytearray(gzip.compress(HEADER + BODY, 0))
    packed[-8] ^= 1  # its check sum
    path = tmp_path / "run.trace.gz"
    path.write_bytes(packed)
    timeline = opened(path)
    assert timeline.cut_short == "the compressed file is damaged, so events can be wrong or missing"
    assert list(timeline) == EVENTS[: len(timeline)]


@pytest.mark.parametrize("chunk", [20, 400, 5_000])
def test_lines_are_found_whatever_the_size_of_the_pieces_that_are_read(
    chunk: int, path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("raftlab.trace.lines._FIRST_READ", chunk)
    loader = TraceLoader(path)
    timeline = loader.load()
    assert list(timeline) == EVENTS[:700]

    add(path, encode_block(EVENTS[700:720]) + b'{"kind":"Nonsense"}\n')

    with pytest.raises(TraceError, match=r"growing\.trace:722: this line isn't an event"):
        loader.refresh()


@pytest.mark.parametrize(("packed", "parts"), [(False, [0.0, 0.5, 1.0, 1.0]), (True, [0.0, 0.0, 0.0, 0.0])])
def test_how_much_of_a_file_lies_before_a_place(packed: bool, parts: list[float], tmp_path: Path) -> None:
    data = bytes(1_000)
    (tmp_path / "a").write_bytes(gzip.compress(data) if packed else data)
    file = TraceFile(tmp_path / "a")

    assert [file.part(offset) for offset in (0, 500, 1_000, 2_000)] == parts
    assert file.unpack_more() is packed
    assert 0 < file.part(1_000) <= 1
    assert (file.size, file.read(998, 1_005), file.bytes_before(1_000)) == (1_000, bytes(2), bytes(64))
    assert not file.unpack_more()
    assert file.part(1_000) == 1


class Slow(io.BytesIO):
    """A file of which the system hands out a few bytes at a time."""

    def read(self, size: int | None = -1) -> bytes:
        return super().read(min(size or 0, 7))


def test_a_piece_is_whole_though_the_system_gives_it_in_parts(tmp_path: Path) -> None:
    data = bytes(range(100))
    (tmp_path / "a").write_bytes(data)
    file = TraceFile(tmp_path / "a")
    file._plain = Slow(data)

    assert (file.read(3, 50), file.read(90, 200)) == (data[3:50], data[90:])


@pytest.mark.parametrize(
    ("now", "outcome"),
    [
        (b"abc", "changed"), (b"abcd", "same"), (b"abcde", "same"), (b"abcdef", "same"), (b"abcdefg", "grown"),
        (b"abcX", "changed"), (b"abcXefg", "changed"), (b"abcdXXX", "grown"),
    ],
)  # fmt: skip
def test_only_the_loaded_bytes_of_a_file_must_stay(tmp_path: Path, now: bytes, outcome: str) -> None:
    path = tmp_path / "bytes"
    path.write_bytes(b"abcdef")
    file = TraceFile(path)
    seal = file.bytes_before(4)
    path.write_bytes(now)

    try:
        found = "grown" if file.grow(4, seal) else "same"
    except TraceError:
        found = "changed"

    assert found == outcome


@pytest.mark.parametrize(("promised", "is_cut"), [(2, False), (3, False), (4, True)])
def test_a_trace_is_cut_short_only_with_fewer_events_than_its_header_says(
    path: Path, promised: int, is_cut: bool
) -> None:
    path.write_bytes(encode_header(TraceHeader.of(SCENARIO), promised) + encode_block(EVENTS[:3]))

    assert opened(path).cut_short == ("the trace is incomplete: it has only 3 of 4 events" if is_cut else "")


def test_a_flood_of_empty_lines_is_refused(tmp_path: Path) -> None:
    (tmp_path / "a.trace.gz").write_bytes(gzip.compress(HEADER + b"\n" * 1_000_000))

    with pytest.raises(TraceError, match="empty lines"):
        opened(tmp_path / "a.trace.gz")


def test_an_empty_line_with_a_windows_line_break_is_passed_over(tmp_path: Path) -> None:
    path = tmp_path / "edited.trace"
    path.write_bytes((HEADER + b"\n" + BODY + b"\n").replace(b"\n", b"\r\n"))

    timeline = opened(path)

    assert (list(timeline), timeline.cut_short, timeline.origin(1)) == (EVENTS, "", None)


def test_a_space_after_the_last_line_does_not_make_a_trace_incomplete(tmp_path: Path) -> None:
    path = tmp_path / "edited.trace"
    path.write_bytes(HEADER + BODY + b" ")

    assert opened(path).cut_short == ""
