"""In a small terminal, a lesson shows what the learner needs now, and offers only keys that work."""

from __future__ import annotations

import asyncio
import re
from types import SimpleNamespace
from unittest.mock import Mock

import pytest

from raftlab.core.commands import Crash, Partition, Propose, Restart, SetClock, SetTimer
from raftlab.scene.cells.canvas import CROWN
from raftlab.session.lesson.play import LessonPlay
from raftlab.tui.cells import REVERSE
from raftlab.tui.demo import DemoScreen
from raftlab.tui.learn import LearnScreen
from raftlab.tui.reading_pause import ReadingPause
from raftlab.tui.task import step_parts
from raftlab.tutor.library import open_lesson
from raftlab.tutor.progress import Progress
from tests.tui.screens import SMALL, WIDE, given, picture_on, showing, words_in, words_on
from tests.tui.test_task_keys import screen_at


@pytest.mark.parametrize(("lesson", "step"), [("a-real-outage", 2), ("cost", 2)])
async def test_n_stops_at_the_explanation(lesson: str, step: int) -> None:
    screen = screen_at(lesson, step)
    async with showing(lambda: screen, SMALL) as (_, pilot):
        await pilot.press("2", "enter")
        assert screen.show.is_playing

        await pilot.press("n")
        assert screen.play.index == step - 1
        assert screen.controls.reply()

        await pilot.press("n")
        assert screen.play.index == step


@pytest.mark.sample
@pytest.mark.parametrize("key", ["n", "enter"])
@pytest.mark.parametrize(
    ("lesson", "step", "keys"),
    [("partition-recovery", 8, "2 enter"), ("raft-and-paxos", 5, "s"), ("cost", 2, "2 enter n")],
)
async def test_a_quick_key_does_not_skip_an_explanation_that_has_just_appeared(
    monkeypatch: pytest.MonkeyPatch, lesson: str, step: int, keys: str, key: str
) -> None:
    now_s = 0.0
    monkeypatch.setattr("raftlab.tui.reading_pause.monotonic", lambda: now_s)
    monkeypatch.setattr("raftlab.tui.reading_pause.NOTICE_S", 3600)
    screen = screen_at(lesson, step)
    async with showing(lambda: screen, SMALL) as (app, pilot):
        await pilot.press(*keys.split(), key)
        assert screen.play.index == step - 1
        assert "Too fast." in words_in(app, "#keys")

        now_s = 2.0
        await pilot.press(key)
        assert screen.play.index == step


async def test_the_last_line_offers_enter_only_while_it_works(monkeypatch: pytest.MonkeyPatch) -> None:
    now_s = 0.0
    monkeypatch.setattr("raftlab.tui.reading_pause.monotonic", lambda: now_s)
    monkeypatch.setattr("raftlab.tui.reading_pause.NOTICE_S", 3600)
    screen = screen_at("figure-8", 1)
    async with showing(lambda: screen, SMALL) as (app, pilot):
        await pilot.press(*["enter"] * 30)
        assert "enter" not in words_in(app, "#keys")
        assert "Too fast." in words_in(app, "#keys")

        now_s = 2.0
        while "enter" not in words_in(app, "#keys"):  # A timer ends the pause, without any key.
            await pilot.pause(0.05)
        assert "enter next step" in words_in(app, "#keys")


@pytest.mark.parametrize("key", ["enter", "up"])
async def test_the_next_key_removes_the_notice_about_a_quick_key(monkeypatch: pytest.MonkeyPatch, key: str) -> None:
    now_s = 0.0
    monkeypatch.setattr("raftlab.tui.reading_pause.monotonic", lambda: now_s)
    monkeypatch.setattr("raftlab.tui.reading_pause.NOTICE_S", 3600)
    async with showing(lambda: screen_at("partition-recovery", 8), SMALL) as (app, pilot):
        await pilot.press("2", "enter", "enter")
        now_s = 60.0
        while "enter next step" not in words_in(app, "#keys"):
            await pilot.pause(0.05)
        assert "Too fast. Read and press again." in words_in(app, "#keys")

        await pilot.press(key)
        assert "Too fast." not in words_in(app, "#keys")


