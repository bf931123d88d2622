"""The part of the debug page in which the reader steps through the events."""

from __future__ import annotations

import re
from collections.abc import Callable, Mapping, Sequence
from functools import partial
from itertools import chain, groupby
from math import inf
from textwrap import shorten
from typing import Final

from msgspec.structs import replace

from raftlab.core.etcd_flags import FORCED_START
from raftlab.core.events import (
    ALARM,
    TURN,
    BecameCandidate,
    BecameFollower,
    CommandGiven,
    Event,
    InvariantBroken,
    MessageDropped,
    NodeCrashed,
    NodeObserved,
    SourceNoted,
    TermAdvanced,
    VoteCounted,
    VoteRefused,
)
from raftlab.core.model import UNKNOWN, Cluster, Status, is_etcd_id, original_name
from raftlab.core.origin import OWN_RAFT
from raftlab.core.screen_text import screen_text
from raftlab.diagnose.answer import id_warning
from raftlab.diagnose.evidence import UNTIMED, has_whole_seconds
from raftlab.diagnose.finding import UNSEEN_PAUSES, Finding, ProofStep
from raftlab.diagnose.periods import Period
from raftlab.diagnose.playbook import kinds
from raftlab.importers.etcd.raft_lines import voters_last_entry
from raftlab.language import listed, sentences, shown, tr
from raftlab.scene.colours import term_line
from raftlab.scene.moment import Moments
from raftlab.scene.picture import UNTOLD, Picture, Row, short_name, snapshot_text
from raftlab.scene.reach import members
from raftlab.scene.scene import Scene
from raftlab.session import Lane, Opened
from raftlab.session.breakpoints import Breakpoint, Breakpoints
from raftlab.session.clock import position_at, row_time, short_time
from raftlab.session.debug_view import FILTERS, View, line_of, lines_around, look, with_corrections
from raftlab.session.event_index import EventIndex
from raftlab.session.hit_search import HitSearch
from raftlab.session.text_search import TextSearch
from raftlab.session.time_of_day import typed_time_us
from raftlab.session.workbench import Workbench
from raftlab.trace import Timeline
from raftlab.view.node_words import log_words, node_facts, unknown_fields, without_guesses
from raftlab.view.quorum import majority
from raftlab.web.elements import Child, Element, button, highlighted, marked, tag
from raftlab.web.page import Browser
from raftlab.web.pages.debug.time_scale import TWO_COLUMNS_PX
from raftlab.web.stage import Stage, caption

_ROWS: Final = 40
"""The event list is divided into blocks of this many rows. It shows three blocks around the current event."""
_LONGEST_LINE: Final = 4000
_CARD_CHARACTERS: Final = 160
_TWO_LINES: Final = 110
"""On a laptop, the card shows only this many characters of a log line."""
_END_OF_ERROR: Final = 30
_SHORT_VALUE: Final = 30
_JSON_TEXT: Final = re.compile(r'"((?:\\.|[^"\\])*)"?(:"(?:\\.|[^"\\])*"?)?')
"""This matches a text in JSON, or a key and its text."""
_PLAIN_ERROR: Final = re.compile(r" [A-Z] \| (.*?) (error: )(.*)")
"""This matches a message and its error in a line of etcd that isn't JSON."""
_NAMED_LINES: Final = 5
_LINES_AROUND: Final = 5
_WENT_ON: Final = {
    1: tr("The search started again at the first event."),
    -1: tr("The search started again at the last event."),
}
_ENDS: Final = tr("This error stops {node}, so the picture shows that {node} is down.")
_NOT_RUNNING: Final = tr("The picture shows a node as down while its process starts or ends.")
_LEVELS: Final = {
    "warning": tr("{node} logs a warning."),
    "error": tr("{node} logs an error."),
    "fatal": tr("{node} stops with an error."),
}
_MESSAGE_NAMES: Final = {"MsgVote": "RequestVote", "MsgPreVote": "PreVote", "MsgApp": "AppendEntries"}
_OTHER_GROUP: Final = re.compile(r"in another group \((?P<group>.+?); raftlab shows (?P<chosen>.+?)\): (?P<text>.*)")
_LOST_PEER: Final = re.compile(r"peer became inactive.*?peer-id: ([^\s,)]+).*")
_TIME: Final = re.compile(r"\d\d?:\d\d(:[\d.]+)?|[\d.]+m?s")
_Causes = tuple[str, Mapping[int, str], dict[int, ProofStep]]
"""This tuple has a remark, the words for each event, and the steps of the diagnosis that replace some words."""


