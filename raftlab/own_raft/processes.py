"""Run commands, and make sure that all their processes end."""

from __future__ import annotations

import os
import signal
import subprocess
import sys
import time
from contextlib import suppress
from pathlib import Path
from typing import Final

from raftlab.core.errors import RaftlabError
from raftlab.language import tr

SHOWN_LINES: Final = 12
SHOWN_BYTES: Final = 4000
"""raftlab shows at most this much of the end of a command's output."""

_MOST_OUTPUT_BYTES: Final = 1 << 30
_STACKS_S: Final = 3
"""After its timeout, a Go test has this much time to print its goroutines."""
_GUARD: Final = """# not translated
import os, select
select.select([0], [], [], {timeout_s})  # Wait for the timeout, or until raftlab's end closes our input.
os.killpg({group}, {first:d})
if {first:d} != 9:  # The command is only paused. Kill it when our input closes.
    os.read(0, 1)
    os.killpg({group}, 9)
"""
"""After `kill -9` or Ctrl+Z, raftlab can't stop a command. This program stops it at the timeout, or if raftlab ends."""


class Process:
    """A running command in a process group of its own. Everything that it prints goes to the file `output`.

    The environment variables in `variables` name other files that the command writes.

    Create a `Process` inside `without_signals`. Otherwise Ctrl+C can come before you can call `stop`.
    """

    def __init__(self, command: list[str], output: Path, timeout_s: float, **variables: str) -> None:
        self._deadline, self._output = time.monotonic() + timeout_s, output
        self._files = [output, *map(Path, variables.values())]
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
        # At the timeout, raftlab can be busy with another run. A paused Go test can still print its stacks later.
        first = signal.SIGSTOP if self._is_go_test else signal.SIGKILL
        guard = [sys.executable, "-ISc", _GUARD.format(timeout_s=timeout_s, group=self._process.pid, first=first)]
        self._guard = subprocess.Popen(guard, stdin=subprocess.PIPE, stderr=subprocess.DEVNULL, start_new_session=True)

    def result(self) -> str | None:
        """Return "passed", "failed" or "timeout", or None while the command still has time."""
        code, is_late = self._process.poll(), time.monotonic() > self._deadline
        if is_late and code in (None, -signal.SIGKILL):
            if code is None and self._is_go_test:
                self._ask_for_stacks()
            return "timeout"
        if code is not None:
            return "failed" if code else "passed"
        with suppress(OSError):
            # An endless loop could fill the disk.
            if any(it.is_file() and it.stat().st_size > _MOST_OUTPUT_BYTES for it in self._files):
                self._stop_with(tr("raftlab stopped this command, because it printed or recorded more than 1 GB."))
                return "failed"
        return None

    def _ask_for_stacks(self) -> None:
        deadline = time.monotonic() + _STACKS_S
        with suppress(OSError):
            os.killpg(self._process.pid, signal.SIGQUIT)  # Go prints the stacks of all goroutines, and ends.
            while self._process.poll() is None and time.monotonic() < deadline:
                os.killpg(self._process.pid, signal.SIGCONT)  # The guard can also pause the test while it prints.
                time.sleep(0.02)
            if self._process.poll() is None:
                self._stop_with(tr("raftlab stopped waiting for the goroutines' stacks. Some or all can be missing."))

    def _stop_with(self, note: str) -> None:
        self.stop()
        with self._output.open("a", encoding="utf-8") as file:
            file.write(f"\n{note}\n")

    def stop(self) -> None:
        """End all processes of the group. A test's nodes can still be running after the test has ended."""
        with suppress(ProcessLookupError, PermissionError):
            os.killpg(self._process.pid, signal.SIGKILL)
        with self._guard:
            self._guard.kill()
        self._process.wait()


def last_lines(output: Path, *, count: int = SHOWN_LINES, most_bytes: int = SHOWN_BYTES) -> str:
    """Return the end of what a command has printed."""
    if not output.is_file():  # The command can delete this file.
        return ""
    with output.open("rb") as file:
        file.seek(max(0, output.stat().st_size - most_bytes))
        return "\n".join(file.read().decode(errors="replace").expandtabs(4).rstrip().splitlines()[-count:])
