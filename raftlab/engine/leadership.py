"""How a leader starts its term, checks that it still leads, and transfers its leadership.

In the paper, a leader leads until it hears of a higher term (§5.1). The dissertation adds these rules:

- A node asks the voters before it starts an election (PreVote, 9.6). So a cut-off node doesn't raise its term.
- A leader that can't reach a majority steps down (CheckQuorum, 6.2).
- A node that has recently heard from a leader ignores candidates (4.2.3).
- A leader can transfer its leadership to another node (3.10).
"""

from __future__ import annotations

from operator import itemgetter
from typing import TYPE_CHECKING

from raftlab.core.events import (
    BecameLeader,
    BecamePreCandidate,
    EntryAppended,
    LeadConfirmed,
    ProgressChanged,
    TimerCancelled,
    TransferStarted,
    VoteCounted,
    VoteGranted,
    VoteRefused,
)
from raftlab.core.messages import PreVote, PreVoteReply, RequestVote, TimeoutNow
from raftlab.core.model import LEADER, PRE_CANDIDATE, Entry
from raftlab.core.operations import Grant, Revoke, parse
from raftlab.engine.election import is_voter, refuse_older_log, voting_peers
from raftlab.language import stored

if TYPE_CHECKING:
    from raftlab.core.model import Cluster, Node
    from raftlab.engine.step import Step


def become_leader(step: Step) -> None:
    """Become the leader (§5.2). Set each nextIndex to the last index plus one, and send the first messages at once."""
    node, parameters = step.node, step.cluster.parameters
    step.because(step.emit(BecameLeader(*step.stamp, "become_leader", node.current_term)))
    if "election" in node.timers:
        step.emit(TimerCancelled(*step.stamp, "become_leader", "election"))
    last = node.log.last_index
    for peer in node.config.members():
        if peer != node.name:
            step.emit(ProgressChanged(*step.stamp, "become_leader", peer, 0, last + 1, last, "probe"))
    watch_quorum(step)
    if parameters.noop_on_election or _waits_for_commit(step):
        step.rules.append_noop(step)
    step.rules.look_after_leases(step)
    step.rules.begin_lead(step)
    step.rules.advance_commit(step)


def _waits_for_commit(step: Step) -> bool:
    """Return whether a new leader has unfinished work that only a commit can end.

    The leader can commit only with an entry of its own term, and the next command of a client may come much later.
    """
    node = step.node
    must_leave_joint = bool(node.config.outgoing) and node.config.auto_leave
    must_step_down = not is_voter(node.config, node.name)
    return must_leave_joint or must_step_down or step.rules.one_change_pending(step) or _lease_waits(node)


def _lease_waits(node: Node) -> bool:
    """Return whether an entry after the commit index creates or ends a lease."""
    entries = node.log.between(node.commit_index + 1, node.log.last_index)
    # Looking for "lease" first is faster than parsing. After a restart, `entries` can be the whole log.
    return any("lease" in entry.text and isinstance(parse(entry.text), Grant | Revoke) for entry in entries)


def append_noop(step: Step) -> None:
    """Append an empty entry of the current term (§8). Committing it also commits all earlier entries."""
    log = step.node.log
    step.emit(EntryAppended(*step.stamp, "append_noop", Entry(log.last_index + 1, step.node.current_term, "noop")))


# -- PreVote (dissertation 9.6) -----------------------------------------------------------------------------------


def ask_first(step: Step) -> None:
    """Before this node raises its term, ask whether a majority would vote for it (dissertation 9.6)."""
    node = step.node
    step.because(step.emit(BecamePreCandidate(*step.stamp, "ask_first", node.current_term)))
    if is_voter(node.config, node.name):
        step.emit(VoteCounted(*step.stamp, "ask_first", node.name, granted=True, term=node.current_term, pre=True))
    step.rules.randomize_timeout(step)
    request = PreVote(node.current_term, node.log.last_index, node.log.last_term)
    for peer in voting_peers(step):
        step.send(peer, request, "ask_first")
    if step.rules.is_quorum(step, [node.name]):
        step.rules.start_election(step)


