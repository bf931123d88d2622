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
from raftlab.diagnose.answer import diagnose, history_of
from raftlab.diagnose.ending import state_at_the_end
from raftlab.diagnose.filling import node_words
from raftlab.diagnose.finding import Diagnosis, Finding, ProofStep
from raftlab.diagnose.history import UNNAMED, ClusterHistory
from raftlab.diagnose.periods import (
    Period,
    down_ranges,
    hidden_losses,
    last_lines,
    lifetimes,
    periods,
    shown_at,
    without_untimed_crashes,
)
from raftlab.language import sentences, shown, tr
from raftlab.scene.picture import short_name
from raftlab.session import Lane, Opened
from raftlab.session.clock import short_time
from raftlab.session.debug_view import words_of
from raftlab.session.what_if import compared, course, instead, without
from raftlab.view.clock_words import clock_note, date_and_zone, span
from raftlab.view.modified import modified_label, variants_of
from raftlab.view.new_ids import plain_name
from raftlab.web.acting import Acting, switch
from raftlab.web.elements import Child, abbreviated, button, marked, tag
from raftlab.web.finding import Findings
from raftlab.web.page import Browser
from raftlab.web.pages.debug.node_table import table
from raftlab.web.pages.debug.stepper import Stepper
from raftlab.web.pages.debug.time_scale import TimeScale

_MOST_COMMANDS: Final = 40


