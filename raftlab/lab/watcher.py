"""Watch a running etcd cluster from background threads, and write what they see to the journal."""

from __future__ import annotations

from functools import partial
from threading import Event, Lock, Thread, get_ident
from typing import TYPE_CHECKING, Final

from raftlab.core import events as e
from raftlab.lab.endpoint import EtcdError
from raftlab.lab.journal import Journal
from raftlab.language import stored

if TYPE_CHECKING:
    from collections.abc import Callable

    from raftlab.lab.cluster import EtcdCluster

_POLL_EVERY_S: Final = 0.2
_POLL_TIMEOUT_S: Final = 0.5
_TIMEOUT_WORDS: Final = ("deadline exceeded", "timed out")  # not translated
"""The errors of etcd and of Python's sockets have these words after a timeout."""


class Watcher:
    """Owns the journal and the threads of a cluster that has started. Call `close` at the end."""

    def __init__(self, cluster: EtcdCluster) -> None:
        self.journal = Journal(cluster.folder)
        self.closed = Event()
        self.process_lock = Lock()
        """Hold this lock to stop or start a process. Then the journal has the command before a poll notices it."""
        self._cluster = cluster
        self._threads: list[Thread] = []
        self.journal.write("created", *cluster.nodes)

    def close(self) -> None:
        """Kill the nodes, wait for all threads, and close the journal."""
        self.closed.set()
        for name in self._cluster.nodes:
            self._cluster.kill(name)  # This ends all requests that still wait.
        for thread in self._threads:
            thread.join()
        self.journal.close()

    def watch(self, name: str) -> None:
        """Poll a node regularly from now on, and record each end of its process."""
        self.in_background(partial(self._keep_polling, name))

    def _keep_polling(self, name: str) -> None:
        ended = None
        while not self.closed.wait(_POLL_EVERY_S):
            self.poll(name)
            with self.process_lock:
                process = self._cluster.nodes[name].process
                if process and process is not ended and process.poll() is not None:
                    ended = process  # The process can also end without a command from raftlab.
                    self.record(e.NodeCrashed(0, name, None, None))

    def poll(self, name: str) -> bool:
        """Ask a node for its status, and return whether it has answered.

        The journal also gets the size of the node's log file, so that the recorder can sort answers and log lines.
        """
        node = self._cluster.nodes[name]
        self.journal.write("asked", name, self.journal.log_size(name), get_ident())
        if node.running and (status := node.endpoint.status(timeout_s=_POLL_TIMEOUT_S)) and status["id"] != "0":
            self.journal.write("polled", name, self.journal.log_size(name), get_ident(), status)
            return True
        self.journal.write("logged", name, self.journal.log_size(name))
        return False

    def record(self, *events: e.Event) -> None:
        """Write events to the journal, after all lines that the nodes have logged so far."""
        for name in self._cluster.nodes:
            self.journal.write("logged", name, self.journal.log_size(name))
        self.journal.write("happened", *events)

    def in_background(self, work: Callable[[], None], node: str | None = None) -> None:
        """Run `work` in a new thread. If it raises EtcdError, record the error as a note of `node`."""

        def run() -> None:
            try:
                work()
            except EtcdError as error:
                self.record(e.SourceNoted(0, node, None, None, _error_note(error), ends_request=True))

        thread = Thread(target=run, daemon=True)
        thread.start()
        self._threads.append(thread)


def _error_note(error: EtcdError) -> str:
    if any(words in str(error) for words in _TIMEOUT_WORDS):
        return stored("Your request got no answer before the timeout. You can't know whether it has succeeded.")
    return stored("Your request ended with an error: {error}", error=error)
