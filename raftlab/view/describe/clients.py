"""Describe the events of clients: requests, reads, answers, retries, watches and leases."""

from __future__ import annotations

from raftlab.core import events as e
from raftlab.core.log import UNKNOWN
from raftlab.core.times import format_span, format_us
from raftlab.language import tr, tr_as, tr_count
from raftlab.view.clauses import (
    followed_by,
    with_detail,
)
from raftlab.view.command_words import keys_text
from raftlab.view.describe.phrases import (
    Words,
    change_text,
    client_name,
    read_name,
    request_of,
)
from raftlab.view.message_words import code

_REQUESTS = {"linearizable": tr("linearizable read {sequence}"), "serializable": tr("serializable read {sequence}")}
_ASKS = {
    (True, True): tr("You ask {node} for {text} ({request})"),
    (True, False): tr("You send {text} to {node} ({request})"),
    (False, True): tr("Client {client} asks {node} for {text} ({request})"),
    (False, False): tr("Client {client} sends {text} to {node} ({request})"),
}
"""Each key has two flags: whether the client is "you", and whether the request is a read."""
_ASKS_NOBODY = {
    (True, True): tr("You want to read {text} ({request}), but you know no node to ask"),
    (True, False): tr("You want to send {text} ({request}), but you know no node to ask"),
    (False, True): tr("Client {client} wants to read {text} ({request}), but it knows no node to ask"),
    (False, False): tr("Client {client} wants to send {text} ({request}), but it knows no node to ask"),
}


def _asked(event: e.ClientAsked) -> str:
    request = _REQUESTS.get(event.reads or "", tr("request {sequence}")).format(sequence=event.sequence)
    sentence = (_ASKS_NOBODY if event.node is None else _ASKS)[event.client == "you", bool(event.reads)]
    return sentence.format(client=event.client, node=event.node, text=code(event.text), request=request)


def _accepted(event: e.RequestAccepted) -> str:
    request = request_of(event.client, event.sequence)
    return tr("{node} accepts {request} as entry {index}", node=event.node, request=request, index=event.index)


_IGNORED_BECAUSE = {
    "leader": tr("it is not the leader"),
    "transferring": tr("it is transferring its leadership"),
    "term": tr("the message has an old term"),
}


def _ignored(event: e.RequestIgnored) -> str:
    if event.is_read:
        fact = tr("{node} ignores a question from {sender} about a read", node=event.node, sender=event.sender)
    else:
        fact = tr("{node} ignores a command that {sender} has forwarded", node=event.node, sender=event.sender)
    return with_detail(fact, _IGNORED_BECAUSE.get(event.reason, ""))


def _answered(event: e.ClientAnswered) -> str:
    request = request_of(event.client, event.sequence)
    if event.outcome == "ok":
        answer = tr_as("answer", "done") if event.answer is None else code(event.answer)
        if event.missing:
            answer = tr("{key} does not exist", key=code(event.missing))
        if event.forgotten:
            answer = tr("this request was applied earlier, and the session no longer has the answer")
        if event.deleted is not None:
            answer = tr_count(
                "the command has deleted {count} key", "the command has deleted {count} keys", event.deleted
            )
        return tr("{node} answers {request}: {answer}", node=event.node, request=request, answer=answer)
    if event.outcome == "refused" and event.rule not in (None, "accept_proposal", "read_index"):
        return tr(
            "{node} refuses {request}, because the answer to this read could be old", node=event.node, request=request
        )
    if event.outcome == "refused":
        if event.leader:
            return tr(
                "{node} refuses {request}: {node} is not the leader. It names {leader} as the leader",
                node=event.node,
                request=request,
                leader=event.leader,
            )
        return tr(
            "{node} refuses {request}: {node} is not the leader and knows no leader", node=event.node, request=request
        )
    if event.outcome == "unknown":
        return tr(
            "{node} is no longer the leader, so it can't say if {request} will take effect",
            node=event.node,
            request=request,
        )
    if event.outcome == "too large":  # not for people
        return tr("{node} refuses {request}: the request is too large", node=event.node, request=request)
    if event.outcome == "transferring":
        return tr(
            "{node} refuses {request}, because {node} is transferring its leadership", node=event.node, request=request
        )
    why = tr("there is no leader") if event.node is None else tr("{node} does not run", node=event.node)
    if event.client == "you":
        return tr("You get no answer to request {sequence}: {why}", sequence=event.sequence, why=why)
    return tr(
        "Client {client} gets no answer to request {sequence}: {why}",
        client=event.client,
        sequence=event.sequence,
        why=why,
    )


def _retry(event: e.RetryScheduled) -> str:
    time = format_span(max(0, event.due_us - event.at_us))
    if event.client == "you":
        return tr("You will ask again in {time} if no answer comes", time=time)
    return tr("Client {client} will ask again in {time} if no answer comes", client=event.client, time=time)


def _turn_skipped(event: e.TurnSkipped) -> str:
    return tr("Client {client} sends nothing new, because it still waits for an answer", client=event.client)


