"""Decode the bytes that etcd 3.4 and 3.5 send between nodes. A stream has frames, and a frame has a raftpb.Message."""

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
    r"cluster version (\d+\.\d+).*": r"v\1",  # not translated
}
_KEEP_ALIVE: Final = b"\x08\x08\x10\x00\x18\x00"  # This is a MsgHeartbeat without a sender or a receiver.

Frames = Iterator[tuple[bytes, bytes]]
"""Each pair has a frame and the message inside it. In a keep-alive frame, the message is empty."""


def read_exactly(stream: BufferedIOBase, count: int) -> bytes:
    """Read exactly `count` bytes, or raise EOFError."""
    data = stream.read(count)
    if len(data) < count:
        raise EOFError
    return data


def _number(stream: BufferedIOBase) -> int:
    return int.from_bytes(read_exactly(stream, 8))


def _varint(value: int) -> bytes:
    return bytes((value,)) if value < 128 else bytes((value & 127 | 128,)) + _varint(value >> 7)


def encode_field(number: int, data: bytes) -> bytes:
    """Encode `data` as the protobuf field with this number."""
    return bytes((number << 3 | 2,)) + _varint(len(data)) + data


def message_frames(stream: BufferedIOBase) -> Frames:
    """Yield the frames of etcd's stream /raft/stream/message. Each frame has a length and a message."""
    while True:
        data = read_exactly(stream, _number(stream))
        yield len(data).to_bytes(8) + data, b"" if data.startswith(_KEEP_ALIVE) else data


def append_frames(stream: BufferedIOBase) -> Frames:
    """Yield the frames of etcd's stream /raft/stream/msgapp, each as a complete message.

    etcd's short frames leave out the fields that the receiver can compute from the previous frame. But the proxy may
    drop the previous frame, so we put these fields back.
    """
    head, index = b"", 0
    while True:
        kind = read_exactly(stream, 1)
        if kind == b"\0":
            yield kind, b""
            continue
        if kind == b"\1":
            entries = [read_exactly(stream, _number(stream)) for _ in range(_number(stream))]
            body = b"".join([encode_field(7, entry) for entry in entries])
            # Add the protobuf fields 6 (index), 7 (entries) and 8 (commit).
            data = head + b"\x30" + _varint(index) + body + b"\x40" + _varint(_number(stream))
            index += len(entries)
        elif kind == b"\2":
            data = read_exactly(stream, _number(stream))
            fields = message(data)
            # Later short frames reuse fields 1 to 4: type, receiver, sender, term. Their log term equals this term.
            head = b"".join(_varint(field << 3) + _varint(integer(fields, min(field, 4))) for field in range(1, 6))
            index = integer(fields, 6) + len(fields.get(7, ()))
        else:
            raise ValueError(stored("there is no frame of type {kind}", kind=kind[0]))
        yield b"\2" + len(data).to_bytes(8) + data, data


def decode(data: bytes) -> tuple[Wire, tuple[Entry, ...]]:
    """Decode a raftpb.Message. Return the message and its entries. Raise ValueError if the bytes are invalid."""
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
    """Return the entry with a short text for the screen: "put x = 1" becomes "x=1"."""
    for pattern, short in _SHORT_TEXTS.items():
        if found := re.fullmatch(pattern, entry.text):
            return replace(entry, text=found.expand(short))
    return entry
