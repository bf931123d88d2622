"""Check each command, and emit the events that it causes.

`check` finds impossible commands, such as the crash of a crashed node. If a person gives such a command, raftlab raises
an error. In a scenario's script, the command does nothing, and its CommandGiven event says why.

`_why_useless` finds some allowed commands that have no effect now, such as a transfer to the current leader. Such a
command never raises an error. Its CommandGiven event says why nothing happens.
"""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

from msgspec.structs import replace

from raftlab.core.commands import (
    AnyCommand,
    ChangeMembers,
    Crash,
    DropMessage,
    DuplicateMessage,
    Heal,
    KeepAlive,
    LeaveJoint,
    Partition,
    Pause,
    Propose,
    Read,
    Remove,
    Restart,
    Resume,
    SetClock,
    SetDisk,
    SetLink,
    SetParameters,
    SetTimer,
    StallDisk,
    TakeSnapshot,
    TransferLeadership,
    Watch,
)
from raftlab.core.errors import CommandError
from raftlab.core.events import (
    ClockChanged,
    CommandGiven,
    DiskChanged,
    DiskFoundTorn,
    LinkChanged,
    MessageDropped,
    MessageSent,
    NodeJoined,
    NodePaused,
    NodeRemoved,
    NodeRestarted,
    NodeResumed,
    ParameterSet,
    WatchStarted,
)
from raftlab.core.log import UNKNOWN
from raftlab.core.messages import Proposal
from raftlab.core.model import (
    CRASHED,
    LEADER,
    PAUSED,
    REMOVED,
    UP,
    Cluster,
    Config,
    DiskModel,
    LinkModel,
    Node,
)
from raftlab.core.operations import wrong_key
from raftlab.core.scenario import MOST_NODES, is_alias
from raftlab.core.settings import wrong_together
from raftlab.core.times import format_us
from raftlab.engine.applying import can_renew
from raftlab.engine.leadership import promised_us, watch_quorum
from raftlab.language import stored
from raftlab.sim import clients, disk

if TYPE_CHECKING:
    from collections.abc import Callable

    from raftlab.engine import Step
    from raftlab.sim.simulation import Simulation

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


def resolve(cluster: Cluster, command: AnyCommand) -> AnyCommand:
    """Return a command with real names instead of `leader`, `follower-N` and `crashed-N`."""
    running = [node.name for node in cluster.nodes.values() if node.status is UP]
    leader = cluster.leader()
    aliases = {} if leader is None else {"leader": leader.name}
    followers = [name for name in running if leader is None or name != leader.name]
    aliases.update({f"follower-{number}": name for number, name in enumerate(followers, 1)})
    crashed = [node.name for node in cluster.nodes.values() if node.status is CRASHED]
    aliases.update({f"crashed-{number}": name for number, name in enumerate(crashed, 1)})
    changed: dict[str, Any] = {
        field: aliases[getattr(command, field)]
        for field in ("node", "source", "target")
        if getattr(command, field, None) in aliases
    }
    if isinstance(command, ChangeMembers):
        for field in ("voters", "learners"):
            changed[field] = tuple(aliases.get(name, name) for name in getattr(command, field))
    if isinstance(command, Partition):
        changed["groups"] = tuple(tuple(aliases.get(name, name) for name in group) for group in command.groups)
    return replace(command, **changed) if changed else command


