"""Parse a query, and allow only a small, safe part of Python's syntax.

A query can come from a lesson or a trace. So it must not run other code, fill the memory, or take very long.
"""

from __future__ import annotations

import ast
import re
from collections.abc import Mapping
from inspect import signature

from raftlab.core.errors import QueryError
from raftlab.language import tr
from raftlab.trace.node_view import METHODS, NodeView
from raftlab.trace.scope import FUNCTIONS

# These operators can't make a huge value. `*` is left out, because "x" * 10000000000 would fill the memory.
_ALLOWED: tuple[type[ast.AST], ...] = (
    ast.Expression, ast.BoolOp, ast.And, ast.Or, ast.UnaryOp, ast.Not, ast.USub, ast.Compare, ast.Eq, ast.NotEq,
    ast.Lt, ast.LtE, ast.Gt, ast.GtE, ast.In, ast.NotIn, ast.Is, ast.IsNot, ast.BinOp, ast.Add, ast.Sub,
    ast.Constant, ast.Name, ast.Load, ast.Store, ast.Attribute, ast.Call, ast.GeneratorExp, ast.ListComp,
    ast.comprehension, ast.Tuple, ast.List, ast.IfExp,
)  # fmt: skip
_SIGNS: dict[type, str] = {
    ast.Mult: "`*`", ast.Div: "`/`", ast.FloorDiv: "`//`", ast.Mod: "`%`", ast.Pow: "`**`", ast.LShift: "`<<`",
    ast.RShift: "`>>`", ast.BitAnd: "`&`", ast.BitOr: "`|`", ast.BitXor: "`^`", ast.Invert: "`~`",
    ast.MatMult: "`@`", ast.UAdd: "`+`",
}  # fmt: skip
_MOST_WORK = 300_000
"""raftlab refuses a query that needs more estimated steps than this. Three nested loops over the nodes are allowed."""
_MOST_CHARACTERS = 1_000
"""This limit also keeps each number small enough to print. Python refuses to print more than 4,300 digits."""
_MOST_PARTS = 300
"""A query can have this many words and signs. In a browser, parsing 1,000 minus signs already ends Python."""
_MOST_LEVELS = 40
"""The checks of a query are recursive. In a browser, a few hundred levels of its syntax tree can end Python."""
_ASSUMED_SIZE = 10
_FORBIDDEN_FIELDS = ("_", "gi_", "ag_")
"""Fields that begin like this lead to Python's own objects. A generator has `gi_frame`, for example."""


def parse_query(text: str) -> ast.Expression:
    """Return the syntax tree of a query.

    Raises:
        QueryError: The text uses forbidden syntax, is too large, or can take too long.
        SyntaxError: The text is not a Python expression.
    """
    if len(text) > _MOST_CHARACTERS:
        raise QueryError(tr("this search is too long. Use at most {most} characters", most=_MOST_CHARACTERS))
    if len(re.findall(r"\w+|\S", text)) > _MOST_PARTS:
        raise too_many_parts()
    tree = ast.parse(text, mode="eval")
    if _is_too_deep(tree):
        raise too_many_parts()
    for part in ast.walk(tree):
        _check_part(part, text)
    if _work(tree, {}) > _MOST_WORK:
        raise QueryError(tr("{text!r} could take too long. Use fewer `for` loops inside other loops", text=text))
    return tree


def too_many_parts() -> QueryError:
    """Return the error for a query that is too complex for Python."""
    return QueryError(tr("this search has too many parts: make it shorter"))


def invalid_syntax(text: str, error: SyntaxError) -> QueryError:
    """Return the error for a query that is not a Python expression."""
    column = error.offset or len(text) + 1  # The offset is 0 if the query ends too early.
    problem = error.msg
    if problem == "invalid decimal literal":  # not translated
        problem = tr("write numbers without a unit, and put texts in quotes")
    elif not error.offset:
        problem = tr("something is missing at the end")
    words = tr("{text!r} is not a valid search: {problem} (column {column})", text=text, problem=problem, column=column)
    return QueryError(words)


def _is_too_deep(tree: ast.AST) -> bool:
    level = [tree]  # Measure the depth without recursion.
    for _ in range(_MOST_LEVELS):
        level = [child for it in level for child in ast.iter_child_nodes(it)]
    return bool(level)


