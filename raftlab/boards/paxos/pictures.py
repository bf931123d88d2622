"""Animates the moves of Paxos, with the same kind of picture as for Raft.

A node shows its promised ballot in place of a term. Its accepted value is drawn as a log with one entry.
"""

from __future__ import annotations

from itertools import product
from typing import TYPE_CHECKING

from msgspec.structs import replace

from raftlab.language import listed, sentences, tr
from raftlab.scene.acts.director import Act, Flight
from raftlab.scene.acts.messages import APART_MS
from raftlab.scene.picture import Bar, Cell, Picture, Role, Row, Status
from raftlab.scene.sheet import Box, Rows, Sheet

if TYPE_CHECKING:
    from collections.abc import Sequence

    from raftlab.boards.paxos.rules import Node, Paxos


_PROMISED = tr("{count} of {total} promised ballot {ballot}")
_ACCEPTED = tr("{count} of {total} accepted ballot {ballot}")


def picture(paxos: Paxos) -> Picture:
    """Return the picture of all nodes. A proposer with a ballot gets a bar that counts the answers."""
    names = tuple(node.name for node in paxos.nodes)
    bars = []
    for node in paxos.nodes:
        if own := node.round:
            counted, words = (own.accepts, _ACCEPTED) if own.accepts else (own.promises, _PROMISED)
            label = words.format(count=len(counted), total=len(names), ballot=own.ballot)
            bars.append(Bar(node.name, names, counted, own.ballot, label))
    cuts = (at for at in range(1, len(names)) if all(paxos.is_cut(*it) for it in product(names[:at], names[at:])))
    rows = tuple(_row(paxos, node) for node in paxos.nodes)
    return Picture(rows, tuple(bars), (1,), cuts=tuple(cuts), has_ballots=True)


def _row(paxos: Paxos, node: Node) -> Row:
    log = tuple(Cell(1, *it, "committed" if it.value in paxos.chosen else "waiting") for it in node.history[-1:])
    proposers = [it for it in paxos.nodes if it.wants]
    # If there is only one proposer, it looks like a candidate from the start. That makes its cut links visible.
    in_front = [it.name for it in proposers if it.round or (it.is_up and len(proposers) == 1)]
    is_cut = any(paxos.is_cut(it, node.name) for it in in_front)
    role: Role = "candidate" if node.name in in_front else "follower"
    status: Status = "up" if node.is_up else "crashed"
    return Row(node.name, role, status, node.promised, log, is_cut=is_cut, words=_in_words(node))


def _in_words(node: Node) -> str:
    words = [tr("{name} is running.", name=node.name) if node.is_up else tr("{name} is down.", name=node.name)]
    if node.promised:
        words.append(tr("It has promised ballot {ballot}.", ballot=node.promised))
    for ballot, value in node.history[-1:]:
        words.append(tr("It has accepted {value} in ballot {ballot}.", value=value, ballot=ballot))
    return sentences(*words)


def notes(paxos: Paxos) -> Rows:
    """Return a table row that lists the cut links and the value that each proposer wants."""
    wishes = [Box(tr("{name} wants {wants}.", name=it.name, wants=it.wants), "muted") for it in paxos.nodes if it.wants]
    return ((*wishes, Box(_cut_links(paxos), "bad")),)


def _cut_links(paxos: Paxos) -> str:
    links = sorted("–".join(sorted(it)) for it in paxos.cuts)
    return tr("Cut links: {links}.", links=", ".join(links)) if links else ""


def still(paxos: Paxos) -> Sheet:
    """Return the picture and its texts before the first move."""
    reason = tr("A node shows the ballot that it promised. Its box shows what it accepted.")
    return Sheet(
        "" if paxos.ballot else tr("No node has promised or accepted anything yet."),
        reason,
        act=Act(picture(paxos), picture(paxos)),
    )


def changed(before: Paxos, after: Paxos, word: str, names: Sequence[str]) -> list[Sheet]:
    """Return the animation of a crash, a restart, or a link that is cut or repaired."""
    sentence, reason = {
        "crash": (tr("{} crashes."), tr("A node keeps its promise and its accepted value on its disk.")),
        "restart": (tr("{} restarts."), tr("A node reads its promise and its accepted value from its disk.")),
        "cut": (tr("The link between {} and {} is cut."), _cut_links(after)),
        "repair": (tr("The link between {} and {} works again."), _cut_links(after)),
    }[word]
    return [Sheet(sentence.format(*names), reason, act=Act(picture(before), picture(after)))]


def prepared(before: Paxos, after: Paxos, name: str) -> list[Sheet]:
    """Return the animation of round 1: the proposer asks for promises, and the answers decide its value."""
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
            tr("Round 1: {name} prepares ballot {ballot}.", name=name, ballot=own.ballot),
            _missing(after, name)
            or tr("{name} asks each node to promise that it will refuse all lower ballots.", name=name),
            act=Act(_not_arrived(asked, before, name), asked, asks),
        ),
        Sheet(*_after_promises(after, name), act=Act(asked, picture(after), _answers(promises))),
    ]


