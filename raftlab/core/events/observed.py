"""The events that come from reading log files, or from checking the invariants."""

from __future__ import annotations

from raftlab.core.events.base import ALARM, DETAIL, NORMAL, Event
from raftlab.core.log import UNKNOWN
from raftlab.core.model import Cluster, Config, Role, Status


class NodeObserved(Event, frozen=True, gc=False):
    """A log file shows a node's state, but not how the node got there. The given fields replace the old values.

    `unknown` lists the fields that become UNKNOWN, such as "vote". If such a field also has a value, this value is
    already out of date. `last_index` and `last_term` change only together, and `last_index` decides.
    If the commit index of a running node falls, `old_commit` has the value before this event.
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
    old_commit: int = UNKNOWN
    old_vote: str = UNKNOWN  # This is set only if the node resets its vote within a term, or keeps it in a new term.

    def keeps_vote(self) -> bool:
        """Return whether the node has moved to a new term without resetting its vote."""
        return self.old_vote is not UNKNOWN and self.vote == self.old_vote

    def importance(self) -> int:
        """Return NORMAL for a role, a status, a lower commit index or an `old_vote`. Otherwise return DETAIL."""
        news = self.role, self.status, self.old_commit, self.old_vote
        return DETAIL if all(it is UNKNOWN for it in news) else NORMAL

    def evolve(self, cluster: Cluster) -> None:
        node = cluster.nodes[self.node]
        for field, attribute in _OBSERVED:
            if field in self.unknown:
                setattr(node, attribute, UNKNOWN)
            elif (value := getattr(self, field)) is not UNKNOWN:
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
    """A log file reports something that changes no state but is worth showing, such as a slow disk.

    The user can send a request to a running etcd. If `text` reports that this request failed, `ends_request` is set.
    """

    weight = NORMAL
    needs_node = False

    text: str
    ends_request: bool = False


class InvariantBroken(Event, frozen=True, gc=False):
    """The checker has found a broken invariant.

    For a recording, `proofs` lists the events that prove the violation. Each item is a position and a sentence.
    `index` is the log index that the violation is about. If a snapshot has a wrong term for this index, `snapshot_term`
    is that term. `index` and `snapshot_term` are 0 if the violation doesn't need them.
    `lacks_own_vote` means that the node was a candidate in its previous line, and its vote is now for another node.
    `voters_from_older_terms` has the nodes whose votes in the proofs are from a lower term than the violation.
    For Same Index, `original_index` is the index at which the first proof has the command.
    For Log Matching, it is the index of an entry that the node replaces, although the node keeps entry `index`.
    If a snapshot replaces that entry, `snapshot_term` is the term of this snapshot.
    `has_new_snapshot` means that the node's snapshot index rises in the line that breaks the rule.
    `late_step_down` has advice if the wrong entry can come from an old leader that has stepped down late.
    `commit_at_restart` has advice if a commit index in the proofs has risen at a restart.
    `early_recorder` has advice if a restarting node has lost its state, or if the recorder starts too early.
    `lost_snapshot` and `moved_entries` have advice if a node's snapshot has gone wrong in this line or an earlier one.
    If two copies of an entry have different commands, `different_command` is the command in the second copy.
    `may_be_unfinished` means that the unsaved change is in the node's last line. A panic can come between a change and
    its save, and `defer Unlock()` then records the change. This breaks no rule, because the node never answers.
    """

    weight = ALARM
    needs_node = False

    invariant: str
    text: str
    proofs: tuple[tuple[int, str], ...] = ()
    index: int = 0
    snapshot_term: int = 0
    lacks_own_vote: bool = False
    voters_from_older_terms: tuple[str, ...] = ()
    original_index: int = 0
    has_new_snapshot: bool = False
    late_step_down: str = ""
    different_command: str | None = None
    commit_at_restart: str = ""
    lost_snapshot: str = ""
    moved_entries: str = ""
    early_recorder: str = ""
    may_be_unfinished: bool = False

    @property
    def is_about_kept_entry(self) -> bool:
        """Return whether the node keeps entry `index`, although it replaces an earlier entry."""
        return self.invariant == "Log Matching" and bool(self.original_index)
