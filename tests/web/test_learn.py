"""The course and its lessons on the site. `make soak` plays all lessons."""

from __future__ import annotations

import re

import msgspec
import pytest

from raftlab.content import data_path
from raftlab.core.commands import Crash, Partition, Propose
from raftlab.scene.picture import Client, Picture
from raftlab.tutor import course
from raftlab.tutor.library import lesson_folders, open_lesson
from raftlab.tutor.progress import FirstTry, LessonRecord, Progress, StepRecord, read_records, write_records
from raftlab.web.description import description
from raftlab.web.prose import prose, without_keys
from tests.web.learner import Learner
from tests.web.reader import Reader


def at(name, step, **browser):
    return Learner(name, storage={f"progress {name}": write_records({name: LessonRecord(at=step)}).decode()}, **browser)


@pytest.mark.parametrize("name", ["reads", "a-real-outage", "raft-and-paxos", "etcd-from-zero"])
@pytest.mark.sample
def test_the_buttons_lead_through_a_lesson_and_to_the_next_one(name):
    learner, names = Learner(name), list(lesson_folders())
    learner.finish_lesson()
    learner.use("Next lesson")
    assert learner.host.page.play.lesson.name == names[names.index(name) + 1]


def test_the_button_says_start_if_the_node_has_never_run():
    assert "Start a node" in at("etcd-from-zero", "recover").view.text
    assert "Restart a node" in at("snapshots", "border").view.text
    learner = at("single-server-changes", "exam-replace")  # n3 has crashed, and n4 has never run.
    assert {"Restart n3", "Start n4"} <= {it.attributes.get("aria-label") for it in learner.view.walk()}
    learner.use("Start a node")
    assert "Which node should start?" in learner.view.text


def test_the_exam_ends_with_a_report():
    learner = Learner("final-exam")
    learner.finish_lesson()
    learner.press("e")
    learner.write("Ada")
    assert "Ada" in learner.now["downloads"]["raftlab-report.html"]
    assert "22 of 22" in learner.view.text


def test_a_second_click_takes_a_sentence_out_of_the_order():
    learner = at("final-exam", "proof")
    learner.press("3", "enter", "3")
    learner.solve()
    assert learner.play.tries == 0


def test_empty_fields_and_words_are_no_try():
    learner = at("final-exam", "lock")
    for field in [it for it in learner.view.walk() if it.tag == "input"]:
        learner.use(field.label, "input", "two")
        learner.press("enter")
    assert "whole number" in learner.view.text
    assert learner.play.tries == 0


def test_the_dialog_stays_open_after_an_unknown_command():
    learner = at("why-logs", "break-one")
    learner.press("p")

    learner.use("Your command", "enter", "hello world")

    assert "don't know this command" in learner.now["error"]
    assert any(it.attributes.get("role") == "dialog" for it in learner.view.walk())


def test_a_lost_task_takes_no_commands_until_the_next_try():
    learner = at("quorum-math", "stop-it")
    learner.use("Crash n2")
    learner.use("Crash n3")
    learner.see_all()
    assert "c" not in learner.buttons()
    learner.press("t")
    learner.solve()


@pytest.mark.parametrize("width", [390, 1280])
def test_the_picture_has_all_entries_and_little_empty_room(width):
    learner = at("log-replication", "wrong-entries", width=width)
    canvas = next(it.attributes for it in learner.host.page.view().walk() if it.label == "The cluster")
    left, _, room, _ = map(float, canvas["data-area"].split())
    places = {it.key: (it.x - left) / room for it in canvas["draw"]().still if hasattr(it, "text")}
    assert 0 < places["n4 name"] < 0.15 < places["column 1"] < 0.85 < places["column 5"] < 1


def test_enter_cuts_off_the_chosen_nodes():
    learner = at("quorum-math", "stop-it")
    learner.press("/", "1", "enter")
    learner.see_all()
    assert "One part contains n1." in learner.view.text


