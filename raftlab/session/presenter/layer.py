"""Define a layer of the lecture's screen, and the reply to one key."""

from __future__ import annotations

from typing import TYPE_CHECKING, ClassVar

from msgspec import Struct

if TYPE_CHECKING:
    from raftlab.scene.lecture.screens import LectureScreen
    from raftlab.session.part import Part
    from raftlab.session.player import Bookmark
    from raftlab.session.presenter import Presenter


class Layer:
    """One item of `Presenter.layers`. Only the top layer is visible, and only the top layer gets the keys."""

    stops_animation: ClassVar[bool] = False
    takes_every_key: ClassVar[bool] = False
    """If this is true, the layer also gets the keys that normally make the screen black."""

    def __init__(self, presenter: Presenter) -> None:
        self.presenter = presenter

    def press(self, key: str) -> None:
        raise NotImplementedError

    def view(self) -> LectureScreen:
        raise NotImplementedError

    def close(self) -> None:
        """Uncover the layer below."""
        self.presenter.layers.remove(self)


class Reply(Struct):
    """The effects of a key that last only until the next key.

    Attributes:
        message: This text appears in the bottom line.
        shows_help: The bottom line lists all keys.
        undone: The key has taken back all of the teacher's actions in this part. PageUp returns to this bookmark.
            The black screen, the help and Escape keep the bookmark.
        longer_numbers: A second digit opens these parts. After "1" in the list of parts, "0" opens part 10.
    """

    message: str = ""
    shows_help: bool = False
    undone: Bookmark | None = None
    longer_numbers: dict[str, Part] = {}
