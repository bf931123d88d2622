"""Keep bookmarks and notes on the events of a trace in a small YAML file.

The file is TRACE.notes.yaml, beside the trace's first file. If raftlab can't write there, it uses the user's data
directory.

No note gets lost. raftlab writes a file completely or not at all, and keeps the notes of other raftlab processes. It
renames a damaged file, and never overwrites it.

Positions count from 0. They can change, for example when the user opens more log files. So a note also stores the time
and the kind of its event, and raftlab uses them to find the event again.
"""

from __future__ import annotations

import errno
import hashlib
import os
import shutil
from pathlib import Path
from typing import TYPE_CHECKING, Final

from msgspec import Struct
from msgspec.structs import replace

from raftlab.core.errors import TraceError
from raftlab.files import change_file, free_name, read_text_file, set_aside
from raftlab.language import tr

if TYPE_CHECKING:
    from collections.abc import Iterator

    from raftlab.core.events import Event
    from raftlab.documents.yaml_reader import Reader
    from raftlab.trace import Timeline

ENDING: Final = ".notes.yaml"
_JOINERS: Final = "\u200c\u200d"
"""These characters are invisible, but languages such as Persian need them for correct spelling."""
_NEAR: Final = 256
"""To find a note's event again, raftlab checks this many events before and after the note's time."""


class Note(Struct, frozen=True):
    """A note belongs to one event. A note without text is a bookmark.

    `at_us` is the event's time, in the trace's unit. `what` is the event's kind and node, such as "BecameLeader n3".
    """

    position: int
    at_us: int
    text: str = ""
    what: str = ""


