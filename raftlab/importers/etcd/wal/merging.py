"""Make one list of writes from the WALs of several nodes, with the rules of Raft."""

from __future__ import annotations

from collections.abc import Sequence
from itertools import pairwise
from pathlib import Path
from typing import Final

from raftlab.core.errors import RaftlabError
from raftlab.importers.etcd.database import Database, read_database
from raftlab.importers.etcd.wal.writes import Wal, Write, wal_files
from raftlab.language import tr

_WITHOUT_AFTER: Final = tr(
    "In that case, use `--last 100000` instead of `--after`. "
    "Then delete the writes that the cluster already has, because they can overwrite newer values"
)


def read_writes(directories: Sequence[Path], after: Path | None) -> tuple[list[Write], list[str]]:
    """Return the writes in these directories, and notes. With a file `after`, begin at this file's last entry."""
    database = read_database(after) if after else None
    wals: list[Wal] = []
    notes: list[str] = []
    files = {it: wal_files(it) for it in directories}
    for directory, (segments, file_notes) in files.items():
        if not segments:
            text = tr("there is no WAL in {directory}. Name a node's data directory, or its `--wal-dir`")
            # A node can have lost its WAL. But a missing directory, or a WAL in another place, is the user's mistake.
            has_lost_wal = directory.is_dir() and not any(directory.rglob("*.wal*"))
            if not (has_lost_wal and any(found for found, _ in files.values())):
                raise RaftlabError("\n".join([text.format(directory=directory), *file_notes]))
            notes.append(tr("raftlab skips {directory}, because it has no WAL", directory=directory))
            continue
        wals.append(Wal(segments, has_alarm=bool(database and database.has_alarm)))
        notes += (f"{directory}: {it}" if len(directories) > 1 else it for it in (*wals[-1].notes, *file_notes))
    writes, gaps = merged_writes(wals, database.last_entry - 1 if database else None)
    return writes, [*(_file_notes(after, database, wals) if after and database else ()), *notes, *gaps]


def _file_notes(file: Path, database: Database, wals: Sequence[Wal]) -> list[str]:
    """Say which entries the file has. Raise an error if the file doesn't fit the WALs."""
    facts = {"file": file, "index": database.last_entry, "advice": _WITHOUT_AFTER}
    if database.nodes.isdisjoint(it.node for it in wals):
        text = tr(
            "{file} and these WALs have no node in common. Perhaps you gave another file to `snapshot restore`. "
            "Or the old cluster was restored after you saved this file. {advice}"
        )
        raise RaftlabError(text.format(**facts))
    # A restore with an old token keeps the IDs, but begins the indexes again. Only the data can show this.
    if _has_other_data(database, wals):
        text = tr(
            "{file} ends at entry {index}, but these WALs have other writes at this place. "
            "Perhaps the old cluster was restored after you saved this file, or it started without data. {advice}"
        )
        raise RaftlabError(text.format(**facts))
    begin = tr(
        "the last entry of {file} is entry {index}, so the list begins there. The file usually has this entry's data. "
        "Was the old cluster restored during the outage, or after you saved this file? Or did it start without data? "
        "Then the entries' numbers began again, and the list can lack writes. {advice}",
        **facts,
    )
    if all(it.end.entry < database.last_entry for it in wals):
        return [begin, tr("these WALs end before entry {index}. If you have another node's DIR, add it", **facts)]
    return [begin]


def _has_other_data(database: Database, wals: Sequence[Wal]) -> bool:
    """Return whether the WALs prove that the database's last change is wrong. Only puts can prove this.

    A database can lack the data of its last entry. So its last change is one of the last two writes.
    """
    writes = [it for it in merged_writes(wals)[0] if it.entry <= database.last_entry][-2:]
    puts = [put for it in writes if (put := it.certain_put())]
    if len(puts) < 2 or database.newest in puts:
        return False
    committed = _committed(wals)  # A missing entry can be another write.
    return all(it in committed for it in range(writes[0].entry, database.last_entry + 1))


def merged_writes(wals: Sequence[Wal], after: int | None = None) -> tuple[list[Write], list[str]]:
    """Return the writes that follow the entry `after`. Also return a note for each gap between the entries.

    A committed entry can come from any WAL. For other entries, the most up-to-date log comes first (section 5.4.1).
    """
    newest = max(wals, key=lambda it: it.end)
    last_index = newest.end.entry
    certain = dict.fromkeys(newest.checksums, newest) | _committed(wals)
    # An entry of another WAL can fill a gap. That WAL doesn't prove the commit, so the write becomes a comment.
    others = {it: wal for wal in sorted(wals, key=lambda it: it.end) for it in wal.checksums if it <= last_index}
    sources = others | certain
    writes = [it for wal in wals for it in wal.writes if it.is_dropped or sources.get(it.entry, newest) is wal]
    if len(wals) > 1:  # A single WAL keeps its order: dropped writes are older than the entries that replace them.
        writes.sort(key=lambda it: it.entry)
    start = min(certain, default=last_index) if after is None else after
    return [it for it in writes if it.is_dropped or it.entry > (after or 0)], _gaps(start, [*certain, last_index + 1])


def _gaps(start: int, indexes: list[int]) -> list[str]:
    """Return a note for each gap in the indexes that follow `start`."""
    text = tr(
        "the entries between {before} and {after} are missing or uncertain, so the list can lack writes. "
        "If you have another node's DIR, add it"
    )
    ordered = sorted({start, *(it for it in indexes if it > start)})
    return [text.format(before=low, after=high) for low, high in pairwise(ordered) if high > low + 1]


def _committed(wals: Sequence[Wal]) -> dict[int, Wal]:
    """Return a WAL for each committed entry. Raise an error if two WALs don't belong to the same log."""
    sources: dict[int, Wal] = {}
    agree = len({it.cluster for it in wals if it.cluster}) <= 1
    for wal in wals:
        for index, content in wal.checksums.items():
            if wal.is_committed(index):
                agree = agree and sources.setdefault(index, wal).checksums[index] == content
    if not agree:
        raise RaftlabError(
            tr(
                "these WALs are from different clusters, or their committed entries differ. "
                "Give only one DIR at a time, and don't use `--after`. Check each write before you repeat it"
            )
        )
    return sources
