"""Which events explain another one, and which only look like it."""

from __future__ import annotations

import re
from typing import Any

import pytest

from raftlab.core import events as e
from raftlab.core import messages as m
from raftlab.core.log import Entry
from raftlab.core.model import LEADER
from raftlab.trace import TraceHeader
from raftlab.trace.codec import VERSION
from raftlab.trace.reasons import reasons
from raftlab.trace.why import MOST
from tests.runs import timeline_of, why

CREATED = e.ClusterCreated(0, None, None, None, ("n1", "n2", "n3"))


def explained_by(*events: e.Event) -> list[int]:
    """The positions of the events that explain the last one."""
    timeline = timeline_of((CREATED, *events))
    return [reason.position for reason in reasons(timeline, len(events))]


def test_a_vote_is_refused_because_of_a_vote_and_not_because_of_a_pre_vote() -> None:
    vote = e.VoteGranted(1, "n1", None, None, "n2", 1)
    pre_vote = e.VoteGranted(2, "n1", None, None, "n3", 1, pre=True)

    assert explained_by(vote, pre_vote, e.VoteRefused(3, "n1", None, None, "n3", "voted", 1)) == [1]


def test_a_link_that_works_again_explains_no_silence() -> None:
    learned = e.LeaderLearned(1, "n2", None, None, "n1", 1)
    cut, mended = (e.LinkChanged(at, None, None, None, "n1", "n2", at == 2) for at in (2, 3))
    timeout = e.TimerFired(9, "n2", None, None, "election")

    assert explained_by(learned, cut, timeout) == [1, 2]
    assert explained_by(learned, cut, mended, e.NodeCrashed(4, "n1", None, None), timeout) == [1, 4]


def test_a_crash_explains_the_silence_of_a_leader_that_has_restarted() -> None:
    learned = e.LeaderLearned(1, "n2", None, None, "n1", 1)
    crashed, restarted = e.NodeCrashed(2, "n1", None, None), e.NodeRestarted(3, "n1", None, None)

    assert explained_by(learned, crashed, restarted, e.TimerFired(9, "n2", None, None, "election")) == [1, 2]


def test_a_leader_steps_down_only_once() -> None:
    learned = e.LeaderLearned(1, "n2", None, None, "n1", 1)
    follows = (e.BecameFollower(at, "n1", None, None, at, None, "higher term") for at in (2, 3))

    assert explained_by(learned, *follows, e.TimerFired(9, "n2", None, None, "election")) == [1, 2]


def test_a_long_explanation_has_the_nearest_events() -> None:
    """The vote of n2 has 80 causes, one after the other. The vote of n3 has one, and that one must be there."""
    causes = [e.TermAdvanced(0, "n2", at or None, None, 1) for at in range(80)]
    near = e.TermAdvanced(1, "n3", None, None, 1)
    votes = [e.VoteCounted(2, "n1", cause, None, voter, True, 1) for cause, voter in ((80, "n2"), (81, "n3"))]
    timeline = timeline_of((CREATED, *causes, near, *votes, e.BecameLeader(3, "n1", None, None, 1)))

    found = why(timeline, 84)

    assert (len(found), found[-4:]) == (MOST, [81, 82, 83, 84])


def happens(kind: type[e.Event], node: str | None, *fields: Any, cause: int | None = None, at_us: int = 1) -> e.Event:
    return kind(at_us, node, cause, None, *fields)


LEADS = happens(e.BecameLeader, "n1", 2)
HEARTBEAT = m.AppendEntries(2)
FOLLOWS_N1 = happens(e.LeaderLearned, "n2", "n1", 2)
HEARS_N1 = happens(e.MessageReceived, "n2", "n1", HEARTBEAT)
TIMEOUT = happens(e.TimerFired, "n2", "election", at_us=9)
QUORUM = happens(e.TimerFired, "n1", "quorum", at_us=9)
STORED = happens(e.EntriesAppended, "n1", (Entry(1, 2), Entry(2, 2)))

