"""Run a proxy between the etcd nodes. It writes each Raft message to the journal, and can drop or delay it.

The proxy is a separate process, so a busy screen doesn't slow the cluster down. It uses HTTP/1.0 with the nodes. That
is simpler: answers are never chunked, and each connection has only one request.
"""

from __future__ import annotations

import http.client
import itertools
import json
import socket
import subprocess
import sys
import time
from collections.abc import Callable
from contextlib import suppress
from io import BufferedIOBase
from pathlib import Path
from queue import Queue
from threading import Lock, Thread
from typing import NamedTuple

from raftlab.lab.endpoint import EtcdError
from raftlab.lab.journal import Journal
from raftlab.lab.processes import LOOPBACK, Processes
from raftlab.lab.wire import Frames, append_frames, message_frames, read_exactly
from raftlab.language import tr

Link = tuple[str, str]
"""A link has the names of the sender and the receiver."""

_NO_MESSAGE = -1
"""This is the number of a frame without a Raft message. The journal doesn't record such a frame."""
_LENGTH_BYTES = 8
"""A snapshot request begins with the length of its Raft message."""


class LinkSetting(NamedTuple):
    """What the proxy does with the messages from one node to another."""

    source: str
    target: str
    cut: bool = False
    delay_us: int = 0


class Proxy:
    """Starts the proxy's process, and controls it."""

    def __init__(self, processes: Processes) -> None:
        self._lock = Lock()
        code = (  # not translated
            f"import sys; sys.path[:] = {[str(Path(it).resolve()) for it in sys.path]!r}; import {__name__} as proxy"
        )
        command = [sys.executable, "-c", f"{code}; proxy.Server().serve()"]
        self._process = processes.start(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, bufsize=0)

    def listen(self, name: str, port: int) -> int:
        """Open a new port on the proxy, and return it. The proxy forwards its connections to the node's `port`."""
        return int(self._ask("listen", name, port))

    def set_links(self, links: list[LinkSetting]) -> None:
        """Cut, delay or repair several one-way links at once."""
        self._ask("set_links", links)

    def _ask(self, *request: object) -> bytes:
        assert self._process.stdin
        assert self._process.stdout
        with self._lock, suppress(OSError):
            self._process.stdin.write(json.dumps(request).encode() + b"\n")
            if answer := self._process.stdout.readline():
                return bytes(answer)
        raise EtcdError(tr("The proxy between the nodes has stopped. Start a new cluster."))


def _in_background(work: Callable[..., None], *arguments: object) -> None:
    Thread(target=work, args=arguments, daemon=True).start()


