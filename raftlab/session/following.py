"""Read new events from files that are still growing, as `tail -f` does.

In a raftlab trace, this module reads only the new part. But it reads log files again from the start, because a new line
of one node can change the meaning of another node's lines. So raftlab reads large log files less often. Log rotation
removes lines from log files, so the module `kept_logs` keeps copies.
"""

from __future__ import annotations

import os
from pathlib import Path
from statistics import mode
from time import monotonic
from typing import TYPE_CHECKING, Final

from raftlab.core.errors import TraceError
from raftlab.files import is_notes
from raftlab.language import tr
from raftlab.session.opening import open_traces

if TYPE_CHECKING:
    from collections.abc import Iterator, Sequence

    from raftlab.session.opening import Opened
    from raftlab.trace import Timeline

    FileStates = dict[Path, tuple[int, int, int]]  # the inode, the size and the time of the last change

_REST: Final = 4
"""After reading the log files, raftlab rests. The rest takes `_REST` times as long as the reading."""
_SEARCH_BEFORE: Final = 256
_SEARCH_AFTER: Final = 64
"""New lines can shift the times a little. So `same_place` checks this many events around an event's old time."""


class Following:
    """Reads files again when they grow, and keeps the result.

    Args:
        paths: the files and folders that the user named.
        kind: the format of the log files. With None, raftlab detects the format.
        opened: the current content of the files.

    Raises:
        TraceError: a path is standard input, which raftlab can read only once. Or there is no room for the copies.
    """

    def __init__(self, paths: Sequence[str], kind: str | None, opened: Opened) -> None:
        from raftlab.session.kept_logs import KeptLogs  # Import late: the debugger starts faster without importers.

        if "-" in paths:
            raise TraceError(tr("--follow doesn't work with standard input. Name files instead"))
        self.paths, self.kind, self.opened = tuple(paths), kind, opened
        self.is_raftlab_trace = not opened.files
        header = opened.timeline.header
        # Only real systems rotate their log files. If another kind of file starts again, a new run has begun.
        self._rotates = not self.is_raftlab_trace and header.has_real_times and not header.is_own_raft
        self._kept = KeptLogs((Path(it.file) for it in opened.files if self._rotates and it.kind != "unknown"), kind)
        self._first_files = {it.file for it in opened.files}
        self._catch_up()
        self._states = self._file_states()
        self._rest_until = 0.0

    def look(self) -> Opened | None:
        """Read the new events, or return None if there are none. This can take as long as opening the files.

        Raises:
            TraceError: a file is gone or damaged. The events that are already loaded stay.
        """
        if loader := self.opened.loader:
            return self.opened if loader.refresh() else None
        self._catch_up()
        if monotonic() < self._rest_until:
            return None
        states = self._file_states()
        if states == self._states:
            return None
        self._states = states
        begin = monotonic()
        try:
            found = self.read()
        finally:
            self._rest_until = monotonic() + _REST * (monotonic() - begin)
        self.opened = found
        return found

    def read(self) -> Opened:
        """Read all events at once, without waiting. Raise the same errors as `look`."""
        self._catch_up()
        copies = self._kept.copies()
        try:
            found = open_traces(self.paths, self.kind, copies=copies)
            if self._has_misplaced_file(found.timeline):  # Fewer events are better than invented events.
                found = open_traces(self.paths, self.kind)
        except TraceError:
            # A new file may have caused the error.
            self._kept.suspect_others(Path(it.file) for it in self.opened.files)
            raise
        self._kept.suspect_others(copies)
        return found

    def may_lack_lines(self) -> bool:
        """Return whether a log rotation can have hidden lines from raftlab."""
        return self._kept.may_lack_lines()

    def close(self) -> None:
        """Delete the copies of the log files now. Without this call, Python deletes them at its normal exit."""
        self._kept.close()

    def _has_misplaced_file(self, timeline: Timeline) -> bool:
        """Return whether a new file has events from the middle of the same node's copy. It can belong in a gap."""
        joined = self._kept.joined_logs()
        new = {str(log) for log, copy in self._kept.copies().items() if copy} - self._first_files
        if not (joined and new):
            return False
        positions: dict[str, list[int]] = {}
        for position in range(len(timeline)):
            if origin := timeline.origin(position):
                positions.setdefault(origin.file, []).append(position)
        writers = {file: mode(timeline.event(at).node for at in its) for file, its in positions.items()}
        return any(
            writers[log] == writers[file] and positions[log][0] < positions[file][0] < positions[log][-1]
            for log in joined & positions.keys()
            for file in new & positions.keys()
        )

    def _catch_up(self) -> None:
        if self._rotates:
            self._kept.catch_up(self._files())

    def _file_states(self) -> FileStates:
        found: FileStates = {}
        for path in filter(None, (*self._files(), *self._kept.copies().values())):
            try:
                status = path.stat()
            except OSError:
                continue  # Log rotation can remove a file for a moment.
            found[path] = (status.st_ino, status.st_size, status.st_mtime_ns)
        return found

    def _files(self) -> Iterator[Path]:
        from raftlab.importers.folders import files_in

        for path in map(Path, self.paths):
            yield from (it for it in (files_in(path) if os.path.isdir(path) else [path]) if not is_notes(it))


def same_place(position: int, old: Timeline, new: Timeline) -> int:
    """Return the position in `new` of an event from `old`. Search by file and line first, and then by time."""
    if position < 0 or not len(new):
        return -1
    wanted, kind, at_us = old.origin(position), type(old.event(position)), old.time_of(position)
    near = new.index_at(at_us)
    if wanted is not None:
        # One line can give several events, so the kind must match too.
        for other in range(min(near + _SEARCH_AFTER, len(new) - 1), max(-1, near - _SEARCH_BEFORE), -1):
            if new.origin(other) == wanted and type(new.event(other)) is kind:
                return other
    if near >= position and type(new.event(position)) is kind and new.time_of(position) == at_us:
        return position
    return near
