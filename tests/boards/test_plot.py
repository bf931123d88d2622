"""Plots: values that can be calculated by hand, and an author's mistakes."""

from __future__ import annotations

from pathlib import Path

import pytest

from raftlab.boards.plot import Plot
from raftlab.core.errors import CommandError, LessonError
from raftlab.documents.yaml_reader import Document

BARS = """
bars:
  three:
    nodes: 3
    parameters: {election-timeout: 5s, heartbeat-interval: 2s}
    link: {latency: 7ms, jitter: 0ms}
    script: [{at: 0s, timer: {node: n1, after: 0s}}]
    workload: {every: 100ms, start: 100ms}
    until: 599ms
  five: {like: three, nodes: 5}
  no leader: {like: three, script: []}
"""


def plot(text: str) -> Plot:
    document = Document(text, "lesson.yaml", LessonError)
    found = Plot.read(document.reader(), Path())
    document.finish()
    return found


@pytest.mark.parametrize(
    ("what", "values"), [("latency", [14, 14, 0]), ("rate", [10, 10, 0]), ("messages", [300, 500, 0])]
)
def test_bars_are_measured_one_after_the_other(what: str, values: list[int]) -> None:
    states = plot(f"measure: {what}{BARS}").move("measure", "")

    assert [it.facts()["values"] for it in states] == [values[:1], values[:2], values]


def test_given_values_name_their_source_and_a_hidden_one_gives_nothing_away() -> None:
    [board] = plot("{source: a book, bars: {a: [1200, ms], b: [9000, ms]}}").move("measure", "1")

    assert board.sheet().reason == "Source: a book"
    assert [(bar.text, bar.part) for _, bar in board.sheet().rows] == [("1,200 ms", 1), ("?", 0)]
    with pytest.raises(CommandError, match="from 1 to 2"):
        board.move("measure", "3")


@pytest.mark.parametrize(
    ("text", "message"),
    [
        ("bars: {}", "either"),
        ("{source: me, bars: {a: [nan, ms]}}", "0 or more"),
        ("{measure: rate, bars: {a: {nodes: 3}}}", "'workload' and 'until'"),
    ],
)
def test_mistakes_are_named(text: str, message: str) -> None:
    with pytest.raises(LessonError, match=message):
        plot(text)
