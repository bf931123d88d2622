"""Read a format file, and report each mistake with its line and column. docs/patterns.md explains the keys."""

from __future__ import annotations

import re
from difflib import get_close_matches
from pathlib import Path
from typing import Final

from msgspec import Struct

from raftlab.core.errors import TraceError
from raftlab.core.events import KINDS, Event, MessageSent
from raftlab.core.messages import AnyMessage, Message
from raftlab.documents.yaml_reader import Document, Reader
from raftlab.files import read_text_file
from raftlab.importers.patterns.fields import LOG_ENDS, OWN, Fields
from raftlab.importers.regexes import user_pattern
from raftlab.language import stored, tr
from raftlab.trace.codec import EVERYTHING

UNITS_US: Final = {"seconds": 1_000_000, "milliseconds": 1_000, "100us": 100, "microseconds": 1}

_PLACES: Final = frozenset({"time", "node", "group"})
_GENERAL: Final = frozenset({*_PLACES, "text", "clock", "id", "next_leader", *OWN, *LOG_ENDS})
"""These groups are allowed in every pattern."""

_NOT_FROM_LINES: Final = {
    "CatchUpRound", "ClusterCreated", "CommandGiven", "CommandLeftOut", "InvariantBroken", "MessageDuplicated",
    "ParameterSet", "RetryDue", "RetryScheduled", "TurnSkipped",
}  # fmt: skip
"""A pattern can't give these events, because they need a state that only the simulator has."""
_EVENTS: Final = {kind.__name__: kind for kind in KINDS if kind.__name__ not in _NOT_FROM_LINES}
_MESSAGES: Final[dict[str, type[Message]]] = {kind.__name__: kind for kind in AnyMessage.__args__}
_SEARCH_KEYS: Final = ("other_groups", "new_run", "knows_if")
_KEYS: Final = ("patterns", "parts", "words", "json", "line", "time", "names", "node_prefix", "owner", "aliases")
_STEP_KEYS: Final = ("message", "with", "find_all", "unknown", "steps_down")
_STATE: Final = ("role", "term", "vote", "leader", "commit", "applied", "last_index", "last_term")


class EventTemplate(Struct, frozen=True):
    """One event that a pattern gives. `given` holds the YAML key `with`."""

    event: type[Event]
    fields: Fields
    given: dict[str, str]
    find_all: dict[str, re.Pattern[str]]
    unknown: tuple[str, ...]
    steps_down: str


class LinePattern(Struct, frozen=True):
    """One pattern, with its events or with a reason to `skip` the line. `used` has the groups that the events need."""

    match: re.Pattern[str]
    templates: tuple[EventTemplate, ...]
    skip: str
    unless: re.Pattern[str] | None
    go_on: bool = False
    used: frozenset[str] = frozenset()


class Sample(Struct, frozen=True):
    """Example lines from a format file. `gives` has the fields of the event that they must give."""

    text: str
    gives: dict[str, str]
    line: int


class Format(Struct, frozen=True):
    """A whole format file. `patterns_have_places` says if a pattern in `events` gives a time, node or Raft group."""

    file: str
    name: str
    patterns: tuple[LinePattern, ...]
    lines: tuple[re.Pattern[str], ...]
    patterns_have_places: bool
    words: tuple[str, ...]
    json: bool
    time: str
    names: dict[str, str]
    node_prefix: str
    owner: re.Pattern[str] | None
    aliases: tuple[re.Pattern[str], ...]
    knows: tuple[str, ...] | None
    samples: tuple[Sample, ...]
    trouble: tuple[re.Pattern[str], ...]
    other_groups: re.Pattern[str] | None = None
    new_run: re.Pattern[str] | None = None
    knows_if: re.Pattern[str] | None = None


def read_detect(path: Path) -> list[re.Pattern[bytes]]:
    """Return the patterns under `detect` in a built-in format file. This is faster than reading the whole file."""
    text = "".join(re.findall(r"^detect:.*(?:\n[ -].*)*", path.read_text("utf-8"), re.MULTILINE))
    found = Document(text, str(path), TraceError).reader().pairs()["detect"]
    return [re.compile(item.text().encode()) for item in _items(found)]


