"""What raftlab concludes from the files of etcd, although no line says it."""

from __future__ import annotations

import json
from pathlib import Path

import pytest

from raftlab.core import events as e
from raftlab.core.messages import Heartbeat
from raftlab.core.model import Config
from raftlab.importers import read
from tests.importers.lines import A, B, write, zap34
from tests.importers.looking import of, state_of
from tests.importers.wals import Writer, number
from tests.importers.wires import message, paired, poll


@pytest.mark.parametrize(
    ("term", "index", "reason"), [(2, 9, "log"), (3, 4, "log"), (3, 5, "voted"), (3, 10, "voted"), (10, 1, "voted")]
)
def test_the_log_is_the_reason_for_a_refusal_only_if_it_is_behind(
    term: int, index: int, reason: str, tmp_path: Path
) -> None:
    line = f"b [logterm: 3, index: 5, vote: c] rejected MsgVote from a [logterm: {term}, index: {index}] at term 11"

    imported = read([write(tmp_path / "b.log", zap34(0, line))])

    assert [it.reason for it in imported.events if isinstance(it, e.VoteRefused)] == [reason]


@pytest.mark.parametrize("sendings", [1, 2])
@pytest.mark.parametrize(
    ("kind", "answer", "end"),
    [("MsgPreVote", "rejected", "5"), ("MsgVote", "rejected", "5"), ("MsgVote", "ignored", "4: lease is not expired")],
)
def test_a_message_arrives_only_once(kind: str, answer: str, end: str, sendings: int, tmp_path: Path) -> None:
    sent = zap34(0, f"a [logterm: 1, index: 3] sent {kind} request to b at term 5")
    arrived = zap34(9, f"b [logterm: 1, index: 3, vote: c] {answer} {kind} from a [logterm: 1, index: 3] at term {end}")

    imported = read([write(tmp_path / "a.log", sent * sendings), write(tmp_path / "b.log", arrived * 3)])

    assert (len(of(imported, e.MessageReceived)), paired(imported)) == (3, sendings)


def test_a_captured_message_arrives_only_once(tmp_path: Path) -> None:
    arrived = zap34(30_007, f"{A} received MsgVoteResp from {B} at term 2")
    wire = write(tmp_path / "msgs.jsonl", message(6, "n2 n1", "MsgVoteResp", 2))

    assert paired(read([write(tmp_path / "a.log", arrived * 2), wire])) == 1


def test_a_captured_heartbeat_waits_for_the_election_of_its_sender(tmp_path: Path) -> None:
    lines = zap34(30_000, f"{A} became candidate at term 2"), zap34(30_009, f"{A} became leader at term 2")
    wire = write(tmp_path / "msgs.jsonl", message(5, "n1 n2", "MsgHeartbeat", 2))

    kinds = [type(event) for event in read([write(tmp_path / "a.log", *lines), wire]).events]

    assert kinds.index(e.BecameLeader) < kinds.index(e.MessageSent)


def traced(name: str, role: str, term: int, vote: str = "0", log: int = 0, **rest: object) -> str:
    state = {"term": term, "vote": vote, "commit": 0}
    event = {"name": name, "nid": "1", "role": f"State{role}", "state": state, "log": log, **rest}
    return json.dumps({"ts": 1795463430.0, "event": event}) + "\n"


def test_a_traced_candidate_that_tries_again_starts_a_second_election(tmp_path: Path) -> None:
    elections = [traced("BecomeCandidate", "Candidate", term, "1") for term in (1, 2)]

    imported = read([write(tmp_path / "trace.ndjson", traced("InitState", "Follower", 0), *elections)])

    assert len(of(imported, e.BecameCandidate)) == 2


def test_a_line_without_a_commit_index_does_not_claim_one(tmp_path: Path) -> None:
    line = zap34(0, "a [term: 2] received a MsgHeartbeat message with higher term from b [term: 3]")

    last = read([write(tmp_path / "a.log", line)]).events[-1]

    assert isinstance(last, e.MessageReceived)
    assert last.message == Heartbeat(3)


