"""raftlab: learn, teach and debug the Raft consensus algorithm.

Everything that happens in a cluster is a small event. Applying the events in order gives the cluster's state.
This file imports nothing, so that raftlab starts quickly.
"""

from __future__ import annotations

__version__ = "1.0.0"
