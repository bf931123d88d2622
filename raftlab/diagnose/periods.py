"""Find the periods in which each node was the leader, down, paused or cut off, for a picture with a time axis."""

from __future__ import annotations

from bisect import bisect_left
from collections.abc import Iterator, Sequence
from itertools import pairwise, zip_longest
from typing import Final

from msgspec import Struct
from msgspec.structs import replace

from raftlab.core.events import (
    BecameCandidate,
    BecameFollower,
    BecamePreCandidate,
    Event,
    MessageReceived,
    NodeCrashed,
    NodeObserved,
    NodePaused,
    TermAdvanced,
    VoteCounted,
)
from raftlab.diagnose.changes import added_nodes
from raftlab.diagnose.finding import Finding, ProofStep
from raftlab.diagnose.history import EVER, LOCK_WARNING, MOMENT, ClusterHistory, is_majority
from raftlab.diagnose.playbook import kinds_with
from raftlab.diagnose.signs import SECOND, Sign
from raftlab.trace import Timeline

_NOT_A_LEADER: Final = ("follower", "follows", "lost-majority", "election", "ended", "started", "restarted", "removed")
_LOSES_ITS_LEADER: Final = ("lost-leader", "leaderless", "election", "follower", "follows")
_STOPS: Final = ("down", "removed")
_START_TAKES: Final = 3 * SECOND


class Period(Struct):
    """A period says what a node did from `from_us` to `to_us`. `term` is 0 if the term is unknown.

    The kinds are "leads", "old" (an old leader), "lost", "cut", "paused", "crashed" and "stopped".
    A "lost" period is an election for which the files show no win.
    A "down" node doesn't run, but the files don't show if it crashed. A "silent" node ends at an unknown time.
    In an "unsure" period, the files show nothing about a leader, so its role begins or ends at an unknown time.
    In an "unknown" period, the node's log file doesn't show if the node runs. A "first-line" can end it.
    A "quiet" period follows the last line of a node that can still be healthy. A "removed" one follows its removal.
    A "restart" has no length. The kind "gap" has no node: it is a time without a leader.
    If `is_stall` is true, the gap begins with a pause of the leader, and no other node replaces it in this pause.
    If `is_error` is true, a "crashed" node has logged a fatal error, as in a failed start.
    """

    kind: str
    node: str
    from_us: int
    to_us: int
    term: int = 0
    is_stall: bool = False
    is_error: bool = False


def periods(history: ClusterHistory, findings: Sequence[Finding], end_us: int) -> list[Period]:
    """Return all periods of a trace that ends at `end_us`.

    At first, each period in `leads` is as long as possible. Then several passes shorten it, and each pass works on what
    the previous one has left. A removed part becomes "unsure" if the node may still have led.
    """
    leads = _leads(history, findings, end_us)
    unsure, stops_us = [], []
    if leads and (since_us := _followed_since(history, leads[0])) < leads[0].from_us:
        leads[0].from_us = since_us
        # The files don't show this win. A bar that begins after a step would look like a win.
        if (step_us := min((step.at_us for it in findings for step in it.steps), default=since_us)) < since_us:
            unsure.append(replace(leads[0], kind="unsure", from_us=step_us, to_us=since_us))
    cuts = _cut_links(history) if history.simulated else _cut_off(history, findings)
    for lead in leads:
        if end := _end_of_support(history, lead):
            if end.name in _STOPS:
                stops_us.append((lead, end.at_us))
            else:
                lead.to_us = end.at_us
    gaps = [*_first_gap(history, findings, leads), *(it for it in _between(leads, history.end_us) if it.kind == "gap")]
    for lead, stop_us in stops_us:  # The stop of a follower doesn't show that its leader stopped.
        unsure.append(replace(lead, kind="unsure", from_us=stop_us))
        lead.to_us = stop_us
    unsure += _cut_at_unseen_stops(history, findings, leads)
    pauses = list(_pauses(history, findings))
    silences, silent_gaps = _cut_at_silences(history, pauses, leads)
    unsure += silences
    gaps += silent_gaps
    for pause in _measured_pauses(findings):
        gaps = _with_stall(history, pause, leads, gaps)
    for lead in leads:
        if lead.to_us == end_us and _ends_alone(history, lead):
            unsure.append(replace(lead, kind="unsure", from_us=history.last_us[lead.node]))
            lead.to_us = history.last_us[lead.node]
    old = [it for it in _between(leads, history.end_us) if it.kind == "old"]
    # The "old" periods use the shortened "leads" periods. The gaps don't, because the node may still have led.
    between = sorted([*old, *gaps], key=lambda it: it.from_us)
    stops = *_silent(history, findings, unsure), *_stops(history, findings, end_us), *pauses
    return [
        *leads,
        *_before_the_file(history, findings, leads),
        *unsure,
        *between,
        *cuts,
        *stops,
        *_lost(history.signs),
        *_lost_without_a_line(history),
    ]


