"""The findings of the checker."""

from __future__ import annotations

from collections.abc import Callable

from msgspec import Struct


class Broken(Struct, frozen=True):
    """A property that the event at `position` has broken."""

    invariant: str
    position: int
    text: str


Report = Callable[[str, str], None]
"""A function that reports a broken invariant. It takes the name of the invariant and a sentence with the reason."""
