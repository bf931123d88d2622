"""Find the periods in which a picture shows a node as down or paused.

`inference.stops` decides when a node is down for the findings. This module adjusts these times for pictures.
For example, a node can count as down from its signal on, but a picture shows it running until its process ends.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from itertools import pairwise
from typing import Final, NamedTuple

from msgspec.structs import replace

from raftlab.diagnose.finding import Finding
from raftlab.diagnose.history import ANY_NODE, ClusterHistory
from raftlab.diagnose.periods.period import SHORTEST_PERIOD, Period, PeriodKind
from raftlab.diagnose.playbook import kinds_with
from raftlab.diagnose.signs import Sign
from raftlab.diagnose.windows import EVER, JUST_BEFORE, LOCK_WARNING, MOMENT, SECOND, SLACK

_CLOSING_TIME: Final = 2 * SECOND
"""A process that shuts down logs its end within this time after its previous line."""


class ProcessEnd(NamedTuple):
    """A process ends at the event `end`. `back` is the node's next start, or None."""

    kind: PeriodKind
    end: Sign
    back: Sign | None


def process_ends(history: ClusterHistory, findings: Sequence[Finding]) -> Iterator[ProcessEnd]:
    """Yield the end of each process that crashes, gets a signal, or is removed."""
    for down in history.all("down"):
        kind: PeriodKind = "stopped" if down.is_signal else "down" if down.how == "unknown" else "crashed"
        yield ProcessEnd(kind, end_of_process(history, down, findings), down.marks.get("back"))
    for sign in (*history.all("removed"), *history.all("removed-still-running")):
        # A removed node can keep running. Without its log file, nothing shows that it has stopped.
        if sign.node in history.files and not history.period("down", sign.node, sign.at_us):
            starts = (history.first(name, sign.node, sign.at_us + 1) for name in ("restarted", "started"))
            yield ProcessEnd("stopped", sign, min(filter(None, starts), key=lambda it: it.position, default=None))


def end_of_process(history: ClusterHistory, down: Sign, findings: Sequence[Finding]) -> Sign:
    """Return the event at which the picture shows the end of this process."""
    if down.is_signal and not down.hangs:  # A process that hangs is of no use to the cluster.
        return _end_after_signal(history, down)
    return _earliest_evidence(history, down, findings) if down.unseen else down


def _end_after_signal(history: ClusterHistory, down: Sign) -> Sign:
    """Return the logged end of the process, or else its last line. After a signal, a node still runs for a moment."""
    ended = history.first("ended", down.node, down.at_us, down.end_us)
    last = history.last("line", down.node, down.at_us, (ended.at_us if ended else down.end_us) - 1) or down
    if ended and down.is_back and ended.at_us > down.end_us - MOMENT:
        ended = None  # The process didn't log its end. The importer only concluded it from the next start.
    return ended if ended and ended.at_us < last.at_us + _CLOSING_TIME else replace(last, position=last.position + 1)


def _earliest_evidence(history: ClusterHistory, down: Sign, findings: Sequence[Finding]) -> Sign:
    """Return the first event at which the node is probably down, if no line shows the end of its process."""
    for it in findings:  # The picture must agree with the time in this finding.
        is_together = it.kind == "all-ended" and down.node in it.nodes
        if is_together and down is history.first("down", down.node, it.from_us):
            end = history.first("down", start_us=it.from_us) or down
            line = history.last("line", down.node, end.at_us, min(end.at_us + MOMENT, down.at_us - MOMENT))
            return replace(line, position=line.position + 1) if line else replace(end, node=down.node)
    if start := _missed_start(history, down):
        return replace(start, node=down.node)
    # If nodes log nothing and then restart together, they were down together.
    first = history.first("down", start_us=down.at_us - MOMENT)
    is_start = first and first.unseen and not (first.observer or down.observer)
    if first and is_start and not history.first("line", down.node, first.at_us, down.at_us - 1):
        return replace(first, node=down.node)
    return down


def _missed_start(history: ClusterHistory, down: Sign) -> Sign | None:
    """Return another node's start if this node doesn't log the election after that start. Otherwise return None.

    A running node would log the election, so this node was probably already down.
    """
    last = history.last("line", down.node, end_us=down.at_us - 1)
    won = last and history.first("leads", ANY_NODE, last.at_us + MOMENT, down.at_us - SLACK)
    if last is None or won is None:
        return None
    since_us = max(last.at_us + 1, won.at_us - JUST_BEFORE)
    starts = (history.first(name, ANY_NODE, since_us, won.at_us) for name in ("ended", "started", "restarted"))
    return min(filter(None, starts), key=lambda it: it.position, default=None)


