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
    moments = history.moments[:end][-_MOST_ROWS:]
    say("", tr("From {page}:", page=page))
    if recording and history.is_placed:
        say(tr("For each node, the table shows its role, its term and its commit index."))
        rows = [[*recording.nodes, ""]]
        for moment in moments:
            rows.append(
                [*(_cell(recording.states, node, moment.at_us) for node in recording.nodes), shown(moment.text)]
            )
    else:
        rows = [[shown(it.text)] for it in moments]
    say("", *(f"  {line}" for line in table(rows)), "")
    if history.note:
        say(shown(history.note))
    say(tr("To see all requests: {command}", command=shlex.join(["raftlab", "debug", *files, page])))


def _cell(states: Sequence[State], node: str, at_us: int) -> str:
    """Return a node's state at a time, or "-" before the node has started."""
    own = (it for it in reversed(states) if it.node == node and it.at_us <= at_us)
    state = next(own, None)
    if state is None or (state.is_first and state.dead):
        return "-"
    return tr("crashed") if state.dead else f"{role_word(state.role.value)} {state.term} {state.commit}"
