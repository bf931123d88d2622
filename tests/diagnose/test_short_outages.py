"""Made-up outages of etcd, each in one line of short-outages.txt, with the answer below it.

`20 bc follows a 2` means: in second 20, the nodes b and c log that they follow a in term 2.
"""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Sequence
from pathlib import Path
from tempfile import mkdtemp

import pytest

from raftlab.core.errors import TraceError
from raftlab.core.events import ClusterCreated, NodeObserved, VoteGranted
from raftlab.core.invariants import Broken
from raftlab.core.model import Role
from raftlab.diagnose import Finding, as_text, diagnose
from raftlab.diagnose.answer import history_of
from raftlab.diagnose.periods import Period, periods
from raftlab.diagnose.playbook import system_of
from raftlab.diagnose.signs import read_signs
from raftlab.importers.etcd.names import DEFAULT_ID
from raftlab.language import sentences
from raftlab.session import open_traces
from raftlab.trace import Timeline
from raftlab.trace.why import explain
from tests.expected import check_table

HEALTHY = "0 abc voters 10 11 12; 1 a leads 2; 1 bc follows a 2"
HUNG = "5 a reads-eof c; 14 b asks 3; 16 b asks 4; 18 b asks 5; 29 b asks 6"
"""The follower c crashes. Later, the leader a logs nothing more."""
SWAP = "healthy; 20 b is-taken-for c; 20 c is-taken-for b"
LOCKED = "healthy; 10 c stops; 12 b stops; 14 a gives-up 2; 25 b warns db file is flocked; 28 a asks 3"
BOTH_LOCKED = LOCKED.replace("25 b", "25 bc")
FORCED = "healthy; 10 c stops; 11 c forces; 11 c starts 2; 11 c voters 12; 11.1 ab is-out; 12 c leads 3; 30 c stops"
EMPTIED = f"{FORCED}; 40 c fails cannot fetch cluster info"
LATE = "; ".join(f"{second} a is-late 200ms" for second in (5, *range(200, 205)))
FAILING = "healthy; 10 c stops; 20 b fails boom; 22 a gives-up 2; 30 b starts 2; 30.5 a leads 3; 30.6 b fails boom"
MOVED = "healthy; 5 bc warns data dir = x; 9 bc warns data dir = y; 10 bc fails member x has already been bootstrapped"
UNBLOCKED = "healthy; 12 b stops; 25 b warns db file is flocked; 30 b starts 2; 31 b follows a 2"
DROPS = "a warns dropped internal raft message to b since the sending buffer is full"
RAFT = "I | raft: {node} "
FAILS = "W | rafthttp: health check for peer {0} could not connect: "
LINES = {
    "voters": RAFT + "switched to configuration voters=({all})",
    "has-learner": RAFT + "switched to configuration voters=(10 11 12) learners=({0})",
    "leads": RAFT + "became leader at term {0}",
    "asks": RAFT + "became candidate at term {0}",
    "pre-asks": RAFT + "became pre-candidate at term {0}",
    "hears-yes": RAFT + "received MsgVoteResp from {0} at term {1}",
    "hears-no": RAFT + "received MsgVoteResp rejection from {0} at term {1}",
    "hears-late": RAFT + "[term: {1}] ignored a MsgVoteResp message with lower term from {0} [term: 3]",
    "sends-pre-vote": RAFT + "[logterm: 2, index: 9] sent MsgPreVote request to {0} at term {1}",
    "hears-old": RAFT + "[term: {1}] ignored a MsgPreVoteResp message with lower term from {0} [term: 2]",
    "refuses": RAFT + "[logterm: 2, index: 9, vote: 0] rejected MsgVote from {0} [logterm: 2, index: 5] at term {1}",
    "refuses-pre-vote": RAFT + "[logterm: 3, index: 9, vote: b] rejected MsgPreVote from {0} [logterm: 2, index: 5] "
    "at term {1}",
    "gives-up": RAFT + "stepped down to follower since quorum is not active\n" + RAFT + "became follower at term {0}",
    "sees-term": RAFT + "[term: 2] received a MsgAppResp message with higher term from {0} [term: {1}]\n"
    "I | raft: {node} became follower at term {1}",
    "is-asked": RAFT + "[term: 2] received a MsgVote message with higher term from {0} [term: {1}]\n"
    "I | raft: {node} became follower at term {1}",
    "follows": "I | raft: raft.node: {node} elected leader {0} at term {1}",
    "loses": "I | raft: raft.node: {node} lost leader {0} at term {1}",
    "starts": "I | raft: newRaft {node} [peers: [], term: {0}, commit: {0}, applied: 0, lastindex: {0}, lastterm: {0}]",
    "restores": "I | raft: newRaft {node} [peers: [], term: 1, commit: 3, applied: 3, lastindex: 3, lastterm: 1]",
    "reloads": "I | raft: newRaft {node} [peers: [], term: 2, commit: 9, applied: 9, lastindex: 9, lastterm: 2]",
    "has-committed": "I | raft: newRaft {node} [peers: [], term: {1}, commit: {0}, applied: 0, lastindex: 20, "
    "lastterm: {1}]",
    "sends-vote": RAFT + "[logterm: 2, index: 9] sent MsgVote request to {0} at term {1}",
    "stops": "N | pkg/osutil: received terminated signal, shutting down...",
    "removes": "I | etcdserver/membership: removed member {0} from cluster f",
    "lists": "I | etcdserver/membership: added member {0} [http://{0}:1] to cluster f",
    "updates": "I | etcdserver/membership: updated member {0} [http://{1}:1] in cluster f",
    "connects": "I | rafthttp: peer {0} became active",
    "disconnects": "I | rafthttp: peer {0} became inactive (message send to peer failed)",
    "reads-eof": "E | rafthttp: failed to read {0} on stream Message (unexpected EOF)",
    "has-no-result": FAILS + "<nil>",
    "times-out": FAILS + "read tcp {0}:1: i/o timeout",
    "is-refused": FAILS + "dial tcp {0}:1: connection refused",
    "is-refused-at": FAILS + "dial tcp {1}: connection refused",
    "listens": "I | embed: listening for peers on http://{0}",
    "stores-url": "I | etcdserver/membership: updated member {0} [http://{1}] in cluster f",
    "is-late": "W | etcdserver: failed to send out heartbeat on time (exceeded the 100ms timeout for {0})",
    "is-slow": "W | wal: sync duration of {0}, expected less than 1s",
    "ignores": RAFT + "[logterm: 2, index: 9, vote: 0] ignored MsgPreVote from {0} [logterm: 2, index: 9] at term 2: "
    "lease is not expired",
    "votes": RAFT + "[logterm: 2, index: 9, vote: 0] cast MsgVote for {0} [logterm: 2, index: 9] at term {1}",
    "hands-over": RAFT + "[term 2] starts to transfer leadership to {0}",
    "is-told-to-ask": RAFT + "[term 2] received MsgTimeoutNow from {0} and starts an election",
    "gets-error": FAILS + "{all}",
    "is-foreign-to": "E | rafthttp: request sent was ignored (cluster ID mismatch: peer[{0}]=1, local=2)",
    "is-taken-for": "E | rafthttp: streaming request ignored (ID mismatch got {0} want {node})",
    "is-out": "E | etcdserver: the data-dir used by this member must be removed",
    "is-removed": "E | etcdserver: the member has been permanently removed from the cluster",
    "lacks-entries": "C | raft: tocommit(9) is out of range [lastIndex({0})]",
    "rejects": 'I | embed: rejected connection from "{0}:1" (error "tls: does not look like a TLS handshake")',
    "hears-bad-certificate": 'I | embed: rejected connection from "x:1" (error "remote error: tls: bad certificate")',
    "forces": "I | etcdserver: forcing restart of member {node} in cluster f at commit index 9",
    "defragments": "N | etcdserver/api/v3rpc: starting to defragment the storage backend...",
    "boots": "I | etcdserver: name = {node}",
    "beats": "I | etcdserver: heartbeat = {0}",
    "warns": "W | etcdserver: {all}",
    "fails": "C | etcdmain: {all}",
}


