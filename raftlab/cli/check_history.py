"""Print the client requests from an HTML page of Porcupine (a linearizability checker), with the nodes' states."""

from __future__ import annotations

import shlex
from collections.abc import Sequence
from typing import Final

from raftlab.cli.output import role_word, say, table
from raftlab.core.invariants.recorded import State
from raftlab.importers.own_raft.events import trace_of
from raftlab.importers.own_raft.porcupine import read_history
from raftlab.importers.own_raft.recording import read_recording
from raftlab.importers.source import Source
from raftlab.language import shown, tr

_MOST_ROWS: Final = 10


def print_history(page: str, files: Sequence[str]) -> None:
    """Print up to ten lines of the client history. They end at the first wrong answer, if there is one."""
    recording = read_recording([Source(it) for it in files]) if files else None
    history = read_history(Source(page), trace_of(recording) if recording else None)
    end = next((at for at, it in enumerate(history.moments, 1) if it.is_wrong), len(history.moments))
    rows = [[shown(it.text)] for it in history.moments[:end][-_MOST_ROWS:]]
    say("", tr("From {page}:", page=page))
    if recording and history.is_placed:
        say(tr("For each node, the table shows its role, its term and its commit index."))
        for row, moment in zip(rows, history.moments[:end][-_MOST_ROWS:], strict=True):
            states = {
                it.node: it for it in recording.states if it.at_us <= moment.at_us and (it.previous.line or not it.dead)
            }
            row[:0] = [_cell(states.get(node)) for node in recording.nodes]
        rows.insert(0, [*recording.nodes, ""])
    say("", *(f"  {line}" for line in table(rows)), "")
    say(
        *filter(None, [shown(history.note)]),
        tr("To see all requests: {command}", command=shlex.join(["raftlab", "debug", *files, page])),
    )


def _cell(state: State | None) -> str:
    if state is None:
        return "-"
    return tr("crashed") if state.dead else f"{role_word(state.role.value)} {state.term} {state.commit}"
