"""A mistake in a lecture's file gets a message."""

from pathlib import Path

import pytest

from raftlab.core.errors import ScenarioError
from raftlab.documents.lecture import read_lecture
from raftlab.session.parts import lecture_parts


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
        ("{title: b, scenario: c, beats: [fault], hide: [zz]}", "zz"),
        ("{title: b, trace: c, beats: [fault], cuts: [{below: n1, from: 3, to: 2}]}", "3"),
        ("{title: b, scenario: '', beats: [fault]}", "needs the key `scenario`"),
    ],
)
def test_a_lecture_that_cannot_be_shown_is_refused_before_it_begins(scenes: str, message: str) -> None:
    with pytest.raises(ScenarioError, match=message):
        read_lecture(f"title: a\nscenes: [{scenes}]", "f")


@pytest.mark.parametrize(
    "keys",
    [
        "scenario: split-vote, beats: [elect.win], cuts: [{below: zz, from: 1, to: 1}]",
        "scenario: split-vote, beats: [{frames: [{label: a, nodes: [zz]}]}]",
        "scenario: split-vote, beats: [zz]",
        "scenario: split-vote, beats: [{check: zz.leads}]",
        "scenario: split-vote, beats: [elect.win], without: read-at-once, beats_without: [zz]",
        "scenario: zz, beats: [fault]",
        "trace: zz, beats: [fault]",
    ],
)
def test_an_unknown_name_is_reported_with_its_file_and_its_scene(keys: str, tmp_path: Path) -> None:
    path = tmp_path / "talk.yaml"
    path.write_text(f"title: a\nscenes: [{{title: Votes, {keys}}}]")
    (part,) = lecture_parts(path)

    with pytest.raises(ScenarioError, match=r'talk.yaml:2: in the scene "Votes": .*zz'):
        (part.without or part).begin()
