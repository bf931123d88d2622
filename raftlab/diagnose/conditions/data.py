"""These conditions recognize trouble with the data and the IDs of nodes."""

from __future__ import annotations

import re
from pathlib import PurePath
from typing import Final

from raftlab.core.etcd_flags import DEFAULT_PEER_URL
from raftlab.diagnose.case import Case
from raftlab.diagnose.changes import changes_before
from raftlab.diagnose.ending import old_side_leader, rival_of, state_at_the_end
from raftlab.diagnose.history import EVER, MOMENT, OLD_NEWS, ClusterHistory, is_majority
from raftlab.diagnose.signs import MINUTE, SECOND, Sign


def empty_nodes_elect(case: Case) -> bool:
    """Check that a majority starts without data, and that one of these nodes becomes the leader."""
    history = case.history
    case.nodes = sorted({it.node for it in case.signs})
    case.voters = history.voters(at_us=case.start_us - 1) or history.voters()
    new = history.first("new-leader", start_us=case.start_us)
    case.values |= {"seen": case.nodes, "is_etcd": history.is_etcd}
    case.values["without_file"] = _empty_without_a_file(case, new) if new else []
    case.nodes = sorted(case.nodes + case.values["without_file"])
    case.values["rest"] = [name for name in case.voters if name not in case.nodes]
    changes = changes_before(history, case.start_us, case.end_us)
    with_new_directory = {it.sign.node for it in changes if it.values.get("flag") == "data-dir"}
    case.values["moved"] = with_new_directory.issuperset(case.nodes)
    case.mark("before", history.last("new-leader", end_us=case.start_us))
    first_starts = {it.node: it for it in reversed(case.signs)}
    case.mark("last_start", max(first_starts.values(), key=lambda it: it.at_us))
    if not (new and new.node in case.nodes and len(case.nodes) >= case.majority):
        return False
    for name in case.values["rest"]:
        case.mark("joins", history.first("follows", name, new.at_us))
    case.end_us = history.end_us
    return case.mark("new_leader", new)


def _empty_without_a_file(case: Case, new: Sign) -> list[str]:
    """Return the nodes that win or vote in a term which already had a leader. Skip nodes whose log file we have."""
    history = case.history
    old = history.last("new-leader", end_us=case.start_us)
    if not old or new.values.get("term", EVER) > old.values.get("term", 0):
        return []
    votes = history.all("yes", new.node, case.start_us, new.at_us)
    return sorted({new.node, *(it.peer for it in votes)}.difference(history.files))


def term_is_won_again(case: Case) -> bool:
    """Check that the restarted node sees a second election for its old term.

    The check fails if we have the winner's log file.
    """
    history, node, start = case.history, case.node, case.first
    roles = (history.last(it, node, end_us=start.at_us - 1) for it in ("follows", "leads"))
    old = max(filter(None, roles), key=lambda it: it.at_us, default=None)
    new = history.first("follows", node, start.at_us)
    if not (history.is_etcd and old and new) or new.peer in history.files or start.values.get("restored"):
        return False
    term = new.values.get("term")
    if not term or term != old.values.get("term") or start is not history.last("started", node, end_us=new.at_us):
        return False
    case.marks |= {"old": old, "new": new}
    case.values["has_data"] = start.values.get("term") == term
    broke = history.first("connection-broke", node, max(old.at_us, start.at_us - MINUTE), start.at_us)
    case.start_us, case.end_us = (broke or start).at_us, new.at_us
    votes_again = start.values.get("term") == 0 and history.first("voted", node, start.at_us, new.at_us)
    return bool(votes_again or (case.values["has_data"] and new.peer != old.peer))


def first_request_fails(case: Case) -> bool:
    """Check that a restarted node finds its leader at once, but that its first request ("publish") times out."""
    history, node, start = case.history, case.node, case.first
    follows = history.first("follows", node, start.at_us, start.at_us + SECOND)
    errors = history.all("error", node, start.at_us, start.at_us + 30 * SECOND)
    failed = next((it for it in errors if re.search("publish.*timed out", it.values["text"])), None)
    if not (follows and failed) or follows.values.get("term") != start.values.get("term"):
        return False
    if history.about("wrong-id", node, start.at_us, failed.at_us):
        return False  # The process has the ID of another node, and this explains the failed request.
    case.marks |= {"follows": follows, "failed": failed}
    case.start_us = case.end_us = failed.at_us
    reasons: Final = ("election", "unreachable", "slow-disk", "lost-leader", "down")
    return not any(history.first(it, node, follows.at_us, failed.at_us) for it in reasons)


