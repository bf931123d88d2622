"""Turn captured messages into events, and use the rules of Raft to find the states of the nodes.

A message shows the state of its sender, and changes the state of its receiver. After five heartbeats without a message,
the state is unknown again. If we have a node's log file, its roles come from that file.
"""

from __future__ import annotations

from operator import attrgetter, itemgetter
from statistics import median
from typing import TYPE_CHECKING, Final, NamedTuple

from raftlab.core.events import AppendRefused, NodeObserved
from raftlab.core.model import LEADER, UNKNOWN, Cluster, Node
from raftlab.importers.etcd.line_values import NEW_ROLES, OBSERVED
from raftlab.importers.etcd.messages import BY_LEADER, HEARTBEAT_US, WITHOUT_TERM
from raftlab.importers.etcd.wal.records import Stored
from raftlab.importers.etcd.wire import roles
from raftlab.importers.etcd.wire.reader import Wire, message_of
from raftlab.importers.etcd.wire.replication import Replicas
from raftlab.language import stored

if TYPE_CHECKING:
    from collections.abc import Sequence

    from raftlab.core.messages import AnyMessage
    from raftlab.importers.etcd.cluster import Builder, Member
    from raftlab.importers.fact import Fact


_TRUSTED_HEARTBEATS: Final = 5
"""After a message, a node's state counts as known for this many heartbeat intervals."""
_SILENT_HEARTBEATS: Final = 2
"""A leader that sends nothing for longer can store entries that no message shows."""
_ENOUGH_GAPS: Final = 9
_SHORTEST_HEARTBEAT_US: Final = 1_000
_STATE: Final[tuple[str, ...]] = ("role", "term", "vote", "leader", "commit", "applied", "last_index", "last_term")
_TAIL: Final[tuple[str, ...]] = ("last_index", "last_term")


def add_observer(builder: Builder, streams: Sequence[Sequence[Fact]]) -> None:
    """Give the builder an `Observer` if there are captured messages or polls."""
    facts = [fact for stream in streams for fact in stream]
    if any(fact.form in OBSERVED for fact in facts):
        builder.observer = Observer(builder, facts)


class _Arrival(NamedTuple):
    """A log line about an arrival, the fact about the sending, and the position of the MessageReceived."""

    line: Fact
    sending: Fact
    receipt: int


