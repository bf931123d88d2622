"""Calculate the value of an expression in the query language, so that the debugger can show it.

    n1.commit       leader       len(leaders)       [n.term for n in nodes if n.up]

An expression must pass the same checks as a query. A value that the trace doesn't show is UNKNOWN. None means "no
node".
"""

from __future__ import annotations

from collections.abc import Iterable
from types import GeneratorType
from typing import Any

from raftlab.core.events import Event
from raftlab.core.log import UNKNOWN
from raftlab.core.model import Cluster
from raftlab.core.screen_text import screen_text
from raftlab.language import tr, tr_as
from raftlab.trace.node_view import NodeView
from raftlab.trace.query import FAILURES, Query
from raftlab.trace.scope import Scope


class Expression(Query):
    """An expression is a query that returns any value, not only True or False.

    Raises:
        QueryError: The text is invalid. The error says why.
    """

    def value(self, cluster: Cluster, event: Event | None = None) -> Any:
        """Return the expression's value in this state: for example a text, a number, a tuple, None or UNKNOWN.

        The value doesn't change when the state changes later. An unknown name gives UNKNOWN, because a node with this
        name may join later. So check a user's text with `unknown_names` first.
        """
        scope = Scope(self._describe)
        scope.event, scope.cluster = event, cluster
        try:
            return _frozen(eval(self._code, scope))
        except TypeError, AttributeError, NameError:
            return UNKNOWN
        except FAILURES as error:
            raise self._failed(error) from None


def _frozen(value: Any) -> Any:
    """Return a value that can't change later. A node becomes its name, and a list or a generator becomes a tuple."""
    if isinstance(value, NodeView):
        return value.name
    if isinstance(value, (list, tuple, GeneratorType)):
        return tuple(_frozen(part) for part in value)
    return value


def value_text(value: Any) -> str:
    """Return a value in words, such as "nobody", "not known", "yes" or "n1, n3"."""
    if value is UNKNOWN:
        return tr("not known")
    if value is None:
        return tr_as("value", "nobody")
    if isinstance(value, bool):
        return tr_as("value", "yes") if value else tr_as("value", "no")
    if isinstance(value, float):
        return f"{value:.6f}".rstrip("0").rstrip(".")
    if isinstance(value, Iterable) and not isinstance(value, str):
        return ", ".join(value_text(part) for part in value) or tr_as("value", "none")
    return screen_text(str(value))
