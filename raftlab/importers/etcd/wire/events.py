"""Turn captured messages into events, and use the rules of Raft to find the states of the nodes.

A message shows the state of its sender, and changes the state of its receiver. After five heartbeats without a message,
the state is unknown again. If we have a node's log file, its roles come from that file.
"""

from __future__ import annotations

from operator import attrgetter
from statistics import median
from typing import TYPE_CHECKING, Final

from raftlab.core.events import AppendRefused, NodeObserved
from raftlab.core.model import LEADER, UNKNOWN, Cluster, Node
from raftlab.importers.etcd.wal.records import Stored
from raftlab.importers.etcd.wire import roles
from raftlab.importers.etcd.wire.reader import BY_LEADER, HEARTBEAT_US, WITHOUT_TERM, Wire, message_of
from raftlab.importers.etcd.wire.replication import Replicas
from raftlab.language import stored

if TYPE_CHECKING:
    from collections.abc import Iterable, Sequence

    from raftlab.core.messages import AnyMessage
    from raftlab.importers.etcd.cluster import Builder, Member
    from raftlab.importers.fact import Fact

OF_OBSERVERS: Final = frozenset({"wire", "poll", "poll_error"})
"""These kinds of facts come from captured messages and polls, not from a node's own files."""

_LOGGED: Final = frozenset({"new_raft", "became_follower", "became_candidate", "became_pre_candidate", "became_leader"})
_STATE: Final[tuple[str, ...]] = ("role", "term", "vote", "leader", "commit", "applied", "last_index", "last_term")
_TAIL: Final[tuple[str, ...]] = ("last_index", "last_term")


def add_observer(builder: Builder, streams: Sequence[Sequence[Fact]]) -> None:
    """Give the builder an `Observer` if there are captured messages or polls."""
    facts = [fact for stream in streams for fact in stream]
    if any(fact.form in OF_OBSERVERS for fact in facts):
        builder.observer = Observer(builder, facts)


