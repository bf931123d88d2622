"""Broken variants of the rules in core.rulebook.membership."""

from __future__ import annotations

from collections.abc import Collection

from raftlab.core.configuration import config_at
from raftlab.core.events import ConfigChanged
from raftlab.core.model import Entry
from raftlab.engine import applying, durability
from raftlab.engine.rules import Variants
from raftlab.engine.step import Step


def quorum_of_the_union(step: Step, names: Collection[str]) -> bool:
    """Wrong: a node puts old and new voters into one group, and accepts a majority of this group.

    This majority might lack most old voters.
    """
    config = step.node.config
    union = {*config.voters, *config.outgoing}
    return 2 * len(union.intersection(names)) > len(union)


def overlook_config(step: Step, entry: Entry) -> None:
    """Wrong: a node ignores a configuration in its log until the entry is committed."""


def use_committed_configs(step: Step) -> None:
    """Wrong: a node starts to use a configuration only when the entry is committed."""
    node = step.node
    first = node.last_applied + 1
    applying.apply_committed(step)
    for entry in node.log.between(max(first, node.config_index + 1), node.last_applied):
        if entry.kind == "config":
            step.rules.use_config(step, entry)


def recover_committed_config(step: Step) -> None:
    """Wrong: after a restart, a node uses only the configurations up to its commit index."""
    node = step.node
    config, index = config_at(node, node.commit_index)
    if index != node.config_index:
        step.emit(ConfigChanged(*step.stamp, "see_config", config, index))
    durability.recover(step)


def change_without_own_commit(step: Step) -> bool:
    """Wrong: a leader starts a membership change before it has committed an entry of its own term."""
    return True


def change_several(step: Step, changed: set[str]) -> bool:
    """Wrong: one entry can change several voters, without a joint configuration."""
    return True


def change_while_pending(step: Step) -> bool:
    """Wrong: a leader starts a membership change before the previous change is committed."""
    return False


MEMBERS: Variants = {
    "quorum-of-the-union": {"is_joint_quorum": quorum_of_the_union},
    "config-from-commit": {
        "see_config": overlook_config,
        "apply_committed": use_committed_configs,
        "recover": recover_committed_config,
    },
    "change-before-own-commit": {"commit_before_change": change_without_own_commit},
    "several-at-once": {"one_at_a_time": change_several},
    "change-while-pending": {"one_change_pending": change_while_pending},
}
