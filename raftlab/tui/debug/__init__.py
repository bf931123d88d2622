"""The debugger: step through the events of a run, and see at each one what it did and why it happened.

`screen` has the screen, which owns all other parts. Everything to be seen follows from one `View`. At the left is the
`event_list`, at the right the picture and below it one of the `details`, at the foot the `time_scale`. `searches` go to
other events. `tools` has what a person sets: breakpoints, watches and notes.
"""

from raftlab.tui.debug.screen import DebugScreen

__all__ = ["DebugScreen"]
