"""What an importer or the checker reports, in words."""

from __future__ import annotations

from raftlab.core import events as e
from raftlab.core.log import UNKNOWN
from raftlab.view.describe.phrases import Words
from raftlab.view.message_words import config_text


def _observed(event: e.NodeObserved) -> str:
    said = []
    if event.status is not UNKNOWN:
        said.append(event.status.value)
    if event.role is not UNKNOWN:
        said.append(event.role.value.replace("_", "-"))
    for value, words in (
        (event.term, "term {}"),
        (event.vote, "vote for {}"),
        (event.leader, "leader {}"),
        (event.commit, "commit index {}"),
        (event.applied, "applied up to entry {}"),
        (event.last_index, "last index {}"),
    ):
        if value is not UNKNOWN:
            said.append(words.format(value) if value is not None else f"no {words.split()[0]}")
    if event.config is not UNKNOWN:
        said.append(config_text(event.config))
    if event.unknown:
        said.append(f"unknown from now on: {', '.join(event.unknown).replace('_', ' ')}")
    return f"Recorded state of {event.node}{': ' if said else ''}{', '.join(said)}"


def _noted(event: e.SourceNoted) -> str:
    return f"{event.node}: {event.text}" if event.node else event.text or "The source says nothing"


def _broken(event: e.InvariantBroken) -> str:
    return f"{event.invariant} is broken: {event.text}"


WORDS: Words = {e.NodeObserved: _observed, e.SourceNoted: _noted, e.InvariantBroken: _broken}
"""By kind of event."""
