"""Patterns that find the start of a line in etcd's log, and the lines that matter.

The logger zap writes JSON. The logger capnslog writes `2026-11-23 19:14:15.476921 I | pkg: text`. In etcd 3.4, the Raft
library writes `raft2026/11/23 19:14:17 INFO: text`. gRPC writes the level before the time. In Hyperledger Fabric, the
level follows the function name. In its newer versions, the level comes before the package name.
"""

from __future__ import annotations

import re
from typing import Final

from raftlab.importers.etcd.log.server_texts import SLOW_STEP, TEXTS, ZAP_TEXTS
from raftlab.importers.etcd.raft_lines import LINE_STARTS, form_of
from raftlab.language import stored

NOT_ETCDS: Final = stored("not a line of an etcd log")
ZAP_START: Final = b'{"level"'

_DAY: Final = rb"\d{4}-\d\d-\d\d \d\d:\d\d:\d\d"
_FABRIC_HEAD: Final = (
    rb"(?P<fabric>" + _DAY + rb"\.\d{3}) (?P<zone>[A-Z]{3,5}|[+-]\d{2,4}) (?:[0-9a-f]+ (?P<newer>[A-Z]{4,5}) )?"
    rb"\[(?P<package>[\w./-]+)\] \S+ -> (?:(?P<older>[A-Z]{4,5}) [0-9a-f]+ )?"
)
TEXT: Final = re.compile(
    rb"(?P<fine>" + _DAY + rb"\.\d{6}) (?:\[[^\]\n]*\] )?(?P<level>[A-Z]) \| |"
    rb"raft(?P<whole>\d{4}/\d\d/\d\d \d\d:\d\d:\d\d) (?:(?P<header>[A-Z]+): )?|"
    rb"(?P<grpc>[A-Z]+: \d{4}/\d\d/\d\d \d\d:\d\d:\d\d) |" + _FABRIC_HEAD
)
"""Matches the time and the level at the start of a line that isn't JSON."""


def _important_message(quote: bytes) -> bytes:
    """Return a pattern for the messages that matter. `quote` ends a message."""
    texts = b"|".join(re.escape(text).encode() + quote for text in ZAP_TEXTS)
    slow_request = rb"trace\[[^']*+.*" + SLOW_STEP.encode()  # Most such lines have no `'`, so they fail early.
    return rb"(?:" + LINE_STARTS + rb"|" + texts + rb"|" + slow_request + rb")"


def _zap_matters(quote: bytes) -> re.Pattern[bytes]:
    return re.compile(quote + rb"msg" + quote + rb":\s*" + quote + _important_message(quote))


ZAP_MATTERS: Final = _zap_matters(b'"')
"""Finds the JSON lines that can be about Raft. This search is much faster than decoding each line."""

ZAP_UNIMPORTANT: Final = re.compile(
    rb'\{"level":"(?:debug|info)","ts":[^,]*+,"caller":[^,]*+,"msg":"(?!'
    + _important_message(b'"')
    + rb")(?s:.*+)(?<=\}\n)"
)
"""Matches most JSON lines that we can skip. It is fast, because it doesn't search the fields after the message."""

OWN_STAMP: Final = re.compile(
    rb'.*?(?:"ts\\?":\\?"|(?=' + _DAY + rb"\.\d{6} [A-Z] \| ))" + rb"(?P<stamp>(?P<second>[\d:T -]{19})[\d.:Z+-]*)"
)
"""Finds the time that zap or capnslog has written into a line, even behind a prefix."""

QUOTED_ZAP_START: Final = rb"{\"level\""
QUOTED_ZAP_MATTERS: Final = _zap_matters(rb'\\"')
"""Works like ZAP_MATTERS, but for JSON inside a JSON string."""

ZAP_TROUBLE: Final = (b'{"level":"w', b'{"level":"e', b'{"level":"f', b'{"level":"p')
"""The JSON lines for a warning, an error, a fatal error and a panic begin with these bytes."""
_TROUBLE: Final = re.compile(rb'\{\\?"level\\?":\\?"[wefp]')

RAFT_MATTERS: Final = re.compile(LINE_STARTS)
_SERVER: Final = b"|".join(text.pattern.encode() for text in TEXTS)
CAPNSLOG_MATTERS: Final = re.compile(rb"raft: (?:" + LINE_STARTS + rb")|(?P<server>[\w/.-]+: (?:" + _SERVER + rb"))")
BARE_MATTERS: Final = re.compile(rb"(?P<server>" + _SERVER + rb")|" + LINE_STARTS)
"""Finds the important messages in lines that have no time and no level. capnslog sends such lines to journald."""

_ETCDS: Final = re.compile(
    rb"(?:etcdmain|etcdserver|embed|rafthttp|mvcc|store|wal|snap|auth|lease|compactor|pkg|discovery|proxy|client)[/:]"
)


_ID_DIGITS: Final = 8
"""A word needs at least this many digits to count as a node id. Most ids have 16 hexadecimal digits."""


def can_skip(line: bytes) -> bool:
    """Return whether we can skip a line: it is complete JSON, with no warning, no error and nothing about Raft."""
    begin = line.find(ZAP_START)
    if begin >= 0:
        if ZAP_MATTERS.search(line, begin) is not None:
            return False
    else:
        begin = line.find(QUOTED_ZAP_START)
        if begin < 0 or QUOTED_ZAP_MATTERS.search(line, begin) is not None:
            return False
    return line[-2:] == b"}\n" and _TROUBLE.match(line, begin) is None


def is_etcds(line: bytes) -> bool:
    """Return whether a line looks like a line of etcd. The caller must remove its prefixes first."""
    if line.startswith(b"{"):
        return all(key in line for key in (b'"level":', b'"ts":', b'"msg":'))
    head = TEXT.match(line)
    if head is None:
        return _is_bare(line)
    if head["fine"]:
        return bool(_ETCDS.match(line, head.end()) or CAPNSLOG_MATTERS.match(line, head.end()))
    if head["whole"]:
        return bool(RAFT_MATTERS.match(line, head.end()))
    return bool(head["fabric"]) and head["package"].startswith(b"orderer")


def _is_bare(line: bytes) -> bool:
    """Return whether a line that has no time and no level is a known Raft message and contains a node's id."""
    found = form_of(line.decode("utf-8", "replace").rstrip()) if BARE_MATTERS.match(line) else None
    form, node, _ = found or ("unknown", "", ())
    return form not in ("unknown", "note", "no_state") and len(node) >= _ID_DIGITS
