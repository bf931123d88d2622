"""The importers' own notes are a part of the trace format."""

from __future__ import annotations

import pytest

from raftlab.core import notes


@pytest.mark.parametrize(
    ("form", "fields", "text"),
    [
        (notes.PLACE, {"directory": "/a b"}, "raftlab found that this node's data directory is `/a b`"),
        (notes.RISKY_SETTING, {"setting": "election = 5ms"}, "raftlab found a risky setting: election = 5ms"),
        (notes.LATE_ANSWER, {"peer": "n2", "asked_in": "3"}, "ignored a late vote answer from n2 for term 3"),
        (notes.SECOND_PROCESS_STOPS, {"error": "a (b)"}, "the second process stops (error: a (b))"),
        (notes.ANSWERS_POLLS, {}, "this node answers polls again"),
    ],
)
def test_a_form_reads_the_note_that_it_writes(form: notes.NoteForm, fields: dict[str, str], text: str) -> None:
    assert form.write(**fields) == text
    assert form.read(text) == fields
    assert form.read(f"warning: {text}") is None


def test_a_form_reads_the_words_of_an_older_trace_file() -> None:
    assert notes.NO_ANSWER_TO_POLL.read("it does not answer a poll: timeout") == {"error": "timeout"}
