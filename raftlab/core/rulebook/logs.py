"""The rules of the log: replicate, commit, apply and save entries (5.3, 5.4.2, 8)."""

from __future__ import annotations

from raftlab.core.rulebook.rule import Rule, Variant
from raftlab.language import tr

LOGS: tuple[Rule, ...] = (
    Rule(
        "send_heartbeat",
        "5.2",
        tr(
            "Once in each heartbeat interval, a leader sends a message to every other node. Usually this message is a "
            "heartbeat, which has no entries. If a follower lacks entries, the leader can send these entries instead.\n"
            "In etcd, this regular message is always a heartbeat."
        ),
        "Liveness",
    ),
    Rule(
        "accept_proposal",
        "5.3",
        tr(
            "A leader adds a client's command to the end of its log, as an entry of its current term. The entry"
            " keeps this term for ever. The leader sends the entry to the other nodes. A follower refuses a "
            "client's command. If the follower knows the leader, it sends the leader's name to the client.\n"
            "With `forward-proposals`, as in etcd, the follower forwards the command to the leader instead. If "
            "a forwarded command reaches a node that is no longer the leader, this node ignores the command.\n"
            "In a real etcd, this node can forward the command to the new leader."
        ),
        "Leader Append-Only",
    ),
    Rule(
        "send_out",
        "dissertation 10.2",
        tr(
            "A leader sends new entries without waiting for the next heartbeat. With batching, it waits a "
            "moment and sends several entries together."
        ),
        "Liveness",
    ),
    Rule(
        "replicate",
        "5.3",
        tr(
            "For each follower, a leader keeps `nextIndex`: the index of the next entry to send. The leader sends "
            "entries, starting at this index. The message also has the index and term of the entry just before "
            "`nextIndex`.\n"
            "With pipelining, the leader sends more entries before the answer arrives. It does not repeat the entries "
            "that it has already sent. If `max-inflight-msgs` is above 0, pipelining starts when the follower accepts "
            "an AppendEntries. Pipelining stops when the follower refuses new entries."
        ),
        "Log Matching",
    ),
    Rule(
        "check_consistency",
        "5.3",
        tr(
            "Each AppendEntries has the index and the term of the entry before the new ones. If a follower lacks this "
            "entry, it refuses the message. The follower also does this check if the message brings no entries. "
            "An entry in the follower's snapshot counts as a match."
        ),
        "Log Matching",
        (
            Variant(
                "append-without-comparing",
                tr("Check the previous entry"),
                tr(
                    "A follower accepts the leader's entries, but doesn't check the term of the entry just before them."
                ),
                "conflicting-entry",
                ("Log Matching", "State Machine Safety"),
                tr("paper 5.3"),
            ),
            Variant(
                "append-compacted-again",
                tr("Skip entries that a snapshot has"),
                tr("A follower stores an entry again, although its snapshot already contains this entry."),
                "append-after-snapshot",
                ("Log Matching", "State Machine Safety"),
                "willemt/raft #118",
            ),
        ),
    ),
    Rule(
        "append_entries",
        "5.3",
        tr(
            "A follower deletes an entry if the leader's entry at the same index has a different term. It also "
            "deletes all later entries. With or without such a conflict, the follower then stores the entries "
            "that it doesn't have yet."
        ),
        "Leader Completeness",
        (
            Variant(
                "truncate-without-conflict",
                tr("Delete only after a conflict"),
                tr("A follower deletes its entries even if they match the leader's entries."),
                "late-append",
                ("Leader Completeness", "State Machine Safety"),
                "hashicorp/raft #113, microsoft/CCF #5991, PySyncObj 0.3.17",
            ),
        ),
    ),
    Rule(
        "follow_commit",
        "5.3",
        tr(
            "A follower commits an entry when it hears that the leader has committed this entry. But first the "
            "follower must know that its log matches the leader's log up to this entry."
        ),
        "State Machine Safety",
        (
            Variant(
                "commit-past-message",
                tr("Commit only what matches the leader's log"),
                tr("A follower commits entries without comparing them with the leader's log."),
                "stale-tail",
                ("State Machine Safety",),
                tr("Students' Guide to Raft, microsoft/CCF #8172"),
            ),
            Variant(
                "commit-on-rejection",
                tr("Don't commit when you refuse"),
                tr("A follower refuses the leader's entries, but copies the leader's commit index anyway."),
                "conflicting-entry",
                ("State Machine Safety",),
                tr("paper 5.3"),
            ),
        ),
    ),
    Rule(
        "acknowledge",
        "5.3",
        tr(
            "A follower confirms its log only up to the last index in the leader's AppendEntries. It doesn't confirm "
            "later entries, because they might differ from the leader's entries."
        ),
        "Quorum Commit",
        (
            Variant(
                "acknowledge-past-message",
                tr("Don't confirm too much"),
                tr(
                    "A follower confirms its whole log, although its last entries might differ from the leader's "
                    "entries."
                ),
                "answer-to-a-heartbeat",
                ("Quorum Commit", "Leader Completeness", "State Machine Safety"),
                tr("Students' Guide to Raft, microsoft/CCF #6001"),
            ),
        ),
    ),
    Rule(
        "record_progress",
        "5.3",
        tr(
            "For each follower, a leader keeps `matchIndex`: the index of the last entry that this follower "
            "has confirmed. A late answer never lowers this number. After each election, it starts at 0."
        ),
        "Quorum Commit",
        (
            Variant(
                "match-on-rejection",
                tr("Don't count a refusal as a yes"),
                tr(
                    "When a follower refuses entries, the leader sends entries again, starting at a lower index. The "
                    "leader wrongly assumes that the two logs match before this index."
                ),
                "refusal-with-a-hint",
                ("Quorum Commit", "Leader Completeness", "State Machine Safety"),
                "microsoft/CCF #5326",
            ),
        ),
    ),
    Rule(
        "back_off",
        "5.3",
        tr(
            "If a follower's log does not match the leader's log, the leader sends entries again, starting at a lower "
            "index."
        ),
        "Liveness",
    ),
    Rule(
        "advance_commit",
        "5.3",
        tr("A leader commits an entry of its own term when it knows that a majority has stored this entry."),
        "Leader Completeness",
    ),
    Rule(
        "commit_own_term",
        "5.4.2",
        tr(
            "For an entry of an older term, a majority is not enough. The leader can commit this entry only together "
            "with a later entry of its own term. When the leader commits an entry of its own term, it also commits all "
            "earlier entries."
        ),
        "Own Term",
        (
            Variant(
                "commit-old-term-by-counting",
                tr("Commit old entries only with a new one"),
                tr("A leader commits an entry from an older term as soon as a majority has stored it."),
                "figure-8",
                ("Own Term", "Leader Completeness", "State Machine Safety"),
                tr("paper Figure 8"),
            ),
        ),
    ),
    Rule(
        "append_noop",
        "8",
        tr(
            "If `noop-on-election` is on, a new leader starts its term with an empty entry. When this entry is "
            "committed, all earlier entries are committed, too. The leader then knows what is committed, so it can "
            "answer linearizable reads (section 8 of the paper).\n"
            "If `noop-on-election` is off, the leader adds the empty entry only when necessary. The entry can be "
            "necessary for a read, for a key's lease, or for an earlier leader's membership change.\n"
            "In etcd, a new leader always adds the empty entry."
        ),
        "Liveness",
    ),
    Rule(
        "apply_committed",
        "5.3",
        tr(
            "A node applies committed entries to its state machine in the order of the log. When the leader "
            "applies a client's entry, it answers this client. If it steps down first, the result is unknown: "
            "another entry can get the same index.\n"
            "A command must have the same result on every node. So the state machine can't use the node's clock"
            " or random numbers."
        ),
        "State Machine Safety",
    ),
    Rule(
        "execute",
        "dissertation 6.3",
        tr(
            "A node keeps a session for each client that uses `retry`. Such a client sends one request at a time, "
            "with rising numbers. The session has the number and the result of the client's last applied request. "
            "The node skips a request with this number or a lower one. If the client repeats its last request, it "
            "gets the saved result. Snapshots contain the sessions.\n"
            "A real etcd has no sessions, so a repeated request can take effect twice."
        ),
        "At Most Once",
        (
            Variant(
                "no-sessions",
                tr("Apply each request only once"),
                tr("A node applies a request twice if the client sends it twice."),
                "exactly-once",
                ("At Most Once",),
                tr("dissertation 6.3; etcd"),
            ),
        ),
    ),
    Rule(
        "persist",
        "dissertation 3.8",
        tr(
            "A node sends a vote only after this vote and its current term are on disk. It confirms entries "
            "only after these entries and its current term are on disk. A candidate asks for votes only when "
            "its term, vote and log are on disk. A leader counts its own copy of an entry only when this copy "
            "is on disk. One fsync can save several entries.\n"
            "A node always restarts as a follower, with its saved term, vote and log."
        ),
        "Quorum Commit",
        (
            Variant(
                "acknowledge-before-fsync",
                tr("Save before you answer"),
                tr("A node sends votes and confirms entries before it has saved these votes and entries on disk."),
                "acknowledge-before-fsync",
                ("Quorum Commit", "Leader Completeness", "State Machine Safety"),
                tr("dissertation 3.8, similar to etcd #14370"),
            ),
        ),
    ),
    Rule(
        "refuse_torn_disk",
        "dissertation 3.8",
        tr(
            "A node does not start if its disk has lost saved data. The node might have confirmed entries that are "
            "now lost. If the node started, the leader would wrongly believe that the node still has these entries.\n"
            "raftlab's nodes always notice the loss. A real node, also in etcd, can miss it: a log without its last "
            "entries can look complete."
        ),
        "Leader Completeness",
        (
            Variant(
                "start-from-torn-disk",
                tr("Don't start after losing entries"),
                tr("A node's disk has lost the end of the log. The node starts anyway."),
                "torn-disk",
                ("Leader Completeness", "State Machine Safety"),
                tr("dissertation 3.8"),
            ),
        ),
    ),
)
