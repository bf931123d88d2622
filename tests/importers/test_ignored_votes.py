"""Requests that a voter ignored because of a leader's lease: its line prints its own term, not that of the request."""

from __future__ import annotations

from typing import TYPE_CHECKING

from raftlab.core.events import MessageDropped, MessageReceived, MessageSent, VoteRefused
from raftlab.core.log import UNKNOWN
from raftlab.core.messages import RequestVote
from raftlab.importers import read
from tests.importers.lines import A, B, write, zap34
from tests.test_house import ROOT

if TYPE_CHECKING:
    from pathlib import Path

DEAF = ROOT / "tests" / "data" / "etcd" / "asym_deaf-zap351"
IGNORED = (
    f"{A} [logterm: 2, index: 33, vote: 0] ignored MsgVote from {B} [logterm: 2, index: 28] at term 2: "
    "lease is not expired (remaining ticks: 7)"
)


def test_a_deaf_nodes_requests_arrive_and_are_refused_in_their_own_terms() -> None:
    events = read(sorted(DEAF.glob("n?.log.gz"))).events

    ignored = [event for event in events if isinstance(event, VoteRefused) and event.reason == "lease"]
    assert {event.candidate for event in ignored} == {"n2"}
    assert sorted({event.term for event in ignored}) == list(range(3, 10))
    for event in ignored:
        assert event.cause is not None
        arrival = events[event.cause]
        assert isinstance(arrival, MessageReceived)
        assert isinstance(arrival.message, RequestVote)
        assert arrival.message.term == event.term
        assert arrival.cause is not None
        sending = events[arrival.cause]
        assert isinstance(sending, MessageSent)
        assert sending.message == arrival.message
    lost = [events[event.cause] for event in events if isinstance(event, MessageDropped) and event.cause is not None]
    assert not any(isinstance(it, MessageSent) and isinstance(it.message, RequestVote) for it in lost)


def test_without_the_candidates_log_its_term_isnt_known(tmp_path: Path) -> None:
    path = write(tmp_path / "n1.log", zap34(0, f"{A} became follower at term 2"), zap34(1, IGNORED))

    events = read([path]).events

    (refused,) = [event for event in events if isinstance(event, VoteRefused)]
    (arrival,) = [event for event in events if isinstance(event, MessageReceived)]
    assert refused.term is UNKNOWN
    assert arrival.message is None


def test_a_paused_voter_reads_the_requests_in_their_order(tmp_path: Path) -> None:
    asks = (
        zap34(100 * term, text)
        for term in (3, 4, 5)
        for text in (
            f"{B} became candidate at term {term}",
            f"{B} [logterm: 2, index: 28] sent MsgVote request to {A} at term {term}",
        )
    )
    voter = write(tmp_path / "n1.log", zap34(0, f"{A} became follower at term 2"), *[zap34(900, IGNORED)] * 3)

    events = read([voter, write(tmp_path / "n2.log", *asks)]).events

    assert [event.term for event in events if isinstance(event, VoteRefused)] == [3, 4, 5]


def test_a_request_that_arrives_later_was_not_the_ignored_one() -> None:
    events = read(sorted((ROOT / "tests" / "data" / "outages" / "delayed-34").iterdir())).events

    ignored = [it for it in events if isinstance(it, VoteRefused) and it.reason == "lease" and it.node == "n2"]
    assert [it.term for it in ignored] == [3, 3]


def test_a_follower_that_answers_no_has_not_ignored_the_request(tmp_path: Path) -> None:
    refusal = f"{A} [logterm: 1, index: 3, vote: 0] rejected MsgVote from {B} [logterm: 1, index: 3] at term 2"
    lines = f"raft.node: {A} elected leader {B} at term 2", refusal
    (tmp_path / "a.log").write_text("".join(f"2026-03-09 02:00:00.000000 I | raft: {it}\n" for it in lines), "utf-8")

    assert [it.reason for it in read([tmp_path / "a.log"]).events if isinstance(it, VoteRefused)] == ["unknown"]
