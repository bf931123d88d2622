"""Make the beats that an author writes. They extend a scenario's story, or they are the whole story of a lecture."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from raftlab.core.errors import ScenarioError
from raftlab.core.events import ClientAsked, MessageDropped, MessageReceived
from raftlab.language import tr
from raftlab.scene.kinds import NAMES
from raftlab.scene.marks import Marks
from raftlab.scene.story.beat import Beat, Look, Question

if TYPE_CHECKING:
    from collections.abc import Sequence

    from raftlab.core.scenario import StoryLine
    from raftlab.trace import Timeline


WRITTEN: Final = 90
"""An author's beats get this weight. It is higher than the weight of normal beats, so the story keeps them."""
ALL: Final = "all"
"""With `skip: all`, a story has only the author's beats."""


def add_lines(automatic: list[Beat], lines: Sequence[StoryLine], timeline: Timeline) -> list[Beat]:
    """Return the `automatic` beats together with the author's beats, in the order of the run.

    Raises:
        ScenarioError: A line names a beat that doesn't exist, or its `check` is false.
    """
    skips_all = any(line.skip == ALL for line in lines)
    for line in lines:
        if line.skip and not skips_all:
            skipped = _skipped(automatic, line, timeline)
            automatic = [beat for beat in automatic if beat not in skipped]
    written = follow(automatic, lines, timeline)
    for beat in written:
        beat.weight = WRITTEN
    kept = [] if skips_all else [beat for beat in automatic if beat not in written]
    # At the same position, the author's beats come first. So no automatic beat answers a question too early.
    return sorted([*written, *kept], key=lambda beat: beat.position)


def _skipped(automatic: list[Beat], line: StoryLine, timeline: Timeline) -> list[Beat]:
    """Return the beats that a line skips: all beats of its kind, or only the first one from the line's time on."""
    after_us = timeline.time_of(0) + (line.at_us or 0)
    beats = [beat for beat in automatic if line.skip in NAMES and beat.is_about(line.skip) and beat.at_us >= after_us]
    if not beats:
        text = tr("the story has no beat {skip!r}, so raftlab can't skip it. Correct or remove this `skip`")
        raise ScenarioError(text.format(skip=line.skip))
    return beats if line.at_us is None else beats[:1]


def follow(automatic: Sequence[Beat], lines: Sequence[StoryLine], timeline: Timeline) -> list[Beat]:
    """Return one beat for each of the author's lines, except for lines with `skip`.

    Raises:
        ScenarioError: A line names a beat, a message or a node that doesn't exist, or its `check` is false.
    """
    beats: list[Beat] = []
    for line in (it for it in lines if not it.skip):
        beat = _with_words(_beat_for(line, beats[-1] if beats else None, automatic, timeline), line)
        beat.wording.is_written = True
        beat.look.marked, beat.look.has_timers = _marks(line.mark, timeline), line.timers
        beat.look.diagram = line.diagram
        check_nodes([name for _, nodes in line.frames for name in nodes], timeline)
        beat.look.frames = tuple((tr(label), nodes) for label, nodes in line.frames)
        if line.check and not _holds(line.check, timeline, beat.position):
            text = tr("the check `{check}` isn't true at {time}. Correct this check, or the time of its beat")
            raise ScenarioError(text.format(check=line.check, time=_seconds(timeline, beat.position)))
        beats.append(beat)
    return beats


def _holds(check: str, timeline: Timeline, position: int) -> bool:
    """Return whether a `check` is true at the end of the step that contains `position`."""
    from raftlab.trace.query import Query  # The site's home page has no checks, so it starts without this module.

    return Query(check).holds(timeline.state(timeline.step_end(position)))


def check_nodes(names: Sequence[str], timeline: Timeline) -> None:
    """Raise a ScenarioError if an author names a node that the run doesn't have."""
    for name in names:
        if name not in (nodes := timeline.state(len(timeline) - 1).nodes):
            text = tr("there is no node {name!r}. The nodes are {nodes}", name=name, nodes=", ".join(nodes))
            raise ScenarioError(text)


def _beat_for(line: StoryLine, previous: Beat | None, automatic: Sequence[Beat], timeline: Timeline) -> Beat:
    """Return the beat with the picture that a line asks for. Without a wish, the line keeps the `previous` picture."""
    after_position = -1 if previous is None else previous.position
    after_us = timeline.time_of(0) + (line.at_us or 0)
    if line.see:
        for beat in automatic:
            if beat.kind == line.see and beat.position > after_position and beat.at_us >= after_us:
                return beat
        text = tr(
            "the story has no beat {see!r} after {time}. "
            "Check the name in `see`, the time in `at`, and the order of your `beats`"
        )
        raise ScenarioError(text.format(see=line.see, time=_seconds(timeline, after_position)))
    if line.message:
        arrival = _next_message(timeline, line.message, max(after_position, timeline.index_at(after_us - 1)) + 1)
        at_us = timeline.time_of(arrival)
        if line.on_its_way:
            return _still(timeline, timeline.index_at(at_us - 1), Look(coming_position=arrival))
        # Heartbeats arrive together. With timers, the picture must show that all of them restart.
        return Beat("message", arrival, at_us, action_end=timeline.index_at(at_us) if line.timers else -1)
    if line.at_us is not None:
        return _still(timeline, timeline.index_at(after_us), Look(shows_reach=line.bars))
    return _still(timeline, max(0, after_position), Look(picture_of=previous))


def _still(timeline: Timeline, position: int, look: Look) -> Beat:
    return Beat("custom", position, timeline.time_of(position), look=look)


def _with_words(beat: Beat, line: StoryLine) -> Beat:
    """Put the line's words into the beat, and return it. For a question, return a new beat with the same picture."""
    if line.ask:
        options = tuple(map(tr, line.options))
        question = Question(options, line.right - 1, tr(line.because), is_below=line.on_its_way, hint=tr(line.why))
        return Beat("ask", beat.position, beat.at_us, tr(line.ask), question=question, look=Look(picture_of=beat))
    if line.say:
        beat.sentence = tr(line.say)
    if line.say or line.why:
        beat.reason = tr(line.why)
    return beat


def _next_message(timeline: Timeline, way: tuple[str, ...], start: int) -> int:
    """Return the position of the next arrival from `start` on. `way` has the sender and the receiver.

    If no message arrives any more, return the position at which a partition stops the next one.
    """
    lost = None
    for place, event in enumerate(timeline.events(start), start):
        if isinstance(event, MessageReceived | MessageDropped) and (event.sender, event.node) == way:
            if isinstance(event, MessageReceived):
                return place
            lost = lost or (place if event.reason == "cut" else None)
    if lost:
        return lost
    raise ScenarioError(
        tr(
            "no message from {sender} reaches {receiver} after {time}. "
            "Check the nodes in `message`, and the time in `at`",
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
