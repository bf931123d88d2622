"""Each bug breaks its rule, and correct code breaks none."""

from pathlib import Path
from unittest.mock import patch

import pytest

from raftlab.core.invariants.recorded.findings import Findings
from raftlab.diagnose import diagnose
from raftlab.importers.own_raft.lines import Line
from raftlab.own_raft.answer import check
from raftlab.own_raft.rules import TEXTS_BY_RULE
from raftlab.scene.show import Show
from raftlab.scene.story import tell
from raftlab.session import open_traces
from tests.own_raft.lines import DOUBLE_VOTE, ELECTED, KEPT_AFTER_SNAPSHOT, NEEDS_SNAPSHOT, SECOND, STORED, recording
from tests.own_raft.paragraphs import notes_of
from tests.own_raft.recordings import CASES, SHARED, false_alarms, from_engine, from_shared

RIVAL = f"{ELECTED}; a log=1; c term=1; c term=2 role=candidate vote=c; b term=2 vote=c; c role=leader log=2"
BEHIND = f"{ELECTED}; a log=1; b term=2 role=candidate vote=b"
TWO_COMMITTED = f"{ELECTED}; a log=11; b log=11; a commit=2"
# The rule breaks in the last line before "|". The lines after "|" complete the proof.
BUGS = [
    ("Vote Once", DOUBLE_VOTE),
    ("Vote Once", f"{ELECTED}; c term=1 role=candidate vote=c; b vote=none; b vote=c"),
    ("Vote Up To Date", f"{STORED}; c term=1; c term=2 role=candidate vote=c; b term=2 vote=c"),
    ("Monotonic Term", "a term=2; a term=1"),
    ("Candidate Term", f"{STORED}; c term=1 log=1; c role=candidate vote=c"),
    ("Election Quorum", f"{ELECTED}; c term=1 role=candidate vote=c; c role=leader"),
    ("Election Quorum", "a term=1 role=candidate vote=a; a role=leader | b term=1 vote=a ms=0.1"),
    ("Step Down", f"{ELECTED}; b term=2 role=candidate vote=b; a term=2 vote=b"),
    ("Election Safety", "a term=1 role=leader; b term=1 role=leader"),
    ("Leader Creates Entries", f"{ELECTED}; b log=1 | a"),
    ("Leader Creates Entries", f"{ELECTED}; b log=1 | a log=1 command=y"),
    ("Leader Creates Entries", f"{ELECTED}; c term=1 role=candidate vote=c; c log=1 | a"),
    ("Leader Creates Entries", f"{ELECTED}; a term=2 role=candidate; a log=2"),
    ("Leader Creates Entries", f"{SECOND}; b log=12; b log=121"),
    ("Current Leader", f"{SECOND}; a log=11; c log=11"),
    ("Needless Truncation", f"{TWO_COMMITTED}; b log=1 first=2 before=1 commit=1"),
    ("Persistent State", f"{STORED}; a commit=1; a boot=1 role=follower log= commit=0"),
    ("Same Index", f"{STORED}; b log=11 | a commit=1"),
    ("Leader Append-Only", f"{STORED}; a log="),
    ("Needless Truncation", f"{STORED}; a commit=1; b commit=1; b log="),
    ("Current Leader", f"{RIVAL}; b log=2; b log=1"),
    ("Commit Is Final", f"{STORED}; b commit=1; b term=2 vote=none log=2"),
    ("Commit Is Final", f"{TWO_COMMITTED}; c term=1 log=11; b commit=2; b first=3 before=1; b log=1 first=2"),
    ("Log Matching", f"{RIVAL}; c log=22; a term=2 role=follower vote=none log=12"),
    ("Log Matching", f"{STORED}; c term=1 log=1 command=y"),
    ("Log Matching", KEPT_AFTER_SNAPSHOT),
    ("Leader Completeness", "a term=1 role=leader log=1; b term=1 log=1; a commit=1; c term=2 role=leader"),
    ("Own Term", f"{SECOND}; b commit=1"),
    ("Quorum Commit", f"{ELECTED}; a log=1; a commit=1"),
    ("Quorum Commit", f"{ELECTED}; a log=1; a commit=1 | b log=1 ms=0.03"),
    ("Quorum Commit", f"{RIVAL}; b log=2; c commit=1; a commit=1"),
    ("State Machine Safety", f"{RIVAL}; b log=2; c commit=1; a term=2 role=follower vote=none commit=1"),
    (
        "State Machine Safety",
        f"{RIVAL}; b log=2; c commit=1 first=2 before=2; a term=2 role=follower commit=1 vote=none",
    ),
    (
        "State Machine Safety",
        f"{RIVAL}; b log=2; c commit=1; a term=2 role=follower vote=none commit=1 first=2 before=1",
    ),
    ("Saved Before Seen", f"{ELECTED}; a log=1 unsaved=true; b log=1; a commit=1"),
    ("Commit Within Log", f"{STORED}; a commit=1; c term=1 commit=1"),
    ("Monotonic Commit", f"{STORED}; a commit=1; b commit=1; b commit=0"),
    ("Snapshot Term", f"{STORED}; a commit=1; a first=2 before=7"),
    ("Saved Before Seen", f"{ELECTED}; c term=1 vote=a unsaved=true"),
    ("Persistent State", f"{ELECTED}; b boot=1 term=0"),
    ("Persistent State", f"{ELECTED}; c term=1; c down=true; c boot=1 down=false term=0"),
    ("Persistent State", f"{ELECTED}; b boot=1 vote=none"),
    ("Persistent State", f"{STORED}; b boot=1 log="),
]
CORRECT = {
    "the followers are a majority without the leader's disk": (
        f"{ELECTED}; a log=1 unsaved=true; b log=1; c term=1 log=1; a commit=1;"
        "a boot=1 role=follower log= commit=0 unsaved=false"
    ),
    "a follower knows that it forms a majority with the leader": f"{ELECTED}; b log=1 commit=1; a log=1",
    "one line has an old leader's entry and the next term": (
        f"{ELECTED}; a log=1; b term=2 role=candidate vote=b; a term=2 role=follower vote=none; c term=2 log=1"
    ),
    "a snapshot replaces a copy that nobody needs": f"{TWO_COMMITTED}; c term=1 log=11; c log=1 first=2 before=1",
    "a snapshot replaces a conflicting log": f"{KEPT_AFTER_SNAPSHOT} log=12",
    "one line has a snapshot and the next entry": f"{NEEDS_SNAPSHOT}; b log=122; a first=3 before=2 commit=2 log=122",
    "a node keeps the entries after a matching snapshot": f"{TWO_COMMITTED}; b first=2 before=1 commit=1",
    "a leader sends a repeated command before it writes its line": f"{STORED}; b log=11; a log=11",
    "a leader sends before it writes its line": f"{ELECTED}; b log=1; a log=1",
    "a leader sends, and crashes before it writes": f"{ELECTED}; b log=1; a boot=1 role=follower",
    "a winner adds an entry before it sets its role": ELECTED.replace("a role=leader", "a log=1; a; a role=leader"),
    "a leader sends before it saves": f"{ELECTED}; a log=1 unsaved=true; b log=1; a unsaved=false; a commit=1",
    "the line of a voter is missing": "a term=1 role=candidate vote=a; a role=leader n=6",
    "the line of a copy is missing": f"{ELECTED}; a log=1; a commit=1 n=9; c term=1; b log=1",
    "a candidate raises its term a moment later": f"{STORED}; b role=candidate; b term=2 vote=b",
    "a leader saves the term before it steps down": f"{SECOND}; a term=2 vote=none; a role=follower",
    "a voter answers before it writes, and the lines have no numbers": (
        "a n=0; a term=1 role=candidate vote=a; a role=leader; b term=1 vote=a ms=0.1"
    ),
    "a killed node still confirms": f"{ELECTED}; a log=1; b down=true; b log=1; a commit=1",
    "a killed node handles a late answer": f"{SECOND}; a term=2 role=follower vote=none; a boot=1 term=1 vote=a",
    "a killed node asks for votes": f"{ELECTED}; b term=2 role=candidate vote=b; b boot=1 term=1 vote=a role=follower",
    "the test takes the disk before the kill": f"{STORED}; b down=true ms=1; b boot=1 down=false log=",
    "a leader saves its entry later": f"{ELECTED}; a log=1; a boot=1 role=follower log=",
    "the leader is stored as the vote": f"c term=1 role=candidate vote=c; {STORED}; c role=follower vote=a log=1",
    "the leader is stored as the vote, and its log is behind": (
        f"{BEHIND}; c term=2 vote=b; b role=leader; a term=2 role=follower vote=b ms=0.1"
    ),
    "a node refuses to vote, and then stores the leader as the vote": (
        f"{BEHIND}; a term=2 role=follower vote=none; c term=2 vote=b; b role=leader; a vote=b ms=200"
    ),
    "a command has an address": f"{ELECTED}; a log=1 command=0xc000123456; b log=1 command=0xc000abcdef",
    "Figure 2 lowers the commit index": f"{ELECTED}; a log=111; b log=111; a commit=3; b commit=2; b commit=1",
    "other code saves the snapshot": f"{STORED}; a commit=1; a first=2 unsaved=true",
    "roles have other names": "a term=1 role=StateCandidate vote=a; b role=Role.PRE_CANDIDATE; c role=Dead",
}


