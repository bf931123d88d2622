"""This script opens a trace, measures the speed of its timeline, and prints the results as JSON.

Opening and loading are measured in wall-clock time, because a user waits for them. The other work is measured in CPU
time, which depends less on other programs.
"""

# not translated: the strings in this file are test data or names of measurements.
from __future__ import annotations

import asyncio
import random
import sys
import time
from collections.abc import Callable
from pathlib import Path

import msgspec

from raftlab.trace import Timeline, TraceLoader
from raftlab.trace.query import Query
from raftlab.trace.search import Matcher, QueryMatcher, TextMatcher, nearest

_SEEKS = 2_000
_STEPS = 200
_NEXTS = 100
_KEYS = {"kind": "BecameLeader", "node": "node:n3", "term": "term:1", "message": "message:RequestVote"}
_NEVER = "a text that no sentence has"
_SCREEN = (140, 45)
_PRESSES = 60
_SEARCHED = 1_000_000
"""A measured search reads at most this many events. A longer search would give the same rate."""


def measure(path: str, size: str) -> dict[str, float]:
    """Measure the trace at `path`, and return the results by name. `size` is "one" or "ten" (million events)."""
    begin = time.perf_counter()
    loader = TraceLoader(path)
    timeline = loader.timeline
    timeline.state(len(timeline) - 1)
    first = time.perf_counter() - begin
    loader.load()
    found = {"open_first_s": first, "open_whole_s": time.perf_counter() - begin}
    found["open_rss_mb" if size == "one" else "rss_mb"] = _rss_mb()
    seeks = sorted(_ms(timeline.state, place) for place in _places(timeline, _SEEKS))
    found |= {"seek_ms.median": seeks[_SEEKS // 2], "seek_ms.p99": seeks[_SEEKS * 99 // 100]}
    found |= _nexts(timeline)
    if size == "one":
        found |= _text_searches(timeline) | _predicate_searches(timeline) | asyncio.run(_pages(timeline))
        found["searched_rss_mb"] = _rss_mb()
    else:
        found["step_ms"] = _step_ms(timeline)
        found |= _text_searches(timeline)
    return found


def _places(timeline: Timeline, count: int) -> list[int]:
    dice = random.Random(1)
    return [dice.randrange(len(timeline)) for _ in range(count)]


def _ms(work: Callable[..., object], *arguments: object) -> float:
    """Call `work`, and return the CPU time that it took, in milliseconds."""
    begin = time.process_time()
    work(*arguments)
    return (time.process_time() - begin) * 1000


def _rss_mb() -> float:
    """Return the peak memory use of this process, in MB."""
    import resource

    if sys.platform == "darwin":
        return resource.getrusage(resource.RUSAGE_SELF).ru_maxrss / (1 << 20)
    # On Linux, `ru_maxrss` can be the peak of the parent process.
    return int(Path("/proc/self/status").read_text("utf-8").split("VmHWM:")[1].split()[0]) / 1024


def _nexts(timeline: Timeline) -> dict[str, float]:
    """Jump to the next and previous events of several kinds. Return the slowest time for each kind, in ms."""
    places = [-1, len(timeline) - 1, *_places(timeline, _NEXTS)]
    return {
        f"next_ms.{name}": max(_ms(jump, key, place) for place in places for jump in (timeline.next, timeline.prev))
        for name, key in _KEYS.items()
    }


def _step_ms(timeline: Timeline) -> float:
    """Return the median milliseconds for one step forward or back, at random places in the trace."""
    work = []
    for place in _places(timeline, _STEPS):
        timeline.state(place)
        work.append((_ms(timeline.state, place + 1) + _ms(timeline.state, place)) / 2)
    return sorted(work)[_STEPS // 2]


def _text_searches(timeline: Timeline) -> dict[str, float]:
    """Search for two texts that aren't in the trace. Return how many events per second each search reads."""
    from raftlab.view.describe import describe

    sentences = timeline.sentences(describe)
    return {
        "text_search_events_per_s": _rate(timeline, TextMatcher(_NEVER, sentences)),
        "text_again_search_events_per_s": _rate(timeline, TextMatcher(f"{_NEVER} either", sentences)),
    }


def _predicate_searches(timeline: Timeline) -> dict[str, float]:
    """Search for three conditions that are never true. Return how many events per second each search reads."""
    about_state = QueryMatcher(Query("n2.term > 99"), rising=True)
    return {
        "predicate_search_events_per_s": _rate(timeline, about_state),
        "predicate_back_search_events_per_s": _rate(timeline, about_state, -1),
        "event_search_events_per_s": _rate(timeline, QueryMatcher(Query('rule == "no such rule"'))),
    }


def _rate(timeline: Timeline, matcher: Matcher, way: int = 1) -> float:
    count = min(_SEARCHED, len(timeline))
    begin = time.process_time()
    found = nearest(timeline, matcher, 0, count, way)
    rate = count / (time.process_time() - begin)
    assert found is None
    return rate


async def _pages(timeline: Timeline) -> dict[str, float]:
    """Measure the median time of PageDown in the debugger, for the whole screen and for the event list alone.

    The result `index_s` is the time for the first scan of the trace. The list's filters and the overview need this
    scan.
    """
    from raftlab.session import Lane, Session
    from raftlab.tui.app import RaftlabApp
    from raftlab.tui.debug import DebugScreen
    from raftlab.tui.debug.event_list import EventList

    screen = DebugScreen(Session([Lane(timeline)]))
    found: dict[str, float] = {}
    async with RaftlabApp(lambda: screen).run_test(size=_SCREEN) as pilot:
        await pilot.pause()
        found["index_s"] = _ms(screen.scans.event_index.catch_up, 3600) / 1000
        listed = screen.query_one("#events", EventList)
        for name, presses in (("plain", 0), ("filtered", 2)):
            await pilot.press(*["h"] * presses)
            screen.seek(len(timeline) // 2)
            await pilot.pause()
            whole, own = [], []
            for _ in range(_PRESSES):
                begin = time.process_time()
                await pilot.press("pagedown")
                whole.append((time.process_time() - begin) * 1000)
                own.append(_ms(listed.redraw))
            found[f"page_down_ms.{name}"] = sorted(whole)[_PRESSES // 2]
            found[f"page_down_list_ms.{name}"] = sorted(own)[_PRESSES // 2]
    return found


if __name__ == "__main__":
    sys.stdout.buffer.write(msgspec.json.encode(measure(sys.argv[2], sys.argv[1])))
