"""The advice names the likely cause first, and says only what the recording shows."""

import json

import pytest
from click.testing import CliRunner

from raftlab.cli import main
from raftlab.core.model import FOLLOWER
from raftlab.diagnose import diagnose
from raftlab.own_raft.aborts import Abort
from raftlab.own_raft.answer import check
from raftlab.own_raft.results import write_results
from raftlab.own_raft.runs import RESULTS, RUNNING, Run
from raftlab.session import open_traces
from raftlab.tui.debug import details
from tests.own_raft.lines import AGAIN, ELECTED, EMPTY, SECOND, STORED, UNREST, recording
from tests.own_raft.paragraphs import notes_of


@pytest.fixture
def path(tmp_path):
    return tmp_path / "run.jsonl"


def output(command, path, changes):
    path.write_text(recording(changes))
    return CliRunner().invoke(main, [command, str(path)]).stdout


def said(path, changes, command="check"):
    return " ".join(output(command, path, changes).split())


def in_terms(count, changes):
    """Repeat the changes in the terms 1 to `count`. `{0}` is the term."""
    return ";".join(changes.format(term) for term in range(1, count + 1))


def starts(node, ms):
    return f"{node} term={{0}} role=candidate vote={node} ms={ms}"


def test_the_first_term_counts_for_equal_timeouts(path):
    assert "In 9 terms in a row" in said(path, in_terms(9, f"{starts('a', 200)}; {starts('b', 1)}"))


@pytest.mark.parametrize("command", ["check", "diagnose"])
@pytest.mark.parametrize(
    ("changes", "cause"),
    [
        (
            in_terms(9, starts("a", 200) + "; b term={0} vote=a"),
            "In 9 terms without a winner, a candidate gets at least 2 votes",
        ),
        (in_terms(100, starts("a", 1)), "a starts 100 elections in only 99 ms."),
        (in_terms(60, starts("a", 4) + "; b term={0} vote=a ms=1"), "a starts 60 elections in only 295 ms."),
        (in_terms(9, f"{starts('a', 100)}; {starts('b', 100)}"), "elections in 9 terms, but no vote for another node"),
    ],
    ids=["uncounted votes", "no timer reset", "short timeout", "no votes"],
)
def test_evidence_replaces_the_general_list_for_no_leader(path, command, changes, cause):
    text = said(path, changes, command)

    assert cause in text
    assert "If your test needs a leader, check these things" not in text


def test_a_few_lost_elections_are_no_evidence(path):
    assert "If your test needs a leader, check these things" in said(path, in_terms(3, starts("a", 1)))


@pytest.mark.parametrize("ms", [15, 230])
def test_elections_while_a_majority_is_down_are_no_evidence(path, ms):
    assert "If your test needs a leader" in said(path, "b down=true; c down=true;" + in_terms(70, starts("a", ms)))


def test_repeated_lines_of_followers_are_no_election(path):
    assert "no node that starts an election" in said(path, "a vote=none; b vote=none; c vote=none")


def test_slow_elections_do_not_blame_the_timer(path):
    assert "elections in only" not in said(path, in_terms(100, starts("a", 200)))


@pytest.mark.parametrize("later", ["", "; c vote=a; a log=0"])
def test_a_winner_of_term_0_has_not_raised_its_term(path, later):
    text = said(path, "a role=candidate vote=a; b vote=a; a role=leader" + later)

    assert "a becomes the leader in term 0, but the first election must be in term 1." in text
    assert "a is a candidate in term 0." in text
    assert "Look at the code that starts an election. The node must add 1 to its term" in text
    assert not any(it in text for it in ("0 of 3 votes", "nobody", "records the role"))