def write_logs(outage: str, folder: Path) -> None:
    logs: dict[str, list[str]] = defaultdict(list)
    for step in outage.replace("healthy", HEALTHY).split("; "):
        second, nodes, verb, *words = step.split()
        time = f"2026-03-09 02:{float(second) // 60:02.0f}:{float(second) % 60:09.6f}"
        for node in nodes:
            lines = LINES[verb].format(*words, node=node, all=" ".join(words)).splitlines()
            logs[node] += [f"{time} {line}\n" for line in lines]
    folder.mkdir()
    for node, lines in logs.items():
        (folder / f"{node}.log").write_text("".join(lines), "utf-8")


def answer(timeline: Timeline, broken: Sequence[Broken] = ()) -> list[str]:
    """Return all values of the answer, and the periods. Times are in seconds. Of each advice, 4 words are enough."""

    def span(it: Finding | Period) -> str:
        return "-".join(f"{at_us % 3_600_000_000 / 1_000_000:g}" for at_us in (it.from_us, it.to_us))

    history = history_of(timeline, broken)
    found = diagnose(timeline, "trace", broken, history)
    rows = [] if found.findings else [f"healthy={found.healthy}: {found.headline}"]
    for it in found.findings:
        steps = (f"{'*' * (at.event == it.main)}{Path(at.file).stem}:{at.line} {at.text}" for at in it.steps)
        advice = (" ".join(action.text.split()[:4]) for action in it.do_first)
        rows += [f"{it.kind} {'+'.join(it.nodes)} {span(it)}: {it.headline} {it.effect}"]
        rows += [f"  {' '.join(steps)} | {' | '.join(advice)}"]
    rows.append(
        " ".join(
            [sentences(found.ending, found.remarks), *found.missing, "(a rule is broken)" * found.is_broken]
        ).strip()
    )
    times = periods(history, found.findings, timeline.end_us)
    rows.append(", ".join(f"{it.node} {it.kind}{it.term or ''} {span(it)}".strip() for it in times))
    return [row for row in rows if row]


