"""These conditions recognize a bug in Raft itself."""

from __future__ import annotations

from typing import Final

from raftlab.core.model import original_name
from raftlab.diagnose.case import Case
from raftlab.diagnose.inference.own_clusters import is_in_own_cluster


def no_data_was_replaced(case: Case) -> bool:
    """Check that no node lost its data or got old data. Both can break Raft's rules even if there is no bug."""
    history = case.history
    if not history.simulated and len(history.lone_leaders()) > 1:
        return False
    starts = history.all("started", end_us=case.end_us)
    has_new_id = len({(it.node, it.id) for it in starts}) > len({it.node for it in starts})
    has_new_id = has_new_id or any(it != original_name(it) for it in history.files)
    names: Final = ("wiped", "entries-missing", "forced-new-cluster", "stranger", "other-cluster", "wrong-id")
    has_old_data = any(it.restored or history.role_in_higher_term(it) for it in starts)
    return not (has_new_id or has_old_data or any(history.first(it) for it in names))


def find_second_leader(case: Case) -> bool:
    """Find a second node that wins the same term."""
    others = (it for it in case.signs if it.peer != case.first.peer and not is_in_own_cluster(case.history, it))
    other = next(others, None)
    return case.first.term is not None and case.mark("other", other)
