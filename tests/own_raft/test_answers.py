"""What `raftlab check` and the other commands say about a recording."""

import json
import random
import re

import pytest
from click.testing import CliRunner
from msgspec.structs import replace

from raftlab.cli import main
from raftlab.cli.check.text import offer_debugger, print_answer
from raftlab.core.errors import RaftlabError, TraceError
from raftlab.diagnose import diagnose
from raftlab.own_raft.answer import check, limits
from raftlab.scene.cells.drawing import CellDrawing
from raftlab.scene.colours import DARK
from raftlab.scene.moment import Moments
from raftlab.scene.show import Show
from raftlab.scene.story import tell
from raftlab.session import open_traces
from raftlab.session.places import parse_place
from raftlab.view.describe import describe
from tests.own_raft.lines import AGAIN, DOUBLE_VOTE, ELECTED, NEEDS_SNAPSHOT, SECOND, STORED, UNREST, recording
from tests.own_raft.paragraphs import as_text, notes_of
from tests.own_raft.recordings import by_timer, from_engine, write

KILLED = "a down=true; b down=true; c down=true"
INSTALLS = "a log=12 first=3 before=2 commit=2"
FORGETS_TWICE = "a log=11; b log=11; a commit=2; b commit=2; b boot=5 commit=0; b commit=1; b boot=6 commit=0"
OLD_LOG = "a boot=1 down=false commit=0 log=111 first=1"


@pytest.fixture
def path(tmp_path):
    return tmp_path / "run.jsonl"


def run(*words):
    return CliRunner().invoke(main, list(map(str, words)))


def test_check_shows_both_votes(path):
    path.write_text(recording(DOUBLE_VOTE))

    text, (document,) = run("check", path), json.loads(run("check", path, "--format", "json").stdout)

    assert text.exit_code == 1
    for part in (
        "a votes twice in term 1.",
        "run.jsonl:4",
        "run.jsonl:6",
        "second vote (for b).\n\nLook",
        "raftlab debug",
    ):
        assert part in text.stdout
    assert "Each row shows the votes for one candidate in term 1:" in text.stdout
    assert document["broken"] == [
        {"invariant": "Vote Once", "event": 12, "line": 6, "text": "a votes twice in term 1."}
    ]


@pytest.mark.parametrize(
    ("changes", "is_untested"),
    [
        (f"{STORED}; a commit=1; b commit=1", True),
        (STORED, False),  # This run gets advice about its missing commit.
        (f"{SECOND}; b log=12; c log=12; a log=11; a term=2 role=follower vote=none log=12", False),
    ],
)
def test_a_clean_result_proves_nothing(path, changes, is_untested):
    text = said(path, changes)

    assert "This doesn't prove that your Raft is correct." in text
    assert ("no node deletes an entry" in text) == is_untested
    assert 'see "If all tests pass, and no rule breaks" in `raftlab guide own-raft`.' in text


def test_one_run_with_a_deletion_is_enough(path):
    other = path.with_name("other.jsonl")
    path.write_text(recording(STORED))
    other.write_text(recording(f"{SECOND}; b log=12; c log=12; a log=11; a term=2 role=follower vote=none log=12"))

    assert "no node deletes an entry" not in limits([check(path), check(other)])


@pytest.mark.parametrize(("lines", "has_bars"), [(31, False), (32, True)])
def test_a_low_terminal_gets_no_picture_of_the_votes(path, lines, has_bars, capsys, monkeypatch):
    path.write_text(recording(DOUBLE_VOTE))
    monkeypatch.setenv("LINES", str(lines))
    monkeypatch.setattr("sys.stdout.isatty", lambda: True)

    print_answer(check(path), with_facts=False)

    assert ("must not give its second vote" in capsys.readouterr().out) == has_bars


def test_check_names_the_later_rules_and_quotes_the_loss_of_data(path):
    text = said(path, f"{STORED}; a commit=1; b commit=1; b vote=none; b vote=c; b log=")

    assert "also breaks Commit Is Final and Needless Truncation." in text
    assert "For Commit Is Final, see run.jsonl:13: b deletes the committed" in text


def test_events_show_a_reset_vote_and_simulated_times_without_a_date(path):
    path.write_text(recording(f"{ELECTED}; b vote=none"))

    assert (
        "  00:00:00.070  b       Node b resets its vote, although it is still in term 1." in run("events", path).stdout
    )


def test_a_vote_that_is_lost_in_a_restart_is_not_called_reset(path):
    path.write_text(recording(f"{ELECTED}; b boot=1 vote=none"))

    text = run("events", path).stdout

    assert "restarts" in text
    assert "resets its vote" not in text


@pytest.mark.parametrize(("start_s", "is_real"), [(0, False), (86_400, False), (1_800_000_000, True)])
def test_only_a_real_clock_has_a_date_and_a_start_time(path, start_s, is_real):
    path.write_text(recording(f"a ms={start_s * 1000}; {ELECTED}").split("\n", 3)[3])

    assert bool(re.search(r"\d{4}-\d\d-\d\dT", run("events", path).stdout)) == is_real
    assert (check(path).start_us is not None) == is_real


@pytest.mark.parametrize("log", ["", "1"])
def test_the_commit_of_an_old_entry_is_called_safe_only_if_all_nodes_have_it(path, log):
    assert ("This time the commit is safe" in said(path, f"{SECOND}; c log={log}; b commit=1")) == bool(log)


COMMITTED_AGAIN = f"{STORED}; a commit=1; b term=2 role=candidate vote=b; c term=2 vote=b; b role=leader; b commit=1"


def test_the_commit_of_an_old_entry_is_harmless_if_an_earlier_leader_has_committed_it(path):
    assert "the leader of term 1 had already committed the entry." in said(path, COMMITTED_AGAIN)
    assert check(path).first.is_harmless


def test_the_commit_of_another_entry_at_the_same_index_is_not_safe(path):
    second = "b term=2 role=candidate vote=b; c term=2 vote=b; b role=leader log=2"
    third = "b term=3 role=candidate vote=b; c term=3 vote=b; b role=leader; b commit=1"
    path.write_text(recording(f"{ELECTED}; a log=1 commit=1; {second}; {third}"))

    (found,) = (it for it in check(path).broken if it.invariant == "Own Term")

    assert not found.is_harmless
    assert "This time" not in found.text


def test_an_earlier_commit_by_a_follower_makes_no_commit_harmless(path):
    path.write_text(recording(COMMITTED_AGAIN.replace("a commit=1", "b commit=1; b boot=5 commit=0")))

    assert [it.is_harmless for it in check(path).broken if it.invariant == "Own Term"] == [False]


def test_own_term_prefers_an_entry_that_no_node_has_committed_yet(path):
    third = "b log=12; c log=12; c term=3 role=candidate vote=c; b term=3 role=follower vote=c; c role=leader"

    assert "Leader c commits entry 2" in said(path, f"{COMMITTED_AGAIN}; {third}; c commit=2")


def test_a_commit_stays_dangerous_if_a_follower_records_it_before_its_leader(path):
    assert "This time" not in said(path, f"{SECOND}; a term=2 role=follower vote=none; a commit=1; b commit=1")
    assert check(path).first.invariant == "Own Term"


def test_a_saved_trace_marks_the_voter_in_both_bars(path):
    path.write_text(recording(DOUBLE_VOTE))
    run("import", path, "-o", f"{path}.trace")

    bars = Moments(open_traces([f"{path}.trace"]).timeline).scene(12, "").after.bars

    assert [(it.node, it.counted, it.twice) for it in bars] == [("a", ("a",), "a"), ("b", ("b", "a"), "a")]


@pytest.mark.parametrize(("late_ms", "has_clock", "is_found"), [(1, True, True), (500, True, False), (1, False, False)])
def test_elections_against_a_connected_leader_point_to_the_timer(path, late_ms, has_clock, is_found):
    elections = (
        f"{new} term={term} role=candidate vote={new} ms=300; {old} term={term} role=follower vote={new} ms={late_ms};"
        f"{new} role=leader"
        for term, (new, old) in enumerate(["ab", "ba"] * 3, 1)
    )
    text = recording(";".join(elections) if has_clock else ";".join(it + "; c" * 100 for it in elections))
    path.write_text(text if has_clock else re.sub(r'"t": [\d.]+, ', "", text))

    for result in (run("check", path), run("diagnose", path)):
        assert (result.exit_code, "resets its election timer" in " ".join(result.stdout.split())) == (0, is_found)


@pytest.mark.parametrize(
    ("old", "new", "message"),
    [
        ('"role": "leader"', '"role": "2"', ":6: `role` must be"),
        ('"commit": 0', '"commit": -1', ":1: `commit` must be"),
        ('"last": 1,', "", ":7: this line has no field `last`"),
        ('"last": 1,', '"last": -1,', ":7: `last` must be"),
        ('"last": 1,', '"first": 0, "last": -1,', ":7: `first` is 0"),
        ('[[1, 1, "x"]]', '[[2, 1, "x"]]', ":7: `log` must list"),
        ('[[1, 1, "x"]]', '[[1, "term", "command"]]', "not a dict"),
        ('"log": []', '"log": [[1, 0, "None"]]', ":1: entry 1 has term 0"),
        ("}\n", "}", ":1: this line is not one JSON object"),
        ('"', "", "this file is not a recording"),
        ('"x"', r'"\ud83d"', ":7: this line has only half"),
        ('"x"', r'"\udc00 and more"', ":7: this line has only half"),
        pytest.param('"x"', "[" * 50_000 + "]" * 50_000, ":7: this line has too many levels", id="deep"),
        ('"commit": 0', f'"commit": {2**64 - 1}', ":1: `commit` has a number that is too large"),
    ],
)
def test_a_wrong_line_gets_advice(path, old, new, message):
    path.write_text(recording(STORED).replace(old, new))

    result = run("check", path)

    assert result.exit_code == 2
    assert message in result.stderr


def test_other_output_and_half_a_last_line_are_left_out(path):
    path.write_text(f'=== RUN Test\n{recording(DOUBLE_VOTE)}{{"t": 1, "no')

    answer = check(path)

    assert answer.first.line == 7
    assert "incomplete" in notes_of(answer)[0]


def test_a_recording_can_begin_in_the_middle_of_a_run(path):
    lines = recording(f"{STORED}; a commit=1; b commit=1; c term=1").splitlines()
    path.write_text("\n".join(lines[-3:]))

    answer = check(path)

    assert not answer.broken
    assert "every change" in notes_of(answer)[0]


def test_a_story_does_not_call_too_few_recorded_votes_a_majority(path):
    path.write_text(recording("a term=1 role=candidate vote=a; a role=leader").replace("{", '{"every":"timer",', 1))

    beats = tell(open_traces([str(path)]).timeline).beats

    assert [it.reason for it in beats if it.kind == "elect.win"] == [""]


def test_an_empty_restart_of_all_nodes_can_be_a_second_test(path):
    path.write_text(recording(f"{STORED}; {AGAIN}"))

    assert "lost their saved state" in notes_of(check(path))[0]
    assert check(path).first is None


@pytest.mark.parametrize("seed", range(4))
def test_the_events_lead_to_the_recorded_states(path, seed):
    states = from_engine(seed)
    states = by_timer(states, 0.3) if seed % 2 else states
    timeline = open_traces([str(write(path, states))]).timeline

    for line, position in {timeline.origin(at).line: at for at in range(1, len(timeline))}.items():
        state = states[line - 1]
        node = timeline.state(position).nodes[state["node"]]
        log = [[it.index, it.term, it.text] for it in node.log]
        found = [node.current_term, node.role.value, node.voted_for, node.commit_index, log]
        assert state["down"] or found == [state[it] for it in ("term", "role", "vote", "commit", "log")]


def test_no_values_end_in_a_traceback(path):
    values = {"role": ["leader", "candidate"], "vote": "abc", "node": "abcd", "down": [True], "unsaved": [True]}
    values |= dict.fromkeys(["term", "commit", "last", "first", "before", "boot", "t"], (0, 1, 2, 3, 10**11))
    values["log"] = [[], [[1, 0, None]], [[2, 5, "\x1b"]]]
    for chance in map(random.Random, range(150)):
        text = recording(f"{SECOND}; b log=12; c log=12; b commit=2; b first=2; b boot=1 role=follower")
        lines = list(map(json.loads, text.splitlines()))
        for key in chance.sample(list(values), 3):
            chance.choice(lines)[key] = chance.choice(values[key])
        path.write_text("\n".join(map(json.dumps, lines)))
        try:
            check(path)
        except TraceError:
            continue
        show = Show(tell(open_traces([str(path)]).timeline))
        for number, beat in enumerate(show.beats):
            show.scene(number, 9_000)
            Moments(show.timeline).scene(beat.position, "")


def broken_scene(path, lines):
    path.write_text(recording(lines))
    timeline = open_traces([str(path)]).timeline
    return Moments(timeline).scene(timeline.postings("InvariantBroken")[0], "")


