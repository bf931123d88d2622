"""Scenarios on the site: the list, acting, links, and the lecture hall."""

from __future__ import annotations

import json
from base64 import urlsafe_b64encode

import pytest

from raftlab.core import commands as c
from raftlab.core.rulebook import VARIANT_IDS
from raftlab.scene.colours import DARK
from raftlab.scene.drawing.painting import Painting
from raftlab.scene.picture import Cell, Picture, Row
from raftlab.scene.places import narrow
from raftlab.session import experiment
from raftlab.session.drafts import Membership
from raftlab.session.opening import scenario_names
from raftlab.session.parts import lesson_parts
from raftlab.tutor.library import open_lesson
from raftlab.web.acting import Acting
from tests.session.test_lesson_pictures import at
from tests.web.reader import Reader

LED = "#/watch/figure-8?seed=9&step=99"
"""Here s5 leads, and all nodes run."""


def with_actions(*commands):
    return f"{LED}&do={urlsafe_b64encode(json.dumps([[99, it] for it in commands]).encode()).decode()}"


def values(reader, attribute):
    return [it.attributes[attribute] for it in reader.view.walk() if attribute in it.attributes]


def test_the_list_has_all_scenarios_and_typed_words_find_one():
    reader = Reader("#/watch")
    assert {f"#/watch/{name}" for name in scenario_names()} <= set(values(reader, "href"))
    reader.use("Find", "input", "FIGURE 7")
    assert [it for it in values(reader, "href") if "watch/" in it] == ["#/watch/figure-7"]


def test_the_search_knows_split_brain_and_says_when_nothing_matches():
    reader = Reader("#/watch")
    reader.use("Find", "input", "split brain")
    assert "#/watch/symmetric-partition" in values(reader, "href")
    reader.use("Find", "input", "banana")
    assert "No scenario matches." in reader.view.text


def test_the_rules_have_plain_names_and_headings_and_the_scenarios_own_rule_comes_first():
    reader = Reader("#/watch/figure-8")
    reader.use("Break a rule")

    rows = next(it for it in reader.view.walk() if it.attributes.get("class") == "menu").children
    labels = [it.children[0] for it in rows]
    assert labels[:3] == [
        "Rules that this scenario shows",
        "Commit old entries only with a new one",
        "Rules for elections",
    ]
    assert len(set(labels)) == len(labels) == len(VARIANT_IDS) + 5
    assert not any(name in reader.view.text for name in VARIANT_IDS)


def test_a_harmless_run_with_a_broken_rule_gets_a_verdict_at_its_end():
    reader = Reader("#/watch/leader-crash?off=commit-old-term-by-counting")
    assert "no safety guarantee" not in reader.view.text

    reader.send({"key": "end"})

    assert "has broken no safety guarantee" in reader.view.text
    assert (harmful := "#/watch/figure-8?off=commit-old-term-by-counting") in values(reader, "href")
    assert "no safety guarantee" not in Reader(f"{harmful}&step=99").view.text
    assert "can delay commits" not in reader.view.text
    assert "can delay commits" in Reader("#/watch/flapping-link?off=no-pre-vote&step=999").view.text


def test_figure_8_shows_the_vote_rule_until_its_question_is_answered():
    reader, rule = (
        Reader("#/watch/figure-8?step=17"),
        "compare s5's last entry with theirs. A higher term means a newer log",
    )
    assert rule in reader.view.text

    reader.use("Next")
    reader.wait()
    assert "Can it win" in reader.view.text
    assert rule in reader.view.text

    reader.use("Yes,")
    assert rule not in reader.view.text


def test_the_experiment_that_the_notes_of_figure_8_suggest_saves_the_entry():
    assert ["With one new entry" in Reader(f"#/watch/figure-8?step={it}").view.text for it in (21, 22)] == [False, True]
    assert "s1 crashes." in Reader("#/watch/figure-8?step=15").view.text
    reader = Reader("#/watch/figure-8?step=14")

    reader.use("Write a value")
    reader.use("Send")
    reader.send({"key": "end"})

    assert reader.host.page._player.state().nodes["s1"].commit_index == 3


@pytest.mark.parametrize(("options", "has_link"), [("step=99", True), ("step=3", False), ("seed=9&step=99", False)])
def test_the_end_of_figure_8_links_to_its_safe_ending(options, has_link):
    assert ("#/watch/figure-8-safe" in values(Reader(f"#/watch/figure-8?{options}"), "href")) == has_link


