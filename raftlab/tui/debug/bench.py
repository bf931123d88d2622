"""What a person sets while debugging: breakpoints, watches, notes. Each kind has its keys, its list and its detail."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from raftlab.core.errors import RaftlabError
from raftlab.scene.cells import BOLD
from raftlab.session.clock import short_time
from raftlab.session.criteria import message_of
from raftlab.session.notes import what_of
from raftlab.session.search import Search
from raftlab.tui.chooser import Chooser, Deed, Option
from raftlab.tui.pane import Line, Said
from raftlab.tui.prompt import Prompt
from raftlab.view.describe import describe

if TYPE_CHECKING:
    from collections.abc import Sequence

    from raftlab.session.breakpoints import Breakpoint
    from raftlab.session.debug_view import View
    from raftlab.session.search import Track
    from raftlab.session.watches import Watch
    from raftlab.session.workbench import Workbench
    from raftlab.tui.debug.screen import DebugScreen

NODE_WORDS: Final = (
    "role", "term", "vote", "leader", "commit", "applied", "last_index", "last_term", "status", "up", "leads",
)  # fmt: skip
"""What can follow a node's name in a condition."""


def place_words(bench: Workbench, position: int) -> str:
    """Return an event's number and time: "1,402 at 2.610 s"."""
    unit = bench.timeline.header.unit
    when = "" if unit == "step" else f" at {short_time(bench.timeline.time_of(position), unit)}"
    return f"{position:,}{when}"


def detail(options: Sequence[Option], hint: str) -> list[Line]:
    """Return the rows of a list as a detail."""
    width = max((len(option.label) for option in options), default=0)
    rows: list[Line] = [
        (Said(option.label.ljust(width), "ink", BOLD), Said(f"  {option.note}", "muted")) for option in options
    ]
    return [*rows, *([()] if rows else []), (Said(hint, "muted"),)]


class Breaks:
    """Breakpoints: the keys b, B, r and R."""

    def __init__(self, screen: DebugScreen) -> None:
        self.screen = screen

    def run(self, way: int) -> None:
        """Go to the nearest event after (way 1) or before (-1) at which a breakpoint stops."""
        breakpoints = self.screen.bench.breakpoints
        if not breakpoints.enabled:
            off = " All breakpoints are off." if breakpoints.all else ""
            self.screen.say(f"There is no breakpoint to run to.{off} Press b to set one.")
            return
        search = breakpoints.search(self.screen.session.position, way)
        nothing = f"No {'later' if way > 0 else 'earlier'} event matches a breakpoint."
        self.screen.searches.begin(search, nothing, breakpoints.hit_words)

    def ask(self, old: Breakpoint | None = None) -> None:
        """Ask where to stop."""
        breakpoints = self.screen.bench.breakpoints

        def take(text: str) -> None:
            if old is not None:
                breakpoints.change(old, text)
            found = old or breakpoints.add(text)
            self.screen.update_views()
            self.screen.say(f"breakpoint {found.number}: {found.words}")

        hint = f"Type where to stop, such as `kind BecameLeader` or `n1.term > 2`. {self._this_event()}"
        value = "" if old is None else old.condition.text
        words = words_after(self.screen)
        Prompt("break at", value=value, hint=hint, check=breakpoints.condition, following=words).ask(self.screen, take)

    def _this_event(self) -> str:
        """Return what would stop at this event."""
        session = self.screen.session
        event = session.event()
        if event is None:
            return ""
        message = message_of(event, session.timeline)
        node = f" node {event.node}" if event.node else ""
        return f"This event: kind {type(event).__name__}{node}{f' message {message}' if message else ''}"

    def all(self) -> None:
        """Show all breakpoints."""
        breakpoints = self.screen.bench.breakpoints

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
            words = f"breakpoint {it.number}: {it.words}"
            search = Search(self.screen.bench.tracks, [it.track], self.screen.session.position, way, f"to {words}")
            nothing = f"{words}: no {'later' if way > 0 else 'earlier'} event matches."
            self.screen.searches.begin(search, nothing, lambda _: words)

        deeds = (
            Deed("right,n", "next", run), Deed("left,p", "last", lambda value: run(value, -1)),
            Deed("space", "on, off", switch, stays=True), Deed("e", "edit", lambda value: self.ask(at(value))),
            Deed("d,delete", "delete", delete, stays=True), Deed("a", "add", lambda _: self.ask(), adds=True),
        )  # fmt: skip
        options = lambda: break_options(self.screen.view)  # noqa: E731
        Chooser("breakpoints", options, 0, deeds, "There is no breakpoint.").ask(self.screen, run)


