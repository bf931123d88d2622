"""The stories of the shipped scenarios, each told once for all tests."""

from __future__ import annotations

from functools import cache

from raftlab.scene.show import Show
from raftlab.scene.story import tell
from raftlab.session import Lane, open_scenario


@cache
def show(name: str) -> Show:
    """The beats of a shipped scenario, or of a file such as "tests/data/stories/joint-votes.yaml"."""
    scenario = open_scenario(name)
    lane = Lane.begin(scenario)
    lane.move_to(scenario.end_us or 10_000_000)
    return Show(tell(lane.timeline, scenario.topic, scenario.teaches, scenario.beats))
