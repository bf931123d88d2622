"""The rules of elections and leadership (5.1, 5.2, 5.4.1; dissertation 3.10, 4.2.3, 6.2, 9.6)."""

from __future__ import annotations

from raftlab.core.rulebook.rule import Rule, Variant
from raftlab.language import tr

ELECTIONS: tuple[Rule, ...] = (
    Rule(
        "randomize_timeout",
        "5.2",
        tr(
            "A node sets its election timer to a random time. So two nodes rarely start elections at the same time."
            " When this timer ends, a voter tries to become the leader. The timer restarts when the node votes, or "
            "gets a heartbeat, entry or snapshot from its leader."
        ),
        "Liveness",
        (
            Variant(
                "same-timeout",
                tr("Use random timeouts"),
                tr(
                    "All nodes use the same election timeout. So several nodes often start elections at the same "
                    "time, and no candidate wins."
                ),
                "healthy-cluster",
                ("Liveness",),
                tr("paper 9.3"),
            ),
            Variant(
                "timeout-below-round-trip",
                tr("Wait long enough for the votes"),
                tr(
                    "The election timeout ends before an answer can come back. So a candidate starts a new election "
                    "before the votes arrive."
                ),
                "wide-area",
                ("Liveness",),
                tr("paper 5.6"),
            ),
        ),
    ),
    Rule(
        "adopt_term",
        "5.1",
        tr(
            "When a node receives a message with a higher term, it usually adopts this term and becomes a follower. "
            "For PreVotes, see the rule `grant_pre_vote`. With the rule `keep_to_leader`, a node that still hears its "
            "leader can ignore the term of a vote request.\n"
            "A real etcd also restarts its election timer when it adopts a higher term. The Raft paper doesn't ask for "
            "this."
        ),
        "Election Safety",
        (
            Variant(
                "lead-on-in-higher-term",
                tr("Step down"),
                tr("A leader or candidate adopts a higher term, but keeps its role. So one term can have two leaders."),
                "old-leader-returns",
                ("Election Safety", "State Machine Safety", "Log Matching"),
                tr("paper 5.1"),
            ),
        ),
    ),
    Rule(
        "reject_stale_term",
        "5.1",
        tr(
            "A node refuses requests from an older term, such as AppendEntries, InstallSnapshot, RequestVote and "
            "PreVote. The refusal contains the node's own term, which is higher. The node ignores all other messages "
            "from an older term: answers, `TimeoutNow`, forwarded commands and forwarded reads.\n"
            "A real etcd doesn't answer a RequestVote or a snapshot from an older term. Its forwarded commands and "
            "reads have no term, so the leader accepts them."
        ),
        "Election Safety",
    ),
    Rule(
        "start_election",
        "5.2",
        tr(
            "A node raises its term when it starts an election. It votes for itself and asks the other voters for "
            "their votes. Each node has a configuration: a list of the voters and learners. The node's own vote counts "
            "only if this configuration lists the node as a voter. The rule `leave_cluster` says more about removed "
            "nodes."
        ),
        "Candidate Term",
        (
            Variant(
                "stand-without-raising-term",
                tr("Start a new term"),
                tr(
                    "A candidate starts an election without raising its term. So it can vote twice in one term: first "
                    "for another node, and then for itself."
                ),
                "second-election",
                ("Candidate Term", "Vote Once", "Election Safety"),
                tr("paper 5.2"),
            ),
        ),
    ),
    Rule(
        "grant_vote",
        "5.2",
        tr(
            "A node votes for a candidate only if the candidate's log is not behind the node's own log. Before it "
            "votes, the node does not check its list of voters, because this list might be out of date."
        ),
        "Election Safety",
        (
            Variant(
                "learner-refuses-vote",
                tr("Vote even as a learner"),
                tr(
                    "A node refuses to vote if it is not a voter in its own configuration. But this "
                    "configuration might be out of date."
                ),
                "promoted-learner",
                ("Liveness",),
                "etcd #8243 #9586 #10998, raft-rs #57",
            ),
        ),
    ),
    Rule(
        "vote_once",
        "5.2",
        tr("A node votes for only one candidate in a term. It remembers its vote after a restart."),
        "Vote Once",
        (
            Variant(
                "vote-twice",
                tr("Vote once"),
                tr("A node votes for several candidates in the same term."),
                "rival-candidates",
                ("Vote Once", "Election Safety", "Log Matching", "Quorum Commit", "State Machine Safety"),
                tr("paper 5.2, akka-raft #56"),
            ),
            Variant(
                "forget-vote-at-restart",
                tr("Remember the vote"),
                tr("After a restart, a node knows its term but not its vote."),
                "voter-restarts",
                ("Vote Once", "Election Safety"),
                tr("paper 5.2, Figure 2"),
            ),
            Variant(
                "vote-before-fsync",
                tr("Save the vote before you send it"),
                tr(
                    "A node sends its vote before the vote is on disk. If the node crashes at this moment, it forgets "
                    "the vote."
                ),
                "vote-before-fsync",
                ("Vote Once", "Election Safety"),
                tr("dissertation 3.8"),
            ),
        ),
    ),
    Rule(
        "compare_logs",
        "5.4.1",
        tr(
            "A node does not vote for a candidate whose log is behind the node's own log. To decide, the node compares "
            "the last entries of the two logs. If these entries have different terms, the log with the lower term is "
            "behind. If both last entries have the same term, the shorter log is behind."
        ),
        "Leader Completeness",
        (
            Variant(
                "vote-without-comparing",
                tr("Compare logs before a vote"),
                tr("A node votes for a candidate without comparing the logs."),
                "outdated-candidate",
                ("Leader Completeness", "State Machine Safety"),
                tr("paper 5.4.1"),
            ),
            Variant(
                "vote-by-length",
                tr("Compare terms before log lengths"),
                tr("A node compares only the lengths of the two logs before it votes."),
                "longer-log",
                ("Leader Completeness", "State Machine Safety"),
                tr("paper 5.4.1"),
            ),
            Variant(
                "vote-by-commit-index",
                tr("Compare uncommitted entries, too"),
                tr(
                    "Before it votes, a node checks only that the candidate's log reaches the node's own commit "
                    "index. But this commit index can be out of date."
                ),
                "outdated-candidate",
                ("Leader Completeness", "State Machine Safety"),
                tr("paper 5.4.1"),
            ),
        ),
    ),
    Rule(
        "count_vote",
        "5.2",
        tr(
            "A candidate counts each voter only once. It counts only votes for its current term. A vote counts only if "
            "the candidate's configuration lists the sender as a voter."
        ),
        "Election Quorum",
        (
            Variant(
                "count-vote-twice",
                tr("Count each voter once"),
                tr("A candidate counts a vote twice if the vote arrives twice."),
                "vote-arrives-twice",
                ("Election Quorum", "Election Safety"),
                "coyote-samples #8",
            ),
        ),
    ),
    Rule(
        "is_quorum",
        "5.2",
        tr(
            "A majority (also called a quorum) is more than half of all voters, including crashed voters. In a joint "
            "configuration, nodes use the rule `is_joint_quorum` instead."
        ),
        "Election Safety",
    ),
    Rule(
        "become_leader",
        "5.2",
        tr(
            "A candidate becomes the leader when it has the votes of a majority and its own vote is on disk. The new "
            "leader immediately sends a message to every other node of its configuration."
        ),
        "Election Safety",
    ),
    Rule(
        "fall_back",
        "5.2",
        tr(
            "When a node gets a message from the leader of its current term, it follows this leader. The node "
            "gives up its own election or PreVote, and ignores late answers to it."
        ),
        "Election Safety",
    ),
    Rule(
        "ask_first",
        "dissertation 9.6",
        tr(
            "With PreVote, a node first asks the other voters whether they would vote for it. If a majority says yes, "
            "the node starts an election. In a leadership transfer, the next leader starts its election without a "
            "PreVote."
        ),
        "Liveness",
        (
            Variant(
                "no-pre-vote",
                tr("Ask before an election"),
                tr(
                    "A node starts an election without a PreVote. The node's higher term can make a healthy leader "
                    "step down."
                ),
                "flapping-link",
                ("Liveness",),
                tr("dissertation 9.6; Cloudflare, November 2020"),
            ),
        ),
    ),
    Rule(
        "grant_pre_vote",
        "dissertation 9.6",
        tr(
            "A node says yes to a PreVote only if the candidate's log is not behind the node's own log. This yes is "
            "not a vote, so a node can say yes to several candidates.\n"
            "In raftlab, a PreVote request has the sender's current term, and a node can adopt this term. In etcd, the "
            "request has the next term, and a node never adopts it."
        ),
        "Liveness",
    ),
    Rule(
        "count_pre_vote",
        "dissertation 9.6",
        tr("A node starts an election when a majority has said yes to its PreVote."),
        "Liveness",
    ),
    Rule(
        "keep_to_leader",
        "dissertation 4.2.3",
        tr(
            "A node doesn't vote while it is the leader. After each heartbeat, entry or snapshot from its leader, a "
            "node waits the shortest election timeout before it votes. In both cases, the node also ignores the term "
            "of a vote request. The node's own election timer normally runs at least as long. With read leases, it "
            "must.\n"
            "During this wait, a late answer to an earlier request can bring a higher term. In raftlab, the node "
            "still waits. In a real etcd, it can vote again.\n"
            "The vote request that `TimeoutNow` causes has a special mark. A node can vote for such a request at "
            "once. If a leader gets an answer with a higher term, it still steps down.\n"
            "CheckQuorum and `read-mode: lease` turn this rule on. `vote-heeds-leader` turns it on only for real vote "
            "requests. `pre-vote-heeds-leader` turns it on only for PreVote requests.\n"
            "Without this rule, a leader with a read lease could answer a read with an old value.\n"
            "A restart is another danger. A node might restart while the leader's read lease is still valid. Then it "
            "forgets the last heartbeat, and could vote too early. So with `read-mode: lease`, a restarted node "
            "doesn't vote until the shortest election timeout has passed. In a leadership transfer, even a restarted "
            "node can vote immediately."
        ),
        "Liveness",
        (
            Variant(
                "listen-to-anybody",
                tr("Stay with a working leader"),
                tr(
                    "A node answers vote requests even while it leads or hears a leader. So a removed node can make a "
                    "healthy leader step down."
                ),
                "removed-server-disrupts",
                ("Liveness",),
                tr("paper 6, dissertation 4.2.3"),
            ),
        ),
    ),
    Rule(
        "check_quorum",
        "dissertation 6.2",
        tr(
            "With CheckQuorum, a leader regularly checks which followers have answered. The time between two checks "
            "is the shortest election timeout. If no majority has answered in this time, the leader steps down. A "
            "leader that is a voter also counts itself.\n"
            "A new voter needs time to answer. So when a voter joins, the leader acts as if this voter has just "
            "answered."
        ),
        "Liveness",
        (
            Variant(
                "no-check-quorum",
                tr("Step down if no majority answers"),
                tr(
                    "A leader doesn't step down when it gets no answers from a majority. A follower that still hears "
                    "this leader starts no election."
                ),
                "star-partition",
                ("Liveness",),
                tr("Howard and Abraham, December 2020"),
            ),
        ),
    ),
    Rule(
        "transfer_leadership",
        "dissertation 3.10",
        tr(
            "In a leadership transfer, the leader asks another node to become the next leader. First the leader sends "
            "the entries that this node doesn't have yet.\n"
            "During the transfer, the leader accepts no new commands and no membership changes. If a follower "
            "forwards a command during the transfer, the leader ignores this command. The client then gets no answer.\n"
            "In a joint configuration, the next leader must be in the new list of voters."
        ),
        "Liveness",
    ),
    Rule(
        "let_take_over",
        "dissertation 3.10",
        tr(
            "In a leadership transfer, the leader waits until the next leader has all entries. Then the leader sends "
            "`TimeoutNow`. This message asks the next leader to start an election. But if the leader commits its own "
            "removal during the transfer, it stops waiting. It sends `TimeoutNow` immediately and steps down, even if "
            "the next leader lacks some entries."
        ),
        "Liveness",
    ),
    Rule(
        "take_over",
        "dissertation 3.10",
        tr(
            "A voter starts an election immediately when it receives `TimeoutNow`. It does not send a PreVote first. A "
            "node ignores `TimeoutNow` if it doesn't know yet that it is a voter. In a joint configuration, a node "
            "obeys `TimeoutNow` only if it is in the new list of voters."
        ),
        "Liveness",
    ),
    Rule(
        "give_up_transfer",
        "dissertation 3.10",
        tr(
            "If a leadership transfer takes longer than an election timeout, the leader cancels the transfer. Then "
            "the leader accepts new commands again.\n"
            "If a membership change removes the next leader from the voters, the leader cancels the transfer "
            "immediately. To cancel a transfer yourself, ask for a transfer to the current leader.\n"
            "A `TimeoutNow` can arrive late and start an election, even after the leader has canceled the transfer. "
            "Another node could then become the leader while the old leader's read lease is valid. So after a "
            "transfer has started, the leader uses no read lease for the rest of its term."
        ),
        "Liveness",
    ),
)
