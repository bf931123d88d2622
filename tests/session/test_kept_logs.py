"""After a rotation, the copy of a log file has each line as often as the node wrote it."""

from __future__ import annotations

import gzip
import os
import resource
from contextlib import closing
from pathlib import Path
from typing import TYPE_CHECKING

import pytest

from raftlab.core.errors import TraceError
from raftlab.session.kept_logs import KeptLogs

if TYPE_CHECKING:
    from pathlib import Path


def write(log: Path, words: str) -> None:
    log.write_text("".join(f"{word}\n" for word in words.split()))


@pytest.mark.parametrize("is_moved", [False, True])
@pytest.mark.parametrize(
    ("after_rotation", "added"),
    [
        pytest.param("start new", "start new", id="same first line"),
        pytest.param("hello new", "hello new", id="first line of another node"),
        pytest.param("two start new", "start new", id="overlap and same first line"),
        pytest.param("one two new", "new", id="rewritten without its start"),
        pytest.param("start one", "", id="rewritten without its end"),
        pytest.param("hello other new", "new", id="copy of another log file"),
    ],
)
def test_a_rotation_loses_no_new_line_and_repeats_no_old_line(
    after_rotation: str, added: str, is_moved: bool, tmp_path: Path
) -> None:
    log, other = logs = [tmp_path / "n1.log", tmp_path / "n2.log"]
    write(log, "start one two")
    write(other, "hello other")
    with closing(KeptLogs(logs, "etcd")) as kept:
        kept.catch_up(logs)

        if is_moved:
            log.rename(tmp_path / "away")
        write(log, after_rotation)
        kept.catch_up(logs)

        copy = kept.copies()[log]
        assert copy is not None
        assert copy.read_text().split() == f"start one two {added}".split()


@pytest.mark.parametrize("polls", [["panic", "panic 10:05:00"], ["leads 10:00:01 10:00:02"]])
def test_a_new_file_loses_no_line_that_only_looks_old(polls: list[str], tmp_path: Path) -> None:
    log, old = tmp_path / "n1.log", "10:00:00 panic 10:00:01"

    with closing(KeptLogs([log], "etcd")) as kept:
        for words in (old, *polls):
            write(log, words)
            kept.catch_up([log])

        assert kept.copies()[log].read_text().split() == f"{old} {polls[-1]}".split()


@pytest.mark.parametrize(
    ("polls", "added"),
    [(["new", "new three"], "new three"), (["one two three new"], "new"), (["very-long-line"], "very-long-line")],
)
def test_a_rotated_file_can_have_many_pieces(polls: list[str], added: str, tmp_path: Path, monkeypatch) -> None:
    monkeypatch.setattr("raftlab.session.kept_logs._PIECE", 8)
    log, old = tmp_path / "n1.log", "start one two three"

    with closing(KeptLogs([log], "etcd")) as kept:
        for words in (old, *polls):
            write(log, words)
            kept.catch_up([log])

        assert kept.copies()[log].read_text().split() == f"{old} {added}".split()


@pytest.mark.parametrize(
    ("files", "is_moved"),
    [(["panic", "new"], False), (["panic", "", "panic new"], False), (["panic", "panic", "panic new"], True)],
)
def test_a_file_of_repeated_lines_survives_the_next_rotation(files: list[str], is_moved: bool, tmp_path: Path) -> None:
    log, old = tmp_path / "n1.log", "start panic end"

    with closing(KeptLogs([log], "etcd")) as kept:
        for words in (old, *files):
            write(log, words)
            kept.catch_up([log])
            if is_moved:
                log.unlink()

        assert kept.copies()[log].read_text().split() == " ".join((old, *files)).split()


@pytest.mark.parametrize("is_moved", [False, True])
def test_the_late_lines_of_a_rotated_file_arrive_although_nobody_named_it(is_moved: bool, tmp_path: Path) -> None:
    log, rotated = tmp_path / "n1.log", tmp_path / "n1.log.1"
    log.write_text("again\none\nagain\nla")
    with closing(KeptLogs([log], "etcd")) as kept:
        kept.catch_up([log])

        if is_moved:
            log.rename(rotated)
        write(log, "new")
        write(tmp_path / "n1.log.2", "unrelated")
        write(tmp_path / "n2.log.1", "again other")
        for late in ("late later", "late later last"):
            kept.catch_up([log])
            write(rotated, f"again one again {late}")
        kept.catch_up([log])

        (copy,) = kept.copies().values()
        assert copy.read_text() == "again\none\nagain\nlate\nlater\nlast\nnew\n"
        assert copy.stat().st_mtime_ns == log.stat().st_mtime_ns


