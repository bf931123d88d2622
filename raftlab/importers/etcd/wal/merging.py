"""Make one list of writes from the WALs of several nodes, with the rules of Raft."""

from __future__ import annotations

from bisect import bisect_left
from collections.abc import Sequence
from itertools import pairwise
from pathlib import Path
from typing import Final, Literal

from raftlab.core.errors import RaftlabError
from raftlab.importers.etcd.database import Database, database_in, read_database
from raftlab.importers.etcd.wal.writes import AlarmChange, Wal, Write, wal_files
from raftlab.language import tr

_WITHOUT_AFTER: Final = tr("In that case, leave out `--after`, and use only `--not-in`")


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
        wals.append(Wal(segments, checks_rights=_checks_rights(database, directory)))
        notes += (f"{directory}: {it}" if len(directories) > 1 else it for it in (*wals[-1].notes, *file_notes))
    writes, gaps = merged_writes(wals, database.last_entry - 1 if database else None, database)
    if not (after and database):
        return writes, [*notes, *gaps]
    assumed = set() if gaps else _perhaps_confirmed(writes, database, wals)  # A gap can hide a membership change.
    writes = [it._replace(is_above_commit=False, is_assumed=True) if it.entry in assumed else it for it in writes]
    return writes, [*_file_notes(after, database, wals), *notes, *gaps]


def _checks_rights(database: Database | None, directory: Path) -> bool | None:
    """Return whether this database, or else the node's own one, has authentication. Return None if neither exists."""
    try:
        return (database or read_database(database_in(directory))).checks_rights
    except OSError, RaftlabError:
        return None


def _perhaps_confirmed(writes: Sequence[Write], database: Database, wals: Sequence[Wal]) -> set[int]:
    """Return the indexes of the last writes that can be on a majority, if it is safe to repeat these writes.

    It is safe if the WALs are from a majority of the voters. Then the newest log has all committed entries, and a new
    leader could commit the rest of this log (section 5.4.1).
    """
    last = [it for it in writes if it.is_above_commit and not it.has_damaged_wal and not it.is_dropped]
    # The database can be newer than these writes. Or it can lack the last membership change.
    if any(it.entry <= database.last_entry for it in last) or _changed_nodes(database, wals):
        return set()
    # A WAL that ends before the database can be from a node that has lost its data.
    whole = [it for it in wals if not it.damaged and not it.can_lack_last_file and it.end.entry >= database.last_entry]
    nodes = _real_nodes(database, wals)

    def margin(group: list[Wal]) -> int:
        """Return the number of voters in the group, minus the number of nodes outside it."""
        # etcd 3.5 can forget to save a promotion in the database. So each other node can be a voter.
        members = {it.node for it in group}
        return len(members & database.voters) - len(nodes - members)

    if margin(whole) <= 0:  # Only a positive margin proves a majority.
        return set()
    # If half of the voters lack a write, it has never been on a majority.
    return {write.entry for write in last if margin([it for it in whole if not it.has(write)]) < 0}


def _changed_nodes(database: Database, wals: Sequence[Wal]) -> set[int]:
    """Return the nodes of the membership changes that the database can lack."""
    return {node for it in wals for index, node in it.membership_changes if index >= database.last_entry}


def _real_nodes(database: Database, wals: Sequence[Wal]) -> set[int]:
    """Return the nodes. After a restore, a database of etcd 3.4 also lists old nodes, but a complete WAL doesn't."""
    for wal in wals:
        if not wal.damaged and len(wal.checksums) == wal.end.entry >= database.last_entry:  # No entry is missing.
            return database.nodes & {node for _, node in wal.membership_changes}
    return database.nodes


def _file_notes(file: Path, database: Database, wals: Sequence[Wal]) -> list[str]:
    """Say which entries the file has. Raise an error if the file doesn't fit the WALs."""
    nodes, data = {it.node for it in wals}, _compare_data(database, wals)
    facts = {"file": file, "index": database.last_entry, "advice": _WITHOUT_AFTER}
    if data != "same" and database.nodes.isdisjoint(nodes):
        text = tr(
            "{file} and these WALs have no node in common. "
            "Check that you gave this file to `snapshot restore`. "
            "Were the nodes replaced after you saved it? Then add the DIR of a replaced node. "
            "Was the old cluster restored after you saved it? {advice}"
        )
        raise RaftlabError(text.format(**facts))
    # A restore with an old token keeps the IDs, but begins the indexes again. Only the data can show this.
    if data == "different":
        text = tr(
            "{file} ends at entry {index}, but its last change doesn't match the writes in these WALs. "
            "After you saved this file, the old cluster was perhaps restored, or started without data. {advice}"
        )
        raise RaftlabError(text.format(**facts))
    text = tr("{file} ends at entry {index}, so raftlab looks for writes from this entry on")
    notes = [text.format(**facts)]
    if data == "unknown":
        text = tr(
            "raftlab can't check whether {file} belongs to these WALs. After you saved this file, was the old cluster "
            "restored, or started without data? Then the list can lack writes. {advice}"
        )
        notes.append(text.format(**facts))
    if all(it.end.entry < database.last_entry for it in wals):
        notes.append(tr("these WALs end before entry {index}. If you have another node's DIR, add it", **facts))
    elif len(nodes) < len(_real_nodes(database, wals) | _changed_nodes(database, wals)):
        notes.append(
            tr(
                "the WAL of at least one node is missing, so the list can lack writes. "
                "If another WAL still exists, add its DIR"
            )
        )
    return notes