def break_options(view: View) -> list[Option]:
    """Return the breakpoints with the nearest events at which they stop."""
    return [
        Option(
            str(it.number),
            f"{'●' if it.enabled else '○'} {it.number}  {it.words}",
            it.condition.problem or ("" if it.enabled else "off, ") + _hits(view.bench, it.track, view.position),
        )
        for it in view.bench.breakpoints.all
    ]


def _hits(bench: Workbench, track: Track, position: int) -> str:
    """Say how often a breakpoint stops, and where it does so next."""
    is_whole = bench.tracks.whole(track)
    parts = [f"{track.count:,}{'' if is_whole else '+'} {'time' if track.count == 1 and is_whole else 'times'}"]
    if track.has(position):
        parts.append("here")
    for arrow, way in (("←", -1), ("→", 1)):
        near = bench.tracks.surely(track, position, way)
        if near is not None:
            parts.append(f"{arrow} {place_words(bench, near)}")
    return "  ".join(parts)


def words_after(screen: DebugScreen) -> dict[str, tuple[str, ...]]:
    """Return the words that can follow each word of a condition."""
    found = screen.bench.suggestions()
    for node in screen.named:
        found[f"{node}."] = tuple(f"{node}.{word}" for word in NODE_WORDS)
    return found


class Watches:
    """Values to watch: the keys v, V, x and X."""

    def __init__(self, screen: DebugScreen) -> None:
        self.screen = screen

    def ask(self, old: Watch | None = None) -> None:
        """Ask for a value to watch."""
        watches = self.screen.bench.watches

        def take(text: str) -> None:
            if old is None:
                watches.add(text)
            else:
                watches.change(old, text)
            self.screen.bring("watches")

        nodes = {key: words for key, words in words_after(self.screen).items() if key.endswith(".")}
        words = {"": (*self.screen.named, "leader", "leaders", "term", "commit", "quorum"), **nodes}
        hint = "a value, such as  n1.commit  leader  len(leaders)  [n.term for n in nodes]"
        value = "" if old is None else old.words
        Prompt("watch", value=value, hint=hint, check=watches.expression, following=words).ask(self.screen, take)

    def go(self, way: int, watches: Sequence[Watch] = ()) -> None:
        """Go to the nearest event after (way 1) or before (-1) that changes a watched value."""
        screen, watches = self.screen, watches or self.screen.bench.watches.all
        if not watches:
            screen.say("No value is watched. Press v to add one.")
            return

        def arrived(position: int) -> str:
            state, event = screen.session.state(), screen.session.event()
            return ", ".join(f"{it.words} is now {it.value(state, event)}" for it in watches if it.track.has(position))

        search = screen.bench.watches.search(watches, screen.session.position, way)
        nothing = f"{', '.join(it.words for it in watches)} doesn't change {'later' if way > 0 else 'earlier'}."
        screen.searches.begin(search, nothing, arrived)

    def all(self) -> None:
        """Show all watched values."""
        watches = self.screen.bench.watches

        def delete(value: str) -> None:
            watches.remove(watches.all[int(value)])
            self.screen.update_views()

        def go(value: str, way: int = -1) -> None:
            self.go(way, [watches.all[int(value)]])

        deeds = (
            Deed("right,n", "next change", lambda value: go(value, 1)), Deed("left,p", "previous change", go),
            Deed("e", "edit", lambda value: self.ask(watches.all[int(value)])),
            Deed("d,delete", "delete", delete, stays=True), Deed("a", "add", lambda _: self.ask(), adds=True),
        )  # fmt: skip
        options = lambda: watch_options(self.screen.view)  # noqa: E731
        Chooser("watches", options, 0, deeds, "No value is watched.").ask(self.screen, go)


def watch_options(view: View) -> list[Option]:
    """Return the watched values with the events that changed them last."""
    timeline, position, found = view.timeline, view.position, []
    before = timeline.state(position - 1) if position >= 0 else view.cluster
    previous = timeline.event(position - 1) if position > 0 else None
    width = max((len(it.words) for it in view.bench.watches.all), default=0)
    for place, it in enumerate(view.bench.watches.all):
        now, was = it.value(view.cluster, view.event), it.value(before, previous)
        changed = f"before: {was}, " if now != was and position >= 0 else ""
        found.append(Option(str(place), f"{it.words:<{width}}  {now}", changed + _change(view, it)))
    return found


