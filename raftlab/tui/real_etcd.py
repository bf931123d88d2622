"""The story of a real etcd cluster while it runs."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from raftlab.language import tr
from raftlab.session import Lane, Opened, Session
from raftlab.session.drafts import Membership
from raftlab.session.following import Following
from raftlab.session.menus import Menus, Question, Writing
from raftlab.session.real_player import RealPlayer
from raftlab.tui.bars import TitleLine
from raftlab.tui.columns import MembersScreen
from raftlab.tui.keys import KeyLine
from raftlab.tui.scene_view import SceneView
from raftlab.tui.watch import WatchScreen

if TYPE_CHECKING:
    from raftlab.lab.live import LiveEtcd

_OFFERED: Final = ("read", "transfer", "members", "link")


class _Growing(Following):
    """Lets the debugger follow a timeline that the player fills."""

    def look(self) -> Opened:
        return self.opened


class RealEtcdScreen(WatchScreen):
    """Has the keys of a simulation, except those that a real cluster can't obey."""

    UNUSED_KEYS: Final = ("e", "o", "u")
    SIGNS: Final = (
        ("–", tr("an empty entry")),
        ("n1 up", tr("an entry with the address of n1")),  # not for people
        ("v3.5", tr("an entry with the version of etcd")),
    )
    player: RealPlayer

    def __init__(self, live: LiveEtcd) -> None:
        super().__init__(RealPlayer(live), tr("real etcd"))
        self._was_playing = False

    def on_screen_suspend(self) -> None:
        self._was_playing = self.player.playing

    def on_screen_resume(self) -> None:
        """Go on with the replay, because the cluster has not waited."""
        self.player.playing |= self._was_playing

    def on_mount(self) -> None:
        self.set_interval(0.5, self.update_views)

    def update_views(self) -> None:
        if self.is_mounted and self.children:
            note = tr("live") if self.player.shows_now else tr("slow replay (End: live)")
            live = self.player.live
            leader = live.timeline.state(len(live.timeline) - 1).leader()
            node = live.cluster.nodes.get(leader.name) if leader else None
            self.query_one(TitleLine).show(
                tr("real etcd, leader at {url}", url=node.endpoint.url) if node else self._title, "", note
            )
            self.query_one(SceneView).follow()
            self.query_one(KeyLine).redraw()
            while self.player.live.refusals:
                self.notify(self.player.live.refusals.pop(0), severity="warning", timeout=8, markup=False)

    def action_end(self, beat: int) -> None:
        if beat < 0:
            self.player.skip_to_now()
        super().action_end(beat)

    def menus(self) -> Menus:
        return Menus(self, with_delays=True)

    def ask(self, question: Question) -> None:
        if isinstance(question, Writing):
            question = Writing(question.value, self.give)  # etcd takes a request during an election, too.
        else:
            self.action_end(-1)  # The question is about the present, so the picture must show it.
        if isinstance(question, Membership):
            MembersScreen(question, with_joint=False).ask(self, self.give)
        else:
            super().ask(question)

    def offers(self, word: str) -> bool:
        return word in _OFFERED

    def check_action(self, action: str, parameters: tuple[object, ...]) -> bool:
        return action != "undo" and (action != "deed" or parameters[0] in _OFFERED)

    def key_words(self, action: str) -> str | None:
        """Leave room for the keys that act: the story plays by itself."""
        return None if action in ("back", "play") else super().key_words(action)

    def open_debugger(self, position: int, title: str = "") -> None:
        from raftlab.tui.debug import DebugScreen

        session, opened = Session([Lane(self.timeline())]), Opened(self.timeline(), [], [])
        session.seek(position)
        self.app.push_screen(DebugScreen(session, None, title, following=_Growing((), None, opened)))
