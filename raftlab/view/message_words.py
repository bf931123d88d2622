"""Describe messages: with a short label for a picture, or with the parts of a sentence for a list.

The label of a vote request shows the term ("vote? 5"). A label about the log shows the index ("ok 7").
"""

from __future__ import annotations

from collections.abc import Callable
from functools import lru_cache
from typing import Any

from raftlab.core import messages as m
from raftlab.core.log import UNKNOWN, Entry
from raftlab.core.model import Config
from raftlab.language import tr, tr_as, tr_count
from raftlab.view.clauses import by_term, followed_by, with_semicolons

HEART = "\u2665"
_AN_ANSWER = tr("an answer")
_REPLIES = (
    m.RequestVoteReply,
    m.PreVoteReply,
    m.AppendEntriesReply,
    m.InstallSnapshotReply,
    m.HeartbeatReply,
    m.ReadIndexReply,
)


def is_reply(message: m.Message | None) -> bool:
    """Return whether a message answers another one."""
    return isinstance(message, _REPLIES)


def is_heartbeat(message: m.Message | None) -> bool:
    """Return whether a message is a Heartbeat, or an AppendEntries that is known to have no entries."""
    # If a log line doesn't show the commit index, it doesn't show the entries either.
    if isinstance(message, m.AppendEntries):
        return not message.entries and message.leader_commit is not UNKNOWN
    return isinstance(message, m.Heartbeat)


def message_label(message: m.Message | None) -> str:
    """Return a short label for a message, such as "vote? 5", "AE 7:x=9" or "ok 7"."""
    return "?" if message is None else _LABELS[type(message)](message)


@lru_cache  # The cache helps, because each message is described when it is sent and again when it is received.
def message_parts(message: m.Message | None) -> tuple[str, str]:
    """Return what a message is and what it says: ("AppendEntries", '"store entry 7 after entry 6 of term 2"').

    The second part can be "". For a reply, the first part is "an answer". The sender's words are in quotation marks,
    so that a reader knows who "I" and "my" mean.
    """
    if message is None:
        return tr("a message"), ""
    parts = _PARTS[type(message)](message)
    name, words = (_AN_ANSWER, parts) if isinstance(parts, str) else parts
    if words and not isinstance(message, m.Proposal | m.OtherMessage):
        words = tr_as("message", '"{words}"', words=words)
    return name, words


def message_name(message: m.Message | None) -> str:
    """Return what a message is. For a reply, also name the request: "an answer to PreVote"."""
    if message is None or not is_reply(message):
        return message_parts(message)[0]
    request = type(message).__name__.removesuffix("Reply")  # not translated
    if isinstance(message, m.RequestVoteReply) and message.granted:  # A refusal can have a higher term.
        request = by_term(message.term, tr("RequestVote for term {term}"), request)
    return tr("an answer to {request}", request=request)


def entry_text(entry: Entry) -> str:
    """Return the short text that a picture shows in an entry, such as "x=9", "no-op", "config" or "joint"."""
    if entry.kind == "config":
        return tr_as("entry", "joint") if "outgoing" in entry.text.split() else tr_as("entry", "config")
    if entry.text.endswith(" bytes") and (size := entry.text.removesuffix(" bytes")).isdecimal():
        return tr("1 byte") if size == "1" else tr("{size} bytes", size=size)
    return entry.text or (tr_as("entry", "no-op") if entry.kind == "noop" else "")


def entry_words(entry: Entry) -> str:
    """Return what an entry contains, for a sentence: "`x=9`", "no-op", "configuration (voters n1, n2)"."""
    if entry.kind != "config":
        # An importer that can't read a command gives its size, such as "133 bytes".
        return code(entry.text) if entry.text and not entry.text.endswith(" bytes") else entry_text(entry)
    config = Config.parse(entry.text)
    if not config.voters:
        # An imported entry describes its configuration only as text.
        return tr("configuration {text}", text=entry.text).rstrip()
    if config.outgoing:
        return tr("joint configuration ({config})", config=config_text(config))
    return tr("configuration ({config})", config=config_text(config))


