"""Choose the campaign for each seed. Half of the campaigns mix all faults, and the others focus on one subject.

Some bugs appear only if several things happen in the right order. For example, a leader is replaced, and then a client
reads from it. Random faults hardly ever come in such an order. So most classes in sim.subjects give their commands in a
fixed order, and everything else is random.
"""

from __future__ import annotations

from raftlab.core.chance import Chance
from raftlab.sim.campaign import Campaign
from raftlab.sim.random_campaign import RandomCampaign
from raftlab.sim.subjects import Disks, FigureEight, Leases, Leaving, Members, Reads, Snapshots

_SUBJECTS: tuple[type[RandomCampaign], ...] = (
    *[RandomCampaign] * 10, Members, Members, Leases, Leaving, Reads, Disks, Disks, FigureEight, FigureEight, Snapshots,
)  # fmt: skip
"""Each seed picks one of these classes."""


def campaign(seed: int) -> Campaign:
    """Return the campaign for a seed: random faults, and then a time without faults in which the cluster must work."""
    return subject(seed)(seed).campaign()


def subject(seed: int) -> type[RandomCampaign]:
    """Return the class that builds the campaign for this seed."""
    return _SUBJECTS[Chance(seed).between(0, len(_SUBJECTS) - 1, "flavour", "", 0)]
