"""Broken variants of the rules in core.rulebook.logs."""

from __future__ import annotations

from msgspec.structs import replace

from raftlab.core.messages import AppendEntries, AppendEntriesReply
from raftlab.core.model import Entry
from raftlab.engine import progress, replication
from raftlab.engine.rules import Variants
from raftlab.engine.step import Step


def commit_any_term(step: Step, index: int) -> bool:
    """Wrong: a leader commits each entry that a majority has, even an entry from an older term (Figure 8)."""
    return True


# -- What a follower does with an AppendEntries (§5.3) ------------------------------------------------------------


def compare_no_terms(step: Step, message: AppendEntries) -> bool:
    """Wrong: a follower checks only that it has an entry before the new ones, and ignores that entry's term."""
    return message.prev_log_index <= step.node.log.last_index


def replace_tail(step: Step, entries: tuple[Entry, ...]) -> None:
    """Wrong: a follower replaces the end of its log even without a conflict. So a late message deletes entries."""
    log = step.node.log
    entries = tuple([entry for entry in entries if entry.index > log.snapshot_index])
    if not entries:
        return
    if entries[0].index <= log.last_index:
        replication.truncate(step, entries[0].index)
    replication.store_entries(step, entries)


def follow_commit_to_the_end(step: Step, message: AppendEntries, last_new_index: int) -> None:
    """Wrong: a follower also commits entries after the message's last entry. The leader might lack those entries."""
    replication.commit_up_to(step, min(message.leader_commit, step.node.log.last_index))


def heartbeat_before_entries(step: Step, peer: str, rule: str) -> None:
    """Send a heartbeat before the entries, as beginners' implementations often do.

    This extra heartbeat does harm only together with another mistake.
    """
    node = step.node
    before = node.progress[peer].next_index - 1
    if rule == "send_heartbeat" and node.log.snapshot_index <= before < node.log.last_index:
        replication.send_entries(step, peer, rule, before, ())
    replication.replicate(step, peer, rule)


def refuse_and_commit(step: Step, leader: str, message: AppendEntries) -> None:
    """Wrong: a follower refuses the entries, but still uses the leader's commit index."""
    follow_commit_to_the_end(step, message, 0)
    replication.refuse_entries(step, leader, message)


def acknowledge_all(step: Step, leader: str, message: AppendEntries, last_new_index: int) -> None:
    """Wrong: a follower confirms its whole log, even the entries after the message's last entry."""
    replication.acknowledge(step, leader, message, step.node.log.last_index)


# -- What a leader does with a refusal (§5.3) ---------------------------------------------------------------------


def match_up_to_conflict(step: Step, peer: str, reply: AppendEntriesReply) -> None:
    """Wrong: after a refusal, the leader counts all entries before the follower's conflict as confirmed."""
    if _raise_match_index(step, peer, reply):
        progress.back_off(step, peer, reply)


def match_up_to_conflict_in_window(step: Step, peer: str, reply: AppendEntriesReply) -> None:
    """Make the same mistake as `match_up_to_conflict` when pipelining is on."""
    if _raise_match_index(step, peer, reply):
        progress.back_off_window(step, peer, reply)


def _raise_match_index(step: Step, peer: str, reply: AppendEntriesReply) -> bool:
    """Raise matchIndex to just before the conflict, and try to commit. Return False if the commit removed `peer`."""
    node = step.node
    old = node.progress[peer]
    match = min(reply.conflict_index - 1, node.log.last_index)
    if match > old.match_index and old.state != "snapshot":
        new = replace(old, match_index=match, next_index=max(old.next_index, match + 1))
        step.because(progress.set_progress(step, "record_progress", peer, new))
        step.rules.advance_commit(step)
    return peer in node.progress


LOGS: Variants = {
    "commit-old-term-by-counting": {"commit_own_term": commit_any_term},
    "append-without-comparing": {"check_consistency": compare_no_terms},
    "truncate-without-conflict": {"append_entries": replace_tail},
    "commit-past-message": {"follow_commit": follow_commit_to_the_end, "replicate": heartbeat_before_entries},
    "commit-on-rejection": {"refuse_entries": refuse_and_commit},
    "acknowledge-past-message": {"acknowledge": acknowledge_all},
    "match-on-rejection": {"back_off": match_up_to_conflict, "back_off_window": match_up_to_conflict_in_window},
}
