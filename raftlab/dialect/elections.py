"""The elections of etcd, where they differ from ours.

A candidate counts its own vote when that vote is on disk. If too many voters refuse, the candidate becomes a follower
again. If a node knows its term's leader, it gives no new vote in that term. A PreVote changes no
term, and asks about the candidate's next term. Nodes answer an old leader only if PreVote or CheckQuorum is on.
If both are off, the old leader must learn the higher term in another way.
"""

from __future__ import annotations

from raftlab.core import events as e
from raftlab.core import messages as m
from raftlab.core.model import CANDIDATE, FOLLOWER, LEADER, PRE_CANDIDATE, Config, Role
from raftlab.dialect.member import member_of
from raftlab.engine import Step
from raftlab.engine.election import is_voter, voting_peers
from raftlab.language import stored


def is_promotable(step: Step) -> bool:
    """Return whether a node can start an election. It must be a voter, and all its snapshots must be on disk."""
    return is_voter(step.node.config, step.node.name) and member_of(step).restored is None


def begin_election(step: Step, *, transfer: bool = False) -> None:
    """Start an election or a PreVote (etcd's MsgHup). Do nothing until all committed configurations are applied."""
    node, member = step.node, member_of(step)
    if node.role is LEADER or not is_promotable(step):
        return
    if any(entry.kind == "config" for entry in node.log.between(member.applied + 1, node.commit_index)):
        return
    if transfer:
        step.rules.start_election_at_once(step)
    elif member.options.pre_vote:
        step.rules.ask_first(step)
    else:
        step.rules.start_election(step)


def take_over(step: Step, leader: str, message: m.TimeoutNow) -> None:
    """Start an election at the leader's request, but only if this node is a follower (dissertation 3.10)."""
    if step.node.role is FOLLOWER:
        begin_election(step, transfer=True)


def randomize_timeout(step: Step) -> None:
    """Restart the election timer. etcd chooses a new timeout only when the term or the role changes."""
    member_of(step).election_elapsed = 0


def ask_first(step: Step) -> None:
    """Send a PreVote to the other voters (dissertation 9.6). The node counts its own yes after its next Ready."""
    node = step.node
    step.because(step.emit(e.BecamePreCandidate(*step.stamp, "ask_first", node.current_term)))
    step.emit(e.VoteCounted(*step.stamp, "ask_first", node.name, granted=True, term=node.current_term, pre=True))
    request = m.PreVote(node.current_term, node.log.last_index, node.log.last_term)
    for peer in voting_peers(step):
        step.send(peer, request, "ask_first")


def vote_once(step: Step, candidate: str) -> bool:
    """Return whether the node can vote for this candidate (§5.2). It gives no new vote if it knows a leader."""
    node = step.node
    return node.voted_for == candidate or (node.voted_for is None and node.leader is None)


def keep_to_leader(step: Step, candidate: str, request: m.RequestVote | m.PreVote) -> bool:
    """Return whether CheckQuorum is on and this node has recently heard from a leader (dissertation 4.2.3)."""
    node, member = step.node, member_of(step)
    if type(request) is m.RequestVote and request.transfer:
        return False
    keeps = (
        member.options.check_quorum
        and node.leader is not None
        and member.election_elapsed < member.options.election_ticks
    )
    if keeps:
        pre = type(request) is m.PreVote
        step.emit(e.VoteRefused(*step.stamp, "keep_to_leader", candidate, "lease", request.term, pre))
    return keeps


def grant_pre_vote(step: Step, candidate: str, request: m.PreVote) -> None:
    """Answer a PreVote (dissertation 9.6). A refusal has this node's term. A "yes" repeats the request's term."""
    node = step.node
    term, asked = node.current_term, request.term + 1
    if asked > term and step.rules.keep_to_leader(step, candidate, request):
        return
    if asked < term:
        reason = "term"
    elif asked == term and not step.rules.vote_once(step, candidate):
        reason = "voted"
    elif not step.rules.compare_logs(step, request):
        reason = "log"
    else:
        step.emit(e.VoteGranted(*step.stamp, "grant_pre_vote", candidate, asked, pre=True))
        step.send(candidate, m.PreVoteReply(request.term, granted=True), "grant_pre_vote")
        return
    step.emit(e.VoteRefused(*step.stamp, "grant_pre_vote", candidate, reason, term, pre=True))
    step.send(candidate, m.PreVoteReply(term, granted=False), "grant_pre_vote")


def count_vote(step: Step, voter: str, reply: m.RequestVoteReply) -> None:
    """Count each voter's answer once (§5.2)."""
    _count(step, CANDIDATE, "count_vote", voter, reply.granted)


def count_pre_vote(step: Step, voter: str, reply: m.PreVoteReply) -> None:
    """Count each voter's answer to a PreVote once (dissertation 9.6)."""
    _count(step, PRE_CANDIDATE, "count_pre_vote", voter, reply.granted)


def _count(step: Step, role: Role, rule: str, voter: str, granted: bool) -> None:
    node = step.node
    if node.role is role:
        if voter not in node.votes:
            pre = role is PRE_CANDIDATE
            step.because(step.emit(e.VoteCounted(*step.stamp, rule, voter, granted, node.current_term, pre)))
        step.rules.count_votes(step)


def count_votes(step: Step) -> None:
    """Decide whether the election is won or lost (§5.2). The candidate's own vote counts when it is on disk."""
    node = step.node
    mine = member_of(step).own_vote
    cast = {name: yes for name, yes in node.votes.items() if name != node.name or mine}
    if step.rules.is_quorum(step, [name for name, yes in cast.items() if yes]):
        if node.role is PRE_CANDIDATE:
            step.rules.start_election(step)
        else:
            step.rules.become_leader(step)
    elif is_lost(node.config, cast):
        step.rules.step_down(step, "count_vote", stored("too many voters have refused"))


def is_lost(config: Config, cast: dict[str, bool]) -> bool:
    """Return whether the candidate can't get a majority, even if all voters that haven't answered say yes."""
    halves = [half for half in (config.voters, config.outgoing) if half]
    return any(2 * sum(cast.get(name, True) for name in half) <= len(half) for half in halves)


def reject_stale_term(step: Step, sender: str, message: m.Message) -> None:
    """Ignore a message with a lower term (§5.1). With PreVote or CheckQuorum, tell an old leader the new term."""
    options = member_of(step).options
    if (options.check_quorum or options.pre_vote) and isinstance(message, m.AppendEntries | m.Heartbeat):
        step.send(sender, m.AppendEntriesReply(step.node.current_term, success=True), "reject_stale_term")
