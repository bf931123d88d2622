"""Offer a lesson and another scenario at the end of a scenario."""

from __future__ import annotations

from functools import cache
from typing import Final

from raftlab.language import tr
from raftlab.session.opening import shipped_scenarios
from raftlab.tutor.course import lesson_entry
from raftlab.web.elements import Element, marked, tag

SCENARIOS_BY_LESSON: Final = {  # not translated
    "why-logs": "healthy-cluster",
    "elections": "leader-crash rival-candidates second-election vote-arrives-twice",
    "split-votes": "split-vote",
    "log-replication": "back-off-by-term conflicting-entry lagging-follower late-append stale-tail",
    "disks": "acknowledge-before-fsync vote-before-fsync voter-restarts",
    "figure-7": "figure-7",
    "vote-rule": "longer-log outdated-candidate",
    "figure-8": "figure-8 figure-8-safe",
    "partition-recovery": "old-leader-returns symmetric-partition",
    "exactly-once": "exactly-once",
    "partial-partitions": "bridge-partition check-quorum constrained-election disruptive-server pre-vote"
    " star-partition",
    "single-server-changes": "learner-promotion one-change-at-a-time several-at-once single-server-change",
    "joint-consensus": "both-halves joint-consensus",
    "snapshots": "snapshot-install",
    "reads": "lease-and-drift lease-read read-before-own-commit read-index serializable-read stale-read",
    "tuning": "wide-area",
    "cost": "batching",
    "uses": "kv-leases kv-transactions kv-watches",
}
"""Each lesson explains these scenarios. No lesson explains the other scenarios."""


def links_after(name: str) -> list[Element]:
    """Return a link to the lesson that explains a scenario, and a button for the next scenario in the list."""
    return [tag(look, marked(words), href=address, data_next=True) for look, words, address in _next_steps(name)]


def has_next_scenario(name: str) -> bool:
    """Return whether another scenario follows this one in the list."""
    return name != shipped_scenarios()[-1].name


@cache
def _next_steps(name: str) -> list[tuple[str, str, str]]:
    found, scenarios = [], shipped_scenarios()
    for lesson in (lesson_entry(it) for it, names in SCENARIOS_BY_LESSON.items() if name in names.split()):
        if lesson:
            words = tr("Lesson {number} explains more: {title}", number=lesson.number, title=lesson.title)
            found.append(("a", words, f"#/learn/{lesson.name}"))
    for following in scenarios[[it.name for it in scenarios].index(name) + 1 :][:1]:
        words = tr('Next, watch "{title}".', title=following.title)
        found.append(("a.button.main", words, f"#/watch/{following.name}"))
    return found
