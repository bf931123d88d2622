"""Show what each node knows about the commits."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from msgspec.structs import replace

from raftlab.core.log import Entry
from raftlab.core.model import LEADER
from raftlab.language import tr, tr_as
from raftlab.scene.acts.director import Act
from raftlab.scene.marks import Marks
from raftlab.scene.picture import WRONG_COMMIT, Picture
from raftlab.scene.stage import is_beyond_commit

if TYPE_CHECKING:
    from raftlab.scene.picture import CellState, Row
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
    """Highlight the first index at which two different entries are committed, and give these entries red frames."""
    committed = {(it.index, it.term) for row in act.end.rows for it in row.log if it.state == "committed"}
    indices = [index for index, _ in committed]
    if not (first := min((it for it in indices if indices.count(it) > 1), default=0)):
        return act
    cells = ((row.name, it) for row in act.end.rows for it in row.log if it.state == "committed")
    marked = Marks(entries=tuple((name, first) for name, it in cells if it.index == first))
    return replace(act, end=replace(act.end, lit=first, marked=marked))


def with_exact_commits(act: Act, beat: Beat, timeline: Timeline) -> Act:
    """Fill each entry that any node has committed. Label each node with a commit that no leader has made.

    The usual picture identifies an entry by its index and term. If a rule is off, its command can still differ.
    """

    def exact(picture: Picture) -> Picture:
        nodes, unknown = timeline.state(picture.position).nodes, _unknown_commits(picture, timeline)
        committed, by_leaders = set[Entry](), set[Entry]()
        for at in (it for it in timeline.postings("CommitAdvanced") if it <= picture.position):
            node = timeline.state(at).nodes[str(timeline.event(at).node)]
            entries = {it for it in node.log if it.index <= node.commit_index}
            committed |= entries
            by_leaders |= entries if node.role is LEADER else set()

        def marked(row: Row) -> Row:
            node = nodes[row.name]
            stored = {it.index: node.log.entry(it.index) for it in row.log if it.state != "lost"}
            states: dict[int, CellState] = {
                at: "committed" if it in committed else "waiting" for at, it in stored.items()
            }
            row = replace(row, log=tuple(replace(it, state=states.get(it.index, it.state)) for it in row.log))
            if any(it not in by_leaders and at not in unknown[row.name] for at, it in stored.items()):
                return replace(row, fault=WRONG_COMMIT)
            return row

        return picture.with_each_row(marked)

    return act.changed(exact)


def with_commit_news(act: Act, beat: Beat, timeline: Timeline) -> Act:
    """Label each node that has a committed entry, but doesn't know of this commit.

    If two leaders have committed different entries at one index, this label would be unclear, so no node gets it.
    """

    def labelled(picture: Picture) -> Picture:
        unknown, rows = _unknown_commits(picture, timeline), []
        cells = [(row.name, it) for row in picture.rows for it in row.log]
        committed = {(it.index, it.text) for name, it in cells if it.state != "lost" and it.index not in unknown[name]}
        has_conflict = len(committed) > len({index for index, _ in committed})
        last = max((it.index for _, it in cells), default=0)
        for row in picture.rows:
            remark = ""
            untold = [it.index for it in row.log if it.state == "committed" and it.index in unknown[row.name]]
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


def _unknown_commits(picture: Picture, timeline: Timeline) -> dict[str, set[int]]:
    """Return, for each node, the indices of the visible entries that this node doesn't count as committed."""
    nodes = timeline.state(picture.position).nodes
    # `commits` has the position of each node's last commit. Its log at that time has the entries that it committed.
    commits = {timeline.event(at).node: at for at in timeline.postings("CommitAdvanced") if at <= picture.position}
    found = {}
    for row in picture.rows:
        can_differ = row.log and row.name in commits and timeline.postings("LogTruncated")
        old_log = (timeline.state(commits[row.name]).nodes if can_differ else nodes)[row.name].log
        # If a rule of Raft is off, a node can replace a committed entry. It hasn't committed the new entry.
        replaced = {it.index for it in row.log if old_log.term_at(it.index) not in (it.term, None)}
        found[row.name] = replaced | {it.index for it in row.log if is_beyond_commit(nodes[row.name], it.index)}
    return found
