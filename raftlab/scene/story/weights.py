"""Decide which beats a story keeps. A run has hundreds of beats, but a viewer can follow only about 15.

Each kind of beat has a basic weight in `scene.kinds`. `weigh` changes this weight, and `lift_causes` protects the
causes of heavy beats. Then `heaviest` keeps as many beats as the story has room for.
`with_stops_and_returns` can add a few more.

We chose the numbers by reading the stories of all scenarios. If you change a number, run tests/scene.
"""

from __future__ import annotations

from collections import defaultdict
from typing import TYPE_CHECKING, Final

from raftlab.scene.kinds import kinds_named
from raftlab.scene.story.beat_families import (
    Answers,
    CatchUp,
    Commit,
    Deletion,
    ElectionBeat,
    ElectionResult,
    Exchange,
    Fault,
    JointConfirmations,
    OldEntry,
    Read,
)
from raftlab.scene.story.lines import WRITTEN

if TYPE_CHECKING:
    from collections.abc import Iterator, Sequence

    from raftlab.scene.story.beat import Beat


ENOUGH: Final = 6
"""A story leaves out all beats whose weight is lower than this."""
_ON_TOPIC: Final = 3
"""A beat about the story's topic gains this weight. So it wins against a slightly more important beat."""
_REPEATED: Final = 2
"""The second beat of a kind loses this weight, and all later beats lose twice as much."""
_REPEATED_FAULT_OR_WIN: Final = 1
"""A repeated fault or win loses less, because the viewer can't follow the rest of the run without it."""
_RETURN: Final = 4
"""A beat in which nodes only run again loses this weight: its results matter more. It keeps at least `ENOUGH`."""
_ORDINARY: Final = (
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


def weigh(possible: list[Beat], about: tuple[str, ...], *, has_setup: bool) -> None:
    """Give each beat a weight. The kinds in `about` belong to the topic of the story.

    With `has_setup`, the first election is only an introduction and gets few beats.
    Pass False if a user started the election.
    """
    setup = _setup_beats(possible) if has_setup else []
    for beat in setup:
        beat.weight = beat.definition.setup_weight
    seen: dict[str, int] = defaultdict(int)  # how often the viewer has seen each kind
    for beat in possible[len(setup) :]:
        beat.weight = _weight(beat, about, seen[beat.kind])
        if not beat.is_about("conf.new"):  # Even a repeated change of the voters is important.
            seen[beat.kind] += 1
        if beat.is_about("fault"):
            _make_new_again(seen)


def _setup_beats(possible: list[Beat]) -> list[Beat]:
    """Return the beats before the first special one. Return [] if they include a lost election or a refused vote."""
    special = next((beat.position for beat in possible if not beat.is_about(*_ORDINARY)), 0)
    setup = [beat for beat in possible if beat.position < special]
    return [] if any(beat.is_about("elect.split", "elect.lost", "elect.no") for beat in setup) else setup


def _weight(beat: Beat, about: tuple[str, ...], repetitions: int) -> int:
    """Return the weight of a beat that comes after `repetitions` beats of the same kind."""
    if isinstance(beat, Deletion) and beat.was_committed:
        return WRITTEN - 1  # A story must never leave out the loss of a committed entry.
    if isinstance(beat, Commit) and beat.is_about("entry.more") and beat.count == 1:
        return 0
    if isinstance(beat, ElectionBeat) and beat.is_about("elect.start", "elect.again", "pre.") and beat.is_alone:
        return 0  # The only voter asks nobody.
    if isinstance(beat, Commit) and beat.has_own_result:
        repetitions = 0
    cost = _REPEATED_FAULT_OR_WIN if beat.is_about("elect.win", "fault") else _REPEATED
    bonus = _ON_TOPIC if beat.is_about(*about) else 0
    weight = beat.definition.weight + bonus - cost * min(2, repetitions)
    return max(ENOUGH, weight - _RETURN) if isinstance(beat, Fault) and beat.is_return else weight


def _make_new_again(seen: dict[str, int]) -> None:
    """After a fault, forget the repetitions, except those of faults. Entries, logs and reads count as seen once."""
    for kind in seen.keys() - {"fault"}:
        seen[kind] = min(1, seen[kind]) if kind in kinds_named(("entry.", "log.", "read.")) else 0


def lift_causes(possible: list[Beat]) -> None:
    """Raise the weight of each cause to the weight of its important effect, so that the story keeps the cause."""
    for beat in possible:
        if beat.weight >= ENOUGH:
            for needed in _needed_beats(beat, possible):
                needed.weight = max(needed.weight, beat.weight)


def _needed_beats(beat: Beat, possible: list[Beat]) -> Iterator[Beat]:
    """Yield the beats that the viewer needs to understand `beat`. For each fact, one beat is enough."""
    node, earlier = beat.node, [it for it in reversed(possible) if it.position < beat.position]
    faults = [it for it in earlier if isinstance(it, Fault)]
    yield from [it for it in faults if it.is_return and node in it.affected_nodes][:1]
    if beat.is_about("entry.wait", "entry.old", "log.", "read.", "snap.send", "conf."):
        yield from [it for it in earlier if it.is_about("elect.win", "elect.many") and it.node == node][:1]
    if beat.is_about("log.", "snap.send"):
        followers = set(_repaired_followers(beat))
        yield from [it for it in faults if it.changes_links or followers & set(it.affected_nodes)][:1]
    if isinstance(beat, Read) and beat.is_about("read.no", "read.answer"):
        asked = [it for it in earlier if isinstance(it, Read) and it.is_about("read.ask") and it.key == beat.key]
        # The client may have asked another node, which has forwarded the read.
        yield from ([it for it in asked if it.node == node] or asked)[:1]
    if beat.is_about("broken") and node:  # For example, an old answer makes sense only after the commit that it misses.
        yield from [it for it in earlier if it.is_about("entry.can") and it.node != node][:1]
    if beat.is_about("elect.again"):  # Otherwise a leader loses its crown in this beat, and no sentence says so.
        yield from [it for it in possible if it.is_about("down.term") and it.term == beat.term][:1]
    if isinstance(beat, JointConfirmations):
        # If a beat says that the confirmations aren't enough, a later beat must show the missing ones.
        later = (it for it in possible if isinstance(it, JointConfirmations) and it.position > beat.position)
        yield from [it for it in later if it.index == beat.index][:1]


def _repaired_followers(beat: Beat) -> list[str]:
    """Return the followers that refuse, delete or catch up in this beat."""
    if isinstance(beat, Deletion | CatchUp):
        return beat.nodes
    return [beat.other] if isinstance(beat, Exchange) else []


def heaviest(possible: list[Beat], most: int) -> list[Beat]:
    """Return up to `most` beats with the highest weights, in their original order. Drop beats that make no sense."""
    best = sorted((beat for beat in possible if beat.weight >= ENOUGH), key=lambda beat: -beat.weight)
    while senseless := [beat for beat in best[:most] if not _makes_sense(beat, best[:most])]:
        best = [beat for beat in best if not any(beat is it for it in senseless)]  # The next best beats move up.
    return sorted(best[:most], key=possible.index)


def _makes_sense(beat: Beat, kept: list[Beat]) -> bool:
    """Return whether the story keeps the other beat that this beat needs, or the beat needs none."""
    needs = beat.definition.needs
    same_term = [it for it in kept if it.term == beat.term]
    if beat.wording.is_written:  # The author knows best.
        return True
    if beat.is_about("elect.two"):  # Two rival candidates are interesting only together with the result.
        return any(it.is_about("elect.split", "elect.lost") for it in same_term)
    return not needs or any(it.kind == needs and (needs == "elect.two" or it.node == beat.node) for it in same_term)


def with_stops_and_returns(possible: list[Beat], kept: list[Beat]) -> list[Beat]:
    """Add each missing crash or restart to `kept`, so that the viewer knows which nodes run.

    These faults get extra room. With a higher weight, they would push out the elections and the broken rules.
    """
    faults = [it for it in possible if isinstance(it, Fault)]
    while missing := next(_missing_faults(faults, kept), None):
        kept = sorted([*kept, missing], key=possible.index)
    return kept


def _missing_faults(faults: list[Fault], kept: list[Beat]) -> Iterator[Fault]:
    """Yield a node's last fault if the node acts, and the viewer would be wrong about whether it has been running."""
    stopped: set[str] = set()  # The viewer thinks that these nodes don't run.
    for beat in kept:
        for name in _acting_nodes(beat):
            own = [it for it in faults if it.position < beat.position and name in it.affected_nodes]
            if own and own[-1] not in kept and (name in own[-1].stopped_nodes) != (name in stopped):
                yield own[-1]
        if isinstance(beat, Fault):
            stopped = stopped.difference(beat.affected_nodes).union(beat.stopped_nodes)


def _acting_nodes(beat: Beat) -> Sequence[str]:
    """Return the nodes that take part in this beat, for example with a vote or a confirmation."""
    if isinstance(beat, Fault):
        return beat.affected_nodes
    if isinstance(beat, ElectionResult | Commit | OldEntry):
        return [beat.node, *beat.voters]
    return [beat.node, *(beat.nodes if isinstance(beat, Answers) else _repaired_followers(beat))]