def test_a_tab_keeps_what_another_tab_has_done():
    slow, fast = Learner("commit"), Learner("commit")
    fast.finish_lesson()
    slow.send({"browser": {"storage": fast.now["store"]}})
    slow.solve()
    slow.press("enter")
    record = read_records(slow.now["store"]["progress commit"], "")["commit"]
    assert (record.done, len(record.steps), record.at) == (True, slow.play.steps, slow.play.step.id)


def test_progress_goes_to_the_site_and_back(tmp_path):
    before, after, file = Progress(), Progress(), tmp_path / "mine.json"
    before.finish_lesson("why-logs")
    before.export(file)
    reader = Reader("#/learn", storage={"progress why-logs": "damaged"})
    reader.use("Import", "files", [str(file), __file__])
    assert "Lesson 2" in reader.view.text
    assert "can't read any progress in test_learn.py" in reader.view.text
    assert "damaged" in reader.host.browser.storage.values()
    reader.use("Export")
    file.write_text(reader.now["downloads"]["raftlab-progress.json"])
    after.add(file)
    assert after.lessons == before.lessons


def test_an_import_that_lowers_an_exam_result_downloads_a_copy(tmp_path):
    mine = write_records({"final-exam": LessonRecord(first_tries={"lock": FirstTry("2", True)})}).decode()
    Progress(tmp_path / "other.json").note_try("final-exam", "lock", FirstTry("1", False))
    reader = Reader("#/learn", storage={"progress final-exam": mine})
    reader.use("Import", "files", [str(tmp_path / "other.json")])
    copy = read_records(reader.now["downloads"]["raftlab-progress.before-import.json"], "")
    assert copy["final-exam"].first_tries["lock"].right
    assert "Your old answers are in" in reader.view.text


def test_a_link_cannot_name_a_folder():
    assert "no lesson with this name" in Reader(f"#/learn/{lesson_folders()['commit']}").view.text


def test_markdown_becomes_elements():
    found = prose("**One `x`**\ntwo\n\n- a\n- b\n\n1. c\n\n```\n*d*\ne\n```")
    assert [(it.tag, it.text) for it in found] == [("p", "One x two"), ("ul", "ab"), ("ol", "c"), ("pre", "*d*\ne")]


def test_each_flag_in_code_is_one_element_so_that_no_line_ends_inside_it():
    (code,) = next(prose("`hashkv --cluster -w table`")).children
    assert [it.text for it in code.children if not isinstance(it, str)] == ["--cluster", "-w"]
    assert code.text == "hashkv --cluster -w table"


def test_the_index_of_the_site_replaces_all_lessons(tmp_path, monkeypatch):
    groups = (course.Group("Start", (course.Entry(1, "one", "One"),)),)
    (tmp_path / course.INDEX).write_bytes(msgspec.json.encode(groups))
    monkeypatch.setattr(course, "course_folder", lambda: tmp_path)
    assert course._our_course.__wrapped__() == groups


def test_a_learner_who_comes_back_can_go_to_the_last_step():
    learner = Learner("odd-node-sizing")
    assert "Skip the finished steps" not in learner.view.text
    learner.finish_lesson()
    learner.use("Next lesson")
    learner.send({"open": "#/learn/odd-node-sizing"})
    learner.use("Skip the finished steps")
    assert "This lesson is done." in learner.view.text


def test_a_second_try_at_a_solved_task_has_hints_and_a_way_on():
    learner = at("quorum-math", "stop-it")
    learner.solve()
    learner.see_all()
    learner.press("t")
    assert {"h", "n"} <= set(learner.buttons())


def test_a_crashed_node_stays_on_its_side_of_the_cut():
    learner = at("quorum-math", "stop-it")
    learner.press("/", "1", "2", "enter", "c", "3")
    learner.see_all()
    assert "One part contains n3, n4, n5." in learner.view.text


