"""A lesson in a lecture hall: the situation, the question, what happens, and why."""

import re
from functools import cache
from itertools import combinations, groupby
from math import dist

import pytest
from msgspec.structs import replace

from raftlab.content import data_path
from raftlab.core.commands import Crash
from raftlab.core.model import CRASHED
from raftlab.core.scenario import StoryLine
from raftlab.scene.colours import DARK
from raftlab.scene.drawing.network import draw_network
from raftlab.scene.drawing.painting import Painting
from raftlab.scene.lecture.screens import LectureDrawing, LectureScreen
from raftlab.scene.lecture.slides import Slide
from raftlab.scene.measure import fits_one_line
from raftlab.scene.picture import Picture, Row
from raftlab.scene.places import WIDE
from raftlab.scene.reach import sides
from raftlab.scene.scene import Scene
from raftlab.scene.shapes import Box, Path, Shape, Text
from raftlab.scene.sheet import Box as Cell
from raftlab.scene.sheet import Sheet
from raftlab.scene.sheet_drawing import draw_table
from raftlab.scene.show import Show
from raftlab.scene.story import tell
from raftlab.scene.tables import Table
from raftlab.session.lesson.slide_texts import paragraphs, plain, sentences_of
from raftlab.session.parts import lecture_parts, lesson_parts, scenario_part
from raftlab.session.presenter import Presenter
from raftlab.tutor.library import lesson_names, open_lesson
from raftlab.view.markdown import blocks
from tests.scene.test_drawing import box, covers
from tests.session.test_lesson_pictures import two_removed_candidates

parts_of = cache(lesson_parts)


def texts(view: LectureScreen) -> list[Text]:
    frame = LectureDrawing(DARK).frame(view)
    return [it for it in (*frame.still, *frame.moving) if isinstance(it, Text) and it.text.strip() and it.opacity > 0.2]


def first_scene(lesson: str, step: str) -> Scene:
    return next(it for it in parts_of(lesson) if it.name == step).open().show.scene(0, 0)


def question_of(show: Show) -> Scene:
    return show.scene(next(at for at, it in enumerate(show.beats) if it.question), 0)


def words_on(view: LectureScreen) -> str:
    return " ".join(it.text for it in texts(view))


@pytest.mark.parametrize("name", lesson_names())
@pytest.mark.sample
def test_each_question_comes_after_its_situation_and_before_its_whole_reason(name: str) -> None:
    lesson, words = open_lesson(name)
    shows = {part.name: part.open().show for part in parts_of(name)}

    for step in (it for it in lesson.steps if it.answer):
        show, own = shows[step.id], words.steps[step.id]
        asked = words_on(LectureScreen(question_of(show)))
        assert all(paragraphs(it)[0] in asked for it in (own.goal, *own.options.values()))
        at = question_of(show).beat
        for text, slides in ((own.text, show.slides[: at + 1]), (own.right, show.slides[at + 1 :])):
            told = " ".join(part for it in slides for part in (it.sheet.sentence, it.sheet.reason, *it.text) if part)
            wanted = (it for paragraph in paragraphs(text) for it in sentences_of(re.sub("[()]", "", paragraph)))
            in_order = ".*".join(map(re.escape, wanted))
            assert re.search(in_order, re.sub("[()]", "", told))


@pytest.mark.parametrize("name", lesson_names())
@pytest.mark.sample
def test_no_text_leaves_a_slide_or_covers_another_one(name: str) -> None:
    wrong: list[object] = []
    for part in parts_of(name):
        show = part.open().show
        for beat in range(len(show.beats)):
            position = f"{part.first_slide + beat}/{part.lesson_slides}"
            found = texts(LectureScreen(show.scene(beat, show.duration_ms(beat)), position=position))
            near = ((a, b) for a, b in combinations(found, 2) if abs(a.y - b.y) < 50)
            wrong += [(part.name, beat, a.text, b.text) for a, b in near if covers(a, b)]
            wrong += [(part.name, it.text) for it in found if min(box(it)) < 0 or box(it)[2] > 1920 or it.y > 1060]
            wrong += [(part.name, it.text) for it in found if it.key.startswith(("option", "text")) and it.size < 24]

    assert wrong == []


def test_a_typed_answer_appears_only_after_one_more_key() -> None:
    step = next(it for it in open_lesson("final-exam")[0].steps if it.kind == "order")
    it = Presenter([part for part in parts_of("final-exam") if part.name == step.id])
    it.player.go(question_of(it.player.show).beat)
    assert "The answer" not in words_on(it.view())

    it.press("pagedown")

    assert f"The answer is {', '.join(step.answer)}." in words_on(it.view())


def test_a_teacher_can_change_the_cluster_that_is_shown_alone() -> None:
    it = Presenter(parts_of("odd-node-sizing")[:1])
    it.press("w")
    assert it.view().message == "You can't change the cluster in this picture. You can only watch it."

    it.player.go(max(at for at, slide in enumerate(it.player.show.slides) if not slide.is_still))
    assert "Four nodes" in words_on(it.view())
    it.press("1")
    it.press("c")

    assert it.player.has_acted
    assert len(it.player.state().nodes) == 4


def test_a_hall_reads_what_to_do_without_the_keys_of_the_terminal() -> None:
    text = "Is it **safe**? Press `enter`, and watch. Send an\nentry (`p`).\n\n    a  1\n\n```\nb  2\n```"

    assert paragraphs(text) == ("Is it safe? Watch. Send an entry.", "    a  1", "    b  2")


def test_a_hall_reads_what_to_do_without_the_buttons_of_the_site() -> None:
    assert paragraphs('Press "Watch" (`enter`), and count the votes.') == ("Count the votes.",)
    assert paragraphs("先按“切断网络”（`/`）。哪个？按“观看”（`enter`）。") == ("哪个？",)
    assert paragraphs("按“观看”（`enter`），数一数选票。") == ("数一数选票。",)


def test_a_hall_reads_no_sentence_that_only_explains_a_key() -> None:
    assert plain('`x` is 1. First press "Cut the network" (`/`). Win.') == "`x` is 1. Win."
    assert plain("You can remove a node. (Open the choices (`m`), and move it.)") == "You can remove a node."


def test_only_these_sentences_of_the_lessons_are_left_out() -> None:
    steps = [it for name in lesson_names() for it in open_lesson(name)[1].steps.values()]
    texts = [it.text for step in steps for it in blocks("\n\n".join((step.text, step.goal, step.right))) if it.text]

    assert {it for text in texts for it in sentences_of(text) if not plain(it) and it[0] != "("} <= {
        'Press "Watch" (`enter`).',
        'First press "Cut the network" (`/`).',
        'You can watch the run again: press "Back" (`b`), and then "Watch again" (`t`).',
        'On a small screen, "term 1" becomes `t1`.',
        'On a small screen, "term 1" can become `t1` or `1`.',
        'Press "Start" (`r`), use "Edit" (`e`) or "Line on/off" (`#`), and repeat.',
        'On a small screen, its label is `(n4)`: the brackets mean "no vote".',
    }


def test_logs_that_decide_an_election_are_large() -> None:
    show = next(it for it in parts_of("vote-rule") if it.name == "exam-count-votes").open().show

    assert min(it.size for it in texts(LectureScreen(question_of(show)))) >= 24


def test_the_explanation_comes_directly_after_the_last_thing_that_happens() -> None:
    *_, last = (it for it in parts_of("quorum-math")[1].open().show.slides if not it.is_still)

    assert "only n2 can answer" in last.sheet.sentence


def test_a_hall_hears_which_disks_become_slow() -> None:
    show = next(it for it in parts_of("cost") if it.name == "slow-disks").open().show

    assert "On n3, n4 and n5, an fsync now takes at least 20 ms." in [it.sentence for it in show.beats]


def test_a_chinese_slide_names_no_keys():
    assert plain("按 `p` 写入 `x=2`（`enter`）。然后按 `r`。") == "写入 `x=2`。"


def test_a_slide_has_no_marks_for_emphasis() -> None:
    assert plain("*Each* **`x` counts**: `a*b*c`, 2 * 3 * 4.") == "Each `x` counts: `a*b*c`, 2 * 3 * 4."


def test_a_small_old_leader_keeps_its_crown() -> None:
    frame = LectureDrawing(DARK).frame(LectureScreen(question_of(parts_of("elections")[5].open().show)))

    assert sum(it.key.endswith("crown") for it in (*frame.still, *frame.moving)) == 2


@pytest.mark.parametrize("row_height", [134, 150, 168, 190, 200, 223])
def test_a_crown_stays_out_of_the_ring_of_the_leader_above(row_height: int) -> None:
    picture = Picture((Row("n1", "old"), Row("n2", "leader"), Row("n3"), Row("n4"), Row("n5")))
    places = replace(WIDE, bottom=WIDE.top + 5 * row_height)
    shapes = {it.key: it for it in Painting(DARK, picture, picture, places).shapes()}

    ring, points = shapes["n1 ring"], shapes["n2 crown"].points
    assert all(dist(it, (ring.x, ring.y)) > ring.radius for it in zip(points[::2], points[1::2], strict=True))


@pytest.mark.parametrize("cuts", [(), (1,)])
@pytest.mark.parametrize("row_height", [134, 150, 170, 191])
def test_two_leaders_wear_the_same_crown(row_height: int, cuts: tuple[int, ...]) -> None:
    picture = Picture((Row("n1", "leader"), Row("n2", "leader"), Row("n3")), cuts=cuts)
    places = replace(WIDE, bottom=WIDE.top + 3 * row_height + 64 * len(cuts))
    shapes = {it.key: it for it in Painting(DARK, picture, picture, places).shapes()}

    one, other = (shapes[f"{name} crown"].points for name in ("n1", "n2"))
    distance = shapes["n2 disc"].y - shapes["n1 disc"].y
    assert one[::2] == other[::2]
    assert [y + distance for y in one[1::2]] == pytest.approx(other[1::2])


def test_two_neighbours_among_five_nodes_wear_their_crowns_on_top() -> None:
    picture = Picture((Row("n1", "old"), Row("n2", "leader"), Row("n3"), Row("n4"), Row("n5")))
    shapes = {it.key: it for it in Painting(DARK, picture, picture, WIDE).shapes()}

    assert min(shapes["n2 crown"].points[::2]) < shapes["n2 disc"].x < max(shapes["n2 crown"].points[::2])


