"""Faults on a real etcd, and checks of its live timeline: `python -m tests.lab.faults [ROUNDS]`.

Every step waits for a condition. On a busy machine, the leader can change at any time.
"""

from __future__ import annotations

import sys
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress

from raftlab.core import commands as c
from raftlab.core import events as e
from raftlab.core.errors import CommandError
from raftlab.core.invariants import Checker
from raftlab.core.messages import AppendEntries
from raftlab.core.model import REMOVED, UP, Cluster
from raftlab.core.quorum import configuration
from raftlab.importers.etcd.names import Names
from raftlab.lab.cluster import installed_etcds, wait_for
from raftlab.lab.live import LiveEtcd
from raftlab.lab.node_files import NodeFiles
from raftlab.scene.show import Show
from raftlab.scene.story import tell
from tests.lab.polls import check_polls, keeping_polls

FAST = ("--heartbeat-interval=50", "--election-timeout=400", "--strict-reconfig-check=false")


def insist(live: LiveEtcd, command: c.AnyCommand, done: Callable[[Cluster], object]) -> None:
    for _ in range(40):
        live.wait_until(Cluster.leader)
        with suppress(CommandError):
            live.do(command)
            live.wait_until(done, 3)
            return
    notes = [live.timeline.event(at) for at in live.timeline.postings("SourceNoted")]
    raise AssertionError(f"{command} had no effect: {notes[-5:]}")


def has(state: Cluster, name: str, key: str) -> int:
    return next((entry.index for entry in state.nodes[name].log if entry.text == f"{key}=1"), 0)


def write(live: LiveEtcd, key: str) -> None:
    insist(
        live, c.Propose(f"{key}=1"), lambda now: (it := now.leader()) and 0 < has(now, it.name, key) <= it.commit_index
    )


def settle(live: LiveEtcd) -> str:
    """Wait until all nodes have committed the same log, both in the timeline and in etcd. Return the leader."""

    def leader(state: Cluster) -> str | None:
        nodes = [state.nodes[name] for name in configuration(state).members()]
        real = [live.cluster.nodes[node.name].endpoint.status() or {} for node in nodes]
        ends = {it.get("commit") for it in real} | {end for it in nodes for end in (it.commit_index, it.log.last_index)}
        same = len(ends) == len({(node.leader, node.log.last_term) for node in nodes}) == 1
        return nodes[0].leader if same and all(node.status is UP for node in nodes) else None

    return live.wait_until(leader)


def replace_leader(live: LiveEtcd, old: str, key: str) -> None:
    live.wait_until(lambda state: any(node.name != old for node in state.leaders()))
    write(live, key)


def cut_off_the_leader(live: LiveEtcd) -> None:
    old = settle(live)
    live.do(c.Partition(((old,), tuple(name for name in live.cluster.nodes if name != old))))
    live.do(c.Propose("lost=1", old))
    replace_leader(live, old, "kept")
    assert not has(live.state(), old, "kept")
    live.do(c.Heal())
    live.wait_until(lambda state: has(state, old, "kept"))


def crash_the_leader(live: LiveEtcd) -> None:
    live.do(c.Crash(old := settle(live)))
    replace_leader(live, old, "crashed")
    live.do(c.Restart(old))
    live.wait_until(lambda state: has(state, old, "crashed"))


def pause_the_leader(live: LiveEtcd) -> None:
    live.do(c.Pause(old := settle(live)))
    replace_leader(live, old, "paused")
    assert not has(live.state(), old, "paused")
    live.do(c.Resume(old))


def read_over_slow_links(live: LiveEtcd) -> None:
    write(live, "slow")
    for other in ("n2", "n3"):
        live.do(c.SetLink("n1", other, both=True, latency_us=40_000))
    timeline = live.timeline
    insist(live, c.Read("slow", "n1"), lambda _: timeline.postings("ReadAnswered"))
    answer = timeline.event(timeline.postings("ReadAnswered")[0])
    asked = next(it for it in timeline if isinstance(it, e.ClientAsked) and it.sequence == answer.sequence)
    assert answer.value == "1"
    assert answer.at_us - asked.at_us >= 80_000
    beats = tell(timeline, start=timeline.index_at(asked.at_us - 1)).beats
    assert not any("deleted" in beat.reason for beat in beats)
    for other in ("n2", "n3"):
        live.do(c.SetLink("n1", other, both=True, latency_us=0))


def lose_the_majority(live: LiveEtcd) -> None:
    leader = settle(live)
    others = [name for name in live.cluster.nodes if name != leader]
    for name in others:
        live.do(c.Crash(name))
    live.do(c.Propose("late=1", leader))
    live.wait_until(lambda state: not state.leader())
    for name in others:
        live.do(c.Restart(name))


def send_a_snapshot(live: LiveEtcd) -> None:
    live.do(c.Crash("n3"))
    endpoint = live.cluster.wait_for_leader().endpoint
    with ThreadPoolExecutor(16) as pool:  # etcd always keeps 5,000 entries.
        list(pool.map(lambda _: wait_for(lambda: endpoint.put("many", "1") or True), range(5_600)))
    live.do(c.Restart("n3"))
    live.wait_until(lambda state: state.nodes["n3"].log.snapshot_index)
    assert live.timeline.postings("message:InstallSnapshot")


def replace_a_node(live: LiveEtcd) -> None:
    settle(live)
    insist(live, c.ChangeMembers(("n1", "n2", "n3"), ("n4",)), lambda state: configuration(state).learners)
    settle(live)
    insist(live, c.ChangeMembers(("n1", "n2", "n3", "n4")), lambda state: "n4" in configuration(state).voters)
    settle(live)
    insist(live, c.TransferLeadership("n4"), lambda state: state.nodes["n2"].leader == "n4")
    insist(live, c.ChangeMembers(("n2", "n3", "n4")), lambda state: state.nodes["n1"].status is REMOVED)


def check(live: LiveEtcd) -> str:
    """Check messages, polls, WALs and the rules of Raft. Return what was checked."""
    settle(live)
    assert live.recorder.problems == []
    sent = [it for it in live.timeline if isinstance(it, e.MessageSent)]
    entries = {(it.node, entry) for it in sent if isinstance(it.message, AppendEntries) for entry in it.message.entries}
    nodes = live.cluster.nodes.values()
    assert entries <= {(node.name, entry) for node in nodes for entry, _ in NodeFiles(node, 0, Names()).new_entries()}
    checker = Checker()
    for position, event in enumerate(live.timeline):
        checker.observe(position, event)
    assert checker.broken == [], checker.broken
    for start in (0, *live.timeline.postings("CommandGiven")):
        show = Show(tell(live.timeline, start=start, stop=start + 1_000))
        assert all(show.scene(beat, 0).sentence for beat in range(len(show.beats)))
    return f"{len(sent)} messages decoded, {len(entries)} entries found in WALs, {check_polls(live)}"


QUICK = (cut_off_the_leader, crash_the_leader, pause_the_leader, read_over_slow_links)

if __name__ == "__main__":
    for etcd in installed_etcds() * int((*sys.argv, 1)[1]):
        with keeping_polls(LiveEtcd(etcd=etcd, flags=(*FAST, "--snapshot-count=200"))) as cluster:
            for fault in (lose_the_majority, *QUICK, send_a_snapshot, replace_a_node):
                fault(cluster)
            print(f"{etcd}: {check(cluster)}")
