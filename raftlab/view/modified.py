"""Make the label for a run with a broken rule, such as "modified Raft: the rule “Vote once” is off".

Such a run doesn't show real Raft. So screens and exports show this label. Slides have their own labels.
An export of an incomplete trace has a similar warning.
"""

from __future__ import annotations

from typing import TYPE_CHECKING

from raftlab.core.rulebook import VARIANTS_BY_ID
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
    """Return the label, or "" for a run without a broken rule. A rule that raftlab doesn't know keeps its name."""
    off = tr("the rule “{title}” is off")
    rules = ", ".join(off.format(title=VARIANTS_BY_ID[it].title) if it in VARIANTS_BY_ID else it for it in variants)
    return tr("modified Raft: {variants}", variants=rules) if variants else ""
