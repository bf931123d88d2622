"""`m`: what can be done to a cluster beside what has a key of its own, down to the command that is given."""

from __future__ import annotations

import pytest

from raftlab.core.commands import (
    ChangeMembers,
    KeepAlive,
    LeaveJoint,
    Propose,
    Read,
    Remove,
    SetClock,
    SetDisk,
    StallDisk,
    TakeSnapshot,
    TransferLeadership,
    Watch,
)
from raftlab.session.actions import next_name
from raftlab.tui.app import RaftlabApp
from raftlab.tui.chooser import Chooser
from raftlab.tui.columns import MembersScreen
from raftlab.tui.learn import LearnScreen
from raftlab.tui.prompt import Prompt
from raftlab.tui.watch import WatchScreen
from tests.tui.screens import SMALL, WIDE, given, showing, watching, words_in, words_on
from tests.tutor.small import play

PLACES = {
    "read": ("1",),
    "read-old": ("2",),
    "watch": ("3",),
    "transfer": ("4",),
    "members": ("5",),
    "leave-joint": ("6",),
    "snapshot": ("7",),
    "disk": ("8",),
    "stall": ("9",),
    # Where nothing is joint and no lease yet, those two are passed over.
    "clock": ("up", "up", "up", "enter"),
    "remove": ("up", "up", "enter"),
    "histories": ("up", "enter"),
}
"""The keys that choose an action."""


def line(app: RaftlabApp, text: str) -> str:
    return next(it for it in words_on(app).splitlines() if text in it)


@pytest.mark.parametrize(
    ("action", "keys", "command"),
    [
        ("read", ("6", "enter"), Read("x")),
        ("read", ("3", "y", "enter"), Read("y", "n3")),
        ("read-old", ("1", "enter"), Read("x", "n1", "serializable")),
        ("watch", ("2", "x", "asterisk", "enter"), Watch("x*", "n2")),
        ("transfer", ("3",), TransferLeadership("n3")),
        ("members", ("5", "5", "enter"), ChangeMembers(("n1", "n2", "n3", "n4"))),
        ("snapshot", ("2",), TakeSnapshot("n2")),
        ("disk", ("2", "enter"), SetDisk("n2", fsync_us=20_000)),
        ("disk", ("2", "3", "0", "enter"), SetDisk("n2", fsync_us=30_000)),
        ("stall", ("2", "9", "0", "enter"), StallDisk("n2", 90_000)),
        ("stall", ("2", "2", "s", "enter"), StallDisk("n2", 2_000_000)),
        ("clock", ("2", "9", "8", ".", "5", "percent_sign", "enter"), SetClock("n2", 985_000)),
        ("remove", ("5",), Remove("n5")),
    ],
)
@pytest.mark.sample
async def test_an_action_ends_in_its_command(action: str, keys: tuple[str, ...], command: object) -> None:
    async with showing(watching) as (app, pilot):
        await pilot.press("m", *PLACES[action])
        await pilot.pause()
        await pilot.press(*(key if key != "." else "full_stop" for key in keys))
        await pilot.pause()

        assert given(app) == [command]


async def test_what_cant_be_done_is_shown_with_the_reason_and_cant_be_chosen() -> None:
    async with showing(watching) as (app, pilot):
        await pilot.press("m")
        await pilot.pause()

        assert "there is only one list of voters" in line(app, "leave joint")
        assert "there is no lease" in line(app, "keep a lease")
        await pilot.press("6")
        assert isinstance(app.screen, Chooser)


async def test_without_a_leader_there_is_nobody_to_ask() -> None:
    async with showing(lambda: watching(10_000)) as (app, pilot):
        await pilot.press("m")
        await pilot.pause()

        assert "needs a leader" in line(app, "hand over")
        assert "this action needs a leader" in line(app, "change the membership")
        assert "no node can do this now" in line(app, "take a snapshot")
        assert "A disk saves nothing for a while." in line(app, "stop a disk")


async def test_who_leads_and_who_is_crashed_says_why_it_cant_be_chosen() -> None:
    async with showing(watching) as (app, pilot):
        assert isinstance(app.screen, WatchScreen)
        leader = app.screen.cluster().leader()
        assert leader is not None
        await pilot.press("m", "4")
        await pilot.pause()
        assert "is the leader already" in line(app, f"{leader.name} leader")
        await pilot.press("escape", "c", "5", "m", "7")
        await pilot.pause()

        assert "doesn't run" in line(app, "n5 crashed")


async def test_a_wish_that_is_refused_keeps_the_line_open_and_says_why() -> None:
    async with showing(watching) as (app, pilot):
        await pilot.press("m", *PLACES["clock"], "1")
        await pilot.pause()
        await pilot.press("0", "enter")
        await pilot.pause()
        assert isinstance(app.screen, Prompt)
        assert "can't simulate this clock speed" in str(app.screen.query_one("#prompt-hint").render())

        await pilot.press("f", "enter")
        await pilot.pause()
        assert "is not a speed" in str(app.screen.query_one("#prompt-hint").render())
        await pilot.press("escape")
        assert given(app) == []


async def test_a_lease_is_kept_alive() -> None:
    async with showing(watching) as (app, pilot):
        assert isinstance(app.screen, WatchScreen)
        app.screen.give(Propose("lease grant L1 10s"))
        await pilot.press("end")
        await pilot.press("m", *("up",) * 3, "enter")
        await pilot.pause()
        await pilot.press("enter")
        await pilot.pause()

        assert given(app)[1:] == [KeepAlive("L1")]


