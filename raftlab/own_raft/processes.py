"""Run commands, and make sure that all their processes end."""

from __future__ import annotations

import os
import re
import signal
import subprocess
import sys
import time
from collections import Counter
from contextlib import suppress
from functools import cache
from pathlib import Path
from typing import Final

from raftlab.core.errors import RaftlabError
from raftlab.language import tr, tr_count

_MOST_OUTPUT_BYTES: Final = 1 << 30
_STACKS_S: Final = 3
"""After its timeout, a Go test has this much time to print its goroutines."""
_GUARD: Final = "import os, select; select.select([0], [], [], {timeout_s}); os.killpg({group}, 9)"  # not translated
"""After `kill -9` or Ctrl+Z, raftlab can't stop a command. This program stops it at the timeout, or if raftlab ends."""


class Process:
    """A running command in a process group of its own. Everything that it prints goes to the file `output`.

    Create a `Process` inside `without_signals`. Otherwise Ctrl+C can come before you can call `stop`.
    """

    def __init__(self, command: list[str], output: Path, timeout_s: float, **variables: str) -> None:
        self._deadline, self._output = time.monotonic() + timeout_s, output
        self._is_go_test = "-test.v" in command
        timeout_s += _STACKS_S if self._is_go_test else 0
        with output.open("wb") as file:
            try:
                self._process = subprocess.Popen(
                    command,
                    stdin=subprocess.DEVNULL,
                    stdout=file,
                    stderr=file,
                    env=os.environ | variables,
                    start_new_session=True,
                )
            except FileNotFoundError:
                raise RaftlabError(
                    tr("there is no program `{command}`. Check the command after `--`", command=command[0])
                ) from None
        guard = [sys.executable, "-ISc", _GUARD.format(timeout_s=timeout_s, group=self._process.pid)]
        self._guard = subprocess.Popen(guard, stdin=subprocess.PIPE, stderr=subprocess.DEVNULL, start_new_session=True)

    def result(self) -> str | None:
        """Return "passed", "failed" or "timeout", or None while the command still has time."""
        code, is_late = self._process.poll(), time.monotonic() > self._deadline
        if is_late and code in (None, -signal.SIGKILL):
            if code is None and self._is_go_test:
                with suppress(ProcessLookupError, PermissionError, subprocess.TimeoutExpired):
                    os.killpg(self._process.pid, signal.SIGQUIT)  # Go prints the stacks of all goroutines, and ends.
                    self._process.wait(_STACKS_S)
            return "timeout"
        if code is not None:
            return "failed" if code else "passed"
        with suppress(OSError):
            if self._output.stat().st_size > _MOST_OUTPUT_BYTES:  # An endless loop could fill the disk.
                self.stop()
                with self._output.open("a", encoding="utf-8") as file:
                    file.write("\n" + tr("raftlab stopped this command, because it printed more than 1 GB.") + "\n")
                return "failed"
        return None

    def stop(self) -> None:
        """End all processes of the group. A test's nodes can still be running after the test has ended."""
        with suppress(ProcessLookupError, PermissionError):
            os.killpg(self._process.pid, signal.SIGKILL)
        with self._guard:
            self._guard.kill()
        self._process.wait()


def last_lines(output: Path, count: int = 12, most_bytes: int = 4000) -> str:
    """Return the end of what a command has printed."""
    if not output.is_file():  # The command can delete this file.
        return ""
    with output.open("rb") as file:
        file.seek(max(0, output.stat().st_size - most_bytes))
        return "\n".join(file.read().decode(errors="replace").expandtabs(4).rstrip().splitlines()[-count:])


def go_stacks(output: Path) -> str:
    """Return the last lines of a Go test before SIGQUIT, and where its goroutines were in the user's code. Or ""."""
    printed, found, stacks = last_lines(output, 1 << 20, 1 << 25).partition("SIGQUIT: quit\n")  # not translated
    if not found:
        return ""
    places: Counter[str] = Counter()
    is_own = cache(
        lambda file: Path(file).name != "raftlab.go" and os.path.realpath(file).startswith(os.getcwd() + "/")
    )
    for state, stack in re.findall(r"(?m)^goroutine .*?\[([^],\n]+).*\n((?:.+\n?)+)", stacks):
        for function, file, line in re.findall(r"(?m)^(?:\S*/)?[^.\s]+\.(\S+)\(.*\n +(/[^\0\n]+):(\d+)", stack):
            if is_own(file):
                reason = "Lock" if re.search(r"Mutex\)\.R?Lock\(", stack) else state  # not translated
                places[f"{Path(file).name}:{line}  {function}  [{reason}]"] += 1
                break
    # The goroutine that has a lock can be alone in its place. So a long list leaves out those that wait for a lock.
    locks = [it for it, _ in places.most_common() if it.endswith("[Lock]")]  # not translated
    chosen = locks[:5] + [it for it in places if it not in locks][:10]
    rows = (f"{it}  " + tr_count("{count} goroutine", "{count} goroutines", places[it]) for it in chosen)
    return "\n".join([*printed[-4000:].splitlines()[-12:], "...", *rows])


def go_panic(output: Path) -> str:
    """Return the message of a Go panic and its innermost calls, without Go's own calls. Or return ""."""
    text = last_lines(output, 10_000, 1 << 20)
    found = re.search(r"(?m)^(panic: .*\n)(?:.*\n){1,5}?goroutine .*\n((?:.+\n?)+)", text)
    if not found:
        return ""
    calls = re.sub(r"(?m)^(testing\.|runtime\.|panic\().*\n.*\n?", "", found[2])
    return "\n".join(it[:300] for it in (found[1] + calls).splitlines()[:11])