class Observer:
    """Tracks what captured messages and polls show about the nodes.

    `logged` has the nodes with a log file, and `peers` the nodes in the messages. `elected` has the (id, term) of each
    leader from log files, and `led` has those of the other leaders. `heard` says when a leader last got each node's
    answer. `silent` has the errors of failed polls. `ends_polled` has the leaders whose last index comes from a poll.
    """

    def __init__(self, builder: Builder, facts: Sequence[Fact]) -> None:
        wires = [fact for fact in facts if fact.form == "wire"]
        self.builder = builder
        self.is_wired, self.is_polled = bool(wires), any(fact.form == "poll" for fact in facts)
        self.logged = {fact.node for fact in facts if fact.form in _LOGGED}
        self.elected = {(fact.node, int(fact.args[0])) for fact in facts if fact.form == "became_leader"}
        self.peers: set[str] = set()
        self._last_words: set[int] = set()
        self.silent: dict[str, str] = {}
        self.ends_polled: set[str] = set()
        self.heartbeat_us = self._look_through(wires)
        self.led: set[tuple[str, int]] = set()
        self.votes: dict[tuple[str, int], str] = {}
        self.heard: dict[str, dict[str, int]] = {}
        self._cluster = Cluster.empty()
        self._due: dict[str, int] = {}
        self._next_due = 0
        self._later: dict[str, tuple[Fact, Fact, int]] = {}
        stored = (fact.payload.entry for fact in facts if isinstance(fact.payload, Stored))
        self.replicas = Replicas(self, wires, {(entry.index, entry.term): entry for entry in stored})

    def _look_through(self, wires: Iterable[Fact]) -> int:
        """Find the nodes, and each leader's last message before a long silence. Return the heartbeat interval in µs."""
        last: dict[tuple[str, str], int] = {}
        gaps = []
        ordered = sorted(wires, key=attrgetter("at_us"))
        for fact in ordered:
            self.peers |= {fact.node, fact.args[0]}
            if fact.payload.type == "MsgHeartbeat":
                link = fact.node, fact.args[0]
                if link in last:
                    gaps.append(fact.at_us - last[link])
                last[link] = fact.at_us
        heartbeat_us = max(1_000, round(median(gaps))) if len(gaps) > 8 else HEARTBEAT_US
        spoke: dict[str, Fact] = {}
        for fact in ordered:
            if fact.payload.type in BY_LEADER:
                before = spoke.get(fact.node)
                if before is not None and fact.at_us - before.at_us > 2 * heartbeat_us:
                    self._last_words.add(id(before))
                spoke[fact.node] = fact
        if ordered:
            # A leader has also stopped sending if its last message comes long before the end of the capture.
            end_us = ordered[-1].at_us
            self._last_words |= {id(it) for it in spoke.values() if end_us - it.at_us > 2 * heartbeat_us}
        return heartbeat_us

    def fall_silent(self, leader: Member, fact: Fact) -> None:
        """If a leader sends nothing for a while after this message, mark the end of its log as unknown."""
        if id(fact) in self._last_words:
            state = self.state(leader)
            if state.role is LEADER and state.log.last_index is not UNKNOWN:
                leader.emit(NodeObserved, unknown=_TAIL)
                leader.end, leader.tail_known = None, False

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
            case "MsgSnap":
                self.replicas.offer_snapshot(member, sender, seen)
            case "MsgAppResp":
                self.hear(member, sender.id)
                self.replicas.hear_match(member, sender, seen, receipt)
            case "MsgHeartbeatResp":
                self.hear(member, sender.id)

    def receive_later(self, member: Member, fact: Fact, receipt: int) -> None:
        """Delay the effects of a logged arrival. The receiver's next line must first show its new role."""
        if fact.sending is not None and isinstance(fact.sending.payload, Wire):
            self._later[member.id] = fact, fact.sending, receipt

    def catch_up(self, member: Member, after: Fact | None) -> None:
        """Emit the effects of the arrival that `receive_later` has delayed."""
        if self._later and member.id in self._later and self._later[member.id][0] is not after:
            _, sending, receipt = self._later.pop(member.id)
            self.show_receipt(member, self.builder.member(sending.node), sending.payload, receipt)

    # --- how long a state stays known -------------------------------------------------------------------------

    def trust(self, member: Member, heartbeats: float = 5) -> None:
        """Treat the node's state as known for at least this many heartbeat intervals from now."""
        due = self.builder.trace.now_us + round(self.heartbeat_us * heartbeats)
        self._due[member.id] = max(due, self._due.get(member.id, 0))
        self._next_due = min(self._next_due, due)

    def hear(self, leader: Member, peer: str) -> None:
        """Record that a node has answered the leader. While a majority answers, the leader's state stays known."""
        heard = self.heard.setdefault(leader.id, {})
        heard.pop(peer, None)
        heard[peer] = self.builder.trace.now_us
        others = len(self.peers) // 2
        if len(heard) >= others > 0:
            oldest = list(heard.values())[-others]
            self._due[leader.id] = max(oldest + 5 * self.heartbeat_us, self._due.get(leader.id, 0))

    def forget(self, until_us: int) -> None:
        """If a node has been silent for too long, mark its state as unknown."""
        if until_us <= self._next_due:
            return
        for identifier, due in sorted(self._due.items(), key=lambda each: (each[1], each[0])):
            if due < until_us:
                del self._due[identifier]
                self._lose(self.builder.member(identifier), due)
        self._next_due = min(self._due.values(), default=until_us + self.heartbeat_us)

    def _lose(self, member: Member, at_us: int) -> None:
        if member.id in self.logged:
            return
        self.builder.trace.turn_to(at_us, None)
        member.emit(NodeObserved, unknown=_STATE)


IN_LOG_FILES = stored("a message that is also in the log files")


def wire(builder: Builder, member: Member, fact: Fact) -> str | None:
    """Emit the sending and the arrival of a message, unless a log file has them. `fact.args[0]` is the receiver."""
    seen: Wire = fact.payload
    observer = builder.observer
    assert observer is not None
    if fact.sending is not None and fact.arrival is not None:
        return IN_LOG_FILES
    to = builder.member(fact.args[0])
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
    observer.fall_silent(member, fact)
    return None
