"""`raftlab check` with a command, a class, reports, and pages of Porcupine."""

import gzip
import json
import os
import re
import shutil
import signal
import subprocess
import sys
from pathlib import Path

import pytest
from click.testing import CliRunner

from raftlab.cli import main
from raftlab.cli.check.reports import print_groups
from raftlab.core.errors import RaftlabError
from raftlab.own_raft.aborts import Abort
from raftlab.own_raft.folders import on_all_cores
from raftlab.own_raft.results import write_results
from raftlab.own_raft.runs import Run, _finish, ranked
from raftlab.own_raft.suites import find_tests, why_not_together
from tests.cli.test_adapter import PROGRAMS
from tests.own_raft.lines import AGAIN, DOUBLE_VOTE, ELECTED, STORED, UNREST, recording

START_S = 1_800_000_000


@pytest.fixture(autouse=True)
def _in_an_empty_folder(tmp_path, monkeypatch) -> None:
    monkeypatch.chdir(tmp_path)


def raftlab(words: str, *more: str):
    return CliRunner().invoke(main, [*words.split(), *more], catch_exceptions=False)


def record(name: str, *votes: str) -> None:
    """Write a recording with one line each second: S1 and S2 are candidates, and then S3 votes."""
    states = [("S1", "candidate", "S1"), ("S2", "candidate", "S2"), *(("S3", "follower", it) for it in votes)]
    Path(name).parent.mkdir(parents=True, exist_ok=True)
    with open(name, "w") as file:
        for t, (node, role, vote) in enumerate(states, START_S):
            print(
                json.dumps({"t": t, "node": node, "term": 1, "role": role, "vote": vote, "commit": 0, "last": 0}),
                file=file,
            )


def test_the_example_breaks_a_rule_until_it_has_the_repair_from_the_docs() -> None:
    Path("raftlab_recorder.py").write_text(raftlab("adapter python").stdout)
    code = raftlab("adapter python --example").stdout.replace("import random", "import random; random.seed(11)")
    Path("bug.py").write_text(code)
    Path("good.py").write_text(code.replace("if up_to_date:", "if up_to_date and self.voted_for in (None, candidate):"))

    ran = raftlab("check --test bug --test good --", sys.executable, "{}.py")

    assert "bug passed, but breaks a rule Vote Once broken good passed no rule broken" in " ".join(ran.stdout.split())


def test_only_bad_runs_are_kept_the_shortest_first_and_older_ones_stay() -> None:
    record("in/a", "S1", "S1", "S2")
    record("in/b", "S1")
    record("in/c", "S1", "S2")
    record("raftlab-runs/1/old.jsonl")

    ran = raftlab("check -n 3 -- sh -c", 'set in/*; mv $1 "$RAFTLAB"')

    kept = {it.name: it.read_text().count("\n") for it in Path("raftlab-runs").glob("*/*.jsonl")}
    assert (ran.exit_code, kept) == (1, {"old.jsonl": 2, "sh.1.jsonl": 4, "sh.2.jsonl": 5})
    assert "raftlab debug raftlab-runs/2/sh.1.jsonl" in ran.stdout


@pytest.mark.parametrize(
    ("words", "advice"),
    [
        ("-n 999999 -- true", "raftlab adapter"),
        ("-n 5 -- true", "after 1 of 5 runs"),
        ("-- no-such", "raftlab: there is no program"),
        ("go test -run 3A", "`--`"),
        (".", ".jsonl"),
    ],
)
def test_a_mistake_gets_advice(words, advice) -> None:
    ran = raftlab(f"check {words}")

    assert ran.exit_code == 2
    assert advice in ran.stderr


@pytest.mark.parametrize("stop", [signal.SIGINT, signal.SIGTERM, signal.SIGQUIT, None])
@pytest.mark.sample
def test_no_process_is_left_after_a_signal_or_a_hang(stop) -> None:
    os.mkfifo("alive")
    script = "trap '' INT TERM; (echo up; sleep 45; echo left) > alive & wait"
    command = [sys.executable, "-m", "raftlab", "check", f"--timeout={999 if stop else 3}", "--", "sh", "-c", script]
    with (
        subprocess.Popen(command, preexec_fn=lambda: signal.signal(stop or signal.SIGINT, signal.SIG_DFL)) as process,
        open("alive") as alive,
    ):
        alive.readline()
        if stop:
            process.send_signal(stop)
        assert alive.read() == ""


@pytest.mark.skipif(not shutil.which("go"), reason="go is not installed")
def test_each_test_of_go_runs_alone() -> None:
    shutil.copytree(PROGRAMS, ".", dirs_exist_ok=True)
    Path("raftlab.go").write_text(raftlab("adapter go").stdout)

    runs = json.loads(raftlab("check --format json -- go test -vet=off -count 3 -run=Steps|Fails").stdout)

    assert {it["test"]: (it["result"], it["lines"]) for it in runs} == {
        "TestSteps": ("passed", 6),
        "TestFails": ("failed", 0),
    }


def test_each_test_of_pytest_runs_alone_and_ports_forbid_parallel_runs(tmp_path, monkeypatch) -> None:
    monkeypatch.setenv("PYTEST_DISABLE_PLUGIN_AUTOLOAD", "1")
    Path("test_a.py").write_text("def test_x(): pass\ndef test_y(): pass")
    start, options = [sys.executable, "-m", "pytest"], ["--rootdir", ".", "-v"]

    tests = find_tests([*start, *options, "test_a.py"], (), tmp_path)

    assert list(tests.values()) == [[*start, f"test_a.py::test_{it}", *options] for it in "xy"]
    assert not why_not_together(start)
    Path("node.py").write_text("import socket")
    assert "node.py" in why_not_together(start)


@pytest.mark.parametrize(("option", "scores"), [("", [1, 1, 1, 0]), ("--strict", [1, 0, 0, 0])])
def test_a_broken_rule_costs_a_point_only_if_the_teacher_asks(option, scores) -> None:
    record("good", "S1")
    record("bug", "S1", "S2")
    Path("empty").touch()

    raftlab(f"check --gradescope r {option} --test good --test bug --test empty --test no -- sh -c", 'cp {} "$RAFTLAB"')

    tests = json.loads(Path("r").read_text())["tests"]
    assert [it["score"] for it in tests] == scores
    assert "S3 votes twice" in tests[1]["output"]


def test_a_class_does_not_get_one_score() -> None:
    record("class/ada/a.jsonl", "S1")
    record("class/bob/a.jsonl", "S1")

    assert raftlab("check class -j 1 --gradescope r").exit_code == 2
    assert raftlab("check class/ada --gradescope r").exit_code == 0


def test_each_student_gets_a_page_even_with_a_damaged_file() -> None:
    record("class/ada/<b>.jsonl", "S1", "S2")
    record("class/bob/a.jsonl", "S1")
    Path("class/bob/b.jsonl").write_text("hello")
    Path("class/eve").mkdir()

    ran = raftlab("check class -j 2 --html pages")

    pages = {it.stem: it.read_text() for it in Path("pages").iterdir()}
    assert ran.exit_code == 1
    assert "wrote 3 pages into the folder pages" in ran.stderr
    assert "<strong>S3 votes twice" in pages["ada"]
    assert "<b>.jsonl" not in pages["ada"]
    assert "not a recording" in pages["bob"]
    assert "no recording" in pages["eve"]


