"""Say how the files end: which nodes lead or are down, and whether clients can write."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any, Final

from msgspec.structs import asdict

from raftlab.core.model import original_name
from raftlab.diagnose.advice.commands import RUNNING_NODE, TLS_NOTE
from raftlab.diagnose.ending import sentences as texts
from raftlab.diagnose.ending.splits import down_when_forced_out
from raftlab.diagnose.ending.state import leader_changes_in_shutdown
from raftlab.diagnose.evidence import Evidence
from raftlab.diagnose.filling import fill
from raftlab.diagnose.finding import Finding
from raftlab.diagnose.history import is_majority
from raftlab.diagnose.playbook import kinds_with
from raftlab.diagnose.windows import REPORT_DELAY, SECOND
from raftlab.language import sentences, tr

WRITES_UNKNOWN: Final = tr("raftlab can't tell whether writes succeed.")
_STUCK: Final = tr(
    "Perhaps {stuck} still can't serve clients. To test each node, run `etcdctl endpoint health --cluster`."
)
_WAITING: Final = tr("{nodes} still <nodes:needs|need> a snapshot, and can't confirm new entries.")
_TWO_REMAIN: Final = tr("Only 2 voters remain: {voters}. If one of them fails, nobody can write.")
WRITE_COMMAND: Final = "etcdctl lease grant 10 --endpoints=RUNNING_NODE"  # not translated
_WRITE_TEST: Final = tr("For a harmless test of writes, run `{command}`.", command=WRITE_COMMAND)
_WRITES_ALONE: Final = tr("{leader} is the only voter in its cluster. It can accept writes, but {gone} won't get them.")
_KEPT_ALARM: Final = tr(
    "A database stores its alarms. So a cluster that began with old data can still have the alarm. "
    "To check this, run `etcdctl alarm list`."
)
NO_SPARE_NODE: Final = tr("If one more node fails, nobody can write.")
SEEMS_OVER: Final = tr("The trouble seems to be over.")
_LONG_SILENCE: Final = 18 * SECOND
"""If the leader's last line is this long before the end of the files, a reader can wonder whether it still runs."""
_NEXT_FAILURE: Final = 16 * SECOND
"""etcd repeats its first request until it succeeds. With an election timeout of 5 s, it logs a failure every 15 s."""
_START_LOGS_VOTERS: Final = SECOND // 10
"""A restored node can log its new voters this shortly before its start."""


def may_be_planned(findings: Sequence[Finding]) -> bool:
    """Return whether the main finding can be planned work. Its end doesn't show that the user's trouble is over."""
    return findings[0].kind == "rolling-restart"


def _left_behind(known: Evidence) -> list[str]:
    """Return the nodes that the last leader has forced out, if it still runs as the only voter."""
    history, leader = known.history, known.ending.leader
    forced = history.last("forced-new-cluster", leader) if leader and not history.shutdown else None
    if not forced or history.voters(leader) != [leader]:
        return []
    expelled = [it for it in history.stopped_by_removal() if history.first("removed-still-running", it, forced.at_us)]
    return sorted({*expelled, *down_when_forced_out(history)}) if expelled else []


def is_over(known: Evidence) -> bool:
    """Return whether each trouble has ended, a majority follows a leader, and no node is known to fail."""
    ending = known.ending
    fails = ending.down or ending.unsure or ending.searching or ending.unreached or _reserve_warning(known)
    return known.shows_majority() and not fails and known.each_case_has_ended()


def write_test_words(known: Evidence, main: Finding) -> str:
    """Return how to test writes. Explain the placeholder only if the advice doesn't."""
    is_explained = any("RUNNING_NODE" in it.command for it in main.do_first if not it.is_last_resort)
    has_tls = any("https:" in it for it in known.timeline.header.client_urls.values())
    notes = sentences(RUNNING_NODE, TLS_NOTE if has_tls else "")
    return sentences(known.old_etcd, _WRITE_TEST, "" if is_explained else notes)


