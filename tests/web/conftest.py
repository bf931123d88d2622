"""The built site below a sub-path, and Chromium to open it."""

from __future__ import annotations

import fcntl
import json
import shutil

import pytest

from raftlab.cli.bench.site import wait_until_kept
from raftlab.web.build import build, find_node
from raftlab.web.serve import CHROMIUM, serving

FASTEST_CHROMIUM = shutil.which("chromium-headless-shell") or CHROMIUM
"""The shell is Chromium without its toolbars. The toolbars take half of the time of a short test."""

_STILL_WHILE_WAITING = """
.start-logo i:nth-child(n) { animation: none; }
body[data-state="busy"]::after { animation: start-appear 0s 0.5s backwards; }
"""
"""Stops the two animations that run while Python is busy. Without a graphics card, they take a third of each visit."""


@pytest.fixture(scope="session")
def site(tmp_path_factory, worker_id):
    if CHROMIUM is None:
        pytest.skip("Chromium is not installed")
    if find_node() is None:
        pytest.skip("Node.js is missing or too old")
    own = tmp_path_factory.getbasetemp()
    root = (own if worker_id == "master" else own.parent) / "host"
    with root.with_suffix(".lock").open("w") as lock:  # All workers share one build.
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not root.exists():
            build(root / "course" / "raftlab")
            with next(root.rglob("style.css")).open("a") as style:
                style.write(_STILL_WHILE_WAITING)
    with serving(root) as address:
        yield f"{address}course/raftlab/"


@pytest.fixture(scope="module")  # Playwright's event loop must end before the tests of the terminal start theirs.
def chromium(site):
    from playwright.sync_api import sync_playwright

    with sync_playwright() as playwright:
        # Most pages live for a few seconds. Chromium's second compiler for WebAssembly would only waste time.
        yield playwright.chromium.launch(executable_path=FASTEST_CHROMIUM, args=["--js-flags=--liftoff-only"])


@pytest.fixture(scope="module")
def returning_reader(chromium, site):
    """Return a browser that has already visited the site. Later visits are faster."""
    with chromium.new_context(reduced_motion="reduce") as context:
        with context.new_page() as page:
            page.goto(site)
            wait_until_kept(page)
        yield context


@pytest.fixture
def visit(chromium, returning_reader, site):
    """Open an address, and wait until Python has answered. Any error in the page fails the test.

    With `options`, the visit is the first one of a new browser. A page's only saved progress is `storage`.
    """
    pages, errors = [], []

    def visit(address, width=1440, height=900, reduced_motion="no-preference", storage=None, **options):
        page = chromium.new_page(**options) if options else returning_reader.new_page()
        page.set_viewport_size({"width": width, "height": height})
        page.emulate_media(reduced_motion=reduced_motion)
        forget = {"origin": site.removesuffix("/course/raftlab/"), "storageTypes": "local_storage"}
        page.context.new_cdp_session(page).send("Storage.clearDataForOrigin", forget)
        pages.append(page)
        page.set_default_timeout(120_000)
        page.on("pageerror", lambda error: errors.append(str(error)))
        page.on("console", lambda line: line.type == "error" and errors.append(line.text))
        if storage:
            page.add_init_script(f"Object.assign(localStorage, {json.dumps(storage)})")
        page.goto(site + address)
        page.wait_for_selector("body[data-state=still], body[data-state=moving]")
        assert errors == []
        return page

    yield visit
    for page in pages:
        page.close()
    assert errors == []
