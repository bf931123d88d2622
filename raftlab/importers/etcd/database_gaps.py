"""Compare etcd databases key by key, to find the file for a restore, and the keys that it lacks.

A revision alone proves nothing. A database that etcd has rebuilt from its WAL lacks the keys of an earlier restore,
and two clusters count their revisions separately.
"""

from __future__ import annotations

from pathlib import Path
from typing import NamedTuple

from raftlab.importers.etcd.database import Keys, Version


class Gap(NamedTuple):
    """The database `file` lacks the current values of `keys` in the database `other`. The oldest key comes first.

    With `can_be_deleted`, clients can have deleted these keys later: `compact` removes each sign of that.
    """

    file: Path
    other: Path
    keys: list[bytes]
    can_be_deleted: bool


def unknown_values(own: Keys, theirs: Keys) -> dict[bytes, Version]:
    """Return the current values in `theirs` that `own` neither has nor remembers, the oldest one first."""
    found = {}
    for key, version in sorted(theirs.current.items(), key=lambda it: it[1].revision):
        mine = own.current.get(key)
        if (key, version) not in own.history and not (mine and mine.value_hash == version.value_hash):
            found[key] = version
    return found


def gaps_of(file: Path, databases: dict[Path, Keys]) -> list[Gap]:
    """Return what this file lacks, compared with each other database."""
    own, found = databases[file], list[Gap]()
    for other, theirs in databases.items():
        forgets_changes = own.compacted > theirs.revision
        lost, deleted = [], []
        for key in unknown_values(own, theirs):
            mine = own.current.get(key)
            if forgets_changes and not mine:
                deleted.append(key)
            elif not (forgets_changes and mine and mine.revision > theirs.revision):
                lost.append(key)  # Otherwise, a client has changed the key, and `compact` has removed the old value.
        found += (it for it in (Gap(file, other, lost, False), Gap(file, other, deleted, True)) if it.keys)
    return found


def newest(databases: dict[Path, Keys]) -> Path | None:
    """Return the file with the highest revision among those that lack nothing for sure. Return None if each does."""
    complete = [it for it in databases if all(gap.can_be_deleted for gap in gaps_of(it, databases))]
    return max(complete, key=lambda it: databases[it].revision, default=None)
