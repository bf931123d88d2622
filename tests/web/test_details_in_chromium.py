"""The layout, the focus and single keys of the built site, in a real browser.

Each test starts Python in the browser, which takes seconds. So only `make soak` runs these tests.
"""

from __future__ import annotations

import gzip
import re
from pathlib import Path

import pytest

from raftlab.content import data_path
from raftlab.tutor.progress import LessonRecord, write_records
from tests.web.learner import Learner

pytestmark = pytest.mark.soak


def test_the_arrow_keys_move_the_focus_among_the_options_of_a_dialog(visit):
    page = visit("#/watch/figure-8?seed=3&step=99")
    page.get_by_text("Let time pass").press("m")
    page.keyboard.press("ArrowDown")  # The dialog may still be on its way.
    options = page.locator("[role=dialog] .menu button:enabled")
    options.first.wait_for()

    def focused():
        return options.evaluate_all("(all) => all.indexOf(document.activeElement)")

    assert focused() == 1
    for key, place in (("ArrowUp", 0), ("ArrowUp", options.count() - 1), ("ArrowDown", 0)):
        page.keyboard.press(key)
        assert focused() == place


def test_f5_does_not_leave_the_full_screen(visit):
    page = visit("#/present/lecture?scene=5")
    page.keyboard.press("F5")
    page.wait_for_selector(":fullscreen #screen")
    page.evaluate("void (document.exitFullscreen = () => (window.hasLeft = true))")

    page.keyboard.press("F5")
    assert not page.evaluate("window.hasLeft")
    page.get_by_role("button", name="Full screen").press("Enter")
    assert page.evaluate("window.hasLeft")


def test_f5_presents_the_step_that_the_reader_watches(visit):
    page = visit("#/watch/figure-8?step=3")
    page.wait_for_selector("#next")
    page.keyboard.press("F5")

    page.wait_for_selector(":fullscreen #screen")
    assert "#/present/scenario/figure-8?step=3" in page.url


@pytest.mark.parametrize("step", [2, 20])
def test_no_link_runs_through_a_vote_or_a_deleted_entry(visit, step):
    page = visit(f"#/watch/figure-8?step={step}", reduced_motion="reduce")
    page.wait_for_selector(".links path", state="attached")
    colours = page.locator(".links path + path").evaluate_all("all => all.map((it) => getComputedStyle(it).stroke)")
    assert set(colours) == {"rgba(0, 0, 0, 0)"}


def test_a_link_does_not_look_like_the_dots_to_a_log(visit):
    page = visit("#/watch/healthy-cluster?step=99", reduced_motion="reduce")
    link = page.locator(".links path + path").first
    assert link.evaluate("it => getComputedStyle(it).strokeDasharray") == "none"


def test_on_a_touch_screen_the_marks_of_the_steps_open_a_list(visit):
    page = visit("#/watch/figure-8", 390, 844, reduced_motion="reduce", has_touch=True)
    steps = page.get_by_label("Go to a step")
    assert steps.bounding_box()["height"] >= 44

    steps.focus()
    steps.select_option(label="Step 20")
    page.get_by_text("s2 and s3 deleted the old entry 2.").wait_for()
    page.locator("#next").tap()
    page.wait_for_url("**step=21")
    assert steps.input_value() == "20"


def test_a_key_hides_the_lectures_buttons_under_a_resting_mouse(visit):
    page = visit("#/present/lecture?scene=5")
    page.get_by_role("button", name="Full screen").click()
    bar = page.locator(":fullscreen .hall nav")
    bar.hover()
    assert bar.evaluate("it => getComputedStyle(it).opacity") == "1"
    assert page.locator(".picture").bounding_box()["y"] >= bar.bounding_box()["height"]

    page.keyboard.press("PageDown")
    assert bar.evaluate("it => getComputedStyle(it).opacity") == "0"


@pytest.mark.parametrize("place", ["scene=1", "scene=2&step=5", "scene=6&rules=1"])
def test_escape_closes_the_help_and_s_lists_the_scenes_as_the_help_says(visit, place):
    page = visit(f"#/present/short-lecture?{place}")
    page.keyboard.press("?")
    hint = page.locator(".unseen").get_by_text("scenes", exact=True)
    hint.wait_for(state="attached")

    page.keyboard.press("Escape")
    hint.wait_for(state="detached")
    assert page.get_by_role("button", name="Two leaders").count() == 0
    page.keyboard.press("s")

    page.get_by_role("button", name="Two leaders").wait_for(timeout=30_000)


def test_on_a_low_screen_a_click_on_a_step_brings_the_picture_into_view(visit):
    page = visit("#/debug/example", reduced_motion="reduce")
    page.set_viewport_size({"width": 1366, "height": 768})

    page.locator(".proof").last.click()

    page.wait_for_selector(".card[data-reveal]")
    picture = page.locator(".stepper .picture").bounding_box()
    assert 0 <= picture["y"] <= 769 - picture["height"]


