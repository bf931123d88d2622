"""Rare forms of files, clocks, numbers and format files, each with its whole result."""

from __future__ import annotations

import gc
from ast import literal_eval
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from tempfile import mkdtemp

import pytest

from raftlab.core.errors import TraceError
from raftlab.core.model import Config
from raftlab.importers import read
from raftlab.importers.clocks import Delay, find_offsets
from raftlab.importers.etcd.wal import proto
from raftlab.importers.etcd.wal.records import changed
from raftlab.importers.folders import gather_sources
from raftlab.importers.patterns.lines import _json_as_text
from raftlab.importers.regexes import patience
from raftlab.importers.source import HEAD_BYTES
from tests.expected import check_table
from tests.importers.lines import zap34
from tests.importers.test_short_clusters import write_files
from tests.importers.test_whole_traces import rows, short
from tests.importers.wals import encoded


def test_each_folder_gives_the_trace_or_the_error_below_it(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    def result(line: str) -> list[str]:
        monkeypatch.chdir(mkdtemp(dir=tmp_path))
        for name, text in literal_eval(line).items():
            Path(name).write_bytes(text.replace("LEADS", zap34(0, "a became leader at term 2")).encode())
        try:
            it = read(["."], ".yml" if Path(".yml").exists() else None)
        except TraceError as error:
            return str(error).splitlines()
        head = f"{it.unit} {it.events[0].at_us} {short(it.knows)} {it.clocks} {it.cut_short}".strip()
        events = [f"{row} {at.file}:{at.line}" if at else row for row, at in zip(rows(it), it.origins, strict=True)]
        return [head, *events[1:], *map(short, it.files)]

    check_table("folders", result)
    assert gc.isenabled()


def test_files_that_differ_only_at_their_end_are_no_copies(tmp_path: Path) -> None:
    for name in "ab":
        (tmp_path / name).write_text("x" * HEAD_BYTES + name)

    assert gather_sources([tmp_path])[1] == []


def test_the_end_of_a_file_keeps_its_line_numbers(tmp_path: Path) -> None:
    (tmp_path / "a").write_text(
        ("x" * HEAD_BYTES * 3 + "\n").join(zap34(0, f"{it} became leader at term 2") for it in "ab")
    )

    imported = read([tmp_path], skip=0.5)

    assert (imported.nodes, imported.origins[-1].line, bool(imported.cut_short)) == (("b",), 3, True)


@pytest.mark.parametrize(
    ("delays_ms", "ahead_ms"),
    [
        ("ab -20, ba 90", {}),
        ("ab 90, ba -20", {}),
        ("aa -90", {}),
        ("ab 500, ab 110, ab 300, ba -90", {"b": 100}),
        ("ba -90", {"b": 90}),
        ("ab 110, ba -90, bc 5, cb 5", {"a": -100}),
        ("ab 110, ba -90, cd -50", {"b": 100, "d": -50}),
        ("ab 110, ba -90, bc 110, cb -90, ac 900, ca -100", {"b": 100, "c": 200}),
        ("ad 5, da 5, ab 110, ba -90, bc 9, cb 1", {"b": 100, "c": 100}),
        ("ac 110, ca -90, bc -40, cb 60", {"c": 100, "b": 150}),
    ],
)
def test_the_delays_of_messages_give_the_wrong_clocks(delays_ms: str, ahead_ms: dict[str, int]) -> None:
    delays = [Delay(it[0], it[1], int(it[2:]) * 1000, 0) for it in delays_ms.split(", ")]

    assert find_offsets(delays) == {clock: ms * 1000 for clock, ms in ahead_ms.items()}


def test_a_protocol_buffer_with_all_wire_types() -> None:
    found = proto.message(b"\x08\x01\x0a\x03\x02\x80\x01\x08\x04" + b"\x11" + b"8" * 8 + b"\x15four")

    assert (proto.integers(found, 1), proto.integer(found, 1), proto.octets(found, 2)) == ((1, 2, 128, 4), 4, b"four")


@pytest.mark.parametrize(
    "data", [b"\0\0", b"\x02\0", b"\x0b", b"\x12\x02a", b"\x08\x80", b"\x0a\0", b"\x08" + b"\xff" * 9 + b"\x02"]
)
def test_a_damaged_protocol_buffer_is_refused(data: bytes) -> None:
    with pytest.raises(ValueError, match=r"field|type|integer"):
        proto.integer(proto.message(data), 1)


def test_only_a_joint_change_makes_the_voters_unknown() -> None:
    changes = {2: {2: 11}}, {1: 1, 2: {2: 11}}, {2: [{2: 11}, {2: 12}]}, {}

    assert [changed(Config(("a",)), 2, encoded(it)) for it in changes] == [Config(("a", "b")), None, None, None]


def test_a_search_can_run_in_another_thread() -> None:
    search = patience(lambda: 0, "a.log")(lambda: "found")

    with ThreadPoolExecutor() as pool:
        assert pool.submit(search).result() == "found"


def test_a_damaged_zip_file_is_an_error(tmp_path: Path) -> None:
    (tmp_path / "a.zip").write_bytes(b"PK\x03\x04\x00")

    with pytest.raises(TraceError, match="can't unpack this file"):
        read([tmp_path / "a.zip"])


def test_packed_integers_can_end_with_one_byte() -> None:
    assert proto.integers(proto.message(b"\x0a\x02\x05\x06"), 1) == (5, 6)


def test_a_line_of_json_keeps_its_time_zone() -> None:
    assert _json_as_text('{"ts":"2024-05-01T12:00:00+02:00","msg":"x"}').startswith("2024-05-01T12:00:00+02:00 ")


@pytest.mark.parametrize(("kind", "is_wrong"), [("Vote", True), ("PreVote", False)])
def test_only_a_message_with_a_sure_term_shows_a_wrong_clock(kind: str, is_wrong: bool, tmp_path: Path) -> None:
    write_files(f"b grants a {kind} 2; @9000 a asks b {kind} 2", tmp_path)

    assert bool(read([tmp_path]).clocks) == is_wrong
