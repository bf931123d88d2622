"""Keep bookmarks and notes on the events of a trace in a small YAML file.

The file is TRACE.notes.yaml, beside one of the trace's files. If raftlab can't write in that folder, it uses the user's
data directory. If both files exist, the debugger opens with the notes and texts of both. There is one exception: it
ignores the file beside the trace if this file is read-only and older. So deleted notes stay deleted.
A damaged file counts as missing. Saving writes each of the two files that exists and is writable.

raftlab writes a file completely or not at all, and keeps the notes of other raftlab processes. It renames a damaged
file, and never overwrites it. If somebody else deletes a note from a writable file, the next save makes a backup.

A note in a file keeps the position that its event had when the user wrote the note. So its `key` never changes, and
`merged` can combine the notes of two debuggers. But an event's position can change, for example when the user opens
more log files. `Notes.settle` then finds the event by its time and kind, and shows the note there.
"""

from __future__ import annotations

import errno
import hashlib
import os
from contextlib import suppress
from pathlib import Path
from typing import TYPE_CHECKING, Final

from msgspec import Struct
from msgspec.structs import replace

from raftlab.core.errors import TraceError
from raftlab.files import change_file, free_name, read_text_file, set_aside, whole_file
from raftlab.language import tr

if TYPE_CHECKING:
    from collections.abc import Container, Iterable, Iterator, Sequence

    from raftlab.core.events import Event
    from raftlab.documents.yaml_reader import Reader
    from raftlab.trace import Timeline

ENDING: Final = ".notes.yaml"
JOINERS: Final = "\u200c\u200d"
"""These characters are invisible, but languages such as Persian need them for correct spelling."""
_NEAR: Final = 256
"""To find a note's event again, raftlab checks this many events before and after the note's time."""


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
            note = _joined(old, our, their)
        else:
            note = our or their  # One side has deleted the note, and the other side has written a new text.
        if note:
            found[key] = note
    return found


def _joined(old: Note | None, our: Note, their: Note) -> Note:
    """Return our note, with the texts that somebody else has added in front of our text."""
    added = [it for it in their.text.split(" / ") if it not in _texts(old) | _texts(our)]
    return replace(our, text=" / ".join(it for it in (*added, our.text) if it))


def _texts(note: Note | None) -> set[str]:
    """Return the texts of a note. A note has several texts after `_joined` has combined them."""
    return set(note.text.split(" / ")) - {""} if note else set()