@pytest.mark.parametrize(("width", "height"), [(1280, 720), (390, 844)])
def test_the_next_event_comes_into_view_with_its_picture(visit, width, height):
    page = visit("#/debug/example", width, height, reduced_motion="reduce")
    assert page.evaluate("scrollY") == 0

    page.keyboard.press("ArrowRight")
    page.wait_for_selector("body[data-state=still]")

    card = page.locator(".stepper div.card").bounding_box()
    assert -1 <= card["y"] <= height + 1 - card["height"]


def test_the_debug_page_has_room_for_events_and_their_log_line_and_shows_code_in_an_error(visit):
    page = visit("#/debug/example", 1400, 850)
    page.click("text=All events")
    page.wait_for_selector("#panel-events")

    page.locator(".raw").scroll_into_view_if_needed()
    assert page.locator(".stepper .picture").bounding_box()["y"] >= 0
    assert page.locator("#panel-events .scrolls").bounding_box()["height"] > 280

    page.click(".panel-names >> text=Nodes")
    assert "The table shows the last known values at this moment: " in page.inner_text("#panel-nodes")

    page.click(".panel-names >> text=Breakpoints")
    page.fill("#panel-breaks input", "new leader")
    page.keyboard.press("Enter")
    assert page.inner_text("#error code") == "no leader"
    assert page.input_value("#panel-breaks input") == "new leader"

    page.fill("#panel-breaks input", "no leader")
    page.keyboard.press("Enter")
    page.wait_for_function("() => !document.querySelector('#panel-breaks input').value")
    items, runs = (page.locator(f"#panel-breaks {it}").bounding_box() for it in (".items", ".row"))
    assert runs["y"] - items["y"] - items["height"] < 40


def test_the_tabs_of_the_debugger_are_in_view_and_a_click_shows_the_whole_panel(visit):
    page = visit("#/debug/example", 1440, 600)
    assert page.locator(".panel-names").bounding_box()["y"] < 570
    assert page.locator(".panel-names").bounding_box()["width"] > 1300, "the tabs are no part of the advice"
    underline = "getComputedStyle(document.querySelector('.panel-names [aria-current]')).boxShadow"
    page.wait_for_function(f"() => !{underline}.includes('3px')")  # The panel is below the window.

    page.click("text=All events")

    page.wait_for_function("() => window['panel-events']?.getBoundingClientRect().bottom <= innerHeight")
    page.wait_for_function(f"() => {underline}.includes('3px')")


def test_long_advice_hides_no_step_and_leaves_room_for_the_picture(visit):
    page = visit("#/debug")
    page.set_input_files("input[type=file]", sorted(Path(__file__).parents[1].glob("data/outages/emptymajority-35/*")))

    picture = page.locator(".stepper .picture").bounding_box()
    assert page.locator("h1").bounding_box()["y"] < page.locator(".ending").bounding_box()["y"] < 300
    assert picture["y"] + picture["height"] <= page.locator(".panel-names").bounding_box()["y"]
    assert page.locator("aside, aside > *").evaluate_all(
        "all => all.every(it => it.scrollHeight < it.clientHeight + 9)"
    )


def test_the_page_for_your_own_raft_has_room_for_events(visit):
    page = visit("#/check")
    page.set_input_files("input[type=file]", data_path("assets", "recorders", "double-vote.jsonl"))

    assert page.locator("#panel-why").bounding_box()["height"] > 200


def test_a_recording_that_has_changed_on_disk_can_be_opened_again(visit, tmp_path):
    text = data_path("assets", "recorders", "double-vote.jsonl").read_text()
    files = [tmp_path / "a.jsonl", tmp_path / "b.jsonl"]
    for file in files:
        file.write_text(text)
    page = visit("#/check")
    page.set_input_files("input[type=file]", files)
    page.wait_for_selector(".recording")
    files[1].write_text(text + "\n")

    page.locator(".recording").last.click()

    error = page.inner_text("#error:not(:empty)")
    assert error == "b.jsonl: this file can't be read. Perhaps it has changed. Open it again"
    page.set_input_files("input[type=file]", files[1])
    page.locator("header").get_by_text("b.jsonl").wait_for()


def test_a_click_on_a_node_counts_even_if_the_node_moves_away(visit):
    page = visit("", reduced_motion="reduce")
    page.hover("#node-n1")
    page.mouse.down()
    page.eval_on_selector("#node-n1", "it => (it.style.left = 0)")  # A follower moves when it becomes a candidate.
    page.mouse.up()

    page.wait_for_selector("body:not([data-state=busy])")
    assert page.get_attribute("#node-n1", "aria-label") == "Restart n1"


def test_a_double_click_on_a_node_does_not_undo_the_crash(visit):
    page = visit("")
    page.hover("#node-n1")
    for count in (1, 2):
        page.mouse.down(click_count=count)
        page.mouse.up(click_count=count)
        page.wait_for_selector("body:not([data-state=busy])")

    assert page.get_attribute("#node-n1", "aria-label") == "Restart n1"


