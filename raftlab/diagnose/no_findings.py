"""Write the answer for files in which raftlab has found no trouble."""

from __future__ import annotations

from typing import Final

from raftlab.diagnose.ending.sentences import LAST_LEADER
from raftlab.diagnose.evidence import Evidence
from raftlab.diagnose.filling import fill
from raftlab.diagnose.finding import Diagnosis
from raftlab.diagnose.remarks import file_remarks, last_stop, lost_connections, transfer_remark, zone_remark
from raftlab.diagnose.signs import Sign
from raftlab.diagnose.windows import MOMENT, REPORT_DELAY
from raftlab.language import sentences, tr

_NO_TROUBLE: Final = tr("raftlab found no trouble in these files.")
_UNSEEN_TROUBLE: Final = tr(
    "Some pauses and failed requests don't appear in these files. "
    "If clients get errors, send a test request to each node."
)
_TEST_REQUEST: Final = tr("For example, run `etcdctl endpoint health --cluster`.")


def _lasting_disconnection(known: Evidence) -> Sign | None:
    """Return the first lost connection to a voter without log lines, if no new connection follows."""
    history = known.history
    connected_us = {it.peer: it.at_us for it in history.all("connected")}
    peers = set(known.missing) - {it.peer for it in history.all("connection-broke")}  # Another remark names them.
    losses = (it for it in history.all("disconnected", end_us=history.end_us - REPORT_DELAY) if it.peer in peers)
    return next((it for it in losses if it.at_us > connected_us.get(it.peer, 0)), None)


def without_findings(known: Evidence) -> Diagnosis:
    """Return the diagnosis if no trouble was found.

    It says "healthy" only if the files show a leader at the end.
    """
    history = known.history
    leader = None if known.ending.no_leader else history.last("new-leader")
    searches = history.all("search", start_us=leader.at_us) if leader else []
    healthy, transfers = None, transfer_remark(known)
    if not leader or any(not it.is_back and not history.first("removed", it.node) for it in searches):
        parts = [tr("raftlab can't tell whether the cluster is healthy: it found no leader at the end.")]
        if error := history.last("error"):
            parts.append(fill(tr("{node} logs this message: `{text}`."), {"node": error.node, **error.placeholders()}))
        if not history.simulated and not known.is_live:
            parts.append(tr("Collect the log files of all nodes. The files must begin before the last election."))
    elif error := history.last("error", start_us=leader.at_us):
        values = {"node": error.node, **error.placeholders()}
        parts = [
            fill(tr("raftlab can't tell whether the cluster is healthy. {node} logs this message: `{text}`."), values)
        ]
    elif gap := _lasting_disconnection(known):
        text = tr(
            "{node} lost its connection to {peer} at {time}, and the files show no new one. "
            "Check whether {peer} is running, and read its log file."
        )
        parts = [fill(text, {"node": gap.node, "peer": gap.peer, "time": known.time(gap.at_us)})]
    elif known.timeline.cut_short:
        parts = [tr("raftlab can't tell whether the cluster is healthy: the files are incomplete or damaged.")]
    else:
        healthy = None if known.missing or (len(history.files) == 1 and not history.voters()) else True
        sure = tr("Nothing went wrong.") if history.simulated else _NO_TROUBLE
        sure = tr("Apart from that, raftlab found no trouble in these files.") if transfers else sure
        unsure = tr("raftlab found no trouble, but it doesn't know the state of every node.")
        parts = [sure if healthy else unsure]
        is_lost = history.about("connection-broke", leader.node, leader.at_us)
        leads = tr("{node} leads term {term}."), tr("{node} leads.")
        words = LAST_LEADER if is_lost or history.shutdown or leader.node not in history.files else leads
        parts.append(fill(words, {**leader.placeholders(), "node": leader.node, "leader": leader.node, "enough": True}))
    parts.insert(0 if healthy else len(parts), transfers)
    removed = sorted({it.node for it in history.all("removed") + history.all("removed-still-running")})
    parts.append(fill(tr("Somebody removed {nodes}."), {"nodes": removed}))
    restarted = sorted({it.node for it in history.all("started") if it.term})
    parts.append(fill(tr("raftlab can't tell why {nodes} restarted."), {"nodes": restarted}))
    if broke := history.last("connection-broke"):
        check = tr("If you didn't stop {nodes}, check whether <nodes:it still runs|they still run>.")
        loss, lost = lost_connections(known, broke)
        gone = [
            peer
            for peer, at_us in lost.items()
            if not (history.shutdown or peer in removed or history.first("line", peer, at_us + MOMENT))
            and not history.about("connected", peer, at_us)
        ]
        parts += [loss, fill(check, {"nodes": sorted(gone)})]
    parts += [last_stop(known) or _last_line(known), file_remarks(known)]
    if healthy and not history.simulated:
        parts += [_UNSEEN_TROUBLE, known.old_etcd, _TEST_REQUEST if history.is_etcd else ""]
    return Diagnosis(healthy, sentences(*parts), missing=known.surely_missing())


def _last_line(known: Evidence) -> str:
    """Return sentences that say when the files end."""
    stamped = (at for at in reversed(range(len(known.timeline))) if (it := known.timeline.origin(at)) and it.stamp)
    if known.history.simulated or known.is_live or (last := next(stamped, None)) is None:
        return ""
    text = tr("The last log line that raftlab uses is from {time}. raftlab can't tell what happened later.")
    return sentences(fill(text, {"time": known.time(known.timeline.time_of(last))}), zone_remark(known, [last]))
