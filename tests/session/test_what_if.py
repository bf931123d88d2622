"""A run again, without one of its commands, or with another."""

from __future__ import annotations

import pytest

from raftlab.core.commands import Crash
from raftlab.core.errors import CommandError
from raftlab.core.events import BecameCandidate, BecameLeader, CommandGiven, CommandLeftOut, InvariantBroken
from raftlab.session import Lane, open_scenario, open_traces
from raftlab.session.debug.what_if import RunSummary, first_difference, instead, summary_of, without
from raftlab.sim import Simulation
from raftlab.trace import Timeline
from tests.importers.recordings import COPY, logs


def recorded(name: str = "leader-crash", until_us: int = 6_000_000) -> Lane:
    live = Lane.begin(open_scenario(name))
    live.move_to(until_us)
    return Lane(live.timeline)


def crash_of(timeline: Timeline) -> int:
    return next(
        place
        for place in timeline.postings("CommandGiven")
        if isinstance(event := timeline.event(place), CommandGiven) and isinstance(event.command, Crash)
    )


def test_without_the_crash_there_is_no_second_election() -> None:
    lane = recorded()
    place = crash_of(lane.timeline)

    other = without(lane, place)

    was, would = summary_of(lane.timeline), summary_of(other.timeline)
    assert len(was.leaders) == 2
    assert len(would.leaders) == 1
    assert would.leaderless_us < was.leaderless_us
    assert would.broken == ()
    assert other.timeline.end_us >= lane.timeline.end_us - 200_000
    assert first_difference(lane.timeline, other.timeline) == place
    assert isinstance(other.timeline.event(place), CommandLeftOut)
    assert other.title.startswith("without: crash")


def test_a_run_that_goes_on_longer_does_not_differ() -> None:
    timeline = recorded().timeline

    assert first_difference(timeline, timeline.fork(100)) is None


def test_the_course_of_a_run_is_counted_event_by_event() -> None:
    timeline = recorded().timeline
    states = [timeline.state(place) for place in range(len(timeline))]
    times = [event.at_us for event in timeline]
    leaderless = [
        later - now for now, later, state in zip(times, times[1:], states, strict=False) if not state.leader()
    ]
    leaders = [(event.term, event.node) for event in timeline if isinstance(event, BecameLeader)]

    assert summary_of(timeline) == RunSummary(
        elections=sum(isinstance(event, BecameCandidate) for event in timeline),
        leaders=tuple(leaders),
        leaderless_us=sum(leaderless),
        commit=max(node.commit_index for node in states[-1].nodes.values()),
        broken=(),
    )


def test_a_broken_invariant_is_named_once() -> None:
    timeline = Timeline(recorded().timeline.header)
    timeline.append(recorded().timeline.event(0))
    for invariant in ("Vote Once", "Own Term", "Vote Once"):
        timeline.append(InvariantBroken(1, "n1", 0, None, invariant, "so it is"))

    assert summary_of(timeline).broken == ("Vote Once", "Own Term")


def test_the_original_is_left_as_it_was() -> None:
    lane = recorded()
    before = list(lane.timeline)

    without(lane, crash_of(lane.timeline))

    assert list(lane.timeline) == before


def test_such_a_run_can_be_taken_up_at_any_place() -> None:
    other = without(recorded(), crash_of(recorded().timeline)).timeline
    whole = list(other)
    for place in (len(whole) // 2, len(whole) - 300):
        start = other.step_start(place)
        again: list[object] = []
        Simulation.resume(other.state(start - 1), again.append, done=whole[start : place + 1]).run(other.end_us)

        assert again[: len(whole) - place - 1] == whole[place + 1 :]


def test_with_a_crash_that_was_not(tmp_path: object) -> None:
    lane = recorded("healthy-cluster", 3_000_000)
    place = lane.timeline.index_at(1_500_000)
    leader = lane.timeline.state(place).leader()
    assert leader is not None

    other = instead(lane, place, Crash(leader.name))

    assert len(summary_of(other.timeline).leaders) > len(summary_of(lane.timeline).leaders)
    assert first_difference(lane.timeline, other.timeline) == place + 1
    assert other.title == f"with: crash {leader.name}"
    assert other.timeline.end_us >= lane.timeline.end_us - 200_000


def test_only_commands_can_be_left_out() -> None:
    lane = recorded()

    with pytest.raises(CommandError, match="isn't a command"):
        without(lane, crash_of(lane.timeline) + 1)


def test_a_recorded_cluster_says_why_it_cant_be_otherwise() -> None:
    lane = Lane(open_traces([str(log) for log in logs(COPY)]).timeline)

    with pytest.raises(CommandError, match="can't simulate this run"):
        without(lane, 5)