def test_endless_elections_after_an_action_get_advice_that_helps():
    reader = Reader("#/watch/figure-8?step=5")
    reader.use("Crash s5")
    reader.send({"key": "end"})
    assert "If the elections don't end" in reader.view.text

    reader.use("Repair the network")
    reader.send({"key": "end"})

    assert "If the elections don't end" not in reader.view.text


def test_the_menu_lists_only_the_actions_that_are_possible_now():
    reader = Reader(LED)
    reader.use("More")

    assert "hand over" in reader.view.text
    assert "leave joint consensus" not in reader.view.text


def test_a_scenario_has_a_legend():
    assert "show its term" in Reader(LED).view.text


@pytest.mark.sample
@pytest.mark.parametrize(
    ("clicks", "command"),
    [
        ("Crash s5", c.Crash("s5")),
        ("Crash a node|Choose s2", c.Crash("s2")),
        ("Cut the link s5 – s1", c.SetLink("s5", "s1", both=True, cut=True)),
        ("Cut the network|s1|Choose s5|Cut", c.Partition((("s1", "s5"), ("s2", "s3", "s4")))),
        ("Write|to s2|Send", c.Propose("x=7", "s2")),
        ("More|normal read|  the current leader|OK", c.Read("x")),
        ("More|a parameter|pre-vote", c.SetParameters({"pre_vote": True})),
        ("More|membership|Add a node|n1: learner|s1: not|Send", c.ChangeMembers(("s2", "s3", "s4", "s5"), ("n1",))),
        ("Let time pass", None),
    ],
)
def test_clicks_give_a_command_that_a_link_repeats_and_undo_takes_back(clicks, command):
    reader = Reader(LED)
    before = reader.view.text
    for label in clicks.split("|"):
        reader.use(label)
    reader.wait()
    assert [it for _, it in reader.host.page._player.actions] == [command]
    friend = Reader(reader.now["address"])
    friend.wait()
    assert (friend.view.text, friend.now["address"]) == (reader.view.text, reader.now["address"])
    friend.use("Undo")
    assert friend.view.text == before


def test_a_lesson_offers_only_the_commands_of_its_step():
    step = next(it for it in open_lesson("quorum-math")[0].steps if "crash" in it.allow)
    buttons = Acting(at("quorum-math", 2).play.session.state, None, step=lambda: step).view().text
    assert "Crash a node" in buttons
    assert "More" not in buttons


def test_only_outside_a_lesson_can_the_reader_choose_joint_consensus():
    cluster = at("single-server-changes", 2).play.session.timeline.state(0)
    step = open_lesson("single-server-changes")[0].steps[1]
    in_lesson, outside = Acting(lambda: cluster, None, step=lambda: step), Acting(lambda: cluster, None)
    for acting in (in_lesson, outside):
        acting.ask(Membership(cluster))

    assert "joint consensus" in outside.view().text
    assert "joint consensus" not in in_lesson.view().text


def test_playing_stops_at_a_question_until_the_reader_answers():
    reader = Reader("#/watch/figure-8")
    reader.use("Play")
    reader.wait()
    assert "s5's last entry has the highest term" not in reader.view.text
    reader.use("No,")
    assert values(reader, "data-look") == ["wrong", "right"]
    assert "s5's last entry has the highest term" in reader.view.text
    reader.use("Next")
    assert "Can it win" not in reader.view.text


def test_another_run_has_its_own_address_and_none_of_the_authors_sentences():
    reader = Reader("#/watch/figure-8?step=99")
    assert "could have committed x=2" in reader.view.text
    reader.use("Try other random timeouts")
    reader.use("seed", "enter", "3")
    reader.send({"key": "end"})
    assert "could have committed x=2" not in reader.view.text
    reader.use("Break a rule")
    reader.use("Commit old entries only with a new one")
    assert reader.now["address"] == "#/watch/figure-8?seed=3&off=commit-old-term-by-counting"
    assert "modified Raft" in Reader(reader.now["address"].replace("watch", "present/scenario")).view.text


@pytest.mark.parametrize(
    "address",
    [
        "#/watch/lessons/scenarios/figure-8.yaml",
        "#/present/lesson/lessons/01-quorum-math",
        "#/present/lecture?scene=-1",
        *(f"{LED}&{it}" for it in ("seed=²", "off=all", "do=ä", "do=W1sx")),
    ],
)
def test_a_damaged_link_says_so(address):
    assert "raftlab can't open this page." in Reader(address).view.text


