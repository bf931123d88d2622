"""Read a JSON line of etcd's logger zap. The field `msg` says what the line means, and `caller` is ignored."""

# not translated: these are the words of etcd
from __future__ import annotations

import json
import re
from typing import TYPE_CHECKING, Any, Final

from raftlab.core.etcd_flags import ON_COMMAND_LINE
from raftlab.importers.etcd.log.requests import with_request
from raftlab.importers.etcd.log.server_texts import (
    GIVEN_UP,
    NOISE,
    RISKY_TIMER,
    SLOW_STEP,
    UNIMPORTANT_FIELDS,
    ZAP_NOTES,
    settings,
)
from raftlab.importers.etcd.raft_lines import form_of
from raftlab.importers.text_log import NAMES_ONLY, NOT_RAFT

if TYPE_CHECKING:
    from raftlab.importers.etcd.log.envelopes import Wrapping
    from raftlab.importers.etcd.log.file_facts import FileFacts

_JSON: Final = json.JSONEncoder(ensure_ascii=False, separators=(",", ":"))
_LEFT: Final = "permanently removed from the cluster"
_WITH_CLUSTER: Final = (
    "published local member to cluster through raft",
    "added member",
    "failed to find remote peer in cluster",
)
"""These lines show the cluster's ID, even if a rotated file lacks the start."""
_FLAG: Final = re.compile(r"'--?([\w-]+)(=|', '(?!-))?([^']*)")
"""Finds each flag, separator and value in a printed list, such as `['--name=n1', '--data-dir', 'd', '--debug']`."""
_USER: Final = re.compile(r'header:<ID:\d+ username:"([\w.@-]+)"')
"""Finds the user of a request. The name must be simple: a name with spaces could match another error's pattern."""
_LARGE_READ: Final = re.compile(r'key:"([^"]+)".*range_response_count:\d+ size:(\d{7,})')
"""Finds the key of a read request and the size of its answer, if the answer has at least 1 MB."""

Fields = dict[str, Any]


def take(facts: FileFacts, number: int, fields: Fields, wrapping: Wrapping) -> str | None:
    """Add the fact of a line. Return the reason if the line is skipped."""
    text = fields.get("msg")
    if not isinstance(text, str):
        return NOT_RAFT
    line = _ZapLine(facts, number, fields, wrapping)
    form, node, args = form_of(text) or ("", "", ())
    if fields.get("level") in ("fatal", "panic") or text == "failed to verify flags":
        return line.add("fatal", (_with_fields(text, fields),), node)
    # A warning that isn't about Raft can begin with the same word as a Raft message, such as "found".
    if form and (form != "unknown" or fields.get("level") not in ("warn", "error")):
        return line.add(form, args, node)
    if text in _WITH_CLUSTER and line.owner():
        facts.names.mention_cluster(facts.report.file, line.text("cluster-id"))
    return _server(line, text)


def _with_fields(text: str, fields: Fields) -> str:
    """Return a message with its fields in brackets. The field `error` comes last, because it is free text."""
    filled = (key for key, value in fields.items() if value != "")
    keys = ZAP_NOTES.get(text, sorted(filled, key=lambda key: key == "error"))
    shown = (key for key in keys if key in fields and key not in UNIMPORTANT_FIELDS)
    details = ", ".join(f"{key}: {_as_logged(fields[key])}" for key in shown)
    return f"{_as_logged(text)} ({details})" if details else _as_logged(text)


def _as_logged(value: object) -> str:
    """Return a value as the file has it, so that the reader can search for it. A text loses its outer quotes."""
    return _JSON.encode(value.strip())[1:-1] if isinstance(value, str) else _JSON.encode(value)


class _ZapLine:
    """The fields of one JSON line."""

    __slots__ = ("facts", "fields", "number", "wrapping")

    def __init__(self, facts: FileFacts, number: int, fields: Fields, wrapping: Wrapping) -> None:
        self.facts, self.number, self.fields, self.wrapping = facts, number, fields, wrapping

    def add(self, form: str, args: tuple[str, ...], node: str = "", *, token: str = "") -> str | None:
        """Add a fact with the line's time and node. Return the reason if the line is skipped."""
        stamp = self.fields.get("ts", "")
        stamp = stamp if isinstance(stamp, str) else repr(stamp)
        return self.facts.add(self.number, self.wrapping, stamp, form, args, node or self.owner(), cluster_token=token)

    def owner(self) -> str:
        """Return the id of the node that writes the line, or "". A node that doesn't know its id yet writes 0."""
        node = self.text("local-member-id")
        return "" if node == "0" else node

    def text(self, key: str) -> str:
        """Return a field as text, or "" if it is missing."""
        return str(self.fields.get(key, ""))


