"""Describe the events that an importer or the checker reports."""

from __future__ import annotations

from raftlab.core import events as e
from raftlab.core import notes
from raftlab.core.etcd_flags import COMPARED, FORCED_START
from raftlab.core.log import UNKNOWN
from raftlab.core.times import logged_duration
from raftlab.language import listed, shown, tr, tr_as
from raftlab.view.clauses import followed_by, with_commas
from raftlab.view.clock_words import span
from raftlab.view.describe.phrases import Words
from raftlab.view.looks import state_word
from raftlab.view.message_words import config_text

_RAFT_PART, _WHOLE_REQUEST = "process raft request (duration: ", "request stats (time spent: "  # not translated
_NAMES = {
    "status": tr_as("field", "status"), "role": tr_as("field", "role"), "term": tr_as("field", "term"),
    "vote": tr_as("field", "vote"), "leader": tr_as("field", "leader"), "commit": tr_as("field", "commit index"),
    "applied": tr_as("field", "last applied entry"), "last_index": tr("last log entry"),
    "last_term": tr("last log term"), "config": tr_as("field", "config"),
}  # fmt: skip
_FIELDS = {
    "term": (tr("term {term}"), ""),
    "vote": (tr("vote for {vote}"), tr_as("state", "no vote")),
    "leader": (tr("leader {leader}"), tr("no leader")),
    "commit": (tr("commit index {commit}"), ""),
    "applied": (tr("last applied entry {applied}"), ""),
    "last_index": (tr("log ends at entry {last_index}"), tr("empty log")),
}
"""Each field has two texts. The second text is used if the value is None, or if the log ends at index 0."""


def _observed(event: e.NodeObserved) -> str:
    if event.old_commit is not UNKNOWN and event.commit is not UNKNOWN:
        text = tr("{node} lowers its commit index from {commit} to {lower}.")
        return text.format(node=event.node, commit=event.old_commit, lower=event.commit)
    if event.old_vote is not UNKNOWN and event.vote is None:
        return tr("{node} resets its vote, although it is still in term {term}.", node=event.node, term=event.term)
    if event.keeps_vote():
        text = tr("{node} moves to term {term}, but its vote is still for {vote}.")
        return text.format(node=event.node, term=event.term, vote=event.vote)
    known = []
    if event.status is not UNKNOWN:
        known.append(state_word(event.status))
    if event.role is not UNKNOWN:
        known.append(state_word(event.role))
    for field, (words, without) in _FIELDS.items():
        if (value := getattr(event, field)) is not UNKNOWN and field not in event.unknown:
            is_empty = value is None or (field, value) == ("last_index", 0)
            known.append(without if is_empty else words.format_map({field: value}))
    if event.config is not UNKNOWN:
        known.append(config_text(event.config))
    unknown = ""
    if {*event.unknown} == {"commit", "applied", "last_index", "last_term"}:  # This is common, so keep it short.
        unknown = tr(
            "Log files don't list every entry, so {node}'s last entry is unknown from here on", node=event.node
        )
    elif event.unknown:
        fields = listed(_NAMES.get(name, name) for name in event.unknown)
        text = tr("From here on, raftlab doesn't know {node}'s {fields}: the files don't record every change")
        unknown = text.format(node=event.node, fields=fields)
    if not (values := with_commas(*known)):
        return unknown or tr("The files mention {node}", node=event.node)
    if len(known) == 1 and event.commit is not UNKNOWN and "commit" not in event.unknown:
        return followed_by(tr("{node}'s commit index is now {index}", node=event.node, index=event.commit), unknown)
    if len(known) == 1 and event.last_index == 0:
        return followed_by(tr("{node}'s log is empty", node=event.node), unknown)
    if len(known) == 1 and event.last_index is not UNKNOWN:
        return followed_by(tr("{node}'s log ends at entry {index}", node=event.node, index=event.last_index), unknown)
    return followed_by(tr("{node} is now in this state: {values}", node=event.node, values=values), unknown)


def _noted(event: e.SourceNoted) -> str:
    """Return a sentence for a note from a log file.

    This could be better: a note has no field for its kind, so we recognise the common notes by the importer's words.
    """
    if event.node and event.text.startswith("fatal: "):  # The log line itself can have another level.
        # A second process can fail to start while the node's first process keeps running.
        text = tr("A process of {node} stops with an error: {quotation}")
        return text.format(node=event.node, quotation=event.text.removeprefix("fatal: "))
    if event.text == f"lost leader {event.node}":  # not translated
        return tr("{node} notes that it is no longer the leader", node=event.node)
    if event.node and event.text.startswith("received signal; shutting down"):  # not translated
        return tr("{node} gets a signal to stop", node=event.node)
    if event.text == FORCED_START:
        return tr("{node} starts with `--force-new-cluster`", node=event.node)
    flag, _, value = event.text.partition("=")
    if event.node and flag.startswith("--") and flag[2:] in COMPARED - {"etcd-version"}:
        if not value:
            return tr("{node} starts without the flag `{flag}`", node=event.node, flag=flag)
        return tr("{node} starts with the setting `{setting}`", node=event.node, setting=event.text)
    if late := notes.LATE_ANSWER.read(event.text):
        voter = late["peer"]
        return tr("{node} ignores {voter}'s answer: {node} is already in a higher term", node=event.node, voter=voter)
    if event.node and (update := notes.ADDRESS_UPDATED.read(event.text)):
        return tr("{node} learns that the address of {peer} is now {urls}", node=event.node, **update)
    if ids := notes.WRONG_ID.read(event.text):
        return tr("The process at {expected}'s address refuses a connection: it has {owner}'s ID", **ids)
    if ids := notes.MESSAGE_FOR_ANOTHER_ID.read(event.text):
        return tr("The process at {expected}'s address refuses a message for {expected}: it has another ID", **ids)
    if event.text.startswith((_RAFT_PART, _WHOLE_REQUEST)) and (took_us := logged_duration(event.text)):
        if event.text.startswith(_RAFT_PART):  # etcd can log both lines for the same request.
            text = tr("A request on {node} waits {duration} for its commit and for earlier requests")
            return text.format(node=event.node, duration=span(took_us))
        if event.text.partition(", ")[2].startswith("response size: 0"):  # not translated
            return tr("A request on {node} fails after {duration}", node=event.node, duration=span(took_us))
        return tr("{node} spends {duration} on a request in total", node=event.node, duration=span(took_us))
    if event.node and event.text:
        return tr("{node}: {quotation}", node=event.node, quotation=shown(event.text))
    return event.node or shown(event.text) or tr("The recording has an empty note")


def _broken(event: e.InvariantBroken) -> str:
    return tr("{invariant} is broken: {text}", invariant=shown(event.invariant), text=shown(event.text))


WORDS: Words = {e.NodeObserved: _observed, e.SourceNoted: _noted, e.InvariantBroken: _broken}
