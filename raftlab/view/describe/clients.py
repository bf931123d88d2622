"""Describe the events of clients: requests, reads, answers, retries, watches and leases."""

from __future__ import annotations

from raftlab.core import events as e
from raftlab.core.log import UNKNOWN
from raftlab.core.times import format_span, format_us
from raftlab.language import shown, tr, tr_count
from raftlab.view.clauses import followed_by
from raftlab.view.command_words import keys_text
from raftlab.view.describe.phrases import Words, client_name, read_name, request_of
from raftlab.view.message_words import code

_REQUESTS = {
    "linearizable": tr("request {sequence}, a linearizable read"),
    "serializable": tr("request {sequence}, a serializable read"),
}
_ASKS = {
    (True, True): tr("You ask {node} for {text} ({request})"),
    (True, False): tr("You send {text} to {node} ({request})"),
    (False, True): tr("Client {client} asks {node} for {text} ({request})"),
    (False, False): tr("Client {client} sends {text} to {node} ({request})"),
}
"""Each key has two flags: whether the client is "you", and whether the request is a read."""
_ASKS_NOBODY = {
    (True, True): tr("You don't know which node to ask for {text} ({request})"),
    (True, False): tr("You don't know where to send {text} ({request})"),
    (False, True): tr("Client {client} doesn't know which node to ask for {text} ({request})"),
    (False, False): tr("Client {client} doesn't know where to send {text} ({request})"),
}


def _asked(event: e.ClientAsked) -> str:
    request = _REQUESTS.get(event.reads or "", tr("request {sequence}")).format(sequence=event.sequence)
    sentence = (_ASKS_NOBODY if event.node is None else _ASKS)[event.client == "you", bool(event.reads)]
    return sentence.format(client=event.client, node=event.node, text=code(event.text), request=request)


def _accepted(event: e.RequestAccepted) -> str:
    request = request_of(event.client, event.sequence)
    return tr("{node} accepts {request} as entry {index}", node=event.node, request=request, index=event.index)


_IGNORED_READS = {
    "leader": tr("{node} is not the leader, so it ignores {sender}'s request for the commit index"),
    "term": tr("{node} ignores {sender}'s request for the commit index: the request has an old term"),
}
_IGNORED_COMMANDS = {
    "leader": tr("{node} is not the leader, so it ignores a command that {sender} has forwarded"),
    "transferring": tr("{node} is transferring its leadership, so it ignores a command that {sender} has forwarded"),
    "term": tr("{node} ignores a command that {sender} has forwarded: the message has an old term"),
}


def _ignored(event: e.RequestIgnored) -> str:
    if event.is_read:
        words = _IGNORED_READS.get(event.reason) or tr("{node} ignores {sender}'s request for the commit index")
    else:
        words = _IGNORED_COMMANDS.get(event.reason) or tr("{node} ignores a command that {sender} has forwarded")
    return words.format(node=event.node, sender=event.sender)


def _applied(event: e.ClientAnswered, request: str) -> str:
    if event.meaning == "error":
        error = shown(str(event.answer))
        return tr("{node} answers {request} with an error: {error}", node=event.node, request=request, error=error)
    if event.meaning == "else":
        fact = tr("{node} answers {request}: the condition is false", node=event.node, request=request)
        return followed_by(fact, tr("The answer is {answer}", answer=code(event.answer)) if event.answer else "")
    if event.meaning == "deleted":
        return tr_count(
            "{node} answers {request}: the command has deleted {count} key",
            "{node} answers {request}: the command has deleted {count} keys",
            event.deleted or 0,
            node=event.node,
            request=request,
        )
    if event.meaning == "forgotten":
        return tr(
            "{node} answers {request}: {node} has already applied this request, but no longer has the result",
            node=event.node,
            request=request,
        )
    if event.meaning == "missing":
        return tr(
            "{node} answers {request}: {key} does not exist",
            node=event.node,
            request=request,
            key=code(str(event.missing)),
        )
    if event.meaning == "done":
        return tr("{node} answers {request}: done", node=event.node, request=request)
    return tr(
        "{node} answers {request}: the result is {answer}",
        node=event.node,
        request=request,
        answer=code(str(event.answer)),
    )


def _answered(event: e.ClientAnswered) -> str:
    request = request_of(event.client, event.sequence)
    if event.outcome == "ok":
        return _applied(event, request)
    if event.outcome == "refused" and event.rule not in (None, "accept_proposal", "read_index"):
        return tr(
            "{node} refuses {request} (a read), because the answer could be old", node=event.node, request=request
        )
    if event.outcome == "refused":
        if event.leader:
            return tr(
                "{node} refuses {request}: {node} is not the leader. It says that {leader} is the leader",
                node=event.node,
                request=request,
                leader=event.leader,
            )
        return tr(
            "{node} refuses {request}: {node} is not the leader and knows no leader", node=event.node, request=request
        )
    if event.outcome == "unknown":
        return tr(
            "{node} is stepping down, so it can't say whether {request} will take effect",
            node=event.node,
            request=request,
        )
    if event.outcome == "too large":  # not translated
        return tr("{node} refuses {request}: the request is too large", node=event.node, request=request)
    if event.outcome == "transferring":
        return tr(
            "{node} refuses {request}, because {node} is transferring its leadership", node=event.node, request=request
        )
    if event.client == "you" and event.node is None:
        words = tr("You get no answer to request {sequence}: there is no leader")
    elif event.client == "you":
        words = tr("You get no answer to request {sequence}: {node} is not running")
    elif event.node is None:
        words = tr("Client {client} gets no answer to request {sequence}: there is no leader")
    else:
        words = tr("Client {client} gets no answer to request {sequence}: {node} is not running")
    return words.format(client=event.client, sequence=event.sequence, node=event.node)


