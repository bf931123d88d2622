"""The picture as shapes: no text leaves it or covers another one, nothing jumps, and colours can be told apart."""

from __future__ import annotations

from colorsys import rgb_to_hsv
from itertools import combinations, pairwise
from math import dist

import pytest
from msgspec.structs import replace

from raftlab.scene.colours import DARK, LIGHT, TERMS, Theme, contrast, mix, rgb, term_colour, text_on_term
from raftlab.scene.drawing.frames import Drawing, Frame
from raftlab.scene.measure import width_of
from raftlab.scene.picture import LogEnd, Picture, Row
from raftlab.scene.places import fitted, narrow, wide
from raftlab.scene.scene import Scene
from raftlab.scene.shapes import Box, Circle, Shape, Text
from raftlab.session.opening import scenario_names
from tests.scene.shows import show

WIDTHS = {"hall": (wide, 1920.0), "phone": (narrow, 820.0)}
"""The window scales one picture to its size, so 1920x1080, 1280x720 and 1024x768 have the same places."""


def box(text: Text) -> tuple[float, float, float, float]:
    """Return where a text stands: left, top, right, bottom of its small letters and capitals."""
    width = width_of(text.text, text.size, bold=text.bold, mono=text.mono)
    left = text.x - {"start": 0.0, "middle": width / 2, "end": width}[text.align]
    return left, text.y - 0.7 * text.size, left + width, text.y + 0.05 * text.size


def covers(one: Text, other: Text) -> bool:
    """Whether two texts stand on each other by more than a hair."""
    a, b = box(one), box(other)
    return min(a[2], b[2]) - max(a[0], b[0]) > 3 and min(a[3], b[3]) - max(a[1], b[1]) > 3


@pytest.mark.parametrize("layout", WIDTHS)
@pytest.mark.parametrize("name", scenario_names())
@pytest.mark.sample
def test_no_text_leaves_the_picture_or_covers_another_one(name: str, layout: str) -> None:
    places, width = WIDTHS[layout]
    drawing, story = Drawing(DARK, places), show(name)
    for beat in range(len(story.beats)):
        scene = story.scene(beat, story.result_ms(beat))
        shapes = drawing.painting(scene.after).shapes() if layout == "phone" else _all(drawing.frame(scene))
        texts = [it for it in shapes if isinstance(it, Text) and it.opacity > 0.2 and it.text.strip()]
        for it in texts:
            left, top, right, bottom = box(it)
            assert left >= 0, (beat, it)
            assert right <= width, (beat, it)
            assert 0 <= top < bottom <= 1080, (beat, it)
        assert [(beat, a.text, b.text) for a, b in combinations(texts, 2) if covers(a, b)] == []


def _all(frame: Frame) -> list[Shape]:
    return [*frame.still, *frame.moving]


@pytest.mark.parametrize("name", ["healthy-cluster", "figure-8", "symmetric-partition", "joint-consensus"])
@pytest.mark.sample
def test_nothing_jumps_from_one_frame_to_the_next(name: str) -> None:
    """In a thirtieth of a second, a shape that stays visible moves at most 90 of 1920 units."""
    drawing, story = Drawing(DARK), show(name)
    for beat in range(len(story.beats)):
        frames = [_all(drawing.frame(story.scene(beat, number * 100 / 3))) for number in range(120)]
        for before, after in pairwise(frames):
            old = {it.key: it for it in before if isinstance(it, Circle | Text)}
            for it in after:
                was = old.get(it.key)
                if was is None or type(was) is not type(it) or min(was.opacity, it.opacity) < 0.2:
                    continue
                assert abs(was.x - it.x) + abs(was.y - it.y) <= 90, (beat, it)


def test_a_frame_depends_on_the_scene_only() -> None:
    story = show("figure-8")
    scenes = [story.scene(beat, at_ms) for beat in range(len(story.beats)) for at_ms in (200, 900, 2000)]
    one, other = Drawing(DARK), Drawing(DARK)

    forwards = [_all(one.frame(scene)) for scene in scenes]
    backwards = [_all(other.frame(scene)) for scene in reversed(scenes)]

    assert forwards == backwards[::-1]