def _cut_at_silences(
    history: ClusterHistory, pauses: list[Period], leads: list[Period]
) -> tuple[list[Period], list[Period]]:
    """Remove a final silence from each leader's period. Return all silences, and the gaps that they cause."""
    unsure, gaps = [], []
    for lead, later in zip_longest(leads, leads[1:]):
        for silence, is_alone in _silences(history, pauses, lead):
            unsure.append(silence)
            to_us = min(silence.to_us, later.from_us) if later else silence.to_us
            if is_alone and silence.from_us < to_us:
                gaps.append(Period("gap", "", silence.from_us, to_us))
            if silence.to_us == lead.to_us:
                lead.to_us = silence.from_us
    return unsure, gaps


def _cut_at_unseen_stops(history: ClusterHistory, findings: Sequence[Finding], leads: list[Period]) -> list[Period]:
    """If a leader stops without a log line, end its period at its last line. Return the removed parts."""
    unsure = []
    for lead in leads:
        down = history.first("down", lead.node, lead.from_us)
        if down and "unseen" in down.values and lead.to_us >= _end_of_process(history, down, findings).at_us:
            # The files don't show how long this node stayed the leader after its last log line.
            line = history.last("line", lead.node, lead.from_us, min(lead.to_us, down.at_us - 1))
            if line and line.at_us < lead.to_us - SECOND:
                unsure.append(Period("unsure", lead.node, line.at_us, lead.to_us, lead.term))
                lead.to_us = line.at_us
    return unsure


def lifetimes(history: ClusterHistory, timeline: Timeline) -> tuple[dict[str, int], list[Period]]:
    """Return when each node's line in the picture begins, and the "unknown" periods before and after its log file."""
    begins_us, unknown = history.added_us(), []
    if history.simulated or timeline.header.unit != "clock":
        return begins_us, []
    begins_us |= added_nodes(history)
    for node in history.files:
        if not (first := history.first("line", node)):
            continue
        from_us = begins_us.get(node, timeline.time_of(0))
        if first.at_us > from_us + _START_TAKES:
            unknown.append(Period("unknown", node, from_us, first.at_us))
        elif first.name == "started" or first.at_us < from_us:
            begins_us[node] = first.at_us
        # A healthy follower can log nothing for hours. But a running node logs each new leader.
        last_us = history.last_us[node]
        missed = history.first("new-leader", start_us=last_us + _START_TAKES)
        if missed and not history.period("down", node, history.end_us) and node not in history.gone():
            unknown.append(Period("unknown", node, last_us, timeline.end_us))
    return begins_us, unknown


def last_lines(history: ClusterHistory, timeline: Timeline, times: Sequence[Period]) -> list[Period]:
    """Return restarts, removals, and the time after each node's last line, unless one of `times` covers it."""
    starts = (back for _, _, back in _ends(history, ()) if back)
    found, gone = [Period("restart", it.node, it.at_us, it.at_us) for it in starts], history.gone()
    for node in history.files if timeline.header.unit == "clock" else ():
        lasting = (it for it in times if it.node == node and it.to_us >= history.end_us and it.kind != "lost")
        if node in gone and (removal := history.first("removed", node)):
            found.append(Period("removed", node, removal.at_us, timeline.end_us))
        elif history.last_us[node] + _START_TAKES < history.end_us and not any(lasting):
            # A healthy follower logs an election soon after it loses its leader.
            last_us, gaps = history.last_us[node], (it for it in times if it.kind == "gap")
            is_odd = any(it.to_us - max(it.from_us, last_us) > _START_TAKES for it in gaps)
            found.append(Period("unknown" if is_odd else "quiet", node, last_us, timeline.end_us))
    return found


