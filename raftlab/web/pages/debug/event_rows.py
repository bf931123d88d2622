"""The rows of events in the debug page's panels "Why?" and "All events"."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass
from functools import partial

from raftlab.core.events import ALARM, MAJOR
from raftlab.core.screen_text import screen_text
from raftlab.language import tr
from raftlab.scene.colours import term_line
from raftlab.session.clock import row_time
from raftlab.web.elements import Child, Element, marked, tag
from raftlab.web.pages.debug.cursor import Cursor
from raftlab.web.pages.debug.log_lines import quoted


def event_list(cursor: Cursor, *rows: Child) -> Element:
    """Return a list that scrolls. The bar beside a cause gets the colour of the explained event's term."""
    return tag("div.scrolls", rows, style=f"--term:{term_line(cursor.selection.explained.term, cursor.browser.theme)}")


def event_words(cursor: Cursor, position: int) -> Child:
    """Return the sentence of an event. If the event only repeats a log line, return a title and the quote."""
    view = cursor.selection.view
    if cursor.run.has_lines and (quote := quoted(view, position)):
        return screen_text(quote.title), " ", tag("samp", screen_text(quote.words))
    return screen_text(view.words_at(position))


@dataclass(frozen=True)
class EventRow:
    """The row of the event at `position`. A small `note` follows the `words`. `at_us` replaces the event's time."""

    position: int
    words: Child
    note: str = ""
    at_us: int | None = None
    is_cause: bool = False

    def view(self, cursor: Cursor, go: Callable[[int], None], *, tabindex: int | None = None) -> Element:
        """Return the row as a button that calls `go`."""
        run, position = cursor.run, self.position
        event, unit = run.timeline.event(position), run.timeline.header.unit
        is_marked = position == cursor.selection.marked
        # Without times, the row shows no number: it would look like a step of the diagnosis, or like a line.
        time = "" if unit == "step" else row_time(event.at_us if self.at_us is None else self.at_us, unit)
        looks = {
            "cause": self.is_cause, "routine": event.importance() < MAJOR, "alarm": event.importance() >= ALARM,
            "hit": cursor.scans.workbench.breakpoints.at(position),
        }  # fmt: skip
        return tag(
            ".".join(["button.event", *(name for name, is_so in looks.items() if is_so)]),
            tag("time", run.as_exact_as_line(time, position)), " ",
            tag("span", self.words, " ", tag("small", marked(screen_text(self.note)))), " ",
            tag("cite", tr("inferred") if run.is_inferred(position) else cursor.place_of(position)),
            on_click=partial(go, position), data_action=f"event-{position}", aria_current=is_marked and "true",
            # The lines around a log line make the list lower, so it must scroll to the marked row again.
            data_centre=is_marked and f"{position} {cursor.shows_context}", tabindex=tabindex,
        )  # fmt: skip
