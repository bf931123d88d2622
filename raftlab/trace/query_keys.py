"""Find the index keys that a query needs, so that a search can skip events that can't match.

For `kind == "BecameLeader"`, the search reads only the events of this kind. If this module doesn't understand a part of
a query, the search reads more events. But the search never misses a match.
"""

from __future__ import annotations

import ast
from collections.abc import Callable
from itertools import product
from math import prod

from raftlab.trace.postings import Alternatives

_MOST = 16
"""An `or` gives at most this many groups of keys. Above this limit, each branch keeps only its first group."""


def required_keys(tree: ast.expr) -> list[Alternatives]:
    """Return groups of index keys. A match needs one key from each group. Return [] if the query needs no key.

    The keys come from tests such as `kind == "..."`, `node == "..."`, `message == "..."`, `3 in event_terms`,
    `event.term == 3` and `kind in (...)`. `and` and `or` can join these tests.
    """
    if isinstance(tree, ast.BoolOp):
        parts = [required_keys(part) for part in tree.values]
        if isinstance(tree.op, ast.And):
            return [alternatives for part in parts for alternatives in part]
        return _either(parts)
    if not isinstance(tree, ast.Compare) or len(tree.ops) != 1:
        return []
    left, operator, right = tree.left, tree.ops[0], tree.comparators[0]
    if isinstance(operator, ast.Eq):
        keys = _keys([right], _key_of(left)) or _keys([left], _key_of(right))
        return [keys] if keys else []
    if isinstance(operator, ast.In):
        if isinstance(right, ast.Name) and right.id == "event_terms":
            keys = _keys([left], _term_key)
        elif isinstance(right, ast.Tuple | ast.List):
            keys = _keys(right.elts, _key_of(left))
        else:
            keys = ()
        return [keys] if keys else []
    return []


def _either(parts: list[list[Alternatives]]) -> list[Alternatives]:
    """Combine the required keys of the branches of an `or`: (A and B) or C gives (A or C) and (B or C)."""
    count = prod(map(len, parts))  # If one branch needs no key, the count is 0, and the whole `or` needs no key.
    chosen = product(*parts) if count <= _MOST else [tuple(part[0] for part in parts)]
    return [tuple(dict.fromkeys(key for alternatives in each for key in alternatives)) for each in chosen]


def _keys(values: list[ast.expr], key_of: Callable[[object], str | None] | None) -> Alternatives:
    """Return the index key for each value. Return () unless all values are constants that have a key."""
    if key_of is None:
        return ()
    keys = [key_of(value.value) if isinstance(value, ast.Constant) else None for value in values]
    return tuple(key for key in keys if key is not None) if None not in keys else ()


def _key_of(what: ast.expr) -> Callable[[object], str | None] | None:
    """Return a function that turns a value into an index key. For `node`, the value "n1" gives "node:n1".

    Return None if the index has no lists for `what`.
    """
    if isinstance(what, ast.Name):
        return {"kind": _kind_key, "node": _node_key, "message": _message_key}.get(what.id)
    return _term_key if ast.unparse(what) == "event.term" else None


def _kind_key(value: object) -> str | None:
    return value if isinstance(value, str) else None


def _node_key(value: object) -> str | None:
    return f"node:{value}" if value is None or isinstance(value, str) else None


def _message_key(value: object) -> str | None:
    return f"message:{value}" if isinstance(value, str) else None  # The index has no key for events without a message.


def _term_key(value: object) -> str | None:
    return f"term:{value}" if type(value) is int else None  # True equals 1, but "term:True" isn't a key.
