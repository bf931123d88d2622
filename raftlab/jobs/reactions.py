"""Tell another process what the rules have done here, so that it doesn't have to run the same rules again.

Running a rule takes about 5 times as long as reading its result. Each process numbers the states of a node in its own
way. So a result can have a state number that the receiver doesn't know.
Then the receiver runs this one rule itself, and learns its own number for that state.
"""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

from msgspec import Struct

from raftlab.explore.cluster import ClusterModel
from raftlab.explore.nodes import Reaction
from raftlab.explore.tables import Numbers

if TYPE_CHECKING:
    from raftlab.explore.search import Model


class News(Struct, frozen=True):
    """The rule results that a process hasn't sent yet. Each value is sent only once, and then it has a number.

    A row has five numbers: the node's state, the action, the node's new state, the sent messages, and the facts.
    """

    values: list[Any]
    rows: list[tuple[int, int, int, int, int]]


class Reactions:
    """Writes and reads the `News` for one other process. That process must read all news in their order."""

    def __init__(self, model: Model) -> None:
        self._nodes = model.nodes if isinstance(model, ClusterModel) else None
        self._unsent: list[tuple[int, Any, Reaction]] = []
        self._our_values: Numbers[Any] = Numbers()
        self._their_values: list[Any] = []
        self._our_number: dict[int, int] = {}
        if self._nodes:
            self._our_number = {number: number for number in self._nodes.first}
            self._nodes.listeners.append(self._unsent.append)

    def write(self) -> News:
        """Return the results that this process has computed since the last call."""
        values, known = self._our_values, len(self._our_values)
        rows = [(old, values[action], it.node, values[it.sent], values[it.facts]) for old, action, it in self._unsent]
        self._unsent.clear()
        return News(values.key[known:], rows)

    def read(self, news: News) -> None:
        """Remember the results of the other process."""
        nodes, values, ours = self._nodes, self._their_values, self._our_number
        if nodes is None:
            return
        values += map(nodes.original, news.values)
        for old, action, new, sent, facts in news.rows:
            key = ours[old], values[action]
            if new not in ours:
                ours[new] = nodes.react(*key).node
            if key not in nodes.reactions:
                nodes.prepared[key] = Reaction(ours[new], values[sent], values[facts])
