"""raftlab.files: a file that is written is there whole or not at all, and no input is ever written over."""

from __future__ import annotations

import errno
import io
import os
import shutil
import subprocess
import sys
from pathlib import Path
from threading import Thread

import pytest

from raftlab import files
from raftlab.core.errors import RaftlabError, ScenarioError, TraceError
from raftlab.files import (
    MOST_TEXT_BYTES,
    change_file,
    check_readable,
    check_unpacked,
    read_text_file,
    refuse_input,
    whole_file,
)
from raftlab.files.walking import paths_below


def test_half_a_file_is_never_left(tmp_path: Path) -> None:
    path = tmp_path / "story.txt"
    path.write_text("before")

    def half() -> None:
        with whole_file(path, None) as file:
            file.write(b"half")
            raise KeyboardInterrupt

    with pytest.raises(KeyboardInterrupt):
        half()
    assert os.listdir(tmp_path) == [path.name]
    assert path.read_text() == "before"
    with whole_file(path, None) as file:
        file.write(b"whole")
    assert path.read_text() == "whole"
    assert os.listdir(tmp_path) == [path.name]


def test_the_next_write_removes_what_a_killed_process_has_left(tmp_path: Path) -> None:
    path = tmp_path / "a.trace"
    write = f"with whole_file({str(path)!r}) as file: file.write(b'half'); os.kill(os.getpid(), 9)"
    subprocess.run([sys.executable, "-c", f"import os\nfrom raftlab.files import whole_file\n{write}"])
    assert len(os.listdir(tmp_path)) == 1

    with whole_file(path, None), whole_file(path, None) as file:
        file.write(b"whole")
        assert len(os.listdir(tmp_path)) == 2, "a process that still writes keeps its file"

    assert os.listdir(tmp_path) == ["a.trace"]


