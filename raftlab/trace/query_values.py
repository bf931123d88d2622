"""Check the constants in a query. Without this check, `n1.role == "Leader"` would always be false, with no warning."""

from __future__ import annotations

import ast
from collections.abc import Iterator
from difflib import get_close_matches
from itertools import pairwise
from typing import Final, NamedTuple

from raftlab.core.errors import QueryError
from raftlab.core.events import KINDS
from raftlab.core.messages import Message
from raftlab.core.model import Role, Status
from raftlab.language import sentences, tr

_WORDS: Final = {
    "role": [it.value for it in Role],
    "status": [it.value for it in Status],
    "progress": ["probe", "replicate", "snapshot"],
}
_CLASSES: Final = {
    "kind": (KINDS, tr("there is no kind of event {value!r}.")),
    "message": (Message.__subclasses__(), tr("there is no kind of message {value!r}.")),
}
"""The value of these fields is the name of a class. Each field has its classes, and the error for another name."""
_NEED_A_CALL: Final = frozenset({"log_has", "log_term", "match_index", "next_index", "progress"})
_TEXTS: Final = frozenset({"value", "entry"})
_NUMBERS: Final = frozenset({
    "term", "commit", "quorum", "applied", "last_index", "last_term", "snapshot_index", "disk_index", "config_index",
    "keys", "revision", "reads", "log_term", "match_index", "next_index", "seconds",
})  # fmt: skip
_FLAGS: Final = frozenset({"up", "leads", "cut", "logs_equal"})
_NODES: Final = frozenset({"node", "leader", "vote", "name", "transfer_to"})
_NODE_LISTS: Final = frozenset({"nodes", "leaders", "config", "outgoing", "learners"})
_NAMES: Final = frozenset(
    {"term", "commit", "quorum", "leader", "leaders", "nodes", "node", "seconds", "cut", "logs_equal", *_CLASSES}
)
"""A query can use these names alone, without a prefix such as `n1.`."""


class _Comparison(NamedTuple):
    """For `n1.term == 3`, the field is "term", the part is "n1.term", and the value is 3."""

    field: str
    part: str
    value: object
    must_equal: bool  # This is True for `==` and `in`.


def check_values(tree: ast.AST) -> None:
    """Raise QueryError for some common mistakes, such as a misspelled role. Other impossible conditions pass."""
    called = {it.func for it in ast.walk(tree) if isinstance(it, ast.Call)}
    for found in ast.walk(tree):
        match found:
            case ast.Attribute() if found not in called and _field(found) in _NEED_A_CALL:
                raise QueryError(tr("`{part}` is a function. Add a value in brackets", part=ast.unparse(found)))
            case ast.Call(args=[ast.Name(name)]) if name in _loop_variables(tree):
                pass
            case ast.Call(ast.Name(name), [one]) if name != "abs" and _field(one) in _NUMBERS | _FLAGS:
                text = tr("`{name}` needs a list, but `{part}` is a single value")
                raise QueryError(text.format(name=name, part=ast.unparse(one)))
    for field, part, value, must_equal in _comparisons(tree):
        if field in _WORDS and (must_equal or isinstance(value, str)) and value not in _WORDS[field]:
            words = ", ".join(f'"{it}"' for it in _WORDS[field])
            problem = tr(
                "`{part}` is never {value!r}. Use one of these values: {words}", part=part, value=value, words=words
            )
        elif field in _CLASSES and isinstance(value, str) and (unknown := _unknown_class(field, value)):
            problem = unknown
        elif field in _TEXTS and not isinstance(value, str):
            problem = tr(
                '`{part}` is a text, not a number. Write "{value}", including the quotes', part=part, value=value
            )
        elif field in _NUMBERS and isinstance(value, str):
            problem = tr("`{part}` is a number. Compare it with a number without quotes", part=part)
        elif field in _FLAGS and isinstance(value, str):
            problem = tr("`{part}` is not a text. Compare it with True or False, without quotes", part=part)
        elif field in _NODES and must_equal and not isinstance(value, str):
            problem = tr('`{part}` is a node, not a number. Compare it with a name, such as "n1"', part=part)
        else:
            continue
        raise QueryError(problem)


def _unknown_class(field: str, name: str) -> str:
    """Return the error for an unknown kind of event or message, or "" if this kind exists."""
    classes, problem = _CLASSES[field]
    names = {it.__name__.lower(): it.__name__ for it in classes}
    if name in names.values():
        return ""
    close = get_close_matches(name.lower(), names, 1)
    return sentences(problem.format(value=name), tr("Did you mean `{name}`?", name=names[close[0]]) if close else "")


def quoted_nodes(tree: ast.AST) -> list[str]:
    """Return the texts that a query uses as names of nodes, such as "n2" in `leader == "n2"`."""
    values = [it.value for it in _comparisons(tree) if it.field in _NODES | _NODE_LISTS]
    for call in ast.walk(tree):
        if isinstance(call, ast.Call) and _field(call) in ("match_index", "next_index", "progress"):
            values += [it.value for it in call.args if isinstance(it, ast.Constant)]
    return [it for it in values if isinstance(it, str)]


def _comparisons(tree: ast.AST) -> Iterator[_Comparison]:
    """Yield each comparison of a field with a constant."""
    loop_variables = _loop_variables(tree)
    for found in [it for it in ast.walk(tree) if isinstance(it, ast.Compare)]:
        for sign, (left, right) in zip(found.ops, pairwise([found.left, *found.comparators]), strict=True):
            if isinstance(sign, ast.In | ast.NotIn) and not isinstance(right, ast.Tuple | ast.List):
                pairs = [(right, left)] if _field(right) in _NODE_LISTS else []  # `in` can also find a part of a text.
            else:
                pairs = [(left, right), (right, left)]
            for part, other in pairs:
                if not _field(part) or (isinstance(part, ast.Name) and part.id in loop_variables):
                    continue
                for it in other.elts if isinstance(other, ast.Tuple | ast.List) else [other]:
                    if (value := _constant(it)) is not None:
                        yield _Comparison(_field(part), ast.unparse(part), value, isinstance(sign, ast.Eq | ast.In))


def _loop_variables(tree: ast.AST) -> set[str]:
    return {ast.unparse(it.target) for it in ast.walk(tree) if isinstance(it, ast.comprehension)}


def _constant(part: ast.expr) -> object:
    """Return the value of a text or number constant, or else None. Python parses -1 as a sign and a constant."""
    if isinstance(part, ast.UnaryOp) and isinstance(part.op, ast.USub):
        value = _constant(part.operand)
        return -value if isinstance(value, int | float) else None
    return part.value if isinstance(part, ast.Constant) and type(part.value) in (str, int, float) else None


def _field(part: ast.expr) -> str:
    """Return the field or method that an expression reads.

    Return "" for fields of `event`, and for other expressions.
    """
    part = part.func if isinstance(part, ast.Call) else part
    if isinstance(part, ast.Name):
        return part.id if part.id in _NAMES else ""
    return part.attr if isinstance(part, ast.Attribute) and not ast.unparse(part).startswith("event.") else ""
