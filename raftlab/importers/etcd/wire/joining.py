"""Match each captured message with the log lines that report it.

A line gets the matching message that is nearest in time. For a vote message that occurs only once, time doesn't matter.
"""

from __future__ import annotations

from operator import attrgetter
from typing import TYPE_CHECKING, Final

from raftlab.importers.etcd.messages import FROM_LEADER
from raftlab.importers.etcd.pairing import ONCE_A_TERM, arrived_key, sent_key
from raftlab.importers.etcd.wire.events import OF_OBSERVERS
from raftlab.importers.etcd.wire.reader import BY_LEADER, PRE, WITHOUT_TERM, Wire

if TYPE_CHECKING:
    from collections.abc import Iterable, Sequence

    from raftlab.importers.etcd.names import Names
    from raftlab.importers.etcd.pairing import Key
    from raftlab.importers.fact import Fact, Stream

EARLIER_US: Final = 2_000_000
"""We allow this much time between a message's capture and the log line about its sending or its arrival."""

SLACK_US: Final = 3_000
"""Time stamps from one machine can be out of order by this much, because several threads write them."""
LATER_US: Final = 1_050_000
"""A captured message can seem early or late by this much, because some log files have only whole seconds."""

_ROLES: Final = frozenset({"became_follower", "became_candidate", "became_pre_candidate", "became_leader"})

Passing = dict["Key", list["Fact"]]


def settle_names(streams: Iterable[Stream], names: Names) -> None:
    """In messages and polls, replace each node's name with its id."""
    for stream in streams:
        for fact in stream.facts:
            if fact.form in OF_OBSERVERS:
                fact.node = names.identifier(fact.node)
                fact.args = tuple(names.identifier(each) for each in fact.args)


def join(streams: Sequence[Sequence[Fact]]) -> None:
    """Link each captured message with the log lines about it. Call `pair` first."""
    wires = sorted((it for facts in streams for it in facts if it.form == "wire"), key=attrgetter("at_us"))
    if not wires:
        return
    logs = sorted((it for facts in streams for it in facts if it.form not in OF_OBSERVERS), key=attrgetter("at_us"))
    by_key, by_term = _tables(wires)
    for fact in logs:
        key = sent_key(fact)
        if key is not None:
            _join_sending(fact, key, by_key)
    for fact in logs:
        if fact.sending is None:
            key = arrived_key(fact)
            passed = _nearest(fact, key, by_key.get(key, ()), "arrival") if key is not None else None
            if passed is None and fact.form in ("higher_term", "lower_term"):
                _, kind, sender, term = fact.args
                key = kind, sender, fact.node, term
                passed = _nearest(fact, key, by_term.get(key, ()), "arrival")
            if passed is None and fact.form == "append_rejected":
                key = "MsgApp", fact.args[4], fact.node, f"{fact.args[3]} after {fact.args[2]}"  # not translated
                passed = _nearest(fact, key, by_key.get(key, ()), "arrival")
            if passed is not None:
                passed.arrival, fact.sending = fact, passed
                fact.needs = (*fact.needs, passed)
    _wait_for_terms(wires, logs)
    _hear_of_leaders(by_term, logs)


def wire_key(fact: Fact) -> Key | None:
    """Return the key that matches a captured message with its log lines, or None if there is no such key."""
    wire: Wire = fact.payload
    kind, sender, to = wire.type, fact.node, fact.args[0]
    match kind:
        case "MsgVote" | "MsgVoteResp":
            return kind, sender, to, str(wire.term)
        case "MsgPreVote" | "MsgPreVoteResp" | "MsgTimeoutNow":
            return kind, sender, to, ""
        case "MsgSnap":
            return kind, "", to, ""
        case "MsgAppResp" if wire.reject:
            return kind, sender, to, str(wire.index)
        case "MsgApp":
            return kind, sender, to, f"{wire.index} after {wire.log_term}"  # not translated
    return None


def _tables(wires: Iterable[Fact]) -> tuple[Passing, Passing]:
    by_key: Passing = {}
    by_term: Passing = {}
    for fact in wires:
        key = wire_key(fact)
        if key is not None:
            by_key.setdefault(key, []).append(fact)
        wire = fact.payload
        by_term.setdefault((wire.type, fact.node, fact.args[0], str(wire.term)), []).append(fact)
    return by_key, by_term


def _join_sending(sent: Fact, key: Key, by_key: Passing) -> None:
    """Link a captured message with the sender's log line, and with the receiver's log line if there is one."""
    passed = _nearest(sent, key, by_key.get(key, ()), "sending")
    if passed is None:
        return
    sent.payload = passed.payload
    passed.sending = sent
    if sent.arrival is not None:
        passed.arrival = sent.arrival
    else:
        sent.arrival = passed
        passed.needs = (*passed.needs, sent)


def _nearest(line: Fact, key: Key, passing: Sequence[Fact], end: str) -> Fact | None:
    """Return the matching message that is nearest in time and not yet linked to another line, or None."""
    free = [it for it in passing if getattr(it, end) is None and _fits(line, it)]
    if key[0] in ONCE_A_TERM and len(passing) == 1:
        return free[0] if free else None
    before, after = (LATER_US, EARLIER_US) if end == "sending" else (EARLIER_US, LATER_US)
    near = [it for it in free if -before <= it.at_us - line.at_us <= after]
    # Prefer a message that was captured after the sending or before the arrival, even if another one is nearer.
    way = 1 if end == "sending" else -1
    return min(
        near, key=lambda it: (way * (it.at_us - line.at_us) < -SLACK_US, abs(it.at_us - line.at_us)), default=None
    )


def _fits(line: Fact, passed: Fact) -> bool:
    """Return whether the details in the line agree with the message."""
    wire: Wire = passed.payload
    if line.form == "vote_sent":
        return line.args[:2] == (str(wire.log_term), str(wire.index))
    if line.form in ("vote_cast", "vote_rejected") and wire.type.endswith("Resp"):
        return wire.reject == (line.form == "vote_rejected")
    if line.form == "vote_received":
        return wire.reject == bool(line.args[1])
    return True


def _wait_for_terms(wires: Iterable[Fact], logs: Iterable[Fact]) -> None:
    """Put each message after the line in which its sender reaches its term. A leader's message must follow the win."""
    reached: dict[tuple[str, str], Fact] = {}
    elected: dict[tuple[str, str], Fact] = {}
    for fact in logs:
        if fact.form in _ROLES:
            reached.setdefault((fact.node, fact.args[0]), fact)
            if fact.form == "became_leader":
                elected.setdefault((fact.node, fact.args[0]), fact)
    for fact in wires:
        wire: Wire = fact.payload
        line = (elected if wire.type in BY_LEADER else reached).get((fact.node, str(wire.term)))
        if line is not None and wire.type not in PRE and wire.type not in WITHOUT_TERM:
            fact.needs += (line,)


def _hear_of_leaders(by_term: Passing, logs: Iterable[Fact]) -> None:
    """Make a node's line about its new leader come after the leader's first message to that node."""
    for fact in logs:
        if fact.form == "leader_learned" and fact.args[0] != fact.node:
            leader, term = fact.args
            first = [by_term[key][0] for kind in FROM_LEADER if (key := (kind, leader, fact.node, term)) in by_term]
            if first:
                fact.needs = (*fact.needs, min(first, key=attrgetter("at_us")))
