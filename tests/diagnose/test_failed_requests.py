"""A diagnosis tells failed requests from slow ones, and says what still fails at the end of the files."""

import json
from pathlib import Path

import pytest

from raftlab.diagnose import as_text
from tests.diagnose.test_outages import diagnosed
from tests.diagnose.test_undone_changes import answer

READ = {"msg": "apply request took too long", "took": "3s"}
PUT = {"msg": "request stats", "time spent": "3s", "response type": "/etcdserverpb.KV/Put", "response size": 28}
FAILED = PUT | {"response size": 0}
ROLES = {"a": "follower", "b": "follower", "c": "leader"}


def answer_to(folder: Path, **later: list[object]) -> str:
    """Return the diagnosis of a cluster with leader c. Each node logs its `later` lines, one in each second."""
    for node in "abc":
        texts = ["switched to configuration voters=(10 11 12)", f"became {ROLES[node]} at term 2"]
        lines = [
            {"msg": "starting an etcd server", "name": node, "advertise-client-urls": [f"http://{node}:1"]},
            *(f"{node} {it}" for it in texts),
            f"raft.node: {node} elected leader c at term 2",
            *later.get(node, ()),
        ]
        with (folder / f"{node}.log").open("w", encoding="utf-8") as file:
            for at, it in enumerate(lines):
                start = {"level": "info", "ts": f"2026-03-09T02:00:{at + 20 * (at > 3):02}.000Z"}
                line = start | (it if isinstance(it, dict) else {"msg": it})
                print(json.dumps(line, separators=(",", ":")).replace('"info"', '"warn"', at > 3), file=file)
    return as_text(diagnosed(folder), 500)


@pytest.mark.parametrize(
    ("line", "fails"), [(READ, False), (PUT, False), (FAILED, True), (READ | {"error": "context canceled"}, True)]
)
def test_a_failed_request_is_not_an_answered_one(line: object, fails: bool, tmp_path: Path) -> None:
    text = answer_to(tmp_path, a=[line] * 3)

    assert text.startswith("At least 3 requests on a failed." if fails else "a answered slowly")
    assert ("A request on a fails after 3 s." if fails else "a needs 3 s") in text
    assert ("Do this first: Check whether a is behind" in text) == fails
    assert ("Compare the keys" in text) != fails


def test_an_old_etcd_also_logs_failed_reads(tmp_path: Path) -> None:
    read = 'read-only range request "key:x" with result "error:context canceled" took too long (3s) to execute'

    assert "3 requests on a failed" in answer("; ".join(f"{at} a warns {read}" for at in (10, 12, 14)), tmp_path)


@pytest.mark.parametrize(("last", "others", "lasts"), [(FAILED, 3, True), (PUT, 3, False), (FAILED, 20, False)])
def test_the_ending_says_if_requests_still_fail(last: object, others: int, lasts: bool, tmp_path: Path) -> None:
    text = answer_to(tmp_path, b=[FAILED, FAILED, last], c=[READ] * others)

    assert ("requests on b still fail" in text) == lasts
    assert "lease grant 10 --endpoints=http://b:1" in text


def test_if_requests_fail_on_all_nodes_the_advice_begins_with_the_leader(tmp_path: Path) -> None:
    text = answer_to(tmp_path, a=[FAILED] * 3, b=[FAILED] * 3, c=[FAILED] * 3)

    assert text.startswith("Requests on a, b and c failed.")
    assert "http://c:1/metrics" in text
    assert "RUNNING_NODE" not in text


@pytest.mark.parametrize(("start", "when"), [(12, "from 02:00:10 to 02:00:16"), (16, "several times")])
def test_slow_requests_on_two_nodes_are_one_period_if_they_overlap(start: int, when: str, tmp_path: Path) -> None:
    read = 'read-only range request "key:x" with result "size:5" took too long (200ms) to execute'
    times = sorted((first + it, node) for node, first in (("a", 10), ("b", start)) for it in range(5))

    assert when in answer("; ".join(f"{at} {node} warns {read}" for at, node in times), tmp_path)


def test_a_leader_that_a_follower_still_hears_does_not_hang(tmp_path: Path) -> None:
    text = answer("; ".join(f"{at} c asks 2; {at}.1 b ignores c" for at in range(20, 40, 2)), tmp_path)

    assert "a seems to be the leader" in text
    assert "hangs" not in text


def test_a_follower_can_lose_its_leader_through_a_higher_term(tmp_path: Path) -> None:
    def loses(node: str, role: str) -> list[object]:
        return [f"{node} became {role} at term 3", f"raft.node: {node} lost leader c at term 3"]

    asked = "a [term: 2] received a MsgVote message with higher term from b [term: 3]"
    tries = (f"b became candidate at term {it}" for it in (4, 5, 6))

    text = answer_to(
        tmp_path, a=[asked, *loses("a", "follower")], b=[*loses("b", "candidate"), *tries], c=loses("c", "follower")
    )

    assert "the cluster has no leader, so nobody can write" in text


SMALL = PUT | {"request content": 'key:"x" value_size:1 '}
LARGE = PUT | {"request content": 'key:"big" value_size:150000 '}
RANGE = 'key:"/jobs/" range_end:"/jobs0" '
SCAN = READ | {"request": f'header:<ID:1 > txn:<compare:<key:"lock" > success:<request_range:<{RANGE}> > >'}


@pytest.mark.parametrize(
    ("lines", "fact", "advice"),
    [
        ([SMALL] * 9 + [LARGE] * 3, "a value of 150 kB for the key `big`", "Measure the bandwidth"),
        ([SMALL] * 9 + [SCAN] * 3, "`txn` request for a range of keys that begins at `/jobs/`", "Find the client"),
        ([READ | {"request": RANGE}] * 3, "`get` request for a range", "Find the client"),
        ([SMALL] * 9 + [LARGE, SCAN], "`put` request for the key `x`. At least 9 lines", "Measure the speed"),
        ([SMALL] * 30 + [LARGE] * 3, "for the key `x`", "Measure the speed"),
        ([READ | {"request": f'key:"{it}" '} for it in "xxxyyzz"], "logs another slow request", "Compare the keys"),
    ],
)
def test_the_slow_requests_choose_the_first_advice(lines: list[object], fact: str, advice: str, tmp_path: Path) -> None:
    text = answer_to(tmp_path, c=lines)

    assert fact in text
    assert f"Do this first: {advice}" in text
    assert "raftlab can't tell why" in text


def test_a_finding_for_several_nodes_shows_the_large_values_of_a_follower(tmp_path: Path) -> None:
    text = answer_to(tmp_path, a=[SMALL] * 4, b=[LARGE] * 4, c=[SMALL] * 4)

    assert text.count("b logs a slow request with a value of 150 kB") == 1
    assert "Do this first: Measure the bandwidth" in text


def test_an_old_etcd_also_names_its_slow_requests(tmp_path: Path) -> None:
    line = f'request {json.dumps(SCAN["request"])} with result "size:5" took too long (3s) to execute'

    assert "begins at `/jobs/`" in answer("; ".join(f"{at} a warns {line}" for at in (10, 12, 14)), tmp_path)
