"""Name the keys of a lecture, and their hints for the bottom line.

These keys differ from `session.cluster_keys`: a teacher chooses the node first, and `p` goes back as in a slide show.
"""

from __future__ import annotations

from typing import Final

from raftlab.language import tr, tr_as

NEXT: Final = ("pagedown", "right", "space", "enter", "down", "n")
BACK: Final = ("pageup", "left", "up", "backspace", "p")
BLACK: Final = ("b", ".")
HELP: Final = ("?", "h")

GO_ON: Final = ("PageDown", tr("go on"))
SHOW_SOLUTION: Final = ("PageDown", tr("show a solution"))
CRASH: Final = ("c", tr("crash"))
RESTART: Final = ("r", tr("restart"))
PAUSE: Final = ("z", tr("pause"))
RUN_AGAIN: Final = ("z", tr("run again"))
ELECT: Final = ("e", tr_as("key", "election"))
WRITE: Final = ("w", tr("write"))
CUT: Final = ("/", tr_as("action", "cut"))
REPAIR: Final = ("x", tr("repair"))
MORE: Final = ("m", tr_as("key", "more"))
UNDO: Final = ("u", tr("undo"))

COMMAND_HINTS: Final = {
    "crash": CRASH, "restart": RESTART, "pause": PAUSE, "propose": WRITE, "partition": CUT, "heal": REPAIR,
    "timer": ELECT, "read": MORE, "transfer": MORE, "members": MORE, "snapshot": MORE, "link": MORE,
}  # fmt: skip
"""The hint for each command that a teacher can give, by the command's word in a lesson."""
COMMAND_KEYS: Final = tuple(key for key, _ in COMMAND_HINTS.values())
GENERAL_HINTS: Final = (
    ("PageUp", tr_as("key", "back")),
    ("F5", tr("full screen")),
    ("b", tr("black screen")),
    ("s", tr("scenes")),
    ("esc", tr("hide")),
)
"""The help lists these keys in every picture."""
