"""Build and print the summary at the end of `raftlab run` and `raftlab import`."""

from __future__ import annotations

from collections.abc import Iterable
from typing import Any

from raftlab.cli.output import say, shown_time
from raftlab.core.events import (
    BecameCandidate,
    BecameLeader,
    CommitAdvanced,
    Event,
    InvariantBroken,
    NodeObserved,
    SnapshotInstalled,
)
from raftlab.core.log import UNKNOWN
from raftlab.language import shown, tr, tr_count
lazy from raftlab.importers.imported import skipped_lines
lazy from raftlab.view.modified import modified_label


class Summary:
    """Counts the events, elections and commits of a run, and collects its leaders and broken guarantees."""

    def __init__(self) -> None:
        self.events = 0
        self.first_us: int | None = None
        self.last_us = 0
        self.elections = 0
        self.leaders: dict[str, list[str]] = {}
        self.commits = 0
        self.broken: list[dict[str, Any]] = []

    def observe(self, event: Event) -> None:
        """Add the next event to the counts."""
        position = self.events
        self.events = position + 1
        self.last_us = event.at_us
        if self.first_us is None:
            self.first_us = event.at_us
        if type(event) is CommitAdvanced or type(event) is SnapshotInstalled:
            self.commits = max(self.commits, event.index)
        elif type(event) is BecameCandidate:
            self.elections += 1
        elif type(event) is BecameLeader:
            names = self.leaders.setdefault("unknown" if event.term is UNKNOWN else str(event.term), [])
            if event.node not in names:
                names.append(str(event.node))
        elif type(event) is InvariantBroken:
            self.broken.append({"invariant": event.invariant, "event": position, "text": event.text})
        elif type(event) is NodeObserved and event.commit is not UNKNOWN:
            self.commits = max(self.commits, event.commit)

    def document(self, trace: str | None, **more: Any) -> dict[str, Any]:
        """Return the summary as a dict for JSON, with the extra fields in `more`."""
        return {
            "trace": trace,
            "events": self.events,
            "duration_us": self.last_us - (self.first_us or 0),
            "elections": self.elections,
            "leaders": self.leaders,
            "commits": self.commits,
            "broken_invariants": self.broken,
            **more,
        }


def broken_line(broken: dict[str, Any]) -> str:
    """Return the line of text for one item of `broken_invariants`."""
    return tr(
        "BROKEN at event {event}: {invariant}: {text}",
        event=broken["event"],
        invariant=shown(broken["invariant"]),
        text=shown(broken["text"]),
    )


def print_summary(document: dict[str, Any], more: Iterable[str] = ()) -> None:
    """Print a summary as text. The lines in `more` come before the problems."""
    trace = document["trace"]
    events = tr_count("{count} event", "{count} events", document["events"])
    text = tr("{events} over {time}, written to {trace}") if trace else tr("{events} over {time}")
    say(text.format(events=events, time=shown_time(document["duration_us"], "us"), trace=trace))
    leaders = "; ".join(
        tr("term {term}: {names}", term=tr("unknown") if term == "unknown" else term, names=", ".join(names))
        for term, names in document["leaders"].items()
    )
    say(
        tr(
            "elections started: {elections}; leaders: {leaders}",
            elections=document["elections"],
            leaders=leaders or (tr("no node logs its own win") if document["files"] else tr("none")),
        )
    )
    if "commits" in document["knows"] or document["commits"]:
        say(tr("highest committed index: {commits}", commits=document["commits"]))
    for file in document["files"]:
        if file["kind"] == "unknown":  # raftlab has skipped the whole file, so it hasn't counted the lines.
            say(f"{file['file']}: " + tr("skipped: {skipped}", skipped="; ".join(map(shown, file["skipped"]))))
            continue
        skipped = "; ".join(skipped_lines(reason, count) for reason, count in file["skipped"].items())
        say(
            tr(
                "{file} ({kind}): {lines}, {events}",
                file=file["file"],
                kind=file["kind"],
                lines=tr_count("{count} line", "{count} lines", file["lines"]),
                events=tr_count("{count} event", "{count} events", file["events"]),
            )
        )
        if skipped:
            say("  " + tr("skipped: {skipped}", skipped=skipped))
    if document["files"] and (own := document["events"] - sum(it["events"] for it in document["files"])) > 0:
        say(tr("events that come from no log line, such as the start of the recording: {count}", count=own))
    if document["modified"]:
        say(modified_label(tuple(document["modified"])))
    for line in more:
        say(line)
    for broken in document["broken_invariants"]:
        say(broken_line(broken))