def _after_promises(paxos: Paxos, name: str) -> tuple[str, str]:
    own, highest, wants = paxos.round_of(name), paxos.highest(name), paxos.node(name).wants
    if not own.value:
        sentence = tr("{name} gets {count} of {total} promises. That is not a majority.")
        reason = tr("{name} can't send a value in this ballot.", name=name)
    elif highest is None:
        sentence = tr("{name} gets {count} of {total} promises, and can send its own value: {value}.")
        reason = tr("No node that promised has accepted a value yet.")
    elif paxos.own_value:
        sentence = tr("{name} gets {count} of {total} promises, and keeps its own value: {value}.")
        reason = tr("It ignores {value} from ballot {ballot}.", value=highest.value, ballot=highest.ballot)
    else:
        sentence = tr("{name} gets {count} of {total} promises, and must send {value}.")
        reason = (
            tr("The answers report {value} with the highest ballot ({ballot}).")
            if wants == own.value
            else tr("{name} wants {wants}. But the answers report {value} with the highest ballot ({ballot}).")
        ).format(name=name, wants=wants, ballot=highest.ballot, value=own.value)
    return sentence.format(name=name, count=len(own.promises), total=len(paxos.nodes), value=own.value), reason


def accepted(before: Paxos, after: Paxos, name: str) -> list[Sheet]:
    """Return the animation of round 2: the proposer sends its value, and the nodes accept or refuse it."""
    own, others = after.round_of(name), [it.name for it in after.reached(name)[1:]]
    # Before the answers arrive, the proposer counts only itself and the nodes that accepted an earlier message.
    known = tuple(it for it in own.accepts if it == name or it in before.round_of(name).accepts)
    sent, end = _counting(after, name, known), _counting(after, name, own.accepts)
    start = _not_arrived(sent, before, name)
    if len(known) < after.majority and own.value not in before.chosen:
        start, sent = _waiting(start, own.value), _waiting(sent, own.value)
    values = tuple(Flight("entry", name, it, f"{own.ballot} {own.value}", own.ballot) for it in others)
    answers = [
        Flight("vote", it, name, it, own.ballot) if it in own.accepts else Flight("no", it, name, tr("no"))
        for it in others
    ]
    return [
        Sheet(
            tr("Round 2: {name} sends {value} with ballot {ballot}.", name=name, value=own.value, ballot=own.ballot),
            _missing(after, name) or tr("A node accepts the value, unless it has promised a higher ballot."),
            act=Act(start, sent, values),
        ),
        Sheet(*_after_accepts(before, after, name), act=Act(sent, end, _answers(answers))),
    ]


def _after_accepts(before: Paxos, after: Paxos, name: str) -> tuple[str, str]:
    own = after.round_of(name)
    count = tr(
        "{count} of {total} nodes accepted {value} in ballot {ballot}.",
        count=len(own.accepts),
        total=len(after.nodes),
        value=own.value,
        ballot=own.ballot,
    )
    if len(own.accepts) >= after.majority:
        if len(after.chosen) > 1:
            return tr("Paxos is broken: the values {chosen} are chosen.", chosen=listed(after.chosen)), count
        chosen = tr("The value {value} stays chosen.") if before.chosen else tr("The value {value} is chosen.")
        return chosen.format(value=own.value), sentences(count, tr("That is a majority."))
    if refusing := after.refusing(name):
        reason = tr("{names} already promised a higher ballot.", names=listed(sorted(refusing)))
        return tr("Ballot {ballot} is refused.", ballot=own.ballot), reason
    return count, sentences(tr("That is not a majority."), _missing(after, name))


def _missing(paxos: Paxos, name: str) -> str:
    missing = [it.name for it in paxos.nodes if it not in paxos.reached(name)]
    return tr("{name} can't reach {missing}.", name=name, missing=listed(missing)) if missing else ""


def _counting(paxos: Paxos, name: str, counted: tuple[str, ...]) -> Picture:
    """Return the picture of round 2 in which the proposer's bar counts only the nodes in `counted`."""
    whole = picture(paxos)
    label = _ACCEPTED.format(count=len(counted), total=len(paxos.nodes), ballot=paxos.round_of(name).ballot)
    bars = tuple(replace(it, counted=counted, label=label) if it.node == name else it for it in whole.bars)
    return replace(whole, bars=bars)


def _not_arrived(later: Picture, before: Paxos, name: str) -> Picture:
    """Return `later` as it looks before the messages arrive: only the proposer has its new ballot and value."""
    pairs = zip(picture(before).rows, later.rows, strict=True)
    rows = tuple(new if new.name == name else replace(new, term=old.term, log=old.log) for old, new in pairs)
    return replace(later, rows=rows)


def _waiting(whole: Picture, value: str) -> Picture:
    """Return the picture with `value` dashed. As in Raft, its box is filled only after a majority accepts it."""
    rows = (
        replace(row, log=tuple(replace(it, state="waiting") if it.text == value else it for it in row.log))
        for row in whole.rows
    )
    return replace(whole, rows=tuple(rows))


def _answers(flights: Sequence[Flight]) -> tuple[Flight, ...]:
    return tuple(replace(it, back=True, after_ms=place * APART_MS) for place, it in enumerate(flights))
