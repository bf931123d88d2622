"""The rules of membership changes (section 6; dissertation 4)."""

from __future__ import annotations

from raftlab.core.rulebook.rule import Rule, Variant
from raftlab.language import tr

MEMBERS: tuple[Rule, ...] = (
    Rule(
        "see_config",
        "6",
        tr(
            "A node uses a new configuration as soon as it stores the entry that contains this configuration. If a "
            "conflict removes this entry, the node goes back to the previous configuration. If the log has no "
            "configuration, the node uses the one in its snapshot.\n"
            "With `config-on: apply`, as in etcd, the node uses the configuration only after applying the entry. This "
            "method needs extra rules. For example, a restarted node must know which configuration it has applied. "
            "For this, etcd saves its commit index together with its entries. And a node starts no election until it "
            "has applied each change that it knows to be committed.\n"
            "A node that joins a running cluster starts without a configuration. It starts no election until a "
            "leader's configuration lists it as a voter. A node with an empty disk needs an ID that this cluster has "
            "never used. The first nodes of a new cluster must all start with the same configuration."
        ),
        "Election Safety",
        (
            Variant(
                "config-from-commit",
                tr("Use a new list of voters at once"),
                tr(
                    "A node uses a new configuration only when it knows that this configuration is committed. When the "
                    "node restarts, it forgets which entries are committed. So it might use an old configuration "
                    "again."
                ),
                "config-before-commit",
                ("Election Safety", "Log Matching", "State Machine Safety"),
                tr("paper 6"),
            ),
        ),
    ),
    Rule(
        "change_members",
        "6",
        tr(
            "To change the membership, a leader adds an entry to its log. The leader adds or removes one voter at a "
            "time, or it uses a joint configuration."
        ),
        "Election Safety",
    ),
    Rule(
        "is_joint_quorum",
        "6",
        tr(
            "A joint configuration has two lists of voters: the old list and the new list. A node can be in both "
            "lists. Each election and each commit needs a majority of the old list and a majority of the new list."
        ),
        "Joint Quorum",
        (
            Variant(
                "quorum-of-the-union",
                tr("Count old and new voters separately"),
                tr(
                    "In a joint configuration, a node treats the old voters and the new voters as one group. It needs "
                    "only a majority of this group."
                ),
                "both-halves",
                ("Joint Quorum", "Leader Completeness", "State Machine Safety"),
                "Microsoft CCF, 2025",
            ),
        ),
    ),
    Rule(
        "one_change_pending",
        "dissertation 4.1",
        tr(
            "A leader starts a membership change only after the previous change is committed. A joint configuration "
            "must end before the next change starts.\n"
            "In etcd, the leader must also apply the previous change first."
        ),
        "Election Safety",
        (
            Variant(
                "change-while-pending",
                tr("Finish one change before the next"),
                tr("A leader starts a membership change before the previous change is committed."),
                "one-change-at-a-time",
                ("Election Safety", "State Machine Safety"),
                tr("dissertation 4.1"),
            ),
        ),
    ),
    Rule(
        "one_at_a_time",
        "dissertation 4.1",
        tr(
            "Without a joint configuration, a leader adds or removes only one voter at a time. So a majority of the "
            "old voters and a majority of the new voters always share a node."
        ),
        "Election Safety",
        (
            Variant(
                "several-at-once",
                tr("Change one voter at a time"),
                tr("A leader adds or removes several voters at the same time without a joint configuration."),
                "several-at-once",
                ("Election Safety", "State Machine Safety"),
                tr("paper Figure 10"),
            ),
        ),
    ),
    Rule(
        "commit_before_change",
        "dissertation 4.1",
        tr(
            "A leader adds or removes a single voter only after committing an entry of its own term. Diego Ongaro, one "
            "of Raft's authors, added this rule after he had finished his dissertation. A change with a joint "
            "configuration doesn't need this rule."
        ),
        "Leader Completeness",
        (
            Variant(
                "change-before-own-commit",
                tr("Commit before a membership change"),
                tr("A new leader adds or removes a voter before committing an entry of its own term."),
                "change-before-own-commit",
                ("Leader Completeness", "State Machine Safety"),
                tr("raft-dev, July 2015"),
            ),
        ),
    ),
    Rule(
        "catch_up",
        "dissertation 4.2.1",
        tr(
            "If `catch-up-rounds` is above 0, a future voter starts as a learner. The learner copies the leader's log "
            "in one or more rounds. At the start of each round, the leader remembers which entry is the last one in "
            "its log. The round ends when the learner has this entry. When a round takes less than an election "
            "timeout, the learner is ready. When all future voters are ready, the leader makes them voters, unless "
            "another rule forbids this change.\n"
            "If a learner is too slow or doesn't answer, the leader cancels the change. Then the learner doesn't "
            "become a voter. If the leader crashes or steps down during the rounds, you must ask for the membership "
            "change again.\n"
            "In etcd, `member add` without `--learner` adds a voter immediately, without these rounds. In a real "
            "etcd, a learner can't become a voter while its log is far behind the leader's log. With raftlab's preset "
            "`etcd`, such a learner can become a voter."
        ),
        "Liveness",
    ),
    Rule(
        "leave_joint",
        "6",
        tr(
            "A leader can end a joint configuration only after this configuration is committed. To end the joint "
            "configuration, the leader adds an entry without the list of old voters. The leader doesn't add this "
            "entry during a leadership transfer."
        ),
        "Election Safety",
    ),
    Rule(
        "leave_cluster",
        "6",
        tr(
            "A leader steps down after committing a configuration in which it is not a voter. If a node knows that "
            "its own removal is committed, it normally starts no elections. But a removed voter might not hear about "
            "the commit, or might forget it in a restart. Then this node can still start elections.\n"
            "With `config-on: apply`, raftlab lets a removed node or a learner start an election in one more case. "
            "The node must have entries above its commit index. It must also have recently refused to vote for a "
            "candidate whose log was behind. Without this exception, the node could refuse all candidates for ever, "
            "and nobody would win. etcd doesn't allow this election.\n"
            "In etcd's Raft library, a removed leader steps down only if the option `StepDownOnRemoval` is on. In the "
            "etcd program, a removed node shuts down instead."
        ),
        "Liveness",
    ),
)
