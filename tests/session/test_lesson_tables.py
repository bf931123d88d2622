"""The tables below a lesson's cluster, the board `table`, and clusters that are like others."""

from __future__ import annotations

import pytest

from raftlab.core.commands import Partition, Propose
from raftlab.core.errors import LessonError
from raftlab.scene.cells import CellDrawing
from raftlab.scene.colours import DARK
from raftlab.scene.sheet import Box
from raftlab.scene.tables import Table
from raftlab.session.lesson.controls import LessonControls
from raftlab.session.lesson.play import LessonPlay
from raftlab.session.lesson.show import LessonShow
from raftlab.tui.learn import LearnScreen
from raftlab.tutor.library import open_lesson
from raftlab.tutor.progress import Progress
from tests.tui.screens import SMALL, showing, words_in
from tests.tutor.small import small

STRUCTURE = """
minutes: 1
clusters:
  five: {nodes: 5, link: {latency: 10ms, jitter: 0ms}, script: [{at: 0s, timer: {node: n1, after: 1ms}}]}
  three: {like: five, nodes: 3}
boards: {words: {table: [{rows: [[a], [{bad: b}]]}, {say: Two}, {say: Three, point: 2}]}}
steps:
  - watch: look
    show: [three, words]
    tables: {TABLES}
    do: [{wait: 100ms}]
    then: [{wait: 1ms}, ACTIONS]
    until: seconds > 0.3
"""
TEXT = "# T\nWhy?\n## clusters\n### five\n5\n### three\n3\n### words\nW\n## look\n" + "Look. " * 200 + "\n### goal\nG\n"


def play(tables: str, actions: str, structure: str = STRUCTURE) -> LessonPlay:
    return LessonPlay(*small(structure.replace("TABLES", tables).replace("ACTIONS", actions), TEXT), Progress())


def words(show: LessonShow) -> str:
    return " ".join(word for row in show.tables() for box in row for word in box.text.split())


@pytest.mark.parametrize(
    ("tables", "actions", "expected"),
    [
        ("values: [x]", "{crash: n3}, {propose: x=1}", "x on n1: 1 n2: 1 n3: down"),
        ("timers: [n1, n2, n9]", "{wait: 198ms}, {crash: n2}", "time left n1: no timer n2: down n9: none"),
        ("timers: [n2]", "{pause: n2}", "time left n2: paused"),
        ("values: [x]", "{crash: n3}", "x on n1: none n2: none n3: down"),
        ("disks: [n1, n2]", "{disk: {node: n2, fsync: 20ms}}", "disks n1: 0 ms n2: 20 ms"),
        ("round-trips: [n1, n2 in Rome]", "{wait: 1ms}", "round trips n1: leader n2: 20 ms"),
        ("keys: [x]", "{propose: lease grant L 2s}, {propose: x=1 @L}", "x = 1 lease L: 1.8 s left"),
        (
            "keys: [x]",
            "{propose: lease grant L 100ms}, {propose: x=1 @L}, {wait: 60ms}, {crash: n2}, {crash: n3}",
            "x = 1 lease L: it ends now",
        ),
        ("voters: [n3, n4]", "{crash: n3}", "n3 down n4 has no list of voters"),
        (
            "voters: [n1, n2]",
            "{partition: [[n1], [n2, n3]]}, {members: [n1, n2]}",
            "n1 uses old (n1 n2 n3) + new (n1 n2) reaches 1 of 3 old, 1 of 2 new "
            "n2 uses the list (n1 n2 n3) reaches 2 of 3",
        ),
        (
            "hears: [n1, n2, n3]",
            "{crash: n3}, {link: {from: n1, to: n2, cut: true}}",
            "n1 can hear n2 n2 can hear no node n3 doesn't run",
        ),
        ("sessions: [you]", "{propose: {text: x=1, retry: 1s}}", "n3: #1"),
        ("clients: [you]", "{propose: if x==1 then x=2}", "condition false (20 ms)"),
        ("clients: [you]", "{propose: {text: x=1, node: n2}}", "x=1 → n2 refused (at once)"),
        ("clients: [you, you]", "{propose: x=1}, {wait: 50ms}, {read: {key: x}}", "(20 ms) read x → n1 got 1"),
        ("clients: [you, you]", "{wait: 1ms}", "you haven't sent a request yet no second request yet"),
        ("clients: [Bob, Bob]", "{wait: 1ms}", "Bob no request yet no second request yet"),
        ("sessions: [you]", "{propose: {text: add x 4, retry: 1s}}", "n3: #1 (result 4)"),
        ("clients: [you], timeout: 15ms", "{propose: x=1}", "timeout (15 ms)"),
    ],
)
def test_a_table_shows_the_result_only_after_the_picture(tables: str, actions: str, expected: str) -> None:
    show = LessonShow(play(tables, actions))
    before = words(show)
    show.watch()
    assert words(show) == before or "→ n1 no answer yet" in words(show)
    show.finish()
    assert expected in words(show)


def test_a_client_is_not_done_before_the_beat_of_the_commit() -> None:
    show = LessonShow(play("clients: [you]", "{propose: x=1}"))
    show.watch()
    while show.is_playing and "done" not in words(show):
        show.skip()
    assert show.players[0].show.beats[show.players[0].beat].kind == "entry.commit"


def test_a_client_has_waited_until_the_time_on_the_clock_while_a_winner_counts_its_votes() -> None:
    show = LessonShow(LessonPlay(*open_lesson("exactly-once"), Progress(), "again"))

    show.answer("2")

    scene = show.players[0].scene()
    assert (scene.sentence, scene.clock_times[1]) == ("n2 counts its votes.", "0.802")
    assert "no answer for 481 ms" in words(show)