class Notes:
    """Keeps the notes of a trace, by position.

    Args:
        trace: the trace's first file. With None, the notes are lost when the user leaves the debugger.

    `problem` says why a file of notes couldn't be read. raftlab never overwrites such a file. `where` is the file for
    new notes.
    """

    def __init__(self, trace: Path | None) -> None:
        self.problem = ""
        self.where: Path | None = None
        self._all: dict[int, Note] = {}
        self._new: dict[int, Note] = {}  # These notes are not in the file yet.
        self._gone: set[Note] = set()  # These notes are deleted, but still in the file.
        self._seen: dict[int, Note] = {}
        self._files: tuple[Path, ...] = ()
        if trace is None:
            return
        beside, self._apart = beside_of(trace), apart_of(trace)
        # Use os.path.exists: Path.exists would raise an error if the name is too long.
        self.where = self._apart if not os.path.exists(beside) and os.path.exists(self._apart) else beside
        self._files = (self._apart, beside)
        for file in self._files:
            if os.path.exists(file):
                try:
                    self._all.update(_read(file))
                except TraceError as error:
                    self.problem = str(error)
        self._seen = dict(self._all)

    # -- looking ---------------------------------------------------------------------------------------------

    def __len__(self) -> int:
        return len(self._all)

    def __iter__(self) -> Iterator[Note]:
        return iter([self._all[position] for position in sorted(self._all)])

    def at(self, position: int) -> Note | None:
        """Return the note at a position, or None."""
        return self._all.get(position)

    def nearest(self, position: int, way: int) -> Note | None:
        """Return the nearest note after (`way` 1) or before (`way` -1) a position, or None."""
        found = [at for at in self._all if (at > position if way > 0 else at < position)]
        return self._all[min(found) if way > 0 else max(found)] if found else None

    def settle(self, timeline: Timeline) -> int:
        """Move the notes whose events have a new position, and return how many have moved."""
        moves: dict[int, Note] = {}  # The key is the new position.
        for note in self._all.values():
            length = len(timeline)
            if note.position < length and timeline.time_of(note.position) == note.at_us:
                if note.what in ("", what_of(timeline.event(note.position))):
                    continue
            elif not timeline.complete and note.position >= length:
                continue  # The note's event is not loaded yet.
            place = _place_of(note, timeline)
            if place >= 0 and place != note.position:
                moves.setdefault(place, note)
        # If another note is at the new position, allow the move only if that other note moves away.
        while taken := (moves.keys() & self._all.keys()) - {note.position for note in moves.values()}:
            moves = {place: note for place, note in moves.items() if place not in taken}
        for note in moves.values():
            self._take_away(note)
        for place, note in moves.items():
            self._all[place] = self._new[place] = replace(note, position=place)
        return len(moves)

    # -- writing ---------------------------------------------------------------------------------------------

    def put(self, position: int, at_us: int, text: str = "", what: str = "") -> str:
        """Add or replace a note. Return a message about the file for the user, or "".

        Raises:
            TraceError: no file can be written. The note stays in memory.
        """
        self._all[position] = self._new[position] = Note(position, at_us, _plain(text), what)
        return self._save()

    def remove(self, position: int) -> str:
        """Delete a note, unless somebody else has changed it in the file. Return a message for the user, or "".

        Raises:
            TraceError: the file can't be written.
        """
        if position in self._all:
            self._take_away(self._all[position])
        told = "" if self.where is None else self._save()
        return tr("Somebody else has written a note here. It stays.") if position in self._all else told

    def save_again(self) -> list[str]:
        """Try once more to write unsaved changes. If that fails, return lines that show the notes to the user."""
        if self._new or self._gone:
            try:
                self._save()
            except TraceError as error:
                advice = tr("To keep your notes, copy these lines into {file}:", file=self.where)
                return [str(error), advice, *_written(list(self)).decode().splitlines()[1:]]
        return []

    def _take_away(self, note: Note) -> None:
        del self._all[note.position]
        self._new.pop(note.position, None)
        # Delete only the version that was last read. If somebody has saved a newer text, it stays in the file.
        self._gone.add(self._seen.get(note.position, note))

    def _save(self) -> str:
        """Write the changes to the file. Keep the notes that another raftlab process has written there."""
        if self.where is None:
            return tr("this run has no file, so notes stay only until you leave")
        try:
            told = self._write(self.where)
        except OSError as error:
            told = self._write_apart(self.where, error)
        try:
            for file in self._files:
                if file != self.where and os.path.isfile(file):
                    self._write(file)  # Update the other file too, or a deleted note would come back.
        except OSError:
            return told  # The next save tries again.
        self._new.clear()
        self._gone.clear()
        return told

    def _write_apart(self, beside: Path, error: OSError) -> str:
        """Write to the user's directory, because the trace's directory isn't writable."""
        try:
            if beside == self._apart:
                raise error
            self._write(self._apart)
        except OSError as last:
            raise TraceError(tr("the notes can't be written: {reason}", reason=last.strerror)) from None
        self.where = self._apart
        if os.path.lexists(beside):
            return tr("raftlab can't write {name}. Your notes are in {where}", name=beside.name, where=self.where)
        return tr("raftlab can't write in {parent}. Your notes are in {where}", parent=beside.parent, where=self.where)

    def _write(self, file: Path) -> str:
        """Merge the new and the deleted notes into one file. Return a message for the user, or ""."""
        if os.path.lexists(file) and not os.path.isfile(file):
            # A stranger's trace can come with a symbolic link here. Writing through it could create a file anywhere.
            raise OSError(errno.EINVAL, tr("this is not a normal file"))
        told = ""

        def merge(old: bytes | None) -> bytes:
            nonlocal told
            found = self._all
            if old is not None:
                try:
                    found = _read(file)
                except TraceError:
                    told = tr("{name} is damaged. It is kept as {copy}", name=file.name, copy=set_aside(file).name)
                    self.problem = ""
                else:
                    if old != _written(list(found.values())):  # Keep a copy: the new file loses the user's comments.
                        copy = Path(shutil.copy(file, free_name(file, "edited"))).name
                        told = tr(
                            "Somebody has edited {name}. raftlab keeps the edited version in {copy}",
                            name=file.name,
                            copy=copy,
                        )
            kept = {at: note for at, note in found.items() if note not in self._gone}
            for at, note in self._new.items():
                other = kept.get(at)
                if other is not None and other.text and other not in (note, self._seen.get(at)):
                    # Somebody else has written a note here since the last read. Both texts stay.
                    replaced = self._seen[at].text.split(" / ") if at in self._seen else []
                    theirs = [it for it in other.text.split(" / ") if it not in replaced]
                    self._new[at] = replace(note, text=" / ".join(it for it in (*theirs, note.text) if it))
            self._all = {**self._all, **kept, **self._new}
            return _written([note for _, note in sorted({**kept, **self._new}.items())])

        change_file(file, merge)
        self._seen = dict(self._all)
        return told


