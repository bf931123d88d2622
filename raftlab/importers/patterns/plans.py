"""Apply the patterns of a format to each line, and plan the line's events. `events` emits them after the sorting."""

from __future__ import annotations

import re
from typing import Any, Final

import msgspec
from msgspec import Struct

from raftlab.core import events as e
from raftlab.importers.patterns.fields import own_state, split_names
from raftlab.importers.patterns.format_file import EventTemplate, LinePattern
from raftlab.importers.patterns.lines import Log, LogLine, groups_of
from raftlab.importers.regexes import patience
from raftlab.importers.text_log import NOTHING_NEW
from raftlab.language import stored

GROUP: Final = re.compile(r"\{(\w+)\}")
"""Matches the name of a group in a text of the format file, such as `{leader}`."""
_LIST_FIELDS: Final[dict[type[e.Event], str]] = {e.MessageSent: "to", e.VoteCounted: "voter"}
"""One line can name several receivers or voters in these fields. Each of them gets its own event."""
_LONGEST_ERROR: Final = 163
_decode_clock: Final = msgspec.json.Decoder(dict[str, int]).decode


class Planned(Struct, eq=False):
    """An event that a line will give."""

    line: LogLine
    template: EventTemplate
    fields: dict[str, Any]
    values: dict[str, str]  # the texts that `fields` come from, by the name of their group
    partner: Planned | None = None  # A sent message and its arrival are each other's partner.
    position: int | None = None  # the position in the trace, once the event is there


class Plan(Struct):
    """What one line shows."""

    state: dict[str, Any]  # the fields of `NodeObserved` that the line gives for its own node
    events: list[Planned]
    reason: str  # the text for the report, if the line gives no event


class _Match(Struct):
    """A pattern that matches a text, with its groups and its events."""

    pattern: LinePattern
    groups: dict[str, str]
    events: list[Planned]


def plan_lines(log: Log) -> dict[LogLine, Plan]:
    """Return the plan of each line that shows something. Count the other lines as skipped."""
    by_node: dict[str, list[LogLine]] = {}
    for line in log.lines:
        by_node.setdefault(line.node, []).append(line)
    plans: dict[LogLine, Plan] = {}
    for lines in by_node.values():
        plans |= _NodePlanner(log, lines).plan()
    return plans


class _NodePlanner:
    """Plans the lines of one node."""

    def __init__(self, log: Log, lines: list[LogLine]) -> None:
        self._log, self._lines = log, lines
        self._line_number = 0  # `patience` watches this number, to see that the search goes on.
        self._cache: dict[str, _Match] = {}  # Logs repeat their texts, so we remember the match for each text.

    def plan(self) -> dict[LogLine, Plan]:
        """Return the plan of each line that shows something. Count the other lines as skipped."""
        log, plans = self._log, {}
        with patience(lambda: self._line_number, log.reports[self._lines[0].source].file):
            texts = {line.text: line.line for line in self._lines}
            patterns = [it for it in log.format.patterns if not (it.unless and self._is_found(it.unless, texts))]
            for line in self._lines:
                self._line_number = line.line
                plan = self._plan_line(line, patterns if line.about_raft else [])
                if plan.state or plan.events or line.trouble:
                    plans[line] = plan
                else:
                    log.reports[line.source].skip(plan.reason)
        return plans

    def _is_found(self, pattern: re.Pattern[str], texts: dict[str, int]) -> bool:
        """Return whether the pattern is in one of the texts. `texts` has the number of each text's line."""
        for text, number in texts.items():
            self._line_number = number
            if pattern.search(text):
                return True
        return False

    def _plan_line(self, line: LogLine, patterns: list[LinePattern]) -> Plan:
        """Return the plan of a line. Also note in the line which other lines must come before it."""
        try:
            values, events, reason = self._match(line, patterns)
            state = own_state(values)
            for event in events:
                _note_order(event, event.fields.get("term", state.get("term")))
            if "clock" in values:
                line.clock = _decode_clock(values["clock"])
        except ValueError as error:
            text = str(error)[:_LONGEST_ERROR]
            return Plan({}, [], stored("a value that doesn't fit its field ({error})", error=text))
        return Plan(state, events, reason)

    def _match(self, line: LogLine, patterns: list[LinePattern]) -> tuple[dict[str, str], list[Planned], str]:
        """Return a line's groups, its planned events, and the reason to report if it gives no event."""
        cached = self._cache.get(line.text)
        if patterns and cached and _uses_only_text(cached.pattern, line):
            events = [Planned(line, it.template, it.fields.copy(), it.values) for it in cached.events]
            return line.values | cached.groups, events, cached.pattern.skip or NOTHING_NEW
        values, events, reason, text = line.values, [], "", line.text
        for pattern in patterns:
            if found := pattern.match.search(text):
                own = groups_of(found)
                groups = {"text": text, "node": line.node, **line.values, **own}
                for template in pattern.templates:
                    events += self._plan_events(line, template, groups)
                is_first_match = not reason
                if is_first_match and not pattern.go_on and _uses_only_text(pattern, line):
                    self._cache[text] = _Match(pattern, own, events)
                values = groups if is_first_match else values | groups
                reason = pattern.skip or NOTHING_NEW
                if not pattern.go_on:
                    break
        return values, events, reason or stored("matches no pattern")

    def _plan_events(self, line: LogLine, template: EventTemplate, groups: dict[str, str]) -> list[Planned]:
        values = groups.copy() if template.given or template.find_all else groups
        for key, text in template.given.items():
            values[key] = GROUP.sub(lambda it: groups.get(it[1], ""), text) if "{" in text else text
        for key, pattern in template.find_all.items():
            values[key] = " ".join(dict.fromkeys(it[it.lastindex or 0] for it in pattern.finditer(line.text)))
        key = _LIST_FIELDS.get(template.event, "")
        if key not in values:
            return [Planned(line, template, template.fields.build(values, self._log.name), values)]
        for_each = [values | {key: name} for name in split_names(values[key])]
        return [Planned(line, template, template.fields.build(each, self._log.name), each) for each in for_each]


def _uses_only_text(pattern: LinePattern, line: LogLine) -> bool:
    """Return whether a pattern's events use no group from the line's prefix. Then equal texts give equal events."""
    return pattern.used.isdisjoint(line.values)


def _note_order(event: Planned, term: int | None) -> None:
    """Note which lines must come before an event's line. The order is: candidate, vote, count, leader, follower."""
    line, kind, fields = event.line, event.template.event, event.fields
    if term is None or kind is e.SourceNoted or fields.get("pre"):
        return
    if kind in (e.BecameCandidate, e.BecameLeader):
        line.shows = (kind, line.node, term)
    elif kind is e.VoteGranted:
        line.shows = (kind, line.node, fields["candidate"], term)
        line.awaits += ((e.BecameCandidate, fields["candidate"], term),)
    elif kind is e.VoteCounted and fields["granted"]:
        line.awaits += ((e.VoteGranted, fields["voter"], line.node, term),)
    elif fields.get("leader"):
        line.awaits += ((e.BecameLeader, fields["leader"], term),)
