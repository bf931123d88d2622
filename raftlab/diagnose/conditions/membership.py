"""These conditions recognize trouble after somebody has added or removed a node."""

from __future__ import annotations

import re
from typing import Final

from raftlab.core.model import is_etcd_id
from raftlab.core.quorum import majority
from raftlab.diagnose.case import Case
from raftlab.diagnose.changes import changes_before, is_added
from raftlab.diagnose.history import ANY_NODE, ClusterHistory, is_majority
from raftlab.diagnose.signs import Sign
from raftlab.diagnose.windows import MOMENT, RECENT_CHANGE, REPORT_DELAY, SECOND, SLACK, START_TIME

_CHANGE_TO_STEP_DOWN: Final = 30 * SECOND
"""If a membership change costs the leader its majority, we expect the leader to step down within this time."""
_REFUSAL_TIME: Final = 3 * SECOND
"""If a removed node starts, the cluster refuses it within this time."""


def add_unused_id(case: Case) -> None:
    """Add the new ID of a node that was added to the cluster, but fails before it logs this ID.

    This could be better, because it compares no addresses: the only new voter can be another machine.
    """
    history = case.history
    changes = changes_before(history, case.start_us, case.end_us)
    just_added = {it.node for it in changes if it.is_membership}.difference(history.files, history.gone())
    # The node can also be an old voter that somebody has removed, and has added again with a new ID.
    voters = set(history.voters(at_us=case.first.at_us))
    lists = (it.voters for it in reversed(history.all("voters", end_us=case.first.at_us)))
    added_since_removal = voters.difference(next((it for it in lists if case.node in it), voters))
    is_old_voter = case.node in case.voters and case.node not in just_added
    if len(just_added) == 1 and not is_old_voter:
        case.membership.unused_id = just_added.pop()
    elif len(added_since_removal) == 1 and added_since_removal.isdisjoint(history.have_run()):
        case.membership.unused_id = added_since_removal.pop()


def find_empty_start_after_add(case: Case) -> bool:
    """Find a leader that has added a node which never connected, and the node's start without data after that."""
    history = case.history
    start = history.last("started", case.node, case.start_us - START_TIME, case.start_us + SLACK)
    if not (start and start.has_no_data):
        return False
    for leader in case.others:
        leads = history.last("leads", leader, end_us=start.at_us)
        added = history.last("voters", leader, leads.at_us + 1, start.at_us) if leads else None
        if not added or history.has_stepped_down(leader, added.at_us):
            continue
        before = history.last("voters", leader, end_us=added.at_us - 1)
        new = set(added.members).difference(before.members if before else history.voters(leader, added.at_us - 1))
        if new and not any(it.peer in new for it in history.all("connected", leader, added.at_us, start.at_us)):
            case.marks |= {"start": start, "added": added}
            case.membership.unused_id = min(new) if len(new) == 1 else ""
            if case.mark("lost_majority", history.first("lost-majority", leader, added.at_us, case.end_us)):
                case.nodes += [leader]
            return True
    return False


def add_refused_member(case: Case) -> None:
    """Add the last `member add` that etcd has refused shortly before the trouble, unless a later one has worked."""
    for sign in case.history.all("member-change-refused", ANY_NODE, case.start_us - RECENT_CHANGE, case.start_us):
        if sign.logged.add and not is_added(case.history, case.node, sign.at_us, case.start_us):
            case.mark("refusal", sign)


def find_silent_new_voter(case: Case) -> bool:
    """Find a new voter that doesn't answer, if the leader steps down only because the majority now needs this voter."""
    history = case.history
    added = history.last("voters", case.node, end_us=case.start_us)
    if not (added and case.has("lost_majority")):
        return False
    # After a start, a node logs old membership changes again. A change is new if the node already leads or follows.
    worked = history.last_with_leader(case.node, added.at_us)
    if not worked or history.first("started", case.node, worked.at_us + 1, added.at_us):
        return False
    silent = case.election.silent or _out_of_reach(case)
    old = set(history.voters(case.node, added.at_us - 1))
    case.membership.new_voter = new = [it for it in silent if it not in old]
    case.membership.also_silent = [it for it in silent if it in old]
    if len(new) != 1 or history.about("connected", new[0], added.at_us, case.start_us):
        return False
    if any(it.peer == case.node for it in history.all("follows", new[0], added.at_us, case.start_us)):
        return False  # The leader's file can lack the connection.
    if (before := history.last("voters", case.node, end_us=added.at_us - 1)) and new[0] in before.learners:
        return False  # etcd promotes only a learner that answers.
    case.election.reached, case.election.needed = len(set(case.voters).difference(silent)), majority(len(case.voters))
    return is_majority(old.difference(silent), old) and case.mark("added", added)


