"""Write the notes that explain the marks in the debug page's picture."""

from __future__ import annotations

from collections.abc import Sequence

from raftlab.core.model import is_etcd_id
from raftlab.core.quorum import majority
from raftlab.core.screen_text import screen_text
from raftlab.language import listed, sentences, tr
from raftlab.scene.picture import Picture
from raftlab.scene.short_names import short_name
from raftlab.web.elements import Child, marked, tag


def snapshot_note(shown: Picture) -> Child:
    """Return a note that explains the bar of a snapshot and the stripes for older entries, if the picture has them."""
    if not shown.columns:
        return None
    first, notes = shown.columns[0], []
    if any(row.snapshot >= first for row in shown.rows):
        notes.append(tr("A bar at the start of a log is a snapshot. It replaces all entries up to the end of the bar."))
    if first > 1 and any(row.snapshot < first and (row.log or row.snapshot) for row in shown.rows):
        text = tr(
            "Thin stripes at the left of a log mark everything before index {index}. "
            "This can be older entries or a snapshot."
        )
        notes.append(text.format(index=first))
    if any(row.has_newer for row in shown.rows):
        notes.append(
            tr("A log with thin stripes at the right has more entries after index {index}.", index=shown.columns[-1])
        )
    return bool(notes) and tag("p.muted.snapshot-note", marked(sentences(*notes)))


def picture_notes(shown: Picture, group: str, without_lines: Sequence[str] = (), *, is_own_raft: bool = False) -> Child:
    """Return a note that explains the names and the colours of the nodes, and the rare marks that the picture has."""
    notes = []
    if group:
        notes.append(tr("The picture shows only one Raft group: {group}.", group=screen_text(group)))
    # The diagnosis explains the short form of an ID, and a label explains a name such as "n1+".
    names = (row.name for row in shown.rows if not is_etcd_id(row.name) and not row.name.endswith("+"))
    if name := next((it for it in names if short_name(it) != it), ""):
        notes.append(screen_text(tr("In the picture, `{short}` means {node}.", short=short_name(name), node=name)))
    drawn = [row.name for row in shown.rows]
    notes.append(tr("A node's colour and number show its term. Only a leader has a crown."))
    if is_own_raft and any(row.log for row in shown.rows):
        notes.append(tr("A node's entries are filled up to its own commit index. Later entries are dashed."))
        notes.append(screen_text(shown.restart_note))
    at_the_left = [row for row in shown.rows if row.role != "follower"]
    if any(row.role == "former" for row in at_the_left):
        notes.append(tr("Each bar shows the votes for one node."))
    elif 0 < len(at_the_left) < len(shown.rows):
        notes.append(tr("A node moves to the left when it leads or asks for votes."))
    if twice := next((bar.twice for bar in shown.bars if bar.twice), ""):
        notes.append(screen_text(tr("{node} has voted twice. A red border marks these two votes.", node=twice)))
    if any(row.role == "old" for row in shown.rows):
        notes.append(tr("A grey crown and a grey ring mark an old leader. Another node has won a higher term."))
    if absent := [it for it in without_lines if it not in drawn]:
        text = tr("The picture leaves out the nodes without log lines: {nodes}.", nodes=listed(absent))
        notes.append(screen_text(text))
    if any(row.term is None for row in shown.rows):
        notes.append(tr("`?` means that raftlab doesn't know the node's term."))
    if any(row.status == "crashed" and not (row.is_stopped or row.never_ran) for row in shown.rows):
        notes.append(tr("A red cross marks a node that is down."))
        if not is_own_raft:
            notes.append(tr("The cross stays until the node has restarted successfully."))
    if any(row.is_stopped for row in shown.rows):
        notes.append(tr("A grey square marks a node that has stopped, or that is still starting."))
    candidates = {row.name for row in shown.rows if row.role == "candidate"}
    groups = {bar.voters for bar in shown.bars if bar.node in candidates}  # Joint consensus has two groups.
    if len(groups) == 1 and (size := len(groups.pop())) > 1:
        notes.append(tr("A candidate needs {needed} of the {size} possible votes.", needed=majority(size), size=size))
    if any(row.is_pre_candidate for row in shown.rows):
        ring = tr("A ring with `?` marks a pre-candidate. This node asks the others whether it could win an election.")
        notes.append(ring)
    return tag("p.muted.snapshot-note", marked(sentences(*notes)))
