"""Check whether a cluster works: count how many commands it confirms in the last third of a run.

One event is enough to show that a cluster is unsafe. But only the whole run shows that it makes no progress. When the
faults are over, a working cluster confirms all commands. This module requires only 9 of 10 commands, because the last
ones may still be unfinished when the run ends.
"""

from __future__ import annotations

from collections.abc import Iterable
from typing import Final

from raftlab.core.events import ClientAnswered, ClientAsked, Event
from raftlab.core.rulebook import RULES
from raftlab.language import tr, tr_count

LIVENESS: Final = "Liveness"
"""Liveness is not an invariant, but reports list this name together with the invariants."""

FAIR_SHARE: Final = 0.9
"""A working cluster confirms at least this share of the commands that clients send in the last third of the run."""


class LateWrites:
    """A counter of the commands that clients send in the last third of a run. The run ends at `end_us`."""

    def __init__(self, end_us: int) -> None:
        self._since_us = end_us * 2 // 3
        self._asked: set[tuple[str, int]] = set()
        self._done: set[tuple[str, int]] = set()

    def observe(self, event: Event) -> None:
        """Record each command that a client sends in the last third, and each confirmation."""
        if isinstance(event, ClientAsked):
            if event.reads is None and event.at_us >= self._since_us:
                self._asked.add((event.client, event.sequence))
        elif isinstance(event, ClientAnswered) and event.outcome == "ok":
            self._done.add((event.client, event.sequence))

    @property
    def asked(self) -> int:
        """Return how many commands the clients sent in the last third of the run."""
        return len(self._asked)

    @property
    def done(self) -> int:
        """Return how many commands from the last third of the run the cluster has confirmed."""
        return len(self._asked & self._done)

    @property
    def part_done(self) -> float | None:
        """Return `done` divided by `asked`, or None if `asked` is 0."""
        return self.done / self.asked if self.asked else None

    @property
    def lives(self) -> bool:
        """Return whether the cluster has confirmed enough commands. Return True if `asked` is 0."""
        part = self.part_done
        return part is None or part >= FAIR_SHARE

    def words(self) -> str:
        """Return the result as a sentence without its full stop."""
        if not self.asked:
            return tr(
                "no client sent a command in the last third of the run, so raftlab can't tell whether the cluster works"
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


def breaks_only_liveness(variants: Iterable[str]) -> bool:
    """Return whether one of these variants breaks liveness and nothing else."""
    off = set(variants)
    return any(it.breaks == (LIVENESS,) for rule in RULES for it in rule.variants if it.id in off)
