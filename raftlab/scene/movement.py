"""Compute where the messages of a beat are at each time, and when their arrival changes the picture.

All times in this module count from the moment at which the first message can leave.
"""

from __future__ import annotations

from typing import TYPE_CHECKING, Final, NamedTuple

from msgspec.structs import replace

from raftlab.scene.acts.director import landed
from raftlab.scene.picture import ASK
from raftlab.scene.scene import STAYS_AT, Flying

if TYPE_CHECKING:
    from raftlab.scene.acts.director import Act, Flight
    from raftlab.scene.picture import Picture

FLIGHT_MS: Final = 900
"""Each message flies for this time, however long it takes in the run."""
CHANGE_MS: Final = 350
"""The result of a message fades in during this time."""
CROSSED_OUT_MS: Final = 900
"""A deleted entry stays crossed out for this time, before the new entry takes its place."""


class Landing(NamedTuple):
    """At `at_ms`, the screen begins to change to `picture`."""

    at_ms: int
    picture: Picture


class Movement:
    """The timing of one act. `landings` has each change of the picture, and ends with the act's last picture."""

    def __init__(self, act: Act, *, is_commit: bool) -> None:
        self.act = act
        self.is_counting = any(it.kind == "vote" for it in act.flights)  # Votes or confirmations fill a bar.
        times = sorted({_arrival_ms(it) for it in act.flights}) or [0]
        if any(it.replaces for it in act.flights):
            times.append(times[-1] + CROSSED_OUT_MS)
        *earlier_times, last_ms = times
        picture, self.landings = act.start, list[Landing]()
        for at_ms in earlier_times:
            for flight in act.flights:
                if _arrival_ms(flight) == at_ms:
                    picture = landed(picture, flight)
            self.landings.append(Landing(at_ms, picture))
        if is_commit and self.is_counting and picture.bars:  # The majority comes before the commit.
            self.landings.append(Landing(last_ms, replace(picture, bars=act.end.bars)))
            last_ms += CHANGE_MS
        self.landings.append(Landing(last_ms, act.end))
        self.duration_ms = last_ms + (CHANGE_MS if act.start != act.end else 0)

    def change(self, at_ms: float) -> tuple[Picture, Picture, float]:
        """Return the old picture, the new picture, and the progress (0 to 1) of the change between them."""
        before = self.act.start
        found = before, self.landings[0].picture, 0.0
        for landing in self.landings:
            if at_ms >= landing.at_ms:
                found = before, landing.picture, ease((at_ms - landing.at_ms) / CHANGE_MS)
            before = landing.picture
        return found

    def flying(self, at_ms: float) -> tuple[Flying, ...]:
        """Return the messages that are on their way, or that have stopped before their receivers."""
        return tuple(
            Flying(it, ease((at_ms - it.after_ms) / FLIGHT_MS) * (STAYS_AT if it.stays else 1))
            for it in self.act.flights
            if at_ms > it.after_ms and (it.stays or at_ms < _arrival_ms(it))
        )

    def arrived(self, at_ms: float) -> tuple[Flight, ...]:
        """Return the messages that have reached their receivers, except those that have no effect in this beat."""
        return tuple(it for it in self.act.flights if at_ms >= _arrival_ms(it) and not (it.stays or it.is_late))

    def fading(self, at_ms: float) -> tuple[tuple[Flight, float], ...]:
        """Return each message that has arrived and is still visible at its receiver, with its opacity.

        A new entry waits while the old one is crossed out. A vote request waits until the picture has a label for it.
        """
        if at_ms >= self.duration_ms:
            return ()
        found, labelled = [], {(it.candidate, it.voter) for it in self.act.end.arrows() if it.text == ASK}
        for flight in self.act.flights:
            since_ms = at_ms - _arrival_ms(flight)
            change = ease((since_ms - (CROSSED_OUT_MS if flight.replaces else 0)) / CHANGE_MS)
            # A message fades in the first half of the change. A request that gets a label fades in the second half.
            gone_at = 1.0 if (flight.source, flight.target) in labelled else 0.5
            opacity = min(1.0, 2 * (gone_at - change))
            if since_ms >= 0 and opacity > 0 and not flight.stays:
                found.append((flight, opacity))
        return tuple(found)


def _arrival_ms(flight: Flight) -> int:
    return flight.after_ms + FLIGHT_MS


def ease(part: float) -> float:
    """Adjust a progress (0 to 1), so that a movement begins slowly and ends slowly."""
    part = min(1.0, max(0.0, part))
    return part * part * (3 - 2 * part)
