"""Make random outages on a real etcd, and compare each diagnosis with the truth.

`python -m tests.diagnose.random_outages FOLDER FIRST LAST` makes the outages with these seeds, unless FOLDER already
has them. Each outage is a folder with log files and `truth.json`. For the truth, we ask each running node at the end.
We check each outage twice: with the whole files, and with only the lines of each node's last process, as in Kubernetes.
A seed fixes the actions, but not the timing: etcd can elect other leaders in the next run.
"""

from __future__ import annotations

import gzip
import random
import re
import shutil
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from pathlib import Path
from signal import SIGCONT, SIGKILL, SIGSTOP, SIGTERM

import msgspec

from raftlab.core.errors import SeveralClustersError
from raftlab.diagnose import diagnose
from raftlab.lab.cluster import installed_etcds
from raftlab.lab.endpoint import Endpoint, EtcdError
from raftlab.session.opening import open_traces

NODES = ("n1", "n2", "n3")
QUOTA_BYTES = 2_000_000


class NodeTruth(msgspec.Struct):
    """The answers of one running node at the end. Two nodes are in one cluster if `cluster` is the same."""

    cluster: str
    leads: bool
    has_leader: bool
    can_write: bool
    has_alarm: bool


class Truth(msgspec.Struct):
    actions: list[str]
    running: dict[str, NodeTruth]
    killed: list[str]  # These nodes got SIGKILL as their last action, so their own files don't show an end.


class Operator:
    """A careless operator of three etcd nodes. Each public method is one action."""

    def __init__(self, seed: int, folder: Path) -> None:
        self.random, self.folder, self.processes = random.Random(seed), folder, dict[str, subprocess.Popen]()
        self.etcd = self.random.choice(installed_etcds())
        # Each outage has its own loopback addresses, so outages can run at the same time.
        self.hosts = {it: f"127.{77 + seed // 250 % 100}.{seed % 250 + 1}.{it[1]}" for it in NODES}
        self.flags = {it: self._cluster_flags(NODES) for it in NODES}
        self.actions, self.killed, self.restores = [], set(), 0

    def _cluster_flags(self, nodes: tuple[str, ...]) -> list[str]:
        return ["--initial-cluster=" + ",".join(f"{it}={self._peer_url(it)}" for it in nodes)]

    def _peer_url(self, node: str) -> str:
        return f"http://{self.hosts[node]}:12380"

    def endpoint(self, node: str) -> Endpoint:
        return Endpoint(f"http://{self.hosts[node]}:12379")

    def running(self) -> list[str]:
        return sorted(node for node, it in self.processes.items() if it.poll() is None)

    def _own_flags(self, node: str) -> list[str]:
        return [
            f"--name={node}",
            f"--data-dir={self.folder / node}",
            f"--initial-advertise-peer-urls={self._peer_url(node)}",
        ]

    def start(self, node: str, *more: str) -> None:
        if node in self.running():
            return
        url = self.endpoint(node).url
        urls = (
            f"--listen-peer-urls={self._peer_url(node)}",
            f"--listen-client-urls={url}",
            f"--advertise-client-urls={url}",
        )
        command = [self.etcd, *self._own_flags(node), *urls, f"--quota-backend-bytes={QUOTA_BYTES}", *self.flags[node]]
        with (self.folder / f"{node}.log").open("ab") as log:
            self.processes[node] = subprocess.Popen([*command, *more], stdout=log, stderr=log, cwd=self.folder)
        self.killed.discard(node)

    def _signal(self, nodes: tuple[str, ...], signal: int) -> None:
        running = [it for it in nodes if it in self.running()]
        for node in running:
            self.processes[node].send_signal(signal)
        for node in running:
            with suppress(subprocess.TimeoutExpired):
                self.processes[node].wait(15)
            if signal == SIGKILL or self.processes[node].poll() is None:
                self.processes[node].kill()
                self.processes[node].wait()
                self.killed.add(node)

    def stop(self, node: str) -> None:
        self._signal((node,), SIGTERM)

    def kill(self, node: str) -> None:
        self._signal((node,), SIGKILL)

    def stop_others(self, node: str) -> None:
        self._signal(tuple(it for it in NODES if it != node), SIGTERM)

    def kill_all(self, _: str) -> None:
        self._signal(NODES, SIGKILL)

    def start_all(self, _: str) -> None:
        for node in NODES:
            self.start(node)

    def restart(self, node: str) -> None:
        self.stop(node)
        self.start(node)

    def pause(self, node: str) -> None:
        self.processes[node].send_signal(SIGSTOP)
        time.sleep(self.random.uniform(3, 9))
        self.processes[node].send_signal(SIGCONT)

    def rolling_restart(self, _: str) -> None:
        for node in NODES:
            self.restart(node)
            time.sleep(3)

    def _wipe(self, node: str) -> None:
        self.stop(node)
        shutil.rmtree(self.folder / node, ignore_errors=True)

    def start_alone_without_data(self, node: str) -> None:
        self._wipe(node)
        self.flags[node] = self._cluster_flags((node,))
        self.start(node)

    def force_new_cluster(self, node: str) -> None:
        self.stop(node)
        self.start(node, "--force-new-cluster")

    def _restore(self, nodes: tuple[str, ...]) -> None:
        self._signal(nodes, SIGTERM)
        self.restores += 1
        for node in nodes:
            self._wipe(node)
            self.flags[node] = [*self._cluster_flags(nodes), f"--initial-cluster-token=restore-{self.restores}"]
            self.etcdctl("snapshot", "restore", str(self.folder / "backup"), *self._own_flags(node), *self.flags[node])
        for node in nodes:
            self.start(node)

    def restore_alone(self, node: str) -> None:
        self._restore((node,))

    def restore_all(self, _: str) -> None:
        self._restore(NODES)

    def fill_database(self, node: str) -> None:
        with suppress(EtcdError):
            for _ in range(12):
                self.endpoint(node).put("large", "x" * 400_000, 2)

    def remove(self, node: str) -> None:
        with suppress(EtcdError, StopIteration):
            other = self.endpoint(next(it for it in self.running() if it != node))
            members = other.call("/v3/cluster/member/list", {}, 2)["members"]
            member = next(it for it in members if it["peerURLs"] == [self._peer_url(node)])
            other.call("/v3/cluster/member/remove", {"ID": member["ID"]}, 3)

    def replace(self, node: str) -> None:
        self.remove(node)
        self._wipe(node)
        with suppress(EtcdError, StopIteration):
            other = self.endpoint(next(iter(self.running())))
            members = other.call("/v3/cluster/member/add", {"peerURLs": [self._peer_url(node)]}, 3)["members"]
            nodes = tuple(it for it in NODES if any([self._peer_url(it)] == new["peerURLs"] for new in members))
            self.flags[node] = [*self._cluster_flags(nodes), "--initial-cluster-state=existing"]
            self.start(node)

    def etcdctl(self, *words: str) -> None:
        own = self.etcd.with_name("etcdctl")
        program = own if own.exists() else Path(sys.executable).with_name("etcdctl")
        subprocess.run([program, *words], capture_output=True, check=True, timeout=60)

    def ask(self, node: str) -> NodeTruth:
        """Return what the node says about itself. A node that waits for a leader since its start doesn't answer."""
        endpoint, error = self.endpoint(node), ""
        try:
            endpoint.put("probe", "1", 3)
        except EtcdError as failure:
            error = str(failure)
        try:
            status = endpoint.call("/v3/maintenance/status", {}, 2)
        except EtcdError:
            status = {"header": {}}
        header, leader = status["header"], status.get("leader")
        cluster = f"{header.get('cluster_id')} {leader}" if leader else ""
        has_alarm = "NOSPACE" in str(status.get("errors")) or "space exceeded" in error
        return NodeTruth(cluster, bool(leader) and leader == header["member_id"], bool(leader), not error, has_alarm)