def test_a_screen_reader_hears_of_ballots_in_paxos():
    learner = at("raft-and-paxos", "promises")
    assert "It has accepted milk in ballot 2." in learner.view.text
    assert "Its term" not in learner.view.text


def test_the_timers_agree_with_the_text_of_the_task():
    rows = at("split-votes", "own-range").host.page._show.tables()
    assert rows[0][1].text.count(": 300 ms") == 5


def test_a_lesson_has_a_legend_for_its_picture():
    legend = next(it for it in Learner("elections").host.page.view().walk() if it.attributes.get("id") == "legend")
    signs = {
        row.text: {shape.key for it in row.walk() if it.tag == "canvas" for shape in it.attributes["draw"]().still}
        for row in legend.children[1:]
    }

    assert "An entry's colour shows the term" in legend.text
    assert all(signs.values())
    assert all("n1 crown" in keys for words, keys in signs.items() if "grey crown" in words)


def test_the_legend_explains_the_grey_crown_before_the_lesson_about_terms():
    assert "grey crown" in Learner("quorum-math").host.page.view().text


def test_a_menu_in_a_lesson_opens_with_the_commit_that_has_already_happened():
    learner = at("commit", "crash-it-now")
    learner.give(Propose("x=2"), learner.play.session.state())
    while "confirmations of `x=2`" not in learner.host.page._show.players[0].scene().sentence:
        learner.press("enter")

    learner.press("c")

    assert learner.play.session.state().leader().commit_index == 2
    assert "Entry 2 (x=2, term 5) is marked as committed." in learner.view.text


def test_a_click_in_a_lesson_shows_the_commit_before_the_crash():
    learner = at("commit", "crash-it-now")
    show, leader = learner.host.page._show, learner.play.session.state().leader().name
    learner.give(Propose("x=2"), learner.play.session.state())
    while "confirmations of `x=2`" not in show.players[0].scene().sentence:
        learner.press("enter")

    learner.use(f"Crash {leader}")
    learner.send({"tick": 1000})

    assert learner.play.session.state().leader() is None
    assert "Entry 2 (x=2, term 5) is marked as committed." in learner.view.text
    assert f"{leader} commits" in learner.view.text
    learner.send({"tick": 1000})
    assert f"{leader} crashes" in learner.view.text


def test_a_crashed_node_shows_no_commit_index():
    learner = at("commit", "crash-it-now")
    learner.use("Crash n2")
    learner.see_all()

    rows = learner.host.page._show.players[0].scene().after.rows

    assert [it.name for it in rows if it.commit_index is not None] == ["n1", "n3"]


def test_two_clusters_side_by_side_have_rows_of_the_same_height():
    learner = at("split-votes", "narrow-or-wide", width=1366)
    learner.press("2", "enter")
    learner.see_all()
    assert learner.play.passed
    canvases = [it.attributes for it in learner.host.page.view().walk() if it.label == "The cluster"]
    left, right = ([it.y for it in canvas["draw"]().still if it.key.endswith(" disc")] for canvas in canvases)
    assert sorted(left)[1] - min(left) == pytest.approx(sorted(right)[1] - min(right))


def test_a_screen_reader_hears_no_name_for_a_client_without_one():
    shown = Picture(client=Client("client", "asks", "n3"))
    assert description(shown).text == "Client at n3: asks"


def test_a_task_at_rest_counts_for_the_leader_that_its_sentence_names():
    show = at("quorum-math", "stop-it").host.page._show
    show.play.lesson = msgspec.structs.replace(show.play.lesson, hides_terms=False)
    show.play.do(Partition((("n1", "n2"), ("n3", "n4", "n5"))))
    show.play.do(Crash("n3"))
    show.play.let_pass(2_000_000)
    show.show_still()
    scene = show.players[0].scene()
    assert scene.sentence.startswith("n1 leads.")
    assert [bar.node for bar in scene.after.bars] == ["n1"]


