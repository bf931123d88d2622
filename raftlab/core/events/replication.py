"""The events for storing, committing and applying entries (5.3, 5.4.2)."""

from __future__ import annotations

from raftlab.core.events.base import MAJOR, NOISE, NORMAL, Event
from raftlab.core.log import UNKNOWN, Entry
from raftlab.core.machine import Result
from raftlab.core.model import Cluster, Progress


class EntryAppended(Event, frozen=True, gc=False):
    """A node stores an entry at the end of its log (5.3)."""

    weight = NORMAL
    section = "5.3"

    entry: Entry

    def evolve(self, cluster: Cluster) -> None:
        cluster.nodes[self.node].log.append(self.entry)


class LogTruncated(Event, frozen=True, gc=False):
    """A follower deletes entry `from_index` and all later entries, because the leader's log differs there (5.3)."""

    weight = MAJOR
    section = "5.3"
    default_rule = "append_entries"

    from_index: int
    last_index: int = UNKNOWN

    def evolve(self, cluster: Cluster) -> None:
        node = cluster.nodes[self.node]
        node.log.truncate(self.from_index)
        if node.disk is not None:
            # Deleting entries needs no fsync: the new leader has replaced them, so no node relies on them.
            node.disk = node.disk.without(self.from_index)


class AppendRefused(Event, frozen=True, gc=False):
    """A follower refuses an AppendEntries message.

    If `reason` is "log", the entry at `prev_log_index` is missing or has another term (5.3).
    If `reason` is "term", the message has an old term (5.1).

    AppendEntriesReply explains `conflict_term` and `conflict_index`. Here, both are 0 unless `back_off` is "by_term".
    """

    weight = NORMAL
    section = "5.3"

    leader: str
    prev_log_index: int = UNKNOWN
    reason: str = "log"
    conflict_term: int = 0
    conflict_index: int = 0

    def rule_id(self) -> str:
        rules = {"term": "reject_stale_term", "log": "check_consistency"}
        return self.rule or rules.get(self.reason, "")


class CommitAdvanced(Event, frozen=True, gc=False):
    """A node's commit index rises to `index` (5.3, 5.4.2)."""

    section = "5.3"

    index: int

    def importance(self) -> int:
        """Return NORMAL if a follower only learns of a commit, and MAJOR otherwise."""
        return NORMAL if self.rule == "follow_commit" else MAJOR

    def evolve(self, cluster: Cluster) -> None:
        cluster.nodes[self.node].commit_index = self.index


class EntriesAppended(Event, frozen=True, gc=False):
    """A node stores several entries at once, at the end of its log (5.3).

    If `in_place` is true, they replace old entries, and all later entries stay. Only a user's wrong Raft does this.
    If `fills_gap` is true, all later entries stay too, but the log had no entries at these indices.
    """

    weight = NORMAL
    section = "5.3"

    entries: tuple[Entry, ...]
    in_place: bool = False
    fills_gap: bool = False

    def evolve(self, cluster: Cluster) -> None:
        log, entries = cluster.nodes[self.node].log, self.entries
        if self.in_place or self.fills_gap:
            entries += tuple(it for it in log if it.index > self.entries[-1].index)
            log.truncate(entries[0].index)
        log.extend(entries)


class EntryApplied(Event, frozen=True, gc=False):
    """A node applies a committed entry to its state machine (5.3). For a log file, `result` can be UNKNOWN."""

    section = "5.3"
    default_rule = "apply_committed"

    index: int
    result: Result = UNKNOWN

    def evolve(self, cluster: Cluster) -> None:
        node = cluster.nodes[self.node]
        node.last_applied = self.index
        if self.result is not UNKNOWN:
            node.machine.record_one(self.result)


class EntriesApplied(Event, frozen=True, gc=False):
    """A node applies several committed entries, starting at index `first`. `results` has their results (5.3)."""

    section = "5.3"
    default_rule = "apply_committed"

    first: int
    results: tuple[Result, ...]

    def evolve(self, cluster: Cluster) -> None:
        node = cluster.nodes[self.node]
        node.last_applied = self.first + len(self.results) - 1
        node.machine.record(self.results)


class ProgressChanged(Event, frozen=True, gc=False):
    """A leader updates matchIndex, nextIndex and the last sent index for the node `peer` (5.3, Figure 2)."""

    section = "5.3"

    peer: str
    match_index: int = 0
    next_index: int = 1
    sent_index: int = 0
    state: str = "probe"
    inflight: tuple[int, ...] = ()
    pending_snapshot: int = 0

    def evolve(self, cluster: Cluster) -> None:
        cluster.nodes[self.node].progress[self.peer] = Progress(
            self.match_index, self.next_index, self.sent_index, self.state, self.inflight, self.pending_snapshot
        )


class PeerForgotten(Event, frozen=True, gc=False):
    """A leader stops sending messages to a node that has left the configuration (section 6)."""

    weight = NORMAL
    section = "6"

    peer: str

    def evolve(self, cluster: Cluster) -> None:
        node = cluster.nodes[self.node]
        node.progress.pop(self.peer, None)
        node.acked.pop(self.peer, None)
        node.active_us.pop(self.peer, None)


class LeadConfirmed(Event, frozen=True, gc=False):
    """`peer` has answered a message that the leader sent at `sent_us`, a time on the leader's clock.

    The answer proves that `peer` still accepted this leader at that time (dissertation 6.4).
    If the message had no time stamp, `sent_us` is 0.
    """

    weight = NOISE
    section = "dissertation 6.4"
    default_rule = "confirm_lead"

    peer: str
    sent_us: int

    def evolve(self, cluster: Cluster) -> None:
        node = cluster.nodes[self.node]
        node.active_us[self.peer] = self.at_us
        if self.sent_us > node.acked.get(self.peer, 0):
            node.acked[self.peer] = self.sent_us


def appended_by(event: Event) -> tuple[Entry, ...]:
    """Return the entries that an event adds to a log, alone or in a batch. For other events, return ()."""
    if isinstance(event, EntryAppended):
        return (event.entry,)
    return event.entries if isinstance(event, EntriesAppended) else ()
