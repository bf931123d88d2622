"""Parse and run queries. Lesson goals, breakpoints and searches use this small language.

A query is a Python expression about one position of a timeline:

    kind == "BecameLeader" and node == "n2"          about the event there
    n1.role == "leader" and n2.term > 3              about the state after it
    commit >= 3 and count(n.log_has("x=3") for n in nodes) == 5
    any(n.role == "leader" and n.term < term for n in nodes)

    message == "AppendEntries" and 3 in event_terms

These names describe the event: kind, node, rule, text (its sentence), at (seconds), message (the type of its message,
or None) and event_terms (the terms in the event, its message or its entries). The event's own fields are event.entry,
event.term and so on.

These names describe the cluster: nodes, up (the running nodes), leader (of the highest term, or None), leaders, term
and commit (each the highest value on any node), quorum (the size of a majority), seconds, cut (whether any link is cut)
and logs_equal. Each node is available by its name. A node and its name are interchangeable: `leader == n1`, `leader ==
"n1"` and `leader.term` all work.

A node has name, status, role, up, leads, term, vote, leader, commit, applied and reads (the number of open reads).
- Its log gives last_index, last_term, snapshot_index, disk_index (the last index on disk), log_has(text),
  log_term(index) and entry(index).
- Its state machine gives value(key), keys (their number) and revision. after(index, command ...) returns a new store
  with the log applied up to `index`, followed by the commands. This store has value(key).
- Its configuration gives config (the voters), outgoing (the old voters of a joint configuration), learners and
  config_index (the index of its entry, or 0).
- Its links give hears and reaches (lists of names).
- A leader also has match_index(peer), next_index(peer), progress(peer) ("probe", "replicate", "snapshot" or None),
  transfer_to and catch_up (the new nodes that it brings up to date).

The functions are any, all, count, len, max, min, sum, sorted, abs and int.

A query can use only a small part of Python's syntax. So a query in a lesson or a trace can't run other code.
"""

from __future__ import annotations

import ast
import re
from inspect import signature
from typing import TYPE_CHECKING

from raftlab.core.errors import QueryError
from raftlab.language import tr
from raftlab.trace.query_keys import required_keys
from raftlab.trace.query_values import check_values, quoted_nodes
from raftlab.trace.scope import (
    AS_NODE,
    CLUSTER_NAMES,
    EITHER,
    EVENT_NAMES,
    FUNCTIONS,
    METHODS,
    NODE_NAMES,
    NodeView,
    Scope,
    either,
)

if TYPE_CHECKING:
    from collections.abc import Callable, Collection, Mapping

    from raftlab.core.events import Event
    from raftlab.core.model import Cluster
    from raftlab.trace.scope import Describe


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
}  # fmt: skip
_MOST_WORK = 300_000
"""raftlab refuses a query that needs more estimated steps than this. Three nested loops over the nodes are allowed."""
_MOST_CHARACTERS = 1_000
"""This limit also keeps each number small enough to print. Python refuses to print more than 4,300 digits."""
_MOST_PARTS = 300
"""A query can have this many words and signs. In a browser, parsing 1,000 minus signs already ends Python."""
_MOST_LEVELS = 40
"""The checks of a query are recursive. In a browser, a few hundred levels of its syntax tree can end Python."""
FAILURES = (ArithmeticError, ValueError, LookupError, RecursionError, MemoryError)
"""A query with valid syntax can still raise these errors, as `300 in b"a"` does."""

_NODES_IN_EVENTS = frozenset(
    {"node", *(f"event.{it}" for it in ("node", "to", "sender", "candidate", "voter", "leader", "peer", "target"))}
)
"""These fields of an event contain a node's name. A query such as `node.term` also needs the cluster's state."""


