"""Kills `raftlab etcd up` at random moments, and looks for what stays: `python -m tests.lab.killed [TIMES]` (Linux)."""

from __future__ import annotations

import os
import random
import signal
import subprocess
import sys
import time
from collections.abc import Callable
from contextlib import suppress
from pathlib import Path
from tempfile import TemporaryDirectory

from raftlab.lab.cluster import installed_etcds, wait_for


def processes_of(folder: Path) -> list[Path]:
    found = []
    for process in Path("/proc").glob("[0-9]*"):
        with suppress(OSError):
            if f"TMPDIR={folder}\0".encode() in (process / "environ").read_bytes():
                found.append(process)
    return found


def start_and_kill(etcd: Path, wait: Callable[[Path], object]) -> None:
    """Kill raftlab after `wait`, while one node is paused. Without a process, no port can stay open."""
    with TemporaryDirectory() as name, TemporaryDirectory() as state:
        folder, env = Path(name), os.environ | {"TMPDIR": name, "RAFTLAB_STATE_DIR": state}
        command = [sys.executable, "-m", "raftlab", "etcd", "up", "--etcd", etcd]
        with subprocess.Popen(command, env=env, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL) as raftlab:
            try:
                wait_for(lambda: len(processes_of(folder)) > 1)
                wait(folder)
                for process in processes_of(folder):
                    if b"--name=n1" in (process / "cmdline").read_bytes():
                        os.kill(int(process.name), signal.SIGSTOP)
                assert raftlab.poll() is None
            finally:
                raftlab.kill()
        wait_for(lambda: not processes_of(folder) and not any(folder.iterdir()))


if __name__ == "__main__":
    etcds = (installed_etcds() * 1000)[: int((*sys.argv, 50)[1])]
    for program in etcds:
        start_and_kill(program, lambda _: time.sleep(3 * random.random() ** 2))
    print(f"{len(etcds)} starts with kill -9 left no process and no file.")