@pytest.mark.parametrize("name", ["short-outages", "borderline-outages", "rare-outages", "varied-outages"])
def test_each_outage_gets_the_answer_below_it(name: str, tmp_path: Path) -> None:
    def result(outage: str) -> list[str]:
        write_logs(outage, folder := Path(mkdtemp(dir=tmp_path)) / "logs")
        opened = open_traces([str(folder)])
        return answer(opened.timeline, opened.broken)

    check_table(name, result)


def test_the_headline_names_each_follower_that_misses_rare_heartbeats(tmp_path: Path) -> None:
    outage = "healthy; 19 a warns heartbeat = 8s; 20 a leads 3; 24 b asks 4; 24.1 b leads 4; 40 a leads 5; 45 c asks 6"
    write_logs(outage, tmp_path / "logs")

    found = diagnose(open_traces([str(tmp_path / "logs")]).timeline)

    assert found.headline.endswith("and b asked for votes. c also asked for votes.")


def test_learners_are_not_part_of_the_majority() -> None:
    timeline = Timeline()
    timeline.append(ClusterCreated(0, None, None, None, nodes=("a", "b", "c"), learners=("c",)))

    assert [it.voters for it in read_signs(timeline, system_of("simulator"), ())] == [["a", "b"]]


def test_two_leaders_break_a_rule_also_without_the_checker(tmp_path: Path) -> None:
    write_logs("healthy; 20 b leads 2", tmp_path / "logs")

    assert diagnose(open_traces([str(tmp_path / "logs")]).timeline).is_broken