def last_state(known: Evidence, findings: Sequence[Finding]) -> tuple[str, str]:
    """Return two texts about the end of the files: which nodes lead or are down, and whether writes work."""
    if not known.describes_the_end(findings[0]):
        return "", ""
    if known.ending.sides:
        return _separate_clusters(known), ""
    ending, writes = known.ending, _writes(known, findings)
    down = _nodes_down(known, findings)
    starting = [it for it in down if known.history.unfinished_start(it)]
    # If nobody can write, one sentence must name all nodes that the majority lacks.
    unjoined = [it for it in down if ending.enough and _has_failed_to_join(known, it)]
    down = [it for it in down if it not in starting + unjoined]
    values = ending.values() | {"down": down, "starting": starting, "unjoined": unjoined}
    values["voters_down"] = [it for it in values["down"] if it in known.voters]
    values["region"] = known.region
    if findings[0].kind == "restored-differently":
        values["all_restored"] = False  # "One cluster" would sound like a success.
    values["all_blocked"] = all(known.history.waits_for_a_lock(it, known.history.end_us) for it in ending.down)
    later_win = _later_win(known, findings[0])
    if known.shows_majority():
        leads = fill(texts.LEADS, values | {"time": known.time(known.history.end_us)})
        return sentences(
            tr("The elections seem to have ended.") if findings[0].kind == "late-answers" and ending.all_follow else "",
            "" if known.has_alarm() else sentences(leads, later_win),
            *(fill(it, values) for it in (*texts.OUTSIDE, texts.UNJOINED, texts.UNSURE, texts.STARTING)),
            *(fill(it, values) for it in (texts.COPY_COUNTS, texts.ALL_RESTORED)),
            fill(texts.UNREACHED, {"unreached": known.unreached_old_voters()}),
            fill(_WAITING, {"nodes": sorted(known.waiting_for_snapshot().difference(ending.down))}),
            _reserve_warning(known),
            fill(_STUCK, {"stuck": _stuck(known)}) or _quiet_majority(known),
            _still_failing(known),
        ), writes
    doubtful = texts.DOUBTFUL if ending.enough and not ending.shutdown else ""
    parts = texts.SENTENCES, texts.UNJOINED, texts.UNSURE, texts.STARTING, doubtful
    state = sentences(*dict.fromkeys(fill(it, values) for it in parts))
    if alone := _restored_alone(known):
        last_us, away = known.history.last_us, {*ending.down, *known.history.gone()}
        early = [it for it in known.history.files if it not in away and last_us[it] < last_us[ending.leader]]
        return sentences(state, alone, later_win, _ends_early(known, early)), writes
    changes = leader_changes_in_shutdown(known.history)
    leader = fill(texts.LAST_LEADER, values | {"is_first": not state, "changes": changes})
    doubt = _doubt_about_majority(known, values) if writes == WRITES_UNKNOWN else ""
    return sentences(state, *_silent_old_voters(known, down), leader, later_win if leader else "", doubt), writes


def _silent_old_voters(known: Evidence, down: list[str]) -> list[str]:
    """Return a sentence for each voter whose lines end before `--force-new-cluster` removes it, and show no stop."""
    history = known.history
    if not (forced := history.last("forced-new-cluster")):
        return []
    removed = history.gone(forced.at_us).intersection(history.voters(forced.node, forced.at_us - 1), history.files)
    ends_us = {it: max(history.last_us[it], *history.line_times_us(it), 0) for it in sorted(removed.difference(down))}
    text = tr("The log lines of {node} end at {time}, so raftlab can't tell whether {node} still runs.")
    silent = (it for it in ends_us if ends_us[it] < forced.at_us and not history.final_stop(it))
    return [fill(text, {"node": it, "time": known.time(ends_us[it])}) for it in silent]


def _separate_clusters(known: Evidence) -> str:
    """Describe each of the clusters at the end. Then name the other nodes that are down or have no leader."""
    ending = known.ending
    parts = [fill(texts.SPLIT, {"count": len(ending.sides), "shutdown": ending.shutdown})]
    if ending.shutdown:
        return parts[0]
    for side in ending.sides:
        parts.append(fill(texts.SIDE, asdict(side) | {"has_alarm": known.has_alarm(side.cluster)}))
        parts.append(_ends_early(known, side.silent) if side.leader else "")
    named = {node for it in ending.sides if it.has_too_few for node in it.nodes}
    lost = named.union(*(it.nodes for it in ending.sides if it.is_lost))
    rest = {"down": sorted({*ending.down} - named), "searching": sorted({*ending.searching} - lost)}
    alarm = _KEPT_ALARM if any(known.can_have_kept_alarm(it.cluster) for it in ending.sides) else ""
    return sentences(*parts, *(fill(it, rest) for it in texts.OUTSIDE), alarm)


def _doubt_about_majority(known: Evidence, values: dict[str, Any]) -> str:
    """Say that nothing proves the last leader's majority. Return "" if there is no leader, or no reason to doubt."""
    support = known.ending.support
    if support.has_majority or len(known.voters) == 1 or not (doubt := fill(texts.NO_PROOF, values)):
        return ""
    warning = _reserve_warning(known) if support.half_cut else ""
    return sentences(doubt, warning, _ends_early(known, support.early))


