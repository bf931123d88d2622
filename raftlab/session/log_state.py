"""Complete the picture of a cluster that we know only from log files.

A trace has only what is certain, and one log line can become several events. A reader who sees this line expects a
picture with everything that the line says, and with all voters.
"""

from __future__ import annotations

from collections.abc import Iterable

from raftlab.core.events import (
    BecameCandidate,
    BecameFollower,
    NodeCrashed,
    NodeObserved,
    SourceNoted,
    TermAdvanced,
    VoteRefused,
)
from raftlab.core.model import UNKNOWN, Cluster
from raftlab.importers.etcd.raft_lines import voters_last_entry
from raftlab.session.debug_view import line_of
from raftlab.trace import Timeline


def with_whole_line(cluster: Cluster, timeline: Timeline, here: int, *, can_read_lines: bool) -> Cluster:
    """Return the cluster, and add the last entry, the new role or the crash that the log line at `here` shows."""
    event, origin = timeline.event(here), timeline.origin(here)
    # The trace leaves out a follower's last entry, because the leader can add entries that no line shows.
    if isinstance(event, VoteRefused) and event.node in cluster.nodes and origin and can_read_lines:
        found = voters_last_entry(line_of(origin.file, origin.line, is_trusted=True))
        if found and cluster.nodes[event.node].log.last_index is UNKNOWN:
            cluster = cluster.copy()
            term, index = found
            NodeObserved(0, event.node, None, None, last_index=index, last_term=term).evolve(cluster)
    moment = (event.node, event.at_us) if isinstance(event, SourceNoted) else None
    is_new_term = isinstance(event, TermAdvanced)
    for position in range(here + 1, min(here + 10, len(timeline))):
        event = timeline.event(position)
        # Go prints a panic a second time, in a line without a time.
        is_end = isinstance(event, SourceNoted | NodeCrashed) and (event.node, event.at_us) == moment
        other = timeline.origin(position)
        if not origin or not (is_end or (other and (other.file, other.line) == (origin.file, origin.line))):
            break
        if isinstance(event, NodeObserved) and event.last_index is not UNKNOWN and event.node in cluster.nodes:
            cluster = cluster.copy()
            end = NodeObserved(0, event.node, None, None, last_index=event.last_index, last_term=event.last_term)
            end.evolve(cluster)
        elif isinstance(event, NodeCrashed) or (is_new_term and isinstance(event, BecameCandidate | BecameFollower)):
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
            cluster = cluster.copy()
            NodeObserved(0, name, None, None).evolve(cluster)
    return cluster
