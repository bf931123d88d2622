"""The menu says why an action isn't possible now."""

from __future__ import annotations

import pytest

from raftlab.core.commands import Crash
from raftlab.session import Lane, open_scenario
from raftlab.session.actions import why_not


@pytest.mark.parametrize("action", ["timer", "snapshot"])
def test_if_all_nodes_are_down_the_reason_is_a_whole_sentence(action: str) -> None:
    lane = Lane.begin(open_scenario("leader-crash"))
    lane.move_to(1000)
    for name in list(lane.state().nodes):
        lane.do(Crash(name), lane.now_us)
    lane.move_to(2000)

    assert why_not(lane.state(), action) == "no node can do this now"