def without_untimed_crashes(times: Sequence[Period]) -> list[Period]:
    """If a node restarts after a crash at an unknown time, keep a "silent" period. A mark would have the wrong time."""
    restarts = {(it.node, it.from_us) for it in times if it.kind == "restart"}
    crashes = (it for it in times if it.kind == "crashed" and not it.is_error and (it.node, it.to_us) in restarts)
    backs_us = {(it.node, it.from_us): it.to_us for it in crashes}
    before = {(it.node, it.to_us): it for it in times if it.kind in ("silent", "unsure")}
    untimed = {key: it for key, it in before.items() if key in backs_us}
    kept = (it for it in times if it.kind != "crashed" or (it.node, it.from_us) not in untimed)
    return [
        Period("silent", it.node, it.from_us, backs_us[it.node, it.to_us])
        if untimed.get((it.node, it.to_us)) is it
        else it
        for it in kept
    ]


def _first_gap(history: ClusterHistory, findings: Sequence[Finding], leads: list[Period]) -> Iterator[Period]:
    """Yield the time before the first known leader, if a finding says that elections fail in this time."""
    to_us = leads[0].from_us if leads else history.end_us
    from_us = min((it.from_us for it in findings if it.kind in kinds_with("failed-elections")), default=to_us)
    if from_us < to_us and not history.simulated:
        yield Period("gap", "", from_us, to_us)


def _followed_since(history: ClusterHistory, lead: Period) -> int:
    """Return when the first known leader's bar begins. A follower's file can name this leader before its own file."""
    for lost in history.all("lost-leader", end_us=lead.from_us):
        election = history.last("election", lost.node, lost.at_us - MOMENT, lost.at_us)
        # A leader keeps its role for the whole time between two proofs from the same term.
        is_same_term = election and "real" in election.values and election.values.get("term") == lead.term + 1
        if election and lost.peer == lead.node and is_same_term:
            return (history.first("line", lost.node) or election).at_us
    return lead.from_us


def _before_the_file(history: ClusterHistory, findings: Sequence[Finding], leads: list[Period]) -> Iterator[Period]:
    """Yield the time from the first hint of a node to its first log line, if the node already leads at this line."""
    for lead in leads:
        sign = history.first("follows", lead.node, lead.from_us, lead.from_us)
        if not sign or "already_leads" not in sign.values or history.first("line", lead.node, end_us=lead.from_us - 1):
            continue
        named = (it.at_us for it in history.about("lost-leader", lead.node))
        from_us = min((lead.from_us, *named, *(it.from_us for it in findings if lead.node in it.nodes)))
        if from_us < lead.from_us and all((lead.term or 0) <= (it.term or 0) for it in leads):
            yield Period("unsure", lead.node, from_us, lead.from_us, lead.term)


def _silences(history: ClusterHistory, pauses: list[Period], lead: Period) -> Iterator[tuple[Period, bool]]:
    """Yield the periods in which a leader logs nothing, while other nodes start elections.

    The second value is true if the leader can't have a majority in this period.
    """
    if history.simulated or lead.node not in history.files:
        return
    to_us = lead.from_us
    for search in history.all("search", "", lead.from_us + MOMENT, lead.to_us - SECOND):
        is_paused = any(it.node == lead.node and it.from_us <= search.at_us <= it.to_us for it in pauses)
        if search.at_us < to_us or is_paused or not search.values["tries"]:
            continue
        line = history.first("line", lead.node, search.at_us)
        is_alone = search.values["tries"] > 2 and history.too_few_follow(search)
        back = search.marks.get("back")
        if line:  # The leader logs again, but only at the end of the elections.
            is_silent = is_alone and line.at_us > search.end_us - SECOND
        else:  # The leader's file has ended. Only a node that follows it again could show that it still leads.
            is_silent = not (back and back.peer == lead.node)
        if is_silent:
            to_us = min(lead.to_us, line.at_us if line else lead.to_us)
            yield Period("unsure", lead.node, search.at_us, to_us, lead.term), is_alone


