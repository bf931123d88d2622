"""The checker of client histories: examples both ways, and against a slow judge that tries every order."""

from __future__ import annotations

from random import Random
from typing import Any

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st
from msgspec import UNSET
from msgspec.structs import replace

from raftlab.core.linearizability import (
    CheckOutcome,
    Operation,
    Verdict,
    check,
    explanations,
    nearby,
    partitions,
    unique_values,
)
from raftlab.core.linearizability.evidence import overwritten
from raftlab.core.linearizability.explanations import operation_words
from tests.core.histories import (
    added,
    deleted,
    is_linearizable,
    known_before,
    read,
    register_history,
    swapped,
    transacted,
    wrote,
)  # fmt: skip

LINEARIZABLE, VIOLATED, UNKNOWN = CheckOutcome.LINEARIZABLE, CheckOutcome.VIOLATED, CheckOutcome.UNKNOWN


def only(*operations: Operation, **how: Any) -> Verdict:
    (verdict,) = check(operations, **how)
    return verdict


# --- examples --------------------------------------------------------------------------------------------------------

FINE = {
    "nothing was ever written": [read(None, 0, 1)],
    "reads while a write is in flight see either": [wrote("1", 0, 9), read(None, 1, 2), read("1", 3, 4, "c3")],
    "a question at the moment of an answer is concurrent": [wrote("1", 0, 1), wrote("2", 1, 5), read("1", 10, 11)],
    "writes in flight may take effect in any order": [
        wrote("1", 0, 9), wrote("2", 1, 8, "c3"), read("2", 10, 11), read("2", 12, 13),
    ],
    "a lost write may have happened": [wrote("1", 0, 1), wrote("2", 2, None), read("2", 5, 6)],
    "and it may happen late": [wrote("1", 0, 1), wrote("2", 2, None), read("1", 5, 6), read("2", 7, 8)],
    "or never": [wrote("1", 0, 1), wrote("2", 2, None), read("1", 5, 6), read("1", 7, 8)],
    "a lost read asks for nothing": [wrote("1", 0, 1), read("7", 2, None)],
    "the same value again": [wrote("1", 0, 1), wrote("2", 2, 3), wrote("1", 4, 9), read("2", 5, 6), read("1", 7, 8)],
    "at one moment is at the same time": [wrote("1", 0, 5), read(None, 5, 6)],
    "deletions": [wrote("1", 0, 1), deleted(True, 2, 3), read(None, 4, 5), deleted(False, 6, 7), deleted(None, 8, 9)],
    "additions": [added(1, "1", 0, 9), added(1, "2", 1, 8), read("1", 2, 3), read("2", 10, 11)],
    "a lost addition fills a gap": [added(1, "1", 0, 1), added(5, UNSET, 2, None), added(1, "7", 3, 4)],  # type: ignore[arg-type]
    "swaps": [
        wrote("0", -2, -1), swapped("0", "1", True, 0, 9),
        swapped("1", "2", True, 0, 9), swapped("7", "3", False, 10, 11),
    ],
    "a lost swap may have happened": [wrote("0", -2, -1), swapped("0", "1", None, 0, None), read("1", 2, 3)],
    "transactions move between keys": [
        wrote("1", 0, 1, key="a"), transacted("if a==1 then b=1 else c=1", 2, 3), read("1", 4, 5, key="b"),
    ],
    "a transaction's answer": [wrote("1", 0, 1), transacted("if x==1 then get x; x=2 else get x", 2, 3, "1")],
    "a transaction without a condition": [transacted("x=1; y=2", 0, 1), read("1", 2, 3), read("2", 2, 3, key="y")],
    "a transaction that deletes": [
        wrote("1", 0, 1), wrote("1", 0, 1, key="y"), transacted("del x; get y", 2, 3, "1"), read(None, 4, 5),
    ],
    "each key has its own order": [
        wrote("1", 0, 9, key="x"), wrote("1", 0, 9, key="y"), read("1", 1, 2, key="x"), read(None, 3, 4, key="y"),
        read("1", 5, 6, key="y"),
    ],
}  # fmt: skip