def several_lead_alone(case: Case) -> bool:
    """Check that at least two nodes are leaders, each in a cluster in which it is the only voter."""
    leads = sorted(case.history.lone_leaders(), key=lambda it: it.position)
    if len(leads) < 2 or leads[0] not in case.signs:
        return False
    case.nodes, case.start_us, case.end_us = sorted(it.node for it in leads), leads[1].at_us, case.history.end_us
    case.marks = {"first": leads[0], "other": leads[1]}
    starts = (case.history.last("started", it.node) for it in leads)
    case.values["restored"] = all(it and it.values.get("restored") for it in starts)
    return True


def find_both_files(case: Case) -> None:
    """Record the log files of two processes with the same ID, and the fatal error of the second process."""
    history, file = case.history, case.history.file_of(case.first)
    errors = history.all("second-process-stops", case.node, case.start_us)
    case.mark("error", next((it for it in errors if history.file_of(it) == file), None))
    seconds = {history.file_of(it) for it in history.all("second-process", case.node)}
    files = map(history.file_of, reversed(history.all("line", case.node, end_us=case.first.at_us)))
    other = next((it for it in files if it and it not in seconds), "")
    if PurePath(file).name != PurePath(other).name:
        file, other = PurePath(file).name, PurePath(other).name
    case.values |= {"file": file, "other_file": other}


def ids_are_swapped(case: Case) -> bool:
    """Check that some nodes have swapped their IDs: each of them answers at the address of another."""
    owners = {it.peer: it.values["owner"] for it in case.signs if it.peer != it.values["owner"]}
    case.nodes = sorted(owners)
    voters = case.history.voters()
    case.values["are_needed"] = bool(voters) and not is_majority({*voters} - {*owners}, voters)
    panics = case.history.all("entries-missing", "", case.start_us - SECOND, case.end_us + OLD_NEWS)
    addresses = {it.node: it.peer for it in case.signs}
    if case.mark("panic", next((it for it in panics if it.node in addresses), None)):
        case.values["stops_at"] = addresses[case.marks["panic"].node]
    other = next((it for it in case.signs if it.peer != case.first.peer), None)
    return bool(owners) and set(owners) == set(owners.values()) and case.mark("other", other)


def find_both_directories(case: Case) -> None:
    """Add the lines that show which data directories the two processes have opened, if these directories differ."""
    one, other = (_directory_line(case, it) for it in (case.first, case.marks["other"]))
    if one and other and one.values["directory"] != other.values["directory"]:
        case.marks |= {"opens": one, "other_opens": other}


def _directory_line(case: Case, sign: Sign) -> Sign | None:
    """Return the line with the data directory of the process that logs `sign`, or None."""
    history = case.history
    if not (start := history.last("started", sign.node, end_us=sign.at_us)):
        return None
    lines = (history.last(it, sign.node, start.at_us - OLD_NEWS, start.at_us) for it in ("flags", "place"))
    own = (it for it in lines if it and history.file_of(it) == history.file_of(sign))
    return max(own, key=lambda it: it.position, default=None)


def has_another_id(case: Case) -> bool:
    """Check that the process at the node's address has the ID of another node. We call that node the owner."""
    is_removed = case.history.first("removed", case.node, end_us=case.first.at_us)
    return case.values["owner"] != case.node and not is_removed


def _owner_still_logs(history: ClusterHistory, panic: Sign) -> bool:
    """Return whether the owner of an ID goes on after a panic of the copy.

    For example, copy.log ends with n2's panic, but n2.log has later lines of n2, and none of them ends the process.
    """
    later = history.all("line", panic.node, panic.at_us + SECOND)
    has_ended = any(it.name == "signal" or it.values.get("fatal") for it in later)
    return bool(later) and not has_ended and not history.is_one_process(panic, later[-1])


