"""Find the values for the placeholders of the playbook, such as `{node}` and `{time}`."""

from __future__ import annotations

import re
from typing import Any

from raftlab.core.model import UNKNOWN, is_etcd_id
from raftlab.diagnose.advice import next_to_add, nodes_with_data, place_of, raft_address
from raftlab.diagnose.case import Case
from raftlab.diagnose.changes import is_added_again, never_answered
from raftlab.diagnose.client_urls import usable_urls
from raftlab.diagnose.ending import has_left
from raftlab.diagnose.evidence import UNTIMED, Evidence, has_whole_seconds
from raftlab.diagnose.filling import node_words
from raftlab.diagnose.history import OLD_NEWS, UNNAMED, ClusterHistory, is_majority
from raftlab.diagnose.outcome import later_restore
from raftlab.diagnose.playbook import kinds_with
from raftlab.diagnose.signs import SECOND, Sign
from raftlab.language import tr, tr_count


def _peer_confirms_its_cluster(history: ClusterHistory, sign: Sign) -> bool:
    """Return whether the peer itself logs the cluster ID that `sign` reports for its address, at about that time."""
    if not (sign.peer and (cluster := sign.values.get("other_cluster"))):
        return False
    lines = history.all("line", sign.peer, sign.at_us - SECOND, sign.at_us + SECOND)
    return any(it.values.get("own_cluster") == cluster for it in lines)


def _times(count: int) -> str:
    return tr_count("once", "{count:,} times", count) if count else ""


def values_of(known: Evidence, case: Case) -> dict[str, Any]:
    """Return all values that the playbook's sentences and conditions can use for this case."""
    history = known.history
    start = history.last("started", case.node, end_us=case.first.at_us)
    known_id = _id_of(known, case, start)
    # A node that stops while it reads its old entries knows only some voters. A working leader knows all of them.
    voters = sorted(known.voters) if known.ending.support.has_majority else case.voters
    running = [name for name in voters if not history.period("down", name, history.end_us)]
    cannot_commit = known.ending.cannot_commit or (bool(voters) and not is_majority(running, voters))
    has_name = case.node not in ("", known_id) and not case.node.startswith(UNNAMED)
    values = {
        "client_url": "", **place_of(case), **case.values,
        "id": known_id or "ID", "name": case.node if has_name else "NAME",
        "node": case.node, "nodes": case.nodes, "others": case.others, "size": len(case.voters),
        "how_many": len(case.nodes), "count": len(case.signs), "times": _times(len(case.signs)),
        "tries": _times(case.values.get("tries", 0)), "length_us": case.end_us - case.start_us,
        "time": known.time(case.start_us), "end": known.time(case.end_us),
        **nodes_with_data(case, voters, running),
        "belongs": case.node not in history.gone() and not has_left(history, case.node),
        "has_log_files": not known.is_live, "cause_unknown": not _is_explained(known, case),
        "cannot_commit": cannot_commit, "enough": not cannot_commit, "several": len(voters) != 1,
        "can_be_down": bool(known.ending.down or known.missing or not voters),
        "still_searches": any(not it.is_back for it in history.all("search", case.node)[-1:]),
        "no_leader_yet": not history.first("new-leader") and bool(start and start.values.get("term") == 0),
    }  # fmt: skip
    values |= raft_address(case, values["peer_url"])
    values["is_raft_port"] = values.get("address", "").endswith(f":{values['raft_port']}")
    values["is_other_port"] = values["raft_port"].isdigit() and not values["is_raft_port"]
    values |= next_to_add(case)
    rest = {*voters} - {case.node}
    values["is_needed"] = bool(rest) and not cannot_commit and not is_majority(running, rest)
    values["is_shut_out"] = known.ending.support.has_majority and known.is_shut_out(case)
    values["rest_is_down"] = {*values.get("rest", ())} <= {*known.ending.down}
    values["all_run"] = {*case.nodes}.isdisjoint({*known.ending.down, *history.gone()})
    if back := case.marks.get("back"):
        values["added_again"] = is_added_again(history, case.node, case.first.at_us, back.at_us)
        values["leads_itself"] = back.peer == case.node
    if all(it.node == case.node for it in known.outcomes if it.kind == case.kind):  # Else the advice names several.
        values["client_url"] = usable_urls(known.timeline.header.client_urls, known.members()).get(case.node, "")
    values["peer_confirms"] = _peer_confirms_its_cluster(history, case.first)
    values["never_a_leader"] = history.never_has_a_leader()
    values.setdefault("group", known.timeline.header.group)
    values["no_other_way"] = not (cannot_commit and values["can_recover"])
    values["region"] = known.region
    _add_line_details(known, case, values)
    also = values.get("also") if case.kind == "new-voter-missing" else None
    if also and len(also) == 1 and never_answered(history, also[0]):
        values["also_url"] = known.timeline.header.peer_urls.get(also[0], "")
    # After a new connection, etcd repeats its last error for a few seconds.
    values["is_old_error"] = bool(back and 0 < case.marks["first"].at_us - back.at_us < OLD_NEWS)
    values["one_try"] = case.values.get("tries") == 1
    values["elections"] = len(case.nodes) == 1 and case.values.get("tries", 0) > 1 and case.values["tries"]
    values["has_recovered"] = _has_recovered(known, case) and not (cannot_commit or values["still_searches"])
    noticed_us = (case.marks[it].at_us for it in ("new_leader", "broke") if case.has(it))
    values["earliest"] = known.time(min((case.start_us, *noticed_us)))
    values["one_moment"] = values["time"] == values["end"]
    for key in [key for key in values if key.endswith("_us")]:
        values[key.removesuffix("_us")] = known.span(values[key])
    _add_marks(known, case, values)
    values["ends_at_once"] = values.get("ends.time") == values["time"]
    return values


