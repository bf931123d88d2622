"""What teachers need in a hall: true arrows, keys for the tasks, and pictures that the last row can read."""

from itertools import pairwise
from math import dist
from random import Random

import pytest
from msgspec.structs import replace

from raftlab.content import data_path
from raftlab.core.commands import AnyCommand, Read, SetLink, TakeSnapshot, TransferLeadership
from raftlab.scene.cells import CellDrawing
from raftlab.scene.colours import DARK, rgb
from raftlab.scene.drawing.frames import Drawing
from raftlab.scene.lecture.screens import LectureDrawing, LectureScreen
from raftlab.scene.lecture.slides import with_fitting_bars
from raftlab.scene.shapes import Box, Circle, Path, Shape
from raftlab.session.lesson.play import LessonPlay
from raftlab.session.lesson.show import LessonShow
from raftlab.session.parts import lecture_parts, lesson_parts, scenario_part
from raftlab.session.presenter import Presenter
from raftlab.session.presenter.more import MoreActions
from raftlab.tutor import Progress
from raftlab.tutor.library import open_lesson
from tests.session.test_lesson_slides import after_keys, question_of, step_of, step_show, texts, words_at, words_on


def slide(lesson: str, step: str, sentence: str) -> LectureScreen:
    it = step_of(lesson, step)
    it.player.go(next(at for at, beat in enumerate(it.player.show.beats) if sentence in beat.sentence))
    return it.view()


def shapes(view: LectureScreen) -> dict[str, Shape]:
    frame = LectureDrawing(DARK).frame(view)
    return {it.key: it for it in (*frame.still, *frame.moving)}


@pytest.mark.parametrize(
    ("lesson", "step", "sentence", "arrows"),
    [
        ("reads", "no-votes", "n1 gets n3's request, but ignores it.", {"rival n3 n1", "arrow n3 n2 vote?"}),
        ("reads", "no-votes", "As long as n2 gets", {"rival n3 n1", "arrow n3 n2 vote?"}),
        ("reads", "exam-restart", "n2 ignores the request.", {"arrow n3 n2 vote?"}),
        ("a-real-outage", "exam-operator", "but ignores it.", {"rival n1 n3"}),
    ],
)
def test_an_ignored_request_arrives_and_nothing_is_lost(lesson: str, step: str, sentence: str, arrows: set) -> None:
    view = slide(lesson, step, sentence)
    terminal = "".join(CellDrawing(80, 13, DARK).draw(view.scene).lines()[2:])

    assert arrows <= shapes(view).keys()
    assert not [it for it in shapes(view) if it.startswith("broken")]
    assert [it.text for it in texts(view)].count("ignores it") == terminal.count("ignores it") == len(arrows)
    assert "×" not in terminal


def test_a_last_picture_has_no_bar_of_a_node_that_its_caption_does_not_name() -> None:
    last = step_show("partial-partitions", "stuck").slides[-1]
    beat = replace(last.beat, sentence="n3 can't win.", reason="")

    assert last.sheet.act.end.bars
    assert not with_fitting_bars(last.sheet.act, beat, is_task=False).end.bars


def test_a_slow_request_does_not_reach_the_old_leader() -> None:
    view = slide("reads", "exam-handover", "n2 asks for votes")

    assert "rival n2 n1" not in shapes(view)
    assert [it.flight.target for it in view.scene.flying if it.flight.is_slow] == ["n1"]


@pytest.mark.parametrize(
    ("sentence", "arrows"),
    [
        ("n3 asks the others", {"rival n3 n1", "arrow n3 n2 vote?"}),
        ("again", {"arrow n3 n1 vote?", "arrow n3 n2 vote?"}),
    ],
)
@pytest.mark.parametrize("height", [12, 13, 18, 24])
def test_the_requests_of_a_deaf_node_arrive_beside_its_broken_links(
    sentence: str, arrows: set[str], height: int
) -> None:
    view = slide("partial-partitions", "deaf-node", sentence)
    found, terminal = shapes(view), "".join(CellDrawing(80, height, DARK).draw(view.scene).lines()[2:])

    assert arrows | {"broken n1 n3 cross", "broken n2 n3 cross"} <= found.keys()
    assert terminal.count("vote?") == terminal.count("×") == 2
    assert "^" not in terminal  # n3 is the lowest node, so a broken way back points down.
    assert found["broken n1 n3"].points[1] < found["broken n1 n3"].points[-1]


