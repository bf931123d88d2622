"""These conditions recognize processes that are slow, pause or stop."""

from __future__ import annotations

import re
from itertools import pairwise

from msgspec.structs import replace

from raftlab.core.model import original_name
from raftlab.diagnose.case import Case, is_handover
from raftlab.diagnose.history import EVER, LOCK_WARNING, MOMENT, OLD_NEWS
from raftlab.diagnose.signs import SECOND, Sign
from raftlab.view.quorum import majority


def logs_nothing_while_late(case: Case) -> bool:
    """Check that a heartbeat is more than 1 s late, and that the node logs nothing in this time."""
    lines = case.history.first("line", case.node, case.start_us + MOMENT, case.end_us - SECOND)
    case.values["unsure"] = not case.history.first("line", case.node, end_us=case.start_us + MOMENT)
    # The importer gives the old and the new warning the same words. Only the new one has this field and names the disk.
    case.values["blames_disk"] = "expected-duration" in case.first.values.get("text", "")
    return case.end_us - case.start_us > SECOND and not lines


def delay_matters(case: Case) -> bool:
    """Check that a heartbeat is at least 100 ms late, that heartbeats are often late, or that the leader changes."""
    if (new := case.marks.get("new_leader")) and case.history.period("down", case.node, new.at_us):
        del case.marks["new_leader"]  # The node's end explains the election.
        case.marks.pop("election", None)
    goes_on = len(case.signs) >= 3 and case.last.at_us - case.first.at_us > MOMENT
    is_small = "took" in case.values and case.values["took_us"] < SECOND // 10
    return goes_on or not is_small or case.has("new_leader")


def find_earlier_delay(case: Case) -> None:
    """Record the first of the late heartbeats that lead up to a slow write. etcd logs a write only if it takes 1 s."""
    next_us = case.start_us
    for late in reversed(case.history.all("heartbeat-late", case.node, end_us=case.start_us)):
        if late.at_us < next_us - OLD_NEWS:
            break
        next_us = late.at_us
        case.mark("late", late if late.at_us < case.start_us - MOMENT else None)


