"""Label the nodes: their part in a membership change, their leases, their disks and their snapshots."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from msgspec.structs import replace

from raftlab.core.configuration import config_at
from raftlab.core.model import CANDIDATE
from raftlab.core.quorum import lease_age_us, lease_length_us, voters_of
from raftlab.language import tr
from raftlab.scene.acts.director import Act
from raftlab.scene.picture import Picture

if TYPE_CHECKING:
    from collections.abc import Callable

    from raftlab.core.model import Cluster, Config, Node
    from raftlab.scene.picture import Row
    from raftlab.scene.story import Beat
    from raftlab.trace import Timeline

_JOINT_LABELS: Final = {
    (True, False): tr("old voter"),
    (False, True): tr("new voter"),
    (True, True): tr("in both lists"),
}
"""The key says whether a node is among the old voters, and whether it is among the new voters."""


def with_removed_nodes(act: Act, beat: Beat, timeline: Timeline) -> Act:
    """Label each node that a committed list of members has just removed. Say if the node doesn't know this."""

    def label(node: Node) -> str:
        return tr("removed, unaware") if node.name in voters_of(node.config) else tr("removed")

    def labelled(picture: Picture) -> Picture:
        nodes = timeline.state(picture.position).nodes.values()
        labels = {it.name: label(it) for it in nodes if any(_is_removed_by(it, owner) for owner in nodes)}
        return picture.with_each_row(
            lambda it: replace(it, group=labels[it.name]) if it.name in labels and it.log else it
        )

    return act.changed(labelled)


def _is_removed_by(node: Node, owner: Node) -> bool:
    """Return whether the owner's committed list lacks a node: the owner, or a voter whose log is behind this list."""
    committed, index = owner.config, owner.config_index
    if index > owner.commit_index:  # The next change has begun.
        committed, index = config_at(owner, owner.commit_index)
    is_behind = node.log.last_index < index or node.log.last_term < (owner.log.term_at(index) or 0)
    is_uninformed_voter = node.name in voters_of(node.config) and is_behind
    # A new node copies older lists that lack it, too.
    was_voter = index > 0 and node is owner and node.name in voters_of(config_at(node, index - 1)[0])
    is_listed = any(node.name in (*voters_of(it), *it.learners) for it in (committed, owner.config))
    return (was_voter or is_uninformed_voter) and not is_listed


def with_voter_roles(act: Act, beat: Beat, timeline: Timeline) -> Act:
    """Label the old and the new voters during joint consensus. At other times, label the nodes that have no vote."""

    def label(row: Row, config: Config | None) -> str:
        if row.is_learner:
            if config is not None and row.name in config.learners:
                return tr("learner")
            is_outside = config is not None and row.name not in voters_of(config)
            return tr("not in the cluster") if is_outside else tr("not a voter")
        if config is None or not config.outgoing:
            return ""
        return _JOINT_LABELS.get((row.name in config.outgoing, row.name in config.voters), "")

    def labelled(picture: Picture) -> Picture:
        return picture.with_each_row(lambda it: replace(it, group=it.group or label(it, picture.config)))

    return act.changed(labelled)


def without_pale_nodes(act: Act, beat: Beat, timeline: Timeline) -> Act:
    """Show all nodes in their full colours. A pale node can look broken."""
    return act.changed(Picture.without_pale_nodes)


def with_leases(act: Act, beat: Beat, timeline: Timeline) -> Act:
    """Label the leader of the lowest term with the rest of its read lease, on its own clock."""

    def remark(node: Node, cluster: Cluster) -> str:
        oldest = min(cluster.leaders(), key=lambda it: it.current_term, default=None)
        if node is not oldest:
            return ""
        if node.lease_broken:
            return tr("no lease")
        left_us = lease_length_us(cluster) - lease_age_us(node, cluster)
        return tr("lease: {time} ms left", time=round(left_us / 1000)) if left_us > 0 else ""

    return _with_remarks(act, timeline, remark)


def with_given_votes(act: Act, beat: Beat, timeline: Timeline) -> Act:
    """In an author's beat with several candidates, label each follower with its vote."""

    def remark(node: Node, cluster: Cluster) -> str:
        rivals = [
            it.name for it in cluster.nodes.values() if it.role is CANDIDATE and it.current_term == node.current_term
        ]
        has_chosen = len(rivals) > 1 and node.name not in rivals and node.voted_for in rivals
        return tr("voted for {node}", node=node.voted_for) if has_chosen else ""

    return _with_remarks(act, timeline, remark) if beat.kind == "custom" else act


def with_snapshot_terms(act: Act, beat: Beat, timeline: Timeline) -> Act:
    """Label a snapshot with its term if another log has a different term at the snapshot's last index."""

    def labelled(picture: Picture) -> Picture:
        entries = {(it.index, it.term) for row in picture.rows for it in row.log}
        differing = [
            it for it in picture.rows if any(at == it.snapshot and term != it.snapshot_term for at, term in entries)
        ]
        return picture.with_each_row(lambda it: replace(it, shows_snapshot_term=True) if it in differing else it)

    return act.changed(labelled)


def with_unsaved_entries(act: Act, beat: Beat, timeline: Timeline) -> Act:
    """Label each node whose disk lacks the last entry."""
    text = tr("not on disk yet")
    return _with_remarks(act, timeline, lambda node, _: text if node.durable_index < node.log.last_index else "")


def with_pre_vote(act: Act, beat: Beat, timeline: Timeline) -> Act:
    """Label each node if PreVote has been switched on during the run."""
    if timeline.state(0).parameters.pre_vote:
        return act
    return _with_remarks(act, timeline, lambda _, cluster: tr("PreVote on") if cluster.parameters.pre_vote else "")


def with_snapshot_ends(act: Act, beat: Beat, timeline: Timeline) -> Act:
    """Label each node whose snapshot goes further than its deleted entries."""

    def longer_end(node: Node) -> int:
        return node.snapshot.index if node.snapshot and node.snapshot.index > node.log.snapshot_index else 0

    def remark(node: Node, _: Cluster) -> str:
        return tr("{node}'s snapshot: 1–{index}", node=node.name, index=end) if (end := longer_end(node)) else ""

    def marked(picture: Picture) -> Picture:
        cluster = timeline.state(picture.position)
        return picture.with_each_row(lambda it: replace(it, has_longer_snapshot=longer_end(cluster.nodes[it.name]) > 0))

    return _with_remarks(act, timeline, remark).changed(marked)


def _with_remarks(act: Act, timeline: Timeline, remark: Callable[[Node, Cluster], str]) -> Act:
    def labelled(picture: Picture) -> Picture:
        cluster = timeline.state(picture.position)
        return picture.with_each_row(
            lambda it: replace(it, remark=it.remark or remark(cluster.nodes[it.name], cluster))
        )

    return act.changed(labelled)
