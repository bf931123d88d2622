"""Add the details that some lessons need: the check in an AppendEntries, commit indices, broken links, and labels."""

from __future__ import annotations

import re
from itertools import combinations
from math import comb
from typing import TYPE_CHECKING, Final

from msgspec.structs import replace

from raftlab.core import messages as m
from raftlab.core.events import EntryApplied, Event, MessageReceived
from raftlab.core.widths import cut
from raftlab.language import tr, tr_as
from raftlab.scene.acts.director import Act, Flight
from raftlab.scene.acts.elections import ROUND_TRIP_MS
from raftlab.scene.acts.messages import look_of
from raftlab.scene.picture import NO, YES, Check, Picture
from raftlab.scene.stage import is_beyond_commit
from raftlab.view.quorum import lease_age_us, uncounted_voters, voters_of

if TYPE_CHECKING:
    from collections.abc import Callable

    from raftlab.core.log import Log
    from raftlab.core.model import Cluster, Config, Node
    from raftlab.scene.picture import Cell, Row
    from raftlab.scene.story import Beat
    from raftlab.trace import Timeline

_LONGEST_LABEL: Final = 11
_JOINT_LABELS: Final = {
    (True, False): tr("old voter"),
    (False, True): tr("new voter"),
    (True, True): tr("old and new"),
}


def check_in(message: m.Message | None, node: str) -> Check | None:
    """Return the check that a message asks `node` to make, or None if the message has no check."""
    if isinstance(message, m.AppendEntries) and message.prev_log_index:
        return Check(node, message.prev_log_index, message.prev_log_term)
    return None


def _matches(check: Check, timeline: Timeline, position: int) -> bool:
    log = timeline.state(position).nodes[check.node].log
    return check.index < log.snapshot_index or log.term_at(check.index) == check.term


def with_failed_checks(check: Check, timeline: Timeline, position: int) -> Check:
    """Return the check with the earlier steps of the leader's search, as far as they came before `position`."""
    failed: list[int] = []
    for at in reversed([it for it in timeline.postings("MessageReceived") if it < position]):
        event = timeline.event(at)
        if isinstance(event, MessageReceived) and event.node == check.node:
            earlier = check_in(event.message, check.node)
            if not earlier or earlier.index <= max(failed, default=check.index) or _matches(earlier, timeline, at):
                break
            failed.append(earlier.index)
    return replace(check, failed=tuple(failed))


def with_check(act: Act, beat: Beat, timeline: Timeline) -> Act:
    """Return the animation with the check of the beat's AppendEntries. The result appears when the message arrives."""
    if not beat.is_about("message", "log.drop", "log.catchup"):
        return act
    position = timeline.step_start(beat.first_position)
    event = timeline.event(position)
    if not isinstance(event, MessageReceived) or not (asked := check_in(event.message, str(event.node))):
        return act
    done = replace(asked, matches=_matches(asked, timeline, position))
    asked = with_failed_checks(asked, timeline, position)
    if not done.matches:  # After a match, new entries replace the ones that failed.
        done = replace(done, failed=asked.failed)
    flights = tuple(replace(it, stays=False) for it in act.flights)  # The check shows what the message has said.
    start, end = (replace(it, lit=asked.index, also_lit=()) for it in (act.start, act.end))
    conflict = min((it.index for _, it in end.deleted), default=end.lit)  # Highlight the cause of a deletion.
    return Act(replace(start, check=asked), replace(end, check=done, lit=conflict), flights)


def with_coming_check(act: Act, arrival: Event) -> Act:
    """Return the animation of a message that stops before its `arrival`. A frame marks the entry that it checks."""
    assert isinstance(arrival, MessageReceived)
    assert arrival.message is not None
    flight = replace(look_of(arrival.message, arrival.sender, str(arrival.node)).flight, stays=True)
    if not (check := check_in(arrival.message, flight.target)):
        return replace(act, flights=(flight,))
    picture = replace(act.end, check=replace(check, is_in_message=True), lit=check.index)
    text = check.words
    if flight.kind == "entry":
        text = tr("{question} If yes, store {entry}.", question=text, entry=flight.text)
    return Act(picture, picture, (replace(flight, kind="ask", text=text, term=arrival.message.term, is_paired=True),))


