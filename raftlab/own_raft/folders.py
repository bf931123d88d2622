"""Check existing recordings: single files, or the folders of many students."""

from __future__ import annotations

import os
import re
import signal
from collections.abc import Callable, Sequence
from concurrent import futures
from pathlib import Path
from typing import Final

from raftlab.core.errors import RaftlabError
from raftlab.files.walking import paths_below
from raftlab.language import tr
from raftlab.own_raft.answer import check, is_one_cluster
from raftlab.own_raft.results import SavedResults
from raftlab.own_raft.runs import RESULTS, RUNNING, Run
from raftlab.signals import end_with_parent

_ENDINGS: Final = (".jsonl", ".jsonl.gz", ".jsonl.zst", ".ndjson")
_OWN_FILES: Final = (RESULTS, RUNNING)


def on_all_cores[A, B](function: Callable[[A], B], tasks: Sequence[A], jobs: int) -> list[B]:
    """Return `function(task)` for each task, computed in up to `jobs` processes."""
    if (jobs := min(jobs, len(tasks))) <= 1:
        return list(map(function, tasks))
    pool = futures.ProcessPoolExecutor(jobs, initializer=end_with_parent)
    try:
        before = signal.pthread_sigmask(signal.SIG_BLOCK, {signal.SIGINT})
        try:
            results = pool.map(function, tasks)  # The workers start here. They inherit the blocked Ctrl+C.
        finally:
            signal.pthread_sigmask(signal.SIG_SETMASK, before)
        return list(results)
    except futures.BrokenExecutor:
        text = tr("one of raftlab's processes was killed, perhaps because the memory was full. Try again with `-j 1`")
        raise RaftlabError(text) from None
    finally:
        pool.shutdown(cancel_futures=True)


def check_files(files: Sequence[str]) -> dict[str, list[Run]]:
    """Return one run for each recording. Only files without a saved result can form one cluster."""
    saved = SavedResults()
    runs = {
        it: saved.add_to(_read(it)) if os.path.exists(it) and saved.find(it) else Run(it, check(it)) for it in files
    }
    nodes = {file: run for file, run in runs.items() if run.answer and not run.stem}
    cluster = _one_cluster(", ".join(nodes), list(nodes.values()))
    others = {file: [run] for file, run in runs.items() if not (cluster and file in nodes)}
    return others | {it.test: [it] for it in cluster}


def check_class(paths: Sequence[str], jobs: int) -> dict[str, list[Run]]:
    """Return the runs of each student. Each path is one student's work. A single folder can also be a whole class."""
    places = {it: Path(it) for it in paths}
    if len(paths) == 1 and not any(Path(paths[0], it).exists() for it in _OWN_FILES):
        paths_inside = sorted(Path(paths[0]).glob("[!.]*"), key=_by_number)
        inside = (it for it in paths_inside if it.is_dir() or it.name.endswith(_ENDINGS))
        places = {it.name: it for it in inside if it.is_dir() or it.is_file()}  # A pipe would block.
    files = {name: _recordings(place) for name, place in places.items()}
    if not any(files.values()) and not any(it.name in _OWN_FILES for at in places.values() for it in paths_below(at)):
        raise RaftlabError(tr("{path} has no recordings. Choose a folder that contains .jsonl files", path=paths[0]))
    runs = {it.test: it for it in on_all_cores(_read, [it for each in files.values() for it in each], jobs)}
    saved = SavedResults()
    students = {name: saved.all_runs(places[name], [runs[it] for it in each]) for name, each in files.items()}
    all_runs = [it for each in students.values() for it in each]
    if not any(map(Path.is_dir, places.values())) and (cluster := _one_cluster(paths[0], all_runs)):
        return {paths[0]: cluster}
    return {name: _one_cluster(name, each) or each or [Run(name)] for name, each in students.items()}


def _recordings(place: Path) -> list[str]:
    if not place.is_dir():
        return [str(place)]
    paths = sorted(paths_below(place), key=_by_number)
    return [str(it) for it in paths if it.name.endswith(_ENDINGS) and os.path.isfile(it)]


def _by_number(path: Path) -> tuple[str, Path]:
    """Return a key that sorts "run2" before "run10"."""
    return re.sub(r"\d+", lambda it: it[0].zfill(20), str(path)), path


def _read(file: str) -> Run:
    return Run(file).read(file)


def _one_cluster(name: str, runs: list[Run]) -> list[Run]:
    """If there is one file for each node, return one run for all files. Otherwise return an empty list."""
    if any(it.result or it.stem for it in runs):
        return []  # These files come from separate runs of tests.
    nodes = [it for it in runs if not it.is_placeholder]
    if not is_one_cluster([it.answer for it in nodes]):
        return []
    error = next((it.result_error for it in nodes if it.result_error), "")
    cluster = Run(name, result_error=error).read(*(it.test for it in nodes))
    return [*(it for it in runs if it.is_placeholder), cluster]
