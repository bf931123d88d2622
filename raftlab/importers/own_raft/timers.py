"""Find elections that disturb one leader after another. The cause can be a wrong timer, or the test's network."""

from __future__ import annotations

from itertools import groupby
from statistics import median
from typing import TYPE_CHECKING, Final, NamedTuple

from raftlab.core import events as e
from raftlab.core.events.replication import appended_by
from raftlab.core.origin import PossibleBug
from raftlab.language import stored

if TYPE_CHECKING:
    from collections.abc import Iterable, Sequence

    from raftlab.importers.imported import Imported
    from raftlab.importers.own_raft.recording import Recording

_FEWEST_IN_A_ROW, _ENOUGH_IN_A_ROW, _PART_OF_ALL_LEADERS = 3, 10, 0.6
"""Partitions can disturb leaders by chance. So short series count only if they include 60% of all leaders."""
_SOON_US: Final = 30_000
"""An election counts only if the leader sees the candidate's new term within this time."""
_JUST_STORED_US, _SHORTEST_REAL_TERM_US = 20_000, 50_000
"""An election this soon after a new entry is too early. But very short terms suggest that the test skips time."""
_RESET: Final = stored("Check that a follower resets its election timer after each AppendEntries from its leader.")
_IF_NOT_NORMAL: Final = (
    stored("Check whether this also happens without partitions and lost messages."),
    stored("If it happens only with these faults, your code is perhaps correct."),
    stored("Otherwise check that a follower resets its election timer after each AppendEntries from its leader."),
)
_HEARTBEATS: Final = (
    stored("Also check that the time between two heartbeats is much shorter than the election timeout."),
    stored("A leader must send AppendEntries even when it has no new entries."),
)


class _Disturbance(NamedTuple):
    """The positions of three events: a leader wins, another node starts an election, and the leader sees its term."""

    win: int
    election: int
    new_term: int
    term: int  # the leader's term


class _NewRole(NamedTuple):
    """The moment when a node becomes a candidate or a leader."""

    position: int
    event: e.BecameCandidate | e.BecameLeader


def timer_not_reset(recording: Recording, trace: Imported) -> PossibleBug | None:
    """Return a possible bug if elections disturb many leaders in a row. Its proofs show one of these elections."""
    events = trace.events
    if not recording.has_clock or recording.verdict.violations or not (series := _longest_series(events)):
        return None

    def place(position: int) -> str:
        origin = trace.origins[position]
        return recording.place(origin) if origin else ""

    case, entry = _election_after_entry(events, series) or (series[0], None)
    node, leader, start = events[case.election].node, events[case.win].node, entry or case.win
    gap_us = events[case.election].at_us - events[start].at_us
    if entry:
        time = round(gap_us / 1000)
        effect = stored(
            "In one case, {node} starts an election only {time} ms after it stored an entry from leader "
            "{leader}. If your shortest election timeout is longer than {time} ms, {node} has "
            "probably not reset its timer."
        ).format(node=node, time=time, leader=leader)
        example = stored("The entry is at {entry}, and the election is at {election}.")
        example = example.format(entry=place(entry), election=place(case.election))
        first = stored("{node} stores an entry from leader {leader}.", node=node, leader=leader)
    else:
        time = gap_us // 1000
        effect = stored(
            "This happens at least {count} times in a row. If your test cuts off nodes or loses messages, this can be "
            "normal. Otherwise the cause can be a wrong timer, or a very busy computer."
        ).format(count=len(series))
        example = stored("For example, at {place}, {node} starts an election while {leader} is the leader.")
        example = example.format(place=place(case.election), node=node, leader=leader)
        first = stored("{node} becomes the leader of term {term}.", node=leader, term=case.term)
    proofs = (
        (start, first),
        (case.election, stored("{time:,} ms later, {node} starts an election.", time=time, node=node)),
        (case.new_term, stored("{node} moves to term {term}.", node=leader, term=case.term + 1)),
    )
    text = stored("Again and again, a node starts an election although the cluster has a leader.")
    snapshot = _about_snapshot(recording, events[case.election], str(leader))
    advice = (*snapshot, _RESET, *_HEARTBEATS) if entry or snapshot else (*_IF_NOT_NORMAL, *_HEARTBEATS)
    return PossibleBug(text, advice, place(case.election), case.election, "timer-not-reset", effect, example, proofs)


