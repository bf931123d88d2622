"""The conditions that `when:` names in kinds.yaml. Each one says if a case is proven, and adds what it found out."""

from __future__ import annotations

import re
from itertools import pairwise
from typing import TYPE_CHECKING, Final

from raftlab.diagnose.case import Case, is_handover
from raftlab.diagnose.changes import changes_before
from raftlab.diagnose.history import EVER, LOCK_WARNING, MOMENT, OLD_NEWS
from raftlab.diagnose.signs import SECOND

if TYPE_CHECKING:
    from raftlab.diagnose.signs import Sign

_ROLES: Final = ("leads", "follows", "follower", "election", "lost-majority", "started", "restarted")

# -- data and identity --------------------------------------------------------------------------------------------


def empty_nodes_elect(case: Case) -> bool:
    """A majority starts without data, and one of these nodes becomes the leader."""
    history = case.history
    case.nodes = sorted({it.node for it in case.signs})
    case.voters = history.voters(at_us=case.start_us - 1) or history.voters()
    new = history.first("new-leader", start_us=case.start_us)
    case.values["seen"], case.values["unseen"] = case.nodes, _empty_without_a_file(case, new) if new else []
    case.nodes = sorted(case.nodes + case.values["unseen"])
    case.values["rest"] = [name for name in case.voters if name not in case.nodes]
    changes = changes_before(history, case.start_us, case.end_us)
    case.values["moved"] = {it.sign.node for it in changes if it.values.get("flag") == "data-dir"} >= set(case.nodes)
    case.mark("before", history.last("new-leader", end_us=case.start_us))
    if not (new and new.node in case.nodes and case.is_majority(len(case.nodes))):
        return False
    for name in case.values["rest"]:
        case.mark("joins", history.first("follows", name, new.at_us))
    case.end_us = history.end_us
    return case.mark("new_leader", new)


def _empty_without_a_file(case: Case, new: Sign) -> list[str]:
    """Return the nodes without a log file that win or vote in a term which already had a leader."""
    history = case.history
    old = history.last("new-leader", end_us=case.start_us)
    if not old or new.values.get("term", EVER) > old.values.get("term", 0):
        return []
    votes = history.all("yes", new.node, case.start_us, new.at_us)
    return sorted({new.node, *(it.peer for it in votes)}.difference(history.files))


def term_is_won_again(case: Case) -> bool:
    """After a restart, the node sees a second election for its old term. The winner's log file is missing."""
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
    broke = history.first("connection-broke", node, max(old.at_us, start.at_us - 60 * SECOND), start.at_us)
    case.start_us, case.end_us = (broke or start).at_us, new.at_us
    votes_again = start.values.get("term") == 0 and history.first("voted", node, start.at_us, new.at_us)
    return bool(votes_again or (case.values["has_data"] and new.peer != old.peer))


def first_request_fails(case: Case) -> bool:
    """The node restarts and at once follows a leader of its old term. But it can't announce itself."""
    history, node, start = case.history, case.node, case.first
    follows = history.first("follows", node, start.at_us, start.at_us + SECOND)
    errors = history.all("error", node, start.at_us, start.at_us + 30 * SECOND)
    failed = next((it for it in errors if re.search("publish.*timed out", it.values["text"])), None)
    if not (follows and failed) or follows.values.get("term") != start.values.get("term"):
        return False
    case.marks |= {"follows": follows, "failed": failed}
    case.start_us = case.end_us = failed.at_us
    reasons = ("election", "unreachable", "slow-disk", "lost-leader", "down")
    return not any(history.first(it, node, follows.at_us, failed.at_us) for it in reasons)


def several_lead_alone(case: Case) -> bool:
    """At least two nodes lead, and each one is its only voter."""
    leads = sorted(case.history.lone_leaders(), key=lambda it: it.position)
    if len(leads) < 2 or leads[0] not in case.signs:
        return False
    case.nodes, case.start_us, case.end_us = sorted(it.node for it in leads), leads[1].at_us, case.history.end_us
    case.marks = {"first": leads[0], "other": leads[1]}
    starts = (case.history.last("started", it.node) for it in leads)
    case.values["restored"] = all(it and it.values.get("restored") for it in starts)
    return True


def ids_are_swapped(case: Case) -> bool:
    """Each of these nodes answers at the address of another one of them."""
    owners = {it.peer: it.values["owner"] for it in case.signs if it.peer != it.values["owner"]}
    case.nodes = sorted(owners)
    panics = case.history.all("entries-missing", "", case.start_us - SECOND, case.end_us + OLD_NEWS)
    case.mark("panic", next((it for it in panics if it.node in owners), None))
    other = next((it for it in case.signs if it.peer != case.first.peer), None)
    return bool(owners) and set(owners) == set(owners.values()) and case.mark("other", other)


def has_another_id(case: Case) -> bool:
    """A process has the id of another node. Its lines seem to come from that node, so they prove nothing about it."""
    history, writer = case.history, case.first.node
    case.nodes = sorted({case.node, writer})
    if case.mark("panic", history.first("entries-missing", writer, case.start_us - SECOND, case.end_us + OLD_NEWS)):
        again = history.first("started", case.node, case.end_us)
        case.end_us = again.at_us if again else history.end_us
    return case.values["owner"] != case.node and not history.first("removed", case.node, end_us=case.first.at_us)


def note_a_single_file(case: Case) -> bool:
    """Always true. In a single file, the copied id has the name of the process. So only the id itself is clear."""
    if case.history.files == [case.values["owner"]]:
        for start in case.history.all("started", end_us=case.start_us)[-1:]:
            case.values |= {"single": True, "owner": start.values.get("id", start.node)}
    return True


def name_all_who_stop(case: Case) -> bool:
    """Always true. Nodes that reach a forced new cluster learn that they were removed."""
    for sign in case.signs[1:]:  # the cluster can grow again while the flag is still set
        grown = case.history.last("voters", case.node, case.start_us, sign.at_us - 1)
        if grown and len(grown.values["voters"]) > 1:
            case.first = case.marks["first"] = sign
            case.start_us = sign.at_us
            case.marks.pop("stop", None)
    told = case.history.all("removed-still-running", "", case.start_us, case.end_us + OLD_NEWS)
    case.values["gone"] = sorted({it.node for it in told})
    forced = {it.node for it in case.history.all("forced-new-cluster")}
    case.values["only_one" if len(forced) == 1 else "several_forced"] = True
    case.mark("told", told[0] if told else None)
    return True


def had_data(case: Case) -> bool:
    """The node's own lines show that this id had a leader before."""
    return bool(case.values.get("had_data", True))  # a sign from the playbook says so itself


def log_is_empty(case: Case) -> bool:
    """The node has no entries, or only those that it wrote itself at a start without data."""
    wiped = case.history.last("started", case.node, case.start_us - 60 * SECOND, case.first.at_us)
    case.start_us = case.marks.get("stop", case.first).at_us
    return case.values.get("has") == "0" or bool(wiped and wiped.values.get("term") == 0)