REASONS: dict[str, tuple[list[e.Event], list[tuple[int, str]]]] = {
    "a heartbeat, by the election": (
        [LEADS, happens(e.NodeCrashed, "n2"), happens(e.TimerFired, "n1", "heartbeat")],
        [(1, "only a leader has this timer")],
    ),
    "a check of the quorum, by what keeps each peer away": (
        [LEADS, happens(e.NodeCrashed, "n2"), happens(e.LinkChanged, None, "n3", "n1", True), QUORUM],
        [
            (1, "only a leader has this timer"), (2, "as a result, n2 sent no messages"),
            (3, "this change stopped the messages from n3 to n1"),
        ],
    ),
    "a check of the quorum, by the link to the peer": (
        [LEADS, happens(e.LinkChanged, None, "n1", "n3", True), QUORUM],
        [(1, "only a leader has this timer"), (2, "this change stopped the messages from n1 to n3")],
    ),
    "a check of the quorum, by peers that follow others": (
        [
            LEADS, happens(e.LeaderLearned, "n2", "n1"), happens(e.LeaderLearned, "n2", "n3"),
            happens(e.BecameLeader, "n3", 3), QUORUM,
        ],
        [
            (1, "only a leader has this timer"), (3, "as a result, n2 no longer followed n1"),
            (4, "as a result, n3 no longer followed n1"),
        ],
    ),
    "a check of the quorum, by what the source says about a peer": (
        [LEADS, happens(e.SourceNoted, "n1", "n3 is slow"), happens(e.SourceNoted, "n1", "n33 is slow"), QUORUM],
        [(1, "only a leader has this timer"), (2, "this line mentions n3, and perhaps shows the cause")],
    ),
    "a leader that steps down because of its quorum": (
        [LEADS, happens(e.NodePaused, "n3"), happens(e.BecameFollower, "n1", 2, None, "no quorum", cause=1)],
        [(1, ""), (2, "as a result, n3 sent no messages")],
    ),
    "a leader that steps down for another reason": (
        [LEADS, happens(e.NodePaused, "n3"), happens(e.BecameFollower, "n1", 2, None, "removed", cause=1)], [(1, "")],
    ),
    "a follower, by the message that raised its term": (
        [
            happens(e.BecameCandidate, "n3", 7), happens(e.MessageReceived, "n1", "n3", m.RequestVote(7)),
            happens(e.TermAdvanced, "n1", 7, cause=2), happens(e.BecameFollower, "n1", 7, cause=2),
        ],
        [(2, ""), (1, "this election raised the term to 7")],
    ),
    "a follower, by a message of the term that it has": (
        [
            happens(e.BecameCandidate, "n3", 7), happens(e.TermAdvanced, "n1", 7),
            happens(e.MessageReceived, "n1", "n3", HEARTBEAT), happens(e.BecameFollower, "n1", 7, cause=3),
        ],
        [(3, "")],
    ),
    "a follower, by something else than a message": (
        [
            happens(e.BecameCandidate, "n3", 7), happens(e.TimerFired, "n1", "quorum"),
            happens(e.TermAdvanced, "n1", 7, cause=2), happens(e.BecameFollower, "n1", 7, cause=2),
        ],
        [(2, "")],
    ),
    "a heartbeat, by its sending alone": (
        [
            LEADS, happens(e.MessageSent, "n1", "n2", HEARTBEAT),
            happens(e.MessageReceived, "n2", "n1", HEARTBEAT, cause=2),
        ],
        [(2, "")],
    ),
    "an election timeout, by the last heartbeat": (
        [FOLLOWS_N1, HEARS_N1, happens(e.MessageReceived, "n3", "n1", HEARTBEAT), TIMEOUT],
        [(2, "after this, n2 heard from no leader for some time")],
    ),
    "an election timeout, by the heartbeat that has set its timer": (
        [
            happens(e.TimerFired, "n1", "heartbeat"), happens(e.MessageSent, "n1", "n2", HEARTBEAT, cause=1),
            happens(e.MessageReceived, "n2", "n1", HEARTBEAT, cause=2, at_us=5),
            happens(e.TimerSet, "n2", "election", 9, cause=3, at_us=5),
            happens(e.TimerFired, "n2", "election", cause=4, at_us=9),
        ],
        [(4, ""), (3, "after this, n2 heard from no leader for some time")],
    ),
    "an election timeout, by the leader that stepped down": (
        [FOLLOWS_N1, happens(e.BecameFollower, "n1", 3), TIMEOUT],
        [(1, "after this, n2 heard from no leader for some time"), (2, "as a result, n1 was no longer the leader")],
    ),
    "an election timeout, by a message that got lost on a link that was cut then": (
        [
            FOLLOWS_N1, happens(e.LinkChanged, None, "n1", "n2", True), happens(e.MessageDropped, "n2", "n1", "cut"),
            happens(e.LinkChanged, None, "n1", "n2", False), TIMEOUT,
        ],
        [
            (1, "after this, n2 heard from no leader for some time"),
            (2, "this change stopped the messages from n1 to n2"),
            (3, "as a result, n2 didn't get a message from n1"),
        ],
    ),
    "an election timeout, by what the source says about the leader": (
        [FOLLOWS_N1, *(happens(e.SourceNoted, "n2", f"lost n1, {number}") for number in range(4)), TIMEOUT],
        [
            (1, "after this, n2 heard from no leader for some time"),
            *((at, "this line mentions n1, and perhaps shows the cause") for at in (5, 4, 3)),
        ],
    ),
    "an election timeout, not by a guess if the cause is known": (
        [FOLLOWS_N1, happens(e.SourceNoted, "n2", "lost n1"), happens(e.NodeRemoved, "n1"), TIMEOUT],
        [(1, "after this, n2 heard from no leader for some time"), (3, "as a result, n1 sent no messages")],
    ),
    "an election timeout, not by the node's own shutdown or a new connection": (
        [
            FOLLOWS_N1, happens(e.SourceNoted, "n2", "lost n1"), happens(e.NodeRestarted, "n2"),
            happens(e.SourceNoted, "n2", "peer became active (peer-id: n1)"), TIMEOUT,
        ],
        [(3, "after this, n2 heard from no leader for some time")],
    ),
    "the election timeout of an old leader": (
        [happens(e.BecameLeader, "n2", 1), happens(e.BecameFollower, "n2", 2), TIMEOUT],
        [(2, "as a result, n2 was no longer the leader")],
    ),
    "the election timeout of an old leader that saw two higher terms": (
        [happens(e.BecameLeader, "n2", 1), *(happens(e.BecameFollower, "n2", term) for term in (2, 3)), TIMEOUT],
        [(2, "as a result, n2 was no longer the leader")],
    ),
    "an election timeout, by a message of a leader that had already stepped down": (
        [happens(e.BecameFollower, "n1", 3), FOLLOWS_N1, happens(e.BecameFollower, "n1", 4), TIMEOUT],
        [(2, "after this, n2 heard from no leader for some time")],
    ),
    "the election timeout of a leader that has restarted": (
        [happens(e.BecameLeader, "n2", 1), happens(e.NodeRestarted, "n2"), happens(e.BecameFollower, "n2", 1), TIMEOUT],
        [(3, "after its restart, n2 was not the leader")],
    ),
    "an election timeout, by a crash before the last heartbeat arrived": (
        [
            FOLLOWS_N1, happens(e.NodePaused, "n1"), happens(e.NodeResumed, "n1"), happens(e.NodeCrashed, "n1"),
            HEARS_N1, TIMEOUT,
        ],
        [(5, "after this, n2 heard from no leader for some time"), (4, "as a result, n1 sent no messages")],
    ),
    "an election timeout, by the last change of the link": (
        [
            FOLLOWS_N1, happens(e.LinkChanged, None, "n1", "n2", True), happens(e.MessageDropped, "n2", "n1", "cut"),
            happens(e.LinkChanged, None, "n1", "n2", True), TIMEOUT,
        ],
        [
            (1, "after this, n2 heard from no leader for some time"),
            (4, "this change stopped the messages from n1 to n2"),
            (3, "as a result, n2 didn't get a message from n1"),
        ],
    ),
    "an election timeout, by nothing that happened to other nodes": (
        [
            FOLLOWS_N1, happens(e.LinkChanged, None, "n3", "n2", True), happens(e.LinkChanged, None, "n1", "n3", True),
            happens(e.MessageDropped, "n2", "n3", "lose"), happens(e.MessageDropped, "n3", "n1", "lose"),
            happens(e.NodeCrashed, "n3"), TIMEOUT,
        ],
        [(1, "after this, n2 heard from no leader for some time")],
    ),
    "a check of the quorum, by a pause of the one peer that has not answered since": (
        [
            LEADS, happens(e.NodePaused, "n2"), happens(e.NodeResumed, "n2"),
            happens(e.MessageReceived, "n1", "n3", m.AppendEntriesReply(2)), QUORUM,
        ],
        [(1, "only a leader has this timer"), (2, "as a result, n2 sent no messages")],
    ),
    "a check of the quorum, by no pause that a peer has answered since": (
        [
            LEADS, happens(e.NodePaused, "n2"), happens(e.NodeResumed, "n2"),
            happens(e.MessageReceived, "n1", "n2", m.AppendEntriesReply(2)), QUORUM,
        ],
        [(1, "only a leader has this timer")],
    ),
    "a check of the quorum by a leader whose election the source has not shown": (
        [e.NodeObserved(1, "n1", None, None, role=LEADER), happens(e.NodeCrashed, "n2"), QUORUM],
        [(2, "as a result, n2 sent no messages")],
    ),
    "a check of the quorum, by one reason for each peer": (
        [
            LEADS, happens(e.LinkChanged, None, "n3", "n1", True), happens(e.MessageDropped, "n1", "n3", "cut"),
            FOLLOWS_N1, QUORUM,
        ],
        [(1, "only a leader has this timer"), (2, "this change stopped the messages from n3 to n1")],
    ),
    "the election timeout of a node that still leads": ([happens(e.BecameLeader, "n2", 1), TIMEOUT], []),
    "the election timeout of a node that never had a leader": (
        [happens(e.NodeCrashed, "n3"), happens(e.BecamePreCandidate, "n2", 1), TIMEOUT],
        [(2, "n2 did not get a majority")],
    ),
    "the election timeout of a candidate": (
        [happens(e.BecameCandidate, "n2", 1), TIMEOUT], [(1, "n2 did not get a majority")],
    ),
    "an imported candidate, as its timeout": (
        [FOLLOWS_N1, happens(e.NodeRemoved, "n1"), happens(e.BecameCandidate, "n2", 3)],
        [(1, "after this, n2 heard from no leader for some time"), (2, "as a result, n1 sent no messages")],
    ),
    "a candidate, by its timeout alone": (
        [FOLLOWS_N1, TIMEOUT, happens(e.BecameCandidate, "n2", 3, cause=2)], [(2, "")],
    ),
    "a term from a message, by the sender's election": (
        [
            happens(e.BecameCandidate, "n3", 4), happens(e.BecameCandidate, "n1", 4),
            happens(e.MessageReceived, "n2", "n1", m.RequestVote(4)), happens(e.TermAdvanced, "n2", 4, cause=3),
        ],
        [(3, ""), (2, "this election raised the term to 4")],
    ),
    "a term from a message, by somebody else's election": (
        [
            happens(e.BecameCandidate, "n2", 4), happens(e.BecameCandidate, "n3", 4),
            happens(e.BecameCandidate, "n3", 5), happens(e.MessageReceived, "n2", "n1", HEARTBEAT),
            happens(e.TermAdvanced, "n2", 4, cause=4),
        ],
        [(4, ""), (2, "this election raised the term to 4")],
    ),
    "a term from a message, by the sender's election in this term": (
        [
            happens(e.BecameCandidate, "n1", 3), happens(e.BecameCandidate, "n1", 4),
            happens(e.MessageReceived, "n2", "n1", HEARTBEAT), happens(e.TermAdvanced, "n2", 4, cause=3),
        ],
        [(3, ""), (2, "this election raised the term to 4")],
    ),
    "a term from a message, by somebody else's election in this term": (
        [
            happens(e.BecameCandidate, "n3", 3), happens(e.BecameCandidate, "n3", 4),
            happens(e.MessageReceived, "n2", "n1", HEARTBEAT), happens(e.TermAdvanced, "n2", 4, cause=3),
        ],
        [(3, ""), (2, "this election raised the term to 4")],
    ),
    "another timer, by no silence": (
        [FOLLOWS_N1, happens(e.NodeCrashed, "n1"), happens(e.TimerFired, "n2", "transfer")], [],
    ),
    "entries, by the commit before them": (
        [happens(e.CommitAdvanced, "n1", 1), happens(e.MessageSent, "n1", "n2", HEARTBEAT, cause=1)], [(1, "")],
    ),
    "an answer, by no commit": (
        [happens(e.CommitAdvanced, "n2", 1), happens(e.MessageSent, "n2", "n1", m.AppendEntriesReply(2), cause=1)], [],
    ),
    "a timer that another one has set at the same moment": (
        [happens(e.TimerFired, "n1", "batch"), happens(e.TimerSet, "n1", "transfer", 9, cause=1),
         happens(e.TimerFired, "n1", "transfer", cause=2, at_us=9)],
        [(2, "")],
    ),
    "a follower without a cause, by what happened at the same time": (
        [
            happens(e.TermAdvanced, "n2", 1), happens(e.TermAdvanced, "n2", 2, at_us=5),
            happens(e.SourceNoted, "n2", "so long", at_us=5), happens(e.BecameFollower, "n2", 2, at_us=5),
        ],
        [(2, "at the same time"), (3, "the trace has this note at the same time")],
    ),
    "a follower without a cause and without a neighbour": (
        [happens(e.TermAdvanced, "n2", 1), happens(e.BecameFollower, "n2", 2, at_us=5)], [],
    ),
    "the request to take over, by the transfer": (
        [
            happens(e.TransferStarted, "n1", "n3"), happens(e.TransferStarted, "n1", "n2"),
            happens(e.TransferStarted, "n1", "n3"), happens(e.MessageSent, "n1", "n2", m.TimeoutNow(2)),
        ],
        [(2, "as a result, n1 asked n2 to start an election")],
    ),
    "a heartbeat that nobody saw leave": (
        [LEADS, HEARS_N1], [(1, "as a result, n1 sent messages as the leader")],
    ),
    "a heartbeat of etcd that nobody saw leave": (
        [LEADS, happens(e.MessageReceived, "n2", "n1", m.Heartbeat(2))],
        [(1, "as a result, n1 sent messages as the leader")],
    ),
    "a snapshot that nobody saw leave": (
        [LEADS, happens(e.MessageReceived, "n2", "n1", m.InstallSnapshot(2))],
        [(1, "as a result, n1 sent messages as the leader")],
    ),
    "a vote request that nobody saw leave": (
        [LEADS, happens(e.MessageReceived, "n2", "n1", m.RequestVote(2))], [],
    ),
    "a leader, by its votes": (
        [
            happens(e.VoteCounted, "n1", "n3", True, 1), happens(e.BecameCandidate, "n1", 2),
            happens(e.VoteCounted, "n1", "n1", True, 2), happens(e.VoteCounted, "n1", "n3", False, 2),
            happens(e.VoteCounted, "n1", "n2", True, 2), happens(e.BecameLeader, "n1", 2, cause=5),
        ],
        [(5, ""), (3, "one of the votes for n1")],
    ),
    "a counted vote without a cause, by the voter's answer": (
        [
            happens(e.VoteGranted, "n2", "n1", 2), happens(e.VoteGranted, "n2", "n1", 2, True),
            happens(e.VoteGranted, "n2", "n1", 3), happens(e.VoteRefused, "n2", "n1", "log", 2),
            happens(e.VoteCounted, "n1", "n2", True, 2),
        ],
        [(1, "this was the voter's answer")],
    ),
    "a counted refusal without a cause": (
        [
            happens(e.VoteRefused, "n2", "n1", "log", 2), happens(e.VoteRefused, "n2", "n3", "log", 2),
            happens(e.VoteGranted, "n2", "n1", 2),
            happens(e.VoteCounted, "n1", "n2", False, 2),
        ],
        [(1, "this was the voter's answer")],
    ),
    "a refused vote, by the vote before it": (
        [
            happens(e.VoteGranted, "n2", "n3", 2), happens(e.VoteGranted, "n2", "n3", 3),
            happens(e.VoteRefused, "n2", "n1", "voted", 2),
        ],
        [(1, "as a result, n2 could not vote again in term 2")],
    ),
    "a refused vote, by the last heartbeat": (
        [HEARS_N1, happens(e.LeaderLearned, "n2", None), happens(e.VoteRefused, "n2", "n3", "lease", 2)],
        [(1, "this was the last message that n2 got from a leader")],
    ),
    "a refused vote, by the newest entry": (
        [happens(e.EntryAppended, "n2", Entry(1, 2)), happens(e.VoteRefused, "n2", "n1", "log", 2)],
        [(1, "as a result, the log of n1 was behind")],
    ),
    "a refused vote, by the higher term": (
        [happens(e.TermAdvanced, "n2", 4), happens(e.VoteRefused, "n2", "n1", "term", 2)],
        [(1, "as a result, n2 was already in a higher term")],
    ),
    "a refused vote, by nothing that is known": (
        [happens(e.TermAdvanced, "n2", 4), happens(e.VoteRefused, "n2", "n1", "learner", 2)], [],
    ),
    "refused entries, by the last change in the log": (
        [
            happens(e.EntryAppended, "n2", Entry(1, 2)), happens(e.LogTruncated, "n2", 1),
            happens(e.EntryAppended, "n1", Entry(1, 2)), happens(e.AppendRefused, "n2", "n1", 4),
        ],
        [(2, "this was the last change in the log of n2")],
    ),
    "refused entries, by the higher term": (
        [happens(e.TermAdvanced, "n2", 4), happens(e.AppendRefused, "n2", "n1", 4, "term")],
        [(1, "as a result, n2 was already in a higher term")],
    ),
    "a leader's commit, by the copies": (
        [
            LEADS, STORED, happens(e.ProgressChanged, "n1", "n2", 2, 3), happens(e.ProgressChanged, "n1", "n3", 1, 2),
            happens(e.ProgressChanged, "n1", "n3", 2, 3), happens(e.CommitAdvanced, "n1", 2, cause=5),
        ],
        [(5, ""), (2, "later, n1 commits entry 2"), (3, "now n1 knows that n2 has the entry")],
    ),
    "a leader's commit, by no copy from an older term": (
        [LEADS, happens(e.ProgressChanged, "n1", "n2", 2, 3), STORED, LEADS, happens(e.CommitAdvanced, "n1", 2)],
        [(3, "later, n1 commits entry 2")],
    ),
    "the commit of a leader whose election the source has not shown": (
        [
            e.NodeObserved(1, "n1", None, None, role=LEADER), happens(e.ProgressChanged, "n1", "n2", 2, 3),
            happens(e.CommitAdvanced, "n1", 2),
        ],
        [(2, "now n1 knows that n2 has the entry")],
    ),
    "the commit of a node that nobody has named": ([happens(e.CommitAdvanced, "n9", 2)], []),
    "a follower's commit, by its leader's": (
        [
            LEADS, FOLLOWS_N1, happens(e.CommitAdvanced, "n1", 2), happens(e.CommitAdvanced, "n3", 2),
            happens(e.CommitAdvanced, "n1", 1), happens(e.CommitAdvanced, "n2", 2),
        ],
        [(3, "as a result, entry 2 was already committed")],
    ),
    "a deletion, by the entry that goes": (
        [STORED, happens(e.EntryAppended, "n1", Entry(3, 2)), happens(e.LogTruncated, "n1", 2)],
        [(1, "later, n1 deletes entry 2")],
    ),
    "a message that got lost on a cut link": (
        [
            happens(e.LinkChanged, None, "n1", "n2", True), happens(e.LinkChanged, None, "n2", "n1", True),
            happens(e.MessageDropped, "n2", "n1", "cut"),
        ],
        [(1, "as a result, the message was lost")],
    ),
    "a message to a node that is down": (
        [
            happens(e.NodeCrashed, "n2"), happens(e.NodeCrashed, "n1"), happens(e.MessageDropped, "n2", "n1", "down"),
        ],
        [(1, "as a result, the message was lost")],
    ),
    "a message that the network lost": (
        [happens(e.NodeCrashed, "n2"), happens(e.MessageDropped, "n2", "n1", "lose")], [],
    ),
    "a message that got lost for a reason that the source has not shown": (
        [happens(e.MessageDropped, "n2", "n1", "cut")], [],
    ),
    "a message to a node whose crash the source has not shown": ([happens(e.MessageDropped, "n2", "n1", "down")], []),
    "a broken invariant of a node that the sentence doesn't name": (
        [STORED, happens(e.LogTruncated, "n1", 1), happens(e.InvariantBroken, "n1", "Log Matching", "entry 1 differs")],
        [(1, "this event is about entry 1 on n1"), (2, "this event is about entry 1 on n1")],
    ),
    "a term that was won many times": (
        [
            *(happens(e.BecameLeader, "n1", 2) for _ in range(6)),
            happens(e.InvariantBroken, None, "Election Safety", "n1 leads term 2 again and again"),
        ],
        [(position, "this event is part of the problem") for position in (6, 5, 4, 3)],
    ),
    "two leaders in a term": (
        [
            LEADS, happens(e.BecameLeader, "n3", 1), happens(e.BecameLeader, "n3", 2),
            happens(e.InvariantBroken, "n3", "Election Safety", "n1 and n3 lead term 2", cause=3),
        ],
        [(3, ""), (1, "this event is part of the problem")],
    ),
    "a vote that was given twice": (
        [
            *(happens(e.VoteGranted, "n2", name, 2) for name in ("n1", "n3")), happens(e.VoteGranted, "n1", "n1", 1),
            happens(e.InvariantBroken, "n2", "Vote Once", "n2 votes twice in term 2: for n1 and for n3", cause=2),
        ],
        [(2, ""), (1, "this event is part of the problem")],
    ),
    "a commit of a later entry": (
        [happens(e.CommitAdvanced, "n1", 3), happens(e.InvariantBroken, "n1", "Log Matching", "entry 2 differs")],
        [(1, "n1 treats entry 2 as committed, too")],
    ),
    "an entry that is committed without a majority": (
        [
            STORED, happens(e.EntryAppended, "n1", Entry(3, 2)), happens(e.CommitAdvanced, "n1", 1),
            happens(e.CommitAdvanced, "n1", 3), happens(e.LogTruncated, "n1", 3), happens(e.EntryApplied, "n1", 2),
            happens(e.InvariantBroken, "n1", "Quorum Commit", "n1 commits entry 2 in term 2", cause=4),
        ],
        [(4, ""), (1, "this event is about entry 2 on n1"), (6, "this event is about entry 2 on n1")],
    ),
}  # fmt: skip
WITH_REASONS = (
    "", "at the same time", r"this election raised the term to \d", "one of the votes for n1",
    "this was the voter's answer", r"as a result, entry \d was already committed", r"later, n1 commits entry \d",
)  # fmt: skip
"""These events belong to the same story, so they are explained in turn."""


@pytest.mark.parametrize("name", REASONS)
def test_an_event_is_explained_in_these_words(name: str) -> None:
    events, expected = REASONS[name]
    timeline = timeline_of((CREATED, *events), TraceHeader(VERSION, nodes=("n1", "n2", "n3")))

    found = reasons(timeline, len(events))

    assert [(reason.position, reason.words) for reason in found] == expected
    for reason in found:
        assert reason.ends is (not any(re.fullmatch(words, reason.words) for words in WITH_REASONS)), reason
