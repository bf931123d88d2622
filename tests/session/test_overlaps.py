"""In the site's pictures, no text covers another text, and none is tiny."""

from collections.abc import Iterator
from functools import partial
from itertools import combinations

import pytest

from raftlab.scene.colours import DARK
from raftlab.scene.drawing.frames import Drawing
from raftlab.scene.measure import width_of
from raftlab.scene.places import fitted
from raftlab.scene.shapes import Text
from raftlab.scene.show import Show
from raftlab.session.room.content import content
from raftlab.session.room.trial import Trial
from raftlab.tutor import lesson_names, open_lesson
from tests.session.test_lesson_pictures import at


def edges(text: Text) -> tuple[float, float]:
    width = width_of(text.text, text.size, bold=text.bold, mono=text.mono)
    left = text.x - width * {"start": 0, "middle": 0.5, "end": 1}[text.align]
    return left, left + width


def overlaps(show: Show) -> Iterator[tuple[int, str, str]]:
    """Yield the beat's number and both texts for each overlap at the end of a beat."""
    for number in range(len(show.beats)):
        picture = show.act(number).end
        if not picture.rows:
            continue
        places = fitted(picture, is_narrow=False, is_still=False, is_tall=False, has_message=False)
        shapes = Drawing(DARK, partial(lambda it, _: it, places)).painting(picture).shapes()
        texts = [it for it in shapes if isinstance(it, Text) and it.opacity]
        yield from ((number, it.text, "is too small") for it in texts if it.size < 18)
        for one, other in combinations(texts, 2):
            lefts, rights = zip(edges(one), edges(other), strict=True)
            if min(rights) - max(lefts) > 2 and abs(one.y - other.y) < 0.7 * min(one.size, other.size):
                yield number, one.text, other.text


@pytest.mark.parametrize("name", lesson_names())
@pytest.mark.sample
def test_no_text_covers_another_in_a_lesson(name: str) -> None:
    found = []
    for step in range(1, len(open_lesson(name)[0].steps) + 1):
        (lesson := at(name, step)).solve()
        found += [(step, *it) for player in lesson.players for it in overlaps(player.show)]

    assert found == []


@pytest.mark.parametrize("variant", content().rules)
@pytest.mark.sample
def test_no_text_covers_another_in_the_room(variant: str) -> None:
    trial = Trial(variant, "", "")
    trial._predict("Liveness")
    while trial.is_searching:
        trial.work()
    trial._watch()

    assert [it for player in trial._players for it in overlaps(player.show)] == []
