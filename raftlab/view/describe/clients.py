"""Clients in words: requests, answers, retries, watches and leases.

A node must know some things before it can answer a read (dissertation 6.4).
"""

from __future__ import annotations

from raftlab.core import events as e
from raftlab.core.log import UNKNOWN
from raftlab.core.times import format_span, format_us
from raftlab.view.command_words import keys_text
from raftlab.view.describe.phrases import (
    Words,
    capital,
    change_text,
    client_name,
    read_name,
    request_of,
)
from raftlab.view.message_words import code


def _asked(event: e.ClientAsked) -> str:
    you = event.client == "you"
    client = "You" if you else f"Client {event.client}"
    request = f"({f'{event.reads} read' if event.reads else 'request'} {event.sequence})"
    if event.node is None:
        does = f"want{'s' * (not you)} to {'read' if event.reads else 'send'}"
        return f"{client} {does} {code(event.text)} {request}, but {'you know' if you else 'it knows'} no node to ask"
    if event.reads:
        return f"{client} ask{'s' * (not you)} {event.node} for {code(event.text)} {request}"
    return f"{client} send{'s' * (not you)} {code(event.text)} to {event.node} {request}"


def _accepted(event: e.RequestAccepted) -> str:
    return f"{event.node} accepts {request_of(event.client, event.sequence)} as entry {event.index}"


def _answered(event: e.ClientAnswered) -> str:
    request = request_of(event.client, event.sequence)
    if event.outcome == "ok":
        return f"{event.node} answers {request}: {'done' if event.answer is None else code(event.answer)}"
    if event.outcome == "refused" and event.rule not in (None, "accept_proposal", "read_index"):
        return f"{event.node} refuses {request}, because {event.node} has given up the read"
    if event.outcome == "refused":
        hint = f". It names {event.leader} as the leader" if event.leader else " and knows no leader"
        return f"{event.node} refuses {request}: {event.node} is not the leader{hint}"
    if event.outcome == "unknown":
        return f"{event.node} is no longer the leader, so it can't say if {request} will take effect"
    if event.outcome == "too large":
        return f"{event.node} refuses {request}: the request is too large"
    if event.outcome == "transferring":
        return f"{event.node} refuses {request}, because {event.node} is transferring its leadership"
    gets = "You get" if event.client == "you" else f"Client {event.client} gets"
    why = "there is no leader" if event.node is None else f"{event.node} does not run"
    return f"{gets} no answer to request {event.sequence}: {why}"


def _retry(event: e.RetryScheduled) -> str:
    client = capital(client_name(event.client))
    return f"{client} will ask again in {format_span(max(0, event.due_us - event.at_us))} if no answer comes"


def _turn_skipped(event: e.TurnSkipped) -> str:
    return f"Client {event.client} sends nothing new, because it still waits for an answer"


def _retry_due(event: e.RetryDue) -> str:
    has = "You have" if event.client == "you" else f"Client {event.client} has"
    return f"{has} waited long enough for an answer"


def _watch(event: e.WatchStarted) -> str:
    watch = "You watch" if event.client == "you" else f"Client {event.client} watches"
    return f"{watch} {keys_text(event.key)} at {event.node}"


def _notified(event: e.WatchNotified) -> str:
    change = change_text(event.key, event.value)
    return f"{event.node} tells {client_name(event.client)} that {change} (revision {event.revision})"


def _lease(event: e.LeaseRenewed) -> str:
    if event.due_us is None:
        return f"{event.node} stops the timer of lease {event.lease}"
    return f"{event.node} keeps lease {event.lease} until its own clock shows {format_us(event.due_us)}"


def _lease_expired(event: e.LeaseExpired) -> str:
    return f"{event.node} sees that lease {event.lease} has run out"


def _read_started(event: e.ReadStarted) -> str:
    key = f" (key {code(event.key)})" if event.key else ""
    read = read_name(event.context, event.origin or event.node) + key
    if event.rule == "follower_read":
        then = ". It first asks for the leader's commit index"
    elif event.read_index is UNKNOWN:
        then = f". {event.node} must first commit an entry of its own term" if event.rule else ""
    else:
        then = f". The answer must contain all changes up to entry {event.read_index}"
    if event.origin:
        return f"{event.node} hears that {event.origin} wants to answer {read}{then}"
    return f"{event.node} gets {read}{then}"


def _read_confirmed(event: e.ReadConfirmed) -> str:
    after = "" if event.read_index is UNKNOWN else f" after it has applied entry {event.read_index}"
    return f"{event.node} can answer {read_name(event.context, event.node)}{after}"


def _read_forwarded(event: e.ReadForwarded) -> str:
    follower = event.context.partition("@")[2] or "the follower"
    read = read_name(event.context, follower)
    return f"{event.node} sends the commit index to {follower}, which needs it to answer {read}"


def _read_abandoned(event: e.ReadAbandoned) -> str:
    name = read_name(event.context, event.node)
    return f"{event.node} gives up {name}, because the answer could be old"


def _read_answered(event: e.ReadAnswered) -> str:
    value = "does not exist" if event.value is None else f"is {code(event.value)}"
    what = f": {code(event.key)} {value}" if event.key else ""
    if event.consistency == "serializable":
        whom = client_name(event.client) if event.client else "a client"
        return f"{event.node} answers {whom} without asking other nodes{what}"
    revision = f" (revision {event.revision})" if event.revision else ""
    return f"{event.node} answers {read_name(event.context, event.node)}{what}{revision}"


WORDS: Words = {
    e.ClientAsked: _asked, e.RequestAccepted: _accepted, e.ClientAnswered: _answered, e.RetryScheduled: _retry,
    e.RetryDue: _retry_due, e.TurnSkipped: _turn_skipped, e.WatchStarted: _watch, e.WatchNotified: _notified,
    e.LeaseRenewed: _lease, e.LeaseExpired: _lease_expired,
    e.ReadStarted: _read_started, e.ReadConfirmed: _read_confirmed,
    e.ReadForwarded: _read_forwarded, e.ReadAbandoned: _read_abandoned, e.ReadAnswered: _read_answered,
}  # fmt: skip
"""By kind of event."""
