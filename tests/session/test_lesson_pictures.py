"""The pictures of the shipped lessons show what their texts speak of."""

from __future__ import annotations

import re
from itertools import combinations
from math import dist
from typing import TYPE_CHECKING
from unittest.mock import Mock

import pytest
from msgspec.structs import replace

from raftlab.content import data_path
from raftlab.core import messages as m
from raftlab.core.commands import (
    ChangeMembers,
    Crash,
    Partition,
    Propose,
    Restart,
    SetClock,
    SetLink,
    SetTimer,
    TransferLeadership,
)
from raftlab.core.log import Log
from raftlab.core.scenario import StoryLine
from raftlab.scene.acts.messages import look_of
from raftlab.scene.cells import CellDrawing
from raftlab.scene.colours import DARK
from raftlab.scene.details.checks import with_check
from raftlab.scene.drawing.frames import Drawing
from raftlab.scene.drawing.messages import draw_message
from raftlab.scene.drawing.painting import Painting
from raftlab.scene.measure import width_of
from raftlab.scene.picture import PRE_ASK
from raftlab.scene.places import WIDE, fitted
from raftlab.scene.shapes import SOLID, Box, Circle, Text
from raftlab.scene.story import status, tell
from raftlab.scene.tables import Table, _round_trips
from raftlab.session.actions import next_value
from raftlab.session.lesson.controls import LessonControls
from raftlab.session.lesson.play import LessonPlay
from raftlab.session.lesson.show import LessonShow
from raftlab.session.lesson.shown_position import result_position
from raftlab.session.lesson.stills import last_committed
from raftlab.session.menus import Menus
from raftlab.tutor import Progress
from raftlab.tutor.library import lesson_names, open_lesson
from raftlab.view.looks import to_the_leader
from tests.scene import shows

if TYPE_CHECKING:
    from collections.abc import Iterator

    from raftlab.scene.scene import Scene


def at(name: str, step: int) -> LessonShow:
    lesson, words = open_lesson(name)
    return LessonShow(LessonPlay(lesson, words, Progress(), lesson.steps[step - 1].id))


def pictures(name: str, step: int) -> list[str]:
    """Return the end of each beat of a step's solution."""
    show = at(name, step)
    show.solve()
    story = show.players[0].show
    scenes = (story.scene(beat, story.result_ms(beat)) for beat in range(len(story.beats)))
    return [" ".join(" ".join(CellDrawing(98, 38, DARK).draw(it).lines()[2:]).split()) for it in scenes]


@pytest.mark.parametrize(
    ("name", "step", "expected"),
    [
        ("why-logs", 5, "tea="),
        ("uses", 6, "missing"),
        ("snapshots", 1, "4 5 6 7 8"),
        ("final-exam", 5, "+n4 +n5"),
        ("single-server-changes", 8, "-n1"),
        ("partition-recovery", 1, "Alice ┈"),
    ],
)
def test_a_step_shows(name: str, step: int, expected: str) -> None:
    assert any(expected in picture for picture in pictures(name, step))


@pytest.mark.parametrize("step", [9, 10])
def test_entries_that_were_committed_before_the_power_failure_are_filled(step: int) -> None:
    rows = at("partial-partitions", step).players[0].show.act(0).end.rows

    assert [[cell.state for cell in row.log] for row in rows] == [["committed"] * count for count in (2, 2, 2, 1, 1)]


def test_the_line_of_a_broken_link_begins_at_the_leader() -> None:
    drawing = Drawing(DARK).painting(replace(at("partial-partitions", 7).players[0].show.act(0).end, working=()))
    line = next(it for it in drawing.shapes() if it.key == "n4 cut")

    assert (line.points[1], line.points[-1]) == (drawing.y["n1"], drawing.y["n4"])


def test_the_cross_of_a_broken_link_is_beside_its_own_follower() -> None:
    (lesson := at("partial-partitions", 6)).solve()
    lesson.finish()
    drawing = Drawing(DARK).painting(lesson.players[0].scene().after)

    ys = next(it for it in drawing.shapes() if it.key == "n3 cut cross").points[1::2]

    assert abs((min(ys) + max(ys)) / 2 - drawing.y["n3"]) < drawing.row_height / 3


@pytest.mark.sample
@pytest.mark.parametrize(("one", "other"), list(combinations(["n1", "n2", "n3", "n4", "n5"], 2)))
def test_after_the_repair_of_a_link_the_map_has_this_link(one: str, other: str) -> None:
    show = at("partial-partitions", 10)
    show.do(SetLink(one, other, both=True, cut=False))
    show.finish()
    last = show.players[0].scene().after
    show.show_still()

    for picture in (last, show.players[0].scene().after):
        assert {tuple(sorted(it)) for it in picture.on_map} == {("n3", "n5"), ("n4", "n5"), (one, other)}


def test_if_most_links_are_broken_the_picture_shows_the_working_links() -> None:
    picture = at("partial-partitions", 7).players[0].scene().after

    assert (picture.broken, picture.working) == ((), tuple((it, "n5") for it in ("n1", "n2", "n3", "n4")))


def test_no_curve_crosses_the_broken_link_of_a_leader_in_a_middle_row() -> None:
    show = at("partial-partitions", 10)
    show.do(SetLink("n1", "n3", both=True, cut=False))
    show.finish()

    assert show.players[0].scene().after.broken == ()


def test_a_small_terminal_says_where_a_log_ends_if_none_of_its_entries_fit() -> None:
    lines = CellDrawing(78, 13, DARK).draw(at("snapshots", 10).players[0].scene()).lines()

    assert "ends at 5" in next(it for it in lines[2:] if "n4" in it)


@pytest.mark.parametrize(
    ("name", "step", "sentence"),
    [("joint-consensus", 2, "n1 has a vote from only 1 of 3 new voters."), ("reads", 1, "Bob has an old value")],
)
def test_a_step_ends_with_the_picture_that_its_explanation_is_about(name: str, step: int, sentence: str) -> None:
    show = at(name, step)
    show.solve()
    show.finish()

    assert show.players[0].scene().sentence.startswith(sentence)


def test_the_lesson_about_the_bug_of_2015_says_which_nodes_disagree() -> None:
    show = at("single-server-changes", 7)
    show.answer("wins")
    show.finish()

    assert show.players[0].scene().sentence.startswith("n1 and n2 have committed different lists")


def test_two_bars_are_on_the_side_of_their_leader() -> None:
    picture = next(it for it in pictures("joint-consensus", 3) if "old voters" in it)
    side = next(it for it in picture.split("━━━ ━━━") if "▐▄█▄▌" in it)

    assert "old voters" in side
    assert "new voters" in side


def test_the_first_candidate_has_the_shortest_timer() -> None:
    assert at("elections", 1).tables()[0][1].text.startswith("n1: 40 ms  n2: 172 ms")


def test_after_a_first_action_it_is_the_learners_turn() -> None:
    show = at("partition-recovery", 4)
    show.do(Restart("n5"))
    assert not show.learners_turn
    show.finish()
    assert show.learners_turn


def test_logs_with_the_same_end_can_differ_if_a_rule_is_off() -> None:
    cluster = at("final-exam", 5).play.session.state().copy()
    cluster.nodes["n2"].log = Log([replace(it, text="x=9") for it in cluster.nodes["n2"].log])

    assert status(cluster) == "n1 leads, but the logs have different entries."


@pytest.mark.parametrize("wait_ms", [115, 240, 260])
def test_the_restarted_nodes_lack_the_entry_however_late_the_leader_has_crashed(wait_ms: int) -> None:
    play = LessonPlay(*open_lesson("commit"), Progress(), "crash-it-now")
    play.do(Propose("x=2"))
    play.let_pass(wait_ms * 1000)
    play.do(Crash("n1"))
    assert play.verdict is not None
    assert play.verdict.right
    play.next()

    play.answer("safe")
    play.conclude()

    nodes = play.session.lanes[0].state().nodes
    assert nodes["n2"].leader in ("n2", "n3")
    assert nodes["n2"].commit_index == nodes["n3"].commit_index == 1


def results(show: LessonShow) -> Iterator[None]:
    """Solve the step, and stop at the result of each beat."""
    show.solve()
    while show.is_playing:
        player = show.players[show.front]
        player.at_ms = player.show.result_ms(player.beat)
        yield
        show.skip()


@pytest.mark.parametrize("name", lesson_names())
def test_only_a_leader_has_no_timer_in_the_table(name: str) -> None:
    for number, step in enumerate(open_lesson(name)[0].steps, 1):
        if any(table.kind == "timers" for table in step.tables):
            for _ in results(show := at(name, number)):
                player = show.players[show.front]
                leaders = {row.name for row in player.show.act(player.beat).end.rows if row.role == "leader"}
                assert set(re.findall(r"(n\d): none", show.tables_of(show.front)[0][1].text)) <= leaders, step.id


def test_in_the_race_the_far_nodes_of_the_slower_cluster_are_never_ahead() -> None:
    for _ in results(show := at("odd-node-sizing", 5)):
        three, four = (it.scene().after.rows[2].log for it in show.players)
        assert len(three) >= len(four)


def test_both_pictures_of_the_race_end_at_the_same_moment() -> None:
    show = at("odd-node-sizing", 5)
    show.solve()
    show.finish()

    three, four = (it.scene() for it in show.players)
    assert three.at_us == four.at_us


def test_a_cut_into_equal_halves_names_both_sides() -> None:
    show = at("odd-node-sizing", 3)
    show.solve()
    assert show.players[0].show.beats[0].sentence == "The network has two halves: n1 and n2 can't reach n3 and n4."


@pytest.mark.parametrize(
    ("name", "step", "votes"),
    [
        ("elections", 1, {"n1": 3}),
        ("elections", 2, {"n1": 3, "n5": 2}),
        ("elections", 9, {"n3": 1}),
        ("split-votes", 1, {"n1": 2, "n4": 2}),
        ("split-votes", 2, {"n1": 1, "n2": 1, "n3": 1}),
        ("split-votes", 4, {"n1": 1, "n2": 1, "n3": 1}),
        ("split-votes", 6, {"n1": 2, "n4": 2}),
    ],
)
def test_the_last_picture_has_the_votes_that_the_explanation_counts(
    name: str, step: int, votes: dict[str, int]
) -> None:
    show = at(name, step)
    show.solve()
    show.finish()
    assert {bar.node: len(bar.counted) for bar in show.players[0].scene().after.bars} == votes


