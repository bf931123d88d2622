"""The world around the nodes in words: messages, links, timers and disks."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from raftlab.core import events as e
from raftlab.core.log import UNKNOWN
from raftlab.core.times import format_span
from raftlab.view.command_words import disk_text
from raftlab.view.describe.phrases import Words, listed, short
from raftlab.view.message_words import is_reply, message_parts

if TYPE_CHECKING:
    from raftlab.core.messages import Message
    from raftlab.core.model import LinkModel


_FATES: Final = {"lose": " (this message will be lost)", "cut": " (the link is cut)"}


def sends(to: str, message: Message | None) -> str:
    """Return what the sender does: "answers n2: ok up to entry 5", "sends a heartbeat to n2"."""
    what, said = message_parts(message)
    does = f"answers {to}" if is_reply(message) else f"sends {what} to {to}"
    return f"{does}: {said}" if said else does


def _doubled(event: e.MessageDuplicated) -> str:
    what, said = message_parts(event.message)
    return f"The network sends a second copy of {what} from {event.node} to {event.to}{f': {said}' if said else ''}"


def _received(event: e.MessageReceived) -> str:
    what, said = message_parts(event.message)
    return f"{event.node} receives {what} from {event.sender}{f': {said}' if said else ''}"


_LOSSES: Final = {"cut": ": the link is cut", "down": ": {} does not run", "command": ": a command drops it"}


def _dropped(event: e.MessageDropped) -> str:
    message = f"message from {event.sender} to {event.node}"
    if event.reason == "unseen":
        return f"The log files don't show whether a {message} has arrived"
    return f"A {message} is lost{_LOSSES.get(event.reason, '').format(event.node)}"


def _link(event: e.LinkChanged) -> str:
    link = f"The link from {event.source} to {event.target}"
    if event.cut:
        return f"{link} is cut"
    return f"{link} works" if event.model is None else f"{link} now {link_text(event.model)}"


def link_text(model: LinkModel) -> str:
    """Return how one direction of a link behaves: "delivers a message in 10 ms and loses 5% of the messages"."""
    least, spread = format_span(model.latency_us), format_span(model.jitter_us)
    takes = {
        "uniform": f"{least} to {format_span(model.latency_us + model.jitter_us)}",
        "exponential": f"{least} plus a random delay ({spread} on average)",
        "normal": f"about {least} (usually ± {spread})",
        "pareto": f"{least} plus a random delay (sometimes much more than {spread})",
    }
    parts = [f"delivers a message in {takes[model.distribution] if model.jitter_us else least}"]
    for part_ppm, word in ((model.loss_ppm, "loses"), (model.duplicate_ppm, "repeats")):
        if part_ppm:
            parts.append(f"{word} {part_ppm / 10_000:g}% of the messages")
    if model.reorder:
        parts.append("can reorder messages")
    if model.bandwidth:
        parts.append(f"carries {model.bandwidth:,} bytes per second")
    return listed(parts)


def _timer_set(event: e.TimerSet) -> str:
    drawn = ", a random time" if event.drawn else ""
    span = format_span(max(0, event.due_us - event.at_us))
    return f"{event.node} sets its {_timer_name(event.timer)} to {span}{drawn}"


def _timer_name(timer: str) -> str:
    return "CheckQuorum timer" if timer == "quorum" else f"{timer} timer"


def _written(event: e.FsyncStarted | e.FsyncDone) -> str:
    """Return what an fsync saves: "term 3, its vote for n1 and its log up to entry 4"."""
    parts = [] if event.term is UNKNOWN else [f"term {event.term}"]
    if event.vote and event.vote is not UNKNOWN:
        parts.append(f"its vote for {'itself' if event.vote == event.node else event.vote}")
    if event.up_to:
        parts.append(f"its log up to entry {event.up_to}")
    return listed(parts) if parts else "its empty log"


def _held(event: e.MessageHeld) -> str:
    what, _ = message_parts(event.message)
    does = f"answer {event.to}" if is_reply(event.message) else f"send {what} to {event.to}"
    return f"{event.node} can't {does} yet: it waits for {'the next fsync' if event.next else 'its disk'}"


def _disk_changed(event: e.DiskChanged) -> str:
    if event.stalled_us > event.at_us:
        return f"The disk of {event.node} hangs for {format_span(event.stalled_us - event.at_us)}"
    if event.model is None:
        return f"The disk of {event.node} works again"
    return f"The disk of {event.node} now {disk_text(event.model)}"


WORDS: Words = {
    e.MessageDuplicated: _doubled, e.MessageReceived: _received, e.MessageDropped: _dropped, e.LinkChanged: _link,
    e.TimerSet: _timer_set, e.MessageHeld: _held, e.DiskChanged: _disk_changed,
}  # fmt: skip
"""By kind of event."""
WORDS |= (
    short(e.FsyncStarted, lambda event: f"{event.node} starts an fsync to save {_written(event)}"),
    short(e.MessageSent, lambda event: f"{event.node} {sends(event.to, event.message)}{_FATES.get(event.fate, '')}"),
    short(e.TimerFired, lambda event: f"{event.node}'s {_timer_name(event.timer)} runs out"),
    short(e.TimerCancelled, lambda event: f"{event.node} stops its {_timer_name(event.timer)}"),
    short(e.FsyncDone, lambda event: f"{event.node} has saved to disk: {_written(event)}"),
    short(e.DiskFoundTorn, lambda event: f"{event.node} does not start, because its disk has lost saved data"),
    short(e.HeldReleased, lambda event: f"{event.node} can now send the messages that waited for its disk"),
)
