"""Run all rules on each recorded state: first the rules for votes, then for logs, and then for commits."""

from __future__ import annotations

from typing import TYPE_CHECKING

from raftlab.core.invariants.recorded.disks import Disks
from raftlab.core.invariants.recorded.elections import Elections
from raftlab.core.invariants.recorded.logs import Logs
from raftlab.core.invariants.recorded.state import Claim, Findings, State, Violation
from raftlab.core.model import LEADER

if TYPE_CHECKING:
    from collections.abc import Sequence


def check_states(states: Sequence[State], claims: set[Claim]) -> list[Violation]:
    """Return the first violation of each rule, sorted by time. Remove false assumptions from `claims`."""
    found = Findings(claims, states)
    elections = Elections(found, states)
    logs = Logs(found, elections, states)
    disks = Disks(found, elections, logs)
    for state in states:
        old = state.previous
        if state.dead:
            if old.line:
                disks.killed_us.setdefault(state.node, state.at_us)
            continue
        found.latest[state.node] = state
        if not old.line and logs.commits and Claim.ORDER in claims:
            claims.discard(Claim.VOTERS)  # A node that first appears after a commit may have joined the cluster later.
        if not old.line and state.commit and not logs.commits:
            claims.discard(Claim.EVERY_CHANGE)  # The recording begins in the middle of a run.
        if state.restarted:
            disks.restarted(state)
        if state.unsaved and not old.unsaved:
            disks.unsaved(state)
        if state.term != old.term or state.vote != old.vote or state.role is not old.role:
            elections.changed(state)
            if state.role is LEADER:
                logs.leads(state)
        if state.log is not old.log:
            logs.changed(state)
        if state.commit != old.commit:
            logs.committed(state)
            disks.committed(state)
    return found.proven()
