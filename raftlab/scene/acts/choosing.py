"""Return the animation of any beat: the act of its kind, with the highlights that its caption needs."""

from __future__ import annotations

from typing import TYPE_CHECKING

from msgspec.structs import replace

from raftlab.scene.acts.director import Act
from raftlab.scene.acts.general import show_stays, show_still
from raftlab.scene.acts.recordings import recorded_act
from raftlab.scene.picture import Picture

if TYPE_CHECKING:
    from raftlab.scene.acts.director import Director
    from raftlab.scene.story.beat import Beat


def act_for(director: Director, beat: Beat) -> Act:
    """Return the animation of a beat. The result depends only on the run and the beat."""
    act = recorded_act(director, beat) if director.stage.is_own_raft else beat.definition.act(director, beat)
    cells = (it for picture in (act.start, act.end) for row in picture.rows for it in row.log)
    named = tuple(sorted({it.index for it in cells if it.command and f"`{it.command}`" in beat.sentence}))
    if len(named) > 1 and act.end.lit in named:  # The sentence names several entries, so all get the highlight.
        act = act.changed(lambda it: replace(it, also_lit=named))
    marked = beat.look.marked
    election_names_entry = beat.is_about("elect.") and "`" in beat.sentence + beat.reason  # Commands have backticks.
    if marked or election_names_entry or beat.look.compares_logs:
        act = act.changed(Picture.without_pale_nodes)
    is_marked = marked and beat.question is None  # A question's marks appear with its answer.
    return replace(act, end=replace(act.end, marked=marked)) if is_marked else act


def show_author(director: Director, beat: Beat) -> Act:
    """Show a still picture for an author's beat or question. It can reuse the last picture of another beat."""
    other = beat.look.picture_of
    if other is None:
        return show_stays(director, beat) if beat.look.shows_reach else show_still(director, beat)
    end = act_for(director, other).end
    # A question must show all nodes and logs clearly, but must not give away the answer. The next beat can.
    end = replace(end, bars=tuple(replace(bar, is_open=beat.question is not None) for bar in end.bars))
    if beat.question is not None:
        end = replace(end.without_pale_nodes(), is_asked=True)
    return Act(end, end)
