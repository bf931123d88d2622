"""Run tests with the recorder on, and keep the runs in which something went wrong."""

from __future__ import annotations

import errno
import io
import os
import re
import shutil
import time
from collections import Counter
from collections.abc import Generator
from itertools import islice
from pathlib import Path
from typing import Any, Final

from msgspec import Struct, field

from raftlab.core.errors import TraceError
from raftlab.language import sentences, tr, tr_as
from raftlab.own_raft.aborts import Abort
from raftlab.own_raft.answer import Answer, Finding, check
from raftlab.own_raft.go_output import go_panic, go_timeout
from raftlab.own_raft.notes import NO_LEADER
from raftlab.own_raft.processes import Process, last_lines
from raftlab.own_raft.python_output import python_exception
from raftlab.own_raft.suites import Tests, reported_result
from raftlab.signals import without_signals

RECORDING, OUTPUT, PORCUPINE = ".jsonl", ".txt", ".porcupine.html"
RESULTS, RUNNING = "raftlab-results.json", "raftlab-is-running"
_ENDINGS: Final = (RECORDING, OUTPUT, PORCUPINE)
_SEARCHED_BYTES: Final = 1_000_000
_RESULT_TEXTS: Final = {
    "passed": tr("The test {test} has passed in this run."),
    "failed": tr("The test {test} has failed in this run."),
    "timeout": tr(
        "{test} didn't end in time. Look for a deadlock, or give the test more time with `raftlab check --timeout`."
    ),
}


class Run(Struct):
    """One run of a test, or one existing recording that raftlab only checks."""

    test: str
    answer: Answer | None = None
    recording_error: str = field(default="", name="error")  # why raftlab can't use the recording
    result_error: str = ""  # why raftlab can't use the test's saved result
    result: str = ""  # "passed", "failed", "timeout", "skipped", or "" if raftlab didn't run the test
    output: str = ""  # the last lines that the test has printed, the start of its panic, or its goroutines
    stem: str = ""  # the path of the run's files, without their endings
    waits_for_lock: bool = False  # whether a goroutine in the user's code waited for a lock at the timeout
    mistake: str = ""  # `recording_error` without its file and line, if it names a line
    abort: Abort | None = field(default=None, name="panic")
    checksum: int | None = None  # In a result file, this identifies the recording. Older versions saved none.

    @property
    def first(self) -> Finding | None:
        """Return the first broken rule, or None."""
        return self.answer.first if self.answer else None

    @property
    def error(self) -> str:
        """Return the error that a report shows, or ""."""
        return self.result_error or self.recording_error

    @property
    def is_placeholder(self) -> bool:
        """Return whether this is no real run. Then `result_error` says why the results of a folder are unknown."""
        return bool(self.error) and Path(self.test).name in (RESULTS, RUNNING)

    @property
    def failed(self) -> bool:
        """Return whether the test itself failed or ran out of time."""
        return self.result in ("failed", "timeout")

    @property
    def result_sentence(self) -> str:
        """Return how the test has ended. Return "" if the test is skipped, or if its result is unknown."""
        return _RESULT_TEXTS.get(self.result, "").format(test=self.test)

    @property
    def needs_facts(self) -> bool:
        """Return whether the end of the recording can explain a failure. An abort ends a run at any moment."""
        if self.result:
            return self.failed and not self.abort
        return bool(self.answer and self.answer.advice.before_facts(has_failed=False))

    def shows_facts(self, *, is_alone: bool) -> bool:
        """Return whether the run's report has facts. A recording without a result has them if it is shown alone."""
        return self.needs_facts or (is_alone and not self.result)

    @property
    def advice(self) -> str:
        """Return the advice that this run's report gives about the end of the recording, or ""."""
        if not (self.needs_facts and self.answer):
            return ""
        if self.answer.only_lacks_leader:
            return NO_LEADER
        text = self.answer.advice.before_facts(self.failed)
        return sentences(text, *self.answer.advice.items) if text else ""

    @property
    def restarts_empty(self) -> bool:
        """Return whether the nodes restart without state. That means either a new cluster or lost data."""
        return self.answer is not None and self.answer.clusters > 1

    @property
    def is_undecided(self) -> bool:
        """Return whether the recording lacks a majority, but can't prove that a rule is broken."""
        return self.answer is not None and self.answer.is_undecided

    @property
    def has_possible_bug(self) -> bool:
        """Return whether the recording has a hint, or whether its end can explain why the test has failed."""
        return bool(self.answer and self.answer.hints) or (self.failed and bool(self.advice))

    @property
    def advises_first(self) -> bool:
        """Return whether advice comes before the facts, even if this advice has a condition."""
        return bool(self.answer and self.answer.advice.before_facts(self.failed if self.result else None))

    @property
    def went_wrong(self) -> bool:
        """Return whether the run shows a problem. raftlab keeps the files of such runs."""
        return bool(self.first or self.failed or self.error or self.restarts_empty or self.has_possible_bug)

    def read(self, *files: str) -> Run:
        """Check the recording, and return this run."""
        try:
            answer = check(*files)
            self.answer = answer.after_abort() if self.abort else answer
        except TraceError as error:
            self.recording_error, self.mistake = str(error), error.message if error.line else ""
        return self

    def as_json(self) -> dict[str, Any]:
        """Return what `--format json` prints. `file` is null if no recording is kept."""
        file = self.answer.files[0] if self.answer else self.stem + RECORDING
        found = (self.answer or Answer((file if self.stem else self.test,), 0, 0, (), (), ())).as_json()
        if self.result:
            is_kept = (self.went_wrong or self.checksum) and (self.answer or self.recording_error)
            found |= {"test": self.test, "result": self.result, "file": file if is_kept else None}
        if self.has_possible_bug:
            found["possible_bug"] = True
        if self.error:
            found["error"] = self.error
        # A file's name can have bytes that are not UTF-8. JSON doesn't allow these bytes.
        return {
            key: value.encode(errors="backslashreplace").decode() if isinstance(value, str) else value
            for key, value in found.items()
        }


