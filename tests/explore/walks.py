"""Random walks through the model. A simulation must end in the same state, and the checker must agree.

`python -m tests.explore.walks COUNT` makes so many walks.
"""

from __future__ import annotations

import sys
from random import Random

from raftlab.core.model import Cluster
from raftlab.explore import GUARANTEES, Limits
from raftlab.explore.cluster import ClusterModel
from raftlab.explore.defaults import LIMITS
from raftlab.explore.replay import replay
from raftlab.scene.show import Show
from raftlab.scene.story import tell

EXTRAS = (
    "retries=2", "reads=2", "restarts=2", "torn=1", "snapshots=2", "changes=2", "membership=joint", "messages=1",
    "window=2", "disk=slow", "learners=1", "step=message",
)  # fmt: skip


def visible(cluster: Cluster) -> tuple[object, ...]:
    return tuple(
        (it.status, it.role, it.current_term, it.voted_for, tuple(it.log), it.commit_index, it.config, len(it.reads))
        for it in cluster.nodes.values()
    )


def walk(seed: int) -> None:
    chance = Random(seed)
    off = (chance.choice(list(LIMITS)),) if seed % 3 else ()
    limits = Limits(terms=chance.randint(1, 4), commands=4).changed(chance.sample(EXTRAS, chance.randint(0, 4)))
    checked = list(GUARANTEES) if seed % 2 else [chance.choice(list(GUARANTEES))]
    model = ClusterModel(off, limits, checked)
    state, actions = model.start, []
    for _ in range(25):
        choices = [it for it in model.successors(state) if it != state]
        if not choices:
            break
        # A walk that loses most messages never gets a leader.
        steps = [(model.actions(state, it), it) for it in chance.choices(choices, k=3)]
        more, state = max(steps, key=lambda it: (len(it[0]), hasattr(it[0][0], "message")))
        actions += more
        if model.broken(state):
            break

    timeline, broken = replay(model, actions)

    found = {it.invariant for it in broken}.intersection(checked)
    assert visible(timeline.state(len(timeline) - 1)) == visible(model.cluster(state)), (seed, off, limits.text())
    assert model.broken(state) in (found or {None}), (seed, off, limits.text(), model.broken(state), found)
    show = Show(tell(timeline))
    for number in range(len(show.beats)):
        show.act(number)


if __name__ == "__main__":
    for number in range(int(sys.argv[1])):
        walk(number)
