"""The main ways through the built site, in a real browser."""

from __future__ import annotations

import gzip
import json
import re
from compression import zstd
from contextlib import contextmanager
from pathlib import Path

import pytest

from raftlab.cli.bench.site import bytes_until_live, wait_until_kept
from raftlab.content import data_path
from tests.web import runs


def test_three_etcd_logs_that_are_dropped_on_the_home_page_get_their_diagnosis(visit, tmp_path):
    logs = sorted(data_path("lessons", "22-a-real-outage", "outage").glob("*.gz"))
    plain, packed = tmp_path / "n1.log", tmp_path / "n2.log.zst"
    plain.write_bytes(gzip.decompress(logs[0].read_bytes()))
    packed.write_bytes(zstd.compress(gzip.decompress(logs[1].read_bytes())))
    page = visit("", reduced_motion="reduce")
    mouse = page.context.new_cdp_session(page)
    data = {"items": [], "files": [str(tmp_path), str(logs[2])], "dragOperationsMask": 1}

    for step in ("dragEnter", "dragOver", "drop"):
        mouse.send("Input.dispatchDragEvent", {"type": step, "x": 300, "y": 300, "data": data})

    assert (
        page.inner_text(".finding h1:focus")
        == "Leader n1 lost contact with the majority. Later, n1 returned and made the new leader step down."
    )
    assert page.url.endswith("#/debug")
    page.keyboard.press("4")
    assert "became leader at term 8" in page.inner_text(".raw:has-text('n2.log.zst:187')")
    plain.write_text("A browser refuses to read a file that has changed.")
    page.keyboard.press("1")
    page.wait_for_selector(".raw:has-text('n1.log:')")
    with page.expect_event("dialog") as question:
        page.evaluate("setTimeout(() => location.reload())")
    assert question.value.type == "beforeunload"
    question.value.dismiss()


@pytest.mark.soak
def test_files_open_although_the_page_has_changed_behind_the_file_dialog(visit):
    page = visit("", reduced_motion="reduce")
    with page.expect_file_chooser() as dialog:
        page.locator("input[type=file]").first.press("Space")
    page.evaluate("location.hash = '#/watch'")
    page.wait_for_selector("input[type=file]", state="detached")

    dialog.value.set_files(sorted(data_path("lessons", "22-a-real-outage", "outage").glob("*.gz")))

    page.get_by_text("Do this first").wait_for(timeout=60_000)


@pytest.mark.soak
def test_deeply_nested_input_does_not_end_python(visit, tmp_path):
    deep = '{"a":' * 20_000 + "1" + "}" * 20_000
    (tmp_path / "deep.json").write_text(deep + "\n")
    page = visit("#/debug", reduced_motion="reduce")

    page.set_input_files("input[type=file]", tmp_path / "deep.json")

    assert "no Raft events" in page.inner_text("h1:has-text('deep.json'), #failure:visible")
    for code in ("import json; json.loads(deep)", "import msgspec; msgspec.json.decode(deep)"):
        script = f"deep = {deep!r}\ntry: {code}\nexcept RecursionError as error: deep = str(error)\ndeep"
        assert "recursion depth" in page.workers[0].evaluate("script => python.runPython(script)", script)


@contextmanager
def python_is_late(page, address, first="canvas"):
    """Open an address, and wait for the element `first`. Python arrives only at the end of the block."""
    held = []
    page.set_default_timeout(120_000)
    page.context.route("**/python.bin", lambda route: held.append(route))
    page.goto(address)
    page.wait_for_selector(first)
    yield
    while not held:
        page.evaluate("new Promise(requestAnimationFrame)")
    held[0].continue_()
    page.wait_for_selector("body[data-state=still], body[data-state=moving]")


