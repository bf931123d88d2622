"""Provide workers on this machine or on a Dask cluster. Each worker does its tasks in the order of their arrival."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterator
from concurrent.futures import BrokenExecutor, CancelledError, Executor, Future, ThreadPoolExecutor
from contextlib import ExitStack, contextmanager
from functools import partial
from hashlib import sha256
from operator import call
from pathlib import Path
from typing import Any

from raftlab.core.errors import RaftlabError
from raftlab.jobs.local_worker import LocalWorker
from raftlab.language import tr


@contextmanager
def workers(processes: int, dask: str | None = None) -> Iterator[list[Executor]]:
    """Yield a list of workers: the workers of the Dask cluster at `dask`, and `processes` new local workers.

    Raises:
        RaftlabError: raftlab can't use the Dask cluster, or a worker process has ended too early.
    """
    with ExitStack() as stack:
        started = [] if dask is None else _connect(dask, stack)
        try:
            started.extend(LocalWorker() for _ in range(processes))
            yield started
        except BrokenExecutor:
            raise lost_worker() from None
        finally:
            for worker in started:
                worker.shutdown(cancel_futures=True)


def lost_worker() -> RaftlabError:
    """Return the error for a worker that has ended too early."""
    return RaftlabError(
        tr("a worker process has ended too early. Check that its machine has enough memory, and try again")
    )


def memory_bytes() -> int:
    """Return how many bytes of memory this process uses. On macOS, return the highest value so far."""
    import resource  # Windows has no such module, and `raftlab soak` works without it.

    try:
        return int(Path("/proc/self/statm").read_bytes().split()[1]) * resource.getpagesize()
    except OSError:
        return resource.getrusage(resource.RUSAGE_SELF).ru_maxrss


def code_version() -> str:
    """Return a checksum of the code that decides what a search or a random run finds."""
    root = Path(__file__).parent.parent
    packages = ("core", "engine", "sim", "trace", "explore", "jobs")
    files = sorted(file for it in packages for file in (root / it).rglob("*.py"))
    return sha256(b"".join(file.read_bytes() for file in files)).hexdigest()


def _connect(address: str, stack: ExitStack) -> list[Executor]:
    if not re.fullmatch(r"((tcp|tls)://)?([\w.-]+|\[[\w:]+\]):\d{1,5}", address):
        raise RaftlabError(tr("--dask needs an address such as tcp://127.0.0.1:8786, not {address!r}", address=address))
    try:
        from distributed import Client
    except ImportError:
        raise RaftlabError(tr("--dask needs Dask. Install it with `pip install distributed`")) from None
    try:
        client = stack.enter_context(Client(address, timeout=10, set_as_default=False))
    except OSError, ValueError, TypeError, RuntimeError:
        raise RaftlabError(
            tr("raftlab can't connect to {address!r}. Use the address that `dask scheduler` prints", address=address)
        ) from None
    try:
        versions = client.run(code_version)
    except ImportError:
        versions = {address: None}
    if not versions:
        raise RaftlabError(
            tr("the Dask cluster has no workers. Start a worker with `dask worker {address}`", address=address)
        )
    if set(versions.values()) != {code_version()}:
        raise RaftlabError(
            tr("a Dask worker doesn't have this version of raftlab. Install the same version everywhere")
        )
    return [_DaskWorker(client, worker) for worker in versions]


class _DaskWorker(ThreadPoolExecutor):
    """Sends tasks to one Dask worker. It waits for each answer, because Dask could otherwise reorder the tasks."""

    def __init__(self, client: Any, address: str) -> None:
        super().__init__(1)
        self._client, self._address = client, address
        self._is_needed = True

    def shutdown(self, wait: bool = True, *, cancel_futures: bool = False) -> None:
        self._is_needed = False
        super().shutdown(wait, cancel_futures=cancel_futures)

    def submit(self, function: Callable[..., Any], /, *arguments: Any, **named: Any) -> Future[Any]:
        return super().submit(self._call, partial(function, *arguments, **named))

    def _call(self, task: Callable[[], Any]) -> Any:
        client = self._client
        try:
            future = client.submit(call, task, workers=[self._address], pure=False)
            while True:
                try:
                    return future.result(timeout=2)
                except TimeoutError:
                    # If the worker hangs or is gone, Dask would wait for ever.
                    if not self._is_needed or self._address not in client.nthreads():
                        raise
        except Exception as error:
            if client.status != "running" or isinstance(error, OSError | CancelledError):
                raise BrokenExecutor from error
            raise