@pytest.mark.parametrize(
    ("between", "is_kept"), [("a log=1", True), ("a down=true; a boot=1 down=false role=follower", True), ("c", False)]
)
def test_a_later_election_explains_a_vote_only_if_it_can_have_started(path, between, is_kept):
    vote = "b term=2 role=candidate vote=b; c term=2"
    changes = f"{ELECTED}; c term=1 vote=a; {vote}; {between}; a term=2 role=candidate"

    text = said(path, changes)

    assert ("c moves to term 2 as a follower, but its vote is still for a" in text) == is_kept
    timeline = open_traces([str(path)]).timeline
    votes = [(it.node, it.term) for it in map(timeline.event, timeline.postings("VoteGranted"))]
    assert (("c", 2) in votes) != is_kept


@pytest.mark.parametrize(
    ("more", "is_bug"), [("; a log=1", True), ("", False), ("; a log=1; b log=1; a commit=1", False)]
)
def test_many_winners_without_a_commit_are_a_possible_bug_if_the_test_fails(path, more, is_bug):
    changes = ";".join(
        f"a term={term} role=candidate vote=a ms=300; b term={term} vote=a; a role=leader"
        f"{more if term == 1 else ''}; a role=follower"
        for term in range(1, 11)
    )

    assert ("even when it has no new entries" in said(path, changes, "diagnose")) == is_bug
    assert Run("test", check(path), result="failed").has_possible_bug == is_bug
    assert not Run("test", check(path), result="passed").has_possible_bug


REFUSALS = in_terms(5, starts("a", 200) + "; b term={0}") + "; b term=6 role=candidate vote=b"


def test_the_fix_for_equal_logs_comes_before_other_causes(path):
    text = said(path, REFUSALS)

    assert "). Both logs are empty. - Check that an equal log gets the vote: write `>=`, not `>`." in text
    assert "has no vote yet" not in text


@pytest.mark.parametrize("has_leader", [False, True])
def test_the_debugger_opens_at_the_refused_vote_that_the_advice_names(path, has_leader):
    after_win = ";".join(f"a term={term} role=candidate vote=a; b term={term} vote=none" for term in range(2, 8))
    text = said(path, f"{ELECTED}; {after_win}" if has_leader else REFUSALS)
    timeline = open_traces([str(path)]).timeline

    (finding,) = diagnose(timeline, str(path)).findings

    assert f"(for example at run.jsonl:{timeline.origin(finding.main).line})" in text
    assert "write `>=`" in finding.do_first[0].text


@pytest.mark.parametrize("command", ["check", "diagnose"])
def test_a_run_without_elections_names_the_timers_before_the_recorder(path, command):
    text = said(path, "a down=true", command)

    assert 0 < text.find("check that your election timers run") < text.find("`self.record()`")


def test_the_advice_for_a_stuck_leader_says_what_the_loop_must_do(path):
    assert "the loop must also reach the last entry" in said(path, f"{ELECTED}; a log=1; b log=1")


@pytest.mark.parametrize(
    ("changes", "item"),
    [
        (in_terms(1, starts("a", 200)) + "; a", "- A candidate must count its own vote."),
        (f"{ELECTED}; a log=1; a", "- b ends with commit index 0 and last log index 0."),
    ],
)
def test_each_item_of_a_list_has_its_own_line_in_the_diagnosis(path, changes, item):
    lines = output("diagnose", path, changes).splitlines()
    found = diagnose(open_traces([str(path)]).timeline, str(path))

    assert item in lines
    assert lines[-4].startswith("raftlab used only")
    assert item in ["".join(it.text for it in line) for line in details._findings(None, found)]


def test_fast_elections_make_the_counting_only_a_second_cause(path):
    text = said(path, in_terms(60, starts("a", 4) + "; b term={0} vote=a ms=1"))

    assert "its answer. If your timers are correct, check how a candidate counts its votes." in text


@pytest.mark.parametrize("start", ["a term=1", "a term=0"])
def test_a_vote_in_term_0_counts_as_a_vote_for_another_node(path, start):
    text = said(path, f"{start} role=candidate vote=a; b vote=a;" + in_terms(5, starts("a", 200)))

    assert "no vote for another node" not in text
    assert not check(path).broken