def test_a_crown_below_a_partition_is_between_its_node_and_the_line() -> None:
    picture = Picture((Row("n1", "old"), Row("n2", "leader"), Row("n3"), Row("n4"), Row("n5")), cuts=(1,))
    shapes = {it.key: it for it in Painting(DARK, picture, picture, WIDE).shapes()}

    points = shapes["n2 crown"].points
    assert min(points[::2]) < shapes["n2 disc"].x < max(points[::2])
    assert min(points[1::2]) > shapes["cut 1"].points[1] + 5


def test_the_next_leader_has_the_shortest_timer_during_the_question() -> None:
    show = parts_of("elections")[3].open().show

    timers = [it.text for it in texts(LectureScreen(question_of(show))) if it.text.endswith(" ms left")]

    assert timers.index(min(timers)) == 2  # n1 has no timer, so this is n4.
    assert "n4 becomes the leader of term 2." in [it.sentence for it in show.beats]


def test_the_first_picture_of_the_exam_shows_its_partition() -> None:
    assert first_scene("final-exam", "two-leaders").after.cuts == (2,)


def test_a_node_that_has_crashed_before_a_question_is_down_in_its_picture() -> None:
    assert first_scene("split-votes", "exam-five-nodes").after.rows[4].status == "crashed"


def test_the_commit_of_one_leader_does_not_fill_the_entry_of_a_second_leader_in_its_term() -> None:
    rows = first_scene("tests/data/restarts-lesson", "one-entry-two-commands").after.rows

    assert [it.log[0].state for it in rows] == ["waiting", "committed", "committed"]


def test_no_slide_names_a_key_of_the_terminal() -> None:
    steps = [it for name in lesson_names() for it in open_lesson(name)[1].steps.values()]

    assert [it for step in steps for it in paragraphs(step.text) if re.search(r"`[acegmpr/]`|`x` repairs", it)] == []


def test_a_slide_names_no_arrow_keys() -> None:
    assert plain("**Compare the files** (`←`, `→`).") == "Compare the files."
    assert plain("请**比较三个文件**（`←`、`→`）。") == "请比较三个文件。"


@pytest.mark.parametrize("name", lesson_names())
def test_no_letter_has_more_than_60_percent_of_the_right_answers(name: str) -> None:
    places = [it.options.index(it.answer) for it in open_lesson(name)[0].steps if it.options]

    assert len(places) < 4 or max(map(places.count, places)) / len(places) <= 0.6


def test_each_entry_names_its_term_on_all_slides_of_a_question_about_terms() -> None:
    show = next(it for it in parts_of("log-replication") if it.name == "wrong-term").open().show
    for beat in range(len(show.beats)):
        found = {it.key: it.text for it in texts(LectureScreen(show.scene(beat, show.duration_ms(beat))))}
        assert found["n5 entry 2 1 term"] == "term 1"


def test_the_logs_stay_in_their_place_on_all_slides_of_a_step() -> None:
    show = next(it for it in parts_of("log-replication") if it.name == "wrong-term").open().show
    slides = (texts(LectureScreen(show.scene(beat, show.duration_ms(beat)))) for beat in range(len(show.beats)))

    assert len({(it.x, it.y, it.size) for found in slides for it in found if it.key == "n5 entry 2 1 term"}) == 1


def test_a_question_shows_the_message_that_it_is_about() -> None:
    show = next(it for it in parts_of("log-replication") if it.name == "wrong-term").open().show

    assert [(it.flight.target, it.flight.text) for it in question_of(show).flying] == [("n5", "x=5")]


def test_a_teacher_solves_a_task_with_its_own_entry_and_without_terms() -> None:
    it = Presenter([part for part in parts_of("why-logs") if part.name == "break-one"])
    assert ("w", "write") in it.view().keys

    it.press("w")

    assert "`tea=6`" in it.player.show.beats[0].sentence
    assert it.view().scene.after.without_terms


@pytest.mark.parametrize(("keys", "is_solved"), [("2cw", True), ("2c", False), ("w", False)])
def test_a_teacher_hears_whether_a_task_is_solved_and_sees_the_solution_only_if_not(keys: str, is_solved: bool) -> None:
    it = Presenter([replace(part, player=None) for part in parts_of("why-logs") if part.name == "break-one"])
    for key in keys:
        it.press(key)
    to_verdict(it)
    assert (it.view().scene.sentence == "You have reached the goal.") == is_solved
    assert (("PageDown", "show a solution") in it.view().keys) != is_solved

    it.press("pagedown")

    explanation = paragraphs(open_lesson("why-logs")[1].steps["break-one"].right)[0]
    assert explanation.startswith(it.view().scene.sentence) if is_solved else it.view().scene.sentence == "n3 crashes."
    assert "Write a value" not in it.part.notes


def test_a_sentence_on_a_slide_doesnt_end_inside_a_quotation() -> None:
    slides = next(it for it in parts_of("log-replication") if it.name == "wrong-term").open().show.slides

    assert any(
        'and asks: "Do you have entry 4, from term 2?"' in text
        for it in slides
        for text in (it.sheet.sentence, it.sheet.reason)
    )


@pytest.mark.parametrize("name", ["why-logs", "elections"])
def test_no_key_after_a_teachers_action_breaks_a_lesson(name: str) -> None:
    for part in (it for it in parts_of(name) if it.task):
        it = Presenter([replace(part, player=None)])
        for key in ("3", "c", "w", "1", "/", *["pagedown"] * 24, "?", "u", "s", "escape", "pageup", "x", "end"):
            it.press(key)
            it.upcoming()
            assert it.view() is not None


def test_a_slide_shows_each_price_in_its_row_and_no_commit_before_the_majority() -> None:
    show = next(it for it in parts_of("why-logs") if it.name == "broken-cable").open().show
    commit = next(at for at, it in enumerate(show.beats) if it.sentence == "n1 commits `tea=6`.")
    found = {it.key: it for it in texts(LectureScreen(show.scene(commit, show.duration_ms(commit))))}

    assert [found[f"n{it} value"].text for it in (1, 2, 3)] == ["6", "4", "4"]
    assert "commits" not in show.scene(commit, 0).sentence


def test_a_teachers_notes_have_the_answer_and_its_reason() -> None:
    notes = next(it for it in parts_of("log-replication") if it.name == "wrong-term").notes

    assert re.match(r"The answer is \w: “It refuses the message\.”\n\nn5's entry 4 is from another term", notes)


def test_the_situation_stays_while_the_class_votes() -> None:
    show = next(it for it in parts_of("why-logs") if it.name == "broken-cable").open().show
    words = words_on(LectureScreen(show.scene(question_of(show).beat, 0, lit=0, is_revealed=False)))

    assert "Alice will change the price to 6." in words
    assert "Hands up for A!" in words


def test_the_message_at_the_end_covers_no_line_of_the_summary() -> None:
    it = Presenter(parts_of("why-logs")[-1:])
    it.player.finish()
    it.press("pagedown")

    assert "This is the end" in words_on(it.view())
    assert not any(covers(*pair) for pair in combinations(texts(it.view()), 2))


def test_a_single_node_has_no_network_to_cut() -> None:
    it = Presenter([replace(parts_of("etcd-from-zero")[0], player=None)])

    it.press("/")

    assert "only one node" in words_on(it.view())


def test_a_commit_of_one_older_entry_names_this_entry_only_once() -> None:
    beats = next(it for it in parts_of("etcd-from-zero") if it.name == "recover").open().show.beats

    (commit,) = (it for it in beats if "commits `x=2`" in it.sentence)

    assert (
        commit.reason
        == "This entry is from an older term. It is safe now, because a majority has a new entry of term 2."
    )


@pytest.mark.parametrize(
    ("lesson", "words"), [("etcd-from-zero", "cluster ID mismatch"), ("uses", "distributed queue")]
)
def test_a_hall_sees_the_table_of_a_summary(lesson: str, words: str) -> None:
    scene = first_scene(lesson, "summary")

    assert words in words_on(LectureScreen(scene))
    assert words_on(LectureScreen(scene)).count(scene.sentence) == 1


def test_a_summary_does_not_repeat_the_table_of_the_last_question() -> None:
    assert len(parts_of("commit")[-1].open().show.slides) == 1


def step_of(lesson: str, step: str) -> Presenter:
    return Presenter([replace(part, player=None) for part in parts_of(lesson) if part.name == step])


def to_verdict(it: Presenter) -> Presenter:
    """Go to the end of a try. If the try is decided, go on to its verdict. After a failure, go on to the reason."""
    it.player.go_to_end()
    if outcome := it.offers.verdict():
        for _ in range(1 if outcome.is_solved else 2):
            it.press("pagedown")
    return it


@pytest.mark.parametrize(("keys", "stays"), [("? ?", True), ("escape", True), ("s escape", True), ("u", False)])
def test_the_verdict_stays_after_the_help_and_can_be_undone(keys: str, stays: bool) -> None:
    it = step_of("commit", "crash-it-now")
    it.press("w")
    assert "Your try has failed" in words_on(to_verdict(it).view())

    for key in keys.split():
        it.press(key)

    assert ("Your try has failed" in words_on(it.view())) == it.player.has_acted == stays


def words_at(lesson: str, step: str, sentence: str) -> str:
    it = step_of(lesson, step)
    it.player.go(next(at for at, beat in enumerate(it.player.show.beats) if sentence in beat.sentence))
    return words_on(it.view())


def test_a_teacher_starts_an_election_on_a_chosen_node() -> None:
    it = step_of("vote-rule", "worst-winner")
    assert ("e", "election") in it.view().keys

    it.press("4")
    assert ("e", "election") in it.view().keys
    it.press("e")

    assert to_verdict(it).view().scene.sentence == "You have reached the goal."


@pytest.mark.parametrize(
    ("lesson", "step", "has_keys"),
    [
        ("tuning", "first-leader", False),
        ("tuning", "closer", True),
        ("etcd-from-zero", "quota", False),
        ("uses", "take-the-lock", False),
        ("split-votes", "elect-n3", True),
    ],
)
def test_a_hall_solves_a_task_in_its_head_if_the_window_lacks_a_key(lesson: str, step: str, has_keys: bool) -> None:
    view = step_of(lesson, step).view()

    assert ("Think about how" not in words_on(view)) == has_keys
    assert (len(view.keys) > 1) == has_keys


def test_no_slide_asks_for_typing_or_for_a_key() -> None:
    slides = [it for name in lesson_names() for part in parts_of(name) for it in part.open().show.slides]
    lines = {line for it in slides for line in (it.sheet.sentence, it.sheet.reason, *it.text)}
    asks = r'Type |Press |`space`|`enter`|\("more"\)|[Ss]elected line|Watch the run again|waits for you|Choose a file'
    asks += "|go to the next file"

    assert [it for it in lines if re.search(asks, it)] == []


