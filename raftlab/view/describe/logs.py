"""The log in words: entries are stored, deleted, committed and applied, and snapshots replace them.

A leader follows how far each node is.
"""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from raftlab.core import events as e
from raftlab.core.log import UNKNOWN
from raftlab.core.times import format_us
from raftlab.view.describe.phrases import Words, listed, result_text, short
from raftlab.view.message_words import entry_words, indices, of_term

if TYPE_CHECKING:
    from collections.abc import Sequence

    from raftlab.core.log import Entry
    from raftlab.core.machine import Result


_MOST: Final = 4
"""How many entries of a batch a sentence names."""


def _appended(event: e.EntryAppended) -> str:
    what = _some([entry_words(event.entry)])
    return f"{event.node} stores entry {event.entry.index}{of_term(event.entry.term)}{what}"


def _batch_appended(event: e.EntriesAppended) -> str:
    entries = event.entries
    if not entries:
        return f"{event.node} stores nothing"
    what = _some([entry_words(entry) for entry in entries])
    return f"{event.node} stores {indices(entries[0].index, entries[-1].index)}{_of_terms(entries)}{what}"


def _of_terms(entries: Sequence[Entry]) -> str:
    terms = sorted({entry.term for entry in entries if entry.term is not UNKNOWN})
    if len(terms) < 2:
        return of_term(terms[0]) if terms else ""
    return f" of terms {listed(str(term) for term in terms)}"


def _some(words: list[str], between: str = ", ") -> str:
    """Return a colon, the first few of these words, and "and more" if there are more. Return "" if all are empty."""
    told = [text for text in words if text]
    few = [*told[:_MOST], "and more"] if len(told) > _MOST else told
    return f": {between.join(few)}" if few else ""


def _truncated(event: e.LogTruncated) -> str:
    what = f"its entries from entry {event.from_index} on"
    if event.last_index is not UNKNOWN:
        what = indices(event.from_index, event.last_index)
    # A broken rule can delete entries without a conflict, so the sentence doesn't speak of one.
    return f"{event.node} deletes {what} to match the leader's message"


def _refused(event: e.AppendRefused) -> str:
    if event.reason == "term":
        return f"{event.node} refuses a message from {event.leader}: the message has an old term"
    before = "an earlier entry" if event.prev_log_index is UNKNOWN else f"entry {event.prev_log_index}"
    return f"{event.node} refuses a message from {event.leader}: {before} is missing or different on {event.node}"


def _commit(event: e.CommitAdvanced) -> str:
    if event.rule == "advance_commit":
        return f"{event.node} commits its log up to entry {event.index}"
    if event.rule:
        return f"{event.node} hears that entry {event.index} is committed"
    return f"{event.node} now has commit index {event.index}"


def _applied(event: e.EntryApplied) -> str:
    outcome = "" if event.result is UNKNOWN else _outcome([event.result])
    return f"{event.node} applies entry {event.index}{outcome}"


def _batch_applied(event: e.EntriesApplied) -> str:
    if not event.results:
        return f"{event.node} applies nothing"
    last = event.first + len(event.results) - 1
    return f"{event.node} applies {indices(event.first, last)}{_outcome(event.results)}"


def _outcome(results: Sequence[Result]) -> str:
    if all(result.outcome == "nothing" for result in results):
        return ": no key changes"
    return _some([result_text(result) for result in results], "; ")


def _progress(event: e.ProgressChanged) -> str:
    if event.state == "snapshot":
        return f"{event.node} is sending {event.peer} a snapshot up to entry {event.pending_snapshot}"
    if not event.match_index:
        return f"{event.node} plans to send entry {event.next_index} to {event.peer} next"
    # A leader with a broken rule can be wrong about this, so it "believes".
    has = f"{event.node} believes that {event.peer} has all entries up to entry {event.match_index}"
    return f"{has}. The next entry for {event.peer} is entry {event.next_index}"


def _forgotten(event: e.PeerForgotten) -> str:
    return f"{event.node} stops sending to {event.peer}, because {event.peer} is no longer in the configuration"


def _confirmed(event: e.LeadConfirmed) -> str:
    when = f"at {format_us(event.sent_us)} (on {event.node}'s clock)"
    return f"{event.peer}'s answer shows that {event.peer} had no higher term than {event.node} {when}"


def _snapshot_taken(event: e.SnapshotTaken) -> str:
    kept = event.compacted_index
    takes = f"{event.node} takes a snapshot up to entry {event.index}"
    if kept is UNKNOWN:
        return takes
    if kept == event.index:
        return f"{takes} and deletes these entries from its log"
    return f"{takes} and keeps its log from entry {kept + 1} on"


def _snapshot_chunk(event: e.SnapshotChunkStored) -> str:
    piece = "the first" if event.offset == 0 else "another"
    so_far = event.offset + len(event.data)
    return f"{event.node} stores {piece} piece of a snapshot up to entry {event.index}: {so_far} characters so far"


WORDS: Words = {
    e.EntryAppended: _appended, e.EntriesAppended: _batch_appended, e.LogTruncated: _truncated,
    e.AppendRefused: _refused, e.CommitAdvanced: _commit, e.EntryApplied: _applied, e.EntriesApplied: _batch_applied,
    e.ProgressChanged: _progress, e.PeerForgotten: _forgotten, e.LeadConfirmed: _confirmed,
    e.SnapshotTaken: _snapshot_taken, e.SnapshotChunkStored: _snapshot_chunk,
}  # fmt: skip
"""By kind of event."""
WORDS |= (
    short(e.SnapshotInstalled, lambda event: f"{event.node} installs the leader's snapshot up to entry {event.index}"),
)