def _writes(known: Evidence, findings: Sequence[Finding]) -> str:
    """Return a sentence about the writes at the end of the files, or "" if there is nothing to add."""
    ending = known.ending
    if ending.enough and known.has_alarm():
        return tr("An alarm still seems to be on at the end of these files. During an alarm, etcd refuses each `put`.")
    if ending.leader and known.can_have_kept_alarm(ending.cluster):
        return _KEPT_ALARM
    if known.lacks_old_data():
        has_databases = any(it.kind in kinds_with("loses-data") and it.has("high_revision") for it in known.outcomes)
        is_unsure = any(it.lost_data.has_unknown_database or it.lost_data.can_be_repaired for it in known.outcomes)
        if is_unsure and not has_databases:
            return tr("Perhaps the cluster still lacks its old data.")
        return "" if has_databases else tr("The cluster still seems to lack its old data.")
    if gone := _left_behind(known):
        return fill(_WRITES_ALONE, {"leader": ending.leader, "gone": gone})
    seems_over = ending.all_follow and known.each_case_has_ended() and not known.lacks_promotion()
    if ending.support.has_majority and seems_over and not may_be_planned(findings):
        return SEEMS_OVER
    if ending.shutdown and ending.leader and seems_over:
        return tr("The trouble seems to have ended before the shutdown.")
    if ending.cannot_commit or ending.shutdown or ending.unreplaced:
        return ""
    others_can_lead = findings[0].kind == "no-majority" and ending.searching and not ending.voters_lost
    has_news = (
        ending.leader or ending.unsure or ending.doubtful_leader or others_can_lead or _nodes_down(known, findings)
    )
    can_run = known.missing or not {*known.history.files} <= {*_nodes_down(known, findings), *ending.down}
    return WRITES_UNKNOWN if has_news and can_run else ""


def _nodes_down(known: Evidence, findings: Sequence[Finding]) -> list[str]:
    """Return the nodes that the ending calls "down". Leave out the nodes that hang, or have never joined."""
    history, down = known.history, known.ending.down
    if any(it.kind in kinds_with("forces-out") for it in findings):
        down = sorted({*down, *history.stopped_by_removal(), *down_when_forced_out(history)})
    down = [it for it in down if not history.hangs_at_the_end(it)]
    listed = {original_name(node) for it in history.all("voters") for node in it.members}
    if known.ending.leader not in listed:
        return down  # The logged lists of voters lack the leader, so they can lack other nodes too.
    return [it for it in down if original_name(it) in listed]


def _has_failed_to_join(known: Evidence, node: str) -> bool:
    """Return whether the node's log file ends with a failed attempt to join, and never shows it running."""
    last = known.history.last("line", node)
    has_run = any(known.history.first(it, node) for it in ("started", "connected", "follows", "leads"))
    return bool(last and last.name in ("not-added", "peer-url-mismatch") and not has_run)


def _quiet_majority(known: Evidence) -> str:
    """Say why a leader seems to lead, although its last line is long before the end of the files."""
    last_us = known.history.last_us.get(known.ending.leader, known.history.end_us)
    text = tr(
        "{leader} logs nothing about its role after {time}. "
        "A healthy leader is often silent, too. So the files can't show whether this node hangs."
    )
    # A follower ignores vote requests only while it hears the leader.
    refusals = (known.history.last("refused-lease", it) for it in known.ending.support.majority)
    # A write succeeds only with a leader. A `get` can be a local read.
    writes = (it for it in known.history.all("slow-requests") if it.logged.operation not in ("", "get"))
    heard_us = max([last_us, *(it.at_us for it in (*refusals, *writes) if it and not it.logged.no_result)])
    # If the files show another cause, a warning about the silent leader would blame the wrong node.
    has_cause = known.has_alarm() or known.lacks_old_data() or any(it.kind == "swapped" for it in known.outcomes)
    is_quiet = heard_us + _LONG_SILENCE < known.history.end_us and not has_cause
    return fill(text, {"leader": known.ending.leader, "time": known.time(last_us)}) if is_quiet else ""


def _still_failing(known: Evidence) -> str:
    """Return a sentence with the nodes whose requests fail at the end, unless each node answers a later request."""
    signs = (it for case in known.outcomes if case.slowness.failures for it in case.signs if it.logged.took)
    recent = [it for it in signs if it.at_us >= known.history.end_us - REPORT_DELAY]
    if not any({it.node: it.logged.no_result for it in recent}.values()):
        return ""
    nodes = sorted({it.node for it in recent if it.logged.no_result})
    return fill(tr("In the last seconds of these files, requests on {nodes} still fail."), {"nodes": nodes})


