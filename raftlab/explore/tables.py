"""Tables that make a search fast: they compute each answer once, keep each value once, and give numbers to values."""

from __future__ import annotations

from collections.abc import Callable
from typing import TypeVar

Key = TypeVar("Key")
Value = TypeVar("Value")
Table = Callable[[int], Value]


class Memo(dict[Key, Value]):
    """The results of a function. `memo[key]` calls the function only the first time."""

    __slots__ = ("_function",)

    def __init__(self, function: Callable[[Key], Value]) -> None:
        self._function = function

    def __missing__(self, key: Key) -> Value:
        value = self[key] = self._function(key)
        return value


def cached(function: Table[Value]) -> Table[Value]:
    """Return the function with a Memo. A call takes half the time of `memo[key]` or of `functools.cache`."""
    return Memo(function).__getitem__


class Originals(dict[Key, Key]):
    """`originals[value]` is the first equal value. Without copies, more tables fit into the processor's cache."""

    __slots__ = ()

    def __missing__(self, key: Key) -> Key:
        self[key] = key
        return key


class Numbers(dict[Key, int]):
    """`numbers[key]` is the number of a key, from 0 in the order of first use. `numbers.key[number]` is the key."""

    __slots__ = ("key",)

    def __init__(self) -> None:
        self.key: list[Key] = []

    def __missing__(self, key: Key) -> int:
        number = self[key] = len(self.key)
        self.key.append(key)
        return number