def _compare_data(database: Database, wals: Sequence[Wal]) -> Literal["same", "different", "unknown"]:
    """Compare the database's last change with the WALs. Only a put shows which change etcd has made.

    A database can lack the data of its last entry. So its last change is one of the last two writes.
    """
    writes, committed = merged_writes(wals, None, database)[0], _committed(wals)
    last = [it for it in writes if it.entry <= database.last_entry][-2:]
    if not last or any(it not in committed for it in range(last[0].entry, database.last_entry + 1)):
        return "unknown"  # A missing entry can be another write.
    puts = [put for it in last if (put := it.certain_put())]
    if database.newest not in puts:
        return "different" if len(puts) == 2 else "unknown"
    # If a client repeats one put all the time, this put also matches another version of the data.
    key, value = database.newest
    copies = [it for it in writes if key in it.data and value in it.data and it.certain_put() == database.newest]
    return "same" if len(copies) == 1 else "unknown"


def merged_writes(
    wals: Sequence[Wal], after: int | None = None, database: Database | None = None
) -> tuple[list[Write], list[str]]:
    """Return the writes that follow the entry `after`. Also return a note for each gap between the entries.

    A committed entry can come from any WAL. For other entries, the most up-to-date log comes first (section 5.4.1).
    """
    newest = max(wals, key=lambda it: (it.end, not it.damaged))
    last_index = newest.end.entry
    certain = dict.fromkeys(newest.checksums, newest) | _committed(wals)
    # An entry of another WAL can fill a gap. That WAL doesn't prove the commit, so the write becomes a comment.
    others = {it: wal for wal in sorted(wals, key=lambda it: it.end) for it in wal.checksums if it <= last_index}
    sources = others | certain
    writes = [it for wal in wals for it in wal.writes if it.is_dropped or sources.get(it.entry, newest) is wal]
    writes = [_checked_with_others(it, wals) if it.has_damaged_wal else it for it in writes]
    writes = _with_alarms(writes, wals, sources, database)
    if len(wals) > 1:  # A single WAL keeps its order: dropped writes are older than the entries that replace them.
        writes.sort(key=lambda it: it.entry)
    start = min(certain, default=last_index) if after is None else after
    return [it for it in writes if it.is_dropped or it.entry > (after or 0)], _gaps(start, [*certain, last_index + 1])


def _with_alarms(
    writes: list[Write], wals: Sequence[Wal], sources: dict[int, Wal], database: Database | None
) -> list[Write]:
    """Mark each write that an alarm can have refused. `sources` has the WAL for each entry of the log."""

    def counts(change: AlarmChange) -> bool:
        """Return whether the log has this change. If raftlab isn't sure, only the start of an alarm counts."""
        source = sources.get(change.entry)
        if source and source.checksums[change.entry] == change.checksum:
            return True
        return change.is_on and not (source and source.is_committed(change.entry))

    changes = [it for wal in wals for it in wal.alarm_changes if counts(it)]
    if database:  # Its alarms can have begun in a deleted WAL file, or inside a snapshot.
        changes += (AlarmChange(at, True, it) for it in database.alarms for at in (0, database.last_entry - 1))
    # If the WALs have only the end of an alarm, it has begun before them. For example, a restore keeps the alarms.
    first_changes: dict[tuple[int, int], AlarmChange] = {}
    for change in sorted(it for wal in wals for it in wal.alarm_changes):
        first_changes.setdefault(change.alarm, change)
    changes += (AlarmChange(0, True, it.alarm) for it in first_changes.values() if not it.is_on)
    changes.sort()
    alarms: dict[tuple[int, int], bool] = {}
    kinds: list[set[int]] = [set()]  # `kinds[n]` has the kinds of the alarms that are on after the first n changes.
    for change in changes:
        alarms[change.alarm] = change.is_on
        kinds.append({kind for (_, kind), is_on in alarms.items() if is_on})
    indexes = [it.entry for it in changes]
    return [it.during_alarms(kinds[bisect_left(indexes, it.entry)]) for it in writes]


def _checked_with_others(write: Write, wals: Sequence[Wal]) -> Write:
    """Trust a write of a damaged WAL if two nodes' WALs show its commit. Two nodes rarely have the same damage."""
    return write._replace(has_damaged_wal=len({it.node for it in wals if it.shows_commit(write)}) < 2)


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