def config_text(config: Config) -> str:
    """Return the nodes of a configuration, such as "voters n1, n2; learner n3"."""
    new, old, learners, future = config.voters, config.outgoing, config.learners, config.learners_next
    groups = []
    if new and old:
        groups.append(tr_count("new voter {nodes}", "new voters {nodes}", len(new), nodes=", ".join(new)))
    elif new:
        groups.append(tr_count("voter {nodes}", "voters {nodes}", len(new), nodes=", ".join(new)))
    if old:
        groups.append(tr_count("old voter {nodes}", "old voters {nodes}", len(old), nodes=", ".join(old)))
    if learners:
        groups.append(tr_count("learner {nodes}", "learners {nodes}", len(learners), nodes=", ".join(learners)))
    if future:
        groups.append(
            tr_count("future learner {nodes}", "future learners {nodes}", len(future), nodes=", ".join(future))
        )
    return with_semicolons(*groups) or tr("no voters")


def code(text: str) -> str:
    """Return a command or a key in backticks, so that a reader sees where it ends."""
    return f"`{text}`"


def change_text(key: str, value: str | None) -> str:
    """Return how a key changed, such as "`x` becomes `3`". The value None means that the key was deleted."""
    if value is None:
        return tr("{key} is deleted", key=code(key))
    return tr("{key} becomes {value}", key=code(key), value=code(value))


def indices(first: int, last: int) -> str:
    """Return "entry 4" or "entries 4 to 6"."""
    return (
        tr("entry {first}", first=first) if first == last else tr("entries {first} to {last}", first=first, last=last)
    )


def _place(index: Any, term: Any) -> str:
    """Return "entry 6 of term 2". Leave out the numbers that are unknown."""
    if index is UNKNOWN or index is None:
        return tr("an unknown entry")
    return by_term(term, tr("entry {index} of term {term}"), tr("entry {index}"), index=index)


def _or_question_mark(value: Any) -> str:
    return "?" if value is UNKNOWN or value is None else str(value)


def _entries_label(entries: tuple[Entry, ...]) -> str:
    if not entries:
        return "?"
    first, last = entries[0], entries[-1]
    if len(entries) > 1:
        return f"{first.index}-{last.index}"
    text = entry_text(first)
    return f"{first.index}:{text}" if text and len(text) <= 8 else str(first.index)


def _append_reply_label(message: m.AppendEntriesReply) -> str:
    if message.success:
        return tr("ok {match_index}", match_index=_or_question_mark(message.match_index))
    return tr("no {rejected_index}", rejected_index=_or_question_mark(message.rejected_index))


def _append_parts(message: m.AppendEntries) -> tuple[str, str]:
    if not message.entries:
        return tr("a heartbeat") if is_heartbeat(message) else "AppendEntries", ""
    previous = _place(message.prev_log_index, message.prev_log_term)
    entries = indices(message.entries[0].index, message.entries[-1].index)
    if message.prev_log_index == 0:
        return "AppendEntries", tr("store {entries}", entries=entries)
    return "AppendEntries", tr("store {entries} after {previous}", entries=entries, previous=previous)


def _append_answer(message: m.AppendEntriesReply) -> str:
    matched, rejected, conflict = message.match_index, message.rejected_index, message.conflict_index
    if message.success and matched and matched is not UNKNOWN:
        return tr("ok, our logs match up to entry {index}", index=matched)
    # Don't say "ok" or "no": etcd sends an old leader an answer without an index, only to tell it the higher term.
    if message.success or not rejected:
        return by_term(message.term or None, tr("my term is {term}"), tr("I got your message"))
    # A follower also refuses a message with an old term. So mention its log only if there is a conflict index.
    if rejected is not UNKNOWN and conflict and conflict is not UNKNOWN:
        return tr("no, entry {index} is missing or different in my log", index=rejected)
    return by_term(
        message.term or None, tr("no, I refuse this message (my term is {term})"), tr("no, I refuse this message")
    )


def _snapshot_label(message: m.InstallSnapshot) -> str:
    """Return "snap 12" for a whole snapshot, or "snap 12+400" for the piece that begins at offset 400."""
    piece = "" if message.done and not message.offset else f"+{message.offset or 0}"
    return tr("snap {index}", index=_or_question_mark(message.last_index) + piece)


def _snapshot_parts(message: m.InstallSnapshot) -> tuple[str, str]:
    end = _place(message.last_index, message.last_term)
    if message.done and not message.offset:
        return tr("a snapshot"), tr("the snapshot ends at {last_index}", last_index=end)
    first, last = message.offset + 1, message.offset + len(message.data)
    name = tr("the last piece of a snapshot") if message.done else tr("a piece of a snapshot")
    return name, tr(
        "the snapshot ends at {last_index}, and this piece has characters {first} to {last}",
        last_index=end,
        first=first,
        last=last,
    )


def _snapshot_reply_label(message: m.InstallSnapshotReply) -> str:
    if message.match_index:
        return tr("snap ok {match_index}", match_index=_or_question_mark(message.match_index))
    return tr_as("message", "snap +{stored}", stored=message.stored)


