"""Write and read the list of test runs in a student's folder. The recordings alone don't show which tests passed."""

from __future__ import annotations

import json
import os
from contextlib import suppress
from pathlib import Path
from typing import Final
from zlib import crc32

import msgspec
from msgspec.structs import replace

from raftlab.core.errors import TraceError
from raftlab.files import JSON_ERRORS, read_saved_file, whole_file
from raftlab.files.walking import paths_below
from raftlab.importers.source import Source
from raftlab.language import sentences, tr
from raftlab.own_raft.answer import Answer
from raftlab.own_raft.go_output import panic_facts
from raftlab.own_raft.runs import RECORDING, RESULTS, RUNNING, Run

_UNREADABLE: Final = tr("raftlab can't read {path}. Run the tests again.")


class _SavedRun(Run):
    panic_place: str | None = None  # Older versions saved this instead of `panic`.


def write_results(runs: list[Run], folder: Path, *, was_stopped: bool = False) -> None:
    """Write the list of runs. If a run's recording is kept, leave out its answer, which can be computed again."""
    listed = [
        replace(it, answer=None, stem=Path(it.stem).name, checksum=_checksum(it.stem + RECORDING))
        if it.went_wrong
        else replace(it, stem="")
        for it in runs
    ]
    if was_stopped:
        listed.append(Run(RUNNING, error=tr("This check was stopped early. Run the tests again.")))
    with whole_file(folder / RESULTS, check=None) as file:
        file.write(json.dumps(msgspec.to_builtins(listed), ensure_ascii=False).encode(errors="replace"))


def with_results(place: Path, recorded: list[Run]) -> list[Run]:
    """Return the runs from all result files in a folder. Then add each run in `recorded` that these files lack.

    `place` can also be one recording.
    """
    if place.is_file() and (answer := recorded[0].answer):
        return [with_saved_result(answer)]
    others, runs = {it.test: it for it in recorded}, list[Run]()
    paths = sorted(paths_below(place))
    for path in (it for it in paths if it.name == RESULTS):
        for run in _read_results(path):
            names = _recording_names(run)
            if kept := [others.pop(it) for it in names if it in others]:
                _add_recording(run, kept[0])
            elif run.stem and not run.failed:  # raftlab kept this run only because of its recording.
                run.error = _UNREADABLE.format(path=names[0])
            runs.append(run)
    unfinished = (Run(str(it), error=_unfinished(it)) for it in paths if it.name == RUNNING)
    return [*runs, *others.values(), *unfinished]


def with_saved_result(answer: Answer) -> Run:
    """Return the run of a recording. A result file beside it, or beside a link's target, adds the test's result.

    If raftlab can't use that result, the run has both its answer and an error.
    """
    alone = Run(", ".join(answer.files), answer)
    for path in (Path(answer.file), Path(os.path.realpath(answer.file))):
        results = path.parent / RESULTS
        for run in _read_results(results) if len(answer.files) == 1 and os.path.lexists(results) else ():
            if str(path) in _recording_names(run):
                _add_recording(run, alone)
            elif run.test != str(results):
                continue
            return run if run.went_wrong and not run.error else replace(alone, error=run.error)
    return alone


def _add_recording(saved: Run, recorded: Run) -> None:
    """Give a saved run the answer of its recording. If the recording has changed, give the run an error instead."""
    saved.answer, saved.error = recorded.answer, recorded.error
    if recorded.answer and saved.checksum not in (None, _checksum(recorded.answer.file)):
        text = tr("{path} has changed since raftlab saved the test's result. Run the tests again.")
        saved.answer, saved.error = None, text.format(path=recorded.answer.file)


def _checksum(file: str) -> int:
    """Return a checksum of the unpacked lines. It is 0 for a missing or empty file."""
    checksum = 0
    with suppress(OSError, TraceError):
        for _, line in Source(file).lines() if os.path.isfile(file) else ():
            checksum = crc32(line.rstrip(), checksum)
    return checksum


def _recording_names(run: Run) -> list[str]:
    return [run.stem + RECORDING + ending for ending in ("", ".gz", ".zst")]


def _read_results(path: Path) -> list[Run]:
    """Return the runs in a result file. If raftlab can't read the file, return one placeholder."""
    try:
        listed = msgspec.json.decode(read_saved_file(path), type=list[_SavedRun])
        if any(it.result not in ("passed", "failed", "timeout", "skipped") and not it.is_placeholder for it in listed):
            raise ValueError
    except (OSError, ValueError, *JSON_ERRORS):
        return [Run(str(path), error=_UNREADABLE.format(path=path))]
    for run in listed:
        run.stem = run.stem and str(path.parent / run.stem)
        if run.panic_place is not None:
            run.panic = panic_facts(run.output, run.panic_place)
        if run.answer and (run.went_wrong or not run.answer.files):
            run.answer = None  # raftlab never saves this. A forged answer could make us open any file.
    return list(listed)


def _unfinished(mark: Path) -> str:
    """Return advice for a folder that still has the marker of a running check. The marker names a temporary folder."""
    advice = tr("If that command was killed, run the tests again.")
    with suppress(OSError):
        if os.path.isdir(scratch := os.fsdecode(read_saved_file(mark))):
            advice = tr("If that command was killed, look for its runs in {scratch}", scratch=scratch)
    return sentences(tr("Another `raftlab check` has not finished writing to {folder}.", folder=mark.parent), advice)