async def test_the_notice_about_a_quick_key_goes_away_by_itself(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("raftlab.tui.reading_pause.monotonic", lambda: 0.0)
    monkeypatch.setattr("raftlab.tui.reading_pause.NOTICE_S", 0.01)
    screen = screen_at("partition-recovery", 8)
    async with showing(lambda: screen, SMALL) as (app, pilot):
        await pilot.press("2", "enter", "enter")
        assert screen.pause.hides_enter

        async with asyncio.timeout(20):
            while "Too fast." in words_in(app, "#keys"):
                await pilot.pause(0.05)


def test_the_timer_of_an_old_notice_does_not_remove_the_new_notice(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("raftlab.tui.reading_pause.monotonic", lambda: 0.0)
    old, end_of_pause, new = Mock(), Mock(), Mock()
    pause = ReadingPause(Mock(set_timer=Mock(side_effect=[old, end_of_pause, new])))
    pause.begin()

    pause.swallow_key()
    pause.swallow_key()

    assert [it.stop.called for it in (old, end_of_pause, new)] == [True, False, False]


async def test_an_answered_question_stays_with_the_chosen_option() -> None:
    async with showing(lambda: screen_at("partition-recovery", 8), SMALL) as (app, pilot):
        await pilot.press("2", "enter")

        rows = [row.strip() for row in words_in(app, "#text").splitlines()]
        at = next(place for place, row in enumerate(rows) if row.startswith("Right."))
        assert rows[at - 2].startswith("Which clients know whether their request has succeeded or failed?")
        assert rows[at - 1] == "2  ✓ Alice and Bob"


@pytest.mark.sample
@pytest.mark.parametrize(
    ("lesson", "step", "keys", "top"),
    [
        ("exactly-once", 2, "1 enter n", "Alice sends add x 1 again."),
        ("single-server-changes", 4, "1 enter n", "How many voters are in n1's list"),
        ("disks", 4, "s n", "Goal: Get two leaders"),
    ],
)
async def test_a_result_begins_with_its_question_or_goal(lesson: str, step: int, keys: str, top: str) -> None:
    async with showing(lambda: screen_at(lesson, step), SMALL) as (app, pilot):
        await pilot.press(*keys.split())

        assert words_in(app, "#text").strip().startswith(top)


async def test_a_short_table_stays_visible_above_a_long_text() -> None:
    async with showing(lambda: screen_at("uses", 2), SMALL) as (app, _):
        assert "machine B" in words_on(app)
        assert "The best-known user" in words_on(app)


async def test_the_table_shows_the_lists_of_two_leaders_before_and_after_a_change() -> None:
    async with showing(lambda: screen_at("single-server-changes", 6), SMALL) as (app, pilot):
        assert "n2 uses the list (n1 n2 n3 n4)" in " ".join(words_on(app).split())

        await pilot.press("2", "enter", "n")

        assert "n1 uses the list (n1 n3 n4) reaches 2 of 3" in " ".join(words_on(app).split())
        assert "n2 uses the list (n2 n3 n4) reaches 2 of 3" in " ".join(words_on(app).split())
        assert "n2 commits its list" in words_on(app)


async def test_equal_entries_look_equal_and_a_failed_transaction_looks_different() -> None:
    async with showing(lambda: screen_at("uses", 6), SMALL) as (app, _):
        assert words_on(app).count("grant L1 3s") == 3
    async with showing(lambda: screen_at("uses", 9), SMALL) as (app, pilot):
        await pilot.press("s", "n")
        assert words_on(app).count("✗file=alice") == 3


async def test_after_a_wrong_answer_the_question_and_all_options_stay() -> None:
    async with showing(lambda: screen_at("partition-recovery", 9), SMALL) as (app, pilot):
        await pilot.press("1", "enter")

        assert all(it in words_in(app, "#text") for it in ("impossible?", " 1  ", " 4  ", "Not yet."))


async def test_a_long_summary_gets_the_whole_screen() -> None:
    async with showing(lambda: screen_at("raft-and-paxos", 12), SMALL) as (app, _):
        assert not {"↑", "↓"} & set(words_in(app, "#text"))


async def test_tab_shows_the_text_that_the_picture_hides() -> None:
    async with showing(lambda: screen_at("exactly-once", 2), SMALL) as (app, pilot):
        await pilot.press("1", "enter", "n")
        assert "↑" in words_in(app, "#text")

        await pilot.press("tab")
        assert "↑" not in words_in(app, "#text")

        await pilot.press("tab")
        assert "n3" in picture_on(app)


async def test_the_help_lists_no_tab_if_nothing_is_hidden() -> None:
    async with showing(lambda: screen_at("vote-rule", 1), SMALL) as (app, pilot):
        await pilot.press("question_mark")

        assert "other cluster" not in words_in(app, "#box-lines")


async def test_the_key_that_repairs_the_network_stays_after_a_cut() -> None:
    async with showing(lambda: screen_at("vote-rule", 2), SMALL) as (app, pilot):
        await pilot.press("slash", "1", "enter", "n")

        assert "x repair" in words_in(app, "#keys")


@pytest.mark.sample
@pytest.mark.parametrize(
    ("lesson", "step"),
    [
        ("partition-recovery", 9),
        ("disks", 6),
        ("commit", 7),
        *(("partial-partitions", it) for it in (4, 7, 9)),
        *(("reads", it) for it in (2, 5, 9, 10)),
    ],
)
async def test_a_question_about_the_logs_leaves_room_for_them(lesson: str, step: int) -> None:
    async with showing(lambda: screen_at(lesson, step), SMALL) as (app, _):
        assert "to see the picture" not in words_in(app, "#text")


async def test_the_entries_after_a_snapshot_stay_in_the_picture() -> None:
    async with showing(lambda: screen_at("snapshots", 6), SMALL) as (app, pilot):
        await pilot.press("3", "enter", "n")

        assert picture_on(app).count("x=6") == 3


async def test_each_column_above_a_snapshot_has_one_index() -> None:
    async with showing(lambda: screen_at("snapshots", 1), SMALL) as (app, pilot):
        await pilot.press("enter", "n")

        assert "1–8" in picture_on(app)
        assert "1–4" not in picture_on(app)


async def test_an_entry_that_its_text_fills_stays_dashed() -> None:
    async with showing(lambda: screen_at("raft-and-paxos", 8), SMALL) as (app, pilot):
        await pilot.press("tab")

        assert "milk┆" in picture_on(app)


async def test_paxos_has_a_proposer_and_no_candidate() -> None:
    async with showing(lambda: screen_at("raft-and-paxos", 3), SMALL) as (app, _):
        assert "proposer" in words_on(app)
        assert "candidate" not in words_on(app)


@pytest.mark.sample
@pytest.mark.parametrize(
    ("lesson", "step", "wrong", "right"),
    [("quorum-math", 6, "5", "7"), ("final-exam", 25, "3 4 1 3", "3 4 2 3"), ("final-exam", 25, "2 4 2 3", "3 4 2 3")],
)
async def test_after_a_wrong_number_the_field_is_empty(lesson: str, step: int, wrong: str, right: str) -> None:
    screen = screen_at(lesson, step)
    async with showing(lambda: screen, SMALL) as (app, pilot):
        empty_field = screen.play.form("")[0].strip("-* ").replace("`", "")
        await pilot.press(*wrong.split(), "enter")
        assert empty_field in words_in(app, "#text")
        assert f"Your last answer: ✗ {wrong}" in words_in(app, "#text")

        await pilot.press(*right.split(), "enter")
        assert screen.play.passed


@pytest.mark.sample
@pytest.mark.parametrize(
    ("lesson", "step"), [("figure-8", 4), ("a-real-outage", 8), ("reads", 3), ("etcd-from-zero", 3)]
)
@pytest.mark.parametrize("hints", ["", "hhh"])
async def test_in_80_columns_each_key_has_a_label(lesson: str, step: int, hints: str) -> None:
    async with showing(lambda: screen_at(lesson, step), SMALL) as (app, pilot):
        await pilot.press(*hints)

        keys = re.split(r"\s{2,}", words_in(app, "#keys").strip())
        assert [key for key in keys if " " not in key] == []
        assert {"t retry", "? keys"} <= set(keys)


@pytest.mark.parametrize(("demo", "is_shown"), [("lock", False), ("majority", True), ("one-node", False)])
async def test_a_demo_with_revisions_shows_no_commit_index(
    monkeypatch: pytest.MonkeyPatch, demo: str, is_shown: bool
) -> None:
    nodes = {"n1": {"raftState": "StateLeader", "term": 2, "commit": 9}}
    run = SimpleNamespace(nodes=nodes, steps=[], problem="", is_over=False, is_busy=False, stop=lambda: None)
    monkeypatch.setattr("raftlab.tui.demo.DemoRun", lambda _: run)
    async with showing(lambda: DemoScreen(demo), SMALL) as (app, pilot):
        while "term 2" not in words_on(app):  # A timer draws the nodes.
            await pilot.pause(0.05)

        assert ("commit index 9" in words_on(app)) == is_shown


async def test_after_a_wrong_prediction_only_the_right_option_is_highlighted() -> None:
    screen = screen_at("disks", 5)
    async with showing(lambda: screen, SMALL) as (app, pilot):
        assert "Lesson 8: What a node must remember" in words_in(app, "#title")
        await pilot.press("1", "enter", "n")

        starts = [line[0] for line in step_parts(screen.controls)[2] if line]
        assert [(it.text.strip(), bool(it.attributes & REVERSE)) for it in starts] == [("3  ✓", True), ("1  ✗", False)]
        assert words_in(app, "#text").strip().startswith("What happens to the committed x=5?")


def test_no_other_leader_gets_the_request_after_f_is_cut_off() -> None:
    screen = screen_at("figure-7", 4)
    screen.controls.give(Restart("f"))
    screen.controls.give(SetTimer("f", 0))
    while not screen.play.session.state().leaders():
        screen.show.skip()
        screen.show.hold()
    screen.controls.give(Partition((("f",), ("g", "a"))))
    screen.show.finish()

    assert [it.name for it in screen.play.session.state().leaders()] == ["f"]
    assert screen.show.stops_early


async def test_you_can_type_your_own_command_into_a_list_of_commands() -> None:
    async with showing(lambda: screen_at("uses", 9), SMALL) as (app, pilot):
        await pilot.press("p", *"token=2", "enter")

        assert [it.text for it in app.screen.show.play.session.state().nodes["n1"].log][-1] == "token=2"


async def test_the_keys_for_a_hidden_log_appear_as_one_range() -> None:
    async with showing(lambda: screen_at("log-replication", 12), SMALL) as (app, _):
        assert "1-7 send this entry" in words_in(app, "#keys")


async def test_a_log_repair_shows_all_entries_and_names_the_columns() -> None:
    async with showing(lambda: screen_at("log-replication", 3), SMALL) as (app, _):
        rows = [row.split() for row in words_in(app, "#cluster0").splitlines()]

        assert ["node", "entry", "1", "2", "3", "4", "5"] in rows


async def test_the_goal_stays_visible_when_an_animation_takes_lines_from_the_text() -> None:
    async with showing(lambda: screen_at("uses", 9), SMALL) as (app, pilot):
        await pilot.press("p", "enter")

        assert "Goal:" in words_in(app, "#text")


@pytest.mark.parametrize(
    ("lesson", "step", "keys", "top"),
    [
        ("reads", 3, "p enter n", "Now cause a stale read"),
        ("single-server-changes", 2, "slash 1 enter n", "Make two leaders commit"),
        ("single-server-changes", 2, "slash 1 enter", "First cut n2 and n3 off"),
    ],
)
async def test_while_you_act_the_task_begins_with_a_whole_paragraph(
    lesson: str, step: int, keys: str, top: str
) -> None:
    async with showing(lambda: screen_at(lesson, step), SMALL) as (app, pilot):
        await pilot.press(*keys.split())

        assert words_in(app, "#text").strip().startswith(top)


@pytest.mark.parametrize(("lesson", "step", "keys"), [("single-server-changes", 2, ""), ("disks", 4, "c 2 space")])
async def test_the_last_line_offers_space_while_the_run_waits(lesson: str, step: int, keys: str) -> None:
    async with showing(lambda: screen_at(lesson, step), SMALL) as (app, pilot):
        await pilot.press(*keys.split())

        assert "space play" in words_in(app, "#keys")


async def test_a_long_vote_request_keeps_its_term() -> None:
    async with showing(lambda: screen_at("a-real-outage", 4), SMALL) as (app, _):
        assert "sent MsgVote request to n3 at term 4" in words_on(app)


@pytest.mark.parametrize(("keys", "moves"), [("p escape", True), ("space p escape", False)])
async def test_a_closed_dialog_leaves_the_animation_as_it_was(keys: str, moves: bool) -> None:
    screen = screen_at("uses", 9)
    async with showing(lambda: screen, SMALL) as (_, pilot):
        await pilot.press("p", "enter", *keys.split())

        assert screen.show.paused is not moves


@pytest.mark.sample
@pytest.mark.parametrize(
    ("lesson", "step", "key"),
    [("split-votes", 5, "o"), ("tuning", 6, "m"), ("uses", 9, "p"), ("partition-recovery", 4, "slash")],
)
async def test_a_dialog_covers_neither_the_task_nor_its_table(lesson: str, step: int, key: str) -> None:
    screen = screen_at(lesson, step)
    async with showing(lambda: screen, SMALL) as (app, pilot):
        await pilot.press(key)
        await pilot.pause()

        dialog = app.screen.query_one(".box, .foot").region
        assert not any(dialog.overlaps(it.region) for it in screen.query("#text, #tables"))


async def test_in_a_wide_window_a_dialog_stays_beside_the_text() -> None:
    screen = screen_at("single-server-changes", 2)
    async with showing(lambda: screen, (124, 28)) as (app, pilot):
        await pilot.press("m")
        await pilot.pause()

        assert not app.screen.query_one(".box").region.overlaps(screen.query_one("#text").region)


async def test_in_a_large_window_the_list_of_nodes_leaves_the_commit_indexes_visible() -> None:
    screen = screen_at("commit", 4)
    async with showing(lambda: screen, (140, 45)) as (app, pilot):
        row = next(line for line in words_on(app).splitlines() if "n1: 1  n2: 1  n3: 1" in line)
        first_column = screen.query_one("#tables").region.x + row.index("n1: 1")
        await pilot.press("c")
        await pilot.pause()

        assert app.screen.query_one(".box").region.right <= first_column


async def test_in_a_large_window_a_dialog_stays_below_the_logs() -> None:
    async with showing(lambda: screen_at("joint-consensus", 6), (140, 45)) as (app, pilot):
        last_log = max(y for y, line in enumerate(words_on(app).splitlines()) if "┆old+new┆" in line)
        await pilot.press("slash")
        await pilot.pause()

        assert app.screen.query_one(".box").region.y > last_log


async def test_without_room_for_a_border_a_bar_marks_the_text() -> None:
    async with showing(lambda: screen_at("partition-recovery", 3), SMALL, with_frames=True) as (app, _):
        rows = [it.text for it in app.screen._compositor.render_strips()]

        assert any(it.startswith("┃ We go back") for it in rows)


async def test_a_double_enter_does_not_skip_the_summary(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("raftlab.tui.reading_pause.monotonic", lambda: 0.0)
    screen = screen_at("disks", 8)
    async with showing(lambda: screen, SMALL) as (app, pilot):
        await pilot.press("1", "enter")
        screen.pause.end()  # The learner has read the explanation.
        await pilot.press("enter", "enter")

        assert app.screen is screen
        assert screen.controls.is_over


@pytest.mark.parametrize("moved", ["", "12345"])
async def test_a_cut_with_an_empty_side_says_what_is_wrong(moved: str) -> None:
    async with showing(lambda: screen_at("partition-recovery", 4), SMALL) as (app, pilot):
        await pilot.press("slash", *moved, "enter")
        assert "Each side needs a node." in words_on(app)

        await pilot.press("1")
        assert "Each side needs a node." not in words_on(app)


async def test_a_letter_moves_the_node_with_this_name() -> None:
    async with showing(lambda: screen_at("figure-7", 4), SMALL) as (app, pilot):
        await pilot.press("slash", "f")

        assert "cuts all messages between the two sides" in words_on(app)


async def test_a_node_that_the_leader_only_reaches_has_no_tick() -> None:
    screen = screen_at("partition-recovery", 4)
    async with showing(lambda: screen, SMALL) as (app, pilot):
        await pilot.press("x")
        screen.hold()
        await pilot.pause()

        assert "reaches 4 of 5" in words_on(app)
        assert "✓" not in words_on(app)


@pytest.mark.sample
@pytest.mark.parametrize(
    ("lesson", "step", "keys", "expected"),
    [
        ("why-logs", 1, "enter n", "┆tea=2┆"),
        ("log-replication", 12, "s n", "its old log t1 t1 t1 t1 × t1 × t1"),
        ("single-server-changes", 4, "s enter enter enter", "n1 uses the list (n1 n2 n3 n4)"),
        ("joint-consensus", 10, "s enter", "reaches 4 of 4 old, 3 of 3 new n2"),
        ("snapshots", 5, "", "· gone"),
        ("joint-consensus", 9, "s n", "(n4)"),
        ("reads", 7, "2 enter", "n2 can't vote 5 to 305 ms"),
        ("raft-and-paxos", 8, "", "3 of 5 promised ballot 4"),
        ("etcd-from-zero", 2, "down " * 6 + "e 1 0 0 0 enter", "ETCD_ELECTION_TIMEOUT=1000"),
        ("etcd-from-zero", 2, "e n 7 enter", "ETCD_NAME=n7"),
        ("etcd-from-zero", 2, "e right 7 enter", "ETCD_NAME=n17"),
        ("etcd-from-zero", 6, "s n", "x=1 +n2 x=2"),
        ("log-replication", 11, "s n", "node entry 1 2 3 4"),
        ("snapshots", 3, "", "node …entry 3 4"),
        ("why-logs", 5, "c 1 p enter n", "n2 leads now. Send your value again."),
        ("quorum-math", 4, "slash 4 5 enter c 1 p enter n", "has at least 3 nodes. enter next step"),
        ("odd-node-sizing", 1, "enter n", "3 of 4 nodes have confirmed"),
        ("disks", 4, "c 2 r 1", "You can't choose this now: ♛ n1"),
        ("disks", 3, "", "disk of n2: term 1 voted for n1"),
    ],
)
async def test_the_picture_fits_the_text(lesson: str, step: int, keys: str, expected: str) -> None:
    async with showing(lambda: screen_at(lesson, step), SMALL) as (app, pilot):
        await pilot.press(*keys.split())

        assert expected in " ".join(words_on(app).split())


async def test_a_text_with_the_whole_screen_keeps_its_empty_lines(monkeypatch) -> None:
    screen = screen_at("partition-recovery", 8)
    words = screen.play.words.steps[screen.play.step.id]
    monkeypatch.setattr(words, "text", words.text + "\n\nThis line makes the text too long." * 3)
    async with showing(lambda: screen, SMALL) as (app, _):
        rows = [row.strip() for row in words_in(app, "#text").strip().splitlines()]

        assert rows[-1] == "Press tab to see the picture."
        assert "" in rows[:-2]


async def test_all_options_stay_visible_when_the_window_gets_small() -> None:
    async with showing(lambda: screen_at("partition-recovery", 2), (140, 45)) as (app, pilot):
        await pilot.press("n")  # A remark appears below the options.
        await pilot.resize_terminal(*SMALL)
        await pilot.pause()

        assert "n1 commits it." in words_on(app)


async def test_an_accepted_ballot_is_inside_its_box() -> None:
    async with showing(lambda: screen_at("raft-and-paxos", 8), SMALL) as (app, _):
        assert "┆2  tea" in words_on(app)


async def test_only_one_key_offers_to_start_an_animation() -> None:
    async with showing(lambda: screen_at("single-server-changes", 1), SMALL) as (app, _):
        assert "enter watch" in words_in(app, "KeyLine")
        assert "space" not in words_in(app, "KeyLine")


async def test_your_right_answer_gets_a_tick() -> None:
    async with showing(lambda: screen_at("log-replication", 7), SMALL) as (app, pilot):
        assert "✓" not in words_on(app)
        await pilot.press("2", "enter", "n")
        assert "✓ No. They must match" in words_on(app)


@pytest.mark.sample
@pytest.mark.parametrize(
    ("lesson", "step", "keys", "words", "count"),
    [
        ("odd-node-sizing", 5, "", "round trip: 160 ms", 3),
        ("odd-node-sizing", 5, "1 enter n", "round trip: 20 ms", 1),
        ("figure-7", 1, "1 enter n", "entries 6–7 replaced  e  8", 1),
        ("split-votes", 4, "", "There is no leader.", 2),
        ("split-votes", 4, "", "time left", 2),
        ("partition-recovery", 9, "", "┆t1 x=7┆", 2),
        ("commit", 7, "", "term 1", 4),
        ("commit", 7, "", "▐▄█▄▌", 1),
        ("commit", 7, "question_mark", "delete the last digit", 0),
        ("disks", 4, "c 2 r 1 down", "You can't choose this now", 0),
        ("disks", 4, "c 4 9", "enter: choose", 1),
        ("commit", 11, "question_mark", "show the solution", 0),
        ("odd-node-sizing", 3, "slash 1 2 enter n", "test the cluster with p.", 1),
        ("uses", 7, "1 enter n", "✓lock,file=bob", 3),
        ("uses", 6, "", "✓lock=alice@L1", 3),
        ("a-real-outage", 9, "1 down", "term 2: lease is not expired", 1),
    ],
)
async def test_the_picture_shows_what_the_text_names(lesson: str, step: int, keys: str, words: str, count: int) -> None:
    async with showing(lambda: screen_at(lesson, step), SMALL) as (app, pilot):
        await pilot.press(*keys.split())
        await pilot.pause()

        assert words_on(app).count(words) == count


def test_a_lost_election_also_shows_the_votes_for_the_candidate() -> None:
    show, answers = screen_at("figure-8", 2).show, []
    show.watch()
    while show.is_playing:
        show.tick(500)
        answers.append({it.voter: it.label.split(":")[0] for it in show.players[0].scene().after.arrows()})

    assert {"n2": "yes", "n3": "no", "n4": "no", "n5": "no"} in answers


@pytest.mark.sample
@pytest.mark.parametrize(
    ("lesson", "step", "keys", "texts"),
    [
        ("vote-rule", 2, "h h h p enter n", ["crash n2 (c)", "Hint:", "It is your turn."]),
        ("partition-recovery", 4, "r enter space", ["The animation is paused."]),
        ("partition-recovery", 3, "1 enter", ["s solution", "b back", "q quit"]),
        ("partition-recovery", 3, "1 enter 2 enter", ["1  ✗", "2  ✗"]),
        ("odd-node-sizing", 2, "", ["b back", "q quit"]),
        ("tuning", 4, "", ["b back", "q quit"]),
        ("partial-partitions", 2, "", ["m hand over", "space play", "b back", "q quit"]),
        ("etcd-from-zero", 3, "", ["r start", "b back", "q quit"]),
        ("etcd-from-zero", 6, "", ["c crash", "r start"]),
        ("a-real-outage", 4, "", ["←→ jump", "b back", "q quit"]),
        ("reads", 3, "", ["m read a value", "t retry", "b back", "q quit"]),
        ("odd-node-sizing", 7, "1 enter", ["s solution", "b back"]),
        ("log-replication", 12, "h h h t", ["solution", "b back", "q quit"]),
        ("disks", 4, "", ["e election", "x repair", "space", "h hint", "t retry  b back  q quit  ? keys"]),
        ("figure-8", 4, "", ["e election", "x repair", "h hint", "t retry  b back  q quit  ? keys"]),
        ("partition-recovery", 5, "", ["x repair", "space play", "t retry", "b back", "q quit"]),
        ("partition-recovery", 6, "h h t", ["x repair", "space play", "solution", "b back", "q quit"]),
        ("quorum-math", 6, "s e v e n", ["Type your answer in digits."]),
        ("reads", 6, "n", ["ignores it"]),
        ("split-votes", 4, "2 enter n", ["No node leads yet.", "1 of 3 votes", "has a leader.", "3 of 3 votes"]),
        ("split-votes", 4, "2 enter n n b", ["Last picture: No node leads yet.", "only its own vote."]),
        ("log-replication", 12, "7 6 5 4 n", ["had already accepted a later entry"]),
        ("log-replication", 12, "1 n", ["t retry"]),
        ("cost", 12, "", ["┃ at 30 ms"]),
        ("log-replication", 6, "2 enter", ["The right move is to check entry 3."]),
        ("log-replication", 12, "", ["The follower has refused your heartbeat."]),
        ("joint-consensus", 11, "", [CROWN]),
        ("reads", 4, "2 enter n", ["Bob gets x="]),
    ],
)
async def test_the_screen_keeps_what_the_learner_needs(lesson: str, step: int, keys: str, texts: list[str]) -> None:
    async with showing(lambda: screen_at(lesson, step), SMALL) as (app, pilot):
        await pilot.press(*keys.split())

        assert [it for it in texts if it not in words_on(app)] == []


async def test_a_race_ends_with_the_title_of_the_visible_cluster() -> None:
    async with showing(lambda: screen_at("odd-node-sizing", 5), SMALL) as (app, pilot):
        await pilot.press("1", "enter", "n")

        title = str(app.screen.query_one("#cluster1").border_title)
        assert title == "Four nodes (press tab to see: Three nodes)"
        assert "20 ms later, this leader still waits." in picture_on(app)


def test_the_cursor_goes_back_to_the_start_only_after_a_solved_search() -> None:
    play = screen_at("a-real-outage", 9).play
    start = play.boards[-1]
    play.move("down")
    play.reset()
    assert play.boards[-1] != start

    play.follow(play.step.solution)
    play.reset()
    assert play.boards[-1] == start


async def test_a_finished_lesson_opens_with_its_introduction() -> None:
    progress = Progress()
    progress.lesson("elections").done = True
    play = LessonPlay(*open_lesson("elections"), progress)
    async with showing(lambda: LearnScreen(play), SMALL) as (app, _):
        assert "You have finished this lesson before" in words_on(app)
        assert "↑" not in words_in(app, "#text")


async def test_the_field_for_a_setting_covers_only_the_title_and_the_keys() -> None:
    async with showing(lambda: screen_at("etcd-from-zero", 2), SMALL) as (app, pilot):
        await pilot.press("r", "e")

        assert {y for it in app.screen.children for y in it.region.line_range} == {0, 23}


async def test_while_you_type_the_last_line_offers_only_the_keys_of_the_dialog() -> None:
    screen = screen_at("reads", 9)
    async with showing(lambda: screen, SMALL) as (_, pilot):
        await pilot.press("m", "1")
        assert screen.query_one("#keys").render_line(0).text.strip() == "esc close"
        assert "enter: done" in str(screen.app.screen.query_one("#prompt-hint").render())

        await pilot.press("escape")
        assert "q quit" in screen.query_one("#keys").render_line(0).text


async def test_a_long_text_beside_the_picture_scrolls_from_its_first_line_to_its_last() -> None:
    async with showing(lambda: screen_at("raft-and-paxos", 12), (124, 28)) as (app, pilot):
        at_first = words_on(app)
        await pilot.press(*["pagedown"] * 4)

        assert "This lesson is done." in words_on(app)
        assert "This lesson is done." not in at_first
        assert app.screen.query_one("#text").region.bottom == app.screen.query_one("#keys").region.y
        assert "Paxos decides" in at_first


async def test_the_list_of_commands_leaves_out_what_the_step_does_not_allow() -> None:
    async with showing(lambda: screen_at("etcd-from-zero", 3), SMALL) as (app, pilot):
        await pilot.press("ctrl+p")

        assert "get a hint" in words_on(app)
        assert "crash a node" not in words_on(app)


async def test_a_term_in_a_low_entry_does_not_look_like_an_index() -> None:
    async with showing(lambda: screen_at("commit", 1), SMALL) as (app, pilot):
        await pilot.press("n")
        assert "t5 x=1" in " ".join(words_on(app).split())


async def test_the_label_of_the_terms_can_use_the_last_line_of_the_picture() -> None:
    screen = screen_at("figure-7", 1)
    screen.controls.message = "This long note needs two lines, so the picture gets as few lines as possible. " * 2
    async with showing(lambda: screen, SMALL) as (app, _):
        assert "↑ term" in picture_on(app)


async def test_the_label_of_the_terms_leaves_its_line_to_the_deleted_entries() -> None:
    async with showing(lambda: screen_at("figure-7", 1), SMALL) as (app, pilot):
        await pilot.press("3", "enter", "n")

        assert "×t2" in picture_on(app)
        assert "↑ term" not in picture_on(app)


async def test_a_long_command_and_a_snapshot_have_room_for_their_words() -> None:
    screen = screen_at("exactly-once", 8)
    async with showing(lambda: screen, SMALL) as (app, pilot):
        await pilot.press("2", "enter", "n")

        assert "snapshot 1–6   ✗#2 add x 1" in words_on(app)


async def test_the_menu_starts_at_the_command_that_you_have_just_sent() -> None:
    screen = screen_at("exactly-once", 6)
    async with showing(lambda: screen, SMALL) as (_, pilot):
        await pilot.press("p", *"if x==1 then x=2", "enter", "p", "enter")

    assert [it.text for it in screen.play.session.state().nodes["n1"].log.tail(2)] == ["if x==1 then x=2"] * 2


async def test_the_field_beside_a_list_of_commands_suggests_no_other_command() -> None:
    screen = screen_at("exactly-once", 6)
    async with showing(lambda: screen, SMALL) as (_, pilot):
        await pilot.press("p", "2", *"x=2", "enter", "p", "3", "enter")  # The empty field sends nothing.

    assert [it.text for it in screen.play.session.state().nodes["n1"].log.tail(2)] == ["x=1", "x=2"]


async def test_a_typed_command_keeps_all_its_characters() -> None:
    screen = screen_at("exactly-once", 6)
    async with showing(lambda: screen, SMALL) as (_, pilot):
        await pilot.press("p", *"x=x+1", "enter")

    assert screen.play.session.state().nodes["n1"].log.tail(1)[0].text == "x=x+1"


@pytest.mark.parametrize(
    ("lesson", "step", "keys", "words", "count"),
    [
        ("odd-node-sizing", 1, "", "x=1", 7),
        ("odd-node-sizing", 1, "enter n", "commits x=2", 2),
        ("odd-node-sizing", 5, "1 enter n", "round trip: 160 ms", 3),
        ("partition-recovery", 7, "", "t1 x=1", 10),
    ],
)
async def test_100_columns_show_both_clusters(lesson: str, step: int, keys: str, words: str, count: int) -> None:
    async with showing(lambda: screen_at(lesson, step), (100, 30)) as (app, pilot):
        await pilot.press(*keys.split())

        assert picture_on(app).count(words) == count


async def test_30_lines_have_room_for_the_labels_of_all_keys() -> None:
    screen = screen_at("vote-rule", 2)
    async with showing(lambda: screen, (100, 30)) as (app, pilot):
        await pilot.press("h", "h", "h")
        upper, lower = words_in(app, "#keys").splitlines()
        assert "e election" in upper
        assert all(it in lower for it in ("t retry", "s show the solution", "b back", "q quit", "? keys"))

        await pilot.click("#keys", offset=(lower.index("b back"), 1))
        assert screen.play.index == 0


@pytest.mark.parametrize("first", ["p", "p2"])
async def test_you_can_correct_an_unknown_command(first: str) -> None:
    screen = screen_at("exactly-once", 6)
    async with showing(lambda: screen, SMALL) as (_, pilot):
        await pilot.press(*first, "y", "enter")
        assert not screen.is_active

        await pilot.press(*"=3", "enter")

    assert screen.play.session.state().nodes["n1"].log.tail(1)[0].text == "y=3"


async def test_a_list_of_nodes_takes_a_digit_after_a_wrong_key() -> None:
    screen = screen_at("vote-rule", 2)
    async with showing(lambda: screen, SMALL) as (app, pilot):
        await pilot.press("c", "x")
        assert "First choose a row" in words_on(app)

        await pilot.press("3")
        assert given(app)[-1] == Crash("n3")


async def test_the_screen_asks_for_a_second_s_only_while_it_would_show_the_solution() -> None:
    async with showing(lambda: screen_at("final-exam", 25)) as (app, pilot):
        await pilot.press("s")
        assert "press s again" in " ".join(words_on(app).split())

        await pilot.press("i", "x")
        assert "press s again" not in " ".join(words_on(app).split())
        assert "Type your answer in digits." in words_on(app)


@pytest.mark.parametrize(
    ("lesson", "step", "done", "hint"),
    [
        ("figure-7", 4, 0, "Only a leader"),
        ("figure-7", 4, 3, "Cut f off"),
        ("figure-7", 4, 4, "send a request"),
        ("disks", 4, 0, "second vote"),
        ("disks", 4, 3, "start its election"),
        ("etcd-from-zero", 7, 2, "empty space"),
    ],
)
def test_a_hint_is_about_something_that_is_not_done_yet(lesson: str, step: int, done: int, hint: str) -> None:
    play = screen_at(lesson, step).play
    play.follow(play.step.solution[:done])

    assert hint in str(play.hint())


def test_a_new_try_offers_the_hints_that_the_last_try_has_skipped() -> None:
    play = screen_at("figure-7", 4).play
    play.follow(play.step.solution[:4])
    play.hint()
    assert play.hints_left == 0

    play.reset()
    assert "Only a leader" in str(play.hint())


def test_you_can_still_empty_the_database_after_the_alarm_has_come_back_twice() -> None:
    play = screen_at("etcd-from-zero", 7).play
    for move in ("disarm", "put", "disarm", "put", "del", "compact", "defrag", "disarm", "put"):
        play.move(move)

    assert play.passed


def test_a_write_before_the_new_token_fails_before_the_late_request_arrives() -> None:
    play = screen_at("uses", 9).play
    play.do(Propose("file=bob"))
    play.let_pass(1_000_000)

    assert play.verdict is not None
    assert play.verdict.name == "unprotected"


async def test_a_broken_link_does_not_cross_a_third_node() -> None:
    async with showing(lambda: screen_at("partial-partitions", 2), (140, 45)) as (app, pilot):
        for key in ("m", "2", "enter", "enter", "enter"):
            await pilot.press(key)
            await pilot.pause(0.3)

        assert "▎ n2   5 ▎" in picture_on(app)


async def test_a_leader_with_the_wrong_rule_does_not_wait_for_its_own_term() -> None:
    async with showing(lambda: screen_at("figure-8", 5), (140, 45)) as (app, pilot):
        await pilot.press("enter")

        assert "n1 waits until a majority has confirmed entry 2." in words_on(app)


@pytest.mark.parametrize("size", [SMALL, WIDE])
async def test_a_short_transaction_with_a_lease_shows_that_it_had_a_condition(size: tuple[int, int]) -> None:
    async with showing(lambda: screen_at("uses", 7), size) as (app, _):
        assert picture_on(app).count("✓lock=alice") + picture_on(app).count("if lock") == 3


@pytest.mark.parametrize("size", [SMALL, WIDE])
async def test_a_transaction_whose_condition_was_true_has_a_tick(size: tuple[int, int]) -> None:
    async with showing(lambda: screen_at("uses", 5), size) as (app, pilot):
        await pilot.press("enter", "n")

        assert len(re.findall("✓( if lock|lock=alice)", picture_on(app))) == 3


async def test_the_title_of_a_second_bar_does_not_run_into_the_label_of_a_voter() -> None:
    async with showing(lambda: screen_at("joint-consensus", 2), SMALL) as (app, pilot):
        await pilot.press("2", "enter", "n")

        assert "  n2: old voter" in picture_on(app)
        assert "majority" in picture_on(app)


@pytest.mark.parametrize(("down", "up"), [("down down down", "up up up"), ("pagedown pagedown", "pageup")])
async def test_a_long_table_scrolls_to_its_last_row_and_back(
    monkeypatch: pytest.MonkeyPatch, down: str, up: str
) -> None:
    monkeypatch.setattr("raftlab.tutor.exam._judgement", lambda _: "A good result is 14 or more.")
    last_step = len(open_lesson("final-exam")[0].steps)
    async with showing(lambda: screen_at("final-exam", last_step), SMALL) as (app, pilot):
        first = words_in(app, "#board")
        assert "↓ 2 more" in first

        await pilot.press(*down.split())
        assert "Lesson 24" in words_in(app, "#board")

        await pilot.press(*up.split())
        assert words_in(app, "#board") == first


async def test_the_words_of_a_majority_bar_leave_the_line_of_a_partition_whole() -> None:
    screen, lines = screen_at("exactly-once", 3), set[str]()
    async with showing(lambda: screen, SMALL) as (app, pilot):
        await pilot.press("s")
        while screen.show.is_playing:
            screen._move(1500)
            lines |= {it[:5] for it in words_in(app, "#cluster0").splitlines() if "no connection" in it}

    assert lines == {"  ━━━"}


async def test_enter_after_a_wrong_answer_asks_for_a_new_choice() -> None:
    screen = screen_at("figure-7", 7)
    async with showing(lambda: screen, SMALL) as (app, pilot):
        await pilot.press("1", "enter", "enter")

        assert "Choose an answer first" in words_on(app)
        assert "Not yet." in words_on(app)
        assert screen.play.tries == 1


async def test_enter_works_half_a_second_after_a_result(monkeypatch: pytest.MonkeyPatch) -> None:
    now_s = 0.0
    monkeypatch.setattr("raftlab.tui.reading_pause.monotonic", lambda: now_s)
    screen = screen_at("partition-recovery", 8)
    async with showing(lambda: screen, SMALL) as (app, pilot):
        await pilot.press("2", "enter")
        assert "enter next step" in words_in(app, "#keys")

        now_s = 0.5
        await pilot.press("enter")
        assert screen.play.index == 8


async def test_a_bar_that_is_too_long_for_its_scale_ends_in_dashes() -> None:
    screen = screen_at("reads", 9)
    async with showing(lambda: screen, WIDE) as (app, pilot):
        screen.give(SetClock("n2", 2_000_000))
        await pilot.press("n", "space", "n")

        assert "━━━ ━ ━ ━" in words_in(app, "#tables")