def _with_stall(history: ClusterHistory, pause: Period, leads: list[Period], gaps: list[Period]) -> list[Period]:
    """Return the gaps, and add a leader's pause in which other nodes try to replace this leader, but fail.

    If the leader steps down when it wakes up, the pause and the next gap become one gap.
    """
    during = [it for it in leads if it.from_us <= pause.to_us and pause.from_us < it.to_us]
    searches = history.all("search", "", pause.from_us, pause.to_us - MOMENT)
    is_only_leader = len(during) == 1 and during[0].node == pause.node and during[0].from_us <= pause.from_us
    if not (searches and is_only_leader):
        return gaps
    near = [it for it in gaps if pause.from_us <= it.from_us <= pause.to_us + SECOND]
    stall = Period("gap", "", pause.from_us, max([pause.to_us, *(it.to_us for it in near)]), is_stall=True)
    return [stall, *(it for it in gaps if it not in near)]


def _ends_alone(history: ClusterHistory, lead: Period) -> bool:
    """Return whether a leader's log file ends, and then another node wins while too few voters are left for it."""
    last_us = history.last_us.get(lead.node, EVER)
    if history.simulated or last_us < lead.from_us or not (won := history.last("leads", start_us=last_us + 1)):
        return False
    voters = history.voters(lead.node)
    rest = [it for it in voters if it != won.node and not history.period("down", it, history.end_us)]
    return bool(voters) and not is_majority(rest, voters)


def has_known_start(history: ClusterHistory, times: Sequence[Period], gap: Period) -> bool:
    """Return whether the files show the moment at which the leader before this gap stops or steps down."""
    ended = [it for it in times if it.kind == "leads" and it.to_us == gap.from_us and it.node in history.files]
    return bool(ended) and not any(it.kind == "unsure" and it.from_us <= gap.from_us <= it.to_us for it in times)


def hidden_losses(times: Sequence[Period], timeline: Timeline) -> set[int]:
    """Return the trace positions at which a time without a leader begins, although no leader steps down there."""
    places = ((_first_at(timeline, it.from_us), timeline.index_at(it.from_us)) for it in times if it.kind == "gap")
    return {last for first, last in places if timeline.state(last).leader() or not timeline.state(first - 1).leader()}


def shown_at(step: ProofStep, history: ClusterHistory, timeline: Timeline) -> int:
    """Return the trace position at which the picture shows a step. The step's log line can be earlier or later."""
    event = timeline.event(step.event)
    if step.at_us < event.at_us:
        return _first_at(timeline, step.at_us)
    signs = (it for name in ("higher-term", "lost-majority") for it in history.all(name, "", step.at_us, step.at_us))
    ends_role = any(it.position == step.event for it in signs)
    starts_election = isinstance(event, BecameCandidate | BecamePreCandidate)
    effect = VoteCounted if starts_election else BecameFollower
    can_step_down = ends_role or isinstance(event, MessageReceived | TermAdvanced)
    if starts_election or can_step_down:
        for position in range(step.event, min(step.event + 4, len(timeline))):
            later = timeline.event(position)
            if isinstance(later, effect) and later.node == event.node:
                return position
    return step.event


def _first_at(timeline: Timeline, at_us: int) -> int:
    return bisect_left(range(len(timeline)), at_us, key=timeline.time_of)


def _measured_pauses(findings: Sequence[Finding]) -> list[Period]:
    """Return each pause whose length a late heartbeat shows. One finding can have several pauses."""
    return [Period("paused", it.nodes[0], *pair) for it in findings if it.kind == "paused" for pair in it.cases_us]


def _pauses(history: ClusterHistory, findings: Sequence[Finding]) -> Iterator[Period]:
    """Yield the pauses that only the findings show."""
    for pause in _measured_pauses(findings):
        # Some log lines have only whole seconds, so the pause can seem to end earlier.
        wakes = history.first("line", pause.node, max(pause.from_us + MOMENT, pause.to_us - SECOND), pause.to_us)
        yield replace(pause, to_us=wakes.at_us) if wakes else pause
    for it in findings:
        for node in it.nodes if it.kind in kinds_with("unseen-pause") else ():
            # The files don't show when such a pause begins. So draw only the silence inside the finding.
            lines_us = (line.at_us for line in history.all("line", node, it.from_us, it.to_us))
            silence = max(pairwise((it.from_us, *lines_us, it.to_us)), key=lambda pair: pair[1] - pair[0])
            if silence[1] - silence[0] >= SECOND:
                yield Period("paused", node, *silence)


