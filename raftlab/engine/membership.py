"""Which nodes belong to the cluster, and how that changes (§6; dissertation 4).

A configuration lists the voters and learners. The log stores each configuration as an entry. A node uses a
configuration as soon as it stores that entry. (etcd waits until the entry is applied.) During a change, the old and the
new voters must not form two separate majorities. There are two safe ways to make a change. The leader can change one
voter at a time (dissertation 4.1). Or the leader can use a joint configuration, in which both majorities must agree
(§6).
"""

from __future__ import annotations

from typing import TYPE_CHECKING

from raftlab.core.configuration import config_at
from raftlab.core.events import (
    CatchUpEnded,
    CatchUpRound,
    CatchUpStarted,
    ConfigChanged,
    ConfigRefused,
    EntryAppended,
    PeerForgotten,
    ProgressChanged,
)
from raftlab.core.model import LEADER, Config, Entry
from raftlab.language import stored

if TYPE_CHECKING:
    from raftlab.core.commands import ChangeMembers
    from raftlab.engine.step import Step

SILENT_TIMEOUTS = 10
"""A leader gives up a membership change if a new node is silent for this many election timeouts."""

# -- What a node does with a configuration in its log -------------------------------------------------------------


def see_config(step: Step, entry: Entry) -> None:
    """Use a configuration as soon as the node stores it (§6). With `config_on: apply` (etcd), do nothing yet."""
    if step.cluster.parameters.config_on == "append":
        step.rules.use_config(step, entry)


def use_config(step: Step, entry: Entry) -> None:
    """Use the entry's configuration from now on (§6). A leader also updates its list of followers."""
    node = step.node
    config = Config.parse(entry.text)
    step.because(step.emit(ConfigChanged(*step.stamp, "see_config", config, entry.index)))
    if node.role is LEADER:
        follow_config(step)


def restore_config(step: Step) -> None:
    """After the node has deleted entries, go back to the newest configuration that it still has (§6)."""
    if step.cluster.parameters.config_on == "append":
        config, index = config_at(step.node, step.node.log.last_index)
        step.emit(ConfigChanged(*step.stamp, "see_config", config, index))


def follow_config(step: Step) -> None:
    """As the leader, start sending to new nodes, and stop sending to removed nodes (§6)."""
    node = step.node
    members = node.config.members()
    last = node.log.last_index
    for peer in [peer for peer in node.progress if peer not in members]:
        if step.cluster.parameters.config_on == "apply":
            # Send the commit index once more, so that the removed node can apply the entry that removes it.
            step.rules.replicate(step, peer, "advance_commit")
        step.emit(PeerForgotten(*step.stamp, "see_config", peer))
    for peer in members:
        if peer not in node.progress and peer != node.name:
            step.emit(ProgressChanged(*step.stamp, "see_config", peer, 0, last + 1, last, "probe"))
    if node.transfer_to is not None and node.transfer_to not in node.config.voters:
        step.rules.give_up_transfer(step)


# -- What a leader does -------------------------------------------------------------------------------------------


def change_members(step: Step, command: ChangeMembers) -> None:
    """Start a membership change, or refuse it (§6). With `catch_up_rounds`, new voters first copy the log."""
    node, parameters = step.node, step.cluster.parameters
    wanted = Config(command.voters, (), tuple(name for name in command.learners if name not in command.voters))
    is_joint = (command.mode or parameters.membership) == "joint"
    reason = step.rules.forbid_change(step, wanted)
    if not reason and not is_joint:
        reason = _forbid_single_change(step, wanted)
    if reason:
        leader = node.leader if node.role is not LEADER else None
        step.emit(ConfigRefused(*step.stamp, "change_members", wanted, reason, leader))
        return
    auto = command.leave == "auto" and parameters.auto_leave
    target = _joint(node.config, wanted, auto=auto) if is_joint else wanted
    new_nodes = tuple(name for name in wanted.voters if name not in node.config.members())
    new_voters = tuple(name for name in wanted.voters if name not in node.config.voters)
    if new_voters and parameters.catch_up_rounds:
        if new_nodes:
            # The new nodes start as learners: they get entries, but have no vote yet (dissertation 4.2.1).
            append_config(step, Config(node.config.voters, (), (*node.config.learners, *new_nodes)))
        started = CatchUpStarted(*step.stamp, "catch_up", target, new_voters, node.log.last_index)
        step.because(step.emit(started))
        step.rules.send_out(step)
        return
    append_config(step, target)
    step.rules.send_out(step)


