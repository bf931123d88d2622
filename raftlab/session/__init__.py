"""This package holds what a user sees and changes: live or recorded runs, lessons and the debugger's tools.

The terminal, the window and the web site show these objects, and pass the user's commands to them.
"""

from raftlab.session.lane import Lane
from raftlab.session.opening import Opened, open_scenario, open_traces
from raftlab.session.session import Session

__all__ = ["Lane", "Opened", "Session", "open_scenario", "open_traces"]
