"""The playbook itself, single lines of trouble, and runs of the simulator."""

from __future__ import annotations

import ast
import json
import re
from pathlib import Path
from typing import get_args

import pytest

from raftlab.diagnose import Diagnosis, as_markdown, as_text, changes, diagnose, filling
from raftlab.diagnose.conditions import CONDITIONS
from raftlab.diagnose.names import Mark, SignName
from raftlab.diagnose.periods import PeriodKind
from raftlab.diagnose.playbook import kinds, pattern_of, system_of
from raftlab.documents.scenario import read_scenario
from raftlab.session import open_scenario
from raftlab.trace import Timeline
from tests.diagnose.test_outages import OUTAGES, diagnosed, facts
from tests.expected import check_expected
from tests.runs import record

A, B = "a" * 16, "b" * 16
PACKAGE = Path(__file__).parents[2] / "raftlab" / "diagnose"
PERIODS = {*get_args(PeriodKind)}
SOURCES = ["etcd-log", "hashicorp-raft", "raft-rs", "kafka-kraft", "rabbitmq-ra", "dragonboat"]


def of_lines(folder: Path, *lines: str) -> Diagnosis:
    """Diagnose lines of etcd 3.3, one in each second."""
    path = folder / "etcd.log"
    timed = (f"2026-03-09 02:{14 + at // 60}:{at % 60:02}.000000 {line}\n" for at, line in enumerate(lines))
    path.write_text("".join(timed), "utf-8")
    return diagnosed(path)


@pytest.mark.parametrize("source", SOURCES)
def test_all_names_in_the_playbook_exist(source: str) -> None:
    system = system_of(source)

    assert all(pattern_of(text) for texts in system.signs.values() for text in texts)
    assert system.advice.keys() <= {
        *kinds(),
        "other",
        "works-again",
        "perhaps-repaired",
        "reconnected",
        "undone",
        "removed-later",
        "already-removed",
        "added-again",
        "left-out",
        "data-gone",
        "leader-unknown",
        "unused-voter",
        "two-voters",
        "disks-lost",
        "rebuilt",
        "empty-voter",
        "rebuild",
        "not-promoted",
    }
    earlier = {"any", "node"}
    for name, kind in kinds().items():
        earlier.add(name)
        assert set(kind.unless) <= earlier, name
    assert {it for kind in kinds().values() for it in (*kind.when, *kind.add)} == CONDITIONS.keys()
    for kind in kinds().values():
        assert {CONDITIONS[it].__annotations__["return"] for it in kind.when} <= {"bool"}
        assert {CONDITIONS[it].__annotations__["return"] for it in kind.add} <= {"None"}


