"""The screen that animates a real etcd cluster while it runs."""

from __future__ import annotations

import re
import shlex
import sys
from pathlib import Path
from time import monotonic
from typing import Final

from rich.cells import cell_len
lazy from textual.app import ComposeResult

from raftlab.language import sentences, tr
from raftlab.scene.cells import BOLD
from raftlab.scene.picture import MEMBERS
from raftlab.session import Opened, Session
from raftlab.session.following import Following
from raftlab.session.menus import Menus, Question
from raftlab.session.questions import Writing
from raftlab.session.real_guide import RealGuide
from raftlab.session.real_player import RealPlayer
from raftlab.tui.bars import TitleLine
from raftlab.tui.keys import KeyLine
from raftlab.tui.modal import is_open
from raftlab.tui.pane import Line, Piece
from raftlab.tui.prose import ProsePane, flow, marked
from raftlab.tui.scene_view import SceneView
from raftlab.tui.watch import WatchScreen
lazy from raftlab.lab.live import LiveEtcd
lazy from raftlab.tui.debug import DebugScreen

_OFFERED: Final = ("read", "transfer", "members", "link")
_REFUSAL_S: Final = 6
_HIGH_WINDOW: Final = 32
_OWN_ENTRIES: Final = {
    "–": tr("[{entry}] is a new leader's empty entry."),
    r"v\d+\.\d+": tr("[{entry}] is etcd's version."),
    r"n\d+ addr": tr("[{entry}] stores a node's address."),  # not translated
    r"\+n\d+": tr("[{entry}] adds a voter."),
    re.escape(MEMBERS): tr("[{entry}] changes the list of nodes."),
}


class Guide(ProsePane):
    """Shows what has happened, what to try next, and what the numbers and entries in the picture mean."""

    DEFAULT_CSS = "Guide { border-top: solid $border; border-title-color: $foreground; }"

    def __init__(self, player: RealPlayer) -> None:
        super().__init__()
        self._player, self._guide = player, RealGuide(player.live.timeline)
        self.border_title = tr("What has happened in the cluster")
        self._refusal, self._refused_at = "", 0.0

    def refuse(self, words: str) -> None:
        """Show why an action is not possible. For some seconds, these words replace the advice."""
        self._refusal, self._refused_at = words, monotonic()
        self.update()

    def update(self) -> None:
        """Show the newest lines. This pane has a fixed height, so the picture keeps its size."""
        self._guide.catch_up()
        width = self.screen.size.width - 2
        height, most_history = (11, 7) if self.screen.size.height >= _HIGH_WINDOW else (6, 4)
        advice = [marked(self._advice(), attributes=BOLD)]
        if self._refusal and monotonic() - self._refused_at < _REFUSAL_S:
            advice = flow(marked(self._refusal, "gold_text", BOLD), width)[: height - 1]
        room = height - len(advice)
        history = self._history(min(most_history, room), width)
        meanings = [marked(text, "muted") for text in self._meanings()]
        # If there are too few lines, leave out the first explanations.
        meanings = meanings[max(0, len(meanings) + len(history) - room) :]
        gap: list[Line] = [()] * (room - len(history) - len(meanings))
        self.styles.height = height + 1  # The border needs a line.
        self.show_lines([*history, *gap, *advice, *meanings])

    def _history(self, most: int, width: int) -> list[Line]:
        """Return at most `most` lines with the newest things that have happened."""
        history: list[Line] = []
        for at_us, text in reversed(self._guide.history):
            when = f"{at_us / 1e6:5.1f} s  "
            rows = flow(marked(text), width - len(when))[:most]
            if len(history) + len(rows) > most:
                break
            history[:0] = [(Piece(" " * len(when) if number else when), *row) for number, row in enumerate(rows)]
        return history

    def rows(self, line: Line, room: int) -> list[Line]:
        return super().rows(line, room)[:1]

    def _advice(self) -> str:
        """Return what to do next. While the picture still shows the user's last action, suggest no new action."""
        player = self._player
        if player.on_last_beat or not player.live.timeline.postings("CommandGiven"):
            return self._guide.next_try() or self._etcdctl()
        if player.playing:
            return tr("Watch the picture. Press `space` to stop, or `←` to go back.")
        return tr("The picture has stopped. Press `space` to continue.")

    def _meanings(self) -> list[str]:
        """Return a line about terms and a line about logs. If the picture has etcd's own entries, add a third line."""
        picture, meanings = self._player.scene().after, dict(_OWN_ENTRIES)
        cells = [cell for row in picture.rows for cell in row.log if cell.index in picture.columns]
        line = tr("etcd adds some entries by itself.") if self.size.width >= 100 else tr("etcd's own entries:")
        start = line
        # Explain the newest entries first, because a narrow picture leaves out old entries.
        for cell in sorted(cells, key=lambda it: -it.index):
            if pattern := next((it for it in meanings if re.fullmatch(it, cell.text)), None):
                meaning = meanings.pop(pattern).format(entry=cell.text)
                longer = sentences(line, meaning)
                line = longer if cell_len(longer) < self.size.width - 1 else line
        terms = tr("The number after a node's name is its term: the number of an election period.")
        boxes = tr("Each box is an entry of a node's log. A number in a box is the entry's term.")
        return [terms, boxes] if line == start else [terms, boxes, line]

    def _etcdctl(self) -> str:
        """Return an `etcdctl` command for the current leader. Return "" if there is no leader, or no room."""
        live = self._player.live
        leader = live.timeline.state(len(live.timeline) - 1).leader()
        if not (leader and (node := live.cluster.nodes.get(leader.name))):
            return ""
        ours = Path(sys.executable).with_name("etcdctl")  # This folder might not be on the user's PATH.
        program = shlex.quote(str(ours)) if ours.exists() else ours.name
        command = f"`{program} --endpoints={node.endpoint.url} put x 1`"  # not translated
        texts = (tr("In another terminal: {command}", command=command), command)
        return next((text for text in texts if cell_len(text) <= self.size.width), "")