def test_a_hall_sees_each_error_of_etcd_and_then_its_repair() -> None:
    show = step_of("etcd-from-zero", "three-mistakes").player.show
    error, repair, *rest = (it.sheet for it in show.slides if not it.is_still)

    assert "It must be at least 5 times" in error.reason
    assert error.rows[error.cursor][0].text == "ETCD_ELECTION_TIMEOUT=300"
    assert repair.reason == "The value was `300`. Now it is `1000`."
    assert [it.sentence for it in rest].count("n1 doesn't start.") == 2


def test_a_hall_compares_the_settings_of_all_nodes_on_one_slide() -> None:
    sheets = step_of("etcd-from-zero", "why-alone").player.show.sheets
    repair = next(it for it in sheets if it.sentence.startswith("We change"))

    assert "shop-1 shop-2 shop-1" in words_at("etcd-from-zero", "why-alone", "Compare the settings.")
    assert [it.text for it in repair.rows[repair.cursor]] == ["shop-1"] * 3


@pytest.mark.parametrize("name", lesson_names())
@pytest.mark.sample
def test_the_line_below_a_question_needs_no_earlier_sentence(name: str) -> None:
    lines = [it.sheet.reason for part in parts_of(name) for it in part.open().show.slides if it.question]

    assert [it for it in lines if re.match("(So|But|And|That|It|They|Lesson) |The same ", it)] == []


def test_the_commit_of_an_older_entry_highlights_this_entry() -> None:
    sheets = step_of("etcd-from-zero", "recover").player.show.sheets

    assert next(it for it in sheets if it.sentence == "n1 commits `x=2`.").act.end.also_lit == (4, 5)


def test_a_slide_says_only_once_that_raft_is_modified() -> None:
    assert words_at("vote-rule", "by-length", "n3 deletes").count("modified Raft") == 1


@pytest.mark.parametrize(
    ("lesson", "step", "terms"),
    [("vote-rule", "shorter-wins", ("term 2", "term 1")), ("figure-8", "erase", ("term 3", "term 2"))],
)
def test_a_solution_compares_the_last_terms_at_a_surprising_win(lesson: str, step: str, terms: tuple[str, str]) -> None:
    words = words_at(lesson, step, "becomes the leader")

    assert "its last entry has a higher term" in words
    assert re.search("The last entries: > {} .*{}".format(*terms), words)


def test_the_many_keys_of_a_task_dont_hide_its_goal() -> None:
    assert "Goal: Erase" in words_at("figure-8", "erase", "Goal:")


@pytest.mark.parametrize(
    ("lesson", "step", "sentence", "words"),
    [
        ("exactly-once", "again", "n2 commits", "n3 hasn't heard of the commit yet"),
        ("exactly-once", "session", "The answer is B:", "request number `#1`"),
        ("exactly-once", "session", "Alice repeats request #1", "#1 term 1 add x 1"),
        ("exactly-once", "session", "So the node doesn't run", "the node already remembers `#1`"),
        ("exactly-once", "safe-command", "Goal:", "`if x==2 then x=2`"),
        ("a-real-outage", "the-line", "Goal:", "received a MsgAppResp message with higher term"),
        ("a-real-outage", "unknown", "Goal:", "slow fdatasync"),
        ("exactly-once", "exam-bob", "With this condition", "`x` would stay 6"),
        ("vote-rule", "exam-early-election", "We go back to term 2", "only n2 has"),
        ("vote-rule", "exam-count-votes", "Nodes c and g", "longer"),
        ("etcd-from-zero", "why-alone", "At first", "`shop-2`"),
        ("etcd-from-zero", "member-add", "The answer is", "with the old list of voters"),
    ],
)
def test_a_slide_is_clear_without_the_slide_before_it(lesson: str, step: str, sentence: str, words: str) -> None:
    assert words in words_at(lesson, step, sentence)


def test_the_slide_of_a_task_does_not_highlight_the_line_to_pick() -> None:
    (part,) = step_of("a-real-outage", "the-line").parts
    goal, solution = part.open().show.sheets[part.task.last_slide :][:2]

    assert goal.cursor is None
    assert solution.sentence == "The highlighted line is the answer."


def test_raft_without_sessions_is_not_called_modified_in_a_lesson() -> None:
    assert "modified Raft" not in words_at("exactly-once", "no-answer", "n1 crashes")


def test_a_crashed_node_has_no_value_in_the_column_of_values() -> None:
    values = step_of("exactly-once", "no-answer").player.show.slides[-1].values

    assert values.of_node == {"n2": "0", "n3": "0"}


@pytest.mark.parametrize(
    ("lesson", "step"), [("split-votes", "narrow-or-wide"), ("odd-node-sizing", "one-more-answer")]
)
def test_the_bars_of_two_clusters_have_one_scale_on_all_slides(lesson: str, step: str) -> None:
    boxes = [it for sheet in step_of(lesson, step).player.show.sheets for row in sheet.rows for it in row]
    full_ms = [int(it.text.split()[0]) / it.part for it in boxes if it.look == "bar" and it.part]

    assert min(full_ms) == pytest.approx(max(full_ms), rel=0.05)


def test_the_table_of_two_clusters_has_a_heading_and_only_their_own_nodes() -> None:
    heading, *rows = step_of("odd-node-sizing", "one-more-answer").player.show.sheets[0].rows

    assert heading[0].text == "The time from the leader to each node and back"
    assert [it[1].text for it in rows] == ["n2", "n3", "n2", "n3", "n4"]


def test_no_offered_key_gives_away_which_command_to_choose() -> None:
    assert step_of("exactly-once", "safe-command").view().keys == (("PageDown", "go on"),)


def test_a_rule_gets_its_own_slide_before_the_question_about_it() -> None:
    show = step_of("elections", "is-a-rule-broken").player.show

    assert "Election Safety" in show.sheets[question_of(show).beat - 1].sentence


def test_an_answer_still_shows_the_deleted_entry() -> None:
    assert "deleted entry 1" in words_at("elections", "cable-repaired", "The answer is")


def test_a_line_separates_two_tables() -> None:
    frame = LectureDrawing(DARK).frame(LectureScreen(first_scene("exactly-once", "session")))

    assert "field 2 0" in [it.key for it in frame.still]


def test_a_table_without_nodes_is_large() -> None:
    shown = texts(LectureScreen(first_scene("exactly-once", "exam-clocks")))

    assert next(it.size for it in shown if it.text == "61 minutes") > 54


def test_the_heartbeats_to_low_rows_do_not_touch() -> None:
    show = step_of("elections", "heartbeats").player.show
    at = next(at for at, it in enumerate(show.beats) if "sends a heartbeat" in it.sentence)
    frame = LectureDrawing(DARK).frame(LectureScreen(show.scene(at, 60_000)))
    names = [it.name for it in show.act(at).flights]

    one, other, *_ = (it for it in frame.moving if isinstance(it, Box) and it.key in names)
    assert abs(one.y - other.y) > one.height + 10


def test_a_transfer_shows_the_missing_entry_before_the_hand_over() -> None:
    show = scenario_part("leadership-transfer").open().show
    flights = [it for at in range(len(show.beats)) for it in show.act(at).flights if it.target == "n3"]

    wanted = [("x=11", False), ("election!", True)]
    assert [(it.text, it.stays) for it in flights if it.text in dict(wanted)] == wanted


def test_a_transfer_points_at_the_follower_that_catches_up() -> None:
    show = scenario_part("leadership-transfer").open().show
    stores, confirms = (show.scene(at, 60_000) for at, it in enumerate(show.beats) if "entry 11." in it.sentence)

    assert stores.after.marked.compared == ("n3",)
    assert [(it.flight.source, it.flight.target) for it in confirms.flying] == [("n3", "n1")]


def test_a_pale_pre_candidate_keeps_a_readable_badge() -> None:
    picture = Picture(rows=(Row("n1", "candidate", term=1, is_pre_candidate=True, is_dim=True),))

    mark = next(it for it in Painting(DARK, picture, picture, WIDE).shapes() if it.key == "n1 badge mark")
    assert mark.opacity == 1


def test_a_solution_names_its_command_and_then_each_result() -> None:
    it = step_of("exactly-once", "safe-command")

    assert [(it.sentence, it.reason) for it in it.player.show.sheets[it.part.task.last_slide + 1 :][:3]] == [
        ("The answer is B. We will send `if x==1 then x=2` twice.", ""),
        ("n1 commits entry 2.", "The condition `x==1` is true. `x` becomes `2`."),
        ("n1 commits entry 3.", "The condition `x==1` is false (✗). Nothing changes."),
    ]


def test_a_conclusion_above_a_caption_keeps_its_reason() -> None:
    slides = step_of("exactly-once", "accident").player.show.slides

    assert slides[-1].earlier.startswith("n2 and n3 got the entry, but their answers didn't reach n1 in time. So n1")


def test_the_question_of_a_lesson_does_not_read_like_a_caption_of_the_first_picture() -> None:
    assert step_of("exactly-once", "no-answer").player.show.sheets[0].reason.startswith("In this lesson: A repeated")


def test_the_label_of_the_last_bar_keeps_its_distance_from_the_table() -> None:
    it = step_of("split-votes", "own-range")
    it.player.go_to_end()
    scene = it.view().scene
    with_table = replace(scene, slide=replace(scene.slide, tables=()))  # Now the timers stay in their table.
    found = {text.text: box(text) for text in texts(LectureScreen(with_table))}

    assert found["The time until each election timer runs out"][1] - found["3 of 5 votes"][3] > 12


def test_the_answer_follows_the_run_and_has_its_reason() -> None:
    it, screens = step_of("elections", "two-candidates"), list[str]()
    while "The answer" not in words_on(it.view()):
        screens.append(words_on(it.view()))
        it.player.next()
        it.player.finish()

    assert "n1 becomes the leader" in screens[-1]
    assert "Each node votes only once in a term." in it.view().scene.reason
    question = question_of(it.player.show).question
    assert question.options[question.right] in it.view().scene.sentence


def test_no_node_moves_when_the_answer_follows_a_run() -> None:
    show, drawing = step_of("elections", "leader-crashes").player.show, LectureDrawing(DARK)
    answer = next(at for at, beat in enumerate(show.beats) if "The answer is" in beat.sentence)

    def places(number: int) -> list[object]:
        scene = show.scene(number, show.result_ms(number))
        drawing.frame(LectureScreen(scene))
        return [drawing.node_area(scene, row.name) for row in scene.after.rows]

    assert places(answer) == places(answer - 1)


