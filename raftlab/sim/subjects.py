"""Campaigns that each test one subject, such as reads or disks.

Most of these campaigns consist of sequences. In a sequence, the order of the commands is fixed and all else is random.
A sequence creates a situation that needs a certain rule, such as a voter that restarts between two vote requests.
Ordinary faults happen between the sequences. The commands choose which node starts an election, and the rules decide
whether that node wins.
"""

from __future__ import annotations

from msgspec.structs import replace

from raftlab.core.commands import (
    ChangeMembers,
    Crash,
    Heal,
    Partition,
    Propose,
    Restart,
    SetLink,
    SetTimer,
    StallDisk,
    TakeSnapshot,
    TransferLeadership,
)
from raftlab.core.model import LinkModel, Parameters, Workload
from raftlab.sim.random_campaign import RandomCampaign

_FAULTS_PER_SEQUENCE = 16
"""This many ordinary faults cause about as many events as one fixed sequence of commands."""


class Sequences(RandomCampaign):
    """A campaign that repeats a sequence of commands, with random faults in between. A subclass defines `sequence`."""

    def chaos(self, now_us: int, faults: int) -> int:
        for _ in range(1 + faults // _FAULTS_PER_SEQUENCE):
            for _ in range(self.dice.between(0, 2)):
                now_us = self.wait(now_us, 0, 8)
                self.give(now_us, self.fault())
            now_us = self.sequence(now_us)
        return self.wait(now_us, 0, 4)

    def sequence(self, now_us: int) -> int:
        """Add the commands of one sequence. Return the time at which the sequence ends."""
        raise NotImplementedError

    # -- parts of a sequence ------------------------------------------------------------------------------------

    def wait(self, now_us: int, low: int, high: int) -> int:
        """Return `now_us` plus a random wait of `low` to `high` quarters of the shortest election timeout."""
        quarter = self.shortest // 4
        return now_us + self.dice.between(low * quarter, high * quarter)

    def whole(self, now_us: int) -> int:
        """Restart and connect all nodes. Return a later time, so that the nodes have time to elect a leader."""
        self.give(now_us, Heal(), *[Restart(name) for name in self.nodes])
        return self.wait(now_us, 8, 16)

    def start_election(self, now_us: int, name: str) -> int:
        """Let a node start an election at once. Return a later time, so that the node has time to win."""
        self.give(now_us, SetTimer(name, 0))
        return self.wait(now_us, 1, 3)

    def part(self, now_us: int, side: list[str]) -> None:
        """Cut off these nodes from all others."""
        rest = [name for name in [*self.nodes, *self.spares] if name not in side]
        self.give(now_us, Partition((tuple(side), tuple(rest))))

    def shuffled(self) -> list[str]:
        """Return the nodes in a random order."""
        left, order = list(self.nodes), []
        while left:
            order.append(self.dice.pick(left))
            left.remove(order[-1])
        return order


class Members(Sequences):
    """A campaign that adds and removes single voters, while leaders are cut off and replaced (§6)."""

    def size(self) -> int:
        return min(4, self.dice.between(2, 5))

    def is_about_members(self) -> bool:
        return True

    def draw_parameters(self) -> Parameters:
        self.spares = ["n8", "n9"]
        it = super().draw_parameters()
        return replace(
            it, noop_on_election=self.dice.one_in(4), pre_vote=False, config_on="append",
            catch_up_rounds=0 if self.dice.between(1, 4) > 1 else it.catch_up_rounds, read_mode="read_index",
        )  # fmt: skip

    def workloads(self) -> tuple[Workload, ...]:
        # The clients write rarely, so a few entries decide whether the old or the new leader has the longer log.
        pace_us = self.dice.between(self.shortest, 3 * self.shortest)
        return (
            Workload(pace_us, "k{n}=v{n}"),
            Workload(pace_us, "a={n}", client="c2", node=self.dice.pick(self.nodes)),
        )

    def sequence(self, now_us: int) -> int:
        voters = list(self.nodes)
        order = self.shuffled()
        now_us = self.whole(now_us)
        # An earlier sequence may have changed the voters, so restore them. Then let the first leader commit something.
        self.give(now_us, ChangeMembers(tuple(voters), (), "joint"))
        now_us = self.wait(now_us, 4, 8)
        self.give(now_us, TransferLeadership(order[0]))
        now_us = self.wait(now_us, 8, 16)
        return self._crossed(now_us, order) if len(order) == 4 and self.dice.one_in(2) else self._grown(now_us, order)

    def _grown(self, now_us: int, order: list[str]) -> int:
        """Let a leader add nodes while few voters get its messages. Then cut off that leader, and start an election."""
        first, second, *others = order
        early, joined = self.dice.one_in(2), [first, *self.spares]
        if early:
            self.part(now_us, joined)
        elif others and self.dice.one_in(2):
            self.part(now_us, others[-1:])  # This node gets no message about the change.
        for wanted in self._steps(first):
            self.give(now_us, ChangeMembers(tuple(wanted), (), "single"))
            now_us = self.wait(now_us, 0, 1 if early else 3)
        if self.dice.one_in(2):
            forgetful = second if self.dice.one_in(2) else first
            self.give(now_us, Crash(forgetful), Restart(forgetful))
        self.part(now_us, joined)
        now_us = self.start_election(self.wait(now_us, 4, 6), second)
        return self.wait(now_us, 2, 12)

    def _crossed(self, now_us: int, order: list[str]) -> int:
        """Create two leaders that each miss the other's membership change (raft-dev, July 2015)."""
        first, second, third, _ = order
        joined = [first, *self.spares]
        self.part(now_us, joined)
        self.give(now_us, ChangeMembers((*self.nodes, self.spares[0]), (), "single"))
        # Wait first, because a voter ignores candidates for an election timeout after it has heard from the leader.
        now_us = self.wait(now_us, 4, 5)
        self.give(now_us, SetTimer(second, 0))
        now_us += self.dice.between(2 * self.link.latency_us, self.shortest // 4)
        # `third` has voted for the second leader. Connect `third` to the first leader before new entries arrive.
        self.part(now_us, [*joined, third])
        self.give(now_us, ChangeMembers(tuple(name for name in self.nodes if name != first), (), "single"))
        now_us = self.wait(now_us, 4, 6)
        for _ in range(self.dice.between(1, 3)):
            now_us = self.start_election(now_us, first)
        return self.wait(now_us, 2, 8)

    def _steps(self, first: str) -> list[list[str]]:
        """Return the list of voters for each membership change. A correct leader refuses some of these changes."""
        one, other = self.spares
        grown = [[*self.nodes, one], [*self.nodes, one, other]]
        return [[first, one, other]] if self.dice.one_in(3) else grown


class Leaving(Sequences):
    """A campaign in which a leader stops being a voter. The others may never learn that this change is committed.

    With `config_on: apply`, the other nodes can still need the old leader's vote. But the old leader refuses to vote
    for a node whose log is behind.
    """

    def size(self) -> int:
        return max(2, self.dice.between(0, 4))  # With two voters, each election needs the old leader's vote.

    def is_about_members(self) -> bool:
        return True

    def draw_parameters(self) -> Parameters:
        return replace(super().draw_parameters(), config_on="apply", catch_up_rounds=0)

    def sequence(self, now_us: int) -> int:
        dice = self.dice
        first, *others = self.shuffled()
        now_us = self.whole(now_us)
        self.give(now_us, ChangeMembers(tuple(self.nodes), (), "joint"))
        now_us = self.wait(now_us, 4, 8)
        self.give(now_us, TransferLeadership(first))
        now_us = self.wait(now_us, 8, 16)
        joint = dice.one_in(4)
        learners = () if dice.one_in(3) else (first,)
        self.give(now_us, ChangeMembers(tuple(others), learners, "joint" if joint else "single"))
        # Wait until the last entry of the change has probably arrived. Then cut the links from the leader.
        trip_us = self.link.latency_us + self.link.jitter_us // 2
        now_us += self.parameters.batch_delay_us + dice.between(trip_us, (5 if joint else 2) * trip_us)
        self.give(now_us, *[SetLink(first, name, cut=True) for name in others], Propose("last=1", first))
        now_us = self.wait(now_us, 1, 3)
        if not dice.one_in(3):
            self.give(now_us, TakeSnapshot(first))
        if dice.one_in(3):
            self.give(now_us, Crash(first), Restart(first))
        return self.wait(now_us, 0, 4)


class Reads(Sequences):
    """A campaign in which clients read from leaders that are cut off and already replaced (dissertation 6.4)."""

    def size(self) -> int:
        return self.dice.between(3, 5)

    def is_about_members(self) -> bool:
        return False

    def draw_parameters(self) -> Parameters:
        """Use read leases in half of the runs. Keep the election timeouts close to their minimum."""
        it, dice = super().draw_parameters(), self.dice
        self.slow = dice.pick(self.nodes)
        mode = dice.pick(("read_index", "lease"))
        longest = self.shortest + self.shortest // dice.between(1, 8)
        return replace(
            it, read_mode=mode, check_quorum=dice.one_in(4), noop_on_election=dice.one_in(4), back_off="by_term",
            clock_drift_ppm=dice.between(100_000, 300_000) if mode == "lease" else it.clock_drift_ppm,
            max_entries_per_message=8, pre_vote=dice.one_in(4), election_timeout_max_us=longest, batch_delay_us=0,
        )  # fmt: skip

    def draw_link(self) -> LinkModel:
        """Use quick links, so that a new leader can answer a client before the old leader's lease is over."""
        return replace(super().draw_link(), latency_us=self.shortest // 60, jitter_us=self.shortest // 60)

    def clocks(self) -> dict[str, int]:
        """With read leases, make one clock slow and the other clocks fast, each by `clock_drift_ppm`."""
        drift = self.parameters.clock_drift_ppm
        if self.parameters.read_mode != "lease":
            return super().clocks()
        return {name: 1_000_000 + (-drift if name == self.slow else drift) for name in self.nodes}

    def workloads(self) -> tuple[Workload, ...]:
        dice, leases = self.dice, self.parameters.read_mode == "lease"
        # With a lease, a read needs no messages. So frequent reads don't make the run much longer.
        pace_us = self.shortest // (8 if leases else 2)
        readers = [
            Workload(pace_us, "a", dice.between(0, pace_us), f"r{name}", "linearizable", None, name)
            for name in ([self.slow] if leases else self.nodes)
        ]
        return (Workload(self.shortest // (6 if leases else dice.between(1, 4)), "a=w{n}"), *readers)

    def sequence(self, now_us: int) -> int:
        """Cut off or crash a leader, often the one with the slow clock. The others continue without that leader."""
        name = self.slow if self.dice.one_in(2) else self.dice.pick(self.nodes)
        now_us = self.whole(now_us)
        self.give(now_us, TransferLeadership(name))
        now_us = self.wait(now_us, 4, 8)
        if self.dice.one_in(3):
            self.give(now_us, Crash("leader"))
        else:
            with_it = [self.dice.pick(self.nodes)] if len(self.nodes) > 4 else []
            self.part(now_us, list(dict.fromkeys([name, *with_it])))
        return self.wait(now_us, 6, 16)


class Leases(Reads):
    """A campaign in which a follower learns a higher term late, while its leader reads with a lease.

    The follower must still refuse candidates until the lease is over (dissertation 6.4.1).
    """

    def size(self) -> int:
        return 3

    def draw_parameters(self) -> Parameters:
        return replace(super().draw_parameters(), read_mode="lease", clock_drift_ppm=10_000, pre_vote=False)

    def workloads(self) -> tuple[Workload, ...]:
        """Return clients that write rarely: a cut-off node can win an election only if it has missed no entry."""
        _, *readers = super().workloads()
        return (Workload(self.dice.between(4, 12) * self.shortest, "a=w{n}"), *readers)

    def sequence(self, now_us: int) -> int:
        """Delay the messages from node `late` to node `lone`. Cut `lone` off from a new leader while they travel."""
        dice, slow = self.dice, self.slow
        late, lone = [name for name in self.shuffled() if name != slow]
        now_us = self.whole(now_us)
        delay_us = dice.between(3 * self.shortest, 5 * self.shortest)
        arrives_us = now_us + delay_us
        self.give(now_us, TransferLeadership(late), SetLink(late, lone, latency_us=delay_us, reorder=True))
        now_us = self.wait(now_us, 1, 3)
        self.give(now_us, TransferLeadership(slow), SetLink(late, lone, latency_us=self.link.latency_us))
        now_us = self.wait(now_us, 1, 3)
        self.give(now_us, SetLink(slow, lone, both=True, cut=True))
        # Only `late` could still tell `slow` about a higher term, so cut this link too.
        self.give(self.wait(arrives_us, -3, 0), SetLink(late, slow, cut=True))
        now_us = self.wait(arrives_us, 0, 2)
        self.give(now_us, SetTimer(lone, 0))
        for number in range(3):
            now_us += dice.between(1, self.shortest // 4)
            self.give(now_us, Propose(f"a=d{number}"))
        return self.wait(now_us, 4, 8)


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

    def is_about_members(self) -> bool:
        return False

    def draw_parameters(self) -> Parameters:
        it, dice, shortest = super().draw_parameters(), self.dice, self.shortest
        return replace(
            it, disk_write_us=0, disk_fsync_us=dice.between(shortest // 40, shortest // 10), disk_fsync_jitter_us=0,
            pre_vote=False, check_quorum=False, read_mode="read_index",
        )  # fmt: skip

    def sequence(self, now_us: int) -> int:
        """Crash a voter between two vote requests, perhaps before its vote is on disk. Or let a disk lose entries."""
        dice = self.dice
        first, second, voter, *_ = self.shuffled()
        now_us = self.whole(now_us)
        if not self.torn and dice.one_in(2):
            return self._tear(now_us, voter, second)
        slow_us = dice.between(self.shortest // 8, self.shortest // 2)
        self.give(
            now_us, SetLink(second, voter, latency_us=slow_us), StallDisk(voter, slow_us if dice.one_in(2) else 0)
        )
        self.give(now_us, SetTimer(first, 0), SetTimer(second, 0))
        now_us += dice.between(self.link.latency_us, self.shortest // 4)
        self.give(now_us, Crash(voter), Restart(voter))
        now_us = self.wait(now_us, 1, 4)
        self.give(now_us, SetLink(second, voter, latency_us=self.link.latency_us))
        return now_us

    def _tear(self, now_us: int, voter: str, away: str) -> int:
        """Let a node lose entries that it has confirmed. Then let a node without these entries start an election."""
        self.torn = [voter]
        self.part(now_us, [away])
        now_us = self.wait(now_us, 8, 16)
        self.give(now_us, Crash(voter, self.dice.between(1, 8)), Restart(voter), Crash("leader"), Heal())
        return self.start_election(now_us, away)


class FigureEight(Sequences):
    """A campaign in which each leader crashes while only some nodes have its last entries (§5.4.2, Figure 8)."""

    def size(self) -> int:
        return 5

    def is_about_members(self) -> bool:
        return False

    def draw_parameters(self) -> Parameters:
        return replace(
            super().draw_parameters(), noop_on_election=False, pre_vote=False, check_quorum=False,
            read_mode="read_index", snapshot_count=0, batch_delay_us=0,
        )  # fmt: skip

    def sequence(self, now_us: int) -> int:
        """Add the crashes and partitions of Figure 8, (a) to (d). The logs match the figure only with lucky timing."""
        one, two, three, _, five = self.shuffled()
        now_us = self.start_election(self.whole(now_us), one)
        self.part(now_us, [one, two])
        now_us = self.wait(now_us, 2, 10)
        self.give(now_us, Crash(one), Heal())
        now_us = self.start_election(now_us, five)
        self.part(now_us, [five])
        now_us = self.wait(now_us, 2, 10)
        self.give(now_us, Crash(five), Restart(one), Heal())
        now_us = self.start_election(now_us, one)
        self.part(now_us, [one, two, three])
        now_us = self.start_election(self.wait(now_us, 0, 4), one)
        self.give(now_us, Crash(one), Restart(five), Heal())
        now_us = self.start_election(self.start_election(now_us, five), five)
        return self.wait(now_us, 2, 8)
