"""Compare a whole output with its file in tests/data/expected."""

from __future__ import annotations

import os
from collections.abc import Callable, Iterable
from difflib import unified_diff
from pathlib import Path

EXPECTED = Path(__file__).parent / "data" / "expected"


def check_expected(name: str, text: str, suffix: str = ".txt") -> None:
    """Fail if the text differs from the file. With UPDATE_EXPECTED=1, write the file."""
    path = EXPECTED / f"{name}{suffix}"
    if os.environ.get("UPDATE_EXPECTED"):
        path.parent.mkdir(exist_ok=True)
        path.write_text(text.removesuffix("\n") + "\n", "utf-8")
    old = path.read_text("utf-8") if path.exists() else ""
    changes = "\n".join(unified_diff(old.splitlines(), text.splitlines(), path.name, "now", lineterm=""))
    assert not changes, f"If this change is right, run the test again with UPDATE_EXPECTED=1.\n{changes}"


def inputs_of(name: str) -> list[str]:
    """Return the lines of a file that are not indented."""
    return [line for line in (EXPECTED / f"{name}.txt").read_text("utf-8").splitlines() if not line.startswith(" ")]


def check_table(name: str, result: Callable[[str], Iterable[str]]) -> None:
    """Check a file in which each input has its result below it, indented. `#` begins a comment."""
    rows = []
    for line in inputs_of(name):
        rows += [line] if line.startswith("#") else [line, *(f"    {row}" for row in result(line))]
    check_expected(name, "\n".join(rows))
