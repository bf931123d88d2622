"""text.en.md: checked against lesson.yaml both ways."""

from __future__ import annotations

import pytest
from msgspec.structs import replace

from raftlab.core.errors import LessonError
from tests.tutor.small import STRUCTURE, TEXT, small


def test_words_are_read_by_step() -> None:
    _, words = small()

    assert words.title == "A small lesson"
    assert words.summary == "For tests."
    assert "# no heading, but code" in words.steps["hello"].text
    assert words.steps["quorum"].hints == ("more than half", "two")
    wrong = {"": "Count again.", "1": "One is not more than half.", "3": "Not all of them."}
    assert words.steps["quorum"].wrong == wrong
    assert words.steps["crash-one"].options == {"stops": "It stops.", "goes-on": "It goes on."}
    assert words.steps["stop-it"].goal == "an entry waits"


@pytest.mark.parametrize(
    ("right", "wrong", "line", "message"),
    [
        ("## hello", "## hallo", 8, "unknown section 'hallo'. Did you mean 'hello'?"),
        ("## hello", "## hallo", 61, "add a section '## hello' for the step in lesson.yaml:5"),
        ("## quorum", "## leader", 20, "'leader' is already in line 15"),
        ("### goal\nthere is a leader\n", "", 15, "'leader' needs a section '### goal'"),
        ("### hint\ntwo\n", "", 20, "'quorum' has 1 hint here, but 2 in lesson.yaml:9"),
        ("### hint\ntwo\n", "### hint\ntwo\n### hint\n2\n", 20, "'quorum' has 3 hints here, but 2 in lesson.yaml:9"),
        ("### wrong 3\n", "### wrong 4\n", 34, "unknown section 'wrong 4'"),
        ("### wrong 3\n", "### wrong 4\n", 20, "'quorum' needs a section '### wrong 3'"),
        ("### option stops\n", "### option stop\n", 41, "unknown section 'option stop'. Did you mean 'option stops'?"),
        ("### wrong no-leader\nThe leader is gone.\n", "", 50, "'stop-it' needs a section '### wrong no-leader'"),
        ("### right\nStopped.\n", "### right\n", 56, "'### right' is empty"),
        ("Good morning.\n\n```\n# no heading, but code\n```\n", "", 8, "'hello' needs a text"),
        ("Good morning.\n", "Good morning.\n````\n", 10, "this code block has no end. Close it with ````"),
        ("# A small lesson\n", "", 1, "the title must be in the first line"),
        ("# A small lesson\n", "", 1, "a lesson needs exactly one title"),
        ("For tests.\n", "", 1, "write one sentence below the title"),
        ("### three\nThree servers\n", "", 4, "'## clusters' needs '### three', with the cluster's title"),
        ("## clusters\n### three\nThree servers\n", "", 1, "add a section '## clusters'"),
        ("## clusters\n", "", 4, "there is no ## heading above this ###"),
    ],
)
def test_a_mistake_is_shown_where_it_stands(right: str, wrong: str, line: int, message: str) -> None:
    assert right in TEXT

    with pytest.raises(LessonError) as caught:
        small(text=TEXT.replace(right, wrong, 1))

    told = [each for each in str(caught.value).splitlines() if each.startswith(f"text.en.md:{line}: ")]
    assert any(message in each for each in told), str(caught.value)


def test_an_empty_file_says_all_that_is_missing() -> None:
    with pytest.raises(LessonError) as caught:
        small(text="")

    assert "a lesson needs exactly one title" in str(caught.value)
    assert str(caught.value).count("add a section") == 6


@pytest.mark.parametrize("code", ["~~~\n# code\n~~~", "~~~\n```\n# code\n~~~", "````\n```\n# code\n````"])
def test_a_code_block_has_no_headings(code: str) -> None:
    _, words = small(text=TEXT.replace("Good morning.", code))

    assert words.steps["hello"].text.startswith(code)


@pytest.mark.parametrize("line", ["# Raft in C#", "# Raft in C# ##"])
def test_a_title_can_end_with_a_number_sign(line: str) -> None:
    assert small(text=TEXT.replace("# A small lesson", line))[1].title == "Raft in C#"


def test_an_option_whose_name_is_a_number_means_itself() -> None:
    step = replace(next(it for it in small()[0].steps if it.options), options=("2", "3", "5"))

    assert [step.read_answer(it) for it in ("2", "3", "1")] == ["2", "3", "2"]


@pytest.mark.parametrize("number", [-1, 1_000_000])
def test_an_answer_that_nobody_can_type_is_refused(number: int) -> None:
    with pytest.raises(LessonError, match="999"):
        small(STRUCTURE.replace("answer: 2", f"answer: {number}"))
