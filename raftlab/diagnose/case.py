"""Collect the events that belong to one case of trouble, such as one crash of n1."""

from __future__ import annotations

import re
from math import inf
from typing import TYPE_CHECKING, Any, Final

from raftlab.diagnose.history import EVER, MOMENT
from raftlab.diagnose.playbook import kinds
from raftlab.diagnose.signs import SECOND
from raftlab.view.quorum import majority

if TYPE_CHECKING:
    from raftlab.diagnose.history import ClusterHistory
    from raftlab.diagnose.names import Mark
    from raftlab.diagnose.signs import Sign

_AFTER_A_START: Final = 10 * SECOND
_FAILED_AT_A_PLACE: Final = re.compile(r"(fail|cannot|could not|unable).*([\s\"]/\w|\w:\d{2,5}\b)")


class Case:
    """A case is one occurrence of trouble. `signs` has its events, which are of one kind and close in time.

    `values` has the values for the sentences. `marks` gives names to related events, such as "stop" or "back" (the
    trouble ends). The functions in `conditions` add to both. The case can also explain other trouble of the nodes in
    `nodes`. If another error of the node has replaced this one, `later_error` is the case about that error.
    """

    def __init__(self, kind: str, node: str, signs: list[Sign], history: ClusterHistory) -> None:
        self.kind, self.node, self.signs, self.history = kind, node, signs, history
        self.first, self.last = signs[0], signs[-1]
        self.start_us, self.end_us = min(it.start_us for it in signs), max(it.end_us for it in signs)
        self.nodes = [node] if node else []
        self.later_error: Case | None = None
        self.voters = history.voters(node, self.first.at_us)
        self.others = sorted({name for it in signs for name in (it.node, it.peer)} - {"", node})
        worst = max(signs, key=lambda it: it.at_us - it.start_us)
        self.marks: dict[Mark, Sign] = {"first": self.first, "worst": worst, **self.first.marks}
        self.values: dict[str, Any] = {**self.first.values, "took_us": worst.at_us - worst.start_us}
        self.mark("ends", next((it for it in signs if it.values.get("fatal")), None))
        if len(signs) > 1:
            self.marks["last"] = self.last
            # etcd 3.4 logs the reason for a panic in a line of its own, just before the panic.
            ends_at_once = self.has("ends") and self.marks["ends"].at_us == self.first.at_us
            if self.first.node == self.last.node and ends_at_once and self.last.values.get("fatal"):
                between = self.last.node, self.first.at_us + 1, self.last.at_us
                self.mark("retry", history.last("started", *between) or history.last("flags", *between))
        if node:
            self._mark_restart()
            self.mark_new_leader(node)

    def mark(self, name: Mark, sign: Sign | None) -> bool:
        """Store `sign` in `marks` under this name, and return True. Return False if `sign` is None."""
        if sign:
            self.marks[name] = sign
        return sign is not None

    def has(self, mark: Mark) -> bool:
        """Return whether the case has this mark."""
        return mark in self.marks

    @property
    def is_back(self) -> bool:
        """Return whether the files show the end of the trouble."""
        return "back" in self.marks

    @property
    def is_minor(self) -> bool:
        """Return whether the kind is minor, and the case hasn't cost the cluster its leader."""
        return kinds()[self.kind].minor and not self.has("new_leader")

    @property
    def majority(self) -> float:
        """Return how many nodes a majority needs. If the voters are unknown, no number is enough."""
        return majority(len(self.voters)) if self.voters else inf

    def mark_new_leader(self, old: str, early_us: int = 0) -> None:
        """If another node replaced the leader `old` during this case, add the events of this change to `marks`.

        The trouble began `early_us` before the start of the case.
        """
        history, start_us = self.history, self.start_us - early_us
        leaders = history.all("new-leader", "", start_us - MOMENT, self.end_us + 3 * SECOND)
        new = next((it for it in leaders if it.peer == old and not is_handover(history, it)), None)
        # Slow writes can go on for hours. A slow write explains an election only if both happen at the same time.
        slow = [it for it in self.signs if "took" in it.values]
        near = [it for it in slow if new and it.start_us - SECOND <= new.at_us <= it.end_us + 3 * SECOND]
        if not new or (slow and not near):
            return
        at_us = near[0].start_us if near else start_us
        # A node that ends must lead at that moment. In other trouble, it can also become the leader later.
        if self.first.name != "down" and (won := history.last("leads", old, at_us, new.at_us)):
            at_us = won.at_us + 1
        if new.node != old and not history.has_stepped_down(old, at_us):
            self.mark("new_leader", new)
            self.mark("election", _first_election(history, new, start_us))
            self.mark("step_down", history.first("higher-term", old, new.at_us - SECOND, self.end_us + 3 * SECOND))

    def warning(self) -> Sign | None:
        """Return the warning just before a fatal error, if this warning names a path or an address that failed."""
        if not self.first.values.get("fatal"):
            return None
        node, at_us = self.first.node, self.first.at_us
        # If the node has started after a warning, this warning didn't stop it.
        start = self.history.last("started", node, at_us - SECOND, at_us)
        signs = self.history.all("error", node, start.at_us if start else at_us - SECOND, at_us)
        return next((it for it in reversed(signs) if _FAILED_AT_A_PLACE.search(it.values["text"][:500])), None)

    def _mark_restart(self) -> None:
        """If the node restarted just before the trouble, add its stop and its start to `marks`.

        After a fatal error, also add a later start that worked, as "back".
        """
        history, at_us = self.history, self.first.at_us
        stop = history.period("down", self.node, at_us - 1, _AFTER_A_START)
        if stop:
            start = history.last("started", self.node, stop.at_us, at_us)
            # If this start works but earlier starts failed, the stop belongs to those earlier starts.
            lines = history.all("line", self.node, stop.at_us, start.at_us + _AFTER_A_START) if start else ()
            failures_us = [it.at_us for it in lines if it.values.get("fatal")]
            is_earlier = start and failures_us and failures_us[-1] < start.at_us
            self.mark("stop", None if stop.values["how"] == "fatal" or is_earlier else stop)
            self.mark("start", start)
            # If a start fails early, the node logs only its flags.
            self.mark("attempt", self.marks.get("start") or history.last("flags", self.node, stop.at_us, at_us))
        for start in history.all("started", self.node, self.last.at_us + 1) if self.values.get("fatal") else ():
            end = history.first("down", self.node, start.at_us, start.at_us + _AFTER_A_START)
            if not end or end.values["how"] != "fatal":
                self.marks.setdefault("back", start)


def election_before(history: ClusterHistory, new: Sign, start_us: int = -EVER) -> Sign | None:
    """Return the new leader's last election. Return None if this election has a higher term than the win."""
    election = history.last("election", new.node, start_us, new.at_us)
    won_term = new.values.get("term")
    return None if election and won_term and (election.values.get("term") or 0) > won_term else election


def _first_election(history: ClusterHistory, new: Sign, start_us: int) -> Sign | None:
    """Return the election with which the new leader began to ask for votes, from `start_us` on."""
    last = election_before(history, new, start_us)
    search = history.period("search", new.node, last.at_us) if last else None
    if search and search.values["tries"] > 1:
        return history.first("election", new.node, max(start_us, search.at_us))
    return last


def is_handover(history: ClusterHistory, new: Sign) -> bool:
    """Return whether the old leader transferred its leadership to the new leader on purpose."""
    asked = history.last("handover", new.peer, new.at_us - 2 * SECOND, new.at_us + SECOND)
    election = history.last("election", new.node, end_us=new.at_us)
    return bool((asked and asked.peer == new.node) or (election and election.values.get("planned")))
