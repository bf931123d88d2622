"""Measure the web site's size, start time and frame rate. The web server is local and doesn't compress files."""

from __future__ import annotations

import os
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager
from importlib.util import find_spec
from pathlib import Path
from statistics import median
from typing import TYPE_CHECKING, Final

from raftlab.cli.bench.figure import Figure
from raftlab.cli.output import say
from raftlab.language import tr
from raftlab.web.build import build
from raftlab.web.serve import CHROMIUM, serving

if TYPE_CHECKING:
    from playwright.sync_api import Page

_LATER_VISITS: Final = 3
_MARK: Final = (  # not translated
    """name => new Promise((done, fail) => {
  setTimeout(() => fail(new Error(`no mark ${name}`)), 120000);
  new PerformanceObserver(marks => marks.getEntriesByName(name).forEach(it => done(it.startTime)))
    .observe({type: "mark", buffered: true});
})"""
)
_BYTES: Final = (  # not translated
    """until => performance.getEntries().filter(it => performance.timeOrigin + it.startTime < until)
  .reduce((sum, it) => sum + (it.encodedBodySize ?? 0), 0)"""
)
# The script below counts the frames in which the page calls JSON.parse. The page does that for each update.
_FRAMES_PER_S: Final = (  # not translated
    """async () => {
  const frames = new Set(), parse = JSON.parse, begin = performance.now();
  JSON.parse = text => (frames.add(document.timeline.currentTime), parse(text));
  await new Promise(done => setTimeout(done, 10000));
  return frames.size * 1000 / (performance.now() - begin);
}"""
)


def measure() -> Iterator[Figure]:
    """Yield the measurements of the home page. Without Chromium or Playwright, print advice instead."""
    if CHROMIUM is None or find_spec("playwright") is None:
        say(tr("To measure the site, install Chromium, and run `pip install playwright`."), err=True)
        return
    with tempfile.TemporaryDirectory() as folder, serving(Path(folder)) as address:
        build(Path(folder, "site"))
        with _browser() as page:
            yield "site.live_ms.cold", _visit(page, f"{address}site/"), "ms", {"limit": 2500}
            yield "site.first_motion_ms", page.evaluate(_MARK, "motion"), "ms", {"limit": 500}
            yield "site.bytes", bytes_until_live(page), "bytes", {"limit": 8_500_000}
            wait_until_kept(page)
            later_ms = [_visit(page, f"{address}site/") for _ in range(_LATER_VISITS)]
            yield "site.live_ms.warm", median(later_ms), "ms", {"limit": 1000, "median_of": _LATER_VISITS}
        with _one_core() as cores, _browser() as page:
            _visit(page, f"{address}site/")
            for name, seconds in (("site.frames_per_s", "0 to 10"), ("site.frames_per_s.later", "10 to 20")):
                yield name, page.evaluate(_FRAMES_PER_S), "frames/s", {"nodes": 5, "cores": cores, "seconds": seconds}


def bytes_until_live(page: Page) -> int:
    """Return how many bytes a page and its web worker load before Python's first answer."""
    until = page.evaluate(_MARK, "live") + page.evaluate("performance.timeOrigin")
    return int(page.evaluate(_BYTES, until) + page.workers[0].evaluate(_BYTES, until))


def wait_until_kept(page: Page) -> None:
    """Wait until the browser has saved Python's memory for later visits. Saving begins 0.3 s after Python starts."""
    page.evaluate(_MARK, "live")
    page.workers[0].evaluate(_MARK, "kept")


def _visit(page: Page, address: str) -> float:
    """Open a page, and return the milliseconds until Python first answers there."""
    page.goto("about:blank")
    page.wait_for_timeout(2000)  # The browser might still be busy with its start or with the previous visit.
    page.goto(address)
    return float(page.evaluate(_MARK, "live"))


@contextmanager
def _browser() -> Iterator[Page]:
    """Start a new browser, and yield its page. Like a normal browser, it keeps its cache on disk."""
    from playwright.sync_api import sync_playwright

    with sync_playwright() as it, it.chromium.launch_persistent_context("", executable_path=CHROMIUM) as browser:
        yield browser.pages[0]


@contextmanager
def _one_core() -> Iterator[int | None]:
    """Limit new processes to one core, if the system allows that. Yield how many cores they can use."""
    if not hasattr(os, "sched_setaffinity"):
        yield os.cpu_count()
        return
    cores = os.sched_getaffinity(0)
    os.sched_setaffinity(0, {max(cores)})
    try:
        yield 1
    finally:
        os.sched_setaffinity(0, cores)