def test_the_picture_shows_how_the_leader_goes_back_in_the_log() -> None:
    show = at("figure-7", 6)
    show.solve()
    story = show.players[0].show
    acts = map(story.act, range(len(story.beats)))
    assert [act.end.lit for act in acts if any(it.kind == "no" for it in act.flights)] == [10, 6]


def texts_in(scene: Scene) -> tuple[set[str], str]:
    """Return the texts of a scene in the window or on the site, and in the terminal."""
    shapes = Drawing(DARK).nodes(scene).still
    return {it.text for it in shapes if isinstance(it, Text)}, "\n".join(CellDrawing(98, 38, DARK).draw(scene).lines())


@pytest.mark.parametrize(
    ("step", "label", "check", "result"),
    [
        (5, "x=5", "entry 4 from term 2?", "No"),
        (8, "x=3", "entry 2 from term 1?", "Yes"),
        (10, "x=2", "entry 1 from term 1?", "Yes"),
    ],
)
def test_a_question_about_a_message_shows_its_check(step: int, label: str, check: str, result: str) -> None:
    asked = at("log-replication", step).players[0].scene()

    assert [it.flight.text for it in asked.flying] == [label]
    assert all(check in it and f"{check} {result}" not in it for it in texts_in(asked))
    next(results(show := at("log-replication", step)))
    assert all(f"{check} {result}" in it for it in texts_in(show.players[0].scene()))


@pytest.mark.parametrize("step", [5, 8])
def test_the_check_covers_no_entry(step: int) -> None:
    next(results(show := at("log-replication", step)))
    boxes = {it.key: it for it in Drawing(DARK).nodes(show.players[0].scene()).still if isinstance(it, Box)}
    check = boxes["check"]
    assert check.y > boxes["check ring"].y + boxes["check ring"].height
    assert all(it.x >= check.x + check.width for key, it in boxes.items() if "deleted" in key)


def test_on_a_phone_the_checked_entries_show_their_terms() -> None:
    scene = at("log-replication", 8).players[0].scene()
    frame = Drawing(DARK, lambda _: fitted(scene.after, is_narrow=True, is_still=True)).nodes(scene)
    assert {"n4 entry 4 2 term", "n5 entry 4 1 term"} <= {it.key for it in frame.still}


@pytest.mark.parametrize(("step", "failed"), [(5, (5,)), (8, (3, 4, 5)), (10, ())])
def test_a_check_shows_the_earlier_steps_of_the_search(step: int, failed: tuple[int, ...]) -> None:
    scene = at("log-replication", step).players[0].scene()

    assert scene.after.check.failed == failed
    assert ("missing" in texts_in(scene)[0]) == bool(failed)


def test_on_a_phone_a_candidate_has_a_label() -> None:
    scene = last_scenes("odd-node-sizing", 4)[0]
    frame = Drawing(DARK, lambda _: fitted(scene.after, is_narrow=True, is_still=True)).nodes(scene)

    assert "n4 label" in {it.key for it in frame.still}


def test_the_check_goes_back_until_an_entry_matches() -> None:
    show, checks = at("log-replication", 4), []
    for _ in range(5):
        show.solve()
        for player in show.players:
            checks += [player.show.act(it).end.check for it in range(len(player.show.beats))]
        show.play.next()
        show.show_still()
    assert [(it.index, it.matches) for it in checks if it] == [(5, False), (4, False), (2, True)]  # 3 is on a board.


def test_a_deletion_highlights_the_conflict_and_still_shows_the_check() -> None:
    show = at("log-replication", 8)
    ends = [show.players[0].scene().after for _ in results(show)]
    assert {(it.lit, it.check.index) for it in ends if it.check} == {(3, 2)}


def test_a_deletion_shows_the_check_at_the_node_that_deletes() -> None:
    story = shows.show("tests/data/stories/one-deletes-one-stores.yaml")
    (drop,) = (place for place, it in enumerate(story.beats) if it.kind == "log.drop")

    assert with_check(story.act(drop), story.beats[drop], story.timeline).end.check.node == "n1"


def test_the_suggested_command_continues_the_log_of_the_leader() -> None:
    assert next_value(at("log-replication", 11).play.session.state()) == "x=3"


def test_an_entry_names_its_term_with_a_word() -> None:
    assert all("term 2" in it for it in texts_in(at("log-replication", 8).players[0].scene()))


def test_the_picture_shows_who_knows_about_a_commit() -> None:
    asked, answered = at("commit", 3).players[0].scene(), last_scenes("commit", 3)[0]

    for scene, indices in (asked, "10000"), (answered, "11100"):
        labels = [it.text for it in Drawing(DARK).nodes(scene).still if it.key.endswith("commit text")]
        assert labels == [f"commit index {it}" for it in indices]


def test_a_commit_does_not_show_that_the_next_beat_skips_an_entry() -> None:
    show = at("exactly-once", 4)
    show.solve()
    story, values = show.players[0].show, show.play.step.tables[0]
    skip = next(number for number, it in enumerate(story.beats) if it.kind == "entry.twice")

    for number, value, is_skipped in (skip - 1, "n2: 0", False), (skip, "n2: 1", True):
        assert value in str(values.rows(story.timeline, result_position(story, number)))
        assert any(it.is_skipped for row in story.act(number).end.rows for it in row.log) == is_skipped


def test_a_caption_names_all_changes_of_entries_that_are_committed_together() -> None:
    show = at("uses", 9)
    show.solve()

    captions = [(it.sentence, it.reason) for it in show.players[0].show.beats]
    assert ("n1 commits entries 2 and 3 together.", "`token` becomes `2`. `file` becomes `bob`.") in captions


def test_a_message_with_a_committed_entry_is_not_dashed() -> None:
    scene = at("log-replication", 10).players[0].scene()
    without_message = replace(scene, flying=())

    in_cells = ("".join(CellDrawing(98, 38, DARK).draw(it).lines()).count("┆") for it in (scene, without_message))
    assert next(in_cells) <= next(in_cells)
    assert draw_message(scene.flying[0].flight, DARK)[0].style == SOLID


@pytest.mark.parametrize(
    ("message", "label"),
    [(m.Heartbeat(1), "heartbeat"), (m.TimeoutNow(1), "election!"), (m.ReadIndex(1), "?"), (m.Proposal(1), "·")],
)
def test_only_a_heartbeat_has_the_label_heartbeat(message: m.Message, label: str) -> None:
    assert look_of(message, "n1", "n2").flight.text == label


def test_the_caption_names_the_old_leader_too() -> None:
    assert at("elections", 8).players[0].scene().sentence == "n2 leads term 2. n1 is the old leader of term 1."


def last_scenes(name: str, step: int) -> list[Scene]:
    """Return the final scene of each cluster in a step's solution."""
    show = at(name, step)
    show.solve()
    show.finish()
    return [it.show.scene(it.beat, it.show.result_ms(it.beat)) for it in show.players]


def test_a_heartbeat_that_brings_a_commit_stays_only_at_its_receiver() -> None:
    assert [it.flight.target for it in last_scenes("commit", 3)[0].flying] == ["n3"]


def test_a_loser_that_the_caption_names_is_not_dimmed() -> None:
    picture = last_scenes("elections", 2)[0].after

    assert not any(it.is_dim for it in picture.rows)


def test_the_caption_of_a_repair_names_the_highlighted_entry() -> None:
    scene = last_scenes("figure-7", 6)[0]

    assert re.findall(r"[Ee]ntry (\d)", scene.reason) == [str(scene.after.lit)]


def test_the_first_step_of_the_course_has_no_bar_and_no_pale_node() -> None:
    for _ in results(show := at("why-logs", 1)):
        picture = show.players[0].scene().after
        assert not picture.bars
        assert not any(it.is_dim for it in picture.rows)


def test_a_commit_does_not_send_an_entry_that_has_already_arrived() -> None:
    show = at("why-logs", 2)
    show.solve()

    assert [it.kind for it in show.players[0].show.act(0).flights] == ["vote"]


def test_both_clusters_of_the_race_show_the_same_time_in_every_frame() -> None:
    show = at("split-votes", 4)
    show.solve()
    while show.is_playing:
        narrow, wide = (it.scene().at_us for it in show.players)
        assert round(narrow, -3) == round(wide, -3)
        show.tick(200)


def test_a_table_changes_together_with_a_picture_without_movement() -> None:
    show = at("split-votes", 4)
    show.solve()
    at_first = show.tables()
    show.skip()

    assert show.tables() == at_first


def test_the_first_lesson_says_node_instead_of_voter() -> None:
    show = at("why-logs", 5)
    for node in ("n1", "n2"):
        show.do(Crash(node))
        assert not any("voter" in it.sentence + it.reason for it in show.players[0].show.beats)
        show.finish()


def test_a_follower_that_commits_too_far_ends_with_wrong_data() -> None:
    show = at("commit", 7)
    show.solve()
    show.finish()

    assert show.tables()[0][1].text.split() == ["n1:", "7", "n2:", "9", "n3:", "9"]


@pytest.mark.parametrize("name", lesson_names()[:6])
def test_the_explanations_of_the_first_lessons_leave_room_for_the_task(name: str) -> None:
    for step, words in open_lesson(name)[1].steps.items():
        assert max(len(it.split()) for it in (words.right, *words.wrong.values())) <= 55, step


def test_the_reply_to_a_lost_command_stays_when_the_learner_skips_the_election() -> None:
    controls = LessonControls(at("why-logs", 5).play, lambda: None)
    controls.give(Crash("n1"))
    controls.give(Propose("tea=6"))

    while controls.show.is_playing:
        controls.enter()

    assert "no leader, so no node" in controls.remark


def test_a_hint_replaces_the_offer_of_a_hint() -> None:
    controls = LessonControls(at("elections", 5).play, lambda: None)
    controls.enter()
    assert "need a hint" in controls.remark

    controls.hint()

    assert "need a hint" not in controls.remark


def test_below_a_hint_the_offer_is_for_another_hint() -> None:
    controls = LessonControls(at("elections", 5).play, lambda: None)
    controls.hint()

    controls.enter()

    assert controls.remark.endswith("For another hint, press h.")


def test_a_failed_try_does_not_ask_to_send_a_refused_request_again() -> None:
    controls = LessonControls(at("etcd-from-zero", 6).play, lambda: None)

    controls.give(Propose("x=3", "n1"))
    controls.show.finish()

    assert controls.has_failed
    assert controls.remark == ""