def check(cluster: Cluster, command: AnyCommand, now_us: int = 0) -> None:
    """Check that a command is possible now. `now_us` can be later than the last event of the cluster.

    Raises:
        CommandError: The command isn't possible. The message says why.
    """
    for name in _names(command):
        if name not in cluster.nodes:
            raise CommandError(_why_missing(cluster, name))
    if errors := _WRONG_STATUS.get(type(command)):
        node = cluster.nodes[command.node]  # type: ignore[attr-defined]
        if node.status in errors:
            raise CommandError(errors[node.status].format(node=node.name))
    if isinstance(command, DropMessage | DuplicateMessage) and command.flight not in cluster.flights:
        raise CommandError(
            stored(
                "event {flight} is not a message on its way. Choose a message that hasn't arrived yet",
                flight=command.flight,
            )
        )
    if isinstance(command, DuplicateMessage):
        message = cluster.flights[command.flight].message
        if isinstance(message, Proposal) and not message.session:
            raise CommandError(stored("the leader would store this command twice. Give the client a `retry`"))
    if isinstance(command, Read) and (wrong := wrong_key(command.key)):
        raise CommandError(wrong)
    if isinstance(command, SetParameters):
        wrong = wrong_together(cluster.parameters, command.values)
        if wrong:
            raise CommandError(wrong)
    if isinstance(command, ChangeMembers):
        _check_members(cluster, command)
    if isinstance(command, SetLink) and command.source == command.target:  # An alias such as `leader` can hide this.
        raise CommandError(
            stored("a link can't lead from {source} to itself: name two different nodes", source=command.source)
        )
    if isinstance(command, SetClock) and not 1 <= command.rate_ppm <= 100_000_000:
        raise CommandError(stored("raftlab can't simulate this clock speed. Choose a speed from 0.0001% to 10000%"))
    if isinstance(command, SetTimer):
        _check_timer(cluster, command, max(now_us, cluster.now_us))
    if isinstance(command, KeepAlive):
        _check_lease(cluster, command.lease, max(now_us, cluster.now_us))


def _why_missing(cluster: Cluster, name: str) -> str:
    """Return why no node matches a name such as `n9` or `leader`."""
    if not is_alias(name):
        return stored("there is no node {name!r}. The nodes are {nodes}", name=name, nodes=", ".join(cluster.nodes))
    if name == "leader":
        return stored("the cluster has no leader at this time")
    if name.startswith("follower"):
        return stored("too few followers are running at this time, so there is no `{name}`", name=name)
    return stored("too few nodes are crashed at this time, so there is no `{name}`", name=name)


def _check_lease(cluster: Cluster, lease: str, now_us: int) -> None:
    leader = cluster.leader()
    if leader is not None and not can_renew(leader, lease, leader.clock(now_us)):
        raise CommandError(
            stored(
                "leader {name} has no lease {lease} now. If the leader is new, wait and try again. "
                "Otherwise create the lease first",
                name=leader.name,
                lease=lease,
            )
        )


def _check_timer(cluster: Cluster, command: SetTimer, now_us: int) -> None:
    node = cluster.nodes[command.node]
    if command.timer not in node.timers and node.status is CRASHED:
        raise CommandError(stored("{node} has crashed, so it has no timers. Restart it first", node=node.name))
    if command.timer == "election" and command.timer not in node.timers and node.role is LEADER:
        raise CommandError(
            stored("{node} is the leader, so it starts no election. Choose another node", node=node.name)
        )
    if command.timer not in node.timers:
        raise CommandError(
            stored(
                "the {timer} timer of {node} isn't running. Choose another timer or node",
                timer=command.timer,
                node=command.node,
            )
        )
    if command.timer == "election" and cluster.parameters.read_mode == "lease":
        left_us = promised_us(cluster, node, now_us)
        if command.after_us < left_us:
            raise CommandError(
                stored(
                    "a leader can still have a read lease, so {node} must wait {left} before it starts an election. "
                    "Give the timer more time, or choose another read-mode",
                    node=command.node,
                    left=format_us(left_us),
                )
            )


def _check_members(cluster: Cluster, command: ChangeMembers) -> None:
    names = [*command.voters, *command.learners]
    if not command.voters:
        raise CommandError(stored("a cluster without voters can't commit anything. Name at least one voter"))
    if len(set(names)) != len(names):
        raise CommandError(stored("a node is named twice. Name it once, as a voter or as a learner"))
    strangers = [name for name in names if name not in cluster.nodes]
    nobody = [name for name in strangers if is_alias(name)]
    if nobody:
        raise CommandError(_why_missing(cluster, nobody[0]))
    if len(cluster.nodes) + len(strangers) > MOST_NODES:
        raise CommandError(
            stored("a cluster can have at most {most_nodes} nodes, including removed nodes", most_nodes=MOST_NODES)
        )
    gone = [name for name in names if name in cluster.nodes and cluster.nodes[name].status is REMOVED]
    if gone:
        raise CommandError(stored("a removed node can't return: {gone}. Use a new name", gone=", ".join(gone)))


