"""The paper's five (Figure 3): each is seen broken, and holds where a naive check cries wolf."""

from __future__ import annotations

from random import Random
from typing import Any

import pytest

from raftlab.core.events import (
    BecameFollower,
    ClusterCreated,
    ConfigChanged,
    EntriesAppended,
    EntryAppended,
    Event,
    InitialState,
    LogTruncated,
    NodeObserved,
    NodeRestarted,
    PeerForgotten,
    SnapshotInstalled,
)
from raftlab.core.log import UNKNOWN
from raftlab.core.model import FOLLOWER, LEADER, Entry, Parameters
from raftlab.core.store import NOTHING, Change, Result
from tests.core.invariant_histories import (
    IMPORTED,
    acknowledges,
    appends,
    appends_all,
    applies,
    applies_all,
    broken,
    check,
    commits,
    configures,
    crashes,
    leads,
    put,
    reaches,
    stands,
    wins,
)

A, B = Entry(1, 1, "normal", "a"), Entry(2, 1, "normal", "b")


def test_election_safety_looks_at_the_past() -> None:
    gone = BecameFollower(0, "n1", None, None, 2)
    again = [reaches("n3", 1), wins("n3", 1)]

    assert broken(IMPORTED, leads("n1", 1), gone, leads("n2", 2, "n3")) == []
    assert broken(IMPORTED, leads("n1", 1), gone, again) == ["Election Safety"]
    assert check(IMPORTED, leads("n1", 1), again)[0].text == "n1 and n3 have both been the leader of term 1"


def test_leader_append_only() -> None:
    led = [*leads("n1", 1), appends("n1", 1, 1, "a")]
    followed = [appends("n2", 1, 1), LogTruncated(0, "n2", None, None, 1), appends("n2", 1, 2)]

    assert broken(*led, LogTruncated(0, "n1", None, None, 1)) == ["Leader Append-Only"]
    assert broken(*led, appends("n1", 1, 2, "b")) == ["Leader Append-Only"]
    assert broken(*led, BecameFollower(0, "n1", None, None, 2), LogTruncated(0, "n1", None, None, 1)) == []
    assert broken(*followed) == []


def test_log_matching() -> None:
    assert broken(appends("n1", 1, 1, "a"), appends("n2", 1, 1, "b")) == ["Log Matching"]
    # The same index and term. but something else before it.
    elsewhere = [appends("n1", 1, 1), appends("n1", 2, 3), appends("n2", 1, 2)]
    assert broken(*elsewhere, appends("n2", 2, 3)) == ["Log Matching"]
    assert broken(*elsewhere, appends("n2", 2, 4)) == []
    assert broken(appends("n1", 1, 1, "a"), appends("n2", 1, 2, "b")) == []


def test_log_matching_of_entries_that_come_together() -> None:
    assert broken(appends_all("n1", A, B), appends_all("n2", A, B)) == []
    assert broken(appends_all("n1", A, B), appends_all("n2", A, Entry(2, 1, "normal", "c"))) == ["Log Matching"]
    assert broken(appends_all("n1", A, B), appends_all("n2", A, Entry(2, 2, "normal", "c"))) == []


def test_log_matching_where_logs_part_ways_and_meet_again() -> None:
    three = [Entry(1, 1, "normal", "a"), Entry(2, 2, "normal", "b"), Entry(3, 3, "normal", "c")]
    other = [three[0], Entry(2, 4, "normal", "d")]
    goes_back = [appends_all("n1", *three), appends_all("n2", *other), LogTruncated(0, "n2", None, None, 2)]

    assert broken(*goes_back, appends_all("n2", *three[1:])) == []
    # Back where the logs part, the entry that stood there is still known.
    assert broken(*goes_back, appends("n2", 2, 4, "d")) == []
    assert broken(*goes_back, appends("n2", 2, 4, "e")) == ["Log Matching"]