@pytest.mark.parametrize("command", ["check", "diagnose"])
def test_a_vote_in_term_0_points_to_the_term_in_the_request(path, command):
    text = said(path, "a term=1 role=candidate vote=a; b vote=a; a", command)

    assert "b votes for a in term 0" in text
    assert "a has already become a candidate in term 1. Check that RequestVote carries the new term" in text


def test_an_empty_log_has_no_entry_from_term_0(path):
    path.write_text(recording(f"a role=candidate vote=a; {ELECTED}"))

    answer = check(path)

    assert (answer.broken, answer.hints) == ((), ())


@pytest.mark.parametrize(
    ("changes", "is_behind"),
    [
        ("a term=3 role=candidate vote=a; c vote=a", True),
        ("c vote=a; a term=3 role=candidate vote=a", False),
        ("a term=3; c vote=a", False),
        ("a term=3; a term=4 role=candidate vote=a; c vote=a", False),
    ],
)
def test_a_vote_one_term_behind_its_candidate_points_to_the_term_in_the_request(path, changes, is_behind):
    second = "b term=2 role=candidate vote=b; a term=2 role=follower vote=none; c term=2"
    text = said(path, f"{ELECTED}; {second}; {changes}")

    assert ("a has already become a candidate in term 3. Check that RequestVote carries" in text) == is_behind
    assert "arrived late" in text


def test_the_list_for_missing_votes_names_the_term_in_the_request(path):
    assert "RequestVote must carry the candidate's new term" in said(path, in_terms(5, starts("a", 200)))


def test_votes_without_a_win_get_numbers_and_all_likely_causes(path):
    path.write_text(recording(in_terms(4, starts("a", 200) + "; b term={0} vote=a; c term={0} vote=a"), "abcde"))

    text = " ".join(notes_of(check(path)))

    assert (
        "a candidate gets at least 3 votes, including its own vote. If 3 votes are a majority in your cluster" in text
    )
    assert "If your cluster has exactly 5 voters, a candidate needs 3 votes." in text
    assert text.count("\n• ") == 4
    assert all(it in text for it in ("must say yes", "step down only if", "formula for a majority"))


def test_the_debugger_opens_after_all_events_of_the_named_line(path):
    turns = "a term={0} role=candidate vote=a; b term={0} role=follower vote=none; b term={1} role=candidate vote=b"
    path.write_text(recording(";".join(turns.format(it, it + 1) for it in range(1, 11, 2))))
    timeline = open_traces([str(path)]).timeline

    (finding,) = diagnose(timeline, str(path)).findings

    assert f"run.jsonl:{timeline.origin(finding.main).line})" in finding.effect
    assert timeline.state(finding.main).nodes["b"].role is FOLLOWER


def after_a_win(count, changes):
    """Let a win term 1. Then repeat the changes in the next `count` terms."""
    return ";".join([ELECTED, *(changes.format(term) for term in range(2, count + 2))])


def after_failure(path, changes):
    """Return the lines of the report for a failed test."""
    path.write_text(recording(changes))
    main, remarks = check(path).paragraphs(with_facts=True, has_failed=True)
    return [line for it in main + remarks for line in it.lines("-")]


RIVALS = f"{starts('a', 100)}; {starts('b', 100)}"
IGNORED = RIVALS + "; c term={0}"  # c hears a candidate, but doesn't vote.


@pytest.mark.parametrize(
    ("changes", "cause"),
    [
        (after_a_win(9, IGNORED), "elections in 9 terms, but no vote for another node"),
        (after_a_win(60, starts("a", 4) + "; b term={0} vote=a ms=1"), "a starts 60 elections in only 295 ms."),
    ],
    ids=["no votes", "short timeout"],
)
def test_an_earlier_win_does_not_hide_why_all_later_elections_fail(path, changes, cause):
    assert cause in after_failure(path, changes)[0]
    assert Run("test", check(path), result="failed").has_possible_bug
    assert not Run("test", check(path), result="passed").advice

    text = said(path, changes, "diagnose")
    assert cause in text
    assert "matters only if your test has failed" in text


