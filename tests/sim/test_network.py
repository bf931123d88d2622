"""When a link delivers its messages."""

from __future__ import annotations

from unittest.mock import Mock

import pytest

from raftlab.core.chance import Chance
from raftlab.core.events import MessageSent
from raftlab.core.messages import AppendEntries, Heartbeat, InstallSnapshot, Message
from raftlab.core.model import Cluster, Entry, LinkModel
from raftlab.core.node_parts import NO_TRAFFIC, Traffic
from raftlab.sim.network import HEADER_BYTES, Network

MESSAGE = Heartbeat(1)


def deliver(model: LinkModel, message: Message = MESSAGE, before: Traffic = NO_TRAFFIC) -> MessageSent:
    cluster = Cluster()
    cluster.link_model = model
    cluster.nodes["n1"].sent["n2"] = before
    step = Mock(node=cluster.nodes["n1"], now_us=0)
    sent, _ = Network(cluster, Chance(1)).send(step, "n2", message, "replicate")
    return sent


@pytest.mark.parametrize("loss_ppm", [0, 1])
def test_a_message_waits_until_the_one_before_it_is_sent(loss_ppm: int) -> None:
    model = LinkModel(latency_us=10, jitter_us=0, loss_ppm=loss_ppm, bandwidth=1_000)
    send_us = HEADER_BYTES * 1_000

    first = deliver(model, MESSAGE)
    second = deliver(model, MESSAGE, Traffic(1, first.due_us, first.free_us))

    assert (first.due_us, second.due_us) == (send_us + 10, 2 * send_us + 10)


def test_a_message_takes_as_long_as_what_it_carries() -> None:
    model = LinkModel(latency_us=0, jitter_us=0, bandwidth=1_000_000)

    chunk = deliver(model, InstallSnapshot(1, 5, 1, 0, "x" * 500))
    entries = deliver(model, AppendEntries(1, 0, 0, (Entry(1, 1, text="x=1"), Entry(2, 1, text="x=22"))))

    assert (chunk.due_us, entries.due_us) == (HEADER_BYTES + 500, HEADER_BYTES + 16 + 3 + 16 + 4)


@pytest.mark.parametrize("jitter_us", [0, 5])
def test_a_message_overtakes_another_only_where_the_link_reorders(jitter_us: int) -> None:
    late = Traffic(1, 1_000, 0)

    assert deliver(LinkModel(latency_us=10, jitter_us=jitter_us), MESSAGE, late).due_us == 1_000
    assert deliver(LinkModel(latency_us=10, jitter_us=jitter_us, reorder=True), MESSAGE, late).due_us <= 15