class RunView:
    """Shows a run. After a "What if?", it can also show the changed run.

    `place` turns a file and a line number into a label, such as "n1.log:42".
    """

    def __init__(self, browser: Browser, opened: Opened, place: Callable[[str, int], str], title: str) -> None:
        self._browser, self.opened, self._place = browser, opened, place
        self._real = Lane(opened.timeline)
        self._other: Lane | None = None
        self._table: list[tuple[str, str, str]] = []
        self._acting = Acting(lambda: self.stepper.lane.state(), self._give)
        self.stepper = Stepper(browser, self._real, opened, place)
        if self._real.can_fork:
            self.stepper.panels["what-if"] = tr("What if?"), self._what_if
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
        self.about = " · ".join(filter(None, (title, when, clock_note(timeline.header), modified, cut_short)))
        self._diagnose()
        leaders = timeline.postings("BecameLeader")
        self._go(self._findings.chosen.main if self._findings.chosen else leaders[0] if leaders else 0, scrolls=False)

    def _diagnose(self) -> None:
        timeline = self.stepper.lane.timeline
        history = history_of(timeline, self.opened.broken)
        found = diagnose(timeline, history=history, has_picture=True)
        self.lacks_files = bool(self.opened.files) and (bool(found.missing) or len(history.files) == 1)
        self.can_use_more_files = self.lacks_files or (bool(self.opened.files) and not history.voters())
        # A removed voter needs no log file any more, but it can have caused the trouble.
        texts = [it.headline for it in found.findings]
        texts += [step.text for it in found.findings if it.kind == "new-voter-missing" for step in it.steps]
        named = (it for it in sorted(history.gone()) if any(node_words(it) in text for text in texts))
        missing = *found.missing, *(it for it in named if it not in history.files)
        # Without a list of voters, we still give each known leader a row, even if it has no file.
        # But if a file has no node name, it can be the leader's file. Then this node would get two rows.
        has_names = not any(it.startswith(UNNAMED) for it in history.files)
        leaders = [it.node for it in history.all("new-leader") if has_names and not history.voters()]
        lanes = dict.fromkeys(history.files, True)
        lanes |= {it: False for it in (*missing, *leaders) if it not in lanes}
        if history.simulated:
            lanes = dict.fromkeys(self.stepper.nodes, True)
            found = replace(found, findings=tuple(map(_simulated, found.findings)))
        self.stepper.proofs, self.stepper.missing = {}, missing
        peers = {it.peer for it in history.signs if it.peer} if has_names else set()
        in_headline = {it for it in peers if node_words(it) in found.headline} - set(history.files)
        self.stepper.without_lines = sorted(in_headline.union(it for it, has_lines in lanes.items() if not has_lines))
        found = replace(found, findings=tuple(self._as_shown(it, history) for it in found.findings))
        ending = state_at_the_end(history)
        self._short = _short_names({*lanes, *self.stepper.nodes, *(it.peer for it in history.signs)})
        restored = self.stepper.moments.restored = history.restored_names()
        new_ids = {it: plain_name(it, restored) for it in self.stepper.nodes if it != original_name(it)}
        words = found.remarks + "".join(step.text for it in found.findings[:1] for step in it.steps)
        mentioned = dict.fromkeys((*lanes, *sorted(it for it in self._short if it in words)))
        self._findings = Findings(
            _with_id_note(found, [it for it in mentioned if it in self._short]), self._proof, self._go
        )
        self._short = new_ids | self._short
        self.stepper.findings = lambda: sorted(found.findings, key=lambda it: it is not self._findings.chosen)
        self.stepper.id_owner = history.id_owner
        self.stepper.corrections = down_ranges(history, timeline, found.findings)
        times = periods(history, found.findings, timeline.end_us)
        is_unsure = not history.simulated and (self.lacks_files or ending.no_leader)
        gaps_us = [it.from_us for it in times if it.kind == "gap"]
        # Before the first known leader, the files can miss one.
        is_unsure = is_unsure or bool(gaps_us and not history.first("new-leader", end_us=min(gaps_us)))
        if not history.simulated:
            self.stepper.ends = [it for it in times if it.kind in ("stopped", "down", "crashed")]
            self.stepper.breakpoints.set_losses(hidden_losses(times, timeline))
        labels = history.picture_names()
        self.stepper.unnamed = {name: node.removeprefix(UNNAMED) for node, name in labels.items()}
        steps = [step for it in found.findings for step in it.steps]
        begins_us, unknown = lifetimes(history, timeline)
        # Without a mark, a node whose first line is at the very end would seem to have no line.
        firsts = (it for it in unknown if not history.first("line", it.node, end_us=it.from_us))
        times += [Period("first-line", it.node, it.to_us, it.to_us) for it in firsts]
        times += [] if history.simulated else last_lines(history, timeline, times + unknown)
        if any(it.kind == "forced-new-cluster" for it in found.findings):  # Only the new cluster has removed nodes.
            times = [it for it in times if it.kind != "removed"]
        self._scale = TimeScale(
            self._browser, timeline, lanes, without_untimed_crashes(times) + unknown, is_unsure=is_unsure,
            steps=steps, added_us=begins_us, labels=labels | self._short,
        )  # fmt: skip

    def _as_shown(self, finding: Finding, history: ClusterHistory) -> Finding:
        """Return a copy of the finding, in which each step points to the event that shows the step's effect."""
        moved = {it.event: shown_at(it, history, self.stepper.lane.timeline) for it in finding.steps}
        proofs = {replace(it, event=moved[it.event]): it.event for it in finding.steps}
        self.stepper.proofs |= proofs
        main = moved.get(finding.main, finding.main)
        # Before the first node starts, the picture is empty.
        drawn = (it for it in (main, *moved.values()) if self.stepper.lane.timeline.state(it).nodes)
        return replace(finding, steps=tuple(proofs), main=next(drawn, main))

    def _proof(self, step: ProofStep) -> str:
        return self.stepper.place(self.stepper.proofs[step])

    def _go(self, position: int, *, scrolls: bool = True) -> None:
        self.stepper.show_step(position, scrolls=scrolls)
        if finding := self._findings.chosen:
            self._scale.show([it.at_us for it in finding.steps])

    def ask_what_if(self, position: int) -> None:
        """Go to an event, and open the panel "What if?"."""
        self.stepper.seek(position)
        self.stepper.front = "what-if"

    def view(self) -> Child:
        """Return the diagnosis, the time scale and the events. After a "What if?", add buttons for the two runs."""
        stepper, finding = self.stepper, self._findings.chosen
        is_acting = stepper.front == "what-if"
        scale = self._scale.view(finding.steps if finding else (), stepper.lane.position, stepper.seek, stepper.now_us)
        way_back = finding is not None and tag("button", "↑ " + tr("Diagnosis"), on_click=self._findings.reveal)
        events = stepper.view(self._acting.picture if is_acting else None, scale, way_back)
        views = tag("div.run-views", self._findings.view(stepper.lane.position), events)
        return self._runs(), abbreviated(views, self._short)

    # -- what if? -----------------------------------------------------------------------------------------------------

    def _runs(self) -> Child:
        if self._other is None:
            return None
        runs = (tr("What happened"), self._real), (tr("What would have happened"), self._other)
        switches = (switch(label, lane is self.stepper.lane, partial(self._turn_to, lane)) for label, lane in runs)
        return tag("div.row.runs", switches, tag("span.muted", marked(self._other.title)), id="runs")

    def _what_if(self) -> Child:
        lane = self.stepper.lane

        def leave_out(position: int) -> Child:
            event = lane.timeline.event(position)
            when, words = short_time(event.at_us, "us"), words_of(event)
            label = tr("Leave out: {words} ({when})", words=words, when=when)
            undo = button(tr("Leave out"), lambda: self._compare(without(lane, position)), aria_label=label)
            return tag("li", tag("time", when), tag("span", words), undo)

        commands = sorted(lane.timeline.postings("CommandGiven"), key=lambda it: abs(it - lane.position))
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
        lane = self.stepper.lane
        self._compare(instead(lane, lane.position, command))

    def _compare(self, other: Lane) -> None:
        before = self.stepper.lane.title
        self._other = Lane(other.timeline, title=f"{before} · {other.title}" if before else other.title)
        self._table = compared(course(self._real.timeline), course(other.timeline))
        self._turn_to(self._other)

    def _turn_to(self, lane: Lane) -> None:
        self._acting.close()
        lane.move_to(self.stepper.lane.now_us)
        self.stepper.turn_to(lane)
        self._diagnose()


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
    note = sentences(note, *(tr("{name} means `{id}`.", name=_short_id(it), id=it) for it in ids[1:5]))
    if found.findings:
        return replace(found, remarks=sentences(found.remarks, note))
    return replace(found, headline=sentences(found.headline, note))


def _simulated(finding: Finding) -> Finding:
    """Return the finding with short time labels and without advice. The advice only helps with real machines."""
    steps = tuple(replace(it, when=short_time(it.at_us, "us")) for it in finding.steps)
    return replace(finding, steps=steps, do_first=())
