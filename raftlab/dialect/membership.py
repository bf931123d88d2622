"""The membership changes of etcd, where they differ from ours.

A change takes effect when it is applied. By default, a leader that is removed from the cluster doesn't step down. The
leader doesn't refuse a forbidden change. By default, it stores an empty entry instead.
"""

from __future__ import annotations

from raftlab.core.events import ConfigChanged, EntryAppended, PeerForgotten, ProgressChanged, TransferStarted
from raftlab.core.log import Entry
from raftlab.core.messages import Proposal
from raftlab.core.model import FOLLOWER, LEADER, Config
from raftlab.dialect.changes import changed, read_changes
from raftlab.dialect.member import member_of
from raftlab.engine import Step
from raftlab.engine.membership import append_config
from raftlab.language import stored


def use_config(step: Step, entry: Entry) -> None:
    """Use an applied configuration from now on (§6). A leader sends entries to new nodes at once."""
    node = step.node
    config = Config.parse(entry.text)
    step.because(step.emit(ConfigChanged(*step.stamp, "see_config", config, entry.index)))
    if node.role is not LEADER:
        return
    _follow_config(step, config)
    if node.name not in (*config.voters, *config.outgoing):
        if member_of(step).options.steps_down_on_removal:
            step.rules.step_down(step, "leave_cluster", stored("it is no longer a voter"))
        return
    committed = node.commit_index
    step.rules.advance_commit(step)
    if node.commit_index == committed:
        for peer in list(node.progress):
            step.rules.replicate(step, peer, "replicate")
    if node.transfer_to is not None and node.transfer_to not in (*config.voters, *config.outgoing):
        step.emit(TransferStarted(*step.stamp, "give_up_transfer", None))


def _follow_config(step: Step, config: Config) -> None:
    """Start sending entries to new nodes, beginning with the leader's last entry. Stop sending to removed nodes."""
    node = step.node
    members, following = config.members(), max(node.log.last_index, 1)
    for peer in [peer for peer in node.progress if peer not in members]:
        step.emit(PeerForgotten(*step.stamp, "see_config", peer))
    for peer in members:
        if peer not in node.progress and peer != node.name:
            step.emit(ProgressChanged(*step.stamp, "see_config", peer, 0, following, following - 1, "probe"))
            member_of(step).peer(peer).recently_active = True


def propose(step: Step, text: str, client: str, sequence: int) -> None:
    """Handle a client's command (§5.3). A leader ignores it during a transfer, or after its own removal."""
    if step.node.role is not LEADER or _takes_proposals(step):
        step.rules.accept_proposal(step, text, client, sequence)


def propose_change(step: Step, text: str, transition: str) -> None:
    """Begin a membership change such as `v2 r1` (§6). An empty text ends a joint configuration.

    Raises:
        ValueError: The change is impossible. etcd itself would crash when it applies such a change.
    """
    node, member = step.node, member_of(step)
    if node.role is not LEADER:
        if node.role is FOLLOWER and node.leader is not None:
            asked = Entry(0, 0, "config", f"{transition} {text}")
            step.send(node.leader, Proposal(node.current_term, (asked,)), "change_members")
        return
    if not _takes_proposals(step):
        return
    changes = read_changes(text)
    # In a joint configuration, etcd only allows ending it. Otherwise, etcd only allows a new change.
    fits_config = not changes if node.config.outgoing else bool(changes)
    forbidden = member.pending_config_index > member.applied or not fits_config
    if forbidden and member.options.validates_changes:
        empty = Entry(node.log.last_index + 1, node.current_term, "noop")
        step.because(step.emit(EntryAppended(*step.stamp, "change_members", empty)))
        step.rules.send_out(step)
        return
    append_config(step, changed(_newest_config(step), changes, transition))
    member.pending_config_index = node.log.last_index
    step.rules.send_out(step)


def take_forwarded(step: Step, sender: str, message: Proposal) -> None:
    """Handle forwarded commands. If this node is a follower too, it forwards them again."""
    for entry in message.entries:
        if entry.kind == "config":
            transition, _, text = entry.text.partition(" ")
            propose_change(step, text, transition)
        else:
            propose(step, entry.text, entry.client or "", entry.sequence)


def leave_if_due(step: Step) -> None:
    """End the joint configuration if it is applied and `auto_leave` is on (§6)."""
    node, member = step.node, member_of(step)
    if node.role is LEADER and node.config.auto_leave and member.applied >= member.pending_config_index:
        propose_change(step, "", "auto")


def _takes_proposals(step: Step) -> bool:
    node = step.node
    return node.transfer_to is None and node.name in node.config.members()


def _newest_config(step: Step) -> Config:
    """Return the configuration that the node will use after it has applied its whole log."""
    node = step.node
    waiting = node.log.between(node.last_applied + 1, node.log.last_index)
    pending = [entry for entry in waiting if entry.kind == "config"]
    return Config.parse(pending[-1].text) if pending else node.config
