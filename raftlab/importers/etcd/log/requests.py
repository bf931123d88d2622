"""Shorten the request that etcd prints in a line about a slow request. The whole request can have thousands of keys."""

# not translated: these are the words of etcd
from __future__ import annotations

import re
from typing import Final

_KEY: Final = r'key:("(?:[^"\\]++|\\.)++")'
_LARGE_VALUE: Final = re.compile(_KEY + r" value_size:(\d{6,10})\b")
_RANGE_WITH_ONE_RESULT: Final = re.compile(r"request_range:<" + _KEY + r' range_end:"(?:[^"\\]++|\\.)++" limit:1\b')
"""etcd's locks and elections put such a range into their transactions. It is usually cheap, so we ignore it."""
_PARTS: Final = (
    (re.compile(r'key:"\\(?:000|x00)" range_end:"\\(?:000|x00)"'), "all keys"),
    (re.compile(_KEY + r' range_end:"[^"]'), "range from {0}"),
    (re.compile(_KEY), "{0}"),
)
"""We keep one key. The largest value of at least 100 kB matters most, and then a range of keys."""
_KIND: Final = re.compile(
    r"(?:header:<[^>]*> )?"
    r"(?:(?P<txn>txn:|compare:|success:|failure:)|(?P<put>put:)|(?P<del>delete_?range:)|(?P<get>key:))"
)
"""The groups have the names of etcdctl's commands."""


def with_request(note: str, request: str) -> str:
    """Add a field such as `put: "x"` to the fields in the note's brackets, if the request reads or writes a key."""
    if (kind := _KIND.match(request)) and (part := _main_part(request)):
        return f"{note.removesuffix(')')}, {kind.lastgroup}: {part})"
    return note


def _main_part(request: str) -> str:
    if largest := max(_LARGE_VALUE.finditer(request), key=lambda it: int(it[2]), default=None):
        return f"{largest[1]}, value_size: {largest[2]}"
    request = _RANGE_WITH_ONE_RESULT.sub("", request)
    return next((text.format(*found.groups()) for pattern, text in _PARTS if (found := pattern.search(request))), "")
