"""The beats of each move in Paxos, with the same picture as for Raft.

A node shows its promised ballot in place of a term. Its accepted value is a log with one entry.
"""

from __future__ import annotations

from itertools import product
from typing import TYPE_CHECKING

from msgspec.structs import replace

from raftlab.scene.acts import APART_MS, Act, Flight
from raftlab.scene.picture import Bar, Cell, Picture, Row
from raftlab.scene.sheet import Box, Rows, Sheet
from raftlab.view.describe.phrases import listed

if TYPE_CHECKING:
    from collections.abc import Sequence

    from raftlab.boards.paxos.rules import Node, Paxos


def picture(paxos: Paxos) -> Picture:
    """Return the nodes. Each proposer with a ballot has stepped forward, and has a majority bar."""
    names = tuple(node.name for node in paxos.nodes)
    bars = []
    for node in paxos.nodes:
        if own := node.round:
            counted, verb = (own.accepts, "accepted") if own.accepts else (own.promises, "promised")
            label = f"{len(counted)} of {len(names)} {verb} ballot {own.ballot}"
            bars.append(Bar(node.name, names, counted, own.ballot, label))
    cuts = (at for at in range(1, len(names)) if all(paxos.is_cut(*it) for it in product(names[:at], names[at:])))
    return Picture(tuple(_row(paxos, node) for node in paxos.nodes), tuple(bars), (1,), cuts=tuple(cuts))


def _row(paxos: Paxos, node: Node) -> Row:
    log = tuple(Cell(1, *it, "committed" if it.value in paxos.chosen else "waiting") for it in node.history[-1:])
    proposers = [it for it in paxos.nodes if it.wants]
    # A single proposer always stays in front, so the learner sees a cut link at once.
    forward = [it.name for it in proposers if it.round or (it.is_up and len(proposers) == 1)]
    is_cut = any(paxos.is_cut(it, node.name) for it in forward)
    role, status = "candidate" if node.name in forward else "follower", "up" if node.is_up else "crashed"
    return Row(node.name, role, status, node.promised, log, is_cut=is_cut)


def notes(paxos: Paxos) -> Rows:
    """Return one line with what the nodes don't show: the proposers' own values, and the cut links."""
    wishes = [Box(f"{it.name} wants {it.wants}.", "muted") for it in paxos.nodes if it.wants]
    return ((*wishes, Box(_cut_links(paxos), "bad")),)


def _cut_links(paxos: Paxos) -> str:
    return f"Cut links: {', '.join(sorted('–'.join(sorted(it)) for it in paxos.cuts))}." if paxos.cuts else ""


def still(paxos: Paxos) -> Sheet:
    """Return the sheet before the first move."""
    reason = "A node shows the ballot it promised. Its box shows what it accepted."
    return Sheet(
        "" if paxos.ballot else "No node has promised or accepted anything yet.",
        reason,
        act=Act(picture(paxos), picture(paxos)),
    )


def changed(before: Paxos, after: Paxos, word: str, names: Sequence[str]) -> list[Sheet]:
    """Return the beat of a move that changes a node or a link."""
    sentence, reason = {
        "crash": ("{} crashes.", "A node keeps its promise and its accepted value on its disk."),
        "restart": ("{} restarts.", "A node reads its promise and its accepted value from its disk."),
        "cut": ("The link between {} and {} is cut.", _cut_links(after)),
        "repair": ("The link between {} and {} works again.", _cut_links(after)),
    }[word]
    return [Sheet(sentence.format(*names), reason, act=Act(picture(before), picture(after)))]


def prepared(before: Paxos, after: Paxos, name: str) -> list[Sheet]:
    """Return the beats of round 1: the proposer asks, and the promises decide its value."""
    own, others = after.round_of(name), after.reached(name)[1:]
    asked = picture(after.with_round(name, replace(own, promises=(name,))))
    asks = tuple(Flight("ask", name, it.name, f"{own.ballot}?", own.ballot) for it in others)
    promises = [
        Flight("ask", it.name, name, f"{it.accepted.ballot} {it.accepted.value}", it.accepted.ballot)
        if it.accepted
        else Flight("vote", it.name, name, it.name, own.ballot)
        for it in others
    ]
    return [
        Sheet(
            f"Round 1: {name} prepares ballot {own.ballot}.",
            _missing(after, name) or f"{name} asks each node for a promise to refuse all lower ballots.",
            act=Act(_not_arrived(asked, before, name), asked, asks),
        ),
        Sheet(*_after_promises(after, name), act=Act(asked, picture(after), _answers(promises))),
    ]


