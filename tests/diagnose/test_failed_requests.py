"""A diagnosis tells failed requests from slow ones, and says what still fails at the end of the files."""

import json
from pathlib import Path

import pytest

from raftlab.diagnose import Finding, as_text
from tests.diagnose.test_outages import diagnosed
from tests.diagnose.test_short_outages import write_logs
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
DELETE = PUT | {"response type": "/etcdserverpb.KV/DeleteRange"}
ALL = r'key:"\000" range_end:"\000" '


def put(key: str, size: int, took: str = "3s") -> dict[str, object]:
    return PUT | {"request content": f'key:"{key}" value_size:{size} ', "time spent": took}


@pytest.mark.parametrize(
    ("lines", "fact", "advice"),
    [
        ([SMALL] * 9 + [LARGE] * 3, "a value of 150 kB for the key `big`", "Measure the bandwidth"),
        ([SMALL] * 9 + [SCAN] * 3, "`txn` request for a range of keys that begins at `/jobs/`", "Find the client"),
        ([READ | {"request": RANGE}] * 3, "`get` request for a range", "Measure the speed"),
        ([DELETE | {"request content": RANGE}] * 3, "`del` request for a range", "Find the client"),
        ([DELETE | {"request content": ALL}] * 3, "`del` request for all keys", "Find the client that sends"),
        ([READ | {"request": r'key:"\000" range_end:"b" '}] * 3, "`get` request for a range", "Measure the speed"),
        ([put("x", 99_999)] * 3, "3 s for a request.", "Measure the speed"),
        ([put("big", 100_000)] * 3, "a value of 100 kB", "Measure the bandwidth"),
        ([SMALL] * 9 + [LARGE, SCAN], "3 s for a request.", "Measure the speed"),
        ([SMALL] * 30 + [LARGE] * 3, "3 s for a request.", "Measure the speed"),
        ([READ | {"request": f'key:"{it}" '} for it in "xxxyyzz"], "3 s for a request.", "Measure the speed"),
    ],
)
def test_the_slow_requests_choose_the_first_advice(lines: list[object], fact: str, advice: str, tmp_path: Path) -> None:
    text = answer_to(tmp_path, c=lines)

    assert fact in text
    assert "`x`" not in text  # A small request only waits, so its key would mislead.
    assert f"Do this first: {advice}" in text
    assert "raftlab can't tell why" in text


@pytest.mark.parametrize(
    "lines",
    [
        {"c": [put("hog", 900_000)] * 12 + [put("other", 100_000, "1.1s")]},
        {"c": [put("hog", 900_000)] * 3 + [put("other", 1_400_000, "1.1s")]},
        {"c": [put("hog", 900_000)] + [put("other", 100_000, "1.1s")] * 5},
        {"c": [put("hog", 900_000) | {"response size": 0}] + [put("other", 100_000, "1.1s")] * 5},
        {"b": [put("hog", 900_000)] * 3, "c": [put("other", 100_000)] * 5},
    ],
)
def test_the_advice_names_the_key_with_the_most_bytes(lines: dict[str, list[object]], tmp_path: Path) -> None:
    text = answer_to(tmp_path, **lines)

    assert "900 kB for the key `hog`" in text
    assert "the requests for `hog`" in text


@pytest.mark.parametrize(
    "key",
    [
        "/jobs/leadership transfer failed",
        "no data-dir provided",
        "waiting for ReadIndex",
        "a, key: b, size: 9000000)",
        "123e4567-e89b-12d3-a456-426614174000",
        "c++",
    ],
)
def test_the_text_of_a_key_changes_nothing_else(key: str, tmp_path: Path) -> None:
    odd, plain = (answer_to(tmp_path, c=[put(it, 100_000) | {"response size": 0}] * 8) for it in (key, "plain"))

    assert odd.split() == plain.replace("`plain`", f"`{key}`").split()


def test_a_large_answer_leaves_only_one_client_to_find(tmp_path: Path) -> None:
    read = READ | {"request": RANGE, "response": "range_response_count:9 size:5000000"}

    text = answer_to(tmp_path, c=[LARGE] * 3 + [read])

    assert "Do this first: Find the client that reads `/jobs/`" in text
    assert text.count("Find the client") == 1


def test_a_finding_for_several_nodes_shows_the_large_values_of_a_follower(tmp_path: Path) -> None:
    text = answer_to(tmp_path, a=[SMALL] * 4, b=[LARGE] * 4, c=[SMALL] * 4)

    assert text.count("b logs a slow request with a value of 150 kB") == 1
    assert "Do this first: Measure the bandwidth" in text


def test_an_old_etcd_also_names_its_slow_requests(tmp_path: Path) -> None:
    line = f'request {json.dumps(SCAN["request"])} with result "size:5" took too long (3s) to execute'

    assert "begins at `/jobs/`" in answer("; ".join(f"{at} a warns {line}" for at in (10, 12, 14)), tmp_path)


