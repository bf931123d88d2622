"""Track the log of each node, and check Leader Append-Only (5.3). `branches` checks Log Matching."""

from __future__ import annotations

from typing import TYPE_CHECKING

from raftlab.language import stored

if TYPE_CHECKING:
    from raftlab.core.events import EntriesAppended, EntryAppended, LogTruncated
    from raftlab.core.invariants.branches import Forest
    from raftlab.core.invariants.broken import Report
    from raftlab.core.invariants.mirror import Mirror, Mirrors
    from raftlab.core.log import Entry


class Logs:
    """Updates the log in each node's `Mirror`."""

    def __init__(self, nodes: Mirrors, forest: Forest, report: Report) -> None:
        self._nodes = nodes
        self._forest = forest
        self._report = report

    def appended(self, event: EntryAppended) -> None:
        mirror = self._nodes[event.node]
        entry = event.entry
        branch = mirror.branch
        index = mirror.last + 1
        place = index - branch.base
        entries = branch.entries
        if place < len(entries) and (entries[place] is entry or entries[place] == entry):
            mirror.last = index  # This is the usual case: another node on this branch has already stored the entry.
        else:
            self.append(mirror, entry)

    def several_appended(self, event: EntriesAppended) -> None:
        """Add several entries to a node's log. If possible, add them all in one step."""
        mirror = self._nodes[event.node]
        new = event.entries
        count = len(new)
        if count and new[0].index == mirror.last + 1 and new[-1].index == mirror.last + count:
            branch = mirror.branch
            place = new[0].index - branch.base
            existing = branch.entries[place : place + count]
            if not existing:
                self._forest.extend_by(mirror.name, branch, new)
                existing = branch.entries[place:]
            if existing == list(new):
                mirror.last += count
                return
        for entry in new:
            self.append(mirror, entry)

    def truncated(self, event: LogTruncated) -> None:
        """Delete entries from a node's log. If the node is a leader, report a violation."""
        mirror = self._nodes[event.node]
        if mirror.leads:
            self._report(
                "Leader Append-Only",
                stored(
                    "leader {node} deletes its entry {from_index} and all later entries",
                    node=event.node,
                    from_index=event.from_index,
                ),
            )
        self.cut(mirror, event.from_index)

    def append(self, mirror: Mirror, entry: Entry) -> None:
        """Add an entry to a node's log. First delete all old entries with the same or a higher index."""
        if entry.index <= mirror.last:
            if mirror.leads:
                self._report(
                    "Leader Append-Only",
                    stored("leader {name} overwrites its entry {index}", name=mirror.name, index=entry.index),
                )
            self.cut(mirror, entry.index)
        elif entry.index > mirror.last + 1:
            self.forget_entries(mirror, entry.index - 1)
        mirror.branch = self._forest.extend(mirror.name, mirror.branch, entry)
        mirror.last = entry.index

    def cut(self, mirror: Mirror, from_index: int) -> None:
        """Delete the entry at an index and all later entries."""
        if from_index > mirror.branch.base:
            mirror.last = min(mirror.last, from_index - 1)
        else:
            self.forget_entries(mirror, from_index - 1)
        mirror.syncing = min(mirror.syncing, from_index - 1)
        if mirror.durable is not None:
            mirror.durable = min(mirror.durable, from_index - 1)

    def forget_entries(self, mirror: Mirror, base: int) -> None:
        """Replace a node's log with a log that ends at index `base` and has only unknown entries."""
        mirror.branch = self._forest.root if base == 0 else self._forest.with_unknown_start(base)
        mirror.last = base
