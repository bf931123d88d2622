"""Compare a list of writes with a cluster's keys, so that the list neither repeats nor overwrites anything."""

from __future__ import annotations

from bisect import bisect_left
from collections import defaultdict
from collections.abc import Iterator, Sequence
from typing import Final, Literal

from raftlab.importers.etcd.database import Keys
from raftlab.importers.etcd.wal.writes import Write
from raftlab.language import tr

State = Literal["present", "skipped", "missing", "conflict"]
"""How a write fits the cluster. With "skipped", the cluster has a later write of the key, but never had this one."""
_WARNINGS: Final[dict[State, str]] = {
    "missing": "",
    "skipped": tr("The cluster has never had this value. It has the result of a later write in this list."),
    "conflict": tr("The cluster has its own change of this key, which can be newer. This command would overwrite it."),
}


def missing_writes(writes: Sequence[Write], cluster: Keys, restored: Keys | None) -> list[Write]:
    """Return the writes that the cluster lacks, each with a warning if it can do harm.

    `restored` is the file from which the cluster was restored. With this file, we know which keys are unchanged.
    """
    names = sorted({*cluster.last, *(put[0] for it in writes if (put := it.put()))})
    changes: dict[bytes, list[tuple[int, int | None]]] = defaultdict(list)
    for place, write in enumerate(writes):
        for key, value_hash in _changes(write, names):
            changes[key].append((place, value_hash))
    had = {(key, it.value_hash) for key, it in cluster.history}
    states: dict[int, set[State]] = defaultdict(set)
    for key, own in changes.items():
        own_states = _states(key, [it for _, it in own], cluster, restored, had)
        for (place, value_hash), state in zip(own, own_states, strict=True):
            if value_hash is not None or cluster.value_hash(key) is not None:  # Otherwise it deletes a missing key.
                states[place].add(state)
    found = []
    for place, write in enumerate(writes):
        if not (write.put() or write.deleted_range()):
            found.append(write)  # raftlab can't tell what a transaction has changed.
        elif not states[place] <= {"present"}:
            state = states[place].pop() if len(states[place]) == 1 else "conflict"
            found.append(write._replace(warning=_WARNINGS[state]))
    return found


def _changes(write: Write, names: list[bytes]) -> Iterator[tuple[bytes, int | None]]:
    """Yield each key that this write changes, with the hash of its value. After a deletion, the hash is None."""
    if put := write.put():
        yield put[0], hash(put[1])
    elif deleted := write.deleted_range():
        first, end = deleted
        stop = len(names) if end == b"\0" else bisect_left(names, end or first + b"\0")
        yield from ((it, None) for it in names[bisect_left(names, first) : stop])


def _states(
    key: bytes, values: list[int | None], cluster: Keys, restored: Keys | None, had: set[tuple[bytes, int | None]]
) -> list[State]:
    """Return the state of each write of one key. `values` has the results of these writes, in their order."""
    current = cluster.value_hash(key)
    done = max((count for count, it in enumerate(values, 1) if it == current), default=0)
    if restored:
        is_safe = cluster.last.get(key) == restored.last.get(key)
    else:
        has_moved_on = any((key, it) in had for it in values[done:])
        is_safe = not has_moved_on and (done > 0 or key not in cluster.last)
    remembers_all = not (restored or cluster.compacted)
    earlier: list[State] = [
        "skipped" if remembers_all and it not in (None, current) and (key, it) not in had else "present"
        for it in values[:done]
    ]
    rest: State = "missing" if is_safe else "conflict"
    return earlier + [rest] * (len(values) - done)
