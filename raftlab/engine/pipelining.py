"""Pipelining (dissertation 10.2.2): a leader sends more entries before the follower has confirmed the earlier ones.

The "window" is the list of unanswered messages to one follower. It has room for `max_inflight` messages. But a follower
in the state "probe" gets only one message, because the leader doesn't know yet where their logs differ.
"""

from __future__ import annotations

from typing import TYPE_CHECKING

from raftlab.core.model import Progress
from raftlab.engine.progress import set_progress
from raftlab.engine.replication import send_entries

if TYPE_CHECKING:
    from raftlab.engine.step import Step


def replicate_in_window(step: Step, peer: str, rule: str) -> None:
    """Send a follower entries until its window is full. `rule` is the reason for sending."""
    node = step.node
    progress = node.progress[peer]
    is_probe = progress.state != "replicate"
    has_room = len(progress.inflight) < (1 if is_probe else step.cluster.parameters.max_inflight)
    has_entries = progress.next_index <= node.log.last_index
    is_heartbeat = rule == "send_heartbeat"
    if has_entries and is_probe and (has_room or is_heartbeat):  # A heartbeat repeats a lost probe.
        _probe(step, peer, rule)
    elif has_entries and has_room:
        _fill_window(step, peer, rule)
    elif is_heartbeat or (has_room and rule != "replicate"):
        # The rule "replicate" only sends entries. For other rules, an empty message helps: it has the commit index.
        send_entries(step, peer, rule, progress.next_index - 1, ())


def _probe(step: Step, peer: str, rule: str) -> None:
    """Send one message with entries. Keep nextIndex, because the follower might refuse them."""
    log, progress = step.node.log, step.node.progress[peer]
    first = progress.next_index
    last = min(log.last_index, first - 1 + step.cluster.parameters.max_entries_per_message)
    set_progress(step, "replicate", peer, Progress(progress.match_index, first, last, "probe", (last,)))
    send_entries(step, peer, rule, first - 1, log.between(first, last))


def _fill_window(step: Step, peer: str, rule: str) -> None:
    """Send entries while the window has room. Raise nextIndex with each message, without waiting for its answer."""
    log, progress, parameters = step.node.log, step.node.progress[peer], step.cluster.parameters
    first, inflight = progress.next_index, progress.inflight
    while first <= log.last_index and len(inflight) < parameters.max_inflight:
        last = min(log.last_index, first - 1 + parameters.max_entries_per_message)
        inflight = (*inflight, last)
        set_progress(step, "replicate", peer, Progress(progress.match_index, last + 1, last, "replicate", inflight))
        # `rule` explains only the first message. The others follow because there are more entries.
        reason = rule if first == progress.next_index else "replicate"
        send_entries(step, peer, reason, first - 1, log.between(first, last))
        first = last + 1
