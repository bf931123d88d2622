"""Animate the beats of a recording of your own Raft. A recording shows no messages, so only recorded votes fly."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any, Final

from msgspec.structs import replace

from raftlab.scene.acts.director import Act
from raftlab.scene.acts.messages import answer_flights
from raftlab.scene.evidence import evidence
from raftlab.scene.reach import share_of

if TYPE_CHECKING:
    from collections.abc import Callable

    from raftlab.scene.acts.director import Director
    from raftlab.scene.story.beat import Beat
    from raftlab.scene.story.beat_families import Commit, Proof


def recorded_act(director: Director, beat: Beat) -> Act:
    """Return the animation of any beat in a recording."""
    if show := _OWN_ACTS.get(beat.kind):
        return show(director, beat)
    act = beat.definition.act(director, beat)
    if beat.is_about("elect.start", "elect.again", "elect.two"):
        return Act(act.start, act.start)
    return act if beat.is_about("proof", "elect.votes") else replace(act, flights=())


def _show_commit(director: Director, beat: Commit) -> Act:
    """Show a commit. The bar counts the logs that have the entry, and not the confirmations."""
    usual = director.entry_bars(director.state(beat.position), beat.node, beat.voters, beat.index)
    bars = tuple(
        replace(it, label=share_of(len(it.counted), len(it.voters), "have", index=beat.index), has_ticks=False)
        for it in usual
    )
    start, end = (director.show(it, beat.index, bars=bars) for it in (beat.position - 1, beat.position))
    return Act(start, end)


def _show_more_commits(director: Director, beat: Commit) -> Act:
    return director.step(beat.position, near=beat.index, about=(beat.node,))


def _show_last_state(director: Director, beat: Beat) -> Act:
    picture = director.show(beat.position)
    return Act(picture, picture)


_OWN_ACTS: Final[dict[str, Callable[[Director, Any], Act]]] = {
    "entry.commit": _show_commit,
    "entry.can": _show_commit,
    "entry.more": _show_more_commits,
    "stays": _show_last_state,
}
"""In a recording, these functions replace the usual acts of some kinds of beats."""


def show_proof(director: Director, beat: Proof) -> Act:
    """Show a recorded event that is proof of a broken rule. If a node votes twice, animate its second vote."""
    end = evidence(director.stage, beat.broken, beat.position)
    if not (end.bars and beat.is_about("proof")):
        return Act(end, end)
    bar = end.bars[-1]
    if bar.twice in ("", bar.node) or end.row(bar.node) is None:  # A candidate's vote for itself is no message.
        return Act(end, end)
    yes = bar.counted[:-1]
    before = replace(bar, counted=yes, coming=1, label=share_of(len(yes), len(bar.voters), "votes"))
    return Act(replace(end, bars=(*end.bars[:-1], before)), end, answer_flights([bar.twice], bar.node, bar.term))
