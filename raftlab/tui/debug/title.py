"""The first line of the debugger's screen."""

from __future__ import annotations

from typing import TYPE_CHECKING

from raftlab.language import tr, tr_count
from raftlab.session.debug_view import DebugView
from raftlab.trace import TraceHeader
from raftlab.tui.bars import TitleLine
from raftlab.tui.fitting import join
from raftlab.view.clock_words import clock_note
from raftlab.view.modified import modified_label, variants_of

if TYPE_CHECKING:
    from raftlab.session import Opened


def show_title(line: TitleLine, title: str, view: DebugView, opened: Opened | None, follow_words: str) -> None:
    """Show the title, warnings about the trace, the number of broken rules so far, and the current position."""
    timeline, header = view.timeline, view.timeline.header
    notes = (follow_words, clock_note(header), _skipped_note(header), timeline.cut_short and tr("cut short"))
    broken = len(opened.broken_until(view.position)) if opened and opened.broken else 0
    alarm = (
        tr_count("{count} broken rule", "{count} broken rules", broken) if broken else "",
        str(timeline.failure) if timeline.failure else "",
    )
    right = (
        tr("event {position:,} of 0–{last:,}", position=view.position, last=len(timeline) - 1)
        if view.position >= 0
        else tr_count("{count:,} event", "{count:,} events", len(timeline))
    )
    label = modified_label(variants_of(timeline, view.cluster))
    line.show(title, join(notes), right, join(alarm), label)


def _skipped_note(header: TraceHeader) -> str:
    """Return how many lines gave no event. For a recording, count only the lines that the recorder didn't write."""
    if header.is_own_raft:
        from raftlab.importers.own_raft.lines import OTHER_OUTPUT  # Other traces open faster without the importers.

        count = header.skipped.get(OTHER_OUTPUT, 0)
        return tr_count("{count:,} line of other output", "{count:,} lines of other output", count) if count else ""
    count = sum(header.skipped.values())
    return tr_count("{count:,} line skipped", "{count:,} lines skipped", count) if count else ""
