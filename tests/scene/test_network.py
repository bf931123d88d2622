"""If the rows can't show all broken links, a map shows the whole network."""

from itertools import combinations
from pathlib import Path

import pytest
from msgspec.structs import replace

from raftlab.documents.scenario import read_scenario
from raftlab.scene.acts.director import Act
from raftlab.scene.colours import DARK
from raftlab.scene.details.links import with_network, with_working_links
from raftlab.scene.drawing.bars import draw_bars
from raftlab.scene.drawing.frames import Drawing
from raftlab.scene.drawing.network import draw_network
from raftlab.scene.picture import Bar, Picture, Row
from raftlab.scene.shapes import Box, Circle, Text
from raftlab.scene.shapes import Path as Line
from raftlab.scene.show import Show
from raftlab.session import Lane
from tests.scene.shows import show

RING = "tests/data/stories/ring.yaml"


@pytest.mark.parametrize(
    ("name", "links"),
    [
        (RING, ["n1 n3", "n1 n4", "n2 n4", "n2 n5", "n3 n5"]),
        ("symmetric-partition", []),
        ("one-way-partition", []),
    ],
)
def test_each_beat_after_the_fault_has_a_map_only_if_it_needs_one(name: str, links: list[str]) -> None:
    beats = show(name).beats
    fault = next(number for number, it in enumerate(beats) if it.is_about("fault"))

    for number in range(len(beats)):
        shapes = draw_network(Drawing(DARK).painting(show(name).act(number).end))

        assert sorted(it.key[-5:] for it in shapes if isinstance(it, Line)) == (links if number >= fault else [])


@pytest.mark.parametrize(
    ("statuses", "cuts", "detail", "field"),
    [
        ("up up up up", "1=2 3=4", with_network, "on_map"),
        ("up up up up", "1=2 3=4 1>3", with_network, "on_map"),  # The map has no arrows.
        ("up up crashed", "1=2", with_network, "on_map"),
        ("up up up", "1=2 1=3 2>3", with_working_links, "working"),
    ],
)
def test_working_links_are_not_drawn_where_they_would_mislead(statuses, cuts, detail, field) -> None:
    rows = tuple(Row(f"n{number}", status=it) for number, it in enumerate(statuses.split(), 1))
    links = (f"{{from: n{a}, to: n{b}, both: {str(way == '=').lower()}, cut: true}}" for a, way, b in cuts.split())
    script = ", ".join(f"{{at: 0s, link: {it}}}" for it in links)
    lane = Lane.begin(read_scenario(f"nodes: {len(rows)}\nscript: [{script}]", "a", "a.yaml"))
    lane.move_to(1_000)
    picture = Picture(rows, position=len(lane.timeline) - 1)

    assert not getattr(detail(Act(picture, picture), show(RING).beats[0], lane.timeline).end, field)


def test_a_crashed_node_has_no_working_link() -> None:
    story = show("constrained-election")

    shapes = draw_network(Drawing(DARK).painting(story.act(len(story.beats) - 1).end))

    assert [it.key[-5:] for it in shapes if isinstance(it, Line)] == ["n2 n5", "n3 n5", "n4 n5"]


@pytest.mark.parametrize("name", [RING, "star-partition", "bridge-partition"])
def test_the_map_stays_in_one_place(name: str) -> None:
    ends = (show(name).act(number).end for number in range(1, len(show(name).beats)))
    pictures = (it for it in ends if not it.is_asked)  # A question's options take the map's room.

    assert len({draw_network(Drawing(DARK).painting(it))[0] for it in pictures}) == 1


@pytest.mark.parametrize("name", [RING, "bridge-partition"])
def test_all_nodes_are_inside_the_map(name: str) -> None:
    ground, *shapes = draw_network(Drawing(DARK).painting(show(name).act(1).end))

    lowest = max(it.y + it.radius for it in shapes if isinstance(it, Circle))

    assert isinstance(ground, Box)
    assert lowest < ground.y + ground.height


def test_the_links_of_a_ring_do_not_cross() -> None:
    shapes = draw_network(Drawing(DARK).painting(show(RING).act(1).end))
    lines = [(complex(*it.points[:2]), complex(*it.points[2:])) for it in shapes if isinstance(it, Line)]

    def separates(a: complex, b: complex, c: complex, d: complex) -> bool:
        return ((c - a) / (b - a)).imag * ((d - a) / (b - a)).imag < -1e-9

    assert not any(separates(*one, *other) for one, other in combinations(lines, 2))


def test_three_rows_show_the_broken_link_the_bridge_and_pre_vote() -> None:
    story = show("bridge-partition")
    switch = [it.sentence for it in story.beats].index("The cluster now uses PreVote.")

    for number in range(1, len(story.beats)):
        picture = story.act(number).end

        assert picture.broken or any(map(picture.is_cut, picture.rows))
        assert picture.on_map == (("n1", "n2"), ("n2", "n3"))
        assert not any(it.key.startswith("link ") for it in Drawing(DARK).painting(picture).shapes())
        assert {"PreVote on" in it.remark for it in picture.rows} == {number >= switch}


