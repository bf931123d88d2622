"""How a leader handles the requests of clients (5.3, 8; dissertation 6).

The leader stores a client's command first, and answers after it has applied the entry. If a client sends a request
twice, the state machine applies it once: it remembers the last answer of each session (dissertation 6.3). etcd has no
sessions, so there a repeated request can apply twice.
"""

from __future__ import annotations

from typing import TYPE_CHECKING

from raftlab.core.events import (
    ClientAnswered,
    EntriesAppended,
    EntryAppended,
    RequestAccepted,
)
from raftlab.core.messages import Proposal
from raftlab.core.model import LEADER, Entry

if TYPE_CHECKING:
    from raftlab.engine.step import Step


def accept_proposal(step: Step, text: str, client: str, sequence: int, session: bool = False) -> None:
    """5.3: append a client's command and send it out. A node that doesn't lead names the leader that it knows."""
    node, parameters = step.node, step.cluster.parameters
    if node.role is not LEADER:
        _pass_on(step, text, client, sequence, session)
        return
    if node.transfer_to is not None:
        outcome = "transferring"  # Dissertation 3.10: the client must ask the next leader.
    elif len(text.encode(errors="replace")) > parameters.max_request_bytes:
        outcome = "too large"  # not for people
    else:
        # With a session, the entry names its client and sequence number. So the state machine can notice a repeat.
        whose = (client, sequence) if session else (None, 0)
        entry = Entry(node.log.last_index + 1, node.current_term, "normal", text, *whose)
        step.because(step.emit(EntryAppended(step.now_us, step.node.name, step.cause, "accept_proposal", entry)))
        step.emit(RequestAccepted(*step.stamp, "accept_proposal", node.log.last_index, client, sequence))
        step.rules.send_out(step)
        return
    step.emit(ClientAnswered(*step.stamp, "accept_proposal", client, sequence, outcome))


def accept_batch(step: Step, texts: list[str]) -> None:
    """5.3, dissertation 10.2: append several commands at once. No client waits for them."""
    node = step.node
    if node.role is not LEADER or node.transfer_to is not None:
        return
    first, term = node.log.last_index + 1, node.current_term
    entries = tuple([Entry(index, term, "normal", text) for index, text in enumerate(texts, first)])
    step.because(step.emit(EntriesAppended(step.now_us, step.node.name, step.cause, "accept_proposal", entries)))
    step.rules.send_out(step)


def take_forwarded(step: Step, sender: str, message: Proposal) -> None:
    """etcd: accept a request that a follower has forwarded."""
    if step.node.role is LEADER and step.node.transfer_to is None:
        for entry in message.entries:
            step.rules.accept_proposal(step, entry.text, entry.client or "", entry.sequence, message.session)


def _pass_on(step: Step, text: str, client: str, sequence: int, session: bool) -> None:
    """8: tell the client which node leads. With `forward_proposals` (etcd), forward the request to the leader."""
    node = step.node
    if step.cluster.parameters.forward_proposals and node.leader is not None:
        entry = Entry(0, 0, "normal", text, client, sequence)
        step.send(node.leader, Proposal(node.current_term, (entry,), session), "accept_proposal")
        return
    step.emit(ClientAnswered(*step.stamp, "accept_proposal", client, sequence, "refused", 0, node.leader))


def send_out(step: Step) -> None:
    """5.3: send new entries to all other nodes, or wait a moment for more entries (batching)."""
    node, parameters = step.node, step.cluster.parameters
    if parameters.batch_delay_us:
        if "batch" not in node.timers:
            step.timer(step, "batch", parameters.batch_delay_us, "send_out", False)
    else:
        for peer in list(node.progress):
            step.rules.replicate(step, peer, "replicate")
    if node.log.last_index > node.commit_index:
        step.rules.advance_commit(step)


def send_batch(step: Step) -> None:
    """5.3: send the entries that were appended during the batch delay."""
    for peer in list(step.node.progress):
        step.rules.replicate(step, peer, "replicate")


def give_up_requests(step: Step, rule: str) -> None:
    """Tell the clients of a replaced leader that nobody knows whether their entries will commit."""
    for index, (client, sequence) in sorted(step.node.waiting.items()):
        step.emit(ClientAnswered(*step.stamp, rule, client, sequence, "unknown", index))