def test_a_long_headline_continues_in_the_second_line(path):
    headline = "Needless Truncation is broken: b deletes entry 1, but its leader has the same entry."
    scene = replace(broken_scene(path, f"{STORED}; b log="), sentence=headline, reason="run.jsonl:9")

    lines = CellDrawing(80, 13, DARK).draw(scene).lines()

    assert " ".join(line.strip() for line in lines[:2]) == f"{headline}   run.jsonl:9"


def test_the_sign_for_earlier_entries_is_beside_the_indexes(path):
    scene = broken_scene(path, f"{STORED}; a log={'1' * 12}; b log={'1' * 12}; b log={'1' * 11}")

    drawn = "\n".join(CellDrawing(80, 13, DARK).draw(scene).lines())

    assert re.search(r"…entry \d+ +\d+", drawn)
    assert "┊" not in drawn


def test_a_former_candidate_is_not_drawn_as_a_candidate(path):
    assert [row.role for row in broken_scene(path, DOUBLE_VOTE).after.rows] == ["former", "candidate", "follower"]


@pytest.mark.parametrize("log", ["1", "11"])
def test_the_picture_has_the_wrong_term_of_a_snapshot(path, log):
    scene = broken_scene(path, f"{STORED}; a commit=1 log={log}; a first=2 before=7")

    assert "term 7" in "".join(CellDrawing(80, 13, DARK).draw(scene).lines())


@pytest.mark.parametrize(
    ("changes", "part"),
    [
        ("a term=2 vote=b", "code that handles a higher term"),
        ("c term=2 vote=b; c role=leader", "0 of 3 votes, but needs 2"),
        ("c term=2; c role=leader", "0 of 3 votes, but needs 2"),
    ],
)
def test_a_leader_without_its_own_vote_is_explained(path, changes, part):
    path.write_text(recording(f"{STORED}; b term=2 role=candidate vote=b; {changes}"))

    assert part in run("check", path).stdout


def test_a_candidate_that_only_keeps_its_role_starts_no_election(path):
    path.write_text(recording("a term=1 role=candidate vote=a; b term=2 role=candidate vote=b; a term=2 vote=b"))

    assert len(open_traces([str(path)]).timeline.postings("BecameCandidate")) == 2


@pytest.mark.parametrize("later", ["a log=12", "a role=follower; b role=leader; b term=3 vote=none; b log=13"])
def test_a_leader_that_stays_shows_that_the_first_leader_did_not_step_down(path, later):
    path.write_text(
        recording(f"{STORED}; b term=2 role=candidate vote=b; c term=2 vote=b; a term=2 vote=none; {later}")
    )

    first = check(path).first

    assert (first.invariant, first.line, [it.role for it in first.steps]) == ("Step Down", 11, ["leader", "leader"])


def test_a_step_has_the_role_of_its_line(path):
    path.write_text(recording(f"{SECOND}; a term=2 vote=none; a term=1 role=follower"))

    assert [it.role for it in check(path).first.steps] == ["leader", "follower"]


@pytest.mark.parametrize(
    ("changes", "part"),
    [
        (
            f"{ELECTED}; c term=1; c term=2 role=candidate vote=c; c term=3; a term=3 role=follower",
            "probably old, because a has not yet started an election in term 3",
        ),
        (
            f"{ELECTED}; c term=1; c term=2 role=candidate vote=c; b term=2",
            "b probably doesn't reset its vote in term 2. b moves to term 2 as a follower, but its vote is still for a,"
            " as in term 1.",
        ),
        ("a term=1 role=candidate vote=a; b term=1 role=candidate vote=b", "no node that becomes the leader"),
        (f"{STORED}; a commit=1; a role=follower commit=0", "raftlab has missed the restart"),
        (f"{ELECTED}; a term=2 role=candidate; b term=2", ""),
        (f"{ELECTED}; b term=2; a term=2 role=candidate", ""),
        (f"{ELECTED}; b term=2", ""),
        (f"{ELECTED}; a role=follower; c term=1; c term=2 role=candidate vote=c; b term=2", ""),
        (f"{ELECTED}; b vote=none", "b resets its vote, although it is still in term 1."),
        (f"{ELECTED}; b vote=none unsaved=true", "b resets its vote, although it is still in term 1."),
        (f"{ELECTED}; b vote=none; b role=candidate vote=b", ""),
        (f"{ELECTED}; a log=11; b log=11; a commit=2; a commit=1", ""),
    ],
)
def test_a_note_appears_only_where_it_fits(path, changes, part):
    path.write_text(recording(changes))

    assert [part in it for it in notes_of(check(path))] == [True] * bool(part)


@pytest.mark.parametrize(
    ("changes", "parts"),
    [
        (
            f"{SECOND}; b log=12; c log=12; c log=11",
            ["with an entry from term 1", "lower than the node's term, refuse"],
        ),
        (f"{SECOND}; b log=12; c log=12; b commit=2; c commit=2; c log=11", ["Commit Is Final", "An old leader can"]),
        (
            f"{SECOND}; a log=11; a term=2 vote=none; b log=12; c log=12; c log=11",
            ["At run.jsonl:13, a is still the leader"],
        ),
        (f"{ELECTED}; a log=1; a commit=1", ["more than half"]),
        (f"{ELECTED}; b vote=none unsaved=true; b vote=c unsaved=false", ["The rule Vote Once"]),
        (f"{ELECTED}; c term=1 vote=a unsaved=true", ["c votes for a, but doesn't save its vote"]),
    ],
)
def test_the_answer_names_the_cause(path, changes, parts):
    path.write_text(recording(changes))

    text = " ".join(run("check", path).stdout.split())

    assert [it for it in parts if it not in text] == []


def said(path, changes):
    path.write_text(recording(changes))
    return " ".join(run("check", path).stdout.split())


@pytest.mark.parametrize(("leaders", "has_hint"), [("xxxxxx.xxxxx", True), ("xxx.xx.xx.xx", False)])
def test_the_timer_hint_needs_most_leaders_but_not_one_series(path, leaders, has_hint):
    changes = [ELECTED]
    for term, mark in enumerate(leaders, 2):  # A leader with an "x" sees the next election at once.
        new, old = "ab" if term % 2 else "ba"
        changes += [
            f"{new} term={term} role=candidate vote={new} ms=300",
            f"{old} term={term} role=follower vote={new} ms={1 if mark == 'x' else 100}; {new} role=leader",
        ]

    assert ("resets its election timer" in said(path, ";".join(changes))) == has_hint


def test_many_elections_can_also_come_from_the_network(path):
    for text in (said(path, UNREST), " ".join(run("diagnose", path).stdout.split())):
        assert "If your test cuts off nodes" in text
        assert not re.search("connected|not cut off|probably", text)


def test_a_candidate_without_its_own_vote_is_not_a_missing_line(path):
    changes = "a term=1 role=candidate; b term=1 role=candidate; a vote=b; b vote=a; a role=leader; b role=leader"

    text = said(path, changes)

    assert [it.invariant for it in check(path).broken] == ["Election Quorum", "Election Safety"]
    assert "a is a candidate in term 1, but the recording doesn't show its vote for itself" in text
    assert "every change" not in text


@pytest.mark.parametrize(
    ("changes", "parts", "wrong"),
    [
        (f"{STORED}; a role=follower log=", ["a itself was the leader"], "its leader"),
        (f"{STORED}; b log=", ["matches the log of leader a", "a leads term 1, and has entry 1"], "itself|First"),
        (
            f"{ELECTED}; a log=11; a term=3 role=follower vote=none; a log=21",
            ["a stores entry 1 from term 1.", "term 2, but keeps entry 2. Entry 2 came after the replaced entry"],
            "entry before it",
        ),
        (
            f"{ELECTED}; a log=11; a term=3 role=follower vote=none log=2; a log=21",
            ["a stores entry 2 from term 1 again"],
            "doesn't delete",
        ),
        (f"{SECOND}; b log=12; c log=22", ["b and c both have entry 2 from term 2"], "twice|again"),
        (f"{SECOND}; b log=122; c log=122; b commit=3; c commit=3; c log=1", ["c deletes entry 2"], "snapshot"),
        (
            f"{SECOND}; b log=122; c log=122; b commit=3; c commit=3; c log=2",
            ["A snapshot that you don't record"],
            "`boot`",
        ),
        (f"{STORED}; a commit=1; a role=follower commit=0", ["Start the recorder each time"], "`boot`"),
        ("a term=1 role=candidate vote=a; a role=leader", ["with only its own vote."], "line is missing"),
        (
            f"{ELECTED}; c term=1 unsaved=true",
            ["This is a bug if c tells others about the change"],
            "must save[^.]* lock",
        ),
        (f"{SECOND}; c log=1; b commit=1", ["Own Term", "This time the commit is safe"], "too early"),
        (f"{ELECTED}; c term=3 role=candidate vote=c", ["the start of an election", "Start the recorder"], "Look at"),
        (f"{ELECTED}; c term=1 vote=a unsaved=true", ["c has not saved its vote in term 1"], "AppendEntries|yet"),
        (f"{ELECTED}; a log=1 unsaved=true; b log=1; a commit=1", ["no majority has saved it"], "counts"),
        (f"{ELECTED}; b log=1; a", ["in the next line from a (line 8), its log doesn't have"], "has sent"),
    ],
)
def test_the_answer_says_only_what_the_recording_shows(path, changes, parts, wrong):
    text = said(path, changes)

    assert [it for it in parts if it not in text] == []
    assert not re.search(wrong, text.replace("votes for itself", ""))


def test_a_commit_before_the_first_term_is_a_mistake_in_the_recording(path):
    path.write_text(recording(ELECTED).replace('"commit": 0', '"commit": 1'))

    with pytest.raises(TraceError, match="only if your first real entry"):
        check(path)


def test_a_hint_names_its_recording_if_there_are_several(path):
    other = path.with_name("other.jsonl")
    other.write_text(recording(ELECTED))
    path.write_text(recording("a term=1 role=candidate vote=a"))

    assert "run.jsonl:\nThe recording shows no node" in run("check", other, path).stdout


@pytest.mark.parametrize(("later", "has_note"), [("null", True), ("false", False)])
def test_a_note_says_that_the_code_never_calls_saved(path, later, has_note):
    text = said(path, f"a unsaved=null; b unsaved=null; c unsaved=null; {ELECTED}; a unsaved={later} log=1")
    path.write_text("\n".join(path.read_text().splitlines()[3:]))

    assert "Saved Before Seen" not in text
    assert ["can't check the rule Saved Before Seen" in it for it in notes_of(check(path))] == [True] * has_note


def test_the_page_names_the_line_of_a_proof_only_once(path):
    path.write_text(recording(DOUBLE_VOTE))
    page = path.with_name("bug.html")

    run("check", path, "--html", page)

    assert "run.jsonl:6</small>" in page.read_text()


@pytest.mark.parametrize(("crash", "has_note"), [("", True), ("b down=true;", False)])
def test_a_loss_without_a_recorded_crash_names_the_field_down(path, crash, has_note):
    text = said(path, f"{STORED}; {crash} b boot=1 down=false log=")

    assert "b loses entry 1" in text
    assert ("the field `down`" in text) == has_note


@pytest.mark.parametrize(
    "changes",
    [
        re.sub(r"term=(\d)", lambda it: f"term={2 * int(it[1])}", UNREST),
        re.sub(r"(term=(\d) role=candidate vote=. ms=300;)", r"\1 c boot=\2 ms=1;", UNREST),
        ";".join(
            f"{new} term={term} role=candidate vote={new} ms=50; c term={term} vote={new} ms=1; {new} role=leader ms=1;"
            f"{old} term={term} role=follower vote=none ms=20"
            for term, (new, old) in enumerate(["ab", "ba"] * 3, 1)
        ),
    ],
    ids=["skipped terms", "restarts", "the old leader hears only of the win"],
)  # fmt: skip
def test_some_series_of_elections_are_no_sign_of_a_wrong_timer(path, changes):
    path.write_text(recording(changes))

    assert not any(it.kind == "timer-not-reset" for it in check(path).hints)


def test_a_leader_that_has_stepped_down_is_not_disturbed(path):
    assert "has a leader" not in said(
        path, UNREST.replace("role=leader", "role=leader; a role=follower; b role=follower")
    )


@pytest.mark.parametrize(
    ("changes", "commits"), [(SECOND, "no committed entry"), (f"{SECOND}; a commit=1", "ever reaches is 1")]
)
def test_a_recording_without_a_broken_rule_gets_facts(path, changes, commits):
    for text in (said(path, changes), " ".join(run("diagnose", path).stdout.split())):
        for part in ("2 elections with a winner", "winner is b, in term 2", commits):
            assert part in text


def test_the_page_explains_dashed_entries_and_gives_each_sentence_of_a_proof_its_own_line(path):
    path.write_text(recording(f"{STORED}; b log="))
    page = path.with_name("bug.html")

    run("check", path, "--html", page)

    assert "entry is dashed" in page.read_text()
    assert "colour shows the highest term" in page.read_text()
    assert "run.jsonl:9  b  term 1  follower\n" in page.read_text()


@pytest.mark.parametrize(("later", "has_note"), [("c boot=1 term=0 unsaved=false", True), ("c vote=a", False)])
def test_an_unsaved_change_just_before_a_restart_names_the_field_down(path, later, has_note):
    assert ("the field `down`" in said(path, f"{ELECTED}; c term=1 vote=a unsaved=true; {later}")) == has_note


