"""Export a range of events as one JSON document. It also has the state before them, and the broken invariants.

The caller converts the state and the events to dicts. So the file has the same format as `raftlab state` and `raftlab
events`. Each event gets its own line.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Sequence
from typing import Any

import msgspec

from raftlab.core.invariants import Broken
from raftlab.trace import Timeline
from raftlab.view.modified import variants_of


def broken_documents(broken: Iterable[Broken]) -> list[dict[str, Any]]:
    """Return the broken invariants as dicts, in the format that all JSON output of the command line uses."""
    return [{"invariant": it.invariant, "event": it.position, "text": it.text} for it in broken]


def json_pieces(
    timeline: Timeline,
    asked: range,
    state: dict[str, Any],
    event: Callable[[int], dict[str, Any]],
    broken: Sequence[Broken],
) -> Iterator[str]:
    """Yield the text of the JSON document in pieces.

    Its keys are "generator", "source", "unit", "modified", "from", "to", "state", "broken_invariants" and "events".
    If the trace is cut or damaged, the key "incomplete" says so.

    Args:
        state: This is the state before the first event.
        event: This function returns the dict for the event at a position.
        broken: The document lists those of these broken invariants that lie within `asked`.
    """
    header = timeline.header
    head = {
        "generator": "raftlab",
        "source": header.source,
        "unit": header.unit,
        "modified": list(variants_of(timeline)),
        "from": asked.start,
        "to": asked.stop - 1,
        "state": state,
        "broken_invariants": broken_documents(it for it in broken if it.position in asked),
    }
    if timeline.cut_short:
        head["incomplete"] = timeline.cut_short
    yield msgspec.json.encode(head).decode().removesuffix("}") + ',"events":[\n'
    for position in asked:
        ending = ",\n" if position < asked.stop - 1 else "\n"
        yield msgspec.json.encode(event(position)).decode() + ending
    yield "]}\n"