class Query:
    """A query is a compiled condition about an event, or about the state after the event.

    Args:
        text: This is the condition, in Python's syntax.
        describe: This function returns an event's sentence. Without `describe`, the name `text` in a query is "".
        nodes: These nodes can join later. A query that needs such a node is false until the node joins.

    Raises:
        QueryError: The text is invalid. The error says why.
    """

    def __init__(self, text: str, describe: Describe | None = None, nodes: Collection[str] = ()) -> None:
        self._nodes = nodes
        self.text = text.strip()
        self._describe = describe
        if len(self.text) > _MOST_CHARACTERS:
            raise QueryError(tr("this search is too long. Use at most {most} characters", most=_MOST_CHARACTERS))
        if len(re.findall(r"\w+|\S", self.text)) > _MOST_PARTS:
            raise QueryError(tr("this search has too many parts: make it shorter"))
        try:
            tree = ast.parse(self.text, mode="eval")
            _check(tree, self.text)
            check_values(tree)
            compiled = _with_nodes_for_names(self.text)
            self._code = compile(compiled, "<query>", "eval")
            self._codes = [self._code]  # A query with `or` gets a second, slower version (see `_Either` and `asker`).
            if any(isinstance(it, ast.Or) for it in ast.walk(tree)):
                self._code = compile(ast.fix_missing_locations(_Either().visit(compiled)), "<query>", "eval")
                self._codes.append(self._code)
        except (RecursionError, MemoryError):
            raise QueryError(tr("this search has too many parts: make it shorter")) from None
        except SyntaxError as error:
            column = error.offset or len(self.text) + 1  # The offset is 0 if the query ends too early.
            problem = error.msg
            if problem == "invalid decimal literal":  # not translated
                problem = tr("write numbers without a unit, and put texts in quotes")
            raise QueryError(
                tr(
                    "{text!r} is not a valid search: {problem} (column {column})",
                    text=self.text,
                    problem=problem,
                    column=column,
                )
            ) from None
        except ValueError as error:  # For example, the text isn't valid Unicode.
            raise self._failed(error) from None
        self._names = {found.id for found in ast.walk(tree) if isinstance(found, ast.Name)}
        bound = {
            found.id for found in ast.walk(tree) if isinstance(found, ast.Name) and isinstance(found.ctx, ast.Store)
        }
        self.asks_for = self._names - bound - set(FUNCTIONS)
        """The query needs the values of these names."""
        reads = [it for it in ast.walk(tree) if isinstance(it, ast.Attribute)]
        self.fields = {it.attr for it in reads}
        """The query reads these fields and methods."""
        self.texts = {it.value for it in ast.walk(tree) if isinstance(it, ast.Constant) and isinstance(it.value, str)}
        """The query has these texts in quotes."""
        self.needs_state = bool(self._names - EVENT_NAMES - set(FUNCTIONS) - {"at"}) or any(
            ast.unparse(it.value) in _NODES_IN_EVENTS for it in reads
        )
        self.about_event = bool(self._names & EVENT_NAMES)
        """This is True if the query reads the event. Such a query is true at single events, not over a span of time."""
        self.about_state_alone = self.needs_state and not self._names & (EVENT_NAMES | {"seconds", "at"})
        """This is True if the answer can change only when the state changes."""
        self.required = required_keys(tree.body)
        """An event can match only if it has a key from each of these groups (see `postings`). The list can be empty."""
        self._tree = tree

    def _failed(self, error: Exception) -> QueryError:
        return QueryError(tr("raftlab can't calculate {text!r}: {error}", text=self.text, error=error))

    def unknown_names(self, nodes: Collection[str]) -> list[str]:
        """Return the names in the query that are neither part of the language nor one of these nodes."""
        return sorted(self.asks_for.difference(nodes, EVENT_NAMES, CLUSTER_NAMES))

    def unknown_quoted_nodes(self, nodes: Collection[str]) -> list[str]:
        """Return the quoted node names in the query that are not in `nodes`, such as "n9" in `leader == "n9"`."""
        return [it for it in quoted_nodes(self._tree) if it not in nodes]

    def unknown_fields(self) -> list[str]:
        """Return the unknown node fields in the query, such as `trem` in `n1.trem`. Ignore the fields of events."""
        parts = list(ast.walk(self._tree))
        loops = [it for it in parts if isinstance(it, ast.comprehension) and ast.unparse(it.iter).startswith("event.")]
        free = {"event", *(ast.unparse(it.target) for it in loops)}
        fields = {
            it.attr for it in parts if isinstance(it, ast.Attribute) and ast.unparse(it).split(".")[0] not in free
        }
        return sorted(fields.difference(NODE_NAMES))

    def holds(self, cluster: Cluster, event: Event | None = None) -> bool:
        """Return whether the query is true for a state and the event that led to that state.

        Raises:
            QueryError: Python can't calculate the query. An unknown name or field doesn't always raise this error, so
                call `unknown_names` and `unknown_fields` first.
        """
        return self.asker()(event, cluster)

    def has_answer(self, cluster: Cluster) -> bool:
        """Return whether the query has a value in this state. For example, `leader.up` needs a leader."""
        scope = Scope(self._describe)
        scope.cluster = cluster
        try:
            eval(self._code, scope)
        except (TypeError, AttributeError, NameError, *FAILURES):
            return False
        return True

    def holds_with(self, facts: Mapping[str, object]) -> bool:
        """Return whether the query is true when its names have the values in `facts`."""
        try:
            return bool(
                eval(self._code, {"__builtins__": {}, AS_NODE: lambda it: it, EITHER: either, **FUNCTIONS, **facts})
            )
        except (TypeError, AttributeError):
            return False
        except FAILURES as error:
            raise self._failed(error) from None

    def asker(self) -> Callable[[Event | None, Cluster | None], bool]:
        """Return a function that tests an event and the state after it. It tests a long run faster than `holds`.

        The state can be None if `needs_state` is False. The function raises the same errors as `holds`.
        """
        scope, codes = Scope(self._describe), self._codes
        clear, builtins = scope.clear, scope["__builtins__"]

        def ask(event: Event | None, cluster: Cluster | None) -> bool:
            clear()
            scope["__builtins__"] = builtins
            scope.event, scope.cluster = event, cluster
            for code in codes:  # Python's own `or` is faster than `either`, so try it first.
                try:
                    return bool(eval(code, scope))
                except (TypeError, AttributeError):
                    pass  # A comparison with None or with an unknown value is false.
                except NameError as error:
                    if code is codes[-1] and error.name not in self._nodes:
                        raise QueryError(f"{self.text!r}: {error}") from None
                except FAILURES as error:
                    raise self._failed(error) from None
            return False

        return ask


