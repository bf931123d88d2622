"""Keep a debugger's knowledge about a timeline up to date, also while the timeline grows or is replaced."""

from __future__ import annotations

from typing import TYPE_CHECKING

from msgspec.structs import replace

from raftlab.core.log import UNKNOWN
from raftlab.session.debug.event_index import SHORT_SCAN_S, EventIndex, Listing
from raftlab.session.debug.shown_state import shown_state
from raftlab.session.debug.view import DebugView
from raftlab.trace.why import explain

if TYPE_CHECKING:
    from raftlab.session.debug.view import Corrections
    from raftlab.session.debug.workbench import Workbench
    from raftlab.trace import Timeline


class DebugScans:
    """Three scans read the events of a timeline, each in short pieces.

    They fill the `event_index`, the filtered `listing`, and the hits of the `workbench`'s breakpoints and watches.
    The event list shows only events with an importance of at least `level`.
    """

    def __init__(self, workbench: Workbench) -> None:
        self.workbench = workbench
        self.event_index = EventIndex(workbench.timeline)
        self.listing: Listing | None = None
        self.level = 0

    def follow(self, timeline: Timeline, budget_s: float = SHORT_SCAN_S) -> None:
        """Begin again if the timeline or the filter has changed. Then index events for about `budget_s` seconds."""
        if self.event_index.timeline is not timeline:
            self.event_index = EventIndex(timeline)
        self.event_index.catch_up(budget_s)
        if self.workbench.timeline is timeline:
            self.workbench.set_nodes(self.event_index.nodes)
        else:
            self.workbench.move_to(timeline, self.event_index.nodes)
        listing, criteria = self.listing, self.workbench.criteria
        if criteria is None:
            self.listing = None
            return
        if listing is None or (listing.timeline, listing.criteria, listing.level) != (timeline, criteria, self.level):
            self.listing = listing = Listing(timeline, criteria, self.level)
        listing.catch_up()

    @property
    def behind(self) -> bool:
        """Whether a scan still has events to read."""
        is_filtering = self.listing is not None and self.listing.behind
        return self.event_index.behind or is_filtering or self.workbench.tracks.behind

    def catch_up(self, budget_s: float, near: int) -> None:
        """Continue the first unfinished scan for about `budget_s` seconds. Look for hits around `near` first."""
        if self.event_index.behind:
            self.event_index.catch_up(budget_s)
        elif self.listing is not None and self.listing.behind:
            self.listing.catch_up(budget_s)
        else:
            self.workbench.tracks.catch_up(budget_s, near)

    def view_at(self, timeline: Timeline, position: int, corrections: Corrections = ()) -> DebugView:
        """Return the view of an event. The position -1 is before the first event."""
        cluster, event = timeline.state(position), timeline.event(position) if position >= 0 else None
        causes = {it.position: it.words for it in explain(timeline, position)} if event is not None else {}
        node = cluster.nodes.get(event.node or "") if event is not None else None
        term = 0 if node is None or node.current_term is UNKNOWN else node.current_term
        view = DebugView(
            timeline, position, timeline.time_of(position), cluster, event, causes, term,
            self.event_index, self.workbench, self.level, self.listing, corrections,
        )  # fmt: skip
        return replace(view, cluster=shown_state(view))