def find_damage_of_the_copy(case: Case) -> None:
    """Add what a wrong ID has caused: a panic of the process that has the ID (the copy), or a panic of the owner.

    The copy's log lines seem to come from the owner, so they prove nothing about the owner.
    """
    history, writer = case.history, case.first.node
    case.nodes = sorted({case.node, writer if writer != case.node else case.values["owner"]})
    if case.mark("panic", history.first("entries-missing", writer, case.start_us - SECOND, case.end_us + OLD_NEWS)):
        again = history.first("started", case.node, case.end_us)
        case.end_us = again.at_us if again else history.end_us
        panic = case.marks["panic"]
        case.values["copy_fails"] = history.is_one_process(case.first, panic)
        case.values["owner_can_be_down"] = not _owner_still_logs(history, panic)
    elif writer != (owner := case.values["owner"]):
        case.mark("owner_panic", history.first("entries-missing", owner, case.start_us, case.end_us + OLD_NEWS))
        case.values["owner_worked"] = case.has("owner_panic") and _worked_before(case, case.marks["owner_panic"])
        leads = history.first("leads", writer, case.first.at_us, case.end_us)
        case.mark("copy_leads", leads if leads and history.id_owner(writer, leads.at_us) == owner else None)
        case.values["owner_can_be_down"] = owner not in history.files or bool(history.final_stop(owner))
    if not case.has("owner_panic"):  # A finding has room for only a few steps.
        case.mark("gave_up", history.first("lost-majority", "", case.first.at_us, case.end_us))


def find_start_of_the_copy(case: Case) -> None:
    """Add the start of the process that has a wrong ID, and whether it has read this ID from its data."""
    history, writer = case.history, case.first.node
    if (stop := case.marks.get("stop")) and (start := history.last("started", writer, stop.at_us, case.first.at_us)):
        case.mark("start", start if history.is_one_process(start, case.first) else None)
    # A wrong address can't explain that the node's own process starts with old data and with another ID.
    case.values["loaded_id"] = writer == case.node and case.has("start") and case.marks["start"].values.get("term")
    case.values["can_be_swapped"] = case.values["owner"] not in history.files


def note_a_running_copy(case: Case) -> None:
    """If the process with a wrong ID still runs, add whether the majority needs it."""
    history = case.history
    ending = state_at_the_end(history)
    if case.node not in ending.down:
        voters = set(history.voters(ending.leader))  # The copy has just started, so its own list can be incomplete.
        rest = voters.difference(ending.down, [case.node])
        is_needed = case.values["owner"] in voters.intersection(ending.down) and not is_majority(rest, voters)
        case.values |= {"copy_can_run": True, "copy_is_needed": is_needed}


def _worked_before(case: Case, panic: Sign) -> bool:
    """Return whether the process that lacks entries had a leader before. Then it didn't start with too few entries."""
    start = case.history.last("started", panic.node, end_us=panic.at_us)
    return bool(start and case.history.first("follows", panic.node, start.at_us, panic.at_us - SECOND))


def note_a_single_file(case: Case) -> None:
    """Show the copied ID instead of a node's name if there is only one log file.

    With one file, raftlab gives the copied ID the name of the wrong process.
    """
    if case.history.files == [case.values["owner"]]:
        for start in case.history.all("started", end_us=case.start_us)[-1:]:
            case.values |= {"single": True, "owner": start.values.get("id", start.node)}


def name_all_who_stop(case: Case) -> None:
    """Add to the case the nodes that a start with `--force-new-cluster` has removed."""
    for sign in case.signs[1:]:
        # If the flag stays set, a later start also removes the nodes that were added in between.
        grown = case.history.last("voters", case.node, case.start_us, sign.at_us - 1)
        if grown and len(grown.values["voters"]) > 1:
            case.first = case.marks["first"] = sign
            case.start_us = sign.at_us
            case.marks.pop("stop", None)
    expelled = case.history.all("removed-still-running", "", case.start_us, case.end_us + OLD_NEWS)
    case.values["gone"] = gone = sorted({it.node for it in expelled})
    voters = case.history.voters(gone[0], case.start_us - 1) if gone else []
    case.values["all_gone"] = bool(gone) and {*voters} - {case.node} == {*gone}
    forced = {it.node for it in case.history.all("forced-new-cluster")}
    case.values["only_one"] = len(forced) == 1
    elected = case.history.first("new-leader", case.node, case.first.at_us)
    if elected and case.history.voters(case.node, elected.at_us) == [case.node]:
        case.mark("elected", elected)
    if not expelled and len(forced) == 1:
        case.mark("rival", rival_of(case.history, case.node, case.start_us))
    case.values["refusals"] = refusals = _refusals_of_old_data(case)
    case.values["gone"] = sorted({*gone, *(it.node for it in refusals)})
    case.values["old_nodes"] = sorted({*case.values["gone"], *voters} - {case.node})
    case.mark("expelled", next(iter(expelled + refusals), None))
    case.values["also_expelled"] = sorted({it.node for it in expelled} - {it.node for it in expelled[:1]})
    leads = old_side_leader(case.history, case.node)
    stop = case.history.period("down", case.node, case.history.end_us)
    if leads and stop and not stop.is_back and not case.history.first("down", leads.node, leads.at_us):
        case.mark("old_side", leads)
    case.values["no_later_start"] = not case.history.first("started", case.node, case.last.at_us + OLD_NEWS)


