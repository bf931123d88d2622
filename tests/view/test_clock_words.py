"""Words for corrected clocks."""

from __future__ import annotations

import pytest

from raftlab.trace.codec import TraceHeader
from raftlab.view.clock_words import clock_note, clock_sentences, span


@pytest.mark.parametrize(
    ("time_us", "words"),
    [
        (40_000, "40 ms"),
        (999_700, "1000 ms"),
        (3_240_000, "3.24 s"),
        (90_000_000, "1 min 30 s"),
        (3_600_000_000, "1 h"),
        (3_723_000_000, "1 h 2 min"),
        (90_000_000_000, "1 d 1 h"),
        (12, "12 µs"),
    ],
)
def test_spans(time_us: int, words: str) -> None:
    assert span(time_us) == words


def test_ahead_and_behind() -> None:
    header = TraceHeader(1, clocks={"n1": 3_600_000_000, "n2": -5_000_000})

    assert clock_sentences(header) == [
        "n1's clock is 1 h ahead of the other clocks. raftlab corrects the times of n1.",
        "n2's clock is 5 s behind the other clocks. raftlab corrects the times of n2.",
    ]
    assert clock_note(header) == "corrected clocks: n1 was 1 h ahead, n2 was 5 s behind"
    assert clock_note(TraceHeader(1)) == ""
    assert clock_note(TraceHeader(1, times_contradict=True)) == "times can be wrong"
