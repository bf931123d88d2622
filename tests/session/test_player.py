"""Acting in the middle of a story."""

from __future__ import annotations

import pytest

from raftlab.core.commands import Crash, Heal, Pause, Propose, Restart
from raftlab.core.errors import CommandError
from raftlab.session.actions import next_value
from raftlab.session.lane import Lane
from raftlab.session.parts import scenario_part


def test_a_run_that_leaves_its_script_keeps_the_scripts_last_command():
    lane = Lane(scenario_part("figure-8").begin().lane.timeline)
    lane.position, lane.scripted = lane.timeline.postings("NodeCrashed")[0], False
    lane.fork()
    with pytest.raises(CommandError, match="crashed"):
        lane.live.give(Crash("s1"), lane.now_us)


def test_a_run_can_end_with_the_last_vote_of_a_split_election():
    player = scenario_part("vote-arrives-twice").begin()
    player.act(Pause("n3"))
    player.act(Crash("n4"))
    assert player.scene().sentence == "n4 crashes."


def test_an_election_that_is_lost_because_of_an_older_log_gets_its_step():
    player = scenario_part("figure-8").begin()
    player.go(12)
    player.act(Propose("z=3"))
    player.go(2)
    for command in (Crash("s1"), Restart("s5"), Heal()):
        player.act(command)

    assert ("s2 and s3 do not vote for s5.", "s2 and s3 have newer logs than s5.") in [
        (it.sentence, it.reason) for it in player.show.beats
    ]


def test_a_caption_says_who_has_tried_in_a_term_that_the_story_skips():
    player = scenario_part("symmetric-partition").begin()
    player.go(3)
    player.act(Crash("n5"))

    assert [it.reason for it in player.show.beats if "didn't win" in it.reason] == [
        "They are candidates in term 4. Each needs 3 of 5 votes. In term 3, n3 tried and didn't win."
    ]


def test_no_log_has_the_suggested_command():
    player = scenario_part("figure-8").begin()
    for beat in range(len(player.show.beats)):
        player.go(beat)
        cluster = player.state()
        assert next_value(cluster) not in {entry.text for node in cluster.nodes.values() for entry in node.log}