def _note(line: _ZapLine, text: str) -> str:
    """Return the note for a message in ZAP_NOTES. For a slow request, add its error, key or size."""
    request = line.text("request")
    if text == "apply request took too long" and re.fullmatch(GIVEN_UP, line.text("error")):
        return with_request(f"{text} (took: {line.text('took')}, error: {line.text('error')})", request)
    if found := _LARGE_READ.match(request + line.text("response")):
        return f"{text} (took: {line.text('took')}, key: {found[1]}, size: {found[2]})"
    return with_request(_with_fields(text, line.fields), request)


def _server(line: _ZapLine, text: str) -> str | None:
    """Read a line that doesn't come from the Raft library."""
    names = line.facts.names
    match text:
        case "starting an etcd server":
            names.initial_cluster(line.text("initial-cluster"))
            flags = {key: line.text(key).strip("[']") for key in ("data-dir", "initial-advertise-peer-urls")}
            names.advertised.setdefault(line.facts.number, set()).add(flags["initial-advertise-peer-urls"])
            token = line.text("initial-cluster-token")  # With discovery, this is a secret URL.
            if line.text("initial-cluster-state") == "new" and re.fullmatch(r"[\w.-]+", token):
                flags["initial-cluster-token"] = token
            timers = f"heartbeat = {line.text('heartbeat-interval')}", f"election = {line.text('election-timeout')}"
            risky = (it for it in timers if re.fullmatch(RISKY_TIMER, it))
            # Newer versions log a default for some of these flags. It would seem to differ from the command line.
            fields = {key: it for key, it in line.fields.items() if key not in ON_COMMAND_LINE}
            args = (line.text("name"), _with_fields(text, flags), *risky, *settings(fields))
            return line.add("process_started", args, token=flags.get("initial-cluster-token", ""))
        case "Running: ":
            given = {key: it if separator else "true" for key, separator, it in _FLAG.findall(line.text("args"))}
            return line.add("settings", tuple(settings({key: given.get(key, "") for key in ON_COMMAND_LINE})))
        case "starting local member" | "restarting local member":
            names.set_cluster(line.facts.report.file, line.text("cluster-id"))
            return line.add("local", ())
        case "published local member to cluster through raft":
            found = re.match(r"\{Name:(.*?) ClientURLs:", line.text("local-member-attributes"))
            return line.add("named", (found[1] if found is not None else "",))
        case "applyEntryNormal":
            found = re.search(r'/0/members/([0-9a-f]+)/attributes.*?"name\\*": *\\*"([^"\\]+)', line.text("V2request"))
            if found is None:
                return NOT_RAFT
            names.set_name(found[1], found[2])
            return NAMES_ONLY
        case "added member" | "recovered/added member from store":
            for prefix in ("added-peer", "recovered-remote-peer"):
                urls = line.fields.get(f"{prefix}-peer-urls", line.fields.get(f"{prefix}-urls"))
                if isinstance(urls, list):
                    names.set_urls(line.text(f"{prefix}-id"), tuple(str(url) for url in urls))
            return NAMES_ONLY
        case "removed member":
            return line.add("removed", (line.text("removed-remote-peer-id"),))
        case "lost TCP streaming connection with remote peer" if line.owner():
            return line.add("local", ())  # In a short file, this can be the only line with the node's id.
        case "closed etcd server":
            name = line.text("name")
            return line.add("process_ended", (name,) if name else ())
        case "saved snapshot" | "Applying entry":
            form, key = ("snapshot_taken", "snapshot-index") if text == "saved snapshot" else ("entry_applied", "index")
            index = line.fields.get(key)
            return line.add(form, (str(index),)) if type(index) is int else NOT_RAFT
        case "server error" if _LEFT in line.text("error"):
            return line.add("removed_itself", ())
        case "request stats" if found := re.search("KV/(Put|Txn|DeleteRange)", line.text("response type")):
            took = line.text("time spent")  # Keep only requests that took 1 s or more: faster ones are normal.
            size = ", response size: 0" if line.text("response size") == "0" else ""  # Each result has a header.
            request = f"{found[1].lower()}:{line.text('request content')}"
            note = with_request(f"{text} (time spent: {took}{size})", request)
            return line.add("note", (note,)) if re.search(r"\ds$", took) else NOT_RAFT
        case _ if found := re.search(SLOW_STEP, line.text("steps")):
            return line.add("note", (f"process raft request (duration: {found[1]})",))
        case _ if text in ZAP_NOTES:
            return line.add("note", (_note(line, text),))
        case _ if line.text("level") in ("warn", "error") and not NOISE.match(text):
            level = "error" if line.text("level") == "error" else "warning"
            user = _USER.match(line.text("request")) if line.text("error") == "auth: permission denied" else None
            fields = {**line.fields, "username": user[1]} if user else line.fields
            return line.add("note", (f"{level}: {_with_fields(text, fields)}",))
    return NOT_RAFT