@pytest.mark.parametrize(
    "command",
    [
        {"do": "Crash", "node": "nobody"},
        {"do": "SetLink", "source": "s5", "target": "s1", "distribution": "?"},
        {"do": "SetDisk", "node": "s1", "fsync_us": -5},
        {"do": "SetParameters", "values": {"heartbeat_interval_us": 0}},
        {"do": "SetParameters", "values": {"election_timeout_max_us": 3_000_000_000}},
    ],
)
def test_a_link_stops_before_an_action_that_is_wrong_or_endless(command, monkeypatch):
    monkeypatch.setattr(experiment, "MOST_EVENTS", 8000)
    reader = Reader(with_actions(command))
    reader.wait()
    assert "can't repeat one action from this link" in reader.now["error"]
    assert "s5 is the leader." in reader.view.text


def test_the_copied_code_embeds_a_page_that_has_no_menu_and_takes_no_focus():
    reader = Reader("#/watch/figure-8?step=2", site="https://example.org/")
    reader.use("Share")
    link, code, slide = values(reader, "data-copy")
    assert "#/present/scenario/figure-8?step=2&amp;embed=1" in slide
    assert link == "https://example.org/#/watch/figure-8?step=2"
    assert code.startswith(f'<iframe src="{link}&amp;embed=1"')
    frame = Reader("#/watch/figure-8?step=2&embed=1", site="https://example.org/")
    assert (values(frame, "href"), values(frame, "data-focus")) == ([link], [])


def test_the_number_of_a_lesson_is_enough_to_present_it() -> None:
    assert Reader("#/present/4").view.text == Reader("#/present/lesson/elections").view.text


def test_the_name_of_a_scenario_is_enough_to_present_it() -> None:
    assert Reader("#/present/figure-8?step=3").view.text == Reader("#/present/scenario/figure-8?step=3").view.text


@pytest.mark.parametrize("page", ["watch", "present/scenario"])
def test_with_reduced_motion_a_beat_has_only_a_few_pictures(page):
    def pictures(is_calm):
        reader = Reader(f"#/{page}/figure-8?step=2", is_calm=is_calm)
        reader.use("Next")
        return sum(any(it.startswith("draw") for it in reader.send({"tick": 40})) for _ in range(60))

    assert pictures(is_calm=True) < 7 < pictures(is_calm=False)


@pytest.mark.parametrize("name", ["short-lecture", "scenario/figure-8", "lesson/quorum-math"])
def test_a_clicker_moves_the_hall_and_its_address_leads_to_the_same_picture(name):
    reader = Reader(f"#/present/{name}")
    first = reader.view.text
    for _ in range(2):
        reader.send({"key": "pagedown"})
        reader.wait()
    assert first != reader.view.text == Reader(reader.now["address"]).view.text
    reader.send({"key": "B"})
    assert values(reader, "data-black")


def press(reader, keys):
    for key in keys.split():
        reader.send({"key": key})
        reader.wait()


def follow(address):
    reader = Reader(address)
    reader.wait()
    return reader


@pytest.mark.parametrize("place", ["short-lecture?scene=3&step=4", "scenario/leader-crash?step=4"])
def test_the_link_of_the_hall_has_the_actions_of_the_teacher(place):
    reader = Reader(f"#/present/{place}")
    press(reader, "w 2 c 3 / 5 /")
    assert reader.view.text.count("One part contains") == 3
    assert values(reader, "data-copy") == [reader.now["address"]]
    student = follow(reader.now["address"])
    assert student.view.text == reader.view.text
    press(student, "u u u u")
    assert "do=" not in student.now["address"]


def test_actions_stay_on_the_way_out_of_the_hall_and_back():
    hall = Reader("#/present/scenario/leader-crash?step=4")
    press(hall, "2 c pagedown")
    page = follow(values(hall, "href")[-1])
    assert "n2 is down." in page.view.text
    assert follow(values(page, "href")[-1]).view.text == hall.view.text


def test_the_hall_tells_a_screen_reader_the_right_answer():
    hall = Reader("#/present/lecture?scene=1&step=3")
    press(hall, "pagedown pagedown pagedown")
    assert "The right answer" not in hall.view.text
    press(hall, "pagedown")
    assert "The right answer is C." in hall.view.text


