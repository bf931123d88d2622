"""In a space-time diagram, each node has a line, called a lane. The lane shows the node's role, term and status.

A node never changes its lane. A node that joins later has a lane from the start, if raftlab already knows its name. A
node that has left keeps an empty lane.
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
"""Only these events can change the role, term or status that the diagram shows for a node."""


class LaneState(Struct, frozen=True, gc=False):
    """This is the role or status that the diagram shows for a node, and its term. `term` is None if it is unknown."""

    look: Look
    term: int | None


ABSENT: Final = LaneState(Look.REMOVED, None)
"""A node has this state until an event mentions the node."""


def states_of(cluster: Cluster) -> dict[str, LaneState]:
    """Return the role or status, and the term, of each node in the cluster."""
    return {
        name: LaneState(look_of(cluster, node), None if node.current_term is UNKNOWN else node.current_term)
        for name, node in cluster.nodes.items()
    }


def states_after(cluster: Cluster, moments: Sequence[Moment]) -> list[dict[str, LaneState]]:
    """Return the result of `states_of` after each moment.

    `cluster` must be the state before the first moment. This function applies all events of the moments to `cluster`.
    """
    now = states_of(cluster)
    found = []
    for moment in moments:
        cluster.fold(moment.events)
        if any(type(event) in _CHANGING for event in moment.events):
            now = states_of(cluster)
        found.append(now)
    return found


def lanes_that_fit(names: Sequence[str], most: int, taking_part: Iterable[str]) -> tuple[list[str], list[str]]:
    """Split `names` into the nodes that the diagram shows and the nodes that it hides. Both lists keep their order.

    The diagram has room for `most` nodes. It prefers the nodes in `taking_part`, in their order.
    """
    wanted = [name for name in dict.fromkeys([*taking_part, *names]) if name in set(names)][:most]
    return [name for name in names if name in wanted], [name for name in names if name not in wanted]


def lane_names(cluster: Cluster, named: Iterable[str] = ()) -> tuple[str, ...]:
    """Return all nodes that the diagram has a line for. The nodes in `named` come first."""
    configured = [
        name for node in cluster.nodes.values() if node.config is not UNKNOWN for name in node.config.members()
    ]
    return tuple(dict.fromkeys([*named, *scripted_members(cluster.script), *cluster.nodes, *configured]))


def scripted_members(script: Sequence[Scheduled]) -> list[str]:
    """Return all voters and learners that the membership changes in a script name."""
    changes = [it.command for it in script if isinstance(it.command, ChangeMembers)]
    return [name for command in changes for name in (*command.voters, *command.learners)]
