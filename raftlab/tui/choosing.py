"""Choosing a node, and a value to write."""

from __future__ import annotations

from typing import TYPE_CHECKING, ClassVar

from textual.app import ComposeResult
from textual.binding import Binding, BindingType
from textual.containers import Horizontal, Vertical
from textual.widgets import Input, Label

from raftlab.core.commands import Propose
from raftlab.core.model import REMOVED
from raftlab.core.operations import Put, parse
from raftlab.tui.chooser import Option
from raftlab.tui.modal import Window
from raftlab.view.looks import GLYPHS, look_of, word_for

if TYPE_CHECKING:
    from collections.abc import Callable, Iterator

    from raftlab.core.model import Cluster, Node


def node_options(cluster: Cluster, possible: Callable[[str], bool]) -> list[Option]:
    """The nodes that are there, with their looks; those that `possible` refuses are shown and can't be chosen."""
    return [
        Option(name, f"{GLYPHS[look_of(cluster, node)]} {name}", word_for(cluster, node), possible(name))
        for name, node in present(cluster).items()
    ]


def node_label(cluster: Cluster, name: str) -> str:
    """Return a node with its sign and its word: "♛ n4 leader"."""
    node = cluster.nodes[name]
    return f"{GLYPHS[look_of(cluster, node)]} {name} {word_for(cluster, node)}"


def present(cluster: Cluster) -> dict[str, Node]:
    """The nodes that haven't left for good."""
    return {name: node for name, node in cluster.nodes.items() if node.status is not REMOVED}


class ProposeScreen(Window[Propose]):
    """A value to write, and whom to ask: the leader, or (with tab) any node."""

    BINDINGS: ClassVar[list[BindingType]] = [
        Binding("tab", "target(1)", "other node", priority=True),
        Binding("shift+tab", "target(-1)", "other node", show=False, priority=True),
    ]

    def __init__(self, cluster: Cluster, value: str) -> None:
        super().__init__()
        nodes = present(cluster)
        self._targets: list[str | None] = [None, *nodes]
        self._words = [
            "the leader",
            *(f"{name} ({word_for(cluster, node)})" for name, node in nodes.items()),
        ]
        self._place = 0
        self._value = value
        self._hint = Label("", id="prompt-hint", markup=False)

    def compose(self) -> ComposeResult:
        with Vertical(classes="foot"):
            yield self._hint
            with Horizontal():
                yield Label("write ", id="prompt-label", markup=False)
                yield Input(self._value, id="prompt-input", compact=True, select_on_focus=True)

    def on_mount(self) -> None:
        self.action_target(0)

    def action_target(self, way: int) -> None:
        self._place = (self._place + way) % len(self._targets)
        words = f"to {self._words[self._place]} · tab: another node · enter: send · esc: close"
        self._hint.update(words)

    def on_input_submitted(self, event: Input.Submitted) -> None:
        text = event.value.strip()
        self.dismiss(Propose(text, self._targets[self._place]) if text else None)


def written(cluster: Cluster) -> Iterator[Put]:
    """Yield what was written to keys, the newest first, as far as the end of the longest log tells."""
    longest = max((node.log for node in cluster.nodes.values()), key=lambda log: log.last_index)
    for entry in reversed(longest.tail(64)):
        operation = parse(entry.text)
        if isinstance(operation, Put):
            yield operation


def next_value(cluster: Cluster) -> str:
    """Return a value that nobody has written yet: the last key with the next number, such as "shop=7"."""
    if puts := [put for put in written(cluster) if put.value.isdecimal() and len(put.value) < 10]:
        key = puts[0].key
        return f"{key}={max(int(put.value) for put in puts if put.key == key) + 1}"
    return f"x={max(node.log.last_index for node in cluster.nodes.values()) + 1}"
