"""What every test runs under: no screen, no sound, no motion, and nobody's own progress and settings."""

from __future__ import annotations

import gc
import os
import signal
from collections import defaultdict
from itertools import count
from math import ceil
from uuid import uuid4
from zlib import crc32

import pytest
from hypothesis import settings
from platformdirs import user_cache_path

# In CI one commit has one verdict; at home every run looks somewhere else, and remembers what it has found.
# No test has a deadline: a busy machine is not a mistake.
settings.register_profile("home", deadline=None)
settings.register_profile("ci", deadline=None, derandomize=True, print_blob=True)
settings.load_profile("ci" if os.environ.get("CI") else "home")

# Set before anything imports textual or pygame: both read these once.
os.environ["RAFTLAB_LANG"] = "en"
os.environ["TEXTUAL_ANIMATIONS"] = "none"
os.environ["SDL_VIDEODRIVER"] = "dummy"
os.environ["SDL_AUDIODRIVER"] = "dummy"
os.environ["PYGAME_HIDE_SUPPORT_PROMPT"] = "1"

# Each test has its own cache folder. There, Go would compile its standard library again for each test.
os.environ.setdefault("GOCACHE", str(user_cache_path("go-build")))

# A script's background job ignores Ctrl+C, and `nohup` ignores SIGHUP. But some tests send these signals.
signal.signal(signal.SIGINT, signal.default_int_handler)
if signal.getsignal(signal.SIGHUP) is signal.SIG_IGN:
    signal.signal(signal.SIGHUP, lambda number, frame: None)

# The tests keep many recorded runs. With its normal settings, the garbage collector looks at them again and again.
gc.set_threshold(500_000, 10, 50)


@pytest.hookimpl(tryfirst=True)
def pytest_collection_modifyitems(items: list[pytest.Function]) -> None:
    """Leave most cases of a test with the mark `sample` to `make soak`. `make test` always runs the same eighth."""
    cases = defaultdict(list)
    for it in items:
        if it.get_closest_marker("sample") and not it.get_closest_marker("soak"):
            cases[it.function].append(it)
    for alike in cases.values():
        # In the order of the parameters, each eighth case would often have the same value, such as "phone".
        for it in sorted(alike, key=lambda it: crc32(it.name.encode()))[ceil(len(alike) / 8) :]:
            it.add_marker("soak")


def pytest_collection_finish() -> None:
    """Modules and tests live until the end, so the garbage collector can ignore them."""
    gc.freeze()


@pytest.fixture(params=[False, pytest.param(True, marks=pytest.mark.soak)], ids=["short", "full"])
def full(request: pytest.FixtureRequest) -> bool:
    """Whether a long test runs completely, as in `make soak`. `make test` runs its short version."""
    return request.param


@pytest.fixture(autouse=True)
def nobody_at_home(tmp_path_factory: pytest.TempPathFactory, monkeypatch: pytest.MonkeyPatch) -> None:
    """Progress and recordings go to a folder of the test's own, never to the person's who runs the tests."""
    home = tmp_path_factory.getbasetemp() / "homes" / uuid4().hex  # `tmp_path` gets slower with each test.
    for name in ("RAFTLAB_STATE_DIR", "RAFTLAB_LESSONS"):
        monkeypatch.setenv(name, "")
    for kind in ("DATA", "STATE", "CONFIG", "CACHE"):
        monkeypatch.setenv(f"XDG_{kind}_HOME", str(home / kind.lower()))


def pytest_sessionfinish() -> None:
    """Skip pytest's last searches for garbage. They take so long that xdist interrupts its workers."""
    gc.freeze()


@pytest.fixture(autouse=True)
def learner_reads_each_result(monkeypatch: pytest.MonkeyPatch) -> None:
    """Let a minute pass between two keys in a lesson or a game. The screen ignores an `enter` that comes too early."""
    monkeypatch.setattr("raftlab.tui.reading_pause.monotonic", count(step=60).__next__)
