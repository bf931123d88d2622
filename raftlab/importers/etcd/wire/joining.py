"""Match each captured message with the log lines that report it.

A line gets the matching message that is nearest in time. For a vote message that occurs only once, time doesn't matter.
"""

from __future__ import annotations

from operator import attrgetter
from typing import TYPE_CHECKING, Final

from raftlab.importers.etcd.line_values import (
    NEW_ROLES,
    OBSERVED,
    AppendRefusal,
    KnownLeader,
    OtherTerm,
    VoteAnswer,
    VoteRequest,
)
from raftlab.importers.etcd.messages import BY_LEADER, FROM_LEADER, PRE_VOTES, VOTES, WITHOUT_TERM
from raftlab.importers.etcd.pairing import ONCE_A_TERM, ByKey, Key, arrived_key, group_by_key, sent_key, vote_key
from raftlab.importers.etcd.wire.reader import Wire

if TYPE_CHECKING:
    from collections.abc import Iterable, Sequence

    from raftlab.importers.etcd.names import Names
    from raftlab.importers.fact import Fact, Stream

_LONGEST_DELAY_US: Final = 2_000_000
"""A message is captured at most this long after the line about its sending, or before the line about its arrival."""
_COARSE_STAMP_US: Final = 1_050_000
"""A line and a capture can seem to be in the wrong order by this much, because some stamps have only whole seconds."""
_THREAD_DELAY_US: Final = 3_000
"""Even exact stamps from one machine can be out of order by this much, because several threads write them."""


def settle_names(streams: Iterable[Stream], names: Names) -> None:
    """In messages and polls, replace each node's name with its id."""
    for stream in streams:
        for fact in stream.facts:
            if fact.form in OBSERVED:
                fact.node = names.identifier(fact.node)
                fact.args = tuple(names.identifier(each) for each in fact.args)


def join(streams: Sequence[Sequence[Fact]]) -> None:
    """Link each captured message with the log lines about it. Call `pair` first."""
    wires = sorted((it for facts in streams for it in facts if it.form == "wire"), key=attrgetter("at_us"))
    if not wires:
        return
    logs = sorted((it for facts in streams for it in facts if it.form not in OBSERVED), key=attrgetter("at_us"))
    by_key, by_term = group_by_key(wires, wire_key), group_by_key(wires, _term_key)
    for fact in logs:
        key = sent_key(fact)
        if key is not None:
            _join_sending(fact, key, by_key)
    for fact in logs:
        if fact.sending is None and (found := _arrived_message(fact, by_key, by_term)):
            found.arrival, fact.sending = fact, found
            fact.needs = (*fact.needs, found)
    _wait_for_terms(wires, logs)
    _wait_for_leader_messages(by_term, logs)


def _arrived_message(line: Fact, by_key: ByKey, by_term: ByKey) -> Fact | None:
    """Return the captured message whose arrival a line reports, or None."""
    if line.form == "append_rejected":
        refusal = AppendRefusal(*line.args)
        entries = _append_key(refusal.leader, line.node, refusal.prev_log_index, refusal.prev_log_term)
        return _match_arrival(line, entries, by_key)
    key = arrived_key(line)
    found = None if key is None else _match_arrival(line, key, by_key)
    if found is None and line.form in ("higher_term", "lower_term"):
        message = OtherTerm(*line.args)
        return _match_arrival(line, Key(message.kind, message.sender, line.node, message.term), by_term)
    return found


def _append_key(leader: str, to: str, prev_log_index: str, prev_log_term: str) -> Key:
    return Key("MsgApp", leader, to, f"{prev_log_index}/{prev_log_term}")


def wire_key(fact: Fact) -> Key | None:
    """Return the key that matches a captured message with its log lines, or None if there is no such key."""
    wire: Wire = fact.payload
    kind, sender, to = wire.type, fact.node, fact.receiver
    match kind:
        case _ if kind in VOTES:
            return vote_key(kind, sender, to, str(wire.term))
        case "MsgTimeoutNow":
            return Key(kind, sender, to)
        case "MsgSnap":
            return Key(kind, "", to)
        case "MsgAppResp" if wire.reject:
            return Key(kind, sender, to, str(wire.index))
        case "MsgApp":
            return _append_key(sender, to, str(wire.index), str(wire.log_term))
    return None


