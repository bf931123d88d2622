"""The board on which a learner plays Paxos. This module reads the board from lesson.yaml and defines its keys."""

from __future__ import annotations

from itertools import combinations
from typing import TYPE_CHECKING, Final, Self

from msgspec.structs import replace

from raftlab.boards.board import Board, Key
from raftlab.boards.paxos import pictures
from raftlab.boards.paxos.rules import Accepted, Node, Paxos
from raftlab.core.errors import CommandError
from raftlab.language import sentences, tr, tr_as

if TYPE_CHECKING:
    from pathlib import Path

    from raftlab.documents import Reader
    from raftlab.scene.sheet import Sheet

_KEYS: Final = (
    Key("p", "prepare", tr("prepare"), tr("Which node prepares a new ballot?")),
    Key("a", "accept", tr("accept"), tr("Which node sends its value?")),
    Key("c", "crash", tr("crash"), tr("Which node crashes?")),
    Key("r", "restart", tr("restart"), tr("Which node restarts?")),
    Key("/", "cut", tr_as("action", "cut"), tr("Which link do you cut?")),
    Key("x", "repair", tr("repair"), tr("Which link do you repair?")),
)


class PaxosBoard(Board, frozen=True):
    """A state of Paxos. `beat` is the step of the animation that shows the last move.

    `refused` counts the ballots that lost to a higher ballot.
    """

    paxos: Paxos
    refused: int = 0
    beat: Sheet | None = None
    moves = tuple(key.move for key in _KEYS)

    @classmethod
    def read(cls, reader: Reader, folder: Path) -> Self:
        fields = reader.fields(("nodes", "wants"), ("accepted", "crashed", "broken"))
        names = [f"n{it + 1}" for it in range(fields["nodes"].integer(3, 5) if "nodes" in fields else 5)]
        wants, values = (fields[key].fields((), names) if key in fields else {} for key in ("wants", "accepted"))
        crashed = [it.choice(names) for it in fields["crashed"].items()] if "crashed" in fields else []
        histories = {name: _history(it) for name, it in values.items()}
        promised = max((it.ballot for history in histories.values() for it in history), default=0)
        nodes = tuple(
            Node(it, wants[it].text() if it in wants else "", promised, histories.get(it, ()), is_up=it not in crashed)
            for it in names
        )
        return cls(Paxos(nodes, own_value="broken" in fields and bool(fields["broken"].choice(("own-value",)))))

    def sheet(self) -> Sheet:
        return replace(self.beat or pictures.still(self.paxos), rows=pictures.notes(self.paxos))

    def modified_label(self) -> str:
        return tr("modified Paxos") if self.paxos.own_value else ""

    def facts(self) -> dict[str, object]:
        return {"chosen": self.paxos.chosen, "ballot": self.paxos.ballot, "refused": self.refused}

    def controls(self) -> list[Key]:
        keys = []
        for key in _KEYS:
            if targets := self._targets(key.move):
                at_once = Key(key.key, f"{key.move} {next(iter(targets))}", key.label)
                keys.append(replace(key, options=tuple(targets.items())) if len(targets) > 1 else at_once)
        return keys

    def _targets(self, word: str) -> dict[str, str]:
        """Return the nodes or links on which the move `word` is possible now, each with its label for the menu."""
        nodes = self.paxos.nodes
        if word == "prepare":
            return {
                it.name: tr("{name} wants {wants}", name=it.name, wants=it.wants)
                for it in nodes
                if it.wants and it.is_up
            }
        if word == "accept":
            rounds = {it.name: it.round for it in nodes if it.round and it.round.value}
            return {
                name: tr("{name} sends {value} with ballot {ballot}", name=name, value=it.value, ballot=it.ballot)
                for name, it in rounds.items()
            }
        if word in ("crash", "restart"):
            return {it.name: it.name for it in nodes if it.is_up == (word == "crash")}
        # Only the links of proposers carry messages.
        links = [(one.name, other.name) for one, other in combinations(nodes, 2) if one.wants or other.wants]
        return {" ".join(it): "–".join(it) for it in links if self.paxos.is_cut(*it) == (word == "repair")}

    def move(self, word: str, rest: str) -> list[Self]:
        names, before, refused = sorted(rest.split()), self.paxos, self.refused
        if " ".join(names) not in self._targets(word):
            possible = ", ".join(f"`{move} {it}`" for move in self.moves for it in self._targets(move))
            text = tr("`{word} {rest}` isn't possible now. The possible moves are {possible}")
            raise CommandError(text.format(word=word, rest=rest, possible=possible))
        after: Paxos = getattr(before, word)(*names)
        name = names[0]
        if word == "prepare":
            beats = pictures.prepared(before, after, name)
        elif word == "accept":
            beats = pictures.accepted(before, after, name)
            if len(after.round_of(name).accepts) >= after.majority:
                after = after.with_round(name, None)
            elif after.refusing(name):
                after, refused = after.with_round(name, None), refused + 1
                count = tr("Refused ballots so far: {count}.", count=refused)
                beats[-1] = replace(beats[-1], reason=sentences(beats[-1].reason, count))
        else:
            beats = pictures.changed(before, after, word, names)
        return [replace(self, paxos=after, refused=refused, beat=beat) for beat in beats]


def _history(reader: Reader) -> tuple[Accepted, ...]:
    if reader.is_list and len(items := reader.items()) == 2:
        return (Accepted(items[0].integer(1, 99), items[1].text()),)
    reader.wrong(tr("write a ballot and a value, such as [2, tea]"))
    return ()
