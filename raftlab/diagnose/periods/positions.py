"""Find the trace positions at which a debugger must show what the diagnosis has found."""

from __future__ import annotations

from bisect import bisect_left
from collections.abc import Sequence
from typing import Final

from raftlab.core.events import (
    BecameCandidate,
    BecameFollower,
    BecamePreCandidate,
    Event,
    MessageReceived,
    NodeCrashed,
    NodeObserved,
    NodePaused,
    TermAdvanced,
    VoteCounted,
)
from raftlab.diagnose.finding import Finding, ProofStep
from raftlab.diagnose.history import ANY_NODE, ClusterHistory
from raftlab.diagnose.periods.period import Period
from raftlab.diagnose.periods.stops import inferred_pauses, is_second_process, process_ends
from raftlab.trace import Timeline

_EVENTS_OF_ONE_LINE: Final = 4
"""The importer makes at most this many events from a line that starts an election or ends a leader's role."""


def hidden_losses(periods: Sequence[Period], timeline: Timeline) -> set[int]:
    """Return the trace positions at which a time without a leader begins, although no leader steps down there."""
    places = ((_first_at(timeline, it.from_us), timeline.index_at(it.from_us)) for it in periods if it.kind == "gap")
    return {last for first, last in places if timeline.state(last).leader() or not timeline.state(first - 1).leader()}


def shown_at(step: ProofStep, history: ClusterHistory, timeline: Timeline) -> int:
    """Return the trace position at which the picture shows a step. The step's log line can be earlier or later."""
    event = timeline.event(step.event)
    if step.at_us < event.at_us:
        return _first_at(timeline, step.at_us)
    names: Final = ("higher-term", "lost-majority")
    signs = (it for name in names for it in history.all(name, ANY_NODE, step.at_us, step.at_us))
    ends_role = any(it.position == step.event for it in signs)
    starts_election = isinstance(event, BecameCandidate | BecamePreCandidate)
    effect = VoteCounted if starts_election else BecameFollower
    can_step_down = ends_role or isinstance(event, MessageReceived | TermAdvanced)
    if starts_election or can_step_down:
        for position in range(step.event, min(step.event + _EVENTS_OF_ONE_LINE, len(timeline))):
            later = timeline.event(position)
            if isinstance(later, effect) and later.node == event.node:
                return position
    return step.event


def down_ranges(history: ClusterHistory, timeline: Timeline, findings: Sequence[Finding]) -> list[tuple[Event, range]]:
    """Return corrections for the status of real nodes, such as a crash that only the diagnosis finds.

    Each correction is an event, with the trace positions at which a screen must apply this event.
    """
    found: list[tuple[Event, range]] = []
    for sign in (it for it in history.all("ended") if is_second_process(history, it)):
        if node := timeline.state(sign.position - 1).nodes.get(sign.node):
            runs = NodeObserved(sign.at_us, sign.node, None, None, status=node.status, role=node.role)
            back = history.first("restarted", sign.node, sign.at_us)
            found.append((runs, range(sign.position, back.position if back else len(timeline))))
    for pause in inferred_pauses(history, findings):
        positions = range(_first_at(timeline, pause.from_us), _first_at(timeline, pause.to_us))
        found.append((NodePaused(pause.from_us, pause.node, None, None), positions))
    for _, end, back in () if history.simulated else process_ends(history, findings):
        # If a node was removed and added again, the trace and the diagnosis use different names for it.
        line = history.last("line", end.node, end_us=end.at_us - 1)
        name = timeline.event(line.position).node if line else None
        crash = NodeCrashed(end.at_us, name or end.node, None, None)
        stop = back.position if back else len(timeline)
        if back and timeline.event(stop).node == f"{crash.node}+":
            # This start has a new ID, so the node with the old ID stays down.
            starts = (it for it in timeline.postings("NodeRestarted") if it > stop)
            stop = next((it for it in starts if timeline.event(it).node == crash.node), len(timeline))
        found.append((crash, range(end.position, stop)))
    return found


def _first_at(timeline: Timeline, at_us: int) -> int:
    return bisect_left(range(len(timeline)), at_us, key=timeline.time_of)
