"""Say which nodes crash, pause, leave or run again, and what this means for the majority."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from raftlab.core import events as e
from raftlab.core.log import UNKNOWN
from raftlab.core.model import Config
from raftlab.core.quorum import voters_of
from raftlab.language import tr, tr_count
from raftlab.scene.reach import config_of, runs
from raftlab.scene.story.faults.group import RETURNS, STOPS
from raftlab.scene.story.faults.majority import unused_list, who_is_left
from raftlab.scene.words import list_or_count

if TYPE_CHECKING:
    from raftlab.core.model import Cluster
    from raftlab.scene.story.faults.group import FaultGroup
    from raftlab.scene.story.walk import Walk


_TO_LEADER: Final = {
    e.NodeCrashed: tr("Leader {node} crashes."),
    e.NodePaused: tr("Leader {node} pauses."),
    e.NodeRemoved: tr("Leader {node} is switched off."),
}

_LISTS_DIFFER = tr("The lists of voters differ, so only some nodes count {nodes} for a majority.")


class NodeFaults:
    """Writes the sentences about nodes. It remembers which nodes have never run, because they "start" later."""

    def __init__(self, walk: Walk) -> None:
        self.walk = walk
        self._unstarted = {name for name, node in walk.cluster.nodes.items() if node.never_ran}
        self._losses: dict[str, str] = {}  # For each crashed node, this sentence says what it forgets at its restart.

    def describe(self, group: FaultGroup) -> tuple[list[str], str]:
        """Return sentences that say what happens to nodes, and one reason. Call this once for each group, in order."""
        cluster, texts = self.walk.cluster, []
        effect = ""  # what the faults mean for the cluster
        remark = ""  # This text begins with "It" or "They". So the next sentence about other nodes can replace it.
        self._unstarted |= {str(it.node) for it in group.all(e.NodeCrashed) if it.never_ran}
        self._losses |= {str(it.node): self._loss(it) for it in group.all(e.NodeCrashed)}
        # If a node has restarted and then stopped again, the sentence about the restart comes first.
        is_back_first = not all(runs(cluster, name) for name in group.returning)
        kinds: tuple[type[e.Event], ...] = (*RETURNS, *STOPS) if is_back_first else (*STOPS, *RETURNS)
        for kind in kinds:
            unstarted, who = self._nodes_of(group, kind)
            if unstarted:
                texts.append(_first_start(kind, unstarted))
            if kind is e.NodeRestarted:
                self._unstarted -= set(unstarted)
            if not who:
                continue
            texts.append(self._sentence(group, kind, who))
            if kind in RETURNS:
                loss = next(filter(None, map(self._losses.get, who)), "")
                remark = (loss or _reads_disk(self.walk, who)) if kind is e.NodeRestarted else ""
            elif text := self._effect_of_stop(group, kind, who):
                effect = text
            else:
                remark = tr_count(
                    "It isn't a voter, so it doesn't count for the majority.",
                    "They aren't voters, so they don't count for the majority.",
                    len(who),
                )
        return texts, _lost_entries(group.all(e.NodeCrashed)) or effect or remark

    def _loss(self, crash: e.NodeCrashed) -> str:
        """Return a sentence about the term or vote that a simulated node lacks after this crash, or ""."""
        cluster, name = self.walk.cluster, str(crash.node)
        if not self.walk.timeline.header.is_simulation:
            return ""
        if crash.term is not UNKNOWN:
            return tr("{node} has lost its newest term or vote, which was not on disk yet.", node=name)
        if "forget-vote-at-restart" in cluster.off and (vote := cluster.nodes[name].voted_for) not in (None, name):
            return tr("{node} has voted for {other}, but it forgets this vote.", node=name, other=vote)
        return ""

    def _nodes_of(self, group: FaultGroup, kind: type[e.Event]) -> tuple[list[str], list[str]]:
        """Return the nodes with an event of this type: those that "crash" or "restart" but never ran, and the rest."""
        events = group.all(kind)
        hit = [name for name in self.walk.cluster.nodes if any(it.node == name for it in events)]
        unstarted = [name for name in hit if name in self._unstarted and kind in (e.NodeCrashed, e.NodeRestarted)]
        # If the time of a crash is unknown, the story shows only the restart.
        untimed = [it.node for it in events if isinstance(it, e.NodeCrashed) and it.earlier]
        return unstarted, [name for name in hit if name not in (*unstarted, *untimed)]

    def _sentence(self, group: FaultGroup, kind: type[e.Event], who: list[str]) -> str:
        """Say what happens to the nodes `who`. Call a single node "Leader" if it was the only leader."""
        was_leader = any(isinstance(event, kind) for event in group.on_leaders)
        has_rival = any(it.name not in who for it in self.walk.cluster.leaders())
        # A node can have a name such as "leader-1". Then the title would repeat this word.
        if kind in STOPS and was_leader and not has_rival and len(who) == 1 and "leader" not in who[0]:
            return _TO_LEADER[kind].format(node=who[0])
        return _done_to(kind, who)

    def _effect_of_stop(self, group: FaultGroup, kind: type[e.Event], who: list[str]) -> str:
        """Say what it means for the majority that these nodes stop. Return "" if their votes don't count."""
        cluster, is_removal = self.walk.cluster, kind is e.NodeRemoved
        if is_removal and (needed := [name for name in who if self._still_votes(name, group)]):
            nodes = list_or_count(needed)
            if any(name not in voters_of(config_of(cluster, name)) for name in needed):
                return _LISTS_DIFFER.format(nodes=nodes)
            return tr_count("{nodes} is still a voter.", "{nodes} are still voters.", len(needed), nodes=nodes)
        leaders = [str(it.node) for it in group.on_leaders if isinstance(it, e.NodeCrashed) and it.node in who]
        if leaders and self.walk.timeline.header.is_simulation and (text := unused_list(cluster, leaders[0])):
            return text
        if set(who).isdisjoint(voters_of(group.config)):
            if set(who) & _voters_in_change(cluster):
                return tr("The membership change isn't finished yet.")
            # A removed node can still have an old list, but this list decides nothing.
            lists = [voters_of(config_of(cluster, name)) for name in cluster.nodes if name in voters_of(group.config)]
            known = [name for name in who if any(name in it for it in lists)]
            is_sure = known and self.walk.timeline.header.is_simulation  # Log files don't show each node's list.
            text = _LISTS_DIFFER
            return text.format(nodes=list_or_count(known)) if is_sure else ""
        return "" if is_removal else who_is_left(cluster, group.config, has_returns=bool(group.returning))

    def _still_votes(self, name: str, group: FaultGroup) -> bool:
        """Return whether a removed node still counts as a voter.

        A real node stops itself when its removal is committed, perhaps before the other nodes know this.
        So we also check the node's own list of voters.
        """
        timeline, own = self.walk.timeline, config_of(self.walk.cluster, name)
        return name in self.walk.voters and (timeline.origin(group.last) is None or name in voters_of(own))


