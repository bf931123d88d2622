"""Play the cases of `raftlab etcd compare` in the simulation, with the preset `etcd`."""

from __future__ import annotations

from collections.abc import Callable, Sequence

from msgspec.structs import replace

from raftlab.core import commands
from raftlab.core.events import ClientAnswered, Event
from raftlab.core.model import FOLLOWER, LEADER, UP
from raftlab.core.scenario import Scenario
from raftlab.core.settings import ETCD, LinkModel
from raftlab.lab.compare.side import SNAPSHOT_COUNT, Side, State
from raftlab.sim import Simulation


class SimulatedSide(Side):
    """Plays a case on three simulated nodes with fast links."""

    def __init__(self, pre_vote: bool, seed: int) -> None:
        super().__init__()
        parameters = replace(ETCD, pre_vote=pre_vote, snapshot_count=SNAPSHOT_COUNT)
        scenario = Scenario(seed=seed, parameters=parameters, link=LinkModel(500, 500)).with_nodes(3)
        self._events: list[Event] = []
        self._simulation = Simulation.begin(scenario, self._events.append)
        self._cluster = self._simulation.cluster

    def _give(self, command: commands.AnyCommand) -> None:
        self._simulation.give(command, self._cluster.now_us)

    def wait(self, condition: Callable[[], bool]) -> None:
        while not condition():
            assert self._cluster.now_us < 600_000_000, "this case never ends in the simulation"
            self._simulation.take_next()

    def put(self, node: str, key: str, timeout_s: int) -> str:
        start, end_us = len(self._events), self._cluster.now_us + timeout_s * 1_000_000
        self._give(commands.Propose(f"{key}=1", node, client=key))
        self.wait(lambda: not self._cluster.clients[key].outstanding or self._cluster.now_us > end_us)
        answers = (it for it in self._events[start:] if isinstance(it, ClientAnswered) and it.client == key)
        return next((it.outcome for it in answers), "unknown")

    def running(self) -> list[str]:
        return [name for name, node in self._cluster.nodes.items() if node.status is UP]

    def state(self, node: str) -> State:
        it = self._cluster.nodes[node]
        return State(it.current_term, it.role is LEADER, it.role is FOLLOWER, it.last_applied)

    def last_index(self, leader: str) -> int:
        return self._cluster.nodes[leader].log.last_index

    def has(self, node: str, key: str) -> bool:
        return self._cluster.nodes[node].machine.value(key) is not None

    def voters(self) -> Sequence[str]:
        return self._cluster.leaders()[0].config.voters

    def events(self) -> list[Event]:
        return self._events

    def crash(self, node: str) -> None:
        self._give(commands.Crash(node))

    def restart(self, node: str) -> None:
        self._give(commands.Restart(node))

    def pause(self, node: str) -> None:
        self._give(commands.Pause(node))

    def resume(self, node: str) -> None:
        self._give(commands.Resume(node))

    def cut(self, node: str) -> None:
        self._give(commands.Partition(((node,), tuple(it for it in self._cluster.nodes if it != node))))

    def heal(self) -> None:
        self._give(commands.Heal())

    def transfer(self, node: str) -> None:
        self._give(commands.TransferLeadership(node))

    def add(self, node: str, learner: str = "") -> None:
        voters = tuple(self.voters())
        self._give(commands.ChangeMembers(voters, (node,)) if learner else commands.ChangeMembers((*voters, node)))

    promote = add

    def remove(self, node: str) -> None:
        leader = self._cluster.leaders()[0]
        self._give(commands.ChangeMembers(tuple(it for it in self.voters() if it != node)))
        self.wait(lambda: node not in leader.config.voters)
        self._give(commands.Remove(node))  # A real etcd process exits when its node is removed.

    def fill(self, node: str, count: str) -> None:
        for _ in range(int(count)):
            self.put(node, "filler", 30)
