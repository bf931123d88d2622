"""`python -m tests.start_costs [FOLDER...]` counts the instructions and the modules that raftlab needs to start.

It also counts the instructions for one frame of the window. To compare versions of raftlab, name a folder with each
version. You need valgrind.
"""

from __future__ import annotations

import sys
from pathlib import Path
from tempfile import TemporaryDirectory

from raftlab.cli.bench.timeline import _write
from tests.instructions import count

_DEBUGGER = """
import gc, os, re, sys, termios
gc.disable()  # `raftlab debug` also imports these modules without garbage collection.
from textual.drivers.linux_driver import LinuxDriver
from raftlab.cli.debug import command
from raftlab.tui.debug import screen

def stop_at_first_event(driver, text):
    if "A cluster of" in re.sub(r"\\x1b\\[[0-9;]*m", "", text):
        os.write(output, b"%d" % len(sys.modules))
        os._exit(0)

LinuxDriver.write = stop_at_first_event
screen.LOAD_AFTER_S = 3600  # Under valgrind, the rest of the trace would start loading before the first screen.
output, (_, terminal) = os.dup(1), os.openpty()
termios.tcsetwinsize(terminal, (45, 140))
for descriptor in range(3):
    os.dup2(terminal, descriptor)
os.environ.update(TERM="xterm-256color", COLORTERM="truecolor", RAFTLAB_STATE_DIR={scratch!r})
command([{trace!r}])
"""
_WINDOW = """
import os, sys
os.environ.update(SDL_VIDEODRIVER="dummy", PYGAME_HIDE_SUPPORT_PROMPT="1")
from raftlab.cli.bench import projecting
"""
_FIRST_FRAME = f"""{_WINDOW}
projecting.first_frame_s()
print(len(sys.modules), flush=True)
os._exit(0)
"""
_FRAMES = f"""{_WINDOW}
from raftlab.scene.colours import DARK
from raftlab.window.film import Film
show = projecting.seven_nodes()
film = Film(show, DARK, projecting.SIZE)
moments = [(beat, at_ms) for beat in range(len(show.beats)) for at_ms in range(0, int(show.duration_ms(beat)), 33)]
print(len([film.picture(*it) and None for it in moments[:{{end}}]]))
"""
_HOME_PAGE = """
import gc, os, sys
gc.disable()  # The site does this, too.
from raftlab.web import host
host.prepare()
page = host.Host()
page.hear('{"open": ""}')
page.hear('{"tick": 2000}')
print(len(sys.modules), flush=True)
os._exit(0)
"""


def print_costs(folders: list[str]) -> None:
    with TemporaryDirectory() as scratch:
        trace = Path(scratch, "million.trace")
        _write(trace, 1_000_000)
        starts = {
            "first screen of the debugger": _DEBUGGER.format(scratch=scratch, trace=str(trace)),
            "first frame of the window": _FIRST_FRAME,
            "home page of the site, outside the browser": _HOME_PAGE,
        }
        for name, program in starts.items():
            for folder in folders:
                instructions, modules = count(folder, program)
                print(f"{folder}: {name}: {instructions / 1e6:,.0f} million instructions, {modules} modules")
    for folder in folders:
        one, every = (count(folder, _FRAMES.format(end=end)) for end in (1, None))
        instructions, frames = map(int.__sub__, every, one)
        print(f"{folder}: the window: {instructions // frames:,} instructions for each of {frames} frames")


if __name__ == "__main__":
    print_costs(sys.argv[1:] or ["."])
