"""Write the remarks below the findings, for example about missing files and leadership transfers."""

from __future__ import annotations

import re
from collections.abc import Sequence
from pathlib import PurePath
from typing import Final

from msgspec.structs import asdict

from raftlab.core.model import is_etcd_id
from raftlab.diagnose.case import handover_proof, is_handover
from raftlab.diagnose.changes import has_returned
from raftlab.diagnose.ending.sentences import SAME_TERM
from raftlab.diagnose.ending.splits import shared_term
from raftlab.diagnose.ending.support import unreached_voters
from raftlab.diagnose.evidence import Evidence
from raftlab.diagnose.filling import fill, node_words
from raftlab.diagnose.finding import Finding
from raftlab.diagnose.history import UNNAMED, ClusterHistory, is_majority
from raftlab.diagnose.playbook import kinds_with
from raftlab.diagnose.signs import Sign
from raftlab.diagnose.windows import ELECTION_TIMEOUT, JUST_BEFORE, LAST_MOMENT, MOMENT, SLACK
from raftlab.language import sentences, tr, tr_as
from raftlab.view.clock_words import clock_sentences

_TIME_ZONE: Final = re.compile(r"[+-](?!00:?00)\d\d:?\d\d$")


def unused_voter_warning(known: Evidence) -> str:
    """Return a warning if an added voter has never answered, and so the cluster needs every other node."""
    ending, unused = known.ending, list(known.unused_voters())
    others_run = ending.leader and ending.enough and not (ending.down or ending.shutdown)
    if not (others_run and len(unused) == 1 and ending.unreached == unused):
        return ""
    rest = known.voters.difference(unused)
    if not is_majority(rest, known.voters) or known.has_reserve(rest) or known.has_learners() or known.has_alarm():
        return ""
    text = tr(
        "{node} is still a voter, but the files show no connection to it. If one more node fails, nobody can write."
    )
    return fill(text, {"node": unused[0]})


def side_facts(known: Evidence, findings: Sequence[Finding]) -> str:
    """Return sentences about events that are no finding, such as a leadership transfer or a removed node."""
    history = known.history
    if history.simulated:
        return ""
    is_known = any(it.kind in kinds_with("removal") for it in findings)
    removed = set() if is_known else {it for it in history.gone() if not has_returned(history, it)}
    removal = fill(
        tr("The files also show that {nodes} <nodes:was|were> removed from the cluster."), {"nodes": sorted(removed)}
    )
    if len(removed) == 1 and any(removed == {*it.membership.new_voter} for it in known.outcomes):
        removal = fill(tr("The new node, {node}, was removed from the cluster."), {"node": min(removed)})
    named = {*history.files, *(node for it in findings for node in it.nodes)}
    broke = history.last("connection-broke", start_us=history.end_us - LAST_MOMENT)
    loss = lost_connections(known, broke) if broke and broke.peer not in named else ""
    same_term = fill(SAME_TERM, asdict(shared)) if (shared := shared_term(history)) else ""
    stop = last_stop(known) if known.surely_missing() else ""  # Voters without log files can still be running.
    transfer = transfer_remark(known, findings[0].from_us)
    warnings = _missed_writes_warning(known), _cut_wal_warning(known), _ended_split_warning(known)
    return sentences(*warnings, same_term, transfer, stop, loss, removal)


def _cut_wal_warning(known: Evidence) -> str:
    """Return a sentence with the etcd nodes that have cut off the damaged end of their WAL."""
    if not (repairs := known.history.all("wal-repaired")):
        return ""
    text = tr(
        "{nodes} found a damaged record in the Raft log on disk, and dropped the log from this record on. "
        "{node} logged this at {time} ({line}). "
        "After a power failure or a failed write, this is usually harmless. "
        "But a faulty disk can lose confirmed writes in this way. "
        "etcd keeps the old file, with the ending `.broken`."
    )
    time, line = _cited(known, repairs[0])
    return fill(
        text, {"nodes": sorted({it.node for it in repairs}), "node": repairs[0].node, "time": time, "line": line}
    )


def _ended_split_warning(known: Evidence) -> str:
    """Return a sentence about nodes that each led their own cluster at the same time, but no longer do."""
    history, nodes = known.history, set[str]()
    for win in history.all("leads") if history.is_etcd and not known.ending.is_split else ():
        # A killed node logs nothing. So only a later signal proves that a node still ran at this time.
        alone = [it.node for it in history.lone_leaders(win.at_us)]
        running = [it for it in alone if (end := history.first("down", it, win.at_us)) and end.is_signal]
        nodes.update(alone if len(running) > 1 else ())
    text = tr("For a while, {nodes} each led a separate cluster. Their old data directories can have different keys.")
    return fill(text, {"nodes": sorted(nodes)})