def test_a_long_sentence_on_the_debug_page_ends_with_three_dots(visit):
    sentence = visit("#/debug/example").locator(".sentence")

    assert sentence.evaluate("(it) => getComputedStyle(it).webkitLineClamp") == "5"


def test_a_dropped_folder_keeps_its_names_and_a_low_window_has_room_for_events(visit, tmp_path):
    for name, log in zip("abc", sorted(data_path("lessons", "22-a-real-outage", "outage").glob("*.gz")), strict=True):
        (tmp_path / name).mkdir()
        (tmp_path / name / "etcd.log").write_bytes(gzip.decompress(log.read_bytes()))
    page = visit("#/debug", 1366, 600)
    mouse = page.context.new_cdp_session(page)
    data = {"items": [], "files": [str(tmp_path)], "dragOperationsMask": 1}

    for step in ("dragEnter", "dragOver", "drop"):
        mouse.send("Input.dispatchDragEvent", {"type": step, "x": 300, "y": 300, "data": data})
    page.click("text=All events")

    assert re.fullmatch(r"[abc]/etcd.log:\d+", page.locator(".proof cite").first.inner_text())
    rows = page.locator("#panel-events .scrolls").bounding_box()
    assert rows["height"] >= 280
    assert rows["y"] + rows["height"] <= page.locator(".raw").bounding_box()["y"]


def test_a_new_hint_is_not_hidden_behind_the_buttons(visit):
    page = visit("#/learn/quorum-math", 1024, 620, reduced_motion="reduce")
    for number, keys in enumerate(["Enter n n", "2 Enter n n", "ArrowDown Enter n n", "h h h"], 1):
        page.get_by_text(f"step {number} of 8").wait_for()
        for key in keys.split():
            page.keyboard.press(key)
            page.wait_for_selector("body:not([data-state=busy])")

    hint, buttons = (page.locator(it).bounding_box() for it in (".reply > .muted >> nth=2", ".steering"))
    assert 0 <= hint["y"] <= buttons["y"] - hint["height"]


def test_quick_presses_of_enter_stop_at_the_explanation(visit):
    page = visit("#/learn/quorum-math")
    page.evaluate("window.time = 0; performance.now = () => time")  # Only this test moves the page's clock.

    def press_enter_after(milliseconds):
        page.evaluate(f"time += {milliseconds}")
        page.keyboard.press("Enter")
        page.wait_for_selector("body:not([data-state=busy])")

    while not page.locator(".verdict").count():
        press_enter_after(0)  # The explanation can appear just before this press. So the clock must not move yet.
    for _ in range(2):
        press_enter_after(300)
    assert "step 1 of 8" in page.inner_text("h1")
    assert page.get_attribute("#enter", "aria-disabled") == "true"

    page.evaluate("time += 100")  # The presses have not made the pause longer.
    page.wait_for_selector("#enter:not([aria-disabled])")
    held = "new KeyboardEvent('keydown', {key: 'Enter', repeat: true, bubbles: true, cancelable: true})"
    assert not page.evaluate(f"document.activeElement.dispatchEvent({held})")
    page.wait_for_selector("body:not([data-state=busy])")
    assert "step 1 of 8" in page.inner_text("h1")

    press_enter_after(0)
    assert "step 2 of 8" in page.inner_text("h1")


def test_on_a_low_screen_a_lesson_keeps_its_steps_in_view_and_the_legend_covers_its_text(visit):
    page = visit("#/learn/odd-node-sizing", 1366, 630, reduced_motion="reduce")
    page.keyboard.press("n")
    page.wait_for_selector(".verdict")
    page.keyboard.press("n")
    page.locator(".option").first.click()
    page.get_by_text("Check (only one try)").click()
    page.wait_for_selector("#key-space")
    page.keyboard.press("n")  # This skips the animation, and stops at the explanation.
    page.wait_for_selector(".verdict")
    page.keyboard.press("n")
    page.get_by_text("step 3 of").wait_for()
    page.keyboard.press("b")
    page.wait_for_selector(".verdict")
    page.evaluate("scrollTo(0, document.body.scrollHeight)")

    steps, card = (page.locator(it).bounding_box() for it in (".steps", ".card"))
    assert page.evaluate("scrollY") > 0
    assert 0 <= steps["y"] <= card["y"] - steps["height"]
    assert card["y"] + card["height"] <= 630

    page.keyboard.press("n")
    page.get_by_text("step 3 of").wait_for()
    page.get_by_text("Legend").click()
    legend, text = (page.locator(it).bounding_box() for it in ("#legend", ".lesson .text"))
    assert page.get_by_text("Close").bounding_box()["y"] < 200
    assert legend["x"] + legend["width"] >= text["x"] + text["width"]
    page.wait_for_function("() => document.querySelector('#legend canvas').width < 200")  # An unpainted one has 300.


