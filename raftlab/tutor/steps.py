"""The kinds of steps that a lesson has: read, watch, ask, predict and act.

Each kind is one class. It says which keys it has in lesson.yaml, which sections it needs in the text, what counts as an
answer, and when the learner can go on. The rest of raftlab looks at the data that all steps have. Only the screen asks
for the kind, to choose its keys. To add a kind, write a class here and put it into KINDS.
"""

from __future__ import annotations

from typing import TYPE_CHECKING, Any, ClassVar

from msgspec import Struct

from raftlab.core.errors import CommandError
from raftlab.tutor.lesson import LATE, NOT_YET, Answer, Fail, WrongPath

if TYPE_CHECKING:
    from raftlab.core.scenario import StoryLine
    from raftlab.scene.tables import Table
    from raftlab.tutor.lesson import Action, Goal
    from raftlab.tutor.lesson_file import StepFields


class Step(Struct, frozen=True, kw_only=True):
    """What all kinds of steps have. Each kind fills in what it needs.

    `line` is the step's line in lesson.yaml. `show` names the clusters beside the text, and `focus` the one that gets
    the commands. `board` names the step's board, if it has one. The board can have the focus, too.
    `setup` happens before the learner sees the step.

    With an `answer`, the step asks a question. Without `options`, the learner types the answer. `script` is what
    happens to the clusters, at the start of the step or after the answer. They must reach the `goal`, and none of
    `fails`.
    `allow` lists the command words that the learner can use. `beats` are moments that the picture must tell, in their
    order. Their times count from the start of the step.

    `tables` are shown below the cluster. `offer` has commands that the learner can send without typing them.

    `lessons --check` plays the `solution` and the `wrong` paths.
    """

    id: str
    line: int
    show: tuple[str, ...]
    focus: str
    board: str = ""
    setup: tuple[Action, ...] = ()
    answer: str = ""
    options: tuple[str, ...] = ()
    script: tuple[Action, ...] = ()
    goal: Goal | None = None
    fails: tuple[Fail, ...] = ()
    allow: tuple[str, ...] = ()
    beats: tuple[StoryLine, ...] = ()
    tables: tuple[Table, ...] = ()
    offer: tuple[str, ...] = ()
    hints: int = 0
    solution: tuple[Action, ...] = ()
    wrong: tuple[WrongPath, ...] = ()

    kind: ClassVar[str]
    required: ClassVar[tuple[str, ...]] = ()
    """The keys that a step of this kind must have in lesson.yaml."""
    optional: ClassVar[tuple[str, ...]] = ()
    optional_sections: ClassVar[tuple[str, ...]] = ()
    wanted: ClassVar[str] = ""
    """What the tutor says if the learner wants to go on too early."""
    verdicts: ClassVar[tuple[str, str]] = ("", "")
    """The words above what the tutor says: after a right try, and after a wrong one."""

    @staticmethod
    def read(fields: StepFields) -> dict[str, Any]:
        """Return this kind's own data from lesson.yaml."""
        return {}

    @property
    def sections(self) -> tuple[str, ...]:
        """The sections that the step's text must have, besides its hints."""
        return ()

    def read_answer(self, text: str) -> str:
        """Return what the learner typed in the form of `answer`.

        Raises:
            CommandError: this can't be an answer.
        """
        raise CommandError("this step asks no question")

    def is_done(self, right: bool | None) -> bool:
        """Return whether the learner can go on. `right` is the verdict, None before there is one."""
        return bool(right)


class ReadStep(Step, frozen=True, kw_only=True):
    """Text beside a cluster that doesn't move."""

    kind = "read"

    def is_done(self, right: bool | None) -> bool:
        return True


class WatchStep(Step, frozen=True, kw_only=True):
    """The clusters run until they reach the goal."""

    kind = "watch"
    required = ("until",)
    optional = ("within", "holds-for", "then")
    optional_sections = ("right",)

    @staticmethod
    def read(fields: StepFields) -> dict[str, Any]:
        return {"goal": fields.goal("until"), "script": fields.actions("then")}

    @property
    def sections(self) -> tuple[str, ...]:
        return ("goal",)

    def is_done(self, right: bool | None) -> bool:
        return right is not None


