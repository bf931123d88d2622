"""Remove the envelopes of a line. An envelope is the text that journald, syslog, docker or kubectl add to the line.

An envelope can name the time and the writer of the line: a host, a container or a pod.
"""

from __future__ import annotations

import re
from typing import TYPE_CHECKING, Any, Final, NamedTuple

import msgspec

from raftlab.files import JSON_ERRORS
from raftlab.importers.etcd.log.shapes import TEXT
from raftlab.importers.pasted import read_prefix

if TYPE_CHECKING:
    from collections.abc import Callable

DEPTH: Final = 5
"""We remove at most this many nested prefixes or JSON wrappers from a line."""

_COLOURS: Final = re.compile(rb"\x1b\[[0-9;]*m")
_ISO: Final = rb"\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(?:[.,]\d{1,9})?(?:Z|[+-]\d\d:?\d\d)?"
_MONTH: Final = rb"(?:Jan|Feb|Mar|Apr|May|Jun|Jul|Aug|Sep|Oct|Nov|Dec)"
_WHO: Final = rb" (?P<who>\S+ [A-Za-z_/(][^\s\[:]*(?:\[\d+\])?): ?"
_INNER: Final = rb'(?=\{"|\d{4}-\d\d-\d\d |raft\d{4}/|[A-Z]+: \d{4}/|panic: )'
"""Matches the start of etcd's own text. We remove a very simple prefix only if this text follows it."""

_ENVELOPES: Final = tuple(
    re.compile(pattern)
    for pattern in (
        # These are the two formats of syslog, and the short formats of journald.
        rb"<\d{1,3}>1 (?:-|(?P<stamp>" + _ISO + rb")) (?P<who>\S+ \S+ \S+) \S+ "
        rb"(?:-|(?:\[(?:[^\]\\]|\\.)*\])+) ?(?:\xef\xbb\xbf)?",
        rb"(?:<\d{1,3}>)?(?P<stamp>" + _MONTH + rb" [ \d]\d (?:\d{4} )?\d\d:\d\d:\d\d(?:\.\d{1,9})?)" + _WHO,
        rb"(?P<stamp>" + _ISO + rb")" + _WHO,
        rb"(?:Mon|Tue|Wed|Thu|Fri|Sat|Sun) (?P<stamp>\d{4}-\d\d-\d\d \d\d:\d\d:\d\d(?:\.\d{1,9})?) [A-Z]{3,5}" + _WHO,
        rb"(?P<stamp>\d{9,11}\.\d{6})" + _WHO,
        # These come from the log files of Kubernetes, and from `kubectl logs --prefix`.
        rb"(?P<stamp>" + _ISO + rb") (?:stdout|stderr) [FP](?::\S*)? ",
        rb"\[(?P<who>pod/[^\]\s]+)\] ",
        # These come from docker-compose (`name | `), and from docker or kubectl with --timestamps.
        rb"(?P<who>[\w./-]+) *\| ",
        rb"(?P<stamp>" + _ISO + rb") " + _INNER,
        rb"(?P<stamp>\d{4}-\d\d-\d\d \d\d:\d\d:\d\d) " + _INNER,
        # These come from stern (`pod container`), kubetail (`[pod]`) and grep (`file:line:`).
        rb"(?P<who>[a-z0-9][a-z0-9.-]* [a-z0-9][a-z0-9.-]*) " + _INNER,
        rb"\[(?P<who>[\w.-]+(?: [\w.-]+)?)\] " + _INNER,
        rb"(?P<who>[\w./-]+):(?:\d+:)?" + _INNER,
    )
)  # fmt: skip

_OWN_START: Final = re.compile(
    rb'\{"level"|raft\d{4}/|\d{4}-\d\d-\d\d [\d:.]{15} [A-Z] \| |raft\.node: |newRaft |tocommit\(|^panic: |'
    rb"\b[0-9a-f]{12,16} (?:became [cflp]|is starting|(?:has )?received|stepped|switched|no leader|\[[lqt])"
)
"""Finds the start of etcd's own text after an unknown prefix."""

Key = tuple[str, ...]


class Wrapping(msgspec.Struct, frozen=True):
    """The writer (`key`) and the time, as given in the prefixes of a line. `depth` is the number of prefixes."""

    key: Key = ()
    stamp: bytes = b""
    depth: int = 0

    def inside(self, who: str, stamp: str) -> Wrapping:
        """Return a copy with the writer and the time of one more prefix."""
        return Wrapping((*self.key, who) if who else self.key, stamp.encode() or self.stamp, self.depth + 1)


NAKED: Final = Wrapping()


class _Envelope(NamedTuple):
    match: Callable[[bytes], re.Match[bytes] | None]
    has_writer: bool
    has_time: bool