@pytest.mark.parametrize(
    ("line", "kind"),
    [
        (f"C | raft: {A} state.commit 90 is out of range [1, 50]", "old-data"),
        (f"C | rafthttp: unexpected removal of unknown peer '{B}'", "unknown-peer-removal"),
        ("C | etcdserver: cluster cannot be downgraded (current version: 3.3.1)", "version-skew"),
        ("C | etcdserver: raft save state and entries error: no space left on device", "disk-error"),
        ("C | etcdserver: open wal error: open /d/member/wal: permission denied", "no-access"),
        ("C | etcdserver: cannot open database at /d/member/snap/db (cannot allocate memory)", "no-memory"),
        ("C | etcdserver: failed to purge wal file open /d/member/wal: something new", "fatal"),
        ("C | etcdserver: cannot open database at /d/db (something new)", "fatal"),
        ("C | etcdserver: failed to purge wal file open /d/member/wal: no such file or directory", "files-gone"),
        ("C | mvcc: range cannot find rev (7,0)", "inconsistent-data"),
        ("C | etcdmain: cannot fetch cluster info from peer urls", "nobody-to-join"),
        ("E | snap: corrupted snapshot file a.snap: unexpected EOF", "damaged-snapshot"),
        ("C | etcdmain: something new", "fatal"),
        (f"E | rafthttp: failed to dial {B} on stream (tls: private key does not match)", "certificate-reload"),
        (f"E | rafthttp: failed to dial {B} on stream (open a.key: permission denied)", "certificate-reload"),
        (f"E | rafthttp: failed to dial {B} on stream (remote error: tls: internal error)", "tls-internal"),
        ("W | etcdserver: something new", "error"),
        ("W | etcdserver: 80% of the file descriptor limit is used [used = 900, limit = 1024]", "file-limit"),
        ("W | etcdserver: not healthy for reconfigure, rejecting member add x", "member-change-refused"),
        ("W | etcdserver: apply entries took too long [1.2s for 1 entries]", "slow-requests"),
        ("W | mvcc: snapshotting is taking more than 30 seconds", "snapshot-slow"),
        ("E | pkg/netutil: could not resolve host etcd-1:2380", "dns"),
        ("W | etcdserver: etcdserver: request is too large", "request-too-large"),
        ("W | etcdserver: etcdserver: too many requests", "too-many-requests"),
        ("W | mvcc: required revision is a future revision", "revision-back"),
        (f"W | rafthttp: database snapshot [index: 9, to: {B}] failed to be sent out (EOF)", "snapshot-fails"),
        (f"W | rafthttp: dropped internal raft message to {B} since it is full", "send-buffer-full"),
        (f"W | rafthttp: the clock difference against peer {B} is too high [3s > 1s]", "clock-difference"),
        (f"W | rafthttp: health check for peer {B} could not connect: dial tcp a:1: i/o timeout", "unreachable"),
        (f"W | rafthttp: health check for peer {B} could not connect: x509: certificate has expired", "tls-rejected"),
    ],
)
def test_a_line_of_trouble_is_enough(line: str, kind: str, tmp_path: Path) -> None:
    (finding,) = of_lines(tmp_path, line, line, line).findings

    assert finding.kind == kind
    assert finding.headline
    assert finding.steps[0].line == 1


@pytest.mark.parametrize(
    ("line", "words"),
    [
        (f"rafthttp: failed to dial {B} on stream (x509: certificate signed by unknown authority)", "intermediate CA"),
        ("etcdserver: invalid authentication request to user app was issued", "the user `app`"),
    ],
)
def test_the_answer_uses_the_details_of_an_error(line: str, words: str, tmp_path: Path) -> None:
    assert words in as_markdown(of_lines(tmp_path, *[f"E | {line}"] * 3))


def test_a_higher_term_that_has_a_leader_is_no_cause(tmp_path: Path) -> None:
    found = of_lines(
        tmp_path,
        f"I | raft: {A} became leader at term 2",
        f"I | raft: {A} [term: 2] received a MsgAppResp message with higher term from {B} [term: 3]\n"
        f"2026-03-09 02:14:01.000000 I | raft: {A} became follower at term 3",
        f"I | raft: raft.node: {A} elected leader {B} at term 3",
    )

    assert [it.kind for it in found.findings] == ["leader-lost"]


def test_an_election_without_an_end_is_not_healthy(tmp_path: Path) -> None:
    lines = f"I | raft: raft.node: {A} elected leader {B} at term 3", f"I | raft: {A} became candidate at term 4"

    assert "no leader at the end" in of_lines(tmp_path, *lines).headline


def test_a_long_defragmentation_explains_slow_requests(tmp_path: Path) -> None:
    slow = ["W | etcdserver: apply entries took too long [1s for 1 entries]"] * 3

    found = of_lines(tmp_path, "N | etcdserver: starting to defragment the storage backend...", *slow)

    assert [it.kind for it in found.findings] == ["defragmentation"]


@pytest.mark.parametrize(("peer", "names"), [(B, "aaaaaa could not reach bbbbbb."), (f"{A[1:]}b", f"{A} could not")])
def test_a_sentence_has_short_ids_if_they_differ_and_a_quotation_stays_whole(
    peer: str, names: str, tmp_path: Path
) -> None:
    fails = f"W | rafthttp: health check for peer {peer} could not connect: dial tcp: {peer} is gone"

    text = as_text(of_lines(tmp_path, LEADS, fails), 500)

    assert text.startswith(names)
    assert f"{peer} is gone`" in text