def refusal(cluster: Cluster, command: AnyCommand, now_us: int = 0) -> str:
    """Return why a command isn't possible now, or "" if it is."""
    try:
        check(cluster, command, now_us)
    except CommandError as error:
        return str(error.args[0])
    return ""


def _why_useless(cluster: Cluster, command: AnyCommand) -> str:
    """Return why an allowed command would have no effect now, or "" if there is no such reason."""
    if isinstance(command, Propose) and command.retry_us is not None:
        # A session remembers only its newest request.
        # If the newer request arrived first, the cluster could confirm the older request without applying it.
        client = cluster.clients.get(command.client)
        if client is not None and any(it.retry_us is not None for it in client.outstanding):
            return stored("this client is still waiting for an answer. Wait, or use another client")
    if isinstance(command, TakeSnapshot):
        owner = cluster.nodes[command.node]
        if owner.last_applied <= (owner.log.snapshot_index if owner.snapshot is None else owner.snapshot.index):
            return stored("{node} has applied no new entries, so it needs no snapshot", node=owner.name)
    if not isinstance(command, TransferLeadership | ChangeMembers | LeaveJoint | KeepAlive | Watch):
        return ""
    node = cluster.nodes[command.node] if isinstance(command, Watch) and command.node else cluster.leader()
    if node is None:
        return stored("this command needs a leader, but there is none now")
    if node.status is not UP and not (isinstance(command, Watch) and command.node):
        return stored("this command needs a running leader, but leader {node} is paused", node=node.name)
    if node.status is not UP:
        return _NOT_RUNNING[node.status].format(node=node.name)
    return _why_no_transfer(node, command.target) if isinstance(command, TransferLeadership) else ""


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


def _names(command: AnyCommand) -> list[str]:
    names = [getattr(command, field, None) for field in ("node", "source", "target")]
    for group in getattr(command, "groups", ()):
        names.extend(group)
    return [name for name in names if name is not None]


def carry_out(simulation: Simulation, command: AnyCommand, now_us: int, *, scripted: bool) -> None:
    """Record a command, and run it if it is possible."""
    command = resolve(simulation.cluster, command)
    node, refused = getattr(command, "node", None), refusal(simulation.cluster, command, now_us)
    refused = refused or _why_useless(simulation.cluster, command)
    node = node if node in simulation.cluster.nodes else None  # Perhaps no node matches a name such as `leader`.
    cause = simulation.emit(CommandGiven(now_us, node, None, None, command, scripted, refused))
    if not refused:
        _HANDLERS[type(command)](simulation, command, now_us, cause)


def _propose(simulation: Simulation, command: Propose, now_us: int, cause: int) -> None:
    clients.ask(simulation, command.client, command.text, command.node, now_us, cause, retry_us=command.retry_us)


def _read(simulation: Simulation, command: Read, now_us: int, cause: int) -> None:
    clients.ask(simulation, command.client, command.key, command.node, now_us, cause, reads=command.consistency)


def _crash(simulation: Simulation, command: Crash, now_us: int, cause: int) -> None:
    cluster = simulation.cluster
    node = cluster.nodes[command.node]
    was_paused = node.status is PAUSED
    event = disk.crash(cluster, node, now_us, cause, simulation.chance, command.lose)
    simulation.emit(replace(event, never_ran=True) if command.never_ran and not node.current_term else event)
    if was_paused:
        simulation.reschedule()  # The messages that waited for the paused node are lost now.


