"""Campaigns about reads and read leases."""

from __future__ import annotations

from msgspec.structs import replace

from raftlab.core.commands import Crash, Propose, SetLink, SetTimer, TransferLeadership
from raftlab.core.model import LinkModel, Parameters, Workload
from raftlab.sim.subjects.sequences import Sequences


class Reads(Sequences):
    """A campaign in which clients read from leaders that are cut off and already replaced (dissertation 6.4)."""

    def size(self) -> int:
        return self.dice.between(3, 5)

    def draw_parameters(self) -> Parameters:
        """Use read leases in half of the runs. Keep the election timeouts close to their minimum."""
        usual, dice = super().draw_parameters(), self.dice
        self.slow = dice.pick(self.nodes)  # With read leases, this node has the slow clock.
        mode = dice.pick(("read_index", "lease"))
        longest = self.timeout_us + self.timeout_us // dice.between(1, 8)
        return replace(
            usual, read_mode=mode, check_quorum=dice.one_in(4), noop_on_election=dice.one_in(4), back_off="by_term",
            clock_drift_ppm=dice.between(100_000, 300_000) if mode == "lease" else usual.clock_drift_ppm,
            max_entries_per_message=8, pre_vote=dice.one_in(4), election_timeout_max_us=longest, batch_delay_us=0,
        )  # fmt: skip

    def draw_link(self) -> LinkModel:
        """Use quick links, so that a new leader can answer a client before the old leader's lease is over."""
        return replace(super().draw_link(), latency_us=self.timeout_us // 60, jitter_us=self.timeout_us // 60)

    def clocks(self) -> dict[str, int]:
        """With read leases, make one clock slow and the other clocks fast, each by `clock_drift_ppm`."""
        drift = self.parameters.clock_drift_ppm
        if self.parameters.read_mode != "lease":
            return super().clocks()
        return {name: 1_000_000 + (-drift if name == self.slow else drift) for name in self.nodes}

    def workloads(self) -> tuple[Workload, ...]:
        dice, leases = self.dice, self.parameters.read_mode == "lease"
        # With a lease, a read needs no messages. So frequent reads don't make the run much longer.
        pace_us = self.timeout_us // (8 if leases else 2)
        readers = [
            Workload(
                pace_us, "a", start_us=dice.between(0, pace_us), client=f"r{name}", reads="linearizable", node=name
            )
            for name in ([self.slow] if leases else self.nodes)
        ]
        return (Workload(self.timeout_us // (6 if leases else dice.between(1, 4)), "a=w{n}"), *readers)

    def sequence(self) -> None:
        """Cut off or crash a leader, often the one with the slow clock. The others continue without that leader."""
        name = self.slow if self.dice.one_in(2) else self.dice.pick(self.nodes)
        self.heal_all()
        self.give(TransferLeadership(name))
        self.wait_quarter_timeouts(4, 8)
        if self.dice.one_in(3):
            self.give(Crash("leader"))
        else:
            companions = [self.dice.pick(self.nodes)] if len(self.nodes) > 4 else []
            self.cut_off(list(dict.fromkeys([name, *companions])))
        self.wait_quarter_timeouts(6, 16)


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
        return (Workload(self.dice.between(4, 12) * self.timeout_us, "a=w{n}"), *readers)

    def sequence(self) -> None:
        """Let the follower `late` learn a higher term from the cut-off node `lone`, while `slow` has a lease."""
        dice, slow = self.dice, self.slow
        late, lone = [name for name in self.dice.shuffled(self.nodes) if name != slow]
        self.heal_all()
        delay_us = dice.between(3 * self.timeout_us, 5 * self.timeout_us)
        arrives_us = self.now_us + delay_us
        # 1. `late` leads term T. Its messages to `lone` travel until about `arrives_us`.
        self.give(TransferLeadership(late), SetLink(late, lone, latency_us=delay_us, reorder=True))
        self.wait_quarter_timeouts(1, 3)
        # 2. `slow` leads term T+1. The answers of its follower `late` renew its lease.
        self.give(TransferLeadership(slow), SetLink(late, lone, latency_us=self.link.latency_us))
        self.wait_quarter_timeouts(1, 3)
        # 3. `lone` misses the leader, and starts elections in T+2 and above. `late` ignores them, and stays in T+1.
        self.give(SetLink(slow, lone, both=True, cut=True))
        # 4. `slow` must not learn the higher term from `late`. So cut this link shortly before step 5.
        earliest_us = arrives_us - 3 * (self.timeout_us // 4)
        self.now_us = dice.between(earliest_us, arrives_us)
        self.give(SetLink(late, slow, cut=True))
        # 5. `lone` refuses the delayed messages of term T. From these answers, `late` learns the higher term.
        self.now_us = arrives_us
        self.wait_quarter_timeouts(0, 2)
        # 6. If `late` votes too soon, `lone` wins and commits new values, while `slow` still reads the old value.
        self.give(SetTimer(lone, 0))
        for number in range(3):
            self.now_us += dice.between(1, self.timeout_us // 4)
            self.give(Propose(f"a=d{number}"))
        self.wait_quarter_timeouts(4, 8)
