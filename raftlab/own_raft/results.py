"""Write and read the list of test runs in a student's folder. The recordings alone don't show which tests passed."""

from __future__ import annotations

import json
import os
from contextlib import suppress
from functools import cache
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
        listed.append(
            Run(
                RUNNING, result_error=tr("The check that made these recordings was stopped early. Run the tests again.")
            )
        )
    with whole_file(folder / RESULTS, check=None) as file:
        file.write(json.dumps(msgspec.to_builtins(listed), ensure_ascii=False).encode(errors="replace"))


class SavedResults:
    """This class joins recordings with the saved results of their tests. It reads each folder's results only once."""

    def __init__(self) -> None:
        self._runs_in = cache(_saved_runs)

    def find(self, file: str) -> Run | None:
        """Return the saved run of a recording, or None. Look beside the file, and then beside a link's target.

        If the results of such a folder are damaged or unfinished, and lack this run, return their placeholder.
        """
        for path in (Path(file), Path(os.path.realpath(file))):
            for run in self._runs_in(path.parent):
                if run.is_placeholder or (run.stem and str(path) in _recording_names(run)):
                    return run
        return None

    def add_to(self, recorded: Run) -> Run:
        """Return the run of one file with its test's result. If raftlab can't use that result, set `result_error`."""
        file = recorded.test
        if (saved := self.find(file)) is None:
            return recorded
        if saved.is_placeholder:
            return replace(recorded, result_error=saved.result_error)
        if saved.checksum not in (None, _checksum(file)):
            text = tr("{path} has changed since raftlab saved the test's result. Run the tests again.", path=file)
            return replace(recorded, test=saved.test, stem=saved.stem, result_error=text)
        if not saved.failed:  # In an unfinished check, a later run of this test could have failed.
            errors = (it.result_error for it in self._runs_in(Path(saved.stem).parent) if it.is_placeholder)
            saved = replace(saved, result_error=next(errors, ""))
        answer = recorded.answer.after_abort() if recorded.answer and saved.abort else recorded.answer
        return replace(saved, answer=answer, recording_error=recorded.recording_error)

    def all_runs(self, place: Path, recorded: list[Run]) -> list[Run]:
        """Return the runs from all result files below `place`. Then add the other runs in `recorded`."""
        kept, runs, changed_copies = dict[str, Run](), list[Run](), list[Run]()
        for run in map(self.add_to, recorded):  # A link or a packed copy of a saved run is no second run.
            key = os.path.realpath(run.stem) if run.stem else run.test
            if kept.setdefault(key, run).result != run.result:  # One of the two files has changed, so it is no copy.
                changed_copies.append(run)
        for folder in sorted({it.parent for it in paths_below(place) if it.name in (RESULTS, RUNNING)}):
            for saved in self._runs_in(folder):
                if saved.stem and (found := kept.pop(os.path.realpath(saved.stem), None)):
                    runs.append(found)
                elif saved.stem and not saved.failed:  # raftlab kept this run only because of its recording.
                    runs.append(replace(saved, recording_error=_UNREADABLE.format(path=saved.stem + RECORDING)))
                else:
                    runs.append(saved)
        return [*runs, *kept.values(), *changed_copies]


def _saved_runs(folder: Path) -> list[Run]:
    """Return the runs that a folder lists. If its results are damaged or unfinished, a placeholder comes last."""
    path, mark = folder / RESULTS, folder / RUNNING
    try:
        runs = _read_results(path) if os.path.lexists(path) else []
    except (OSError, ValueError, *JSON_ERRORS):
        runs = [Run(str(path), result_error=_UNREADABLE.format(path=path))]
    return [*runs, Run(str(mark), result_error=_unfinished(mark))] if os.path.lexists(mark) else runs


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
    """Return the runs in a result file. A bad file raises OSError, ValueError or one of `JSON_ERRORS`."""
    listed = msgspec.json.decode(read_saved_file(path), type=list[_SavedRun])
    if not listed:  # Each check has at least one run.
        raise ValueError
    for run in listed:
        if "\0" in run.stem or not (run.result in ("passed", "failed", "timeout", "skipped") or run.is_placeholder):
            raise ValueError
        if run.is_placeholder:  # Older versions had one field for both errors.
            run.result_error, run.recording_error = run.error, ""
        run.stem = run.stem and str(path.parent / run.stem)
        if run.panic_place is not None:
            run.abort = panic_facts(run.output, run.panic_place)
        if run.answer and (run.went_wrong or not run.answer.files):
            run.answer = None  # raftlab never saves this. A forged answer could make us open any file.
    return list(listed)


def _unfinished(mark: Path) -> str:
    """Return advice for a folder that still has the marker of a running check. The marker names a temporary folder."""
    advice = tr("If that command was killed, run the tests again.")
    with suppress(OSError):
        if os.path.isdir(scratch := os.fsdecode(read_saved_file(mark))):
            advice = tr("If that command was killed, run the tests again. Its files are in {scratch}", scratch=scratch)
    return sentences(tr("Another `raftlab check` has not finished writing to {folder}.", folder=mark.parent), advice)