def cite_the_removal(case: Case) -> None:
    """Let the steps cite the line in which a node learns of its removal. Its next line tells you to delete its data."""
    history = case.history
    for sign in (it for it in case.marks.values() if it.name == "removed-still-running"):
        removal = history.last("removed", sign.node, sign.at_us - MOMENT, sign.at_us)
        if removal and history.file_of(removal) == history.file_of(sign):
            sign.values["proof"] = removal.position


def _refusals_of_old_data(case: Case) -> list[Sign]:
    """Return the events in which a node restarts and stops again, only because of the forced start."""
    history = case.history
    old = set(history.voters(case.node, case.start_us - 1)) - {case.node}
    return [
        it
        for it in history.all("removed-still-running", "", case.start_us)
        if it.node in old
        and history.first("started", it.node, case.start_us, it.at_us)
        and not history.first("removed", it.node, case.end_us + OLD_NEWS, it.at_us - OLD_NEWS)
    ]


def had_data(case: Case) -> bool:
    """Check that the node had data before: its own log lines show that it once led, or followed a leader."""
    # If the value is missing, the system itself has logged that the data is lost.
    return bool(case.values.get("had_data", True))


def worked_since_its_start(case: Case) -> bool:
    """Check that the same process has had a leader for a while before it finds that entries are missing.

    A node that starts with too few entries fails at the first heartbeat. A later failure proves no loss of data.
    """
    history, node, at_us = case.history, case.node, case.first.at_us
    starts = (history.last(it, node, end_us=at_us) for it in ("started", "restarted", "flags"))
    since_us = max((it.at_us for it in starts if it), default=-EVER)
    start = history.last("started", node, end_us=at_us)
    if not (start and case.values.get("from_leader")) or start.values.get("restored") or case.values["has"] == "0":
        return False
    if history.first("wiped", node, start.at_us, at_us):
        return False
    return any(history.first(it, node, since_us, at_us - OLD_NEWS) for it in ("follows", "leads"))


def log_is_empty(case: Case) -> bool:
    """Check that the node's log is empty, or that the node started without data in the last minute."""
    wiped = case.history.last("started", case.node, case.start_us - MINUTE, case.first.at_us)
    case.start_us = case.marks.get("stop", case.first).at_us
    case.mark("as_new", case.history.first("already-bootstrapped", case.node, case.start_us, case.first.at_us))
    return case.values.get("has") == "0" or bool(wiped and wiped.values.get("term") == 0)


def find_new_directory(case: Case) -> None:
    """Record whether a changed `--data-dir` or `--wal-dir` explains the missing data. The old data can still exist."""
    for change in changes_before(case.history, case.start_us, case.first.at_us):
        is_this_start = change.sign.node == case.node and change.sign.at_us >= case.first.at_us - MINUTE
        if is_this_start and change.values.get("flag") in ("data-dir", "wal-dir"):
            case.values["directory_flag"] = change.values["flag"]


def was_restored(case: Case) -> bool:
    """Check that the node last started from a restored snapshot."""
    start = case.history.last("started", case.node, end_us=case.first.at_us + SECOND)
    case.values["unsure"] = set(case.others).isdisjoint(case.history.files)
    return bool(start and start.values.get("restored")) and case.mark("start", start)


def find_later_repair(case: Case) -> None:
    """Record that the trouble is over if the node later restarts, and then follows or leads another node."""
    history = case.history
    start = history.first("started", case.node, case.end_us)
    if start and not history.first("other-cluster", start_us=start.at_us):
        signs = (it for it in history.all("follows", start_us=start.at_us) if it.node != it.peer)
        case.mark("back", next((it for it in signs if case.node in (it.node, it.peer)), None))
    if back := case.marks.get("back"):
        starts = history.all("started", "", case.first.at_us, back.at_us + SECOND)
        restored = {it.node for it in starts if it.values.get("restored")} - {case.node}
        case.values["also_restored"] = sorted(restored) if restored & {back.node, back.peer} else []
        case.values["partner"] = back.peer if back.node == case.node else back.node
        later = (it for it in reversed(starts) if it.node in case.values["also_restored"])
        case.mark("restored_too", next(later, None))


