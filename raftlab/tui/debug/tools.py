"""The debugger's breakpoints, watched values and notes. Each has its own keys, dialog and tab."""

from __future__ import annotations

from functools import partial
from typing import TYPE_CHECKING, Final

from rich.cells import cell_len

from raftlab.core.errors import RaftlabError
from raftlab.core.widths import padded
from raftlab.language import sentences, tr, tr_as, tr_count
from raftlab.scene.cells import BOLD
from raftlab.session.clock import short_time
from raftlab.session.criteria import message_of
from raftlab.session.hit_search import HitSearch
from raftlab.session.notes import Note, fits, note_for
from raftlab.tui.chooser import Chooser, Option, RowAction
from raftlab.tui.fitting import join
from raftlab.tui.pane import Line, Piece
from raftlab.tui.prompt import Prompt
from raftlab.view.clauses import followed_by, one_after_another
from raftlab.view.describe import describe

if TYPE_CHECKING:
    from collections.abc import Sequence

    from raftlab.session.breakpoints import Breakpoint
    from raftlab.session.debug_view import View
    from raftlab.session.hit_search import Track
    from raftlab.session.watches import Watch
    from raftlab.session.workbench import Workbench
    from raftlab.trace import Timeline
    from raftlab.tui.debug.screen import DebugScreen

NODE_WORDS: Final = (
    "role", "term", "vote", "leader", "commit", "applied", "last_index", "last_term", "status", "up", "leads",
)  # fmt: skip
"""The fields that a condition can use after a node's name, as in `n1.term`."""


def place_words(workbench: Workbench, position: int) -> str:
    """Return an event's number and time: "1,402 at 2.610 s"."""
    unit = workbench.timeline.header.unit
    when = short_time(workbench.timeline.time_of(position), unit)
    return f"{position:,}" if unit == "step" else tr("{position:,} at {when}", position=position, when=when)


def detail(options: Sequence[Option], hint: str) -> list[Line]:
    """Return the lines of a tab: a line for each option, and then the hint."""
    width = max((cell_len(option.label) for option in options), default=0)
    rows: list[Line] = [
        (Piece(padded(option.label, width), "ink", BOLD), Piece(f"  {option.note}", "muted")) for option in options
    ]
    return [*rows, *([()] if rows else []), (Piece(hint, "muted"),)]


class Breaks:
    """Handles the keys for breakpoints: b, B, r and R."""

    def __init__(self, screen: DebugScreen) -> None:
        self.screen = screen

    def run(self, way: int) -> None:
        """Go to the next (`way` = 1) or the previous (-1) event that matches a breakpoint."""
        breakpoints = self.screen.workbench.breakpoints
        if not breakpoints.enabled:
            off = tr("All breakpoints are off.") if breakpoints.all else ""
            self.screen.say(sentences(tr("There is no active breakpoint."), off, tr("Press b to set one.")))
            return
        search = breakpoints.search(self.screen.session.position, way)
        nothing = (
            tr("No later event matches a breakpoint.") if way > 0 else tr("No earlier event matches a breakpoint.")
        )
        self.screen.searches.begin(search, nothing, breakpoints.hit_words)

    def ask(self, old: Breakpoint | None = None) -> None:
        """Ask for the condition of a new breakpoint, or let the user edit the breakpoint `old`."""
        breakpoints = self.screen.workbench.breakpoints

        def take(text: str) -> None:
            if old is not None:
                breakpoints.change(old, text)
            found = old or breakpoints.add(text)
            self.screen.update_views()
            self.screen.say(found.label)

        hint = sentences(tr("Type where to stop, such as `kind BecameLeader` or `n1.term > 2`."), self._this_event())
        value = "" if old is None else old.condition.text
        words = words_after(self.screen)
        Prompt(tr("break at"), value=value, hint=hint, check=breakpoints.condition, following=words).ask(
            self.screen, take
        )

    def _this_event(self) -> str:
        """Return a hint with a condition that matches the current event, or "" before the first event."""
        session = self.screen.session
        event = session.event()
        if event is None:
            return ""
        message = message_of(event, session.timeline)
        parts = {"kind": type(event).__name__, "node": event.node, "message": message}
        condition = " ".join(f"{word} {value}" for word, value in parts.items() if value)
        return tr("This event: {condition}", condition=condition)

    def all(self) -> None:
        """Open the dialog that lists the breakpoints."""
        breakpoints = self.screen.workbench.breakpoints

        def at(value: str) -> Breakpoint:
            return next(it for it in breakpoints.all if str(it.number) == value)

        def switch(value: str) -> None:
            at(value).enabled = not at(value).enabled
            self.screen.update_views()

        def delete(value: str) -> None:
            breakpoints.remove(at(value))
            self.screen.update_views()

        def run(value: str, way: int = 1) -> None:
            it = at(value)
            text = tr("searching for breakpoint {number}: {words} {part:.0%} · esc stops")
            status = partial(text.format, number=it.number, words=it.words)
            search = HitSearch(self.screen.workbench.tracks, [it.track], self.screen.session.position, way, status)
            nothing = tr("{words}: no later event matches.") if way > 0 else tr("{words}: no earlier event matches.")
            self.screen.searches.begin(search, nothing.format(words=it.label), lambda _: it.label)

        actions = (
            RowAction("right,n", tr_as("match", "next"), run),
            RowAction("left,p", tr_as("match", "previous"), lambda value: run(value, -1)),
            RowAction("space", tr("on or off"), switch, stays=True),
            RowAction("e", tr_as("key", "edit"), lambda value: self.ask(at(value))),
            RowAction("d,delete", tr_as("key", "delete"), delete, stays=True),
            RowAction("a", tr_as("key", "add"), lambda _: self.ask(), adds=True),
        )
        options = lambda: break_options(self.screen.view)  # noqa: E731
        Chooser(tr("breakpoints"), options, 0, actions, tr("There is no breakpoint.")).ask(self.screen, run)


