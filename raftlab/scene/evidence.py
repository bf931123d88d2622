"""Make the picture for a broken rule in a user's own Raft. It shows the votes or the entry as proof."""

from __future__ import annotations

from bisect import bisect_right
from itertools import takewhile
from typing import TYPE_CHECKING, Final

from msgspec.structs import replace

from raftlab.core import events as e
from raftlab.core.log import UNKNOWN
from raftlab.core.model import CANDIDATE
from raftlab.core.quorum import majority
from raftlab.language import tr
from raftlab.scene.marks import Marks
from raftlab.scene.picture import EMPTY_LOG, UNTOLD, Bar, LogEnd, Picture
from raftlab.scene.reach import share_of

if TYPE_CHECKING:
    from raftlab.core.model import Node
    from raftlab.scene.picture import Cell, Row
    from raftlab.scene.stage import Stage
    from raftlab.trace import Timeline

_ABOUT_VOTES: Final = ("Vote Once", "Step Down", "Election Quorum", "Election Safety")
_MOST_COMPARED: Final = 12
"""A picture has room for this many entries if it shows only their terms."""


def first_proven(timeline: Timeline) -> tuple[int, e.InvariantBroken] | None:
    """Return the first InvariantBroken event with its position. Return None if it is missing or has no proofs."""
    for position in timeline.postings("InvariantBroken")[:1]:
        event = timeline.event(position)
        if isinstance(event, e.InvariantBroken) and event.proofs:
            return position, event
    return None


def evidence(stage: Stage, broken: e.InvariantBroken, position: int) -> Picture:
    """Return the picture for an event that proves or reports a broken rule."""
    if broken.invariant == "Vote Up To Date" and broken.proofs:
        return _compared_logs(stage, broken, position)
    if broken.invariant in _ABOUT_VOTES:
        return _only_votes(stage, broken, position)
    picture = _logs_and_bars(stage, broken, position, _commit_bars(stage.timeline, broken, position))
    if broken.is_about_kept_entry and _is_proven(broken, position):  # The replaced entries would only distract.
        return replace(picture, marked=Marks(entries=((str(broken.node), broken.index),)))
    return _with_deleted(picture, stage, broken, position)


def _is_proven(broken: e.InvariantBroken, position: int) -> bool:
    """Return whether `position` is at or after the last proof."""
    return bool(broken.proofs) and position >= broken.proofs[-1][0]


def _lit_index(timeline: Timeline, broken: e.InvariantBroken, position: int) -> int:
    """Return the index of the column that the picture highlights."""
    if broken.original_index and not _is_proven(broken, position):
        return broken.original_index
    if broken.invariant in ("Monotonic Commit", "Commit Within Log"):
        node = str(timeline.event(position).node)
        return max(timeline.state(at).nodes[node].commit_index for at, _ in broken.proofs)
    return broken.index


def _logs_and_bars(stage: Stage, broken: e.InvariantBroken, position: int, bars: tuple[Bar, ...]) -> Picture:
    """Return the picture of the logs with these bars. From the last proof on, labels name the mistake."""
    timeline = stage.timeline
    lit = _lit_index(timeline, broken, position)
    columns = stage.columns(timeline.state(position), lit)
    rows = _rows(stage, broken, position, columns, bars)
    picture = Picture(rows, bars or _one_vote(timeline, broken, position), columns, lit, longest=stage.longest)
    labels = _mistakes(timeline, broken, position, picture.bars)
    return picture.with_each_row(lambda it: replace(it, fault=labels.get(it.name, it.fault)))


def _only_votes(stage: Stage, broken: e.InvariantBroken, position: int) -> Picture:
    """Return the picture for a rule about votes. It has no logs."""
    picture = _logs_and_bars(stage, broken, position, _vote_bars(stage.timeline, broken, position))
    return Picture(tuple(replace(it, log=(), snapshot=0, last=None) for it in picture.rows), picture.bars)


