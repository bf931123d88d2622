"""A mistake in a lecture's file gets a message."""

import pytest

from raftlab.core.errors import ScenarioError
from raftlab.documents.lecture import read_lecture


@pytest.mark.parametrize("line", ["minutes: nan", "minutes: inf", "minutes: -1", "rule_beat: {why: x}"])
def test_a_scene_refuses_a_value_that_it_cannot_use(line: str) -> None:
    with pytest.raises(ScenarioError, match=line.partition(":")[0]):
        read_lecture(f"title: a\nscenes: [{{title: b, scenario: c, beats: [fault], {line}}}]", "f")


@pytest.mark.parametrize(
    ("scenes", "message"),
    [
        ("", "at least one scene"),
        ("{title: b, scenario: c, beats: [fault], only: long}", "at least one scene"),
        ("{title: b, scenario: c, beats: [fault], without: zz}", "zz"),
        ("{title: b, scenario: '', beats: [fault]}", "needs the key `scenario`"),
    ],
)
def test_a_lecture_that_cannot_be_shown_is_refused_before_it_begins(scenes: str, message: str) -> None:
    with pytest.raises(ScenarioError, match=message):
        read_lecture(f"title: a\nscenes: [{scenes}]", "f")
