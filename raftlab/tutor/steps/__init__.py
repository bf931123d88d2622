"""A lesson has these kinds of steps: read, watch, ask, predict, order, numbers and act.

Each kind is one class. The class defines its keys in lesson.yaml, its sections in the text, and its valid answers. It
also decides when the learner can go on. Most other code uses only the fields of `LessonStep`. To add a kind, write a
class in this package and put it into KINDS. If the kind needs new keys or a new look, also change
`session.lesson.controls` and the screens.
"""

from raftlab.tutor.steps.activities import ActStep, ReadStep, WatchStep
from raftlab.tutor.steps.base import LessonStep
from raftlab.tutor.steps.questions import AskStep, NumbersStep, OrderStep, PredictStep

__all__ = ["KINDS", "ActStep", "AskStep", "LessonStep", "PredictStep", "ReadStep", "WatchStep"]

KINDS: dict[str, type[LessonStep]] = {
    kind.kind: kind for kind in (ReadStep, WatchStep, AskStep, PredictStep, OrderStep, NumbersStep, ActStep)
}
