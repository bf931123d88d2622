"""Run the commands of a simulation, such as a crash or a partition, on a real etcd cluster."""

from __future__ import annotations

import re
from collections import Counter
from functools import partial
from itertools import permutations
from threading import Lock
from typing import TYPE_CHECKING, Final

from raftlab.core import commands as c
from raftlab.core import events as e
from raftlab.core.errors import CommandError
from raftlab.core.log import UNKNOWN
from raftlab.core.model import UP, Cluster, LinkModel
from raftlab.core.operations import Delete, Put, parse
from raftlab.core.quorum import configuration
from raftlab.lab.cluster import EtcdCluster, wait_for
from raftlab.lab.endpoint import encode
from raftlab.lab.proxy import LinkSetting
from raftlab.language import tr
from raftlab.sim.command_checks import check

if TYPE_CHECKING:
    from collections.abc import Callable

    from raftlab.lab.watcher import Watcher

_MEMBERSHIP_TIMEOUT_S: Final = 10
"""raftlab retries a membership change for this long. etcd refuses it until all nodes have been connected for 5 s."""
_MEMBERSHIP_RETRY_S: Final = 0.5
_SIMULATED_FIELDS: Final = ("lose", "retry_us", "jitter_us", "loss_ppm", "duplicate_ppm", "reorder", "bandwidth")
"""These fields of commands work only in a simulation."""


class LiveCommands:
    """Starts commands, and records them in the journal. A request to etcd goes on in the background."""

    def __init__(self, cluster: EtcdCluster, watcher: Watcher) -> None:
        self._cluster, self._watcher = cluster, watcher
        self._sequences: Counter[str] = Counter()  # the number of each client's last request
        self._membership_lock = Lock()

    def start(self, command: c.AnyCommand, state: Cluster) -> None:
        """Start a command that names its nodes. Raise CommandError if it is impossible in this state."""
        action = self._action_for(command, state)
        if action is None or any(getattr(command, it, None) not in (0, None, UNKNOWN) for it in _SIMULATED_FIELDS):
            raise CommandError(tr("This action works only in a simulation, not on a real etcd."))
        check(state, command)
        self._check_for_etcd(command, state)
        action()

    def _action_for(self, command: c.AnyCommand, state: Cluster) -> Callable[[], None] | None:
        match command:
            case c.Crash() | c.Restart() | c.Pause() | c.Resume():
                return partial(self._stop_or_start, command)
            case c.Partition() | c.Heal() | c.SetLink():
                return partial(self._change_links, command, state)
            case c.Propose() | c.Read():
                return partial(self._ask, command, state)
            case c.TransferLeadership():
                return partial(self._transfer, command, state)
            case c.ChangeMembers():
                return partial(self._change_members, command, state)
        return None

    def _check_for_etcd(self, command: c.AnyCommand, state: Cluster) -> None:
        """Raise CommandError for a command that a simulation accepts, but etcd doesn't."""
        match command:
            case c.Propose(text) if _request(text) is None:
                raise CommandError(tr("On a real etcd, write a command such as `x=1` or `del x`."))
            case c.Propose(node=None) if not _node_to_ask(state):
                raise CommandError(tr("No node is running. Restart or resume a node, then try again."))
            case c.Read(node=None) | c.TransferLeadership() | c.ChangeMembers() if not state.leader():
                raise CommandError(tr("There is no leader now. Wait for the election, then try again."))
            case c.Restart(name) if self._cluster.nodes[name].running:
                raise CommandError(tr("{name} is already starting.", name=name))
            case c.ChangeMembers(mode="joint") | c.ChangeMembers(leave="explicit"):
                raise CommandError(tr("etcd doesn't offer joint consensus. Add or remove one node at a time."))
            case c.ChangeMembers(voters, learners):
                if set(learners) & set(configuration(state).voters):
                    raise CommandError(
                        tr("etcd can't turn a voter into a learner. Remove the voter, and add a new learner.")
                    )
                if not all(re.fullmatch(r"[\w-]+", name) for name in (*voters, *learners)):
                    raise CommandError(tr("Use only letters and digits in the new node's name, such as n4."))

    def _stop_or_start(self, command: c.Crash | c.Restart | c.Pause | c.Resume) -> None:
        name = command.node
        # Record a stop after it happens, and a start before it happens. Otherwise a stopped node could seem to run.
        with self._watcher.process_lock:
            match command:
                case c.Crash():
                    self._cluster.kill(name)
                    self._watcher.record(_given(command), e.NodeCrashed(0, name, None, None))
                case c.Pause():
                    self._cluster.pause(name)
                    self._watcher.record(_given(command), e.NodePaused(0, name, None, None))
                case c.Resume():
                    self._watcher.record(_given(command), e.NodeResumed(0, name, None, None))
                    self._cluster.resume(name)
                case c.Restart():
                    self._watcher.record(_given(command))
                    self._cluster.start(name)

    def _change_links(self, command: c.Partition | c.Heal | c.SetLink, state: Cluster) -> None:
        links = (_link_setting(state, source, target) for source, target in permutations(state.nodes, 2))
        changed = [new for old in links if (new := _after(command, old)) != old]
        events = (
            e.LinkChanged(
                0, None, None, None, it.source, it.target, it.cut, LinkModel(latency_us=it.delay_us, jitter_us=0)
            )
            for it in changed
        )
        self._watcher.record(_given(command), *events)
        assert self._cluster.proxy
        self._cluster.proxy.set_links(changed)

    def _ask(self, command: c.Propose | c.Read, state: Cluster) -> None:
        """Send a client's request in the background. After an error, record no answer: it can still succeed."""
        name, client = command.node or _node_to_ask(state), command.client
        self._sequences[client] += 1
        sequence, endpoint = self._sequences[client], self._cluster.nodes[name].endpoint
        text, reads = (command.key, command.consistency) if isinstance(command, c.Read) else (command.text, None)

        def ask() -> None:
            answer: e.Event = e.ClientAnswered(0, name, None, None, client, sequence, "ok")
            if reads:
                value = endpoint.get(text, serializable=reads == "serializable")
                answer = e.ReadAnswered(
                    0, name, None, None, f"{client}/{sequence}@{name}", text, value, client, sequence, reads
                )
            elif request := _request(text):
                endpoint.call(*request)
            self._watcher.poll(name)  # Poll first, so that the trace shows the commit before the answer.
            self._watcher.record(answer)

        self._watcher.record(_given(command), e.ClientAsked(0, name, None, None, client, sequence, text, reads=reads))
        self._watcher.in_background(ask, name)

    def _transfer(self, command: c.TransferLeadership, state: Cluster) -> None:
        self._watcher.record(_given(command))
        self._watcher.in_background(partial(self._cluster.transfer, command.target), _leader(state))

    def _change_members(self, command: c.ChangeMembers, state: Cluster) -> None:
        """Promote, add and remove nodes one at a time, because etcd accepts only one change at once."""
        config, wanted = configuration(state), (*command.voters, *command.learners)

        def add(name: str) -> None:
            self._cluster.add(name, learner=name in command.learners)
            self._watcher.watch(name)

        steps = [
            *(partial(self._cluster.promote, name) for name in config.learners if name in command.voters),
            *(partial(add, name) for name in wanted if name not in state.nodes),
            *(partial(self._cluster.remove, name) for name in config.members() if name not in wanted),
        ]

        def attempt(step: Callable[[], None]) -> bool:  # `wait_for` calls this again after each EtcdError.
            if not self._watcher.closed.is_set():
                step()
            return True

        def change() -> None:
            with self._membership_lock:
                for step in steps:
                    wait_for(partial(attempt, step), _MEMBERSHIP_TIMEOUT_S, every_s=_MEMBERSHIP_RETRY_S)

        self._watcher.record(_given(command))
        self._watcher.in_background(change, _leader(state))


