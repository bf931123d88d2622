"""Watching and acting: every key gives a command to the session."""

from __future__ import annotations

from raftlab.core.commands import Crash, Heal, Partition, Pause, Propose, Restart, Resume, SetLink
from raftlab.core.events import BecamePreCandidate, ClusterCreated
from raftlab.core.model import CRASHED
from raftlab.scene.show import Show
from raftlab.scene.story import tell
from raftlab.session import Lane, open_scenario
from raftlab.session.menus import node_label
from raftlab.session.player import Player
from raftlab.trace import Timeline, TraceHeader
from raftlab.trace.codec import VERSION
from raftlab.tui.chooser import Chooser
from raftlab.tui.debug import DebugScreen
from raftlab.tui.starting import watch_screen
from raftlab.tui.watch import WatchScreen
from tests.tui.screens import SMALL, given, picture_on, recorded, showing, watching, words_on


async def test_a_node_is_crashed_and_restarted() -> None:
    async with showing(watching) as (app, pilot):
        await pilot.press("c", "2", "r")
        await pilot.pause()

        assert given(app) == [Crash("n2"), Restart("n2")]


async def test_the_leader_is_offered_first() -> None:
    async with showing(watching) as (app, pilot):
        assert isinstance(app.screen, WatchScreen)
        leader = app.screen.cluster().leader()
        assert leader is not None
        await pilot.press("c", "enter")
        await pilot.pause()

        assert given(app) == [Crash(leader.name)]
        assert app.screen.cluster().nodes[leader.name].status is CRASHED


async def test_of_several_crashed_nodes_one_is_chosen_and_others_cant_be() -> None:
    async with showing(watching) as (app, pilot):
        await pilot.press("c", "1", "c", "2", "r")
        await pilot.pause()
        assert isinstance(app.screen, Chooser)

        await pilot.press("3")
        assert isinstance(app.screen, Chooser), "n3 runs: it can't be restarted"
        await pilot.press("2")
        await pilot.pause()
        assert given(app)[-1] == Restart("n2")


async def test_a_value_is_proposed_to_the_leader_or_to_a_node() -> None:
    async with showing(watching) as (app, pilot):
        await pilot.press("p", "enter", "p")
        await pilot.press(*"y", "equals_sign", *"7", "tab", "tab", "tab", "enter")
        await pilot.pause()

        assert [(it.text, it.node) for it in given(app) if isinstance(it, Propose)] == [("x=7", None), ("y=7", "n3")]


async def test_the_network_is_cut_in_two_and_mended() -> None:
    async with showing(watching) as (app, pilot):
        assert isinstance(app.screen, WatchScreen)
        leader = app.screen.cluster().leader()
        assert leader is not None
        other = next(name for name in app.screen.cluster().nodes if name != leader.name)
        await pilot.press("slash", leader.name[1:], other[1:], "enter", "x")
        await pilot.pause()

        cut, heal = given(app)
        assert isinstance(cut, Partition)
        assert set(cut.groups[0]) == {leader.name, other}
        assert heal == Heal()


async def test_only_one_way_is_cut() -> None:
    async with showing(watching) as (app, pilot):
        await pilot.press("slash", "1", "o", "enter")
        await pilot.pause()

        commands = given(app)
        assert len(commands) == 4
        assert all(isinstance(command, SetLink) and command.cut is True for command in commands)


async def test_a_node_is_paused_and_runs_again() -> None:
    async with showing(watching) as (app, pilot):
        await pilot.press("z", "4", "z", "enter")
        await pilot.pause()

        assert given(app) == [Pause("n4"), Resume("n4")]


async def test_escape_leaves_everything_as_it_was() -> None:
    async with showing(watching) as (app, pilot):
        await pilot.press("c", "escape", "p", "escape", "slash", "escape")
        await pilot.pause()

        assert given(app) == []


async def test_acting_in_the_past_changes_what_follows_and_can_be_undone() -> None:
    async with showing(lambda: watch_screen(open_scenario("healthy-cluster"))) as (app, pilot):
        assert isinstance(app.screen, WatchScreen)
        before = app.screen.timeline()
        await pilot.press("right", "right", "right", "c", "1")
        await pilot.pause()
        assert given(app)[-1] == Crash("n1")

        await pilot.press("u")
        assert app.screen.timeline() is before


async def test_the_story_is_played_beat_by_beat_and_the_cluster_lives_on() -> None:
    async with showing(lambda: watch_screen(open_scenario("healthy-cluster")), SMALL) as (app, pilot):
        assert isinstance(app.screen, WatchScreen)
        assert "n1 asks the others for their votes." in picture_on(app)
        end_us = app.screen.timeline().end_us
        await pilot.press("end")
        await pilot.pause()
        assert app.screen.player.show.beats[-1].sentence[:20] in picture_on(app)

        await pilot.press("right", "end")
        assert app.screen.timeline().end_us > end_us


async def test_the_debugger_is_one_key_away_and_so_is_the_way_back() -> None:
    async with showing(watching) as (app, pilot):
        await pilot.press("d")
        await pilot.pause()
        assert isinstance(app.screen, DebugScreen)

        await pilot.press("q")
        await pilot.pause()
        assert isinstance(app.screen, WatchScreen)
        assert "A healthy cluster" in words_on(app)


async def test_a_menu_opens_only_after_the_picture_shows_the_whole_step_of_a_node() -> None:
    player = Player(Lane(recorded()), Show(tell(recorded())))
    async with showing(lambda: WatchScreen(player)) as (_, pilot):
        inside = next(beat for beat in range(len(player.show.beats)) if player.show.is_inside_step(beat))
        player.go(inside)
        await pilot.press("c")

        assert player.beat > inside
        assert not player.show.is_inside_step(player.beat)


async def test_the_help_has_the_heading_keys_only_on_its_frame() -> None:
    async with showing(watching, SMALL) as (app, pilot):
        await pilot.press("question_mark")
        await pilot.pause()

        assert words_on(app).splitlines()[0].strip() == "on this screen"


def test_a_menu_says_in_plain_words_what_a_pre_candidate_is() -> None:
    timeline = Timeline(TraceHeader(VERSION, nodes=("n1", "n2")))
    timeline.append(ClusterCreated(0, None, None, None, ("n1", "n2")))
    timeline.append(BecamePreCandidate(1, "n1", None, None, 1))

    assert node_label(timeline.state(1), "n1") == "◇ n1 wants an election"
