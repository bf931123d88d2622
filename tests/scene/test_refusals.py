"""The reasons that a story gives for a refused vote."""

import pytest

from raftlab.core.events import VoteRefused
from raftlab.scene.story.elections.refusals import refusal_of
from tests.scene.shows import show


@pytest.mark.parametrize(("restarted", "reason"), [(False, "lease"), (True, "restarted")])
def test_a_refusal_is_blamed_on_a_restart_only_if_the_event_says_so(restarted: bool, reason: str) -> None:
    # At the start, a node knows no leader. Log files can leave a node in the same state, without any restart.
    cluster = show("tests/data/stories/conflict-below-snapshot.yaml").timeline.state(0)
    event = VoteRefused(at_us=0, node="n1", candidate="n2", reason="lease", cause=None, rule="", restarted=restarted)

    assert refusal_of(event, cluster, 0).reason == reason
