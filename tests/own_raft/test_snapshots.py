"""What raftlab says when a snapshot changes in a recording."""

import pytest

from raftlab.own_raft.answer import check
from raftlab.scene.story import tell
from raftlab.session.opening import open_traces
from raftlab.view.describe import describe
from tests.own_raft.lines import NEEDS_SNAPSHOT, recording
from tests.own_raft.recordings import write

LOG = [[1, 1, "x=1"], [2, 1, "x=2"], [3, 1, "x=3"], [4, 1, "x=4"]]
SNAPSHOT = {"first": 3, "before": 1, "log": LOG[2:]}
RESTART = {"boot": 1, "commit": 0}


def recorded(folder, *changes):
    """Write a run in which leader a and follower b commit 2 of 4 entries. Each change follows this state of b."""
    follower = {"node": "b", "term": 1, "role": "follower", "vote": "a", "commit": 2, "last": 4, "log": LOG}
    empty = {**follower, "commit": 0, "last": 0, "log": []}
    start = [{**empty, "node": it, "term": 0, "vote": None} for it in "abc"]
    leader = {**empty, "node": "a", "role": "leader"}
    elected = [{**leader, "role": "candidate"}, empty, leader, {**leader, "last": 4, "log": LOG}]
    committed = [{**follower, "commit": 0}, {**follower, "node": "a", "role": "leader"}, follower]
    states = [*start, *elected, *committed, *({**follower, **it} for it in changes)]
    return write(folder / "run.jsonl", [{**it, "n": n, "t": n} for n, it in enumerate(states, 1)])


def last_sentences(path):
    """Return the sentences for the events of the last line, without the broken rules."""
    timeline, last = open_traces([str(path)]).timeline, len(path.read_text().splitlines())
    events = (timeline.event(at) for at in range(1, len(timeline)) if timeline.origin(at).line == last)
    return " ".join(describe(it) for it in events if type(it).__name__ != "InvariantBroken").replace("Node b", "b")


@pytest.mark.parametrize(
    ("changes", "said"),
    [
        ([SNAPSHOT], "b now has a snapshot up to entry 2."),
        (
            [SNAPSHOT, {"first": 2, "before": 1, "last": 1, "commit": 1, "log": []}],
            "b's snapshot now ends at entry 1. Its previous snapshot ended at entry 2.",
        ),
        (
            [SNAPSHOT, {**RESTART, "last": 0, "log": []}],
            "b's log is empty. b no longer has its snapshot up to entry 2. b's commit index is now 0.",
        ),
    ],
)
def test_an_event_says_how_the_snapshot_changes_but_not_why(tmp_path, changes, said):
    assert said in last_sentences(recorded(tmp_path, *changes))


def test_a_log_that_replaces_a_snapshot_at_a_restart_is_never_called_empty(tmp_path):
    path = recorded(tmp_path, SNAPSHOT, {**RESTART, "last": 2, "log": [[1, 1, "x=3"], [2, 1, "x=4"]]})
    timeline = open_traces([str(path)]).timeline

    assert "as a follower. b no longer has its snapshot up to entry 2. b stores" in last_sentences(path)
    assert [it.text for it in timeline.state(len(timeline) - 1).nodes["b"].log] == ["x=3", "x=4"]


def test_a_story_does_not_call_an_older_snapshot_a_new_one(tmp_path):
    installed = {"node": "c", "vote": None, "before": 1, "log": []}
    restarted = {**installed, "boot": 1, "first": 2, "last": 2, "log": LOG[1:2]}
    path = recorded(tmp_path, {**installed, "first": 3, "last": 2}, restarted)

    assert "snap.take" not in [it.kind for it in tell(open_traces([str(path)]).timeline).beats]


@pytest.mark.parametrize("log", [[], [[1, 1, "x=3"], [2, 1, "x=4"]]])
def test_a_snapshot_that_is_lost_at_a_restart_is_the_first_advice(tmp_path, log):
    rule = check(recorded(tmp_path, SNAPSHOT, {**RESTART, "last": len(log), "log": log})).first.rule

    assert rule.look_at == "Look at the code that saves and reads the snapshot."
    assert rule.advice.startswith("At run.jsonl:12, b restarts without its snapshot up to entry 2.")


@pytest.mark.parametrize(
    ("ms", "restored", "is_lost"),
    [(10, "log=111 first=1", True), (1, "log=111 first=1", False), (10, "log=12", False), (10, "first=1", False)],
)
def test_a_restart_must_not_bring_back_the_log_that_a_snapshot_has_replaced(tmp_path, ms, restored, is_lost):
    crash = f"a log=12 first=3 before=2 commit=2; a down=true ms={ms}; a boot=1 down=false commit=0 {restored}"
    (tmp_path / "run.jsonl").write_text(recording(f"{NEEDS_SNAPSHOT}; {crash}"))

    found = [(it.text, "InstallSnapshot" in it.rule.advice) for it in check(tmp_path / "run.jsonl").broken]

    assert found == [("a loses entry 2 when it restarts.", True)] * is_lost


@pytest.mark.parametrize(
    "log",
    [
        [[3, 1, "x=2"], [4, 1, "x=3"], [5, 1, "x=4"]],
        [[5, 1, "x=4"]],  # A recorder that compares only terms writes this.
    ],
)
def test_entries_that_move_at_a_snapshot_are_the_first_advice(tmp_path, log):
    leader = {**SNAPSHOT, "node": "a", "role": "leader", "last": 5, "log": log}
    copy = {"node": "c", "last": 3, "log": [*LOG[:2], [3, 1, "x=2"]]}

    rule = check(recorded(tmp_path, leader, copy)).first.rule

    assert rule.look_at == "Look at the code that takes or installs a snapshot."
    assert "At run.jsonl:11, a records a new snapshot, and the last command in its log moves" in rule.advice
    assert "from index 4 to 5" in rule.advice
    assert "takes or installs" not in " ".join(rule.otherwise)


@pytest.mark.parametrize(
    "correct",
    [
        [{**SNAPSHOT, "node": "a", "role": "leader", "last": 5, "log": [*LOG[2:], [5, 1, "x=5"]]}],
        [SNAPSHOT, RESTART],
    ],
)
def test_a_correct_snapshot_is_not_blamed_for_another_bug(tmp_path, correct):
    copy = {"node": "c", "last": 3, "log": [*LOG[:2], [3, 1, "y"]]}

    assert check(recorded(tmp_path, *correct, copy)).first.rule.look_at.endswith("answers AppendEntries.")


def test_the_advice_for_an_old_snapshot_is_a_list(tmp_path):
    old = {"first": 2, "before": 1, "last": 1, "commit": 1, "log": []}

    rule = check(recorded(tmp_path, SNAPSHOT, old)).first.rule

    assert not rule.advice
    assert rule.checklist[0].endswith("ignore this snapshot.")