def test_after_a_click_on_the_legend_enter_still_presses_the_main_button(visit):
    page = visit("#/learn/why-logs", reduced_motion="reduce")
    page.get_by_text("Legend").click()
    page.keyboard.press("Escape")
    page.keyboard.press("Enter")

    assert page.is_hidden("#legend")
    page.wait_for_selector("#key-space, .verdict")


def test_on_a_phone_the_picture_stays_in_view_above_the_explanation_of_an_answer(visit):
    page = visit("#/learn/log-replication", 390, 844)
    for step in (
        "see what n5 asks",
        "compare the logs",
        "see which node wins",
        "n4 check first",
        "It refuses the message",
        "I send entry 4",
        "They must match, too",
    ):
        page.get_by_text(step).click()
        page.click("#enter")
        if step != "I send entry 4":  # This answer has no animation.
            page.wait_for_selector("#go-on")
            page.keyboard.press("n")
        page.wait_for_selector(".verdict")
        page.keyboard.press("n")

    page.get_by_text("They move to the end").click()
    page.click("#enter")
    page.wait_for_selector(".verdict")

    assert page.locator(".room").bounding_box()["y"] >= 0
    assert page.locator(".option:visible").count() == 2
    tops = [
        page.locator(it).bounding_box()["y"] for it in (".room", "#goal", ".option.right", ".option.wrong", ".verdict")
    ]
    assert tops == sorted(tops)


def test_on_a_phone_the_caption_stays_in_view_above_the_timers_and_the_explanation(visit):
    page = visit("#/learn/elections", 390, 844)
    page.click("#enter")
    page.wait_for_selector(".verdict")

    assert page.locator(".caption").bounding_box()["y"] >= 0


def test_on_a_low_phone_the_caption_stays_in_view_while_a_high_picture_plays(visit):
    page = at_step(visit, "exactly-once", "session")
    page.set_viewport_size({"width": 375, "height": 667})
    page.wait_for_selector(".keyless")
    page.locator(".option").first.click()
    page.click("#enter")
    page.wait_for_selector("#go-on")

    assert all(is_between(page, it, 0, 667 - 64) for it in (".caption", ".room"))


@pytest.mark.parametrize("step", ["two-people", "exam-no-majority"])
def test_on_a_phone_the_caption_stays_in_view_after_a_wrong_answer(visit, step):
    page = at_step(visit, "why-logs", step)
    page.set_viewport_size({"width": 390, "height": 844})
    page.wait_for_selector(".keyless")
    page.keyboard.press("2")
    page.keyboard.press("Enter")
    page.wait_for_selector(".verdict.wrong")

    assert page.locator(".caption").bounding_box()["y"] >= 0


@pytest.mark.parametrize(
    ("step", "answer"),
    [("two-candidates", "Yes. Then"), ("leader-crashes", "the next node"), ("exam-lonely-node", "never stops")],
)
def test_on_a_phone_a_wrong_answer_leaves_room_for_five_nodes_and_their_caption(visit, step, answer):
    page = at_step(visit, "elections", step)
    page.set_viewport_size({"width": 390, "height": 844})
    page.wait_for_selector(".keyless")
    page.get_by_text(answer).click()
    page.click("#enter")
    page.wait_for_selector(".verdict.wrong")

    assert page.locator(".room .picture").bounding_box()["height"] > 320
    assert page.locator(".caption").bounding_box()["y"] >= 0


def test_the_logo_has_words_before_the_scripts_arrive(chromium, site):
    with chromium.new_page() as page:
        page.route("**/app.js", lambda route: route.fulfill(body="", content_type="text/javascript"))
        page.goto(site)

        assert page.get_by_text("raftlab is starting").is_visible()


def test_on_a_phone_the_main_button_is_in_view_and_scrolling_shows_all_timers(visit):
    page = visit("#/learn/elections", 390, 700)

    assert page.locator(".steering").bounding_box()["y"] < 650
    page.evaluate("scrollTo({top: 9999, behavior: 'instant'})")
    timers = page.locator(".room").bounding_box()
    assert timers["y"] + timers["height"] <= page.locator(".steering").bounding_box()["y"]


def test_enter_confirms_a_dialog_after_a_click_but_presses_a_button_that_has_the_keyboard_focus(visit):
    page = visit("#/learn/odd-node-sizing", reduced_motion="reduce")
    dialog = page.get_by_role("dialog")

    def press(keys):
        for key in keys.split():
            page.keyboard.press(key)
            page.wait_for_selector("body:not([data-state=busy])")

    press("n n 1 Enter n n")
    page.get_by_text("step 3 of").wait_for()
    press("/ Enter")
    assert dialog.locator("[aria-pressed=true]").all_inner_texts() == ["n1"]

    for second in (dialog.get_by_text("n2"), page.get_by_label("Choose n2")):
        second.click()
        press("Enter")
        assert dialog.count() == 0
        press("t / 1")

    press("Escape p")
    dialog.get_by_text("to n3").click()
    press("Enter")
    assert "n3 refuses" in page.inner_text(".reply")


