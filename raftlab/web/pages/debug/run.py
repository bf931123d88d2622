"""Shows one run on the debug page: the diagnosis, the time scale and the events. All three mark the same event."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Callable
from functools import partial
from pathlib import PurePath
from typing import Final

from msgspec.structs import replace

from raftlab.core.commands import AnyCommand
from raftlab.core.model import is_etcd_id, original_name
from raftlab.diagnose.ending import state_at_the_end
from raftlab.diagnose.finding import Diagnosis
from raftlab.diagnose.periods import (
    Period,
    last_lines,
    lifetimes,
    without_untimed_crashes,
)
from raftlab.language import sentences, shown, tr
from raftlab.scene.short_names import short_name
from raftlab.session import Lane, Opened
from raftlab.session.clock import short_time
from raftlab.session.debug_view import words_of
from raftlab.session.diagnosed_run import DiagnosedRun
from raftlab.session.what_if import compared, instead, summary_of, without
from raftlab.view.clock_words import clock_note, date_and_zone, span
from raftlab.view.modified import modified_label, variants_of
from raftlab.view.new_ids import plain_name
from raftlab.web.acting import Acting, switch
from raftlab.web.elements import Child, abbreviated, button, marked, tag
from raftlab.web.finding import Findings
from raftlab.web.page import Browser
from raftlab.web.pages.debug.nodes_panel import table
from raftlab.web.pages.debug.stepper import Panel, Stepper
from raftlab.web.pages.debug.time_scale import TimeScale
from raftlab.web.stage import Stage

_MOST_COMMANDS: Final = 40
"""The panel "What if?" lists this many commands, the nearest to the selected event."""
_MOST_EXPLAINED_IDS: Final = 5


class RunView:
    """Shows a run. After a "What if?", it can also show the changed run.

    `place` turns a file and a line number into a label, such as "n1.log:42".
    """

    def __init__(self, browser: Browser, opened: Opened, place: Callable[[str, int], str], title: str) -> None:
        self._browser, self.opened, self._place = browser, opened, place
        self._real = self._shown = Lane(opened.timeline)
        self._other: Lane | None = None
        self._table: list[tuple[str, str, str]] = []
        self._acting = Acting(lambda: self._shown.timeline.state(self.cursor.selection.position), self._give)
        run = DiagnosedRun.of(opened)
        self.stepper = Stepper(browser, run, place)
        self.cursor = self.stepper.cursor
        if self._real.can_fork:
            self.stepper.panels["what-if"] = Panel(tr("What if?"), self._what_if)
        self.about = _about(opened, title)
        self._show(run)
        leaders = opened.timeline.postings("BecameLeader")
        self._go(self._findings.chosen.main if self._findings.chosen else leaders[0] if leaders else 0, scrolls=False)

    def _show(self, run: DiagnosedRun) -> None:
        """Make the diagnosis and the time scale for the stepper's run."""
        history, nodes = run.history, self.cursor.run.nodes
        found = replace(run.diagnosis, findings=run.shown_findings)
        self._lacks_files = bool(self.opened.files) and (bool(found.missing) or len(history.files) == 1)
        self.can_use_more_files = self._lacks_files or (bool(self.opened.files) and not history.voters())
        lanes = dict.fromkeys(nodes if history.simulated else history.files, True)
        lanes |= dict.fromkeys(run.without_file, False)
        short = _short_names({*lanes, *nodes, *(it.peer for it in history.signs)})
        words = found.remarks + "".join(step.text for it in found.findings[:1] for step in it.steps)
        mentioned = dict.fromkeys((*lanes, *sorted(it for it in short if it in words)))
        found = _with_id_note(found, [it for it in mentioned if it in short])
        self._findings = Findings(found, lambda step: self.cursor.place_of(run.proofs[step]), self._go)
        self._short = {it: plain_name(it, history.restored_names()) for it in nodes if it != original_name(it)} | short
        self._scale = self._time_scale(run, lanes)

    def _time_scale(self, run: DiagnosedRun, lanes: dict[str, bool]) -> TimeScale:
        """Return a time scale with a row for each node in `lanes`. The dict says whether the node has log lines."""
        history, timeline, times = run.history, run.timeline, list(run.periods)
        is_unsure = not history.simulated and (self._lacks_files or state_at_the_end(history).no_leader)
        gaps_us = [it.from_us for it in times if it.kind == "gap"]
        # Before the first known leader, the files can miss one.
        is_unsure = is_unsure or bool(gaps_us and not history.first("new-leader", end_us=min(gaps_us)))
        steps = [step for it in run.shown_findings for step in it.steps]
        begins_us, unknown = lifetimes(history, timeline)
        # Without a mark, a node whose first line is at the very end would seem to have no line.
        firsts = (it for it in unknown if not history.first("line", it.node, end_us=it.from_us))
        times += [Period("first-line", it.node, it.to_us, it.to_us) for it in firsts]
        times += [] if history.simulated else last_lines(history, timeline, times + unknown)
        if any(it.kind == "forced-new-cluster" for it in run.shown_findings):  # Only the new cluster has removed nodes.
            times = [it for it in times if it.kind != "removed"]
        return TimeScale(
            self._browser, timeline, lanes, without_untimed_crashes(times) + unknown, is_unsure=is_unsure,
            steps=steps, added_us=begins_us, labels=history.picture_names() | self._short,
        )  # fmt: skip

    def _go(self, position: int, *, scrolls: bool = True) -> None:
        self.cursor.seek_step(position, self._findings.chosen, scrolls=scrolls)
        if finding := self._findings.chosen:
            self._scale.show([it.at_us for it in finding.steps])

    def ask_what_if(self, position: int) -> None:
        """Go to an event, and open the panel "What if?"."""
        self.cursor.seek(position)
        self.stepper.front = "what-if"

    def view(self) -> Child:
        """Return the diagnosis, the time scale and the events. After a "What if?", add buttons for the two runs."""
        selection, finding = self.cursor.selection, self._findings.chosen
        draw = self._acting.picture if self.stepper.front == "what-if" else Stage.view
        scale = self._scale.view(
            finding.steps if finding else (), selection.position, self.cursor.seek, selection.now_us
        )
        way_back = finding is not None and tag("button", "↑ " + tr("Diagnosis"), on_click=self._findings.reveal)
        events = self.stepper.view(draw, scale, way_back)
        views = tag("div.run-views", self._findings.view(selection.position), events)
        return self._runs(), abbreviated(views, self._short)

    # -- what if? -----------------------------------------------------------------------------------------------------

    def _runs(self) -> Child:
        if self._other is None:
            return None
        runs = (tr("What happened"), self._real), (tr("What would have happened"), self._other)
        switches = (switch(label, lane is self._shown, partial(self._turn_to, lane)) for label, lane in runs)
        return tag("div.row.runs", switches, tag("span.muted", marked(self._other.title)), id="runs")

    def _what_if(self) -> Child:
        lane, here = self._shown, self.cursor.selection.position

        def leave_out(position: int) -> Child:
            event = lane.timeline.event(position)
            when, words = short_time(event.at_us, "us"), words_of(event)
            label = tr("Leave out: {words} ({when})", words=words, when=when)
            undo = button(tr("Leave out"), lambda: self._compare(without(lane, position)), aria_label=label)
            return tag("li", tag("time", when), tag("span", words), undo)

        commands = sorted(lane.timeline.postings("CommandGiven"), key=lambda it: abs(it - here))
        return tag(
            "div.scrolls",
            tag("div", bool(self._table) and table(self._table), data_centre=self._other and self._other.title),
            tag(
                "p.muted",
                tr("Add an action at this event, or remove an action. raftlab then runs the cluster again."),
            ),
            self._acting.view(),
            tag("ul.items", map(leave_out, sorted(commands[:_MOST_COMMANDS]))),
        )

    def _give(self, command: AnyCommand) -> None:
        self._compare(instead(self._shown, self.cursor.selection.position, command))

    def _compare(self, other: Lane) -> None:
        before = self._shown.title
        self._other = Lane(other.timeline, title=f"{before} · {other.title}" if before else other.title)
        self._table = compared(summary_of(self._real.timeline), summary_of(other.timeline))
        self._turn_to(self._other)

    def _turn_to(self, lane: Lane) -> None:
        self._acting.close()
        self._shown = lane
        run = DiagnosedRun.of(replace(self.opened, timeline=lane.timeline))
        self.cursor.turn_to(run, lane.timeline.index_at(self.cursor.selection.view.now_us))
        self._show(run)


