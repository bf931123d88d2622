"""A finding says what people changed before it."""

import json
import re
from pathlib import Path

import pytest

from raftlab.diagnose import as_text, diagnose
from raftlab.diagnose.answer import history_of
from raftlab.diagnose.changes import changes_before
from raftlab.diagnose.filling import fill
from raftlab.diagnose.periods import periods
from raftlab.importers.etcd.log.server_texts import settings
from raftlab.session import open_traces
from tests.diagnose.test_outages import diagnosed
from tests.diagnose.test_short_outages import write_logs
from tests.importers.test_short_clusters import write_files

LISTENS = "c warns listening for peers on"
UPGRADE = (
    "2 abc warns etcd Version: 3.4.2; 10 b stops; 11 b warns etcd Version: 3.5.1; 11 b starts 2; "
    "20 a stops; 21 a warns etcd Version: 3.5.1; 21 a starts 2"
)
CHANGES = {
    "5 c warns data dir = x; 9 c warns data dir = y; 12 c warns data dir = y": (
        "c restarts with `--data-dir=y`. Before, the value was `x`."
    ),
    "5 c warns data dir = x; 9 c warns data dir = y; 9 a voters 10 11; 700 a connects b": "",
    "5 ab warns etcd Version: 3; 5 c warns etcd Version: 2": (
        "c starts with etcd 2. At the time of the trouble, a and b use 3."
    ),
    "5 a warns etcd Version: 3; 5 c warns etcd Version: 2": "",
    "5 ab warns election = 1000ms; 5 c warns election = 1s": "",
    "2 abc warns data dir = w; 5 ab warns data dir = x; 5 c warns data dir = y; 700 a connects b": "",
    f"5 {LISTENS} x; 5 {LISTENS} y; 9 {LISTENS} y; 9 {LISTENS} x": "",
    "5 abc voters 10 11 12 13": "Somebody adds d as a voter.",
    "5 abc voters 10 11": "Somebody removes c from the cluster.",
    "5 a starts 2; 6 a voters 10": "",
    "5 abc warns Authentication enabled": "Somebody turns on authentication.",
}


@pytest.mark.parametrize(("outage", "text"), CHANGES.items())
def test_only_real_and_recent_changes_are_named(outage: str, text: str, tmp_path: Path) -> None:
    write_logs(f"0 a voters 10; healthy; {outage}", tmp_path / "logs")
    history = history_of(open_traces([str(tmp_path / "logs")]).timeline)

    changes = changes_before(history, history.end_us, history.end_us)

    assert " ".join(fill(it.text, it.values) for it in changes) == text


@pytest.mark.parametrize("error", ["boom", "out of memory"])
def test_a_finding_names_new_flags_but_no_secret(error: str, tmp_path: Path) -> None:
    lines: list[dict[str, object]] = [
        {"msg": "Running: ", "args": ["etcd"]},
        {"msg": "starting an etcd server", "listen-peer-urls": ["http://x"]},
        {"msg": "Running: ", "args": ["etcd", "--auto-tls", "--max-txn-ops", "5", "--auth-token=secret"]},
        {"msg": "starting an etcd server", "listen-peer-urls": ["http://me:secret@y"]},
        {"msg": error, "level": "fatal", "local-member-id": "a"},
    ]
    rows = ({"level": "info", "ts": f"2024-05-01T10:00:0{at}Z", **it} for at, it in enumerate(lines))
    (tmp_path / "a.log").write_text("".join(json.dumps(it, separators=(",", ":")) + "\n" for it in rows))

    text = as_text(diagnosed(tmp_path), 200)

    assert all(
        it in text
        for it in ("--auto-tls=true", "--max-txn-ops=5", "=http://y`. Before, the value was `http://x`", "(a.log:4)")
    )
    assert "secret" not in text
    assert "whether the change at" in text.partition("Do this first:")[2].partition(" 2. ")[0]


MOVES = "5 c warns data dir = x; 9 c warns data dir = y"
DAMAGED = "c fails wal: crc mismatch"
EMPTY = "fails tocommit(9) is out of range [lastIndex(0)]"
SHADOWED = "conflicting environment variable is shadowed by command-line flag (environment-variable: ETCD_NAME)"
PLACE = "2 a warns added member c [http://c:1] to cluster f; 9 c warns data dir = /d"
BOTH_FAIL = "20 bc fails wal: crc mismatch"
UPDATE = "updated member c [http://c:9] in cluster f"
PLAIN = "20 a gets-error c HTTP response to HTTPS"