def _missed_writes_warning(known: Evidence) -> str:
    """Return a warning if the last leader stays down, and has still led while running voters had no leader."""
    history = known.history
    win = history.last("new-leader")
    down = history.first("down", win.node, win.at_us) if win else None
    if history.simulated or not (win and down and history.final_stop(win.node)):
        return ""
    # Sometimes only a new start shows the stop. The lines of this start don't come from a leader.
    end = history.first("flags", win.node, win.at_us, down.at_us) or down
    led = history.last("line", win.node, win.at_us, end.at_us - MOMENT)
    if not led or history.has_stepped_down(led.node, led.at_us + 1):
        return ""
    # A leader without a majority steps down within ELECTION_TIMEOUT, so a shorter time proves nothing.
    running = history.not_down_at_the_end(sorted(known.voters))
    searches = (history.last("search", it, end_us=led.at_us - ELECTION_TIMEOUT) for it in running)
    behind = {it.node: it.at_us for it in searches if it and not it.is_back}
    if not behind:
        return ""
    text = tr(
        "From {time} on, {nodes} had no leader, but {leader} still led at {led}. "
        "So {nodes} can lack confirmed writes: keep the disks of {others}."
    )
    nodes = {"nodes": list(behind), "leader": led.node, "others": sorted(known.voters.difference(behind))}
    return fill(text, nodes | {"time": known.time(max(behind.values())), "led": known.time(led.at_us)})


def lost_nodes(history: ClusterHistory, last: Sign) -> dict[str, int]:
    """Return the nodes whose connections break at the end, each with the time of the last break."""
    return {it.peer: it.at_us for it in history.all("connection-broke", start_us=last.at_us - SLACK) if it.peer}


def lost_connections(known: Evidence, last: Sign) -> str:
    """Return sentences about the connections that break at the end."""
    signs = known.history.all("connection-broke", start_us=last.at_us - SLACK)
    text = tr("At {time}, {nodes} <nodes:loses its connection|lose their connections> to {peer}.")
    lost = lost_nodes(known.history, last)
    groups: dict[frozenset[str], list[str]] = {}
    for peer in lost:
        groups.setdefault(frozenset(it.node for it in signs if it.peer == peer), []).append(peer)
    values = (
        {"nodes": sorted(nodes), "peer": sorted(peers), "time": known.time(lost[peers[-1]])}
        for nodes, peers in groups.items()
    )
    return sentences(*(fill(text, it) for it in values))


def transfer_remark(known: Evidence, trouble_us: int = 0) -> str:
    """Return the number of leadership transfers and their times. Leave out a transfer during a shutdown.

    The main trouble begins at `trouble_us`. A single transfer long before this time isn't worth a remark.
    """
    history = known.history
    changes = (it for it in history.all("new-leader") if it.peer not in ("", it.node))
    found = [it for it in changes if is_handover(history, it) and not history.has_begun_to_stop(it.peer, it.at_us)]
    if history.simulated or not found or (len(found) == 1 and found[0].at_us < trouble_us - JUST_BEFORE):
        return ""
    one = tr("At {time}, {old} transferred its leadership to {new}.")
    if found[0].at_us < trouble_us:
        one = tr("Earlier, at {time}, {old} transferred its leadership to {new}. Such a transfer is usually harmless.")
    several = tr(
        "The files show {count} leadership transfers without any sign of a shutdown. "
        "The first was at {time} ({line}): {old} transferred its leadership to {new}. "
        "The last was at {last} ({last_line}). "
        "If you didn't expect these transfers, find out who or what asked for them."
    )
    values = {"count": len(found), "time": known.time(found[0].at_us), "old": found[0].peer, "new": found[0].node}
    if len(found) == 1:
        return fill(one, values)
    (time, line), (last, last_line) = (_cited(known, handover_proof(history, it) or it) for it in (found[0], found[-1]))
    return fill(several, values | {"time": time, "line": line, "last": last, "last_line": last_line})


def _cited(known: Evidence, sign: Sign) -> tuple[str, str]:
    """Return the time of an event, and its "file:line". Include the folder only if two files have the same name."""
    step = known.step("", sign, sign.at_us)
    name = PurePath(step.file).name
    others = {known.history.file_of(known.history.last("line", it)) for it in known.history.files} - {step.file}
    file = step.file if any(PurePath(it).name == name for it in others) else name
    return known.time(sign.at_us), f"{file}:{step.line}"


def last_stop(known: Evidence) -> str:
    """Return sentences about a shutdown at the end of the files, or "" if there is none."""
    history, shutdown = known.history, known.history.shutdown
    if not shutdown:
        return ""
    nodes = sorted({it.node for it in history.signs if it.name == "signal" and it.position >= shutdown.position})
    text = tr("A shutdown begins at {time}: {nodes} <nodes:gets|get> a signal to stop. raftlab found no later start.")
    return fill(text, {"time": known.time(shutdown.at_us), "nodes": nodes})