def test_the_list_after_a_win_stays_a_list(path):
    changes, item = after_a_win(9, IGNORED), "Each RequestVote must reach the other nodes."

    assert f"- {item}" in after_failure(path, changes)
    assert f"- {item}" in output("diagnose", path, changes).splitlines()
    assert item in Run("test", check(path), result="failed").advice


@pytest.mark.parametrize(
    ("more", "item"),
    [
        ("", "Each RequestVote must reach the other nodes."),
        ("; b term=11 vote=b; c term=11 role=follower vote=b", "A candidate must count its own vote."),
    ],
)
def test_elections_that_a_partition_can_explain_get_only_a_guess_after_a_failure(path, more, item):
    changes = after_a_win(9, f"{RIVALS}; {starts('c', 100)}") + more

    assert f"- {item}" in after_failure(path, changes)
    assert not Run("test", check(path), result="failed").has_possible_bug
    assert item not in said(path, changes) + said(path, changes, "diagnose")


@pytest.mark.parametrize(
    "changes",
    [
        after_a_win(60, starts("c", 4)),
        after_a_win(9, RIVALS) + "; c term=10 vote=a; a role=leader",
        after_a_win(1, RIVALS + "; b down=true; c down=true") + "".join(f";a term={it} ms=4" for it in range(3, 70)),
        after_a_win(3, RIVALS),
        after_a_win(7, f"{RIVALS}; {starts('c', 100)}"),
    ],
    ids=[
        "one node is cut off",
        "the last election has a winner",
        "a majority is down",
        "only a few terms",
        "seven terms",
    ],
)
def test_failed_elections_after_a_win_are_not_always_evidence(path, changes):
    assert "After term" not in " ".join(after_failure(path, changes))


@pytest.mark.parametrize("command", ["check", "diagnose"])
def test_a_commit_after_the_end_of_the_log_can_come_from_an_unchecked_heartbeat(path, command):
    text = said(path, f"{ELECTED}; a log=1; b log=1; a commit=1; c term=1 commit=1", command)

    assert "Commit Within Log" in text
    assert "refuse the request, even a heartbeat" in text


OLD_LEADER_AND_STUCK_FOLLOWER = (
    f"{ELECTED}; a log=111; b log=1; c term=1 log=1; b term=2 role=candidate vote=b; c term=2 vote=b; b role=leader; "
    "b log=12; c log=12; b log=122; c term=3 role=candidate vote=c; a term=3 role=follower vote=c; c role=leader; "
    "c log=12333"
)


def test_the_facts_show_the_conflict_of_the_follower_that_the_advice_names(path):
    # Only b is in the term of leader c. Node a has started another election.
    text = said(
        path, f"{OLD_LEADER_AND_STUCK_FOLLOWER}; b term=3 role=follower vote=none; a term=4 role=candidate vote=a"
    )

    assert "b doesn't catch up with c" in text
    assert "The logs conflict: entry 3 has term 3 on c, but term 2 on b." in text


def test_the_diagnosis_has_short_lines_and_the_advice_has_its_own_paragraph(path):
    text = output("diagnose", path, OLD_LEADER_AND_STUCK_FOLLOWER)

    verdict, advice, facts, *_ = text.split("\n\n")

    assert max(map(len, text.splitlines())) <= 120
    assert verdict == "raftlab finds no broken rule in this recording."
    assert advice.startswith("a doesn't catch up")
    assert facts.startswith("raftlab sees 3 elections")


@pytest.mark.parametrize("changes", [ELECTED, REFUSALS, "a down=true"])
def test_a_diagnosis_without_a_broken_rule_points_to_check(path, changes):
    assert said(path, changes, "diagnose").count("run `raftlab check -- YOUR_TEST_COMMAND`") == 1


def test_the_diagnosis_of_a_refused_vote_shows_the_refusal_and_then_the_advice(path):
    text = said(path, REFUSALS, "diagnose")

    assert "but doesn't vote in this term. (run.jsonl:13) Do this first: Check that an equal log gets" in text