def test_a_film_does_not_reveal_the_answer_before_the_run() -> None:
    show = step_of("elections", "two-candidates").player.show
    number = question_of(show).beat

    assert not show.scene(number, show.duration_ms(number)).is_revealed


def test_after_the_vote_the_teacher_reads_that_the_run_comes_next() -> None:
    it = step_of("elections", "two-candidates")
    asked = question_of(it.player.show)
    it.player.go(asked.beat)
    for _ in asked.question.options:
        it.press("pagedown")

    assert it.upcoming()[0] == it.player.show.beats[asked.beat + 1].caption


def test_a_question_does_not_repeat_the_whole_slide_before_it() -> None:
    assert step_of("exactly-once", "again").player.show.slides[0].question


def test_a_slow_request_to_a_rival_crosses_no_labels() -> None:
    timeline, _ = step_of("elections", "two-candidates").player.show.slides[-1].moment
    start = StoryLine(see="elect.start")
    show = Show(tell(timeline, lines=[start, start, StoryLine(at_us=116_000, say="n2 and n3 have voted.")]))
    number = next(at for at, beat in enumerate(show.beats) if "n5 also asks" in beat.sentence)

    assert [it.flight.target for it in show.scene(number, show.duration_ms(number)).flying] == ["n3"]


def test_two_candidates_keep_their_votes_on_each_slide_of_their_election() -> None:
    run = [it.sheet.act for it in step_of("elections", "two-candidates").player.show.slides if not it.is_still]

    assert [len(it.end.bars) for it in run] == [1, 2, 2, 2, 2]


def test_a_try_that_crashes_the_leader_before_its_commit_ends_with_a_reason() -> None:
    it = step_of("figure-8", "save")
    for key in "w1c5r":
        it.press(key)

    assert to_verdict(it).view().scene.sentence == "n1 crashed before it committed `x=2`."


def test_the_last_row_can_read_a_request_number_and_the_list_of_a_node() -> None:
    it = step_of("exactly-once", "session")
    it.player.go_to_end()

    assert min(it.size for it in texts(it.view()) if it.text == "#1") >= 30
    words = " ".join(words_on(it.view()).split())
    assert "last applied request of Alice n1: down n2: #1 (result 1) n3: #1 (result 1)" in words


def test_the_list_from_a_snapshot_appears_only_after_the_question() -> None:
    it = step_of("exactly-once", "exam-snapshot")
    show = it.player.show
    assert "What each node remembers" not in words_on(LectureScreen(question_of(show)))

    it.player.go(next(at for at, beat in enumerate(show.beats) if "The snapshot has saved" in beat.reason))

    assert "last applied request of Alice n1: #2" in words_on(it.view())


def after_cutting_off(number: str) -> Presenter:
    """Return the last picture after a teacher has cut off a node, to make Alice's command run twice."""
    it = step_of("exactly-once", "accident")
    it.press(number)
    it.press("/")
    it.player.go_to_end()
    return it


def test_a_lesson_without_sessions_isnt_modified_raft_after_a_teachers_action() -> None:
    assert not after_cutting_off("1").view().is_modified


def test_the_tables_of_a_lesson_follow_a_teachers_action() -> None:
    it = after_cutting_off("1")
    assert it.view().scene.slide.values.of_node == {"n1": "0", "n2": "2", "n3": "0"}
    assert "got 2" in words_on(it.view())

    it.player.go(0)

    assert it.view().scene.slide.values.of_node == {"n1": "0", "n2": "0", "n3": "0"}
    assert "no answer for" in words_on(it.view())


@pytest.mark.parametrize(("number", "has_failed"), [("1", False), ("2", True)])
def test_a_teacher_hears_that_a_try_hasnt_reached_the_goal(number: str, has_failed: bool) -> None:
    assert ("Your try has failed." in words_on(to_verdict(after_cutting_off(number)).view())) == has_failed


def after_keys(lesson: str, step: str, keys: str) -> Presenter:
    it = step_of(lesson, step)
    for key in keys.split():
        if key == "vote":
            it.player.go(it.part.task.last_slide)
        else:
            it.player.go_to_end() if key == "end" else it.press(key)
    if it.player.has_acted:
        it.player.go_to_end()
    return it


@pytest.mark.parametrize(
    ("lesson", "step", "keys", "words"),
    [
        ("joint-consensus", "write-new", "1 /", "You have reached the goal."),
        ("quorum-math", "stop-it", "/ 1 2 enter end 3 c", "isn't solved yet. Take your next action, or press u"),
        ("quorum-math", "stop-it", "/ 1 2 enter end 3 c end w", "You have reached the goal. The goal was: "),
        ("quorum-math", "stop-it", "3 c", "Goal: One node is down"),
        ("exactly-once", "accident", "1 c", "This task doesn't allow the action “crash”."),
        ("split-votes", "elect-n3", "1 e", "There is a leader, but it isn't n3."),
        ("exactly-once", "safe-command", "vote pagedown w end w", "the second time it changed a value"),
        ("exactly-once", "safe-command", "vote pagedown pagedown w end w", "You have reached the goal."),
        ("exactly-once", "safe-command", "vote pagedown pagedown pagedown w", "Your condition was false"),
        ("uses", "token", "vote pagedown pagedown pagedown w end w", "You have reached the goal."),
        ("joint-consensus", "write-new", "x", "but n1 must keep only the old list"),
        ("exactly-once", "safe-command", "w", "During the vote, press w"),
    ],
)
def test_the_verdict_about_a_teachers_try_fits_the_task(lesson: str, step: str, keys: str, words: str) -> None:
    it = after_keys(lesson, step, keys)
    is_answer_to_key = words.startswith(("This t", "During"))

    assert words in words_on((it if is_answer_to_key else to_verdict(it)).view())


@pytest.mark.parametrize("keys", ["c", "w", "1 c", "1 z", "1 e", "3 w"])
def test_a_task_refuses_a_forbidden_action_at_once(keys: str) -> None:
    it = after_keys("joint-consensus", "write-new", keys)

    assert not it.player.has_acted
    assert "This task doesn't allow" in words_on(it.view())


@pytest.mark.parametrize("key", ["1", "3", "?"])
def test_a_task_offers_only_the_keys_that_it_allows(key: str) -> None:
    offered = {it for it, _ in after_keys("joint-consensus", "write-new", key).view().keys}

    assert offered & set("crzwe/") == {"/"}


def test_a_try_ends_with_the_picture_that_decides_it() -> None:
    it = after_keys("split-votes", "elect-n3", "3 e")

    assert it.player.current_beat.kind == "elect.win"
    assert "n3 becomes the leader" in it.view().scene.sentence


def test_page_up_leads_from_the_verdict_to_the_picture_that_decides_it() -> None:
    it = to_verdict(after_keys("split-votes", "elect-n3", "3 e"))

    it.press("pageup")

    assert "n3 becomes the leader" in it.view().scene.sentence


def test_one_view_judges_a_try_only_once() -> None:
    it, calls = after_keys("quorum-math", "stop-it", "3 c"), list[int]()
    judge = it.part.task.outcome
    it.part.task = replace(it.part.task, outcome=lambda timeline, last: calls.append(last) or judge(timeline, last))

    it.view()

    assert len(calls) == 1


@pytest.mark.parametrize(
    ("lesson", "step", "keys", "sentence"),
    [
        ("commit", "crash-it-now", "w pagedown pagedown 1 c", "Leader n1 crashes."),
        ("joint-consensus", "three-enough", "/ 4 5 enter end w", "n3 sends `x=2`, but only n1 and n2 can answer."),
    ],
)
def test_no_later_election_comes_before_the_verdict(lesson: str, step: str, keys: str, sentence: str) -> None:
    it = after_keys(lesson, step, keys)

    assert it.offers.verdict()
    assert it.view().scene.sentence == sentence


@pytest.mark.parametrize(
    ("keys", "sentence"), [("1 e", "n2, n4 and n5 do not vote for n1."), ("3 e", "4 nodes do not vote for n3.")]
)
def test_a_lost_election_ends_the_try_before_the_right_node_asks_for_votes(keys: str, sentence: str) -> None:
    it = after_keys("vote-rule", "worst-winner", keys)

    assert it.offers.verdict()
    assert it.view().scene.sentence == sentence


def shapes_at(lesson: str, step: str, sentence: str) -> dict[str, Shape]:
    show = step_of(lesson, step).player.show
    beat = next(at for at, it in enumerate(show.beats) if sentence in it.sentence)
    frame = LectureDrawing(DARK).frame(LectureScreen(show.scene(beat, show.duration_ms(beat))))
    return {it.key: it for it in (*frame.still, *frame.moving)}


def test_a_request_that_arrives_has_no_cross_from_the_broken_way_back() -> None:
    shapes = shapes_at("reads", "no-votes", "n3 asks the others")

    assert min(shapes["broken n1 n3 cross"].points[::2]) > max(shapes["rival n3 n1"].points[::2]) + 20


def test_the_lease_of_an_old_leader_is_not_in_the_column_of_an_entry() -> None:
    shapes = shapes_at("reads", "exam-drift", "n2 commits")

    assert shapes["n1 remark"].x > shapes["lit 0"].x + shapes["lit 0"].width


def test_a_failure_has_its_reason_in_large_letters_and_no_status_of_the_cluster() -> None:
    view = to_verdict(after_keys("commit", "crash-it-now", "w")).view()

    assert view.heading == "Your try has failed."
    assert view.scene.sentence == "Too late: another node already knows that entry 2 is committed."
    assert "reaches" not in words_on(view)


def test_no_bar_distracts_from_bobs_lost_value() -> None:
    words = words_at("exactly-once", "exam-bob", "Bob's value is gone")

    assert "reaches" not in words
    assert step_of("exactly-once", "exam-bob").player.show.slides[-1].values.of_node == {"n2": "5", "n3": "5"}


def test_the_goal_says_that_the_commit_comes_before_the_crash() -> None:
    assert step_of("commit", "crash-it-now").part.task.goal.startswith("n1 commits `x=2`, and crashes")


@pytest.mark.parametrize(("steps", "is_committed"), [(0, False), (1, True)])
def test_a_crash_in_a_try_hits_the_state_on_the_screen(steps: int, is_committed: bool) -> None:
    it = step_of("commit", "crash-it-now")
    it.press("w")
    it.player.go(steps)
    assert ("commit index 2" in words_on(it.view())) == is_committed

    it.press("1")
    it.press("c")

    assert "Just before that" not in words_on(it.view())
    assert it.offers.outcome().is_solved == is_committed