def test_an_error_names_the_file_that_the_user_has_named(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    def refuse(path: str, *_: object) -> None:
        raise PermissionError(errno.EACCES, "Permission denied", path)

    monkeypatch.setattr(os, "open", refuse)

    with pytest.raises(PermissionError) as caught, whole_file(tmp_path / "a.trace"):
        pass

    assert caught.value.filename == str(tmp_path / "a.trace")


@pytest.mark.parametrize("number", [errno.ENOSPC, errno.EDQUOT])
def test_a_full_disk_is_told_in_words_and_leaves_the_old_file(tmp_path: Path, number: int) -> None:
    path = tmp_path / "a.trace"
    path.write_text("old")

    with pytest.raises(OSError, match="the disk is full: free some space") as caught, whole_file(path, None):
        raise OSError(number, os.strerror(number))

    assert caught.value.filename == str(path)
    assert path.read_text() == "old"
    assert os.listdir(tmp_path) == ["a.trace"]


@pytest.mark.parametrize("mode", [0o640, 0o666], ids=["private", "more open than the umask"])
def test_a_new_file_keeps_the_permissions_of_the_old_one(tmp_path: Path, mode: int) -> None:
    path = tmp_path / "a.trace"
    path.write_text("old")
    path.chmod(mode)

    with whole_file(path, None) as file:
        file.write(b"new")

    assert path.read_text() == "new"
    assert path.stat().st_mode & 0o777 == mode


def test_a_link_stays_a_link(tmp_path: Path) -> None:
    path, link = tmp_path / "a.trace", tmp_path / "link"
    path.write_text("old")
    link.symlink_to(path)

    with whole_file(link, None) as file:
        file.write(b"new")

    assert link.is_symlink()
    assert path.read_text() == "new"


def test_a_link_that_leads_to_itself_is_refused(tmp_path: Path) -> None:
    loop = tmp_path / "loop"
    loop.symlink_to(loop)

    with pytest.raises(OSError, match="this symbolic link leads back to itself"), whole_file(loop):
        pass


def test_a_pipe_is_written_to_directly(tmp_path: Path) -> None:
    pipe = tmp_path / "pipe"
    os.mkfifo(pipe)
    reader = os.open(pipe, os.O_RDONLY | os.O_NONBLOCK)

    with whole_file(pipe) as file:
        file.write(b"through")

    assert os.read(reader, 100) == b"through"
    os.close(reader)


def test_a_directory_is_no_place_to_write_to(tmp_path: Path) -> None:
    with pytest.raises(IsADirectoryError, match="Name a file"), whole_file(tmp_path):
        pass
    with pytest.raises(FileNotFoundError, match="there is no folder"), whole_file(tmp_path / "gone" / "a"):
        pass


def test_an_input_is_found_by_every_way_that_leads_to_it(tmp_path: Path) -> None:
    (tmp_path / "logs").mkdir()
    path = tmp_path / "logs" / "n1.log"
    path.write_text("a log")
    (tmp_path / "link").symlink_to(path)
    os.link(path, tmp_path / "hard")
    (tmp_path / "folder").symlink_to(tmp_path / "logs")

    for name in ("logs/n1.log", "link", "hard", "folder/../logs/n1.log", "folder/n1.log"):
        with pytest.raises(RaftlabError, match="this is an input file"):
            refuse_input(tmp_path / name, ["-", None, path])
    with pytest.raises(RaftlabError, match="is in the input folder"):
        refuse_input(path, [tmp_path])
    refuse_input(tmp_path / "logs" / "new", [tmp_path, path, tmp_path / "gone"])
    refuse_input("-", [path])


def test_only_a_hostile_file_grows_too_much_when_it_is_unpacked() -> None:
    check_unpacked(64_000_000, 64_000, "an etcd WAL, nearly all zeros")
    check_unpacked(100 << 30, 1 << 30, "a long log")
    with pytest.raises(TraceError, match="unpack it yourself"):
        check_unpacked(100 << 20, 100_000, "a bomb")


def test_what_never_ends_is_not_read(tmp_path: Path) -> None:
    pipe, long = tmp_path / "pipe", tmp_path / "long.yaml"
    os.mkfifo(pipe)
    with long.open("wb") as file:
        file.truncate(MOST_TEXT_BYTES + 1)

    for endless in (pipe, "/dev/zero"):
        with pytest.raises(TraceError, match="a pipe or a device, not a file"):
            check_readable(endless, TraceError)
    with pytest.raises(ScenarioError, match="too large: the limit is 16 MB"):
        read_text_file(long, ScenarioError)
    check_readable(tmp_path / "gone", TraceError)
    check_readable(tmp_path, TraceError)


def test_two_processes_that_change_a_file_at_once_wait_for_each_other(tmp_path: Path) -> None:
    path = tmp_path / "new" / "list"
    other = Thread(target=lambda: change_file(path, lambda old: (old or b"") + b"other "))

    def change(old: bytes | None) -> bytes:
        other.start()
        other.join(0.2)  # without a lock, the other one would be done by then, and its word would be lost
        return (old or b"") + b"one "

    change_file(path, change)
    other.join()

    assert path.read_bytes() == b"one other "
    assert os.listdir(path.parent) == ["list"]


def test_a_process_that_is_stopped_stops_nobody_else(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    fcntl = pytest.importorskip("fcntl")
    monkeypatch.setattr("raftlab.files.sharing.sleep", lambda _: None)
    descriptor = os.open(tmp_path, os.O_RDONLY)
    fcntl.flock(descriptor, fcntl.LOCK_EX)

    change_file(tmp_path / "list", lambda _: b"written")

    os.close(descriptor)
    assert (tmp_path / "list").read_bytes() == b"written"


def test_a_file_that_is_too_large_is_not_a_full_disk(tmp_path: Path) -> None:
    with pytest.raises(OSError, match=r"File too large.*run\.trace"), whole_file(tmp_path / "run.trace"):
        raise OSError(errno.EFBIG, "File too large")


def test_the_early_check_refuses_a_read_only_file(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    (tmp_path / "old").write_text("old")
    monkeypatch.setattr(os, "access", lambda path, mode: False)  # The user root can write every file.

    with pytest.raises(PermissionError):
        files.check_writable(str(tmp_path / "old"))


def test_an_output_is_kept_if_the_check_cannot_read_the_old_file(tmp_path: Path) -> None:
    def check(path: Path) -> None:
        raise PermissionError

    with pytest.raises(RaftlabError, match="other-1"), files.whole_file(tmp_path / "out", check) as file:
        file.write(b"new")

    assert (tmp_path / "out.other-1").read_bytes() == b"new"


def test_the_temporary_file_of_a_private_file_is_private(tmp_path: Path) -> None:
    path = tmp_path / "private"
    path.touch(0o600)

    with whole_file(path, None):
        assert [it.stat().st_mode & 0o777 for it in tmp_path.iterdir()] == [0o600, 0o600]


def test_standard_output_is_not_appended_to_an_input_file(tmp_path: Path) -> None:
    (path := tmp_path / "run.trace").write_text("mine")
    program = f"from raftlab.files import refuse_input; refuse_input('-', [{str(path)!r}])"

    with path.open("ab") as output:
        ended = subprocess.run([sys.executable, "-c", program], stdout=output, stderr=subprocess.PIPE, check=False)

    assert b"this is an input file" in ended.stderr


def test_the_data_is_on_the_disk_before_it_replaces_the_old_file(tmp_path: Path, monkeypatch) -> None:
    path, seen = tmp_path / "story.txt", []
    path.write_text("before")
    monkeypatch.setattr(os, "fsync", lambda descriptor: seen.append((os.fstat(descriptor).st_size, path.read_text())))

    with whole_file(path, None) as file:
        file.write(b"after")

    assert seen == [(len(b"after"), "before")]


def test_only_an_abandoned_temporary_folder_is_deleted(tmp_path: Path, monkeypatch) -> None:
    monkeypatch.setattr("tempfile.tempdir", str(tmp_path))

    with files.temporary_folder("running") as running:
        abandoned = shutil.copytree(running, tmp_path / "raftlab-killed")
        (foreign := tmp_path / "raftlab-mine").mkdir()
        with files.temporary_folder("second"):
            assert (running.exists(), abandoned.exists(), foreign.exists()) == (True, False, True)


def test_a_long_log_with_normal_compression_is_no_bomb() -> None:
    check_unpacked(200_000_000, 20_000_000, "n1.log.gz", lines=2_000_000)


def test_no_file_has_a_zero_byte_in_its_name() -> None:
    with pytest.raises(FileNotFoundError):
        read_text_file("a\0.yaml", ScenarioError)


def test_by_default_no_file_is_replaced(tmp_path: Path) -> None:
    (tmp_path / "a").write_text("mine")
    with pytest.raises(RaftlabError), whole_file(tmp_path / "a") as file:
        file.write(b"new")
    assert {it.name: it.read_text() for it in tmp_path.iterdir()} == {"a": "mine", "a.other-1": "new"}


def test_a_disk_with_room_only_for_an_empty_file_is_not_writable(tmp_path: Path, monkeypatch) -> None:
    class FullDisk(io.BytesIO):
        def write(self, data):
            if data:
                raise OSError(errno.ENOSPC, "full")

    monkeypatch.setattr("tempfile.TemporaryFile", lambda **_: FullDisk())
    with pytest.raises(OSError, match=r"full.*out\.trace"):
        files.check_writable(str(tmp_path / "out.trace"))


def test_a_free_name_is_neither_a_file_nor_a_broken_link(tmp_path: Path) -> None:
    (tmp_path / "a.old-1").touch()
    (tmp_path / "a.old-2").symlink_to("gone")
    assert files.free_name(tmp_path / "a", "old").name == "a.old-3"


@pytest.mark.parametrize(
    ("error", "text"), [(OSError(errno.EIO, "bad", "a"), "a: bad"), (OSError("bad"), "bad"), (OSError(), "OSError")]
)
def test_a_problem_always_has_a_reason(error: OSError, text: str) -> None:
    assert files.problem_text(error) == text


def test_a_file_that_only_quotes_a_mark_is_not_replaced(tmp_path: Path) -> None:
    own = '{\n "extra_data": {\n  "generator": "raftlab"\n },'
    (path := tmp_path / "results.json").write_text(own)
    files.Signature.GRADESCOPE.check(path)

    path.write_text(f"My notes:\n{own}")
    with pytest.raises(RaftlabError):
        files.Signature.GRADESCOPE.check(path)


def test_a_text_of_the_largest_size_is_read_without_its_byte_order_mark(tmp_path: Path) -> None:
    (path := tmp_path / "a.yaml").write_text("a" * (MOST_TEXT_BYTES - 3), encoding="utf-8-sig")

    assert read_text_file(path, ScenarioError)[0] == "a"


def test_a_change_through_a_link_locks_the_folder_of_the_real_file(tmp_path: Path) -> None:
    (folder := tmp_path / "real").mkdir()
    (link := tmp_path / "link").symlink_to(folder / "file")

    def change(_: bytes | None) -> bytes:
        with files.sharing.locked(folder, tries=1) as is_free:
            return b"free" if is_free else b"locked"

    change_file(link, change)
    assert link.read_bytes() == b"locked"


def test_a_link_to_the_own_folder_is_listed_but_not_followed(tmp_path: Path) -> None:
    (tmp_path / "again").symlink_to(tmp_path)

    assert list(paths_below(tmp_path)) == [tmp_path / "again"]