def _link_setting(state: Cluster, source: str, target: str) -> LinkSetting:
    link = state.links.get(source, {}).get(target)
    return LinkSetting(source, target, link.cut, link.model.latency_us) if link else LinkSetting(source, target)


def _after(command: c.Partition | c.Heal | c.SetLink, link: LinkSetting) -> LinkSetting:
    """Return a link as it is after a command."""
    match command:
        case c.Heal():
            return link._replace(cut=False)
        case c.Partition(groups):
            return link._replace(cut=_group_of(link.source, groups) != _group_of(link.target, groups))
        case c.SetLink(one, other, both_ways):
            way = link.source, link.target
            if way != (one, other) and not (both_ways and way == (other, one)):
                return link
            cut = link.cut if command.cut is UNKNOWN else command.cut
            delay_us = link.delay_us if command.latency_us is UNKNOWN else command.latency_us
            return link._replace(cut=cut, delay_us=delay_us)


def _group_of(name: str, groups: tuple[tuple[str, ...], ...]) -> tuple[str, ...]:
    """Return the first group with this node. A node in no group is alone."""
    return next((group for group in groups if name in group), (name,))


def _given(command: c.AnyCommand) -> e.CommandGiven:
    return e.CommandGiven(0, getattr(command, "node", None), None, None, command)


def _leader(state: Cluster) -> str:
    leader = state.leader()
    assert leader is not None
    return leader.name


def _node_to_ask(state: Cluster) -> str:
    """Return the leader's name, or else the running node that has the fewest cut links. Return "" if none runs."""
    if leader := state.leader():
        return leader.name
    running = (name for name, node in state.nodes.items() if node.status is UP)
    return min(running, key=lambda name: sum(link.cut for link in state.links.get(name, {}).values()), default="")


def _request(text: str) -> tuple[str, dict[str, str]] | None:
    """Return the HTTP path and body for a command such as `x=1`, or None if raftlab can't send it to etcd."""
    match parse(text):
        case Put(key, value, None):
            return "/v3/kv/put", {"key": encode(key), "value": encode(value)}
        case Delete(key):
            return "/v3/kv/deleterange", {"key": encode(key)}
    return None
