"""Leader election (§5.1, §5.2, §5.4.1).

Terms are the clock of Raft: a node that sees a higher term moves to that term. Each node waits a random time for a
message from a leader. If no such message comes, the node asks for votes in a new term. A voter votes once in a term,
and only for a candidate whose log is not behind its own. So the winner has every committed entry.
"""

from __future__ import annotations

from typing import TYPE_CHECKING

from raftlab.core.configuration import config_at
from raftlab.core.events import (
    AppendRefused,
    BecameCandidate,
    BecameFollower,
    LeaderLearned,
    RequestIgnored,
    TermAdvanced,
    TimerCancelled,
    VoteCounted,
    VoteGranted,
    VoteRefused,
)
from raftlab.core.messages import (
    AppendEntries,
    AppendEntriesReply,
    Heartbeat,
    HeartbeatReply,
    InstallSnapshot,
    InstallSnapshotReply,
    Message,
    PreVote,
    PreVoteReply,
    Proposal,
    ReadIndex,
    RequestVote,
    RequestVoteReply,
)
from raftlab.core.model import CANDIDATE, FOLLOWER, LEADER
from raftlab.language import stored

if TYPE_CHECKING:
    from collections.abc import Collection

    from raftlab.core.model import Config
    from raftlab.engine.step import Step


_TIMEOUT_DRAWS = "election timeout"  # not translated
"""This is the purpose under which `Chance` draws the timeouts."""


def randomize_timeout(step: Step) -> None:
    """Restart the election timer with a new random duration (§5.2)."""
    node, parameters = step.node, step.cluster.parameters
    shortest, longest = parameters.election_timeout_min_us, parameters.election_timeout_max_us
    after_us = step.chance.between(shortest, longest, _TIMEOUT_DRAWS, node.name, node.timeouts_drawn)
    step.set_timer("election", after_us, "randomize_timeout", drawn=True)


def adopt_term(step: Step, term: int, sender: str) -> None:
    """Move to a higher term (§5.1). In the new term, the node is a follower and has not voted yet."""
    step.because(step.emit(TermAdvanced(*step.stamp, "adopt_term", term)))
    if step.node.reads:
        step.rules.abandon_reads(step, "adopt_term")
    if step.node.role is not FOLLOWER:
        step.rules.step_down(step, "adopt_term", stored("{sender} is in term {term}", sender=sender, term=term))


def reject_stale_term(step: Step, sender: str, message: Message) -> None:
    """Refuse a request from an older term, and answer with this node's term (§5.1). Ignore old replies."""
    term = step.node.current_term
    if isinstance(message, RequestVote | PreVote):
        pre = isinstance(message, PreVote)
        step.emit(VoteRefused(*step.stamp, "reject_stale_term", sender, reason="term", term=message.term, pre=pre))
        reply = PreVoteReply(term, granted=False) if pre else RequestVoteReply(term, granted=False)
        step.send(sender, reply, "reject_stale_term")
    elif isinstance(message, AppendEntries):
        step.emit(AppendRefused(*step.stamp, "reject_stale_term", sender, message.prev_log_index, "term"))
        refusal = AppendEntriesReply(term, success=False, rejected_index=message.prev_log_index)
        step.send(sender, refusal, "reject_stale_term")
    elif isinstance(message, InstallSnapshot):
        step.send(sender, InstallSnapshotReply(term), "reject_stale_term")
    elif isinstance(message, Heartbeat):
        step.send(sender, HeartbeatReply(term), "reject_stale_term")
    elif isinstance(message, Proposal | ReadIndex):
        step.emit(RequestIgnored(*step.stamp, "reject_stale_term", sender, "term", isinstance(message, ReadIndex)))


def time_out(step: Step) -> None:
    """Start an election because the election timer ran out (§5.2). If PreVote is on, start with a PreVote."""
    if not step.rules.can_start_election(step):
        return
    if step.cluster.parameters.pre_vote:
        step.rules.ask_first(step)
    else:
        step.rules.start_election(step)