def test_a_full_disk_leaves_no_half_line_in_the_copy(tmp_path: Path) -> None:
    log, limits = tmp_path / "n1.log", resource.getrlimit(resource.RLIMIT_FSIZE)
    write(log, "one two")
    with closing(KeptLogs([log], "etcd")) as kept:
        resource.setrlimit(resource.RLIMIT_FSIZE, (6, limits[1]))
        try:
            with pytest.raises(TraceError, match="Free some space"):
                kept.catch_up([log])
        finally:
            resource.setrlimit(resource.RLIMIT_FSIZE, limits)
        kept.catch_up([log])

        assert kept.copies()[log].read_text() == log.read_text()


def test_a_deleted_copy_is_not_called_a_full_disk(tmp_path: Path) -> None:
    log = tmp_path / "n1.log"
    write(log, "one")
    with closing(KeptLogs([log], "etcd")) as kept:
        kept.catch_up([log])
        kept.copies()[log].unlink()
        write(log, "one two")

        with pytest.raises(TraceError, match="Start raftlab again"):
            kept.catch_up([log])


@pytest.mark.parametrize("is_old_file_named", [False, True])
@pytest.mark.parametrize("is_moved", [False, True])
@pytest.mark.parametrize("new", ["new", "", None])
def test_a_rotation_that_can_hide_lines_is_reported(new, is_moved, is_old_file_named, tmp_path: Path) -> None:
    log, old = tmp_path / "n1.log", tmp_path / "n1.log.1"
    write(old, "old")
    write(log, "one")
    named = [log, old] if is_old_file_named else [log]
    with closing(KeptLogs(named, "etcd")) as kept:
        kept.catch_up(named)
        write(log, "one two")
        kept.catch_up(named)
        assert not kept.may_lack_lines()

        if is_moved:
            log.rename(tmp_path / "away")
        else:
            write(old, "one two")
        write(log, "lost")
        log.unlink() if new is None else write(log, new)
        kept.catch_up(named)

        assert kept.may_lack_lines()


def test_two_logs_with_the_same_last_line_keep_their_own_lines(tmp_path: Path) -> None:
    logs = [tmp_path / "n1.log", tmp_path / "n2.log"]
    for log in logs:
        log.write_text("the same line\n")
    kept = KeptLogs(logs, "etcd-log")
    kept.catch_up(logs)
    for log in logs:
        Path(f"{log}.1").write_text(f"the same line\nunread {log.stem}\n")
        log.write_text(f"new {log.stem}\n")

    kept.catch_up(logs)

    for log in logs:
        assert kept.copies()[log].read_text() == f"the same line\nunread {log.stem}\nnew {log.stem}\n"


@pytest.mark.parametrize("numbers", ["321", "123"])
def test_quick_rotations_lose_no_file_in_either_direction(numbers: str, tmp_path: Path) -> None:
    log = tmp_path / "n1.log"
    write(log, "1")
    os.utime(log, (1, 1))
    with closing(KeptLogs([log], "etcd")) as kept:
        kept.catch_up([log])

        for second, number in enumerate(numbers, 2):
            log.rename(f"{log}.{number}")
            write(log, str(second))
            os.utime(log, (second, second))
        kept.catch_up([log])

        assert kept.copies()[log].read_text() == "1\n2\n3\n4\n"


def test_late_compression_does_not_make_a_file_newer(tmp_path: Path) -> None:
    log, plain, packed = (tmp_path / it for it in ("n1.log", "n1.log.1", "n1.log.2.gz"))
    write(log, "1")
    os.utime(log, (1, 1))
    with closing(KeptLogs([log], "etcd")) as kept:
        kept.catch_up([log])

        packed.write_bytes(gzip.compress(b"1\n"))
        write(plain, "2")
        write(log, "3")
        for second, path in enumerate((plain, packed, log), 2):
            os.utime(path, (second, second))
        kept.catch_up([log])

        assert kept.copies()[log].read_text() == "1\n2\n3\n"
