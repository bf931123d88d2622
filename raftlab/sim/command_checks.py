"""Decide whether a command can run now.

`why_impossible` finds impossible commands, such as the crash of a crashed node. If a person gives such a command,
raftlab raises an error. In a scenario's script, the command does nothing, and its CommandGiven event says why.

`why_useless` finds some possible commands that have no effect now, such as a transfer to the current leader. Such a
command never raises an error. Its CommandGiven event says why nothing happens.
"""

from __future__ import annotations

from raftlab.core.commands import (
    AnyCommand,
    ChangeMembers,
    Crash,
    DropMessage,
    DuplicateMessage,
    KeepAlive,
    LeaveJoint,
    Pause,
    Propose,
    Read,
    Remove,
    Restart,
    Resume,
    SetClock,
    SetLink,
    SetParameters,
    SetTimer,
    TakeSnapshot,
    TransferLeadership,
    Watch,
)
from raftlab.core.errors import CommandError
from raftlab.core.messages import Message, Proposal
from raftlab.core.model import CRASHED, LEADER, PAUSED, REMOVED, UP, Cluster, Node
from raftlab.core.operations import wrong_key
from raftlab.core.scenario import MOST_NODES, is_alias
from raftlab.core.settings import wrong_together
from raftlab.core.times import format_us
from raftlab.engine.applying import can_renew
from raftlab.engine.leadership import wait_before_vote_us
from raftlab.language import stored

_NOT_RUNNING = {
    CRASHED: stored("this command needs a running node, but {node} is crashed"),
    PAUSED: stored("this command needs a running node, but {node} is paused"),
    REMOVED: stored("this command needs a running node, but {node} is removed"),
}
_WRONG_STATUS = {
    Crash: {CRASHED: stored("{node} has already crashed"), REMOVED: _NOT_RUNNING[REMOVED]},
    Restart: {
        UP: stored("this command needs a node that is crashed, but {node} is up"),
        PAUSED: stored("this command needs a node that is crashed, but {node} is paused"),
        REMOVED: stored("this command needs a node that is crashed, but {node} is removed"),
    },
    Pause: _NOT_RUNNING,
    Resume: {
        UP: stored("this command needs a node that is paused, but {node} is up"),
        CRASHED: stored("this command needs a node that is paused, but {node} is crashed"),
        REMOVED: stored("this command needs a node that is paused, but {node} is removed"),
    },
    Remove: {
        REMOVED: stored("this command needs a node that is still in the cluster, but {node} is removed"),
    },
    TakeSnapshot: _NOT_RUNNING,
}
"""This table has the errors for commands that don't fit a node's status, such as a Crash for a crashed node."""


_CLOCK_RATES_PPM = range(1, 100_000_001)


def resolve(cluster: Cluster, command: AnyCommand) -> AnyCommand:
    """Return a command with real names instead of `leader`, `follower-N` and `crashed-N`, if these nodes exist."""
    leader = cluster.leader()
    followers = [node.name for node in cluster.nodes.values() if node.status is UP and node is not leader]
    crashed = [node.name for node in cluster.nodes.values() if node.status is CRASHED]
    aliases = {} if leader is None else {"leader": leader.name}
    aliases |= {f"follower-{number}": name for number, name in enumerate(followers, 1)}
    aliases |= {f"crashed-{number}": name for number, name in enumerate(crashed, 1)}
    return command.renamed(aliases)


def check(cluster: Cluster, command: AnyCommand, now_us: int = 0) -> None:
    """Raise a CommandError if `why_impossible` finds a reason."""
    if reason := why_impossible(cluster, command, now_us):
        raise CommandError(reason)


def why_impossible(cluster: Cluster, command: AnyCommand, now_us: int = 0) -> str:
    """Return why a command isn't possible now, or "" if it is. `now_us` can be later than the cluster's last event."""
    now_us = max(now_us, cluster.now_us)
    for name in command.needed_nodes():
        if name not in cluster.nodes:
            return _why_missing(cluster, name)
        errors = _WRONG_STATUS.get(type(command), {})
        if error := errors.get(cluster.nodes[name].status):
            return error.format(node=name)
    match command:
        case DropMessage(flight) | DuplicateMessage(flight) if flight not in cluster.flights:
            return stored(
                "event {flight} is not a message on its way. Choose a message that hasn't arrived yet", flight=flight
            )
        case DuplicateMessage(flight) if not can_duplicate(cluster.flights[flight].message):
            return stored("the leader would store this command twice. Give the client a `retry`")
        case SetLink(source, target) if source == target:  # An alias such as `leader` can hide this.
            return stored("a link can't lead from {source} to itself: name two different nodes", source=source)
        case SetClock() if command.rate_ppm not in _CLOCK_RATES_PPM:
            return stored("raftlab can't simulate this clock speed. Choose a speed from 0.0001% to 10000%")
        case Read():
            return wrong_key(command.key)
        case SetParameters():
            return wrong_together(cluster.parameters, command.values)
        case ChangeMembers():
            return _why_no_change(cluster, command)
        case SetTimer():
            return _why_no_timer(cluster, command, now_us)
        case KeepAlive():
            return _why_no_renewal(cluster, command.lease, now_us)
    return ""


