"""Share files and folders with other raftlab processes that run at the same time."""

from __future__ import annotations

import os
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from pathlib import Path
from time import sleep
from typing import Final

from raftlab.files.reading import read_saved_file
from raftlab.files.writing import whole_file

_TEMPORARY_MARK: Final = ".raftlab-temporary"
_TRIES: Final = 100
_WAIT_S: Final = 0.02
"""`locked` waits this long after each try. So it waits for two seconds in all."""


def state_directory() -> Path:
    """Return the folder for the progress, the settings and the recordings on this system."""
    chosen = os.environ.get("RAFTLAB_STATE_DIR")
    if chosen:
        return Path(chosen)
    from platformdirs import user_state_dir

    return Path(user_state_dir("raftlab", appauthor=False))


def change_file(path: Path, change: Callable[[bytes | None], bytes]) -> None:
    """Read, change and write a small file, while other raftlab processes wait.

    `change` gets the old content and returns the new content. If the file doesn't exist, `change` gets None.

    Raises:
        OSError: The file can't be read or written. The file stays unchanged.
    """
    path.parent.mkdir(parents=True, exist_ok=True)
    with locked(Path(os.path.realpath(path)).parent):
        document = change(read_saved_file(path) if path.exists() else None)
        with whole_file(path, check=None) as file:
            file.write(document)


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


@contextmanager
def locked(directory: Path, tries: int = _TRIES) -> Iterator[bool]:
    """Lock a folder, so that other raftlab processes wait. Yield whether this process has the lock.

    If the system has no locks, or the folder is still locked after all `tries`, continue without a lock.
    """
    try:
        import fcntl

        descriptor = os.open(directory, os.O_RDONLY)
    except ImportError, OSError:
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
                sleep(_WAIT_S)
            except OSError:
                break
        yield is_locked
    finally:
        os.close(descriptor)