def test_one_step_starts_all_nodes_whose_etcd_is_too_old(tmp_path: Path) -> None:
    old = "cluster cannot be downgraded (current version: 3.3.1 is lower than determined cluster version: 3.4)"
    for node in (A, B):
        lines = f"I | raft: {node} became follower at term 2", f"C | etcdserver/membership: {old}"
        (tmp_path / f"{node[0]}.log").write_text("".join(f"2026-03-09 02:14:00.000000 {it}\n" for it in lines))

    start, check = diagnosed(tmp_path).findings[0].do_first

    assert start.text == f"Start {A} and {B} with etcd 3.4 and their old data."
    assert "endpoint health" in check.command


def test_the_elections_of_a_leader_that_a_cut_off_node_made_step_down_are_no_second_cause(tmp_path: Path) -> None:
    asks = "[INFO] raft: Node at 10.0.0.1:8300 [Candidate] entering Candidate state"
    lines = {
        "05": "[WARN] raft: Failed to contact 10.0.0.2:8300 in 984ms",
        "10": "[ERR] raft: peer 10.0.0.2:8300 has newer term, stopping replication",
        "11": "[INFO] raft: Node at 10.0.0.1:8300 [Follower] entering Follower state",
        "29": asks,
        "31": asks,
        "33": asks,
    }
    (tmp_path / "a.log").write_text("".join(f"2026/03/09 02:14:{at} {it}\n" for at, it in lines.items()))

    assert [it.kind for it in diagnosed(tmp_path).findings] == ["returning-node"]


def test_a_log_file_cannot_put_code_into_a_command(tmp_path: Path) -> None:
    line = {"level": "warn", "ts": "2026-03-09T02:14:05.120Z", "msg": "could not resolve host a;reboot"}
    (tmp_path / "n1.log").write_text(json.dumps(line, separators=(",", ":")) + "\n", "utf-8")

    assert "    getent hosts HOST" in as_markdown(diagnosed(tmp_path))


@pytest.mark.parametrize(
    ("scenario", "headline"),
    [
        ("split-vote", "Nothing went wrong. n3 leads term 2."),
        ("leadership-transfer", "Nothing went wrong. n3 leads term 2."),
        (
            str(Path(__file__).parents[1] / "data/stories/joint-removal.yaml"),
            "Nothing went wrong. n3 leads term 2. Somebody removed n1.",
        ),
        ("leader-crash", "Leader n4 crashed, and n5 replaced it."),
        ("symmetric-partition", "The links between n1+n2 and n3+n4+n5 were cut."),
        (
            "disruptive-server",
            "n5 lost contact with the leader and started elections. Then n5 returned and made the leader step down.",
        ),
        ("one-way-partition", "n3 had a higher term and made the leader step down."),
        ("transfer-aborted", "n3 was paused."),
    ],
)
def test_a_simulated_run_gets_a_true_answer(scenario: str, headline: str) -> None:
    timeline = Timeline()
    for event in record(open_scenario(scenario))[0]:
        timeline.append(event)

    found = diagnose(timeline)

    assert found.headline == headline
    if found.findings:
        check_expected(f"answers/{scenario}", facts(found))


@pytest.mark.parametrize(
    ("latency", "script", "expected"),
    [
        ("20s", "", "many-elections"),
        ("20s", "300ms, crash: n1|900ms, restart: n1", "many-elections crashed"),
        ("20s", "300ms, crash: n1", "many-elections crashed"),
        ("20s", "0s, partition: [[n1], [n2], [n3]]|1s, heal: ", "many-elections cut"),
        ("10ms", "0s, partition: [[n1], [n2], [n3]]", "cut many-elections"),
        ("10ms", "0s, partition: [[n1], [n2], [n3]]|4990ms, heal: ", "cut many-elections"),
        ("1s", "400ms, crash: n1|400ms, crash: n2", "majority-lost many-elections"),
        ("10ms", "0s, crash: n1|0s, crash: n2", "majority-lost many-elections"),
    ],
)
def test_a_run_without_any_leader_says_so_before_faults_that_are_not_the_cause(
    latency: str, script: str, expected: str
) -> None:
    steps = ", ".join(f"{{at: {it} }}" for it in script.split("|") if it)
    scenario = read_scenario(f"nodes: 3\nuntil: 5s\nlink: {{latency: {latency}}}\nscript: [{steps}]", "a", "a.yaml")
    timeline = Timeline()
    for event in record(scenario)[0]:
        timeline.append(event)

    found = diagnose(timeline)

    assert [it.kind for it in found.findings] == expected.split()
    assert "The cluster never had a leader" in as_text(found)


