"""Write the remarks below the findings, for example about missing files and the time without a leader."""

from __future__ import annotations

import re
from pathlib import PurePath
from typing import TYPE_CHECKING, Final

from raftlab.core.model import is_etcd_id
from raftlab.diagnose.case import is_handover
from raftlab.diagnose.changes import has_returned
from raftlab.diagnose.ending import SAME_TERM, leaders_of_one_term
from raftlab.diagnose.evidence import Evidence
from raftlab.diagnose.filling import fill
from raftlab.diagnose.finding import Finding
from raftlab.diagnose.history import is_majority
from raftlab.diagnose.periods import Period, has_known_start, periods
from raftlab.diagnose.playbook import kinds_with
from raftlab.diagnose.signs import SECOND, Sign
from raftlab.language import sentences, tr
from raftlab.view.clock_words import clock_sentences

if TYPE_CHECKING:
    from collections.abc import Sequence


_ABOUT_NO_LEADER: Final = ("new-voter-missing", "no-majority")
"""The effect of these kinds says since when there is no leader."""
_TIME_ZONE: Final = re.compile(r"[+-](?!00:?00)\d\d:?\d\d$")


def unused_voter_warning(known: Evidence) -> str:
    """Return a warning if an added voter has never answered, and so the cluster needs every other node."""
    ending, unused = known.ending, list(known.unused_voters())
    others_run = ending.leader and ending.enough and not (ending.down or ending.shutdown)
    if not (others_run and len(unused) == 1 and ending.unreached == unused and _needs_the_rest(known, unused[0])):
        return ""
    text = tr("{node} is still a voter, but no connection to it works. If one more node fails, nobody can write.")
    return fill(text, {"node": unused[0]})


def time_without_leader(known: Evidence, findings: Sequence[Finding]) -> str:
    """Return when and for how long there was no leader. Only the files of a majority can show this."""
    if not is_majority(known.history.files, known.voters) or findings[0].kind == "many-groups":
        return ""
    # The forced node's cluster can have a leader while the old cluster is down. So the gaps hide the real outage.
    if any(it.kind == "forced-new-cluster" for it in findings):
        return ""
    times = periods(known.history, findings, known.timeline.end_us)
    gaps = [it for it in times if it.kind == "gap" and it.to_us - it.from_us >= SECOND]
    is_series = len(gaps) > 1 or findings[0].kind in kinds_with("series")
    if is_series and not any(it.is_stall for it in gaps):  # Short gaps count, too, but transfers don't.
        planned_us = {it.at_us for it in known.history.all("new-leader") if is_handover(known.history, it)}
        gaps = [it for it in times if it.kind == "gap" and (it in gaps or it.to_us not in planned_us)]
    # A gap lies between two leaders. An older leader can still run, such as the leader of a separate cluster.
    leads = [it for it in times if it.kind == "leads"]
    stalls = [it for it in gaps if it.is_stall]
    gaps = [
        gap
        for gap in gaps
        if gap.is_stall or not any(it.from_us < gap.to_us and gap.from_us < it.to_us for it in leads)
    ]
    if not gaps:
        return ""
    length = known.span(sum(it.to_us - it.from_us for it in gaps))
    time, last, end = map(known.time, (gaps[0].from_us, gaps[-1].from_us, gaps[-1].to_us))
    one = tr("The cluster seems to have had no leader for about {length}, until {end}.")
    if gaps[0].to_us + SECOND < findings[0].from_us:
        one = tr("Earlier, the cluster seems to have had no leader for about {length}, until {end}.")
    if not has_known_start(known.history, times, gaps[0]):
        one = tr("The files show no leader for at least {length}, from {time} or earlier to {end}.")
    if stalls:
        one = tr("Nobody could write for about {length}, from {time} to {end}.")
    is_over = any((it.to_us if stalls else it.from_us) >= gaps[-1].to_us for it in leads[-1:])
    if gaps[-1].to_us >= known.history.end_us and not is_over:
        one = tr("From {time} on, the files show no leader for about {length}.")
    several = tr(
        "The cluster had no leader at least {count} times, for at least {length} in total. "
        "The first gap begins at {time}, and the last one at {last}."
    )
    if stalls == gaps:
        several = tr(
            "Nobody could write in {count} periods. Together they last at least {length}. "
            "The first period begins at {time}, and the last at {last}."
        )
    main = findings[0]
    # The ending says that nobody can write, and the effect says since when.
    is_known = known.ending.cannot_commit and main.kind in _ABOUT_NO_LEADER and time in main.named_times
    # A lost majority has its own finding, which says how long nobody could write.
    losses = [it for it in findings if it.kind == "majority-lost" and it.leaderless_us]
    if gaps[0].to_us >= known.history.end_us:
        losses = []  # This gap lasts until the files end, and our sentence must say so.
    is_known = is_known or any(it.from_us <= gaps[0].from_us and gaps[0].to_us <= it.to_us + SECOND for it in losses)
    if (len(gaps) == 1 and is_known) or length in map(known.span, main.leaderless_us):
        return ""  # A finding already says it.
    values = {"count": len(gaps), "length": length, "time": time, "last": last, "end": end}
    return sentences(fill(several if len(gaps) > 1 else one, values), _other_stop(known, main, gaps))