@pytest.mark.parametrize("theme", [DARK, LIGHT], ids=lambda theme: theme.name)
def test_texts_can_be_read(theme: Theme) -> None:
    for ink in (theme.ink, theme.muted, theme.gold, theme.bad, *theme.lines):
        assert contrast(ink, theme.ground) >= 4.5, ink
    for term in range(len(TERMS) + 1):
        assert contrast(text_on_term(term), term_colour(term)) >= 4.5, term


BLIND = {
    "no red": ((0.152286, 1.052583, -0.204868), (0.114503, 0.786281, 0.099216), (-0.003882, -0.048116, 1.051998)),
    "no green": ((0.367322, 0.860646, -0.227968), (0.280085, 0.672501, 0.047413), (-0.011820, 0.042940, 0.968881)),
}
"""How colours look to people who see no red or no green (Machado, Oliveira and Fernandes, 2009)."""


def seen(colour: str, eye: tuple[tuple[float, ...], ...]) -> tuple[float, float, float]:
    """Return a colour's lightness and hue (CIE Lab), as such a person sees it."""
    parts = [int(colour[at : at + 2], 16) / 255 for at in (1, 3, 5)]
    light = [it / 12.92 if it <= 0.04045 else ((it + 0.055) / 1.055) ** 2.4 for it in parts]
    red, green, blue = (max(0.0, sum(a * b for a, b in zip(row, light, strict=True))) for row in eye)
    x = (0.4124 * red + 0.3576 * green + 0.1805 * blue) / 0.9505
    y = 0.2126 * red + 0.7152 * green + 0.0722 * blue
    z = (0.0193 * red + 0.1192 * green + 0.9505 * blue) / 1.089
    fx, fy, fz = (it ** (1 / 3) if it > 0.008856 else 7.787 * it + 16 / 116 for it in (x, y, z))
    return 116 * fy - 16, 500 * (fx - fy), 200 * (fy - fz)


@pytest.mark.parametrize("eye", BLIND)
def test_colour_blind_people_can_tell_all_terms_apart(eye: str) -> None:
    """Two colours side by side differ visibly from a distance of about 10 on."""
    for one, other in combinations(TERMS, 2):
        assert dist(seen(one, BLIND[eye]), seen(other, BLIND[eye])) >= 10, (one, other)


def test_the_first_six_terms_have_different_hues() -> None:
    hues = [360 * rgb_to_hsv(*rgb(it))[0] for it in TERMS[:6]]
    assert min(abs(one - other) for one, other in combinations(hues, 2)) >= 30


@pytest.mark.parametrize("snapshot_term", [0, 2])
def test_the_colour_of_a_snapshot_does_not_follow_the_term_of_its_node(snapshot_term: int) -> None:
    picture = Picture((Row("n1", term=3, snapshot=41, snapshot_term=snapshot_term),), columns=(40, 41, 42))

    shapes = _all(Drawing(DARK).frame(Scene("", "", picture, picture, 1.0, (), (3,), 0, 0)))

    assert [it.fill for it in shapes if it.key == "n1 snapshot"] == [term_colour(snapshot_term)]


@pytest.mark.parametrize("theme", [DARK, LIGHT], ids=["dark", "light"])
def test_the_entries_of_a_pale_node_stay_readable(theme: Theme) -> None:
    story = show("symmetric-partition")
    for step in (9, 13):
        shapes = {it.key: it for it in Drawing(theme).painting(story.act(step).end).shapes()}
        for key, text in shapes.items():
            if isinstance(text, Text) and " entry " in key and key.endswith(" text"):
                box = shapes[key.removesuffix(" text")]
                assert isinstance(box, Box)
                fill = mix(theme.ground, box.fill, box.opacity)
                assert contrast(mix(fill, text.colour, text.opacity), fill) >= 3.3, key


def test_the_label_of_a_refused_message_covers_no_node() -> None:
    story = show("symmetric-partition")
    scene = story.scene(12, story.result_ms(12))
    for places in (narrow, lambda _: fitted(scene.after, is_narrow=False, is_still=False)):
        drawing = Drawing(DARK, places)
        painting = drawing.painting(scene.after)
        labels = [it for it in drawing.nodes(scene).moving if isinstance(it, Box)]
        assert len(labels) == 2
        assert max(it.x + it.width for it in labels) < painting.places.follower_x - painting.radius