def _joint(old: Config, new: Config, *, auto: bool) -> Config:
    """Return the joint configuration (§6). A voter that will become a learner is listed in `learners_next`."""
    waiting = tuple(name for name in new.learners if name in old.voters)
    learners = tuple(name for name in new.learners if name not in old.voters)
    return Config(new.voters, old.voters, learners, waiting, auto)


def forbid_change(step: Step, wanted: Config) -> str:
    """Return why a change can't start now, or "" if it can (§6, dissertation 4.1)."""
    node, rules = step.node, step.rules
    if node.role is not LEADER:
        return "leader"
    if node.transfer_to is not None:
        return "transferring"
    if not wanted.voters:
        return "empty"
    if node.config.outgoing:
        return "joint"
    if node.catch_up is not None or rules.one_change_pending(step):
        return "pending"
    same = (set(wanted.voters), set(wanted.learners)) == (set(node.config.voters), set(node.config.learners))
    return "same" if same else ""


def _forbid_single_change(step: Step, wanted: Config) -> str:
    """Return why a change without a joint configuration is unsafe now, or "" if it is safe (dissertation 4.1).

    A joint change needs no such check, because it always needs a majority of the old voters.
    """
    changed = set(wanted.voters) ^ set(step.node.config.voters)
    if changed and not step.rules.commit_before_change(step):
        return "own term"  # not translated
    return "" if step.rules.one_at_a_time(step, changed) else "several"


def one_change_pending(step: Step) -> bool:
    """Return whether the log has a membership change that isn't committed. The next one must wait (dissertation 4.1).

    With `config_on: apply` (etcd), a change is pending until it is also applied.
    """
    node = step.node
    pending = node.log.between(max(_finished_up_to(step), node.log.snapshot_index) + 1, node.log.last_index)
    return any(entry.kind == "config" for entry in pending)


def _finished_up_to(step: Step) -> int:
    """Return the index up to which a configuration is no longer pending: it is committed or, in etcd, applied."""
    return step.node.commit_index if step.cluster.parameters.config_on == "append" else step.node.last_applied


def commit_before_change(step: Step) -> bool:
    """Return whether the leader has committed an entry of its own term. A change of one voter needs such a commit.

    Without this rule, two leaders could make different changes without seeing each other's change. Their majorities
    could have no node in common. That was a bug in the dissertation (raft-dev mailing list, July 2015).
    """
    node = step.node
    return node.commit_index > 0 and node.log.term_at(node.commit_index) == node.current_term


def one_at_a_time(step: Step, changed: set[str]) -> bool:
    """Return whether at most one voter changes (dissertation 4.1). Then old and new majorities overlap."""
    return len(changed) <= 1


def append_config(step: Step, config: Config) -> None:
    """Append an entry with a configuration to the leader's log (§6)."""
    node = step.node
    entry = Entry(node.log.last_index + 1, node.current_term, "config", config.text())
    step.because(step.emit(EntryAppended(*step.stamp, "change_members", entry)))
    step.rules.see_config(step, entry)


def count_round(step: Step, peer: str) -> None:
    """Check whether a new node has finished its round of catching up (dissertation 4.2.1).

    A round ends when the node has all entries that existed when the round started. If the round took less than an
    election timeout, the node is ready to vote. Otherwise the next round starts. The limit is `catch_up_rounds` rounds.
    """
    node, parameters = step.node, step.cluster.parameters
    catch_up = node.catch_up
    if catch_up is None or peer not in catch_up.rounds:
        return
    current = catch_up.rounds[peer]
    has_entries = peer in node.progress and node.progress[peer].match_index >= current.up_to
    if current.is_node_ready or not has_entries:
        return
    if step.clock_us - node.clock(current.since_us) < parameters.election_timeout_min_us:
        step.emit(CatchUpRound(*step.stamp, "catch_up", peer, 0, current.up_to))  # Round 0 means "ready".
        promote_if_ready(step)
    elif current.number >= parameters.catch_up_rounds:
        _give_up(step, "slow", peer)
    else:
        step.emit(CatchUpRound(*step.stamp, "catch_up", peer, current.number + 1, node.log.last_index))
        step.rules.count_round(step, peer)  # If the node has all entries already, the new round ends at once.


