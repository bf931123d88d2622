"""These conditions recognize a leader that loses its role, although its process goes on."""

from __future__ import annotations

from typing import Final

from raftlab.diagnose.case import Case, election_before, is_handover
from raftlab.diagnose.counts import OFTEN
from raftlab.diagnose.history import ANY_NODE, ClusterHistory
from raftlab.diagnose.signs import Sign
from raftlab.diagnose.windows import (
    ELECTION_TIME,
    ELECTION_TIMEOUT,
    EVER,
    JUST_BEFORE,
    MOMENT,
    REPORT_DELAY,
    SAME_TROUBLE,
    SLACK,
    START_TIME,
)

_ROLES: Final = ("leads", "follows", "follower", "election", "lost-majority", "started", "restarted")
"""Each of these signs shows which role a node has."""


def writer_leads(case: Case) -> bool:
    """Check that the first log line of the case comes from the leader, as far as the files show."""
    history, sign = case.history, case.first
    leader, _ = history.leaders_around(sign)
    # If the event doesn't know its message, it comes from a line that only a leader logs.
    if leader and leader.node != sign.node and sign.answer is not None:
        return False
    since = history.last("leads", sign.node, end_us=sign.at_us)
    lines = history.all("line", sign.node, since.at_us if since else -EVER, sign.at_us)
    roles = [it for it in lines if it.position < sign.position and it.name in _ROLES]
    return not roles or (roles[-1].name in ("leads", "follows") and roles[-1].peer == sign.node)


def leader_stays(case: Case) -> bool:
    """Check that one leader logs all signs over some time, and that nobody wins an election between them."""
    new = case.history.first("new-leader", ANY_NODE, case.start_us, case.end_us)
    return not new and len({it.node for it in case.signs}) == 1 and case.end_us > case.start_us + SLACK


def term_comes_from_lost_elections(case: Case) -> bool:
    """Check that the node's higher term comes from elections that it has lost.

    A leader also sees a higher term in each normal election: in a vote request, or in a message of the winner.
    """
    history, sign = case.history, case.first
    if (own_win := history.last("leads", case.node, end_us=sign.at_us)) and own_win.term == sign.term:
        return False  # The node can have won this term in an earlier cluster.
    leader, new = history.leaders_around(sign)
    election = election_before(history, new) if new else None
    # An election that begins after the leader has stepped down can't be the cause.
    began_later = election and election.at_us > sign.at_us + MOMENT
    is_won = new and not began_later and sign.term is not None and new.term == sign.term
    search = history.period("search", case.node, sign.at_us, ELECTION_TIME)
    keeps_losing = leader and search and (_terms_ahead(case) >= OFTEN or (search.tries >= OFTEN and not is_won))
    is_normal_election = is_won or sign.answer is False
    return bool(keeps_losing) or not is_normal_election


def _terms_ahead(case: Case) -> int:
    """Return by how much the node's term is higher than the leader's, or 0 if the leader's term is unknown."""
    leader, _ = case.history.leaders_around(case.first)
    return (case.first.term or 0) - leader.term if leader and leader.term is not None else 0


def add_lost_elections(case: Case) -> None:
    """Extend the case from the node's first election to the next leader. Add whether the node was cut off."""
    history, sign = case.history, case.first
    leader, new = history.leaders_around(sign)
    search = history.period("search", case.node, sign.at_us, ELECTION_TIME)
    case.marks = {"first": sign}
    if search and case.mark("vote_request", search.marks.get("first_try")):
        case.start_us = search.at_us
        elections = history.all("election", case.node, search.at_us, min(search.end_us, sign.at_us))
        case.election.tries = len({it.term for it in elections if it.real})
        won = history.last("leads", sign.node, search.at_us - ELECTION_TIME, sign.at_us)
        lost = search.marks.get("lost_majority")
        case.mark("lost_majority", lost)
        if lost and won and not history.first("leads", ANY_NODE, lost.at_us, won.at_us - 1):
            case.mark("already_leads" if won.position < lost.position else "elected", won)
        case.mark("lease_refusal", history.first_about("refused-lease", case.node, search.at_us, sign.at_us - SLACK))
        has_led_for_a_while = leader and leader.at_us < sign.at_us - ELECTION_TIMEOUT
        has_healed = history.first("healed", ANY_NODE, search.at_us + 1, sign.at_us)
        can_be_cut = has_healed or (history.is_etcd and has_led_for_a_while)  # etcd's files don't show a cut.
        had_contact = case.has("lease_refusal") or _has_just_reconnected(case, search)
        case.election.was_cut_off = bool(can_be_cut) and not had_contact and _terms_ahead(case) > 1
    if new and new.term and sign.term and new.term < sign.term:  # This leader must step down for the same reason.
        wins = history.all("new-leader", ANY_NODE, new.at_us, new.at_us + JUST_BEFORE)
        new = next((it for it in wins if (it.term or 0) >= sign.term), new)
    if new:
        case.marks["new_leader"], case.end_us = new, new.at_us
        later = history.all("election", ANY_NODE, sign.at_us, new.at_us)
        terms = {it.term for it in later if it.real and (it.term or 0) > (sign.term or 0)}
        case.election.more_elections = len(terms) if len(terms) > 1 else 0
        if len(history.files) >= case.majority:
            case.election.leaderless_us = new.at_us - sign.at_us


def _has_just_reconnected(case: Case, search: Sign) -> bool:
    """Return whether the node connected to the leader just before its first election, and kept this connection."""
    history, sign = case.history, case.first
    made = history.all("connected", case.node, search.at_us - SLACK, search.at_us)
    lost = history.all("disconnected", case.node, made[0].at_us, sign.at_us) if made else []
    return sign.node in {it.peer for it in made} - {it.peer for it in lost}


