"""Write the answer for files in which raftlab has found no trouble."""

from __future__ import annotations

from typing import Final

from raftlab.diagnose.ending.sentences import LAST_LEADER
from raftlab.diagnose.evidence import Evidence
from raftlab.diagnose.filling import fill
from raftlab.diagnose.finding import Diagnosis
from raftlab.diagnose.history import UNNAMED, ClusterHistory, is_majority
from raftlab.diagnose.outcome import comeback
from raftlab.diagnose.remarks import file_remarks, last_stop, lost_connections, lost_nodes, transfer_remark, zone_remark
from raftlab.diagnose.signs import Sign
from raftlab.diagnose.windows import MOMENT, REPORT_DELAY, SLACK
from raftlab.language import sentences, tr

_NO_TROUBLE: Final = tr("raftlab found no trouble in these files.")
_UNSEEN_TROUBLE: Final = tr(
    "A node doesn't log every pause or every failed request. If clients get errors, send a test request to each node."
)
_ONLY_REMOVED: Final = tr(
    "Somebody removed {nodes} from the cluster. "
    "To see the state of the cluster, give raftlab the log files of the other nodes."
)
_TEST_REQUEST: Final = tr("For example, run `etcdctl endpoint health --cluster`.")
_NEW_CLUSTER: Final = tr("These files begin with a new, empty cluster. That is trouble only if you expected old data.")
_OLD_ALARM: Final = tr(
    "An alarm from before these files can still be on, because a restart doesn't end it. "
    "To check this, run `etcdctl alarm list`."
)


def _lasting_disconnection(known: Evidence) -> Sign | None:
    """Return the first lost connection to a voter without log lines, if no new connection follows."""
    history = known.history
    connected_us = {it.peer: it.at_us for it in history.all("connected")}
    peers = set(known.missing) - {it.peer for it in history.all("connection-broke")}  # Another remark names them.
    losses = (it for it in history.all("disconnected", end_us=history.end_us - REPORT_DELAY) if it.peer in peers)
    return next((it for it in losses if it.at_us > connected_us.get(it.peer, 0)), None)


def without_findings(known: Evidence) -> Diagnosis:
    """Return the diagnosis if no trouble was found. It says "healthy" only if the files show a leader at the end."""
    history, transfers = known.history, transfer_remark(known)
    leader = _lasting_leader(known)
    doubt = _doubt(known, leader) if leader else _no_leader(known)
    facts = sentences(_other_events(known), last_stop(known) or _last_line(known), file_remarks(known))
    if history.is_etcd and history.files and history.gone().issuperset(history.files):
        removal = fill(_ONLY_REMOVED, {"nodes": history.files})
        return Diagnosis(None, sentences(removal, doubt, _last_line(known)), missing=known.surely_missing())
    if doubt or not leader:
        return Diagnosis(None, sentences(doubt, transfers, facts), missing=known.surely_missing())
    if unlisted := _working_again(history, in_old_cluster=False):
        text = tr(
            "Check that there aren't two separate clusters. {nodes} <nodes:runs|run> again after a removal, "
            "but the other log files don't list <nodes:it as a voter|them as voters>."
        )
        return Diagnosis(None, sentences(fill(text, {"nodes": unlisted}), facts))
    leads = _who_leads(history, leader)
    if known.missing or leader.node in _perhaps_down(known) or (len(history.files) == 1 and not history.voters()):
        unsure = tr("raftlab found no trouble, but it doesn't know the state of every node.")
        return Diagnosis(None, sentences(unsure, leads, transfers, facts), missing=known.surely_missing())
    if history.simulated:
        return Diagnosis(True, sentences(tr("Nothing went wrong."), leads, facts))
    verdict = tr("Apart from that, raftlab found no trouble in these files.") if transfers else _NO_TROUBLE
    test = sentences(_UNSEEN_TROUBLE, known.old_etcd, _TEST_REQUEST if history.is_etcd else "")
    return Diagnosis(True, sentences(transfers, verdict, leads, facts, _before_the_files(history), test))


def _before_the_files(history: ClusterHistory) -> str:
    """If each etcd node's file begins with a start, say which earlier trouble the files can't show."""
    firsts = (history.first("started", it) for it in history.files)
    starts = [it for it in firsts if it and not history.last_with_leader(it.node, it.at_us)]
    if not history.is_etcd or len(starts) < len(history.files):
        return ""
    if all(it.has_no_data for it in starts):  # A node that joins an older cluster first follows its leader.
        win = history.first("leads")
        return _NEW_CLUSTER if win and not history.last_with_leader(win.node, win.at_us - 1) else ""
    return _OLD_ALARM if all(it.term for it in starts) else ""


def _lasting_leader(known: Evidence) -> Sign | None:
    """Return the last leader's win, unless it has lost its role, or a node of the cluster still looks for a leader."""
    history = known.history
    leader = None if known.ending.no_leader else history.last("new-leader")
    searches = history.all("search", start_us=leader.at_us) if leader else []
    return None if any(not it.is_back and not history.first("removed", it.node) for it in searches) else leader


def _no_leader(known: Evidence) -> str:
    """Say that the files show no leader at the end, and quote their last error."""
    parts = [tr("raftlab can't tell whether the cluster is healthy: the files show no leader at the end.")]
    if error := known.history.last("error"):
        parts.append(fill(tr("{node} logs this message: `{text}`."), {"node": error.node, **error.placeholders()}))
    if known.timeline.header.source == "etcd-wal":
        parts.append(tr("WAL files don't store the roles of the nodes. Also give raftlab etcd's text log files."))
    elif not known.history.simulated and not known.is_live:
        parts.append(tr("Collect the log files of all nodes. The files must begin before the last election."))
    return sentences(*parts)