class Server:
    """The server inside the proxy's process. It runs in the cluster's folder, with one thread for each connection."""

    def __init__(self) -> None:
        self._journal = Journal(Path())
        self._names: dict[str, str] = {}  # The key is a node's URL at the proxy.
        self._links: dict[Link, tuple[bool, int]] = {}
        self._numbers = itertools.count()

    def serve(self) -> None:
        """Answer the requests of `Proxy`."""
        for line in sys.stdin:
            method, *arguments = json.loads(line)
            print(getattr(self, method)(*arguments), flush=True)

    def listen(self, name: str, port: int) -> int:
        listener = socket.create_server((LOOPBACK, 0))
        public: int = listener.getsockname()[1]
        self._names[f"http://{LOOPBACK}:{public}"] = name
        _in_background(self._accept, listener, name, port)
        return public

    def set_links(self, links: list[LinkSetting]) -> None:
        self._links = self._links | {(source, target): (cut, delay_us) for source, target, cut, delay_us in links}

    def _accept(self, listener: socket.socket, name: str, port: int) -> None:
        while True:
            with suppress(ConnectionError):
                _in_background(self._connect, listener.accept()[0], name, port)

    def _connect(self, caller: socket.socket, name: str, port: int) -> None:
        """Pass one request to a node, and pass its answer back. Ignore errors: either side may have crashed."""
        with (
            suppress(OSError, EOFError, ValueError, http.client.HTTPException),
            caller,
            caller.makefile("rb") as request,
            socket.create_connection((LOOPBACK, port)) as node,
            node.makefile("rb") as answer,
        ):
            caller.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            path, url, head, body = _read_request(request)
            other = self._names.get(url)
            if other and path in ("/raft", "/raft/snapshot"):
                data = body if path == "/raft" else _message_in_snapshot(body)
                number, cut, delay_us = self._send((other, name), data)
                if cut:
                    return
                time.sleep(delay_us / 1e6)
                self._deliver(number, name, node, head + body)
            else:
                node.sendall(head + body)
            lines = list(itertools.takewhile(bytes.strip, answer))
            caller.sendall(b"".join(lines) + b"\r\n")
            if other and path.startswith("/raft/stream/") and lines and b" 200 " in lines[0]:
                # In a stream, the Raft messages go from the node that answers to the node that called.
                self._stream((name, other), (append_frames if "/msgapp/" in path else message_frames)(answer), caller)
            else:
                for piece in iter(answer.read1, b""):  # Don't wait for the connection to close: that can take 5 s.
                    caller.sendall(piece)

    def _stream(self, link: Link, frames: Frames, receiver: socket.socket) -> None:
        """Forward the frames of a stream in order. Drop or delay them if their link is cut or slow."""
        delayed: Queue[tuple[float, int, bytes] | None] = Queue()

        def deliver_later() -> None:
            for due, number, frame in iter(delayed.get, None):
                time.sleep(max(0, due - time.monotonic()))
                try:
                    self._deliver(number, link[1], receiver, frame)
                except OSError:
                    receiver.close()
                delayed.task_done()

        _in_background(deliver_later)
        try:
            for frame, data in frames:
                number, cut, delay_us = self._send(link, data) if data else (_NO_MESSAGE, False, 0)
                if cut:
                    continue
                if delay_us or delayed.unfinished_tasks:
                    delayed.put((time.monotonic() + delay_us / 1e6, number, frame))
                else:
                    self._deliver(number, link[1], receiver, frame)
                if receiver.fileno() < 0:
                    return
        except ValueError as error:
            self._journal.write("unreadable", link[0], str(error))
        finally:
            delayed.join()
            delayed.put(None)

    def _send(self, link: Link, data: bytes) -> tuple[int, bool, int]:
        """Record a message. Return its number, whether its link is cut, and its delay."""
        number, (cut, delay_us) = next(self._numbers), self._links.get(link, (False, 0))
        self._journal.write("sent", link[0], self._journal.log_size(link[0]), number, data, cut, delay_us)
        return number, cut, delay_us

    def _deliver(self, number: int, name: str, receiver: socket.socket, frame: bytes) -> None:
        if number != _NO_MESSAGE:
            self._journal.write("arrived", name, self._journal.log_size(name), number)
        receiver.sendall(frame)


def _message_in_snapshot(body: bytes) -> bytes:
    return body[_LENGTH_BYTES : _LENGTH_BYTES + int.from_bytes(body[:_LENGTH_BYTES])]


def _read_request(request: BufferedIOBase) -> tuple[str, str, bytes, bytes]:
    """Read an HTTP request. Return its path, the caller's peer URL, its header rewritten as HTTP/1.0, and its body."""
    method, path, _ = request.readline().decode().split()
    headers = http.client.parse_headers(request)
    pieces = [read_exactly(request, int(headers.get("Content-Length", 0)))]
    while "Transfer-Encoding" in headers:  # Each chunk has a hexadecimal size, data and CRLF. The last is empty.
        pieces.append(read_exactly(request, int(request.readline(), 16) + 2)[:-2])
        if not pieces[-1]:
            del headers["Transfer-Encoding"]
    body = b"".join(pieces)
    fields = {**dict(headers.items()), "Content-Length": len(body), "Connection": "close"}
    lines = [f"{method} {path} HTTP/1.0", *(f"{key}: {value}" for key, value in fields.items()), "", ""]
    return path, headers.get("X-PeerURLs", ""), "\r\n".join(lines).encode(), body
