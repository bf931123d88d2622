"""Asks for a value to write, and for the node that gets it."""

from __future__ import annotations

from typing import TYPE_CHECKING, ClassVar

from textual.app import ComposeResult
from textual.binding import Binding, BindingType
from textual.containers import Horizontal, Vertical
from textual.widgets import Input, Label

from raftlab.core.commands import Propose
from raftlab.language import tr, tr_as, typed
from raftlab.session.actions import present
from raftlab.tui.modal import Window
from raftlab.view.looks import to_the_leader, word_for

if TYPE_CHECKING:
    from raftlab.core.model import Cluster


class ProposeScreen(Window[Propose]):
    """Asks for a value to write. The request goes to the leader, unless the user chooses a node with tab."""

    BINDINGS: ClassVar[list[BindingType]] = [
        Binding("tab", "target(1)", tr("ask another node"), priority=True),
        Binding("shift+tab", "target(-1)", tr("ask another node"), show=False, priority=True),
    ]

    def __init__(self, cluster: Cluster, value: str, *, with_roles: bool = True) -> None:
        super().__init__()
        nodes = present(cluster)
        text = tr("to {name} ({role})") if with_roles else tr("to {name}")
        self._targets: list[str | None] = [None, *nodes]
        self._words = [
            to_the_leader(cluster),
            *(text.format(name=name, role=word_for(cluster, node)) for name, node in nodes.items()),
        ]
        self._place = 0
        self._value = value
        self._hint = Label("", id="prompt-hint", markup=False)

    def compose(self) -> ComposeResult:
        with Vertical(classes="foot"):
            yield self._hint
            with Horizontal():
                yield Label(tr_as("key", "write") + " ", id="prompt-label", markup=False)
                yield Input(self._value, id="prompt-input", compact=True, select_on_focus=True)

    def on_mount(self) -> None:
        self.action_target(0)

    def action_target(self, way: int) -> None:
        self._place = (self._place + way) % len(self._targets)
        keys = tr("tab: another node · enter: send · esc: close")
        self._hint.update(f"{self._words[self._place]} · {keys}")

    def on_input_submitted(self, event: Input.Submitted) -> None:
        text = typed(event.value).strip()
        self.dismiss(Propose(text, self._targets[self._place]) if text else None)
