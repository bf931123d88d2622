"""The key help and the legend of the Break Raft room."""

import pytest

from raftlab.session.room import Room
from raftlab.tui.keys import bindings_of, is_enabled
from raftlab.tui.room import RoomScreen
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
        await pilot.press("g", "1")

        assert "An entry begins with its term" in words_on(app)