def test_each_cluster_of_a_race_has_its_own_caption() -> None:
    three, four = last_scenes("odd-node-sizing", 5)

    assert "commits" in three.sentence
    assert "still waits" in four.sentence
    assert "160 ms" in four.reason


def test_the_race_ends_while_the_four_nodes_still_wait() -> None:
    show = at("odd-node-sizing", 5)
    moments = [[it.scene().after for it in show.players] for _ in results(show)]

    assert [[(it.rows[0].log[0].state, it.bars[0].label) for it in pair] for pair in moments[-2:]] == [
        [("waiting", "1 of 3 confirmed"), ("waiting", "1 of 4 confirmed")],
        [("committed", "2 of 3 confirmed"), ("waiting", "2 of 4 confirmed")],
    ]


def test_a_heartbeat_visibly_refills_the_timer_of_each_follower() -> None:
    show = at("elections", 3)

    low, full = ([int(it) for it in re.findall(r"(\d+) ms", show.tables()[0][1].text)] for _ in results(show))

    assert [after > before + 50 for before, after in zip(low, full, strict=True)] == [True] * 4


def test_a_repeated_check_of_a_hidden_log_takes_too_many_messages() -> None:
    show = at("log-replication", 12)

    for index in "77656":
        show.move(f"send {index}")

    assert not show.play.verdict.right
    assert show.board.sheet.rows[-1][0].text == "Messages sent: 5"


def test_a_lucky_guess_does_not_replace_the_search_in_a_hidden_log() -> None:
    show = at("log-replication", 12)

    show.move("send 5")

    assert "but you guessed" in show.play.verdict.words


def test_the_search_in_a_hidden_log_must_begin_at_the_end() -> None:
    show = at("log-replication", 12)

    show.move("send 6")

    assert "You skipped a check" in show.play.verdict.words


def test_an_election_that_the_learner_starts_in_figure_8_plays_to_its_end() -> None:
    show = at("figure-8", 7)

    for command in (Crash("n1"), Restart("n5"), SetTimer("n5", 0)):
        show.do(command)
        show.finish()

    assert not show.stops_early
    assert "n5 has won" in show.play.verdict.words


def test_a_client_finds_no_leader_during_a_handover() -> None:
    show = at("tuning", 7)

    tables = [show.tables() for _ in results(show)][-1]

    assert [box.text for box in tables[0]] == ["c1", "x=5", "found no leader (at once)"]


@pytest.mark.parametrize(
    ("name", "step", "command"),
    [
        ("why-logs", 5, Crash("n1")),
        ("quorum-math", 4, Partition((("n1", "n2"), ("n3", "n4", "n5")))),
        ("odd-node-sizing", 3, Partition((("n1", "n2"), ("n3", "n4")))),
    ],
)
def test_the_lessons_before_the_elections_show_no_term(name: str, step: int, command: Crash | Partition) -> None:
    show = at(name, step)
    show.do(command)
    scenes = []
    while show.is_playing:
        scenes.append(show.players[0].scene())
        show.skip()
    scenes.append(show.players[0].scene())

    assert any(row.role == "candidate" for it in scenes for row in it.after.rows)
    for scene in scenes:
        assert "term" not in scene.sentence + scene.reason
        assert {row.term for row in scene.after.rows} == {1}
        assert not [it for it in Drawing(DARK).nodes(scene).still if it.key.endswith(" term")]
        assert not re.search(r"n\d +1\b", "\n".join(CellDrawing(98, 38, DARK).draw(scene).lines()[3:]))


def test_the_still_picture_shows_who_has_asked_whom_and_who_has_voted_for_whom() -> None:
    show = at("elections", 2)
    show.solve()
    story = show.players[0].show
    asked, *_, won = (story.scene(beat, story.result_ms(beat)) for beat in range(len(story.beats)))

    def arrows(scene: Scene) -> set[str]:
        return {it.key[6:-5] for it in Drawing(DARK).nodes(scene).still if it.key.endswith(" head")}

    assert arrows(asked) >= {"n1 n2 vote?", "n1 n3 vote?", "n1 n4 vote?"}
    assert arrows(won) == {"n1 n2 yes", "n1 n3 yes", "n5 n4 yes"}
    assert "".join(CellDrawing(80, 20, DARK).draw(won).lines()).count("─ yes") == 3


def test_each_node_shows_its_timer_in_its_own_row() -> None:
    rows = at("elections", 1).labelled_scene(0).after.rows
    assert [(it.time_left, it.runs_out_next) for it in rows[:2]] == [("40 ms", False), ("172 ms", False)]


def test_the_table_shows_a_request_as_soon_as_the_leader_stores_it() -> None:
    show = at("why-logs", 4)
    show.solve()

    assert "tea=4" in show.players[0].show.beats[0].sentence
    assert "Bob tea=4 → n1 no answer yet" in " ".join(box.text for row in show.tables() for box in row)


def test_a_candidate_of_an_older_term_gets_no_bar_beside_the_winner() -> None:
    story = shows.show("tests/data/stories/busy-bridge.yaml")

    assert {len(story.act(at).end.bars) for at, it in enumerate(story.beats) if it.kind == "elect.win"} == {1}


def test_each_pre_vote_request_keeps_its_arrow() -> None:
    story = shows.show("tests/data/stories/ring.yaml")

    flights = story.act([it.kind for it in story.beats].index("message")).flights

    assert [(it.target, it.text, it.stays) for it in flights] == [("n4", PRE_ASK, True), ("n5", PRE_ASK, True)]


def test_the_first_messages_of_the_course_carry_the_entry() -> None:
    shown = LessonShow(LessonPlay(*open_lesson("why-logs"), Progress(), "first-write"))
    shown.solve()
    show = shown.players[0].show

    flights = [
        it for number, beat in enumerate(show.beats) if beat.kind == "message" for it in show.act(number).flights
    ]

    assert [it.text for it in flights] == ["tea=2", "tea=2"]


def test_the_timer_of_a_new_candidate_is_at_zero_when_the_sentence_says_that_it_has_run_out() -> None:
    show = at("elections", 4)
    show.solve()
    while "has run out" not in show.players[0].scene().reason:
        show.tick(100)

    assert "n4: 0 ms" in show.tables()[0][1].text


def test_deleted_entries_stay_in_their_columns() -> None:
    show = at("log-replication", 8)
    show.solve()
    show.finish()

    scene = show.players[0].scene()
    frame = Drawing(DARK, lambda _: fitted(scene.after, is_narrow=False, is_still=False)).nodes(scene)
    middles = {it.key: it.x + it.width / 2 for it in frame.still if isinstance(it, Box)}
    columns = {it.key: it.x for it in frame.still if isinstance(it, Text)}
    assert [middles[f"n5 deleted {it}"] for it in (3, 4)] == pytest.approx([columns["column 3"], columns["column 4"]])
    assert "× y=4" in texts_in(scene)[1]


def test_an_election_before_lesson_4_explains_the_ring_and_names_no_timer() -> None:
    show = at("odd-node-sizing", 4)
    show.solve()

    reasons = " ".join(it.reason for it in show.players[0].show.beats)
    assert "no crown is a candidate" in reasons
    assert "timer" not in reasons


def test_a_lesson_explains_the_ring_in_only_one_election() -> None:
    show = at("odd-node-sizing", 4)
    show.solve()
    show.finish()

    show.replay()

    assert not any("no crown is a candidate" in it.reason for it in show.players[0].show.beats)


def test_a_grey_crown_is_filled() -> None:
    shapes = Drawing(DARK).nodes(at("elections", 8).players[0].scene()).still

    assert [it.fill for it in shapes if it.key == "n1 crown"] == [DARK.muted]


def test_seven_nodes_without_terms_are_circles() -> None:
    picture = last_scenes("quorum-math", 7)[0].after

    shapes = Painting(DARK, picture, picture, WIDE).shapes()

    assert [type(it) for it in shapes if it.key.endswith(" disc")] == [Circle] * 7


def test_a_candidate_without_a_bar_has_a_label() -> None:
    show = at("odd-node-sizing", 3)
    for command in Partition((("n1", "n3"), ("n2", "n4"))), Propose("x=2"):
        show.do(command)
        show.finish()
    picture = show.players[0].scene().after

    shapes = Painting(DARK, picture, picture, WIDE).shapes()

    candidates = [row.name for row in picture.rows if row.role == "candidate"]
    assert [it.key.split()[0] for it in shapes if isinstance(it, Text) and it.text == "candidate"] == candidates != []


def test_both_halves_end_with_the_refusal() -> None:
    scene = last_scenes("odd-node-sizing", 4)[0]

    assert scene.sentence == "A client sends `x=3` to n3, but n3 refuses it."


@pytest.mark.parametrize(
    ("name", "step"), [("why-logs", 2), ("why-logs", 7), ("quorum-math", 1), ("quorum-math", 2), ("quorum-math", 3)]
)
def test_an_early_step_ends_with_the_bar_that_counts_confirmations(name: str, step: int) -> None:
    assert [bar.label.split()[-1] for bar in last_scenes(name, step)[0].after.bars] == ["confirmed"]


def test_before_lesson_4_no_bar_counts_connections() -> None:
    assert not any("reaches" in it for it in pictures("odd-node-sizing", 3))


def test_a_step_with_timers_explains_the_clock() -> None:
    assert "small clock" in at("elections", 1).labelled_scene(0).reason


@pytest.mark.parametrize(("step", "name"), [(5, "n1"), (3, "n3")], ids=["follower", "candidate"])
def test_a_timer_is_no_ring_and_the_term_hides_no_part_of_it(step: int, name: str) -> None:
    shapes = {it.key: it for it in Drawing(DARK).nodes(at("split-votes", step).labelled_scene(0)).still}
    node, term, points = shapes[f"{name} disc"], shapes[f"{name} dot"], shapes[f"{name} timer"].points

    for x, y in zip(points[::2], points[1::2], strict=True):
        assert x < node.x
        assert dist((x, y), (term.x, term.y)) > term.radius


def test_a_timers_label_says_that_the_time_is_left() -> None:
    shapes = Drawing(DARK).nodes(at("elections", 1).labelled_scene(0)).still
    assert "timer: 40 ms left" in [it.text for it in shapes if isinstance(it, Text)]


