"""Refuse log files that have nothing in common. Together, they would show an outage that never happened.

This could be better, because two clusters can use the same IDs, such as 1, 2 and 3. We don't notice that.
"""

from __future__ import annotations

import re
from collections.abc import Mapping
from itertools import combinations
from typing import Final

from msgspec import Struct

from raftlab.core.errors import UnrelatedFilesError
from raftlab.core.events import ConfigChanged, Event, SourceNoted
from raftlab.importers.imported import Imported
from raftlab.language import tr

_DAY_US: Final = 86_400_000_000
_FIELDS: Final = ("node", "to", "sender", "leader", "candidate", "peer")
_WORD: Final = re.compile(r"[\w@+-]+(?:[.:][\w@+-]+)*")
_ID_OR_ADDRESS: Final = re.compile(r"[0-9a-f-]{12,}|(?!(127\.0\.0\.1|0\.0\.0\.0|localhost):23(79|80)$).+:\d{4,5}")
"""The default addresses of etcd don't count, because nearly all clusters have them."""


class _Group(Struct, eq=False):
    """Files that name a common node or address. `words` has their `nodes`, and all their other IDs and addresses."""

    files: list[str]
    first_us: int
    last_us: int
    nodes: set[str] = set()
    words: set[str] = set()

    def read(self, event: Event, peer_urls: Mapping[str, str], known: set[str]) -> set[str]:
        """Add the nodes and the addresses that an event names. Return those that are new."""
        self.last_us = event.at_us
        nodes = {it for field in _FIELDS if isinstance(it := getattr(event, field, None), str) and it}
        if isinstance(event, ConfigChanged):
            nodes.update(event.config.voters, event.config.learners)
        texts = [peer_urls.get(it, "") for it in nodes - self.nodes]
        words = _WORD.findall(" ".join([*texts, event.text if isinstance(event, SourceNoted) else ""]))
        new = nodes.union(it for it in words if it in known or _ID_OR_ADDRESS.fullmatch(it)) - self.words
        self.nodes |= nodes
        self.words |= new
        return new

    def join(self, other: _Group) -> None:
        """Add the files of another group."""
        self.files += other.files
        self.first_us = min(self.first_us, other.first_us)
        self.nodes |= other.nodes
        self.words |= other.words


def check_related(imported: Imported) -> None:
    """Raise UnrelatedFilesError if some files share no node and no address with the others.

    A short file can name only its own node. We refuse such a file only if it is also from another day.
    """
    groups = _groups(imported)
    apart = {it for pair in combinations(groups, 2) if _are_apart(*pair, imported.unit) for it in pair}
    if not apart:
        return
    order = [it.file for it in imported.files]
    files = [sorted(it.files, key=order.index) for it in groups if it in apart]
    raise UnrelatedFilesError(
        tr(
            "these groups of files share no node ID and no address: {groups}. They seem to be from different clusters. "
            "Give the files of only one cluster",
            groups=" ".join(f"({', '.join(it)})" for it in files),
        ),
        groups=files,
    )


def _are_apart(one: _Group, other: _Group, unit: str) -> bool:
    gap_us = max(one.first_us, other.first_us) - min(one.last_us, other.last_us)
    return min(len(one.nodes), len(other.nodes)) > 1 or (unit == "clock" and gap_us > _DAY_US)


def _groups(imported: Imported) -> list[_Group]:
    """Group the files by the nodes and addresses that they name. Stop early if all files are in one group."""
    count, known = sum(it.events > 0 for it in imported.files), set(imported.nodes)
    by_file: dict[str, _Group] = {}
    for event, origin in zip(imported.events, imported.origins, strict=True):
        if origin is None:
            continue
        group = by_file.setdefault(origin.file, _Group([origin.file], event.at_us, event.at_us))
        new = group.read(event, imported.peer_urls, known)
        related = {it for it in by_file.values() if it is not group and it.words & new} if new else set()
        for other in related:
            group.join(other)
            by_file |= dict.fromkeys(other.files, group)
        if len(group.files) >= count:
            break
    return list(dict.fromkeys(by_file.values()))
