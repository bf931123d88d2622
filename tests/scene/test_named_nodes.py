"""A picture shows the nodes that an author's caption names."""

from __future__ import annotations

import pytest

from raftlab.documents.scenario import read_scenario
from raftlab.scene.picture import Picture
from raftlab.scene.show import Show
from raftlab.scene.story import tell
from raftlab.session import Lane

RIVALS = """
nodes: [@1, @2, @3, @4, @5]
script:
  - {at: 0s, timer: {node: @1, after: 100ms}}
  - {at: 0s, timer: {node: @5, after: 100ms}}
  - {at: 0s, link: {from: @1, to: @2, latency: 1ms, jitter: 0ms, both: true}}
  - {at: 0s, link: {from: @1, to: @3, latency: 1ms, jitter: 0ms, both: true}}
beats:
  - {see: elect.win, why: "WHY"}
"""


def picture_of_win(prefix: str, why: str, *, is_lecture: bool = False) -> Picture:
    scenario = read_scenario(RIVALS.replace("WHY", why).replace("@", prefix), "rivals", "rivals.yaml")
    lane = Lane.begin(scenario)
    lane.move_to(300_000)
    show = Show(tell(lane.timeline, lines=scenario.beats), is_lecture=is_lecture)
    return show.act([it.kind for it in show.beats].index("elect.win")).end


@pytest.mark.parametrize("prefix", ["n", "S", "etcd-"])
@pytest.mark.parametrize(("why", "bars"), [("Count @5's votes.", "15"), ("而@5的票少。", "15"), ("@50, old-@5", "1")])
def test_only_a_named_rival_gets_a_bar(prefix: str, why: str, bars: str) -> None:
    assert [it.node for it in picture_of_win(prefix, why).bars] == [prefix + it for it in bars]


def test_a_named_node_is_not_pale_in_a_lecture() -> None:
    picture = picture_of_win("etcd-", "Look at @4.", is_lecture=True)

    assert [it.name for it in picture.rows if it.is_dim] == ["etcd-5"]
