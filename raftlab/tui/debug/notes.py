"""The debugger's notes and bookmarks: their keys, their dialog and their tab."""

from __future__ import annotations

from contextlib import suppress
from typing import TYPE_CHECKING

from raftlab.core.errors import RaftlabError
from raftlab.language import tr, tr_as
from raftlab.session.clock import short_time
from raftlab.session.notes import Note
from raftlab.session.notes.note import SEPARATOR
from raftlab.session.notes.placing import fits, note_for
from raftlab.tui.chooser import EditableList, Option, RowAction
from raftlab.tui.debug.option_lines import place_words, tab_lines
from raftlab.tui.pane import Line, Piece
from raftlab.tui.prompt import Prompt
from raftlab.view.clauses import followed_by
from raftlab.view.describe import describe

if TYPE_CHECKING:
    from raftlab.session.debug.view import DebugView
    from raftlab.trace import Timeline
    from raftlab.tui.debug.screen import DebugScreen


class NoteKeys:
    """Handles the keys for notes and bookmarks: a, k, A, the full stop and the comma."""

    def __init__(self, screen: DebugScreen) -> None:
        self.screen = screen
        self._typing: tuple[Note, Prompt] | None = None

    def save(self) -> list[str]:
        """Save all notes, also the one that the user is still typing. If that fails, return lines that show them."""
        notes = self.screen.workbench.notes
        if self._typing:
            note, prompt = self._typing
            if (text := prompt.unfinished) and text != note.text:
                if note.text not in text:  # A half-edited text must not replace a finished one.
                    text = note.text + SEPARATOR + text
                with suppress(RaftlabError):  # `save_again` reports the error.
                    notes.put(note.position, note.at_us, text, note.what, note.stamp)
        return notes.save_again()

    def ask(self, position: int | None = None) -> None:
        """Let the user edit the note at `position`. By default, write or edit the note of the current event."""
        if position is not None:
            old = self.screen.workbench.notes.at(position)
        elif self._go_to_an_event():
            position, old = self.screen.session.position, self._current_note()
        else:
            return
        note = old or note_for(self.screen.session.timeline, position)
        hint = tr("Type a note for event {position:,}. An empty note is a bookmark.", position=position)
        prompt = Prompt(tr_as("key", "note"), value=note.text, hint=hint, empty=True, select=False)
        self._typing = note, prompt
        prompt.ask(self.screen, lambda text: self._put(note, text))

    def _go_to_an_event(self) -> bool:
        """If the debugger is before the first event, go to this event. Return False if that is impossible."""
        if not len(self.screen.session.timeline):
            self.screen.say(tr("There are no events yet."))
            return False
        if self.screen.session.position < 0:
            self.screen.seek(0)  # This fails, and says so, if the file has changed.
        return self.screen.session.position >= 0

    def _current_note(self) -> Note | None:
        """Return the note that was written for the current event, or None."""
        session = self.screen.session
        note = self.screen.workbench.notes.at(session.position)
        return note if note is not None and fits(note, session.timeline, note.position) else None

    def mark(self) -> None:
        """Set or delete a bookmark at the current event. If the event has a note with text, change nothing."""
        if not self._go_to_an_event():
            return
        position, old = self.screen.session.position, self._current_note()
        if old is None:
            self._put(note_for(self.screen.session.timeline, position), "")
        elif old.text:
            self.screen.say(tr("There is a note here. Press 'A' to edit or delete notes."))
        else:
            self._remove(position)

    def _put(self, note: Note, text: str) -> None:
        notes = self.screen.workbench.notes
        try:
            message = notes.put(note.position, note.at_us, text, note.what, note.stamp)
        except RaftlabError as error:
            message = str(error)
        notes.find_events(self.screen.session.timeline)  # Saving also loads the notes that another debugger has saved.
        self.screen.update_views()
        if notes.where is None:
            where = tr("You lose this note when you leave.") if text else tr("You lose this bookmark when you leave.")
        elif text:
            where = tr("The note is stored in {name}.", name=notes.where.name)
        else:
            where = tr("The bookmark is stored in {name}.", name=notes.where.name)
        self.screen.say(message or where)

    def _remove(self, position: int) -> None:
        try:
            message = self.screen.workbench.notes.remove(position)
        except RaftlabError as error:
            message = str(error)
        self.screen.workbench.notes.find_events(self.screen.session.timeline)
        self.screen.update_views()
        self.screen.say(message or tr("You deleted the note or bookmark."))

    def go(self, way: int) -> None:
        """Go to the next (`way` = 1) or the previous (-1) note or bookmark."""
        note = self.screen.workbench.notes.nearest(self.screen.session.position, way)
        if note is None or note.position >= len(self.screen.session.timeline):
            self.screen.say(
                tr("There is no later note or bookmark.") if way > 0 else tr("There is no earlier note or bookmark.")
            )
        else:
            self._go_to(note.position)

    def _go_to(self, position: int) -> None:
        if position >= len(self.screen.session.timeline):
            self.screen.say(tr("That event is after the end of this trace."))
            return
        self.screen.seek(position)
        note = self.screen.workbench.notes.at(position)
        warning = written_for(note, self.screen.session.timeline) if note else ""
        self.screen.say(f"{warning} {(note and note.text) or tr('bookmark')}".lstrip())

    def all(self) -> None:
        """Open the dialog that lists the notes."""
        actions = (
            RowAction("e", tr_as("key", "edit"), lambda value: self.ask(int(value))),
            RowAction("d,delete", tr_as("key", "delete"), lambda value: self._remove(int(value)), stays=True),
            RowAction("a", tr("add a note"), lambda _: self.ask(), adds=True),
        )
        file = self.screen.workbench.notes.where
        empty = tr("There is no note in {name}.", name=file.name) if file else tr("There is no note.")
        dialog = EditableList(tr_as("tab", "notes"), lambda: note_options(self.screen.view), actions, empty)
        dialog.ask(self.screen, lambda value: self._go_to(int(value)))


def written_for(note: Note, timeline: Timeline) -> str:
    """Return a warning if the event at a note's position has changed. Otherwise return ""."""
    if fits(note, timeline, note.position):
        return ""
    if note.at_us == timeline.time_of(note.position):
        return tr("(written for {what})", what=note.what)
    return tr("(written for {what} at {when})", what=note.what, when=short_time(note.at_us, timeline.header.unit))


def note_options(view: DebugView) -> list[Option]:
    """Return a row for each note, with a sentence about its event."""
    found = []
    for note in view.workbench.notes:
        if note.position < len(view.timeline):
            where = place_words(view.workbench, note.position)
            sentence = written_for(note, view.timeline) or describe(view.timeline.event(note.position))
        else:
            where, sentence = f"{note.position:,}", tr("after the end of this trace")
        found.append(Option(str(note.position), f"✎ {where}  {note.text or tr('bookmark')}", sentence))
    return found


def note_lines(view: DebugView) -> list[Line]:
    """Return the lines of the tab "notes"."""
    notes = view.workbench.notes
    hint = tr(
        "Press 'a' to write a note here, or 'k' to set a bookmark. "
        "Press '.' for the next note or bookmark, and ',' for the previous one."
    )
    lines = tab_lines(note_options(view), hint)
    if notes.problem:
        effect = tr("If you write a note, raftlab renames this file and begins a new one")
        lines.append((Piece(followed_by(notes.problem, effect), "bad_text"),))
    where = (
        tr("You lose these notes when you leave.")
        if notes.where is None
        else tr("The notes are in {where}.", where=notes.where)
    )
    return [*lines, (Piece(where, "muted"),)]
