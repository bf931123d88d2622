"""Decide which beats a story keeps. A run has hundreds of beats, but a viewer can follow only about 15.

Each kind of beat has a basic weight in `scene.kinds`. `weigh` changes this weight, and `lift_causes` protects the
causes of heavy beats. Then `heaviest` keeps as many beats as the story has room for.

We chose the numbers by reading the stories of all scenarios. The tests keep these stories in tests/data/expected.
So if you change a number, a diff shows its effect.
"""

from __future__ import annotations

from collections import defaultdict
from typing import Final

from raftlab.scene.story.beat import Beat
from raftlab.scene.story.lines import WRITTEN

ENOUGH: Final = 6
"""A story leaves out all beats whose weight is lower than this."""
_ON_TOPIC: Final = 3
"""A beat about the story's topic gains this weight. So it wins against a slightly more important beat."""
_REPEATED: Final = 2
"""The second beat of a kind loses this weight, and all later beats lose twice as much."""
_REPEATED_TURN: Final = 1
"""A repeated fault or win loses less, because the viewer can't follow the rest of the run without it."""
_REPAIR: Final = 4
"""A restart or a repair loses this weight, because its results matter more. It never falls below `ENOUGH`."""
_BY_ITSELF: Final = (
    "elect.",
    "entry.send",
    "entry.yes",
    "entry.commit",
    "entry.more",
    "pre.",
    "disk.wait",
    "client.ask",
)
"""These kinds of beats also occur in a normal run without any faults."""


def weigh(found: list[Beat], about: tuple[str, ...], *, has_setup: bool) -> None:
    """Give each beat a weight. The kinds in `about` belong to the topic of the story.

    With `has_setup`, the first election is only an introduction and gets few beats.
    Pass False if a user started the election.
    """
    action = next((beat.position for beat in found if not beat.is_about(*_BY_ITSELF)), None)
    contested = any(
        beat.is_about("elect.split", "elect.lost", "elect.no") and action is not None and beat.position < action
        for beat in found
    )
    seen: dict[str, int] = defaultdict(int)
    for beat in found:
        kind = beat.kind
        cost = _REPEATED_TURN if beat.is_about("elect.win", "fault") else _REPEATED
        beat.weight = beat.definition.weight + _ON_TOPIC * beat.is_about(*about) - cost * min(2, seen[kind])
        seen[kind] += not beat.is_about("conf.new")  # Even a repeated change of the voters is important.
        if beat.is_about("fault"):
            # After a fault or a repair, an election no longer counts as a repetition.
            for other in seen:
                if not other.startswith(("fault", "entry", "read", "log")):
                    seen[other] = 0
                elif other != "fault":
                    seen[other] = min(1, seen[other])
            if beat.is_return:
                beat.weight = max(ENOUGH, beat.weight - _REPAIR)
        if beat.was_committed:
            beat.weight = WRITTEN - 1  # A story must never leave out the loss of a committed entry.
        if (beat.is_about("entry.more") and beat.count < 2) or (
            beat.is_about("elect.start", "elect.again", "pre.") and beat.is_alone
        ):
            beat.weight = 0
        if has_setup and action is not None and beat.position < action and not contested:
            beat.weight = beat.definition.setup_weight
            seen[kind] = 0


def lift_causes(found: list[Beat]) -> None:
    """Raise the weight of each cause to the weight of its important effect, so that the story keeps the cause."""
    all_faults = [it for it in reversed(found) if it.is_about("fault")]
    for beat in found:
        if beat.weight < ENOUGH:
            continue
        faults = [it for it in all_faults if it.position < beat.position]
        earlier = [it for it in reversed(found) if it.position < beat.position]
        node, nodes = beat.node, set(beat.nodes)
        causes = [[it for it in faults if it.is_return and node in it.affected_nodes]]
        if beat.is_about("entry.wait", "entry.old", "log.", "read.", "snap.send", "conf."):
            causes.append([it for it in earlier if it.is_about("elect.win", "elect.many") and it.node == node])
        if beat.is_about("log.", "snap.send"):
            causes.append([it for it in faults if it.changes_links or nodes & set(it.affected_nodes)])
        if beat.is_about("read.no", "read.answer"):
            asked = [it for it in earlier if it.is_about("read.ask") and it.key == beat.key]
            # The client may have asked another node, which has forwarded the read.
            causes.append([it for it in asked if it.node == node] or asked)
        if beat.is_about("broken"):  # For example, an old answer makes sense only after the commit that it misses.
            causes.append([it for it in earlier if it.is_about("entry.can") and node and it.node != node])
        if beat.is_about("elect.again"):  # Otherwise a leader loses its crown in this beat, and no sentence says so.
            causes.append([it for it in found if it.is_about("down.term") and it.term == beat.term])
        if beat.is_about("conf.yes"):
            # If a beat says that the confirmations aren't enough, a later beat must show the missing ones.
            later = (it for it in found if it.kind == beat.kind and it.position > beat.position)
            causes.append([it for it in later if it.index == beat.index])
        for latest, *_ in filter(None, causes):
            latest.weight = max(latest.weight, beat.weight)


def heaviest(found: list[Beat], most: int) -> list[Beat]:
    """Return the `most` beats with the highest weights, in their original order. Drop beats that lack their cause."""

    def makes_sense(beat: Beat, among: list[Beat]) -> bool:
        if beat.is_written:  # The author knows best.
            return True
        cause = beat.definition.needs
        if beat.is_about("elect.two"):  # Two rival candidates are interesting only together with the result.
            return any(it.is_about("elect.split", "elect.lost") and it.term == beat.term for it in among)
        return not cause or any(
            it.kind == cause and it.term == beat.term and (cause == "elect.two" or it.node == beat.node) for it in among
        )

    best = sorted((beat for beat in found if beat.weight >= ENOUGH), key=lambda beat: -beat.weight)
    while True:
        kept = best[:most]
        lost = [beat for beat in kept if not makes_sense(beat, kept)]
        if not lost:
            return sorted(kept, key=found.index)
        # The next best beats replace the dropped ones.
        best = [beat for beat in best if not any(beat is it for it in lost)]
