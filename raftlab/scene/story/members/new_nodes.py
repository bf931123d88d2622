"""Find the beats about new nodes that must copy the leader's log before they become voters."""

from __future__ import annotations

from typing import TYPE_CHECKING

from raftlab.core import events as e
from raftlab.core.log import UNKNOWN
from raftlab.language import tr
from raftlab.scene.reach import runs
from raftlab.scene.story.beat import Beat, Draft
from raftlab.scene.story.beat_families import NewNodes
from raftlab.scene.story.members.lists import end_of_change
from raftlab.scene.words import list_or_count
from raftlab.trace.looking_back import Past

if TYPE_CHECKING:
    from raftlab.scene.story.walk import Handlers, Walk


class FutureVoters:
    """Creates beats when new nodes begin to catch up, and when their membership change ends without a result."""

    def __init__(self, walk: Walk) -> None:
        self.walk = walk
        earlier = Past(walk.timeline, walk.start).back(e.CatchUpStarted, e.CatchUpEnded, e.BecameLeader)
        _, last = next(earlier, (0, None))
        self._is_catching_up = isinstance(last, e.CatchUpStarted)  # A story can begin in the middle of a change.
        self.handlers: Handlers = {
            e.CatchUpStarted: self.start,
            e.CatchUpEnded: self.end,
            e.BecameLeader: self.change_leader,
        }

    def start(self, event: e.CatchUpStarted) -> None:
        """Add a beat when new nodes start to get the log. Skip nodes that already have it, or can't get it now."""
        walk, cluster, leader = self.walk, self.walk.cluster, str(event.node)
        self._is_catching_up = True
        reachable = (
            cluster.nodes[it] for it in event.new_nodes if runs(cluster, it) and not cluster.is_cut(leader, it)
        )
        new = [it.name for it in reachable if it.log.last_index is UNKNOWN or it.log.last_index < event.up_to]
        if not new:
            return
        for name in new:
            walk.lagging.pop(name, None)  # This beat shows how they catch up, so they need no "log.catchup".
        for beat in walk.noted("conf.learner", Beat)[-1:]:
            if beat.at_us == event.at_us:  # The leader has added these learners as part of the same change.
                walk.forget(beat)
        draft = Draft(
            tr("{node} first sends the log to {who}.", node=leader, who=list_or_count(new)),
            tr("Otherwise, a new voter with an empty log could delay the commits."),
        )
        walk.note(
            NewNodes(
                "conf.learn", *walk.now, node=leader, nodes=new, catch_up_index=event.up_to, caught_up=new, draft=draft
            )
        )

    def end(self, event: e.CatchUpEnded) -> None:
        """Add a beat if the leader gives up a membership change, because a new node doesn't catch up."""
        self._is_catching_up = False
        if event.outcome != "done":
            leader, node = str(event.node), event.new_node or tr("A new node")
            because = tr("{node} copies the leader's log too slowly.", node=node)
            if event.outcome == "silent":
                because = tr("{node} hasn't answered for a long time.", node=node)
            draft = Draft(tr("{node} cancels the membership change.", node=leader), because)
            self.walk.note(Beat("conf.end", *self.walk.now, node=leader, draft=draft))

    def change_leader(self, event: e.BecameLeader) -> None:
        """Add a beat if the leader changes while new nodes catch up. The new leader doesn't know about these nodes."""
        if self._is_catching_up:
            text = tr("{node} doesn't continue the membership change.", node=event.node)
            draft = Draft(text, tr("The new list of voters isn't in any log. You can ask for the change again."))
            after_win = self.walk.at(min(self.walk.position + 1, self.walk.stop - 1))
            self.walk.note(Beat("conf.lost", *after_win, node=str(event.node), draft=draft))
            self._is_catching_up = False

    def finish(self) -> None:
        """After the last event, find out which new nodes really catch up. For log files, we assume that all do."""
        if self.walk.timeline.header.is_simulation:
            for beat in self.walk.noted("conf.learn", NewNodes):
                nodes = self.walk.timeline.state(end_of_change(self.walk, beat)).nodes
                beat.caught_up = [name for name in beat.nodes if nodes[name].log.last_index >= beat.catch_up_index]
