"""Complete the picture of a cluster that we know only from log files.

A trace has only what is certain, and one log line can become several events. A reader who sees this line expects a
picture with everything that the line says, and with all voters.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator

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
from raftlab.core.model import UNKNOWN, Cluster
from raftlab.importers.etcd.raft_lines import voters_last_entry
from raftlab.session.debug.source_lines import line_of
from raftlab.trace import Timeline

_MOST_EVENTS_OF_A_LINE = 10


def with_whole_line(cluster: Cluster, timeline: Timeline, here: int, *, can_read_lines: bool) -> Cluster:
    """Return the cluster, and add the last entry, the new role or the crash that the log line at `here` shows."""
    event, origin = timeline.event(here), timeline.origin(here)
    if isinstance(event, VoteRefused) and event.node in cluster.nodes and origin and can_read_lines:
        # The trace leaves out a follower's last entry, because the leader can add entries that no line shows.
        found = voters_last_entry(line_of(origin.file, origin.line, is_trusted=True))
        if found and cluster.nodes[event.node].log.last_index is UNKNOWN:
            term, index = found
            cluster = _after(NodeObserved(0, event.node, None, None, last_index=index, last_term=term), cluster)
    for later in _rest_of_line(timeline, here):
        is_role_in_new_term = isinstance(event, TermAdvanced) and isinstance(later, BecameCandidate | BecameFollower)
        if isinstance(later, NodeObserved) and later.last_index is not UNKNOWN and later.node in cluster.nodes:
            end = NodeObserved(0, later.node, None, None, last_index=later.last_index, last_term=later.last_term)
            cluster = _after(end, cluster)
        elif isinstance(later, NodeCrashed) or is_role_in_new_term:
            cluster = _after(later, cluster)
    return cluster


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


def _after(event: Event, cluster: Cluster) -> Cluster:
    """Return a copy of the cluster, changed by the event."""
    cluster = cluster.copy()
    event.evolve(cluster)
    return cluster


def with_voters(cluster: Cluster, names: Iterable[str]) -> Cluster:
    """Return the cluster, and add the voters in `names` that have no log lines so far. They count for the majority."""
    configs = [it.config for it in cluster.nodes.values() if it.config is not UNKNOWN]
    return with_nodes(cluster, (name for name in names if any(name in it.voters for it in configs)))


def with_nodes(cluster: Cluster, names: Iterable[str]) -> Cluster:
    """Return the cluster, and add a node with an unknown state for each new name."""
    for name in names:
        if name not in cluster.nodes:
            cluster = _after(NodeObserved(0, name, None, None), cluster)
    return cluster