def test_the_saved_notes_give_the_minutes_of_each_scene():
    hall = Reader("#/present/lecture")
    hall.use("Save the notes")
    assert "2. Which node leads?\nPlanned time: 5.5 min\n" in hall.now["downloads"]["raftlab-notes.txt"]


def test_the_teachers_window_shows_the_notes_and_what_comes_next():
    def teacher():
        return next((it.text for it in hall.view.walk() if it.attributes.get("id") == "teacher"), "")

    hall = Reader("#/present/lecture?scene=13&step=2")
    assert not teacher()
    hall.use("Teacher's window")
    assert "Nextn1 hasn't heard of leader n4." in teacher()
    press(hall, "pagedown")
    for letter in "AB":
        assert f"NextHands up for {letter}!" in teacher()
        press(hall, "pagedown")
    assert "NextThe right answer is A." in teacher()
    assert teacher().count("The right answer is A.") == 2  # The second one comes with the text of the option.
    press(hall, "o")
    assert "Reading is easy" in teacher()


def test_the_hall_does_not_repair_a_healthy_network():
    hall = Reader("#/present/scenario/leader-crash?step=4")
    press(hall, "x")
    assert "The network isn't cut." in hall.view.text


@pytest.mark.sample
@pytest.mark.parametrize("page", ["watch", "present/scenario"])
@pytest.mark.parametrize(("step", "keys"), [(1, ["pageup"]), (2, []), (99, ["pagedown"])])
def test_a_frame_gives_the_clicker_back_at_both_ends(page, step, keys):
    frame = Reader(f"#/{page}/leader-crash?step={step}&embed=1")
    assert (values(frame, "data-leave"), values(frame, "data-focus")) == (keys, [])


def test_a_low_frame_has_the_wide_picture():
    low, large = (Reader("#/watch/figure-8?embed=1", width=it, height=315) for it in (560, 1280))
    assert values(low, "data-area") == values(large, "data-area")


@pytest.mark.parametrize(("page", "label"), [("watch", "Share"), ("present/scenario", "Copy")])
@pytest.mark.parametrize("host", ["127.0.0.1", "example.org"])
def test_a_link_to_this_computer_comes_with_a_warning(page, label, host):
    reader = Reader(f"#/{page}/figure-8", site=f"http://{host}:8000/")
    reader.use(label)
    assert ("only on this computer" in reader.view.text) == (host == "127.0.0.1")
    assert label == "Share" or "You copied" in reader.view.text


def test_the_mouse_reaches_the_second_page_of_scenes():
    reader = Reader("#/present/lecture?scene=6")
    for label in ("Scenes", "Next →"):
        reader.use(label)
    assert "page 2 of 3" in str(reader.now)
    reader.send({"key": "space"})
    assert "scene=7" in reader.now["address"]


def test_f5_shows_the_chosen_scene_only_in_the_list_of_scenes():
    reader = Reader("#/present/short-lecture?scene=2")
    for key in ("s", "pagedown"):
        reader.send({"key": key})
    assert "f5" in reader.now["keys"]
    assert not any(it.attributes.get("data-keys") == "f5" for it in reader.view.walk())

    reader.send({"key": "f5"})
    assert "scene=3" in reader.now["address"]
    assert any(it.attributes.get("data-keys") == "f5" for it in reader.view.walk())


def test_a_scene_from_a_link_or_the_list_shows_what_its_sentence_says():
    assert "no connection" in str(Reader("#/present/lecture?scene=6").now)
    reader = Reader("#/present/lecture")
    for label in ("Scenes", "Two leaders"):
        reader.use(label)
    reader.send({"key": "pagedown"})
    assert reader.now["moving"]


def test_the_number_10_opens_the_real_database_which_shows_its_partition():
    reader = Reader("#/present/lecture?scene=7")
    for key in ("s", "1", "0"):
        reader.send({"key": key})
    assert "scene=10" in reader.now["address"]
    assert "no connection" in str(Reader("#/present/lecture?scene=10&step=3").now)
    assert "no connection" not in str(Reader("#/present/lecture?scene=10&step=8").now)


def test_the_hall_says_that_a_rule_is_off_without_its_internal_name():
    text = Reader("#/present/lecture?scene=11&step=3").view.text
    assert "modified Raft" in text
    assert "several-at-once" not in text


def test_the_hall_tells_a_screen_reader_no_role_while_crowns_are_hidden():
    assert "n1 is running." in Reader("#/present/lecture?scene=1").view.text