def grant_pre_vote(step: Step, candidate: str, request: PreVote) -> None:
    """Answer a PreVote (dissertation 9.6). Say no if `keep_to_leader` is true, or the candidate's log is behind."""
    term = step.node.current_term
    if step.rules.keep_to_leader(step, candidate, request):
        granted = False
    elif not step.rules.compare_logs(step, request):
        refuse_older_log(step, candidate, pre=True)
        granted = False
    else:
        step.emit(VoteGranted(*step.stamp, "grant_pre_vote", candidate, term, pre=True))
        granted = True
    step.send(candidate, PreVoteReply(term, granted), "grant_pre_vote")


def count_pre_vote(step: Step, voter: str, reply: PreVoteReply) -> None:
    """Count an answer to a PreVote (dissertation 9.6). When a majority has said yes, start the real election."""
    node = step.node
    if node.role is not PRE_CANDIDATE or voter in node.votes:
        return
    counted = VoteCounted(*step.stamp, "count_pre_vote", voter, reply.granted, node.current_term, pre=True)
    step.because(step.emit(counted))
    if reply.granted and step.rules.is_quorum(step, [name for name, yes in node.votes.items() if yes]):
        step.rules.start_election(step)


# -- Does the leader still lead? (dissertation 4.2.3, 6.2) --------------------------------------------------------


def keep_to_leader(step: Step, candidate: str, request: RequestVote | PreVote) -> bool:
    """Return whether this node refuses the candidate because there is still a leader (dissertation 4.2.3).

    The node refuses if it leads or has recently heard from a leader. This rule is off unless a parameter such as
    `check_quorum` turns it on.
    """
    node, parameters = step.node, step.cluster.parameters
    pre = type(request) is PreVote
    if type(request) is RequestVote and request.transfer:
        return False  # The leader itself has asked for this election (dissertation 3.10).
    heeds = parameters.pre_vote_heeds_leader if pre else parameters.vote_heeds_leader
    if not (heeds or parameters.check_quorum or parameters.read_mode == "lease"):
        return False
    # A leader refuses all candidates until it steps down.
    keeps = node.role is LEADER or wait_before_vote_us(step.cluster, node, step.now_us) > 0
    if keeps:
        restarted = node.role is not LEADER and node.heard_us is None
        step.emit(VoteRefused(*step.stamp, "keep_to_leader", candidate, "lease", request.term, pre, restarted))
    return keeps


def wait_before_vote_us(cluster: Cluster, node: Node, now_us: int) -> int:
    """Return how long the node must still wait before it can vote (on its own clock). The result can be negative.

    After the leader's last message, the node waits for `election_timeout_min_us`. A higher term doesn't end this wait.
    A read lease (dissertation 6.4.1) depends on this wait. So with read leases, a node also waits after a
    restart: it has forgotten when it last heard from the leader.
    """
    moments = [node.heard_us, node.started_us if cluster.parameters.read_mode == "lease" else None]
    latest_us = max((moment for moment in moments if moment is not None), default=None)
    if latest_us is None:
        return 0
    return cluster.parameters.election_timeout_min_us - (node.clock(now_us) - node.clock(latest_us))


def confirm_lead(step: Step, peer: str, clock_us: int) -> None:
    """Record that `peer` has answered a message that the leader sent at `clock_us` (dissertation 6.4).

    `clock_us` is 0 if the message had no time stamp. Such an answer counts only for CheckQuorum.
    """
    if clock_us > step.node.acked.get(peer, 0) or _silent_since_check(step.node, peer):
        step.emit(LeadConfirmed(step.now_us, step.node.name, step.cause, "confirm_lead", peer, clock_us))
        if step.node.reads:
            step.rules.confirm_reads(step)


