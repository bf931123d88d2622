"""In a live part of a lecture, the teacher's own crashes bring up the part's questions."""

from __future__ import annotations

from typing import TYPE_CHECKING, NamedTuple

from raftlab.core.commands import Crash
from raftlab.core.model import CRASHED
from raftlab.scene.reach import members, reached, runs
from raftlab.scene.story.after_action import who_still_runs

if TYPE_CHECKING:
    from collections.abc import Sequence

    from raftlab.core.commands import AnyCommand
    from raftlab.scene.show import Show
    from raftlab.scene.story.beat import Beat


class LiveQuestion(NamedTuple):
    """The question of `beat` appears once, directly after an action that leaves `down` nodes crashed."""

    beat: Beat
    down: int


def crashed_count(show: Show, beat: Beat) -> int:
    """Return the number of crashed nodes at a beat."""
    return sum(node.status is CRASHED for node in show.timeline.state(beat.position).nodes.values())


def open_questions(questions: Sequence[LiveQuestion], show: Show, seen: Sequence[Beat]) -> list[LiveQuestion]:
    """Return the questions that aren't in the beats `seen`. If `show` ends with a pause or a cut, return none."""
    if not questions or not _has_only_crashes(show):
        return []
    asked = [it.question for it in seen]
    return [it for it in questions if it.beat.question not in asked]


def _has_only_crashes(show: Show) -> bool:
    """Return whether, at the last beat, the nodes that haven't crashed are running and connected."""
    cluster = show.timeline.state(show.beats[-1].position)
    others = {name for name in members(cluster) if cluster.nodes[name].status is not CRASHED}
    return all(runs(cluster, name) and others <= {*reached(cluster, name)} for name in others)


def ask_if_due(question: LiveQuestion, show: Show, command: AnyCommand | None) -> None:
    """Put the question into the beats that follow a command, if the right number of nodes is down."""
    first = show.beats[0]
    if question.down != crashed_count(show, first):
        return
    if isinstance(command, Crash):  # The normal reason would reveal the answer.
        first.reason = who_still_runs(show.timeline.state(first.position))
    # Confirmations that are on their way can still commit an entry. This would contradict the answer.
    commit_follows = len(show.beats) > 1 and show.beats[1].kind == "entry.commit"
    show.ask_after(1 if commit_follows else 0, question.beat)
