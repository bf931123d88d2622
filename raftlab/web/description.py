"""Describe the picture of a cluster in words: all of it for a screen reader, and some labels for a phone."""

from __future__ import annotations

from collections.abc import Collection, Iterator
from itertools import pairwise
from typing import Final

from raftlab.language import listed, sentences, tr, tr_count
from raftlab.scene.drawing import label_keys
from raftlab.scene.drawing.logs import last_terms
from raftlab.scene.lecture.tickets import ticket_labels
from raftlab.scene.picture import NO, UNTOLD, WRONG_COMMIT, Picture, Row
from raftlab.scene.reach import share_of
from raftlab.web.elements import Element, tag

_STATES: Final = {
    "up": tr("{name} is running."),
    "follower": tr("{name} is a follower."),
    "unknown": tr("The role of {name} is not known."),
    "former": tr("{name} is a follower."),
    "candidate": tr("{name} is a candidate."),
    "pre-candidate": tr("{name} is a pre-candidate."),
    "leader": tr("{name} is the leader."),
    "last-leader": tr("{name} is the last known leader."),
    "old": tr("{name} is an old leader."),
    "learner": tr("{name} is not a voter."),
    "unlisted": tr("{name} counts itself as a voter, but {leader} doesn't count it."),
    "crashed": tr("{name} is down."),  # Not "crashed": a real node also has this status after a clean stop.
    "paused": tr("{name} is paused."),
    "new": tr("{name} has not started."),
}
_ENTRIES: Final = {
    "committed": tr("Entry {entry} is marked as committed."),
    "waiting": tr("Entry {entry} isn't known to be committed."),
    "lost": tr("Entry {entry} is deleted."),
}


def description(shown: Picture) -> Element:
    """Return a hidden list that describes the picture for a screen reader."""
    lines = [row.words or sentences(*_row_in_words(row, shown)) for row in shown.rows]
    if shown.cuts:
        lines.append(tr("The network has a partition."))
        for start, stop in pairwise((0, *shown.cuts, len(shown.rows))):
            names = ", ".join(row.name for row in shown.rows[start:stop])
            lines.append(tr("One part contains {names}.", names=names))
    if shown.check:
        lines.append(
            tr("The leader's check at {node}: {quotation}", node=shown.check.node, quotation=shown.check.words)
        )
    for bar in shown.bars:
        label = share_of(len(bar.counted), len(bar.voters), "nodes") if bar.is_open and bar.blocked else bar.label
        lines.append(tr("{node}: {quotation}", node=bar.node, quotation=label))
    if (client := shown.client) and client.name == tr("client"):
        lines.append(tr("Client at {node}: {words}", node=client.node, words=client.words))
    elif client:
        lines.append(tr("Client {name}, at {node}: {words}", name=client.name, node=client.node, words=client.words))
    if tickets := ticket_labels(shown):
        lines.append(f"{tr('Sold tickets:')} {'; '.join(tickets.values())}")
    return tag("ul.unseen", (tag("li", line) for line in lines))


def missing_labels(shown: Picture, drawn: Collection[str]) -> Iterator[str]:
    """Yield the important labels that a narrow picture has no room for. `drawn` has the keys of its shapes."""
    if sides := last_terms(shown):
        one, other = (f"{tr('term {term}', term=term)} ({listed(names)})" for term, names in sides)
        yield from (tr("The last entries:"), f"{one} {'>' if sides[0] > sides[1] else '<'} {other}")
    nodes: dict[str, list[str]] = {}  # Nodes with the same label share one line.
    for name, reason in shown.reasons:
        if reason != NO and label_keys.tag_line(label_keys.refusal(name), 1) not in drawn:
            nodes.setdefault(reason, []).append(name)
    for name in (it for it in shown.late_voters if label_keys.late_vote(it) not in drawn):
        nodes.setdefault(tr("yes (late)"), []).append(name)
    for row in shown.rows:
        if row.group and {label_keys.group(row.name), label_keys.group_line(row.name, 0)}.isdisjoint(drawn):
            nodes.setdefault(row.group, []).append(row.name)
    for label, names in nodes.items():
        yield tr("{node}: {quotation}", node=listed(names), quotation=f"“{label}”")
    deleted: dict[tuple[str, ...], list[str]] = {}
    for name in dict(shown.deleted):
        if label_keys.deleted(name) not in drawn:
            deleted.setdefault(tuple(str(it.index) for node, it in shown.deleted if node == name), []).append(name)
    for indices, names in deleted.items():
        entries = listed(indices) if len(indices) < 3 else f"{indices[0]}–{indices[-1]}"
        yield tr_count(
            "{nodes} deleted the old entry {indices}.", "{nodes} deleted the old entries {indices}.", len(indices),
            nodes=listed(names), indices=entries,
        )  # fmt: skip
    if (links := working_links(shown)) and not any(it.startswith(label_keys.MAP) for it in drawn):
        yield links
    for client in (it for it in shown.clients if label_keys.client_name(it.name) not in drawn):
        name = client.name if client.has_left else tr("{client} (at {node})", client=client.name, node=client.node)
        yield tr("{node}: {quotation}", node=name, quotation=client.words)


def working_links(shown: Picture) -> str:
    """Return the links of the picture's map in words, or "" if there are none."""
    running = {it.name for it in shown.rows if it.status != "crashed"}
    links = ", ".join(f"{one}–{other}" for one, other in shown.on_map if {one, other} <= running)
    return links and tr("{node}: {quotation}", node=tr("links that work"), quotation=links)


def _row_in_words(row: Row, shown: Picture) -> Iterator[str]:
    role: str = "learner" if row.is_learner and row.role == "follower" else row.shown_role
    if role == "learner" and row.unlisted_by:
        role = "unlisted"
    if role == "candidate" and row.is_pre_candidate:
        role = "pre-candidate"
    if role == "leader" and shown.is_from_log_files:
        role = "last-leader"
    if shown.without_roles and role == "follower":
        role = "up"
    if row.is_role_unknown and role == "follower":
        role = "unknown"
    state = role if row.status == "up" else "new" if row.never_ran else row.status
    yield _STATES[state].format(name=row.name, leader=row.unlisted_by)
    if row.is_removed:
        yield tr("{name} was removed from the cluster.", name=row.name)
    if row.term is not None and not shown.without_terms:
        yield tr("Its term is {term}.", term=row.term)
    if row.time_left:
        yield tr("Its election timer runs out in {time}.", time=row.time_left)
    for label in filter(None, (row.fault, row.remark, row.memory_line)):
        yield tr("Its label says: “{label}”.", label=label)
    if shown.is_cut(row):
        yield tr("At least one of its links is cut.")
    if row.snapshot:
        yield tr("A snapshot replaces its log up to entry {snapshot}.", snapshot=row.snapshot)
    if row.last and row.last != UNTOLD:
        yield tr("Its last entry is {last}.", last=row.last)
    for cell in row.log:
        text = cell.whole_label
        entry = f"{cell.index} ({text})"
        if not shown.without_terms:
            entry = tr("{index} ({text}, term {term})", index=cell.index, text=text, term=cell.term)
        if shown.without_roles or row.fault == WRONG_COMMIT:
            yield tr("It has entry {entry}.", entry=entry)
        else:
            yield _ENTRIES.get(cell.state, _ENTRIES["waiting"]).format(entry=entry)