def find_new_directory(case: Case) -> bool:
    """Find a flag that gave the node another directory at this start. The old data can still exist."""
    for change in changes_before(case.history, case.start_us, case.first.at_us):
        is_this_start = change.sign.node == case.node and change.sign.at_us >= case.first.at_us - 60 * SECOND
        if is_this_start and change.values.get("flag") in ("data-dir", "wal-dir"):
            case.values["directory_flag"] = change.values["flag"]
    return True


def was_restored(case: Case) -> bool:
    """The node's last start was from a restored snapshot."""
    start = case.history.last("started", case.node, end_us=case.first.at_us + SECOND)
    case.values["unsure"] = set(case.others).isdisjoint(case.history.files)
    return bool(start and start.values.get("restored")) and case.mark("start", start)


def find_later_repair(case: Case) -> bool:
    """Always true. After the last complaint, the node restarts, and then follows or leads another node."""
    history = case.history
    start = history.first("started", case.node, case.end_us)
    if start and not history.first("other-cluster", start_us=start.at_us):
        signs = (it for it in history.all("follows", start_us=start.at_us) if it.node != it.peer)
        case.mark("back", next((it for it in signs if case.node in (it.node, it.peer)), None))
    return True


def find_unused_id(case: Case) -> bool:
    """Always true. Find the new ID of a node that was added, or added again, but fails before it logs that ID.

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
    return True


def starts_empty_after_add(case: Case) -> bool:
    """A leader adds a voter. Then this node starts without data, and that leader ignores it."""
    history = case.history
    start = history.last("started", case.node, case.start_us - OLD_NEWS, case.start_us + SECOND)
    if not start or start.values.get("term") != 0:
        return False
    for name in case.others:
        leads = history.last("leads", name, end_us=start.at_us)
        added = leads and history.last("voters", name, leads.at_us + 1, start.at_us)
        new = set(added.values["voters"]).difference(history.voters(name, added.at_us - 1)) if added else set()
        if added and new and not any(it.peer in new for it in history.all("connected", name, added.at_us, start.at_us)):
            case.marks |= {"start": start, "added": added}
            case.values["unused_id"] = min(new) if len(new) == 1 else ""
            if case.mark("gave_up", history.first("lost-majority", name, added.at_us, case.end_us)):
                case.nodes += [name]
            return True
    return False


def find_refused_add(case: Case) -> bool:
    """Always true. Mark a `member add` that etcd refused in the 10 minutes before."""
    for sign in case.history.all("member-change-refused", "", case.start_us - 600 * SECOND, case.start_us):
        if "add" in sign.values:
            case.mark("refusal", sign)
    return True


def both_were_restored(case: Case) -> bool:
    """Both sides of a complaint have started from a restored snapshot. One side can have a leader for 10 minutes."""
    leader = case.history.last("new-leader", end_us=case.start_us - 600 * SECOND)
    starts = case.history.all("started", "", leader.at_us if leader else -EVER, case.end_us + SECOND)
    restores = [it for it in starts if it.values["restored"]]
    # If a node had a leader between two restores, they are two separate attempts.
    led = (case.history.last("follows", it.node, end_us=min(it.at_us, case.start_us)) for it in restores)
    since_us = max((it.at_us for it in led if it), default=-EVER)
    starts = [it for it in starts if it.at_us > since_us]
    restored = {it.node for it in restores if it in starts}
    case.nodes = sorted({name for it in case.signs if {it.node, it.peer} <= restored for name in (it.node, it.peer)})
    early = {it.node for it in starts if it.at_us < case.start_us + SECOND}  # a later restore can be the repair
    # The restores were the repair if the complaints end before them, and all these nodes then have a leader.
    again = [case.history.first("started", it, case.end_us + 1) for it in case.nodes]
    if all(it and any(case.history.first(role, it.node, it.at_us) for role in ("leads", "follows")) for it in again):
        early = {it.node for it in starts if it.at_us <= case.end_us} & early
    return len(early.intersection(case.nodes)) > 1


def waits_after_restore(case: Case) -> bool:
    """The restored nodes are too few for a majority, and they ask for votes again and again."""
    case.voters = case.history.voters(case.nodes[0])
    case.values["rest"] = rest = [name for name in case.voters if name not in case.nodes]
    elections = case.history.all("election", case.nodes[0], case.start_us)
    return len(rest) >= len(case.nodes) and len(elections) >= 3 and case.mark("asks", elections[-1])


def no_cluster_id_differs(case: Case) -> bool:
    """No node reports another cluster ID from this time on."""
    return not case.history.first("other-cluster", start_us=case.start_us)


def learner_never_connects(case: Case) -> bool:
    """The node is a learner, and the files show no connection with it."""
    history = case.history
    configs = history.all("voters", case.first.node, end_us=case.start_us)[-1:]
    is_learner = any(case.node in it.values.get("learners", ()) for it in configs)
    return is_learner and all(it.peer != case.node for it in history.all("connected"))


def count_both_sides(case: Case) -> bool:
    """Only a majority proves which node is wrong. Of two nodes that complain about each other, the first one counts."""
    case.values["unsure"] = 2 * len(case.others) <= max(3, len(case.voters))
    own = case.history.all(case.first.name, case.node, case.start_us - OLD_NEWS, case.start_us - 1)
    return not any(case.others == [it.peer] for it in own)


def find_start_with_defaults(case: Case) -> bool:
    """Mark a process that starts without a data directory while the node is down, and then leads alone."""
    history = case.history
    if down := history.period("down", case.node, case.first.at_us):
        alone = {it.node for it in history.lone_leaders() if history.first("stranger", it.node)}
        starts = history.all("default-directory", "", down.at_us, case.first.at_us)
        case.mark("defaults", next((it for it in starts if it.node in alone), None))
    return True


def find_jwt_error(case: Case) -> bool:
    """Mark the line that says what is wrong with `--auth-token`. The fatal line after it doesn't."""
    case.mark("jwt", case.history.first("jwt-options", case.node, case.first.at_us - SECOND, case.first.at_us))
    return True


def find_certificate_owner(case: Case) -> bool:
    """Mark the only node whose certificate is refused at this moment, unless other lines can be the reason."""
    history, first = case.history, case.first
    span = first.at_us - SECOND, first.at_us + SECOND
    refused = [it for it in history.all("own-certificate", "", *span) if it.peer == first.node]
    names = ("key-usage", "client-expired", "name-not-allowed", "connection-rejected")
    reasons = {(name, it.values.get("address")) for name in names for it in history.all(name, first.node, *span)}
    if len(reasons) == len({it.node for it in refused}) == 1:
        case.mark("owner", refused[0])
    return True


