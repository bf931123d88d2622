"""Turn the groups of a pattern into the fields of an event."""

from __future__ import annotations

import re
from collections.abc import Callable
from functools import cache, lru_cache
from typing import Any, Final

import msgspec

from raftlab.core.events import Event
from raftlab.core.log import Entry
from raftlab.core.messages import Message, PreVote, PreVoteReply, RequestVote, RequestVoteReply
from raftlab.core.model import Config
from raftlab.language import stored, tr

OWN: Final = {f"own_{field}": field for field in ("term", "last_index", "last_term", "commit")}
"""These groups of a pattern give the state of the node that writes the line."""

LOG_ENDS: Final = ("candidate_last_term", "candidate_last_index", "own_last_term", "own_last_index")
"""With these groups, raftlab can see that a node refused to vote because the candidate's log was behind."""

_NOT_FROM_GROUPS: Final = ("at_us", "node", "cause", "rule", "message", "machine", "ends_request")
_ENTRY: Final = ("entry_index", "entry_term", "entry_kind", "entry_text")
_CONFIG: Final = ("voters", "outgoing", "learners")
_GROUPS: Final = {"entry": _ENTRY, "entries": _ENTRY, "config": _CONFIG}
_NEEDED: Final = {"entry": _ENTRY[:2], "entries": _ENTRY[:2], "config": _CONFIG[:1]}
_PRE: Final[dict[type[Message], type[Message]]] = {RequestVote: PreVote, RequestVoteReply: PreVoteReply}
_NODES: Final = frozenset({"to", "sender", "leader", "candidate", "voter", "target", "vote", "peer"})
_NOBODY: Final = frozenset({"", "-", "-1", "none", "nobody", "null", "nil", "<nil>"})

split_names: Final = re.compile(r"""(?:\[[\da-f:]+\](?=:)|[^\s,;\[\](){}"'])+""").findall
"""Split a text such as `[n1, n2]` into its names. An IPv6 address keeps its brackets."""


class Fields:
    """The fields of an event and its message. A pattern can have any of `groups`, and must have all of `needed`."""

    def __init__(self, event: type[Event], message: type[Message] | None) -> None:
        self.event, self.message = event, message
        self.title = event.__name__
        if message:
            self.title = tr("{event} of {message}", event=event.__name__, message=message.__name__)
        fields = _fields_of(event) + (_fields_of(message) if message else ())
        self.groups = {group for it in fields for group in _GROUPS.get(it.name, (it.name,))}
        if message in _PRE:
            self.groups.add("pre")
        self.needed = {group for it in fields if it.required for group in _NEEDED.get(it.name, (it.name,))}

    def build(self, values: dict[str, str], name_of: Callable[[str], str]) -> dict[str, Any]:
        """Return the fields of the event. Raise ValueError if a value is missing or invalid."""
        if not self.needed <= values.keys():
            raise ValueError(stored("the field `{name}` is missing", name=min(self.needed - values.keys())))
        fields = _build(self.event, values, name_of)
        if self.message is not None:
            pre = "pre" in values and _value("pre", bool, values["pre"], name_of)
            message = _PRE.get(self.message, self.message) if pre else self.message
            fields["message"] = message(**_build(message, values, name_of))
        if "reason" in fields and all(group in values for group in LOG_ENDS):
            ends = [_number(values[group]) for group in LOG_ENDS]
            if ends[:2] < ends[2:]:
                fields["reason"] = "log"
        if "next_index" in fields:
            fields.setdefault("sent_index", max(0, fields["next_index"] - 1))
        return fields


def own_state(values: dict[str, str]) -> dict[str, Any]:
    """Return what a line says about the state of its node. Raise ValueError if a value is not a number."""
    return {field: _number(values[group]) for group, field in OWN.items() if group in values}


@cache
def _fields_of(struct: Any) -> tuple[msgspec.structs.FieldInfo, ...]:
    return tuple(it for it in msgspec.structs.fields(struct) if it.name not in _NOT_FROM_GROUPS)


def _build(struct: Any, values: dict[str, str], name_of: Callable[[str], str]) -> dict[str, Any]:
    found: dict[str, Any] = {}
    for field in _fields_of(struct):
        name = field.name
        if name in values:
            found[name] = (
                _number(values[name]) if field.type is int else _value(name, field.type, values[name], name_of)
            )
        elif name in ("entry", "entries") and "entry_index" in values:
            found[name] = _entry(values) if name == "entry" else (_entry(values),)
        elif name == "config" and "voters" in values:
            voters, outgoing, learners = (tuple(map(name_of, split_names(values.get(it, "")))) for it in _CONFIG)
            found[name] = Config(voters, outgoing, learners)
    return found


def _value(name: str, kind: Any, text: str, name_of: Callable[[str], str]) -> Any:
    if name in _NODES:
        if text.lower() not in _NOBODY:
            return name_of(text)
        if kind is str:
            raise ValueError(stored("the field `{name}` must name a node, not {text!r}", name=name, text=text))
        return None
    if name == "pre" and text.lower().startswith("pre"):
        return True
    if kind is str:
        return text
    try:
        return msgspec.convert(split_names(text) if name == "unknown" else text, kind, strict=False)
    except msgspec.ValidationError as error:
        raise ValueError(stored("{name} can't be {text!r}: {error}", name=name, text=text, error=error)) from None


@lru_cache(maxsize=1024)
def _number(text: str) -> int:
    if not text.removeprefix("-").isdecimal() or len(text) > 18:
        raise ValueError(stored("a term or an index must be a whole number of at most 18 digits"))
    return int(text)


def _entry(values: dict[str, str]) -> Entry:
    kind = values.get("entry_kind", "").lower()
    index, term = _number(values["entry_index"]), _number(values.get("entry_term", ""))
    return Entry(index, term, kind if kind in ("config", "noop") else "normal", values.get("entry_text", ""))