def is_second_process(history: ClusterHistory, sign: Sign) -> bool:
    """Return whether a node only seems to stop, because a second process writes to its log file."""
    locked = sign.name == "ended" and history.first("already-running", sign.node, sign.at_us, sign.at_us + LOCK_WARNING)
    return bool(locked) and not history.period("down", sign.node, sign.at_us)


def silent_periods(history: ClusterHistory, findings: Sequence[Finding], unsure: list[Period]) -> Iterator[Period]:
    """Yield the periods between a node's last log line and the first proof that this node has ended."""
    leaders = {(it.node, it.to_us) for it in unsure}
    for down in (it for it in history.all("down") if it.unseen):
        to_us = end_of_process(history, down, findings).at_us
        line = history.last("line", down.node, end_us=min(to_us, down.at_us - MOMENT))
        if line and line.at_us < to_us - SHORTEST_PERIOD and (down.node, to_us) not in leaders:
            yield Period("silent", down.node, line.at_us, to_us)


def stop_periods(history: ClusterHistory, findings: Sequence[Finding], end_us: int) -> Iterator[Period]:
    """Yield the periods in which a node doesn't run: after a stop, a crash, a pause command, or the final shutdown."""
    for kind, end, back in process_ends(history, findings):
        to_us = back.at_us if back else end_us
        yield Period(kind, end.node, end.at_us, to_us, is_error=end.how == "fatal")
        # A start can fail before Raft runs. The node stays down, so only its fatal error shows this start.
        # An error at the time of a crash has its mark already. But a stop can get its time from such a start.
        marked_us = {"crashed": end.at_us, "down": end.at_us - MOMENT, "stopped": -EVER}[kind]
        for line in history.all("line", end.node, end.at_us, to_us):
            if line.logged.fatal and line.at_us > marked_us + MOMENT:  # One start can log several errors.
                marked_us = line.at_us
                yield Period("crashed", end.node, line.at_us, to_us, is_error=True)
    for pause in history.all("pause"):
        back = history.end_of_pause(pause)
        yield Period("paused", pause.node, pause.at_us, back.at_us if back else end_us)
    if history.shutdown:
        # After its signal, a node still runs for a while. So it stops at its last line.
        last = {it.node: it.at_us for it in history.signs if it.name in ("signal", "ended")}
        for node, at_us in last.items():
            if at_us >= history.end_us:
                yield Period("stopped", node, max(at_us, history.last_us.get(node, 0)), end_us)


def measured_pauses(findings: Sequence[Finding]) -> list[Period]:
    """Return each pause whose length a late heartbeat shows. One finding can have several pauses."""
    return [Period("paused", it.nodes[0], *pair) for it in findings if it.kind == "paused" for pair in it.cases_us]


def inferred_pauses(history: ClusterHistory, findings: Sequence[Finding]) -> Iterator[Period]:
    """Yield the pauses that no event shows, but that the findings have concluded."""
    for pause in measured_pauses(findings):
        # Some log lines have only whole seconds, so the pause can seem to end earlier.
        wakes = history.first("line", pause.node, max(pause.from_us + MOMENT, pause.to_us - SLACK), pause.to_us)
        yield replace(pause, to_us=wakes.at_us) if wakes else pause
    for it in findings:
        for node in it.nodes if it.kind in kinds_with("unseen-pause") else ():
            # The files don't show when such a pause begins. So draw only the silence inside the finding.
            lines_us = (line.at_us for line in history.all("line", node, it.from_us, it.to_us))
            silences = (Period("paused", node, *pair) for pair in pairwise((it.from_us, *lines_us, it.to_us)))
            longest = max(silences, key=lambda period: period.to_us - period.from_us)
            if longest.to_us - longest.from_us >= SHORTEST_PERIOD:
                yield longest


def without_untimed_crashes(periods: Sequence[Period]) -> list[Period]:
    """If a node restarts after a crash at an unknown time, keep a "silent" period. A mark would have the wrong time."""
    restarts = {(it.node, it.from_us) for it in periods if it.kind == "restart"}
    crashes = (it for it in periods if it.kind == "crashed" and not it.is_error and (it.node, it.to_us) in restarts)
    backs_us = {(it.node, it.from_us): it.to_us for it in crashes}
    before = {(it.node, it.to_us): it for it in periods if it.kind in ("silent", "unsure")}
    untimed = {key: it for key, it in before.items() if key in backs_us}
    found = []
    for it in periods:
        if untimed.get((it.node, it.to_us)) is it:
            found.append(Period("silent", it.node, it.from_us, backs_us[it.node, it.to_us]))
        elif it.kind != "crashed" or (it.node, it.from_us) not in untimed:
            found.append(it)
    return found
