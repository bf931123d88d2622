"""Read what captured messages and status polls have in common. Both have one JSON object with a time in each line."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from raftlab.importers.stamps import micros

if TYPE_CHECKING:
    from collections.abc import Iterator, Sequence

    from raftlab.importers.etcd.names import Names

_LINES_TO_LOOK_AT: Final = 200
TOO_HIGH: Final = 1 << 63


def timed_lines(head: bytes) -> Iterator[bytes]:
    """Yield the first lines of a file that look like JSON objects with a time `t`."""
    return (it for it in head.splitlines()[:_LINES_TO_LOOK_AT] if it.lstrip().startswith(b"{") and b'"t":' in it)


def are_in_range(numbers: Sequence[int]) -> bool:
    """Return whether each number can be a term or an index."""
    return min(numbers) >= 0 and max(numbers) < TOO_HIGH


def time_of(stamp: float | str) -> int | None:
    """Return the microseconds since 1970 for a number of seconds or an ISO 8601 text. Return None if it is invalid."""
    try:
        at_us = micros(stamp)
        if at_us is None:
            at_us = micros(float(stamp))
    except ValueError, OverflowError:
        return None
    return at_us if at_us is not None and at_us >= 0 else None


def member_id(name: str, identifier: str, ids: dict[str, str], names: Names) -> str:
    """Return the node's id from this or an earlier line, or else its name. Record a new name in `ids` and `names`."""
    if not identifier:
        return ids.get(name, name)
    if name and name != identifier:
        ids[name] = identifier
        names.set_name(identifier, name)
    return identifier
