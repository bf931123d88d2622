"""Turn the game's experiments into commands and runs."""

from __future__ import annotations

from collections.abc import Callable
from typing import Final, NamedTuple

from msgspec.structs import replace

from raftlab.core.commands import AnyCommand, Crash, Heal, Partition, Propose, Read, Restart, SetTimer
from raftlab.language import tr
from raftlab.session.room.content import NODES, Experiment, content
from raftlab.session.room.secret_run import SecretRun

MOVES: Final[dict[str, tuple[str, Callable[[str, str], AnyCommand]]]] = {
    "elect": (tr("Start an election on {node}"), lambda node, _: SetTimer(node, 0)),
    "heartbeat": (tr("Let {node} send a heartbeat"), lambda node, _: SetTimer(node, 0, "heartbeat")),
    "cut": (tr("Cut off only {node}"), lambda node, _: Partition(((node,), tuple(it for it in NODES if it != node)))),
    "heal": (tr("Reconnect all nodes"), lambda _, __: Heal()),
    "write": (tr("Send `{text}` to {node}"), lambda node, text: Propose(text, node)),
    "read": (tr("Ask {node} for `x`"), lambda node, _: Read("x", node)),
    "crash": (tr("Crash {node}"), lambda node, _: Crash(node)),
    "restart": (tr("Restart {node}"), lambda node, _: Restart(node)),
}
"""Each word for a move in break-raft.yaml has a label, and makes a command from a node's name and a text."""
OWN: Final = Experiment(
    tr("Your own experiment"),
    tr("You decide everything. Can you make something go wrong?"),
    about=tr("{term} Here, nothing happens until you act. For example, no node starts an election by itself."),
)


class Move(NamedTuple):
    """A move of an experiment: the label of its button, and its command."""

    label: str
    command: AnyCommand


def suspects() -> list[str]:
    """Return the names of the variants that can be the game's secret mistake."""
    return [name for name in content().rules if any(it.finds == name for it in content().experiments)]


def experiment_for(variant: str) -> Experiment:
    """Return the experiment that goes wrong if this variant is the secret."""
    return next(it for it in content().experiments if it.finds == variant)


def all_experiments() -> list[Experiment]:
    return [*content().experiments, OWN]


def number_of(experiment: Experiment) -> int:
    """Return the number of an experiment, from 1. The player's own experiment is the last one."""
    return all_experiments().index(experiment) + 1


def numbered_title(experiment: Experiment) -> str:
    """Return the title with the experiment's number, because hints and answers use only the number."""
    if experiment is OWN:
        return experiment.title
    return tr("Experiment {number}: {title}", number=number_of(experiment), title=experiment.title)


def moves_of(experiment: Experiment) -> list[Move]:
    """Return all moves of an experiment, with its preparation. Without a text, the second write sends `x=2`."""
    moves, writes = [], 0
    for word, node, *own_text in map(str.split, experiment.prepared_moves + experiment.moves):
        if word == "write":
            writes += 1
        label, command = MOVES[word]
        text = own_text[0] if own_text else f"x={writes}"
        moves.append(Move(label.format(node=node, text=text), command(node, text)))
    return moves


def commands_of(experiment: Experiment, *more_moves: str) -> list[AnyCommand]:
    return [it.command for it in moves_of(replace(experiment, moves=experiment.moves + more_moves))]


def run_of(
    variant: str,
    commands: list[AnyCommand],
    experiment: Experiment,
    *,
    is_solved: bool = False,
    is_paused: bool = False,
) -> SecretRun:
    """Return the run of the commands. Only the experiment's exact moves get its short `ending`."""
    ending = experiment.ending if commands == commands_of(experiment) else None
    return SecretRun(variant, commands, experiment, is_solved=is_solved, is_paused=is_paused, ending=ending)


def whole_run(variant: str, experiment: Experiment, *, is_solved: bool = False) -> SecretRun:
    return run_of(variant, commands_of(experiment), experiment, is_solved=is_solved)