def _silent_since_check(node: Node, peer: str) -> bool:
    """Return whether CheckQuorum is on and `peer` hasn't answered since the last check."""
    timer = node.timers.get("quorum")
    return timer is not None and node.active_us.get(peer, 0) <= timer.since_us


def led_at_us(step: Step) -> int:
    """Return when a majority last followed the leader (on the leader's clock), or -1 if this time is unknown."""
    node = step.node
    followed = [node.name]
    if step.rules.is_quorum(step, followed):
        return step.clock_us
    for peer, at_us in sorted(node.acked.items(), key=itemgetter(1), reverse=True):
        followed.append(peer)
        if step.rules.is_quorum(step, followed):
            return at_us
    return -1


def watch_quorum(step: Step) -> None:
    """Start the leader's CheckQuorum timer, or stop it if CheckQuorum is off (dissertation 6.2)."""
    parameters = step.cluster.parameters
    if parameters.check_quorum:
        step.set_timer("quorum", parameters.election_timeout_min_us, "check_quorum")
    elif "quorum" in step.node.timers:
        step.emit(TimerCancelled(*step.stamp, "check_quorum", "quorum"))


def check_quorum(step: Step) -> None:
    """Step down if no majority has answered for a whole election timeout (dissertation 6.2)."""
    node, timeout_us = step.node, step.cluster.parameters.election_timeout_min_us
    since_us = step.clock_us - timeout_us
    active = [peer for peer, at_us in node.active_us.items() if node.clock(at_us) >= since_us]
    if not step.rules.is_quorum(step, [node.name, *active]):
        step.rules.step_down(step, "check_quorum", stored("no majority has answered for an election timeout"))
    else:
        step.set_timer("quorum", timeout_us, "check_quorum")


# -- Transferring the leadership (dissertation 3.10) --------------------------------------------------------------


def transfer_leadership(step: Step, target: str) -> None:
    """Start to transfer the leadership to `target` (dissertation 3.10).

    The leader stops accepting commands, sends `target` the missing entries, and then tells `target` to start an
    election. A transfer to the leader itself cancels the current transfer.
    """
    node = step.node
    if target == node.name and node.transfer_to is not None:
        step.rules.resume_leading(step)
    if node.role is not LEADER or target == node.name or target not in node.config.voters or node.transfer_to == target:
        return
    step.because(step.emit(TransferStarted(*step.stamp, "transfer_leadership", target)))
    timeout_us = step.cluster.parameters.election_timeout_min_us
    step.set_timer("transfer", timeout_us, "transfer_leadership")
    if node.progress[target].match_index == node.log.last_index:
        step.rules.let_take_over(step, target)
    else:
        step.rules.replicate(step, target, "transfer_leadership")


def let_take_over(step: Step, target: str) -> None:
    """Tell `target` to start an election (dissertation 3.10)."""
    step.send(target, TimeoutNow(step.node.current_term), "let_take_over")


def give_up_transfer(step: Step) -> None:
    """Cancel the leadership transfer, so that the leader accepts commands again (dissertation 3.10)."""
    step.emit(TransferStarted(*step.stamp, "give_up_transfer", None))
    if "transfer" in step.node.timers:
        step.emit(TimerCancelled(*step.stamp, "give_up_transfer", "transfer"))


def resume_leading(step: Step) -> None:
    """Cancel the leadership transfer, and append the entries that had to wait for it (dissertation 3.10)."""
    node, rules = step.node, step.rules
    rules.give_up_transfer(step)
    if node.reads and node.log.last_term != node.current_term:
        rules.append_noop(step)
        rules.send_out(step)
    if node.config.outgoing or node.catch_up is not None:
        rules.after_commit(step)


def take_over(step: Step, leader: str, message: TimeoutNow) -> None:
    """Start an election at the leader's request, without waiting and without a PreVote (dissertation 3.10)."""
    node = step.node
    if node.name in node.config.voters and node.role is not LEADER:
        step.rules.start_election_at_once(step)
