"""What a lesson is: clusters, and the steps that the learner goes through. Pure data, without its text.

The text is in a file of its own (see `text_file`), so a translation is one file. A step never waits for a clock. It
waits for a goal: queries on the state of its clusters. A goal can have to hold for a while, and to be reached within a
simulated time. Times are in microseconds. Clusters have the names that lesson.yaml gives them.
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
    from raftlab.tutor.steps import Step

GENERAL = ""
"""The name of the words for any wrong answer that has none of its own, and of a goal not reached in time."""

LATE = "late"
NOT_YET = "not-yet"
"""What a wrong path may lead to besides the step's named failures: time ran out; nothing is decided."""


class Goal(Struct, frozen=True):
    """Queries that hold together, each of its own cluster; for a while; within a time from when it was set.

    `on_board` must hold for the step's board at the same time.
    """

    queries: tuple[tuple[str, Query], ...]
    holds_for_us: int = 0
    within_us: int | None = None
    on_board: Query | None = None


class Give(Struct, frozen=True):
    """An action: a command to a cluster."""

    command: AnyCommand
    cluster: str


class Wait(Struct, frozen=True):
    """An action: let simulated time pass."""

    for_us: int


class Until(Struct, frozen=True):
    """An action: let the clusters live until a goal holds (or its time is over)."""

    goal: Goal


class Answer(Struct, frozen=True):
    """An action: what the learner would type or choose."""

    text: str


class Move(Struct, frozen=True):
    """An action: a move on the step's board, such as "prepare anna"."""

    text: str


Action = Give | Wait | Until | Answer | Move


class Fail(Struct, frozen=True):
    """A wrong turn that has a name, and words of its own."""

    name: str
    goal: Goal


class WrongPath(Struct, frozen=True):
    """Actions that must not solve a step, and what they lead to: a Fail's name, LATE or NOT_YET."""

    actions: tuple[Action, ...]
    leads_to: str


class Lesson(Struct, frozen=True):
    """A lesson. `name` is its slug; its steps show `clusters` and `boards`, one or two at a time."""

    name: str
    minutes: int
    clusters: dict[str, Scenario]
    steps: tuple[Step, ...]
    file: str = "lesson.yaml"
    boards: dict[str, Board] = {}
    folder: Path | None = None

    @property
    def exam(self) -> tuple[Step, ...]:
        """The questions whose first try counts. Most lessons have none."""
        return tuple(step for step in self.steps if step.taught_in)

    def step(self, identifier: str) -> Step | None:
        """The step of that id."""
        return next((step for step in self.steps if step.id == identifier), None)
