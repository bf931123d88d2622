"""Show a waiting message while a background thread finds the beats of a long run."""

from __future__ import annotations

from threading import Thread
from typing import TYPE_CHECKING

from raftlab.core.scenario import StoryLine
from raftlab.language import tr
from raftlab.scene.show import Show
from raftlab.scene.story import recite
from raftlab.session.player import Player

if TYPE_CHECKING:
    from collections.abc import Callable

    from raftlab.session.lane import Lane


class WaitingPlayer(Player):
    """Shows the message until `find` has returned the beats. From then on, it is a normal player."""

    def __init__(self, lane: Lane, find: Callable[[], Show]) -> None:
        line = StoryLine(at_us=0, say=tr("Please wait: raftlab is reading all events."))
        super().__init__(lane, Show(recite(lane.timeline, (line,))))
        self.finish()
        self._is_waiting = True
        self._found: Show | Exception | None = None
        self._thread = Thread(target=self._search, args=(find,), name="find-beats", daemon=True)
        self._thread.start()

    def _search(self, find: Callable[[], Show]) -> None:
        try:
            self._found = find()
        except Exception as error:  # `tick` raises it in the main thread.
            self._found = error

    def whole_show(self) -> Show:
        if self._is_waiting:
            self._thread.join()
            self.tick(0)
        return self.show

    @property
    def moving(self) -> bool:
        return self._is_waiting or super().moving

    def tick(self, elapsed_ms: float) -> None:
        if not self._is_waiting:
            super().tick(elapsed_ms)
        elif isinstance(self._found, Exception):
            raise self._found
        elif self._found is not None:
            self.show, self._is_waiting = self._found, False
            self._begin(0, by_key=True)

    def next(self) -> bool:
        return self._is_waiting or super().next()