def _restart(simulation: Simulation, command: Restart, now_us: int, cause: int) -> None:
    node = simulation.cluster.nodes[command.node]
    if node.torn and simulation.step.rules.refuse_torn_disk(node):
        simulation.emit(DiskFoundTorn(now_us, command.node, cause, "persist"))
        return
    simulation.step.enter(node, now_us, cause)
    simulation.step.because(simulation.emit(NodeRestarted(now_us, command.node, cause, None)))
    simulation.step.rules.recover(simulation.step)


def _remove(simulation: Simulation, command: Remove, now_us: int, cause: int) -> None:
    simulation.emit(NodeRemoved(now_us, command.node, cause, None))
    simulation.reschedule()


def _pause(simulation: Simulation, command: Pause, now_us: int, cause: int) -> None:
    simulation.emit(NodePaused(now_us, command.node, cause, None))


def _resume(simulation: Simulation, command: Resume, now_us: int, cause: int) -> None:
    simulation.emit(NodeResumed(now_us, command.node, cause, None))
    simulation.reschedule()  # The messages that waited for the node are due now.


def _partition(simulation: Simulation, command: Partition, now_us: int, cause: int) -> None:
    cluster = simulation.cluster
    side: dict[str, int] = {}
    for number, group in enumerate(command.groups):
        for name in group:
            # A node can be in two groups: under its own name and as "leader". The first of these groups wins.
            side.setdefault(name, number)
    alone = len(command.groups)  # A node that is in no group gets a side of its own.
    for number, name in enumerate(cluster.nodes):
        side.setdefault(name, alone + number)
    for source in cluster.nodes:
        for target in cluster.nodes:
            cut = side[source] != side[target]
            if source != target and cut != cluster.is_cut(source, target):
                simulation.emit(LinkChanged(now_us, None, cause, None, source, target, cut))


def _heal(simulation: Simulation, command: Heal, now_us: int, cause: int) -> None:
    all_nodes = tuple(simulation.cluster.nodes)
    _partition(simulation, Partition((all_nodes,)), now_us, cause)


def _set_link(simulation: Simulation, command: SetLink, now_us: int, cause: int) -> None:
    ways = [(command.source, command.target)]
    if command.both:
        ways.append((command.target, command.source))
    for source, target in ways:
        link = simulation.cluster.link(source, target)
        given = {
            field: getattr(link.model if getattr(command, field) is UNKNOWN else command, field)
            for field in LinkModel.__struct_fields__
        }
        cut = link.cut if command.cut is UNKNOWN else command.cut
        simulation.emit(LinkChanged(now_us, None, cause, None, source, target, cut, LinkModel(**given)))


def _drop(simulation: Simulation, command: DropMessage, now_us: int, cause: int) -> None:
    # The cause of a MessageDropped must be the event that sent the message.
    sent = simulation.cluster.flights[command.flight]
    simulation.emit(MessageDropped(now_us, sent.to, command.flight, None, str(sent.node), "command"))


def _duplicate(simulation: Simulation, command: DuplicateMessage, now_us: int, cause: int) -> None:
    sent = simulation.cluster.flights[command.flight]
    original = command.flight if isinstance(sent, MessageSent) else sent.original
    simulation.duplicate(original, sent, now_us, max(now_us, sent.due_us or now_us) + 1, cause)


def _set_timer(simulation: Simulation, command: SetTimer, now_us: int, cause: int) -> None:
    step = simulation.step
    step.enter(simulation.cluster.nodes[command.node], now_us, cause)
    simulation.set_timer(step, command.timer, command.after_us, None, False)


def _set_parameters(simulation: Simulation, command: SetParameters, now_us: int, cause: int) -> None:
    step, old = simulation.step, simulation.cluster.parameters
    for name, value in command.values.items():
        simulation.emit(ParameterSet(now_us, None, cause, None, name, value))
    new = simulation.cluster.parameters
    for node in simulation.cluster.nodes.values():
        if node.role is LEADER:
            step.enter(node, now_us, cause)
            if (new.check_quorum, new.election_timeout_min_us) != (old.check_quorum, old.election_timeout_min_us):
                watch_quorum(step)
            if new.heartbeat_interval_us < old.heartbeat_interval_us:
                # The timeouts can now be shorter than the old interval. So send the next heartbeat at once.
                simulation.set_timer(step, "heartbeat", 0, None, False)