def test_log_matching_of_a_term_whose_entries_dont_stand_in_a_row() -> None:
    row = [Entry(1, 1), Entry(2, 5), Entry(3, 5), Entry(4, 5, "normal", "c")]
    # Entry 4 of term 5, where entry 3 is of another term; then somebody holds another one there.
    gap = [appends_all("n1", *row[:2]), appends_all("n2", Entry(1, 2), Entry(2, 3), Entry(3, 3), row[3])]
    third = [appends("n3", index, 4) for index in (1, 2, 3)]

    assert broken(*gap, appends_all("n1", row[2])) == []
    assert broken(*gap, appends_all("n1", *row[2:])) == ["Log Matching"]
    assert broken(*gap, appends_all("n1", row[2]), appends_all("n1", row[3])) == ["Log Matching"]
    assert broken(*gap, *third, appends("n3", 4, 5, "c")) == ["Log Matching"]
    assert broken(*gap, *third, appends("n3", 4, 6, "c")) == []


def test_leader_completeness_goes_by_the_term_of_the_commit() -> None:
    held = [appends("n1", 1, 2), appends("n2", 1, 2)]
    lost = [IMPORTED, *leads("n1", 2), *held, commits("n1", 1), *leads("n3", 3)]
    assert broken(*lost) == ["Leader Completeness"]
    # Figure 8: an entry of term 2, committed only in term 4; the leader of term 3 need not hold it.
    figure_8 = [*leads("n1", 2), *held, *leads("n3", 3), *leads("n1", 4), appends("n1", 2, 4), commits("n1", 2)]
    assert broken(IMPORTED, *figure_8) == []
    # A commit that comes after the next leader's election binds that leader too.
    late = [*leads("n1", 2), *held, *leads("n3", 3), commits("n1", 1)]
    assert broken(IMPORTED, *late) == ["Leader Completeness"]


def test_leader_completeness_remembers_every_term() -> None:
    held = [appends("n1", 1, 1, "a"), appends("n2", 1, 1, "a")]
    first = [IMPORTED, *leads("n1", 1), *held, commits("n1", 1)]
    second = [*leads("n2", 4), appends("n2", 2, 4, "b"), commits("n2", 2)]

    # Term 2 is won late, after term 4: it must hold what term 1 committed, and need not hold what term 4 did.
    assert broken(*first, *second, wins("n1", 2)) == []
    assert broken(*first, *second, wins("n3", 2)) == ["Leader Completeness"]


def test_leader_completeness_binds_whoever_an_old_leader_commits_before() -> None:
    held = [appends("n1", 1, 1, "a"), appends("n2", 1, 1, "a"), appends("n2", 2, 4, "b")]
    late = [IMPORTED, *leads("n1", 1), *held, *leads("n2", 4), commits("n2", 2), commits("n1", 1)]

    assert broken(*late, wins("n3", 2)) == ["Leader Completeness"]
    assert broken(*late, appends("n3", 1, 1, "a"), wins("n3", 2)) == []


def test_leader_completeness_is_not_asked_of_a_log_with_holes() -> None:
    seen = NodeObserved(0, "n3", None, None, last_index=4)
    committed = [IMPORTED, *leads("n1", 1), appends("n1", 1, 1, "a"), commits("n1", 1)]

    assert broken(*committed, seen, leads("n3", 2)) == []


def test_state_machine_safety_of_entries() -> None:
    applied = [applies("n1", 1), applies("n2", 1)]

    assert broken(appends("n1", 1, 1, "a"), appends("n2", 1, 2, "b"), *applied) == ["State Machine Safety"]
    assert broken(appends("n1", 1, 1, "a"), appends("n2", 1, 1, "a"), *applied) == []
    together = [applies_all("n1", 1, put(2), put(3)), applies_all("n2", 1, put(2), put(3))]
    assert broken(appends_all("n1", A, B), appends_all("n2", A, B), *together) == []
    other = Entry(2, 2, "normal", "c")
    assert broken(appends_all("n1", A, B), appends_all("n2", A, other), *together) == ["State Machine Safety"]


