"""Control a real etcd cluster with the commands that a simulation accepts. Record its events in a timeline.

with LiveEtcd(3) as live:
    live.do(Crash("leader"))
    live.wait_until(lambda cluster: cluster.leader())
"""

from __future__ import annotations

import time
from collections.abc import Callable, Sequence
from contextlib import ExitStack
from functools import partial
from pathlib import Path
from typing import Final, Self

from msgspec.structs import replace

from raftlab.core import commands as c
from raftlab.core.model import Cluster
from raftlab.core.origin import LIVE_ETCD
from raftlab.lab.cluster import EtcdCluster, wait_for
from raftlab.lab.journal import now_us
from raftlab.lab.live_commands import LiveCommands
from raftlab.lab.recorder import Recorder
from raftlab.lab.watcher import Watcher
from raftlab.sim.command_checks import resolve
from raftlab.trace import Timeline, TraceHeader
from raftlab.trace.codec import VERSION

_RECORDS_AT_ONCE: Final = 1_000
_KNOWS = ("roles", "terms", "votes", "leaders", "entries", "commits", "messages", "config", "progress", "clients")


class LiveEtcd:
    """A real etcd cluster that adds its events to a timeline. A `with` block starts it and waits for a leader.

    Times are microseconds since 1970. `timeline` grows only while you call a method of this class. Commands run in the
    background, and their error messages become `SourceNoted` events.
    """

    def __init__(self, nodes: int = 3, *, etcd: Path | None = None, flags: Sequence[str] = ()) -> None:
        self.cluster = EtcdCluster(nodes, etcd=etcd, flags=flags, proxy=True)
        self.timeline = Timeline(TraceHeader(VERSION, source=LIVE_ETCD, unit="clock", knows=_KNOWS))
        self.recorder = Recorder(self.cluster)

    def __enter__(self) -> Self:
        with ExitStack() as stack:
            stack.enter_context(self.cluster)
            self._watcher = Watcher(self.cluster)
            stack.callback(self._watcher.close)
            self._commands = LiveCommands(self.cluster, self._watcher)
            for name in self.cluster.nodes:
                self._watcher.watch(name)
            self.cluster.wait_for_leader()  # Once there is a leader, a write-ahead log has the names of all nodes.
            for name in self.cluster.nodes:
                wait_for(partial(self._watcher.poll, name))
            self.wait_until(Cluster.leader)
            self._stack = stack.pop_all()
        return self

    def __exit__(self, *_: object) -> None:
        self._stack.close()

    def read_some(self) -> bool:
        """Add some new events to the timeline, without waiting. Return whether the timeline is now up to date."""
        records = self._watcher.journal.read(_RECORDS_AT_ONCE)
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

    def wait_until[T](self, condition: Callable[[Cluster], T | None], timeout_s: float = 120) -> T:
        """Wait until `condition(cluster)` gives a true value, and return that value.

        After `timeout_s`, raise EtcdError.
        """
        return wait_for(lambda: condition(self.state()), timeout_s)

    def do(self, command: c.AnyCommand) -> None:
        """Start a command now, but don't wait for etcd. Raise CommandError if it is impossible."""
        state = self.state()
        self._commands.start(resolve(state, command), state)
        self.run(now_us())
