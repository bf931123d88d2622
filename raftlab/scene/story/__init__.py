"""Turn the events of a run into a short story. A story usually has at most 15 beats: its important moments.

`choose.tell` does this in three steps:

1. `observers` reads all events once. Observers such as `clients.Clients` create a `Beat` for each interesting moment.
2. `weights` picks the most important beats.
3. `captions` turns the drafts of these beats into the captions for the screen.
"""

from __future__ import annotations

from raftlab.scene.story.beat import Beat, Question
from raftlab.scene.story.choose import Story, recite, tell
from raftlab.scene.story.status import status

__all__ = ["Beat", "Question", "Story", "recite", "status", "tell"]
