"""The Markdown of lessons."""

import pytest

from raftlab.session.lesson.slide_texts import paragraphs
from raftlab.view.markdown import Block, blocks, spans


@pytest.mark.parametrize("line", ["**open", "`open", "**", "`", "a **b"])
def test_a_mark_that_is_not_closed_stays_in_the_text(line: str) -> None:
    assert list(spans(line)) == [("", line)]


def test_only_closed_marks_are_removed() -> None:
    assert list(spans("`a`**b")) == [("code", "a"), ("", "**b")]
    assert list(spans("**a*")) == [("em", "*a")]


def test_a_code_block_can_begin_with_tildes() -> None:
    assert blocks("~~~\n```\n~~~\nwords") == [Block("code", "```"), Block("words", "words")]


def test_a_fence_with_a_language_closes_no_block():
    assert blocks("```\n```python\n```\nwords") == [Block("code", "```python"), Block("words", "words")]


def test_a_slide_finds_the_same_code_as_a_lesson():
    assert paragraphs("A\n\n```shell-session\nx\n```\n\nB\n\n``` yaml\ny\n```") == ("A", "    x", "B", "    y")


def test_a_huge_line_of_backticks_is_read_in_one_pass():
    assert blocks("`" * 2_000_000 + " `")[0].kind == "words"