SLOW = "W | wal: sync duration of 1.1s, expected less than 1s"
QUIET = ["I | mvcc: nothing"] * 6
LEADS = f"I | raft: {A} became leader at term 2"


def test_a_node_that_logs_while_it_is_late_did_not_stand_still(tmp_path: Path) -> None:
    busy = [f"I | rafthttp: peer {B} became active"] * 4
    late = f"W | etcdserver: failed to send out heartbeat on time (exceeded the 100ms timeout for 4s, to {B})"

    assert [it.kind for it in of_lines(tmp_path, LEADS, *busy, late).findings] == ["heartbeat-late"]


def test_a_slow_disk_does_not_explain_a_stop(tmp_path: Path) -> None:
    stop = "N | pkg/osutil: received terminated signal, shutting down..."
    start = f"I | raft: newRaft {A} [peers: [], term: 2, commit: 5, applied: 0, lastindex: 5, lastterm: 2]"

    assert [it.kind for it in of_lines(tmp_path, LEADS, SLOW, stop, start, SLOW).findings] == ["slow-disk", "stopped"]


def test_slow_writes_at_other_times_are_not_the_cause_of_an_election(tmp_path: Path) -> None:
    new = f"I | raft: {A} became follower at term 3", f"I | raft: raft.node: {A} elected leader {B} at term 3"

    assert of_lines(tmp_path, LEADS, SLOW, *QUIET, *new, *QUIET, SLOW).headline == f"{A}'s disk was slow."


def test_a_pre_vote_and_its_election_count_once(tmp_path: Path) -> None:
    roles = ("pre-candidate", 0), ("candidate", 1)
    lines = [f"I | raft: {A} became {role} at term {term + more}" for term in (2, 3, 4) for role, more in roles]

    assert "asks for votes at least 3 times" in as_markdown(of_lines(tmp_path, *lines))


def election(term: int, *refusing: str) -> list[str]:
    """Return the lines of an election in a cluster of 3 nodes."""
    asks = [f"[logterm: 2, index: 5] sent MsgVote request to {node} at term {term}" for node in (B, "c" * 16)]
    answers = [f"received MsgVoteResp rejection from {node} at term {term}" for node in refusing]
    return [f"I | raft: {A} {text}" for text in (f"became candidate at term {term}", *asks, *answers)]


VOTERS = f"I | raft: {A} switched to configuration voters=({' '.join(str(int(it * 16, 16)) for it in 'abc')})"
SHORT_LOGS = {
    "slow-for-two-minutes": [LEADS, *[SLOW, *QUIET * 6] * 4],
    "slow-twice": [LEADS, SLOW, *QUIET * 12, SLOW, SLOW],
    "nobody-answers": [VOTERS, *election(3), *election(4), *election(5)],
    "one-node-refuses": [VOTERS, *election(3, B), *election(4, B), *election(5, B)],
    "one-of-unknown-voters-refuses": [*election(3, B), *election(4, B), *election(5, B)],
    "one-error": [LEADS, "W | etcdserver: something new"],
}


@pytest.mark.parametrize("name", SHORT_LOGS)
def test_a_few_lines_get_the_expected_answer(name: str, tmp_path: Path) -> None:
    check_expected(f"answers/{name}", facts(of_lines(tmp_path, *SHORT_LOGS[name])))


def test_an_answer_with_its_advice_as_text_and_as_markdown() -> None:
    found = diagnosed(OUTAGES / "db-34")

    check_expected("answers/as-text", as_text(found, 80))
    check_expected("answers/as-markdown", as_markdown(found))