def test_the_link_of_the_hall_keeps_a_rule_turned_off():
    hall = Reader("#/present/lecture?scene=8&step=4")
    press(hall, "o")
    assert "What if a majority were enough for an old entry?" in hall.view.text
    press(hall, "pagedown pagedown 2 c")
    assert values(hall, "data-copy") == [hall.now["address"]]
    assert follow(hall.now["address"]).view.text == hall.view.text
    press(hall, "s 7")
    assert "without" not in hall.now["address"]


def test_the_link_of_the_hall_keeps_the_answer_to_a_question():
    hall = Reader("#/present/lecture?scene=8&step=11")
    press(hall, "pagedown pagedown pagedown")

    assert "The right answer is B." in follow(hall.now["address"]).view.text


def test_a_live_scene_asks_its_question_and_is_still_there_after_the_next_scene():
    hall = Reader("#/present/lecture?scene=5")
    press(hall, "1 c 2 c 3 c")
    seen = []
    while "scene=5" in hall.now["address"]:
        live = hall.now["address"].removesuffix("&answer=1")
        seen.append(hall.view.text)
        press(hall, "pagedown")
    assert any("The right answer is B." in it for it in seen)
    assert "Without one, it waits." in seen[-1]
    assert "Scene 6 of 9" in hall.view.text
    press(hall, "pageup")
    assert hall.now["address"] == live
    assert follow(live).view.text == hall.view.text


def test_the_hall_keeps_a_key_that_comes_while_it_repeats_the_actions_of_a_link():
    first = Reader("#/present/lecture?scene=5")
    press(first, "1 c")
    hall = Reader(first.now["address"])
    press(hall, "2 c")
    assert "n1 is down." in hall.view.text
    assert "n2 is down." in hall.view.text


def test_a_live_scene_does_not_ask_a_question_about_another_number_of_crashes():
    hall = Reader("#/present/lecture?scene=5")
    press(hall, "1 c")
    while "scene=5" in hall.now["address"]:
        assert "What happens when" not in hall.view.text
        press(hall, "pagedown")


def test_the_dialog_for_a_cut_offers_to_cut_off_the_leader_alone():
    hall = Reader("#/present/scenario/leader-crash?step=4")
    press(hall, "/")
    assert "cut off only n4" in hall.view.text
    press(hall, "l")
    assert "One part contains n4." in hall.view.text


def test_a_click_on_a_node_in_the_hall_chooses_it():
    hall = Reader("#/present/scenario/leader-crash?step=4")
    hall.use("n2")
    press(hall, "c")
    assert "n2 is down." in hall.view.text


def test_the_keys_of_the_hall_say_how_to_crash_and_restart_a_node():
    hall = Reader("#/present/lecture?scene=5")
    press(hall, "?")
    assert "number, and then a command's key" in hall.view.text
    assert "ccrashrrestart" in hall.view.text


def test_a_menu_names_no_leader_that_the_picture_does_not_show_yet():
    reader = Reader("#/watch/leader-crash?step=9")
    assert "n1 and n2 vote for n5." in reader.view.text

    reader.use("Crash a node")

    assert "n5 leader" in reader.view.text
    assert "n5 is the leader." in reader.view.text


def test_the_final_list_of_rules_has_its_own_address():
    hall = Reader("#/present/lecture?scene=1")
    first = hall.now["address"]
    press(hall, "end")
    again = follow(hall.now["address"])
    assert again.view.text == hall.view.text
    press(again, "pageup")
    assert again.now["address"] == first


@pytest.mark.parametrize(("step", "has_label"), [(1, False), (2, False), (3, True)])
def test_the_label_of_a_modified_run_does_not_give_away_an_answer(step: int, has_label: bool) -> None:
    assert ("modified Raft" in Reader(f"#/present/lecture?scene=11&step={step}").view.text) == has_label


def test_the_summary_of_figure_8_shows_the_entry_that_it_is_about():
    show = experiment.Experiment("figure-8", {}).player.show
    end = show.act(len(show.beats) - 1).end
    assert "`x=2`" in show.beats[-1].sentence
    assert [(name, it.text) for name, it in end.deleted] == [("s2", "x=2"), ("s3", "x=2")]


def test_a_run_with_a_broken_rule_has_the_authors_story_if_there_is_one():
    show = experiment.Experiment("figure-8", {"off": "commit-old-term-by-counting"}).player.show
    assert "Leader s1 crashes." in [it.sentence for it in show.beats]


