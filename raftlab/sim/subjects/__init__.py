"""Campaigns that each test one subject, such as reads or disks. `sim.chaos` chooses among them."""

from __future__ import annotations

from raftlab.sim.subjects.logs import Disks, FigureEight, Snapshots
from raftlab.sim.subjects.members import Leaving, Members
from raftlab.sim.subjects.reads import Leases, Reads

__all__ = ["Disks", "FigureEight", "Leases", "Leaving", "Members", "Reads", "Snapshots"]
