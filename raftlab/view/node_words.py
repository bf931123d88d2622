"""Describe the known fields of a node in a fixed order, so that a screen can compare two states."""

from __future__ import annotations

from copy import copy
from typing import TYPE_CHECKING, Final

from raftlab.core.log import UNKNOWN
from raftlab.core.model import CRASHED, LEADER, PRE_CANDIDATE, REMOVED, is_etcd_id
from raftlab.core.times import format_span, format_us
from raftlab.language import tr, tr_as, tr_count
from raftlab.view.clauses import with_commas
from raftlab.view.command_words import CLOCK_FIELD, clock_text, timer_name
from raftlab.view.describe.phrases import read_name
from raftlab.view.looks import Look, look_of, state_word
from raftlab.view.message_words import config_text, entry_text
from raftlab.view.voter_words import need_words

if TYPE_CHECKING:
    from raftlab.core.machine import Machine
    from raftlab.core.model import Cluster, Node, Progress
    from raftlab.trace import TraceHeader

Facts = dict[str, str]

_MOST_KEYS: Final = 8
"""The description of a state machine shows at most this many keys."""
_LARGE: Final = 2_000
"""If a state machine has more keys than this, the description only counts them. Sorting would take too long."""


def without_guesses(cluster: Cluster, header: TraceHeader) -> Cluster:
    """Return a state without the values that the events imply, but that a recording doesn't show."""
    if not header.is_own_raft:
        return cluster
    cluster = copy(cluster)
    cluster.nodes = copy(cluster.nodes)
    for name, original in cluster.nodes.items():
        node = cluster.nodes[name] = copy(original)
        node.leader = node.last_applied = UNKNOWN
        node.votes = {}
        if "votes" not in header.knows:
            node.voted_for = UNKNOWN
        if node.status is CRASHED:
            node.commit_index = UNKNOWN
    return cluster


def node_facts(node: Node, now_us: int | None = None, cluster: Cluster | None = None) -> Facts:
    """Return a label and a text for each known field. If `now_us` is given, timers show the time that is left.

    If `cluster` is given, the role of an old leader is "old leader", as in the picture.
    """
    found = {
        field: tr_as("field", "nobody") if value is None else str(value)
        for field, value in _main_values(node, cluster).items()
        if value is not UNKNOWN
    }
    _add_log(found, node)
    _add_disk(found, node)
    _add_members(found, node)
    if node.votes:
        is_pre_vote = node.role is PRE_CANDIDATE
        found[tr("pre-votes received") if is_pre_vote else tr_as("field", "votes received")] = ", ".join(
            tr("{name} yes", name=name) if granted else tr("{name} no", name=name)
            for name, granted in node.votes.items()
        )
    _add_peers(found, node)
    _add_clients(found, node, now_us)
    _add_timers(found, node, now_us)
    if node.machine is not UNKNOWN and node.machine.revision > 1:
        found[tr("state machine")] = machine_text(node.machine)
    return found


def unknown_fields(node: Node) -> list[str]:
    """Return the labels that `node_facts` leaves out because the trace doesn't show their values."""
    values = _main_values(node) | {tr("log ends at"): node.log.last_index, tr_as("field", "configuration"): node.config}
    if node.status in (CRASHED, REMOVED):  # Such a node has no role.
        del values[tr_as("field", "role")]
    return [field for field, value in values.items() if value is UNKNOWN and field != "id"]


def _main_values(node: Node, cluster: Cluster | None = None) -> dict[str, object]:
    return {
        "id": node.id or (node.name if is_etcd_id(node.name) else UNKNOWN),
        tr_as("field", "status"): _status(node),
        tr_as("field", "role"): _role(node, cluster),
        tr_as("field", "term"): node.current_term,
        tr_as("field", "voted for"): node.voted_for,
        tr_as("field", "leader"): node.leader,
        tr("commit index"): node.commit_index,
        tr("last applied"): node.last_applied,
    }


def _status(node: Node) -> object:
    if node.status is CRASHED:  # Don't say "crashed", because a real node also has this status after a clean stop.
        return tr_as("field", "down")
    return UNKNOWN if node.status is UNKNOWN else state_word(node.status)


def _role(node: Node, cluster: Cluster | None) -> object:
    if node.role is UNKNOWN or node.status in (CRASHED, REMOVED):
        return UNKNOWN
    is_old = cluster is not None and look_of(cluster, node) is Look.OLD_LEADER
    learns = node.config is not UNKNOWN and node.name in node.config.learners
    role = state_word(Look.OLD_LEADER if is_old else node.role)
    return tr("{role} (a learner: no vote)", role=role) if learns else role


def _add_log(found: Facts, node: Node) -> None:
    log = node.log
    if log.last_index is not UNKNOWN:
        term = "" if log.last_term is UNKNOWN else tr("term {last_term}", last_term=log.last_term)
        found[tr("log ends at")] = with_commas(str(log.last_index), term) if log.last_index else tr_as("field", "empty")
    if log.snapshot_index or node.snapshot is not None:
        upto = log.snapshot_index if node.snapshot is None else node.snapshot.index
        kept = (
            tr("the log starts at entry {snapshot_index}", snapshot_index=log.snapshot_index + 1)
            if upto > log.snapshot_index
            else ""
        )
        found[tr("snapshot up to")] = with_commas(str(upto), kept)
    if node.receiving is not None:
        found[tr_as("field", "receiving")] = tr(
            "a snapshot up to {index}, {count} characters so far",
            index=node.receiving.index,
            count=len(node.receiving.text),
        )


