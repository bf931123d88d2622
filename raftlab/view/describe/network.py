"""Describe the events of messages, links, timers and disks."""

from __future__ import annotations

from typing import Final

from raftlab.core import events as e
from raftlab.core.log import UNKNOWN
from raftlab.core.model import LinkModel
from raftlab.core.times import format_span
from raftlab.language import fast, listed, tr
from raftlab.view.clauses import followed_by, one_after_another
from raftlab.view.command_words import disk_text, timer_name
from raftlab.view.describe.phrases import Words
from raftlab.view.message_words import is_reply, message_parts

_FATES: Final = {
    "lose": tr("This message will be lost"),
    "cut": tr("The link is cut, so this message will be lost"),
}


_ANSWERS: Final = fast(tr("{node} answers {to}: {quotation}"))
_SENDS: Final = fast(tr("{node} sends {message} to {to}"))
_SENDS_WORDS: Final = fast(tr("{node} sends {message} to {to}: {quotation}"))
_RECEIVES: Final = fast(tr("{node} receives {message} from {sender}"))
_RECEIVES_WORDS: Final = fast(tr("{node} receives {message} from {sender}: {quotation}"))
_SETS_TIMER: Final = fast(tr("{node} sets its {timer} to {time}"))


def _sent(event: e.MessageSent) -> str:
    node, to, (message, quotation) = event.node, event.to, message_parts(event.message)
    if is_reply(event.message):
        words = _ANSWERS(node=node, to=to, quotation=quotation)
    elif quotation:
        words = _SENDS_WORDS(node=node, message=message, to=to, quotation=quotation)
    else:
        words = _SENDS(node=node, message=message, to=to)
    return followed_by(words, _FATES[event.fate]) if event.fate in _FATES else words


def _duplicated(event: e.MessageDuplicated) -> str:
    message, quotation = message_parts(event.message)
    if quotation:
        words = tr("The network sends another copy of {message} from {node} to {to}: {quotation}")
    else:
        words = tr("The network sends another copy of {message} from {node} to {to}")
    return words.format(message=message, node=event.node, to=event.to, quotation=quotation)


def _received(event: e.MessageReceived) -> str:
    message, quotation = message_parts(event.message)
    if quotation:
        return _RECEIVES_WORDS(node=event.node, message=message, sender=event.sender, quotation=quotation)
    return _RECEIVES(node=event.node, message=message, sender=event.sender)


_LOSSES: Final = {
    "cut": tr("A message from {sender} to {node} is lost: the link was cut"),
    "down": tr("A message from {sender} to {node} is lost: {node} is not running"),
    "command": tr("A message from {sender} to {node} is lost: raftlab drops it on purpose"),
    "unseen": tr("No log line shows whether {node} got {sender}'s earlier message"),
}


def _dropped(event: e.MessageDropped) -> str:
    words = _LOSSES.get(event.reason) or tr("A message from {sender} to {node} is lost")
    return words.format(sender=event.sender, node=event.node)


def _link(event: e.LinkChanged) -> str:
    if event.cut:
        return tr("The link from {source} to {target} is cut", source=event.source, target=event.target)
    if event.model is None:
        return tr("The link from {source} to {target} works", source=event.source, target=event.target)
    fact = tr("The link from {source} to {target} changes", source=event.source, target=event.target)
    return followed_by(fact, link_text(event.model))


def link_text(model: LinkModel) -> str:
    """Return how one direction of a link behaves: "A message takes 10 ms. 5% of the messages get lost"."""
    least, spread = format_span(model.latency_us), format_span(model.jitter_us)
    most = format_span(model.latency_us + model.jitter_us)
    takes = {
        "uniform": tr("A message takes between {least} and {most}"),
        "exponential": tr("A message takes {least} plus a random delay ({spread} on average)"),
        "normal": tr("A message takes about {least} (usually ± {spread})"),
        "pareto": tr("A message takes {least} plus a random delay (sometimes much more than {spread})"),
    }
    # Treat an unknown distribution as "pareto", as the simulator does.
    words = takes.get(model.distribution, takes["pareto"]) if model.jitter_us else tr("A message takes {least}")
    parts = [words.format(least=least, most=most, spread=spread)]
    if model.loss_ppm:
        parts.append(tr("{loss:g}% of the messages get lost", loss=model.loss_ppm / 10000))
    if model.duplicate_ppm:
        parts.append(tr("{duplicate:g}% of the messages arrive twice", duplicate=model.duplicate_ppm / 10000))
    if model.reorder:
        parts.append(tr("Messages can arrive in the wrong order"))
    if model.bandwidth:
        parts.append(tr("The speed limit is {bandwidth:,} bytes per second", bandwidth=model.bandwidth))
    return one_after_another(parts)


def _timer_set(event: e.TimerSet) -> str:
    span_us = event.due_us - event.at_us
    return _SETS_TIMER(node=event.node, timer=timer_name(event.timer), time=format_span(span_us if span_us > 0 else 0))


def _written(event: e.FsyncStarted | e.FsyncDone) -> str:
    """Return what is on disk after an fsync: "term 3, its vote for n1 and its log up to entry 4"."""
    parts = [] if event.term is UNKNOWN else [tr("term {term}", term=event.term)]
    if event.vote and event.vote is not UNKNOWN:
        parts.append(
            tr("its vote for itself") if event.vote == event.node else tr("its vote for {vote}", vote=event.vote)
        )
    if event.up_to:
        parts.append(tr("its log up to entry {up_to}", up_to=event.up_to))
    return listed(parts) if parts else tr("its empty log")


def _held(event: e.MessageHeld) -> str:
    message, _ = message_parts(event.message)
    if is_reply(event.message) and event.next:
        words = tr("{node} can't answer {to} yet: {node} must wait for the next fsync")
    elif is_reply(event.message):
        words = tr("{node} can't answer {to} yet: {node} must wait for its disk")
    elif event.next:
        words = tr("{node} can't send {message} to {to} yet: {node} must wait for the next fsync")
    else:
        words = tr("{node} can't send {message} to {to} yet: {node} must wait for its disk")
    return words.format(node=event.node, message=message, to=event.to)


def _disk_changed(event: e.DiskChanged) -> str:
    if event.model is not None:
        return disk_text(str(event.node), event.model)
    if event.stalled_us > event.at_us:
        return tr(
            "The disk of {node} hangs for {time}",
            node=event.node,
            time=format_span(event.stalled_us - event.at_us),
        )
    return tr("The disk of {node} works again", node=event.node)


WORDS: Words = {
    e.MessageDuplicated: _duplicated,
    e.MessageReceived: _received,
    e.MessageDropped: _dropped,
    e.LinkChanged: _link,
    e.MessageSent: _sent,
    e.TimerSet: _timer_set,
    e.MessageHeld: _held,
    e.DiskChanged: _disk_changed,
    e.FsyncStarted: lambda event: tr("{node} starts an fsync to save {data}", node=event.node, data=_written(event)),
    e.TimerFired: lambda event: tr("{node}'s {timer} runs out", node=event.node, timer=timer_name(event.timer)),
    e.TimerCancelled: lambda event: tr("{node} stops its {timer}", node=event.node, timer=timer_name(event.timer)),
    e.FsyncDone: lambda event: tr(
        "{node} finishes an fsync. It has now saved {data}", node=event.node, data=_written(event)
    ),
    e.DiskFoundTorn: lambda event: tr("{node} does not start, because its disk has lost saved data", node=event.node),
    e.HeldReleased: lambda event: tr(
        "The fsync is done, so {node} checks whether it can send the messages that were waiting", node=event.node
    ),
}
