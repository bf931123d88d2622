"""Define a part: a section of a lecture, or one step of a lesson on a projector.

Teachers and the lecture's file call a part a "scene". In the code, a `Scene` is one frame of the animation.
"""

from __future__ import annotations

from typing import TYPE_CHECKING

from msgspec import Struct

from raftlab.language import tr
from raftlab.session.player import Player

if TYPE_CHECKING:
    from collections.abc import Callable, Sequence

    from raftlab.scene.sheet import Sheet
    from raftlab.session.lesson.outlook import Outcome
    from raftlab.trace import Timeline


class Task(Struct, frozen=True):
    """A task of a lesson. The teacher can solve it, or show the lesson's solution.

    Attributes:
        allowed: The task allows these commands.
        needed: The lesson's solution gives these commands. It is None if the solution needs more than commands.
        entries: The key `w` writes these entries first, because the lesson's texts can name them.
        offered: The students vote on these commands. The key `w` sends the highlighted one.
        last_slide: The solution begins after this slide.
        goal: This text names the goal.
        reasons: For the name of each failure, this has the captions of the lesson's explanation.
        outcome: This function returns whether a run has reached the goal, or has failed, up to a position.
            It is None if one run isn't enough to tell this.
        solved_slide: The solution ends with this slide. Its explanation follows.
    """

    allowed: tuple[str, ...]
    needed: frozenset[str] | None
    entries: tuple[str, ...]
    offered: tuple[str, ...]
    last_slide: int
    goal: str
    reasons: dict[str, list[Sheet]]
    outcome: Callable[[Timeline, int], Outcome] | None
    solved_slide: int = 0


class Part(Struct):
    """One item of a `Presenter`. Students should remember its `rule`. Only the teacher sees its `notes`.

    After the teacher's own actions, the lecture returns to the part's prepared beats, unless `is_live` is true.
    `without` is the same part with a rule switched off. `lecture` has the title and the subtitle of the lecture.
    It is None for a scenario, a trace or a lesson. Such a part has no title slide.
    `before_buyer` and `explains_old_entries` come from the lecture's file (see `LecturePart`).
    """

    name: str
    title: str
    open: Callable[[], Player]
    rule: str = ""
    notes: str = ""
    without: Part | None = None
    player: Player | None = None
    is_live: bool = False
    lecture: tuple[str, str] | None = None
    task: Task | None = None
    before_buyer: str = ""
    explains_old_entries: bool = False
    minutes: float = 0  # The author has planned this time for the part.
    is_extra: bool = False  # The lecture ends before such a part. The teacher can choose it from the list.
    handout: tuple[tuple[int, str], ...] = ()  # The handout shows these beats (from 0), each with its own text.
    questions: tuple[str, ...] = ()  # Each line has a question and its answer.
    first_slide: int = 0  # In a lesson, the part's first slide has this number, from 1.
    lesson_slides: int = 0  # The whole lesson has this many slides.

    def title_slide(self, planned: Sequence[Part]) -> tuple[str, str]:
        """Return the title, and this part's place among the `planned` parts of its lecture."""
        if self.is_extra:
            return self.title, tr("Extra scene")
        number, count = planned.index(self) + 1, sum(not it.is_extra for it in planned)
        return self.title, tr("Scene {number} of {count}", number=number, count=count)

    @property
    def printed_notes(self) -> str:
        """The questions and the notes. The teacher's window has no room for both, and shows each answer in its step."""
        return "\n".join((*self.questions, self.notes if self.notes.strip() else ""))

    def begin(self) -> Player:
        """Return the part's player. Create the player at the first call."""
        if self.player is None:
            self.player = self.open()
        return self.player


def all_notes(parts: Sequence[Part]) -> str:
    """Return one text with the title, the planned time and the teacher's notes of each part."""
    notes = []
    for number, part in enumerate(parts, 1):
        time = tr("Planned time: {minutes:g} min", minutes=part.minutes) + "\n" if part.minutes else ""
        title = tr("Extra: {title}", title=part.title) if part.is_extra else part.title
        notes.append(f"{number}. {title}\n{time}{part.printed_notes}\n")
    return "\n".join(notes)