@pytest.mark.parametrize(("name", "has_logs"), [("why-logs", True), ("elections", False)])
def test_a_leader_has_a_dotted_line_only_if_the_picture_has_logs(name: str, has_logs: bool) -> None:
    shapes = Drawing(DARK).nodes(at(name, 3).labelled_scene(0)).still
    assert ("n1 way" in [it.key for it in shapes]) == has_logs


def test_the_right_options_of_the_first_lesson_have_different_places() -> None:
    steps = open_lesson("why-logs")[0].steps
    assert sorted(it.options.index(it.answer) for it in steps if it.answer) == [0, 1, 2]


@pytest.mark.parametrize(("name", "step"), [("elections", 10), ("split-votes", 3)])
def test_the_caption_and_a_line_explain_a_candidates_timer(name: str, step: int) -> None:
    scene = at(name, step).labelled_scene(0)
    shapes = {it.key: it for it in Drawing(DARK).nodes(scene).still}

    assert scene.reason.startswith("Each small clock is a timer. If a candidate")
    log, timer = (
        shapes.get("n3 compared text"),
        shapes["n3 time left"],
    )  # An empty log is between the line and the timer.
    assert 0 < (log or timer).x - shapes["n3 way"].points[2] < 60
    assert log is None or 30 < timer.x - log.x - width_of(log.text, log.size) < 100


def test_before_lesson_4_a_new_leader_comes_with_a_word_about_the_old_leader() -> None:
    show = at("quorum-math", 4)
    for command in Crash("n5"), Partition((("n1",), ("n2", "n3", "n4", "n5"))):
        show.do(command)
        show.finish()

    assert "The grey crown marks the old leader, n1." in show.players[0].scene().reason
    assert to_the_leader(show.play.session.state()) == "to the leader n2"


def test_the_lonely_nodes_step_says_why_n3_asks() -> None:
    assert "n3's timer ran out" in last_scenes("elections", 11)[0].reason


@pytest.mark.parametrize(
    ("lesson", "fact", "before"),
    [
        ("01-why-logs", "**applies** the entry", "## two-people"),
        ("02-quorum-math", "`x=2` sets the value of x to 2", "Both entries are committed"),
        ("04-elections", "restarts its timer only when", "When does n2 start its own election?"),
        ("05-split-votes", "In a new term, every node can vote again", "## narrow-or-wide"),
        ("05-split-votes", "every timer takes exactly 300 ms", "choose a better range"),
        ("06-log-replication", "still send `y=3` and `y=4` to n5", "What does n5 do with this message?"),
        ("06-log-replication", "the new leader n4", "What does n5 do with this message?"),
    ],
)
def test_a_lesson_tells_a_fact_before_it_relies_on_it(lesson: str, fact: str, before: str) -> None:
    assert fact in data_path("lessons", lesson, "text.en.md").read_text(encoding="utf-8").partition(before)[0]


def test_lesson_4_shows_a_partition_from_the_cut_to_the_replaced_entry() -> None:
    kinds = []
    for step in (7, 8):
        show = at("elections", step)
        show.solve()
        kinds += [it.kind for it in show.players[0].show.beats]

    assert kinds == [
        "fault",
        "client.ask",
        "entry.wait",
        "elect.start",
        "elect.win",
        "client.ask",
        "entry.commit",
        "fault",
        "down.term",
        "log.drop",
    ]


def test_three_and_four_nodes_end_with_their_bars() -> None:
    assert [it.after.bars[0].label for it in last_scenes("odd-node-sizing", 2)] == [
        "1 of 3 confirmed",
        "2 of 4 confirmed",
    ]


@pytest.mark.parametrize(
    ("name", "step", "labels"),
    [
        ("odd-node-sizing", 5, ["2 of 3 confirmed", "2 of 4 confirmed"]),
        ("split-votes", 4, ["1 of 3 votes", "3 of 3 votes"]),
    ],
)
def test_a_race_ends_with_a_bar_in_each_cluster(name: str, step: int, labels: list[str]) -> None:
    assert [it.after.bars[0].label for it in last_scenes(name, step)] == labels


def test_the_question_about_three_crashes_leaves_the_size_of_its_cluster_open() -> None:
    show = at("quorum-math", 6)

    assert not show.players
    assert show.board.sheet.rows[-1][0].text == "? nodes:"


def test_a_comparison_of_two_clusters_shows_each_commit_in_one_beat() -> None:
    show = at("odd-node-sizing", 1)
    show.solve()

    assert all(sum(it.is_about("entry.") for it in player.show.beats) == 1 for player in show.players)


def test_a_node_with_a_running_timer_is_not_pale() -> None:
    show = at("elections", 1)
    show.solve()
    show.finish()

    assert [row.is_dim for row in show.labelled_scene(0).after.rows if row.time_left] == [False] * 4


@pytest.mark.parametrize(("name", "step"), [("why-logs", 6), ("odd-node-sizing", 2), ("elections", 7)])
def test_no_node_is_pale_beside_the_explanation_of_a_step(name: str, step: int) -> None:
    assert not any(row.is_dim for it in last_scenes(name, step) for row in it.after.rows)


@pytest.mark.parametrize("side", [("n1",), *(("n1", it) for it in ("n2", "n3", "n4", "n5"))])
def test_only_one_node_asks_for_votes_after_a_cut_that_makes_two_leaders(side: tuple[str, ...]) -> None:
    show = at("elections", 5)
    show.do(Partition((side, tuple(it for it in ("n2", "n3", "n4", "n5") if it not in side))))
    show.finish()

    assert show.play.passed
    assert len(show.play.session.lanes[0].timeline.postings("BecameCandidate")) == 2  # n1 and the new leader


def test_after_going_back_the_picture_still_has_the_deleted_entries() -> None:
    controls = LessonControls(at("log-replication", 9).play, lambda: None)

    controls.back()

    assert [cell.text for _, cell in controls.show.players[0].scene().after.deleted] == ["y=3", "y=4"]


def test_a_task_that_needs_a_test_asks_for_an_entry() -> None:
    controls = LessonControls(at("quorum-math", 4).play, lambda: None)

    for command in Crash("n5"), Partition((("n1", "n2"), ("n3", "n4", "n5"))):
        assert not controls.wanted_test
        controls.give(command)
        controls.show.finish()

    assert 'test the cluster with "Write a value"' in controls.remark


def test_the_refusal_of_an_early_membership_change_stays_on_the_screen() -> None:
    controls = LessonControls(at("single-server-changes", 10).play, lambda: None)
    remove, *_, add = controls.play.step.solution

    controls.give(remove.command)
    controls.give(add.command)
    controls.show.finish()

    assert "refused your change" in controls.remark


def test_a_refusal_names_the_leader() -> None:
    controls = LessonControls(at("log-replication", 11).play, lambda: None)
    controls.give(Propose("x=3", "n3"))

    assert controls.message == "n3 refuses `x=3`, because it isn't the leader. Send it to n2."


def test_one_refused_request_does_not_end_the_repair_of_a_log() -> None:
    play = at("log-replication", 11).play

    for node in ("n3", "n2"):
        play.do(Propose("x=3", node))
        play.let_pass(1_000_000)

    assert play.passed


def test_broken_links_are_drawn_without_a_single_leader_too() -> None:
    shapes = Drawing(DARK).nodes(at("partial-partitions", 2).players[0].scene()).still
    links = {"broken n1 n3", "broken n1 n3 cross"}

    assert {it.key for it in shapes if it.key.startswith(("broken ", "link "))} == links


def test_a_partition_does_not_change_the_look_of_the_entries() -> None:
    for player in at("partition-recovery", 7).players:
        picture = player.scene().after
        places = fitted(picture, is_narrow=True, is_still=True, is_tall=True)

        assert "term 1" in [it.text for it in Painting(DARK, picture, picture, places).shapes() if isinstance(it, Text)]


def test_the_task_about_timeouts_ends_with_the_votes_of_the_winner() -> None:
    assert [bar.label for bar in last_scenes("split-votes", 5)[0].after.bars] == ["3 of 5 votes"]


def test_after_going_back_the_caption_does_not_call_an_earlier_moment_the_end() -> None:
    controls = LessonControls(at("elections", 3).play, lambda: None)

    controls.back()

    scene = controls.show.players[0].scene()
    assert scene.after.rows[-1].role == "candidate"
    assert controls.play.session.state().nodes["n5"].role.value == "follower"
    assert scene.sentence.startswith("Last picture: ")


def test_after_going_back_the_caption_keeps_its_second_line() -> None:
    controls = LessonControls(at("why-logs", 7).play, lambda: None)

    controls.back()

    assert "n3 still has the price 4." in controls.show.players[0].scene().reason


@pytest.mark.parametrize(
    ("name", "sent", "answered"),
    [("cost", "0.200 s since the start", "0.220"), ("tuning", "from 0.541 s to 0.551 s", "0.561")],
)
def test_the_clock_shows_when_messages_leave_and_arrive(name: str, sent: str, answered: str) -> None:
    *_, sending, result = pictures(name, 1)

    assert sending.endswith(sent)
    assert result.endswith(f"{answered} s since the start")


def test_a_table_of_commits_does_not_hide_the_broken_links() -> None:
    lesson, words = open_lesson("partial-partitions")
    step = at("partial-partitions", 10).play.step
    both = replace(step, tables=(*step.tables, replace(step.tables[0], kind="commits")))
    play = LessonPlay(replace(lesson, steps=(both,)), words, Progress())

    picture = LessonShow(play).players[0].scene().after

    assert picture.working == (("n3", "n5"), ("n4", "n5"))
    assert all(it.commit_index is not None for it in picture.rows)


def test_the_bars_count_like_a_node_that_merges_old_and_new_voters() -> None:
    shown = " ".join(pictures("joint-consensus", 4))

    assert "3 of 5 confirmed" in shown
    assert "old voters confirmed" not in shown
    assert "reaches 1 of 3 old" not in shown


def test_the_learner_sees_the_commit_of_a_membership_change_before_the_next_turn() -> None:
    show = at("single-server-changes", 10)
    show.do(ChangeMembers(voters=("n1", "n2"), learners=("n4",)))
    show.finish()

    rows = show.players[0].scene().after.rows
    assert show.learners_turn
    assert [row.name for row in rows for it in row.log if (it.text, it.state) == ("-n3", "committed")] == ["n1", "n2"]


