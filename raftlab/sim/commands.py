"""Run a command: record it, and emit the events that it causes. `command_checks` says whether it can run."""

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
from raftlab.core.model import LEADER, PAUSED, Config, DiskModel, LinkModel
from raftlab.engine.leadership import watch_quorum
from raftlab.sim import clients, disk
from raftlab.sim.command_checks import resolve, why_impossible, why_useless

if TYPE_CHECKING:
    from collections.abc import Callable

    from raftlab.engine import Step
    from raftlab.sim.simulation import Simulation


def carry_out(simulation: Simulation, command: AnyCommand, now_us: int, *, scripted: bool) -> None:
    """Record a command, and run it unless it is impossible or useless now."""
    cluster = simulation.cluster
    command = resolve(cluster, command)
    refused = why_impossible(cluster, command, now_us) or why_useless(cluster, command)
    node = getattr(command, "node", None)
    if node not in cluster.nodes:  # Perhaps no node matches a name such as `leader`.
        node = None
    cause = simulation.emit(CommandGiven(now_us, node, None, None, command, scripted, refused))
    if not refused:
        _HANDLERS[type(command)](simulation, command, now_us, cause)


def _propose(simulation: Simulation, command: Propose, now_us: int, cause: int) -> None:
    clients.ask(simulation, command.client, command.text, command.node, now_us, cause, retry_us=command.retry_us)


def _read(simulation: Simulation, command: Read, now_us: int, cause: int) -> None:
    clients.ask(simulation, command.client, command.key, command.node, now_us, cause, reads=command.consistency)


def _crash(simulation: Simulation, command: Crash, now_us: int, cause: int) -> None:
    node = simulation.cluster.nodes[command.node]
    was_paused = node.status is PAUSED
    event = disk.crash(node, now_us, cause, simulation.chance, command.lose)
    simulation.emit(replace(event, never_ran=True) if command.never_ran and not node.current_term else event)
    if was_paused:
        simulation.reschedule()  # The messages that waited for the paused node are lost now.


def _restart(simulation: Simulation, command: Restart, now_us: int, cause: int) -> None:
    node = simulation.cluster.nodes[command.node]
    if simulation.step.rules.refuse_torn_disk(node):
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
    given = {name: value for name in LinkModel.__struct_fields__ if (value := getattr(command, name)) is not UNKNOWN}
    for source, target in ways:
        link = simulation.cluster.link(source, target)
        cut = link.cut if command.cut is UNKNOWN else command.cut
        simulation.emit(LinkChanged(now_us, None, cause, None, source, target, cut, replace(link.model, **given)))


def _drop(simulation: Simulation, command: DropMessage, now_us: int, cause: int) -> None:
    # The cause of a MessageDropped must be the event that sent the message.
    sent = simulation.cluster.flights[command.flight]
    simulation.emit(MessageDropped(now_us, sent.to, command.flight, None, str(sent.node), "command"))


def _duplicate(simulation: Simulation, command: DuplicateMessage, now_us: int, cause: int) -> None:
    sent = simulation.cluster.flights[command.flight]
    original = command.flight if isinstance(sent, MessageSent) else sent.original
    simulation.duplicate(original, sent, now_us, max(now_us, sent.due_us or now_us) + 1, cause)


def _set_timer(simulation: Simulation, command: SetTimer, now_us: int, cause: int) -> None:
    simulation.step.enter(simulation.cluster.nodes[command.node], now_us, cause)
    simulation.set_timer(command.timer, command.after_us, rule=None)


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
                simulation.set_timer("heartbeat", 0, rule=None)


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
    """Begin a step of the leader, and return it. `why_useless` has checked that a leader is running."""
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