@pytest.mark.soak
def test_on_a_bad_network_the_home_page_moves_keeps_an_early_click_and_says_what_is_wrong(chromium, site):
    with chromium.new_page() as page:
        page.context.route(re.compile(r"(pages|logs|rest)\.bin"), lambda route: route.abort())
        with python_is_late(page, site):
            page.get_by_text("n4 commits x=4").wait_for()
            page.get_by_label("Crash n4").dblclick()
            assert "✕" in page.evaluate("getComputedStyle(document.querySelector('#node-n4'), '::before').content")

        page.get_by_label("Restart n4").wait_for()
        assert "Entry 4 (x=4) is marked as committed." in page.text_content(".picture")
        assert 4_000_000 < bytes_until_live(page) <= 8_500_000

        page.get_by_text("Start the first lesson").click()

        page.locator("#failure").get_by_text("Check your network").wait_for()
        page.locator("main").get_by_text("Check your network").wait_for()


@pytest.mark.soak
def test_the_lecture_keeps_early_keys_except_those_that_only_move(chromium, site):
    with chromium.new_page(reduced_motion="reduce") as page:
        with python_is_late(page, f"{site}#/present/lecture?scene=5", "#starting"):
            for key in ("PageDown", "Space", "ArrowRight", "2", "c"):
                page.keyboard.press(key)

        page.wait_for_selector("body[data-state=still]")
        assert "n2 is down." in page.text_content("#screen")
        assert "n4 is down." not in page.text_content("#screen")


@pytest.mark.soak
def test_f5_does_not_reload_a_lecture_that_is_still_loading(chromium, site):
    with chromium.new_page(reduced_motion="reduce") as page:
        with python_is_late(page, f"{site}#/present/lecture?scene=5", "#starting"):
            page.evaluate("addEventListener('keydown', (event) => (window.isTaken = event.defaultPrevented))")
            page.keyboard.press("F5")
            assert page.evaluate("window.isTaken")

        page.wait_for_function("document.fullscreenElement !== null")


def test_a_later_visit_starts_from_the_kept_memory_unless_it_is_damaged(chromium, site, full):
    def come_again():
        wait_until_kept(page)
        page.reload()
        wait_until_kept(page)
        return page.workers[0].evaluate("performance.getEntriesByName('restored').length")

    def random_number():
        return page.workers[0].evaluate("python.runPython('import random; random.random()')")

    with chromium.new_page(reduced_motion="reduce") as page:
        page.set_default_timeout(120_000)
        page.goto(site)
        wait_until_kept(page)
        first = random_number()

        assert come_again()
        assert random_number() != first
        page.set_input_files(
            "input[type=file]", sorted(data_path("lessons", "22-a-real-outage", "outage").glob("*.gz"))
        )
        page.get_by_text("Do this first").wait_for()
        if not full:
            return

        for damage in ("write({type: 'write', position: 99999, data: 'bad'})", "truncate(9)"):
            page.evaluate(f"""async () => {{
              const [folder] = await Array.fromAsync((await navigator.storage.getDirectory()).values());
              for await (const file of folder.values()) {{
                const stream = await file.createWritable({{keepExistingData: true}});
                await stream.{damage};
                await stream.close();
              }}
            }}""")
            assert not come_again()
            assert come_again()

        # This file has a right checksum, but the wrong content.
        page.evaluate("""async () => {
          const [folder] = await Array.fromAsync((await navigator.storage.getDirectory()).values());
          const files = await Array.fromAsync(folder.values()), named = end => files.find(it => it.name.endsWith(end));
          await (await named("boot.bin").getFile()).stream().pipeTo(await named("python.bin").createWritable());
        }""")
        assert not come_again()


@pytest.fixture(scope="module")
def with_early_files(chromium, site):
    logs = Path(__file__).parent.parent / "data" / "etcd" / "part_leader3-zap"
    with chromium.new_page() as page:
        with python_is_late(page, site):
            page.set_input_files("input[type=file]", sorted(logs.glob("*.log")))
        yield page


def test_files_that_come_before_python_are_diagnosed(with_early_files):
    with_early_files.get_by_text("Do this first").wait_for()
    assert with_early_files.url.endswith("#/debug")


