"""Screens for the demonstrations on a real etcd that some lessons offer."""

from __future__ import annotations

import threading
from collections.abc import Sequence
from typing import Any, ClassVar, Final

from textual.app import ComposeResult
from textual.binding import BindingType
from textual.screen import Screen

from raftlab.core.widths import padded
from raftlab.lab.demos import DEMOS
from raftlab.lab.demos.run import DemoRun
from raftlab.lab.endpoint import EtcdError
from raftlab.lab.live import LiveEtcd
from raftlab.language import tr, tr_as
from raftlab.scene.cells import BOLD
from raftlab.tui.bars import TitleLine
from raftlab.tui.chooser import Chooser, Option
from raftlab.tui.keys import KeyLine, hidden, shown
from raftlab.tui.pane import Line, Pane, Piece
from raftlab.tui.prose import ProsePane, prose
from raftlab.tui.real_etcd import RealEtcdScreen

_TITLES: Final = {name: demo.title for name, demo in DEMOS.items()} | {
    "live": tr("Break a cluster of three nodes yourself")
}
_REDRAW_S: Final = 0.1
_ROLE_WIDTH: Final = 15
_ROLES: Final = {
    "StateLeader": tr("leader"),
    "StateFollower": tr("follower"),
    "StateCandidate": tr("candidate"),
    "StatePreCandidate": tr("pre-candidate"),
}


def open_demo(below: Screen[Any], names: Sequence[str]) -> None:
    """Open a demonstration. If there are several, the learner chooses one."""

    def begin(name: str) -> None:
        if name in _TITLES:
            below.app.push_screen(DemoScreen(name) if name in DEMOS else LiveScreen())
        else:
            below.notify(tr("There is no demonstration {name!r}. `raftlab etcd demo` lists the names.", name=name))

    if len(names) == 1:
        begin(names[0])
    else:
        options = [Option(name, _TITLES.get(name, name)) for name in names]
        Chooser(tr("What do you want to see on real etcd?"), options).ask(below, begin)


class LiveScreen(Screen[None]):
    """Starts a real etcd cluster, and opens the screen of `raftlab etcd up`. The cluster stops when the user leaves."""

    BINDINGS: ClassVar[list[BindingType]] = [shown("q", "app.go_back", tr("back to the lesson"))]

    def __init__(self) -> None:
        super().__init__()
        self._live: LiveEtcd | None = None
        self._words, self._was_shown, self._left = tr("Waiting for etcd ..."), False, threading.Event()

    def compose(self) -> ComposeResult:
        yield ProsePane(margin=2)
        yield KeyLine(id="keys")

    def on_mount(self) -> None:
        threading.Thread(target=self._keep_cluster, daemon=True).start()
        self.set_interval(_REDRAW_S, self._show)

    def on_unmount(self) -> None:
        self._left.set()

    def _keep_cluster(self) -> None:
        """Start the cluster, and keep it running until the user leaves. This runs in its own thread."""
        try:
            with LiveEtcd() as self._live:
                self._left.wait()
        except (EtcdError, OSError) as error:
            self._words = str(error)

    def _show(self) -> None:
        """Wait for the cluster, and then open its screen. When the user comes back from there, close this screen."""
        if not self.is_active or not self.children:
            return
        if self._was_shown:
            self.app.pop_screen()
        elif self._live:
            self._was_shown = True
            self.app.push_screen(RealEtcdScreen(self._live))
        else:
            self.query_one(ProsePane).show_lines([(), *prose(self._words)])


class DemoScreen(Screen[None]):
    """Shows the status of each node above the text of one demonstration. The cluster stops when the screen closes."""

    BINDINGS: ClassVar[list[BindingType]] = [
        shown("enter", "next", tr("go on")),
        shown("down", "scroll(1)", tr_as("key", "scroll"), display="↑↓"),
        hidden("up", "scroll(-1)"),
        shown("q", "app.go_back", tr("back to the lesson")),
    ]

    def __init__(self, name: str) -> None:
        super().__init__()
        self._demo, self.run = DEMOS[name], DemoRun(DEMOS[name])
        self._lines: list[Line] = []

    def compose(self) -> ComposeResult:
        yield TitleLine(id="title")
        yield Pane(id="real-nodes", margin=2)
        yield ProsePane(id="real-steps", margin=2)
        yield KeyLine(id="keys")

    def on_mount(self) -> None:
        self.query_one(TitleLine).show(self._demo.title, right=tr("on real etcd"))
        self.set_interval(_REDRAW_S, self._show)

    def on_unmount(self) -> None:
        self.run.stop()

    def _show(self) -> None:
        run = self.run
        if not self.is_active or not self.children:
            return
        if run.is_over and not run.problem:
            self.app.pop_screen()
            return
        nodes = [_node_line(*node, with_commit=self._demo.shows_commit_index) for node in run.nodes.items()]
        nodes = nodes or [(Piece(tr("No node is running yet."), "muted"),)]
        self.query_one("#real-nodes", Pane).show_lines([(), *nodes])
        lines = [line for step in run.steps for line in (*prose(step), ())]
        lines += prose(tr("Waiting for etcd ..."), "muted") if run.is_busy else prose(run.problem, "bad_text")
        if lines != self._lines:
            self._lines, pane = lines, self.query_one(ProsePane)
            pane.top = pane.height_of(lines, pane.size.width)
            pane.show_lines(lines)

    def action_next(self) -> None:
        if self.run.is_over and self.is_active:
            self.app.pop_screen()
        self.run.next()

    def action_scroll(self, rows: int) -> None:
        if self.children:
            self.query_one(ProsePane).scroll_lines(rows)


def _node_line(name: str, status: dict[str, Any] | None, *, with_commit: bool) -> Line:
    """Return a node's line. `status` is the JSON from etcd. It is empty without an answer, and None after a crash."""
    label = Piece(f"{name:<5}", "ink", BOLD)
    if status is None:
        return label, Piece(tr("crashed"), "bad_text")
    if not status:
        return label, Piece(tr("runs, but doesn't answer"), "muted")
    state = status["raftState"]
    role = Piece(padded(_ROLES[state], _ROLE_WIDTH), "gold_text" if state == "StateLeader" else "ink")
    term = Piece(f" {tr('term {term}', term=status['term'])} ", term=status["term"])
    if not with_commit:
        return label, role, term
    return label, role, term, Piece("   "), Piece(tr("commit index {index:,}", index=status["commit"]), "muted")