def test_the_commit_of_a_try_shows_the_confirmations_and_sends_no_entry_again() -> None:
    flights = after_keys("commit", "crash-it-now", "w").player.show.act(1).flights

    assert [(it.source, it.target) for it in flights] == [("n2", "n1"), ("n3", "n1")]


@pytest.mark.parametrize("keys", ["1 c", "w", "m", "?"])
def test_a_task_that_the_keys_cannot_solve_offers_no_try(keys: str) -> None:
    it = after_keys("cost", "slow-disks", keys)

    assert not it.player.has_acted
    assert not {key for key, _ in it.view().keys} & set("cw")


def test_a_cut_during_joint_consensus_names_the_missing_majority() -> None:
    it = after_keys("joint-consensus", "write-new", "/ 3 5 enter")

    assert it.player.show.beats[0].reason.endswith("1 of 3 old voters is not a majority.")


@pytest.mark.parametrize(
    ("lesson", "step", "words", "entry"),
    [
        ("commit", "until-done", "dashed border", "x=1"),
        ("commit", "until-done", "filled box", "x=1"),
    ],
)
def test_a_slide_explains_a_box_only_if_it_shows_one(lesson: str, step: str, words: str, entry: str) -> None:
    show = step_of(lesson, step).player.show
    number = next(at for at, it in enumerate(show.beats) if words in it.sentence + it.reason)

    assert any(entry in cell.text for row in show.act(number).end.rows for cell in row.log)


@pytest.mark.parametrize(
    ("lesson", "step", "words"),
    [("joint-consensus", "one-majority", "Now n3 will write"), ("exactly-once", "safe-command", "the log will show")],
)
def test_a_slide_uses_the_future_for_what_it_cannot_show_yet(lesson: str, step: str, words: str) -> None:
    assert any(words in it.sentence + it.reason for it in step_of(lesson, step).player.show.sheets)


def test_the_notice_about_a_replaced_partition_hides_no_caption_of_a_task() -> None:
    it = after_keys("joint-consensus", "write-new", "1 /")

    assert "Your partition replaces" in words_on(it.view())
    assert it.view().scene.reason in words_on(it.view())


def test_a_partition_line_crosses_no_label_of_a_bar() -> None:
    it = step_of("joint-consensus", "three-enough")
    it.player.go_to_end()

    shapes = LectureDrawing(DARK).frame(it.view()).still

    x, y, *_ = next(shape.points for shape in shapes if shape.key == "cut 3")
    labels = [box(shape) for shape in shapes if shape.key.startswith("bar") and shape.key.endswith("label")]
    assert len(labels) == 2
    assert not any(top - 4 < y < bottom + 4 and x < right for _, top, right, bottom in labels)


def test_the_reason_for_an_answer_has_large_letters() -> None:
    shows = (part.open().show for part in parts_of("exactly-once"))
    answers = [it.sheet for show in shows for it in show.slides if it.sheet.sentence.startswith("The answer is")]

    assert answers
    assert [it.reason for it in answers if not fits_one_line("", it.reason)] == []


@pytest.mark.parametrize(("scene", "beat", "keys"), [(11, 3, "w"), (12, 8, "3/")])
def test_a_what_if_keeps_the_lists_of_voters_free(scene: int, beat: int, keys: str) -> None:
    it = Presenter(lecture_parts(data_path("lessons") / "lecture" / "lecture.yaml"))
    it.go(scene - 1)
    it.player.go(beat)
    for key in keys:
        it.press(key)
    it.player.finish()

    assert "old list: n1 n2 n3" in words_on(it.view())
    assert not any(covers(*pair) for pair in combinations(texts(it.view()), 2))


@pytest.mark.parametrize(
    ("lesson", "sentence", "words"),
    [
        ("commit", "n1 gets confirmations of `x=2`", "no answer for 110 ms"),
        ("commit", "n1 commits `x=2`", "done (110 ms)"),
        ("elections", "n2 and n3 vote for n1", "219 ms"),
        ("uses", "n1 commits entries 2 and 3", "= 2"),
        ("commit", "n2 commits `x=3`", "commit index 3"),
    ],
)
def test_the_tables_and_labels_of_a_slide_agree_with_its_caption(lesson: str, sentence: str, words: str) -> None:
    shows = [it.open().show for it in parts_of(lesson)]
    show, at = next((it, at) for it in shows for at, beat in enumerate(it.beats) if beat.sentence.startswith(sentence))

    assert words in words_on(LectureScreen(show.scene(at, show.duration_ms(at))))


@pytest.mark.parametrize(
    "text", ['It has a term. On a small screen, "term 1" is `t1`.', "它有任期。在小屏幕上，写作 `t1`。"]
)
def test_a_slide_leaves_out_a_sentence_about_small_screens(text: str) -> None:
    assert plain(text) == sentences_of(text)[0]


@pytest.mark.parametrize(
    ("beat", "words"), [(2, "skips its leadership transfer"), (3, "n1 cancels the leadership transfer")]
)
def test_a_caption_says_what_a_crash_does_to_the_transfer(beat: int, words: str) -> None:
    player = scenario_part("leadership-transfer").open()
    player.go(beat)

    player.act(Crash("n3"))

    told = " ".join(it.sentence + it.reason for it in player.show.beats)
    assert words in told
    assert told.count("leadership transfer") == 1


def test_the_line_below_the_question_about_a_commit_is_its_situation() -> None:
    assert question_of(step_of("commit", "who-knows").player.show).reason.startswith("n1 has just committed")


def test_a_hall_can_vote_on_the_commands_of_a_task() -> None:
    it = step_of("exactly-once", "safe-command")
    it.player.go(it.part.task.last_slide)

    it.press("pagedown")

    assert it.view().scene.question.options == ("`add x 1`", "`if x==1 then x=2`", "`if x==2 then x=2`")
    assert "Hands up for A!" in words_on(it.view())


def test_the_cross_of_a_false_condition_is_no_letter_of_the_command() -> None:
    show = step_of("exactly-once", "safe-command").player.show
    found = [it.text for it in texts(LectureScreen(show.scene(len(show.beats) - 1, 9_000)))]

    assert [it for it in found if it.startswith("✗")] == ["✗"] * 3


@pytest.mark.parametrize("caption", ["n3 learns", "The answer is"])
def test_the_heartbeat_with_the_commit_index_stays_in_the_picture(caption: str) -> None:
    show = step_of("commit", "who-tells").player.show
    at = next(at for at, it in enumerate(show.beats) if it.sentence.startswith(caption))

    assert [it.flight.text for it in show.scene(at, show.result_ms(at)).flying] == ["heartbeat"]


@pytest.mark.parametrize(
    ("lesson", "step", "question"),
    [
        ("exactly-once", "safe-command", "Which command do you send?"),
        ("uses", "take-the-lock", "Which command do you send?"),
        ("uses", "token", "Which command do you send first?"),
    ],
)
def test_the_bottom_line_of_a_vote_on_commands_says_only_what_comes_next(lesson: str, step: str, question: str) -> None:
    it = step_of(lesson, step)
    it.player.go(it.part.task.last_slide)
    assert it.view().keys == (("PageDown", "start the vote"),)
    assert it.view().scene.slide.sheet.reason == question

    for _ in it.view().scene.question.options:
        it.press("pagedown")
        assert not it.view().keys
        assert not any(covers(*pair) for pair in combinations(texts(it.view()), 2))


def test_an_action_before_a_question_does_not_show_the_table_with_the_answer() -> None:
    it = after_keys("exactly-once", "exam-snapshot", "2 c")

    assert it.player.has_acted
    assert "last applied request" not in words_on(it.view())


def test_the_preview_of_a_cut_does_not_write_over_the_text_of_a_slide() -> None:
    it = step_of("quorum-math", "stop-it")
    it.press("/")
    it.press("4")

    assert it.view().scene.slide.text
    assert (it.view().scene.sentence, it.view().scene.reason) == ("We will cut off n4.", "")


@pytest.mark.parametrize("name", lesson_names())
def test_the_explanation_of_a_task_also_fits_the_lessons_own_solution(name: str) -> None:
    lesson, words = open_lesson(name)
    about_own_run = r"\bYour |(?<!after )\b[Yy]ou (?:have|had|got|didn't)\b|told you"

    assert [it.id for it in lesson.steps if it.allow and re.search(about_own_run, words.steps[it.id].right)] == []


def test_no_lesson_names_a_step_by_its_number() -> None:
    files = [it for name in ("text.*.md", "lesson.yaml") for it in data_path("lessons").glob(f"*/{name}")]

    assert files
    assert [it for it in files if re.search(r"[Ss]teps? \d|第 [\d、]+ 步", it.read_text("utf-8"))] == []


@pytest.mark.parametrize(
    ("lesson", "step", "words"),
    [
        ("exactly-once", "accident", "their confirmations need 240 ms"),
        ("exactly-once", "safe-command", "has a `?` until"),
    ],
)
def test_a_hall_hears_about_a_surprise_before_the_teachers_try(lesson: str, step: str, words: str) -> None:
    it = step_of(lesson, step)

    assert any(words in f"{it.sentence} {it.reason}" for it in it.player.show.sheets[: it.part.task.last_slide + 1])


@pytest.mark.parametrize(("step", "rule"), [("one-majority", "any 3 of 5"), ("two-candidates", "any 3 of 5")])
def test_a_vote_shows_the_wrong_rule_that_it_is_about(step: str, rule: str) -> None:
    show = step_of("joint-consensus", step).player.show

    assert rule in words_on(LectureScreen(show.scene(question_of(show).beat, 0, lit=0, is_revealed=False)))


def test_the_message_at_the_end_of_a_scenario_keeps_its_result() -> None:
    it = Presenter([scenario_part("check-quorum")])
    it.player.go_to_end()

    it.press("pagedown")

    assert "This is the end" in words_on(it.view())
    assert "instead of 1025 ms" in words_on(it.view())


def test_the_arrow_of_a_teachers_entry_ends_before_the_label_of_a_voter() -> None:
    it = after_keys("joint-consensus", "three-enough", "/ 1 4 enter end w")
    it.player.go(0)

    arrows = [it for it in LectureDrawing(DARK).frame(it.view()).moving if isinstance(it, Path) and " way" in it.key]
    label = next(it for it in texts(it.view()) if it.key == "n2 group")

    assert max(x for it in arrows for x in it.points[::2]) < box(label)[0]


def test_each_of_two_candidates_has_a_bar_for_the_old_and_for_the_new_voters() -> None:
    words = words_on(LectureScreen(two_removed_candidates("elect.split")))

    assert all(f"{it}: 1 of 3 old voters" in words and f"{it}: 0 of 3 new voters" in words for it in ("n1", "n2"))