def test_every_step_of_a_finished_lesson_is_open():
    record = LessonRecord(at="summary", done=True)
    learner = Learner("elections", storage={"progress elections": write_records({"elections": record}).decode()})
    learner.choose("Step 10")
    assert learner.play.step.id == "exam-refused"


def test_the_result_of_a_prediction_can_be_watched_again():
    learner = at("elections", "exam-refused")
    assert "t" not in learner.buttons()
    learner.press("2", "enter")
    first = learner.view.text
    learner.see_all()
    last = learner.view.text
    learner.use("Watch again")
    assert learner.view.text == first
    learner.see_all()
    assert (learner.view.text, learner.play.tries) == (last, 1)


def test_a_stop_before_a_failure_does_not_look_like_success():
    learner = at("disks", "two-leaders")
    learner.press("c")
    learner.choose("n1")
    learner.see_all()
    assert "It is still your turn" in learner.view.text


def test_the_picture_marks_the_nodes_that_are_chosen_for_a_cut():
    learner = at("quorum-math", "stop-it")
    learner.press("/", "1", "3")
    nodes = [it for it in learner.view.walk() if it.attributes.get("class") == "node"]
    assert [it.label for it in nodes if it.attributes.get("aria-pressed") == "true"] == ["Choose n1", "Choose n3"]


def test_enter_tries_again_after_a_failure_in_a_solved_task():
    learner = at("why-logs", "break-one")
    learner.solve()
    learner.press("t")
    for node in ("n3", "n2"):
        learner.press("c")
        learner.choose(node)
    learner.see_all()
    assert "n" in learner.buttons()

    learner.host.page._controls.enter()

    assert (learner.play.step.id, learner.play.verdict) == ("break-one", None)


def test_the_entry_that_replaces_a_vanished_one_is_committed_when_the_task_ends():
    learner = at("partition-recovery", "vanish")
    for key in "rx":
        learner.press(key)
        learner.see_all()
    learner.press("p")
    learner.write("x=8")
    learner.see_all()

    assert learner.play.passed
    assert learner.play.session.state().leader().commit_index == 2


@pytest.mark.parametrize(("step", "candidates"), [("elect-n3", 3), ("exam-next-term", 4)])
def test_a_phone_shows_the_votes_of_every_candidate(step, candidates):
    view = at("split-votes", step, width=390).host.page.view()
    shapes = next(it.attributes for it in view.walk() if it.label == "The cluster")["draw"]().still
    assert sum(it.key.startswith("bar ") and it.key.endswith(" label") for it in shapes) == candidates


def test_each_of_two_clusters_has_its_own_timers():
    figures = [it for it in at("split-votes", "narrow-or-wide").view.walk() if it.tag == "figure"]
    first, second = ([row.text for row in it.walk() if row.tag == "li" and " ms" in row.text] for it in figures)
    assert len(first) == len(second) == 3
    assert first != second


def test_a_phone_names_no_keys():
    assert 'Press "Watch", and' in Learner("elections", width=390).view.text
    assert 'Press "Watch" (enter), and' in Learner("elections").view.text
    assert "keyless" in Learner("elections", width=390).view.attributes["class"]
    assert "keyless" in Learner("commit", width=390).view.attributes["class"]


def test_a_wide_touch_screen_names_no_keys():
    assert 'Press "Watch", and' in Learner("elections", is_touch=True).view.text
    assert "F5" not in Reader("#/watch/figure-8", is_touch=True).view.text


def test_a_touch_screen_names_no_keys_for_a_missing_answer():
    learner = Learner("elections", is_touch=True)
    while not learner.play.choices:
        learner.press("enter")

    learner.send({"key": "enter"})

    assert "Choose an answer first." in learner.view.text


