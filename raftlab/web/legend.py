"""Explains the symbols in the picture of a cluster."""

from __future__ import annotations

from functools import cache, partial
from typing import TYPE_CHECKING, Final

from msgspec.structs import replace

from raftlab.language import tr
from raftlab.scene.colours import Theme
from raftlab.scene.drawing.frames import Frame
from raftlab.scene.drawing.painting import Painting
from raftlab.scene.hiding import in_one_term
from raftlab.scene.picture import Bar, Cell, Picture, Row
from raftlab.scene.places import Places
from raftlab.web.elements import Element, tag
from raftlab.web.page import Browser
from raftlab.web.prose import inline
from raftlab.web.stage import picture

if TYPE_CHECKING:
    from raftlab.tutor.lesson import Lesson

_PLACES: Final = Places(
    width=280,
    margin=4,
    bar_width=272,
    leader_x=-200,
    follower_x=-200,
    log_x=6,
    column=138,
    top=48,
    bottom=178,
    columns=2,
)
"""This layout has room for two entries or one bar. The node in front of the entries is not visible."""
_FIRST: Final = Cell(1, 1, "x=1", "committed")
_SECOND: Final = Cell(2, 1, "y=2", "committed", starts_term=False)
_Symbols = dict[str, tuple[Row | Cell | Bar, ...]]


def legend(browser: Browser, lesson: Lesson | None = None) -> Element:
    """Return a button and the legend that it opens. The browser opens and closes the legend without calling Python.

    With a `lesson`, the legend leaves out the symbols that this lesson doesn't use.
    """
    hides_terms = lesson is not None and lesson.hides_terms
    symbols: _Symbols = {
        tr("A **circle** is a node. A leader has a crown."): (Row("n1", "leader", term=1), Row("n2", term=1)),
        # Further down, a low screen would hide these symbols.
        **({} if hides_terms else _symbols_of_elections()),
        tr("A **grey crown** marks an old leader: another node has won a higher term."): (Row("n1", "old", term=1),),
        tr(
            "The **boxes** beside a node are the entries of its log. The number above an entry is its index. "
            "A **dotted line** leads from a node to its log. A **thin line** is a network connection."
        ): (_FIRST, _SECOND),
        tr(
            "A **filled** entry is committed in the cluster. A follower learns about the commit later, and "
            "then it applies the entry. An entry with a **dashed** border isn't committed yet, "
            "or this run hasn't shown its commit. An extra **frame** marks the entries that the caption is about."
        ): (_FIRST, replace(_SECOND, state="waiting")),
        tr("A node with a **ring** but no crown is a candidate. It asks the other nodes for their votes."): (
            Row("n2", "candidate", term=2),
        ),
        tr(
            "A **pale** node isn't important at this moment. A crashed node has a red cross. "
            "A red dashed line marks a broken connection."
        ): (
            Row("n1", term=1, is_dim=True),
            Row("n2", status="crashed", term=1),
        ),
        tr(
            "The **bar** counts nodes, for example the nodes that have voted, or that have an entry. "
            "The line in the bar marks a majority."
        ): (Bar("n1", ("n1", "n2", "n3"), ("n1", "n2")),),
    }
    if lesson is None or any(it.parameters.pre_vote for it in lesson.clusters.values()):
        asking = tr("A node with a **question mark** asks the others whether they would vote for it (PreVote).")
        symbols[asking] = (Row("n2", "candidate", term=1, is_pre_candidate=True),)
    if lesson is not None and any(it.kind == "commits" for step in lesson.steps for it in step.tables):
        bracket = tr(
            "A **bracket** under a log shows the node's commit index. The node treats these entries as committed."
        )
        symbols[bracket] = (Row("n1", log=(_FIRST, _SECOND), commit_index=1),)
    if lesson is None or any(it.histories for it in lesson.clusters.values()):
        old = tr(
            "In some clusters, the nodes already have entries at the start. "
            "These entries are dashed until we see a commit."
        )
        symbols[old] = (replace(_FIRST, state="waiting"),)
    if lesson is None or not lesson.has_simple_commits:
        symbols |= _rare_symbols()
    title = tag("h2", tr("How to read the picture of a Raft cluster"))
    close = tag("button.button", tr("Close"), popovertarget="legend")
    area = (-12, -20, _PLACES.width + 24, 220)  # A crown and a ring need room around their node.
    rows = (
        tag("div", picture(partial(_drawn, browser.theme, parts, hides_terms), area, ""), tag("p", inline(it)))
        for it, parts in symbols.items()
    )
    return tag(
        "div",
        tag("button", tr("Legend"), popovertarget="legend", data_keys="?"),
        tag("aside", tag("section", title, close), rows, id="legend", popover="auto"),
    )


def _symbols_of_elections() -> _Symbols:
    return {
        tr(
            "The **colour and small number of a node** show its term. Here, n2 is in term 2."
            " Each election starts a higher term. After term 12, the colours repeat."
        ): (Row("n1", term=1), Row("n2", term=2)),
        tr(
            "An entry's colour shows the **term** in which a leader created it. Here, `y=2` is from term 2. "
            "A small entry can show its term as a number at the left."
        ): (
            _FIRST,
            Cell(2, 2, "y=2", "committed"),
        ),
        tr("A node's **small clock** is its election timer. The filled part is the time that is left."): (
            Row("n1", term=1, timer=0.8),
            Row("n2", term=1, timer=0.3),
        ),
    }


def _rare_symbols() -> _Symbols:
    return {
        tr("An empty **dashed circle** without a crown is a node that isn't a voter."): (
            Row("n2", term=1, is_learner=True),
        ),
        tr(
            "A **–** marks an **empty entry**. "
            "A new leader can add one to commit older entries without waiting for a client."
        ): (replace(_FIRST, text="–"),),
    }


@cache
def _drawn(theme: Theme, parts: tuple[Row | Cell | Bar, ...], without_terms: bool) -> Frame:
    """Return the shapes of some nodes, entries or bars, side by side."""
    shapes = []
    for place, part in enumerate(parts):
        places = _PLACES
        if isinstance(part, Row) and part.log:
            # The label of a commit index is left out, so it must not push the log to the left.
            shown, places = Picture((part,), columns=(1, 2)), replace(places, width=2 * places.width)
        elif isinstance(part, Row):
            x = places.width * (place + 0.5) / len(parts)
            shown, places = Picture((part,)), replace(places, leader_x=x, follower_x=x)
        elif isinstance(part, Cell):
            shown = Picture((Row("", log=(part,)),), columns=(1, 2)[: len(parts)])
        else:
            shown = Picture(bars=(part,))
        shown = in_one_term(shown) if without_terms else shown
        shapes += Painting(theme, shown, shown, places).shapes()
    left_out = (" way", "columns", " commit text")  # not translated
    return Frame([it for it in shapes if not it.key.endswith(left_out)], [])