def is_rejected_often(case: Case) -> bool:
    """There are at least 3 such lines. A client tries one node after the other, so its lines on all nodes count."""
    near = case.history.all(case.first.name, "", case.start_us - OLD_NEWS, case.end_us + OLD_NEWS)
    same = [it for it in near if all(it.values.get(key) == case.values.get(key) for key in ("address", "error"))]
    # A port scan also visits all nodes, but it shows no certificate.
    is_repeated = any(sum(it.node == node for it in same) >= 3 for node in case.history.files)
    return len(case.signs) >= 3 or is_repeated or (len(same) >= 3 and "x509" in case.values.get("error", ""))


def find_refusing_client(case: Case) -> bool:
    """Mark a client that refuses the node's certificate. etcd uses the same one when it connects to itself."""
    near = case.history.all("connection-rejected", case.first.node, case.start_us - OLD_NEWS, case.end_us + OLD_NEWS)
    case.mark("refusal", next((it for it in near if "refused" in it.values and "local" in case.values), None))
    return True


def adds_a_reason(case: Case) -> bool:
    """The line says more than "bad certificate", or no other line names the node that refuses."""
    named = case.history.first("own-certificate", "", case.start_us - OLD_NEWS, case.start_us + OLD_NEWS)
    return not named or "bad certificate" not in case.values["error"]  # not for people


def some_were_restored(case: Case) -> bool:
    """Some of these starts were from a restored snapshot."""
    restored = [it for it in case.signs if it.values.get("restored")]
    if restored:
        case.nodes = sorted({it.node for it in restored})
        case.marks["first"], case.start_us, case.end_us = restored[0], restored[0].at_us, restored[-1].at_us
    return bool(restored)


def revisions_differ(case: Case) -> bool:
    """The last restores of these nodes gave them databases with different revisions."""
    starts = {it.node: it.at_us for it in case.signs if it.values.get("restored")}
    opened = (case.history.first("database-opened", node, at_us, at_us + 60 * SECOND) for node, at_us in starts.items())
    found = {int(it.values["revision"]): it for it in opened if it}
    return len(found) > 1 and case.mark("older", found[min(found)]) and case.mark("newer", found[max(found)])


def meets_old_data(case: Case) -> bool:
    """A majority was restored. Another node keeps its data from before, and one side follows the other."""
    history = case.history
    roles = (history.last(it, case.marks["first"].node, end_us=case.start_us - 1) for it in ("follows", "leads"))
    before = max(filter(None, roles), key=lambda it: it.at_us, default=None)
    if not (before and case.is_majority(len(case.nodes))):
        return False
    for sign in history.all("follows", "", case.start_us, case.end_us + 3600 * SECOND):
        new, old = (sign.node, sign.peer) if sign.node in case.nodes else (sign.peer, sign.node)
        start = history.last("started", new, case.start_us, sign.at_us)
        if not (start and start.values["restored"] and history.first("line", old, end_us=case.start_us)):
            continue
        starts = history.all("started", old, before.at_us, sign.at_us)
        if old not in case.nodes and starts and all(it.values["term"] > 1 for it in starts):
            return case.mark("old", starts[-1]) and case.mark("meets", sign)
    return False


def is_the_writer(case: Case) -> bool:
    """The node complains about the others, and none of them complains about it."""
    return all(it.node == case.node for it in case.signs)


def since_the_restart(case: Case) -> bool:
    """Always true. etcd reports failed connections late, so the trouble begins with a restart just before them."""
    case.start_us = case.marks.get("start", case.first).at_us
    return True


def was_added_again(case: Case) -> bool:
    """The others expect a new id at the address of the removed node."""
    history = case.history
    asked = history.first("wrong-id", case.node, case.start_us - OLD_NEWS, case.end_us + SECOND)
    if not asked or (asked.peer != case.node and asked.peer in history.files):
        return False
    case.mark("asked", asked)
    case.mark("empty", history.last("wiped", case.node, case.start_us - OLD_NEWS, case.end_us))
    start = history.first("started", case.node, case.end_us)  # the old process can still hear the leader for a moment
    case.mark("back", back := start and history.first("follows", case.node, start.at_us))
    case.nodes = sorted({case.node, asked.peer})
    case.start_us = min(case.start_us, case.marks.get("empty", asked).at_us)
    case.end_us = back.at_us if back else history.end_us
    return True


def address_was_updated(case: Case) -> bool:
    """The failed address is new, and the node's flags don't name it. A node that starts repeats old updates."""
    history, at_us = case.history, case.marks["first"].at_us
    flags = history.last("flags", case.node, end_us=at_us)
    for update in history.all("address-updated", "", at_us - 600 * SECOND, at_us):
        is_repeated = history.last("restarted", update.node, update.at_us - OLD_NEWS, update.at_us)
        if update.peer == case.node and update.values["address"] in case.values["error"] and not is_repeated:
            case.values["new_url"] = url = update.values["url"]
            return case.mark("update", update) and not (flags and flags.values["url"] == url)
    return False


def starts_after_removal(case: Case) -> bool:
    """The node learns right after a start that it was removed."""
    start = case.history.last("started", case.node, case.last.at_us - 3 * SECOND, case.last.at_us)
    case.mark("refused", case.last)
    case.mark("start", start)
    if not start:
        return False
    # A node that was removed before its start can still get a message for its new ID, and so learn who leads.
    is_out = bool(case.history.first("wrong-id", case.node, start.at_us, case.end_us + SECOND))
    return is_out or not case.history.first("follows", case.node, start.at_us, case.end_us)


def nobody_saw_a_removal(case: Case) -> bool:
    """A majority hears that it was removed, but still has all these voters. A real removal needs one of them."""
    history = case.history
    case.nodes = sorted({it.node for it in case.signs})
    return (
        case.is_majority(len(case.nodes))
        and all(set(case.nodes) <= set(history.voters(it.node, it.at_us)) for it in case.signs)
        and not history.first("forced-new-cluster", end_us=case.end_us)
    )


def has_another_address(case: Case) -> bool:
    """The node's flags name one IP address and port, and the failed connection names another."""
    flags = case.history.last("flags", case.node, end_us=case.marks["first"].at_us)
    own = flags and re.fullmatch(r"https?://([1-9][\d.]+:\d+)", flags.values["url"])
    tried = re.search(r"dial tcp ([\d.]+:\d+)", case.values["error"])
    if not (own and tried):
        return False
    case.values |= {"url": own[0], "address": own[1], "tried": tried[1]}
    return own[1] != tried[1] and case.mark("flags", flags)


def alarm_stays(case: Case) -> bool:
    """Always true. An alarm lasts until somebody removes it."""
    if not case.mark("back", case.history.first("alarm-removed", start_us=case.end_us)):
        case.mark("removed", case.history.last("alarm-removed", start_us=case.start_us))
        if "removed" not in case.marks:
            case.mark("restart", case.history.last("started", start_us=case.start_us))
            case.mark("defragmented", case.history.last("defragmented", start_us=case.start_us))
    case.end_us = case.marks["back"].at_us if "back" in case.marks else case.history.end_us
    return True


