"""A search that is stopped from outside saves its states, and leaves no process behind."""

from __future__ import annotations

import json
import os
import signal
import subprocess
import sys
from contextlib import suppress
from pathlib import Path
from textwrap import indent
from unittest.mock import Mock

import pytest

from raftlab.cli.explore_work import Resources, work
from raftlab.jobs import checkpoint
from raftlab.jobs.question import Question
from raftlab.jobs.shared import SharedSearch
from raftlab.jobs.workers import workers

_PROGRAM = """
import os, signal, sys, time
from multiprocessing import active_children
from signal import SIGHUP, SIGINT, SIGKILL, SIGQUIT, SIGSTOP, SIGTERM
from raftlab.cli import main
from raftlab.explore import Search
from raftlab.jobs import batches, checkpoint, shared
from raftlab.jobs.question import Question

def advance(search, count):
    while search.distinct < 200:
        Search.advance(search, 1)
    del shared.SharedSearch.advance
    batches.FEWEST_STATES = 2
    worker = active_children()[0].pid
{action}

def begun(question):
    return shared.SharedSearch(question.search(), question, [])

def interrupted_save(*arguments, save=checkpoint.save):
    os.killpg(0, SIGINT)
    return save(*arguments)

signal.signal(SIGHUP, signal.SIG_DFL)  # The tests can run under `nohup`.
signal.signal(SIGQUIT, signal.SIG_DFL)  # The tests can run in the background.
shared.SharedSearch.advance = advance
main("explore --jobs 2 --checkpoint saved --format json --max-seconds 1000".split())
"""


def stopped(action: str, folder: Path) -> tuple[int, str, str]:
    """Run the code `action` in the middle of a search. Return the exit code and both outputs.

    The outputs end only when the worker has ended, too.
    """
    words = [sys.executable, "-c", _PROGRAM.format(action=indent(action, "    "))]
    pipe = subprocess.PIPE
    with subprocess.Popen(words, cwd=folder, stdout=pipe, stderr=pipe, text=True, start_new_session=True) as process:
        try:
            output, errors = process.communicate(timeout=120)
        except BaseException:
            with suppress(ProcessLookupError):
                os.killpg(process.pid, signal.SIGKILL)
            raise
    return process.returncode, output, errors


def saved_search(folder: Path, name: str = "saved") -> int:
    """Return the number of saved states."""
    checkpoint.load(search := SharedSearch(Question().search(), Question(), []), Question(), str(folder / name))
    return search.distinct


@pytest.mark.parametrize(
    ("action", "code"),
    [
        ("checkpoint.save = interrupted_save; os.killpg(0, SIGINT)", 0),
        ("os.killpg(0, SIGTERM)", 143),
        ("os.killpg(0, SIGHUP)", 129),
        ("os.killpg(0, SIGQUIT)", 131),
        ("os.kill(worker, SIGKILL)", 2),
        ("os.kill(worker, SIGSTOP); search.advance(100); os.killpg(0, SIGINT)", 0),
        ("os.kill(worker, SIGSTOP); search.advance(100); time.monotonic = lambda t=time.monotonic: t() + 1001", 0),
    ],
    ids=[
        "ctrl-c twice",
        "SIGTERM",
        "SIGHUP",
        "SIGQUIT",
        "killed worker",
        "paused worker, ctrl-c",
        "paused worker, time limit",
    ],
)
@pytest.mark.sample
def test_a_stopped_search_is_saved(action: str, code: int, tmp_path: Path) -> None:
    ended, output, errors = stopped(action, tmp_path)

    assert ended == code
    assert errors.startswith("Saving…\nraftlab saved the search")
    assert "Traceback" not in errors
    assert "resource_tracker" not in errors
    assert ("ended too early" in errors) == (code == 2)
    assert saved_search(tmp_path) >= 200
    if code < 128:
        assert json.loads(output)["distinct"] == saved_search(tmp_path)


def test_a_paused_worker_does_not_delay_the_result(tmp_path: Path) -> None:
    action = "os.kill(worker, SIGSTOP); shared.LocalWorker.exchange = lambda _, wait_s: wait_s and os._exit(9)"

    assert stopped(f"{action}; os.killpg(0, SIGINT)", tmp_path)[0] == 0


def test_a_search_is_saved_after_its_terminal_is_gone(tmp_path: Path) -> None:
    action = "ours, theirs = os.openpty(); os.dup2(theirs, 1); os.dup2(theirs, 2); os.close(ours); os.killpg(0, SIGHUP)"

    assert stopped(action, tmp_path) == (129, "", "")
    assert saved_search(tmp_path) >= 200


def test_a_larger_saved_search_stays(tmp_path: Path) -> None:
    action = "other = begun(Question()); other.advance(5000); checkpoint.save(other, Question(), 'saved')"

    code, output, errors = stopped(f"{action}; os.killpg(0, SIGINT)", tmp_path)

    assert code == 0
    assert "has made more progress" in errors
    assert saved_search(tmp_path) > json.loads(output)["distinct"]
    assert os.listdir(tmp_path) == ["saved"]


def test_a_failed_save_still_gives_the_result(tmp_path: Path) -> None:
    code, output, errors = stopped("os.mkdir('saved'); os.killpg(0, SIGINT)", tmp_path)

    assert code == 2
    assert "is a folder" in errors
    assert json.loads(output)["distinct"] >= 200


def test_a_worker_ends_with_a_killed_main_process(tmp_path: Path) -> None:
    assert stopped("os.kill(os.getpid(), SIGKILL)", tmp_path)[0] == -signal.SIGKILL


def test_a_worker_leaves_signals_to_the_main_process() -> None:
    with workers(1) as (worker,):
        blocked = worker.submit(signal.pthread_sigmask, signal.SIG_BLOCK, ()).result()

    assert blocked >= {signal.SIGINT, signal.SIGTERM, signal.SIGHUP, signal.SIGQUIT}


@pytest.mark.parametrize(
    "action",
    [
        "other = Question(reach='n1.term == 9'); checkpoint.save(begun(other), other, 'saved')",
        "print('my notes', file=open('saved', 'w'), flush=True)",
    ],
)
def test_a_file_that_appears_during_the_search_stays(action: str, tmp_path: Path) -> None:
    code, output, errors = stopped(f"{action}; os.link('saved', 'same'); os.killpg(0, SIGINT)", tmp_path)

    assert code == 0
    assert "--checkpoint saved.other-1" in errors
    assert (tmp_path / "saved").samefile(tmp_path / "same")
    assert saved_search(tmp_path, "saved.other-1") == json.loads(output)["distinct"]


def test_the_time_limit_leaves_out_a_pause(monkeypatch: pytest.MonkeyPatch) -> None:
    seconds: list[int] = []

    def advance(count: int) -> None:
        if not seconds:
            signal.raise_signal(signal.SIGCONT)
        seconds.append(4 if seconds else 1000)

    monkeypatch.setattr("time.monotonic", lambda: sum(seconds))

    work(Mock(done=False, advance=advance), Mock(), Resources(10, 0, None, 1, None))

    assert seconds == [1000, 4, 4, 4]