@pytest.mark.parametrize(("learners", "text"), [(("n1",), "n1 learner"), ((), "-n1")])
def test_a_voter_that_becomes_a_learner_does_not_look_removed(learners: tuple[str, ...], text: str) -> None:
    show = at("a-real-outage", 8)
    show.do(ChangeMembers(voters=("n2", "n3"), learners=learners))
    show.finish()

    assert show.players[0].scene().after.rows[2].log[-1].text == text


def test_a_command_during_a_leadership_transfer_is_stored_or_gets_a_reply() -> None:
    replies = set()
    for beats in range(6):
        controls = LessonControls(at("cost", 11).play, lambda: None)
        controls.give(TransferLeadership("n3"))
        for _ in range(beats):
            controls.show.skip()
        controls.give(Propose("x=2"))
        if not any(it.text == "x=2" for node in controls.play.session.state().nodes.values() for it in node.log):
            replies.add(controls.remark)

    assert "n1 refuses `x=2`, because n1 is transferring its leadership. Send it again later." in replies
    assert all("`x=2`" in it for it in replies)


def test_a_command_for_the_leader_gets_a_reply_if_there_is_no_leader() -> None:
    controls = LessonControls(at("odd-node-sizing", 3).play, lambda: None)
    leader = controls.play.session.state().leader()
    assert leader is not None
    controls.play.session.do(Crash(leader.name))
    controls.give(Propose("x=2"))

    assert controls.remark == "There was no leader, so no node got `x=2`."


def test_an_entry_that_changes_only_the_learners_says_so() -> None:
    show = at("joint-consensus", 9)
    show.solve()
    show.finish()

    assert "n4 learner" in [cell.text for cell in show.players[0].scene().after.rows[0].log]


@pytest.mark.parametrize(
    ("name", "step", "heading"),
    [
        ("single-server-changes", 1, "The list of voters on n1 and n2"),
        ("partial-partitions", 7, "The working links of n1 and n5"),
    ],
)
def test_a_table_of_some_nodes_names_them_in_its_heading(name: str, step: int, heading: str) -> None:
    assert at(name, step).tables(headings=True)[1][0].text == heading


def captions(show: LessonShow) -> str:
    return " ".join(f"{it.sentence} {it.reason}" for it in show.players[0].show.beats)


def test_a_wrong_commit_index_of_a_follower_does_not_fill_its_entry() -> None:
    show = at("commit", 7)
    show.solve()
    show.finish()
    timeline = show.play.session.timeline
    deletion = timeline.postings("LogTruncated")[0]

    assert [(it.text, it.was_committed) for _, it in show.players[0].scene().after.deleted] == [("x=7", False)]
    assert "No leader has committed it." in [it.reason for it in tell(timeline, start=deletion).beats]


@pytest.mark.parametrize("step", [2, 3])
def test_raft_without_sessions_is_not_called_modified_or_broken(step: int) -> None:
    show = at("exactly-once", step)
    show.solve()

    assert not show.play.label
    assert not re.search("breaks|request #?1|sessions", captions(show))


def test_the_task_about_a_safe_command_shows_only_the_old_value_and_the_learners_entries() -> None:
    show = at("exactly-once", 6)
    for _ in range(2):
        show.do(Propose("x=2"))
        assert [it.kind for it in show.players[0].show.beats] == ["entry.commit", "stays"]
        show.finish()

    assert show.play.passed
    assert [it.text for it in show.players[0].scene().after.rows[0].log] == ["x=1", "x=2", "x=2"]


@pytest.mark.parametrize(("name", "step"), [("disks", 2), ("figure-8", 7), ("partition-recovery", 6)])
def test_a_later_lesson_tells_a_commit_in_one_beat(name: str, step: int) -> None:
    show = at(name, step)
    show.solve()

    assert [it.kind for it in show.players[0].show.beats if it.is_about("entry.")] == ["entry.commit"]


def test_the_learner_can_start_an_election_in_the_task_about_a_short_log() -> None:
    assert "timer" in at("vote-rule", 2).play.allowed


@pytest.mark.parametrize(
    ("name", "step", "words"), [("figure-8", 3, "still not committed"), ("exactly-once", 4, "runs only once")]
)
def test_a_step_ends_with_the_picture_that_answers_its_question(name: str, step: int, words: str) -> None:
    show = at(name, step)
    show.solve()
    show.finish()

    assert words in show.players[0].scene().sentence


@pytest.mark.parametrize(("step", "before", "after"), [(1, "2", "0"), (2, "0", "3")])
def test_the_steps_about_a_power_failure_show_each_commit_index(step: int, before: str, after: str) -> None:
    show = at("disks", step)
    assert re.findall(r": (\d)", str(show.tables())) == [before] * 3
    show.solve()
    show.finish()

    assert re.findall(r": (\d)", str(show.tables())) == [after] * 3


def test_the_task_about_figure_7_has_no_bar_for_an_entry_of_an_older_term() -> None:
    show = at("figure-7", 4)
    show.do(Restart("f"))
    show.do(SetTimer("f", 0))
    while "becomes the leader" not in show.players[0].scene().sentence:
        show.tick(200)
    story = show.players[0].show
    beat = [it.kind for it in story.beats].index("entry.old")

    scene = story.scene(beat, story.result_ms(beat))
    assert (scene.sentence, scene.after.bars) == ("Node f can't commit entry 3 yet.", ())


def test_the_heartbeat_to_the_follower_with_a_bug_checks_the_last_entry_of_the_leader() -> None:
    assert "whether both logs have the same entry 2" in at("commit", 7).players[0].scene().reason


def test_the_late_answer_starts_while_its_entries_are_in_the_picture() -> None:
    show = at("tests/data/restarts-lesson", 3)

    assert show.play.session.state().nodes["n2"].log.last_index == 2
    assert [(it.flight.source, it.flight.target) for it in show.players[0].scene().flying] == [("n2", "n1")]


def test_the_late_answer_is_in_the_picture_of_the_next_step() -> None:
    show = at("tests/data/restarts-lesson", 4)

    assert [(it.flight.source, it.flight.target) for it in show.players[0].scene().flying] == [("n2", "n1")]


def test_a_table_shows_that_a_node_forgets_its_vote() -> None:
    show = at("disks", 4)
    before = show.tables()[0][2].text
    show.play.do(Crash("n2"))
    show.play.do(Restart("n2"))
    show.show_still()

    assert (before, show.tables()[0][2].text) == ("voted for n1", "no vote")


def test_a_table_shows_that_an_entry_is_only_in_memory() -> None:
    show = at("disks", 6)
    show.solve()
    show.finish()

    assert [row[3].text for row in show.tables()] == [f"saved entries: {count} of 1" for count in (1, 1, 0)]


def test_the_hard_question_about_figure_8_shows_the_deletions_that_its_answer_explains() -> None:
    rows = last_scenes("figure-8", 9)[0].after.rows

    assert [[cell.term for cell in it.log] for it in rows] == [[1, 1, 3]] * 5
    assert any("deleted" in it for it in pictures("figure-8", 9))


def test_joint_consensus_labels_the_voters_of_each_list() -> None:
    labels = {it.name: it.group for it in at("joint-consensus", 3).players[0].scene().after.rows}

    assert [labels[it] for it in ("n1", "n3", "n5")] == ["old voter", "in both lists", "new voter"]


@pytest.mark.parametrize(("step", "label"), [(8, "lease: 250 ms left"), (9, "lease: 290 ms left")])
def test_a_leader_shows_the_rest_of_its_lease(step: int, label: str) -> None:
    assert [it.remark for it in at("reads", step).players[0].scene().after.rows] == [label, "", ""]


def test_the_label_of_a_request_names_the_only_leader() -> None:
    assert to_the_leader(at("commit", 4).play.session.state()) == "to the leader n1"


@pytest.mark.parametrize(
    ("name", "step", "result"),
    [("commit", 10, "up to entry 4"), ("snapshots", 8, "ignores"), ("snapshots", 9, "refuses")],
)
def test_a_table_shows_the_right_answer(name: str, step: int, result: str) -> None:
    show = at(name, step)

    show.answer(show.play.step.answer)

    assert show.board is not None
    assert result in show.board.sheet.sentence


@pytest.mark.parametrize(
    ("name", "step", "label"),
    [("disks", 7, "modified Raft"), ("single-server-changes", 6, "modified Raft"), ("commit", 10, "")],
)
def test_a_table_about_a_wrong_rule_has_a_label(name: str, step: int, label: str) -> None:
    show = at(name, step)
    before = show.play.label

    show.solve()

    assert before == show.play.label == label


@pytest.mark.parametrize(("step", "label"), [(6, "modified Paxos"), (7, "")])
def test_paxos_with_a_broken_rule_has_a_label(step: int, label: str) -> None:
    assert at("raft-and-paxos", step).play.label == label


def test_a_board_shows_the_answer_only_after_the_right_answer() -> None:
    show = at("quorum-math", 6)
    for answer, label in (("6", "? nodes:"), ("7", "7 nodes:")):
        show.answer(answer)
        assert show.board is not None
        assert show.board.sheet.rows[-1][0].text == label


def test_the_node_that_two_majorities_share_has_its_own_row() -> None:
    show = at("quorum-math", 5)
    show.solve()
    assert [box.text for box in show.play.boards[-1].sheet().rows[-1] if box.text] == ["in both", "n3"]


def test_an_election_with_timers_keeps_an_empty_log_and_the_dots_to_the_winners_log() -> None:
    show = at("elections", 10)
    show.solve()
    show.finish()
    keys = {it.key for it in Drawing(DARK).nodes(show.labelled_scene(0)).still}
    assert {"n2 way", "n3 compared text", "n3 time left"} <= keys


def test_a_conflict_highlights_only_the_checked_entry_and_the_deleted_entries_keep_their_term() -> None:
    show = at("log-replication", 8)
    show.solve()
    show.finish()
    scene = show.players[0].scene()
    keys = {it.key for it in Drawing(DARK).nodes(scene).still}
    assert {"n5 deleted 3 term", "n5 deleted 4 term"} <= keys
    assert {it for it in keys if it.startswith(("lit", "n5 conflict"))} == {"lit 0"}


def test_a_leader_in_the_middle_does_not_hide_the_broken_link_between_its_followers() -> None:
    show = at("partial-partitions", 2)
    show.solve()
    show.finish()

    assert show.players[0].scene().after.broken == (("n1", "n3"),)