def find_unused_id(case: Case) -> None:
    """Record the new ID of a node that was added to the cluster, but fails before it logs this ID.

    This could be better, because it compares no addresses: the only new voter can be another machine.
    """
    history = case.history
    voters = set(history.voters(at_us=case.first.at_us))
    lists = (it.values["voters"] for it in reversed(history.all("voters", end_us=case.first.at_us)))
    new = voters.difference(next((it for it in lists if case.node in it), voters))
    changes = changes_before(history, case.start_us, case.end_us)
    added = {it.values["node"] for it in changes if it.sign.name == "voters"}.difference(history.files, history.gone())
    if len(added) == 1 and case.node not in set(case.voters) - added:
        case.values["unused_id"] = added.pop()
    elif len(new) == 1 and new.isdisjoint([*history.files, *(it.peer for it in history.all("connected"))]):
        case.values["unused_id"] = new.pop()


def starts_empty_after_add(case: Case) -> bool:
    """Check that a leader added a voter that never connected, and that the node then started without data."""
    history = case.history
    start = history.last("started", case.node, case.start_us - OLD_NEWS, case.start_us + SECOND)
    if not start or start.values.get("term") != 0:
        return False
    for name in case.others:
        leads = history.last("leads", name, end_us=start.at_us)
        added = leads and history.last("voters", name, leads.at_us + 1, start.at_us)
        if added and history.has_stepped_down(name, added.at_us):
            continue
        new = set(added.values["voters"]).difference(history.voters(name, added.at_us - 1)) if added else set()
        if added and new and not any(it.peer in new for it in history.all("connected", name, added.at_us, start.at_us)):
            case.marks |= {"start": start, "added": added}
            case.values["unused_id"] = min(new) if len(new) == 1 else ""
            if case.mark("gave_up", history.first("lost-majority", name, added.at_us, case.end_us)):
                case.nodes += [name]
            return True
    return False


def find_refused_add(case: Case) -> None:
    """Add to the case the last `member add` that etcd refused in the 10 minutes before the trouble."""
    for sign in case.history.all("member-change-refused", "", case.start_us - 600 * SECOND, case.start_us):
        if "add" in sign.values:
            case.mark("refusal", sign)


def both_were_restored(case: Case) -> bool:
    """Check that two nodes with different cluster IDs both started from restored snapshots.

    The check also passes if one of these nodes had a leader for up to 10 minutes before the first error.
    """
    leader = case.history.last("new-leader", end_us=case.start_us - 600 * SECOND)
    starts = case.history.all("started", "", leader.at_us if leader else -EVER, case.end_us + SECOND)
    restores = [it for it in starts if it.values["restored"]]
    # If a node had a leader between two restores, these restores are separate attempts.
    led = (case.history.last("follows", it.node, end_us=min(it.at_us, case.start_us)) for it in restores)
    since_us = max((it.at_us for it in led if it), default=-EVER)
    starts = [it for it in starts if it.at_us > since_us]
    restored = {it.node for it in restores if it in starts}
    case.nodes = sorted({name for it in case.signs if {it.node, it.peer} <= restored for name in (it.node, it.peer)})
    # We ignore later restores, because they may be the repair.
    early = {it.node for it in starts if it.at_us < case.start_us + SECOND}
    # If the errors end before the restores, and all these nodes then have a leader, the restores were the repair.
    again = [case.history.first("started", it, case.end_us + 1) for it in case.nodes]
    if all(start and _finds_a_leader(case, start) for start in again):
        early = {it.node for it in starts if it.at_us <= case.end_us} & early
    return len(early.intersection(case.nodes)) > 1


def _finds_a_leader(case: Case, start: Sign) -> bool:
    """Return whether a node leads or follows after this start."""
    return any(case.history.first(role, start.node, start.at_us) for role in ("leads", "follows"))


def waits_after_restore(case: Case) -> bool:
    """Check that the restored nodes are too few for a majority, and keep asking for votes."""
    case.voters = case.history.voters(case.nodes[0])
    case.values["rest"] = rest = [name for name in case.voters if name not in case.nodes]
    elections = case.history.all("election", case.nodes[0], case.start_us)
    return len(rest) >= len(case.nodes) and len(elections) >= 3 and case.mark("asks", elections[-1])


def no_cluster_id_differs(case: Case) -> bool:
    """Check that no node reports a different cluster ID after the case begins."""
    return not case.history.first("other-cluster", start_us=case.start_us)


