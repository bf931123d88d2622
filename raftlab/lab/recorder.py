"""Turn the journal of a running etcd cluster into events. This reuses the code that imports etcd's files.

Roles, terms and votes come from the log files. Entries come from the messages, or from a write-ahead log (WAL) if no
message has them. Polls add the commit index. The journal has the true order of events, so we don't need to correct
clocks.
"""

from __future__ import annotations

from collections import defaultdict
from typing import Any, Final

import msgspec
from msgspec.structs import replace

from raftlab.core import events as e
from raftlab.core.log import UNKNOWN, Entry
from raftlab.core.messages import AnyMessage, AppendEntries, Heartbeat, ReadIndex
from raftlab.core.model import FOLLOWER, LEADER, PAUSED
from raftlab.importers.etcd.cluster import Builder, Member
from raftlab.importers.etcd.line_values import RaftStart
from raftlab.importers.etcd.names import Names
from raftlab.importers.etcd.status.events import poll
from raftlab.importers.etcd.status.reader import Poll, RaftStatus
from raftlab.importers.etcd.trace import HANDLERS, boot_first
from raftlab.importers.etcd.wire.events import Observer
from raftlab.importers.etcd.wire.reader import Wire, message_of
from raftlab.importers.fact import Fact
from raftlab.lab.cluster import EtcdCluster
from raftlab.lab.journal import Record
from raftlab.lab.node_files import NodeFiles
from raftlab.lab.wire import decode
from raftlab.language import stored

_REQUESTS: Final = {"MsgAppResp": AppendEntries, "MsgHeartbeatResp": Heartbeat, "MsgReadIndexResp": ReadIndex}
"""The kind of request that each kind of answer is for."""
_FAR_FUTURE_US: Final = 1 << 62


