"""Processes, ports and a folder that go away with raftlab, even after `kill -9`.

A killed program can't clean up, but the system closes its pipes. So two small shells each wait for the end of a pipe.
The first one kills all processes. The second one deletes the folder when they have all ended.
"""

from __future__ import annotations

import os
import secrets
import socket
import subprocess
import sys
import tempfile
from collections.abc import Sequence
from pathlib import Path
from typing import Any

LOOPBACK = "127.0.0.1"


def _after_the_pipe_ends(script: str, *arguments: str) -> subprocess.Popen[bytes]:
    command = [
        "/bin/sh",
        "-c",
        f"trap '' HUP INT TERM; read line; {script}",  # not for people
        "raftlab-cleanup",
        *arguments,
    ]
    return subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.DEVNULL, process_group=0)


class Processes:
    """One group of processes, with a temporary folder."""

    def __init__(self) -> None:
        self.folder = Path(tempfile.gettempdir()) / f"raftlab-etcd-{secrets.token_hex(8)}"
        self._killer = _after_the_pipe_ends("kill -9 0")
        self._cleaner = _after_the_pipe_ends('command -p rm -rf "$1"', str(self.folder))
        self._started: list[subprocess.Popen[bytes]] = []
        self._reserved: list[socket.socket] = []
        self.folder.mkdir(mode=0o700)

    def free_port(self) -> int:
        """Return a free port on loopback."""
        reserved = socket.socket()
        reserved.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        reserved.bind((LOOPBACK, 0))
        port: int = reserved.getsockname()[1]
        if sys.platform == "linux":
            self._reserved.append(reserved)  # A node can still listen here, and keeps its port while it is down.
        else:
            reserved.close()
        return port

    def start(
        self, command: Sequence[str | Path], env: dict[str, str] | None = None, **options: Any
    ) -> subprocess.Popen[bytes]:
        """Start a process. It gets `env`, but not the user's own settings for etcd and for web proxies."""
        assert self._cleaner.stdin
        inherited = {
            name: value
            for name, value in os.environ.items()
            if name == "ETCD_UNSUPPORTED_ARCH" or not (name.startswith("ETCD") or name.lower().endswith("_proxy"))
        }
        process = subprocess.Popen(
            command,
            env=inherited | (env or {}),
            cwd=self.folder,
            process_group=self._killer.pid,
            pass_fds=[self._cleaner.stdin.fileno()],
            **{"stdin": subprocess.DEVNULL, **options},
        )
        self._started.append(process)
        return process

    def close(self) -> None:
        """Kill all processes, free the ports and delete the folder."""
        for process in self._started:
            process.kill()
        for process in self._started:
            process.wait()
        for shell in (self._killer, self._cleaner):
            if shell.returncode is None:
                shell.communicate()
        for reserved in self._reserved:
            reserved.close()
