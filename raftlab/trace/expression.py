"""Calculate the value of an expression in the query language. A watch shows this value.

    n1.commit       leader       len(leaders)       [n.term for n in nodes if n.up]

The text is checked like a query before it runs. A fact that the source doesn't give is UNKNOWN. None means "no node".
"""

from __future__ import annotations

from collections.abc import Iterable
from types import GeneratorType
from typing import TYPE_CHECKING, Any

from raftlab.core.errors import QueryError
from raftlab.core.log import UNKNOWN
from raftlab.language import tr, tr_as
from raftlab.trace.query import Query
from raftlab.trace.scope import NodeView, Scope

if TYPE_CHECKING:
    from raftlab.core.events import Event
    from raftlab.core.model import Cluster


class Expression(Query):
    """An expression, compiled.

    Raises:
        QueryError: the text is invalid (with place and reason).
    """

    def value(self, cluster: Cluster, event: Event | None = None) -> Any:
        """Return the value in a state: a text, a number, a list, None (no node) or UNKNOWN.

        You can keep the value: it doesn't change with the state. It is UNKNOWN for a node that no event has named yet.
        So check a user's text with `unknown_names` first.
        """
        scope = Scope(self._describe)
        scope.event, scope.cluster = event, cluster
        try:
            return _settled(eval(self._code, scope))
        except (TypeError, AttributeError, NameError):
            return UNKNOWN
        except OverflowError as error:
            raise QueryError(f"{self.text!r}: {error}") from None


def _settled(value: Any) -> Any:
    """Return a value that never changes. A node becomes its name, and lazy values are calculated."""
    if isinstance(value, NodeView):
        return value.name
    if isinstance(value, (list, tuple, GeneratorType)):
        return tuple(_settled(part) for part in value)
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
    return str(value)
