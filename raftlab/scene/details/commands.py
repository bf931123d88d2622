"""Change the labels of the clients' entries."""

from __future__ import annotations

import re
from typing import TYPE_CHECKING, Final

from msgspec.structs import replace

from raftlab.core.events import ClientAsked
from raftlab.core.widths import cut
from raftlab.scene.acts.director import Act
from raftlab.scene.story.explanations.lessons import outcomes_in
from raftlab.scene.words import is_person

if TYPE_CHECKING:
    from collections.abc import Callable

    from raftlab.core.model import Node
    from raftlab.scene.picture import Cell, Row
    from raftlab.scene.story import Beat
    from raftlab.trace import Timeline

_LONGEST_LABEL: Final = 11
_FIRST_REQUESTS: Final = 10


def repeated_key(timeline: Timeline) -> str:
    """If a run begins with a person's `add` that the person can repeat, return its key. Otherwise return ""."""
    for it in map(timeline.event, timeline.postings("ClientAsked")[:_FIRST_REQUESTS]):
        text = it.text if isinstance(it, ClientAsked) and it.retry_us and is_person(it.client) else ""
        if found := re.match(r"add (\w+) ", text):  # not translated
            return found[1]
    return ""


def with_request_numbers(act: Act, beat: Beat, timeline: Timeline) -> Act:
    """Return the animation in which each entry of a session begins with its request number, such as "#1".

    When a node has skipped a repeated request, this node's entry gets a "✗".
    """
    nodes = (node for it in (act.start, act.end) for node in timeline.state(it.position).nodes.values())
    numbers = {(it.index, it.term): f"#{it.sequence} " for node in nodes for it in node.log if it.client}
    outcomes = outcomes_in(timeline)

    def labelled(cell: Cell, node: Node) -> Cell:
        is_skipped = cell.index <= node.last_applied and outcomes.get(cell.index) == "repeated"
        text = ("✗" if is_skipped else "") + numbers.get((cell.index, cell.term), "") + cell.command
        return replace(cell, text=cut(text, _LONGEST_LABEL), command=text, is_skipped=is_skipped)

    return _with_labels(act, timeline, labelled)


def with_short_commands(act: Act, beat: Beat, timeline: Timeline) -> Act:
    """Return the animation in which a small box shows a command's effect.

    "if x==1 then x=2" becomes "x=2?". After the commit, it becomes "✓x=2", or "✗x=2" if the check fails.
    """
    outcomes = outcomes_in(timeline)

    def labelled(cell: Cell, node: Node) -> Cell:
        text, is_committed = re.sub(r"^lease | @\w+$", "", cell.command), cell.state == "committed"  # not translated
        effects: tuple[str, ...] = ()
        if found := re.fullmatch(r"if .*? then (.*; )?(.*)", text):  # not translated
            earlier_effects, last_effect = found.groups()
            text = ("…" if earlier_effects else "") + last_effect + ("" if is_committed else "?")
            if earlier_effects and is_committed and outcomes.get(cell.index) == "ok":
                whole = f"✓{earlier_effects}{last_effect}"
                effects = whole, re.sub(r"(=\w+); (?=\w+\1$)", ",", whole)  # "x=1; y=1" becomes "x,y=1".
        if is_committed and outcomes.get(cell.index) == "else":
            return replace(cell, text=cut(f"✗{text}", _LONGEST_LABEL), command=f"✗ {cell.command}")
        if " @" in cell.command and not text.endswith("?"):
            effects = (cell.command.rpartition(" then ")[2],)  # not translated
            text += "…"  # Otherwise the key would seem to have no lease.
        elif is_committed and found and outcomes.get(cell.index) == "ok":
            text = f"✓{text}"
        return replace(cell, text=cut(text, _LONGEST_LABEL), effects=effects)

    return _with_labels(act, timeline, labelled)


def _with_labels(act: Act, timeline: Timeline, labelled: Callable[[Cell, Node], Cell]) -> Act:
    """Return the animation with new labels for the entries of clients, and with wide boxes."""

    def relabelled(row: Row, position: int) -> Row:
        nodes = timeline.state(position).nodes
        return replace(row, log=tuple(labelled(it, nodes[row.name]) if it.command else it for it in row.log))

    return act.changed(
        lambda it: replace(it.with_each_row(lambda row: relabelled(row, it.position)), longest=_LONGEST_LABEL)
    )