ACTIONS = (
    Operator.stop, Operator.kill, Operator.restart, Operator.stop_others, Operator.kill_all, Operator.start,
    Operator.start_all, Operator.start_all, Operator.start_alone_without_data, Operator.force_new_cluster,
    Operator.restore_alone, Operator.restore_all, Operator.fill_database, Operator.remove, Operator.replace,
    Operator.pause, Operator.rolling_restart,
)  # fmt: skip
CAUSES = {
    "killed|all-ended": "kill",
    "restore.*": "restore",
    "forced-new-cluster|removal-unseen": "force_new_cluster",
    "no-space": "fill_database",
    "wiped|own-cluster|empty-majority": "without_data|replace",
    "paused.*": "pause",
    "cut-off|all-cut-off|broken-link|one-way-network|two-leaders|broken-rule": "no action does this",
}
"""A finding of such a kind is false, unless the outage has one of these actions."""
START = re.compile(rb'^.*(?:"msg":"Running: "|etcdmain: etcd Version)', re.MULTILINE)


def make_outage(seed: int, target: Path) -> None:
    """Run two to four random actions. Then copy the log files to `target`, and add the truth."""
    with tempfile.TemporaryDirectory() as name:
        operator = Operator(seed, Path(name))
        try:
            operator.start_all("")
            time.sleep(7)  # etcd refuses a membership change until the nodes have been connected for 5 s.
            operator.endpoint("n1").put("key", "value", 30)
            operator.etcdctl("snapshot", "save", f"{name}/backup", f"--endpoints={operator.endpoint('n1').url}")
            for action in operator.random.choices(ACTIONS, k=operator.random.randint(2, 4)):
                node = operator.random.choice(NODES)
                action(operator, node)
                operator.actions.append(f"{action.__name__} {node}")
                time.sleep(operator.random.uniform(4, 8))
            time.sleep(4)
            target.mkdir(parents=True, exist_ok=True)
            for node in NODES:
                lines = Path(name, f"{node}.log").read_text().replace(name, "/var/lib/etcd")
                lines = lines.replace(f'"{operator.etcd}"', '"etcd"')
                (target / f"{node}.log.gz").write_bytes(gzip.compress(lines.encode(), mtime=0))
            running = {it: operator.ask(it) for it in operator.running()}
            truth = Truth(operator.actions, running, sorted(operator.killed))
            (target / "truth.json").write_bytes(msgspec.json.encode(truth))
        finally:
            operator.kill_all("")


