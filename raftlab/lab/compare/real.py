"""Play the cases of `raftlab etcd compare` on a real etcd."""

from __future__ import annotations

from collections.abc import Callable, Iterable
from concurrent.futures import ThreadPoolExecutor
from functools import partial
from typing import Any

from raftlab import importers
from raftlab.core.events import Event
from raftlab.lab.cluster import EtcdCluster, wait_for
from raftlab.lab.compare.side import Side, State
from raftlab.lab.endpoint import EtcdError


class RealSide(Side):
    """Plays a case on a running etcd cluster. It finds the leaders and snapshots in the log files."""

    def __init__(self, cluster: EtcdCluster) -> None:
        super().__init__()
        self._cluster = cluster
        self.crash, self.restart, self.pause, self.resume = cluster.kill, cluster.start, cluster.pause, cluster.resume
        self.cut, self.heal, self.transfer = cluster.cut_off, partial(cluster.cut_off, None), cluster.transfer
        self.promote, self.remove = cluster.promote, cluster.remove
        cluster.wait_until_ready()

    def wait(self, condition: Callable[[], bool]) -> None:
        wait_for(condition)

    def put(self, node: str, key: str, timeout_s: int) -> str:
        try:
            self._cluster.nodes[node].endpoint.put(key, "1", timeout_s)
        except EtcdError as error:
            # After a timeout, the request may still be committed. Both Python and etcd report it as "timed out".
            return "unknown" if "timed out" in str(error) else "refused"  # not translated
        return "ok"

    def running(self) -> list[str]:
        self._cluster.check()
        return [name for name, node in self._cluster.nodes.items() if node.running and not node.removed]

    def _status(self, node: str) -> dict[str, Any]:
        return wait_for(self._cluster.nodes[node].endpoint.status)

    def state(self, node: str) -> State:
        it = self._status(node)
        return State(it["term"], it["raftState"] == "StateLeader", it["raftState"] == "StateFollower", it["applied"])

    def last_index(self, leader: str) -> int:
        return max((int(it["match"]) for it in self._status(leader)["progress"].values()), default=-1)

    def has(self, node: str, key: str) -> bool:
        # This read is linearizable: the node first applies all committed entries, then answers from its own keys.
        (value,) = wait_for(lambda: [self._cluster.nodes[node].endpoint.get(key)])  # [None] is true, so the wait ends.
        return value is not None

    def voters(self) -> list[str]:
        members = self._cluster.wait_for_leader().endpoint.call("/v3/cluster/member/list", {})["members"]
        return [it["name"] for it in members if not it.get("isLearner")]

    def events(self) -> Iterable[Event]:
        return importers.read([str(node.log_file) for node in self._cluster.nodes.values()]).events

    def add(self, node: str, learner: str = "") -> None:
        self._cluster.add(node, learner=bool(learner))

    def fill(self, node: str, count: str) -> None:
        with ThreadPoolExecutor(16) as pool:
            list(pool.map(lambda _: self.put(node, "filler", 30), range(int(count))))