def _is_second_process(history: ClusterHistory, sign: Sign) -> bool:
    """Return whether a node only seems to stop, because a second process writes to its log file."""
    locked = sign.name == "ended" and history.first("already-running", sign.node, sign.at_us, sign.at_us + LOCK_WARNING)
    return bool(locked) and not history.period("down", sign.node, sign.at_us)


def _leads(history: ClusterHistory, findings: Sequence[Finding], end_us: int) -> list[Period]:
    """Return a period for each leader, from its win to the first proof that it no longer leads."""
    found: list[Period] = []
    leading: dict[str, Period] = {}
    new = {it.position for it in history.all("new-leader")}
    for sign in (it for it in history.signs if not _is_second_process(history, it)):
        if sign.node in leading and sign.name in _NOT_A_LEADER and sign.peer != sign.node:
            ended = leading.pop(sign.node)
            ended.to_us = min(ended.to_us, sign.at_us)
        if sign.name == "leads" or (sign.name == "follows" and sign.position in new):
            for name in [it for it in leading if it == sign.peer or it not in history.files]:
                leading[name].to_us = min(leading[name].to_us, sign.at_us)
            down = history.first("down", sign.peer, sign.at_us)
            to_us = _end_of_process(history, down, findings).at_us if down else end_us
            found.append(Period("leads", sign.peer, sign.at_us, to_us, sign.values.get("term", 0)))
            leading[sign.peer] = found[-1]
    return found


def _end_of_support(history: ClusterHistory, lead: Period) -> Sign | None:
    """Return the event in which a leader without a log file loses its last follower, or None."""
    if history.simulated or lead.node in history.files:
        return None
    follows = history.about("follows", lead.node, lead.from_us, lead.to_us)
    follows = [it for it in follows if (it.values.get("term") or 0) <= (lead.term or 0)]
    ends = []
    for last in {it.node: it for it in follows}.values():
        signs = (
            it for name in _LOSES_ITS_LEADER + _STOPS for it in history.all(name, last.node, last.at_us, lead.to_us)
        )
        later = [it for it in signs if it.position > last.position]
        if not later:
            return None
        ends.append(min(later, key=lambda it: it.position))
    return max(ends, key=lambda it: it.position, default=None)


def _between(leads: list[Period], end_us: int) -> Iterator[Period]:
    """Yield the periods in which an old leader still leads, and the periods without a leader."""
    for one, later in zip_longest(leads, leads[1:]):
        next_us = min(later.from_us, end_us) if later else end_us
        if one.to_us < next_us:
            yield Period("gap", "", one.to_us, next_us)
        elif later and later.from_us < one.to_us and one.term < later.term:
            yield Period("old", one.node, later.from_us, one.to_us, one.term)


def _lost(signs: list[Sign]) -> Iterator[Period]:
    """Yield each election that its candidate doesn't win. A won PreVote round isn't a lost election."""
    asking: dict[str, Sign] = {}
    for sign in signs:
        if sign.name not in ("election", "leads", "follows"):
            continue
        if before := asking.pop(sign.node, None):
            won_pre_vote = "real" in sign.values and "real" not in before.values
            if sign.peer != sign.node and not won_pre_vote:
                yield _try(before)
        if sign.name == "election":
            asking[sign.node] = sign
    yield from map(_try, asking.values())


def _try(election: Sign) -> Period:
    term = election.values.get("term", 0) if "real" in election.values else 0  # A PreVote round begins no new term.
    return Period("lost", election.node, election.at_us, election.at_us, term)


def _lost_without_a_line(history: ClusterHistory) -> Iterator[Period]:
    """Yield the elections that only a voter's file shows: a vote request raises its term, and the voter answers."""
    own = (it for it in history.signs if it.name == "election" and "real" in it.values)
    known = {(it.node, it.values.get("term")) for it in (*own, *history.all("new-leader"))}
    for sign in (it for it in history.signs if it.name == "voted" or it.name.startswith("refused-")):
        key = sign.peer, sign.values.get("term")
        raised = history.last("higher-term", sign.node, sign.at_us - MOMENT, sign.at_us)
        if raised and key == (raised.peer, raised.values.get("term")) and key not in known:
            known.add(key)
            yield Period("lost", sign.peer, raised.at_us, raised.at_us, key[1] or 0)