def _add_disk(found: Facts, node: Node) -> None:
    disk = node.disk
    if disk is not None:
        vote = "" if disk.vote is None else tr("vote for {vote}", vote=disk.vote)
        found[tr_as("field", "on disk")] = with_commas(
            tr("log up to {index}, term {term}", index=disk.index, term=disk.term), vote
        )
        if disk.pending is not None:
            found[tr("on its way to disk")] = tr(
                "log up to {up_to}, term {term}", up_to=disk.pending.up_to, term=disk.pending.term
            )
    if node.held:
        found[tr("waiting for the disk")] = tr_count("{count} message", "{count} messages", len(node.held))
    if node.torn:
        found[tr_as("field", "disk")] = tr("has lost saved data")


def _add_members(found: Facts, node: Node) -> None:
    config = node.config
    if config is not UNKNOWN and config.members():
        found[tr_as("field", "configuration")] = config_text(config)
        if config.outgoing:
            found[tr_as("field", "majority")] = need_words(config)
        if node.config_index:
            found[tr("configuration is entry")] = str(node.config_index)
    if node.transfer_to is not None:
        found[tr("hands over to")] = node.transfer_to
    if node.catch_up is not None:
        found[tr_as("field", "catching up")] = ", ".join(
            tr("{name}: round {number}, up to entry {upto}", name=name, number=number, upto=upto)
            if number
            else tr("{name} is ready", name=name)
            for name, (number, upto, _) in node.catch_up.rounds.items()
        )


def _add_peers(found: Facts, node: Node) -> None:
    for peer, progress in (node.progress or {}).items():
        found[tr("log of {peer}", peer=peer)] = _progress_text(progress)
    if node.role is LEADER:
        for peer, sent_us in (node.acked or {}).items():
            found[tr("{peer} last answered", peer=peer)] = tr(
                "a message sent at {sent} ({name}'s clock)", sent=format_us(sent_us), name=node.name
            )


def _progress_text(progress: Progress) -> str:
    if progress.state == "snapshot":
        return tr(
            "match {match_index}, gets the snapshot up to {pending_snapshot}",
            match_index=progress.match_index,
            pending_snapshot=progress.pending_snapshot,
        )
    flying = tr("{count} unanswered", count=len(progress.inflight)) if progress.inflight else ""
    state = tr_as("progress", "probe") if progress.state == "probe" else tr_as("progress", "replicate")
    return with_commas(
        tr("match {match_index}, next {next_index}", match_index=progress.match_index, next_index=progress.next_index),
        state,
        flying,
    )


def _add_clients(found: Facts, node: Node, now_us: int | None) -> None:
    if node.waiting:
        found[tr("clients waiting")] = ", ".join(
            tr("{who} for entry {index}", who=who, index=index) for index, (who, _) in node.waiting.items()
        )
    if node.reads:
        found[tr("reads waiting")] = ", ".join(
            read_name(context, node.name)
            if read.index is UNKNOWN
            else tr("{read} (needs entry {index})", read=read_name(context, node.name), index=read.index)
            for context, read in node.reads.items()
        )
    if node.watches:
        found[tr_as("field", "watches")] = ", ".join(
            tr("{client} on {key}", client=watch.client, key=watch.key) for watch in node.watches.values()
        )
    for lease, due_us in node.leases.items():
        left = None if now_us is None else format_span(max(0, due_us - node.clock(now_us)))
        found[tr("lease {lease}", lease=lease)] = (
            tr("until {due} on this node's clock", due=format_us(due_us))
            if left is None
            else tr("{left} left", left=left)
        )


def _add_timers(found: Facts, node: Node, now_us: int | None) -> None:
    for name, timer in (node.timers or {}).items():
        if now_us is None:
            found[timer_name(name)] = tr("due {due:.3f} s", due=timer.due_us / 1e6)
        else:
            found[timer_name(name)] = tr("{left} left", left=format_span(max(0, timer.due_us - now_us)))
    if node.clock_rate_ppm != 1_000_000:
        found[tr_as("field", "clock")] = clock_text(CLOCK_FIELD, node.name, node.clock_rate_ppm)


def machine_text(machine: Machine) -> str:
    """Return a state machine's revision and its first keys: "revision 7: x=3, y=4"."""
    revision, count = machine.revision, len(machine)
    if not count:
        return tr("revision {revision}: no keys", revision=revision)
    if count > _LARGE:
        return tr("revision {revision}, {count:,} keys", revision=revision, count=count)
    keys = ", ".join(f"{key}={value}" for key, value in machine.items()[:_MOST_KEYS])
    if count > _MOST_KEYS:
        keys = tr("{keys}, … ({count:,} keys)", keys=keys, count=count)
    return tr("revision {revision}: {keys}", revision=revision, keys=keys)


def log_words(node: Node, most: int = 40) -> list[str]:
    """Return a line for each recent entry, newest first: "12  term 3  x=7". A last line can name the snapshot."""
    entries = node.log.tail(most)
    lines = [
        tr("{index:>4}  term {term}  {entry}", index=entry.index, term=entry.term, entry=entry_text(entry)).rstrip()
        for entry in reversed(entries)
    ]
    if node.log.snapshot_index and len(entries) < most:
        lines.append(
            tr("{snapshot_index:>4}  and earlier entries: in the snapshot", snapshot_index=node.log.snapshot_index)
        )
    return lines