def test_a_node_that_compares_only_lengths_is_not_called_newer():
    reasons = [it.reason for it in experiment.Experiment("figure-7", {"off": "vote-by-length"}).player.show.beats]
    assert "c, d and f have longer logs than g." in reasons
    assert not any("newer log" in it for it in reasons)


def test_a_run_with_a_broken_rule_ends_at_the_damage_and_says_what_happened():
    show = experiment.Experiment("figure-8", {"off": "commit-old-term-by-counting", "seed": "9"}).player.show
    end = show.act(len(show.beats) - 1).end
    assert "s2 and s3 delete `x=2`." in [it.sentence for it in show.beats]
    assert show.beats[-1].sentence.startswith("s5 applies `x=3`")
    assert [end.row(name).log[1].text for name in ("s1", "s5")] == ["x=2", "x=3"]


def test_the_first_click_in_a_presented_scenario_goes_to_the_second_step():
    reader = Reader("#/present/scenario/figure-8")
    reader.use("Next")

    assert "step=2" in reader.now["address"]


@pytest.mark.parametrize("address", ["lecture?scene=11&step=11", "scenario/figure-8?without=1"])
def test_a_presented_run_with_a_broken_rule_has_a_label(address):
    assert "modified Raft: a rule is off" in Reader(f"#/present/{address}").view.text


def test_a_screen_reader_hears_of_a_ticket_whose_buyer_nobody_has_told():
    assert "Ann, seat x (not told)" in Reader("#/present/lecture?scene=9&step=3").view.text


def test_the_teachers_window_says_that_it_counts_steps_from_the_last_action():
    hall = Reader("#/present/lecture?scene=6&step=5")
    hall.use("Teacher's window")
    press(hall, "1 c")
    teacher = next(it for it in hall.view.walk() if it.attributes.get("id") == "teacher")
    assert "Scene 6, step 1 after your last action." in teacher.text


def test_the_first_picture_of_a_broken_rule_says_when_the_verdict_comes():
    reader = Reader("#/break/double-vote")
    reader.use("two leaders")
    reader.wait()
    reader.use("Watch the run")

    assert "The last picture shows whether your prediction is right." in reader.view.text


def test_a_phone_shows_both_highlighted_entries():
    reader = Reader("#/watch/symmetric-partition?step=99", width=390, height=844)
    reader.wait()

    assert {"column 3", "column 4"} <= {key for _, key, *_ in reader.now["draw The cluster still"]}


@pytest.mark.parametrize("address", ["", "#/watch/snapshot-install?step=5", "#/watch/exactly-once?step=13"])
def test_a_phone_shows_the_same_entries_as_a_laptop(address):
    def indices(width):
        return [key for _, key, *_ in Reader(address, width=width).now["draw The cluster still"] if "column " in key]

    assert indices(390) == indices(1366) != []


def test_a_phone_marks_a_log_that_goes_on_after_the_picture():
    log = tuple(Cell(index, 1, "x=1", "committed") for index in (1, 2, 3))
    shown = Picture((Row("n1", log=log), Row("n2", log=log[:2])), columns=(1, 2, 3), lit=2)

    keys = [it.key for it in Painting(DARK, shown, shown, narrow(3)).shapes()]

    assert [it for it in keys if it.endswith("newer 0")] == ["n1 newer 0"]


def test_a_repair_without_a_cut_link_is_refused():
    reader = Reader("#/watch/leader-crash?step=2")
    reader.wait()
    before = reader.host.page.address()

    reader.use("Repair the network")

    assert reader.now["error"] == "No link is cut, so there is nothing to repair."
    assert reader.host.page.address() == before


@pytest.mark.parametrize(("count", "is_explained"), [(3, False), (5, True)])
def test_a_phone_explains_the_terms_in_low_rows(count, is_explained):
    rows = tuple(Row(f"n{it}", term=1, log=(Cell(1, 1, "x=7", "waiting"),)) for it in range(count))
    picture = Picture(rows, columns=(1, 2))

    shapes = Painting(DARK, picture, picture, narrow(2)).shapes()

    assert any(it.key == "about terms" for it in shapes) == is_explained


def crash_during_a_commit():
    """Click on the leader n4 while its first entry still waits. Return the reader, the player and the beat."""
    reader = Reader("#/watch/leader-crash")
    player = reader.host.page._player
    player.go(next(at for at, it in enumerate(player.show.beats) if it.kind == "entry.commit") - 1)
    player.next()
    reader.send({"tick": 100})
    beat = player.beat
    reader.use("Crash n4")
    return reader, player, beat