@pytest.mark.sample
@pytest.mark.parametrize(("step", "client"), [(1, "Bob"), (2, "Bob"), (4, "Bob"), (5, "Carol"), (8, "Bob"), (9, "Bob")])
def test_the_captions_about_a_read_name_the_reader(step: int, client: str) -> None:
    shown = " ".join(captions_of("reads", step))

    assert f"{client} asks" in shown
    assert "client" not in shown


def test_the_story_of_july_2015_stops_at_the_two_lists() -> None:
    assert captions_of("single-server-changes", 6)[-1] == "n2 commits its list: n2, n3 and n4."


def captions_of(name: str, step: int) -> list[str]:
    """Return the sentence of each beat of a step's solution."""
    show = at(name, step)
    show.solve()
    return [beat.sentence for beat in show.players[0].show.beats]


def test_the_commit_index_stays_if_the_deleted_entry_is_beside_the_node() -> None:
    texts = texts_in(last_scenes("commit", 7)[0])[0]

    assert {"deleted", "commit index 2"} <= texts


def test_a_question_about_commit_indices_shows_them_only_after_the_answer() -> None:
    show = at("commit", 2)
    assert not [it for it in texts_in(show.players[0].scene())[0] if "commit index" in it]

    show.answer("only-n1")

    labels = {it for it in texts_in(show.players[0].scene())[0] if "commit index" in it}
    assert labels == {"commit index 0", "commit index 1"}


def test_the_caption_names_every_follower_with_entries_that_the_leader_lacks() -> None:
    next(results(show := at("vote-rule", 4)))

    assert tell(show.play.session.timeline).beats[-1].reason == "n1, n2 and n5 still have entries that n4 doesn't have."


def test_the_caption_does_not_give_away_an_open_task() -> None:
    show = at("log-replication", 11)

    show.do(Propose("x=3", node="n3"))
    show.finish()

    assert "next write" not in show.players[0].scene().reason


def test_the_last_picture_shows_the_committed_entry_that_is_lost() -> None:
    assert [name for name, _ in last_scenes("vote-rule", 3)[0].after.deleted] == ["n3"]


def test_a_timers_label_beside_a_log_is_as_large_as_the_other_labels() -> None:
    scene = at("elections", 10).labelled_scene(0)
    places = fitted(scene.after, is_narrow=False, is_still=False)
    shapes = {it.key: it for it in Painting(DARK, scene.after, scene.after, places).shapes()}
    assert shapes["n2 time left"].size >= 34


def test_the_clock_of_a_timer_that_has_just_started_is_full() -> None:
    shapes = {it.key: it for it in Drawing(DARK).nodes(at("split-votes", 5).labelled_scene(0)).still}
    points = shapes["n1 timer"].points
    assert points[2:4] == pytest.approx(points[-4:-2])


@pytest.mark.parametrize(("name", "step"), [("quorum-math", 5), ("quorum-math", 6), ("odd-node-sizing", 6)])
def test_a_node_on_a_board_looks_like_no_entry_and_has_no_other_terms_colour(name: str, step: int) -> None:
    boxes = [box for page in at(name, step).play.boards[-1].pages for row in page.rows for box in row]
    assert {(it.look, it.colour) for it in boxes if it.look in ("node", "filled")} == {("node", 1)}


def test_the_first_captions_do_not_use_the_word_log() -> None:
    show = at("why-logs", 1)
    show.solve()
    assert not any("log" in it.sentence for it in show.players[0].show.beats)


def test_an_early_lesson_says_why_a_voter_has_no_arrow() -> None:
    show = at("split-votes", 3)
    show.solve()

    (win,) = (it for it in show.players[0].show.beats if it.kind == "elect.win")

    assert win.reason.endswith("n3 doesn't need n2's late vote.")


def test_a_filled_entry_is_committed_in_lesson_1_too_and_a_label_says_who_does_not_know_it() -> None:
    rows = last_scenes("why-logs", 2)[0].after.rows
    assert [(it.log[0].state, bool(it.remark)) for it in rows] == [("committed", False), *[("committed", True)] * 2]


def test_the_caption_names_both_entries_that_a_leader_stores_while_it_is_cut_off() -> None:
    show = at("figure-7", 3)
    show.solve()
    assert "f sends `x=2` and `x=3`, but nobody can answer." in show.players[0].show.beats[1].sentence


def test_the_table_of_commit_indices_has_all_five_nodes() -> None:
    show = at("commit", 2)
    show.answer("only-n1")
    assert show.tables()[0][1].text == "n1: 1  n2: 0  n3: 0  n4: 0  n5: 0"


def test_the_table_says_that_a_log_is_empty() -> None:
    assert at("disks", 3).tables()[0][3].text == "empty log"


def test_a_node_whose_vote_would_count_is_not_dashed_while_it_is_cut_off() -> None:
    story = shows.show("tests/data/stories/joint-votes-cut-off.yaml")
    pictures = [story.act(place).end for place, it in enumerate(story.beats) if it.at_us >= 800_000]

    assert pictures
    assert not any(row.is_learner for it in pictures for row in it.rows)


def test_a_long_label_gets_shorter_beside_a_crown_in_a_small_terminal() -> None:
    # This height has no spare line, so the crown shares a line with a label.
    lines = CellDrawing(80, 8, DARK).draw(at("joint-consensus", 11).players[0].scene()).lines()

    assert [it.split()[:2] for it in lines if "removed" in it] == [["removed", "n1"], ["▐▄█▄▌", "removed"]]


def test_a_removed_node_keeps_its_label_when_it_starts_an_election() -> None:
    show = at("joint-consensus", 11)
    before = show.players[0].scene().after
    show.solve()
    show.finish()

    for picture in (before, show.players[0].scene().after):
        assert [row.group for row in picture.rows] == ["removed, unaware"] * 2 + ["", "", ""]


@pytest.mark.parametrize(("step", "shows_term"), [(6, False), (7, True)])
def test_a_snapshot_shows_its_term_if_a_log_has_a_conflict_with_it(step: int, shows_term: bool) -> None:
    assert at("snapshots", step).players[0].scene().after.rows[0].shows_snapshot_term == shows_term


def test_during_a_handover_the_round_trips_say_that_there_is_no_leader() -> None:
    show = at("tuning", 6)
    show.solve()
    timeline = show.players[0].show.timeline
    position = max(it for it in range(len(timeline)) if timeline.state(it).leader() is None)

    assert [row[0].text for row in _round_trips(Table("round-trips", ("n1",)), timeline, position)] == ["no leader"]


@pytest.mark.parametrize(("name", "step"), [("quorum-math", 4), ("odd-node-sizing", 3)])
@pytest.mark.parametrize("away", [("n2", "n3"), ("n2", "n4"), ("n3", "n4")])
def test_a_side_keeps_its_candidate_before_the_lesson_about_terms(name: str, step: int, away: tuple[str, ...]) -> None:
    show = at(name, step)
    lane = show.play.session.lanes[0]
    show.do(Partition((tuple(it for it in lane.state().nodes if it not in away), away)))
    show.finish()
    show.do(Propose("x=2"))
    show.finish()

    _, *later = (lane.timeline.event(it).node for it in lane.timeline.postings("BecameCandidate"))
    assert set(later) == {away[0]}


def test_a_waiting_confirmation_is_not_mistaken_for_a_vote() -> None:
    assert at("snapshots", 6).labelled_scene(0).sentence == "n3's confirmation is on its way to n1."


def test_the_caption_names_the_leaders_list_if_other_nodes_have_an_old_list() -> None:
    sentence = at("joint-consensus", 11).labelled_scene(0).sentence
    assert sentence == "n3 leads, and all voters in its list have the same log."


def test_a_waiting_message_has_an_arrow_and_a_caption_that_tells_its_two_parts() -> None:
    scene = at("log-replication", 5).labelled_scene(0)
    assert scene.sentence == "n4's message is on its way to n5."
    assert scene.reason == "The message checks entry 4, and brings entry 5 (term 2)."
    assert any(it.key.endswith("way head") for it in Drawing(DARK).nodes(scene).moving)
    heartbeat = at("log-replication", 11).labelled_scene(0)
    assert heartbeat.reason == "The message has no entries. It asks whether both logs have the same entry 2."


def test_two_clusters_show_their_round_trips_at_the_nodes() -> None:
    rows = at("odd-node-sizing", 5).labelled_scene(0).after.rows
    assert [row.remark for row in rows] == ["", "round trip: 20 ms", "round trip: 160 ms"]


def test_a_vote_that_is_still_on_its_way_gets_a_label() -> None:
    show = at("elections", 1)
    show.solve()
    story = show.players[0].show
    last = len(story.beats) - 1
    shapes = Drawing(DARK).nodes(story.scene(last, story.result_ms(last))).still

    assert [it.key for it in shapes if it.key.endswith("late vote")] == ["n4 late vote", "n5 late vote"]


def test_the_bar_of_a_commit_counts_the_entry_of_the_leaders_term() -> None:
    picture = last_scenes("figure-8", 8)[0].after

    assert (picture.lit, picture.bars[0].term) == (3, 4)


@pytest.mark.parametrize(
    ("node", "percent", "times", "mistake"),
    [
        ("n1", 1, "n1: 14 ms  n2: 400 ms", ""),
        ("n1", 74, "n1: 299 ms  n2: 400 ms", ""),
        ("n1", 90, "n1: 361 ms  n2: 400 ms", "too-little"),
        ("n2", 200, "n1: 400 ms  n2: 790 ms", "fast-follower"),
        ("n3", 200, "n1: 400 ms  n2: 400 ms", "fast-follower"),
    ],
)
def test_a_lease_lasts_too_long_only_on_a_slow_clock(node: str, percent: int, times: str, mistake: str) -> None:
    show = at("reads", 9)

    show.do(SetClock(node, percent * 10_000))
    show.finish()

    assert show.tables()[0][1].text == f"{times}  limit: 300 ms"
    assert (show.play.verdict.right, show.play.verdict.name) == (not mistake, mistake)


def leader_and_deaf_node() -> Scene:
    """Return the scene in which n1 leads term 4, and n3 hears no node."""
    (lesson := at("partial-partitions", 3)).solve()
    show = lesson.players[0].show
    beat = [it.sentence for it in show.beats].index("n1 becomes the leader of term 4.")
    return show.scene(beat, show.result_ms(beat))


def test_a_link_that_is_broken_in_one_direction_has_a_head_at_its_receiver() -> None:
    painting = Drawing(DARK).painting(leader_and_deaf_node().after)
    (head,) = (it for it in painting.shapes() if it.key.startswith("head "))

    assert min(painting.y, key=lambda it: abs(painting.y[it] - head.points[3]) + 999 * (it not in head.key)) == "n3"


