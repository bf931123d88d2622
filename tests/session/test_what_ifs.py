"""A teacher interrupts a scenario, and the captions and labels stay true."""

import pytest

from raftlab.scene.cells.drawing import CellDrawing
from raftlab.scene.colours import DARK
from raftlab.scene.drawing.frames import Drawing
from raftlab.scene.scene import Scene
from raftlab.scene.shapes import Text
from raftlab.session.parts import scenario_part
from raftlab.session.presenter import Presenter


def scene_after(name: str, caption: str, keys: str) -> Scene:
    """Go to the step with this caption, and press the keys. ">" is PageDown."""
    presenter = Presenter([scenario_part(name)])
    presenter.show_title()

    def press(key: str) -> None:
        presenter.press("pagedown" if key == ">" else key)
        presenter.player.finish()
        presenter._reaction_left_ms = 0

    for _ in range(20):
        if caption not in presenter.player.scene().sentence:
            press(">")
    for key in keys.split():
        press(key)
    return presenter.player.scene()


def test_a_terminal_puts_no_cross_beside_a_heartbeat_that_arrives() -> None:
    text = "".join(CellDrawing(80, 19, DARK).draw(scene_after("bridge-partition", "next heartbeat", "")).lines())

    assert "│heartbeat│" in text
    assert "×" not in text


def test_only_a_node_that_has_skipped_an_entry_marks_it() -> None:
    rows = scene_after("exactly-once", "adds 5 only once", "").after.rows

    assert [it.log[2].whole_label for it in rows[1:]] == ["✗#1 add x 5", "#1 add x 5"]


@pytest.mark.parametrize(
    ("caption", "keys", "texts"),
    [
        ("Leader n1 crashes", "", {"client Alice words": "waits", "n1 memory 0": "", "n3 memory 0": "x = 0"}),
        ("adds 5 only once", "", {"client Alice words": "waits", "n2 entry 3 2 request": "Alice #1"}),
        ("n1 gets entry 3", "", {"client Alice words": None, "n1 memory 0": "x = 5", "n1 memory 1": "Alice #1"}),
        ("", "o >", {"n2 memory 0": "x = 10", "n2 memory 1": None, "n2 entry 3 2 skipped": None}),
    ],
)
def test_the_picture_shows_who_waits_and_what_a_node_remembers(
    caption: str, keys: str, texts: dict[str, str | None]
) -> None:
    shapes = Drawing(DARK).frame(scene_after("exactly-once", caption, keys)).still
    drawn = {it.key: it.text for it in shapes if isinstance(it, Text)}

    assert {key: drawn.get(key) for key in texts} == texts


def test_a_skipped_entry_is_struck_out_and_stays_filled() -> None:
    scene = scene_after("exactly-once", "adds 5 only once", "")
    shapes = {it.key: it for it in Drawing(DARK).frame(scene).still}

    assert [key for key in shapes if key.endswith("strike")] == ["n2 entry 3 2 strike"]
    assert shapes["n2 entry 3 2"].fill == shapes["n3 entry 3 2"].fill


@pytest.mark.parametrize(
    ("name", "caption", "keys", "words"),
    [
        ("exactly-once", "adds 5 only once", "2 c > 1 r > > > >", "n3 hasn't applied entry 2 yet."),
        ("exactly-once", "Leader n1 crashes", "2 c > > >", "Alice sends `add x 5` again. n3 knows no leader"),
        ("exactly-once", "leader of term 2", "3 c > >", "n2 sends `add x 5`, but nobody can answer."),
        ("tests/data/stories/ring.yaml", "still leads", "1 c >", "n4 says no: it heard from a leader a moment ago."),
        ("tests/data/stories/ring.yaml", "still leads", "4 c > >", "but it doesn't step down"),
        ("exactly-once", "Alice sends", "1 c >", "n2 and n3 get `add x 5`. n1's message was already on its way."),
        ("joint-consensus", "4 of 6 nodes", "1 c > > >", "n6, n4 and n5 confirm n3's empty entry 4."),
        ("joint-consensus", "4 of 6 nodes", "1 c > > > >", 'own term. So n3 can also commit "old+new".'),
        ("joint-consensus", "n5 confirms", "1 c >", "get entry 4. Entry 4 lists the voters n4, n5 and n6."),
        ("joint-consensus", "n5 confirms", "1 c > > > >", "n3 never got the entry that removes it. It gets no heart"),
        ("joint-consensus", "n5 confirms", "1 c > > > > >", "steps down. n3 is removed and can't win. But its"),
        ("joint-consensus", "n5 confirms", "1 c > > > > > >", "n3 can't win: its log lacks the committed entry"),
        ("joint-consensus", "So entry 3", "1 c" + " >" * 9, "5 more times. n2 is removed and can't win. But its"),
        ("star-partition", "", "1 z / enter", "n1 and n2 are cut off from the others."),
    ],
)
def test_the_caption_explains_the_new_state(name: str, caption: str, keys: str, words: str) -> None:
    scene = scene_after(name, caption, keys)

    assert words in f"{scene.sentence} {scene.reason}"


def test_the_comparison_of_last_entries_does_not_cover_the_bar_of_the_new_voters() -> None:
    scene = scene_after("joint-consensus", "n5 confirms", "1 c > > > > > >")
    texts = {it.text: it.y for it in Drawing(DARK).frame(scene).still if isinstance(it, Text)}

    assert abs(texts.get("The last entries:", 0) - texts["0 of 3 new voters"]) > 200


def test_the_label_names_check_quorum_because_it_is_an_extra_rule() -> None:
    presenter = Presenter([scenario_part("star-partition")])

    presenter.press("o")

    assert presenter.view().lacks_only_check_quorum
