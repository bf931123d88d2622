"""A note on an event, and the merge of two sets of notes.

A note in a file keeps the position that its event had when the user wrote the note. So its `key` never changes, and
`merged` can combine the notes of two debuggers.
"""

from __future__ import annotations

from typing import Final

from msgspec import Struct
from msgspec.structs import replace

JOINERS: Final = "\u200c\u200d"
"""These characters are invisible, but languages such as Persian need them for correct spelling."""
SEPARATOR: Final = " / "
"""If two people have written a note on the same event, this stands between their texts."""


class Note(Struct, frozen=True):
    """A note belongs to one event. A note without text is a bookmark.

    `at_us` is the event's time, in the trace's unit. `what` is the event's kind and node, such as "BecameLeader n3".
    `stamp` is the time as the event's log line has it. A clock correction doesn't change this text.
    """

    position: int
    at_us: int
    text: str = ""
    what: str = ""
    stamp: str = ""

    @property
    def key(self) -> Key:
        """Return the values that tell this note from all other notes in a file."""
        return self.position, self.at_us, self.what

    def is_about_same_event(self, other: Note) -> bool:
        """Return whether two notes describe their event in the same way. The positions can differ."""
        return (self.at_us, self.what) == (other.at_us, other.what)


Key = tuple[int, int, str]
NoteSet = dict[Key, Note]


def merged(base: NoteSet, ours: NoteSet, theirs: NoteSet) -> NoteSet:
    """Combine two changed versions of `base`, as git does. If both sides have changed a note, no text is lost."""
    found: NoteSet = {}
    for key in ours | theirs:
        old, our, their = base.get(key), ours.get(key), theirs.get(key)
        if our == old:
            note = their
        elif their == old:
            note = our
        elif our and their:
            note = joined(old, our, their)
        else:
            note = our or their  # One side has deleted the note, and the other side has written a new text.
        if note:
            found[key] = note
    return found


def joined(old: Note | None, our: Note, their: Note) -> Note:
    """Return our note, with the texts that somebody else has added in front of our text."""
    added = [it for it in their.text.split(SEPARATOR) if it not in texts_of(old) | texts_of(our)]
    return replace(our, text=SEPARATOR.join(it for it in (*added, our.text) if it))


def texts_of(note: Note | None) -> set[str]:
    """Return the texts of a note. A note has several texts after `joined` has combined them."""
    return set(note.text.split(SEPARATOR)) - {""} if note else set()


def plain_text(text: str) -> str:
    """Return the text in one line, without characters that are unsafe for a terminal or YAML."""
    safe = "".join(letter for letter in text if letter.isprintable() or letter.isspace() or letter in JOINERS)
    return " ".join(safe.split())