def test_the_good_link_of_a_node_without_the_entry_is_drawn() -> None:
    found = shapes(slide("partial-partitions", "left-behind", "is committed, because"))

    assert {it[-5:] for it in found if it.startswith("network ") and isinstance(found[it], Path)} == {"n1 n2", "n2 n3"}
    assert not [it for it in found if it.startswith("link ")]


def test_no_grey_link_runs_beside_the_requests_of_a_handover() -> None:
    assert not [it for it in shapes(slide("partial-partitions", "calm", "n2 asks")) if it.startswith("link")]


def test_a_question_mark_does_not_touch_the_term_of_the_node_above() -> None:
    found = shapes(slide("partial-partitions", "stuck", "n5 could win"))
    mark, term = found["n3 badge"], found["n2 dot"]

    assert dist((mark.x, mark.y), (term.x, term.y)) > mark.radius + term.radius


@pytest.mark.parametrize(("step", "sentence"), [("left-behind", "Does n3 get"), ("check-quorum", "is a rule")])
def test_the_table_of_links_leaves_room_for_round_nodes(step: str, sentence: str) -> None:
    assert isinstance(shapes(slide("partial-partitions", step, sentence))["n1 disc"], Circle)


@pytest.mark.parametrize("step", ["no-rest", "calm", "deaf-node"])
def test_the_message_to_an_old_leader_does_not_cover_a_broken_link(step: str) -> None:
    view = slide("partial-partitions", step, "and steps down")
    found = shapes(view)
    paths = [it for key, it in found.items() if key.startswith("broken ") and isinstance(it, Path)]
    points = [point for it in paths for point in zip(it.points[::2], it.points[1::2], strict=True)]
    boxes = [found[it.flight.name] for it in view.scene.flying]

    assert view.scene.after.row("n1").role == "former"
    assert boxes
    assert not any(0 < x - it.x < it.width and 0 < y - it.y < it.height for it in boxes for x, y in points)


def test_a_leader_without_a_majority_steps_down_beside_its_bar() -> None:
    picture = slide("partial-partitions", "check-quorum", "makes n1 step down").scene.after

    assert [it.node for it in picture.bars] == [it.name for it in picture.rows if it.role == "former"] == ["n1"]


def test_the_slides_of_a_lesson_have_numbers_from_the_first_to_the_last() -> None:
    it, numbers = Presenter(lesson_parts("partial-partitions")), []
    while not it.reply.message:
        it.player.finish()
        numbers.append(it.view().position)
        it.press("pagedown")
    count = len(set(numbers))

    assert list(dict.fromkeys(numbers)) == [f"{number}/{count}" for number in range(1, count + 1)]


@pytest.mark.parametrize(("keys", "has_number"), [("", True), ("3", True), ("?", False), ("3 c", False)])
def test_the_help_and_the_steps_of_a_what_if_have_no_slide_number(keys: str, has_number: bool) -> None:
    assert ("position" in shapes(after_keys("reads", "prove-it", keys).view())) == has_number


def test_the_slide_that_names_a_vote_also_counts_it() -> None:
    assert "2 of 3 votes" in words_at("reads", "exam-handover", "n3 votes")


@pytest.mark.parametrize(
    ("step", "sentence"), [("no-rest", "n3 asks the others"), ("no-rest", "of term 2"), ("ask-first", "keeps asking")]
)
def test_the_cross_of_a_broken_link_is_far_from_a_vote(step: str, sentence: str) -> None:
    paths = [it for it in shapes(slide("partial-partitions", step, sentence)).values() if isinstance(it, Path)]
    broken, arrows = ([x for it in paths if it.key.startswith(key) for x in it.points[::2]] for key in ("bro", "arr"))

    assert max(broken) + 20 < min(arrows)


