"""Find the useful parts in the output of a Go test: a panic, or the goroutines after a timeout."""

from __future__ import annotations

import os
import re
from collections import Counter
from contextlib import suppress
from functools import cache
from pathlib import Path
from typing import Final, NamedTuple

from raftlab.language import tr, tr_count
from raftlab.own_raft.aborts import Abort
from raftlab.own_raft.processes import SHOWN_BYTES, SHOWN_LINES, last_lines

_MEGABYTE: Final = 1 << 20
_MOST_COLUMNS: Final = 300
_MOST_LOCK_ROWS: Final = 8
_MOST_OTHER_ROWS: Final = 10
_MOST_RAW_ROWS: Final = 24
_MOST_PANIC_ROWS: Final = 11

_STACK: Final = re.compile(r"(?m)^goroutine .*?\[([^],\n]+).*\n((?:.+\n?)+)")
"""Matches "goroutine 6 [chan send]:" and the calls below it."""
_CALL: Final = re.compile(r"(?m)^(?:\S*/)?[^.\s]+\.(\S+)\(.*\n +([^\0\n]+):(\d+)")
"""Matches "6.5840/raft.(*Raft).Start(0x0)" and its next line, "    /src/raft/raft.go:12"."""
_PANIC: Final = re.compile(
    r"(?m)^((?:panic|fatal error): .*\n)(?:(?!panic: |fatal error: ).*\n){1,10000}?goroutine .*\n((?:.+\n?)+)"
)
"""Matches the first line of a panic or a fatal error, and the calls of the first goroutine below it."""


class Goroutine(NamedTuple):
    """A goroutine's innermost call in the user's code. `state` says what it waits for, such as "chan send"."""

    place: str  # such as "raft.go:12"
    function: str
    state: str
    waits_for_lock: bool
    caller: str  # If the goroutine waits for a lock, this is the calling function, which perhaps has the lock.


def go_timeout(output: Path) -> tuple[str, list[Goroutine]]:
    """Return what to show of a test's output after its timeout, and the goroutines in the user's code."""
    printed, found, stacks = _with_all_stacks(output).partition("SIGQUIT: quit\n")  # not translated
    if not found:
        return last_lines(output), []
    goroutines = parse_goroutines(stacks, folder=os.getcwd() + "/", trimmed=_trimmed_folder())
    rows = _rows(goroutines) or _raw_rows(stacks)
    return "\n".join([*printed[-SHOWN_BYTES:].splitlines()[-SHOWN_LINES:], "...", *rows]), goroutines


def _with_all_stacks(output: Path) -> str:
    """Return the last 32 MB of a test's output. This is enough for the stacks of thousands of goroutines."""
    return last_lines(output, count=1_000_000, most_bytes=32 * _MEGABYTE)


def parse_goroutines(stacks: str, *, folder: str, trimmed: str) -> list[Goroutine]:
    """Return the goroutines that run code in `folder`. `trimmed` is this folder's name after `go test -trimpath`."""
    found = []

    @cache
    def is_own(file: str) -> bool:
        is_here = os.path.realpath(file).startswith(folder) if os.path.isabs(file) else file.startswith(trimmed)
        return is_here and Path(file).name != "raftlab.go"

    for state, stack in _STACK.findall(stacks):
        calls = [(f"{Path(file).name}:{line}", name) for name, file, line in _CALL.findall(stack) if is_own(file)]
        if calls:
            (place, function), *callers = calls
            waits = bool(re.search(r"Mutex\)\.R?Lock\(", stack))
            caller = next((f"{name} ({where})" for where, name in callers if waits), "")
            found.append(Goroutine(place, function, "Lock" if waits else state, waits, caller))  # not translated
    return found


def _trimmed_folder() -> str:
    """Return what `go test -trimpath` calls the current folder, such as "6.5840/raft/" in the module "6.5840"."""
    here = Path.cwd()
    for root in (here, *here.parents):
        with suppress(OSError):
            if module := re.search(r'(?m)^module\s+"?([^\s"]+)', (root / "go.mod").read_text("utf-8", "replace")):
                return f"{module[1] / here.relative_to(root)}/"
    return "./"


def _rows(goroutines: list[Goroutine]) -> list[str]:
    counts = Counter(goroutines)
    # The goroutine that causes a deadlock is often alone at its line. So show the lines with few goroutines first.
    waiting = sorted((it for it in counts if it.waits_for_lock), key=lambda it: counts[it])
    return [
        f"{it.place}  {it.function}  [{it.state}]  "
        + tr_count("{count} goroutine", "{count} goroutines", counts[it])
        + (it.caller and "\n    " + tr("called from {caller}", caller=it.caller))
        for it in waiting[:_MOST_LOCK_ROWS] + [it for it in counts if not it.waits_for_lock][:_MOST_OTHER_ROWS]
    ]


def _raw_rows(stacks: str) -> list[str]:
    """Return the last lines of the stacks, without the registers that follow them."""
    lines = _without_go_calls("".join(it[0] for it in _STACK.finditer(stacks))).splitlines()
    return [it[:_MOST_COLUMNS] for it in lines[-_MOST_RAW_ROWS:]]


def _without_go_calls(stack: str) -> str:
    return re.sub(r"(?m)^(testing\.|runtime\.|panic\().*\n.*\n?", "", stack)


def go_panic(output: Path) -> tuple[str, Abort | None]:
    """Return the first lines of a Go panic or "", and its facts. Go's own timeout has no facts."""
    text = _with_all_stacks(output)  # After a fatal error, Go prints the stack of each goroutine.
    found = _PANIC.search(text)
    if not found:
        return "", None
    own = parse_goroutines(found[0], folder=os.getcwd() + "/", trimmed=_trimmed_folder())
    calls = _without_go_calls(found[2])
    start = "\n".join(it[:_MOST_COLUMNS] for it in (found[1] + calls).splitlines()[:_MOST_PANIC_ROWS])
    return start, panic_facts(start, own[0].place if own else "")


def panic_facts(start: str, place: str) -> Abort | None:
    """Return the facts about the panic that begins with `start`. Return None for other output."""
    if start.startswith("fatal error: "):  # not translated
        return Abort(place, is_in_recorder=False, is_fatal=True)
    is_in_recorder = bool(re.match(r"(?s)panic: runtime error: index out of range.*/raftlab\.go:", start))
    return Abort(place, is_in_recorder) if re.match(r"panic: (?!test timed out)", start) else None
