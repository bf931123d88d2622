"""Find an election timer that is not reset. This bug breaks no rule, but no leader lasts."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from msgspec import Struct

from raftlab.core import events as e

if TYPE_CHECKING:
    from collections.abc import Iterable

HEADLINE: Final = "Followers start elections although their leader is connected."
LOOK_AT: Final = "Check that a follower resets its election timer after each AppendEntries from its leader."
ADVICE: Final = "Also check that the leader sends heartbeats much more often than the election timer runs out."

_IN_A_ROW: Final = 3
"""A test that cuts links can cause such an election by chance, but not for so many leaders in a row."""
_CONNECTED_US: Final = 30_000
"""A leader that hears of an election so soon is connected."""


class Unrest(Struct, frozen=True):
    """Leaders that were replaced for no reason. `steps` are the events of the first one, each with a sentence."""

    effect: str
    steps: tuple[tuple[int, str], ...]


def find_unrest(events: Iterable[e.Event]) -> Unrest | None:
    """Return the longest row of leaders that a connected follower has disturbed, if it is too long for chance."""
    row: list[tuple[tuple[int, str], ...]] = []
    longest, leaders = row, 0
    leader: e.BecameLeader | None = None
    rival: e.BecameCandidate | None = None
    won = asked = 0
    for position, event in enumerate(events):
        if type(event) is e.BecameLeader:
            row = row if leader is None else []
            leader, won, rival, leaders = event, position, None, leaders + 1
        elif leader is None:
            continue
        elif type(event) is e.BecameCandidate and rival is None and event.term == leader.term + 1:
            rival, asked = event, position
        elif type(event) is e.NodeRestarted:
            leader, row = None, []
        elif type(event) is e.TermAdvanced and event.node == leader.node:
            if rival is not None and event.term == rival.term and event.at_us - rival.at_us <= _CONNECTED_US:
                steps = (
                    (won, f"{leader.node} becomes the leader of term {leader.term}."),
                    (asked, f"{(rival.at_us - leader.at_us) // 1000:,} ms later, {rival.node} starts an election."),
                    (position, f"{leader.node} hears of term {rival.term} at once, so it is connected."),
                )
                row.append(steps)
                longest = max(longest, row, key=len)
            else:
                row = []
            leader = None
    if len(longest) < max(_IN_A_ROW, min(10, 0.6 * leaders)):
        return None
    effect = f"This happens to {len(longest)} leaders in a row. Probably an election timer is not reset."
    return Unrest(effect, longest[0])
