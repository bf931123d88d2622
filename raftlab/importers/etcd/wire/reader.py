"""Read captured messages: one JSON object in each line."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

import msgspec
from msgspec import Struct, field

from raftlab.core.messages import AnyMessage, InstallSnapshot
from raftlab.core.model import Config, Entry
from raftlab.importers.etcd import messages as etcd_message
from raftlab.importers.etcd.json_lines import are_in_range, member_id, time_of, timed_lines
from raftlab.importers.etcd.wal.requests import CONFIG_CHANGES
from raftlab.importers.fact import Fact, Stream
from raftlab.importers.text_log import NO_TIME, read_objects
from raftlab.language import stored

if TYPE_CHECKING:
    from raftlab.importers.etcd.names import Names
    from raftlab.importers.imported import FileReport
    from raftlab.importers.source import Progress, Source

KIND: Final = "etcd-wire"

CLOCK: Final = "tap"


class Conf(Struct, frozen=True):
    """A configuration of etcd (raftpb.ConfState). The ids are hexadecimal."""

    voters: tuple[str, ...] = ()
    learners: tuple[str, ...] = ()
    outgoing: tuple[str, ...] = field(default=(), name="votersOutgoing")


class SnapshotSeen(Struct, frozen=True):
    """The snapshot in a MsgSnap. `bytes` is its size."""

    index: int = 0
    term: int = 0
    bytes: int = 0
    conf: Conf = Conf()


class Wire(Struct, frozen=True):
    """A captured message (raftpb.Message) and its time `t`.

    Each node is given by its name (`src`, `dst`), by its id (`sender`, `to`), or by both. An entry is (type, term,
    index, size). `log_term` and `index` name the previous entry, or the entry that an answer is about.
    """

    t: float | str
    type: str
    src: str = ""
    dst: str = ""
    sender: str = field(default="", name="from")
    to: str = ""
    chan: str = ""
    term: int = 0
    log_term: int = field(default=0, name="logTerm")
    index: int = 0
    entries: tuple[tuple[int, int, int, int], ...] = ()
    commit: int = 0
    reject: bool = False
    reject_hint: int = field(default=0, name="rejectHint")
    context: str = ""
    snapshot: SnapshotSeen | None = None

    def is_possible(self) -> bool:
        """Return whether all numbers are in their range, and the entries have no gap."""
        numbers = [self.term, self.log_term, self.index, self.commit, self.reject_hint]
        numbers.extend(number for entry in self.entries for number in entry)
        if self.snapshot is not None:
            numbers.extend((self.snapshot.index, self.snapshot.term))
        if not are_in_range(numbers):
            return False
        if self.type != "MsgApp":
            return True
        return all(index == expected for expected, (_, _, index, _) in enumerate(self.entries, self.index + 1))

    @property
    def last_term(self) -> int:
        """Return the term of the last entry, or `log_term` if there are no entries."""
        if not self.entries:
            return self.log_term
        _, term, _, _ = self.entries[-1]
        return term

    @property
    def last(self) -> int:
        """Return the index of the last entry, or `index` if there are no entries."""
        return self.index + len(self.entries)


def entries_of(wire: Wire) -> tuple[Entry, ...]:
    """Return the entries of a message. Their texts give only the size, because a capture has no commands."""
    return tuple(
        Entry(index, term, "config" if kind in CONFIG_CHANGES else "normal", f"{size} bytes")  # not translated
        if size or kind in CONFIG_CHANGES
        else Entry(index, term, "noop")
        for kind, term, index, size in wire.entries
    )


def message_of(wire: Wire, names: Names, entries: tuple[Entry, ...]) -> AnyMessage:
    """Return raftlab's message. In a pre-vote, etcd sends the next term, but raftlab sends the current term."""
    term, hint = wire.term, wire.reject_hint
    if wire.type == "MsgPreVote" or (wire.type == "MsgPreVoteResp" and not wire.reject):
        term = max(0, term - 1)
    return etcd_message.message_of(
        wire.type, term, wire.index, wire.log_term, entries=entries, commit=wire.commit, rejected=wire.reject,
        hint=hint if wire.log_term else min(wire.index, hint + 1),  # Only etcd 3.5 and later send `log_term`.
        context=wire.context, snapshot=_snapshot(wire, names) if wire.type == "MsgSnap" else None,
    )  # fmt: skip


def _snapshot(wire: Wire, names: Names) -> InstallSnapshot:
    snapshot = wire.snapshot
    if snapshot is None:
        return InstallSnapshot(wire.term)
    conf = snapshot.conf
    config = names.named(Config(conf.voters, conf.outgoing, conf.learners)) if conf.voters else None
    return InstallSnapshot(wire.term, snapshot.index, snapshot.term, config=config)


_decode: Final = msgspec.json.Decoder(Wire, strict=False).decode


def recognises(head: bytes) -> bool:
    """Return whether a file starts with objects that have a time, a kind of message and two nodes."""
    return any(
        b'"type":' in line and (b'"src":' in line or b'"from":' in line) and (b'"dst":' in line or b'"to":' in line)
        for line in timed_lines(head)
    )


def gather(
    source: Source, number: int, report: FileReport, names: Names, progress: Progress | None = None
) -> list[Stream]:
    """Return one stream of messages for each connection, because the order is certain only within a connection."""
    links: dict[tuple[str, str, str], list[Fact]] = {}
    ids: dict[str, str] = {}
    lacks = stored("JSON that isn't a message: a message needs a time, a type and valid numbers")
    for line, wire in read_objects(source, report, _decode, lacks, progress):
        at_us = time_of(wire.t)
        if at_us is None:
            report.skip(NO_TIME)
        elif not ((wire.sender or wire.src) and (wire.to or wire.dst)):
            report.skip(stored("a message without its sender or receiver"))
        elif not wire.is_possible():
            report.skip(stored("a message with impossible numbers"))
        else:
            sender, to = member_id(wire.src, wire.sender, ids, names), member_id(wire.dst, wire.to, ids, names)
            fact = Fact(number, line, at_us, str(wire.t), sender, "wire", (to,), payload=wire)
            links.setdefault((wire.src or wire.sender, wire.dst or wire.to, wire.chan), []).append(fact)
    for facts in links.values():
        for fact in facts:
            # Replace names with ids only now, because a node's id can first appear in a later line.
            fact.node, fact.args = ids.get(fact.node, fact.node), (ids.get(fact.receiver, fact.receiver),)
    return [Stream(facts, clock=CLOCK, resolution_us=1) for facts in links.values()]