@pytest.mark.parametrize(
    ("changes", "lines"),
    [
        (f"{STORED}; b log=", [7, 8, 9]),
        (f"{SECOND}; c log=1; c log=", [11, 12, 13]),
        (
            f"{STORED}; c term=1 log=1; b term=2 role=candidate vote=b; c term=2 vote=b; b role=leader; c log=",
            [9, 12, 13],
        ),
        (f"{ELECTED}; a log=1 n=0; b log=1; b log=11; b log=1; a log=11", [9, 10]),
    ],
)
def test_the_proof_of_a_needless_truncation_has_the_line_of_the_leader(path, changes, lines):
    path.write_text(recording(changes))

    first = check(path).first

    assert (first.invariant, [it.line for it in first.steps]) == ("Needless Truncation", lines)


@pytest.mark.parametrize("ms", [0.03, 10])
def test_a_majority_that_comes_too_late_in_lines_without_numbers_is_not_a_clean_result(path, ms):
    text = said(path, f"a n=0; {ELECTED}; a log=1; a commit=1; b log=1 ms={ms}")

    assert "perhaps a rule is broken" in text
    assert "give each line a number" in text


def files_of_nodes(folder, changes):
    lines = recording(changes).splitlines(keepends=True)
    for node in "abc":
        (folder / node).write_text("".join(it for it in lines if f'"node": "{node}"' in it))
    return [folder / it for it in "abc"]


def test_several_files_say_that_the_order_of_their_lines_is_unknown(tmp_path):
    (note,) = notes_of(check(*files_of_nodes(tmp_path, f"{ELECTED}; a log=1; a commit=1; b log=1")))

    assert "order" in note


def test_in_several_files_a_wrong_vote_can_have_a_later_time_than_the_win(tmp_path):
    changes = f"{ELECTED}; a log=1; b term=2 role=candidate vote=b; b role=leader; a term=2 role=follower vote=b"

    assert check(*files_of_nodes(tmp_path, changes)).first.invariant == "Vote Up To Date"


@pytest.mark.parametrize(("last", "is_undecided"), [("a commit=1", True), ("b log=1; a commit=1", False)])
def test_missing_votes_neither_hide_nor_cause_a_doubt_about_a_majority(path, last, is_undecided):
    text = said(path, f"a n=0; a term=1 role=candidate; b term=1; a role=leader; a log=1; {last}")

    assert ("perhaps a rule is broken" in text) == is_undecided


def lost_elections(terms, nodes="bc", apart_ms=1):
    """Return changes in which these nodes start an election in each of the terms after term 1."""
    return ";".join(
        f"{node} term={term} role=candidate vote={node} ms={200 if node == nodes[0] else apart_ms}"
        for term in range(2, 2 + terms)
        for node in nodes
    )


@pytest.mark.parametrize(
    ("changes", "terms", "blames_timeout"),
    [
        (lost_elections(1), "term 2.", False),
        (lost_elections(4), "terms 2 to 5.", False),
        (lost_elections(12), "terms 2 to 13.", True),
        (lost_elections(12, apart_ms=60), "terms 2 to 13.", False),
        (lost_elections(12, nodes="c"), "terms 2 to 13.", False),
        (f"{lost_elections(12)}; a term=13 role=follower vote=b; b role=leader", "", False),
    ],
    ids=["one term", "by chance", "together", "apart", "no majority", "a winner at the end"],
)
def test_the_facts_name_the_last_terms_without_a_winner(path, changes, terms, blames_timeout):
    for text in (said(path, f"{ELECTED}; {changes}"), " ".join(run("diagnose", path).stdout.split())):
        assert "no broken rule" in text or "no rule broken" in text
        assert (f"no winner in {terms}" in text) == bool(terms)
        assert ("random timeout" in text) == blames_timeout