@pytest.mark.parametrize(
    ("outage", "words", "is_said"),
    [
        (f"{MOVES}; 10 {DAMAGED}", 'a mistake. This is the change: "c restarts with `--data-dir=y`', True),
        (f"{MOVES}; 10 c {EMPTY}", "found no data", False),
        (f"{MOVES}; 10 c {EMPTY}", "undo the change of `--data-dir`", True),
        (f"{MOVES}; 10 b {EMPTY}", "b found no data", True),
        (f"{MOVES}; 10 c fails member c has already been bootstrapped", "undo the change", True),
        ("5 c stops; 9 c restores; 10 c lacks-entries 3", "kube-apiserver", False),
        ("5 ab voters 10 11; 30 b removes c; 40 b stops", "c was removed and", False),
        ("30 ab voters 10 11; 30 b removes c; 40 b stops", "c was removed and", True),
        ("5 a voters 10 11; 7 a voters 10 11 13; 10 c fails cannot fetch cluster info", "mistake", False),
        ("10 abc forces", "Do this step for", False),
        ("22 c is-foreign-to a; 35 a is-foreign-to c", "Do this step for", False),  # The word "a" names no node.
        (f"{MOVES}; 10 c is-taken-for b; 10 b is-taken-for c", "Before, the value", False),
        (UPGRADE, "a and b changed to etcd 3.5.1, but c did not", True),
        (f"{UPGRADE}; 30 c stops; 31 c warns etcd Version: 3.5.1; 31 c starts 2", "did not", False),
        (UPGRADE.replace("2 abc", "2 ab"), "did not", False),
        ("10 c fails write db: file too large", "LimitFSIZE", True),
        ("10 c fails write db: no space left on device", "LimitFSIZE", False),
        (f"10 c fails {SHADOWED}", "variable `ETCD_NAME`", True),
        (f"{MOVES}; 99 {DAMAGED}", "mistake", False),
        (f"{MOVES}; 10 b fails wal: crc mismatch", "mistake", False),
        (f"{MOVES}; 10 c stops", "mistake", False),
        (f"{MOVES}; 10 c stops; 11 c starts 2; 20 b stops; 21 b starts 2", "mistake", False),
        (f"5 ab warns election = 2s; 5 c warns election = 3s; 10 {DAMAGED}", "mistake", False),
        ("5 a voters 10 11 12 13; 10 c fails boom", "mistake", True),
        ("5 a voters 10 11 12 13; 6 a connects d; 10 c fails boom", "mistake", False),
        (f"10 c warns failed to open /x; 10 {DAMAGED}", "open /x", True),
        (f"10 c warns failed to open it; 10 {DAMAGED}", "open it", False),
        (f"5 c warns failed to open /x; 10 {DAMAGED}", "open /x", False),
        (f"{PLACE}; 10 {DAMAGED}", "cp -a /d ", True),
        (f"{PLACE}; 10 {DAMAGED}", "--peer-urls=http://c:1", True),
        (f"{PLACE}; 9 a updates c x; 10 {DAMAGED}", "--peer-urls=PEER_URL", True),
        (f"{MOVES}; 10 c stops; 15 {DAMAGED}", "mistake", False),
        (f"{MOVES}; 10 c fails SIGABRT: x; 15 {DAMAGED}", "first: Copy", True),
        (f"{MOVES}; 10 a warns database space exceeded", "mistake", True),
        ("3 c stops; 4 c starts 2; 7 c stops; 9 c fails out of memory", "2 times", True),
        (BOTH_FAIL, "lost its majority", False),
        (f"10 b stops; 20 {DAMAGED}", "lost its majority", True),
        (f"5 bc stops; 9 bc starts 2; {BOTH_FAIL}", "lost its majority", True),
        ("5 c stops; 9 c fails out of memory", "with a signal", False),
        ("5 c stops; 9 c starts 2; 50 c fails out of memory", "with a signal", True),
        (f"{PLAIN}; 20 c gets-error a x509: bad; 20 c gets-error b x509: bad", "refused the cert", False),
        (f"{PLAIN}; 99 c gets-error a x509: bad; 99 c gets-error b x509: bad", "refused the cert", True),
        ("5 a voters 10 11 4294967295; 10 c fails boom", "no log lines", False),
        ("5 a voters 10 11 12 4294967295; 10 c fails boom", "no log lines", True),
    ],
)
def test_an_answer_says_only_what_helps(outage: str, words: str, is_said: bool, tmp_path: Path) -> None:
    write_logs(f"healthy; {outage}; 120 a connects e", tmp_path / "logs")

    assert (words in as_text(diagnosed(tmp_path / "logs"), 500)) == is_said


