"""Make the label for a run with a broken rule, such as "modified Raft: vote-twice".

Such a run doesn't show real Raft. So each screen and each picture of the run always has this label.
An export of an incomplete trace has a similar warning.
"""

from __future__ import annotations

from typing import TYPE_CHECKING

from raftlab.language import shown, tr

if TYPE_CHECKING:
    from raftlab.core.model import Cluster
    from raftlab.trace import Timeline


def variants_of(timeline: Timeline, cluster: Cluster | None = None) -> tuple[str, ...]:
    """Return the rules that a run breaks on purpose, such as "vote-twice".

    `cluster` can be any state of the timeline. Without `cluster`, the function computes the first state.
    """
    if cluster is None and len(timeline):
        cluster = timeline.state(0)
    off = cluster.off if cluster is not None else ()
    return tuple(dict.fromkeys((*timeline.header.modified, *off)))


def incomplete_note(timeline: Timeline) -> str:
    """Return the warning for an export of a cut or damaged trace, or "" for a whole trace."""
    return tr("Note: {text}.", text=shown(timeline.cut_short)) if timeline.cut_short else ""


def modified_label(variants: tuple[str, ...]) -> str:
    """Return the label, or "" for a run without a broken rule."""
    return tr("modified Raft: {variants}", variants=", ".join(variants)) if variants else ""
