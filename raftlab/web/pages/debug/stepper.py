"""The part of the debug page in which the reader steps through the events."""

from __future__ import annotations

import re
from collections.abc import Callable, Mapping, Sequence
from functools import partial
from itertools import chain, groupby
from math import inf
from typing import Final

from msgspec.structs import replace

from raftlab.core.etcd_flags import FORCED_START
from raftlab.core.events import (
    ALARM,
    TURN,
    CommandGiven,
    Event,
    InvariantBroken,
    MessageDropped,
    NodeCrashed,
    NodeObserved,
    SourceNoted,
    VoteCounted,
)
from raftlab.core.model import Cluster, Status, is_etcd_id, original_name
from raftlab.core.origin import OWN_RAFT
from raftlab.core.screen_text import screen_text
from raftlab.diagnose.answer import id_warning
from raftlab.diagnose.evidence import UNTIMED, has_whole_seconds
from raftlab.diagnose.finding import Finding, ProofStep
from raftlab.diagnose.history import UNNAMED
from raftlab.diagnose.playbook import kinds, kinds_with
from raftlab.importers.etcd.roles import is_about_a_directory
from raftlab.language import sentences, shown, tr
from raftlab.scene.colours import term_line
from raftlab.scene.moment import Moments
from raftlab.scene.picture import UNTOLD, Row
from raftlab.scene.reach import members
from raftlab.scene.scene import Scene
from raftlab.scene.short_names import short_name
from raftlab.session import Lane
from raftlab.session.breakpoints import Breakpoint, Breakpoints
from raftlab.session.clock import position_at, row_time, short_time
from raftlab.session.debug_view import FILTERS, View, line_of, lines_around, look, with_corrections
from raftlab.session.diagnosed_run import DiagnosedRun
from raftlab.session.event_index import EventIndex
from raftlab.session.hit_search import HitSearch
from raftlab.session.log_state import with_nodes, with_voters, with_whole_line
from raftlab.session.text_search import TextSearch
from raftlab.session.time_of_day import typed_time_us
from raftlab.session.workbench import Workbench
from raftlab.web.elements import Child, Element, button, highlighted, marked, tag
from raftlab.web.page import Browser
from raftlab.web.pages.debug.log_lines import (
    LONGEST_LINE,
    card_words,
    id_note,
    message_note,
    quoted,
    shown_group,
    without_stack,
)
from raftlab.web.pages.debug.node_table import node_table
from raftlab.web.pages.debug.picture_notes import picture_notes, snapshot_note
from raftlab.web.pages.debug.time_scale import TWO_COLUMNS_PX
from raftlab.web.stage import Stage, caption

_ROWS: Final = 40
"""The event list is divided into blocks of this many rows. It shows three blocks around the current event."""
_NAMED_LINES: Final = 5
_LINES_AROUND: Final = 5
_WENT_ON: Final = {
    1: tr("The search started again at the first event."),
    -1: tr("The search started again at the last event."),
}
_ENDS: Final = tr("This error stops {node}, so the picture shows that {node} is down.")
_NOT_RUNNING: Final = tr("The picture shows a node as down while its process starts or ends.")
_TIME: Final = re.compile(r"\d\d?:\d\d(:[\d.]+)?|[\d.]+m?s")
_CAN_HAVE_A_TIME: Final = re.compile(r"\d:\d\d|\d{9}|^\s*\{")
"""Matches a log line with a time of day, with a Unix time, or with a JSON object."""
_Causes = tuple[str, Mapping[int, str], dict[int, ProofStep]]
"""This tuple has a remark, the words for each event, and the steps of the diagnosis that replace some words."""