def test_a_click_during_a_commit_shows_the_commit_before_the_crash():
    reader, player, _ = crash_during_a_commit()

    reader.send({"tick": 1000})

    leader = player.scene().nearer.row("n4")
    assert (leader.status, leader.log[-1].state) == ("up", "committed")
    assert "n4 commits" in reader.view.text
    reader.wait()
    assert "n4 crashes" in reader.view.text


@pytest.mark.parametrize("then", ["home", "end", "Next", "Play", "Share", "Crash n4"])
def test_a_click_during_a_commit_acts_at_this_commit_whatever_follows(then):
    reader, player, beat = crash_during_a_commit()

    if then in ("home", "end"):
        reader.send({"key": then})
    else:
        reader.use(then)
    reader.wait()

    assert player.actions == [(beat, c.Crash("n4"))]
    assert not reader.now["error"]


def test_in_the_game_a_click_first_shows_the_election_that_it_skips():
    reader = Reader("#/break/game")
    reader.use("Your own experiment")
    game = reader.host.page.room.game
    reader.use("Start an election")
    reader.use("n1")

    reader.use("Crash n1")

    assert game.run.commands[-1] == c.Crash("n1")
    assert game.run.player.scene().nearer.row("n1").has_crown
    assert "crashes" not in game.run.player.scene().sentence
    reader.wait()
    assert "n1 crashes" in reader.view.text


@pytest.mark.parametrize(("width", "is_shown"), [(390, False), (1400, True)])
def test_a_redirect_stays_only_where_it_does_not_cover_the_client(width, is_shown):
    reader = Reader("#/watch/redirects?step=3", width=width)

    shapes = [it for name, layer in reader.now.items() if name.startswith("draw") for it in layer]
    assert any("must ask n1" in it for it in shapes)
    assert any("ask n1" in it for it in shapes) == is_shown


def test_a_phone_shows_where_the_extra_entries_begin_and_says_how_to_replace_them():
    actions = [[7, {"do": "Propose", "text": "x=8", "node": "n1"}], [1, {"do": "Heal"}]]
    link = f"#/watch/symmetric-partition?step=3&do={urlsafe_b64encode(json.dumps(actions).encode()).decode()}"
    reader = Reader(link, width=390, height=844)
    reader.wait()

    assert {"column 1", "column 2", "column 3"} <= {key for _, key, *_ in reader.now["draw The cluster still"]}
    assert 'To give n4 its next entry, use "Write a value".' in reader.view.text

    reader.use("Write a value")
    reader.use("Send")
    reader.send({"key": "end"})
    assert "have the same log" in reader.view.text
    assert "To give" not in reader.view.text


def test_the_list_of_rules_marks_each_mistake():
    reader = Reader("#/watch/figure-8")
    reader.use("Break a rule")

    assert "Use random timeouts The mistake: All nodes use the same" in reader.view.text


def test_after_the_last_step_no_caption_speaks_of_a_skipped_plan():
    reader = Reader("#/watch/figure-8?step=99")
    reader.use("Let time pass")

    assert "plan" not in reader.host.page._player.show.beats[0].reason


def test_figure_8_names_its_paper_and_comes_before_its_safe_ending():
    listed = Reader("#/watch").view.text

    assert listed.index("the Raft paper's Figure 8") < listed.index("safe ending")
    assert "Figure 8 of the Raft paper, with nodes s1 to s5." in Reader("#/watch/figure-8?step=1").view.text


def test_the_red_line_of_an_old_entry_still_marks_the_majority():
    (bar,) = Reader("#/watch/figure-8?step=14").host.page._player.scene().after.bars

    assert bar.title == "majority isn't enough"


def test_the_link_to_the_raft_words_keeps_its_quotation_marks():
    assert '"Raft words"' in [it.text for it in Reader("#/break/game").view.walk()]


def test_a_caption_says_that_an_action_drops_a_planned_crash():
    reader = Reader("#/watch/leader-crash")
    reader.use("Write a value")
    reader.use("Send")

    assert "skips the rest of its plan" in reader.host.page._player.show.beats[0].reason


def test_each_fast_press_of_next_goes_to_the_next_step():
    reader = Reader("#/watch/figure-8")

    for _ in range(5):
        reader.use("Next")

    assert reader.now["address"].endswith("step=6")