WRONG = {
    "never written": [wrote("1", 0, 1), read("2", 2, 3)],
    "written too late": [read("1", 0, 1), wrote("1", 2, 3)],
    "a stale read": [wrote("1", 0, 1), wrote("2", 2, 3), read("1", 4, 5)],
    "an acknowledged write is lost": [wrote("1", 0, 1), read(None, 2, 3)],
    "time goes back for readers": [wrote("1", 0, 9), read("1", 1, 2), read(None, 3, 4)],
    "two readers disagree on the order": [
        wrote("1", 0, 9), wrote("2", 0, 9, "c3"), read("1", 10, 11), read("2", 12, 13),
    ],
    "a write that is not answered yet was seen already": [
        wrote("2", 1, 2), read("1", 0, 5), wrote("1", 3, 9, "c3"), read("2", 6, 7),
    ],
    "one lost write can't happen twice": [
        wrote("1", 0, 1), wrote("2", 2, None), read("2", 5, 6), wrote("3", 7, 8), read("2", 9, 10),
    ],
    "a deletion found nothing": [wrote("1", 0, 1), deleted(False, 2, 3)],
    "a deletion found something": [deleted(True, 2, 3)],
    "an addition counted twice": [added(1, "1", 0, 1), added(1, "3", 2, 3)],
    "both swaps succeeded": [wrote("0", -2, -1), swapped("0", "1", True, 0, 9), swapped("0", "2", True, 0, 9)],
    "a swap failed though it fitted": [wrote("1", 0, 1), swapped("1", "2", False, 2, 3)],
    "a transaction took the wrong branch": [
        wrote("1", 0, 1, key="a"), transacted("if a==1 then b=1 else c=1", 2, 3, branch=False),
    ],
    "a transaction wrote half": [transacted("x=1; y=2", 0, 1), read("1", 2, 3), read(None, 4, 5, key="y")],
    "a transaction deleted nothing": [
        wrote("1", 0, 1), wrote("1", 0, 1, key="y"), transacted("del x; get y", 2, 3, "1"), read("1", 4, 5),
    ],
    "a transaction's answer is old": [wrote("1", 0, 1), transacted("if x==1 then get x; x=2 else get x", 2, 3, None)],
}  # fmt: skip


@pytest.mark.parametrize("name", FINE)
def test_these_are_linearizable(name: str) -> None:
    assert [verdict.outcome for verdict in check(FINE[name])] in ([LINEARIZABLE], [LINEARIZABLE, LINEARIZABLE])


@pytest.mark.parametrize("name", WRONG)
def test_these_are_not(name: str) -> None:
    assert only(*WRONG[name]).outcome is VIOLATED


def test_keys_are_checked_apart_unless_a_transaction_ties_them() -> None:
    apart = [wrote("1", 0, 1, key="a"), wrote("1", 0, 1, key="b"), wrote("1", 0, 1, key="c"), wrote("1", 0, 1, key="d")]
    tied = [*apart, transacted("if a==1 then c=2 else c=3", 2, 3), transacted("c=5; d=1", 2, 3)]

    assert [keys for keys, _ in partitions(apart)] == [("a",), ("b",), ("c",), ("d",)]
    assert [keys for keys, _ in partitions(tied)] == [("a", "c", "d"), ("b",)]
    assert [len(members) for _, members in partitions(tied)] == [5, 1]


def test_many_transactions_tie_their_keys_into_one_group() -> None:
    chain = [transacted(f"{one}=1; {other}=1", 0, 1) for one, other in ("ef", "cd", "ab", "de", "bf", "gh")]

    assert [keys for keys, _ in partitions(chain)] == [tuple("abcdef"), tuple("gh")]