async def test_escape_at_any_window_leaves_everything_as_it_was() -> None:
    async with showing(watching) as (app, pilot):
        await pilot.press("m", "escape", "m", "4", "escape", "m", "8", "1", "escape", "m", "5", "escape")
        await pilot.pause()

        assert given(app) == []


# -- members ---------------------------------------------------------------------------------------------------------


async def test_a_server_joins_as_a_learner_and_gets_a_vote_later() -> None:
    async with showing(watching) as (app, pilot):
        assert isinstance(app.screen, WatchScreen)
        await pilot.press("m", "5", "a", "space", "enter")
        await pilot.pause()
        assert given(app) == [ChangeMembers(("n1", "n2", "n3", "n4", "n5"), ("n6",))]

        await pilot.press("end")
        await pilot.press("m", "5", "6", "enter")
        await pilot.pause()
        assert given(app)[1] == ChangeMembers(("n1", "n2", "n3", "n4", "n5", "n6"))


async def test_a_joint_configuration_stays_until_it_is_told_to_be_left() -> None:
    async with showing(watching) as (app, pilot):
        assert isinstance(app.screen, WatchScreen)
        await pilot.press("m", "5", "5", "s")
        await pilot.pause()
        assert "stay in the joint configuration" in " ".join(words_on(app).split())
        await pilot.press("enter")
        await pilot.pause()
        await pilot.press("end")
        await pilot.press("m", "6")
        await pilot.pause()
        await pilot.press("end")

        asked, left = given(app)
        assert asked == ChangeMembers(("n1", "n2", "n3", "n4"), ("n5",), "joint", "explicit")
        assert left == LeaveJoint()
        leader = app.screen.cluster().leader()
        assert leader is not None
        assert (leader.config.outgoing, leader.config.learners) == ((), ("n5",))


async def test_one_at_a_time_is_asked_for() -> None:
    async with showing(watching) as (app, pilot):
        await pilot.press("m", "5", "5", "5", "w", "w", "enter")
        await pilot.pause()

        assert given(app) == [ChangeMembers(("n1", "n2", "n3", "n4"), mode="single")]


async def test_nothing_is_asked_for_before_something_is_changed_or_when_nobody_is_left() -> None:
    async with showing(watching) as (app, pilot):
        await pilot.press("m", "5", "enter")
        await pilot.pause()
        assert isinstance(app.screen, MembersScreen)
        assert "You have not changed anything yet" in words_on(app)

        await pilot.press(*"1122334455", "enter")
        await pilot.pause()
        assert isinstance(app.screen, MembersScreen)
        assert "a cluster without voters can't commit anything" in words_on(app)


async def test_a_new_server_can_be_taken_back_and_there_is_no_room_for_a_tenth() -> None:
    async with showing(watching) as (app, pilot):
        await pilot.press("m", "5", "a", "space", "space")
        await pilot.pause()
        assert "n6" not in words_on(app)

        await pilot.press(*"aaaaa")
        await pilot.pause()
        assert "n9 new" in words_on(app)
        assert "n10" not in words_on(app)


def test_names_are_not_given_twice() -> None:
    assert next_name(["n1", "n3", "leader"]) == "n4"
    assert next_name(["a", "b"]) == "n1"


# -- answers ---------------------------------------------------------------------------------------------------------


async def test_the_story_tells_what_a_read_is_answered() -> None:
    async with showing(watching) as (app, pilot):
        assert isinstance(app.screen, WatchScreen)
        await pilot.press("m", "1", "2", "enter")
        await pilot.pause()

        assert any("n2" in beat.sentence and "answers" in beat.sentence for beat in app.screen.player.show.beats)


# -- where it is offered ---------------------------------------------------------------------------------------------


@pytest.mark.parametrize("size", [WIDE, SMALL], ids=str)
async def test_all_of_it_fits_on_the_screen(size: tuple[int, int]) -> None:
    async with showing(watching, size) as (app, pilot):
        await pilot.press("m")
        await pilot.pause()
        assert "more" not in words_in(app, "#box-lines")
        assert "esc: close" in words_in(app, "#box-foot")
        assert "…" not in words_in(app, "#box-lines")

        await pilot.press("5", "a", "a", "a", "a", "w", "6")
        await pilot.pause()
        assert "enter: send the change" in words_in(app, "#box-lines")


async def test_a_lesson_offers_what_its_step_allows() -> None:
    lesson = play(at="crash-one")
    async with showing(lambda: LearnScreen(lesson)) as (app, pilot):
        await pilot.press("m")
        await pilot.pause()

        assert isinstance(app.screen, LearnScreen), "this step allows nothing that stands there"


async def test_the_footer_names_reading_if_there_are_two_ways_to_read() -> None:
    lesson = play(at="crash-one")
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(type(lesson), "allowed", frozenset({"read"}))
        async with showing(lambda: LearnScreen(lesson)) as (app, _):
            assert "m read a value" in words_on(app)


async def test_a_lesson_that_is_about_more_offers_only_that(monkeypatch: pytest.MonkeyPatch) -> None:
    lesson = play(at="crash-one")
    monkeypatch.setattr(type(lesson), "allowed", frozenset({"read", "snapshot"}))
    async with showing(lambda: LearnScreen(lesson)) as (app, pilot):
        await pilot.press("m")
        await pilot.pause()

        assert "normal read" in words_on(app)
        assert "take a snapshot" in words_on(app)
        assert "hand over" not in words_on(app)
