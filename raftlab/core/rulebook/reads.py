"""The rules of reads, watches and leases (dissertation 6.4; etcd)."""

from __future__ import annotations

from raftlab.core.rulebook.rule import Rule, Variant
from raftlab.language import tr

READING: tuple[Rule, ...] = (
    Rule(
        "read_index",
        "dissertation 6.4",
        tr(
            "A linearizable read waits until the leader has committed an entry of its own term. Then the leader "
            "remembers its commit index. A majority must also confirm again that this node is still the leader. "
            "It applies all entries up to the remembered index. Then it answers the read. If the leader steps down "
            "before a majority has answered, it refuses the read.\n"
            "In raftlab, a new leader asks the majority while it waits for its first commit. etcd asks afterwards.\n"
            "With a valid read lease, the leader doesn't have to ask the other nodes. With `read-mode: log`, the "
            "leader skips these steps and adds the read to its log."
        ),
        "Linearizable Read",
        (
            Variant(
                "read-at-once",
                tr("Ask before a read"),
                tr("A leader answers a read without checking that it is still the leader."),
                "stale-read",
                ("Linearizable Read",),
                tr("dissertation 6.4"),
            ),
        ),
    ),
    Rule(
        "read_after_own_commit",
        "dissertation 6.4",
        tr(
            "A new leader answers a linearizable read only after committing an entry of its own term. Before this "
            "commit, its commit index might be too low. A read can arrive before the leader has an entry of its own "
            "term. In that case, the leader adds an empty entry. The leader doesn't add this entry during a leadership "
            "transfer."
        ),
        "Linearizable Read",
        (
            Variant(
                "read-before-own-commit",
                tr("Commit before the first read"),
                tr(
                    "A new leader answers a read before committing an entry of its own term. At that time, its commit "
                    "index might be too low."
                ),
                "read-before-own-commit",
                ("Linearizable Read",),
                "etcd #7331",
            ),
        ),
    ),
    Rule(
        "confirm_lead",
        "dissertation 6.4",
        tr(
            "To check that it is still the leader, a node sends a message to all other nodes. If a majority answers "
            "in the same term, the node was still the leader when it sent the message. Answers to earlier messages "
            "don't count."
        ),
        "Linearizable Read",
    ),
    Rule(
        "lease_us",
        "dissertation 6.4.1",
        tr(
            "While a leader has a read lease, it answers a read without asking other nodes. The leader gets a "
            "lease when a majority answers one of its messages. The lease's time starts when the leader sends "
            "this message, not when the answers arrive. The lease lasts for the shortest election timeout, "
            "minus a safety margin. The leader needs this margin because clocks run at different speeds.\n"
            "After a leadership transfer has started, the leader uses no read lease for the rest of its term. "
            "Even with a lease, a new leader must first commit an entry of its own term.\n"
            "A lease is safe only if all nodes follow the rule `keep_to_leader`, with the same shortest "
            "election timeout. The margin must cover the largest difference between the speeds of two clocks. "
            "The clocks must never stop or jump."
        ),
        "Linearizable Read",
        (
            Variant(
                "lease-without-drift",
                tr("Allow for a slow clock"),
                tr(
                    "A read lease is as long as the shortest election timeout, without a safety margin. If the "
                    "leader's clock is slow, the lease ends too late."
                ),
                "lease-and-drift",
                ("Linearizable Read",),
                tr("dissertation 6.4.1"),
            ),
        ),
    ),
    Rule(
        "follower_read",
        "dissertation 6.4",
        tr(
            "A follower asks for the leader's commit index before it answers a linearizable read. The leader finds "
            "this index as in the rule `read_index`, with the same checks. The follower applies all entries up to "
            "this index, and then answers the read. Each read gets a new id, even after a restart. The follower sends "
            "this id to the leader, and ignores an answer with another id.\n"
            "A leader that has stepped down no longer sends its commit index. If no answer comes within an election "
            "timeout, the follower asks again at the next heartbeat.\n"
            "If the follower doesn't know the leader when the read arrives, it refuses the read. The follower also "
            "refuses the read if its term changes before the leader answers.\n"
            "If the follower gets no more entries, the read can wait forever. This can happen to a removed node.\n"
            "With `read-mode: log`, the follower treats the read like a command instead."
        ),
        "Linearizable Read",
    ),
    Rule(
        "serializable_read",
        "etcd",
        tr(
            "A node answers a serializable read immediately, with the value in its own state machine. The value can "
            "be old. A client can even read a new value first, and then an older one."
        ),
        "Only Committed Values",  # not translated
    ),
    Rule(
        "notify_watches",
        "etcd",
        tr(
            "A client can ask a node to watch a key. When the node applies a change to this key, it tells the client. "
            "The client gets the changes in the order of the log. If the node crashes, the watch ends.\n"
            "Unlike etcd, raftlab doesn't report changes that arrive in a snapshot."
        ),
        "Order",
    ),
    Rule(
        "expire_leases",
        "etcd",
        tr(
            "Keys can belong to a lease, which has a timer. Only the leader runs this timer. When the timer ends, the "
            "leader adds an entry that deletes the lease and its keys. The leader doesn't add this entry during a "
            "leadership transfer.\n"
            "A new leader restarts the timer of each lease. A new leader might find an uncommitted entry that creates "
            "or ends a lease. To commit this entry, the leader adds an empty entry of its own term."
        ),
        "Liveness",
    ),
)
