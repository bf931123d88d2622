"""Explains the symbols in the picture of a cluster."""

from __future__ import annotations

from raftlab.language import tr
from raftlab.web.elements import Element, tag
from raftlab.web.prose import inline


def legend() -> Element:
    """Return a button and the legend that it opens. The browser opens and closes the legend without calling Python."""
    signs = (
        tr("A **circle** is a node. A leader has a crown. A dashed circle without a crown isn't a voter."),
        tr("An **empty crown** marks an old leader. It doesn't know about the higher term yet."),
        tr("The **colour and small number of a node** show its term. Each election starts a higher term."),
        tr("The **boxes** beside a node are the entries of its log. The number above an entry is its index."),
        tr(
            "The **colour and small number of an entry** show the term in which a leader created it. "
            "An entry without this number has the same term as the entry before it."
        ),
        tr(
            "A **filled** entry is committed in the cluster. A follower learns this later, and only then applies it. "
            "An entry with a **dashed** border isn't committed yet."
        ),
        tr("A node with a **ring** but no crown is a candidate: it asks the others for their votes."),
        tr("A **faded** node isn't important at this moment. A crashed node has a red cross."),
        tr(
            "The **bar** has one slot for each voter. It counts votes, confirmations, or the nodes that a leader "
            "reaches. If all slots before the line are filled, that is a majority."
        ),
        tr("An entry marked **–** is empty: it has no command."),
    )
    title = tag("h2", tr("How to read the picture of a Raft cluster"))
    close = tag("button.button", tr("Close"), popovertarget="legend")
    return tag(
        "div",
        tag("button", tr("Legend"), popovertarget="legend", data_keys="?"),
        tag("aside", title, (tag("p", inline(sign)) for sign in signs), close, id="legend", popover="auto"),
    )
