"""The key help of the Break Raft room."""

from raftlab.session.room import Room
from raftlab.tui.room import RoomScreen


def test_the_help_has_keys_for_actions_only_in_an_experiment() -> None:
    room = Room("game")
    screen = RoomScreen(room)
    assert {"e", "c", "z"} <= set(screen.unused_keys)
    room.take(room.panel().options[0])
    assert {"e", "c", "m", "z"} & set(screen.unused_keys) == {"z"}