@pytest.mark.parametrize(("call", "kind"), [("read", "paused-follower"), ("dial", "unreachable")])
def test_a_node_that_takes_no_connection_is_not_called_paused(call: str, kind: str, tmp_path: Path) -> None:
    (tmp_path / "b.log").write_text(
        f"2026-03-09 02:14:00.100000 I | raft: raft.node: {B} elected leader {A} at term 2\n"
        f"2026-03-09 02:14:12.000000 I | rafthttp: peer {A} became active\n"
    )
    fails = f"W | rafthttp: health check for peer {B} could not connect: {call} tcp b:1: i/o timeout"
    of_lines(tmp_path, LEADS, *QUIET, fails, fails, fails)

    assert [it.kind for it in diagnosed(tmp_path).findings] == [kind]


def test_a_shutdown_of_all_nodes_begins_with_the_first_signal(tmp_path: Path) -> None:
    stop = "N | pkg/osutil: received terminated signal, shutting down..."
    (tmp_path / "b.log").write_text(
        f"2026-03-09 02:14:00.100000 I | raft: raft.node: {B} elected leader {A} at term 2\n"
        f"2026-03-09 02:14:08.000000 {stop}\n"
    )
    of_lines(tmp_path, LEADS, *QUIET, stop)

    assert "a signal to stop. raftlab found no later start. A node doesn't log" in diagnosed(tmp_path).headline


@pytest.mark.parametrize(("took", "count", "findings"), [("3.5ms", 1, 0), ("3.5ms", 3, 1), ("350ms", 1, 1)])
def test_one_heartbeat_that_is_a_little_late_is_no_trouble(
    took: str, count: int, findings: int, tmp_path: Path
) -> None:
    late = f"W | etcdserver: failed to send out heartbeat on time (exceeded the 100ms timeout for {took}, to {B})"

    assert len(of_lines(tmp_path, LEADS, *[late] * count).findings) == findings


@pytest.mark.parametrize(
    ("line", "kind"),
    [
        ("flag provided but not defined: -debug", "wrong-flags"),
        ('invalid value "8G" for flag -quota-backend-bytes: parse error', "wrong-flags"),
        ("SIGQUIT: quit", "aborted"),
        ("fatal error: runtime: out of memory", "no-memory"),
    ],
)
def test_a_fatal_error_can_come_without_a_time(line: str, kind: str, tmp_path: Path) -> None:
    assert [it.kind for it in of_lines(tmp_path, f"{LEADS}\n{line}").findings] == [kind]


@pytest.mark.parametrize(
    ("error", "kind"), [("unexpected EOF", "connections-close"), ("read tcp b:1: i/o timeout", "connections-hang")]
)
@pytest.mark.parametrize("count", [2, 3])
def test_a_connection_that_returns_at_once_3_times_is_unstable(
    error: str, kind: str, count: int, tmp_path: Path
) -> None:
    lines = [f"E | rafthttp: failed to read {B} on stream MsgApp v2 ({error})", f"I | rafthttp: peer {B} became active"]

    (finding,) = of_lines(tmp_path, LEADS, *[*QUIET, *lines] * count).findings

    assert (finding.kind == kind) == (count == 3)


@pytest.mark.parametrize(("second", "expected"), [(1, ["slow-disks"]), (9, ["slow-disk"] * 2)])
def test_disks_that_are_slow_at_the_same_time_are_one_finding(second: int, expected: list[str], tmp_path: Path) -> None:
    (tmp_path / "b.log").write_text(
        f"2026-03-09 02:14:00.100000 I | raft: raft.node: {B} elected leader {A} at term 2\n"
        f"2026-03-09 02:14:0{second}.000000 {SLOW}\n"
    )
    of_lines(tmp_path, LEADS, SLOW)

    assert [it.kind for it in diagnosed(tmp_path).findings] == expected


def test_reads_that_wait_for_a_majority_point_to_the_network(tmp_path: Path) -> None:
    line = "W | etcdserver: waiting for ReadIndex response took too long, retrying (retry-timeout: 500ms)"

    assert of_lines(tmp_path, LEADS, line, line, line).findings[0].do_first[0].command == "ping -c 20 OTHER_NODE"