def old_leader_sleeps(case: Case) -> bool:
    """Check that the old leader logs nothing for 1.5 s after the election, and then steps down.

    An etcd leader that wasn't paused would have stepped down earlier.
    """
    history = case.history
    wakes = case.node and history.first("line", case.node, case.start_us - SECOND // 2)
    if not (history.is_etcd and wakes and wakes.at_us > case.start_us + 3 * SECOND // 2):
        return False
    case.end_us = wakes.at_us
    return (
        bool(history.first("line", case.node, end_us=case.start_us))
        and not history.has_stepped_down(case.node, case.start_us)
        and not history.period("down", case.node, wakes.at_us, SECOND)
        and not history.first("started", case.node, wakes.at_us, wakes.at_us + SECOND)
        and not history.period("search", case.node, wakes.at_us, SECOND)
        and case.mark("step_down", history.first("higher-term", case.node, wakes.at_us, wakes.at_us + SECOND))
    )


def old_leader_stays_silent(case: Case) -> bool:
    """Check that the old leader logs nothing more, although the files don't show that its process ended."""
    history = case.history
    silent_by_us = min(case.start_us - MOMENT, history.end_us - 2 * SECOND)
    if not history.is_etcd or history.last_us.get(case.node, EVER) > silent_by_us:
        return False
    if history.has_stepped_down(case.node, case.start_us):
        return False
    case.mark("failed", history.first_about("unreachable", case.node, case.start_us))
    is_last_leader = case.first is history.last("new-leader") and case.first.node != case.node
    return is_last_leader and case.has("election") and not history.period("down", case.node, history.end_us)


def misses_a_step_down(case: Case) -> bool:
    """Check that the node gets at least 3 vote requests from its own leader at the same time.

    This shows a pause: a running node would have handled each request when it arrived.
    """
    leader = case.history.last("follows", case.node, end_us=case.start_us)
    requests = case.history.all(case.first.name, case.node, case.start_us, case.start_us + MOMENT)
    if not leader or leader.peer != case.first.peer or sum(it.peer == leader.peer for it in requests) < 3:
        return False
    earlier = case.history.all(case.first.name, case.node, case.start_us - MOMENT, case.start_us)
    if any(it.peer == leader.peer and it.position < case.first.position for it in earlier):
        return False  # An earlier request of the same pause has already started a case.
    if search := case.history.period("search", leader.peer, case.start_us):
        case.marks["asks"], case.start_us = search, search.at_us
    if leader.at_us > case.first.at_us - SECOND:  # The requests have waited until the node started or got a connection.
        return False
    return not case.history.first("election", case.node, leader.at_us, case.first.at_us - MOMENT)


def note_if_all_sleep(case: Case) -> None:
    """Record which followers log nothing during a long pause of the leader. They may be paused too."""
    history, period = case.history, (case.start_us + MOMENT, case.end_us - SECOND)
    new = case.marks.get("new_leader")
    if case.end_us - case.start_us > 5 * SECOND and not (new and new.at_us < case.end_us):
        present = {it for it in case.voters if it in history.files and it != case.node}
        present -= {it for it in present if history.first("line", it, *period)}
        case.values["quiet"] = sorted(it for it in present if not history.period("down", it, case.end_us))
        case.values["all_paused"] = case.values["quiet"] and sorted([case.node, *case.values["quiet"]])


def peer_sleeps(case: Case) -> bool:
    """Check that the node seems paused: it doesn't answer and logs nothing, but it continues later.

    A node that is only cut off would log elections.
    """
    history, node = case.history, case.node
    error = case.marks["first"].values.get("error", "timeout")
    # A paused process still accepts connections, so an error while connecting shows other trouble.
    if not history.is_etcd or "timeout" not in error or "dial tcp" in error:  # not translated
        return False
    wakes = history.first("line", node, case.start_us - 3 * SECOND)
    wakes_us = wakes.at_us if wakes else history.last_us.get(node, -EVER)
    case.mark("wakes", wakes)
    if node in case.voters or not case.voters:  # A learner never asks for votes, so its silence proves less.
        case.mark("before_wakes", history.last("line", node, end_us=case.start_us))
    # After a long pause, all connections of the node time out at once.
    is_long = wakes_us > case.start_us + OLD_NEWS and not history.period(
        "search", node, wakes_us + 3 * SECOND, OLD_NEWS
    )
    # A late heartbeat at this time shows that the leader was paused too.
    is_long = is_long and not history.first("heartbeat-late", "", wakes_us - SECOND, wakes_us + SECOND)
    timed_out = {it.peer for it in history.all("unreachable", node, wakes_us, wakes_us + MOMENT) if is_long}
    case.end_us = min(wakes_us, case.end_us + 2 * OLD_NEWS)
    return (
        bool(history.first("line", node, end_us=case.start_us))
        and wakes_us > max(case.start_us + SECOND, case.last.at_us - OLD_NEWS)
        and not history.period("down", node, wakes_us, SECOND)
        and not history.first("started", node, wakes_us, wakes_us + SECOND)
        # A second process logs this line, so the line doesn't show that the node continues.
        and not history.first("already-running", node, wakes_us, wakes_us + LOCK_WARNING)
        and (len(timed_out) > 1 or not _writer_is_cut_off(case))
    )


def all_time_out_at_once(case: Case) -> bool:
    """Check that a follower logs nothing for a while, and then sees several connections time out at once.

    One of these connections must go to the leader, and at least two must go to nodes without log files.
    """
    history, at_us = case.history, case.start_us
    signs = [it for it in case.signs if it.at_us < at_us + 2 * OLD_NEWS]
    case.others, case.end_us = sorted({it.peer for it in signs}), signs[-1].at_us
    leader = history.last("follows", case.node, end_us=at_us)
    return (
        bool(history.is_etcd and leader and leader.peer in case.others)
        and len(set(case.others).difference(history.files)) > 1
        and all(
            it.at_us < at_us + MOMENT and re.match("$|read tcp .*timeout", it.values.get("error", "")) for it in signs
        )
        and not history.first("line", case.node, at_us - 2 * OLD_NEWS, at_us - MOMENT)
        and not history.period("search", case.node, at_us + 3 * SECOND, OLD_NEWS)
    )


def _writer_is_cut_off(case: Case) -> bool:
    """Return whether only one node reports the errors, and this node isn't the leader.

    In that case, the reporting node may be the one that is cut off.
    """
    leader, _ = case.history.leaders_around(case.marks["first"])
    return len(case.others) == 1 and (not leader or leader.node not in case.others)


def until_resumed(case: Case) -> None:
    """Extend the case until the simulated pause or cut ends, or to the end of the run."""
    history = case.history
    if case.node:
        back = history.end_of_pause(case.first)
    else:
        ends = {(it.values["source"], it.peer): it for it in reversed(history.all("healed", "", case.end_us + 1))}
        links = {(it.values["source"], it.peer) for it in case.signs}
        back = max((ends[link] for link in links), key=lambda it: it.position) if links <= ends.keys() else None
        case.values |= _sides_or_links(links)
    case.mark("crash" if back and back.name == "ended" else "back", back)
    case.end_us = back.at_us if back else history.end_us
    leader = history.last("new-leader", end_us=case.start_us)
    case.mark_new_leader(case.node or (leader.node if leader else ""))
    if not case.node and (new := case.marks.get("new_leader")) and case.start_us < new.at_us <= case.end_us:
        case.values["until_leader_us"] = new.at_us - case.start_us
    if crash := case.marks.get("crash"):  # The pause doesn't explain an election after the crash.
        case.marks = {name: it for name, it in case.marks.items() if it.position <= crash.position}


def _sides_or_links(links: set[tuple[str, str]]) -> dict[str, str]:
    """Describe cut links: as two sides such as "n1" and "n2+n3", or else as a list such as "n1↔n2, n1→n3"."""
    far = sorted({b for a, b in links if a == min(links)[0]})
    near = sorted({name for link in links for name in link}.difference(far))
    if links == {link for a in near for b in far for link in ((a, b), (b, a))}:
        return {"near": "+".join(near), "far": "+".join(far)}
    arrows = (f"{a}↔{b}" if (b, a) in links else f"{a}→{b}" for a, b in sorted(links) if a < b or (b, a) not in links)
    return {"links": ", ".join(arrows)}


def all_end_together(case: Case) -> bool:
    """Check that all running voters end suddenly, and that none of them logs anything until the first restart."""
    history, back = case.history, case.marks.get("back")
    stops = (history.period("down", it, case.start_us - SECOND) for it in case.voters)
    case.values["earlier"] = [it.node for it in stops if it and it.at_us < case.start_us - OLD_NEWS]
    nodes = [it for it in case.voters if it not in case.values["earlier"]]
    downs = [history.first("down", name, case.start_us) for name in nodes]
    if history.simulated or not back or len(downs) < 2:
        return False
    for down in downs:
        if not down or down.values["how"] != "sudden":
            return False
        if history.first("line", down.node, case.start_us + MOMENT, down.at_us - MOMENT):
            return False
        if down.at_us > min(case.start_us + MOMENT, back.at_us) and "unseen" not in down.values:
            return False
    case.nodes, case.end_us = nodes, max(it.end_us for it in downs if it)
    case.marks.pop("stop", None)  # An earlier stop of this node is a separate case.
    _mark_last_line(case)
    case.mark("leader_again", history.first("new-leader", start_us=back.at_us))
    return True


def _mark_last_line(case: Case) -> None:
    """Mark as "alive" the last log line up to which all nodes of the case surely ran."""
    lines = [line for it in case.nodes if (line := case.history.last("line", it, end_us=case.start_us - MOMENT))]
    if lines and len(lines) == len(case.nodes):
        first = min(lines, key=lambda it: it.at_us)
        case.mark("alive", first if first.at_us // SECOND < case.start_us // SECOND else None)


def too_few_run(case: Case) -> bool:
    """Check that the running voters are no longer a majority after this node stops."""
    history = case.history
    downs = [it for name in case.voters if (it := history.period("down", name, case.start_us))]
    if len(case.voters) < 2 or case.node not in case.voters or len(case.voters) - len(downs) >= case.majority:
        return False
    needed = _until_a_majority_runs(case)
    if start := _start_with_other_voters(case, needed.end_us):
        needed = replace(needed, end_us=start.at_us, marks={"back": start})
    later = [it for it in history.all("down", "", case.start_us, needed.end_us) if it.node in case.voters]
    case.values["needed"] = majority(len(case.voters))
    errors = [it for name in case.voters if (it := _last_fatal_error(case, name))]
    case.values["failed"] = [it.node for it in errors]
    case.marks = {"first": case.first}
    case.mark("fatal", errors[0] if errors else None)
    case.mark("back", needed.marks.get("back"))
    case.mark("stop", min((it for it in downs if it is not case.first), key=lambda it: it.at_us, default=None))
    # A leader can still vote while it shuts down. So we ignore an election that succeeds in this time.
    searches = history.all("search", "", case.start_us, needed.end_us)
    if "unseen" in case.values:  # The node can have ended long before, so an earlier search counts too.
        searches = [it for name in case.voters if (it := history.period("search", name, case.start_us))] + searches
    case.mark("alone", next((it for it in searches if not it.is_back or it.end_us >= needed.end_us), None))
    config = history.last("voters", case.node, end_us=case.start_us)
    case.values["learners"] = config and config.values.get("learners")
    unexplained = [it for it in downs + later if it.position not in history.commanded]
    case.values["commanded"] = sorted({it.node for it in downs + later if it not in unexplained})
    case.values["signalled"] = sorted({it.node for it in unexplained if it.values["how"] == "signal"})
    ended = {it.node for it in unexplained if it.values["how"] not in ("signal", "fatal")}
    case.values["ended"] = sorted(ended.difference(case.values["failed"]))
    still_down = {it.node for it in downs + later if not it.is_back}
    case.values["still_down"] = sorted(still_down.difference(history.gone(), case.values["failed"]))
    case.values["to_restart"] = sorted(still_down.difference(history.gone()))
    case.mark("removed", _recent_removal(case))
    first_stops = {it.node: it for it in reversed(downs + later)}
    case.mark("last_node", max(first_stops.values(), key=lambda it: it.at_us, default=None))
    case.nodes, case.end_us = sorted(first_stops), needed.end_us
    return case.end_us - case.start_us > (0 if history.simulated else SECOND // 2)


def _start_with_other_voters(case: Case, end_us: int) -> Sign | None:
    """Return a start after which a voter leads without the old majority, as after a restore or a forced start."""
    history, names = case.history, {original_name(it) for it in case.voters}
    for leads in history.all("leads", "", case.start_us, end_us):
        if original_name(leads.node) in names and history.voters(leads.node, leads.at_us) != case.voters:
            return history.last("started", leads.node, case.start_us, leads.at_us)
    return None


def _recent_removal(case: Case) -> Sign | None:
    """Return the last event in the 10 minutes before the case in which somebody removed a node, or None.

    Ignore removals by `--force-new-cluster`. Also ignore old removals that a new node logs again.
    """
    history = case.history
    sign = history.last("removed", "", case.start_us - 600 * SECOND, case.start_us)
    if not sign or history.first("forced-new-cluster", "", sign.at_us - OLD_NEWS, case.start_us):
        return None
    leader = history.leaders_around(sign)[0]
    before = leader and history.last("voters", leader.node, end_us=sign.at_us - OLD_NEWS)
    return None if before and sign.node not in before.values["voters"] else sign


def removal_costs_the_majority(case: Case) -> bool:
    """Check that the leader steps down because too few voters run after somebody has removed a node."""
    history, rest = case.history, [name for name in case.voters if name != case.node]
    downs = [it for name in rest if (it := history.period("down", name, case.start_us))]
    gave_up = history.first("lost-majority", "", case.start_us - SECOND, case.start_us + 30 * SECOND)
    is_half_down = 2 * len(downs) == len(rest)  # With the removed node, a majority would still run.
    if not (downs and gave_up and is_half_down) or history.period("down", case.node, case.start_us):
        return False
    needed = min(downs, key=lambda it: it.end_us)
    case.marks = {"first": case.first, "stop": needed, "gave_up": gave_up}
    case.mark("back", needed.marks.get("back"))
    case.values["down"] = [it.node for it in downs]
    case.nodes, case.end_us = [name for name in rest if name not in case.values["down"]], needed.end_us
    return gave_up.at_us <= needed.end_us


def _until_a_majority_runs(case: Case) -> Sign:
    """Return the "down" period at whose end a majority runs again. A start that fails at once doesn't count.

    If a majority never runs again, return a period that lasts to the end of the files.
    """
    history, needed, at_us = case.history, case.first, case.start_us
    while True:
        downs = [it for name in case.voters if (it := history.period("down", name, at_us))]
        if len(case.voters) - len(downs) >= case.majority:
            again = history.first("down", needed.node, at_us + 1, at_us + SECOND)
            if not again or again.values["how"] != "fatal":
                return needed
            at_us = again.at_us
            continue
        needed = min(downs, key=lambda it: (it.end_us, not it.is_back))
        if not needed.is_back:
            return needed
        at_us = needed.end_us + 1


def _last_fatal_error(case: Case, node: str) -> Sign | None:
    """Return the node's last fatal error if the node stays down. Otherwise return None."""
    down = case.history.final_stop(node)
    lines = case.history.all("line", node, down.at_us) if down else []
    return next((it for it in reversed(lines) if it.values.get("fatal")), None)


def until_restarted(case: Case) -> None:
    """Extend the case to the node's next start. Go prints this error without a time, so the exact end is unknown."""
    case.end_us = case.marks["back"].at_us if case.is_back else case.history.end_us
    case.mark_new_leader(case.node)


def count_failed_starts(case: Case) -> None:
    """Record how many starts failed at the same address, if more than one did."""
    failed = (it for it in case.signs if it.values.get("address") == case.values.get("address"))
    times_us = [it.at_us for it in failed if it.values.get("fatal")]
    repeats = sum(later - earlier > MOMENT for earlier, later in pairwise(times_us))
    case.values["starts"] = repeats + 1 if repeats else 0


def by_signal(case: Case) -> bool:
    """Check that the node got a signal to stop."""
    return bool(case.values["how"] == "signal")


def note_a_transfer(case: Case) -> None:
    """Record that a leader tries to transfer its leadership when it shuts down, and record a success."""
    history = case.history
    if case.mark("handover", history.first("handover", case.node, case.start_us, case.start_us + SECOND)):
        new = history.first("new-leader", "", case.start_us, case.end_us)
        case.mark("next_leader", new if new and is_handover(history, new) else None)


def without_a_word(case: Case) -> bool:
    """Check that the node ended suddenly, without a log line about a signal or a fatal error."""
    _mark_last_line(case)
    case.values["begins_later"] = not case.history.first("line", case.node, end_us=case.start_us)
    return bool(case.values["how"] == "sudden")


def done_by_raftlab(case: Case) -> bool:
    """Check that raftlab itself caused the fault, in a simulation or by a command in `raftlab etcd up`."""
    return case.history.simulated or case.first.position in case.history.commanded


def note_the_directory(case: Case) -> None:
    """Record the node's earlier data directory if the error names another, and whether the path has a wrong file."""
    known = (case.history.last(name, case.node, end_us=case.first.at_us) for name in ("flags", "place"))
    old = next((it.values["directory"] for it in known if it), "")
    case.values["old_directory"] = "" if case.values.get("directory", old) == old else old
    case.values["wrong_type"] = bool(re.search("(is|not) a directory", case.values["text"]))  # not translated
