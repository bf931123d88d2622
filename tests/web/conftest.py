"""The built site below a sub-path, and Chromium to open it."""

from __future__ import annotations

import fcntl

import pytest

from raftlab.web.build import build
from raftlab.web.serve import CHROMIUM, serving


@pytest.fixture(scope="session")
def site(tmp_path_factory, worker_id):
    if CHROMIUM is None:
        pytest.skip("Chromium is not installed")
    own = tmp_path_factory.getbasetemp()
    root = (own if worker_id == "master" else own.parent) / "host"
    with root.with_suffix(".lock").open("w") as lock:  # All workers share one build.
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not root.exists():
            build(root / "course" / "raftlab")
    with serving(root) as address:
        yield f"{address}course/raftlab/"


@pytest.fixture(scope="module")  # Playwright's event loop must end before the tests of the terminal start theirs.
def chromium(site):
    from playwright.sync_api import sync_playwright

    with sync_playwright() as playwright:
        # Most pages live for a few seconds. Chromium's second compiler for WebAssembly would only waste time.
        yield playwright.chromium.launch(executable_path=CHROMIUM, args=["--js-flags=--liftoff-only"])


@pytest.fixture
def visit(chromium, site):
    """Open an address, and wait until Python has answered. Any error in the page fails the test."""
    pages, errors = [], []

    def visit(address, width=1440, height=900, **options):
        page = chromium.new_page(viewport={"width": width, "height": height}, **options)
        pages.append(page)
        page.set_default_timeout(120_000)
        page.on("pageerror", lambda error: errors.append(str(error)))
        page.on("console", lambda line: line.type == "error" and errors.append(line.text))
        page.goto(site + address)
        page.wait_for_selector("body[data-state=still], body[data-state=moving]")
        assert errors == []
        return page

    yield visit
    for page in pages:
        page.close()
    assert errors == []
