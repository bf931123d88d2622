"""Compare a list of writes with a cluster's keys, so that the list neither repeats nor overwrites anything."""

from __future__ import annotations

from bisect import bisect_left
from collections import defaultdict
from collections.abc import Iterator, Sequence
from itertools import takewhile
from typing import Final, Literal

from raftlab.importers.etcd.database import Keys
from raftlab.importers.etcd.wal.writes import Write
from raftlab.language import tr

Result = int | None
"""A write leaves a value with this hash. After a deletion, the result is None."""
State = Literal["present", "skipped", "missing", "conflict"]
"""How a write fits the cluster. With "skipped", the cluster has a later write of the key, but never had this one."""
_WARNINGS: Final[dict[State, str]] = {
    "missing": "",
    "skipped": tr("The cluster has never had this value. It has the result of a later write in this list."),
    "conflict": tr(
        "The cluster has another value or a deletion for this key. raftlab can't tell which change is newer."
    ),
}


def missing_writes(writes: Sequence[Write], cluster: Keys, restored: Keys | None) -> list[Write]:
    """Return the writes that the cluster lacks, each with a warning if it can do harm.

    `restored` is the file from which the cluster was restored. With this file, we know which keys are unchanged.
    """
    names = sorted({*cluster.last, *(put[0] for it in writes if (put := it.put()))})
    changes: dict[bytes, list[tuple[int, Result]]] = defaultdict(list)
    for place, write in enumerate(writes):
        for key, value_hash in _changes(write, names):
            changes[key].append((place, value_hash))
    had: dict[bytes, list[Result]] = defaultdict(list)
    for key, version in sorted(cluster.history, key=lambda it: it[1].revision):
        had[key].append(version.value_hash)
    states: dict[int, set[State]] = defaultdict(set)
    for key, own in changes.items():
        own_states = _states(key, [it for _, it in own], cluster, restored, had[key])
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


def _changes(write: Write, names: list[bytes]) -> Iterator[tuple[bytes, Result]]:
    """Yield each key that this write changes, with the result."""
    if put := write.put():
        yield put[0], hash(put[1])
    elif deleted := write.deleted_range():
        first, end = deleted
        stop = len(names) if end == b"\0" else bisect_left(names, end or first + b"\0")
        yield from ((it, None) for it in names[bisect_left(names, first) : stop])


def _states(key: bytes, values: list[Result], cluster: Keys, restored: Keys | None, had: list[Result]) -> list[State]:
    """Return the state of each write of one key. `values` has their results, and `had` has the cluster's results."""
    current = cluster.value_hash(key)
    done = max((count for count, it in enumerate(values, 1) if it == current), default=0)
    if restored:
        is_safe = cluster.last.get(key) == restored.last.get(key)
    else:
        remaining = iter(had)  # Each `in` continues where the last one has stopped.
        done = max(done, len([*takewhile(lambda it: it in remaining, values)]))
        is_safe = values[done - 1] == current if done else key not in cluster.last
    known = {None, *had} if not (restored or cluster.compacted) else {*values}
    earlier: list[State] = ["present" if it in known else "skipped" for it in values[:done]]
    rest: State = "missing" if is_safe else "conflict"
    return earlier + [rest] * (len(values) - done)
