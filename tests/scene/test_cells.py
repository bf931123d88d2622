"""Scenes in character cells: all shipped scenarios at the sizes that the screens use."""

from __future__ import annotations

from collections.abc import Iterator
from itertools import pairwise
from typing import Any

import pytest
from msgspec.structs import replace

from raftlab.core.commands import SetLink, SetTimer
from raftlab.scene.acts.director import Flight
from raftlab.scene.cells import BOLD, Canvas, CellDrawing, drawing
from raftlab.scene.cells.canvas import CROWN, between
from raftlab.scene.cells.entries import _wrapped
from raftlab.scene.cells.painting import Painting
from raftlab.scene.cells.palette import palette
from raftlab.scene.cells.places import places
from raftlab.scene.cells.ways import place_on, way
from raftlab.scene.colours import DARK, TERMS, THEMES, Theme, contrast, mix
from raftlab.scene.movement import FLIGHT_MS, ease
from raftlab.scene.picture import JOINT, UNTOLD, Bar, Cell, Client, LogEnd, Picture, Row
from raftlab.scene.scene import Flying, Scene
from raftlab.scene.show import Show
from raftlab.scene.story.beat import Question
from raftlab.session.opening import scenario_names
from raftlab.session.room.secret_run import SecretRun
from tests.scene.shows import show

SIZES = ((95, 36), (120, 26), (80, 13))


class Strict(Canvas):
    """Refuses a text that leaves the canvas, or that covers another one."""

    def text(self, x: int, y: int, text: str, ink: str, ground: str = "", style: int = 0) -> None:
        place = x + len(text) - len(text.lstrip())
        words = text.strip()
        if any(letter.isalnum() for letter in words):
            assert 0 <= y < self.height, f"{words!r} is in line {y}"
            assert 0 <= place <= self.width - len(words), f"{words!r} begins in column {place}"
        if 0 <= y < self.height:
            covered = [cell[0] for cell in self.rows[y][max(0, x) : max(0, x + len(text))] if cell[0].isalnum()]
            assert not covered, f"{text!r} covers {''.join(covered)!r} in line {y}: {self.lines()[y]}"
        super().text(x, y, text, ink, ground, style)