def what_of(event: Event) -> str:
    """Return a text such as "BecameLeader n3". This text identifies the event if several have the same time."""
    return f"{type(event).__name__} {event.node or ''}".strip()


def _place_of(note: Note, timeline: Timeline) -> int:
    """Return the position of a note's event. If the event is gone, return the last event up to its time, or -1."""
    if timeline.header.unit == "us" and note.at_us > timeline.end_us:
        # The note's time is after this simulation's end, so it is from another run. This test is only for
        # simulations, because a clock correction can move the times of real logs.
        return -1
    place = timeline.index_at(note.at_us)
    if note.what:
        near = range(max(0, place - _NEAR), min(len(timeline), place + _NEAR))
        same = [at for at in near if what_of(timeline.event(at)) == note.what]
        place = min(
            same, key=lambda at: (abs(timeline.time_of(at) - note.at_us), abs(at - note.position)), default=place
        )
    return place


def beside_of(trace: Path) -> Path:
    """Return the path of the notes beside a trace."""
    whole = trace if trace.name not in ("", "..") else trace.resolve()
    return whole.with_name(whole.name + ENDING)


def apart_of(trace: Path) -> Path:
    """Return the path for notes in the user's data directory. The name has a hash of the trace's path."""
    from platformdirs import user_data_dir

    chosen = os.environ.get("RAFTLAB_STATE_DIR")
    directory = Path(chosen) if chosen else Path(user_data_dir("raftlab", appauthor=False))
    whole = trace.resolve()
    digest = hashlib.sha256(os.fsencode(whole)).hexdigest()[:10]
    name = os.fsencode(whole.name)[:230].decode(errors="ignore")  # A file's name can have at most 255 bytes.
    return directory / "notes" / f"{name}-{digest}{ENDING}"


def _read(file: Path) -> dict[int, Note]:
    """Return the notes of a file, by position.

    Raises:
        TraceError: the file can't be read, or has a mistake. The message says where.
    """
    from raftlab.documents.yaml_reader import Document

    try:
        text = read_text_file(file, TraceError)
    except OSError as error:
        raise TraceError(tr("the notes can't be read: {reason}", reason=error.strerror), file=str(file)) from None
    document = Document(text, str(file), TraceError)
    fields = document.reader().fields(("notes",))
    listed = fields.get("notes")
    found = [_note(reader) for reader in listed.items()] if listed is not None and not listed.is_null else []
    document.finish()
    notes: dict[int, Note] = {}
    for note in found:  # A file that was merged by hand can have two notes for one event.
        texts = dict.fromkeys(it for it in (notes.get(note.position, note).text, note.text) if it)
        notes[note.position] = replace(note, text=" / ".join(texts))
    return notes


def _note(reader: Reader) -> Note:
    fields = reader.fields(("event", "at"), ("text", "what"))
    position = fields["event"].integer(0) if "event" in fields else 0
    at_us = fields["at"].integer() if "at" in fields else 0
    text, what = (fields[key].text() if key in fields else "" for key in ("text", "what"))
    return Note(position, at_us, _plain(text), what)


def _written(notes: list[Note]) -> bytes:  # not for people
    """Return the content of a notes file, as YAML."""
    import json

    lines = ["# Notes made in raftlab debug: the event's number, its time (microseconds), and what was written."]
    lines.append("notes:" if notes else "notes: []")
    for note in notes:
        # Every JSON string is also a YAML string.
        text = f", text: {json.dumps(note.text, ensure_ascii=False)}" if note.text else ""
        what = f", what: {json.dumps(_plain(note.what), ensure_ascii=False)}" if note.what else ""
        lines.append(f"  - {{event: {note.position}, at: {note.at_us}{text}{what}}}")
    return "\n".join([*lines, ""]).encode()


def _plain(text: str) -> str:
    """Return the text in one line, without characters that are unsafe for a terminal or YAML."""
    safe = "".join(letter for letter in text if letter.isprintable() or letter.isspace() or letter in _JOINERS)
    return " ".join(safe.split())
