"""The key help of the Break Raft room."""

from raftlab.session.room import Room
from raftlab.tui.keys import bindings_of, is_enabled
from raftlab.tui.room import RoomScreen


def disabled_keys(screen: RoomScreen) -> set[str]:
    return {it.key for it in bindings_of(screen) if not is_enabled(screen, it)}


def test_the_help_has_keys_for_actions_only_in_an_experiment() -> None:
    room = Room("game")
    screen = RoomScreen(room)
    assert {"e", "c", "z"} <= disabled_keys(screen)
    room.take(room.panel().options[0])
    assert {"e", "c", "m", "z"} & disabled_keys(screen) == {"z"}
