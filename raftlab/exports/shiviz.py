"""Export a range for ShiViz. Each event has two lines: host and vector clock, then its sentence.

Line 1 is the pattern that ShiViz needs. Line 2 is the delimiter between executions, usually empty. Each host's clock
must count 1, 2, 3 ..., so clocks start with the range. A lost message appears at its receiver, but doesn't bring the
sender's clock.
"""

from __future__ import annotations

import re
from array import array
from collections.abc import Iterable, Iterator
from typing import Final

import msgspec

from raftlab.core.events import MessageDropped
from raftlab.trace import Timeline
from raftlab.view.describe import describe
from raftlab.view.modified import modified_label, variants_of

PATTERN: Final = r"(?<host>\S*) (?<clock>{.*})\n(?<event>.*)"
DELIMITER: Final = r"^=== (?<trace>.*) ===$"
"""The pattern for the name of an execution. Only a run of modified Raft has such a name."""
CLUSTER: Final = "(cluster)"
"""The host for events without a node: commands, links."""


def shiviz(timeline: Timeline, asked: range) -> Iterator[str]:
    """Yield the lines of the log, with their line ends."""
    hosts = _hosts(timeline, asked)
    names = _one_word_each(hosts)
    now = [[0] * len(hosts) for _ in hosts]
    clocks = array("I")
    label = modified_label(variants_of(timeline))
    yield f"{PATTERN}\n{DELIMITER}\n=== {label} ===\n" if label else f"{PATTERN}\n\n"
    for place in asked:
        event = timeline.event(place)
        host = hosts[event.node]
        row = now[host]
        row[host] += 1
        cause = event.cause
        if cause is not None and asked.start <= cause < place and not isinstance(event, MessageDropped):
            first = (cause - asked.start) * len(hosts)
            for at, count in enumerate(clocks[first : first + len(hosts)]):
                row[at] = max(row[at], count)
        clocks.extend(row)
        clock = {name: count for name, count in zip(names, row, strict=True) if count}
        yield f"{names[host]} {msgspec.json.encode(clock).decode()}\n{' '.join(describe(event).split())}\n"


def _one_word_each(hosts: Iterable[str | None]) -> list[str]:
    """Return unique host names without spaces."""
    found: list[str] = []
    for name in hosts:
        word = re.sub(r"\s", "_", name or CLUSTER)
        while word in found:
            word += "'"
        found.append(word)
    return found


def _hosts(timeline: Timeline, asked: range) -> dict[str | None, int]:
    """Who has events in the range, in the header's order."""
    seen = {timeline.event(place).node for place in asked}
    named = [name for name in timeline.header.nodes if name in seen]
    others = sorted(name for name in seen if name is not None and name not in named)
    world: list[str | None] = [None] if None in seen else []
    return {name: number for number, name in enumerate([*world, *named, *others])}
