"""Shows one run on the debug page: the diagnosis, the time scale and the events. All three mark the same event."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Callable
from pathlib import PurePath
from typing import Final

from msgspec.structs import replace

from raftlab.core.model import is_etcd_id, original_name
from raftlab.diagnose.finding import Diagnosis
from raftlab.language import sentences, shown, tr
from raftlab.scene.short_names import short_name
from raftlab.session import Opened
from raftlab.session.debug.diagnosed_run import DiagnosedRun
from raftlab.trace import Timeline
from raftlab.view.clock_words import clock_note, date_and_zone, span
from raftlab.view.modified import modified_label, variants_of
from raftlab.view.new_ids import plain_name
from raftlab.web.elements import Child, abbreviated, tag
from raftlab.web.finding import Findings
from raftlab.web.page import Browser
from raftlab.web.pages.debug.stepper import Panel, Stepper
from raftlab.web.pages.debug.time_scale import TimeScale
from raftlab.web.pages.debug.what_if_panel import WhatIfPanel
from raftlab.web.stage import Stage

_MOST_EXPLAINED_IDS: Final = 5


class RunView:
    """Shows a run. After a "What if?", it can also show the changed run.

    `place` turns a file and a line number into a label, such as "n1.log:42".
    """

    def __init__(self, browser: Browser, opened: Opened, place: Callable[[str, int], str], title: str) -> None:
        self._browser, self.opened = browser, opened
        run = DiagnosedRun.of(opened)
        self.stepper = Stepper(browser, run, place)
        self.cursor = self.stepper.cursor
        self._what_if = WhatIfPanel(self.cursor, self._turn_to)
        if self._what_if.is_possible:
            self.stepper.panels["what-if"] = Panel(tr("What if?"), self._what_if.view)
        self.about = _about(opened, title)
        self._show(run)
        timeline = opened.timeline
        start = len(timeline) - 1 if run.diagnosis.hint else min(timeline.postings("BecameLeader"), default=0)
        self._go(self._findings.chosen.main if self._findings.chosen else start, scrolls=False)

    def _show(self, run: DiagnosedRun) -> None:
        """Make the diagnosis and the time scale for the stepper's run."""
        history, nodes = run.history, self.cursor.run.nodes
        found = replace(run.diagnosis, findings=run.shown_findings)
        self.can_use_more_files = run.lacks_files or (bool(self.opened.files) and not history.voters())
        rows = dict.fromkeys(nodes if history.simulated else history.files, True)
        rows |= dict.fromkeys(run.missing_on_time_scale, False)
        short = _short_names({*rows, *nodes, *(it.peer for it in history.signs)})
        words = found.remarks + "".join(step.text for it in found.findings[:1] for step in it.steps)
        mentioned = dict.fromkeys((*rows, *sorted(it for it in short if it in words)))
        found = _with_id_note(found, [it for it in mentioned if it in short])
        self._findings = Findings(found, lambda step: self.cursor.place_of(run.proofs[step]), self._go)
        self._short = {it: plain_name(it, history.restored_names()) for it in nodes if it != original_name(it)} | short
        self._scale = self._time_scale(run, rows)

    def _time_scale(self, run: DiagnosedRun, rows: dict[str, bool]) -> TimeScale:
        """Return a time scale with a row for each node in `rows`. The dict says whether the node has log lines."""
        steps = [step for it in run.shown_findings for step in it.steps]
        return TimeScale(
            self._browser, run.timeline, rows, run.periods_to_draw, is_unsure=run.can_miss_a_leader, steps=steps,
            added_us=run.added_us, labels=run.history.picture_names() | self._short,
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
        draw = self._what_if.acting.picture if self.stepper.front == "what-if" else Stage.view
        scale = self._scale.view(
            finding.steps if finding else (), selection.position, self.cursor.seek, selection.now_us
        )
        way_back = finding is not None and tag("button", "↑ " + tr("Diagnosis"), on_click=self._findings.reveal)
        events = self.stepper.view(draw, scale, way_back)
        views = tag("div.run-views", self._findings.view(selection.position), events)
        return self._what_if.switches(), abbreviated(views, self._short)

    def _turn_to(self, timeline: Timeline) -> None:
        """Show the other run of a "What if?", at the same time."""
        run = DiagnosedRun.of(replace(self.opened, timeline=timeline))
        self.cursor.turn_to(run, timeline.index_at(self.cursor.selection.view.now_us))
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
    """Shorten each ID as the picture does, and remove each IP address's port, unless two nodes would look the same."""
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