WAITS = {"msg": "waiting for ReadIndex response took too long, retrying"}
TXN = PUT | {"response type": "/etcdserverpb.KV/Txn", "request content": f"success:<request_range:<{RANGE}> >"}
GET = READ | {"request": 'key:"k" ', "took": "283.829387ms"}


@pytest.mark.parametrize(
    ("lines", "words"),
    [
        ([SCAN, TXN] * 3 + [GET, WAITS], "at least 4 slow requests"),
        ([SCAN, TXN] * 3, "at least 3 such requests"),
        ([SCAN | {"error": "context canceled"}, TXN | {"response size": 0}] * 3, "At least 3 requests on c failed"),
        ([WAITS, WAITS, GET], "c answered slowly.\n"),
    ],
)
def test_a_request_with_several_lines_counts_once(lines: list[object], words: str, tmp_path: Path) -> None:
    assert words in answer_to(tmp_path, c=lines)


def test_the_first_and_the_last_step_say_what_their_lines_show(tmp_path: Path) -> None:
    text = answer_to(tmp_path, c=[WAITS, PUT, GET])

    assert "A read request on c waits for a majority to confirm the leader." in text
    assert "c needs 284 ms for a request." in text


@pytest.mark.parametrize(("lines", "nodes"), [([], "a and b"), ([PUT], "b")])
def test_the_answer_names_the_nodes_without_slow_requests(lines: list[object], nodes: str, tmp_path: Path) -> None:
    assert f"On {nodes}, raftlab found no slow request." in answer_to(tmp_path, a=lines, c=[PUT] * 3)


def test_several_slow_nodes_keep_the_waiting_reads_and_repeat_only_the_step_for_the_disk(tmp_path: Path) -> None:
    text = answer_to(tmp_path, a=[PUT] * 3, c=[WAITS, GET] * 3)

    assert "On c, read requests wait for a majority to confirm the leader." in text
    assert "c's disk. Do this step for a, too." in text
    assert "The steps above" not in text


@pytest.mark.parametrize(
    ("before", "node", "leads"),
    [
        ("", "a", True),
        ("", "b", False),
        ("10 a asks 3; ", "a", False),
        ("10 a stops; ", "a", False),
        ("10 a stops; 20 a starts 2; ", "a", False),
    ],
)
def test_the_headline_says_if_the_leader_runs_out_of_files(before: str, node: str, leads: bool, tmp_path: Path) -> None:
    text = answer(f"{before}30 {node} fails too many open files", tmp_path)

    assert f"{node} ran out of open files." in text
    assert (f"Leader {node} ran out" in text) == leads


def test_a_line_in_two_overlapping_files_counts_once(tmp_path: Path) -> None:
    answer_to(tmp_path, c=[PUT] * 5)
    lines = (tmp_path / "c.log").read_bytes().splitlines(keepends=True)
    (tmp_path / "c.log.1").write_bytes(b"".join(lines[3:]))

    assert "at least 5 slow requests" in diagnosed(tmp_path).findings[0].headline


def test_a_pre_vote_and_its_election_are_one_attempt(tmp_path: Path) -> None:
    start = "0 a boots; 0 a beats 3000ms; 0 a starts 0; 0 a voters 10 11 12; 2 a leads 2"
    write_logs("; ".join([start, *(f"{at} a ignores c" for at in (3.1, 3.11, 4.5, 4.51))]), tmp_path / "logs")

    assert "at least 2 such attempts" in diagnosed(tmp_path / "logs").findings[0].effect


@pytest.mark.parametrize("nodes", ["a", "ab"])
def test_the_period_belongs_to_the_slow_requests_and_not_to_the_failures(nodes: str, tmp_path: Path) -> None:
    lines: list[object] = [PUT, FAILED, FAILED]

    assert "The files show slow requests from" in answer_to(tmp_path, **dict.fromkeys(nodes, lines))


@pytest.mark.parametrize(("forces", "has_step"), [("", True), ("11 c forces; ", False)])
def test_late_heartbeats_do_not_explain_a_forced_leader(forces: str, has_step: bool, tmp_path: Path) -> None:
    late = "; ".join(f"{at} a is-late 200ms" for at in range(5, 11))
    write_logs(f"healthy; {late}; {forces}12 c asks 3; 12 c leads 3", tmp_path / "logs")

    found = next(it for it in diagnosed(tmp_path / "logs").findings if "too late" in it.headline)

    assert any("c leads" in it.text for it in found.steps) == has_step


def txn(*parts: str) -> dict[str, object]:
    return TXN | {"request content": " ".join(f"success:<request_{it}> >" for it in parts)}