def mistakes(folder: Path) -> list[str]:
    """Return what is wrong in the two diagnoses of an outage."""
    truth = msgspec.json.decode((folder / "truth.json").read_bytes(), type=Truth)
    with tempfile.TemporaryDirectory() as last:
        whole = _false_claims(sorted(folder.glob("*.gz")), truth)
        cut = _false_claims(write_last_processes(folder, Path(last)), truth)
        return [*whole, *(f"{it} (last processes)" for it in cut)]


def write_last_processes(folder: Path, target: Path) -> list[Path]:
    """Copy only the lines of each node's last process to `target`, and return the new files."""
    for file in folder.glob("*.gz"):
        lines = gzip.decompress(file.read_bytes())
        (target / file.stem).write_bytes(lines[max(it.start() for it in START.finditer(lines)) :])
    return sorted(target.iterdir())


def _false_claims(files: list[Path], truth: Truth) -> Iterator[str]:
    """Yield each finding or claim about the end that contradicts the truth, and each missing warning."""
    try:
        opened = open_traces(list(map(str, files)))
    except SeveralClustersError:
        return  # The cluster IDs in the files prove this answer, and it says nothing about the end.
    found = diagnose(opened.timeline, "trace", opened.broken)
    for kinds, actions in CAUSES.items():
        if not re.search(actions, " ".join(truth.actions)):
            yield from (it.kind for it in found.findings if re.fullmatch(kinds, it.kind))
    ending, running = found.ending or found.headline, truth.running
    clusters = {it.cluster for it in running.values() if it.cluster}
    if any(it.can_write for it in running.values()) and (found.cannot_write or "nobody can write:" in ending):
        yield "nobody can write"
    for nodes in re.findall(r"((?:n\d(?:, | and )?)+) (?:is|are) down", ending):
        yield from (f"{it} is down" for it in re.findall(r"n\d", nodes) if it in running)
    for nodes in re.findall(r"((?:n\d(?:, | and )?)+) knows? no leader", ending):
        yield from (
            f"{it} knows no leader" for it in re.findall(r"n\d", nodes) if it in running and running[it].cluster
        )
    for nodes in re.findall(r"cluster of (n\d)[^.]* (?:seems to have no leader|can't accept writes)", ending):
        if nodes in running and running[nodes].can_write:
            yield f"the cluster of {nodes} doesn't work"
    for node in re.findall(r"(n\d)(?: \(new ID\))? (?:still )?seems to (?:be the leader|lead)", ending):
        if node not in truth.killed and not (node in running and running[node].leads):
            yield f"{node} leads"
    if "end with a shutdown" in ending and running:
        yield "shutdown"
    if "alarm seems to be on" in ending and clusters and not any(it.has_alarm for it in running.values()):
        yield "alarm"
    works = running and len(clusters) == 1 and all(it.can_write for it in running.values())
    if (found.is_over or (found.healthy and running) or "seems to be over" in ending) and not (works or truth.killed):
        yield "the trouble is over"
    if len(clusters) > 1 and not re.search("separate cluster", ending):
        yield "no warning about separate clusters"
    if len(clusters) == 1 and len(running) == len(NODES) and works and "separate cluster" in ending:
        yield "separate clusters"
    if any(it.has_alarm and it.has_leader for it in running.values()) and "alarm" not in ending:
        yield "no warning about the alarm"


def main(folder: Path, seeds: range) -> int:
    new = [it for it in seeds if not (folder / str(it) / "truth.json").exists()]
    with ThreadPoolExecutor(12) as pool:
        list(pool.map(lambda it: make_outage(it, folder / str(it)), new))
    wrong = {seed: claims for seed in seeds if (claims := mistakes(folder / str(seed)))}
    for seed, claims in wrong.items():
        print(f"{folder / str(seed)}: {'; '.join(claims)}")
    print(f"{len(seeds) - len(wrong)} passed, {len(wrong)} failed")
    return bool(wrong)


if __name__ == "__main__":
    sys.exit(main(Path(sys.argv[1]), range(int(sys.argv[2]), int(sys.argv[3]) + 1)))