def learner_never_connects(case: Case) -> bool:
    """Check that the node is a learner, and that the files show no connection to it."""
    history = case.history
    configs = history.all("voters", case.first.node, end_us=case.start_us)[-1:]
    is_learner = any(case.node in it.values.get("learners", ()) for it in configs)
    return is_learner and not history.about("connected", case.node)


def count_both_sides(case: Case) -> bool:
    """Check that this case isn't a duplicate. If two nodes log errors about each other, only the first report counts.

    If no majority logs errors about the node, also mark the result as unsure.
    """
    case.values["unsure"] = 2 * len(case.others) <= max(3, len(case.voters))
    # Each cluster has its own IDs for the same nodes. So a name without a file can mean one of the nodes with a file.
    if case.node in case.history.files and not case.values["unsure"]:
        case.values["strangers"] = [it for it in case.others if it in case.history.files]
    own = case.history.all(case.first.name, case.node, case.start_us - OLD_NEWS, case.start_us - 1)
    return not any(case.others == [it.peer] for it in own)


def find_start_with_defaults(case: Case) -> None:
    """Add to the case a process that starts without `--data-dir` while the node is down, and then leads alone."""
    history = case.history
    if down := history.period("down", case.node, case.first.at_us):
        alone = {it.node for it in history.lone_leaders() if history.first("stranger", it.node)}
        starts = history.all("default-directory", "", down.at_us, case.first.at_us)
        case.mark("defaults", next((it for it in starts if it.node in alone), None))


def compare_tokens(case: Case) -> None:
    """Record the cluster tokens of the two nodes in the first error, if these tokens differ."""
    other = case.first.peer if case.first.node == case.node else case.first.node
    token, other_token = map(case.history.cluster_tokens.get, (case.node, other))
    if token and other_token and token != other_token:
        case.values |= {"token": token, "other_token": other_token, "token_peer": other}


def find_start_alone(case: Case) -> None:
    """Add to the case the node's last start without data after which it leads as the only voter."""
    history, node = case.history, case.node
    for start in history.all("started", node, case.start_us - OLD_NEWS, case.end_us):
        following = history.first("started", node, start.at_us + 1)
        until_us = following.at_us - 1 if following else EVER
        leads = history.first("leads", node, start.at_us, until_us)
        if not leads or start.values.get("term") != 0 or start.values["restored"]:
            continue
        # Each new node lists its voters one by one, so a first list with one voter proves nothing.
        configs = history.all("voters", node, start.at_us, leads.at_us)
        if {name for it in configs for name in (*it.values["voters"], *it.values.get("learners", ()))} == {node}:
            refusal = history.first("stranger", node, start.at_us + 1, until_us)
            case.marks["starts_alone"] = start
            case.values["new_cluster"] = refusal.values.get("own_cluster") if refusal else ""
            is_changed = case.values["new_cluster"] != case.values.get("own_cluster")
            case.values["is_second_cause"] = is_changed and start.at_us > case.start_us


def some_were_restored(case: Case) -> bool:
    """Check that at least one node started from a restored snapshot. Limit the case to the restored nodes."""
    restored = [it for it in case.signs if it.values.get("restored")]
    if restored:
        case.signs, case.nodes = restored, sorted({it.node for it in restored})
        case.marks["last_restored"] = restored[-1]
        case.marks["first"], case.start_us, case.end_us = restored[0], restored[0].at_us, restored[-1].at_us
    return bool(restored)


def revisions_differ(case: Case) -> bool:
    """Check that the restored nodes got databases with different revisions."""
    starts = {it.node: it.at_us for it in case.signs}
    opened = (case.history.first("database-opened", node, at_us, at_us + MINUTE) for node, at_us in starts.items())
    found = {int(it.values["revision"]): it for it in opened if it}
    return len(found) > 1 and case.mark("older", found[min(found)]) and case.mark("newer", found[max(found)])


def meets_old_data(case: Case) -> bool:
    """Check that a restored majority forms one cluster with a node that still has its data from before the restore."""
    history = case.history
    roles = (history.last(it, case.marks["first"].node, end_us=case.start_us - 1) for it in ("follows", "leads"))
    before = max(filter(None, roles), key=lambda it: it.at_us, default=None)
    if not (before and len(case.nodes) >= case.majority):
        return False
    for sign in history.all("follows", "", case.start_us, case.end_us + 3600 * SECOND):
        # The restored node can be the follower or the leader.
        new, old = (sign.node, sign.peer) if sign.node in case.nodes else (sign.peer, sign.node)
        start = history.last("started", new, case.start_us, sign.at_us)
        if not (start and start.values["restored"] and history.first("line", old, end_us=case.start_us)):
            continue
        starts = history.all("started", old, before.at_us, sign.at_us)
        if old not in case.nodes and starts and all(it.values["term"] > 1 for it in starts):
            return case.mark("old", starts[-1]) and case.mark("meets", sign)
    return False


