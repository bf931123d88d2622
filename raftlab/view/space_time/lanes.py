"""Each node has a lane. A lane shows the node's role, term and status at every moment.

Nodes keep their lanes for ever. So a node that joins later has its lane from the start, if the script or the part of
the trace that was read names this node. A node that has left keeps an empty lane.
"""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from msgspec import Struct

from raftlab.core import events as e
from raftlab.core.commands import ChangeMembers
from raftlab.core.log import UNKNOWN
from raftlab.view.looks import Look, look_of

if TYPE_CHECKING:
    from collections.abc import Iterable, Sequence

    from raftlab.core.model import Cluster, Scheduled
    from raftlab.view.space_time.moments import Moment

_CHANGING: Final = frozenset({
    e.ClusterCreated, e.NodeJoined, e.NodeCrashed, e.NodeRestarted, e.NodePaused, e.NodeResumed, e.NodeRemoved,
    e.NodeObserved, e.TermAdvanced, e.BecameFollower, e.BecamePreCandidate, e.BecameCandidate, e.BecameLeader,
    e.ConfigChanged, e.SnapshotInstalled,
})  # fmt: skip
"""Only these events can change how a lane looks."""


class LaneState(Struct, frozen=True, gc=False):
    """Says how a node looks, and its term. `term` is None if the source doesn't show the term."""

    look: Look
    term: int | None


ABSENT: Final = LaneState(Look.REMOVED, None)
"""A node has this state until an event mentions the node."""


def states_of(cluster: Cluster) -> dict[str, LaneState]:
    """Return how each node of a state looks."""
    return {
        name: LaneState(look_of(cluster, node), None if node.current_term is UNKNOWN else node.current_term)
        for name, node in cluster.nodes.items()
    }


def states_after(cluster: Cluster, moments: Sequence[Moment]) -> list[dict[str, LaneState]]:
    """Return how the nodes look after each moment. `cluster` is the state before the first moment. The function
    changes `cluster` to the state after the last moment."""
    now = states_of(cluster)
    found = []
    for moment in moments:
        cluster.fold(moment.events)
        if any(type(event) in _CHANGING for event in moment.events):
            now = states_of(cluster)
        found.append(now)
    return found


def lanes_that_fit(names: Sequence[str], most: int, taking_part: Iterable[str]) -> tuple[list[str], list[str]]:
    """Return the lanes that fit and the lanes that don't, each in the order of the nodes.

    Args:
        names: all lanes.
        most: how many lanes fit, at least 1.
        taking_part: the nodes that do something in the window, the most important first.
    """
    wanted = [name for name in dict.fromkeys([*taking_part, *names]) if name in set(names)][:most]
    return [name for name in names if name in wanted], [name for name in names if name not in wanted]


def stations(cluster: Cluster, named: Iterable[str] = ()) -> tuple[str, ...]:
    """Return all nodes that get a lane. The nodes in `named` (from a header or an overview) come first."""
    configured = [
        name for node in cluster.nodes.values() if node.config is not UNKNOWN for name in node.config.members()
    ]
    return tuple(dict.fromkeys([*named, *awaited(cluster.script), *cluster.nodes, *configured]))


def awaited(script: Sequence[Scheduled]) -> list[str]:
    """Return all nodes that a script makes members."""
    changes = [it.command for it in script if isinstance(it.command, ChangeMembers)]
    return [name for command in changes for name in (*command.voters, *command.learners)]
