"""A kind of beat that `scene.kinds` doesn't define is an error."""

from __future__ import annotations

import ast
import re
from collections.abc import Iterator
from pathlib import Path

import pytest

from raftlab.explore.random_runs import SETTINGS
from raftlab.scene.kinds import KINDS, NAMES
from raftlab.scene.story import Beat, tell
from tests.scene.shows import show
from tests.test_house import SOURCES
from tests.texts import tree_of


def test_a_beat_must_have_a_known_kind() -> None:
    with pytest.raises(AssertionError, match="Add"):
        Beat("elect.vote", 0, 0)


@pytest.mark.parametrize("name", ["elect.vote", "elect", "fault."])
def test_nobody_can_ask_for_an_unknown_kind(name: str) -> None:
    with pytest.raises(KeyError, match=name):
        Beat("elect.votes", 0, 0).is_about("elect.", name)


def names_in(path: Path) -> Iterator[str]:
    """Yield the names that a file passes to `is_about`, or compares with `beat.kind`."""
    for node in ast.walk(tree_of(path)):
        match node:
            case ast.Call(ast.Attribute(attr="is_about"), values) | ast.Compare(
                ast.Attribute(ast.Name("beat"), "kind"), comparators=values
            ):
                yield from (it.value for value in values for it in ast.walk(value) if isinstance(it, ast.Constant))


def test_the_code_names_only_known_kinds() -> None:
    users = [path for path in SOURCES if re.search(r"is_about|beat\.kind", path.read_text("utf-8"))]
    named = {name for path in users for name in names_in(path)}
    named |= {it.needs for it in KINDS.values()} | {it.mistake[0] for it in SETTINGS.values()}

    assert named - NAMES == {""}


@pytest.mark.parametrize("name", ["figure-8", "split-vote", "joint-consensus", "follower-read", "snapshot-install"])
def test_each_beat_has_the_class_that_its_act_names(name: str) -> None:
    for beat in tell(show(name).timeline, most=999).beats:
        wanted = set(beat.definition.act.__annotations__["beat"].split(" | "))

        assert wanted & {it.__name__ for it in type(beat).__mro__}, beat.kind


def test_only_a_name_with_a_full_stop_stands_for_a_group() -> None:
    beat = Beat("transfer.end", 0, 0)

    assert (beat.is_about("transfer"), beat.is_about("transfer.")) == (False, True)
