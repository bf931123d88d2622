"""The game shows words, votes and missing entries in its pictures."""

import pytest
from msgspec.structs import replace

from raftlab.scene.colours import DARK
from raftlab.scene.drawing.frames import Drawing
from raftlab.scene.measure import width_of
from raftlab.scene.picture import Row
from raftlab.scene.places import fitted
from raftlab.session.room import Room
from raftlab.session.room.content import content
from raftlab.session.room.experiments import suspects
from raftlab.tui.help import KeyHelp
from raftlab.tui.room import RoomScreen
from raftlab.web.page import Browser
from raftlab.web.pages.room import RoomPage
from tests.session.test_room import after_experiment, game_with, go_on, press
from tests.tui.screens import SMALL, showing, words_on


def watched(room: Room, last_words: str) -> list[tuple[str, str]]:
    """Press the main button until a text has `last_words`. Return the caption and the note of each picture."""
    seen: list[tuple[str, str]] = []
    while player := room.panel().player:
        player.finish()
        seen.append((player.scene().sentence, room.panel().note))
        if last_words in room.panel().text + room.panel().note + room.panel().news:
            break
        go_on(room)
    return seen


def test_the_tour_explains_each_word_at_its_picture_and_the_game_does_not_repeat_it() -> None:
    room = Room("game")
    press(room, "w")

    seen = watched(room, "**commits**")
    press(room, "enter", "1")

    pairs = [
        ("term", "3 nodes"),
        ("vote", "election"),
        ("leader", "becomes"),
        ("entry", "stores"),
        ("commits", "commits"),
    ]
    assert len(seen) == len(pairs) == len(content().tour)
    assert all(
        f"**{word}**" in note and fact in caption for (word, fact), (caption, note) in zip(pairs, seen, strict=True)
    )
    assert "**term**" not in room.panel().note


@pytest.mark.sample
@pytest.mark.parametrize(
    ("secret", "key", "label"),
    [
        ("vote-without-comparing", "1", "lacks x=1"),
        ("vote-twice", "2", "voted for n1 and n3"),
        ("forget-vote-at-restart", "3", "voted for n1 and n3"),
    ],
)
async def test_a_faulty_vote_gets_a_comment_and_a_label_shows_why_it_is_wrong(
    secret: str, key: str, label: str
) -> None:
    room = game_with(secret)
    press(room, key)

    assert "n3 starts an election" in watched(room, "Something is wrong")[-1][0]
    async with showing(lambda: RoomScreen(room), SMALL) as (app, pilot):
        await pilot.pause()
        assert all(it in words_on(app) for it in (label, "is wrong", "Raft words"))


def test_the_label_of_a_restarted_node_does_not_say_that_the_node_remembers_its_vote() -> None:
    room = game_with("forget-vote-at-restart")
    press(room, "3")
    watched(room, "reconnects n3")

    assert room.panel().player.scene().after.row("n2").remark == "voted for n1, then restarted"


def test_the_questions_about_a_vote_have_the_same_form_and_other_answers_differ() -> None:
    assert all(it.predict.endswith("does n2 vote for n3?") for it in content().experiments[:3])
    assert sum(it.is_yes for it in content().experiments[3:]) == 2


def test_a_bar_of_the_game_says_how_many_votes_a_candidate_needs() -> None:
    show = after_experiment("vote-twice", "1").game.run.player.show

    assert [it.title for it in show.act(1).end.bars] == ["needs 2"]


async def test_the_help_of_the_game_has_its_keys_and_no_signs_of_other_screens() -> None:
    async with showing(lambda: RoomScreen(Room("game")), SMALL) as (app, pilot):
        await pilot.press("1", "question_mark")
        assert isinstance(app.screen, KeyHelp)
        text = " ".join(it.text for line in app.screen.lines() for it in line)

    assert all(it in text for it in ("Name the rule", "Hint", "old leader"))
    assert not any(it in text for it in ("breakpoint", "paused", "n4"))


def test_experiment_4_begins_with_an_entry_that_all_nodes_know_as_committed() -> None:
    first = after_experiment("vote-twice", "4").game.run.player.show.act(0).end

    assert {it.state for row in first.rows for it in row.log} == {"committed"}


def test_experiment_5_shows_the_mistake_and_both_copies_in_one_picture() -> None:
    show = after_experiment("lead-on-in-higher-term", "5").game.run.player.show

    assert [it.sentence for it in show.beats[6:]] == [
        "n1 is in term 2 now, but stays the leader.",
        "One term gets two leaders.",
    ]
    assert [(it.text, it.target) for it in show.act(6).flights] == [("x=1", "n1"), ("x=1", "n2")]