def add_earlier_trouble(case: Case) -> None:
    """Add that the leader could not reach the node, or that the node restarted or was slow before it asked."""
    history, sign = case.history, case.first
    case.mark("failed", history.first_about("unreachable", case.node, sign.at_us - JUST_BEFORE, sign.at_us, sign.node))
    if asks := case.marks.get("vote_request"):
        start = history.last("started", case.node, asks.at_us - ELECTION_TIME, asks.at_us)
        case.mark("nearby_restart", None if start and start.has_no_data else start)
        # A request that begins later can be slow only because the node has no leader.
        slow = history.all("slow-requests", case.node, asks.at_us - SLACK, sign.at_us)
        case.mark("slow", next((it for it in slow if it.start_us < min(asks.at_us, it.at_us - SLACK)), None))
    if request := case.marks.get("slow"):
        case.slowness.request_us = request.took_us


def find_unplanned_change(case: Case) -> bool:
    """Find the events of a change of the leader, unless a transfer, a known stop or a removal explains this change."""
    history, new = case.history, case.first
    won, _ = history.leaders_around(new)
    voters = history.voters(new.node, new.at_us)
    removal = history.first("removed", case.node, new.at_us - JUST_BEFORE, new.at_us)
    if not case.node or removal or (voters and case.node not in voters) or is_handover(history, new):
        return False
    if _is_news_after_a_start(history, new):
        return False
    down = history.period("down", case.node, new.at_us)
    if new.node == case.node and won:  # The old leader can restart and win again.
        down = history.last("down", case.node, won.at_us, new.at_us)
    if down and down.how != "unknown":
        return False
    # A leader that gets a signal first transfers its leadership. Its pod's next file doesn't show this.
    later = history.first("down", case.node, new.at_us, new.at_us + SLACK)
    if later and later.how == "unknown" and not later.unseen:
        return False
    case.mark("election", election_before(history, new))
    case.general.log_is_missing = case.node not in history.files
    if case.mark("lost_majority", history.first("lost-majority", case.node, won.at_us if won else -EVER, new.at_us)):
        case.start_us = case.marks["lost_majority"].at_us
    else:
        case.general.can_be_earlier = True  # The node lost its role at an unknown time before the election ended.
    return True


def _is_news_after_a_start(history: ClusterHistory, new: Sign) -> bool:
    """Return whether we know of this win only from a node that has just started. The win can be much older."""
    lines = history.all("follows", ANY_NODE, new.at_us, new.at_us)
    follows = next((it for it in lines if it.position == new.position), None)
    start = follows and history.last("started", follows.node, new.at_us - START_TIME, new.at_us)
    return bool(start and follows is history.first("follows", start.node, start.at_us))


def old_leader_stays_silent(case: Case) -> bool:
    """Check that the old leader logs nothing more, although the files don't show that its process ended."""
    history = case.history
    # A running leader would step down within an election timeout, so the files must go on for this long.
    silent_by_us = min(case.start_us - MOMENT, history.end_us - ELECTION_TIMEOUT)
    if not history.is_etcd or history.last_us.get(case.node, EVER) > silent_by_us:
        return False
    if history.has_stepped_down(case.node, case.start_us):
        return False
    is_last_leader = case.first is history.last("new-leader") and case.first.node != case.node
    return is_last_leader and case.has("election") and not history.period("down", case.node, history.end_us)


def add_next_failed_connection(case: Case) -> None:
    """Add the first connection to the node that fails after the case begins."""
    case.mark("failed", case.history.first_about("unreachable", case.node, case.start_us))


def find_replacement_of_running_leader(case: Case) -> bool:
    """Find a new leader that the other nodes elect while the old leader still runs."""
    case.start_us -= REPORT_DELAY
    case.mark_new_leader(case.node)
    new = case.marks.get("new_leader")
    if not new or case.history.first("down", case.node, case.first.at_us, new.at_us):
        return False
    # A much later error says nothing about the node's time as the leader.
    case.others = sorted({it.peer for it in case.signs if it.peer and it.at_us <= new.at_us + JUST_BEFORE})
    return bool(case.others) and not case.history.period("down", case.node, case.first.at_us, REPORT_DELAY)


def find_many_groups(case: Case) -> bool:
    """Find elections in at least 2 other Raft groups. Also add the elections of the group that the trace shows."""
    groups = {it.logged.group for it in case.signs}
    period = case.start_us - SAME_TROUBLE, case.end_us + SAME_TROUBLE
    own = [it for name in ("voted", "leads", "follows") for it in case.history.all(name, case.node, *period)]
    # The election of term 1 only starts a new group.
    own = sorted((it for it in own if it.term != 1), key=lambda it: it.position)
    if own:
        case.marks["own_election"], case.raft_groups.own_vote = own[-1], own[-1].name == "voted"
        case.start_us, case.end_us = min(case.start_us, own[0].at_us), max(case.end_us, own[-1].at_us)
    case.raft_groups.groups = len(groups) + 1 if own else len(groups)
    voted_in = {it.logged.group for it in case.signs if it.logged.voted_for}
    candidates = {it.logged.voted_for for it in case.signs} | {it.peer for it in own}
    case.raft_groups.only_candidate = candidates.pop() if len(candidates) == 1 else ""
    case.raft_groups.only_votes = voted_in == groups and (not own or case.raft_groups.own_vote)
    return len(groups) > 1