def at_step(visit, lesson, step):
    progress = write_records({lesson: LessonRecord(at=step)}).decode()
    return visit(f"#/learn/{lesson}", reduced_motion="reduce", storage={f"raftlab progress {lesson}": progress})


def test_an_offered_command_does_not_look_like_the_field_below_it(visit):
    page = at_step(visit, "partition-recovery", "commit-it")
    page.keyboard.press("p")
    offer, field = page.locator(".dialog .menu .button"), page.locator(".dialog input")

    assert offer.evaluate("it => getComputedStyle(it).color") != field.evaluate("it => getComputedStyle(it).color")
    assert field.evaluate("it => getComputedStyle(it, '::placeholder').fontStyle") == "italic"


def test_the_whole_result_of_the_exam_fits_a_laptop(visit):
    page = at_step(visit, "final-exam", "summary")
    page.set_viewport_size({"width": 1366, "height": 768})
    page.get_by_text("Lesson 22:").wait_for()

    hidden = page.locator(".sheet").evaluate(
        "it => [it.scrollWidth - it.clientWidth, it.scrollHeight - it.clientHeight]"
    )

    assert hidden == [0, 0]


def test_after_the_key_that_adds_a_node_enter_sends_the_membership_change(visit):
    page = at_step(visit, "joint-consensus", "empty-node")
    page.get_by_text("step 9 of").wait_for()

    for key, dialogs in (("m", 1), ("a", 1), ("Enter", 0)):
        page.keyboard.press(key)
        page.wait_for_selector("body:not([data-state=busy])")
        assert page.get_by_role("dialog").count() == dialogs


def test_a_new_number_replaces_a_wrong_number_that_was_sent_twice(visit):
    page = at_step(visit, "quorum-math", "exam-three-crashes")
    page.get_by_text("step 6 of").wait_for()

    for key in ("1", "Enter", "1", "Enter", "7"):
        page.keyboard.press(key)
        page.wait_for_selector("body:not([data-state=busy])")

    assert page.input_value("input[inputmode=numeric]") == "7"


@pytest.mark.parametrize("how", ["mouse", "keyboard"])
def test_the_focus_does_not_move_to_another_node_after_a_crash(visit, how):
    page = visit("#/learn/why-logs", reduced_motion="reduce")
    for number, keys in enumerate(["n n", "n n", "n n", "2 Enter n n"], 1):
        for key in keys.split():
            if f"step {number} of" in page.inner_text("h1"):
                page.keyboard.press(key)
                page.wait_for_selector("body:not([data-state=busy])")

    node = page.get_by_label("Crash n1")
    node.click() if how == "mouse" else node.press("Enter")
    node.wait_for(state="detached")

    assert page.get_by_label("Crash n2").count() == 1
    assert page.locator("button.node:focus").count() == 0


def test_the_lecture_drops_keys_that_only_move_while_the_next_scene_loads(visit):
    page = visit("#/present/lecture?scene=8&step=99", reduced_motion="reduce")
    page.evaluate("""() => {
      const { postMessage } = Worker.prototype, late = [];
      Worker.prototype.postMessage = function (message) { late.push(() => this.postMessage(message)); };
      window.goOn = () => ((Worker.prototype.postMessage = postMessage), late.forEach((it) => it()));
    }""")

    for key in ("PageDown", "PageDown", "PageDown", "b"):
        page.keyboard.press(key)
    page.evaluate("goOn()")

    page.wait_for_selector("[data-black]")
    assert page.url.endswith("?scene=9&step=1")


def test_on_a_phone_an_experiment_opens_at_its_title(visit):
    page = visit("#/break/game", 390, 800, reduced_motion="reduce")
    page.get_by_text("An entry that an old leader left").click()
    page.wait_for_selector(".card.playing")

    assert page.locator("h1").bounding_box()["y"] > -1


def test_enter_goes_forwards_after_a_click_on_previous_picture(visit):
    page = visit("#/break/game", reduced_motion="reduce")
    page.get_by_text("Two candidates").click()
    page.get_by_text("Cut off only n3").click()
    page.get_by_text("Previous picture").click()
    page.get_by_text("No node is the leader yet.").wait_for()
    page.keyboard.press("Enter")
    page.get_by_text("Start an election on n1").click()
    page.get_by_text("arrived yet").wait_for()  # Before this line appears, "Next" only ends the animation.
    page.get_by_text("Next", exact=True).click()
    page.get_by_text("Cut off only n1").wait_for()

    for _ in range(2):  # The second click doesn't change the main button, so this button doesn't ask for the focus.
        page.get_by_text("Previous picture").click()
        page.wait_for_selector("body[data-state=still]")

    assert page.inner_text(":focus") == "Next"


def test_each_typed_digit_goes_into_the_next_field_of_the_lock(visit):
    page = at_step(visit, "final-exam", "lock")
    page.get_by_label("how many votes does it need").wait_for()

    page.keyboard.type("3, 5\t239")
    page.get_by_label("How many votes does n4 get").click()
    page.keyboard.type("4\n")

    page.get_by_text("The door opens.").wait_for(timeout=20_000)


