"""A board with a bar chart. The values come from simulations, or from a source that the lesson names."""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable
from functools import cache, partial
from math import inf
from pathlib import Path
from statistics import median
from typing import Final, Self

from msgspec import Struct
from msgspec.structs import replace

from raftlab.boards.board import Board
from raftlab.core.errors import CommandError
from raftlab.core.events import ClientAnswered, ClientAsked, Event, MessageSent, ReadAnswered
from raftlab.core.scenario import Scenario
from raftlab.documents import Reader
from raftlab.documents.scenario import read_fields
from raftlab.language import tr, tr_as
from raftlab.scene.sheet import Box, Sheet
from raftlab.sim import Simulation

MEASURES: Final = {
    "latency": ("ms", tr("the typical time (median) from a request to its answer")),
    "rate": (tr("a second"), tr("how many requests get an answer in one second")),
    "messages": (
        tr_as("unit", "messages"),
        tr("how many messages the busiest node sends for 100 requests, on average"),
    ),
}
"""The unit and the description of each quantity that a plot can measure."""


def measure(what: str, scenario: Scenario) -> float:
    """Run a scenario, and return the quantity `what`, a key of MEASURES.

    The measurement starts at the first request. The result is 0 if no request succeeds.
    """
    events: list[Event] = []
    end_us = scenario.end_us or 0
    Simulation.begin(scenario, events.append).run_limited(end_us)
    asked_us: dict[tuple[str, int], int] = {}
    waits_us, sent = [], Counter[str | None]()
    for event in events:
        if isinstance(event, ClientAsked):
            asked_us.setdefault((event.client, event.sequence), event.at_us)
        elif asked_us and isinstance(event, MessageSent | ClientAnswered | ReadAnswered):
            sent[event.node] += 1
            if isinstance(event, ReadAnswered) or (isinstance(event, ClientAnswered) and event.outcome == "ok"):
                waits_us.append(event.at_us - asked_us[event.client, event.sequence])
    if not waits_us:
        return 0
    return {
        "latency": round(median(waits_us) / 1000, 1),
        "rate": round(len(waits_us) * 1e6 / max(1, end_us - min(asked_us.values()))),
        "messages": round(100 * max(sent.values()) / len(waits_us)),
    }[what]


class Bar(Struct, frozen=True):
    """One bar of the chart. `words` is the unit after the value, such as "ms"."""

    label: str
    value: Callable[[], float]
    words: str


class Plot(Board, frozen=True):
    """A bar chart. Only the first `shown` bars show their values. `source` is empty if raftlab measures the values."""

    bars: tuple[Bar, ...]
    meaning: str = ""
    source: str = ""
    shown: int = 0

    moves = ("measure",)

    @classmethod
    def read(cls, reader: Reader, folder: Path) -> Self:
        fields = reader.fields(("bars",), ("measure", "source"))
        bars = fields["bars"].pairs().items() if "bars" in fields else ()
        if ("measure" in fields) == ("source" in fields):
            reader.wrong(tr("a plot needs either the key 'measure' or the key 'source'"))
            return cls(())
        if "source" in fields:
            return cls(tuple(_given(*bar) for bar in bars), source=tr(fields["source"].text()))
        what = fields["measure"].choice(MEASURES)
        scenarios: dict[str, Reader] = {}
        for label, bar in bars:
            scenarios[label] = bar.extended("like", scenarios)
        return cls(tuple(_measured(*bar, what) for bar in scenarios.items()), MEASURES[what][1])

    def facts(self) -> dict[str, list[float]]:
        return {"values": [bar.value() for bar in self.bars[: self.shown]]}

    def sheet(self) -> Sheet:
        # The scale ignores hidden bars. Otherwise the learner could guess their values from it.
        longest = max(self.facts()["values"], default=0) or 1
        rows = [
            (
                Box(tr(it.label)),
                Box(f"{it.value():,.12g} {it.words}", "bar", 2 if self.source else 1, it.value() / longest),
            )
            for it in self.bars[: self.shown]
        ]
        rows += [(Box(tr(it.label)), Box("?", "bar")) for it in self.bars[self.shown :]]
        text = tr("Source: {source}") if self.source else tr("Simulation: {meaning}.")
        return Sheet("", text.format(source=self.source, meaning=self.meaning), tuple(rows))

    def move(self, word: str, rest: str) -> list[Self]:
        if rest not in ("", *map(str, range(1, len(self.bars) + 1))):
            raise CommandError(
                tr(
                    "raftlab can't measure {rest!r} bars: write a number from 1 to {count}",
                    rest=rest,
                    count=len(self.bars),
                )
            )
        states = [replace(self, shown=it + 1) for it in range(self.shown, int(rest or len(self.bars)))]
        return states[-1:] if self.source else states  # Only measured bars appear one by one.


def _measured(label: str, reader: Reader, what: str) -> Bar:
    scenario = read_fields(reader, label)
    if scenario.end_us is None or not scenario.workloads:
        reader.wrong(tr("in a plot with 'measure', each bar needs the keys 'workload' and 'until'"))
    return Bar(label, cache(partial(measure, what, scenario)), MEASURES[what][0])


def _given(label: str, reader: Reader) -> Bar:
    parts = reader.items()
    if len(parts) != 2 or not 0 <= (value := parts[0].number()) < inf:
        reader.wrong(
            tr("in a plot with 'source', each bar needs a number (0 or more) and a unit, such as [583, a second]")
        )
        return Bar(label, lambda: 0, "")
    return Bar(label, lambda: value, tr(parts[1].text()))
