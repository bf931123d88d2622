"""A fair network leads to a leader soon (5.2, 9.3; dissertation 9), and what was begun is completed.

Fair: nothing is lost, and a message takes 5-10 ms where the shortest timeout is 150 ms (5.6). Each round of an election
ends within one of the longest timeouts (300 ms), and fails only if two servers time out within a message's time of each
other. So the tail falls by a steady factor a round: the bounds leave one more round than was measured for the 99th
percentile (2.2 timeouts), and some for the longest (2.5).
"""

from __future__ import annotations

from typing import Any

from raftlab.core.commands import AnyCommand, ChangeMembers, Crash, TransferLeadership
from raftlab.core.model import UP, LinkModel, Node, Parameters
from raftlab.core.scenario import Scenario
from raftlab.engine import Rules
from raftlab.sim import Simulation
from tests.engine.guarding import Guards, nothing

guards = Guards()

FAIR = LinkModel(latency_us=5_000, jitter_us=5_000)
SHORTEST_US, LONGEST_US = Parameters().election_timeout_min_us, Parameters().election_timeout_max_us
SEEDS = range(40)
GIVEN_UP = 10.0
"""Timeouts after which nobody is waited for any longer: more than the bounds allow."""


def _begin(rules: Rules, size: int, seed: int, **parameters: Any) -> Simulation:
    names = tuple(f"n{number}" for number in range(1, size + 1))
    scenario = Scenario(nodes=names, seed=seed, parameters=Parameters(**parameters), link=FAIR)
    return Simulation.begin(scenario, lambda event: None, rules=rules)


def _leader(simulation: Simulation) -> Node | None:
    return next((node for node in simulation.cluster.leaders() if node.status is UP), None)


def _timeouts_to_a_leader(simulation: Simulation, since_us: int) -> float:
    """How long it takes until somebody leads, in the longest election timeouts."""
    while _leader(simulation) is None:
        due_us = simulation.next_due_us()
        if due_us is None or due_us - since_us > GIVEN_UP * LONGEST_US:
            return GIVEN_UP
        simulation.take_next()
    return (simulation.cluster.now_us - since_us) / LONGEST_US


def _working(rules: Rules, size: int, seed: int, **parameters: Any) -> Simulation:
    """A cluster whose leader has been heard by all, and has committed an entry of its own."""
    simulation = _begin(rules, size, seed, noop_on_election=True, **parameters)
    assert _timeouts_to_a_leader(simulation, 0) < GIVEN_UP
    simulation.run(simulation.cluster.now_us + LONGEST_US)
    return simulation


def _give(simulation: Simulation, command: AnyCommand) -> int:
    """Give a command now; when that was."""
    now_us = simulation.cluster.now_us
    simulation.give(command, now_us)
    return now_us


def _within_bounds(took: list[float]) -> None:
    took.sort()
    assert took[len(took) * 99 // 100] <= 3, took[-5:]
    assert took[-1] <= 8, took[-5:]


def _same_for_all(step: Any) -> None:
    step.set_timer("election", SHORTEST_US, "randomize_timeout", drawn=True)


@guards("randomize_timeout", _same_for_all)
def test_5_2_a_leader_emerges_within_a_few_timeouts(rules: Rules) -> None:
    for pre_vote in (False, True):
        _within_bounds(
            [
                _timeouts_to_a_leader(_begin(rules, size, seed, pre_vote=pre_vote), 0)
                for size in range(1, 8)
                for seed in SEEDS
            ]
        )


@guards("time_out", lambda step: None if step.node.current_term else step.rules.start_election(step))
def test_5_2_a_leader_that_crashes_is_replaced_within_a_few_timeouts(rules: Rules) -> None:
    for pre_vote in (False, True):
        took = []
        for size in range(3, 8):
            for seed in SEEDS:
                simulation = _working(rules, size, seed, pre_vote=pre_vote)
                leader = _leader(simulation)
                assert leader is not None
                took.append(_timeouts_to_a_leader(simulation, _give(simulation, Crash(leader.name))))
        _within_bounds(took)


@guards("count_round", nothing)
def test_6_a_change_of_members_completes(rules: Rules) -> None:
    for mode, voters in [
        ("joint", ("n1", "n4", "n5")),
        ("joint", ("n4", "n5", "n6")),
        ("single", ("n1", "n2", "n3", "n4")),
    ]:
        for seed in range(8):
            simulation = _working(rules, 3, seed, membership=mode, check_quorum=True)
            now_us = _give(simulation, ChangeMembers(voters))
            # Some round trips for the rounds of catching up, and a heartbeat's time for each of two configurations; a
            # leader that has left needs a successor: 8 timeouts at the most.
            simulation.run(now_us + 10 * LONGEST_US)
            leader = _leader(simulation)
            assert leader is not None
            assert leader.name in voters
            assert set(leader.config.voters) == set(voters)
            assert not leader.config.outgoing
            assert leader.config_index <= leader.commit_index


@guards("take_over", nothing)
def test_3_10_a_transfer_completes_within_one_timeout(rules: Rules) -> None:
    for size in range(2, 8):
        for seed in range(8):
            simulation = _working(rules, size, seed, pre_vote=True, check_quorum=True)
            before = _leader(simulation)
            assert before is not None
            target = next(name for name in simulation.cluster.nodes if name != before.name)
            now_us = _give(simulation, TransferLeadership(target))
            simulation.run(now_us + SHORTEST_US)
            after = _leader(simulation)
            assert after is not None
            assert (after.name, after.transfer_to) == (target, None), (size, seed)


test_seen_red = guards.seen_red()
