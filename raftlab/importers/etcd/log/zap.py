"""A line of zap's JSON: of raft's, or of the server's beside it. Recognised by its message, never by its caller."""

from __future__ import annotations

import re
from typing import TYPE_CHECKING, Any, Final

from raftlab.importers.etcd.log.server_texts import NOISE, UNIMPORTANT_FIELDS, ZAP_NOTES
from raftlab.importers.etcd.raft_lines import form_of
from raftlab.importers.text_log import NAMES_ONLY, NOT_RAFT

if TYPE_CHECKING:
    from raftlab.importers.etcd.log.envelopes import Wrapping
    from raftlab.importers.etcd.log.file_facts import Account

_LEFT: Final = "permanently removed from the cluster"

Fields = dict[str, Any]


def take(account: Account, number: int, fields: Fields, wrapping: Wrapping) -> str | None:
    """Tell the account what an object of zap's says; why not, if it says nothing."""
    text = fields.get("msg")
    if not isinstance(text, str):
        return NOT_RAFT
    say = _Saying(account, number, fields, wrapping)
    found = form_of(text)
    if fields.get("level") in ("fatal", "panic") or text == "failed to verify flags":
        return say("fatal", (_with_fields(text, fields),), found[1] if found is not None else "")
    if found is not None:
        form, node, args = found
        return say(form, args, node)
    return _server(say, text)


def _with_fields(text: str, fields: Fields) -> str:
    """Return a message with its fields in brackets. The field `error` comes last, because it is free text."""
    keys = ZAP_NOTES.get(text, sorted(fields, key=lambda key: key == "error"))
    details = ", ".join(f"{key}: {fields[key]}" for key in keys if key in fields and key not in UNIMPORTANT_FIELDS)
    return f"{text} ({' '.join(details.split())})" if details else text


class _Saying:
    """One object, and whom to tell."""

    __slots__ = ("account", "fields", "number", "wrapping")

    def __init__(self, account: Account, number: int, fields: Fields, wrapping: Wrapping) -> None:
        self.account, self.number, self.fields, self.wrapping = account, number, fields, wrapping

    def __call__(self, form: str, args: tuple[str, ...], node: str = "") -> str | None:
        stamp = self.fields.get("ts", "")
        stamp = stamp if isinstance(stamp, str) else repr(stamp)
        return self.account.add(self.number, self.wrapping, stamp, form, args, node or self.owner())

    def owner(self) -> str:
        """The id of the member that speaks, if the object names it. (0: it doesn't know yet.)"""
        node = self.text("local-member-id")
        return "" if node == "0" else node

    def text(self, key: str) -> str:
        """A field as text; "" if it isn't there."""
        return str(self.fields.get(key, ""))


def _server(say: _Saying, text: str) -> str | None:
    """What the server says beside raft."""
    names = say.account.names
    match text:
        case "starting an etcd server":
            names.initial_cluster(say.text("initial-cluster"))
            flags = {key: say.text(key).strip("[']") for key in ("data-dir", "initial-advertise-peer-urls")}
            return say("process_started", (say.text("name"), _with_fields(text, flags)))
        case "starting local member" | "restarting local member":
            names.belongs(say.account.report.file, say.text("cluster-id"))
            return say("local", ())
        case "published local member to cluster through raft":
            found = re.match(r"\{Name:(.*?) ClientURLs:", say.text("local-member-attributes"))
            return say("named", (found[1] if found is not None else "",))
        case "applyEntryNormal":
            found = re.search(r'/0/members/([0-9a-f]+)/attributes.*?"name\\*": *\\*"([^"\\]+)', say.text("V2request"))
            if found is None:
                return NOT_RAFT
            names.say(found[1], found[2])
            return NAMES_ONLY
        case "added member" | "recovered/added member from store":
            for prefix in ("added-peer", "recovered-remote-peer"):
                urls = say.fields.get(f"{prefix}-peer-urls", say.fields.get(f"{prefix}-urls"))
                if isinstance(urls, list):
                    names.lives_at(say.text(f"{prefix}-id"), tuple(str(url) for url in urls))
            return NAMES_ONLY
        case "removed member":
            return say("removed", (say.text("removed-remote-peer-id"),))
        case "closed etcd server":
            name = say.text("name")
            return say("process_ended", (name,) if name else ())
        case "saved snapshot" | "Applying entry":
            form, key = ("snapshot_taken", "snapshot-index") if text == "saved snapshot" else ("entry_applied", "index")
            index = say.fields.get(key)
            return say(form, (str(index),)) if type(index) is int else NOT_RAFT
        case "server error" if _LEFT in say.text("error"):
            return say("removed_itself", ())
        case _ if text in ZAP_NOTES:
            return say("note", (_with_fields(text, say.fields),))
        case _ if say.text("level") in ("warn", "error") and not NOISE.match(text):
            level = "error" if say.text("level") == "error" else "warning"
            return say("note", (f"{level}: {_with_fields(text, say.fields)}",))
    return NOT_RAFT