@pytest.mark.parametrize("start", ["restores", "starts 0"])
def test_nodes_with_the_default_id_are_separate_clusters(start: str, tmp_path: Path) -> None:
    write_logs(f"0 ab boots; 1 ab {start}; 1 ab voters {int(DEFAULT_ID, 16)}; 2 ab leads 2", logs := tmp_path / "logs")
    for path in logs.iterdir():
        path.write_text(path.read_text("utf-8").replace(f" {path.stem} ", f" {DEFAULT_ID} "), "utf-8")

    found = diagnose(open_traces([str(logs)]).timeline)

    assert (found.findings[0].kind, found.findings[0].nodes, found.is_broken) == ("each-alone", ("a", "b"), False)


def test_a_file_with_only_the_usage_names_the_unknown_flag(tmp_path: Path) -> None:
    (tmp_path / "a.log").write_text("flag provided but not defined: -new\nUsage:\n", "utf-8")

    with pytest.raises(TraceError, match="know the flag `--new`"):
        open_traces([str(tmp_path)])


def test_an_observed_node_shows_a_leader_only_if_it_is_one_or_names_one() -> None:
    timeline = Timeline()
    timeline.append(ClusterCreated(0, None, None, None, nodes=("a", "b", "c")))
    known = {"id": "c", "role": Role.FOLLOWER, "applied": 0, "last_term": 0}
    for node, fields in {"a": {"role": Role.LEADER}, "b": {}, "c": {**known, "leader": "a"}}.items():
        timeline.append(NodeObserved(at_us=1, node=node, cause=None, rule=None, term=2, **fields))

    signs = read_signs(timeline, system_of("etcd-log"), ())[1:]

    assert [(it.node, it.name, it.peer) for it in signs] == [("a", "follows", "a"), ("c", "follows", "a")]


@pytest.mark.parametrize(("revision", "kind"), [(17, "restored"), (2, "different-snapshots")])
def test_restored_nodes_need_the_same_revision(revision: int, kind: str, tmp_path: Path) -> None:
    write_logs("0 ab restores", logs := tmp_path / "logs")
    for node, number in ("a", 17), ("b", revision):
        line = f'{{"level":"info","ts":"2026-03-09T02:00:01.000Z","msg":"kvstore restored","current-rev":{number}}}\n'
        with (logs / f"{node}.log").open("a", encoding="utf-8") as file:
            file.write(line)

    assert [it.kind for it in diagnose(open_traces([str(logs)]).timeline).findings] == [kind]


def test_a_pre_vote_is_no_vote() -> None:
    timeline = Timeline()
    timeline.append(ClusterCreated(0, None, None, None, nodes=("a", "b", "c")))
    for candidate, pre in ("b", True), ("c", False):
        timeline.append(VoteGranted(1, "a", None, None, candidate=candidate, term=2, pre=pre))

    assert [(it.name, it.peer) for it in read_signs(timeline, system_of("simulator"), ())[1:]] == [("voted", "c")]


def test_a_command_has_the_id_of_a_node_that_has_no_name(tmp_path: Path) -> None:
    peer = "1176f8223b9df6d4"
    write_logs(f"1 a leads 2; 20 a updates {peer} {peer}; 25 a is-refused {peer}", tmp_path / "logs")

    found = diagnose(open_traces([str(tmp_path / "logs")]).timeline).findings[0]

    assert found.do_first[0].command.startswith(f"etcdctl member update {peer} ")


