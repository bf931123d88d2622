"""Keep bookmarks and notes on the events of a trace in a small YAML file.

The file is TRACE.notes.yaml, beside the trace's first file. If raftlab can't write in that folder, it uses the user's
data directory. If both files have a note for an event, the newer file wins. raftlab ignores the file beside the trace
if this file is read-only and older. So deleted notes stay deleted.

raftlab writes a file completely or not at all, and keeps the notes of other raftlab processes. It renames a damaged
file, and never overwrites it. If a saved note is missing from a valid file, raftlab assumes that somebody deleted it.

Positions count from 0. An event's position can change, for example when the user opens more log files. So a note also
stores the time and the kind of its event, and raftlab uses them to find the event again. In a file, notes for two
different events can have the same position. In memory, each position has at most one note.
"""

from __future__ import annotations

import errno
import hashlib
import os
import shutil
from contextlib import suppress
from pathlib import Path
from typing import TYPE_CHECKING, Final

from msgspec import Struct
from msgspec.structs import replace

from raftlab.core.errors import TraceError
from raftlab.files import change_file, free_name, read_text_file, set_aside
from raftlab.language import tr

if TYPE_CHECKING:
    from collections.abc import Container, Iterator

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
    def key(self) -> tuple[int, int, str]:
        """Return the values that tell this note from all other notes in a file."""
        return self.position, self.at_us, self.what

    def is_about_same_event(self, other: Note) -> bool:
        """Return whether two notes describe their event in the same way. The positions can differ."""
        return (self.at_us, self.what) == (other.at_us, other.what)