def no_data_was_replaced(case: Case) -> bool:
    """No node got empty or old data. Raft's rules don't hold after that, and the other findings say why."""
    history = case.history
    if not history.simulated and len(history.lone_leaders()) > 1:
        return False
    starts = history.all("started", end_us=case.end_us)
    has_new_id = len({(it.node, it.values.get("id")) for it in starts}) > len({it.node for it in starts})
    names = ("wiped", "entries-missing", "forced-new-cluster", "stranger", "other-cluster", "wrong-id")
    return not (has_new_id or any(it.values.get("restored") for it in starts) or any(map(history.first, names)))


def same_term_twice(case: Case) -> bool:
    """The signs of one term name two different nodes."""
    other = next((it for it in case.signs if it.peer != case.first.peer), None)
    return "term" in case.values and case.mark("other", other)


# -- processes ----------------------------------------------------------------------------------------------------


def logs_nothing_while_late(case: Case) -> bool:
    """A heartbeat is more than 1 s late, and the node logs nothing in that time."""
    lines = case.history.first("line", case.node, case.start_us + MOMENT, case.end_us - SECOND)
    case.values["unsure"] = not case.history.first("line", case.node, end_us=case.start_us + MOMENT)
    return case.end_us - case.start_us > SECOND and not lines


def delay_matters(case: Case) -> bool:
    """A heartbeat is at least 100 ms late, or this goes on for a while, or the node loses its role."""
    goes_on = len(case.signs) >= 3 and case.last.at_us - case.first.at_us > MOMENT
    is_small = "took" in case.values and case.values["took_us"] < SECOND // 10
    return goes_on or not is_small or "new_leader" in case.marks