@pytest.mark.parametrize("title", ["A leader that is cut off", "An entry that an old leader left"])
def test_all_buttons_fit_a_laptop_at_the_end_of_an_experiment(visit, title):
    secret = {"raftlab game": "vote-twice"}  # The run must go well, so that all buttons stay.
    page = visit("#/break/game", 1366, 768, reduced_motion="reduce", storage=secret)
    page.wait_for_selector("body[data-state=still]")
    page.get_by_text(title).click()
    page.wait_for_selector(".card.playing")
    while not page.locator(".news[data-look=good]").count():
        before = page.inner_text("main")
        page.locator(".onward .main, .onward [data-look=answer]").first.click()
        page.wait_for_function("before => document.querySelector('main').innerText != before", arg=before)
        page.wait_for_selector("body[data-state=still]")  # The result appears only after the animation.

    bottoms = page.locator(".onward .button").evaluate_all("all => all.map(it => it.getBoundingClientRect().bottom)")
    assert max(bottoms) + page.evaluate("scrollY") <= 768


def test_w_sends_a_new_buyer_in_the_lecture(visit):
    page = visit("#/present/lecture?scene=5")
    page.keyboard.press("w")
    page.locator("#screen", has_text="Kim is a new buyer.").wait_for()


@pytest.mark.parametrize(("name", "step"), [("joint-consensus", "write-new"), ("reads", "summary")])
def test_a_phone_does_not_squeeze_a_column_of_a_table(visit, name, step):
    progress = {f"raftlab progress {name}": write_records({name: LessonRecord(at=step)}).decode()}
    page = visit(f"#/learn/{name}", 390, 844, storage=progress)

    assert page.locator(".sheet tr").last.bounding_box()["height"] < 46


def test_a_phone_shows_the_gap_between_two_times(visit):
    progress = {"raftlab progress reads": write_records({"reads": LessonRecord(at="lease-rule")}).decode()}
    page = visit("#/learn/reads", 390, 844, storage=progress, reduced_motion="reduce")
    page.get_by_text("No: the lease must end earlier.").click()
    page.keyboard.press("Enter")
    page.get_by_text("5 to 305 ms").wait_for()

    lease, no_vote = (page.locator(".sheet i").nth(it).bounding_box() for it in (2, 3))
    assert 15 < no_vote["x"] + no_vote["width"] - lease["x"] - lease["width"] < 35


def test_a_short_command_stays_on_one_line(visit):
    flag = visit("#/debug/example").locator(".command span span").first
    flag.wait_for()

    assert flag.evaluate("it => it.offsetHeight < 1.5 * parseFloat(getComputedStyle(it).fontSize)")


def test_a_phone_shows_the_scenarios_before_the_box_for_teachers(visit):
    page = visit("#/watch", width=390, height=844)

    assert page.locator("li a").first.bounding_box()["y"] < page.get_by_text("Do you teach").bounding_box()["y"]


def test_on_a_phone_the_game_shows_its_main_button_and_cannot_go_back_from_picture_1(visit):
    page = visit("#/break/game", 390, 844, reduced_motion="reduce")
    page.get_by_text("Two candidates").click()
    button = page.get_by_text("Cut off only n3")
    assert button.bounding_box()["y"] < 800

    button.click()
    page.get_by_text("Previous picture").click()
    page.get_by_text("No node is the leader yet.").wait_for()

    assert page.get_by_text("Previous picture").is_disabled()


def test_on_a_phone_a_button_says_that_more_answers_follow(visit):
    page = at_step(visit, "elections", "exam-lonely-node")
    page.set_viewport_size({"width": 390, "height": 844})
    page.wait_for_selector(".keyless")

    page.get_by_role("button", name="See all 3 answers").click(timeout=10_000)

    page.locator("#more").wait_for(state="hidden")
    last = page.locator(".option").last.bounding_box()
    assert last["y"] + last["height"] <= 845


def test_on_a_phone_the_list_of_nodes_does_not_cover_the_logs(visit):
    page = at_step(visit, "figure-8", "erase")
    page.set_viewport_size({"width": 390, "height": 844})
    page.wait_for_selector(".keyless")

    page.get_by_role("button", name="Start an election", exact=True).click()

    top = page.locator(".dialog").bounding_box()["y"]
    picture = page.locator(".room").bounding_box()
    assert 0 <= picture["y"] <= top - picture["height"]


def test_on_a_phone_only_one_button_leads_to_the_answers(visit):
    page = at_step(visit, "figure-8", "empty-entry")
    page.set_viewport_size({"width": 390, "height": 400})
    page.wait_for_selector(".keyless")

    page.evaluate("scrollTo(0, 0); new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done)))")

    assert page.locator("#to-task").is_visible()
    assert page.locator("#more").is_hidden()


