"""Shorten recorded commands that are dicts or structs. Cutting off their ends would make them all look the same."""

from __future__ import annotations

import re
from typing import TYPE_CHECKING, Final

from raftlab.core.events.replication import appended_by
from raftlab.core.origin import OWN_RAFT

if TYPE_CHECKING:
    from raftlab.trace import Timeline

_SAMPLES: Final = 200
_STRUCT: Final = re.compile(r"&?[\w.]*(?: ?\{|[(\[])")
_WORD: Final = re.compile(r"""("[^"]*"|'[^']*'|[^\s,:=(){}\[\]]+)([:=]?)""")


class ShortCommands:
    """Shortens a command. It removes field names, and values that are the same in all of the run's first commands."""

    def __init__(self, timeline: Timeline) -> None:
        self._is_recording = timeline.header.source == OWN_RAFT
        texts: set[str] = set()
        for kind in ("EntryAppended", "EntriesAppended") if self._is_recording else ():
            for event in map(timeline.event, timeline.postings(kind)[:_SAMPLES]):
                texts.update(it.text for it in appended_by(event)[:_SAMPLES])
        samples = [set(enumerate(it)) for it in map(_values, texts) if it]
        self._shared = samples[0].intersection(*samples) if samples else set()

    def __call__(self, text: str) -> str:
        """Shorten "{'op': 'put', 'key': 'x', 'value': 7}" to "x 7" if all commands are puts.

        Leave other texts unchanged.
        """
        values = _values(text) if self._is_recording else []
        own = [it for place, it in enumerate(values) if (place, it) not in self._shared]
        return " ".join(own or values).strip() or text


def _values(text: str) -> list[str]:
    """Return the values in a dict or a struct, even if the recorder has cut off its end."""
    words = _WORD.findall(text) if _STRUCT.match(text) else []
    return [word.strip("'\"") for word, is_name in words if not is_name]
