"""What the terminal's face remembers between two starts: the theme, and the files opened lately.

A small JSON file in the platform's state directory. It is only a convenience: one that is missing or broken is as good
as an empty one.
"""

from __future__ import annotations

from contextlib import suppress
from pathlib import Path
from typing import Final

import msgspec
from msgspec import Struct
from msgspec.structs import replace

from raftlab.files import JSON_ERRORS, change_file, read_saved_file

_MOST: Final = 8


class Remembered(Struct, frozen=True):
    """The theme's name, and lists of paths that were opened together, newest first."""

    theme: str = "dark"
    recent: tuple[tuple[str, ...], ...] = ()


def state_file() -> Path:
    """Where it is kept."""
    from raftlab.tutor.progress import state_directory

    return state_directory() / "terminal.json"


def remembered() -> Remembered:
    """What was kept."""
    try:
        return _decoded(read_saved_file(state_file()))
    except OSError:
        return Remembered()


def _decoded(document: bytes) -> Remembered:
    from raftlab.view.palette import THEMES

    try:
        found = msgspec.json.decode(document, type=Remembered)
    except JSON_ERRORS:
        return Remembered()
    return found if found.theme in THEMES else replace(found, theme="dark")


def remember(*, theme: str | None = None, opened: tuple[str, ...] = ()) -> None:
    """Keep a theme, or that these paths were opened."""
    paths = tuple(str(Path(path).resolve()) for path in opened)

    def change(document: bytes | None) -> bytes:
        found = _decoded(document or b"")
        recent = (paths, *(it for it in found.recent if it != paths))[:_MOST] if paths else found.recent
        return msgspec.json.encode(Remembered(theme or found.theme, recent))

    with suppress(OSError, UnicodeError):  # a convenience: a read-only home directory is no reason to stop
        change_file(state_file(), change)
