"""These conditions recognize trouble with elections and majorities."""

from __future__ import annotations

import re
from itertools import pairwise
from typing import Final

from msgspec.structs import replace

from raftlab.core.model import is_etcd_id
from raftlab.core.times import logged_duration
from raftlab.diagnose.case import Case, election_before, is_handover
from raftlab.diagnose.ending import unreplaced_leader
from raftlab.diagnose.history import EVER, MOMENT, OLD_NEWS, is_majority
from raftlab.diagnose.names import SignName
from raftlab.diagnose.signs import SECOND, Sign
from raftlab.view.quorum import majority

_LONG_TIMEOUT: Final = 5 * SECOND
_ROLES: Final = ("leads", "follows", "follower", "election", "lost-majority", "started", "restarted")


def _in_this_run(case: Case, name: SignName, node: str) -> list[Sign]:
    """Return the events with this name, from the start of the case until the process of `case.node` ends."""
    end = case.history.first("down", case.node, case.start_us + SECOND)
    return case.history.all(name, node, case.start_us, end.at_us if end else EVER)


def doubts_running_leaders(case: Case) -> bool:
    """Check that the node asks for votes again and again, while other nodes still hear a leader."""
    ignored = [it for it in _in_this_run(case, "refused-lease", "") if it.peer == case.node]
    searches = _in_this_run(case, "search", case.node)
    tries = sum(it.values["tries"] for it in searches)
    if len(ignored) < 3 or tries < 3:
        return False
    case.marks |= {"asks": searches[0], "ignored": ignored[0]}
    case.values["tries"], case.end_us = tries, searches[-1].end_us
    history = case.history
    higher = history.all("higher-term", "", searches[0].at_us, case.end_us + SECOND)
    by_leaders = (it for it in higher if history.last("leads", it.node, end_us=it.at_us))
    by_leaders = (it for it in by_leaders if not history.has_stepped_down(it.node, it.at_us))
    case.mark("old_leader", next((it for it in by_leaders if it.peer == case.node), None))
    timeouts = history.settings("election-timeout", case.node, case.first.at_us - 1)
    if timeouts and logged_duration(timeouts[-1].values["value"] + "ms") != logged_duration(case.values["setting"]):
        case.values["old_timeout"] = timeouts[-1].values["value"]
    return True


def followers_lose_patience(case: Case) -> bool:
    """Check that the node becomes the leader, and that another node starts an election for lack of a heartbeat."""
    history, rounds = case.history, list[tuple[Sign, Sign]]()
    for leads in _in_this_run(case, "leads", case.node):
        new = history.first("new-leader", start_us=leads.at_us + MOMENT)
        end_us = new.at_us if new else EVER
        searches = history.all("search", "", leads.at_us + MOMENT, end_us)
        # If a follower's log file is missing, the leader's file still shows this follower's request.
        ignored = history.all("refused-lease", case.node, leads.at_us + MOMENT, end_us)
        searches += [replace(it, node=it.peer) for it in ignored if it.peer not in history.files]
        early = [it for it in searches if it.node != case.node and _waits_too_short(case, leads, it)]
        # The next heartbeat ends such a search. A later search that lasts longer has another cause.
        for asks in early[:1] + [it for it in early[1:] if it.end_us - it.at_us < 3 * SECOND]:
            if not history.period("down", case.node, asks.at_us):
                rounds.append((leads, asks))
                case.end_us = max(case.end_us, asks.end_us)
    if rounds:
        case.marks["leads"], case.marks["asks"] = rounds[0]
        case.mark("timeout", _short_timeout(case, case.marks["asks"]))
    case.values["rounds"] = len(rounds) if len(rounds) > 1 else 0
    case.mark_new_leader(case.node)
    return bool(rounds)


def _waits_too_short(case: Case, leads: Sign, search: Sign) -> bool:
    """Return whether a follower's election timeout can end between two heartbeats of the leader."""
    election = case.history.first("election", search.node, search.at_us)
    if election and election.values["planned"]:
        return False
    if _short_timeout(case, search):
        return True  # The election can come much later: entries from clients also reset the timer.
    return search.at_us <= leads.at_us + max(3 * SECOND, logged_duration(case.values["setting"]) or 0)