def moments(story: Show) -> Iterator[Scene]:
    """The middle of each step, of the flights and of the result, and the rest."""
    for beat in range(len(story.beats)):
        start, end = story.reading_ms(beat), story.result_ms(beat)
        for at_ms in (250, start + 400, (start + end) // 2, end - 100, end):
            yield story.scene(beat, at_ms)


@pytest.mark.parametrize("name", scenario_names())
@pytest.mark.sample
def test_no_text_leaves_the_canvas_or_covers_another_one(
    name: str, full: bool, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(drawing, "Canvas", Strict)
    drawings = [CellDrawing(*size, DARK) for size in SIZES]

    for number, scene in enumerate(moments(show(name))):
        # The short version draws each beat in the smallest size, and each fifth beat in all sizes.
        for it in drawings if full or number % 25 < 5 else drawings[-1:]:
            it.draw(scene)


def test_the_cells_of_a_scene_depend_on_the_scene_only() -> None:
    scenes = list(moments(show("joint-consensus")))
    one, other = CellDrawing(95, 36, DARK), CellDrawing(95, 36, DARK)

    forwards = [one.draw(scene).rows for scene in scenes]
    backwards = [other.draw(scene).rows for scene in reversed(scenes)]

    assert forwards == backwards[::-1]


@pytest.mark.parametrize("size", SIZES)
@pytest.mark.parametrize("count", [3, 5, 9])
def test_no_message_jumps(size: tuple[int, int], count: int) -> None:
    """At 15 frames a second, a message moves at most 6 columns or 4 lines from one frame to the next."""
    rows = tuple(Row(f"n{number}", "leader" if number == 1 else "follower") for number in range(1, count + 1))
    picture = Picture(rows, columns=(1, 2, 3))
    painting = Painting(Canvas(*size, palette(DARK)), places(picture, *size), picture, palette(DARK))

    for back, (source, target) in enumerate((("n1", f"n{count}"), (f"n{count}", "n1"))):
        points = way(painting, Flight("vote", source, target, "n1", back=bool(back)))
        frames = [ease(frame * 1000 / 15 / FLIGHT_MS) for frame in range(15)]
        seen = [points[place_on(points, part)] for part in frames]

        assert seen[0] == points[0]
        assert seen[-1] == points[-1]
        assert all(abs(a[0] - b[0]) <= 6 and abs(a[1] - b[1]) <= 4 for a, b in pairwise(seen)), seen


def test_votes_land_one_by_one() -> None:
    story = show("symmetric-partition")
    beat = next(number for number, it in enumerate(story.beats) if it.kind == "elect.votes")
    start, end = story.reading_ms(beat), story.result_ms(beat)

    labels = [story.scene(beat, at_ms).after.bars[0].label for at_ms in (start + 1_000, end)]

    assert labels == ["2 of 5 votes", "3 of 5 votes"]


def still(picture: Picture, **more: Any) -> Scene:
    return Scene("n1 leads.", "", picture, picture, 1, (), (1,), 0, 0, **more)


FIVE = (Cell(1, 1, "x=1", "committed"), Cell(2, 2, "x=2", "waiting"))
STATES: dict[str, tuple[Picture, tuple[str, ...]]] = {
    "a follower": (Picture((Row("n1", term=3),)), ("n1  3",)),
    "a node of a long name": (Picture((Row("leader1", term=3),)), ("L1  3",)),
    "an unknown term": (Picture((Row("n1", term=None),)), ("n1  ?",)),
    "a leader": (Picture((Row("n1", "leader", term=3),)), (CROWN, "n1   3")),
    "a pre-candidate": (Picture((Row("n1", "candidate", is_pre_candidate=True),)), ("? n1", "▎")),
    "a crashed node": (Picture((Row("n1", status="crashed", term=3),)), ("┌────×┐", "│n1  3│")),
    "a paused node": (Picture((Row("n1", status="paused", term=3),)), ("▄▄▄▄▄║▄",)),
    "a learner": (Picture((Row("n1", is_learner=True, term=3),)), ("┌╌╌╌╌╌┐",)),
    "entries": (Picture((Row("n1", log=FIVE),), columns=(1, 2, 3)), ("term 1", "x=1", "╌term 2╌", "x=2")),
    "a snapshot": (Picture((Row("n1", snapshot=12),), columns=(11, 12, 13)), ("│││", "1–12")),
    "a membership entry": (
        Picture((Row("n1", log=(Cell(1, 1, JOINT, "waiting"),)),), columns=(1, 2, 3)), ("old+new",),
    ),
    "an entry that will be deleted": (
        Picture((Row("n1", log=(Cell(1, 1, "x=1", "lost"),)),), columns=(1, 2, 3)), ("╌×┐",),
    ),
    "only the end of a log": (Picture((Row("n1", last=LogEnd(16, 4)),)), ("last entry 16 (term 4)",)),
    "a client": (Picture((Row("n1"),), client=Client("client", "asks for x", "n1")), ("client", "asks for x", "┈┈┈")),
    "a cut network": (Picture((Row("n1"), Row("n2")), cuts=(1,)), ("━━━ ━━━", "no connection")),
    "two bars of one node": (
        Picture(
            (Row("n1", "leader"), Row("n2"), Row("n3")),
            bars=(
                Bar("n1", ("n1", "n2"), ("n1",), label="1 of 2 old voters"),
                Bar("n1", ("n1", "n3"), label="0 of 2 new voters"),
            ),
        ),
        ("1 of 2 old voters", "0 of 2 new voters"),
    ),
    "a node without a term has no corners": (Picture((Row("n1"),), without_terms=True), (" ▄▄▄▄▄\n",)),
    "a wide snapshot": (Picture((Row("n1", snapshot=3),), columns=(1, 2, 3)), ("snapshot 1–3",)),
    "old entries that don't count": (
        Picture((Row("s1"),), bars=(Bar("s1", ("s1", "s2", "s3"), ("s1", "s2"), 2, "2 of 3", 0, 4, "only term 4"),)),
        ("only term 4", "┆  s1  ┆"),
    ),
}  # fmt: skip


@pytest.mark.parametrize("state", STATES)
def test_each_state_has_its_own_cells(state: str) -> None:
    picture, expected = STATES[state]

    drawn = "\n".join(CellDrawing(120, 26, DARK).draw(still(picture)).lines())

    assert [text for text in expected if text not in drawn] == [], drawn


@pytest.mark.parametrize("size", SIZES)
@pytest.mark.parametrize("role", ["leader", "follower"])
@pytest.mark.parametrize("entries", [3, 20])
@pytest.mark.parametrize("key", ["x", "elevenchars", "a-key-of-more-than-thirty-letters-"])
def test_a_client_asks_for_a_key_of_any_length(
    size: tuple[int, int], role: str, entries: int, key: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(drawing, "Canvas", Strict)
    rows, columns = (Row("n1", role), Row("n2")), tuple(range(1, entries + 1))
    picture = Picture(rows, columns=columns, client=Client("client", f"asks for {key}", "n1"))
    request = Flying(Flight("value", "n1", "n1", key[:8]), 0.5)

    lines = CellDrawing(*size, DARK).draw(replace(still(picture), flying=(request,))).lines()

    assert any("n1" in line for line in lines)


def test_candidates_in_neighbouring_rows_share_one_count() -> None:
    rows = (Row("n1", "candidate"), Row("n2", "candidate"), Row("n3"), Row("n4"), Row("n5"))
    bars = tuple(Bar(name, ("n1", "n2", "n3", "n4", "n5"), (name,), label="1 of 5 votes") for name in ("n1", "n2"))

    drawn = "\n".join(CellDrawing(120, 26, DARK).draw(still(Picture(rows, bars=bars))).lines())

    assert drawn.count("majority") == 1
    assert drawn.count("1 of 5 votes") == 1
    assert "1 of 5 votes each" in drawn


@pytest.mark.parametrize(
    ("labels", "count"),
    [
        (["1 of 5 votes", "2 of 5 votes"], "n2: 2 of 5 votes"),
        (["reaches 1 of 5 nodes", "reaches 2 of 5 nodes"], "n2 reaches 2 of 5"),
        (["1 of 5 voted for n1", "2 of 5 voted for n2"], "n1: 1 vote   n2: 2 votes"),
        (["", "1 of 5 votes"], "1 of 5 votes"),
    ],
)
def test_bars_with_different_counts_have_one_label(labels: list[str], count: str) -> None:
    rows = (Row("n1", "candidate"), Row("n2", "candidate"), Row("n3"), Row("n4"), Row("n5"))
    voters = tuple(row.name for row in rows)
    bars = tuple(Bar(voters[at], voters, voters[: at + 1], label=label) for at, label in enumerate(labels))

    drawn = CellDrawing(120, 26, DARK).draw(still(Picture(rows, bars=bars))).lines()

    assert any(line.startswith(f"  {count}  ") for line in drawn), drawn


@pytest.mark.parametrize(("candidates", "named"), [(["n1"], []), (["n1", "n5"], ["n1", "n5"])])
def test_a_count_of_votes_names_its_node_only_if_a_rival_has_a_bar(candidates: list[str], named: list[str]) -> None:
    voters = ("n1", "n2", "n3", "n4", "n5")
    rows = tuple(Row(it, "candidate" if it in candidates else "follower") for it in voters)
    bars = tuple(Bar(it, voters, (it,), label="1 of 5 votes") for it in candidates)

    drawn = "".join(CellDrawing(120, 26, DARK).draw(still(Picture(rows, bars=bars))).lines())

    assert drawn.count("1 of 5 votes") == len(candidates)
    assert [it for it in voters if f"{it}: 1 of 5 votes" in drawn] == named


def test_a_narrow_slot_shows_no_half_frame_beside_a_name() -> None:
    voters = tuple(f"n{it}" for it in range(1, 8))
    picture = Picture(tuple(map(Row, voters)), bars=(Bar("n1", voters, ("n1", "n6"), twice="n6"),))

    drawn = CellDrawing(80, 14, DARK).draw(still(picture)).lines()

    assert any(line.startswith("  n1  n6  [ ]") for line in drawn), drawn


def test_options_without_room_are_left_to_the_screen() -> None:
    question = Question(("One.", "Two.", "Three.", "Four."), 1)
    picture = Picture((Row("n1"), Row("n2", "leader"), Row("n3")))

    drawn = CellDrawing(80, 13, DARK).draw(still(picture, question=question)).lines()

    assert not any("One." in line for line in drawn)


def test_a_question_shows_its_options_and_then_the_right_one() -> None:
    question = Question(("Yes.", "No."), 1)
    picture = Picture((Row("n1", "leader"), Row("n2"), Row("n3")))

    asked = CellDrawing(95, 36, DARK).draw(still(picture, question=question))
    told = CellDrawing(95, 36, DARK).draw(still(picture, question=question, is_revealed=True))

    line = next(y for y, text in enumerate(asked.lines()) if "B  No." in text)
    assert asked.rows[line][10][2] == DARK.ground
    assert told.rows[line][10][2] == DARK.ink
    assert told.rows[line - 2][7][:2] == ("e", mix(DARK.ground, DARK.ink, 0.42))


@pytest.mark.parametrize("theme", THEMES.values(), ids=THEMES)
def test_text_on_a_term_can_be_read(theme: Theme) -> None:
    colours = palette(theme)

    pairs = [*zip(colours.fills, colours.on_fills, strict=True), *zip(colours.ends, colours.on_ends, strict=True)]

    assert min(contrast(*pair) for pair in pairs) >= 4.4


@pytest.mark.parametrize("kind", ["256", "16", "none"])
@pytest.mark.parametrize("theme", THEMES.values(), ids=THEMES)
def test_terminals_with_few_colours_get_colours_of_their_own_tables(theme: Theme, kind: str) -> None:
    for scene in moments(show("figure-8")):
        canvas = CellDrawing(80, 13, theme, kind).draw(scene)

        used = {colour for row in canvas.rows for cell in row for colour in cell[1:3]}
        most = {"256": 256, "16": 16, "none": 0}[kind]
        assert all(colour in ("ground", "ink", "dim") or int(colour) < most for colour in used), used


def test_a_terminal_without_utf_8_gets_plain_letters() -> None:
    drawing = CellDrawing(80, 13, DARK, "16", ascii=True)

    drawn = [drawing.draw(scene).lines() for scene in moments(show("symmetric-partition"))]

    assert all(line.isascii() for lines in drawn for line in lines)
    assert any("WWW" in line for line in drawn[-1])


def test_wide_letters_take_two_cells_and_control_characters_none_of_the_terminal() -> None:
    canvas = Canvas(6, 1, palette(DARK))

    canvas.text(0, 0, "a水\x1bb", DARK.ink)

    assert canvas.lines() == ["a水␛b"]
    assert [cell[0] for cell in canvas.rows[0]] == ["a", "水", "", "␛", "b", " "]


def test_a_block_keeps_its_height_while_it_fades() -> None:
    empty, full = Canvas(3, 3, palette(DARK)), Canvas(3, 3, palette(DARK))
    full.block(0, 1, 3, "#0072B2")

    for one, other in ((empty, full), (full, empty)):
        rows = between(one, other, 0.25).rows

        assert [rows[y][0][0] for y in range(3)] == ["▄", " ", "▄"]
        assert rows[0][0][2] == DARK.ground  # the upper half of the first line
        assert rows[2][0][1] == DARK.ground  # the lower half of the last line


VOTING = Bar("n1", ("n1", "n2", "n3"), ("n1",), 2, "1 of 3 has it", 1)
ROWS = (
    Row("n1", "leader", term=2, log=FIVE),
    Row("n2", term=2, log=FIVE),
    Row("n3", status="crashed", term=1, log=FIVE[:1]),
)
STILL = """
  n2 confirms x=2.
  2 of 3 nodes are enough to commit it.


                majority       ▁▐▄█▄▌▁             node  entry 1   2      3
  ▄▄▄▄▄▄▄▄ ┌──────┐ ┃ ┌──────┐ ▎      ▎     ▄▄▄▄▄         term 1 term 2
    ✓n1    │      │ ┃ │      │ ▎n1  2 ▎ · ·  ✓n2  · · ·     x=1  ┆ x=2┆
  ▄▄▄▄▄▄▄▄ └──────┘ ┃ └──────┘ ▎      ▎     ▄▄▄▄▄         ▄▄▄▄▄▄ └╌╌╌╌┘
  1 of 3 has it                ▔▔▔▔▔▔▔        │    ▄▄▄▄▄▄ term 1 term 2
                                              ╰───  n2 2    x=1  ┆ x=2┆
                                                   ▄▄▄▄▄▄ ▄▄▄▄▄▄ └╌╌╌╌┘
                                                   ┌───×┐ term 1
                                                   │n3 1│   x=1
                                                   └────┘ ▄▄▄▄▄▄



  ━━━ ███ ───  picture 2 of 3                          1.000 s since the start
"""


def test_a_picture_looks_like_this() -> None:
    picture = Picture(ROWS, (VOTING,), (1, 2, 3), 2)
    vote = Flying(Flight("vote", "n2", "n1", "n2", 2, back=True), 0.5)
    scene = replace(
        still(picture), sentence="n2 confirms `x=2`.", reason="2 of 3 nodes are enough to commit it.", flying=(vote,),
        terms=(1, 2, 2), beat=1, at_us=1_000_000,
    )  # fmt: skip

    assert CellDrawing(80, 18, DARK).draw(scene).lines() == STILL.strip("\n").split("\n")


def looks(picture: Picture, letters: str, **more: Any) -> list[tuple[str, int]]:
    """The ink and the style of some letters, from the top and the left, each look once."""
    canvas = CellDrawing(120, 26, DARK).draw(replace(still(picture), sentence="", **more))
    return list(dict.fromkeys((cell[1], cell[3]) for row in canvas.rows for cell in row if cell[0] in letters))


@pytest.mark.parametrize("state", ["committed", "waiting"])
@pytest.mark.parametrize(("command", "words"), [("x=2", "term 7 term 7"), ("x=200", "x=200")])
def test_each_entry_shows_its_term_if_its_command_still_fits(state: str, command: str, words: str) -> None:
    log = (Cell(1, 7, "x=1", state), Cell(2, 7, command, state, starts_term=False))

    lines = CellDrawing(80, 13, DARK).draw(still(Picture((Row("n1", log=log),), columns=(1, 2, 3)))).lines()

    assert words in "\n".join(lines)


def test_the_line_of_a_majority_is_gold_when_it_is_reached() -> None:
    full = replace(VOTING, counted=("n1", "n2"))

    assert looks(Picture(ROWS, (VOTING,)), "┃") == [(DARK.ink, BOLD)]
    assert looks(Picture(ROWS, (full,)), "┃") == [(DARK.gold, BOLD)]
    assert looks(Picture(ROWS, (replace(full, is_open=True),)), "┃") == [(DARK.ink, BOLD)]
    assert looks(Picture(ROWS, (replace(full, blocked=4),)), "┃") == [(DARK.lines[3], BOLD)]


def test_an_answer_that_is_coming_has_an_outline_in_its_terms_colour() -> None:
    rows = (Row("n1", "leader"), Row("n2"), Row("n3"))

    assert looks(Picture(rows, (VOTING,)), "┌") == [(DARK.lines[1], 0), (DARK.slot, 0)]


@pytest.mark.parametrize("height", [12, 13, 14])
def test_a_crown_between_touching_rows_gets_its_own_line(height: int) -> None:
    picture = Picture(tuple(Row(name, "leader" if name == "a" else "follower") for name in "gabcdef"))

    ys = places(picture, 80, height).ys

    assert [below - above for above, below in pairwise(ys)] == [2, 1, 1, 1, 1, 1]


def test_the_crown_tells_a_leader_from_an_old_one() -> None:
    assert looks(Picture((Row("n1", "leader"),)), "▐") == [(DARK.crown, 0)]
    assert looks(Picture((Row("n1", "old"),)), "▐") == [(DARK.slot, 0)]
    assert looks(Picture((Row("n1", "candidate"),)), "▐") == []


@pytest.mark.parametrize("kind", ["true", "256"])
@pytest.mark.parametrize("theme", THEMES.values(), ids=THEMES)
def test_terms_1_to_12_have_different_colours(theme: Theme, kind: str) -> None:
    colours = palette(theme, kind)

    assert len(set(colours.fills[1:])) == len(set(colours.lines[1:])) == 12


def test_beats_that_are_over_are_darker_than_the_one_of_now() -> None:
    terms = {"terms": (2, 2, 2), "beat": 1}

    assert looks(Picture((Row("n1"),)), "█", **terms) == [(TERMS[1], 0)]
    assert looks(Picture((Row("n1"),)), "━", **terms) == [(mix(DARK.ground, DARK.lines[1], 0.6), 0)]
    assert looks(Picture((Row("n1"),)), "─", **terms) == [(DARK.faint, 0)]


def test_a_node_walks_when_it_steps_forward() -> None:
    before, after = Picture((Row("n1", term=1),)), Picture((Row("n1", "candidate", term=2),))

    def place(change: float) -> int:
        scene = replace(still(after), before=before, change=change, sentence="")
        return next(line.index("n1") for line in CellDrawing(120, 26, DARK).draw(scene).lines() if "n1" in line)

    places_seen = [place(change) for change in (0, 0.25, 0.5, 0.75, 1)]

    assert places_seen == sorted(places_seen, reverse=True)
    assert max(a - b for a, b in pairwise(places_seen)) < 12


def test_a_reason_that_is_too_long_loses_whole_sentences() -> None:
    long = "A restarted follower needs entries that are gone. So the leader sends a snapshot, and then all new entries."
    picture = Picture(ROWS, (VOTING,))

    low, high = (
        CellDrawing(80, height, DARK).draw(replace(still(picture), sentence="x" * 70, reason=long)).lines()[1:3]
        for height in (13, 26)
    )

    assert low[0].strip() == "A restarted follower needs entries that are gone."
    assert " ".join(line.strip() for line in high) == long


def test_a_crown_stays_out_of_the_leader_above() -> None:
    picture = Picture((Row("n1", "old"), Row("n2", "leader"), Row("n3")))
    first, second, _ = places(picture, 80, 13).ys

    lines = CellDrawing(80, 13, DARK).draw(still(picture)).lines()

    assert [y for y, line in enumerate(lines) if CROWN in line] == [first - 2, second - 1]
    assert "▔" in lines[first + 1]  # the upper node ends here, so a gap is left


@pytest.mark.parametrize("height", [5, 13, 15, 20])
def test_the_line_of_a_cut_crosses_no_bar(height: int) -> None:
    rows = tuple(Row(f"n{number}", "candidate" if number == 1 else "follower") for number in range(1, 6))
    picture = Picture(rows, cuts=(2, 3), bars=(Bar("n1", ("n1", "n2", "n3"), ("n1",), label="1 vote"),) * 2)
    canvas = Canvas(80, height, palette(DARK))

    Painting(canvas, places(picture, 80, height), picture, palette(DARK)).paint()

    starts = [{cell[0] for cell in row[:30]} for row in canvas.rows]
    assert all(it == {"━", " "} for it in starts if "━" in it)


@pytest.mark.parametrize("width", range(80, 121, 5))
def test_a_joint_entry_keeps_the_right_edge_of_its_frame(width: int) -> None:
    picture = Picture((Row("n1", log=(Cell(2, 1, JOINT, "waiting"),)),), columns=(1, 2, 3))

    lines = CellDrawing(width, 26, DARK).draw(still(picture)).lines()

    assert any(f"{word}┆" in line.replace(" ", "") for line in lines for word in ("old+new", "joint", "both")), lines


@pytest.mark.parametrize(
    ("command", "width", "lines"),
    [("1904", 3, ["…04"]), ("1904", 4, ["1904"]), ("x=1904", 3, ["x=", "…04"]), ("op1904", 4, ["op", "1904"])],
)
def test_a_number_in_an_entry_stays_in_one_line(command: str, width: int, lines: list[str]) -> None:
    assert _wrapped(command, width, 3) == lines


@pytest.mark.parametrize("height", range(13, 25))
@pytest.mark.parametrize(("count", "cuts"), [(3, (1,)), (3, (2,)), (3, (1, 2)), (4, (2,)), (5, (2,))])
def test_no_node_covers_the_line_of_a_partition(height: int, count: int, cuts: tuple[int, ...]) -> None:
    picture = Picture(tuple(Row(f"n{it + 1}", "leader") for it in range(count)), cuts=cuts)

    lines = CellDrawing(80, height, DARK).draw(still(picture)).lines()

    assert sum("━━━ " * 15 in line for line in lines) == len(cuts), "\n".join(lines)
    assert sum(CROWN in line for line in lines) == count


@pytest.mark.parametrize("longest", [3, 12])
def test_a_narrow_picture_has_room_for_an_entry_and_the_one_before_it(longest: int) -> None:
    picture = Picture(columns=(8, 9, 10, 11, 12), lit=11, longest=longest)

    assert all(places(picture, width, 15).entry_count >= 2 for width in range(70, 140))


@pytest.mark.parametrize(
    ("width", "nodes", "command", "count"), [(80, 3, "shop={}", 3), (80, 3, "x={}", 5), (98, 5, "x={}", 5)]
)
def test_a_short_log_is_shown_whole_beside_a_bar(width: int, nodes: int, command: str, count: int) -> None:
    log = tuple(Cell(it, it, command.format(it), "committed") for it in range(1, count + 1))
    names = tuple(f"n{it + 1}" for it in range(nodes))
    rows = (Row("n1", "leader", log=log), *(Row(name) for name in names[1:]))
    bar = Bar("n1", names, names)
    picture = Picture(rows, (bar,), tuple(it.index for it in log), longest=len(log[0].text))

    lines = CellDrawing(width, 13, DARK).draw(still(picture)).lines()

    (line,) = (it for it in lines if log[-1].text in it)
    assert all(text in line for text in (*names, *(it.text for it in log))), line


@pytest.mark.parametrize(("words", "longest", "count"), [("writes x=1", 3, 5), ("writes shop=3", 6, 3)])
def test_a_whole_log_leaves_room_for_the_words_of_a_client(words: str, longest: int, count: int) -> None:
    client, columns = Client("client", words, "n1"), tuple(range(1, count + 1))
    picture = Picture((Row("n1", "leader"),), columns=columns, client=client, longest=longest)

    assert any(words in line for line in CellDrawing(80, 13, DARK).draw(still(picture)).lines())


@pytest.mark.parametrize(
    ("links", "sign"), [(["n1 n3"], "━ ━ →"), (["n3 n1"], "← ━ ━"), (["n1 n3", "n3 n1"], "╰╌╌╌╌╌╌")]
)
def test_a_cut_link_shows_the_direction_in_which_messages_get_lost(links: list[str], sign: str) -> None:
    commands = [SetTimer("n1", 0), *(SetLink(*it.split(), both=False, cut=True) for it in links)]
    story = SecretRun("", commands).player.show

    lines = CellDrawing(120, 26, DARK).draw(still(story.act(len(story.beats) - 1).end)).lines()

    assert any(sign in line and "n3" in line for line in lines), lines


@pytest.mark.parametrize("height", [8, 15])
def test_the_label_of_an_unknown_last_entry_is_never_cut(height: int) -> None:
    picture = Picture((Row("n1", last=UNTOLD), Row("n2"), Row("n3")), columns=(1,))

    text = " ".join(CellDrawing(76, height, DARK).draw(still(picture)).lines())

    assert ("last" in text) == ("known" in text)


@pytest.mark.parametrize("sides", ["▎▎", "?▎"])
def test_a_candidate_among_the_followers_has_a_ring(sides: str) -> None:
    picture = Picture((Row("n1", term=1, is_passed_candidate=True, is_pre_candidate="?" in sides), Row("n2", term=1)))

    lines = CellDrawing(80, 13, DARK).draw(Scene("", "", picture, picture, 1, (), (1,), 0, 0)).lines()

    assert ["".join(it for it in line if it in "?▎┆") for line in lines if "n" in line] == [sides, ""]


@pytest.mark.parametrize(("x", "y", "row"), [(0, 0, ["\uff01", ""]), (1, 0, [" ", " "]), (0, -1, [" ", " "])])
def test_a_wide_mark_needs_two_cells_inside_the_canvas(x: int, y: int, row: list[str]) -> None:
    canvas = Canvas(2, 1, palette(DARK))

    canvas.text(x, y, "\uff01", "red")

    assert [cell[0] for cell in canvas.rows[0]] == row


def test_a_long_reason_stays_out_of_a_low_picture() -> None:
    picture, end = Picture((Row("n1"),)), "So " + "long " * 14 + "end."
    scene = Scene("n1 leads.", f"It has won. {end}", picture, picture, 1, (), (1,), 0, 0)

    lines = CellDrawing(80, 13, DARK).draw(scene).lines()

    assert [it.strip() for it in lines[:3]] == ["n1 leads.  It has won.", end, ""]


def test_the_progress_bar_says_what_it_counts() -> None:
    story = show("split-vote")

    assert f"picture 2 of {len(story.beats)}" in CellDrawing(95, 36, DARK).draw(story.scene(1, 0)).lines()[-1]


def test_the_terms_below_the_heading_entry_have_their_own_label() -> None:
    log = tuple(Cell(it, 1, "", "committed") for it in range(1, 13))
    picture = Picture(tuple(Row(name, log=log) for name in "abcdefg"), columns=tuple(range(1, 13)))

    lines = CellDrawing(80, 13, DARK).draw(still(picture)).lines()
    row, labels = next(it for it in pairwise(lines) if "term" in it[1])

    assert labels.split() == ["node", "↑", "↑", "term"]
    assert [above for above, it in zip(row, labels, strict=False) if it == "↑"] == ["g", "0"]


@pytest.mark.parametrize("height", [8, 13, 20])
def test_empty_logs_fit_each_narrow_picture(height: int) -> None:
    voters = tuple(f"n{it}" for it in range(1, 6))
    picture = Picture(tuple(map(Row, voters)), bars=(Bar("n1", voters, ("n1",)),))

    for width in range(30, 70):
        assert CellDrawing(width, height, DARK).draw(still(picture)).lines()


@pytest.mark.parametrize(("indices", "has_count"), [((3, 4), True), ((2, 3), False)])
def test_deleted_entries_get_no_count_if_some_can_be_hidden(indices: tuple[int, ...], has_count: bool) -> None:
    log = tuple(Cell(index, 2, "x=2", "waiting") for index in (2, 3, 4))
    deleted = tuple(("n1", Cell(index, 1, "x=1", "lost")) for index in indices)
    picture = Picture(tuple(Row(f"n{it}", log=log) for it in range(1, 8)), columns=(2, 3, 4, 5), deleted=deleted)

    drawn = "".join(CellDrawing(120, 11, DARK).draw(still(picture)).lines())

    assert (f"entries {indices[0]}–{indices[1]} replaced" in drawn) == has_count
