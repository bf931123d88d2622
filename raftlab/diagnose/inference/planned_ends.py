"""Recognize the stops that are no trouble: the stop of a removed node, and a shutdown of all nodes at the end."""

from __future__ import annotations

from itertools import pairwise
from operator import attrgetter
from typing import Final

from raftlab.core.model import is_etcd_id
from raftlab.diagnose.history import ClusterHistory
from raftlab.diagnose.signs import Sign
from raftlab.diagnose.windows import EVER, HUNG_SHUTDOWN, SECOND

_REMOVAL_SPREADS: Final = 2 * SECOND
"""The other nodes can close their connections this long before the first line that shows the removal."""
_SHUTDOWN_GAP: Final = 2 * SECOND
"""If a stopped node has been silent for this long when the next node gets its signal, these are separate stops."""


def without_effects_of_removals(signs: list[Sign]) -> list[Sign]:
    """Leave out the events that are normal after a removal: the node stops, and the others can't reach it."""
    removed_us = {it.node: it.at_us for it in reversed(signs) if it.name == "removed"}
    gone_us = {node: at_us - _REMOVAL_SPREADS for node, at_us in removed_us.items()}
    starts = [it for it in signs if it.name == "started"]
    for start in starts:  # If a node learns of its removal after a start, this can't explain an end before the start.
        if start.node in gone_us and gone_us[start.node] <= start.at_us < removed_us[start.node]:
            gone_us[start.node] = start.at_us + 1
    back_us = _returns_us(signs) if removed_us else {}

    def is_expected(sign: Sign) -> bool:
        node_is_gone = gone_us.get(sign.node, EVER) <= sign.at_us < back_us.get(sign.node, EVER)
        peer_is_gone = gone_us.get(sign.peer, EVER) <= sign.at_us
        # If the other node restarted before the removal, as with `--force-new-cluster`,
        # this line shows a stop of that node, not an effect of the removal.
        restarts = (it for it in starts if it.node == sign.peer and sign.at_us < it.at_us <= removed_us[sign.node])
        if sign.name == "connection-broke" and sign.node in gone_us and any(restarts):
            return peer_is_gone
        if sign.name == "wrong-id":  # A node that applies old entries can try the old ID of a replaced node.
            # The new ID can still lack a name. Then we trust it only if its node has a leader again.
            has_joined = is_etcd_id(sign.node) and back_us.get(sign.node, EVER) < EVER
            return peer_is_gone and (has_joined or sign.node.startswith(f"{sign.peer}+"))
        if sign.name in ("connection-broke", "unreachable"):
            return node_is_gone or peer_is_gone
        return sign.name in ("ended", "fatal", "error") and node_is_gone

    return [it for it in signs if not (removed_us and is_expected(it))]


def _returns_us(signs: list[Sign]) -> dict[str, int]:
    """Return when each removed node has a leader again after a new start, as it can after `--force-new-cluster`."""
    found = {}
    for node, removal in {it.node: it for it in signs if it.name in ("removed", "removed-still-running")}.items():
        later = [it for it in signs if it.node == node and it.position > removal.position]
        start_us = next((it.at_us for it in later if it.name == "started"), EVER)
        found[node] = next((it.at_us for it in later if it.name in ("follows", "leads") and it.at_us > start_us), EVER)
    return found


def final_shutdown(signs: list[Sign]) -> Sign | None:
    """Return the first signal of a shutdown that stops all running nodes at the end, or None if there is none."""
    # A start can fail before Raft runs. Then only the logged flags or the error show that the node started again.
    last = {it.node: it for it in signs if it.name in ("signal", "flags", "started", "restarted") or it.logged.fatal}
    signals = sorted((it for it in last.values() if it.name == "signal"), key=attrgetter("position"), reverse=True)
    last_us = {it.node: it.at_us for it in signs if it.node and it.name not in ("poll", "setting", "place")}
    together = signals[:1]
    for later, earlier in pairwise(signals):
        if later.at_us > last_us[earlier.node] + _SHUTDOWN_GAP:
            break
        together.append(earlier)
    deadlines_us = {it.node: it.at_us + HUNG_SHUTDOWN for it in together}
    if any(it.name == "refused-lease" and it.at_us > deadlines_us.get(it.node, EVER) for it in signs):
        return None  # A node hangs in its shutdown, and that is trouble.
    others = last_us.keys() - {it.node for it in together}
    return together[-1] if together and all(last_us[node] < together[-1].at_us for node in others) else None


def misses_a_cluster(history: ClusterHistory) -> bool:
    """Return whether another cluster can still run after the shutdown. Its nodes don't notice these stops."""
    signals = [it for it in history.signs if it.name == "signal" and it.at_us >= history.end_us]
    stopped = {history.clusters.of(it.node) for it in signals}
    running = (it for it in history.clusters.all if history.running_in(it))
    return bool(history.shutdown) and not stopped.issuperset(running)