class Recorder(Builder):
    """Builds a trace from the records of the journal. `problems` has a text for each unreadable message."""

    observer: Observer
    leaders: dict[str, Fact | str]

    def __init__(self, cluster: EtcdCluster) -> None:
        super().__init__(Names(), {}, [])
        self.observer = Observer(self, [])
        self.observer.is_wired = self.observer.is_polled = True
        self.problems: list[str] = []
        # For each thread that is polling, keep the log file's size at the start of its poll.
        self._sizes_before_poll: dict[int, int] = {}
        self._cluster = cluster
        self._files: dict[str, NodeFiles] = {}
        # The key is (index, term). The value is the entry, and the term of the entry before it.
        self._entries: dict[tuple[int, int], tuple[Entry, int]] = {}
        self._early_lines: dict[str, list[Fact]] = defaultdict(list)
        self._flights: dict[int, tuple[Wire, int]] = {}
        self._waiting: dict[str, list[int]] = defaultdict(list)  # These messages wait for paused nodes.
        # A key has a node's id, the other node's id, and a class of messages (None: any class). The value is the
        # position of the last such message that the node has received, or of the event that causes its next one.
        self._arrivals: dict[tuple[str, str, type | None], int] = {}
        self._causes: dict[tuple[str, str, type], int | None] = {}

    def take(self, records: list[Record]) -> None:
        """Turn these records into events, and add them to the trace."""
        for name, node in self._cluster.nodes.items():
            if name not in self._files:
                self._files[name] = NodeFiles(node, len(self._files), self.names)
            for entry, term_before in self._files[name].new_entries():
                self._entries.setdefault((entry.index, entry.term), (entry, term_before))
                self.observer.replicas.exact[entry.index, entry.term] = entry
        for at_us, kind, arguments in records:
            getattr(self, kind)(at_us, *arguments)

    # --- the kinds of records ----------------------------------------------------------------------------------------

    def created(self, at_us: int, *names: str) -> None:
        """Record the start of the cluster. The screens will show the nodes in the order of `names`."""
        self.trace.turn_to(at_us, None)
        for name in names:
            self.trace.emit(e.NodeObserved, name, id=self._files[name].id or UNKNOWN)

    def logged(self, at_us: int, name: str, size: int) -> None:
        """Add the events for the new lines of a node's log file, up to the byte `size`."""
        files = self._files[name]
        if facts := files.new_lines(size):
            member = self.member(files.id)
            self.observer.logged.add(member.id)
            self.observer.peers.add(member.id)
            self.last_us[member.id] = _FAR_FUTURE_US  # The file is still growing.
            if not member.up:  # Keep a new process's lines until it logs `newRaft`, which gives its first state.
                self._early_lines[name] += facts
                has_started = any(fact.form == "new_raft" for fact in facts)
                facts = boot_first(self._early_lines.pop(name)) if has_started else []
            for fact in facts:
                self.trace.add_line(files.report, fact, self._read_line)
        self.trace.turn_to(at_us, None)

    def sent(self, at_us: int, name: str, size: int, number: int, data: bytes, cut: bool, delay_us: int) -> None:
        """Record that a node has sent a message to the proxy."""
        self.logged(at_us, name, size)
        try:
            wire, entries = decode(data)
        except ValueError as error:
            self.unreadable(at_us, name, str(error))
            return
        wire = replace(wire, sender=self._files[name].id)  # A forwarded message still has its first sender's id.
        sender, to = self.member(wire.sender), self.member(wire.to)
        self.observer.replicas.exact.update({(entry.index, entry.term): entry for entry in entries})
        if wire.type == "MsgApp" and sender["role"] is LEADER and sender.term == wire.term:
            self._extend_log(sender, wire.index, wire.log_term)
        # Only these two types update the sender's state. A vote request can describe an older state of the log.
        shows_state = sender.up and wire.type in ("MsgApp", "MsgAppResp")
        cause = self.observer.show_sending(sender, to, wire) if shows_state else None
        message = message_of(wire, self.names, entries)
        if cause is None and wire.type in _REQUESTS:
            cause = self._arrivals.get((sender.id, to.id, _REQUESTS[wire.type]))
        position = self.trace.emit(
            e.MessageSent, name, self._causes.pop((sender.id, to.id, type(message)), cause), to=to.name,
            message=message, due_us=self.trace.now_us + delay_us, fate="cut" if cut else "deliver",
        )  # fmt: skip
        if cut:
            self.trace.emit(e.MessageDropped, to.name, position, sender=name, reason="cut")
        else:
            self._flights[number] = wire, position

    def arrived(self, at_us: int, name: str, size: int, number: int, has_waited: bool = False) -> None:
        """Record that the proxy delivers a message to a node. For a paused node, the message waits."""
        self.logged(at_us, name, size)
        if number not in self._flights:
            return
        wire, position = self._flights[number]
        sender, to = self.member(wire.sender), self.member(wire.to)
        state = self.observer.state(to)
        if state.status is PAUSED:
            self._waiting[name].append(number)
            return
        del self._flights[number]
        if not to.up:
            self.trace.emit(e.MessageDropped, name, position, sender=sender.name, reason="down")
            return
        sent = self.trace.events[position]
        assert isinstance(sent, e.MessageSent)
        receipt = self.trace.emit(e.MessageReceived, name, position, sender=sender.name, message=sent.message)
        self._arrivals[to.id, sender.id, type(sent.message)] = self._arrivals[to.id, sender.id, None] = receipt
        if wire.type == "MsgApp":
            self.observer.replicas.keep_offer(to, sender, wire)
            self.observer.replicas.offers[to.id, sender.id].sort(key=lambda offer: offer.index)
            if has_waited or state.role is not FOLLOWER or state.current_term != wire.term:
                return  # Only the node's reply will show whether it stores these entries.
        self.observer.show_receipt(to, sender, wire, receipt)

    def asked(self, at_us: int, name: str, size: int, thread: int) -> None:
        """Record that a thread begins to poll a node's status."""
        self.logged(at_us, name, size)
        self._sizes_before_poll[thread] = size

    def polled(self, at_us: int, name: str, size: int, thread: int, answer: dict[str, Any]) -> None:
        """Record a node's answer to a poll. If the node has logged a line during the poll, don't use the answer."""
        self.logged(at_us, name, size)
        member, status = self.member(self._files[name].id), msgspec.convert(answer, RaftStatus)
        size_before = self._sizes_before_poll.pop(thread)
        if not member.up or self._files[name].offset != size_before:
            return
        if own := (status.progress or {}).get(member.id):
            self._extend_log(member, own.match, status.term)
        # A poll can report a commit before the trace has the committed entries. In that case, ignore the poll.
        offers = self.observer.replicas.offers.get((member.id, status.lead), ())
        is_early = any(offer.term == status.term and offer.index < status.commit for offer in offers)
        if not is_early and status.commit <= self.observer.state(member).log.last_index:
            # Record the followers' progress before the commit, because this progress causes the commit.
            for part in (replace(status, commit=0, applied=0), status):
                poll(self, member, Fact(0, 0, at_us, "", member.id, "poll", payload=Poll(0, raft=part)))

    def happened(self, at_us: int, *events: e.Event) -> None:
        """Add events that raftlab itself caused or saw, such as a crash. The first event is the cause of the others."""
        self.trace.turn_to(at_us, None)
        first = None
        for event in events:
            position = len(self.trace.events)
            if not isinstance(event, e.NodeCrashed):  # For a crash, `crash` adds the event, unless the node is down.
                self.trace.events.append(event)
                self.trace.origins.append(None)
            elif identifier := self._files[str(event.node)].id:
                self.crash(self.member(identifier))
            if position < len(self.trace.events):  # An event was added. Give it its time and its cause.
                self.trace.events[position] = replace(event, at_us=self.trace.now_us, cause=first)
                first = first or position
            if isinstance(event, e.NodeCrashed | e.NodeResumed):
                for number in self._waiting.pop(str(event.node), ()):
                    self.arrived(at_us, str(event.node), 0, number, has_waited=True)

    def unreadable(self, at_us: int, name: str, why: str) -> None:
        """Record that a node has sent bytes that raftlab can't decode."""
        self.problems.append(stored("raftlab can't read a message from {name}: {why}", name=name, why=why))
        self.trace.emit(e.SourceNoted, name, text=self.problems[-1])

    # --- lines of the log files --------------------------------------------------------------------------------------

    def _read_line(self, fact: Fact) -> str:
        member, handler = self.member(fact.node), HANDLERS[fact.form]
        first = len(self.trace.events)
        if fact.form == "became_leader":
            self.leaders[fact.args[0]] = fact
            self.observer.elected.add((member.id, int(fact.args[0])))
        elif fact.form == "new_raft" and member.introduced:
            start = RaftStart(*fact.args)
            self._extend_log(member, int(start.last_index), int(start.last_term))
        if not isinstance(handler, str):
            handler(self, member, fact)
        if fact.form == "config" and member["role"] is LEADER:
            self._find_config_entry(member, first)
        if fact.form != "note":
            member.previous = fact
        return fact.form

    def _find_config_entry(self, leader: Member, position: int) -> None:
        """Set the index of the leader's ConfigChanged event at `position`.

        A leader accepts only one membership change at a time. So the change is the last `config` entry in its log.
        """
        if position < len(self.trace.events):  # A line that repeats the configuration adds no event.
            index = max((it.index for it in self.observer.state(leader).log if it.kind == "config"), default=0)
            self.trace.events[position] = replace(self.trace.events[position], index=index)

    def send(self, member: Member, to: str, message: AnyMessage, fact: Fact, cause: int | None) -> int:
        """Remember the cause of a message that a log line mentions. The method `sent` adds the event later."""
        self._causes[member.id, to, type(message)] = cause
        return len(self.trace.events) - 1

    def arrive(self, member: Member, sender: str, message: AnyMessage | None, fact: Fact) -> int:
        """Return the position of the MessageReceived for a log line. If the proxy missed it, add that event."""
        found = self._arrivals.get((member.id, sender, type(message))) or self._arrivals.get((member.id, sender, None))
        if found is None:
            return super().arrive(member, sender, message, fact)
        member.set_trigger(found, fact)
        return found

    def read_end_from_line(self, member: Member, term: int, index: int, vote: str | None = None) -> None:
        self._extend_log(member, index, term)
        super().read_end_from_line(member, term, index, vote)

    def _extend_log(self, member: Member, index: int, term: int) -> None:
        """Make a node's log contain the entry with this index and term. Copy the missing entries from the WALs."""
        log, missing = self.observer.state(member).log, []
        while index > log.snapshot_index and log.term_at(index) != term:
            if (index, term) not in self._entries:
                return
            entry, term = self._entries[index, term]
            missing.append(entry)
            index -= 1
        if missing and index < log.last_index:
            member.emit(e.LogTruncated, from_index=index + 1, last_index=log.last_index)
        for entry in reversed(missing):
            member.emit(e.EntryAppended, entry=entry)
