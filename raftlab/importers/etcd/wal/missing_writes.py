"""Compare a list of writes with a cluster's keys, so that the list neither repeats nor overwrites anything."""

from __future__ import annotations

from bisect import bisect_left
from collections import defaultdict
from collections.abc import Iterator, Sequence
from typing import Final, Literal

from raftlab.importers.etcd.database import Keys
from raftlab.importers.etcd.wal.writes import Write
from raftlab.language import tr

Result = int | None
"""A write leaves a value with this hash. After a deletion, the result is None."""
State = Literal["missing", "present", "skipped", "outdated", "conflict", "unsure"]
"""How a write fits the cluster. Only a missing write runs. The list leaves out a write that is present."""
_WARNINGS: Final[dict[State, str]] = {
    "missing": "",
    "skipped": tr("The cluster has a later write of this key from this WAL, but it has never had this value."),
    "unsure": tr("Perhaps a client has changed or deleted this key since then. `compact` has removed the proof."),
    "outdated": tr("The cluster once had this result, and has changed the key since then."),
    "conflict": tr(
        "The cluster has another value or a deletion for this key. raftlab can't tell which change is newer."
    ),
}


def missing_writes(writes: Sequence[Write], cluster: Keys, restored_revision: int = 0) -> list[Write]:
    """Return the writes that the cluster lacks, each with a warning if it can do harm.

    The cluster's changes up to `restored_revision` come from a file that is older than these writes.
    """
    names = sorted({*cluster.last, *(put[0] for it in writes if (put := it.put()))})
    changes: dict[bytes, list[tuple[int, Result]]] = defaultdict(list)
    for place, write in enumerate(writes):
        for key, result in _changes(write, names):
            changes[key].append((place, result))
    own: dict[bytes, list[Result]] = defaultdict(list)
    for key, version in sorted(cluster.history, key=lambda it: it[1].revision):
        if version.revision > restored_revision:
            own[key].append(version.value_hash)

    remembers_all = not (cluster.compacted or restored_revision)  # Then `own` has each value that a key has ever had.
    states: dict[int, set[State]] = defaultdict(set)  # A deletion can have a state for each key in its range.
    for key, pairs in changes.items():
        current = cluster.value_hash(key)
        key_states = _states([it for _, it in pairs], own[key], current, remembers_all=remembers_all)
        is_untouched = key in cluster.last and not own[key]
        if cluster.compacted > restored_revision and not is_untouched:
            key_states = ["unsure" if it == "missing" else it for it in key_states]
        for (place, result), state in zip(pairs, key_states, strict=True):
            deletes_nothing = result is None and current is None and state != "missing"
            if not deletes_nothing:
                states[place].add(state)

    found = []
    for place, write in enumerate(writes):
        is_known = write.put() or write.deleted_range()  # raftlab can't tell what a transaction has changed.
        state = _combined(states[place]) if is_known else "missing"
        if state != "present":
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


def _states(listed: list[Result], own: list[Result], current: Result, *, remembers_all: bool) -> list[State]:
    """Return a state for each `listed` write of one key. `own` has the cluster's own changes of this key.

    A write can run only if these own changes are exactly the writes before it. Then it overwrites nothing else.
    """
    had = {None, *own}
    if listed[-1] == current and (own or current is None or {*listed} == {current}):
        return ["skipped" if own and remembers_all and it not in had else "present" for it in listed]
    ends = range(len(listed), len(own) - 1, -1) if own else [0]
    done = next((it for it in ends if listed[it - len(own) : it] == own), None)
    if done is not None:
        return ["present" if place < done else "missing" for place in range(len(listed))]
    earlier: list[State] = ["present" if it in had else "conflict" for it in listed[:-1]]
    return [*earlier, "outdated" if listed[-1] in own else "conflict"]


def _combined(states: set[State]) -> State:
    """Return the state of a write from the states of its keys. If these differ, the user must decide."""
    return "conflict" if len(states) > 1 else next(iter(states), "present")