@pytest.mark.parametrize("term", [411, 41100])
def test_a_long_term_stays_clear_of_the_label_beside_its_node(term: int) -> None:
    story = show("healthy-cluster")
    picture = story.scene(0, story.result_ms(0)).after
    rows = tuple(replace(it, role="follower", term=term, log=(), last=LogEnd(16, 4)) for it in picture.rows)

    shapes = {it.key: it for it in Drawing(DARK, wide).painting(replace(picture, rows=rows)).shapes()}

    badge, label = shapes["n2 wide dot"], shapes["n2 last"]
    assert isinstance(badge, Box)
    assert isinstance(label, Text)
    assert badge.x + badge.width < label.x


def test_a_sentence_of_one_long_word_stays_one_line() -> None:
    word = "https://example.org/" + "a" * 100

    frame = Drawing(DARK).frame(Scene(word, "", Picture(), Picture(), 1, (), (), 0, 0))

    assert [it.text for it in frame.moving if isinstance(it, Text) and it.key.startswith("sentence")] == [word]


@pytest.mark.parametrize(
    ("name", "kind", "texts"),
    [
        ("figure-7", "elect.win", ["yes"] * 3),
        ("figure-7", "log.refuse", ["no"]),
        ("figure-7", "log.drop", ["deleted"]),
        ("figure-7", "elect.win", ["4 of 7 votes"]),
        ("joint-consensus", "conf.joint", ["learners"] * 6),
        ("snapshot-install", "snap.send", ["snapshot 1–4", "snapshot 1–4", "1–4"]),  # The last one is on its way.
    ],
)
def test_a_resting_picture_shows_what_its_caption_says(name: str, kind: str, texts: list[str]) -> None:
    story = show(name)
    number = [it.kind for it in story.beats].index(kind)

    shapes = _all(Drawing(DARK).frame(story.scene(number, story.result_ms(number))))

    assert [it.text for it in shapes if isinstance(it, Text) and it.text in texts] == texts


@pytest.mark.parametrize("name", ["joint-consensus", "wan-regions", "figure-7"])
def test_no_flying_message_covers_the_text_of_its_copy(name: str) -> None:
    story, drawing = show(name), Drawing(DARK)
    for number in range(6):
        for at_ms in range(story.reading_ms(number), story.result_ms(number), 50):
            scene = story.scene(number, at_ms)
            names = {it.flight.name for it in scene.flying if it.flight.kind != "vote"}
            shapes = drawing.nodes(scene).moving
            boxes = [it for it in shapes if isinstance(it, Box) and it.key in names and it.opacity]

            assert bool(boxes) == bool(names)
            assert [(a.key, b.key) for a, b in combinations(boxes, 2) if abs(a.x - b.x) < 50 > abs(a.y - b.y)] == []


def test_a_slow_entry_stays_in_the_picture_until_it_arrives_and_covers_no_label() -> None:
    story = show("joint-consensus")
    scenes = [story.scene(it, story.result_ms(it)) for it in range(3, 13)]

    slow = [" ".join(it.flight.target for it in scene.flying) for scene in scenes]
    assert slow == ["n5 n6"] * 3 + ["n6"] * 6 + [""]
    frame = Drawing(DARK).nodes(scenes[1])
    labels = [box(it)[0] for it in frame.still if isinstance(it, Text) and it.text == "new voter"]
    assert max(it.x + it.width for it in frame.moving if isinstance(it, Box)) < min(labels)


def test_a_slow_message_on_a_phone_does_not_change_later_pictures() -> None:
    story, drawing = show("joint-consensus"), Drawing(DARK, narrow)
    scene = story.scene(4, story.result_ms(4))
    with_labels = drawing.painting(scene.after).shapes()

    assert drawing.nodes(scene).still != with_labels
    assert drawing.painting(scene.after).shapes() == with_labels
    assert drawing.nodes(replace(scene, flying=())).still == with_labels
