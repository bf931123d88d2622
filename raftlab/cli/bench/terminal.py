"""Measure the terminal app's CPU use, both while it is idle and while it animates a cluster."""

from __future__ import annotations

import os
import re
import select
import struct
import subprocess
import sys
import time
from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any

from raftlab.cli.bench.figure import Figure

_COLUMNS, _ROWS = 140, 45
_SECONDS = 6.0
_SETTLE_S = 3.0  # The app is idle when it has drawn nothing for this long.
_SCENARIO = "healthy-cluster"
_SCREENS = ("watch", "debug")
_FIRST_EVENT = b"A cluster of"
_ESCAPES = re.compile(rb"\x1b\[[0-9;?]*[a-zA-Z]")
_PATIENCE_S = 20
_FIRST_SCREEN = 4_000
"""When the app has written this many bytes, we assume that its first screen is complete."""


def measure() -> list[Figure]:
    """Return the app's CPU use while it is idle and while it plays, in percent of one core.

    Each result is the maximum of two screens. On Windows, the list is empty.
    """
    params: dict[str, Any] = {"scenario": _SCENARIO, "columns": _COLUMNS, "rows": _ROWS, "seconds": _SECONDS}
    if sys.platform == "win32":
        return []
    idle = max(_cpu_percent(screen, "") for screen in _SCREENS)
    play = max(_cpu_percent(screen, " ") for screen in _SCREENS)
    return [
        ("tui.idle_cpu_percent", round(idle, 2), "%", params),
        ("tui.play_cpu_percent", round(play, 2), "%", {**params, "nodes": 5, "frames_per_s": 15}),
    ]


def _cpu_percent(screen: str, keys: str) -> float:
    """Run a screen in its own terminal, press keys, and then measure its CPU use."""
    with _terminal(screen) as (process, terminal):
        drawn = 0
        while select.select([terminal], [], [], _SETTLE_S if drawn > _FIRST_SCREEN else _PATIENCE_S)[0]:
            drawn += len(os.read(terminal, 1 << 16))
        for key in keys:
            os.write(terminal, key.encode())
            _drain(terminal, 0.2)
        used, begin = _cpu_s(process.pid), time.monotonic()
        _drain(terminal, _SECONDS)
        return 100 * (_cpu_s(process.pid) - used) / (time.monotonic() - begin)


def first_screen_s(path: str) -> float:
    """Return the seconds from the start of a process until it shows the first events of a trace."""
    begin = time.monotonic()
    with _terminal(f"trace:{path}") as (_, terminal):
        drawn = b""
        while _FIRST_EVENT not in _ESCAPES.sub(b"", drawn):
            if not select.select([terminal], [], [], _PATIENCE_S)[0]:
                raise RuntimeError("the debugger shows nothing")  # not translated
            drawn += os.read(terminal, 1 << 16)
        return time.monotonic() - begin


@contextmanager
def _terminal(screen: str) -> Iterator[tuple[subprocess.Popen[bytes], int]]:
    """Start a process that shows a screen in a pseudo-terminal. Yield the process and the terminal's descriptor."""
    import fcntl
    import pty
    import termios

    ours, theirs = pty.openpty()
    fcntl.ioctl(theirs, termios.TIOCSWINSZ, struct.pack("HHHH", _ROWS, _COLUMNS, 0, 0))
    process = subprocess.Popen(
        [sys.executable, "-m", "raftlab.cli.bench.terminal", screen],
        stdin=theirs,
        stdout=theirs,
        stderr=theirs,
        start_new_session=True,
        env={**os.environ, "TERM": "xterm-256color", "COLORTERM": "truecolor", "RAFTLAB_LANG": "en"},
    )
    os.close(theirs)
    try:
        yield process, ours
    finally:
        process.terminate()
        _drain(ours, 0.5)
        process.kill()
        process.wait()
        os.close(ours)


def _drain(terminal: int, seconds: float) -> None:
    """Read and discard the app's output for `seconds`, so that the app never blocks."""
    end = time.monotonic() + seconds
    while (left := end - time.monotonic()) > 0:
        if select.select([terminal], [], [], left)[0]:
            try:
                os.read(terminal, 1 << 16)
            except OSError:
                time.sleep(left)
                return


def _cpu_s(pid: int) -> float:
    """Return the CPU time that a process has used, in seconds."""
    if os.path.exists(f"/proc/{pid}/stat"):
        with open(f"/proc/{pid}/stat") as file:
            fields = file.read().rsplit(")", 1)[1].split()
        return (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK")
    shown = subprocess.run(["ps", "-o", "time=", "-p", str(pid)], capture_output=True, text=True, check=True).stdout
    seconds = 0.0
    for part in shown.strip().replace("-", ":").split(":"):
        seconds = seconds * 60 + float(part)
    return seconds


def _show(screen: str) -> None:
    """Show a screen until the process is stopped. `screen` is "watch", "debug" or "trace:PATH"."""
    if screen.startswith("trace:"):
        from raftlab.cli.debug import command

        command([screen.removeprefix("trace:")])
        return
    from raftlab.session import Session, open_scenario
    from raftlab.tui.app import RaftlabApp
    from raftlab.tui.debug import DebugScreen
    from raftlab.tui.starting import watch_screen

    watching = watch_screen(open_scenario(_SCENARIO))
    session = Session.at(watching.timeline(), watching.timeline().index_at(1_000_000))
    RaftlabApp(lambda: watching if screen == "watch" else DebugScreen(session)).run()


if __name__ == "__main__":
    _show(sys.argv[1])