def _other_stop(known: Evidence, main: Finding, gaps: list[Period]) -> str:
    """If the only gap begins when the leader stops, and the main finding is about other nodes, name the leader."""
    at_us = gaps[0].from_us
    leader = known.history.last("new-leader", end_us=at_us)
    if len(gaps) > 1 or not leader or not main.nodes or leader.node in main.nodes:
        return ""
    stop = known.history.last("down", leader.node, at_us - SECOND // 2, at_us + SECOND // 2)
    if not stop or "unseen" in stop.values:
        return ""
    return fill(tr("This period begins when leader {node} stops."), {"node": leader.node})


def side_facts(known: Evidence, findings: Sequence[Finding]) -> str:
    """Return sentences about events that are no finding, such as a leadership transfer or a removed node."""
    history = known.history
    if history.simulated:
        return ""
    is_known = any(it.kind in kinds_with("removal") for it in findings)
    removed = set() if is_known else {it for it in history.gone() if not has_returned(history, it)}
    removal = fill(tr("{nodes} <nodes:was|were> removed from the cluster."), {"nodes": sorted(removed)})
    named = {*history.files, *(node for it in findings for node in it.nodes)}
    broke = history.last("connection-broke", start_us=history.end_us - SECOND // 2)
    loss = lost_connections(known, broke)[0] if broke and broke.peer not in named else ""
    same_term = fill(SAME_TERM, leaders_of_one_term(history))
    stop = last_stop(known) if known.surely_missing() else ""  # Voters without log files can still be running.
    return sentences(same_term, transfer_remark(known, findings[0].from_us), stop, loss, removal)


def lost_connections(known: Evidence, last: Sign) -> tuple[str, dict[str, int]]:
    """Return a sentence about the connections that break at the end, and the time at which each node is lost."""
    signs = known.history.all("connection-broke", start_us=last.at_us - SECOND)
    text = tr("Just before the files end, {nodes} <nodes:loses its connection|lose their connections> to {peer}.")
    observers = {peer: {it.node for it in signs if it.peer == peer} for peer in {it.peer for it in signs}}
    lost = {it.peer: it.at_us for it in signs if it.peer and observers[it.peer] == observers[last.peer]}
    return fill(text, {"nodes": sorted(observers[last.peer]), "peer": sorted(lost)}), lost


def transfer_remark(known: Evidence, trouble_us: int = 0) -> str:
    """Return the number of leadership transfers and their times. Leave out a transfer during a shutdown.

    The main trouble begins at `trouble_us`.
    """
    history = known.history
    changes = (it for it in history.all("new-leader") if it.peer not in ("", it.node))
    found = [it for it in changes if is_handover(history, it) and not history.period("down", it.peer, it.at_us)]
    if history.simulated or not found or (len(found) == 1 and found[0].at_us < trouble_us - 10 * SECOND):
        return ""
    one = tr("At {time}, {old} transferred its leadership to {new}.")
    if found[0].at_us < trouble_us:
        one = tr("Before this trouble, at {time}, {old} transferred its leadership to {new}.")
    several = tr(
        "The files show {count} leadership transfers that no shutdown explains. "
        "The first was at {time}: {old} transferred its leadership to {new}. The last was at {last}. "
        "If you didn't expect these transfers, find out who or what asked for them."
    )
    values = {"count": len(found), "time": known.time(found[0].at_us), "old": found[0].peer, "new": found[0].node}
    return fill(several if len(found) > 1 else one, values | {"last": known.time(found[-1].at_us)})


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
    missing = fill(tr("raftlab found no log lines from {nodes}."), {"nodes": list(known.surely_missing())})
    return sentences(missing, _missing_start(known), *clock_sentences(known.timeline.header))


def _missing_start(known: Evidence) -> str:
    """Return a warning if a node works after its end. The files then contradict each other, or lack a part."""
    work = next((it.marks["work"] for it in known.history.all("down") if it.has("work")), None)
    text = tr(
        "{node} stops, but works again in {file}, and raftlab found no start between. "
        "Check that these files are complete and come from one cluster."
    )
    return fill(text, {"node": work.node, "file": PurePath(known.history.file_of(work)).name}) if work else ""


def address_remarks(known: Evidence) -> str:
    """Return the address of each node that has neither a name nor a log file, so the user can find its machine."""
    urls, text = known.timeline.header.peer_urls, tr("The cluster expects {node} at `{url}`.")
    unnamed = (it for it in known.surely_missing() if is_etcd_id(it) and it in urls)
    return sentences(*(fill(text, {"node": it, "url": urls[it]}) for it in unnamed))


def owner_remarks(known: Evidence) -> str:
    """Return sentences that say which file belongs to which node, for the nodes that have only an ID."""
    lines = (known.history.first("line", it) for it in known.history.files if is_etcd_id(it))
    files = {it.node: PurePath(at.file).name for it in lines if it and (at := known.timeline.origin(it.position))}
    if known.is_live or len({*known.history.files, *known.missing}) < 2 or len({*files.values()}) < len(files):
        return ""
    return sentences(*(fill(tr("{node} wrote {file}."), {"node": it, "file": files[it]}) for it in files))


def zone_remark(known: Evidence, positions: Sequence[int]) -> str:
    """Return a sentence about the time zone, if the lines of these events don't use UTC."""
    origins = map(known.timeline.origin, positions)
    zone = next((found[0] for it in origins if it and (found := _TIME_ZONE.search(it.stamp))), "")
    return fill(tr("These times are in UTC. The log file uses the time zone {zone}."), {"zone": zone})


def _needs_the_rest(known: Evidence, failed: str) -> bool:
    """Return whether, without this voter, writes are possible only if every other node works."""
    return failed in known.voters and len(known.voters) in (3, 4) and not (known.has_learners() or known.has_alarm())
