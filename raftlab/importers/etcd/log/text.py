"""Read a line that isn't JSON. It comes from capnslog, the Raft library, Hyperledger Fabric or journald."""

from __future__ import annotations

import re
from typing import TYPE_CHECKING, Final

from raftlab.importers.etcd.log.server_texts import NOISE, RISKY_TIMER, server_text, settings
from raftlab.importers.etcd.log.shapes import BARE_MATTERS, CAPNSLOG_MATTERS, NOT_ETCDS, RAFT_MATTERS
from raftlab.importers.etcd.raft_lines import form_of
from raftlab.importers.text_log import NAMES_ONLY, NOT_RAFT, NOTHING_NEW

if TYPE_CHECKING:
    from raftlab.importers.etcd.log.envelopes import Wrapping
    from raftlab.importers.etcd.log.file_facts import FileFacts

_FABRICS_END: Final = re.compile(r"(.*) channel=(\S+) node=(\d+)", re.DOTALL)
_ZONES_OF_0: Final = frozenset({"UTC", "GMT", "Z"})
_LEVELS: Final = {b"W": "warning", b"E": "error"}
_DEADLY: Final = frozenset({"PANI", "FATA", "PANIC", "FATAL"})
_GO_STOPS: Final = re.compile(
    rb'panic: |fatal error: |flag (?:provided but not defined|needs an argument): |invalid (?:boolean )?value ".*" for '
    rb"|SIG[A-Z]+: "
)
"""Go itself prints these lines, and then ends the process."""
_ACCEPT_FAILS: Final = re.compile(rb"(\d{4}/\d\d/\d\d \d\d:\d\d:\d\d) (http: Accept error: [^;\r\n]*)")
"""Go's HTTP server prints this line, with the local time. It is the first sign that etcd has too many open files."""
_LOCAL_TIME: Final = re.compile(r".*\d\d:\d\d:\d\d[.\d]*(?P<zone>Z|[+-]\d\d:?\d\d|)")
_FAULT: Final = "fatal error: fault"  # not translated
_CALL_IN_BOLT: Final = re.compile(rb"\S*/b?bolt\.")
_FIRST_CALLS: Final = 14
"""After a fault, this many lines show the innermost calls. Later lines can belong to other goroutines."""


def take(facts: FileFacts, number: int, line: bytes, head: re.Match[bytes], wrapping: Wrapping) -> str | None:
    """Add the fact of a line that starts with a time and a level (`head`). Return the reason if it is skipped."""
    kind = head.lastgroup  # The last group of TEXT that has matched shows which logger wrote the line.
    if kind == "level":
        return _capnslog(facts, number, line, head, wrapping)
    if kind in ("whole", "header"):
        if RAFT_MATTERS.match(line, head.end()) is None:
            return NOT_RAFT
        return _raft(facts, number, _rest(line, head), head["whole"].decode(), wrapping)
    if kind == "grpc":
        return NOT_RAFT
    return _fabric(facts, number, line, head, wrapping)


def take_bare(facts: FileFacts, number: int, line: bytes, wrapping: Wrapping) -> str | None:
    """Add the fact of a line that has no time of its own. Return the reason if the line is skipped."""
    if _GO_STOPS.match(line):
        text = line.decode("utf-8", "replace").strip()
        reason = facts.add(number, wrapping, _borrowed_stamp(facts, wrapping), "fatal", (text,))
        if not (reason or wrapping.stamp):
            facts.lines[-1].fact.is_untimed = True
        return NOTHING_NEW if reason and _repeats_a_panic(facts, text) else reason
    if failure := _ACCEPT_FAILS.match(line):
        return _accept_error(facts, number, failure, wrapping)
    if call := _CALL_IN_BOLT.match(line):
        _add_place_of_fault(facts, number, call[0].decode("utf-8", "replace").rstrip("."))
    found = BARE_MATTERS.match(line) if wrapping.stamp else None
    if found is None:
        return NOT_RAFT if wrapping.stamp else NOT_ETCDS
    text = line.decode("utf-8", "replace").strip()
    if found["server"]:
        return _server(facts, number, text, "", wrapping)
    return _raft(facts, number, text, "", wrapping)


def _accept_error(facts: FileFacts, number: int, failure: re.Match[bytes], wrapping: Wrapping) -> str | None:
    """Add a line of Go's HTTP server. Its time has no zone, so it needs a prefix with a time, or an earlier line."""
    stamp, text = (it.decode("utf-8", "replace") for it in failure.groups())
    if wrapping.stamp:
        stamp = ""
    elif facts.lines and (earlier := _LOCAL_TIME.fullmatch(facts.lines[-1].fact.stamp)):
        stamp += earlier["zone"]
    else:
        return NOT_RAFT
    return facts.add(number, wrapping, stamp, "note", (f"warning: {text}",), is_coarse=True)  # not translated


