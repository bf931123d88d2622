"""Recognize recordings and the HTML pages of Porcupine, and read them into one trace."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from raftlab.core.origin import OWN_RAFT
from raftlab.importers.own_raft import porcupine
from raftlab.importers.own_raft.events import trace_of
from raftlab.importers.own_raft.recording import read_recording

if TYPE_CHECKING:
    from collections.abc import Sequence

    from raftlab.importers.imported import Imported
    from raftlab.importers.source import Progress, Source

KIND: Final = OWN_RAFT
_LINES_TO_LOOK_AT: Final = 100


def recognises(head: bytes) -> bool:
    """Return whether a file that begins with these bytes is a recording, or an HTML page of Porcupine."""
    if porcupine.recognises(head):
        return True
    if b'"role"' not in head or b'"raftlab_trace"' in head:
        return False
    return any(
        b'"node"' in line and b'"role"' in line and b'"term"' in line and (b'"commit"' in line or b'"last"' in line)
        for line in head.split(b"\n", _LINES_TO_LOOK_AT)[:_LINES_TO_LOOK_AT]
    )


def read(sources: Sequence[Source], progress: Progress | None = None) -> Imported:
    """Return the trace of one cluster."""
    pages = [it for it in sources if porcupine.recognises(it.head)]
    recordings = [it for it in sources if it not in pages]
    trace = trace_of(read_recording(recordings, progress)) if recordings else porcupine.with_history(None, pages.pop())
    for page in pages:
        trace = porcupine.with_history(trace, page)
    trace.files.sort(key=lambda report: [it.name for it in sources].index(report.file))
    return trace
