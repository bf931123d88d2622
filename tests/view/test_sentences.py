"""The sentences themselves: what the reader of a list of events is told of each thing that Raft does."""

from __future__ import annotations

import pytest

from raftlab.core import commands as c
from raftlab.core import events as e
from raftlab.core import messages as m
from raftlab.core.log import UNKNOWN, Entry
from raftlab.core.machine import Change, Result
from raftlab.core.model import Config, DiskModel
from raftlab.view.describe import describe, mark_section, rule_of, section
from raftlab.view.message_words import entry_text, message_label
from tests.view.samples import CONFIG_ENTRY


def at(kind: type[e.Event], *fields: object, node: str | None = "n1", rule: str | None = None, **more: object) -> str:
    """The sentence of an event of n1 at 40 us."""
    return describe(kind(40, node, None, rule, *fields, **more))  # type: ignore[arg-type]


def test_a_batch_of_entries_is_told_with_its_terms_and_what_the_first_ones_carry() -> None:
    entries = tuple(Entry(index, 2 + (index > 6), "normal", f"x={index}") for index in range(5, 11))
    assert at(e.EntriesAppended, entries[:2]) == "n1 stores entries 5 to 6 of term 2: `x=5`, `x=6`."
    assert (
        at(e.EntriesAppended, entries)
        == "n1 stores entries 5 to 10 of terms 2 and 3. These entries include `x=5`, `x=6`, `x=7` and `x=8`."
    )
    many = tuple(Entry(index, 2 * index, "normal", "") for index in range(1, 4))
    assert at(e.EntriesAppended, many) == "n1 stores entries 1 to 3 of terms 2, 4 and 6."
    more = tuple(Entry(index, 2 * index, "normal", "") for index in range(1, 6))
    assert at(e.EntriesAppended, more) == "n1 stores entries 1 to 5 from 5 different terms."


def test_a_command_that_a_source_cannot_read_is_no_code() -> None:
    assert at(e.EntryAppended, Entry(7, 2, "normal", "133 bytes")) == "n1 stores entry 7 of term 2: 133 bytes."


def test_a_source_shows_what_it_knows() -> None:
    assert at(e.NodeObserved, term=2, vote=None, leader="n2") == "n1 is now in this state: term 2, no vote, leader n2."
    assert at(e.NodeObserved, last_index=32) == "n1's log ends at entry 32."
    assert at(e.NodeObserved, last_index=0) == "n1's log is empty."
    assert at(e.NodeObserved, term=0, last_index=0) == "n1 is now in this state: term 0, empty log."


def test_a_source_says_what_it_does_not_know() -> None:
    said = at(e.NodeObserved, unknown=("vote", "leader"))
    assert said == "From here on, raftlab doesn't know n1's vote and leader: the files don't record every change."
    assert at(e.SourceNoted, text="lost leader n1") == "n1 notes that it is no longer the leader."
    assert at(e.SourceNoted, text="--wal-dir=w") == "n1 starts with the setting `--wal-dir=w`."
    assert at(e.SourceNoted, text="--wal-dir=") == "n1 starts without the flag `--wal-dir`."
    step = at(e.SourceNoted, text="process raft request (duration: 1.450015825s)")
    assert step == "A request on n1 waits 1.45 s for its commit and for earlier requests."
    assert at(e.SourceNoted, text="request stats (time spent: 1.45s)") == "n1 spends 1.45 s on a request in total."
    assert (
        at(e.SourceNoted, text="request stats (time spent: 7s, response size: 0)") == "A request on n1 fails after 7 s."
    )
    assert "state: term 2. From here on, raftlab doesn't know n1's vote" in at(
        e.NodeObserved, term=2, unknown=("vote",)
    )


def test_a_configuration_is_told_whole_in_a_sentence_and_in_a_word_in_a_slot() -> None:
    said = at(e.EntryAppended, CONFIG_ENTRY)
    assert said == (
        "n1 stores entry 6 of term 3: joint configuration (new voters n1, n2, n4; old voters n1, n2, n3; learner n5)."
    )
    assert entry_text(CONFIG_ENTRY) == "joint"
    assert entry_text(Entry(7, 3, "config", "voters n1,n2")) == "config"
    assert "configuration v1 v2" in at(e.EntryAppended, Entry(7, 3, "config", "v1 v2"))


