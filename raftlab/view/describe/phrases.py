"""Several kinds of events share these parts of sentences."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from raftlab.core.events import Event
from raftlab.core.machine import Result
from raftlab.core.times import format_span
from raftlab.language import shown, tr, tr_as
from raftlab.view.clauses import one_after_another
from raftlab.view.message_words import change_text, code

type Words = dict[type[Event], Callable[[Any], str]]
"""This table has one function for each kind of event. The function returns the event's sentence."""


def recorded_reason(reason: str) -> str:
    """Return a sentence that gives the reason in an event, or "" if the event has none."""
    return tr("Reason: {reason}", reason=shown(reason)) if reason else ""


def client_name(client: str) -> str:
    """Return "client c1", or "you" for the person at the keyboard."""
    return tr("you") if client == "you" else tr("client {client}", client=client)


def request_of(client: str, sequence: int) -> str:
    """Return "request 3 of client c1" or "your request 3"."""
    if client == "you":
        return tr("your request {sequence}", sequence=sequence)
    return tr("request {sequence} of client {client}", sequence=sequence, client=client)


def read_name(context: str, node: str | None = None) -> str:
    """Return "read request 3 of client c1" for the context `c1/3@n1`. Add "at n1" unless `node` is n1.

    If the context has another form, as in an imported trace, return "read" and the unchanged context.
    """
    client, _, rest = context.partition("/")
    sequence, _, name = rest.partition("@")
    if not (client and sequence.isdecimal() and name):
        return tr_as("name", "read {context}", context=context)
    read = (
        tr("your read request {sequence}", sequence=sequence)
        if client == "you"
        else tr("read request {sequence} of client {client}", sequence=sequence, client=client)
    )
    return read if name == node else tr("{read} at {name}", read=read, name=name)


def result_text(result: Result) -> str:
    """Return sentences that say what an applied entry has done, or "" if it has done nothing."""
    if result.outcome == "repeated":
        return tr("This entry repeats an earlier request, so nothing changes")
    if result.outcome == "error":
        return tr("The command fails: {answer}", answer=shown(str(result.answer)))
    parts = [change_text(change.key, change.value) for change in result.changes]
    if (lease := result.lease) is not None:
        if lease.ttl_us is None:
            parts.append(tr("Lease {lease} ends", lease=lease.lease))
        else:
            parts.append(tr("Lease {lease} lasts {ttl}", lease=lease.lease, ttl=format_span(lease.ttl_us)))
    if result.compacted:
        parts.append(tr("The history before revision {compacted} is deleted", compacted=result.compacted))
        parts.append(tr("Each key keeps its current value"))
    if not parts and result.answer is not None:
        parts.append(tr("The answer is {answer}", answer=code(result.answer)))
    if result.outcome == "else":
        parts.insert(0, tr("The condition is false") if parts else tr("The condition is false, so nothing changes"))
    return one_after_another(parts)
