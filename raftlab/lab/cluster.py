"""Run a real etcd cluster on this machine. The nodes listen only on 127.0.0.1.

with EtcdCluster(3) as cluster:
    leader = cluster.wait_for_leader()
    leader.endpoint.put("x", "1")
    cluster.kill(leader.name)
"""

from __future__ import annotations

import os
import shutil
import signal
import subprocess
import sysconfig
import time
from collections.abc import Callable, Sequence
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any, Self

from raftlab.lab.endpoint import Endpoint, EtcdError
from raftlab.lab.processes import LOOPBACK, Processes
from raftlab.lab.proxy import LinkSetting, Proxy
from raftlab.language import tr

_RETRY_S = 0.03
_SPREAD_S = 3
"""A membership change must reach a running node in this time. Otherwise the node is probably cut off."""


def installed_etcds() -> list[Path]:
    """Return the paths of all etcd programs: first those on the PATH, then the one in Python's environment."""
    folders = [*os.get_exec_path(), sysconfig.get_path("scripts")] if os.name == "posix" else []
    found = (Path(path).resolve() for folder in folders if (path := shutil.which("etcd", path=folder)))
    # Skip wrapper scripts, because our signals must reach etcd itself.
    return [path for path in dict.fromkeys(found) if not _is_script(path)]


def _is_script(path: Path) -> bool:
    with path.open("rb") as file:
        return file.read(2) == b"#!"


def find_etcd() -> Path:
    """Return the path of the first installed etcd, or raise EtcdError."""
    if os.name != "posix":
        raise EtcdError(tr("raftlab can't start etcd on Windows. Run raftlab in WSL."))
    if found := installed_etcds():
        return found[0]
    raise EtcdError(tr("raftlab can't find etcd. Install etcd 3.4 or 3.5, for example with `apt install etcd-server`."))


def wait_for[T](condition: Callable[[], T | None], timeout_s: float = 120, every_s: float = _RETRY_S) -> T:
    """Call `condition` until its result is true, and return that result. After `timeout_s`, raise EtcdError.

    If `condition` raises EtcdError, try again. Only NodeExitedError ends the wait at once.
    """
    deadline = time.monotonic() + timeout_s
    while True:
        problem = EtcdError(tr("etcd was not ready after {timeout_s:g} s.", timeout_s=timeout_s))
        try:
            if result := condition():
                return result
        except NodeExitedError:
            raise
        except EtcdError as error:
            problem = error
        if time.monotonic() > deadline:
            raise problem
        time.sleep(every_s)


class NodeExitedError(EtcdError):
    """An etcd process ended with an error, or before it had created its data folder."""


@dataclass
class EtcdNode:
    """One etcd process. Other nodes connect to `peer_url`. Without a proxy, that is `listen_peer_url`."""

    name: str
    endpoint: Endpoint
    listen_peer_url: str
    peer_url: str
    data_dir: Path
    log_file: Path
    bootstrap: list[str] = field(default_factory=list)  # These flags tell the node how to find the others.
    process: subprocess.Popen[bytes] | None = None
    paused: bool = False
    removed: bool = False

    @property
    def running(self) -> bool:
        """Return whether the process is alive and not paused."""
        return self.process is not None and self.process.poll() is None and not self.paused


