"""Find and draw the tickets in a lecture's story. A command such as `x=Ann` or `Ann` buys a ticket for Ann."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from msgspec import Struct

from raftlab.core.events import ClientAnswered, ClientAsked, CommitAdvanced, ReadAnswered
from raftlab.language import tr
from raftlab.scene.measure import width_of
from raftlab.scene.places import WIDE
from raftlab.scene.shapes import Box, Shape, Text
from raftlab.scene.words import is_person

if TYPE_CHECKING:
    from raftlab.scene.colours import Theme
    from raftlab.scene.picture import Cell, Picture
    from raftlab.trace import Timeline

_LEFT: Final = 756
"""The tickets begin at this x, so that they don't touch a bar, an option or a leader in the lowest row."""
_TOP: Final = 956
_SIZE: Final = 34


class Sale(Struct, frozen=True):
    """At `position`, `node` has told `client` that `command` is committed as the entry `index`.

    With `is_read`, the buyer got no answer at the commit, and has found the seat with a read.
    """

    position: int
    node: str
    client: str
    command: str
    index: int
    is_read: bool = False


def buyer_of(command: str) -> str:
    """Return the person for whom a command buys a ticket, or "" if it is another kind of command."""
    name = command.rpartition("=")[2]
    return name if is_person(name) else ""


def sales_in(timeline: Timeline) -> list[Sale]:
    """Return all sales of a run, in their order."""
    requests = map(timeline.event, timeline.postings("ClientAsked"))
    commands = {(it.client, it.sequence): it.text for it in requests if isinstance(it, ClientAsked) and not it.reads}
    found = []
    for position in timeline.postings("ClientAnswered"):
        it = timeline.event(position)
        assert isinstance(it, ClientAnswered)
        command = commands.get((it.client, it.sequence), "")
        if it.outcome == "ok" and buyer_of(command):
            found.append(Sale(position, str(it.node), it.client, command, it.index))
    return sorted([*found, *_late_sales(timeline)], key=lambda it: it.position)


def buyer_without_ticket(timeline: Timeline, entry: Cell) -> str:
    """Return the buyer of `entry`, if this buyer gets no ticket for it in the whole run. Otherwise return ""."""
    command = entry.command or entry.text
    is_sold = any(it.command == command for it in sales_in(timeline))
    return "" if is_sold else buyer_of(command)


def uncollected(timeline: Timeline, position: int, sales: list[Sale]) -> dict[str, int]:
    """Return the index of each buyer's command that is committed at `position`, but that no sale confirms.

    An answer to the buyer's request counts from the commit on. A read counts only after it has happened.
    """
    events = ((at, timeline.event(at)) for at in timeline.postings("CommitAdvanced") if at <= position)
    commits = [(it.index, at, str(it.node)) for at, it in events if isinstance(it, CommitAdvanced)]
    highest = {node: (index, at) for index, at, node in sorted(commits)}  # If a rule is off, nodes can disagree.
    entries = (
        it for node, (index, at) in highest.items() for it in timeline.state(at).nodes[node].log if it.index <= index
    )
    sold = {it.command for it in sales if it.position <= position or not it.is_read}
    return {it.text: it.index for it in entries if it.text not in sold and buyer_of(it.text)}


def _late_sales(timeline: Timeline) -> list[Sale]:
    """Return a sale for each buyer who reads a seat, and finds his or her own name."""
    found = []
    for position in timeline.postings("ReadAnswered"):
        it = timeline.event(position)
        if isinstance(it, ReadAnswered) and it.value == it.client:
            node, command = timeline.state(position).nodes[str(it.node)], f"{it.key}={it.client}"
            found += [
                Sale(position, node.name, it.client, command, entry.index, is_read=True)
                for entry in node.log
                if entry.text == command
            ]
    return found


def ticket_labels(picture: Picture) -> dict[str, str]:
    """Return a label for the command of each sold ticket, in the order of the log. Include `uncollected`."""
    labels = {it: tr("{ticket} (not told)", ticket=_label(it)) for it in picture.uncollected}
    labels |= {it: _label(it) for it in picture.tickets}
    return {it: labels[it] for it in (*picture.ticket_order, *labels) if it in labels}


def draw_tickets(picture: Picture, theme: Theme) -> list[Shape]:
    """Draw the sold tickets in a line below the logs. If they don't all fit, leave out the oldest ones."""
    labels = ticket_labels(picture)
    if not labels or picture.diagram == "newer-log":  # These example logs aren't part of the story.
        return []
    title, tickets = tr("Sold tickets:"), list(labels)
    widths = {it: width_of(labels[it], _SIZE, bold=True) + 36 for it in tickets}
    while tickets and _LEFT + width_of(title, _SIZE) + sum(widths[it] + 12 for it in tickets) > WIDE.right:
        del tickets[0]
        title = tr("{count} sold tickets, including:", count=len(labels))
    found: list[Shape] = [Text("tickets", 1, _LEFT, _TOP + 34, title, _SIZE, theme.muted)]
    x = _LEFT + width_of(title, _SIZE) + 12
    for it in tickets:
        key, width = f"ticket {it}", widths[it]  # not translated
        line, line_width = (theme.bad, 6) if it in picture.marked.commands else (theme.ink, 2)
        found += [
            Box(key, 1, x, _TOP, width, 44, 22, theme.lit, line, line_width),
            Text(f"{key} text", 1, x + width / 2, _TOP + 34, labels[it], _SIZE, theme.ink, "middle", bold=True),
        ]
        x += width + 12
    return found


def _label(command: str) -> str:
    seat, _, name = command.rpartition("=")
    return tr("{person}, seat {seat}", person=name, seat=seat) if seat else name
