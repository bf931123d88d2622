"""The screen that animates a run step by step. The user's actions change what happens next."""

from __future__ import annotations

from typing import TYPE_CHECKING, ClassVar

from textual.binding import BindingType

from raftlab.core.errors import CommandError
from raftlab.language import tr, tr_as
from raftlab.scene.show import Show
from raftlab.scene.story import tell
from raftlab.session.lane import Lane
from raftlab.session.player import Player
from raftlab.tui.acting import Acting
from raftlab.tui.bars import TitleLine
from raftlab.tui.keys import KeyLine, hidden, shown
from raftlab.tui.modal import is_open
from raftlab.tui.scene_view import SceneView
from raftlab.view.modified import modified_label, variants_of

if TYPE_CHECKING:
    from textual.app import ComposeResult

    from raftlab.core.commands import AnyCommand
    from raftlab.core.model import Cluster
    from raftlab.trace import Timeline


class WatchScreen(Acting):
    """Plays the animation of a run. After the last step, the user can let the simulation continue."""

    BINDINGS: ClassVar[list[BindingType]] = [
        shown("right,enter,pagedown", "next", tr_as("key", "next"), tr("play the next step"), display="→"),
        shown("left,pageup", "back", tr_as("key", "back"), tr("go to the previous step"), display="←"),
        shown("space", "play", tr_as("key", "play"), tr("play or pause")),
        *Acting.BINDINGS,
        shown("u", "undo", tr_as("key", "undo"), tr("undo your last action")),
        hidden("home", "end(0)", tr("go to the beginning")),
        hidden("end", "end(-1)", tr("go to the end")),
        shown("d", "debug", tr_as("key", "debugger"), tr("open the debugger, to see every event")),
        shown("q", "app.go_back", tr_as("key", "quit"), tr("go back, or leave")),
    ]

    def __init__(self, player: Player, title: str = "") -> None:
        super().__init__()
        self.player = player
        self._title = title or player.lane.title

    @classmethod
    def at(cls, timeline: Timeline, position: int, title: str = "") -> WatchScreen:
        """Return a screen that continues the simulation after an event."""
        lane = Lane(timeline, title=title)
        player = Player(lane, Show(tell(timeline, start=max(0, position), stop=max(0, position) + 1)))
        player.act(None)
        return cls(player, title)

    def compose(self) -> ComposeResult:
        yield TitleLine(id="title")
        yield SceneView(self.player, id="picture")
        yield KeyLine(id="keys")

    def on_mount(self) -> None:
        self.player.begin()
        self.call_after_refresh(self.update_views)

    def on_screen_suspend(self) -> None:
        self.player.finish()

    def update_views(self) -> None:
        """Redraw the screen for the current step."""
        if is_open(self):
            label = modified_label(variants_of(self.timeline(), self.cluster()))
            note = tr("now you decide what happens") if self.player.has_acted else ""
            self.query_one(TitleLine).show(self._title, "", note, "", label)
            self.query_one(SceneView).follow()
            self.query_one(KeyLine).redraw()

    # -- playing ----------------------------------------------------------------------------------------------------

    def action_next(self) -> None:
        """Play the next step. After the last step, continue the simulation if that is possible."""
        if not self.player.next():
            if self.player.can_act:
                self.player.act(None)
            else:
                self.notify(tr("This was the last step."), timeout=3)
        self.update_views()

    def action_back(self) -> None:
        self.player.back()
        self.update_views()

    def action_play(self) -> None:
        self.player.play()
        self.update_views()

    def action_end(self, beat: int) -> None:
        """Go to the first step (`beat` = 0) or to the last one (-1)."""
        self.player.go(beat if beat >= 0 else len(self.player.show.beats) - 1)
        self.update_views()

    def action_undo(self) -> None:
        if not self.player.undo():
            self.refused(tr("You have changed nothing yet."))
        self.update_views()

    def action_debug(self) -> None:
        self.open_debugger(self.player.show.last_of(self.player.beat), self._title)

    # -- acting -----------------------------------------------------------------------------------------------------

    def hold(self) -> None:
        self.player.finish_step()
        self.update_views()

    def cluster(self) -> Cluster:
        return self.player.state()

    def timeline(self) -> Timeline:
        return self.player.lane.timeline

    def give(self, command: AnyCommand) -> None:
        try:
            self.player.act(command)
        except CommandError as error:
            self.refused(str(error))
        self.update_views()

    def key_label(self, action: str) -> str | None:
        """Return the label of a key in the last line, "" for the default label, or None to hide the key."""
        if action.startswith("ask_for"):
            return None  # The last line has no room for these keys. The menu `m` lists their actions.
        return tr_as("key", "stop") if action == "play" and self.player.playing else ""
