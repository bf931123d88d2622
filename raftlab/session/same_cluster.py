"""Decide whether two sets of log files show the same cluster."""

from __future__ import annotations

import re
from typing import TYPE_CHECKING, Final, NamedTuple

from raftlab.trace import Timeline

if TYPE_CHECKING:
    from collections.abc import Sequence

    from raftlab.session.opening import Opened

_SAME_TIME_US: Final = 60_000_000
"""Two sets of log files can show one cluster if the gap between them is at most this long."""
_UNIQUE_NAME: Final = re.compile(r"[0-9a-f]{8}|.:\d|.@.")
"""Matches a long ID, an address with a port, or a name such as "rabbit@host"."""


class _KnownTerm(NamedTuple):
    at_us: int
    term: int


def is_same_cluster(one: Opened, other: Opened) -> bool:
    """Return whether two sets of log files name a common node, and cover about the same time.

    The time matters, because a new cluster at the same addresses gets the same IDs.
    The files must also agree about the terms of each node.
    """
    if not all(it.files and len(it.timeline) and it.timeline.header.has_real_times for it in (one, other)):
        return False
    both = one.timeline, other.timeline
    gap_us = max(it.time_of(0) for it in both) - min(it.end_us for it in both)
    if gap_us > _SAME_TIME_US or _unique_names(one).isdisjoint(_unique_names(other)):
        return False
    terms, other_terms = map(_known_terms, both)
    return not any(_contradict(terms[node], other_terms[node]) for node in terms.keys() & other_terms.keys())


def _unique_names(opened: Opened) -> set[str]:
    """Return the long IDs and the addresses of the nodes. A name such as "n1" or "3" occurs in many clusters."""
    timeline = opened.timeline
    names: set[object] = {*opened.ids}
    if not timeline.header.is_etcd:  # For etcd, `ids` is enough.
        for event in timeline.events(0):
            names.update(getattr(event, it, None) for it in ("node", "to", "sender", "leader", "candidate"))
    return {it for it in names if isinstance(it, str) and _UNIQUE_NAME.search(it)}


def _known_terms(timeline: Timeline) -> dict[str, list[_KnownTerm]]:
    """Return the terms that the events show for each node."""
    found: dict[str, list[_KnownTerm]] = {}
    for kind in ("TermAdvanced", "BecameCandidate", "BecameLeader", "LeaderLearned"):
        for event in map(timeline.event, timeline.postings(kind)):
            node, term = getattr(event, "leader", event.node), getattr(event, "term", None)
            if node and isinstance(term, int):
                found.setdefault(node, []).append(_KnownTerm(event.at_us, term))
    return found


def _contradict(one: list[_KnownTerm], other: list[_KnownTerm]) -> bool:
    """Return whether two lists about one node overlap in time, but not in their terms."""
    same_time = _overlap([it.at_us for it in one], [it.at_us for it in other])
    return same_time and not _overlap([it.term for it in one], [it.term for it in other])


def _overlap(first: Sequence[int], second: Sequence[int]) -> bool:
    return min(first) <= max(second) and min(second) <= max(first)
