"""Describe the request in an entry of etcd as a short text. Here are some examples:

    put k1 = v1                 put k1 = v1 (lease 1a2b)        del a .. b        compact 7        lease grant 1a2b 60 s
    txn if mod(a) == 3 then put a = x else get a                                  cluster version 3.5.0
    member add n4 1c4e070a0d31c273 http://h:2380 (learner)
    PUT /0/members/cfef663973881f92/attributes = {"name":"n1"}                    (a request of the v2 store)

Unprintable bytes are escaped with backslashes. A long value is cut, and its length and hash are added. The text leaves
out the passwords of etcd's users, the request's id, and flags that only change the answer.

The numbers in this module are the field numbers in etcd's raft_internal.proto, etcdserver.proto and rpc.proto.
"""

# not translated: the text of an entry is a command, as in etcdctl
from __future__ import annotations

import hashlib
import json
from typing import TYPE_CHECKING, Any, Final, NamedTuple

from raftlab.importers.etcd.wal.proto import Fields, integer, message, messages, octets, signed

if TYPE_CHECKING:
    from collections.abc import Callable

VALUE_SHOWN: Final = 64
"""A value with more characters than this is cut."""

CONFIG_CHANGES: Final = (1, 2)
"""The values of raftpb.EntryType for a membership change: in the old form, and in the form that can be joint."""
_V2_METHODS: Final = frozenset({b"PUT", b"POST", b"DELETE", b"GET", b"QGET", b"SYNC"})


class Member(NamedTuple):
    """A node that an entry describes: its id, its name (or ""), and its peer URLs."""

    id: str
    name: str
    urls: tuple[str, ...] = ()


class Described(NamedTuple):
    """The kind and the text of an entry. If the entry is about a node, `member` is that node."""

    kind: str
    text: str
    member: Member | None = None


def describe(entry_type: int, data: bytes) -> Described:
    """Return the description of an entry. If we can't decode the data, the text gives its length and its hash."""
    try:
        if entry_type in CONFIG_CHANGES:
            return _change_of_members(entry_type, data)
        if not data:
            return Described("noop", "")
        return _request(data)
    except ValueError, TypeError, AttributeError, RecursionError:
        kind = "config" if entry_type in CONFIG_CHANGES else "normal"
        return Described(kind, f"not understood: {len(data)} B, sha256 {_digest(data)}")


def shown(data: bytes) -> str:
    """Return bytes as printable text. A long text is shortened."""
    start = data[: 4 * (VALUE_SHOWN + 1)]  # A character has at most 4 bytes.
    text = start.replace(b"\\", b"\\\\").decode("utf-8", "backslashreplace")
    if not text.isprintable():
        text = "".join(char if char.isprintable() else char.encode("unicode_escape").decode() for char in text)
    if len(text) <= VALUE_SHOWN:
        return text
    return f"{text[: VALUE_SHOWN - 16]}... ({len(data)} B, sha256 {_digest(data)})"


def _digest(data: bytes) -> str:
    return hashlib.sha256(data).hexdigest()[:16]


# -- requests of the key-value store ----------------------------------------------------------------------------------


def _request(data: bytes) -> Described:
    found = message(data)
    if found.get(2, [None])[-1] in _V2_METHODS:
        return _v2(found)  # This request of the v2 store has no InternalRaftRequest around it.
    if 2 in found:
        return _v2(message(octets(found, 2)))
    for number, words in _REQUESTS.items():
        if number in found:
            return Described("normal", words(message(octets(found, number))))
    if 1301 in found:
        return _member_attributes(message(octets(found, 1301)))
    rest = ", ".join(str(number) for number in found if number not in (1, 100))
    return Described("normal", f"unknown kind of request (field {rest}): {len(data)} B, sha256 {_digest(data)}")


def _v2(found: Fields) -> Described:
    method, path = shown(octets(found, 2)), octets(found, 3).decode("utf-8", "backslashreplace")
    value = octets(found, 4)
    if path == "/0/version" and method == "PUT":
        return Described("normal", f"cluster version {shown(value)}")
    parts = path.split("/")
    if len(parts) == 5 and parts[2] == "members" and parts[4] == "attributes" and method == "PUT":
        attributes = json.loads(value)
        name = str(attributes.get("name", "")) if isinstance(attributes, dict) else ""
        # A node publishes its name and its client URLs here. We don't cut this value.
        text = value.decode("utf-8", "backslashreplace")
        return Described("normal", f"PUT {path} = {text}", Member(parts[3], name))
    text = f"{method} {path}" + (f" = {shown(value)}" if value else "")
    return Described("normal", text)


def _put(found: Fields) -> str:
    text = f"put {shown(octets(found, 1))}"
    text += " (keeps its value)" if integer(found, 5) else f" = {shown(octets(found, 2))}"
    if integer(found, 3):
        text += f" (lease {integer(found, 3):x})"
    if integer(found, 6):
        text += " (keeps its lease)"
    return text


def _keys(found: Fields, first: int, end: int) -> str:
    key, range_end = octets(found, first), octets(found, end)
    if not range_end:
        return shown(key)
    if range_end == b"\0":
        return f"{shown(key)} .." if key not in (b"", b"\0") else "all keys"
    return f"{shown(key)} .. {shown(range_end)}"


_RELATIONS: Final = ("==", ">", "<", "!=")
_TARGETS: Final = (("version", 4), ("create", 5), ("mod", 6), ("value", 7), ("lease", 8))


