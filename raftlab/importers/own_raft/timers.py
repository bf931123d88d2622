"""Find elections that disturb one leader after another. The cause can be a wrong timer, or the test's network."""

from __future__ import annotations

from itertools import groupby
from statistics import median
from typing import TYPE_CHECKING, Final, NamedTuple

from msgspec import Struct

from raftlab.core import events as e
from raftlab.core.events.replication import appended_by
from raftlab.language import stored

if TYPE_CHECKING:
    from collections.abc import Iterable, Sequence

_FEWEST_IN_A_ROW, _ENOUGH_IN_A_ROW, _PART_OF_ALL_LEADERS = 3, 10, 0.6
"""Partitions can disturb leaders by chance. So short series count only if they include 60% of all leaders."""
_SOON_US: Final = 30_000
"""An election counts only if the leader sees the candidate's new term within this time."""
_JUST_STORED_US, _SHORTEST_REAL_TERM_US = 20_000, 50_000
"""An election this soon after a new entry is too early. But very short terms suggest that the test skips time."""


class Proof(NamedTuple):
    """A proof is an event's position in the trace, and a sentence about this event."""

    position: int
    text: str


class Disturbance(NamedTuple):
    """A leader wins, another node starts an election, and the leader moves to the new term."""

    win: Proof
    election: Proof
    new_term: Proof


class Unrest(Struct, frozen=True):
    """Elections that disturbed a leader. `steps` describes one case.

    If the candidate has just stored an entry from the leader in this case, `entry` is that event.
    """

    effect: str
    steps: Disturbance
    entry: Proof | None = None


def find_unrest(events: Sequence[e.Event]) -> Unrest | None:
    """Return an example from the longest series of elections that disturb a leader, or None if it is too short."""
    disturbed = _disturbance_by_term(events)
    rows = [[it for it in row if it] for _, row in groupby(disturbed.values(), bool)]
    longest = max(rows, key=len, default=[])
    is_usual = sum(len(it) for it in rows if len(it) >= _FEWEST_IN_A_ROW) >= _PART_OF_ALL_LEADERS * len(disturbed)
    if len(longest) < (_FEWEST_IN_A_ROW if is_usual else _ENOUGH_IN_A_ROW):
        return None
    effect = stored(
        "This happens at least {count} times in a row. "
        "If your test cuts off nodes or loses messages, this can be normal. "
        "Otherwise the cause can be a wrong timer.",
        count=len(longest),
    )
    return _election_after_entry(events, longest) or Unrest(effect, longest[0])


def _election_after_entry(events: Sequence[e.Event], series: list[Disturbance]) -> Unrest | None:
    """Return the first case in which the candidate has just stored an entry from the leader, or None."""
    if (
        median(events[it.election.position].at_us - events[it.win.position].at_us for it in series)
        < _SHORTEST_REAL_TERM_US
    ):
        return None
    for steps in series:
        win, election = events[steps.win.position], events[steps.election.position]
        assert isinstance(win, e.BecameLeader)
        for position in range(steps.election.position, steps.win.position, -1):
            event = events[position]
            if (gap_us := election.at_us - event.at_us) > _JUST_STORED_US:
                break
            if event.node == election.node and any(it.term == win.term for it in appended_by(event)):
                values = {"node": event.node, "leader": win.node, "time": round(gap_us / 1000)}
                effect = stored(
                    "In one case, {node} starts an election only {time} ms after it stored an entry from leader "
                    "{leader}. If your election timeout is longer, lost messages can't explain this.",
                    **values,
                )
                text = stored("{time:,} ms later, {node} starts an election.", time=values["time"], node=event.node)
                entry = stored("{node} stores an entry from leader {leader}.", node=event.node, leader=win.node)
                return Unrest(
                    effect, steps._replace(election=Proof(steps.election.position, text)), Proof(position, entry)
                )
    return None


def _disturbance_by_term(events: Iterable[e.Event]) -> dict[int, Disturbance | None]:
    """For each term with a leader, return the election that disturbed this leader, or None."""
    leaders: dict[str | None, tuple[int, e.BecameLeader]] = {}  # the win of each current leader, with its position
    rivals: dict[int, tuple[int, e.BecameCandidate]] = {}  # the first candidate of each term
    disturbed: dict[int, Disturbance | None] = {}
    last_commit = 0
    for position, event in enumerate(events):
        if type(event) is e.CommitAdvanced:
            last_commit = position
        elif type(event) is e.BecameLeader:
            leaders[event.node], disturbed[event.term] = (position, event), None
        elif type(event) is e.BecameCandidate:
            rivals.setdefault(event.term, (position, event))
        elif type(event) is e.VoteGranted and (first := rivals.get(event.term)):
            if (first[0], first[1].node) == (position - 1, event.node):
                rivals[event.term] = position, first[1]  # The picture should include the candidate's own vote.
        elif type(event) is e.NodeRestarted:
            leaders.clear()
        elif type(event) is e.BecameFollower:
            leaders.pop(event.node, None)
        elif type(event) is e.TermAdvanced and (win := leaders.pop(event.node, None)) and event.term in rivals:
            (won, leader), (asked, rival) = win, rivals[event.term]
            led_us = rival.at_us - leader.at_us
            # With simulated time, all lines are close together. So the limit can depend on how long the leader led.
            soon_us = min(_SOON_US, led_us / 10) if rival.term in disturbed else _SOON_US
            if event.at_us - rival.at_us <= soon_us and rival.term == leader.term + 1 and asked > max(won, last_commit):
                election = stored("{time:,} ms later, {node} starts an election.", time=led_us // 1000, node=rival.node)
                disturbed[leader.term] = Disturbance(
                    Proof(won, stored("{node} becomes the leader of term {term}.", node=leader.node, term=leader.term)),
                    Proof(asked, election),
                    Proof(position, stored("{node} moves to term {term}.", node=leader.node, term=rival.term)),
                )
    return disturbed
