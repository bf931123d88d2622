"""Ask what the last lines of one node say about its role."""

from __future__ import annotations

from raftlab.diagnose.ending.splits import no_longer_leads
from raftlab.diagnose.history import ClusterHistory
from raftlab.diagnose.signs import Sign
from raftlab.diagnose.windows import REPORT_DELAY


def can_trust_its_file(history: ClusterHistory, node: str) -> bool:
    """Return whether the node has a log file, and doesn't refuse connections long after the end of this file."""
    if node not in history.files:
        return False
    errors = history.about("unreachable", node, history.last_us[node] + REPORT_DELAY)
    return not (errors and "refused" in errors[-1].logged.error)


def has_lost_its_leader(history: ClusterHistory, node: str) -> bool:
    """Return whether the node's last news about a leader is that it has lost this leader."""
    news = (history.last(it, node) for it in ("follows", "leads", "lost-leader", "leaderless", "election", "follower"))
    last = max(filter(None, news), key=lambda it: it.position, default=None)
    return last is not None and (has_lost_its_role(history, last) if last.name == "leads" else last.name != "follows")


def has_lost_its_role(history: ClusterHistory, leader: Sign) -> bool:
    """Return whether the leader later stops or steps down. With whole seconds, a later line can have the same time."""
    if no_longer_leads(history, leader):
        return True
    reasons = (history.last(it, leader.node) for it in ("lost-majority", "higher-term"))
    return any(it and it.position > leader.position for it in reasons)