def test_on_a_small_phone_the_game_shows_its_question_and_both_answers(visit):
    page = visit("#/break/game", 390, 664, reduced_motion="reduce")
    page.get_by_text("A node that missed").click()
    answers = page.locator("[data-look=answer]")
    while not answers.count():
        page.locator(".main").click()
        page.wait_for_timeout(300)
    page.evaluate("scrollTo(0, 0)")

    yes, no = (it.bounding_box() for it in answers.all())
    assert yes["y"] == no["y"] < 664 - yes["height"]
    assert page.get_by_text("Predict:").bounding_box()["y"] < yes["y"] - 60


def is_between(page, selector, top, bottom):
    box = page.locator(selector).bounding_box()
    return top - 1 <= box["y"] <= bottom + 1 - box["height"]


def press_and_wait(page, key):
    page.keyboard.press(key)
    page.wait_for_selector("body[data-state=still]")


@pytest.mark.parametrize(("width", "height"), [(360, 640), (390, 664), (390, 844)])
def test_a_phone_shows_the_caption_of_the_home_page(visit, width, height):
    assert is_between(visit("", width, height, reduced_motion="reduce"), ".caption .muted", 0, height)


@pytest.mark.parametrize(("width", "height"), [(360, 640), (390, 844)])
def test_a_phone_shows_each_step_of_a_scenario_above_the_next_button(visit, width, height):
    page = visit("#/watch/figure-8", width, height, reduced_motion="reduce")
    page.wait_for_selector("body[data-state=still]")

    while page.inner_text("#next") != "Let time pass":
        assert is_between(page, "#next", 0, height)
        top = page.locator("#next").bounding_box()["y"]
        parts = [".caption", ".room"] + [".guesses"] * page.locator(".guesses:has(button)").count()
        assert [it for it in parts if not is_between(page, it, 0, top)] == []
        press_and_wait(page, "ArrowRight")


@pytest.mark.parametrize("number", [1, 3, 6])
def test_a_small_phone_shows_each_whole_note_of_an_experiment_with_its_caption(visit, number):
    secret = {"raftlab game": "read-at-once"}  # With this secret, these experiments go well.
    page = visit(f"#/break/game?experiment={number}", 360, 640, reduced_motion="reduce", storage=secret)
    page.wait_for_selector("body[data-state=still]")

    while not page.locator(".news[data-look=good]").count():
        assert is_between(page, ".messages", 0, 640 - 56 + 12)  # An empty box adds a gap of 12 pixels.
        assert is_between(page, ".caption", 0, 640)
        press_and_wait(page, "1" if page.locator("[data-look=answer]").count() else "Enter")


@pytest.mark.parametrize(("width", "height"), [(360, 640), (390, 844)])
def test_a_phone_shows_a_win_and_the_reason_for_the_rule(visit, width, height):
    secret = {"raftlab game": "append-without-comparing 6"}
    page = visit("#/break/game", width, height, reduced_motion="reduce", storage=secret)
    page.get_by_role("button", name="Name the rule").click()
    page.get_by_text("Check the previous entry").click()
    page.get_by_text("You found it!").wait_for()

    assert all(is_between(page, it, 0, height - 56) for it in ("h1", ".news.right"))


def test_the_next_step_opens_at_its_top_on_a_phone(visit):
    page = at_step(visit, "exactly-once", "who-remembers")
    page.set_viewport_size({"width": 360, "height": 640})
    page.locator(".keyless .option").last.click()
    page.locator("#enter").click()

    page.locator("#enter[data-leaves-reply]").click()

    page.get_by_text("step 6 of").wait_for()
    assert page.evaluate("scrollY") == 0


def test_a_scenario_has_a_language_button_on_a_small_phone(visit):
    assert visit("#/watch/figure-8", 360, 640).locator("button.language").is_visible()


@pytest.mark.parametrize(("label", "selector"), [("Legend", "#legend"), ("Break a rule", ".dialog")])
def test_no_dialog_covers_the_card_of_a_scenario_on_a_laptop(visit, label, selector):
    page = visit("#/watch/figure-8", 1366, 768)

    page.get_by_role("button", name=label).click()

    box = page.locator(selector).bounding_box()
    assert box["x"] + box["width"] <= page.locator(".card").bounding_box()["x"]


def test_after_an_answer_a_phone_shows_two_clusters_with_their_captions(visit):
    page = at_step(visit, "odd-node-sizing", "one-more-answer")
    page.set_viewport_size({"width": 390, "height": 844})
    page.get_by_text("step 5 of").wait_for()

    for key in ("1", "Enter", "n"):
        page.keyboard.press(key)
        page.wait_for_selector("body:not([data-state=busy])")
    page.wait_for_selector(".verdict")

    for words in ("this leader commits", "this leader still waits"):
        assert page.get_by_text(words).is_visible()
        assert is_between(page, f".sentence:has-text('{words}')", 0, 844)


