"""Find the periods in which a node leads, and those in which the cluster has no leader."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from itertools import pairwise, zip_longest
from typing import Final

from msgspec.structs import replace

from raftlab.diagnose.counts import OFTEN
from raftlab.diagnose.finding import Finding
from raftlab.diagnose.history import ANY_NODE, ClusterHistory, is_majority
from raftlab.diagnose.periods.period import SHORTEST_PERIOD, Period
from raftlab.diagnose.periods.stops import end_of_process, is_second_process, measured_pauses
from raftlab.diagnose.playbook import kinds_with
from raftlab.diagnose.signs import Sign
from raftlab.diagnose.windows import EVER, MOMENT, SLACK

_NOT_A_LEADER: Final = ("follower", "follows", "lost-majority", "election", "ended", "started", "restarted", "removed")
_STOPS: Final = ("down", "removed")
_LOSES_ITS_LEADER: Final = ("lost-leader", "leaderless", "election", "follower", "follows", *_STOPS)


class Leadership:
    """Works out who leads when.

    At first, each period in `leads` is long. The first one can even begin earlier, if a follower's file shows this.
    Then several passes shorten the periods, and each pass works on what the previous one has left.
    A removed part goes to `unsure` if the node can still have led, so it is no gap.
    `gaps` has the times without a leader, and `old` the times in which an old leader still leads.
    """

    def __init__(self, history: ClusterHistory, findings: Sequence[Finding], pauses: list[Period], end_us: int) -> None:
        self._history, self._findings = history, findings
        self.leads = _leads(history, findings, end_us)
        self.unsure: list[Period] = []
        self._extend_the_first()
        stops = self._cut_at_lost_support()
        self.gaps = [*_first_gap(history, findings, self.leads), *_gaps(self.leads, history.end_us)]

        # The next passes find times in which a leader perhaps still leads. So they must come after `_gaps`.
        for lead, stop_us in stops:
            self._make_unsure(lead, stop_us)
        self._cut_at_unseen_stops()
        self._cut_at_silences(pauses)
        for pause in measured_pauses(findings):
            self.gaps = _with_stall(history, pause, self.leads, self.gaps)
        for lead in self.leads:
            if lead.to_us == end_us and _ends_alone(history, lead):
                self._make_unsure(lead, history.last_us[lead.node])
        self.unsure[:0] = _before_the_file(history, findings, self.leads)
        self.old = list(_old_leaders(self.leads))

    def _cut_at_lost_support(self) -> list[tuple[Period, int]]:
        """End the period of a leader without a log file when this leader loses its last follower.

        The stop of a follower doesn't show that its leader has stopped. So return such periods uncut, with this time.
        """
        stops = []
        for lead in self.leads:
            end = _end_of_support(self._history, lead)
            if end and end.name in _STOPS:
                stops.append((lead, end.at_us))
            elif end:
                lead.to_us = end.at_us
        return stops

    def _make_unsure(self, lead: Period, from_us: int) -> None:
        """End the leader's period at this time, and move its rest to `unsure`."""
        self.unsure.append(replace(lead, kind="unsure", from_us=from_us))
        lead.to_us = from_us

    def _extend_the_first(self) -> None:
        """Begin the first leader's period earlier, if a follower's file shows that it has already led."""
        if not self.leads or (since_us := _followed_since(self._history, self.leads[0])) >= self.leads[0].from_us:
            return
        self.leads[0].from_us = since_us
        # The files don't show this win. A bar that begins after a step would look like a win.
        if (step_us := min((step.at_us for it in self._findings for step in it.steps), default=since_us)) < since_us:
            self.unsure.append(replace(self.leads[0], kind="unsure", from_us=step_us, to_us=since_us))

    def _cut_at_unseen_stops(self) -> None:
        """If a leader stops without a log line, end its period at its last line."""
        history = self._history
        for lead in self.leads:
            down = history.first("down", lead.node, lead.from_us)
            if down and down.unseen and lead.to_us >= end_of_process(history, down, self._findings).at_us:
                line = history.last("line", lead.node, lead.from_us, min(lead.to_us, down.at_us - 1))
                if line and line.at_us < lead.to_us - SHORTEST_PERIOD:
                    self._make_unsure(lead, line.at_us)

    def _cut_at_silences(self, pauses: list[Period]) -> None:
        """Add each silence of a leader to `unsure`, and perhaps to `gaps`. A final silence ends the leader's period."""
        for lead, later in zip_longest(self.leads, self.leads[1:]):
            for silence, is_alone in _silences(self._history, pauses, lead):
                self.unsure.append(silence)
                to_us = min(silence.to_us, later.from_us) if later else silence.to_us
                if is_alone and silence.from_us < to_us:
                    self.gaps.append(Period("gap", "", silence.from_us, to_us))
                if silence.to_us == lead.to_us:
                    lead.to_us = silence.from_us


def _leads(history: ClusterHistory, findings: Sequence[Finding], end_us: int) -> list[Period]:
    """Return a period for each leader, from its win to the first proof that it no longer leads."""
    found: list[Period] = []
    leading: dict[str, Period] = {}
    new = {it.position for it in history.all("new-leader")}
    for sign in (it for it in history.signs if not is_second_process(history, it)):
        if sign.node in leading and sign.name in _NOT_A_LEADER and sign.peer != sign.node:
            ended = leading.pop(sign.node)
            ended.to_us = min(ended.to_us, sign.at_us)
        if sign.name == "leads" or (sign.name == "follows" and sign.position in new):
            for name in [it for it in leading if it == sign.peer or it not in history.files]:
                leading[name].to_us = min(leading[name].to_us, sign.at_us)
            down = history.first("down", sign.peer, sign.at_us)
            to_us = end_of_process(history, down, findings).at_us if down else end_us
            found.append(Period("leads", sign.peer, sign.at_us, to_us, sign.term or 0))
            leading[sign.peer] = found[-1]
    return found


