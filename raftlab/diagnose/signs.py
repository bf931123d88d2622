"""Pick the events that matter for a diagnosis. Each of them becomes a `Sign` with a name, such as "leads"."""

from __future__ import annotations

import re
from functools import cache, lru_cache
from typing import TYPE_CHECKING, Any, Final, TypeVar, cast

from msgspec import Struct

from raftlab.core import events as e
from raftlab.core import messages as m
from raftlab.core.model import LEADER, UNKNOWN
from raftlab.core.times import logged_duration
from raftlab.diagnose.names import Mark, SignName
from raftlab.diagnose.playbook import System, pattern_of
from raftlab.language import shown, tr

if TYPE_CHECKING:
    from collections.abc import Callable, Sequence

    from raftlab.core.invariants import Broken
    from raftlab.trace import Timeline

SECOND: Final = 1_000_000
MINUTE: Final = 60 * SECOND
_LONGEST_NOTE: Final = 1500

Meaning = tuple[SignName | None, dict[str, Any]]
"""This pair has the name and the values of a `Sign`. The name is None if the event doesn't matter."""
E = TypeVar("E", bound=e.Event)


class Sign(Struct, eq=False):
    """A sign is an event that matters for a diagnosis, or a period that begins with such an event.

    A node logs a slow write when the write ends, so `start_us` can be before `at_us`. `marks` has other events of a
    period, such as "back" for its end. `values["proof"]` can be the position of an earlier event with a clearer log
    line.
    """

    name: SignName
    position: int
    node: str
    at_us: int
    start_us: int
    end_us: int
    values: dict[str, Any]
    marks: dict[Mark, Sign] = {}

    @property
    def peer(self) -> str:
        """Return the other node that the event names, or ""."""
        return str(self.values.get("peer", ""))

    @property
    def is_back(self) -> bool:
        """Return whether the files show the end of this period: the node runs again, or has a leader again."""
        return "back" in self.marks

    def has(self, mark: Mark) -> bool:
        """Return whether the period has this mark."""
        return mark in self.marks


def _observed(event: e.NodeObserved) -> Meaning:
    if UNKNOWN not in (event.id, event.role, event.applied, event.last_term, event.term) and event.leader is None:
        # If a node has applied entries before the first election, it was restored from a snapshot.
        restored = event.term <= 1 and event.applied > 0
        return "started", {"id": event.id, "term": event.term, "restored": restored}
    if event.role is LEADER:
        return "follows", {"peer": event.node, "term": event.term, "already_leads": True}
    if event.leader and event.leader is not UNKNOWN:
        return "follows", {"peer": event.leader, "term": event.term}
    return None, {}


def _follower(event: e.BecameFollower) -> Meaning:
    if event.rule == "check_quorum":
        return "lost-majority", {}
    return "follows" if event.leader else "follower", {"peer": event.leader, "term": event.term}


def _config(event: e.ConfigChanged) -> Meaning:
    config = event.config
    return "voters" if config.voters else "note", {"voters": config.voters, "learners": config.learners}


def _link(event: e.LinkChanged) -> Meaning:
    return "cut" if event.cut else "healed", {"source": event.source, "peer": event.target, "time": event.at_us}


def _rule_values(broken: e.InvariantBroken | Broken) -> dict[str, Any]:
    return {"rule": broken.invariant, "text": shown(broken.text).rstrip(".。")}


def _on(kind: type[E], meaning: Callable[[E], Meaning]) -> tuple[type[e.Event], Callable[[Any], Meaning]]:
    """Return a row of `_MEANINGS`. This call lets the type checker compare the function with the event's fields."""
    return kind, meaning