class EtcdCluster:
    """Runs the nodes n1, n2 and so on during a `with` block. Afterwards, it kills them and deletes their files.

    Every node gets `flags`. To start nodes in another way, pass `nodes=0`, and call `prepare` and `start`. With
    `proxy=True`, `self.proxy` can cut and delay links. The methods raise EtcdError if etcd refuses a request.
    """

    def __init__(
        self, nodes: int = 3, *, etcd: Path | None = None, flags: Sequence[str] = (), proxy: bool = False
    ) -> None:
        self.etcd = etcd.resolve() if etcd else find_etcd()
        self.flags = list(flags)
        self.nodes: dict[str, EtcdNode] = {}
        self.proxy: Proxy | None = None
        self._size, self._has_proxy = nodes, proxy

    def __enter__(self) -> Self:
        self.processes = Processes()
        self.folder = self.processes.folder
        try:
            self.proxy = Proxy(self.processes) if self._has_proxy else None
            for node in [self.prepare(f"n{number}") for number in range(1, self._size + 1)]:
                node.bootstrap = self._static_bootstrap("new")
                self.start(node.name)
        except BaseException:
            self.__exit__()
            raise
        return self

    def __exit__(self, *_: object) -> None:
        self.processes.close()

    # --- processes ---------------------------------------------------------------------------------------------------

    def prepare(self, name: str) -> EtcdNode:
        """Give a new node its ports and paths, but don't start it."""
        client_port, peer_port = self.processes.free_port(), self.processes.free_port()
        public_port = self.proxy.listen(name, peer_port) if self.proxy else peer_port
        client, listen, public = (f"http://{LOOPBACK}:{port}" for port in (client_port, peer_port, public_port))
        data_dir, log_file = self.folder / f"{name}.etcd", self.folder / f"{name}.log"
        node = EtcdNode(name, Endpoint(client), listen, public, data_dir, log_file)
        node.log_file.touch()
        self.nodes = {**self.nodes, name: node}  # Make a copy: another thread may be reading the old dict.
        return node

    def start(self, name: str, env: dict[str, str] | None = None) -> None:
        """Start or restart a node.

        With `env`, etcd gets its settings from these environment variables, not from flags.
        """
        node = self.nodes[name]
        flags = [
            f"--name={name}",
            f"--data-dir={node.data_dir}",
            f"--listen-client-urls={node.endpoint.url}",
            f"--advertise-client-urls={node.endpoint.url}",
            f"--listen-peer-urls={node.listen_peer_url}",
            f"--initial-advertise-peer-urls={node.peer_url}",
            "--logger=zap",
            "--log-outputs=stderr",
            *node.bootstrap,
            *self.flags,
        ]
        try:
            with node.log_file.open("ab") as log:
                node.process = self.processes.start([self.etcd, *([] if env else flags)], env, stdout=log, stderr=log)
        except OSError as error:
            raise EtcdError(
                tr("raftlab can't start {etcd}: {strerror}.", etcd=self.etcd, strerror=error.strerror)
            ) from None

    def kill(self, name: str) -> None:
        """Crash a node with SIGKILL. Its data folder stays."""
        node = self.nodes[name]
        if node.process:
            node.process.kill()
            node.process.wait()
        node.paused = False

    def pause(self, name: str) -> None:
        self._set_paused(name, True)

    def resume(self, name: str) -> None:
        self._set_paused(name, False)

    def _set_paused(self, name: str, paused: bool) -> None:
        node = self.nodes[name]
        if node.process:
            node.process.send_signal(signal.SIGSTOP if paused else signal.SIGCONT)
            node.paused = paused

    def check(self) -> None:
        """Raise NodeExitedError if a node has ended with an error, or before it had created its data folder."""
        for node in self.nodes.values():
            code = node.process.poll() if node.process and not node.removed else None
            has_failed = code is not None and code > 0  # A negative code means that a signal has ended the process.
            # A real etcd also ends with code 0, if somebody removes the node with etcdctl.
            if has_failed or (code == 0 and not node.data_dir.exists()):
                lines = node.log_file.read_text(errors="replace").strip().splitlines() or [""]
                # After a wrong flag, etcd prints the error first, and then its help text.
                line = lines[0] if any(line.startswith("Usage") for line in lines) else lines[-1]
                raise NodeExitedError(
                    tr("etcd stopped on {node} with this message: {line}", node=node.name, line=line[:400])
                    if line
                    else tr("etcd stopped on {node} with exit code {code} and no message", node=node.name, code=code)
                )

    # --- leaders and membership --------------------------------------------------------------------------------------

    def leader(self, among: Sequence[str] = ()) -> EtcdNode | None:
        """Return the running leader with the highest term. With `among`, ask only these nodes."""
        terms = {
            name: status["term"]
            for name in among or self.nodes
            if self.nodes[name].running
            and (status := self.nodes[name].endpoint.status())
            and status["raftState"] == "StateLeader"
        }
        if not terms:
            self.check()  # If a node has failed, the caller shouldn't wait for a leader.
        return self.nodes[max(terms, key=terms.__getitem__)] if terms else None

    def wait_for_leader(self, among: Sequence[str] = ()) -> EtcdNode:
        return wait_for(lambda: self.leader(among))

    def wait_until_ready(self) -> None:
        """Wait until all running nodes answer linearizable reads."""

        def all_answer() -> list[str | None]:
            self.check()
            return [node.endpoint.get("ready", timeout_s=2) for node in self.nodes.values() if node.running]

        wait_for(all_answer)

    def cut_off(self, name: str | None) -> None:
        """Cut one node off, and repair all other links. With None, repair all links. The cluster must have a proxy."""
        assert self.proxy
        self.proxy.set_links([LinkSetting(a, b, cut=name in (a, b)) for a in self.nodes for b in self.nodes if a != b])

    def transfer(self, name: str) -> None:
        """Make a node the leader."""
        self._ask_leader("/v3/maintenance/transfer-leadership", {"targetID": self._id(name)})

    def add(self, name: str, *, learner: bool = False) -> EtcdNode:
        """Add a node to the cluster, and start it.

        etcd refuses this in the cluster's first 5 s, unless etcd runs with `--strict-reconfig-check=false`.
        """
        node = self.nodes.get(name) or self.prepare(name)
        # List the nodes first: after the change, the cluster may have no leader until the new node runs.
        members = self._members()
        if not any(node.peer_url in member["peerURLs"] for member in members):  # An earlier try may have added it.
            request = {"peerURLs": [node.peer_url], "isLearner": learner}
            members = self._ask_leader("/v3/cluster/member/add", request)["members"]
        # If the new node contacts a node without the change, the new node exits. So wait until all have the change.
        for other in self.nodes.values():
            deadline = time.monotonic() + _SPREAD_S
            while other.running and time.monotonic() < deadline and not self._knows(other, node):
                time.sleep(_RETRY_S)
        node.bootstrap = self._static_bootstrap("existing", [member["peerURLs"][0] for member in members])
        if not node.running:
            self.start(name)
        return node

    def promote(self, name: str) -> None:
        """Make a learner a voter. etcd refuses while the learner is far behind."""
        self._ask_leader("/v3/cluster/member/promote", {"ID": self._id(name)})

    def remove(self, name: str) -> None:
        """Remove a node from the cluster. Its process exits when it learns of the removal."""
        self._ask_leader("/v3/cluster/member/remove", {"ID": self._id(name)})
        self.nodes[name].removed = True

    def _static_bootstrap(self, state: str, urls: Sequence[str] = ()) -> list[str]:
        """Return the flags that list the nodes with these peer URLs, or all nodes. `state` is "new" or "existing"."""
        nodes = [f"{node.name}={node.peer_url}" for node in self.nodes.values() if not urls or node.peer_url in urls]
        return [
            f"--initial-cluster={','.join(nodes)}",
            f"--initial-cluster-state={state}",
            f"--initial-cluster-token={self.folder.name}",
        ]

    def _ask_leader(self, path: str, body: dict[str, Any]) -> dict[str, Any]:
        if leader := self.leader():
            return leader.endpoint.call(path, body)
        raise EtcdError(tr("There is no leader now. Wait for the election, then try again."))

    def _members(self) -> list[dict[str, Any]]:
        return list(self._ask_leader("/v3/cluster/member/list", {})["members"])

    def _knows(self, node: EtcdNode, other: EtcdNode) -> bool:
        try:
            members = node.endpoint.call("/v3/cluster/member/list", {}, timeout_s=1)["members"]
        except EtcdError:
            return False
        return any(other.peer_url in member["peerURLs"] for member in members)

    def _id(self, name: str) -> str:
        for member in self._members():
            if self.nodes[name].peer_url in member["peerURLs"]:
                return str(member["ID"])
        raise EtcdError(tr("{name} is not in the cluster.", name=name))
