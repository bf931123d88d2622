"""Acting in the middle of a story."""

from __future__ import annotations

import pytest

from raftlab.core.commands import Crash, Pause
from raftlab.core.errors import CommandError
from raftlab.session.lane import Lane
from raftlab.session.parts import scenario_part


def test_a_run_that_leaves_its_script_keeps_the_scripts_last_command():
    lane = Lane(scenario_part("figure-8").begin().lane.timeline)
    lane.position, lane.scripted = lane.timeline.postings("NodeCrashed")[0], False
    lane.fork()
    with pytest.raises(CommandError, match="crashed"):
        lane.live.do(Crash("s1"), lane.now_us)


def test_a_run_can_end_with_the_last_vote_of_a_split_election():
    player = scenario_part("vote-arrives-twice").begin()
    player.act(Pause("n3"))
    player.act(Crash("n4"))
    assert player.scene().sentence == "n4 crashes."
