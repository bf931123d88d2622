"""Read and write one file of notes.

raftlab writes a file completely or not at all, and keeps the notes of other raftlab processes. It renames a damaged
file, and never overwrites it. If somebody else deletes a note from a writable file, the next save makes a backup.
"""

from __future__ import annotations

import errno
import os
from contextlib import suppress
from pathlib import Path
from typing import TYPE_CHECKING

from msgspec.structs import replace

from raftlab.core.errors import TraceError
from raftlab.files import change_file, free_name, read_text_file, set_aside, whole_file
from raftlab.language import tr
from raftlab.session.notes.note import SEPARATOR, Note, NoteSet, merged, plain_text, texts_of

if TYPE_CHECKING:
    from raftlab.documents.yaml_reader import Reader


class NotesFile:
    """A file of notes. `base` has the notes that the file had when raftlab last read or wrote it.

    If raftlab makes a backup of the file, `news` gets a message for the user.
    """

    def __init__(self, path: Path) -> None:
        self.path = path
        self.base: NoteSet = {}
        self.news: list[str] = []
        self._next_backup = free_name(path, "damaged")

    def follow(self, ours: NoteSet) -> NoteSet:
        """Return our notes together with the new changes in this file. Don't write the file."""
        with suppress(TraceError):
            theirs = read_notes(self.path)
            ours, self.base = merged(self.base, ours, theirs), theirs
        return ours

    def save(self, ours: NoteSet) -> NoteSet:
        """Merge our notes into the file, and return the saved notes.

        Raises:
            OSError: raftlab can't write the file.
        """
        if os.path.islink(self.path) or (os.path.exists(self.path) and not os.path.isfile(self.path)):
            # A stranger's trace can come with a symbolic link here. Writing through it could change a file anywhere.
            raise OSError(errno.EINVAL, tr("this is not a normal file"))
        if self._next_backup != free_name(self.path, "damaged"):
            self.base = {}  # Another debugger has replaced a damaged file. So a missing note wasn't deleted on purpose.

        def change(content: bytes | None) -> bytes:
            nonlocal ours
            if content is not None:
                theirs = self._read_and_back_up(content)
                old, ours = ours, merged(self.base, ours, theirs)
                # `<` compares sets: the merge has taken a text away from such a note, and has added none.
                if gone := {key: it for key, it in old.items() if texts_of(ours.get(key)) < texts_of(it)}:
                    text = tr("Somebody else has deleted notes. raftlab keeps them in {copy}")
                    self.news.append(text.format(copy=self._back_up(as_yaml(gone), "deleted")))
            return as_yaml(ours)

        change_file(self.path, change)  # This locks the folder, so other debuggers wait.
        self.base, self._next_backup = ours, free_name(self.path, "damaged")
        return ours

    def _read_and_back_up(self, content: bytes) -> NoteSet:
        """Return the file's notes. Keep a backup if saving would destroy what a person has typed."""
        try:
            found = read_notes(self.path)
        except TraceError:
            text = tr("{name} is damaged. raftlab keeps the damaged file as {copy}")
            self.news.append(text.format(name=self.path.name, copy=set_aside(self.path).name))
            return self.base
        if content != as_yaml(found):
            text = tr("Somebody has edited {name}. raftlab keeps the edited version in {copy}")
            self.news.append(text.format(name=self.path.name, copy=self._back_up(content, "edited")))
        return found

    def _back_up(self, content: bytes, ending: str) -> str:
        """Write a backup with the permissions of this file, and return the backup's name."""
        backup = free_name(self.path, ending)
        with whole_file(backup) as file:
            os.chmod(file.name, self.path.stat().st_mode & 0o777)
            file.write(content)
        return backup.name


def is_read_only(file: Path) -> bool:
    """Return whether the file exists, but raftlab can't replace it. raftlab never writes through a symbolic link."""
    return os.path.isfile(file) and (file.is_symlink() or not all(os.access(it, os.W_OK) for it in (file, file.parent)))


def read_notes(file: Path) -> NoteSet:
    """Return the notes of a file.

    Raises:
        TraceError: raftlab can't read the file, or the file has a mistake. The message says where.
    """
    from raftlab.documents.yaml_reader import Document

    try:
        text = read_text_file(file, TraceError)
    except OSError as error:
        raise TraceError(tr("raftlab can't read the notes: {reason}", reason=error.strerror), file=str(file)) from None
    document = Document(text, str(file), TraceError)
    fields = document.reader().fields(("notes",))
    listed = fields.get("notes")
    found = [_note(reader) for reader in listed.items()] if listed is not None and not listed.is_null else []
    document.finish()
    notes: NoteSet = {}
    for note in found:  # After a merge by hand, a file can have two notes for one event.
        texts = dict.fromkeys(it for it in (notes.get(note.key, note).text, note.text) if it)
        notes[note.key] = replace(note, text=SEPARATOR.join(texts))
    return notes


def _note(reader: Reader) -> Note:
    fields = reader.fields(("event", "at"), ("text", "what", "stamp"))
    position = fields["event"].integer(0) if "event" in fields else 0
    at_us = fields["at"].integer() if "at" in fields else 0
    text, what, stamp = (fields[key].text() if key in fields else "" for key in ("text", "what", "stamp"))
    return Note(position, at_us, plain_text(text), what, plain_text(stamp))


def as_yaml(notes: NoteSet) -> bytes:  # not translated
    """Return the content of a notes file, as YAML."""
    import json

    lines = ["# Notes made in raftlab debug: the event's number, its time (microseconds), and what was written."]
    lines.append("notes:" if notes else "notes: []")
    for note in sorted(notes.values(), key=lambda it: it.position):
        # Every JSON string is also a YAML string.
        text = f", text: {json.dumps(note.text, ensure_ascii=False)}" if note.text else ""
        what = f", what: {json.dumps(plain_text(note.what), ensure_ascii=False)}" if note.what else ""
        stamp = f", stamp: {json.dumps(note.stamp, ensure_ascii=False)}" if note.stamp else ""
        lines.append(f"  - {{event: {note.position}, at: {note.at_us}{text}{what}{stamp}}}")
    return "\n".join([*lines, ""]).encode()