def test_each_lesson_and_scenario_gives_the_same_events_as_in_python(with_early_files, full):
    every = 1 if full else 3
    script = Path(runs.__file__).read_text("utf-8") + f"import json; json.dumps(all_runs({every}))"

    wait_until_kept(with_early_files)
    with_early_files.reload()  # most visits start from the kept memory
    wait_until_kept(with_early_files)

    in_browser = json.loads(with_early_files.workers[0].evaluate("script => python.runPython(script)", script))

    assert sum(name.startswith("lesson") for name in in_browser) == (25 if full else 9)
    assert in_browser == runs.all_runs(every)


def test_the_keyboard_alone_plays_a_whole_lesson_on_a_phone(visit):
    page = visit("#/learn", 390, 844)

    def press(key):
        for one in key.split(","):  # these keys don't wait for an answer
            if one.isascii():
                page.keyboard.press(one)
            else:
                page.dispatch_event(":focus", "keydown", {"key": one})
        page.wait_for_selector("body:not([data-state=busy])")
        assert page.evaluate("document.activeElement != document.body && document.body.scrollWidth <= 390"), key

    while page.evaluate("document.activeElement.hash") != "#/learn/quorum-math":
        press("Tab")
    page.keyboard.press("Enter")
    task = "、,1,2,Enter,c,3,p"  # a Chinese input method sends "、" for "/"
    for number, keys in enumerate(["", "2", "ArrowDown", task, "1", "6 Enter 7", "3"], 1):
        page.get_by_text(f"step {number} of 8").wait_for()
        for key in [*keys.split(), "Enter", "n"]:
            press(key)
        if page.get_by_text(f"step {number} of 8").count():  # The first `n` has only skipped an animation.
            press("n")
    page.get_by_text("This lesson is done.").wait_for()
    page.go_back()
    page.get_by_text("1 of 3 done").wait_for()
    assert page.evaluate("JSON.parse(localStorage['raftlab progress quorum-math']).lessons['quorum-math'].done")
    loaded = page.workers[0].evaluate("performance.getEntriesByType('resource').map((it) => it.name)")
    assert [it.split("/")[-2] for it in loaded if it.endswith("/lesson.yaml")] == ["02-quorum-math"]


@pytest.mark.soak
def test_a_shared_moment_appears_in_another_page_and_a_clicker_presents(visit):
    page = visit("#/watch/figure-8?seed=3&step=99", permissions=["clipboard-read"])
    page.get_by_text("Let time pass").press("c")
    page.get_by_role("dialog").wait_for()
    page.keyboard.press("Enter")
    page.wait_for_selector("#next:focus")
    page.keyboard.press("End")
    page.get_by_text("Share or embed").press("Enter")
    page.get_by_text("Copy the code").press("Enter")
    page.get_by_text("You copied the code.").wait_for()
    code, seen = page.evaluate("navigator.clipboard.readText()"), page.locator(".card .picture").text_content()
    assert "s5 is down." in seen

    page.get_by_role("link", name="Present").press("Enter")
    page.locator(":fullscreen #screen:focus").press("b")
    page.wait_for_selector("[data-black]")

    slides = page.url.partition("#")[0] + "slides.html"
    page.route(slides, lambda it: it.fulfill(body=f'<link rel="icon" href="data:,">{code}', content_type="text/html"))
    page.goto(slides)
    assert page.frame_locator("iframe").locator(".embedded .picture").text_content() == seen
    page.frame_locator("iframe").locator("#next").press("PageDown")
    page.wait_for_function("document.activeElement === document.body")


@pytest.mark.soak
def test_a_chinese_browser_gets_chinese_until_the_reader_switches(visit, site):
    page = visit("#/learn", locale="zh-CN")
    assert page.get_attribute("html", "lang") == "zh"
    assert "日志" in page.inner_text("main")

    with page.expect_navigation(url=f"{site}?lang=en#/learn"):
        page.click("button.language")
    page.goto(site)

    assert page.inner_text("button.language") == "中文"


