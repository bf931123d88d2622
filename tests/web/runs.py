"""Plays all scenarios and lessons. The same file runs here and in the browser."""

from __future__ import annotations

from hashlib import sha256

from raftlab.session.lesson.play import LessonPlay
from raftlab.session.opening import open_scenario, scenario_names
from raftlab.session.parts import recorded
from raftlab.trace.codec import encode_block
from raftlab.tutor.library import lesson_names, open_lesson
from raftlab.tutor.progress import Progress


def all_runs(every: int = 1) -> dict[str, list[str]]:
    """Return the number and the hash of the events, for each scenario and for each step of each lesson.

    With `every=3`, play only every third scenario and lesson.
    """
    scenarios = {f"scenario {name}": [_hash(recorded(open_scenario(name)))] for name in scenario_names()[::every]}
    return scenarios | {f"lesson {name}": list(_steps(name)) for name in lesson_names()[::every]}


def _steps(name):
    play = LessonPlay(*open_lesson(name), Progress())
    while True:
        if play.step.solution or play.step.goal:
            play.follow(play.step.solution)
            play.conclude()
        assert play.passed, (name, play.step.id)
        yield " ".join([play.step.id, *map(_hash, play.session.lanes)])
        if not play.next():
            return


def _hash(lane):
    events = list(lane.timeline.events(0, len(lane.timeline)))
    return f"{len(events)}:{sha256(encode_block(events)).hexdigest()[:16]}"