async def test_a_table_stays_when_a_long_text_fills_a_small_screen() -> None:
    async with showing(lambda: LearnScreen(play("keys: [x]", "{propose: x=1}")), SMALL) as (app, pilot):
        await pilot.pause()
        assert "no such key" in words_in(app, "#tables")


def test_a_table_of_words_shows_each_page_and_keeps_its_rows() -> None:
    two, three = (it.sheet() for it in play("", "{wait: 1s}").boards[0].move("page", "3"))
    assert (two.sentence, three.cursor, three.rows[1][0].look) == ("Two", 1, "bad")


def test_only_a_table_of_the_step_can_come_later() -> None:
    with pytest.raises(LessonError, match="this step has no table 'sessions'"):
        play("values: [x], later: [sessions]", "{wait: 1ms}")


def test_a_cluster_can_only_be_like_one_above_it() -> None:
    with pytest.raises(LessonError, match="there is no 'three' with keys and values"):
        play("", "{wait: 1s}", STRUCTURE.replace("like: five", "like: three"))


def test_a_time_of_0_ms_has_an_empty_bar() -> None:
    lesson = play("disks: [n1]", "{disk: {node: n1, fsync: 20us}}")
    lesson.conclude()
    timeline = lesson.session.timeline

    *_, (_, bar) = Table("disks", ("n1",)).rows(timeline, len(timeline) - 1, heading=True)

    assert bar == Box("0 ms", "bar", 1, 0)


async def test_the_table_behind_a_window_shows_the_state_that_the_command_will_act_on() -> None:
    screen = LearnScreen(LessonPlay(*open_lesson("single-server-changes"), Progress(), "two-majorities"))
    async with showing(lambda: screen) as (app, _):
        screen.show.do(Partition((("n2", "n3"), ("n1", "n4", "n5"))))

        screen.hold()

        assert "reaches 1 of 3 voters" in words_in(app, "#tables")


def test_the_table_shows_a_cut_as_soon_as_the_caption_counts_the_voters() -> None:
    show = LessonShow(LessonPlay(*open_lesson("single-server-changes"), Progress(), "two-majorities"))
    show.do(Partition((("n2", "n3"), ("n1", "n4", "n5"))))
    assert not show.players[0].scene().reason

    show.tick(700)

    assert "1 of 3 voters" in show.players[0].scene().reason
    assert "reaches 1 of 3 voters" in words(show)


@pytest.mark.parametrize(
    ("tables", "command", "label"),
    [
        ("sessions: [you]", "{text: add x 1, retry: 1s}", "#1 add x 1"),
        ("keys: [x]", "if file missing then file=alice", "file=alice"),
        ("keys: [x]", "lease grant L1 3s", "grant L1"),
    ],
)
def test_a_box_shows_what_the_table_is_about(tables: str, command: str, label: str) -> None:
    show = LessonShow(play(tables, f"{{propose: {command}}}"))
    show.watch()
    show.finish()

    lines = CellDrawing(78, 13, DARK).draw(show.players[0].scene()).lines()

    assert sum(label in line for line in lines) == 3


def watched(lesson: str, step: str) -> LessonShow:
    show = LessonShow(LessonPlay(*open_lesson(lesson), Progress(), step))
    show.watch()
    return show


@pytest.mark.parametrize(
    ("lesson", "step", "kind", "expected"),
    [
        ("reads", "old-answer", "entry.commit", "Alice x=2 → n2 no answer yet"),
        ("reads", "old-answer", "read.ask", "Bob read x → n1 no answer yet"),
        ("joint-consensus", "remove-leader", "conf.joint", "n1 uses old (n1 n2 n3 n4) + new (n2 n3 n4)"),
        ("joint-consensus", "remove-leader", "conf.new", "n1 uses old (n1 n2 n3 n4) + new (n2 n3 n4)"),
    ],
)
def test_a_table_shows_the_first_picture_of_a_beat(lesson: str, step: str, kind: str, expected: str) -> None:
    show = LessonShow(LessonPlay(*open_lesson(lesson), Progress(), step))
    show.solve()
    player = show.players[0]
    while player.show.beats[player.beat].kind != kind:
        show.skip()

    show.tick(500)

    assert expected in words(show)


def test_a_new_timeout_says_that_running_timers_keep_their_length() -> None:
    show = LessonShow(LessonPlay(*open_lesson("tuning"), Progress(), "first-leader"))

    show.solve()

    assert show.players[0].show.beats[0].reason == "A timer that is already running keeps its old length."


def test_a_table_changes_in_the_same_frame_as_the_entry_in_the_picture() -> None:
    show = watched("tests/data/restarts-lesson", "wrong-entry")
    seen = set()
    while show.is_playing:
        seen.add((show.players[0].scene().nearer.rows[0].log[1].text, "commit index n1: 2" in words(show)))
        show.tick(50)

    assert seen == {("x=20", False), ("x=30", True)}


@pytest.mark.parametrize(
    ("name", "step", "is_refused"),
    [
        ("exactly-once", "safe-command", True),
        ("reads", "provoke", True),
        ("why-logs", "break-one", True),
        ("figure-8", "erase", False),
    ],
)
def test_a_lesson_with_a_table_of_values_refuses_an_unknown_command(name: str, step: str, is_refused: bool) -> None:
    play = LessonPlay(*open_lesson(name), Progress(), step)
    controls = LessonControls(play, lambda: None, lambda: None)

    controls.give(Propose("set x 2"))

    assert ("don't know this command" in controls.remark) == is_refused
    assert ("set x 2" in str([*play.session.timeline.events()])) != is_refused
