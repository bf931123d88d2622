"""Find the exception that stops a Python test, in the output of Python or of pytest."""

from __future__ import annotations

import re
from pathlib import Path
from typing import Final

from raftlab.own_raft.aborts import Abort
from raftlab.own_raft.processes import last_lines

_SEARCHED_BYTES: Final = 100_000
_MISTAKES: Final = (
    "AttributeError", "IndexError", "KeyError", "NameError", "TypeError", "UnboundLocalError", "ZeroDivisionError",
)  # fmt: skip
"""These exceptions usually show a bug. A test can raise other ones on purpose, such as `AssertionError`."""
_PYTHON_CALL: Final = re.compile(r'(?m)^  File "(.+)", line (\d+), in (.*)')
_PYTHON_END: Final = re.compile(r'(?m)^  File ".*\n(?:    .*\n)*(\w+)\b.*\Z')
_PYTEST_CALL: Final = re.compile(r"(?m)^(.+\.py):(\d+): (?:in (.*))?")
_PYTEST_FUNCTION: Final = re.compile(r"(?m)^    (?:async )?def (\w+)")
_PYTEST_END: Final = re.compile(r"(?m)^.+\.py:\d+: ([A-Z]\w+)$")
"""A call has a file, a line and often a function. A traceback ends with the last call and the exception's name."""
_LIBRARY: Final = re.compile(r"/lib(64)?/(python|pypy)[\d.]*t?/|/(site|dist)-packages/|^<|\braftlab_recorder\.py$")
_RAFT_FILE: Final = re.compile(r"(?i)raft|node|server")
_NODE_STEP: Final = re.compile(r"(?!.*(until|wait))_*(handle|on_|receive|tick(?!et))")
"""A function whose name begins like this usually handles a message or a timer, unless it waits."""
_TEST_FILE: Final = re.compile(r"(?i)(?<![a-z])test|conftest")


def python_exception(output: Path) -> Abort | None:
    """Return the last exception in a test's output, with the innermost call in the user's code.

    Return None if this call is in a test's own file. There, an exception can be a normal failure:
    `leaders[0]` raises `IndexError` if there is no leader. But an assertion during a node's step counts in each file.
    """
    exception, calls = _last_traceback(last_lines(output, count=_SEARCHED_BYTES, most_bytes=_SEARCHED_BYTES))
    own = [(Path(file).name, line, function) for file, line, function in calls if not _LIBRARY.search(file)]
    if not own:
        return None
    files, lines, functions = zip(*own, strict=True)
    is_in_test = _TEST_FILE.search(files[-1])
    # A test's helper can have a name such as `receive_reply`. So the last call counts only in the Raft's own file.
    steps = functions if _RAFT_FILE.search(files[-1]) and not is_in_test else functions[:-1]
    is_in_step = exception == "AssertionError" and any(map(_NODE_STEP.match, steps))
    is_mistake = (exception in _MISTAKES or _is_callback(files)) and not is_in_test
    abort = Abort(f"{files[-1]}:{lines[-1]}", is_in_recorder=False, exception=exception)
    return abort if is_in_step or is_mistake else None


def _is_callback(files: tuple[str, ...]) -> bool:
    """Return whether a file calls the Raft, and the Raft calls back. For example, a simulator checks each apply.

    Such an exception stops the test in the middle of a step, and not after it has waited for a result.
    """
    since_first_visit = files[files.index(files[-1]) :]
    return any(it != files[-1] and _RAFT_FILE.search(it) and not _TEST_FILE.search(it) for it in since_first_visit)


def _last_traceback(text: str) -> tuple[str, list[tuple[str, str, str]]]:
    """Return the name of the last exception or "", and each call's file, line and function, the innermost last."""
    traceback = text.rpartition("Traceback (most recent call last):")[2]  # not translated
    if end := _PYTHON_END.search(traceback):
        return end[1], _PYTHON_CALL.findall(traceback)
    if ends := list(_PYTEST_END.finditer(text)):
        start = ends[-2].end() if len(ends) > 1 else 0
        *calls, (file, line, _) = _PYTEST_CALL.findall(text, start, ends[-1].end())
        functions = ["", *_PYTEST_FUNCTION.findall(text, start, ends[-1].end())]  # The last call shows only its code.
        return ends[-1][1], [*calls, (file, line, functions[-1])]
    return "", []