class Peeler:
    """Removes envelopes (prefixes) from the lines of one file. It first tries the pattern that matched last time."""

    def __init__(self) -> None:
        envelopes = [_Envelope(it.match, "who" in it.groupindex, "stamp" in it.groupindex) for it in _ENVELOPES]
        self._order = [list(envelopes) for _ in range(DEPTH)]
        self._keys: dict[tuple[Key, bytes], Key] = {}

    def peel(self, line: bytes, wrapping: Wrapping) -> tuple[bytes, Wrapping] | None:
        """Remove the first prefix. Return the rest and the new `Wrapping`, or None if the line has no prefix."""
        depth = wrapping.depth
        if depth >= DEPTH:
            return None
        order = self._order[depth]
        for place, envelope in enumerate(order):
            found = envelope.match(line)
            if found is not None:
                if place:
                    order.insert(0, order.pop(place))
                key = self._key(wrapping.key, found["who"]) if envelope.has_writer else wrapping.key
                stamp = found["stamp"] if envelope.has_time else None
                return line[found.end() :], Wrapping(key, stamp or wrapping.stamp, depth + 1)
        start = _OWN_START.search(line, 0, 400)
        if start is None or not start.start():
            return None
        return line[start.start() :], wrapping.inside(*read_prefix(line[: start.start()].decode("utf-8", "replace")))

    def _key(self, key: Key, who: bytes) -> Key:
        inner = self._keys.get((key, who))
        if inner is None:
            inner = self._keys[key, who] = (*key, who.decode("utf-8", "replace"))
        return inner


def uncoloured(line: bytes) -> bytes:
    """Return the line without terminal colours."""
    return _COLOURS.sub(b"", line) if b"\x1b" in line else line


class _Docker(msgspec.Struct):
    log: str
    time: str = ""
    stream: str = ""
    kubernetes: dict[str, Any] = {}


_docker = msgspec.json.Decoder(_Docker).decode
_ESCAPE: Final = re.compile(rb"(?i)\\\\|\\ud[89ab][\da-f]{2}\\ud[c-f][\da-f]{2}|(?P<half>\\ud[89a-f][\da-f]{2})")
"""Matches an escaped backslash, a whole pair of surrogates, or a lone surrogate."""
_decode = msgspec.json.Decoder(dict[str, Any]).decode


def unwrap_docker(line: bytes, wrapping: Wrapping) -> tuple[bytes, Wrapping] | None:
    """Unwrap a line of docker's json-file driver or of fluent-bit. Return None for other lines."""
    try:
        found = _docker(line)
    except JSON_ERRORS:
        return None
    pod = found.kubernetes.get("pod_name", "")
    return found.log.encode(), wrapping.inside(str(pod), found.time)


def unwrap_journal(fields: dict[str, Any], wrapping: Wrapping) -> tuple[bytes, Wrapping] | None:
    """Return the message inside an entry of `journalctl -o json`, or None if the entry has no message."""
    message = fields.get("MESSAGE")
    if isinstance(message, list):
        try:
            text = bytes(message)
        except TypeError, ValueError:
            return None
    elif isinstance(message, str):
        text = message.encode()
    else:
        return None
    micros = str(fields.get("__REALTIME_TIMESTAMP", ""))
    stamp = f"{micros[:-6]}.{micros[-6:]}" if micros.isdecimal() and len(micros) > 6 else ""
    # Together, these fields show which program on which host wrote the line.
    who = [str(fields[each]) for each in ("_HOSTNAME", "CONTAINER_NAME", "SYSLOG_IDENTIFIER", "_PID") if each in fields]
    return text, wrapping.inside(" ".join(who), stamp)


def peeled(line: bytes) -> tuple[bytes, Wrapping]:
    """Return two things: the line without its prefixes, and the writer and the time from these prefixes."""
    peeler, wrapping = Peeler(), NAKED
    line = uncoloured(line)
    for _ in range(DEPTH):
        found = None
        if line.startswith(b"{"):
            found = unwrap_docker(line, wrapping)
            if found is None and b'"MESSAGE"' in line:
                fields = json_object(line)
                found = unwrap_journal(fields, wrapping) if fields else None
        elif TEXT.match(line) is None:
            found = peeler.peel(line, wrapping)
        if found is None:
            break
        line, wrapping = uncoloured(found[0]), found[1]
    return line, wrapping


def json_object(line: bytes) -> dict[str, Any] | None:
    """Return the fields of a JSON object, or None for other lines."""
    try:
        return _decode(line)
    except JSON_ERRORS:  # The decoder refuses half a character (a lone surrogate), so replace it and try again.
        repaired = _ESCAPE.sub(lambda it: rb"\ufffd" if it["half"] else it[0], line)
        return json_object(repaired) if repaired != line else None
