"""A log of any make, read by its owner's patterns: a YAML file of regular expressions."""

from __future__ import annotations

import time
from typing import TYPE_CHECKING

import pytest

from raftlab.core.errors import TraceError
from raftlab.core.events import BecameLeader, CommitAdvanced, EntryAppended, MessageReceived, MessageSent, VoteRefused
from raftlab.core.messages import PreVote, PreVoteReply, RequestVote, RequestVoteReply
from raftlab.core.model import LEADER
from raftlab.importers import read
from raftlab.importers.regexes import patience
from tests.importers.corpus import FOLDER, text_of
from tests.importers.looking import broken, state_of

if TYPE_CHECKING:
    from pathlib import Path

PATTERNS = text_of("patterns.yaml")

TIME = "2026-11-23T10:00:00.000Z"


LOGS = [FOLDER / "patterns-1.log", FOLDER / "patterns-2.log"]


def patterns(folder: Path, text: str = PATTERNS) -> str:
    path = folder / "shop.yaml"
    path.write_text(text)
    return str(path)


def test_lines_become_events_and_states(tmp_path: Path) -> None:
    imported = read(LOGS, patterns(tmp_path))

    cluster = state_of(imported)
    one, two = cluster.nodes["n1"], cluster.nodes["n2"]
    assert (one.role, one.current_term, one.voted_for, one.commit_index) == (LEADER, 2, "n1", 4)
    assert [(entry.index, entry.term, entry.text) for entry in one.log] == [(4, 2, "x=1")]
    assert (two.current_term, two.voted_for) == (2, "n1")
    assert set(imported.knows) == {"roles", "terms", "votes", "leaders", "entries", "commits", "messages"}
    kinds = [type(event) for event in imported.events]
    assert {BecameLeader, CommitAdvanced, EntryAppended, VoteRefused} <= set(kinds)


def test_a_message_arrives_after_it_was_sent_though_the_clocks_disagree(tmp_path: Path) -> None:
    events = read(LOGS, patterns(tmp_path)).events

    received = [event for event in events if isinstance(event, MessageReceived)]
    assert len(received) == 1
    assert received[0].cause is not None
    sent = events[received[0].cause]
    assert isinstance(sent, MessageSent)
    assert received[0].message == sent.message == RequestVote(2, 3, 1)
    assert sent.at_us <= received[0].at_us
    answers = [event.message for event in events if isinstance(event, MessageSent) and event.node == "n2"]
    assert answers == [RequestVoteReply(2, True)]


def test_a_leader_of_an_unknown_term_comes_after_the_others(tmp_path: Path) -> None:
    path = tmp_path / "a.log"
    path.write_text(f"{TIME} [n1] elected\n{TIME} [n2] elected in term 3\n{TIME} [n3] elected\n")
    rules = "events: [{match: '^elected( in term (?<term>\\d+))?', event: BecameLeader}]"
    head = PATTERNS.partition("names:")[0]

    cluster = state_of(read([path], patterns(tmp_path, head + rules)))

    assert [node.name for node in cluster.leaders()] == ["n2", "n1", "n3"]


def test_every_line_is_accounted_for(tmp_path: Path) -> None:
    first, second = read(LOGS, patterns(tmp_path)).files

    assert (first.kind, first.lines, first.used) == ("shop-raft", 9, 6)
    assert first.skipped == {
        "a request of a client": 1,
        "matches no pattern": 1,
        "not about raft": 1,
    }
    assert second.lines == second.used + sum(second.skipped.values())
    assert any("granted can't be 'maybe'" in reason for reason in second.skipped)


def test_the_checker_looks_at_it_too(tmp_path: Path) -> None:
    (second := tmp_path / "b.log").write_text(
        text_of("patterns-2.log") + "2026-11-23T10:00:01.000Z [10.0.0.2] elected in term 2\n"
    )

    assert "Election Safety" in broken(read([LOGS[0], second], patterns(tmp_path)))


def test_vector_clocks_order_lines_that_have_no_time(tmp_path: Path) -> None:
    text = r"""
time: none
line: '^(?<node>\w+) (?<clock>\{.*?\}) (?<text>.*)$'
events:
  - match: 'leads (?<term>\d+)'
    event: BecameLeader
  - match: 'follows (?<leader>\w+) (?<term>\d+)'
    event: LeaderLearned
"""
    path = tmp_path / "log"
    path.write_text('n2 {"n2":1,"n1":1} follows n1 3\nn1 {"n1":1} leads 3\n')

    imported = read([path], patterns(tmp_path, text))

    told = [(type(event).__name__, event.node) for event in imported.events if "Became" in type(event).__name__]
    assert imported.unit == "step"
    assert told == [("BecameLeader", "n1")]
    assert [event.node for event in imported.events if event.node].index("n1") == 0


