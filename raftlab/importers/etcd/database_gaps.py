"""Compare etcd databases key by key, to find the file for a restore, and the keys that it lacks.

A revision alone proves nothing. A database that etcd has rebuilt from its WAL lacks the keys of an earlier restore,
and two clusters count their revisions separately.
"""

from __future__ import annotations

from collections.abc import Sequence
from pathlib import Path
from typing import NamedTuple

from raftlab.importers.etcd.database import Change, Keys, Version


class Gap(NamedTuple):
    """The database `file` doesn't have the last change of these `keys` in `other`. The oldest change comes first.

    Without `is_proven`, clients can have changed or deleted the keys later: `compact` removes each sign of that.
    """

    file: Path
    other: Path
    keys: list[bytes]
    is_proven: bool


def differences(own: Keys, theirs: Keys) -> dict[bytes, Version]:
    """Return the last change in `theirs` of each key that has another value in `own`. The oldest change comes first."""
    changes = sorted(theirs.last.items(), key=lambda it: it[1].revision)
    return {key: it for key, it in changes if own.value_hash(key) != it.value_hash}


def unknown_changes(own: Keys, theirs: Keys) -> dict[bytes, Version]:
    """Return the `differences` that `own` doesn't remember."""
    return {key: it for key, it in differences(own, theirs).items() if (key, it) not in own.history}


def can_hide_transactions(changes: Sequence[Change], own: Keys, theirs: Keys) -> bool:
    """Return whether `compact` in `theirs` can have removed a part of a transaction that `by_transaction` needs."""
    keys = {it.key for it in changes}
    return any(key in keys and it.revision <= theirs.compacted for key, it in theirs.history - own.history)


def by_transaction(changes: Sequence[Change], own: Keys, theirs: Keys) -> list[list[Change]]:
    """Return the changes in groups. Keys are in one group if a transaction that `own` lacks has changed them together.

    All changes of a transaction have one revision. Older changes count, too: a client can have changed one key again.
    After a `compact` in `own`, a group can be too large. That is safer than half a transaction.
    """
    unknown = theirs.history - own.history
    # Deletions alone don't prove a transaction: they can come from a range or a lease.
    with_put = {it.revision for _, it in unknown if it.value_hash is not None}
    linked = {it.key: [it.key] for it in changes}
    first_keys: dict[int, bytes] = {}
    for key, (revision, _) in unknown:
        if key in linked and revision in with_put:
            small, large = sorted((linked[key], linked[first_keys.setdefault(revision, key)]), key=len)
            if small is not large:
                large += small
                linked.update(dict.fromkeys(small, large))
    groups: dict[bytes, list[Change]] = {}
    for change in changes:
        groups.setdefault(linked[change.key][0], []).append(change)
    return [*groups.values()]


def gaps_of(file: Path, databases: dict[Path, Keys]) -> list[Gap]:
    """Return what this file lacks, compared with each other database."""
    own, found = databases[file], list[Gap]()
    for other, theirs in databases.items():
        lost, unsure = list[bytes](), list[bytes]()
        for key, change in unknown_changes(own, theirs).items():
            can_be_newer = key not in own.last or own.last[key].revision > theirs.revision
            # `compact` removes a deletion at once, but a value only after the key's next change.
            removed_from = change.revision if change.value_hash is None else theirs.revision + 1
            (unsure if can_be_newer and own.compacted >= removed_from else lost).append(key)
        found += (it for it in (Gap(file, other, lost, True), Gap(file, other, unsure, False)) if it.keys)
    return found


def newest(databases: dict[Path, Keys]) -> Path | None:
    """Return the file with the highest revision among those without a proven gap. Return None if each file has one."""
    complete = [it for it in databases if not any(gap.is_proven for gap in gaps_of(it, databases))]
    return max(complete, key=lambda it: databases[it].revision, default=None)