@pytest.mark.parametrize(
    "times",
    [
        {"Start": 5, "End": 15 * 10**8},
        {"Start": START_S * 10**9, "End": START_S * 10**9 + 15 * 10**8},
        {"Start": 0, "End": 100, "OriginalStart": f"{START_S}000000000", "OriginalEnd": f"{START_S + 1}500000000"},
    ],
)
def test_a_request_from_porcupine_is_shown_beside_the_states_at_its_time(times) -> None:
    record("a.jsonl", "S1")
    keys = [{"History": [{"ClientId": 4, "Description": "get('x') -> '1'", **times}], "PartialLinearizations": []}]
    data = keys if times["Start"] == 5 else {"Partitions": keys}
    Path("p.html").write_text(f"<title>Porcupine</title>\nconst data = {json.dumps(data)}\n")

    ran = raftlab("check a.jsonl p.html")
    events = [json.loads(it) for it in raftlab("events p.html a.jsonl --format json").stdout.splitlines()]

    assert ran.exit_code == 1
    assert "candidate 1 0  candidate 1 0  -   Porcupine finds no valid order" in ran.stdout
    assert {events[it["cause"]]["kind"] for it in events if it["kind"] == "VoteGranted"} == {"BecameCandidate"}
    assert "Client 4 sends" in raftlab("events p.html").stdout
    assert json.loads(raftlab("diagnose a.jsonl p.html --format json").stdout)["healthy"] is False
    record("a.jsonl", "S1", "S2")
    assert "a.jsonl:4" in raftlab("diagnose a.jsonl p.html").stdout


def test_a_class_shows_whose_tests_passed_also_after_its_folder_has_moved() -> None:
    record("good", "S1")
    record("ada", "S1")
    record("bob", "S1", "S2")
    for name in ("ada", "bob", "eve"):
        raftlab(f"check -n 2 -o old/{name} -- sh -c", f'cp {name} "$RAFTLAB" && cp good {name}')
    Path("old").rename("class")

    words = " ".join(raftlab("check class -j 1").stdout.split())

    assert (
        "ada passed no rule broken in 2 runs bob passed, but breaks a rule Vote Once broken in 1 of 2 runs "
        "eve failed no recording bob:" in words
    )
    assert raftlab("check class/ada").exit_code == 0
    Path("class/ada/raftlab-results.json").write_text("[1")
    assert raftlab("check class/ada").exit_code == 2


@pytest.mark.parametrize(
    ("states", "words"),
    [
        (
            [
                ("a", 1, "candidate", 0, 0),
                ("b", 1, "follower", 0, 0),
                ("a", 2, "candidate", 0, 0),
                ("a", 2, "leader", 0, 0),
            ],
            "b votes for a, but this vote is for the older term 1.",
        ),
        ([("a", 1, "leader", 1, 1), ("a", 1, "leader", 1, 0)], "takes one here"),
    ],
)
def test_the_answer_names_a_late_vote_and_a_snapshot_that_is_not_recorded(states, words) -> None:
    with open("a.jsonl", "w") as file:
        for n, state in enumerate(states, 1):
            line = dict(zip(("node", "term", "role", "commit", "last"), state, strict=True))
            print(json.dumps(line | {"n": n, "vote": "a", "log": [[1, 1, "x"]] * line["last"]}), file=file)

    assert words in " ".join(raftlab("check a.jsonl").stdout.split())