def can_duplicate(message: Message) -> bool:
    """Return False for a forwarded request without a session, because the leader would append its command twice."""
    return not isinstance(message, Proposal) or message.session


def _why_missing(cluster: Cluster, name: str) -> str:
    """Return why no node matches a name such as `n9` or `leader`."""
    if not is_alias(name):
        return stored("there is no node {name!r}. The nodes are {nodes}", name=name, nodes=", ".join(cluster.nodes))
    if name == "leader":
        return stored("the cluster has no leader at this time")
    if name.startswith("follower"):
        return stored("too few followers are running at this time, so there is no `{name}`", name=name)
    return stored("too few nodes are crashed at this time, so there is no `{name}`", name=name)


def _why_no_renewal(cluster: Cluster, lease: str, now_us: int) -> str:
    """Return why the leader can't renew this lease, or "" if there is no such reason."""
    leader = cluster.leader()
    if leader is not None and not can_renew(leader, lease, leader.clock(now_us)):
        return stored(
            "leader {name} has no lease {lease} now. If the leader is new, wait and try again. "
            "Otherwise create the lease first",
            name=leader.name,
            lease=lease,
        )
    return ""


def _why_no_timer(cluster: Cluster, command: SetTimer, now_us: int) -> str:
    """Return why the command can't set its timer, or "" if there is no such reason."""
    node = cluster.nodes[command.node]
    if command.timer not in node.timers and node.status is CRASHED:
        return stored("{node} has crashed, so it has no timers. Restart it first", node=node.name)
    if command.timer == "election" and command.timer not in node.timers and node.role is LEADER:
        return stored("{node} is the leader, so it starts no election. Choose another node", node=node.name)
    if command.timer not in node.timers:
        return stored(
            "the {timer} timer of {node} isn't running. Choose another timer or node",
            timer=command.timer,
            node=command.node,
        )
    if command.timer == "election" and cluster.parameters.read_mode == "lease":
        left_us = wait_before_vote_us(cluster, node, now_us)
        if command.after_us < left_us:
            return stored(
                "a leader can still have a read lease, so {node} must wait {left} before it starts an election. "
                "Give the timer more time, or choose another read-mode",
                node=command.node,
                left=format_us(left_us),
            )
    return ""


def _why_no_change(cluster: Cluster, command: ChangeMembers) -> str:
    """Return why this cluster can't have these voters and learners, or "" if there is no such reason."""
    names = [*command.voters, *command.learners]
    if not command.voters:
        return stored("a cluster without voters can't commit anything. Name at least one voter")
    if len(set(names)) != len(names):
        return stored("a node is named twice. Name it once, as a voter or as a learner")
    new_nodes = [name for name in names if name not in cluster.nodes]
    aliases = [name for name in new_nodes if is_alias(name)]
    if aliases:
        return _why_missing(cluster, aliases[0])
    if len(cluster.nodes) + len(new_nodes) > MOST_NODES:
        return stored("a cluster can have at most {most_nodes} nodes, including removed nodes", most_nodes=MOST_NODES)
    gone = [name for name in names if name in cluster.nodes and cluster.nodes[name].status is REMOVED]
    if gone:
        return stored("a removed node can't return: {gone}. Use a new name", gone=", ".join(gone))
    return ""


def why_useless(cluster: Cluster, command: AnyCommand) -> str:
    """Return why a possible command would have no effect now, or "" if there is no such reason."""
    match command:
        case Propose() if command.retry_us is not None and command.client in cluster.clients:
            # A session remembers only its newest request.
            # If the newer request arrived first, the cluster could confirm the older request without applying it.
            if cluster.clients[command.client].waits_in_session:
                return stored("this client is still waiting for an answer. Wait, or use another client")
        case TakeSnapshot(name) if cluster.nodes[name].last_applied <= cluster.nodes[name].newest_snapshot_index:
            return stored("{node} has applied no new entries, so it needs no snapshot", node=name)
        case Watch() if command.node:
            status = cluster.nodes[command.node].status
            return "" if status is UP else _NOT_RUNNING[status].format(node=command.node)
        case TransferLeadership() | ChangeMembers() | LeaveJoint() | KeepAlive() | Watch():
            leader = cluster.leader()
            if leader is None:
                return stored("this command needs a leader, but there is none now")
            if leader.status is not UP:
                return stored("this command needs a running leader, but leader {node} is paused", node=leader.name)
            if isinstance(command, TransferLeadership):
                return _why_no_transfer(leader, command.target)
    return ""


def _why_no_transfer(leader: Node, target: str) -> str:
    if target == leader.name:
        return "" if leader.transfer_to else stored("{node} is already the leader", node=target)
    if target == leader.transfer_to:
        return stored("the transfer to {node} has already started", node=target)
    if target in leader.config.outgoing and target not in leader.config.voters:
        return stored(
            "{node} is an old voter, and isn't in the new list of voters. Choose a node from the new list", node=target
        )
    if target not in leader.config.voters:
        return stored("{node} isn't in the leader's list of voters", node=target)
    return ""
