"""Show what each node knows about the commits."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from msgspec.structs import replace

from raftlab.language import tr, tr_as
from raftlab.scene.acts.director import Act
from raftlab.scene.picture import Picture
from raftlab.scene.stage import is_beyond_commit

if TYPE_CHECKING:
    from raftlab.core.log import Log
    from raftlab.core.model import Node
    from raftlab.scene.picture import Cell
    from raftlab.scene.story import Beat
    from raftlab.trace import Timeline

_REGULAR: Final = tr_as("flight", "regular message")


def with_commit_indices(act: Act, beat: Beat, timeline: Timeline) -> Act:
    """Return the animation with the commit index of each node. A crashed node has none."""

    def marked(picture: Picture) -> Picture:
        nodes = timeline.state(picture.position).nodes
        indices = {it.name: nodes[it.name].commit_index for it in picture.rows if it.status != "crashed"}
        return picture.with_each_row(lambda it: replace(it, commit_index=indices.get(it.name)))

    return act.changed(marked)


def with_conflict(act: Act, beat: Beat, timeline: Timeline) -> Act:
    """Highlight the first index at which two different entries are committed, if there is one."""
    committed = {(it.index, it.term) for row in act.end.rows for it in row.log if it.state == "committed"}
    indices = [index for index, _ in committed]
    first = min((it for it in indices if indices.count(it) > 1), default=act.end.lit)
    return replace(act, end=replace(act.end, lit=first))


def with_own_commits(act: Act, beat: Beat, timeline: Timeline) -> Act:
    """Fill only the entries that their own node counts as committed. Also add the labels of `with_commit_news`."""
    return with_commit_news(act, beat, timeline).changed(lambda it: _as_each_node_knows(it, timeline))


def with_commit_news(act: Act, beat: Beat, timeline: Timeline) -> Act:
    """Label each node that has a committed entry, but doesn't know of this commit.

    If two leaders have committed different entries at one index, this label would be unclear, so no node gets it.
    """

    def labelled(picture: Picture) -> Picture:
        logs, rows = [row.log for row in _as_each_node_knows(picture, timeline).rows], []
        committed = {(it.index, it.text) for log in logs for it in log if it.state == "committed"}
        has_conflict = len(committed) > len({index for index, _ in committed})
        last = max((it.index for log in logs for it in log), default=0)
        for row, log in zip(picture.rows, logs, strict=True):
            remark = ""
            untold = [it.index for it in log if it.state == "untold"]
            if untold and not (has_conflict or row.fault):
                remark = tr("doesn't know of the commit")
                if untold[-1] < last:  # The label is in the column of a later entry, and could seem to mean that one.
                    remark = tr("doesn't know of entry {index}'s commit", index=untold[-1])
            rows.append(replace(row, remark=row.remark or remark))
        return replace(picture, rows=tuple(rows))

    start, end = labelled(act.start), labelled(act.end)
    removes_label = any(old.remark and not new.remark for old, new in zip(start.rows, end.rows, strict=False))
    if beat.is_about("message") and removes_label:
        # The message brings the news of a commit. Its check would distract from this news.
        flights = tuple(replace(it, text=_REGULAR, stays=True) for it in act.flights)
        return Act(replace(start, check=None), replace(end, check=None), flights)
    return Act(start, end, act.flights)


def with_message_name(act: Act, beat: Beat, timeline: Timeline) -> Act:
    """Give the "regular message" of `with_commit_news` its name from the paper."""
    name = "AppendEntries"  # not translated
    return replace(act, flights=tuple(replace(it, text=name) if it.text == _REGULAR else it for it in act.flights))


def _as_each_node_knows(picture: Picture, timeline: Timeline) -> Picture:
    """Return the picture in which an entry is "committed" only if its own node knows this."""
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
    """Fill an entry if its node has committed it. `old_log` was the node's log at its last commit."""
    # If a rule of Raft is off, a node can replace a committed entry. It hasn't committed the new entry.
    is_replaced = old_log.term_at(cell.index) not in (cell.term, None)
    if cell.state != "lost" and not (is_beyond_commit(node, cell.index) or is_replaced):
        return replace(cell, state="committed")
    return replace(cell, state="untold") if cell.state == "committed" else cell
