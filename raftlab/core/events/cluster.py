"""The events of the whole cluster: its creation, commands, crashes, pauses, and changes to links and clocks."""

from __future__ import annotations

from msgspec import Struct
from msgspec.structs import replace

from raftlab.core.commands import AnyCommand
from raftlab.core.events.base import MAJOR, NOISE, NORMAL, Event, name_of
from raftlab.core.log import UNKNOWN, Entry, Log
from raftlab.core.model import (
    CRASHED,
    FOLLOWER,
    PAUSED,
    REMOVED,
    UP,
    Client,
    Cluster,
    Config,
    DiskModel,
    Link,
    LinkModel,
    Machine,
    Node,
    Nodes,
    Parameters,
    Scheduled,
    Workload,
)


class InitialState(Struct, frozen=True):
    """The term, the vote and the log that a node starts with. A scenario can set these values."""

    term: int = 0
    vote: str | None = None
    log: tuple[Entry, ...] = ()


class ClusterCreated(Event, frozen=True, gc=False):
    """The first event of every trace: the nodes and all settings.

    `links`, `clocks` and `disks` list only the settings that differ from the default. `links[a][b]` describes the link
    from a to b. `clocks[a]` is the speed of a's clock, in parts per million. `disks[a]` describes a's disk. `learners`
    are the nodes that begin as learners.
    """

    weight = NORMAL
    needs_node = False
    starts_step = True

    nodes: tuple[str, ...] = ()
    seed: int = 0
    off: tuple[str, ...] = ()
    parameters: Parameters = Parameters()
    link: LinkModel = LinkModel()
    histories: dict[str, InitialState] = {}
    script: tuple[Scheduled, ...] = ()
    workloads: tuple[Workload, ...] = ()
    end_us: int | None = None
    learners: tuple[str, ...] = ()
    links: dict[str, dict[str, LinkModel]] = {}
    clocks: dict[str, int] = {}
    disks: dict[str, DiskModel] = {}

    def evolve(self, cluster: Cluster) -> None:
        cluster.seed, cluster.off, cluster.parameters = self.seed, self.off, self.parameters
        cluster.script, cluster.script_done = self.script, 0
        config = Config(tuple(it for it in self.nodes if it not in self.learners), (), self.learners)
        usual = Link(self.link)
        cluster.link_model = self.link
        cluster.nodes = Nodes({name: Node.blank(name, config) for name in self.nodes})
        shared = Machine()  # All nodes apply the same entries, so their state machines can share the results.
        for node in cluster.nodes.values():
            node.machine = shared.copy()
        cluster.links = {a: {b: usual for b in self.nodes if b != a} for a in self.nodes}
        for source, ways in self.links.items():
            cluster.links[source].update({target: Link(model) for target, model in ways.items()})
        for name, rate_ppm in self.clocks.items():
            cluster.nodes[name].clock_rate_ppm = rate_ppm
        for name, model in self.disks.items():
            cluster.nodes[name].disk_model = model
        for name, history in self.histories.items():
            node = cluster.nodes[name]
            node.current_term, node.voted_for = history.term, history.vote
            node.log = Log(list(history.log))
            for entry in history.log:
                if entry.kind == "config" and self.parameters.config_on == "append":
                    node.config, node.config_index = Config.parse(entry.text), entry.index
        for node in cluster.nodes.values():
            cluster.add_disk_if_slow(node)
        cluster.clients = {
            load.client: Client(workload=load, next_due_us=self.at_us + load.start_us) for load in self.workloads
        }


class NodeJoined(Event, frozen=True, gc=False):
    """A new node starts with an empty disk, term 0 and the configuration `config`."""

    weight = NORMAL

    id: str | None = None
    config: Config = Config()

    def evolve(self, cluster: Cluster) -> None:
        name = name_of(self)
        cluster.nodes[name] = Node.blank(name, self.config)
        cluster.nodes[name].id = self.id
        cluster.add_disk_if_slow(cluster.nodes[name])
        other = next((it for it in cluster.nodes.values() if it.name != name), None)
        if other is not None:  # The new machine is empty, but can reuse the results that other nodes have computed.
            cluster.nodes[name].machine = other.machine.restarted()
        if cluster.links:
            usual = Link(cluster.link_model)
            links = {source: {**ways, name: usual} for source, ways in cluster.links.items() if source != name}
            cluster.links = {**links, name: {target: usual for target in cluster.nodes if target != name}}


class CommandGiven(Event, frozen=True, gc=False):
    """A person gives a command. If `scripted` is set, the command comes from the scenario instead.

    If the command is not possible, `refused` gives the reason.
    """

    weight = MAJOR
    needs_node = False
    starts_step = True

    command: AnyCommand
    scripted: bool = False
    refused: str = ""

    def evolve(self, cluster: Cluster) -> None:
        if self.scripted:
            cluster.script_done += 1


class CommandLeftOut(Event, frozen=True, gc=False):
    """The run skips a command of the scenario, to show what happens without this command."""

    weight = MAJOR
    needs_node = False
    starts_step = True

    command: AnyCommand

    def evolve(self, cluster: Cluster) -> None:
        cluster.script_done += 1


class ParameterSet(Event, frozen=True, gc=False):
    """One of the cluster's parameters has a new value."""

    weight = NORMAL
    needs_node = False

    name: str
    value: int | bool | str

    def evolve(self, cluster: Cluster) -> None:
        cluster.parameters = replace(cluster.parameters, **{self.name: self.value})
        for node in cluster.nodes.values():
            if node.leader == node.name and self.name in ("election_timeout_min_us", "read_mode"):
                # A follower that has answered refuses candidates for some time. This time came from the old setting.
                # With the new setting, a read lease could last longer than that time.
                # So only messages sent after this change can start a read lease.
                node.lease_after_us = node.clock(self.at_us)
            cluster.add_disk_if_slow(node)