def test_a_question_keeps_the_map_and_has_its_options_below_it() -> None:
    story = show("bridge-partition")
    asked = next(number for number, it in enumerate(story.beats) if it.question)

    frame = Drawing(DARK).frame(story.scene(asked, story.result_ms(asked)))

    boxes = [it for it in frame.still + frame.moving if isinstance(it, Box)]
    (ground,) = (it for it in boxes if it.key.startswith("network "))
    assert ground.y + ground.height < min(it.y for it in boxes if it.key.startswith("option "))


def test_each_leader_across_the_bridge_gets_its_own_picture() -> None:
    story = show("bridge-partition")
    rows = (row for number in range(len(story.beats)) for row in story.act(number).end.rows)

    assert {it.term for it in rows if it.role == "leader"} == {1, 2, 3, 4, 5, 6, 7}


def test_a_step_down_shows_both_messages_away_from_the_broken_link() -> None:
    story = show("bridge-partition")
    act = story.act(next(number for number, it in enumerate(story.beats) if "next heartbeat" in it.sentence))

    assert [it.text for it in act.flights if it.stays] == ["heartbeat", "no: term 2"]
    assert [it.role for it in act.end.rows] == ["former", "follower", "leader"]


def test_a_remark_about_all_nodes_follows_the_longest_log() -> None:
    story = show("bridge-partition")
    shapes = Drawing(DARK).painting(story.act(len(story.beats) - 1).end).shapes()

    assert len({it.x for it in shapes if isinstance(it, Text) and it.text == "PreVote on"}) == 1


def _with_triangle_cut(path: Path, nodes: str, more: str = "") -> Show:
    cuts = [f"{{at: 0s, link: {{from: n{a}, to: n{b}, both: true, cut: true}}}}" for a, b in ("12", "13", "23")]
    path.write_text(f"{{{nodes}, until: 1s, script: [{', '.join(cuts)}, {more}]}}")
    return show(str(path))


def test_a_link_that_loses_all_messages_does_not_work(tmp_path: Path) -> None:
    loss = "{at: 0s, link: {from: n4, to: n5, both: true, loss: 100%}}"
    story = _with_triangle_cut(tmp_path / "a.yaml", "nodes: 5", loss)

    assert len(story.act(len(story.beats) - 1).end.on_map) == 6


@pytest.mark.parametrize(("link", "targets"), [("loss: 0%", ["n2"]), ("loss: 100%", []), ("cut: true", [])])
def test_the_message_of_a_handover_flies_only_on_a_working_link(tmp_path: Path, link: str, targets: list[str]) -> None:
    script = f"{{at: 0s, timer: {{node: n1, after: 5ms}}}}, {{at: 90ms, link: {{from: n1, to: n2, {link}}}}}"
    (tmp_path / "a.yaml").write_text(f"{{nodes: 3, until: 150ms, script: [{script}, {{at: 100ms, transfer: n2}}]}}")
    story = show(str(tmp_path / "a.yaml"))

    act = story.act([it.kind for it in story.beats].index("transfer"))

    assert [it.target for it in act.flights] == targets


def test_a_learner_that_reaches_all_voters_is_no_possible_winner(tmp_path: Path) -> None:
    story = _with_triangle_cut(tmp_path / "a.yaml", "nodes: 4, learners: [n4]")

    assert story.beats[-1].reason.startswith("No voter reaches a majority")


def test_a_link_does_not_look_repaired_when_its_nodes_change_rows() -> None:
    story = show(RING)
    start = Picture(tuple(Row(f"n{it}") for it in range(1, 6)), position=story.beats[-1].position)

    act = with_network(Act(start, replace(start, rows=start.rows[::-1])), story.beats[-1], story.timeline)

    assert act.end.on_map != act.start.on_map
    assert not act.end.repaired


def test_the_nodes_keep_their_places_on_the_map_when_the_rows_move() -> None:
    def places(*names: str) -> dict[str, tuple[float, float]]:
        picture = Picture(tuple(map(Row, names)), on_map=(("n3", "n5"), ("n4", "n5")))
        return {it.key: (it.x, it.y) for it in draw_network(Drawing(DARK).painting(picture)) if isinstance(it, Circle)}

    assert places("n1", "n3", "n4", "n5", "n2") == places("n1", "n2", "n3", "n4", "n5") != {}


def test_the_bar_of_the_reached_nodes_names_its_node() -> None:
    names = ("n1", "n2", "n3")
    picture = Picture(
        (Row("n1", "leader"), Row("n2"), Row("n3")), (Bar("n1", names, names, 1, "reaches 3 of 3 nodes"),)
    )

    shapes = draw_bars(Drawing(DARK).painting(picture))

    assert "n1: reaches 3 of 3 nodes" in [it.text for it in shapes if isinstance(it, Text)]