def _with_deleted(picture: Picture, stage: Stage, broken: e.InvariantBroken, position: int) -> Picture:
    """Add the entries that a node has just deleted, or a committed entry that it has lost earlier."""
    timeline, deleted = stage.timeline, _just_deleted(stage, position, picture.columns)
    if deleted and _just_deleted(stage, position, (picture.columns[-1] + 1,)):  # Not all of them have room.
        name, first = deleted[0]
        replaces = any(_replaces(timeline.event(at)) for at in _same_line(timeline, position))
        labels = _mistakes(timeline, broken, position, picture.bars)
        label = "" if replaces or labels else tr("deleted from entry {index} on", index=first.index)
        picture = picture.with_each_row(lambda it: replace(it, group=label) if it.name == name else it)
        deleted = tuple((name, cell) for name, cell in deleted if cell.index == picture.lit)
    if broken.invariant == "State Machine Safety" and not deleted:
        return replace(picture, deleted=_lost_commit(stage, broken, position))
    return replace(picture, deleted=deleted)


def kept_vote(rows: tuple[Row, ...], event: e.NodeObserved) -> Picture:
    """Return the picture of a node that keeps its vote in a new term. Logs and other votes would only distract."""
    labels = {event.node: tr("kept its vote for {node}", node=event.vote)}
    return Picture(tuple(replace(it, log=(), snapshot=0, last=None, group=labels.get(it.name, "")) for it in rows))


def _compared_logs(stage: Stage, broken: e.InvariantBroken, position: int) -> Picture:
    """Return the picture of a vote for an older log. It marks the last entries of the candidate and the voter."""
    timeline = stage.timeline
    cluster = timeline.state(position)
    marked = Marks(compared=tuple(str(timeline.event(at).node) for at, _ in broken.proofs))
    ends = [cluster.nodes[it].log.last_index or 0 for it in marked.compared if it in cluster.nodes]
    columns = stage.columns(cluster, max(1, max(ends) - 1) if ends else broken.index)
    if ends and 0 < min(ends) < columns[0] and max(ends) - min(ends) < _MOST_COMPARED:
        columns = tuple(range(min(ends), max(ends) + 1))
    rows = _rows(stage, broken, position, columns, ())
    if all(it in columns for it in ends):
        return Picture(rows, (), columns, longest=stage.longest, marked=marked)
    # The two last entries don't fit into one picture, so say only where each log ends.
    rows = tuple(replace(row, log=(), snapshot=0, last=_end(cluster.nodes[row.name])) for row in rows)
    return Picture(rows, _one_vote(timeline, broken, position), only_ends=True, marked=marked)


def _rows(
    stage: Stage, broken: e.InvariantBroken, position: int, columns: tuple[int, ...], bars: tuple[Bar, ...]
) -> tuple[Row, ...]:
    """Return the rows with every candidate in front. If the rule compares snapshots, they show their terms."""
    cluster, rows = stage.timeline.state(position), []
    for row in stage.rows(cluster, position, columns):
        role = "candidate" if row.status == "up" and cluster.nodes[row.name].role is CANDIDATE else row.role
        if role == "follower" and any(bar.node == row.name for bar in bars):
            role = "former"  # A former candidate is drawn next to the bar with its votes.
        term = row.snapshot_term
        is_compared = bool(broken.snapshot_term) and row.snapshot == (broken.original_index or broken.index)
        if is_compared and row.name == broken.node and _is_proven(broken, position):
            term = broken.snapshot_term
        rows.append(replace(row, role=role, snapshot_term=term, shows_snapshot_term=is_compared and term > 0))
    return tuple(rows)