def test_the_cross_of_a_broken_link_is_beside_a_pre_vote() -> None:
    found = shapes(slide("partial-partitions", "deaf-again", "n3 is deaf and keeps asking"))

    assert max(found["broken n1 n3 cross"].points[::2]) < found["n2 request"].x


def test_a_pre_vote_of_a_deaf_node_runs_beside_its_broken_way_back() -> None:
    found = shapes(slide("partial-partitions", "deaf-again", "n3 is deaf and keeps asking"))
    request = next(it for key, it in found.items() if key.startswith("arrow n3 n2") and isinstance(it, Path))

    assert min(found["broken n2 n3 cross"].points[1::2]) > request.points[-1] + 36


@pytest.mark.parametrize(
    ("step", "sentences", "nodes"),
    [("exam-repair", ("Now even", "n3 reaches n4"), 5), ("no-rest", ("Soon", "lost"), 3)],
)
def test_the_nodes_keep_their_places_on_the_map_if_a_link_changes(step, sentences, nodes) -> None:
    before, after = (
        {key: (it.x, it.y) for key, it in found.items() if key.startswith("network ") and isinstance(it, Circle)}
        for found in (shapes(slide("partial-partitions", step, it)) for it in sentences)
    )

    assert len(before) == nodes
    assert before == after


def test_each_link_to_one_node_has_its_own_end() -> None:
    picture = slide("partial-partitions", "stuck", "PreVote has a weakness").scene.after
    found = {it.key: it for it in Drawing(DARK).painting(replace(picture, on_map=())).shapes()}
    ends = [found[f"link {it} n5"].points[-1] for it in ("n4", "n3", "n2", "n1")]

    assert all(lower - upper > 12 for upper, lower in pairwise(ends))


@pytest.mark.parametrize("sentence", ["PreVote has a weakness", "What happens when", "n4 keeps asking", "n5 could win"])
def test_a_map_replaces_a_bundle_of_working_links(sentence: str) -> None:
    view = slide("partial-partitions", "stuck", sentence)
    found = shapes(view)
    lines = {key[-5:] for key, it in found.items() if key.startswith("network ") and isinstance(it, Path)}

    assert lines == {"n1 n5", "n2 n5", "n3 n5", "n4 n5"}
    assert not [it for it in found if it.startswith("link ") or it == "options"]  # This box would cover the map.
    assert not view.scene.slide.sheet.rows


@pytest.mark.parametrize("sentence", ["Now even more", "n3 asks the others", "n3 becomes", "three broken links"])
def test_the_map_also_replaces_the_partition_lines_and_fits_below_a_bar(sentence: str) -> None:
    found = shapes(slide("partial-partitions", "exam-repair", sentence))

    assert [it for it in found if it.startswith("network ")]
    assert not [it for it in found if it.startswith(("link ", "cut ", "broken "))]


def test_a_link_that_works_in_one_direction_gets_an_arrow_and_no_map() -> None:
    show = LessonShow(LessonPlay(*open_lesson("partial-partitions"), Progress(), "exam-repair"))

    show.do(SetLink("n3", "n4", cut=False))

    keys = {it.key for it in Drawing(DARK).painting(show.players[0].show.act(0).end).shapes()}
    assert {"link n3 n4", "head n3 n4"} <= keys
    assert not [it for it in keys if it.startswith("network ")]


def test_the_votes_have_arrows_beside_the_map() -> None:
    assert "arrow n5 n1 vote?" in shapes(slide("partial-partitions", "check-quorum", "n5 asks the others"))


def test_frames_mark_the_nodes_that_two_majorities_share() -> None:
    words = [it.text for it in texts(slide("commit", "is-it-lost", "Two majorities share a node"))]

    assert [it for it in words if "in both" in it] == ["n2 is in both", "n3 is in both"]


def test_a_frame_keeps_the_labels_of_the_old_and_the_new_voters() -> None:
    picture = scenario_part("joint-consensus").begin().show.act(8).end

    assert picture.frames
    assert [it.group for it in picture.rows] == ["old voter"] * 3 + ["new voter"] * 3


