"""Handle the signals that end or suspend raftlab. Before it ends, raftlab stops its processes and cleans up."""

from __future__ import annotations

import os
import signal
from collections.abc import Callable, Iterable, Iterator
from contextlib import contextmanager
from threading import Thread, current_thread, main_thread
from typing import Final

ENDING_SIGNALS: Final = (signal.SIGTERM, signal.SIGHUP, signal.SIGQUIT)
"""These signals come from `kill`, a closed terminal and Ctrl+\\. Commands handle Ctrl+C separately."""


@contextmanager
def handling(numbers: Iterable[int], handle: Callable[[int], None]) -> Iterator[None]:
    """During the block, call `handle` with the number of each of these signals that arrives."""
    # Keep ignoring an ending signal that is already ignored, such as SIGHUP under `nohup`.
    ignored = [it for it in ENDING_SIGNALS if signal.getsignal(it) is signal.SIG_IGN]
    before = {it: signal.signal(it, lambda number, _: handle(number)) for it in numbers if it not in ignored}
    try:
        yield
    finally:
        for number, handler in before.items():
            signal.signal(number, handler)


@contextmanager
def noted_signals(ending: tuple[int, ...] = ENDING_SIGNALS) -> Iterator[list[int]]:
    """Yield a list that collects Ctrl+C and the signals in `ending`, so that they can't interrupt the block."""
    received: list[int] = []
    with handling((signal.SIGINT, *ending), received.append):
        yield received


@contextmanager
def without_signals() -> Iterator[None]:
    """Delay Ctrl+C and the ending signals until the block ends. If the block fails, raise its error instead."""
    with noted_signals() as received:
        yield
    if received:
        signal.raise_signal(received[0])


@contextmanager
def noted_pauses() -> Iterator[list[int]]:
    """Yield a list that grows each time raftlab continues after Ctrl+Z."""
    pauses: list[int] = []
    with handling([signal.SIGCONT], pauses.append):
        yield pauses


def repeat_if_suspended[T](measure: Callable[[], T]) -> T:
    """Return the result of `measure`. If Ctrl+Z has paused it, call it again, because its times include the pause."""
    if current_thread() is not main_thread():  # Only the main thread gets signals. So a demo can't notice a pause.
        return measure()
    with noted_pauses() as pauses:
        try:
            result = measure()
        except Exception:
            if not pauses:  # A long pause makes requests time out. Any other error will come again.
                raise
    return repeat_if_suspended(measure) if pauses else result


def end_with_parent() -> None:
    """Make this worker process end when its parent process ends, even after `kill -9`."""
    from multiprocessing import parent_process  # A late import keeps `raftlab --help` fast.

    def wait() -> None:
        if parent := parent_process():
            parent.join()
            os._exit(1)

    Thread(target=wait, daemon=True).start()
