"""Read and write the user's files safely.

Write files with `whole_file`. Then a crash, a full disk or Ctrl+C can't leave half a file or destroy the old file.
"""

from __future__ import annotations

import errno
import os
import re
import sys
from collections.abc import Callable, Iterable, Iterator
from contextlib import contextmanager, suppress
from pathlib import Path
from time import sleep
from typing import IO, Final

from msgspec import MsgspecError

from raftlab.core.errors import Located, RaftlabError, TraceError
from raftlab.language import tr

EXPORTED_PAGE: Final = r'(?s:<!doctype html>.*<meta name="generator" content="raftlab">)'  # not translated
"""This pattern matches the beginning of an HTML page that raftlab has exported."""
JSON_ERRORS = (MsgspecError, RecursionError, UnicodeDecodeError)
"""The errors that damaged JSON can cause."""
STANDARD_OUTPUT: Final = ("-", "/dev/stdout", "/dev/fd/1", "/proc/self/fd/1")
MOST_TEXT_BYTES: Final = 16 << 20
"""The size limit for a file that people write by hand, such as a scenario."""

_MOST_SAVED_BYTES: Final = 256 << 20
_MANY_UNPACKED: Final = 72 << 20
_MANY_LINES: Final = 1_000_000
_MOST_TIMES: Final = 200

_FULL: Final = (errno.ENOSPC, errno.EDQUOT)
_NOTES: Final = re.compile(r"\.notes\.yaml(\.(edited|damaged|deleted)-\d+)?$")
_TEMPORARY_MARK: Final = ".raftlab-temporary"


def problem_text(error: RaftlabError | OSError) -> str:
    """Return the message for a user's mistake, or for a file that raftlab can't use."""
    if isinstance(error, RaftlabError):
        return str(error)
    reason = error.strerror or str(error) or type(error).__name__
    if isinstance(error, FileExistsError) and os.path.isfile(error.filename or ""):
        reason = tr("raftlab needs a folder here, but this is a file. Choose another name")
    elif error.errno in _FULL:
        reason = tr("the disk is full: free some space, or write to another disk")
    elif error.errno == errno.ENOENT and not os.path.isabs(error.filename or "") and _is_current_folder_deleted():
        reason = tr("the current folder no longer exists. Go to another folder with `cd`")
    return f"{error.filename}: {reason}" if error.filename else reason


def _is_current_folder_deleted() -> bool:
    try:
        os.getcwd()
    except OSError as error:
        return error.errno == errno.ENOENT
    return False


def is_notes(path: Path | str) -> bool:
    """Return whether this is the name of the debugger's notes, or of a backup of them."""
    return bool(_NOTES.search(str(path)))


# -- reading -----------------------------------------------------------------------------------------------------


def check_readable(path: Path | str, error: type[Located]) -> None:
    """Raise `error` for a pipe or a device, because reading from these can take for ever.

    A missing file is no error here. The code that opens the file can give a better message.
    """
    path = Path(path)
    with suppress(OSError, ValueError):
        if path.exists() and not path.is_file() and not path.is_dir():
            raise error(
                tr("this is a pipe or a device, not a file. Save its output in a file, and use that file"),
                file=str(path),
            )


def check_unpacked(unpacked: int, packed: int, file: str, lines: int = 0) -> None:
    """Raise a TraceError if a compressed file grows so much that it could fill the memory or the disk.

    Log files and traces normally grow 10 to 50 times. Only zeros grow more, and etcd's WAL has up to 64 MB of zeros.
    `unpacked` is the number of bytes unpacked so far. `packed` is the size of the compressed file.
    `lines` counts the lines so far, because millions of tiny lines need much time.
    """
    if lines > max(_MANY_LINES, packed):
        text = tr(
            "this compressed file has more lines than bytes. That is unusual for a log. "
            "If you trust the file, unpack it yourself"
        )
        raise TraceError(text, file=file)
    if unpacked > _MANY_UNPACKED and unpacked > _MOST_TIMES * packed:
        raise TraceError(
            tr(
                "this file is more than {most_times} times larger when it is unpacked. That is unusual for a log. "
                "If you trust the file, unpack it yourself",
                most_times=_MOST_TIMES,
            ),
            file=file,
        )


