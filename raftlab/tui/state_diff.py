"""Lists the differences between two states of a cluster: in the nodes, their logs and the network."""

from __future__ import annotations

from typing import Final

from msgspec import Struct
from rich.cells import cell_len

from raftlab.core.log import UNKNOWN, Entry, Log
from raftlab.core.model import Cluster, Node
from raftlab.core.widths import padded
from raftlab.language import tr, tr_as
from raftlab.scene.cells import BOLD
from raftlab.tui.pane import Line, Piece
from raftlab.view.message_words import entry_text
from raftlab.view.node_words import node_facts

_FEW: Final = 4
"""Up to this many similar changes in a row get a line each. A longer series gets only one line."""


class EntryChange(Struct, frozen=True):
    """The old and the new entry at one index. None means that the log has no entry there."""

    index: int
    old: Entry | None
    new: Entry | None

    def is_followed_by(self, other: EntryChange) -> bool:
        """Return whether `other` is at the next index, and has the same old term and the same new term."""
        terms, other_terms = ((_term(it.old), _term(it.new)) for it in (self, other))
        return other.index == self.index + 1 and terms == other_terms


def _term(entry: Entry | None) -> int | None:
    return None if entry is None else entry.term


def entry_changes(old: Log, new: Log) -> list[EntryChange]:
    """Return the entries that differ. Skip those that either log has compacted."""
    first = max(old.snapshot_index, new.snapshot_index) + 1
    was = old.between(first, _last(old))
    now = new.between(first, _last(new))
    # Most entries of a long log are the same.
    shared = zip(was, now, strict=False)
    same = next((place for place, (one, other) in enumerate(shared) if one != other), min(len(was), len(now)))
    before = {entry.index: entry for entry in was[same:]}
    after = {entry.index: entry for entry in now[same:]}
    return [
        EntryChange(index, before.get(index), after.get(index))
        for index in sorted(before.keys() | after.keys())
        if before.get(index) != after.get(index)
    ]


def _last(log: Log) -> int:
    """Return the index of the last entry that the trace shows, or 0."""
    return max((it.index for it in log.tail(1)), default=0)


def entry_lines(changes: list[EntryChange]) -> list[Line]:
    """Return a line for each change. A long series of similar changes gets only one line."""
    found: list[Line] = []
    for series in _series(changes):
        first, last = series[0], series[-1]
        if len(series) <= _FEW:
            found += [_entry_line(f"log[{it.index}]", _text(it.old), _text(it.new)) for it in series]
        else:
            text = tr("{count:,} entries of term {term}")
            old, new = (
                "" if it is None else text.format(count=len(series), term=it.term) for it in (first.old, first.new)
            )
            found.append(_entry_line(f"log[{first.index:,} … {last.index:,}]", old, new))
    return found


def _series(changes: list[EntryChange]) -> list[list[EntryChange]]:
    """Group the similar changes at neighbouring indexes."""
    found: list[list[EntryChange]] = []
    for change in changes:
        if not (found and found[-1][-1].is_followed_by(change)):
            found.append([])
        found[-1].append(change)
    return found


def _entry_line(where: str, old: str, new: str) -> Line:
    """Return the line for added, removed or overwritten entries. An empty text means that there is no entry."""
    head = Piece(f"  {where}  ", "muted")
    if not old:
        return head, Piece(f"+ {new}", "ink", BOLD)
    if not new:
        return head, Piece(f"- {old}  " + tr_as("entry", "removed"), "bad_text")
    note = Piece("  " + tr_as("entry", "overwritten"), "bad_text")
    return head, Piece(old, "bad_text"), Piece(" → ", "muted"), Piece(new, "ink", BOLD), note


def _text(entry: Entry | None) -> str:
    return "" if entry is None else tr("term {term} {entry}", term=entry.term, entry=entry_text(entry)).rstrip()


def node_lines(old: Node | None, new: Node) -> list[Line]:
    """Return lines with the differences between two states of a node. The list is empty if nothing differs."""
    was, now = (node_facts(old) if old is not None else {}), node_facts(new)
    fields = [field for field in dict.fromkeys([*now, *was]) if was.get(field) != now.get(field)]
    width = max(map(cell_len, fields), default=0)
    lines: list[Line] = [
        _field_line(f"  {padded(field, width)}  ", was.get(field, ""), now.get(field, "")) for field in fields
    ]
    if old is not None and UNKNOWN not in (old.log, new.log):
        lines += entry_lines(entry_changes(old.log, new.log))
    elif old is None and new.log is not UNKNOWN:
        lines += entry_lines([EntryChange(entry.index, None, entry) for entry in new.log])
    return [(Piece(new.name, "gold_text", BOLD),), *lines] if lines else []


def _field_line(head: str, old: str, new: str) -> Line:
    if not old:
        return Piece(head, "muted"), Piece(f"+ {new}", "ink", BOLD)
    if not new:
        return Piece(head, "muted"), Piece(f"- {old}", "bad_text")
    return Piece(head, "muted"), Piece(old, "muted"), Piece(" → ", "muted"), Piece(new, "ink", BOLD)


def cluster_lines(old: Cluster, new: Cluster) -> list[Line]:
    """Return lines with the differences in the nodes, the links and the messages that are on their way."""
    found: list[Line] = []
    for name, node in new.nodes.items():
        found += node_lines(old.nodes.get(name), node)
    was, now = _cuts(old), _cuts(new)
    links = [(f"{one} → {other}", tr_as("link", "cut")) for one, other in sorted(now - was)]
    links += [(f"{one} → {other}", tr_as("link", "repaired")) for one, other in sorted(was - now)]
    if links:
        found.append((Piece(tr("links"), "gold_text", BOLD),))
        found += [(Piece(f"  {link}  ", "muted"), Piece(state, "ink", BOLD)) for link, state in links]
    if old.flights.keys() != new.flights.keys():
        found.append((Piece(tr("network"), "gold_text", BOLD),))
        found.append(_field_line(f"  {tr('messages in flight')}  ", str(len(old.flights)), str(len(new.flights))))
    return found


def _cuts(cluster: Cluster) -> set[tuple[str, str]]:
    return {(a, b) for a, ways in cluster.links.items() for b, link in ways.items() if link.cut}
