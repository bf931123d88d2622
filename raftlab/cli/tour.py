"""`raftlab` without a command: open the home screen. Without a terminal, print a short tour instead.

The tour runs a simulation, and prints its events in four chapters: election, replication, partition and recovery.
"""

from __future__ import annotations

from collections.abc import Iterator

from msgspec import Struct

from raftlab.cli.output import role_word, say
from raftlab.core.times import format_us
from raftlab.core.widths import padded
from raftlab.language import tr
from raftlab.session import Lane, open_scenario
from raftlab.view.describe import describe, section
lazy from raftlab.tui.starting import home_screen
lazy from raftlab.tui.terminal import has_terminal


class Chapter(Struct, frozen=True):
    """A chapter of the tour. `words` introduces it, and `counts` says how many events of each kind to print."""

    title: str
    words: str
    until_us: int
    counts: dict[str, int]


SCENARIO = "symmetric-partition"
CHAPTERS = (
    Chapter(
        tr("1. Election"),
        tr(
            "Five nodes start as followers. Each node has a random timeout. The node whose timeout ends first\n"
            "asks the other nodes for their votes. To become the leader, this node needs 3 of 5 votes."
        ),
        900_000,
        {"TimerFired": 1, "BecameCandidate": 1, "VoteGranted": 3, "BecameLeader": 1, "LeaderLearned": 2},
    ),
    Chapter(
        tr("2. Replication"),
        tr(
            "A client sends a command. The leader stores it as an entry, and sends this entry to the followers.\n"
            "When 3 of 5 nodes have the entry, the leader commits it. Now the entry can't be lost.\n"
            "The leader's next message tells the followers about the commit."
        ),
        1_700_000,
        {"ClientAsked": 1, "EntryAppended": 3, "CommitAdvanced": 2, "ClientAnswered": 1},
    ),
    Chapter(
        tr("3. Partition"),
        tr(
            "The leader and one follower are cut off. They still store new entries, but the leader can't commit "
            "these entries:\n"
            "2 of 5 nodes are not a majority. The other three nodes elect a new leader and continue."
        ),
        5_900_000,
        {"CommandGiven": 3, "EntryAppended": 4, "BecameCandidate": 1, "BecameLeader": 1, "CommitAdvanced": 2},
    ),
    Chapter(
        tr("4. Recovery"),
        tr(
            "The network works again. The old leader sees the higher term and steps down. The new leader overwrites\n"
            "the old leader's uncommitted entries. That is safe: no client got an OK for these entries."
        ),
        10_000_000,
        {
            "CommandGiven": 1,
            "TermAdvanced": 1,
            "BecameFollower": 1,
            "LogTruncated": 2,
            "EntriesAppended": 2,
            "EntryAppended": 1,
            "CommitAdvanced": 2,
        },
    ),
)


def home() -> None:
    """Open the home screen, or print the tour."""
    if has_terminal():
        home_screen()
        return
    for line in tour():
        say(*line.split("\n"))


def tour() -> Iterator[str]:
    """Yield the text of the tour in pieces. A piece can have several lines."""
    lane = Lane.begin(open_scenario(SCENARIO))
    yield tr("raftlab: learn, teach and debug Raft. This is a short tour of a live cluster.")
    for chapter in CHAPTERS:
        yield ""
        yield chapter.title
        yield chapter.words
        yield from _event_lines(lane, chapter)
    yield ""
    yield from _logs(lane)
    yield ""
    yield tr(
        "If you don't redirect any input or output, `raftlab` opens its home screen in your terminal. "
        "`raftlab learn why-logs` starts lesson 1."
    )
    yield tr("`raftlab show symmetric-partition` shows this run in a window. `raftlab --help` lists all commands.")
    yield tr("Do you have the logs of a real cluster? `raftlab diagnose LOGS` says what went wrong.")
    yield tr(
        "`raftlab debug LOGS` shows each event. If your shell doesn't find raftlab, type .venv/bin/raftlab instead."
    )


def _event_lines(lane: Lane, chapter: Chapter) -> Iterator[str]:
    """Run the simulation to the end of a chapter, and yield a line for each event that the chapter shows."""
    first = lane.position + 1
    lane.move_to(chapter.until_us)
    left = dict(chapter.counts)
    for event in lane.timeline.events(first, lane.position + 1):
        kind = type(event).__name__
        if left.get(kind, 0) > 0:
            left[kind] -= 1
            mark = section(event)
            yield f"  {format_us(event.at_us):>11}  {describe(event)}{f'  {mark}' if mark else ''}"


def _logs(lane: Lane) -> Iterator[str]:
    """Yield lines that show each node's log at the end of the run."""
    yield tr(
        "At the end, all five logs are the same. Each entry has the form term:text. The entries before the | "
        "are committed."
    )
    for node in lane.state().nodes.values():
        entries = [f"{entry.term}:{entry.text}" for entry in node.log]
        entries.insert(node.commit_index, "|")
        term = tr("term {term}", term=node.current_term)
        yield f"  {node.name}  {padded(role_word(node.role.value), 8)}  {term}  {' '.join(entries)}"
