"""A range as one JSON document: the state before it, its events, and the invariants that broke in it.

The command line passes in the documents of states and events. So the file agrees with `raftlab state` and `raftlab
events`. It is written in pieces, one event per line.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Sequence
from typing import Any

import msgspec

from raftlab.core.invariants import Broken
from raftlab.trace import Timeline
from raftlab.view.modified import variants_of


def broken_documents(broken: Iterable[Broken]) -> list[dict[str, Any]]:
    """Return what is known to be broken, as all documents of the command line show it."""
    return [{"invariant": it.invariant, "event": it.position, "text": it.text} for it in broken]


def json_pieces(
    timeline: Timeline,
    asked: range,
    state: dict[str, Any],
    event: Callable[[int], dict[str, Any]],
    broken: Sequence[Broken],
) -> Iterator[str]:
    """The document in pieces: {"source", "unit", "modified", "from", "to", "state", "broken_invariants", "events"}.

    Args:
        state: the state before the first event, as a document.
        event: makes the document of the event at a position.
        broken: what is known to be broken, wherever.
    """
    header = timeline.header
    head = {
        "source": header.source,
        "unit": header.unit,
        "modified": list(variants_of(timeline)),
        "from": asked.start,
        "to": asked.stop - 1,
        "state": state,
        "broken_invariants": broken_documents(it for it in broken if it.position in asked),
    }
    yield msgspec.json.encode(head).decode().removesuffix("}") + ',"events":[\n'
    for position in asked:
        ending = ",\n" if position < asked.stop - 1 else "\n"
        yield msgspec.json.encode(event(position)).decode() + ending
    yield "]}\n"