@pytest.mark.parametrize(
    ("result", "told"),
    [
        (Result("ok", None, (Change("x", "3"), Change("y", None))), ". `x` becomes `3`. `y` is deleted."),
        (Result("else", None, (Change("z", "1"),)), ". The condition is false. `z` becomes `1`."),
        (Result("else"), ". The condition is false, so nothing changes."),
        (Result("repeated", "7"), ". This entry repeats an earlier request, so nothing changes."),
        (Result("error", "the value of x is not an integer"), ". The command fails: the value of x is not an integer."),
        (Result("ok", "7"), ". The answer is `7`."),
        (Result("nothing"), ". The data doesn't change."),
        (UNKNOWN, "."),
    ],
)
def test_what_applying_came_to(result: Result, told: str) -> None:
    assert at(e.EntryApplied, 4, result) == f"n1 applies entry 4{told}"


def test_a_batch_is_applied() -> None:
    results = (Result("nothing"), Result("ok", None, (Change("x", "3"),), 2))
    assert at(e.EntriesApplied, 4, results) == "n1 applies entries 4 to 5. `x` becomes `3`."
    assert at(e.EntriesApplied, 4, (Result("else"), results[1])) == (
        "n1 applies entries 4 to 5. Entry 4: The condition is false, so nothing changes. Entry 5: `x` becomes `3`."
    )
    assert at(e.EntriesApplied, 4, results[:1]) == "n1 applies entry 4. The data doesn't change."


def test_a_refused_change_of_members_names_its_rule() -> None:
    rules = {
        "pending": "one_change_pending", "several": "one_at_a_time", "own term": "commit_before_change",
        "joint": "leave_joint", "same": "change_members",
    }  # fmt: skip
    for reason, name in rules.items():
        refused = e.ConfigRefused(0, "n1", None, "change_members", Config(("n1",)), reason)
        rule = rule_of(refused)
        assert rule is not None
        assert rule.id == name


def test_a_voter_that_hears_its_leader_keeps_to_it() -> None:
    refused = e.VoteRefused(40, "n1", None, None, "n2", "lease", 3)
    rule = rule_of(refused)
    assert rule is not None
    assert rule.id == "keep_to_leader"
    assert section(refused) == "dissertation §4.2.3"
    assert describe(refused).endswith(": n1 sees no need for a new leader yet.")


def test_an_answer_to_a_prevote_follows_its_own_rule() -> None:
    rule = rule_of(e.VoteGranted(40, "n1", None, None, "n2", 3, True))
    assert rule is not None
    assert rule.id == "grant_pre_vote"


def test_sections_of_other_books() -> None:
    assert mark_section("6") == "§6"
    assert mark_section("dissertation 6.4.1") == "dissertation §6.4.1"
    assert mark_section("etcd") == "etcd"
    assert mark_section("") == ""
    assert section(e.WatchNotified(0, "n1", None, None, "w", "c1", "x", "1", 2)) == "etcd"


def test_a_round_of_catching_up() -> None:
    assert at(e.CatchUpRound, "n4", 0, 9).startswith("n4 has caught up with n1")
    assert (
        at(e.CatchUpRound, "n4", 2, 9)
        == "n1 starts round 2 of copying its log to n4. n4 must get all entries up to entry 9."
    )
    assert at(e.CatchUpEnded, "slow", "n4") == "n1 cancels the membership change: n4 copies the log too slowly."


def test_a_snapshot_says_what_stays_in_the_log() -> None:
    config = Config(("n1",))
    assert at(e.SnapshotTaken, 12, 3, config, 8, 2) == (
        "n1 takes a snapshot up to entry 12. Its log keeps entry 9 and all later entries."
    )
    assert at(e.SnapshotTaken, 12, 3) == "n1 takes a snapshot up to entry 12."
    whole, piece, last = (
        m.InstallSnapshot(3, 12, 2), m.InstallSnapshot(3, 12, 2, 400, "abcd", False),
        m.InstallSnapshot(3, 12, 2, 800, "abcd"),
    )  # fmt: skip
    assert [message_label(message) for message in (whole, piece, last)] == ["snap 12", "snap 12+400", "snap 12+800"]
    assert at(e.MessageSent, "n2", piece) == (
        'n1 sends a piece of a snapshot to n2: "the snapshot ends at entry 12 of term 2, '
        'and this piece has characters 401 to 404".'
    )


