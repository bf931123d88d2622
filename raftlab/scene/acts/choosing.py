"""Choose the animation for each kind of beat."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from msgspec.structs import replace

from raftlab.scene.acts.clients import CLIENT_WORDS, show_ask_leader, show_client, show_prove
from raftlab.scene.acts.director import Act, Director
from raftlab.scene.acts.elections import (
    show_ask_votes,
    show_refuse_vote,
    show_rivals,
    show_step_down,
    show_transfer,
    show_votes,
    show_win,
)
from raftlab.scene.acts.entries import (
    show_catch_up,
    show_commit,
    show_committed,
    show_confirm,
    show_copy_entry,
    show_delete,
    show_first_commit,
    show_old_entry,
    show_refuse_entries,
    show_send_entry,
    show_snapshot,
)
from raftlab.scene.acts.general import (
    show_broken,
    show_change,
    show_fault,
    show_found,
    show_found_still,
    show_message,
    show_mistake,
    show_proof,
    show_stays,
    show_still,
)
from raftlab.scene.acts.members import show_joint, show_learn, show_new_members
from raftlab.scene.reach import share_of

if TYPE_CHECKING:
    from collections.abc import Callable

    from raftlab.scene.story import Beat


def act_for(director: Director, beat: Beat) -> Act:
    """Return the animation of a beat. The result depends only on the run and the beat."""
    act = _recorded(director, beat) if director.stage.is_recording else _ACTS.get(beat.kind, show_still)(director, beat)
    cells = (it for picture in (act.start, act.end) for row in picture.rows for it in row.log)
    named = tuple(sorted({it.index for it in cells if it.command and f"`{it.command}`" in beat.sentence}))
    if len(named) > 1 and act.end.lit in named:
        act = replace(act, start=replace(act.start, also_lit=named), end=replace(act.end, also_lit=named))
    names_entry = beat.is_about("elect.") and "`" in beat.sentence + beat.reason
    if beat.marked or names_entry or beat.facts.get("compares_logs"):
        act = replace(act, start=act.start.without_pale_nodes(), end=act.end.without_pale_nodes())
    is_marked = beat.marked and beat.question is None  # A question's marks appear with its answer.
    return replace(act, end=replace(act.end, marked=beat.marked)) if is_marked else act


def _recorded(director: Director, beat: Beat) -> Act:
    """Return the animation of a recording's beat. A recording shows no messages, so only recorded votes fly."""
    if beat.is_about("entry.commit", "entry.can"):
        node, have, index = beat.facts["node"], beat.facts["voters"], beat.facts["index"]
        (bar,) = director.entry_bars(director.state(beat.position), node, have, index)
        bars = (replace(bar, label=share_of(len(bar.counted), len(bar.voters), "have", index=index)),)
        return Act(director.show(beat.position - 1, index, bars=bars), director.show(beat.position, index, bars=bars))
    if beat.kind == "entry.more":
        return show_change(director, beat)
    if beat.kind == "stays":
        return Act(director.show(beat.position), director.show(beat.position))
    act = _ACTS.get(beat.kind, show_still)(director, beat)
    if beat.is_about("elect.start", "elect.again", "elect.two"):
        return Act(act.start, act.start)
    return act if beat.is_about("proof", "elect.votes") else replace(act, flights=())


def _show_author(director: Director, beat: Beat) -> Act:
    """Show a still picture for an author's beat or question. It can reuse the last picture of another beat."""
    other = beat.facts.get("of")
    if other is None:
        return show_stays(director, beat) if beat.facts.get("shows_reach") else show_still(director, beat)
    end = act_for(director, other).end
    # A question must show all nodes and logs clearly, but must not give away the answer. The next beat can.
    end = replace(end, bars=tuple(replace(bar, is_open=beat.question is not None) for bar in end.bars))
    if beat.question is not None:
        end = replace(end.without_pale_nodes(), is_asked=True)
    return Act(end, end)


_ACTS: Final[dict[str, Callable[[Director, Beat], Act]]] = {
    **dict.fromkeys(("elect.start", "elect.again", "pre.ask", "pre.again"), show_ask_votes),
    "elect.votes": show_votes,
    "elect.no": show_refuse_vote,
    **dict.fromkeys(("elect.win", "elect.lost", "elect.many", "elect.seen"), show_win),
    **dict.fromkeys(("elect.two", "elect.pair", "elect.split"), show_rivals),
    **dict.fromkeys(("down.term", "down.quorum", "down.left", "down.seen"), show_step_down),
    "transfer": show_transfer,
    **dict.fromkeys(("entry.send", "entry.wait", "read.log", "read.noop"), show_send_entry),
    "entry.yes": show_confirm,
    **dict.fromkeys(("entry.can", "entry.more"), show_commit),
    "entry.commit": show_first_commit,
    "entry.copy": show_copy_entry,
    "entry.old": show_old_entry,
    "log.refuse": show_refuse_entries,
    "log.drop": show_delete,
    "log.catchup": show_catch_up,
    "snap.send": show_snapshot,
    **dict.fromkeys(("snap.take", "snap.have"), show_change),
    "conf.learn": show_learn,
    **dict.fromkeys(("conf.joint", "conf.yes"), show_joint),
    "conf.new": show_new_members,
    "conf.done": show_committed,
    **dict.fromkeys(CLIENT_WORDS, show_client),
    "read.index": show_ask_leader,
    "read.proof": show_prove,
    **dict.fromkeys(("own", "ask"), _show_author),
    "message": show_message,
    "found": show_found,
    "found.mistake": show_mistake,
    "found.still": show_found_still,
    **dict.fromkeys(("proof", "proven"), show_proof),
    "broken": show_broken,
    "fault": show_fault,
    "stays": show_stays,
}
