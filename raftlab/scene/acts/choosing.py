"""Choose the animation for each kind of beat."""

from __future__ import annotations

from typing import TYPE_CHECKING

from msgspec.structs import replace

from raftlab.scene.acts.director import Act, Director
from raftlab.scene.acts.general import show_change, show_stays, show_still
from raftlab.scene.picture import Picture
from raftlab.scene.reach import share_of

if TYPE_CHECKING:
    from raftlab.scene.story import Beat


def act_for(director: Director, beat: Beat) -> Act:
    """Return the animation of a beat. The result depends only on the run and the beat."""
    act = _recorded(director, beat) if director.stage.is_recording else beat.definition.act(director, beat)
    cells = (it for picture in (act.start, act.end) for row in picture.rows for it in row.log)
    named = tuple(sorted({it.index for it in cells if it.command and f"`{it.command}`" in beat.sentence}))
    if len(named) > 1 and act.end.lit in named:
        act = act.changed(lambda it: replace(it, also_lit=named))
    names_entry = beat.is_about("elect.") and "`" in beat.sentence + beat.reason
    if beat.marked or names_entry or beat.compares_logs:
        act = act.changed(Picture.without_pale_nodes)
    is_marked = beat.marked and beat.question is None  # A question's marks appear with its answer.
    return replace(act, end=replace(act.end, marked=beat.marked)) if is_marked else act


def _recorded(director: Director, beat: Beat) -> Act:
    """Return the animation of a recording's beat. A recording shows no messages, so only recorded votes fly."""
    if beat.is_about("entry.commit", "entry.can"):
        node, have, index = beat.node, beat.voters, beat.index
        (bar,) = director.entry_bars(director.state(beat.position), node, have, index)
        bars = (replace(bar, label=share_of(len(bar.counted), len(bar.voters), "have", index=index)),)
        return Act(director.show(beat.position - 1, index, bars=bars), director.show(beat.position, index, bars=bars))
    if beat.is_about("entry.more"):
        return show_change(director, beat)
    if beat.is_about("stays"):
        return Act(director.show(beat.position), director.show(beat.position))
    act = beat.definition.act(director, beat)
    if beat.is_about("elect.start", "elect.again", "elect.two"):
        return Act(act.start, act.start)
    return act if beat.is_about("proof", "elect.votes") else replace(act, flights=())


def show_author(director: Director, beat: Beat) -> Act:
    """Show a still picture for an author's beat or question. It can reuse the last picture of another beat."""
    other = beat.picture_of
    if other is None:
        return show_stays(director, beat) if beat.shows_reach else show_still(director, beat)
    end = act_for(director, other).end
    # A question must show all nodes and logs clearly, but must not give away the answer. The next beat can.
    end = replace(end, bars=tuple(replace(bar, is_open=beat.question is not None) for bar in end.bars))
    if beat.question is not None:
        end = replace(end.without_pale_nodes(), is_asked=True)
    return Act(end, end)