@pytest.mark.parametrize(
    ("outage", "true", "false"),
    [
        (
            f"healthy; {HUNG}",
            "^b could not reach a majority.*After 02:00:05, raftlab finds no useful line from a",
            "can still have a leader",
        ),
        ("0 b voters 10 11 12; 1 b follows a 2; 20 b is-refused c; 25 b stops", "02:00:25: b gets a signal", "is down"),
        (
            "0 bc voters 10 11 12; 1 bc follows a 2; 20 bc reads-eof a",
            "The last known leader is a.*b and c lose their connections to a",
            "a leads",
        ),
        (
            "0 b voters 10 11 12; 1 b follows a 2; 20 b is-asked a 3; 21 b asks 4; 23 b asks 5; 30 b is-asked a 9",
            "can't tell whether the cluster",
            "last known leader",
        ),
        (
            "healthy; 10 b stops; 11 b fails listen tcp b:1: bind: address already in use; 20 a stops; 25 c asks 3",
            "^An attempt to start b failed.*?Do this first: Start a with its old data.*Also found",
            "Do this first: Repair",
        ),
        (
            "0 b voters 10 11 12; 1 b follows a 2; 10 b voters 10 11 12 13; 20 b asks 3; 20 b hears-yes a 3; "
            "22 b asks 4; 22 b hears-yes a 4; 24 b asks 5; 24 b hears-yes a 5",
            "Check that c is running.*Somebody added node d at 02:00:10",
            "Check that the other nodes",
        ),
        (f"{SWAP}; 30 bc starts 2; 31 b leads 3; 31 ac follows b 3", "each with its own ID", "mixed up"),
        (f"{SWAP}; 30 b starts 2; 31 b leads 3; 31 ac follows b 3", "mixed up", "each with its own ID"),
        (f"{FAILING}; 35 b starts 3; 36 a leads 4", "write for at least 10 s", "write for at least 15 s"),
        (f"{FAILING.replace('c stops', 'c fails boom')}; 40 a asks 4", "nobody can write", "for at least"),
        (EMPTIED, "it started without data at 02:00:40.*member remove", "choose c's cluster"),
        (EMPTIED, "a, b and c are down", "Remove `--force"),
        (f"{FORCED}; 40 c starts 0; 50 c stops; 60 c starts 3", "it started without data", "choose c's cluster"),
        (f"{EMPTIED}; 60 c starts 3", "choose c's cluster", "Remove `--force"),
        (BOTH_LOCKED, "^The starts of b and c were blocked.*to the end of the files", "Also found"),
        (f"{BOTH_LOCKED}; 30 bc starts 2; 31 a leads 3; 31 b follows a 3", "be over. At 02:00", "over. Next"),
        (f"{BOTH_LOCKED}; 30 bc starts 2; 31 a leads 3", "no longer blocked.*no leader", "Also found|started again"),
        (f"{FORCED}; 40 c fails error validating peerURLs Name:a RemovedMemberIDs", "Don't rebuild", "choose c's"),
        ("0 c voters 10 11 12; 11 c forces; 11 c starts 2; 30 c stops; 40 c starts 0", "Don't rebuild", "choose c's"),
        ("0 a voters 10 11 12; 1 a leads 2", "no log lines from b or c", "b and c"),
        ("healthy; 5 b defragments; 5.1 b stops; 50 b starts 2", "with a signal", "defragmentation"),
        (f"healthy; {LATE.replace('200ms', '70ms')}", "another cause.*first: If clients get errors", "Also found"),
        (f"healthy; {LATE.replace('200ms', '70ms')}; 205 a is-late 2s", "first: Check whether a", "were small"),
        ("healthy; 9 b fails failed to save Raft hard state: input/output error", "write to its disk.*dmesg", "df -h"),
        ("healthy; 9 b fails read w: input/output error", "write or read", "write to its disk"),
        ("healthy; 9 b fails failed to commit tx: input/output error", "first: Look for disk errors", "df -h"),
        ("0 ab voters 10 11; 1 a leads 2; 10 b fails boom; 30 b starts 2", r"its majority.*\)\Z", "same cause"),
        ("healthy; 10 b fails boom; 12 c fails bang; 30 bc starts 2", "errors of b and c have the same", "signal"),
        (MOVED, "^b and c could not start: after a change of `--data-dir`.*first: If b's data", "Ask your team"),
        (MOVED.replace("9 bc", "9 b"), "b could not start: after a change", "c could not start: after"),
        (f"{UNBLOCKED}; 30.2 {DROPS}", "seems to be over", "dropped"),
        (f"{UNBLOCKED}; 30.2 {DROPS}; 40 {DROPS}", "dropped messages", "seems to be over"),
        ("healthy; 30 c starts 2", "between 02:00:01 and its next start at 02:00:30", "It restarted"),
        (f"healthy; {LATE}", "heartbeats too late", "Also found"),
        ("healthy; 5 a is-late 1ms; 6 a is-late 200ms; 20 c fails boom", "See a.log:4.$", "a.log:3"),
        ("healthy; 10 b fails too many open files; 20 b starts 2; 21 b follows a 2", "most connections", "still down"),
        ("healthy; 10 bc stops; 20 bc fails file already locked", "had locked a file", "were blocked"),
        (LOCKED, "process that blocks b.*Follow the advice for the main", "Start b"),
        (f"{LOCKED}; 30 b starts 2; 31 a leads 3", "b is no longer blocked", "kill -9"),
        (f"{LOCKED}; 30 b starts 2; 31 a leads 3", "lost its majority", "b restarts"),
        ("healthy; 10 b fails write w: file too large; 20 b starts 2", "high enough now", "raise this limit"),
        ("healthy; 10 a hands-over c; 12 a hands-over c; 14 a hands-over c", "^Leader a tried at least 3", "Also"),
        ("healthy; 5 a is-late 200ms; 20 c fails boom", r"Also found: a [^\n]* See a.log:3.$", "vmstat"),
        ("healthy; 20 abc starts 2", "between 02:00:01 and 02:00:20", "or before"),
        (
            "0 abc voters 10 11 12; 5 a asks 3; 5 bc is-asked a 3; 5 bc refuses a 3; 7 b leads 4",
            "^a forced b and c to move to term 3.*no leader for 2 s.*PreVote",
            "nodes that are down",
        ),
        (
            "healthy; 19 a gives-up 2; 20 b asks 3; 20.1 b leads 3; 20.1 c follows b 3; 22 a asks 3; 24 a asks 4; "
            "26 a asks 5; 30 c leads 4; 30 b follows c 4; 40 a asks 6; 41 c sees-term a 6; 43 b leads 7",
            "a steps down, because no majority answers",
            "c becomes the leader",
        ),
    ],
)
def test_the_answer_says_what_an_operator_needs(outage: str, true: str, false: str, tmp_path: Path) -> None:
    write_logs(outage, tmp_path / "logs")

    said = as_text(diagnose(open_traces([str(tmp_path / "logs")]).timeline), 1000)

    assert re.search(true, said, re.DOTALL)
    assert false not in said


