"""These conditions recognize vote requests that arrive, but that the voters refuse or ignore."""

from __future__ import annotations

from itertools import pairwise
from typing import Final

from raftlab.diagnose.case import Case
from raftlab.diagnose.counts import OFTEN, count_moments
from raftlab.diagnose.history import ANY_NODE
from raftlab.diagnose.signs import Sign
from raftlab.diagnose.windows import ELECTION_TIME, JUST_BEFORE, MOMENT, SLACK

_AT_ONCE: Final = 10_000
"""No node starts three elections in this time."""


def find_ignored_requests(case: Case) -> bool:
    """Find vote requests of the node that some other node ignores at several different times.

    After a partition, the waiting requests would all arrive together.
    """
    history = case.history
    # If a node's shutdown hangs, the node can ignore requests although the network works.
    ignored = [it for it in case.signs if not history.has_begun_to_stop(it.node, it.at_us)]
    # A delayed request can arrive when its sender already has a leader again. We prefer the other requests.
    signs = [it for it in ignored if history.period("search", case.node, it.at_us + MOMENT, 2 * MOMENT)]
    signs = signs if len(signs) >= OFTEN else ignored
    if not any(_arrive_one_by_one([it for it in signs if it.node == name]) for name in case.others):
        return False
    if history.last("lost-majority", case.node, end_us=case.end_us) and all(map(history.followed_since, signs)):
        return False  # The others still follow this node, so there is no leader that it fails to hear.
    # A node that gets only the last requests can have got them when the network worked again.
    case.others = sorted({it.node for it in signs if it.at_us < signs[-1].at_us - 2 * MOMENT})
    case.marks |= {"first": signs[0], "last": signs[-1]}
    case.start_us, case.end_us = signs[0].at_us, signs[-1].at_us
    win = history.last("new-leader", end_us=case.end_us)
    is_earlier = win and win.node != case.node and win.at_us <= case.start_us + MOMENT
    if win and is_earlier and not history.has_stepped_down(win.node, max(case.start_us, win.at_us + 1)):
        case.election.leader = win.node
    if search := history.period("search", case.node, case.start_us + MOMENT):
        case.marks |= search.marks
        case.start_us = search.at_us
        _add_later_searches(case, search)
    return True


def _add_later_searches(case: Case, first: Sign) -> None:
    """If the node loses its leader again during the case, only the end of its last search counts as its return."""
    if first.is_back and (later := case.history.all("search", case.node, first.end_us, case.end_us)):
        del case.marks["back"]
        case.mark("back", later[-1].marks.get("back"))
        case.mark("asks_again", later[0].marks.get("first_try"))


def add_late_requests(case: Case) -> None:
    """Add a moment in which delayed requests arrive together. If only one node shows this, it can have been paused."""
    bursts = [_first_burst(case, [it for it in case.signs if it.node == name]) for name in case.others]
    if case.mark("late", bursts[0] if len(bursts) > 1 and all(bursts) else None):
        _add_earlier_searches(case)


def _add_earlier_searches(case: Case) -> None:
    """Begin the case with the node's searches just before it. A link that goes up and down causes several of them."""
    history = case.history
    for search in reversed(history.all("search", case.node, end_us=case.start_us - 1)):
        back = search.marks.get("back")
        is_near = search.end_us >= case.start_us - JUST_BEFORE and back and back.peer == case.election.leader
        if not (is_near and search.tries) or history.first(
            "started", case.node, search.at_us - JUST_BEFORE, case.start_us
        ):
            return
        case.mark("asks_again", case.marks.get("first_try"))
        case.marks |= {name: it for name, it in search.marks.items() if name in ("first_try", "lost_majority")}
        case.start_us = search.at_us


def _first_burst(case: Case, requests: list[Sign]) -> Sign | None:
    """Return the first of three requests that arrive at once, after the node has asked for a while in vain."""
    times_us = [case.start_us, *(it.at_us for it in requests)]
    for before_us, first, third in zip(times_us, requests, requests[2:], strict=False):
        # Some lines have only whole seconds, so requests that aren't late can also seem to arrive at once.
        unheard = case.history.all("election", case.node, before_us + SLACK, first.at_us - 2 * SLACK)
        if unheard and third.at_us - first.at_us < _AT_ONCE:
            return first
    return None


def add_arriving_requests(case: Case) -> None:
    """Set `others` to the silent nodes that keep refusing the node's vote requests. Its messages still reach them."""
    signs = case.history.about("refused-log", case.node, case.start_us, case.end_us - SLACK)
    case.others = [name for name in case.election.silent if _arrive_one_by_one([it for it in signs if it.node == name])]
    case.mark("arrival", next((it for it in signs if it.node in case.others), None))


def _arrive_one_by_one(requests: list[Sign]) -> bool:
    """Return whether requests arrive at several times. A link that often hangs delivers them in bursts, far apart."""
    moments = count_moments(requests)
    is_steady = any(MOMENT < later.at_us - it.at_us <= ELECTION_TIME for it, later in pairwise(requests))
    return moments >= OFTEN and (is_steady or len(requests) < 2 * moments)


def find_refusals(case: Case) -> bool:
    """Find other nodes that often refuse to vote for the node, while the node finds no leader."""
    refusals = case.history.all("no", case.node, case.start_us, case.end_us + SLACK)
    case.others = sorted({it.peer for it in refusals})
    return len(refusals) >= OFTEN and not case.is_back and case.mark("refusal", refusals[0])


def refusal_matters(case: Case) -> bool:
    """Check that several nodes refuse to vote, or that no leader is elected afterwards. One refusal is normal."""
    history = case.history
    old, new = history.last("new-leader", end_us=case.start_us), history.first("new-leader", start_us=case.start_us)
    start = history.first("started", case.node, case.start_us - JUST_BEFORE, case.end_us)
    if start and start.has_no_data and (old or new):
        return False  # The log of a new node is always behind.
    if old and case.end_us < old.at_us + ELECTION_TIME and all(it.term == old.term for it in case.signs):
        return False  # These requests come late: another node has just won this term.
    return all(it.node != case.node for it in (old, new) if it) and (len(case.others) > 1 or not new)


def add_result_of_the_election(case: Case) -> None:
    """Add the next leader. If there is none, add the failed connections that can explain this."""
    if case.mark("new_leader", case.history.first("new-leader", start_us=case.start_us)):
        return
    failures = case.history.all("unreachable", ANY_NODE, case.start_us - JUST_BEFORE, case.end_us)
    failures = [it for it in failures if it.peer not in ("", case.node, *case.others)]
    case.election.unreached = sorted({it.peer for it in failures})
    case.election.callers = sorted({it.node for it in failures})
    case.election.all_reached = not failures
    if failures:
        case.marks["failed"], case.connection.refused = failures[0], "refused" in failures[0].logged.error


def add_raised_terms(case: Case) -> None:
    """Add the nodes that move to the node's higher term before they refuse. PreVote would prevent this."""
    term, new = case.first.term, case.marks.get("new_leader")
    signs = case.history.about("higher-term", case.node, case.start_us - MOMENT, case.end_us)
    signs = [it for it in signs if it.term == term]
    if signs and not (new and new.term == term):
        case.marks["raised"], case.election.raised_nodes = signs[0], sorted({it.node for it in signs})
        if new and len(case.election.raised_nodes) + 1 >= case.majority and new.term == (term or 0) + 1:
            case.election.leaderless_us = new.at_us - signs[-1].at_us


def no_leader_follows(case: Case) -> bool:
    """Check that the files show no leader after the case ends."""
    return not any(case.history.first(name, start_us=case.end_us) for name in ("leads", "follows"))
