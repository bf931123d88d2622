"""Repeat a simulation with one command added or removed, and compare the two runs.

Each random value depends on its purpose, such as one node's timeout, and not on earlier random values. So the
two runs differ only in the effects of the change.
"""

from __future__ import annotations

from typing import TYPE_CHECKING

from msgspec import Struct

from raftlab.core.errors import CommandError
from raftlab.core.events import CommandGiven, CommandLeftOut, InvariantBroken
from raftlab.language import tr, tr_as
from raftlab.session.lane import Lane, continuing
from raftlab.view.clock_words import span
from raftlab.view.command_words import describe_command
from raftlab.view.overview import Overview

if TYPE_CHECKING:
    from raftlab.core.commands import AnyCommand
    from raftlab.trace import Timeline


class RunSummary(Struct, frozen=True):
    """The results of a run. `leaders` has pairs of a term and its leader. `broken` names the broken invariants."""

    elections: int
    leaders: tuple[tuple[int, str], ...]
    leaderless_us: int
    commit: int
    broken: tuple[str, ...]


def without(lane: Lane, position: int) -> Lane:
    """Repeat the run of `lane` for the same duration, without the command at `position`.

    Raises:
        CommandError: there is no command at that position, or the trace isn't a raftlab simulation.
    """
    lane.require_simulation()
    old = lane.timeline
    given = old.event(position) if position >= 0 else None
    if not isinstance(given, CommandGiven):
        raise CommandError(tr("this event isn't a command. First go to a command, such as a crash or a partition"))
    from raftlab.core.invariants import Checker
    from raftlab.sim import Simulation

    timeline, cluster, checker = old.fork(position - 1), old.state(position - 1), Checker()
    for place, event in enumerate(old.events(0, position)):
        checker.observe(place, event)
    if given.scripted:
        skipped = CommandLeftOut(given.at_us, given.node, None, None, given.command)
        checker.observe(position, skipped)
        cluster.fold([skipped])
        timeline.append(skipped)
    with continuing(old):
        simulation = Simulation.resume(cluster, timeline.append, checker=checker)
    timeline.follow(simulation.cluster)
    simulation.limit_events()
    other = Lane(timeline, live=simulation, title=tr("without: {command}", command=describe_command(given.command)))
    other.move_to(old.end_us)
    return other


def instead(lane: Lane, position: int, command: AnyCommand) -> Lane:
    """Repeat the run for the same duration, with a new command after `position`.

    Raises:
        CommandError: the command isn't possible there, or the trace isn't a raftlab simulation.
    """
    lane.require_simulation()
    other = Lane(lane.timeline, title=tr("with: {command}", command=describe_command(command)), position=position)
    other.do(command, other.now_us)
    other.move_to(lane.timeline.end_us)
    return other


def first_difference(one: Timeline, other: Timeline) -> int | None:
    """Return the first position at which two runs differ. Return None if they are equal up to the shorter run's end."""
    shared = min(len(one), len(other))
    return next((place for place in range(shared) if one.event(place) != other.event(place)), None)


def summary_of(timeline: Timeline) -> RunSummary:
    """Return the summary of a whole run."""
    overview = Overview()
    overview.extend(timeline)
    spans = overview.spans
    led = [(span.term, span.leader) for span in spans if span.term is not None and span.leader is not None]
    state = timeline.state(len(timeline) - 1)
    commits = (node.commit_index for node in state.nodes.values() if isinstance(node.commit_index, int))
    broken = (timeline.event(place) for place in timeline.postings("InvariantBroken"))
    return RunSummary(
        len(timeline.postings("BecameCandidate")),
        tuple(dict.fromkeys(led)),
        sum(span.to_us - span.from_us for span in spans if span.term is None),
        max(commits, default=0),
        tuple(dict.fromkeys(event.invariant for event in broken if isinstance(event, InvariantBroken))),
    )


def compared(was: RunSummary, would: RunSummary) -> list[tuple[str, str, str]]:
    """Return a table that compares the original run (`was`) with the changed run (`would`). Row 0 has the headings."""
    return [
        ("", tr("what happened"), tr("what would have happened")),
        (tr_as("count", "elections"), str(was.elections), str(would.elections)),
        (tr("leaders"), _leaders(was), _leaders(would)),
        (tr("no leader for"), span(was.leaderless_us), span(would.leaderless_us)),
        (tr("highest commit"), str(was.commit), str(would.commit)),
        (tr_as("result", "broken rules"), ", ".join(was.broken) or tr("none"), ", ".join(would.broken) or tr("none")),
    ]


def _leaders(summary: RunSummary) -> str:
    leaders = (tr("{leader} (term {term})", leader=leader, term=term) for term, leader in summary.leaders)
    return ", ".join(leaders) or tr("none")
