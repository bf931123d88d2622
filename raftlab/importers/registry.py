"""List the file formats that raftlab knows, and detect the format of a file.

To add a format, put a YAML file into `formats`. If a format needs code, add its module to READERS.
"""

from __future__ import annotations

from functools import cache, lru_cache
from pathlib import Path
from typing import TYPE_CHECKING, Final, Protocol

from raftlab.core.errors import TraceError
from raftlab.importers import shiviz
from raftlab.importers.archives import is_archive
from raftlab.importers.etcd import reader as etcd
from raftlab.importers.etcd import script as etcd_script
from raftlab.importers.etcd.ndjson import reader as etcd_ndjson
from raftlab.importers.own_raft import reader as own_raft
from raftlab.importers.pasted import clean_head
from raftlab.importers.patterns.format_file import read_detect, read_format
from raftlab.importers.patterns.reader import read_with
from raftlab.importers.source import Source, head_of
from raftlab.trace.replacing import is_ours

if TYPE_CHECKING:
    from collections.abc import Sequence

    from raftlab.importers.imported import Imported
    from raftlab.importers.source import Progress


class Reader(Protocol):
    """A module or an object that reads one format. Such a format can't be mixed with others."""

    def recognises(self, head: bytes, /) -> object:
        """Return a true value if a file that begins with these unpacked bytes has this format."""

    def read(self, sources: Sequence[Source], progress: Progress | None = None) -> Imported:
        """Return the trace of one cluster, from the files of its nodes."""


class FormatFile:
    """A format that one of our YAML files describes. The file is read when it is first needed."""

    def __init__(self, path: Path) -> None:
        self.format = cache(lambda: read_format(path))
        self._detect_patterns = cache(lambda: read_detect(path))

    def recognises(self, head: bytes) -> bool:
        """Return whether a file that begins with these bytes has this format."""
        return any(it.search(head) for it in self._detect_patterns())

    def read(self, sources: Sequence[Source], progress: Progress | None = None) -> Imported:
        """Return the trace of one cluster."""
        return read_with(self.format(), sources, progress)


FORMAT_FILES: Final = {it.stem: FormatFile(it) for it in sorted(Path(__file__).with_name("formats").glob("*.yaml"))}

READERS: Final[dict[str, Reader]] = {
    etcd_ndjson.KIND: etcd_ndjson,
    own_raft.KIND: own_raft,
    etcd_script.KIND: etcd_script,
    **FORMAT_FILES,
    shiviz.KIND: shiviz,
}
"""The reader for each format, except the formats of an etcd cluster. raftlab tries them in this order."""

_ALL_READERS: Final[dict[str, Reader | etcd.EtcdReader]] = {**READERS, **etcd.READERS}
KINDS: Final = tuple(_ALL_READERS)
"""The names of all formats, as users type them after --kind."""
ALIASES: Final = {"etcd-zap": "etcd-log", "etcd-capnslog": "etcd-log"}
"""Users can also type these names for a format."""


def detect(source: Path | str | bytes) -> str | None:
    """Return the name of the format of a file or of its first bytes, or None. Raise TraceError on a read error."""
    return kind_of(head_of(source) if isinstance(source, bytes) else Source(source).head)


def can_open(path: str) -> bool:
    """Return whether a file begins like a log file with a known format, like an archive, or like a trace."""
    try:
        head = Source(path).head
    except TraceError:
        return False
    return is_archive(head) or is_ours(path) or kind_of(head) is not None


@lru_cache(maxsize=32)  # raftlab reads a growing file again and again, but its beginning stays the same.
def kind_of(head: bytes) -> str | None:
    """Return the name of the format of a file that begins with these unpacked bytes, or None."""
    kind = _first_kind_for(head)
    if kind is None and (cleaned := clean_head(head)) != head:
        return _first_kind_for(cleaned)
    return kind


def _first_kind_for(head: bytes) -> str | None:
    return next((kind for kind, reader in _ALL_READERS.items() if reader.recognises(head)), None)