def test_the_reason_why_a_restore_fails_comes_first(tmp_path: Path) -> None:
    outage = "0 abc restores; 0 abc voters 10 11 12; 5 abc asks 2; 15 a is-refused b; 20 a is-refused b; 22 abc asks 3"
    write_logs(outage, tmp_path / "logs")

    assert diagnosed(tmp_path / "logs").findings[0].kind == "not-listening"


def said(outage: str, folder: Path) -> str:
    write_logs(f"healthy; {outage}; 120 a connects e", folder)
    return as_text(diagnosed(folder), 500)


@pytest.mark.parametrize(
    ("outage", "words", "is_said"),
    [
        ("5 c stops; 6 c starts 2; 20 b stops; 21 b starts 2", "runs again", False),
        (f"5 c warns snapshot count = 5; 9 c warns snapshot count = 9; 10 {DAMAGED}", "snapshot-count", False),
        (f"{MOVES}; 10 b stops", "--data-dir", False),
        (f"5 a warns {UPDATE}; 10 c stops", "peer URL", False),
        (f"5 a warns {UPDATE}; 10 b stops", "peer URL", False),
        (f"5 a warns {UPDATE}; 10 b fails wal: crc mismatch", "c:9. raftlab can't tell whether this change", True),
        (f"{PLACE}; 10 ac warns {UPDATE}", "c to http://c:9. raftlab found no sign that c listens there.", True),
        (f"9 c warns data dir = /d; 10 ac warns {UPDATE}", "listens there", False),
        (f"{PLACE}; 10 ac warns {UPDATE}", "--peer-urls=http://c:9", False),
        (f"{PLACE}; 9 {LISTENS} c:1; 10 ac warns {UPDATE}; 20 {LISTENS} 0.0.0.0:9", "listens there", False),
        (f"{PLACE}; 10 c warns {UPDATE}; 20 c warns {UPDATE.replace(':9', ':1')}", "listens there", False),
        (f"{PLACE}; 9 c starts 2; 10 c warns {UPDATE}", "listens there", False),
        (f"10 {DAMAGED}", "member remove c --endpoints=RUNNING_NODE &&", True),
        (f"5 b stops; 10 {DAMAGED}; 11 c starts 2", "member remove", False),
        (f"5 b stops; 10 {DAMAGED}; 11 c starts 2", "Don't remove c before that", True),
    ],
)
def test_steps_and_advice_fit_the_trouble(outage: str, words: str, is_said: bool, tmp_path: Path) -> None:
    assert (words in said(outage, tmp_path / "logs")) == is_said


@pytest.mark.parametrize(
    ("first", "is_second"),
    [
        ("30 c connects a", True),
        ("5 c stops; 30 c starts 2", False),
        ("30 c starts 2", False),
        ("10 c starts 2; 30 c connects a", False),
        ("5 c connects a", False),
    ],
)
def test_two_files_with_one_id_at_the_same_time_are_two_processes(first: str, is_second: bool, tmp_path: Path) -> None:
    write_logs(f"healthy; {first}; 40 a connects b", logs := tmp_path / "logs")
    write_logs("10 c starts 2; 11 c lacks-entries 3", tmp_path / "copy")
    (tmp_path / "copy" / "c.log").rename(logs / "copy.log")

    text = as_text(diagnosed(logs), 500)

    assert text.startswith("Two processes seem to use c's ID") == is_second
    assert not is_second or not any(it in text for it in ("is down", "restarts", "member remove"))


@pytest.mark.parametrize(("copy", "original"), [("copy.log", "c.log"), ("copy/c.log", "logs/c.log")])
def test_a_second_process_names_both_files_and_the_line_of_its_error(copy: str, original: str, tmp_path: Path) -> None:
    write_logs("healthy; 30 c connects a; 40 a connects b", logs := tmp_path / "logs")
    write_logs("10 c starts 2; 11 c lacks-entries 3", tmp_path / "copy")
    second = (tmp_path / "copy" / "c.log").rename(tmp_path / copy)

    (finding,) = diagnosed(logs, second).findings

    assert re.search(rf"{copy} shows a start .*{original} shows that c was already running", finding.effect)
    assert [(it.line, "tocommit" in it.text) for it in finding.steps] == [(1, False), (2, True)]