def test_the_diagnosis_of_a_folder_with_several_runs_points_to_check(path):
    path.write_text(recording(ELECTED))
    path.with_name("other.jsonl").write_text(recording(UNREST))

    assert "`raftlab check FOLDER`" in CliRunner().invoke(main, ["diagnose", str(path.parent)]).stderr


def test_the_first_advice_for_many_elections_says_that_the_code_can_be_correct(path):
    assert "Do this first: Check whether this also happens" in said(path, UNREST, "diagnose")


@pytest.mark.parametrize("has_changed", [False, True])
def test_the_diagnosis_begins_with_the_exception_that_has_ended_this_recording(path, has_changed):
    path.write_text(recording(ELECTED if has_changed else OLD_LEADER_AND_STUCK_FOLLOWER))
    abort = Abort("raft.py:41", False, exception="IndexError")
    write_results([Run("basic", result="failed", stem=str(path.with_suffix("")), abort=abort)], path.parent)

    text = said(path, OLD_LEADER_AND_STUCK_FOLLOWER, "diagnose")

    assert text.startswith("The test stops with `IndexError` at raft.py:41. Look at this error first") != has_changed
    assert ("has changed since raftlab saved the test's result" in text) == has_changed


@pytest.mark.parametrize(
    ("changes", "advice", "stays"),
    [
        (REFUSALS, "write `>=`, not `>`", True),
        (in_terms(4, starts("a", 200)), "no node that becomes the leader", True),
        (in_terms(1, f"{starts('a', 200)}; {starts('b', 50)}"), "no node that becomes the leader", False),
    ],
)
def test_after_an_exception_only_many_elections_lead_to_advice_about_elections(path, changes, advice, stays):
    path.write_text(recording(changes))
    abort = Abort("cluster.py:5", False, exception="IndexError")
    write_results([Run("basic", result="failed", stem=str(path.with_suffix("")), abort=abort)], path.parent)

    assert (advice in said(path, changes)) == stays


@pytest.mark.parametrize("changes", [STORED, REFUSALS, f"{STORED}; c term=1; c log=1 unsaved=true"])
def test_each_format_of_the_diagnosis_names_the_panic(path, changes):
    path.write_text(recording(changes))
    abort = Abort("raft.go:41", False)
    write_results([Run("basic", result="failed", stem=str(path.with_suffix("")), abort=abort)], path.parent)

    text, markdown, document = (
        CliRunner().invoke(main, ["diagnose", str(path), "--format", it]).stdout for it in ("text", "markdown", "json")
    )

    for it in (text, markdown, json.loads(document)["warning"]):
        assert it.startswith("The test panics at raft.go:41. Look at this error first.")
    assert "raftlab finds no broken rule" in markdown
    assert not json.loads(document)["healthy"]


@pytest.mark.parametrize("result", ["failed", "passed"])
def test_the_diagnosis_ends_with_the_saved_result_of_the_test(path, result):
    path.write_text(recording(UNREST))
    write_results([Run("basic", check(path), result=result, stem=str(path.with_suffix("")))], path.parent)

    text = said(path, UNREST, "diagnose")

    assert f"The test basic has {result} in this run." in text
    assert (f"raftlab check {path}" in text) == (result == "failed")
    assert "YOUR_TEST_COMMAND" not in text


@pytest.mark.parametrize(("file", "error"), [(RUNNING, "has not finished writing"), (RESULTS, "raftlab can't read")])
def test_the_diagnosis_says_why_it_cannot_use_the_saved_result(path, file, error):
    path.write_text(recording(UNREST))
    write_results([Run("basic", check(path), result="passed", stem=str(path.with_suffix("")))], path.parent)
    path.with_name(file).write_text("?")

    text = said(path, UNREST, "diagnose")

    assert error in text
    assert "has passed" not in text


