"""Build one trace from the facts (parsed lines) of all files of etcd."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from raftlab.importers.etcd import processes, replication, roles, votes
from raftlab.importers.etcd.clocks import correct_times
from raftlab.importers.etcd.cluster import NO_STATE, REPEATS, Builder
from raftlab.importers.etcd.line_values import OBSERVED
from raftlab.importers.etcd.pairing import pair, unpair
from raftlab.importers.etcd.status import events as etcd_status
from raftlab.importers.etcd.wal import events as etcd_wal
from raftlab.importers.etcd.wal import placing
from raftlab.importers.etcd.wire import joining
from raftlab.importers.etcd.wire.events import add_observer, wire
from raftlab.importers.imported import FileReport, Imported
from raftlab.importers.text_log import UNKNOWN_FORM
from raftlab.importers.weave import weave
from raftlab.language import tr

if TYPE_CHECKING:
    from collections.abc import Sequence

    from raftlab.importers.etcd.cluster import Handler
    from raftlab.importers.etcd.names import Names
    from raftlab.importers.fact import Fact, Stream

HANDLERS: Final[dict[str, Handler | str]] = {
    "process_started": processes.process_started,
    "process_ended": processes.process_ended,
    "new_raft": processes.new_raft,
    "became_follower": roles.became_follower,
    "became_candidate": roles.became_candidate,
    "became_pre_candidate": roles.became_candidate,
    "became_leader": roles.became_leader,
    "leader_learned": roles.leader_learned,
    "leader_lost": roles.leader_lost,
    "leader_forgotten": roles.leader_forgotten,
    "election_due": roles.election_due,
    "quorum_not_active": roles.quorum_not_active,
    "removed": processes.removed,
    "removed_itself": processes.removed,
    "fatal": processes.note,
    "settings": processes.settings,
    "note": processes.note,
    "no_state": NO_STATE,
    "unknown": UNKNOWN_FORM,
    "vote_sent": votes.vote_sent,
    "vote_cast": votes.vote_cast,
    "vote_rejected": votes.vote_refused,
    "vote_ignored_lease": votes.vote_refused,
    "vote_ignored_learner": votes.vote_refused,
    "vote_received": votes.vote_received,
    "tally": REPEATS,
    "higher_term": votes.higher_term,
    "lower_term": votes.lower_term,
    "append_rejected": replication.append_rejected,
    "append_rejection": replication.append_rejection,
    "conflict": replication.conflict,
    "progress": replication.progress,
    "config": replication.config,
    "transfer_started": replication.transfer,
    "transfer_aborted": replication.transfer,
    "timeout_now_sent": replication.timeout_now_sent,
    "timeout_now_received": replication.timeout_now_received,
    "timeout_now_not_promotable": replication.timeout_now_received,
    "snapshot_sent": replication.snapshot_sent,
    "snapshot_restored": replication.snapshot_restored,
    "snapshot_taken": replication.snapshot_taken,
    "entry_applied": replication.entry_applied,
    "wal": etcd_wal.record,
    "wire": wire,
    "poll": etcd_status.poll,
    "poll_error": etcd_status.poll_error,
}
"""Maps each kind of fact to its handler, or to the reason why it gives no event."""

_MOST_LINE_TIMES: Final = 20_000
"""A trace's header has a limited size, so it keeps at most this many times for each node."""
_MINUTE_US: Final = 60_000_000