def down_ranges(history: ClusterHistory, timeline: Timeline, findings: Sequence[Finding]) -> list[tuple[Event, range]]:
    """Return corrections for the status of real nodes, such as a crash that only the diagnosis finds.

    Each correction is an event, with the trace positions at which a screen must apply this event.
    """
    found: list[tuple[Event, range]] = []
    for sign in (it for it in history.all("ended") if _is_second_process(history, it)):
        if node := timeline.state(sign.position - 1).nodes.get(sign.node):
            runs = NodeObserved(sign.at_us, sign.node, None, None, status=node.status, role=node.role)
            back = history.first("restarted", sign.node, sign.at_us)
            found.append((runs, range(sign.position, back.position if back else len(timeline))))
    for pause in _pauses(history, findings):
        positions = range(_first_at(timeline, pause.from_us), _first_at(timeline, pause.to_us))
        found.append((NodePaused(pause.from_us, pause.node, None, None), positions))
    for _, end, back in () if history.simulated else _ends(history, findings):
        # If a node was removed and added again, the trace and the diagnosis use different names for it.
        line = history.last("line", end.node, end_us=end.at_us - 1)
        name = timeline.event(line.position).node if line else None
        crash = NodeCrashed(end.at_us, name or end.node, None, None)
        stop = back.position if back else len(timeline)
        if back and timeline.event(stop).node == f"{crash.node}+":
            # This start has a new ID, so the node with the old ID stays down.
            starts = (it for it in timeline.postings("NodeRestarted") if it > stop)
            stop = next((it for it in starts if timeline.event(it).node == crash.node), len(timeline))
        found.append((crash, range(end.position, stop)))
    return found


def _ends(history: ClusterHistory, findings: Sequence[Finding]) -> Iterator[tuple[str, Sign, Sign | None]]:
    """Yield a tuple for each process that ends: the kind of period, the end, and the next start (or None)."""
    for down in history.all("down"):
        kind = {"signal": "stopped", "unknown": "down"}.get(down.values["how"], "crashed")
        yield kind, _end_of_process(history, down, findings), down.marks.get("back")
    for sign in (*history.all("removed"), *history.all("removed-still-running")):
        # A removed node can keep running. Without its log file, nothing shows that it has stopped.
        if sign.node in history.files and not history.period("down", sign.node, sign.at_us):
            starts = (history.first(name, sign.node, sign.at_us + 1) for name in ("restarted", "started"))
            yield "stopped", sign, min(filter(None, starts), key=lambda it: it.position, default=None)


def _end_of_process(history: ClusterHistory, down: Sign, findings: Sequence[Finding] = ()) -> Sign:
    """Return the event at which the picture shows the end of this process.

    After a signal, that is the process's last line. If no line shows the end, it is the earliest evidence of the end.
    """
    # After a signal, the node still runs for a moment. Not all systems log the real end.
    if down.values["how"] == "signal":
        ended = history.first("ended", down.node, down.at_us, down.end_us)
        last = history.last("line", down.node, down.at_us, (ended.at_us if ended else down.end_us) - 1) or down
        if ended and down.is_back and ended.at_us > down.end_us - MOMENT:
            ended = None  # The process didn't log its end. The importer only concluded it from the next start.
        return ended if ended and ended.at_us < last.at_us + 2 * SECOND else replace(last, position=last.position + 1)
    if "unseen" in down.values:
        for it in findings:  # The picture must agree with the time in this finding.
            is_together = it.kind == "all-ended" and down.node in it.nodes
            if is_together and down is history.first("down", down.node, it.from_us):
                end = history.first("down", "", it.from_us) or down
                line = history.last("line", down.node, end.at_us, min(end.at_us + MOMENT, down.at_us - MOMENT))
                return replace(line, position=line.position + 1) if line else replace(end, node=down.node)
        if start := _missed_start(history, down):
            return replace(start, node=down.node)
        # If nodes log nothing and then restart together, they were down together.
        first = history.first("down", start_us=down.at_us - MOMENT)
        is_start = first and "unseen" in first.values and not (first.values["observer"] or down.values["observer"])
        if first and is_start and not history.first("line", down.node, first.at_us, down.at_us - 1):
            return replace(first, node=down.node)
    return down


