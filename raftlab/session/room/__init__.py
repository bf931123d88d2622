"""In the Break Raft room, you switch a rule off and see what breaks, or you find the rule that is off."""

from __future__ import annotations

from random import sample

from msgspec.structs import replace

from raftlab.core.errors import RaftlabError
from raftlab.language import tr
from raftlab.session.room.content import content
from raftlab.session.room.experiments import suspects
from raftlab.session.room.game import Game
from raftlab.session.room.panel import Button, Panel, paragraphs
from raftlab.session.room.trial import Trial
from raftlab.session.room.words import IN_TOUR, Words

__all__ = ["Button", "Panel", "Room"]


class Room:
    """The state of Break Raft.

    A display draws `panel()`, and calls `take` with the button that the user chose. While `is_moving()` is true, the
    display also calls `tick`.
    """

    def __init__(self, name: str = "") -> None:
        self.game = Game(sample(suspects(), len(suspects())))
        self.trial: Trial | None = None
        self._words: Words | None = None
        self.name = name
        self.open(name)

    def open(self, name: str) -> None:
        """Open a page: "game", a famous mistake, a rule, or "" for the list. Another `name` raises RaftlabError."""
        if famous := content().famous.get(name):
            self.trial = Trial(famous.variant, famous.title, famous.about)
        elif rule := content().rules.get(name):
            self.trial = Trial(name, rule.title)
        elif name in ("", "game"):
            self.trial = None
            self.game.renew()
        else:
            text = tr("raftlab doesn't know this name. Try one of these names: {names}. Or name a rule: {rules}.")
            names, rules = ", ".join(["game", *content().famous]), ", ".join(content().rules)
            raise RaftlabError(text.format(names=names, rules=rules))
        if name and not self.name:  # The list of rules has already shown the welcome.
            self.game.welcome = ""
        self.name, self._words = name, None

    def panel(self) -> Panel:
        """Return what the screen shows now."""
        if self._words:
            return self._words.panel()
        page = self.trial or self.game
        panel = page.panel() if self.name else _entrance(self.game)
        return replace(panel, buttons=[*panel.buttons, Button(tr("Raft words"), self._toggle_words, "w ?")])

    def _toggle_words(self) -> None:
        if self._words and self._words.player.on_last_beat:
            self.game.definitions.skip(IN_TOUR)
        self._words = None if self._words else Words(self._toggle_words)

    def take(self, button: Button) -> None:
        """Handle a press of a button."""
        if isinstance(button.then, str):
            self.open(button.then)
        else:
            button.then()

    def is_moving(self) -> bool:
        """Return whether a search is running or a picture is moving."""
        player = self.panel().player
        return player.moving if player else bool(self.trial and self.trial.is_searching)

    def tick(self, elapsed_ms: float) -> None:
        """Move the animation forward, or continue the search for a short time."""
        if player := self.panel().player:
            player.tick(elapsed_ms)
        elif self.trial and self.trial.is_searching:
            self.trial.work()


def _entrance(game: Game) -> Panel:
    about = tr("The nodes secretly ignore one rule. Try experiments, and find this rule.")
    options = [Button(tr("Which rule is off?"), "game", "g", about, tr("10 minutes"), "game", tr("Play the game"))]
    for name, it in content().famous.items():
        options.append(Button(it.title, name, note=it.about, look="famous", group=tr("See a famous mistake")))
    for group, names in content().groups.items():
        for name in names:
            rule = content().rules[name]
            options.append(Button(rule.title, name, note=rule.sentence, look="switch", group=group))
    text = paragraphs(
        game.welcome,
        tr("Why does Raft need each of its rules? Switch one off. Then raftlab searches for a run that goes wrong."),
    )
    return Panel("entrance", tr("Break Raft"), text, options=options)
