"""The one predicate language: what it can ask, and what it refuses."""

from __future__ import annotations

import pytest

from raftlab.core.errors import QueryError
from raftlab.core.scenario import Scenario
from raftlab.session import Lane
from raftlab.trace.query import Query


@pytest.fixture(scope="module")
def lane() -> Lane:
    lane = Lane.begin(Scenario(nodes=("n1", "n2", "n3")))
    lane.move_to(1_000_000)
    return lane


@pytest.mark.parametrize(
    ("text", "holds"),
    [
        ("term == 1 and commit == 0", True),
        ('any(n.role == "leader" for n in nodes)', True),
        ('count(n.role == "follower" for n in up) == 2', True),
        ("len(leaders) == 1 and leader == leaders[0]", None),
        ("leader in [n.name for n in nodes]", True),
        ("quorum == 2 and not cut and logs_equal", True),
        ("n1.term > 5", False),
        ("max(n.term for n in nodes) == 1", True),
        ("seconds >= 0.9", True),
        ("n1.vote == n2.vote == n3.vote == leader", True),
        ("n1.leader < 3", False),
    ],
)
def test_about_the_cluster(lane: Lane, text: str, holds: bool | None) -> None:
    if holds is None:
        with pytest.raises(QueryError):
            Query(text)
    else:
        assert Query(text).holds(lane.state()) is holds


@pytest.mark.parametrize(
    "text",
    [
        "__import__('os')",
        "n1.__class__",
        "open('x')",
        "(lambda: 1)()",
        "n1.term = 3",
        "x := 3",
        "n1 .",
        "",
        "[n for n in nodes].append(1)",
        "'{0.__class__}'.format(n1)",
    ],
)
def test_refuses_what_is_no_predicate(text: str) -> None:
    with pytest.raises(QueryError):
        Query(text)


def test_unknown_names_are_said(lane: Lane) -> None:
    with pytest.raises(QueryError, match="n9"):
        Query("n9.term == 1").holds(lane.state())
    with pytest.raises(QueryError, match="Its fields are after, applied"):
        Query("n1.colour == 1").holds(lane.state())


@pytest.mark.parametrize(
    ("text", "holds"),
    [
        ("max(n1.term, 7) == 7 and min(n1.term, n2.term, 7) == 1", True),
        ("max([]) == min([]) == 0", True),
        ("sum([1, 2]) == abs(-3) and sorted([n2, n1]) == [n1, n2] and all(n.up for n in nodes)", True),
        ('n1.after(0, "x=1", "x=2").value("x") == "2"', True),
        ("n1.transfer_to.term > 9 or n1.up", True),
        ("n1.up and any(n.transfer_to.term > 9 or n == n2 for n in [n2])", True),
        ("n4.up or n1.up", True),
        ("any(len(cut) > 0 for cut in [nodes])", True),
        ("n1.transfer_to.term > 9 or cut", False),
        ("not (n1.transfer_to.term > 9 or cut)", False),
        ("(0 or 5) == 5 and (0 or None) is None", True),
    ],
)
def test_functions_work_and_one_true_part_of_an_or_is_enough(lane: Lane, text: str, holds: bool) -> None:
    assert Query(text, nodes=["n4"]).holds(lane.state()) is holds


@pytest.mark.parametrize("text", ["max(n1.term) > 0", "sum(commit) > 0", "any(n1.up)", "len(n1.last_index) > 0"])
def test_a_single_value_instead_of_a_list_is_refused(text: str) -> None:
    with pytest.raises(QueryError, match="needs a list"):
        Query(text)


@pytest.mark.parametrize("text", ["max()", "count(n1.up, n2.up)", "len()", "n1.log_has()", "n1.entry(1, 2)"])
def test_a_wrong_number_of_arguments_is_refused(text: str) -> None:
    with pytest.raises(QueryError, match="wrong number of arguments"):
        Query(text)


@pytest.mark.parametrize(("count", "error"), [(100_000, "at most 1000 characters"), (400, "too many parts")])
def test_a_long_query_is_refused_before_python_parses_it(
    count: int, error: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    """In a browser, the parser's deep recursion would end Python."""
    with monkeypatch.context() as patch:
        patch.delattr("ast.parse")
        with pytest.raises(QueryError, match=error):
            Query("1+" * count + "1")


def test_a_short_query_with_many_levels_is_refused() -> None:
    with pytest.raises(QueryError, match="too many parts"):
        Query("-" * 100 + "1")
