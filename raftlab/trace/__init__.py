"""Write and read the events of traces, and jump quickly to any position of a trace.

All displays read a Timeline. This package doesn't use the engine, so it treats simulated and real traces in the same
way.
"""

from raftlab.trace.codec import TraceHeader
from raftlab.trace.loader import TraceLoader
from raftlab.trace.timeline import Timeline

__all__ = ["Timeline", "TraceHeader", "TraceLoader"]