@pytest.mark.parametrize(("rule", "changes"), BUGS)
def test_a_bug_breaks_its_rule_first_and_all_faces_agree(tmp_path, rule, changes):
    path = tmp_path / "run.jsonl"
    path.write_text(recording(changes.replace("|", ";")))

    answer, timeline = check(path), open_traces([str(path)]).timeline

    first = answer.first
    steps = 1 if changes.endswith("unsaved=true") else 2  # One line proves that a change is not saved.
    steps += rule in ("Needless Truncation", "Current Leader", "State Machine Safety")  # The leader's entry, too.
    steps += rule == "Vote Once" and "vote=none" in changes
    steps += 2 * (rule == "Quorum Commit")  # Two more lines show the logs of the other nodes.
    assert (first.invariant, first.line, len(first.steps)) == (rule, answer.lines - changes.count("|"), steps)
    assert [timeline.origin(it.event).line for it in first.steps] == [it.line for it in first.steps]
    (finding,) = diagnose(timeline).findings
    assert (finding.headline, finding.main, finding.do_first[0].text) == (first.text, first.event, first.rule.look_at)
    show = Show(tell(timeline))
    assert [show.scene(it, 9_000) for it in range(len(show.beats))][-1].sentence == first.text


@pytest.mark.parametrize(
    ("rule", "changes"),
    [
        ("Election Quorum", "a term=1 role=candidate vote=a; b term=1 role=candidate vote=b; a role=leader; c term=1"),
        ("Quorum Commit", f"{ELECTED}; a log=1; a commit=1; b term=2 role=candidate vote=b; c term=2 vote=b"),
    ],
)
def test_without_numbers_later_lines_prove_a_minority(tmp_path, rule, changes):
    (tmp_path / "run.jsonl").write_text(recording(f"a n=0; {changes}"))

    assert check(tmp_path / "run.jsonl").first.invariant == rule


