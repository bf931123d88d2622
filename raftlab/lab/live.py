"""Control a real etcd cluster with the commands that a simulation accepts. Record its events in a timeline.

with LiveEtcd(3) as live:
    live.do(Crash("leader"))
    live.wait_until(lambda cluster: cluster.leader())
"""

from __future__ import annotations

import re
import time
from collections import Counter
from collections.abc import Callable, Sequence
from contextlib import ExitStack
from functools import partial
from pathlib import Path
from threading import Event, Lock, Thread, get_ident
from typing import Any, Final, Self, TypeVar

from msgspec.structs import replace

from raftlab.core import commands as c
from raftlab.core import events as e
from raftlab.core.errors import CommandError
from raftlab.core.log import UNKNOWN
from raftlab.core.model import UP, Cluster, LinkModel
from raftlab.core.operations import Delete, Put, parse
from raftlab.core.origin import LIVE_ETCD
from raftlab.lab.cluster import EtcdCluster, wait_for
from raftlab.lab.endpoint import EtcdError, encode
from raftlab.lab.journal import Journal, now_us
from raftlab.lab.recorder import Recorder
from raftlab.language import stored, tr
from raftlab.sim.command_checks import check, resolve
from raftlab.trace import Timeline, TraceHeader
from raftlab.trace.codec import VERSION
from raftlab.view.quorum import configuration

T = TypeVar("T")

POLL_US: Final = 200_000
PATIENCE_S: Final = 10
"""raftlab retries a membership change for this long. etcd refuses it until all nodes have been connected for 5 s."""
_RECORDS_AT_ONCE: Final = 1_000
_SIMULATED: Final = ("lose", "retry_us", "jitter_us", "loss_ppm", "duplicate_ppm", "reorder", "bandwidth")
"""These fields of commands work only in a simulation."""
_KNOWS: Final = (
    "roles",
    "terms",
    "votes",
    "leaders",
    "entries",
    "commits",
    "messages",
    "config",
    "progress",
    "clients",
)


