"""Manage child processes and a temporary folder. Both disappear when raftlab ends, even after `kill -9`.

A killed program can't clean up, but the system closes its pipes. So two small shell scripts each wait until a pipe
closes. The first script then kills all child processes. When they have ended, the second script deletes the folder.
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
        f"trap '' HUP INT QUIT TERM; read line; {script}",  # not translated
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
        """Return a free port on 127.0.0.1."""
        reserved = socket.socket()
        reserved.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        reserved.bind((LOOPBACK, 0))
        port: int = reserved.getsockname()[1]
        if sys.platform == "linux":
            # This socket keeps other programs from getting the port while the node is down. etcd can still use it.
            self._reserved.append(reserved)
        else:
            reserved.close()
        return port

    def start(
        self, command: Sequence[str | Path], env: dict[str, str] | None = None, **options: Any
    ) -> subprocess.Popen[bytes]:
        """Start a process with the extra variables in `env`. It doesn't inherit the user's etcd and proxy variables."""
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