@pytest.mark.parametrize("language", ["en", "zh"])
def test_no_lesson_names_a_button_only_by_its_key(language):
    texts = (without_keys(it.read_text("utf-8")) for it in data_path("lessons").glob(f"*/text.{language}.md"))
    key = r"`(?:[a-wz/#↑↓←→]|enter|space)`|(?:[Pp]ress|按) `.`"  # `x` and `y` are also keys in the store.

    assert [found for text in texts for found in re.findall(key, text)] == []


def test_during_an_animation_each_button_for_time_has_its_own_clear_name():
    learner = at("why-logs", "break-one")
    learner.use("Crash n1")

    assert (learner.buttons()["enter"].text, learner.buttons()["space"].text) == ("Next picture", "Pause")
    assert (
        next(it for it in learner.view.walk() if it.text == "Let time pass").attributes["style"] == "visibility:hidden"
    )


def test_each_column_of_the_table_of_disks_has_a_heading():
    rows = [it for it in at("disks", "same-term").view.walk() if it.tag == "tr"]

    assert [[cell.text for cell in row.children] for row in rows] == [
        ["node", "term on disk", "vote on disk", "log on disk"],
        ["n2", "term 1", "voted for n1", "empty log"],
    ]


def test_the_table_of_disks_shows_the_disk_of_a_crashed_node():
    learner = at("disks", "two-leaders")
    learner.use("Crash n2")
    row = [it for it in learner.view.walk() if it.tag == "tr"][-1]

    assert [cell.text for cell in row.children] == ["n2", "term 1", "voted for n1", "empty log"]


def area_of(learner):
    return next(it.attributes["data-area"] for it in learner.view.walk() if it.label == "The cluster").split()


def test_a_lost_value_is_explained_until_a_new_leader_can_take_it():
    learner = at("why-logs", "break-one")
    learner.use("Crash n1")
    learner.press("p")
    learner.write("x=1")
    learner.send({"tick": 5000})
    learner.use("Next picture")
    assert "no node could store the value" in learner.view.text

    learner.wait()

    assert "n2 leads now. Send your value again." in learner.view.text
    assert not learner.now["error"]


def test_a_value_without_a_leader_closes_the_dialog_and_promises_no_election():
    learner = at("why-logs", "break-one")
    learner.use("Crash n1")
    learner.press("p")
    learner.write("x=1")
    news = [it.text for it in learner.view.walk() if {"role", "data-reveal"} <= it.attributes.keys()]
    assert news == ["There was no leader, so no node could store the value."]
    assert learner.buttons()["space"].text == "Pause"
    assert sum(it.attributes.get("data-keys") == "space" for it in learner.view.walk()) == 1


def test_after_a_refusal_the_focus_leaves_the_button_so_that_enter_goes_on():
    def focus():
        return next(it for it in learner.view.walk() if it.attributes.get("class") == "acting").attributes.get(
            "data-focus"
        )

    learner = at("why-logs", "break-one")
    learner.use("Crash n1")
    learner.press("p")
    learner.write("x=1")
    assert focus()
    learner.press("enter")
    assert not focus()


def test_a_phone_keeps_no_room_for_bars_that_do_not_come():
    learner = Learner("log-replication", width=390)
    top = area_of(learner)[1]
    learner.press("enter")
    assert area_of(learner)[1] == top


def test_a_phone_gives_the_room_of_the_bars_to_the_explanation():
    learner = at("commit", "who-tells", width=390)
    top = area_of(learner)[1]
    learner.press("1", "enter")
    learner.see_all()
    assert area_of(learner)[1] == top


@pytest.mark.parametrize(("step", "keys"), [(0, ["enter"]), (3, ["1", "enter"]), (4, ["c", "3"])])
def test_the_nodes_of_the_first_pictures_hardly_shrink_when_the_animation_begins(step, keys):
    learner = at("why-logs", Learner("why-logs").play.lesson.steps[step].id, width=1366)
    width = float(area_of(learner)[2])
    learner.press(*keys)
    assert float(area_of(learner)[2]) == pytest.approx(width, rel=0.15)  # The first entry widens the columns.