# --- what is said ----------------------------------------------------------------------------------------------------


def test_a_stale_read_in_words() -> None:
    verdict = only(wrote("1", 5, 9, "c0"), wrote("2", 12, 20), read("1", 40, 45), read("2", 50, 51))

    assert verdict.words == (
        "c2 read an old value of x. First, c0 wrote x = 1 (sent at 5, answered at 9). "
        "After that, c1 wrote x = 2 (sent at 12, answered at 20). "
        "After that, c2 read x = 1 (sent at 40, answered at 45)"
    )
    assert verdict.offender == read("1", 40, 45)
    assert verdict.operations == 4


def test_a_write_says_more_about_a_stale_read_than_a_later_read() -> None:
    verdict = only(wrote("1", 0, 1), wrote("2", 2, 3), read("2", 4, 5), read("1", 6, 7))

    assert "After that, c1 wrote x = 2 (sent at 2, answered at 3)" in verdict.words


def test_two_pairs_of_requests_prove_an_old_value() -> None:
    verdict = only(wrote("1", 0, 4), wrote("2", 0, 3, "c4"), read("2", 5, 6, "c3"), read("1", 5, 8))

    assert verdict.words == (
        "c2 read an old value of x. First, c1 wrote x = 1 (sent at 0, answered at 4). "
        "After that, c3 read x = 2 (sent at 5, answered at 6). So x = 2 is newer than x = 1. "
        "Also, c4 wrote x = 2 (sent at 0, answered at 3). After that, c2 read x = 1 (sent at 5, answered at 8)"
    )


def test_a_value_of_nobody_in_words() -> None:
    assert only(wrote("1", 0, 1), read("7", 2, 3)).words.endswith("But no client wrote this value")
    assert only(read("1", 2, 3), wrote("1", 6, 7)).words.endswith("But c1 sent this value only later, at 6")
    twice = wrote("1", 8, 9, "c8"), wrote("1", 6, 7, "c6")
    assert only(read("1", 2, 3), *twice).words.endswith("But c6 sent this value only later, at 6")


def test_readers_that_disagree_in_words() -> None:
    seen = only(wrote("1", 0, 99), read("1", 3, 4, "c3"), wrote("2", 5, 6, "c4"), read("1", 8, 9))
    crossed = only(wrote("1", 0, 99), wrote("2", 0, 99, "c4"), read("1", 1, 2), read("2", 3, 4, "c3"), read("1", 5, 6))

    assert seen.words == (
        "c2 read an old value of x. First, c3 read x = 1 (sent at 3, answered at 4). "
        "After that, c4 wrote x = 2 (sent at 5, answered at 6). "
        "After that, c2 read x = 1 (sent at 8, answered at 9)"
    )
    assert crossed.words == (
        "c2 read an old value of x. First, c2 read x = 1 (sent at 1, answered at 2). "
        "After that, c3 read x = 2 (sent at 3, answered at 4). "
        "After that, c2 read x = 1 (sent at 5, answered at 6)"
    )


def test_values_that_were_possible_in_words() -> None:
    verdict = only(wrote("1", 0, 1), wrote("2", 2, None), added(1, "9", 4, 5))

    assert (
        verdict.words
        == "c3 added 1 to x and got the answer 9 (sent at 4, answered at 5). But x could only be 1 or 2 at that time"
    )