def with_check_answer(act: Act) -> Act:
    """Return the animation in which a message answers the check. Both messages stay in the picture."""
    if act.end.check is None:
        return act
    if act.end.check.matches and any(it.kind == "entry" for it in act.flights):
        return act  # The answer would leave before the picture shows the stored entry.
    check = replace(act.end.check, matches=None, is_in_message=True)
    sent = next(it for it in act.flights if it.target == check.node)
    term = next(row.term for row in act.end.rows if row.name == sent.source)
    request = Flight("ask", sent.source, sent.target, check.words, term or 0)
    kind, words = ("ask", YES) if act.end.check.matches else ("no", NO)
    answer = Flight(kind, request.target, request.source, words, request.term, back=True, after_ms=ROUND_TRIP_MS)
    flights = tuple(replace(it, stays=True, is_paired=True) for it in (request, answer))
    return Act(replace(act.start, check=check), replace(act.end, check=check), flights)


def with_commit_indices(act: Act, beat: Beat, timeline: Timeline) -> Act:
    """Return the animation with the commit index of each node."""

    def marked(picture: Picture) -> Picture:
        nodes = timeline.state(picture.position).nodes
        return replace(
            picture, rows=tuple(replace(it, commit_index=nodes[it.name].commit_index) for it in picture.rows)
        )

    return act.changed(marked)


def with_removed_nodes(act: Act, beat: Beat, timeline: Timeline) -> Act:
    """Label each node that a committed list has removed, if the node's log ends before this list."""

    def labelled(picture: Picture) -> Picture:
        nodes = timeline.state(picture.position).nodes.values()
        committed = [it for it in nodes if 0 < it.config_index <= it.commit_index]
        removed = {
            node.name
            for node in nodes
            for it in committed
            if (node.name in voters_of(node.config) and node.log.last_index < it.config_index) or node is it
            if node.name not in (*voters_of(it.config), *it.config.learners)
        }
        rows = (replace(it, group=tr("removed")) if it.name in removed and it.log else it for it in picture.rows)
        return replace(picture, rows=tuple(rows))

    return act.changed(labelled)


def with_voter_roles(act: Act, beat: Beat, timeline: Timeline) -> Act:
    """Label the old and the new voters during joint consensus. At other times, label the nodes that have no vote."""

    def label(row: Row, config: Config | None) -> str:
        if row.is_learner:
            return tr("not a voter")
        if config is None or not config.outgoing:
            return ""
        return _JOINT_LABELS.get((row.name in config.outgoing, row.name in config.voters), "")

    def labelled(picture: Picture) -> Picture:
        return replace(
            picture, rows=tuple(replace(it, group=it.group or label(it, picture.config)) for it in picture.rows)
        )

    return act.changed(labelled)


def without_pale_nodes(act: Act, beat: Beat, timeline: Timeline) -> Act:
    """Show all nodes in their full colours. A pale node can look broken."""
    return act.changed(Picture.without_pale_nodes)


def with_leases(act: Act, beat: Beat, timeline: Timeline) -> Act:
    """Label the leader of the lowest term with the rest of its read lease, on its own clock."""

    def remark(node: Node, cluster: Cluster) -> str:
        parameters = cluster.parameters
        oldest = min(cluster.leaders(), key=lambda it: it.current_term, default=None)
        is_whole = "lease-without-drift" in cluster.off
        lease_us = parameters.election_timeout_min_us if is_whole else parameters.read_lease_us
        left_us = lease_us - lease_age_us(node, cluster)
        return tr("lease: {time} ms left", time=round(left_us / 1000)) if node is oldest and left_us > 0 else ""

    return _with_remarks(act, timeline, remark)


def with_snapshot_terms(act: Act, beat: Beat, timeline: Timeline) -> Act:
    """Label a snapshot with its term if another log has a different term at the snapshot's last index."""

    def labelled(picture: Picture) -> Picture:
        entries = {(it.index, it.term) for row in picture.rows for it in row.log}
        rows = (
            replace(row, shows_snapshot_term=True)
            if any(index == row.snapshot and term != row.snapshot_term for index, term in entries)
            else row
            for row in picture.rows
        )
        return replace(picture, rows=tuple(rows))

    return act.changed(labelled)