def test_a_read_goes_from_the_follower_to_its_leader_and_back() -> None:
    context = "c1/3@n2"
    assert at(e.ReadStarted, context, "x", "c1", 3, node="n2", rule="follower_read") == (
        "n2 wants to answer read request 3 of client c1 (key `x`). It first asks for the leader's commit index."
    )
    assert at(e.ReadStarted, context, "", "", 0, 7, 30, "n2", rule="read_index") == (
        "n1 hears that n2 wants to answer read request 3 of client c1. "
        "n2 must apply its log up to entry 7 before it answers."
    )
    assert at(e.ReadConfirmed, context, 7, node="n2", rule="follower_read") == (
        "When n2 has applied entry 7, it can answer read request 3 of client c1."
    )
    assert at(e.ReadAnswered, context, "x", None, "c1", 3, "linearizable", 5, node="n2") == (
        "n2 answers read request 3 of client c1: `x` does not exist (revision 5)."
    )
    assert at(e.ReadStarted, "0x7f", "x") == "n1 gets read 0x7f (key `x`)."


def test_what_a_crash_takes_along() -> None:
    assert at(e.NodeCrashed) == "n1 crashes."
    assert at(e.NodeCrashed, 3) == "n1 crashes and loses unsaved data: its entries after entry 3."
    assert at(e.NodeCrashed, UNKNOWN, 2) == "n1 crashes and loses unsaved data: the last change of its term or vote."
    assert "even entries that were already on disk" in at(e.NodeCrashed, 3, torn=True)


def test_disks_and_clocks() -> None:
    held = e.MessageHeld(40, "n1", None, None, "n2", m.AppendEntriesReply(3, True, 5))
    assert describe(held) == "n1 can't answer n2 yet: n1 must wait for its disk."
    assert (
        at(e.FsyncDone, 4, 3, "n1")
        == "n1 finishes an fsync. It has now saved term 3, its vote for itself and its log up to entry 4."
    )
    assert at(e.DiskChanged, None, 3_000_040) == "The disk of n1 hangs for 3.0 s."
    assert "hangs" not in at(e.DiskChanged, DiskModel(0, 20_000, 0), 3_000_040)
    assert at(e.DiskChanged, DiskModel(10, 1_000)).endswith("writes an entry in 10 us. An fsync takes 1 ms.")
    assert at(e.ClockChanged, 980_000) == "The clock of n1 now runs 2% too slow."


def test_a_lease_counts_on_its_leaders_clock() -> None:
    renewed = e.LeaseRenewed(40, "n1", None, None, "L1", 90)
    assert describe(renewed) == "n1 plans to end lease L1 when its own clock shows 0.000090 s."


@pytest.mark.parametrize(
    ("command", "said"),
    [
        (c.Crash("n2"), "crash n2"),
        (c.Crash("n2", 3), "crash n2, and delete its last 3 saved entries"),
        (c.Propose("x=1"), "send `x=1` to the leader"),
        (
            c.Propose("x=1", "n2", "alice", 500_000),
            "let client alice send `x=1` to n2, and try again after 500 ms without an answer",
        ),
        (c.Watch("job/*", "n2", "bob"), "let client bob watch all keys that start with `job/` at n2"),
        (c.SetParameters({"pre_vote": True}), "turn on PreVote"),
        (c.SetParameters({"election_timeout_min_us": 150_000}), "set the shortest election timeout to 150 ms"),
        (c.KeepAlive("L1"), "keep lease L1 alive"),
        (c.SetClock("n1", 5_000_000), "make the clock of n1 run 5 times too fast"),
        (c.SetClock("n1", 250_000), "make the clock of n1 run 4 times too slow"),
    ],
    ids=lambda it: it if isinstance(it, str) else "",
)
def test_a_command_is_told_as_it_was_given(command: c.AnyCommand, said: str) -> None:
    assert at(e.CommandGiven, command, node=None) == f"Action: {said}."


