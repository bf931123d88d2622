"""Find the beats in which a follower gets the entries that it has missed."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final, NamedTuple

from raftlab.core import events as e
from raftlab.core.log import UNKNOWN
from raftlab.core.model import LEADER
from raftlab.language import tr
from raftlab.scene.story.beat import Draft
from raftlab.scene.story.beat_families import CatchUp, Deletion
from raftlab.scene.words import list_or_count

if TYPE_CHECKING:
    from raftlab.scene.story.walk import Handlers, Walk


_RECENT_BEATS: Final = 3
"""A follower can join a beat about catching up among this many last beats."""
_RECENT_DELETIONS: Final = 4
_AFTER_DELETION_US: Final = 200_000
"""If entries arrive this soon after one of the recent deletions, that beat has already shown them."""


class _Start(NamedTuple):
    """A follower begins to catch up with `leader`. At `position`, its log still ends at `last_index`."""

    last_index: int
    position: int
    leader: str


class CatchUps:
    """Creates a beat when a node in `Walk.lagging` has got several missing entries from the leader's log."""

    def __init__(self, walk: Walk) -> None:
        self.walk = walk
        self._starts: dict[str, _Start] = {}
        self.handlers: Handlers = {
            e.EntryAppended: self.store,
            e.EntriesAppended: self.store,
            e.SnapshotInstalled: lambda event: self._starts.pop(event.node, None),  # The snapshot has its own beat.
        }

    def store(self, event: e.EntryAppended | e.EntriesAppended) -> None:
        """Follow a node that gets missing entries. Add a beat when it has caught up with its leader."""
        walk = self.walk
        if walk.before.role is LEADER or event.node not in walk.lagging:
            return
        node, leader = walk.cluster.nodes[event.node], walk.cluster.leader()
        if leader is None or leader.log.last_index is UNKNOWN or walk.before.last_index is UNKNOWN:
            return
        if node.leader not in (None, UNKNOWN, leader.name):  # These entries are from an old leader.
            self._starts.pop(node.name, None)
            return
        start = self._starts.setdefault(node.name, _Start(walk.before.last_index, walk.position - 1, leader.name))
        last_missed = min(walk.lagging[node.name], leader.log.last_index)
        # The leader's newest entry can still be on its way, as for every other follower.
        if node.log.last_index < max(last_missed, leader.log.last_index - 1):
            return
        del self._starts[node.name], walk.lagging[node.name]
        count = node.log.last_index - start.last_index
        had_missed_several = count > 1 and start.last_index < last_missed  # One entry is normal copying.
        if had_missed_several and start.leader == leader.name and not self._has_just_deleted(node.name):
            self._note(node.name, count, start)

    def _has_just_deleted(self, name: str) -> bool:
        recent = self.walk.noted("log.drop", Deletion)[-_RECENT_DELETIONS:]
        return any(name in it.nodes and self.walk.now_us - it.at_us < _AFTER_DELETION_US for it in recent)

    def _note(self, name: str, count: int, start: _Start) -> None:
        """Add a beat for a node that has got `count` entries, or add the node to a recent beat of the same leader."""
        walk, leader = self.walk, start.leader
        recent = (it for it in walk.beats[-_RECENT_BEATS:] if isinstance(it, CatchUp) and it.node == leader)
        beat = next(recent, None) or walk.note(
            CatchUp("log.catchup", *walk.now, node=leader, action_start=start.position, entries_per_node={})
        )
        beat.position, beat.entries_per_node[name] = walk.position, count
        text = tr("{who} gets its {count} missing entries.", who=name, count=count)
        if len(beat.nodes) > 1:
            text = tr("{who} get their missing entries.", who=list_or_count(beat.nodes))
        beat.draft = Draft(text, tr("Leader {node} sends these entries from its own log.", node=leader))