class LiveEtcd:
    """A real etcd cluster that adds its events to a timeline. A `with` block starts it and waits for a leader.

    Times are microseconds since 1970. `timeline` grows only while you call a method of this class. Commands run in the
    background, and their error messages become `SourceNoted` events.
    """

    def __init__(self, nodes: int = 3, *, etcd: Path | None = None, flags: Sequence[str] = ()) -> None:
        self.cluster = EtcdCluster(nodes, etcd=etcd, flags=flags, proxy=True)
        self.timeline = Timeline(TraceHeader(VERSION, source=LIVE_ETCD, unit="clock", knows=_KNOWS))
        self.recorder = Recorder(self.cluster)
        self._sequences: Counter[str] = Counter()
        self._threads: list[Thread] = []
        self._closed, self._process_lock, self._membership_lock = Event(), Lock(), Lock()
        self._handlers: dict[type, Callable[[Any, Cluster], None]] = {
            c.Crash: self._signal, c.Restart: self._signal, c.Pause: self._signal, c.Resume: self._signal,
            c.Partition: self._network, c.Heal: self._network, c.SetLink: self._network,
            c.Propose: self._ask, c.Read: self._ask, c.TransferLeadership: self._transfer,
            c.ChangeMembers: self._change_members,
        }  # fmt: skip

    def __enter__(self) -> Self:
        with ExitStack() as stack:
            stack.enter_context(self.cluster)
            self._journal = Journal(self.cluster.folder)
            stack.callback(self._close)
            self._journal.write("created", *self.cluster.nodes)
            for name in self.cluster.nodes:
                self._in_background(partial(self._keep_polling, name))
            self.cluster.wait_for_leader()  # Once there is a leader, a write-ahead log has the names of all nodes.
            for node in self.cluster.nodes.values():
                wait_for(partial(self._poll, node.name))
            self.wait_until(Cluster.leader)
            self._stack = stack.pop_all()
        return self

    def __exit__(self, *_: object) -> None:
        self._stack.close()

    def _close(self) -> None:
        self._closed.set()
        for name in self.cluster.nodes:
            self.cluster.kill(name)  # This ends all requests that still wait.
        for thread in self._threads:
            thread.join()
        self._journal.close()

    # --- the timeline ------------------------------------------------------------------------------------------------

    def read_some(self) -> bool:
        """Add some new events to the timeline, without waiting. Return whether the timeline is now up to date."""
        records = self._journal.read(_RECORDS_AT_ONCE)
        if records:
            self.recorder.take(records)
            trace = self.recorder.trace
            for position in range(len(self.timeline), len(trace.events)):
                self.timeline.append(trace.events[position], trace.origins[position])
            self.timeline.header = replace(self.timeline.header, nodes=tuple(sorted(trace.nodes)))
        return len(records) < _RECORDS_AT_ONCE

    def run(self, until_us: int) -> None:
        """Sleep until the time `until_us`, and add all events up to that time to the timeline."""
        time.sleep(max(0, until_us - now_us()) / 1e6)
        while not self.read_some() and self.timeline.end_us < until_us:
            pass

    def state(self) -> Cluster:
        """Return the cluster as it is now."""
        self.run(now_us())
        return self.timeline.state(len(self.timeline) - 1)

    def wait_until(self, condition: Callable[[Cluster], T | None], timeout_s: float = 120) -> T:
        """Wait until `condition(cluster)` gives a true value, and return that value.

        After `timeout_s`, raise EtcdError.
        """
        return wait_for(lambda: condition(self.state()), timeout_s)

    def _keep_polling(self, name: str) -> None:
        ended = None
        while not self._closed.wait(POLL_US / 1e6):
            self._poll(name)
            with self._process_lock:
                process = self.cluster.nodes[name].process
                if process and process is not ended and process.poll() is not None:
                    ended = process  # The process can also end without a command from raftlab.
                    self._record(e.NodeCrashed(0, name, None, None))

    def _poll(self, name: str) -> bool:
        """Ask a node for its status, and return whether it has answered.

        The journal also gets the size of the node's log file, so that the recorder can sort answers and log lines.
        """
        node = self.cluster.nodes[name]
        self._journal.write("asked", name, self._journal.log_size(name), get_ident())
        if node.running and (status := node.endpoint.status(timeout_s=0.5)) and status["id"] != "0":
            self._journal.write("polled", name, self._journal.log_size(name), get_ident(), status)
            return True
        self._journal.write("logged", name, self._journal.log_size(name))
        return False

    def _record(self, *events: e.Event) -> None:
        """Write events to the journal, after all lines that the nodes have logged so far."""
        for name in self.cluster.nodes:
            self._journal.write("logged", name, self._journal.log_size(name))
        self._journal.write("happened", *events)

    def _in_background(self, work: Callable[[], None], node: str | None = None) -> None:
        def run() -> None:
            try:
                work()
            except EtcdError as error:
                text = stored("Your request ended with an error: {error}", error=error)
                if "deadline exceeded" in text or "timed out" in text:  # not translated
                    text = stored(
                        "Your request got no answer before the timeout. You can't know whether it has succeeded."
                    )
                self._record(e.SourceNoted(0, node, None, None, text, ends_request=True))

        thread = Thread(target=run, daemon=True)
        thread.start()
        self._threads.append(thread)

    # --- commands ----------------------------------------------------------------------------------------------------

    def do(self, command: c.AnyCommand, at_us: int = 0) -> None:
        """Start a command at the time `at_us`, or now.

        Don't wait for etcd's answer. Raise CommandError if it is impossible.
        """
        self.run(at_us)
        state = self.state()
        command = resolve(state, command)
        self._check(command, state)
        self._handlers[type(command)](command, state)
        self.run(now_us())

    def _check(self, command: c.AnyCommand, state: Cluster) -> None:
        if type(command) not in self._handlers or any(
            getattr(command, it, 0) not in (0, None, UNKNOWN) for it in _SIMULATED
        ):
            raise CommandError(tr("This action works only in a simulation, not on a real etcd."))
        check(state, command)
        match command:
            case c.Propose(text) if _request(text) is None:
                raise CommandError(tr("On a real etcd, write a command such as `x=1` or `del x`."))
            case c.Propose(node=None) if not _node_to_ask(state):
                raise CommandError(tr("No node is running. Restart or resume a node, then try again."))
            case c.Read(node=None) | c.TransferLeadership() | c.ChangeMembers() if not state.leader():
                raise CommandError(tr("There is no leader now. Wait for the election, then try again."))
            case c.Restart(name) if self.cluster.nodes[name].running:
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

    def _signal(self, command: c.Crash | c.Restart | c.Pause | c.Resume, state: Cluster) -> None:
        name = command.node
        # Record a stop after it happens, and a start before it happens. Otherwise a stopped node could seem to run.
        with self._process_lock:
            match command:
                case c.Crash():
                    self.cluster.kill(name)
                    self._record(_given(command), e.NodeCrashed(0, name, None, None))
                case c.Pause():
                    self.cluster.pause(name)
                    self._record(_given(command), e.NodePaused(0, name, None, None))
                case c.Resume():
                    self._record(_given(command), e.NodeResumed(0, name, None, None))
                    self.cluster.resume(name)
                case c.Restart():
                    self._record(_given(command))
                    self.cluster.start(name)

    def _network(self, command: c.Partition | c.Heal | c.SetLink, state: Cluster) -> None:
        links = []
        for source, target in ((one, other) for one in state.nodes for other in state.nodes if one != other):
            link = state.links.get(source, {}).get(target)
            before = cut, delay_us = (link.cut, link.model.latency_us) if link else (False, 0)
            match command:
                case c.Heal():
                    cut = False
                case c.Partition(groups):
                    sides = {next((it for it in groups if name in it), (name,)) for name in (source, target)}
                    cut = len(sides) > 1
                case c.SetLink(one, other, both) if {one, other} == {source, target} and (both or one == source):
                    cut = cut if command.cut is UNKNOWN else command.cut
                    delay_us = delay_us if command.latency_us is UNKNOWN else command.latency_us
            if (cut, delay_us) != before:
                links.append((source, target, cut, delay_us))
        assert self.cluster.proxy
        changes = (
            e.LinkChanged(0, None, None, None, source, target, cut, LinkModel(latency_us=delay_us, jitter_us=0))
            for source, target, cut, delay_us in links
        )
        self._record(_given(command), *changes)
        self.cluster.proxy.set_links(links)

    def _ask(self, command: c.Propose | c.Read, state: Cluster) -> None:
        """Send a client's request in the background.

        After an error, record no answer: the request can still succeed.
        """
        name, client = command.node or _node_to_ask(state), command.client
        self._sequences[client] += 1
        sequence, endpoint = self._sequences[client], self.cluster.nodes[name].endpoint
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
            self._poll(name)  # Poll first, so that the trace shows the commit before the answer.
            self._record(answer)

        self._record(_given(command), e.ClientAsked(0, name, None, None, client, sequence, text, reads=reads))
        self._in_background(ask, name)

    def _transfer(self, command: c.TransferLeadership, state: Cluster) -> None:
        self._record(_given(command))
        self._in_background(partial(self.cluster.transfer, command.target), _leader(state))

    def _change_members(self, command: c.ChangeMembers, state: Cluster) -> None:
        """Promote, add and remove nodes one at a time, because etcd accepts only one change at once."""
        config, wanted = configuration(state), (*command.voters, *command.learners)

        def add(name: str) -> None:
            self.cluster.add(name, learner=name in command.learners)
            self._in_background(partial(self._keep_polling, name))

        steps = [
            *(partial(self.cluster.promote, name) for name in config.learners if name in command.voters),
            *(partial(add, name) for name in wanted if name not in state.nodes),
            *(partial(self.cluster.remove, name) for name in config.members() if name not in wanted),
        ]

        def attempt(step: Callable[[], None]) -> bool:
            if not self._closed.is_set():
                step()
            return True

        def change() -> None:
            with self._membership_lock:
                for step in steps:
                    wait_for(partial(attempt, step), PATIENCE_S, every_s=0.5)

        self._record(_given(command))
        self._in_background(change, _leader(state))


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