def read_saved_file(path: Path) -> bytes:
    """Read a file that raftlab has saved. Raise an OSError if it is unreadable, huge, a pipe or a device."""
    if path.stat().st_size > _MOST_SAVED_BYTES:
        raise OSError(errno.EFBIG, os.strerror(errno.EFBIG), str(path))
    if not path.is_file() and not path.is_dir():
        raise OSError(errno.EINVAL, tr("this is not a normal file"), str(path))
    return path.read_bytes()


def read_text_file(path: Path | str, error: type[Located]) -> str:
    """Return the text of a file that somebody wrote by hand.

    Raises:
        OSError: The file can't be read.
        error: The file is a pipe or a device, is too large, or is not UTF-8.
    """
    check_readable(path, error)
    with Path(path).open("rb") as file:
        data = file.read(MOST_TEXT_BYTES + 1)
    if len(data) > MOST_TEXT_BYTES:
        raise error(
            tr(
                "this file is too large: the limit is {megabytes} MB",
                megabytes=MOST_TEXT_BYTES >> 20,
            ),
            file=str(path),
        )
    try:
        return data.decode("utf-8").removeprefix("\ufeff").replace("\r\n", "\n")
    except UnicodeDecodeError as wrong:
        line = data.count(b"\n", 0, wrong.start) + 1
        message = tr("this file isn't text in UTF-8. Name a text file, or save this file as UTF-8")
        raise error(message, file=str(path), line=line) from None


# -- writing -----------------------------------------------------------------------------------------------------


def refuse_input(output: Path | str | None, inputs: Iterable[Path | str | None]) -> None:
    """Raise a RaftlabError if writing `output` would replace an input file, even through a link.

    All files in an input folder count as input files. An empty name for `output` is an error, too.
    """
    if output == "":
        raise RaftlabError(tr("the name of the output file is empty. Name a file to write to"))
    if output is None:
        return
    is_standard = str(output) in STANDARD_OUTPUT  # With `>> FILE`, the standard output can be an input file, too.
    target = Path(os.path.realpath("/dev/stdout" if is_standard else output))
    for name in inputs:
        if name is None:
            continue
        source = Path("/dev/stdin" if name == "-" else name)
        with suppress(OSError, ValueError):  # If the input doesn't exist, nothing can be lost.
            if not target.is_file():
                return
            if source.samefile(target):
                raise RaftlabError(
                    tr(
                        "{output}: this is an input file, so raftlab doesn't replace it. Choose another name",
                        output=output,
                    )
                )
            if not is_standard and source.is_dir() and source.resolve() in target.resolve().parents:
                raise RaftlabError(
                    tr(
                        "{output}: all files in {name} are input files, so raftlab doesn't replace them. "
                        "Choose another name",
                        output=output,
                        name=name,
                    )
                )


def output_target(path: Path | str) -> Path:
    """Return the path of an output file, with all links resolved.

    Raises:
        OSError: The path is a folder, is in a folder that doesn't exist, or is a link to itself.
    """
    target = Path(os.path.realpath(path))
    if target.is_symlink():
        raise OSError(errno.ELOOP, tr("this symbolic link leads back to itself. Choose another name"), str(path))
    if target.is_dir() or str(path).endswith("/"):
        raise IsADirectoryError(errno.EISDIR, tr("this is a folder. Name a file to write to"), str(path))
    if not target.parent.is_dir():
        raise FileNotFoundError(
            errno.ENOENT, tr("there is no folder {parent}. Create it first", parent=target.parent), str(path)
        )
    return target


def is_stream(path: str) -> bool:
    """Return whether an output path names standard output, a pipe or a device."""
    return path in STANDARD_OUTPUT or (os.path.exists(path) and not os.path.isfile(path))