class Observer:
    """Tracks what captured messages and polls show about the nodes. Each node is given by its id."""

    def __init__(self, builder: Builder, facts: Sequence[Fact]) -> None:
        wires = [fact for fact in facts if fact.form == "wire"]
        by_time = sorted(wires, key=attrgetter("at_us"))
        self.builder = builder
        self.is_wired = bool(wires)
        self.is_polled = any(fact.form == "poll" for fact in facts)
        self.heartbeat_us = _heartbeat_interval_us(by_time)
        self.peers = {node for fact in wires for node in (fact.node, fact.receiver)}  # the nodes in the messages
        self.logged = {fact.node for fact in facts if fact.form in NEW_ROLES or fact.form == "new_raft"}
        """We have the log files of these nodes."""
        self.elected = {(fact.node, int(fact.new_term)) for fact in facts if fact.form == "became_leader"}
        """The id and the term of each leader that has logged its election."""
        self.led: set[tuple[str, int]] = set()  # the id and the term of each other leader so far
        self.votes: dict[tuple[str, int], str] = {}  # each node's vote in each term
        self.heard: dict[str, dict[str, int]] = {}  # when each leader last got each node's answer, the latest last
        self.silent: dict[str, str] = {}  # the error of each node whose last poll has failed
        self.ends_polled: set[str] = set()  # The last index of these leaders comes from a poll.
        self._before_silence = _last_before_silence(by_time, _SILENT_HEARTBEATS * self.heartbeat_us)
        self._cluster = Cluster.empty()
        self._due: dict[str, int] = {}  # when each node's state becomes unknown
        self._next_due = 0  # `forget` has nothing to do until this time.
        self._delayed: dict[str, _Arrival] = {}
        saved = (fact.payload.entry for fact in facts if isinstance(fact.payload, Stored))
        self.replicas = Replicas(self, wires, {(entry.index, entry.term): entry for entry in saved})

    def forget_end_if_silent(self, leader: Member, fact: Fact) -> None:
        """If a leader sends nothing for a while after this message, mark the end of its log as unknown."""
        if fact in self._before_silence:
            state = self.state(leader)
            if state.role is LEADER and state.log.last_index is not UNKNOWN:
                leader.emit(NodeObserved, unknown=_TAIL)
                leader.tail_known = False

    def state(self, member: Member) -> Node:
        """Return the node's state after all events so far."""
        cluster, events = self._cluster, self.builder.trace.events
        if cluster.position < len(events):
            cluster.fold(events[cluster.position :])
        return cluster.nodes[member.name]

    def message(self, wire: Wire) -> AnyMessage:
        """Return raftlab's message for a captured message. The texts of its entries come from a WAL, if possible."""
        return message_of(wire, self.builder.names, self.replicas.entries(wire))

    # --- what a message shows about roles and logs ------------------------------------------------------------

    def show_sending(self, sender: Member, to: Member, seen: Wire) -> int | None:
        """Emit what a message shows about its sender. Return the position of the message's cause, or None."""
        if seen.type in WITHOUT_TERM or not seen.term:
            return None
        self.replicas.before_sending(sender, seen)
        cause = roles.show_sender(self, sender, to, seen)
        if seen.type == "MsgApp":
            self.replicas.sends_entries(sender, to, seen)
        elif seen.type == "MsgAppResp":
            self.replicas.answers(sender, to, seen)
            if seen.reject:
                return sender.emit(AppendRefused, leader=to.name, prev_log_index=seen.index)
        return cause

    def show_receipt(self, member: Member, sender: Member, seen: Wire, receipt: int) -> None:
        """Emit the changes that a message causes on its receiver."""
        if seen.type in WITHOUT_TERM or not seen.term:
            return
        roles.move_receiver(self, member, sender, seen, receipt)
        match seen.type:
            case "MsgApp":
                self.replicas.takes_entries(member, sender, seen, receipt)
            case "MsgHeartbeat":
                self.replicas.takes_heartbeat(member, seen, receipt)
            case "MsgSnap" if seen.snapshot is not None and member.id not in self.logged:  # A log file would show it.
                self.replicas.keep_offer(member, sender, seen)
            case "MsgAppResp":
                self.hear(member, sender.id)
                self.replicas.hear_match(member, sender, seen, receipt)
            case "MsgHeartbeatResp":
                self.hear(member, sender.id)

    def receive_later(self, member: Member, fact: Fact, receipt: int) -> None:
        """Delay the effects of a logged arrival. The receiver's next line must first show its new role."""
        if fact.sending is not None and isinstance(fact.sending.payload, Wire):
            self._delayed[member.id] = _Arrival(fact, fact.sending, receipt)

    def catch_up(self, member: Member, after: Fact | None) -> None:
        """Emit the effects of the arrival that `receive_later` has delayed, unless `after` is its own line."""
        if member.id in self._delayed and self._delayed[member.id].line is not after:
            _, sending, receipt = self._delayed.pop(member.id)
            self.show_receipt(member, self.builder.member(sending.node), sending.payload, receipt)

    # --- how long a state stays known -------------------------------------------------------------------------

    def trust(self, member: Member, heartbeats: float = _TRUSTED_HEARTBEATS) -> None:
        """Treat the node's state as known for at least this many heartbeat intervals from now."""
        due = self.builder.trace.now_us + round(self.heartbeat_us * heartbeats)
        self._due[member.id] = max(due, self._due.get(member.id, 0))
        self._next_due = min(self._next_due, due)

    def hear(self, leader: Member, peer: str) -> None:
        """Record that a node has answered the leader. While a majority answers, the leader's state stays known."""
        heard = self.heard.setdefault(leader.id, {})
        heard.pop(peer, None)
        heard[peer] = self.builder.trace.now_us
        needed = len(self.peers) // 2  # With the leader itself, so many followers are a majority.
        if len(heard) >= needed > 0:
            oldest = list(heard.values())[-needed]
            self._due[leader.id] = max(oldest + _TRUSTED_HEARTBEATS * self.heartbeat_us, self._due.get(leader.id, 0))

    def forget(self, until_us: int) -> None:
        """If a node has been silent for too long, mark its state as unknown."""
        if until_us <= self._next_due:
            return
        for identifier, due in sorted(self._due.items(), key=itemgetter(1, 0)):
            if due < until_us:
                del self._due[identifier]
                if identifier not in self.logged:
                    self.builder.trace.turn_to(due, None)
                    self.builder.member(identifier).emit(NodeObserved, unknown=_STATE)
        self._next_due = min(self._due.values(), default=until_us + self.heartbeat_us)


def _heartbeat_interval_us(wires: Sequence[Fact]) -> int:
    """Return the usual time between two heartbeats on one link. With too few heartbeats, return etcd's default."""
    last_us: dict[tuple[str, str], int] = {}
    gaps_us = []
    for fact in wires:
        if fact.payload.type == "MsgHeartbeat":
            link = fact.node, fact.receiver
            if link in last_us:
                gaps_us.append(fact.at_us - last_us[link])
            last_us[link] = fact.at_us
    return max(_SHORTEST_HEARTBEAT_US, round(median(gaps_us))) if len(gaps_us) >= _ENOUGH_GAPS else HEARTBEAT_US


def _last_before_silence(wires: Sequence[Fact], silence_us: int) -> set[Fact]:
    """Return each message after which its leader sends nothing for more than `silence_us`, while the capture runs."""
    found = set()
    latest: dict[str, Fact] = {}
    for fact in wires:
        if fact.payload.type in BY_LEADER:
            before = latest.get(fact.node)
            if before is not None and fact.at_us - before.at_us > silence_us:
                found.add(before)
            latest[fact.node] = fact
    return found | {it for it in latest.values() if wires[-1].at_us - it.at_us > silence_us}


def wire(builder: Builder, member: Member, fact: Fact) -> str | None:
    """Emit the sending and the arrival of a message, unless a log file has them."""
    seen: Wire = fact.payload
    observer = builder.observer
    assert observer is not None
    if fact.sending is not None and fact.arrival is not None:
        return stored("a message that is also in the log files")
    to = builder.member(fact.receiver)
    observer.catch_up(member, None)
    observer.catch_up(to, None)
    position = fact.sending.position if fact.sending is not None else None
    if position is None:
        cause = observer.show_sending(member, to, seen)
        member.introduce()
        fact.position = position = builder.trace.send(member.name, to.name, observer.message(seen), cause, arrives=True)
    if fact.arrival is None:
        to.introduce()
        receipt = builder.trace.arrive(to.name, member.name, observer.message(seen), position)
        observer.show_receipt(to, member, seen, receipt)
    observer.forget_end_if_silent(member, fact)
    return None
