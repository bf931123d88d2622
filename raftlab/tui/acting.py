"""Keys that do something to a cluster: each one asks what is missing, and ends in a command."""

from __future__ import annotations

from typing import TYPE_CHECKING, ClassVar

from textual.binding import BindingType
from textual.screen import Screen

from raftlab.core.commands import AnyCommand
from raftlab.language import tr, tr_as
from raftlab.session.drafts import Cut, Membership
from raftlab.session.menus import Choice, Field, Menus, Question, Writing
from raftlab.tui.chooser import Chooser
from raftlab.tui.choosing import ProposeScreen
from raftlab.tui.columns import CutScreen, MembersScreen
from raftlab.tui.keys import shown
from raftlab.tui.prompt import Prompt

if TYPE_CHECKING:
    from raftlab.core.model import Cluster
    from raftlab.trace import Timeline


class Acting(Screen[None]):
    """A screen whose keys act on the cluster that it shows. `give` carries a command out."""

    BINDINGS: ClassVar[list[BindingType]] = [
        shown("c", "crash", tr_as("key", "crash"), tr("crash a node")),
        shown("r", "restart", tr_as("key", "restart"), tr("restart a crashed node")),
        shown("p", "propose", tr_as("key", "write"), tr("write a value")),
        shown("slash", "cut", tr_as("key", "cut"), tr("cut the network in two"), display="/"),
        shown("x", "heal", tr_as("key", "repair"), tr("repair the network")),
        shown("e", "ask_for('timer')", tr_as("key", "election"), tr("start an election on a node")),
        shown("l", "ask_for('link')", tr("one link"), tr("cut or repair one link, or one direction of it")),
        shown("o", "ask_for('set')", tr_as("key", "parameters"), tr("change the timeouts or another parameter")),
        shown("m", "more", tr_as("key", "more"), tr("more actions, such as reading a key")),
        shown("z", "freeze", tr("pause node"), tr("pause a node, or let a paused node run again")),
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

    def menus(self) -> Menus:
        """Stop the picture, and return the questions about its cluster."""
        self.hold()
        return Menus(self)

    def action_crash(self) -> None:
        self.menus().crash()

    def action_restart(self) -> None:
        self.menus().restart()

    def action_freeze(self) -> None:
        self.menus().pause()

    def action_propose(self) -> None:
        self.menus().write()

    def action_cut(self) -> None:
        self.menus().cut()

    def action_heal(self) -> None:
        self.menus().heal()

    def action_more(self) -> None:
        self.menus().more(self.action_ask_for)

    def action_ask_for(self, name: str) -> None:
        if name == "histories":
            self.action_histories()
        else:
            self.menus().ask_for(name)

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

    def ask(self, question: Question) -> None:
        """Open the window for a question."""
        match question:
            case Choice(title, options, place, then):
                Chooser(title, options, place).ask(self, then)
            case Field(label, value, hint, check, then):
                Prompt(label, value=value, hint=hint, check=check).ask(self, then)
            case Writing():
                ProposeScreen(self.cluster(), question.value).ask(self, question.then)
            case Cut():
                CutScreen(question).ask(self, self._cut)
            case Membership():
                MembersScreen(question).ask(self, self.give)

    def _cut(self, commands: tuple[AnyCommand, ...]) -> None:
        for command in commands:
            self.give(command)
