"""The live or recorded timelines that a user sees and changes. They share one time.

Displays know no Raft and run no simulation. They read a session's states and give it commands.
"""

from raftlab.session.lane import Lane
from raftlab.session.opening import Opened, open_scenario, open_traces
from raftlab.session.session import Session

__all__ = ["Lane", "Opened", "Session", "open_scenario", "open_traces"]
