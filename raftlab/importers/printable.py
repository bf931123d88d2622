"""Make the texts from log files safe to show.

A damaged or malicious log can contain control characters. These could clear a terminal, change its title, or reverse
the text. So we escape them in every text that becomes part of an event.
"""

from __future__ import annotations

from functools import cache
from typing import Any, Final

from msgspec import Struct
from msgspec.structs import fields, replace

_NUMBERS: Final = (int, bool, float, int | None)


def printable(value: Any) -> Any:
    """Return the value with all unprintable characters escaped. If there are none, return the same object."""
    kind: type = type(value)
    if kind is str:
        return value if value.isprintable() else "".join(it if it.isprintable() else repr(it)[1:-1] for it in value)
    if kind is tuple:
        return value if (clean := tuple(map(printable, value))) == value else clean
    if isinstance(value, Struct):
        changed = {}
        for name in _fields(kind):
            old = getattr(value, name)
            new = printable(old)
            if new is not old:
                changed[name] = new
        return replace(value, **changed) if changed else value
    return value


@cache
def _fields(kind: type[Struct]) -> tuple[str, ...]:
    """Return the names of the fields that can contain text, according to their types."""
    return tuple(field.name for field in fields(kind) if field.type not in _NUMBERS)
