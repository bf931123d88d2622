"""The Break Raft room says for each rule and each prediction whether the predicted problem can happen."""

from __future__ import annotations

import pytest

from raftlab.core import events as e
from raftlab.core.commands import AnyCommand, ChangeMembers, Crash, Heal, Partition, Propose, Read, Restart, SetTimer
from raftlab.core.rulebook import VARIANTS_BY_ID
from raftlab.core.scenario import Scenario
from raftlab.core.settings import LinkModel, Parameters
from raftlab.session.lane import Lane
from raftlab.session.room.content import content
from raftlab.trace import Timeline

SECOND_US = 1_000_000
NO_TIMERS = Parameters(
    heartbeat_interval_us=100 * SECOND_US,
    election_timeout_min_us=300 * SECOND_US,
    election_timeout_max_us=400 * SECOND_US,
    membership="single",
    catch_up_rounds=0,
)
TWO_LEADERS = "cut n1 n2, elect n1, elect n3, cut n3, read n3, write n1"
RUNS = {
    ("count-vote-twice", "Linearizable Read"): f"{TWO_LEADERS}, heal, read n3",
    ("count-vote-twice", "Leader Completeness"): f"{TWO_LEADERS}, crash n3, restart n3, heal, elect n3",
    ("stand-without-raising-term", "Leader Completeness"): (
        "cut n3, elect n1, cut n1, elect n2, cut n2, write n2, write n1, crash n2, restart n2, cut n1, elect n2"
    ),
    ("append-without-comparing", "Linearizable Read"): (
        "elect n3, cut n3, read n3, elect n2, write n2, elect n1, heal, read n1, heartbeat n1, read n3"
    ),
    ("commit-past-message", "Linearizable Read"): (
        "elect n1, cut n1, read n1, elect n2, write n2, heal, heartbeat n2, read n1"
    ),
    ("acknowledge-past-message", "Linearizable Read"): (
        "elect n1, cut n1, read n1, elect n2, cut n3, heartbeat n2, cut n2, write n2, elect n1, read n1"
    ),
    ("commit-old-term-by-counting", "Linearizable Read"): (
        "elect n1, cut n1, read n1, elect n2, cut n2, write n2, crash n1, restart n1, elect n1, elect n1, "
        "cut n1, crash n2, restart n2, elect n2, elect n2, heal, read n2, heartbeat n2, read n1"
    ),
    ("change-before-own-commit", "Linearizable Read"): (
        "elect n1, cut n1, voters n1 n2 n3, elect n2, cut n2 n4, voters n1 n2 n4, write n2, "
        "crash n1, restart n1, elect n1, elect n1, read n1"
    ),
}
"""A search needs too long for these problems, or doesn't check them. So we write their runs by hand."""


def played(variant: str, moves: str, *, is_off: bool) -> Timeline:
    nodes = ("n1", "n2", "n3", "n4")[: 4 if variant in ("count-vote-twice", "change-before-own-commit") else 3]
    link = LinkModel(10_000, 0, duplicate_ppm=1_000_000 * (variant == "count-vote-twice"))
    lane = Lane.begin(Scenario("moves", nodes=nodes, parameters=NO_TIMERS, link=link, off=(variant,) * is_off))
    for number, (word, *names) in enumerate(map(str.split, moves.split(", ")), 1):
        node, others = "".join(names[:1]), tuple(it for it in nodes if it not in names)
        commands: dict[str, AnyCommand] = {
            "elect": SetTimer(node, 0),
            "heartbeat": SetTimer(node, 0, "heartbeat"),
            "cut": Partition((tuple(names), others)),
            "heal": Heal(),
            "write": Propose(f"x={number}", node),
            "read": Read("x", node),
            "crash": Crash(node),
            "restart": Restart(node),
            "voters": ChangeMembers(tuple(names)),
        }
        lane.do(commands[word], number * SECOND_US)
        lane.run_limited((number + 1) * SECOND_US - 1, 10_000)
        lane.position = len(lane.timeline) - 1
    return lane.timeline


def misses_a_known_value(timeline: Timeline) -> bool:
    """Return whether the last read finds no `x`, although a client has written or read a value before."""
    *earlier, last = [it for it in timeline if isinstance(it, e.ReadAnswered | e.ClientAnswered)]
    has_value = (it.value if isinstance(it, e.ReadAnswered) else it.outcome == "ok" for it in earlier)
    return any(has_value) and isinstance(last, e.ReadAnswered) and last.value is None


def lacks_a_committed_entry(timeline: Timeline) -> bool:
    """Return whether the last winner of an election lacks an entry that n1 had committed before."""
    position = timeline.postings("BecameLeader")[-1]
    nodes = timeline.state(position).nodes
    old, new = nodes["n1"], nodes[timeline.event(position).node]
    return old.commit_index == 1 and new.log.entry(1) != old.log.entry(1)


@pytest.mark.parametrize(("variant", "guarantee"), RUNS)
def test_a_run_shows_the_other_problem_that_the_room_credits(variant: str, guarantee: str) -> None:
    shows = misses_a_known_value if guarantee == "Linearizable Read" else lacks_a_committed_entry

    assert shows(played(variant, RUNS[variant, guarantee], is_off=True))
    assert not played(variant, RUNS[variant, guarantee], is_off=False).postings("InvariantBroken")
    assert guarantee in content().rules[variant].also_breaks


@pytest.mark.parametrize("variant", content().rules)
def test_each_prediction_is_either_possible_or_impossible(variant: str) -> None:
    possible = {*VARIANTS_BY_ID[variant].breaks, *content().rules[variant].also_breaks}
    impossible = {name for it in content().safe if variant in it.rules for name in it.guarantees}

    assert [it for it in content().symptoms if it != "Liveness" and (it in possible) == (it in impossible)] == []
