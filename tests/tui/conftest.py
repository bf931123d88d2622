"""Screens under test have all colours, whatever the terminal that runs the tests can show."""

from __future__ import annotations

import pytest


@pytest.fixture(autouse=True)
def all_colours(monkeypatch: pytest.MonkeyPatch) -> None:
    """Set it in textual itself: a plugin of pytest has imported textual before any variable could be set."""
    monkeypatch.setattr("textual.constants.COLOR_SYSTEM", "truecolor")


@pytest.fixture(autouse=True)
def stopped_clock(monkeypatch: pytest.MonkeyPatch) -> None:
    """Let no time pass on a screen. On a slow machine, a cluster would run on between two keys."""
    monkeypatch.setattr("raftlab.tui.playing.monotonic", lambda: 0.0)