def test_values_of_what_was_in_flight_or_lost_were_possible_too(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(explanations, "_never_written", lambda *_: None)  # This reason would come first.
    twice = wrote("1", 0, 1), wrote("1", 20, 21), read("1", 30, 31)

    lost = wrote("3", 2, None), wrote("4", 5, None)
    assert only(*twice, wrote("2", 2, 9), *lost, read("7", 4, 5)).words.endswith("1, 2 or 3 at that time")


@pytest.mark.parametrize(
    ("operation", "words"),
    [
        (wrote("1", 0, 1), "c1 wrote x = 1"),
        (read(None, 0, 1), "c2 read x = nothing"),
        (deleted(True, 0, 1), "c4 deleted x"),
        (deleted(None, 0, None), "c4 deleted x"),
        (deleted(False, 0, 1), "c4 tried to delete x, but the key didn't exist"),
        (added(2, "3", 0, 1), "c3 added 2 to x and got the answer 3"),
        (replace(added(2, "3", 0, None), output=UNSET), "c3 added 2 to x"),
        (replace(added(2, "3", 0, 1), succeeded=False), "c3 tried to add 2 to x, but x was not an integer"),
        (transacted("x=1; get x", 0, 1, "1"), "c6 sent `x=1; get x` and got the answer 1"),
        (transacted("if x==1 then x=2", 0, 1, None), "c6 sent `if x==1 then x=2` and got no value"),
        (transacted("if x==1 then x=2", 0, 1, UNSET), "c6 sent `if x==1 then x=2`"),
    ],
)
def test_what_a_client_did_in_words(operation: Operation, words: str) -> None:
    assert operation_words(operation) == words


@pytest.mark.parametrize(
    ("lost", "words"), [(0, "1"), (1, "1 or 2"), (3, "1, 2, 3 or 4"), (5, "1, 2, 3, 4 or one of 2 other values")]
)
def test_many_possible_values_are_cut_short(lost: int, words: str) -> None:
    unanswered = [wrote(str(number + 2), 2, None) for number in range(lost)]

    found = only(wrote("1", 0, 1), *unanswered, added(1, "9", 4, 5))

    assert found.words.endswith(f"But x could only be {words} at that time")


def test_a_linearizable_history_in_words() -> None:
    assert only(wrote("1", 0, 1), read("1", 2, 3)).words == "x: the 2 operations are linearizable"
    assert only(transacted("x=1; y=2", 0, 1), read("1", 2, 3)).words == "x, y: the 2 operations are linearizable"


def test_a_search_that_gives_up_in_words() -> None:
    swaps = [swapped("5", str(number), None, 2, None) for number in range(9)]

    assert only(added(1, "1", 0, 1), *swaps, added(1, "2", 3, 4), steps=1).words == (
        "x: the check has no result after 1 step. The check stopped at the first answer. "
        "c3 added 1 to x and got the answer 1 (sent at 0, answered at 1)"
    )


def test_moments_are_written_as_wished() -> None:
    verdict = only(wrote("1", 0, 1), read("7", 2, 3), when=lambda moment: f"{moment}.0 s")

    assert "sent at 2.0 s, answered at 3.0 s" in verdict.words


def test_a_read_tells_how_stale_it_is() -> None:
    history = [wrote("1", 0, 1), wrote("2", 2, 3), wrote("9", 2, 3, key="y"), wrote("3", 4, 5), wrote("4", 6, None)]

    found = overwritten(read("1", 10, 11), history)
    assert found is not None
    assert found.source == history[0]
    assert found.newer == (history[1], history[3])
    assert overwritten(read("3", 10, 11), history) is None
    assert overwritten(read("1", 3, 11), history) is None
    assert overwritten(read("4", 10, 11), history) is None
    assert overwritten(read(None, 10, 11), history) is not None
    assert overwritten(read("7", 10, 11), history) is None


# --- against a judge that tries every order --------------------------------------------------------------------------

MIXES: list[tuple[tuple[str, ...], int | None, tuple[str, ...]]] = [
    (("write", "read"), None, ("x",)),
    (("write", "read"), 3, ("x",)),
    (("write", "read", "read", "delete"), 2, ("x",)),
    (("write", "read", "swap"), 3, ("x",)),
    (("add", "add", "read", "write", "swap"), 3, ("x",)),
    (("write", "read", "swap", "add", "delete"), 3, ("x",)),
    (("write", "read", "transaction"), 3, ("x", "y")),
    (("write", "read", "swap", "transaction", "transaction", "delete"), 2, ("x", "y")),
]


def any_history(seed: int) -> list[Operation]:
    """Few operations whose answers were thrown with dice: most such histories are wrong, many only just."""
    chance = Random(seed)
    kinds, values, keys = MIXES[seed % len(MIXES)]
    count = chance.randrange(2, 8)
    moments = list(range(2 * count))
    chance.shuffle(moments)
    near, often_lost = chance.random() < 0.5, chance.choice([0.15, 0.5])
    history = []
    for number in range(count):
        asked, answered = sorted(moments[2 * number : 2 * number + 2])
        if near:  # Short ones in a row, some at equal moments.
            asked = 3 * chance.randrange(3 * count // 2)
            answered = asked + 1 + chance.randrange(12)
        lost = chance.random() < often_lost
        value = str(number + 1 if values is None else chance.randrange(values))
        some = chance.choice([None, *map(str, range(values or count + 1))])
        operation = Operation(
            f"c{number}", chance.choice(keys), chance.choice(kinds), asked, None if lost else answered
        )
        if operation.kind == "transaction":
            first, second, third = (chance.choice(keys) for _ in range(3))
            text = f"if {first}=={chance.randrange(values or 4)} then {second}={value} else {third}={some or 0}"
            branch = None if lost else chance.choice([True, False, None])
            operation = replace(operation, key="", text=text, succeeded=branch)
        elif operation.kind == "read" and not lost:
            operation = replace(operation, output=some)
        elif operation.kind == "add":
            total = UNSET if lost or chance.random() < 0.3 else str(chance.randrange(1, 5))
            operation = replace(operation, value="1", output=total)
        elif operation.kind == "write":
            operation = replace(operation, value=value)
        elif operation.kind in ("swap", "delete"):
            succeeded = None if lost else chance.choice([True, True, False, None])
            operation = replace(operation, succeeded=succeeded)
        if operation.kind == "swap":
            text = f"if {operation.key}=={some or 0} then {operation.key}={value}"
            operation = replace(operation, key="", kind="transaction", text=text)
        history.append(operation)
    return history


def agrees_with_the_judge(history: list[Operation]) -> None:
    """The verdict is right; and the offender's answer is the first that can't be, while all before it can."""
    verdicts = check(history)
    assert all(verdict.outcome is LINEARIZABLE for verdict in verdicts) == is_linearizable(history)
    for (_, members), verdict in zip(partitions(history), verdicts, strict=True):
        if verdict.offender is not None:
            moment = verdict.offender.complete
            assert moment is not None
            assert not is_linearizable(known_before(members, moment + 1))
            assert is_linearizable(known_before(members, moment))


@settings(max_examples=1500)
@given(st.integers(0, 2**40))
def test_verdicts_are_those_of_a_judge_who_tries_every_order(seed: int) -> None:
    agrees_with_the_judge(any_history(seed))


@settings(max_examples=1500)
@given(st.integers(0, 2**40))
def test_a_violation_proved_from_nearby_is_one(seed: int) -> None:
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(nearby, "WINDOW", 2)
        patch.setitem(check.__globals__, "PATIENCE", 1)
        agrees_with_the_judge(any_history(seed))


@settings(max_examples=300)
@given(st.integers(0, 2**40))
def test_the_pass_over_unique_values_and_the_search_agree(seed: int) -> None:
    chance = Random(seed)
    history = register_history(seed, 150, chance.randrange(2, 8), lost=chance.choice([0, 0.05]))
    reads = [number for number, it in enumerate(history) if it.kind == "read" and it.complete is not None]
    for number in chance.sample(reads, chance.randrange(3)):
        other = history[chance.choice([it for it in reads if abs(it - number) < 15])]
        history[number] = replace(history[number], output=other.output)

    by_pass = only(*history)
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(unique_values, "applies_to", lambda *_: False)
        by_search = only(*history)

    assert (by_pass.outcome, by_pass.offender) == (by_search.outcome, by_search.offender)


# --- what real stores do ---------------------------------------------------------------------------------------------

ALL = ("write", "read", "swap", "add", "delete")
MANY = 150_000
"""Steps that suffice for these; without looking ahead they don't."""
STORES: dict[str, dict[str, Any]] = {
    "unique values": {},
    "unique values, some lost": {"lost": 0.05},
    "few values": {"values": 5},
    "few values, some lost": {"values": 5, "lost": 0.02},
    "many clients": {"values": 20, "clients": 40},
    "counters": {"kinds": ("add", "read", "write"), "values": 5, "lost": 0.002},
    "all kinds": {"kinds": ALL, "values": 5},
    "all kinds, some lost": {"kinds": ALL, "values": 5, "lost": 0.01},
}


@pytest.mark.parametrize("name", STORES)
@pytest.mark.sample
def test_what_a_sequential_store_answers_is_linearizable(name: str, full: bool) -> None:
    for seed in range(5 if full else 1):
        history = register_history(seed, 2000, **STORES[name])

        assert only(*history, steps=MANY).outcome is LINEARIZABLE


@pytest.mark.parametrize("name", ["few values, some lost", "counters", "all kinds, some lost"])
def test_nothing_wrong_is_proved_from_nearby_about_a_sequential_store(
    name: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(nearby, "WINDOW", 2)
    monkeypatch.setitem(check.__globals__, "PATIENCE", 1)
    for seed in range(20):
        history = register_history(seed, 100, **{**STORES[name], "lost": 0.1})
        history = [replace(it, output=UNSET) if it.kind == "add" and it.invoke % 3 else it for it in history]

        assert only(*history).outcome is LINEARIZABLE


@pytest.mark.sample
@pytest.mark.parametrize("name", [name for name in STORES if "kinds" not in STORES[name]])
def test_an_old_value_read_after_a_newer_one_was_acknowledged_is_found(name: str) -> None:
    for seed in range(3):
        history = register_history(seed, 500, **STORES[name])
        end = max(it.complete or 0 for it in history)
        stale = [wrote("old", end + 1, end + 2), wrote("new", end + 3, end + 4), read("old", end + 5, end + 6)]

        verdict = only(*history, *stale, read("new", end + 7, end + 8))

        assert verdict.outcome is VIOLATED
        assert verdict.offender == stale[2]
        assert "After that, c1 wrote x = new" in verdict.words


def test_a_budget_that_is_used_up_proves_nothing() -> None:
    history = register_history(1, 1000, kinds=ALL, values=5)
    wrong = [*history, read("never", 10_000, 10_001)]

    assert only(*history, steps=100).outcome is UNKNOWN
    assert only(*wrong, steps=100).outcome is UNKNOWN
    assert "The check stopped" in only(*history, steps=100).words
    assert only(*wrong).outcome is VIOLATED


@pytest.mark.sample
@pytest.mark.parametrize(
    "how", [{"values": 5, "lost": 0.01}, {"kinds": ("add", "read", "write"), "values": 5, "lost": 0.002}]
)
def test_a_violation_late_in_a_long_history_is_found_without_undoing_all_of_it(how: dict[str, Any]) -> None:
    history = register_history(1, 10_000, **how)
    end = max(it.complete or 0 for it in history)

    verdict = only(*history, read("never", end + 1, end + 2), steps=60_000)

    assert verdict.outcome is VIOLATED


@pytest.mark.soak
@pytest.mark.parametrize("values", [None, pytest.param(100, marks=pytest.mark.soak)])
def test_a_hundred_thousand_operations_of_ten_clients(values: int | None, benchmark: Any) -> None:
    history = register_history(1, 100_000, values=values)

    (verdict,) = benchmark.pedantic(check, (history,), rounds=3)

    assert verdict.outcome is LINEARIZABLE
