"""The first line of the debugger's screen."""

from __future__ import annotations

from raftlab.language import tr, tr_count
from raftlab.session import Opened
from raftlab.session.debug.view import DebugView
from raftlab.trace import TraceHeader
from raftlab.tui.bars import TitleLine
from raftlab.tui.fitting import join
from raftlab.view.clock_words import clock_note
from raftlab.view.modified import modified_label, variants_of
lazy from raftlab.importers.own_raft.lines import OTHER_OUTPUT
lazy from raftlab.importers.text_log import INCOMPLETE, NO_TIME, NOT_RAFT, UNKNOWN_FORM


def show_title(line: TitleLine, title: str, view: DebugView, opened: Opened | None, follow_words: str) -> None:
    """Show the title, warnings about the trace, the number of broken rules so far, and the current position."""
    timeline, header = view.timeline, view.timeline.header
    broken = len(opened.broken_until(view.position)) if opened and opened.broken else 0
    alarm = (
        tr_count("{count} broken rule", "{count} broken rules", broken) if broken else "",
        str(timeline.failure) if timeline.failure else "",
    )
    skipped = _skipped_note(header, has_room=not any(alarm))
    notes = (follow_words, clock_note(header), timeline.cut_short and tr("end of file missing"), skipped)
    right = (
        tr("event {position:,} (last: {last:,})", position=view.position, last=len(timeline) - 1)
        if view.position >= 0
        else tr_count("{count:,} event", "{count:,} events", len(timeline))
    )
    label = modified_label(variants_of(timeline, view.cluster))
    line.show(title, join(notes), right, join(alarm), label)


def _skipped_note(header: TraceHeader, *, has_room: bool) -> str:
    """Return how many lines gave no event. For a recording, count only the lines that the recorder didn't write."""
    if header.is_own_raft:
        count = header.skipped.get(OTHER_OUTPUT, 0)
        return tr_count("{count:,} line of other output", "{count:,} lines of other output", count) if count else ""
    if not (count := sum(header.skipped.values())):
        return ""
    if unread := sum(header.skipped.get(it, 0) for it in (INCOMPLETE, NO_TIME, UNKNOWN_FORM)):  # These can hide events.
        return tr_count("{count:,} unreadable line", "{count:,} unreadable lines", unread)
    if has_room and 1 < count < 2 * header.skipped.get(NOT_RAFT, 0):
        return tr("{count:,} lines skipped, most not about Raft", count=count)
    return tr_count("{count:,} line skipped", "{count:,} lines skipped", count)
