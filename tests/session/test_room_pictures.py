"""The game shows words, votes and missing entries in its pictures."""

import pytest

from raftlab.session.room import Room
from raftlab.session.room.content import content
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

    assert "n3 starts an election" in watched(room, "This vote breaks a rule")[-1][0]
    async with showing(lambda: RoomScreen(room), SMALL) as (app, pilot):
        await pilot.pause()
        assert all(it in words_on(app) for it in (label, "breaks a rule", "Raft words"))


def test_the_label_of_a_restarted_node_does_not_say_that_the_node_remembers_its_vote() -> None:
    room = game_with("forget-vote-at-restart")
    press(room, "3")
    watched(room, "reconnects n3")

    assert room.panel().player.scene().after.row("n2").remark == "voted for n1 before its crash"


def test_the_questions_about_a_vote_have_the_same_form_and_other_answers_differ() -> None:
    assert all(it.predict.endswith("does n2 vote for n3?") for it in content().experiments[:3])
    assert sum(it.is_yes for it in content().experiments[3:]) == 2


def test_a_bar_of_the_game_says_how_many_votes_a_candidate_needs() -> None:
    show = after_experiment("vote-twice", "1").game.run.player.show

    assert [it.title for it in show.act(1).end.bars] == ["needs 2"]


def test_the_site_marks_the_button_that_leaves_a_result() -> None:
    room = game_with("read-at-once")
    page = RoomPage(Browser(), room)
    press(room, "2")
    assert any(it.attributes.get("id") == "go-on" for it in page.view().walk())

    watched(room, "Nothing went wrong")
    assert any("data-leaves-reply" in it.attributes for it in page.view().walk())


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
