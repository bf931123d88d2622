"""If the rows can't show all broken links, a map shows the whole network."""

import pytest

from raftlab.scene.colours import DARK
from raftlab.scene.drawing.frames import Drawing
from raftlab.scene.drawing.network import draw_network
from raftlab.scene.shapes import Path
from tests.scene.shows import show


@pytest.mark.parametrize(
    ("name", "links"),
    [
        ("bridge-partition", ["n1 n3", "n1 n4", "n2 n4", "n2 n5", "n3 n5"]),
        ("symmetric-partition", []),
        ("one-way-partition", []),
    ],
)
def test_each_beat_after_the_fault_has_a_map_only_if_it_needs_one(name: str, links: list[str]) -> None:
    beats = show(name).beats
    fault = next(number for number, it in enumerate(beats) if it.is_about("fault"))

    for number in range(len(beats)):
        shapes = draw_network(Drawing(DARK).painting(show(name).act(number).end))

        assert sorted(it.key[-5:] for it in shapes if isinstance(it, Path)) == (links if number >= fault else [])


def test_a_crashed_node_has_no_working_link() -> None:
    story = show("constrained-election")

    shapes = draw_network(Drawing(DARK).painting(story.act(len(story.beats) - 1).end))

    assert [it.key[-5:] for it in shapes if isinstance(it, Path)] == ["n2 n5", "n3 n5", "n4 n5"]


@pytest.mark.parametrize("name", ["bridge-partition", "star-partition"])
def test_the_map_stays_in_one_place(name: str) -> None:
    pictures = (show(name).act(number).end for number in range(1, len(show(name).beats)))

    assert len({draw_network(Drawing(DARK).painting(it))[0] for it in pictures}) == 1
