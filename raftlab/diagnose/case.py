"""Collect the events that belong to one case of trouble, such as one crash of n1."""

from __future__ import annotations

import re
from functools import cached_property
from math import inf
from typing import Any, Final

from msgspec.structs import asdict, replace

from raftlab.core.quorum import majority
from raftlab.diagnose import details
from raftlab.diagnose.history import ANY_NODE, ClusterHistory
from raftlab.diagnose.names import Mark
from raftlab.diagnose.playbook import Kind, kinds, kinds_with
from raftlab.diagnose.signs import Sign
from raftlab.diagnose.windows import ELECTION_TIME, ELECTION_TIMEOUT, EVER, JUST_BEFORE, MOMENT, SLACK

_FAILED_AT_A_PLACE: Final = re.compile(r"(fail|cannot|could not|unable)(?!.*use of closed).*([\s\"]/\w|\w:\d{2,5}\b)")
"""Matches a warning that names a path or an address. A normal shutdown can log `use of closed network connection`."""
_LONGEST_WARNING: Final = 500
"""`_FAILED_AT_A_PLACE` sees only this many characters of a line, because it is slow on very long lines."""


class Case:
    """A case is one occurrence of trouble. The functions in `conditions` add their evidence to it.

    The module `details` explains the attributes for single subjects, such as `lost_data` and `election`.

    Attributes:
        node: This node has the trouble. It is "" if the whole cluster has the trouble.
        nodes: The case can explain other trouble of these nodes.
        others: These other nodes log the signs of the case, or appear in them.
        voters: The node knows these voters at the first sign.
        signs: These events have started the case. They have the same name, and are close in time.
        first: This is the first of the `signs`.
        last: This is the last of the `signs`.
        marks: This gives names to related events, such as "stop" or "back" (the trouble ends).
        logged: The sentences quote this log line. At first, it is the line of the first sign.
        later_error: If another error of the node has replaced this one, this is the case about that error.
    """

    # A big trace has many cases, and each one needs only a few subjects. So a case makes these at their first use.
    lost_data = cached_property(lambda _: details.LostData())
    wrong_id = cached_property(lambda _: details.WrongId())
    clusters = cached_property(lambda _: details.SeparateClusters())
    membership = cached_property(lambda _: details.Membership())
    addresses = cached_property(lambda _: details.Addresses())
    connection = cached_property(lambda _: details.Connection())
    stops = cached_property(lambda _: details.Stops())
    timeout = cached_property(lambda _: details.ElectionTimeout())
    raft_groups = cached_property(lambda _: details.RaftGroups())

    def __init__(self, kind: str, node: str, signs: list[Sign], history: ClusterHistory) -> None:
        self.kind, self.node, self.signs, self.history = kind, node, signs, history
        self.first, self.last = signs[0], signs[-1]
        self.start_us, self.end_us = min(it.start_us for it in signs), max(it.end_us for it in signs)
        self.nodes = [node] if node else []
        self.later_error: Case | None = None
        self.voters = history.voters(node, self.first.at_us)
        self.others = sorted({name for it in signs for name in (it.node, it.peer)} - {"", node})
        worst = max(signs, key=lambda it: it.took_us)
        self.marks: dict[Mark, Sign] = {"first": self.first, "worst": worst, **self.first.marks}
        self.logged = self.first.logged
        self.general = details.General(can_be_earlier=self.first.unseen)
        self.slowness = details.Slowness(took_us=worst.took_us)
        self.election = details.Election(tries=self.first.tries)
        self.mark("exits", next((it for it in signs if it.logged.fatal), None))
        is_repeated_by_go = len(signs) == 2 and self.last.logged.text == f"panic: {self.logged.text}"  # not translated
        if len(signs) > 1 and not is_repeated_by_go:
            self.marks["last"] = self.last
            self._mark_retry()
        if node:
            self._mark_restart()
            self._mark_working_start()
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
    def is_small_delay(self) -> bool:
        """Return whether heartbeats were only a little late, and the leader stayed."""
        return self.is_minor and self.first.name == "heartbeat-late" and self.slowness.took_us < ELECTION_TIMEOUT

    @property
    def stays_down(self) -> bool:
        """Return whether the trouble ends the node's process, and the node doesn't start again."""
        return self.has("exits") and not self.history.first("started", self.node, self.last.at_us + 1)

    @property
    def fails_before_reading_data(self) -> bool:
        """Return whether the node stays down because a start fails before it reads any data."""
        is_early = self.kind in kinds_with("only-at-a-start") or (self.kind == "no-access" and self.logged.directory)
        return bool(is_early) and self.stays_down

    @property
    def stays_blocked(self) -> bool:
        """Return whether a start waits for a locked file, and the files show no end of this wait."""
        return self.kind == "already-running" and not (self.has("exits") or self.is_back or self.logged.address)

    @property
    def last_leader(self) -> str:
        """Return the last leader that the node has known until the end of the case, or ""."""
        role = self.history.last_with_leader(self.node, self.end_us)
        return role.peer if role else ""

    @property
    def majority(self) -> float:
        """Return how many nodes a majority needs. If the voters are unknown, no number is enough."""
        return majority(len(self.voters)) if self.voters else inf

    @property
    def subkind(self) -> tuple[str, object]:
        """Return a value that is equal for two cases of the same trouble. One kind can cover many different errors."""
        return self.kind, separating_value(kinds()[self.kind], self.first)

    def is_during(self, other: Case, slack_us: int) -> bool:
        """Return whether this case begins and ends during another case, or at most `slack_us` outside it."""
        return other.start_us - slack_us <= self.start_us and self.end_us <= other.end_us + slack_us

    def placeholders(self) -> dict[str, Any]:
        """Return the values of the first sign and the details that are set. `values_of` adds all other values."""
        values = replace(self.first, logged=self.logged).placeholders()
        for subject, empty in details.EMPTY.items():
            if (found := vars(self).get(subject, empty)) != empty:
                values |= {name: it for name, it in asdict(found).items() if it != getattr(empty, name)}
        return values

    def mark_new_leader(self, old: str, early_us: int = 0) -> None:
        """If another node replaced the leader `old` during this case, add the events of this change to `marks`.

        The trouble began `early_us` before the start of the case.
        """
        history, start_us, end_us = self.history, self.start_us - early_us, self.end_us + ELECTION_TIME
        new = _replacement(history, old, start_us, end_us)
        if new is None or new.node == old:
            return
        if any(it.restored for it in history.all("started", new.node, start_us, new.at_us)):
            return  # The leader of a restored cluster replaces nobody.
        cause_us = self._cause_us(new, start_us)
        if cause_us is not None and self._has_hit_leader(old, cause_us, new.at_us):
            self.mark("new_leader", new)
            self.mark("election", _first_election(history, new, start_us))
            higher = history.first("higher-term", old, new.at_us - SLACK, end_us)
            if higher and _can_still_lead(history, old, higher.at_us):
                self.mark("step_down", higher)

    def _cause_us(self, new: Sign, start_us: int) -> int | None:
        """Return the start of the trouble that can explain the `new` leader, or None. Usually, this is `start_us`."""
        slow = [it for it in self.signs if it.logged.took]
        if not slow:
            return start_us
        # Slow writes can go on for hours. A slow write explains an election only if both happen at the same time.
        return next((it.start_us for it in slow if it.start_us - SLACK <= new.at_us <= it.end_us + ELECTION_TIME), None)

    def _has_hit_leader(self, old: str, at_us: int, replaced_us: int) -> bool:
        """Return whether `old` can have been the leader during the trouble that began at `at_us`."""
        # A slow node can win an election during its trouble, and then lose its role because of this trouble.
        # But if a node wins after it was down, its trouble is already over. So that win doesn't count.
        if self.first.name != "down" and (won := self.history.last("leads", old, at_us, replaced_us)):
            at_us = won.at_us + 1
        return _can_still_lead(self.history, old, at_us)

    def warning(self) -> Sign | None:
        """Return the warning just before a fatal error, if this warning names a path or an address that failed."""
        if not self.first.logged.fatal:
            return None
        node, at_us = self.first.node, self.first.at_us
        # If the node has started after a warning, this warning didn't stop it.
        start = self.history.last("started", node, at_us - SLACK, at_us)
        signs = self.history.all("error", node, start.at_us if start else at_us - SLACK, at_us)
        warnings = [it for it in signs if _FAILED_AT_A_PLACE.search(it.logged.text[:_LONGEST_WARNING])]
        return warnings[-1] if warnings else None

    def _mark_retry(self) -> None:
        """If the node stops at the first sign and again at the last one, mark its start in between as "retry"."""
        # etcd 3.4 logs the reason for a panic in a line of its own, just before the panic.
        ends_at_once = self.has("exits") and self.marks["exits"].at_us == self.first.at_us
        if self.first.node == self.last.node and ends_at_once and self.last.logged.fatal:
            between = self.last.node, self.first.at_us + 1, self.last.at_us
            start, flags = self.history.last("started", *between), self.history.last("flags", *between)
            is_later = start and flags and flags.at_us > start.at_us  # That start has failed before Raft ran.
            self.mark("retry", flags if is_later else start or flags)

    def _mark_restart(self) -> None:
        """If the node restarted just before the trouble, mark its "stop", its "start" and its "attempt" to start."""
        history, at_us = self.history, self.first.at_us
        if not (stop := history.period("down", self.node, at_us - 1, JUST_BEFORE)):
            return
        start = history.last("started", self.node, stop.at_us, at_us)
        # If this start works but earlier starts failed, the stop belongs to those earlier starts.
        lines = history.all("line", self.node, stop.at_us, start.at_us + JUST_BEFORE) if start else ()
        failures_us = [it.at_us for it in lines if it.logged.fatal]
        is_earlier = start and failures_us and failures_us[-1] < start.at_us
        self.mark("stop", None if stop.how == "fatal" or is_earlier else stop)
        self.mark("start", start)
        # If a start fails early, the node logs only its flags.
        self.mark("attempt", start or history.last("flags", self.node, stop.at_us, at_us))

    def _mark_working_start(self) -> None:
        """After a fatal error, mark the first later start that doesn't fail as "back"."""
        can_warn_first = self.kind in ("disk-error", "already-running")
        is_fatal = self.logged.fatal or (can_warn_first and self.last.logged.fatal)
        for start in self.history.all("started", self.node, self.last.at_us + 1) if is_fatal else ():
            end = self.history.first("down", self.node, start.at_us, start.at_us + JUST_BEFORE)
            if not end or end.how != "fatal":
                self.marks.setdefault("back", start)


