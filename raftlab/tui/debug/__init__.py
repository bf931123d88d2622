"""The debugger. The user steps through the events of a run, and sees what each event changed and why.

`screen` owns all other parts, and gives them the same `DebugView` to draw. `title` is at the top, and `event_list` is
at the left. The `picture` is at the right, above the `tabs`, whose lines come from `details`. `time_scale` is at the
bottom. `keys` lists all keys. `moves`, `searches`, `breaks`, `watches` and `notes` each handle a group of them.
`background` and `diagnosing` do the slow work.
"""

from raftlab.tui.debug.screen import DebugScreen

__all__ = ["DebugScreen"]
