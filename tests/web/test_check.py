"""The page for your own Raft."""

import errno
import re
from unittest.mock import Mock

import pytest
from click.testing import CliRunner

from raftlab.cli import main
from raftlab.own_raft.aborts import Abort
from raftlab.own_raft.results import write_results
from raftlab.own_raft.runs import RESULTS, Run
from raftlab.session.debug.source_lines import line_of
from raftlab.web.page import Browser
from raftlab.web.pages.check import Check
from tests.own_raft.lines import DOUBLE_VOTE, ELECTED, STORED, recording
from tests.web.reader import Reader


@pytest.fixture
def files(tmp_path):
    texts = {"good.jsonl": recording(STORED), "bad.jsonl": recording(DOUBLE_VOTE), "notes.txt": "hello\n"}
    for name, text in texts.items():
        (tmp_path / name).write_text(text)
    return [str(tmp_path / it) for it in texts]


@pytest.mark.parametrize("address", ["#/", "#/debug", "#/watch"])
def test_a_recording_can_be_dropped_on_any_page(address, files):
    reader = Reader(address)

    reader.send({"dropped": True, "with": [files]})

    for words in ("a votes twice in term 1.", "1 of 2 recordings", "notes.txt: this file is not a recording"):
        assert words in reader.view.text


def test_each_recording_of_the_list_opens(files):
    reader = Reader("#/check")
    reader.use("Choose recordings", "files", files)

    reader.use("good")

    assert "raftlab finds no broken rule." in reader.view.text


def test_the_example_marks_both_votes():
    marks = [it.text for it in Reader("#/check/example").view.walk() if it.tag == "mark"]

    assert marks == ['"vote":"S1"', '"vote":"S2"']


def test_a_recorder_can_be_downloaded():
    reader = Reader("#/check")

    reader.use("recorder for Go")

    assert "RaftlabMutex" in reader.now["downloads"]["raftlab.go"]


def test_the_page_counts_the_errors_that_it_does_not_show(tmp_path):
    for number in range(5):
        (tmp_path / f"{number}.txt").write_text("hello\n")
    reader = Reader("#/check")

    reader.use("Choose recordings", "files", [str(it) for it in tmp_path.glob("*.txt")])

    assert "raftlab can't check 2 more files." in reader.view.text


def test_the_first_page_has_a_command_for_each_language():
    assert Reader("#/check").view.text.count("RAFTLAB=run1.jsonl") == 4


def test_a_former_candidate_is_not_said_to_ask_for_votes(files):
    reader = Reader("#/check")
    reader.use("Choose recordings", "files", files[1:2])

    assert re.search(r"Each bar shows the votes for one node\. \S+ has voted twice\. A red border", reader.view.text)
    assert "leads, or asks for votes" not in reader.view.text


KEPT_VOTE = f"{ELECTED}; c term=1; c term=2 role=candidate vote=c; b term=2; a log=1"
BEHIND = f"{STORED}; a commit=1; c term=1"
STUCK = ";".join([ELECTED, *(f"c term={it} role=candidate vote=c" for it in range(2, 13))])


def page_of(folder, **runs):
    for name, changes in runs.items():
        (folder / name).write_text(recording(changes))
    reader = Reader("#/check")
    reader.use("Choose recordings", "files", [str(folder / it) for it in runs])
    return reader.view


@pytest.mark.parametrize(
    ("changes", "hint", "is_bug"),
    [(KEPT_VOTE, "resets its vote", True), (BEHIND, "nextIndex", False), (STUCK, "look for a deadlock", False)],
)
def test_the_page_and_the_terminal_give_the_same_hint(tmp_path, changes, hint, is_bug):
    page = page_of(tmp_path, run=changes).text
    terminal = " ".join(CliRunner().invoke(main, ["check", str(tmp_path / "run")]).stdout.split())

    for text in (page, terminal):
        assert ("a possible bug" in text[: text.index(hint)]) == is_bug
        assert ("This doesn't prove" in text) != is_bug


def test_a_possible_bug_is_first_in_the_list_and_opens_at_its_line(tmp_path):
    view = page_of(tmp_path, good=BEHIND, odd=KEPT_VOTE)

    assert re.search(r"odd\s+no rule broken, but a possible bug\s*good\s+no rule broken", view.text)
    assert "its vote is still for a" in view.text
    assert "whether its test has failed" in view.text


@pytest.mark.parametrize("commit", [0, 1])
def test_a_note_says_why_a_restarted_node_has_a_dashed_entry(tmp_path, commit):
    view = page_of(tmp_path, run=f"{BEHIND}; b commit=1; b boot=5 commit={commit}; a log=11")

    assert ("a restart has reset b's commit index" in view.text) == (commit == 0)


def test_advice_about_the_end_of_a_recording_opens_at_its_last_line(tmp_path):
    assert '"n": 10,' in page_of(tmp_path, run=BEHIND).text


def test_a_recording_with_advice_opens_before_a_recording_without_advice(tmp_path):
    assert "nextIndex" in page_of(tmp_path, good=STORED, slow=BEHIND).text


def save(folder, changes, **result):
    (path := folder / "run.jsonl").write_text(recording(changes))
    write_results([Run("TestRejoin", stem=str(folder / "run"), output="no agreement", **result).read(path)], folder)


def dropped(folder):
    reader = Reader("#/")
    reader.send({"dropped": True, "with": [[str(it) for it in folder.iterdir()]]})
    return reader.view.text


