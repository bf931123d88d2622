"""`python -m tests.stills FOLDER [NAME...]` draws the screens of the terminal, the window and the site as PNG files.

Each language and size gets a folder, and contact sheets beside it. Names such as `home` or `site` choose some stills.
The letters of the terminal need Debian's `fonts-dejavu-core`. Without etcd, its screens are left out.
Without Chromium, the site is left out.
"""

from __future__ import annotations

import asyncio
import multiprocessing
import os
import sys
from concurrent.futures import ProcessPoolExecutor
from contextlib import ExitStack
from functools import cache
from io import BytesIO
from pathlib import Path
from tempfile import TemporaryDirectory

import pygame
from PIL import Image, ImageDraw, ImageFont
from playwright.sync_api import sync_playwright
from rich.cells import cell_len

from raftlab.content import data_path
from raftlab.lab.live import LiveEtcd
from raftlab.language import LANGUAGE, LANGUAGES
from raftlab.scene.colours import DARK
from raftlab.session.lesson.play import LessonPlay
from raftlab.session.parts import lecture_parts, lesson_parts
from raftlab.session.presenter import Presenter
from raftlab.session.room import Room
from raftlab.tui.demo import DemoScreen, LiveScreen
from raftlab.tui.home import HomeScreen
from raftlab.tui.learn import LearnScreen
from raftlab.tui.real_etcd import RealEtcdScreen
from raftlab.tui.room import RoomScreen
from raftlab.tutor.library import open_lesson
from raftlab.tutor.progress import Progress
from raftlab.web.build import build
from raftlab.web.pages import PAGES
from raftlab.web.serve import CHROMIUM, serving
from raftlab.window.window import Window
from tests.lab.conftest import installed_etcds
from tests.tui.screens import SMALL, WIDE, debugger, press_at_once, showing, watching
from tests.tui.test_compare import crash
from tests.tui.test_debug_diagnosis import etcd as diagnosis

CLUSTERS = ExitStack()


def lesson(name, step):
    course, words = open_lesson(name)
    return LearnScreen(LessonPlay(course, words, Progress(), course.steps[step - 1].id))


def at_crash():
    screen = debugger(title="leader-crash.trace")
    screen.session.seek(crash())
    return screen


def waiting_for_etcd():
    screen = LiveScreen()
    screen._keep_cluster = lambda: None
    screen.call_later(screen._show)
    return screen


# A walk is a list of keys. `=name` takes a still, `!wait` plays a lesson for 3 seconds, and `!name` starts an action.
TERMINAL = {
    "home": (HomeScreen, "=start question_mark =keys escape w =scenarios escape d =files escape ctrl+p =commands"),
    "watch": (watching, "=start c =crash escape p =propose escape slash =cut escape o =set escape m =more 1 =action"),
    "members": (watching, "!members =dialog escape l 1 2 =link"),
    "question": (
        lambda: lesson("joint-consensus", 2),
        "=start 1 enter !wait =cut !wait =votes !wait !wait !wait =later",
    ),
    "quorum": (lambda: lesson("quorum-math", 2), "2 enter !wait !wait !wait !wait =answer"),
    "badge": (lambda: lesson("joint-consensus", 4), "=start"),
    "task": (lambda: lesson("joint-consensus", 3), "h =hint"),
    "board": (lambda: lesson("raft-and-paxos", 3), "=start"),
    "editor": (lambda: lesson("etcd-from-zero", 2), "=start"),
    "break": (lambda: RoomScreen(Room()), "=start down enter =rule escape g =game 1 =experiment"),
    "debug": (at_crash, "=start t =diagram b =break escape H =clients escape K =if"),
    "details": (at_crash, "shift+tab =line shift+tab =diff shift+tab =node shift+tab =why"),
    "diagnosis": (diagnosis, "=start question_mark =keys"),
    "waiting": (waiting_for_etcd, "=for-etcd"),
    "etcd": (lambda: RealEtcdScreen(CLUSTERS.enter_context(LiveEtcd(1))), "=start"),
    "etcd-demo": (lambda: DemoScreen("one-node"), "=start"),
}
WINDOW = {
    "lecture": (
        lambda: lecture_parts(data_path("lessons", "lecture", "lecture.yaml")),
        "=start right right =beat ? =keys end =rules home escape =scenes down enter / =cut escape 1 =node",
    ),
    "lesson": (lambda: lesson_parts("joint-consensus")[1:], "=start right =2 right =3"),
}
SITE = [
    *(it for it in PAGES if it != "present"),
    "learn/elections",
    "watch/figure-8?step=10",
    "present/lecture?scene=1",
    "break/game",
    "debug/figure-8",
]
SITE_GRIDS = {(1280, 720): (2, 3), (390, 780): (6, 2)}


@cache
def letter_mask(letter, bold):
    """Return the shape of a letter in its cells, which are 9 by 18 pixels."""
    mask = Image.new("L", (9 * cell_len(letter), 18))
    font = "DejaVuSansMono-Bold.ttf" if bold else "DejaVuSansMono.ttf"
    if cell_len(letter) == 2:
        font = data_path("assets", "fonts", f"NotoSansSC-{'Bold' if bold else 'Regular'}.otf")
    elif "\u2800" <= letter <= "\u28ff" or letter == "∥":
        font = "DejaVuSans.ttf"
    ImageDraw.Draw(mask).text((0, 14), letter, 255, loaded(font, 14 + cell_len(letter)), anchor="ls")
    return mask


loaded = cache(ImageFont.truetype)