def ranked(runs: list[Run]) -> list[Run]:
    """Return the runs, the most helpful one first."""
    counts = Counter(it.first.invariant for it in runs if it.first)
    failures = Counter(
        (Path(it.stem).parent, it.test, it.has_possible_bug) for it in runs if it.failed and not it.first
    )

    def rank(run: Run) -> tuple[int, ...]:
        """Return the key for sorting. Each part decides only if all earlier parts are equal."""
        broken, hints = run.first, run.answer.hints if run.answer else ()
        with_bug, without = (failures[Path(run.stem).parent, run.test, it] for it in (True, False))
        # If a test usually fails without a possible bug, advice about the end of one run is probably a wrong lead.
        is_wrong_lead = with_bug < without and run.advice and not hints
        return (
            # A broken rule comes first: one that does harm, that is a cause, and that breaks in many runs.
            not broken,
            bool(broken and broken.is_harmless),
            bool(broken and broken.has_earlier_cause),
            -counts[broken.invariant] if broken else 0,
            # Then come the runs that went wrong in another way.
            not run.error,
            not run.failed,
            not run.is_undecided,
            # Among these, prefer the run that says most about the bug.
            bool(is_wrong_lead),
            not run.has_possible_bug,
            not any(it.kind == "timer-not-reset" for it in hints),  # Many elections prove this hint.
            not run.advice,
            0 if broken else -with_bug,
            -len(run.answer.notes) if run.answer and not broken else 0,
            # A short recording is easier to read.
            run.answer.lines if run.answer else 0,
        )

    return sorted(runs, key=rank)


def run_tests(tests: Tests, times: int, jobs: int, timeout_s: float, scratch: Path) -> Generator[Run]:
    """Yield each run when it ends. Closing the generator ends all processes."""
    waiting = enumerate(name for _ in range(times) for name in tests)
    running: dict[Process, Run] = {}
    try:
        while True:
            for number, name in islice(waiting, jobs - len(running)):
                stem = str(scratch / str(number))
                files = {"RAFTLAB": stem + RECORDING, "VIS_FILE": stem + PORCUPINE}  # MIT's tests read VIS_FILE.
                with without_signals():
                    running[Process(tests[name], Path(stem + OUTPUT), timeout_s, **files)] = Run(name, stem=stem)
            if not running:
                return
            time.sleep(0.02)
            for process in list(running):
                if result := process.result():
                    process.stop()
                    _check_room(scratch)
                    yield _finish(running.pop(process), result)
    finally:
        with without_signals():
            for process in running:
                process.stop()


def _check_room(folder: Path) -> None:
    """Raise OSError if the disk is full. On a full disk, a test's recording or output can be incomplete."""
    usage = shutil.disk_usage(folder)
    if usage.total and usage.free < io.DEFAULT_BUFFER_SIZE:  # Some file systems report no size at all.
        raise OSError(errno.ENOSPC, os.strerror(errno.ENOSPC), str(folder))


