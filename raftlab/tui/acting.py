"""The keys that change a cluster. Most keys first open a dialog, for example to ask which node to crash."""

from __future__ import annotations

from typing import ClassVar
lazy from collections.abc import Callable

from textual.binding import Binding, BindingType
from textual.screen import Screen

from raftlab.core.commands import AnyCommand, Propose
from raftlab.language import tr, tr_as, typed
from raftlab.session.actions import present
from raftlab.session.cluster_keys import CLUSTER_KEYS
from raftlab.session.drafts import Cut, Membership
from raftlab.session.menus import Menus, Question
from raftlab.session.questions import AnswerCheck, Choice, Field, Writing
from raftlab.tui.chooser import Chooser
from raftlab.tui.columns import CutScreen, MembersScreen
from raftlab.tui.keys import shown
from raftlab.tui.prompt import KEYS_HINT, Prompt
from raftlab.view.looks import to_the_leader, word_for
lazy from raftlab.core.model import Cluster
lazy from raftlab.session import Session
lazy from raftlab.trace import Timeline
lazy from raftlab.tui.debug import DebugScreen
lazy from raftlab.tui.histories import HistoriesScreen


def binding_for(name: str) -> Binding:
    """Return the binding for a row of `CLUSTER_KEYS`."""
    row = CLUSTER_KEYS[name]
    action = f"open_menu({name!r})" if row.menu else f"ask_for({name!r})"
    if row.key == "/":
        return shown("slash", action, row.label, row.tip, display="/")
    return shown(row.key, action, row.label, row.tip)


class ProposeScreen(Prompt):
    """Asks for a value to write. The request goes to the leader, unless the user chooses a node with tab."""

    BINDINGS: ClassVar[list[BindingType]] = [
        Binding("tab", "target(1)", tr("ask another node"), priority=True),
        Binding("shift+tab", "target(-1)", tr("ask another node"), show=False, priority=True),
    ]

    def __init__(self, cluster: Cluster, value: str, check: Callable[[str], None], *, with_roles: bool) -> None:
        super().__init__(tr_as("key", "write"), value=value, check=check)
        text = tr("to {name} ({role})") if with_roles else tr("to {name}")
        self._targets: list[tuple[str | None, str]] = [(None, to_the_leader(cluster))]
        for name, node in present(cluster).items():
            self._targets.append((name, text.format(name=name, role=word_for(cluster, node))))
        self._place = 0

    def on_mount(self) -> None:
        self.action_target(0)

    def action_target(self, way: int) -> None:
        self._place = (self._place + way) % len(self._targets)
        _, words = self._targets[self._place]
        self._hint = f"{words} · {tr('tab: another node · enter: send · esc: close')}"
        self._words.update(self._hint)

    def command(self, text: str) -> Propose:
        """Return the command that sends `text` to the chosen node."""
        node, _ = self._targets[self._place]
        return Propose(typed(text).strip(), node)


class Acting(Screen[None]):
    """The base class for screens on which the user can change a cluster."""

    BINDINGS: ClassVar[list[BindingType]] = [binding_for(name) for name in CLUSTER_KEYS]

    shows_roles: ClassVar[bool] = True
    """Whether the dialog for a client's command names each node's role."""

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

    def check_text(self, text: str) -> None:
        """Raise a RaftlabError if a client can't send this text. The dialog then stays open."""

    def refused(self, words: str) -> None:
        """Show the user why an action is not possible."""
        self.notify(words, severity="warning", timeout=6)

    def offers(self, word: str) -> bool:
        """Return whether this screen offers a command. `word` is the command's name in scenarios, such as "crash"."""
        return True

    def parameters(self) -> tuple[str, ...]:
        """Return the parameters that the user can change here. An empty tuple selects the default list."""
        return ()

    def suggestions(self) -> tuple[str, ...]:
        """Return the client's commands that the user can choose without typing."""
        return ()

    # -- keys -------------------------------------------------------------------------------------------------------

    def menus(self) -> Menus:
        """Pause the animation, and return the menus for the cluster on the screen."""
        self.hold()
        return Menus(self)

    def action_open_menu(self, name: str) -> None:
        """Handle a key of `CLUSTER_KEYS` that has its own menu."""
        if menu := CLUSTER_KEYS[name].menu:
            menu(self.menus())

    def action_ask_for(self, name: str) -> None:
        """Handle the key for a row of `ACTIONS`."""
        self.menus().ask_for(name)

    def open_debugger(self, position: int, title: str = "") -> None:
        """Open the debugger on this run, at the event `position`."""
        self.app.push_screen(DebugScreen(Session.at(self.timeline(), position), None, title))

    def ask(self, question: Question) -> None:
        """Open the dialog that asks `question`."""
        match question:
            case Choice(title, options, place, then, hint, takes_text):
                chooser = Chooser(title, options, place, hint=hint, check=self.check_text if takes_text else None)
                chooser.add_class("in-corner", update=False).ask(self, then)
            case Field(label, value, hint, check, then):
                prompt = Prompt(label, value=value, hint=f"{hint} · {KEYS_HINT}", check=lambda text: check(typed(text)))
                prompt.ask(self, lambda text: then(typed(text)))
            case Writing():
                dialog = ProposeScreen(self.cluster(), question.value, self.check_text, with_roles=self.shows_roles)
                dialog.ask(self, lambda text: question.then(dialog.command(text)))
            case Cut():
                CutScreen(question, offers_one_way=self.offers("link")).ask(self, self._cut)
            case Membership():
                MembersScreen(question, with_joint=self.offers("joint")).ask(self, self.give)
            case AnswerCheck():
                HistoriesScreen(self.timeline()).ask(self, self.open_debugger)

    def _cut(self, commands: tuple[AnyCommand, ...]) -> None:
        for command in commands:
            self.give(command)
