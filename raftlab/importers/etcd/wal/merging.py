"""Make one list of writes from the WALs of several nodes, with the rules of Raft."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from itertools import pairwise
from pathlib import Path
from typing import Final

from raftlab.core.errors import RaftlabError
from raftlab.importers.etcd.database import Database, read_database
from raftlab.importers.etcd.wal.writes import Wal, Write, wal_files
from raftlab.language import tr

_WITHOUT_AFTER: Final = tr(
    "With `--last 100000` and without `--after`, raftlab also prints older writes. "
    "Don't repeat the writes that the cluster already has, because they can overwrite newer values"
)


def read_writes(directories: Sequence[Path], after: Path | None) -> tuple[list[Write], list[str]]:
    """Return the writes in these directories, and notes. With a file `after`, begin at this file's last entry."""
    wals: list[Wal] = []
    notes: list[str] = []
    for directory in dict.fromkeys(directories):
        segments, file_notes = wal_files(directory)
        wals.append(Wal(segments))
        notes += (f"{directory}: {it}" if len(directories) > 1 else it for it in (*wals[-1].notes, *file_notes))
    database = read_database(after) if after else None
    writes, gaps = merged_writes(wals, database.last_entry - 1 if database else None)
    return writes, [*(_file_notes(after, database, wals) if after and database else ()), *notes, *gaps]


def _file_notes(file: Path, database: Database, wals: Sequence[Wal]) -> Iterator[str]:
    """Say which entries the file has. Raise an error if the file is from a cluster with other nodes."""
    facts = {"file": file, "index": database.last_entry, "advice": _WITHOUT_AFTER}
    if database.nodes.isdisjoint(it.node for it in wals):
        text = tr(
            "{file} lists none of these nodes. Name the file that you gave to `snapshot restore`. "
            "If this is the right file, `--after` can't use it. {advice}"
        )
        raise RaftlabError(text.format(**facts))
    if _have_same_last_put(database, wals):
        yield tr("{file} has all entries before entry {index}. Perhaps it has entry {index}, too", **facts)
    else:
        yield tr(
            "this list can be wrong, because {file} and these WALs have different last puts. "
            "Name the file that you gave to `snapshot restore`. "
            "If the old cluster was restored after you saved this file, `--after` can't use it. {advice}",
            **facts,
        )
    if all(it.end[1] < database.last_entry for it in wals):
        yield tr("these WALs end before entry {index}. Add another node's DIR", **facts)


def merged_writes(wals: Sequence[Wal], after: int | None = None) -> tuple[list[Write], list[str]]:
    """Return the writes that follow the entry `after`. Also return a note for each gap between the entries.

    A committed entry can come from any WAL. Other entries come only from the most up-to-date log (section 5.4.1).
    """
    newest = max(wals, key=lambda it: it.end)
    sources = dict.fromkeys(newest.entries, newest) | _committed(wals)
    writes = [it for wal in wals for it in wal.writes if it.is_dropped or sources.get(it.entry, newest) is wal]
    if len(wals) > 1:  # A single WAL keeps its order: dropped writes are older than the entries that replace them.
        writes.sort(key=lambda it: it.entry)
    start = min(sources, default=newest.end[1]) if after is None else after
    indexes = sorted({start, *(it for it in (*sources, newest.end[1] + 1) if it > start)})
    gap = tr(
        "raftlab finds no entry between {before} and {after}, so the list can lack writes. "
        "Perhaps another node still has these entries. If so, add its DIR"
    )
    notes = [gap.format(before=low, after=high) for low, high in pairwise(indexes) if high > low + 1]
    return [it for it in writes if it.is_dropped or it.entry > (after or 0)], notes


def _have_same_last_put(database: Database, wals: Sequence[Wal]) -> bool:
    """Return whether the database and the WALs have the same last put, up to the database's last entry.

    A restore begins the indexes again, and with an old token it keeps the IDs. So only the data shows an older file.
    """
    if not database.last_put:
        return True
    key, value = database.last_put
    committed = (it for wal in wals for it in wal.writes if wal.is_committed(it.entry) and not it.is_replaced)
    puts = [it.entry for it in committed if it.is_put and it.entry < database.last_entry]
    writes = (it for wal in wals for it in wal.writes if max(puts, default=0) <= it.entry <= database.last_entry)
    if any(key in it.data and value in it.data for it in writes):
        return True
    return not puts and not any(1 in it.entries for it in wals)  # etcd has deleted the WAL file with this put.


def _committed(wals: Sequence[Wal]) -> dict[int, Wal]:
    """Return a WAL for each committed entry. Raise an error if two WALs don't belong to the same log."""
    sources: dict[int, Wal] = {}
    agree = len({it.cluster for it in wals if it.cluster}) <= 1
    for wal in wals:
        for index, content in wal.entries.items():
            if wal.is_committed(index):
                agree = agree and sources.setdefault(index, wal).entries[index] == content
    if not agree:
        raise RaftlabError(
            tr(
                "these WALs are from different clusters, or their committed entries differ. "
                "Give only one DIR at a time. {advice}",
                advice=_WITHOUT_AFTER,
            )
        )
    return sources