def _short_timeout(case: Case, search: Sign) -> Sign | None:
    """Return the setting of the follower's election timeout, if this timeout is shorter than a heartbeat interval."""
    setting, timeout_us = _election_timeout(case, search)
    return setting if 0 < timeout_us < (logged_duration(case.values["setting"]) or 0) else None


def _election_timeout(case: Case, sign: Sign) -> tuple[Sign | None, int]:
    """Return the setting of the election timeout that a node has at its event `sign`, and this timeout in µs or 0."""
    last = next(reversed(case.history.settings("election-timeout", sign.node, sign.at_us)), None)
    return last, (logged_duration(last.values["value"] + "ms") if last else 0) or 0


def find_long_timeout(case: Case) -> None:
    """Mark a follower's election timeout, if it is at least 5 s and explains why the election is late or missing."""
    if election := case.marks.get("election"):
        setting, timeout_us = _election_timeout(case, election)
        waited_us = election.at_us - case.first.at_us
        if timeout_us >= _LONG_TIMEOUT and timeout_us - SECOND <= waited_us <= 2 * timeout_us + SECOND:
            case.mark("long_timeout", setting)
            case.values["timeout_us"] = timeout_us
    elif case.node == unreplaced_leader(case.history) and not case.is_back:
        others = (case.history.last("line", it) for it in case.history.voters() if it != case.node)
        setting, timeout_us = min((_election_timeout(case, it) for it in others if it), key=lambda it: it[1])
        if timeout_us >= _LONG_TIMEOUT and case.history.end_us - case.first.at_us <= 2 * timeout_us:
            case.mark("long_timeout", setting)
            case.values |= {"timeout_us": timeout_us, "all_wait": True}
    elif case.is_back:
        _find_ignored_requests(case)


def _find_ignored_requests(case: Case) -> None:
    """If followers with a long timeout ignore their restarted leader, extend the case to their last refusal."""
    leader, new = case.history.leaders_around(case.first)
    ignored = case.history.about("refused-lease", case.node, case.end_us, new.at_us if new else EVER)
    if not (leader and leader.node == case.node and ignored):
        return
    setting, timeout_us = min((_election_timeout(case, it) for it in ignored), key=lambda it: it[1])
    if timeout_us >= _LONG_TIMEOUT and ignored[-1].at_us <= case.start_us + timeout_us + SECOND:
        case.mark("long_timeout", setting)
        case.marks["ignored"], case.end_us = ignored[0], ignored[-1].at_us
        case.values |= {"timeout_us": timeout_us, "ignoring": sorted({it.node for it in ignored})}


def writer_leads(case: Case) -> bool:
    """Check that the first log line of the case comes from the leader, as far as the files show."""
    history, sign = case.history, case.first
    leader, _ = history.leaders_around(sign)
    if leader and leader.node != sign.node and "answer" in sign.values:
        return False
    since = history.last("leads", sign.node, end_us=sign.at_us)
    lines = history.all("line", sign.node, since.at_us if since else -EVER, sign.at_us)
    roles = [it for it in lines if it.position < sign.position and it.name in _ROLES]
    return not roles or (roles[-1].name in ("leads", "follows") and roles[-1].peer == sign.node)


def term_has_no_leader(case: Case) -> bool:
    """Check that the node's higher term comes from elections that it lost.

    If a node won this term, the higher term is usually only the effect of a normal election. But an election that
    begins after the leader has stepped down can't be the cause.
    """
    history, sign = case.history, case.first
    leader, new = history.leaders_around(sign)
    # Each lost election has raised the node's term by 1.
    tries = sign.values.get("term", 0) - leader.values.get("term", EVER) if leader else 0
    search = history.period("search", case.node, sign.at_us, 3 * SECOND)
    election = election_before(history, new) if new else None
    began_later = election and election.at_us > sign.at_us + MOMENT
    is_won = new and not began_later and "term" in sign.values and new.values.get("term") == sign.values["term"]
    keeps_losing = leader and search and (tries > 2 or (search.values["tries"] > 2 and not is_won))
    if (is_won or not sign.values.get("answer", True)) and not keeps_losing:
        return False
    case.marks = {"first": sign}
    if search and case.mark("asks", search.marks.get("first_try")):
        case.start_us = search.at_us
        case.mark("gave_up", search.marks.get("gave_up"))
        is_heard = case.mark(
            "heard", history.first_about("refused-lease", case.node, search.at_us, sign.at_us - SECOND)
        )
        led_on = leader and leader.at_us < sign.at_us - 2 * SECOND
        was_cut = (history.is_etcd and led_on) or history.first("healed", "", search.at_us + 1, sign.at_us)
        case.values["away"] = was_cut and not is_heard and tries > 1 and not _has_just_reconnected(case, search)
    if new:
        case.marks["new_leader"], case.end_us = new, new.at_us
        if len(history.files) >= case.majority:
            case.values["leaderless_us"] = new.at_us - sign.at_us
    return True


