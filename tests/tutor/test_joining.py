"""A lesson can name a node that joins later."""

from __future__ import annotations

import pytest

from raftlab.core.errors import LessonError
from raftlab.session.lesson.check import check_lesson
from raftlab.tutor.lesson_file import read_lesson
from raftlab.tutor.text_file import read_words
from tests.tutor.small import STRUCTURE, TEXT

JOIN = "members: {voters: [n1, n2, n3], learners: [n4]}"


@pytest.mark.parametrize(
    ("old", "new"),
    [("seed: 4}", f"seed: 4, script: [{{at: 1s, {JOIN}}}]}}"), ("then: [", f"then: [{{{JOIN}}}, ")],
)
def test_goals_and_commands_can_name_a_node_that_joins(old: str, new: str) -> None:
    text = STRUCTURE.replace(old, new).replace("shows: commit >= 1", 'shows: n4.value("x") == "1"')
    lesson = read_lesson(text.replace("act: stop-it", "act: stop-it\n    do: [{crash: n4}]"), "small", "lesson.yaml")

    assert lesson.clusters["three"].nodes == ("n1", "n2", "n3")
    assert check_lesson(lesson, read_words(TEXT, lesson, "text.en.md")) == []


def test_a_command_cannot_name_a_node_before_it_joins() -> None:
    with pytest.raises(LessonError, match="there is no node 'n4'"):
        read_lesson(STRUCTURE.replace("then: [", f"then: [{{crash: n4}}, {{{JOIN}}}, "), "small", "lesson.yaml")
