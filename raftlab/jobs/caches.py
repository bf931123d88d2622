"""Hash tables that look up thousands of keys at once, with NumPy.

They keep what we have read from a model. Only the main process runs rules, and a worker has copies of its caches.
If a worker's copy lacks a key, the worker skips the states that need this key.
"""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

import numpy as np

from raftlab.explore.fields import BITS
from raftlab.jobs.states import MIX

if TYPE_CHECKING:
    from collections.abc import Callable

    from raftlab.jobs.states import Integers

    ForCache = tuple[int, Integers]
    """The index of a cache, and rows for this cache."""

_NO_KEY: Final = -1
_ROWS_FOR_A_KEY: Final = 8
"""A table has at least this many rows for each key. In an almost empty table, most keys are in their first row."""


class Caches:
    """All caches of one process.

    `news` has all rows that the rules have added. Another process can add the same rows with `store`.
    `is_skipped` marks the states of the current batch for which a cache lacked a key.
    """

    def __init__(self, *, runs_rules: bool) -> None:
        self.runs_rules = runs_rules
        self.all: list[Cache] = []
        self.news: list[ForCache] = []
        self.is_skipped = np.zeros(0, bool)

    def store(self, news: list[ForCache]) -> None:
        """Add the news of the main process."""
        for index in {index for index, _ in news}:
            self.all[index].store(np.vstack([rows for it, rows in news if it == index]))


class Cache:
    """A cache for a function of an object and an integer. The function returns a tuple of integers.

    A call takes an array of object numbers and an array of integers. It returns one array for each item of the tuple.
    The cache is a hash table. Each row has a key and its results. If a key's row is in use, the key tries the next row.
    """

    def __init__(self, caches: Caches, results: int, function: Callable[[int], tuple[int, ...]]) -> None:
        self._caches, self._index, self._function = caches, len(caches.all), function
        caches.all.append(self)
        self._rows = np.full((1, 1 + results), _NO_KEY)
        self._count = 0
        self.store(np.zeros((1, 1 + results), np.int64))  # So (None, 0) always gives zeros.

    def __call__(self, objects: Integers, values: Integers | int, origins: Integers | None) -> Integers:
        """Return the results. `origins` says which state of the batch needs each key. None means all states."""
        keys = (objects << BITS) | values
        rows = self._rows.take(self._slots(keys), axis=0)
        others = np.flatnonzero(rows[:, 0] != keys)
        if len(others):
            rows[others] = found = self._rows.take(self._find(keys[others]), axis=0)
            others = others[found[:, 0] == _NO_KEY]
        if len(others) and self._caches.runs_rules:
            rows[others] = self._read(keys[others])
        elif len(others):
            rows[others] = 0
            self._caches.is_skipped[... if origins is None else origins[others]] = True
        return rows.T[1:]

    def _read(self, keys: Integers) -> Integers:
        """Read the rows of unknown keys from the model, store them, and return them."""
        distinct = _distinct(keys)
        new = np.array([(key, *self._function(key)) for key in distinct.tolist()])
        self.store(new)
        self._caches.news.append((self._index, new))
        return new.take(distinct.searchsorted(keys), axis=0)

    def _slots(self, keys: Integers) -> Integers:
        """Return the first row to try for each key. The number of rows is a power of 2."""
        size = len(self._rows)
        mixed = (keys ^ (keys >> 15)) * MIX  # The highest of the 64 bits are mixed best, so we use them.
        slot_bits = size.bit_length() - 1
        return (mixed >> (64 - slot_bits)) & (size - 1)

    def _find(self, keys: Integers) -> Integers:
        """Return the row of each key. For an unknown key, return the free row in which the key belongs."""
        slots, left = self._slots(keys), np.arange(len(keys))
        while len(left):
            stored = self._rows[slots[left], 0]
            left = left[(stored != keys[left]) & (stored != _NO_KEY)]
            slots[left] = (slots[left] + 1) & (len(self._rows) - 1)
        return slots

    def store(self, new: Integers) -> None:
        """Add rows with new keys."""
        self._count += len(new)
        if _ROWS_FOR_A_KEY * self._count > len(self._rows):
            new = np.vstack([self._rows.compress(self._rows[:, 0] != _NO_KEY, axis=0), new])
            self._rows = np.full((_ROWS_FOR_A_KEY << self._count.bit_length(), new.shape[1]), _NO_KEY)
        while len(new):
            slots = self._find(new[:, 0])
            self._rows[slots] = new  # If several rows want a slot, the last row wins.
            new = new[self._rows[slots, 0] != new[:, 0]]


def _distinct(keys: Integers) -> Integers:
    """Return each key once, in rising order. `np.unique` does the same, but is slower."""
    keys = np.sort(keys)
    return np.compress(keys != np.append(keys[1:], _NO_KEY), keys)
