"""A picture shows the entries that its beat is about."""

from __future__ import annotations

import pytest

from raftlab.documents.scenario import read_scenario
from raftlab.scene.show import Show
from raftlab.scene.story import tell
from raftlab.session import Lane

CONFLICT = """
nodes: 3
seed: 1
histories:
  n1: {{term: 3, log: {leader}}}
  n2: {{term: 3, log: {leader}}}
  n3: {{term: 2, log: {follower}}}
script: [{{at: 0s, timer: {{node: n1, after: 20ms}}}}, {{at: 100ms, propose: "y=4"}}]
"""


@pytest.mark.parametrize(
    ("shared", "deleted", "columns"),
    [(2, 3, (1, 2, 3, 4, 5)), (15, 4, (15, 16, 17, 18, 19)), (15, 7, (16, 17, 18, 19, 20))],
)
def test_a_beat_crosses_out_all_deleted_entries_that_fit(shared, deleted, columns):
    same = [[1, "x=1"]] * shared
    text = CONFLICT.format(leader=[*same, [3, "y=3"]], follower=same + [[2, "z=3"]] * deleted)
    lane = Lane.begin(read_scenario(text, "a", "a.yaml"))
    lane.move_to(1_000_000)
    show = Show(tell(lane.timeline))
    number = next(at for at, beat in enumerate(show.beats) if beat.kind == "log.drop")

    _, picture = show.movement(number).landings[0]

    assert picture.columns == columns
    assert [it.index for it in picture.row("n3").log if it.state == "lost"] == [it for it in columns if it > shared]