def separating_value(kind: Kind, sign: Sign) -> object:
    """Return the sign's value that the kind's key `each` names, such as its error. Return None if it names no value."""
    return getattr(sign.logged, kind.each, None) or getattr(sign, kind.each, None)


def election_before(history: ClusterHistory, new: Sign, start_us: int = -EVER) -> Sign | None:
    """Return the new leader's last election. Return None if this election has a higher term than the win."""
    election = history.last("election", new.node, start_us, new.at_us)
    return None if election and new.term and (election.term or 0) > new.term else election


def _can_still_lead(history: ClusterHistory, node: str, at_us: int) -> bool:
    """Return whether the node has neither restarted nor stepped down between its last win and this time."""
    won = history.last("leads", node, end_us=at_us)
    has_restarted = won and history.first("started", node, won.at_us + 1, at_us - 1)
    return not (has_restarted or history.has_stepped_down(node, at_us))


def _replacement(history: ClusterHistory, old: str, start_us: int, end_us: int) -> Sign | None:
    """Return the first sign of a leader that comes after `old` in this period. Skip planned handovers."""
    leaders = history.all("new-leader", ANY_NODE, start_us - MOMENT, end_us)  # Another node can log a little earlier.
    return next((it for it in leaders if it.peer == old and not is_handover(history, it)), None)


def _first_election(history: ClusterHistory, new: Sign, start_us: int) -> Sign | None:
    """Return the election with which the new leader began to ask for votes, from `start_us` on."""
    last = election_before(history, new, start_us)
    search = history.period("search", new.node, last.at_us) if last else None
    if search and search.tries > 1:
        return history.first("election", new.node, max(start_us, search.at_us))
    return last


def is_handover(history: ClusterHistory, new: Sign) -> bool:
    """Return whether the old leader transferred its leadership to the new leader on purpose."""
    return handover_proof(history, new) is not None


def handover_proof(history: ClusterHistory, new: Sign) -> Sign | None:
    """Return the event that shows a leadership transfer to the new leader, or None."""
    asked = history.last("handover", new.peer, new.at_us - ELECTION_TIMEOUT, new.at_us + SLACK)
    if asked and asked.peer == new.node:
        return asked
    election = history.last("election", new.node, end_us=new.at_us)
    return election if election and election.planned else None
