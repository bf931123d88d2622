"""In these kinds of steps, the learner answers no question: read, watch and act."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

from raftlab.documents.settings import PARAMETERS
from raftlab.language import tr
from raftlab.tutor.lesson import LATE, NOT_YET
from raftlab.tutor.steps.base import LessonStep

if TYPE_CHECKING:
    from raftlab.tutor.step_fields import StepFields


class ReadStep(LessonStep, frozen=True, kw_only=True):
    """This step shows a text beside a cluster that doesn't move."""

    kind = "read"
    optional = ("game",)

    @staticmethod
    def read(fields: StepFields) -> dict[str, Any]:
        return {"game": "game" in fields and fields["game"].boolean()}

    def is_done(self, right: bool | None) -> bool:
        return True


class WatchStep(LessonStep, frozen=True, kw_only=True):
    """In this step, the learner watches the clusters run until they reach the goal."""

    kind = "watch"
    plays_by_itself = True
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


class ActStep(LessonStep, frozen=True, kw_only=True):
    """The learner gives commands until the clusters reach the goal."""

    kind = "act"
    is_task = True
    wanted = tr("First do your task.")
    right_title = tr("Done.")
    wrong_title = tr("Not yet.")
    required = ("allow", "goal", "hints", "solution", "wrong")
    optional = ("holds-for", "within", "offer", "menu", "parameters", "experiment", "tested-by", "fail", "skip-hints")

    @staticmethod
    def read(fields: StepFields) -> dict[str, Any]:
        fails = fields.fails("fail")
        wrong = fields.wrong_paths("wrong", (*(fail.name for fail in fails), LATE, NOT_YET))
        parameters = fields["parameters"].items() if "parameters" in fields else ()
        tests = fields["tested-by"].items() if "tested-by" in fields else ()
        skips = fields["skip-hints"].items() if "skip-hints" in fields else ()
        allow = tuple(item.choice(fields.commands) for item in fields["allow"].items())
        if not allow:
            fields["allow"].wrong(tr("a task needs at least one command, such as [crash]"))
        offer = fields["offer"].texts() if "offer" in fields else ()
        return {
            "allow": allow,
            "goal": fields.goal("goal"),
            "fails": fails,
            "offer": offer,
            "menu": fields["menu"].texts() if "menu" in fields else offer,
            "parameters": tuple(item.choice(PARAMETERS) for item in parameters),
            "experiment": "experiment" in fields and fields["experiment"].boolean(),
            "tested_by": tuple(item.choice(fields.commands) for item in tests),
            "hints": fields["hints"].integer(1, 9),
            "skip_hints": tuple(fields.query(item, fields.focus) for item in skips),
            "solution": fields.actions("solution"),
            "wrong": wrong,
        }

    @property
    def sections(self) -> tuple[str, ...]:
        return ("goal", "right", "wrong", *(f"wrong {fail.name}" for fail in self.fails))  # not translated
