"""Simulate the future of a task on copies of its clusters. Find out whether the learner must act before it fails."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final, NamedTuple

from raftlab.scene.reach import has_majority
from raftlab.scene.show import Show
from raftlab.scene.story import tell
from raftlab.session.lane import Lane
from raftlab.session.lesson.played_step import fold_in_order
from raftlab.session.lesson.stills import slow_arrival_us
from raftlab.tutor.goals import WatchedGoal

if TYPE_CHECKING:
    from collections.abc import Iterable, Mapping, Sequence

    from raftlab.core.events import Event
    from raftlab.core.model import Cluster
    from raftlab.session.lesson.play import LessonPlay
    from raftlab.tutor.steps import LessonStep

_LEAST_AHEAD_US: Final = 1_500_000
_TIMEOUTS_AHEAD: Final = 3
"""To find the next beats, the copies run for this many election timeouts, but at least for `_LEAST_AHEAD_US`."""
_REQUESTS: Final = frozenset({"propose", "read", "members", "transfer"})
"""These commands can't stop a try from failing.

So in a step with no other commands, the animation doesn't pause before a failure.
"""


class Outcome(NamedTuple):
    """Says whether a try reaches its goal, or ends with a `failure` first.

    The event at `position` decides the try, at the time `at_us`. Without a verdict, both are None.
    """

    is_solved: bool = False
    at_us: int | None = None
    failure: str = ""
    position: int | None = None

    @property
    def is_decided(self) -> bool:
        """Return whether the try has reached its goal, or has failed."""
        return self.position is not None


class Outlook(NamedTuple):
    """The beats of each cluster, if the learner does nothing more.

    The animation must wait for the learner before `stop_us`, unless this is None. `is_solved` means that the goal
    will be reached. If the learner can't prevent a failure any more, nobody looks at the goal, and this is false.
    `verdict_us` is the time of the verdict, or None if there is none in sight.
    """

    shows: list[Show]
    is_solved: bool = False
    stop_us: int | None = None
    verdict_us: int | None = None


def look_ahead(play: LessonPlay, firsts: Sequence[int], last_command: str) -> Outlook:
    """Return the beats after the positions `firsts`. The judge doesn't see the future events.

    `last_command` is the word of the command that the learner has just given, or "".
    """
    step, lanes, now_us = play.step, play.session.lanes, play.session.now_us
    shows, clusters, news = [], {}, {}
    for name, lane, first in zip(step.show, lanes, firsts, strict=True):
        copy, clusters[name] = Lane.forked(lane.timeline, lane.position, lane.title), lane.state()
        timeouts_us = _TIMEOUTS_AHEAD * clusters[name].parameters.election_timeout_max_us
        copy.move_to(now_us + max(_LEAST_AHEAD_US, timeouts_us))
        shows.append(Show(tell(copy.timeline, start=first + 1, has_short_commits=play.lesson.has_short_commits)))
        news[name] = copy.timeline.events(lane.position + 1)
    if play.verdict is not None:
        return Outlook(shows)
    result = outcome(step, clusters, news, now_us)
    return _with_stop(play, shows, result, last_command)._replace(verdict_us=result.at_us)


def _with_stop(play: LessonPlay, shows: list[Show], result: Outcome, last_command: str) -> Outlook:
    """Return the beats of an open try, with the time at which the animation must wait for the learner."""
    if last_command in play.step.tested_by:
        return Outlook(shows, result.is_solved)
    if last_command and not result.is_solved and (arrival_us := slow_arrival_us(play)):
        return Outlook(shows, stop_us=arrival_us)
    if play.allowed <= _REQUESTS:
        return Outlook(shows)
    picks_candidate = "timer" in play.allowed and last_command in ("crash", "restart")
    if result.is_solved:
        return Outlook(shows, is_solved=True)
    if result.is_decided and not picks_candidate:
        return Outlook(shows, stop_us=result.at_us)
    stops_us = (result.at_us, _first_unwanted_election(play, shows, picks_candidate=picks_candidate))
    return Outlook(shows, stop_us=min((it for it in stops_us if it is not None), default=None))


def _first_unwanted_election(play: LessonPlay, shows: Sequence[Show], *, picks_candidate: bool) -> int | None:
    """Return the time of the next election, if the learner must get a turn before it. Otherwise return None.

    Without a majority, elections only raise the terms. And after a crash, a learner who can start elections
    wants to choose the candidate.
    """
    is_hopeless = not any(has_majority(it.state()) for it in play.session.lanes)
    if play.lesson.skips_lost_elections or not (is_hopeless or picks_candidate):
        return None
    return min((beat.at_us for it in shows for beat in it.beats if beat.is_about("elect.", "pre.")), default=None)


def outcome(
    step: LessonStep, clusters: dict[str, Cluster], news: Mapping[str, Iterable[Event]], now_us: int
) -> Outcome:
    """Return whether new events reach a step's goal, or make the try fail. This folds the events into `clusters`."""
    if step.goal is None:
        return Outcome()
    goal = WatchedGoal(step.goal, clusters, now_us)
    fails = [(fail.name, WatchedGoal(fail.goal, clusters, now_us)) for fail in step.fails]
    for name, event in fold_in_order(clusters, news):
        position = clusters[name].position - 1  # A cluster has the position of the next event.
        for failure, fail in fails:
            fail.see(name, event, clusters[name])
            if fail.met:
                return Outcome(at_us=event.at_us, failure=failure, position=position)
        goal.see(name, event, clusters[name])
        if goal.met:
            return Outcome(is_solved=True, at_us=event.at_us, position=position)
    return Outcome()