class Notes:
    """Keeps the notes of a trace, by position.

    Args:
        trace: the trace's first file. With None, the notes are lost when the user leaves the debugger.

    `problem` says why raftlab couldn't read a file of notes. raftlab never overwrites such a file. New notes go into
    the file `where`.

    Saving merges three versions, as git does: our notes, the notes in the file now, and their common base.
    - `_all` has our notes, as the user sees them. `_seen` has the base: each note as we last read or saved it.
    - `_new` and `_gone` are our changes since then. `_new` is a part of `_all`. A complete save empties both.
    - `_all`, `_seen` and `_new` use the position in memory as their key. A note in `_seen` keeps its file's position.
    - `_write` reads the file, removes `_gone` and adds `_new`. If both sides changed a text, it keeps both texts.
    - `_had` has the last known content of each file. A note that is in `_had`, but no longer in the file, was deleted
      by another debugger.
    - `_next_copy` has the next free name for a damaged copy of each file. If this name is taken now, another debugger
      has replaced the file. Then `_write` saves all our notes again.
    """

    def __init__(self, trace: Path | None) -> None:
        self.problem = ""
        self.where: Path | None = None
        self._all: dict[int, Note] = {}
        self._seen: dict[int, Note] = {}
        self._new: dict[int, Note] = {}
        self._gone: set[Note] = set()
        self._had: dict[Path, list[Note]] = {}
        self._files: tuple[Path, ...] = ()
        self._next_copy: dict[Path, Path] = {}
        if trace is None:
            return
        beside, self._apart = beside_of(trace), apart_of(trace)
        # Use os.path.exists: Path.exists would raise an error if the name is too long.
        self.where = self._apart if not os.path.exists(beside) and os.path.exists(self._apart) else beside
        self._files = (beside, self._apart)
        self._next_copy = {file: free_name(file, "damaged") for file in self._files}
        for file in sorted(filter(os.path.exists, self._files), key=os.path.getmtime):
            try:
                self._had[file] = _read(file)
            except TraceError as error:
                self.problem = str(error)
        if list(self._had) == [beside, self._apart] and _is_read_only(beside):
            self.where = self._apart
            self._adopt(self._had[self._apart])
        else:
            for found in self._had.values():
                self._adopt(found)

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
                if fits(note, timeline, note.position):
                    continue
            elif not timeline.complete and note.position >= length:
                continue  # The note's event is not loaded yet.
            place = _place_of(note, timeline)
            if place < 0 or place == note.position:
                continue
            if place not in moves or fits(note, timeline, place) > fits(moves[place], timeline, place):
                moves[place] = note
        # If the note at the new position belongs to another event, move that note to a free position.
        for place, note in list(moves.items()):
            other = self._all.get(place)
            if other and other not in moves.values() and fits(note, timeline, place) > fits(other, timeline, place):
                moves[_free(place, (self._all.keys() - {note.position}) | moves.keys())] = other
        # If another note is at the new position, allow the move only if that other note moves away.
        while taken := (moves.keys() & self._all.keys()) - {note.position for note in moves.values()}:
            moves = {place: note for place, note in moves.items() if place not in taken}
        for note in moves.values():
            self._take_away(note)
        for place, note in moves.items():
            self._all[place] = self._new[place] = replace(note, position=place)
        return len(moves)

    # -- writing ---------------------------------------------------------------------------------------------

    def put(self, position: int, at_us: int, text: str = "", what: str = "", stamp: str = "") -> str:
        """Add a note, or replace the note of the same event. Return a message for the user, or "".

        Raises:
            TraceError: raftlab can't write either file. The note stays in memory.
        """
        note = Note(position, at_us, _plain(text), what, _plain(stamp))
        self._make_room(note)
        self._all[position] = self._new[position] = note
        return self._save()

    def remove(self, position: int) -> str:
        """Delete a note, unless somebody else has changed it in the file. Return a message for the user, or "".

        Raises:
            TraceError: raftlab can't write the file.
        """
        if old := self._all.get(position):
            self._take_away(old)
        told = "" if self.where is None else self._save()
        is_back = old and position in self._all and self._all[position].is_about_same_event(old)
        return tr("Somebody else has written a note at this event. raftlab keeps that note.") if is_back else told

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
        # Delete only the version that we read last. A newer text from somebody else stays in the file.
        self._gone.add(self._seen.pop(note.position, note))

    def _make_room(self, note: Note) -> None:
        """Free the position of `note`: if a note for another event is there, move that other note away."""
        at, other = note.position, self._all.get(note.position)
        if other is not None and not other.is_about_same_event(note):
            place = _free(at, self._all)
            self._all[place] = replace(self._all.pop(at), position=place)
            if at in self._seen:
                self._seen[place] = self._seen.pop(at)
            if self._new.pop(at, None):
                self._new[place] = self._all[place]

    def _adopt(self, found: list[Note]) -> None:
        """Take the notes of a file into memory. A note that is already known keeps its position."""
        places = {it.key: at for at, it in (*self._seen.items(), *self._new.items())}
        for note in found:
            at = places[note.key] if note.key in places else _free(note.position, self._all)
            self._all[at], self._seen[at] = replace(note, position=at), note

    def _forget(self, deleted: Container[Note]) -> None:
        """Forget the notes that another debugger has deleted. But keep a note that has unsaved changes."""
        for at in [at for at, note in self._seen.items() if note in deleted and at not in self._new]:
            del self._all[at], self._seen[at]

    def _notice_moves(self, found: list[Note]) -> None:
        """Find our notes that another debugger has moved, and remember their new positions in the file."""
        known = {*self._seen.values(), *self._gone}
        moved = {replace(it, position=0): it for it in found if it.what and it not in known}
        now = {it: moved.pop(replace(it, position=0), it) for it in known.difference(found)}
        self._seen = {at: now.get(it, it) for at, it in self._seen.items()}
        self._gone |= {now.get(it, it) for it in self._gone}

    def _save(self) -> str:
        """Write the changes to the file. Keep the notes that another raftlab process has written there."""
        if self.where is None:
            return tr("this run has no file, so you lose your notes when you leave")
        for file in filter(_is_read_only, self._files):
            self._follow(file)
        try:
            told = self._write(self.where)
        except OSError as error:
            told = self._write_apart(self.where, error)
        try:
            for file in self._files:
                if file != self.where and os.path.isfile(file) and not _is_read_only(file):
                    self._write(file)  # Update the other file too, or a deleted note would come back.
        except OSError:
            return told  # The next save tries again.
        self._new.clear()
        self._gone.clear()
        return told

    def _follow(self, file: Path) -> None:
        """Load the new and changed notes from a read-only file. Without this, our newer file would hide these notes."""
        with suppress(TraceError):
            found, had = _read(file), self._had.get(file, [])
            self._adopt([it for it in found if it not in had])
            self._had[file] = found

    def _write_apart(self, beside: Path, error: OSError) -> str:
        """Write to the user's directory, because the trace's directory isn't writable."""
        try:
            if beside == self._apart:
                raise error
            self._write(self._apart)
        except OSError as last:
            raise TraceError(tr("raftlab can't write the notes: {reason}", reason=last.strerror)) from None
        self.where = self._apart
        if os.path.lexists(beside):
            return tr("raftlab can't write {name}. Your notes are in {where}", name=beside.name, where=self.where)
        return tr("raftlab can't write in {parent}. Your notes are in {where}", parent=beside.parent, where=self.where)

    def _write(self, file: Path) -> str:
        """Add the new notes to a file, and remove the deleted notes. Return a message for the user, or ""."""
        if os.path.lexists(file) and not os.path.isfile(file):
            # A stranger's trace can come with a symbolic link here. Writing through it could create a file anywhere.
            raise OSError(errno.EINVAL, tr("this is not a normal file"))
        if self._next_copy[file] != free_name(file, "damaged"):
            # Another debugger has replaced a damaged file with its own notes. So our saved notes can be missing.
            self._new = self._all.copy()
        had = self._had.get(file, [])
        told = ""
        merged: list[Note] = []

        def merge(old: bytes | None) -> bytes:
            nonlocal told, merged
            found, told = self._read_before_saving(file, old)
            merged = self._with_our_changes(found, had)
            return _written(merged)

        change_file(file, merge)  # This locks the folder, so other debuggers wait.
        kept = {it.key for it in merged}
        self._forget({it for it in had if it.key not in kept})
        self._adopt(merged)
        self._had[file], self._next_copy[file] = merged, free_name(file, "damaged")
        return told

    def _read_before_saving(self, file: Path, content: bytes | None) -> tuple[list[Note], str]:
        """Return the notes to which we add our changes, and a message for the user.

        Normally these are the notes in the file. If the file is missing or damaged, they are our own saved notes.
        A damaged or edited file gets a backup first, so saving destroys nothing that a person has written.
        """
        saved = [note for at, note in self._all.items() if at not in self._new]
        if content is None:
            return saved, ""
        try:
            found = _read(file)
        except TraceError:
            text = tr("{name} is damaged. raftlab keeps the damaged file as {copy}")
            told, self.problem = text.format(name=file.name, copy=set_aside(file).name), ""
            return saved, told
        told = ""
        if content != _written(found):  # The new file would lose the user's comments.
            copy = Path(shutil.copy(file, free_name(file, "edited"))).name
            told = tr(
                "Somebody has edited {name}. raftlab keeps the edited version in {copy}", name=file.name, copy=copy
            )
        if found == self._had.get(file):  # Nobody has changed this file. But the other file can have newer notes.
            return list(self._seen.values()), told
        self._notice_moves(found)
        return found, told

    def _with_our_changes(self, found: list[Note], had: list[Note]) -> list[Note]:
        """Return `found` without our deleted notes, and with our new notes. The file had the notes `had` before.

        A note of `found` disappears in only two cases. Our user has deleted exactly this version, or our user has
        written a note for the same event. In the second case, our note takes over each text that we haven't seen yet.
        """
        kept = [note for note in found if note not in self._gone]
        for at, ours in list(self._new.items()):
            base = self._seen.get(at)
            places = (at, base.position) if base else (at,)
            for theirs in [it for it in kept if it.position in places and it.is_about_same_event(ours)]:
                kept.remove(theirs)
                if theirs.text and theirs not in (ours, base, *had):
                    self._all[at] = self._new[at] = _joined(theirs, base, self._new[at])
        return sorted([*kept, *self._new.values()], key=lambda it: it.position)


