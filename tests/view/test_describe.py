"""Every event and every message has its words, whatever the source could tell."""

from __future__ import annotations

from typing import get_args

import pytest

from raftlab.core import events as e
from raftlab.core import messages as m
from raftlab.core.commands import AnyCommand
from raftlab.core.events import ALARM, MAJOR, NOISE, NORMAL
from raftlab.core.log import Entry
from raftlab.core.model import Cluster
from raftlab.view.command_words import describe_command
from raftlab.view.describe import describe, rule_of, section
from raftlab.view.message_words import message_label, message_parts
from tests.runs import state_after
from tests.view.samples import COMMANDS, MESSAGES, bare, every_event


def cluster_of(*events: e.Event, size: int = 5) -> Cluster:
    """The fold of a cluster of n1 .. n5 and what happens to it."""
    return state_after([e.ClusterCreated(0, None, None, None, tuple(f"n{i + 1}" for i in range(size))), *events])


@pytest.mark.parametrize("event", every_event(), ids=lambda event: type(event).__name__)
def test_every_event_is_one_sentence(event: e.Event) -> None:
    sentence = describe(event)
    assert sentence.endswith((".", "?"))
    assert type(event).__name__ not in sentence
    assert "UNSET" not in sentence
    assert "UNKNOWN" not in sentence
    assert "None" not in sentence


def test_samples_hold_every_kind() -> None:
    assert {type(event) for event in every_event()} == set(e.KINDS)
    assert {type(message) for message in MESSAGES} == set(get_args(m.AnyMessage))
    assert {type(command) for command in COMMANDS} == set(get_args(AnyCommand))


@pytest.mark.parametrize("message", MESSAGES, ids=lambda message: type(message).__name__)
def test_every_message_has_a_short_label(message: m.Message) -> None:
    label = message_label(message)
    assert 0 < len(label) <= 14
    assert type(message).__name__ != label
    what, said = message_parts(message)
    assert what
    assert "UNSET" not in label + what + said


def test_labels() -> None:
    one = Entry(7, 4, "normal", "x=9")
    assert message_label(m.RequestVote(5)) == "vote? 5"
    assert message_label(m.AppendEntries(4, 6, 4, (one,))) == "AE 7:x=9"
    assert message_label(m.AppendEntries(4, 6, 4, (), 6)) == "AE \u2665"
    assert message_label(m.AppendEntries(4, 6, 4)) == "AE ?"
    assert message_label(m.AppendEntriesReply(4, True, 7)) == "ok 7"
    assert message_label(m.AppendEntriesReply(4, False, 0, 5)) == "no 5"


@pytest.mark.parametrize("command", COMMANDS, ids=lambda command: type(command).__name__)
def test_every_command_has_words(command: AnyCommand) -> None:
    words = describe_command(command)
    assert type(command).__name__ not in words
    assert "UNSET" not in words


def test_sentences() -> None:
    granted = e.VoteGranted(0, "n2", None, "grant_vote", "n1", 3)
    entries = (Entry(4, 3), Entry(5, 3))
    sent = e.MessageSent(0, "n1", None, None, "n2", m.AppendEntries(3, 3, 2, entries), 10)
    assert describe(granted) == "n2 votes for n1 in term 3."
    assert describe(sent) == 'n1 sends AppendEntries to n2: "store entries 4 to 5 after entry 3 of term 2".'
    assert section(granted) == "§5.2"
    assert section(bare(e.LogTruncated)) == "§5.3"
    assert section(bare(e.TransferStarted)) == "dissertation §3.10"
    assert section(bare(e.LinkChanged)) == ""


@pytest.mark.parametrize("event", every_event(), ids=lambda event: type(event).__name__)
def test_a_rule_is_told_in_whole_sentences(event: e.Event) -> None:
    rule = rule_of(event)
    assert rule is None or (rule.sentence[0].isupper() and rule.sentence.endswith("."))


def test_a_refusal_names_the_rule_of_its_reason() -> None:
    for reason, place in (("term", "§5.1"), ("log", "§5.4.1"), ("voted", "§5.2")):
        refused = e.VoteRefused(0, "n2", None, None, "n1", reason, 3)
        assert section(refused) == place
        assert rule_of(refused)


def test_importance() -> None:
    heartbeat = e.MessageSent(0, "n1", None, None, "n2", m.AppendEntries(3, 3, 2), 10)
    assert heartbeat.importance() == bare(e.TimerSet).importance() == NOISE
    assert bare(e.EntryAppended).importance() == NORMAL
    assert bare(e.BecameLeader).importance() == MAJOR
    assert bare(e.InvariantBroken).importance() == ALARM
    assert all(NOISE <= event.importance() <= ALARM for event in every_event())


def test_a_leader_answers_its_waiting_clients_while_it_still_leads() -> None:
    answer = e.ClientAnswered(40, "n1", None, "check_quorum", "you", 3, "unknown")

    assert describe(answer) == "n1 is stepping down, so it can't say whether your request 3 will take effect."