class AskStep(Step, frozen=True, kw_only=True):
    """A question. The answer is one of the options, or a whole number."""

    kind = "ask"
    wanted = "First answer the question."
    verdicts = ("Right.", "Not yet.")
    required: ClassVar[tuple[str, ...]] = ("answer",)
    optional: ClassVar[tuple[str, ...]] = ("options", "wrong", "hints")

    @staticmethod
    def read(fields: StepFields) -> dict[str, Any]:
        options: tuple[str, ...] = ()
        if "options" in fields:
            options = fields.names("options")
            if len(options) < 2:
                fields["options"].wrong("a choice needs at least two options")
            if "wrong" in fields:
                fields["wrong"].wrong("with options, every other option is a wrong answer. Leave 'wrong' out")
            answer = fields["answer"].choice(options) if options else ""
            wrong = tuple(option for option in options if option != answer)
        else:
            answer = str(fields["answer"].integer())
            wrong = tuple(str(item.integer()) for item in fields["wrong"].items()) if "wrong" in fields else ()
            if "wrong" not in fields:
                fields["answer"].wrong("this question also needs 'wrong': a list of wrong numbers, such as [2, 5]")
            elif answer in wrong or not wrong:
                fields["wrong"].wrong(f"'wrong' lists at least one number, and not the right one ({answer})")
        return {
            "answer": answer,
            "options": options,
            "hints": fields["hints"].integer(0, 9) if "hints" in fields else 0,
            "solution": (Answer(answer),),
            "wrong": tuple(WrongPath((Answer(text),), text) for text in wrong),
        }

    @property
    def sections(self) -> tuple[str, ...]:
        options = [f"option {option}" for option in self.options]
        general = [] if self.options else ["wrong"]
        return ("question", *options, "right", *general, *(f"wrong {path.leads_to}" for path in self.wrong))

    def read_answer(self, text: str) -> str:
        if not self.options:
            try:
                return str(int(text))
            except ValueError:
                raise CommandError(f"the answer must be a whole number, not {text!r}") from None
        if text.isdecimal() and 1 <= int(text) <= len(self.options):
            return self.options[int(text) - 1]
        if text not in self.options:
            raise CommandError(f"there is no answer {text!r}. Choose one of {', '.join(self.options)}")
        return text


class PredictStep(AskStep, frozen=True, kw_only=True):
    """A question that the cluster answers: after the learner's answer, the script runs until the goal is reached."""

    kind = "predict"
    wanted = "First say what you expect."
    verdicts = ("Right.", "It went differently.")
    required = ("options", "answer", "shows")
    optional = ("then", "hints", "within", "holds-for")

    @staticmethod
    def read(fields: StepFields) -> dict[str, Any]:
        return {**AskStep.read(fields), "goal": fields.goal("shows"), "script": fields.actions("then")}

    def is_done(self, right: bool | None) -> bool:
        return right is not None


class ActStep(Step, frozen=True, kw_only=True):
    """The learner gives commands until the clusters reach the goal."""

    kind = "act"
    wanted = "First do your task. h gives you a hint."
    verdicts = ("Done.", "Not yet.")
    required = ("allow", "goal", "hints", "solution", "wrong")
    optional = ("holds-for", "within", "offer", "fail")

    @staticmethod
    def read(fields: StepFields) -> dict[str, Any]:
        fails = fields.fails("fail")
        wrong = fields.wrong_paths("wrong", (*(fail.name for fail in fails), LATE, NOT_YET))
        return {
            "allow": tuple(item.choice(fields.commands) for item in fields["allow"].items()),
            "goal": fields.goal("goal"),
            "fails": fails,
            "offer": fields["offer"].texts() if "offer" in fields else (),
            "hints": fields["hints"].integer(1, 9),
            "solution": fields.actions("solution"),
            "wrong": wrong,
        }

    @property
    def sections(self) -> tuple[str, ...]:
        return ("goal", "right", "wrong", *(f"wrong {fail.name}" for fail in self.fails))


KINDS: dict[str, type[Step]] = {kind.kind: kind for kind in (ReadStep, WatchStep, AskStep, PredictStep, ActStep)}
