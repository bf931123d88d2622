"""What the Python recorder writes for unusual states and commands."""

import json
import runpy
import threading
from enum import Enum
from pathlib import Path

import pytest

RECORDER = Path(__file__).parents[2] / "assets" / "recorders" / "raftlab_recorder.py"


class Broken:
    def __eq__(self, other):
        raise KeyError

    def __repr__(self):
        raise KeyError

    __hash__ = None


@pytest.fixture
def new_record(tmp_path, monkeypatch):
    monkeypatch.setenv("RAFTLAB", str(tmp_path / "run.jsonl"))
    module = runpy.run_path(str(RECORDER))
    with module["FILE"]:
        yield module["Record"]


@pytest.fixture
def state():
    return {"node": "a", "term": 2, "role": "follower", "commit": 0, "first": 2, "log": [(1, "x")]}


@pytest.mark.parametrize(
    ("change", "field", "value"),
    [
        ({"log": [(1, Broken())]}, "log", [[2, 1, "_"]]),
        ({"log": [(1, Broken())]}, "sums", [0]),
        ({"log": [(1, object())]}, "log", [[2, 1, "<object object>"]]),
        ({"log": [(1, "x" * 61)]}, "log", [[2, 1, "x" * 60]]),
        ({"log": [(1, "x")] * 3, "first": 1}, "log", [[1, 1, "x"], [2, 1, "x"], [3, 1, "x"]]),
        ({"log": [(2, "x")]}, "unsaved", True),
        ({"role": Enum("Role", "LEADER").LEADER}, "role", "LEADER"),
        ({"commit": 1}, "t", 1.5),
    ],
)
def test_the_next_line_shows_a_change(new_record, state, tmp_path, change, field, value):
    record = new_record(state.copy, clock=lambda: 1.5)
    record.saved()

    state.update(change)
    record()

    assert json.loads((tmp_path / "run.jsonl").read_bytes().splitlines()[1])[field] == value


def test_a_state_in_place_of_a_function_gets_an_explanation(new_record, state):
    with pytest.raises(TypeError, match="Record needs a function"):
        new_record(state)


def test_a_time_in_place_of_a_clock_gets_an_explanation(new_record, state):
    with pytest.raises(TypeError, match="`clock` must be a function"):
        new_record(state.copy, clock=0)


def test_another_thread_gets_the_lock_only_after_the_block(new_record, state):
    record, results = new_record(state.copy), []

    def try_in_thread():
        thread = threading.Thread(target=lambda: results.append(record.lock.acquire(blocking=False)))
        thread.start()
        thread.join()

    with record:
        try_in_thread()
    try_in_thread()

    assert results == [False, True]