@pytest.mark.parametrize("later", ["a", "a commit=1"])
def test_a_follower_that_commits_on_a_minority_gets_advice_for_followers(tmp_path, later):
    changes = f"a term=1 role=candidate vote=a; c term=1 vote=a; {STORED}; b commit=1; {later}"
    (tmp_path / "run.jsonl").write_text(recording(changes, "abcde"))

    first = check(tmp_path / "run.jsonl").first

    assert first.text == "b commits entry 1, but the entry is on only 2 of 5 nodes."
    assert "leaderCommit" in first.rule.advice


def test_the_docs_explain_each_field():
    page = (Path(__file__).parents[2] / "docs" / "recordings.md").read_text()

    assert [it for it in Line.__struct_fields__ if f"| `{it}` |" not in page] == []


def test_the_docs_list_each_rule():
    page = (Path(__file__).parents[2] / "docs" / "own-raft.md").read_text()

    assert [
        name for name, it in TEXTS_BY_RULE.items() if f"| {name} | {it.sentence} | {it.section} |" not in page
    ] == []


def test_each_rule_has_a_bug_here():
    assert {rule for rule, _ in BUGS} == set(TEXTS_BY_RULE)


@pytest.mark.parametrize("habit", CORRECT)
def test_a_habit_of_correct_code_breaks_no_rule(tmp_path, habit):
    (tmp_path / "run.jsonl").write_text(recording(CORRECT[habit]))

    assert check(tmp_path / "run.jsonl").broken == ()


