"""Two tables that make a search fast: one computes each answer only once, and one gives numbers to values."""

from __future__ import annotations

from collections.abc import Callable
from typing import TypeVar

Key = TypeVar("Key")
Value = TypeVar("Value")


class Memo(dict[Key, Value]):
    """The results of a function. `memo[key]` calls the function only the first time."""

    __slots__ = ("_function",)

    def __init__(self, function: Callable[[Key], Value]) -> None:
        self._function = function

    def __missing__(self, key: Key) -> Value:
        value = self[key] = self._function(key)
        return value


class Numbers(dict[Key, int]):
    """`numbers[key]` is the number of a key, from 0 in the order of first use. `numbers.key[number]` is the key."""

    __slots__ = ("key",)

    def __init__(self) -> None:
        self.key: list[Key] = []

    def __missing__(self, key: Key) -> int:
        number = self[key] = len(self.key)
        self.key.append(key)
        return number
