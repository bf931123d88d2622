"""The base of campaigns that repeat a sequence of commands.

In a sequence, the order of the commands is fixed and all else is random. A sequence creates a situation that needs a
certain rule, such as a voter that restarts between two vote requests. Ordinary faults happen between the sequences. The
commands choose which node starts an election, and the rules decide whether that node wins.
"""

from __future__ import annotations

from raftlab.core.commands import Heal, Partition, Restart, SetTimer
from raftlab.sim.random_campaign import RandomCampaign

_FAULTS_PER_SEQUENCE = 16
"""This many ordinary faults cause about as many events as one fixed sequence of commands."""


class Sequences(RandomCampaign):
    """A campaign that repeats a sequence of commands, with random faults in between. A subclass defines `sequence`."""

    def add_faults(self, count: int) -> None:
        for _ in range(1 + count // _FAULTS_PER_SEQUENCE):
            for _ in range(self.dice.between(0, 2)):
                self.wait_quarter_timeouts(0, 8)
                self.give(self.fault())
            self.sequence()
        self.wait_quarter_timeouts(0, 4)

    def sequence(self) -> None:
        """Add the commands of one sequence."""
        raise NotImplementedError

    def is_about_members(self) -> bool:
        return False

    def wait_quarter_timeouts(self, fewest: int, most: int) -> None:
        """Move `now_us` on by a random time. Both limits count quarters of the shortest election timeout."""
        quarter_us = self.timeout_us // 4
        self.now_us += self.dice.between(fewest * quarter_us, most * quarter_us)

    def heal_all(self) -> None:
        """Restart and connect all nodes. Then give them time to elect a leader."""
        self.give(Heal(), *[Restart(name) for name in self.nodes])
        self.wait_quarter_timeouts(8, 16)

    def start_election(self, name: str) -> None:
        """Let a node start an election at once. Then give it time to win."""
        self.give(SetTimer(name, 0))
        self.wait_quarter_timeouts(1, 3)

    def cut_off(self, side: list[str]) -> None:
        """Cut off these nodes from all others."""
        rest = [name for name in [*self.nodes, *self.spares] if name not in side]
        self.give(Partition((tuple(side), tuple(rest))))
