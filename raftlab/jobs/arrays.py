"""Read a model's tables for thousands of states at once, with NumPy.

An array can't store a table or a list. So each such object gets a number, and the array stores this number.
The number of None is 0. `jobs.caches` keeps what we have read from the model.
"""

from __future__ import annotations

from typing import TYPE_CHECKING, Any, NamedTuple

import numpy as np

from raftlab.explore.fields import BITS, FIELD
from raftlab.jobs.caches import Cache, Caches

if TYPE_CHECKING:
    from collections.abc import Callable, Iterable, Sized

    from raftlab.jobs.states import Integers


class Steps(NamedTuple):
    """All successors of a batch (`rows`), sorted by the index of their parent in the batch (`origins`).

    `counts` says how many steps each node of each parent has. If it is None, each successor is one step.
    """

    origins: Integers
    rows: Integers
    counts: Integers | None = None

    def of_parents(self, begin: int, end: int) -> Steps:
        """Return the steps that the smaller batch `batch[begin:end]` would give."""
        part = slice(*self.origins.searchsorted([begin, end]))
        counts = None if self.counts is None else self.counts[begin:end]
        return Steps(self.origins[part] - begin, self.rows[part], counts)


class Arrays:
    """Takes the steps of a model for whole arrays. Each kind of model has a subclass."""

    def __init__(self, caches: Caches) -> None:
        self._caches = caches
        self._objects: list[Any] = [None]
        self._numbers = {id(None): 0}

    def expand(self, batch: Integers) -> Steps | None:
        """Return the successors of a batch, or None if a successor breaks a guarantee."""
        raise NotImplementedError

    def _cache(self, read: Callable[[Any, int], tuple[int, ...]], columns: int = 1) -> Cache:
        """Return a cache for `read`, which takes an object and an integer. `columns` counts the integers it returns."""
        objects = self._objects
        return Cache(self._caches, columns, lambda key: read(objects[key >> BITS], key & FIELD))

    def _number(self, it: object) -> int:
        """Return the number of an object. An unknown object gets the next free number."""
        number = self._numbers.setdefault(id(it), len(self._objects))
        if number == len(self._objects):
            self._objects.append(it)
        return number

    def _always(self, it: object) -> Integers:
        """Return an object's number as an array. Call this only in `__init__`, so all processes get the same number."""
        return np.array([self._number(it)])

    def _listed(self, items: Sized) -> tuple[int, int]:
        """Return the number and the size of a list, for `each_item`."""
        return self._number(items), len(items)


def in_its_field(difference: int) -> int:
    """Return by how much a difference changes the only field that it changes. For `-3 << 2 * BITS`, return -3."""
    field = max(0, difference.bit_length() - 1) // BITS
    return difference >> (field * BITS)


def each_item(read: Cache, listed: Iterable[Integers], origins: Integers) -> tuple[Integers, Integers, Integers]:
    """Read all items of many lists. `listed` has the lists' numbers and their sizes.

    Return the index of each item's list, this list's value in `origins`, and the results of `read`.
    For two lists with the sizes 2 and 1, the indices are [0, 0, 1], and `read` gets the places [0, 1, 0].
    """
    lists, sizes = listed
    owners = np.arange(len(sizes)).repeat(sizes)
    places, origins = np.arange(len(owners)) - (sizes.cumsum() - sizes)[owners], origins[owners]
    return owners, origins, read(lists[owners], places, origins)
