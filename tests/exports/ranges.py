"""Timelines that the tests of exports share: a run of ours, one of modified Raft, real logs."""

from __future__ import annotations

from functools import cache
from pathlib import Path

from raftlab.core import events as e
from raftlab.session import Opened, open_traces
from raftlab.trace import Timeline, TraceHeader
from raftlab.trace.codec import VERSION
from tests.runs import timeline_of

LOGS = [str(Path(__file__).parents[1] / "data" / "etcd" / "part_leader3-zap" / f"n{it}.log") for it in (1, 2, 3)]


@cache
def real() -> Opened:
    """A real etcd cluster's logs."""
    return open_traces(LOGS)


def whole(timeline: Timeline) -> range:
    """All of a timeline."""
    return range(len(timeline))


def told(*events: e.Event, nodes: tuple[str, ...] = ("n1", "n2")) -> Timeline:
    """A timeline of these events."""
    return timeline_of(events, TraceHeader(VERSION, nodes=nodes))