class _Growing(Following):
    """Lets the debugger follow a timeline that grows in memory, without a file."""

    def look(self) -> Opened:
        return self.opened


class RealEtcdScreen(WatchScreen):
    """Shows a real cluster. It has the keys of WatchScreen, except those that work only in a simulation."""

    player: RealPlayer
    shows_roles = False  # The roles can change while the user types.

    def symbols(self) -> list[tuple[str, str]]:
        """Return the symbols that only this screen has, for the help."""
        return [
            ("–", tr("an empty entry")),
            ("n1 addr", tr("an entry with the address of n1")),  # not translated
            ("v3.5", tr("an entry with the version of etcd")),
        ]

    def __init__(self, live: LiveEtcd) -> None:
        super().__init__(RealPlayer(live), tr("real etcd"))
        self._was_playing = False

    def compose(self) -> ComposeResult:
        *above, keys = super().compose()
        yield from (*above, Guide(self.player), keys)

    def on_screen_suspend(self) -> None:
        self._was_playing = self.player.playing

    def on_screen_resume(self) -> None:
        """Continue playing if another screen interrupted the animation. The real cluster has kept running."""
        self.player.playing |= self._was_playing

    def on_mount(self) -> None:
        self.set_interval(0.5, self.update_views)

    def update_views(self) -> None:
        if is_open(self):
            note = tr("live") if self.player.on_last_beat else tr("slow replay. Press End to catch up")
            self.query_one(TitleLine).show(self._title, "", note)
            self.query_one(Guide).update()
            self.query_one(SceneView).follow()
            self.query_one(KeyLine).redraw()

    def refused(self, words: str) -> None:
        self.query_one(Guide).refuse(words)  # A pop-up would cover the list of what has happened.

    def action_end(self, beat: int) -> None:
        if beat < 0:
            self.player.skip_to_now()
        super().action_end(beat)

    def menus(self) -> Menus:
        return Menus(self, with_delays=True)

    def ask(self, question: Question) -> None:
        if isinstance(question, Writing):
            question.then = self.give  # Don't check that there is a leader: etcd accepts requests in an election, too.
        else:
            self.action_end(-1)  # The dialog is about the cluster's current state, so show that state.
        super().ask(question)

    def offers(self, word: str) -> bool:
        return word in _OFFERED

    def check_action(self, action: str, parameters: tuple[object, ...]) -> bool:
        return action != "undo" and (action != "ask_for" or parameters[0] in _OFFERED)

    def key_label(self, action: str) -> str | None:
        """Hide the keys "back" and "play" from the last line, to make room for the keys that change the cluster."""
        return None if action in ("back", "play") else super().key_label(action)

    def open_debugger(self, position: int, title: str = "") -> None:
        session, opened = Session.at(self.timeline(), position), Opened(self.timeline(), [], [])
        self.app.push_screen(DebugScreen(session, None, title, following=_Growing((), None, opened)))