def _comparison(found: Fields) -> str:
    target, field = _TARGETS[integer(found, 2)] if integer(found, 2) < len(_TARGETS) else ("?", 0)
    relation = _RELATIONS[integer(found, 1)] if integer(found, 1) < len(_RELATIONS) else "?"
    against = shown(octets(found, 7)) if field == 7 else str(signed(integer(found, field)))
    return f"{target}({_keys(found, 3, 64)}) {relation} {against}"


def _txn(found: Fields) -> str:
    compares = [_comparison(each) for each in messages(found, 1)]
    then = [_operation(each) for each in messages(found, 2)]
    otherwise = [_operation(each) for each in messages(found, 3)]
    text = "txn"
    if compares:
        text += f" if {' and '.join(compares)} then"
    text += f" {'; '.join(then) if then else 'nothing'}"
    if otherwise:
        text += f" else {'; '.join(otherwise)}"
    return text


def _operation(found: Fields) -> str:
    for number in (1, 2, 3, 4):  # These are the requests 3 to 6: get, put, del and txn.
        if number in found:
            return _REQUESTS[number + 2](message(octets(found, number)))
    return "nothing"


def _lease_checkpoint(found: Fields) -> str:
    left = ", ".join(f"{integer(one, 1):x} has {signed(integer(one, 2))} s left" for one in messages(found, 1))
    return f"lease checkpoint {left}"


def _alarm(found: Fields) -> str:
    action = {0: "get", 1: "activate", 2: "deactivate"}.get(integer(found, 1), "?")
    kind = {0: "none", 1: "NOSPACE", 2: "CORRUPT"}.get(integer(found, 3), "?")
    member = integer(found, 2)
    return f"alarm {action} {kind}" + (f" of {member:x}" if member else "")


def _member_attributes(found: Fields) -> Described:
    identifier, attributes = f"{integer(found, 1):x}", message(octets(found, 2))
    name = octets(attributes, 1).decode("utf-8", "backslashreplace")
    urls = " ".join(shown(url) for url in attributes.get(2, ()) if isinstance(url, bytes))
    return Described("normal", f"member {identifier} is {name}, serves clients at {urls}", Member(identifier, name))


def _downgrade(found: Fields) -> str:
    version = shown(octets(found, 2))
    return f"downgrade to {version}" if integer(found, 1) else "downgrade cancelled"


def _auth(words: str, *numbers: int) -> Callable[[Fields], str]:
    """Return a function that describes an authentication request: `words`, and then the fields `numbers`."""
    return lambda found: " ".join([words, *(shown(octets(found, number)) for number in numbers)])


_REQUESTS: Final[dict[int, Callable[[Fields], str]]] = {
    3: lambda found: f"get {_keys(found, 1, 2)}",
    4: _put,
    5: lambda found: f"del {_keys(found, 1, 2)}",
    6: _txn,
    7: lambda found: f"compact {signed(integer(found, 1))}",
    8: lambda found: f"lease grant {integer(found, 2):x} {signed(integer(found, 1))} s",
    9: lambda found: f"lease revoke {integer(found, 1):x}",
    10: _alarm,
    11: _lease_checkpoint,
    1000: _auth("auth enable"),
    1011: _auth("auth disable"),
    1012: _auth("authenticate", 1),
    1013: _auth("auth status"),
    1100: _auth("user add", 1),
    1101: _auth("user delete", 1),
    1102: _auth("user get", 1),
    1103: _auth("user change password", 1),
    1104: _auth("user grant role", 1, 2),
    1105: _auth("user revoke role", 1, 2),
    1106: _auth("user list"),
    1107: _auth("role list"),
    1200: _auth("role add", 1),
    1201: _auth("role delete", 1),
    1202: _auth("role get", 1),
    1203: _auth("role grant permission", 1),
    1204: _auth("role revoke permission", 1, 2),
    1300: lambda found: f"cluster version {shown(octets(found, 1))}",
    1302: _downgrade,
    9900: _auth("downgrade test", 1),
}
"""Maps each field number of etcd's InternalRaftRequest to the function that describes this request."""


# -- members ----------------------------------------------------------------------------------------------------------

ADD_VOTER, REMOVE, UPDATE, ADD_LEARNER = range(4)
_CHANGES: Final = {ADD_VOTER: "add", REMOVE: "remove", UPDATE: "update", ADD_LEARNER: "add"}


def changes_of(entry_type: int, data: bytes) -> tuple[list[tuple[int, str]], bool, bytes]:
    """Return three things about a membership change: its (type, id) pairs, whether it is joint, and its context."""
    found = message(data)
    if entry_type == CONFIG_CHANGES[0]:
        return [(integer(found, 2), f"{integer(found, 3):x}")], False, octets(found, 4)
    changes = [(integer(each, 1), f"{integer(each, 2):x}") for each in messages(found, 2)]
    return changes, len(changes) != 1 or bool(integer(found, 1)), octets(found, 3)


def _change_of_members(entry_type: int, data: bytes) -> Described:
    changes, _, context = changes_of(entry_type, data)
    if len(changes) == 1:
        return _one_change(*changes[0], context)
    text = "; ".join(_one_change(*change, b"").text for change in changes)
    return Described("config", text or "leave the joint configuration")


def _one_change(kind: int, identifier: str, context: bytes) -> Described:
    details: Any = json.loads(context) if context.startswith(b"{") else {}
    name = str(details.get("name", ""))
    urls = tuple(str(url) for url in details.get("peerURLs") or ())
    what = _CHANGES.get(kind, f"change {kind}")
    words = ["member", "promote" if details.get("isPromote") else what, *([name] if name else []), identifier, *urls]
    learner = " (learner)" if kind == ADD_LEARNER else ""
    return Described("config", " ".join(words) + learner, Member(identifier, name, urls))
