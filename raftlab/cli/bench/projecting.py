"""Measure the window of `raftlab show`: the time to draw a frame, to write a film, and to start."""

# not translated: the strings in this file are test data or names of measurements.
from __future__ import annotations

import os
import shutil
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator
from importlib.util import find_spec
from pathlib import Path
from typing import TYPE_CHECKING, Any

from raftlab.cli.bench.figure import Figure, quiet_gc
from raftlab.language import tr

if TYPE_CHECKING:
    from raftlab.scene.show import Show

NODES = 7
SIZE = (1920, 1080)
FRAME_MS = 1000 / 30
FILM_MS = 10_000


def measure() -> Iterator[Figure]:
    """Run each measurement in a new process, so that this process never imports pygame."""
    # At the top, these imports would make `first_frame_s` look shorter.
    from statistics import median_low

    from raftlab.cli.output import say

    size = f"{SIZE[0]}x{SIZE[1]}"
    params: dict[str, dict[str, Any]] = {
        "frame_cpu_ms": {"size": size, "nodes": NODES, "frames": "a whole story, 30 a second"},
        "film_s": {"size": size, "nodes": NODES, "seconds": FILM_MS // 1000, "frames_per_s": 30},
        "first_frame_s": {"size": size, "scenario": "healthy-cluster", "from": "a new interpreter", "median_of": 5},
    }
    if shutil.which("ffmpeg") is None and find_spec("imageio_ffmpeg") is None:
        say(tr("To measure a film, install ffmpeg, or run `pip install imageio-ffmpeg`."), err=True)
        del params["film_s"]
    for name, about in params.items():
        runs = [_in_new_process(name) for _ in range(about.get("median_of", 1))]
        value, about["whole_process_s"] = median_low(runs)
        about["all_runs"] = [it for it, _ in runs]
        yield f"projector.{name}", value, name.rsplit("_", 1)[1], about


def _in_new_process(name: str) -> tuple[float, float]:
    """Call a function of this module in a new process. Return its result, and the seconds that the process needs."""
    code = f"from raftlab.cli.bench.projecting import {name}; print({name}())"
    environment = {**os.environ, "SDL_VIDEODRIVER": "dummy"}
    begin = time.perf_counter()
    done = subprocess.run([sys.executable, "-c", code], capture_output=True, text=True, check=True, env=environment)
    return float(done.stdout.split()[-1]), time.perf_counter() - begin


def seven_nodes() -> Show:
    """Return an animation of seven nodes that elect a leader and store entries."""
    from raftlab.scene.show import Show
    from raftlab.scene.story import tell
    from raftlab.session import open_scenario
    from raftlab.session.parts import recorded

    return Show(tell(recorded(open_scenario("healthy-cluster").with_nodes(NODES)).timeline))


def frame_cpu_ms() -> float:
    """Return the average CPU time to compute and paint one frame of the animation, in milliseconds."""
    from raftlab.scene.colours import DARK
    from raftlab.window.film import Film

    show = seven_nodes()
    film = Film(show, DARK, SIZE)
    moments = [
        (beat, number * FRAME_MS)
        for beat in range(len(show.beats))
        for number in range(int(show.duration_ms(beat) / FRAME_MS))
    ]
    film.picture(0, 0)
    with quiet_gc():
        begin = time.process_time()
        for beat, at_ms in moments:
            film.picture(beat, at_ms)
        return (time.process_time() - begin) * 1000 / len(moments)


def film_s() -> float:
    """Return how many seconds raftlab needs to write ten seconds of film."""
    from raftlab.scene.colours import DARK
    from raftlab.window.film import export

    show = seven_nodes()
    length_ms = sum(show.duration_ms(beat) for beat in range(len(show.beats)))
    with tempfile.TemporaryDirectory() as folder:
        begin = time.perf_counter()
        export(show, Path(folder) / "film.mp4", DARK, SIZE)
        return (time.perf_counter() - begin) * FILM_MS / length_ms


def first_frame_s() -> float:
    """Return the seconds until the window shows its first frame, including the time for imports."""
    begin = time.perf_counter()
    import pygame

    from raftlab.scene.colours import DARK
    from raftlab.scene.drawing.frames import Drawing
    from raftlab.session.parts import scenario_part
    from raftlab.window.paint import Painter

    pygame.display.init()
    surface = pygame.display.set_mode(SIZE)
    player = scenario_part("healthy-cluster").begin()
    Painter(SIZE, DARK.ground).paint(Drawing(DARK).frame(player.scene()), surface)
    pygame.display.flip()
    return time.perf_counter() - begin
