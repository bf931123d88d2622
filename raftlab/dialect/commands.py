"""Run the commands of etcd-raft's test scripts on our engine.

Each function gets one `Block` of a script, such as `campaign 1`. `COMMANDS` at the end lists all functions. A "Ready"
is etcd-raft's batch of work for one node: entries to save, messages to send, and entries to apply.
"""

from __future__ import annotations

from collections.abc import Callable
from typing import Final

from raftlab.core.commands import Propose, TransferLeadership
from raftlab.core.events import CommandGiven, LeaderLearned, SourceNoted, TimerFired
from raftlab.core.messages import InstallSnapshot
from raftlab.core.model import FOLLOWER, LEADER, Config, Progress
from raftlab.dialect import elections, facts, flow_control, membership
from raftlab.dialect.arguments import Unsupported, known_node, named_nodes, names_of, number_at, number_of, options_of
from raftlab.dialect.changes import TRANSITIONS
from raftlab.dialect.member import Envelope
from raftlab.dialect.ready import next_ready, process_append, process_apply, process_ready
from raftlab.dialect.script import Block
from raftlab.dialect.world import World
from raftlab.engine.election import is_voter
from raftlab.engine.progress import set_progress
from raftlab.language import stored, tr

_MOST_NODES: Final = 50
_MOST_ROUNDS: Final = 1_000
"""One command can have at most this many ticks or `stabilize` rounds, so that each script ends."""

# -- new nodes ------------------------------------------------------------------------------------


def _add_nodes(world: World, block: Block) -> None:
    count = number_at(block, 0, tr("write the number of nodes here, such as 3"))
    index = number_of(block, "index", 0)
    config = Config(voters=names_of(block, "voters"), learners=names_of(block, "learners"))
    if index <= 1 and (index or config.members() or block.value("content")):
        return  # etcd says: "index must be specified as > 1 due to bootstrap"
    if len(world.members) + count > _MOST_NODES:
        raise Unsupported(
            tr("raftlab can't run a script with more than {most_nodes} nodes. Add fewer nodes", most_nodes=_MOST_NODES)
        )
    options = options_of(block)
    for _ in range(count):
        world.join(options, config, index)


# -- commands for one node -----------------------------------------------------------------------------------------


def _campaign(world: World, block: Block) -> None:
    (name,) = named_nodes(world, block, count=1)
    asked = world.emit(SourceNoted(0, name, None, None, stored("it is told to start an election")))
    elections.begin_election(world.enter(name, asked))


def _propose(world: World, block: Block) -> None:
    (name,) = named_nodes(world, block, count=1, has_more=True)
    if len(block.words) < 2:
        raise block.mistake(tr("write a node and a command here, such as: propose 1 x"))
    text = block.words[1]
    asked = world.emit(CommandGiven(0, name, None, None, Propose(text, node=name, client="script")))
    membership.propose(world.enter(name, asked), text, "script", asked)


def _propose_conf_change(world: World, block: Block) -> None:
    (name,) = named_nodes(world, block, count=1)
    transition, text = block.value("transition", "auto"), " ".join(" ".join(block.body).split())
    if transition not in TRANSITIONS:
        raise Unsupported(
            tr(
                "raftlab doesn't know `transition={transition}`. Write `auto`, `implicit` or `explicit` after the `=`",
                transition=transition,
            )
        )
    note = stored("it is asked for a membership change: {change}", change=text or "leave")
    asked = world.emit(SourceNoted(0, name, None, None, note))
    try:
        membership.propose_change(world.enter(name, asked), text, transition)
    except ValueError as error:
        raise Unsupported(
            tr("raftlab can't make this membership change: {error}. Correct this command, or remove it", error=error)
        ) from None


def _transfer_leadership(world: World, block: Block) -> None:
    name, target = known_node(world, block, block.value("from")), known_node(world, block, block.value("to"))
    asked = world.emit(CommandGiven(0, name, None, None, TransferLeadership(target)))
    world.transfer(name, target, asked)


def _forget_leader(world: World, block: Block) -> None:
    (name,) = named_nodes(world, block, count=1)
    node = world.cluster.nodes[name]
    if node.role is FOLLOWER and node.leader is not None and not world.members[name].options.lease_reads:
        world.emit(LeaderLearned(0, name, None, None, None, node.current_term))