def test_a_repeated_answer_stays_in_the_picture() -> None:
    flying = slide("commit", "answer-twice", "The same answer arrives again").scene.flying

    assert [(it.flight.source, it.flight.target) for it in flying] == [("n2", "n1")]


@pytest.mark.sample
@pytest.mark.parametrize(
    ("lesson", "step", "actions", "failure"),
    [
        ("reads", "provoke", "3 /, w, m 2 3", ""),
        ("reads", "provoke", "3 /, w, m 1 3", "checked"),
        ("partial-partitions", "calm", "m 2", ""),
        ("partial-partitions", "deaf-node", "m 2 3 2 m 1 3 2", ""),
        ("partial-partitions", "exam-repair", "m 3 4 1", ""),
        ("joint-consensus", "empty-node", "m a 4 enter, m 4 enter", ""),
        ("joint-consensus", "empty-node", "m a enter", "empty"),
        ("joint-consensus", "remove-leader", "m 2 1 1 enter", ""),
        ("snapshots", "force", "3 c w, m 1 3 r", ""),
        ("tuning", "closer", "m 3, w", ""),
        ("tuning", "update", "m 2, 1 c", ""),
        ("cost", "exam-wrong-city", "m 1 3, w", ""),
        ("a-real-outage", "exam-operator", "m 1 1 enter, x", ""),
    ],
)
def test_a_teacher_can_try_a_task_with_the_key_m(lesson: str, step: str, actions: str, failure: str) -> None:
    it = after_keys(lesson, step, f"vote {actions.replace(',', ' end')}")

    assert (it.offers.verdict().is_solved, it.offers.verdict().failure) == (not failure, failure)


@pytest.mark.parametrize(
    ("keys", "sentence"), [("m 1 2", "n2 answers the client: `x=2`."), ("m 4 a enter", "n4"), ("m 5 3", "snapshot")]
)
def test_a_what_if_can_have_a_read_or_a_membership_change(keys: str, sentence: str) -> None:
    it = after_keys("reads", "prove-it", keys)

    assert it.player.has_acted
    assert any(sentence in beat.sentence for beat in it.player.show.beats)


@pytest.mark.parametrize("keys", ["m escape", "m 1 pagedown", "m 4 enter escape", "m 3 2 9 escape", "m 4 1 escape"])
def test_an_unfinished_action_changes_nothing(keys: str) -> None:
    it = after_keys("reads", "prove-it", keys)

    assert (it.player.has_acted, it.top) == (False, it.story)


@pytest.mark.parametrize("keys", ["m 3 2", "2 m 3"])
def test_the_menu_says_why_a_node_cannot_be_chosen_and_waits_for_another_node(keys: str) -> None:
    it = after_keys("reads", "prove-it", keys)
    assert "n2: is the leader already" in words_on(it.view())
    assert list(dict(it.view().keys)) == ["1", "3"]

    it.press("3")

    assert [action.command for action in it.player.actions] == [TransferLeadership("n3")]


def test_a_menu_without_a_possible_choice_does_not_open() -> None:
    it = after_keys("joint-consensus", "remove-leader", "vote m 1 2")
    it.player.go(next(at for at, beat in enumerate(it.player.show.beats) if beat.is_about("down.term")))

    it.press("m")

    assert it.reply.message == "You can't do this now: this action needs a leader."
    assert it.top is it.story


@pytest.mark.parametrize(
    ("lesson", "step", "keys", "command"),
    [
        ("reads", "prove-it", "3 m 3", TransferLeadership("n3")),
        ("reads", "prove-it", "1 3 m 1", Read("x", "n3")),
        ("reads", "prove-it", "3 m escape m 5 1", TakeSnapshot("n1")),
        ("partial-partitions", "calm", "vote 2 m", TransferLeadership("n2")),
        ("partial-partitions", "deaf-node", "vote 2 m 3 2", SetLink("n2", "n3", cut=True)),
    ],
)
def test_the_key_m_acts_on_the_chosen_node(lesson: str, step: str, keys: str, command: AnyCommand) -> None:
    assert [it.command for it in after_keys(lesson, step, keys).player.actions] == [command]