def test_the_last_row_can_read_which_list_a_voter_is_in() -> None:
    shown = texts(LectureScreen(first_scene("joint-consensus", "one-two-four")))

    assert {(it.size, it.colour) for it in shown if it.text == "old voter"} == {(36, DARK.ink)}


def test_a_partition_that_only_brings_a_node_back_says_so_first() -> None:
    it = step_of("joint-consensus", "write-new")
    first = it.player.show.sheets[it.part.task.last_slide + 1]

    assert (first.sentence, first.reason) == ("n2 reaches n3, n4 and n5 again.", "n1 is cut off from the others.")


@pytest.mark.parametrize("step", ["leader-crashes", "exam-refused"])
def test_the_timers_leave_room_for_large_nodes_and_options_during_a_vote(step: str) -> None:
    shown = texts(LectureScreen(question_of(step_of("elections", step).player.show)))

    assert min(it.size for it in shown if it.key.startswith("option") or it.text == "n2") >= 36


def test_a_slide_explains_the_border_of_a_candidate_only_if_it_shows_one() -> None:
    show = step_of("elections", "first-leader").player.show

    (number,) = (at for at, it in enumerate(show.beats) if "border" in it.sentence + it.reason)

    assert show.act(number).end.row("n1").role == "candidate"


def test_a_teacher_sees_the_commit_before_a_crash_that_comes_after_it() -> None:
    it = step_of("commit", "until-done")
    it.player.go(next(at for at, beat in enumerate(it.player.show.beats) if "gets confirmations" in beat.sentence))

    it.press("1")
    assert it.view().scene.sentence == "n1 commits `x=1`."
    it.press("c")

    assert it.view().message.startswith("Just before that: n1 commits x=1.")


@pytest.mark.parametrize(("keys", "label"), [("5 r 5 e", "Your try was right."), ("w", "We have started again.")])
def test_each_slide_after_a_try_says_that_it_shows_the_lessons_own_solution(keys: str, label: str) -> None:
    it = to_verdict(after_keys("figure-8", "erase", keys))
    it.press("pagedown")

    for number in range(it.player.beat, len(it.player.show.beats)):
        it.player.go(number)
        it.press("escape")
        assert f"{label} This picture shows the lesson's own solution." in words_on(it.view())

    it.press("home")
    it.press("pagedown")
    it.player.go_to_end()
    assert "own solution" not in words_on(it.view())


def test_a_failure_gets_the_headline_before_its_reason() -> None:
    it, headlines = after_keys("commit", "crash-it-now", "w"), list[str]()

    for key in ("pagedown", "pagedown", "pageup"):
        it.press(key)
        headlines.append(it.view().scene.sentence[:8])

    assert headlines == ["Your try", "Too late", "Your try"]


def test_two_different_committed_entries_at_one_index_get_red_frames() -> None:
    marked = step_of("joint-consensus", "one-majority").player.show.slides[-1].sheet.act.end.marked

    assert sorted(marked.entries) == [(f"n{number}", 2) for number in range(1, 6)]


def test_the_label_modified_raft_doesnt_hide_the_sentence_that_a_slide_refers_to() -> None:
    words = words_at("single-server-changes", "two-majorities", "So the two leaders")

    assert "modified Raft" in words
    assert "These two majorities" in words


@pytest.mark.parametrize(("step", "sentence"), [("erase", "a new leader could still"), ("save", "The new entry is")])
def test_no_bar_of_reached_nodes_distracts_from_the_explanation_of_a_task(step: str, sentence: str) -> None:
    assert "reaches" not in words_at("figure-8", step, sentence)


@pytest.mark.parametrize(
    ("lesson", "step", "sentence", "words"),
    [
        ("elections", "two-candidates", "say no to n5", "no: already"),
        ("elections", "two-candidates", "hears the winner", "When n5 hears"),
        ("figure-8", "term-four", "n1 becomes the leader", "n1 doesn't wait for n4's vote"),
        ("figure-8", "save", "Save", "Send `y=4`."),
        ("figure-8", "empty-entry", "no-op", "calls the empty entry"),
        ("figure-8", "empty-entry", "n1 sends an empty entry", "a dash"),
        ("joint-consensus", "two-candidates", "both win term 3?", "n1 and n4 both start"),
        ("joint-consensus", "old-list", "only the old list loses", "a leader waits"),
        ("joint-consensus", "one-majority", "Which side", "no connection"),
        ("joint-consensus", "one-majority", "Which side", "Wrong rule: "),
        ("joint-consensus", "two-candidates", "both win term 3?", "the new list: n3, n4, n5"),
        ("joint-consensus", "two-candidates", "With the real rule", "only n3 voted for n1"),
        ("joint-consensus", "empty-node", "n3 is down", "n4 hasn't joined"),
        ("reads", "provoke", "A client asks", "a local read"),
        ("reads", "exam-restart", "n3 asks the others", "it can't hear n1"),
        ("figure-8", "save", "Save", "`y=4`"),
        ("figure-8", "on-four-of-five", "The answer is", "The answer is C: “No:"),
        ("figure-8", "votes-came-first", "n5 still erased it", "Why didn't the vote rule"),
    ],
)
def test_a_slide_has_what_its_sentence_needs(lesson: str, step: str, sentence: str, words: str) -> None:
    assert words in words_at(lesson, step, sentence)


@pytest.mark.parametrize("name", lesson_names())
def test_no_slide_refers_to_something_that_the_hall_cannot_see(name: str) -> None:
    unseen = r"(?i)your (two )?leaders|your last task|you could erase|small pictures"
    unseen += "|choose whether it can vote|why that matters|next step you will see"
    needs_noun = r"(Both will|Only one of them|(Now|Until then,) they|(If|Suppose that|Raise) it|One comes)\b"
    slides = [it for part in parts_of(name) for it in part.open().show.slides]

    assert [it.sheet for it in slides if re.search(unseen, it.sheet.sentence + it.sheet.reason)] == []
    assert [it.sheet.sentence for it in slides if not it.earlier and re.match(needs_noun, it.sheet.sentence)] == []


def slides_of(lesson: str, step: str) -> list[Slide]:
    return list(step_of(lesson, step).player.show.slides)


@pytest.mark.parametrize("step", ["one-two-four", "one-majority", "leader-crash", "exam-removed"])
def test_a_question_about_joint_consensus_has_few_slides_with_labels_and_no_table(step: str) -> None:
    slides = slides_of("joint-consensus", step)

    assert len(slides) <= 11
    assert not any(it.sheet.rows for it in slides)
    assert any(row.group for row in slides[0].sheet.act.end.rows)


def test_one_arrow_without_bars_or_labels_shows_how_a_removed_node_disturbs() -> None:
    acts = [it.sheet.act for it in slides_of("joint-consensus", "exam-removed")]

    (moving,) = (it for it in acts if it.flights)

    assert [(it.source, it.target) for it in moving.flights] == [("n1", "n3")]
    assert not any(row.group for row in moving.end.rows)
    assert not any(it.start.bars or it.end.bars for it in acts)


def test_a_new_leader_sends_its_empty_entry_on_a_slide_of_its_own() -> None:
    (slide,) = (it for it in slides_of("joint-consensus", "leader-crash") if "sent its empty" in it.sheet.sentence)

    assert [[it.state for it in row.log[1:]] for row in slide.sheet.act.end.rows[1:]] == [["waiting"] * 2] * 4


def test_the_two_leaders_of_one_term_get_their_crowns_only_after_the_question() -> None:
    slides = slides_of("joint-consensus", "two-candidates")
    asked = next(it for it in slides if it.question)

    leaders = [[(row.name, row.term) for row in it.sheet.act.end.rows if row.has_crown] for it in (asked, slides[-1])]
    assert leaders == [[], [("n1", 3), ("n4", 3)]]


def test_the_wrong_commit_rule_loses_a_committed_entry() -> None:
    captions = [f"{it.sheet.sentence} {it.sheet.reason}" for it in slides_of("figure-8", "commit-anyway")]

    assert "n2, n3 and n4 delete `x=2`. But a leader had committed it." in captions


def test_the_rule_of_figure_8_is_golden() -> None:
    (rule,) = (it.sheet.sentence for it in slides_of("figure-8", "on-four-of-five") if it.is_bold)

    assert rule.endswith("the leader's own term.")


def test_a_solution_names_the_only_offered_command_before_its_commit() -> None:
    last = step_of("figure-8", "save").part.task.last_slide

    found = [it.sheet.sentence for it in slides_of("figure-8", "save")[last + 1 : last + 3]]
    assert found == ["A client will send `y=4`.", "n1 commits `y=4`."]


def test_a_slide_names_no_label_that_only_a_small_screen_has() -> None:
    assert not any("(n4)" in it.sheet.sentence + it.sheet.reason for it in slides_of("joint-consensus", "empty-node"))


def test_each_heartbeat_waits_in_the_row_of_its_follower() -> None:
    it = step_of("elections", "heartbeats")
    it.player.go_to_end()

    found = texts(it.view())
    boxes, timers = (sorted(it.y for it in found if it.text.startswith(word)) for word in ("heartbeat", "timer:"))
    assert boxes == pytest.approx(timers, abs=4)


def nobody_wins_after(step: str, *actions: tuple[str, int]) -> LectureScreen:
    """Press each action's keys, and go to a beat of its effects. Return the next picture in which nobody wins."""
    it = step_of("elections", step)
    for keys, beat in actions:
        for key in keys.split():
            it.press(key)
        it.player.go(beat)
    it.player.go(next(at for at, beat in enumerate(it.player.show.beats) if "Nobody wins" in beat.sentence))
    return it.view()


def test_in_a_network_with_four_parts_each_count_of_votes_names_its_candidate() -> None:
    shown = words_on(nobody_wins_after("two-candidates", ("1 /", 0), ("5 /", 4), ("2 /", 0)))

    assert re.findall(r"(n\d): (\d) of 5 votes", shown) == [("n1", "1"), ("n2", "1"), ("n3", "2"), ("n5", "1")]
    assert "This election has 4 candidates. Nobody has enough votes." in shown


def test_a_label_of_a_vote_does_not_cover_a_timer() -> None:
    found = texts(nobody_wins_after("heartbeats", ("/ 1 2 enter", 2), ("/ 3 enter", 0)))

    assert [(a.text, b.text) for a, b in combinations(found, 2) if covers(a, b)] == []


