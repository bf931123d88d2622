"""Sessions: lanes under one time; commands now, and in the past."""

from __future__ import annotations

from pathlib import Path
from unittest.mock import Mock

import pytest

from raftlab.core.commands import Crash, Propose, Restart
from raftlab.core.errors import CommandError
from raftlab.core.events import NodeCrashed
from raftlab.core.model import CRASHED, UP, Cluster
from raftlab.core.scenario import Scenario
from raftlab.session import Lane, Session, open_scenario, open_traces
from raftlab.tui.debug import DebugScreen
from raftlab.tui.playing import SPEEDS, Playing
from tests.runs import BUSY_CRASH

DATA = Path(__file__).parents[1] / "data" / "etcd" / "part_leader3-zap"


def three() -> Scenario:
    return Scenario("three", nodes=("n1", "n2", "n3"))


def test_a_live_cluster_lives_on_as_time_moves() -> None:
    session = Session([Lane.begin(three())])
    session.move_to(1_000_000)
    assert session.state().leader() is not None
    playing = Playing(Mock(), session, Mock(), 0.5)
    playing.is_on = True
    playing.advance(1_000_000)
    assert session.now_us == 1_500_000


def test_stepping_makes_a_live_cluster_go_on() -> None:
    session = Session([Lane.begin(three())])
    positions = []
    for _ in range(50):
        assert session.step()
        positions.append(session.position)
    assert positions == list(range(positions[0], positions[0] + 50))
    assert session.step(-1)
    assert session.position == positions[-2]


def test_a_command_happens_now() -> None:
    session = Session([Lane.begin(three())])
    session.move_to(1_000_000)
    session.do(Propose("x=1"))
    assert session.now_us == session.timeline.event(session.position).at_us == 1_000_000
    session.move_to(2_000_000)
    assert {node.machine.value("x") for node in session.state().nodes.values()} == {"1"}


def test_a_command_in_the_past_leaves_the_recorded_future_behind() -> None:
    scenario = open_scenario(BUSY_CRASH)
    lane = Lane.begin(scenario)
    lane.move_to(scenario.end_us or 0)
    session = Session([lane])
    session.move_to(1_500_000)
    before = session.timeline.events(0, session.position + 1)
    leader = session.state().leader()
    assert leader is not None
    session.do(Crash(leader.name))
    assert session.timeline.events(0, len(before)) == before
    assert session.state().nodes[leader.name].status is CRASHED
    session.move_to(5_000_000)
    new = session.state().leader()
    assert new is not None
    assert new.name != leader.name
    # The scenario's own script goes on in the fork: it crashes whoever leads at 2.5 s.
    assert session.timeline.postings(NodeCrashed.__name__).tolist()[0] >= len(before)


def test_a_fork_in_the_middle_of_a_step_finishes_it() -> None:
    lane = Lane.begin(open_scenario("healthy-cluster"))
    lane.move_to(3_000_000)
    whole = lane.timeline.events()
    session = Session([lane])
    middle = next(at for at in range(400, len(whole)) if session.timeline.step_start(at) < at - 1)
    session.seek(middle)
    end = middle + 1
    while not whole[end].starts_step:
        end += 1
    session.do(Crash("n3"))
    assert session.timeline.events(0, end) == whole[:end]
    assert type(session.timeline.event(end)).__name__ == "CommandGiven"


def test_a_command_that_can_not_be_changes_nothing() -> None:
    session = Session([Lane.begin(three())])
    session.move_to(1_000_000)
    length = len(session.timeline)
    with pytest.raises(CommandError, match="n9"):
        session.do(Crash("n9"))
    with pytest.raises(CommandError, match="this command needs a node that is crashed"):
        session.do(Restart("n1"))
    assert len(session.timeline) == length


def test_two_lanes_stand_under_one_time() -> None:
    session = Session([Lane.begin(three()), Lane.begin(Scenario("four", nodes=("n1", "n2", "n3", "n4")))])
    session.move_to(1_000_000)
    session.do(Crash("n1"), lane=1)
    session.move_to(1_200_000)
    assert len(session.lanes[0].state().leaders()) == 1
    assert session.lanes[1].state().nodes["n1"].status is CRASHED
    session.focus = 0
    session.step(-1)
    assert all(lane.now_us <= session.now_us for lane in session.lanes)


def test_a_foreign_trace_says_why_it_can_not_fork() -> None:
    opened = open_traces([str(DATA / f"n{number}.log") for number in (1, 2, 3)])
    session = Session([Lane(opened.timeline)])
    session.seek(100)
    with pytest.raises(CommandError, match="can't simulate this run"):
        session.do(Crash("n1"))
    assert session.position == 100


def test_a_live_timelines_keyframes_are_the_fold_of_its_events() -> None:
    lane = Lane.begin(open_scenario(BUSY_CRASH))
    lane.move_to(4_000_000)
    session = Session([lane])
    session.move_to(1_800_000)
    session.do(Crash("n3"))
    session.move_to(4_000_000)
    timeline = session.timeline
    assert len(timeline) > 1_600
    for position in range(-1, len(timeline), 97):
        folded = Cluster.empty()
        folded.fold(timeline.events(0, position + 1))
        assert timeline.state(position) == folded


