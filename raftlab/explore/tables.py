"""These small caches make a search fast, and save memory."""

from __future__ import annotations

from collections.abc import Callable
from functools import partial

type Table[Value] = Callable[[int], Value]


class Memo[Key, Value](dict[Key, Value]):
    """A cache for a function. `memo[key]` calls the function only the first time."""

    __slots__ = ("_function",)

    def __init__(self, function: Callable[[Key], Value]) -> None:
        self._function = function

    def __missing__(self, key: Key) -> Value:
        value = self[key] = self._function(key)
        return value


def cached[Value](function: Table[Value]) -> Table[Value]:
    """Return a cached version of a function. A call takes half the time of `memo[key]` or of `functools.cache`."""
    return Memo(function).__getitem__


def table_per_key[Key, Value](function: Callable[[Key, int], Value]) -> Memo[Key, Table[Value]]:
    """Return a cache for a function with two arguments. `tables[key](number)` gives `function(key, number)`."""
    return Memo(lambda key: cached(partial(function, key)))


class Originals[Key](dict[Key, Key]):
    """Saves memory by keeping one copy of equal values.

    `originals[value]` returns the first equal value that it saw.
    """

    __slots__ = ()

    def __missing__(self, key: Key) -> Key:
        self[key] = key
        return key


class Numbers[Key](dict[Key, int]):
    """Gives each new key the next number, from 0.

    `numbers[key]` is the number, and `numbers.key[number]` is the key.
    """

    __slots__ = ("key",)

    def __init__(self) -> None:
        self.key: list[Key] = []

    def __missing__(self, key: Key) -> int:
        number = self[key] = len(self.key)
        self.key.append(key)
        return number