def _report_unreachable(world: World, block: Block) -> None:
    name, peer = named_nodes(world, block, count=2)
    node = world.cluster.nodes[name]
    known = node.progress.get(peer)
    if node.role is LEADER and known is not None and known.state == "replicate":
        asked = world.emit(
            SourceNoted(0, name, None, None, stored("it is told that {peer} can't be reached", peer=peer))
        )
        match = known.match_index
        set_progress(world.enter(name, asked), "back_off", peer, Progress(match, match + 1, match, "probe"))


def _send_snapshot(world: World, block: Block) -> None:
    name, target = named_nodes(world, block, count=2)
    step, node = world.enter(name, None), world.cluster.nodes[name]
    flow_control.refresh_snapshot(step)
    snapshot = node.snapshot
    assert snapshot is not None
    text = snapshot.machine.dump()
    message = InstallSnapshot(node.current_term, snapshot.index, snapshot.term, 0, text, True, snapshot.config)
    world.release(Envelope(name, target, message, "send_snapshot"))


def _compact(world: World, block: Block) -> None:
    (name,) = named_nodes(world, block, count=1, has_more=True)
    index, node = number_at(block, 1, tr("write the index of the last entry to delete")), world.cluster.nodes[name]
    if node.log.snapshot_index < index <= node.last_applied:
        flow_control.refresh_snapshot(world.enter(name, None), index)
        world.members[name].storage.compact(index)
    _show_log(world, name)


# -- time ----------------------------------------------------------------------------------------------------------


def _tick(world: World, block: Block) -> None:
    """Advance a node's clock. `tick 1 3` gives node 1 three ticks.

    `tick-heartbeat` and `tick-election` give it the ticks of one heartbeat interval or one election timeout.
    """
    if block.command == "tick":
        (name,) = named_nodes(world, block, count=1, has_more=True)
        count = number_at(block, 1, tr("write the number of ticks here, such as 3"))
    else:
        (name,) = named_nodes(world, block, count=1)
        options = world.members[name].options
        count = options.heartbeat_ticks if block.command == "tick-heartbeat" else options.election_ticks
    if count > _MOST_ROUNDS:
        raise Unsupported(
            tr(
                "raftlab can't run more than {most_rounds} ticks in one command. Use fewer ticks",
                most_rounds=_MOST_ROUNDS,
            )
        )
    for _ in range(count):
        if world.cluster.nodes[name].role is LEADER:
            _tick_leader(world, name)
        else:
            _tick_other_role(world, name)


def _tick_other_role(world: World, name: str) -> None:
    member = world.members[name]
    member.election_elapsed += 1
    step = world.enter(name, None)
    if elections.is_promotable(step) and member.election_elapsed >= member.timeout_ticks:
        member.election_elapsed = 0
        step.because(world.emit(TimerFired(0, name, None, None, "election")))
        elections.begin_election(step)


def _tick_leader(world: World, name: str) -> None:
    node, member = world.cluster.nodes[name], world.members[name]
    member.heartbeat_elapsed += 1
    member.election_elapsed += 1
    if member.election_elapsed >= member.options.election_ticks:
        member.election_elapsed = 0
        step = world.enter(name, None)
        if member.options.check_quorum:
            alive = [peer for peer, it in member.peers.items() if it.recently_active]
            if not world.rules.is_quorum(step, [name, *alive]):
                world.rules.step_down(step, "check_quorum", stored("no majority has answered for an election timeout"))
            for peer in member.peers.values():
                peer.recently_active = False
        if node.role is LEADER and node.transfer_to is not None:
            world.rules.give_up_transfer(step)
    if node.role is LEADER and member.heartbeat_elapsed >= member.options.heartbeat_ticks:
        member.heartbeat_elapsed = 0
        fired = world.emit(TimerFired(0, name, None, None, "heartbeat"))
        world.rules.send_heartbeat(world.enter(name, fired))


def _set_timeout(world: World, block: Block) -> None:
    (name,) = named_nodes(world, block, count=1)
    world.members[name].timeout_ticks = number_of(block, "timeout", 0)


# -- Readys, threads and messages ----------------------------------------------------------------------------------


def _with_each(work: Callable[[World, str], None]) -> Callable[[World, Block], None]:
    """Return a command that calls `work` for each node that the command names."""

    def command(world: World, block: Block) -> None:
        for name in named_nodes(world, block):
            work(world, name)

    return command