@pytest.mark.parametrize("name", ["elections", "figure-8", "joint-consensus"])
def test_no_node_on_a_slide_is_pale(name: str) -> None:
    acts = [it.sheet.act for part in parts_of(name) for it in part.open().show.slides if it.sheet.act]

    assert not any(row.is_dim for it in acts for row in (*it.start.rows, *it.end.rows))


def test_no_node_is_pale_after_a_teachers_action() -> None:
    show = after_keys("figure-8", "erase", "w").player.show

    assert not any(row.is_dim for beat in range(len(show.beats)) for row in show.act(beat).end.rows)


def test_the_slide_on_which_the_timers_of_the_voters_restart_says_so() -> None:
    slides = slides_of("elections", "first-leader")
    number = next(at for at, it in enumerate(slides) if "votes, and restarts its timer" in it.sheet.reason)

    before, after = ({row[0].text: row[-1].part for row in it.sheet.rows} for it in slides[number - 1 : number + 1])

    assert all(after[it] > before[it] for it in ("n2", "n3", "n4", "n5"))


def test_the_election_with_two_candidates_shows_no_timers_and_names_none() -> None:
    slides = slides_of("elections", "two-candidates")

    assert not any(it.tables or "timer" in it.sheet.sentence + it.sheet.reason for it in slides)


def test_each_row_of_the_two_endings_is_one_ending() -> None:
    rows = slides_of("figure-8", "summary")[0].sheet.rows

    assert [" ".join(it.text for it in row if it.text) for row in rows] == [
        "If 3 of 5 logs end with term 2: x=2 then n5 can win.",
        "If 3 of 5 logs end with term 2: x=2 term 4: y=4 then n5 can't win.",
    ]


@pytest.mark.parametrize(
    ("lesson", "words", "is_golden"),
    [
        ("joint-consensus", "any 3 of the 5 nodes", False),
        ("joint-consensus", "Cut the network in another", False),
        ("joint-consensus", "In real Raft, both candidates", True),
        ("cost", "grows linearly", False),
    ],
)
def test_gold_marks_no_wrong_rule_and_no_open_claim(lesson: str, words: str, is_golden: bool) -> None:
    slides = (it for part in parts_of(lesson) for it in part.open().show.slides)

    assert next(it for it in slides if words in it.sheet.sentence).is_bold == is_golden


@pytest.mark.parametrize("first_try", ["1 / end", "1 / end pagedown", "x end pagedown pagedown"])
def test_a_what_if_can_follow_a_decided_try_and_leads_back_to_its_verdict(first_try: str) -> None:
    it = after_keys("joint-consensus", "write-new", first_try)
    outcome = it.offers.verdict()
    assert "keys for a what-if" in words_on(it.view())
    it.press("?")
    assert ("c", "crash") in it.view().keys  # The task itself allows no crash.

    for key in "3c4c":
        it.press(key)
        it.player.go_to_end()

    assert [node.name for node in it.player.state().nodes.values() if node.status is CRASHED] == ["n3", "n4"]
    assert it.view().heading.startswith("What if?")
    assert it.offers.verdict() is None

    it.press("u")
    it.press("u")

    assert it.offers.verdict() == outcome


def test_the_label_of_the_lessons_own_solution_stays_in_its_part() -> None:
    it = Presenter([replace(part, player=None) for part in parts_of("figure-8")[3:5]])
    it.press("w")
    to_verdict(it).press("pagedown")
    it.player.go_to_end()
    assert "own solution" in it.view().label

    it.press("pagedown")

    assert (it.part.name, it.view().label) == ("commit-anyway", "")


def test_the_next_part_follows_a_solved_try_if_the_task_has_no_explanation() -> None:
    task, following = (replace(part, player=None) for part in parts_of("figure-8")[3:5])
    task.task = replace(task.task, solved_slide=len(task.open().show.beats) - 1)
    it = Presenter([task, following])
    for key in "5r5e":
        it.press(key)
    it.player.go_to_end()
    assert it.offers.verdict().is_solved

    to_verdict(it).press("pagedown")

    assert it.part is following


@pytest.mark.parametrize(
    ("lesson", "step", "words"),
    [
        ("joint-consensus", "leader-crash", "In this cluster, a new leader first writes an empty entry"),
        ("joint-consensus", "remove-leader", "Then n1 steps down"),
        ("figure-8", "save", "Goal: n1 is down, and n5 has the committed entry `x=2`"),
        ("elections", "two-candidates", "n3's vote hasn't reached n1 yet."),
    ],
)
def test_a_slide_says_what_its_picture_leaves_open(lesson: str, step: str, words: str) -> None:
    assert any(words in f"{it.sheet.sentence} {it.sheet.reason}" for it in slides_of(lesson, step))


def test_the_vote_about_the_old_list_has_only_one_question() -> None:
    asked = next(it.sheet for it in slides_of("joint-consensus", "old-list") if it.question)

    assert "?" not in asked.reason


def test_two_removed_nodes_crash_with_the_same_reason() -> None:
    it, reasons = step_of("joint-consensus", "exam-removed"), []
    for number in "12":
        it.press(number)
        it.press("c")
        reasons.append(it.player.show.beats[0].reason)

    assert reasons == ["It isn't a voter, so it doesn't count for the majority."] * 2


def repaired_after_the_answer() -> Show:
    it = step_of("joint-consensus", "one-two-four")
    it.player.go_to_end()
    it.press("x")
    return it.player.show


def test_a_caption_explains_a_long_wait_for_an_election() -> None:
    start = next(it for it in repaired_after_the_answer().beats if it.is_about("elect.start"))

    assert start.reason.startswith("Its election timer has run out after 4.2 s.")


def test_a_refused_heartbeat_covers_no_label_of_a_voter() -> None:
    show = repaired_after_the_answer()
    beat = next(at for at, it in enumerate(show.beats) if it.is_about("down.term"))
    found = texts(LectureScreen(show.scene(beat, show.duration_ms(beat))))

    assert [(a.text, b.text) for a, b in combinations(found, 2) if covers(a, b)] == []


@pytest.mark.parametrize(
    ("lesson", "step", "keys", "last"),
    [
        ("elections", "two-leaders", "/ 4 5 enter", "Put fewer nodes on the side of n1."),
        ("figure-8", "erase", "5 r", "at once start an election on n5."),
        ("figure-8", "save", "5 r", "restart n5 only after the commit."),
        ("exactly-once", "safe-command", "vote pagedown w end w", "Try a command with a condition"),
    ],
)
def test_a_long_reason_for_a_failure_gets_two_steps(lesson: str, step: str, keys: str, last: str) -> None:
    it = to_verdict(after_keys(lesson, step, keys))
    first = it.view()
    it.press("pagedown")
    second = it.view()
    it.press("pageup")

    assert all(text.size >= 38 for text in texts(first) + texts(second) if text.key.startswith("reason"))
    assert last in words_on(second)
    assert [first.keys[-1][1], second.keys[-1][1]] == ["go on", "show a solution"]
    assert it.view() == first


@pytest.mark.parametrize("lesson", ["elections", "figure-8", "joint-consensus"])
def test_each_scene_in_the_list_has_a_picture_and_a_whole_readable_title(lesson: str) -> None:
    it = Presenter([replace(part, player=None) for part in parts_of(lesson)])
    it.press("s")
    for number, part in enumerate(it.parts):
        shapes = [s for s in LectureDrawing(DARK).frame(it.view()).still if s.key.startswith(f"scene {number % 6} ")]
        lines = [s for s in shapes if isinstance(s, Text) and re.fullmatch(r"scene \d title( end)*", s.key)]
        it.press("pagedown")

        assert " ".join(line.text for line in lines) == part.title
        assert min(line.size for line in lines) >= 26
        assert sum(not isinstance(s, Text) or bool(s.text) for s in shapes) > len(lines) + 1  # 1 is for the number.


def test_a_new_cut_replaces_the_old_one_in_the_solution_of_a_task_too() -> None:
    it = after_keys("elections", "two-leaders", "end / 3 enter")

    assert sorted(map(len, sides(it.player.state()))) == [1, 4]


def test_each_picture_of_a_what_if_shows_the_timers_of_its_own_moment() -> None:
    it = step_of("elections", "leader-crashes")
    it.player.go(3)
    for key in ("w", "pagedown", "1", "r", "pagedown"):
        it.press(key)
        while it.moving:
            it.tick(100)

        cluster = it.player.state()
        timers = [node.timers["election"] for node in cluster.nodes.values() if "election" in node.timers]
        shown = re.findall(r"timer: (\d+) ms", words_on(it.view()))
        assert shown == [str(round((timer.due_us - cluster.now_us) / 1000)) for timer in timers]


def test_neither_of_the_two_leaders_of_one_term_adds_an_entry() -> None:
    slides = slides_of("joint-consensus", "two-candidates")

    assert {tuple(len(row.log) for row in it.sheet.act.end.rows) for it in slides} == {(2, 2, 2, 3, 3)}
    assert not any("removed" in row.group for it in slides for row in it.sheet.act.end.rows)


@pytest.mark.parametrize(
    ("step", "words"),
    [
        ("swap", "n1 and n2 are removed now. But n3 doesn't tell them"),
        ("one-two-four", "election timers are long"),
        ("one-majority", "during the change. Which side can commit?"),
        ("two-candidates", "n4 and n5 are cut off"),
    ],
)
def test_the_slides_about_joint_consensus_explain_their_pictures(step: str, words: str) -> None:
    assert any(words in f"{it.sheet.sentence} {it.sheet.reason}" for it in slides_of("joint-consensus", step))


@pytest.mark.parametrize(("keys", "has_crashed_n1"), [("5 r", False), ("1 c 5 r", True), ("1 c end 5 r", True)])
def test_a_teacher_who_has_crashed_n1_gets_no_advice_to_crash_it(keys: str, has_crashed_n1: bool) -> None:
    it = after_keys("figure-8", "erase", keys)

    advice = " ".join(f"{it.sentence} {it.reason}" for it in it.part.task.reasons[it.offers.verdict().failure])
    assert ("crash n1" not in advice) == has_crashed_n1
    assert "start an election on n5" in advice


def test_the_line_of_a_heartbeat_passes_the_boxes_of_other_heartbeats_at_a_distance() -> None:
    it = step_of("elections", "heartbeats")
    it.player.go_to_end()

    shapes = LectureDrawing(DARK).frame(it.view()).moving
    boxes = [s for s in shapes if isinstance(s, Box) and s.height > 50]
    ways = [s.points for s in shapes if isinstance(s, Path) and s.key.endswith(" way")]
    assert len(boxes) == len(ways) == 4
    for way in ways:
        points = list(zip(way[::2], way[1::2], strict=True))
        passed = (b for b in boxes if b.y + b.height < way[-1])
        assert all(x < b.x - 24 for b in passed for x, y in points if b.y <= y <= b.y + b.height)


