"""The picture of a run as a widget."""

from __future__ import annotations

import pytest
from rich.color import ColorSystem
from rich.segment import Segment
from textual.app import App, ComposeResult
from textual.color import Color
from textual.filter import ANSIToTruecolor
from textual.geometry import Region
from textual.strip import Strip

from raftlab.scene.cells import Canvas, CellDrawing
from raftlab.scene.cells.palette import palette
from raftlab.scene.colours import DARK
from raftlab.session import Lane
from raftlab.session.player import Player
from raftlab.tui import playing
from raftlab.tui.cells import changes, style
from raftlab.tui.scene_view import SceneView
from tests.scene.shows import show


class Viewer(App[None]):
    def __init__(self, player: Player) -> None:
        super().__init__()
        self.view = SceneView(player)

    def compose(self) -> ComposeResult:
        yield self.view


def player_of(name: str) -> Player:
    story = show(name)
    return Player(Lane(story.timeline, title=name), story)


def shown(view: SceneView) -> str:
    return "\n".join(view.render_line(y).text for y in range(view.size.height))


async def test_the_widget_shows_the_scene_of_its_player() -> None:
    player = player_of("healthy-cluster")
    app = Viewer(player)

    async with app.run_test(size=(95, 36)):
        player.go(2)
        app.view.follow()

        assert player.show.beats[2].sentence in shown(app.view)
        assert shown(app.view).split() == "\n".join(CellDrawing(95, 36, DARK).draw(player.scene()).lines()).split()


async def test_the_widget_ticks_its_player_only_while_something_moves(monkeypatch: pytest.MonkeyPatch) -> None:
    now = [0.0]
    monkeypatch.setattr(playing, "monotonic", lambda: now[0])
    player = player_of("healthy-cluster")
    app = Viewer(player)

    async with app.run_test(size=(80, 24)) as pilot:
        before = player.scene()
        await pilot.pause()
        assert player.scene() == before

        player.next()
        app.view.follow()
        while player.moving:
            now[0] += 0.2
            app.view.clock.tick()

        assert player.at_ms == player.show.result_ms(0, by_key=True)
        assert app.view.clock._timer is None


async def test_after_a_long_pause_the_picture_goes_on_from_where_it_was(monkeypatch: pytest.MonkeyPatch) -> None:
    now = [0.0]
    monkeypatch.setattr(playing, "monotonic", lambda: now[0])
    player = player_of("healthy-cluster")
    app = Viewer(player)

    async with app.run_test(size=(80, 24)):
        player.next()
        app.view.follow()
        before, now[0] = player.at_ms, 60.0
        app.view.clock.tick()

    assert player.at_ms - before == 200


def test_only_cells_that_differ_are_sent() -> None:
    old, new = Canvas(40, 3, palette(DARK)), Canvas(40, 3, palette(DARK))

    new.text(2, 1, "n1 n2", DARK.ink)
    new.text(30, 1, "n3", DARK.ink)

    assert changes(old, old.copy()) == []
    assert changes(old, new) == [Region(2, 1, 5, 1), Region(30, 1, 2, 1)]


@pytest.mark.parametrize(
    ("look", "system", "expected"),
    [
        (("16", "172", 0), ColorSystem.EIGHT_BIT, "38;5;16;48;5;172"),
        (("0", "3", 0), ColorSystem.STANDARD, "30;43"),
        (("ground", "4", 0), ColorSystem.STANDARD, "7;34;49"),
        (("ground", "ink", 1), ColorSystem.STANDARD, "1;7;39;49"),
        (("dim", "ground", 0), ColorSystem.STANDARD, "2;39;49"),
        (("ground", "ground", 0), ColorSystem.STANDARD, "39;49"),
    ],
)
def test_colours_reach_the_terminal_as_they_are(look: tuple[str, str, int], system: ColorSystem, expected: str) -> None:
    app = App[None]()
    to_true = next(it for it in app.get_line_filters() if isinstance(it, ANSIToTruecolor))
    line = Strip([Segment("x", style(*look))])

    if look[0] != "dim":  # "dim" is for terminals without colours: there, this filter is off
        line = line.apply_filter(to_true, Color.parse(DARK.ground))

    assert Strip.render_ansi(next(iter(line)).style, system) == expected
