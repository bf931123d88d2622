"""Screens under test have all colours, whatever the terminal that runs the tests can show."""

from __future__ import annotations

import asyncio

import pytest


@pytest.fixture(autouse=True)
def all_colours(monkeypatch: pytest.MonkeyPatch) -> None:
    """Set it in textual itself: a plugin of pytest has imported textual before any variable could be set."""
    monkeypatch.setattr("textual.constants.COLOR_SYSTEM", "truecolor")


@pytest.fixture(autouse=True)
def stopped_clock(monkeypatch: pytest.MonkeyPatch) -> None:
    """Let no time pass on a screen. On a slow machine, a cluster would run on between two keys."""
    monkeypatch.setattr("raftlab.tui.playing.monotonic", lambda: 0.0)


async def _wait_until_idle(min_sleep: float = 0) -> None:
    loop = asyncio.get_running_loop()
    for pause_s in (0, 0.02):  # textual draws 60 times a second
        await asyncio.sleep(pause_s)
        for _ in range(500):  # a screen that plays can stay busy for ever
            if not loop._ready:
                break
            await asyncio.sleep(0)


@pytest.fixture(autouse=True)
def patient_pilot(monkeypatch: pytest.MonkeyPatch) -> None:
    """Wait after each key until no task has work. Textual waits at most 1 s, and a busy machine needs longer."""
    for module in ("app", "pilot"):
        monkeypatch.setattr(f"textual.{module}.wait_for_idle", _wait_until_idle)
