"""`raftlab check -- COMMAND`: run the user's tests, and show the progress."""

from __future__ import annotations

import os
import shutil
import sys
from collections.abc import Iterator
from contextlib import ExitStack, closing, contextmanager
from pathlib import Path
from tempfile import mkdtemp
from typing import Final

from raftlab.cli.check.text import wrapped
from raftlab.cli.errors import ENDED_BY_SIGNAL, INTERRUPTED
from raftlab.cli.output import say, say_progress
from raftlab.core.errors import RaftlabError
from raftlab.files import locked
from raftlab.jobs import cores
from raftlab.language import tr
from raftlab.own_raft.results import write_results
from raftlab.own_raft.runs import OUTPUT, RECORDING, RESULTS, RUNNING, Run, keep, run_tests
from raftlab.own_raft.suites import find_tests, why_not_together
from raftlab.signals import without_signals

NOTHING_RECORDED: Final = tr(
    "the tests recorded nothing, so no rule was checked.\n"
    "  1. Save the recorder beside your code. `raftlab adapter --help` shows how.\n"
    "  2. Start the recorder when a node starts. The first lines of the recorder's file show how.\n"
    "  3. If a script or a container starts your nodes, pass the environment variable RAFTLAB to each "
    "node."
)
FAILED_UNRECORDED: Final = tr(
    "the tests failed and recorded nothing, so no rule was checked.\n"
    "  1. Run your command without raftlab, and check that it starts your nodes.\n"
    "  2. If the tests fail only with raftlab, check the code that gives your state to the recorder.\n"
    "  3. Check that each node starts the recorder. `raftlab adapter --help` shows how."
)


def run_command(
    command: list[str], names: tuple[str, ...], *, times: int, jobs: int | None, timeout_s: int, folder: Path | None,
    is_graded: bool,
) -> tuple[list[Run], int]:  # fmt: skip
    """Run the tests. Return the finished runs, and the exit code after Ctrl+C or SIGTERM (otherwise 0).

    If the first run of each test records nothing, skip the repetitions. With `is_graded`, never skip them.
    """
    runs: list[Run] = []
    stop_code = 0
    with _reporting_early_stop(runs), ExitStack() as cleanup, ExitStack() as reservation:
        scratch = mkdtemp(prefix="raftlab-")
        cleanup.callback(shutil.rmtree, scratch, ignore_errors=True)
        if folder:
            reservation.enter_context(_reserved(folder, scratch))
        tests = find_tests(command, names, Path(scratch))
        total = len(tests) * times
        if jobs is None and total > 1 and (reason := why_not_together(command)):
            say(
                reason,
                tr("So raftlab runs one test at a time. If your tests share no ports and no files, use `-j 4`."),
                err=True,
            )
            jobs = 1
        jobs = jobs or cores()
        try:
            _progress(runs, total)
            with closing(run_tests(tests, times, jobs, timeout_s, Path(scratch))) as running:
                for run in running:
                    runs.append(run)
                    _progress(runs, total)
                    has_each_test_run = {it.test for it in runs} == set(tests)
                    if has_each_test_run and not is_graded and not any(it.answer for it in runs):
                        break
        except KeyboardInterrupt:
            if not runs:
                raise
            stop_code = INTERRUPTED
        except SystemExit as stop:
            if not runs or stop.code not in ENDED_BY_SIGNAL:
                raise
            stop_code = int(stop.code)
        finally:
            could_still_fail = len(runs) < total and any(it.result == "passed" for it in runs)
            was_stopped = bool(could_still_fail or stop_code or sys.exception())
            _save_runs(runs, folder, scratch, cleanup, was_stopped=was_stopped)
    if stop_code:
        say(tr("raftlab stopped after {count} of {total} runs.", count=len(runs), total=total), err=True)
    elif len(runs) < total:
        text = tr("raftlab stopped after {count} of {total} runs, because no finished run has a readable recording.")
        say(text.format(count=len(runs), total=total), err=True)
    order = list(tests)
    return sorted(runs, key=lambda it: order.index(it.test)), stop_code