@pytest.mark.soak
def test_a_clicker_works_in_the_teachers_window(visit):
    page = visit("#/present/lecture?scene=5", reduced_motion="reduce")
    page.mouse.move(700, 880)
    with page.expect_popup() as opened:
        page.get_by_text("Teacher's window").click()
    now, following = (opened.value.locator("section b").nth(it) for it in (0, 1))
    sentence = following.inner_text()

    opened.value.keyboard.press("PageDown")

    now.get_by_text(sentence).wait_for()
    has_picture = "() => new Set(document.querySelector('canvas').getContext('2d').getImageData(0, 0, 960, 540).data)"
    opened.value.wait_for_function(f"{has_picture}.size > 9")


@pytest.mark.soak
def test_files_that_are_dropped_one_by_one_before_python_open_together(chromium, site):
    logs = sorted((Path(__file__).parent.parent / "data" / "etcd" / "part_leader3-zap").glob("*.log"))
    with chromium.new_page() as page:
        mouse = page.context.new_cdp_session(page)
        with python_is_late(page, f"{site}#/debug", ".file-notice"):
            for log in logs:
                data = {"items": [], "files": [str(log)], "dragOperationsMask": 1}
                for step in ("dragEnter", "dragOver", "drop"):
                    mouse.send("Input.dispatchDragEvent", {"type": step, "x": 300, "y": 300, "data": data})
            page.locator("#reading").get_by_text(logs[-1].name).wait_for()

        assert page.locator("#reading").is_hidden()
        assert page.locator("header .file-names b").all_inner_texts() == [it.name for it in logs]


@pytest.mark.soak
def test_back_and_forward_keep_the_open_files_but_a_link_asks_for_new_files(visit):
    page = visit("", reduced_motion="reduce")
    page.set_input_files("input[type=file]", sorted(data_path("lessons", "22-a-real-outage", "outage").glob("*.gz")))
    page.get_by_text("Do this first").wait_for()

    page.go_back()
    page.get_by_text("Start the first lesson").wait_for()
    page.go_forward()
    assert "Do this first" in page.inner_text(".debug")

    page.click("a.logo")
    page.get_by_text("Start the first lesson").wait_for()
    page.click("header a[href='#/debug']")
    assert "Drop your log files here" in page.inner_text(".debug")


@pytest.mark.soak
def test_the_rotated_files_of_a_dropped_folder_belong_to_one_node(visit, tmp_path):
    for log in data_path("lessons", "22-a-real-outage", "outage").glob("*.gz"):
        (tmp_path / log.stem).write_bytes(gzip.decompress(log.read_bytes()))
    (tmp_path / "n2.log").rename(tmp_path / "n2.log.1")
    (tmp_path / "n2.log").write_text('{"level":"fatal","ts":"2030-01-01T00:00:00Z","caller":"a.go:1","msg":"boom"}\n')
    page = visit("#/debug")
    mouse = page.context.new_cdp_session(page)
    data = {"items": [], "files": [str(tmp_path)], "dragOperationsMask": 1}

    for step in ("dragEnter", "dragOver", "drop"):
        mouse.send("Input.dispatchDragEvent", {"type": step, "x": 300, "y": 300, "data": data})

    assert "boom" in page.inner_text("#run")
    assert "unnamed" not in page.inner_text("#run")


@pytest.mark.soak
@pytest.mark.parametrize("scene", [5, 8])
def test_the_longest_notes_fit_into_the_teachers_window(visit, scene):
    page = visit(f"#/present/lecture?scene={scene}", reduced_motion="reduce")
    with page.expect_popup() as opened:
        page.get_by_text("Teacher's window").click()
    window = opened.value
    window.set_viewport_size({"width": 1000, "height": 720})
    window.wait_for_selector("article p")
    window.wait_for_function("() => getComputedStyle(document.querySelector('.teacher')).display == 'grid'")

    assert window.locator("article").evaluate("it => it.scrollHeight - it.clientHeight") == 0
    assert window.evaluate("document.body.scrollHeight") <= 720
