"""Build the picture of both debuggers. It includes what only the diagnosis knows about the nodes."""

from __future__ import annotations

from typing import TYPE_CHECKING

from msgspec.structs import replace

from raftlab.core.etcd_flags import FORCED_START
from raftlab.core.events import NodeObserved, SourceNoted
from raftlab.core.log import UNKNOWN
from raftlab.language import tr
from raftlab.scene.moment import Moments

if TYPE_CHECKING:
    from raftlab.core.model import Cluster
    from raftlab.scene.picture import Row
    from raftlab.scene.scene import Scene
    from raftlab.session.debug.diagnosed_run import DiagnosedRun
    from raftlab.session.debug.view import DebugView


class DebugScenes:
    """Makes the scene for any event. It keeps what all scenes of a run share, until the run changes."""

    def __init__(self) -> None:
        self._moments: Moments | None = None
        self._key: tuple[object, ...] = ()  # `_moments` is valid while `scene_of` computes this key.

    def scene_of(self, view: DebugView, reason: str, run: DiagnosedRun | None, *, has_remarks: bool = True) -> Scene:
        """Return the picture of `view.cluster`. `run` adds the names of restored nodes, and remarks.

        If `run` is out of date, set `has_remarks` to false. Then only its names are used.
        """
        restored = run.restored_names if run else ()
        key = (view.timeline, len(view.timeline), view.event_index.behind, restored)
        if self._moments is None or self._key != key:
            self._moments, self._key = Moments(view.timeline, view.event_index.partitions, restored), key
        scene = self._moments.scene(view.position, view.sentence, reason, view.cluster)
        if run is None or view.event is None or not has_remarks:
            return scene
        # No node is pale, because the sentence can be about any node. A pale node also looks crashed.
        picture = scene.after.without_pale_nodes().with_each_row(lambda row: _with_remark(row, run, view))
        return replace(scene, before=picture, after=picture)


def _with_remark(row: Row, run: DiagnosedRun, view: DebugView) -> Row:
    """Return the row with a remark such as "runs with n2's ID". Mark a node that stopped without a crash."""
    # A remark takes the place of the text about the node's last entry.
    if row.is_removed and (founder := _founder_without(row.name, run, view.now_us)):
        # Only the new cluster has removed this node. The old cluster can still list it.
        row = replace(row, is_removed=False, remark=tr("not in {node}'s cluster", node=founder), last=None)
    if remark := _about_process(row, run, view) or _about_role(row, view.cluster):
        return replace(row, remark=remark, last=None)
    if _is_learner(row, view.cluster):
        row = replace(row, identity=" · ".join(filter(None, (row.identity, tr("learner")))))
    return replace(row, is_stopped=_is_stopped(row, run, view.now_us))


def _founder_without(node: str, run: DiagnosedRun, now_us: int) -> str:
    """Return another node that has made its own cluster with `--force-new-cluster` by now, or ""."""
    forced = (it for it in run.diagnosis.findings if it.kind == "forced-new-cluster" and it.from_us <= now_us)
    return next((it.nodes[0] for it in forced if node not in it.nodes), "")


def _about_process(row: Row, run: DiagnosedRun, view: DebugView) -> str:
    """Return a remark if somebody has started the node's process in an unusual way, or else ""."""
    from raftlab.diagnose.windows import LOCK_WARNING  # The debugger shows its first picture before it loads this.

    if row.status == "up":
        # A second process has failed. The trace or a correction says that the first one still runs.
        corrections = (it for it, where in run.corrections if view.position in where and it.node == row.name)
        blocked = run.history.last("already-running", row.name, view.now_us - LOCK_WARNING, view.now_us)
        is_blocked = blocked and not run.history.first("started", row.name, blocked.at_us, view.now_us)
        if is_blocked or any(isinstance(it, NodeObserved) for it in corrections):
            return tr("a new process can't start")
        if owner := run.history.id_owner(row.name, view.now_us):
            return tr("runs with {node}'s ID", node=owner)
    if isinstance(view.event, SourceNoted) and (view.event.node, view.event.text) == (row.name, FORCED_START):
        return tr("makes its own cluster")
    return ""


def _about_role(row: Row, cluster: Cluster) -> str:
    """Return a remark if the node's role is unknown, but another node follows it. Otherwise return ""."""
    follower = next((it.name for it in cluster.nodes.values() if it.leader == row.name), None)
    if follower and row.is_role_unknown and not row.label:
        return tr("the leader, as far as {node} knows", node=follower)
    return ""


def _is_learner(row: Row, cluster: Cluster) -> bool:
    """Return whether a node is a learner. `row.is_learner` isn't enough: it is true for each node without a vote."""
    configs = [it.config for it in cluster.nodes.values() if it.config is not UNKNOWN]
    is_voter = any(row.name in it.voters for it in configs)  # A starting node can have an old configuration.
    return row.is_learner and not (row.is_removed or is_voter) and any(row.name in it.learners for it in configs)


def _is_stopped(row: Row, run: DiagnosedRun, now_us: int) -> bool:
    """Return whether a node is down, and the diagnosis knows of no crash that ended its last process."""
    if row.status != "crashed" or row.never_ran:
        return False
    ends = (it for it in run.ends if it.node == row.name and it.from_us <= now_us)
    last = max(ends, key=lambda it: (it.from_us, it.is_error), default=None)
    return last is not None and last.kind != "crashed"