@pytest.mark.parametrize(
    ("line", "words"),
    [
        (txn('put:<key:"small" value_size:900000 ', 'put:<key:"huge" value_size:1300000 '), "requests for `huge`"),
        (txn('put:<key:"lock" ', f"range:<{RANGE}limit:1 sort_target:CREATE "), "first: Measure the speed"),
        (txn('put:<key:"lock" ', f"range:<{RANGE}limit:1000 "), "first: Find the client"),
        (READ | {"request": f"{RANGE}limit:1 "}, "`get` request for a range"),
        (put("a`b", 100_000), r"requests for `a\x60b`"),
    ],
)
def test_the_answer_names_the_costly_part_of_a_request(line: object, words: str, tmp_path: Path) -> None:
    assert words in answer_to(tmp_path, c=[line] * 4)


def test_a_read_index_that_times_out_is_a_waiting_read(tmp_path: Path) -> None:
    line = "timed out waiting for read index response (local node might have slow network)"

    assert answer_to(tmp_path, a=[line] * 4) == answer_to(tmp_path, a=[WAITS] * 4)


def slow_reads_after(before: str, folder: Path) -> list[Finding]:
    read = 'read-only range request "key:x" with result "size:5" took too long (3s) to execute'
    write_logs(f"healthy; {before}; " + "; ".join(f"{at} b warns {read}" for at in (500, 502, 504)), folder / "logs")
    return [it for it in diagnosed(folder / "logs").findings if it.kind == "slow-requests"]


@pytest.mark.parametrize("before", ["5 c fails boom", "5 c stops", "5 a removes c"])
def test_a_stopped_or_removed_node_is_not_named_as_free_of_slow_requests(before: str, tmp_path: Path) -> None:
    assert "On a, raftlab found no slow request." in slow_reads_after(before, tmp_path)[0].effect


@pytest.mark.parametrize(
    ("before", "explains"),
    [
        ("5 a stops; 7 c leads 3; 7 b follows c 3", False),
        ("5 a stops; 498 c leads 3; 498 b follows c 3", True),
        ("5 a stops", True),
        ("498 c stops", True),
        ("5 b stops; 498 b starts 2; 498 b follows a 2", True),
    ],
)
def test_a_stop_explains_slow_requests_only_until_the_cluster_recovers(
    before: str, explains: bool, tmp_path: Path
) -> None:
    assert bool(slow_reads_after(before, tmp_path)) != explains


@pytest.mark.parametrize(("line", "can_hang"), [(SMALL, False), (SMALL | {"response size": 0}, True), (GET, True)])
def test_a_leader_that_commits_writes_does_not_hang(line: object, can_hang: bool, tmp_path: Path) -> None:
    assert ("whether this node hangs" in answer_to(tmp_path, a=[line] * 3)) == can_hang


@pytest.mark.parametrize(("key", "shown"), [("\ud800", "\ufffd"), ("x\udfff", "x\ufffd"), ("\U00020000", "\U00020000")])
def test_half_a_character_does_not_hide_a_line(key: str, shown: str, tmp_path: Path) -> None:
    assert f"requests for `{shown}`" in answer_to(tmp_path, c=[put(key, 100_000)] * 3)


@pytest.mark.parametrize(("listed", "host"), [("abc", "c"), ("ab", "a"), ("b", "OTHER_NODE")])
def test_the_ping_goes_to_the_leader_or_else_to_another_node(listed: str, host: str, tmp_path: Path) -> None:
    lines = [*(f"0 b lists {it}" for it in listed), "0 abc voters 10 11 12; 1 c leads 2; 1 ab follows c 2"]
    waits = (f"{at} b warns timed out waiting for read index response" for at in (20, 22, 24))
    write_logs("; ".join([*lines, *waits]), tmp_path / "logs")

    assert diagnosed(tmp_path / "logs").findings[0].do_first[0].command == f"ping -c 20 {host}"


def test_an_old_stop_does_not_hide_waiting_writes(tmp_path: Path) -> None:
    write_logs("healthy; 5 c stops", tmp_path / "logs")
    line = {"msg": "trace[7] put", "duration": "3s", "steps": ["trace[7] 'process raft request'  (duration: 3s)"]}
    with (tmp_path / "logs" / "a.log").open("a", encoding="utf-8") as file:
        for at in (10, 20, 30):
            start = {"level": "info", "ts": f"2026-03-09T02:02:{at}Z"}
            print(json.dumps({**start, **line}, separators=(",", ":")), file=file)

    assert [it.kind for it in diagnosed(tmp_path / "logs").findings] == ["stopped", "slow-writes"]


def test_the_ping_does_not_go_to_a_leader_that_was_removed_later(tmp_path: Path) -> None:
    lines = [*(f"0 b lists {it}" for it in "abc"), "0 abc voters 10 11 12; 1 c leads 2; 1 ab follows c 2"]
    lines += (f"{at} b warns timed out waiting for read index response" for at in (20, 22, 24))
    write_logs("; ".join([*lines, "200 c stops; 202 a leads 3; 202 b follows a 3; 300 a removes c"]), tmp_path / "logs")

    assert "ping -c 20 a" in [it.command for found in diagnosed(tmp_path / "logs").findings for it in found.do_first]