def _joined(theirs: Note, base: Note | None, ours: Note) -> Note:
    """Return our note, with the texts that somebody else has added to `base` in front of our text."""
    known = base.text.split(" / ") if base else []
    added = [it for it in theirs.text.split(" / ") if it not in known]
    return replace(ours, text=" / ".join(it for it in (*added, ours.text) if it))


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
    return timeline.header.source != "raftlab" or note.at_us == timeline.time_of(position)


def _free(position: int, taken: Container[int]) -> int:
    """Return the first free position at or after `position`."""
    while position in taken:
        position += 1
    return position


def _place_of(note: Note, timeline: Timeline) -> int:
    """Return the position of a note's event, or -1 if the note should stay where it is.

    If real logs no longer have the event, return the position of the last event up to the note's time.
    """
    if timeline.header.unit == "us" and note.at_us > timeline.end_us:
        # The note's time is after this simulation's end, so it is from another run. This test is only for
        # simulations, because a clock correction can move the times of real logs.
        return -1
    place = timeline.index_at(note.at_us)
    if note.what:
        near = range(max(0, place - _NEAR), min(len(timeline), place + _NEAR))
        same = [at for at in near if fits(note, timeline, at)]
        if not same and timeline.header.source == "raftlab":
            return -1  # The note is from another run, so no position would be better than its own.
        place = min(
            same, key=lambda at: (abs(timeline.time_of(at) - note.at_us), abs(at - note.position)), default=place
        )
    return place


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
    """Return whether the file exists, but raftlab can't replace it."""
    return os.path.isfile(file) and not (os.access(file, os.W_OK) and os.access(file.parent, os.W_OK))


def _read(file: Path) -> list[Note]:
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
    notes: dict[tuple[int, int, str], Note] = {}
    for note in found:  # After a merge by hand, a file can have two notes for one event.
        texts = dict.fromkeys(it for it in (notes.get(note.key, note).text, note.text) if it)
        notes[note.key] = replace(note, text=" / ".join(texts))
    return list(notes.values())


def _note(reader: Reader) -> Note:
    fields = reader.fields(("event", "at"), ("text", "what", "stamp"))
    position = fields["event"].integer(0) if "event" in fields else 0
    at_us = fields["at"].integer() if "at" in fields else 0
    text, what, stamp = (fields[key].text() if key in fields else "" for key in ("text", "what", "stamp"))
    return Note(position, at_us, _plain(text), what, _plain(stamp))


def _written(notes: list[Note]) -> bytes:  # not for people
    """Return the content of a notes file, as YAML."""
    import json

    lines = ["# Notes made in raftlab debug: the event's number, its time (microseconds), and what was written."]
    lines.append("notes:" if notes else "notes: []")
    for note in notes:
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