def with_unsaved_entries(act: Act, beat: Beat, timeline: Timeline) -> Act:
    """Label each node whose disk lacks the last entry."""
    text = tr("not on disk yet")
    return _with_remarks(act, timeline, lambda node, _: text if node.durable_index < node.log.last_index else "")


def with_snapshot_ends(act: Act, beat: Beat, timeline: Timeline) -> Act:
    """Label each node whose snapshot goes further than the block of its deleted entries."""

    def remark(node: Node, _: Cluster) -> str:
        end = node.snapshot.index if node.snapshot else 0
        return tr("{node}'s snapshot: 1–{index}", node=node.name, index=end) if end > node.log.snapshot_index else ""

    return _with_remarks(act, timeline, remark)


def _with_remarks(act: Act, timeline: Timeline, remark: Callable[[Node, Cluster], str]) -> Act:
    def labelled(picture: Picture) -> Picture:
        cluster = timeline.state(picture.position)
        return replace(
            picture,
            rows=tuple(replace(it, remark=it.remark or remark(cluster.nodes[it.name], cluster)) for it in picture.rows),
        )

    return act.changed(labelled)


def with_conflict(act: Act, beat: Beat, timeline: Timeline) -> Act:
    """Highlight the first index at which two different entries are committed."""
    committed = {(it.index, it.term) for row in act.end.rows for it in row.log if it.state == "committed"}
    indices = [index for index, _ in committed]
    first = min((it for it in indices if indices.count(it) > 1), default=act.end.lit)
    return replace(act, end=replace(act.end, lit=first))


def with_own_commits(act: Act, beat: Beat, timeline: Timeline) -> Act:
    """Fill only the entries that their own node counts as committed. Also add the labels of `with_commit_news`."""
    return with_commit_news(act, beat, timeline).changed(lambda it: _as_each_node_knows(it, timeline))


def with_commit_news(act: Act, beat: Beat, timeline: Timeline) -> Act:
    """Label each node whose last entry is committed, if the node doesn't know of this commit.

    If two leaders have committed different entries at one index, this label would be unclear, so no node gets it.
    """

    def labelled(picture: Picture) -> Picture:
        logs, rows = [row.log for row in _as_each_node_knows(picture, timeline).rows], []
        committed = {(it.index, it.text) for log in logs for it in log if it.state == "committed"}
        has_conflict = len(committed) > len({index for index, _ in committed})
        label = "" if has_conflict else tr("doesn't know of the commit")
        for row, log in zip(picture.rows, logs, strict=True):
            remark = label if not row.fault and log and log[-1].state == "untold" else ""
            rows.append(replace(row, remark=row.remark or remark))
        return replace(picture, rows=tuple(rows))

    start, end = labelled(act.start), labelled(act.end)
    if beat.is_about("message") and any(
        old.remark and not new.remark for old, new in zip(start.rows, end.rows, strict=False)
    ):
        # The message brings the news of a commit. Its check would distract from this news.
        flights = tuple(replace(it, text=tr_as("flight", "committed"), stays=True) for it in act.flights)
        return Act(replace(start, check=None), replace(end, check=None), flights)
    return Act(start, end, act.flights)


def _as_each_node_knows(picture: Picture, timeline: Timeline) -> Picture:
    nodes = timeline.state(picture.position).nodes
    # `commits` has the position of each node's last commit. Its log at that time has the entries that it committed.
    commits = {timeline.event(at).node: at for at in timeline.postings("CommitAdvanced") if at <= picture.position}
    rows = []
    for row in picture.rows:
        can_differ = row.log and row.name in commits and timeline.postings("LogTruncated")
        old_log = (timeline.state(commits[row.name]).nodes if can_differ else nodes)[row.name].log
        rows.append(replace(row, log=tuple(_as_known(it, nodes[row.name], old_log) for it in row.log)))
    return replace(picture, rows=tuple(rows))


def _as_known(cell: Cell, node: Node, old_log: Log) -> Cell:
    """Fill an entry if its node has committed it. Without a rule, a node can replace the entries of its `old_log`."""
    is_replaced = old_log.term_at(cell.index) not in (cell.term, None)
    if cell.state != "lost" and not (is_beyond_commit(node, cell.index) or is_replaced):
        return replace(cell, state="committed")
    return replace(cell, state="untold") if cell.state == "committed" else cell


