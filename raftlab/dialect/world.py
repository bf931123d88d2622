"""The world around the nodes of a script: the network, the disks and the recorded events.

A message that the engine sends waits here for the node's next Ready. A vote or a confirmation also waits for the disk.
The network is one list of messages, in the order in which they were sent. etcd has no common clock, so the time of each
event is its position in the trace.
"""

from __future__ import annotations

from msgspec.structs import replace

from raftlab.core import events as e
from raftlab.core import messages as m
from raftlab.core.chance import Chance
from raftlab.core.model import FOLLOWER, LEADER, Cluster, Config, Parameters
from raftlab.dialect import facts, membership
from raftlab.dialect.facts import Facts
from raftlab.dialect.member import (
    ANSWERS,
    WAIT_FOR_DISK,
    Applied,
    Envelope,
    HardState,
    Member,
    Options,
    OwnAck,
    OwnVote,
    ReceivedSnapshot,
    Stored,
)
from raftlab.dialect.rules import EtcdRules
from raftlab.engine import Step, receive
from raftlab.engine.election import is_voter

TRANSFER = "MsgTransferLeader"


class World:
    """All nodes of a script. The rules of the engine act through this class.

    `events` is the trace of the run, and `lines` has the script's line for each event. `line` is the line that runs
    now.
    """

    def __init__(self, parameters: Parameters) -> None:
        self.cluster = Cluster.empty()
        self.events: list[e.Event] = []
        self.lines: list[int] = []
        self.line = 1
        self.members: dict[str, Member] = {}
        self.network: list[Envelope] = []
        self.facts = Facts()
        self.rules = EtcdRules(self.members)
        self.step = Step(self.cluster, self.rules, Chance(0), self)
        self.emit(e.ClusterCreated(0, None, None, None, parameters=parameters))

    # -- what the engine asks for --------------------------------------------------------------------------------

    def emit(self, event: e.Event) -> int:
        """Record an event, update the cluster with it, and return the event's position."""
        position = self.cluster.position
        event = replace(event, at_us=position)
        self.events.append(event)
        self.lines.append(self.line)
        self.cluster.fold([event])
        if event.node in self.members:
            self._remember(self.members[event.node], event)
        return position

    def send(self, to: str, message: m.Message, rule: str) -> None:
        """Keep a message until the next Ready sends it. A vote or a confirmation also waits for the disk."""
        member = self.members[self.step.node.name]
        envelope = Envelope(member.name, to, message, rule, self.step.cause)  # type: ignore[arg-type]
        (member.after_write if envelope.kind in WAIT_FOR_DISK else member.sends).append(envelope)
        if isinstance(message, m.AppendEntries | m.Heartbeat):
            member.peer(to).sent_commit = message.leader_commit

    def set_timer(self, timer: str, after_us: int, rule: str, drawn: bool = False) -> None:
        """Do nothing. etcd has no timers, because each node counts ticks."""

    def start_fsync(self) -> None:
        """Do nothing. The disk writes only when the script processes a Ready."""

    # -- nodes and messages ----------------------------------------------------------------------------------------

    def join(self, options: Options, config: Config, index: int) -> None:
        """Add a node with the next number. If `index` isn't 0, the node starts with a snapshot up to that index."""
        name = str(len(self.members) + 1)
        member = self.members[name] = Member(name, options)
        self.emit(e.NodeJoined(0, name, None, None, name, config))
        node = self.cluster.nodes[name]
        if index:
            self.emit(e.SnapshotInstalled(0, name, None, None, index, 1, config))
            member.storage.install(index)
            member.restored = None
            member.applying = member.applied = index
            member.hard = HardState(commit=index)
        else:
            self.facts.add(facts.configuration(name, config), logged=True)
        member.reset()
        self.facts.add(facts.became(name, node.role, 0), logged=True)
        self.facts.add(facts.started(name, config.voters, 0, index, node.log.last_index, node.log.last_term), True)

    def enter(self, name: str, cause: int | None) -> Step:
        """Begin a step of the node `name`, and return the Step."""
        self.step.enter(self.cluster.nodes[name], self.cluster.position, cause)
        return self.step

    def release(self, envelope: Envelope) -> None:
        """Send a message into the network."""
        position = -1
        if isinstance(envelope.message, m.Message):
            position = self.emit(
                e.MessageSent(0, envelope.node, envelope.cause, envelope.rule, envelope.to, envelope.message)
            )
        self.network.append(replace(envelope, position=position))

    def take(self, to: str, kind: str = "", *, own: bool = True) -> list[Envelope]:
        """Take the messages for a node out of the network. With `own`, include messages from the node's threads."""
        found: list[Envelope] = []
        left: list[Envelope] = []
        for it in self.network:
            wanted = it.to == to and kind in ("", it.kind) and (own or it.sender != it.to)
            (found if wanted else left).append(it)
        self.network = left
        return found

    def drop(self, envelope: Envelope) -> None:
        """Record that the network has lost a message."""
        self.emit(e.MessageDropped(0, envelope.to, envelope.position, None, envelope.sender, "command"))

    def deliver(self, envelope: Envelope) -> None:
        """Let a message arrive, and let its receiver handle it."""
        message, sender = envelope.message, envelope.sender
        if not isinstance(message, m.Message):
            self.deliver_own(envelope)
            return
        node = self.cluster.nodes[envelope.to]
        position = self.emit(e.MessageReceived(0, node.name, envelope.position, None, sender, message))
        if envelope.kind in ANSWERS and sender not in node.config.members():
            return
        step = self.enter(node.name, position)
        answers = m.AppendEntriesReply | m.HeartbeatReply | m.InstallSnapshotReply
        if isinstance(message, answers) and sender in node.progress and message.term == node.current_term:
            self.members[node.name].peer(sender).recently_active = True
        if isinstance(message, m.PreVote | m.Proposal):
            # Skip the term check: a PreVote only asks about the next term, and a Proposal comes from a client.
            self.rules.handlers[type(message)](step, sender, message)
        elif isinstance(message, m.OtherMessage):
            assert message.name == TRANSFER
            self.transfer(node.name, sender, position)
        else:
            receive(step, sender, message)

    def transfer(self, name: str, target: str, cause: int | None) -> None:
        """Begin a leadership transfer (dissertation 3.10). A follower forwards the request to its leader."""
        node = self.cluster.nodes[name]
        step = self.enter(name, cause)
        if node.role is LEADER:
            if is_voter(node.config, target) and target != name:
                self.members[name].election_elapsed = 0
                self.rules.transfer_leadership(step, target)
        elif node.leader is not None:
            request = Envelope(target, node.leader, m.OtherMessage(0, TRANSFER), None, cause, carried_by=name)
            self.members[name].sends.append(request)

    # -- messages from a node's own disk and state machine ----------------------------------------------------------

    def deliver_own(self, envelope: Envelope) -> None:
        """Tell a node that its disk or its state machine has finished some work. The node ignores outdated news."""
        step, member = self.enter(envelope.to, envelope.cause), self.members[envelope.to]
        node = step.node
        match envelope.message:
            case OwnAck(term, index) if term == node.current_term and node.role is LEADER and index > member.own_match:
                member.own_match = index
                if node.name in node.config.members():
                    done = e.FsyncDone(*step.stamp, "persist", index, member.storage.term, member.storage.vote)
                    step.because(self.emit(done))
                    self.rules.advance_commit(step)
            case OwnVote(term) if term == node.current_term and node.votes and node.role is not LEADER:
                member.own_vote = True
                self.rules.count_votes(step)
            case Stored(term, index, log_term, snapshot):
                is_still_in_log = index > 0 and node.log.term_at(index) == log_term  # A new leader can replace entries.
                if term == node.current_term and is_still_in_log:
                    member.stable = max(member.stable, index)
                if snapshot:
                    if member.restored is not None and member.restored.last_index == snapshot:
                        member.restored = None
                    self._applied_to(step, snapshot, 0)
            case Applied(index, size):
                self._applied_to(step, index, size)

    def _applied_to(self, step: Step, index: int, size: int) -> None:
        member = self.members[step.node.name]
        member.applied = max(member.applied, index)
        member.applying = max(member.applying, index)
        member.applying_bytes = max(0, member.applying_bytes - size)
        member.applying_paused = 0 < member.options.committed_bytes <= member.applying_bytes
        membership.leave_if_due(step)

    # -- what follows from events --------------------------------------------------------------------------------------

    def _remember(self, member: Member, event: e.Event) -> None:
        """Update the node's Member after an event. Add a fact if etcd prints a line for this event."""
        node = self.cluster.nodes[member.name]
        match event:
            case e.TermAdvanced():
                member.reset()
                if event.rule == "adopt_term":
                    self.facts.add(facts.became(member.name, FOLLOWER, event.term), logged=True)
            case e.BecameFollower() if event.rule == "adopt_term":
                pass  # The TermAdvanced event has already added this fact.
            case e.BecameFollower() | e.BecameCandidate() | e.BecameLeader():
                member.reset()
                self.facts.add(facts.became(member.name, node.role, node.current_term), logged=True)
                if isinstance(event, e.BecameLeader):
                    member.peers = {}
                    member.pending_config_index = node.log.last_index
            case e.BecamePreCandidate():
                self.facts.add(facts.became(member.name, node.role, node.current_term), logged=True)
            case e.EntryAppended() | e.EntriesAppended() if node.role is LEADER:
                ack = OwnAck(node.current_term, node.log.last_index)
                member.after_write.append(Envelope(member.name, member.name, ack))
            case e.LogTruncated():
                member.drop_from(event.from_index)
            case e.SnapshotInstalled():
                member.handed = member.stable = event.index
                member.restored, member.restored_handed = ReceivedSnapshot(event.index, event.term, event.config), False
                self.facts.add(facts.configuration(member.name, event.config), logged=True)
            case e.ConfigChanged():
                self.facts.add(facts.configuration(member.name, event.config), logged=True)
            case e.ProgressChanged():
                peer = member.peer(event.peer)
                if event.state == "snapshot":
                    peer.sent_commit = event.pending_snapshot  # A snapshot also carries the commit index.
            case e.PeerForgotten():
                member.peers.pop(event.peer, None)
        if isinstance(event, e.BecameCandidate | e.BecamePreCandidate):
            member.own_vote = False
            member.after_write.append(Envelope(member.name, member.name, OwnVote(node.current_term)))
