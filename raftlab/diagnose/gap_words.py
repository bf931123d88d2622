"""Write the remark that says when the cluster had no leader. Such a time is called a gap."""

from __future__ import annotations

from collections.abc import Sequence
from itertools import pairwise
from typing import Final

from raftlab.diagnose.case import is_handover
from raftlab.diagnose.evidence import Evidence
from raftlab.diagnose.filling import fill
from raftlab.diagnose.finding import Finding
from raftlab.diagnose.history import ClusterHistory, is_majority
from raftlab.diagnose.periods import Period, has_known_start, periods
from raftlab.diagnose.playbook import kinds_with
from raftlab.diagnose.windows import ELECTION_TIME, REPORT_DELAY, SECOND, SLACK, START_TIME
from raftlab.language import sentences, tr

_ABOUT_NO_LEADER: Final = ("new-voter-missing", "no-majority")
"""The effect of these kinds says since when there is no leader."""
_LONG_GAP: Final = SECOND
"""A single time without a leader is worth a remark only from this length on."""
_STOP_AND_GAP: Final = SECOND // 2
"""A leader's stop has caused a gap if both begin at most this far apart."""


def time_without_leader(known: Evidence, findings: Sequence[Finding]) -> str:
    """Return when and for how long there was no leader. Only the files of a majority can show this."""
    main = findings[0]
    if not is_majority(known.history.files, known.voters) or main.kind == "many-groups":
        return ""
    # The forced node's cluster can have a leader while the old cluster is down. So the gaps hide the real outage.
    if any(it.kind == "forced-new-cluster" for it in findings):
        return ""
    all_periods = periods(known.history, findings, known.timeline.end_us)
    gaps = _gaps_to_report(known.history, main, all_periods)
    if not gaps or any(known.has_untimed_stop(it.from_us) for it in gaps):
        return ""
    length = known.span(sum(it.to_us - it.from_us for it in gaps))
    if (len(gaps) == 1 and _is_in_a_finding(known, findings, gaps[0])) or length in map(known.span, main.leaderless_us):
        return ""
    if len(gaps) == 1 and (total := _after_lost_majority(known, findings, gaps[0])):
        return total
    time, last, end = map(known.time, (gaps[0].from_us, gaps[-1].from_us, gaps[-1].to_us))
    text = _for_several_gaps(gaps) if len(gaps) > 1 else _for_one_gap(known.history, main, all_periods, gaps[0])
    values = {"count": len(gaps), "length": length, "time": time, "last": last, "end": end}
    has_end = len(gaps) > 1 and gaps[-1].to_us < known.history.end_us and _is_over(all_periods, gaps[-1])
    ending = tr("It ended at about {end}.", end=end) if has_end else ""
    return sentences(fill(text, values), ending, _other_stop(known, main, gaps), _short_runs(known.history, main, gaps))


def time_without_majority(known: Evidence, findings: Sequence[Finding]) -> str:
    """Return when too few nodes were running, if only a later finding says so."""
    losses = (it for it in findings if it.kind == "majority-lost" and it.leaderless_us)
    loss = max(losses, key=lambda it: it.to_us - it.from_us, default=None)
    if not loss or findings[0].leaderless_us or known.ending.cannot_commit:
        return ""
    text = tr("From about {time} on, nobody could write for at least {length}, because too few nodes were running.")
    if loss.to_us + START_TIME < findings[0].from_us:
        text = tr(
            "Earlier, from about {time} on, nobody could write for at least {length}, "
            "because too few nodes were running."
        )
    if any(known.history.rival_of(it, loss.from_us) for it in loss.nodes):  # The rival can have accepted writes.
        text = tr("From about {time} on, the old cluster had no majority for at least {length}.")
    return fill(text, {"time": known.time(loss.from_us), "length": known.span(loss.to_us - loss.from_us)})


def earlier_lost_majority(known: Evidence, findings: Sequence[Finding]) -> str:
    """Say that the main trouble began without a majority, if nobody can write at the end of the files."""
    for it in findings[1:] if known.ending.cannot_commit else ():
        if it.kind == "majority-lost" and it.from_us + SLACK < findings[0].from_us <= it.to_us:
            text = tr("At about {time}, the cluster had already lost its majority.")
            return fill(text, {"time": known.time(it.from_us)})
    return ""


def _gaps_to_report(history: ClusterHistory, main: Finding, all_periods: list[Period]) -> list[Period]:
    """Return the long times without a leader. In a series, short ones count too, unless they are transfers."""
    all_periods = [it for it in all_periods if it.to_us >= main.from_us or not _is_a_first_election(history, it)]
    gaps = [it for it in all_periods if it.kind == "gap" and it.to_us - it.from_us >= _LONG_GAP]
    is_series = len(gaps) > 1 or main.kind in kinds_with("series")
    if is_series and not any(it.is_stall for it in gaps):
        planned_us = {it.at_us for it in history.all("new-leader") if is_handover(history, it)}
        gaps = [it for it in all_periods if it.kind == "gap" and (it in gaps or it.to_us not in planned_us)]
    # A gap lies between two leaders. An older leader can still run, such as the leader of a separate cluster.
    leads = [it for it in all_periods if it.kind == "leads"]

    def has_leader(gap: Period) -> bool:
        return any(it.from_us < gap.to_us and gap.from_us < it.to_us for it in leads)

    return [it for it in gaps if it.is_stall or not has_leader(it)]


