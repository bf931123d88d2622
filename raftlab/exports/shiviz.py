"""Export a range of events for ShiViz. Each event has a line with its host and vector clock, and a line of text.

The first line of the file is the pattern that ShiViz needs. The second line is the delimiter between executions.
ShiViz needs clocks that count from 1, so all clocks start at the beginning of the range. A lost
message appears at its receiver, but the receiver doesn't get the sender's clock.
"""

from __future__ import annotations

import re
from array import array
from collections.abc import Iterable, Iterator
from typing import Final

import msgspec

from raftlab.core.events import MessageDropped
from raftlab.core.screen_text import screen_text
from raftlab.trace import Timeline
from raftlab.view.describe import describe
from raftlab.view.modified import modified_label, variants_of

PATTERN: Final = r"(?<host>\S*) (?<clock>{.*})\n(?<event>.*)"
DELIMITER: Final = r"^=== (?<trace>.*) ===$"
"""ShiViz finds the name of an execution with this pattern. The name says if the run has a modified Raft."""
CLUSTER: Final = "(cluster)"
"""Events without a node, such as commands and changes of links, appear at this host."""


def shiviz(timeline: Timeline, asked: range) -> Iterator[str]:
    """Yield the text of the file in pieces. Each piece ends with a line break."""
    hosts = _hosts(timeline, asked)
    names = _one_word_each(hosts)
    now = [[0] * len(hosts) for _ in hosts]  # Each host has its current vector clock.
    clocks = array("I")  # The vector clocks of all events so far follow each other here, to save memory.
    label = modified_label(variants_of(timeline))
    yield f"{PATTERN}\n{DELIMITER}\n=== raftlab{label and ': '}{label} ===\n"  # not translated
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
        yield f"{names[host]} {msgspec.json.encode(clock).decode()}\n{screen_text(' '.join(describe(event).split()))}\n"


def _one_word_each(hosts: Iterable[str | None]) -> list[str]:
    """Return unique host names without spaces."""
    found: list[str] = []
    for name in hosts:
        word = screen_text(re.sub(r"\s", "_", name or CLUSTER))
        while word in found:
            word += "'"
        found.append(word)
    return found


def _hosts(timeline: Timeline, asked: range) -> dict[str | None, int]:
    """Give a number to each node that has events in the range. The key None stands for events without a node."""
    seen = {timeline.event(place).node for place in asked}
    named = [name for name in timeline.header.nodes if name in seen]
    others = sorted(name for name in seen if name is not None and name not in named)
    world: list[str | None] = [None] if None in seen else []
    return {name: number for number, name in enumerate([*world, *named, *others])}
