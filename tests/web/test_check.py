"""The page for your own Raft."""

import re

import pytest

from tests.own_raft.lines import DOUBLE_VOTE, STORED, recording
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

    assert re.search(r"A bar shows the votes for the node beside it\. \S+ is marked in red", reader.view.text)
    assert "leads, or asks for votes" not in reader.view.text