def voter_of_b(node: str) -> Writer:
    """Return a WAL with a vote for B in term 2, and one committed entry."""
    wal = Writer(int(node, 16))
    wal.state(2, int(B, 16), 0)
    wal.put(1, 2, b"key", b"v" * 2000)
    wal.state(2, int(B, 16), 1)
    return wal


def test_the_candidate_votes_before_its_voters(tmp_path: Path) -> None:
    log = write(tmp_path / "c.log", zap34(0, "c became follower at term 2"))

    imported = read([log, *voter_of_b(A).write(tmp_path / "a"), *voter_of_b(B).write(tmp_path / "b")])

    assert [it.node for it in of(imported, e.VoteGranted)] == [B, A]


def test_a_commit_without_a_time_comes_at_the_end_of_its_term(tmp_path: Path) -> None:
    wal = voter_of_b(A)
    wal.state(3, 0, 1)
    lines = [zap34(term * 1000, f"{B} became candidate at term {term}") for term in (2, 3, 4)]

    imported = read([write(tmp_path / "b.log", *lines), *wal.write(tmp_path / "a")])

    assert of(imported, e.CommitAdvanced)[-1].at_us == of(imported, e.BecameCandidate)[1].at_us


def test_records_come_just_after_the_last_poll_without_them(tmp_path: Path) -> None:
    polls = [poll(at, "n2", "Leader", 2, progress={B: {"match": at // 200}}) for at in (0, 100, 200, 300)]
    lines = zap34(30_000, f"{A} became follower at term 2"), zap34(30_050, f"{A} became pre-candidate at term 2")
    wals = [*voter_of_b(A).write(tmp_path / "a"), *voter_of_b(B).write(tmp_path / "b")]

    imported = read([write(tmp_path / "polls.jsonl", *polls), write(tmp_path / "a.log", *lines), *wals])

    shown = [it for it in imported.events if isinstance(it, e.BecamePreCandidate | e.EntryAppended)]
    assert [(it.node, it.at_us // 1000 % 1000) for it in shown] == [(A, 50), ("n2", 98), (A, 98)]


@pytest.mark.parametrize("follows", ["nothing", "a record", "a segment"])
def test_only_the_very_last_record_can_be_torn(follows: str, tmp_path: Path) -> None:
    wal = Writer()
    wal.put(1, 1, b"key", b"v" * 2000)
    wal.segments[0] = wal.segments[0][:512] + bytes(512) + wal.segments[0][1024:]
    if follows == "a record":
        wal.state(1, 0, 1)
    if follows == "a segment":
        wal.cut(2, 1, 0, 1)
    wal.write(tmp_path)

    (report,) = read([tmp_path]).files

    assert ("incomplete last record" if follows == "nothing" else "damaged from here on") in report.skipped


def test_a_follower_commits_only_as_far_as_the_message_reaches(tmp_path: Path) -> None:
    lines = (
        message(0, "n2 n1", "MsgHeartbeatResp", 2),
        message(1, "n1 n2", "MsgApp", 2, entries=[[0, 2, 1, 0]], commit=9),
    )

    assert state_of(read([write(tmp_path / "msgs.jsonl", *lines)])).nodes["n2"].commit_index == 1


@pytest.mark.parametrize(("beside", "index"), [((), 3), (("a.log",), 5), (("msgs.jsonl",), 5)])
def test_a_poll_lowers_an_index_only_without_other_files(beside: tuple[str, ...], index: int, tmp_path: Path) -> None:
    polls = [poll(at, "n1", "Follower", 2, commit=said, applied=said) for at, said in ((100, 5), (200, 3))]
    write(tmp_path / "polls.jsonl", *polls)
    write(tmp_path / "a.log", zap34(30_000, f"{A} became follower at term 2"))
    write(tmp_path / "msgs.jsonl", message(0, "n1 n2", "MsgHeartbeatResp", 2))

    node = state_of(read([tmp_path / name for name in ("polls.jsonl", *beside)])).nodes["n1"]

    assert (node.commit_index, node.last_applied) == (index, index)


@pytest.mark.parametrize(("writers", "owners"), [((A, A), [A]), ((A, B), [])])
def test_a_rotated_file_needs_one_clear_owner(writers: tuple[str, str], owners: list[str], tmp_path: Path) -> None:
    folder = tmp_path / ".hidden"  # only hidden folders inside the named one are skipped
    folder.mkdir()
    for place, node in enumerate(writers, 1):
        write(folder / f"etcd.log.{place}", zap34(place, f"{node} became follower at term 2"))
    write(folder / "etcd.log", zap34(9, "slow fdatasync", level="warn", took="2s"))

    assert [it.node for it in of(read([folder]), e.SourceNoted)] == owners


def test_the_files_in_a_hidden_folder_are_not_read(tmp_path: Path) -> None:
    (tmp_path / ".git").mkdir()
    write(tmp_path / "a.log", zap34(0, f"{A} became follower at term 2"))
    write(tmp_path / ".git" / "b.log", zap34(0, f"{B} became follower at term 2"))

    assert [it.node for it in of(read([tmp_path]), e.BecameFollower)] == [A]


def test_a_pre_vote_does_not_hide_the_real_vote(tmp_path: Path) -> None:
    line = "b [logterm: 1, index: 3, vote: c] {} a [logterm: 1, index: 3] at term 2"
    lines = zap34(0, line.format("cast MsgPreVote for")), zap34(50, line.format("rejected MsgVote from"))

    assert state_of(read([write(tmp_path / "b.log", *lines)])).nodes["b"].voted_for == "c"


@pytest.mark.parametrize(("kind", "reason"), [("MsgVoteResp", "voted"), ("MsgPreVoteResp", "unknown")])
def test_an_earlier_vote_explains_only_the_refusal_of_a_real_vote(kind: str, reason: str, tmp_path: Path) -> None:
    lines = message(0, "n2 n1", "MsgVoteResp", 2), message(1, "n2 n3", kind, 2, reject=True)

    imported = read([write(tmp_path / "msgs.jsonl", *lines)])

    assert [it.reason for it in imported.events if isinstance(it, e.VoteRefused)] == [reason]


@pytest.mark.parametrize("nodes", [(A, B), (B, A)])
def test_without_clocks_all_nodes_store_an_entry_before_its_commit(nodes: tuple[str, str], tmp_path: Path) -> None:
    imported = read([path for node in nodes for path in voter_of_b(node).write(tmp_path / node)])

    kinds = [type(it) for it in imported.events if isinstance(it, e.EntryAppended | e.CommitAdvanced)]
    assert kinds == [e.EntryAppended, e.EntryAppended, e.CommitAdvanced, e.CommitAdvanced]


def test_an_overwritten_entry_adds_no_voter(tmp_path: Path) -> None:
    wal = Writer()
    wal.entry(1, 1, number(3, 0xA), kind=1)
    wal.entry(2, 1, number(3, 0xB), kind=1)
    wal.state(2, 0, 1)
    wal.put(2, 2, b"key")
    wal.state(2, 0, 2)

    assert state_of(read(wal.write(tmp_path))).nodes["a"].config == Config(("a",))


def test_a_snapshot_has_all_parts_of_a_joint_configuration(tmp_path: Path) -> None:
    wal = Writer()
    wal.state(2, 0, 0)
    wal.snapshot(
        9, 2, number(1, 0xA) + number(2, 0xB) + number(3, 0xC) + number(3, 0xD) + number(4, 0xD) + number(5, 1)
    )

    assert state_of(read(wal.write(tmp_path))).nodes["a"].config == Config(("a",), ("c", "d"), ("b",), ("d",), True)


@pytest.mark.parametrize("count", [1, 2])
def test_one_incomplete_line_is_normal_but_two_are_damage(count: int, tmp_path: Path) -> None:
    line = zap34(0, "a became follower at term 2")

    imported = read([write(tmp_path / "a.log", line, f"{line[:-6]}\n" * count)])

    assert bool(imported.cut_short) == (count == 2)


def test_a_line_without_a_time_gets_that_of_its_innermost_envelope(tmp_path: Path) -> None:
    line = f"2026-11-23T19:50:09Z host etcd[1]: 2026-11-23T19:50:02Z stderr F {A} became leader at term 2\n"

    (elected,) = of(read([write(tmp_path / "a.log", line)]), e.BecameLeader)

    assert elected.at_us % 60_000_000 == 2_000_000
