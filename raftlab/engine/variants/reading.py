"""Broken variants of the rules in core.rulebook.reads."""

from __future__ import annotations

from raftlab.engine.rules import Variants
from raftlab.engine.step import Step


def believe_in_leading(step: Step) -> bool:
    """Wrong: a leader answers a read request without checking that it still leads."""
    return True


def read_before_own_commit(step: Step) -> bool:
    """Wrong: a new leader answers a read request at once, although its commit index can be out of date."""
    return True


def whole_timeout_us(step: Step) -> int:
    """Wrong: the lease is as long as the shortest timeout, as if all clocks ran at the same speed."""
    return step.cluster.parameters.election_timeout_min_us


READING: Variants = {
    "read-at-once": {"lease_holds": believe_in_leading},
    "read-before-own-commit": {"read_after_own_commit": read_before_own_commit},
    "lease-without-drift": {"lease_us": whole_timeout_us},
}
