"""Campaigns about the log: snapshots, disks, and entries of older terms."""

from __future__ import annotations

from msgspec.structs import replace

from raftlab.core.commands import Crash, Heal, Restart, SetLink, SetTimer, StallDisk
from raftlab.core.model import LinkModel, Parameters
from raftlab.sim.random_campaign import RandomCampaign
from raftlab.sim.subjects.sequences import Sequences


class Snapshots(RandomCampaign):
    """A campaign in which nodes take many snapshots, and messages come late or twice (§7)."""

    def draw_parameters(self) -> Parameters:
        dice = self.dice
        return replace(
            super().draw_parameters(), snapshot_count=dice.between(1, 4), catch_up_entries=dice.between(0, 2),
            snapshot_chunk=dice.between(20, 100) if dice.one_in(2) else 0,
        )  # fmt: skip

    def draw_link(self) -> LinkModel:
        return replace(super().draw_link(), duplicate_ppm=self.dice.between(100_000, 300_000), reorder=True)


class Disks(Sequences):
    """A campaign in which disks are slow, and nodes crash before their data is on disk (Figure 2)."""

    def size(self) -> int:
        return self.dice.between(3, 5)

    def draw_parameters(self) -> Parameters:
        usual, dice, timeout_us = super().draw_parameters(), self.dice, self.timeout_us
        return replace(
            usual, disk_write_us=0, disk_fsync_us=dice.between(timeout_us // 40, timeout_us // 10),
            disk_fsync_jitter_us=0, pre_vote=False, check_quorum=False, read_mode="read_index",
        )  # fmt: skip

    def sequence(self) -> None:
        """Crash a voter between two vote requests, perhaps before its vote is on disk. Or let a disk lose entries."""
        dice = self.dice
        first, second, voter, *_ = self.dice.shuffled(self.nodes)
        self.heal_all()
        if not self.torn and dice.one_in(2):
            self._lose_entries(voter, second)
            return
        slow_us = dice.between(self.timeout_us // 8, self.timeout_us // 2)
        self.give(SetLink(second, voter, latency_us=slow_us), StallDisk(voter, slow_us if dice.one_in(2) else 0))
        self.give(SetTimer(first, 0), SetTimer(second, 0))
        self.now_us += dice.between(self.link.latency_us, self.timeout_us // 4)
        self.give(Crash(voter), Restart(voter))
        self.wait_quarter_timeouts(1, 4)
        self.give(SetLink(second, voter, latency_us=self.link.latency_us))

    def _lose_entries(self, voter: str, away: str) -> None:
        """Let a node lose entries that it has confirmed. Then let a node without these entries start an election."""
        self.torn = [voter]
        self.cut_off([away])
        self.wait_quarter_timeouts(8, 16)
        self.give(Crash(voter, self.dice.between(1, 8)), Restart(voter), Crash("leader"), Heal())
        self.start_election(away)


class FigureEight(Sequences):
    """A campaign in which each leader crashes while only some nodes have its last entries (§5.4.2, Figure 8)."""

    def size(self) -> int:
        return 5

    def draw_parameters(self) -> Parameters:
        return replace(
            super().draw_parameters(), noop_on_election=False, pre_vote=False, check_quorum=False,
            read_mode="read_index", snapshot_count=0, batch_delay_us=0,
        )  # fmt: skip

    def sequence(self) -> None:
        """Add the crashes and partitions of Figure 8, (a) to (d). The logs match the figure only with lucky timing."""
        one, two, three, _, five = self.dice.shuffled(self.nodes)
        self.heal_all()
        self.start_election(one)
        self.cut_off([one, two])
        self.wait_quarter_timeouts(2, 10)
        self.give(Crash(one), Heal())
        self.start_election(five)
        self.cut_off([five])
        self.wait_quarter_timeouts(2, 10)
        self.give(Crash(five), Restart(one), Heal())
        self.start_election(one)
        self.cut_off([one, two, three])
        self.wait_quarter_timeouts(0, 4)
        self.start_election(one)
        self.give(Crash(one), Restart(five), Heal())
        self.start_election(five)
        self.start_election(five)
        self.wait_quarter_timeouts(2, 8)
