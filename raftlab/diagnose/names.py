"""List the names of signs and marks that the code uses. So the type checker finds a misspelt name."""

from typing import Literal

SignName = Literal[
    # `signs` makes these signs from events.
    "broken-rule", "clock-speed", "cut", "damaged-files", "disk-stalled", "election", "ended", "follower", "follows",
    "handover", "healed", "higher-term", "leaderless", "leads", "lost-majority", "no", "note", "pause", "refused-lease",
    "refused-log", "refused-term", "refused-voted", "removed", "restarted", "resumed", "started", "voted", "voters",
    "yes",
    # `signs` finds these signs in the importers' own notes.
    "late-answer", "place", "poll", "second-process", "second-process-stops",
    # `inference` adds these signs. With "line", `history` finds all signs in a node's own log lines.
    "down", "line", "new-leader", "search", "wiped",
    # The patterns in `playbook` find these signs in log lines. They also find signs that only kinds.yaml uses.
    "address-updated", "alarm-removed", "already-bootstrapped", "already-running", "auth-enabled", "client-expired",
    "connected", "connection-broke", "connection-rejected", "database-opened", "default-directory", "defragmented",
    "disconnected", "entries-missing", "error", "fatal", "files-gone", "flags", "forced-new-cluster", "heartbeat-late",
    "inconsistent-data", "jwt-options", "key-usage", "lost-leader", "member-change-refused",
    "memory-fault", "name-not-allowed", "other-cluster", "own-certificate", "password-changed", "permission-revoked",
    "rare-heartbeats", "removed-still-running", "setting",
    "short-timeout", "signal", "slow-disk", "slow-requests", "snapshot-fails", "stranger", "unknown-peer-removal",
    "unreachable", "wrong-flags", "wrong-id",
]  # fmt: skip

Mark = Literal[
    # These marks show the course of a case: its own signs, a restart before it, a fatal error, and its end ("back").
    "first", "second", "third", "last", "worst", "stop", "attempt", "start", "ends", "retry", "back",
    # These marks show how another node replaces the leader.
    "election", "new_leader", "step_down",
    # `inference` gives these marks to the periods "search" and "down".
    "first_try", "lost_majority", "last_try", "work",
    # `cases` adds these marks when it compares cases, and `values` adds the last two.
    "alone", "also_wakes", "before_also_wakes", "earlier", "other_error", "other_refusal",
    "later_restore", "works_again",
    # `conditions` adds the other marks. The steps in kinds.yaml say what each one means.
    "added", "alive", "as_new", "asked", "asks", "before", "before_wakes", "brief", "broke", "connected", "copy_leads",
    "corrected", "crash", "crashed", "defaults", "defragmented", "elected", "empty", "ended", "error", "expelled",
    "failed", "failure", "fatal", "flags", "follows", "handover", "heard", "ignored", "joins", "jwt", "last_node",
    "last_restored", "last_start", "last_step_down", "lasting", "late", "leader_again", "leads", "listens",
    "long_timeout", "lookup", "meets", "mismatch", "new", "newer", "next_leader", "old", "old_leader", "old_side",
    "older", "other", "own", "owner", "owner_panic", "panic", "plain", "promoted", "quiet",
    "raised", "refusal", "refused", "removed", "restart", "restarted", "restored_too", "rival", "runs", "slow",
    "snapshot", "starts_alone", "still_slow", "stopped", "timeout", "unblocked", "update", "wakes",
]  # fmt: skip
"""A mark gives a name to an event that belongs to a case or to a period."""
