"""Make an import, and look at its events, its final state and its broken guarantees."""

from __future__ import annotations

from pathlib import Path

import pytest

from raftlab.core.events import Event
from raftlab.core.invariants import Broken, Checker
from raftlab.core.model import Cluster
from raftlab.importers import Imported, read
from tests.importers.lines import write
from tests.importers.recordings import NO_SHARED, SHARED, logs
from tests.runs import state_after


def of(imported: Imported, kind: type[Event], node: str | None = None) -> list[Event]:
    return [event for event in imported.events if type(event) is kind and node in (None, event.node)]


def state_of(imported: Imported) -> Cluster:
    return state_after(imported.events)


def checked(imported: Imported) -> list[Broken]:
    """Return what the checker finds."""
    checker = Checker()
    for position, event in enumerate(imported.events):
        checker.observe(position, event)
    return checker.broken


def broken(imported: Imported) -> list[str]:
    """Return the names of the broken guarantees."""
    return [it.invariant for it in checked(imported)]


def accounted(imported: Imported) -> bool:
    """Return whether each line is either used or skipped."""
    return all(it.lines == it.used + sum(it.skipped.values()) for it in imported.files)


def import_of(folder: Path, *texts: str) -> Imported:
    """Write the texts to 0.log, 1.log and so on, and read these files."""
    return read([write(folder / f"{number}.log", text) for number, text in enumerate(texts)])


def recording(name: str) -> Imported:
    if not (SHARED / "etcd" / name).exists():
        pytest.skip(NO_SHARED)
    return read(logs(SHARED / "etcd" / name))