def _doubt(known: Evidence, leader: Sign) -> str:
    """Say why the cluster can have trouble although it has a leader. Return "" if there is no such reason."""
    if error := known.history.last("error", start_us=leader.at_us):
        text = tr("raftlab can't tell whether the cluster is healthy. {node} logs this message: `{text}`.")
        return fill(text, {"node": error.node, **error.placeholders()})
    if loss := _lasting_disconnection(known):
        text = tr(
            "{node} lost its connection to {peer} at {time}, and the files show no new one. "
            "Check whether {peer} is running, and read its log file."
        )
        return fill(text, {"node": loss.node, "peer": loss.peer, "time": known.time(loss.at_us)})
    if (signal := known.history.shutdown) and _seems_unfinished(known.history, signal):
        text = tr(
            "{node} began to shut down, but the files don't show that it finished. "
            "Check whether its process still runs. During a shutdown, requests to {node} can fail."
        )
        return fill(text, {"node": signal.node})
    if known.history.is_etcd and is_majority(known.history.gone(), known.history.files):
        return tr(
            "raftlab can't tell whether the cluster is healthy: most nodes in these files were removed. "
            "If nobody planned this, check whether the leader was started with `--force-new-cluster`."
        )
    if known.timeline.cut_short:
        return tr("raftlab can't tell whether the cluster is healthy: the files are incomplete or damaged.")
    return ""


def _seems_unfinished(history: ClusterHistory, signal: Sign) -> bool:
    """Return whether the shutdown after this signal seems to go on. The other nodes would log its end."""
    has_left = history.about("connection-broke", signal.node, signal.at_us - SLACK)
    return len(history.files) > 1 and not has_left and all(it.position <= signal.position for it in history.signs)


def _who_leads(history: ClusterHistory, leader: Sign) -> str:
    """Name the leader. Call it only the last known leader if it can have stopped."""
    is_lost = history.about("connection-broke", leader.node, leader.at_us)
    if is_lost or history.shutdown or leader.node not in history.files:
        return fill(LAST_LEADER, {"leader": leader.node, "enough": True})
    return fill((tr("{node} leads term {term}."), tr("{node} leads.")), {"node": leader.node, "term": leader.term})


def _working_again(history: ClusterHistory, *, in_old_cluster: bool) -> list[str]:
    """Return the removed nodes that later work in their old cluster, or those that work in another cluster."""
    last_us = {it.node: it.at_us for it in history.all("removed")}
    voters = {node for it in history.files if it not in last_us for node in history.voters(it)}
    back = [node for node, at_us in last_us.items() if voters and comeback(history, node, at_us)]
    leaders = {node: {it.peer for it in history.all("follows", node, last_us[node])} for node in back}
    return sorted(node for node in back if bool({node, *leaders[node]} & voters) == in_old_cluster)


def _other_events(known: Evidence) -> str:
    """Return sentences about removals, restarts and broken connections."""
    history = known.history
    removed = sorted({it.node for it in history.all("removed") + history.all("removed-still-running")})
    unnamed = [it for it in removed if it.startswith(UNNAMED)]  # `removed` can also have the IDs of these nodes.
    keep = tr(
        "Somebody removed {nodes}. "
        "If you didn't expect this, keep <nodes:its|their> data, even if etcd tells you to delete it."
    )
    restarted = sorted({it.node for it in history.all("started") if it.term})
    parts = [
        fill(keep if history.is_etcd else tr("Somebody removed {nodes}."), {"nodes": unnamed or removed}),
        fill(
            tr("{nodes} joined the cluster again after <nodes:its|their> removal."),
            {"nodes": _working_again(history, in_old_cluster=True)},
        ),
        fill(tr("raftlab can't tell why {nodes} restarted."), {"nodes": restarted}),
    ]
    if broke := history.last("connection-broke"):
        check = tr("If you didn't stop {nodes}, check whether <nodes:it still runs|they still run>.")
        parts += [lost_connections(known, broke), fill(check, {"nodes": _perhaps_down(known)})]
    return sentences(*parts)


def _perhaps_down(known: Evidence) -> list[str]:
    """Return the nodes that show no sign of life after their connections broke, unless somebody has removed them."""
    history = known.history
    if history.shutdown or not (broke := history.last("connection-broke")):
        return []
    lost_us = lost_nodes(history, broke)
    removed = {it.node for it in history.all("removed") + history.all("removed-still-running")}
    heard = {it for it, at_us in lost_us.items() if history.first("line", it, at_us + MOMENT)}
    heard |= {it for it, at_us in lost_us.items() if history.about("connected", it, at_us)}
    return sorted(set(lost_us).difference(removed, heard))


def _last_line(known: Evidence) -> str:
    """Return sentences that say when the files end."""
    stamped = (at for at in reversed(range(len(known.timeline))) if (it := known.timeline.origin(at)) and it.stamp)
    if known.history.simulated or known.is_live or (last := next(stamped, None)) is None:
        return ""
    text = tr("The last log line that raftlab uses is from {time}. raftlab can't tell what happened later.")
    return sentences(fill(text, {"time": known.time(known.timeline.time_of(last))}), zone_remark(known, [last]))