class Stepper:
    """Shows the picture of one event, and beside it a panel with causes, events, nodes or breakpoints.

    `panels` maps each panel's name to its title and to a function for its content. `front` names the open panel.
    """

    def __init__(self, browser: Browser, lane: Lane, opened: Opened, place: Callable[[str, int], str]) -> None:
        self._browser, self._place, self._stage = browser, place, Stage(browser)
        self._has_lines = bool(opened.files)
        self._files = [it.file for it in opened.files]
        self._scene: Scene
        self._now: View
        self._step_line: Child  # After a click on a step, the card shows this log line.
        self._quote = ""  # The current event repeats these words from a log file.
        self._reveals = 0  # When this number grows, the page scrolls to the picture.
        self._panel_reveals = 0  # When this number grows, the page scrolls to the panel.
        self._workbench = Workbench(lane.timeline, broken={it.position for it in opened.broken})
        self._search: TextSearch | HitSearch | None = None
        # If the first search finds nothing, this search starts at the other end of the trace.
        self._second_search: TextSearch | None = None
        self._level = 0
        self._shows_context = False
        self._typed = {"find": "", "break": ""}
        # Log files can miss a crash or a start. Each of these events corrects the state at its range of positions.
        self.corrections: list[tuple[Event, range]] = []
        self.id_owner: Callable[[str, int], str] = lambda node, at_us: ""
        self.ends: list[Period] = []  # These periods give the label of a node that is down.
        self.findings: Callable[[], list[Finding]] = list
        self.missing: tuple[str, ...] = ()  # These voters have no log lines, so we add their rows to the picture.
        self.without_lines: list[str] = []  # If one of these nodes has no row, a note below the picture says why.
        self.unnamed: dict[str, str] = {}  # This maps a name such as "unnamed-1" to the node's log file.
        self.proofs: dict[ProofStep, int] = {}
        self.front = "why"
        self.panels: dict[str, tuple[str, Callable[[], Child]]] = {
            "why": (tr("Why?"), self._why),
            "events": (tr("All events"), self._events),
            "nodes": (tr("Nodes"), self._nodes),
            "breaks": (tr("Breakpoints"), self._breakpoints),
        }
        self.turn_to(lane)

    @property
    def breakpoints(self) -> Breakpoints:
        return self._workbench.breakpoints

    def turn_to(self, lane: Lane) -> None:
        """Show another run. The breakpoints stay."""
        self.lane, self._event_index = lane, EventIndex(lane.timeline)
        self._event_index.catch_up(inf)
        overview = self._event_index.overview
        self.nodes = tuple(dict.fromkeys((*lane.timeline.header.nodes, *overview.nodes)))
        self._workbench.move_to(lane.timeline, self.nodes)
        self.moments = Moments(lane.timeline, [it.position for it in overview.marks if it.kind == "partition"])
        self._group = _shown_group(lane.timeline)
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

    def show_step(self, position: int, *, scrolls: bool) -> None:
        """Go to a step of the diagnosis. If the event there doesn't match the step, show the step's text instead."""
        self.seek(position)
        self._reveals = self._reveals + 1 if scrolls else 0
        for step in (it for finding in self.findings()[:1] for it in finding.steps if it.event == position):
            event, proof = self.lane.timeline.event(position), self.lane.timeline.event(self.proofs[step])
            ended = {
                it.node for it, where in self.corrections if isinstance(it, NodeCrashed) and where.start == position
            }
            # This log line is only evidence that another node has stopped. The step's text says so.
            # A step also explains a quoted line, unless the step only repeats this line.
            message = self._quote.partition(" (")[0]
            is_unclear = ended - {event.node} or (message and f"`{message[:30]}" not in step.text)
            # No event shows a pause of a real node. Only the step says why its event is a sign of one.
            is_sign = self.findings()[0].kind in UNSEEN_PAUSES
            if event.node != proof.node or event.at_us < proof.at_us:
                self._is_named_by_step, self.now_us = True, step.at_us
            # The picture can show a later event, such as the node's own vote. But all panels cite the step's line.
            is_later = isinstance(event, VoteCounted) or self.place(self.proofs[step]) != self.place(position)
            if is_later or self._is_named_by_step:
                self._scene = replace(self._scene, sentence=screen_text(step.text), reason=step.when)
                self._marked = self.proofs[step]
            elif is_sign or isinstance(event, NodeObserved) or (isinstance(event, SourceNoted) and is_unclear):
                self._scene = replace(self._scene, sentence=screen_text(step.text))
            # The panel also shows the step's line, but the panel can be far below the advice.
            self._step_line = self._line(self.proofs[step], "blockquote.line", step.text)

    def _visit(self, position: int) -> None:
        """Go to an event, but keep the old list of causes in the panel "Why?"."""
        timeline = self.lane.timeline
        self.lane.position = position = max(0, min(position, len(timeline) - 1))
        self._search, self._said = None, ""
        # In one column, the list and the search field are below the picture. The page must not scroll away from them.
        self._reveals += self._browser.width >= TWO_COLUMNS_PX
        self._is_named_by_step = False
        self.now_us = timeline.time_of(position)  # The card shows this time. A step can be earlier than its event.
        self._step_line = None
        self._marked = position  # The lists highlight this event. It differs if the card shows a step's text.
        self._found_line: Child = None
        self._now = look(self.lane, self._event_index, self._workbench, self.corrections, level=self._level)
        self._now = replace(self._now, cluster=self._with_missing(self._with_whole_line(self._now.cluster)))
        title, self._quote = self._quoted(position, reads_line=True) or (self._now.sentence, "")
        scene = self.moments.scene(position, screen_text(title), self._when(), self._now.cluster)
        # No node is pale, because the sentence can be about any node. A pale node also looks crashed.
        picture = scene.after.without_pale_nodes()
        picture = replace(picture, rows=tuple(map(self._with_process_state, picture.rows)))
        if all(row.role != "candidate" for row in picture.rows):  # An unknown last entry matters only in an election.
            picture = replace(
                picture, rows=tuple(replace(it, last="") if it.last == UNTOLD else it for it in picture.rows)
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
        if line and not UNTIMED.search(line) and not re.search(r"\d:\d\d|\d{9}|^\s*\{", line[:_LONGEST_LINE]):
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
        forced = (it for it in self.findings() if it.kind == "forced-new-cluster" and row.name not in it.nodes)
        if row.is_removed and (finding := next(forced, None)) and self._now.now_us >= finding.from_us:
            # The old cluster can still list this node.
            row = replace(row, is_removed=False, remark=tr("not in {node}'s cluster", node=finding.nodes[0]), last="")
        corrections = (it for it, where in self.corrections if self.lane.position in where and it.node == row.name)
        if row.status == "up" and any(isinstance(it, NodeObserved) for it in corrections):
            return replace(row, remark=tr("a new process can't start"), last="")
        if row.status == "up" and (owner := self.id_owner(row.name, self._now.now_us)):
            return replace(row, remark=tr("runs with {node}'s ID", node=owner), last="")
        event = self._now.event
        if isinstance(event, SourceNoted) and (event.node, event.text) == (row.name, FORCED_START):
            return replace(row, status="up", remark=tr("makes its own cluster"), last="")
        followers = (it.name for it in self._now.cluster.nodes.values() if it.leader == row.name)
        if row.is_role_unknown and not row.label and (follower := next(followers, None)):
            remark = tr("the leader, as far as {node} knows", node=follower)
            return replace(row, remark=remark, last="")
        return replace(row, is_stopped=self._is_stopped(row))

    def _is_stopped(self, row: Row) -> bool:
        """Return whether a node is down, and the time scale shows no crash for it."""
        ends = (it for it in self.ends if it.node == row.name and it.from_us <= self._now.now_us)
        last = max(ends, key=lambda it: (it.from_us, it.is_error), default=None)
        return row.status == "crashed" and not row.never_ran and last is not None and last.kind != "crashed"

    def _quoted(self, position: int, *, reads_line: bool = False) -> tuple[str, str] | None:
        """Return a plain title and the node's own words, if the event only repeats a line of a log file.

        A note without a level, such as "warning", can also be raftlab's own sentence. Only the line shows which it is.
        """
        event, origin = self.lane.timeline.event(position), self.lane.timeline.origin(position)
        if not (isinstance(event, SourceNoted) and event.node and origin and self._has_lines):
            return None
        if other := _OTHER_GROUP.match(event.text):
            title = tr(
                "{node} logs a message about another Raft group: {group}.", node=event.node, group=other["group"]
            )
            return title, other["text"]
        if lost := _LOST_PEER.search(event.text):
            peer = next((it.name for it in self._now.cluster.nodes.values() if it.id == lost[1]), lost[1])
            return tr("{node} loses its connection to {peer}.", node=event.node, peer=peer), lost[0]
        if refused := re.search(r"peer (\S+) failed to find local node", event.text):
            text = tr("{peer} refuses {node}'s connection: it is starting or stopping, or doesn't know {node}.")
            return text.format(node=event.node, peer=refused[1]), event.text
        if "A tick missed to fire" in event.text:  # not translated
            return tr("{node} skips a clock tick, because it is starting or busy.", node=event.node), event.text
        level, _, text = event.text.partition(": ")
        runs = (it.node for it, where in self.corrections if position in where and isinstance(it, NodeObserved))
        if level == "fatal" and event.node in runs:
            return tr("A second process of {node} stops with an error.", node=event.node), text
        if level in _LEVELS:
            return _LEVELS[level].format(node=event.node), text
        start = event.text[:10]
        is_raw = reads_line and start in self._now.words_at(position)  # Some notes have a sentence of their own.
        if is_raw and start[:1].isalpha() and start in line_of(origin.file, origin.line, is_trusted=True):
            words = shorten(re.split(r" \(|; ", event.text)[0], 60, placeholder=" …")
            return tr("{node} logs a message: {words}.", node=event.node, words=words), event.text
        return None

    def _with_whole_line(self, cluster: Cluster) -> Cluster:
        """Return the cluster, and add the last entry, the new role or the crash that the current log line shows."""
        timeline, here = self.lane.timeline, self.lane.position
        event, origin = timeline.event(here), timeline.origin(here)
        # The trace leaves out a follower's last entry, because the leader can add entries that no line shows.
        if isinstance(event, VoteRefused) and event.node in cluster.nodes and origin and self._has_lines:
            found = voters_last_entry(line_of(origin.file, origin.line, is_trusted=True))
            if found and cluster.nodes[event.node].log.last_index is UNKNOWN:
                cluster = cluster.copy()
                term, index = found
                NodeObserved(0, event.node, None, None, last_index=index, last_term=term).evolve(cluster)
        moment = (event.node, event.at_us) if isinstance(event, SourceNoted) else None
        is_new_term = isinstance(event, TermAdvanced)
        for position in range(here + 1, min(here + 10, len(timeline))):
            event = timeline.event(position)
            # Go prints a panic a second time, in a line without a time.
            is_end = isinstance(event, SourceNoted | NodeCrashed) and (event.node, event.at_us) == moment
            if not self.place(here) or not (is_end or self.place(position) == self.place(here)):
                break
            if isinstance(event, NodeObserved) and event.last_index is not UNKNOWN and event.node in cluster.nodes:
                cluster = cluster.copy()
                end = NodeObserved(0, event.node, None, None, last_index=event.last_index, last_term=event.last_term)
                end.evolve(cluster)
            elif isinstance(event, NodeCrashed) or (
                is_new_term and isinstance(event, BecameCandidate | BecameFollower)
            ):
                cluster = cluster.copy()
                event.evolve(cluster)
        return cluster

    def _with_missing(self, cluster: Cluster) -> Cluster:
        """Return the cluster, and add the voters that have no log lines so far. They count for the majority, too."""
        configs = [it.config for it in cluster.nodes.values() if it.config is not UNKNOWN]
        # A node such as "n1+" starts later. Until then, the picture keeps "n1" in its place.
        later = (it for it in self.nodes if original_name(it) not in members(cluster))
        if self._has_two_clusters():  # Each cluster has its own IDs for the same nodes.
            later = (it for it in later if not is_etcd_id(it))
        for name in (*self.missing, *(later if self._has_lines else ())):
            if name not in cluster.nodes and any(name in it.voters for it in configs):
                cluster = cluster.copy()
                NodeObserved(0, name, None, None).evolve(cluster)
        # A node logs its settings before its state.
        if not cluster.nodes and (event := self._now.event) and event.node:
            cluster = cluster.copy()
            NodeObserved(0, event.node, None, None).evolve(cluster)
        return cluster

    def _step(self, way: int) -> None:
        self._reveals += 1
        here, there = self.lane.position, self._now.step(way)
        while there is not None and (there - here) * way > 0 and there > 0 and self._tells_nothing(there):
            further = replace(self._now, position=there).step(way)
            if further == there:
                break
            there = further
        if there is not None and (max(0, there) - here) * way > 0:
            self.seek(there)
        else:
            self._said = tr("The list has no later event.") if way > 0 else tr("The list has no earlier event.")

    def _tells_nothing(self, position: int) -> bool:
        """Return whether an event is only raftlab's own note. The list and the arrows skip such an event."""
        event = self._now.event_at(position)
        if isinstance(event, NodeObserved):
            return bool(event.unknown) and event == NodeObserved(
                event.at_us, event.node, event.cause, event.rule, unknown=event.unknown
            )
        if isinstance(event, SourceNoted):  # The diagnosis needs such a note, but nothing happened at that time.
            return event.text.startswith("raftlab found that")  # not translated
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
            self._search, self._said = search, search.words
        elif search is self._second_search:
            self._said = tr("No event matches.")
            if search.found is not None:
                self.seek(search.found)
                self._said = _WENT_ON[search.way]
            else:
                self._find_lines(search)
        elif search.found is None and isinstance(search, TextSearch):
            start = -1 if search.way > 0 else len(self.lane.timeline)
            self._search = self._second_search = self._text_search(search.what, start, search.way)
        elif search.found is None:
            self._said = tr("No later event matches.") if search.way > 0 else tr("No earlier event matches.")
        else:
            self.seek(search.found)
            self._said = self._workbench.breakpoints.hit_words(search.found)

    def _find_lines(self, search: TextSearch) -> None:
        """Find the search text in the raw log files. List the first matching lines, and show the first one in full."""
        if lines := [(file, line) for file in self._files for line in sorted(search.lines_in(file))]:
            places = ", ".join(self._place(*it) for it in lines[:_NAMED_LINES]) + " …" * (len(lines) > _NAMED_LINES)
            self._said = tr(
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
            self.seek(next((it for it in near if not self._tells_nothing(it)), position))
        elif text:
            self._search = self._text_search(text, self.lane.position, way)

    def _text_search(self, text: str, start: int, way: int) -> TextSearch:
        place = self._place if self._has_lines else None
        return TextSearch(self.lane.timeline, text, start, way, place=place, is_hidden=self._tells_nothing)

    def _run(self, way: int) -> None:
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
            tag("div.row", tag("b", self._said, role="status"), stop),
            tag("div.panel", self.panels[self.front][1](), id=f"panel-{self.front}"),
            self._found_line or self._lines_of(self._marked),
        )
        words = self._with_hits(caption(self._scene))
        quote = self._step_line or (bool(self._quote) and self._line(self.lane.position, "blockquote.line"))
        content = (
            tag("div.moment", words, steps),
            quote,
            self._why_down(),
            _snapshot_note(self._scene.after),
            picture,
            _notes(
                self._scene.after,
                self._group,
                self.without_lines,
                is_recording=self.lane.timeline.header.source == OWN_RAFT,
            ),
        )
        moment = tag("div.card", content, data_reveal=self._reveals or None)
        if above:
            moment = tag("div.pictures", above, moment)
        text = screen_text(id_warning(self.findings()))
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
        self.front, self._said, self._found_line = name, "", None
        self._panel_reveals += 1

    def _has_two_clusters(self) -> bool:
        return any(kinds()[it.kind].sign == "other-cluster" for it in self.findings() if it.kind in kinds())

    def _name_note(self) -> Child:
        """Return a note that explains a node name which is an ID, or which raftlab has chosen."""
        if self._has_two_clusters() and any(is_etcd_id(it) for it in self._now.cluster.nodes):
            text = tr("A node can have a different ID in each cluster. So the picture can show the same node twice.")
            return tag("p.muted", text)
        text = tr("The circle {sign} is {node}, the node that wrote {file}.")
        notes = (text.format(sign=short_name(node), node=node, file=file) for node, file in self.unnamed.items())
        return [tag("p.muted", screen_text(it)) for it in notes]

    def _lines_of(self, position: int) -> Child:
        """Return an event's log line, and a button that shows or hides the lines around it."""
        origin = self.lane.timeline.origin(position)
        if origin is None or not self._has_lines:
            return None
        if not (around := lines_around(origin.file, origin.line, _LINES_AROUND * self._shows_context)):
            return self._line(position)
        words = tr("Show only this line") if self._shows_context else tr("Show the lines around it")
        switch = tag("button.around", words, on_click=partial(setattr, self, "_shows_context", not self._shows_context))
        if not self._shows_context:
            return self._line(position), switch
        lines = (
            tag(
                "p.raw", tag("b", self._place(origin.file, number)), " ", screen_text(_without_stack(text)),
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
        text = screen_text(line_of(file, line, is_trusted=self._has_lines)[:_LONGEST_LINE])
        # The card has room for only 4 lines. So it leaves out the fields before the message of a line in JSON.
        if element.startswith("blockquote"):
            text = _without_stack(text)
        start = text.find('"msg":') if element.startswith("blockquote") else 0
        words = f"… {_from_deciding_field(text[start:], step)}" if start > 0 else text
        if start < 0 and len(text) > _TWO_LINES and (parts := _PLAIN_ERROR.search(text)):
            words = f"… {_with_end_of_error(parts[1], parts[2], parts[3])}"
        raw = tag(element, tag("b", self._place(file, line)), " ", words, tabindex=0)
        nodes = self._now.cluster.nodes.values() if self._quote and element.startswith("blockquote") else ()
        named = (it for it in nodes if it.id != it.name and it.id in re.findall(r"[0-9a-f]{8,}", words))
        ids = sentences(*(tr("`{id}` is {node}'s ID.", id=it.id, node=it.name) for it in named))
        if ids and len(words) > _CARD_CHARACTERS:  # The card can hide the end of the line.
            ids = tr("In the whole line: {quotation}", quotation=ids)
        return self._with_hits(raw), bool(ids) and tag("p.muted", marked(screen_text(ids))), _message_note(text)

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
            proof = (self._row(self.proofs[it], self.seek, step=it) for it in self.findings()[0].steps)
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
        numbers = [at for it in self.findings()[:1] for at, step in enumerate(it.steps, 1) if step.event == self._asked]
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
        if isinstance(asked, SourceNoted) and (ongoing := _finding_at(self.findings(), asked.at_us)):
            return tr("The diagnosis for this time: {headline}", headline=screen_text(ongoing.headline)), causes, {}
        is_command = isinstance(asked, CommandGiven)
        return "" if is_command else tr("raftlab found no earlier event that caused this event."), causes, {}

    def _own_finding(self) -> tuple[Finding | None, dict[int, ProofStep]]:
        """Return the finding in which the explained event is a step, and this finding's steps by their positions."""
        finding = next((it for it in self.findings() if any(step.event == self._asked for step in it.steps)), None)
        # A step can point to a later event than its proof. Show the step's text at the proof.
        return finding, {self.proofs[it]: it for it in finding.steps} if finding else {}

    def _why_down(self) -> Child:
        """Return a note if the current log line comes from a node that the picture shows as down."""
        event = self._now.event
        if not isinstance(event, SourceNoted) or self._is_named_by_step or event.text == FORCED_START:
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
        shown = (it for it in listed[start:stop] if it == self._marked or not self._tells_nothing(it))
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
        now, previous = self._now, self.lane.position - 1
        before = self._with_missing(with_corrections(self.lane.timeline.state(previous), previous, self.corrections))
        header = self.lane.timeline.header
        nodes = dict(sorted(without_guesses(now.cluster, header).nodes.items()))
        if not nodes:
            return tag("p.muted", tr("There is no node yet."))
        facts = {name: node_facts(it, now.now_us, now.cluster) for name, it in nodes.items()}
        old = {name: node_facts(it, now.now_us, before) for name, it in without_guesses(before, header).nodes.items()}

        def cell(name: str, field: str) -> Child:
            value, was = facts[name].get(field, ""), old.get(name, {}).get(field, "")
            is_unknown = field in unknown_fields(nodes[name])
            words = tag("span.muted", tr("unknown")) if is_unknown else value or "–"
            # If nothing replaces an old value, such as the role of a node that is down, it would look current.
            if value == was or not (value or is_unknown):
                return words
            return (tag("del", was), " → " if was else "", tag("ins", words))

        fullest_first = sorted(facts.values(), key=len, reverse=True)
        fields = dict.fromkeys(field for it in fullest_first for field in it)
        rows = [[field, *(cell(name, field) for name in nodes)] for field in fields if field != "id"]
        # A process with a copy of another node's data has another ID than the cluster expects.
        label = tr("ID in the member list") if header.source == "etcd-log" else "id"
        # Side by side, the long IDs would not fit.
        ids = "id" in fields and table([["", label], *([name, tag("code", cell(name, "id"))] for name in nodes)])
        if any(len(it.log) for it in nodes.values()):
            rows.append(
                [tr("log, newest first"), *([tag("p", line) for line in log_words(it)] for it in nodes.values())]
            )
        when: Child = tr("The table shows this moment: {when}", when=self._when())
        if self._has_lines or self.lane.timeline.origin(0):
            when = tr("The table shows the last known values at this moment: {when}", when=self._when())
            if any(it.log.last_index is not UNKNOWN for it in nodes.values()) and header.source != OWN_RAFT:
                note = tr(
                    "While a node has a leader, it can store entries without a log line. "
                    "So its last entry is often unknown."
                )
                when = when, tag("br"), note
            rows.insert(0, [tr("last event"), *map(self._last_event, nodes)])
        return tag("p.muted", when), tag("div.scrolls", table([["", *nodes], *rows]), ids, tabindex=0)

    def _last_event(self, node: str) -> str:
        """Return the time of a node's last event up to the current one, or its number if the trace has no times."""
        timeline, key = self.lane.timeline, f"node:{node}"
        position = timeline.prev(key, self.lane.position + 1)
        # A lost message belongs to its receiver, but it is no sign that this node runs.
        while position is not None and (
            self._tells_nothing(position) or isinstance(timeline.event(position), MessageDropped)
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
            button(tr("Run back"), partial(self._run, -1), disabled=is_off, data_keys="R"),
            button(tr("Run to the next breakpoint"), partial(self._run, 1), main=True, disabled=is_off, data_keys="r"),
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


def _snapshot_note(shown: Picture) -> Child:
    """Return a note that explains the bar of a snapshot and the stripes for older entries, if the picture has them."""
    if not shown.columns:
        return None
    first, notes = shown.columns[0], []
    if bars := [row.snapshot for row in shown.rows if row.snapshot >= first]:
        text = tr("The bar `{entries}` is a snapshot. It replaces the old log entries with these numbers.")
        notes.append(text.format(entries=snapshot_text(bars[0])))
    if first > 1 and any(row.snapshot < first and (row.log or row.snapshot) for row in shown.rows):
        text = tr(
            "Thin stripes at the left of a log mark everything before index {index}. "
            "This can be older entries or a snapshot."
        )
        notes.append(text.format(index=first))
    if any(row.has_newer for row in shown.rows):
        notes.append(
            tr("A log with thin stripes at the right has more entries after index {index}.", index=shown.columns[-1])
        )
    return bool(notes) and tag("p.muted.snapshot-note", marked(sentences(*notes)))


def _message_note(line: str) -> Child:
    """Return a note that explains a recording's empty `log`, or gives Raft's name for a message in a log line."""
    if '"boot": ' in line and '"log": []' in line and '"last": 0' not in line:
        return tag("p.muted", marked(tr("`log` lists only the changed entries. `last` says where the log ends.")))
    found = re.search(rf"(?<!stream )\b({'|'.join(_MESSAGE_NAMES)})(?:Resp)?\b", line)
    if not found:
        return None
    text = tr("In log files, `{word}` means {name}, and `{word}Resp` means the answer.")
    return tag("p.muted", marked(text.format(word=found[1], name=_MESSAGE_NAMES[found[1]])))


def _shown_group(timeline: Timeline) -> str:
    """Return the name of the Raft group that the trace shows. Return "" if no note is about another group."""
    notes = map(timeline.event, timeline.postings("SourceNoted"))
    others = (_OTHER_GROUP.match(it.text) for it in notes if isinstance(it, SourceNoted))
    return next((it["chosen"] for it in others if it), "")


def _notes(shown: Picture, group: str, without_lines: Sequence[str] = (), *, is_recording: bool = False) -> Child:
    """Return a note that explains the names and the colours of the nodes, and the rare marks that the picture has."""
    notes = []
    if group:
        notes.append(tr("The picture shows only one Raft group: {group}.", group=screen_text(group)))
    # The diagnosis explains the short form of an ID, and a label explains a name such as "n1+".
    names = (row.name for row in shown.rows if not is_etcd_id(row.name) and not row.name.endswith("+"))
    if name := next((it for it in names if short_name(it) != it), ""):
        notes.append(screen_text(tr("In the picture, `{short}` means {node}.", short=short_name(name), node=name)))
    drawn = [row.name for row in shown.rows]
    notes.append(tr("A node's colour and number show its term. Only a leader has a crown."))
    if is_recording and any(row.log for row in shown.rows):
        notes.append(tr("A node's entries are filled up to its own commit index. Later entries are dashed."))
    at_the_left = [row for row in shown.rows if row.role != "follower"]
    if 0 < len(at_the_left) < len(shown.rows):
        notes.append(tr("A node to the left of the others leads, or asks for votes."))
    if any(row.role == "old" for row in shown.rows):
        notes.append(tr("A grey crown and a grey ring mark an old leader. Another node has won a higher term."))
    if absent := [it for it in without_lines if it not in drawn]:
        text = tr("The picture leaves out the nodes without log lines: {nodes}.", nodes=listed(absent))
        notes.append(screen_text(text))
    if any(row.term is None for row in shown.rows):
        notes.append(tr("`?` means that raftlab doesn't know the node's term."))
    if any(row.status == "crashed" and not (row.is_stopped or row.never_ran) for row in shown.rows):
        notes.append(tr("A red cross marks a node that is down. It stays until the node's next start has succeeded."))
    if any(row.is_stopped for row in shown.rows):
        notes.append(tr("A grey square marks a node that has stopped, or that is still starting."))
    candidates = {row.name for row in shown.rows if row.role == "candidate"}
    groups = {bar.voters for bar in shown.bars if bar.node in candidates}  # Joint consensus has two groups.
    if len(groups) == 1 and (size := len(groups.pop())) > 1:
        notes.append(tr("A candidate needs {needed} of the {size} possible votes.", needed=majority(size), size=size))
    if any(row.is_pre_candidate for row in shown.rows):
        ring = tr("A dashed ring marks a pre-candidate. This node asks the others whether it could win an election.")
        notes.append(ring)
    return tag("p.muted.snapshot-note", marked(sentences(*notes)))


def table(rows: Sequence[Sequence[Child]]) -> Element:
    """Return a table. Its first row and its first column are headings."""
    body = (tag("tr", tag("th", name, scope="row"), (tag("td", it) for it in cells)) for name, *cells in rows[1:])
    return tag("table", tag("tr", (tag("th", it, scope="col") for it in rows[0])), body)


def _without_stack(line: str) -> str:
    """Return a log line without its stack trace, which would leave no room for anything else."""
    return line[:_LONGEST_LINE].partition(',"stacktrace":')[0]


def _from_deciding_field(line: str, step: str) -> str:
    """Shorten a line of JSON that begins with its message, if the card has no room for the deciding field.

    This field is a flag that the step names, the error, a delay, a timeout or an address.
    The fields before it are left out.
    If the step compares two cluster IDs, these IDs also replace the message.
    """
    message, *fields = _JSON_TEXT.finditer(line)
    ids = [it for it in fields if it[1].endswith("cluster-id") and it[2] and it[2].strip(':"') in step]
    if len(ids) == 2:
        return f"{ids[0][0]}, … {line[ids[1].start() :]}"
    names = [*re.findall(r"`--([\w-]+)", step), "error", "updated-remote-peer-urls", "exceeded-duration"]
    if re.search(r"(?a)\d m?s\b", step):  # The election timeout is the next field.
        names.append("heartbeat-interval")
    if re.search(r"\w:\d{4,5}", step):
        names.append("initial-advertise-peer-urls")
    field = next((it for name in names for it in fields if it[1].lstrip("-").partition("=")[0] == name), None)
    if field and field[1] == "error" and field[2] and field.end() > _TWO_LINES:
        return _with_end_of_error(f"{message[0]},", '"error":"', field[2].removeprefix(':"'))
    if field is None or field is fields[0] or field.end() + _SHORT_VALUE * (not field[2]) <= _CARD_CHARACTERS:
        return line
    start, is_cut, _ = message[0].partition("; ")
    return f"{start}{'' if is_cut else ','} … {line[field.start() :]}"


def _with_end_of_error(message: str, label: str, error: str) -> str:
    """Return a message, or its start, and the end of its error, in two lines. An error names its cause last."""
    if len(message) + min(len(error), _END_OF_ERROR) + len(f" … {label}") > _TWO_LINES:
        message = shorten(message, _TWO_LINES // 2 - 10, placeholder="")
    start = f"{message} … {label}"
    room = _TWO_LINES - len(start)
    if len(error) > room and error.startswith("failed to find database"):  # not translated
        return start + shorten(error, room, placeholder=" …")  # Its end only says that a file doesn't exist.
    return start + (error if len(error) <= room else f"… {error[2 - room :].split(' ', 1)[-1]}")
