"""How a leader handles the requests of clients (§5.3, §8; dissertation 6).

The leader stores a client's command first, and answers after it has applied the entry. A client with a session can
safely send a request twice, because the state machine remembers the session's last answer (dissertation 6.3). etcd has
no sessions, so it can apply a repeated request twice.
"""

from __future__ import annotations

from typing import TYPE_CHECKING

from raftlab.core.events import ClientAnswered, EntriesAppended, EntryAppended, RequestAccepted, RequestIgnored
from raftlab.core.messages import Proposal
from raftlab.core.model import LEADER, Entry

if TYPE_CHECKING:
    from raftlab.engine.step import Step


def accept_proposal(step: Step, text: str, client: str, sequence: int, session: bool = False) -> None:
    """Append a client's command and replicate it (§5.3). A follower refuses or forwards the command."""
    node, parameters = step.node, step.cluster.parameters
    if node.role is not LEADER:
        _pass_on(step, text, client, sequence, session)
    elif node.transfer_to is not None:  # The client must wait for the next leader (dissertation 3.10).
        step.emit(ClientAnswered(*step.stamp, "accept_proposal", client, sequence, "transferring"))
    elif len(text.encode(errors="replace")) > parameters.max_request_bytes:
        step.emit(ClientAnswered(*step.stamp, "accept_proposal", client, sequence, "too large"))  # not translated
    else:
        # With a session, the entry names its client and sequence number. So a repeated request has no effect.
        whose = (client, sequence) if session else (None, 0)
        entry = Entry(node.log.last_index + 1, node.current_term, "normal", text, *whose)
        step.because(step.emit(EntryAppended(*step.stamp, "accept_proposal", entry)))
        step.emit(RequestAccepted(*step.stamp, "accept_proposal", node.log.last_index, client, sequence))
        step.rules.send_out(step)


def accept_batch(step: Step, texts: list[str]) -> None:
    """Append and replicate several commands (dissertation 10.2). No client waits for an answer to these commands."""
    node = step.node
    if node.role is not LEADER or node.transfer_to is not None:
        return
    first, term = node.log.last_index + 1, node.current_term
    entries = tuple([Entry(index, term, "normal", text) for index, text in enumerate(texts, first)])
    step.because(step.emit(EntriesAppended(*step.stamp, "accept_proposal", entries)))
    step.rules.send_out(step)


def take_forwarded(step: Step, sender: str, message: Proposal) -> None:
    """Accept the commands that a follower has forwarded to this leader, as etcd does."""
    if step.node.role is not LEADER:
        step.emit(RequestIgnored(*step.stamp, "accept_proposal", sender, "leader"))
    elif step.node.transfer_to is not None:
        step.emit(RequestIgnored(*step.stamp, "transfer_leadership", sender, "transferring"))
    else:
        for entry in message.entries:
            step.rules.accept_proposal(step, entry.text, entry.client or "", entry.sequence, message.session)


def _pass_on(step: Step, text: str, client: str, sequence: int, session: bool) -> None:
    """Tell the client which node leads (§8). With `forward_proposals` (etcd), forward the request to the leader."""
    node = step.node
    if step.cluster.parameters.forward_proposals and node.leader is not None:
        entry = Entry(0, 0, "normal", text, client, sequence)
        step.send(node.leader, Proposal(node.current_term, (entry,), session), "accept_proposal")
        return
    step.emit(ClientAnswered(*step.stamp, "accept_proposal", client, sequence, "refused", 0, node.leader))


def send_out(step: Step) -> None:
    """Send new entries to all other nodes (§5.3). With `batch_delay_us`, first wait for more entries."""
    node, parameters = step.node, step.cluster.parameters
    if parameters.batch_delay_us:
        if "batch" not in node.timers:
            step.set_timer("batch", parameters.batch_delay_us, "send_out")
    else:
        for peer in list(node.progress):
            step.rules.replicate(step, peer, "replicate")
    if node.log.last_index > node.commit_index:
        step.rules.advance_commit(step)  # The leader's own copy is a majority if the leader is the only voter.


def send_batch(step: Step) -> None:
    """Send the entries that the leader appended during the batch delay (§5.3)."""
    for peer in list(step.node.progress):
        step.rules.replicate(step, peer, "replicate")


def give_up_requests(step: Step, rule: str) -> None:
    """Tell the waiting clients that the result is unknown: another leader may still commit their entries."""
    for index, (client, sequence) in sorted(step.node.waiting.items()):
        step.emit(ClientAnswered(*step.stamp, rule, client, sequence, "unknown", index))
