"""Screens under test: an application without a terminal, a recorded run, and what a person would read of it all."""

from __future__ import annotations

from collections.abc import AsyncIterator, Callable
from contextlib import asynccontextmanager
from functools import lru_cache
from pathlib import Path
from unittest.mock import patch

from textual._compositor import Compositor
from textual.css.model import RuleSet
from textual.css.stylesheet import Stylesheet
from textual.events import Key
from textual.pilot import Pilot
from textual.screen import Screen
from textual.widget import Widget

from raftlab.core.events import CommandGiven
from raftlab.language import tr
from raftlab.session import Lane, Opened, Session, open_scenario
from raftlab.trace import Timeline, TraceHeader
from raftlab.tui.acting import Acting
from raftlab.tui.app import RaftlabApp
from raftlab.tui.debug import DebugScreen
from raftlab.tui.scene_view import SceneView
from raftlab.tui.watch import WatchScreen
from tests.runs import BUSY_CRASH, write_trace

WIDE = (140, 45)
SMALL = (80, 24)


@lru_cache(maxsize=8)
def recorded(name: str = BUSY_CRASH, until_us: int = 6_000_000) -> Timeline:
    """The timeline of a scenario that has been run; shared, so not to be appended to."""
    lane = Lane.begin(open_scenario(name))
    lane.move_to(until_us)
    return lane.timeline


def debugger(timeline: Timeline | None = None, opened: Opened | None = None, title: str = "a recording") -> DebugScreen:
    """The debugger on a recording."""
    timeline = recorded() if timeline is None else timeline
    return DebugScreen(Session([Lane(timeline)]), opened, title, speed=1.0)


def watching(at_us: int = 3_000_000) -> WatchScreen:
    """Return a healthy cluster that lives on from a moment."""
    timeline = recorded("healthy-cluster")
    return WatchScreen.at(timeline, timeline.index_at(at_us), tr("A healthy cluster"))


def a_trace(folder: Path) -> Path:
    return write_trace(folder / "crash.trace", recorded(), TraceHeader.of(open_scenario("leader-crash")))


def given(app: RaftlabApp) -> list[object]:
    """Return the commands that the cluster on the screen has got."""
    assert isinstance(app.screen, Acting), app.screen
    timeline = app.screen.timeline()
    events = [timeline.event(at) for at in timeline.postings("CommandGiven")]
    return [event.command for event in events if isinstance(event, CommandGiven) and not event.scripted]


_parse_rules, _render_update = Stylesheet._parse_rules, Compositor.render_update
_parsed: dict[object, list[RuleSet]] = {}


def _parse_once(sheet: Stylesheet, *arguments: object, **named: object) -> list[RuleSet]:
    """Let all applications share the parsed styles. Otherwise parsing takes a tenth of the tests' time."""
    key = (*sheet._variables.items(), *arguments, *named.items())
    if key not in _parsed:
        _parsed[key] = _parse_rules(sheet, *arguments, **named)
    return _parsed[key]


Stylesheet._parse_rules = _parse_once


def _render_only_widgets(compositor: Compositor, full: bool = False, **named: object) -> object:
    """Render each changed widget, but don't join the widgets into a frame. A screenshot still gets a `full` frame."""
    if full:
        return _render_update(compositor, full, **named)
    changed = compositor._dirty_regions
    for widget, (region, _) in compositor.visible_widgets.items():
        has_content = widget.border_title or not widget.is_container
        if has_content and not isinstance(widget, Screen) and any(map(region.overlaps, changed)):
            widget.render_lines(region.reset_offset)
    changed.clear()
    return None


@asynccontextmanager
async def showing(
    first: Callable[[], Screen[None]], size: tuple[int, int] = WIDE, *, with_frames: bool = False
) -> AsyncIterator[tuple[RaftlabApp, Pilot[None]]]:
    """Yield an application that shows a screen, and the pilot that presses its keys.

    Only `with_frames` makes the frames that a terminal would get. They take a fifth of a test's time.
    """
    app = RaftlabApp(first)
    with patch.object(Compositor, "render_update", _render_update if with_frames else _render_only_widgets):
        async with app.run_test(size=size) as pilot:
            await pilot.pause()
            await pilot.pause()
            yield app, pilot


async def press_at_once(app: RaftlabApp, pilot: Pilot[None], *keys: str) -> None:
    """Press keys faster than the application can answer, as when a terminal sends several in one piece."""
    for key in keys:
        name = {" ": "space", ":": "colon", ">": "greater_than_sign", ".": "full_stop"}.get(key, key)
        app.post_message(Key(name, key if len(key) == 1 else None))
    await pilot.pause()
    while app._typed:
        await pilot.pause()
    await pilot.pause()


def words_on(app: RaftlabApp) -> str:
    """Everything that is written on the screen in front, widget by widget."""
    return "\n".join(_words(widget) for widget in app.screen.query("Cells") if widget.is_on_screen)


def words_in(app: RaftlabApp, selector: str) -> str:
    """What one widget shows."""
    return _words(app.screen.query_one(selector))


def _words(widget: Widget) -> str:
    return "\n".join(widget.render_line(y).text for y in range(widget.size.height))


def picture_on(app: RaftlabApp) -> str:
    """Return what stands in the pictures on the screen in front."""
    views = [view for view in app.screen.query(SceneView) if view.display]
    return "\n".join(view.render_line(y).text for view in views for y in range(view.size.height))
