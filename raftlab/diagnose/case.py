"""One case of trouble: its signs, and the moments around them that its steps can name."""

from __future__ import annotations

import re
from typing import TYPE_CHECKING, Any, Final

from raftlab.diagnose.history import MOMENT
from raftlab.diagnose.signs import SECOND

if TYPE_CHECKING:
    from raftlab.diagnose.history import History
    from raftlab.diagnose.signs import Sign

_AFTER_A_START: Final = 10 * SECOND
_FAILED_AT_A_PLACE: Final = re.compile(r"(fail|cannot|could not|unable).*([\s\"]/\w|\w:\d{2,5}\b)")


class Case:
    """Signs of one kind about one node, close in time.

    `values` fill the sentences, and `marks` are the moments for the steps. Conditions add to both.
    `nodes` are the nodes whose other trouble in this time the case explains.
    """

    def __init__(self, kind: str, node: str, signs: list[Sign], history: History) -> None:
        self.kind, self.node, self.signs, self.history = kind, node, signs, history
        self.first, self.last = signs[0], signs[-1]
        self.start_us, self.end_us = min(it.start_us for it in signs), max(it.end_us for it in signs)
        self.nodes = [node] if node else []
        self.voters = history.voters(node, self.first.at_us)
        self.others = sorted({name for it in signs for name in (it.node, it.peer)} - {"", node})
        worst = max(signs, key=lambda it: it.at_us - it.start_us)
        self.marks: dict[str, Sign] = {"first": self.first, "worst": worst, **self.first.marks}
        self.values: dict[str, Any] = {**self.first.values, "took_us": worst.at_us - worst.start_us}
        self.mark("ends", next((it for it in signs if it.values.get("fatal")), None))
        if len(signs) > 1:
            self.marks["last"] = self.last
        if node:
            self._mark_restart()
            self.mark_new_leader(node)

    def mark(self, name: str, sign: Sign | None) -> bool:
        """Give a moment a name. Return whether there is such a moment."""
        if sign:
            self.marks[name] = sign
        return sign is not None

    def is_majority(self, count: int) -> bool:
        """Whether so many nodes are surely a majority."""
        return bool(self.voters) and 2 * count > len(self.voters)

    def mark_new_leader(self, old: str) -> None:
        """If the leader `old` lost its role in this time, mark the election, the new leader and the step down."""
        history = self.history
        leaders = history.all("new-leader", "", self.start_us - MOMENT, self.end_us + 3 * SECOND)
        new = next((it for it in leaders if it.peer == old and not is_handover(history, it)), None)
        # Slow writes can go on for hours. Only one at the time of the election is its cause.
        slow = [it for it in self.signs if "took" in it.values]
        if new and slow and not any(it.start_us - SECOND <= new.at_us <= it.end_us + 3 * SECOND for it in slow):
            return
        if new and new.node != old:
            self.mark("new_leader", new)
            self.mark("election", history.last("election", new.node, self.start_us, new.at_us))
            self.mark("step_down", history.first("higher-term", old, new.at_us - SECOND, self.end_us + 3 * SECOND))

    def warning(self) -> Sign | None:
        """Return the warning just before a fatal line, if it names a file or an address that the node can't use."""
        if not self.first.values.get("fatal"):
            return None
        signs = self.history.all("error", self.first.node, self.first.at_us - SECOND, self.first.at_us)
        return next((it for it in reversed(signs) if _FAILED_AT_A_PLACE.search(it.values["text"][:500])), None)

    def _mark_restart(self) -> None:
        """Mark the stop and the start just before the trouble. After a fatal error, mark the next good start."""
        history, at_us = self.history, self.first.at_us
        stop = history.period("down", self.node, at_us - 1, _AFTER_A_START)
        if stop:
            self.mark("stop", None if stop.values["how"] == "fatal" else stop)
            self.mark("start", history.last("started", self.node, stop.at_us, at_us))
            # A start that fails early logs only its flags.
            self.mark("attempt", self.marks.get("start") or history.last("flags", self.node, stop.at_us, at_us))
        for start in history.all("started", self.node, self.last.at_us + 1) if self.values.get("fatal") else ():
            end = history.first("down", self.node, start.at_us, start.at_us + _AFTER_A_START)
            if not end or end.values["how"] != "fatal":
                self.marks.setdefault("back", start)


def is_handover(history: History, new: Sign) -> bool:
    """Whether the old leader gave its role to the new one."""
    asked = history.last("handover", new.peer, new.at_us - 2 * SECOND, new.at_us + SECOND)
    election = history.last("election", new.node, end_us=new.at_us)
    return bool((asked and asked.peer == new.node) or (election and election.values.get("planned")))