def _stuck(known: Evidence) -> list[str]:
    """Return the running nodes that perhaps serve no clients, although they follow the leader."""
    history = known.history
    since_us = history.end_us - _NEXT_FAILURE
    failing = {it.node for it in history.all("error", start_us=since_us) if "publish" in it.logged.text}
    failing |= {it.peer for it in history.all("snapshot-fails", start_us=since_us)}
    firsts = [it for it in known.outcomes if it.kind == "first-request-fails" and it.node in failing]
    firsts += (it for it in known.outcomes if it.kind == "already-running" and not it.has("exits"))
    timed_out = {it.node for it in firsts if not history.first("started", it.node, it.first.at_us + 1)}
    still_slow = {it.node for it in known.outcomes if it.has("still_slow")}
    behind = {it.node for it in known.outcomes if it.has("snapshot") and it.addresses.is_last_update} & failing
    if any(it.kind == "snapshot-slow" for it in known.outcomes):
        behind |= failing  # The line doesn't name the receiver. So each failing node can be the one that waits.
    return sorted((timed_out | still_slow | behind) - {*known.ending.down})


def can_test_writes(known: Evidence) -> bool:
    """Return whether one test write reaches the right cluster, and shows that the clients' writes work."""
    is_refused = any(it.kind in kinds_with("refuses-clients") for it in known.outcomes)
    mixed = (it for it in known.outcomes if it.kind in kinds_with("mixes-ids"))
    if not all(map(known.has_ended, mixed)):
        return False  # If two processes confirm entries with one ID, a write can crash one of them.
    return known.history.is_etcd and not (is_refused or _stuck(known) or _restored_alone(known))


def _ends_early(known: Evidence, nodes: list[str]) -> str:
    """Return a sentence that says when the log files of these nodes end, or "" if there are no nodes."""
    last_us = max((known.history.last_us[it] for it in nodes), default=0)
    return fill(texts.ENDS_EARLY, {"early": nodes, "time": known.time(last_us)})


def _reserve_warning(known: Evidence) -> str:
    """Return a warning if the cluster has lost voters, and now needs every voter that still works."""
    if (waiting := known.waiting_for_snapshot()) and not is_majority(known.working_voters() - waiting, known.voters):
        return ""  # Too few nodes work already.
    if known.two_remain():
        earlier = known.history.voters(at_us=min((it.start_us for it in known.outcomes), default=known.history.end_us))
        new = sorted(known.voters.difference(earlier)) if earlier else []
        added = fill(tr("{nodes} became <nodes:a voter|voters> after the trouble began."), {"nodes": new})
        return sentences(added, fill(_TWO_REMAIN, {"voters": sorted(known.voters)}))
    return "" if known.needed_voters() in (None, known.voters) else NO_SPARE_NODE


def _restored_alone(known: Evidence) -> str:
    """Return a sentence if a restore has made the last leader a cluster of its own."""
    history, leader = known.history, known.ending.leader
    start = history.last("started", leader) if leader and not history.shutdown else None
    if not (start and start.restored) or history.voters(leader) != [leader]:
        return ""
    if len(history.voters(leader, start.at_us - _START_LOGS_VOTERS)) < 2:
        return ""
    alone = tr("{leader} started from a restored snapshot at {time}, and is now the only voter of its cluster.")
    return fill(alone, {"leader": leader, "time": known.time(start.at_us)})


def _later_win(known: Evidence, main: Finding) -> str:
    """Return when the last leader won, if the main finding says that another node replaced this leader."""
    leader = known.ending.leader
    won = known.history.last("leads", leader, main.from_us) if leader in main.nodes else None
    cases = (it for it in known.outcomes if it.kind == main.kind and it.start_us == main.from_us)
    new = next((it.marks["new_leader"] for it in cases if it.has("new_leader")), None)
    if not (won and new and new.peer == leader and new.at_us < won.at_us):
        return ""
    return fill(tr("{leader} became the leader again at {time}."), {"leader": leader, "time": known.time(won.at_us)})


def other_trouble(known: Evidence, findings: Sequence[Finding]) -> str:
    """Return a sentence with the voters whose trouble goes on, unless the main finding or the ending names them."""
    nodes = {node for it in findings for node in known.still_troubled(it)}
    others = sorted(nodes.difference(findings[0].nodes, known.ending.down))
    if {it.kind for it in findings if known.still_troubled(it).intersection(others)} == {findings[0].kind}:
        return fill(tr("{nodes} still <nodes:seems|seem> to have a similar problem (see below)."), {"nodes": others})
    return fill(tr("{nodes} <nodes:has|have> another problem, which seems to go on (see below)."), {"nodes": others})