def test_a_quoted_question_gets_no_full_stop() -> None:
    assert fill("It logs `{text}`. It stops.", {"text": "Is it lost?"}) == "It logs `Is it lost?` It stops."


def test_a_skipped_line_also_shows_that_the_first_process_goes_on(tmp_path: Path) -> None:
    start = "newRaft c [peers: [], term: 2, commit: 2, applied: 0, lastindex: 2, lastterm: 2]"
    files = {"c": {0: start, 9: "lost TCP streaming connection with remote peer"}, "copy": {5: start}}
    for name, lines in files.items():
        row = '{{"level":"warn","ts":"2024-05-01T10:00:0{}Z","msg":"{}","local-member-id":"c"}}\n'
        (tmp_path / f"{name}.log").write_text("".join(row.format(*it) for it in lines.items()))

    assert diagnosed(tmp_path).headline.startswith("Two processes seem to use c's ID")


@pytest.mark.parametrize("restarts", [False, True])
def test_a_repair_uses_the_directory_and_the_url_that_the_cluster_knows(restarts: bool, tmp_path: Path) -> None:
    start = {"msg": "starting an etcd server", "name": "c", "data-dir": "/d"}
    raft = {"msg": "newRaft c [peers: [], term: 2, commit: 2, applied: 0, lastindex: 2, lastterm: 2]"}
    lines: list[dict[str, object]] = [
        {**start, "initial-advertise-peer-urls": ["http://c:1"]},
        raft,
        {"msg": "c switched to configuration voters=(10 11 12)"},
        {"msg": "added member", "added-peer-id": "c", "added-peer-peer-urls": ["http://c:1"]},
        *[{**start, "initial-advertise-peer-urls": ["http://localhost:2380"]}] * restarts,
        {"msg": "wal: crc mismatch", "level": "fatal"},
    ]
    rows = ({"level": "info", "ts": f"2024-05-01T10:00:0{at}Z", **it} for at, it in enumerate(lines))
    (tmp_path / "c.log").write_text("".join(json.dumps(it, separators=(",", ":")) + "\n" for it in rows))

    text = as_text(diagnosed(tmp_path), 200)

    assert "cp -a /d " in text
    assert "--peer-urls=http://c:1" in text


def test_a_start_that_fails_before_raft_runs_has_a_mark(tmp_path: Path) -> None:
    write_logs("healthy; 5 c stops; 9 c fails listen tcp c:1: bind: address already in use", tmp_path / "logs")
    timeline = open_traces([str(tmp_path / "logs")]).timeline

    marks = periods(history_of(timeline), (), timeline.end_us)

    assert [it.kind for it in marks if it.node == "c"] == ["stopped", "crashed"]


@pytest.mark.parametrize(
    ("fields", "flag"),
    [
        ({"heartbeat": "100ms"}, "--heartbeat-interval=100"),
        ({"election-timeout": "1m2.5s"}, "--election-timeout=62500"),
        ({"auto-compaction-mode": "revision", "auto-compaction-retention": "1µs"}, "--auto-compaction-retention=1000"),
        ({"auto-compaction-mode": "periodic", "auto-compaction-retention": "5m0s"}, "--auto-compaction-retention=5m0s"),
    ],
)
def test_a_flag_has_the_value_that_etcd_takes(fields: dict[str, object], flag: str) -> None:
    assert flag in settings(fields)


def test_a_start_with_a_new_flag_needs_no_second_step_for_the_restart() -> None:
    opened = open_traces([str(Path(__file__).parents[1] / "data" / "outages" / "tls-35")])

    steps = [it for finding in diagnose(opened.timeline, "trace").findings for it in finding.steps]

    # At 07:25:22 and at 07:25:53, n3 starts with other flags.
    assert [it.when for it in steps if it.text == "n3 restarts."] == ["07:25:28"]


