"""Collect the faults and repairs that happen at the same time, and make one beat of them."""

from __future__ import annotations

from typing import TYPE_CHECKING

from raftlab.core import events as e
from raftlab.core.commands import ChangeMembers
from raftlab.core.model import LEADER
from raftlab.core.quorum import configuration
from raftlab.core.widths import cells
from raftlab.language import sentences
from raftlab.scene.reach import runs
from raftlab.scene.story.beat import LONGEST_SENTENCE, Draft
from raftlab.scene.story.beat_families import Fault
from raftlab.scene.story.faults.group import RETURNS, STOPS, FaultGroup
from raftlab.scene.story.faults.network import describe_links
from raftlab.scene.story.faults.nodes import NodeFaults
from raftlab.scene.story.faults.settings import describe_settings

if TYPE_CHECKING:
    from raftlab.scene.story.walk import Handlers, Walk


class Faults:
    """Creates one beat for all faults and repairs that happen at the same time."""

    def __init__(self, walk: Walk) -> None:
        self.walk = walk
        self._group: FaultGroup | None = None  # These events have no beat yet.
        self._nodes = NodeFaults(walk)
        self.handlers: Handlers = {
            **dict.fromkeys((*STOPS, *RETURNS, e.ClockChanged, e.DiskChanged), self.collect),
            e.ParameterSet: self.parameter,
            e.LinkChanged: self.link,
            e.NodeJoined: lambda event: self.finish(),
            e.CommandGiven: lambda event: self.finish() if isinstance(event.command, ChangeMembers) else None,
        }

    def collect(self, event: e.Event) -> None:
        """Remember a fault or a repair. We make its beat when an event with a later time arrives."""
        walk = self.walk
        group = self._group = self._group or FaultGroup(walk.position, walk.position, configuration(walk.cluster))
        group.last = walk.position
        group.events.append(event)
        if walk.before.role is LEADER:
            group.on_leaders.append(event)
        if isinstance(event, RETURNS):
            # `finish` would do this too late: after a pause, a node handles its waiting messages at once.
            walk.note_lagging(str(event.node))

    def parameter(self, event: e.ParameterSet) -> None:
        """Remember a changed parameter, unless it was switched off."""
        if event.value is not False:
            self.collect(event)

    def link(self, event: e.LinkChanged) -> None:
        """Remember a link that was cut or repaired."""
        before = self.walk.before.link
        if before is None or event.cut != before.cut:
            self.collect(event)

    def tick(self, at_us: int) -> None:
        """If `at_us` is a new time, make the beat for the faults and repairs that were collected before."""
        if self._group and at_us != self.walk.now_us:
            self.finish()

    def finish(self) -> None:
        """Make one beat of all collected faults and repairs."""
        walk, group = self.walk, self._group
        if group is None:
            return
        self._group = None
        # A link can be cut and repaired at the same time. Only the final change counts.
        links = [it for it in group.all(e.LinkChanged) if it.cut == walk.cluster.is_cut(it.source, it.target)]
        walk.note_lagging(*(it.target for it in links if not it.cut))
        draft = self._draft(group, links)
        if not draft.sentence:
            return
        affected = [it.node for it in group.events if it.node and not isinstance(it, e.LinkChanged)]
        beat = Fault(
            "fault",
            *walk.at(group.first),
            action_end=group.last,
            draft=draft,
            affected_nodes=affected,
            stopped_nodes=[name for name in affected if not runs(walk.cluster, name)],
            changes_links=bool(links),
            is_return=all(isinstance(it, RETURNS) for it in group.events),
        )
        walk.note(beat)
        walk.fault_positions.append(group.first)
        walk.situation += 1

    def _draft(self, group: FaultGroup, links: list[e.LinkChanged]) -> Draft:
        """Return the words for a group of faults. The sentence is "" if there is nothing to say."""
        texts, because = self._nodes.describe(group)
        if links:
            network = describe_links(self.walk, links, group.first)
            texts, because = [*texts, network.sentence], network.reason or because
        texts += describe_settings(group, self.walk.cluster.parameters)
        if len(texts) > 1 and cells(sentences(*texts)) > LONGEST_SENTENCE:
            return Draft(sentences(*texts[:-1]), texts[-1])  # The last sentence moves to the line of the reason.
        return Draft(sentences(*texts), because)