def _missed_start(history: ClusterHistory, down: Sign) -> Sign | None:
    """Return another node's start if this node doesn't log the election after that start. Otherwise return None.

    A running node would log the election, so this node was probably already down.
    """
    last = history.last("line", down.node, end_us=down.at_us - 1)
    won = last and history.first("leads", "", last.at_us + MOMENT, down.at_us - SECOND)
    if last is None or won is None:
        return None
    since_us = max(last.at_us + 1, won.at_us - 10 * SECOND)
    starts = (history.first(name, "", since_us, won.at_us) for name in ("ended", "started", "restarted"))
    return min(filter(None, starts), key=lambda it: it.position, default=None)


def _silent(history: ClusterHistory, findings: Sequence[Finding], unsure: list[Period]) -> Iterator[Period]:
    """Yield the periods between a node's last log line and the first proof that this node has ended."""
    leaders = {(it.node, it.to_us) for it in unsure}
    for down in (it for it in history.all("down") if "unseen" in it.values):
        to_us = _end_of_process(history, down, findings).at_us
        line = history.last("line", down.node, end_us=min(to_us, down.at_us - MOMENT))
        if line and line.at_us < to_us - SECOND and (down.node, to_us) not in leaders:
            yield Period("silent", down.node, line.at_us, to_us)


def _stops(history: ClusterHistory, findings: Sequence[Finding], end_us: int) -> Iterator[Period]:
    """Yield the periods in which a node doesn't run: after a stop, a crash, a pause command, or the final shutdown."""
    for kind, end, back in _ends(history, findings):
        to_us = back.at_us if back else end_us
        yield Period(kind, end.node, end.at_us, to_us, is_error=end.values.get("how") == "fatal")
        # A start can fail before Raft runs. The node stays down, so only its fatal error shows this start.
        marked_us = end.at_us if kind == "crashed" else end.at_us - MOMENT
        if kind == "stopped":  # A stop can get its time from the error of the next start.
            marked_us = -EVER
        for line in history.all("line", end.node, end.at_us, to_us):
            if line.values.get("fatal") and line.at_us > marked_us + MOMENT:
                marked_us = line.at_us
                yield Period("crashed", end.node, line.at_us, to_us, is_error=True)
    for pause in history.all("pause"):
        back = history.end_of_pause(pause)
        yield Period("paused", pause.node, pause.at_us, back.at_us if back else end_us)
    if history.shutdown:
        # After its signal, a node still runs for a while. So it stops at its last line.
        last = {it.node: it.at_us for it in history.signs if it.name in ("signal", "ended")}
        for node, at_us in last.items():
            if at_us >= history.end_us:
                yield Period("stopped", node, max(at_us, history.last_us.get(node, 0)), end_us)


def _cut_off(history: ClusterHistory, findings: Sequence[Finding]) -> Iterator[Period]:
    """Yield the periods in which a finding says that a node was cut off. Log files don't show the network itself."""
    for finding in findings:
        for search in history.all("search", finding.nodes[0]) if finding.kind == "cut-off" else ():
            if search.at_us <= finding.to_us and finding.from_us <= search.end_us:
                yield Period("cut", search.node, search.at_us, search.end_us)


def _cut_links(history: ClusterHistory) -> Iterator[Period]:
    """Yield the periods in which a simulated node has no links to a majority."""
    links: set[tuple[str, str]] = set()  # the links that are cut
    since: dict[str, int] = {}
    for sign in (it for it in history.signs if it.name in ("cut", "healed")):
        link, voters = (sign.values["source"], sign.peer), history.voters(at_us=sign.at_us)
        links = links | {link} if sign.name == "cut" else links - {link}
        for node in link:
            reachable = [it for it in voters if links.isdisjoint({(node, it), (it, node)})]
            if not is_majority(reachable, voters):
                since.setdefault(node, sign.at_us)
            elif (from_us := since.pop(node, sign.at_us)) < sign.at_us:
                yield Period("cut", node, from_us, sign.at_us)
    yield from (Period("cut", node, from_us, history.end_us) for node, from_us in since.items())
