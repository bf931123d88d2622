"""Play the beats of a real cluster. The cluster doesn't wait for the picture, and nobody can undo an action."""

from __future__ import annotations

import re
from typing import TYPE_CHECKING, Final

from msgspec.structs import replace

from raftlab.core.commands import Propose
from raftlab.language import tr
from raftlab.scene.show import Show
from raftlab.scene.story import tell
from raftlab.scene.story.beat_families import Commit, Deletion, OldEntryCopy
from raftlab.session.lane import Lane
from raftlab.session.player import Player

if TYPE_CHECKING:
    from raftlab.core.commands import AnyCommand
    from raftlab.core.model import Cluster
    from raftlab.lab.live import LiveEtcd
    from raftlab.scene.scene import Scene
    from raftlab.scene.story import Beat
    from raftlab.trace import Timeline

POLL_MS: Final = 200
"""The player reads the cluster's new events at this interval."""
SETTLE_MS: Final = 400
"""After new events, the player waits this long before it makes beats. A beat also depends on the next events."""
MAX_EVENTS_BEHIND: Final = 10_000
"""The picture can be at most this many events behind. The player leaves out older events."""
_NEWS: Final = (
    "CommandGiven", "NodeCrashed", "NodeRestarted", "NodeRemoved", "BecameFollower", "BecameCandidate", "BecameLeader",
    "EntryAppended", "EntriesAppended", "CommitAdvanced", "ConfigChanged", "ReadAnswered", "SnapshotInstalled",
)  # fmt: skip
_OWN_ENTRY: Final = re.compile(r"`(n\d+ addr|v\d+\.\d+)`")  # not translated


def _show(timeline: Timeline, start: int) -> Show:
    """Return the beats from position `start` on. Leave out beats about etcd's own entries, such as `n1 addr`."""
    story = tell(timeline, start=start)
    beats = [it for it in story.beats if not _is_about_own_entry(it)]
    return Show(story.with_beats(beats) if beats else story)


def _is_about_own_entry(beat: Beat) -> bool:
    return isinstance(beat, Commit | Deletion | OldEntryCopy) and bool(_OWN_ENTRY.fullmatch(beat.what))


class RealPlayer(Player):
    """Plays the events from `_start` to `_stop`.

    After an action or the last beat, it goes on with newer events.
    """

    def __init__(self, live: LiveEtcd) -> None:
        super().__init__(Lane(live.timeline, title=tr("real etcd")), _show(live.timeline, 0))
        self.live = live
        self.playing = True
        self._start, self._stop = 0, len(live.timeline)
        self._action: int | None = None  # This is the position of a command that is not shown yet.
        self._since_poll_ms = 0.0  # the time since the player has read new events
        self._news_ms = 0.0  # the time for which events have waited for their beats
        self._clock_ms = 0.0  # the time since the cluster's first event

    @property
    def moving(self) -> bool:
        """Return True, because new events can come at any time."""
        return True

    @property
    def can_act(self) -> bool:
        return True

    def scene(self) -> Scene:
        """Return the current picture. The last beat shows the present, so it has no animation and its clock runs on."""
        if not self.on_last_beat:
            return super().scene()
        scene = self.show.scene(self.beat, self.show.duration_ms(self.beat))
        # The clock shows only whole seconds, so that the display doesn't have to draw each frame.
        return replace(scene, at_us=max(scene.at_us, int(self._clock_ms // 1000) * 1_000_000))

    def state(self) -> Cluster:
        """Return the cluster's newest state, because a command acts on this state."""
        return self.live.state()

    def act(self, command: AnyCommand | None, most_events: int = 0, *, at_start: bool = False) -> None:
        if command is not None:
            is_behind = not self.on_last_beat or self._has_news(but="BecameCandidate")
            self.live.do(command)
            commands = self.live.timeline.postings("CommandGiven")
            if isinstance(command, Propose) and len(commands) > 1 and is_behind:
                self.playing = True  # First show the effects of the earlier command, such as an election.
            else:
                self._action = self._action or commands[-1]  # The picture will jump to the first unseen command.
            self._news_ms = 0

    def tick(self, elapsed_ms: float) -> None:
        self._poll(elapsed_ms)
        self._play(elapsed_ms)

    def _poll(self, elapsed_ms: float) -> None:
        """Advance the three clocks, and read the cluster's new events if it is time for that."""
        timeline = self.live.timeline
        self._clock_ms = max(self._clock_ms + elapsed_ms, (timeline.end_us - timeline.time_of(0)) / 1000)
        self._since_poll_ms += elapsed_ms
        if self._since_poll_ms >= POLL_MS and self.live.read_some():
            self._since_poll_ms = 0
        self._news_ms = self._news_ms + elapsed_ms if self._has_news() else 0

    def _play(self, elapsed_ms: float) -> None:
        """Begin the beats of the new events if they have waited long enough. Otherwise play the current beats."""
        if self._news_ms >= SETTLE_MS and (self._action or self.on_last_beat):
            # Without PreVote, a node that is cut off starts elections for ever.
            # If nothing else is new, play no animation.
            plays = self._has_news(but="BecameCandidate")
            self.skip_to_now()
            if plays:
                self.playing = True
                self._begin(0, by_key=False)
        elif self.playing or self._moves:
            if self.playing and self.at_ms + elapsed_ms >= self.show.duration_ms(self.beat, by_key=self._by_key):
                self._add_news()
            super().tick(elapsed_ms)

    def skip_to_now(self) -> None:
        """Show the newest picture."""
        if self._has_news():
            self.show, self._start, self._stop = self._beats_from(self._action or self._stop)
        self._action = None
        self.go_to_end()

    def next(self) -> bool:
        """Go to the next beat. Don't stop the replay, because the cluster doesn't wait."""
        self._add_news()
        was_playing, has_next = self.playing, super().next()
        self.playing = was_playing
        return has_next

    def rewind(self) -> None:
        self.go(0)

    def _has_news(self, but: str = "") -> bool:
        """Return whether an important event has no beat yet. Ignore the kind of event that `but` names."""
        return any(at >= self._stop for kind in _NEWS if kind != but for at in self.live.timeline.postings(kind)[-1:])

    def _beats_from(self, start: int) -> tuple[Show, int, int]:
        """Return the beats up to the newest event, and the positions where their events start and stop."""
        timeline = self.live.timeline
        start, stop = max(start, len(timeline) - MAX_EVENTS_BEHIND), len(timeline)
        return _show(timeline, start), start, stop

    def _add_news(self) -> None:
        """Rebuild the beats to include the new events. If the current beat would disappear, keep the old beats."""
        if self._action or self.on_last_beat or not self._has_news():
            return
        beat = self.current_beat
        show, start, stop = self._beats_from(self._start)
        places = [(it.kind, it.position) for it in show.beats]
        if (beat.kind, beat.position) in places:
            self.beat = places.index((beat.kind, beat.position))
            self.show, self._start, self._stop = show, start, stop