def _out_of_reach(case: Case) -> list[str]:
    """Return the voters that are down or unreachable when the case begins, if the rest is no majority."""
    history, at_us = case.history, case.start_us
    failed = {it.peer for it in history.all("unreachable", case.node, at_us - REPORT_DELAY, at_us)}
    silent = [name for name in case.voters if name in failed or history.period("down", name, at_us)]
    return [] if len(case.voters) - len(silent) >= case.majority else silent


def add_searches_after_restarts(case: Case) -> None:
    """If only the new voter is silent, extend the case over the node's restarts. They don't bring a majority."""
    history, (new,) = case.history, case.membership.new_voter
    if case.membership.also_silent or any(it.restored for it in history.all("started", case.node, case.end_us)):
        return  # After a restore, a separate finding says that the new cluster lacks this voter.
    for search in history.all("search", case.node, case.end_us + 1):
        has_answered = history.about("connected", new, case.start_us, search.at_us)
        has_changed = {*history.voters(case.node, search.at_us)} != {*case.voters}
        had_leader = case.is_back or history.first("new-leader", start_us=case.start_us, end_us=search.at_us)
        if has_answered or has_changed or had_leader:
            return
        case.end_us = search.end_us
        case.mark("back", search.marks.get("back"))


def add_address_of_new_voter(case: Case) -> None:
    """Add the new voter's ID, and an error that shows its address. This address can have a typing mistake."""
    (new,) = case.membership.new_voter
    case.membership.new_id = new if is_etcd_id(new) else ""
    errors = case.history.about("unreachable", new, case.marks["added"].at_us, case.end_us, by=case.node)
    case.mark("failed", next((it for it in errors if it.logged.error), None))
    addresses = (re.search(r"dial tcp (\S+:\d+):", it.logged.error) for it in errors)
    case.addresses.new_address = next((it[1] for it in addresses if it), "")


def add_stops_of_old_voters(case: Case) -> None:
    """Add why the older voters that don't answer are down."""
    downs = [case.history.period("down", name, case.start_us) for name in case.membership.also_silent]
    case.membership.all_signalled = all(it and it.is_signal for it in downs)
    case.membership.stopped_first = all(it and it.at_us < case.marks["added"].at_us for it in downs)
    case.membership.only_stopped = all(it and it.is_signal and not it.is_back for it in downs)
    case.mark("voter_crash", next((it for it in downs if it and it.is_crash), None))
    if stop := next((it for it in downs if it and it.is_signal), None):
        case.mark("voter_signal", stop)
        case.mark("nearby_restart", stop.marks.get("back") if stop.end_us <= case.end_us else None)


def add_voter_that_never_ran(case: Case) -> None:
    """Add a silent voter that somebody has added to etcd, and that has perhaps never run."""
    history, silent = case.history, case.election.silent
    added = history.last("voters", case.node, end_us=case.start_us)
    # After a start, a node logs old membership changes again.
    if not (history.is_etcd and added) or history.first("started", case.node, added.at_us - START_TIME, added.at_us):
        return
    old, have_run = history.voters(case.node, added.at_us - 1), history.have_run()
    new = [it for it in silent if it not in old and it not in have_run]
    if not old or len(new) != 1:
        return
    case.marks["added"] = added
    case.membership.new_voter, case.membership.silent_old_voters = new, [it for it in silent if it not in new]
    leader = history.last("new-leader", end_us=case.start_us)
    # Without the new voter, the other nodes could have replaced this leader.
    if leader and case.membership.silent_old_voters == [leader.node] and is_majority(set(old).difference(silent), old):
        down = history.period("down", leader.node, case.start_us)
        if down and down.at_us > added.at_us and case.mark("leader_down", down):
            case.election.reached = len(set(case.voters).difference(silent))


def learner_never_connects(case: Case) -> bool:
    """Check that the node is a learner, and that the files show no connection to it."""
    config = case.history.last("voters", case.first.node, end_us=case.start_us)
    return config is not None and case.node in config.learners and not case.history.about("connected", case.node)


def add_promotion(case: Case) -> None:
    """Add the event in which the learner later becomes a voter."""
    later = case.history.all("voters", start_us=case.end_us) if case.marks["first"].peer else []
    case.mark("promoted", next((it for it in later if case.node in it.voters), None))


def find_start_after_removal(case: Case) -> bool:
    """Find a start after which the node learns at once that it was removed."""
    # A slow disk can delay the refusal. We allow that only if a new ID gives a second proof.
    longest_us = START_TIME if case.kind == "old-id" else _REFUSAL_TIME
    start = case.history.last("started", case.node, case.last.at_us - longest_us, case.last.at_us)
    if not start:
        return False
    case.marks |= {"shut_out": case.last, "start": start}
    # If somebody has added the node again, it can hear the leader, although its old ID is no longer a member.
    is_out = bool(case.history.first("wrong-id", case.node, start.at_us, case.end_us + SLACK))
    return is_out or not case.history.first("follows", case.node, start.at_us, case.end_us)