def can_start_election(step: Step) -> bool:
    """Return whether this node can start an election (dissertation 4.2.1, 4.2.2).

    Every voter can start an election. A removed voter can start one too, until its removal is committed. Perhaps only
    this node's log is new enough to win. A removed voter doesn't count its own vote.
    """
    node = step.node
    config, name = node.config, node.name
    if is_voter(config, name):
        return True
    if node.config_index > node.commit_index:
        return is_voter(config_at(node, node.config_index - 1)[0], name)
    return step.cluster.parameters.config_on == "apply" and _blocks_an_election(step)


def _blocks_an_election(step: Step) -> bool:
    """Return whether a candidate needs this removed node's vote, but can't get it.

    For example, the voters are n1 and n2, and n1 applies its own removal. n2 hasn't applied the removal, so it still
    needs n1's vote. But n1 has an uncommitted entry that n2 lacks, so n1 refuses. Now n2 can't win. So after this
    refusal, n1 can start an election too. etcd doesn't allow it.
    """
    node = step.node
    if node.log.last_index == node.commit_index:
        return False
    if node.blocked_us is None or node.blocked_us < (node.heard_us or 0):
        return False  # This node has refused no candidate since it last heard from a leader.
    if step.clock_us - node.clock(node.blocked_us) > step.cluster.parameters.election_timeout_max_us:
        return False  # A whole timeout has passed since the refusal, so no candidate still needs this node's vote.
    # A candidate asks only its voters. So this node is still a voter in the refused candidate's configuration.
    # This node's log can't prove that, because a snapshot may have replaced the older configurations.
    return bool(node.config.voters)


def is_voter(config: Config, name: str) -> bool:
    """Return whether a node is a voter. In a joint configuration, the old voters are voters too."""
    return name in config.voters or name in config.outgoing


def start_election(step: Step) -> None:
    """Start an election in a new term (§5.2)."""
    _begin_election(step, "start_election", transfer=False)


def start_election_at_once(step: Step) -> None:
    """Start an election for a leadership transfer (dissertation 3.10). Voters answer even if a leader exists."""
    _begin_election(step, "take_over", transfer=True)


def _begin_election(step: Step, rule: str, *, transfer: bool) -> None:
    node = step.node
    step.rules.raise_term(step, rule)
    if node.reads:
        step.rules.abandon_reads(step, rule)
    step.because(step.emit(BecameCandidate(*step.stamp, rule, node.current_term)))
    step.emit(VoteGranted(*step.stamp, rule, node.name, node.current_term))
    if is_voter(node.config, node.name):
        step.emit(VoteCounted(*step.stamp, rule, node.name, granted=True, term=node.current_term))
    step.rules.randomize_timeout(step)
    request = RequestVote(node.current_term, node.log.last_index, node.log.last_term, transfer)
    for peer in voting_peers(step):
        # The candidate's own vote must be on disk before the candidate asks for other votes (§5.2, Figure 2).
        step.send_when_saved(peer, request, rule)
    step.rules.count_votes(step)


def raise_term(step: Step, rule: str) -> None:
    """Raise the term by one, for a new election (§5.2)."""
    step.because(step.emit(TermAdvanced(*step.stamp, rule, step.node.current_term + 1)))


def voting_peers(step: Step) -> list[str]:
    """Return all voters except this node, including the old voters of a joint configuration."""
    config, name = step.node.config, step.node.name
    return [voter for voter in dict.fromkeys(config.voters + config.outgoing) if voter != name]


def vote_once(step: Step, candidate: str) -> bool:
    """Return False if this node has already voted for another candidate in this term (§5.2)."""
    return step.node.voted_for is None or step.node.voted_for == candidate


def compare_logs(step: Step, request: RequestVote | PreVote) -> bool:
    """Return whether the candidate's log is at least as up to date as this node's log (§5.4.1)."""
    log = step.node.log
    if request.last_log_term != log.last_term:
        return bool(request.last_log_term > log.last_term)
    return bool(request.last_log_index >= log.last_index)


def refuse_older_log(step: Step, candidate: str, *, pre: bool) -> None:
    """Refuse a candidate whose log is behind (§5.4.1).

    If this node isn't a voter, its election timer can be off. But after this refusal, `can_start_election` may become
    true. Then start the timer again.
    """
    node = step.node
    step.emit(VoteRefused(*step.stamp, "compare_logs", candidate, "log", node.current_term, pre))
    if node.role is not LEADER and "election" not in node.timers and step.rules.can_start_election(step):
        step.set_timer("election", step.cluster.parameters.election_timeout_min_us, "leave_cluster")