def test_state_machine_safety_of_results() -> None:
    held = [appends("n1", 1, 1, "a"), appends("n2", 1, 1, "a")]

    assert broken(*held, applies("n1", 1, put(2, "1")), applies("n2", 1, put(2, "1"))) == []
    assert broken(*held, applies("n1", 1, put(2, "1")), applies("n2", 1, put(2, "2"))) == ["State Machine Safety"]
    both = [appends_all("n1", A, B), appends_all("n2", A, B), applies_all("n1", 1, put(2), put(3))]
    assert broken(*both, applies_all("n2", 1, put(2), put(3))) == []
    assert broken(*both, applies_all("n2", 1, put(2), put(3, "2"))) == ["State Machine Safety"]


def dump(revision: int, value: str) -> str:
    return f'{{"revision":{revision},"compacted":0,"keys":[["x",["{value}",2,3,2]]],"leases":[],"sessions":[]}}'


def test_state_machine_safety_of_snapshots() -> None:
    before = [
        *leads("n1", 1), appends_all("n1", A, B), appends_all("n2", A, B),
        commits("n1", 2), applies_all("n1", 1, put(2, "1"), put(3, "2")),
    ]  # fmt: skip

    def installs(text: str) -> SnapshotInstalled:
        return SnapshotInstalled(0, "n3", None, None, 2, 1, machine=text)

    assert broken(*before, installs(dump(3, "2"))) == []
    assert broken(*before, installs(dump(3, "1"))) == ["State Machine Safety"]
    assert broken(*before, installs(dump(2, "2"))) == ["State Machine Safety"]
    assert broken(*before, installs("nonsense")) == ["State Machine Safety"]
    # Another one of an earlier index is compared with the store of then.
    earlier = SnapshotInstalled(0, "n2", None, None, 1, 1, machine=dump(2, "1"))
    assert broken(*before, installs(dump(3, "2")), earlier) == []
    # What follows a snapshot is compared with what others hold there.
    goes_on = [installs(dump(3, "2")), appends("n1", 3, 1, "c")]
    assert broken(*before, *goes_on, appends("n3", 3, 1, "c")) == []
    assert broken(*before, *goes_on, appends("n3", 3, 1, "d")) == ["Log Matching"]


def test_a_log_with_holes_is_compared_with_no_other() -> None:
    seen = NodeObserved(0, "n2", None, None, last_index=4)

    assert broken(IMPORTED, seen, appends("n2", 5, 1, "a"), appends("n1", 1, 1), appends("n1", 2, 1)) == []
    for first in (2, 5):
        whole = [appends("n1", index, 1) for index in range(1, 6)]
        assert broken(IMPORTED, appends("n2", first, 1, "a"), *whole, appends("n2", first + 1, 1, "b")) == []
    # What is applied is compared all the same, entry by entry.
    applied = [applies("n2", 5), applies("n1", 5)]
    logs = [appends("n2", 5, 1, "a"), *[appends("n1", index, 1) for index in range(1, 5)]]
    assert broken(IMPORTED, *logs, appends("n1", 5, 2, "b"), *applied) == ["State Machine Safety"]
    assert broken(IMPORTED, *logs, appends("n1", 5, 1, "a"), *applied) == []


def test_logs_that_nodes_begin_with_count() -> None:
    histories = {"n1": InitialState(1, None, (A,)), "n2": InitialState(1, None, (Entry(1, 1, "normal", "b"),))}
    created = ClusterCreated(0, None, None, None, ("n1", "n2", "n3"), histories=histories)

    assert broken(created) == ["Log Matching"]