def give_up_catch_up(step: Step) -> None:
    """Give up the membership change if a new node is silent or too slow to catch up (dissertation 4.2.1)."""
    node = step.node
    assert node.catch_up is not None
    longest_us = SILENT_TIMEOUTS * step.cluster.parameters.election_timeout_min_us
    rounds = max(1, step.cluster.parameters.catch_up_rounds)  # The setting can change during a round.
    for peer, current in node.catch_up.rounds.items():
        if current.is_node_ready:
            continue
        silent_since_us = max(current.since_us, node.active_us.get(peer, 0))
        if step.clock_us - node.clock(silent_since_us) >= longest_us:
            _give_up(step, "silent", peer)
            return
        # A node that answers might still never end its round: its disk hangs, or new snapshots restart the copying.
        if step.clock_us - node.clock(current.since_us) >= rounds * longest_us:
            _give_up(step, "slow", peer)
            return


def _give_up(step: Step, outcome: str, peer: str) -> None:
    step.emit(CatchUpEnded(*step.stamp, "catch_up", outcome, peer, peer in step.node.config.learners))


def promote_if_ready(step: Step) -> None:
    """Make the new nodes voters when they are all up to date (dissertation 4.2.1). Wait for a pending change first."""
    node = step.node
    catch_up = node.catch_up
    if catch_up is None or node.transfer_to is not None:
        return
    if not all(current.is_node_ready for current in catch_up.rounds.values()) or step.rules.one_change_pending(step):
        return
    is_joint = bool(catch_up.target.outgoing)
    if is_joint or step.rules.commit_before_change(step):
        step.because(step.emit(CatchUpEnded(*step.stamp, "catch_up", "done")))
        append_config(step, catch_up.target)
        step.rules.send_out(step)


def after_commit(step: Step) -> None:
    """Continue a membership change after a commit (§6). A leader that is no longer a voter steps down."""
    node = step.node
    if node.role is not LEADER:
        return
    if node.catch_up is not None:
        promote_if_ready(step)
    config = node.config
    if node.config_index <= _finished_up_to(step):
        if not config.outgoing and node.name not in config.voters:
            _leave_cluster(step)
            return
        wants_to_leave_joint = config.outgoing and config.auto_leave
        if wants_to_leave_joint and node.transfer_to is None and not step.rules.one_change_pending(step):
            step.rules.leave_joint(step)
    if step.cluster.parameters.max_inflight:
        send_commit_index(step)


def _leave_cluster(step: Step) -> None:
    """Step down, because the committed configuration doesn't have this leader among its voters (§6)."""
    node, parameters = step.node, step.cluster.parameters
    if parameters.max_inflight or parameters.config_on == "apply":
        send_commit_index(step)  # The other nodes must learn that the change is committed.
    if node.transfer_to is not None:
        # The leader steps down now, so it can't wait until the transfer's target has all entries.
        # A target that is behind does no harm: it only loses its election.
        step.rules.let_take_over(step, node.transfer_to)
    step.rules.step_down(step, "leave_cluster", stored("it is no longer a voter"))


def send_commit_index(step: Step) -> None:
    """Send the new commit index to all followers now, as etcd does. Don't wait for the next heartbeat."""
    for peer in list(step.node.progress):
        step.rules.replicate(step, peer, "advance_commit")


def leave_joint(step: Step) -> None:
    """End the joint configuration: append a configuration with only the new voters and the learners (§6)."""
    config = step.node.config
    append_config(step, Config(config.voters, (), (*config.learners, *config.learners_next)))
    step.rules.send_out(step)


def leave_on_request(step: Step) -> None:
    """Handle the command LeaveJoint: end the joint configuration, or refuse if that isn't possible now (§6)."""
    node = step.node
    if node.transfer_to is not None:
        step.emit(ConfigRefused(*step.stamp, "leave_joint", node.config, "transferring", None))
    elif node.role is not LEADER:
        step.emit(ConfigRefused(*step.stamp, "leave_joint", node.config, "leader", node.leader))
    elif not node.config.outgoing:
        step.emit(ConfigRefused(*step.stamp, "leave_joint", node.config, "same", node.leader))
    elif node.config_index > node.commit_index or step.rules.one_change_pending(step):
        step.emit(ConfigRefused(*step.stamp, "leave_joint", node.config, "pending", node.leader))
    else:
        step.rules.leave_joint(step)
