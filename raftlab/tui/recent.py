"""Remembers the theme and the recent files for the next start of the terminal app.

They are in a small JSON file in the state directory. A missing or broken file counts as empty.
"""

from __future__ import annotations

import os
from contextlib import suppress
from pathlib import Path
from typing import Final

import msgspec
from msgspec import Struct

from raftlab.files import JSON_ERRORS, change_file, read_saved_file, state_directory
lazy from raftlab.view.palette import THEMES

_MOST: Final = 8


class Remembered(Struct, frozen=True):
    """The theme's name and the recent files, newest first. Files that were opened together share one tuple."""

    theme: str = "dark"
    recent: tuple[tuple[str, ...], ...] = ()


def state_file() -> Path:
    return state_directory() / "terminal.json"


def remembered() -> Remembered:
    """Return the saved settings, or the defaults if the file can't be read."""
    try:
        return _decoded(read_saved_file(state_file()))
    except OSError:
        return Remembered()


def _decoded(document: bytes) -> Remembered:
    try:
        found = msgspec.json.decode(document, type=Remembered)
    except JSON_ERRORS:
        return Remembered()
    recent = tuple(
        paths for paths in found.recent if paths and all(os.path.isabs(it) and "\0" not in it for it in paths)
    )
    return Remembered(found.theme if found.theme in THEMES else "dark", recent)


def remember(*, theme: str | None = None, opened: tuple[str, ...] = ()) -> None:
    """Save a theme, or the opened paths."""

    def change(document: bytes | None) -> bytes:
        found, paths = _decoded(document or b""), tuple(map(os.path.realpath, opened))
        recent = (paths, *(it for it in found.recent if it != paths))[:_MOST] if paths else found.recent
        return msgspec.json.encode(Remembered(theme or found.theme, recent))

    with suppress(OSError, UnicodeError):  # raftlab must also work with a read-only home directory.
        change_file(state_file(), change)
