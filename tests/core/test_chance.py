"""Draws are the same on every computer, and every value of a range can come."""

from __future__ import annotations

from raftlab.core.chance import Chance


def test_both_ends_of_a_range_are_drawn() -> None:
    drawn = {Chance(1).between(3, 5, "timeout", "n1", number) for number in range(100)}

    assert drawn == {3, 4, 5}


def test_a_draw_depends_on_its_key_only() -> None:
    """A simulation that continues from the middle of a trace asks for draws in another order."""
    numbers = (0, 7, 8, 9, 1_000, 3)
    stream = Chance(1).stream("timeout", "n1")

    assert [stream.draw(it) for it in numbers] == [Chance(1).stream("timeout", "n1").draw(it) for it in numbers]
    assert len({stream.draw(it) for it in range(64)}) == 64


def test_draws_stay_the_same_for_ever() -> None:
    """Else a seed that somebody wrote down would show another run."""
    assert [Chance(7).between(0, 999, "link", "n1 n2", it) for it in (0, 1, 8)] == [818, 639, 698]


def test_every_digit_of_a_seed_counts() -> None:
    assert (
        len({Chance(seed).stream("link", "n1 n2").draw(0) for seed in (7, 70, 71, 7_000_001, 7_000_002, 10**80)}) == 6
    )
