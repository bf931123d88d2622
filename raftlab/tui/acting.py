"""The keys that change a cluster. Most keys first open a dialog, for example to ask which node to crash."""

from __future__ import annotations

from typing import TYPE_CHECKING, ClassVar

from textual.binding import BindingType
from textual.screen import Screen

from raftlab.core.commands import AnyCommand
from raftlab.language import tr, tr_as, typed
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
    """The base class for screens on which the user can change a cluster."""

    BINDINGS: ClassVar[list[BindingType]] = [
        shown("c", "crash", tr_as("key", "crash"), tr("crash a node")),
        shown("r", "restart", tr_as("key", "restart"), tr("restart a crashed node")),
        shown("p", "propose", tr_as("key", "write"), tr("write a value")),
        shown("slash", "cut", tr_as("key", "cut"), tr("cut the network into two parts"), display="/"),
        shown("x", "heal", tr_as("key", "repair"), tr("repair the network")),
        shown("e", "ask_for('timer')", tr_as("key", "election"), tr("start an election on a node")),
        shown("l", "ask_for('link')", tr("one link"), tr("cut or repair one link, or one direction of it")),
        shown("o", "ask_for('set')", tr_as("key", "parameters"), tr("change the timeouts or another parameter")),
        shown("m", "more", tr_as("key", "more"), tr("more actions, such as reading a value")),
        shown("z", "pause_node", tr("pause node"), tr("pause a node, or let a paused node run again")),
    ]

    # -- methods for subclasses -----------------------------------------------------------------------------------

    def hold(self) -> None:
        """Pause the animation while the user chooses what to do."""

    def cluster(self) -> Cluster:
        """Return the state of the cluster that is on the screen."""
        raise NotImplementedError

    def timeline(self) -> Timeline:
        """Return all events of the cluster that is on the screen."""
        raise NotImplementedError

    def give(self, command: AnyCommand) -> None:
        """Give a command to the cluster. If the command is refused, show the reason."""

    def refused(self, words: str) -> None:
        """Show the user why an action is not possible."""
        self.notify(words, severity="warning", timeout=6)

    def offers(self, word: str) -> bool:
        """Return whether this screen offers a command. `word` is the command's name in scenarios, such as "crash"."""
        return True

    def parameters(self) -> tuple[str, ...]:
        """Return the parameters that the user can change here. An empty tuple selects the default list."""
        return ()

    # -- keys -------------------------------------------------------------------------------------------------------

    def menus(self) -> Menus:
        """Pause the animation, and return the menus for the cluster on the screen."""
        self.hold()
        return Menus(self)

    def action_crash(self) -> None:
        self.menus().crash()

    def action_restart(self) -> None:
        self.menus().restart()

    def action_pause_node(self) -> None:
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
        """Check the answers that clients got. If an answer is wrong, the user can open it in the debugger."""
        from raftlab.tui.histories import HistoriesScreen

        self.hold()
        HistoriesScreen(self.timeline()).ask(self, self.open_debugger)

    def open_debugger(self, position: int, title: str = "") -> None:
        """Open the debugger on this run, at the event `position`."""
        from raftlab.session import Lane, Session
        from raftlab.tui.debug import DebugScreen

        session = Session([Lane(self.timeline())])
        session.seek(position)
        self.app.push_screen(DebugScreen(session, None, title))

    def ask(self, question: Question) -> None:
        """Open the dialog that asks `question`."""
        match question:
            case Choice(title, options, place, then, hint, takes_text):
                Chooser(title, options, place, hint=hint, takes_text=takes_text).ask(self, then)
            case Field(label, value, hint, check, then):
                prompt = Prompt(label, value=value, hint=hint, check=lambda text: check(typed(text)))
                prompt.ask(self, lambda text: then(typed(text)))
            case Writing():
                ProposeScreen(self.cluster(), question.value).ask(self, question.then)
            case Cut():
                CutScreen(question, offers_one_way=self.offers("link")).ask(self, self._cut)
            case Membership():
                MembersScreen(question, with_joint=self.offers("joint")).ask(self, self.give)

    def _cut(self, commands: tuple[AnyCommand, ...]) -> None:
        for command in commands:
            self.give(command)
