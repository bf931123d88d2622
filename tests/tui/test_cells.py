"""Widgets that draw on a canvas take a faster way to the terminal."""

from __future__ import annotations

import pytest
from textual.strip import Strip
from textual.widget import Widget

from raftlab.tui.cells import Cells
from raftlab.tui.home import HomeScreen
from tests.tui.screens import showing


@pytest.mark.sample
@pytest.mark.parametrize("colours", ["truecolor", "256", "standard"])
async def test_skipping_the_styling_of_textual_changes_no_cell(colours: str, monkeypatch: pytest.MonkeyPatch) -> None:
    def cells(lines: list[Strip]) -> list[tuple[str, str]]:
        return [(letter, str(part.style)) for line in lines for part in line for letter in part.text]

    monkeypatch.setattr("textual.constants.COLOR_SYSTEM", colours)
    async with showing(HomeScreen) as (app, _):
        widgets = [it for it in app.screen.query(Cells) if it.canvas]

        assert widgets
        for widget in widgets:
            region = widget.outer_size.region
            assert cells(widget.render_lines(region)) == cells(Widget.render_lines(widget, region))