def _finish(run: Run, result: str) -> Run:
    run.result, run.output = result, last_lines(Path(run.stem + OUTPUT))
    if result == "failed":
        text, panic = go_panic(Path(run.stem + OUTPUT))
        run.output, run.abort = text or run.output, panic or python_exception(Path(run.stem + OUTPUT))
    if result == "timeout":
        run.output, goroutines = go_timeout(Path(run.stem + OUTPUT))
        run.waits_for_lock = any(it.waits_for_lock for it in goroutines)
    if result == "passed":
        output = last_lines(Path(run.stem + OUTPUT), count=_SEARCHED_BYTES, most_bytes=_SEARCHED_BYTES)
        run.result = reported_result(run.test, output)
        if run.failed:
            run.output += "\n" + tr("raftlab: the process ended before the test reported a success.")
    if (recording := Path(run.stem + RECORDING)).is_file() and recording.stat().st_size:
        run.read(str(recording))
    if not run.went_wrong:
        for ending in _ENDINGS:
            if (path := Path(run.stem + ending)).is_file():  # A test can make a folder with this name.
                path.unlink()
    return run


def keep(runs: list[Run], folder: Path) -> None:
    """Move the files of the runs that went wrong into `folder`. The most helpful run of each test gets the number 1."""
    kept = [it for it in ranked(runs) if it.went_wrong]
    numbers: Counter[str] = Counter()
    for run in kept:
        folder.mkdir(parents=True, exist_ok=True)
        name = re.sub(r"\W+", "-", run.test.rpartition("::")[2])[:60].strip("-") or "test"
        numbers[name.lower()] += 1
        stem = str(folder / f"{name}.{numbers[name.lower()]}")
        for ending in _ENDINGS:
            if Path(run.stem + ending).exists():
                try:
                    shutil.move(run.stem + ending, stem + ending)
                except OSError:
                    Path(stem + ending).unlink(missing_ok=True)  # If the disk is full, only a part was copied.
                    raise
        run.stem, run.output = stem, run.output.replace(run.stem, stem)
    for run in kept:
        if run.answer or run.recording_error:
            run.read(run.stem + RECORDING)  # Check again, so that the answer has the new file name.


def recorded_only_starts(runs: list[Run]) -> bool:
    """Return whether there are recordings, but all of them show the nodes only when they start or crash."""
    return any(it.answer for it in runs) and all(it.answer.has_only_starts for it in runs if it.answer)


def failure_words(runs: list[Run]) -> str:
    """Return in a few words how many runs have failed or timed out. There must be such a run."""
    failed, late = (sum(it.result == result for it in runs) for result in ("failed", "timeout"))
    if len(runs) == 1:
        return tr_as("test", "failed") if failed else tr_as("test", "timed out")
    text = tr("failed in {failed} of {total} runs") if failed else tr("timed out in {late} of {total} runs")
    if failed and late:
        text = tr("{total} runs: {failed} failed, {late} timed out")
    return text.format(failed=failed, late=late, total=len(runs))


def unbroken_words(runs: list[Run]) -> str:
    """Return the result in a few words, for runs without a broken rule."""
    runs = [it for it in runs if not it.is_placeholder]
    if any(it.recording_error for it in runs):
        return tr("can't use the recording")
    if recorded_only_starts(runs):
        return tr("no change recorded")
    if any(it.restarts_empty for it in runs):
        return tr("several clusters, or all nodes lost their state")
    if any(it.is_undecided for it in runs):
        return tr("perhaps a rule is broken")
    if bugs := sum(it.has_possible_bug for it in runs):
        if len(runs) == 1:
            return tr("no rule broken, but a possible bug")
        return tr("no rule broken, but a possible bug in {count} of {total} runs", count=bugs, total=len(runs))
    checked, ran = sum(it.answer is not None for it in runs), sum(it.result not in ("", "skipped") for it in runs)
    if 0 < checked < ran:
        return tr("no rule broken, but no recording in {count} of {total} runs", count=ran - checked, total=ran)
    if checked and (exception := next((it.abort.exception for it in runs if it.abort), "")):
        return tr("no rule broken, but a run stops with {exception}", exception=exception)
    if checked > 1:
        return tr("no rule broken in {count} runs", count=checked)
    return tr("no rule broken") if checked else tr("no recording")


def by_test(runs: list[Run]) -> dict[str, list[Run]]:
    """Return the runs of each test, with the most helpful run first."""
    tests: dict[str, list[Run]] = {it.test: [] for it in runs}
    for run in ranked(runs):
        tests[run.test].append(run)
    return tests
