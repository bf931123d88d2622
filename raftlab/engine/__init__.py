"""The algorithm: what a node does when a message comes, a timer runs out, or a client asks.

Each rule is a function. The function reads `step.node`, and changes the node only with `step.emit(event)`. This package
has no network, clock or seed of its own: the caller provides these things (see step.World).
"""

from raftlab.engine.rules import Rules
from raftlab.engine.step import Step, World, receive, timer_fired

__all__ = ["Rules", "Step", "World", "receive", "timer_fired"]
