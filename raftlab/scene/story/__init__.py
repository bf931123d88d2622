"""Turn the events of a run into a short story. A story usually has at most 15 beats: its important moments.

`Walk` reads all events once. It passes them to observers such as `Elections`, which create a `Beat` for each
interesting moment. Then `weights` picks the most important beats, and `choose` writes their sentences.
"""

from __future__ import annotations

from raftlab.scene.story.beat import Beat, Question
from raftlab.scene.story.choose import Story, recite, tell
from raftlab.scene.story.status import status

__all__ = ["Beat", "Question", "Story", "recite", "status", "tell"]