def _save_runs(runs: list[Run], folder: Path | None, scratch: str, cleanup: ExitStack, *, was_stopped: bool) -> None:
    """Move the runs with a problem out of `scratch`. If that fails, cancel `cleanup`, which would delete them."""
    # The lock keeps another `raftlab check` from choosing the same numbered folder.
    with without_signals(), locked(Path()), ExitStack() as reservation:
        if sys.stderr.isatty():
            say_progress()
        target = folder or _next_folder()
        try:
            if not folder and any(it.went_wrong for it in runs):
                reservation.enter_context(_reserved(target, scratch))
            keep(runs, target)
        except OSError as error:
            cleanup.pop_all()
            raise RaftlabError(
                tr(
                    "raftlab can't move all runs to {target} ({reason}). Copy the missing runs from {scratch}",
                    target=target,
                    reason=error.strerror or error,
                    scratch=scratch,
                )
            ) from None
        if target.is_dir() and (runs or not was_stopped):  # After a stop without runs, the folder can be used again.
            write_results(runs, target, was_stopped=was_stopped)


def print_failure(run: Run) -> None:
    """Print a part of a failed test's output, and advice after a timeout or a panic in the recorder."""
    if run.result == "timeout":
        say(*wrapped(run.result_sentence), "")
    if run.output:
        say(
            tr("From the output in {file}:", file=run.stem + OUTPUT), *(f"  {it}" for it in run.output.splitlines()), ""
        )
    if run.waits_for_lock:
        advice = tr(
            "The goroutines with `[Lock]` wait for a lock. Look for a missing `Unlock`. Also look for code that has "
            "the lock while it waits for a channel, an RPC or a lock."
        )
        say(*wrapped(advice), "")
    if run.abort and run.abort.is_in_recorder:
        advice = tr(
            "The panic happens while the recorder reads your state. Check the indexes in your function `raftlab()`. "
            "`Entry(i)` must work for each `i` from `First` to `Last`. "
            'The list of roles needs a name for each of your roles. For a role such as `Dead`, write `"follower"` '
            "and set `Down`."
        )
        say(*wrapped(advice), "")


@contextmanager
def _reporting_early_stop(runs: list[Run]) -> Iterator[None]:
    """Print a message if Ctrl+C or another signal ends the block while `runs` is still empty."""
    try:
        yield
    except (KeyboardInterrupt, SystemExit) as stop:
        if not runs and (isinstance(stop, KeyboardInterrupt) or stop.code in ENDED_BY_SIGNAL):
            say(tr("raftlab stopped before the first run ended."), err=True)
        raise


@contextmanager
def _reserved(folder: Path, scratch: str) -> Iterator[None]:
    """Reserve an empty folder during the block. A marker file keeps other `raftlab check` commands out.

    The marker names the folder `scratch`, because the runs stay there after `kill -9`.
    """
    folder.mkdir(parents=True, exist_ok=True)
    mark = folder / RUNNING
    with locked(folder):
        if mark.is_file() and os.path.isdir(other := os.fsdecode(mark.read_bytes())):
            text = tr(
                "another `raftlab check` has reserved {folder}. If that command was killed, look for its runs in "
                "{scratch}. Name a new folder with -o"
            )
            raise RaftlabError(text.format(folder=folder, scratch=other))
        if os.listdir(folder) == [RESULTS]:  # For a teacher, this file has a student's points. So don't replace it.
            text = tr(
                "{folder} has the results of an earlier check. If you no longer need them, delete {file}. "
                "Or leave out -o: then raftlab saves the runs with a problem in a new folder each time"
            )
            raise RaftlabError(text.format(folder=folder, file=folder / RESULTS))
        if any(folder.iterdir()):
            raise RaftlabError(tr("{folder} is not empty. Name a new folder with -o", folder=folder))
        mark.touch(exist_ok=False)
    try:
        mark.write_bytes(os.fsencode(scratch))
        yield
    finally:
        # Without the results and the marker, the recordings of failed tests would count as passed tests.
        if (folder / RESULTS).is_file() or not any(folder.glob("*" + RECORDING)):
            mark.unlink(missing_ok=True)


def _next_folder() -> Path:
    """Return the path of the next numbered folder in `raftlab-runs`, so that earlier recordings are kept."""
    numbers = [int(it.name) for it in Path("raftlab-runs").glob("*") if it.name.isdecimal()]
    return Path("raftlab-runs", str(max(numbers, default=0) + 1))


def _progress(runs: list[Run], total: int) -> None:
    if sys.stderr.isatty():
        wrong = sum(it.went_wrong for it in runs)
        text = tr(
            "Finished runs: {count} of {total}. Runs with a problem: {wrong}. Press Ctrl+C to stop.",
            count=len(runs),
            total=total,
            wrong=wrong,
        )
        say_progress(text)