def _with_nodes_for_names(text: str) -> ast.Expression:
    """Parse a query, and add a look-up of the node to expressions such as `leader.term`.

    The value of `leader` is only a node's name. `n1.term`, `event.term` and loops over `nodes` need no look-up, so they
    stay fast.
    """
    tree = ast.parse(text, mode="eval")
    parts = list(ast.walk(tree))
    loops = [it for it in parts if isinstance(it, ast.comprehension) and ast.unparse(it.iter) not in ("nodes", "up")]
    names = {"leader", "node", *(ast.unparse(it.target) for it in loops)}
    for it in parts:
        if isinstance(it, ast.Attribute) and (not isinstance(it.value, ast.Name) or it.value.id in names):
            it.value = ast.Call(ast.Name(AS_NODE, ast.Load()), [it.value], [])
    return ast.fix_missing_locations(tree)


class _Either(ast.NodeTransformer):
    """Replaces each `or` with a call of `either`, so that a missing value in one part can't hide a true part."""

    def visit_BoolOp(self, node: ast.BoolOp) -> ast.expr:
        self.generic_visit(node)
        if isinstance(node.op, ast.And):
            return node
        nothing = ast.arguments(posonlyargs=[], args=[], kwonlyargs=[], kw_defaults=[], defaults=[])
        return ast.Call(ast.Name(EITHER, ast.Load()), [ast.Lambda(nothing, it) for it in node.values], [])


