"""Define how much the story tells, for a run that a search has found."""

from __future__ import annotations

from typing import Final

from msgspec import Struct


class Style(Struct, frozen=True):
    """A style says how much a story tells. The defaults are for a run that breaks a guarantee."""

    has_timers: bool = True
    shows_applying: bool = True
    shows_pipelining: bool = True
    shows_every_request: bool = True  # If false, a request that changes nothing gets no beat.
    shows_missed_leader: bool = True  # If true, a lost message to a leader gets its note even in a full line.
    stresses_step_down: bool = False  # If true, an old leader that hears from a new leader gets a beat of its own.
    has_details: bool = False  # If true, the story tells the small changes, and all lost or slow messages.


REACH_STYLE: Final = Style(has_details=True)
"""This style is for `--reach`. Its condition can ask about any part of a node, so the story tells all details."""
GAME_STYLE: Final = Style(
    has_timers=False,
    shows_applying=False,  # Otherwise players think that only followers apply entries.
    shows_pipelining=False,
    shows_every_request=False,
    shows_missed_leader=False,  # The picture shows why a message is lost.
    stresses_step_down=True,
)
"""This style is for the players of Break Raft."""