def test_one_button_leads_from_several_actions_back_to_the_scenario():
    reader = Reader("#/watch/figure-8?step=4")
    assert "Back to the scenario" not in reader.view.text
    for name in ("s3", "s4"):
        reader.use(f"Crash {name}")
        reader.wait()

    reader.use("Back to the scenario")

    assert reader.now["address"] == "#/watch/figure-8?step=4"


def test_after_an_action_the_caption_names_a_candidate_that_has_no_step_of_its_own():
    reader = Reader("#/watch/figure-8?step=14")
    reader.use("Crash s1")

    reader.send({"key": "end"})

    assert "s3 is a candidate now." in reader.view.text


def test_on_a_phone_the_nodes_of_figure_8_are_circles():
    page = Reader("#/watch/figure-8?step=14", width=390).host.page
    shown = page._player.scene().after

    drawing, _ = page._stage._fixed_layout(shown, is_narrow=True)

    assert not drawing.painting(shown).has_pills


@pytest.mark.parametrize(("step", "reason"), [(14, "s4 and s5 are still in term 3."), (15, "s2 and s3 have already")])
def test_play_gives_a_slow_reader_time_for_each_reason(step, reason):
    reader, shown_s = Reader(f"#/watch/figure-8?step={step}"), 0
    reader.wait()

    reader.use("Play")
    for _ in range(20):
        reader.send({"tick": 1000})
        shown_s += reason in reader.view.text

    assert shown_s >= 6


def test_play_does_not_wait_long_at_the_picture_that_the_reader_has_seen():
    reader = Reader("#/watch/figure-8?step=14")
    reader.wait()

    reader.use("Play")
    reader.send({"tick": 2000})

    assert "s5 restarts" in reader.view.text


@pytest.mark.parametrize(("step", "action", "leader"), [(14, "Repair the network", "s1"), (18, "Crash s5", "s3")])
def test_a_run_that_ends_with_a_waiting_old_entry_says_how_to_commit_it(step, action, leader):
    reader = Reader(f"#/watch/figure-8?step={step}")
    reader.use(action)
    reader.send({"key": "end"})
    assert f"{leader} can commit its older entries only together with a new entry." in reader.view.text

    reader.use("Write a value")
    reader.use("Send")
    reader.send({"key": "end"})
    assert "its older entries" not in reader.view.text


@pytest.mark.parametrize(
    ("step", "words"),
    [
        (1, "Watch the next entry, x=2."),
        (1, "Is an entry always safe when a majority has it?"),
        (13, "still shows term 2, because s1 created it then."),
        (19, "s5 wins term 5 without x=2."),
        (20, "That is why s1 didn't commit it."),
        (14, "For an entry from an older term, a majority isn't enough."),
        (1, "A new leader can add one to commit older entries"),
        (1, "The bar counts nodes, for example the nodes that have voted, or that have an entry."),
        (1, "A dotted line leads from a node to its log. A thin line is a network connection."),
    ],
)
def test_figure_8_and_its_legend_explain_the_picture(step, words):
    reader = Reader(f"#/watch/figure-8?step={step}")
    reader.wait()

    assert words in reader.view.text


def test_the_partition_says_what_a_term_is():
    reader = Reader("#/watch/symmetric-partition?step=1")
    reader.wait()

    assert "Elections have numbers, called terms." in reader.view.text


def test_the_teachers_window_names_the_scene_of_a_lesson_and_its_title_has_no_backticks():
    hall = Reader("#/present/lesson/figure-8?scene=4")
    hall.use("Teacher's window")
    teacher = next(it for it in hall.view.walk() if it.attributes.get("id") == "teacher")
    assert "Scene 4, step 1." in teacher.text
    assert "`" not in teacher.text + hall.now["title"]
    assert "Planned" not in teacher.text


@pytest.mark.parametrize(
    ("step", "words"), [(1, "called terms. n4 wins term 1."), (1, "The pale nodes run too"), (4, "of the pale nodes")]
)
def test_the_crash_of_the_leader_explains_terms_and_pale_nodes(step, words):
    assert words in Reader(f"#/watch/leader-crash?step={step}").view.text


def test_a_teacher_cannot_click_a_node_that_has_not_joined() -> None:
    number = [it.name for it in lesson_parts("joint-consensus")].index("empty-node") + 1
    labels = values(Reader(f"#/present/lesson/joint-consensus?scene={number}"), "aria-label")

    assert ("n3" in labels, "n4" in labels) == (True, False)