def read_format(path: Path | str) -> Format:
    """Read a format file. If it has mistakes, raise one TraceError that lists them."""
    file = str(path)
    try:
        text = read_text_file(path, TraceError)
    except FileNotFoundError:
        message = tr("there is no such file. Give the name of a log format, or the path of a YAML file with patterns")
        raise TraceError(message, file=file) from None
    except OSError as error:
        raise TraceError(tr("this file can't be read: {error}", error=error.strerror or error), file=file) from None
    document = Document(text, file, TraceError)
    keys = document.reader().fields(("events",), (*_KEYS, *_SEARCH_KEYS, "detect", "trouble", "knows", "samples"))
    parts = _texts(keys.get("parts"))
    lines = tuple(_regex(item, parts, "text") for item in _items(keys.get("line")))
    shared = {"text", "node"}.union(*(line.groupindex for line in lines))
    patterns = tuple(_line_pattern(item, parts, shared) for item in _items(keys.get("events")))
    if "events" in keys and not patterns:
        keys["events"].wrong(tr("this list is empty: add at least one event"))
    found = Format(
        file=file,
        name=keys["patterns"].text() if "patterns" in keys else Path(file).stem,
        patterns=patterns,
        lines=lines or (re.compile("(?P<text>.*)"),),
        patterns_have_places=any(_PLACES.intersection(pattern.match.groupindex) for pattern in patterns),
        words=keys["words"].texts() if "words" in keys else ("",),
        json="json" in keys and keys["json"].boolean(),
        time=_time(keys["time"]) if "time" in keys else "iso",
        names=_texts(keys.get("names")),
        node_prefix=keys["node_prefix"].text() if "node_prefix" in keys else "",
        owner=_regex(keys["owner"], parts, "node") if "owner" in keys else None,
        aliases=tuple(_regex(item, parts, "name", "alias") for item in _items(keys.get("aliases"))),
        knows=tuple(item.choice(EVERYTHING) for item in _items(keys["knows"])) if "knows" in keys else None,
        trouble=tuple(_regex(item, parts) for item in _items(keys.get("trouble"))),
        samples=tuple(map(_sample, _items(keys.get("samples")))),
        **{key: _regex(keys[key], parts) for key in _SEARCH_KEYS if key in keys},
    )
    document.finish()
    return found


def _items(reader: Reader | None) -> list[Reader]:
    """Return the items of a list. A single value counts as a list of one."""
    return [] if reader is None else reader.items() if reader.is_list else [reader]


def _texts(reader: Reader | None) -> dict[str, str]:
    return {} if reader is None else {key: value.text() for key, value in reader.pairs().items()}


def _time(reader: Reader) -> str:
    return reader.text() if "%" in reader.text() else reader.choice(("iso", *UNITS_US, "none"))


def _sample(reader: Reader) -> Sample:
    keys = reader.fields(("line", "gives"))
    return Sample("\n".join(item.text() for item in _items(keys.get("line"))), _texts(keys.get("gives")), reader.line)


def _regex(reader: Reader, parts: dict[str, str], *needed: str) -> re.Pattern[str]:
    """Compile a regular expression. Report a mistake if it is invalid or lacks one of the `needed` groups."""
    text = reader.text()
    for name in re.findall(r"%\{([A-Z_]+)\}", text):
        if name not in parts:
            reader.wrong(tr("there is no part {name}. Add it to 'parts'", name=name))
        text = text.replace(f"%{{{name}}}", parts.get(name, ""))
    try:
        pattern = user_pattern(text)
    except ValueError as error:
        reader.wrong(str(error))
        return re.compile("")
    for group in needed:
        if group not in pattern.groupindex:
            reader.wrong(tr("this pattern needs a group (?<{group}>...)", group=group))
    return pattern


