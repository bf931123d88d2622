"""Check State Machine Safety (5.4.3) and At Most Once (dissertation 6.3).

For each index, the checker remembers the first applied entry and its result. All other nodes must apply the same entry
at this index, with the same result. From these results, the checker builds its own key-value store. The checker
compares each snapshot with this store (section 7).
"""

from __future__ import annotations

from typing import TYPE_CHECKING, Any, Final

import msgspec

from raftlab.core.invariants.mirror import agree
from raftlab.core.log import UNKNOWN
from raftlab.language import stored

if TYPE_CHECKING:
    from collections.abc import Sequence

    from raftlab.core.events import EntriesApplied, EntryApplied, SnapshotInstalled
    from raftlab.core.invariants.branches import Forest
    from raftlab.core.invariants.broken import Report
    from raftlab.core.invariants.mirror import Mirror, Mirrors
    from raftlab.core.log import Entry
    from raftlab.core.store import Result

MOST_REQUESTS: Final = 4096
"""The checker remembers at most this many requests of each client. Clients don't repeat older requests."""


class Machines:
    """Remembers the applied entry at each index. Some checks run only if the trace `is_complete`."""

    def __init__(self, nodes: Mirrors, forest: Forest, report: Report) -> None:
        self.is_complete = False
        self._nodes = nodes
        self._report = report
        # At least one node has applied the entries of `_branch` up to index `_last`.
        # `_results[index]` is the result of an entry, or UNKNOWN.
        self._branch = forest.root
        self._last = 0
        self._results: list[Result] = [UNKNOWN]
        # These applied entries don't fit into `_branch`, for example because earlier entries are unknown.
        self._single_entries: dict[int, Entry] = {}
        # For each client and sequence number, this table has the index at which the request took effect.
        self._effects: dict[str, dict[int, int]] = {}
        self._replayed = _Store()

    def applied(self, event: EntryApplied) -> None:
        """Check that a node applies the same entry as the other nodes, and gets the same result."""
        mirror = self._nodes[event.node]
        index = event.index
        if index <= mirror.applied and self.is_complete:
            self._report_applied_again(mirror, index)
        mirror.applied = index
        # This shortcut is for the usual case: another node with the same log has already applied this entry.
        if index <= self._last and index <= mirror.last and mirror.branch is self._branch and not self._single_entries:
            first = self._results[index]
            result = event.result
            if first is not result and first != result:
                self._compare(mirror, index, result)
        else:
            self._apply(mirror, index, (event.result,))

    def several_applied(self, event: EntriesApplied) -> None:
        """Check several applied entries, as `applied` does for one entry."""
        mirror = self._nodes[event.node]
        first, results = event.first, event.results
        last = first + len(results) - 1
        if first <= mirror.applied and self.is_complete:
            self._report_applied_again(mirror, first)
        mirror.applied = last
        has_same_log = mirror.branch is self._branch and not self._single_entries
        were_applied_before = has_same_log and last <= self._last and last <= mirror.last
        if not were_applied_before or self._results[first : last + 1] != list(results):
            self._apply(mirror, first, results)

    def revision_at(self, index: int) -> int:
        """Return the store's revision after the entry at `index`, or 0 if the revision is unknown."""
        if index > self._last or self._results[index] is UNKNOWN:
            return 0
        return self._results[index].revision

    def installed(self, mirror: Mirror, event: SnapshotInstalled) -> None:
        """Compare a snapshot with the store that other nodes had at the same index, unless this store is unknown."""
        mirror.applied = mirror.snapshot = event.index
        if event.machine is UNKNOWN or event.index > self._last:
            return
        if event.index < self._replayed.index:
            self._replayed = _Store()
        if not self._replayed.replay(self._results, event.index):
            return
        difference = self._replayed.difference(event.machine)
        if difference is not None:
            self._report(
                "State Machine Safety",
                stored(
                    "{name} installs a snapshot up to entry {index}. This snapshot fails a check: {difference}",
                    name=mirror.name,
                    index=event.index,
                    difference=difference,
                ),
            )

    def _apply(self, mirror: Mirror, first: int, results: Sequence[Result]) -> None:
        """Compare applied entries with those of other nodes. Remember the entries that no node has applied before."""
        if (
            first > self._last
            and not self._single_entries
            and self._continues_applied(mirror, first + len(results) - 1)
        ):
            self._first_applied(mirror, first, results)
            return
        for index, result in enumerate(results, first):
            if index <= self._last and agree(mirror.branch, mirror.last, index, self._branch):
                self._compare(mirror, index, result)
            elif index > self._last and self._continues_applied(mirror, index):
                self._first_applied(mirror, index, (result,))
            else:
                self._compare_single_entry(mirror, index)

    def _continues_applied(self, mirror: Mirror, index: int) -> bool:
        """Return whether a node's log is known up to `index`, and contains every entry that was applied so far."""
        if mirror.branch.base or index > mirror.last:
            return False
        return agree(mirror.branch, mirror.last, self._last, self._branch)

    def _first_applied(self, mirror: Mirror, first: int, results: Sequence[Result]) -> None:
        """Remember the results of entries from the index `first` on. No known result is at these indices yet."""
        self._results.extend([UNKNOWN] * (first - self._last - 1))
        self._results.extend(results)
        self._branch, self._last = mirror.branch, first + len(results) - 1
        for entry, result in zip(mirror.branch.entries[first : self._last + 1], results, strict=True):
            if entry.client is not None and entry.sequence > 0 and result is not UNKNOWN:
                self._check_once(mirror, entry, result)
            if entry.index in self._single_entries:
                self._compare_single_entry(mirror, entry.index)

    def _compare(self, mirror: Mirror, index: int, result: Result) -> None:
        """Compare a node's result with the first known result at this index."""
        if mirror.branch.base or index in self._single_entries:
            self._compare_single_entry(mirror, index)
        first = self._results[index]
        if first is UNKNOWN:
            self._results[index] = result
        elif result is not UNKNOWN and result != first:
            text = stored(
                "{name} applies entry {index} with the result {result}, but another node got the result {first}",
                name=mirror.name,
                index=index,
                result=_result_words(result),
                first=_result_words(first),
            )
            self._report("State Machine Safety", text)

    def _compare_single_entry(self, mirror: Mirror, index: int) -> None:
        """Check that other nodes applied the same entry at `index`. Don't compare the entries before this index."""
        place = index - mirror.branch.base
        if place <= 0 or index > mirror.last:
            return
        entry = mirror.branch.entries[place]
        first = self._single_entries.get(index)
        if first is None:
            first = (
                self._branch.entries[index] if index <= self._last else self._single_entries.setdefault(index, entry)
            )
        if (first.term, first.kind, first.text) != (entry.term, entry.kind, entry.text):
            self._report(
                "State Machine Safety",
                stored(
                    "{name} applies {entry} (term {term}) as entry {index}. But a node has already applied {first} "
                    "(term {first_term}) at this index",
                    name=mirror.name,
                    entry=_entry_words(entry),
                    term=entry.term,
                    index=index,
                    first=_entry_words(first),
                    first_term=first.term,
                ),
            )

    # -- At Most Once ----------------------------------------------------------------------------------------

    def _report_applied_again(self, mirror: Mirror, index: int) -> None:
        self._report(
            "At Most Once",
            stored(
                "{name} applies entry {index} again, although it has already applied all entries up to {applied}",
                name=mirror.name,
                index=index,
                applied=mirror.applied,
            ),
        )

    def _check_once(self, mirror: Mirror, entry: Entry, result: Result) -> None:
        """Check that a client's request takes effect only once.

        A request that had no effect is allowed to run again.
        """
        if not (result.changes or result.lease is not None or result.compacted):
            return
        assert entry.client is not None
        done = self._effects.setdefault(entry.client, {})
        first = done.setdefault(entry.sequence, entry.index)
        if first != entry.index:
            self._report(
                "At Most Once",
                stored(
                    "{name} applies request {sequence} of client `{client}` twice: "
                    "as entry {first} and as entry {index}",
                    name=mirror.name,
                    sequence=entry.sequence,
                    client=entry.client,
                    first=first,
                    index=entry.index,
                ),
            )
        if len(done) > MOST_REQUESTS:
            self._effects[entry.client] = dict(list(done.items())[MOST_REQUESTS // 2 :])


class _Store:
    """The checker's own key-value store. It contains the changes of all entries up to `index`."""

    def __init__(self) -> None:
        self.index = 0
        self.revision = 1
        self.values: dict[str, str] = {}

    def replay(self, results: list[Result], index: int) -> bool:
        """Apply the results up to and including `index`. Stop and return False at the first unknown result."""
        while self.index < index:
            result = results[self.index + 1]
            if result is UNKNOWN:
                return False
            for change in result.changes:
                if change.value is None:
                    self.values.pop(change.key, None)
                else:
                    self.values[change.key] = change.value
            self.revision = result.revision or self.revision
            self.index += 1
        return True

    def difference(self, snapshot: str) -> str | None:
        """Describe the first difference between a snapshot and this store. Return None if they are equal."""
        try:
            content: dict[str, Any] = msgspec.json.decode(snapshot)
            revision, keys = content["revision"], {key: found[0] for key, found in content["keys"]}
        except msgspec.MsgspecError, KeyError, TypeError, ValueError, IndexError, RecursionError:
            return stored("raftlab can't read the snapshot")
        if revision != self.revision:
            return stored(
                "the snapshot has revision {revision}, but the other nodes had revision {other_revision} at the same "
                "index",
                revision=revision,
                other_revision=self.revision,
            )
        for key in sorted({*keys, *self.values}):
            here, there = keys.get(key), self.values.get(key)
            if here == there:
                continue
            if here is None:
                text = stored("`{key}` is missing in the snapshot, but it is `{there}` on the other nodes")
            elif there is None:
                text = stored("`{key}` is `{here}` in the snapshot, but it is missing on the other nodes")
            else:
                text = stored("`{key}` is `{here}` in the snapshot, but it is `{there}` on the other nodes")
            return text.format(key=key, here=here, there=there)
        return None


def _entry_words(entry: Entry) -> str:
    if entry.kind == "config":
        return stored("a membership change")
    return f"`{entry.text}`" if entry.text else stored("an empty entry")


def _result_words(result: Result) -> str:
    if not result.changes:
        return repr(result.outcome)
    changes = ", ".join(
        f"del {it.key}" if it.value is None else f"{it.key}={it.value}"  # not translated
        for it in result.changes
    )
    text = stored("'{outcome}' ({changes}, revision {revision})")
    return text.format(outcome=result.outcome, changes=changes, revision=result.revision)
