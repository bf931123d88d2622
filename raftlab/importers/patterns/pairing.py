"""Pair the two lines about each message: the sender's line and the receiver's line."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final, NamedTuple

from raftlab.core.events import MessageSent
from raftlab.core.messages import RequestVote, RequestVoteReply
from raftlab.importers.clocks import TOLERANCE_US

if TYPE_CHECKING:
    from raftlab.importers.patterns.plans import Planned

ANY_SENDER: Final = "?"
"""A pattern gives this sender if the line about an arrival names none."""
_ONCE_IN_A_TERM: Final = (RequestVote, RequestVoteReply)


class _EqualMessages(NamedTuple):
    sent: list[Planned]
    arrived: list[Planned]


def pair_votes(messages: list[Planned]) -> None:
    """Use the term to pair each vote message's sending with its arrival. This works even with wrong clocks."""
    for sent, arrived in _group_equal([it for it in messages if _term(it)], by_term=True):
        if len(sent) == len(arrived) == 1:
            _link(sent[0], arrived[0])


def pair_by_time(messages: list[Planned]) -> None:
    """Pair each remaining arrival with the last earlier sending of the same message. Begin with the last arrival."""
    free = sorted((it for it in messages if it.partner is None), key=lambda it: it.line.at_us)
    for sent, arrived in _group_equal(free, by_term=False):
        alone = len(sent) == len(arrived) == 1  # With only one possible pair, the times don't matter.
        # If no message is missing, a sending can seem a little later than its arrival.
        slack_us = TOLERANCE_US if len(sent) == len(arrived) and sent[0].line.stamp else 0
        for arrival in reversed(arrived):
            while sent and sent[-1].line.at_us > arrival.line.at_us + slack_us and not alone:
                sent.pop()
            if sent and _terms_agree(sent[-1], arrival):
                _link(sent.pop(), arrival)


def _group_equal(messages: list[Planned], by_term: bool) -> list[_EqualMessages]:
    """Group the messages by their nodes, and by their `id` or else their content. Keep their order in each group."""
    found: dict[object, _EqualMessages] = {}
    without_sender = {it.values.get("id") for it in messages if it.fields.get("sender") == ANY_SENDER}
    for it in messages:
        is_sent = it.template.event is MessageSent
        sender, to = (it.line.node, it.fields["to"]) if is_sent else (it.fields["sender"], it.line.node)
        what = it.values.get("id", it.fields.get("message"))
        way = to if what in without_sender else (sender, to)
        sent, arrived = found.setdefault((way, what, _term(it) if by_term else 0), _EqualMessages([], []))
        (sent if is_sent else arrived).append(it)
    return list(found.values())


def _terms_agree(one: Planned, other: Planned) -> bool:
    return not _term(one) or not _term(other) or _term(one) == _term(other)


def _term(event: Planned) -> int:
    """Return the term of a vote request or of its answer. Return 0 for other messages, or if the term is unknown."""
    message = event.fields.get("message")
    return message.term if isinstance(message, _ONCE_IN_A_TERM) else 0


def _link(sending: Planned, arrival: Planned) -> None:
    arrival.partner, sending.partner = sending, arrival
    arrival.fields["sender"] = sending.line.node
    arrival.line.needs += (sending.line,)
