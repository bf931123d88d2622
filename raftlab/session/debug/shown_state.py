"""Work out the state that a debugger shows. For log files, it can differ from the timeline's state.

A trace has only what is certain, and one log line can become several events. A reader who sees this line expects a
picture with everything that the line says, and with all voters.
"""

from __future__ import annotations

from collections.abc import Iterator
from typing import TYPE_CHECKING

from raftlab.core.etcd_flags import FORCED_START
from raftlab.core.events import (
    BecameCandidate,
    BecameFollower,
    Event,
    NodeCrashed,
    NodeObserved,
    SourceNoted,
    TermAdvanced,
    VoteRefused,
)
from raftlab.core.model import UNKNOWN, UP, Cluster, is_etcd_id, original_name
from raftlab.scene.reach import members
from raftlab.session.debug.source_lines import line_of
from raftlab.session.debug.view import DebugView
from raftlab.trace import Timeline

if TYPE_CHECKING:
    from raftlab.session.debug.diagnosed_run import DiagnosedRun

_MOST_EVENTS_OF_A_LINE = 10


def shown_state(view: DebugView, run: DiagnosedRun | None = None, *, whole_line: bool = False) -> Cluster:
    """Return the corrected state after the view's event.

    With `run`, add the missing nodes. If `whole_line` is also true, add all that the event's log line says.
    """
    cluster, event = _corrected_state(view, view.position), view.event
    if isinstance(event, SourceNoted) and event.text == FORCED_START and event.node in cluster.nodes:
        # The node already runs when it logs this line, but the event of its restart comes next.
        NodeObserved(event.at_us, event.node, None, None, status=UP).evolve(cluster)
    if run and whole_line:
        _add_whole_line(cluster, view.timeline, view.position, can_read_lines=bool(run.opened.files))
    return _add_missing_nodes(cluster, run, view) if run else cluster


def state_before(view: DebugView, run: DiagnosedRun) -> Cluster:
    """Return the corrected state just before the view's event, with the missing nodes."""
    return _add_missing_nodes(_corrected_state(view, view.position - 1), run, view)


def _corrected_state(view: DebugView, position: int) -> Cluster:
    """Return a copy of the state at `position`, with the status of each node as the diagnosis knows it."""
    cluster = view.timeline.state(position)
    for event, positions in view.corrections:
        if position in positions and (node := cluster.nodes.get(event.node or "")):
            should_run = isinstance(event, NodeObserved)  # The other corrections stop the node.
            seems_to_run = node.status in (UP, UNKNOWN)
            if seems_to_run != should_run:
                event.evolve(cluster)
    return cluster


def _add_whole_line(cluster: Cluster, timeline: Timeline, here: int, *, can_read_lines: bool) -> None:
    """Add the last entry, the new role or the crash that the log line at `here` shows."""
    event, origin = timeline.event(here), timeline.origin(here)
    if isinstance(event, VoteRefused) and event.node in cluster.nodes and origin and can_read_lines:
        from raftlab.importers.etcd.raft_lines import voters_last_entry  # A raftlab trace needs no importer.

        # The trace leaves out a follower's last entry, because the leader can add entries that no line shows.
        found = voters_last_entry(line_of(origin.file, origin.line, is_trusted=True))
        if found and cluster.nodes[event.node].log.last_index is UNKNOWN:
            term, index = found
            NodeObserved(0, event.node, None, None, last_index=index, last_term=term).evolve(cluster)
    for later in _rest_of_line(timeline, here):
        is_role_in_new_term = isinstance(event, TermAdvanced) and isinstance(later, BecameCandidate | BecameFollower)
        if isinstance(later, NodeObserved) and later.last_index is not UNKNOWN and later.node in cluster.nodes:
            end = NodeObserved(0, later.node, None, None, last_index=later.last_index, last_term=later.last_term)
            end.evolve(cluster)
        elif isinstance(later, NodeCrashed) or is_role_in_new_term:
            later.evolve(cluster)


def _rest_of_line(timeline: Timeline, here: int) -> Iterator[Event]:
    """Yield the events directly after `here` that come from the same log line, or from the same panic."""
    first, origin = timeline.event(here), timeline.origin(here)
    if origin is None:
        return
    for position in range(here + 1, min(here + _MOST_EVENTS_OF_A_LINE, len(timeline))):
        event, other = timeline.event(position), timeline.origin(position)
        is_same_line = other is not None and (other.file, other.line) == (origin.file, origin.line)
        # Go prints a panic a second time, in a line without a time.
        can_be_panic = isinstance(first, SourceNoted) and isinstance(event, SourceNoted | NodeCrashed)
        if not (is_same_line or (can_be_panic and (event.node, event.at_us) == (first.node, first.at_us))):
            return
        yield event


def _add_missing_nodes(cluster: Cluster, run: DiagnosedRun, view: DebugView) -> Cluster:
    """Add the nodes that the picture needs before their first known state, and return the changed cluster."""
    # A node such as "n1+" starts later. Until then, the picture keeps "n1" in its place.
    later = [it for it in view.event_index.nodes if run.opened.files and original_name(it) not in members(cluster)]
    if run.has_two_clusters:  # Each cluster has its own IDs for the same nodes.
        later = [it for it in later if not is_etcd_id(it)]
    configs = [it.config for it in cluster.nodes.values() if it.config is not UNKNOWN]
    # A voter counts for the majority, even if it has no log lines so far.
    names = [name for name in (*run.missing_in_picture, *later) if any(name in it.voters for it in configs)]
    if not cluster.nodes and view.event and view.event.node:
        names = [view.event.node]  # A node logs its settings before its state.
    for name in names:
        if name not in cluster.nodes:
            NodeObserved(0, name, None, None).evolve(cluster)
    return cluster