def break_options(view: View) -> list[Option]:
    """Return a row for each breakpoint, with its previous and its next match."""
    return [
        Option(
            str(it.number),
            f"{'●' if it.enabled else '○'} {it.number}  {it.words}",
            it.condition.problem
            or join(
                ["" if it.enabled else tr_as("switch", "off"), _hits(view.workbench, it.track, view.position)], ", "
            ),
        )
        for it in view.workbench.breakpoints.all
    ]


def _hits(workbench: Workbench, track: Track, position: int) -> str:
    """Return a text that says how many events match a breakpoint, and where the nearest matches are."""
    is_whole = workbench.tracks.whole(track)
    times = tr_count("{count:,} time", "{count:,} times", track.count)
    parts = [times if is_whole else tr("{count:,}+ times", count=track.count)]
    if track.has(position):
        parts.append(tr("here"))
    for arrow, way in (("←", -1), ("→", 1)):
        near = workbench.tracks.surely(track, position, way)
        if near is not None:
            parts.append(f"{arrow} {place_words(workbench, near)}")
    return "  ".join(parts)


def words_after(screen: DebugScreen) -> dict[str, tuple[str, ...]]:
    """Return suggestions for typing a condition. The result maps a word to the words that can follow it."""
    found = screen.workbench.suggestions()
    for node in screen.event_index.nodes:
        found[f"{node}."] = tuple(f"{node}.{word}" for word in NODE_WORDS)
    return found


class Watches:
    """Handles the keys for watched values: v, V, x and X."""

    def __init__(self, screen: DebugScreen) -> None:
        self.screen = screen

    def ask(self, old: Watch | None = None) -> None:
        """Ask for a value to watch."""
        watches = self.screen.workbench.watches

        def take(text: str) -> None:
            if old is None:
                watches.add(text)
            else:
                watches.change(old, text)
            self.screen.bring("watches")

        nodes = {key: words for key, words in words_after(self.screen).items() if key.endswith(".")}
        words = {"": (*self.screen.event_index.nodes, "leader", "leaders", "term", "commit", "quorum"), **nodes}
        hint = tr("a value, such as  n1.commit  leader  len(leaders)  [n.term for n in nodes]")
        value = "" if old is None else old.words
        Prompt(tr_as("value", "watch"), value=value, hint=hint, check=watches.expression, following=words).ask(
            self.screen, take
        )

    def go(self, way: int, watches: Sequence[Watch] = ()) -> None:
        """Go to the next (`way` = 1) or the previous (-1) event that changes a watched value."""
        screen, watches = self.screen, watches or self.screen.workbench.watches.all
        if not watches:
            screen.say(tr("You aren't watching any value. Press v to add one."))
            return

        def arrived(position: int) -> str:
            state, event = screen.session.state(), screen.session.event()
            return one_after_another(
                tr("{watch} is now {value}", watch=it.words, value=it.value(state, event))
                for it in watches
                if it.track.has(position)
            )

        search = screen.workbench.watches.search(watches, screen.session.position, way)
        names = ", ".join(it.words for it in watches)
        nothing = (
            tr("There is no later change of {names}.") if way > 0 else tr("There is no earlier change of {names}.")
        )
        screen.searches.begin(search, nothing.format(names=names), arrived)

    def all(self) -> None:
        """Open the dialog that lists the watched values."""
        watches = self.screen.workbench.watches

        def delete(value: str) -> None:
            watches.remove(watches.all[int(value)])
            self.screen.update_views()

        def go(value: str, way: int = -1) -> None:
            self.go(way, [watches.all[int(value)]])

        actions = (
            RowAction("right,n", tr("next change"), lambda value: go(value, 1)),
            RowAction("left,p", tr("previous change"), go),
            RowAction("e", tr_as("key", "edit"), lambda value: self.ask(watches.all[int(value)])),
            RowAction("d,delete", tr_as("key", "delete"), delete, stays=True),
            RowAction("a", tr_as("key", "add"), lambda _: self.ask(), adds=True),
        )
        options = lambda: watch_options(self.screen.view)  # noqa: E731
        Chooser(tr_as("tab", "watches"), options, 0, actions, tr("You aren't watching any value.")).ask(self.screen, go)