def _followed_since(history: ClusterHistory, lead: Period) -> int:
    """Return when the first known leader's bar begins. A follower's file can name this leader before its own file."""
    for lost in history.all("lost-leader", end_us=lead.from_us):
        election = history.last("election", lost.node, lost.at_us - MOMENT, lost.at_us)
        # A leader keeps its role for the whole time between two proofs from the same term.
        is_same_term = election and election.real and election.term == lead.term + 1
        if election and lost.peer == lead.node and is_same_term:
            return (history.first("line", lost.node) or election).at_us
    return lead.from_us


def _end_of_support(history: ClusterHistory, lead: Period) -> Sign | None:
    """Return the event in which a leader without a log file loses its last follower, or None."""
    if history.simulated or lead.node in history.files:
        return None
    follows = history.about("follows", lead.node, lead.from_us, lead.to_us)
    follows = [it for it in follows if (it.term or 0) <= lead.term]
    ends = []
    for last in {it.node: it for it in follows}.values():
        signs = (it for name in _LOSES_ITS_LEADER for it in history.all(name, last.node, last.at_us, lead.to_us))
        later = [it for it in signs if it.position > last.position]
        if not later:
            return None
        ends.append(min(later, key=lambda it: it.position))
    return max(ends, key=lambda it: it.position, default=None)


def _first_gap(history: ClusterHistory, findings: Sequence[Finding], leads: list[Period]) -> Iterator[Period]:
    """Yield the time before the first known leader, if a finding says that elections fail in this time."""
    to_us = leads[0].from_us if leads else history.end_us
    from_us = min((it.from_us for it in findings if it.kind in kinds_with("failed-elections")), default=to_us)
    if from_us < to_us and not history.simulated:
        yield Period("gap", "", from_us, to_us)


def _gaps(leads: list[Period], end_us: int) -> Iterator[Period]:
    """Yield the time from the end of each leader's period to the next leader, or to `end_us`."""
    for one, later in zip_longest(leads, leads[1:]):
        if one.to_us < (next_us := min(later.from_us, end_us) if later else end_us):
            yield Period("gap", "", one.to_us, next_us)


def _old_leaders(leads: list[Period]) -> Iterator[Period]:
    """Yield the periods in which a node still leads, although a higher term has a leader."""
    for one, later in pairwise(leads):
        if later.from_us < one.to_us and one.term < later.term:
            yield Period("old", one.node, later.from_us, one.to_us, one.term)


def _silences(history: ClusterHistory, pauses: list[Period], lead: Period) -> Iterator[tuple[Period, bool]]:
    """Yield the periods in which a leader logs nothing, while other nodes start elections.

    The second value is true if the leader can't have a majority in this period.
    """
    if history.simulated or lead.node not in history.files:
        return
    to_us = lead.from_us
    for search in history.all("search", ANY_NODE, lead.from_us + MOMENT, lead.to_us - SLACK):
        is_paused = any(it.node == lead.node and it.from_us <= search.at_us <= it.to_us for it in pauses)
        if search.at_us < to_us or is_paused or not search.tries:
            continue
        line = history.first("line", lead.node, search.at_us)
        is_alone = search.tries >= OFTEN and history.too_few_follow(search, lead.to_us)
        back = search.marks.get("back")
        if line:  # The leader logs again, but only at the end of the elections.
            is_silent = is_alone and line.at_us > search.end_us - SLACK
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
    searches = history.all("search", ANY_NODE, pause.from_us, pause.to_us - MOMENT)
    is_only_leader = len(during) == 1 and during[0].node == pause.node and during[0].from_us <= pause.from_us
    if not (searches and is_only_leader):
        return gaps
    near = [it for it in gaps if pause.from_us <= it.from_us <= pause.to_us + SLACK]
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


def _before_the_file(history: ClusterHistory, findings: Sequence[Finding], leads: list[Period]) -> Iterator[Period]:
    """Yield the time from the first hint of a node to its first log line, if the node already leads at this line."""
    for lead in leads:
        sign = history.first("follows", lead.node, lead.from_us, lead.from_us)
        if not sign or not sign.already_leads or history.first("line", lead.node, end_us=lead.from_us - 1):
            continue
        named = (it.at_us for it in history.about("lost-leader", lead.node))
        from_us = min((lead.from_us, *named, *(it.from_us for it in findings if lead.node in it.nodes)))
        if from_us < lead.from_us and all(lead.term <= it.term for it in leads):
            yield Period("unsure", lead.node, from_us, lead.from_us, lead.term)


def shutdown_gaps(history: ClusterHistory, periods: Sequence[Period], end_us: int) -> Iterator[Period]:
    """Yield the times without a known leader between the start of the final shutdown and `end_us`."""
    from_us = history.end_us
    for lead in sorted((it for it in periods if it.kind in ("leads", "unsure")), key=lambda it: it.from_us):
        if from_us < lead.from_us:
            yield Period("shutdown", "", from_us, lead.from_us)
        from_us = max(from_us, lead.to_us)
    if from_us < end_us:
        yield Period("shutdown", "", from_us, end_us)


def has_known_start(history: ClusterHistory, periods: Sequence[Period], gap: Period) -> bool:
    """Return whether the files show the moment at which the leader before this gap stops or steps down."""
    ended = [it for it in periods if it.kind == "leads" and it.to_us == gap.from_us and it.node in history.files]
    return bool(ended) and not any(it.kind == "unsure" and it.from_us <= gap.from_us <= it.to_us for it in periods)
