"""Change the labels of the clients' entries, and show what happens to a repeated request."""

from __future__ import annotations

import re
from typing import TYPE_CHECKING, Final, NamedTuple

from msgspec.structs import replace

from raftlab.core.events import ClientAnswered, ClientAsked
from raftlab.core.model import CRASHED
from raftlab.core.operations import Add, parse
from raftlab.core.widths import cut
from raftlab.language import tr, tr_as
from raftlab.scene.acts.director import Act
from raftlab.scene.picture import Client, Memory, Request
from raftlab.scene.story.explanations.lessons import outcomes_in
from raftlab.scene.words import is_person
from raftlab.trace.looking_back import Past

if TYPE_CHECKING:
    from collections.abc import Callable

    from raftlab.core.model import Node
    from raftlab.scene.picture import Cell, Picture, Row
    from raftlab.scene.story import Beat
    from raftlab.trace import Timeline

_LONGEST_LABEL: Final = 11
_FIRST_REQUESTS: Final = 10


class Repeat(NamedTuple):
    """A person who can repeat an `add`, and the key that this command changes."""

    client: str
    key: str


def repeat_in(timeline: Timeline) -> Repeat | None:
    """If a run begins with a person's `add` that the person can repeat, return both. Otherwise return None."""
    for it in map(timeline.event, timeline.postings("ClientAsked")[:_FIRST_REQUESTS]):
        if not (isinstance(it, ClientAsked) and it.retry_us and is_person(it.client)):
            continue
        if isinstance(operation := parse(it.text), Add):
            return Repeat(it.client, operation.key)
    return None


def with_repeat(act: Act, repeat: Repeat, timeline: Timeline, *, is_what_if: bool) -> Act:
    """Return the animation with each node's value and session, and with the person who waits for an answer.

    A what-if can begin after an answer that no beat has shown. So there, the person stays after the answer.
    """
    (client, key), outcomes = repeat, outcomes_in(timeline)

    def memory(node: Node) -> Memory:
        value, last = node.machine.value(key), node.machine.last_result(client)
        if node.status is CRASHED:
            return Memory()
        applied = (it for it in node.log if it.client == client and it.index <= node.last_applied)
        numbers = [it.sequence for it in applied if outcomes.get(it.index) != "repeated"]
        request = None if last is None else Request(client, last.sequence)
        is_wrong = len(set(numbers)) < len(numbers)
        return Memory("" if value is None else f"{key} = {value}", request, is_wrong, _newest_other_value(node, key))

    def asked_node(picture: Picture) -> str | None:
        person = timeline.state(picture.position).clients.get(client)
        return next((it.asked for it in person.outstanding), None) if person else None

    def shown_client(picture: Picture) -> Client | None:
        if row := picture.row(asked_node(picture) or asked_node(act.start) or ""):  # The answer gets its own beat.
            return Client(client, tr_as("client", "waits"), row.name, has_left=not row.has_crown)
        answers = Past(timeline, picture.position + 1).back(ClientAnswered) if is_what_if else ()
        name = next((it.node for _, it in answers if it.client == client and it.outcome == "ok"), None)
        return Client(client, tr("has the answer"), name, has_left=True) if name and picture.row(name) else None

    def detailed(picture: Picture) -> Picture:
        def with_memory(row: Row) -> Row:
            # A picture can keep a node's old log, so that a later beat shows the change. Then the memory waits, too.
            node = timeline.state(picture.position).nodes[row.name]
            if not _shows_applied_entries(row, node):
                node = timeline.state(act.start.position).nodes[row.name]
            return replace(row, memory=memory(node))

        picture = picture.with_each_row(with_memory)
        is_crowded = len(picture.bars) > (1 if len(picture.rows) <= 3 else 0)
        return picture if picture.client or is_crowded else replace(picture, client=shown_client(picture))

    return act.changed(detailed)


def _shows_applied_entries(row: Row, node: Node) -> bool:
    """Return whether the row's log reaches the node's last applied entry, and is committed up to there."""
    is_short = bool(row.log) and not row.has_newer and row.log[-1].index < node.last_applied
    return not is_short and all(it.state == "committed" for it in row.log if it.index <= node.last_applied)


