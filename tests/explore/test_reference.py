"""The authors' specification has the known numbers of states. `make soak` runs this file for the numbers of TLC."""

from __future__ import annotations

import pytest

from raftlab.explore import reference
from raftlab.explore.reference import LIMITS, ReferenceRuns
from raftlab.explore.search import Model
from raftlab.explore.specification import Node, broken_between


def counts(limits: str, symmetry: bool) -> tuple[int, int, int]:
    runs = ReferenceRuns(LIMITS.changed(limits.split()), symmetry=symmetry)
    runs.advance(10**9)
    assert not runs.result().found
    return runs.search.generated, runs.search.distinct, runs.search.depth + 1


@pytest.mark.parametrize(
    ("limits", "symmetry", "expected"),
    [
        ("nodes=2", False, (4239, 710, 27)),
        ("nodes=2", True, (2140, 360, 27)),
        ("nodes=2 terms=3", False, (23097, 3982, 36)),
        ("nodes=2 messages=2", True, (19862, 2631, 32)),
    ],
)
def test_the_counts_are_those_of_another_program(limits: str, symmetry: bool, expected: tuple[int, ...]) -> None:
    assert counts(limits, symmetry) == expected


@pytest.mark.parametrize(
    ("one", "other", "name"),
    [
        (Node(0, (), "leader"), Node(1, (), "leader"), "Election Safety"),
        (Node(0, (), log=(1, 3)), Node(1, (), log=(2, 3)), "Log Matching"),
        (Node(0, (), log=(1,), commit_index=1), Node(1, (), log=(2,), commit_index=1), "State Machine Safety"),
    ],
)
def test_two_nodes_can_break_a_guarantee(one: Node, other: Node, name: str) -> None:
    assert broken_between(one, other) == name


def test_the_search_checks_the_last_node_too(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(reference, "broken_between", lambda _, it: "X" if (it.name, it.term) == (2, 2) else None)
    runs = ReferenceRuns()

    runs.advance(1)

    assert runs.result().property == "X"


@pytest.mark.parametrize("field", ["role", "term", "log", "commit_index"])
def test_the_fast_loop_stops_where_the_plain_loop_stops(field: str, monkeypatch: pytest.MonkeyPatch) -> None:
    wanted = getattr(Node(0, (), "leader", term=2, log=(2,), commit_index=1), field)
    monkeypatch.setattr(reference, "broken_between", lambda _, it: "X" if getattr(it, field) == wanted else None)
    fast, plain = (ReferenceRuns(LIMITS.changed(["nodes=2"])).search for _ in range(2))

    fast.advance(10**9)
    monkeypatch.setattr(reference.ReferenceModel, "expand", Model.expand)
    plain.advance(10**9)

    assert fast.found is not None
    assert (fast.found, fast.parents) == (plain.found, plain.parents)


if __name__ == "__main__":
    assert counts("", False) == (10_450_696, 1_196_381, 53)
    assert counts("", True) == (1_744_410, 199_722, 53)
    print("The specification has exactly the states that TLC counts.")
