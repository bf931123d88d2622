"""Draw a whole space-time diagram, layer by layer."""

from __future__ import annotations

from rich.cells import cell_len

from raftlab.language import tr
from raftlab.scene.cells import BOLD
from raftlab.scene.colours import mix, term_colour
from raftlab.tui.fitting import fit
from raftlab.tui.space_time.arrows import Arrows
from raftlab.tui.space_time.legend import LANE_LINES, legend_of, paint_foot
from raftlab.tui.space_time.page import Page
from raftlab.tui.space_time.rows import Rows
from raftlab.view.looks import GLYPHS, Look
from raftlab.view.space_time.lanes import ABSENT, LaneState


def draw_diagram(page: Page, rows: Rows, arrows: Arrows, times: list[str], now: dict[str, LaneState], note: str) -> int:
    """Draw the diagram, and return how many lines its legend needs.

    `times` has the time labels of the visible rows. `now` has each node's state at the current event.
    """
    _paint_names(page, now)
    _highlight_current_row(page)
    _paint_lanes(page)
    for place in page.visible:
        rows.reserve_columns(place)
    arrows.paint()
    for place in page.visible:
        rows.paint(place, times[place - page.top])
    arrows.paint_losses()
    return paint_foot(page, note, legend_of(page, now, arrows.symbols, rows.marks))


def _paint_names(page: Page, now: dict[str, LaneState]) -> None:
    canvas, theme, plan = page.canvas, page.theme, page.plan
    canvas.text(0, 0, " " * canvas.width, theme.muted, theme.panel)
    canvas.text(2, 0, fit(tr("time"), plan.time_width), theme.muted, theme.panel)
    for name, x in plan.columns.items():
        state = now.get(name, ABSENT)
        glyph = GLYPHS[state.look] if name in now else " "
        label = f"{glyph} {name}"
        canvas.text(x, 0, fit(label, plan.room + 1), theme.ink, theme.panel, BOLD)
        if state.term is not None and cell_len(label) + len(str(state.term)) + 3 <= plan.room + 1:
            page.chip(x + cell_len(label) + 1, 0, state.term)
    if plan.sentences:
        canvas.text(plan.sentences, 0, tr("what happens"), theme.muted, theme.panel)


def _highlight_current_row(page: Page) -> None:
    theme, canvas = page.theme, page.canvas
    here = page.now_row
    if here in page.visible and page.position in page.rows[here].moment:
        canvas.fill(0, page.y(here), canvas.width, 1, mix(theme.ground, theme.gold, 0.22))


def _paint_lanes(page: Page) -> None:
    rows, theme = page.rows, page.theme
    for place in page.visible:
        states, future = rows[place].states, page.is_future(place)
        for name, x in page.plan.columns.items():
            state = states.get(name, ABSENT)
            colour = theme.muted if state.term is None or state.look is Look.CRASHED else term_colour(state.term)
            bold = BOLD if state.look in (Look.LEADER, Look.OLD_LEADER) else 0
            page.put(x, page.y(place), LANE_LINES[state.look], page.dim(colour, future), bold | page.faint(future))
