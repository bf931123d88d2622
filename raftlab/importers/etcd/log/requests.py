"""Shorten the request that etcd prints in a line about a slow request. The whole request can have thousands of keys."""

# not translated: these are the words of etcd
from __future__ import annotations

import re
from typing import Final

_KEY: Final = r'key:("(?:[^"\\]++|\\.)++")'
_PARTS: Final = (
    (re.compile(_KEY + r" value_size:(\d{6,10})\b"), "{0}, value_size: {1}"),
    (re.compile(r'key:"\\(?:000|x00)" range_end:"\\(?:000|x00)"'), "all keys"),
    (re.compile(_KEY + r' range_end:"[^"]'), "range from {0}"),
    (re.compile(_KEY), "{0}"),
)
"""We keep one key. A value of at least 100 kB matters most, and then a range of keys."""
_KIND: Final = re.compile(
    r"(?:header:<[^>]*> )?"
    r"(?:(?P<txn>txn:|compare:|success:|failure:)|(?P<put>put:)|(?P<del>delete_?range:)|(?P<get>key:))"
)
"""The groups have the names of etcdctl's commands."""


def with_request(note: str, request: str) -> str:
    """Add a field such as `put: "x"` to the fields in the note's brackets, if the request reads or writes a key."""
    if kind := _KIND.match(request):
        for pattern, text in _PARTS:
            if found := pattern.search(request):
                return f"{note.removesuffix(')')}, {kind.lastgroup}: {text.format(*found.groups())})"
    return note