def _check_part(part: ast.AST, text: str) -> None:
    """Raise QueryError if one part of the syntax tree is forbidden. Don't look at the parts inside it."""
    if not isinstance(part, _ALLOWED):
        name = _SIGNS.get(type(part)) or f"`{ast.get_source_segment(text, part)}`"
        raise QueryError(tr("{text!r} is not a valid search: you can't use {name} here", text=text, name=name))
    match part:
        case ast.GeneratorExp() | ast.ListComp() if not _have_new_names(part.generators):
            # If a loop variable had the name of an allowed function, a query could call anything through it.
            problem = tr(
                "{text!r} is not a valid search: after `for`, write one new name for the loop variable, as in "
                "`for n in nodes`",
                text=text,
            )
        case ast.Attribute() if part.attr.startswith(_FORBIDDEN_FIELDS):
            problem = tr("{text!r} is not a valid search: you can't use {name!r} here", text=text, name=part.attr)
        case ast.Name() if part.id.startswith("_"):
            problem = tr("{text!r} is not a valid search: you can't use {name!r} here", text=text, name=part.id)
        case ast.Compare() if _misuses_is(part):
            problem = tr(
                "{text!r} is not a valid search: `is` works only with None, True and False. Use == or !=", text=text
            )
        case ast.Call():
            _check_function(part, text)
            if not part.keywords:  # A named argument is a forbidden part, and gets its own error.
                _check_arguments(part, text)
            return
        case _:
            return
    raise QueryError(problem)


def _misuses_is(comparison: ast.Compare) -> bool:
    """Return whether `is` compares with a value other than None, True or False, as in `leader is n1`."""
    return any(
        isinstance(sign, ast.Is | ast.IsNot) and ast.unparse(value) not in ("None", "True", "False")
        for sign, value in zip(comparison.ops, comparison.comparators, strict=True)
    )


def _check_function(call: ast.Call, text: str) -> None:
    """Raise QueryError if a query calls an unknown function or method."""
    is_function = isinstance(call.func, ast.Name) and call.func.id in FUNCTIONS
    is_method = isinstance(call.func, ast.Attribute) and call.func.attr in METHODS
    if not (is_function or is_method):
        raise QueryError(
            tr(
                "{text!r} is not a valid search: you can call only the functions {functions}. On a node, "
                "you can call {methods}",
                text=text,
                functions=", ".join(sorted(FUNCTIONS)),
                methods=", ".join(sorted(METHODS)),
            )
        )


def _check_arguments(call: ast.Call, text: str) -> None:
    """Raise QueryError if a call has too few or too many arguments. Such a query would always be false."""
    owner, _, name = ast.unparse(call.func).rpartition(".")
    try:
        if owner:
            signature(getattr(NodeView, name)).bind(owner, *call.args)
        else:
            signature(FUNCTIONS[name]).bind(*call.args)
    except TypeError:
        problem = tr("{text!r} is not a valid search: `{name}` has the wrong number of arguments", text=text, name=name)
        raise QueryError(problem) from None


def _have_new_names(loops: list[ast.comprehension]) -> bool:
    """Return whether each loop variable has a new, plain name. The names of functions and earlier loops are not new."""
    used = set(FUNCTIONS)
    for number, loop in enumerate(loops):
        if number:  # Skip the first loop: Python calculates its list before any loop variable exists.
            before = loops[number - 1]
            parts = (before.target, *before.ifs, loop.iter)
            used |= {it.id for part in parts for it in ast.walk(part) if isinstance(it, ast.Name)}
        if loop.is_async or not isinstance(loop.target, ast.Name) or loop.target.id in used:
            return False
    return True


def _work(part: ast.AST, sizes: Mapping[str, int]) -> int:
    """Estimate how many steps an expression needs. `sizes` has the estimated size of each loop variable.

    This could be better, because it assumes the same size for each value from the cluster, even for a very long text.
    """
    if isinstance(part, ast.Constant):
        return 1 + len(part.value) if isinstance(part.value, str | bytes) else 1
    if isinstance(part, ast.Name):
        return 1 if part.id in FUNCTIONS else sizes.get(part.id, _ASSUMED_SIZE)
    if isinstance(part, ast.Attribute) and isinstance(part.value, ast.Name):
        return _ASSUMED_SIZE
    if isinstance(part, ast.GeneratorExp | ast.ListComp):
        repeats, work = 1, 0
        for loop in part.generators:
            size = _work(loop.iter, sizes)
            sizes = {**sizes, ast.unparse(loop.target): size}
            repeats *= size
            if repeats > _MOST_WORK:
                return repeats
            work += repeats * sum(_work(it, sizes) for it in loop.ifs)
        return work + repeats * _work(part.elt, sizes)
    return sum(_work(it, sizes) for it in ast.iter_child_nodes(part) if isinstance(it, ast.expr)) or 1
