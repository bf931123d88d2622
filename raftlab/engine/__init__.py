"""The algorithm: what a node does when a message comes, a timer runs out, or a client asks.

Rules read `step.node` and change the node only by `step.emit(event)`. This package has no network, clock or seed of its
own. The rules get these from the caller (see step.World).
"""

from raftlab.engine.rules import Rules
from raftlab.engine.step import Step, World, receive, timer_fired

__all__ = ["Rules", "Step", "World", "receive", "timer_fired"]
