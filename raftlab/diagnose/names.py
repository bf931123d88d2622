"""List the names of signs and marks that the code uses. So the type checker finds a misspelt name."""

from typing import Literal

SignName = Literal[
    # `signs` makes these signs from events.
    "broken-rule", "clock-speed", "cut", "damaged-files", "disk-stalled", "election", "ended", "follower", "follows",
    "handover", "healed", "higher-term", "leaderless", "leads", "lost-majority", "no", "note", "pause", "refused-lease",
    "refused-log", "refused-term", "refused-unknown", "refused-voted", "removed", "restarted", "resumed", "started",
    "voted", "voters",
    "yes",
    # `signs` finds these signs in the importers' own notes.
    "late-answer", "place", "poll", "second-process", "second-process-stops",
    # `inference` adds these signs. With "line", `history` finds all signs in a node's own log lines.
    "down", "line", "new-leader", "own-cluster", "search", "wiped",
    # The patterns in `playbook` find these signs in log lines. They also find signs that only kinds.yaml uses.
    "access-denied", "address-updated", "alarm-removed", "already-bootstrapped", "already-running", "auth-enabled",
    "cleanup-fails",
    "client-expired", "connected", "connection-broke", "connection-rejected", "database-opened", "default-directory",
    "defragmented", "disconnected", "entries-missing", "error", "fatal", "files-gone", "flags", "forced-new-cluster",
    "heartbeat-late", "inconsistent-data", "jwt-options", "key-usage", "lost-leader", "member-change-refused",
    "memory-fault", "name-not-allowed", "no-space", "nobody-to-join", "not-added", "other-cluster",
    "own-certificate", "password-changed", "peer-url-mismatch", "permission-revoked", "rare-heartbeats",
    "removed-still-running", "setting", "short-timeout", "signal", "slow-disk", "slow-requests", "slow-writes",
    "snapshot-fails", "snapshot-slow", "stranger", "unknown-peer-removal", "unreachable", "wal-repaired", "wrong-flags",
    "wrong-id",
]  # fmt: skip

Mark = Literal[
    # These marks show the course of a case: its own signs, a restart before it, a fatal error, and its end ("back").
    "first", "second", "third", "last", "worst", "stop", "attempt", "start", "exits", "retry", "back",
    # These marks show how another node replaces the leader.
    "election", "new_leader", "step_down",
    # `inference` gives these marks to the periods "search" and "down".
    "first_try", "lost_majority", "last_try", "work", "signal",
    # `cases` adds these marks when it compares cases.
    "alone",  # A node begins to search for a leader during this trouble.
    "also_wakes", "before_also_wakes",  # A second node that hung logs its lines after and before the gap.
    "other_error",  # The node stays down, and later logs a different fatal error.
    "other_refusal",  # The same nodes later refuse this node's certificate for a different reason.
    "earlier",  # The case about that later refusal points back to the refusal before it.
    # `values` adds these marks.
    "later_restore", "works_again",
    # `conditions` adds the other marks. The steps in kinds.yaml say what each one means.
    "added", "alive", "as_new", "before", "before_wakes", "brief_leader", "connected", "copy_leads", "corrected",
    "crash_in_pause", "defaults", "defragmented", "elected", "empty", "error", "expelled", "failed", "fatal",
    "first_win", "flags", "follows", "handover", "high_revision", "ignored", "joins", "jwt", "large_read", "last_node",
    "last_restored", "last_start", "last_step_down", "lasting_leader", "late", "leader_again", "leader_down", "leads",
    "lease_refusal", "link_lost", "listens", "long_timeout", "lookup", "low_revision", "middle_revision", "mismatch",
    "nearby_restart", "new_id_expected", "next_leader", "old_leader", "old_meets_restored", "old_side", "other",
    "own_election", "owner", "owner_panic", "panic", "promoted", "quiet", "raised", "refusal", "removed",
    "restored_too", "rival", "second_win", "shut_out", "slow", "snapshot", "start_in_alarm", "start_with_old_data",
    "starts_alone", "still_logs", "still_slow", "timeout", "unblocked", "update", "vote_request", "voter_crash",
    "voter_signal", "wakes", "without_tls", "own_id", "costly", "empty_vote", "stuck", "arrival", "quiet_winner",
    "their_leader", "restart", "lost_leader",
    "slow_stop", "new_start", "disk_still_slow", "disarmed", "asks_again", "already_leads", "earlier_force",
]  # fmt: skip
"""A mark gives a name to an event that belongs to a case or to a period."""