@pytest.mark.parametrize("result", ["failed", "timeout", ""])
def test_the_diagnosis_asks_whether_the_test_has_failed_only_if_it_does_not_know(path, result):
    path.write_text(recording(STORED))
    if result:
        write_results([Run("basic", result=result, stem=str(path.with_suffix("")))], path.parent)

    text = said(path, STORED, "diagnose")

    assert "Check the code that increases the leader's commit index." in text
    assert ("only if your test has failed" in text) == (not result)
    assert ("`raftlab check --timeout`" in text) == (result == "timeout")


@pytest.mark.parametrize(("result", "healthy"), [("failed", None), ("timeout", None), ("passed", True)])
def test_the_json_never_calls_a_failed_test_healthy(path, result, healthy):
    path.write_text(recording(STORED))
    write_results([Run("basic", result=result, stem=str(path.with_suffix("")))], path.parent)

    document = CliRunner().invoke(main, ["diagnose", str(path), "--format", "json"]).stdout

    assert json.loads(document) == {"healthy": healthy, "findings": []}


@pytest.mark.parametrize("unsaved", ["", "; c log=1 unsaved=true"])
def test_the_diagnosis_names_both_an_exception_and_a_rule_that_is_really_broken(path, unsaved):
    path.write_text(recording(f"{STORED}; b vote=c; c term=1{unsaved}"))
    abort = Abort("raft.py:41", False, exception="KeyError")
    write_results([Run("basic", result="failed", stem=str(path.with_suffix("")), abort=abort)], path.parent)

    result = CliRunner().invoke(main, ["diagnose", str(path)], env={"COLUMNS": "80"})

    assert result.stdout.startswith("The test stops with `KeyError` at raft.py:41. This run also breaks a rule.")
    assert len(result.stdout.splitlines()[0]) <= 80
    assert "The rule Vote Once says" in result.stdout
    assert result.exit_code == 1


@pytest.mark.parametrize("has_abort", [False, True])
def test_the_diagnosis_reports_no_missing_save_that_a_panic_can_explain(path, has_abort):
    path.write_text(recording(f"{STORED}; c term=1; c log=1 unsaved=true"))
    abort = Abort("raft.go:41", False) if has_abort else None
    write_results([Run("basic", result="failed", stem=str(path.with_suffix("")), abort=abort)], path.parent)

    result = CliRunner().invoke(main, ["diagnose", str(path)])

    assert result.stdout.startswith("The test panics at raft.go:41.") == has_abort
    assert ("Saved Before Seen" in result.stdout) == bool(result.exit_code) != has_abort


@pytest.mark.parametrize(
    ("restored", "proofs"),
    [
        ('[[1, 1, "y"], [2, 1, "z"]]', ["a has `x` as entry 1.", "a restarts with `y` as entry 1."]),
        ('[[1, 1, "x"], [2, 1, "y"]]', None),  # A leader can lose its newest entry.
        ('[[1, 1, "Put x"], [2, 1, "Put y"]]', None),  # The disk can give a command another form.
    ],
)
def test_a_restart_with_moved_entries_breaks_persistent_state_first(path, restored, proofs):
    lines = recording(f"{ELECTED}; a log=11; a log=111; a down=true; a boot=1 down=false role=follower log=11")
    *before, restart = lines.splitlines(keepends=True)
    before = "".join(before).replace('[2, 1, "x"]', '[2, 1, "y"]').replace('[3, 1, "x"]', '[3, 1, "z"]')
    path.write_text(before + restart.replace('[[1, 1, "x"], [2, 1, "x"]]', restored))

    first = check(path).first

    assert ([it.text for it in first.steps] if first and first.invariant == "Persistent State" else None) == proofs


def test_the_proof_of_a_replaced_entry_names_both_terms(path):
    text = said(path, f"{SECOND}; b log=12; b down=true; b boot=1 down=false role=follower log=2")

    assert "b has entry 1 from term 1." in text
    assert "b restarts with another entry 1, from term 2." in text


