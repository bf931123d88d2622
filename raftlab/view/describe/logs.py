"""Describe the events of the log: nodes store, delete, commit and apply entries, and take snapshots.

This module also describes what a leader learns about the logs of its followers.
"""

from __future__ import annotations

from collections.abc import Iterable
from functools import lru_cache
from typing import Final

from raftlab.core import events as e
from raftlab.core.log import UNKNOWN, Entry
from raftlab.core.machine import Result
from raftlab.core.times import format_us
from raftlab.language import fast, listed, tr, tr_count
from raftlab.view.clauses import followed_by, one_after_another, with_commas
from raftlab.view.describe.phrases import Words, result_text
from raftlab.view.message_words import config_text, entry_words, indices

_MOST: Final = 4
"""A sentence names at most this many entries of a batch."""
_BELIEVES: Final = fast(
    tr(
        "{node} believes that {peer} has all entries up to entry {match_index}. The next entry to send is entry "
        "{next_index}"
    )
)
_HEARS: Final = fast(tr("{node} hears that entry {index} is committed"))
_APPLIES: Final = fast(tr("{node} applies entry {index}"))


def _appended(event: e.EntryAppended) -> str:
    return _stores(event.node, (event.entry,))


def _batch_appended(event: e.EntriesAppended) -> str:
    if event.in_place and event.entries:
        entries = indices(event.entries[0].index, event.entries[-1].index)
        return tr("{node} replaces {entries}", node=event.node, entries=entries)
    return _stores(event.node, event.entries) if event.entries else tr("{node} stores nothing", node=event.node)


def _stores(node: str | None, entries: tuple[Entry, ...]) -> str:
    before, after = _stored_parts(entries)
    return f"{before}{node}{after}"


@lru_cache  # All nodes store the same entries, so the cache saves work.
def _stored_parts(entries: tuple[Entry, ...]) -> tuple[str, str]:
    """Return the words before the node's name, and the words after it."""
    terms = sorted({entry.term for entry in entries if entry.term is not UNKNOWN})
    contents = list(filter(None, map(entry_words, entries)))
    second = ""
    if contents and max(len(contents), len(terms)) > _MOST:  # The contents move into a second, shorter sentence.
        second, contents = tr("These entries include {contents}", contents=listed(contents[:_MOST])), []
    if len(terms) > _MOST:
        sentence = tr("{node} stores {entries} from {terms} different terms")
    elif len(terms) > 1 and contents:
        sentence = tr("{node} stores {entries} of terms {terms}: {contents}")
    elif len(terms) > 1:
        sentence = tr("{node} stores {entries} of terms {terms}")
    elif terms and contents:
        sentence = tr("{node} stores {entries} of term {terms}: {contents}")
    elif terms:
        sentence = tr("{node} stores {entries} of term {terms}")
    else:
        sentence = tr("{node} stores {entries}: {contents}") if contents else tr("{node} stores {entries}")
    term_words = str(len(terms)) if len(terms) > _MOST else listed(map(str, terms))
    numbers = indices(entries[0].index, entries[-1].index)
    values = {"entries": numbers, "terms": term_words, "contents": with_commas(*contents)}
    before, _, after = sentence.partition("{node}")
    return before.format_map(values), followed_by(after.format_map(values), second)


def _truncated(event: e.LogTruncated) -> str:
    if event.last_index is UNKNOWN:
        return tr(
            "{node} deletes its entry {from_index} and all later entries",
            node=event.node,
            from_index=event.from_index,
        )
    entries = indices(event.from_index, event.last_index)
    # With a broken rule, a node might delete entries that have no conflict. So the sentence gives no reason.
    return tr("{node} deletes {entries}", node=event.node, entries=entries)


def _refused(event: e.AppendRefused) -> str:
    if event.reason == "term":
        return tr(
            "{node} refuses a message from {leader}: the message has an old term", node=event.node, leader=event.leader
        )
    before = (
        tr("an earlier entry") if event.prev_log_index is UNKNOWN else tr("entry {index}", index=event.prev_log_index)
    )
    fact = tr(
        "{node} refuses a message from {leader}: {before} is missing or different in {node}'s log",
        node=event.node,
        leader=event.leader,
        before=before,
    )
    if not event.conflict_index:
        return fact
    if event.conflict_term:
        hint = tr(
            "{node} reports that its own entry at this index is from term {term}. "
            "In {node}'s log, term {term} begins at entry {index}"
        )
    else:
        hint = tr("{node} reports that its first missing entry is entry {index}")
    return followed_by(fact, hint.format(node=event.node, term=event.conflict_term, index=event.conflict_index))


def _commit(event: e.CommitAdvanced) -> str:
    if event.rule == "advance_commit":
        return tr("{node} commits its log up to entry {index}", node=event.node, index=event.index)
    if event.rule and event.cause is not None:  # A recording shows no message that causes the commit.
        return _HEARS(node=event.node, index=event.index)
    return tr("{node} now has commit index {index}", node=event.node, index=event.index)


def _applied(event: e.EntryApplied) -> str:
    fact = _APPLIES(node=event.node, index=event.index)
    return fact if event.result is UNKNOWN else followed_by(fact, _outcome(event.index, (event.result,)))


