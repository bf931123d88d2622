"""How the checker reports a broken invariant."""

from __future__ import annotations

from collections.abc import Callable

from msgspec import Struct


class Broken(Struct, frozen=True):
    """A violation: the event at `position` has broken the invariant, and `text` says how."""

    invariant: str
    position: int
    text: str


Report = Callable[[str, str], None]
"""A function that reports a broken invariant. It takes the name of the invariant and a sentence with the reason."""