def _has_just_reconnected(case: Case, search: Sign) -> bool:
    """Return whether the node connected to the leader just before its first election, and kept this connection."""
    history, sign = case.history, case.first
    made = history.all("connected", case.node, search.at_us - SECOND, search.at_us)
    lost = history.all("disconnected", case.node, made[0].at_us, sign.at_us) if made else []
    return sign.node in {it.peer for it in made} - {it.peer for it in lost}


def note_earlier_trouble(case: Case) -> None:
    """Record that the leader could not reach the node, or that the node restarted or was slow before it asked."""
    history, sign = case.history, case.first
    case.mark("failed", history.first_about("unreachable", case.node, sign.at_us - 10 * SECOND, sign.at_us, sign.node))
    if asks := case.marks.get("asks"):
        case.mark("restarted", history.last("started", case.node, asks.at_us - 3 * SECOND, asks.at_us))
        # A request that begins later can be slow only because the node has no leader.
        slow = history.all("slow-requests", case.node, asks.at_us - SECOND, sign.at_us)
        case.mark("slow", next((it for it in slow if it.start_us < min(asks.at_us, it.at_us - SECOND)), None))
    if request := case.marks.get("slow"):
        case.values["request_us"] = request.at_us - request.start_us


def arrive_one_by_one(case: Case) -> bool:
    """Check that some node gets the vote requests at 3 or more different times.

    After a partition, the waiting requests would all arrive together.
    """
    # A delayed request may arrive when its sender already has a leader again. We prefer the other requests.
    signs = [it for it in case.signs if case.history.period("search", case.node, it.at_us + MOMENT, 2 * MOMENT)]
    signs = signs if len(signs) >= 3 else case.signs
    times = [[it.at_us for it in signs if it.node == name] for name in case.others]
    case.others = sorted({it.node for it in signs if it.at_us < signs[-1].at_us - 2 * MOMENT})
    case.marks |= {"first": signs[0], "last": signs[-1]}
    case.start_us, case.end_us = signs[0].at_us, signs[-1].at_us
    leader = case.history.last("new-leader", end_us=case.end_us)
    leads = leader and not case.history.has_stepped_down(leader.node, max(case.start_us, leader.at_us + 1))
    if leader and leads and leader.node != case.node and leader.at_us <= case.start_us + MOMENT:
        case.values["leader"] = leader.node
    if search := case.history.period("search", case.node, case.start_us + MOMENT):
        case.marks |= search.marks
        case.start_us = search.at_us
    return any(map(_are_spread_out, times))


def _are_spread_out(times_us: list[int]) -> bool:
    """Return whether these sorted times belong to at least 3 different moments."""
    return sum(later - earlier > MOMENT for earlier, later in pairwise(times_us)) >= 2


def is_after_the_first_start(case: Case) -> bool:
    """Check that the case isn't about the first elections of a new cluster. Those often fail without any fault."""
    history = case.history
    leaders = history.all("new-leader")
    late_us = 0 if case.first.name == "search" else 2 * SECOND  # A refusal to vote can come after the election is over.
    settled = history.first("new-leader", start_us=max(case.start_us, case.end_us - SECOND) - late_us)
    if not settled or max(abs(it - leaders[0].at_us) for it in (case.start_us, settled.at_us)) > 3 * SECOND:
        return True
    starts = history.all("started", "", settled.at_us - 30 * SECOND, settled.at_us)
    is_new_cluster = {it.values.get("term") for it in starts} == {0}
    return not is_new_cluster