@pytest.mark.sample
@pytest.mark.parametrize("seed", range(8))
def test_a_random_run_of_our_engine_breaks_no_rule(tmp_path, seed):
    assert false_alarms(from_engine(seed), tmp_path) == []


@pytest.mark.skipif(not CASES, reason="needs the recordings in ../shared")
def test_real_recordings_break_the_right_rule_or_none(tmp_path):
    for case in CASES:
        answer = check(SHARED / f"{case['name']}.jsonl.gz")
        found = (answer.first.invariant, answer.first.line) if answer.first else (None, None)
        if found[0] == "Own Term" and found[1] > case["line"]:  # A harmful commit replaces the first, harmless one.
            assert not answer.first.is_harmless
            found = found[0], case["line"]
        assert found == (case["rule"], case["line"]), case["name"]
        assert "election timer" not in "".join(notes_of(answer)), case["name"]
    for case in [it for it in CASES if not it["rule"]][::20]:
        assert false_alarms(from_shared(case["name"]), tmp_path) == []


def test_an_entry_of_an_old_leader_is_not_told_as_a_needless_truncation(tmp_path):
    (tmp_path / "run.jsonl").write_text(recording(f"{RIVAL}; b log=2; b log=1"))

    assert "an entry that leader c doesn't have" in str(check(tmp_path / "run.jsonl").first)


@pytest.mark.parametrize("changes", ["b log=1", "b log=2; b log=1"])
def test_in_a_term_with_two_leaders_a_node_may_follow_the_second_one(tmp_path, changes):
    path = tmp_path / "run.jsonl"
    path.write_text(recording(f"{RIVAL}; a term=2 role=candidate; a role=leader; {changes}"))

    rules = {it.invariant for it in check(path).broken}

    assert "Election Safety" in rules
    assert "Current Leader" not in rules


@pytest.mark.parametrize(
    "changes",
    [
        f"{SECOND}; a log=11; b log=11; c log=11",
        f"{STORED}; b log=11; a commit=1; a log=111; c term=1 log=1; b term=2 role=candidate vote=b; "
        "c term=2 vote=b; b role=leader; c log=111",
    ],
    ids=["the leader gives its entry an old term", "followers always append"],
)
def test_entries_from_the_current_leader_do_not_break_current_leader(tmp_path, changes):
    (path := tmp_path / "run.jsonl").write_text(recording(changes))

    assert "Current Leader" not in {it.invariant for it in check(path).broken}


@pytest.mark.parametrize(
    "changes",
    [
        f"{STORED}; b log=1MANY; a commit=1",
        f"{ELECTED}; a log=MANY; b log=MANY command=y",
        f"{SECOND}; c log=1; c log=1MANY",
        f"{SECOND}; a log=1MANY; c log=1MANY",
        f"{SECOND}; b log=12MANY",
    ],
)
def test_more_wrong_entries_need_no_more_proofs(changes, tmp_path):
    counts = []
    for entries in (10, 100):
        (tmp_path / "run.jsonl").write_text(recording(changes.replace("MANY", "1" * entries)))
        with patch.object(Findings, "add", autospec=True, side_effect=Findings.add) as add:
            assert check(tmp_path / "run.jsonl").broken
        counts.append(add.call_count)

    assert counts[0] == counts[1]


def test_a_follower_is_not_the_creator_of_an_entry_that_its_leader_sends_with_an_old_term(tmp_path):
    second = "b term=2 role=candidate vote=b; c term=2 vote=b; b role=leader"
    (path := tmp_path / "run.jsonl").write_text(recording(f"{ELECTED}; {second}; c log=1; b log=1; a"))

    assert "c creates entry 1, but it is not the leader." not in [it.text for it in check(path).broken]


@pytest.mark.parametrize("changes", ["b first=3 before=1", "c log=122; c first=3 before=7 commit=2"])
def test_a_wrong_term_in_a_snapshot_does_not_make_the_later_entries_wrong(tmp_path, changes):
    (path := tmp_path / "run.jsonl").write_text(recording(f"{NEEDS_SNAPSHOT}; b log=122; {changes}"))

    assert [it.invariant for it in check(path).broken] == ["Snapshot Term"]
