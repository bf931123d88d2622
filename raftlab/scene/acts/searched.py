"""Animate the beats of a run that a search has found."""

from __future__ import annotations

from typing import TYPE_CHECKING

from raftlab.scene.acts.director import Act
from raftlab.scene.acts.general import show_arrival, show_still, with_client

if TYPE_CHECKING:
    from raftlab.scene.acts.director import Director
    from raftlab.scene.story.beat import Beat
    from raftlab.scene.story.beat_families import SearchedStep


def show_step(director: Director, beat: SearchedStep) -> Act:
    """Show one step of a node. Animate only the messages that arrive."""
    acts = [show_arrival(director, position) for position in beat.arrival_positions]
    if not acts:
        acts = [Act(director.show(director.before(beat.action_start)), director.show(beat.position))]
    flights = {flight.name: flight for act in acts for flight in act.flights}
    return Act(with_client(acts[0].start, beat), with_client(acts[-1].end, beat), tuple(flights.values()))


def show_mistake(director: Director, beat: Beat) -> Act:
    """Dim all nodes except the node that breaks a rule."""
    picture = director.with_candidates(director.show(beat.position, about=(beat.node,)), beat.position)
    return Act(picture, picture)


def show_step_result(director: Director, beat: Beat) -> Act:
    """Show the result of a step, without an animation."""
    picture = director.with_candidates(show_still(director, beat).end, beat.position)
    return Act(picture, picture)