class _File:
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
            theirs = _read(self.path)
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
                if gone := {key: it for key, it in old.items() if _texts(ours.get(key)) < _texts(it)}:
                    text = tr("Somebody else has deleted notes. raftlab keeps them in {copy}")
                    self.news.append(text.format(copy=self._back_up(_written(gone), "deleted")))
            return _written(ours)

        change_file(self.path, change)  # This locks the folder, so other debuggers wait.
        self.base, self._next_backup = ours, free_name(self.path, "damaged")
        return ours

    def _read_and_back_up(self, content: bytes) -> NoteSet:
        """Return the file's notes. Keep a backup if saving would destroy what a person has typed."""
        try:
            found = _read(self.path)
        except TraceError:
            text = tr("{name} is damaged. raftlab keeps the damaged file as {copy}")
            self.news.append(text.format(name=self.path.name, copy=set_aside(self.path).name))
            return self.base
        if content != _written(found):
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
        self._files = beside, apart = _File(beside_of(trace)), _File(apart_of(trace))
        # Use os.path.exists: Path.exists would raise an error if the name is too long.
        existing = [it for it in self._files if os.path.exists(it.path)]
        self.where = apart.path if existing == [apart] else beside.path
        readable = []
        for file in sorted(existing, key=lambda it: os.path.getmtime(it.path)):
            try:
                file.base = _read(file.path)
                readable.append(file)
            except TraceError as error:
                self.problem = str(error)
        if readable == [beside, apart] and _is_read_only(beside.path):
            self.where = apart.path
            self._take(apart.base)
        else:
            self._take(merged({}, beside.base, apart.base))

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

    def settle(self, timeline: Timeline) -> int:
        """Show each note at its event in this timeline, and return how many notes have moved."""
        wishes = [(note, _place_of(note, timeline)) for note in self]
        wishes.sort(key=lambda wish: _rank(wish[0], wish[1], timeline))
        old, self._shown = self._shown, {}
        for note, place in wishes:
            self._shown.setdefault(place, old[note.position])
        self._show_others(old.items())
        return len(old.items() - self._shown.items())

    def _show_others(self, wanted: Iterable[tuple[int, Key]]) -> None:
        """Show each of these notes that isn't shown yet. Use its wanted position, or else the next free position."""
        shown = set(self._shown.values())
        reached: dict[int, int] = {}  # If many notes want one position, each search starts where the last one ended.
        for position, key in wanted:
            if key not in shown:
                reached[position] = _free(reached.get(position, position), self._shown)
                self._shown[reached[position]] = key

    def _take(self, notes: NoteSet) -> None:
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
        note = Note(position, at_us, _plain(text), what, _plain(stamp))
        old = self._notes[self._shown[position]] if position in self._shown else None
        if old and old.is_about_same_event(note):
            note = replace(note, position=old.position)  # Keep the key.
        elif note.key in self._notes:  # This note is shown at another position, so the user hasn't replaced its text.
            note = _joined(None, note, self._notes[note.key])
        others = {at: key for at, key in self._shown.items() if key != note.key}
        self._shown = others | {position: note.key}
        self._show_others(others.items())  # A note for another event can have been at this position.
        self._take(self._notes | {note.key: note})
        return self._save()

    def remove(self, position: int) -> str:
        """Delete a note, unless somebody else has changed it in the file. Return a message for the user, or "".

        Raises:
            TraceError: raftlab can't write the file.
        """
        deleted = self._shown.get(position)
        self._take({key: note for key, note in self._notes.items() if key != deleted})
        message = "" if self.where is None else self._save()
        return (
            tr("Somebody else has written a note at this event. raftlab keeps that note.")
            if deleted in self._notes
            else message
        )

    def save_again(self) -> list[str]:
        """Try once more to write unsaved changes. If that fails, return lines that show the notes to the user."""
        if not self._is_saved:
            try:
                self._save()
            except TraceError as error:
                advice = tr("To keep your notes, copy these lines into {file}:", file=self.where)
                return [str(error), advice, *_written(self._notes).decode().splitlines()[1:]]
        return []

    def _save(self) -> str:
        """Write the notes to the file `where`. Keep the notes that another raftlab process has written."""
        if self.where is None:
            return tr("this run has no file, so you lose your notes when you leave")
        self._is_saved = False
        for file in self._files:
            if _is_read_only(file.path):  # Without this, our newer file would hide the owner's new notes.
                self._take(file.follow(self._notes))
        beside, apart = self._files
        try:
            self._take((beside if self.where == beside.path else apart).save(self._notes))
        except OSError:
            self._save_apart()
        other = apart if self.where == beside.path else beside
        with suppress(OSError):  # The next save tries again.
            if os.path.isfile(other.path) and not _is_read_only(other.path):
                self._take(other.save(self._notes))  # Without this, a deleted note would come back from this file.
            self._is_saved = True
        if any(it.news and str(it.path) in self.problem for it in self._files):
            self.problem = ""  # The damaged file now has another name.
        news, beside.news, apart.news = beside.news + apart.news, [], []
        return " · ".join(news)

    def _save_apart(self) -> None:
        """Save in the user's directory, because raftlab can't write beside the trace. New notes then go there, too."""
        beside, apart = self._files
        try:
            self._take(apart.save(self._notes))
        except OSError as error:
            raise TraceError(tr("raftlab can't write the notes: {reason}", reason=error.strerror)) from None
        self.where, path = apart.path, beside.path
        if os.path.lexists(path):
            text = tr("raftlab can't write {name}. Your notes are in {where}", name=path.name, where=self.where)
        else:
            text = tr(
                "raftlab can't write in {parent}. Your notes are in {where}", parent=path.parent, where=self.where
            )
        apart.news.append(text)


def open_notes(paths: Sequence[str]) -> Notes:
    """Return the notes of the first path that has any. If no path has notes, new notes belong to the first path."""
    for path in paths:
        notes = Notes(Path(path))
        if notes or notes.problem:
            return notes
    return Notes(Path(paths[0]))


def what_of(event: Event) -> str:
    """Return a text such as "BecameLeader n3". This text helps to choose between events with the same time."""
    return f"{type(event).__name__} {event.node or ''}".strip()


def note_for(timeline: Timeline, position: int) -> Note:
    """Return a note without text for the event at a position."""
    origin, event = timeline.origin(position), timeline.event(position)
    return Note(position, event.at_us, "", what_of(event), _plain(origin.stamp) if origin else "")


def fits(note: Note, timeline: Timeline, position: int) -> bool:
    """Return whether a note can belong to the event at this position."""
    if not note.what:
        return True
    if note.what != what_of(timeline.event(position)):
        return False
    if note.stamp:
        return note.stamp == note_for(timeline, position).stamp
    # Only a simulation has fixed times. A clock correction can move the times of real logs.
    return not timeline.header.is_simulation or note.at_us == timeline.time_of(position)