def _id_of(known: Evidence, case: Case, start: Sign | None) -> str:
    """Return the ID of the node, or "" if it is unknown. `start` is the node's last start before the trouble."""
    history = known.history
    node = known.timeline.state(case.first.position).nodes.get(case.node)
    known_id = start.values.get("id") if start else node.id if node and node.id is not UNKNOWN else ""
    known_id = known_id or (case.node if history.is_etcd and is_etcd_id(case.node) else "")
    if known_id == case.node and not is_etcd_id(known_id) and history.first("flags", case.node):
        known_id = ""  # The node has logged its name, but has stopped before it had an ID.
    return known_id


def _add_line_details(known: Evidence, case: Case, values: dict[str, Any]) -> None:
    """Add or correct the values that come from the words of a log line."""
    history = known.history
    values["sender"] = address = values.get("address", "")
    if owner := history.node_at(address):  # The sender can also be a client on the node's machine.
        values["sender"] = tr("{node}'s address {address}", node=node_words(owner), address=address)
    values["setting"] = re.sub(r"^([\d.]+)(m?s)$", r"\1 \2", values.get("setting", ""))
    if "wait_us" in values and (late := case.marks.get("late")):  # The request can be at the end of its second.
        values["wait_us"] -= SECOND * has_whole_seconds(known.timeline, late.position)
    values["lacks_file"] = any("no such file" in it.values.get("text", "") for it in case.signs)  # not translated
    values["is_untimed"] = bool(UNTIMED.search(values.get("error", "")))


def _add_marks(known: Evidence, case: Case, values: dict[str, Any]) -> None:
    """Add the values of each event that the case has marked. For the mark "back", one key is `back.time`."""
    marks, outcome = dict(case.marks), known.outcomes[case]
    if restore := later_restore(case):
        marks["later_restore"] = restore
    if outcome.works_again and outcome.sign:
        marks["works_again"] = outcome.sign
        values["same_id"] = case.node in outcome.nodes
        if (stop := marks.get("stopped")) and stop.node in known.ending.down and not stop.is_back:
            values["still_stopped"] = stop.node
    for mark, sign in marks.items():
        values |= {f"{mark}.{key}": value for key, value in sign.values.items()}
        values |= {mark: sign.node or True, f"{mark}.time": known.time(sign.at_us)}
        values[f"{mark}.is_earliest"] = all(sign.at_us <= it.at_us for it in marks.values())
        values["renamed"] = values.get("renamed") or sign.values.get("renamed", ())


def _has_recovered(known: Evidence, case: Case) -> bool:
    """Return whether the trouble ends after its last event, and its node isn't down or unreachable at the end."""
    back, away = case.marks.get("back"), (*known.ending.down, *known.ending.unreached)
    return bool(back and back.at_us >= case.last.at_us) and case.node not in away


def _is_explained(known: Evidence, case: Case) -> bool:
    """Return whether a cut link or a wrong ID can explain why the node didn't hear the leader."""
    mixed = (it for it in known.outcomes if it.kind in kinds_with("mixes-ids") and case.node in it.nodes)
    is_mixed = any(it.start_us <= case.end_us and case.start_us <= it.end_us for it in mixed)
    return is_mixed or bool(known.history.first("cut", end_us=case.end_us))