def check_writable(path: str) -> None:
    """Raise an OSError if raftlab can't write a file at `path`. Call this before long work. It leaves no file."""
    from tempfile import TemporaryFile

    folder = output_target(path).parent
    if not is_stream(path):
        _refuse_read_only(path)
        try:
            with TemporaryFile(dir=folder) as file:
                file.write(b"x")  # A full disk can still have room for an empty file.
        except OSError as error:
            raise OSError(error.errno, error.strerror, path) from None


def _refuse_read_only(path: Path | str) -> None:
    if os.path.exists(path) and not os.access(path, os.W_OK):
        raise PermissionError(errno.EACCES, os.strerror(errno.EACCES), str(path))


@contextmanager
def whole_file(path: Path | str, check: Callable[[Path], None] | None = None) -> Iterator[IO[bytes]]:
    """Yield a temporary file to write to. If the `with` block ends without an error, rename the file to `path`.

    A replaced file keeps its permissions. Standard output, pipes and devices get the data directly.
    `check` raises a RaftlabError if the file at `path` must stay. It runs just before the rename, because another
    program can create the file while raftlab works.

    Raises:
        RaftlabError: `check` refused. The message gives the free name under which the new file is saved.
        OSError: The file can't be written. `strerror` gives the reason.
    """
    if str(path) in STANDARD_OUTPUT:
        sys.stdout.flush()
        yield sys.stdout.buffer
        sys.stdout.buffer.flush()
        return
    target = output_target(path)
    if is_stream(str(path)):
        with open(path, "wb") as file:
            yield file
        return
    _refuse_read_only(path)
    _remove_abandoned(target)
    part = target.with_name(f"{_part_start(target)}{os.getpid()}-{os.urandom(4).hex()}.part")
    mode = target.stat().st_mode & 0o777 if target.exists() else 0o666  # A private file's new data is private, too.
    try:
        with open(part, "xb", opener=lambda name, flags: os.open(name, flags, mode)) as file:
            yield file
            file.flush()
            os.fsync(file.fileno())
        _rename(part, target, check)
    except BaseException as error:
        with suppress(OSError):
            part.unlink()
        if isinstance(error, OSError) and (error.errno in (*_FULL, errno.EFBIG) or error.filename == str(part)):
            is_full = error.errno in _FULL
            words = tr("the disk is full: free some space, or write to another disk") if is_full else error.strerror
            raise OSError(error.errno, words, str(path)) from None
        raise


def _rename(part: Path, target: Path, check: Callable[[Path], None] | None) -> None:
    """Rename a finished file to `target`. If `check` refuses, use a free name and raise a RaftlabError."""
    try:
        if check:
            check(target)
    except (RaftlabError, OSError):
        saved = part.rename(free_name(target, "other"))
        text = tr(
            "{path} now contains different data. raftlab kept this file, and saved the output in {saved}",
            path=target,
            saved=saved,
        )
        raise RaftlabError(text) from None
    with suppress(FileNotFoundError):
        part.chmod(target.stat().st_mode & 0o7777)
    os.replace(part, target)


def _part_start(target: Path) -> str:
    """Return the start of the name of a temporary file.

    The name includes the computer's name, because two computers can use the same process ID.
    """
    return f".{target.name[:32]}.{os.uname().nodename if hasattr(os, 'uname') else ''}-"


def _remove_abandoned(target: Path) -> None:
    """Delete the temporary files that killed processes have left next to `target`."""
    if os.name == "nt":
        return  # On Windows, `os.kill(..., 0)` would end the process.
    name = re.compile(re.escape(_part_start(target)) + r"(\d{1,9})-[0-9a-f]{8}\.part")
    with suppress(OSError):  # Even if the cleanup fails, writing the new file can still work.
        for part in target.parent.iterdir():
            if (found := name.fullmatch(part.name)) and not _is_running(int(found[1])):
                part.unlink()


def _is_running(process: int) -> bool:
    try:
        os.kill(process, 0)
    except ProcessLookupError:
        return False
    except PermissionError:
        pass  # The process exists, but belongs to another user.
    return True