def _commit_bars(timeline: Timeline, broken: e.InvariantBroken, position: int) -> tuple[Bar, ...]:
    """If a node has committed an entry without a majority, return a bar of the nodes that have this entry."""
    nodes, voters = timeline.state(position).nodes, timeline.header.nodes
    leader = nodes.get(str(broken.node))
    if broken.invariant != "Quorum Commit" or leader is None or not (entry := leader.log.entry(broken.index)):
        return ()
    have = tuple(it.name for it in nodes.values() if it.log.term_at(entry.index) == entry.term)
    has_rival = any(it.log.entry(entry.index) for it in nodes.values() if it.name not in have)
    label = share_of(len(have), len(voters), "have-same" if has_rival else "have", index=entry.index, node=leader.name)
    return (Bar(leader.name, voters, have, entry.term, label, has_ticks=False),)


def _vote_bars(timeline: Timeline, broken: e.InvariantBroken, position: int) -> tuple[Bar, ...]:
    """Return a bar for each candidate that matters for a broken rule about votes."""
    cluster, node = timeline.state(position), str(timeline.event(position).node)
    term, voters, bars = cluster.nodes[node].current_term, timeline.header.nodes, []
    votes = _votes(timeline, position, term)
    voted_for = [candidate for candidate, yes in votes.items() if node in yes]
    twice = node if len(voted_for) > 1 else ""
    leaders = [it.name for it in cluster.leaders() if it.current_term == term and it.name in votes]
    for name in voted_for if broken.invariant == "Vote Once" else dict.fromkeys((*leaders, *voted_for)):
        yes = tuple(votes[name])
        if broken.invariant == "Election Quorum" and name not in leaders:
            bars.append(given_votes(name, voters, yes, term))
        else:
            bars.append(Bar(name, voters, yes, term, share_of(len(yes), len(voters), "votes"), twice=twice))
    return tuple(bars)


def _same_line(timeline: Timeline, position: int) -> list[int]:
    """Return the positions of the events that come from the same recorded line, up to `position`."""
    origin = timeline.origin(position)
    return sorted(takewhile(lambda at: origin and timeline.origin(at) == origin, range(position, 0, -1)))


def _replaces(event: e.Event) -> bool:
    return isinstance(event, e.EntriesAppended) and event.in_place


def _just_deleted(stage: Stage, position: int, columns: tuple[int, ...]) -> tuple[tuple[str, Cell], ...]:
    """Return the entries that the recorded line of this event deletes or replaces, each with its node."""
    timeline = stage.timeline
    gone: list[tuple[str, Cell]] = []
    for at in _same_line(timeline, position):
        event = timeline.event(at)
        if isinstance(event, e.LogTruncated) or _replaces(event):
            old, new = (timeline.state(it).nodes[str(event.node)].log for it in (at - 1, at))
            rows = (it for it in stage.rows(timeline.state(at - 1), at - 1, columns) if it.name == event.node)
            gone += [(row.name, it) for row in rows for it in row.log if old.entry(it.index) != new.entry(it.index)]
    return tuple(gone)


def _lost_commit(stage: Stage, broken: e.InvariantBroken, position: int) -> tuple[tuple[str, Cell], ...]:
    """Return the node and the entry of the proof's first commit. If the node hasn't replaced it, return nothing."""
    timeline = stage.timeline
    for at, _ in broken.proofs:
        if at < position and isinstance(event := timeline.event(at), e.CommitAdvanced):
            name = str(event.node)
            term = timeline.state(position).nodes[name].log.term_at(broken.index)
            rows = (it for it in stage.rows(timeline.state(at), at, (broken.index,)) if it.name == name)
            return tuple((name, it) for row in rows for it in row.log if term and it.term != term)
    return ()


def double_vote_bars(timeline: Timeline, position: int, term: int) -> tuple[Bar, ...]:
    """Return a bar for each candidate that shares a voter with another candidate of `term`. Mark this voter.

    A bar ends at the majority, because later votes have decided nothing.
    """
    voters = timeline.header.nodes
    votes = {name: tuple(yes)[: majority(len(voters))] for name, yes in _votes(timeline, position, term).items()}
    bars = []
    for name, yes in votes.items():
        if twice := next((it for it in yes if sum(it in others for others in votes.values()) > 1), ""):
            bars.append(Bar(name, voters, yes, term, tr("{node} has voted twice", node=twice), twice=twice))
    return tuple(bars)


