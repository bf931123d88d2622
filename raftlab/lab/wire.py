"""The bytes that etcd 3.4 and 3.5 send from node to node: frames of a stream, and the raftpb.Message in each."""

from __future__ import annotations

import re
from collections.abc import Iterator
from io import BufferedIOBase
from typing import Final

from msgspec.structs import replace

from raftlab.core.log import Entry
from raftlab.importers.etcd.wal.proto import integer, integers, message, messages, octets
from raftlab.importers.etcd.wal.requests import describe
from raftlab.importers.etcd.wire.reader import Conf, SnapshotSeen, Wire
from raftlab.language import stored

_TYPES: Final = {
    2: "MsgProp", 3: "MsgApp", 4: "MsgAppResp", 5: "MsgVote", 6: "MsgVoteResp", 7: "MsgSnap", 8: "MsgHeartbeat",
    9: "MsgHeartbeatResp", 13: "MsgTransferLeader", 14: "MsgTimeoutNow", 15: "MsgReadIndex", 16: "MsgReadIndexResp",
    17: "MsgPreVote", 18: "MsgPreVoteResp",
}  # fmt: skip
_SHORT_TEXTS: Final = {
    r"put (\S+) = (.*)": r"\1=\2",
    r'PUT /0/members/\w+/attributes = {"name":"(.*?)".*': r"\1 addr",
    r"cluster version (\d+\.\d+).*": r"v\1",  # not for people
}
_KEEP_ALIVE: Final = b"\x08\x08\x10\x00\x18\x00"  # a MsgHeartbeat from nobody to nobody

Frames = Iterator[tuple[bytes, bytes]]
"""Each frame with its message. A frame that only keeps the connection alive has no message."""


def read_exactly(stream: BufferedIOBase, count: int) -> bytes:
    """Return so many bytes, or raise EOFError."""
    data = stream.read(count)
    if len(data) < count:
        raise EOFError
    return data


def _number(stream: BufferedIOBase) -> int:
    return int.from_bytes(read_exactly(stream, 8))


def _varint(value: int) -> bytes:
    return bytes((value,)) if value < 128 else bytes((value & 127 | 128,)) + _varint(value >> 7)


def message_frames(stream: BufferedIOBase) -> Frames:
    """Read /raft/stream/message: each frame is a length and a message."""
    while True:
        data = read_exactly(stream, _number(stream))
        yield len(data).to_bytes(8) + data, b"" if data.startswith(_KEEP_ALIVE) else data


def append_frames(stream: BufferedIOBase) -> Frames:
    """Read /raft/stream/msgapp. A short frame needs the one before it, which a cut can drop. So we make it whole."""
    head, index = b"", 0
    while True:
        kind = read_exactly(stream, 1)
        if kind == b"\0":
            yield kind, b""
            continue
        if kind == b"\1":
            entries = [read_exactly(stream, _number(stream)) for _ in range(_number(stream))]
            body = b"".join([b"\x3a" + _varint(len(entry)) + entry for entry in entries])
            data = head + b"\x30" + _varint(index) + body + b"\x40" + _varint(_number(stream))  # fields 6, 7 and 8
            index += len(entries)
        elif kind == b"\2":
            data = read_exactly(stream, _number(stream))
            fields = message(data)
            # The next short frames have this type, receiver, sender and term. Their log term (5) is the term (4).
            head = b"".join(_varint(field << 3) + _varint(integer(fields, min(field, 4))) for field in range(1, 6))
            index = integer(fields, 6) + len(fields.get(7, ()))
        else:
            raise ValueError(stored("there is no frame of type {kind}", kind=kind[0]))
        yield b"\2" + len(data).to_bytes(8) + data, data


def decode(data: bytes) -> tuple[Wire, tuple[Entry, ...]]:
    """Return a message, and its entries with their texts. Raise ValueError if the bytes are no message."""
    fields = message(data)
    kind = _TYPES.get(integer(fields, 1))
    if kind is None:
        raise ValueError(stored("there is no message of type {kind}", kind=integer(fields, 1)))
    raw = [(integer(it, 1), integer(it, 2), integer(it, 3), octets(it, 4)) for it in messages(fields, 7)]
    context, snapshot = octets(fields, 12), None
    if kind.startswith("MsgReadIndex") and raw:
        context, raw = raw[0][3], []
    if kind == "MsgSnap":
        about = message(octets(message(octets(fields, 9)), 2))
        groups = (tuple(f"{it:x}" for it in integers(message(octets(about, 1)), field)) for field in (1, 2, 3))
        snapshot = SnapshotSeen(integer(about, 2), integer(about, 3), len(data), Conf(*groups))
    wire = Wire(
        0, kind, to=f"{integer(fields, 2):x}", sender=f"{integer(fields, 3):x}", term=integer(fields, 4),
        log_term=integer(fields, 5), index=integer(fields, 6), commit=integer(fields, 8),
        entries=tuple((form, term, index, len(body)) for form, term, index, body in raw),
        reject=bool(integer(fields, 10)), reject_hint=integer(fields, 11), snapshot=snapshot,
        context=context.decode() if context.isalpha() else context.hex(),
    )  # fmt: skip
    return wire, tuple(shortened(Entry(index, term, *describe(form, body)[:2])) for form, term, index, body in raw)


def shortened(entry: Entry) -> Entry:
    """Return an entry with a text that fits into the picture, such as `x=1`."""
    for pattern, short in _SHORT_TEXTS.items():
        if found := re.fullmatch(pattern, entry.text):
            return replace(entry, text=found.expand(short))
    return entry