def test_on_a_phone_the_buttons_of_a_finished_lesson_need_only_one_row(visit):
    learner = Learner("odd-node-sizing")
    learner.finish_lesson()
    storage = {f"raftlab {key}": text for key, text in learner.host.browser.storage.items()}
    page = visit("#/learn/odd-node-sizing", 390, 844, reduced_motion="reduce", storage=storage)

    assert page.locator("#last").bounding_box()["y"] == page.locator("#enter").bounding_box()["y"]


@pytest.mark.parametrize(("step", "answer"), [("two-candidates", "nobody can"), ("exam-lonely-node", "never stops")])
def test_a_low_phone_shows_the_picture_the_question_and_the_explanation_together(visit, step, answer):
    page = at_step(visit, "elections", step)
    page.set_viewport_size({"width": 390, "height": 664})
    page.wait_for_selector(".keyless")
    page.get_by_text(answer).click()
    page.click("#enter")
    page.wait_for_selector(".verdict.wrong")

    bottom = page.locator("#enter").bounding_box()["y"]
    assert all(is_between(page, it, 0, bottom) for it in (".room .picture", "#goal", ".option.right", ".verdict"))


def test_a_phone_shows_the_title_of_each_lesson(visit):
    titles = visit("#/learn", 390, 664).locator(".course li span")

    assert min(titles.evaluate_all("all => all.map((it) => it.clientWidth)")) > 20


def test_the_home_page_has_its_menu_on_a_low_phone(visit):
    page = visit("", 390, 664, reduced_motion="reduce")

    assert all(page.is_visible(f"a[href='#/{it}']") for it in ("break", "debug"))


def test_the_tip_of_a_node_stays_in_the_row_of_this_node(visit):
    node = at_step(visit, "figure-8", "erase").locator("#node-n4")

    node.hover()

    top, bottom = node.evaluate("it => ['top', 'bottom'].map((side) => getComputedStyle(it, '::after')[side])")
    assert min(float(it.removesuffix("px")) for it in (top, bottom)) >= 0


def test_the_legend_shows_an_old_leader_in_the_colour_of_its_bar(visit):
    page = visit("#/debug/example", reduced_motion="reduce")

    sign = page.locator("span.is-old").evaluate("it => getComputedStyle(it, '::before').backgroundColor")

    assert sign == page.locator("g.is-leads rect").first.evaluate("it => getComputedStyle(it).fill")


@pytest.mark.parametrize("step", ["the-line", "unknown"])
def test_a_phone_offers_to_pick_a_line_only_when_the_line_is_in_view(visit, step):
    progress = write_records({"a-real-outage": LessonRecord(at=step)}).decode()
    page = visit("#/learn/a-real-outage", 375, 667, "reduce", {"raftlab progress a-real-outage": progress})
    pick = page.get_by_role("button", name="pick this line")
    assert pick.bounding_box()["y"] > 667

    # Playwright's own click can scroll first. Then the lines are in view, and the button disappears.
    button = page.get_by_text("Go to the lines").bounding_box()
    page.mouse.click(button["x"] + 20, button["y"] + 20)

    page.wait_for_function("() => document.querySelector('.steering .main').getBoundingClientRect().bottom <= 667")
    assert 0 < page.locator(".lines [aria-current]").bounding_box()["y"] < 500


def test_a_node_in_a_table_stands_apart_from_the_words_after_it(visit):
    page = at_step(visit, "single-server-changes", "summary")

    node, words = (page.locator(".sheet").get_by_text(it).bounding_box() for it in ("n4", "3 of 4 voters"))

    assert words["x"] - node["x"] - node["width"] > 20
    assert page.locator(".sheet tr", has_text="in both").locator(".is-node").all_inner_texts() == ["n2"]


@pytest.mark.parametrize("step", ["first-write", "more-than-half"])
def test_on_a_low_phone_the_first_pictures_of_the_course_are_above_the_buttons(visit, step):
    progress = write_records({"why-logs": LessonRecord(at=step)}).decode()
    page = visit("#/learn/why-logs", 390, 664, "reduce", {"raftlab progress why-logs": progress})

    picture, buttons = (page.locator(it).bounding_box() for it in (".room .picture", ".steering"))

    assert picture["y"] + picture["height"] <= buttons["y"]


@pytest.mark.parametrize(
    ("lesson", "step", "part", "button"),
    [("why-logs", "two-people", "#goal", ".more"), ("elections", "first-leader", ".room .picture", ".steering")],
)
def test_on_a_low_phone_no_button_covers_a_part_of_a_first_question_or_picture(visit, lesson, step, part, button):
    progress = write_records({lesson: LessonRecord(at=step)}).decode()
    page = visit(f"#/learn/{lesson}", 390, 664, "reduce", {f"raftlab progress {lesson}": progress}, has_touch=True)

    assert is_between(page, part, 0, page.locator(button).bounding_box()["y"])


def test_a_low_phone_explains_the_picture_of_the_home_page_without_scrolling(visit):
    page = visit("", 390, 664, reduced_motion="reduce")

    assert is_between(page, ".home-words :text-is('committed')", 0, 664)
