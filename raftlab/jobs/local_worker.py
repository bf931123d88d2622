"""Run tasks in one extra process on this machine.

`ProcessPoolExecutor` serves its processes with threads. In a search, these threads took a tenth of the time.
Here, the main process has no extra thread. It reads and writes the pipes when somebody asks about a task.
"""

from __future__ import annotations

import os
import pickle
import selectors
import signal
import time
from collections import deque
from concurrent.futures import BrokenExecutor, Executor, Future, ThreadPoolExecutor
from contextlib import suppress
from functools import partial
from multiprocessing import get_context, resource_tracker
from typing import TYPE_CHECKING, Any, BinaryIO, Final

from raftlab.signals import ENDING_SIGNALS, end_with_parent

if TYPE_CHECKING:
    from collections.abc import Callable
    from multiprocessing.connection import Connection

_PIPE_BYTES: Final = 1 << 20
_LENGTH_BYTES: Final = 8


class LocalWorker(Executor):
    """One worker process. Only the main process reacts to Ctrl+C and the ending signals.

    Each answer is a length, and then a pickle. The main process never blocks on a pipe, even if the worker hangs.
    """

    def __init__(self) -> None:
        context = get_context("spawn")
        (tasks, self._tasks), (self._answers, answers) = context.Pipe(duplex=False), context.Pipe(duplex=False)
        self._process = context.Process(target=_work, args=(tasks, answers))
        resource_tracker.ensure_running()  # Do this first, because it unblocks signals.
        before = signal.pthread_sigmask(signal.SIG_BLOCK, {signal.SIGINT, *ENDING_SIGNALS})
        try:
            with tasks, answers:  # Close our copies of the worker's ends, so we notice when the worker ends.
                self._process.start()  # The worker inherits the blocked signals.
        finally:
            signal.pthread_sigmask(signal.SIG_SETMASK, before)
        for pipe in self._tasks, self._answers:
            os.set_blocking(pipe.fileno(), False)
            with suppress(ImportError, OSError):  # Only Linux can enlarge a pipe. Then the worker waits less.
                from fcntl import F_SETPIPE_SZ, fcntl

                fcntl(pipe, F_SETPIPE_SZ, _PIPE_BYTES)
        self._unsent, self._received = bytearray(), bytearray()
        self._buffer = memoryview(bytearray(_PIPE_BYTES))
        self._open_tasks: deque[_Task] = deque()

    def submit(self, function: Callable[..., Any], /, *arguments: Any, **named: Any) -> Future[Any]:
        """Send a task to the worker. The result doesn't work with `concurrent.futures.wait`."""
        self._unsent += pickle.dumps(partial(function, *arguments, **named), pickle.HIGHEST_PROTOCOL)
        self._open_tasks.append(task := _Task(self))
        self._write()
        return task

    def exchange(self, wait_s: float | None) -> None:
        """Send tasks and read answers. Wait at most `wait_s` seconds until a pipe is ready."""
        with selectors.PollSelector() as selector:
            selector.register(self._answers, selectors.EVENT_READ)
            if self._unsent:
                selector.register(self._tasks, selectors.EVENT_WRITE)
            ready = [key.fileobj for key, _ in selector.select(wait_s)]
        if self._tasks in ready:
            self._write()
        if self._answers in ready:
            self._read()

    def shutdown(self, wait: bool = True, *, cancel_futures: bool = False) -> None:
        """Kill the worker, because a worker that hangs would never end."""
        self._process.kill()
        self._process.join()
        self._tasks.close()
        self._answers.close()

    def _write(self) -> None:
        with suppress(BlockingIOError, BrokenPipeError):  # `_read` reports that the worker has ended.
            del self._unsent[: os.write(self._tasks.fileno(), self._unsent)]

    def _read(self) -> None:
        data = self._buffer[: os.readv(self._answers.fileno(), [self._buffer])]
        while not data and self._open_tasks:
            self._open_tasks.popleft().set_exception(BrokenExecutor())
        self._received += data
        while len(self._received) >= (end := _LENGTH_BYTES + int.from_bytes(self._received[:_LENGTH_BYTES])):
            result, error = pickle.loads(memoryview(self._received)[_LENGTH_BYTES:end])
            del self._received[:end]
            if error:
                self._open_tasks.popleft().set_exception(error)
            else:
                self._open_tasks.popleft().set_result(result)


class _Task(Future[Any]):
    """A future that gets its result only while somebody calls `done`, `result` or `exception`."""

    def __init__(self, worker: LocalWorker) -> None:
        super().__init__()
        self._worker = worker

    def done(self) -> bool:
        if not super().done():
            self._worker.exchange(0)
        return super().done()

    def exception(self, timeout: float | None = None) -> BaseException | None:
        begin = time.monotonic()
        while not super().done() and (timeout is None or time.monotonic() - begin <= timeout):
            self._worker.exchange(timeout)
        return super().exception(0)

    def result(self, timeout: float | None = None) -> Any:
        self.exception(timeout)
        return super().result()


def _work(tasks: Connection, answers: Connection) -> None:
    end_with_parent()
    with (
        suppress(EOFError, BrokenPipeError, pickle.UnpicklingError),
        open(tasks.fileno(), "rb") as reader,
        open(answers.fileno(), "wb") as writer,
    ):
        sender = ThreadPoolExecutor(1)  # An answer can be larger than the pipe. We go on while the thread waits.
        while True:
            sender.submit(_send, writer, _answer(pickle.load(reader)))
    os._exit(1)  # The main process has ended.


def _send(writer: BinaryIO, data: bytes) -> None:
    try:
        writer.writelines((len(data).to_bytes(_LENGTH_BYTES), data))
        writer.flush()
    except Exception:
        os._exit(1)  # Otherwise the main process would wait for this answer for ever.


def _answer(task: Callable[[], Any]) -> bytes:
    try:
        return pickle.dumps((task(), None), pickle.HIGHEST_PROTOCOL)
    except Exception as error:
        return pickle.dumps((None, error))