def file_remarks(known: Evidence) -> str:
    """Return the sentences about missing files and corrected clocks."""
    nodes = tr_as("list", " or ").join(map(node_words, known.surely_missing()))
    missing = fill(tr("raftlab found no log lines from {nodes}."), {"nodes": nodes})
    header = known.timeline.header
    text = tr("{file} shows a failed start: the program didn't know the flag `--{flag}`.")
    flags = (fill(text, {"file": file, "flag": flag}) for file, flag in header.unknown_flags.items())
    return sentences(missing, *flags, _missing_start(known), _missing_voters(known), *clock_sentences(header))


def _missing_start(known: Evidence) -> str:
    """Return a warning if a node works after its end. The files then contradict each other, or lack a part."""
    work = next((it.marks["work"] for it in known.history.all("down") if it.has("work")), None)
    text = tr(
        "{node} stops, but {file} shows that it works again later. raftlab found no restart in between. "
        "Check that these files are complete and come from one cluster."
    )
    return fill(text, {"node": work.node, "file": PurePath(known.history.file_of(work)).name}) if work else ""


def _missing_voters(known: Evidence) -> str:
    """Return a warning if one etcd node is down, another doesn't answer, and the files don't show the voters."""
    history = known.history
    if not (history.is_etcd and known.ending.down) or history.voters():
        return ""
    text = tr(
        "Connections to {nodes} have failed too, and raftlab can't tell whether they work again. "
        "The files don't list the voters, so perhaps the cluster has no majority. "
        "If etcd 3.5 runs with `--log-level=warn`, it logs neither voters nor elections."
    )
    peers = {it.peer for it in history.all("unreachable")} - history.gone()
    nodes = unreached_voters(history, peers)
    unnamed = [it for it in history.files if it.startswith(UNNAMED)]  # An ID in `nodes` can belong to such a node.
    return fill(text, {"nodes": nodes}) if len(nodes) > len(unnamed) else ""


def address_remarks(known: Evidence) -> str:
    """Return the address of each node that has neither a name nor a log file, so the user can find its machine."""
    urls = known.timeline.header.peer_urls
    unnamed = (it for it in known.missing if is_etcd_id(it) and it in urls)
    olds = {urls[it]: it for it in known.history.files if it in urls and it not in known.voters}
    texts = tr("The cluster expects {node} at `{url}`."), tr("{node} is probably the new ID of {old}.")
    return sentences(
        *(fill(text, {"node": it, "url": urls[it], "old": olds.get(urls[it])}) for it in unnamed for text in texts)
    )


def owner_remarks(known: Evidence) -> str:
    """Return sentences that say which file belongs to which node, for the nodes that have only an ID."""
    lines = (known.history.first("line", it) for it in known.history.files if is_etcd_id(it))
    files = {it.node: PurePath(at.file).name for it in lines if it and (at := known.timeline.origin(it.position))}
    if known.is_live or len({*known.history.files, *known.missing}) < 2 or len({*files.values()}) < len(files):
        return ""
    return sentences(*(fill(tr("{file} is the log file of {node}."), {"node": it, "file": files[it]}) for it in files))


def alias_remark(known: Evidence, findings: Sequence[Finding]) -> str:
    """Return a warning if the advice has an ID that can belong to the node of one of the files."""
    doubtful = (it for it in known.missing if is_etcd_id(it) and it not in known.surely_missing())
    ids = [it for it in doubtful if any(it in action.mentions for main in findings[:1] for action in main.do_first)]
    nodes = [it for it in known.history.files if it not in known.voters and not _has_logged_its_id(known, it)]
    names = {key: tr_as("list", " or ").join(map(node_words, it)) for key, it in (("ids", ids), ("nodes", nodes))}
    # A start that fails at its port logs no peer URL. Only this error lets the user compare the two addresses.
    errors = (it for node in nodes if ids for it in known.history.all("already-running", node))
    ports = {it.node: it.logged.address for it in errors if "peer listener" in it.logged.text}  # not translated
    text = tr("{node} tried to listen for other nodes at `{address}`.")
    tries = (fill(text, {"node": node, "address": it}) for node, it in ports.items())
    return sentences(fill(tr("Perhaps {ids} is the ID of {nodes}."), names), *tries)


def _has_logged_its_id(known: Evidence, node: str) -> bool:
    """Return whether the node's last start shows its ID. A start that fails early shows none."""
    start = known.history.last("started", node)
    later = known.history.all("line", node, start.at_us + 1) if start else ()
    return bool(start and start.id) and not any(it.name in ("flags", "already-running") for it in later)


def zone_remark(known: Evidence, positions: Sequence[int]) -> str:
    """Return a sentence about the time zone, if the lines of these events don't use UTC."""
    origins = map(known.timeline.origin, positions)
    zone = next((found[0] for it in origins if it and (found := _TIME_ZONE.search(it.stamp))), "")
    return fill(tr("These times are in UTC. The log file uses the time zone {zone}."), {"zone": zone})