@pytest.mark.parametrize(("between", "is_new_test"), [("", True), ("; a term=1", False), ("log=1", False)])
def test_only_empty_nodes_that_are_in_term_0_together_look_like_another_test(path, between, is_new_test):
    text = said(path, f"{ELECTED}; c term=1; a {EMPTY} {between}; b {EMPTY}")

    assert ("If the file has several tests" in text) == is_new_test


@pytest.mark.parametrize("command", ["check", "diagnose"])
@pytest.mark.parametrize(
    ("changes", "has_state_again"),
    [
        (f"{ELECTED}; b {EMPTY}; b term=1 vote=a", True),
        (f"{STORED}; b {EMPTY}; b term=2 role=candidate vote=b log=1", True),
        (f"{STORED}; b {EMPTY}; b term=1", False),
        (f"{STORED}; b {EMPTY}", False),
        (f"{ELECTED}; a {EMPTY}; a term=1 role=candidate vote=a", False),
    ],
)
def test_a_state_that_returns_after_an_empty_restart_points_to_the_recorder(path, command, changes, has_state_again):
    assert ("the recorder starts too early" in said(path, changes, command)) == has_state_again


def test_a_log_that_returns_after_an_empty_restart_points_first_to_a_real_loss(path):
    text = said(path, f"{STORED}; a commit=1; b {EMPTY}; b term=1 log=1")

    assert text.index("b has really lost it") < text.index("starts too early")


def test_another_log_after_an_empty_restart_does_not_point_to_the_recorder(path):
    assert "starts too early" not in said(path, f"{STORED}; b {EMPTY}; b term=2 log=2")


def test_the_diagnosis_names_a_panic_without_a_place(path):
    path.write_text(recording(STORED))
    write_results([Run("basic", result="failed", stem=str(path.with_suffix("")), abort=Abort("", False))], path.parent)

    assert said(path, STORED, "diagnose").startswith("The test stops with an error.")


def test_a_recorder_that_starts_too_early_does_not_look_like_several_tests(path):
    text = said(path, f"{STORED}; b {EMPTY}; b term=1 vote=a log=1; a {EMPTY}; a term=1 vote=a log=1")

    assert "`--test`" not in text


def test_several_clusters_can_come_from_a_recorder_that_starts_too_early(path):
    assert "starts before they have read it" in said(path, f"{STORED}; {AGAIN}; a term=1 vote=a log=1")


@pytest.mark.parametrize(
    ("loss", "words"),
    [("term=0 vote=none", "its term"), ("log=", "its log"), ("term=0 vote=none log=", "its term and its log")],
)
def test_a_loss_just_after_a_restart_names_the_line_of_the_restart(path, loss, words):
    text = said(path, f"{STORED}; b boot=5; b {loss}")

    assert [it.line for it in check(path).first.steps if "b restarts" in it.text] == [9]
    assert "Look at the code that restarts a node. At run.jsonl:9, b restarts." in text
    assert f"In its next line, b has lost {words}." in text
    assert "missed the restart" not in text


def test_a_proof_says_that_a_commit_index_comes_from_a_restart(path):
    text = said(
        path,
        f"{ELECTED}; a log=1; a boot=5 role=follower commit=1; b term=2 role=candidate vote=b; "
        "c term=2 vote=b; b role=leader",
    )

    assert "a restarts with commit index 1. This includes entry 1 from term 1." in text


def test_the_advice_for_stuck_candidates_names_the_new_term_only_once(path):
    text = said(path, in_terms(1, f"{starts('a', 200)}; {starts('b', 50)}"))

    assert text.count("an election in a new term") == 1


def test_the_diagnosis_lists_possible_causes_without_numbers(path):
    lines = output("diagnose", path, f"{ELECTED}; a log=1; a commit=1").splitlines()

    assert "  Do this first: Look at the code that increases the leader's commit index." in lines
    assert "    - Ignore answers from older terms." in lines
    assert "      request." in lines


def test_the_advice_about_timers_says_that_the_code_can_be_correct(path):
    assert "If it happens only with these faults, your code is perhaps correct. Otherwise check" in said(path, UNREST)