def is_the_writer(case: Case) -> bool:
    """Check that all log lines of the case come from the node that has the trouble."""
    return all(it.node == case.node for it in case.signs)


def since_the_restart(case: Case) -> None:
    """Move the start of the case back to the node's restart, because etcd reports failed connections late."""
    case.start_us = case.marks.get("start", case.first).at_us


def note_a_promotion(case: Case) -> None:
    """Record whether the learner later becomes a voter."""
    later = case.history.all("voters", "", case.end_us) if case.marks["first"].peer else []
    case.mark("promoted", next((it for it in later if case.node in it.values.get("voters", ())), None))


def was_added_again(case: Case) -> bool:
    """Check that the other nodes expect a new ID at the address of the removed node."""
    history = case.history
    asked = history.first("wrong-id", case.node, case.start_us - OLD_NEWS, case.end_us + SECOND)
    if not asked or (asked.peer != case.node and asked.peer in history.files):
        return False
    case.mark("asked", asked)
    case.mark("empty", history.last("wiped", case.node, case.start_us - OLD_NEWS, case.end_us))
    # Look only after the next start, because the old process can still hear the leader for a moment.
    start = history.first("started", case.node, case.end_us)
    case.mark("back", back := start and history.first("follows", case.node, start.at_us))
    case.nodes = sorted({case.node, asked.peer})
    case.start_us = min(case.start_us, case.marks.get("empty", asked).at_us)
    case.end_us = back.at_us if back else history.end_us
    return True


def address_was_updated(case: Case) -> bool:
    """Check that somebody has just set the peer URL that fails, and that the node's flags don't name this URL."""
    if not (update := _failing_update(case)):
        return False
    history, url = case.history, update.values["url"]
    flags = history.last("flags", case.node, end_us=case.marks["first"].at_us)
    urls = {it.values["url"] for it in history.about("address-updated", case.node, update.at_us)}
    case.values |= _new_address(case, url) | {"is_last_update": urls == {url}}
    case.mark("corrected", _address_correction(case, case.values.get("url", "")))
    errors = (it for it in history.signs if it.name == "unreachable" and it.position > update.position)
    first = next((it for it in errors if it.values.get("error") == case.values["error"]), case.marks["first"])
    case.marks["first"], case.start_us = first, min(case.start_us, first.at_us)
    return case.mark("update", update) and not (flags and flags.values["url"] == url)


def _failing_update(case: Case) -> Sign | None:
    """Return the recent update that set the address which fails. Skip the updates that a restart logs again."""
    history, at_us = case.history, case.marks["first"].at_us
    for update in history.about("address-updated", case.node, at_us - 600 * SECOND, at_us):
        is_repeated = history.last("restarted", update.node, update.at_us - OLD_NEWS, update.at_us)
        if update.values["address"] in case.values["error"] and not is_repeated:
            return update
    return None


def _new_address(case: Case, url: str) -> dict[str, str | bool]:
    """Return the values for a new peer URL, with another URL of the node: from its flags, or else its first one."""
    signs = {"own_url": case.history.last("flags", case.node), "first_url": case.history.last("place", case.node)}
    for key, sign in signs.items():
        if sign and sign.values.get("url", "") not in ("", url, DEFAULT_PEER_URL):
            return {"new_url": url, "url": sign.values["url"], key: sign.values["url"]}
    return {"new_url": url, "no_other_url": True}


def has_unused_port(case: Case) -> bool:
    """Check that the node's last new peer URL has a port that the node's own log file doesn't show in a setting.

    If another node reports a failed connection to the node, that report is better evidence, so return False.
    """
    history, url = case.history, case.values.pop("url")  # The advice must not offer this URL as the right one.
    updates = history.about("address-updated", case.node)
    # Each node logs the update, and logs it again after a restart.
    if url != updates[-1].values["url"] or case.first is not next(it for it in updates if it.values["url"] == url):
        return False
    if history.last("restarted", case.first.node, case.start_us - OLD_NEWS, case.start_us):
        return False
    old = history.last("flags", case.node) or history.last("place", case.node)
    if not old or history.about("unreachable", case.node, case.start_us):
        return False
    case.values |= _new_address(case, url) | {"old_url": old.values.get("url", "")}
    known = [case.values["old_url"], *(it.values["value"] for it in history.all("setting", case.node))]
    port = url.rpartition(":")[2]
    return known[0] not in ("", DEFAULT_PEER_URL) and not re.search(rf":{port}\b", " ".join(known))


