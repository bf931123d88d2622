"""Run a search until it ends or must stop. In a terminal, show the progress."""

from __future__ import annotations

import gc
import os
import re
import shlex
import signal
import sys
import time
from contextlib import closing, contextmanager
from typing import Final, NamedTuple
lazy from collections.abc import Iterator
lazy from concurrent.futures import BrokenExecutor

import click

from raftlab.cli.output import say, say_progress
from raftlab.language import tr
from raftlab.signals import ENDING_SIGNALS, noted_pauses, noted_signals
lazy from raftlab.explore import AllRuns, Exploration, Progress
lazy from raftlab.explore.reference import ReferenceRuns
lazy from raftlab.jobs.question import Question
lazy from raftlab.jobs.shared import SharedSearch
lazy from raftlab.jobs.workers import lost_worker, workers

_BYTES_FOR_A_SUCCESSOR: Final = 400
"""A batch needs about this many bytes for each successor. Near the memory limit, a batch has fewer states."""


class Resources(NamedTuple):
    """The resources that a search can use: time, memory, a checkpoint file and workers."""

    max_seconds: int | None
    max_bytes: int
    checkpoint: str | None
    jobs: int
    dask: str | None


def memory_limit(context: click.Context, option: click.Parameter, text: str | None) -> int:
    """Convert a size such as "1.5G" to bytes. Without a size, return half of this machine's memory."""
    if text is None:
        return os.sysconf("SC_PHYS_PAGES") * os.sysconf("SC_PAGE_SIZE") // 2
    size = re.fullmatch(r"(\d{1,9}(?:\.\d+)?) ?([MG])I?B?", text.upper())
    if size is None:
        raise click.UsageError(tr("--max-memory must be a size such as 500M or 4G, not {text!r}", text=text))
    return int(float(size[1]) * (1 << 20 if size[2] == "M" else 1 << 30))


def work(exploration: Exploration, question: Question, resources: Resources) -> Exception | None:
    """Run the search until it is complete, time or memory runs out, or the user presses Ctrl+C.

    If a worker ends or the save fails, return the error. So the caller can print the result so far first.
    """
    if isinstance(exploration, AllRuns | ReferenceRuns):
        with (
            workers(resources.jobs - 1, resources.dask) as others,
            closing(SharedSearch(exploration.search, question, others)) as search,
        ):
            exploration.search = search
            return _continue(exploration, search, question, resources)
    if resources.checkpoint or resources.dask or resources.jobs > 1:
        say(
            tr("raftlab tests this broken rule with random runs. So raftlab ignores --jobs, --dask and --checkpoint."),
            err=True,
        )
    with noted_signals(ending=()) as stops:
        _advance(exploration, None, resources, stops)
    return None


def _continue(
    exploration: Exploration, search: SharedSearch, question: Question, resources: Resources
) -> Exception | None:
    """Load the checkpoint if it exists. If the search then stops early, save it. Return an error as `work` does."""
    from raftlab.jobs import checkpoint

    path, failure = resources.checkpoint, None
    if path and os.path.exists(path):
        checkpoint.load(search, question, path)
    with noted_signals(ENDING_SIGNALS if path is not None else ()) as stops:
        try:
            _advance(exploration, search, resources, stops)
        except BrokenExecutor:  # A failed task adds no states, so we can still save the search.
            failure = lost_worker()
        if path and not search.done:
            try:
                _save(search, question, path)
            except OSError as error:
                return error
    if ends := [number for number in stops if number != signal.SIGINT]:
        raise SystemExit(128 + ends[0])
    return failure


@contextmanager
def _if_anyone_listens() -> Iterator[None]:
    """If the block can't write to standard error, discard that output. A closed terminal must not prevent a save."""
    try:
        yield
    except OSError:
        with open(os.devnull, "wb") as nowhere:
            os.dup2(nowhere.fileno(), sys.stderr.fileno())


def _save(search: SharedSearch, question: Question, path: str) -> None:
    from raftlab.jobs import checkpoint

    with _if_anyone_listens():
        say(tr("Saving…"), err=True)
    saved = checkpoint.save(search, question, path)
    if saved == path:
        text = tr("raftlab saved the search in {checkpoint}. To continue, run the command again.")
    elif saved:
        text = tr(
            "{checkpoint} now contains other data, so raftlab saved the search in {saved}. To continue, run the "
            "command with `--checkpoint {saved}`."
        )
    else:
        text = tr(
            "The search in {checkpoint} has made more progress than this search. So raftlab didn't change the "
            "file. To continue, run the command again."
        )
    with _if_anyone_listens():
        say(text.format(checkpoint=path, saved=shlex.quote(saved or "")), err=True)


def _advance(exploration: Exploration, search: SharedSearch | None, resources: Resources, stops: list[int]) -> None:
    """Search until the end, the time limit or the memory limit, or until a signal appears in `stops`."""
    spent_s = shown_s = 0.0
    known = exploration.progress().distinct
    thresholds = gc.get_threshold()
    gc.set_threshold(1_000_000)  # A search leaves little garbage, so collect it rarely.
    count = 1000  # This many states or random runs come before the next look at the limits.
    try:
        while not (exploration.done or stops):
            if resources.max_seconds and spent_s > resources.max_seconds:
                break
            if search is not None:
                room = resources.max_bytes - search.needed_bytes()
                # The first states show how many successors a state has. So we begin with few states.
                count = min(search.batch, room // (_BYTES_FOR_A_SUCCESSOR * search.successors), 1 + search.expanded)
            if count < 1:
                break
            with noted_pauses() as pauses:
                begin_s = time.monotonic()
                exploration.advance(count)
                batch_s = time.monotonic() - begin_s
            spent_s += 0 if pauses else batch_s  # The time after Ctrl+Z must not count.
            if sys.stderr.isatty() and spent_s - shown_s > 0.2:
                shown_s = spent_s
                with _if_anyone_listens():
                    say_progress(progress_line(exploration.progress(), known, spent_s))
    finally:
        gc.set_threshold(*thresholds)
        if shown_s:  # Erase the progress line, if there is one.
            with _if_anyone_listens():
                say_progress()
    if count < 1:
        text = tr("The search stopped at the memory limit of {size:,} MB. Set a higher limit with --max-memory.")
        with _if_anyone_listens():
            say(text.format(size=resources.max_bytes >> 20), err=True)


def progress_line(progress: Progress, known: int, seconds: float) -> str:
    """Return a progress line that estimates the remaining time. The search began `seconds` ago with `known` states."""
    if progress.estimate is None or not known < progress.distinct < progress.estimate:
        return progress.words()
    left_s = seconds * (progress.estimate - progress.distinct) / (progress.distinct - known)
    text = tr("About {left_s:.0f} s to wait") if left_s < 100 else tr("About {minutes:,.0f} min to wait")
    return f"{progress.words()} · {text.format(left_s=left_s, minutes=left_s / 60)}"
