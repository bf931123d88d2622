"""Quote log lines on the debug page: give a line a plain title, and shorten it to its deciding words."""

from __future__ import annotations

import re
from textwrap import shorten
from typing import Final, NamedTuple

from raftlab.core.events import NodeObserved, SourceNoted
from raftlab.core.model import Cluster
from raftlab.core.screen_text import screen_text
from raftlab.language import sentences, tr
from raftlab.session.debug.source_lines import LONGEST_LINE, line_of
from raftlab.session.debug.view import DebugView
from raftlab.trace import Timeline
from raftlab.web.elements import Child, marked, tag

_CARD_CHARACTERS: Final = 160
"""In a large window, the card has room for about this many characters of a log line."""
_TWO_LINES: Final = 110
"""On a laptop, the card shows only this many characters of a log line."""
_END_OF_ERROR: Final = 30
"""The card shows at least this many characters at the end of an error."""
_SHORT_VALUE: Final = 30
"""A value that isn't a text, such as a number, needs at most about this much room."""
_START_OF_NOTE: Final = 10
"""If the log line has this many first characters of a note, the note counts as the node's own words."""
_LONGEST_TITLE_WORDS: Final = 60
_JSON_TEXT: Final = re.compile(r'"((?:\\.|[^"\\])*)"?(:"(?:\\.|[^"\\])*"?)?')
"""This matches a text in JSON, or a key and its text. Group 1 is the key, and group 2 is `:"text"`."""
_PLAIN_ERROR: Final = re.compile(r" [A-Z] \| (.*?) (error: )(.*)")
"""This matches a message and its error in a line of etcd that isn't JSON."""
_LEVELS: Final = {
    "warning": tr("{node} logs a warning."),
    "error": tr("{node} logs an error."),
    "fatal": tr("A process of {node} stops with an error."),
}
_MESSAGE_NOTES: Final = {
    "MsgVote": tr("A candidate asks for a vote with `MsgVote`. The answer is `MsgVoteResp`."),
    "MsgPreVote": tr(
        "With `MsgPreVote`, a node asks whether it could win an election. The answer is `MsgPreVoteResp`."
    ),
    "MsgApp": tr("A leader sends entries with `MsgApp`. The answer is `MsgAppResp`."),
}
_OTHER_GROUP: Final = re.compile(r"in another group \((?P<group>.+?); raftlab shows (?P<chosen>.+?)\): (?P<text>.*)")
_LOST_PEER: Final = re.compile(r"peer became inactive.*?peer-id: ([^\s,)]+).*")


class Quote(NamedTuple):
    """A plain sentence about a log line, and the node's own words."""

    title: str
    words: str


def quoted(view: DebugView, position: int, *, reads_line: bool = False) -> Quote | None:
    """Return a quote if the event only repeats a line of a log file. Otherwise return None.

    A note without a level, such as "warning", can also be raftlab's own sentence. Only the line shows which it is.
    Use `reads_line` only if the user has opened the log files.
    """
    event, origin = view.timeline.event(position), view.timeline.origin(position)
    if not (isinstance(event, SourceNoted) and event.node and origin):
        return None
    if other := _OTHER_GROUP.match(event.text):
        title = tr("{node} logs a message about another Raft group: {group}.", node=event.node, group=other["group"])
        return Quote(title, other["text"])
    if lost := _LOST_PEER.search(event.text):
        peer = next((it.name for it in view.cluster.nodes.values() if it.id == lost[1]), lost[1])
        return Quote(tr("{node} loses its connection to {peer}.", node=event.node, peer=peer), lost[0])
    if refused := re.search(r"peer (\S+) failed to find local node", event.text):
        text = tr("{peer} refuses {node}'s connection: {peer} is starting or stopping, or doesn't know {node}.")
        return Quote(text.format(node=event.node, peer=refused[1]), event.text)
    if "A tick missed to fire" in event.text:  # not translated
        return Quote(tr("{node} skips a clock tick, because it is starting or busy.", node=event.node), event.text)
    level, _, text = event.text.partition(": ")
    still_running = (it.node for it, where in view.corrections if position in where and isinstance(it, NodeObserved))
    if level == "fatal" and event.node in still_running:
        return Quote(tr("A second process of {node} stops with an error.", node=event.node), text)
    if level in _LEVELS:
        return Quote(_LEVELS[level].format(node=event.node), text)
    start = event.text[:_START_OF_NOTE]
    is_raw = reads_line and start in view.words_at(position)  # Some notes have a sentence of their own.
    if is_raw and start[:1].isalpha() and start in line_of(origin.file, origin.line, is_trusted=True):
        words = shorten(re.split(r" \(|; ", event.text)[0], _LONGEST_TITLE_WORDS, placeholder=" …")
        return Quote(tr("{node} logs a message: {words}.", node=event.node, words=words), event.text)
    return None


