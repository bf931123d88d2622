"""What all boards have in common.

A board is a value that never changes. A move, such as "prepare anna", returns the boards that follow from it. The
learner's keys and the lesson's solutions make the same moves. No time passes on a board.
"""

from __future__ import annotations

from typing import TYPE_CHECKING, ClassVar, Self

from msgspec import Struct

if TYPE_CHECKING:
    from collections.abc import Mapping, Sequence
    from pathlib import Path

    from raftlab.documents import Reader
    from raftlab.scene.sheet import Sheet


class Key(Struct, frozen=True):
    """A key that makes a move. `key` is a character, "up", "down", "left", "right", "enter", "space" ...

    A key with a `label` is shown at the foot of the screen. With a `question`, the learner's answer is added to the
    move. The answer is one of the `options` (each has a value and words), or else a text that begins as `text`.
    On the site, each key is a button. It shows `button`, or else the label.
    """

    key: str
    move: str
    label: str = ""
    question: str = ""
    options: tuple[tuple[str, str], ...] = ()
    text: str = ""
    button: str = ""


class Board(Struct, frozen=True):
    """One state of a board."""

    moves: ClassVar[tuple[str, ...]] = ()
    """The first words of the moves that a task can allow."""
    looks: ClassVar[tuple[str, ...]] = ()
    """The first words of the moves that only look around. They are always allowed, and take no time to show."""

    @classmethod
    def read(cls, reader: Reader, folder: Path) -> Self:
        """Return the board that lesson.yaml describes, and note its mistakes. `folder` has the lesson's files.

        The list of lessons reads all boards, so slow work must wait until a board is shown.
        """
        raise NotImplementedError

    def sheet(self) -> Sheet:
        """Return what is to be seen. Without a sentence, the board's title is shown."""
        raise NotImplementedError

    def facts(self) -> Mapping[str, object]:
        """Return the names that a goal can use, with their values. The names are the same in each state."""
        return {}

    def controls(self) -> Sequence[Key]:
        """Return the keys that do something now."""
        return ()

    def move(self, word: str, rest: str) -> Sequence[Self]:
        """Return the states that follow from a move, one for each beat. `word` is one of `moves` or `looks`.

        Raises:
            CommandError: this move can't be made now.
        """
        raise NotImplementedError

    def again(self, start: Self) -> Self:
        """Return the board with which the learner tries a step again. The step began with `start`."""
        return start
