"""Choose the campaign for each seed. Half of the campaigns have any faults, and the others test one subject.

Some bugs need several things in the right order: a membership change that only some nodes know, or a client that reads
at a replaced leader. Random faults hardly ever come in such an order. So each class in sim.subjects fixes the order
that one kind of bug needs, and all else is random.
"""

from __future__ import annotations

from typing import TYPE_CHECKING

from raftlab.core.chance import Chance
from raftlab.sim.drawing import Drawing
from raftlab.sim.subjects import Disks, FigureEight, Leases, Members, Reads, Snapshots

if TYPE_CHECKING:
    from raftlab.sim.campaign import Campaign

_SUBJECTS: tuple[type[Drawing], ...] = (
    *[Drawing] * 10, Members, Members, Leases, Reads, Reads, Disks, Disks, FigureEight, FigureEight, Snapshots,
)  # fmt: skip
"""Each seed picks one of these classes."""


def campaign(seed: int) -> Campaign:
    """Return a random scenario: chaos, perhaps a pause and more chaos, and a calm in which the cluster must work."""
    return subject(seed)(seed).campaign()


def subject(seed: int) -> type[Drawing]:
    """Return the class that draws a seed's campaign."""
    return _SUBJECTS[Chance(seed).between(0, len(_SUBJECTS) - 1, "flavour", "", 0)]