@pytest.mark.parametrize(("second", "took", "is_named"), [(21, "2s", True), (21, "0.2s", False), (22, "1.5s", False)])
def test_a_slow_request_before_the_elections_is_a_possible_reason(
    second: int, took: str, is_named: bool, tmp_path: Path
) -> None:
    slow = f'{second} c warns request "put" with result "ok" took too long ({took}) to execute'
    write_logs(f"healthy; 20 c asks 3; 21 a ignores c; {slow}; 22 c asks 4; 23 a sees-term c 4", tmp_path / "logs")

    text = as_text(diagnose(open_traces([str(tmp_path / "logs")]).timeline), 500)

    assert text.startswith("c started elections although the cluster had a leader.")
    assert ("A request on c takes" in text) == is_named


@pytest.mark.parametrize(
    ("outage", "kind", "lines"),
    [
        (
            "healthy; 10 a warns b is slow; 19 c stops; 20 a gives-up 2",
            "BecameFollower",
            [("c.log", 3, "as a result, c sent no messages")],
        ),
        (
            "1 b follows a 2; 20 b is-asked a 3; 22 b asks 4",
            "BecameCandidate",
            [
                ("b.log", 1, "at some later time, b stopped hearing from this leader"),
                ("b.log", 2, "this request shows that a was no longer the leader"),
            ],
        ),
    ],
)
def test_why_shows_when_and_why_a_node_became_silent(
    outage: str, kind: str, lines: list[tuple[str, int, str]], tmp_path: Path
) -> None:
    write_logs(outage, tmp_path / "logs")
    timeline = open_traces([str(tmp_path / "logs")]).timeline

    found = [(timeline.origin(it.position), it.words) for it in explain(timeline, timeline.postings(kind)[-1])]

    assert [(Path(at.file).name, at.line, words) for at, words in found if at and words] == lines