def test_a_partition_names_the_side_that_it_counts():
    learner = at("quorum-math", "stop-it")
    learner.use("Crash n1")
    learner.press("/", "2", "enter")
    assert "3 of 5 nodes run on the side with n3, n4 and n5." in learner.view.text


def test_a_dialog_repeats_the_last_hint():
    learner = at("quorum-math", "stop-it")
    learner.press("h", "h", "c")
    dialog = next(it for it in learner.view.walk() if it.attributes.get("role") == "dialog")
    assert "Which side can still commit?" in dialog.text


def test_a_caption_about_two_clusters_goes_across_both():
    learner = at("odd-node-sizing", "one-more-answer")
    learner.choose("The leader of three nodes")
    learner.press("enter")
    assert [it.attributes["data-shared"] for it in learner.view.walk() if "data-shared" in it.attributes] == [
        "across",
        "hidden",
    ]


def test_a_reload_keeps_the_last_step_of_a_lesson():
    learner = at("why-logs", "exam-no-majority")
    learner.finish_lesson()

    learner.send({"open": learner.now["address"]})

    assert "step 8 of 8" in learner.view.text


def test_a_link_to_the_last_step_skips_nothing_in_an_unfinished_lesson():
    assert "step 1 of 8" in Reader("#/learn/why-logs?step=last").view.text


def test_after_a_value_without_a_leader_it_is_enough_to_wait():
    learner = at("why-logs", "break-one")
    learner.use("Crash n1")
    learner.press("p")
    learner.write("x=1")
    learner.wait()
    assert learner.play.session.state().leader() is not None


@pytest.mark.parametrize(("timeout", "is_right"), [("300ms-600ms", True), ("1s-2s", True), ("300ms-310ms", False)])
def test_a_range_of_timeouts_must_end_the_split_vote_and_has_no_hidden_deadline(timeout, is_right):
    learner = at("split-votes", "own-range")
    learner.press("o")
    learner.write(timeout)
    assert learner.play.verdict.right == is_right


@pytest.mark.parametrize("step", ["wrong-term", "wrong-entries"])
def test_the_picture_of_a_check_keeps_its_size_after_the_answer(step):
    learner = at("log-replication", step)
    width = area_of(learner)[2]
    learner.solve()
    assert area_of(learner)[2] == width


def test_a_line_does_not_break_between_a_number_and_its_unit():
    assert "exactly 300\N{NO-BREAK SPACE}ms" in at("split-votes", "own-range").host.page.view().text


def test_enter_says_how_to_go_on_in_a_second_try():
    learner = Learner("why-logs")
    while learner.play.step.id != "break-one":
        learner.solve()
        learner.press("enter")
    learner.solve()
    learner.press("t")

    learner.host.page.press("enter")

    assert learner.play.step.id == "break-one"
    assert "Press n for the next step." in learner.host.page.view().text


@pytest.mark.sample
@pytest.mark.parametrize(
    ("name", "step"),
    [
        *(("log-replication", it) for it in ("wrong-term", "wrong-entries", "late-message")),
        ("commit", "too-far"),
    ],
)
def test_after_going_back_the_picture_shows_no_other_message_than_the_text(name, step):
    learner = at(name, step)
    assert learner.host.page._show.players[0].scene().flying
    learner.solve()

    learner.press("enter", "b")

    assert not learner.host.page._show.players[0].scene().flying


@pytest.mark.sample
@pytest.mark.parametrize(
    ("step", "keys", "title"),
    [
        ("two-candidates", "2 enter", "Right."),
        ("two-candidates", "h 2 enter", "Right."),
        ("two-candidates", "1 enter", "This is the solution. Your earlier answer was different."),
        ("two-candidates", "h s", "This is the solution."),
        ("is-a-rule-broken", "1 enter 2 enter", "Right."),
        ("is-a-rule-broken", "h s", "This is the solution."),
    ],
)
def test_a_reload_keeps_a_right_answer_as_the_learners_own(step, keys, title):
    learner = at("elections", step)
    learner.press(*keys.split())
    learner.see_all()
    learner.press("enter")

    learner.send({"open": learner.now["address"]})
    learner.press("b")

    assert title in learner.view.text


