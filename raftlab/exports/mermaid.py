"""Export a range of events as a Mermaid sequence diagram, with notes at the important events.

An arrow appears where its message arrives or is lost. Heartbeats and their answers get no arrows, because they would
hide the rest. A note counts them instead. The participants have the ids p0, p1 and so on, because Mermaid reserves
names such as "end".
"""

from __future__ import annotations

from typing import Final

from raftlab.core import events as e
from raftlab.core import messages as m
from raftlab.core.errors import RaftlabError
from raftlab.core.events import MAJOR
from raftlab.core.screen_text import screen_text
from raftlab.language import tr, tr_count
from raftlab.trace import Timeline
from raftlab.trace.looking_back import causing_arrival
from raftlab.view.describe import describe
from raftlab.view.message_words import is_heartbeat, is_reply, message_label
from raftlab.view.modified import incomplete_note, modified_label, variants_of

MOST_CHARACTERS: Final = 50_000
"""By default, Mermaid refuses a diagram with more characters than this (`maxTextSize`)."""

_ENTITIES: Final = str.maketrans(
    {";": "#59;", "#": "#35;", "<": "#lt;", ">": "#gt;", "%": "#37;", "\n": " ", "\r": " ", '"': "#quot;"}
)
_NOTED: Final = (e.VoteRefused, e.LogTruncated, e.InvariantBroken, e.SnapshotInstalled)
_UNSEEN: Final = tr("arrival not recorded")
_FATES: Final = {
    "lose": tr("lost"),
    "cut": tr("no link"),
    "down": tr("receiver is down"),
    "command": tr("dropped by a command"),
    "unseen": _UNSEEN,
}


def mermaid(timeline: Timeline, asked: range) -> str:
    """Return the Mermaid text for the events at the positions in `asked`.

    Raises:
        RaftlabError: The text would have more than `MOST_CHARACTERS` characters.
    """
    diagram = _Diagram(timeline, asked)
    for position, event in enumerate(timeline.events(asked.start, asked.stop), asked.start):
        diagram.take(position, event)
    text = diagram.text()
    if len(text) > MOST_CHARACTERS:
        most = max(1, len(asked) * MOST_CHARACTERS // len(text) * 9 // 10)  # 90% of the estimate is a safe advice.
        raise RaftlabError(
            tr(
                "the diagram of {count:,} events has {length:,} characters, but Mermaid accepts only "
                "{most_characters:,} characters. Choose fewer events with --from and --to, such as --from {start} "
                "--to {last}",
                count=len(asked),
                length=len(text),
                most_characters=MOST_CHARACTERS,
                start=asked.start,
                last=asked.start + most - 1,
            )
        )
    return text


def escaped(text: str) -> str:
    """Replace the characters that have a special meaning in Mermaid, such as ";" and "#"."""
    return screen_text(text.translate(_ENTITIES))


class _Diagram:
    """Collects the lines of a diagram."""

    def __init__(self, timeline: Timeline, asked: range) -> None:
        self._timeline = timeline
        self._ids = {name: f"p{number}" for number, name in enumerate(_participants(timeline, asked))}
        self._lines: list[str] = []
        self._under_way: dict[int, e.MessageSent | e.MessageDuplicated] = {}
        self._hidden = 0

    def take(self, position: int, event: e.Event) -> None:
        """Add the arrow or the note for an event, if it needs one."""
        if isinstance(event, e.MessageSent | e.MessageDuplicated):
            self._under_way[position] = event
        elif isinstance(event, e.MessageReceived):
            self._arrow(event.sender, event.node, event.message or self._carried(event), event.cause, "")
        elif isinstance(event, e.MessageDropped):
            self._arrow(
                event.sender, event.node, self._carried(event), event.cause, _FATES.get(event.reason, tr("lost"))
            )
        elif event.importance() >= MAJOR or isinstance(event, _NOTED):
            self._lines.append(self._note_line(event.node, describe(event).removesuffix(".").removesuffix("。")))

    def _carried(self, event: e.MessageReceived | e.MessageDropped) -> m.AnyMessage | None:
        """Return the message that is received or dropped. Return None if the event that sent it is unknown."""
        sent = None if event.cause is None else self._timeline.event(event.cause)
        return sent.message if isinstance(sent, e.MessageSent | e.MessageDuplicated) else None

    def _arrow(
        self, source: str, target: str | None, message: m.AnyMessage | None, sent: int | None, fate: str
    ) -> None:
        if sent is not None:
            self._under_way.pop(sent, None)
        if self._is_heartbeat_or_its_answer(message, sent):
            self._hidden += 1
            return
        # In Mermaid, ">>" is an arrowhead, ")" is an open one, and "x" is a cross. "--" makes the line dashed.
        line = ("--" if is_reply(message) else "-") + {"": ">>", _UNSEEN: ")"}.get(fate, "x")
        label = escaped(message_label(message)) + (f" ({fate})" if fate else "")
        self._lines.append(f"{self._ids[source]}{line}{self._ids[str(target)]}: {label}")

    def _is_heartbeat_or_its_answer(self, message: m.AnyMessage | None, sent: int | None) -> bool:
        """Return whether a message is a heartbeat, or a successful answer to a heartbeat."""
        if is_heartbeat(message) or isinstance(message, m.HeartbeatReply):
            return True
        if sent is None or not isinstance(message, m.AppendEntriesReply) or not message.success:
            return False
        arrival = causing_arrival(self._timeline, self._timeline.event(sent))
        return arrival is not None and is_heartbeat(arrival.message)

    def _note_line(self, node: str | None, text: str) -> str:
        over = self._ids.get(node or "") or self._all_nodes()
        return f"Note over {over}: {escaped(text)}"  # not translated

    def _all_nodes(self) -> str:
        """Return Mermaid's range from the first participant to the last one."""
        names = list(self._ids.values())
        return names[0] if len(names) == 1 else f"{names[0]},{names[-1]}"

    def text(self) -> str:
        """Return the text of the whole diagram."""
        lines = ["sequenceDiagram", "%% raftlab"]  # not translated
        lines += [f"participant {it} as {escaped(name)}" for name, it in self._ids.items()]  # not translated
        warnings = modified_label(variants_of(self._timeline)), incomplete_note(self._timeline)
        lines += [self._note_line(None, it) for it in warnings if it]
        lines += self._lines
        for sent in self._under_way.values():
            if not is_heartbeat(sent.message):
                label = tr("{message} (on its way)", message=escaped(message_label(sent.message)))
                lines.append(f"{self._ids[str(sent.node)]}-){self._ids[sent.to]}: {label}")
        if self._hidden:
            hidden = tr_count(
                "{count} message isn't drawn: a heartbeat or its answer",
                "{count} messages aren't drawn: heartbeats and their answers",
                self._hidden,
            )
            lines.append(self._note_line(None, hidden))
        return "\n".join([lines[0], *(f"    {line}" for line in lines[1:])]) + "\n"


def _participants(timeline: Timeline, asked: range) -> list[str]:
    """Return the nodes that appear in the range, in the header's order. If there are none, return all nodes."""
    seen: dict[str, None] = {}
    for event in timeline.events(asked.start, asked.stop):
        names = (event.node, getattr(event, "to", None), getattr(event, "sender", None))
        seen |= dict.fromkeys(name for name in names if name is not None)
    ordered = [name for name in timeline.header.nodes if name in seen]
    return [*ordered, *(name for name in seen if name not in ordered)] or list(timeline.header.nodes) or [tr("cluster")]