def test_the_caption_of_a_transaction_says_whether_its_condition_is_true() -> None:
    show = at("uses", 6)

    show.do(Propose("if lock missing then lock=bob"))

    reasons = [it.reason for it in show.players[0].show.beats]
    assert "The condition `lock missing` is false (✗). Nothing changes." in reasons


def test_a_slow_disk_gets_a_label_until_it_has_the_entry() -> None:
    assert [it.name for it in last_scenes("cost", 4)[0].after.rows if it.remark] == ["n3", "n4", "n5"]


def test_a_label_says_how_far_a_snapshot_goes_beyond_its_block() -> None:
    assert "n1's snapshot: 1–8" in texts_in(at("snapshots", 5).players[0].scene())[0]


def test_the_last_picture_highlights_two_different_committed_entries() -> None:
    assert last_scenes("joint-consensus", 4)[0].after.lit == 2


@pytest.mark.parametrize(("name", "step"), [("disks", 8), ("vote-rule", 4)])
def test_a_question_about_logs_fills_the_committed_entries(name: str, step: int) -> None:
    assert last_committed(at(name, step).players[0]) == 2


def test_logs_from_the_lessons_file_explain_their_dashes() -> None:
    assert "dashed" in at("vote-rule", 5).players[0].scene().reason


def test_a_step_without_an_animation_can_have_its_own_caption() -> None:
    assert at("log-replication", 13).players[0].scene().sentence == "In our first cluster, n4 has repaired n5's log."


def test_the_exam_has_wide_boxes_for_request_numbers_only_in_its_question_about_a_session() -> None:
    session, next_step = (at("final-exam", step).players[0].scene().after for step in (15, 16))

    assert session.rows[1].log[1].text == "#1 add x 1"
    assert next_step.longest < session.longest


def test_an_ignored_vote_request_gets_no_answer() -> None:
    (lesson := at("a-real-outage", 8)).solve()
    show = lesson.players[0].show
    (act,) = [show.act(place) for place, it in enumerate(show.beats) if it.kind == "elect.no"]

    assert (act.flights, act.end.refused) == ((), ())


def test_the_working_links_of_one_node_do_not_look_connected_to_each_other() -> None:
    scene = at("partial-partitions", 7).players[0].scene()
    without_map = replace(scene.after, on_map=())

    lines = CellDrawing(78, 13, DARK).draw(replace(scene, before=without_map, after=without_map)).lines()

    assert any("╰─╰─╰─╰─" in it for it in lines)


def test_the_end_of_a_log_has_no_term_before_the_lesson_about_terms() -> None:
    show = at("quorum-math", 3)

    text = "".join(CellDrawing(72, 13, DARK).draw(show.players[0].scene()).lines())

    assert "log ends at 1" in text
    assert "(t" not in text


def test_a_small_terminal_shows_all_entries_of_lesson_2_and_names_their_numbers() -> None:
    lines = CellDrawing(80, 13, DARK).draw(at("quorum-math", 3).players[0].scene()).lines()

    assert ["entry", "1", "2", "3", "4"] in [it.split()[-5:] for it in lines]


def small_picture(scene: Scene) -> str:
    return "\n".join(CellDrawing(80, 11, DARK).draw(scene).lines()[2:])


def test_a_caption_names_the_new_leader_only_when_it_has_its_crown() -> None:
    (lesson := at("tuning", 7)).solve()
    show = lesson.players[0].show
    win = [it.kind for it in show.beats].index("elect.win")
    scenes = [show.scene(win, at_ms) for at_ms in range(0, show.duration_ms(win), 100)]

    assert {it.nearer.rows[1].role for it in scenes if "becomes the leader" in it.sentence} == {"leader"}


@pytest.mark.parametrize("step", [2, 3, 4, 5])
def test_an_election_does_not_hide_a_broken_link(step: int) -> None:
    (lesson := at("partial-partitions", step)).solve()
    show = lesson.players[0].show

    for beat in range(len(show.beats)):
        assert re.search("×|╌[╮╯]|━ ━", small_picture(show.scene(beat, show.result_ms(beat))))


def test_a_pre_vote_does_not_look_like_a_vote() -> None:
    (lesson := at("partial-partitions", 4)).solve()
    act = lesson.players[0].show.act(1)

    unanswered = replace(act.end, refused=(), bars=tuple(replace(it, asked=("n2",)) for it in act.end.bars))
    assert [it.text for it in act.flights] == [it.label for it in unanswered.arrows()] == ["pre-vote?"]


@pytest.mark.parametrize(("name", "step", "label"), [("snapshots", 5, "snapshot: 1–8"), ("reads", 8, "250 ms left")])
def test_a_small_terminal_keeps_the_label_of_a_leader(name: str, step: int, label: str) -> None:
    assert label in small_picture(at(name, step).players[0].scene())


def test_the_cross_of_a_broken_link_is_not_beside_a_third_node() -> None:
    lines = CellDrawing(80, 12, DARK).draw(leader_and_deaf_node()).lines()

    assert ["×" in it for it in lines if "n2 4" in it] == [False]


def test_a_repeated_request_looks_skipped_after_its_commit() -> None:
    (lesson := at("exactly-once", 4)).solve()
    lesson.finish()

    log = lesson.players[0].scene().after.rows[1].log
    assert [it.whole_label for it in log[1:]] == ["#1 add x 1", "✗#1 add x 1"]


def test_with_two_candidates_each_follower_shows_its_vote() -> None:
    (lesson := at("elections", 2)).solve()
    show = lesson.players[0].show

    assert re.findall(r"voted for (n\d)", small_picture(show.scene(2, show.result_ms(2)))) == ["n1", "n1", "n5"]


def test_a_screen_for_one_picture_shows_each_moment_in_both_clusters() -> None:
    lesson, fronts = at("odd-node-sizing", 5), set()
    lesson.shows_both = False
    lesson.solve()

    while lesson.is_playing:
        fronts.add((lesson.front, lesson.players[lesson.front].scene().sentence[:8]))
        lesson.skip()

    assert fronts >= {(cluster, it) for cluster in (0, 1) for it in ("Both lea", "20 ms la")}


def test_the_two_numbers_of_a_paxos_node_have_headings() -> None:
    lines = CellDrawing(80, 12, DARK).draw(at("raft-and-paxos", 3).board.scene()).lines()

    assert ["promised", "accepted"] in [it.split() for it in lines]


def test_a_slow_answer_stays_in_the_picture_while_it_is_on_its_way() -> None:
    (lesson := at("tests/data/restarts-lesson", 3)).solve()
    lesson.finish()

    assert "yes (term 1)" in small_picture(lesson.players[0].scene())


def test_no_later_message_takes_the_place_of_one_that_has_arrived() -> None:
    (lesson := at("final-exam", 12)).solve()
    lesson.finish()

    assert not lesson.players[0].show.waiting


def test_a_vote_request_to_the_leader_has_an_arrow_too() -> None:
    assert any(re.search(r"n1 .*<─╮ vote\?", it) for it in pictures("elections", 11))


@pytest.mark.parametrize(
    ("name", "step", "label"), [("commit", 8, "2 of 5 confirmed"), ("vote-rule", 4, "3 of 5 votes")]
)
def test_a_step_that_counts_nodes_ends_with_a_majority_bar(name: str, step: int, label: str) -> None:
    assert all(label in it for it in texts_in(replace(last_scenes(name, step)[0], reason="")))


def test_the_loser_with_the_long_log_has_as_many_votes_as_the_explanation_says() -> None:
    show = at("vote-rule", 4)

    show.do(SetTimer("n1", after_us=0))
    show.finish()

    assert show.players[0].scene().after.bars[0].label in show.play.verdict.words


def test_the_repair_of_a_hidden_log_goes_on_after_a_skipped_entry() -> None:
    show = at("log-replication", 12)

    for index in "7657":
        show.move(f"send {index}")

    assert show.play.verdict is None


def test_a_page_of_a_board_stays_until_people_have_read_its_second_sentence() -> None:
    show = at("log-replication", 7)
    show.answer("all-match")

    show.tick(3_000)

    assert show.board.sheet.sentence == "A and B got entry 3 from the one leader of term 2."


def test_figure_8_has_no_test_of_the_new_entry_if_n5_restarts_first() -> None:
    show = at("figure-8", 7)

    show.do(Restart("n5"))
    show.play.conclude()

    assert "too early" in show.play.verdict.words


def test_the_clocks_of_a_lease_have_a_bar_for_their_limit() -> None:
    list(results(show := at("reads", 9)))
    slow, fast, limit = (box for row in show.tables(headings=True) for box in row if box.look == "bar")

    assert [row[0].text for row in show.tables(headings=True)[2:5]] == ["n1's clock", "n2's clock", "lease ends"]
    assert limit.text == "300 ms"
    assert slow.part < limit.part < fast.part


def test_the_bar_for_the_limit_of_a_lease_keeps_its_length() -> None:
    show = at("reads", 9)
    limit = show.tables(headings=True)[4]

    list(results(show))

    assert show.tables(headings=True)[4] == limit


def test_a_small_table_names_no_limit_without_a_lease() -> None:
    list(results(show := at("reads", 10)))

    assert show.tables()[0][1].text == "no lease"


def test_a_lease_has_no_limit_after_a_handover_begins() -> None:
    list(results(show := at("reads", 10)))

    assert [[it.text for it in row] for row in show.tables(headings=True)[-2:]] == [
        ["The age of the lease"],
        ["n1 has no lease."],
    ]
    assert not any(box.look == "bar" for row in show.tables(headings=True) for box in row)


def test_a_skipped_request_has_its_label_without_a_table_of_sessions() -> None:
    rows = (row for scene in last_scenes("exactly-once", 8) for row in scene.after.rows)

    assert any(it.whole_label.startswith("✗#2 ") for row in rows for it in row.log)


def test_entries_have_no_request_numbers_before_the_lesson_explains_them() -> None:
    assert "#1" not in repr(last_scenes("exactly-once", 2))


def test_no_table_tells_whether_a_snapshot_has_the_request_numbers() -> None:
    assert "#2" not in repr(at("exactly-once", 8).tables())


