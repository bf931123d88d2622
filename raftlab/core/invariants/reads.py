"""Linearizable Read (dissertation 6.4): if a client has seen a state, no later read returns an older state.

Each change of the store makes a new revision, and the revisions are the same on all nodes. A client knows a revision
when it gets the answer to a write or to a linearizable read. If a client repeats a read, the first try counts as the
start of this read.
"""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from raftlab.language import stored

if TYPE_CHECKING:
    from raftlab.core.events import ClientAnswered, ClientAsked, ReadAnswered
    from raftlab.core.invariants.broken import Report
    from raftlab.core.invariants.machines import Machines

MOST_READS: Final = 4096
"""The checker remembers at most this many unanswered reads. If there are more, it forgets the oldest reads."""


class Reads:
    """Remembers the highest revision that clients have seen. `_asked` has this number at the start of each read."""

    def __init__(self, machines: Machines, report: Report) -> None:
        self._machines = machines
        self._report = report
        self._known = 0
        self._asked: dict[tuple[str, int], int] = {}

    def asked(self, event: ClientAsked) -> None:
        """When a linearizable read begins, record the highest revision that clients have seen."""
        if event.reads == "linearizable":
            self._asked.setdefault((event.client, event.sequence), self._known)
            if len(self._asked) > MOST_READS:
                self._asked = dict(list(self._asked.items())[MOST_READS // 2 :])

    def answered(self, event: ClientAnswered) -> None:
        """Record the revision that a client knows after the answer to its write."""
        if event.outcome == "ok" and event.index:
            revision = self._machines.revision_at(event.index)
            if revision > self._known:
                self._known = revision

    def read_answered(self, event: ReadAnswered) -> None:
        """Check that a linearizable read isn't older than a revision that a client saw before this read began."""
        if event.consistency != "linearizable":
            return
        known = self._asked.pop((event.client, event.sequence), 0)
        if event.revision < known:
            self._report(
                "Linearizable Read",
                stored(
                    "{node} answers a read of `{key}` with old data (revision {revision}). Before the read began, a "
                    "client had already seen revision {known}",
                    node=event.node,
                    key=event.key,
                    revision=event.revision,
                    known=known,
                ),
            )
        self._known = max(self._known, event.revision)
