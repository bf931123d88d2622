"""Check whether a cluster works: count how many of the late commands it confirms.

One event can break safety, but only the whole run shows that a cluster doesn't work. When the faults are over, a
working cluster confirms all commands. So this module looks at the last third of a run. There the cluster must confirm 9
of 10 commands. (The last commands can be unfinished when the run ends.)
"""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from raftlab.core.events import ClientAnswered, ClientAsked
from raftlab.core.rulebook import RULES
from raftlab.language import tr, tr_count

if TYPE_CHECKING:
    from collections.abc import Iterable

    from raftlab.core.events import Event

LIVENESS: Final = "Liveness"
"""Liveness is no invariant, but reports show this name in the same place."""

FAIR_SHARE: Final = 0.9
"""A cluster counts as working if it confirms at least this share of the late writes."""


class LateWrites:
    """Counts the requested and the completed writes in the last third of a run that ends at `end_us`."""

    def __init__(self, end_us: int) -> None:
        self._since_us = end_us * 2 // 3
        self._asked: set[tuple[str, int]] = set()
        self._done: set[tuple[str, int]] = set()

    def observe(self, event: Event) -> None:
        """Count the event if it is a late write or a confirmation."""
        if isinstance(event, ClientAsked):
            if event.reads is None and event.at_us >= self._since_us:
                self._asked.add((event.client, event.sequence))
        elif isinstance(event, ClientAnswered) and event.outcome == "ok":
            self._done.add((event.client, event.sequence))

    @property
    def asked(self) -> int:
        """The number of late writes."""
        return len(self._asked)

    @property
    def done(self) -> int:
        """The number of late writes that the cluster has carried out."""
        return len(self._asked & self._done)

    @property
    def part_done(self) -> float | None:
        """The part that the cluster has carried out, from 0 to 1 (None: there were no late writes)."""
        return self.done / self.asked if self.asked else None

    @property
    def lives(self) -> bool:
        """Whether the cluster works, as far as the late writes can tell."""
        part = self.part_done
        return part is None or part >= FAIR_SHARE

    def words(self) -> str:
        """Return the result as a sentence without its full stop."""
        if not self.asked:
            return tr(
                "no client sent a command in the last third of the run, so raftlab can't tell if the cluster works"
            )
        if not self.done:
            return tr_count(
                "clients sent {count} command in the last third of the run. The cluster confirmed none",
                "clients sent {count} commands in the last third of the run. The cluster confirmed none",
                self.asked,
            )
        return tr_count(
            "clients sent {count} command in the last third of the run. The cluster confirmed {done}",
            "clients sent {count} commands in the last third of the run. The cluster confirmed {done}",
            self.asked,
            done=self.done,
        )


def costs_life(variants: Iterable[str]) -> bool:
    """Return whether one of these variants breaks liveness and nothing else."""
    off = set(variants)
    return any(it.breaks == (LIVENESS,) for rule in RULES for it in rule.variants if it.id in off)
