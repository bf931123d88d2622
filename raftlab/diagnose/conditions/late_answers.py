"""These conditions recognize elections that fail because the answers come too late."""

from __future__ import annotations

from typing import Final

from msgspec.structs import replace

from raftlab.diagnose.case import Case
from raftlab.diagnose.counts import OFTEN, count_moments
from raftlab.diagnose.history import ANY_NODE, ClusterHistory
from raftlab.diagnose.signs import Sign
from raftlab.diagnose.windows import ELECTION_TIME, SECOND, SLACK

_LATE_ANSWER: Final = SECOND
"""An answer that takes longer than etcd's default election timeout can make an election fail."""


def find_late_answers(case: Case) -> bool:
    """Find late answers to vote requests at several different times, while no leader lasts.

    After a partition or a pause, the waiting answers would all arrive together.
    """
    history = case.history
    brief = _brief_leaders(case)
    if brief:
        _add_brief_leaders(case, brief)
    late = _late_answers(case)
    # With brief leaders, the nodes take turns. So the first candidate needn't get the most answers.
    candidates = history.files if brief else [case.node]
    own = max(([it for it in late if it.node == node] for node in candidates), key=len)
    if count_moments(own) < OFTEN:
        return False
    searching = {it.node for it in history.all("search", ANY_NODE, case.start_us, case.end_us)}
    is_common = len(searching) >= case.majority or searching.issuperset(history.files)
    leaders = history.all("new-leader", ANY_NODE, case.start_us + SLACK, min(own[-1].at_us, case.end_us - 1))
    # The candidate doesn't log whether a late answer was a yes. So the headline can't say why an election failed.
    case.election.late_nodes = sorted({it.node for it in late})
    slowest = max(own, key=lambda it: _least_wait_us(case, it))
    case.election.wait_us, case.election.is_ignored = _least_wait_us(case, slowest), slowest.name == "late-answer"
    return is_common and {*leaders} <= {*brief} and case.mark("late", slowest)


def _late_answers(case: Case) -> list[Sign]:
    """Return the answers of all nodes that take too long, or that come when the candidate is in a higher term."""
    period = case.start_us, case.end_us
    answers = (it for name in ("yes", "no") for it in case.history.all(name, ANY_NODE, *period))
    slow = [it for it in answers if case.history.is_etcd and _least_wait_us(case, it)]
    return sorted(slow + case.history.all("late-answer", ANY_NODE, *period), key=lambda it: it.at_us)


def _brief_leaders(case: Case) -> list[Sign]:
    """Return the wins in a row, from the end of the node's search on, after which the leader soon steps down."""
    history, brief = case.history, []
    leader = history.first("new-leader", ANY_NODE, case.start_us + 1, case.end_us)
    while leader and history.has_stepped_down(leader.node, leader.at_us + ELECTION_TIME):
        if not history.first("leads", leader.node, leader.at_us, leader.at_us):  # Its file doesn't cover this time.
            break
        brief.append(leader)
        leader = _next_win(history, leader)
    return brief


def _next_win(history: ClusterHistory, win: Sign) -> Sign | None:
    return history.leaders_around(replace(win, position=win.position + 1))[1]


def _add_brief_leaders(case: Case, brief: list[Sign]) -> None:
    """Extend the case over these wins, up to the first leader that lasts."""
    history = case.history
    case.marks = {name: it for name, it in case.marks.items() if name in ("first", "lost_majority")}
    losses = (history.first("lost-majority", it.node, it.at_us, it.at_us + ELECTION_TIME) for it in brief)
    case.mark("brief_leader", next(filter(None, losses), None))
    case.election.brief_leaders = True
    if lasting := _next_win(history, brief[-1]):
        case.marks["back"] = case.marks["lasting_leader"] = lasting
        case.end_us = lasting.at_us
    else:
        case.end_us = max(brief[-1].at_us, *(it.end_us for it in history.all("search", start_us=case.start_us)))


def _least_wait_us(case: Case, answer: Sign) -> int:
    """Return the time from an election to its late answer. For a PreVote, we take the node's last election.

    Return 0 if this time is too short to explain anything, or if the log lines have only whole seconds.
    """
    elections = case.history.all("election", answer.node, case.start_us, answer.at_us)
    if answer.name != "late-answer":  # This answer can itself start an election, after a PreVote.
        elections = [it for it in elections if it.position < answer.position]
    if term := answer.logged.asked_in:
        elections = [it for it in elections if it.real and str(it.term) == term]
    wait_us = answer.at_us - elections[-1].at_us if elections else 0
    has_fraction = wait_us % SECOND != 0
    return wait_us if wait_us > _LATE_ANSWER and has_fraction else 0
