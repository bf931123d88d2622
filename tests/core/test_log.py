"""A log: what it holds after appends, truncations, snapshots, and where a source shows only a part."""

from __future__ import annotations

from random import Random

import pytest

from raftlab.core.log import UNKNOWN, Entry, Log


def log(*indices: int, term: int = 1) -> Log:
    return Log([Entry(index, term) for index in indices])


def indices(entries: Log | tuple[Entry, ...]) -> list[int]:
    return [entry.index for entry in entries]


@pytest.mark.parametrize(
    ("first", "last", "found"),
    [(1, 5, [2, 5]), (2, 4, [2]), (2, 5, [2, 5]), (3, 4, []), (5, 9, [5]), (6, 9, []), (5, 2, [])],
)
def test_a_range_of_a_log_with_holes_includes_both_ends(first: int, last: int, found: list[int]) -> None:
    assert indices(log(2, 5).between(first, last)) == found


@pytest.mark.parametrize(("end", "left"), [(5, [1, 2, 3]), (3, [1, 2, 3]), (2, [1, 2]), (0, [])])
def test_entries_past_the_end_that_a_source_tells_are_gone(end: int, left: list[int]) -> None:
    it = log(1, 2, 3)

    it.observe_end(end, 7)

    assert (indices(it), it.last_index, it.last_term) == (left, end, 7)


def test_a_source_that_tells_no_end_changes_nothing() -> None:
    it = log(1, 2)

    it.observe_end(UNKNOWN, UNKNOWN)

    assert it == log(1, 2)


def test_the_term_before_the_first_entry_belongs_to_a_log() -> None:
    """A leader sends that term, so two logs that differ in it don't behave alike."""
    entry = Entry(5, 3)

    assert Log([entry], 4, 1) != Log([entry], 4, 2)


def test_a_copy_keeps_its_entries_when_another_goes_on_differently() -> None:
    it = log(1, 2, 3)
    copy = it.copy()

    it.truncate(2)
    it.append(Entry(2, 9))

    assert [entry.term for entry in it] == [1, 9]
    assert copy == log(1, 2, 3)


@pytest.mark.parametrize(("count", "found"), [(0, []), (2, [2, 3]), (3, [1, 2, 3]), (5, [1, 2, 3])])
def test_the_last_entries_are_at_most_all(count: int, found: list[int]) -> None:
    assert indices(log(1, 2, 3).tail(count)) == found


@pytest.mark.parametrize(("index", "last"), [(5, (4, UNKNOWN)), (3, (2, 1)), (1, (0, 0))])
def test_after_a_truncation_the_last_term_is_known_only_if_the_entry_is(index: int, last: tuple[int, int]) -> None:
    it = log(2, 5)

    it.truncate(index)

    assert (it.last_index, it.last_term) == last


@pytest.mark.parametrize(
    ("index", "term", "left", "last"),
    [(2, 1, [3], (3, 1)), (3, 1, [], (3, 1)), (7, 4, [], (7, 4)), (2, 9, [], (2, 9))],
)
def test_7_a_snapshot_leaves_the_entries_behind_it_if_the_logs_match(
    index: int, term: int, left: list[int], last: tuple[int, int]
) -> None:
    it = log(1, 2, 3)

    it.compact(index, term)

    assert (indices(it), it.last_index, it.last_term) == (left, *last)


class SlowLog:
    """A log as one would write it first: a list of its own, and no short cut."""

    def __init__(self) -> None:
        self.entries: list[Entry] = []
        self.snapshot = (0, 0)

    def copy(self) -> SlowLog:
        twin = SlowLog()
        twin.entries, twin.snapshot = self.entries[:], self.snapshot
        return twin

    def end(self) -> tuple[int, int]:
        return (self.entries[-1].index, self.entries[-1].term) if self.entries else self.snapshot

    def truncate(self, index: int) -> None:
        self.entries = [entry for entry in self.entries if entry.index < index]

    def compact(self, index: int, term: int) -> None:
        fits = any((entry.index, entry.term) == (index, term) for entry in self.entries)
        self.entries = [entry for entry in self.entries if entry.index > index and fits]
        self.snapshot = (index, term)


def same(log: Log, slow: SlowLog) -> None:
    """Ask a log everything, and compare the answers."""
    held = {entry.index: entry for entry in slow.entries}
    first, (last, last_term) = slow.snapshot[0], slow.end()
    assert ([*log], len(log)) == (slow.entries, len(slow.entries))
    assert (log.snapshot_index, log.snapshot_term, log.last_index, log.last_term) == (*slow.snapshot, last, last_term)
    terms = {first: slow.snapshot[1], **{index: entry.term for index, entry in held.items()}}
    for index in range(last + 3):
        assert log.entry(index) == held.get(index)
        assert log.term_at(index) == terms.get(index)
        assert log.tail(index) == tuple(slow.entries[len(slow.entries) - min(index, len(slow.entries)) :])
        for stop in range(index - 1, last + 3):
            assert log.between(index, stop) == tuple(entry for entry in slow.entries if index <= entry.index <= stop)


@pytest.mark.parametrize("seed", range(25))
def test_logs_that_share_their_entries_answer_as_logs_that_dont(seed: int) -> None:
    chance = Random(seed)
    logs = [(Log(), SlowLog())]
    for _ in range(25):
        log, slow = chance.choice(logs)
        last = slow.end()[0]
        action = chance.choice(["append", "append", "extend", "truncate", "compact", "copy"])
        new = tuple(Entry(last + at, chance.randrange(1, 3)) for at in range(1, 4))
        if action == "append":
            log.append(new[0])
            slow.entries.append(new[0])
        elif action == "extend":
            log.extend(new)
            slow.entries.extend(new)
        elif action == "copy":
            logs.append((log.copy(), slow.copy()))
        elif slow.entries:
            index = chance.randrange(slow.entries[0].index, last + 1)
            if action == "truncate":
                log.truncate(index)
                slow.truncate(index)
            else:
                term = chance.choice([entry.term for entry in slow.entries if entry.index == index] + [3])
                log.compact(index, term)
                slow.compact(index, term)
        same(log, slow)

    for log, slow in logs:
        same(log, slow)
        for other, other_slow in logs:
            equal = (slow.entries, slow.snapshot) == (other_slow.entries, other_slow.snapshot)
            assert (log == other) is equal


def test_7_entries_stay_behind_a_snapshot_whose_last_entry_the_source_has_not_shown() -> None:
    it = log(2, 5)

    it.compact(3, 9)

    assert (indices(it), it.last_index, it.snapshot_term) == ([5], 5, 9)


def test_logs_that_end_differently_differ() -> None:
    ends = []
    for end in ((3, 1), (4, 1), (4, 2)):
        ends.append(log(1, 2))
        ends[-1].observe_end(*end)

    assert [[one == other for other in ends] for one in ends] == [[at == to for to in range(3)] for at in range(3)]


@pytest.mark.parametrize(
    ("own", "snapshot_term", "needs_it"),
    [
        (log(1, 2), 1, True),
        (log(1, 2, 3), 1, False),
        (log(1, 2, 3, 4), 2, True),
        (log(1, 2, 3, 4), 0, False),
        (log(1, 2, 4), 2, False),
        (Log(snapshot_index=3), 2, False),
    ],
    ids=["too short", "same entry", "other entry", "unknown term", "unknown entry", "own snapshot"],
)
def test_a_log_needs_a_snapshot_only_if_it_surely_lacks_its_entry(own: Log, snapshot_term: int, needs_it: bool) -> None:
    assert own.needs_snapshot_of(Log(snapshot_index=3, snapshot_term=snapshot_term)) == needs_it