@pytest.mark.parametrize(
    ("kind", "config_on", "found"),
    [("config", "append", []), ("config", "apply", ["Election Quorum"]), ("normal", "append", ["Election Quorum"])],
)
def test_a_configuration_in_a_log_that_a_node_begins_with_counts_if_the_cluster_says_so(
    kind: str, config_on: str, found: list[str]
) -> None:
    log = (Entry(1, 1, kind, "voters n1,n2,n3"),)
    histories = {name: InitialState(1, None, log) for name in ("n1", "n2", "n3")}
    nodes, parameters = ("n1", "n2", "n3", "n4", "n5"), Parameters(config_on=config_on)
    created = ClusterCreated(0, None, None, None, nodes, parameters=parameters, histories=histories)
    acknowledged = [appends("n1", 2, 2), appends("n2", 2, 2), acknowledges("n2", 2), commits("n1", 2)]

    assert broken(created, leads("n1", 2, "n2"), acknowledged)[:1] == found


BOTH = [appends("n1", 1, 1, "a"), appends("n2", 1, 1, "a")]
SAID: list[tuple[list[Event | list[Event]], str]] = [
    ([reaches("n1", 2), reaches("n1", 1)], "n1 goes back from term 2 to term 1"),
    ([appends("n1", 1, 2), stands("n1", 2)[:2]], "n1 starts an election in term 2, "
"but its log already has entry 1 of term 2"),
    ([appends("n3", 1, 1), leads("n1", 1)], "n1 wins the election in term 1, "
"but a node has already stored an entry of this term"),
    (
        [configures("n1", "n3", "n4", "n5", outgoing=("n1", "n2", "n3")), leads("n1", 1, "n2", "n3")],
        "n1 leads term 1, but it has votes only from n1, n2 and n3. It needs votes from a majority of n3, n4 and n5",
    ),
    (
        [leads("n1", 1), appends("n1", 1, 1), LogTruncated(0, "n1", None, None, 1)],
        "leader n1 deletes its entry 1 and all later entries",
    ),
    ([leads("n1", 2), appends("n1", 1, 1), appends("n1", 1, 2)], "leader n1 overwrites its entry 1"),
    (
        [appends("n1", 1, 1, "a"), appends("n2", 1, 1, "b")],
        "n2 stores entry 1 of term 1. A log had such an entry before. "
        "But that log differed in this entry or in an earlier entry",
    ),
    (
        [IMPORTED, leads("n1", 2), appends("n1", 1, 2), commits("n1", 1), leads("n3", 3)],
        "n3 leads term 3, but a committed entry is missing from its log. "
        "The leader of term 2 committed this entry at index 1",
    ),
    (
        [appends("n1", 1, 1, "a"), appends("n2", 1, 2, "b"), applies("n1", 1), applies("n2", 1)],
        "n2 applies `b` (term 2) as entry 1. But a node has already applied `a` (term 1) at this index",
    ),
    (
        [*BOTH, applies("n1", 1, put(2)), applies("n2", 1, put(2, "2"))],
        "n2 applies entry 1 with the result 'ok' (x=2, revision 2), but another node got the result 'ok' (x=1, "
        "revision 2)",
    ),
    (
        [*BOTH, applies("n1", 1, put(2)), applies("n2", 1, Result("error", "no"))],
        "n2 applies entry 1 with the result 'error', but another node got the result 'ok' (x=1, revision 2)",
    ),
    (
        [*BOTH, applies("n1", 1, put(2)), SnapshotInstalled(0, "n3", None, None, 1, 1, machine=dump(3, "1"))],
        "n3 installs a snapshot up to entry 1. This snapshot fails a check: "
        "the snapshot has revision 3, but the other nodes had revision 2 at the same index",
    ),
    (
        [*BOTH, applies("n1", 1, put(2)), SnapshotInstalled(0, "n3", None, None, 1, 1, machine=dump(2, "5"))],
        "n3 installs a snapshot up to entry 1. This snapshot fails a check: "
        "`x` is `5` in the snapshot, but it is `1` on the other nodes",
    ),
    ([commits("n2", 2), commits("n2", 1)], "n2 lowers its commit index from 2 to 1"),
    (
        [leads("n1", 1), acknowledges("n2", 2), acknowledges("n2", 1)],
        "leader n1 lowers its match index for n2 from 2 to 1",
    ),
    (
        [leads("n1", 1), *BOTH, acknowledges("n3", 1), PeerForgotten(0, "n1", None, None, "n3"), acknowledges("n4", 1),
         commits("n1", 1)],
        "n1 commits entry 1 in term 1. The entry needs a majority of the voters (n1, n2 and n3). "
"Of these voters, only n1 has confirmed the entry",
    ),
    (
        [appends("n1", 1, 1, "x=1"), applies("n1", 1, put(2)), applies("n1", 1, put(2))],
        "n1 applies entry 1 again, although it has already applied all entries up to 1",
    ),
]  # fmt: skip


