"""The events that report an observation of an importer or of the checker."""

from __future__ import annotations

from raftlab.core.events.base import ALARM, DETAIL, STEP, Event
from raftlab.core.log import UNKNOWN
from raftlab.core.model import Cluster, Config, Role, Status


class NodeObserved(Event, frozen=True, gc=False):
    """A log shows a node's state, but not how the node got there. Each given field holds from now on.

    `unknown` lists the fields that the log can no longer tell: "vote", "commit", "applied", "last_index", "last_term".
    """

    id: str = UNKNOWN
    status: Status = UNKNOWN
    role: Role = UNKNOWN
    term: int = UNKNOWN
    vote: str | None = UNKNOWN
    leader: str | None = UNKNOWN
    commit: int = UNKNOWN
    applied: int = UNKNOWN
    last_index: int = UNKNOWN
    last_term: int = UNKNOWN
    config: Config = UNKNOWN
    unknown: tuple[str, ...] = ()

    def importance(self) -> int:
        """Return STEP if the event gives a role or a status, and DETAIL otherwise."""
        return DETAIL if self.role is UNKNOWN and self.status is UNKNOWN else STEP

    def evolve(self, cluster: Cluster) -> None:
        node = cluster.nodes[self.node]
        for field, attribute in _OBSERVED:
            value = getattr(self, field)
            if value is not UNKNOWN or field in self.unknown:
                setattr(node, attribute, value)
        node.log.observe_end(self.last_index, self.last_term)
        if "last_index" in self.unknown:
            node.log.last_index = node.log.last_term = UNKNOWN


_OBSERVED = (
    ("id", "id"),
    ("status", "status"),
    ("role", "role"),
    ("term", "current_term"),
    ("vote", "voted_for"),
    ("leader", "leader"),
    ("commit", "commit_index"),
    ("applied", "last_applied"),
    ("config", "config"),
)


class SourceNoted(Event, frozen=True, gc=False):
    """A log reports something that matters to a reader but changes no state, such as a slow disk."""

    weight = STEP

    text: str


class InvariantBroken(Event, frozen=True, gc=False):
    """The checker has found a broken invariant.

    In a recording, `proofs` are the positions of the events that prove the violation, each with a sentence. `index` is
    the entry that the violation is about, or 0. `snapshot_term` is the wrong term that a snapshot gives this entry, or
    0.
    """

    weight = ALARM

    invariant: str
    text: str
    proofs: tuple[tuple[int, str], ...] = ()
    index: int = 0
    snapshot_term: int = 0
