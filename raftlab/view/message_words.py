"""Messages in words: a short label for a picture, and the parts of a sentence for a list.

A label names the term if the message is about terms ("vote? 5"), else the index ("ok 7").
"""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

from raftlab.core import messages as m
from raftlab.core.log import UNKNOWN
from raftlab.core.model import Config

if TYPE_CHECKING:
    from collections.abc import Callable

    from raftlab.core.log import Entry

HEART = "\u2665"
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
    """Return whether a message only says that the leader still leads."""
    return isinstance(message, m.Heartbeat) or (isinstance(message, m.AppendEntries) and not message.entries)


def message_label(message: m.Message | None) -> str:
    """Return a message in at most 14 characters: "vote? 5", "AE 7:x=9", "ok 7"."""
    return "?" if message is None else _LABELS[type(message)](message)


def message_parts(message: m.Message | None) -> tuple[str, str]:
    """Return what a message is and what it says: ("AppendEntries", "entry 7, to store after entry 6 of term 2").

    The second part can be "". An answer is ("an answer", "ok up to entry 5").
    """
    if message is None:
        return "a message", ""
    said = _PARTS[type(message)](message)
    return said if isinstance(said, tuple) else ("an answer", said) if is_reply(message) else (said, "")


def entry_text(entry: Entry) -> str:
    """Return what an entry contains, for a slot of a log: "x=9", "no-op", "config", "joint"."""
    if entry.kind == "config":
        return "joint" if "outgoing" in entry.text.split() else "config"
    return entry.text or ("no-op" if entry.kind == "noop" else "")


def entry_words(entry: Entry) -> str:
    """Return what an entry contains, for a sentence: "`x=9`", "no-op", "configuration (voters n1, n2)"."""
    if entry.kind != "config":
        # An importer that can't read a command gives its size, such as "133 bytes".
        return code(entry.text) if entry.text and not entry.text.endswith(" bytes") else entry_text(entry)
    config = Config.parse(entry.text)
    if not config.voters:
        return f"configuration {entry.text}".rstrip()  # a foreign source has its own format
    return f"{'joint ' if config.outgoing else ''}configuration ({config_text(config)})"


def config_text(config: Config) -> str:
    """Return who is in a configuration: "voters n1, n2; learner n3"."""
    joint = "new " if config.outgoing else ""
    groups = (
        (f"{joint}voter", config.voters), ("old voter", config.outgoing), ("learner", config.learners),
        ("future learner", config.learners_next),
    )  # fmt: skip
    return "; ".join(f"{name}{'s' * (len(who) > 1)} {', '.join(who)}" for name, who in groups if who) or "no voters"


def code(text: str) -> str:
    """Return a command or a key in backticks, so that a reader sees where it ends."""
    return f"`{text}`"


def indices(first: int, last: int) -> str:
    """Return "entry 4" or "entries 4 to 6"."""
    return f"entry {first}" if first == last else f"entries {first} to {last}"


def of_term(term: Any, word: str = "of") -> str:
    """Return " of term 3", or "" when the term isn't known."""
    return "" if term is UNKNOWN or term is None else f" {word} term {term}"


def _place(index: Any, term: Any) -> str:
    """Return "entry 6 of term 2", as far as it is known."""
    if index is UNKNOWN or index is None:
        return "an unknown entry"
    return f"entry {index}{of_term(term)}"


def _or_mark(value: Any) -> str:
    return "?" if value is UNKNOWN or value is None else str(value)


def _entries_label(entries: tuple[Entry, ...]) -> str:
    first, last = entries[0], entries[-1]
    if len(entries) > 1:
        return f"{first.index}-{last.index}"
    text = entry_text(first)
    return f"{first.index}:{text}" if text and len(text) <= 8 else str(first.index)


def _append_reply_label(message: m.AppendEntriesReply) -> str:
    if message.success:
        return f"ok {_or_mark(message.match_index)}"
    return f"no {_or_mark(message.rejected_index)}"


def _append_parts(message: m.AppendEntries) -> tuple[str, str]:
    if not message.entries:
        return "a heartbeat", ""
    previous = _place(message.prev_log_index, message.prev_log_term)
    before = "" if message.prev_log_index == 0 else f", to store after {previous}"
    return "AppendEntries", f"{indices(message.entries[0].index, message.entries[-1].index)}{before}"


def _append_answer(message: m.AppendEntriesReply) -> str:
    if message.success:
        matched = message.match_index
        return f"ok up to entry {matched}" if matched and matched is not UNKNOWN else "ok"
    # The log is one reason to refuse, an old term is another. The answer doesn't say which.
    rejected = message.rejected_index
    return f"no, refused at index {rejected}" if rejected and rejected is not UNKNOWN else "no"


