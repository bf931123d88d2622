"""Look at the files that the reader has chosen: what they are, and whether they belong to the open files.

The functions import the importers late, because the page then opens faster.
"""

from __future__ import annotations

import re
import zlib
from collections import Counter
from collections.abc import Iterable, Sequence
from functools import partial
from pathlib import Path
from typing import Final

from raftlab.core.errors import TraceError
from raftlab.core.screen_text import screen_text
from raftlab.diagnose.answer import history_of
from raftlab.files import is_notes
from raftlab.session.opening import Opened
from raftlab.session.same_cluster import is_same_cluster

_COMPRESSED: Final = (".gz", ".tgz", ".zst", ".zip")
_COMPRESSION: Final = 10
"""Compression shrinks a log file by about this factor."""


def format_file(paths: Iterable[str]) -> str | None:
    """Return the YAML file in which the reader describes the format of the log lines, or None."""
    return next((it for it in paths if it.endswith((".yaml", ".yml")) and not is_notes(it)), None)


def readable(paths: Sequence[str]) -> Sequence[str]:
    """Return the files, but leave out a file that raftlab will refuse because of its beginning."""
    from raftlab.importers.registry import can_open

    return paths if format_file(paths) else list(filter(can_open, paths))


def bytes_to_read(paths: Sequence[str]) -> int:
    """Estimate the unpacked size of the readable files."""
    from raftlab.importers.archives import on_disk

    known = readable(paths)
    return sum(on_disk(Path(it)).stat().st_size * (_COMPRESSION if it.endswith(_COMPRESSED) else 1) for it in known)


def completes(new: Opened, new_paths: Sequence[str], old: Opened, old_paths: Iterable[str]) -> bool:
    """Return whether the new files come from other nodes of the open cluster, or are longer copies of open files.

    If a node has two different log files, the new file probably shows another outage.
    """
    if not is_same_cluster(new, old):
        return False
    if old.timeline.header.source != new.timeline.header.source:
        return True
    history, different = history_of(old.timeline), _not_replaced(old_paths, new_paths)
    lines = (history.last("line", node) for node in history_of(new.timeline).files)
    # The path of a file in an archive begins with the archive's path.
    return not any(history.file_of(it).startswith(path) for it in lines if it for path in different)


def joined(old: Iterable[str], new: Sequence[str]) -> list[str]:
    """Return the old and the new files together. A longer copy replaces an old file."""
    return [*_not_replaced(old, new), *new]


def _not_replaced(old: Iterable[str], new: Sequence[str]) -> list[str]:
    """Return the old files, but leave out a file if a new file is a copy of it, perhaps with more lines."""
    return [it for it in old if not any(_begins_with(path, it) for path in new)]


def _begins_with(path: str, other: str) -> bool:
    """Return whether the file `path` begins with all bytes of the file `other`. Both can be compressed."""
    from raftlab.importers.compressed import open_unpacked

    try:
        with open_unpacked(Path(path)) as file, open_unpacked(Path(other)) as beginning:
            return all(file.read(len(it)) == it for it in iter(partial(beginning.read, 1 << 16), b""))
    except OSError, EOFError, zlib.error, TraceError:  # Opening the files reports a damaged file later.
        return False


def is_log(path: str) -> bool:
    """Return whether the file begins like a log file in a known format."""
    from raftlab.importers.registry import detect

    try:
        return detect(path) is not None
    except TraceError:
        return False


def is_own_raft(path: str) -> bool:
    """Return whether this file is a recording of the user's own Raft."""
    from raftlab.importers.own_raft.reader import recognises
    from raftlab.importers.source import Source

    try:
        return recognises(Source(path).head)
    except TraceError:  # Opening the files reports this error later.
        return False


def short_names(paths: Sequence[str]) -> dict[str, str]:
    """Return a short name for each path. Files with the same name get their folders, or else numbers."""
    # worker.js puts the files into numbered folders, which the reader doesn't know.
    parts = {path: Path(re.sub(r"^/files/\d+/", "", path)).parts for path in paths}
    names, seen = {}, Counter[str]()
    for path, own in parts.items():
        others = [it for it in parts.values() if it != own]
        # Keep as few parts as possible. For "a/x.log" and "b/x.log", that is 2.
        size = next((size for size in range(1, len(own)) if all(it[-size:] != own[-size:] for it in others)), len(own))
        seen[name := screen_text("/".join(own[-size:]))] += 1
        names[path] = name if seen[name] == 1 else f"{name} ({seen[name]})"
    return names
