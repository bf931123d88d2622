"""Find the time, the node and the text of each line, and choose the Raft group to show."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Iterable, Sequence
from datetime import UTC, datetime
from functools import cache, cached_property
from typing import Any, Final

import msgspec

from raftlab.importers.imported import FileReport
from raftlab.importers.pasted import read_prefix
from raftlab.importers.patterns.format_file import UNITS_US, Format
from raftlab.importers.stamps import STAMP, micros, micros_without_date
from raftlab.importers.text_log import NAMES_ONLY, NO_TIME, NOT_RAFT, Line
from raftlab.language import stored

_LONGEST: Final = 8_000
"""Patterns see only this many characters of a line. This limit keeps the search fast."""

_LONGEST_PREFIX: Final = 100
_JSON_TIMES: Final = ("@timestamp", "ts", "time", "logtime", "timestamp", "T")
_decode: Final = msgspec.json.Decoder(dict[str, Any]).decode


class LogLine(Line):
    """A line of a log. `values` has the groups of the format's `line` pattern. `writer` is the host or container.

    If `trouble` is true, the text becomes a note. The event patterns run only if `about_raft` is true.
    """

    values: dict[str, str] = {}
    writer: str = ""
    group: str = ""
    trouble: bool = False
    about_raft: bool = True


class Log:
    """The lines of all files of one cluster. Call `add` for each file, then `finish`."""

    def __init__(self, format_: Format, reports: Sequence[FileReport]) -> None:
        self.format, self.reports = format_, reports
        self.lines: list[LogLine] = []
        self.name = cache(self._name)
        self.ids: dict[str, str] = {}
        self.group = ""
        self._names: dict[str, str] = {}
        self._aliases: dict[re.Pattern[str], dict[str, dict[str, str]]] = {it: {} for it in format_.aliases}
        self._owners: dict[tuple[int, str], str] = {}

    def add(self, source: int, lines: Iterable[tuple[int, bytes]]) -> None:
        """Keep the important lines of one file, and count the skipped lines."""
        report, words, new_run = self.reports[source], self.format.words, self.format.new_run
        run, others, first = "", 0, len(self.lines)
        for number, raw in lines:
            report.lines += 1
            text = raw[:_LONGEST].decode("utf-8", "replace")
            if new_run and new_run.search(text.rstrip("\r\n")):
                if not run:  # The earlier lines form their own run.
                    for earlier in self.lines[first:]:
                        earlier.group = earlier.group or stored("the run from line {number}", number=1)
                run = stored("the run from line {number}", number=number)
            for word in words:  # This loop is faster than `any`.
                if word in text:
                    break
            else:
                others += 1
                continue
            text = raw.decode("utf-8", "replace") if len(raw) > _LONGEST else text  # JSON needs the whole line.
            line = self._split(source, text.rstrip("\r\n"))
            if isinstance(line, str):
                report.skip(line)
            else:
                line.line, line.group = number, line.group or run
                self.lines.append(line)
        report.skip(NOT_RAFT, others)

    def _split(self, source: int, text: str) -> LogLine | str:
        """Return the parsed line, or the reason why it is skipped."""
        format_ = self.format
        text = (_json_as_text(text) if format_.json and '{"' in text else text)[:_LONGEST]
        has_names = (format_.owner or format_.aliases) and self._find_names(source, text)
        trouble = False
        for pattern in format_.trouble:
            trouble = trouble or pattern.search(text) is not None
        for pattern in format_.lines:
            if found := pattern.search(text):
                values, prefix_end = groups_of(found), found.start() or found.start("text")
                break
        else:
            if not trouble:
                return NAMES_ONLY if has_names else NOT_RAFT
            values, prefix_end = {}, 0
        needs_prefix = format_.trouble or "time" not in values or "node" not in values
        writer, stamp = read_prefix(text[: prefix_end or _LONGEST_PREFIX]) if needs_prefix else ("", "")
        if writer == text:  # A line with only one word has no prefix.
            writer = ""
        if found:
            text = values.pop("text", "")
        elif stamp and not text.startswith("panic"):  # A time in Go's panic belongs to the message.
            text = text.partition(stamp)[2].lstrip("] ")
        if found and format_.patterns_have_places:
            values |= next((groups_of(it) for pattern in format_.patterns if (it := pattern.match.search(text))), {})
        stamp = values.pop("time", stamp if format_.time == "iso" else "")
        at_us = _time_us(stamp, format_.time) if stamp else 0
        if at_us is None:
            return NO_TIME
        line = LogLine(stamp, at_us, values.pop("node", ""), text, source, values=values)
        line.group, line.about_raft, line.writer, line.trouble = values.pop("group", ""), bool(found), writer, trouble
        return line

    def _find_names(self, source: int, text: str) -> bool:
        """Remember the node names and aliases in a line. Return whether the line has any."""
        found = self.format.owner.search(text) if self.format.owner else None
        if found:
            self._owners.setdefault((source, read_prefix(text[: found.start()])[0]), found["node"] or "")
        for pattern, aliases in self._aliases.items():
            for found in pattern.finditer(text) if pattern.search(text) else ():  # `search` rejects a line faster.
                if found["alias"] and found["alias"] not in aliases and found["name"]:
                    aliases[found["alias"]] = groups_of(found)
        return found is not None

    def _name(self, printed: str) -> str:
        """Return the name to show for a node. If `host` has a name, `host:port` gets the same name."""
        name = self._names.get(printed) or self._names.get(printed.rpartition(":")[0], printed)
        return self.format.names.get(name) or (self.format.node_prefix + name if name.isdecimal() else name)

    def finish(self) -> None:
        """Give each line its node and its time, and keep one Raft group."""
        for aliases in self._aliases.values():
            for alias, found in aliases.items():
                earlier = self._name(alias)
                name = earlier if earlier != alias else self._name(found["name"])
                self._names[alias] = name
                self._names.setdefault(found["name"], name)
                if "id" in found:
                    self.ids[name] = found["id"]
        self._keep_one_group()
        self._name_after_hosts()
        self._find_nodes()
        self._fill_times()

    def _keep_one_group(self) -> None:
        """Keep the Raft group with the most lines. From the other groups, keep only important lines as notes."""
        counts = Counter(line.group for line in self.lines if line.about_raft and line.group)
        chosen = max(counts, key=lambda group: (counts[group], group), default="")
        reason = stored("not from {chosen}, the group with the most lines", chosen=chosen)
        self.group = "" if self.format.new_run else chosen  # A run of a program is no Raft group.
        notable, kept = self.format.other_groups, []
        for line in self.lines:
            if not chosen or line.group in (chosen, ""):
                kept.append(line)
            elif line.trouble or (notable and notable.search(line.text)):
                line.text = stored(
                    "in another group ({group}; raftlab shows {chosen}): {text}",
                    group=line.group, chosen=chosen, text=line.text,
                )  # fmt: skip
                line.node, line.values, line.trouble, line.about_raft = "", {}, True, False
                kept.append(line)
            else:
                self.reports[line.source].skip(reason)
        self.lines = kept

    def _name_after_hosts(self) -> None:
        """If some nodes have only the name of their host, also use this kind of name instead of an address."""
        pairs = {(it.writer, self._name(it.node)) for it in self.lines if it.about_raft and it.writer and it.node}
        hosts, nodes = Counter(host for host, _ in pairs), Counter(node for _, node in pairs)
        if any(it.about_raft and it.writer and it.writer not in hosts for it in self.lines):
            for host, node in pairs:
                if hosts[host] == nodes[node] == 1 and re.fullmatch(r"[\d.]+:\d+", node):
                    self._names[node] = host
                    self.ids.setdefault(host, node)
            self.name.cache_clear()

    def _find_nodes(self) -> None:
        """If a line names no node, take the node from the other lines of the same file and host."""
        named: dict[tuple[int, str], dict[str, None]] = {}  # the nodes of each (file, host), in their order
        for source, host, node in {(it.source, it.writer, it.node): None for it in self.lines if it.about_raft}:
            nodes = named.setdefault((source, host), {})
            if node:
                nodes[self.name(node)] = None
        files = {source for source, _ in named}
        latest: dict[tuple[int, str], str] = {}
        for line in self.lines:
            writer = (line.source, line.writer)
            nodes = named.get(writer, {})
            if line.node:
                latest[writer] = self.name(line.node)
            elif not line.about_raft and (len(nodes) > 1 or (writer not in named and line.source in files)):
                continue  # This note can be from any node, or from another program.
            elif writer not in latest:
                owner = self._owners.get(writer) or line.writer or f"unnamed-{line.source + 1}"
                latest[writer] = next(iter(nodes), "") or self.name(owner)
            line.node = latest[writer]

    def _fill_times(self) -> None:
        """If a line has no time, use the time of the line above it, or else the first time in its file."""
        latest_us = {line.source: line.at_us for line in reversed(self.lines) if line.stamp}
        start_us = min(latest_us.values(), default=0)
        for place, line in enumerate(self.lines):
            if not self.has_times:
                line.at_us = line.line if len(self.reports) > 1 else place
            elif line.stamp:
                latest_us[line.source] = line.at_us
            else:
                line.at_us = latest_us.get(line.source, start_us)

    @cached_property
    def has_times(self) -> bool:
        return self.format.time != "none" and any(line.stamp for line in self.lines)


def groups_of(found: re.Match[str]) -> dict[str, str]:
    """Return the named groups that have matched."""
    groups = found.groupdict()
    return {name: text for name, text in groups.items() if text is not None} if None in groups.values() else groups


def _time_us(text: str, how: str) -> int | None:
    if how == "iso":
        return micros_without_date(text)
    if how == "none":
        return 0
    try:
        if how in UNITS_US:
            return micros(float(text) * UNITS_US[how] / 1_000_000)
        moment = datetime.strptime(text, how)
        return micros((moment if moment.tzinfo else moment.replace(tzinfo=UTC)).timestamp())
    except ValueError, OverflowError, re.error:
        return None


def _json_as_text(text: str) -> str:
    """Return a line of JSON as `TIME [LEVEL] module: message: key=value`. Any other line stays as it is."""
    start = text.index('{"')
    try:
        fields = _decode(text[start:])
    except msgspec.MsgspecError, RecursionError:
        return text

    time = _take(fields, *_JSON_TIMES)
    if not STAMP.match(str(time)) and (at_us := micros(time)):
        time = datetime.fromtimestamp(at_us / 1_000_000, UTC).isoformat()
    if "stream" in fields and "log" in fields:  # Docker wraps each line in JSON.
        return f"{text[:start]}{time} {fields['log']}".rstrip()
    level, module = str(_take(fields, "@level", "level", "L")).upper(), _take(fields, "@module", "logger")
    message = _take(fields, "@message", "msg", "message", "M")
    rest = " ".join([f'{key}="{value}"' if " " in str(value) else f"{key}={value}" for key, value in fields.items()])
    return f"{text[:start]}{time} [{level}] {module}: {message}" + (f": {rest}" if rest else "")


def _take(fields: dict[str, Any], *keys: str) -> Any:
    """Remove the first of `keys` that is in `fields`, and return its value. Return "" if there is none."""
    for key in keys:
        if key in fields:
            return fields.pop(key)
    return ""