def _snapshot_answer(message: m.InstallSnapshotReply) -> str:
    if message.match_index:
        return tr("ok, our logs match up to entry {index}", index=message.match_index)
    if message.stored:
        return tr("ok, I have stored {stored} characters of the snapshot", stored=message.stored)
    return tr("no, I did not store this snapshot data")


def _read_answer(message: m.ReadIndexReply) -> str:
    if message.read_index is UNKNOWN:
        return tr("I can't give you a commit index now, so ask again")
    return tr("apply your log up to entry {read_index}, then answer the read", read_index=message.read_index)


def _vote_answer(message: m.RequestVoteReply) -> str:
    if message.granted:
        return by_term(message.term, tr("I vote yes in term {term}"), tr("I vote yes"))
    return by_term(message.term, tr("I vote no in term {term}"), tr_as("message", "no vote"))


def _vote_parts(message: m.RequestVote | m.PreVote) -> tuple[str, str]:
    # A PreVote is about the next term, but some systems log the current term. So show no term for a PreVote.
    name = (
        by_term(message.term, tr("RequestVote for term {term}"), "RequestVote")
        if isinstance(message, m.RequestVote)
        else "PreVote"
    )
    if message.last_log_index is UNKNOWN:
        return name, ""
    log = tr("my log is empty")
    if message.last_log_index:
        log = tr("my log ends at {entry}", entry=_place(message.last_log_index, message.last_log_term))
    asked = tr("The leader asked for this election") if isinstance(message, m.RequestVote) and message.transfer else ""
    return name, followed_by(log, asked)


_LABELS: dict[type[m.Message], Callable[[Any], str]] = {
    m.RequestVote: lambda message: tr_as("message", "vote? {term}", term=_or_question_mark(message.term)),
    m.RequestVoteReply: lambda message: tr("vote yes") if message.granted else tr("vote no"),
    m.PreVote: lambda message: tr_as("message", "pre? {term}", term=_or_question_mark(message.term)),
    m.PreVoteReply: lambda message: tr("pre yes") if message.granted else tr("pre no"),
    m.AppendEntries: lambda message: f"AE {HEART if is_heartbeat(message) else _entries_label(message.entries)}",
    m.AppendEntriesReply: _append_reply_label,
    m.InstallSnapshot: _snapshot_label,
    m.InstallSnapshotReply: _snapshot_reply_label,
    m.TimeoutNow: lambda message: tr_as("message", "your turn"),
    m.Heartbeat: lambda message: HEART,
    m.HeartbeatReply: lambda message: tr("ok {heart}", heart=HEART),
    m.ReadIndex: lambda message: tr_as("message", "read?"),
    m.ReadIndexReply: lambda message: tr("read {read_index}", read_index=_or_question_mark(message.read_index)),
    m.Proposal: lambda message: (
        tr("prop {text}", text=message.entries[0].text[:8]) if message.entries else tr_as("message", "prop")
    ),
    m.OtherMessage: lambda message: message.name[:12] or "?",
}

_PARTS: dict[type[m.Message], Callable[[Any], str | tuple[str, str]]] = {
    m.RequestVote: _vote_parts,
    m.RequestVoteReply: _vote_answer,
    m.PreVote: _vote_parts,
    m.PreVoteReply: lambda message: (
        tr("yes, I would vote for you") if message.granted else tr("no, I would not vote for you")
    ),
    m.AppendEntries: _append_parts,
    m.AppendEntriesReply: _append_answer,
    m.InstallSnapshot: _snapshot_parts,
    m.InstallSnapshotReply: _snapshot_answer,
    m.TimeoutNow: lambda message: ("TimeoutNow", tr("start an election now")),
    m.Heartbeat: lambda message: (tr("a heartbeat"), ""),
    m.HeartbeatReply: lambda message: by_term(
        message.term or None, tr("I got your heartbeat (my term is {term})"), tr("I got your heartbeat")
    ),
    m.ReadIndex: lambda message: ("ReadIndex", tr("tell me your commit index: I want to answer a read")),
    m.ReadIndexReply: _read_answer,
    m.Proposal: lambda message: (tr("a client's request"), entry_words(message.entries[0]) if message.entries else ""),
    m.OtherMessage: lambda message: (
        message.name or tr("a message"),
        tr("raftlab knows only the name of this message"),
    ),
}
"""Each function returns the name of a message and its content. For an answer, it returns only the content."""
