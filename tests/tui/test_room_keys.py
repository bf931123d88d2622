"""The key help and the legend of the Break Raft room."""

import pytest

from raftlab.core.commands import Propose
from raftlab.session.room import Room
from raftlab.session.room.game import Game
from raftlab.session.room.trial import Trial
from raftlab.tui.home import HomeScreen
from raftlab.tui.keys import bindings_of, is_enabled
from raftlab.tui.pane import Pane
from raftlab.tui.room import RoomScreen, room_with_saved_game
from tests.tui.screens import SMALL, WIDE, showing, words_on


def disabled_keys(screen: RoomScreen) -> set[str]:
    return {it.key for it in bindings_of(screen) if not is_enabled(screen, it)}


def test_the_help_has_keys_for_actions_only_in_an_experiment() -> None:
    room = Room("game")
    screen = RoomScreen(room)
    assert {"e", "c", "z"} <= disabled_keys(screen)
    room.take(room.panel().options[0])
    assert {"e", "c", "m", "z"} & disabled_keys(screen) == {"z"}


@pytest.mark.parametrize("size", [SMALL, WIDE])
async def test_the_game_says_where_an_entry_shows_its_term(size: tuple[int, int]) -> None:
    async with showing(lambda: RoomScreen(Room()), size) as (app, pilot):
        await pilot.press("g", "2")
        assert "Each entry shows its term first" not in words_on(app)

        await pilot.press("escape", "6")
        assert "Each entry shows its term first" in words_on(app)
        assert "Look for this problem:" in " ".join(words_on(app).split())


async def test_a_wide_window_shows_the_search_beside_the_buttons() -> None:
    room = Room("double-vote")
    room.take(room.panel().options[0])
    while room.is_moving():
        room.tick(0)
    async with showing(lambda: RoomScreen(room), WIDE) as (app, pilot):
        await pilot.pause()
        beside = app.screen.query_one("#offers", Pane)

        assert "has found a run" in "".join(beside.render_line(row).text for row in range(beside.size.height))


async def test_only_p_pauses_a_search(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(Trial, "work", lambda _: None)
    room = Room("double-vote")
    async with showing(lambda: RoomScreen(room), SMALL) as (_, pilot):
        await pilot.press("1", "enter")
        assert room.is_moving()
        await pilot.press("p")
        assert not room.is_moving()


async def test_a_game_continues_after_a_visit_to_the_home_screen() -> None:
    async with showing(HomeScreen, WIDE) as (app, pilot):
        await pilot.press("b", "g")
        assert isinstance(first := app.screen, RoomScreen)
        assert "q close" in words_on(app)
        await pilot.press("q", "b")

        assert isinstance(app.screen, RoomScreen)
        assert app.screen.room.game is first.room.game


async def test_p_sends_a_command_in_an_experiment() -> None:
    room = Room("game")
    async with showing(lambda: RoomScreen(room), WIDE) as (_, pilot):
        await pilot.press("7", "e", "1", "p", "enter")
        await pilot.pause()

        assert isinstance(room.game.run.commands[-1], Propose)


def test_the_help_offers_escape_only_where_it_works() -> None:
    room = Room("game")
    screen = RoomScreen(room)
    assert "escape" in disabled_keys(screen)
    room.take(room.panel().options[0])
    assert "escape" not in disabled_keys(screen)


async def test_a_small_terminal_shows_the_keys_for_all_actions() -> None:
    async with showing(lambda: RoomScreen(Room("game")), SMALL) as (app, pilot):
        await pilot.press("1")
        assert all(it in words_on(app) for it in ("e elect", "p write", "m read", "q quit"))


async def test_a_game_continues_after_raftlab_has_ended() -> None:
    first = room_with_saved_game("game")
    async with showing(lambda: RoomScreen(first), SMALL) as (_, pilot):
        await pilot.press("h")

    assert room_with_saved_game("").game.saved() == first.game.saved() != ""


@pytest.mark.sample
@pytest.mark.parametrize(
    ("keys", "words"),
    [
        ("e 1 e 2 p", "Press enter to see the next pictures first."),
        ("e 1 e 2 end slash", "This run has ended. To act again, undo your action: press u."),
        ("e 1 end enter", "This is the last picture."),
        ("left", "This is the first picture."),
        ("u", "You have no action of your own to undo."),
    ],
)
async def test_a_key_that_does_nothing_in_an_experiment_says_why(keys: str, words: str) -> None:
    room = Room("game")
    room.game = Game(["lead-on-in-higher-term"])
    async with showing(lambda: RoomScreen(room), SMALL) as (app, pilot):
        await pilot.press("7", *keys.split())

        assert words in words_on(app)