@pytest.mark.parametrize("size", [(80, 14), (98, 24), (98, 38)])
def test_a_narrow_entry_names_both_new_voters(size: tuple[int, int]) -> None:
    (show := at("single-server-changes", 2)).solve()
    story = show.players[0].show
    scenes = (story.scene(beat, story.result_ms(beat)) for beat in range(len(story.beats)))
    lines = [line for it in scenes for line in CellDrawing(*size, DARK).draw(it).lines()[2:]]

    assert any("+n4" in it for it in lines)
    assert not [it for it in lines if re.search(r"\+n4[ +n]*…|…\S*n5", it)]


def test_after_going_back_the_last_picture_shows_the_stored_entry() -> None:
    controls = LessonControls(at("log-replication", 2).play, lambda: None)

    controls.back()

    assert [len(it.log) for it in controls.show.players[0].scene().nearer.rows] == [2] * 5


def test_a_commit_does_not_change_the_label_of_the_joint_entry() -> None:
    assert all("old+new" in it and "joint" not in it for it in pictures("joint-consensus", 8))


def two_removed_candidates(kind: str) -> Scene:
    """Return the end of a beat in lesson 16's last question, if nobody sets n1's timer. Then n2 asks for votes, too."""
    lesson, words = open_lesson("joint-consensus")
    step = lesson.steps[10]
    step = replace(step, script=step.script[:1], beats=(StoryLine(see="elect.two"), StoryLine(see="elect.split")))
    show = LessonShow(LessonPlay(replace(lesson, steps=(step,)), words, Progress()))
    show.solve()
    story = show.players[0].show
    number = next(at for at, it in enumerate(story.beats) if it.kind == kind)
    return story.scene(number, story.result_ms(number))


def test_two_candidates_with_two_lists_get_one_count_each() -> None:
    picture = " ".join(CellDrawing(98, 38, DARK).draw(two_removed_candidates("elect.two")).lines()[2:])

    assert re.findall(r". of 3 ... voters", picture) == ["0 of 3 new voters"] * 2


def test_after_the_first_of_two_commands_the_table_agrees_with_the_picture() -> None:
    show = at("exactly-once", 6)
    show.do(Propose("x=2"))
    show.finish()

    assert "a moment older" not in str(show.tables())


def test_a_request_to_the_leader_says_so_if_there_is_no_leader() -> None:
    show = at("why-logs", 5)
    show.play.do(Crash("n1"))

    assert to_the_leader(show.play.session.state()) == "to the leader (there is none now)"


def test_the_lost_log_ends_with_the_two_entries_and_without_a_bar() -> None:
    scene = last_scenes("disks", 5)[0]

    assert (scene.sentence, scene.after.bars) == ("Two different entries are committed at index 1.", ())


def test_each_yes_of_the_hidden_follower_names_its_entry() -> None:
    show = at("log-replication", 12)
    show.solve()

    assert [it.answer.partition("“")[2] for it in show.play.boards[-3:]] == [
        f"yes, up to entry {index}”." for index in (5, 6, 7)
    ]


def test_the_news_of_a_commit_comes_in_a_regular_message() -> None:
    assert "│regular message│" in pictures("why-logs", 3)[0]


@pytest.mark.parametrize("both", [True, False])
def test_a_repaired_link_joins_the_working_links(*, both: bool) -> None:
    show = at("partial-partitions", 10)

    show.do(SetLink("n3", "n4", both=both, cut=False))

    story = show.players[0].show
    for picture in (story.scene(it, story.result_ms(it)).after for it in range(len(story.beats))):
        assert picture.working == (("n3", "n4"), ("n3", "n5"), ("n4", "n5"))
        assert picture.one_way == (() if both else (("n3", "n4"),))


@pytest.mark.sample
@pytest.mark.parametrize(
    ("step", "beat", "refusals", "votes"), [(4, 1, 1, "1 of 3 pre-votes"), (9, -1, 3, "2 of 5 pre-votes")]
)
def test_a_failed_pre_vote_ends_with_its_answers(step: int, beat: int, refusals: int, votes: str) -> None:
    last = pictures("partial-partitions", step)[beat]

    assert len(re.findall(r"\bno\b", last)) == refusals
    assert votes in last


def test_a_commit_of_two_terms_is_told_as_the_commit_of_the_new_entry() -> None:
    show = at("partial-partitions", 8)

    show.solve()

    assert [it.sentence for it in show.players[0].show.beats if it.kind == "entry.commit"] == ["n5 commits `x=2`."]


@pytest.mark.parametrize(("step", "running_nodes"), [(4, 2), (8, 3)])
def test_in_the_end_each_running_node_has_skipped_the_repeated_request(step: int, running_nodes: int) -> None:
    assert pictures("exactly-once", step)[-1].count("✗#") == running_nodes


def test_a_condition_with_an_error_does_not_look_like_a_successful_command() -> None:
    show = at("exactly-once", 6)
    show.do(Propose("if x=1 then x=2"))
    story = show.players[0].show

    rows = story.scene(len(story.beats) - 1, story.result_ms(len(story.beats) - 1)).after.rows

    assert {row.log[-1].text for row in rows} <= {"error", "x=2?"}
    assert rows[0].log[-1].text == "error"


def test_no_caption_begins_with_the_bare_name_a() -> None:
    texts = [text for scene in last_scenes("vote-rule", 5) for text in (scene.sentence, scene.reason)]

    assert [it for it in texts if it.startswith("a ")] == []
    assert any(it.startswith("Node a ") for it in texts)


def test_the_menu_first_offers_a_node_that_can_start() -> None:
    display = Mock(cluster=at("single-server-changes", 10).play.session.state)

    Menus(display).restart()

    (choice,) = display.ask.call_args.args
    assert choice.options[choice.place].value == "n4"


def test_a_node_with_a_damaged_disk_has_certainly_lost_entries() -> None:
    show = at("single-server-changes", 10)

    show.do(Restart("n3"))

    assert show.players[0].current_beat.reason.startswith("n3 has lost entries that it had already saved.")


def test_the_slow_answer_is_in_the_pictures_that_speak_of_it_and_not_among_the_votes() -> None:
    assert ["yes (term 1)" in it for it in pictures("commit", 9)] == [False, True, False, True]


def test_the_last_picture_of_figure_7_has_the_old_entries_of_both_repaired_logs() -> None:
    deleted = last_scenes("figure-7", 1)[0].after.deleted

    assert [(name, cell.index) for name, cell in deleted] == [("e", 6), ("e", 7), *(("f", it) for it in range(4, 12))]


def test_a_removed_node_has_another_label_than_a_learner() -> None:
    show = at("single-server-changes", 10)
    show.do(ChangeMembers(("n1", "n2"), ("n4",)))

    labels = {it.name: it.group for it in show.players[0].scene().after.rows}  # The change isn't committed yet.

    assert (labels["n3"], labels["n4"]) == ("not in the cluster", "learner")


def test_the_lease_is_beside_the_leader_and_not_among_the_entries() -> None:
    lines = CellDrawing(98, 28, DARK).draw(at("reads", 9).players[0].scene()).lines()

    (line,) = (it for it in lines if "lease: 290 ms left" in it)
    assert line.index("lease") < line.index("n1")


def test_the_lesson_about_a_slow_clock_changes_no_rule() -> None:
    assert at("reads", 9).play.label == ""


def test_a_leader_does_not_wait_for_an_entry_that_the_last_picture_has_committed() -> None:
    lesson = at("uses", 9)
    lesson.solve()
    show = lesson.players[0].show

    assert show.beats[0].sentence == "n1 commits entries 2 and 3 together."
    assert show.scene(1, 0).sentence == "n1 has applied entry 3 after entry 2."
    assert show.act(1).start.bars == show.act(1).end.bars


def test_the_captions_of_a_read_name_the_person_in_the_picture() -> None:
    lesson = at("uses", 4)
    lesson.solve()

    assert [it.sentence for it in lesson.players[0].show.beats[:2]] == [
        "Alice asks n1 for the value of `lock`.",
        "n1 answers Alice: `lock` doesn't exist.",
    ]


def test_a_hint_disappears_when_the_learner_has_followed_it() -> None:
    controls = LessonControls(at("etcd-from-zero", 7).play, Mock())
    controls.hint()

    controls.move("del")

    assert controls.hints == []
    controls.reset()
    assert controls.hints == ["Hint: The file must get smaller. Begin with the useless keys."]


def test_the_counter_of_a_waiting_entry_begins_with_the_leader() -> None:
    (show := at("etcd-from-zero", 5)).solve()
    story = show.players[0].show

    (act,) = (story.act(number) for number, it in enumerate(story.beats) if it.kind == "entry.wait")

    assert [it.label for it in (*act.start.bars, *act.end.bars)] == ["1 of 2 confirmed"] * 2


@pytest.mark.parametrize("width", [80, 98, 110])
def test_the_nodes_keep_their_labels_during_a_vote(width: int) -> None:
    (show := at("joint-consensus", 7)).solve()
    story = show.players[0].show

    for beat in range(len(story.beats)):
        lines = CellDrawing(width, 16, DARK).draw(story.scene(beat, story.result_ms(beat))).lines()
        assert "".join(lines).count("removed, unaware") == 2


def test_the_nodes_keep_their_labels_during_a_vote_in_a_wide_picture() -> None:
    shapes = Drawing(DARK).painting(last_scenes("joint-consensus", 7)[0].after).shapes()

    assert sum("unaware" in it.text for it in shapes if isinstance(it, Text)) == 2


def test_a_lesson_can_hide_the_logs_until_an_entry_is_not_empty() -> None:
    assert not any("–" in it for it in pictures("a-real-outage", 7))
    show = at("a-real-outage", 8)
    assert not show.players[0].scene().after.has_logs

    show.do(ChangeMembers(("n2", "n3")))
    show.finish()

    assert show.players[0].scene().after.row("n3").log[-1].text == "-n1"


@pytest.mark.parametrize("size", [(78, 13), (98, 38)])
@pytest.mark.parametrize(
    ("name", "step", "label"), [("single-server-changes", 10, "learner"), ("etcd-from-zero", 5, "not in the cluster")]
)
def test_a_label_does_not_cover_the_words_not_started(name: str, step: int, label: str, size: tuple[int, int]) -> None:
    show = at(name, step)
    scenes = [show.players[0].scene(), *(show.players[0].scene() for _ in results(show))]

    drawn = ["".join(CellDrawing(*size, DARK).draw(it).lines()[2:]) for it in scenes]

    assert any("not started" in it and label in it for it in drawn)