def _term_key(fact: Fact) -> Key:
    """Return a key for a captured message. The key's detail is the message's term."""
    return Key(fact.payload.type, fact.node, fact.receiver, str(fact.payload.term))


def _join_sending(sent: Fact, key: Key, by_key: ByKey) -> None:
    """Link a captured message with the sender's log line, and with the receiver's log line if there is one."""
    messages = by_key.get(key, [])
    delays_us = {it: it.at_us - sent.at_us for it in messages if it.sending is None and _fits(sent, it)}
    found = _nearest(delays_us, is_unique=key.kind in ONCE_A_TERM and len(messages) == 1)
    if found is None:
        return
    sent.payload = found.payload
    found.sending = sent
    if sent.arrival is not None:
        found.arrival = sent.arrival
    else:
        sent.arrival = found
        found.needs = (*found.needs, sent)


def _match_arrival(line: Fact, key: Key, captured: ByKey) -> Fact | None:
    """Return the best message with this key that has no line about its arrival yet, or None."""
    messages = captured.get(key, [])
    delays_us = {it: line.at_us - it.at_us for it in messages if it.arrival is None and _fits(line, it)}
    return _nearest(delays_us, is_unique=key.kind in ONCE_A_TERM and len(messages) == 1)


def _nearest(delays_us: dict[Fact, int], *, is_unique: bool) -> Fact | None:
    """Return the fitting message that is nearest in time, or None.

    A negative delay means that the effect seems to come before its cause.
    """
    possible = [it for it, delay_us in delays_us.items() if -_COARSE_STAMP_US <= delay_us <= _LONGEST_DELAY_US]
    in_order = [it for it in possible if delays_us[it] >= -_THREAD_DELAY_US]
    return min(delays_us if is_unique else in_order or possible, key=lambda it: abs(delays_us[it]), default=None)


def _fits(line: Fact, message: Fact) -> bool:
    """Return whether the details in the line agree with the message."""
    wire: Wire = message.payload
    if line.form == "vote_sent":
        request = VoteRequest(*line.args)
        return (request.last_term, request.last_index) == (str(wire.log_term), str(wire.index))
    if line.form in ("vote_cast", "vote_rejected") and wire.type.endswith("Resp"):
        return wire.reject == (line.form == "vote_rejected")
    if line.form == "vote_received":
        return wire.reject == bool(VoteAnswer(*line.args).rejection)
    return True


def _wait_for_terms(wires: Iterable[Fact], logs: Iterable[Fact]) -> None:
    """Put each message after the line in which its sender reaches its term. A leader's message must follow the win."""
    reached: dict[tuple[str, str], Fact] = {}
    elected: dict[tuple[str, str], Fact] = {}
    for fact in logs:
        if fact.form in NEW_ROLES:
            reached.setdefault((fact.node, fact.new_term), fact)
            if fact.form == "became_leader":
                elected.setdefault((fact.node, fact.new_term), fact)
    for fact in wires:
        wire: Wire = fact.payload
        line = (elected if wire.type in BY_LEADER else reached).get((fact.node, str(wire.term)))
        if line is not None and wire.type not in PRE_VOTES and wire.type not in WITHOUT_TERM:
            fact.needs += (line,)


def _wait_for_leader_messages(by_term: ByKey, logs: Iterable[Fact]) -> None:
    """Make a node's line about its new leader come after the leader's first message to that node."""
    for fact in logs:
        if fact.form == "leader_learned" and (known := KnownLeader(*fact.args)).leader != fact.node:
            keys = (Key(kind, known.leader, fact.node, known.term) for kind in FROM_LEADER)
            if first := [by_term[key][0] for key in keys if key in by_term]:
                fact.needs = (*fact.needs, min(first, key=attrgetter("at_us")))