def _done_to(kind: type[e.Event], who: list[str]) -> str:
    nodes, count = list_or_count(who), len(who)
    return {
        e.NodeCrashed: tr_count("{nodes} crashes.", "{nodes} crash.", count, nodes=nodes),
        e.NodePaused: tr_count("{nodes} pauses.", "{nodes} pause.", count, nodes=nodes),
        e.NodeRemoved: tr_count("{nodes} is switched off.", "{nodes} are switched off.", count, nodes=nodes),
        e.NodeRestarted: tr_count("{nodes} restarts.", "{nodes} restart.", count, nodes=nodes),
        e.NodeResumed: tr_count("{nodes} runs again.", "{nodes} run again.", count, nodes=nodes),
    }[kind]


def _first_start(kind: type[e.Event], who: list[str]) -> str:
    """Return the sentence for nodes that have never run. Their "crash" only means that they are still off."""
    nodes, count = list_or_count(who), len(who)
    if kind is e.NodeCrashed:
        return tr_count("{nodes} has not started yet.", "{nodes} have not started yet.", count, nodes=nodes)
    return tr_count("{nodes} starts.", "{nodes} start.", count, nodes=nodes)


def _reads_disk(walk: Walk, who: list[str]) -> str:
    """Say what these nodes read from their disks when they restart."""
    cluster, count = walk.cluster, len(who)
    if "forget-vote-at-restart" in cluster.off:
        return tr_count(
            "It reads only its term and log from its disk.",
            "Each restarted node reads only its term and log from its disk.",
            count,
        )
    nodes = (cluster.nodes[name] for name in who)
    is_sure = walk.timeline.header.is_simulation and walk.commits.highest  # A real node can save its commit index.
    if is_sure and all(it.log.last_index and it.commit_index == 0 for it in nodes):
        return tr_count(
            "It reads its term, vote and log from disk, but forgets which entries are committed.",
            "They read their term, vote and log, but forget which entries are committed.",
            count,
        )
    return tr_count(
        "It reads its term, vote and log from its disk.",
        "Each restarted node reads its term, vote and log from its disk.",
        count,
    )


def _lost_entries(crashes: list[e.NodeCrashed]) -> str:
    """Return a sentence that says which crashed nodes lose entries, or "" if none do."""
    lost = [event for event in crashes if event.last_index is not UNKNOWN]
    if not lost:
        return ""
    torn = [event for event in lost if event.torn]
    names = [str(event.node) for event in torn or lost]
    if torn:
        return tr_count(
            "{nodes} loses its newest entries, even entries that were already on disk.",
            "{nodes} lose their newest entries, even entries that were already on disk.",
            len(names),
            nodes=list_or_count(names),
        )
    return tr_count(
        "{nodes} loses its newest entries. These entries were not on disk yet.",
        "{nodes} lose their newest entries. These entries were not on disk yet.",
        len(names),
        nodes=list_or_count(names),
    )


def _voters_in_change(cluster: Cluster) -> set[str]:
    """Return the old and new voters of a membership change that the leader has stored, but hasn't applied yet."""
    leader = cluster.leader()
    if leader is None or leader.last_applied is UNKNOWN or leader.log.last_index is UNKNOWN:
        return set()
    waiting = leader.log.between(leader.last_applied + 1, leader.log.last_index)
    configs = [Config.parse(entry.text) for entry in waiting if entry.kind == "config"]
    if configs:
        configs += [config_of(cluster, name) for name in cluster.nodes]
    return {name for config in configs for name in voters_of(config)}