def _about(opened: Opened, title: str) -> str:
    """Return the line at the top of the page. It has the title, the date, and warnings about the trace."""
    timeline = opened.timeline
    duration = span(timeline.end_us - timeline.time_of(0))
    # A quiet cluster logs no events. So for log files, this time isn't the length of the recording.
    when = date_and_zone(timeline) or tr("{duration} recorded", duration=duration)
    if timeline.header.has_unreliable_times or timeline.header.unit == "step":
        when = ""
    modified = modified_label(variants_of(timeline, timeline.state(0)))
    cut_short = shown(timeline.cut_short)
    for report in opened.files:
        cut_short = cut_short.replace(report.file, PurePath(report.file).name)
    return " · ".join(filter(None, (title, when, clock_note(timeline.header), modified, cut_short)))


def _short_id(node: str) -> str:
    """Return "#" and the start of an ID, as in the picture. Without "#", it could look like a number or a word."""
    return "#" + short_name(node)


def _short_names(nodes: set[str]) -> dict[str, str]:
    """Shorten each ID as the picture does, and each IP address by its port. Skip nodes that would look the same."""
    forms = {
        it: _short_id(it) if is_etcd_id(original_name(it)) else re.sub(r"^([\d.]{7,}):\d+$", r"\1", it) for it in nodes
    }
    counts = Counter(forms.values())
    return {node: form for node, form in forms.items() if form != node and counts[form] == 1}


def _with_id_note(found: Diagnosis, shortened: list[str]) -> Diagnosis:
    """Add a sentence that explains the short form of an ID. Prefer an ID from the headline as the example."""
    ids = sorted(filter(is_etcd_id, shortened), key=lambda it: it not in found.headline)
    if not ids:
        return found
    note = tr("This page shortens node IDs: {name} means `{id}`.", name=_short_id(ids[0]), id=ids[0])
    note = sentences(
        note, *(tr("{name} means `{id}`.", name=_short_id(it), id=it) for it in ids[1:_MOST_EXPLAINED_IDS])
    )
    if found.findings:
        return replace(found, remarks=sentences(found.remarks, note))
    return replace(found, headline=sentences(found.headline, note))
