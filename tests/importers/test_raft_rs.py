"""Logs of TiKV and other users of raft-rs, in the forms that their loggers give them."""

from __future__ import annotations

from typing import TYPE_CHECKING

import pytest

from raftlab.cli.output import iso
from raftlab.core.events import MessageReceived, VoteGranted
from raftlab.importers import detect
from tests.importers.corpus import text_of
from tests.importers.looking import broken, import_of, of

if TYPE_CHECKING:
    from pathlib import Path


def tikv(second: float, text: str, fields: str, node: int, region: int = 32832) -> str:
    message = f'"{text}"' if " " in text else text
    stamp = f"2022/03/01 19:09:{second:06.3f} +08:00"
    return f"[{stamp}] [INFO] [raft.rs:1112] [{message}] {fields} [raft_id={node}] [region_id={region}]\n"


ONE = text_of("raft_rs-1.log")
TWO = text_of("raft_rs-2.log")


def test_real_imports_are_clean_and_a_second_leader_is_caught(tmp_path: Path) -> None:
    second = tikv(54.8, "became candidate at term 8", "[term=8]", 32834) + tikv(
        54.9, "became leader at term 8", "[term=8]", 32834
    )

    assert "Election Safety" not in broken(import_of(tmp_path, ONE, TWO))
    assert "Election Safety" in broken(import_of(tmp_path, ONE, TWO + second))


@pytest.mark.parametrize(
    "text",
    [
        "2019/03/07 14:02:39.776 INFO <unknown>:1177: [region 1994] 1996 is starting a new election at term 24\n"
        "2019/03/07 14:02:39.778 INFO <unknown>:742: [region 1994] 1996 became candidate at term 25\n"
        "2019/03/07 14:02:39.778 INFO <unknown>:831: [region 1994] 1996 [logterm: 24, index: 1246] sent "
        "MsgRequestVote request to 1995 at term 25\n"
        "2019/03/07 14:02:39.779 INFO <unknown>:857: [region 1994] 1996 received MsgRequestVoteResponse from 1995 at "
        "term 25\n",
        "[2022-10-06T14:01:09.600Z INFO  raft::raft] starting a new election, raft_id: 1996, term: 24\n"
        "[2022-10-06T14:01:09.601Z INFO  raft::raft] became candidate at term 25, raft_id: 1996, term: 25\n"
        "[2022-10-06T14:01:09.602Z INFO  raft::raft] broadcasting vote request, raft_id: 1996, to: [1995], log_index: "
        "1246, log_term: 24, term: 25, type: MsgRequestVote\n"
        "[2022-10-06T14:01:09.609Z INFO  raft::raft] received votes response, raft_id: 1996, term: 25, type: "
        "MsgRequestVoteResponse, approvals: 2, rejections: 0, from: 1995, vote: true\n",
        "Aug 14 14:13:00.332 INFO starting a new election, term: 24, raft_id: 1996, tag: peer_2\n"
        "Aug 14 14:13:00.333 INFO became candidate at term 25, term: 25, raft_id: 1996, tag: peer_2\n"
        "Aug 14 14:13:00.334 INFO broadcasting vote request, type: MsgRequestVote, term: 25, log_term: 24, "
        "log_index: 1246, to: [1995], raft_id: 1996, tag: peer_2\n"
        "Aug 14 14:13:00.339 INFO received votes response, vote: true, from: 1995, rejections: 0, approvals: 2, "
        "type: MsgRequestVoteResponse, term: 25, raft_id: 1996, tag: peer_2\n",
    ],
    ids=["before-3.0", "env_logger", "slog"],
)
def test_other_loggers(text: str, tmp_path: Path) -> None:
    imported = import_of(tmp_path, text)

    assert detect(tmp_path / "0.log") == "raft-rs"
    kinds = [type(event).__name__ for event in imported.events if event.node == "1996"]
    assert kinds == [
        "NodeObserved", "TimerFired", "TermAdvanced", "BecameCandidate", "VoteGranted", *kinds[5:-2], "MessageReceived",
        "VoteCounted",
    ]  # fmt: skip
    assert "MessageSent" in kinds
    assert [event.term for event in imported.events if isinstance(event, VoteGranted)] == [25]
    assert imported.files[0].lines == 4 == imported.files[0].used


@pytest.mark.parametrize(("minute", "skew_s"), [("19:09", 0), ("19:02", 420), ("21:09", 7200)])
def test_a_wrong_clock_is_corrected(minute: str, skew_s: int, tmp_path: Path) -> None:
    imported = import_of(tmp_path, ONE, TWO.replace("19:09", minute))

    times = [event.at_us for event in of(imported, MessageReceived) if event.cause is not None]
    assert [round(abs(offset) / 1e6) for offset in imported.clocks.values()] == ([skew_s] if skew_s else [])
    assert 0 < times[1] - times[0] < 9_000