class NodeCrashed(Event, frozen=True, gc=False):
    """A node crashes. It keeps its term, vote and log (Figure 2: persistent state) and forgets all else.

    Data that was not on disk yet can be lost, too. `last_index` is the new end of its log. `term` and `vote` are
    the values on its disk.
    If `torn` is set, the disk lost data that an fsync had saved, so the node refuses to restart (see DiskFoundTorn).
    If `never_ran` is set, this isn't a real crash: nobody has started the node yet.
    If `stopped` is set, this isn't a real crash either: the process got a signal to stop.
    If `earlier` is set, the log file shows only a new start. It doesn't show when or how the old process ended.
    """

    weight = MAJOR
    section = "5.5"

    last_index: int = UNKNOWN
    term: int = UNKNOWN
    vote: str | None = None
    config: Config = UNKNOWN
    config_index: int = 0
    torn: bool = False
    never_ran: bool = False
    stopped: bool = False
    earlier: bool = False

    def evolve(self, cluster: Cluster) -> None:
        node = cluster.nodes[self.node]
        node.status = CRASHED
        node.crashes += 0 if self.never_ran else 1
        node.committed_at_crash = node.commit_index
        both = (node.highest_at_crash, node.commit_index)
        node.highest_at_crash = UNKNOWN if UNKNOWN in both else max(both)
        node.torn = self.torn
        if self.last_index is not UNKNOWN:
            node.log.truncate(self.last_index + 1)
        if self.term is not UNKNOWN:
            node.current_term, node.voted_for = self.term, self.vote
        if self.config is not UNKNOWN:
            node.config, node.config_index = self.config, self.config_index
        _forget_volatile(node, cluster)


class NodeRestarted(Event, frozen=True, gc=False):
    """A node restarts as a follower, with only the state that it has saved on disk (5.2)."""

    weight = MAJOR
    section = "5.5"

    def evolve(self, cluster: Cluster) -> None:
        node = cluster.nodes[self.node]
        node.status = UP
        node.started_us = self.at_us
        _forget_volatile(node, cluster)
        cluster.add_disk_if_slow(node)


class NodePaused(Event, frozen=True, gc=False):
    """A node pauses. It handles no messages and no timers until it resumes."""

    weight = MAJOR

    def evolve(self, cluster: Cluster) -> None:
        cluster.nodes[self.node].status = PAUSED


class NodeResumed(Event, frozen=True, gc=False):
    """A paused node continues. It handles the waiting messages first, and then the timers that have run out."""

    weight = MAJOR

    def evolve(self, cluster: Cluster) -> None:
        cluster.nodes[self.node].status = UP


class NodeRemoved(Event, frozen=True, gc=False):
    """A node has left the cluster for ever."""

    weight = MAJOR

    def evolve(self, cluster: Cluster) -> None:
        node = cluster.nodes[self.node]
        node.status = REMOVED
        _forget_volatile(node, cluster)


class LinkChanged(Event, frozen=True, gc=False):
    """One direction of a link is cut or repaired, or its delays and losses change."""

    weight = NOISE
    needs_node = False

    source: str
    target: str
    cut: bool = False
    model: LinkModel | None = None

    def evolve(self, cluster: Cluster) -> None:
        model = self.model or cluster.link(self.source, self.target).model
        ways = {**cluster.links.get(self.source, {}), self.target: Link(model, self.cut)}
        cluster.links = {**cluster.links, self.source: ways}


class ClockChanged(Event, frozen=True, gc=False):
    """The speed of a node's clock changes. A `rate_ppm` of 1_000_000 is the normal speed."""

    weight = NORMAL

    rate_ppm: int

    def evolve(self, cluster: Cluster) -> None:
        node = cluster.nodes[self.node]
        node.clock_us, node.clock_set_us = node.clock(self.at_us), self.at_us
        for name, timer in node.timers.items():
            if timer.due_us > self.at_us:
                left_us = (timer.due_us - self.at_us) * node.clock_rate_ppm // self.rate_ppm
                node.timers[name] = replace(timer, due_us=self.at_us + left_us)
        node.clock_rate_ppm = self.rate_ppm


def _forget_volatile(node: Node, cluster: Cluster) -> None:
    """Reset the state that a node doesn't save on disk (Figure 2). An UNKNOWN commit index stays UNKNOWN.

    A real system can save its commit index. So the commit index of a real node (one with an `id`) becomes UNKNOWN.

    With `config_on: apply` (etcd), the node stores its commit index together with each new configuration. Without this
    stored index, a restarted leader could start a second membership change too early.
    """
    snapshot = node.snapshot
    node.role, node.leader = FOLLOWER, None
    if node.commit_index is UNKNOWN or node.id is not None:
        node.commit_index = node.last_applied = UNKNOWN
    else:
        node.commit_index = node.last_applied = node.newest_snapshot_index
        if cluster.parameters.config_on == "apply":
            node.commit_index = max(node.commit_index, node.config_index)
    node.votes, node.progress, node.acked, node.timers, node.waiting = {}, {}, {}, {}, {}
    node.reads, node.watches, node.leases, node.active_us = {}, {}, {}, {}
    node.machine = node.machine.restarted() if snapshot is None else snapshot.machine.copy()
    node.transfer_to = node.catch_up = node.receiving = node.disk = node.heard_us = node.blocked_us = None
    node.held = ()