def _add_place_of_fault(facts: FileFacts, number: int, library: str) -> None:
    """If a fault comes just before this line, add the name of the database library from this line to its text."""
    last = facts.lines[-1].fact if facts.lines else None
    if last and last.args == (_FAULT,) and number <= last.line + _FIRST_CALLS:
        last.args = (f"{_FAULT} … {library}",)


def _repeats_a_panic(facts: FileFacts, text: str) -> bool:
    """Return whether Go only repeats the panic that etcd has just logged."""
    last = facts.lines[-1].fact if facts.lines else None
    return last is not None and last.form == "fatal" and text.removeprefix("panic: ") in last.text


def _borrowed_stamp(facts: FileFacts, wrapping: Wrapping) -> str:
    """Return the previous line's time stamp, because a panic has none. Return "" if the line's prefix has a time."""
    if wrapping.stamp:
        return ""
    exact = facts.exact_stamps.get(wrapping.key)
    if exact is not None:
        return exact.decode()
    last = facts.lines[-1].fact if facts.lines else None
    return last.stamp if last is not None and last.form != "fatal" else ""


def _capnslog(facts: FileFacts, number: int, line: bytes, head: re.Match[bytes], wrapping: Wrapping) -> str | None:
    facts.exact_stamps[wrapping.key] = head["fine"]
    matters = CAPNSLOG_MATTERS.match(line, head.end())
    critical = head["level"] == b"C"
    if matters is None and not critical and head["level"] not in _LEVELS:
        return NOT_RAFT
    stamp, text = head["fine"].decode(), _rest(line, head)
    package, _, message = text.partition(": ")
    if critical:
        found = form_of(message) if package == "raft" else None
        node = found[1] if found is not None else ""
        return facts.add(number, wrapping, stamp, "fatal", (message or text,), node)
    if matters is None:
        note = f"{_LEVELS[head['level']]}: {message or text}"
        return NOT_RAFT if NOISE.match(message) else facts.add(number, wrapping, stamp, "note", (note,))
    if package == "raft":
        return _raft(facts, number, message, stamp, wrapping)
    return _server(facts, number, message, stamp, wrapping)


def _raft(
    facts: FileFacts, number: int, text: str, stamp: str, wrapping: Wrapping, channel: str = "", owner: str = ""
) -> str | None:
    found = form_of(text)
    if found is None:
        return NOT_RAFT
    form, node, args = found
    is_coarse = "." not in stamp
    return facts.add(number, wrapping, stamp, form, args, node or owner, is_coarse=is_coarse, channel=channel)


def _server(facts: FileFacts, number: int, message: str, stamp: str, wrapping: Wrapping) -> str | None:
    found = server_text(message)
    if found is None:
        return NOT_RAFT
    form, args = found
    match form:
        case "setting":
            risky = (message,) if re.fullmatch(RISKY_TIMER, message) else ()
            return facts.add(number, wrapping, stamp, "settings", (*risky, *settings({args[0]: args[1]})))
        case "initial_cluster":
            facts.names.initial_cluster(args[0])
            return NAMES_ONLY
        case "own_urls":
            facts.names.advertised.setdefault(facts.number, set()).add(args[0])
            return NAMES_ONLY
        case "lives_at":
            facts.names.set_urls(args[0], tuple(args[1].split(" ")))
            facts.names.mention_cluster(facts.report.file, args[2])
            return NAMES_ONLY
        case "named":
            facts.names.mention_cluster(facts.report.file, args[1])
            return facts.add(number, wrapping, stamp, form, args[:1])
        case "local":
            facts.names.set_cluster(facts.report.file, args[1])
            return facts.add(number, wrapping, stamp, form, (), args[0])
    return facts.add(number, wrapping, stamp, form, args)


def _fabric(facts: FileFacts, number: int, line: bytes, head: re.Match[bytes], wrapping: Wrapping) -> str | None:
    level = (head["newer"] or head["older"] or b"").decode()
    matters = RAFT_MATTERS.match(line, head.end())
    if matters is None and level not in _DEADLY:
        return NOT_RAFT
    stamp, zone = head["fabric"].decode(), head["zone"].decode()
    if zone[0] in "+-":
        stamp += zone if len(zone) > 3 else f"{zone}00"
    elif zone in _ZONES_OF_0:
        stamp += "Z"
    found = _FABRICS_END.fullmatch(_rest(line, head))
    if found is None:
        return NOT_RAFT
    text, channel, node = found.groups()
    owner = f"{int(node):x}"
    if level in _DEADLY:
        return facts.add(number, wrapping, stamp, "fatal", (text,), owner, channel=channel)
    return _raft(facts, number, text, stamp, wrapping, channel, owner)


def _rest(line: bytes, head: re.Match[bytes]) -> str:
    return line[head.end() :].decode("utf-8", "replace").rstrip("\r\n")
