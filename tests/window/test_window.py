"""The window, on a display that nobody sees: keys, clicks, its size, and how it ends."""

from __future__ import annotations

from collections.abc import Iterator
from unittest.mock import patch

import pygame
import pytest

from raftlab.cli.show import _print_notes, find_parts
from raftlab.core.errors import RaftlabError
from raftlab.scene.colours import DARK, rgb
from raftlab.scene.drawing.frames import Frame
from raftlab.scene.shapes import DASHED, DOTTED, Path
from raftlab.session.parts import scenario_part
from raftlab.session.presenter import Presenter
from raftlab.window.paint import Painter
from raftlab.window.window import Window, check_display


@pytest.fixture
def window(monkeypatch: pytest.MonkeyPatch) -> Iterator[Window]:
    monkeypatch.setenv("SDL_VIDEODRIVER", "dummy")
    yield Window(Presenter([scenario_part("healthy-cluster")]), DARK, (640, 360))
    pygame.quit()


def press(window: Window, key: int, text: str = "", mod: int = 0) -> bool:
    return window.handle(pygame.event.Event(pygame.KEYDOWN, key=key, unicode=text, mod=mod))


def sentence(window: Window) -> str:
    scene = window.presenter.view().scene
    assert scene is not None
    return scene.sentence


@pytest.mark.parametrize("style", [DASHED, DOTTED])
def test_a_broken_line_follows_its_curve(style: int) -> None:
    surface = pygame.Surface((1920, 1080))
    bent = Path("link", 1, (100, 100, 500, 100, 500, 500), "#FFFFFF", 6, style)

    Painter((1920, 1080), "#000000").paint(Frame([], [bent]), surface)

    assert any(surface.get_at((500, y)).r for y in range(200, 400))
    assert not any(surface.get_at((at, at)).r for at in range(200, 400))


def test_a_clicker_goes_on_and_back(window: Window) -> None:
    first = sentence(window)
    for _ in range(3):
        assert press(window, pygame.K_PAGEDOWN)
    later = sentence(window)
    press(window, pygame.K_PAGEUP)

    assert first != later
    assert sentence(window) == first


def test_clicks_are_like_a_clicker(window: Window) -> None:
    for button in (1, 1, 1, 2, 3):
        window.handle(pygame.event.Event(pygame.MOUSEBUTTONDOWN, button=button, pos=(0, 0)))

    assert window.presenter.player.beat == 0


def test_a_black_screen_is_black(window: Window) -> None:
    window.draw()
    surface = pygame.display.get_surface()
    assert surface is not None
    assert surface.get_at((5, 5))[:3] == rgb(DARK.ground)

    press(window, pygame.K_PERIOD, ".")
    window.draw()

    assert surface.get_at((5, 5))[:3] == (0, 0, 0)


def test_the_notes_of_each_scene_are_told_once() -> None:
    told: list[int] = []
    parts = [scenario_part("healthy-cluster"), scenario_part("leader-crash")]
    window = Window(Presenter(parts), DARK, (640, 360), on_new_part=told.append)
    window.draw()
    window.draw()
    window.presenter.go(1)
    window.draw()
    pygame.quit()

    assert told == [0, 1]


@pytest.mark.parametrize(
    ("key", "mod", "is_open"),
    [(pygame.K_ESCAPE, 0, True), (pygame.K_q, 0, True), (pygame.K_q, pygame.KMOD_LCTRL, False)],
)
def test_only_ctrl_and_a_key_close_the_window(key: int, mod: int, is_open: bool, window: Window) -> None:
    press(window, key, mod=mod)

    assert window.open is is_open


def test_the_loop_ends_when_the_window_is_closed(window: Window) -> None:
    pygame.event.post(pygame.event.Event(pygame.KEYDOWN, key=pygame.K_PAGEDOWN, unicode="", mod=0))
    pygame.event.post(pygame.event.Event(pygame.QUIT))

    with patch.object(window, "draw", wraps=window.draw) as draw:
        window.run()

    assert draw.call_count == 1
    assert window.presenter.player.moving


def test_without_a_display_the_way_to_a_file_is_named(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("SDL_VIDEODRIVER", "dummy")

    with pytest.raises(RaftlabError, match="--export"):
        check_display()


def test_the_shift_key_alone_does_not_close_a_prompt(window: Window) -> None:
    window.presenter.press("/")
    prompt = window.presenter.view().keys

    press(window, pygame.K_LSHIFT, mod=pygame.KMOD_LSHIFT)

    assert window.presenter.view().keys == prompt


def test_the_window_stays_open_if_the_notes_cannot_be_printed() -> None:
    with patch("raftlab.cli.show.say", side_effect=OSError) as say:
        _print_notes(Presenter(find_parts("lecture", None, None, None, short=True)), 0)

    assert say.called


def test_keys_reach_the_presenter_under_their_plain_names(window: Window) -> None:
    with patch.object(window.presenter, "press") as pressed:
        press(window, pygame.K_b, "B", pygame.KMOD_CAPS)
        press(window, pygame.K_KP2)
        press(window, 0x40000080)  # This key raises the volume.
        window.handle(pygame.event.Event(pygame.MOUSEBUTTONDOWN, button=pygame.BUTTON_WHEELUP))

    assert [it.args[0] for it in pressed.call_args_list] == ["b", "down"]
    assert window.handle(pygame.event.Event(pygame.WINDOWEXPOSED))


def test_a_numbered_step_in_the_notes_gets_no_dash(capsys: pytest.CaptureFixture[str]) -> None:
    _print_notes(Presenter(find_parts("lecture", None, None, None, short=True)), 2)

    assert "\n  1. Cut n1 off" in capsys.readouterr().out