def test_the_notes_of_the_last_scene_name_the_next_lesson() -> None:
    assert [it.notes for it in parts_of("elections") if "Next comes" in it.notes] == [parts_of("elections")[-1].notes]
    assert parts_of("elections")[-1].notes.startswith("Next comes lesson 5: ")
    assert "Next comes" not in parts_of("final-exam")[-1].notes


@pytest.mark.parametrize(
    ("lesson", "step", "sentence", "reason"),
    [
        ("quorum-math", "stop-it", "No side has 3 running nodes", "One cut alone isn't enough."),
        ("elections", "two-leaders", "Goal: Two nodes are leaders", "Which nodes do you want to cut off?"),
    ],
)
def test_two_short_captions_share_a_click(lesson: str, step: str, sentence: str, reason: str) -> None:
    (sheet,) = (it.sheet for it in slides_of(lesson, step) if reason in it.sheet.sentence + it.sheet.reason)

    assert sheet.sentence.startswith(sentence)


def test_a_task_shows_the_node_that_must_join() -> None:
    it = after_keys("joint-consensus", "empty-node", "pagedown 4 c ?")

    assert "n4" in [text.text for text in texts(it.view())]
    assert "hasn't joined" in [text.text for text in texts(it.view())]


def test_a_follower_has_the_new_value_before_its_answer_leaves() -> None:
    slides = step_of("reads", "follower-read").player.show.slides
    answer = next(at for at, it in enumerate(slides) if it.sheet.sentence.startswith("n3 answers Carol"))

    flights = [(it.source, it.text) for slide in slides[:answer] for it in slide.sheet.act.flights]
    assert flights[-3:] == [("n2", "heartbeat"), ("n3", "n3"), ("n2", "index 4")]
    assert slides[answer - 1].values.of_node["n3"] == "3"
    assert slides[answer - 1].sheet.act.flights[0].stays


def test_a_handover_shows_the_new_leader_before_the_old_one_knows_it() -> None:
    picture = step_of("reads", "exam-handover").player.show.slides[-1].sheet.act.end

    assert [it.name for it in picture.rows if it.has_crown] == ["n1", "n2"]


def test_an_explanation_does_not_repeat_the_last_caption_of_its_table() -> None:
    slides = step_of("vote-rule", "why-it-is-safe").player.show.slides

    assert sum("n1 loses the election" in it.title + it.sheet.sentence for it in slides) == 1


def test_the_first_notes_of_a_lesson_say_how_long_it_is() -> None:
    parts, (lesson, _) = parts_of("reads"), open_lesson("reads")

    assert f"about {lesson.minutes} minutes" in parts[0].notes
    assert f"{sum(len(it.open().show.beats) for it in parts)} slides" in parts[0].notes


def step_show(lesson: str, step: str) -> Show:
    return next(it for it in parts_of(lesson) if it.name == step).open().show


def what_if(lesson: str, step: str, caption: str, keys: str) -> Show:
    """Press the keys at the slide with this caption, and return the show of their effects."""
    it = Presenter([replace(part, player=None) for part in parts_of(lesson) if part.name == step])
    it.player.go([beat.sentence for beat in it.player.show.beats].index(caption))
    it.player.finish()
    for key in keys:
        it.press(key)
    return it.player.show


def test_a_what_if_tells_what_happens_to_the_waiting_read_and_not_to_an_earlier_request() -> None:
    show = what_if("reads", "prove-it", "n1 first asks the others whether it still leads.", "x")

    sentences = [it.sentence for it in show.beats]
    assert "Alice already has the answer." not in sentences
    assert "n1 refuses the read." in sentences


def test_the_clock_of_a_paused_leader_runs_on_and_the_limit_of_its_lease_keeps_its_length() -> None:
    show = what_if("reads", "lease", "n1 is cut off from the others.", "1z")

    tables = [Table("clocks", ("n1",)).rows(show.timeline, it.position, heading=True)[2:] for it in show.beats]
    clocks, limits = zip(*tables, strict=True)
    assert len({it[1].part for it in limits}) == 1
    assert clocks[0][1].part < limits[0][1].part < 1 < clocks[-1][1].part


def test_a_removed_node_keeps_its_label_during_the_next_change() -> None:
    labels = [it.sheet.act.end.row("n3").group for it in step_show("single-server-changes", "exam-replace").slides]

    assert [label for label, _ in groupby(labels)] == ["", "not in the cluster", "removed, unaware"]


def test_a_followers_request_for_the_commit_index_stays_in_the_picture() -> None:
    show = step_show("reads", "follower-read")
    at = [it.sentence for it in show.beats].index("n3 asks leader n2 for the commit index.")

    assert [it.flight.name for it in show.scene(at, show.duration_ms(at)).flying] == ["ask n3 n2"]


def test_a_list_in_the_middle_of_a_lesson_has_the_title_of_its_cluster() -> None:
    assert first_scene("reads", "provoke").sentence == "Your turn"


@pytest.mark.parametrize(
    ("lesson", "step", "words", "owners"),
    [
        ("single-server-changes", "own-term-first", "it needed 3 of 4 voters", []),
        ("single-server-changes", "overlooked", "n1 and n4 are 2 of 3 voters in n1's list", ["n1"]),
        ("reads", "no-votes", "So n3 can't win", ["n3"]),
        ("reads", "exam-restart", "So n3 can't win yet", ["n3"]),
        ("reads", "exam-restart", "If n2 voted at once", ["n3"]),
        ("reads", "exam-handover", "n2 leads, but n1 doesn't know", ["n2"]),
        ("partial-partitions", "stuck", "n1 and n5 have the entry", ["n1"]),
    ],
)
def test_the_bars_of_a_slide_belong_to_the_nodes_that_its_text_is_about(
    lesson: str, step: str, words: str, owners: list[str]
) -> None:
    sheet = next(it for it in step_show(lesson, step).sheets if words in it.sentence + it.reason)

    assert sorted(it.node for it in sheet.act.end.bars) == owners


@pytest.mark.parametrize(
    ("lesson", "step", "has_keys"),
    [("raft-and-paxos", "tea-wins", False), ("reads", "provoke", True), ("figure-7", "build-f", True)],
)
def test_a_task_lists_its_actions_only_if_the_window_has_keys_for_it(lesson: str, step: str, has_keys: bool) -> None:
    slides = step_show(lesson, step).slides

    told = " ".join(part for it in slides for part in (it.sheet.sentence, it.sheet.reason, *it.text))
    assert ("You can" in told) == has_keys


def test_a_message_replaces_the_call_for_hands() -> None:
    it = after_keys("reads", "lease", "")
    while not it.view().scene.calls_for_hands:
        it.press("pagedown")

    it.press("c")

    assert "Press a node's number first." in words_on(it.view())
    assert "Hands up" not in words_on(it.view())


def test_the_table_shows_a_waiting_request_while_its_entry_travels() -> None:
    show = step_of("reads", "provoke").player.show
    number = next(at for at, it in enumerate(show.beats) if it.sentence == "n1 commits `x=2`.")

    words = words_on(LectureScreen(show.scene(number, show.reading_ms(number) + 100)))

    assert "x=2 → n1 no answer" in words


@pytest.mark.parametrize("keys", ["m 2 2", "1 r m 2 2"])
def test_a_value_is_old_even_if_the_only_node_with_the_new_value_has_crashed(keys: str) -> None:
    show = after_keys("reads", "new-leader", keys).player.show

    assert next(it.reason for it in show.beats if it.kind == "read.answer").startswith("This value is old.")


def test_a_voter_that_stays_as_a_learner_is_not_called_removed() -> None:
    show = after_keys("single-server-changes", "own-term-first", "vote w end m 1 enter").player.show

    assert next(it.sentence for it in show.beats if it.kind == "conf.new") == "n1 becomes a learner."


def test_the_key_for_more_actions_has_the_name_of_its_only_action() -> None:
    it = after_keys("single-server-changes", "own-term-first", "vote")
    assert ("m", "change the membership") in it.view().keys

    it.press("?")
    assert ("m", "change the membership") in it.view().keys


def test_a_bar_that_is_too_long_for_its_scale_has_a_break_mark() -> None:
    def has_gap(keys: str) -> bool:
        view = after_keys("reads", "lease", keys).view()
        frame = LectureDrawing(DARK).frame(view)
        assert "//" not in words_on(view)
        return any(re.search(r"field \d+ \d+ gap", it.key) for it in (*frame.still, *frame.moving))

    assert not has_gap("")
    assert has_gap("1 z")


def test_the_highlight_of_a_slide_covers_all_rows_of_a_long_line() -> None:
    rows = ((Cell("a"),), (Cell("b"),), (Cell("c"),))
    sheets = (Sheet(rows=rows, cursor=1, cursor_rows=count) for count in (1, 2))

    one, two = (draw_table(it, DARK, 900, 600, 1)[0] for it in sheets)

    assert two.height == 2 * one.height


def test_the_table_shows_no_answer_that_is_still_on_its_way() -> None:
    show = step_of("reads", "old-answer").player.show
    number = next(at for at, it in enumerate(show.beats) if it.sentence == "n1 answers Bob: `x=1`.")

    assert "got 1" not in words_on(LectureScreen(show.scene(number, show.reading_ms(number) + 100)))


@pytest.mark.parametrize("name", ["partial-partitions", "final-exam"])
def test_the_preview_of_a_step_shows_its_first_slide_and_so_gives_no_answer_away(name: str) -> None:
    assert {part.open().show.best_scene().beat for part in parts_of(name)} == {0}


def test_a_request_that_makes_a_leader_step_down_raises_the_other_nodes_term_on_the_same_slide() -> None:
    slides = (it for it in slides_of("partial-partitions", "deaf-node") if "in n3's message" in it.sheet.sentence)

    assert [[row.term for row in it.sheet.act.end.rows] for it in slides] == [[2, 2, 2], [5, 5, 5]]


def test_the_map_highlights_a_link_only_on_the_slide_of_its_repair() -> None:
    def thick_links(slide: Slide) -> list[str]:
        shapes = draw_network(Painting(DARK, slide.sheet.act.end, slide.sheet.act.end, WIDE))
        return [it.key[-5:] for it in shapes if isinstance(it, Path) and it.line_width > 10]

    found = {
        it.sheet.sentence: links for it in slides_of("partial-partitions", "exam-repair") if (links := thick_links(it))
    }

    assert found == {"n3 reaches n4 again.": ["n3 n4"]}