def _mistakes(timeline: Timeline, broken: e.InvariantBroken, position: int, bars: tuple[Bar, ...]) -> dict[str, str]:
    """Return a label for each node whose part in the mistake the logs and the bars don't show."""
    if not _is_proven(broken, position):
        return {}
    node = str(broken.node)
    match broken.invariant:
        case "Saved Before Seen":
            return {node: tr("vote not saved") if bars else tr("not saved")}
        case "Persistent State" if bars:
            return {node: tr("forgot its vote")}
        case "Persistent State" if broken.index:
            return {node: tr("lost entry {index}", index=broken.index)}
        case "Log Matching" if broken.is_about_kept_entry:
            return {node: tr("kept entry {index}", index=broken.index)}
        case "Election Quorum":
            return {
                name: tr("voted in term {term}", term=timeline.state(at).nodes[name].current_term)
                for at, _ in broken.proofs
                if (name := str(timeline.event(at).node)) in broken.voters_from_older_terms
            }
    return {}


def _end(node: Node) -> LogEnd | None:
    """Return where a node's log ends, or None if the node has never run."""
    log = node.log
    if node.never_ran:
        return None
    if log.last_index == 0:
        return EMPTY_LOG
    return UNTOLD if UNKNOWN in (log.last_index, log.last_term) else LogEnd(log.last_index, log.last_term)


def _one_vote(timeline: Timeline, broken: e.InvariantBroken, position: int) -> tuple[Bar, ...]:
    """Return the candidate's bar if a wrong, unsaved or forgotten vote breaks the rule. Otherwise return no bar."""
    node, voters = str(broken.node), timeline.header.nodes
    (first_proof, _), (last_proof, _) = broken.proofs[0], broken.proofs[-1]
    last = timeline.state(last_proof).nodes[node]
    first = timeline.state(first_proof).nodes.get(node, last)
    forgets = broken.invariant == "Persistent State" and first.current_term == last.current_term
    unsaved = broken.invariant == "Saved Before Seen" and isinstance(timeline.event(last_proof), e.VoteGranted)
    is_lost_vote = (forgets or unsaved) and not broken.index  # With an index, these rules are about an entry.
    if not (is_lost_vote or broken.invariant == "Vote Up To Date"):
        return ()
    candidate = str(first.voted_for if forgets else last.voted_for)
    yes = tuple(_votes(timeline, position, last.current_term).get(candidate, ()))
    if not yes:
        return ()
    bar = given_votes(candidate, voters, yes, last.current_term)
    if forgets and position >= last_proof:
        label = tr("votes for {node} in term {term}", node=candidate, term=last.current_term)
        bar = replace(bar, counted=tuple(it for it in yes if it != node), label=label, forgotten=node)
    return (bar,)


def given_votes(candidate: str, voters: tuple[str, ...], yes: tuple[str, ...], term: int) -> Bar:
    """Return a bar that doesn't look like a win, because a user's trace doesn't show whether a vote arrives."""
    return Bar(candidate, voters, yes, term, share_of(len(yes), len(voters), "voted", node=candidate), is_open=True)


def _votes(timeline: Timeline, position: int, term: int) -> dict[str, dict[str, None]]:
    """Return who has voted for each candidate in `term` up to `position`, in the order of the votes."""
    votes: dict[str, dict[str, None]] = {}
    postings = timeline.postings("VoteGranted")
    for event in map(timeline.event, postings[: bisect_right(postings, position)]):
        if isinstance(event, e.VoteGranted) and event.term == term:
            votes.setdefault(event.candidate, {})[str(event.node)] = None
    return votes