class Stepper:
    """Shows the picture of one event, and beside it a panel with causes, events, nodes or breakpoints.

    `panels` maps each panel's name to its title and to a function for its content. `front` names the open panel.

    `_now` is always the view at `lane.position`. After `seek`, `_asked` and `_marked` are this position, too. They
    differ in two cases. A click on a cause calls only `_visit`, so the picture moves, but `_asked` and `_explained`
    stay. And a step of the diagnosis can show its effect in the picture, while `_marked` is the event of its log line.
    """

    def __init__(self, browser: Browser, lane: Lane, run: DiagnosedRun, place: Callable[[str, int], str]) -> None:
        self._browser, self._place, self._stage = browser, place, Stage(browser)
        self._has_lines = bool(run.opened.files)
        self._files = [it.file for it in run.opened.files]
        self._scene: Scene
        self._now: View  # The picture shows this event.
        self._asked: int  # The panel "Why?" is about the event at this position. A click in the panel keeps it.
        self._explained: View  # The panel lists the causes of this event: the `_asked` one, or its last effect.
        self._is_named_by_step: bool  # The event doesn't match the chosen step, so the card shows the step's text.
        self._step_line: Child  # After a click on a step, the card shows this log line.
        self._quote = ""  # The current event repeats these words from a log file.
        self._reveals = 0  # When this number grows, the page scrolls to the picture.
        self._panel_reveals = 0  # When this number grows, the page scrolls to the panel.
        self._workbench = Workbench(lane.timeline, broken={it.position for it in run.opened.broken})
        self._search: TextSearch | HitSearch | None = None
        # If the first search finds nothing, this search starts at the other end of the trace.
        self._second_search: TextSearch | None = None
        self._level = 0
        self._shows_context = False
        self._typed = {"find": "", "break": ""}
        self.front = "why"
        self.panels: dict[str, tuple[str, Callable[[], Child]]] = {
            "why": (tr("Why?"), self._why),
            "events": (tr("All events"), self._events),
            "nodes": (tr("Nodes"), self._nodes),
            "breaks": (tr("Breakpoints"), self._breakpoints),
        }
        self.turn_to(lane, run)

    @property
    def breakpoints(self) -> Breakpoints:
        return self._workbench.breakpoints

    def turn_to(self, lane: Lane, run: DiagnosedRun) -> None:
        """Show another run. The breakpoints stay."""
        self.lane, self._run, self._event_index = lane, run, EventIndex(lane.timeline)
        self._findings: Sequence[Finding] = run.shown_findings  # The finding that the reader has chosen comes first.
        self._event_index.catch_up(inf)
        self.nodes = self._event_index.nodes
        self._workbench.move_to(lane.timeline, self.nodes)
        self._workbench.breakpoints.set_losses(run.losses)
        self._moments = Moments(lane.timeline, self._event_index.partitions, run.history.restored_names())
        self._group = shown_group(lane.timeline)
        self.seek(lane.position)

    def seek(self, position: int) -> None:
        """Go to an event, and list its causes in the panel "Why?"."""
        self._visit(position)
        self._explained, self._asked = self._now, self.lane.position
        # Log files seldom show why a message was sent. So also try the chain of causes of the event's last effect.
        if len(self._now.causes) == 1 and (effects := self._now.effects):
            lane = Lane(self.lane.timeline)
            lane.position = effects[-1]
            later = look(lane, self._event_index, self._workbench)
            if min(later.causes) < self._asked and self._asked in later.causes:
                self._explained = later

    def show_step(self, position: int, chosen: Finding | None, *, scrolls: bool) -> None:
        """Go to a step of the `chosen` finding. The picture always shows the state at `position`.

        Normally the card and the lists show this event, too. But the step's log line can be another event: of another
        node, later, or on another line. Then the card has the step's own text, and the lists mark the line's event.
        """
        self._findings = sorted(self._run.shown_findings, key=lambda it: it is not chosen)
        self.seek(position)
        self._reveals = self._reveals + 1 if scrolls else 0
        for step in (it for finding in self._findings[:1] for it in finding.steps if it.event == position):
            event, proof = self.lane.timeline.event(position), self.lane.timeline.event(self._run.proofs[step])
            if event.node != proof.node or event.at_us < proof.at_us:
                self._is_named_by_step, self.now_us = True, step.at_us
            # The picture can show a later event, such as the node's own vote. But all panels cite the step's line.
            is_later = isinstance(event, VoteCounted) or self.place(self._run.proofs[step]) != self.place(position)
            if is_later or self._is_named_by_step:
                self._scene = replace(self._scene, sentence=screen_text(step.text), reason=step.when)
                self._marked = self._run.proofs[step]
            elif self._needs_explanation(event, step):
                self._scene = replace(self._scene, sentence=screen_text(step.text))
            # The panel also shows the step's line, but the panel can be far below the advice.
            self._step_line = self._line(self._run.proofs[step], "blockquote.line", step.text)

    def _needs_explanation(self, event: Event, step: ProofStep) -> bool:
        """Return whether the event's own sentence hides why the event is a step of the diagnosis."""
        if self._findings[0].kind in kinds_with("unseen-pause"):
            return True  # No event shows a pause of a real node.
        if not isinstance(event, SourceNoted):
            return isinstance(event, NodeObserved)  # Its sentence only lists values.
        corrections = (it for it, where in self._run.corrections if where.start == step.event)
        proves_a_crash = any(isinstance(it, NodeCrashed) and it.node != event.node for it in corrections)
        message = self._quote.partition(" (")[0]
        step_adds_words = bool(message) and f"`{message[:30]}" not in step.text
        return proves_a_crash or step_adds_words

    def _visit(self, position: int) -> None:
        """Go to an event, but keep the old list of causes in the panel "Why?"."""
        timeline = self.lane.timeline
        self.lane.position = position = max(0, min(position, len(timeline) - 1))
        self._search, self._message = None, ""
        # In one column, the list and the search field are below the picture. The page must not scroll away from them.
        if self._browser.width >= TWO_COLUMNS_PX:
            self._reveals += 1
        self._is_named_by_step = False
        self.now_us = timeline.time_of(position)  # The card shows this time. A step can be earlier than its event.
        self._step_line = None
        self._marked = position  # The lists highlight this event. It differs if the card shows a step's text.
        self._found_line: Child = None
        self._now = look(self.lane, self._event_index, self._workbench, self._run.corrections, level=self._level)
        cluster = with_whole_line(self._now.cluster, timeline, position, can_read_lines=self._has_lines)
        self._now = replace(self._now, cluster=self._with_missing(cluster))
        title, self._quote = self._quoted(position, reads_line=True) or (self._now.sentence, "")
        scene = self._moments.scene(position, screen_text(title), self._when(), self._now.cluster)
        # No node is pale, because the sentence can be about any node. A pale node also looks crashed.
        picture = scene.after.without_pale_nodes()
        picture = replace(picture, rows=tuple(map(self._with_process_state, picture.rows)))
        if all(row.role != "candidate" for row in picture.rows):  # An unknown last entry matters only in an election.
            picture = replace(
                picture, rows=tuple(replace(it, last=None) if it.last == UNTOLD else it for it in picture.rows)
            )
        self._scene = replace(scene, before=picture, after=picture)

    def _when(self) -> str:
        """Return the time and the number of the current event."""
        position, unit = self.lane.position, self.lane.timeline.header.unit
        if unit == "step":
            return tr("event {position:,}", position=position)
        when = self._in_seconds_if_needed(short_time(self._now.now_us, unit), position)
        origin = self.lane.timeline.origin(position) if self._has_lines and ":" in when else None
        line = line_of(origin.file, origin.line, is_trusted=True) if origin else ""
        if line and not UNTIMED.search(line) and not _CAN_HAVE_A_TIME.search(line[:LONGEST_LINE]):
            # A panic gets the previous line's time.
            when = tr("about {time} (this line has no time)", time=when)
        return tr("{when} · event {position:,}", when=when, position=position)

    def _in_seconds_if_needed(self, time: str, position: int) -> str:
        """Return `time` without its milliseconds, if the event's log line has only whole seconds, or no time."""
        if isinstance(event := self.lane.timeline.event(position), SourceNoted) and UNTIMED.search(event.text):
            return tr("{time} or later", time=time.partition(".")[0])
        return time.partition(".")[0] if has_whole_seconds(self.lane.timeline, position) and ":" in time else time

    def _with_process_state(self, row: Row) -> Row:
        """Return the row with what only the diagnosis knows, such as a clean stop or a wrong ID."""
        forced = (it for it in self._findings if it.kind == "forced-new-cluster" and row.name not in it.nodes)
        if row.is_removed and (finding := next(forced, None)) and self._now.now_us >= finding.from_us:
            # The old cluster can still list this node.
            row = replace(row, is_removed=False, remark=tr("not in {node}'s cluster", node=finding.nodes[0]), last=None)
        corrections = (it for it, where in self._run.corrections if self.lane.position in where and it.node == row.name)
        if row.status == "up" and any(isinstance(it, NodeObserved) for it in corrections):
            return replace(row, remark=tr("a new process can't start"), last=None)
        if row.status == "up" and (owner := self._run.history.id_owner(row.name, self._now.now_us)):
            return replace(row, remark=tr("runs with {node}'s ID", node=owner), last=None)
        event = self._now.event
        if isinstance(event, SourceNoted) and (event.node, event.text) == (row.name, FORCED_START):
            return replace(row, remark=tr("makes its own cluster"), last=None)
        followers = (it.name for it in self._now.cluster.nodes.values() if it.leader == row.name)
        if row.is_role_unknown and not row.label and (follower := next(followers, None)):
            remark = tr("the leader, as far as {node} knows", node=follower)
            return replace(row, remark=remark, last=None)
        return replace(row, is_stopped=self._is_stopped(row))

    def _is_stopped(self, row: Row) -> bool:
        """Return whether a node is down, and the time scale shows no crash for it."""
        ends = (it for it in self._run.ends if it.node == row.name and it.from_us <= self._now.now_us)
        last = max(ends, key=lambda it: (it.from_us, it.is_error), default=None)
        return row.status == "crashed" and not row.never_ran and last is not None and last.kind != "crashed"

    def _with_missing(self, cluster: Cluster) -> Cluster:
        """Return the cluster, and add the nodes that the picture needs before their first known state."""
        # A node such as "n1+" starts later. Until then, the picture keeps "n1" in its place.
        later = [it for it in self.nodes if self._has_lines and original_name(it) not in members(cluster)]
        if self._has_two_clusters():  # Each cluster has its own IDs for the same nodes.
            later = [it for it in later if not is_etcd_id(it)]
        cluster = with_voters(cluster, (*self._run.missing, *later))
        if not cluster.nodes and (event := self._now.event) and event.node:
            return with_nodes(cluster, [event.node])  # A node logs its settings before its state.
        return cluster

    def _quoted(self, position: int, *, reads_line: bool = False) -> tuple[str, str] | None:
        return quoted(self._now, position, reads_line=reads_line) if self._has_lines else None

    def _step(self, way: int) -> None:
        """Go to the list's next (`way` = 1) or previous (-1) event. Skip raftlab's own notes."""
        self._reveals += 1
        here, there = self.lane.position, self._now.step(way)
        while there is not None and (there - here) * way > 0 and there > 0 and self._is_own_note(there):
            further = replace(self._now, position=there).step(way)
            if further == there:
                break
            there = further
        if there is not None and (max(0, there) - here) * way > 0:
            self.seek(there)
        else:
            self._message = tr("The list has no later event.") if way > 0 else tr("The list has no earlier event.")

    def _is_own_note(self, position: int) -> bool:
        """Return whether an event is only raftlab's own note. The list and the arrows skip such an event."""
        event = self._now.event_at(position)
        if isinstance(event, NodeObserved):
            only_unknown = NodeObserved(event.at_us, event.node, event.cause, event.rule, unknown=event.unknown)
            return bool(event.unknown) and event == only_unknown  # The event only says that values are unknown now.
        if isinstance(event, SourceNoted):  # The diagnosis needs such a note, but nothing happened at that time.
            return is_about_a_directory(event.text)
        return isinstance(event, MessageDropped) and (event.reason == "unseen" or self._is_inferred(position))

    def _is_inferred(self, position: int) -> bool:
        return self._has_lines and not self.place(position)

    def place(self, position: int) -> str:
        """Return the event's file and line, such as "n1.log:42", or "" if the event has none."""
        origin = self.lane.timeline.origin(position)
        return self._place(origin.file, origin.line) if origin else ""

    # -- searching ----------------------------------------------------------------------------------------------------

    @property
    def is_busy(self) -> bool:
        """Whether `work` has something to do."""
        return self._search is not None or self._workbench.tracks.behind

    def work(self) -> None:
        """Do a short piece of work: continue the search, or else look for matches of the breakpoints."""
        search, self._search = self._search, None  # an error ends the search
        if search is None:
            self._workbench.tracks.catch_up(0.02, self.lane.position)
            return
        search.step()
        if not search.over:
            self._search, self._message = search, search.words
        elif search is self._second_search:
            self._message = tr("No event matches.")
            if search.found is not None:
                self.seek(search.found)
                self._message = _WENT_ON[search.way]
            else:
                self._find_lines(search)
        elif search.found is None and isinstance(search, TextSearch):
            start = -1 if search.way > 0 else len(self.lane.timeline)
            self._search = self._second_search = self._text_search(search.what, start, search.way)
        elif search.found is None:
            self._message = tr("No later event matches.") if search.way > 0 else tr("No earlier event matches.")
        else:
            self.seek(search.found)
            self._message = self._workbench.breakpoints.hit_words(search.found)

    def _find_lines(self, search: TextSearch) -> None:
        """Find the search text in the raw log files. List the first matching lines, and show the first one in full."""
        if lines := [(file, line) for file in self._files for line in sorted(search.lines_in(file))]:
            places = ", ".join(self._place(*it) for it in lines[:_NAMED_LINES]) + " …" * (len(lines) > _NAMED_LINES)
            self._message = tr(
                "No event matches. But your text is in these lines of the log files: {places}", places=places
            )
            self._found_line = self._raw(*lines[0])

    def _find(self, way: int) -> None:
        self._found_line = None
        text, timeline = self._typed["find"].strip(), self.lane.timeline
        if _TIME.fullmatch(text) and (position := position_at(text, timeline)) is not None:
            typed_us, second = typed_time_us(text, timeline), range(0)
            if timeline.header.unit == "clock" and "." not in text:  # "12:00:05" means this second's first event.
                second = range(timeline.index_at(typed_us - 1) + 1, timeline.index_at(typed_us + 999_999) + 1)
            near = chain(second, range(position, 0, -1))
            self.seek(next((it for it in near if not self._is_own_note(it)), position))
        elif text:
            self._search = self._text_search(text, self.lane.position, way)

    def _text_search(self, text: str, start: int, way: int) -> TextSearch:
        place = self._place if self._has_lines else None
        return TextSearch(self.lane.timeline, text, start, way, place=place, is_hidden=self._is_own_note)

    def _run_on(self, way: int) -> None:
        self._search = self._workbench.breakpoints.search(self.lane.position, way)

    # -- what the reader sees -----------------------------------------------------------------------------------------

    def view(
        self,
        draw: Callable[[Stage, Callable[[], Scene]], Element] | None = None,
        above: Child = None,
        way_back: Child = None,
    ) -> Element:
        """Return the picture and the panel. If `draw` is given, it makes the picture. `above` comes before it.

        `way_back` is a button that follows the names of the panels.
        """
        steps = (
            button("‹", partial(self._step, -1), aria_label=tr("Previous event"), data_keys="left", title="←"),
            button("›", partial(self._step, 1), aria_label=tr("Next event"), data_keys="right", title="→"),
        )
        picture = (draw or Stage.view)(self._stage, lambda: self._scene)
        tabs = (
            tag("button", title, on_click=partial(self._bring, name), aria_current=name == self.front and "true")
            for name, (title, _) in self.panels.items()
        )
        stop = self._search is not None and button(
            tr("Stop"), lambda: self._visit(self.lane.position), data_keys="escape"
        )
        panel = (
            tag("div.row", tag("b", self._message, role="status"), stop),
            tag("div.panel", self.panels[self.front][1](), id=f"panel-{self.front}"),
            self._found_line or self._lines_of(self._marked),
        )
        words = self._with_hits(caption(self._scene))
        quote = self._step_line or (bool(self._quote) and self._line(self.lane.position, "blockquote.line"))
        content = (
            tag("div.moment", words, steps),
            quote,
            self._why_down(),
            snapshot_note(self._scene.after),
            picture,
            picture_notes(
                self._scene.after,
                self._group,
                self._run.without_lines,
                is_recording=self.lane.timeline.header.source == OWN_RAFT,
            ),
        )
        moment = tag("div.card", content, data_reveal=self._reveals or None)
        if above:
            moment = tag("div.pictures", above, moment)
        text = screen_text(id_warning(self._findings))
        warning = bool(text) and tag("p", tag("b", marked(text)))
        body = tag("div.panel-body", warning, panel, self._name_note(), data_reveal=self._panel_reveals or None)
        # The browser can scroll only to a box: that is `body` in two columns, and `panels` in one column.
        panels = tag(
            "div.panels", tag("div.panel-names", tabs, way_back), body, data_reveal=self._panel_reveals or None
        )
        return tag("section.stepper", moment, panels, aria_label=tr("The events"))

    def _with_hits(self, element: Element) -> Element:
        """Return the element with the search text highlighted, if the search field is visible."""
        text = self._typed["find"].strip()
        return highlighted(element, text) if text and self.front == "events" else element

    def _bring(self, name: str) -> None:
        self.front, self._message, self._found_line = name, "", None
        self._panel_reveals += 1

    def _has_two_clusters(self) -> bool:
        return any(kinds()[it.kind].sign == "other-cluster" for it in self._findings if it.kind in kinds())

    def _name_note(self) -> Child:
        """Return a note that explains a node name which is an ID, or which raftlab has chosen."""
        if self._has_two_clusters() and any(is_etcd_id(it) for it in self._now.cluster.nodes):
            text = tr("A node can have a different ID in each cluster. So the picture can show the same node twice.")
            return tag("p.muted", text)
        text = tr("The circle {sign} is {node}, the node that wrote {file}.")
        files = {name: node.removeprefix(UNNAMED) for node, name in self._run.history.picture_names().items()}
        notes = (text.format(sign=short_name(node), node=node, file=file) for node, file in files.items())
        return [tag("p.muted", screen_text(it)) for it in notes]

    def _lines_of(self, position: int) -> Child:
        """Return an event's log line, and a button that shows or hides the lines around it."""
        origin = self.lane.timeline.origin(position)
        if origin is None or not self._has_lines:
            return None
        if not (around := lines_around(origin.file, origin.line, _LINES_AROUND if self._shows_context else 0)):
            return self._line(position)
        words = tr("Show only this line") if self._shows_context else tr("Show the lines around it")
        switch = tag("button.around", words, on_click=partial(setattr, self, "_shows_context", not self._shows_context))
        if not self._shows_context:
            return self._line(position), switch
        lines = (
            tag(
                "p.raw", tag("b", self._place(origin.file, number)), " ", screen_text(without_stack(text)),
                data_centre=number == origin.line and str(position),
            )
            for number, text in around.items()
        )  # fmt: skip
        return tag("div.scrolls.context", lines, tabindex=0), switch

    def _line(self, position: int, element: str = "p.raw", step: str = "") -> Child:
        origin = self.lane.timeline.origin(position)
        if origin is None or not self._has_lines:  # Don't open a file that a trace names: it could be any file.
            return None
        return self._raw(origin.file, origin.line, element, step)

    def _raw(self, file: str, line: int, element: str = "p.raw", step: str = "") -> Child:
        text = screen_text(line_of(file, line, is_trusted=self._has_lines)[:LONGEST_LINE])
        is_card = element.startswith("blockquote")
        text = without_stack(text) if is_card else text
        words = card_words(text, step) if is_card else text
        raw = tag(element, tag("b", self._place(file, line)), " ", words, tabindex=0)
        ids = id_note(words, self._now.cluster) if is_card and self._quote else None
        return self._with_hits(raw), ids, message_note(text)

    def _row(
        self,
        position: int,
        go: Callable[[int], None],
        note: str = "",
        *,
        step: ProofStep | None = None,
        **attributes: object,
    ) -> Element:
        """Return an event's row. A `step` of the diagnosis replaces the event's own sentence and time."""
        words: Child = marked(screen_text(step.text)) if step else screen_text(self._now.words_at(position))
        asked = self._explained.event
        if note and isinstance(asked, InvariantBroken) and (proof := dict(asked.proofs).get(position)):
            words, note = marked(screen_text(shown(proof))), ""  # The event's own sentence can be about another change.
        elif not step and (quoted := self._quoted(position)):
            words = screen_text(quoted[0]), " ", tag("samp", screen_text(quoted[1]))
        timeline, is_here = self.lane.timeline, position == self._marked
        event, unit = timeline.event(position), timeline.header.unit
        # Without times, the row shows no number: it would look like a step of the diagnosis, or like a line.
        time = "" if unit == "step" else row_time((step or event).at_us, unit)
        looks = {
            "cause": self.front == "why" and position in self._explained.causes, "routine": event.importance() < TURN,
            "alarm": event.importance() >= ALARM, "hit": self._workbench.breakpoints.at(position),
        }  # fmt: skip
        return tag(
            ".".join(["button.event", *(name for name, is_so in looks.items() if is_so)]),
            tag("time", self._in_seconds_if_needed(time, position)), " ",
            tag("span", words, " ", tag("small", marked(screen_text(note)))), " ",
            tag("cite", tr("inferred") if self._is_inferred(position) else self.place(position)),
            on_click=partial(go, position), aria_current=is_here and "true",
            data_centre=is_here and f"{position} {self._shows_context}", **attributes,
        )  # fmt: skip

    def _list(self, *rows: Child) -> Element:
        return tag("div.scrolls", rows, style=f"--term:{term_line(self._explained.term, self._browser.theme)}")

    def _why(self) -> Child:
        if self._is_named_by_step:  # The current event doesn't match the step, so its causes would mislead.
            proof = (self._row(self._run.proofs[it], self.seek, step=it) for it in self._findings[0].steps)
            return self._list(tag("p.muted", tr("These are the steps of the diagnosis:")), proof)
        remark, causes, steps = self._chain() if len(self._explained.causes) > 1 else self._without_chain()
        effects = [self._row(it, self._visit) for it in self._explained.effects]
        rows = self._list(
            bool(remark) and tag("p.muted", marked(remark)),
            (self._row(position, self._visit, words, step=steps.get(position)) for position, words in causes.items()),
            self._before_the_chain(),
            bool(effects) and tag("p.muted", tr("It led to")),
            effects,
        )
        here = self.lane.position
        return rows, here != self._asked and tag("div", button(tr("Explain this event"), partial(self.seek, here)))

    def _before_the_chain(self) -> Child:
        """Point to the diagnosis if a step's chain stays in one node, but the diagnosis is also about others."""
        causes, finding = self._explained.causes, self._own_finding()[0]
        nodes = {self.lane.timeline.event(it).node for it in causes}
        if not finding or len(causes) < 2 or len(nodes) > 1 or nodes == {*finding.nodes}:
            return None
        text = tr("These lines show only what this node noticed. The diagnosis uses all lines: {headline}")
        return self._has_lines and tag("p.muted", marked(text.format(headline=screen_text(finding.headline))))

    def _chain(self) -> _Causes:
        """Return the content of "Why?" for an event that has a chain of causes."""
        causes, timeline = self._explained.causes, self.lane.timeline
        # Only a quoted log line needs the plainer words of its step.
        steps = {at: it for at, it in self._own_finding()[1].items() if isinstance(timeline.event(at), SourceNoted)}
        numbers = [at for it in self._findings[:1] for at, step in enumerate(it.steps, 1) if step.event == self._asked]
        if numbers:  # The last event of the chain can differ from the step's text.
            remark = tr("Step {number} of the diagnosis is part of this chain of events:", number=numbers[0])
        elif isinstance(timeline.event(max(causes)), InvariantBroken):
            remark = tr("These events lead to the broken rule:")
        else:
            result = screen_text(self._now.words_at(max(causes)))
            remark = tr("The events below lead to this result: {quotation}", quotation=result)
        return remark, causes, steps

    def _without_chain(self) -> _Causes:
        """Return the content of "Why?" for an event without a known cause. The diagnosis can still explain it."""
        causes, (finding, steps) = self._explained.causes, self._own_finding()
        if finding:
            remark = tr("This event is a step of this diagnosis: {headline}", headline=screen_text(finding.headline))
            return remark if self._asked in steps else "", dict.fromkeys(steps, ""), steps
        asked = self.lane.timeline.event(self._asked)
        if isinstance(asked, SourceNoted) and (ongoing := _finding_at(self._findings, asked.at_us)):
            return tr("The diagnosis for this time: {headline}", headline=screen_text(ongoing.headline)), causes, {}
        is_command = isinstance(asked, CommandGiven)
        return "" if is_command else tr("raftlab found no earlier event that caused this event."), causes, {}

    def _own_finding(self) -> tuple[Finding | None, dict[int, ProofStep]]:
        """Return the finding in which the explained event is a step, and this finding's steps by their positions."""
        finding = next((it for it in self._findings if any(step.event == self._asked for step in it.steps)), None)
        # A step can point to a later event than its proof. Show the step's text at the proof.
        return finding, {self._run.proofs[it]: it for it in finding.steps} if finding else {}

    def _why_down(self) -> Child:
        """Return a note if the current log line comes from a node that the picture shows as down."""
        event = self._now.event
        if not isinstance(event, SourceNoted) or self._is_named_by_step:
            return None
        writer = self._now.cluster.nodes.get(event.node or "")
        note = _ENDS if event.text.startswith("fatal: ") else _NOT_RUNNING
        return bool(writer and writer.status is Status.CRASHED) and tag("p.muted", note.format(node=event.node))

    def _events(self) -> Child:
        def choose(level: str) -> None:
            self._level = int(level)
            self._visit(self.lane.position)

        levels = (tag("option", it, value=level, selected=level == self._level) for level, it in enumerate(FILTERS))
        tools = (
            self._field("find", tr("Find a text or a time"), partial(self._find, 1)),
            button("↑", partial(self._find, -1), aria_label=tr("Find the previous match")),
            button("↓", partial(self._find, 1), aria_label=tr("Find the next match")),
            tag("select", levels, on_input=choose, aria_label=tr("What the list shows")),
        )
        listed, row = self._now.listed, self._now.row_of(self._marked)
        start = max(0, row // _ROWS - 1) * _ROWS
        stop = start + 3 * _ROWS
        shown = (it for it in listed[start:stop] if it == self._marked or not self._is_own_note(it))
        return tag("div.tools", tools), self._list(
            start > 0 and button(tr("Earlier events"), partial(self.seek, listed[start - 1])),
            (self._shared_row(*positions) for _, positions in groupby(shown, self._message_of)),
            stop < len(listed) and button(tr("Later events"), partial(self.seek, listed[stop])),
        )

    def _message_of(self, position: int) -> object:
        """Return a value that is equal for events in which one node repeats one message."""
        event = self._now.event_at(position)
        return (event.node, event.text) if isinstance(event, SourceNoted) else position

    def _shared_row(self, *positions: int) -> Element:
        position = self._marked if self._marked in positions else positions[0]
        note = tr("The node repeats this message.") if len(positions) > 1 else ""
        # The arrow keys move through the rows, so the tab key skips them.
        return self._with_hits(self._row(position, self.seek, note, tabindex=-1))

    def _field(self, name: str, label: str, enter: Callable[[], object]) -> Element:
        def entered(text: str) -> None:
            self._typed[name] = text
            enter()

        return tag(
            "input", value=self._typed[name], placeholder=label, aria_label=label, on_enter=entered, data_keys="/",
            on_input=partial(self._typed.__setitem__, name), autocapitalize="off", spellcheck="false", maxlength=200,
        )  # fmt: skip

    def _nodes(self) -> Child:
        timeline, previous = self.lane.timeline, self.lane.position - 1
        before = self._with_missing(with_corrections(timeline.state(previous), previous, self._run.corrections))
        is_from_files = self._has_lines or timeline.origin(0)
        return node_table(self._now, before, self._when(), self._last_event if is_from_files else None)

    def _last_event(self, node: str) -> str:
        """Return the time of a node's last event up to the current one, or its number if the trace has no times."""
        timeline, key = self.lane.timeline, f"node:{node}"
        position = timeline.prev(key, self.lane.position + 1)
        # A lost message belongs to its receiver, but it is no sign that this node runs.
        while position is not None and (
            self._is_own_note(position) or isinstance(timeline.event(position), MessageDropped)
        ):
            position = timeline.prev(key, position)
        if position is None:
            return "–"
        if timeline.header.unit == "step":
            return f"{position:,}"
        return self._in_seconds_if_needed(short_time(timeline.time_of(position), timeline.header.unit), position)

    def _breakpoints(self) -> Child:
        breakpoints = self._workbench.breakpoints

        def add() -> None:
            breakpoints.add(self._typed["break"])
            self._typed["break"] = ""  # After a mistake, the text stays, so that the reader can correct it.

        def item(it: Breakpoint) -> Element:
            box = tag("input", type="checkbox", checked=it.enabled, on_click=switch(it), aria_label=it.words)
            count = it.condition.problem or tr("matches: {count:,}", count=it.track.count)
            delete = button("×", partial(breakpoints.remove, it), aria_label=tr("Delete {words}", words=it.words))
            return tag("li", tag("label", box, " ", tag("code", it.words)), tag("span.muted", count), delete)

        def switch(it: Breakpoint) -> Callable[[], None]:
            return partial(setattr, it, "enabled", not it.enabled)

        is_off = not breakpoints.enabled
        node = next((it for it in self.nodes if it.isidentifier()), "NODE")
        hint = tr("Type a condition, such as `no leader`, `term > 2` or `{node}.leads`.", node=node)
        hint = sentences(hint, tr("If a condition stays true, raftlab stops only when it becomes true."))
        runs = (
            button(tr("Run back"), partial(self._run_on, -1), disabled=is_off, data_keys="R"),
            button(
                tr("Run to the next breakpoint"),
                partial(self._run_on, 1),
                main=True,
                disabled=is_off,
                data_keys="r",
            ),
        )
        return (
            tag("div.tools", self._field("break", tr("Where do you want to stop?"), add), button(tr("Add"), add)),
            tag("div.scrolls.short", tag("p.muted", marked(hint)), tag("ul.items", map(item, breakpoints.all))),
            tag("div.row", runs),
        )


def _finding_at(findings: Sequence[Finding], at_us: int) -> Finding | None:
    """Return the finding that can explain a warning at this time."""
    # A node logs one warning for each other node, at slightly different times. So add 10 ms around a finding.
    begun = [it for it in findings if it.from_us - 10_000 <= at_us]
    # If several findings are about the same nodes, only the newest one can explain a warning.
    newest = (it for it in begun if not any(new.nodes == it.nodes and new.from_us > it.from_us for new in begun))
    return next((it for it in newest if at_us <= it.to_us + 10_000), None)
