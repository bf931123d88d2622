"""After a rotation, the copy of a log file has each line as often as the node wrote it."""

from __future__ import annotations

from contextlib import closing
from typing import TYPE_CHECKING

import pytest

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


@pytest.mark.parametrize("piece_bytes", [64, 1000])
@pytest.mark.parametrize("changed", range(9))
def test_a_file_with_a_changed_line_repeats_no_old_line(
    changed: int, piece_bytes: int, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("raftlab.session.kept_logs._PIECE", piece_bytes)
    old = [f"10:00:0{second}" for second in range(9)]
    new = [*old[:changed], "changed", *old[changed + 1 :], "new"]

    added = ["changed", "new"] if changed == 8 else ["new"]  # A changed last line looks like a new line.
    assert copy_after(tmp_path, " ".join(old), " ".join(new)) == old + added


def test_a_second_crash_with_the_same_stack_is_new(tmp_path: Path) -> None:
    crashes = "10:00:01 panic in main", "10:00:02 panic in main"

    assert copy_after(tmp_path, *crashes) == " ".join(crashes).split()


def copy_after(folder: Path, *contents: str) -> list[str]:
    log = folder / "n1.log"
    with closing(KeptLogs([log], "etcd")) as kept:
        for words in contents:
            write(log, words)
            kept.catch_up([log])
        return kept.copies()[log].read_text().split()
