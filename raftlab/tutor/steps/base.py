"""Define the data that all kinds of steps have, and the methods that a kind can replace."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any, ClassVar, Final

from msgspec import Struct

from raftlab.core.errors import CommandError
from raftlab.language import tr
from raftlab.tutor.lesson import Fail, WrongPath

if TYPE_CHECKING:
    from collections.abc import Mapping

    from raftlab.core.scenario import StoryLine
    from raftlab.scene.tables import Table
    from raftlab.trace.query import Query
    from raftlab.tutor.lesson import Action, Goal
    from raftlab.tutor.step_fields import StepFields


MOST_DIGITS: Final = 6
"""A typed number has at most this many digits, and no sign."""


class LessonStep(Struct, frozen=True, kw_only=True):
    """The data that all kinds of steps have. Each kind fills in the fields that it needs.

    `line` is the step's line in lesson.yaml. `show` names the clusters beside the text. `board` names the step's board,
    if it has one. `focus` names the cluster or board that gets the commands. The actions in `setup` run before the
    learner sees the step.

    With an `answer`, the step asks a question. Without `options`, the learner types the answer. The actions in `script`
    run at the start of the step, or after the answer to a question. The clusters must reach the `goal`, and must not
    reach any of the `fails`.

    `allow` names the commands that the learner can use. `parameters` names what the command `set` can change. With
    `experiment`, the learner gives only one command, and then the clusters run until there is a verdict.

    Normally, the picture pauses shortly before a try would fail, so the learner can still prevent the failure.
    `tested_by` names the commands that end a try, such as `propose`. After these commands, there is no such pause.

    `beats` are moments that the picture must show, in this order. Their times count from the start of the step.

    `tables` appear below the cluster. `offer` has commands that the learner can choose instead of typing them.

    A question with `taught_in` belongs to an exam. `taught_in` names the lesson that teaches the answer.

    `lessons --check` plays the `solution` and the `wrong` paths.
    """

    id: str
    line: int
    show: tuple[str, ...]
    focus: str
    board: str = ""
    setup: tuple[Action, ...] = ()
    answer: str = ""
    unit: str = ""  # The learner can type this unit after a number, such as "ms".
    options: tuple[str, ...] = ()
    parts: tuple[str, ...] = ()  # These name the sentences to put in order, or the numbers to type.
    script: tuple[Action, ...] = ()
    goal: Goal | None = None
    fails: tuple[Fail, ...] = ()
    allow: tuple[str, ...] = ()
    parameters: tuple[str, ...] = ()
    experiment: bool = False
    tested_by: tuple[str, ...] = ()
    real_etcd: tuple[str, ...] = ()  # These are names of optional demonstrations from `lab.demos`.
    game: bool = False  # If this is true, the step offers the game in which the learner tries to break Raft.
    beats: tuple[StoryLine, ...] = ()
    on_the_way: tuple[str, ...] = ()  # The first picture shows the oldest message from this sender to this receiver.
    tables: tuple[Table, ...] = ()
    offer: tuple[str, ...] = ()
    menu: tuple[str, ...] = ()  # A student can choose these commands. Normally, they are the same as in `offer`.
    hints: int = 0
    skip_hints: tuple[Query, ...] = ()  # While a query is true, the learner doesn't need the hint at the same place.
    taught_in: str = ""
    solution: tuple[Action, ...] = ()
    wrong: tuple[WrongPath, ...] = ()

    kind: ClassVar[str]
    is_task: ClassVar[bool] = False
    """The learner gives commands to reach a goal, and can try again after a failure."""
    plays_by_itself: ClassVar[bool] = False
    """The learner only starts the clusters, and watches them."""
    is_prediction: ClassVar[bool] = False
    """The learner answers only once. Then the clusters show the right answer."""
    required: ClassVar[tuple[str, ...]] = ()
    """A step of this kind must have these keys in lesson.yaml."""
    optional: ClassVar[tuple[str, ...]] = ()
    """A step of this kind can have these keys in lesson.yaml."""
    optional_sections: ClassVar[tuple[str, ...]] = ()
    """The step's text can have these sections, besides the necessary `sections`."""
    wanted: ClassVar[str] = ""
    """If the learner tries to go on too early, this text appears."""
    right_title: ClassVar[str] = ""
    wrong_title: ClassVar[str] = ""
    """The verdict has one of these two titles."""

    @staticmethod
    def read(fields: StepFields) -> dict[str, Any]:
        """Read the keys that only this kind of step has, and return them as arguments for the class."""
        return {}

    @property
    def sections(self) -> tuple[str, ...]:
        """Return the sections that the step's text must have, besides its hints."""
        return ()

    @property
    def only_key(self) -> str:
        """Return the key in the step's table of values. Return "" if the step shows several keys, or none."""
        keys = [name for table in self.tables if table.kind == "values" for name in table.names]
        return keys[0] if len(keys) == 1 else ""

    def read_answer(self, text: str) -> str:
        """Return the learner's input in the same format as `answer`, so that the judge can compare the two.

        Raises:
            CommandError: the text is not a valid answer.
        """
        raise CommandError(tr("this step asks no question"))

    def type_key(self, typed: str, key: str) -> str:
        """Add a pressed key to the typed answer, and return the result. `key` is a digit, or " " to end a number."""
        return (typed + key).strip()[-MOST_DIGITS:]

    def missing(self, typed: str) -> str:
        """Return a sentence that asks for the missing input, or "" if the answer is complete."""
        return "" if typed else tr("Type a number first.")

    def form(self, typed: str, labels: Mapping[str, str], cursor: str) -> list[str]:
        """Return the lines that show a typed answer, in Markdown. `labels` has the text of each option."""
        return [tr("Answer: {typed}{cursor}", typed=bold(typed), cursor=cursor)]

    def form_after_mistake(self, wrong: str, labels: Mapping[str, str], cursor: str) -> list[str]:
        """Return an empty form for the next try, and the wrong answer below it."""
        return [*self.form("", labels, cursor), tr("Your last answer: ✗ {answer}", answer=wrong)]

    @property
    def spoken_answer(self) -> str:
        """Return the right answer of a question without options, with commas between its numbers."""
        return ", ".join(self.answer.split())

    def lines_on_slide(self, labels: Mapping[str, str], *, solved: bool) -> list[str]:
        """Return the lines that show the question's parts on a slide. With `solved`, they also show the answer."""
        return []

    def mistake(self, answer: str) -> str:
        """Return the name of the text that explains a wrong answer."""
        return answer

    def is_done(self, right: bool | None) -> bool:
        """Return whether the learner can go on. `right` says whether the learner was right (None: not decided yet)."""
        return bool(right)


def bold(text: str) -> str:
    """Return a text in bold Markdown. An empty text stays empty."""
    return f"**{text}**" if text else ""