def _is_a_first_election(history: ClusterHistory, period: Period) -> bool:
    """Return whether this is a gap in the first seconds of a new cluster. Such a gap needs no fault."""
    win = history.first("new-leader")
    if period.kind != "gap" or not win or period.to_us > win.at_us + START_TIME:
        return False
    starts = history.all("started", end_us=period.to_us)
    return bool(starts) and all(it.has_no_data for it in starts) and not history.first("down", end_us=period.to_us)


def _is_in_a_finding(known: Evidence, findings: Sequence[Finding], gap: Period) -> bool:
    """Return whether a finding already tells the reader about this time without a leader."""
    main = findings[0]
    # The ending says that nobody can write, and the effect says since when.
    if known.ending.cannot_commit and main.kind in _ABOUT_NO_LEADER and known.time(gap.from_us) in main.named_times:
        return True
    if gap.to_us >= known.history.end_us:
        return False  # This gap lasts until the files end, and our sentence must say so.
    # A lost majority has its own finding, which says how long nobody could write.
    losses = (it for it in findings if it.kind == "majority-lost" and it.leaderless_us)
    return any(it.from_us <= gap.from_us and gap.to_us <= it.to_us + SLACK for it in losses)


def _after_lost_majority(known: Evidence, findings: Sequence[Finding], gap: Period) -> str:
    """If the gap continues a time without a majority, describe both as one interruption. Otherwise return ""."""
    losses = (it for it in findings if it.kind == "majority-lost" and it.leaderless_us)
    loss = next((it for it in losses if it.from_us <= gap.from_us <= it.to_us < gap.to_us), None)
    if not loss or gap.to_us >= known.history.end_us:
        return ""
    if gap.to_us <= loss.to_us + ELECTION_TIME and (times := time_without_majority(known, findings)):
        return times  # A later finding gives almost the same length, and two numbers would confuse the reader.
    return tr(
        "For about {length}, from {time} to {end}, probably no leader had a majority.",
        length=known.span(gap.to_us - loss.from_us),
        time=known.time(loss.from_us),
        end=known.time(gap.to_us),
    )


def _is_over(all_periods: list[Period], gap: Period) -> bool:
    """Return whether a node leads after this gap."""
    last_leader = [it for it in all_periods if it.kind == "leads"][-1:]
    return any((it.to_us if gap.is_stall else it.from_us) >= gap.to_us for it in last_leader)


def _for_one_gap(history: ClusterHistory, main: Finding, all_periods: list[Period], gap: Period) -> str:
    """Return the sentence for a single time without a leader, still without its values."""
    if gap.to_us >= history.end_us and not _is_over(all_periods, gap):
        if not has_known_start(history, all_periods, gap):
            return tr(
                "raftlab sees no leader from {time} to the end of the files (at least {length}). "
                "Perhaps the leader was gone even earlier."
            )
        return tr("raftlab sees no leader from {time} to the end of the files ({length}).")
    if gap.is_stall:
        return tr("It seems that nobody could write for about {length}, from {time} to {end}.")
    if not has_known_start(history, all_periods, gap):
        return tr(
            "The files show no leader for at least {length}, from {time} to {end}. "
            "Perhaps the leader was gone even earlier."
        )
    if gap.to_us + SLACK < main.from_us:
        return tr("Earlier, the cluster seems to have had no leader for about {length}, until {end}.")
    return tr("The cluster seems to have had no leader for about {length}, until {end}.")


def _for_several_gaps(gaps: list[Period]) -> str:
    """Return the sentences for several times without a leader, still without their values."""
    if all(it.is_stall for it in gaps):
        return tr(
            "raftlab found {count} periods in which nobody could write. Together they lasted at least {length}. "
            "The first period began at {time}. The last one began at {last}."
        )
    return tr(
        "raftlab found {count} periods without a leader. Together they lasted at least {length}. "
        "The first period began at {time}. The last one began at {last}."
    )


def _short_runs(history: ClusterHistory, main: Finding, gaps: list[Period]) -> str:
    """Explain why there are leaders between the gaps, although the nodes of the main finding fail at each start."""
    nodes = set()
    for gap, following in pairwise(gaps) if main.kind in kinds_with("only-at-a-start") else ():
        for start in history.all("started", start_us=gap.from_us, end_us=gap.to_us):
            end = history.first("down", start.node, start.at_us + 1, start.at_us + REPORT_DELAY)
            if end and end.how == "fatal" and start.node in main.nodes and end.at_us <= following.from_us:
                nodes.add(start.node)
    text = tr("{nodes} ran for a short time before failing. In such a time, a node can help to elect a leader.")
    return fill(text, {"nodes": sorted(nodes)})


def _other_stop(known: Evidence, main: Finding, gaps: list[Period]) -> str:
    """If the only gap begins when the leader stops, and the main finding is about other nodes, name the leader."""
    at_us = gaps[0].from_us
    leader = known.history.last("new-leader", end_us=at_us)
    if len(gaps) > 1 or not leader or not main.nodes or leader.node in main.nodes:
        return ""
    stop = known.history.last("down", leader.node, at_us - _STOP_AND_GAP, at_us + _STOP_AND_GAP)
    if not stop or stop.unseen or known.history.first("lost-majority", leader.node, leader.at_us, stop.at_us):
        return ""
    if stop.hangs:
        return fill(tr("This period begins while leader {node} hangs in its shutdown."), {"node": leader.node})
    return fill(tr("This period begins when leader {node} stops."), {"node": leader.node})
