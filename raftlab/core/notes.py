"""Define the notes in which an importer tells the diagnosis or a screen something, in fixed words.

A trace stores only the text of a note. So each form here both writes and reads its note, and its words are a part of
the trace format. If you change the words, keep the old ones at the end of the form, for older trace files.
"""

from __future__ import annotations

import re
from string import Formatter
from typing import Final

from raftlab.language import stored


class NoteForm:
    """One kind of note. It has one or more wordings with named fields, and the one with the most fields comes first."""

    def __init__(self, *wordings: str) -> None:
        self._wordings = wordings

    def write(self, **fields: str) -> str:
        """Return the text of a note, in the first wording that needs only the given fields."""
        fits = (it for it in self._wordings if all(name in fields for _, name, _, _ in Formatter().parse(it) if name))
        return next(fits).format(**fields)

    def read(self, text: str) -> dict[str, str] | None:
        """Return the fields of a note, or None if the note has another form."""
        for wording in self._wordings:
            if text.startswith(wording.partition("{")[0]):
                pattern = re.sub(r"\\\{(\w+)\\\}", r"(?P<\1>.*?)", re.escape(wording))
                if found := re.fullmatch(pattern, text, re.DOTALL):
                    return found.groupdict()
        return None


PLACE: Final = NoteForm(
    stored("raftlab found that this node's data directory is `{directory}`. Its first known peer URL is `{url}`"),
    stored("raftlab found that this node's data directory is `{directory}`"),
)
RISKY_SETTING: Final = NoteForm(stored("raftlab found a risky setting: {setting}"))
LATE_ANSWER: Final = NoteForm(
    "ignored a late vote answer from {peer} for term {asked_in}",  # not translated
    "ignored a late vote answer from {peer}",  # not translated
)
ADDRESS_UPDATED: Final = NoteForm(
    "updated member (updated-remote-peer-id: {peer}, updated-remote-peer-urls: [{urls}])"  # not translated
)
WRONG_ID: Final = NoteForm(
    "warning: ignored streaming request; ID mismatch (remote-peer-id-stream-handler: {owner}, "  # not translated
    "remote-peer-id-header: {expected}, {more_fields})",
    "error: streaming request ignored (ID mismatch got {expected} want {owner})",  # not translated
)
"""These are etcd's own words. The process has the ID of `owner`."""
MESSAGE_FOR_ANOTHER_ID: Final = NoteForm(
    "warning: rejected Raft message to mismatch member (mismatch-member-id: {expected})",  # not translated
)
OTHER_ADDRESS: Final = NoteForm(
    stored("raftlab found that this process has the ID of {owner}, but the address of {host}")
)
SECOND_PROCESS: Final = NoteForm("a second process starts with the same ID")  # not translated
SECOND_PROCESS_STOPS: Final = NoteForm("the second process stops (error: {error})")  # not translated
NO_ANSWER_TO_POLL: Final = NoteForm(
    stored("this node does not answer a poll: {error}"),
    "this node does not answer a poll",  # not translated
    "it does not answer a poll: {error}",  # not translated
)
ANSWERS_POLLS: Final = NoteForm(stored("this node answers polls again"), "it answers polls again")  # not translated