@pytest.mark.parametrize(
    ("changes", "result", "pattern"),
    [
        (BEHIND, "failed", r"finds a possible bug\.\s*The test TestRejoin has failed.*no agreement.*nextIndex"),
        (ELECTED, "timeout", r"TestRejoin didn't end in time.*no agreement"),
        (DOUBLE_VOTE, "passed", r"votes twice.*TestRejoin has passed"),
    ],
)
def test_the_page_shows_the_saved_result_of_a_test(tmp_path, changes, result, pattern):
    save(tmp_path, changes, result=result)

    assert re.search(pattern, dropped(tmp_path), re.DOTALL)


@pytest.mark.parametrize("changes", [DOUBLE_VOTE, f"{STORED}; c term=1; c log=1 unsaved=true"])
def test_no_rule_hides_a_panic(tmp_path, changes):
    save(tmp_path, changes, result="failed", abort=Abort("raft.go:12", False))

    text = dropped(tmp_path)

    assert "no agreement" in text  # This is the output of the test.
    assert "Save each change at once" not in text


def test_a_panic_opens_first_and_gets_no_advice_about_missing_progress(tmp_path):
    save(tmp_path, BEHIND, result="failed", abort=Abort("raft.go:12", False))
    (tmp_path / "other.jsonl").write_text(recording(BEHIND))

    text = dropped(tmp_path)

    assert re.search(r"run\s+failed, no rule broken\s*other\s+no rule broken.*panics at raft.go:12", text, re.DOTALL)
    assert "nextIndex" not in text


@pytest.mark.parametrize(("name", "error"), [("run.jsonl", "run.jsonl has changed"), (RESULTS, f"read {RESULTS}")])
def test_a_recording_opens_without_a_result_that_raftlab_cannot_use(tmp_path, name, error):
    save(tmp_path, BEHIND, result="failed")
    (tmp_path / name).write_text(recording(STORED))

    text = dropped(tmp_path)

    assert error in text
    assert "finds no broken rule" in text
    assert "has failed in this run" not in text


@pytest.mark.parametrize("other", ["#/", "#/debug", "#/check/example"])
@pytest.mark.parametrize("is_return", [True, False])
def test_back_returns_to_the_results_but_a_link_opens_an_empty_page(files, other, is_return):
    reader = Reader("#/check")
    reader.use("Choose recordings", "files", files)
    reader.send({"open": other})

    reader.send({"open": "#/check", "is_return": is_return})

    assert ("1 of 2 recordings" in reader.view.text) == is_return


@pytest.mark.parametrize("other", ["#/", "#/debug"])
def test_back_returns_to_the_results_after_a_link_has_opened_an_empty_page(files, other):
    reader = Reader("#/check")
    reader.use("Choose recordings", "files", files)

    for address, is_return in (other, False), ("#/check", False), (other, True), ("#/check", True):
        reader.send({"open": address, "is_return": is_return})

    assert "1 of 2 recordings" in reader.view.text


def test_the_page_asks_for_a_file_again_if_the_browser_refuses_to_read_it(files, monkeypatch):
    reader = Reader("#/check")
    reader.use("Choose recordings", "files", files)
    monkeypatch.setattr("raftlab.importers.source.open_unpacked", Mock(side_effect=OSError(errno.ESTALE, "stale")))
    line_of.cache_clear()

    reader.use("good")

    words = "this file can't be read. Perhaps it has changed. Open it again"
    assert reader.now["error"] == f"good.jsonl: {words}"
    assert re.search(rf"line \d+ {words}", reader.view.text)


def test_the_list_names_a_timeout(files, tmp_path):
    write_results([Run("A", result="timeout", stem=str(tmp_path / "good"))], tmp_path)
    reader = Reader("#/check")

    reader.use("Choose recordings", "files", files)

    assert "timed out, no rule broken" in reader.view.text


def test_a_table_shows_how_far_each_node_got(files):
    reader = Reader("#/check")
    reader.use("Choose recordings", "files", files[:1])

    assert [it.text for it in reader.view.walk() if it.tag == "td"][-3:] == ["c", "0", "0"]


def test_each_cause_of_a_missing_leader_has_its_own_paragraph(tmp_path):
    view = page_of(tmp_path, run="a term=1 role=candidate vote=a")

    assert sum(it.text.startswith("• ") for it in view.walk()) == 5


@pytest.mark.parametrize("result", ["", "passed", "failed"])
def test_without_the_result_of_the_test_the_advice_for_a_failure_has_a_condition(files, tmp_path, result):
    if result:
        write_results([Run("A", recording_error="keep it", result=result, stem=str(tmp_path / "good"))], tmp_path)
    reader = Reader("#/check")

    reader.use("Choose recordings", "files", files[:1])

    for text in reader.view.text, " ".join(CliRunner().invoke(main, ["check", files[0]]).stdout.split()):
        assert ("must also count itself" in text) == (result != "passed")
        assert ("too early. This matters only if your test has failed." in text) == (not result)
        assert ("Test this case, too" in text) == (result == "passed")
    assert (RESULTS in reader.view.text) == (not result)


def test_advice_about_the_end_opens_the_last_event_without_the_result_of_the_test(files):
    page = Check(Browser())

    page.take_files(files[:1])

    answer, stepper = page._chosen
    assert stepper.cursor.selection.position == answer.events - 1