def _newest_other_value(node: Node, key: str) -> str:
    """Return `Memory.other` for a node whose memory already shows `key`."""
    others = sorted((it.mod_revision, f"{name} = {it.value}") for name, it in node.machine.key_values() if name != key)
    return others[-1][1] + (", …" if len(others) > 1 else "") if others else ""


def with_request_numbers(act: Act, beat: Beat, timeline: Timeline) -> Act:
    """Return the animation in which each entry of a session begins with its request number, such as "#1".

    When a node has skipped a repeated request, this node's entry is marked.
    """
    nodes = (node for it in (act.start, act.end) for node in timeline.state(it.position).nodes.values())
    requests = {(it.index, it.term): it for node in nodes for it in node.log if it.client}
    outcomes = outcomes_in(timeline)

    def labelled(cell: Cell, node: Node) -> Cell:
        if (entry := requests.get((cell.index, cell.term))) is None:
            return replace(cell, text=cut(cell.command, _LONGEST_LABEL))
        is_skipped = cell.index <= node.last_applied and outcomes.get(cell.index) == "repeated"
        text = cut(f"#{entry.sequence} {cell.command}", _LONGEST_LABEL)
        return replace(cell, text=text, is_skipped=is_skipped, request=Request(str(entry.client), entry.sequence))

    return _with_labels(act, timeline, labelled)


def without_empty_entries(act: Act, beat: Beat, timeline: Timeline) -> Act:
    """Hide the logs if they have only empty entries."""
    logs = (it.log for it in timeline.state(act.end.position).nodes.values())
    if any(it.kind != "noop" for log in logs for it in log.between(1, log.last_index)):
        return act
    return act.changed(lambda it: replace(it.with_each_row(lambda row: replace(row, log=(), last=None)), lit=0))


def with_short_commands(act: Act, beat: Beat, timeline: Timeline) -> Act:
    """Return the animation in which a small box shows a command's effect.

    "if x==1 then x=2" becomes "x=2?". After the commit, it becomes "✓x=2", or "✗x=2" if the check fails.
    """
    outcomes = outcomes_in(timeline)

    def labelled(cell: Cell, node: Node) -> Cell:
        if cell.request:  # This label shows the request number.
            return cell
        text, is_committed = re.sub(r"^lease | @\w+$", "", cell.command), cell.state == "committed"  # not translated
        effects: tuple[str, ...] = ()
        if found := re.fullmatch(r"if .*? then (.*; )?(.*)", text):  # not translated
            earlier_effects, last_effect = found.groups()
            text = ("…" if earlier_effects else "") + last_effect + ("" if is_committed else "?")
            if earlier_effects and is_committed and outcomes.get(cell.index) == "ok":
                whole = f"✓{earlier_effects}{last_effect}"
                effects = whole, re.sub(r"(=\w+); (?=\w+\1$)", ",", whole)  # "x=1; y=1" becomes "x,y=1".
        if is_committed and found and outcomes.get(cell.index) == "error":
            return replace(cell, text=tr("error"))  # The effect would look like a successful command.
        if is_committed and outcomes.get(cell.index) == "else":
            return replace(cell, text=cut(f"✗{text}", _LONGEST_LABEL), command=f"✗ {cell.command}")
        tick = "✓" if is_committed and found and outcomes.get(cell.index) == "ok" else ""
        if " @" in cell.command and not text.endswith("?"):
            whole = tick + cell.command.rpartition(" then ")[2]  # not translated
            effects = (whole, whole.replace(" @", "@")) if tick else (whole,)  # The tick can take the space's place.
            text += "…"  # Otherwise the key would seem to have no lease.
        command = f"{tick} {cell.command}" if tick else cell.command
        return replace(cell, text=cut(tick + text, _LONGEST_LABEL), command=command, effects=effects)

    return _with_labels(act, timeline, labelled)


def _with_labels(act: Act, timeline: Timeline, labelled: Callable[[Cell, Node], Cell]) -> Act:
    """Return the animation with new labels for the entries of clients, and with wide boxes."""

    def relabelled(row: Row, position: int) -> Row:
        nodes = timeline.state(position).nodes
        return replace(row, log=tuple(labelled(it, nodes[row.name]) if it.command else it for it in row.log))

    return act.changed(
        lambda it: replace(it.with_each_row(lambda row: relabelled(row, it.position)), longest=_LONGEST_LABEL)
    )