def test_a_live_session_can_play_faster() -> None:
    session = Session([Lane.begin(open_scenario(BUSY_CRASH))])
    playing = Playing(Mock(), session, Mock(), 1.0)

    playing.change_speed(1)
    assert playing.speed == 2.0


def test_the_speed_changes_by_one_notch() -> None:
    session = Session([Lane.begin(three())])
    playing = Playing(Mock(), session, Mock(), 1.0)

    playing.change_speed(-1)
    assert playing.speed == 1 / 2
    playing.change_speed(1)
    assert playing.speed == 1.0


def test_a_refused_command_leaves_the_position_in_the_past() -> None:
    session = Session([Lane.begin(open_scenario(BUSY_CRASH))])
    session.move_to(1_000_000)
    session.seek(10)

    with pytest.raises(CommandError):
        session.do(Restart("n1"))

    assert session.position == 10


def recording() -> Lane:
    """The first 50 events of a run that is only looked at."""
    live = Lane.begin(three())
    live.move_to(1_000_000)
    return Lane(live.timeline.fork(49), title="short")


def test_a_recording_is_walked_event_by_event_and_ends_on_both_sides() -> None:
    lane = recording()
    assert (lane.position, lane.event(), lane.at_end) == (-1, None, False)

    steps = 0
    while lane.forward():
        steps += 1
        assert lane.event() == lane.timeline.event(lane.position)
        assert lane.now_us == lane.timeline.event(lane.position).at_us
    assert (steps, lane.position, lane.at_end) == (50, 49, True)

    while lane.back():
        steps -= 1
    assert (steps, lane.position) == (0, -1)


def test_a_session_goes_to_an_event_and_never_beyond_the_ends() -> None:
    session = Session([recording()])
    times = [event.at_us for event in session.timeline]

    for wanted, position in ((10, 10), (49, 49), (50, 49), (1_000, 49), (0, 0), (-1, -1), (-7, -1)):
        session.seek(wanted)
        assert (session.position, session.now_us) == (position, times[max(0, position)])


def test_a_session_plays_until_nothing_lies_ahead() -> None:
    session = Session([recording(), recording()])
    playing = Playing(Mock(), session, Mock(), 2.0)
    end_us = session.timeline.end_us
    playing.advance(100)
    assert session.now_us == 0, "it doesn't play"

    playing.is_on = True
    playing.advance((end_us - 1) // 2)
    assert (session.now_us // 2, playing.is_on) == ((end_us - 1) // 2, True)
    playing.advance(2)
    assert not playing.is_on


def test_a_live_session_has_no_end() -> None:
    session = Session([Lane.begin(three())])
    playing = Playing(Mock(), session, Mock(), 1.0)
    playing.is_on = True

    playing.advance(999)
    assert (session.now_us, playing.is_on) == (999, True)
    playing.advance(999)
    assert (session.now_us, playing.is_on) == (1_998, True)


def test_the_speed_has_a_lowest_and_a_highest_notch() -> None:
    playing = DebugScreen(Session([recording()])).playing
    assert playing.speed == 1 / 4

    for way, last in ((1, SPEEDS[-1]), (-1, SPEEDS[0])):
        for _ in SPEEDS:
            playing.change_speed(way)
        assert playing.speed == last


def test_the_lane_in_focus_steps_and_the_others_follow_its_time() -> None:
    session = Session([recording(), Lane.begin(open_scenario(BUSY_CRASH))])
    session.lanes[1].move_to(2_000_000)
    session.focus = 0
    session.seek(49)

    other = session.lanes[1]
    assert other.position == other.timeline.index_at(session.now_us)
    assert session.step(-1)
    assert session.now_us == session.timeline.time_of(48)
    assert other.position == other.timeline.index_at(session.now_us)


def test_a_command_in_a_lane_that_is_ahead_happens_at_its_own_time() -> None:
    session = Session([Lane.begin(three()), Lane.begin(three())])
    session.lanes[1].move_to(1_000_000)
    ahead_us = session.lanes[1].now_us

    session.do(Crash("n1"), lane=1)

    assert session.lanes[1].timeline.event(session.lanes[1].position).at_us == session.now_us == ahead_us
    assert session.lanes[0].state().nodes["n1"].status is UP


def test_a_lane_without_its_script_does_only_what_it_is_told() -> None:
    recorded = Lane.begin(open_scenario(BUSY_CRASH))
    recorded.move_to(4_000_000)
    for scripted in (True, False):
        lane = Lane(recorded.timeline)
        lane.position, lane.scripted = recorded.timeline.index_at(1_000_000), scripted
        lane.fork()
        lane.move_to(4_000_000)
        assert bool(lane.timeline.postings("NodeCrashed")) == scripted
