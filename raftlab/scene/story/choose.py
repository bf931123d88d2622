"""Make the story of a run: find all beats, keep the important ones, and write their captions."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from msgspec import Struct
from msgspec.structs import replace

from raftlab.core import events as e
from raftlab.core.commands import SetTimer
from raftlab.core.errors import ScenarioError
from raftlab.core.origin import RANDOM_RUN
from raftlab.language import tr
from raftlab.scene.evidence import first_proven
from raftlab.scene.kinds import ALWAYS
from raftlab.scene.reach import has_majority
from raftlab.scene.story.beat import Beat, Draft
from raftlab.scene.story.beat_families import ClientBeat, Commit
from raftlab.scene.story.captions import write_captions
from raftlab.scene.story.elections.selection import with_rivals_starts, with_whole_elections, without_repeated_elections
from raftlab.scene.story.ending import damage_in, last_beat
from raftlab.scene.story.explanations.lessons import explain_terms
from raftlab.scene.story.invariants import name_evidence
from raftlab.scene.story.lines import WRITTEN, add_lines, follow
from raftlab.scene.story.mistakes import add_timing_mistake
from raftlab.scene.story.observers import find_beats
from raftlab.scene.story.recordings import proof_beats, way_to_proof
from raftlab.scene.story.searched.beats import is_from_search, searched_beats
from raftlab.scene.story.status import status
from raftlab.scene.story.weights import heaviest, lift_causes, weigh, with_stops_and_returns
from raftlab.scene.words import is_person

if TYPE_CHECKING:
    from collections.abc import Sequence

    from raftlab.core.scenario import StoryLine
    from raftlab.scene.story.observers import Observed
    from raftlab.scene.story.walk import Commits
    from raftlab.trace import Timeline


MOST: Final = 14
"""A story normally has at most this many beats, plus a last beat that describes the final state."""

_ABOUT: Final = {  # not translated
    "elections": ("elect.", "pre.", "down.", "transfer", "transfer.end"),
    "the log": ("log.", "entry."),
    "members": ("conf.", "down.left"),
    "snapshots": ("snap.",),
    "reads": ("read.",),
    "clients and keys": ("client.", "watch", "read.answer"),
    "disks": ("disk.",),
    "networks": ("fault", "elect.again", "down."),
    "broken rules": ("elect.", "entry."),
    "first steps": ("elect.", "entry.", "log."),
}
"""This lists the kinds of beats that are important for each topic of a scenario."""


class Story(Struct, frozen=True):
    """The beats of a run from the position `start` on, and a record of when each entry was committed."""

    timeline: Timeline
    beats: list[Beat]
    commits: Commits
    start: int = 0
    lines: Sequence[StoryLine] = ()  # An author has written these captions.
    original_run: Timeline | None = None  # the run before the user's first action, if there is such an action

    def with_beats(self, beats: Sequence[Beat]) -> Story:
        """Return the story with other beats of the same run."""
        return replace(self, beats=list(beats))


def recite(timeline: Timeline, lines: Sequence[StoryLine]) -> Story:
    """Return a story that has only the beats that the author lists in `lines`.

    Raises:
        ScenarioError: The lines give no beat, a line names a beat that doesn't exist, or its `check` is false.
    """
    observed = find_beats(timeline, 0, len(timeline))
    end = observed.end
    last = Beat("stays", end, timeline.time_of(end), weight=ALWAYS, draft=Draft(status(observed.cluster)))
    if not (beats := follow([*observed.beats, last], lines, timeline)):
        raise ScenarioError(tr("a scene needs at least one beat. Add a beat with `see` or `at` to its `beats`"))
    return _story_of(beats, observed, timeline, 0, lines)


def tell(
    timeline: Timeline,
    topic: str = "",
    teaches: str = "",
    lines: Sequence[StoryLine] = (),
    most: int = MOST,
    start: int = 0,
    stop: int | None = None,
    *,
    is_complete: bool = False,
    is_lecture: bool = False,
    has_short_commits: bool = False,
) -> Story:
    """Return the story of a run, or of a part of it.

    Two kinds of runs have a fixed story, and ignore `topic`, `teaches`, `most` and the flags. These are a whole run
    from a search (without `lines`), and a recording with a broken rule.

    Args:
        topic: Beats about this topic get a higher weight.
        teaches: The last beat shows these two sentences of the scenario.
        lines: The scenario's author has added these beats.
        most: This limits the number of beats before the last beat. `lines`, the elections of `etcd up`, and
            the crashes and restarts that other beats need can add more.
        start: The part begins with the event at this position.
        stop: The part ends before this position. With None, it goes to the end of the run.
        is_complete: If true, the story tells whole elections, every commit and every deletion, even beyond `most`.
            Outside a lecture, it also tells each step-down for a higher term, each answer to a person,
            and the commit of a leader's own removal.
        is_lecture: This implies `is_complete`. But if no majority runs at the end, repeated elections share one beat.
        has_short_commits: If true, one beat shows how a leader sends an entry, gets confirmations and commits it.
    """
    header, stop = timeline.header, len(timeline) if stop is None else min(stop, len(timeline))
    if header.is_own_raft and (proven := first_proven(timeline)) and start <= proven[0] < stop:
        return _up_to_broken_rule(timeline, start, *proven)
    observed = find_beats(timeline, start, stop)
    tells_each_step = not start and not lines and is_from_search(timeline, observed.end + 1)
    if tells_each_step and (steps := searched_beats(timeline, observed.end + 1)):
        return Story(timeline, steps, observed.commits)

    weigh(observed.beats, _ABOUT.get(topic, ()), has_setup=not _begins_with_forced_election(timeline, start))
    lift_causes(observed.beats)
    possible = [it for it in observed.beats if not (has_short_commits and it.is_about("entry.send", "entry.yes"))]
    possible.append(last_beat(timeline, observed, teaches, is_lecture=is_lecture))
    if lines:
        possible = add_lines(possible, lines, timeline)
    beats = heaviest(possible, max(most + 1, sum(it.weight >= WRITTEN for it in possible)))

    if header.is_live_etcd:
        beats = with_whole_elections(possible, beats)
    elif is_complete or is_lecture:
        always = ("entry.more", "log.drop") if is_lecture else ("entry.more", "log.drop", "down.term", "conf.left")
        answers = [it for it in possible if _is_persons_answer(it) and not is_lecture]  # A lecture shows tickets.
        kept = [it for it in possible if it in beats or it in answers or it.is_about(*always)]
        beats = with_whole_elections(possible, kept)
    elif len(longer := with_rivals_starts(possible, beats)) <= most + 1:
        beats = longer
    if is_lecture and not header.is_live_etcd and not has_majority(observed.cluster):
        beats = without_repeated_elections(beats)
    story = _story_of(with_stops_and_returns(possible, beats), observed, timeline, start, lines)
    if header.is_live_etcd:
        explain_terms(timeline, story.beats)
    shows_one_variant = header.scenario == RANDOM_RUN and len(observed.cluster.off) == 1 and not start
    if shows_one_variant and damage_in(timeline, observed.end):
        add_timing_mistake(story.beats, *observed.cluster.off)
    return story


def _is_persons_answer(beat: Beat) -> bool:
    return isinstance(beat, ClientBeat) and beat.is_about("client.told") and is_person(beat.client)


def _begins_with_forced_election(timeline: Timeline, start: int) -> bool:
    """Return whether the story begins in the middle of a run, with a user's command that sets a timer."""
    first = timeline.event(start) if 0 < start < len(timeline) else None
    return isinstance(first, e.CommandGiven) and isinstance(first.command, SetTimer)


def _up_to_broken_rule(timeline: Timeline, start: int, position: int, broken: e.InvariantBroken) -> Story:
    """Return the story of a recording up to its first broken rule: the last few beats, and then the proofs."""
    observed = find_beats(timeline, start, position)
    beats = [*way_to_proof(timeline, observed.beats, broken), *proof_beats(timeline, position, broken)]
    return _story_of(sorted(beats, key=lambda it: it.position), observed, timeline, start, ())


def _story_of(
    beats: list[Beat], observed: Observed, timeline: Timeline, start: int, lines: Sequence[StoryLine]
) -> Story:
    """Adapt the chosen beats to each other, write their captions, and return them as a story."""
    commits = [it for it in beats if isinstance(it, Commit)]
    confirmed = {it.index for it in commits if it.is_about("entry.yes")}
    for commit in commits:
        commit.has_shown_confirmations = commit.index in confirmed
    name_evidence(timeline, beats)
    write_captions(beats, has_rule_off=bool(observed.cluster.off), is_own_raft=timeline.header.is_own_raft)
    return Story(timeline, beats, observed.commits, start, lines)