def test_a_node_gets_the_name_of_its_host_if_other_nodes_have_such_names(tmp_path: Path) -> None:
    (tmp_path / "all.log").write_text(
        "host-1 2026/03/09 02:00:05 [INFO] raft: Node at 10.0.0.1:4647 [Candidate] entering Candidate state in term 3\n"
        "host-2 2026/03/09 02:00:06 [ERR] raft: Failed to heartbeat to 10.0.0.1:4647: i/o timeout\n",
        "utf-8",
    )
    timeline = open_traces([str(tmp_path)]).timeline

    assert timeline.event(timeline.postings("BecameCandidate")[0]).node == "host-1"
    assert history_of(timeline).all("unreachable")[0].peer == "host-1"


def test_a_node_that_was_down_before_a_forced_start_still_counts_as_down(tmp_path: Path) -> None:
    outage = "healthy; 8 b stops; 10 a stops; 11 a forces; 11 a starts 2; 11.05 a removes b; 11.05 a removes c"
    write_logs(f"{outage}; 11.05 a voters 10; 11.1 c is-out; 12 a leads 3; 30 a connects e", tmp_path / "logs")

    found = diagnose(open_traces([str(tmp_path / "logs")]).timeline)

    assert "b and c are down" in found.ending
    assert "Keep the data of b and c" in found.findings[0].do_first[0].text


@pytest.mark.parametrize(
    ("seconds", "error", "kinds"),
    [([7], "", []), ([17, 17], "", []), ([17, 22], "", ["unreachable"]), ([7], ',"error":"timeout"', ["unreachable"])],
)
def test_a_first_health_check_without_a_result_is_no_trouble(
    seconds: list[int], error: str, kinds: list[str], tmp_path: Path
) -> None:
    write_logs("0 a starts 0; healthy; 3 a connects b", logs := tmp_path / "logs")
    probe = f'"msg":"prober detected unhealthy status","remote-peer-id":"b","rtt":"0s"{error}'
    with (logs / "a.log").open("a", encoding="utf-8") as file:
        file.writelines(f'{{"level":"warn","ts":"2026-03-09T02:00:{it:02}.200Z",{probe}}}\n' for it in seconds)

    assert [it.kind for it in diagnose(open_traces([str(logs)]).timeline).findings] == kinds


@pytest.mark.parametrize(
    ("before", "after", "is_trusted"),
    [
        ("", "", True),
        ("", "; 20 a stops; 30 a starts 0; 32 a asks 4", False),
        ("", "; 20 a fails fatal error: fault; 30 a reloads; 32 a asks 4", False),
        ("1 a leads 2; 3 a stops; 4 a forces; 4 a reloads; ", "", False),
    ],
)
def test_an_only_voter_is_restored_from_its_own_database_only_if_its_data_is_beyond_doubt(
    before: str, after: str, is_trusted: bool, tmp_path: Path
) -> None:
    added = "5 a leads 3; 10 a voters 10 11; 10 a lists b; 12 a gives-up 3; 13 a is-refused b"
    write_logs(f"0 a voters 10; {before}{added}{after}", tmp_path / "logs")

    findings = diagnose(open_traces([str(tmp_path / "logs")]).timeline).findings

    (finding,) = (it for it in findings if it.kind == "new-voter-missing")
    assert any("from its own database" in it.text for it in finding.do_first) == is_trusted
    assert any("etcd databases" in it.command for it in finding.do_first) != is_trusted
