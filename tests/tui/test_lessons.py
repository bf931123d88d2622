"""Every lesson, played to its end with the keys that a learner presses."""

from __future__ import annotations

import signal

import pytest
from textual.pilot import Pilot

from raftlab.core.commands import AnyCommand, Crash, Heal, Partition, Propose, Restart, SetLink, SetTimer
from raftlab.session.actions import present
from raftlab.session.changes import link_changes
from raftlab.session.lesson.play import LessonPlay
from raftlab.sim.command_checks import resolve
from raftlab.tui.learn import LearnScreen
from raftlab.tui.scene_view import SceneView
from raftlab.tui.starting import learn_screen
from raftlab.tutor.lesson import Action, Answer, Give, Move
from raftlab.tutor.library import lesson_names
from tests.tui.screens import SMALL, WIDE, showing, words_on
from tests.tui.test_task_keys import screen_at


def keys_for(command: AnyCommand, play: LessonPlay) -> list[str]:
    """Return the keys that give a command, through the windows that they open. Empty: it has no keys of its own."""
    cluster = play.session.state()
    nodes = list(present(cluster))
    match command:
        case Crash(node, 0):
            return ["c", f"{nodes.index(node) + 1}"]
        case Restart(node):
            others = sum(it.status.value == "crashed" for it in cluster.nodes.values()) > 1
            return ["r", *([f"{nodes.index(node) + 1}"] if others else [])]
        case Propose(text) if text in play.step.menu:
            return ["p", f"{play.step.menu.index(text) + 1}"]
        case Propose(text, node, "you", None):
            return ["p", *["tab"] * (0 if node is None else nodes.index(node) + 1), *text, "enter"]
        case Partition((one, other)) if len(one) + len(other) == len(nodes):
            return ["slash", *(f"{nodes.index(node) + 1}" for node in one), "enter"]
        case SetTimer(node, 0, "election"):
            return ["e", f"{nodes.index(node) + 1}"]
        case SetLink(source, target) if command in (changes := [*link_changes(cluster, source, target).values()]):
            return ["l", *(f"{at + 1}" for at in (nodes.index(source), nodes.index(target), changes.index(command)))]
        case Heal():
            return ["x"]
    return []


async def act(pilot: Pilot[None], screen: LearnScreen, action: Action) -> None:
    """Do one action of a lesson's solution."""
    play = screen.play
    if isinstance(action, Give):
        play.session.focus = play.step.show.index(action.cluster)
        command = resolve(play.session.state(), action.command)
        keys = keys_for(command, play)
        await pilot.press(*keys)
        if not keys:
            screen.show.do(command)
    elif isinstance(action, Move):
        screen.show.finish()
        keys = [key.key for key in play.board_keys if key.move == action.text and not key.question]
        await pilot.press(*keys[:1])
        if not keys:
            screen.show.move(action.text)
    elif isinstance(action, Answer):
        names = [choice.name for choice in play.choices]
        keys = [f"{names.index(action.text) + 1}"] if names else [*action.text]
        await pilot.press(*keys, "enter")
    else:
        play.follow([action])


async def pictures_appear(pilot: Pilot[None], screen: LearnScreen) -> bool:
    """Wait for all pictures. After a new layout, a busy machine can need several frames."""
    for _ in range(20):
        await pilot.pause()
        pictures = [view.canvas for view in screen.query(SceneView) if view.display and view.size.height]
        if all(canvas is not None and any(canvas.lines()) for canvas in pictures):
            return True
    return False


@pytest.mark.parametrize("size", [pytest.param(WIDE, marks=pytest.mark.soak), SMALL], ids=["140x45", "80x24"])
@pytest.mark.parametrize("name", lesson_names())
@pytest.mark.sample
async def test_a_lesson_can_be_played_to_its_end(name: str, size: tuple[int, int]) -> None:
    async with showing(lambda: learn_screen(name), size) as (app, pilot):
        assert isinstance(app.screen, LearnScreen)
        screen, play = app.screen, app.screen.play
        for step in play.lesson.steps:
            assert play.step is step
            assert await pictures_appear(pilot, screen), f"{name}: {step.id} has an empty picture"
            for action in step.solution:
                await act(pilot, screen, action)
            if step.kind == "watch":
                await pilot.press("enter")
            if step.kind == "act":
                play.conclude()
            screen.show.finish()
            assert play.passed, f"{name}: {step.id}"
            if step is not play.lesson.steps[-1]:
                for _ in range(4):  # In a small window, `enter` first shows the rest of a long text.
                    if play.step is step:
                        await pilot.press("enter")

        assert play.done


async def test_enter_says_read_on_only_if_text_is_hidden() -> None:
    async with showing(lambda: learn_screen("why-logs"), (80, 24)) as (app, pilot):
        screen = app.screen
        while screen.play.index < 4:  # In these steps, the text gets more room when its explanation appears.
            await pilot.press("s" if screen.controls.is_open else "enter")
            screen.show.finish()
            screen._move(0)  # The animation ends, and the next key can come before Textual's next layout.
            assert not screen.has_unread_text
            assert "read on" not in words_on(app)


async def test_the_label_of_enter_follows_the_mouse_wheel_and_the_height_of_the_text() -> None:
    async with showing(lambda: screen_at("raft-and-paxos", 12), (124, 28)) as (app, pilot):
        app.screen.pause.end()
        pane = app.screen.query_one("#text")
        assert "read on" in words_on(app)

        pane.scroll_lines(99)
        assert "read on" not in words_on(app)

        pane.scroll_lines(-99)
        assert "read on" in words_on(app)

        await pilot.resize_terminal(124, 60)
        await pilot.pause()
        assert "read on" not in words_on(app)


async def test_a_late_redraw_leaves_a_lesson_alone_that_is_half_closed() -> None:
    async with showing(lambda: learn_screen("why-logs"), WIDE) as (app, _):
        screen = app.screen
        await screen.query_one("#text").remove()
        closing = screen.remove()

        screen.update_views()

        await closing


async def test_a_screen_under_test_leaves_the_signals_to_pytest() -> None:
    before = signal.getsignal(signal.SIGTERM)

    async with showing(lambda: learn_screen("why-logs"), WIDE):
        assert signal.getsignal(signal.SIGTERM) is before
