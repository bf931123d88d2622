"""A mistake in a lecture's file gets a message."""

import pytest

from raftlab.core.errors import ScenarioError
from raftlab.documents.lecture import read_lecture


@pytest.mark.parametrize("line", ["minutes: nan", "minutes: inf", "minutes: -1", "rule_beat: {why: x}"])
def test_a_scene_refuses_a_value_that_it_cannot_use(line: str) -> None:
    with pytest.raises(ScenarioError, match=line.partition(":")[0]):
        read_lecture(f"title: a\nscenes: [{{title: b, scenario: c, beats: [fault], {line}}}]", "f")