def test_the_chosen_node_answers_only_the_first_question() -> None:
    view = after_keys("partial-partitions", "deaf-node", "vote 2 m").view()

    assert (view.scene.sentence, view.message) == ("Choose the other end of n2's link.", "")


@pytest.mark.sample
@pytest.mark.parametrize(
    ("lesson", "step"),
    [
        ("reads", "provoke"),
        ("partial-partitions", "calm"),
        ("partial-partitions", "deaf-node"),
        ("joint-consensus", "empty-node"),
        ("snapshots", "force"),
    ],
)
def test_random_keys_in_the_menus_always_leave_a_picture_and_a_way_out(lesson: str, step: str, full: bool) -> None:
    drawing = LectureDrawing(DARK)
    for seed in range(60 if full else 4):
        it, dice = after_keys(lesson, step, "vote"), Random(seed)
        for _ in range(5):
            menu = dice.choices([*"1122334459aa", "enter", "enter"], k=dice.randint(1, 4))
            for key in (*dice.choice(["", "", "1", "3", "2c", "u", "w"]), "m", *menu, "escape"):
                it.press(key)
                drawing.frame(it.view())
            assert not any(isinstance(layer, MoreActions) for layer in it.layers)
            it.tick(dice.choice([0, 500, 60_000]))


def test_a_node_that_has_not_joined_cannot_be_chosen() -> None:
    assert "No node has the number 4." in words_on(after_keys("joint-consensus", "empty-node", "4").view())


def test_a_new_node_does_not_break_the_label_of_a_lease() -> None:
    assert "n4" in after_keys("reads", "lease", "m 4 a enter").player.state().nodes


@pytest.mark.parametrize(
    ("keys", "message"),
    [("m 3 9", "No choice has the number 9."), (f"m 4 {'a ' * 7}", "You can't add another node now.")],
)
def test_a_key_without_an_effect_gets_an_answer(keys: str, message: str) -> None:
    assert after_keys("reads", "prove-it", keys).reply.message == message


def test_a_lecture_has_no_more_actions() -> None:
    it = Presenter(lecture_parts(data_path("lessons", "lecture", "lecture.yaml"))[1:2])
    it.press("?")
    assert "m" not in dict(it.view().keys)

    it.press("m")

    assert it.view().message == "There are no more actions here."


@pytest.mark.parametrize(
    ("lesson", "step", "least"),
    [
        ("odd-node-sizing", "one-more-answer", 34),
        ("split-votes", "narrow-or-wide", 34),
        ("partition-recovery", "what-she-knows", 26),
        ("raft-and-paxos", "figure-8", 30),
    ],
)
def test_the_last_row_can_read_a_question_about_two_clusters(lesson: str, step: str, least: int) -> None:
    assert min(it.size for it in texts(LectureScreen(question_of(step_show(lesson, step))))) >= least


def test_the_answer_about_two_clusters_leaves_all_room_to_their_logs() -> None:
    view = slide("partition-recovery", "what-she-knows", "The answer is")

    assert view.scene.sentence == "The answer is B: “We don't know if your change is saved.”"
    assert min(it.size for it in texts(view)) >= 30


def test_no_grey_text_of_a_slide_is_faint() -> None:
    assert min(min(rgb(it.colour)) for it in texts(slide("reads", "exam-restart", "So 300 ms")) if it.y < 60) > 200


def test_a_hall_sees_that_the_lease_ends_first() -> None:
    found = shapes(slide("reads", "lease-rule", "lease ends before"))
    lease, no_vote = (it for it in (found["field 2 1"], found["field 3 1"]) if isinstance(it, Box))

    assert no_vote.x + no_vote.width - lease.x - lease.width > 60


def test_the_slides_show_the_step_down_that_ends_the_task_of_the_deaf_node() -> None:
    assert "n1 sees term 5 in n3's message and steps down." in [
        it.sheet.sentence for it in step_show("partial-partitions", "deaf-node").slides
    ]


def test_the_question_about_match_indexes_leaves_the_room_to_its_bars() -> None:
    asked = next(it for it in step_show("commit", "exam-match-indexes").slides if it.question)

    assert len(" ".join(asked.text).split()) <= 20