@pytest.mark.parametrize(
    ("text", "message"),
    [
        ("events: []\n", r"shop.yaml:1:9: this list is empty"),
        ("knows: [rols]\nevents: {match: a, skip: b}", "Did you mean 'roles'"),
        ("events: {match: '[[:digit:]]', skip: b}", r"1:17: .*doesn't know \[:digit:\]"),
        ("events: {match: '[^[:space:]]', skip: b}", r"doesn't know \[:space:\]"),
        ("line: x\n", r"needs the key 'events'"),
        ("events:\n  - match: '('\n    event: BecameLeader\n", r"shop.yaml:2:12: '\(' isn't a regular expression"),
        ("events:\n  - match: 'a'\n    event: BecameLeder\n", r"shop.yaml:3:12: .*Did you mean 'BecameLeader'"),
        (
            "events:\n  - match: '(?<trem>a)'\n    event: BecameLeader\n",
            r"BecameLeader has no field 'trem'. Did you mean",
        ),
        ("events:\n  - match: 'a'\n    event: MessageSent\n", r"needs the key 'message'"),
        (
            "events:\n  - match: 'a'\n    event: CommitAdvanced\n",
            r"needs index\. Add a group \(\?<index>",
        ),
        ("events:\n  - match: 'a'\n", r"needs the key 'event'\. To ignore the log lines"),
        ("time: sometimes\nevents:\n  - match: 'a'\n    skip: b\n", r"shop.yaml:1:7: 'time' can't be 'sometimes'"),
        ("line: 'a'\nevents:\n  - match: 'a'\n    skip: b\n", r"needs a group \(\?<text>"),
        (
            "events:\n  - match: 'a'\n    event: TermAdvanced\n    with: {term: '{x}'}\n",
            r"has no group 'x'",
        ),
        (
            "events:\n  - match: 'a'\n    event: TermAdvanced\n    message: PreVote\n",
            r"TermAdvanced has no message",
        ),
    ],
)
def test_mistakes_are_told_with_their_place(text: str, message: str, tmp_path: Path) -> None:
    with pytest.raises(TraceError, match=message):
        read(LOGS, patterns(tmp_path, text))


def test_a_missing_file_of_patterns(tmp_path: Path) -> None:
    with pytest.raises(TraceError, match=r"there is no such file\. Give the name of a log format"):
        read(LOGS, str(tmp_path / "none.yaml"))


def test_a_log_that_the_patterns_find_nothing_in(tmp_path: Path) -> None:
    path = tmp_path / "other.log"
    path.write_text("hello\n")

    with pytest.raises(TraceError, match="these patterns find no event"):
        read([path], patterns(tmp_path))


LONG = "a" * 24
"""Without a limit, a search in it takes some seconds. With 24 more letters, it would take years."""


def test_a_regular_expression_that_would_take_years_is_refused(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("raftlab.importers.regexes._PATIENCE_S", 0.01)
    patterns, log = tmp_path / "slow.yaml", tmp_path / "n1.log"
    patterns.write_text("time: none\nevents:\n  - {match: '(?<node>(a+)+)b', event: BecameLeader}\n")
    log.write_text(f"{LONG}\n")

    with pytest.raises(TraceError, match=r"n1.log:1: a regular expression takes too long here"):
        read([log], kind=str(patterns))


def test_waiting_for_a_slow_disk_is_not_a_slow_regular_expression(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("raftlab.importers.regexes._PATIENCE_S", 0.05)

    with patience(lambda: 1, "n1.log"):
        time.sleep(0.3)


def test_a_vector_log_cannot_bring_a_regular_expression_that_takes_years(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("raftlab.importers.regexes._PATIENCE_S", 0.01)
    log = tmp_path / "n1.log"
    log.write_text(r"(?<host>(a+)+) (?<clock>{.*})\n(?<event>.*)" + f"\n\n{LONG}\n")

    with pytest.raises(TraceError, match="a regular expression takes too long here"):
        read([log])


def test_a_repeated_text_takes_its_values_from_its_own_line(tmp_path: Path) -> None:
    log, patterns = tmp_path / "a.log", tmp_path / "a.yaml"
    patterns.write_text(r"{line: '(?<node>\w) (?<term>\d)?:(?<text>.*)', events: {match: won, event: BecameLeader}}")
    log.write_text("a 1:won\na 2:won\nb 3:won\n")

    events = read([log], str(patterns)).events

    assert [(it.node, it.term) for it in events if isinstance(it, BecameLeader)] == [("a", 1), ("a", 2), ("b", 3)]


@pytest.mark.parametrize(("word", "kinds"), [("pre-", [PreVote, PreVoteReply]), ("", [RequestVote, RequestVoteReply])])
def test_the_group_pre_makes_a_message_a_pre_vote(word: str, kinds: list[type], tmp_path: Path) -> None:
    text = PATTERNS.replace("^ask", "^(?<pre>pre-)?ask").replace("^answer", "^(?<pre>pre-)?answer")
    (log := tmp_path / "a.log").write_text(
        f"{TIME} [n1] {word}ask n2 for a vote #7 term=2 last=3/1\n{TIME} [n1] {word}answer n2 #8 term=2 granted=false\n"
    )

    events = read([log], patterns(tmp_path, text)).events

    assert [type(it.message) for it in events if isinstance(it, MessageSent)] == kinds


def test_a_very_long_line_of_json_is_still_read_as_json(tmp_path: Path) -> None:
    fields = f'"@level":"info","@message":"entering leader state","@module":"raft","@timestamp":"{TIME}"'
    path = tmp_path / "a.log"
    path.write_text(f'{{{fields},"leader":"Node at 10.0.0.1:8300 [Leader]","more":"{"x" * 9000}"}}\n')

    assert BecameLeader in map(type, read([path], "hashicorp-raft").events)