def still_of(app):
    """Return a picture of the terminal, with the screens behind a dialog."""
    image = Image.new("RGB", (9 * app.size.width, 18 * app.size.height))
    update = app.screen._compositor.render_update(full=True, screen_stack=app._background_screens)
    x = y = 0
    for text, style, is_control in app.console.render(update):
        if text == "\n":
            x, y = 0, y + 18
        elif not is_control:
            ink = style.color.get_truecolor() if style and style.color and not style.color.is_default else DARK.ink
            paper = style and style.bgcolor
            ground = paper.get_truecolor() if paper and not paper.is_default else DARK.ground
            if style and style.reverse:
                ink, ground = ground, ink
            image.paste(ground, (x, y, x + 9 * cell_len(text), y + 18))
            for letter in text:
                if letter != " ":
                    image.paste(ink, (x, y), letter_mask(letter, bool(style and style.bold)))
                x += 9 * cell_len(letter)
    return image


async def terminal_stills(names, size):
    stills = {}
    for name, (first, walk) in TERMINAL.items():
        if name not in names or (name.startswith("etcd") and not installed_etcds()):
            continue
        with CLUSTERS:
            async with showing(first, size, with_frames=True) as (app, pilot):
                for key in walk.split():
                    if key.startswith("="):
                        await pilot.pause(2 if name.startswith("etcd") else 0.1)
                        stills[f"{name}-{key[1:]}"] = still_of(app)
                    elif key == "!wait":
                        app.screen._move(3_000)
                    elif key.startswith("!"):
                        app.screen.action_ask_for(key[1:])
                        await pilot.pause()
                    else:
                        await press_at_once(app, pilot, key)
                if name == "badge":
                    await pilot.resize_terminal(50, 12)
                    await pilot.pause(0.2)
                    stills["too-small"] = still_of(app)
    return stills


def window_stills():
    stills = {}
    for name, (parts, walk) in WINDOW.items():
        window = Window(Presenter(parts()), DARK, (960, 540))
        for key in walk.split():
            if key.startswith("="):
                window.draw()
                surface = pygame.display.get_surface()
                stills[f"{name}-{key[1:]}"] = Image.frombytes("RGB", surface.size, pygame.image.tobytes(surface, "RGB"))
            else:
                window.presenter.press(key)
                window.presenter.tick(60_000)
    return stills


def site_stills(page, address):
    stills = {}
    for path in SITE:
        page.goto(f"{address}#/{path}")
        page.evaluate("new Promise(done => requestAnimationFrame(() => setTimeout(done)))")  # The page gets busy first.
        page.wait_for_selector("body[data-state=still], body[data-state=moving]")
        stills[path.partition("?")[0].replace("/", "-") or "home"] = Image.open(BytesIO(page.screenshot()))
    return stills


def save(stills, folder, columns, rows):
    """Write each still into the folder, and the contact sheets beside it."""
    folder.mkdir(parents=True, exist_ok=True)
    items = list(stills.items())
    for number, start in enumerate(range(0, len(items), columns * rows), 1):
        width, height = (it + 16 for it in items[0][1].size)
        sheet = Image.new("RGB", (columns * width, rows * height), "white")
        for place, (name, still) in enumerate(items[start : start + columns * rows]):
            still.save(folder / f"{name}.png", compress_level=1)
            x, y = place % columns * width, place // columns * height
            sheet.paste(still, (x, y + 16))
            ImageDraw.Draw(sheet).text((x, y + 2), name, "black")
        sheet.save(f"{folder}-{number}.png", compress_level=1)


def write(folder, names):
    """Write the stills in the language of this process."""
    for size, grid in ((SMALL, (3, 4)), (WIDE, (3, 3))):
        save(asyncio.run(terminal_stills(names, size)), folder / f"{LANGUAGE}-{size[0]}x{size[1]}", *grid)
    if "window" in names:
        save(window_stills(), folder / f"{LANGUAGE}-window", 3, 4)


def write_site(folder):
    """Build the site once, and write its stills in all languages."""
    with TemporaryDirectory() as site:
        build(Path(site))
        with serving(Path(site)) as address, sync_playwright() as playwright:
            for language in reversed(LANGUAGES):
                with playwright.chromium.launch(executable_path=CHROMIUM) as browser:
                    page = browser.new_page(reduced_motion="reduce")
                    page.set_default_timeout(120_000)
                    for (width, height), grid in SITE_GRIDS.items():
                        page.set_viewport_size({"width": width, "height": height})
                        stills = site_stills(page, f"{address}?lang={language}")
                        save(stills, folder / f"{language}-site-{width}x{height}", *grid)


if __name__ == "__main__":
    known = [*TERMINAL, "window", "site"]
    if not sys.argv[1:] or sys.argv[1].startswith("-") or set(sys.argv[2:]) - set(known):
        sys.exit(f"{__doc__}Names: {' '.join(known)}")
    if CHROMIUM and "site" in (sys.argv[2:] or known):
        write_site(Path(sys.argv[1]))
    os.environ.update(SDL_VIDEODRIVER="dummy", TEXTUAL_COLOR_SYSTEM="truecolor", COLORTERM="truecolor", PYTHONUTF8="1")
    for language in reversed(LANGUAGES):  # a process has only one language
        with TemporaryDirectory() as state:
            os.environ.update(RAFTLAB_LANG=language, RAFTLAB_STATE_DIR=state)
            with ProcessPoolExecutor(1, multiprocessing.get_context("spawn")) as pool:
                pool.submit(write, Path(sys.argv[1]), sys.argv[2:] or known).result()