@pytest.mark.parametrize(("history", "text"), SAID)
def test_the_event_that_breaks_an_invariant_is_named_in_these_words(
    history: list[Event | list[Event]], text: str
) -> None:
    [found] = check(*history)

    length = sum(len(it) if isinstance(it, list) else type(it) is not ClusterCreated for it in history)
    assert (found.text, found.position) == (text, length)


@pytest.mark.parametrize("seed", range(40))
def test_log_matching_is_broken_by_the_first_log_that_has_something_else_before_an_entry(seed: int) -> None:
    """Random logs, compared with all logs that there were before."""
    chance = Random(seed)
    logs: dict[str, tuple[Entry, ...]] = {"n1": (), "n2": (), "n3": ()}
    seen: dict[tuple[int, int], set[tuple[Entry, ...]]] = {}
    history: list[Event] = [IMPORTED]
    expected = []
    for _ in range(40):
        name = chance.choice(list(logs))
        log = logs[name]
        if log and chance.random() < 0.3:
            log = log[: chance.randrange(len(log))]
            history.append(LogTruncated(0, name, None, None, len(log) + 1))
        count = chance.choice([1, 1, 2, 3])
        new = tuple(
            Entry(len(log) + at, chance.randrange(3), "normal", chance.choice("ab")) for at in range(1, count + 1)
        )
        history.append(appends_all(name, *new) if chance.random() < 0.7 else EntryAppended(0, name, None, None, new[0]))
        for entry in new if isinstance(history[-1], EntriesAppended) else new[:1]:
            log = (*log, entry)
            known = seen.setdefault((entry.index, entry.term), set())
            if known and log not in known:
                expected.append(len(history) - 1)
            known.add(log)
        logs[name] = log

    found = check(*history)

    assert {it.invariant for it in found} == {"Log Matching"}
    assert [it.position for it in found] == expected


def test_a_snapshot_is_compared_with_deletions_and_only_as_far_as_results_are_known() -> None:
    deletes = Result("ok", "1", (Change("x", None),), 3)
    before = [appends_all("n1", A, B), applies_all("n1", 1, put(2), deletes)]
    empty = '{"revision":3,"compacted":0,"keys":[],"leases":[],"sessions":[]}'

    def installs(text: str = UNKNOWN) -> SnapshotInstalled:
        return SnapshotInstalled(0, "n3", None, None, 2, 1, machine=text)

    assert broken(*before, installs(empty)) == broken(*before, installs()) == []
    assert broken(*before, installs(dump(3, "1"))) == ["State Machine Safety"]
    assert broken(installs(dump(3, "1"))) == []
    nothing = [appends_all("n1", A, B), applies_all("n1", 1, NOTHING, NOTHING)]
    assert broken(*nothing, installs(empty.replace("3", "1"))) == []
    assert broken(*nothing, installs(empty)) == ["State Machine Safety"]
    untold = [appends_all("n1", A, B), applies("n1", 1), applies("n1", 2, put(3))]
    assert broken(*untold, installs(dump(7, "7"))) == []


def test_a_result_that_one_source_doesnt_tell_is_compared_with_none() -> None:
    assert broken(*BOTH, applies("n1", 1), applies("n2", 1, put(2))) == []
    assert broken(*BOTH, applies("n1", 1, put(2)), applies("n2", 1)) == []
    assert broken(
        *BOTH, applies("n1", 1), applies("n2", 1, put(2)), appends("n3", 1, 1, "a"), applies("n3", 1, put(3))
    ) == ["State Machine Safety"]