def _rank(note: Note, place: int, timeline: Timeline) -> tuple[bool, bool]:
    """Return a sort key for notes that want one place. A note that fits the event wins, or else one that is there."""
    does_fit = place < len(timeline) and fits(note, timeline, place)
    return not does_fit, note.position != place


def _free(position: int, taken: Container[int]) -> int:
    """Return the first free position at or after `position`."""
    while position in taken:
        position += 1
    return position


def _place_of(note: Note, timeline: Timeline) -> int:
    """Return the position of a note's event. If raftlab can't find the event, return the note's own position.

    There is one exception: if real logs no longer have the event, return the last event up to the note's time.
    """
    if note.position >= len(timeline):
        if not timeline.complete:
            return note.position  # The note's event is not loaded yet.
    elif timeline.time_of(note.position) == note.at_us and fits(note, timeline, note.position):
        return note.position
    if timeline.header.unit == "us" and note.at_us > timeline.end_us:
        # The note's time is after this simulation's end, so it is from another run. This test is only for
        # simulations, because a clock correction can move the times of real logs.
        return note.position
    place = timeline.index_at(note.at_us)
    if note.what:
        near = range(max(0, place - _NEAR), min(len(timeline), place + _NEAR))
        if same := [at for at in near if fits(note, timeline, at)]:
            return min(same, key=lambda at: (abs(timeline.time_of(at) - note.at_us), abs(at - note.position)))
        if timeline.header.is_simulation:
            return note.position  # The note is from another run.
    return place if place >= 0 else note.position


def beside_of(trace: Path) -> Path:
    """Return the path of the notes beside a trace."""
    whole = trace if trace.name not in ("", "..") else Path(os.path.realpath(trace))
    return whole.with_name(whole.name + ENDING)


def apart_of(trace: Path) -> Path:
    """Return the path for notes in the user's data directory. The name has a hash of the trace's path."""
    from platformdirs import user_data_dir

    chosen = os.environ.get("RAFTLAB_STATE_DIR")
    directory = Path(chosen) if chosen else Path(user_data_dir("raftlab", appauthor=False))
    whole = Path(os.path.realpath(trace))
    digest = hashlib.sha256(os.fsencode(whole)).hexdigest()[:10]
    name = os.fsencode(whole.name)[:230].decode(errors="ignore")  # A file's name can have at most 255 bytes.
    return directory / "notes" / f"{name}-{digest}{ENDING}"


def _is_read_only(file: Path) -> bool:
    """Return whether the file exists, but raftlab can't replace it. raftlab never writes through a symbolic link."""
    return os.path.isfile(file) and (file.is_symlink() or not all(os.access(it, os.W_OK) for it in (file, file.parent)))


def _read(file: Path) -> NoteSet:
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
        notes[note.key] = replace(note, text=" / ".join(texts))
    return notes


def _note(reader: Reader) -> Note:
    fields = reader.fields(("event", "at"), ("text", "what", "stamp"))
    position = fields["event"].integer(0) if "event" in fields else 0
    at_us = fields["at"].integer() if "at" in fields else 0
    text, what, stamp = (fields[key].text() if key in fields else "" for key in ("text", "what", "stamp"))
    return Note(position, at_us, _plain(text), what, _plain(stamp))


def _written(notes: NoteSet) -> bytes:  # not translated
    """Return the content of a notes file, as YAML."""
    import json

    lines = ["# Notes made in raftlab debug: the event's number, its time (microseconds), and what was written."]
    lines.append("notes:" if notes else "notes: []")
    for note in sorted(notes.values(), key=lambda it: it.position):
        # Every JSON string is also a YAML string.
        text = f", text: {json.dumps(note.text, ensure_ascii=False)}" if note.text else ""
        what = f", what: {json.dumps(_plain(note.what), ensure_ascii=False)}" if note.what else ""
        stamp = f", stamp: {json.dumps(note.stamp, ensure_ascii=False)}" if note.stamp else ""
        lines.append(f"  - {{event: {note.position}, at: {note.at_us}{text}{what}{stamp}}}")
    return "\n".join([*lines, ""]).encode()


def _plain(text: str) -> str:
    """Return the text in one line, without characters that are unsafe for a terminal or YAML."""
    safe = "".join(letter for letter in text if letter.isprintable() or letter.isspace() or letter in JOINERS)
    return " ".join(safe.split())
