"""A lesson has clusters, and steps that the learner goes through. This module has only the data, without the text.

The text is in a separate file (see `text_file`), so a translation is one file. A step waits for a goal, never for real
time. A goal has queries on the state of the clusters. A goal can require that its queries stay true for a while. A goal
can also have a deadline. Times are in simulated microseconds.
"""

from __future__ import annotations

from pathlib import Path
from typing import TYPE_CHECKING

from msgspec import Struct

from raftlab.boards.board import Board
from raftlab.core.commands import AnyCommand
from raftlab.core.scenario import Scenario
from raftlab.trace.query import Query

if TYPE_CHECKING:
    from raftlab.tutor.steps import LessonStep

GENERAL = ""
"""This is the name of the default text for a wrong try."""

LATE = "late"
NOT_YET = "not-yet"
"""A wrong path leads to a named failure, to LATE (the time ran out), or to NOT_YET (there is no verdict)."""


class Goal(Struct, frozen=True):
    """A goal is met when all `queries` have been true together for `holds_for_us`. `within_us` is the time limit.

    Each query comes with the name of its cluster. `on_board` is one more query, for the step's board.
    """

    queries: tuple[tuple[str, Query], ...]
    holds_for_us: int = 0
    within_us: int | None = None
    on_board: Query | None = None


class Give(Struct, frozen=True):
    """This action gives a command to a cluster."""

    command: AnyCommand
    cluster: str


class Wait(Struct, frozen=True):
    """This action lets simulated time pass."""

    for_us: int


class Until(Struct, frozen=True):
    """This action runs the clusters until a goal is met or its deadline comes."""

    goal: Goal


class Answer(Struct, frozen=True):
    """This action answers a question as the learner would."""

    text: str


class Move(Struct, frozen=True):
    """This action makes a move on the step's board, such as "prepare anna"."""

    text: str


Action = Give | Wait | Until | Answer | Move


class Fail(Struct, frozen=True):
    """A try fails when the clusters reach this `goal`. The `name` selects the text for the learner."""

    name: str
    goal: Goal


class WrongPath(Struct, frozen=True):
    """These `actions` must not solve the step. `leads_to` is their result: a Fail's name, LATE or NOT_YET."""

    actions: tuple[Action, ...]
    leads_to: str


class Lesson(Struct, frozen=True):
    """A lesson has `steps`. Each step shows some of the `clusters` and `boards`. `name` identifies the lesson.

    The flags change the pictures. docs/writing-lessons.md explains their keys, which `lesson_file` maps to these names.
    """

    name: str
    minutes: int
    clusters: dict[str, Scenario]
    steps: tuple[LessonStep, ...]
    file: str = "lesson.yaml"
    boards: dict[str, Board] = {}
    folder: Path | None = None
    skips_lost_elections: bool = False
    has_simple_commits: bool = False
    shows_checks: bool = False
    shows_commit_news: bool = False
    hides_terms: bool = False
    has_short_commits: bool = False
    hides_empty_entries: bool = False

    @property
    def exam(self) -> tuple[LessonStep, ...]:
        """Return the steps that are exam questions. Most lessons have none."""
        return tuple(step for step in self.steps if step.taught_in)
