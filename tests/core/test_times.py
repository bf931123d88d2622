"""Times as people type and read them."""

from __future__ import annotations

import pytest

from raftlab.core.times import format_span, format_us, parse_duration


@pytest.mark.parametrize(
    ("text", "expected"),
    [("40", 40), ("40us", 40), ("250ms", 250_000), ("1.5s", 1_500_000), ("2m", 120_000_000), ("1h", 3_600_000_000)],
)
def test_each_unit_has_its_length(text: str, expected: int) -> None:
    assert parse_duration(text) == expected


@pytest.mark.parametrize("text", ["", "1.5", "-1s", "5 days", "1e3", "s"])
def test_what_is_no_time_is_refused(text: str) -> None:
    with pytest.raises(ValueError, match=r"Write a time such as 12\.345s or 250ms"):
        parse_duration(text)


@pytest.mark.parametrize(
    ("time_us", "words"),
    [
        (0, "0.000 s"),
        (12_430_000, "12.430 s"),
        (999, "0.000999 s"),
        (1_000_100, "1.000100 s"),
        (60_000_000, "60.000 s"),
    ],
)
def test_a_moment_has_three_digits_or_six(time_us: int, words: str) -> None:
    assert format_us(time_us) == words


@pytest.mark.parametrize(
    ("span_us", "words"),
    [(0, "0 ms"), (999, "999 us"), (1_000, "1 ms"), (71_400, "71 ms"), (1_000_000, "1.0 s"), (90_000_000, "90.0 s")],
)
def test_a_span_has_a_fitting_unit(span_us: int, words: str) -> None:
    assert format_span(span_us) == words
