"""These conditions recognize election timeouts and heartbeat intervals that don't fit together."""

from __future__ import annotations

from typing import Final

from msgspec.structs import replace

from raftlab.core.times import logged_duration
from raftlab.diagnose.case import Case
from raftlab.diagnose.counts import OFTEN, count_moments
from raftlab.diagnose.ending.state import unreplaced_leader
from raftlab.diagnose.history import ANY_NODE, ClusterHistory, is_majority
from raftlab.diagnose.names import SignName
from raftlab.diagnose.signs import Sign
from raftlab.diagnose.windows import ELECTION_TIME, EVER, MOMENT, REPORT_DELAY, SECOND, SLACK

_LONG_TIMEOUT: Final = 5 * SECOND
"""From this election timeout on, a user notices that the cluster replaces its leader late. etcd's default is 1 s."""
_STUCK_TIME: Final = 10 * SECOND
_STUCK_TIMEOUTS: Final = 3
"""A follower hangs if it trusts a silent leader for more than `_STUCK_TIME`, and for more than this many timeouts."""


def _in_this_run(case: Case, name: SignName, node: str) -> list[Sign]:
    """Return the events with this name, from the start of the case until the process of `case.node` ends."""
    end = case.history.first("down", case.node, case.start_us + SLACK)
    return case.history.all(name, node, case.start_us, end.at_us if end else EVER)


def _timeout_setting(history: ClusterHistory, sign: Sign) -> Sign | None:
    """Return the line with the election timeout that a node has at its event `sign`, or None."""
    return next(reversed(history.settings("election-timeout", sign.node, sign.at_us)), None)


def _timeout_us(setting: Sign | None) -> int:
    """Return the election timeout in a line from `_timeout_setting`, or 0 if it is unknown."""
    return (logged_duration(setting.logged.value + "ms") or 0) if setting else 0


def _risky_setting_us(case: Case) -> int:
    """Return the short election timeout or the long heartbeat interval that has started this case."""
    return logged_duration(case.logged.setting) or 0


def find_needless_elections(case: Case) -> bool:
    """Find elections that the node starts again and again, while other nodes still hear a leader."""
    history = case.history
    ignored = [it for it in _in_this_run(case, "refused-lease", ANY_NODE) if it.peer == case.node]
    searches = _in_this_run(case, "search", case.node)
    tries = sum(it.tries for it in searches)
    if len(ignored) < OFTEN or tries < OFTEN:
        return False
    case.marks |= {"vote_request": searches[0], "ignored": ignored[0]}
    case.election.tries, case.end_us = tries, searches[-1].end_us
    higher = history.about("higher-term", case.node, searches[0].at_us, case.end_us + SLACK)
    have_won = (it for it in higher if history.last("leads", it.node, end_us=it.at_us))
    case.mark("old_leader", next((it for it in have_won if not history.has_stepped_down(it.node, it.at_us)), None))
    earlier = history.settings("election-timeout", case.node, case.first.at_us - 1)
    if earlier and _timeout_us(earlier[-1]) != _risky_setting_us(case):
        case.timeout.old_timeout = earlier[-1].logged.value
    return True


def find_elections_between_heartbeats(case: Case) -> bool:
    """Find the elections that followers start while the node leads, because its heartbeats are too rare."""
    wins = _in_this_run(case, "leads", case.node)
    rounds = [(leads, asks) for leads in wins for asks in _early_searches(case, leads)]
    if not rounds:
        return False
    case.marks["leads"], case.marks["vote_request"] = rounds[0]
    case.end_us = max(case.end_us, *(asks.end_us for _, asks in rounds))
    case.mark("timeout", _short_timeout(case, case.marks["vote_request"]))
    # The leader can log two requests for one attempt: the PreVote request, and then the real one.
    count = sum(count_moments(it for _, it in rounds if it.node == node) for node in {it.node for _, it in rounds})
    case.timeout.rounds = count if count > 1 else 0
    asking = {it.node for _, it in rounds if it.tries or it.name == "refused-lease"}
    case.timeout.also_asking = sorted(asking - {case.marks["vote_request"].node})
    case.mark_new_leader(case.node)
    return True