def _retry_due(event: e.RetryDue) -> str:
    if event.client == "you":
        return tr("You have waited long enough for an answer")
    return tr("Client {client} has waited long enough for an answer", client=event.client)


def _watch(event: e.WatchStarted) -> str:
    if event.client == "you":
        return tr("You watch {key} at {node}", key=keys_text(event.key), node=event.node)
    return tr("Client {client} watches {key} at {node}", client=event.client, key=keys_text(event.key), node=event.node)


def _notified(event: e.WatchNotified) -> str:
    change = change_text(event.key, event.value)
    return tr(
        "{node} tells {client} about a change: {change} (revision {revision})",
        node=event.node,
        client=client_name(event.client),
        change=change,
        revision=event.revision,
    )


def _lease(event: e.LeaseRenewed) -> str:
    if event.due_us is None:
        return tr("{node} stops the timer of lease {lease}", node=event.node, lease=event.lease)
    return tr(
        "{node} plans to end lease {lease} when its own clock shows {due}",
        node=event.node,
        lease=event.lease,
        due=format_us(event.due_us),
    )


def _lease_expired(event: e.LeaseExpired) -> str:
    return tr("{node} sees that lease {lease} has run out", node=event.node, lease=event.lease)


_LEASES = {
    True: tr("{node}'s read lease is still valid, so {node} doesn't have to ask the other nodes"),
    False: tr("{node} has no valid read lease, so it must first hear from a majority"),
}


def _read_started(event: e.ReadStarted) -> str:
    read = read_name(event.context, event.origin or event.node)
    if event.key:
        read = tr("{read} (key {key})", read=read, key=code(event.key))
    # This event also occurs when a follower asks the leader again. So don't say that a request has just arrived.
    if event.rule == "follower_read":
        fact = tr("{node} wants to answer {read}", node=event.node, read=read)
        return followed_by(fact, tr("It first asks for the leader's commit index"))
    if event.read_index is UNKNOWN:
        then = tr("{node} must first commit an entry of its own term", node=event.node) if event.rule else ""
    else:
        then = tr("The answer must contain all changes up to entry {read_index}", read_index=event.read_index)
        if event.after_transfer:
            cause = tr(
                "{node} has started a leadership transfer in this term, so it uses no read lease", node=event.node
            )
            then = followed_by(followed_by(then, cause), tr("It must first hear from a majority"))
        elif event.has_lease is not None:
            then = followed_by(then, _LEASES[event.has_lease].format(node=event.node))
    if event.origin:
        return followed_by(
            tr("{node} hears that {origin} wants to answer {read}", node=event.node, origin=event.origin, read=read),
            then,
        )
    return followed_by(tr("{node} gets {read}", node=event.node, read=read), then)


def _read_confirmed(event: e.ReadConfirmed) -> str:
    read = read_name(event.context, event.node)
    if event.read_index is UNKNOWN:
        return tr("{node} can answer {read}", node=event.node, read=read)
    return tr(
        "If {node} has already applied entry {read_index}, {node} can now answer {read}",
        node=event.node,
        read=read,
        read_index=event.read_index,
    )


def _read_forwarded(event: e.ReadForwarded) -> str:
    follower = event.context.partition("@")[2] or tr("the follower")
    read = read_name(event.context, follower)
    return tr(
        "{node} tells {follower} which entry {follower} must apply before it answers {read}",
        node=event.node,
        follower=follower,
        read=read,
    )


def _read_abandoned(event: e.ReadAbandoned) -> str:
    name = read_name(event.context, event.node)
    return tr("{node} gives up {name}, because the answer could be old", node=event.node, name=name)


def _read_answered(event: e.ReadAnswered) -> str:
    found = ""
    if event.key:
        key = code(event.key)
        found = (
            tr("{key} does not exist", key=key)
            if event.value is None
            else tr("{key} is {value}", key=key, value=code(event.value))
        )
    if event.consistency == "serializable":
        client = client_name(event.client) if event.client else tr("a client")
        return with_detail(
            tr("{node} answers {client} without asking other nodes", node=event.node, client=client), found
        )
    read = read_name(event.context, event.node)
    fact = with_detail(tr("{node} answers {read}", node=event.node, read=read), found)
    return tr("{fact} (revision {revision})", fact=fact, revision=event.revision) if event.revision else fact


WORDS: Words = {
    e.ClientAsked: _asked, e.RequestAccepted: _accepted, e.ClientAnswered: _answered, e.RetryScheduled: _retry,
    e.RetryDue: _retry_due, e.TurnSkipped: _turn_skipped, e.WatchStarted: _watch, e.WatchNotified: _notified,
    e.LeaseRenewed: _lease, e.LeaseExpired: _lease_expired, e.RequestIgnored: _ignored,
    e.ReadStarted: _read_started, e.ReadConfirmed: _read_confirmed,
    e.ReadForwarded: _read_forwarded, e.ReadAbandoned: _read_abandoned, e.ReadAnswered: _read_answered,
}  # fmt: skip
