"""This package reads lessons, judges the answers, and saves the learner's progress.

A lesson is data: lesson.yaml and text.en.md. Nothing here acts on a cluster. `session.lesson.play` does that.
"""

from raftlab.tutor.judge import FULL_CREDIT, Judge, Verdict
from raftlab.tutor.lesson import Lesson
from raftlab.tutor.library import lesson_names, open_lesson
from raftlab.tutor.progress import Progress
from raftlab.tutor.text_file import Words

__all__ = ["FULL_CREDIT", "Judge", "Lesson", "Progress", "Verdict", "Words", "lesson_names", "open_lesson"]