@pytest.mark.parametrize(
    ("event", "said"),
    [
        (
            e.AppendRefused(40, "n2", None, None, "n1", 1, "term"),
            "n2 refuses a message from n1: the message has an old term.",
        ),
        (
            e.AppendRefused(40, "n2", None, None, "n1", 3),
            "n2 refuses a message from n1: entry 3 is missing or different in n2's log.",
        ),
        (
            e.AppendRefused(40, "n2", None, None, "n1"),
            "n2 refuses a message from n1: an earlier entry is missing or different in n2's log.",
        ),
        (
            e.MessageSent(40, "n2", None, None, "n1", m.AppendEntriesReply(3, False, 0, 1)),
            'n2 answers n1: "no, I refuse this message (my term is 3)".',
        ),
        (  # A real node's log line shows only the kind of the answer and its higher term.
            e.MessageReceived(40, "n3", None, None, "n1", m.AppendEntriesReply(6)),
            'n3 receives an answer from n1: "my term is 6".',
        ),
        (
            e.MessageSent(40, "n2", None, None, "n1", m.AppendEntriesReply(3, False, 0, 4, 0, 2)),
            'n2 answers n1: "no, entry 4 is missing or different in my log".',
        ),
    ],
    ids=["an old term", "a log that differs", "an entry that no log names", "an answer", "only a term", "a conflict"],
)
def test_a_refusal_names_a_reason_only_if_it_is_known(event: e.Event, said: str) -> None:
    """A heartbeat has no entries, and only a conflict index shows that the log was the reason."""
    assert describe(event) == said


def test_a_leader_that_steps_down_names_the_node_with_the_higher_term() -> None:
    said = at(e.BecameFollower, term=2, reason="n4 is in term 2", rule="adopt_term")
    assert said == "n1 becomes a follower in term 2: it got this higher term from n4."


def test_a_long_batch_says_how_many_results_are_left_out() -> None:
    results = (Result(changes=(Change("x", "1", 1),)),) * 6
    assert at(e.EntriesApplied, 4, results).endswith("`x` becomes `1`. There are 2 more results.")


def test_a_node_with_the_name_of_a_word_is_called_a_node() -> None:
    assert at(e.BecameCandidate, 8, node="a") == "Node a starts an election in term 8."


def test_a_sentence_is_true_when_a_rule_is_broken() -> None:
    """A broken follower deletes entries without a conflict, and a broken leader is wrong about its followers."""
    assert at(e.LogTruncated, 4, 5) == "n1 deletes entries 4 to 5."
    assert "believes that n2 has all entries up to entry 3" in at(e.ProgressChanged, "n2", 3, 4)


@pytest.mark.parametrize(
    ("rule", "why"),
    [
        ("accept_proposal", ": n1 is not the leader and knows no leader."),
        ("adopt_term", " (a read), because the answer could be old."),
    ],
)
def test_a_leader_that_steps_down_is_not_yet_a_follower(rule: str, why: str) -> None:
    assert at(e.ClientAnswered, "c1", 1, "refused", rule=rule) == f"n1 refuses request 1 of client c1{why}"


@pytest.mark.parametrize(
    ("rule", "said"),
    [
        ("advance_commit", "n1 commits its log up to entry 4."),
        ("follow_commit", "n1 hears that entry 4 is committed."),
        (None, "n1 now has commit index 4."),
    ],
)
def test_only_a_leader_commits(rule: str | None, said: str) -> None:
    """A foreign log doesn't say if the node leads."""
    assert describe(e.CommitAdvanced(0, "n1", 0, rule, 4)) == said


def test_a_run_of_modified_raft_says_so_when_it_begins() -> None:
    assert at(e.ClusterCreated, ("n1", "n2"), 0, ("commit_any_term",), node=None).endswith(
        "The nodes run Raft with changed rules: commit_any_term."
    )


def test_an_answer_that_confirms_no_entry_is_not_called_ok() -> None:
    answer = e.MessageSent(40, "n1", None, None, "n3", m.AppendEntriesReply(6, success=True))

    assert describe(answer) == 'n1 answers n3: "my term is 6".'
