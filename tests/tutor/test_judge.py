"""A judge decides at the event that matters, and at no other time."""

from __future__ import annotations

import pytest

from raftlab.core.errors import CommandError
from raftlab.core.events import SourceNoted
from raftlab.core.model import Cluster
from raftlab.tutor import Judge, Verdict
from tests.core.full_cluster import full
from tests.tutor.small import small


def judge_of(number: int) -> Judge:
    """The judge of a step of the small lesson."""
    lesson, words = small()
    step = lesson.steps[number]
    return Judge(step, words.steps[step.id])


def test_a_step_that_waits_for_a_leader_is_decided_by_the_event_that_makes_one() -> None:
    judge, event = judge_of(1), SourceNoted(5, None, None, None, "x")
    judge.see("three", event, full())
    assert (judge.open, judge.verdict, judge.due_us()) == (False, None, None), "it has not begun"

    judge.begin({"three": Cluster.empty()}, 3)
    judge.see("three", event, Cluster.empty())
    assert (judge.open, judge.verdict, judge.already_met, judge.due_us()) == (True, None, False, 2_000_003)
    judge.see("three", event, full())

    assert (judge.open, judge.verdict, judge.done, judge.tries) == (False, Verdict(True, ""), True, 0)
    judge.see("three", event, Cluster.empty())
    assert judge.done, "a verdict stays"
    judge.begin({"three": full()}, 9)
    assert (judge.verdict, judge.already_met) == (None, True)


def test_time_alone_can_decide() -> None:
    judge = judge_of(1)
    judge.begin({"three": Cluster.empty()}, 0)

    judge.pass_time(1_999_999)
    assert judge.verdict is None
    judge.pass_time(2_000_000)

    assert judge.verdict == Verdict(False, "", "late")
    assert (judge.tries, judge.done) == (1, True), "who only watches can go on"


def test_a_text_to_read_asks_nothing() -> None:
    judge = judge_of(0)
    judge.begin({"three": Cluster.empty()}, 0)

    with pytest.raises(CommandError, match="this step asks no question"):
        judge.answer("2")
    assert (judge.done, judge.credit) == (True, 0)