def keeps_asking(case: Case) -> bool:
    """Check that the node no longer reaches a majority, or loses several elections.

    A new cluster can need up to 30 s for its first leader, because its nodes start one after the other.
    """
    history, tries = case.history, case.values["tries"]
    before = history.last("new-leader", end_us=case.start_us) or history.first("lost-leader")
    if not before and case.is_back and (history.simulated or history.first("started", case.node)):
        return case.end_us - case.start_us > 30 * SECOND
    won = case.is_back and case.marks["back"].name == "leads"
    lost = tries - 1 if won else tries
    return case.has("gave_up") or lost >= (2 if before else 3)


def few_answer(case: Case) -> bool:
    """Check that the nodes which answer the node's vote requests are too few for a majority.

    If the node finds a leader in the end, don't count the answers in its last election. If this election got
    an answer, don't count it as a try either.
    """
    last = case.marks.get("last_try", case.first)
    end_us = last.at_us - 1 if case.is_back else case.end_us + SECOND
    if case.has("gave_up") and case.is_back:
        end_us = _end_of_silence(case, end_us)
    answered = {it.peer for it in _answers(case, end_us)}
    if any(it.at_us > end_us for it in _answers(case, case.end_us)):
        elections = case.history.all("election", case.node, case.start_us, end_us)
        case.values["tries"] = min(max(case.values["tries"] - 1, 0), len(elections))
    failed = case.history.all("unreachable", case.node, case.start_us - OLD_NEWS, end_us)
    errors = [(it.peer, it.values.get("error")) for it in failed]
    # The last error is the most useful one. Use its first line for the time.
    case.mark("failed", next((failed[errors.index(it)] for it in reversed(errors) if it[1]), None))
    if case.history.is_etcd:  # Only etcd logs each answer to a vote request.
        # With more than 3 voters, a leader can step down although some nodes answer.
        # Only the answers in an election show which nodes are silent.
        if len(case.voters) <= 3 or case.history.first("election", case.node, case.start_us, end_us):
            case.values["silent"] = [name for name in case.voters if name not in {case.node, *answered}]
    elif not case.has("gave_up") and not failed:
        return False
    elif (gave_up := case.marks.get("gave_up")) and not case.has("failed"):
        late = [it for it in failed if 0 <= gave_up.at_us - it.at_us <= SECOND]
        case.values["late_nodes"] = sorted({it.peer for it in late})
        case.mark("late", next(iter(late), None))
    # The voters are unknown, so the nodes that answered may be a majority.
    if answered and not case.voters and not case.has("gave_up"):
        return False
    return len(answered) + 1 < case.majority


def _end_of_silence(case: Case, end_us: int) -> int:
    """Return the time before the first election with an answer, if at least 3 elections before it got none.

    When the other nodes answer again, the cluster can need several more elections. Otherwise return `end_us`.
    """
    first_us = min((it.at_us for it in _answers(case, end_us)), default=-EVER)
    elections = case.history.all("election", case.node, case.start_us, first_us)
    return elections[-1].at_us - 1 if len(elections) > 3 else end_us


def some_hear_nothing(case: Case) -> bool:
    """Check that some voter logs no vote request in the first half of the case.

    If all voters get requests, the nodes can reach each other, although perhaps too slowly.
    """
    start_us, end_us = case.start_us + 2 * SECOND, (case.start_us + case.end_us) // 2
    names: Final = "voted", "higher-term", "refused-voted", "refused-term", "refused-log"
    hearing = {it.node for name in names for it in case.history.all(name, "", start_us, end_us)}
    return not (case.voters and hearing.issuperset(case.voters))


