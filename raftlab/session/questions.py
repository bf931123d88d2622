"""Define the questions that a dialog can ask. Every list in the terminal needs this module, so it imports little."""

from __future__ import annotations

from collections.abc import Callable, Sequence

from msgspec import Struct

from raftlab.core.commands import Propose


class Option(Struct, frozen=True):
    """An option is one row of a menu. `value` is the answer that it gives, and `group` is the heading above it."""

    value: str
    label: str
    note: str = ""
    possible: bool = True
    group: str = ""


class Choice(Struct, frozen=True):
    """Asks the user to choose an option.

    The callback `then` gets the option's value. The cursor starts at `place`. `hint` explains the question.
    With `takes_text`, `then` also accepts a typed text. A display can then replace the last option with a field.
    """

    title: str
    options: Sequence[Option]
    place: int = 0
    then: Callable[[str], None] = lambda value: None
    hint: str = ""
    takes_text: bool = False


class Field(Struct):
    """Asks for a text.

    `check` raises a RaftlabError if the text is not valid. The callback `then` gets the text.
    """

    label: str
    value: str
    hint: str
    check: Callable[[str], object]
    then: Callable[[str], None]


class Writing(Struct):
    """Asks for a client's command, and for the node that gets it.

    If `node` is None, the leader gets the command.
    """

    value: str
    then: Callable[[Propose], None]
    node: str | None = None


class AnswerCheck(Struct, frozen=True):
    """Shows whether the clients' answers are linearizable, and asks which wrong answer to look at."""
