"""Decide whether something happens often enough to be trouble, and not chance."""

from __future__ import annotations

from collections.abc import Collection, Iterable
from itertools import pairwise
from typing import Final

from raftlab.core.quorum import majority
from raftlab.diagnose.signs import Sign
from raftlab.diagnose.windows import EVER, MOMENT

OFTEN: Final = 3
"""A healthy cluster can lose an election or a connection once or twice. From this number on, we call it trouble."""


def count_moments(signs: Iterable[Sign]) -> int:
    """Return at how many different moments these sorted events happen. Events that are close together count once."""
    times_us = [-EVER, *(it.at_us for it in signs)]
    return sum(later - earlier > MOMENT for earlier, later in pairwise(times_us))


def is_most_of_cluster(count: int, voters: Collection[str]) -> bool:
    """Return whether `count` nodes are more than half of the cluster.

    We assume at least 3 voters, because the files can show too few. So a single node is never enough: if only two nodes
    complain about each other, either of them can be the one with the trouble.
    """
    return count >= majority(max(3, len(voters)))