def grant_vote(step: Step, candidate: str, request: RequestVote) -> None:
    """Answer a vote request from the current term (§5.2, §5.4.1)."""
    term = step.node.current_term
    if not step.rules.vote_once(step, candidate):
        step.emit(VoteRefused(*step.stamp, "vote_once", candidate, "voted", term))
        granted = False
    elif not step.rules.compare_logs(step, request):
        refuse_older_log(step, candidate, pre=False)
        granted = False
    elif step.rules.keep_to_leader(step, candidate, request):
        return  # This node leads or heard from a leader recently, so it ignores the request.
    else:
        step.because(step.emit(VoteGranted(*step.stamp, "grant_vote", candidate, term)))
        # After it votes, a node waits for a whole timeout before it starts its own election (§5.2).
        step.rules.randomize_timeout(step)
        granted = True
    step.send_when_saved(candidate, RequestVoteReply(term, granted), "grant_vote")


def count_vote(step: Step, voter: str, reply: RequestVoteReply) -> None:
    """Count a voter's answer, but only once (§5.2). `receive` has already checked the answer's term."""
    node = step.node
    if node.role is not CANDIDATE or voter in node.votes:
        return
    step.because(step.emit(VoteCounted(*step.stamp, "count_vote", voter, reply.granted, node.current_term)))
    if reply.granted:
        step.rules.count_votes(step)


def count_votes(step: Step) -> None:
    """Become the leader if a majority has voted for this node, and its own vote is on disk (§5.2)."""
    node = step.node
    if node.disk is not None and (node.disk.term, node.disk.vote) != (node.current_term, node.voted_for):
        return  # Without this wait, a cluster's only voter would win before its vote is on disk.
    if step.rules.is_quorum(step, [name for name, yes in node.votes.items() if yes]):
        step.rules.become_leader(step)


def is_quorum(step: Step, names: Collection[str]) -> bool:
    """Return whether the named nodes are a majority of all voters, including the crashed ones (§5.2)."""
    config = step.node.config
    if config.outgoing:
        return bool(step.rules.is_joint_quorum(step, names))
    half = len(config.voters) // 2
    # The first test only saves time: with too few names, we needn't build a set.
    return len(names) > half and len({*names}.intersection(config.voters)) > half


def is_joint_quorum(step: Step, names: Collection[str]) -> bool:
    """Return whether the named nodes are a majority of the old voters and also of the new voters (§6)."""
    config = step.node.config
    halves = (config.voters, config.outgoing)
    return all(2 * len({*names}.intersection(half)) > len(half) for half in halves)


def fall_back(step: Step, leader: str) -> None:
    """Become a follower, because another node has won the election of this term (§5.2)."""
    reason = stored("{leader} leads term {term}", leader=leader, term=step.node.current_term)
    step.emit(BecameFollower(*step.stamp, "fall_back", step.node.current_term, leader, reason))


def hear_leader(step: Step, leader: str) -> None:
    """Follow the leader of the current term, and restart the election timer (§5.2)."""
    node, rules = step.node, step.rules
    if node.role is not FOLLOWER:
        rules.fall_back(step, leader)
    elif node.leader != leader:
        step.emit(LeaderLearned(*step.stamp, "fall_back", leader, node.current_term))
    rules.randomize_timeout(step)


def step_down(step: Step, rule: str, reason: str) -> None:
    """Become a follower (§5.1, §6). A leader also stops its timers, and answers its waiting clients with "unknown"."""
    node = step.node
    was_leader = node.role is LEADER
    if node.reads:
        step.rules.abandon_reads(step, rule)
    if was_leader:
        step.rules.give_up_requests(step, rule)
    step.emit(BecameFollower(*step.stamp, rule, node.current_term, None, reason))
    if was_leader:
        for timer in step.rules.leader_timers:
            if timer in node.timers:
                step.emit(TimerCancelled(*step.stamp, rule, timer))
        step.rules.randomize_timeout(step)
