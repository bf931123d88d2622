"""Clients: which node they ask, and what they do when no answer comes (dissertation 6.1, 6.3).

A client without a session sends each request only once. A client with a session sends one request at a time, and
repeats it until it gets an answer. If a follower says which node leads, the client asks that node. If a node knows
no leader, the client asks the next node at once. But the client asks no node twice in the same moment.
If no answer comes in time, the client also asks the next node.
"""

from __future__ import annotations

from typing import TYPE_CHECKING

from raftlab.core.events import ClientAnswered, ClientAsked, RetryScheduled, TurnSkipped
from raftlab.core.model import LEADER, UP

if TYPE_CHECKING:
    from raftlab.core.model import Cluster
    from raftlab.sim.simulation import Simulation


def next_request(simulation: Simulation, name: str, due_us: int, now_us: int) -> int:
    """Send a client's next request. Skip this request if the client has a session and still waits for an answer.

    Return the time at which the client's next request is due.
    """
    client = simulation.cluster.clients[name]
    load = client.workload
    assert load is not None
    next_us = due_us + load.every_us
    if load.retry_us is not None and client.waits_in_session:
        simulation.emit(TurnSkipped(now_us, None, None, None, name, next_us))
        return next_us
    text = load.text.replace("{n}", str(client.sequence + 1))
    ask(simulation, name, text, load.node, now_us, None, next_us, load.reads, load.retry_us)
    return next_us


def ask(
    simulation: Simulation,
    client: str,
    text: str,
    name: str | None,
    now_us: int,
    cause: int | None,
    next_us: int | None = None,
    reads: str | None = None,
    retry_us: int | None = None,
    sequence: int | None = None,
) -> None:
    """Send a client's request to the node `name`, or to the leader if `name` is None.

    If `reads` names a consistency, `text` is the key to read. Otherwise `text` is a command. To repeat a request,
    give its `sequence` number.
    """
    cluster, step = simulation.cluster, simulation.step
    if sequence is None:
        sequence = cluster.clients[client].sequence + 1 if client in cluster.clients else 1
    leader = cluster.leader()
    target = name if name is not None else (None if leader is None else leader.name)
    sent_by: str | None = None
    refusing: set[str] = set()  # Two nodes could redirect the client to each other for ever.
    while True:
        asked = simulation.emit(
            ClientAsked(now_us, target, cause, None, client, sequence, text, next_us, reads, retry_us, sent_by)
        )
        node = None if target is None else cluster.nodes.get(target)
        if node is None or node.status is not UP:
            simulation.emit(ClientAnswered(now_us, target, asked, None, client, sequence, "nobody"))
            break
        step.enter(node, now_us, asked)
        if reads is not None:
            step.rules.accept_read(step, text, client, sequence, reads)
        else:
            step.rules.accept_proposal(step, text, client, sequence, retry_us is not None)
        step.finish()
        if retry_us is None or reads is not None or node.role is LEADER or cluster.parameters.forward_proposals:
            break
        following = node.leader or _node_after(cluster, node.name)
        refusing.add(node.name)
        if following is None or following in refusing or cluster.nodes[following].status is not UP:
            break
        sent_by = (sent_by or target) if node.leader else None
        target, cause, next_us = following, asked, None
    if retry_us is not None and any(it.sequence == sequence for it in cluster.clients[client].outstanding):
        due_us = now_us + retry_us
        simulation.emit(RetryScheduled(now_us, None, cause, None, client, due_us))
        simulation.retry_at(client, due_us)


def retry(simulation: Simulation, client: str, now_us: int, cause: int) -> None:
    """Let a client send its request again, to another node, because no answer came."""
    cluster = simulation.cluster
    for request in cluster.clients[client].outstanding:
        if request.retry_us is not None:
            target = _node_after(cluster, request.asked)
            ask(
                simulation, client, request.text, target, now_us, cause,
                reads=request.reads, retry_us=request.retry_us, sequence=request.sequence,
            )  # fmt: skip


def _node_after(cluster: Cluster, asked: str | None) -> str | None:
    """Choose the running node that comes after the one that the client asked last. Return None if no node runs."""
    running = sorted(node.name for node in cluster.nodes.values() if node.status is UP)
    if not running:
        return None
    after = [name for name in running if asked is not None and name > asked]
    return after[0] if after else running[0]