def _retry(event: e.RetryScheduled) -> str:
    time = format_span(max(0, event.due_us - event.at_us))
    if event.client == "you":
        return tr("If no answer comes within {time}, you will ask again", time=time)
    return tr("If no answer comes within {time}, client {client} will ask again", client=event.client, time=time)


def _turn_skipped(event: e.TurnSkipped) -> str:
    return tr("Client {client} sends no new request, because it is still waiting for an answer", client=event.client)


def _retry_due(event: e.RetryDue) -> str:
    if event.client == "you":
        return tr("You have waited long enough, so you will ask again")
    return tr("Client {client} has waited long enough, so it will ask again", client=event.client)


def _watch(event: e.WatchStarted) -> str:
    if event.client == "you":
        return tr("You watch {key} at {node}", key=keys_text(event.key), node=event.node)
    return tr("Client {client} watches {key} at {node}", client=event.client, key=keys_text(event.key), node=event.node)


def _notified(event: e.WatchNotified) -> str:
    if event.value is None:
        words = tr("{node} tells {client} about a change: {key} is deleted (revision {revision})")
    else:
        words = tr("{node} tells {client} about a change: {key} becomes {value} (revision {revision})")
    key, value = code(event.key), code(event.value or "")
    return words.format(
        node=event.node, client=client_name(event.client), key=key, value=value, revision=event.revision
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
    return tr("{node} sees that lease {lease} has expired", node=event.node, lease=event.lease)


_LEASES = {
    True: tr("{node}'s read lease is still valid, so {node} doesn't have to ask the other nodes"),
    False: tr("{node} has no valid read lease, so it first needs answers from a majority"),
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
        reader = event.origin or event.node
        then = tr(
            "{node} must apply its log up to entry {index} before it answers", node=reader, index=event.read_index
        )
        if event.after_transfer:
            cause = tr(
                "{node} has started a leadership transfer in this term, so it uses no read lease", node=event.node
            )
            then = followed_by(followed_by(then, cause), tr("It first needs answers from a majority"))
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
        "When {node} has applied entry {read_index}, it can answer {read}",
        node=event.node,
        read=read,
        read_index=event.read_index,
    )


def _read_forwarded(event: e.ReadForwarded) -> str:
    follower = event.context.partition("@")[2] or tr("the follower")
    read = read_name(event.context, follower)
    return tr(
        "{node} sends a commit index to {follower}, so that {follower} can answer {read}",
        node=event.node,
        follower=follower,
        read=read,
    )


def _read_abandoned(event: e.ReadAbandoned) -> str:
    name = read_name(event.context, event.node)
    return tr("{node} cancels {name}, because the answer could be old", node=event.node, name=name)


_SERIALIZABLE_ANSWERS = (
    tr("{node} answers {client} without asking other nodes"),
    tr("{node} answers {client} without asking other nodes: {key} does not exist"),
    tr("{node} answers {client} without asking other nodes: {key} is {value}"),
)
_ANSWERS = (
    tr("{node} answers {read}"),
    tr("{node} answers {read}: {key} does not exist"),
    tr("{node} answers {read}: {key} is {value}"),
)
_ANSWERS_WITH_REVISION = (
    tr("{node} answers {read} (revision {revision})"),
    tr("{node} answers {read}: {key} does not exist (revision {revision})"),
    tr("{node} answers {read}: {key} is {value} (revision {revision})"),
)


def _read_answered(event: e.ReadAnswered) -> str:
    if event.consistency == "serializable":
        no_key, missing, found = _SERIALIZABLE_ANSWERS
    else:
        no_key, missing, found = _ANSWERS_WITH_REVISION if event.revision else _ANSWERS
    words = no_key if not event.key else missing if event.value is None else found
    return words.format(
        node=event.node,
        client=client_name(event.client) if event.client else tr("a client"),
        read=read_name(event.context, event.node),
        key=code(event.key or ""),
        value=code(event.value or ""),
        revision=event.revision,
    )


WORDS: Words = {
    e.ClientAsked: _asked, e.RequestAccepted: _accepted, e.ClientAnswered: _answered, e.RetryScheduled: _retry,
    e.RetryDue: _retry_due, e.TurnSkipped: _turn_skipped, e.WatchStarted: _watch, e.WatchNotified: _notified,
    e.LeaseRenewed: _lease, e.LeaseExpired: _lease_expired, e.RequestIgnored: _ignored,
    e.ReadStarted: _read_started, e.ReadConfirmed: _read_confirmed,
    e.ReadForwarded: _read_forwarded, e.ReadAbandoned: _read_abandoned, e.ReadAnswered: _read_answered,
}  # fmt: skip