def card_words(line: str, step: str) -> str:
    """Shorten a log line for the card above the picture, which has room for 4 lines. `step` explains the log line."""
    start = line.find('"msg":')
    if start > 0:  # The fields before the message say nothing new.
        return f"… {_from_deciding_field(line[start:], step)}"
    if start < 0 and len(line) > _TWO_LINES and (parts := _PLAIN_ERROR.search(line)):
        return f"… {_with_end_of_error(parts[1], parts[2], parts[3])}"
    return line


def id_note(words: str, cluster: Cluster) -> Child:
    """Return a note that names the nodes whose IDs are in these words of a log line."""
    named = (it for it in cluster.nodes.values() if it.id != it.name and it.id in re.findall(r"[0-9a-f]{8,}", words))
    ids = sentences(*(tr("`{id}` is {node}'s ID.", id=it.id, node=it.name) for it in named))
    if ids and len(words) > _CARD_CHARACTERS:  # The card can hide the end of the line.
        ids = tr("In the whole line: {quotation}", quotation=ids)
    return bool(ids) and tag("p.muted", marked(screen_text(ids)))


def message_note(line: str) -> Child:
    """Return a note that explains a recording's empty `log`, or a message in a log line."""
    if '"boot": ' in line and '"log": []' in line and '"last": 0' not in line:
        return tag("p.muted", marked(tr("`log` lists only the changed entries. `last` says where the log ends.")))
    found = re.search(rf"(?<!stream )\b({'|'.join(_MESSAGE_NOTES)})(?:Resp)?\b", line)
    return tag("p.muted", marked(_MESSAGE_NOTES[found[1]])) if found else None


def shown_group(timeline: Timeline) -> str:
    """Return the name of the Raft group that the trace shows. Return "" if no note is about another group."""
    notes = map(timeline.event, timeline.postings("SourceNoted"))
    others = (_OTHER_GROUP.match(it.text) for it in notes if isinstance(it, SourceNoted))
    return next((it["chosen"] for it in others if it), "")


def without_stack(line: str) -> str:
    """Return a log line without its stack trace, which would leave no room for anything else."""
    return line[:LONGEST_LINE].partition(',"stacktrace":')[0]


def _from_deciding_field(line: str, step: str) -> str:
    """Shorten a line of JSON that begins with its message, if the card has no room for the deciding field.

    This field is a flag that the step names, the error, a delay, a timeout or an address.
    The fields before it are left out.
    If the step compares two cluster IDs, these IDs also replace the message.
    """
    message, *fields = _JSON_TEXT.finditer(line)
    ids = [it for it in fields if it[1].endswith("cluster-id") and it[2] and it[2].strip(':"') in step]
    if len(ids) == 2:
        return f"{ids[0][0]}, … {line[ids[1].start() :]}"
    names = [*re.findall(r"`--([\w-]+)", step), "error", "updated-remote-peer-urls", "exceeded-duration"]
    if re.search(r"(?a)\d m?s\b", step):  # The election timeout is the next field.
        names.append("heartbeat-interval")
    if re.search(r"\w:\d{4,5}", step):
        names.append("initial-advertise-peer-urls")
    field = next((it for name in names for it in fields if it[1].lstrip("-").partition("=")[0] == name), None)
    if field and field[1] == "error" and field[2] and field.end() > _TWO_LINES:
        return _with_end_of_error(f"{message[0]},", '"error":"', field[2].removeprefix(':"'))
    if field is None or field is fields[0]:
        return line
    if (field.end() if field[2] else field.end() + _SHORT_VALUE) <= _CARD_CHARACTERS:
        return line
    start, is_cut, _ = message[0].partition("; ")
    return f"{start}{'' if is_cut else ','} … {line[field.start() :]}"


def _with_end_of_error(message: str, label: str, error: str) -> str:
    """Return a message, or its start, and the end of its error, in two lines. An error names its cause last."""
    if len(message) + min(len(error), _END_OF_ERROR) + len(f" … {label}") > _TWO_LINES:
        message = shorten(message, _TWO_LINES // 2 - 10, placeholder="")
    start = f"{message} … {label}"
    room = _TWO_LINES - len(start)
    if len(error) > room and error.startswith("failed to find database"):  # not translated
        return start + shorten(error, room, placeholder=" …")  # Its end only says that a file doesn't exist.
    return start + (error if len(error) <= room else f"… {error[2 - room :].split(' ', 1)[-1]}")