def _change(view: View, watch: Watch) -> str:
    place = view.bench.watches.last_change(watch, view.position) if view.position >= 0 else None
    if place is None:
        return ""
    return "it changes here" if place == view.position else f"since {place_words(view.bench, place)}"


class Notes:
    """Notes and bookmarks: the keys a, k, A, . and ,"""

    def __init__(self, screen: DebugScreen) -> None:
        self.screen = screen

    def ask(self, position: int | None = None) -> None:
        """Ask for a note at an event, or for other words there."""
        position = self.screen.session.position if position is None else position
        if position < 0:
            self.screen.say("A note belongs to an event. Go to an event first.")
            return
        old, at = self.screen.bench.notes.at(position), position
        hint = f"A note at event {position:,}. A note without words is a bookmark."
        prompt = Prompt("note", value=old.text if old is not None else "", hint=hint, empty=True, select=False)
        prompt.ask(self.screen, lambda text: self._put(at, text))

    def mark(self) -> None:
        """Set a bookmark at this event, or take it away. A note stays."""
        position = self.screen.session.position
        old = self.screen.bench.notes.at(position)
        if position < 0:
            self.screen.say("There is nothing to mark yet: go to an event first.")
        elif old is None:
            self._put(position, "")
        elif old.text:
            self.screen.say("There is a note here. Press a to change it, A to delete it.")
        else:
            self._remove(position)

    def _put(self, position: int, text: str) -> None:
        notes, timeline = self.screen.bench.notes, self.screen.session.timeline
        try:
            told = notes.put(position, timeline.time_of(position), text, what_of(timeline.event(position)))
        except RaftlabError as error:
            told = str(error)
        self.screen.update_views()
        where = "until you leave" if notes.where is None else f"in {notes.where.name}"
        self.screen.say(told or f"The {'note' if text else 'bookmark'} is stored {where}.")

    def _remove(self, position: int) -> None:
        try:
            told = self.screen.bench.notes.remove(position)
        except RaftlabError as error:
            told = str(error)
        self.screen.update_views()
        self.screen.say(told or "You deleted the note or bookmark.")

    def go(self, way: int) -> None:
        """Go to the next note (way 1), or to the last one before (-1)."""
        note = self.screen.bench.notes.nearest(self.screen.session.position, way)
        if note is None or note.position >= len(self.screen.session.timeline):
            self.screen.say(f"There is no {'later' if way > 0 else 'earlier'} note or bookmark.")
        else:
            self._go_to(str(note.position))

    def _go_to(self, value: str) -> None:
        position = int(value)
        if position >= len(self.screen.session.timeline):
            self.screen.say("That event is after the end of this trace.")
            return
        self.screen.seek(position)
        note = self.screen.bench.notes.at(position)
        self.screen.say((note and note.text) or "bookmark")

    def all(self) -> None:
        """Show all notes."""
        deeds = (
            Deed("e", "edit", lambda value: self.ask(int(value))),
            Deed("d,delete", "delete", lambda value: self._remove(int(value)), stays=True),
            Deed("a", "add a note", lambda _: self.ask(), adds=True),
        )
        options = lambda: note_options(self.screen.view)  # noqa: E731
        Chooser("notes", options, 0, deeds, "There is no note.").ask(self.screen, self._go_to)


def note_options(view: View) -> list[Option]:
    """Return the notes with what happened there."""
    found = []
    for note in view.bench.notes:
        is_there = note.position < len(view.timeline)
        sentence = describe(view.timeline.event(note.position)) if is_there else "after the end of this trace"
        where = place_words(view.bench, note.position) if is_there else f"{note.position:,}"
        found.append(Option(str(note.position), f"✎ {where}  {note.text or 'bookmark'}", sentence))
    return found


def note_lines(view: View) -> list[Line]:
    """Return the detail "notes"."""
    notes = view.bench.notes
    lines = detail(
        note_options(view),
        "Press a to write a note here, or k to set a bookmark. Press '.' for the next one, or ',' for the previous "
        "one.",
    )
    if notes.problem:
        lines.append((Said(f"{notes.problem} (the file stays as it is)", "bad_text"),))
    where = "These notes are gone when you leave." if notes.where is None else f"The notes are in {notes.where}."
    return [*lines, (Said(where, "muted"),)]