def test_the_advice_says_how_to_find_the_address_at_which_the_node_listens(tmp_path: Path) -> None:
    outage = f"0 {LISTENS} c:7; healthy; 10 ab updates c c; 11 ab is-refused c; 20 ab is-refused c"
    write_logs(outage, tmp_path / "logs")

    assert "search c's log file for `listening for peers`" in as_text(diagnosed(tmp_path / "logs"), 999)


def test_the_advice_for_too_many_files_also_starts_the_other_node_that_is_down(tmp_path: Path) -> None:
    outage = (
        "healthy; 5 bc reads-eof a; 6 bc is-refused a; 7 b leads 3; 7 c follows b 3; 20 b fails too many open files"
    )
    write_logs(f"{outage}; 21 c is-refused b; 22 c asks 4; 24 c asks 5; 30 c is-refused a", tmp_path / "logs")

    [finding] = (it for it in diagnosed(tmp_path / "logs").findings if it.kind == "file-limit")

    assert any("If a is down" in it.text for it in finding.do_first)


def test_a_restart_with_a_short_timeout_is_no_lost_contact(tmp_path: Path) -> None:
    write_logs(
        "0 abc warns election = 5000ms; healthy; 20 c stops; 21 c warns election = 100ms; 21 c starts 2; "
        "21.1 c connects a; 21.2 c asks 3; 21.2 ab ignores c; 21.3 c asks 4; 21.3 ab ignores c; 21.4 c asks 5; "
        "21.5 a sees-term c 5; 21.6 c asks 6; 21.7 c leads 6; 21.7 ab follows c 6",
        tmp_path / "logs",
    )

    text = as_text(diagnose(open_traces([str(tmp_path / "logs")]).timeline, "logs"))

    assert "Also found" not in text
    assert "c's higher term made leader a step down" in text
    assert "Before, the timeout was 5000 ms." in text


@pytest.mark.parametrize(("earlier", "kind"), [(2, "updated-address"), (3, "other-address")])
def test_an_update_is_blamed_if_the_node_never_had_this_address(earlier: int, kind: str, tmp_path: Path) -> None:
    start = "b zap info starting an etcd server name=b data-dir=d initial-advertise-peer-urls=http://10.0.0.%d:1"
    update = "@2000 a I updated member b [http://10.0.0.3:1] in cluster f"
    refused = "@30000 a W health check for peer b could not connect: dial tcp 10.0.0.3:1: connection refused"
    starts = f"@3000 {start % earlier}; @9000 {start % 2}; b starts 1 1 1 1; @12000 a learns b 2"
    write_files(f"b follower 1; a follower 1; {update}; {starts}; {refused}", tmp_path)

    assert diagnosed(tmp_path).findings[0].kind == kind


@pytest.mark.parametrize(
    ("line", "goes_on"),
    [
        ("health check for peer b could not connect: {}", False),
        ("failed to reach the peerURL(x) of member b ({})", True),
    ],
)
def test_after_a_connection_only_a_new_error_shows_a_wrong_address(line: str, goes_on: bool, tmp_path: Path) -> None:
    start = "b zap info starting an etcd server name=b data-dir=d initial-advertise-peer-urls=http://10.0.0.2:1"
    refused = "a W " + line.format("dial tcp 10.0.0.3:1: connection refused")
    errors = f"@25000 {refused}; @30000 {refused}; @32000 a I peer b became active; @35000 {refused}; @60000 a W hello"
    write_files(f"b follower 1; a follower 1; @9000 {start}; b starts 1 1 1 1; @12000 a learns b 2; {errors}", tmp_path)

    assert ("no sign that this trouble has ended" in diagnosed(tmp_path).findings[0].effect) == goes_on


def test_the_steps_for_a_changed_address_are_about_one_node(tmp_path: Path) -> None:
    errors = "9 a gets-error b dial tcp x:1: connection refused; 9 a gets-error c dial tcp y:1: connection refused"
    write_logs(f"healthy; 5 a updates b x; 7 a updates c y; {errors}; 20 a connects d", tmp_path / "logs")

    steps = {it.nodes: " ".join(step.text for step in it.steps) for it in diagnosed(tmp_path / "logs").findings}

    assert "y:1" in steps["c",]
    assert "x:1" not in steps["c",]


def test_missing_data_on_a_node_of_the_same_finding_is_not_another_problem(tmp_path: Path) -> None:
    error = "fails member b has already been bootstrapped"
    write_logs(f"healthy; 5 bc stops; 9 b {error}; 9 c {error.replace(' b ', ' c ')}; 20 a asks 3", tmp_path / "logs")

    found = diagnosed(tmp_path / "logs")

    assert found.findings[0].nodes == ("b", "c")
    assert "another problem" not in as_text(found, 500)