def needs_the_new_voter(case: Case) -> bool:
    """Check that the leader steps down because the majority now needs a new voter that doesn't answer."""
    history, silent = case.history, case.values.get("silent") or _out_of_reach(case)
    added = history.last("voters", case.node, case.start_us - 30 * SECOND, case.start_us)
    if not (added and case.has("gave_up") and history.first("leads", case.node, end_us=added.at_us)):
        return False
    old = set(history.voters(case.node, added.at_us - 1))
    new = case.values["new"] = [name for name in silent if name not in old]
    if len(new) != 1 or history.about("connected", new[0], added.at_us, case.start_us):
        return False
    case.values["new_id"] = new[0] if is_etcd_id(new[0]) else ""
    # This error shows the address of the new voter, which can have a typing mistake.
    errors = history.about("unreachable", new[0], added.at_us, case.end_us, by=case.node)
    case.mark("failed", next((it for it in errors if it.values.get("error")), None))
    addresses = (re.search(r"dial tcp (\S+:\d+):", it.values.get("error", "")) for it in errors)
    case.values["new_address"] = next((it[1] for it in addresses if it), "")
    case.values["also"] = [name for name in silent if name in old]
    case.values |= {"reached": len(set(case.voters).difference(silent)), "needed": majority(len(case.voters))}
    downs = [history.period("down", name, case.start_us) for name in case.values["also"]]
    case.values["signalled"] = all(it and it.values["how"] == "signal" for it in downs)
    case.values["stopped_first"] = all(it and it.at_us < added.at_us for it in downs)
    case.values["only_stopped"] = all(it and it.values["how"] == "signal" and not it.is_back for it in downs)
    case.mark("crashed", next((it for it in downs if it and it.values.get("is_crash")), None))
    if stop := next((it for it in downs if it and it.values["how"] == "signal"), None):
        case.mark("stopped", stop)
        case.mark("restarted", stop.marks.get("back") if stop.end_us <= case.end_us else None)
    return is_majority(old.difference(silent), old) and case.mark("added", added)


def _out_of_reach(case: Case) -> list[str]:
    """Return the voters that are down or unreachable when the case begins, if the rest is no majority."""
    history, at_us = case.history, case.start_us
    failed = {it.peer for it in history.all("unreachable", case.node, at_us - OLD_NEWS, at_us)}
    silent = [name for name in case.voters if name in failed or history.period("down", name, at_us)]
    return [] if len(case.voters) - len(silent) >= case.majority else silent


def _answers(case: Case, end_us: int) -> list[Sign]:
    names: Final = "yes", "no", "late-answer"
    return [it for name in names for it in case.history.all(name, case.node, case.start_us, end_us)]


def answers_come_late(case: Case) -> bool:
    """Check that no leader lasts, and that a node gets late answers at 3 or more different times.

    After a partition or a pause, the waiting answers would all arrive together.
    """
    history = case.history
    brief = _extend_over_brief_leaders(case)
    answers = (it for name in ("yes", "no") for it in history.all(name, "", case.start_us, case.end_us))
    late = [it for it in answers if history.is_etcd and _least_wait_us(case, it)]
    late = sorted(late + history.all("late-answer", "", case.start_us, case.end_us), key=lambda it: it.at_us)
    own = [it for it in late if it.node == case.node]
    if brief:  # The nodes take turns, so the first candidate needn't get the most answers.
        own = max(([it for it in late if it.node == node] for node in history.files), key=len)
    if not _are_spread_out([it.at_us for it in own]):
        return False
    searching = {it.node for it in history.all("search", "", case.start_us, case.end_us)}
    leaders = history.all("new-leader", "", case.start_us + SECOND, min(own[-1].at_us, case.end_us - 1))
    # The candidate doesn't log whether a late answer was a yes. So the headline can't say why an election failed.
    case.values["late_nodes"] = sorted({it.node for it in late})
    is_common = len(searching) >= case.majority or searching.issuperset(history.files)
    slowest = max(own, key=lambda it: _least_wait_us(case, it))
    case.values |= {"wait_us": _least_wait_us(case, slowest), "is_ignored": slowest.name == "late-answer"}
    return is_common and {*leaders} <= {*brief} and case.mark("late", slowest)