def _check(tree: ast.AST, text: str) -> None:
    """Raise QueryError if the query uses forbidden syntax or can take too long."""
    level = [tree]  # Measure the depth without recursion.
    for _ in range(_MOST_LEVELS):
        level = [child for it in level for child in ast.iter_child_nodes(it)]
    if level:
        raise QueryError(tr("this search has too many parts: make it shorter"))
    for found in ast.walk(tree):
        if not isinstance(found, _ALLOWED):
            raise QueryError(
                tr(
                    "{text!r} is not a valid search: you can't use Python's {name} here",
                    text=text,
                    name=_SIGNS.get(type(found), type(found).__name__),
                )
            )
        # If a loop variable had the name of an allowed function, a query could call anything through it.
        # Through a generator's `gi_frame`, the query could then reach all of Python.
        if isinstance(found, ast.GeneratorExp | ast.ListComp) and not _have_new_names(found.generators):
            raise QueryError(
                tr(
                    "{text!r} is not a valid search: after `for`, write one new name for the loop variable, as in "
                    "`for n in nodes`",
                    text=text,
                )
            )
        if isinstance(found, ast.Attribute) and found.attr.startswith(("_", "gi_", "ag_")):
            raise QueryError(
                tr("{text!r} is not a valid search: you can't use {name!r} here", text=text, name=found.attr)
            )
        if isinstance(found, ast.Name) and found.id.startswith("_"):
            raise QueryError(
                tr("{text!r} is not a valid search: you can't use {name!r} here", text=text, name=found.id)
            )
        if isinstance(found, ast.Compare) and any(
            isinstance(sign, ast.Is | ast.IsNot) and ast.unparse(value) not in ("None", "True", "False")
            for sign, value in zip(found.ops, found.comparators, strict=True)
        ):
            raise QueryError(
                tr("{text!r} is not a valid search: `is` works only with None, True and False. Use == or !=", text=text)
            )
        if isinstance(found, ast.Call):
            function = found.func
            known = (isinstance(function, ast.Name) and function.id in FUNCTIONS) or (
                isinstance(function, ast.Attribute) and function.attr in METHODS
            )
            if not known or found.keywords:
                raise QueryError(
                    tr(
                        "{text!r} is not a valid search: you can call only the functions {functions}. On a node, "
                        "you can call {methods}",
                        text=text,
                        functions=", ".join(sorted(FUNCTIONS)),
                        methods=", ".join(sorted(METHODS)),
                    )
                )
            _check_arguments(found, text)
    if _work(tree, {}) > _MOST_WORK:
        raise QueryError(tr("{text!r} could take too long. Use fewer `for` loops inside other loops", text=text))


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

    This could be better, because it assumes the size 10 for each value from the cluster, even for a very long text.
    """
    if isinstance(part, ast.Constant):
        return 1 + len(part.value) if isinstance(part.value, str | bytes) else 1
    if isinstance(part, ast.Name):
        return 1 if part.id in FUNCTIONS else sizes.get(part.id, 10)
    if isinstance(part, ast.Attribute) and isinstance(part.value, ast.Name):
        return 10
    if isinstance(part, ast.GeneratorExp | ast.ListComp):
        turns, work = 1, 0
        for loop in part.generators:
            size = _work(loop.iter, sizes)
            sizes = {**sizes, ast.unparse(loop.target): size}
            turns *= size
            if turns > _MOST_WORK:
                return turns
            work += turns * sum(_work(it, sizes) for it in loop.ifs)
        return work + turns * _work(part.elt, sizes)
    return sum(_work(it, sizes) for it in ast.iter_child_nodes(part) if isinstance(it, ast.expr)) or 1
