"""Give the room's pictures their look, and label the nodes. A label shows a fact, but never which rule is off."""

from __future__ import annotations

from collections.abc import Iterator
from itertools import takewhile
from typing import Final

from msgspec.structs import replace

from raftlab.core.events import BecameCandidate, MessageSent, NodeCrashed, VoteGranted, VoteRefused
from raftlab.language import listed, tr, tr_as
from raftlab.scene.acts.director import Act, Flight, refusal_words
from raftlab.scene.acts.messages import look_of
from raftlab.scene.details.commits import with_commit_news, with_exact_commits
from raftlab.scene.picture import WRONG_COMMIT, Picture, Row
from raftlab.scene.story import Beat
from raftlab.scene.story.beat_families import SearchedStep
from raftlab.trace import Timeline

_CONFIRMS: Final = tr_as("flight", "I have it")
_NEEDS: Final = tr("needs 2")


def with_game_look(act: Act, beat: Beat, timeline: Timeline) -> Act:
    """Return the act in the game's look, with the beat's own bars, check and highlight."""
    end = replace(act.end, bars=beat.look.bars or act.end.bars, check=beat.look.check)
    # A highlight helps only if the caption picks one of several entries.
    lit = beat.look.lit_index if any(len(it.log) > 1 for it in end.rows) else 0
    end = replace(end, lit=lit)
    flights = act.flights
    if not end.bars:  # A confirmation has its sender's name only so that it can land in a bar.
        flights = tuple(replace(it, kind="value", text=_CONFIRMS) if it.kind == "vote" else it for it in flights)
    if [it.kind for it in flights] == ["entry"] and [it.log for it in act.start.rows] == [it.log for it in end.rows]:
        flights = (replace(flights[0], stays=True),)  # No log shows that this message has arrived.
    if beat.kind == "found" and [it.kind for it in flights] == ["entry"]:
        flights += tuple(_other_copies(timeline, beat, flights[0]))
    # The prediction about a check appears before the picture moves.
    start = replace(act.start, lit=lit, check=end.check and replace(end.check, matches=None))
    start, end = (
        replace(it, bars=tuple(replace(bar, title=bar.title and _NEEDS) for bar in it.bars)) for it in (start, end)
    )
    return with_labels(Act(start, end, flights), beat, timeline)


def with_labels(act: Act, beat: Beat, timeline: Timeline) -> Act:
    """Return the act in the room's look. Labels tell votes, missing entries, and who doesn't know of a commit.

    No node is pale, because players take a pale node for a crashed one.
    """
    act = with_exact_commits(act, beat, timeline)
    start, end = (_with_remarks(it.without_pale_nodes(), timeline) for it in (act.start, act.end))
    if reasons := dict(_refusals(timeline, beat)):  # A "no" gets no beat of its own.
        end = replace(end, refused=tuple(reasons), reasons=tuple(reasons.items()))
    if beat.kind == "found.mistake" and all(it.fault != WRONG_COMMIT for it in end.rows):
        rows = (replace(it, remark=tr("makes the mistake")) if it.name == beat.node else it for it in end.rows)
        start = end = replace(end, rows=tuple(rows))
    return with_commit_news(Act(start, _with_deletions(start, end), act.flights), beat, timeline)


def _other_copies(timeline: Timeline, beat: Beat, flight: Flight) -> Iterator[Flight]:
    """Yield the copies of a leader's message that are still on their way to other nodes after the beat."""
    for it in timeline.state(beat.position).flights.values():
        if isinstance(it, MessageSent) and it.fate == "deliver" and it.node == flight.source and it.to != flight.target:
            copy = look_of(it.message, flight.source, it.to).flight
            if (copy.kind, copy.text) == (flight.kind, flight.text):
                yield replace(copy, stays=True, is_late=True, is_slow=True)


def with_values(last: Beat, act: Act, beat: Beat, timeline: Timeline) -> Act:
    """In the last picture of the damage, label each node with its value of `x`."""
    if beat is not last:
        return act

    def value(name: str) -> str:
        data = dict(timeline.state(act.end.position).nodes[name].machine.items())
        if "x" in data:
            return tr("x is {value}", value=data["x"])
        return tr("has no x") if data else ""

    rows = (replace(it, remark=value(it.name)) for it in act.end.rows)
    return replace(act, end=replace(act.end, rows=tuple(rows)))