def _about_snapshot(recording: Recording, election: e.Event, leader: str) -> list[str]:
    """Return advice if the candidate needs the leader's snapshot. Otherwise return []."""
    logs = {it.node: it.log for it in recording.states if it.at_us <= election.at_us}
    own, leaders = logs.get(str(election.node)), logs.get(leader)
    if own is None or leaders is None or not own.needs_snapshot_of(leaders):
        return []
    text = stored(
        "At this moment, {node} needs the snapshot of {leader}. So first check that a leader sends InstallSnapshot."
    )
    return [text.format(node=election.node, leader=leader)]


def _longest_series(events: Sequence[e.Event]) -> list[_Disturbance]:
    """Return the longest series of elections that disturb a leader, or [] if it is too short."""
    disturbed = _disturbance_by_term(events)
    rows = [[it for it in row if it] for _, row in groupby(disturbed.values(), bool)]
    longest = max(rows, key=len, default=[])
    is_usual = sum(len(it) for it in rows if len(it) >= _FEWEST_IN_A_ROW) >= _PART_OF_ALL_LEADERS * len(disturbed)
    return longest if len(longest) >= (_FEWEST_IN_A_ROW if is_usual else _ENOUGH_IN_A_ROW) else []


def _election_after_entry(events: Sequence[e.Event], series: list[_Disturbance]) -> tuple[_Disturbance, int] | None:
    """Return the first case whose candidate has just stored an entry from the leader, and that event's position."""
    if median(events[it.election].at_us - events[it.win].at_us for it in series) < _SHORTEST_REAL_TERM_US:
        return None
    for case in series:
        election = events[case.election]
        for position in range(case.election, case.win, -1):
            event = events[position]
            if election.at_us - event.at_us > _JUST_STORED_US:
                break
            if event.node == election.node and any(it.term == case.term for it in appended_by(event)):
                return case, position
    return None


def _disturbance_by_term(events: Iterable[e.Event]) -> dict[int, _Disturbance | None]:
    """For each term with a leader, return the election that disturbed this leader, or None."""
    leaders: dict[str | None, _NewRole] = {}  # the win of each current leader
    rivals: dict[int, _NewRole] = {}  # the first candidate of each term
    terms_with_leader: dict[int, _Disturbance | None] = {}
    last_commit = 0
    for position, event in enumerate(events):
        if type(event) is e.CommitAdvanced:
            last_commit = position
        elif type(event) is e.BecameLeader:
            leaders[event.node] = _NewRole(position, event)
            terms_with_leader[event.term] = None
        elif type(event) is e.BecameCandidate:
            rivals.setdefault(event.term, _NewRole(position, event))
        elif type(event) is e.VoteGranted and (first := rivals.get(event.term)):
            if (first.position, first.event.node) == (position - 1, event.node):
                rivals[event.term] = _NewRole(position, first.event)  # The picture should include its own vote.
        elif type(event) is e.NodeRestarted:
            leaders.clear()
        elif type(event) is e.BecameFollower:
            leaders.pop(event.node, None)
        elif type(event) is e.TermAdvanced:
            leader, rival = leaders.pop(event.node, None), rivals.get(event.term)
            if leader is None or rival is None or rival.position <= max(leader.position, last_commit):
                continue
            if _disturbs(leader, rival, event, has_new_leader=event.term in terms_with_leader):
                term = leader.event.term
                terms_with_leader[term] = _Disturbance(leader.position, rival.position, position, term)
    return terms_with_leader


def _disturbs(leader: _NewRole, rival: _NewRole, new_term: e.TermAdvanced, *, has_new_leader: bool) -> bool:
    """Return whether the rival starts the next term, and the leader sees this term soon after the election starts."""
    led_us = rival.event.at_us - leader.event.at_us
    # With simulated time, all lines are close together. So the limit can depend on how long the leader led.
    soon_us = min(_SOON_US, led_us / 10) if has_new_leader else _SOON_US
    return new_term.term == leader.event.term + 1 and new_term.at_us - rival.event.at_us <= soon_us
