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
and commit (each the highest value on any node), quorum (the size of a majority), seconds, cut (whether a link is cut),
logs_equal and shortest_timeout (of elections, in seconds). Each node is available by its name. A node and its name are
interchangeable: `leader == n1`, `leader == "n1"` and `leader.term` all work.

A node has name, id, status, role, up, leads, term, vote, leader, commit, commit_at_crash, applied, clock_rate (1 is
normal) and reads (the number of open reads).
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

A query can use only a small part of Python's syntax (see `query_syntax`).
"""

from __future__ import annotations

import ast
from collections.abc import Callable, Collection, Mapping
from types import CodeType

from raftlab.core.errors import QueryError
from raftlab.core.events import Event
from raftlab.core.model import Cluster
from raftlab.language import tr
from raftlab.trace.node_view import NODE_NAMES
from raftlab.trace.query_keys import required_keys
from raftlab.trace.query_syntax import invalid_syntax, parse_query, too_many_parts
from raftlab.trace.query_values import check_values, quoted_nodes
from raftlab.trace.scope import AS_NODE, CLUSTER_NAMES, EITHER, EVENT_NAMES, FUNCTIONS, Describe, Scope, either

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
        self.text = text.strip()
        self._describe = describe
        self._nodes = nodes
        try:
            self._tree = parse_query(self.text)
            check_values(self._tree)
            self._codes = _compile(self.text)
        except RecursionError, MemoryError:
            raise too_many_parts() from None
        except SyntaxError as error:
            raise invalid_syntax(self.text, error) from None
        except ValueError as error:  # For example, the text isn't valid Unicode.
            raise self._failed(error) from None
        self._code = self._codes[-1]

        parts = list(ast.walk(self._tree))
        names = {it.id for it in parts if isinstance(it, ast.Name)}
        loop_variables = {it.id for it in parts if isinstance(it, ast.Name) and isinstance(it.ctx, ast.Store)}
        attributes = [it for it in parts if isinstance(it, ast.Attribute)]
        reads_node_of_event = any(ast.unparse(it.value) in _NODES_IN_EVENTS for it in attributes)

        self.asks_for = names.difference(loop_variables, FUNCTIONS)
        """The query needs the values of these names."""
        self.fields = {it.attr for it in attributes}
        """The query reads these fields and methods."""
        self.texts = {it.value for it in parts if isinstance(it, ast.Constant) and isinstance(it.value, str)}
        """The query has these texts in quotes."""
        self.needs_state = reads_node_of_event or bool(names.difference(EVENT_NAMES, FUNCTIONS, {"at"}))
        """This is False if the event alone is enough for the answer."""
        self.about_event = bool(names & EVENT_NAMES)
        """This is True if the query reads the event. Such a query is true at single events, not over a span of time."""
        self.about_state_alone = self.needs_state and not self.about_event and not names & {"seconds", "at"}
        """This is True if the answer can change only when the state changes."""
        self.required = required_keys(self._tree.body)
        """An event can match only if it has a key from each of these groups (see `postings`). The list can be empty."""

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
        about_events = {"event", *(ast.unparse(it.target) for it in loops)}
        fields = {
            it.attr
            for it in parts
            if isinstance(it, ast.Attribute) and ast.unparse(it).split(".")[0] not in about_events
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
        except TypeError, AttributeError:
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
                except TypeError, AttributeError:
                    pass  # A comparison with None or with an unknown value is false.
                except NameError as error:
                    if code is codes[-1] and error.name not in self._nodes:
                        raise QueryError(f"{self.text!r}: {error}") from None
                except FAILURES as error:
                    raise self._failed(error) from None
            return False

        return ask


def _compile(text: str) -> list[CodeType]:
    """Compile a query. A query with `or` also gets a second, slower version that can handle missing values."""
    tree = _with_nodes_for_names(text)
    codes = [compile(tree, "<query>", "eval")]
    if any(isinstance(it, ast.Or) for it in ast.walk(tree)):
        codes.append(compile(ast.fix_missing_locations(_Either().visit(tree)), "<query>", "eval"))
    return codes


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
