"""Sentences about nodes whose lists of voters differ."""

from __future__ import annotations

import pytest

from raftlab.core.events import CatchUpRound
from raftlab.core.model import Config
from raftlab.scene.story import tell
from raftlab.session.lesson.show import LessonShow
from raftlab.view.describe import describe
from tests.scene.shows import show as story
from tests.session.test_lesson_tables import STRUCTURE, play


@pytest.mark.parametrize(
    ("actions", "expected"),
    [
        ("{members: {voters: [n1, n2, n3, n4, n5], learners: [n6], mode: single}}", "n6 joins as a learner."),
        (
            "{partition: [[n1], [n2, n3, n4, n5]]}, {members: {voters: [n1, n2, n3, n4], mode: single}}, {wait: 50ms}, "
            "{partition: [[n1], [n2], [n3, n4, n5]]}",
            "The side with n3, n4 and n5 has 3 of 5 nodes. That is a majority.",
        ),
    ],
)
def test_the_story_follows_the_list_of_each_node(actions: str, expected: str) -> None:
    five = STRUCTURE.replace("[three, words]", "[five]")
    show = LessonShow(play("voters: [n1]", "{propose: x=1}, {wait: 30ms}, " + actions, five))

    show.watch()

    assert expected in [text for beat in show.players[0].show.beats for text in (beat.sentence, beat.reason)]


@pytest.mark.parametrize(
    ("name", "true", "false"),
    [
        ("stories/lost-change", "n1 stores a new list of voters", "n5 can't vote"),
        ("stories/late-change", "n1 stores a new list of voters", "n1 removes"),
        ("stories/undone-change", "n1 deletes entry 2 (a list of voters)", "n1 removes"),
        ("stories/crashed-node-asked", "n3 isn't running", "knows no leader"),
        ("stories/only-voter-reads", "n1 answers", "asks the others whether"),
        ("stories/catch-up-given-up", "n1 cancels", "n4 is a voter"),
        ("stories/joint-on-apply", "From now on, a commit needs", "must confirm it"),
        ("stories/crash-with-learners", "2 of 3 voters still run", "nodes still run"),
        ("stories/cut-with-learners", "1 of 3 voters on its side", "nodes on its side"),
        ("stories/cut-with-old-leader", "n3, n4 and n5 has 3 of 5 nodes", "Leader n1 has 2 of 5"),
        ("stories/third-candidate-wins", "n2 becomes the leader of term 2", "nobody wins"),
        ("stories/snapshot-after-slow-answers", "n3 hasn't confirmed", "n3 needs entries"),
        ("stories/read-during-transfer", "during a leadership transfer", "can't prove"),
        ("stories/link-to-crashed-node", "Some links work again", "reaches n3 again"),
        ("stories/middle-node-crashes", "no part of the network has a majority", "That is a majority"),
        ("engine/transfer-back", "n1 sends", "within an election timeout"),
    ],
)
def test_the_story_says_only_what_happens(name: str, true: str, false: str) -> None:
    told = " ".join(f"{beat.sentence} {beat.reason}" for beat in story(f"tests/data/{name}.yaml").beats)

    assert true in told
    assert false not in told


def test_a_new_node_that_crashes_first_gets_no_log() -> None:
    show = story("tests/data/stories/catch-up-given-up.yaml")
    row = show.act([beat.kind for beat in show.beats].index("conf.learn")).end.row("n4")

    assert row is not None
    assert not row.log


def test_candidates_can_need_different_numbers_of_votes(monkeypatch: pytest.MonkeyPatch) -> None:
    timeline = story("split-vote").timeline
    voters = {"n1": ("n1", "n2", "n3", "n4", "n5")}
    monkeypatch.setattr(
        "raftlab.scene.story.elections.records.config_of",
        lambda _, name: Config(voters=voters.get(name, voters["n1"][:4])),
    )

    beat = next(it for it in tell(timeline).beats if it.kind == "elect.two")

    assert beat.reason == "They are candidates in term 1, but they use different lists of voters."


def test_a_later_round_with_an_empty_log_names_no_entry() -> None:
    assert "entry 0" not in describe(CatchUpRound(0, "n1", None, None, "n4", 2, 0))