def starts_after_removal(case: Case) -> bool:
    """Check that the node starts, and then learns at once that it was removed."""
    start = case.history.last("started", case.node, case.last.at_us - 3 * SECOND, case.last.at_us)
    case.mark("refused", case.last)
    case.mark("start", start)
    if not start:
        return False
    # If somebody has added the node again, it can hear the leader, although its old ID is no longer a member.
    is_out = bool(case.history.first("wrong-id", case.node, start.at_us, case.end_us + SECOND))
    return is_out or not case.history.first("follows", case.node, start.at_us, case.end_us)


def nobody_saw_a_removal(case: Case) -> bool:
    """Check that a majority of the nodes hear that they were removed, but still list each other as voters.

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
    """Check that all nodes still list the node as a voter, and that no file shows `--force-new-cluster`."""
    history = case.history
    is_listed = all(case.node in history.voters(it, case.end_us + OLD_NEWS) for it in history.files)
    return is_listed and not history.first("forced-new-cluster", end_us=case.end_us)


def has_another_address(case: Case) -> bool:
    """Check that the IP address or port of the failed connection differs from the one in the node's flags."""
    flags = case.history.last("flags", case.node, end_us=case.marks["first"].at_us)
    own = flags and re.fullmatch(r"https?://([1-9][\d.]+:\d+)", flags.values["url"])
    tried = re.search(r"dial tcp ([\d.]+:\d+)", case.values["error"])
    if not (own and tried):
        return False
    case.values |= {"url": own[0], "address": own[1], "tried": tried[1]}
    if own[1] == tried[1]:
        return False
    case.mark("corrected", _address_correction(case, own[0]))
    # If the node never had the address from `member update`, this command is the cause, and not the node's start.
    urls = {it.values["url"] for it in case.history.all("flags", case.node, end_us=case.marks["first"].at_us)}
    if not case.has("corrected") and (update := _failing_update(case)) and update.values["url"] not in urls:
        return False
    return case.mark("flags", flags)


def _address_correction(case: Case, url: str) -> Sign | None:
    """Return the event in which the cluster stores the node's own URL, if no connection to the node fails later."""
    history = case.history
    updates = history.about("address-updated", case.node, case.start_us)
    flags = history.last("flags", case.node)
    if not updates or updates[-1].values["url"] != url or (flags and flags.values["url"] != url):
        return None
    return None if history.about("unreachable", case.node, updates[-1].at_us + OLD_NEWS) else updates[-1]


def alarm_stays(case: Case) -> None:
    """Extend the case until somebody removes the alarm, or to the end of the files."""
    # The first line often doesn't say whose database is full, but a line right after it does.
    early = (it for it in case.signs if it.at_us - case.first.at_us < SECOND)
    if named := next((it for it in early if it.values.get("limit") or it.values.get("owner")), None):
        case.mark("first", named)
        case.values |= named.values
    if not case.mark("back", case.history.first("alarm-removed", start_us=case.end_us)):
        case.mark("removed", case.history.last("alarm-removed", start_us=case.start_us))
        if not case.has("removed"):
            case.mark("restart", case.history.last("started", start_us=case.start_us))
            case.mark("defragmented", case.history.last("defragmented", start_us=case.start_us))
    case.end_us = case.marks["back"].at_us if case.is_back else case.history.end_us


def no_data_was_replaced(case: Case) -> bool:
    """Check that no node lost its data or got old data. Both can break Raft's rules even if there is no bug."""
    history = case.history
    if not history.simulated and len(history.lone_leaders()) > 1:
        return False
    starts = history.all("started", end_us=case.end_us)
    has_new_id = len({(it.node, it.values.get("id")) for it in starts}) > len({it.node for it in starts})
    names: Final = ("wiped", "entries-missing", "forced-new-cluster", "stranger", "other-cluster", "wrong-id")
    return not (has_new_id or any(it.values.get("restored") for it in starts) or any(history.first(it) for it in names))


def same_term_twice(case: Case) -> bool:
    """Check that the log lines name two different leaders for one term."""
    other = next((it for it in case.signs if it.peer != case.first.peer), None)
    return "term" in case.values and case.mark("other", other)
