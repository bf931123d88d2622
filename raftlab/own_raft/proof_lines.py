"""Quote the lines of a recording that prove a broken rule."""

from __future__ import annotations

import json
from typing import TYPE_CHECKING, Any, Final

from msgspec import Struct

from raftlab.core.model import LEADER
from raftlab.core.widths import cut
from raftlab.importers.own_raft.lines import as_text
from raftlab.language import shown

if TYPE_CHECKING:
    from raftlab.core.invariants.recorded import Proof
    from raftlab.core.log import Entry
    from raftlab.importers.own_raft.recording import Recording

_MOST_ENTRIES: Final = 2
_COMMAND_WIDTH: Final = 8
_FIELD_WIDTH: Final = 40
_MOST_DIGITS: Final = 99
"""Python refuses to read a number with thousands of digits."""


class ProofLine(Struct, frozen=True):
    """A line that helps to prove a broken rule. `fields` and `marked` quote its JSON. Only `marked` is highlighted."""

    text: str
    file: str
    line: int
    event: int
    node: str
    term: int
    role: str
    fields: str
    marked: str


def quote(proof: Proof, event: int, index: int, recording: Recording) -> ProofLine:
    """Quote the line of a proof. `event` is its position in the trace. Quote new entries only from `index` on."""
    state = proof.state
    line = json.loads(as_text(recording.texts[state.file][state.line - 1]), parse_int=lambda it: int(it[:_MOST_DIGITS]))
    fields = " ".join(_field(line, it) for it in ("node", "term", "role") if it != proof.field)
    marked = _field(line, proof.field) if proof.field in line else ""
    if proof.field == "log" and (entries := [it for it in state.added if it.index >= index]):
        marked = _log_field(entries, omits_earlier=len(line["log"]) > len(entries))
    role = LEADER if state.steps_down else state.role
    return ProofLine(
        shown(proof.text), state.file, state.line, event, state.node, state.term, role.value, fields, marked
    )


def _field(line: dict[str, Any], name: str) -> str:
    return cut(f'"{name}":{json.dumps(line[name], separators=(",", ":"))}', _FIELD_WIDTH)


def _log_field(entries: list[Entry], *, omits_earlier: bool) -> str:
    """Return the field `log` with only the first entries, such as `"log":[…[8,3,"x=1"],[9,3,"x=2"]…]`."""
    quoted = ",".join(
        f"[{it.index},{it.term},{json.dumps(cut(it.text, _COMMAND_WIDTH), ensure_ascii=False)}]"
        for it in entries[:_MOST_ENTRIES]
    )
    before = "…" if omits_earlier else ""
    after = "…" if len(entries) > _MOST_ENTRIES else ""
    return f'"log":[{before}{quoted}{after}]'