def _extend_over_brief_leaders(case: Case) -> list[Sign]:
    """Extend the case while each new leader steps down within 3 s. Return the events in which these leaders win."""
    history, brief = case.history, []
    leader = history.first("new-leader", "", case.start_us + 1, case.end_us)
    while leader and history.has_stepped_down(leader.node, leader.at_us + 3 * SECOND):
        if not history.first("leads", leader.node, leader.at_us, leader.at_us):  # Its file doesn't cover this time.
            break
        brief.append(leader)
        leader = history.leaders_around(replace(leader, position=leader.position + 1))[1]
    if brief:
        case.marks = {name: it for name, it in case.marks.items() if name in ("first", "gave_up")}
        losses = (history.first("lost-majority", it.node, it.at_us, it.at_us + 3 * SECOND) for it in brief)
        case.mark("brief", next(filter(None, losses), None))
        searches = history.all("search", start_us=case.start_us)
        case.end_us = leader.at_us if leader else max(brief[-1].at_us, *(it.end_us for it in searches))
        case.values["brief_leaders"] = len(brief)
        if leader:
            case.marks["back"] = case.marks["lasting"] = leader
    return brief


def _least_wait_us(case: Case, answer: Sign) -> int:
    """Return the time from an election to its late answer. For a PreVote, we take the node's last election.

    Return 0 if this time is too short to explain anything, or if the log lines have only whole seconds.
    """
    elections = case.history.all("election", answer.node, case.start_us, answer.at_us)
    if answer.name != "late-answer":  # This answer can itself start an election, after a PreVote.
        elections = [it for it in elections if it.position < answer.position]
    if term := answer.values.get("asked_in"):
        elections = [it for it in elections if "real" in it.values and it.values.get("term") == int(term)]
    wait_us = answer.at_us - elections[-1].at_us if elections else 0
    has_fraction = wait_us % SECOND != 0
    return wait_us if wait_us > SECOND and has_fraction else 0


def others_have_a_leader(case: Case) -> bool:
    """Check that another node is the leader while this node asks for votes, and stays the leader afterwards."""
    history, last = case.history, case.marks.get("last_try", case.first)
    leader = history.last("new-leader", end_us=last.at_us - (SECOND if case.has("last_try") else 0))
    lost, back = history.first("lost-leader", case.node, case.start_us, case.end_us), case.marks.get("back")
    if back and "real" not in last.values and back.values.get("term") == last.values.get("term"):
        lost = back  # PreVote doesn't change the term, so the node is back with its earlier leader.
    name = leader.node if leader else lost.peer if lost else case.node
    if name == case.node or any(history.period(it, name, last.at_us, 2 * SECOND) for it in ("down", "search")):
        return False
    if _is_away(case, name):
        return False
    if leader and leader.at_us > case.start_us + 3 * SECOND:  # The other nodes had no leader either.
        return False
    if leader and history.has_stepped_down(name, max(last.at_us - SECOND, leader.at_us + 1)):
        return False
    # If a node's log file is missing, that node may have received the requests.
    needed = {name} if case.has("gave_up") else {name, *case.voters}
    case.values |= {"leader": name, "absent": not needed.issubset(history.files)}
    if leader and leader.peer == case.node and leader.at_us > case.start_us - 3 * SECOND:
        case.marks["new_leader"] = leader
    if back and back.peer == name and back.values.get("term") == (leader or last).values.get("term"):
        return True
    # If no other node logs anything until the trouble ends, nothing shows that these nodes worked.
    lines = (history.first("line", it, case.start_us - OLD_NEWS) for it in history.files if it != case.node)
    if back and all(not it or it.at_us > back.at_us - SECOND for it in lines):
        case.values["absent"] = True
    return history.last_us.get(name, -EVER) >= last.at_us - SECOND and not _is_asleep(case, name, last)


def _is_away(case: Case, leader: str) -> bool:
    """Return whether the leader is down or sends no heartbeats in the middle of the case."""
    at_us = (case.start_us + case.end_us) // 2
    late = case.history.first("heartbeat-late", leader, at_us)
    return bool(case.history.period("down", leader, at_us) or (late and late.start_us < at_us - SECOND))


def _is_asleep(case: Case, leader: str, last: Sign) -> bool:
    """Return whether the leader's next log line shows that the leader was paused or had stopped."""
    line = case.history.first("line", leader, case.start_us)
    return bool(
        line and line.at_us > last.at_us and line.name in ("heartbeat-late", "flags", "restarted", "higher-term")
    )


def name_all_who_search(case: Case) -> None:
    """Add to the case all nodes that look for a leader at the same time."""
    case.nodes = sorted({it.node for it in case.history.all("search", "", case.start_us, case.end_us)})
    _note_that_nobody_leads(case)


