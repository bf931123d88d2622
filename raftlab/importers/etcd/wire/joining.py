"""Match each captured message with the log lines that report it.

A line gets the matching message that is nearest in time. For a vote message that occurs only once, time doesn't matter.
"""

from __future__ import annotations

from operator import attrgetter
from typing import TYPE_CHECKING, Final, Literal

from raftlab.importers.etcd.line_values import (
    NEW_ROLES,
    OBSERVED,
    AppendRefusal,
    OtherTerm,
    VoteAnswer,
    VoteRequest,
)
from raftlab.importers.etcd.messages import BY_LEADER, FROM_LEADER, PRE_VOTES, VOTES, WITHOUT_TERM
from raftlab.importers.etcd.pairing import ONCE_A_TERM, Key, arrived_key, sent_key, vote_key
from raftlab.importers.etcd.wire.reader import Wire

if TYPE_CHECKING:
    from collections.abc import Iterable, Sequence

    from raftlab.importers.etcd.names import Names
    from raftlab.importers.fact import Fact, Stream

EARLIER_US: Final = 2_000_000
"""We allow this much time between a message's capture and the log line about its sending or its arrival."""

SLACK_US: Final = 3_000
"""Time stamps from one machine can be out of order by this much, because several threads write them."""
LATER_US: Final = 1_050_000
"""A captured message can seem early or late by this much, because some log files have only whole seconds."""


Captured = dict[Key, list["Fact"]]
"""The captured messages with each key, in the order of time."""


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
    by_key, by_term = _tables(wires)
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


def _arrived_message(line: Fact, by_key: Captured, by_term: Captured) -> Fact | None:
    """Return the captured message whose arrival a line reports, or None."""
    if line.form == "append_rejected":
        refusal = AppendRefusal(*line.args)
        entries = _append_key(refusal.leader, line.node, refusal.prev_log_index, refusal.prev_log_term)
        return _nearest(line, entries, by_key, "arrival")
    key = arrived_key(line)
    found = None if key is None else _nearest(line, key, by_key, "arrival")
    if found is None and line.form in ("higher_term", "lower_term"):
        message = OtherTerm(*line.args)
        return _nearest(line, Key(message.kind, message.sender, line.node, message.term), by_term, "arrival")
    return found


def _append_key(leader: str, to: str, prev_log_index: str, prev_log_term: str) -> Key:
    return Key("MsgApp", leader, to, f"{prev_log_index}/{prev_log_term}")


def wire_key(fact: Fact) -> Key | None:
    """Return the key that matches a captured message with its log lines, or None if there is no such key."""
    wire: Wire = fact.payload
    kind, sender, to = wire.type, fact.node, fact.args[0]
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


def _tables(wires: Iterable[Fact]) -> tuple[Captured, Captured]:
    """Return the messages by their `wire_key`, and by a key whose detail is their term."""
    by_key: Captured = {}
    by_term: Captured = {}
    for fact in wires:
        key = wire_key(fact)
        if key is not None:
            by_key.setdefault(key, []).append(fact)
        wire = fact.payload
        by_term.setdefault(Key(wire.type, fact.node, fact.args[0], str(wire.term)), []).append(fact)
    return by_key, by_term


def _join_sending(sent: Fact, key: Key, by_key: Captured) -> None:
    """Link a captured message with the sender's log line, and with the receiver's log line if there is one."""
    found = _nearest(sent, key, by_key, "sending")
    if found is None:
        return
    sent.payload = found.payload
    found.sending = sent
    if sent.arrival is not None:
        found.arrival = sent.arrival
    else:
        sent.arrival = found
        found.needs = (*found.needs, sent)


def _nearest(line: Fact, key: Key, captured: Captured, end: Literal["sending", "arrival"]) -> Fact | None:
    """Return the matching message that is nearest in time and not yet linked to another line, or None."""
    messages = captured.get(key, ())
    free = [it for it in messages if getattr(it, end) is None and _fits(line, it)]
    if key.kind in ONCE_A_TERM and len(messages) == 1:
        return free[0] if free else None
    before, after = (LATER_US, EARLIER_US) if end == "sending" else (EARLIER_US, LATER_US)
    near = [it for it in free if -before <= it.at_us - line.at_us <= after]
    # Prefer a message that was captured after the sending or before the arrival, even if another one is nearer.
    way = 1 if end == "sending" else -1
    return min(
        near, key=lambda it: (way * (it.at_us - line.at_us) < -SLACK_US, abs(it.at_us - line.at_us)), default=None
    )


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
            reached.setdefault((fact.node, fact.args[0]), fact)
            if fact.form == "became_leader":
                elected.setdefault((fact.node, fact.args[0]), fact)
    for fact in wires:
        wire: Wire = fact.payload
        line = (elected if wire.type in BY_LEADER else reached).get((fact.node, str(wire.term)))
        if line is not None and wire.type not in PRE_VOTES and wire.type not in WITHOUT_TERM:
            fact.needs += (line,)


def _wait_for_leader_messages(by_term: Captured, logs: Iterable[Fact]) -> None:
    """Make a node's line about its new leader come after the leader's first message to that node."""
    for fact in logs:
        if fact.form == "leader_learned" and fact.args[0] != fact.node:
            leader, term = fact.args
            first = [by_term[key][0] for kind in FROM_LEADER if (key := Key(kind, leader, fact.node, term)) in by_term]
            if first:
                fact.needs = (*fact.needs, min(first, key=attrgetter("at_us")))