@pytest.mark.parametrize(("keys", "look"), [("2", "right"), ("1", "wrong"), ("2n1", "right"), ("2n2", "wrong")])
def test_a_right_and_a_wrong_guess_get_different_frames(keys: str, look: str) -> None:
    room = game_with("vote-twice")
    press(room, "2")
    watched(room, "Predict")
    press(room, *keys[0])
    if keys[1:]:
        watched(room, "two leaders")
        press(room, *keys[1:])

    assert f"news {look}" in [it.attributes.get("class") for it in RoomPage(Browser(), room).view().walk()]


def test_a_label_does_not_stick_out_of_the_highlighted_column() -> None:
    player = after_experiment("vote-without-comparing", "1").game.run.player
    player.finish()
    picture = player.scene().after
    picture = replace(picture, lit=1, rows=(*picture.rows[:2], Row("n3", remark="lacks x=1")))
    places = fitted(picture, is_narrow=False, is_still=False, is_tall=False, has_message=False)

    scene = replace(player.scene(), before=picture, after=picture)
    shapes = {it.key: it for it in Drawing(DARK, lambda _: places).nodes(scene).still}

    label, column = shapes["n3 remark"], shapes["lit 1"]
    assert label.x + width_of(label.text, label.size) <= column.x + column.width


def test_the_wrong_vote_and_the_deleted_command_have_labels() -> None:
    room = after_experiment("vote-without-comparing", "1")
    assert room.game.run.player.show.act(7).end.row("n2").remark == "voted for n3"

    press(room, "enter", str(suspects().index("vote-without-comparing") + 1), "enter")
    show = room.game.run.player.show

    remarks = [show.act(it).end.row("n2").remark for it in range(len(show.beats))]
    assert remarks.count("has deleted x=1") == 1


def test_no_label_speaks_of_the_commit_when_one_index_has_two_commits() -> None:
    room = after_experiment("vote-twice", "2")
    press(room, "enter", str(suspects().index("vote-twice") + 1), "enter")
    show = room.game.run.player.show

    second = next(at for at, it in enumerate(show.beats) if it.sentence == "n1 commits `x=2`.")

    assert show.act(second - 1).end.row("n2").remark == "doesn't know of the commit"
    assert show.act(second).end.row("n2").remark == ""


def test_a_leader_that_has_not_won_its_term_gets_a_label() -> None:
    room = game_with("lead-on-in-higher-term")
    press(room, "5")

    watched(room, "**One term gets two leaders.**")

    assert [it.fault for it in room.panel().player.scene().after.rows] == ["never won term 2", "", ""]


def test_a_new_game_says_that_it_is_new() -> None:
    room = game_with("vote-twice")
    press(room, "n", str(suspects().index("vote-twice") + 1), "g")

    assert "new game" in room.panel().news


@pytest.mark.parametrize(("number", "label"), [(1, "lacks x=1"), (5, "never won term 2")])
def test_a_wrong_leader_has_a_red_label_beside_it(number: int, label: str) -> None:
    scene = after_experiment(content().experiments[number - 1].finds, str(number)).game.run.player.scene()
    places = fitted(scene.after, is_narrow=False, is_still=False, is_tall=False, has_message=False)

    text = next(it for it in Drawing(DARK, lambda _: places).nodes(scene).still if getattr(it, "text", "") == label)

    assert (text.colour, text.x < places.follower_x) == (DARK.bad, True)


def test_an_old_leader_that_lacks_an_entry_has_no_red_label() -> None:
    row = after_experiment("vote-twice", "4").game.run.player.scene().after.row("n1")

    assert (row.remark, row.fault) == ("lacks x=2", "")


@pytest.mark.parametrize("number", [2, 3, 5])
def test_two_leaders_get_a_reason_in_words_that_the_player_knows(number: int) -> None:
    news = after_experiment(content().experiments[number - 1].finds, str(number)).panel().news

    assert "obey both" in news
    assert not any(word in news for word in ("entry", "commit", "follower"))


def test_the_question_stays_while_the_player_predicts_and_reads_a_hint() -> None:
    room = game_with("vote-twice")
    press(room, "2")
    watched(room, "Predict")

    press(room, "h")

    assert room.panel().text == content().experiments[1].question  # So the buttons stay in their place.
    assert "Predict" in room.panel().note


def test_a_node_with_a_later_entry_keeps_its_label_about_an_unknown_commit() -> None:
    room = Room("append-without-comparing")
    press(room, "1")
    while room.is_moving():
        room.tick(100)
    press(room, "enter")
    show = room.panel().player.show

    assert show.act(len(show.beats) - 1).end.row("n3").remark == "doesn't know of entry 1's commit"
