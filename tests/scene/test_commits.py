"""Which entries a picture shows as committed."""

from raftlab.core.log import Entry, Log
from raftlab.scene.story.walk import Commits


def test_a_snapshot_does_not_make_conflicting_entries_committed() -> None:
    commits = Commits()
    commits.add(0, Log(snapshot_index=3, snapshot_term=4), 3)
    assert not commits.has(3, 2)

    commits.add(0, Log([Entry(1, 1), Entry(2, 3), Entry(3, 4)]), 3)
    assert commits.has(2, 3)
    assert not commits.has(2, 2)