def old_leader_sleeps(case: Case) -> bool:
    """The old leader logs nothing long after the election. If it ran, etcd would step down by itself."""
    history = case.history
    wakes = case.node and history.first("line", case.node, case.start_us - SECOND // 2)
    if not (history.is_etcd and wakes and wakes.at_us > case.start_us + 3 * SECOND // 2):
        return False
    case.end_us = wakes.at_us
    return (
        bool(history.first("line", case.node, end_us=case.start_us))
        and not history.period("down", case.node, wakes.at_us, SECOND)
        and not history.period("search", case.node, wakes.at_us, SECOND)
        and case.mark("step_down", history.first("higher-term", case.node, wakes.at_us, wakes.at_us + SECOND))
    )


def old_leader_stays_silent(case: Case) -> bool:
    """The old leader logs nothing more. The files don't show that its process ended."""
    history = case.history
    if not history.is_etcd or history.last_us.get(case.node, EVER) > case.start_us - 2 * SECOND:
        return False
    failed = [it for it in history.all("unreachable", "", case.start_us) if it.peer == case.node]
    case.mark("failed", failed[0] if failed else None)
    is_last_leader = case.first is history.last("new-leader") and case.first.node != case.node
    return is_last_leader and "election" in case.marks and not history.period("down", case.node, history.end_us)


def misses_a_step_down(case: Case) -> bool:
    """The node gets 3 vote requests of its own leader at once. If it had run, it would have started an election."""
    leader = case.history.last("follows", case.node, end_us=case.start_us)
    requests = case.history.all(case.first.name, case.node, case.start_us, case.start_us + MOMENT)
    if not leader or leader.peer != case.first.peer or sum(it.peer == leader.peer for it in requests) < 3:
        return False
    earlier = case.history.all(case.first.name, case.node, case.start_us - MOMENT, case.start_us)
    if any(it.peer == leader.peer and it.position < case.first.position for it in earlier):
        return False  # these requests belong to one pause
    if search := case.history.period("search", leader.peer, case.start_us):
        case.marks["asks"], case.start_us = search, search.at_us
    if case.history.first("started", case.node, case.start_us, case.first.at_us):  # the requests waited for its start
        return False
    return not case.history.first("election", case.node, leader.at_us, case.first.at_us - MOMENT)


def note_if_all_sleep(case: Case) -> bool:
    """Always true. In a long pause of the leader, followers that run start an election."""
    history, period = case.history, (case.start_us + MOMENT, case.end_us - SECOND)
    if case.end_us - case.start_us > 5 * SECOND and "new_leader" not in case.marks:
        present = {it for it in case.voters if it in history.files and it != case.node}
        present -= {it for it in present if history.first("line", it, *period)}
        case.values["quiet"] = sorted(it for it in present if not history.period("down", it, case.end_us))
    return True


def peer_sleeps(case: Case) -> bool:
    """The peer doesn't answer and logs nothing, but it goes on later. A node that is cut off would start elections."""
    history, node = case.history, case.node
    error = case.marks["first"].values.get("error", "timeout")
    # A paused process still gets connections.
    if not history.is_etcd or "timeout" not in error or "dial tcp" in error:  # not for people
        return False
    wakes = history.first("line", node, case.start_us - 3 * SECOND)
    wakes_us = wakes.at_us if wakes else history.last_us.get(node, -EVER)
    case.mark("wakes", wakes)
    # After a long pause, all connections of the node time out at once.
    is_long = wakes_us > case.start_us + OLD_NEWS and not history.period(
        "search", node, wakes_us + 3 * SECOND, OLD_NEWS
    )
    is_long = is_long and not history.first("heartbeat-late", "", wakes_us - SECOND, wakes_us + SECOND)  # all slept
    timed_out = {it.peer for it in history.all("unreachable", node, wakes_us, wakes_us + MOMENT) if is_long}
    case.end_us = min(wakes_us, case.end_us + 2 * OLD_NEWS)
    return (
        bool(history.first("line", node, end_us=case.start_us))
        and wakes_us > max(case.start_us + SECOND, case.last.at_us - OLD_NEWS)
        and not history.period("down", node, wakes_us, SECOND)
        and not history.first("already-running", node, wakes_us, wakes_us + LOCK_WARNING)  # another process logs this
        and (len(timed_out) > 1 or not _writer_is_cut_off(case))
    )


def all_time_out_at_once(case: Case) -> bool:
    """After a silence, a follower misses its leader and other nodes, but only for a moment. Their files are missing."""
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
    """Whether only one node complains, and it isn't the leader. Then the trouble can be its own."""
    leader, _ = case.history.leaders_around(case.marks["first"])
    return len(case.others) == 1 and (not leader or leader.node not in case.others)


def until_resumed(case: Case) -> bool:
    """Always true. A pause or a cut in the simulator lasts until it ends, or to the end of the run."""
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
    if crash := case.marks.get("crash"):  # a later election belongs to the crash
        case.marks = {name: it for name, it in case.marks.items() if it.position <= crash.position}
    return True


def _sides_or_links(links: set[tuple[str, str]]) -> dict[str, str]:
    far = sorted({b for a, b in links if a == min(links)[0]})
    near = sorted({name for link in links for name in link}.difference(far))
    if links == {link for a in near for b in far for link in ((a, b), (b, a))}:
        return {"near": "+".join(near), "far": "+".join(far)}
    arrows = (f"{a}↔{b}" if (b, a) in links else f"{a}→{b}" for a, b in sorted(links) if a < b or (b, a) not in links)
    return {"links": ", ".join(arrows)}


def all_end_together(case: Case) -> bool:
    """All voters end suddenly, and none of them logs anything before the first one restarts."""
    history, back = case.history, case.marks.get("back")
    downs = [history.first("down", name, case.start_us) for name in case.voters]
    if history.simulated or not back or len(downs) < 2:
        return False
    for down in downs:
        if not down or down.values["how"] != "sudden":
            return False
        if history.first("line", down.node, case.start_us + MOMENT, down.at_us - MOMENT):
            return False
        if down.at_us > min(case.start_us + MOMENT, back.at_us) and "unseen" not in down.values:
            return False
    case.nodes, case.end_us = case.voters, max(it.end_us for it in downs if it)
    case.marks.pop("stop", None)  # an earlier end of this node is a case of its own
    case.mark("leader_again", history.first("new-leader", start_us=back.at_us))
    return True


def too_few_run(case: Case) -> bool:
    """With this node, so many voters are down that the rest is no majority."""
    history = case.history
    downs = [it for name in case.voters if (it := history.period("down", name, case.start_us))]
    if len(case.voters) < 2 or case.node not in case.voters or case.is_majority(len(case.voters) - len(downs)):
        return False
    needed = _until_a_majority_runs(case)
    later = [it for it in history.all("down", "", case.start_us, needed.end_us) if it.node in case.voters]
    case.values["failed"] = [name for name in case.voters if _fails_to_start(case, name)]
    case.marks = {"first": case.first}
    case.mark("back", needed.marks.get("back"))
    case.mark("stop", min((it for it in downs if it is not case.first), key=lambda it: it.at_us, default=None))
    # A leader that stops still votes for the next one. That election finds a majority.
    searches = history.all("search", "", case.start_us, needed.end_us)
    case.mark("alone", next((it for it in searches if "back" not in it.marks or it.end_us >= needed.end_us), None))
    config = history.last("voters", case.node, end_us=case.start_us)
    case.values["learners"] = config and config.values.get("learners")
    case.values["signalled"] = sorted({it.node for it in downs + later if it.values["how"] == "signal"})
    case.values["ended"] = sorted({it.node for it in downs + later if it.values["how"] != "signal"})
    case.mark("removed", _recent_removal(case))
    case.nodes, case.end_us = sorted({it.node for it in downs + later}), needed.end_us
    return case.end_us - case.start_us > (0 if history.simulated else SECOND // 2)


def _recent_removal(case: Case) -> Sign | None:
    """Return the last removal by a command. A forced start logs removals too, and a new node repeats old ones."""
    history = case.history
    sign = history.last("removed", "", case.start_us - 600 * SECOND, case.start_us)
    if not sign or history.first("forced-new-cluster", "", sign.at_us - OLD_NEWS, case.start_us):
        return None
    leader = history.leaders_around(sign)[0]
    before = leader and history.last("voters", leader.node, end_us=sign.at_us - OLD_NEWS)
    return None if before and sign.node not in before.values["voters"] else sign


def removal_costs_the_majority(case: Case) -> bool:
    """A majority runs with the removed node, but not without it. The leader steps down."""
    history, rest = case.history, [name for name in case.voters if name != case.node]
    downs = [it for name in rest if (it := history.period("down", name, case.start_us))]
    gave_up = history.first("lost-majority", "", case.start_us - SECOND, case.start_us + 30 * SECOND)
    if not (downs and gave_up) or 2 * len(downs) != len(rest) or history.period("down", case.node, case.start_us):
        return False
    needed = min(downs, key=lambda it: it.end_us)
    case.marks = {"first": case.first, "stop": needed, "gave_up": gave_up}
    case.mark("back", needed.marks.get("back"))
    case.values["down"] = [it.node for it in downs]
    case.nodes, case.end_us = [name for name in rest if name not in case.values["down"]], needed.end_us
    return gave_up.at_us <= needed.end_us


def _until_a_majority_runs(case: Case) -> Sign:
    """Return the period "down" after which a majority runs again, or one that never ends. Failed starts don't count."""
    history, needed, at_us = case.history, case.first, case.start_us
    while True:
        downs = [it for name in case.voters if (it := history.period("down", name, at_us))]
        if case.is_majority(len(case.voters) - len(downs)):
            again = history.first("down", needed.node, at_us + 1, at_us + SECOND)
            if not again or again.values["how"] != "fatal":
                return needed
            at_us = again.at_us
            continue
        needed = min(downs, key=lambda it: (it.end_us, "back" not in it.marks))
        if "back" not in needed.marks:
            return needed
        at_us = needed.end_us + 1


def _fails_to_start(case: Case, node: str) -> bool:
    """Whether the node stays down with a fatal error."""
    down = case.history.last("down", node)
    lines = case.history.all("line", node, down.at_us) if down and "back" not in down.marks else []
    return any(it.values.get("fatal") for it in lines)


def until_restarted(case: Case) -> bool:
    """Always true. Go prints this line without a time, so the real end can be at any time before the next start."""
    case.end_us = case.marks["back"].at_us if "back" in case.marks else case.history.end_us
    case.mark_new_leader(case.node)
    return True


def by_signal(case: Case) -> bool:
    """The node got a signal to stop."""
    return bool(case.values["how"] == "signal")


def without_a_word(case: Case) -> bool:
    """The node logged neither a signal nor a fatal error."""
    case.values["begins_later"] = not case.history.first("line", case.node, end_us=case.start_us)
    return bool(case.values["how"] == "sudden")


def done_by_raftlab(case: Case) -> bool:
    """The fault is part of a simulation, or a command of `raftlab etcd up`."""
    return case.history.simulated or case.first.position in case.history.commanded


# -- elections ----------------------------------------------------------------------------------------------------


def _in_this_run(case: Case, name: str, node: str) -> list[Sign]:
    """Return the signs from the start of the case's node until its process ends."""
    end = case.history.first("down", case.node, case.start_us + SECOND)
    return case.history.all(name, node, case.start_us, end.at_us if end else EVER)


def doubts_running_leaders(case: Case) -> bool:
    """The node asks for votes again and again, while other nodes still hear a leader."""
    ignored = [it for it in _in_this_run(case, "refused-lease", "") if it.peer == case.node]
    searches = _in_this_run(case, "search", case.node)
    tries = sum(it.values["tries"] for it in searches)
    if len(ignored) < 3 or tries < 3:
        return False
    case.marks |= {"asks": searches[0], "ignored": ignored[0]}
    case.values["tries"], case.end_us = tries, searches[-1].end_us
    return True


def followers_lose_patience(case: Case) -> bool:
    """Another node asks for votes within 3 s after this node becomes the leader."""
    for leads in _in_this_run(case, "leads", case.node):
        asks = case.history.first("search", "", leads.at_us + MOMENT, leads.at_us + 3 * SECOND)
        if asks and not case.history.period("down", case.node, asks.at_us):
            case.marks |= {"leads": leads, "asks": asks}
            case.end_us = asks.end_us
    case.mark_new_leader(case.node)
    return "asks" in case.marks


def writer_leads(case: Case) -> bool:
    """The node that logs the sign is the leader at this moment, as far as the files show."""
    history, sign = case.history, case.first
    leader, _ = history.leaders_around(sign)
    if leader and leader.node != sign.node and "answer" in sign.values:
        return False
    since = history.last("leads", sign.node, end_us=sign.at_us)
    lines = history.all("line", sign.node, since.at_us if since else -EVER, sign.at_us)
    roles = [it for it in lines if it.position < sign.position and it.name in _ROLES]
    return not roles or (roles[-1].name in ("leads", "follows") and roles[-1].peer == sign.node)


def term_has_no_leader(case: Case) -> bool:
    """The higher term comes from lost elections. If the others had elected a leader, it would be only an effect."""
    history, sign = case.history, case.first
    leader, new = history.leaders_around(sign)
    tries = sign.values.get("term", 0) - leader.values.get("term", EVER) if leader else 0
    search = history.period("search", case.node, sign.at_us, 3 * SECOND)
    is_won = new and "term" in sign.values and new.values.get("term") == sign.values["term"]
    keeps_losing = leader and search and (tries > 2 or (search.values["tries"] > 2 and not is_won))
    if (is_won or not sign.values.get("answer", True)) and not keeps_losing:
        return False
    case.marks = {"first": sign}
    if search and case.mark("asks", search.marks.get("first_try")):
        case.start_us = search.at_us
        case.mark("gave_up", search.marks.get("gave_up"))
        early = history.all("refused-lease", "", search.at_us, sign.at_us - SECOND)
        is_heard = case.mark("heard", next((it for it in early if it.peer == case.node), None))
        led_on = leader and leader.at_us < sign.at_us - 2 * SECOND
        was_cut = (history.is_etcd and led_on) or history.first("healed", "", search.at_us + 1, sign.at_us)
        case.values["away"] = was_cut and not is_heard and tries > 1
    if new:
        case.marks["new_leader"], case.end_us = new, new.at_us
        if case.is_majority(len(history.files)):
            case.values["leaderless_us"] = new.at_us - sign.at_us
    return True


def arrive_one_by_one(case: Case) -> bool:
    """One node gets the requests at 3 different times. After a partition they arrive together."""
    # A request can wait in the network until its sender has a leader again.
    signs = [it for it in case.signs if case.history.period("search", case.node, it.at_us + MOMENT, 2 * MOMENT)]
    signs = signs if len(signs) >= 3 else case.signs
    times = [[it.at_us for it in signs if it.node == name] for name in case.others]
    case.others = sorted({it.node for it in signs if it.at_us < signs[-1].at_us - 2 * MOMENT})
    case.marks |= {"first": signs[0], "last": signs[-1]}
    case.start_us, case.end_us = signs[0].at_us, signs[-1].at_us
    leader = case.history.last("new-leader", end_us=case.end_us)
    if leader and leader.node != case.node:
        case.values["leader"] = leader.node
    if search := case.history.period("search", case.node, case.start_us + MOMENT):
        case.marks |= search.marks
        case.start_us = search.at_us
    return any(sum(later - earlier > MOMENT for earlier, later in pairwise(it)) >= 2 for it in times)


def is_after_the_first_start(case: Case) -> bool:
    """False for elections that begin and end within 3 s of the first leader of a new cluster."""
    history = case.history
    leaders = history.all("new-leader")
    late_us = 0 if case.first.name == "search" else 2 * SECOND  # a refusal can come after the election
    settled = history.first("new-leader", start_us=max(case.start_us, case.end_us - SECOND) - late_us)
    if not settled or max(abs(it - leaders[0].at_us) for it in (case.start_us, settled.at_us)) > 3 * SECOND:
        return True
    starts = history.all("started", "", settled.at_us - 30 * SECOND, settled.at_us)
    return {it.values.get("term") for it in starts} != {0}


def keeps_asking(case: Case) -> bool:
    """The node loses its majority, or loses elections. At a start it is normal to wait a little for the others."""
    history, tries = case.history, case.values["tries"]
    before = history.last("new-leader", end_us=case.start_us) or history.first("lost-leader")
    if not before and "back" in case.marks and (history.simulated or history.first("started", case.node)):
        return case.end_us - case.start_us > 30 * SECOND
    won = "back" in case.marks and case.marks["back"].name == "leads"
    return "gave_up" in case.marks or tries - won >= (2 if before else 3)


def few_answer(case: Case) -> bool:
    """The nodes that answer before the last election are not a majority."""
    last = case.marks.get("last_try", case.first)
    end_us = last.at_us - 1 if "back" in case.marks else case.end_us + SECOND
    answered = {it.peer for it in _answers(case, end_us)}
    failed = case.history.all("unreachable", case.node, case.start_us - OLD_NEWS, end_us)
    case.mark("failed", next((it for it in reversed(failed) if it.values.get("error")), None))
    if case.history.is_etcd:  # other systems don't log each answer
        # With more than 3 voters, a leader can step down although some nodes answer. Only an election shows which.
        if len(case.voters) <= 3 or case.history.first("election", case.node, case.start_us, end_us):
            case.values["silent"] = [name for name in case.voters if name not in {case.node, *answered}]
    elif "gave_up" not in case.marks and not failed:
        return False
    if answered and not case.voters and "gave_up" not in case.marks:  # these answers can be a majority
        return False
    return not case.is_majority(len(answered) + 1)


def some_hear_nothing(case: Case) -> bool:
    """Some voters get no request in the first half of this time. If all get one, the answers are only too late."""
    start_us, end_us = case.start_us + 2 * SECOND, (case.start_us + case.end_us) // 2
    names = ("voted", "higher-term", *(f"refused-{reason}" for reason in ("voted", "term", "log")))
    hearing = {it.node for name in names for it in case.history.all(name, "", start_us, end_us)}
    return not (case.voters and hearing.issuperset(case.voters))


def needs_the_new_voter(case: Case) -> bool:
    """The leader steps down soon after it adds a voter. Without this voter, it would still have a majority."""
    history, silent = case.history, case.values.get("silent", ())
    added = history.last("voters", case.node, case.start_us - 30 * SECOND, case.start_us)
    if not (added and "gave_up" in case.marks and history.first("leads", case.node, end_us=added.at_us)):
        return False
    old = set(history.voters(case.node, added.at_us - 1))
    new = case.values["new"] = [name for name in silent if name not in old]
    if len(new) != 1 or any(it.peer in new for it in history.all("connected", "", added.at_us, case.start_us)):
        return False
    case.values["also"] = [name for name in silent if name in old]
    return 2 * len(old.difference(silent)) > len(old) and case.mark("added", added)


def _answers(case: Case, end_us: int) -> list[Sign]:
    return [it for name in ("yes", "no") for it in case.history.all(name, case.node, case.start_us, end_us)]


def others_have_a_leader(case: Case) -> bool:
    """Another node leads while this one asks, and the files show that it still leads afterwards."""
    history, last = case.history, case.marks.get("last_try", case.first)
    leader = history.last("new-leader", end_us=last.at_us - (SECOND if "last_try" in case.marks else 0))
    lost, back = history.first("lost-leader", case.node, case.start_us, case.end_us), case.marks.get("back")
    if back and "real" not in last.values and back.values.get("term") == last.values.get("term"):
        lost = back  # PreVote keeps the term, so this is the same leader as before
    name = leader.node if leader else lost.peer if lost else case.node
    if name == case.node or any(history.period(it, name, last.at_us, 2 * SECOND) for it in ("down", "search")):
        return False
    if leader and leader.at_us > case.start_us + 3 * SECOND:  # the others had no leader either
        return False
    # A node whose file is missing can have got the requests.
    needed = {name} if "gave_up" in case.marks else {name, *case.voters}
    case.values |= {"leader": name, "absent": not needed.issubset(history.files)}
    if leader and leader.peer == case.node and leader.at_us > case.start_us - 3 * SECOND:
        case.marks["new_leader"] = leader
    if back and back.peer == name and back.values.get("term") == (leader or last).values.get("term"):
        return True
    return history.last_us.get(name, -EVER) >= last.at_us - SECOND and not _is_asleep(case, name, last)


def _is_asleep(case: Case, leader: str, last: Sign) -> bool:
    """Whether the leader's next line shows that it stood still or had ended."""
    line = case.history.first("line", leader, case.start_us)
    return bool(
        line and line.at_us > last.at_us and line.name in ("heartbeat-late", "flags", "restarted", "higher-term")
    )


def name_all_who_search(case: Case) -> bool:
    """Always true. Nodes that look for a leader at the same time are one case."""
    case.nodes = sorted({it.node for it in case.history.all("search", "", case.start_us, case.end_us)})
    return True


def all_are_alone(case: Case) -> bool:
    """Whether each voter asks for votes again and again in this time, and none hears another one."""
    history, period = case.history, (case.start_us + SECOND, case.end_us - 2 * SECOND)
    if not history.is_etcd or len(case.voters) < 2:  # other systems don't log each answer
        return False
    if any(history.first(name, "", *period) for name in ("yes", "no", "higher-term", "down", "started")):
        return False
    return all(len(history.all("election", it, *period)) > 2 for it in case.voters)


def is_refused(case: Case) -> bool:
    """Other nodes answer "no" at least 3 times, and the node finds no leader."""
    refusals = case.history.all("no", case.node, case.start_us, case.end_us + SECOND)
    case.others = sorted({it.peer for it in refusals})
    return len(refusals) >= 3 and "back" not in case.marks and case.mark("refusal", refusals[0])


def refusal_matters(case: Case) -> bool:
    """Several nodes refuse the candidate, or no leader follows. One refusal alone is normal."""
    new = case.history.first("new-leader", start_us=case.start_us)
    case.mark("new_leader", new)
    leader = case.history.last("new-leader", end_us=case.start_us)
    start = case.history.first("started", case.node, case.start_us - 10 * SECOND, case.end_us)
    if start and start.values.get("term") == 0 and (leader or new):
        return False  # a new node is always behind
    return all(it.node != case.node for it in (leader, new) if it) and (len(case.others) > 1 or not new)


def no_leader_follows(case: Case) -> bool:
    """The files show no leader after these signs."""
    return not any(case.history.first(name, start_us=case.end_us) for name in ("leads", "follows"))


def was_not_planned(case: Case) -> bool:
    """There was a leader before. It didn't hand over its role, had no fatal error, and nobody removed it."""
    history, new = case.history, case.first
    voters = history.voters(new.node, new.at_us)
    is_gone = (voters and case.node not in voters) or history.first(
        "removed", case.node, new.at_us - 10 * SECOND, new.at_us
    )
    case.mark("election", history.last("election", new.node, end_us=new.at_us))
    case.values["absent"] = case.node not in history.files
    if (down := history.period("down", case.node, new.at_us)) and down.values["how"] == "fatal":
        return False
    return bool(case.node) and not is_gone and not is_handover(history, new)


# -- connections --------------------------------------------------------------------------------------------------


def should_answer(case: Case) -> bool:
    """The connection fails although both nodes have run for a while. Failures around a start are normal."""
    history = case.history
    signs = [it for it in case.signs if not _is_near_a_start(case, it)]
    if not signs:
        return False
    case.start_us, case.others = signs[0].at_us, sorted({it.node for it in signs})
    case.marks["first"] = next((it for it in signs[:4] if it.values.get("error")), signs[0])
    case.values["error"] = case.marks["first"].values.get("error", "")
    case.values["refused"] = "refused" in case.values["error"]
    case.values["was_open"] = bool(re.match("read tcp .*timeout", case.values["error"]))
    case.values["no_answer"] = case.values["was_open"] or not case.values["error"]
    case.values["tls"] = bool(re.search("tls: |x509: ", case.values["error"]))
    broke = history.all("connection-broke", "", case.start_us - 10 * SECOND, case.start_us)
    if broken := next((it for it in broke if it.peer == case.node), None):
        case.marks["broke"], case.start_us = broken, broken.at_us
        case.mark_new_leader(case.node)
    again = history.all("connected", start_us=max(case.start_us, case.end_us - 5 * SECOND))
    case.mark("back", next((it for it in again if it.peer == case.node), None))
    return case.start_us < history.end_us - SECOND // 2 or "EOF" not in case.values["error"]


def _is_near_a_start(case: Case, sign: Sign) -> bool:
    history, at_us = case.history, sign.at_us
    if _waits_for_first_contact(case, sign):
        return True
    if any(it.peer == case.node for it in history.all("own-certificate", "", at_us, at_us + OLD_NEWS)):
        return True  # the peer answers again, and its refusal is the finding
    start = history.first("started", case.node, at_us - OLD_NEWS, at_us + 30 * SECOND)
    if start and start.at_us > at_us:
        return start is history.first("line", case.node) and not start.values.get("term")  # a new node
    just_started = start and (start.values.get("term") or at_us < start.at_us + 4 * SECOND)
    wait_us = (
        2 * OLD_NEWS if "<nil>" in sign.values.get("text", "") else 2 * SECOND
    )  # the first check has no result yet
    return bool(just_started or history.first("started", sign.node, at_us - wait_us, at_us))


def _waits_for_first_contact(case: Case, sign: Sign) -> bool:
    """Whether a new node complains about a peer that connects within 30 s after the node's start."""
    start = case.history.last("started", sign.node, end_us=sign.at_us)
    if not start or start.values.get("term"):
        return False
    contacts = case.history.all("connected", sign.node, start.at_us, start.at_us + 30 * SECOND)
    return next((it.at_us for it in contacts if it.peer == sign.peer), -EVER) > sign.at_us - MOMENT


def only_one_link_fails(case: Case) -> bool:
    """Two followers complain about each other. The leader's file is there, and nobody else misses a node."""
    history, first = case.history, case.marks["first"]
    case.nodes = sorted({case.node, first.node})
    near = history.all("unreachable", "", first.at_us - OLD_NEWS, first.at_us + OLD_NEWS)
    if {(it.node, it.peer) for it in near} != {(first.node, case.node), (case.node, first.node)}:
        return False
    if case.marks.get("broke", first).node not in case.nodes:
        return False
    case.marks["other"] = other = next(it for it in near if it.node == case.node)
    case.end_us = max(case.end_us, case.marks.get("back", other).at_us)
    leader = history.last("new-leader", end_us=case.end_us)
    case.values["leader"] = name = leader.node if leader else ""
    return name in set(history.files).difference(case.nodes) and near[0].node == first.node


def gets_plain_http(case: Case) -> bool:
    """The node closes these connections, and at the same time it refuses many connections without TLS."""
    history, at_us = case.history, case.marks["first"].at_us
    flags = history.last("flags", case.node, end_us=at_us)
    rejected = history.all("connection-rejected", case.node, flags.at_us if flags else -EVER, case.end_us + OLD_NEWS)
    plain = [it for it in rejected if "not look like a TLS" in it.values["error"]]  # not for people
    if sum(abs(it.at_us - at_us) < SECOND for it in plain) < 3 or (flags and flags.values["url"].startswith("http:")):
        return False
    case.marks["plain"], case.start_us, case.end_us = plain[0], plain[0].at_us, plain[-1].at_us
    return bool(re.search("EOF|reset by peer", case.values["error"]))


def lookup_fails(case: Case) -> bool:
    """Connections fail because DNS gives no address. This explains only the trouble with those nodes."""
    hosts = {it: found[1] for it in case.signs if (found := re.search(r"lookup ([\w.-]+)", it.values.get("error", "")))}
    if signs := list(hosts):
        case.nodes = sorted({it.peer for it in signs})
        case.values |= {"hosts": sorted(set(hosts.values())), "host": hosts[signs[0]]}
        case.marks["lookup"], case.start_us, case.end_us = signs[0], signs[0].at_us, signs[-1].at_us
    return bool(signs)


def peer_runs(case: Case) -> bool:
    """The address refuses connections, but the same process logs lines after that, or stays connected."""
    history, node, at_us = case.history, case.node, case.marks["first"].at_us
    after = history.first("line", node, at_us + MOMENT)
    before = history.first("line", node, end_us=at_us - 4 * SECOND)
    if not (before and case.values["refused"] and (after or _stays_connected(case))):
        return False
    case.start_us -= OLD_NEWS
    if not after:
        return True
    return not history.period("down", node, after.at_us, after.at_us - at_us) and case.mark("runs", after)


def _stays_connected(case: Case) -> bool:
    """Whether the node has just restarted, and its new connection to the node that complains never breaks."""
    history, first = case.history, case.marks["first"]
    start = history.last("started", case.node, first.at_us - 3 * OLD_NEWS, first.at_us)
    if not (start and start.values.get("term")) or history.first("down", case.node, start.at_us + 1):
        return False
    connected, broke = (
        next((it for it in history.all(name, first.node, start.at_us) if it.peer == case.node), None)
        for name in ("connected", "connection-broke")
    )
    return bool(connected and connected.at_us < first.at_us - OLD_NEWS and not broke) and case.mark(
        "connected", connected
    )


def others_go_on(case: Case) -> bool:
    """The node's own connections fail, and the other nodes elect a new leader."""
    case.start_us -= OLD_NEWS
    case.mark_new_leader(case.node)
    return "new_leader" in case.marks and not case.history.period("down", case.node, case.first.at_us, OLD_NEWS)


def reconnects_at_once(case: Case) -> bool:
    """An open connection between two running nodes fails at least 3 times, and each time it is back within 1 s."""
    links: dict[tuple[str, str], list[tuple[Sign, Sign]]] = {}
    for sign in case.signs:
        after = case.history.all("connected", sign.node, sign.at_us, sign.at_us + SECOND)
        back = next((it for it in after if it.peer == sign.peer), None)
        if back and "failed to read" in sign.values.get("text", ""):  # not for people
            breaks = links.setdefault((sign.node, sign.peer), [])
            if not breaks or sign.at_us > breaks[-1][1].at_us:
                breaks.append((sign, back))
    case.nodes = sorted({node for link, breaks in links.items() if len(breaks) >= 3 for node in link})
    if not case.nodes:
        return False
    breaks = max(links.values(), key=len)
    (first, connected), (last, _) = breaks[0], breaks[-1]
    case.marks |= {"first": first, "connected": connected, "last": last}
    case.start_us, case.end_us = first.at_us, last.at_us
    case.values["interval_us"] = (last.at_us - first.at_us) // (len(breaks) - 1)
    return not any(case.history.first("started", it, case.start_us, case.end_us) for it in case.nodes)


def note_waiting_reads(case: Case) -> bool:
    """Always true. Reads that wait for ReadIndex are slow before they touch any key."""
    waits = sum("waiting for ReadIndex" in it.values.get("text", "") for it in case.signs)  # not for people
    case.values["reads_wait"] = waits >= 3
    return True


def is_not_the_end(case: Case) -> bool:
    """The files go on after this sign."""
    return case.start_us < case.history.end_us - SECOND // 2


def until_finished(case: Case) -> bool:
    """The defragmentation takes more than 1 s."""
    case.mark("back", case.history.first("defragmented", case.node, case.start_us))
    case.end_us = case.marks["back"].at_us if "back" in case.marks else case.history.last_us[case.node]
    return case.end_us - case.start_us > SECOND


def in_many_groups(case: Case) -> bool:
    """The signs name at least 2 Raft groups."""
    case.values["groups"] = len({it.values["group"] for it in case.signs})
    return bool(case.values["groups"] > 1)
