"""Keep all notes of one trace, in memory and in up to two files.

The file is TRACE.notes.yaml, `beside` one of the trace's files. If raftlab can't write in that folder, it uses a
`private` file in the user's data directory. If both files exist, the debugger opens with the notes and texts of both.
There is one exception: it ignores the file beside the trace if this file is read-only and older. So deleted notes stay
deleted. A damaged file counts as missing. Saving writes each of the two files that exists and is writable.
"""

from __future__ import annotations

import os
from contextlib import suppress
from pathlib import Path
from typing import TYPE_CHECKING

from msgspec.structs import replace

from raftlab.core.errors import TraceError
from raftlab.files.note_paths import path_beside, path_in_user_folder
from raftlab.language import tr
from raftlab.session.notes.file import NotesFile, as_yaml, is_read_only, read_notes
from raftlab.session.notes.note import Key, Note, NoteSet, joined, merged, plain_text
from raftlab.session.notes.placing import fits, place_of

if TYPE_CHECKING:
    from collections.abc import Iterable, Iterator, Sequence

    from raftlab.trace import Timeline


class Notes:
    """Keeps the notes of a trace, and the position at which the debugger shows each note.

    Args:
        trace: a file of the trace. With None, the notes are lost when the user leaves the debugger.

    `problem` says why raftlab couldn't read a file of notes. The next save renames such a file. New notes go into
    the file `where`.
    """

    def __init__(self, trace: Path | None) -> None:
        self.problem = ""
        self.where: Path | None = None
        self._notes: NoteSet = {}
        self._shown: dict[int, Key] = {}  # This is only for the screen. It is never saved.
        self._is_saved = True
        if trace is None:
            return
        self._files = beside, private = NotesFile(path_beside(trace)), NotesFile(path_in_user_folder(trace))
        # Use os.path.exists: Path.exists would raise an error if the name is too long.
        existing = [it for it in self._files if os.path.exists(it.path)]
        self.where = private.path if existing == [private] else beside.path
        readable = []
        for file in sorted(existing, key=lambda it: os.path.getmtime(it.path)):
            try:
                file.base = read_notes(file.path)
                readable.append(file)
            except TraceError as error:
                self.problem = str(error)
        if readable == [beside, private] and is_read_only(beside.path):
            self.where = private.path
            self._set_notes(private.base)
        else:
            self._set_notes(merged({}, beside.base, private.base))

    # -- looking ---------------------------------------------------------------------------------------------

    def __len__(self) -> int:
        return len(self._shown)

    def __iter__(self) -> Iterator[Note]:
        return iter([replace(self._notes[key], position=at) for at, key in sorted(self._shown.items())])

    def at(self, position: int) -> Note | None:
        """Return the note that is shown at a position, or None."""
        key = self._shown.get(position)
        return None if key is None else replace(self._notes[key], position=position)

    def nearest(self, position: int, way: int) -> Note | None:
        """Return the nearest note after (`way` 1) or before (`way` -1) a position, or None."""
        found = [at for at in self._shown if (at > position if way > 0 else at < position)]
        return self.at(min(found) if way > 0 else max(found)) if found else None

    def find_events(self, timeline: Timeline) -> int:
        """Show each note at its event in this timeline, and return how many notes have moved."""
        places = {note: place_of(note, timeline) for note in self}
        old, self._shown = self._shown, {}
        for note in sorted(places, key=lambda it: _rank(it, places[it], timeline)):
            self._shown.setdefault(places[note], old[note.position])
        self._show_others(old.items())
        return len(old.items() - self._shown.items())

    def _show_others(self, wanted: Iterable[tuple[int, Key]]) -> None:
        """Show each of these notes that isn't shown yet. Use its wanted position, or else the next free position."""
        shown = set(self._shown.values())
        reached: dict[int, int] = {}  # If many notes want one position, each search starts where the last one ended.
        for position, key in wanted:
            if key not in shown:
                free = reached.get(position, position)
                while free in self._shown:
                    free += 1
                self._shown[free], reached[position] = key, free

    def _set_notes(self, notes: NoteSet) -> None:
        """Replace all notes. A note that is already shown keeps its position."""
        self._notes = notes
        self._shown = {at: key for at, key in self._shown.items() if key in notes}
        self._show_others((note.position, key) for key, note in notes.items())

    # -- writing ---------------------------------------------------------------------------------------------

    def put(self, position: int, at_us: int, text: str = "", what: str = "", stamp: str = "") -> str:
        """Add a note, or replace the note of the same event. Return a message for the user, or "".

        Raises:
            TraceError: raftlab can't write either file. The note stays in memory.
        """
        note = Note(position, at_us, plain_text(text), what, plain_text(stamp))
        old = self._notes[self._shown[position]] if position in self._shown else None
        if old and old.is_about_same_event(note):
            note = replace(note, position=old.position)  # Keep the key.
        elif note.key in self._notes:  # This note is shown at another position, so the user hasn't replaced its text.
            note = joined(None, note, self._notes[note.key])
        others = {at: key for at, key in self._shown.items() if key != note.key}
        self._shown = others | {position: note.key}
        self._show_others(others.items())  # A note for another event can have been at this position.
        self._set_notes(self._notes | {note.key: note})
        return self._save()

    def remove(self, position: int) -> str:
        """Delete a note, unless somebody else has changed it in the file. Return a message for the user, or "".

        Raises:
            TraceError: raftlab can't write the file.
        """
        deleted = self._shown.get(position)
        self._set_notes({key: note for key, note in self._notes.items() if key != deleted})
        message = "" if self.where is None else self._save()
        if deleted in self._notes:
            return tr("Somebody else has written a note at this event. raftlab keeps that note.")
        return message

    def save_again(self) -> list[str]:
        """Try once more to write unsaved changes. If that fails, return lines that show the notes to the user."""
        if not self._is_saved:
            try:
                self._save()
            except TraceError as error:
                advice = tr("To keep your notes, copy these lines into {file}:", file=self.where)
                return [str(error), advice, *as_yaml(self._notes).decode().splitlines()[1:]]
        return []

    def _save(self) -> str:
        """Write the notes to the file `where`. Keep the notes that another raftlab process has written."""
        if self.where is None:
            return tr("this run has no file, so you lose your notes when you leave")
        self._is_saved = False
        for file in self._files:
            if is_read_only(file.path):  # Without this, our newer file would hide the owner's new notes.
                self._set_notes(file.follow(self._notes))
        beside, private = self._files
        try:
            self._set_notes((beside if self.where == beside.path else private).save(self._notes))
        except OSError:
            self._save_privately()
        other = private if self.where == beside.path else beside
        with suppress(OSError):  # The next save tries again.
            if os.path.isfile(other.path) and not is_read_only(other.path):
                self._set_notes(other.save(self._notes))  # Without this, a deleted note would come back from this file.
            self._is_saved = True
        if any(it.news and str(it.path) in self.problem for it in self._files):
            self.problem = ""  # The damaged file now has another name.
        news, beside.news, private.news = beside.news + private.news, [], []
        return " · ".join(news)

    def _save_privately(self) -> None:
        """Save in the user's directory, because raftlab can't write beside the trace. New notes then go there, too."""
        beside, private = self._files
        try:
            self._set_notes(private.save(self._notes))
        except OSError as error:
            raise TraceError(tr("raftlab can't write the notes: {reason}", reason=error.strerror)) from None
        self.where, path = private.path, beside.path
        if os.path.lexists(path):
            text = tr("raftlab can't write {name}. Your notes are in {where}", name=path.name, where=self.where)
        else:
            text = tr(
                "raftlab can't write in {parent}. Your notes are in {where}", parent=path.parent, where=self.where
            )
        private.news.append(text)


def open_notes(paths: Sequence[str]) -> Notes:
    """Return the notes of the first path that has any. If no path has notes, new notes belong to the first path."""
    for path in paths:
        notes = Notes(Path(path))
        if notes or notes.problem:
            return notes
    return Notes(Path(paths[0]))


def _rank(note: Note, place: int, timeline: Timeline) -> tuple[bool, bool]:
    """Return a sort key for notes that want one place. A note that fits the event wins, or else one that is there."""
    does_fit = place < len(timeline) and fits(note, timeline, place)
    return not does_fit, note.position != place
