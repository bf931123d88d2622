"""The page "Raft words" explains the most important words at the pictures of a correct run. A list has all words."""

from __future__ import annotations

from collections.abc import Callable
from typing import Final

from msgspec.structs import replace

from raftlab.core.commands import Propose, SetTimer
from raftlab.language import tr
from raftlab.session.room.content import Experiment, Preparation, content
from raftlab.session.room.panel import Button, Panel, has_ended, next_button, previous_button
from raftlab.session.room.secret_run import SecretRun

IN_TOUR: Final = ("term", "crown", "candidate", "majority", "higher_term", "client", "entry", "follower", "commit")
"""The tour explains these `definitions` of the game, too."""


class Words:
    """Shows the tour, or the list of all words. The button "Close" calls `leave`."""

    def __init__(self, leave: Callable[[], None]) -> None:
        tour = Experiment("", "", preparation=(Preparation(tr("Raft keeps the same data on these 3 nodes.")),))
        self.player = SecretRun("", [SetTimer("n1", 0), Propose("x=1", "n1")], tour).player
        self.player.go(0)
        self._back, self._shows_list = Button(tr("Close"), leave, "escape"), False

    def panel(self) -> Panel:
        """Return what the screen shows now."""
        player, title = self.player, tr("Raft words")
        if self._shows_list:
            page = "\n".join(f"- {text}" for text in (*content().tour, *content().words))
            return Panel("words", title, buttons=[self._back, Button(tr("Pictures"), self._toggle, "w")], page=page)
        buttons = [next_button(player), self._back]
        if has_ended(player):
            buttons = [replace(self._back, key="enter escape")]  # not translated
        if player.beat:
            buttons.append(previous_button(player))
        buttons.append(Button(tr("List of all words"), self._toggle, "w"))
        return Panel("words", title, buttons=buttons, note=content().tour[player.beat], player=player)

    def _toggle(self) -> None:
        self._shows_list = not self._shows_list
