"""The debugger. The user steps through the events of a run, and sees what each event changed and why.

`screen` owns all other parts, and gives them the same `View` to draw. `event_list` is at the left. The picture is at
the right, above a tab from `details`. `time_scale` is at the bottom. `searches` finds events. `tools` has the
breakpoints, watches and notes.
"""

from raftlab.tui.debug.screen import DebugScreen

__all__ = ["DebugScreen"]
