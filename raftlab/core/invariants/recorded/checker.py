"""Run all rules on each recorded state: first the rules for votes, then for logs, and then for commits."""

from __future__ import annotations

from typing import TYPE_CHECKING, NamedTuple

from raftlab.core.invariants.recorded.commits import Commits
from raftlab.core.invariants.recorded.disks import Disks
from raftlab.core.invariants.recorded.elections import Elections
from raftlab.core.invariants.recorded.findings import Assumption, Findings, Violation
from raftlab.core.invariants.recorded.logs import Logs
from raftlab.core.model import FOLLOWER, LEADER

if TYPE_CHECKING:
    from collections.abc import Sequence

    from raftlab.core.invariants.recorded.state import State


class Verdict(NamedTuple):
    """The result of all rules for one cluster."""

    violations: list[Violation]  # the first violation of each rule, in the order of the states
    assumptions: set[Assumption]  # the assumptions that no state contradicts
    forgiven: list[State]  # the restarts that lose a change, which is allowed only because the crash came so soon
    late_votes: list[State]  # the votes that seem to answer a request from an older term
    doubts: dict[Assumption, tuple[str, State]]  # the first rule and state that a false assumption leaves undecided


def check_states(states: Sequence[State], assumptions: set[Assumption]) -> Verdict:
    """Check the states of one cluster. The rules start with the given assumptions."""
    found = Findings(set(assumptions), states)
    elections = Elections(found, states)
    logs = Logs(found, elections, states)
    commits = Commits(found, elections, logs)
    disks = Disks(found, elections, logs, commits)
    for state in states:
        old = state.previous
        if state.dead:
            if not state.is_first:  # A first line shows no crash: no process has run yet, or a newer one runs.
                disks.note_crash(state)
            continue
        found.latest[state.node] = state
        if state.is_first and commits.highest and Assumption.ORDER in found.assumptions:
            # The node first appears after a commit, so it may have joined later.
            found.assumptions.discard(Assumption.VOTERS)
        elif state.is_first and state.commit and not commits.highest:
            found.assumptions.discard(Assumption.EVERY_CHANGE)  # The recording begins in the middle of a run.
        if state.restarted:
            disks.check_restart(state)
        if state.unsaved:
            disks.check_unsaved(state)
        if state.term != old.term or state.vote != old.vote or state.role is not old.role:
            elections.check(state)
            if state.role is LEADER:
                commits.check_new_leader(state)
        if state.log is not old.log:
            if state.deleted is not None:
                logs.check_deleted(state, state.deleted)
            if state.changes_snapshot:
                commits.check_snapshot(state)
                commits.check_after_snapshot(state)
                logs.check_older_snapshot(state)
                logs.check_kept_after_snapshot(state)
            if state.added:
                logs.check_added(state)
        if state.commit != old.commit:
            commits.check_commit_index(state)
            disks.check_commit(state)
    if found.proven() and Assumption.VOTES in assumptions:
        _check_without_learners(states, assumptions, found)
    return Verdict(found.proven(), found.assumptions, disks.forgiven, elections.late_votes, found.doubts)


def _check_without_learners(states: Sequence[State], assumptions: set[Assumption], found: Findings) -> None:
    """Check again without the nodes that can be learners. Drop the violations that come only from counting them."""
    learners = _possible_learners(states)
    if learners and found.size - len(learners) > 1:  # A bug is much more likely than a cluster with only one voter.
        of_voters = check_states([it for it in states if it.node not in learners], assumptions)
        # A check that loses an assumption skips some rules. So its silence counts only if it has kept
        # all assumptions of the first check, and could decide each majority.
        if of_voters.assumptions >= {*found.assumptions, Assumption.MAJORITIES}:
            found.allow_learners(learners, of_voters.violations)


def _possible_learners(states: Sequence[State]) -> set[str]:
    """Return the nodes that hear of a term, but never vote and always stay followers."""
    return {it.node for it in states if it.term} - {it.node for it in states if it.vote or it.role is not FOLLOWER}