def _deliver(world: World, block: Block) -> None:
    kind = block.value("type")
    for name in named_nodes(world, block):
        for envelope in world.take(name, kind):
            world.deliver(envelope)
    for name in names_of(block, "drop"):
        for envelope in world.take(name, kind, own=False):
            world.drop(envelope)


def _stabilize(world: World, block: Block) -> None:
    names = named_nodes(world, block) or tuple(world.members)
    before = world.facts.level
    level = block.value("log-level", before).lower()
    world.facts.level = level if level in facts.LEVELS else before
    if all(_do_waiting_work(world, names) for _ in range(_MOST_ROUNDS)):  # `all` stops at the first round without work.
        raise Unsupported(
            tr(
                "the nodes are still busy after {most_rounds} rounds, so raftlab stops. "
                "Use `process-ready` and `deliver-msgs` instead of `stabilize`",
                most_rounds=_MOST_ROUNDS,
            )
        )
    world.facts.level = before


def _do_waiting_work(world: World, names: tuple[str, ...]) -> bool:
    """Run one round in which the nodes handle Readys, messages and thread work. Return whether there was any work."""
    busy = False
    for name in names:
        if next_ready(world, name):
            process_ready(world, name)
            busy = True
    for name in names:
        for envelope in world.take(name):
            world.deliver(envelope)
            busy = True
    for name in names:
        while world.members[name].append_work:
            process_append(world, name)
            busy = True
    for name in names:
        while world.members[name].apply_work:
            process_apply(world, name)
            busy = True
    return busy


# -- commands that print a state -----------------------------------------------------------------------------------


def _raft_state(world: World, block: Block) -> None:
    for node in world.cluster.nodes.values():
        voter = is_voter(node.config, node.name)
        world.facts.add(facts.state(node.name, node.role, voter, node.current_term, node.leader))


def _raft_log(world: World, block: Block) -> None:
    (name,) = named_nodes(world, block, count=1)
    _show_log(world, name)


def _show_log(world: World, name: str) -> None:
    storage = world.members[name].storage
    if not storage.entries:
        world.facts.add(facts.empty_log(storage.first_index, storage.last_index))
    for entry in storage.entries:
        world.facts.add(facts.log_entry(entry))


def _status(world: World, block: Block) -> None:
    (name,) = named_nodes(world, block, count=1)
    node, member = world.cluster.nodes[name], world.members[name]
    if node.role is not LEADER:
        return
    most = world.cluster.parameters.max_inflight
    for peer in sorted(node.config.members(), key=int):
        if peer == name:
            match = member.own_match
            world.facts.add(facts.progress(facts.Progress(peer, "replicate", match, match + 1)))
            continue
        it = node.progress[peer]
        inflight = len(it.inflight) if it.state == "replicate" else 0
        world.facts.add(facts.progress(facts.Progress(
            peer, it.state, it.match_index, it.next_index,
            learner=peer in node.config.learners,
            paused=it.state == "snapshot" or inflight >= most or (it.state == "probe" and bool(it.inflight)),
            pending_snapshot=it.pending_snapshot,
            inactive=not member.peer(peer).recently_active,
            inflight=inflight,
            full=inflight >= most,
        )))  # fmt: skip


def _log_level(world: World, block: Block) -> None:
    level = block.words[0].lower() if block.words else ""
    if level in facts.LEVELS:
        world.facts.level = level


def _nothing(world: World, block: Block) -> None:
    """Do nothing. Commands such as `subtest` only mark a place in the script."""


COMMANDS: Final[dict[str, Callable[[World, Block], None]]] = {
    "_breakpoint": _nothing,
    "add-nodes": _add_nodes,
    "campaign": _campaign,
    "compact": _compact,
    "deliver-msgs": _deliver,
    "forget-leader": _forget_leader,
    "log-level": _log_level,
    "process-append-thread": _with_each(process_append),
    "process-apply-thread": _with_each(process_apply),
    "process-ready": _with_each(process_ready),
    "propose": _propose,
    "propose-conf-change": _propose_conf_change,
    "raft-log": _raft_log,
    "raft-state": _raft_state,
    "report-unreachable": _report_unreachable,
    "send-snapshot": _send_snapshot,
    "set-randomized-election-timeout": _set_timeout,
    "stabilize": _stabilize,
    "status": _status,
    "subtest": _nothing,
    "tick": _tick,
    "tick-election": _tick,
    "tick-heartbeat": _tick,
    "transfer-leadership": _transfer_leadership,
}
"""This table has a function for each command that etcd's scripts use."""