def _with_remarks(picture: Picture, timeline: Timeline) -> Picture:
    """Label each node with the committed entry that it lacks. During an election, or without logs, prefer its vote."""
    if any(it.fault == WRONG_COMMIT for it in picture.rows):  # No other node must have this node's entry.
        return picture
    has_votes = not picture.has_logs or any(it.role == "candidate" for it in picture.rows)
    highest_term = max(it.term or 0 for it in picture.rows)
    elections = {(it.node, it.term) for it in timeline.events(0) if isinstance(it, BecameCandidate)}

    def labelled(row: Row) -> Row:
        if row.role == "leader" and (row.name, row.term) not in elections:
            return replace(row, fault=tr("never won term {term}", term=row.term))  # A winner was a candidate first.
        if row.role == "leader" and row.term == highest_term:  # With all rules on, this leader lacks nothing.
            return replace(row, fault=_lacks(row, picture))
        return replace(row, remark=(has_votes and _votes(row, timeline, picture.position)) or _lacks(row, picture))

    return replace(picture, rows=tuple(map(labelled, picture.rows)))


def _with_deletions(start: Picture, end: Picture) -> Picture:
    """Label each node that has deleted a command. A new entry hides the place of the old one."""
    before = {row.name: {it.text for it in row.log if it.index in end.columns} for row in start.rows}
    rows = []
    for row in end.rows:
        gone = before[row.name] - {it.text for it in row.log} if row.status == "up" else set()
        gone = {tr("an empty entry") if it == "–" else it for it in gone}
        rows.append(replace(row, remark=tr("has deleted {command}", command=listed(sorted(gone)))) if gone else row)
    return replace(end, rows=tuple(rows))


def _lacks(row: Row, picture: Picture) -> str:
    """Name or count the committed entries that a node lacks after its log's end. A leader can also lack older ones."""
    next_index = row.log[-1].index + 1 if row.log else 1
    stored = {(it.index, it.term) for it in row.log}
    committed = [it for other in picture.rows for it in other.log if it.state == "committed"]
    missing = [it for it in committed if (it.index, it.term) not in stored]
    if (cell := next((it for it in missing if it.index == next_index or row.role == "leader"), None)) is None:
        return ""
    if (count := len({it.index for it in committed if it.index >= next_index})) > 1:
        return tr("lacks {count} entries", count=count)
    if cell.command and all(it.text != cell.text for it in row.log):  # A player can send the same command twice.
        return tr("lacks {command}", command=cell.text)
    entry = tr("entry {index} of term {term}") if cell.index < next_index else tr("entry {index}")
    return tr("lacks {command}", command=entry.format(index=cell.index, term=cell.term))


def _votes(row: Row, timeline: Timeline, position: int) -> str:
    """Name the other nodes that a node has voted for in its term. This stays true if the node forgets a vote."""
    names, text = list[str](), ""
    for event in timeline.events(0, position + 1):
        if event.node != row.name:
            continue
        if isinstance(event, VoteGranted) and event.candidate != row.name and event.term == row.term:
            names = list(dict.fromkeys([*names, event.candidate]))
            text = tr("voted for {names}", names=listed(names))
        elif isinstance(event, NodeCrashed) and names:
            is_down = row.status == "crashed"
            text = tr("voted for {names}, then crashed") if is_down else tr("voted for {names}, then restarted")
            text = text.format(names=listed(names))
    return text


def _refusals(timeline: Timeline, beat: Beat) -> Iterator[tuple[str, str]]:
    """Yield each node that refuses to vote when a message of the beat arrives, and the label of its answer."""
    for start in beat.arrival_positions if isinstance(beat, SearchedStep) else ():
        rest_of_step = takewhile(lambda event: not event.starts_step, timeline.events(start + 1))
        for at, event in enumerate(rest_of_step, start + 1):
            if isinstance(event, VoteRefused):
                yield str(event.node), refusal_words(event, timeline.state(at))
