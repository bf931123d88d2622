"""Make the tables below a lesson's clusters. Some tables go into the picture instead, as labels of the nodes."""

from __future__ import annotations

from typing import TYPE_CHECKING

from msgspec.structs import replace

from raftlab.language import tr
from raftlab.scene.details.times import with_timers, with_trips

if TYPE_CHECKING:
    from raftlab.scene.scene import Scene
    from raftlab.scene.sheet import Rows
    from raftlab.scene.tables import Table
    from raftlab.session.lesson.play import LessonPlay
    from raftlab.trace import Timeline


def tables_for(play: LessonPlay, cluster: int) -> list[Table]:
    """Return the step's tables for one of its clusters."""
    states = [it.state() for it in play.session.lanes]
    # The timer bars of all clusters have the same scale, so that people can compare them.
    longest_us = max(it.parameters.election_timeout_max_us for it in states) if len(states) > 1 else 0
    # A table can name nodes of both clusters. Each cluster gets only the rows of its own nodes.
    foreign = {name for it in states for name in it.nodes} - {*states[cluster].nodes}
    # A table without names, such as `voters: []`, only switches on the labels in the picture.
    return [
        replace(it, full_us=longest_us, names=tuple(name for name in it.names if name not in foreign))
        for it in play.step.tables
        if it.names and (play.verdict is not None or not it.comes_later)
    ]


class StepTables:
    """The tables of the step that `play` is at."""

    def __init__(self, play: LessonPlay) -> None:
        self._play = play
        self._cache: dict[int, tuple[object, Rows]] = {}  # For each cluster: the last arguments, and their rows.

    @property
    def kinds(self) -> list[str]:
        return [it.kind for it in self._play.step.tables]

    @property
    def are_the_answer(self) -> bool:
        """Return whether an `ask` step's only table has commit indices. Such a table would give away the answer."""
        return self._play.step.kind == "ask" and self.kinds == ["commits"]

    @property
    def are_hidden(self) -> bool:
        """Return whether the learner must first find the answer that the table has."""
        return self.are_the_answer and not (self._play.verdict and self._play.verdict.right)

    @property
    def are_in_picture(self) -> bool:
        """Return whether the step's only table has election timers, or the round trips of two clusters."""
        return self.kinds == ["timers"] or (self.kinds == ["round-trips"] and self._has_two_clusters)

    @property
    def _has_two_clusters(self) -> bool:
        return len(self._play.session.lanes) > 1

    def rows(self, cluster: int, timeline: Timeline, position: int, *, headings: bool) -> Rows:
        """Return the rows for one cluster, after the event at `position`."""
        arguments = (self._play.step.tables, self._play.verdict is None, timeline, position, headings)
        # The screen calls this method for every frame, so cache the rows.
        if cluster not in self._cache or self._cache[cluster][0] != arguments:
            tables = tables_for(self._play, cluster)
            rows = tuple(row for it in tables for row in it.rows(timeline, position, heading=headings))
            self._cache[cluster] = arguments, rows
        return self._cache[cluster][1]

    def put_into(self, scene: Scene, rows: Rows, *, is_playing: bool) -> Scene:
        """Return the scene with each node's time from the `rows`. Use this only if `are_in_picture` is true."""
        if self.kinds == ["round-trips"]:
            return replace(scene, before=with_trips(scene.before, rows), after=with_trips(scene.after, rows))
        if not is_playing and self._play.verdict is None and not scene.reason:
            scene = replace(scene, reason=self._about_timers(scene))
        return replace(scene, before=with_timers(scene.before, rows), after=with_timers(scene.after, rows))

    def _about_timers(self, scene: Scene) -> str:
        if any(row.role == "candidate" for row in scene.after.rows):
            return tr("Each small clock is a timer. If a candidate's timer runs out, the candidate asks again.")
        if self._has_two_clusters:
            return tr("Each small clock is a timer. Both clusters use the same scale.")
        return tr("Each small clock is a timer. Its filled part is the time that is left.")