def note_who_is_missing(case: Case) -> None:
    """Record a voter whose log file stops before the case, and whether the other voters can have a leader."""
    history = case.history
    case.values["others_can_lead"] = not history.too_few_follow(case.first)
    running = (it for it in case.values.get("silent", ()) if not history.period("down", it, history.end_us))
    quiet = [line for it in running if (line := history.last("line", it)) and line.at_us < case.start_us]
    if len(quiet) == 1 and not case.is_back:  # If several files stop, they were probably copied earlier.
        case.marks["quiet"] = quiet[0]
    _note_the_new_voter(case)
    silent = case.values.get("old") or case.values.get("silent") or [""]
    case.values["silent_node"] = silent[0]


def _note_the_new_voter(case: Case) -> None:
    """Record a silent voter that somebody has added to etcd, and that perhaps never ran."""
    history, silent = case.history, case.values.get("silent", ())
    added = history.last("voters", case.node, end_us=case.start_us)
    # After a start, a node logs old membership changes again.
    if not (history.is_etcd and added) or history.first("started", case.node, added.at_us - OLD_NEWS, added.at_us):
        return
    old = history.voters(case.node, added.at_us - 1)
    ran = {*history.files, *(it.peer for it in history.all("connected"))}
    new = [it for it in silent if it not in old and it not in ran]
    if not old or len(new) != 1:
        return
    case.marks["added"] = added
    case.values |= {"new": new, "old": [it for it in silent if it not in new]}
    leader = history.last("new-leader", end_us=case.start_us)
    # Without the new voter, the other nodes could have replaced this leader.
    if leader and case.values["old"] == [leader.node] and is_majority(set(old).difference(silent), set(old)):
        down = history.period("down", leader.node, case.start_us)
        if down and down.at_us > added.at_us and case.mark("ended", down):
            case.values["reached"] = len(set(case.voters).difference(silent))


def _note_that_nobody_leads(case: Case) -> None:
    """Record the time without any leader, if the last leader steps down and the next election ends the case."""
    history = case.history
    old, new = history.last("new-leader", end_us=case.start_us), history.first("new-leader", start_us=case.start_us)
    if not (old and new and abs(new.at_us - case.end_us) < SECOND):
        return
    step_down = history.first("lost-majority", old.node, old.at_us, min(new.at_us, case.end_us))
    if not step_down:
        return
    # The nodes without log files must be too few to elect a leader that the files don't show.
    seen = [it for it in case.voters if history.first("line", it, end_us=step_down.at_us)]
    if sum(history.last_us[it] >= new.at_us - SECOND for it in seen) >= case.majority:
        case.marks["last_step_down"], case.values["nobody_leads_us"] = step_down, case.end_us - step_down.at_us


def all_are_alone(case: Case) -> bool:
    """Check that each voter asks for votes again and again, and that no voter hears another voter."""
    history, period = case.history, (case.start_us + SECOND, case.end_us - 2 * SECOND)
    if not history.is_etcd or len(case.voters) < 2:  # Only etcd logs each answer to a vote request.
        return False
    if any(history.first(name, "", *period) for name in ("yes", "no", "higher-term", "down", "started")):
        return False
    return all(len(history.all("election", it, *period)) > 2 for it in case.voters)


def is_refused(case: Case) -> bool:
    """Check that other nodes refuse to vote for the node at least 3 times, and that it finds no leader."""
    refusals = case.history.all("no", case.node, case.start_us, case.end_us + SECOND)
    case.others = sorted({it.peer for it in refusals})
    return len(refusals) >= 3 and not case.is_back and case.mark("refusal", refusals[0])