def _after_promises(paxos: Paxos, name: str) -> tuple[str, str]:
    own, highest, wants = paxos.round_of(name), paxos.highest(name), paxos.node(name).wants
    gets = f"{name} gets {len(own.promises)} of {len(paxos.nodes)} promises"
    if not own.value:
        return f"{gets}. That is not a majority.", f"{name} can't send a value in this ballot."
    if highest is None:
        return f"{gets}, and can send its own value: {wants}.", "None of these nodes has accepted a value."
    if paxos.own_value:
        return f"{gets}, and keeps its own value: {wants}.", f"It ignores {highest.value} from ballot {highest.ballot}."
    but = "The" if wants == own.value else f"{name} wants {wants}. But the"
    return (
        f"{gets}, and must send {own.value}.",
        f"{but} highest ballot in the answers is {highest.ballot}, with {own.value}.",
    )


def accepted(before: Paxos, after: Paxos, name: str) -> list[Sheet]:
    """Return the beats of round 2: the proposer sends its value, and the nodes accept or refuse it."""
    own, others = after.round_of(name), [it.name for it in after.reached(name)[1:]]
    known = tuple(it for it in own.accepts if it == name or it in before.round_of(name).accepts)
    sent, end = _counting(after, name, known), _counting(after, name, own.accepts)
    start = _not_arrived(sent, before, name)
    if len(known) < after.majority and own.value not in before.chosen:
        start, sent = _waiting(start, own.value), _waiting(sent, own.value)
    values = tuple(Flight("entry", name, it, f"{own.ballot} {own.value}", own.ballot) for it in others)
    answers = [
        Flight("vote", it, name, it, own.ballot) if it in own.accepts else Flight("no", it, name, "no") for it in others
    ]
    return [
        Sheet(
            f"Round 2: {name} sends {own.value} with ballot {own.ballot}.",
            _missing(after, name) or "A node accepts it, unless the node has promised a higher ballot.",
            act=Act(start, sent, values),
        ),
        Sheet(*_after_accepts(before, after, name), act=Act(sent, end, _answers(answers))),
    ]


def _after_accepts(before: Paxos, after: Paxos, name: str) -> tuple[str, str]:
    own = after.round_of(name)
    count = f"{len(own.accepts)} of {len(after.nodes)} nodes accepted {own.value} in ballot {own.ballot}."
    if len(own.accepts) >= after.majority:
        if len(after.chosen) > 1:
            return f"Paxos is broken: {listed(after.chosen)} are chosen.", count
        return f"The value {own.value} {'stays' if before.chosen else 'is'} chosen.", f"{count} That is a majority."
    if refusing := after.refusing(name):
        return f"Ballot {own.ballot} is refused.", f"{listed(sorted(refusing))} promised a higher ballot."
    return count, f"That is not a majority. {_missing(after, name)}"


def _missing(paxos: Paxos, name: str) -> str:
    missing = [it.name for it in paxos.nodes if it not in paxos.reached(name)]
    return f"{name} can't reach {listed(missing)}." if missing else ""


def _counting(paxos: Paxos, name: str, counted: tuple[str, ...]) -> Picture:
    """Return the picture in which a proposer has counted these answers of round 2."""
    whole = picture(paxos)
    label = f"{len(counted)} of {len(paxos.nodes)} accepted ballot {paxos.round_of(name).ballot}"
    bars = tuple(replace(it, counted=counted, label=label) if it.node == name else it for it in whole.bars)
    return replace(whole, bars=bars)


def _not_arrived(later: Picture, before: Paxos, name: str) -> Picture:
    """Return the picture in which only the proposer has seen its own message."""
    pairs = zip(picture(before).rows, later.rows, strict=True)
    rows = tuple(new if new.name == name else replace(new, term=old.term, log=old.log) for old, new in pairs)
    return replace(later, rows=rows)


def _waiting(whole: Picture, value: str) -> Picture:
    """Return the picture in which a value is still dashed. It is filled when the bar is full, as in Raft."""
    rows = (
        replace(row, log=tuple(replace(it, state="waiting") if it.text == value else it for it in row.log))
        for row in whole.rows
    )
    return replace(whole, rows=tuple(rows))


def _answers(flights: Sequence[Flight]) -> tuple[Flight, ...]:
    return tuple(replace(it, back=True, after_ms=place * APART_MS) for place, it in enumerate(flights))