def build_trace(streams: Sequence[Stream], names: Names, reports: list[FileReport]) -> Imported:
    """Return one trace from the facts of all files. Raise TraceError if no file has anything about Raft."""
    joining.settle_names(streams, names)
    apart = names.files_apart([it.file for it in reports])
    corrections = correct_times(streams, apart)
    ordered = [boot_first(stream.facts) for stream in streams if stream.clock is not None]
    wals = placing.wals_of(streams, reports)
    logged = placing.logged(ordered)
    timed = placing.place(ordered, wals)
    leaders = pair(ordered)
    unpair(ordered, apart)
    joining.join(ordered)
    builder = Builder(names, leaders, reports)
    builder.first_leaders = roles.first_leaders(ordered)
    builder.failed_starts = processes.failed_starts(ordered)
    builder.blocked_starts = processes.blocked_starts(ordered, builder.failed_starts)
    builder.old_configs = replication.old_configs(ordered)
    add_observer(builder, ordered)
    has_clock = any(stream.clock is not None and stream.facts for stream in streams)
    for wal in wals:
        member = builder.member(wal[0].node)
        member.has_wal = True
        member.has_log_file = member.id in logged
        member.has_commit_times = member.id in timed
        is_dated = member.has_log_file or member.has_commit_times or builder.sees_log(member)
        member.has_undated_wal = has_clock and not is_dated
    builder.last_us = {fact.node: fact.at_us for facts in ordered for fact in facts if fact.form not in OBSERVED}
    builder.add(weave(ordered) if has_clock else builder.trace.steps(weave(ordered)), HANDLERS)
    imported = builder.trace.imported(
        reports,
        _known(builder, logged, has_clock, any(wals)),
        tr(
            "this file has no lines about Raft. raftlab skipped: {reasons}. An etcd log file has lines such as "
            '"cfef663973881f92 became follower at term 2". etcd writes these lines at the log level `info`',
            reasons=reports[0].reasons(),
        ),
        "clock" if has_clock else "step",
    )
    imported.clocks = {names.key(clock): offset for clock, offset in corrections.offsets.items()}
    imported.clock_jumps = {names.key(clock): jump_us for clock, jump_us in corrections.jumps.items()}
    imported.unclear_gaps = {names.key(clock): gap_us for clock, gap_us in corrections.unclear_gaps.items()}
    imported.times_contradict = corrections.times_contradict
    for stream in streams:
        if stream.line_times_us and stream.node not in corrections.jumps:
            times_us = imported.line_times_us.setdefault(names.key(stream.node), [])
            times_us += (it - corrections.offsets.get(stream.node, 0) for it in stream.line_times_us)
            _limit_line_times(times_us, ordered)
    _add_settings(imported, names, ordered)
    return imported


def _limit_line_times(times_us: list[int], ordered: Sequence[Sequence[Fact]]) -> None:
    """If there are too many times, delete some. Begin with those that are far from all facts, then the oldest ones."""
    if len(times_us) > _MOST_LINE_TIMES:
        minutes = {it.at_us // _MINUTE_US + step for facts in ordered for it in facts for step in (-1, 0, 1)}
        times_us.sort(key=lambda it: (it // _MINUTE_US in minutes, it))
        del times_us[:-_MOST_LINE_TIMES]


def _add_settings(imported: Imported, names: Names, streams: Sequence[Sequence[Fact]]) -> None:
    """Add the URLs, versions and cluster tokens that the files show. The diagnosis uses them in its commands."""
    imported.peer_urls = {names.key(it): urls for it in names.identifiers() if (urls := names.urls(it))}
    for (flag, node), values in names.settings.items():
        if flag == "advertise-client-urls" and node and len(values) == 1:
            imported.client_urls[names.key(node)] = min(values)
    # After a swap of data directories, an ID has two URLs. But each `--name` still has only one.
    imported.client_urls |= {name: min(urls) for name, urls in names.client_urls.items() if len(urls) == 1}
    for start in (it for facts in streams for it in facts if it.cluster_token and it.node):
        imported.cluster_tokens.setdefault(names.key(start.node), start.cluster_token)
    imported.etcd_versions = tuple(sorted(names.settings.get(("etcd-version", ""), ())))
    clients = [it for (flag, _), values in names.settings.items() if flag.endswith("-client-urls") for it in values]
    imported.plain_clients = any("http://" in it for it in clients) and not any("s://" in it for it in clients)


def _known(builder: Builder, logged: set[str], has_clock: bool, has_wal: bool) -> tuple[str, ...]:
    """Return the topics that the trace shows completely, such as "terms" and "votes"."""
    wired = builder.observer is not None and builder.observer.is_wired
    polled = builder.observer is not None and builder.observer.is_polled
    found = {
        "roles": has_clock, "terms": True, "votes": True, "leaders": has_clock, "config": bool(logged) or has_wal,
        "entries": has_wal or wired, "commits": builder.knows_commits or wired or polled, "messages": wired,
        "progress": wired or polled,
    }  # fmt: skip
    return tuple(name for name, known in found.items() if known)


def boot_first(stream: list[Fact]) -> list[Fact]:
    """Move each `newRaft` line, which shows a start, before the lines about the node's first configuration and role."""
    ordered: list[Fact] = []
    for fact in stream:
        if fact.form != "new_raft":
            ordered.append(fact)
            continue
        first = len(ordered)
        if first and ordered[first - 1].form == "became_follower" and ordered[first - 1].node == fact.node:
            first -= 1
            while first and ordered[first - 1].form == "config" and ordered[first - 1].node == fact.node:
                first -= 1
        if first < len(ordered):
            fact.at_us = ordered[first].at_us
        ordered.insert(first, fact)
    return ordered