@pytest.mark.parametrize(
    ("outage", "right", "wrong"),
    [
        ("9 bc gets-error a proxyconnect tcp: dial tcp p:1: connection refused", "`NO_PROXY`", "address refused"),
        ("9 abc fails rename wal/0.tmp wal/1.wal: no such file or directory", "spare file", "snapshot restore"),
        ("9 abc fails boom", "`boom`", "several times"),
        (
            "2 c beats 100ms; 5 c beats 90ms; 5 c starts 2; 20 c starts 2",
            "crashed or was killed",
            "--heartbeat-interval",
        ),
    ],
)
def test_the_answer_suggests_no_wrong_cause(outage: str, right: str, wrong: str, tmp_path: Path) -> None:
    write_logs(f"healthy; {outage}", tmp_path / "logs")

    text = as_text(diagnosed(tmp_path / "logs"), 500)

    assert right in text
    assert wrong not in text


@pytest.mark.parametrize(
    ("flag", "steps", "words", "is_shown"),
    [
        ("quota-size-bytes", "9 2 full", "and restart it. Then remove the alarm", True),
        ("quota-size-bytes", "9 2 full", "alarm disarm`", False),
        ("quota-size-bytes", "2 9 full", "undo it", False),
        ("quota-size-bytes", "9 2 full 9", "was a mistake", False),
        ("wal-dir", "/old /new empty", "ls -la /old", True),
    ],
)
def test_the_advice_uses_a_flags_old_value(flag: str, steps: str, words: str, is_shown: bool, tmp_path: Path) -> None:
    errors = {
        "full": {"level": "warn", "msg": "message exceeded backend quota; raising alarm"},
        "empty": {"level": "fatal", "msg": "member a has already been bootstrapped"},
    }
    lines = (errors.get(it, {"msg": "starting an etcd server", flag: it}) for it in steps.split())
    start = {"level": "info", "ts": "", "local-member-id": "a"}
    rows = (start | {"ts": f"2024-05-01T10:00:0{3 * at}Z"} | it for at, it in enumerate(lines))
    (tmp_path / "a.log").write_text("".join(json.dumps(it, separators=(",", ":")) + "\n" for it in rows))

    assert (words in as_text(diagnosed(tmp_path), 500)) == is_shown


def test_the_restart_of_a_killed_node_with_a_new_flag_is_one_step(tmp_path: Path) -> None:
    outage = "5 c warns snapshot count = 5; 20 ab reads-eof c; 20.01 c warns snapshot count = 9; 20.2 c starts 2"
    write_logs(f"healthy; {outage}", tmp_path / "logs")

    steps = [it.text for it in diagnosed(tmp_path / "logs").findings[0].steps if "restarts" in it.text]

    assert steps == ["c restarts with `--snapshot-count=9`. Before, the value was `5`."]


@pytest.mark.parametrize(("old", "new", "can_undo"), [(9, 2, True), (2, 9, False)])
def test_the_advice_never_undoes_a_raised_quota(old: int, new: int, can_undo: bool, tmp_path: Path) -> None:
    for node, second in ("a", 10), ("b", 20):
        start = {"msg": "starting an etcd server"}
        follows = {"logger": "raft", "msg": f"raft.node: {node} elected leader c at term 2"}
        run = [
            {
                "logger": "raft",
                "msg": f"newRaft {node} [peers: [a,b,c], term: 2, commit: 9, applied: 0, lastindex: 9, lastterm: 2]",
            },
            follows,
        ]
        first = [start | {"quota-size-bytes": old}, *run]
        restart = [{"msg": "received signal; shutting down"}, start | {"quota-size-bytes": new}, *run]
        lines = [*enumerate(first), *enumerate(restart, second)]
        rows = ({"level": "info", "ts": f"2024-05-01T10:00:{at:02}Z"} | it for at, it in lines)
        (tmp_path / f"{node}.log").write_text("".join(json.dumps(it, separators=(",", ":")) + "\n" for it in rows))

    text = as_text(diagnosed(tmp_path), 500)

    assert "This changed `--quota-backend-bytes`" in text
    assert ("undo the change" in text) == can_undo