def watch_options(view: View) -> list[Option]:
    """Return a row for each watched value. The row names the most recent event that changed the value."""
    timeline, position, found = view.timeline, view.position, []
    before = timeline.state(position - 1) if position >= 0 else view.cluster
    previous = timeline.event(position - 1) if position > 0 else None
    width = max((cell_len(it.words) for it in view.workbench.watches.all), default=0)
    for place, it in enumerate(view.workbench.watches.all):
        now, was = it.value(view.cluster, view.event), it.value(before, previous)
        changed = tr("before: {was}", was=was) if now != was and position >= 0 else ""
        notes = " · ".join(filter(None, (changed, _change(view, it))))
        found.append(Option(str(place), f"{padded(it.words, width)}  {now}", notes))
    return found


def _change(view: View, watch: Watch) -> str:
    place = view.workbench.watches.last_change(watch, view.position) if view.position >= 0 else None
    if place is None:
        return ""
    return (
        tr("it changes here")
        if place == view.position
        else tr("since event {event}", event=place_words(view.workbench, place))
    )


class Notes:
    """Handles the keys for notes and bookmarks: a, k, A, the full stop and the comma."""

    def __init__(self, screen: DebugScreen) -> None:
        self.screen = screen

    def ask(self, position: int | None = None) -> None:
        """Let the user edit the note at `position`. By default, write or edit the note of the current event."""
        if position is None and not self._go_to_an_event():
            return
        old = self._own() if position is None else self.screen.workbench.notes.at(position)
        position = self.screen.session.position if position is None else position
        note = old or note_for(self.screen.session.timeline, position)
        hint = tr("Type a note for event {position:,}. An empty note is a bookmark.", position=position)
        prompt = Prompt(tr_as("key", "note"), value=note.text, hint=hint, empty=True, select=False)
        prompt.ask(self.screen, lambda text: self._put(note, text))

    def _go_to_an_event(self) -> bool:
        """If the debugger is before the first event, go to this event. Return False if that is impossible."""
        if not len(self.screen.session.timeline):
            self.screen.say(tr("There are no events yet."))
            return False
        if self.screen.session.position < 0:
            self.screen.seek(0)  # This fails, and says so, if the file has changed.
        return self.screen.session.position >= 0

    def _own(self) -> Note | None:
        """Return the note that was written for the current event, or None."""
        session = self.screen.session
        note = self.screen.workbench.notes.at(session.position)
        return note if note is not None and fits(note, session.timeline, note.position) else None

    def mark(self) -> None:
        """Set or delete a bookmark at the current event. If the event has a note with text, change nothing."""
        if not self._go_to_an_event():
            return
        position, old = self.screen.session.position, self._own()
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
        notes.settle(self.screen.session.timeline)  # Saving also loads the notes that another debugger has saved.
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
        self.screen.workbench.notes.settle(self.screen.session.timeline)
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
            self._go_to(str(note.position))

    def _go_to(self, value: str) -> None:
        position = int(value)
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
        options = lambda: note_options(self.screen.view)  # noqa: E731
        Chooser(tr_as("tab", "notes"), options, 0, actions, tr("There is no note.")).ask(self.screen, self._go_to)


def written_for(note: Note, timeline: Timeline) -> str:
    """Return a warning if the event at a note's position has changed. Otherwise return ""."""
    if fits(note, timeline, note.position):
        return ""
    if note.at_us == timeline.time_of(note.position):
        return tr("(written for {what})", what=note.what)
    return tr("(written for {what} at {when})", what=note.what, when=short_time(note.at_us, timeline.header.unit))


def note_options(view: View) -> list[Option]:
    """Return a row for each note, with a sentence about its event."""
    found = []
    for note in view.workbench.notes:
        is_there = note.position < len(view.timeline)
        sentence = tr("after the end of this trace")
        if is_there:
            sentence = written_for(note, view.timeline) or describe(view.timeline.event(note.position))
        where = place_words(view.workbench, note.position) if is_there else f"{note.position:,}"
        found.append(Option(str(note.position), f"✎ {where}  {note.text or tr('bookmark')}", sentence))
    return found


def note_lines(view: View) -> list[Line]:
    """Return the lines of the tab "notes"."""
    notes = view.workbench.notes
    lines = detail(
        note_options(view),
        tr(
            "Press 'a' to write a note here, or 'k' to set a bookmark. '.' goes to the next note or "
            "bookmark, and ',' goes back."
        ),
    )
    if notes.problem:
        lines.append(
            (
                Piece(
                    followed_by(
                        notes.problem, tr("If you write a note, raftlab renames this file and begins a new one")
                    ),
                    "bad_text",
                ),
            )
        )
    where = (
        tr("You lose these notes when you leave.")
        if notes.where is None
        else tr("The notes are in {where}.", where=notes.where)
    )
    return [*lines, (Piece(where, "muted"),)]
