"""Simulate everything around the nodes: time, the network, disks, clients and faults.

Simulated time is in whole microseconds. Nothing here uses a real clock, a file or a thread. All random values come from
the seed (see core.chance), so the same scenario always gives the same run.
"""

from raftlab.sim.simulation import Simulation

__all__ = ["Simulation"]
