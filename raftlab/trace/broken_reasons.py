"""Find the events that broke an invariant.

The checker writes a sentence such as "n1 and n2 have both been the leader of term 3". This module finds the
earlier events that the sentence is about.

This could be better, because it reads the term and the index from the English sentence.
"""

from __future__ import annotations

import re
from itertools import islice
from typing import Final

from raftlab.core import events as e
from raftlab.core.events.replication import appended_by
from raftlab.language import tr
from raftlab.trace.looking_back import Past, Reason
from raftlab.trace.silence_reasons import mentions

_ABOUT_TERMS: Final[dict[str, tuple[type[e.Event], ...]]] = {
    "Election Safety": (e.BecameLeader,),
    "Vote Once": (e.VoteGranted,),
    "Candidate Term": (e.BecameCandidate,),
    "Election Quorum": (e.VoteCounted,),
}
_MOST_FOR_A_NODE: Final = 4
_ABOUT_ENTRIES: Final = (e.EntryAppended, e.EntriesAppended, e.CommitAdvanced, e.EntryApplied, e.LogTruncated)


def broken(past: Past, event: e.InvariantBroken) -> list[Reason]:
    """Find the events that explain a broken invariant.

    Use the checker's proof. Without a proof, use the nodes that the checker's sentence names.
    """
    if event.proofs:
        return [
            Reason(at, tr("at this point: {text}", text=text.rstrip(".。")), ends=True) for at, text in event.proofs
        ]
    named = [name for name in past.timeline.header.nodes if mentions(event.text, name)]
    terms = [int(number) for number in re.findall(r"\bterm (\d+)", event.text)]
    indices = [int(number) for number in re.findall(r"\bentry (\d+)", event.text)]
    kinds = _ABOUT_TERMS.get(event.invariant)
    found: list[Reason] = []
    for name in dict.fromkeys([*named, *([event.node] if event.node else [])]):
        if kinds is not None:
            found += _of_terms(past, name, kinds, terms)
        for index in indices:
            found += _of_entry(past, name, index)
    return [reason for reason in found if reason.position != event.cause]


def _of_terms(past: Past, name: str, kinds: tuple[type[e.Event], ...], terms: list[int]) -> list[Reason]:
    """Find the last events of the node `name` that have one of these `kinds` and one of these `terms`."""
    meant = (position for position, it in past.back(*kinds, node=name) if getattr(it, "term", None) in terms)
    words = tr("this event is part of the problem")
    return [Reason(position, words, ends=True) for position in islice(meant, _MOST_FOR_A_NODE)]


def _of_entry(past: Past, name: str, index: int) -> list[Reason]:
    """Find the last events in which a node stored, committed, applied or deleted the entry at this index."""
    found = []
    for kind in _ABOUT_ENTRIES:
        position = past.last(kind, node=name, where=lambda it: _concerns(it, index))
        if position is not None:
            event = past.timeline.event(position)
            if isinstance(event, e.CommitAdvanced | e.EntryApplied) and event.index != index:
                words = tr("{name} treats entry {index} as committed, too", index=index, name=name)
            else:
                words = tr("this event is about entry {index} on {name}", index=index, name=name)
            found.append(Reason(position, words, ends=True))
    return found


def _concerns(event: e.Event, index: int) -> bool:
    if isinstance(event, e.LogTruncated):
        return event.from_index <= index
    if isinstance(event, e.CommitAdvanced | e.EntryApplied):
        return event.index >= index
    return any(entry.index == index for entry in appended_by(event))
