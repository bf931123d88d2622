"""Keep the state of one step of a lesson: its clusters, its judge, and the rest of its script.

Each step keeps its clusters as the learner left them. An action in an earlier step changes no later step.
"""

from __future__ import annotations

from typing import TYPE_CHECKING, NamedTuple

from raftlab.core.events import LinkChanged
from raftlab.session.lane import Lane
from raftlab.tutor.judge import Judge
from raftlab.tutor.script import Script

if TYPE_CHECKING:
    from collections.abc import Iterable, Iterator, Mapping

    from raftlab.boards.board import Board
    from raftlab.core.events import Event
    from raftlab.core.model import Cluster
    from raftlab.session.session import Session
    from raftlab.trace import Timeline
    from raftlab.tutor.steps import LessonStep
    from raftlab.tutor.text_file import StepWords


class StepStart(NamedTuple):
    """Says where each try of a step begins: the position of each cluster, and the time."""

    positions: list[int]
    at_us: int


class _Origin(NamedTuple):
    """A try of a step forks its cluster from this run, after the event at `position`."""

    timeline: Timeline
    position: int
    title: str


class PlayedStep:
    """One step and its clusters.

    - `clusters` has the state of each cluster after the last event that the judge has seen.
    - `boards` has the states that the step's board has had in this try.
    - `passed` means that the learner can go on from here.
    - `begun` means that the step's setup has run.
    - `showing` means that the learner only watches, while the clusters run until there is a verdict.
    - `result_saved` means that `LessonPlay` doesn't need to save the step's result any more.
    """

    def __init__(
        self, step: LessonStep, words: StepWords, lanes: dict[str, Lane], now_us: int, board: Board | None
    ) -> None:
        self.step = step
        self.names = list(lanes)
        self.lanes = list(lanes.values())
        self.now_us = now_us
        self.focus = self.names.index(step.focus) if step.focus in lanes else 0
        self.boards = [] if board is None else [board]
        self._start_boards = self.boards[:]
        self.judge = Judge(step, words)
        self.script = Script()
        self.passed = self.begun = self.showing = self.result_saved = False
        self.clusters: dict[str, Cluster] = {}
        self._seen: list[int] = []  # The judge has seen each cluster up to this position.
        self._start: list[_Origin] = []
        self._start_us = now_us
        self.skip_to_now()

    # -- changing steps --------------------------------------------------------------------------------------

    def restore_view(self, session: Session) -> None:
        """Put this step's clusters, focus and time into the session."""
        session.lanes = self.lanes
        session.focus, session.now_us = self.focus, self.now_us

    def save_view(self, session: Session) -> None:
        """Save the session's focus and time for `restore_view`."""
        self.focus, self.now_us = session.focus, session.now_us

    def hand_over(self) -> dict[str, Lane]:
        """Return the running clusters by name, for the next steps. This step keeps only a recording of their events."""
        running: dict[str, Lane] = {}
        for name, lane in zip(self.names, self.lanes, strict=True):
            running[name] = Lane(lane.timeline, live=lane.live, title=lane.title)
            lane.timeline, lane.live = lane.timeline.fork(lane.position), None
        return running

    def begin_after(self, earlier: PlayedStep) -> None:
        """Replace this step's clusters with copies of the clusters of `earlier`. The learner's answer stays."""
        self._start = [_Origin(lane.timeline, lane.position, lane.title) for lane in earlier.lanes]
        self.lanes = [Lane.forked(*start) for start in self._start]
        self.now_us = self._start_us = earlier.now_us
        self.skip_to_now()

    # -- a try -----------------------------------------------------------------------------------------------

    def begin(self, now_us: int) -> None:
        """Begin the first try, and remember this state for later tries."""
        self._start = [_Origin(lane.timeline, lane.position, lane.title) for lane in self.lanes]
        self._start_us = now_us
        del self.boards[:-1]
        self._start_boards = self.boards[:]
        self.begun = True
        self._begin_try(now_us)

    @property
    def start(self) -> StepStart:
        return StepStart([it.position for it in self._start], self._start_us)

    def restart(self, session: Session) -> None:
        """Begin another try from the start of the step."""
        self.lanes = [Lane.forked(*start) for start in self._start]
        # After a right answer, the board keeps nothing. Its cursor would give the answer away.
        self.boards = [it if self.judge.done else self.boards[-1].again(it) for it in self._start_boards]
        self.save_view(session)
        self.now_us = self._start_us
        self.restore_view(session)
        self._begin_try(self._start_us)

    def _begin_try(self, now_us: int) -> None:
        self.skip_to_now()
        self.script = Script(() if self.step.answer else self.step.script)
        self.judge.begin(self.clusters, now_us)
        self.judge_board(now_us)
        self.showing = self.judge.open and not self.step.allow

    def judge_board(self, now_us: int) -> None:
        """Let the judge see the newest state of the board."""
        if self.boards:
            self.judge.see_board(self.boards[-1], now_us)

    def skip_to_now(self) -> None:
        """Copy the current states into `clusters`. The judge will see only the events that come later."""
        self._seen = [lane.position for lane in self.lanes]
        self.clusters = {name: lane.state() for name, lane in zip(self.names, self.lanes, strict=True)}

    # -- what happens ----------------------------------------------------------------------------------------

    def judge_new_events(self, now_us: int) -> None:
        """Pass the new events to the judge and the script, in the order of time."""
        news = {}
        for number, lane in enumerate(self.lanes):
            if lane.position > self._seen[number]:
                news[self.names[number]] = lane.timeline.events(self._seen[number] + 1, lane.position + 1)
                self._seen[number] = lane.position
        for name, event in fold_in_order(self.clusters, news):
            self.judge.see(name, event, self.clusters[name])
            self.script.see(name, event, self.clusters[name])
        self.judge.pass_time(now_us)

    @property
    def in_past(self) -> bool:
        """Return whether a cluster's position is before the last event that the judge has seen."""
        return any(lane.position < seen for lane, seen in zip(self.lanes, self._seen, strict=True))

    def note_fork(self, number: int, position: int) -> None:
        """Handle a fork of the cluster with this `number`. The judge must see the new events after `position`."""
        if position < self._seen[number]:
            self._seen[number] = position
            self.clusters[self.names[number]] = self.lanes[number].timeline.state(position)

    def next_due_us(self) -> int | None:
        """Return the next time at which an event, a verdict or the end of a wait is due, or None."""
        dues = [self.judge.due_us(), self.script.due_us()]
        for lane in self.lanes:
            if not lane.at_end:
                dues.append(lane.timeline.time_of(lane.position + 1))
            elif lane.live is not None:
                dues.append(lane.live.next_due_us())
        return min((due for due in dues if due is not None), default=None)


def fold_in_order(clusters: dict[str, Cluster], news: Mapping[str, Iterable[Event]]) -> Iterator[tuple[str, Event]]:
    """Fold each cluster's new events into its state, in the order of time. Yield the name and the event for goals."""
    merged = [(name, event) for name, events in news.items() for event in events]
    if len(news) > 1:
        merged.sort(key=lambda it: it[1].at_us)
    for index, (name, event) in enumerate(merged, 1):
        after = merged[index][1] if index < len(merged) else None
        clusters[name].fold((event,))
        # A command changes its links one by one. A goal must see only the final network.
        if not (isinstance(event, LinkChanged) and isinstance(after, LinkChanged) and event.cause == after.cause):
            yield name, event