def find_new_id(case: Case) -> bool:
    """Find a new ID with the address of the removed node. So somebody has added the node again."""
    history = case.history
    asked = history.first("wrong-id", case.node, case.start_us - START_TIME, case.end_us + SLACK)
    new_id = asked.peer if asked else _voter_with_the_same_url(case)
    if not new_id or (new_id != case.node and new_id in history.files):
        return False
    if history.first("forced-new-cluster", ANY_NODE, case.marks["start"].at_us, (asked or case.last).at_us):
        return False  # The forced node applies its old entries again, so it asks for an older ID.
    case.mark("new_id_expected", asked)
    case.mark("empty", history.last("wiped", case.node, case.start_us - START_TIME, case.end_us))
    # Look only after the next start, because the old process can still hear the leader for a moment.
    start = history.first("started", case.node, case.end_us)
    back = history.first("follows", case.node, start.at_us) if start else None
    case.mark("back", back)
    case.nodes = sorted({case.node, new_id})
    case.start_us = min(case.start_us, case.marks.get("empty", asked or case.first).at_us)
    case.end_us = back.at_us if back else history.end_us
    return True


def _voter_with_the_same_url(case: Case) -> str:
    """Return a voter that somebody has added with the node's peer URL before the node's start. Otherwise return ""."""
    history, urls = case.history, case.history.peer_urls
    lists = [it for it in history.all("voters", end_us=case.marks["start"].at_us) if it.node != case.node]
    voters = lists[-1].voters if lists and case.node in urls else []
    return next((it for it in voters if it != case.node and urls.get(it) == urls[case.node]), "")


def find_removed_majority(case: Case) -> bool:
    """Find a majority of nodes that hear that they were removed, but still list each other as voters.

    A real removal needs a majority, so at least one of these nodes would know about it.
    """
    history = case.history
    case.nodes = sorted({it.node for it in case.signs})
    return (
        len(case.nodes) >= case.majority
        and all(set(case.nodes) <= set(history.voters(it.node, it.at_us)) for it in case.signs)
        and not history.first("forced-new-cluster", end_us=case.end_us)
    )


def no_file_shows_the_removal(case: Case) -> bool:
    """Check that no node lists the voters without this node, and that no file shows `--force-new-cluster`."""
    history = case.history
    lists = (history.voters(it, case.end_us + REPORT_DELAY) for it in history.files)
    # A script can add the node again within a second. So the lists at the time of the removal count, too.
    during = history.all("voters", ANY_NODE, case.start_us - REPORT_DELAY, case.end_us + MOMENT)
    news = (it.members for it in during if not _can_be_old_list(history, it))
    is_listed = all(case.node in voters for voters in (*lists, *news) if voters)
    return is_listed and not history.first("forced-new-cluster", end_us=case.end_us)


def _can_be_old_list(history: ClusterHistory, sign: Sign) -> bool:
    """Return whether the node has just started. It logs all old lists of voters, until soon after it finds a leader."""
    start = history.last("started", sign.node, sign.at_us - START_TIME, sign.at_us)
    role = history.last_with_leader(sign.node, sign.at_us - SLACK)
    return start is not None and (role is None or role.at_us < start.at_us)


def add_doubt_about_the_removal(case: Case) -> None:
    """Add whether only the node's own message shows its removal. etcd takes each `403 Forbidden` for this message."""
    case.general.weak_evidence = no_file_shows_the_removal(case)


def add_line_of_the_removal(case: Case) -> None:
    """Let the steps cite the line in which a node learns of its removal. Its next line tells you to delete its data."""
    history = case.history
    for sign in (it for it in case.marks.values() if it.name == "removed-still-running"):
        removal = history.last("removed", sign.node, sign.at_us - MOMENT, sign.at_us)
        if removal and history.file_of(removal) == history.file_of(sign):
            sign.proof = removal.position


def find_step_down_after_removal(case: Case) -> bool:
    """Find a leader that steps down because too few voters run after somebody has removed the node."""
    history, rest = case.history, [name for name in case.voters if name != case.node]
    downs = history.down_at(rest, case.start_us)
    step_down = history.first("lost-majority", ANY_NODE, case.start_us - SLACK, case.start_us + _CHANGE_TO_STEP_DOWN)
    is_half_down = 2 * len(downs) == len(rest)  # With the removed node, a majority would still run.
    if not (downs and step_down and is_half_down) or history.period("down", case.node, case.start_us):
        return False
    needed = min(downs, key=lambda it: it.end_us)
    case.marks = {"first": case.first, "stop": needed, "lost_majority": step_down}
    case.mark("back", needed.marks.get("back"))
    case.stops.down = [it.node for it in downs]
    case.nodes, case.end_us = [name for name in rest if name not in case.stops.down], needed.end_us
    return step_down.at_us <= needed.end_us
