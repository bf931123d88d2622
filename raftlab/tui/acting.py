"""Keys that do something to a cluster: each one asks what is missing, and ends in a command."""

from __future__ import annotations

from typing import TYPE_CHECKING, ClassVar

from textual.binding import BindingType
from textual.screen import Screen

from raftlab.core.commands import AnyCommand, Crash, Heal, Pause, Propose, Restart, Resume
from raftlab.core.model import CRASHED, PAUSED
from raftlab.tui.chooser import Chooser
from raftlab.tui.choosing import ProposeScreen, next_value, node_options
from raftlab.tui.columns import CutScreen
from raftlab.tui.deeds import More, refusal
from raftlab.tui.keys import shown

if TYPE_CHECKING:
    from collections.abc import Callable

    from raftlab.core.model import Cluster
    from raftlab.trace import Timeline


class Acting(Screen[None]):
    """A screen whose keys act on the cluster that it shows. `give` carries a command out."""

    BINDINGS: ClassVar[list[BindingType]] = [
        shown("c", "crash", "crash", "crash a node"),
        shown("r", "restart", "restart", "restart a crashed node"),
        shown("p", "propose", "write", "write a value"),
        shown("slash", "cut", "cut", "cut the network in two", display="/"),
        shown("x", "heal", "repair", "repair the network"),
        shown("e", "deed('timer')", "election", "start an election on a node"),
        shown("l", "deed('link')", "one link", "cut or repair one link, or one direction of it"),
        shown("o", "deed('set')", "parameters", "change the timeouts or another parameter"),
        shown("m", "more", "more", "more actions, such as reading a key"),
        shown("z", "freeze", "pause node", "pause a node, or let a paused node run again"),
    ]

    # -- what a screen must say -----------------------------------------------------------------------------------

    def hold(self) -> None:
        """Stop the picture while somebody chooses what to do."""

    def cluster(self) -> Cluster:
        """Return the cluster as it is shown."""
        raise NotImplementedError

    def timeline(self) -> Timeline:
        """Return the run of this cluster."""
        raise NotImplementedError

    def give(self, command: AnyCommand) -> None:
        """Carry out a command, or say why not."""

    def refused(self, words: str) -> None:
        """Say why something can't be done."""
        self.notify(words, severity="warning", timeout=6)

    def offers(self, word: str) -> bool:
        """Whether commands of this kind are offered here. Their words are those of scenarios."""
        return True

    def parameters(self) -> tuple[str, ...]:
        """Return the parameters that can be changed here. Empty: the usual ones."""
        return ()

    # -- keys -------------------------------------------------------------------------------------------------------

    def action_crash(self) -> None:
        self.hold()
        leader = self.cluster().leader()
        self._choose_node("Which node should crash?", Crash, leader.name if leader else None)

    def action_restart(self) -> None:
        self.hold()
        crashed = [node.name for node in self.cluster().nodes.values() if node.status is CRASHED]
        if len(crashed) == 1:
            self.give(Restart(crashed[0]))
        elif not crashed:
            self.refused("There is no crashed node now.")
        else:
            self._choose_node("Which node should restart?", Restart, None)

    def action_freeze(self) -> None:
        self.hold()
        paused = [node.name for node in self.cluster().nodes.values() if node.status is PAUSED]
        if paused:
            self._choose_node("Which node should run again?", Resume, paused[0])
        else:
            self._choose_node("Which node should pause?", Pause, None)

    def action_propose(self) -> None:
        self.hold()
        cluster = self.cluster()
        ProposeScreen(cluster, next_value(cluster)).ask(self, self._propose)

    def action_cut(self) -> None:
        self.hold()
        CutScreen(self.cluster()).ask(self, self._cut)

    def action_heal(self) -> None:
        self.hold()
        self.give(Heal())

    def action_more(self) -> None:
        self.hold()
        More(self).begin()

    def action_deed(self, name: str) -> None:
        self.hold()
        More(self).ask(name)

    def action_histories(self) -> None:
        """Check what clients were told. The debugger opens at an answer that is wrong."""
        from raftlab.tui.histories import HistoriesScreen

        self.hold()
        HistoriesScreen(self.timeline()).ask(self, self.open_debugger)

    def open_debugger(self, position: int, title: str = "") -> None:
        """Open the debugger on this run, at an event."""
        from raftlab.session import Lane, Session
        from raftlab.tui.debug import DebugScreen

        session = Session([Lane(self.timeline())])
        session.seek(position)
        self.app.push_screen(DebugScreen(session, None, title))

    def _choose_node(self, title: str, command: Callable[[str], AnyCommand], wanted: str | None) -> None:
        cluster = self.cluster()
        options = node_options(cluster, lambda name: not refusal(cluster, command(name)))
        if not any(option.possible for option in options):
            self.refused("No node can do that now.")
            return

        place = next((place for place, option in enumerate(options) if option.value == wanted), 0)
        Chooser(title, options, place).ask(self, lambda name: self.give(command(name)))

    def _cut(self, commands: tuple[AnyCommand, ...]) -> None:
        for command in commands:
            self.give(command)

    def _propose(self, command: Propose) -> None:
        if command.node is None and self.cluster().leader() is None:
            self.refused("There is no leader now, so no node can store the value.")
        else:
            self.give(command)
