"""What each node did over time, for a time scale. It comes from the same signs as the diagnosis."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from itertools import zip_longest
from typing import Final

from msgspec import Struct
from msgspec.structs import replace

from raftlab.diagnose.answer import Finding
from raftlab.diagnose.history import MOMENT, History
from raftlab.diagnose.signs import SECOND, Sign
from raftlab.trace import Timeline

_NOT_A_LEADER: Final = ("follower", "follows", "lost-majority", "election", "ended", "started", "restarted", "removed")


class Period(Struct):
    """A time in the life of a node. Term 0 is not known.

    The kinds are "leads", "old" (an old leader), "lost" (an election), "cut", "paused", "crashed" and "stopped".
    The kind "gap" has no node: it is a time without a leader.
    """

    kind: str
    node: str
    from_us: int
    to_us: int
    term: int = 0


def periods(history: History, findings: Sequence[Finding], end_us: int) -> list[Period]:
    """Return all periods of a trace that ends at `end_us`."""
    leads = _leads(history, end_us)
    cuts = _cut_links(history) if history.simulated else _cut_off(history, findings)
    return [*leads, *_between(leads, history.end_us), *cuts, *_stops(history, end_us), *_lost(history.signs)]


def _leads(history: History, end_us: int) -> list[Period]:
    found: list[Period] = []
    leading: dict[str, Period] = {}
    new = {it.position for it in history.all("new-leader")}
    for sign in history.signs:
        if sign.node in leading and sign.name in _NOT_A_LEADER and sign.peer != sign.node:
            ended = leading.pop(sign.node)
            ended.to_us = min(ended.to_us, sign.at_us)
        if sign.name == "leads" or (sign.name == "follows" and sign.position in new):
            for name in [it for it in leading if it == sign.peer or it not in history.files]:
                leading[name].to_us = min(leading[name].to_us, sign.at_us)
            down = history.first("down", sign.peer, sign.at_us)
            to_us = _end_of(history, down).at_us if down else end_us
            found.append(Period("leads", sign.peer, sign.at_us, to_us, sign.values.get("term", 0)))
            leading[sign.peer] = found[-1]
    return found


def _between(leads: list[Period], end_us: int) -> Iterator[Period]:
    """Yield the times with an old leader, and the times with no leader."""
    for one, later in zip_longest(leads, leads[1:]):
        next_us = min(later.from_us, end_us) if later else end_us
        if one.to_us < next_us:
            yield Period("gap", "", one.to_us, next_us)
        elif later and later.from_us < one.to_us and one.term < later.term:
            yield Period("old", one.node, later.from_us, one.to_us, one.term)


def _lost(signs: list[Sign]) -> Iterator[Period]:
    asking: dict[str, Sign] = {}
    for sign in signs:
        if sign.name not in ("election", "leads", "follows"):
            continue
        if before := asking.pop(sign.node, None):
            won_pre_vote = "real" in sign.values and "real" not in before.values
            if sign.peer != sign.node and not won_pre_vote:
                yield Period("lost", sign.node, before.at_us, before.at_us, before.values.get("term", 0))
        if sign.name == "election":
            asking[sign.node] = sign


def down_ranges(history: History, timeline: Timeline) -> list[tuple[str, range]]:
    """Return the events at which each real node is down. Often no event says so."""
    found = []
    for _, end, back in () if history.simulated else _ends(history):
        # A node that was added again has another name in the trace than in the diagnosis.
        line = history.last("line", end.node, end_us=end.at_us - 1)
        name = timeline.event(line.position).node if line else None
        found.append((name or end.node, range(end.position, back.position if back else len(timeline))))
    return found


def _ends(history: History) -> Iterator[tuple[str, Sign, Sign | None]]:
    """Yield how each process ended, where it ended, and where the node started again."""
    for down in history.all("down"):
        kind = "stopped" if down.values["how"] in ("signal", "unknown") else "crashed"
        yield kind, _end_of(history, down), down.marks.get("back")
    for sign in (*history.all("removed"), *history.all("removed-still-running")):
        if not history.period("down", sign.node, sign.at_us):
            starts = (history.first(name, sign.node, sign.at_us + 1) for name in ("restarted", "started"))
            yield "stopped", sign, min(filter(None, starts), key=lambda it: it.position, default=None)


def _end_of(history: History, down: Sign) -> Sign:
    if down.values["how"] == "signal":  # The node runs on for a moment, and not all systems log the end.
        ended = history.first("ended", down.node, down.at_us, down.end_us)
        last = history.last("line", down.node, down.at_us, (ended.at_us if ended else down.end_us) - 1) or down
        if ended and "back" in down.marks and ended.at_us > down.end_us - MOMENT:
            ended = None  # Only the next start shows this end.
        return ended if ended and ended.at_us < last.at_us + 2 * SECOND else replace(last, position=last.position + 1)
    if "unseen" in down.values:  # Silent nodes that restart together were down together.
        first = history.first("down", start_us=down.at_us - MOMENT)
        if first and "unseen" in first.values and not history.first("line", down.node, first.at_us, down.at_us - 1):
            return replace(first, node=down.node)
    return down


def _stops(history: History, end_us: int) -> Iterator[Period]:
    for kind, end, back in _ends(history):
        yield Period(kind, end.node, end.at_us, back.at_us if back else end_us)
    for pause in history.all("pause"):
        end = history.end_of_pause(pause)
        yield Period("paused", pause.node, pause.at_us, end.at_us if end else end_us)
    if history.shutdown:
        last = {it.node: it.at_us for it in history.signs if it.name in ("signal", "ended")}
        yield from (Period("stopped", node, at_us, end_us) for node, at_us in last.items() if at_us >= history.end_us)


def _cut_off(history: History, findings: Sequence[Finding]) -> Iterator[Period]:
    """Log files don't show the network. So a node is cut off only where the diagnosis says so."""
    for finding in findings:
        for search in history.all("search", finding.nodes[0]) if finding.kind == "cut-off" else ():
            if search.at_us <= finding.to_us and finding.from_us <= search.end_us:
                yield Period("cut", search.node, search.at_us, search.end_us)


def _cut_links(history: History) -> Iterator[Period]:
    """Yield the times in which a simulated node has no links to a majority."""
    links: set[tuple[str, str]] = set()
    since: dict[str, int] = {}
    for sign in (it for it in history.signs if it.name in ("cut", "healed")):
        link, voters = (sign.values["source"], sign.peer), history.voters(at_us=sign.at_us)
        links = links | {link} if sign.name == "cut" else links - {link}
        for node in link:
            if 2 * sum(links.isdisjoint({(node, it), (it, node)}) for it in voters) <= len(voters):
                since.setdefault(node, sign.at_us)
            elif (from_us := since.pop(node, sign.at_us)) < sign.at_us:
                yield Period("cut", node, from_us, sign.at_us)
    yield from (Period("cut", node, from_us, history.end_us) for node, from_us in since.items())
