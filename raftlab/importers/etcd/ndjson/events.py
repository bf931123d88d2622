"""Turn the lines of etcd-raft's trace into events."""

from __future__ import annotations

from bisect import bisect_right
from typing import TYPE_CHECKING, Any, Final

from msgspec import Struct, field

from raftlab.core import events as e
from raftlab.core.messages import AppendEntries, InstallSnapshot, OtherMessage
from raftlab.core.model import CANDIDATE, FOLLOWER, LEADER, PRE_CANDIDATE, UNKNOWN, UP, Config, Entry
from raftlab.importers.etcd.line_values import NOBODY
from raftlab.importers.etcd.messages import FROM_LEADER, ROLES, message_of
from raftlab.importers.imported import TraceBuilder
from raftlab.importers.known_node import KnownNode
from raftlab.language import stored

if TYPE_CHECKING:
    from collections.abc import Iterable, Sequence

    from raftlab.core.messages import AnyMessage

_COUNTED_BY: Final = {"MsgVoteResp": CANDIDATE, "MsgPreVoteResp": PRE_CANDIDATE}
_SAYS_NOTHING: Final = {
    "Ready": stored("Ready: this event changes no state"),
    "Commit": stored("Commit: the new commit index is in the node's next line"),
    "ApplyConfChange": stored("ApplyConfChange: the node applies a configuration that it has used before"),
}


class Wire(Struct, frozen=True):
    """A message of etcd. `entries` is the number of its entries. `log_term` and `index` name the previous entry."""

    type: str
    term: int
    sender: str = field(name="from")
    to: str = field()
    entries: int = 0
    log_term: int = field(default=0, name="logTerm")
    index: int = 0
    commit: int = 0
    vote: str = "0"
    reject: bool = False
    reject_hint: int = field(default=0, name="rejectHint")

    def message(self, log: Sequence[Entry]) -> AnyMessage:
        """Return raftlab's message, with the entries from the sender's `log`."""
        if self.type == "MsgProp":
            return OtherMessage(self.term, self.type)  # The proposed entries are not in any log yet.
        hint, snapshot = min(self.index, self.reject_hint + 1), InstallSnapshot(self.term, self.index, self.log_term)
        return message_of(
            self.type, self.term, self.index, self.log_term, commit=self.commit, rejected=self.reject, hint=hint,
            entries=self._entries(log) if self.type == "MsgApp" else (), snapshot=snapshot,
        )  # fmt: skip

    def _entries(self, log: Sequence[Entry]) -> tuple[Entry, ...]:
        """Return the entries of the message from the sender's log.

        If the log lacks some of them, we guess that all entries have the message's term. Their real terms can be lower.
        """
        first, last = self.index + 1, self.index + self.entries
        if len(log) >= last:
            return tuple(log[first - 1 : last])
        return tuple(Entry(index, self.term) for index in range(first, last + 1))


class HardState(Struct):
    term: int
    vote: str
    commit: int


class Line(Struct, eq=False):
    """One line of the trace. `name` says what happened, and `prop` has more details about it."""

    source: int
    line: int
    at_us: int
    stamp: str
    name: str
    node: str = field(name="nid")
    state: HardState = field()
    role: str = field()
    log: int = 0
    conf: list[list[str]] = field(default_factory=list)
    msg: Wire | None = None
    prop: dict[str, Any] | None = None
    needs: tuple[Line, ...] = ()
    arrival: Line | None = None
    position: int | None = None


def link(streams: Iterable[list[Line]]) -> None:
    """Pair each received message with a sent message that has the same content.

    Many heartbeats look the same, and some are lost. So we go backwards through the arrivals. For each arrival, we
    choose the last unpaired sending before it.
    """
    sendings: dict[Wire, list[Line]] = {}
    receipts: dict[Wire, list[Line]] = {}
    for line in sorted((line for stream in streams for line in stream), key=_place):
        if line.msg is not None:
            if line.name.startswith("Send"):
                sendings.setdefault(line.msg, []).append(line)
            elif line.name.startswith("Receive"):
                receipts.setdefault(line.msg, []).append(line)
    for content, arrived in receipts.items():
        sent = sendings.get(content, [])
        latest = len(sent)
        for receipt in reversed(arrived):
            latest = min(latest, bisect_right(sent, _place(receipt), key=_place)) - 1
            if latest < 0:
                break
            sending = sent[latest]
            sending.arrival, receipt.needs = receipt, (sending,)


def _place(line: Line) -> tuple[int, int]:
    return line.at_us, line.line


