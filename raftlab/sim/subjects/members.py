"""Campaigns about membership changes."""

from __future__ import annotations

from msgspec.structs import replace

from raftlab.core.commands import (
    ChangeMembers,
    Crash,
    Propose,
    Restart,
    SetLink,
    SetTimer,
    TakeSnapshot,
    TransferLeadership,
)
from raftlab.core.model import Parameters, Workload
from raftlab.sim.subjects.sequences import Sequences


class Members(Sequences):
    """A campaign that adds and removes single voters, while leaders are cut off and replaced (§6)."""

    def __init__(self, seed: int) -> None:
        super().__init__(seed)
        self.spares = ["n8", "n9"]

    def size(self) -> int:
        return min(4, self.dice.between(2, 5))  # Half of the runs have the 4 nodes that `_two_changes` needs.

    def is_about_members(self) -> bool:
        return True

    def draw_parameters(self) -> Parameters:
        usual = super().draw_parameters()
        return replace(
            usual, noop_on_election=self.dice.one_in(4), pre_vote=False, config_on="append",
            catch_up_rounds=0 if self.dice.between(1, 4) > 1 else usual.catch_up_rounds, read_mode="read_index",
        )  # fmt: skip

    def workloads(self) -> tuple[Workload, ...]:
        # The clients write rarely, so a few entries decide whether the old or the new leader has the longer log.
        pace_us = self.dice.between(self.timeout_us, 3 * self.timeout_us)
        return (
            Workload(pace_us, "k{n}=v{n}"),
            Workload(pace_us, "a={n}", client="c2", node=self.dice.pick(self.nodes)),
        )

    def sequence(self) -> None:
        order = self.dice.shuffled(self.nodes)
        self.heal_all()
        # An earlier sequence may have changed the voters, so restore them. Then let the first leader commit something.
        self.give(ChangeMembers(tuple(self.nodes), (), "joint"))
        self.wait_quarter_timeouts(4, 8)
        self.give(TransferLeadership(order[0]))
        self.wait_quarter_timeouts(8, 16)
        if len(order) == 4 and self.dice.one_in(2):
            self._two_changes(order)
        else:
            self._add_nodes(order)

    def _add_nodes(self, order: list[str]) -> None:
        """Let a leader add nodes while few voters get its messages. Then cut off that leader, and start an election."""
        first, second, *others = order
        is_cut_off_early, joined = self.dice.one_in(2), [first, *self.spares]
        if is_cut_off_early:
            self.cut_off(joined)
        elif others and self.dice.one_in(2):
            self.cut_off(others[-1:])  # This node gets no message about the change.
        for wanted in self._voter_lists(first):
            self.give(ChangeMembers(tuple(wanted), (), "single"))
            self.wait_quarter_timeouts(0, 1 if is_cut_off_early else 3)
        if self.dice.one_in(2):
            forgetful = second if self.dice.one_in(2) else first
            self.give(Crash(forgetful), Restart(forgetful))
        self.cut_off(joined)
        self.wait_quarter_timeouts(4, 6)
        self.start_election(second)
        self.wait_quarter_timeouts(2, 12)

    def _two_changes(self, order: list[str]) -> None:
        """Create two leaders that each miss the other's membership change (raft-dev, July 2015)."""
        first, second, third, _ = order
        joined = [first, *self.spares]
        self.cut_off(joined)
        self.give(ChangeMembers((*self.nodes, self.spares[0]), (), "single"))
        # Wait first, because a voter ignores candidates for an election timeout after it has heard from the leader.
        self.wait_quarter_timeouts(4, 5)
        self.give(SetTimer(second, 0))
        self.now_us += self.dice.between(2 * self.link.latency_us, self.timeout_us // 4)
        # `third` has voted for the second leader. Connect `third` to the first leader before new entries arrive.
        self.cut_off([*joined, third])
        self.give(ChangeMembers(tuple(name for name in self.nodes if name != first), (), "single"))
        self.wait_quarter_timeouts(4, 6)
        for _ in range(self.dice.between(1, 3)):
            self.start_election(first)
        self.wait_quarter_timeouts(2, 8)

    def _voter_lists(self, first: str) -> list[list[str]]:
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

    def sequence(self) -> None:
        dice = self.dice
        first, *others = self.dice.shuffled(self.nodes)
        self.heal_all()
        self.give(ChangeMembers(tuple(self.nodes), (), "joint"))
        self.wait_quarter_timeouts(4, 8)
        self.give(TransferLeadership(first))
        self.wait_quarter_timeouts(8, 16)
        joint = dice.one_in(4)
        learners = () if dice.one_in(3) else (first,)
        self.give(ChangeMembers(tuple(others), learners, "joint" if joint else "single"))
        # Wait until the last entry of the change has probably arrived. Then cut the links from the leader.
        trip_us = self.link.latency_us + self.link.jitter_us // 2
        self.now_us += self.parameters.batch_delay_us + dice.between(trip_us, (5 if joint else 2) * trip_us)
        self.give(*[SetLink(first, name, cut=True) for name in others], Propose("last=1", first))
        self.wait_quarter_timeouts(1, 3)
        if not dice.one_in(3):
            self.give(TakeSnapshot(first))
        if dice.one_in(3):
            self.give(Crash(first), Restart(first))
        self.wait_quarter_timeouts(0, 4)