def _snapshot_label(message: m.InstallSnapshot) -> str:
    """The whole of it, or which piece: "snap 12", "snap 12+400"."""
    piece = f"+{message.offset}" if message.offset else ""
    return f"snap {_or_mark(message.last_index)}{piece or ('' if message.done else '+0')}"


def _snapshot_parts(message: m.InstallSnapshot) -> tuple[str, str]:
    upto = f"up to {_place(message.last_index, message.last_term)}"
    if message.done and not message.offset:
        return "a snapshot", upto
    first, last = message.offset + 1, message.offset + len(message.data)
    return f"{'the last' if message.done else 'a'} piece of a snapshot", f"{upto}, characters {first} to {last}"


def _snapshot_reply_label(message: m.InstallSnapshotReply) -> str:
    return f"snap ok {_or_mark(message.match_index)}" if message.match_index else f"snap +{message.stored}"


def _snapshot_answer(message: m.InstallSnapshotReply) -> str:
    if message.match_index:
        return "ok" if message.match_index is UNKNOWN else f"ok up to entry {message.match_index}"
    return f"ok, {message.stored} characters are stored" if message.stored else "no, nothing is stored"


def _read_answer(message: m.ReadIndexReply) -> str:
    if message.read_index is UNKNOWN:
        return "no read index, ask again"
    return f"apply entry {message.read_index} before the read"


def _vote_parts(message: m.RequestVote | m.PreVote) -> tuple[str, str]:
    # A PreVote is about the next term, but some sources give it the current one. So its name has no term.
    name = f"RequestVote{of_term(message.term, 'in')}" if isinstance(message, m.RequestVote) else "PreVote"
    if message.last_log_index is UNKNOWN:
        return name, ""
    end = "is empty"
    if message.last_log_index:
        end = f"ends at {_place(message.last_log_index, message.last_log_term)}"
    asked = ". The leader asked for this election" if isinstance(message, m.RequestVote) and message.transfer else ""
    return name, f"the candidate's log {end}{asked}"


_LABELS: dict[type[m.Message], Callable[[Any], str]] = {
    m.RequestVote: lambda message: f"vote? {_or_mark(message.term)}",
    m.RequestVoteReply: lambda message: "vote yes" if message.granted else "vote no",
    m.PreVote: lambda message: f"pre? {_or_mark(message.term)}",
    m.PreVoteReply: lambda message: "pre yes" if message.granted else "pre no",
    m.AppendEntries: lambda message: f"AE {_entries_label(message.entries) if message.entries else HEART}",
    m.AppendEntriesReply: _append_reply_label,
    m.InstallSnapshot: _snapshot_label,
    m.InstallSnapshotReply: _snapshot_reply_label,
    m.TimeoutNow: lambda message: "your turn",
    m.Heartbeat: lambda message: HEART,
    m.HeartbeatReply: lambda message: f"ok {HEART}",
    m.ReadIndex: lambda message: "read?",
    m.ReadIndexReply: lambda message: f"read {_or_mark(message.read_index)}",
    m.Proposal: lambda message: f"prop {message.entries[0].text[:8]}" if message.entries else "prop",
    m.OtherMessage: lambda message: message.name[:12] or "?",
}

_PARTS: dict[type[m.Message], Callable[[Any], str | tuple[str, str]]] = {
    m.RequestVote: _vote_parts,
    m.RequestVoteReply: lambda it: ("I vote yes" if it.granted else "no vote") + of_term(it.term, "in"),
    m.PreVote: _vote_parts,
    m.PreVoteReply: lambda message: "yes, I would vote for you" if message.granted else "no, I would not vote for you",
    m.AppendEntries: _append_parts,
    m.AppendEntriesReply: _append_answer,
    m.InstallSnapshot: _snapshot_parts,
    m.InstallSnapshotReply: _snapshot_answer,
    m.TimeoutNow: lambda message: ("TimeoutNow", "start an election now"),
    m.Heartbeat: lambda message: "a heartbeat",
    m.HeartbeatReply: lambda message: "ok to the heartbeat",
    m.ReadIndex: lambda message: ("ReadIndex", "which entry must be applied before a read?"),
    m.ReadIndexReply: _read_answer,
    m.Proposal: lambda message: ("a client's request", entry_words(message.entries[0]) if message.entries else ""),
    m.OtherMessage: lambda message: (message.name or "a message", "raftlab does not know this message"),
}
"""What a message is and what it says. An answer only says something."""
