"""Write a whole file or nothing. So a crash, a full disk or Ctrl+C can't leave half a file or destroy the old file."""

from __future__ import annotations

import errno
import os
import re
import sys
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from pathlib import Path
from typing import IO, Final

from raftlab.core.errors import RaftlabError
from raftlab.files.problems import DISK_FULL, FULL_ERRNOS, problem_text
from raftlab.language import tr

STANDARD_OUTPUT: Final = ("-", "/dev/stdout", "/dev/fd/1", "/proc/self/fd/1")


def _keep_any_file(path: Path) -> None:
    if path.exists():
        raise RaftlabError(tr("{path}: this file exists already, so raftlab doesn't replace it", path=path))


@contextmanager
def whole_file(
    path: Path | str, check: Callable[[Path], None] | None = _keep_any_file, mode: int = 0o666
) -> Iterator[IO[bytes]]:
    """Yield a temporary file to write to. If the `with` block ends without an error, rename the file to `path`.

    A replaced file keeps its permissions. A new file gets `mode`, without the bits of the umask.
    Standard output, pipes and devices get the data directly.
    `check` raises a RaftlabError if the file at `path` must stay. It runs just before the rename, because another
    program can create the file while raftlab works. By default, every file stays. To replace an earlier output, pass
    the `check` of its `Signature`. Pass None only if you have read the old file, or if the folder belongs to raftlab.

    Raises:
        RaftlabError: `check` refused. The message gives its reason, and the name under which the new file is saved.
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
    mode = target.stat().st_mode & 0o777 if target.exists() else mode  # A private file's new data is private, too.
    try:
        with open(part, "xb", opener=lambda name, flags: os.open(name, flags, mode)) as file:
            yield file
            file.flush()
            os.fsync(file.fileno())
        _rename(part, target, check)
    except BaseException as error:
        with suppress(OSError):
            part.unlink()
        if isinstance(error, OSError) and (error.errno in (*FULL_ERRNOS, errno.EFBIG) or error.filename == str(part)):
            words = DISK_FULL if error.errno in FULL_ERRNOS else error.strerror
            raise OSError(error.errno, words, str(path)) from None
        raise


def _rename(part: Path, target: Path, check: Callable[[Path], None] | None) -> None:
    """Rename a finished file to `target`. If `check` refuses, use a free name and raise a RaftlabError."""
    try:
        if check:
            check(target)
    except (RaftlabError, OSError) as error:
        saved = part.rename(free_name(target, "other"))
        reason = problem_text(error) if isinstance(error, OSError) else str(error)
        raise RaftlabError(reason + "\n" + tr("This time, raftlab saved the output in {saved}", saved=saved)) from None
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


def set_aside(path: Path) -> Path:
    """Rename a damaged file to protect it from being overwritten. Return the new path."""
    return path.rename(free_name(path, "damaged"))


def free_name(path: Path, ending: str) -> Path:
    """Return the first unused name among PATH.ENDING-1, PATH.ENDING-2 and so on."""
    number = 1
    while os.path.lexists(name := path.with_name(f"{path.name}.{ending}-{number}")):
        number += 1
    return name