@pytest.mark.parametrize("step", [2, 3, 4], ids=["watch", "predict", "act"])
def test_after_going_back_the_caption_says_that_this_is_the_last_picture(step):
    learner, note = Learner("why-logs"), "Last picture: "
    for _ in range(step):
        learner.solve()
        learner.press("enter")
    assert note not in learner.view.text

    learner.press("b")
    assert note in learner.view.text

    learner.send({"open": learner.now["address"]})
    assert note in learner.view.text

    learner.press("t")
    assert note not in learner.view.text


@pytest.mark.parametrize(
    ("name", "signs"),
    [
        ("why-logs", []),
        ("elections", ["small clock"]),
        ("reads", ["small clock", "dashed circle", "empty entry"]),
        ("partial-partitions", ["small clock", "question mark", "dashed circle", "empty entry"]),
    ],
)
def test_the_legend_of_an_early_lesson_leaves_out_the_signs_of_later_lessons(name, signs):
    legend = next(it for it in Learner(name).view.walk() if it.attributes.get("id") == "legend")

    assert [it for it in ("small clock", "question mark", "dashed circle", "empty entry") if it in legend.text] == signs


@pytest.mark.parametrize("name", ["commit", "elections"])
def test_the_legend_explains_the_bracket_in_a_lesson_with_commit_indexes(name):
    legend = next(it for it in Learner(name).view.walk() if it.attributes.get("id") == "legend")

    assert ("A bracket under a log" in legend.text) == (name == "commit")


def test_the_page_explains_why_it_opens_before_your_finished_steps():
    steps = open_lesson("odd-node-sizing")[0].steps
    record = LessonRecord({it.id: StepRecord(1, 0, False, 3) for it in (steps[0], steps[2])}, at=steps[3].id)
    storage = {"progress odd-node-sizing": write_records({"odd-node-sizing": record}).decode()}
    learner = Learner("odd-node-sizing", storage=storage)
    assert "You haven't finished this step yet" in learner.view.text

    learner.solve()

    assert "You haven't finished this step yet" not in learner.view.text
    learner.press("enter")
    assert "You have finished this step before" in learner.view.text
    learner.use("Skip this step")
    assert learner.play.index == 3
    assert "Skip this step" not in learner.view.text


@pytest.mark.parametrize(("name", "is_told"), [("", True), ("elections", True), ("commit", False)])
def test_the_course_and_the_lesson_say_that_its_saved_progress_is_damaged(name, is_told):
    reader = Reader(f"#/learn/{name}", storage={"progress elections": '{"raftlab_progress": 1, "less'})
    assert ("can't read your saved progress in lesson 4" in reader.view.text) == is_told


def test_the_lesson_about_sessions_explains_a_crashed_nodes_filled_entry():
    learner = at("exactly-once", "again")
    learner.solve()

    assert "filled even on crashed n1" in learner.view.text


@pytest.mark.parametrize(
    ("name", "step", "words"),
    [
        ("why-logs", "more-than-half", "so far, only n1 knows of the commit"),
        ("elections", "two-clients", "n1's log begins with x=7"),
        ("elections", "cable-repaired", "had different terms. So n1 replaced"),
    ],
)
def test_an_explanation_says_what_each_node_has_or_knows(name, step, words):
    learner = at(name, step)

    learner.solve()

    assert words in learner.view.text


def test_the_button_beside_a_field_is_off_while_the_field_is_empty():
    learner = at("partition-recovery", "commit-it")
    learner.press("p")

    for text, is_on in (("", False), ("y=2", True), (" ", False)):
        learner.use("type something else", "input", text)

        assert ("Send" in [it.label for it in learner.usable()]) == is_on