@pytest.mark.parametrize(
    ("call", "took", "findings"), [("KV/Put", "4s", 1), ("KV/Put", "400ms", 0), ("Lock/Lock", "4s", 0)]
)
def test_requests_for_keys_that_take_seconds_are_slow(call: str, took: str, findings: int, tmp_path: Path) -> None:
    line = {"level": "warn", "ts": "2026-03-09T02:14:05.120Z", "msg": f"{A} became leader at term 2"}
    slow = line | {"msg": "request stats", "time spent": took, "response type": f"/etcdserverpb.{call}"}
    lines = [line, *(slow | {"ts": f"2026-03-09T02:14:1{it}.120Z"} for it in range(3))]
    (tmp_path / "n1.log").write_text("".join(json.dumps(it, separators=(",", ":")) + "\n" for it in lines), "utf-8")

    assert [it.kind for it in diagnosed(tmp_path).findings] == ["slow-requests"] * findings


@pytest.mark.parametrize("source", ["etcd-log", "hashicorp"])
def test_the_advice_to_turn_on_pre_vote_warns_about_the_restarts(source: str) -> None:
    found = [it for advice in system_of(source).advice.values() for it in advice if "PreVote" in it.text]

    assert found
    assert all("Restart one node at a time" in it.risk for it in found)


def test_the_code_and_the_playbook_have_the_same_names_for_signs_and_marks() -> None:
    patterns = {name for it in SOURCES for name in system_of(it).signs}
    code = "".join(it.read_text("utf-8") for it in (PACKAGE / "signs.py", *PACKAGE.glob("inference/*.py")))
    refusals = {it for it in get_args(SignName) if it.startswith("refused-")}  # `signs` adds the event's reason.
    merged = {"several-clusters", *(it.merges_into for it in kinds().values())}
    first_signs = {it.sign or name for name, it in kinds().items() if name not in merged}
    steps = {mark.removesuffix("_begins") for it in kinds().values() for mark in it.steps}

    assert {*get_args(SignName)} - patterns - refusals - {*re.findall(r'"([\w-]+)"', code)} == set()
    assert first_signs - patterns - {*get_args(SignName)} == set()
    assert steps - {*get_args(Mark)} == {"started"}, "the steps of `several-clusters` have the names of signs"


@pytest.mark.parametrize("module", sorted(PACKAGE.rglob("*.py")), ids=lambda it: it.relative_to(PACKAGE).as_posix())
def test_the_code_compares_only_with_names_that_exist(module: Path) -> None:
    # mypy doesn't check the strings on either side of `in`, and the names of the kinds are only in kinds.yaml.
    others = {"changes.py": {*changes._TEXTS}, "gap_words.py": PERIODS}.get(module.name, set())
    others = PERIODS if module.parent.name == "periods" else others
    known = {
        "name": {*get_args(SignName)},
        "marks": {*get_args(Mark)},
        "kind": {*kinds(), *others},
    }
    for node in ast.walk(ast.parse(module.read_text("utf-8"))):
        if isinstance(node, ast.MatchValue):  # The package uses `match` only for kinds of trouble.
            assert ast.literal_eval(node.value) in kinds(), f"line {node.lineno}"
        sides = [node.left, *node.comparators] if isinstance(node, ast.Compare) else []
        words = [it for side in sides for it in getattr(side, "elts", [side]) if isinstance(it, ast.Constant)]
        for field in {it.attr for it in sides if isinstance(it, ast.Attribute)} & known.keys():
            assert {it.value for it in words} <= known[field], f"line {node.lineno}"


@pytest.mark.parametrize("source", SOURCES)
def test_each_action_that_removes_the_node_by_its_id_says_so(source: str) -> None:
    for action in (it for advice in system_of(source).advice.values() for it in advice):
        assert action.removes_node == ("member remove {id}" in action.command), action.text


def test_raftlab_can_fill_in_each_choice_of_the_playbook() -> None:
    texts = [it.read_text() for it in Path(filling.__file__).with_name("playbook").glob("*.yaml")]
    choices = re.findall(r"<\w+:[^>\n]*>", "\n".join(texts))
    assert choices
    assert not [it for it in choices if not filling._CHOICE.fullmatch(it)]