_MEANINGS: Final = (
    _on(e.NodeObserved, _observed),
    _on(e.BecameFollower, _follower),
    _on(e.LeaderLearned, lambda it: ("follows" if it.leader else "leaderless", {"peer": it.leader, "term": it.term})),
    _on(e.BecameLeader, lambda it: ("leads", {"peer": it.node, "term": it.term})),
    _on(e.BecameCandidate, lambda it: ("election", {"term": it.term, "real": True})),
    _on(e.BecamePreCandidate, lambda it: ("election", {"term": it.term})),
    _on(e.VoteCounted, lambda it: (None if it.voter == it.node else "yes" if it.granted else "no", {"peer": it.voter})),
    _on(e.VoteRefused, lambda it: (cast(SignName, f"refused-{it.reason}"), {"peer": it.candidate, "term": it.term})),
    _on(e.VoteGranted, lambda it: (None if it.pre else "voted", {"peer": it.candidate, "term": it.term})),
    _on(e.TransferStarted, lambda it: ("handover" if it.target else None, {"peer": it.target})),
    _on(e.ConfigChanged, _config),
    _on(e.ClusterCreated, lambda it: ("voters", {"voters": [name for name in it.nodes if name not in it.learners]})),
    _on(e.NodeCrashed, lambda it: (None if it.never_ran else "ended", {})),
    _on(e.NodeRestarted, lambda it: ("restarted", {})),
    _on(e.NodeRemoved, lambda it: ("removed", {})),
    _on(e.NodePaused, lambda it: ("pause", {})),
    _on(e.NodeResumed, lambda it: ("resumed", {})),
    _on(e.LinkChanged, _link),
    _on(e.DiskChanged, lambda it: ("disk-stalled" if it.stalled_us > it.at_us else None, {})),
    _on(e.ClockChanged, lambda it: ("clock-speed" if it.rate_ppm != 1_000_000 else None, {})),
    _on(e.DiskFoundTorn, lambda it: ("damaged-files", {"error": tr("its disk lost data after an fsync")})),
    _on(e.InvariantBroken, lambda it: ("broken-rule", _rule_values(it))),
)


@cache
def _note_reader(signs: tuple[tuple[str, str], ...]) -> Callable[[str], Meaning]:
    """Return a function that finds the meaning of a log line. Its cache helps when we diagnose a file again."""
    patterns = [(cast(SignName, name), pattern_of(text)) for name, text in signs]

    @lru_cache(maxsize=50_000)
    def note(text: str) -> Meaning:
        values = {"text": re.sub("^(warning|error|fatal): ", "", text), "fatal": text.startswith("fatal: ")}
        for name, pattern in patterns:
            if found := pattern.search(text, 0, _LONGEST_NOTE):
                return name, values | found.groupdict()
        return "note", values

    return note


def read_signs(timeline: Timeline, system: System, broken: Sequence[Broken]) -> list[Sign]:
    """Return a `Sign` for each event of a trace that matters, in the order of the trace."""
    note = _note_reader(tuple((name, text) for name, texts in system.signs.items() for text in texts))
    nodes = timeline.state(len(timeline) - 1).nodes
    renamed = [name for name, it in nodes.items() if it.id not in (name, UNKNOWN, None, "")]

    def higher_term(event: e.TermAdvanced) -> Meaning:
        cause = None if event.cause is None else timeline.event(event.cause)
        if not isinstance(cause, e.MessageReceived):
            return None, {}
        sent = None if cause.cause is None else timeline.event(cause.cause)
        message = cause.message or getattr(sent, "message", None)
        is_answer = isinstance(message, m.AppendEntriesReply | m.HeartbeatReply)
        return "higher-term", {"peer": cause.sender, "term": event.term, "answer": is_answer, "proof": event.cause}

    def noted(event: e.SourceNoted) -> Meaning:
        if event.rule == "check_quorum":
            return "lost-majority", {}
        name, values = note(event.text)
        return name, values | {"renamed": renamed} if renamed else values

    meanings = dict([*_MEANINGS, _on(e.SourceNoted, noted), _on(e.TermAdvanced, higher_term)])
    signs = []
    for position in sorted(at for kind in meanings for at in timeline.postings(kind.__name__)):
        event = timeline.event(position)
        name, values = meanings[type(event)](event)
        if name == "election":
            values["asked"] = _asked(timeline, position)
            values["planned"] = _is_planned(timeline, event)
        if name:
            signs.append(_sign(name, position, event, values))
    if not timeline.postings("InvariantBroken"):
        for it in broken:
            signs.append(_sign("broken-rule", it.position, timeline.event(it.position), _rule_values(it)))
    return sorted(signs, key=lambda sign: sign.position)


def _sign(name: SignName, position: int, event: e.Event, values: dict[str, Any]) -> Sign:
    known = {key: value for key, value in values.items() if value is not None and value is not UNKNOWN}
    took_us = logged_duration(known.get("took", "")) or 0
    return Sign(name, position, event.node or "", event.at_us, event.at_us - took_us, event.at_us, known)


def _asked(timeline: Timeline, position: int) -> list[str]:
    """Return the nodes that a candidate asks for votes."""
    following = timeline.events(position, position + 20)
    return [it.to for it in following if isinstance(it, e.MessageSent) and it.cause == position]


def _is_planned(timeline: Timeline, election: e.Event) -> bool:
    """Return whether the leader asked for this election with a TimeoutNow message."""
    cause = None if election.cause is None else timeline.event(election.cause)
    return isinstance(getattr(cause, "message", None), m.TimeoutNow)