def _transfer(simulation: Simulation, command: TransferLeadership, now_us: int, cause: int) -> None:
    step = _enter_leader(simulation, now_us, cause)
    step.rules.transfer_leadership(step, command.target)
    step.finish()


def _change_members(simulation: Simulation, command: ChangeMembers, now_us: int, cause: int) -> None:
    cluster = simulation.cluster
    for name in (*command.voters, *command.learners):
        if name not in cluster.nodes:
            # A new node knows no other node. It waits until a leader sends it entries (dissertation 4.2.1).
            simulation.emit(NodeJoined(now_us, name, cause, None, None, Config()))
    step = _enter_leader(simulation, now_us, cause)
    step.rules.change_members(step, command)
    step.finish()


def _leave_joint(simulation: Simulation, command: LeaveJoint, now_us: int, cause: int) -> None:
    step = _enter_leader(simulation, now_us, cause)
    step.rules.leave_on_request(step)
    step.finish()


def _snapshot(simulation: Simulation, command: TakeSnapshot, now_us: int, cause: int) -> None:
    simulation.step.enter(simulation.cluster.nodes[command.node], now_us, cause)
    simulation.step.rules.take_snapshot(simulation.step)


def _clock(simulation: Simulation, command: SetClock, now_us: int, cause: int) -> None:
    simulation.emit(ClockChanged(now_us, command.node, cause, None, command.rate_ppm))
    simulation.reschedule()  # The running timers must now use the new speed of the clock.


def _disk(simulation: Simulation, command: SetDisk, now_us: int, cause: int) -> None:
    stalled_us = simulation.cluster.nodes[command.node].stalled_us
    model = DiskModel(command.write_us, command.fsync_us, command.jitter_us)
    simulation.emit(DiskChanged(now_us, command.node, cause, None, model, stalled_us))


def _stall(simulation: Simulation, command: StallDisk, now_us: int, cause: int) -> None:
    simulation.emit(DiskChanged(now_us, command.node, cause, None, None, now_us + command.for_us))
    simulation.reschedule()  # A shorter stall can let a waiting fsync end earlier.


def _watch(simulation: Simulation, command: Watch, now_us: int, cause: int) -> None:
    name = command.node or _enter_leader(simulation, now_us, cause).node.name
    watch = f"{command.client}/{command.key}"
    simulation.emit(WatchStarted(now_us, name, cause, None, watch, command.key, command.client))


def _keep_alive(simulation: Simulation, command: KeepAlive, now_us: int, cause: int) -> None:
    step = _enter_leader(simulation, now_us, cause)
    step.rules.renew_lease(step, command.lease)
    step.finish()


def _enter_leader(simulation: Simulation, now_us: int, cause: int) -> Step:
    """Begin a step of the leader, and return it. `_why_useless` has checked that a leader is running."""
    leader = simulation.cluster.leader()
    assert leader is not None
    simulation.step.enter(leader, now_us, cause)
    return simulation.step


_HANDLERS: dict[type[AnyCommand], Callable[[Simulation, Any, int, int], None]] = {
    Propose: _propose,
    Read: _read,
    Crash: _crash,
    Restart: _restart,
    Pause: _pause,
    Resume: _resume,
    Remove: _remove,
    Partition: _partition,
    Heal: _heal,
    SetLink: _set_link,
    DropMessage: _drop,
    DuplicateMessage: _duplicate,
    SetTimer: _set_timer,
    SetParameters: _set_parameters,
    SetClock: _clock,
    SetDisk: _disk,
    StallDisk: _stall,
    TransferLeadership: _transfer,
    ChangeMembers: _change_members,
    LeaveJoint: _leave_joint,
    TakeSnapshot: _snapshot,
    Watch: _watch,
    KeepAlive: _keep_alive,
}