class TracedNode(KnownNode):
    """One node in the trace. `log` has its entries from index 1 up to the first gap, and `last` is its last index.

    `heard` is its last received message, and `receipt` the position of that event. `pending` has the message's entries.
    """

    def __init__(self, line: Line, trace: TraceBuilder) -> None:
        super().__init__(line.node, trace)
        self.log: list[Entry] = []
        self.last, self.has_gap = line.log, line.log > 0
        self.heard: Wire | None = None
        self.receipt: int | None = None
        self.pending: tuple[Entry, ...] = ()
        self.progress: dict[str, tuple[int, int]] = {}
        state = line.state
        self.observe(
            id=self.name, status=UP, role=ROLES[line.role], term=state.term, vote=_node_or_none(state.vote),
            leader=None, commit=state.commit, last_index=line.log, last_term=UNKNOWN if line.log else 0,
            config=_config(line.conf),
        )  # fmt: skip

    def emit(self, kind: type[e.Event], cause: int | None = None, **fields: Any) -> int:
        """Add an event. If `cause` is None, the last received message is the cause."""
        return super().emit(kind, self.receipt if cause is None else cause, **fields)

    def read(self, line: Line) -> str:
        """Emit the events of a line. Return a reason, which the report uses only if there was no event."""
        self._catch_up(line)
        if line.name in ("Replicate", "ChangeConf"):
            is_first_in_term = not self.log or self.log[-1].term != self["term"]
            kind = "config" if line.name == "ChangeConf" else "noop" if is_first_in_term else "normal"
            self._append(Entry(max(self.last, line.log) + 1, self["term"], kind))
        elif line.name == "ApplyConfChange":
            if (voters := ((line.prop or {}).get("cc") or {}).get("newconf")) is not None:
                self.use_config(Config(tuple(voters)))
        elif line.msg is not None and line.name.startswith("Send"):
            self._send(line, line.msg)
        elif line.msg is not None and line.name.startswith("Receive"):
            self._receive(line, line.msg)
        return _SAYS_NOTHING.get(line.name) or stored("{name}: nothing new", name=line.name)

    def _catch_up(self, line: Line) -> None:
        """Emit the differences between the node's known state and the state in this line."""
        role, term = ROLES[line.role], line.state.term
        if not line.name.startswith(("Receive", "Replicate", "ChangeConf")):
            self._store(line)
        self.hear_term(term, just_now=True)
        if role is not self["role"] or line.name in ("BecomeFollower", "BecomeCandidate"):
            self.progress.clear()
            self.next_leader = self._leader_heard()
            changes = {LEADER: self.lead, CANDIDATE: self.start_election, PRE_CANDIDATE: self.start_pre_vote}
            changes.get(role, self.follow)(term)
        if vote := _node_or_none(line.state.vote):
            self.vote(vote, term)
        if line.log != self.last and not line.name.startswith("Send"):
            self._observe_log(line)
        self.commit(line.state.commit)
        self.use_config(_config(line.conf))

    def _leader_heard(self) -> str | None:
        heard = self.heard
        return heard.sender if heard and heard.type in FROM_LEADER and heard.term == self["term"] else None

    def _store(self, line: Line) -> None:
        """Store the entries of the last received message, unless this line shows that the node refuses them."""
        entries, self.pending = self.pending, ()
        if line.msg is not None and line.msg.reject:
            return
        for entry in entries:
            if 0 < entry.index <= len(self.log) and not self.has_gap and self.log[entry.index - 1].term != entry.term:
                self.emit(e.LogTruncated, from_index=entry.index, last_index=len(self.log))
                del self.log[entry.index - 1 :]
                self.last = len(self.log)
            if entry.index == self.last + 1 <= line.log:
                self._append(entry)

    def _append(self, entry: Entry) -> None:
        self.emit(e.EntryAppended, entry=entry)
        self.last = entry.index
        if not self.has_gap:
            self.log.append(entry)

    def _observe_log(self, line: Line) -> None:
        """If the log's length has changed and no message explains why, emit the change."""
        if not self.log and not self.has_gap and line.state.term == 1 and line.state.commit == line.log:
            for index in range(1, line.log + 1):  # A new cluster starts with one entry of term 1 for each node.
                self._append(Entry(index, 1, "config"))
        else:
            self.emit(e.NodeObserved, last_index=line.log)
            self.has_gap, self.last = True, line.log

    def _send(self, line: Line, wire: Wire) -> None:
        match line.prop:
            case {"match": int(match), "next": int(following)} if self.progress.get(wire.to) != (match, following):
                self.progress[wire.to] = match, following
                self.emit(
                    e.ProgressChanged, peer=wire.to, match_index=match, next_index=following,
                    sent_index=following - 1, state="unknown",
                )  # fmt: skip
        cause, pre = self.receipt, wire.type == "MsgPreVoteResp"
        if wire.type in _COUNTED_BY and wire.to != self.name:
            if wire.reject:
                cause = self.emit(e.VoteRefused, candidate=wire.to, reason="unknown", term=self["term"], pre=pre)
            elif pre or self["vote"] != wire.to:
                self.vote(wire.to, self["term"], pre)
                cause = len(self.trace.events) - 1
        elif wire.type == "MsgAppResp" and wire.reject:
            cause = self.emit(e.AppendRefused, leader=wire.to, prev_log_index=wire.index)
        message = wire.message(self.log)
        line.position = self.trace.send(self.name, wire.to, message, cause, arrives=line.arrival is not None)

    def _receive(self, line: Line, wire: Wire) -> None:
        sending = line.needs[0].position if line.needs else None
        self.cause = self.receipt = self.trace.arrive(self.name, wire.sender, wire.message([]), sending)
        self.heard = wire
        match self.trace.events[self.receipt]:
            case e.MessageReceived(message=AppendEntries(entries=entries)):
                self.pending = entries
        if self["role"] is FOLLOWER and self._leader_heard():
            self.learn_leader(wire.sender, wire.term)
        if wire.type == "MsgSnap" and wire.term >= self["term"] and wire.index > self["commit"]:
            self.emit(e.SnapshotInstalled, index=wire.index, term=wire.log_term)
            self.has_gap, self.last, self.known["commit"] = True, wire.index, wire.index
        if _COUNTED_BY.get(wire.type) is self["role"]:
            self.count_vote(None, wire.sender, not wire.reject, self["term"], self["role"] is PRE_CANDIDATE)
            self.receipt = self.cause


def _node_or_none(name: str) -> str | None:
    return None if name in NOBODY else name


def _config(conf: list[list[str]]) -> Config:
    return Config(tuple(conf[0]) if conf else (), tuple(conf[1]) if len(conf) > 1 else ())