@pytest.mark.parametrize(
    ("command", "name"), [("python3 a.py --fast", "a"), ("python3 -m unittest", "unittest"), ("make test", "make")]
)
def test_an_unknown_command_has_the_name_of_what_it_runs(command, name, tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    Path("a.py").touch()

    assert list(find_tests(command.split(), (), tmp_path)) == [name]


def test_a_command_that_fails_before_it_records_gets_its_own_advice() -> None:
    assert "without raftlab" in raftlab("check -- false").stderr


@pytest.mark.parametrize("command", [["go", "test"], [sys.executable, "-m", "pytest", "-qq", "--color=yes"]])
def test_a_skipped_test_has_not_passed_and_gets_no_point(command: list[str], monkeypatch) -> None:
    if not shutil.which(command[0]):
        pytest.skip("Go is not installed")
    monkeypatch.setenv("PYTEST_DISABLE_PLUGIN_AUTOLOAD", "1")
    Path("go.mod").write_text("module a")
    Path("a_test.go").write_text('package a\nimport "testing"\nfunc TestA(t *testing.T) { t.Skip() }')
    Path("test_a.py").write_text("import pytest\ndef test_a(): pytest.skip()")

    ran = raftlab("check --gradescope points.json --", *command)

    assert json.loads(Path("points.json").read_text())["score"] == 0
    assert "   skipped   " in ran.stdout


def test_a_run_in_which_all_nodes_restart_empty_is_kept() -> None:
    Path("two").write_text(recording(f"{STORED}; {AGAIN}"))

    ran = raftlab("check -- sh -c", 'cp two "$RAFTLAB"')

    (kept,) = Path("raftlab-runs").rglob("*.jsonl")
    assert "several clusters, or all nodes lost their state" in ran.stdout
    assert str(kept.parent) in ran.stdout
    assert ran.exit_code == 0


@pytest.mark.parametrize(("result", "files"), [("failed", ["missing"]), ("passed", [])])
def test_one_strange_student_does_not_stop_the_pages_of_a_class(result: str, files: list[str]) -> None:
    answer = {"files": files, "lines": 1, "events": 1, "nodes": [], "broken": [], "notes": []}
    for name in ("a" * 253, "a" * 254):
        Path("class", name).mkdir(parents=True)
        runs = [{"test": "T", "result": result, "answer": answer}]
        Path("class", name, "raftlab-results.json").write_text(json.dumps(runs))

    assert json.loads(raftlab("check class -j 1 --html pages --format json").stdout)
    assert len(os.listdir("pages")) == 2


def test_a_hint_about_timers_names_a_node_and_a_line_of_a_kept_recording() -> None:
    Path("run").write_text(recording(UNREST))

    ran = raftlab("check -- sh -c", 'cp run "$RAFTLAB"')

    assert "at sh.1.jsonl:7, b starts an election while a is the leader" in " ".join(ran.stdout.split())
    assert "raftlab debug raftlab-runs/1/sh.1.jsonl" in ran.stdout
    assert ran.exit_code == 0


@pytest.mark.parametrize("code", [0, 1])
def test_only_a_failed_test_gets_facts(code: int) -> None:
    Path("run").write_text(recording(STORED))

    ran = raftlab("check --html page.html -- sh -c", f'cp run "$RAFTLAB"; exit {code}')

    assert ["with a winner" in it for it in (ran.stdout, Path("page.html").read_text())] == [bool(code)] * 2
    assert ("doesn't show how" in ran.stdout) == bool(code)


def test_a_clean_result_counts_the_runs_that_have_a_recording() -> None:
    Path("run").write_text(recording(STORED))

    ran = raftlab("check -n 4 -j 1 -- sh -c", 'echo >> runs; [ $(wc -l < runs) = 2 ] || cp run "$RAFTLAB"')

    assert "passed   no rule broken, but no recording in 1 of 4 runs" in ran.stdout


@pytest.mark.parametrize("result", ["crashed", ""])
def test_an_unknown_result_does_not_count_as_passed(result: str) -> None:
    Path("ada").mkdir()
    Path("ada/raftlab-results.json").write_text(json.dumps([{"test": "T", "result": result}]))

    ran = raftlab("check ada --gradescope points.json")

    assert (ran.exit_code, "passed" in ran.stdout) == (2, False)
    assert json.loads(Path("points.json").read_text())["score"] == 0


def test_a_folder_name_that_is_not_in_utf8_does_not_stop_the_json_of_a_class() -> None:
    record("class/ada/a.jsonl", "S1")
    record("class/b\udcff/a.jsonl", "S1", "S2")
    Path("class/b\udcff/raftlab-results.json").write_text("damaged")

    found = json.loads(raftlab("check class -j 1 --format json").stdout)

    assert {it["file"] for it in found if it["lines"]} == {"class/ada/a.jsonl", "class/b\\udcff/a.jsonl"}


def test_a_failed_test_is_explained_although_another_test_breaks_a_rule() -> None:
    record("bug", "S1", "S2")
    record("fails", "S1")

    ran = raftlab("check --test bug --test fails -- sh -c", 'cp {} "$RAFTLAB"; echo output of {}; test {} = bug')

    assert 0 < ran.stdout.find("S3 votes twice") < ran.stdout.find("output of fails")
    assert "To see a possible bug" not in ran.stdout


def test_a_run_counts_only_for_its_first_broken_rule() -> None:
    Path("one").write_text(recording(f"{STORED}; b log="))
    Path("two").write_text(recording(f"{STORED}; b vote=c; b log="))

    ran = raftlab("check -n 2 -j 1 -- sh -c", 'cp one "$RAFTLAB"; cp two one')

    assert "Needless Truncation is the first broken rule in 1 of 2 runs" in ran.stdout
    assert "This doesn't prove" not in ran.stdout


def test_the_summary_names_each_rule_that_breaks_first_in_a_run() -> None:
    Path("one").write_text(recording(f"{STORED}; b log="))
    Path("two").write_text(recording(DOUBLE_VOTE))

    ran = raftlab("check -n 2 -j 1 --html page.html -- sh -c", 'cp one "$RAFTLAB"; cp two one')

    for text in (ran.stdout, Path("page.html").read_text()):
        assert "Needless Truncation is the first broken rule in 1 of 2 runs" in text
        assert "Vote Once is the first broken rule in 1 of 2 runs" in text
    assert "To see a run that breaks Needless Truncation first: raftlab check raftlab-runs" in ran.stdout
    assert "A running node with a border but no crown is a candidate" in text
    assert "A grey crown" in text


def test_the_state_of_a_recording_has_only_recorded_fields() -> None:
    Path("run.jsonl").write_text(recording("a term=1; a boot=2"))

    node = json.loads(raftlab("state run.jsonl --format json").stdout)["nodes"]["a"]

    assert node["term"] == 1
    assert not {"leader", "applied", "vote"} & set(node)


def test_sigterm_shows_the_results_so_far() -> None:
    record("first", "S1", "S2")

    ran = raftlab("check -n 2 -j 1 -- sh -c", f'mv first "$RAFTLAB" || {{ kill {os.getpid()}; sleep 45; }}')

    assert (ran.exit_code, "Vote Once" in ran.stdout) == (143, True)


@pytest.mark.parametrize(
    ("tool", "code", "words", "file"),
    [("gzip", 1, "S3 votes twice", "out/sh.1.jsonl.gz"), ("rm", 2, "can't read out/sh.1.jsonl", "out/sh.1.jsonl")],
)
def test_a_problem_stays_with_its_test_if_the_recording_is_compressed_or_deleted(tool, code, words, file) -> None:
    record("bug", "S1", "S2")
    raftlab("check -o out -- sh -c", 'cp bug "$RAFTLAB"')
    subprocess.run([tool, "out/sh.1.jsonl"], check=True)

    ran = raftlab("check out --gradescope r --strict --format json")

    (test,) = json.loads(Path("r").read_text())["tests"]
    assert (ran.exit_code, test["score"], json.loads(ran.stdout)[0]["file"]) == (code, 0, file)
    assert words in test["output"]


@pytest.mark.parametrize(
    ("option", "script"),
    [("--timeout 1", "sleep 90"), ("", "kill -9 $$"), (f"--test {'x' * 300}", "false {}")],
    ids=["timeout", "signal", "long name"],
)
def test_each_kind_of_failed_run_is_kept(option: str, script: str) -> None:
    ran = raftlab(f"check -o out {option} -- sh -c", script)

    words = "timed out" if "--timeout" in option else "failed"
    assert (f"   {words}   " in ran.stdout, len(list(Path("out").glob("*.txt")))) == (True, 1)


def test_after_kill_9_the_next_check_says_where_the_runs_are(tmp_path) -> None:
    record("bug", "S1", "S2")
    script = 'mv bug "$RAFTLAB" || kill -9 $PPID'
    command = [sys.executable, "-m", "raftlab", "check", "-j1", "-n2", "-o", "out", "--", "sh", "-c", script]
    subprocess.run(command, env=os.environ | {"TMPDIR": str(tmp_path)}, check=False)

    (kept,) = tmp_path.glob("*/0.jsonl")
    assert str(kept.parent) in raftlab("check -o out -- true").stderr


def test_a_folder_in_the_place_of_a_recording_does_not_end_the_other_runs(tmp_path: Path) -> None:
    (tmp_path / "1.jsonl").mkdir()

    assert _finish(Run("a", stem=str(tmp_path / "1")), "passed").answer is None


def test_a_damaged_results_file_is_no_run_and_gives_no_point() -> None:
    record("ada/a.jsonl", "S1", "S2")
    record("ada/b.jsonl", "S1")
    Path("ada/raftlab-results.json").write_text("damaged")

    ran = raftlab("check ada -j 1 --gradescope r")

    points = json.loads(Path("r").read_text())
    assert "broken in 1 of 2 runs" in ran.stdout
    assert (points["tests"], "Run the tests again" in points["output"]) == ([], True)


@pytest.mark.parametrize("folder", ["class", "class/ada"])
@pytest.mark.parametrize(
    ("scratch", "words"), [("scratch", "Its files are in scratch"), ("gone", "run the tests again")]
)
def test_the_folder_of_a_killed_check_points_to_its_runs(folder: str, scratch: str, words: str) -> None:
    record("scratch/0.jsonl")
    Path("class/ada").mkdir(parents=True)
    Path("class/ada/raftlab-is-running").write_text(scratch)

    ran = raftlab(f"check {folder}")

    assert (ran.exit_code, words in ran.stderr) == (2, True)


@pytest.mark.parametrize("words", ["missing.jsonl", "-o a.jsonl -- true", "a.jsonl"])
def test_gradescope_gets_results_after_any_error(words: str, monkeypatch) -> None:
    record("a.jsonl")
    monkeypatch.setattr("raftlab.own_raft.folders.check", lambda _: 1 / 0)

    ran = CliRunner().invoke(main, f"check --gradescope r {words}")

    assert ran.exit_code
    assert json.loads(Path("r").read_text())["output"]


def score() -> int:
    return json.loads(Path("r").read_text())["score"]


def test_a_stopped_check_writes_no_grade_but_remembers_its_failed_tests(monkeypatch) -> None:
    def stop_after_one_run(runs, total):
        if runs:
            raise KeyboardInterrupt

    record("good", "S1")
    monkeypatch.setattr("raftlab.cli.check.tests._progress", stop_after_one_run)
    raftlab("check -j1 -n2 -o ada --gradescope r -- sh -c", "cp good $RAFTLAB; false")
    assert not Path("r").exists()

    raftlab("check ada --gradescope r")

    assert (score(), "was stopped" in Path("r").read_text()) == (0, True)


def test_the_recordings_of_two_failed_tests_are_not_one_cluster() -> None:
    for node in "ab":
        Path(node).write_text(
            json.dumps(
                {"node": node, "term": 0, "role": "follower", "vote": None, "commit": 0, "last": 0, "t": START_S}
            )
            + "\n"
        )
    raftlab("check -j1 -o ada --test a --test b -- sh -c", "cp {} $RAFTLAB; false")

    raftlab("check ada --gradescope r")

    assert score() == 0


def test_a_test_earns_no_point_if_its_second_run_fails() -> None:
    raftlab("check -j1 -n2 --gradescope r -- mkdir once")

    assert score() == 0


def test_a_killed_worker_gets_advice() -> None:
    with pytest.raises(RaftlabError, match="-j 1"):
        on_all_cores(os._exit, [1, 1], 2)


@pytest.mark.parametrize("stop", [KeyboardInterrupt(), SystemExit(143)])
@pytest.mark.parametrize(
    ("step", "finished", "words"),
    [("find_tests", 0, "before the first run"), ("run_tests", 0, "before the first run"), ("run_tests", 1, "1 of 200")],
)
def test_a_stopped_check_says_how_far_it_got(stop, step, finished, words, monkeypatch) -> None:
    def runs(*_):
        yield from [Run("true", result="passed").read("good.jsonl")] * finished
        raise stop

    record("good.jsonl", "S1")
    monkeypatch.setattr(f"raftlab.cli.check.tests.{step}", runs if step == "run_tests" else lambda *_: next(runs()))

    assert words in raftlab("check -n 200 -- true").stderr


def test_proofs_and_errors_fit_the_terminal(monkeypatch) -> None:
    monkeypatch.setenv("COLUMNS", "80")
    Path("a.jsonl").write_text(recording(f"{STORED}; a log=11; a commit=2"))
    Path("b.jsonl").write_text(recording("a log=0").splitlines(keepends=True)[-1])

    text = raftlab("check .").output

    assert "placeholder" in text
    assert max(map(len, text.splitlines())) <= 80
    assert "--html bug.html" in text


def test_the_same_error_in_several_recordings_appears_once() -> None:
    for name, change in (("a", "a log=0"), ("b", "b log=0"), ("c", "c commit=1")):
        Path(f"{name}.jsonl").write_text(recording(change).splitlines(keepends=True)[-1])

    text = raftlab("check .").stderr

    assert (text.count("placeholder"), text.count("c.jsonl:1")) == (1, 1)


def test_a_commit_without_a_majority_shows_the_nodes_with_and_without_the_entry() -> None:
    Path("a.jsonl").write_text(recording(f"c term=1 vote=a; {STORED}; a commit=1", "abcde"))

    text = raftlab("check a.jsonl").stdout

    assert "only 2 of 5 nodes" in text
    assert "b stores entry 1" in text
    assert "a commits entry 1, but c, d and e don't have it." in text
    assert text.count("a.jsonl:") == 3


def test_a_passed_run_with_a_hint_is_kept_and_the_hint_names_its_line() -> None:
    Path("in").write_text(recording(f"{STORED}; b vote=none"))

    ran = raftlab("check -n 2 -- sh -c", 'cp in "$RAFTLAB"')

    assert ran.exit_code == 0
    assert "possible bug in 2 of 2 runs" in ran.stdout
    assert "sh.1.jsonl:9." in ran.stdout
    assert "resets its vote" in raftlab("diagnose raftlab-runs/1/sh.1.jsonl").stdout


@pytest.mark.parametrize(("file", "is_recorder"), [("raftlab.go", True), ("raft.go", False)])
def test_a_go_panic_is_shown_from_its_first_line(file, is_recorder) -> None:
    stack = "testing.tRunner()\n\ttesting.go:1\n" * 6 + f"raft.f()\n\tsrc/{file}:9\n" * 300
    Path("in").write_text(f"panic: runtime error: index out of range [1]\n\ngoroutine 6 [running]:\n{stack}")

    ran = raftlab("check -- sh -c", "cat in; false")

    assert "index out of range" in ran.stdout
    assert ("`Last`" in ran.stdout, "without raftlab" in ran.stderr) == (is_recorder, not is_recorder)


def test_a_page_names_no_entry_by_a_bare_number_and_is_not_offered_again() -> None:
    changes = STORED.replace("log=1", "log=1 command=106") + "; a commit=1; b vote=c"
    Path("a.jsonl").write_text(recording(changes))

    ran = raftlab("check a.jsonl --html bug.html")

    assert "--html" not in ran.stdout
    assert "a commits entry 1." in Path("bug.html").read_text()


@pytest.mark.sample
@pytest.mark.parametrize("command", ["check", "diagnose"])
def test_a_very_deep_folder_is_no_crash(command: str) -> None:
    record("class/ada/a.jsonl", "S1", "S2")
    subprocess.run(["mkdir", "-p", "class/eve" + "/a" * 1100], check=True)
    try:
        assert raftlab(f"{command} class").output
    finally:
        subprocess.run(["rm", "-r", "class/eve"], check=True)


def test_a_closed_terminal_keeps_the_results_of_the_finished_runs() -> None:
    Path("test.sh").write_text("if [ -e ran ]; then sleep 2; kill -HUP $RAFTLAB_PID; sleep 45; fi; touch ran")
    command = f"RAFTLAB_PID=$$ exec {sys.executable} -m raftlab check -j1 -n2 -o out --gradescope g.json -- sh test.sh"

    ran = subprocess.run(command, shell=True, preexec_fn=lambda: signal.signal(signal.SIGHUP, signal.SIG_DFL))

    assert ran.returncode == 129
    assert Path("out/raftlab-results.json").exists()


def test_folders_are_sorted_by_their_numbers() -> None:
    for name in ("1", "10", "2"):
        record(f"runs/{name}/a.jsonl", "S1")

    assert [it.split()[0] for it in raftlab("check runs -j 1").stdout.splitlines()[1:4]] == ["1", "2", "10"]


def test_a_stopped_check_differs_from_unreadable_results() -> None:
    write_results([Run("a", result="passed")], Path(), was_stopped=True)
    assert "the check has not finished" in raftlab("check .").stdout
    Path("raftlab-results.json").write_text("?")
    assert "can't read the test results" in raftlab("check .").stdout


@pytest.mark.parametrize(
    ("end", "code", "has_hint"),
    [("a", 1, True), ("a", 0, False), ("a commit=1; b commit=1; a log=11", 1, False), ("a down=true", 1, False)],
)
def test_only_a_failed_test_gets_a_hint_about_a_missing_commit(end: str, code: int, has_hint: bool) -> None:
    Path("in").write_text(recording(f"{STORED}; {end}"))

    ran = raftlab("check -n 1 -- sh -c", f'cp in "$RAFTLAB"; exit {code}')

    assert ("from its own term" in ran.stdout) == has_hint
    assert ("only if your test has failed" in " ".join(raftlab("check in").stdout.split())) == (end == "a")


@pytest.mark.parametrize(("others", "is_explained"), [(1, True), (2, False)])
def test_advice_that_fits_few_failures_of_a_test_gets_only_a_command(others: int, is_explained: bool) -> None:
    ends = ["a commit=1", *["a commit=1; b commit=1"] * others]
    for number, end in enumerate(ends):
        Path(f"A.{number}.jsonl").write_text(recording(f"{STORED}; {end}"))
    write_results([Run("A", result="failed", stem=f"A.{it}") for it in range(len(ends))], Path())

    text = raftlab("check .").stdout

    assert ("leaderCommit" in text) == is_explained
    assert ("To see a possible bug that is not shown above: raftlab check A.0.jsonl" in text) != is_explained


def test_a_possible_bug_that_is_not_explained_gets_a_command() -> None:
    Path("hint").write_text(recording(f"{STORED}; b vote=none"))
    Path("bug").write_text(recording(DOUBLE_VOTE))

    assert "To see a possible bug that is not shown above: raftlab check hint\n" in raftlab("check bug hint").stdout
    assert "To see a possible bug" not in raftlab("check hint").stdout


def test_edited_points_for_gradescope_get_a_copy() -> None:
    record("good", "S1")
    for _ in range(2):
        assert ".old-" not in raftlab("check good --gradescope r").stderr
    Path("r").write_text(edited := Path("r").read_text().replace('"score": 1', '"score": 5'))

    assert "r.old-1" in raftlab("check good --gradescope r").stderr
    assert Path("r.old-1").read_text() == edited


@pytest.mark.skipif(not shutil.which("go"), reason="go is not installed")
def test_a_go_test_with_a_deadlock_shows_where_it_waits() -> None:
    Path("go.mod").write_text("module a\n")
    Path("a_test.go").write_text(
        'package a\nimport ("sync"; "testing"; "time")\n'
        'func TestA(t *testing.T) { go time.Sleep(time.Hour); println("hello"); var mu sync.Mutex; mu.Lock()\n'
        "mu.Lock() }\n"
    )

    text = " ".join(raftlab("check --timeout 3 -- go test").stdout.split())

    for part in ("didn't end in time", "hello", "a_test.go:4 TestA [Lock] 1 goroutine", "missing `Unlock`"):
        assert part in text


@pytest.mark.parametrize(
    ("folder", "shown"),
    [("6.5840/raft", "a.go:4  Start  [Lock]  1 goroutine"), ("/elsewhere", "/elsewhere/a.go:4")],
    ids=["-trimpath", "no own code"],
)
def test_goroutines_are_shown_although_their_paths_lack_this_folder(folder, shown, monkeypatch) -> None:
    Path("go.mod").write_text("module 6.5840\n")
    Path("raft").mkdir()
    monkeypatch.chdir("raft")
    Path("stacks").write_text(
        "SIGQUIT: quit\n\ngoroutine 6 [semacquire]:\nsync.(*Mutex).Lock(...)\n\tsync/mutex.go:90\n"
        f"6.5840/raft.Start(0x0?)\n\t{folder}/a.go:4 +0x72\n\n" + "rax 0x0\n" * 21
    )
    # A real timeout could come before the command has printed anything.
    monkeypatch.setattr("raftlab.own_raft.runs._finish", lambda run, _: _finish(run, "timeout"))

    ran = raftlab("check -- cat stacks")

    assert shown in ran.stdout, ran.stderr
    assert "didn't end in time" in ran.stdout
    assert all(len(it) <= 80 for it in ran.stdout.splitlines() if "--timeout" in it)
    assert ("`Unlock`" in ran.stdout) == ("[Lock]" in shown)


@pytest.mark.parametrize("waits", [True, False])
def test_goroutines_that_wait_for_a_lock_come_before_the_advice_about_elections(waits: bool) -> None:
    Path("A.1.jsonl").write_text(recording("a term=1 role=candidate vote=a"))
    write_results([Run("A", result="timeout", output="stacks", stem="A.1", waits_for_lock=waits)], Path())

    text = raftlab("check A.1.jsonl").stdout

    assert text.count("stacks") == 1
    assert (text.index("stacks") < text.index("random timeout")) == waits


def test_a_second_check_keeps_the_results_of_passed_tests_and_says_how_to_replace_them() -> None:
    Path("good").write_text(recording(STORED))
    raftlab("check -o out -- sh -c", 'cp good "$RAFTLAB"')
    saved = Path("out/raftlab-results.json").read_text()

    ran = raftlab("check -o out -- false")

    assert "delete out/raftlab-results.json" in " ".join(ran.stderr.split())
    assert (ran.exit_code, Path("out/raftlab-results.json").read_text()) == (2, saved)
    Path("out/A.1.jsonl").touch()  # Without the results, a recording of a failed test would earn a point.
    assert "delete" not in raftlab("check -o out -- false").stderr


def test_a_hint_comes_before_the_numbers_and_the_output_of_a_failed_test() -> None:
    Path("in").write_text(recording(UNREST))
    Path("fail.sh").write_text('cp in "$RAFTLAB"; echo oops; exit 1')

    text = raftlab("check -n 1 -- sh fail.sh").stdout

    assert text.index("Again and again") < text.index("raftlab sees 6") < text.index("oops")


@pytest.mark.parametrize(("more", "end", "code"), [("", "true", 2), ("--test good", "true", 0), ("", "false", 1)])
def test_nodes_that_record_only_their_start_get_advice_about_the_recorder(more, end, code) -> None:
    Path("idle").write_text(recording("a down=true; a boot=5 down=false"))
    Path("good").write_text(recording(STORED))

    ran = raftlab(f"check --test idle {more} -- sh -c", f'cp {{}} "$RAFTLAB"; {end}')

    assert ran.exit_code == code
    assert "no change recorded" in ran.stdout
    assert "`self.record()`" in ran.stdout
    assert "random" not in ran.stdout


def test_a_hint_about_a_follower_is_in_the_table_and_before_the_output_of_the_test() -> None:
    Path("run").write_text(recording(f"{STORED}; a commit=1; c term=1"))

    text = raftlab("check -- sh -c", 'cp run "$RAFTLAB"; echo Traceback; false').stdout

    assert text.index("a possible bug") < text.index("`nextIndex`") < text.index("Traceback")


@pytest.mark.parametrize("file", ["raft.py", "test_raft.py"])
@pytest.mark.parametrize(
    "output",
    ['  File "/src/{}", line 60, in append\n    log[9]\nIndexError: too high\n', "{}:60: IndexError\n1 failed"],
)
def test_an_exception_in_the_raft_replaces_the_hint_about_a_follower(output: str, file: str) -> None:
    Path("run").write_text(recording(f"{STORED}; a commit=1; c term=1"))
    Path("output").write_text(output.format(file))

    text = raftlab("check -- sh -c", 'cp run "$RAFTLAB"; cat output; false').stdout

    assert ("The test stops with `IndexError` at raft.py:60." in text) == (file == "raft.py")
    assert ("`nextIndex`" in text) == (file == "test_raft.py")


def test_an_exception_in_the_raft_replaces_the_advice_about_elections() -> None:
    Path("run").write_text(recording("a term=1 role=candidate vote=a"))

    text = raftlab("check -o out --test A -- sh -c", 'cp run "$RAFTLAB"; echo raft.py:9: KeyError; false {}').stdout

    for report in (text, raftlab("check out/A.1.jsonl").stdout):
        assert "no rule broken, but a run stops with KeyError" in report
        assert "leader" not in report


@pytest.mark.parametrize(
    ("files", "stops"),
    [("sim raft sim", True), ("raft sim", False), ("sim cases sim", False), ("sim test_raft sim", False)],
)
def test_an_assertion_in_a_callback_replaces_the_hint_about_a_follower(files: str, stops: bool) -> None:
    Path("run").write_text(recording(f"{STORED}; a commit=1; c term=1"))
    Path("output").write_text("".join(f'  File "{it}.py", line 9, in f\n' for it in files.split()) + "AssertionError\n")

    text = raftlab("check -- sh -c", 'cp run "$RAFTLAB"; cat output; false').stdout

    assert ("The test stops with `AssertionError` at sim.py:9." in text) == stops
    assert ("`nextIndex`" in text) != stops


@pytest.mark.parametrize("file", ["raft.py", "test_raft.py"])
@pytest.mark.parametrize("call", ['  File "{}", line 9, in {}\n', "{}:9: in {}\n"], ids=["python", "pytest"])
@pytest.mark.parametrize(
    ("functions", "exception", "stops"),
    [
        ("run handle apply", "AssertionError", True),
        ("run _on_append_entries apply", "AssertionError", True),
        ("run receive apply", "AssertionError", True),
        ("run tick_election apply", "AssertionError", True),
        ("tick_and_wait assert_one_leader", "AssertionError", False),
        ("tick_until_leader assert_one_leader", "AssertionError", False),
        ("one_command wait_for_apply", "AssertionError", False),
        ("handle_request wait", "TimeoutError", False),
    ],
)
def test_an_assertion_during_a_step_replaces_the_hint_about_a_follower(file, call, functions, exception, stops) -> None:
    Path("run").write_text(recording(f"{STORED}; a commit=1; c term=1"))
    end = exception if "File" in call else f"{file}:9: {exception}"
    Path("output").write_text("".join(call.format(file, it) for it in functions.split()) + end)

    text = raftlab("check -- sh -c", 'cp run "$RAFTLAB"; cat output; false').stdout

    assert (f"The test stops with `{exception}` at {file}:9." in text) == stops
    assert ("`nextIndex`" in text) != stops


@pytest.mark.parametrize(("file", "stops"), [("raft.py", True), ("test_raft.py", False), ("cluster.py", False)])
def test_the_last_call_is_a_step_only_in_the_raft(file: str, stops: bool) -> None:
    Path("run").write_text(recording(f"{STORED}; a commit=1; c term=1"))
    Path("output").write_text(  # This is how pytest prints a traceback.
        "    def test_gap():\n>       receive()\n\ntest_raft.py:3: \n_ _ _ _ \n\n"
        f"    def receive():\n>       assert 0\nE       AssertionError\n\n{file}:9: AssertionError\n"
    )

    text = raftlab("check -- sh -c", 'cp run "$RAFTLAB"; cat output; false').stdout

    assert ("`nextIndex`" in text) != stops


@pytest.mark.parametrize("exception", ["AssertionError", "IndexError"])
def test_the_traceback_of_an_assertion_does_not_come_before_a_broken_rule(exception: str) -> None:
    Path("run").write_text(recording(DOUBLE_VOTE))
    Path("output").write_text(f"raft.py:5: in handle\nraft.py:9: {exception}")

    text = raftlab("check -- sh -c", 'cp run "$RAFTLAB"; cat output; false').stdout

    assert text.index(f"stops with `{exception}`") < text.index("votes twice")
    assert ("in handle" in text) == (exception == "IndexError")


@pytest.mark.sample
@pytest.mark.parametrize(
    ("file", "command", "is_named"),
    [
        ("raft.py", "raft.py", True),
        ("latest_raft.py", "latest_raft.py", True),
        ("raft.py", "-m pytest -p no:cacheprovider test_start.py", True),
        ("raft_test.py", "raft_test.py", False),
    ],
)
def test_an_exception_in_a_library_names_the_call_in_the_raft(file: str, command: str, is_named: bool) -> None:
    Path(file).write_text("import random\nrandom.choice([])\n")
    Path("test_start.py").write_text("def test_start():\n    import raft\n")

    text = raftlab("check -- sh -c", f"{sys.executable} {command}").stdout

    assert re.findall("The test stops with .*", text) == [f"The test stops with `IndexError` at {file}:2."] * is_named


@pytest.mark.parametrize(("options", "score"), [("--strict", 0), ("", 1), ("--strict --test good", 2)])
def test_strict_gives_no_point_if_all_recordings_show_only_starts(options, score) -> None:
    Path("idle").write_text(recording("a down=true; a boot=5 down=false"))
    Path("good").write_text(recording(STORED))

    raftlab(f"check --gradescope points.json --test idle {options} -- sh -c", 'cp {} "$RAFTLAB"')

    assert json.loads(Path("points.json").read_text())["score"] == score


@pytest.mark.parametrize(("message", "is_bug"), [("index out of range", True), ("test timed out after 9s", False)])
def test_a_panic_replaces_the_hints_about_the_end_of_the_run(message: str, is_bug: bool) -> None:
    Path("run").write_text(recording(f"{STORED}; a commit=1; c term=1"))
    calls = "math/rand.Intn(0x0)\n\t/go/src/rand.go:168\n" * 9 + f"raft.AE()\n\t{Path.cwd()}/raft.go:164 +0x7\n"
    Path("in").write_text(f"panic: {message}\n\ngoroutine 6 [running]:\n{calls}")

    text = raftlab("check --html bug.html -- sh -c", 'cp run "$RAFTLAB"; cat in; false').stdout

    for report in (text, Path("bug.html").read_text()):
        assert ("The test panics at raft.go:164." in report) == is_bug
        assert ("nextIndex" in report) == ("a possible bug" in report) != is_bug


@pytest.mark.parametrize(
    ("changes", "is_broken"),
    [
        (f"{STORED}; c term=1; c log=1 unsaved=true; a commit=1", False),  # The panic has interrupted c.
        (f"{STORED}; c term=1; c log=1 unsaved=true; a commit=1; c commit=1", True),
        (DOUBLE_VOTE, True),
    ],
)
def test_no_rule_hides_a_panic(changes: str, is_broken: bool) -> None:
    Path("run").write_text(recording(changes))
    Path("in").write_text(f"panic: oops\n\ngoroutine 6 [running]:\nraft.AE()\n\t{Path.cwd()}/raft.go:164 +0x7\n")

    text = raftlab("check -o out --test A -- sh -c", 'cp run "$RAFTLAB"; cat in; false {}').stdout

    for report in (text, raftlab("check out/A.1.jsonl").stdout):
        assert all(it in report for it in ("The test panics at raft.go:164.", "A.1.txt", "panic: oops"))
        assert ("The rule " in report) == is_broken


def test_the_command_for_a_possible_bug_knows_that_the_test_has_failed() -> None:
    Path("behind").write_text(recording(f"{STORED}; a commit=1; c term=1"))

    text = raftlab("check -o out --test A --test B -- sh -c", 'cp behind "$RAFTLAB"; false {}').stdout

    file = text.partition("To see it: raftlab check ")[2].strip()
    ran = raftlab("check", file)
    assert (ran.exit_code, f"{file}   failed   no rule broken, but a possible bug" in ran.stdout) == (1, True)
    assert raftlab("check", shutil.copy(file, "out/unlisted.jsonl")).exit_code == 0
    Path("out/raftlab-results.json").write_text("damaged")
    assert raftlab("check", file).exit_code == 2


def test_other_files_hide_no_advice() -> None:
    Path("good").write_text(recording(STORED))
    Path("bad").write_text(recording(DOUBLE_VOTE))
    Path("behind").write_text(recording(f"{STORED}; a commit=1; c term=1"))

    assert "nextIndex" in raftlab("check good behind").stdout
    assert "To see advice: raftlab check behind" in raftlab("check bad behind").stdout


def test_a_saved_panic_is_not_blamed_on_a_follower_that_stays_behind() -> None:
    Path("a.jsonl").write_text(recording(f"{STORED}; a commit=1; c term=1"))
    write_results([Run("A", result="failed", output="panic: oops", stem="a", abort=Abort("", False))], Path())

    assert "nextIndex" not in raftlab("check a.jsonl").stdout


@pytest.mark.parametrize("changes", [STORED, "a term=1 role=candidate vote=a"])
@pytest.mark.parametrize("code", [0, 1])
def test_each_failed_test_with_a_hint_has_a_possible_bug(changes: str, code: int) -> None:
    Path("in").write_text(recording(changes))

    assert ("a possible bug" in raftlab("check -- sh -c", f'cp in "$RAFTLAB"; exit {code}').stdout) == bool(code)


def test_hints_that_differ_only_in_nodes_and_numbers_share_a_command() -> None:
    Path("bug").write_text(recording(DOUBLE_VOTE))
    Path("one").write_text(recording(f"{STORED}; b vote=none"))
    Path("two").write_text(recording(f"{STORED}; c term=1 vote=a; c vote=none"))
    Path("other").write_text(recording(f"{STORED}; c term=1 unsaved=true"))

    assert raftlab("check bug one two other").stdout.splitlines()[-5:] == [
        "",
        "one and two show a possible bug. For example: b resets its vote, although it is",
        "still in term 1.",
        "To see it: raftlab check one",
        "To see a possible bug that is not shown above: raftlab check other",
    ]


def save_failed_run(folder: str) -> None:
    Path("in").write_text(recording(STORED))
    raftlab(f"check -o {folder} --test A -- sh -c", 'cp in "$RAFTLAB"; false {}')


def test_a_saved_result_holds_for_a_packed_recording_but_not_for_a_replaced_one() -> None:
    save_failed_run("out")
    Path("out/A.1.jsonl.gz").write_bytes(gzip.compress(Path("in").read_bytes()))
    Path("out/A.1.jsonl").write_text(recording(f"{STORED}; a commit=1"))

    assert [raftlab(f"check out/A.1.jsonl{it}").exit_code for it in ("", ".gz")] == [2, 1]
    for place in ("out", "out/A.1.jsonl"):
        assert "out/A.1.jsonl has changed" in raftlab("check", place).stderr


@pytest.mark.sample
@pytest.mark.parametrize("way", ["a/ada/A.1.jsonl", "a/ada", "a", "b/ada/link.jsonl", "b/ada", "b", "linked-folder"])
@pytest.mark.parametrize(
    ("recorded", "test", "afterwards", "score", "words"),
    [
        ("hint", "true", "", 1, "passed"),
        ("hint", "false", "", 0, "failed"),
        ("hint", "true", "cp ../../good A.1.jsonl", 0, "has changed"),
        ("hint", "false", "cp ../../good A.1.jsonl", 0, "has changed"),
        ("hint", "true", "cp ../../unreadable A.1.jsonl", 0, "has changed"),
        ("hint", "true", "echo damaged > raftlab-results.json", 0, "can't read"),
        ("hint", "false", "mv raftlab-results.json raftlab-is-running", 0, "has not finished"),
        ("hint", "false", "rm raftlab-results.json", 1, "no rule broken"),
        ("unreadable", "true", "", 1, "can't use the recording"),
    ],
)
def test_a_recording_gets_one_grade_however_you_name_it(
    way: str, recorded: str, test: str, afterwards: str, score: int, words: str
) -> None:
    for name, text in {"hint": recording(UNREST), "good": recording(STORED), "unreadable": "{}\n"}.items():
        Path(name).write_text(text)
    raftlab("check -o a/ada --test A -- sh -c", f'cp {recorded} "$RAFTLAB"; {test} {{}}')
    subprocess.run(["sh", "-c", afterwards], cwd="a/ada", check=True)
    Path("b/ada").mkdir(parents=True)
    Path("b/ada/link.jsonl").symlink_to("../../a/ada/A.1.jsonl")
    Path("linked-folder").symlink_to("a/ada")

    raftlab(f"check {way} --gradescope g.json")

    points = json.loads(Path("g.json").read_text())
    assert points["score"] == score
    assert words in "".join(it["output"] for it in (points, *points["tests"]))


@pytest.mark.parametrize("way", ["out", "out/a.1.jsonl out/b.1.jsonl", "links"])
def test_failed_tests_with_one_node_each_are_not_graded_as_one_cluster(way: str) -> None:
    Path("links").mkdir()
    for node in "ab":
        lines = recording(STORED).splitlines(keepends=True)
        Path(node).write_text("".join(it for it in lines if json.loads(it)["node"] == node))
        Path(f"links/{node}.jsonl").symlink_to(f"../out/{node}.1.jsonl")
    raftlab("check -o out --test a --test b -- sh -c", 'cp {} "$RAFTLAB"; false')

    raftlab(f"check {way} -j 1 --gradescope g.json")

    assert [it["score"] for it in json.loads(Path("g.json").read_text())["tests"]] == [0, 0]


def test_the_results_of_an_older_version_keep_their_errors() -> None:
    saved = [{"test": "A", "result": "failed", "error": "bad line"}, {"test": "raftlab-is-running", "error": "stopped"}]
    Path("raftlab-results.json").write_text(json.dumps(saved))

    assert [it["error"] for it in json.loads(raftlab("check . --format json").stdout)] == ["bad line", "stopped"]


def test_a_file_keeps_its_saved_result_if_you_also_name_a_folder() -> None:
    save_failed_run("out")
    Path("other").mkdir()
    Path("other/a.jsonl").write_text(recording(STORED))

    assert raftlab("check out/A.1.jsonl other").exit_code == 1


def test_damaged_results_get_one_warning_and_do_not_count_as_a_run() -> None:
    Path("a.jsonl").write_text(recording(STORED))
    Path("b.jsonl").write_text(recording(UNREST))
    assert not raftlab("check a.jsonl").stderr
    Path("raftlab-results.json").write_text("[")

    assert raftlab("check a.jsonl b.jsonl").stderr.count("can't read raftlab-results.json") == 1
    assert "a possible bug in 1 of 2 runs" in raftlab("check .").stdout


def test_named_recordings_of_one_test_share_a_point() -> None:
    save_failed_run("x")
    save_failed_run("y")

    raftlab("check x/A.1.jsonl y/A.1.jsonl --gradescope g.json")

    tests = json.loads(Path("g.json").read_text())["tests"]
    assert [(it["name"], it["score"]) for it in tests] == [("A", 0)]


@pytest.mark.parametrize("place", ["raft.go:12", ""])
def test_the_results_of_an_older_version_keep_their_panic(place: str) -> None:
    Path("a.jsonl").write_text(recording(f"{STORED}; a commit=1; c term=1"))
    output = "panic: runtime error: index out of range\n  /raftlab.go:7"
    saved = {"test": "A", "result": "failed", "output": output, "stem": "a", "panic_place": place}
    Path("raftlab-results.json").write_text(json.dumps([saved]))

    text = raftlab("check .").stdout

    assert ("The test panics at raft.go:12." in text) == bool(place)
    assert "while the recorder reads" in text
    assert "`Dead`" in text
    assert "nextIndex" not in text


@pytest.mark.parametrize("changes", [STORED, UNREST, f"{STORED}; b vote=none"])
def test_only_the_trace_of_an_older_version_needs_a_new_import(changes: str) -> None:
    Path("in").write_text(recording(changes))
    raftlab("import in -o new.trace")
    header, events = Path("new.trace").read_text().split("\n", 1)
    old = {key: value for key, value in json.loads(header).items() if key != "hints"}
    Path("old.trace").write_text(f"{json.dumps(old)}\n{events}")

    assert ["older" in raftlab(f"diagnose {it}.trace").stdout for it in ("old", "new")] == [True, False]


def test_a_run_in_the_default_folder_keeps_its_result() -> None:
    Path("in").write_text(recording(STORED))
    raftlab("check -- sh -c", 'cp in "$RAFTLAB"; false')

    again = raftlab("check raftlab-runs/1/sh.1.jsonl")

    assert (again.exit_code, "failed" in again.stdout) == (1, True)


@pytest.mark.parametrize("damaged", ["raftlab-results.json", "A.1.jsonl"])
def test_an_unusable_result_is_an_error_but_the_recording_is_still_explained(damaged: str) -> None:
    save_failed_run("out")
    Path("out", damaged).write_text(recording(f"{STORED}; b vote=none"))

    ran = raftlab("check out/A.1.jsonl --gradescope g.json")

    assert (ran.exit_code, json.loads(Path("g.json").read_text())["score"]) == (2, 0)
    assert "can't use the test's result   no rule broken" in ran.stdout
    assert "To step through" in ran.stdout
    assert damaged in json.loads(raftlab("check out/A.1.jsonl --format json").stdout)[0]["error"]


def test_a_link_does_not_hide_a_failed_test() -> None:
    save_failed_run("out")
    Path("link.jsonl").symlink_to("out/A.1.jsonl")

    assert raftlab("check link.jsonl").exit_code == 1


def test_a_report_with_the_name_of_the_results_is_refused_before_the_tests_run() -> None:
    ran = raftlab("check -o out --gradescope out/raftlab-results.json -- touch ran")

    assert (ran.exit_code, Path("ran").exists(), Path("out").exists()) == (2, False, False)


@pytest.mark.parametrize("finished", [0, 1])
def test_a_stopped_check_warns_of_old_points(monkeypatch, finished: int) -> None:
    def stopped(*_):
        yield from [Run("true", result="passed")] * finished
        raise KeyboardInterrupt

    raftlab("check --gradescope old.json -- true")
    monkeypatch.setattr("raftlab.cli.check.tests.run_tests", stopped)

    assert "old.json still has the points" in raftlab("check -n 2 --gradescope old.json -- true").stderr
    assert "points" not in raftlab("check -n 2 --gradescope new.json -- true").stderr


@pytest.mark.parametrize("words", ["a.jsonl", "a.jsonl --format json", "a.jsonl --html no/a.html", "-- false"])
def test_points_on_standard_output_are_valid_json(words: str) -> None:
    record("a.jsonl", "S1", "S2")

    ran = raftlab(f"check --gradescope - {words}")

    assert json.loads(ran.stdout)["tests"][0]["name"] in ran.stderr


def test_a_command_without_a_place_for_the_name_of_the_test_keeps_the_old_points() -> None:
    raftlab("check --gradescope r -- true")

    ran = raftlab("check --gradescope r --test A -- true")

    assert (ran.exit_code, "--test needs `{}`" in ran.stderr, score()) == (2, True, 1)
    assert "still has the points" in ran.stderr


@pytest.mark.parametrize(
    ("results", "words"),
    [
        ("timeout", "timed out"),
        ("timeout passed timeout", "timed out in 2 of 3 runs"),
        ("timeout failed passed timeout", "4 runs: 1 failed, 2 timed out"),
        ("failed passed", "failed in 1 of 2 runs"),
    ],
)
def test_the_table_tells_timeouts_from_failures(results: str, words: str, capsys) -> None:
    print_groups({"A": [Run("A", result=it) for it in results.split()]})

    assert f"A   {words}   " in capsys.readouterr().out


@pytest.mark.parametrize(
    ("ends", "hint", "others"),
    [
        (["b vote=none"] * 3, "resets its vote", "two and three"),
        (["b vote=none"] * 2, "resets its vote", "two"),
        (
            [f"c term=1; c term=2 role=candidate vote=c; {it} term=2 role=follower" for it in "ba"],
            "its vote is still for",
            "two",
        ),
        (["b vote=none; c term=1 unsaved=true", "b vote=none"], "resets its vote", "two"),
    ],
)
def test_a_hint_that_is_already_explained_is_not_repeated(ends: list[str], hint: str, others: str) -> None:
    names = ["one", "two", "three"][: len(ends)]
    for name, end in zip(names, ends, strict=True):
        Path(name).write_text(recording(f"{STORED}; {end}"))

    text = raftlab("check", *names).stdout

    assert text.count(hint) == 1
    assert f"\n\nThe same kind of hint also appears for {others}." in text


@pytest.mark.parametrize(("lacking", "others"), [("ABC", ["B and C"]), ("AC", ["C"]), ("A", []), ("", [])])
def test_the_note_about_saved_names_each_test_without_this_call(lacking: str, others: list[str]) -> None:
    for name in "ABC":
        Path(name).write_text(recording(STORED).replace('"n":', '"unsaved": null, "n":' if name in lacking else '"n":'))

    text = raftlab("check A B C").stdout

    assert re.findall(r"The note about `saved\(\)` also appears for (.*)\.", text) == others


@pytest.mark.parametrize("first", [f"{STORED}; a commit=1", DOUBLE_VOTE])
def test_a_failed_test_that_is_not_explained_gets_the_path_of_its_output(first: str) -> None:
    Path("A").write_text(recording(first))
    for name in "BC":
        Path(name).write_text(recording(f"{STORED}; a commit=1; b commit=1"))

    text = raftlab("check -o out --test A --test B --test C -- sh -c", 'cp {} "$RAFTLAB"; echo oops; false').stdout

    for report in (text, raftlab("check out").stdout):
        assert [report.count(f"out/{it}.1.txt") for it in "ABC"] == [first != DOUBLE_VOTE, 1, 1]


@pytest.mark.parametrize(
    ("program", "file", "code", "other", "counts"),
    [
        ("python3", "my.py", "import random", "node.go", False),
        ("python3", "my.py", "import subprocess", "node.go", True),
        ("go", "my.go", 'import "os"', "node.go", True),
        ("go", "my.go", 'import "os/exec"', "node.py", True),
        ("cargo", "my.rs", "use std::thread;", "node.py", False),
    ],
)
def test_code_in_another_language_counts_only_if_the_tests_start_programs(program, file, code, other, counts) -> None:
    Path(file).write_text(code)
    Path(other).write_text("localhost")

    reason = f"{other} seems to open ports or files, and raftlab can't tell whether your tests use this code."
    assert why_not_together([program]) == (reason if counts else "")


def test_a_run_with_many_needless_elections_comes_before_advice_about_the_end_of_a_run() -> None:
    Path("end").write_text(recording(STORED))
    Path("timers").write_text(recording(UNREST))

    runs = [Run(it, result="failed").read(it) for it in ("end", "timers")]

    assert ranked(runs)[0].test == "timers"


def test_the_test_that_fails_most_often_with_a_possible_bug_is_explained() -> None:
    Path("short").write_text(recording(UNREST))
    Path("long").write_text(recording(f"{UNREST}; c"))

    runs = [Run(it, result="failed").read(it) for it in ("short", "long", "long")]

    assert ranked(runs)[0].test == "long"


def test_the_rule_that_breaks_first_in_most_runs_is_explained() -> None:
    Path("a.jsonl").write_text(recording(DOUBLE_VOTE))
    for name in ("b.jsonl", "c.jsonl"):
        Path(name).write_text(recording(f"{STORED}; b term=0"))

    assert "The rule Monotonic Term" in raftlab("check a.jsonl b.jsonl c.jsonl").stdout


def test_the_same_advice_about_one_node_and_about_two_shares_a_command() -> None:
    Path("bug").write_text(recording(DOUBLE_VOTE))
    Path("one").write_text(recording(f"{STORED}; a commit=1; c term=1"))
    Path("two").write_text(recording(f"{ELECTED}; a log=111; c term=1"))

    assert "raftlab has advice for one and two. For example: c " in raftlab("check bug one two").stdout


def test_a_failed_run_is_shown_if_another_run_of_the_same_test_breaks_a_rule() -> None:
    record("in/a", "S1", "S2")
    record("in/b", "S1")

    ran = raftlab("check -n 2 -j 1 -- sh -c", 'set in/*; mv $1 "$RAFTLAB"; echo IndexError; test $1 = in/a')

    broken, failure = ran.stdout.split("Another run fails without a broken rule.")
    assert "IndexError" in failure
    assert "votes twice" in broken
