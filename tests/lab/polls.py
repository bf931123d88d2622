"""Compares every poll of /debug/vars with the events before its answer. docs/real-etcd.md explains the bounds."""

from __future__ import annotations

from collections import defaultdict, deque
from collections.abc import Iterator
from typing import Any, NamedTuple

import msgspec

from raftlab.core import events as e
from raftlab.core import messages as m
from raftlab.core.model import LEADER, UNKNOWN, Cluster
from raftlab.importers.etcd.status.reader import RaftStatus
from raftlab.lab.cluster import EtcdCluster
from raftlab.lab.live import LiveEtcd
from raftlab.lab.recorder import Recorder
from raftlab.trace import Timeline


class PollRecorder(Recorder):
    """Keeps each poll: the node, the trace's length before and after the poll, and the node's status."""

    def __init__(self, cluster: EtcdCluster) -> None:
        super().__init__(cluster)
        self.polls: list[tuple[str, int, int, RaftStatus]] = []
        self._starts: dict[int, int] = {}

    def asked(self, at_us: int, name: str, size: int, thread: int) -> None:
        super().asked(at_us, name, size, thread)
        self._starts[thread] = len(self.trace.events)

    def polled(self, at_us: int, name: str, size: int, thread: int, answer: dict[str, Any]) -> None:
        self.logged(at_us, name, size)
        self.polls.append((name, self._starts[thread], len(self.trace.events), msgspec.convert(answer, RaftStatus)))
        super().polled(at_us, name, size, thread, answer)


def keeping_polls(live: LiveEtcd) -> LiveEtcd:
    """Prepare a cluster for `check_polls`. Call this before the cluster starts."""
    live.recorder = PollRecorder(live.cluster)
    return live


class Moment(NamedTuple):
    """A node after one event. Its real commit index is between `lowest` and `highest`."""

    values: tuple[object, ...] = ()
    commit: int = 0
    lowest: int = 0
    highest: int = 0


def moments_of(timeline: Timeline, name: str) -> Iterator[Moment]:
    """Yield the node before the first event, and after each event."""
    state, moment, lowest, highest = Cluster(), Moment(), 0, 0
    unanswered: dict[int, deque[int]] = defaultdict(deque)  # the commit indexes in heartbeats, by term
    yield moment
    for event in timeline:
        state.fold([event])
        if event.node == name:
            node = state.nodes[name]
            commit = 0 if node.commit_index is UNKNOWN else node.commit_index
            match event:
                case e.NodeCrashed() | e.NodeRestarted():
                    lowest = 0
                    unanswered.clear()
                case e.MessageReceived(
                    message=m.Heartbeat(leader_commit=int()) | m.AppendEntries(leader_commit=int()) as message
                ):
                    highest = max(highest, message.leader_commit)
                    if isinstance(message, m.Heartbeat):
                        unanswered[message.term].append(message.leader_commit)
                case e.MessageSent(message=m.HeartbeatReply(term=term)) if unanswered[term]:
                    lowest = max(lowest, unanswered[term].popleft())
            if node.role is LEADER:
                others = [it for it in node.config.voters if it != name]
                matches = [node.progress[it].match_index if it in node.progress else 0 for it in others]
                lowest, highest = commit, max(highest, sorted(matches)[-(len(node.config.voters) // 2)])
            highest = max(highest, commit)
            moment = Moment((node.current_term, node.role, node.leader, node.voted_for), commit, lowest, highest)
        yield moment


def check_polls(live: LiveEtcd) -> str:
    """Check all polls of a cluster with several voters, and return the counts."""
    polls, name_of = live.recorder.polls, live.recorder.name
    moments = {name: list(moments_of(live.timeline, name)) for name in live.cluster.nodes}
    wrong, changing, no_vote, same, tight = [], 0, 0, 0, 0
    for name, start, stop, status in polls:
        during = moments[name][start : stop + 1]
        said, shown = (status.term, status.role, name_of(status.lead)), {it.values for it in during}
        votes = {it[3] for it in shown if it[:3] == said} & {name_of(status.vote), UNKNOWN}
        lowest, highest = min(it.lowest for it in during), during[-1].highest
        if not votes or not lowest <= status.commit <= highest:
            wrong.append((name, start, stop, status, shown, lowest, highest))
        changing += len(shown) > 1
        no_vote += votes == {UNKNOWN}
        same += min(it.commit for it in during) <= status.commit <= max(it.commit for it in during)
        tight += lowest == highest
    assert polls
    assert not wrong, (len(wrong), wrong[:3])
    return (
        f"all {len(polls)} polls agree ({changing} during a change, {no_vote} with a vote that the timeline lacks). "
        f"Commit index: {same} as in the timeline, {len(polls) - same} only within bounds, {tight} with equal bounds"
    )