def with_broken_links(act: Act, beat: Beat, timeline: Timeline) -> Act:
    """Return the animation with the broken links inside each part of the network.

    A single leader or candidate already shows its own broken links. If it has some and is in a middle row, several
    other curves would cross them and look like more of them. In an election, there is room for only one.
    If most links are broken in both directions, the picture shows the working links instead.
    """

    def marked(picture: Picture) -> Picture:
        forward = [it for it in picture.rows if it.role != "follower"]
        single = forward[0] if len(forward) == 1 else None
        is_cut, side = timeline.state(picture.position).is_cut, picture.sides()
        links = [it for it in combinations([row.name for row in picture.rows], 2) if side[it[0]] == side[it[1]]]
        broken = [it for it in links if is_cut(*it) or is_cut(*reversed(it))]
        working = tuple(it for it in links if not (is_cut(*it) and is_cut(*reversed(it))))
        has_one_way_link = len(working) + len(broken) > len(links)  # Such a link is in both lists.
        is_sparse = broken and not has_one_way_link and len(working) < comb(len(picture.rows), 2) / 2
        if is_sparse and not picture.arrows():
            return replace(picture, working=working)
        others = tuple(it for it in broken if single is None or single.name not in it)
        if len(others) > 1 and (picture.arrows() or (single in picture.rows[1:-1] and len(others) < len(broken))):
            return picture
        one_way = tuple((a, b) for it in others for a, b in (it, it[::-1]) if not is_cut(b, a))
        return replace(picture, broken=others, one_way=one_way)

    return act.changed(marked)


def with_late_votes(act: Act, beat: Beat, timeline: Timeline) -> Act:
    """Return the animation of a win, with a label for each vote that the winner hasn't counted."""
    if not beat.is_about("elect.win") or not act.end.arrows():
        return act
    name, cluster = beat.node, timeline.state(act.end.position)
    uncounted = [it for it in uncounted_voters(cluster, name) if not cluster.is_cut(it, name)]
    late = tuple(it.name for it in act.end.rows if it.status == "up" and it.name in uncounted)
    return replace(act, end=replace(act.end, late_voters=late))


def with_request_numbers(act: Act, beat: Beat, timeline: Timeline) -> Act:
    """Return the animation in which each entry of a session begins with its request number, such as "#1"."""
    nodes = (node for it in (act.start, act.end) for node in timeline.state(it.position).nodes.values())
    numbers = {(it.index, it.term): f"#{it.sequence} " for node in nodes for it in node.log if it.client}

    def labelled(cell: Cell) -> Cell:
        text = numbers.get((cell.index, cell.term), "") + cell.command
        return replace(cell, text=cut(text, _LONGEST_LABEL), command=text)

    return _with_labels(act, labelled)


def with_short_commands(act: Act, beat: Beat, timeline: Timeline) -> Act:
    """Return the animation in which a small box shows a command's effect.

    "if x==1 then x=2" becomes "x=2?". After the commit, it becomes "x=2" or "check fails".
    """
    applied = map(timeline.event, timeline.postings("EntryApplied"))
    failed = {it.index for it in applied if isinstance(it, EntryApplied) and it.result.outcome == "else"}

    def labelled(cell: Cell) -> Cell:
        text, is_committed = re.sub(r"^lease | @\w+$", "", cell.command), cell.state == "committed"  # not translated
        if is_committed and cell.index in failed:
            text = tr("check fails")
            return replace(cell, text=text, command=f"{text}: {cell.command}")
        if found := re.fullmatch(r"if .*? then (.*; )?(.*)", text):  # not translated
            earlier_effects, last_effect = found.groups()
            text = ("…" if earlier_effects else "") + last_effect + ("" if is_committed else "?")
        return replace(cell, text=cut(text, _LONGEST_LABEL))

    return _with_labels(act, labelled)


def _with_labels(act: Act, labelled: Callable[[Cell], Cell]) -> Act:
    """Return the animation with new labels for the entries of clients, and with wide boxes."""

    def marked(picture: Picture) -> Picture:
        rows = tuple(
            replace(row, log=tuple(labelled(it) if it.command else it for it in row.log)) for row in picture.rows
        )
        return replace(picture, rows=rows, longest=_LONGEST_LABEL)

    return act.changed(marked)