def _batch_applied(event: e.EntriesApplied) -> str:
    if not event.results:
        return tr("{node} applies nothing", node=event.node)
    entries = indices(event.first, event.first + len(event.results) - 1)
    fact = tr("{node} applies {entries}", node=event.node, entries=entries)
    return followed_by(fact, _outcome(event.first, event.results))


@lru_cache
def _outcome(first: int, results: tuple[Result, ...]) -> str:
    """Return sentences about the results of the entries from index `first` on."""
    outcomes = {result.outcome for result in results}
    if outcomes == {"nothing"}:
        return tr("The data doesn't change")
    if len(results) == 1:
        return result_text(results[0])
    texts: Iterable[str] = map(result_text, results)
    if outcomes - {"ok", "nothing"}:  # "Nothing changes" is true for only one entry, so name each entry.
        words = tr("Entry {index}: {quotation}")
        texts = (text and words.format(index=index, quotation=text) for index, text in enumerate(texts, first))
    results_in_words = list(filter(None, texts))
    shown = results_in_words[:_MOST]
    if (more := len(results_in_words) - _MOST) > 0:
        shown.append(tr_count("There is {count} more result", "There are {count} more results", more))
    return one_after_another(shown)


def _progress(event: e.ProgressChanged) -> str:
    if event.state == "snapshot":
        return tr(
            "{node} is sending {peer} a snapshot up to entry {pending_snapshot}",
            node=event.node,
            peer=event.peer,
            pending_snapshot=event.pending_snapshot,
        )
    if not event.match_index and event.rule == "replicate" and event.next_index <= event.sent_index:
        entries = indices(event.next_index, event.sent_index)
        return tr(
            "{node} now expects an answer from {peer} about {entries}",
            node=event.node,
            peer=event.peer,
            entries=entries,
        )
    if not event.match_index:
        return tr(
            "{node} plans to send entry {next_index} to {peer} next",
            node=event.node,
            next_index=event.next_index,
            peer=event.peer,
        )
    # The sentence says "believes", because a leader with a broken rule can be wrong about the match index.
    return _BELIEVES(node=event.node, peer=event.peer, match_index=event.match_index, next_index=event.next_index)


def _forgotten(event: e.PeerForgotten) -> str:
    return tr(
        "{node} stops sending messages to {peer}, because {peer} is no longer in the configuration",
        node=event.node,
        peer=event.peer,
    )


def _confirmed(event: e.LeadConfirmed) -> str:
    if not event.sent_us:
        return tr("{peer} has answered a message from {node}", peer=event.peer, node=event.node)
    return tr(
        "{peer} has answered {node}'s message from {sent} (on {node}'s clock). "
        "So {node} knows that {peer} still followed it then. A leader needs this for reads",
        peer=event.peer,
        node=event.node,
        sent=format_us(event.sent_us),
    )


def _snapshot_taken(event: e.SnapshotTaken) -> str:
    if event.goes_back():
        text = tr("{node}'s snapshot now ends at entry {index}. Its previous snapshot ended at entry {old}")
        if not event.index:
            text = tr("{node} no longer has its snapshot up to entry {old}")
        return text.format(node=event.node, index=event.index, old=event.old_index)
    if event.old_index is not UNKNOWN:
        return tr("{node} now has a snapshot up to entry {index}", node=event.node, index=event.index)
    kept = event.compacted_index
    if kept is UNKNOWN:
        return tr("{node} takes a snapshot up to entry {index}", node=event.node, index=event.index)
    if kept == event.index:
        return tr(
            "{node} takes a snapshot of all entries up to entry {index}. Then it deletes these entries from its log",
            node=event.node,
            index=event.index,
        )
    return tr(
        "{node} takes a snapshot up to entry {index}. Its log keeps entry {kept} and all later entries",
        node=event.node,
        index=event.index,
        kept=kept + 1,
    )


def _snapshot_chunk(event: e.SnapshotChunkStored) -> str:
    if event.offset == 0:
        sentence = tr("{node} stores the first piece of a snapshot of entries 1 to {index} ({count} characters)")
    else:
        sentence = tr("{node} stores another piece of a snapshot of entries 1 to {index} ({count} characters so far)")
    return sentence.format(node=event.node, index=event.index, count=event.offset + len(event.data))


def _installed(event: e.SnapshotInstalled) -> str:
    fact = tr("{node} installs the leader's snapshot up to entry {index}", node=event.node, index=event.index)
    if event.deleted_up_to:
        deleted = tr(
            "{node} also deletes {entries}, because entry {index} has different terms in the log and in the snapshot",
            node=event.node,
            entries=indices(event.index + 1, event.deleted_up_to),
            index=event.index,
        )
        fact = followed_by(fact, deleted)
    if event.config is UNKNOWN or not event.config.voters:
        return fact
    return followed_by(
        fact, tr("The snapshot also contains this configuration: {config}", config=config_text(event.config))
    )


WORDS: Words = {
    e.EntryAppended: _appended, e.EntriesAppended: _batch_appended, e.LogTruncated: _truncated,
    e.AppendRefused: _refused, e.CommitAdvanced: _commit, e.EntryApplied: _applied, e.EntriesApplied: _batch_applied,
    e.ProgressChanged: _progress, e.PeerForgotten: _forgotten, e.LeadConfirmed: _confirmed,
    e.SnapshotTaken: _snapshot_taken, e.SnapshotChunkStored: _snapshot_chunk, e.SnapshotInstalled: _installed,
}  # fmt: skip
