"""The base class of all boards.

A board never changes. A move, such as "prepare n1", returns new boards. The learner presses keys to make moves. A
lesson's solution lists the same moves as text. A board has no clock.
"""

from __future__ import annotations

from typing import TYPE_CHECKING, ClassVar, Self

from msgspec import Struct

if TYPE_CHECKING:
    from collections.abc import Mapping, Sequence
    from pathlib import Path

    from raftlab.documents import Reader
    from raftlab.scene.sheet import Rows, Sheet


class Key(Struct, frozen=True):
    """A keyboard key that makes a move. `key` is a character or a name, such as "up" or "enter".

    The last line of the screen shows each key that has a `label`. If there is a `question`, the learner's answer is
    appended to `move`. The learner chooses from `options`, which are pairs of a value and a label. Without options, the
    learner edits `text`. The website shows a button with the text `button` or `label`. An arrow key without
    `button` gets no button.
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
    """The names of the moves that a lesson's task can allow, such as "prepare"."""
    looks: ClassVar[tuple[str, ...]] = ()
    """The names of the moves that only change the view, such as "up". They are always allowed, and not animated."""

    @classmethod
    def read(cls, reader: Reader, folder: Path) -> Self:
        """Return the board that lesson.yaml describes. Report mistakes to `reader`.

        `folder` has the lesson's files. This method must be fast, because the list of lessons reads all boards.
        """
        raise NotImplementedError

    def sheet(self) -> Sheet:
        """Return the texts, the table and the nodes to show.

        If the sheet has no sentence, the board's title is shown.
        """
        raise NotImplementedError

    def slide(self, before: Self) -> Sheet:
        """Return the sheet for a lecture hall, where nobody moves a cursor. `before` is the state before this one."""
        return self.sheet()

    def choices_on_slide(self) -> Rows:
        """Return the rows from which the students must choose the solution. Return () if the usual rows are enough."""
        return ()

    def modified_label(self) -> str:
        """Return a warning such as "modified Raft" if the board's nodes break a rule on purpose, or an empty text."""
        return ""

    def facts(self) -> Mapping[str, object]:
        """Return the variables that the goal of a task can use. Each state of a board has the same variable names."""
        return {}

    def controls(self) -> Sequence[Key]:
        """Return the keys that do something now."""
        return ()

    def move(self, word: str, rest: str) -> Sequence[Self]:
        """Make a move, and return one board for each step of its animation.

        For the move "prepare n1", `word` is "prepare" and `rest` is "n1". `word` must be in `moves` or `looks`.

        Raises:
            CommandError: this move can't be made now.
        """
        raise NotImplementedError

    def again(self, start: Self) -> Self:
        """Return the board for another try of a lesson step. `start` is the board at the beginning of that step."""
        return start