def refusal_matters(case: Case) -> bool:
    """Check that several nodes refuse to vote, or that no leader is elected afterwards. One refusal is normal."""
    new = case.history.first("new-leader", start_us=case.start_us)
    case.mark("new_leader", new)
    leader = case.history.last("new-leader", end_us=case.start_us)
    start = case.history.first("started", case.node, case.start_us - 10 * SECOND, case.end_us)
    if start and start.values.get("term") == 0 and (leader or new):
        return False  # The log of a new node is always behind.
    failures = [] if new else case.history.all("unreachable", "", case.start_us - 10 * SECOND, case.end_us)
    unreached = sorted({it.peer for it in failures} - {"", case.node, *case.others})
    callers = sorted({it.node for it in failures if it.peer in unreached})
    failure = next((it for it in failures if it.peer in unreached), None)
    case.mark("failure", failure)
    case.values["refused"] = bool(failure and "refused" in failure.values.get("error", ""))
    case.values |= {"unreached": unreached, "callers": callers, "all_reached": not unreached and not new}
    return all(it.node != case.node for it in (leader, new) if it) and (len(case.others) > 1 or not new)


def note_the_higher_term(case: Case) -> None:
    """Record the nodes that move to the node's higher term before they refuse. PreVote would prevent this."""
    history, term, new = case.history, case.values.get("term"), case.marks.get("new_leader")
    signs = history.about("higher-term", case.node, case.start_us - MOMENT, case.end_us)
    signs = [it for it in signs if it.values.get("term") == term]
    if signs and not (new and new.values.get("term") == term):
        case.marks["raised"], case.values["moved"] = signs[0], sorted({it.node for it in signs})
        if new and len(case.values["moved"]) + 1 >= case.majority and new.values.get("term") == (term or 0) + 1:
            case.values["leaderless_us"] = new.at_us - signs[-1].at_us


def no_leader_follows(case: Case) -> bool:
    """Check that the files show no leader after the case ends."""
    return not any(case.history.first(name, start_us=case.end_us) for name in ("leads", "follows"))


def was_not_planned(case: Case) -> bool:
    """Check that the old leader didn't transfer its leadership, wasn't seen to end, and wasn't removed."""
    history, new = case.history, case.first
    voters = history.voters(new.node, new.at_us)
    is_gone = (voters and case.node not in voters) or history.first(
        "removed", case.node, new.at_us - 10 * SECOND, new.at_us
    )
    case.mark("election", election_before(history, new))
    case.values["absent"] = case.node not in history.files
    won = history.leaders_around(new)[0]
    if case.mark("gave_up", history.first("lost-majority", case.node, won.at_us if won else -EVER, new.at_us)):
        case.start_us = case.marks["gave_up"].at_us
    else:
        case.values["unseen"] = True  # The node lost its role at an unknown time before the election ended.
    down = history.period("down", case.node, new.at_us)
    if new.node == case.node and won:  # The old leader can restart and win again.
        down = history.last("down", case.node, won.at_us, new.at_us)
    if down and down.values["how"] != "unknown":
        return False
    return bool(case.node) and not is_gone and not is_handover(history, new)


def find_lasting_slowness(case: Case) -> None:
    """Mark the node's last slow request, if only this node is slow at the end, long after the election."""
    history = case.history
    slow = history.all("slow-requests", start_us=history.end_us - OLD_NEWS)
    if {it.node for it in slow} == {case.node} and case.end_us + 2 * OLD_NEWS < history.end_us:
        case.mark("still_slow", slow[-1])


def timers_stand_still(case: Case) -> bool:
    """Check that followers still treat the node as their leader, although it asks for votes for several timeouts."""
    if case.history.first("wrong-id") or case.history.first("second-process"):
        return False  # Two processes can have the same name, so the candidate needn't be the old leader.
    firsts, lasts = ({it.node: it for it in signs} for signs in (reversed(case.signs), case.signs))
    stuck = []
    for node, first in sorted(firsts.items()):
        follows = case.history.last("follows", node, end_us=lasts[node].at_us)
        is_long = lasts[node].at_us - first.at_us > max(10 * SECOND, 3 * _election_timeout(case, first)[1])
        if is_long and follows and follows.peer == case.node and follows.at_us < first.at_us:
            stuck.append(node)
    case.mark("gave_up", case.history.last("lost-majority", case.node, case.start_us - OLD_NEWS, case.first.at_us))
    case.mark("back", case.history.first("new-leader", start_us=case.last.at_us))
    case.values["stuck"], case.nodes = stuck, [*stuck, case.node]
    case.start_us = case.marks.get("gave_up", case.first).at_us
    case.values["are_needed"] = bool(case.voters) and not is_majority({*case.voters} - {*stuck}, case.voters)
    return bool(stuck)