def test_a_request_is_not_paired_with_one_of_another_term(tmp_path: Path) -> None:
    imported = import_of(tmp_path, ONE, TWO.replace("term 8", "term 9").replace("term=8", "term=9"))

    assert {event.cause for event in of(imported, MessageReceived)} == {None}


@pytest.mark.parametrize(
    ("text", "event"),
    [
        ("[term: 8] received a MsgAppend message with higher term from 2 [term: 9]", "AppendEntries(term=9"),
        ("[term: 8] received a MsgAppendResponse message with higher term from 2 [term: 9]", "EntriesReply(term=9"),
        ("[term: 8] ignored a MsgHeartbeat message with lower term from 2 [term: 7]", "Heartbeat(term=7"),
        ("[term: 8] ignored a MsgAppendResponse message with lower term from 2 [term: 7]", "OtherMessage(term=7"),
        ("[term: 8] ignored a MsgRequestVote message with lower term from 2 [term: 7]", "RequestVote(term=7"),
        ("[logterm: 0, index: 5] rejected msgApp [logterm: 7, index: 5] from 2", "AppendRefused("),
        ("received msgApp rejection(lastindex: 3) from 2 for index 5", "rejected_index=5"),
        ("decreased progress of 2 to [StateProbe match=1 next=4]", "next_index=4, sent_index=3, state='probe'"),
        ("restored progress of 2 [Progress { matched: 3, next_idx: 4, state: Replicate }]", "state='replicate'"),
        ("found conflict at index 5 [existing term: 6, conflicting term: 7]", "from_index=5"),
        ("sent MsgTimeoutNow to 2 after received MsgAppResp", "TimeoutNow(term=8"),
    ],
)
def test_replication_and_other_messages(text: str, event: str, tmp_path: Path) -> None:
    start = "2019/03/07 14:02:39.776 INFO raft.rs:1: [region 4] 1"

    assert event in str(import_of(tmp_path, f"{start} became follower at term 8\n{start} {text}\n").events)


@pytest.mark.parametrize(
    ("sent", "received", "fields"),
    [
        ("sends MsgTimeoutNow to 2 immediately", "[term 8] received MsgTimeoutNow from 1 and starts an election", ""),
        ("rejected msgApp [logterm: 7, index: 5] from 2", "received msgAppend rejection", "[index=5] [from=1]"),
        ("sent snapshot[index: 9, term: 7] to 2", "restored snapshot", "[snapshot_term=7] [snapshot_index=9]"),
    ],
)
def test_other_messages_are_paired(sent: str, received: str, fields: str, tmp_path: Path) -> None:
    imported = import_of(tmp_path, tikv(1, sent, "", 1), tikv(2, received, fields, 2))

    (arrival,) = of(imported, MessageReceived, "2")
    assert (arrival.sender, imported.events[arrival.cause].node) == ("1", "1")


@pytest.mark.parametrize(
    "texts",
    [
        ("received MsgTimeoutNow from 1", "starting a new election", "became pre-candidate at term 9"),
        ("received a message with higher term from 1", "became follower at term 9"),
    ],
)
def test_a_message_is_the_cause_of_the_new_role(texts: tuple[str, ...], tmp_path: Path) -> None:
    fields = '["msg type"=MsgHeartbeat] [message_term=9] [term=8]'

    events = import_of(tmp_path, "".join(tikv(1, text, fields, 2) for text in texts)).events

    cause = events[events[-1].cause]
    assert isinstance(cause if cause.cause is None else events[cause.cause], MessageReceived)


def test_whole_seconds_are_no_sign_of_a_wrong_clock(tmp_path: Path) -> None:
    assert import_of(tmp_path, ONE, TWO.replace("54.622", "54.000").replace("54.623", "54.000")).clocks == {}


def test_repeated_messages_are_paired_in_order_if_clocks_differ_a_little(tmp_path: Path) -> None:
    sent = "".join(tikv(second, "sends MsgTimeoutNow to 2", "", 1) for second in (1.005, 2.005))
    received = "".join(tikv(second, "received MsgTimeoutNow from 1", "", 2) for second in (1.001, 2.001))

    imported = import_of(tmp_path, sent, received)

    assert [imported.origins[event.cause].line for event in of(imported, MessageReceived)] == [1, 2]


def test_a_corrected_time_is_still_a_date(tmp_path: Path) -> None:
    late = tikv(55, "became follower at term 9", "", 32835).replace("2022/", "2030/")

    imported = import_of(tmp_path, ONE + late, TWO.replace("2022/", "9999/"))

    assert iso(imported.events[-1].at_us).startswith("9999")