@contextmanager
def temporary_folder(purpose: str) -> Iterator[Path]:
    """Yield a folder that is deleted at the end. First delete the folders that killed raftlab processes have left."""
    import shutil
    import tempfile

    # A process locks its folder before it marks the folder. The lock ends with the process, even after `kill -9`.
    for old in Path(tempfile.gettempdir()).glob("raftlab-*"):
        if os.path.isfile(old / _TEMPORARY_MARK):
            with locked(old, tries=1) as is_abandoned:
                if is_abandoned:
                    shutil.rmtree(old, ignore_errors=True)
    with tempfile.TemporaryDirectory(prefix=f"raftlab-{purpose}-") as name, locked(Path(name)) as is_locked:
        if is_locked:
            Path(name, _TEMPORARY_MARK).touch()
        yield Path(name)


# -- files that several raftlab processes change ---------------------------------------------------------------------


def change_file(path: Path, change: Callable[[bytes | None], bytes]) -> None:
    """Read, change and write a small file, while other raftlab processes wait.

    `change` gets the old content and returns the new content. If the file doesn't exist, `change` gets None.

    Raises:
        OSError: The file can't be read or written. The file stays unchanged.
    """
    path.parent.mkdir(parents=True, exist_ok=True)
    with locked(Path(os.path.realpath(path)).parent):
        document = change(read_saved_file(path) if path.exists() else None)
        with whole_file(path) as file:
            file.write(document)


_OTHER_KIND: Final = tr(
    "{path}: this file doesn't look like an earlier output of this command. So raftlab doesn't "
    "replace it. Choose another name"
)


def refuse_other_kind(path: Path, beginning: str) -> None:
    """Raise a RaftlabError if the file has content that doesn't start with the regular expression `beginning`.

    This protects other files from a typing mistake. For example, the shell can turn `-o *.json` into a log file's name.
    """
    if str(path) not in STANDARD_OUTPUT and os.path.isfile(path):
        with path.open(encoding="utf-8", errors="replace") as file:
            old = file.read(2000)
        if old and not re.match(beginning, old):
            raise RaftlabError(_OTHER_KIND.format(path=path))


def refuse_unmarked(path: Path, mark: str) -> None:
    """Raise a RaftlabError if the file has content, but doesn't contain `mark`. Use this for pictures and films."""
    if os.path.isfile(path) and path.stat().st_size:
        import mmap

        with path.open("rb") as file, mmap.mmap(file.fileno(), 0, access=mmap.ACCESS_READ) as content:
            if content.find(mark.encode()) < 0:
                raise RaftlabError(_OTHER_KIND.format(path=path))


def set_aside(path: Path) -> Path:
    """Rename a damaged file to protect it from being overwritten. Return the new path."""
    return path.rename(free_name(path, "damaged"))


def free_name(path: Path, ending: str) -> Path:
    """Return the first unused name among PATH.ENDING-1, PATH.ENDING-2 and so on."""
    number = 1
    while os.path.lexists(name := path.with_name(f"{path.name}.{ending}-{number}")):
        number += 1
    return name


@contextmanager
def locked(directory: Path, tries: int = 100) -> Iterator[bool]:
    """Lock a folder, so that other raftlab processes wait. Yield whether this process has the lock.

    If the system has no locks, or the folder is still locked after two seconds, continue without a lock.
    """
    try:
        import fcntl

        descriptor = os.open(directory, os.O_RDONLY)
    except (ImportError, OSError):
        yield False
        return
    is_locked = False
    try:
        for _ in range(tries):  # Limit the wait, because a process that was stopped with Ctrl+Z keeps its lock.
            try:
                fcntl.flock(descriptor, fcntl.LOCK_EX | fcntl.LOCK_NB)
                is_locked = True
                break
            except BlockingIOError:
                sleep(0.02)
            except OSError:
                break
        yield is_locked
    finally:
        os.close(descriptor)


def state_directory() -> Path:
    """Return the folder for the progress, the settings and the recordings on this system."""
    chosen = os.environ.get("RAFTLAB_STATE_DIR")
    if chosen:
        return Path(chosen)
    from platformdirs import user_state_dir

    return Path(user_state_dir("raftlab", appauthor=False))
