"""Make the beats that an author writes. They extend a scenario's story, or they are the whole story of a lecture."""

from __future__ import annotations

from typing import TYPE_CHECKING

from raftlab.core.errors import ScenarioError
from raftlab.core.events import ClientAsked, MessageReceived
from raftlab.language import tr
from raftlab.scene.kinds import NAMES
from raftlab.scene.marks import Marks
from raftlab.scene.story.beat import Beat, Question
from raftlab.trace.query import Query

if TYPE_CHECKING:
    from collections.abc import Sequence

    from raftlab.core.scenario import StoryLine
    from raftlab.trace import Timeline

WRITTEN = 90
"""An author's beats get this weight. It is higher than the weight of normal beats, so the story keeps them."""
ALL = "all"
"""With `skip: all`, a story has only the author's beats."""


def add_lines(found: list[Beat], lines: Sequence[StoryLine], timeline: Timeline) -> list[Beat]:
    """Return the automatic beats in `found` together with the author's beats, in the order of the run.

    Raises:
        ScenarioError: A line names a beat that doesn't exist, or its `check` is false.
    """
    is_complete = any(line.skip == ALL for line in lines)
    for line in lines:
        if line.skip and not is_complete:
            after = timeline.time_of(0) + (line.at_us or 0)
            gone = [beat for beat in found if line.skip in NAMES and beat.is_about(line.skip) and beat.at_us >= after]
            gone = gone if line.at_us is None else gone[:1]
            if not gone:
                raise ScenarioError(
                    tr(
                        "the story has no beat {skip!r}, so raftlab can't skip it. Correct or remove this `skip`",
                        skip=line.skip,
                    )
                )
            found = [beat for beat in found if beat not in gone]
    written = follow(found, lines, timeline)
    for beat in written:
        beat.weight = WRITTEN
    kept = [] if is_complete else [beat for beat in found if beat not in written]
    return sorted([*written, *kept], key=lambda beat: (beat.position, beat.question is None))


def follow(found: Sequence[Beat], lines: Sequence[StoryLine], timeline: Timeline) -> list[Beat]:
    """Return one beat for each of the author's lines, except for lines with `skip`.

    Raises:
        ScenarioError: A line names a beat or a message that doesn't exist, or its `check` is false.
    """
    beats: list[Beat] = []
    start, position = timeline.time_of(0), -1
    for line in lines:
        if line.skip:
            continue  # `add_lines` handles `skip`. A story that has only the author's lines has nothing to skip.
        after = start + (line.at_us or 0)
        last = beats[-1] if beats else None
        if line.see:
            beat = next(
                (it for it in found if it.kind == line.see and it.position > position and it.at_us >= after), None
            )
            if beat is None:
                raise ScenarioError(
                    tr(
                        "the story has no beat {see!r} after {time}. "
                        "Check the name in `see`, the time in `at`, and the order of your `beats`",
                        see=line.see,
                        time=_seconds(timeline, position),
                    )
                )
        elif line.message:
            place = _next_message(timeline, line.message, max(position + 1, timeline.index_at(after - 1) + 1))
            beat = Beat("message", place, timeline.time_of(place))
            if line.timers:  # Heartbeats arrive together. The picture must show all restarted timers.
                beat.action_end = timeline.index_at(beat.at_us)
            if line.on_its_way:
                before = timeline.index_at(beat.at_us - 1)
                beat = Beat("own", before, timeline.time_of(before), coming_position=place)
        elif line.at_us is not None:
            place = timeline.index_at(after)
            beat = Beat("own", place, timeline.time_of(place), shows_reach=line.bars)
        else:
            place = max(0, position)
            beat = Beat("own", place, timeline.time_of(place), picture_of=last)
        position = beat.position
        if line.ask:
            question = Question(tuple(map(tr, line.options)), line.right - 1, tr(line.because))
            beat = Beat("ask", beat.position, beat.at_us, tr(line.ask), question=question, picture_of=beat)
        elif line.say:
            beat.sentence, beat.reason = tr(line.say), tr(line.why)
        elif line.why:
            beat.reason = tr(line.why)
        beat.is_written = True
        beat.marked, beat.has_timers = _marks(line.mark, timeline), line.timers
        beat.frames = tuple((tr(label), nodes) for label, nodes in line.frames)
        if line.check and not Query(line.check).holds(timeline.state(timeline.step_end(position))):
            raise ScenarioError(
                tr(
                    "the check `{check}` isn't true at {time}. Correct this check, or the time of its beat",
                    check=line.check,
                    time=_seconds(timeline, position),
                )
            )
        beats.append(beat)
    return beats


def _next_message(timeline: Timeline, way: tuple[str, ...], start: int) -> int:
    for place, event in enumerate(timeline.events(start), start):
        if isinstance(event, MessageReceived) and (event.sender, event.node) == way:
            return place
    raise ScenarioError(
        tr(
            "no message from {sender} reaches {receiver} after {time}",
            sender=way[0],
            receiver=way[1],
            time=_seconds(timeline, start - 1),
        )
    )


def _seconds(timeline: Timeline, position: int) -> str:
    return f"{(timeline.time_of(max(0, position)) - timeline.time_of(0)) / 1e6:.3f} s"


def _marks(names: tuple[str, ...], timeline: Timeline) -> Marks:
    """Sort the names of an author's `mark` into nodes, clients and commands."""
    if not names:
        return Marks()
    nodes = timeline.state(len(timeline) - 1).nodes
    requests = map(timeline.event, timeline.postings("ClientAsked"))
    clients = {tr("client"), *(it.client for it in requests if isinstance(it, ClientAsked))}
    return Marks(
        commands=tuple(it for it in names if it not in nodes and it not in clients),
        clients=tuple(it for it in names if it in clients),
        compared=tuple(it for it in names if it in nodes),
    )