def test_without_a_clock_no_advice_blames_the_timeouts(path):
    # Node a restarts 50 times between two terms. So the two candidates of a term seem close, if you count events.
    starts = [f"b term={it} role=candidate vote=b; c term={it} role=candidate vote=c" for it in range(1, 11)]
    terms = (f"a boot={it + 5}" if it % 51 else starts[it // 51] for it in range(510))
    changes = f"{';'.join(terms)}; a term=10 vote=b; b role=leader"
    path.write_text(re.sub(r'"t": [\d.]+, ', "", recording(changes)))

    assert "random timeout" not in check(path).advice.text


@pytest.mark.parametrize(
    ("log", "part"), [("", "doesn't have the committed entry 1"), ("2", "its entry 1 is not the committed one")]
)
def test_a_leader_without_a_committed_entry_has_no_entry_or_a_different_one(path, log, part):
    path.write_text(recording(f"{STORED}; a commit=1; c term=2 role=leader vote=c log={log}"))

    assert [part in it.text for it in check(path).broken if it.invariant == "Leader Completeness"] == [True]


def test_the_debugger_says_that_it_only_assumes_the_arrival_of_a_vote(path):
    said(path, ELECTED)

    texts = [describe(it) for it in open_traces([str(path)]).timeline.events()]

    assert "raftlab assumes that the vote of b reaches a." in texts
    assert not any("counts the vote of" in it for it in texts)


@pytest.mark.parametrize(("last", "is_undecided"), [("a commit=1", True), ("b log=1; a commit=1", False)])
def test_json_and_gradescope_show_a_doubt_about_a_majority(path, last, is_undecided):
    path.write_text(recording(f"a n=0; {ELECTED}; a log=1; {last}"))
    points = path.with_name("results.json")

    result = run("check", path, "--format", "json", "--gradescope", points, "--strict")

    (test,) = json.loads(points.read_text())["tests"]
    assert (result.exit_code, json.loads(result.stdout)[0]["undecided"]) == (0, is_undecided)
    assert (test["score"], "you lose no point for this" in test["output"]) == (1, is_undecided)


@pytest.mark.parametrize(
    ("changes", "has_note"),
    [
        ("b down=true ms=2; b boot=1 down=false log=", True),
        ("b boot=1 log= ms=2", True),
        ("b down=true ms=2; b boot=1 down=false", False),
        ("b down=true ms=6; b boot=1 down=false log=", False),
        ("a log=11; a down=true ms=2; a boot=1 down=false role=follower log=1", False),
    ],
)
def test_a_note_names_a_loss_just_before_a_crash(path, changes, has_note):
    assert ("less than 5 ms later" in said(path, f"{STORED}; {changes}")) == has_note


def test_diagnose_says_what_the_unused_lines_are(path):
    path.write_text(f"hello\n{recording(ELECTED)}")

    assert "1 line (other output, such as your own print lines)" in " ".join(run("diagnose", path).stdout.split())


@pytest.mark.parametrize(
    ("changes", "lines", "text"),
    [
        (
            "a term=1 role=candidate vote=a; b term=1 vote=a; a term=2; a term=3; a role=leader",
            [5, 7, 8],
            "b votes for a, but this vote is for the older term 1.",
        ),
        (f"{ELECTED}; a term=2 role=candidate; a role=leader", [5, 7, 8], "this vote is for the older term 1."),
        (f"{STORED}; a log=11; a commit=2", [3, 8, 9, 10], "The log of b ends at index 1, so b doesn't have entry 2."),
        (f"{ELECTED}; a log=1; a commit=1", [3, 5, 7, 8], "The log of c is empty."),
        (
            f"{SECOND}; b log=12; a log=11; b commit=2",
            [10, 12, 13, 14],
            "a doesn't count for the majority: it stores entry 2 from term 1, not from term 2.",
        ),
    ],
)
def test_the_proof_of_a_missing_majority_shows_the_other_nodes(path, changes, lines, text):
    assert text in said(path, changes)
    assert [it.line for it in check(path).first.steps] == lines


@pytest.mark.parametrize(
    ("changes", "has_hint"),
    [("b log=1; a commit=1; c term=1", True), ("b log=1; a commit=1", False), ("b log=1; c term=1", False)],
)
def test_a_follower_without_the_committed_entries_of_its_term_gets_a_hint(path, changes, has_hint):
    assert ("`nextIndex`" in said(path, f"{ELECTED}; a log=1; {changes}")) == has_hint


def test_a_follower_that_commits_a_wrong_entry_is_compared_with_its_leader(path):
    rival = "b term=2 role=candidate vote=b; c term=2 vote=b; b role=leader; b log=2; c log=2; b commit=1"
    path.write_text(recording(f"{ELECTED}; a log=1; {rival}; a term=2 role=follower vote=none; a commit=1"))

    assert [it.text for it in check(path).first.steps] == [
        "b leads term 2, and has entry 1 from term 2.",
        "b commits entry 1 from term 2.",
        "a raises its commit index from 0 to 1. But its entry 1 is from term 1, so its log differs from the leader's.",
    ]


@pytest.mark.parametrize(
    ("end", "verb"), [("c log=2 commit=1", "stores and commits"), ("c log=2; c commit=1", "stores")]
)
def test_the_proof_of_a_changed_term_says_whether_the_same_line_commits_the_entry(path, end, verb):
    assert f"c {verb} entry 1 with term 2" in said(path, f"{SECOND}; a commit=1; {end}")


@pytest.mark.parametrize(("command", "leader"), [("", "b"), ("x", "b log=2")], ids=["no command", "the leader's term"])
def test_a_follower_is_not_blamed_for_a_changed_term_without_proof(path, command, leader):
    path.write_text(recording(f"{SECOND}; a commit=1; {leader}; c log=2 commit=1").replace('"x"', f'"{command}"'))

    (found,) = (it for it in check(path).broken if it.invariant == "State Machine Safety")

    assert "commit index" in found.rule.checklist[-1]
    assert "own term" not in found.rule.advice


@pytest.mark.parametrize(("role", "has_hint"), [("candidate", True), ("follower", False)])
def test_a_candidate_that_stores_the_entries_of_a_leader_gets_a_hint(path, role, has_hint):
    changes = f"{STORED}; c term=1 role=candidate vote=c; c log=1 role={role}"

    assert ("c is still a candidate" in said(path, changes)) == has_hint


@pytest.mark.parametrize(("change", "is_said"), [("b commit=0", True), ("b commit=0 boot=5", False)])
def test_an_event_says_that_the_commit_index_of_a_running_node_falls(path, change, is_said):
    path.write_text(recording(f"{STORED}; a commit=1; b commit=1; {change}"))
    timeline = open_traces([str(path)]).timeline

    sentences = map(describe, timeline.events(0, len(timeline)))

    assert ("Node b lowers its commit index from 1 to 0." in sentences) == is_said


def test_a_leader_that_stores_many_entries_but_commits_none_gets_the_hint_too(path):
    assert "`nextIndex`" in said(path, f"{ELECTED}; a log=111; c term=1")
    assert "`nextIndex`" not in said(path, f"{ELECTED}; a log=11; c term=1")


def test_the_proof_of_a_second_vote_shows_where_the_first_one_was_reset(path):
    changes = f"{ELECTED}; b vote=null; c term=1 role=candidate vote=c; b vote=c"
    assert "b resets its vote, although it is still in term 1." in said(path, changes)


def test_a_reset_vote_is_no_candidate(path):
    said(path, f"{ELECTED}; b vote=none; c term=1 role=candidate vote=c; b vote=c")

    assert [*check(path).first.votes] == ["a", "c"]


def test_the_debugger_shows_a_kept_vote_as_a_bug_and_not_as_a_new_vote(path):
    said(path, f"{ELECTED}; c term=1; c term=2 role=candidate vote=c; b term=2")
    timeline = open_traces([str(path)]).timeline

    assert ("b", 2) not in [(it.node, it.term) for it in map(timeline.event, timeline.postings("VoteGranted"))]
    assert diagnose(timeline).findings[0].steps[0].text == "Node b moves to term 2, but its vote is still for a."
    assert describe(timeline.event(len(timeline) - 1)) == diagnose(timeline).findings[0].steps[0].text


def test_a_leader_of_term_0_points_to_the_list_of_roles(path):
    text = said(path, "a role=leader; b term=1 role=candidate vote=b")

    assert "list of roles" in text
    assert not re.search("counts the votes|too late", text)
    assert "list of roles" in diagnose(open_traces([str(path)]).timeline).findings[0].do_first[0].reason


def test_an_unsafe_commit_of_an_old_entry_is_shown_before_a_safe_one(path, tmp_path):
    safe = f"{SECOND}; c log=1; b commit=1"
    unsafe = "b log=12; c log=12; c term=3 role=candidate vote=c; b term=3 role=follower vote=c; c role=leader"
    (tmp_path / "short.jsonl").write_text(recording(safe))

    assert "commits entry 2, but" in said(path, f"{safe}; {unsafe}; c commit=2")
    assert "commits entry 2, but" in run("check", tmp_path / "short.jsonl", path).stdout


def test_a_follower_that_must_refuse_the_only_new_entry_gets_the_hint(path):
    assert "`nextIndex`" in said(path, f"{SECOND}; b log=12")
    assert "`nextIndex`" not in said(path, f"{SECOND}; c log=1; b log=12")


@pytest.mark.parametrize(
    ("end", "rule"),
    [
        ("a commit=3", "State Machine Safety"),
        ("a term=3 role=candidate vote=a; c term=3 vote=a; a role=leader", "Leader Completeness"),
    ],
)
def test_equal_last_entries_do_not_hide_a_second_broken_rule(path, end, rule):
    wrong = "a log=11; b log=122; c log=122; b commit=3; a term=2 role=follower vote=none; a log=112"
    path.write_text(recording(f"{SECOND}; {wrong}; {end}"))

    assert [it.invariant for it in check(path).broken] == ["Log Matching", rule]


def test_the_advice_for_a_commit_without_a_majority_is_a_list(path):
    path.write_text(recording(f"{ELECTED}; c term=1; a log=1; a commit=1; b term=2; c term=2"))

    assert "\n  - Ignore answers from older terms.\n" in run("check", path).stdout
    assert " Ignore answers from older terms.\n" in run("diagnose", path).stdout


@pytest.mark.parametrize(
    ("changes", "right", "wrong"),
    [
        (f"{ELECTED}; a commit=1", "placeholder", "leaderCommit"),
        (f"{ELECTED}; b commit=1", "leaderCommit", "placeholder"),
        (f"{ELECTED}; b log=0", "Is this entry the placeholder `log[0]`?", "doesn't prove"),
        (f"{ELECTED}; a log=111; b log=111; b log=", "this entry. The later entries are gone, too.", "replaces"),
        (f"{ELECTED}; a log=111; b log=111; b log=11", "b no longer has this entry.", "later entries are gone"),
        (f"{STORED}; a commit=1", "leaderCommit", "nextIndex"),
        (f"{ELECTED}; a log=1 command={'x' * 60}", "cuts a command after 60", "placeholder"),
        (f"{ELECTED}; a log=1 command={'x' * 59}", "last log index", "cuts a command"),
        (f"{NEEDS_SNAPSHOT}; {INSTALLS}; b log=122", "must set `nextIndex` to 3", "lower `nextIndex`"),
        (
            f"{NEEDS_SNAPSHOT}; {INSTALLS}; b log=122; c log=122; b commit=3; b first=4",
            "needs InstallSnapshot",
            "must set `nextIndex`",
        ),
        (f"{NEEDS_SNAPSHOT}; {INSTALLS}", "last log index", "must set `nextIndex`"),
        (f"{NEEDS_SNAPSHOT}; {INSTALLS}; a down=true; {OLD_LOG}", "another entry 2, from term 1", "without this entry"),
        (f"{SECOND}; a commit=1; b log=12; c log=12", "has entry 2 from its own term", "leaderCommit"),
        (f"{STORED}; a commit=1; b commit=1", "last log index", "leaderCommit"),
        (f"{STORED}; a commit=1; b commit=1; b commit=0", "new leader can also send a lower", "placeholder"),
        (f"{STORED}; a commit=1; b term=2 role=candidate vote=b", "no winner", "leaderCommit"),
        (f"{ELECTED}; a log=111; c term=1", "b and c don't catch up with a", "leaderCommit"),
        (f"{ELECTED}; a log=111; c term=1", "how the leader sets `prevLogIndex`", "leaderCommit"),
        (f"{ELECTED}; a log=111; c term=1; b down=true", "c doesn't catch up with a", "b and c don't"),
        (f"{ELECTED}; a log=111; c term=1; {KILLED}", "b and c don't catch up with a", "(down)"),
        (f"{ELECTED}; a log=111; c term=1; b down=true; a down=true ms=500; c down=true", "b (down)", "c (down)"),
        (f"{ELECTED}; a log=111; c term=1; b down=true; c down=true; a log=1111; a down=true", "catch up", "(down)"),
        (f"{STORED}; {KILLED}", "The leader must also count itself", "(down)"),
        (f"{ELECTED}; b boot=1 vote=c", "b restarts with a vote for c", "votes twice"),
        (f"{ELECTED}; b boot=1 vote=c", "b forgets its vote when it restarts", "every change"),
        (f"{ELECTED}; a log=11; b log=11; b commit=2; b log=1 first=2", "ignore this snapshot", "answers Append"),
        (f"{STORED}; b log=11; a commit=1", "answers AppendEntries", "creates entry"),
        (f"{SECOND}; a log=11; b log=12; b role=follower log=11", "an entry from an older leader", "doesn't have"),
    ],
)
def test_the_explanation_fits_the_mistake(path, changes, right, wrong):
    for text in (said(path, changes), " ".join(run("diagnose", path).stdout.split())):
        assert right in text
        assert wrong not in text


@pytest.mark.parametrize(
    ("before", "after", "is_proven"),
    [
        ("a term=2 role=follower vote=b", "b", True),
        ("a term=2 role=follower vote=none", "a term=3", True),
        ("b", "a log=11", True),
        ("b", "a term=2 role=follower vote=none", True),
        ("b", "a term=3 role=follower vote=none", False),
        ("b", "a boot=1 role=follower", False),
        ("b", "b", False),
        ("b n=0", "a log=11", False),
    ],
)
def test_a_vote_for_a_node_that_is_certainly_no_candidate_is_not_a_missing_line(path, before, after, is_proven):
    start = f"{ELECTED}; a log=1; a commit=1; b term=2 role=candidate vote=b"

    text = said(path, f"{start}; {before}; c term=2 vote=a; {after}")

    assert ("Quorum Commit" in text) == ("c votes for a in term 2" in text) == is_proven


def test_the_hint_for_a_failed_test_is_the_first_paragraph(path):
    said(path, f"{ELECTED}; a log=111")

    assert "early.\n\nraftlab sees" in run("check", path).stdout


def test_a_test_command_needs_two_dashes():
    assert "Write `--` before" in " ".join(run("check", "-n", 2, "pytest").output.split())


@pytest.mark.parametrize("changes", ["a term=3; a log=112 commit=2", "a term=3 log=112 commit=2", "c log=122"])
def test_an_older_entry_at_a_wrong_index_is_the_first_broken_rule(path, changes):
    third = "b log=12; c log=12; b commit=2; b term=3 role=candidate; c term=3; b role=leader"
    path.write_text(recording(f"{SECOND}; a log=11; a term=2 role=follower vote=none; {third}; {changes}"))

    headlines = {
        "a": "a stores `x` at index 3, but leader b has it at index 2.",
        "c": "c already has `x` at index 2, and stores it again at index 3.",
    }
    assert check(path).first.text == headlines[changes[0]]


@pytest.mark.parametrize(("role", "code"), [("candidate", "starts an election"), ("follower", "counts the votes")])
def test_a_leader_cannot_count_a_vote_that_it_gave_away(path, role, code):
    votes = f"a term=1 role=candidate; b term=1 role=candidate; a vote=b role={role}; c term=1 vote=a"
    path.write_text(recording(f"{votes}; a role=leader"))

    for command in ("check", "diagnose"):
        text = run(command, path).stdout
        assert "a votes for b." in text
        assert f"Look at the code that {code}." in text


def test_the_prompt_repeats_the_result_and_only_enter_opens_the_debugger(path, monkeypatch, capsys):
    path.write_text(recording(DOUBLE_VOTE))
    for name in ("sys.stdin.isatty", "sys.stdout.isatty", "click.getchar"):
        monkeypatch.setattr(name, lambda: "d")

    offer_debugger(check(path))

    assert "Vote Once broken: a votes twice in term 1." in capsys.readouterr().out


@pytest.mark.parametrize(
    ("changes", "broken"),
    [
        (f"{STORED}; a commit=1", []),
        (f"{STORED}; a commit=1; d term=1 vote=a; e term=1 vote=a", ["Election Quorum", "Quorum Commit"]),
        (f"{ELECTED}; a log=1; a commit=1", ["Quorum Commit"]),
    ],
)
def test_a_majority_needs_no_node_that_can_be_a_learner(path, changes, broken):
    path.write_text(recording(f"{changes}; c term=1 vote=a; d term=1 log=1; e term=1", "abcde"))

    answer = check(path)

    assert [it.invariant for it in answer.broken] == broken
    assert answer.is_undecided == (not broken)
    assert ("learners" in str(notes_of(answer))) == ("Election Quorum" not in broken)


@pytest.mark.parametrize(
    ("later", "headline"),
    [
        ("c vote=a unsaved=false", None),
        ("c; c term=2", None),
        ("c down=true; c boot=1 down=false term=0 unsaved=false", None),
        ("c; c vote=a", "c votes for a, but doesn't save its vote."),
        ("c log=1", "c stores entry 1, but doesn't save it to disk."),
    ],
)
def test_a_new_term_can_stay_unsaved_until_the_node_votes_or_stores(path, later, headline):
    path.write_text(recording(f"{STORED}; c term=1 unsaved=true; {later}"))

    answer = check(path)

    assert (answer.first and answer.first.text) == headline
    assert bool(answer.hints) != bool(answer.broken)
    assert any("doesn't save this term at once" in it for it in notes_of(answer))


def test_a_forgotten_term_without_a_vote_can_be_safe(path):
    assert "this loss is safe" in said(path, f"{ELECTED}; c term=1; c down=true; c boot=1 down=false term=0")
    assert "this loss is safe" not in said(path, f"{ELECTED}; b term=2 vote=none; b boot=1 term=0")


_ALONE = ";".join(f"c term={term} role=candidate vote=c" for term in range(2, 12))
_THIRD = "b log=12; b term=3 role=candidate; c term=3; b role=leader; b log=123"


@pytest.mark.parametrize(
    ("changes", "right", "wrong"),
    [
        (f"{SECOND}; a log=111; b log=122", "conflict: entry 2 has term 2 on b, but term 1 on a.", "never conflict"),
        (f"{SECOND}; a log=111", "never conflict", "logs conflict"),
        (ELECTED, "all logs are empty", "last log index"),
        (ELECTED, "To step through the run: raftlab debug", "deadlock"),
        (f"{ELECTED}; {_ALONE}", "a and b never reach term 2,", "c never"),
        (f"{ELECTED}; {_ALONE}", "Only c starts elections in these terms.", "c never"),
        (f"{ELECTED}; {_ALONE}; b term=12 role=candidate vote=b", "a never reaches term 2,", "starts elections in"),
        (f"{ELECTED}; {_ALONE}", "look for a deadlock in a and b.", "nextIndex"),
        (f"{ELECTED}; b vote=none; {_ALONE}", "a possible bug", "deadlock"),
        (STORED, "can miss bugs there", "deadlock"),
        (f"{ELECTED}; {_ALONE}; a log=1; b log=1", "a and b never reach term 2", "deadlock"),
        (f"{ELECTED}; {_ALONE}; a down=true; b down=true", "no winner", "deadlock"),
        (f"{SECOND}; c log=1; {_THIRD}", "b 0 3", "nextIndex"),
        (f"{SECOND}; {_THIRD}", "nextIndex", "deadlock"),
        (f"{STORED}; a commit=1; b commit=1; b log=", "If your code takes snapshots", "first entries"),
    ],
)
def test_the_hints_fit_the_recording(path, changes, right, wrong):
    text = said(path, changes)

    assert right in text
    assert wrong not in text


def test_a_disturbing_candidate_is_shown_with_its_own_vote(path):
    path.write_text(recording(UNREST))
    timeline = open_traces([str(path)]).timeline

    assert timeline.state(diagnose(timeline).findings[0].main).nodes["b"].voted_for == "b"


@pytest.mark.parametrize(
    ("text", "line"), [("line 4", 4), ("run.jsonl:6", 6), ("./run.jsonl:6", 6), ("第 4 行", 4), ("line 7", 6)]
)
def test_the_debugger_goes_to_the_last_event_up_to_a_line(path, text, line):
    path.write_text(recording(f"{ELECTED}; a; a log=1"))
    timeline = open_traces([str(path)]).timeline

    position = parse_place(text, timeline)

    assert timeline.origin(position).line == line < timeline.origin(position + 1).line
    with pytest.raises(RaftlabError, match="Type a file and a line"):
        parse_place("other.jsonl:4", timeline)
    with pytest.raises(RaftlabError, match="`line 7`"):
        parse_place("row 4", timeline)


def test_a_line_needs_its_file_if_there_are_several(tmp_path):
    for node in "ab":
        (tmp_path / f"{node}.jsonl").write_text(
            f'{{"node":"{node}","t":1,"term":1,"role":"follower","commit":0,"last":0}}\n'
        )
    timeline = open_traces([f"{tmp_path}/{it}.jsonl" for it in "ab"]).timeline

    with pytest.raises(RaftlabError, match="Type a file and a line"):
        parse_place("line 1", timeline)


def test_one_of_three_nodes_cannot_elect_itself(path):
    path.write_text(recording("a term=1 role=candidate vote=a; a role=leader; b term=1; c term=1"))

    assert [it.text for it in check(path).broken] == ["a leads term 1 with 1 of 3 votes, but needs 2 votes."]


@pytest.mark.parametrize(
    ("changes", "nodes", "start"),
    [
        (f"{STORED}; a commit=1; d term=1", "abcd", "Perhaps a breaks the rule Election Quorum at run.jsonl:7."),
        (
            f"a n=0; {ELECTED}; a log=1; a commit=1; b log=1",
            "abc",
            "Perhaps a breaks the rule Quorum Commit at run.jsonl:9.",
        ),
    ],
)
def test_a_doubt_comes_first_and_names_the_rule_the_node_and_the_line(path, changes, nodes, start):
    path.write_text(recording(changes, nodes))

    text = " ".join(CliRunner().invoke(main, ["check", str(path)]).output.split())

    assert f"perhaps a rule is broken {start}" in text


@pytest.mark.parametrize(
    ("later", "changes"),
    [
        ([[3, 1, "X"]], []),
        ([[3, 1, "c"], [4, 1, "X"]], []),
        ([[3, 1, "c"], [4, 2, "X"]], []),
        ([[3, 2, "X"], [4, 1, "d"]], ["3"]),
    ],
)
def test_an_entry_that_returns_from_a_snapshot_is_in_order_and_replaces_nothing(path, later, changes):
    node = {"node": "a", "term": 2, "role": "follower", "commit": 2, "before": 1}
    logs = [[3, 1, "c"], [4, 1, "d"], [5, 1, "e"]], [[2, 1, "b"], *later]
    path.write_text("".join(json.dumps(node | {"first": it[0][0], "last": it[-1][0], "log": it}) + "\n" for it in logs))

    timeline = open_traces([str(path)], None).timeline

    assert [[it.index, it.term, it.text] for it in timeline.state(len(timeline) - 1).nodes["a"].log] == logs[1]
    text = " ".join(map(describe, timeline.events(0, len(timeline))))
    assert re.findall(r"Node a replaces entr\w+ (\d)", text) == changes


@pytest.mark.parametrize(
    ("node", "ms", "led_ms", "is_cited"),
    [("a", 6, 300, True), ("a", 40, 300, False), ("c", 6, 300, False), ("a", 1, 20, False)],
)
def test_the_timer_hint_cites_an_entry_that_the_candidate_has_just_stored(path, node, ms, led_ms, is_cited):
    last = f"b log=6; {node} term=6 log=6; a term=7 role=candidate vote=a ms={ms}; b term=7 role=follower vote=none"
    path.write_text(recording(f"{UNREST.replace('ms=300', f'ms={led_ms}')}; {last}"))

    text = " ".join(notes_of(check(path)))

    assert (f"a starts an election only {ms} ms after it stored an entry from leader b." in text) == is_cited
    assert ("run.jsonl:23" in text and "run.jsonl:24" in text) == is_cited
    assert ("can be normal" in text) != is_cited
    assert (f"is longer than {ms} ms, a has probably not reset its timer." in text) == is_cited


def test_logs_of_the_same_length_share_one_sentence(path):
    path.write_text(recording(f"{STORED}; c term=1 log=1"))

    assert "All logs end at index 1." in check(path).facts


def test_the_proof_of_a_forgotten_vote_names_the_harm(path):
    path.write_text(recording(f"{ELECTED}; b boot=5 vote=none"))

    assert "So it can vote twice in term 1." in check(path).first.steps[-1].text


@pytest.mark.parametrize(("vote", "first"), [("a", "A vote can arrive late"), ("b", "Check the size")])
def test_an_old_vote_in_the_proof_chooses_the_first_advice(path, vote, first):
    path.write_text(recording(f"a term=1 role=candidate vote=a; b term=1 vote={vote}; a term=2; a role=leader"))

    assert check(path).first.rule.checklist[0].startswith(first)


@pytest.mark.parametrize(
    ("first", "terms", "has_note", "has_hint"),
    [(3, [0], True, False), (3, [-1], True, True), (3, [1, 0], True, True), (3, [1, None], False, False),
     (1, [-1, 0], False, False)],
)  # fmt: skip
def test_a_snapshot_needs_a_term_above_0(path, first, terms, has_note, has_hint):
    node = {"node": "a", "term": 2, "role": "follower", "commit": first - 1, "first": first, "last": first - 1}
    path.write_text("".join(json.dumps(node | {"before": it}) + "\n" for it in terms))

    answer = check(path)

    assert (
        any("snapshot, but `before` is" in it and it.endswith(f":{len(terms)}.") for it in notes_of(answer)) == has_note
    )
    assert bool(answer.hints) == has_hint


@pytest.mark.parametrize(
    ("win", "lines", "first"), [("leader", [10, 11, 12], "Check"), ("candidate", [8, 10, 11, 12], "A vote")]
)
def test_the_proof_shows_the_real_votes_and_no_vote_from_an_earlier_win(path, win, lines, first):
    earlier = f"a term=1 role=candidate vote=a; b term=1 vote=a; c term=1 vote=a; a role={win}"
    path.write_text(recording(f"{earlier}; a term=2 role=candidate; d term=2 vote=a; a role=leader", "abcde"))

    found = check(path).first
    assert [it.line for it in found.steps] == lines
    assert found.rule.checklist[0].startswith(first)


@pytest.mark.parametrize(("log", "first"), [("111", "Append only"), ("11", "Before the node")])
def test_an_entry_at_a_wrong_index_chooses_the_first_advice_for_log_matching(path, log, first):
    again = "a term=2 role=candidate; c term=2 vote=a; a role=leader"
    path.write_text(recording(f"{ELECTED}; a log=11; b log=11 command=y; {again}; c log={log}"))

    found = check(path).first
    assert found.invariant == "Log Matching"
    assert found.rule.checklist[0].startswith(first)


def test_the_bar_of_a_commit_says_whose_entry_it_counts(path):
    path.write_text(recording(f"{SECOND}; b log=12; a log=11; b commit=2"))

    scene = Moments(open_traces([str(path)]).timeline).scene(check(path).first.event, "")

    assert "1 of 3 have b's entry 2" in "".join(CellDrawing(120, 30, DARK).draw(scene).lines())


@pytest.mark.parametrize(("end", "is_kept"), [("b term=2; {restart}", True), ("{restart}; b term=2", False)])
def test_a_node_that_restarts_after_a_vote_has_not_asked_for_it(path, end, is_kept):
    end = end.format(restart="a boot=5 down=false role=follower")

    assert (
        "its vote is still for" in said(path, f"{ELECTED}; a down=true; c term=2 role=candidate vote=c; {end}")
    ) == is_kept


@pytest.mark.parametrize("crash", ["a down=true", "a role=follower; a down=true"])
@pytest.mark.parametrize("end", ["c role=follower", "a boot=5 down=false role=follower"])
def test_a_crashed_node_has_not_asked_for_a_vote(path, crash, end):
    said(path, f"{ELECTED}; {crash}; c term=2 role=candidate vote=c; b term=2; {end}")

    events = run("events", path).stdout

    assert "b moves to term 2, but its vote is still for a." in events
    assert "votes for a in term 2" not in events


def test_a_commit_on_half_of_the_nodes_points_first_to_the_size_of_the_majority(path):
    second = "b term=2 role=candidate vote=b; c term=2 vote=b; d term=2 vote=b; b role=leader"
    first = "a term=1 role=candidate vote=a; b term=1 vote=a; c term=1 vote=a; a role=leader; a log=1"
    path.write_text(recording(f"{first}; {second}; b log=2; c log=2; b commit=1", "abcd"))

    assert check(path).first.rule.checklist[0].startswith("Check the size of the majority")


def test_the_limits_of_a_recording_do_not_sound_like_a_diagnosis(path):
    text = said(path, f"{STORED}; a commit=1; b commit=1")

    assert "So raftlab can miss bugs there." in text
    assert " must " not in text


def test_a_command_that_is_stored_twice_is_shown_at_both_indexes(path):
    later = "a term=2 role=follower vote=none log=11 command=y"
    text = said(path, f"{SECOND}; c log=1; c log=11 commit=1; {later}")
    moments = Moments(open_traces([str(path)]).timeline)

    assert "c already has `x` at index 1, and stores it again at index 2." in text
    assert [(it.node, moments.scene(it.event, "").after.lit) for it in check(path).first.steps] == [("c", 1), ("c", 2)]


def test_the_proof_of_a_wrong_index_shows_the_leader_of_the_headline(path):
    third = "b log=12; c log=12; c term=3 role=candidate vote=c; b term=3 role=follower vote=c; c role=leader"

    assert "leader c has it" in said(path, f"{SECOND}; a log=11; {third}; a term=3 role=follower vote=none; a log=112")
    assert [it.node for it in check(path).first.steps] == ["c", "c", "a"]


def test_a_leader_that_steps_down_late_is_the_first_advice(path, tmp_path):
    text = said(path, f"{SECOND}; a log=11; a term=2 vote=none; b log=12; c log=12; c log=11")
    (tmp_path / "clear").write_text(
        recording(f"{SECOND}; b log=12; c log=12; b commit=2; a term=3 vote=none; a log=13")
    )

    assert text.index("a is still the leader") < text.index("If a sends entries") < text.index("answers AppendEntries")
    assert "the bug is elsewhere. Look at the code that answers AppendEntries." in text
    assert "\n\nIf that code is correct" in run("check", path).stdout
    assert "The rule Step Down" in run("check", path, tmp_path / "clear").stdout


@pytest.mark.parametrize("end", ["c log=1", "c boot=5 log=11", "a log=12; a log=11", "c log=122; c log=121"])
def test_an_old_leader_is_not_blamed_if_it_has_not_sent_the_new_entries(path, end):
    text = said(path, f"{SECOND}; a log=11; a term=2 vote=none; a role=follower; b log=122; c log=12; {end}")

    assert check(path).first
    assert "still the leader" not in text


def test_a_correct_recording_can_end_at_any_line(path):
    lines = recording(f"{STORED}; a commit=1; c term=1; c log=1; b commit=1").splitlines(keepends=True)

    for count in range(1, len(lines) + 1):
        path.write_text("".join(lines[:count]))
        assert "possible bug" not in run("check", path).stdout


def test_json_names_a_possible_bug(path):
    path.write_text(recording(f"{ELECTED}; b vote=none"))

    assert json.loads(run("check", path, "--format", "json").stdout)[0]["possible_bug"]


def test_check_names_the_line_of_a_hint(path):
    text = said(path, f"{ELECTED}; c term=1 role=candidate vote=c; a log=1; c log=1; b log=1")

    assert "See run.jsonl:9." in text
    assert parse_place("run.jsonl:9", open_traces([str(path)]).timeline) == check(path).hints[0].event
    assert "press `g`" not in text


@pytest.mark.parametrize(("name", "other", "count"), [("S0", "c", 1), ("S1", "c", 0), ("S0", "c term=1 vote=none", 0)])
@pytest.mark.parametrize("votes", ["b term=2", "b term=2 vote=c; b term=3 vote=a"])
def test_only_unexplained_votes_for_node_0_get_a_question_about_0(path, votes, name, other, count):
    lines = recording(f"{ELECTED}; {other}; c term=1 vote=a; c term=2 role=candidate vote=c; {votes}; a log=1")
    path.write_text(lines.replace('"a"', f'"{name}"'))

    assert " ".join(notes_of(check(path))).count('0 for "no vote"') == count


@pytest.mark.parametrize(
    ("changes", "right", "wrong"),
    [
        ("a term=1 role=candidate vote=a", "no node that becomes the leader", "Cut off the leader"),
        (f"{ELECTED}; c term=1; c term=2 role=candidate vote=c; a term=2 role=follower", "for itself", "a votes for a"),
        (f"{ELECTED}; a log=1 unsaved=true; b log=1; a commit=1", "the leader appends", "makes this change"),
        (f"{ELECTED}; a log=1; b log=1 unsaved=true", "answers AppendEntries", "lock"),
        (f"{ELECTED}; c term=1 vote=a unsaved=true", "answers RequestVote", "AppendEntries"),
        (f"{ELECTED}; c term=2 role=candidate vote=c unsaved=true", "starts an election", "answers RequestVote"),
        (f"{ELECTED}; a log=11; a command=y", "Leader a changes its entry 1.", "deletes its entry"),
        (f"{ELECTED}; a log=11; a command=y", "command of this entry from `x` to `y`", "no longer has"),
        (f"{ELECTED}; a log=11; a log=1", "Leader a deletes its entry 2.", "changes its entry"),
        (
            f"{SECOND}; a log=11; b log=122; a term=2 role=follower log=112",
            "Its entry 2 is from term 1.",
            "before it is",
        ),
        (f"{ELECTED}; c term=1 role=candidate vote=a; c role=leader", "c becomes the leader, although", "was a cand"),
        (f"{SECOND}; b log=12; c log=12; a log=11; b down=true", "term 1 on a, but term 2 on c", "term 2 on b"),
    ],
)
def test_the_advice_fits_what_the_node_has_done(path, changes, right, wrong):
    text = said(path, changes)

    assert right in text
    assert wrong not in text


def write_each_node(files, changes):
    lines = [json.loads(it) for it in recording(changes).splitlines()]
    for node, file in zip("abc", files, strict=True):
        own = [it for it in lines if it["node"] == node]
        file.parent.mkdir(exist_ok=True)
        file.write_text("".join(json.dumps({**it, "n": n}) + "\n" for n, it in enumerate(own, 1)))


@pytest.mark.parametrize("name", ["b/run.jsonl", "./b/run.jsonl", "run.jsonl", "./run.jsonl"])
def test_the_debugger_finds_a_hint_in_files_with_the_same_name(tmp_path, monkeypatch, name):
    monkeypatch.chdir(tmp_path)
    files = ["a/run.jsonl", name, "c/run.jsonl"]
    write_each_node([tmp_path / it for it in files], f"{ELECTED}; b vote=none")

    answer = check(*files)

    assert parse_place(answer.hints[0].place, open_traces(files).timeline) == answer.hints[0].event


def test_a_snapshot_hint_comes_before_a_timer_hint(path):
    snapshot = {"first": 2, "last": 1, "commit": 1, "before": -1}
    path.write_text("".join(json.dumps(json.loads(it) | snapshot) + "\n" for it in recording(UNREST).splitlines()))

    answer = check(path)

    assert answer.hints[0].place == "run.jsonl:1"
    assert open_traces([str(path)]).timeline.origin(answer.hints[0].event).line == 1


def test_an_old_leader_is_not_blamed_if_the_current_leader_has_the_entry_too(path):
    path.write_text(
        recording(f"{SECOND}; a log=11; a term=2 vote=none; a role=follower; b log=12; c log=12; b log=11; c log=11")
    )

    assert {it.has_earlier_cause for it in check(path).broken if it.line == 18} == {False}


@pytest.mark.parametrize(("vote", "count"), [("a", 1), ("e", 0)])
def test_two_hints_ask_about_0_once_and_only_if_both_votes_are_for_node_0(path, vote, count):
    first = "a term=1 role=candidate vote=a; e term=1 role=candidate vote=e; b term=1 vote=a; c term=1 vote=e"
    second = f"c term=2 role=candidate vote=c; b term=2; d term=2 vote={vote}; a role=follower; e role=follower"
    path.write_text(recording(f"{first}; {second}", "abcde").replace('"a"', '"S0"'))

    text = " ".join(notes_of(check(path)))

    assert [text.count(it) for it in ("its vote is still for", "arrived late", '0 for "no vote"')] == [1, 1, count]


def test_with_several_files_the_last_line_of_a_node_can_explain_an_earlier_vote(path, tmp_path):
    changes = f"{ELECTED}; c term=1; c term=2 role=candidate vote=c; b term=2; a role=follower"
    files = [tmp_path / it for it in "abc"]
    write_each_node(files, changes)

    assert "its vote is still for" in said(path, changes)
    assert not check(*files).hints


@pytest.mark.parametrize("more", ["", "; b vote=none"])
def test_the_debugger_has_the_same_hints_as_check_even_after_an_import(path, more):
    path.write_text(recording(f"{ELECTED}; c term=1 role=candidate vote=c; a log=1; c log=1; b log=1{more}"))
    run("import", path, "-o", trace := path.with_suffix(".trace"))

    for file in (path, trace):
        findings = diagnose(open_traces([str(file)]).timeline).findings
        assert "c is still a candidate" in " ".join(it.headline for it in findings)
        assert [(it.headline, it.main) for it in findings] == [(it.text, it.event) for it in check(path).hints]


def test_diagnose_gives_the_advice_of_a_hint(path):
    path.write_text(recording(f"{ELECTED}; b vote=none"))

    assert "Reset the vote only when a new term begins." in " ".join(run("diagnose", path).stdout.split())


def test_diagnose_leaves_out_a_hint_if_the_trace_ends_before_its_event(path):
    path.write_text(recording(f"{ELECTED}; b vote=none"))
    run("import", path, "-o", trace := path.with_suffix(".trace"))
    trace.write_text("".join(trace.read_text().splitlines(keepends=True)[: 1 + check(path).hints[0].event]))

    assert "finds no broken rule" in run("diagnose", trace).stdout


def test_a_longer_recording_with_a_new_hint_replaces_its_trace_without_a_copy(path):
    for changes in (ELECTED, f"{ELECTED}; b vote=none"):
        path.write_text(recording(changes))
        assert run("import", path, "-o", path.with_suffix(".trace")).exit_code == 0

    assert {it.name for it in path.parent.glob("run*")} == {"run.jsonl", "run.trace"}


def test_a_hint_about_a_line_without_an_event_points_to_the_line_before(path):
    path.write_text(recording(f"{STORED}; a commit=1; a first=2 before=1; a before=0; b commit=1"))

    (hint,) = check(path).hints

    assert (hint.place, open_traces([str(path)]).timeline.origin(hint.event).line) == ("run.jsonl:11", 10)


@pytest.mark.parametrize("changes", [f"{ELECTED}; b vote=none", UNREST], ids=["one line", "with proofs"])
def test_a_hint_keeps_its_lines_when_porcupine_adds_events(path, changes):
    def origins(*files):
        timeline = open_traces(list(map(str, files))).timeline
        (hint,) = timeline.header.hints
        return [timeline.origin(at) for at in (hint.event, *dict(hint.proofs))]

    path.write_text(recording(changes))
    data = json.dumps([{"History": [{"Start": 1, "End": 2, "Description": "get"}]}])
    (page := path.with_suffix(".html")).write_text(f"<title>Porcupine</title>\nconst data = {data}\n")

    assert origins(path, page) == origins(path)


def test_a_timer_hint_names_its_line_once(path):
    assert said(path, UNREST).count(check(path).hints[0].place) == 1


@pytest.mark.parametrize(
    ("changes", "advice"),
    [
        (f"{STORED}; c term=2 role=candidate vote=c; b term=2 vote=c", "that the candidate sends"),
        ("a term=1 role=candidate vote=a; a role=leader", "`voteGranted`"),
        (f"{ELECTED}; a term=2 role=candidate; a role=leader", "`voteGranted`"),
        (f"{SECOND}; c log=2; b", "its entry 1 is from term 1."),
        (f"{SECOND}; c log=2; b", "keep each entry's own term"),
        (f"{SECOND}; b log=12; c log=22 command=y", "keep each entry's own term"),
    ],
)
def test_the_answer_also_fits_the_less_common_cause(path, changes, advice):
    assert advice in said(path, changes)


@pytest.mark.parametrize(("between", "code"), [("", "takes or installs a snapshot"), ("; b", "answers AppendEntries")])
def test_the_snapshot_code_comes_first_only_if_the_wrong_line_has_a_new_snapshot(path, between, code):
    path.write_text(recording(f"{ELECTED}; a log=11; b log=11; a commit=1; b commit=1 first=2 {between} command=y"))

    assert code in check(path).first.rule.look_at
    assert code in str(diagnose(open_traces([str(path)]).timeline).findings[0].do_first[0])


def test_own_term_does_not_claim_that_this_entry_is_in_danger(path):
    path.write_text(recording(f"{SECOND}; b commit=1"))

    assert check(path).first.rule.effect.startswith("In some runs")


def test_check_and_diagnose_both_begin_with_a_late_step_down_even_after_an_import(path):
    path.write_text(recording(f"{SECOND}; a log=11; b log=12; c log=12; a term=2 vote=none; a role=follower; c log=11"))
    run("import", path, "-o", trace := path.with_suffix(".trace"))

    for command in (("check", path), ("diagnose", path), ("diagnose", trace)):
        text = " ".join(run(*command).stdout.split())
        assert re.search(r"handles a higher term.*a is still the leader.*Step Down.*answers AppendEntries", text)
    assert "Step Down" in check(path).first.text


def test_the_timer_hint_asks_for_heartbeats_without_entries(path):
    assert "even when it has no new entries" in said(path, UNREST)


def test_a_trace_has_the_timer_hint_too(path):
    path.write_text(recording(UNREST))

    assert open_traces([str(path)]).timeline.header.hints == check(path).hints != ()


@pytest.mark.parametrize(
    ("end", "commits"),
    [
        ("c", "a 1 1 b 1 1 c 0 0"),
        ("b down=true; c term=1 ms=500", "a 1 1 b (down) 1 1 c 0 0"),
        ("b down=true", "a 1 1 b (down, perhaps after the test) 1 1 c 0 0"),
        ("b down=true; a down=true ms=500", "a (down, perhaps after the test) 1 1 b (down) 1 1 c 0 0"),
        ("b boot=5 commit=0", "a 1 1 b 0 (was 1 before a restart) 1 c 0 0"),
        (FORGETS_TWICE, "a 2 2 b 0 (was 2 before a restart) 2 c 0 0"),
        ("b boot=5 commit=0; b commit=1; c boot=5", "a 1 1 b 1 1 c 0 0"),
        ("c term=1 log=1 commit=1", ""),
        ("c term=1 log=1 commit=1; a log=11", "a 1 2 b 1 1 c 1 1"),
    ],
)
def test_the_last_commit_indexes_are_named_if_they_differ(path, end, commits):
    checked = said(path, f"{STORED}; a commit=1; b commit=1; {end}")

    diagnosed = " ".join(run("diagnose", path).stdout.split())
    ends = re.findall(r"(\w(?: \(down[^)]*\))?) ends with commit index (.*?) and last log index (\d)", diagnosed)

    assert "".join(re.findall(r"node last commit index last log index (.*?) A recording", checked)) == commits
    assert " ".join(map(" ".join, ends)) == commits


@pytest.mark.parametrize(
    ("changes", "fact"),
    [
        (f"{STORED}; a log=11; b log=11; a commit=1; a commit=2; b commit=1", "a node ever reaches is 2."),
        (STORED, "raftlab sees no committed entry."),
        (f"{ELECTED}; b term=3 role=candidate vote=b; c term=2", "raftlab sees no winner in terms 2 to 3."),
    ],
)
def test_the_facts_name_the_highest_commit_index_and_term_and_not_the_last_ones(path, changes, fact):
    assert fact in said(path, changes)


def test_an_answer_without_facts_has_no_table_of_the_last_indexes(path, capsys):
    assert "last commit index" in said(path, STORED)

    print_answer(check(path), with_facts=False)

    assert "last commit index" not in capsys.readouterr().out


def test_candidates_are_told_to_try_again_in_a_new_term(path):
    assert "an election in a new term" in said(path, "a term=1 role=candidate vote=a; b term=1 role=candidate vote=b")


def test_diagnose_has_the_same_doubt_as_check(path):
    path.write_text(re.sub(r'"n": \d+, ', "", recording(f"{ELECTED}; a log=1; a commit=1")))
    run("import", path, "-o", trace := path.with_name("saved.trace"))

    for file in (path, trace):
        assert json.loads(run("diagnose", file, "--format", "json").stdout)["healthy"] is None
        assert "Perhaps a breaks the rule Quorum Commit at run.jsonl:8." in run("diagnose", file).stdout


def test_a_place_keeps_its_folder_if_the_files_have_the_same_name(tmp_path):
    files = {it: tmp_path / it / "run.jsonl" for it in "abc"}
    for node, file in files.items():
        file.parent.mkdir()
        file.write_text("".join(it for it in recording(UNREST).splitlines(True) if json.loads(it)["node"] == node))

    assert f"at {files['b']}:3" in " ".join(notes_of(check(*files.values())))


def test_the_error_about_a_placeholder_leaves_its_full_stop_to_the_site(path):
    path.write_text(recording("a log=0").split("\n", 3)[3])

    with pytest.raises(TraceError, match=r"top of the recorder$"):
        check(path)


@pytest.mark.parametrize(
    ("changes", "words"),
    [
        (f"{STORED}; b boot=1 log=; b boot=0 down=true", "crash of b before its restart in line 9"),
        (f"{SECOND}; a log=11; a term=3 role=follower vote=none; a log=21", "AppendEntries. - If an old entry"),
        (f"{SECOND}; c log=11", "b leads term 2. It has entry 1"),
        (f"{STORED}; a log=11; b log=11; a term=2 role=candidate; b term=2; a role=leader; a commit=2", "all earlier"),
    ],
)
def test_the_answer_has_the_fact_that_explains_its_headline(path, changes, words):
    assert words in said(path, changes)


@pytest.mark.parametrize(("command", "place"), [("nil", 0), ("None", 0), ("y", -1), ("say`nil`", -1)])
def test_a_different_command_may_not_have_arrived(path, command, place):
    path.write_text(recording(f"{ELECTED}; a log=1; b log=1 command={command}"))

    assert "capital letter" in check(path).first.rule.checklist[place]


@pytest.mark.parametrize(
    ("old", "new", "has_tip"),
    [("`nil`", "nothing", True), (',"different_command":"nil"', "", False)],
    ids=["other words", "older trace"],
)
def test_the_advice_for_a_trace_does_not_depend_on_the_words_of_its_proof(path, old, new, has_tip):
    path.write_text(recording(f"{ELECTED}; a log=1; b log=1 command=nil"))
    run("import", path, "-o", trace := path.with_name("trace.jsonl"))
    trace.write_text(trace.read_text().replace(old, new))

    text = " ".join(run("diagnose", trace).stdout.split())

    assert "two different commands" in text
    assert ("capital letter" in text) == has_tip


def test_the_proof_says_why_a_kept_entry_must_go(path):
    text = said(path, f"{SECOND}; a log=111; b log=12; a term=2 role=follower vote=none; a log=121")

    assert "Entry 3 came after the replaced entry, so a must delete entry 3, too" in text


def told(path, lines, has_failed=True):
    """Return the paragraphs for a test's recording."""
    path.write_text(lines)
    main, remarks = check(path).paragraphs(with_facts=True, has_failed=has_failed)
    return list(map(as_text, main + remarks))


@pytest.mark.parametrize(
    ("wins", "boot", "has_failed", "has_advice"),
    [(8, 0, True, True), (8, 0, False, False), (7, 0, True, False), (9, "{0}", True, False)],
    ids=["failed", "not known to have failed", "few elections", "crashes"],
)
def test_many_winners_in_a_failed_test_point_to_the_timers(path, wins, boot, has_failed, has_advice):
    term = "a term={0} role=candidate vote=a; b term={0} vote=a; a role=leader; a role=follower " + f"boot={boot}"
    facts, *others = told(path, recording(";".join(map(term.format, range(1, wins + 1)))), has_failed)

    assert f"{wins} elections" in facts
    assert "timers" not in facts
    assert ("check your timers" in str(others)) == has_advice
    assert ("no new entries" in str(others)) == has_advice


def test_the_count_of_disturbed_leaders_is_a_minimum(path):
    assert "at least 5 times in a row" in said(path, UNREST)


@pytest.mark.parametrize(
    ("changes", "has_hint"),
    [
        ("a term=2 vote=b; a term=3 vote=a", True),
        ("a term=2 vote=none; a term=3 vote=a", True),
        ("a term=2 vote=none; a vote=b; a term=3 vote=a", True),
        # Correct code can record in the middle of a handler.
        ("a term=2 vote=none; a vote=b; a role=follower; a term=3 role=candidate vote=a", False),
        ("a term=2 vote=none; a vote=a; a term=3", False),
        ("a term=2 vote=b", False),
        ("a term=2 vote=b; a term=3 vote=a boot=1", False),
        ("a term=2 vote=b; a term=3 vote=a n=99", False),
        ("c role=candidate; a term=2 vote=none; a term=3 vote=a", False),  # PreVote uses the same role.
    ],
)
def test_a_candidate_that_never_steps_down_in_a_higher_term_gets_a_hint(path, changes, has_hint):
    text = said(path, f"a term=1 role=candidate vote=a; b term=1 role=candidate vote=b; b term=2; {changes}")

    assert ("a moves to term 2 without a vote for itself, but stays a candidate" in text) == has_hint


CONFLICT = f"{SECOND}; a log=11; c log=1; b log=12"
WINS_AGAIN = "b term=3 role=candidate; c term=3; b role=leader"
FOLLOWS = "a term=2 role=follower vote=none"


@pytest.mark.parametrize(
    ("changes", "has_advice"),
    [
        (FOLLOWS, True),
        ("a", False),
        (f"{FOLLOWS}; a term=3; {WINS_AGAIN}", False),
        (f"{FOLLOWS}; a down=true", False),
        (f"{FOLLOWS}; b down=true", False),
    ],
)
def test_a_failed_test_gets_advice_about_a_follower_that_keeps_a_conflict(path, changes, has_advice):
    path.write_text(recording(f"{CONFLICT}; {changes}"))
    failed, other = (str(check(path).paragraphs(with_facts=True, has_failed=it)) for it in (True, False))

    assert ("a is in the term of leader b, but their logs still conflict" in failed) == has_advice
    assert "still conflict" not in other


@pytest.mark.parametrize("commit", ["b commit=2", "c log=12; b commit=2; a commit=2"])
@pytest.mark.parametrize("later", [WINS_AGAIN, f"a log=12; {WINS_AGAIN}", "a"])
def test_a_wrong_commit_points_to_the_conflict_first_if_no_node_ever_deletes(path, commit, later):
    path.write_text(recording(f"{CONFLICT}; {FOLLOWS}; {commit}; {later}"))
    first = check(path).first
    rule = first.rule

    assert ("no node that deletes" in rule.advice) == (later == WINS_AGAIN)
    assert ("delete the old entry" in rule.advice + rule.checklist[0]) == (later == WINS_AGAIN)
    assert ("answers AppendEntries" in rule.look_at) == (later == WINS_AGAIN or first.invariant != "Quorum Commit")
    assert rule.look_at not in str(rule.checklist)
    assert rule.look_at in run("diagnose", path).stdout


def test_the_proof_of_a_different_entry_describes_its_own_line(path):
    text = said(path, f"{CONFLICT}; {FOLLOWS}; b commit=2")

    assert "a term 1 leader a doesn't count for the majority: it stores entry 2 from term 1, not from term 2" in text
    assert "a term 2 follower a is now in term 2, but still has its entry 2 from term 1." in text
    assert "answers AppendEntries" in check(path).first.rule.checklist[1]


@pytest.mark.parametrize(("first", "is_behind"), [(2, True), (3, False)])
def test_a_snapshot_can_have_the_entries_from_the_term_of_the_leader(path, first, is_behind):
    path.write_text(recording(f"{NEEDS_SNAPSHOT}; a first={first}"))

    answer = check(path)

    assert not answer.broken
    assert ("a doesn't catch up" in answer.advice.text) == is_behind


def test_a_late_vote_comes_before_the_doubts_about_the_recorder(path):
    path.write_text(recording(f"{ELECTED}; c term=2 vote=a; a log=1; c term=3 vote=b"))

    hint, doubt, *_ = notes_of(check(path))

    assert "arrived late" in hint
    assert "every change" in doubt


@pytest.mark.parametrize(("end", "needs_own_copy"), [("a", True), ("c term=1 log=1", False)])
def test_a_leader_that_does_not_commit_must_count_itself_if_the_followers_are_no_majority(path, end, needs_own_copy):
    path.write_text(recording(f"{STORED}; {end}"))
    text = check(path).advice.text

    assert ("must also count itself" in text) == needs_own_copy
    assert "the last entry" in text


@pytest.mark.parametrize(
    ("end", "has_changed_term"),
    [("c log=2 commit=1", True), ("c log=2; c commit=1", True), ("c log=2 commit=1 command=y", False)],
)
def test_a_follower_that_changes_the_term_of_an_entry_is_told_to_keep_it(path, end, has_changed_term):
    path.write_text(recording(f"{SECOND}; a commit=1; {end}"))
    first = check(path).first

    assert first.invariant == "State Machine Safety"
    assert ("keep each entry's own term" in first.rule.advice) == has_changed_term
    assert ("even a heartbeat" in str(first.rule.checklist)) != has_changed_term
    assert any(it.marked.startswith('"log":[[1,2,') for it in first.steps) == has_changed_term
    assert first.rule.look_at in run("diagnose", path).stdout


@pytest.mark.parametrize(
    ("changes", "has_advice"),
    [
        ("b log=11 commit=1; a commit=2", True),
        ("b log=11 commit=1; a commit=2; b commit=2", False),
        ("b log=11 commit=1; a commit=2; b down=true", False),
        ("b log=11 commit=1; a commit=2; c term=1 log=1", False),  # The follower c doesn't have entry 2.
        ("b commit=1; b log=11; a commit=2", False),  # A heartbeat has raised the commit index before.
    ],
)
def test_a_failed_test_gets_advice_if_followers_commit_only_with_new_entries(path, changes, has_advice):
    path.write_text(recording(f"{STORED}; a commit=1; a log=11; {changes}"))
    failed, other = (str(check(path).paragraphs(with_facts=True, has_failed=it)) for it in (True, False))

    assert ("`leaderCommit` in heartbeats" in failed) == has_advice
    assert "leaderCommit" not in other


@pytest.mark.parametrize(
    ("terms", "gap_ms", "has_advice"), [(10, 1, True), (12, 80, False), (9, 1, True), (8, 1, False)]
)
def test_many_close_elections_before_the_first_winner_point_to_the_timeouts(path, terms, gap_ms, has_advice):
    term = "a term={0} role=candidate vote=a ms=300; b term={0} role=candidate vote=b ms={1}"
    elections = ";".join(term.format(it + 1, gap_ms) for it in range(terms))
    path.write_text(recording(f"{elections}; c term={terms} vote=a; a role=leader"))

    assert ("random timeout" in check(path).advice.text) == has_advice


@pytest.mark.parametrize(
    ("logs", "terms", "later", "has_advice"),
    [
        ("b log=1; c log=1", 9, "", True),
        ("b log=1; c log=11", 9, "", False),
        ("b log=1; c log=1", 3, "", False),
        ("b log=1; c log=1", 9, "; c vote=b", False),
        ("b log=1; c log=1", 9, "; a log=111; b log=11", False),
    ],
    ids=["equal logs", "the candidate is behind", "by chance", "one vote", "the log has changed"],
)
def test_a_node_that_never_votes_for_a_good_candidate_points_to_the_log_comparison(
    path, logs, terms, later, has_advice
):
    term = "b term={0} role=candidate vote=b ms=200; c term={0} vote=none"
    elections = ";".join(map(term.format, range(2, 2 + terms)))
    text = said(path, f"{ELECTED}; c term=1 vote=a; a log=11; {logs}; {elections}{later}")

    assert ("c doesn't vote for b" in text and "gets the request (for example" in text) == has_advice
    assert ("Check that an equal log gets the vote" in text) == has_advice
    assert ("The last entry of c has term 1 and index 1." in text) == has_advice


def test_refused_votes_are_named_if_no_node_ever_wins(path):
    term = "{1} term={0} role=candidate vote={1} ms=200; {2} term={0} role=follower vote=none"
    text = said(path, ";".join(term.format(it, *("ab" if it % 2 else "ba")) for it in range(1, 11)))

    assert "becomes the leader. RequestVote probably has a bug. In 5 elections, b doesn't vote for a," in text
    assert "). Both logs are empty. - Check that an equal log gets the vote" in text
    assert "check the other conditions for a vote in RequestVote." in text
    assert "First compare the terms" not in text


@pytest.mark.parametrize(
    ("term", "count", "cause"),
    [
        ("a term={0} role=candidate vote=a ms=200", 2, "A candidate must count its own vote."),
        ("a term={0} role=candidate vote=a; b term={0} role=candidate vote=b", 1, "a and b are candidates in term 1"),
        ("a term={0} role=candidate vote=a ms=200; b term={0} role=candidate vote=b ms=1", 12, "almost the same time"),
        ("{1} term={0} role=candidate vote={1} ms=200; {2} term={0} role=follower vote=none", 10, "run.jsonl:21"),
    ],
)
def test_if_no_node_ever_wins_diagnose_names_the_same_cause_as_check(path, term, count, cause):
    checked = said(path, ";".join(term.format(it, *("ab" if it % 2 else "ba")) for it in range(1, count + 1)))

    assert cause in checked
    assert cause in " ".join(run("diagnose", path).stdout.split())


def test_diagnose_gives_no_advice_about_votes_if_the_nodes_only_start(path):
    path.write_text(recording("a down=true"))

    assert "vote" not in run("diagnose", path).stdout


def test_a_longer_log_with_an_older_term_is_no_reason_to_refuse_a_vote(path):
    term = "c term={0} role=candidate vote=c ms=200; a term={0} role=follower vote=none"
    text = said(path, f"{SECOND}; a log=111; b log=12; c log=12; " + ";".join(map(term.format, range(3, 15))))

    assert "In 12 elections, a doesn't vote for c, although the log of c is new enough." in text
    assert "a moves to the term of each election, so it probably gets the request" in text
    assert f"(for example at run.jsonl:{len(path.read_text().splitlines())})" in text
    assert "The last entry of c has term 2 and index 2. The last entry of a has term 1 and index 3." in text
    assert "An equal log" not in text
    assert f"run.jsonl:{len(path.read_text().splitlines())})" in run("diagnose", path).stdout
    assert "deadlock" not in text


@pytest.mark.parametrize(
    ("changes", "has_failed", "has_advice"),
    [
        (lost_elections(1), True, True),
        (lost_elections(1), False, False),
        (lost_elections(2), True, False),
        (lost_elections(1, nodes="c"), True, False),
        (f"{lost_elections(1)}; c down=true", True, False),
        (f"{lost_elections(1)}; a term=2 role=follower vote=b; b role=leader", True, False),
    ],
    ids=["stuck", "not known to have failed", "they try again", "one candidate", "crashed", "a winner"],
)
def test_a_failed_test_gets_advice_about_candidates_that_never_try_again(path, changes, has_failed, has_advice):
    first, *_ = told(path, recording(f"{ELECTED}; {changes}"), has_failed)

    assert ("b and c are candidates in term 2" in first and "in a new term" in first) == has_advice


@pytest.mark.parametrize(("terms", "apart_ms", "items"), [(12, 1, 4), (3, 60, 5)])
def test_the_causes_of_a_missing_leader_are_a_list_after_the_likely_cause(path, terms, apart_ms, items):
    path.write_text(recording(lost_elections(terms, apart_ms=apart_ms)))

    start, *listed = run("check", path).stdout.split("\n  - ")

    assert len(listed) == items
    assert ("random timeout" in " ".join(start.split())) == (items == 4)


@pytest.mark.parametrize(("second", "has_numbers"), [(ELECTED, True), ("a term=1 role=candidate vote=a", False)])
def test_several_clusters_are_named_before_the_numbers_of_the_last_one(path, second, has_numbers):
    before, numbers, _ = said(path, f"{STORED}; {AGAIN}; {second}").partition("The next numbers")

    assert "2 clusters" in before
    assert bool(numbers) == has_numbers


@pytest.mark.parametrize(
    ("first_vote", "changes", "count"),
    [
        ("a", DOUBLE_VOTE, 1),
        ("a", f"{DOUBLE_VOTE}; c term=1 vote=a; b term=2; c term=2", 1),
        ("none", DOUBLE_VOTE, 0),
        ("a", f"{DOUBLE_VOTE}; c term=1 vote=none", 0),
        ("a", ELECTED, 0),
        ("a", "b term=1 role=candidate vote=b; c term=1 role=candidate vote=c; b role=follower vote=c", 0),
    ],
    ids=["0", "only once", "no vote at the start", "an empty vote", "no broken rule", "other votes"],
)
def test_a_wrong_vote_gets_the_question_about_0_if_all_nodes_start_with_0(path, first_vote, changes, count):
    lines = recording(changes).replace('"term": 0,', f'"term": 0, "vote": "{first_vote}",')

    assert str(told(path, lines.replace('"a"', '"S0"'))).count('0 for "no vote"') == count


def test_the_advice_for_a_follower_that_is_behind_names_both_indexes(path):
    text = said(path, f"{STORED}; c term=1; a commit=1")

    assert "`nextIndex`" in text
    assert "`matchIndex`" in text


def test_a_kept_vote_does_not_point_to_the_log_comparison(path):
    elections = (f"b term={it} role=candidate vote=b; c term={it}" for it in range(2, 12))
    text = said(path, f"{ELECTED}; c term=1 vote=a; a role=follower; " + ";".join(elections))

    assert "its vote is still for" in text
    assert "compares the logs" not in text


def test_the_debugger_gives_the_advice_for_a_failed_test_with_a_condition(path):
    path.write_text(recording(STORED))

    found = diagnose(open_traces([str(path)]).timeline)

    assert found.hint == f"{check(path).advice.text} This matters only if your test has failed."


def test_equal_timeouts_before_and_after_the_only_winner_get_one_advice(path):
    term = "b term={0} role=candidate vote=b ms=300; c term={0} role=candidate vote=c ms=1"
    before, after = (";".join(map(term.format, it)) for it in (range(1, 13), range(13, 25)))

    text = said(path, f"{before}; a term=12 vote=b; b role=leader; b role=follower; {after}")

    assert text.count("random timeout") == 1
    assert run("diagnose", path).stdout.count("random") == 1


@pytest.mark.parametrize("terms", [1, 2])
def test_a_run_without_any_leader_names_candidates_that_never_try_again(path, terms):
    assert ("no candidate that tries again" in said(path, lost_elections(terms))) == (terms == 1)


@pytest.mark.parametrize(("terms", "vote", "has_advice"), [(4, "b", True), (3, "b", False), (4, "c", False)])
def test_a_candidate_that_never_wins_with_a_majority_gets_advice(path, terms, vote, has_advice):
    role = "follower" if vote == "b" else "candidate"
    term = f"b term={{0}} role=candidate vote=b ms=200; c term={{0}} role={role} vote={vote}"
    changes = f"{ELECTED}; a down=true; " + ";".join(map(term.format, range(2, 2 + terms)))

    first, *_ = told(path, recording(changes), True)

    assert ("must count its own vote" in first) == has_advice


@pytest.mark.parametrize(
    ("restart", "is_blamed"),
    [("a boot=2 role=follower commit=2", True), ("a boot=2 role=follower; a term=2 vote=none commit=2", False)],
)
def test_a_commit_index_that_comes_from_a_restart_is_named_first(path, restart, is_blamed):
    path.write_text(recording(f"{SECOND}; a log=11; b log=12; {restart}; a term=2 vote=none log=12"))

    assert ("restarts a node" in check(path).first.rule.look_at) == is_blamed
    assert ("a restarts with commit index 2" in " ".join(run("diagnose", path).stdout.split())) == is_blamed


def test_a_command_at_too_low_an_index_points_to_the_leaders_request(path):
    lines = recording(f"{ELECTED}; a log=11; b log=1 command=y")
    path.write_text(lines.replace('[2, 1, "x"]', '[2, 1, "y"]'))

    rule = check(path).first.rule

    assert "sends" in rule.look_at
    assert "Earlier, a stored `y` as entry 2" in rule.advice
    assert rule.otherwise[-1].endswith("the bug is elsewhere. Look at the code that answers AppendEntries.")


def test_an_entry_that_arrives_with_term_0_is_in_the_proof_and_in_the_advice(path):
    path.write_text(recording(f"{ELECTED}; a log=1; b log=0; a commit=1"))

    first = check(path).first

    assert any("stores entry 1 from term 0" in it.text for it in first.steps if it.node == "b")
    assert "capital letter" in first.rule.advice


def test_a_follower_that_changes_the_term_of_a_stored_entry_is_told_to_keep_it(path):
    path.write_text(recording(f"{SECOND}; c log=1; c log=2"))

    assert "keep each entry's own term" in check(path).first.rule.advice


@pytest.mark.parametrize(
    ("between", "terms", "has_hint"),
    [("", (2, 3, 4), True), ("a role=follower;", (2, 3, 4), False), ("", (3, 5, 7), False), ("", (2,), False)],
)
def test_a_leader_that_starts_elections_gets_a_hint(path, between, terms, has_hint):
    elections = (f"{between} a term={it} role=candidate; b term={it}; a role=leader" for it in terms)

    assert ("ignores its election timer" in said(path, ";".join([ELECTED, *elections]))) == has_hint


def test_a_kept_vote_comes_before_the_doubt_that_it_causes(path):
    path.write_text(recording(f"{ELECTED}; c term=2 role=candidate vote=c; b term=2; a term=2 role=follower vote=c"))

    hint, doubt, *_ = notes_of(check(path))

    assert "its vote is still for" in hint
    assert "check the votes first" in doubt
    assert "Perhaps the recording" not in doubt


def test_a_follower_that_changes_an_entrys_term_is_blamed_for_that_and_not_for_the_repair(path):
    leads_again = "a term=2 role=candidate; b term=2 vote=a; a role=leader"

    text = said(path, f"{ELECTED}; a log=1; {leads_again}; b log=2; b log=1; a term=3 role=follower vote=none")

    assert "b creates entry 1, but it is not the leader." in text
    assert "Current Leader" not in text


@pytest.mark.parametrize(
    ("one", "other", "differ"),
    [
        ("{0 2027-01-04 09:24:03.7 +0000 UTC m=+0.236422872}", "{0 2027-01-04 09:24:03.7 +0000 UTC}", False),
        ("{0 2027-01-04 09:24:03.7 +0000 UTC m=+0.236422872}", "{1 2027-01-04 09:24:03.7 +0000 UTC}", True),
        ("1000000", "1e+06", False),
        ("1000001", "1e+06", True),
        ("[-1234567890123456789]", "[-1.2345678901234568e+18]", False),
        ("_", "0", False),
        ("{put 7}", "{put _}", False),
        ("{put _}", "{get 7}", True),
        ("{put _}", "nil", True),
    ],
)
def test_the_network_can_change_how_a_command_prints(path, one, other, differ):
    lines = recording(f"{ELECTED}; a log=1 command=ONE; b log=1 command=OTHER")
    path.write_text(lines.replace("ONE", one).replace("OTHER", other))

    assert bool(check(path).broken) == differ


@pytest.mark.parametrize(
    ("changes", "is_first"),
    [
        ("a log=1; b log=1 command=map[Key:x]", True),
        ("a log=1; a command=[set,x]", True),
        ("b log=1 command=[set,x]; a log=1", True),
        ("a log=1; b log=1; b commit=1; b command=[set,x]", True),
        ("a log=1 command=Put(x,1); b log=1 command=Put(y,-2)", False),
        ("a log=1 command=(put,x); b log=1 command=[del,x]", False),
    ],
)
def test_two_texts_can_be_one_command_and_two_forms_make_this_the_first_advice(path, changes, is_first):
    assert said(path, f"{ELECTED}; {changes}").count("mean the same command") == 1
    assert ("records the commands" in check(path).first.rule.look_at) == is_first


@pytest.mark.parametrize(
    "changes",
    [
        "a log=1 command=[x]; b log=1 command=nil",
        'a log=1; b log=1 command=""',
        "a log=1; a commit=1; b log=1 command=[y]",
        "a log=11; a log=1; b log=1 command=[y]",  # The leader deletes entry 2, and only entry 1 has two forms.
    ],
)
def test_two_forms_do_not_excuse_a_missing_command_or_another_bug(path, changes):
    assert "records the commands" not in said(path, f"{ELECTED}; {changes}")


def test_a_late_win_in_an_older_term_does_not_hide_the_leader(path):
    second = "b term=2 role=candidate vote=b; c term=2 vote=b; b role=leader"
    late = "a role=leader; a term=2 role=follower vote=none"

    text = said(path, f"a term=1 role=candidate vote=a; b term=1 vote=a; {second}; {late}; b log=222")

    assert "The last winner is b, in term 2." in text
    assert "a and c don't catch up with b" in text


@pytest.mark.parametrize("vote", ["none", "a"])
def test_a_line_with_several_changes_does_not_show_which_one_is_unsaved(path, vote):
    path.write_text(recording(f"{STORED}; c term=1 vote={vote} log=1 unsaved=true"))

    assert check(path).first.text == "c makes several changes, but doesn't save all of them."


def test_the_advice_names_the_node_that_records_a_snapshot(path):
    text = said(path, f"{ELECTED}; a log=11; b log=1; a commit=1; b commit=1 first=2 before=1 log=11 command=y")

    assert "b breaks the rule when it records a new snapshot." in text


@pytest.mark.parametrize(("end", "is_named"), [("c term=1", True), ("c term=1 log=1", False), ("c down=true", False)])
def test_the_facts_name_a_running_node_that_needs_a_snapshot(path, end, is_named):
    text = said(path, f"{STORED}; a commit=1; a first=2 before=1; {end}")

    assert ("So c needs InstallSnapshot" in text) == is_named


@pytest.mark.parametrize(("own", "is_named"), [("111", True), ("12", False)])
def test_a_long_log_with_a_conflict_needs_a_snapshot_too(path, own, is_named):
    changes = (
        f"{SECOND}; a log=111; b log=12; c log=12; b commit=2; b first=3 before=2; a term=2 role=follower vote=none"
    )

    assert ("So a needs InstallSnapshot" in said(path, f"{changes}; a log={own}")) == is_named


@pytest.mark.parametrize(("field", "has_note"), [("", True), ("before=1", False)])
def test_a_note_says_that_snapshots_lack_their_term(path, field, has_note):
    assert ("can't check a snapshot's term" in said(path, f"{STORED}; a commit=1; a first=2 {field}")) == has_note


def test_a_note_names_misspelt_fields(path):
    path.write_text(recording(f"{STORED}; a is_down=false; b befor=0 {'x' * 99}=1; b \x1b=1"))

    (note,) = (it for it in notes_of(check(path)) if "such as `is_down`, `befor`, `xxx" in it)

    assert "x" * 31 not in note
    assert "\x1b" not in note


def test_a_leader_must_not_accept_entries_from_an_older_leader(path):
    path.write_text(recording(f"{SECOND}; a log=11; b log=11"))

    first = check(path).first

    assert first.text == "b leads term 2, but adds entry 2 from an older term to its log."
    assert "An old leader can still send requests." in first.rule.advice


@pytest.mark.parametrize("has_snapshot", [True, False])
def test_the_timer_hint_begins_with_a_snapshot_that_the_candidate_needs(path, has_snapshot):
    changes = [STORED, "a commit=1", "a first=2 before=1" if has_snapshot else "a"]
    for term in range(2, 10, 2):
        changes += [
            f"c term={term} role=candidate vote=c ms=300; a term={term} role=follower vote=none ms=1",
            f"a term={term + 1} role=candidate vote=a; b term={term + 1} vote=a; a role=leader",
        ]
    path.write_text(recording("; ".join(changes)))

    (hint,) = check(path).hints

    assert ("InstallSnapshot" in hint.advice[0]) == has_snapshot


def test_an_old_vote_is_not_the_only_suspect_if_the_leader_can_have_counted_a_new_vote_twice(path):
    first = "a term=1 role=candidate vote=a; c term=1 vote=a; d term=1 vote=a; e term=1 vote=a"
    second = "a term=2; b term=2 vote=a; a role=leader; c term=2 vote=none; d term=2 vote=none; e term=2 vote=none"
    path.write_text(recording(f"{first}; {second}", "abcde"))

    text = " ".join(run("check", path).stdout.split())

    assert "older term 1. So a must not count it in term 2." in text
    assert "Perhaps a counts" not in text
    assert "Count each voter only once" in text
    path.write_text(recording(f"{first}; {second.replace('b term=2 vote=a; ', '')}", "abcde"))
    assert "older term 1. Perhaps a counts it." in " ".join(run("check", path).stdout.split())