def _early_searches(case: Case, leads: Sign) -> list[Sign]:
    """Return the searches of the followers that don't wait for the next heartbeat, after the node's win `leads`."""
    history = case.history
    new = history.first("new-leader", start_us=leads.at_us + MOMENT)
    period = leads.at_us + MOMENT, new.at_us if new else EVER
    searches = history.all("search", ANY_NODE, *period)
    # If a follower's log file is missing, the leader's file still shows this follower's request.
    ignored = history.all("refused-lease", case.node, *period)
    searches += [replace(it, node=it.peer) for it in ignored if it.peer not in history.files]
    early = [it for it in searches if it.node != case.node and _waits_too_short(case, leads, it)]
    # The next heartbeat ends such a search. A later search that lasts longer has another cause.
    early = early[:1] + [it for it in early[1:] if it.end_us - it.at_us < ELECTION_TIME]
    return [it for it in early if not history.period("down", case.node, it.at_us)]


def _waits_too_short(case: Case, leads: Sign, search: Sign) -> bool:
    """Return whether a follower's election timeout can end between two heartbeats of the leader."""
    election = case.history.first("election", search.node, search.at_us)
    if election and election.planned:
        return False
    if _short_timeout(case, search):
        return True  # The election can come much later: entries from clients also reset the timer.
    return search.at_us <= leads.at_us + max(ELECTION_TIME, _risky_setting_us(case))


def _short_timeout(case: Case, search: Sign) -> Sign | None:
    """Return the setting of the follower's election timeout, if this timeout is shorter than a heartbeat interval."""
    setting = _timeout_setting(case.history, search)
    return setting if 0 < _timeout_us(setting) < _risky_setting_us(case) else None


def add_long_timeout(case: Case) -> None:
    """Add a follower's long election timeout, if it explains why the election after a crash is late or missing.

    etcd waits for a random time between one timeout and two timeouts.
    """
    history = case.history
    if election := case.marks.get("election"):
        setting = _timeout_setting(history, election)
        if _timeout_us(setting) - SLACK <= election.at_us - case.first.at_us <= 2 * _timeout_us(setting) + SLACK:
            _find_long_timeout(case, setting)
    elif case.node == unreplaced_leader(history) and not case.is_back:
        lines = (history.last("line", it) for it in history.voters() if it != case.node)
        setting = min((_timeout_setting(history, it) for it in lines if it), key=_timeout_us)
        if history.end_us - case.first.at_us <= 2 * _timeout_us(setting):
            case.timeout.all_wait = _find_long_timeout(case, setting)
    elif case.is_back:
        _add_ignored_requests(case)


def _find_long_timeout(case: Case, setting: Sign | None) -> bool:
    """Store this election timeout in the case and return True, but only if the timeout is long."""
    if _timeout_us(setting) < _LONG_TIMEOUT:
        return False
    case.timeout.timeout_us = _timeout_us(setting)
    return case.mark("long_timeout", setting)


def _add_ignored_requests(case: Case) -> None:
    """If followers with a long timeout ignore their restarted leader, extend the case to their last refusal."""
    leader, new = case.history.leaders_around(case.first)
    ignored = case.history.about("refused-lease", case.node, case.end_us, new.at_us if new else EVER)
    if not (leader and leader.node == case.node and ignored):
        return
    setting = min((_timeout_setting(case.history, it) for it in ignored), key=_timeout_us)
    if ignored[-1].at_us <= case.start_us + _timeout_us(setting) + SLACK and _find_long_timeout(case, setting):
        case.marks["ignored"], case.end_us = ignored[0], ignored[-1].at_us
        case.timeout.ignoring = sorted({it.node for it in ignored})


def find_stuck_followers(case: Case) -> bool:
    """Find followers that still treat the node as their leader, although it asks for votes for several timeouts."""
    history = case.history
    if history.first("wrong-id") or history.first("second-process"):
        return False  # Two processes can have the same name, so the candidate needn't be the old leader.
    firsts, lasts = {it.node: it for it in reversed(case.signs)}, {it.node: it for it in case.signs}
    stuck = []
    for node, first in sorted(firsts.items()):
        follows = history.followed_since(lasts[node])
        limit_us = max(_STUCK_TIME, _STUCK_TIMEOUTS * _timeout_us(_timeout_setting(history, first)))
        if follows and follows.at_us < first.at_us and lasts[node].at_us - first.at_us > limit_us:
            stuck.append(node)
    if not (signs := [it for it in case.signs if it.node in stuck]):
        return False
    case.marks |= {"first": signs[0], "last": signs[-1]}  # The other nodes can follow a new leader.
    case.mark("lost_majority", history.last("lost-majority", case.node, case.start_us - REPORT_DELAY, case.first.at_us))
    case.mark("back", history.first("new-leader", start_us=case.last.at_us))
    case.election.stuck, case.nodes = stuck, [*stuck, case.node]
    case.start_us = case.marks.get("lost_majority", case.first).at_us
    case.general.are_needed = bool(case.voters) and not is_majority({*case.voters} - {*stuck}, case.voters)
    return True
