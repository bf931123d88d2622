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
_PYTHON_CALL: Final = re.compile(r'(?m)^  File "(.+)", line (\d+), in ')
_PYTHON_END: Final = re.compile(r'(?m)^  File ".*\n(?:    .*\n)*(\w+)\b.*\Z')
_PYTEST_CALL: Final = re.compile(r"(?m)^(.+\.py):(\d+): ")
_PYTEST_END: Final = re.compile(r"(?m)^.+\.py:\d+: ([A-Z]\w+)$")
"""A call has a file and a line. The end of a traceback has the last call, and the name of the exception."""
_LIBRARY: Final = re.compile(r"/lib(64)?/(python|pypy)[\d.]*t?/|/(site|dist)-packages/|^<|\braftlab_recorder\.py$")
_RAFT_FILE: Final = re.compile(r"(?i)raft|node|server")
_TEST_FILE: Final = re.compile(r"(?i)(?<![a-z])test|conftest")


def python_exception(output: Path) -> Abort | None:
    """Return the last exception in a test's output, with the innermost call in the user's code.

    Return None if this call is in a test's own file. There, an exception can be a normal failure:
    `leaders[0]` raises `IndexError` if there is no leader.
    """
    exception, calls = _last_traceback(last_lines(output, count=_SEARCHED_BYTES, most_bytes=_SEARCHED_BYTES))
    own = [(Path(file).name, line) for file, line in calls if not _LIBRARY.search(file)]
    if not own or not (exception in _MISTAKES or _is_callback([file for file, _ in own])):
        return None
    file, line = own[-1]
    return None if _TEST_FILE.search(file) else Abort(f"{file}:{line}", is_in_recorder=False, exception=exception)


def _is_callback(files: list[str]) -> bool:
    """Return whether a file calls the Raft, and the Raft calls back. For example, a simulator checks each apply.

    Such an exception stops the test in the middle of a step, and not after it has waited for a result.
    """
    since_first_visit = files[files.index(files[-1]) :]
    return any(it != files[-1] and _RAFT_FILE.search(it) and not _TEST_FILE.search(it) for it in since_first_visit)


def _last_traceback(text: str) -> tuple[str, list[tuple[str, str]]]:
    """Return the name of the last exception or "", and the file and line of each call. The innermost call is last."""
    traceback = text.rpartition("Traceback (most recent call last):")[2]  # not translated
    if end := _PYTHON_END.search(traceback):
        return end[1], _PYTHON_CALL.findall(traceback)
    if ends := list(_PYTEST_END.finditer(text)):
        start = ends[-2].end() if len(ends) > 1 else 0
        return ends[-1][1], _PYTEST_CALL.findall(text, start, ends[-1].end())
    return "", []