def _line_pattern(reader: Reader, parts: dict[str, str], shared: set[str]) -> LinePattern:
    keys = reader.fields(("match",), ("event", *_STEP_KEYS, "then", "go_on", "skip", "unless_log_has"))
    match = _regex(keys["match"], parts) if "match" in keys else re.compile("")
    unless = _regex(keys["unless_log_has"], parts) if "unless_log_has" in keys else None
    if "skip" in keys:
        if "event" in keys:
            keys["skip"].wrong(tr("use 'event' or 'skip', not both"))
        return LinePattern(match, (), keys["skip"].text() or stored("skipped by the patterns"), unless)
    if "event" not in keys:
        reader.wrong(
            tr("this pattern needs the key 'event'. To ignore the log lines that match it, write `skip: REASON`")
        )
    written = [keys, *(item.fields(("event",), _STEP_KEYS) for item in _items(keys.get("then")))]
    templates = tuple(
        _event_template(each, parts, shared.union(match.groupindex)) for each in written if "event" in each
    )
    texts = " ".join(text for template in templates for text in (*template.given.values(), template.steps_down))
    used = frozenset(re.findall(r"\{(\w+)\}", texts)).union(*(template.fields.groups for template in templates))
    for group in sorted(match.groupindex.keys() - used - _GENERAL) if templates else ():
        keys["match"].wrong(_no_field(templates[0].fields, group))
    # The events use LOG_ENDS only if a line has all of them. So if the pattern lacks the first, only that one matters.
    used |= {"id", "next_leader", *(LOG_ENDS if LOG_ENDS[0] in match.groupindex else LOG_ENDS[:1])}
    return LinePattern(match, templates, "", unless, "go_on" in keys and keys["go_on"].boolean(), used)


def _event_template(keys: dict[str, Reader], parts: dict[str, str], groups: set[str]) -> EventTemplate:
    event = _EVENTS[keys["event"].choice(_EVENTS)]
    message = _MESSAGES[keys["message"].choice(_MESSAGES)] if "message" in keys else None
    if message is not None and "message" not in event.__struct_fields__:
        keys["message"].wrong(tr("{name} has no message: remove the key 'message'", name=event.__name__))
    elif message is None and event is MessageSent:
        keys["event"].wrong(
            tr("MessageSent needs the key 'message'. This key says which kind of message the node sends")
        )
    fields = Fields(event, message)
    given, find_all = (keys[key].pairs() if key in keys else {} for key in ("with", "find_all"))
    for name, value in (given | find_all).items():
        if name not in fields.groups and name != "id":
            value.wrong(_no_field(fields, name))
    for value in given.values():
        for group in sorted(set(re.findall(r"\{(\w+)\}", value.text())) - groups):
            value.wrong(tr("the pattern has no group {group!r}: add (?<{group}>...) to it", group=group))
    if missing := sorted(fields.needed.difference(groups, given, find_all)):
        problem = tr(
            "{event} needs {fields}. Add a group (?<{field}>...) to the pattern, or set the value under the key 'with'"
        )
        keys["event"].wrong(problem.format(event=event.__name__, fields=", ".join(missing), field=missing[0]))
    return EventTemplate(
        event,
        fields,
        {name: value.text() for name, value in given.items()},
        {name: _regex(value, parts) for name, value in find_all.items()},
        tuple(item.choice(_STATE) for item in _items(keys.get("unknown"))),
        keys["steps_down"].text() if "steps_down" in keys else "",
    )


def _no_field(fields: Fields, name: str) -> str:
    if close := get_close_matches(name, fields.groups, 1):
        return tr(
            "{title} has no field {name!r}. Did you mean {close!r}?", title=fields.title, name=name, close=close[0]
        )
    if known := ", ".join(sorted(fields.groups)):
        return tr(
            "{title} has no field {name!r}. It has these fields: {known}", title=fields.title, name=name, known=known
        )
    return tr("{title} has no field {name!r}. It has no fields at all", title=fields.title, name=name)