def test_an_unknown_configuration_has_no_majority_that_could_be_missing() -> None:
    unknown = ConfigChanged(0, "n1", None, None, UNKNOWN)

    assert broken(unknown, stands("n1", 1), wins("n1", 1), appends("n1", 1, 1), commits("n1", 1)) == []


def test_a_snapshot_replaces_a_log_whose_beginning_is_unknown() -> None:
    seen = NodeObserved(0, "n2", None, None, last_index=4)
    installed = SnapshotInstalled(0, "n2", None, None, 4, 1)

    assert broken(IMPORTED, seen, installed, appends("n2", 5, 1), appends("n1", 1, 1)) == []


def test_a_leader_that_has_stopped_can_delete_entries() -> None:
    led, deleted = [*leads("n1", 1), appends("n1", 1, 1)], LogTruncated(0, "n1", None, None, 1)

    def observed(**fields: Any) -> Event:
        return NodeObserved(0, "n1", None, None, **fields)

    assert broken(*led, crashes("n1"), deleted) == broken(IMPORTED, *led, *stands("n1", 2), deleted) == []
    assert broken(IMPORTED, *led, NodeRestarted(0, "n1", None, None), deleted) == []
    assert broken(IMPORTED, *led, observed(role=FOLLOWER), deleted) == []
    for told in (observed(role=LEADER), observed(term=1)):
        assert broken(IMPORTED, *led, told, deleted) == ["Leader Append-Only"]


def test_a_source_that_repeats_the_end_of_a_log_makes_no_entry_unknown() -> None:
    lost = [IMPORTED, *leads("n1", 2), appends("n1", 1, 2), commits("n1", 1), appends("n3", 1, 1)]

    assert broken(*lost, NodeObserved(0, "n3", None, None, last_index=1), leads("n3", 3)) == ["Leader Completeness"]
    assert broken(*lost, NodeObserved(0, "n3", None, None, last_index=2), leads("n3", 3)) == []


def test_a_log_stays_known_after_a_snapshot_of_an_unknown_term() -> None:
    first = [appends("n1", 1, 1), appends("n3", 1, 1), SnapshotInstalled(0, "n3", None, None, 1)]

    assert broken(IMPORTED, *first, appends("n1", 2, 1, "a"), appends("n3", 2, 1, "b")) == ["Log Matching"]


def test_a_snapshot_can_be_further_than_all_that_was_seen_committed() -> None:
    committed = [*leads("n1", 1), appends("n1", 1, 1), appends("n2", 1, 1), commits("n1", 1)]

    assert broken(*committed, SnapshotInstalled(0, "n3", None, None, 5, 1), appends("n3", 6, 1)) == []


def test_a_commit_of_entries_that_nobody_has_seen_is_compared_with_nothing() -> None:
    assert broken(leads("n1", 1), commits("n1", 5)) == []
    assert broken(IMPORTED, leads("n1", 1), NodeObserved(0, "n1", None, None, last_index=4), commits("n1", 3)) == []


@pytest.mark.parametrize("order", [("n1", "n2", "n3"), ("n2", "n1", "n3"), ("n2", "n3", "n1"), ("n3", "n1", "n2")])
def test_nodes_whose_first_entries_are_unknown_apply_the_same_as_others(order: tuple[str, ...]) -> None:
    """The logs of n2 and n3 are known from entry 5 on only."""
    known = [appends("n1", index, 1) for index in range(1, 5)]

    def found(*texts: str) -> list[str]:
        last = [
            appends(name, 5, term, text)
            for term, (name, text) in enumerate(zip(("n1", "n2", "n3"), texts, strict=True))
        ]
        return broken(IMPORTED, *known, *last, *[applies(name, 5) for name in order])

    same = [appends(name, 5, 1, "a") for name in ("n1", "n2", "n3")]
    assert broken(IMPORTED, *known, *same, *[applies(name, 5) for name in order]) == []
    assert found("a", "b", "c") == ["State Machine Safety"] * 2
